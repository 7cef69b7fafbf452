#include "language/vms/scenario_fencing.h"

#include "language/scenario.h"

bool scenario_counts_resets(const struct scenario_guest *guest)
{
    return guest->machine == SCENARIO_PC &&
           (guest->reset != SCENARIO_RESET_UNSPECIFIED || guest->reboot_ns != QUANTITY_ABSENT ||
            guest->watchdog != SCENARIO_NO_WATCHDOG || guest->fence_agent.source != NULL);
}

bool scenario_reboots_after_reset(const struct scenario_vm *vm)
{
    return scenario_counts_resets(&vm->guest) && vm->guest.reset != SCENARIO_RESET_STOPS &&
           vm->cluster == SIM_NONE;
}

sim_time scenario_reboot_ns(const struct scenario_guest *guest)
{
    return guest->reboot_ns != QUANTITY_ABSENT ? guest->reboot_ns : SIM_S;
}

bool scenario_may_fence(const struct scenario *scenario, const struct scenario_vm *vm,
                        uint32_t target)
{
    const struct scenario_fence_agent *agent = &vm->guest.fence_agent;
    if (agent->source == NULL) {
        return false;
    }
    for (uint32_t i = 0; i < agent->targets.count; i++) {
        if (agent->targets.items[i].index == target) {
            return true;
        }
    }
    return agent->targets.count == 0 && scenario->vms[target].guest.image_name != NULL;
}

bool scenario_can_be_fenced(const struct scenario *scenario, uint32_t target)
{
    if (scenario->vms[target].guest.machine != SCENARIO_PC) {
        return false;
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario_may_fence(scenario, &scenario->vms[i], target)) {
            return true;
        }
    }
    return false;
}
