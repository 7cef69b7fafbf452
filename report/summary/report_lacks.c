/* report/summary/report_lacks.c - writes the record of service and the list of harms as JSON. */
#include "base/json_output.h"
#include "checks/judge/judge_item.h"
#include "checks/service/run_service.h"
#include "checks/verdict/caveats/uncovered.h"
#include "language/hosts/scenario_machines.h"
#include "language/timeline/scenario_timeline.h"
#include "records/results.h"
#include "report/report_private.h"
#include "report/sections.h"
#include "report/summary/opening.h"
#include "sim/basics.h"

#include <jansson.h>

static const struct report_field cause_fields[] = {
    {"reason", FIELD_TEXT,
     .meaning = "The kind of cause in words, such as `a host without power`."},
    {"item", FIELD_TEXT_OR_NULL, .meaning = "The fault or order of the timeline, if one is known."},
    {"at_ns", FIELD_INTEGER,
     .meaning = "When that item began. A disk request or a turn on a CPU that was under way then "
                "can let the lack begin up to a second earlier.",
     .may_miss = true},
    {0},
};

static const struct report_field lack_fields[] = {
    {"subject", FIELD_TEXT, .meaning = "The VM, resource, volume or drive."},
    {"lack", FIELD_TEXT,
     .meaning =
         "What it lacked: `running`, `disks`, `reachability`, `work`, `services` or `data`."},
    {"from_ns", FIELD_INTEGER,
     .meaning = "When the lack began. A total, such as that of failed requests, has the end of the "
                "run. An unhealthy replica has the time at which its health ceased to be normal."},
    {"until_ns", FIELD_INTEGER, .meaning = "When the lack or the run ended."},
    {"ended", FIELD_FLAG, .meaning = "Whether the lack ended before the run did."},
    {"amount", FIELD_INTEGER,
     .meaning = "How much was lost. For an unhealthy replica, the age of its copy."},
    {"unit", FIELD_TEXT,
     .meaning = "The unit of the amount: `ns`, `requests`, `records` or `pages`."},
    {"harm", FIELD_FLAG,
     .meaning =
         "Whether the report has to tell it. That is false if it was brief or ordered, or if "
         "another lack stands for it."},
    {"restarted", FIELD_FLAG, .meaning = "Whether a VM came back by a boot."},
    {"node", FIELD_TEXT_OR_NULL, .meaning = "Where a VM ran when the lack began."},
    {"part", FIELD_TEXT_OR_NULL, .meaning = "The place, client, node or service concerned."},
    {"cause", FIELD_OBJECT, "What made it begin.", cause_fields, false},
    {"prolonged_by", FIELD_OBJECT,
     "What came later, and kept it from ending. With the reason `a missing copy`, it is what had "
     "already taken another copy or monitor of the volume.",
     cause_fields, true},
    {0},
};

static const struct report_field harm_fields[] = {
    {"kind", FIELD_TEXT,
     .meaning = "From the worst to the least: `lost-data`, `still-down`, `outage`, "
                "`failed-order`, `wait` or `lost-protection`."},
    {"subjects", FIELD_TEXTS, .meaning = "The parts that suffered it, the worst first."},
    {"order", FIELD_TEXT, .meaning = "The order that failed.", .may_miss = true},
    {"amount", FIELD_INTEGER, .meaning = "The longest time, or the sum of the counts.",
     .may_miss = true},
    {"unit", FIELD_TEXT,
     .meaning = "`ns`, `parts`, `orders`, `records`, `requests` or `pages`, in which order the "
                "entries of a kind stand; or `none` for a harm without an amount."},
    {"open", FIELD_FLAG,
     .meaning = "Whether it had not ended when the run did. A time is then only a lower bound."},
    {"times", FIELD_INTEGER,
     .meaning = "How often the worst subject suffered it, or the order failed."},
    {"intervals", FIELD_INTEGERS, .meaning = "Its indices in `lacks`, the worst first."},
    {"part", FIELD_TEXT_OR_NULL, .meaning = "As in its worst interval.", .may_miss = true},
    {"cause", FIELD_OBJECT, "As in its worst interval. For an order, `reason` is its cause.",
     cause_fields, true},
    {"prolonged_by", FIELD_OBJECT, "As in its worst interval.", cause_fields, true},
    {"caveat", FIELD_TEXT_OR_NULL, .meaning = "The name of its caveat; null if it needs none."},
    {"figure", FIELD_TEXT, .meaning = "The amount, rounded for people."},
    {"summary", FIELD_TEXT, .meaning = "The harm in a few words."},
    {"text", FIELD_TEXT, .meaning = "The sentence of the report that tells it."},
    {0},
};

static const struct report_field fields[] = {
    {"headline", FIELD_TEXT, .meaning = "The verdict and the first sentence of the report.",
     .may_miss = true},
    {"harms", FIELD_OBJECTS,
     "[Each harm](../guides/runs/outputs.md#the-list-of-harms) of the run, the worst first.",
     harm_fields, true},
    {"lacks", FIELD_OBJECTS,
     "Each interval in which a part fell short of its service, by part and then by start. "
     "Intervals can overlap.",
     lack_fields, true},
    {0},
};

static json_t *cause_json(const struct run_result *result, struct lack_cause cause)
{
    const bool has_item = cause.item != SIM_NONE;
    return json_pack("{s:s, s:s?, s:o*}", "reason", lack_reasons[cause.reason].name, "item",
                     has_item ? result->scenario->timeline[cause.item].name : NULL, "at_ns",
                     has_item ? json_integer(judge_action_start(result->judge, cause.item)) : NULL);
}

static json_t *lack_json(const struct run_result *result, const struct lack_interval *lack,
                         bool is_harm)
{
    static const char *const words[] = {
        [LACK_RUNNING] = "running",           [LACK_DISKS] = "disks",
        [LACK_REACHABILITY] = "reachability", [LACK_WORK] = "work",
        [LACK_SERVICES] = "services",         [LACK_DATA] = "data"};
    const struct scenario *scenario = result->scenario;
    const bool is_prolonged = lack->prolonged.reason != BY_NOTHING;
    return json_pack("{s:s, s:s, s:I, s:I, s:b, s:I, s:s, s:b, s:b, s:s?, s:s?, s:o, s:o*}",
                     "subject", scenario_part_name(scenario, run_service_part(lack->subject)),
                     "lack", words[lack->lack], "from_ns", (json_int_t)lack->from, "until_ns",
                     (json_int_t)lack->until, "ended", lack->has_ended, "amount",
                     (json_int_t)lack->amount, "unit",
                     harm_units[harm_unit_of(lack->cause.reason)].word, "harm", is_harm,
                     "restarted", lack->has_restarted, "node",
                     lack->node != SIM_NONE ? scenario->nodes[lack->node].name : NULL, "part",
                     lack->part, "cause", cause_json(result, lack->cause), "prolonged_by",
                     is_prolonged ? cause_json(result, lack->prolonged) : NULL);
}

/* Returns an entry. It has the causes of its worst interval, as they stand in `lacks`. */
static json_t *harm_json(const struct run_result *result, const struct harm_entry *entry,
                         const json_t *lacks)
{
    static const char *const inherited[] = {"part", "cause", "awaited", "prolonged_by"};
    const struct harm_size size = entry->size;
    json_t *subjects = json_array();
    json_t *intervals = json_array();
    for (uint32_t i = 0; i < entry->subject_count; i++) {
        json_array_append_new(subjects, json_output_text(entry->subjects[i]));
    }
    for (uint32_t i = 0; i < entry->interval_count; i++) {
        json_array_append_new(intervals, json_integer(entry->intervals[i]));
    }

    json_t *object = json_pack(
        "{s:s, s:o, s:o*, s:s, s:b, s:I, s:o, s:s?, s:s, s:o, s:o}", "kind",
        harm_kinds[size.kind].word, "subjects", subjects, "amount",
        size.unit != HARM_UNIT_NONE ? json_integer(size.amount) : NULL, "unit",
        harm_units[size.unit].word, "open", size.is_open, "times", (json_int_t)entry->times,
        "intervals", intervals, "caveat", entry->caveat, "figure", harm_figure(size).bytes,
        "summary", json_output_text(entry->summary), "text", json_output_text(entry->text));
    for (size_t i = 0; i < ARRAY_LENGTH(inherited) && entry->interval_count > 0; i++) {
        json_t *value = json_object_get(json_array_get(lacks, entry->intervals[0]), inherited[i]);
        if (value != NULL) {
            json_object_set(object, inherited[i], value);
        }
    }
    if (entry->order != SIM_NONE) {
        const char *cause = cause_words[judge_result(result->judge, entry->order).cause];
        json_object_set_new(object, "order",
                            json_output_text(result->scenario->timeline[entry->order].name));
        json_object_set_new(object, "cause", json_pack("{s:s, s:n}", "reason", cause, "item"));
    }
    return object;
}

static void add_harms(json_t *document, const struct run_result *result, const json_t *lacks)
{
    struct run_result brief = *result;
    struct account account;
    brief.verbose = false;
    account_open(&account, &brief, true);

    struct report_text headline = {0};
    report_add(&headline, "%s %s", report_verdict_word(result->verdict),
               opening_of(&account).paragraph.texts[0]);
    json_t *harms = json_array();
    for (uint32_t i = 0; i < account.sentences.harms.count; i++) {
        json_array_append_new(harms, harm_json(result, &account.sentences.harms.items[i], lacks));
    }
    json_object_set_new(document, "headline", json_output_text(headline.bytes));
    json_object_set_new(document, "harms", harms);
    account_close(&account);
}

static void json(json_t *document, const struct run_result *result)
{
    const struct run_evidence run = {result->scenario, result->judge, result->oracles,
                                     result->ending};
    struct uncovered uncovered = uncovered_open(&run);
    json_t *lacks = json_array();
    for (uint32_t i = 0; i < uncovered.record.count; i++) {
        const struct lack_interval *lack = &uncovered.record.items[i];
        const struct lack_record own = lack_record_of(&uncovered.record, lack->subject);
        json_array_append_new(lacks,
                              lack_json(result, lack, uncovered_is_harm(&uncovered, &own, lack)));
    }
    add_harms(document, result, lacks);
    json_object_set_new(document, "lacks", lacks);
    uncovered_close(&uncovered);
}

const struct report_section report_section_lacks = {
    .title = "Lacks", .json = json, .fields = fields};
