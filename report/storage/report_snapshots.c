/* report/storage/report_snapshots.c - the snapshots that VMs have at the end, and what merges cost. */
#include "checks/judge/storage/judge_snapshots.h"
#include "language/vms/scenario_vms.h"
#include "report/sections.h"
#include "sim/basics.h"

/* Below this mean size of a piece, the number of requests dominates the time of a merge. */
#define SCATTERED_BYTES (UINT64_C(256) << 10)

static void tell_problems(const struct teller *teller)
{
    for (uint32_t i = 0; i < teller->scenario->vm_count; i++) {
        const struct judge_snapshots *vm = judge_snapshots(teller->judge, i);
        char at[REPORT_FIGURE_BYTES];
        if (vm != NULL && vm->problem[0] != 0) {
            struct report_text text = {0};
            report_add_subject(&text, teller->scenario->vms[i].label.shown);
            report_add(&text, " had a problem with its snapshot files at %s",
                       report_when(teller->result, vm->problem_at, at));
            report_end_gist(&text);
            report_add(&text, ": %s", vm->problem);
            teller_say(teller, &text);
        }
    }
}

static const char *label_of(const struct manifest *tree, uint32_t number)
{
    const struct layer *layer = tree->layers;
    while (layer->number != number) {
        layer++;
    }
    if (layer->name[0] != 0) {
        return layer->name;
    }
    if (number == tree->active) {
        return "(now)";
    }
    return "(deleted)";
}

static void add_row(struct report_table *table, const char *vm, const struct manifest *tree,
                    const struct layer *layer)
{
    char size[REPORT_FIGURE_BYTES];
    report_cell(table, "%s", layer->number == 0 ? vm : "");
    report_cell(table, "%s", label_of(tree, layer->number));
    report_cell(table, "%s", layer->number != 0 ? label_of(tree, layer->parent) : "-");
    report_cell(table, "%s", layer->number != 0 ? report_size(layer->disk_bytes, size) : "-");
    report_cell(table, "%s",
                layer->memory_bytes > 0 ? report_size(layer->memory_bytes, size) : "-");
    report_row(table, NULL);
}

static void show_trees(struct report_page *page)
{
    static const char *const headings[] = {"VM", "snapshot", "parent", "differencing VHDs",
                                           "saved memory"};
    const struct scenario *scenario = page->result->scenario;
    struct report_table *table = report_table_new("lllrr");
    uint32_t rows = 0;
    for (size_t i = 0; i < ARRAY_LENGTH(headings); i++) {
        report_cell(table, "%s", headings[i]);
    }
    report_row(table, NULL);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct judge_snapshots *vm = judge_snapshots(page->result->judge, i);
        for (uint32_t j = 0; vm != NULL && vm->tree.count > 1 && j < vm->tree.count; j++) {
            if (rows++ < page->rows_max) {
                add_row(table, scenario->vms[i].label.shown, &vm->tree, &vm->tree.layers[j]);
            }
        }
    }
    if (rows > page->rows_max) {
        report_cell(table, "%s", "");
        report_cell(table, "... %u more", rows - page->rows_max);
        report_row(table, NULL);
    }
    if (rows > 0) {
        page->table(page, table);
    } else {
        report_table_free(table);
    }
}

static void explain_merges(struct report_page *page, const char *name,
                           const struct judge_snapshots *vm)
{
    struct report_text text = {0};
    char a[REPORT_FIGURE_BYTES], b[REPORT_FIGURE_BYTES], c[REPORT_FIGURE_BYTES];
    report_add(&text, "The snapshot files of %s took up to %s. ", name,
               report_size(vm->bytes_max, a));
    report_add(&text, "Merging copied %s in %s and took %s%s.", report_size(vm->merged_bytes, a),
               report_plural(vm->merged_pieces, "piece", "pieces", b), report_time(vm->merge_ns, c),
               vm->merging ? ", and had not finished" : "");
    if (vm->merge_ns >= SIM_S && vm->merged_bytes / vm->merged_pieces < SCATTERED_BYTES) {
        report_add(&text,
                   " The guest's writes were scattered over %s of 2 MiB. Each piece needs a read "
                   "and a write of its own, %s on average.",
                   report_plural(vm->merged_blocks, "block", "blocks", a),
                   report_time(vm->merge_ns / (sim_time)vm->merged_pieces, b));
    }
    page->paragraph(page, &text);
}

/* Shows the snapshot trees, and describes the merges of the VM that spent the most time merging. */
static void show(struct report_page *page)
{
    const struct judge_snapshots *slowest = NULL;
    const char *name = NULL;
    show_trees(page);
    for (uint32_t i = 0; i < page->result->scenario->vm_count; i++) {
        const struct judge_snapshots *vm = judge_snapshots(page->result->judge, i);
        if (vm != NULL && vm->merged_pieces > 0 &&
            (slowest == NULL || vm->merge_ns > slowest->merge_ns)) {
            slowest = vm;
            name = page->result->scenario->vms[i].label.shown;
        }
    }
    if (slowest != NULL) {
        explain_merges(page, name, slowest);
    }
}

const struct report_section report_section_snapshots = {
    .title = "Snapshots",
    .tell = tell_problems,
    .show = show,
};
