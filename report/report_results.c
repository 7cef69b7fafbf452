/* report/report_results.c - the sentences, the table and the JSON of a run's results. */
#include "report/report_results.h"

#include "report/caveats/report_caveats.h"
#include "report/caveats/settling.h"

#include <jansson.h>

static bool is_untold_obstacle(const struct run_result *run, const struct verdict_result *result)
{
    /* One line of the report says that an early end has left such results open. */
    if (run->ending == RUN_ENDS_AFTER_FAILURE && run->verdict == RUN_FAIL &&
        result->state == VERDICT_NOT_JUDGED) {
        return false;
    }
    return verdict_is_obstacle(result) && result->kind != VERDICT_ORACLE &&
           result->kind != VERDICT_EXPECTATION && result->kind != VERDICT_SCRIPT &&
           result->kind != VERDICT_CAVEAT && result->kind != VERDICT_FINDING &&
           (result->kind != VERDICT_RUN || !run->interrupted);
}

static uint32_t count_untold(const struct run_result *run)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < run->results.count; i++) {
        count += is_untold_obstacle(run, &run->results.items[i]);
    }
    return count;
}

void report_results_tell(const struct run_result *result, const struct verdict_result *except,
                         void (*line)(void *context, const char *text), void *context)
{
    const uint32_t count = count_untold(result);
    const uint32_t wanted = count <= REPORT_RESULTS_LINES ? count : REPORT_RESULTS_LINES - 1;
    for (uint32_t i = 0, told = 0; told < wanted; i++) {
        if (is_untold_obstacle(result, &result->results.items[i])) {
            struct report_text text = {0};
            verdict_describe(&text, &result->results.items[i]);
            if (&result->results.items[i] != except) {
                line(context, text.bytes);
            }
            told++;
        }
    }
    if (wanted < count) {
        struct report_text text = {0};
        report_add(&text, "%u more results in the table below were not judged", count - wanted);
        line(context, text.bytes);
    }
}

static void add_row(struct report_table *table, const struct verdict_result *result)
{
    char figure[REPORT_FIGURE_BYTES];
    const bool is_waived = !result->is_required && result->state != VERDICT_HELD;
    report_cell(table, "%s %s", verdict_kind_words[result->kind], result->name);
    if (result->kind == VERDICT_CAVEAT) {
        report_cell(table, "%s", result->state == VERDICT_KNOWN ? "accepted" : "not accepted");
    } else {
        report_cell(table, "%s%s", verdict_state_words[result->state],
                    is_waived ? ", not required" : "");
    }
    report_cell(table, "%s", report_count(result->seen, figure));
    report_row(table, result->reason[0] != '\0' ? result->reason : NULL);
}

/* A page without a limit of rows has all results but the oracles that had nothing to check. Another
 * has only the obstacles, and only if the sentences could not name them all. */
static void show(struct report_page *page)
{
    const struct run_result *run = page->result;
    const bool is_whole = page->rows_max == UINT32_MAX;
    if (!is_whole && count_untold(run) <= REPORT_RESULTS_LINES) {
        return;
    }
    struct report_table *table = report_table_new("llrl");
    report_cell(table, "result of");
    report_cell(table, "state");
    report_cell(table, "seen");
    report_row(table, NULL);
    for (uint32_t i = 0; i < run->results.count; i++) {
        const struct verdict_result *each = &run->results.items[i];
        const bool is_idle =
            each->kind == VERDICT_ORACLE && each->state == VERDICT_NOT_JUDGED && !each->is_required;
        if (is_whole ? !is_idle : is_untold_obstacle(run, each)) {
            add_row(table, each);
        }
    }
    page->table(page, table);
}

static void add_json(json_t *document, const struct run_result *result)
{
    json_object_set_new(document, "results", verdict_list_json(&result->results));
    report_caveats_json(document, &result->results);
    settling_json(document, result);
}

const struct report_field report_result_fields[] = {
    {"kind", FIELD_TEXT, "what it is about, such as `expectation`, `oracle` or `service`", NULL,
     false},
    {"name", FIELD_TEXT, "which one; may be empty", NULL, false},
    {"state", FIELD_TEXT, "`held`, `failed`, `known` or `not-judged`", NULL, false},
    {"required", FIELD_FLAG, "whether the verdict can be PASS only if it is held or known", NULL,
     false},
    {"evidence", FIELD_FLAG, "whether a PASS can rest on it", NULL, false},
    {"seen", FIELD_INTEGER, "how many checks, answers or operations its state rests on", NULL,
     false},
    {"reason", FIELD_TEXT, "why it has not held", NULL, false},
    {0},
};

static const struct report_field fields[] = {
    {"results", FIELD_OBJECTS, "what the verdict follows from", report_result_fields, true},
    REPORT_CAVEATS_FIELD,
    {"settle", FIELD_OBJECTS,
     "if a harm or a gap has decided the verdict: the lines of a scenario that would settle it",
     settling_fields, true},
    {0},
};

const struct report_section report_section_results = {
    .title = "Results",
    .show = show,
    .json = add_json,
    .fields = fields,
};
