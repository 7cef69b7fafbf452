/* report/cluster/report_memory.c - assigned, demanded and free memory, and which VMs were short
 * of memory. */
#include "checks/judge/cluster/judge_memory.h"
#include "report/sections.h"

#include "checks/judge/judge_guests.h"
#include "language/expression/expectation_reads.h"
#include "language/hosts/scenario_machines.h"
#include "language/vms/scenario_memory.h"
#include "language/vms/scenario_vms.h"
#include "report/report_private.h"
#include "report/summary/harms.h"
#include "sim/basics.h"

#include <stdlib.h>

static const struct judge_memory *of_vm(const struct judge *judge, uint32_t vm)
{
    return judge_memory(judge, (struct scenario_part){SCENARIO_VM, vm});
}

/* ---- sentences ---- */

/* Returns how much one kind of problem affects a VM, or 0 if it does not. */
typedef int64_t measure(const struct judge *judge, const struct judge_memory *vm);

static int64_t short_ns(const struct judge *judge, const struct judge_memory *vm)
{
    return judge_spell_ns(judge, &vm->lacking);
}

static int64_t paged_ns(const struct judge *judge, const struct judge_memory *vm)
{
    return judge_spell_ns(judge, &vm->paged);
}

static int64_t was_refused(const struct judge *judge, const struct judge_memory *vm)
{
    (void)judge;
    return vm->refused_by != SIM_NONE;
}

static int64_t kept_bytes(const struct judge *judge, const struct judge_memory *vm)
{
    (void)judge;
    return vm->driver == RT_BALLOON_REFUSES || vm->driver == RT_BALLOON_MISSING ? vm->assigned.now
                                                                                : 0;
}

/* Returns the time that a VM lost to paging. The guest's sum is exact, but covers only its last boot. */
static sim_time lost_to_paging_ns(const struct teller *teller, uint32_t vm)
{
    const struct judge *judge = teller->judge;
    const struct lack_record own = harms_of_vm(teller->harms, vm);
    sim_time lost_ns = 0;
    for (uint32_t i = 0; i < own.count; i++) {
        if (own.items[i].cause.reason == BY_PAGING) {
            lost_ns += own.items[i].amount;
        }
    }
    return max_i64(lost_ns, judge_memory_slowed(judge, vm) ? judge_work(judge, vm)->stolen : 0);
}

static void add_shortage(struct report_text *text, const struct teller *teller, uint32_t vm)
{
    const struct judge_memory *memory = of_vm(teller->judge, vm);
    char time[REPORT_FIGURE_BYTES], size[REPORT_FIGURE_BYTES];
    report_add(text, "was short of memory for %s, by up to %s",
               report_time(short_ns(teller->judge, memory), time),
               report_size((uint64_t)memory->lacked_most, size));
    report_end_gist(text);
    if (memory->at_maximum && memory->driver != RT_BALLOON_STATIC) {
        report_add(text, " (it reached its maximum)");
    }
    const sim_time lost_ns = lost_to_paging_ns(teller, vm);
    if (lost_ns > 0) {
        report_add(text, ", and lost %s of work to paging", report_time(lost_ns, time));
    }
}

static void add_paging(struct report_text *text, const struct teller *teller, uint32_t vm)
{
    char time[REPORT_FIGURE_BYTES];
    report_add(text, "restarted on a full host, with smart paging for %s",
               report_time(paged_ns(teller->judge, of_vm(teller->judge, vm)), time));
}

static void add_refusal(struct report_text *text, const struct teller *teller, uint32_t vm)
{
    char size[REPORT_FIGURE_BYTES];
    report_add(text, "did not start");
    report_end_gist(text);
    report_add(text, ", because %s could not free its %s of startup memory",
               teller->scenario->nodes[of_vm(teller->judge, vm)->refused_by].label.shown,
               report_size((uint64_t)teller->scenario->vms[vm].startup_bytes, size));
}

static void add_keeping(struct report_text *text, const struct teller *teller, uint32_t vm)
{
    const struct judge_memory *memory = of_vm(teller->judge, vm);
    char size[REPORT_FIGURE_BYTES];
    report_add(text, "keeps %s, because its guest %s",
               report_size((uint64_t)memory->assigned.now, size),
               memory->driver == RT_BALLOON_REFUSES ? "refuses to inflate its balloon"
                                                    : "has no balloon driver");
}

/* The kinds of memory problem. The sentence for each names the VM that is affected most, and
 * counts the others. */
static const struct {
    measure *how_much;
    void (*add)(struct report_text *text, const struct teller *teller, uint32_t vm);
    const char *others;
    enum harm harm;
    enum lack_reason reason;
} problems[] = {
    {was_refused, add_refusal, "did not start either", HARM_STILL_DOWN, BY_NOTHING},
    {short_ns, add_shortage, "also ran short", HARM_NONE, BY_PAGING},
    {paged_ns, add_paging, "used it too", HARM_NONE, BY_PAGING},
    {kept_bytes, add_keeping, "gave nothing back either", HARM_NONE, BY_NOTHING},
};

/* Reports the VM that `problems[row]` affected most, and how many others it affected. Says nothing
 * if it affected none. */
static void tell_problem(const struct teller *teller, size_t row)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    uint32_t count = 0, worst = 0;
    int64_t most = 0;

    for (uint32_t vm = 0; vm < teller->scenario->vm_count; vm++) {
        int64_t value = problems[row].how_much(teller->judge, of_vm(teller->judge, vm));
        count += value > 0;
        if (value > most) {
            worst = vm;
        }
        most = max_i64(most, value);
    }
    if (count == 0) {
        return;
    }

    report_add_subject(&text, teller->scenario->vms[worst].label.shown);
    report_add(&text, " ");
    problems[row].add(&text, teller, worst);
    report_end_gist(&text);
    if (count > 1) {
        report_add(&text, "; %s %s", report_plural(count - 1, "other VM", "other VMs", figure),
                   problems[row].others);
    }

    teller_say_as(teller, &text,
                  (struct sentence_traits){.harm = problems[row].harm, .size = count});
    for (uint32_t vm = 0; vm < teller->scenario->vm_count; vm++) {
        if (problems[row].how_much(teller->judge, of_vm(teller->judge, vm)) > 0) {
            (vm == worst ? teller_explain_by_gist : teller_explain)(
                teller, teller->scenario->vms[vm].label.shown,
                problems[row].harm == HARM_STILL_DOWN ? "@(state|memory.*)" : "memory.*");
            harms_claim(teller, (struct lack_subject){SUBJECT_VM, vm}, problems[row].reason);
            if (problems[row].harm == HARM_STILL_DOWN) {
                harms_claim_downtime(teller, vm, SIM_NEVER);
            }
        }
    }
}

/* Reports the total assigned and demanded memory at the end of the run, and each kind of memory
 * problem that VMs had. */
static void tell(const struct teller *teller)
{
    struct report_text text = {0};
    char vms[REPORT_FIGURE_BYTES], has[REPORT_FIGURE_BYTES], needs[REPORT_FIGURE_BYTES];
    uint64_t count = 0, assigned = 0, demand = 0;
    for (uint32_t vm = 0; vm < teller->scenario->vm_count; vm++) {
        const struct judge_memory *memory = of_vm(teller->judge, vm);
        if (memory->demand.now > 0) {
            count++;
            assigned += (uint64_t)memory->assigned.now;
            demand += (uint64_t)memory->demand.now;
        }
    }
    if (count > 0) {
        report_add(&text, "at the end %s%s had %s of memory for a demand of %s",
                   report_plural(count, "VM", "VMs", vms),
                   count < teller->scenario->vm_count ? " with a known demand" : "",
                   report_size(assigned, has), report_size(demand, needs));
        report_end_gist(&text);
        const bool is_asked = any_expectation_mentions(teller->scenario, "memory");
        teller_say_as(teller, &text,
                      (struct sentence_traits){
                          .harm = is_asked || teller->scenario->cluster_count == 0 ? HARM_NONE
                                                                                   : HARM_NO_NEWS});
    }
    for (size_t row = 0; row < ARRAY_LENGTH(problems); row++) {
        tell_problem(teller, row);
    }
}

/* ---- tables ---- */

#define COLUMNS 7u

static struct report_table *new_table(const char *const headings[COLUMNS])
{
    struct report_table *table = report_table_new("lrrrrrr");
    for (uint32_t i = 0; i < COLUMNS; i++) {
        report_cell(table, "%s", headings[i]);
    }
    report_row(table, NULL);
    return table;
}

static void add_size(struct report_table *table, bool known, int64_t bytes)
{
    char figure[REPORT_FIGURE_BYTES];
    report_cell(table, "%s", known ? report_size((uint64_t)bytes, figure) : "-");
}

static struct report_table *node_table(const struct run_result *result)
{
    static const char *const headings[] = {"node", "memory",      "assigned",  "demand",
                                           "free", "peak demand", "least free"};
    struct report_table *table = new_table(headings);
    for (uint32_t i = 0; i < result->scenario->node_count; i++) {
        const struct judge_memory *node =
            judge_memory(result->judge, (struct scenario_part){SCENARIO_NODE, i});
        report_cell(table, "%s", result->scenario->nodes[i].label.shown);
        add_size(table, true, result->scenario->nodes[i].memory_bytes);
        add_size(table, !node->is_off, node->assigned.now);
        add_size(table, !node->is_off, node->demand.now);
        add_size(table, !node->is_off, node->free.now);
        add_size(table, true, node->demand.most);
        add_size(table, true, node->free.least);
        report_row(table, NULL);
    }
    return table;
}

struct ranked {
    uint32_t vm;
    sim_time short_ns;
    bool has_demand;
};

/* Orders VMs for qsort: the longest memory shortage first, then those with a known demand, then by
 * index. */
static int by_shortage(const void *left, const void *right)
{
    const struct ranked *a = left, *b = right;
    if (a->short_ns != b->short_ns) {
        return a->short_ns > b->short_ns ? -1 : 1;
    }
    if (a->has_demand != b->has_demand) {
        return a->has_demand ? -1 : 1;
    }
    return (a->vm > b->vm) - (a->vm < b->vm);
}

/* Returns the table of VMs. The VMs that were short of memory for longest come first, and VMs
 * without a known demand come last. */
static struct report_table *vm_table(const struct run_result *result, uint32_t rows_max)
{
    static const char *const headings[] = {"VM",    "startup", "assigned", "demand",
                                           "least", "most",    "short for"};
    struct report_table *table = new_table(headings);
    uint32_t count = result->scenario->vm_count;
    struct ranked *order = checked_calloc(count, sizeof *order);
    char figure[REPORT_FIGURE_BYTES];

    for (uint32_t i = 0; i < count; i++) {
        const struct judge_memory *vm = of_vm(result->judge, i);
        order[i] = (struct ranked){i, short_ns(result->judge, vm), vm->demand.most > 0};
    }
    qsort(order, count, sizeof *order, by_shortage);

    for (uint32_t i = 0; i < count && i < rows_max; i++) {
        const struct judge_memory *vm = of_vm(result->judge, order[i].vm);
        report_cell(table, "%s", result->scenario->vms[order[i].vm].label.shown);
        add_size(table, true, result->scenario->vms[order[i].vm].startup_bytes);
        add_size(table, vm->assigned.now > 0, vm->assigned.now);
        add_size(table, vm->demand.now > 0, vm->demand.now);
        add_size(table, vm->assigned.known, vm->assigned.least);
        add_size(table, vm->assigned.known, vm->assigned.most);
        report_cell(table, "%s",
                    order[i].short_ns > 0 ? report_time(order[i].short_ns, figure) : "-");
        report_row(table, NULL);
    }

    if (count > rows_max) {
        report_cell(table, "... %u more", count - rows_max);
        report_row(table, NULL);
    }

    free(order);
    return table;
}

static void show(struct report_page *page)
{
    if (scenario_tracks_memory(page->result->scenario)) {
        page->table(page, node_table(page->result));
        page->table(page, vm_table(page->result, page->rows_max));
    }
}

/* Returns whether a VM had a memory problem, or an expectation reads a `memory` property. */
static bool concerns(const struct run_result *result)
{
    bool has_problem = false;
    for (uint32_t vm = 0; vm < result->scenario->vm_count; vm++) {
        for (size_t row = 0; row < ARRAY_LENGTH(problems); row++) {
            /* A guest is short of memory for a moment while it boots, or its demand grows. */
            const int64_t least = problems[row].how_much == short_ns ? SIM_S : 1;
            has_problem |= problems[row].how_much(result->judge, of_vm(result->judge, vm)) >= least;
        }
    }
    return has_problem || any_expectation_reads(result->scenario, ANY_PART, "memory.*");
}

const struct report_section report_section_memory = {
    .title = "Memory", .tell = tell, .show = show, .concerns = concerns};
