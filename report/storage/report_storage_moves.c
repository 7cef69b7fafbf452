/* report/storage/report_storage_moves.c - what storage moves copied, and how long they held the
 * I/O of guests. */
#include "checks/judge/storage/judge_layouts.h"
#include "language/timeline/scenario_timeline.h"
#include "report/sections.h"
#include "sim/basics.h"

#define TOLD_MAX 3u

/* Reports up to TOLD_MAX migrations that copied a VM's disks before its memory. */
static void tell(const struct teller *teller)
{
    for (uint32_t i = 0, told = 0; i < teller->scenario->item_count && told < TOLD_MAX; i++) {
        const struct scenario_item *item = &teller->scenario->timeline[i];
        const struct judge_storage_move *move = judge_storage_move(teller->judge, i);
        char size[REPORT_FIGURE_BYTES], time[REPORT_FIGURE_BYTES];
        if (item->kind == SCENARIO_MIGRATE && move->held_ns > 0) {
            struct report_text text = {0};
            const struct scenario_vm *vm = &teller->scenario->vms[item->action.migrate.vm];
            report_add(&text, "the disks of %s were copied to %s %s", vm->label.shown,
                       vm->cluster != SIM_NONE
                           ? item->action.migrate.storage
                           : teller_node(teller, judge_migration(teller->judge, i)->to_node),
                       vm->migration == SCENARIO_MIGRATES_BY_RESTART ? "while it was stopped"
                                                                     : "before its memory");
            report_end_gist(&text);
            report_add(&text, ": %s in %s", report_size(move->copied_bytes, size),
                       report_time(move->copy_ns, time));
            teller_say(teller, &text);
            told++;
        }
    }
}

static void add_row(struct report_table *table, const char *name,
                    const struct judge_storage_move *move)
{
    char figure[REPORT_FIGURE_BYTES];
    bool has_rate = move->held_ns > 0 && move->copy_ns > 0;
    report_cell(table, "%s", name);
    report_cell(table, "%u", move->rounds);
    report_cell(table, "%s", report_size(move->copied_bytes, figure));
    report_cell(table, "%s", move->ended ? report_size(move->recopied_bytes, figure) : "-");
    report_cell(table, "%s", move->ended ? report_size(move->mirrored_bytes, figure) : "-");
    report_cell(table, "%s",
                has_rate ? report_rate(report_bps(move->copied_bytes, move->copy_ns), figure)
                         : "-");
    report_cell(table, "%s", move->held_ns > 0 ? report_time(move->held_ns, figure) : "-");
    report_row(table, NULL);
}

static struct report_table *new_table(void)
{
    static const char *const headings[] = {"storage move", "rounds", "copied",  "recopied",
                                           "mirrored",     "rate",   "I/O held"};
    struct report_table *table = report_table_new("lrrrrrr");
    for (size_t i = 0; i < ARRAY_LENGTH(headings); i++) {
        report_cell(table, "%s", headings[i]);
    }
    report_row(table, NULL);
    return table;
}

static void show(struct report_page *page)
{
    const struct scenario *scenario = page->result->scenario;
    struct report_table *table = NULL;
    struct report_text more = {0};
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct judge_storage_move *move = judge_storage_move(page->result->judge, i);
        if (move->known && count++ < page->rows_max) {
            if (table == NULL) {
                table = new_table();
            }
            add_row(table, scenario->timeline[i].name, move);
        }
    }
    if (count > page->rows_max) {
        report_add(&more, "The table shows %u of %u storage moves.", page->rows_max, count);
    }
    page->table(page, table);
    page->paragraph(page, &more);
}

const struct report_section report_section_storage_moves = {
    .title = "Storage moves",
    .tell = tell,
    .show = show,
};
