/* checks/checkup/steps.c - writes the orders that a checkup may give. */
#include "checks/checkup/steps.h"

#include "checks/checkup/checkup.h"
#include "checks/spare/spare.h"
#include "language/hosts/scenario_machines.h"
#include "language/loader.h"
#include "language/part_names.h"
#include "language/rules/cluster_networks.h"
#include "language/rules/policy_rules.h"
#include "language/rules/storage_rules.h"

#include <stdlib.h>

#define TARGETS_PER_VM 3U /* One target remains if the VM is on a second and the third is down. */

uint32_t steps_of_vm(const struct scenario *scenario, uint32_t checkup, uint32_t vm,
                     enum vm_step step)
{
    const struct scenario_item *item = &scenario->timeline[checkup];
    uint32_t earlier_repetitions = item->repetition - 1;
    /* The steps of all repetitions of a checkup follow its last repetition. */
    uint32_t repetitions_end = checkup - earlier_repetitions + item->repetitions;
    uint32_t first_step = repetitions_end;
    if (earlier_repetitions > 0) {
        first_step += earlier_repetitions * timeline_step_count(scenario);
    }
    return first_step + (vm * TIMELINE_STEPS_OF_VM) + step;
}

uint32_t steps_of_group(const struct scenario *scenario, uint32_t checkup, uint32_t group)
{
    return steps_of_vm(scenario, checkup, scenario->vm_count, STEP_START) +
           (group * TIMELINE_STEPS_OF_GROUP);
}

uint32_t checkup_step_of_node(const struct scenario *scenario, uint32_t item, uint32_t node)
{
    uint32_t end = steps_of_vm(scenario, item, 0, STEP_START) + timeline_step_count(scenario);
    uint32_t step = steps_of_group(scenario, item, scenario->cluster_count + 1) + node;
    return step < end && scenario->nodes[node].cluster != SIM_NONE ? step : SIM_NONE;
}

/* Returns a power order of the checkup for the VM. The caller gives it a name. */
static struct scenario_item power_step(const struct scenario_item *checkup, uint32_t vm,
                                       enum scenario_power_verb verb)
{
    return (struct scenario_item){
        .source = checkup->source,
        .named = true,
        .nth = 1,
        .repetition = 1,
        .repetitions = 1,
        .kind = SCENARIO_POWER,
        .of_checkup = true,
        .action.power = {.source = checkup->source, .machine = {SCENARIO_VM, vm}, .verb = verb}};
}

/* Turns `step` into a migration of the VM to the node, with a policy that converges. */
static void make_migration(struct scenario *scenario, struct scenario_item *step, uint32_t vm,
                           uint32_t node)
{
    const struct scenario_policy policy = policy_rules_converging(scenario, vm);
    step->kind = SCENARIO_MIGRATE;
    step->action.migrate = (struct scenario_migrate){
        .source = step->source,
        .vm = vm,
        .to = node,
        .over = migration_networks_of(scenario, vm, node),
        .rounds = policy.rounds,
        .threshold_ns = policy.threshold_ns,
        .time_limit_ns = QUANTITY_ABSENT,
        .when_busy = SCENARIO_QUEUE,
        .policy = policy,
    };
}

/* Lists the first nodes that may run the VM, starting from its initial node. Returns their
 * number. */
static uint32_t list_targets(const struct scenario *scenario, uint32_t index,
                             uint32_t targets[TARGETS_PER_VM])
{
    const struct scenario_vm *vm = &scenario->vms[index];
    const struct spare no_losses = {.scenario = scenario};
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->node_count && count < TARGETS_PER_VM; i++) {
        uint32_t node = (vm->node + i) % scenario->node_count;
        bool is_allowed = vm->cluster != SIM_NONE ? scenario->nodes[node].cluster == vm->cluster
                                                  : vm->replica.site_count == 0;
        if (is_allowed && storage_out_of_reach(scenario, index, node) == NULL &&
            spare_admits(&no_losses, NULL, vm, node, 0)) {
            targets[count++] = node;
        }
    }
    return count;
}

/* Returns the VM of the group that has the least startup memory and is not marked in `excluded`,
 * or SIM_NONE. */
static uint32_t next_smallest(const struct scenario *scenario, uint32_t group, const bool *excluded)
{
    uint32_t best = SIM_NONE;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (!excluded[i] && steps_group_of(scenario, vm) == group &&
            (best == SIM_NONE || vm->startup_bytes < scenario->vms[best].startup_bytes)) {
            best = i;
        }
    }
    return best;
}

/* Fills the group's steps with migrations of its smallest VMs. The migrations are repeated in
 * the remaining steps, to allow a second attempt. */
static void add_migrations(struct scenario *scenario, struct scenario_item *steps, uint32_t group,
                           bool *excluded)
{
    uint32_t count = 0, vm, targets[TARGETS_PER_VM];
    while (count + TARGETS_PER_VM <= TIMELINE_STEPS_OF_GROUP / TEST_ORDER_ATTEMPTS &&
           (vm = next_smallest(scenario, group, excluded)) != SIM_NONE) {
        uint32_t target_count = list_targets(scenario, vm, targets);
        for (uint32_t i = 0; target_count > 1 && i < target_count; i++) {
            make_migration(scenario, &steps[count++], vm, targets[i]);
        }
        excluded[vm] = true;
    }
    for (uint32_t i = count; count > 0 && i < TIMELINE_STEPS_OF_GROUP; i++) {
        steps[i] = steps[i - count];
    }
}

/* Returns an array that marks each VM that is unsuited to a test migration, because it is
 * initially off, cannot migrate live, or cannot move without other VMs. */
static bool *list_unsuited(struct scenario *scenario)
{
    bool *unsuited = arena_alloc(&scenario->arena, scenario->vm_count * sizeof *unsuited);
    uint32_t *lun_groups = storage_companies(scenario);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        unsuited[i] = !scenario->vms[i].running || scenario->vms[i].awaits_import ||
                      scenario->vms[i].migration != SCENARIO_MIGRATES_LIVE;
        for (uint32_t k = 0; k < scenario->vm_count && !unsuited[i]; k++) {
            unsuited[i] = k != i && lun_groups[k] == lun_groups[i];
        }
    }
    free(lun_groups);
    return unsuited;
}

void checkup_add_steps(struct scenario *scenario, uint32_t item, struct diagnostics *diagnostics)
{
    static const enum scenario_power_verb verbs[TIMELINE_STEPS_OF_VM] = {
        SCENARIO_POWER_ON, SCENARIO_POWER_ON, SCENARIO_PAUSE, SCENARIO_RESUME};
    const struct scenario_item *checkup = &scenario->timeline[item];
    uint32_t first = steps_of_vm(scenario, item, 0, STEP_START);
    uint32_t count = timeline_step_count(scenario);
    struct scenario_item *steps = &scenario->timeline[first];
    for (uint32_t i = 0; i < count; i++) {
        steps[i] = power_step(checkup, i / TIMELINE_STEPS_OF_VM % scenario->vm_count,
                              verbs[i % TIMELINE_STEPS_OF_VM]);
    }
    bool *excluded = list_unsuited(scenario);
    for (uint32_t group = 0; count > 0 && group <= scenario->cluster_count; group++) {
        add_migrations(scenario, &scenario->timeline[steps_of_group(scenario, item, group)], group,
                       excluded);
    }
    struct scenario_name *names = arena_alloc(&scenario->arena, count * sizeof *names);
    const struct source_place place = loader_place(checkup->source, "as");
    for (uint32_t i = 0; i < count; i++) {
        steps[i].name = steps[i].given =
            arena_print(&scenario->arena, "%s-order%u", checkup->name, i + 1);
        names[i] = (struct scenario_name){steps[i].name, {SCENARIO_ACTION, first + i}, place};
    }
    part_names_add(scenario, names, count, diagnostics);
}
