/* tests/cluster/members/test_losses.c - runs each cell of the table of losses in docs/guides/cluster/quorum.md.
 *
 * A cell gives the number of nodes that may fail. With that many nodes down the last node must
 * keep its lease without a gap, and with one more the cluster must stop. The nodes with the
 * lowest numbers fail. That is the worst case, because they become leaders and keep their votes
 * in a tie. */
#include "tests/cluster/members/cluster_run.h"

#include "base/report_text.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

static const struct column {
    const char *keys[2];
    bool witness_down, one_by_one;
} columns[] = {
    {{"witness: none"}, false, false},
    {{"witness: share", "witness: array/witness"}, false, false},
    {{"witness: share", "witness: array/witness"}, true, false},
    {{"quorum: dynamic"}, false, true},
    {{"quorum: dynamic, witness: share", "quorum: dynamic, witness: array/witness"}, false, true},
    {{"quorum: disk-only, witness: array/witness"}, false, false},
};

/* Crashes the first `lost` of `nodes` nodes, and checks that the cluster keeps its quorum
 * exactly if `survives` is set. */
static void lose(const struct column *column, const char *keys, uint32_t nodes, uint32_t lost,
                 bool survives)
{
    struct report_text timeline = {0};
    char end[16];
    char expect[64];
    uint32_t second = 10;
    if (column->witness_down) {
        report_add(&timeline, CRASH("1s", "%s"), strstr(keys, "share") != NULL ? "share" : "array");
    }
    for (uint32_t i = 1; i <= lost; i++) {
        report_add(&timeline, CRASH("%us", "n%u"), second, i);
        second += column->one_by_one ? 10 : 0;
    }
    snprintf(end, sizeof end, "%us", second + 12);
    snprintf(expect, sizeof expect,
             survives ? ALWAYS("n%u.quorum") : FINALLY("not n%u.quorum and not c.quorum"), nodes);
    cluster_run(&(struct cluster_case){keys, nodes, keys, timeline.bytes, end, expect, NULL});
}

/* Returns the number in the next cell of a Markdown table row, and advances `*at` past the
 * number. */
static uint32_t next_cell(char **at)
{
    *at = strchr(*at, '|');
    cr_assert_not_null(*at);
    return (uint32_t)strtoul(*at + 1, at, 10);
}

static void run_row(char *row)
{
    uint32_t nodes = next_cell(&row);
    for (size_t i = 0; i < sizeof columns / sizeof columns[0]; i++) {
        uint32_t may_fail = next_cell(&row);
        for (size_t j = 0; j < 2 && columns[i].keys[j] != NULL; j++) {
            lose(&columns[i], columns[i].keys[j], nodes, may_fail, true);
            lose(&columns[i], columns[i].keys[j], nodes, may_fail + 1, false);
        }
    }
}

Test(losses, each_cell_of_the_documented_table_holds)
{
    FILE *page = fopen("docs/guides/cluster/quorum.md", "r");
    cr_assert_not_null(page);
    uint32_t rows = 0;
    bool in_section = false;
    for (char line[512]; page != NULL && fgets(line, sizeof line, page) != NULL;) {
        if (line[0] == '#') {
            in_section = strstr(line, "How many nodes may fail") != NULL;
        } else if (in_section && line[0] == '|' && line[2] >= '1' && line[2] <= '9') {
            run_row(line);
            rows++;
        }
    }
    if (page != NULL) {
        fclose(page);
    }
    cr_assert_geq(rows, 7);
}
