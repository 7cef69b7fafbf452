/* The window finds the outages that the report lists. */
#include "testbed/judge/judge_groups.h"
#include "testbed/language/scenario_load.h"
#include "testbed/language/scenario_vms.h"
#include "testbed/run/run.h"
#include "viz/history/outages.h"

#include <criterion/criterion.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const struct outage *next_of(const struct judge *judge, const struct outage *outage,
                                    uint32_t vm)
{
    while (outage != NULL && (outage->vm != vm || outage_length(judge, outage) == 0)) {
        outage = outage->next;
    }
    return outage;
}

/* Returns the number of outages. */
static uint32_t compare_vm(const struct run_result *result, const struct history *history,
                           uint32_t vm)
{
    const char *file = result->scenario->file, *name = result->scenario->vms[vm].name;
    const struct outage *told = next_of(result->judge, judge_outages(result->judge), vm);
    uint32_t count = 0, index = 0;
    while (index < history->vm_count &&
           strcmp(recording_origin(history->recording, history->vms[index].origin), name) != 0) {
        index++;
    }
    cr_assert_lt(index, history->vm_count, "%s: %s", file, name);
    for (struct history_outage drawn = {0}; outage_next(history, index, &drawn); count++) {
        bool is_same = told != NULL && told->began == drawn.from &&
                       outage_length(result->judge, told) == drawn.until - drawn.from;
        cr_expect(is_same, "%s: only the window has %s down from %lld to %lld ns", file, name,
                  (long long)drawn.from, (long long)drawn.until);
        told = told != NULL ? next_of(result->judge, told->next, vm) : NULL;
    }
    cr_expect_null(told, "%s: only the report has an outage of %s", file, name);
    return count;
}

/* Returns the number of outages. A file with cells is not one run, and has none. */
static uint32_t compare(const char *file)
{
    char why[256] = "", path[] = "/tmp/orrery-outages-XXXXXX";
    uint32_t count = 0;
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario *scenario = scenario_load_file(file, NULL, diagnostics);
    diagnostics_free(diagnostics);
    if (scenario == NULL) {
        return 0;
    }
    cr_assert_eq(close(mkstemp(path)), 0);
    const struct run_options options = {
        .scenario = scenario, .record = path, .until = SIM_NEVER, .version = "test"};
    struct run *run = run_new(&options, why, sizeof why);
    cr_assert_not_null(run, "%s: %s", file, why);
    (void)run_go(run, SIM_NEVER);
    cr_assert(run_finish(run, why, sizeof why), "%s: %s", file, why);
    struct recording *recording = recording_open(path, why, sizeof why);
    cr_assert_not_null(recording, "%s: %s", file, why);
    struct history *history = history_open(recording);
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        count += compare_vm(run_result_of(run), history, vm);
    }
    history_close(history);
    recording_close(recording);
    run_free(run);
    scenario_free(scenario);
    cr_assert_eq(unlink(path), 0);
    return count;
}

Test(outages, are_those_of_the_report)
{
    static const char *const files[] = {
        "scenarios/cluster/host-cut-off.yaml", "scenarios/regress/hang-outlives-failover.yaml",
        "tests/data/golden/small-migration.yaml", "tests/data/golden/source-crash.yaml"};
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        cr_expect_gt(compare(files[i]), 0, "%s", files[i]);
    }
}

Test(outages, are_those_of_the_report_in_the_shipped_scenarios)
{
    glob_t found;
    if (getenv("ORRERY_TEST_LONG") == NULL) {
        return;
    }
    cr_assert_eq(glob("scenarios/{cluster,regress,replica,versions,volumes}/*.yaml", GLOB_BRACE,
                      NULL, &found),
                 0);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        (void)compare(found.gl_pathv[i]);
    }
    globfree(&found);
}
