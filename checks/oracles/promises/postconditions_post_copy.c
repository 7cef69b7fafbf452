/* checks/oracles/promises/postconditions_post_copy.c - the part of the oracle `memory` that checks
 * post-copy (vm/hypervisor/demand_paging.h).
 *
 *  P1. Each page arrives as the source had it when it paused the VM.
 *  P2. Pages keep coming while nothing disturbs the VM or the way between its two nodes. */
#include "checks/oracles/trackers/impact.h"
#include "checks/oracles/trackers/instances.h"
#include "sim/basics.h"
#include "vm/vm_records.h"

#include <inttypes.h>

/* The last record of a VM that lacks pages. */
struct progress {
    int64_t instance, missing_pages, stale_pages;
    sim_time at;
    uint32_t source, target;
};

static void check_progress(struct oracle_run *oracle, uint32_t vm, sim_time now)
{
    const struct progress *last = (struct progress *)oracle->state + vm;
    if (last->missing_pages == 0 || last->source == SIM_NONE || now - last->at <= IMPACT_GRACE_NS) {
        return;
    }
    const sim_time disturbed_at = max_i64(impact_last_targeted(oracle, vm),
                                          impact_last_between(oracle, last->target, last->source));
    oracle_check(oracle, now, disturbed_at >= now - IMPACT_GRACE_NS,
                 "%s on %s lacks %" PRId64
                 " pages, and none has come from %s although nothing is wrong",
                 oracle_vm_name(oracle, vm), oracle_node_name(oracle, last->target),
                 last->missing_pages, oracle_node_name(oracle, last->source));
}

static void take_missing(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct vm_missing_pages_fields *fields = record_fields(record);
    const struct instance *instance = instance_of(oracle, record);
    if (instance == NULL) {
        return;
    }
    struct progress *last = (struct progress *)oracle->state + instance->vm;
    if (last->instance != fields->instance) {
        const struct instance *origin = instances_find(oracle, instance->vm, instance->loaded_from);
        *last =
            (struct progress){fields->instance, .source = origin != NULL ? origin->node : SIM_NONE,
                              .target = instance->node};
    }

    if (last->stale_pages == 0 && (fields->stale > 0 || fields->missing == 0)) {
        oracle_check(oracle, record->time, fields->stale == 0,
                     "%s on %s got page %" PRId64 " by post-copy, and it is not what the VM had",
                     oracle_vm_name(oracle, instance->vm), oracle_node_name(oracle, instance->node),
                     fields->first_stale);
    }
    if (fields->lost != 0) {
        check_progress(oracle, instance->vm, record->time);
    }
    last->at = record->time;
    last->stale_pages = fields->stale;
    last->missing_pages = fields->lost != 0 ? 0 : fields->missing;
}

static void finish(struct oracle_run *oracle, sim_time now)
{
    for (uint32_t vm = 0; vm < oracle->scenario->vm_count; vm++) {
        check_progress(oracle, vm, now);
    }
}

static void *open_state(struct oracle_run *oracle)
{
    return arena_alloc(oracle->arena, oracle->scenario->vm_count * sizeof(struct progress));
}

static const struct reading readings[] = {
    READS(vm_record_kinds[VM_MISSING_PAGES], take_missing),
    {0},
};

const struct oracle_row postconditions_post_copy_tracker = {
    .part_of = &memory_oracle, .readings = readings, .open = open_state, .finish = finish};
