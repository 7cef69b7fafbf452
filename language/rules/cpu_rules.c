#include "language/rules/cpu_rules.h"

#include "language/hosts/cpu_table.h"
#include "language/hosts/versions.h"
#include "language/language_plug.h"
#include "language/loader.h"

const char *cpu_rules_lacks(const struct scenario_guest *guest, const struct scenario_node *node)
{
    if (guest->machine == SCENARIO_PC) {
        return language_plug()->cpu_lacks(guest, node);
    }
    return cpu_table_node_has_type(node, guest->cpu_type) ? NULL : "features of its `cpu-type`";
}

bool cpu_rules_keeps_maker(const struct scenario *scenario, const struct scenario_vm *vm)
{
    return scenario_has_fixed_cpu(&vm->guest) && version_is_hyper_v(version_of_vm(scenario, vm));
}

/* Checks that a guest with a `cpu-type` is a model, and begins on a node that has the type. */
static void check_cpu_type(const struct scenario *scenario, const struct scenario_vm *vm,
                           struct diagnostics *diagnostics)
{
    if (vm->guest.cpu_type == SCENARIO_TYPE_HOST) {
        return;
    }
    const struct source_place place = loader_place(vm->guest.source, "cpu-type");
    const struct scenario_node *node = vm->node != SIM_NONE ? &scenario->nodes[vm->node] : NULL;
    if (vm->guest.machine == SCENARIO_PC) {
        diagnostics_error(diagnostics, place,
                          "cpu-type: the guest of '%s' is a PC; give it a `cpu`", vm->name);
    } else if (node != NULL && !cpu_table_node_has_type(node, vm->guest.cpu_type)) {
        diagnostics_error(diagnostics, place,
                          "cpu-type: '%s' begins on '%s', whose processor (%s) lacks this type",
                          vm->name, node->name, scenario_cpu_word(node->cpu));
    }
}

void cpu_rules_apply(const struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        check_cpu_type(scenario, &scenario->vms[i], diagnostics);
    }
}
