/* report/cluster/report_patch.c - how long each node of a patch took, step by step. */
#include "checks/judge/cluster/judge_patch.h"
#include "checks/judge/judge_item.h"
#include "language/hosts/scenario_machines.h"
#include "report/sections.h"
#include "sim/basics.h"

#include <sys/param.h>

static void add_row(struct report_table *table, const struct run_result *result,
                    const struct patched_node *node)
{
    static const char *const endings[] = {
        [PATCH_DONE] = "patched", [PATCH_FAILED] = "failed", [PATCH_SKIPPED] = "skipped"};
    const sim_time end = MIN(judge_item(result->judge, node->item)->ended_at, result->simulated_ns);
    char figure[REPORT_FIGURE_BYTES];
    sim_time sum = 0;
    report_cell(table, "%s", result->scenario->nodes[node->node].label.shown);
    for (enum patch_step step = PATCH_WAITS; step < PATCH_DONE; step++) {
        const sim_time ns = node->spent[step] + (node->step == step ? end - node->since : 0);
        report_cell(table, "%s", ns > 0 ? report_time(ns, figure) : "-");
        sum += ns;
    }
    report_cell(table, "%s", sum > 0 ? report_time(sum, figure) : "-");
    report_cell(table, "%s", node->step >= PATCH_DONE ? endings[node->step] : "not finished");
    report_row(table, NULL);
}

static void show(struct report_page *page)
{
    static const char *const headings[] = {"node",   "wait",   "drain", "reboot",
                                           "refill", "in all", "result"};
    const struct patched_node *node = judge_patched_nodes(page->result->judge);
    uint32_t count = 0;
    if (node == NULL) {
        return;
    }
    struct report_table *table = report_table_new("lrrrrrl");
    for (size_t i = 0; i < ARRAY_LENGTH(headings); i++) {
        report_cell(table, "%s", headings[i]);
    }
    report_row(table, NULL);
    for (; node != NULL; node = node->next) {
        if (count++ < page->rows_max) {
            add_row(table, page->result, node);
        }
    }
    if (count > page->rows_max) {
        report_cell(table, "... %u more", count - page->rows_max);
        report_row(table, NULL);
    }
    page->table(page, table);
}

const struct report_section report_section_patch = {
    .title = "Patched nodes", .leads = true, .show = show};
