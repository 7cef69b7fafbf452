/* tests/checks/checkup/test_outcomes.c - an order is held to its `outcome` unless something may have
 * hindered it, and each shipped world states its outcomes. */
#include "language/load/cells.h"
#include "language/scenario_load.h"
#include "language/timeline/item.h"
#include "tests/lib/scenario_run.h"

#include <criterion/criterion.h>
#include <glob.h>

static const char world[] = "networks: {lan: 1Gbit/s}\n"
                            "nodes: {h1..h3: {memory: 16MiB, nics: [lan]}}\n"
                            "vms: {db: {node: h1, memory: 128KiB}}\n"
                            "end: {at: 100s}\n"
                            "timeline:\n";

#define AT(time, action)  "  - {at: " time ", " action "}\n"
#define FAULT(time, keys) AT(time, "fault: {" keys "}")
/* The VM is not paused, so this order fails. */
#define RESUME(outcome) AT("50s", "power: {machine: db, do: resume}" outcome)
#define WRONG           RESUME(", outcome: succeeded")
#define MOVE            AT("5s", "live-migrate: {vm: db, to: h2}, outcome: succeeded")

static const struct {
    const char *name, *timeline;
    bool holds;
} cases[] = {
    {"nothing is stated", RESUME(""), true},
    {"any outcome will do", RESUME(", outcome: any"), true},
    {"the outcome is met", MOVE RESUME(", outcome: failed"), true},
    {"the outcome is missed", WRONG, false},
    {"an order succeeds in spite of it", AT("5s", "restart: {vm: db}, outcome: refused"), false},
    {"the world's own fault", FAULT("49s", "link: h1/lan, down: true") WRONG, false},
    {"an added fault", WRONG FAULT("49s", "link: h1/lan, down: true"), true},
    {"a later fault", WRONG FAULT("51s", "machine: h1, crash: true"), false},
    {"a harmless fault", WRONG FAULT("49s", "link: h1/lan, duplicate: 10%"), false},
    {"a brief fault is over", WRONG FAULT("40s", "link: h1/lan, down: true, for: 100ms"), false},
    {"a longer one is not", WRONG FAULT("40s", "link: h1/lan, down: true, for: 2s"), true},
    {"another host is back", WRONG FAULT("5s", "machine: h3, crash: true, for: 2s"), false},
    {"the VM was stopped", WRONG FAULT("5s", "machine: h1, crash: true, for: 2s"), true},
    {"an earlier order was hindered",
     MOVE WRONG FAULT("4s",
                      "connection: {from: h1, to: h2, port: 6600}, tcp-refuse: true, for: 9s"),
     true},
    {"an added order", WRONG AT("5s", "restart: {vm: db}"), true},
};

Test(outcomes, are_required_unless_an_addition_may_have_hindered_the_order)
{
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct scenario_run run;
        struct oracle_verdict verdict;
        scenario_run_open(&run, cases[i].name, world, cases[i].timeline);
        oracles_verdict(run_oracles(run.run), ORACLE_ORDERS, &verdict);
        cr_expect_eq(verdict.held, cases[i].holds ? TRUTH_TRUE : TRUTH_FALSE, "%s: %s",
                     cases[i].name, verdict.what);
        scenario_run_close(&run);
    }
}

Test(outcomes, are_stated_in_each_shipped_world)
{
    glob_t files;
    cr_assert_eq(glob("scenarios/fuzz/*.yaml", 0, NULL, &files), 0);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        struct diagnostics *diagnostics = diagnostics_new();
        struct scenario_cells *cells =
            scenario_cells_load_file(files.gl_pathv[i], NULL, diagnostics);
        struct scenario *scenario =
            cells != NULL ? scenario_cell_load(cells, 0, diagnostics) : NULL;
        cr_assert_not_null(scenario, "%s", files.gl_pathv[i]);
        for (uint32_t k = 0; k < scenario->written_count; k++) {
            const struct scenario_item *item = &scenario->written[k];
            cr_expect(!item_is_order(item) || item->kind == SCENARIO_DEMAND ||
                          item->outcome != STATED_NOTHING,
                      "%s: add `outcome: succeeded`, or another outcome, to '%s'",
                      files.gl_pathv[i], item->name);
        }
        scenario_free(scenario);
        scenario_cells_free(cells);
        diagnostics_free(diagnostics);
    }
    globfree(&files);
}
