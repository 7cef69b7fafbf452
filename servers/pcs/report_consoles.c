/* servers/pcs/report_consoles.c - the consoles of PCs in the text report, and the PC that is most worth a look. */
#include "servers/pcs/report_pcs.h"

#include "base/terminal.h"
#include "checks/judge/judge_pcs.h"
#include "language/vms/scenario_fencing.h"
#include "language/vms/scenario_vms.h"
#include "report/caveats/report_caveats.h"
#include "servers/fencing/judge_fencing.h"
#include "servers/resources/judge_resources.h"
#include "servers/services/judge_services.h"

#include <string.h>

/* Returns whether the guest stopped in a way that its registers may explain. A reboot that Linux has
 * announced, or after which the machine boots again, is none. */
static bool has_died(const struct run_result *result, uint32_t vm)
{
    const struct judge_pc *pc = judge_pc(result->judge, vm);
    if (pc->state_count == 0) {
        return false;
    }
    for (uint32_t i = 0; i < JUDGE_PC_LINES && i < pc->line_count; i++) {
        if (strstr(pc->lines[i], "reboot: Restarting system") != NULL) {
            return false;
        }
    }
    const struct fencing_events *reset = &judge_fencing(result->judge, vm)->events[FENCING_RESET];
    return reset->count == 0 || reset->last_at < pc->stopped_at ||
           !scenario_reboots_after_reset(&result->scenario->vms[vm]);
}

/* The console is all the output of a bare PC. That of a server matters only if something went wrong. */
static bool shows_console(const struct run_result *result, uint32_t vm)
{
    const struct scenario_guest *guest = &result->scenario->vms[vm].guest;
    const struct judge_pc *pc = judge_pc(result->judge, vm);
    if (guest->image == NULL) {
        return guest->machine == SCENARIO_PC;
    }
    return (pc->line_count > 0 || pc->stopped_at != SIM_NEVER) &&
           (result->verbose || result->verdict == RUN_FAIL ||
            !report_caveats_lead(&result->results) || has_died(result, vm));
}

void report_print_consoles(FILE *out, const struct run_result *result)
{
    const struct scenario *scenario = result->scenario;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct judge_pc *pc = judge_pc(result->judge, i);
        uint64_t first = pc->line_count > JUDGE_PC_LINES ? pc->line_count - JUDGE_PC_LINES : 0;
        if (!shows_console(result, i)) {
            continue;
        }
        fprintf(out, "\nconsole of %s: %llu line%s\n", scenario->vms[i].label.shown,
                (unsigned long long)pc->line_count, pc->line_count == 1 ? "" : "s");
        for (uint64_t line = first; line < pc->line_count; line++) {
            terminal_print(out, "  | %s\n", pc->lines[line % JUDGE_PC_LINES]);
        }
        if (pc->stopped_at != SIM_NEVER &&
            (result->verbose || pc->state_count == 0 || has_died(result, i))) {
            char at[QUANTITY_TEXT_BYTES];
            terminal_print(out, "  ended at %s: %s\n",
                           quantity_print_rounded(QUANTITY_TIME, pc->stopped_at, at), pc->why);
            for (uint32_t line = 0; line < pc->state_count; line++) {
                terminal_print(out, "    %s\n", pc->state[line]);
            }
        }
    }
}

static bool is_unhealthy_or_has_crashed(const struct judge_inside *inside)
{
    const struct judge_failed_unit *unit = inside->failed_units;
    while (unit != NULL && !unit->how.is_crash) {
        unit = unit->next;
    }
    return unit != NULL || inside->healthy.outcome == GUEST_HEALTH_FAILED;
}

static bool is_last_holder(const struct run_result *result, uint32_t vm)
{
    for (uint32_t i = 0; i < result->scenario->resource_count; i++) {
        if (judge_resource(result->judge, i)->vm == vm) {
            return true;
        }
    }
    return false;
}

static uint32_t suspicion_of(const struct run_result *result, uint32_t vm)
{
    const struct scenario_guest *guest = &result->scenario->vms[vm].guest;
    if (guest->machine != SCENARIO_PC) {
        return 0;
    }
    if (has_died(result, vm)) {
        return 5;
    }
    if (is_unhealthy_or_has_crashed(judge_inside(result->judge, vm))) {
        return 4;
    }
    if (is_last_holder(result, vm)) {
        return 3;
    }
    return guest->program_count > 0 ? 2 : 1;
}

/* The PC most worth a look: one that has died, else one whose software has failed, else the last
 * holder of a resource, else one with services, else any. NULL if there is none. */
static const struct scenario_vm *suspect_of(const struct run_result *result)
{
    const struct scenario_vm *suspect = NULL;
    uint32_t best = 0;
    for (uint32_t i = 0; i < result->scenario->vm_count; i++) {
        const struct scenario_vm *vm = &result->scenario->vms[i];
        const uint32_t rank = suspicion_of(result, i);
        if (rank > best) {
            suspect = vm;
            best = rank;
        }
    }
    return suspect;
}

void report_print_debug_options(FILE *out, const struct run_result *result)
{
    const struct scenario_vm *vm = suspect_of(result);
    if (vm != NULL) {
        fprintf(out, " --vm %s%s", vm->name,
                vm->guest.image == NULL || has_died(result, (uint32_t)(vm - result->scenario->vms))
                    ? " --gdb"
                    : "");
    }
}
