/* testbed/oracles/trackers/losses.c - lists the parts that have failed, and asks spare.h about each VM. */
#include "testbed/oracles/trackers/losses.h"

#include "testbed/language/action.h"
#include "testbed/language/run_records.h"
#include "testbed/language/scenario_clusters.h"
#include "testbed/language/scenario_layout.h"
#include "testbed/language/scenario_places.h"
#include "testbed/oracles/trackers/order_terms.h"
#include "testbed/spare/spare.h"
#include "testbed/spare/spare_waits.h"

#define LOSSES_MAX 32U

struct answer {
    uint32_t events, node; /* for which it was given */
    sim_time detection;
};

struct state {
    struct spare_loss losses[LOSSES_MAX];
    struct spare spare;
    uint32_t events;
    uint32_t *members;      /* by cluster; 0 unless it is sure of its quorum */
    struct answer *answers; /* by VM */
};

static sim_time time_to_do_without(const struct state *state, const struct scenario_vm *vm,
                                   uint32_t node)
{
    const struct scenario *scenario = state->spare.scenario;
    uint32_t members = vm->cluster != SIM_NONE ? state->members[vm->cluster] : 0;
    bool can = vm->cluster == SIM_NONE ||
               (members >> scenario_member_of(&scenario->clusters[vm->cluster], node) & 1U) != 0;
    struct spare_waits waits = spare_waits_of(scenario, vm);
    const struct scenario_vm_disk *disk;
    for (uint32_t at = 0; can && (disk = scenario_next_location(vm, &at, NULL)) != NULL;) {
        if (scenario_disk_is_placed(disk)) {
            can = spare_serves(&state->spare, node, disk->on, members);
            spare_waits_add(&waits, scenario, vm, node, disk);
        }
    }
    return can && waits.detection <= waits.shortest / state->events
               ? waits.detection * state->events
               : 0;
}

sim_time losses_spare(const struct oracle_run *oracle, uint32_t vm, uint32_t node)
{
    const struct state *state = oracle_state_of(oracle, &losses_tracker);
    struct answer *answer = &state->answers[vm];
    if (state->events == 0 || !state->spare.was_whole) {
        return 0;
    }
    if (answer->events != state->events || answer->node != node) {
        *answer = (struct answer){
            state->events, node,
            time_to_do_without(state, scenario_vm_on(oracle->scenario, vm, node), node)};
    }
    return answer->detection;
}

static void add(void *context, struct scenario_part part)
{
    struct state *state = context;
    state->spare.was_whole &= state->spare.count < LOSSES_MAX;
    if (state->spare.was_whole) {
        state->losses[state->spare.count++].part = part;
    }
}

static void add_fault(struct state *state, const struct scenario_fault *fault)
{
    const struct scenario_parts *lists[] = {&fault->links, &fault->cut, &fault->machines,
                                            &fault->disks};
    if (fault->target == SCENARIO_FAULT_SWITCH) {
        add(state, fault->at_switch);
        return;
    }
    for (size_t list = 0; list < sizeof lists / sizeof lists[0]; list++) {
        for (uint32_t i = 0; i < lists[list]->count; i++) {
            add(state, lists[list]->items[i]);
        }
    }
}

/* An election that meets a second loss may outlast the leases. */
static void count_members(struct state *state)
{
    const struct scenario *scenario = state->spare.scenario;
    for (uint32_t i = 0; i < scenario->cluster_count && state->spare.was_whole; i++) {
        const struct scenario_cluster *cluster = &scenario->clusters[i];
        uint32_t members = spare_members(&state->spare, cluster);
        bool is_sure = state->events == 1 || members == (1U << cluster->nodes.count) - 1;
        state->members[i] = is_sure && spare_keeps_quorum(&state->spare, cluster) ? members : 0;
    }
}

static void take_start(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    const struct scenario_item *item = oracle_item(oracle, record);
    if (item == NULL) {
        return;
    }
    if (item->kind == SCENARIO_FAULT) {
        state->spare.was_whole &= spare_is_loss(&item->action.fault);
        add_fault(state, &item->action.fault);
    } else if (action_is(item, replace_disk)) {
        order_terms_parts(item, add, state);
    } else {
        state->spare.was_whole &= !order_terms_is_order(item) || order_terms_vm(item) != SIM_NONE ||
                                  action_has(item, ACTION_KEEPS_VMS_RUNNING) ||
                                  action_is(item, unbind); /* its harm shows in lost frames */
        return;
    }
    state->spare.was_whole &= record->time >= SPARE_FORMING_NS;
    state->events++;
    count_members(state);
}

static void *open_state(struct oracle_run *oracle)
{
    const struct scenario *scenario = oracle->scenario;
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    state->spare =
        (struct spare){scenario, state->losses, .was_whole = scenario->software_count == 0};
    state->members = arena_alloc(oracle->arena, scenario->cluster_count * sizeof *state->members);
    state->answers = arena_alloc(oracle->arena, scenario->vm_count * sizeof *state->answers);
    return state;
}

static const struct reading readings[] = {READS(run_record_kinds[RUN_ACTION_STARTS], take_start),
                                          {0}};

const struct oracle_row losses_tracker = {.readings = readings, .open = open_state};
