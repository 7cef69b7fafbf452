#include "checks/verdict/caveats/software_vms.h"

#include "checks/judge/facts.h"
#include "checks/judge/judge_observations.h"
#include "checks/judge/network/judge_wires.h"
#include "language/rules/fault_rules.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <stdlib.h>

bool software_is_part(const struct scenario *scenario, struct scenario_part part)
{
    if (part.kind == SCENARIO_ACTION) {
        const struct scenario_item *item = &scenario->timeline[part.index];
        return scenario_workload_of(item) != NULL || scenario_exec_of(item) != NULL;
    }
    return part.kind == SCENARIO_RESOURCE ||
           (part.kind == SCENARIO_VM && scenario->vms[part.index].guest.image != NULL);
}

static bool names_server(const struct scenario_workload *workload, uint32_t vm)
{
    const struct scenario_part part = {SCENARIO_VM, vm};
    return fault_has_part(&workload->servers, part) || fault_has_part(&workload->list_from, part) ||
           fault_has_part(&workload->members, part);
}

/* Returns whether the part runs in the VM. Any guest may hold a resource, or have
 * commands of a test template. */
static bool runs_in(const struct scenario *scenario, struct scenario_part part, uint32_t vm)
{
    const bool is_pc = scenario->vms[vm].guest.machine != SCENARIO_MODEL;
    if (part.kind != SCENARIO_ACTION) {
        return part.kind == SCENARIO_VM ? part.index == vm : is_pc;
    }

    const struct scenario_item *item = &scenario->timeline[part.index];
    const struct scenario_workload *workload = scenario_workload_of(item);
    if (workload == NULL) {
        return fault_has_part(&scenario_exec_of(item)->vms,
                              (struct scenario_part){SCENARIO_VM, vm});
    }
    return workload->vm == vm || (workload->template != NULL && is_pc);
}

/* Marks each VM that frames connect with a marked one. The entry after the last VM stands for all other
 * receivers, such as routers, which may pass frames on. */
static void mark_peers(const struct judge *judge, bool *is_marked)
{
    const struct scenario *scenario = judge_scenario(judge);
    for (bool has_grown = true; has_grown;) {
        has_grown = false;
        for (const struct judge_observation *seen = judge_observations(judge); seen != NULL;
             seen = seen->next) {
            if (seen->what != GUEST_TALKS) {
                continue;
            }
            const struct scenario_part named = scenario_find(scenario, seen->name);
            const uint32_t peer = named.kind == SCENARIO_VM ? named.index : scenario->vm_count;
            if (is_marked[seen->vm] != is_marked[peer]) {
                is_marked[seen->vm] = is_marked[peer] = true;
                has_grown = true;
            }
        }
    }
}

/* Returns whether a PC can have worked with others unobserved: through a LUN, or because it has no image. */
static bool is_unobserved(const struct scenario *scenario, uint32_t vm)
{
    const struct scenario_guest *guest = &scenario->vms[vm].guest;
    return guest->machine != SCENARIO_MODEL && (guest->image == NULL || scenario->san_count > 0);
}

bool software_uses_vm(const struct judge *judge, struct scenario_part part, uint32_t vm)
{
    const struct scenario *scenario = judge_scenario(judge);
    bool *is_used = checked_calloc((size_t)scenario->vm_count + 1, sizeof *is_used);
    bool *has_unknown_peers = &is_used[scenario->vm_count];
    *has_unknown_peers = !judge_sees_wires(judge);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        is_used[i] = runs_in(scenario, part, i) || is_unobserved(scenario, i);
        *has_unknown_peers |= is_unobserved(scenario, i);
    }
    mark_peers(judge, is_used);

    /* A frame to an unknown receiver may have been meant for a server that has never answered. */
    const struct scenario_workload *workload =
        part.kind == SCENARIO_ACTION ? scenario_workload_of(&scenario->timeline[part.index]) : NULL;
    const bool result =
        is_used[vm] || (*has_unknown_peers && workload != NULL && names_server(workload, vm));
    free(is_used);
    return result;
}

bool software_is_server(const struct judge *judge, uint32_t workload, uint32_t vm)
{
    const struct scenario *scenario = judge_scenario(judge);
    const struct scenario_workload *own = scenario_workload_of(&scenario->timeline[workload]);
    const struct scenario_guest *guest = &scenario->vms[vm].guest;
    const bool is_only_client = vm == own->vm && own->servers.count > 0 && !names_server(own, vm) &&
                                guest->program_count == 0 && !guest->has_systemd;
    return !is_only_client &&
           software_uses_vm(judge, (struct scenario_part){SCENARIO_ACTION, workload}, vm);
}
