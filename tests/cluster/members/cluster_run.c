/* tests/cluster/members/cluster_run.c - builds and runs the scenario of a case, and prints
 * scenario and report if it fails. */
#include "tests/cluster/members/cluster_run.h"

#include "report/report_private.h"
#include "tests/lib/checks_held.h"

#include <criterion/criterion.h>
#include <string.h>

#define TEXT_BYTES 4096u

static const char *scenario_text(const struct cluster_case *c, char text[TEXT_BYTES])
{
    bool has_array = strstr(c->keys, "array") != NULL;
    snprintf(
        text, TEXT_BYTES,
        "networks: {lan: 1Gbit/s, beat: 1Gbit/s, san: 1Gbit/s}\n%s"
        "nodes: {n1..n%u: {memory: 64MiB, nics: [lan, beat%s]}}\n"
        "clients: {share: {nics: [lan]}}\n"
        "clusters: {c: {nodes: n*, %s}}\n"
        "timeline:%s\n%s"
        "end: {at: %s}\n"
        "expect:\n%s",
        has_array
            ? "sans: {array: {portals: [san], disks: [8GiB], luns: {witness: 1GiB, data: 1GiB}}}\n"
            : "",
        c->nodes, has_array ? ", san" : "", c->keys, c->timeline[0] == 0 ? " []" : "", c->timeline,
        c->end, c->expect);
    return text;
}

void cluster_run_make(struct scenario_run *run, const struct cluster_case *c)
{
    char text[TEXT_BYTES];
    scenario_run_make(run, c->name, scenario_text(c, text), "");
}

/* Sets the expected text that `context` points to to NULL if the sentence contains that text. */
static void tick_off(void *context, const char *sentence)
{
    const char **missing = context;
    if (*missing != NULL && strstr(sentence, *missing) != NULL) {
        *missing = NULL;
    }
}

void cluster_run_finish(struct scenario_run *run, const struct cluster_case *c)
{
    char text[TEXT_BYTES];
    const char *missing = c->sentence;
    scenario_run_go(run, c->name);
    const struct run_result *result = run_result_of(run->run);
    report_happened(result, tick_off, (void *)&missing);
    if (!checks_held(result) || missing != NULL) {
        fputs(scenario_text(c, text), stderr);
        report_print(stderr, result, false);
        cr_expect_fail("%s: %s", c->name, missing != NULL ? missing : "does not pass");
    }
    scenario_run_close(run);
}

void cluster_run(const struct cluster_case *c)
{
    struct scenario_run run;
    cluster_run_make(&run, c);
    cluster_run_finish(&run, c);
}
