/* checks/oracles/trackers/losses.c - lists the parts that have failed, and asks spare.h about each
 * VM. */
#include "checks/oracles/trackers/losses.h"

#include "checks/spare/spare.h"
#include "checks/spare/spare_waits.h"
#include "cluster/orders/orders_records.h"
#include "language/hosts/scenario_clusters.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "records/run_records.h"
#include "sim/basics.h"

#define LOSSES_MAX 32U /* With more lost parts than this, the tracker no longer applies. */

/* A result of losses_takeover_time, which is valid for this event count and node. */
struct cache_entry {
    uint32_t event_count, node;
    sim_time takeover_ns;
};

struct state {
    struct spare_loss losses[LOSSES_MAX];
    struct spare spare;       /* The tracker applies only while `spare.had_recovered` is true. */
    uint32_t event_count;     /* The number of faults, orders and reboots that took parts down. */
    sim_time now;             /* The time of the record that is being handled. */
    sim_time lost_at;         /* The time of the last event. */
    sim_time shortest_gap_ns; /* The shortest time between two events. */
    /* For each cluster: the set of remaining members, or 0 if quorum is uncertain. */
    member_set *members;
    struct cache_entry *cache; /* For each VM. */
};

static bool remains_member(const struct spare *spare, const struct scenario_cluster *cluster,
                           uint32_t node)
{
    return (spare_members(spare, cluster) >> scenario_member_of(cluster, node) & 1U) != 0;
}

/* Computes the result of losses_takeover_time, without the cache. */
static sim_time compute_takeover_time(const struct state *state, const struct scenario_vm *vm,
                                      uint32_t node)
{
    const struct scenario *scenario = state->spare.scenario;
    member_set members = vm->cluster != SIM_NONE ? state->members[vm->cluster] : 0;
    struct spare_loss losses[LOSSES_MAX];
    /* After more than one event the VM's node is left out, because it may be back. */
    struct spare others = {scenario, losses, .had_recovered = true};
    for (uint32_t i = 0; i < state->spare.count; i++) {
        const struct spare_loss *loss = &state->losses[i];
        bool is_vm_host = loss->part.kind == SCENARIO_NODE && loss->part.index == node;
        if (state->event_count == 1 || !is_vm_host) {
            losses[others.count++] = *loss;
        }
    }

    if (vm->cluster != SIM_NONE &&
        (members == 0 || !remains_member(&others, &scenario->clusters[vm->cluster], node))) {
        return 0;
    }

    struct spare_waits waits = spare_waits_of(scenario, vm);
    const struct scenario_vm_disk *disk;
    for (uint32_t at = 0; (disk = scenario_next_location(vm, &at, NULL)) != NULL;) {
        if (!scenario_disk_is_placed(disk)) {
            continue;
        }
        if (!spare_can_access(&others, node, disk->on, members)) {
            return 0;
        }
        spare_waits_add(&waits, scenario, vm, node, disk);
    }

    bool is_within_timeouts = waits.detection <= waits.shortest_timeout / state->event_count;
    return is_within_timeouts ? waits.detection * state->event_count : 0;
}

sim_time losses_takeover_time(const struct oracle_run *oracle, uint32_t vm, uint32_t node)
{
    const struct state *state = oracle_state_of(oracle, &losses_tracker);
    struct cache_entry *entry = &state->cache[vm];
    if (state->event_count == 0 || !state->spare.had_recovered) {
        return 0;
    }
    if (entry->event_count != state->event_count || entry->node != node) {
        *entry = (struct cache_entry){
            state->event_count, node,
            compute_takeover_time(state, scenario_vm_on(oracle->scenario, vm, node), node)};
    }
    return entry->takeover_ns;
}

/* Records the loss of a part. A loss before clusters have formed disables the tracker, except
 * for a pool drive, because the copies of a mirror are equal from the start. */
static void add_loss(void *context, struct scenario_part part)
{
    struct state *state = context;
    bool is_pooled =
        part.kind == SCENARIO_DISK && state->spare.scenario->disks[part.index]->is_pooled;
    bool is_too_early = !is_pooled && state->now < SPARE_STARTUP_NS;
    if (state->spare.count >= LOSSES_MAX || is_too_early) {
        state->spare.had_recovered = false;
    }
    if (state->spare.had_recovered) {
        state->losses[state->spare.count++] = (struct spare_loss){part, state->now};
    }
}

/* Counts a loss event and recomputes the remaining members of each cluster. Quorum is uncertain
 * if losses follow each other closely, because an election that a second loss interrupts may
 * outlast the leases. */
static void finish_loss_event(struct state *state)
{
    const struct scenario *scenario = state->spare.scenario;
    state->shortest_gap_ns = state->event_count == 0
                                 ? SIM_NEVER
                                 : min_i64(state->shortest_gap_ns, state->now - state->lost_at);
    state->event_count++;
    state->lost_at = state->now;
    for (uint32_t i = 0; i < scenario->cluster_count && state->spare.had_recovered; i++) {
        const struct scenario_cluster *cluster = &scenario->clusters[i];
        member_set members = spare_members(&state->spare, cluster);
        bool are_far_apart =
            state->shortest_gap_ns >= spare_removal_time(cluster) - cluster->isolation_ns;
        bool has_all_members = members == member_set_below(cluster->nodes.count);
        bool is_certain = are_far_apart || has_all_members;
        state->members[i] =
            is_certain && spare_keeps_quorum(&state->spare, cluster, 0) ? members : 0;
    }
}

/* Returns whether the item is an order that may disrupt parts other than a VM. A patch does not
 * count, because it reports each reboot. Any harm from an unbind shows up as lost frames. */
static bool is_disruptive_order(const struct scenario_item *item)
{
    return item_is_order(item) && item_named_vm(item) == SIM_NONE &&
           !action_has(item, ACTION_KEEPS_VMS_RUNNING) && item->kind != SCENARIO_PATCH &&
           item->kind != SCENARIO_UNBIND;
}

/* Records the parts that an action takes down. Any other disruption disables the tracker. */
static void take_action_start(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    const struct scenario_item *item = oracle_item(oracle, record);
    if (item == NULL) {
        return;
    }
    state->now = record->time;
    if (item->kind == SCENARIO_FAULT) {
        if (!spare_is_loss(&item->action.fault)) {
            state->spare.had_recovered = false;
        }
        spare_each_lost_part(&item->action.fault, add_loss, state);
    } else if (item->kind == SCENARIO_REPLACE_DISK || item->kind == SCENARIO_STORAGE_MAINTENANCE) {
        item_each_part(item, add_loss, state);
    } else {
        if (is_disruptive_order(item)) {
            state->spare.had_recovered = false;
        }
        return;
    }
    finish_loss_event(state);
}

static void take_patch_step(void *context, const struct record *record)
{
    struct state *state = ((const struct oracle_run *)context)->state;
    const struct patch_step_fields *fields = record_fields(record);
    if (fields->step == PATCH_REBOOTS) {
        state->now = record->time;
        add_loss(state, (struct scenario_part){SCENARIO_NODE, (uint32_t)fields->host});
        finish_loss_event(state);
    }
}

static void *open_state(struct oracle_run *oracle)
{
    const struct scenario *scenario = oracle->scenario;
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    state->spare = (struct spare){scenario, state->losses, .had_recovered = true};
    state->members = arena_alloc(oracle->arena, scenario->cluster_count * sizeof *state->members);
    state->cache = arena_alloc(oracle->arena, scenario->vm_count * sizeof *state->cache);
    return state;
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_ACTION_STARTS], take_action_start),
    READS(orders_record_kinds[ORDERS_PATCH_STEP], take_patch_step),
    {0}};

const struct oracle_row losses_tracker = {.readings = readings, .open = open_state};
