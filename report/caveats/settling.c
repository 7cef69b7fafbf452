/* report/caveats/settling.c - finds a line of the scenario for each caveat that decides the verdict. */
#include "report/caveats/settling.h"

#include "base/json_output.h"
#include "base/quantity.h"
#include "checks/judge/expectations/open_values.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/values.h"
#include "checks/service/vm_totals.h"
#include "checks/verdict/caveat.h"
#include "checks/verdict/caveats/missing_inputs.h"
#include "language/accepted_caveats.h"
#include "language/hosts/scenario_machines.h"
#include "language/property_table.h"
#include "language/timeline/scenario_end.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_tree.h"
#include "report/caveats/report_caveats.h"
#include "report/caveats/suggestions.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "sim/pages/page.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* With more caveats of one kind, each gets an entry of `accept` instead of an expectation (S2). */
#define EXPECTATIONS_OFFERED 6U
/* One caveat can call for a limit on lost writes, missing records and damaged records. */
#define LINES_OF_CAVEAT 3U

#define CALM_END_LINE "end: {after-last: calm}"

struct writer {
    struct settling out;
    const struct run_result *result;
    const struct uncovered *uncovered;
    struct missing_inputs inputs;
    const char *accepted; /* The entries of `accept` so far, or NULL. */
};

static void add_line(struct writer *writer, const char *place, const char *text, bool changes_run)
{
    struct settling *out = &writer->out;
    for (uint32_t i = 0; i < out->count; i++) {
        if (strcmp(out->lines[i].place, place) == 0 && strcmp(out->lines[i].text, text) == 0) {
            return; /* The VMs of a range share their keys. */
        }
    }
    out->lines[out->count++] = (struct settling_line){
        arena_print(&out->arena, "%s", place), arena_print(&out->arena, "%s", text), changes_run};
}

/* ---- inputs and ends (S1) ---- */

/* Returns the key under which the scenario has a part. That is a range, if the part is one of it. */
static const char *key_of(const struct scenario *scenario, const char *section,
                          const struct yaml_node *source, const char *name)
{
    const struct yaml_node *parts = yaml_tree_get(scenario->source, section);
    for (const struct yaml_node *each = parts != NULL ? parts->first_child : NULL;
         each != NULL && source != NULL; each = each->next) {
        if (each->place.source == source->place.source && each->place.line == source->place.line &&
            each->place.column == source->place.column) {
            return each->key;
        }
    }
    return name;
}

static void add_place(struct report_text *place, const struct scenario *scenario,
                      const struct missing_input *input)
{
    const uint32_t index = input->part.index;
    if (input->part.kind == SCENARIO_CLUSTER) {
        report_add(place, "clusters.%s", scenario_part_name(scenario, input->part));
    } else if (input->part.kind == SCENARIO_NODE) {
        const struct scenario_node *node = &scenario->nodes[index];
        report_add(place, "nodes.%s", key_of(scenario, "nodes", node->source, node->name));
    } else if (input->part.kind == SCENARIO_VM) {
        const struct scenario_vm *vm = &scenario->vms[index];
        report_add(place, "vms.%s", key_of(scenario, "vms", vm->source, vm->name));
        if (input->key == INPUT_USED) {
            report_add(place, ".disks.%u", input->disk);
        } else {
            report_add(place, input->key == INPUT_BOOT_TIME ? ".failover" : ".guest.dirty");
        }
    }
}

/* Appends a value that is usual for the input. */
static void add_value(struct report_text *text, const struct scenario *scenario,
                      const struct missing_input *input)
{
    char figure[QUANTITY_TEXT_BYTES];
    const struct scenario_vm *vm =
        input->part.kind == SCENARIO_VM ? &scenario->vms[input->part.index] : NULL;
    if (vm == NULL || input->key == INPUT_BOOT_TIME) {
        static const char *const values[INPUT_KEYS] = {
            [INPUT_BOOT_TIME] = "4min", [INPUT_VERSION] = "2025", [INPUT_WINDOW_START] = "'22:00'"};
        report_add(text, "%s", vm != NULL ? "1min" : values[input->key]);
        return;
    }

    const int64_t whole =
        input->key == INPUT_USED ? vm->disks[input->disk].size_bytes : vm->startup_bytes;
    const int64_t bytes = input->key == INPUT_SPREAD ? whole : whole / 2;
    report_add(text, "%s", quantity_print(QUANTITY_SIZE, bytes - (bytes % PAGE_BYTES), figure));
}

static bool add_inputs(struct writer *writer, const struct verdict_result *caveat)
{
    const struct scenario *scenario = writer->result->scenario;
    bool has_one = false;
    for (uint32_t i = 0; i < writer->inputs.count; i++) {
        const struct missing_input *input = &writer->inputs.items[i];
        if (strcmp(missing_input_subject(scenario, input).bytes, caveat_subject(caveat)) == 0) {
            struct report_text place = {0};
            struct report_text text = {0};
            add_place(&place, scenario, input);
            report_add(&text, "%s: ", input_key_words[input->key]);
            add_value(&text, scenario, input);
            add_line(writer, place.bytes, text.bytes, true);
            has_one = true;
        }
    }
    return has_one;
}

/* Returns the open lacks of the part that is the caveat's subject. */
static struct lack_record lacks_of(const struct writer *writer, const struct verdict_result *caveat)
{
    const struct scenario_part part =
        scenario_find(writer->result->scenario, caveat_subject(caveat));
    if (part.kind != SCENARIO_VM && part.kind != SCENARIO_VOLUME) {
        return (struct lack_record){0};
    }
    const enum lack_subject_kind kind = part.kind == SCENARIO_VM ? SUBJECT_VM : SUBJECT_VOLUME;
    return lack_record_of(&writer->uncovered->open, (struct lack_subject){kind, part.index});
}

/* Returns whether the caveat is about something that a run which waits for calm would include. */
static bool needs_calm(const struct writer *writer, const struct verdict_result *caveat)
{
    const struct scenario *scenario = writer->result->scenario;
    if (scenario_end_is_default(&scenario->end) || scenario_end_awaits_calm(&scenario->end) ||
        scenario->has_servers) {
        return false;
    }

    const struct scenario_part part = scenario_find(scenario, caveat_subject(caveat));
    switch (caveat_kind_of(caveat->name)) {
    case CAVEAT_EARLY_END: {
        const struct lack_record own = lacks_of(writer, caveat);
        bool is_on_its_way = false;
        for (uint32_t i = 0; i < own.count; i++) {
            is_on_its_way |=
                uncovered_kind_of(writer->uncovered, &own.items[i]) == CAVEAT_EARLY_END;
        }
        return is_on_its_way || caveat_subject(caveat)[0] == '\0';
    }
    case CAVEAT_UNSTARTED_ORDER:
    case CAVEAT_UNSTARTED_FAULT:
        return part.kind == SCENARIO_ACTION &&
               scenario->timeline[part.index].trigger == SCENARIO_AT;
    default:
        return false;
    }
}

static bool add_change(struct writer *writer, const struct verdict_result *caveat)
{
    if (needs_calm(writer, caveat)) {
        add_line(writer, "", CALM_END_LINE, true);
        return true;
    }
    return caveat_kind_of(caveat->name) == CAVEAT_MISSING_INPUT && add_inputs(writer, caveat);
}

/* ---- expectations (S2) ---- */

/* Appends a limit with some room for a figure of a VM. One that still grows can only be expected. */
static bool add_limit(struct report_text *text, const struct run_result *result,
                      struct scenario_part vm, const char *name)
{
    const struct property_row *row = property_find(property_class(result->scenario, vm), name);
    const struct expression_value value = judge_value(result->judge, vm, row);
    if (!value.known || value.above != 0 || value.below != 0 || result->scenario->divisor > 1) {
        return false;
    }

    report_add(text, "%s ", name);
    if (open_value_is_growing(result->judge, vm, row)) {
        report_add(text, row->unit == QUANTITY_TIME ? "> 0s" : "> 0");
    } else if (row->unit == QUANTITY_TIME) {
        suggestions_add_time_limit(text, value.number + (value.number / 4));
    } else {
        report_add(text, "<= %" PRId64, value.number);
    }
    return value.number > 0;
}

/* Appends the condition on a property of its subject that expects a lack, and returns whether one can. */
static bool add_condition(struct report_text *text, const struct run_result *result,
                          const struct lack_interval *lack)
{
    static const char *const limited[LACK_REASONS] = {
        [BY_LOST_WRITES] = "replica.lost",
        [BY_MISSING_RECORDS] = "ledger.missing",
        [BY_DAMAGED_RECORDS] = "ledger.damaged",
        [BY_SECOND_SITE] = "replica.split-for",
    };
    const struct scenario_part part = run_service_part(lack->subject);
    if (limited[lack->cause.reason] != NULL) {
        return add_limit(text, result, part, limited[lack->cause.reason]);
    }
    if (part.kind != SCENARIO_VM || lack->lack != LACK_RUNNING ||
        value_is_word(result->judge, part, "state", "running")) {
        return false;
    }

    /* A run without `end` stops sooner once it expects the outage, perhaps in an earlier state. */
    const struct expression_value state = value_named(result->judge, part, "state");
    if (scenario_end_is_default(&result->scenario->end) || !state.known) {
        report_add(text, "state != running");
    } else {
        report_add(text, "state == %s", state.word);
    }
    return state.known;
}

static bool add_expected_lacks(struct writer *writer, const struct verdict_result *caveat)
{
    const struct lack_record own = lacks_of(writer, caveat);
    const uint32_t before = writer->out.count;
    for (uint32_t i = 0; i < own.count; i++) {
        if (uncovered_kind_of(writer->uncovered, &own.items[i]) != caveat_kind_of(caveat->name)) {
            continue;
        }

        struct report_text text = {0};
        report_add(&text, "- %s.", caveat_subject(caveat));
        if (!add_condition(&text, writer->result, &own.items[i])) {
            writer->out.count = before;
            return false;
        }
        add_line(writer, "expect", text.bytes, false);
    }
    return writer->out.count > before;
}

static bool add_expected_end(struct writer *writer, const struct verdict_result *caveat)
{
    const struct run_result *result = writer->result;
    const struct scenario_part part = scenario_find(result->scenario, caveat_subject(caveat));
    if (part.kind != SCENARIO_ACTION || result->scenario->timeline[part.index].repetitions > 1 ||
        judge_item(result->judge, part.index)->ended_at == SIM_NEVER || result->script != NULL) {
        return false;
    }

    const bool is_command = caveat_kind_of(caveat->name) == CAVEAT_FAILED_COMMAND;
    const struct expression_value value =
        value_named(result->judge, part, is_command ? "status" : "outcome");
    if (!value.known) {
        return false;
    }

    struct report_text text = {0};
    if (is_command) {
        report_add(&text, "- %s.status == %" PRId64, caveat_subject(caveat), value.number);
    } else {
        report_add(&text, "- %s.outcome == %s", caveat_subject(caveat), value.word);
    }
    add_line(writer, "expect", text.bytes, false);
    return true;
}

static uint32_t count_obstacles(const struct verdict_list *list, enum caveat_kind kind)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < list->count; i++) {
        const struct verdict_result *each = &list->items[i];
        count += each->kind == VERDICT_CAVEAT && verdict_is_obstacle(each) &&
                 caveat_kind_of(each->name) == kind;
    }
    return count;
}

static bool add_expectation(struct writer *writer, const struct verdict_result *caveat)
{
    const enum caveat_kind kind = caveat_kind_of(caveat->name);
    if (count_obstacles(&writer->result->results, kind) > EXPECTATIONS_OFFERED ||
        writer->result->scenario->sweep.source != NULL) {
        return false; /* The other points of a sweep would break an expectation. */
    }
    if (kind == CAVEAT_FAILED_ORDER || kind == CAVEAT_FAILED_COMMAND) {
        return add_expected_end(writer, caveat);
    }
    return caveat_class_of(caveat) == CAVEAT_HARM && add_expected_lacks(writer, caveat);
}

/* ---- the whole ---- */

static void accept_entry(struct writer *writer, const char *name)
{
    struct report_text entry = {0};
    report_caveats_add_entry(&entry, name);
    writer->accepted =
        writer->accepted != NULL
            ? arena_print(&writer->out.arena, "%s, %s", writer->accepted, entry.bytes)
            : arena_print(&writer->out.arena, "%s", entry.bytes);
}

/* The line `accept` repeats the scenario's entries, because it takes the place of their line. */
static void add_lines(struct writer *writer)
{
    const struct verdict_list *list = &writer->result->results;
    bool *is_settled = arena_alloc(&writer->out.arena, list->count * sizeof(bool));
    for (const struct verdict_result *each = caveats_next(list, NULL); each != NULL;
         each = caveats_next(list, each)) {
        is_settled[each - list->items] = !verdict_is_obstacle(each) || add_change(writer, each);
    }

    for (const struct verdict_result *each = caveats_next(list, NULL); each != NULL;
         each = caveats_next(list, each)) {
        if (is_settled[each - list->items] || add_expectation(writer, each)) {
            continue;
        }
        const struct scenario *scenario = writer->result->scenario;
        const uint32_t own_count = writer->accepted == NULL ? scenario->accept_count : 0;
        for (uint32_t i = 0; i < own_count; i++) {
            accept_entry(writer, accepted_caveats_entry(scenario, i));
        }
        accept_entry(writer, each->name);
    }

    if (writer->accepted != NULL) {
        add_line(writer, "", arena_print(&writer->out.arena, "accept: [%s]", writer->accepted),
                 false);
    }
}

static struct run_evidence evidence_of(const struct run_result *result)
{
    return (struct run_evidence){.scenario = result->scenario,
                                 .judge = result->judge,
                                 .oracles = result->oracles,
                                 .ending = result->ending};
}

struct settling settling_open(const struct run_result *result)
{
    if (!caveats_object(&result->results)) {
        return (struct settling){0};
    }

    const struct run_evidence run = evidence_of(result);
    struct uncovered uncovered = uncovered_open(&run);
    struct writer writer = {
        .result = result, .uncovered = &uncovered, .inputs = missing_inputs_find(&uncovered)};
    const size_t room = (LINES_OF_CAVEAT * (size_t)result->results.count) + writer.inputs.count;
    writer.out.lines = arena_alloc(&writer.out.arena, room * sizeof *writer.out.lines);
    add_lines(&writer);
    free(writer.inputs.items);
    uncovered_close(&uncovered);
    return writer.out;
}

void settling_close(struct settling *settling)
{
    arena_close(&settling->arena);
}

const char *settling_heading(const struct settling *settling, uint32_t index)
{
    const struct settling_line *line = &settling->lines[index];
    if (index > 0 && line[-1].changes_run == line->changes_run) {
        return NULL;
    }
    if (!line->changes_run) {
        return "mend the cause; or if that is meant, write:";
    }
    return line->place[0] == '\0' && strcmp(line->text, CALM_END_LINE) == 0 &&
                   (index + 1 == settling->count || !line[1].changes_run)
               ? "let the run go on; write:"
               : "write these with your real values (zero is an answer, and so is `version: "
                 "none`):";
}

/* ---- sentences ---- */

/* Appends the total of the VMs that stay down, and returns whether they are several and all such harm. */
static bool add_still_down(struct report_text *text, const struct run_result *result)
{
    const struct verdict_list *list = &result->results;
    struct vm_total total = {.kind = TOTAL_STILL_DOWN};
    struct lack_record downtimes = run_service_downtimes(result->judge);
    for (uint32_t i = 0; i < downtimes.count; i++) {
        struct report_text name = {0};
        report_add(&name, "%s/%s", caveat_rows[CAVEAT_STILL_DOWN].word,
                   result->scenario->vms[downtimes.items[i].subject.index].name);
        for (uint32_t k = 0; k < list->count && !downtimes.items[i].has_ended; k++) {
            total.count += verdict_is_obstacle(&list->items[k]) &&
                           strcmp(list->items[k].name, name.bytes) == 0;
        }
    }
    lack_record_close(&downtimes);

    if (total.count < 2) {
        return false;
    }
    vm_total_add(text, result->scenario, &total);
    return true;
}

struct report_text settling_reason(const struct run_result *result)
{
    const struct verdict_list *all = &result->results;
    const enum caveat_class class = caveat_class_of(verdict_decider(all));
    struct report_text down = {0};
    const bool is_summed = class == CAVEAT_HARM && add_still_down(&down, result);

    struct verdict_list deciding = {0};
    for (const struct verdict_result *each = caveats_next(all, NULL);
         each != NULL && caveat_class_of(each) == class; each = caveats_next(all, each)) {
        const bool is_in_sum = is_summed && caveat_kind_of(each->name) == CAVEAT_STILL_DOWN;
        if (!is_in_sum || count_obstacles(&deciding, CAVEAT_STILL_DOWN) == 0) {
            verdict_add(&deciding, *each, each->name, is_in_sum ? down.bytes : each->reason);
        }
    }

    struct report_text text = {0};
    report_add(&text, "%s", class == CAVEAT_GAP ? "no check failed, but " : "");
    (void)caveats_describe(&text, &deciding, REPORT_CAVEATS_TOLD);
    report_add(&text, "%s", class == CAVEAT_HARM ? ", which no expectation allows" : "");
    verdict_list_close(&deciding);
    return text;
}

struct report_text settling_summary(const struct run_result *result)
{
    struct report_text text = settling_reason(result);
    struct settling settling = settling_open(result);
    SIM_ASSERT(settling.count > 0);
    const struct settling_line *first = settling.lines;
    report_add(&text, "; %s, write `%s`%s%s",
               first->changes_run ? "to find out" : "if that is meant", first->text,
               first->place[0] != '\0' ? " in " : "", first->place);
    if (settling.count > 1) {
        report_add(&text, " (and %u more)", settling.count - 1);
    }
    settling_close(&settling);
    return text;
}

/* ---- JSON ---- */

void settling_json(json_t *object, const struct run_result *result)
{
    struct settling settling = settling_open(result);
    if (settling.count > 0) {
        json_t *array = json_array();
        for (uint32_t i = 0; i < settling.count; i++) {
            json_array_append_new(
                array, json_pack("{s:o, s:o}", "in", json_output_text(settling.lines[i].place),
                                 "line", json_output_text(settling.lines[i].text)));
        }
        json_object_set_new(object, "settle", array);
    }
    settling_close(&settling);
}

const struct report_field settling_fields[] = {
    {"in", FIELD_TEXT, "the map or list that takes the line, as in `--set`; empty for the top",
     NULL, false},
    {"line", FIELD_TEXT, "the line, in YAML", NULL, false},
    {0},
};
