/* language/rules/start_rules.c - which nodes have the CDs and devices of a VM. */
#include "language/rules/start_rules.h"

#include "base/follow_on_errors.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/loader.h"
#include "language/storage/scenario_places.h"
#include "language/vms/scenario_vms.h"

/* Returns the first node other than `node` that has a CD of the VM on its own drive, or SIM_NONE. */
static uint32_t other_holder_of_cd(const struct scenario_vm *vm, uint32_t node)
{
    for (uint32_t i = 0; i < vm->cds.count; i++) {
        if (vm->cds.items[i].kind == SCENARIO_NODE && vm->cds.items[i].index != node) {
            return vm->cds.items[i].index;
        }
    }
    return SIM_NONE;
}

bool start_rules_has_local_cd(const struct scenario_vm *vm)
{
    return other_holder_of_cd(vm, SIM_NONE) != SIM_NONE;
}

bool start_rules_has_devices(const struct scenario_vm *vm, uint32_t node)
{
    if (other_holder_of_cd(vm, node) != SIM_NONE) {
        return false;
    }
    for (uint32_t i = 0; i < vm->devices_on.count; i++) {
        if (vm->devices_on.items[i].index == node) {
            return true;
        }
    }
    return vm->devices_on.count == 0;
}

static bool reaches_cd(const struct scenario *scenario, struct scenario_part cd, uint32_t node)
{
    if (scenario_is_place(cd)) {
        return scenario_reaches(scenario, node, cd);
    }
    const struct scenario_indices *nics = scenario_part_nics(scenario, cd);
    for (uint32_t i = 0; i < nics->count; i++) {
        if (scenario_nic_towards(scenario, &scenario->nodes[node].nics, nics->items[i]) !=
            SIM_NONE) {
            return true;
        }
    }
    return false;
}

bool start_rules_reaches_cds(const struct scenario *scenario, const struct scenario_vm *vm,
                             uint32_t node)
{
    for (uint32_t i = 0; i < vm->cds.count; i++) {
        if (vm->cds.items[i].kind != SCENARIO_NODE &&
            !reaches_cd(scenario, vm->cds.items[i], node)) {
            return false;
        }
    }
    return true;
}

void start_rules_check(const struct scenario *scenario, struct diagnostics *diagnostics)
{
    if (diagnostics_count(diagnostics) > 0) {
        return; /* Some names may be unresolved. */
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (!vm->running || vm->node == SIM_NONE) {
            continue;
        }

        const char *node = scenario->nodes[vm->node].name;
        const uint32_t holder = other_holder_of_cd(vm, vm->node);
        if (holder != SIM_NONE) {
            diagnostics_error(diagnostics, loader_place(vm->source, "cds"),
                              "'%s' runs on '%s', which cannot open a CD on the drive of '%s'",
                              vm->name, node, scenario->nodes[holder].name);
        } else if (!start_rules_has_devices(vm, vm->node)) {
            diagnostics_error(
                diagnostics, loader_place(vm->source, "devices-on"),
                "'%s' runs on '%s', which lacks its devices; set its `node` to one of these",
                vm->name, node);
        }
        if (!start_rules_reaches_cds(scenario, vm, vm->node)) {
            diagnostics_unconnected(diagnostics, loader_place(vm->source, "cds"),
                                    "'%s' runs on '%s', which does not reach its CDs", vm->name,
                                    node);
        }
    }
}
