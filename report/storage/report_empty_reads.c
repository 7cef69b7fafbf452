/* report/storage/report_empty_reads.c - warns of reads that put no load on the storage.
 *
 * A host answers a read of an unallocated block of a dynamic disk from its block table, in no time.
 * A real guest seldom reads such blocks, so a load that does is lighter than its `rate` says. */
#include "base/json_output.h"
#include "checks/judge/storage/judge_disks.h"
#include "checks/verdict/caveats/empty_work.h"
#include "language/expression/expectation_reads.h"
#include "language/vms/scenario_vms.h"
#include "report/sections.h"
#include "sim/basics.h"

/* The text names VMs of which at least this share of the reads found no data. */
#define TOLD_FROM_PERCENT 10U

/* Returns whether the run is about the load on its storage: an expectation reads a figure that
 * depends on that load, or nothing else happens. */
static bool is_about_load(const struct run_result *result)
{
    static const char *const figures[] = {"io.latency*", "io.done", "io.read"};
    bool is_read = result->scenario->item_count == 0;
    for (size_t i = 0; i < ARRAY_LENGTH(figures); i++) {
        is_read |= any_expectation_reads(result->scenario, ANY_PART, figures[i]);
    }
    return is_read;
}

static void show(struct report_page *page)
{
    const struct run_result *result = page->result;
    uint64_t empty = 0, reads = 0, most = 0;
    uint32_t count = 0;
    const char *name = NULL;

    for (uint32_t vm = 0; vm < result->scenario->vm_count; vm++) {
        const uint64_t own = empty_work_reads(result->judge, vm),
                       all = judge_disks(result->judge, vm)->reads;
        if (report_percent(own, all) >= TOLD_FROM_PERCENT) {
            empty += own;
            reads += all;
            count++;
            if (own > most) {
                name = result->scenario->vms[vm].label.shown;
            }
            most = max_u64(most, own);
        }
    }
    if (count == 0 || (page->rows_max == SECTION_ROWS && !is_about_load(result))) {
        return;
    }

    struct report_text text = {0};
    char others[REPORT_FIGURE_BYTES];
    report_add(&text, "%u%% of the reads of %s", (unsigned)report_percent(empty, reads), name);
    if (count > 1) {
        report_add(&text, " and %s", report_plural(count - 1, "other VM", "other VMs", others));
    }
    report_add(
        &text,
        " found no data on a dynamic disk and did not reach the storage. For the "
        "full load, give the disk `used` data, and set the `start` of `io` to where they begin.");
    page->paragraph(page, &text);
}

static const struct report_field vm_fields[] = {
    {"vm", FIELD_TEXT, "The VM.", NULL, false},
    {"reads", FIELD_INTEGER, "All its reads.", NULL, false},
    {"without_data", FIELD_INTEGER, "Those that found no data.", NULL, false},
    {0},
};

static const struct report_field fields[] = {
    {"empty_reads", FIELD_OBJECTS,
     "VMs that read unallocated blocks of dynamic disks. Such reads never reach the storage.",
     vm_fields, true},
    {0},
};

static void json(json_t *document, const struct run_result *result)
{
    json_t *array = json_array();
    for (uint32_t vm = 0; vm < result->scenario->vm_count; vm++) {
        if (empty_work_reads(result->judge, vm) > 0) {
            json_array_append_new(
                array, json_pack("{s:s, s:I, s:I}", "vm", result->scenario->vms[vm].name, "reads",
                                 (json_int_t)judge_disks(result->judge, vm)->reads, "without_data",
                                 (json_int_t)empty_work_reads(result->judge, vm)));
        }
    }
    if (json_array_size(array) > 0) {
        json_object_set(document, "empty_reads", array);
    }
    json_decref(array);
}

const struct report_section report_section_empty_reads = {
    .title = "Reads without data",
    .show = show,
    .json = json,
    .fields = fields,
};
