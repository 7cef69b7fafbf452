/* checks/oracles/promises/postconditions_hosts.c - the part of the oracle `orders` that judges what hosts
 * promise when they stop and start.
 *
 *  N1. A VM that its host has saved resumes from that memory, unless a fault or an order for the
 *      VM intervenes.
 *  N2. A node that a patch reports as patched has been powered off at some time since that patch
 *      began. A successful patch has patched every node that it has not left out.
 *  N3. Until the first fault, a cluster boots no VM while one of its `start-after` is switched off.
 *  N4. A cluster leaves a VM failed only after more than `restarts` failures in one `restart-period`.
 *  N5. In its first period it restarts in place no more often during one stay on a node, unless a
 *      fault makes that node forget the count. */
#include "checks/oracles/trackers/damage.h"
#include "checks/oracles/trackers/impact.h"
#include "checks/oracles/trackers/instances.h"
#include "checks/oracles/trackers/settling.h"
#include "cluster/groups/groups_records.h"
#include "cluster/orders/orders_records.h"
#include "cluster/vms/vms_records.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "records/action_end.h"
#include "records/power_state.h"
#include "records/run_records.h"
#include "vm/vm_records.h"

#define PROPAGATION_NS SIM_S /* The time allowed for every member to learn that a VM is off. */

struct vm_times {
    sim_time saved_at, offline_at; /* Both are reset to 0 when the VM runs again. */
};

/* An epoch of a VM that has begun because its guest had failed. */
struct failure {
    const struct failure *earlier;
    sim_time at;
};

struct vm_failures {
    const struct failure *last;
    sim_time gone_at;  /* When the VM's latest instance ended. */
    sim_time first_at; /* When the first failed instance ended. */
    int64_t count, restarts_in_place, booted_epoch, failed_epoch;
    uint32_t owner;            /* The origin of the node that owns the VM. */
    int64_t restarts_on_owner; /* The restarts in place since the VM came to that node. */
};

struct state {
    struct vm_times *vms;
    struct vm_failures *failures;
    bool has_slow_clock;
    int64_t *unpatched_by; /* by node: the request of a patch that is not done with it; or 0 */
    int64_t *begun_by;  /* by node: the request of the last patch that did more than wait for it */
    sim_time *off_at;   /* by node: when it last lost power */
    sim_time fault_at;  /* When a fault last started or stopped. */
    sim_time *patch_at; /* By item: when the patch began. */
};

static struct state *state_of(const void *oracle)
{
    return ((const struct oracle_run *)oracle)->state;
}

static void take_fault(void *context, const struct record *record)
{
    state_of(context)->fault_at = record->time;
}

/* ---- saved VMs (N1) ---- */

static void take_saved(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    struct scenario_part vm = scenario_find(oracle->scenario, record->text);
    if (vm.kind == SCENARIO_VM) {
        state_of(oracle)->vms[vm.index].saved_at = record->time;
    }
}

/* Returns whether no fault, order or damage can have cost the VM the memory saved at `saved_at`. */
static bool is_undisturbed_since(const struct oracle_run *oracle, uint32_t vm, sim_time saved_at)
{
    const struct settling *settling = settling_of(oracle);
    return state_of(oracle)->fault_at < saved_at - IMPACT_GRACE_NS &&
           settling->faults + settling->stopped == 0 && impact_last_order(oracle, vm) < saved_at &&
           !damage_affects_vm(oracle, vm);
}

/* Checks that a saved VM resumes and does not boot. */
static void take_runs(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct state *state = oracle->state;
    const struct instance *instance = instance_of(oracle, record);
    if (instance == NULL) {
        return;
    }
    sim_time saved_at = state->vms[instance->vm].saved_at;
    state->vms[instance->vm] = (struct vm_times){0};
    if (saved_at > 0 && !instance->ran && !instance->is_loaded &&
        is_undisturbed_since(oracle, instance->vm, saved_at) &&
        !oracle_skip_if(oracle, SKIP_OWN_SOFTWARE,
                        impact_is_under_user_service(oracle, instance->vm))) {
        oracle_check(oracle, record->time, false, "%s booted on %s, although its host had saved it",
                     oracle_vm_name(oracle, instance->vm),
                     oracle_node_name(oracle, instance->node));
    }
}

/* ---- patches (N2) ---- */

/* Notes the start of a patch. An order that acts like a fault, such as cutting a machine's
 * power, is counted as a fault. */
static void take_start(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    struct state *state = state_of(context);
    const struct scenario_item *item = oracle_item(context, record);
    if (item != NULL && item->kind == SCENARIO_PATCH) {
        state->patch_at[item - oracle->scenario->timeline] = record->time;
    }
    if (item != NULL && action_has(item, ACTION_ACTS_AS_FAULT) && item_named_vm(item) == SIM_NONE) {
        take_fault(context, record);
    }
}

/* Checks that a successful patch has left no node unpatched. */
static void take_end(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    const struct scenario_item *item = oracle_item(oracle, record);
    if (item == NULL || item->kind != SCENARIO_PATCH || !action_end_is_success(record)) {
        return;
    }
    for (uint32_t node = 0; node < oracle->scenario->node_count; node++) {
        oracle_check(oracle, record->time,
                     state->unpatched_by[node] != item - oracle->scenario->timeline + 1,
                     "the patch '%s' reported success, but %s was not patched", item->name,
                     oracle_node_name(oracle, node));
    }
}

static void take_machine(void *context, const struct record *record)
{
    uint32_t node = oracle_index(context, record->origin, SCENARIO_NODE);
    if (node != SIM_NONE && power_state_of(record) == POWER_STATE_OFF) {
        state_of(context)->off_at[node] = record->time;
    }
}

/* Notes a patch's progress on a node, and checks that a patched node has rebooted. */
static void take_patch_step(void *context, const struct record *record)
{
    const struct state *state = state_of(context);
    const struct patch_step_fields *fields = record_fields(record);
    if (fields->step != PATCH_WAITS && fields->step != PATCH_SKIPPED) {
        state->begun_by[fields->host] = fields->request;
    }
    bool is_left_out =
        fields->step == PATCH_SKIPPED && state->begun_by[fields->host] != fields->request;
    state->unpatched_by[fields->host] =
        fields->step == PATCH_DONE || is_left_out ? 0 : fields->request;
    if (fields->step == PATCH_DONE &&
        state->off_at[fields->host] < state->patch_at[fields->request - 1]) {
        oracle_check(context, record->time, false, "%s counts as patched, but it has not rebooted",
                     oracle_node_name(context, (uint32_t)fields->host));
    }
}

/* ---- start order (N3) ---- */

static void take_offline(void *context, const struct record *record)
{
    const struct group_offline_fields *fields = record_fields(record);
    state_of(context)->vms[fields->vm].offline_at = record->time;
}

/* Returns whether the VM still has an instance that has run. This happens when a power-on
 * overtakes the order to stop the VM. */
static bool has_started_instance(const struct oracle_run *oracle, uint32_t vm)
{
    const struct vm_instances *instances = instances_of(oracle, vm);
    for (uint32_t i = 0; i < instances->count; i++) {
        if (instances->items[i].ran) {
            return true;
        }
    }
    return false;
}

/* Checks that no VM of `start-after` is switched off when a VM boots. */
static void take_boots(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct state *state = oracle->state;
    const struct group_boots_fields *fields = record_fields(record);
    const struct scenario_vm *vm =
        scenario_vm_on(oracle->scenario, (uint32_t)fields->vm,
                       oracle_index(oracle, record->origin, SCENARIO_NODE));
    for (uint32_t i = 0; i < vm->failover.start_after.count && state->fault_at == SETTLING_LONG_AGO;
         i++) {
        uint32_t dependency = vm->failover.start_after.items[i].index;
        sim_time offline_at = state->vms[dependency].offline_at;
        if (offline_at > 0 && offline_at < record->time - PROPAGATION_NS &&
            !has_started_instance(oracle, dependency)) {
            oracle_check(oracle, record->time, false,
                         "%s boots before %s, which it is to start after", vm->name,
                         oracle_vm_name(oracle, dependency));
        }
    }
}

/* ---- restart limits (N4, N5) ---- */

static void take_clock(void *context, const struct record *record)
{
    const struct clock_changed_fields *fields = record_fields(record);
    state_of(context)->has_slow_clock |= fields->drift_ppb < 0;
}

static void take_gone(void *context, const struct record *record)
{
    uint32_t vm = oracle_index(context, record->origin, SCENARIO_VM);
    if (vm != SIM_NONE) {
        state_of(context)->failures[vm].gone_at = record->time;
    }
}

/* Notes a VM's new epoch, and counts a failure if that is the reason for it. */
static void take_owned(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct group_owned_fields *fields = record_fields(record);
    struct vm_failures *vm = &state_of(oracle)->failures[fields->vm];
    if (vm->owner != record->origin) {
        vm->owner = record->origin;
        vm->restarts_on_owner = 0;
    }
    if (fields->reason == REASON_VM_FAILED) {
        struct failure *failure = arena_alloc(oracle->arena, sizeof *failure);
        *failure = (struct failure){vm->last, record->time};
        vm->last = failure;
        vm->failed_epoch = fields->online != 0 ? fields->epoch : 0;
        if (vm->count == 0) {
            vm->first_at = vm->gone_at;
        }
        vm->count++;
    } else {
        vm->booted_epoch = fields->epoch; /* The VM may run in this epoch without booting. */
    }
}

/* Checks that a VM that is left failed has used up its restarts (N4). The owner counts a failure
 * between the end of the instance and the start of the next epoch, by a clock that runs at least
 * half as fast as true time. A later owner repeats the verdict in a new epoch; that repetition
 * is ignored. */
static void take_left_failed(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct state *state = oracle->state;
    const struct group_offline_fields *fields = record_fields(record);
    const struct vm_failures *failures = &state->failures[fields->vm];
    if (fields->failed == 0 || failures->last == NULL || failures->last->at != record->time) {
        return;
    }
    const struct scenario_vm *vm =
        scenario_vm_on(oracle->scenario, (uint32_t)fields->vm,
                       oracle_index(oracle, record->origin, SCENARIO_NODE));
    sim_time since = failures->gone_at - (vm->failover.restart_period_ns *
                                          (state->has_slow_clock ? CLOCK_FACTOR_MAX : 1));
    int64_t count = 0;
    for (const struct failure *f = failures->last; f != NULL && f->at >= since; f = f->earlier) {
        count++;
    }
    oracle_check(oracle, record->time, count > vm->failover.restarts,
                 "%s is left failed, although it has not used up the restarts of its period",
                 oracle_vm_name(oracle, (uint32_t)fields->vm));
}

/* Checks that a VM does not restart in place too often (N5). A restart in place advances the
 * epoch by one, and a move by at least two. Only half of the period is checked, which is safe
 * because no clock runs twice as fast as true time. */
static void take_restart(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct group_boots_fields *fields = record_fields(record);
    struct vm_failures *failures = &state_of(oracle)->failures[fields->vm];
    uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    const struct scenario_vm *vm = scenario_vm_on(oracle->scenario, (uint32_t)fields->vm, node);
    bool is_in_place =
        failures->failed_epoch == fields->epoch && fields->epoch == failures->booted_epoch + 1;
    failures->restarts_in_place = is_in_place ? failures->restarts_in_place + 1 : 0;
    failures->restarts_on_owner = is_in_place ? failures->restarts_on_owner + 1 : 0;
    failures->booted_epoch = fields->epoch;
    if (failures->restarts_on_owner > vm->failover.restarts &&
        failures->restarts_in_place == failures->count &&
        record->time - failures->first_at < vm->failover.restart_period_ns / CLOCK_FACTOR_MAX &&
        state_of(oracle)->fault_at < failures->first_at - IMPACT_GRACE_NS &&
        settling_has_healed(settling_of(oracle))) {
        oracle_check(oracle, record->time, false,
                     "%s restarts on %s more often than `restarts` allows", vm->name,
                     oracle_node_name(oracle, node));
    }
}

static void *open_state(struct oracle_run *oracle)
{
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    state->vms = arena_alloc(oracle->arena, oracle->scenario->vm_count * sizeof *state->vms);
    state->off_at =
        arena_alloc(oracle->arena, oracle->scenario->node_count * sizeof *state->off_at);
    state->unpatched_by =
        arena_alloc(oracle->arena, oracle->scenario->node_count * sizeof *state->unpatched_by);
    state->patch_at = arena_alloc(oracle->arena, scenario_item_capacity(oracle->scenario) *
                                                     sizeof *state->patch_at);
    state->begun_by =
        arena_alloc(oracle->arena, oracle->scenario->node_count * sizeof *state->begun_by);
    state->failures =
        arena_alloc(oracle->arena, oracle->scenario->vm_count * sizeof *state->failures);
    for (uint32_t i = 0; i < oracle->scenario->node_count; i++) {
        state->has_slow_clock |= oracle->scenario->nodes[i].clock.drift_ppb < 0;
    }
    state->fault_at = SETTLING_LONG_AGO;
    return state;
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_FAULT_STARTS], take_fault),
    READS(run_record_kinds[RUN_FAULT_STOPS], take_fault),
    READS(run_record_kinds[RUN_ACTION_STARTS], take_start),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_end),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS(vms_record_kinds[VMS_RECORD_SAVED], take_saved),
    READS(vm_record_kinds[VM_RUNS], take_runs),
    READS(orders_record_kinds[ORDERS_PATCH_STEP], take_patch_step),
    READS(groups_record_kinds[GROUPS_OFFLINE], take_offline),
    READS(groups_record_kinds[GROUPS_BOOTS], take_boots),
    READS(run_record_kinds[RUN_CLOCK], take_clock),
    READS(vm_record_kinds[VM_GONE], take_gone),
    READS(groups_record_kinds[GROUPS_OWNED], take_owned),
    READS(groups_record_kinds[GROUPS_OFFLINE], take_left_failed),
    READS(groups_record_kinds[GROUPS_BOOTS], take_restart),
    {0},
};

const struct oracle_row postconditions_hosts_tracker = {
    .part_of = &orders_oracle, .readings = readings, .open = open_state};
