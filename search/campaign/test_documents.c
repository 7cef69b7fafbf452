#include "search/campaign/test_documents.h"

#include "base/json_output.h"
#include "report/caveats/report_caveats.h"
#include "report/report.h"
#include "report/report_docs.h"
#include "search/campaign/command_status.h"
#include "search/campaign/junit.h"
#include "search/campaign/output_write.h"
#include "sim/assert.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

/* ---- JUnit --------------------------------------------------------------------------------------------------------------------- */

/* The type of a failure or an error. */
static const char *type_of(const struct test_run *run)
{
    switch (run->outcome) {
    case TEST_FAILED:
        return run->failed_by;
    case TEST_UNKNOWN:
        return "unknown";
    case TEST_ERROR:
        return "input";
    case TEST_DEFECT:
    case TEST_PASSED:
    case TEST_SKIPPED:
        break;
    }
    return "defect";
}

static void put_obstacles(FILE *out, const struct verdict_list *results)
{
    for (uint32_t i = 0; i < results->count; i++) {
        struct report_text text = {0};
        verdict_describe(&text, &results->items[i]);
        junit_text(out, text.bytes);
        fputs("&#10;", out);
    }
}

static void put_evidence(FILE *out, const char *name, const struct finding_evidence *evidence)
{
    if (evidence != NULL) {
        junit_text(out, name);
        junit_text(out, ": ");
        junit_text(out, evidence->sentence);
        junit_text(out, "\n");
    }
}

static void put_case(FILE *out, const struct test_suite *suite, uint32_t index)
{
    const struct test_run *run = &suite->runs[index];
    char *name = test_suite_run_name(suite, index);
    junit_open_case(out, suite->items[run->item].file, name, run->wall_seconds);
    free(name);
    if (!run->done) {
        fputs("><skipped message=\"not run: a signal stopped the tests\"/></testcase>\n", out);
        return;
    }
    if (run->outcome == TEST_PASSED) {
        fputs("/>\n", out);
        return;
    }
    if (run->outcome == TEST_SKIPPED) {
        fputs("><skipped/></testcase>\n", out);
        return;
    }
    if (run->known) {
        junit_close_skipped(out, run->message);
        return;
    }
    const char *element = run->outcome == TEST_FAILED ? "failure" : "error";
    char *repeat = test_suite_repeat(suite, index);
    fprintf(out, ">\n      <%s", element);
    junit_attribute(out, "message", run->message);
    junit_attribute(out, "type", type_of(run));
    fputc('>', out);
    put_evidence(out, "finding", run->evidence);
    put_obstacles(out, &run->results);
    junit_text(out, run->report != NULL ? run->report : "");
    if (run->said != NULL) {
        fputs("&#10;", out);
        junit_text(out, run->said);
    }
    fputs("&#10;repeat: ", out);
    junit_text(out, repeat);
    if (run->artifacts != NULL) {
        fputs("&#10;artifacts: ", out);
        junit_text(out, run->artifacts);
    }
    fprintf(out, "</%s>\n    </testcase>\n", element);
    free(repeat);
}

static void count(struct junit_counts *counts, const struct test_run *run)
{
    counts->tests++;
    counts->failures += run->outcome == TEST_FAILED && !run->known;
    counts->skipped += !run->done || run->known || run->outcome == TEST_SKIPPED;
    counts->errors +=
        run->outcome == TEST_UNKNOWN || run->outcome == TEST_ERROR || run->outcome == TEST_DEFECT;
    counts->seconds += run->wall_seconds;
}

/* Runs of the items of one file, which stand together: `first` to before `end`. */
static void put_suite(FILE *out, const struct test_document *document, uint32_t first, uint32_t end,
                      uint32_t id)
{
    const struct test_suite *suite = document->suite;
    struct junit_counts counts = {0};
    for (uint32_t item = first; item < end; item++) {
        uint32_t r = test_suite_first(suite, item);
        for (; r != SIM_NONE; r = test_suite_next(suite, r)) {
            count(&counts, &suite->runs[r]);
        }
    }
    junit_open_suite(out, id, suite->items[first].file, (time_t)document->began, &counts);
    for (uint32_t item = first; item < end; item++) {
        uint32_t r = test_suite_first(suite, item);
        for (; r != SIM_NONE; r = test_suite_next(suite, r)) {
            put_case(out, suite, r);
        }
    }

    fputs(JUNIT_OPEN_OUTPUT, out);
    for (uint32_t item = first; item < end; item++) {
        uint32_t r = test_suite_first(suite, item);
        for (; r != SIM_NONE; r = test_suite_next(suite, r)) {
            char *name = test_suite_run_name(suite, r);
            put_evidence(out, name, suite->runs[r].evidence);
            junit_caveats(out, name, &suite->runs[r].caveats);
            free(name);
        }
    }
    fputs(JUNIT_CLOSE_OUTPUT_AND_SUITE, out);
}

/* Writes a test suite with an error for each obstacle that is about the command and no run. */
static void put_command(FILE *out, const struct test_document *document, uint32_t id)
{
    const struct verdict_list *results = document->results;
    struct junit_counts counts = {0};
    for (uint32_t i = 0; i < results->count; i++) {
        counts.errors += results->items[i].kind == VERDICT_COMMAND;
    }
    counts.tests = counts.errors;
    if (counts.tests == 0) {
        return;
    }
    junit_open_suite(out, id, "orrery test", (time_t)document->began, &counts);
    for (uint32_t i = 0; i < results->count; i++) {
        if (results->items[i].kind == VERDICT_COMMAND) {
            struct report_text text = {0};
            verdict_describe(&text, &results->items[i]);
            junit_open_case(out, "orrery", results->items[i].reason, 0);
            fputs("><error", out);
            junit_attribute(out, "message", text.bytes);
            fputs(" type=\"unknown\"/></testcase>\n", out);
        }
    }
    fputs(JUNIT_CLOSE_SUITE, out);
}

static bool print_junit(const void *context, FILE *out)
{
    const struct test_document *document = context;
    const struct test_suite *suite = document->suite;
    uint32_t id = 0;
    fputs(JUNIT_OPEN, out);
    for (uint32_t first = 0, end; first < suite->item_count; first = end) {
        for (end = first + 1;
             end < suite->item_count && suite->items[end].file == suite->items[first].file; end++) {
        }
        put_suite(out, document, first, end, id++);
    }
    put_command(out, document, id);
    return fputs(JUNIT_CLOSE, out) >= 0;
}

bool test_document_junit(const struct test_document *document, const char *path)
{
    return output_write(path, print_junit, document);
}

/* ---- JSON ---------------------------------------------------------------------------------------------------------------------- */

static const char *verdict_word_of(enum test_outcome outcome)
{
    static const char *const words[] = {
        [TEST_PASSED] = "pass", [TEST_FAILED] = "fail",   [TEST_UNKNOWN] = "unknown",
        [TEST_ERROR] = "error", [TEST_DEFECT] = "defect", [TEST_SKIPPED] = "skip",
    };
    return words[outcome];
}

static json_t *evidence_json(const struct finding_evidence *evidence)
{
    static const char *const states[] = {[FINDING_FAILS] = "fails",
                                         [FINDING_FIXED] = "fixed",
                                         [FINDING_STILL_FIXED] = "fix-recorded",
                                         [FINDING_UNDECIDED] = "undecided"};
    return json_pack(
        "{s:s, s:b, s:i, s:i, s:i, s:i, s:i, s:i, s:o}", "state", states[evidence->state],
        "changed", evidence->has_changed, "neighbours_before", (int)evidence->judged_before,
        "failed_before", (int)evidence->failed_before, "passes_needed", (int)evidence->needed,
        "neighbours", (int)evidence->runs, "passed", (int)evidence->passed, "failing_neighbour",
        (int)evidence->failing_neighbour, "evidence", json_output_text(evidence->sentence));
}

static json_t *run_json(const struct test_suite *suite, uint32_t index)
{
    const struct test_run *run = &suite->runs[index];
    const struct test_item *item = &suite->items[run->item];
    char *name = test_suite_run_name(suite, index), *repeat = test_suite_repeat(suite, index);
    json_t *object = json_object();
    json_object_set_new(object, "name", json_output_text(name));
    json_object_set_new(object, "file", json_output_text(item->file));
    json_object_set_new(
        object, "cell",
        json_output_text(item->cells != NULL ? scenario_cell_text(item->cells, item->cell) : ""));
    if (run->has_hash || run->has_seed) {
        json_object_set_new(object, "seed", json_integer(run->seed));
    }
    json_object_set_new(object, "verdict", json_string(verdict_word_of(run->outcome)));
    json_object_set_new(object, "status", json_integer(run->status));
    json_object_set_new(object, "failed_by", json_string(run->failed_by));
    json_object_set_new(object, "message",
                        json_output_text(run->message != NULL ? run->message : ""));
    json_object_set_new(object, "results", verdict_list_json(&run->results));
    report_caveats_json(object, &run->caveats);
    if (run->evidence != NULL) {
        json_object_set_new(object, "finding", evidence_json(run->evidence));
    }
    if (run->has_hash) {
        json_object_set_new(object, "run_hash", json_string(run->hash));
        json_object_set_new(object, "draws", json_integer((json_int_t)run->draws));
        json_object_set_new(object, "events", json_integer((json_int_t)run->events));
        json_object_set_new(object, "simulated_ns", json_integer(run->simulated_ns));
    }
    scale_note_json(object, run->scale, NULL);
    scale_note_json_decider(object, run->scale);
    json_object_set_new(object, "cpu_seconds", json_real(run->cpu_seconds));
    json_object_set_new(object, "wall_seconds", json_real(run->wall_seconds));
    json_object_set_new(object, "metrics", test_suite_metrics(suite, index));
    json_object_set_new(object, "repeat", json_pack("{s:o}", "command", json_output_text(repeat)));
    if (run->artifacts != NULL) {
        json_object_set_new(object, "artifacts", json_output_text(run->artifacts));
    }
    free(repeat);
    free(name);
    return object;
}

/* Run by run: a nightly suite has a hundred thousand of them. */
static void put_runs(const struct test_suite *suite, FILE *out)
{
    const char *comma = "\n";
    for (uint32_t item = 0; item < suite->item_count; item++) {
        uint32_t r = test_suite_first(suite, item);
        for (; r != SIM_NONE; r = test_suite_next(suite, r)) {
            if (suite->runs[r].done) {
                json_t *object = run_json(suite, r);
                fputs(comma, out);
                json_output_dump(object, out, JSON_INDENT(1) | JSON_REAL_PRECISION(6));
                json_decref(object);
                comma = ",\n";
            }
        }
    }
}

static bool print_json(const void *context, FILE *out)
{
    const struct test_document *document = context;
    const struct test_suite *suite = document->suite;
    uint64_t seeds_skipped = 0;
    for (uint32_t item = 0; item < suite->item_count; item++) {
        seeds_skipped += suite->items[item].seeds_skipped;
    }
    fprintf(out,
            "{\n\"schema\": %d,\n\"orrery\": \"%s\",\n\"status\": %d,\n\"shard\": %u,\n"
            "\"shards\": %u,\n\"seeds_skipped\": %llu,\n\"wall_seconds\": %.3f,\n\"runs\": [",
            REPORT_SCHEMA, ORRERY_VERSION, document->status, suite->options.shard + 1,
            suite->options.shard_count, (unsigned long long)seeds_skipped, document->wall_seconds);
    put_runs(suite, out);
    fputs("\n],\n\"results\": ", out);
    json_t *results = verdict_list_json(document->results);
    json_output_dump(results, out, JSON_INDENT(1));
    json_decref(results);
    if (document->baseline != NULL) {
        json_t *moved = test_baseline_moved(document->baseline);
        fputs(",\n\"moved\": ", out);
        json_output_dump(moved, out, JSON_INDENT(1));
        json_decref(moved);
    }
    return fputs("\n}\n", out) >= 0;
}

bool test_document_json(const struct test_document *document, const char *path)
{
    return output_write(path, print_json, document);
}
