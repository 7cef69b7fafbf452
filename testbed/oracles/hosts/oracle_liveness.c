/* testbed/oracles/hosts/oracle_liveness.c - a migrating VM runs again in time. liveness.h has the
 * rules; this file feeds it the records. */
#include "cluster/migration/migration_records.h"
#include "cluster/replica/replica_records.h"
#include "nic/link/nic.h"
#include "nic/net_records.h"
#include "testbed/language/run_records.h"
#include "testbed/language/scenario_timeline.h"
#include "testbed/language/scenario_vms.h"
#include "testbed/oracles/oracle.h"
#include "testbed/oracles/trackers/instances.h"
#include "testbed/oracles/trackers/liveness.h"
#include "vm/vm_records.h"
#include "words/power_state.h"

#include <string.h>

/* A cluster's hand-over also depends on its quorum: the oracle "recovery" judges its VMs. */
static uint32_t migration_of(const struct oracle_run *oracle, const struct record *record)
{
    const struct migration_step_fields *said = record_fields(record);
    const struct scenario *scenario = oracle->scenario;
    uint32_t item = oracle_migration(oracle, said->request);
    if (item == SIM_NONE) {
        return SIM_NONE;
    }
    uint32_t vm = scenario->timeline[item].action.migrate.vm;
    uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    return scenario_vm_on(scenario, vm, node)->cluster == SIM_NONE ? item : SIM_NONE;
}

static void take_runs(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct instance *instance = instance_of(oracle, record);
    if (instance != NULL) {
        liveness_vm_runs(oracle->state, instance->vm, record->time);
    }
}

static void take_paused(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct instance *instance = instance_of(oracle, record);
    if (instance != NULL) {
        liveness_vm_paused(oracle->state, instance->vm, instance->node, record->time);
    }
}

static void take_gone(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct instance *instance = instance_of(oracle, record);
    if (instance != NULL) {
        uint32_t left = instances_of(oracle, instance->vm)->count - 1;
        liveness_vm_gone(oracle->state, instance->vm, instance->node, left, record->time);
    }
}

static void take_step(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    uint32_t item = migration_of(oracle, record);
    if (item == SIM_NONE) {
        return;
    }
    if (record_says(record, MIGRATION_STEP_STOP_COPY)) {
        liveness_stop_copy_begins(oracle->state, item);
    } else if (record_says(record, MIGRATION_STEP_SAVE)) {
        liveness_save_begins(oracle->state, item, record->time);
    }
}

static void take_round(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct migration_round_fields *said = record_fields(record);
    uint32_t item = migration_of(oracle, record);
    if (item != SIM_NONE) {
        liveness_round(oracle->state, item, said->pause_if_stopped);
    }
}

static void take_handover(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    uint32_t item = migration_of(oracle, record);
    uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    if (item == SIM_NONE) {
        return;
    }
    if (record_says(record, HANDOVER_OWNED)) {
        liveness_owned(oracle->state, item, record->time);
    } else if (record_says(record, HANDOVER_OWNED_BEFORE_RESTART) ||
               record_says(record, HANDOVER_WRITTEN_OFF)) {
        liveness_lost(oracle->state, item);
    } else if (record_says(record, HANDOVER_LOST_WITH_ITS_HOST)) {
        liveness_not_restored(oracle->state, item);
    } else if (record_says(record, HANDOVER_GIVEN) && node != SIM_NONE) {
        liveness_given(oracle->state, item, node, record->time);
    }
}

static void take_ended(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    uint32_t item = migration_of(oracle, record);
    if (item != SIM_NONE) {
        liveness_ends(oracle->state, item);
    }
}

static void take_drain_move(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct drain_moves_fields *said = record_fields(record);
    uint32_t item = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    uint32_t node = oracle_index(oracle, (uint32_t)said->node, SCENARIO_NODE);
    if (item != SIM_NONE && node != SIM_NONE) {
        liveness_target(oracle->state, item, node);
    }
}

static void take_machine(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    struct scenario_part part = oracle_part(oracle, record->origin);
    bool off = power_state_of(record) == POWER_STATE_OFF;
    if (part.kind == SCENARIO_VM && off) {
        liveness_vm_off(oracle->state, part.index);
    }
    if (part.kind == SCENARIO_SAN) {
        liveness_array(oracle->state, part.index,
                       !off && power_state_of(record) != POWER_STATE_FROZEN, record->time);
    }
    if (part.kind != SCENARIO_NODE) {
        return;
    }
    enum liveness_power power = off                                            ? LIVENESS_OFF
                                : power_state_of(record) == POWER_STATE_FROZEN ? LIVENESS_FROZEN
                                                                               : LIVENESS_ON;
    liveness_machine(oracle->state, part.index, power, record->time);
}

/* A failover, or its cancellation, ends the VM's life at a site. */
static void take_replica_step(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct replica_step_fields *said = record_fields(record);
    if (record_says(record, REPLICA_STEP_TURN_OFF)) {
        liveness_vm_off(oracle->state, (uint32_t)said->vm);
    }
}

static void take_fault_start(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    uint32_t item = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    if (item != SIM_NONE) {
        liveness_fault_recorded(oracle->state, item, record->id);
    }
    if (liveness_is_disturbed_by(oracle->scenario, item)) {
        liveness_fault(oracle->state, item, true, record->time);
    }
}

static void take_fault_stop(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    uint32_t item = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    if (liveness_is_disturbed_by(oracle->scenario, item)) {
        liveness_fault(oracle->state, item, false, record->time);
    }
}

/* The path of a direction ends with the sign of its way. */
static void take_link_state(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct net_link_state_fields *said = record_fields(record);
    uint32_t link = oracle_index(oracle, record->origin, SCENARIO_LINK);
    if (link != SIM_NONE) {
        const char *path = sim_origin_path(recorder_sim(oracle->recorder), record->origin);
        uint32_t direction = path[strlen(path) - 1] == '<' ? 1 : 0;
        liveness_link(oracle->state, link, direction, said->up != 0, record->time);
    }
}

static void take_frame_lost(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    uint32_t link = oracle_index(oracle, record->origin, SCENARIO_LINK);
    if (link != SIM_NONE && (liveness_is_fault(oracle->state, record->cause) ||
                             record_says(record, NIC_UNBOUND_TEXT))) {
        liveness_frame_taken(oracle->state, link, record->time);
    }
}

/* Totals come when the run is over, before the world is taken down. */
static void take_totals(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    liveness_finish(oracle->state, record->time);
}

static void *open_state(struct oracle_run *oracle)
{
    return liveness_new(oracle->scenario);
}

static void add_item(struct oracle_run *oracle, uint32_t item)
{
    liveness_add_item(oracle->state, item);
}

static void finish(struct oracle_run *oracle, sim_time now)
{
    sim_time at = 0;
    liveness_finish(oracle->state, now);
    const char *what = liveness_violation(oracle->state, &at);
    if (liveness_judged(oracle->state) > 0) {
        oracle_check(oracle, at, what == NULL, "%s", what != NULL ? what : "");
        oracle->verdict.judged = liveness_judged(oracle->state);
    }
}

static bool waits(const struct oracle_run *oracle, sim_time now)
{
    (void)now;
    return liveness_is_pending(oracle->state);
}

static void close_state(struct oracle_run *oracle)
{
    liveness_free(oracle->state);
}

static const struct reading readings[] = {
    READS(vm_record_kinds[VM_RUNS], take_runs),
    READS(vm_record_kinds[VM_PAUSED], take_paused),
    READS(vm_record_kinds[VM_GONE], take_gone),
    READS(migration_record_kinds[MIGRATION_STEP], take_step),
    READS(migration_record_kinds[MIGRATION_ROUND], take_round),
    READS(migration_record_kinds[MIGRATION_HANDOVER], take_handover),
    READS(migration_record_kinds[MIGRATION_ENDED], take_ended),
    READS(run_record_kinds[RUN_DRAIN_MOVES], take_drain_move),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS(replica_record_kinds[REPLICA_STEP], take_replica_step),
    READS(run_record_kinds[RUN_FAULT_STARTS], take_fault_start),
    READS(run_record_kinds[RUN_FAULT_STOPS], take_fault_stop),
    READS(net_record_kinds[NET_LINK_STATE], take_link_state),
    READS(net_record_kinds[NET_FRAME_LOST], take_frame_lost),
    READS(run_record_kinds[RUN_LINK_TOTALS], take_totals),
    READS(run_record_kinds[RUN_NODE_TOTALS], take_totals),
    READS(run_record_kinds[RUN_LEAKS], take_totals),
    {0},
};

const struct oracle_row liveness_oracle = {
    .name = "liveness",
    .meaning = "a VM runs again within 10 s once both hosts of its hand-over and a path between "
               "them are up",
    .readings = readings,
    .open = open_state,
    .finish = finish,
    .close = close_state,
    .add_item = add_item,
    .waits = waits,
};
