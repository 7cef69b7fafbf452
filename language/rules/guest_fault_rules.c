#include "language/rules/guest_fault_rules.h"

#include "language/loader.h"
#include "language/timeline/fallible_calls.h"
#include "language/timeline/guest_call_table.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <string.h>

static void check_files(const struct scenario_fault *fault, struct diagnostics *diagnostics)
{
    if (fault_call_error(fault) == CALL_ERROR_UNSET && fault->write_back <= WRITE_BACK_JOURNAL) {
        diagnostics_error(diagnostics, loader_place(fault->source, "files"),
                          "'files' makes sense only beside a VM's 'call-fails', or a 'write-back' "
                          "of more than the journal");
    } else if (strspn(fault->files, "/*") == 0) {
        diagnostics_error(diagnostics, loader_place(fault->source, "files"),
                          "files: the pattern has to begin with '/' or '*'");
    }
}

static void refuse_keys_of_guests(const struct scenario_fault *fault,
                                  struct diagnostics *diagnostics)
{
    static const char *const keys[] = {"error", "calls", "times"};
    for (size_t i = 0; i < ARRAY_LENGTH(keys); i++) {
        if (yaml_tree_get(fault->source, keys[i]) != NULL) {
            diagnostics_error(diagnostics, loader_place(fault->source, keys[i]),
                              "'%s' makes sense only for the calls of a VM", keys[i]);
        }
    }
}

static void check_service(const struct scenario *scenario, const struct scenario_fault *fault,
                          struct diagnostics *diagnostics)
{
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    for (uint32_t i = 0; i < fault->machines.count; i++) {
        const struct scenario_part vm = fault->machines.items[i];
        if (vm.kind == SCENARIO_VM &&
            scenario_program_find(&scenario->vms[vm.index].guest, fault->service) == SIM_NONE) {
            diagnostics_error(diagnostics, loader_place(fault->source, "service"),
                              "'%s' has no service %s", scenario_part_name(scenario, vm),
                              diagnostics_quote(fault->service, quoted));
        }
    }
}

/* Checks a fault without `calls`, which fails the calls that match its item's `call`. */
static void check_own_call(const struct scenario_item *item, struct diagnostics *diagnostics)
{
    const struct scenario_fault *fault = &item->action.fault;
    const struct source_place place = loader_place(fault->source, "call-fails");
    if (item->trigger != SCENARIO_CALL || item->delay_ns > 0 || fault->machines.count != 1 ||
        item->call.machine.kind != SCENARIO_VM ||
        item->call.machine.index != fault->machine.index) {
        diagnostics_error(diagnostics, place,
                          "'call-fails' needs 'calls', or an item that starts without a 'delay' at "
                          "a 'call' of its only target");
        return;
    }

    const enum file_operation operation = file_operation_of(item->call.name);
    const char *object = item->call.object;
    if (operation == FILE_OP_NONE || (object != NULL && strspn(object, "/*") == 0)) {
        diagnostics_error(
            diagnostics, place,
            "'call-fails' needs a call that writes, syncs, creates or renames a file");
    } else if (!file_operation_can_fail(operation, fault_call_error(fault))) {
        diagnostics_error(diagnostics, loader_place(fault->source, "error"),
                          "%s needs no space, so its only error is EIO",
                          call_word(item->call.name));
    }
}

void guest_fault_rules_check(const struct scenario *scenario, const struct scenario_item *item,
                             struct diagnostics *diagnostics)
{
    const struct scenario_fault *fault = &item->action.fault;
    if (fault->files != NULL) {
        check_files(fault, diagnostics);
    }
    if (fault->value[FAULT_CALL_FAILS] == QUANTITY_ABSENT || fault->machines.count == 0) {
        return;
    }
    if (fault_call_error(fault) == CALL_ERROR_UNSET) {
        refuse_keys_of_guests(fault, diagnostics);
        return;
    }

    if (fault->service != NULL &&
        !fault_is(fault, FAULT_OF_GUEST)) { /* image_rules.c checks those. */
        check_service(scenario, fault, diagnostics);
    }
    if (yaml_tree_get(fault->source, "calls") == NULL) {
        check_own_call(item, diagnostics);
    } else if (fault->calls == CALLS_SYNC && fault_call_error(fault) != CALL_ERROR_IO) {
        diagnostics_error(diagnostics, loader_place(fault->source, "error"),
                          "a sync needs no space, so its only error is EIO");
    }
}
