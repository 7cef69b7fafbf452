#include "checks/judge/cluster/judge_health.h"

#include "checks/judge/cluster/skip_reasons.h"
#include "checks/judge/facts.h"
#include "cluster/groups/groups_records.h"
#include "cluster/replica/replica_records.h"
#include "cluster/shares/shares_records.h"
#include "cluster/vms/vms_records.h"
#include "cluster/volumes/csv_records.h"
#include "language/vms/scenario_vms.h"
#include "nic/link/nic.h"
#include "nic/net_records.h"
#include "records/power_state.h"
#include "records/run_records.h"
#include "rt/reason.h"
#include "san/disk/disk_records.h"
#include "sim/basics.h"
#include "vm/guest/io_records.h"
#include "vm/vm_records.h"

#include <stdio.h>

extern const struct facts facts_health;

struct state {
    struct judge_health health;
    struct judge *judge;
    uint32_t machines_down;
};

const struct judge_health *judge_health(const struct judge *judge)
{
    return judge_facts(judge, &facts_health);
}

/* ---- VMs ---- */

static void *by_origin(void *context, const struct record *record)
{
    struct state *state = context;
    struct scenario_part part = judge_part_of(state->judge, record->origin);
    return part.kind == SCENARIO_VM ? &state->health.vms[part.index] : NULL;
}

static void *by_text(void *context, const struct record *record)
{
    struct state *state = context;
    struct scenario_part part = scenario_find(judge_scenario(state->judge), record->text);
    return part.kind == SCENARIO_VM ? &state->health.vms[part.index] : NULL;
}

static void take_runs(void *context, const struct record *record)
{
    struct judge_vm_health *vm = context;
    vm->runs_since = record->time;
    vm->hindrance[0] = '\0';
}

/* Resets the VM's flags for a new instance. Only a new instance shows that the VM is on again,
 * because a paused instance also resumes just to shut down. */
static void take_created(void *context, const struct record *record)
{
    struct judge_vm_health *vm = context;
    if (vm->is_left_off) {
        vm->placed_at = record->time;
    }
    vm->is_left_off = vm->has_failed = vm->is_handled = vm->lacked_file = false;
}

static void take_gone(void *context, const struct record *record)
{
    const struct state *state = context;
    const struct vm_gone_fields *said = record_fields(record);
    struct judge_vm_health *vm = by_origin(context, record);
    const struct scenario_part host = judge_part_of(state->judge, (uint32_t)said->host);
    if (vm != NULL && host.kind == SCENARIO_NODE) {
        vm->gone_at = record->time;
        if (state->health.is_off[host.index]) {
            vm->lost_host_at = record->time;
        }
    }
}

static void take_host_stops(void *context, const struct record *record)
{
    ((struct judge_vm_health *)context)->lost_host_at = record->time;
}

static void take_missing_pages(void *context, const struct record *record)
{
    const struct vm_missing_pages_fields *said = record_fields(record);
    if (said->lost) {
        ((struct judge_vm_health *)context)->lost_pages_at = record->time;
    }
}

static void take_refusal(void *context, const struct record *record)
{
    ((struct judge_vm_health *)context)->start_refused_at = record->time;
}

static void take_owned(void *context, const struct record *record)
{
    const struct group_owned_fields *said = record_fields(record);
    if (said->reason != REASON_MIGRATED && said->reason != REASON_ADMINISTRATOR &&
        said->reason != REASON_DRAIN) {
        ((struct judge_vm_health *)context)->placed_at = record->time;
    }
}

static void take_handled(void *context, const struct record *record)
{
    (void)record;
    ((struct judge_vm_health *)context)->is_handled = true;
}

static void take_offline(void *context, const struct record *record)
{
    const struct group_offline_fields *said = record_fields(record);
    struct judge_vm_health *vm = context;
    vm->is_left_off = true;
    vm->has_failed = said->failed != 0;
}

static void take_done(void *context, const struct record *record)
{
    const struct io_done_fields *said = record_fields(record);
    struct judge_vm_health *vm = context;
    vm->loads[(uint64_t)said->load % GUEST_DISK_LOADS_MAX] = record->time - said->latency;
    if (said->writes != 0) {
        vm->writes[(uint64_t)said->load % GUEST_DISK_LOADS_MAX] = record->time - said->latency;
    }
}

static void take_durable(void *context, const struct record *record)
{
    const struct ledger_durable_fields *said = record_fields(record);
    struct judge_vm_health *vm = context;
    vm->ledgers[(uint64_t)said->ledger % GUEST_DISK_LOADS_MAX] = record->time;
}

static void take_failed(void *context, const struct record *record)
{
    (void)record;
    ((struct judge_vm_health *)context)->saw_error = true;
}

/* Updates a VM's longest stall, counting only the time since a fault last began or ended. Failed
 * requests count only if the whole stall lies in that time. */
static void take_stall(void *context, const struct record *record)
{
    const struct io_stalled_fields *said = record_fields(record);
    const struct judge_health *health = context;
    struct judge_vm_health *vm = by_origin(context, record);
    sim_time after_fault = record->time - said->ended_ago - health->fault_at;
    if (vm != NULL && after_fault > 0) {
        sim_time lasted = said->lasted < after_fault ? said->lasted : after_fault;
        vm->longest_stall = max_i64(vm->longest_stall, lasted);
        vm->saw_error |= said->failed > 0 && lasted == said->lasted;
    }
}

/* ---- full storage ---- */

static void take_lack_of_room(void *context, const struct record *record)
{
    (void)record;
    ((struct judge_vm_health *)context)->lacked_room = true;
}

static void take_volume_pause(void *context, const struct record *record)
{
    const struct volume_vm_paused_fields *said = record_fields(record);
    ((struct judge_vm_health *)context)->lacked_room |=
        said->reason == CSV_VOLUME_FULL || said->reason == CSV_LUN_FULL;
}

static void take_share_pause(void *context, const struct record *record)
{
    const struct share_vm_paused_fields *said = record_fields(record);
    ((struct judge_vm_health *)context)->lacked_room |= said->full != 0;
}

static void take_waits(void *context, const struct record *record)
{
    const struct group_waits_fields *said = record_fields(record);
    const struct judge_health *health = context;
    struct judge_vm_health *vm = &health->vms[said->vm];
    vm->lacked_room |= said->cause == CAUSE_NO_SPACE;
    vm->lacked_file |= said->cause == CAUSE_DAMAGED;
    vm->hindered_at = record->time;
    snprintf(vm->hindrance, sizeof vm->hindrance, "%s", record->text);
}

static void take_replica_error(void *context, const struct record *record)
{
    const struct replica_error_fields *said = record_fields(record);
    const struct judge_health *health = context;
    health->vms[said->vm].lacked_room |= said->cause == CAUSE_NO_SPACE;
}

/* ---- machines, faults and checkups ---- */

/* Notes the loss of a host for its VMs that have no instance. An order may have destroyed one in
 * order to boot the VM anew. */
static void note_lost_host(struct state *state, uint32_t node, sim_time at)
{
    const struct scenario *scenario = judge_scenario(state->judge);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct judge_vm *vm = judge_vm(state->judge, i);
        if (vm->instances == 0 &&
            (vm->node != SIM_NONE ? vm->node : scenario->vms[i].node) == node) {
            state->health.vms[i].lost_host_at = at;
        }
    }
}

/* Tracks since when each machine has been off or frozen, and when one last came back. */
static void take_machine(void *context, const struct record *record)
{
    struct state *state = context;
    struct scenario_part machine = judge_part_of(state->judge, record->origin);
    if (state->health.down_since[machine.kind] == NULL) {
        return;
    }
    if (machine.kind == SCENARIO_NODE) {
        bool *is_off = &state->health.is_off[machine.index];
        if (*is_off && power_state_of(record) == POWER_STATE_ON) {
            state->health.booted_at[machine.index] = record->time;
            *is_off = false;
        }
        if (!*is_off && power_state_of(record) == POWER_STATE_OFF) {
            note_lost_host(state, machine.index, record->time);
            *is_off = true;
        }
    }
    sim_time *since = &state->health.down_since[machine.kind][machine.index];
    if (power_state_of(record) == POWER_STATE_OFF || power_state_of(record) == POWER_STATE_FROZEN) {
        state->machines_down += *since == SIM_NEVER;
        if (*since == SIM_NEVER) {
            *since = record->time;
        }
    } else {
        state->machines_down -= *since != SIM_NEVER;
        *since = SIM_NEVER;
        state->health.returned_at = record->time;
    }
}

static void take_fault(void *context, const struct record *record)
{
    struct state *state = context;
    state->health.fault_at = record->time;
    for (uint32_t i = 0; i < judge_scenario(state->judge)->vm_count; i++) {
        state->health.vms[i].longest_stall = 0;
        state->health.vms[i].saw_error = false;
    }
}

static void take_fault_end(void *context, const struct record *record)
{
    take_fault(context, record);
    ((struct judge_health *)context)->returned_at = record->time;
}

static void take_lie(void *context, const struct record *record)
{
    struct state *state = context;
    struct scenario_part disk = judge_part_of(state->judge, record->origin);
    if (disk.kind == SCENARIO_DISK) {
        state->health.has_lied[disk.index] = true;
    }
}

static void take_frame_lost(void *context, const struct record *record)
{
    struct state *state = context;
    struct scenario_part link = judge_part_of(state->judge, record->origin);
    if (link.kind == SCENARIO_LINK && record_says(record, NIC_UNBOUND_TEXT)) {
        state->health.unbound_at[link.index] = record->time;
    }
}

/* Counts a checkup, and keeps its skip reasons and the text of the first failure. Notes the time if
 * it passed with no skip reason other than an idle disk. */
static void take_checkup(void *context, const struct record *record)
{
    const struct checkup_result_fields *said = record_fields(record);
    struct judge_health *health = context;
    health->checkups++;
    if (health->wrong[0] == '\0') {
        (void)snprintf(health->wrong, sizeof health->wrong, "%s", record->text);
    }
    health->skip_reasons |= (uint32_t)said->excuses;
    if (said->failed == 0 && (said->excuses & ~(1 << SKIP_IDLE_DISK)) == 0) {
        if (health->whole_at <= health->returned_at) {
            health->whole_at = record->time;
        }
        if (((struct state *)context)->machines_down == 0) {
            health->all_up_at = record->time;
        }
    }
}

static const struct reading readings[] = {
    READS_INTO(vm_record_kinds[VM_RUNS], by_origin, take_runs),
    READS_INTO(vm_record_kinds[VM_CREATED], by_origin, take_created),
    READS(vm_record_kinds[VM_GONE], take_gone),
    READS_INTO(vm_record_kinds[VM_MISSING_PAGES], by_origin, take_missing_pages),
    READS_INTO(vm_record_kinds[VM_REFUSED], by_origin, take_refusal),
    READS_INTO(vms_record_kinds[VMS_RECORD_LEAVES_OFF], by_text, take_refusal),
    READS_INTO(vms_record_kinds[VMS_RECORD_STOPS], by_text, take_host_stops),
    READS_INTO(groups_record_kinds[GROUPS_OWNED], by_text, take_owned),
    READS_INTO(vm_record_kinds[VM_HANDLED], by_origin, take_handled),
    READS_INTO(groups_record_kinds[GROUPS_OFFLINE], by_text, take_offline),
    READS_INTO(io_record_kinds[IO_DONE], by_origin, take_done),
    READS_INTO(io_record_kinds[LEDGER_DURABLE], by_origin, take_durable),
    READS_INTO(io_record_kinds[IO_FAILED], by_origin, take_failed),
    READS(io_record_kinds[IO_STALLED], take_stall),
    READS_INTO(vms_record_kinds[VMS_RECORD_LACKS_ROOM], by_text, take_lack_of_room),
    READS_INTO(csv_record_kinds[CSV_RECORD_VM_PAUSED], by_text, take_volume_pause),
    READS_INTO(shares_record_kinds[SHARE_VM_PAUSED], by_text, take_share_pause),
    READS(groups_record_kinds[GROUPS_WAITS], take_waits),
    READS(replica_record_kinds[REPLICA_ERROR], take_replica_error),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS(run_record_kinds[RUN_FAULT_STARTS], take_fault),
    READS(run_record_kinds[RUN_FAULT_STOPS], take_fault_end),
    READS(disk_record_kinds[DISK_LIED], take_lie),
    READS(net_record_kinds[NET_FRAME_LOST], take_frame_lost),
    READS(run_record_kinds[RUN_CHECKUP], take_checkup),
    {0},
};

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    static const enum scenario_part_kind machines[] = {SCENARIO_NODE, SCENARIO_CLIENT, SCENARIO_SAN,
                                                       SCENARIO_CONTROLLER};
    struct state *state = arena_alloc(arena, sizeof *state);
    state->judge = judge;
    state->health.vms = arena_alloc(arena, scenario->vm_count * sizeof *state->health.vms);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        struct judge_vm_health *vm = &state->health.vms[i];
        vm->gone_at = vm->lost_host_at = vm->lost_pages_at = JUDGE_NOT_YET;
        vm->start_refused_at = vm->placed_at = JUDGE_NOT_YET;
    }
    state->health.unbound_at = arena_alloc(arena, scenario->link_count * sizeof(sim_time));
    state->health.is_off = arena_alloc(arena, scenario->node_count * sizeof(bool));
    state->health.booted_at = arena_alloc(arena, scenario->node_count * sizeof(sim_time));
    state->health.has_lied = arena_alloc(arena, scenario->disk_count * sizeof(bool));
    for (size_t i = 0; i < ARRAY_LENGTH(machines); i++) {
        uint32_t count = scenario_part_count(scenario, machines[i]);
        sim_time *since = arena_alloc(arena, count * sizeof *since);
        for (uint32_t k = 0; k < count; k++) {
            since[k] = SIM_NEVER;
        }
        state->health.down_since[machines[i]] = since;
    }
    return state;
}

static const struct property_row no_rows[] = {{0}};
const struct facts facts_health = {
    .open = open_state, .readings = readings, .properties = {.rows = no_rows}};
