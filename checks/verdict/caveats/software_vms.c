#include "checks/verdict/caveats/software_vms.h"

#include "checks/judge/facts.h"
#include "checks/judge/judge_observations.h"
#include "language/rules/fault_rules.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"

bool software_is_part(const struct scenario *scenario, struct scenario_part part)
{
    if (part.kind == SCENARIO_ACTION) {
        const struct scenario_item *item = &scenario->timeline[part.index];
        return scenario_workload_of(item) != NULL || scenario_exec_of(item) != NULL;
    }
    return part.kind == SCENARIO_RESOURCE ||
           (part.kind == SCENARIO_VM && scenario->vms[part.index].guest.image != NULL);
}

/* Returns whether a guest may have worked with another one, over a network or through a LUN. Only
 * the frames of guests with an image are observed. */
static bool may_have_talked(const struct judge *judge, uint32_t vm)
{
    const struct scenario *scenario = judge_scenario(judge);
    const struct scenario_guest *guest = &scenario->vms[vm].guest;
    if (guest->image == NULL || scenario->san_count > 0) {
        return guest->machine != SCENARIO_MODEL;
    }

    const struct judge_observation *seen = judge_observations(judge);
    while (seen != NULL && (seen->what != GUEST_TALKS || seen->vm != vm)) {
        seen = seen->next;
    }
    return seen != NULL;
}

static bool names_server(const struct scenario_workload *workload, uint32_t vm)
{
    const struct scenario_part part = {SCENARIO_VM, vm};
    return fault_has_part(&workload->servers, part) || fault_has_part(&workload->list_from, part) ||
           fault_has_part(&workload->members, part);
}

/* Returns whether the scenario ties the part to the VM. Any guest may hold a resource, or have
 * commands of a test template. */
static bool names_vm(const struct scenario *scenario, struct scenario_part part, uint32_t vm)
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
    return workload->vm == vm || names_server(workload, vm) ||
           (workload->template != NULL && is_pc);
}

bool software_uses_vm(const struct judge *judge, struct scenario_part part, uint32_t vm)
{
    return names_vm(judge_scenario(judge), part, vm) || may_have_talked(judge, vm);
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
