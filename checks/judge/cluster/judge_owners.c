/* checks/judge/cluster/judge_owners.c - VMs that are saved with their host, paused for a full disk, or
 * given to another node while they are off. */
#include "checks/judge/cluster/judge_owners.h"

#include "checks/judge/facts.h"
#include "cluster/groups/groups_records.h"
#include "cluster/vms/vms_records.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"

extern const struct facts facts_owners;

struct state {
    struct judge *judge;
    const struct scenario *scenario;
    struct judge_owned_vm *vms;
};

const struct judge_owned_vm *judge_owned_vm(const struct judge *judge, uint32_t vm)
{
    const struct state *state = judge_facts(judge, &facts_owners);
    return &state->vms[vm];
}

/* Returns the facts of the VM that the record's text names, or NULL for a test copy of a
 * replica. */
static void *find_vm(void *context, const struct record *record)
{
    struct state *state = context;
    struct scenario_part part = scenario_find(state->scenario, record->text);
    return part.kind == SCENARIO_VM ? &state->vms[part.index] : NULL;
}

static void take_stops(void *context, const struct record *record)
{
    struct judge_owned_vm *vm = context;
    (void)record;
    vm->stops++;
}

static void take_saved(void *context, const struct record *record)
{
    struct judge_owned_vm *vm = context;
    const struct owner_saved_fields *said = record_fields(record);
    vm->saves++;
    vm->save_ns = said->time;
}

static void take_restored(void *context, const struct record *record)
{
    struct judge_owned_vm *vm = context;
    const struct owner_restored_fields *said = record_fields(record);
    vm->restores++;
    vm->restore_ns = said->time;
}

static void take_lacks_room(void *context, const struct record *record)
{
    struct judge_owned_vm *vm = context;
    vm->full_pauses++;
    vm->full_at = record->time;
    vm->room_at = SIM_NEVER;
}

static void take_has_room(void *context, const struct record *record)
{
    struct judge_owned_vm *vm = context;
    vm->room_at = record->time;
}

static void take_leaves_off(void *context, const struct record *record)
{
    struct judge_owned_vm *vm = context;
    const struct owner_leaves_off_fields *said = record_fields(record);
    vm->left_off_for = (uint32_t)said->cause;
    vm->left_off_at = record->time;
}

/* Notes that a drain has given a VM that is off to the node that writes the record. */
static void take_owned(void *context, const struct record *record)
{
    struct state *state = context;
    const struct group_owned_fields *said = record_fields(record);
    if (said->reason != REASON_DRAIN || said->online != 0 || said->from < 0) {
        return;
    }
    const struct scenario *scenario = state->scenario;
    const uint32_t node = judge_part_of(state->judge, record->origin).index;
    struct judge_owned_vm *vm = &state->vms[said->vm];
    /* A VM that runs at another site only has a replica here. */
    if (said->epoch == vm->epoch ||
        judge_vm(state->judge, (uint32_t)said->vm)->state == JUDGE_VM_RUNNING) {
        return;
    }
    if (vm->idle_moves++ == 0) {
        vm->idle_from =
            scenario->clusters[scenario->nodes[node].cluster].nodes.items[said->from].index;
        vm->idle_moved_at = record->time;
    }
    vm->idle_to = node;
    vm->epoch = said->epoch;
}

static const struct reading readings[] = {
    READS(groups_record_kinds[GROUPS_OWNED], take_owned),
    READS_INTO(vms_record_kinds[VMS_RECORD_LEAVES_OFF], find_vm, take_leaves_off),
    READS_INTO(vms_record_kinds[VMS_RECORD_STOPS], find_vm, take_stops),
    READS_INTO(vms_record_kinds[VMS_RECORD_SAVED], find_vm, take_saved),
    READS_INTO(vms_record_kinds[VMS_RECORD_RESTORED], find_vm, take_restored),
    READS_INTO(vms_record_kinds[VMS_RECORD_LACKS_ROOM], find_vm, take_lacks_room),
    READS_INTO(vms_record_kinds[VMS_RECORD_HAS_ROOM], find_vm, take_has_room),
    {0},
};

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    *state = (struct state){judge, scenario,
                            arena_alloc(arena, scenario->vm_count * sizeof *state->vms)};
    return state;
}

static const struct property_row no_rows[] = {{0}};

const struct facts facts_owners = {
    .open = open_state, .readings = readings, .properties = {.rows = no_rows}};
