#include "report/report_docs.h"

#include "checks/oracles/oracles.h"
#include "language/timeline/action.h"
#include "records/results.h"
#include "report/caveats/report_caveats.h"
#include "report/caveats/scale_note.h"
#include "report/report_private.h"
#include "report/report_results.h"
#include "report/sections.h"
#include "sim/assert.h"

#include <jansson.h>
#include <string.h>

/* ---- the fields ---------------------------------------------------------------------------------------------------------------------- */

static const struct report_field order_fields[] = {
    {"order", FIELD_TEXT, "its name in the timeline", NULL, false},
    {"action", FIELD_TEXT, "the word of its action", NULL, false},
    {"outcome", FIELD_TEXT, "`succeeded` `failed` `refused` `in-doubt` `cancelled`", NULL, false},
    {"cause", FIELD_TEXT, "why it did not succeed; `none` if it did", NULL, false},
    {"class", FIELD_TEXT, "the class of that cause", NULL, false},
    {"sentence", FIELD_TEXT, "the same for people; its wording may change", NULL, false},
    {0},
};
static const struct report_field migration_fields[] = {
    {"migration", FIELD_TEXT, "its name in the timeline", NULL, false},
    {"vm", FIELD_TEXT, "the VM", NULL, false},
    {"from", FIELD_TEXT_OR_NULL, "the source; null if no node accepted the request", NULL, false},
    {"to", FIELD_TEXT, "the target", NULL, false},
    {"step", FIELD_TEXT, "its last or current step", NULL, false},
    {"how", FIELD_TEXT, "how it ended; empty if it has not", NULL, false},
    {"rule", FIELD_TEXT, "the rule that ended pre-copy; empty if none did", NULL, false},
    {"limit", FIELD_OUTCOME_LIMIT, "the bottleneck", NULL, false},
    {"goodput_bps", FIELD_INTEGER, "throughput of the pre-copy rounds", NULL, false},
    {"capacity_bps", FIELD_INTEGER, "the maximum TCP throughput of its network; 0 if unknown", NULL,
     false},
    {"why", FIELD_TEXT, "the reasons, in words", NULL, false},
    {0},
};
static const struct report_field round_fields[] = {
    {"migration", FIELD_TEXT, "its name in the timeline", NULL, false},
    {"round", FIELD_INTEGER, "from 1", NULL, false},
    {"final", FIELD_FLAG, "whether this is the stop-and-copy round", NULL, false},
    {"began_ns", FIELD_INTEGER, "when it began", NULL, false},
    {"took_ns", FIELD_INTEGER, "until the target had confirmed it", NULL, false},
    {"pages", FIELD_INTEGER, "pages sent", NULL, false},
    {"zero_pages", FIELD_INTEGER, "zero pages among them", NULL, false},
    {"sent_bytes", FIELD_INTEGER, "bytes sent, messages included", NULL, false},
    {"dirtied_pages", FIELD_INTEGER, "pages dirtied during the round", NULL, false},
    {"pause_if_stopped_ns", FIELD_INTEGER, "predicted downtime if pre-copy ended here", NULL,
     false},
    {0},
};
static const struct report_field timeout_fields[] = {
    {"migration", FIELD_TEXT, "its name in the timeline", NULL, false},
    {"step", FIELD_TEXT, "the step", NULL, false},
    {"count", FIELD_INTEGER, "TCP retransmission time-outs of the migration in that step", NULL,
     false},
    {"waited_ns", FIELD_INTEGER, "total time spent waiting for them", NULL, false},
    {0},
};
static const struct report_field expectation_fields[] = {
    {"text", FIELD_TEXT, "the expectation", NULL, false},
    {"verdict", FIELD_VERDICT, "`unknown` if it refers to something that did not happen", NULL,
     false},
    {"actual", FIELD_TEXT, "the actual value, formatted for reading", NULL, false},
    {"waived_by", FIELD_TEXT, "the fault without which its verdict would not be `pass`", NULL,
     true},
    {"decided_at_ns", FIELD_INTEGER,
     "when `never`, `always` or `within` was decided before the end", NULL, true},
    {0},
};
static const struct report_field oracle_fields[] = {
    {"name", FIELD_TEXT, "see below", NULL, false},
    {"part_of", FIELD_TEXT, "the oracle that counts its checks too, and fails with it", NULL, true},
    {"verdict", FIELD_VERDICT, "`unknown` if it had nothing to check", NULL, false},
    {"judged", FIELD_INTEGER, "number of checks made", NULL, false},
    {"judged_percent", FIELD_INTEGER,
     "of `bystander`: the share that it judged of the time in which no fault or order was aimed at "
     "a VM or its node",
     NULL, true},
    {"excuses", FIELD_TEXTS, "the [excuses](checkup.md#excuses) without which it would have failed",
     NULL, true},
    {"at_ns", FIELD_INTEGER, "time of the first violation", NULL, true},
    {"what", FIELD_TEXT, "description of the violation", NULL, true},
    {0},
};
static const struct report_field beyond_fields[] = {
    {"what", FIELD_TEXT, "the quantity", NULL, false},
    {"value", FIELD_TEXT, "what it was in this run", NULL, false},
    {"measured", FIELD_TEXT, "the validated range; `none` if there is none", NULL, false},
    {0},
};
static const struct report_field validated_fields[] = {
    {"verdict", FIELD_TEXT, "`inside` `outside` `nothing moved`", NULL, false},
    {"text", FIELD_TEXT, "the same in words", NULL, false},
    {"beyond", FIELD_OBJECTS, "quantities outside the validated range", beyond_fields, false},
    {0},
};
static const struct report_field repeat_fields[] = {
    {"command", FIELD_TEXT, "the command that repeats the run", NULL, false},
    {0},
};
static const struct report_field scaled_fields[] = {
    {"by", FIELD_INTEGER, "the N of `--scale N`", NULL, false},
    {"text", FIELD_TEXT, "which figures not to trust", NULL, false},
    {0},
};
#define SCALED_FIELD                                                                               \
    {                                                                                              \
        "scaled", FIELD_OBJECT, "absent at full size", scaled_fields, true                         \
    }
static const struct report_field basic_fields[] = {
    {"schema", FIELD_INTEGER, "version of this document: 1", NULL, false},
    {"orrery", FIELD_TEXT, "version of the program", NULL, false},
    {"scenario", FIELD_TEXT, "the file, as it was given", NULL, false},
    {"name", FIELD_TEXT, "the scenario's name", NULL, false},
    {"seed", FIELD_INTEGER, "the random seed", NULL, false},
    SCALED_FIELD,
    {"real", FIELD_TEXT, "with `--real`: what such a run cannot show; its hash does not repeat",
     NULL, true},
    {"verdict", FIELD_VERDICT, "of the run", NULL, false},
    {"failed_by", FIELD_TEXT,
     "`oracle`, `expectation`, `script`, `harm`, or in the artifacts of a test `tolerance`; empty "
     "where "
     "nothing failed",
     NULL, false},
    {"run_hash", FIELD_TEXT, "16 hexadecimal digits: equal for equal runs", NULL, false},
    {"simulated_ns", FIELD_INTEGER, "simulated time at the end", NULL, false},
    {"events", FIELD_INTEGER, "events that ran", NULL, false},
    {"draws", FIELD_INTEGER, "random draws; with 0, every seed gives the same run", NULL, false},
    {"ended", FIELD_TEXT, "why the run ended", NULL, false},
    {"happened", FIELD_TEXTS, "the summary sentences of the report", NULL, false},
    {"metrics", FIELD_METRICS, "every property that has a value, sorted by name", NULL, false},
    {"orders", FIELD_OBJECTS, "the result of each order that ended", order_fields, true},
    {"migrations", FIELD_OBJECTS, "each migration that began", migration_fields, false},
    {"rounds", FIELD_OBJECTS, "rounds of pages of all migrations", round_fields, false},
    {"timeouts", FIELD_OBJECTS, "steps of migrations that met time-outs", timeout_fields, false},
    {"expectations", FIELD_OBJECTS, "in the scenario's order", expectation_fields, false},
    {"oracles", FIELD_OBJECTS, "invariants checked in every run", oracle_fields, false},
    {"validated", FIELD_OBJECT, "whether the run is within the validated range", validated_fields,
     false},
    {"repeat", FIELD_OBJECT, "how to repeat the run", repeat_fields, false},
    {0},
};

#define DOCUMENT_FIELDS_MAX 64u

static size_t append_fields(struct report_field *all, size_t count, const struct report_field *more)
{
    for (; more != NULL && more->name != NULL; more++) {
        SIM_ASSERT(count < DOCUMENT_FIELDS_MAX);
        all[count++] = *more;
    }
    return count;
}

/* The basic fields, then those of the sections. */
static const struct report_field *document_fields(void)
{
    static struct report_field all[DOCUMENT_FIELDS_MAX + 1];
    size_t count = append_fields(all, 0, basic_fields);
    for (const struct report_section *const *section = report_sections; *section != NULL;
         section++) {
        count = append_fields(all, count, (*section)->fields);
    }
    return all;
}

/* ---- documents of several runs ---------------------------------------------------------------------------------------------------------- */

static const struct report_field figure_fields[] = {
    {"text", FIELD_TEXT, "as the table prints it; `-` if the cell has none", NULL, false},
    {"open", FIELD_FLAG, "whether it is only a lower bound", NULL, false},
    {0},
};
static const struct report_field cell_fields[] = {
    {"cell", FIELD_TEXT, "as `--cell` takes it", NULL, false},
    {"values", FIELD_WORDS, "the values of the variables", NULL, false},
    {"verdict", FIELD_RUN_VERDICT, "of its run", NULL, false},
    {"status", FIELD_INTEGER, "exit status of its run", NULL, false},
    {"message", FIELD_TEXT, "the first failure; empty if it passed", NULL, false},
    {"repeat", FIELD_OBJECT, "how to repeat the run", repeat_fields, false},
    REPORT_CAVEATS_FIELD,
    {"shown", FIELD_METRICS, "its values for `columns`", NULL, false},
    {"figures", FIELD_OBJECTS, "one for each of `columns`", figure_fields, true},
    {"report", FIELD_REPORT, "the document of its run, or of its sweep", NULL, true},
    {0},
};
static const struct report_field table_fields[] = {
    {"schema", FIELD_INTEGER, "version of this document: 1", NULL, false},
    {"orrery", FIELD_TEXT, "version of the program", NULL, false},
    {"scenario", FIELD_TEXT, "the file, as it was given", NULL, false},
    {"columns", FIELD_TEXTS, "the metrics and expressions in the table", NULL, false},
    {"headings", FIELD_TEXTS, "the heading of each of `columns`", NULL, true},
    {"best", FIELD_TEXT_OR_NULL, "the cell that is marked; null where none is", NULL, false},
    SCALED_FIELD,
    {"cells", FIELD_OBJECTS, "in the order of the table", cell_fields, false},
    {0},
};
static const struct report_field sweep_group_fields[] = {
    {"struck", FIELD_TEXT, "the step and frame that the fault hit", NULL, false},
    {"outcome", FIELD_TEXT, "`held` `failed` `oracle` `unknown` `defect`", NULL, false},
    {"failed", FIELD_TEXT, "the failed oracle or expectation; empty if none", NULL, false},
    {"actual", FIELD_TEXT, "what was found instead", NULL, false},
    {"points", FIELD_INTEGER, "how many", NULL, false},
    {"first_point", FIELD_INTEGER, "the first of them", NULL, false},
    {"first_hash", FIELD_TEXT, "its run hash", NULL, false},
    {"repeat", FIELD_TEXT, "the command that repeats the first", NULL, false},
    {0},
};
static const struct report_field sweep_inner_fields[] = {
    {"at", FIELD_TEXT, "the expectation", NULL, false},
    {"points", FIELD_INTEGER, "how many there are", NULL, false},
    {"held", FIELD_INTEGER, "how many passed", NULL, false},
    {"without_fault", FIELD_TEXT, "the result of the run without the fault", NULL, false},
    {"groups", FIELD_OBJECTS, "points grouped by result", sweep_group_fields, false},
    {0},
};
static const struct report_field sweep_fields[] = {
    {"schema", FIELD_INTEGER, "version of this document: 1", NULL, false},
    {"orrery", FIELD_TEXT, "version of the program", NULL, false},
    {"scenario", FIELD_TEXT, "the file, as it was given", NULL, false},
    {"name", FIELD_TEXT, "the scenario's name", NULL, false},
    {"seed", FIELD_INTEGER, "the random seed", NULL, false},
    SCALED_FIELD,
    SCALE_NOTE_DECIDER_FIELD,
    {"verdict", FIELD_VERDICT, "of all runs", NULL, false},
    {"headline", FIELD_TEXT, "the first line of the report", NULL, true},
    {"run_hash", FIELD_TEXT, "of the points and their run hashes, in order", NULL, false},
    {"results", FIELD_OBJECTS,
     "what the verdict follows from: the run without the fault, and each group",
     report_result_fields, true},
    REPORT_CAVEATS_FIELD,
    {"sweep", FIELD_OBJECT, "the results", sweep_inner_fields, false},
    {"repeat", FIELD_OBJECT, "how to repeat the run", repeat_fields, false},
    {0},
};
static const struct report_field suite_run_fields[] = {
    {"name", FIELD_TEXT, "file, cell and seed", NULL, false},
    {"file", FIELD_TEXT, "the file, as it was found", NULL, false},
    {"cell", FIELD_TEXT, "as `--cell` takes it; empty where the file does not vary", NULL, false},
    {"seed", FIELD_INTEGER, "the random seed", NULL, true},
    {"verdict", FIELD_RUN_VERDICT, "of the run; `skip` for a file that is no scenario", NULL,
     false},
    {"status", FIELD_INTEGER, "exit status, as of `orrery run`", NULL, false},
    {"failed_by", FIELD_TEXT,
     "`oracle`, `expectation`, `harm`, `tolerance` or `service`; empty where nothing failed", NULL,
     false},
    {"message", FIELD_TEXT, "the first error; empty if there was none", NULL, false},
    {"results", FIELD_OBJECTS, "those of its results that kept it from passing, or are known",
     report_result_fields, true},
    REPORT_CAVEATS_FIELD,
    {"run_hash", FIELD_TEXT, "16 hexadecimal digits: equal for equal runs", NULL, true},
    {"draws", FIELD_INTEGER, "random draws", NULL, true},
    {"events", FIELD_INTEGER, "events that ran", NULL, true},
    {"simulated_ns", FIELD_INTEGER, "simulated time at the end", NULL, true},
    SCALED_FIELD,
    SCALE_NOTE_DECIDER_FIELD,
    {"cpu_seconds", FIELD_NUMBER, "CPU time", NULL, false},
    {"wall_seconds", FIELD_NUMBER, "elapsed time", NULL, false},
    {"metrics", FIELD_METRICS, "every property that has a value", NULL, false},
    {"repeat", FIELD_OBJECT, "how to repeat the run", repeat_fields, false},
    {"artifacts", FIELD_TEXT, "folder with recording, captures and reports of its repeat", NULL,
     true},
    {0},
};
static const struct report_field moved_fields[] = {
    {"name", FIELD_TEXT, "of the run", NULL, false},
    {"metric", FIELD_TEXT, "its name", NULL, false},
    {"was", FIELD_ANYTHING, "the baseline value", NULL, false},
    {"is", FIELD_ANYTHING, "the current value", NULL, false},
    {"beyond_tolerance", FIELD_FLAG, "it has moved further than `--tolerance` allows", NULL, true},
    {0},
};
static const struct report_field suite_fields[] = {
    {"schema", FIELD_INTEGER, "version of this document: 1", NULL, false},
    {"orrery", FIELD_TEXT, "version of the program", NULL, false},
    {"status", FIELD_INTEGER, "exit status of the command", NULL, false},
    {"shard", FIELD_INTEGER, "the number of this shard, from 1", NULL, false},
    {"shards", FIELD_INTEGER, "the number of shards", NULL, false},
    {"seeds_skipped", FIELD_INTEGER, "runs skipped because nothing in them is random", NULL, false},
    {"wall_seconds", FIELD_NUMBER, "elapsed time of all runs", NULL, false},
    {"runs", FIELD_OBJECTS, "the runs", suite_run_fields, false},
    {"results", FIELD_OBJECTS,
     "what the status follows from: one for all runs that passed, and one for each other run",
     report_result_fields, true},
    {"moved", FIELD_OBJECTS, "with `--baseline`: the metrics that changed, the weightiest first",
     moved_fields, true},
    {0},
};

/* ---- names of metrics ----------------------------------------------------------------------------------------------------------------- */

const char *report_unit_suffix(enum quantity_kind unit)
{
    static const char *const suffixes[QUANTITY_KINDS] = {
        [QUANTITY_TIME] = "_ns",   [QUANTITY_SIZE] = "_bytes",
        [QUANTITY_RATE] = "_bps",  [QUANTITY_FREQUENCY] = "_per_hour",
        [QUANTITY_CLOCK] = "_hz",  [QUANTITY_SHARE] = "_ppb",
        [QUANTITY_DRIFT] = "_ppb", [QUANTITY_FACTOR] = "_ppb",
        [QUANTITY_COUNT] = "",
    };
    return suffixes[unit];
}

const char *report_metric_suffix(const struct property_row *row)
{
    if (row->type == PROPERTY_INSTANT) {
        return report_unit_suffix(QUANTITY_TIME);
    }
    if (row->type != PROPERTY_QUANTITY) {
        return "";
    }
    /* `bytes-sent` says its unit. */
    bool says = row->unit == QUANTITY_SIZE && strncmp(row->name, "bytes", strlen("bytes")) == 0;
    return says ? "" : report_unit_suffix(row->unit);
}

/* "VM", "live-migrate", ...: whose property it is. */
static void print_classes(FILE *out, const struct property_row *row)
{
    const char *comma = "";
    if (row->classes == PROPERTY_OF_ANY_ACTION) {
        fputs("any item of the timeline", out);
        return;
    }
    for (uint32_t kind = 1; kind < SCENARIO_PART_KINDS; kind++) {
        if (property_belongs(row, PROPERTY_CLASS(kind))) {
            fprintf(out, "%s%s", comma, scenario_part_kind_name((enum scenario_part_kind)kind));
            comma = ", ";
        }
    }
    for (uint32_t kind = 1; kind < action_count; kind++) {
        if (property_belongs(row, PROPERTY_OF(kind))) {
            fprintf(out, "%s`%s`", comma, scenario_action_word((enum scenario_action_kind)kind));
            comma = ", ";
        }
    }
}

static void print_metrics(FILE *out)
{
    fputs("## Metrics\n\n"
          "A metric is named like its property, `PART.PROPERTY`, with a suffix for the unit: "
          "`_ns`, `_bytes`,\n"
          "`_bps` (bits per second), `_per_hour`, `_ppb`; counts, words, and names that begin with "
          "`bytes` have none. Values are integers, or words. A metric without a\n"
          "value is omitted. In jq: `.metrics[\"move.downtime_ns\"]`.\n\n"
          "| of | metric | value | meaning |\n"
          "|---|---|---|---|\n",
          out);
    for (uint32_t i = 0; i < property_count(); i++) {
        const struct property_row *row = property_at(i);
        fputs("| ", out);
        print_classes(out, row);
        fprintf(out, " | `NAME.%s%s` | ", row->name, report_metric_suffix(row));
        if (row->type == PROPERTY_WORD) {
            for (uint32_t word = 0; row->words[word] != NULL; word++) {
                fprintf(out, "%s`%s`", word == 0 ? "" : " ", row->words[word]);
            }
        } else {
            fputs(row->names_vm                ? "the name of a VM"
                  : row->type == PROPERTY_NODE ? "the name of a node"
                  : row->type == PROPERTY_FLAG ? "0 or 1"
                                               : "integer",
                  out);
        }
        fprintf(out, " | %s |\n", row->meaning);
    }
}

/* ---- docs/reference/metrics.md -------------------------------------------------------------------------------------------------------------------- */

static const char *const type_words[] = {
    [FIELD_TEXT] = "text",
    [FIELD_TEXT_OR_NULL] = "text or null",
    [FIELD_INTEGER] = "integer",
    [FIELD_FLAG] = "true or false",
    [FIELD_VERDICT] = "`pass` `fail` `unknown`",
    [FIELD_OUTCOME_LIMIT] = "one of the [limits](#limits)",
    [FIELD_TEXTS] = "list of texts",
    [FIELD_INTEGERS] = "list of integers",
    [FIELD_METRICS] = "see [Metrics](#metrics)",
    [FIELD_OBJECT] = "object",
    [FIELD_OBJECTS] = "list",
    [FIELD_NUMBER] = "number",
    [FIELD_RUN_VERDICT] = "`pass` `fail` `unknown` `error` `defect` `skip` `not run`",
    [FIELD_WORDS] = "object of texts",
    [FIELD_ANYTHING] = "integer, text or null",
    [FIELD_REPORT] = "see [One run](#one-run)",
};

static void print_fields(FILE *out, const char *title, const struct report_field *fields)
{
    fprintf(out, "\n### %s\n\n| field | value | meaning |\n|---|---|---|\n", title);
    for (; fields->name != NULL; fields++) {
        fprintf(out, "| `%s` | %s | %s%s |\n", fields->name, type_words[fields->type],
                fields->meaning, fields->may_miss ? " (optional)" : "");
    }
}

static void print_limits(FILE *out)
{
    fputs("\n"
          "### Limits\n\n"
          "`limit` names the bottleneck of a migration: the first of these that applies.\n\n"
          "| Limit | When |\n"
          "|---|---|\n",
          out);
    for (enum report_limit limit = 0; limit < REPORT_LIMITS; limit++) {
        fprintf(out, "| `%s` | %s |\n", report_limit_word(limit), report_limit_meaning(limit));
    }
}

static void print_causes(FILE *out)
{
    fputs("\n### Causes\n\n"
          "An order that does not succeed has a cause, as in `move.cause == no-memory`. Expect "
          "that, and not its\n"
          "sentence. A drain has the cause of a migration that failed, or of a VM that stays.\n\n"
          "| Cause | Class | Meaning |\n|---|---|---|\n",
          out);
    for (uint32_t i = 0; i < CAUSES; i++) {
        fprintf(out, "| `%s` | `%s` | %s |\n", cause_words[i],
                cause_class_words[cause_rows[i].class], cause_rows[i].meaning);
    }
}

static void print_oracles(FILE *out)
{
    fputs("\n### Oracles\n\n| name | what must hold | part of |\n|---|---|---|\n", out);
    for (uint32_t i = 0; i < ORACLES; i++) {
        enum oracle whole = oracle_whole((enum oracle)i);
        fprintf(out, "| `%s` | %s | %s |\n", oracle_name((enum oracle)i),
                oracle_meaning((enum oracle)i), whole < ORACLES ? oracle_name(whole) : "");
    }
}

void report_docs_print(FILE *out)
{
    fputs("# Metrics and the JSON report\n\n"
          "<!-- Generated by `make docs` from report/. -->\n\n"
          "`orrery run FILE --json OUT` writes what the report says, and every metric, as one JSON "
          "document. Its schema is\n"
          "[report.schema.json](../report.schema.json).\n\n",
          out);
    print_metrics(out);
    fputs("\n"
          "## One run\n",
          out);
    print_fields(out, "Top level", document_fields());
    for (const struct report_field *field = document_fields(); field->name != NULL; field++) {
        if (field->fields != NULL) {
            print_fields(out, field->name, field->fields);
        }
    }
    print_limits(out);
    print_causes(out);
    print_oracles(out);
    fputs("\n"
          "## Several cells\n\n"
          "`orrery run FILE --json OUT` writes this for a scenario with `vary`.\n",
          out);
    print_fields(out, "The table", table_fields);
    print_fields(out, "cells", cell_fields);
    fputs("\n"
          "## A sweep\n\n"
          "`orrery run FILE --json OUT` writes this for a scenario with a `sweep`, unless "
          "`--point` is given.\n",
          out);
    print_fields(out, "The sweep's document", sweep_fields);
    print_fields(out, "sweep", sweep_inner_fields);
    print_fields(out, "groups", sweep_group_fields);
    fputs("\n## A test suite\n\n`orrery test PATH... --json OUT` writes the runs that it made.\n",
          out);
    print_fields(out, "The suite", suite_fields);
    print_fields(out, "runs", suite_run_fields);
    print_fields(out, "moved", moved_fields);
}

/* ---- docs/report.schema.json ---------------------------------------------------------------------------------------------------------------- */

static json_t *object_schema(const struct report_field *fields);

static json_t *words_schema(const char *const *words, size_t count)
{
    json_t *array = json_array();
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(array, json_string(words[i]));
    }
    return json_pack("{s:o}", "enum", array);
}

static json_t *field_schema(const struct report_field *field)
{
    static const char *const verdicts[] = {"pass", "fail", "unknown"};
    static const char *const run_verdicts[] = {"pass",   "fail", "unknown", "error",
                                               "defect", "skip", "not run"};
    const char *limits[REPORT_LIMITS];
    for (enum report_limit limit = 0; limit < REPORT_LIMITS; limit++) {
        limits[limit] = report_limit_word(limit);
    }
    switch (field->type) {
    case FIELD_TEXT:
        return json_pack("{s:s}", "type", "string");
    case FIELD_TEXT_OR_NULL:
        return json_pack("{s:[s,s]}", "type", "string", "null");
    case FIELD_INTEGER: /* beyond 2^53 it is a string: json_output.h */
        return json_pack("{s:[s,s],s:s}", "type", "integer", "string", "pattern",
                         "^-?[0-9]{16,19}$");
    case FIELD_FLAG:
        return json_pack("{s:s}", "type", "boolean");
    case FIELD_VERDICT:
        return words_schema(verdicts, 3);
    case FIELD_OUTCOME_LIMIT:
        return words_schema(limits, REPORT_LIMITS);
    case FIELD_TEXTS:
        return json_pack("{s:s,s:{s:s}}", "type", "array", "items", "type", "string");
    case FIELD_INTEGERS:
        return json_pack("{s:s,s:{s:s}}", "type", "array", "items", "type", "integer");
    case FIELD_METRICS:
        return json_pack("{s:s,s:{s:[s,s]}}", "type", "object", "additionalProperties", "type",
                         "integer", "string");
    case FIELD_OBJECT:
        return object_schema(field->fields);
    case FIELD_OBJECTS:
        return json_pack("{s:s,s:o}", "type", "array", "items", object_schema(field->fields));
    case FIELD_NUMBER:
        return json_pack("{s:s}", "type", "number");
    case FIELD_RUN_VERDICT:
        return words_schema(run_verdicts, sizeof run_verdicts / sizeof run_verdicts[0]);
    case FIELD_WORDS:
        return json_pack("{s:s,s:{s:s}}", "type", "object", "additionalProperties", "type",
                         "string");
    case FIELD_ANYTHING:
        return json_pack("{s:[s,s,s]}", "type", "integer", "string", "null");
    case FIELD_REPORT:
        return json_pack("{s:[{s:s},{s:s}]}", "anyOf", "$ref", "#/$defs/run", "$ref",
                         "#/$defs/sweep");
    }
    return NULL;
}

static json_t *object_schema(const struct report_field *fields)
{
    json_t *properties = json_object(), *required = json_array();
    for (; fields->name != NULL; fields++) {
        json_t *schema = field_schema(fields);
        SIM_ASSERT(schema != NULL);
        json_object_set_new(schema, "description", json_string(fields->meaning));
        json_object_set_new(properties, fields->name, schema);
        if (!fields->may_miss) {
            json_array_append_new(required, json_string(fields->name));
        }
    }
    return json_pack("{s:s,s:o,s:o,s:b}", "type", "object", "properties", properties, "required",
                     required, "additionalProperties", false);
}

/* A document of its own, with what all of them have. */
static json_t *document_schema(const struct report_field *fields)
{
    json_t *document = object_schema(fields);
    json_t *properties = json_object_get(document, "properties");
    json_object_set_new(json_object_get(properties, "schema"), "const",
                        json_integer(REPORT_SCHEMA));
    return document;
}

void report_schema_print(FILE *out)
{
    json_t *run = document_schema(document_fields());
    json_object_set_new(json_object_get(json_object_get(run, "properties"), "run_hash"), "pattern",
                        json_string("^[0-9a-f]{16}$"));
    json_t *schema =
        json_pack("{s:s, s:s, s:[{s:s},{s:s},{s:s},{s:s}], s:{s:o,s:o,s:o,s:o}}", "$schema",
                  "https://json-schema.org/draft/2020-12/schema", "title",
                  "What orrery run and orrery test write as JSON", "anyOf", "$ref", "#/$defs/run",
                  "$ref", "#/$defs/table", "$ref", "#/$defs/suite", "$ref", "#/$defs/sweep",
                  "$defs", "run", run, "table", document_schema(table_fields), "suite",
                  document_schema(suite_fields), "sweep", document_schema(sweep_fields));
    SIM_ASSERT(schema != NULL);
    int error = json_dumpf(schema, out, JSON_INDENT(2));
    SIM_ASSERT(error == 0 || ferror(out));
    fputc('\n', out);
    json_decref(schema);
}
