/* What guests that are machines did, and what kept them from it: sentences and two tables, for the report and for the page. */
#include "servers/pcs/report_pcs.h"
#include "checks/judge/judge_pcs.h"
#include "cpu/x86/x86_model.h"
#include "language/hosts/cpu_table.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "report/report_private.h"
#include "report/summary/harms.h"
#include "report/summary/teller.h"
#include "servers/fencing/judge_fencing.h"
#include "servers/pcs/boot_files.h"
#include "servers/services/report_services.h"
#include "vm/pc/pc.h"

#include <string.h>

static void tell_death(const struct teller *teller, uint32_t vm)
{
    const struct judge_pc *pc = judge_pc(teller->judge, vm);
    struct report_text text = {0};
    char at[REPORT_FIGURE_BYTES];
    const struct fencing_events *events = judge_fencing(teller->judge, vm)->events;
    /* report_fencing.c tells of a stop that a reset or a fence agent has followed. */
    bool is_told =
        (events[FENCING_RESET].count > 0 && events[FENCING_RESET].last_at >= pc->stopped_at) ||
        events[FENCING_FENCED].last_at > pc->stopped_at;
    if (pc->stopped_at != SIM_NEVER && pc->state_count > 0 && !is_told) {
        report_add(&text, "the guest of %s stopped for good at %s", teller->scenario->vms[vm].name,
                   report_moment(pc->stopped_at, at));
        report_end_gist(&text);
        report_add(&text, ": %s", pc->why);
        teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_STILL_DOWN, .size = 1});
        teller_explain(teller, teller->scenario->vms[vm].label.shown, PROPERTIES_OF_DOWNTIME);
        harms_claim_downtime(teller, vm, SIM_NEVER);
    }
}

/* Many programs ask CPUID first, and end with a message instead of #UD. These are words of glibc's, Go's and others'. */
static bool has_asked_for_v3(const struct teller *teller, uint32_t vm)
{
    static const char *const words[] = {"x86-64-v3", "ISA level", "v3 microarchitecture", "AVX"};
    const struct scenario_guest *guest = &teller->scenario->vms[vm].guest;
    bool has_asked = false;
    for (uint32_t i = 0; i < guest->program_count; i++) {
        struct report_text said = {0};
        report_add_last_lines(&said, &judge_inside(teller->judge, vm)->services[i].last_words);
        for (size_t k = 0; k < sizeof words / sizeof *words; k++) {
            has_asked |= strstr(said.bytes, words[k]) != NULL;
        }
    }
    return has_asked && (boot_files_model(guest)->features & X86_HAS_AVX) == 0;
}

/* The lines that give a 64-bit guest more: all that its node has, or else all that its maker has. */
static void add_remedy(struct report_text *text, const struct scenario *scenario,
                       const struct scenario_vm *vm)
{
    uint64_t shown = boot_files_model(&vm->guest)->features;
    enum scenario_cpu present = scenario->nodes[vm->node != SIM_NONE ? vm->node : 0].cpu,
                      host = present;
    const struct x86_model *model = x86_model_find(cpu_table_pc_model(host));
    if ((model->features & ~shown & (X86_HAS_AVX | X86_HAS_SHA)) == 0) {
        host = scenario_cpu_is_intel(host) ? SCENARIO_CPU_ICE_LAKE : SCENARIO_CPU_ZEN;
        model = x86_model_find(cpu_table_pc_model(host));
    }
    if ((shown & X86_HAS_64) == 0 || (shown & X86_HAS_SHA) != 0) {
        return;
    }
    report_add(text, "; for x86-64-v3 with AVX2%s, give its guest 'cpu: %s'%s",
               (model->features & X86_HAS_SHA) != 0 ? ", AES-NI and SHA" : " and AES-NI",
               model->name, vm->guest.compatible ? " without 'compatible'" : "");
    if (host != present) {
        report_add(text, " and its nodes 'cpu: %s'", scenario_cpu_word(host));
    }
}

static void tell_missed(const struct teller *teller, uint32_t index)
{
    const struct scenario_vm *vm = &teller->scenario->vms[index];
    const char *missed = judge_pc(teller->judge, index)->missed;
    struct report_text text = {0};
    if (missed[0] != 0 || has_asked_for_v3(teller, index)) {
        report_add(&text, "in %s %s", vm->label.shown,
                   missed[0] != 0 ? missed : "a service seems to need a newer processor");
        report_end_gist(&text);
        add_remedy(&text, teller->scenario, vm);
        teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_STUCK});
    }
}

static void tell_vmbus(const struct teller *teller, uint32_t index)
{
    const struct scenario_vm *vm = &teller->scenario->vms[index];
    const struct judge_vmbus *bus = &judge_pc(teller->judge, index)->vmbus;
    char at[REPORT_FIGURE_BYTES], figure[REPORT_FIGURE_BYTES];
    if (bus->failures > 0) {
        struct report_text text = {0};
        report_add(&text, "the %s channel of %s failed at %s",
                   vmbus_device_name(bus->failed_device), vm->label.shown,
                   report_moment(bus->failed_at, at));
        report_end_gist(&text);
        report_add(&text, " because the guest %s", pc_fault_text(bus->fault));
        if (bus->failures > 1) {
            report_add(&text, ", the first of %s failures",
                       report_count((uint64_t)bus->failures, figure));
        }
        teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_STUCK});
    }
    if (bus->hangs > 0 && vm->cluster == SIM_NONE) {
        struct report_text text = {0};
        report_add(&text, "at %s %s had not answered its heartbeat for %s",
                   report_moment(bus->hung_at, at), vm->label.shown,
                   report_time(bus->silent_ns, figure));
        report_end_gist(&text);
        report_add(&text, ", and no cluster restarts it");
        teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_STUCK});
    }
}

static void tell_wait(const struct teller *teller, uint32_t index)
{
    const struct scenario_item *item = &teller->scenario->timeline[index];
    struct report_text text = {0};
    char at[REPORT_FIGURE_BYTES];
    const char *how = NULL;
    if (item->kind == SCENARIO_CONSOLE && item->action.console.wait_for != NULL &&
        judge_action_start(teller->judge, index) != SIM_NEVER &&
        judge_action_end(teller->judge, index, &how) == SIM_NEVER) {
        report_add_subject(&text, item->name);
        report_add(&text, " (console) still waited for %s",
                   teller->scenario->vms[item->action.console.vm].name);
        report_end_gist(&text);
        report_add(&text, " to print '%s' when the run ended at %s (%s)",
                   item->action.console.wait_for, report_moment(teller->result->simulated_ns, at),
                   teller->result->ended);
        teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_STUCK});
        teller_explain(teller, item->name, "*");
    }
}

void report_tell_pcs(const struct teller *teller)
{
    for (uint32_t i = 0; i < teller->scenario->vm_count; i++) {
        tell_death(teller, i);
        tell_missed(teller, i);
        tell_vmbus(teller, i);
    }
    for (uint32_t i = 0; i < teller->scenario->item_count; i++) {
        tell_wait(teller, i);
    }
}

static struct report_table *begin(struct report_table *table, const char *alignment,
                                  const char *const *headings)
{
    if (table != NULL) {
        return table;
    }
    table = report_table_new(alignment);
    for (; *headings != NULL; headings++) {
        report_cell(table, "%s", *headings);
    }
    report_row(table, NULL);
    return table;
}

static void add_counts(struct report_table *table, const uint64_t *counts, size_t number)
{
    char figure[REPORT_FIGURE_BYTES];
    for (size_t i = 0; i < number; i++) {
        report_cell(table, "%s", report_count(counts[i], figure));
    }
}

struct report_table *report_pcs(const struct run_result *result)
{
    static const char *const headings[] = {"PC",    "instructions", "MIPS",    "TLB read", "write",
                                           "fetch", "table reads",  "dirtied", NULL};
    struct report_table *table = NULL;
    for (uint32_t i = 0; i < result->scenario->vm_count; i++) {
        const struct judge_pc_totals *totals = &judge_pc(result->judge, i)->totals;
        if (!totals->known) {
            continue;
        }
        const uint64_t counts[] = {totals->instructions,
                                   (judge_pc_speed(totals) + 500000) / 1000000,
                                   totals->misses[GUEST_READ],
                                   totals->misses[GUEST_WRITE],
                                   totals->misses[GUEST_EXECUTE],
                                   totals->references,
                                   totals->dirtied};
        table = begin(table, "lrrrrrrr", headings);
        report_cell(table, "%s", result->scenario->vms[i].label.shown);
        add_counts(table, counts, sizeof counts / sizeof *counts);
        report_row(table, NULL);
    }
    return table;
}

struct report_table *report_pc_exits(const struct run_result *result)
{
    static const char *const headings[] = {"PC", "exits for", "number", "time", NULL};
    struct report_table *table = NULL;
    for (uint32_t i = 0; i < result->scenario->vm_count; i++) {
        const struct judge_pc_totals *totals = &judge_pc(result->judge, i)->totals;
        for (uint32_t cause = 0; cause < X86_EXITS; cause++) {
            char figure[REPORT_FIGURE_BYTES];
            if (totals->exits[cause].count == 0) {
                continue;
            }
            table = begin(table, "llrr", headings);
            report_cell(table, "%s", result->scenario->vms[i].label.shown);
            report_cell(table, "%s", pc_exit_word(cause));
            add_counts(table, &totals->exits[cause].count, 1);
            report_cell(table, "%s", report_time(totals->exits[cause].ns, figure));
            report_row(table, NULL);
        }
    }
    return table;
}
