#include "checks/judge/cluster/judge_proxmox.h"

#include "checks/judge/facts.h"
#include "checks/judge/values.h"
#include "cluster/vms/vms_records.h"
#include "language/vms/scenario_vms.h"
#include "vm/vm_records.h"

extern const struct facts facts_proxmox;

struct state {
    struct judge *judge;
    const struct scenario *scenario;
    struct arena *arena;
    struct memory_peak *peaks; /* One for each node. */
    const struct lock_wait *waits;
};

static void *open_facts(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    *state = (struct state){.judge = judge, .scenario = scenario, .arena = arena};
    state->peaks = arena_alloc(arena, scenario->node_count * sizeof *state->peaks);
    return state;
}

/* Adds up the memory of a node's guests when one begins to run there. */
static void take_runs(void *context, const struct record *record)
{
    struct state *state = context;
    const struct scenario *scenario = state->scenario;
    const struct vm_runs_fields *said = record_fields(record);
    const struct scenario_part vm = judge_part_of(state->judge, record->origin);
    const struct scenario_part node = judge_part_of(state->judge, (uint32_t)said->host);
    if (vm.kind != SCENARIO_VM || node.kind != SCENARIO_NODE ||
        !scenario->nodes[node.index].overcommits) {
        return;
    }

    int64_t bytes = scenario_node_reserve(&scenario->nodes[node.index]);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct judge_vm *other = judge_vm(state->judge, i);
        if (i == vm.index || (other->node == node.index && other->state != JUDGE_VM_OFF &&
                              other->state != JUDGE_VM_LOST)) {
            bytes += scenario_used_memory(&scenario->vms[i]);
        }
    }

    if (bytes > state->peaks[node.index].bytes) {
        state->peaks[node.index] = (struct memory_peak){bytes, vm.index};
        judge_changed(state->judge, node);
    }
}

static void take_wait(void *context, const struct record *record)
{
    struct state *state = context;
    const struct owner_locked_fields *said = record_fields(record);
    struct lock_wait *wait = arena_alloc(state->arena, sizeof *wait);
    *wait = (struct lock_wait){.earlier = state->waits,
                               .vm = scenario_find(state->scenario, record->text).index,
                               .node = judge_part_of(state->judge, record->origin).index,
                               .from = record->time,
                               .left_ns = said->left};
    state->waits = wait;
}

const struct memory_peak *judge_overfill(const struct judge *judge, uint32_t node)
{
    const struct state *state = judge_facts(judge, &facts_proxmox);
    const struct memory_peak *peak = &state->peaks[node];
    return peak->bytes > state->scenario->nodes[node].memory_bytes ? peak : NULL;
}

const struct lock_wait *judge_lock_waits(const struct judge *judge)
{
    return ((const struct state *)judge_facts(judge, &facts_proxmox))->waits;
}

static struct expression_value value_of(const struct judge *judge, struct scenario_part part,
                                        const struct property_row *property)
{
    (void)property;
    return value_number(judge_overfill(judge, part.index) != NULL);
}

static const struct property_row rows[] = {
    {PROPERTY_CLASS(SCENARIO_NODE), "overfilled", .type = PROPERTY_FLAG, NO_LACK,
     UNTRUSTED(FIGURE_EXACT),
     .meaning =
         "With `overcommit`: whether it and its guests have ever used more than its memory."},
    {0},
};

static const struct reading readings[] = {
    READS(vm_record_kinds[VM_RUNS], take_runs),
    READS(vms_record_kinds[VMS_RECORD_LOCKED], take_wait),
    {0},
};

const struct facts facts_proxmox = {
    .open = open_facts, .readings = readings, .properties = {.rows = rows, .value = value_of}};
