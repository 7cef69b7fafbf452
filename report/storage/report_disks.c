/* What disks did in a run, and what the VMs on them felt: two tables and a sentence, for the report and for the page. */
#include "checks/judge/expectations/open_values.h"
#include "checks/judge/storage/judge_disks.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/storage/judge_volumes.h"
#include "language/expression/expectation_reads.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "report/report_private.h"
#include "report/sections.h"
#include "san/disk/disk_load.h"

#include <stdlib.h>
#include <sys/param.h>

#define FEW_ROWS 3u
/* A rate is measured from the first simulated request to the last. That time lacks one of the gaps
 * between requests, so the rate of fewer requests than these would be over 5% too high. */
#define RATE_REQUESTS_MIN 21u

/* "12.3 MiB/s" */
static void add_rate(struct report_table *table, uint64_t bytes, sim_time time)
{
    char figure[REPORT_FIGURE_BYTES];
    report_cell(table, "%s/s", report_size(report_bps(bytes, time) / 8, figure));
}

static void add_headings(struct report_table *table, const char *const *headings, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        report_cell(table, "%s", headings[i]);
    }
    report_row(table, NULL);
}

/* ---- VMs ------------------------------------------------------------------------------------------------------------- */

static bool asked(const struct judge_disks *disks)
{
    return disks->done + disks->failed > 0 || disks->longest_stall_ns >= REPORT_STALL_NS;
}

static bool has_enough_requests(const struct judge_disks *disks)
{
    return disks->done >= RATE_REQUESTS_MIN * (uint64_t)disks->scale;
}

static void add_latency(struct report_table *table, const struct run_result *result, uint32_t vm,
                        const char *property)
{
    char figure[REPORT_FIGURE_BYTES];
    struct expression_value value =
        report_value(result, (struct scenario_part){SCENARIO_VM, vm}, property);
    report_cell(table, "%s", value.known ? report_time(value.number, figure) : "-");
}

/* Adds the number of a VM's requests and their rates, if enough requests were simulated. In a scaled
 * run, each of them stands for many. The requests of ledgers and PCs are not counted. */
static void add_work(struct report_table *table, const struct scenario_guest *guest,
                     const struct judge_disks *disks)
{
    const bool has_enough = has_enough_requests(disks);
    const bool has_count = guest->io_count > 0 && (has_enough || disks->scale == 1);
    char figure[REPORT_FIGURE_BYTES];
    report_cell(table, "%s", has_count ? report_count(disks->done, figure) : "-");

    if (has_count && has_enough) {
        add_rate(table, disks->read_bytes, disks->last - disks->first);
        add_rate(table, disks->written_bytes, disks->last - disks->first);
    } else {
        report_cell(table, "-");
        report_cell(table, "-");
    }
}

static void add_vm(struct report_table *table, const struct run_result *result, uint32_t vm)
{
    const struct judge_disks *disks = judge_disks(result->judge, vm);
    char figure[REPORT_FIGURE_BYTES];
    report_cell(table, "%s", result->scenario->vms[vm].label.shown);
    add_work(table, &result->scenario->vms[vm].guest, disks);
    add_latency(table, result, vm, "io.latency.p50");
    add_latency(table, result, vm, "io.latency.p99");
    add_latency(table, result, vm, "io.latency.max");
    report_cell(table, "%s", report_time(disks->longest_stall_ns, figure));
    report_cell(table, "%s", report_count(disks->failed, figure));
    report_row(table, NULL);
}

/* Those that stood still for longest come first; of equals the first in the scenario. */
static uint32_t *vms_in_order(const struct run_result *result, uint32_t *count)
{
    uint32_t *vms = malloc(((size_t)result->scenario->vm_count + 1) * sizeof *vms);
    SIM_ASSERT(vms != NULL);
    *count = 0;
    for (uint32_t i = 0; i < result->scenario->vm_count; i++) {
        const struct judge_disks *disks = judge_disks(result->judge, i);
        sim_time stall = disks->longest_stall_ns;
        if (!asked(disks)) {
            continue;
        }
        uint32_t at = (*count)++;
        for (; at > 0; at--) {
            const struct judge_disks *before = judge_disks(result->judge, vms[at - 1]);
            if (before->longest_stall_ns >= stall) {
                break;
            }
            vms[at] = vms[at - 1];
        }
        vms[at] = i;
    }
    return vms;
}

struct report_table *report_vm_disks(const struct run_result *result, uint32_t most)
{
    static const char *const headings[] = {"VM",  "requests", "read",          "written", "median",
                                           "99%", "slowest",  "longest stall", "failed"};
    uint32_t count;
    uint32_t *vms = vms_in_order(result, &count);
    struct report_table *table = count > 0 ? report_table_new("lrrrrrrrr") : NULL;
    if (table != NULL) {
        add_headings(table, headings, sizeof headings / sizeof *headings);
    }
    for (uint32_t i = 0; i < count && i < most; i++) {
        add_vm(table, result, vms[i]);
    }
    if (count > most) {
        report_cell(table, "... %u more", count - most);
        report_row(table, NULL);
    }
    free(vms);
    return table;
}

/* Returns whether a scaled run has made too few requests of some VM to count them. */
static bool lacks_samples(const struct run_result *result)
{
    for (uint32_t i = 0; i < result->scenario->vm_count; i++) {
        const struct scenario_vm *vm = &result->scenario->vms[i];
        const struct judge_disks *disks = judge_disks(result->judge, i);
        if (disks->scale > 1 && vm->running && vm->guest.io_count > 0 &&
            !has_enough_requests(disks)) {
            return true;
        }
    }
    return false;
}

bool report_add_vm_disks(struct report_text *text, const struct run_result *result)
{
    if (lacks_samples(result) && !report_disks_suffered(result)) {
        return false;
    }

    uint32_t count;
    uint32_t *vms = vms_in_order(result, &count);
    uint64_t done = 0, failed = 0;
    for (uint32_t i = 0; i < count; i++) {
        done += judge_disks(result->judge, vms[i])->done;
        failed += judge_disks(result->judge, vms[i])->failed;
    }
    if (count > 0) {
        const struct judge_disks *first = judge_disks(result->judge, vms[0]);
        sim_time stall = first->longest_stall_ns;
        report_add_disk_use(text, count, result->scenario->vms[vms[0]].label.shown, done + failed,
                            failed, stall >= REPORT_STALL_NS ? stall : 0);
    }
    free(vms);
    return count > 0;
}

/* ---- disks --------------------------------------------------------------------------------------------------------- */

static bool worked(const struct judge_disk *disk)
{
    return disk->reads + disk->writes + disk->flushes + disk->failed > 0 || disk->busy_ns > 0;
}

struct disk_row {
    uint32_t index;
    sim_time load_ns;
};

static sim_time load_of(const struct scenario_disk *disk, const struct judge_disk *totals)
{
    struct disk_model model = disk_models[disk->model];
    if (scenario_disk_has_sheet(disk)) {
        const struct disk_sheet sheet = {
            .iops = disk->iops > 0 ? (uint64_t)disk->iops : 0,
            .latency_ns = disk->latency_ns > 0 ? disk->latency_ns : 0,
            .rate = disk->throughput_bps > 0 ? (uint64_t)disk->throughput_bps / 8 : 0};
        disk_model_apply_sheet(&model, sheet);
    }
    const struct disk_statistics work = {.reads = totals->reads,
                                         .writes = totals->writes,
                                         .read_bytes = totals->read_bytes,
                                         .written_bytes = totals->written_bytes,
                                         .busy_ns = totals->busy_ns};
    return disk_load_ns(&model, &work);
}

/* The busiest first, then as the scenario has them. */
static int by_load(const void *a, const void *b)
{
    const struct disk_row *x = a, *y = b;
    int load = (x->load_ns < y->load_ns) - (x->load_ns > y->load_ns);
    return load != 0 ? load : (x->index > y->index) - (x->index < y->index);
}

struct report_table *report_disks(const struct run_result *result, uint32_t most)
{
    static const char *const headings[] = {"disk",    "reads", "writes",     "read",
                                           "written", "busy",  "peak queue", "failed"};
    const struct scenario *scenario = result->scenario;
    struct disk_row *disks = malloc(((size_t)scenario->disk_count + 1) * sizeof *disks);
    SIM_ASSERT(disks != NULL);
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->disk_count; i++) {
        const struct judge_disk *totals = judge_disk(result->judge, i);
        if (worked(totals)) {
            disks[count++] = (struct disk_row){i, load_of(scenario->disks[i], totals)};
        }
    }
    qsort(disks, count, sizeof *disks, by_load);
    struct report_table *table = count > 0 ? report_table_new("lrrrrrrr") : NULL;
    if (table != NULL) {
        add_headings(table, headings, sizeof headings / sizeof *headings);
    }
    for (uint32_t i = 0; i < count && i < most; i++) {
        char figure[REPORT_FIGURE_BYTES];
        const struct judge_disk *disk = judge_disk(result->judge, disks[i].index);
        report_cell(table, "%s", scenario->disks[disks[i].index]->label.shown);
        report_cell(table, "%s", report_count(disk->reads, figure));
        report_cell(table, "%s", report_count(disk->writes, figure));
        report_cell(table, "%s", report_size(disk->read_bytes, figure));
        report_cell(table, "%s", report_size(disk->written_bytes, figure));
        report_cell(
            table, "%u%%",
            (uint32_t)report_percent((uint64_t)disks[i].load_ns, (uint64_t)result->simulated_ns));
        report_cell(table, "%s", report_count(disk->deepest, figure));
        report_cell(table, "%s", report_count(disk->failed, figure));
        report_row(table, NULL);
    }
    if (count > most) {
        report_cell(table, "... %u more", count - most);
        report_row(table, NULL);
    }
    free(disks);
    return table;
}

/* ---- ledgers ------------------------------------------------------------------------------------------------------- */

static bool is_ledger_unread(const struct run_result *result, uint32_t vm)
{
    const struct scenario_part part = {SCENARIO_VM, vm};
    return open_value_is_growing(
        result->judge, part,
        property_find(property_class(result->scenario, part), "ledger.missing"));
}

void report_add_ledgers(struct report_text *text, const struct run_result *result)
{
    const struct scenario *scenario = result->scenario;
    char figure[REPORT_FIGURE_BYTES];
    uint64_t records = 0, missing = 0, damaged = 0, failed_over = 0, worst = 0;
    uint32_t vms = 0, vm = 0, unread = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct judge_disks *disks = judge_disks(result->judge, i);
        const struct judge_replica *replica = judge_replica(result->judge, i);
        uint64_t lost = disks->missing + disks->damaged;
        failed_over += replica != NULL ? replica->lost_records : 0;
        if (judge_disks_durable(disks) > 0 || lost > 0) {
            records += judge_disks_durable(disks);
            missing += disks->missing;
            damaged += disks->damaged;
            vm = vms == 0 || lost > worst ? i : vm;
            worst = lost > worst ? lost : worst;
            unread += is_ledger_unread(result, i);
            vms++;
        }
    }
    if (vms == 0) {
        return;
    }
    const char *name = scenario->vms[vm].label.shown;
    if (vms == 1) {
        report_add(text, "Ledger: the disk of %s confirmed ", name);
    } else {
        report_add(text, "Ledgers: the disks of %s confirmed ",
                   report_plural(vms, "VM", "VMs", figure));
    }
    report_add(text, "%s as durable", report_plural(records, "record", "records", figure));
    if (failed_over > 0) {
        report_add(text, " (besides %s that a failover lost)", report_count(failed_over, figure));
    }
    if (missing + damaged == 0 && unread > 0) {
        report_add(text, ", but %s could not read its records at the end, so some may be lost.",
                   vms == 1 ? name : "at least one VM");
        return;
    }
    if (missing + damaged == 0) {
        report_add(text, ", and none was missing when read back.");
        return;
    }
    report_add(text, "; when read back, %s%s%s", missing > 0 ? report_count(missing, figure) : "",
               missing == 1  ? " was missing"
               : missing > 0 ? " were missing"
                             : "",
               missing > 0 && damaged > 0 ? ", " : "");
    if (damaged > 0) {
        report_add(text, "%s %s damaged", report_count(damaged, figure),
                   damaged == 1 ? "was" : "were");
    }
    if (vms > 1) {
        report_add(text, ", most of them on %s", name);
    }
    report_add(text, ".");
}

bool report_disks_suffered(const struct run_result *result)
{
    for (uint32_t i = 0; i < result->scenario->vm_count; i++) {
        const struct judge_disks *disks = judge_disks(result->judge, i);
        if (disks->longest_stall_ns >= SIM_S || disks->failed > 0) {
            return true;
        }
    }
    return false;
}

/* VMs that are down have no disks, of course. */
static bool concerns(const struct run_result *result)
{
    return any_expectation_reads(result->scenario, ANY_PART, "io.*") ||
           any_expectation_mentions(result->scenario, "/disk") ||
           (report_disks_suffered(result) && report_outage_count(result) == 0);
}

/* Reports the slowest request of each VM, unless a stall accounts for it. A dead path or a full queue
 * holds up only some requests, and so makes no stall. */
static void tell(const struct teller *teller)
{
    for (uint32_t vm = 0; vm < teller->scenario->vm_count; vm++) {
        const struct judge_disks *disks = judge_disks(teller->judge, vm);
        const sim_time stall = disks->longest_stall_ns;
        const struct expression_value slowest =
            report_value(teller->result, (struct scenario_part){SCENARIO_VM, vm}, "io.latency.max");
        /* The sentence of such a pause has the wait for an administrator. */
        const bool was_left_paused =
            teller->scenario->volume_count > 0 && judge_held_vm(teller->judge, vm)->left_ns > 0;
        if (!slowest.known || slowest.number < SIM_S || was_left_paused ||
            (stall >= SIM_S && slowest.number <= stall + (stall / 2))) {
            continue;
        }

        const char *name = teller->scenario->vms[vm].label.shown;
        struct report_text text = {0};
        char figure[REPORT_FIGURE_BYTES];
        report_add(&text, "a disk request of %s waited for %s", name,
                   report_time(slowest.number, figure));
        teller_say_as(teller, &text,
                      (struct sentence_traits){HARM_WAIT, slowest.number, "slowest", name});
        teller_set_gist(teller, name, "had a disk request that took",
                        "had disk requests that took up to", slowest.number, "");
        teller_explain(teller, name, "io.@(longest-stall|latency.*)");
    }
}

/* Returns how many VMs have a row if the disks are not the main matter: those that stalled. */
static uint32_t rows_beside_story(const struct run_result *result)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < result->scenario->vm_count; i++) {
        const struct judge_disks *disks = judge_disks(result->judge, i);
        count += disks->longest_stall_ns >= REPORT_STALL_NS;
    }
    return count < FEW_ROWS ? FEW_ROWS : MIN(count, SECTION_ROWS);
}

static void show(struct report_page *page)
{
    const bool is_aside = page->rows_max == SECTION_ROWS &&
                          page->result->scenario->cluster_count > 0 &&
                          report_has_story(page->result);
    page->table(page, report_vm_disks(page->result,
                                      is_aside ? rows_beside_story(page->result) : page->rows_max));
    if (!is_aside || any_expectation_mentions(page->result->scenario, "/disk")) {
        page->table(page, report_disks(page->result, page->rows_max));
    }
}

static void show_ledgers(struct report_page *page)
{
    struct report_text ledgers = {0};
    report_add_ledgers(&ledgers, page->result);
    page->paragraph(page, &ledgers);
}

const struct report_section report_section_disks = {.title = "Disks",
                                                    .tell = tell,
                                                    .show = show,
                                                    .concerns = concerns,
                                                    .show_always = show_ledgers};
