/* search/validate/trial_memory.c - gives the idle guests of a trial the memory demand of the
 * real guests.
 *
 * A trial is short, so each guest gets a constant demand: its demand at the time when the total
 * of all guests peaks. */
#include "language/load/yaml_set.h"
#include "language/vms/scenario_memory.h"
#include "language/vms/scenario_vms.h"
#include "search/validate/trial.h"
#include "sim/basics.h"

#define CHANGES_MAX 1000u /* The maximum number of demand changes that are examined. */

static int64_t demand_at(const struct scenario_vm *vm, sim_time at, sim_time *until)
{
    return phases_value(&vm->guest.demand.phases.decided, scenario_base_demand(vm), at, until);
}

/* Returns the time at which the total demand of the VMs with dynamic memory is highest. */
static sim_time peak_demand_time(const struct scenario *scenario)
{
    sim_time at = 0, peak_at = 0;
    int64_t peak_bytes = 0;
    for (uint32_t change = 0; change < CHANGES_MAX && at < SIM_NEVER / 2; change++) {
        sim_time next = SIM_NEVER, until = SIM_NEVER;
        int64_t sum = 0;
        for (uint32_t i = 0; i < scenario->vm_count; i++) {
            if (scenario->vms[i].dynamic.source != NULL) {
                sum += demand_at(&scenario->vms[i], at, &until);
                next = min_i64(until, next);
            }
        }
        if (sum > peak_bytes) {
            peak_at = at;
            peak_bytes = sum;
        }
        at = next;
    }
    return peak_at;
}

int64_t trial_needed_bytes(const struct validator *v)
{
    sim_time at = peak_demand_time(v->scenario);
    sim_time until = 0;
    int64_t sum = 0;
    for (uint32_t i = 0; i < v->scenario->vm_count; i++) {
        const struct scenario_vm *vm = &v->scenario->vms[i];
        if (vm->cluster == v->cluster && vm->running) {
            sum += vm->dynamic.source != NULL ? demand_at(vm, at, &until) : vm->startup_bytes;
        }
    }
    return sum;
}

void trial_add_demands(const struct validator *v, int64_t percent_more, struct arena *arena,
                       struct yaml_node *root, struct diagnostics *diagnostics)
{
    const struct scenario *scenario = v->scenario;
    const struct schema_choice *drivers = schema_key_find(&schema_balloon, "driver")->choices;
    sim_time at = peak_demand_time(scenario), until = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (vm->dynamic.source != NULL) {
            int64_t demand = trial_grown_bytes(demand_at(vm, at, &until),
                                               vm->cluster == v->cluster ? percent_more : 0);
            yaml_set(
                arena, diagnostics, root,
                arena_print(arena,
                            "vms.%s.guest={demand: %lldB, balloon: {driver: %s, after: %lldns}}",
                            vm->name, (long long)demand,
                            schema_choice_word(drivers, vm->guest.balloon.driver),
                            (long long)vm->guest.balloon.after_ns));
        }
    }
}
