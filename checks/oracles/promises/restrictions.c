/* checks/oracles/promises/restrictions.c - the part of the oracle `bystander` that checks that a
 * running VM is not left restricted.
 *
 *  R1. The restrictions that an operation puts on a VM end with the operation: a throttle, the
 *      dirty log, and a hold on the VM's writes or on its dynamic memory.
 *  R2. A VM that resumes on another host announces its addresses there. */
#include "checks/oracles/trackers/impact.h"
#include "checks/oracles/trackers/instances.h"
#include "checks/oracles/trackers/settling.h"
#include "checks/spare/spare_waits.h"
#include "language/vms/scenario_vms.h"
#include "records/run_records.h"
#include "sim/basics.h"
#include "vm/guest/io_records.h"
#include "vm/hypervisor/memory_records.h"
#include "vm/vm_records.h"

#define FULL_SPEED_PERMILLE 1000

enum restriction_kind {
    THROTTLED,
    DIRTY_LOG_ON,
    QUIESCED,
    DYNAMIC_MEMORY_HELD,
    UNANNOUNCED,
    RESTRICTION_KINDS
};

static const char *const failure_texts[RESTRICTION_KINDS] = {
    [THROTTLED] = "stays throttled",
    [DIRTY_LOG_ON] = "keeps its dirty log on",
    [QUIESCED] = "has its writes held back",
    [DYNAMIC_MEMORY_HELD] = "has its dynamic memory held",
    [UNANNOUNCED] = "was never announced to the network",
};

struct restriction {
    int64_t instance; /* The instance that has the restriction, or 0. */
    sim_time since;
};

struct restrictions {
    struct restriction by_kind[RESTRICTION_KINDS];
    uint32_t node; /* The node on which the VM ran last. */
    sim_time resumed_at, log_read_at;
};

static struct restrictions *restrictions_of(const struct oracle_run *oracle, uint32_t vm)
{
    return (struct restrictions *)oracle->state + vm;
}

/* Turns a restriction on or off for the record's instance. */
static void set_restriction(const struct oracle_run *oracle, const struct record *record,
                            enum restriction_kind kind, bool is_on)
{
    const struct instance *instance = instance_of(oracle, record);
    if (instance == NULL) {
        return;
    }
    struct restriction *restriction = &restrictions_of(oracle, instance->vm)->by_kind[kind];
    if (is_on || restriction->instance == instance->number) {
        *restriction = (struct restriction){is_on ? instance->number : 0, record->time};
    }
}

static void take_throttle(void *context, const struct record *record)
{
    const struct vm_throttled_fields *fields = record_fields(record);
    /* A fault restores the full speed when it ends. */
    set_restriction(context, record, THROTTLED, fields->permille < FULL_SPEED_PERMILLE);
}

static void take_log(void *context, const struct record *record)
{
    const struct vm_log_fields *fields = record_fields(record);
    set_restriction(context, record, DIRTY_LOG_ON, fields->on != 0);
}

static void take_quiesced(void *context, const struct record *record)
{
    const struct io_quiesced_fields *fields = record_fields(record);
    set_restriction(context, record, QUIESCED, fields->held != 0);
}

static void take_memory_held(void *context, const struct record *record)
{
    const struct memory_held_fields *fields = record_fields(record);
    set_restriction(context, record, DYNAMIC_MEMORY_HELD, fields->held != 0);
}

static void take_announced(void *context, const struct record *record)
{
    set_restriction(context, record, UNANNOUNCED, false);
}

static void take_log_read(void *context, const struct record *record)
{
    const struct instance *instance = instance_of(context, record);
    if (instance != NULL) {
        restrictions_of(context, instance->vm)->log_read_at = record->time;
    }
}

/* Notes where the VM runs, and requires an announcement if it has resumed on another host (R2). */
static void take_runs(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct instance *instance = instance_of(oracle, record);
    if (instance == NULL) {
        return;
    }
    const struct scenario_vm *vm = &oracle->scenario->vms[instance->vm];
    struct restrictions *restrictions = restrictions_of(oracle, instance->vm);
    if (instance->is_loaded && instance->node != restrictions->node && vm->nics.count > 0 &&
        vm->announce.count > 0) {
        set_restriction(oracle, record, UNANNOUNCED, true);
    }
    restrictions->node = instance->node;
    restrictions->resumed_at = record->time;
}

/* Returns the deadline for lifting the restriction, or SIM_NEVER. Each read of the dirty log
 * extends the deadline, because a migration that the cluster starts itself does not count as an
 * order. */
static sim_time lift_deadline(const struct oracle_run *oracle, uint32_t vm,
                              enum restriction_kind kind)
{
    const struct restrictions *restrictions = restrictions_of(oracle, vm);
    const struct restriction *restriction = &restrictions->by_kind[kind];
    const struct instance *instance =
        restriction->instance != 0 ? instances_find(oracle, vm, restriction->instance) : NULL;
    const struct settling *settling = settling_of(oracle);
    if (instance == NULL || !instance->running || !settling_has_healed(settling) ||
        settling->orders > 0 || impact_last_affected(oracle, vm) == SIM_NEVER) {
        return SIM_NEVER;
    }
    sim_time since = max_i64(max_i64(settling->disturbed_at, settling->ordered_at),
                             max_i64(restrictions->resumed_at, restrictions->log_read_at));
    return max_i64(since, restriction->since) + settling_timeout(oracle->scenario) +
           (kind != QUIESCED ? spare_time_to_copy(oracle->scenario, vm, INT64_MAX) : 0);
}

/* Returns whether any VM has a restriction that must be lifted by a deadline that has not
 * passed. */
static bool waits(const struct oracle_run *oracle, sim_time now)
{
    for (uint32_t vm = 0; vm < oracle->scenario->vm_count; vm++) {
        for (enum restriction_kind kind = 0; kind < RESTRICTION_KINDS; kind++) {
            if (settling_is_pending(lift_deadline(oracle, vm, kind), now)) {
                return true;
            }
        }
    }
    return false;
}

/* Checks at the end of the run that no restriction has outlasted its deadline. */
static void take_totals(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    for (uint32_t vm = 0; vm < oracle->scenario->vm_count && !settling_of(oracle)->is_over; vm++) {
        for (enum restriction_kind kind = 0; kind < RESTRICTION_KINDS; kind++) {
            sim_time due = lift_deadline(oracle, vm, kind);
            sim_time since = restrictions_of(oracle, vm)->by_kind[kind].since;
            if (due < record->time &&
                !settling_load_explains_delay(oracle, vm, since, due, record->time)) {
                oracle_check(oracle, due, false, "%s %s, although all orders and faults are over",
                             oracle_vm_name(oracle, vm), failure_texts[kind]);
            }
        }
    }
}

static void *open_state(struct oracle_run *oracle)
{
    struct restrictions *vms = arena_alloc(oracle->arena, oracle->scenario->vm_count * sizeof *vms);
    for (uint32_t i = 0; i < oracle->scenario->vm_count; i++) {
        vms[i].node = oracle->scenario->vms[i].node;
    }
    return vms;
}

static const struct reading readings[] = {
    READS(vm_record_kinds[VM_RUNS], take_runs),
    READS(vm_record_kinds[VM_THROTTLED], take_throttle),
    READS(vm_record_kinds[VM_LOG], take_log),
    READS(vm_record_kinds[VM_HARVESTED], take_log_read),
    READS(vm_record_kinds[VM_ANNOUNCED], take_announced),
    READS(io_record_kinds[IO_QUIESCED], take_quiesced),
    READS(memory_record_kinds[MEMORY_HELD], take_memory_held),
    READS(run_record_kinds[RUN_NODE_TOTALS], take_totals),
    {0},
};

const struct oracle_row restrictions_tracker = {
    .part_of = &bystander_oracle, .readings = readings, .open = open_state, .waits = waits};
