/* checks/verdict/verdict.c - derives a verdict from a list of results, and words them. */
#include "checks/verdict/verdict.h"

#include "base/json_output.h"
#include "checks/verdict/caveat.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

const char *const verdict_kind_words[VERDICT_KINDS + 1] = {
    [VERDICT_ORACLE] = "oracle",     [VERDICT_EXPECTATION] = "expectation",
    [VERDICT_SCRIPT] = "script",     [VERDICT_SERVICE] = "service",
    [VERDICT_WORKLOAD] = "workload", [VERDICT_TEMPLATE] = "template",
    [VERDICT_COMMAND] = "command",   [VERDICT_CHECKUP] = "checkup",
    [VERDICT_RESOURCE] = "resource", [VERDICT_ORDER] = "order",
    [VERDICT_FAULT] = "fault",       [VERDICT_TRAFFIC] = "traffic",
    [VERDICT_EVENT] = "event",       [VERDICT_RUN] = "run",
    [VERDICT_FINDING] = "finding",   [VERDICT_PLAN] = "plan",
    [VERDICT_SEARCH] = "search",     [VERDICT_SHARD] = "shard",
    [VERDICT_CAVEAT] = "caveat",
};

const char *const verdict_state_words[VERDICT_STATES + 1] = {
    [VERDICT_HELD] = "held",
    [VERDICT_FAILED] = "failed",
    [VERDICT_KNOWN] = "known",
    [VERDICT_NOT_JUDGED] = "not-judged",
};

/* Copies as many whole UTF-8 characters of `text` as fit, and fills the rest with zeros. */
static void copy_text(char *out, size_t capacity, const char *text)
{
    size_t length = strnlen(text, capacity - 1);
    while (length > 0 && ((unsigned char)text[length] & 0xC0U) == 0x80U) {
        length--;
    }
    memcpy(out, text, length);
    memset(out + length, 0, capacity - length);
}

void verdict_add(struct verdict_list *list, struct verdict_result result, const char *name,
                 const char *reason)
{
    copy_text(result.name, sizeof result.name, name);
    copy_text(result.reason, sizeof result.reason, reason);
    if (list->count == list->capacity) {
        list->capacity = list->capacity == 0 ? 1 : 2 * list->capacity;
        struct verdict_result *larger =
            checked_realloc(list->items, list->capacity * sizeof *larger);
        list->items = larger;
    }
    list->items[list->count++] = result;
}

void verdict_list_close(struct verdict_list *list)
{
    free(list->items);
    *list = (struct verdict_list){0};
}

bool verdict_is_obstacle(const struct verdict_result *result)
{
    return result->is_required &&
           (result->state == VERDICT_FAILED || result->state == VERDICT_NOT_JUDGED);
}

static bool outranks(const struct verdict_result *a, const struct verdict_result *b)
{
    if (a->kind == VERDICT_CAVEAT && b->kind == VERDICT_CAVEAT) {
        return caveat_class_of(a) != caveat_class_of(b)
                   ? caveat_class_of(a) < caveat_class_of(b)
                   : caveat_kind_of(a->name) < caveat_kind_of(b->name);
    }
    return a->state != b->state ? a->state == VERDICT_FAILED : a->kind < b->kind;
}

const struct verdict_result *verdict_decider(const struct verdict_list *list)
{
    const struct verdict_result *decider = NULL;
    for (uint32_t i = 0; i < list->count; i++) {
        const struct verdict_result *each = &list->items[i];
        if (verdict_is_obstacle(each) && (decider == NULL || outranks(each, decider))) {
            decider = each;
        }
    }
    return decider;
}

enum run_verdict verdict_of(const struct verdict_list *list)
{
    const struct verdict_result *decider = verdict_decider(list);
    if (decider != NULL) {
        return decider->state == VERDICT_FAILED ? RUN_FAIL : RUN_UNKNOWN;
    }
    for (uint32_t i = 0; i < list->count; i++) {
        const struct verdict_result *each = &list->items[i];
        if (each->is_evidence && (each->state == VERDICT_HELD || each->state == VERDICT_KNOWN)) {
            return RUN_PASS;
        }
    }
    return RUN_UNKNOWN;
}

int verdict_exit_status(const struct verdict_list *list)
{
    const enum run_verdict verdict = verdict_of(list);
    if (verdict != RUN_FAIL) {
        return verdict == RUN_PASS ? 0 : 4;
    }
    return verdict_decider(list)->kind == VERDICT_ORACLE ? 5 : 1;
}

void verdict_describe(struct report_text *text, const struct verdict_result *result)
{
    static const char *const predicates[VERDICT_STATES] = {
        [VERDICT_HELD] = "held",
        [VERDICT_FAILED] = "failed",
        [VERDICT_KNOWN] = "failed in a known way",
        [VERDICT_NOT_JUDGED] = "was not judged",
    };
    const char *predicate = predicates[result->state];
    if (result->kind == VERDICT_CAVEAT) {
        predicate = result->state == VERDICT_KNOWN ? "is accepted" : "is not accepted";
    }
    report_add(text, "the %s%s%s %s%s%s",
               result->state == VERDICT_FAILED ? caveat_failure_word(result->kind)
                                               : verdict_kind_words[result->kind],
               result->name[0] != '\0' ? " " : "", result->name, predicate,
               result->reason[0] != '\0' ? ": " : "", result->reason);
}

/* ---- JSON ---- */

json_t *verdict_list_json(const struct verdict_list *list)
{
    json_t *array = json_array();
    for (uint32_t i = 0; i < list->count; i++) {
        const struct verdict_result *each = &list->items[i];
        const json_int_t seen = each->seen > INT64_MAX ? INT64_MAX : (json_int_t)each->seen;
        json_array_append_new(array,
                              json_pack("{sssosssbsbsIso}", "kind", verdict_kind_words[each->kind],
                                        "name", json_output_text(each->name), "state",
                                        verdict_state_words[each->state], "required",
                                        each->is_required, "evidence", each->is_evidence, "seen",
                                        seen, "reason", json_output_text(each->reason)));
    }
    return array;
}

/* Returns the position of `word` in `words`, or that of the closing NULL. */
static uint32_t index_of(const char *const *words, const char *word)
{
    uint32_t index = 0;
    while (words[index] != NULL && strcmp(words[index], word) != 0) {
        index++;
    }
    return index;
}

static bool read_result(struct verdict_list *list, json_t *object)
{
    const char *kind = NULL;
    const char *name = NULL;
    const char *state = NULL;
    const char *reason = NULL;
    int is_required = 0;
    int is_evidence = 0;
    json_int_t seen = 0;
    if (json_unpack(object, "{sssssssbsbsIss}", "kind", &kind, "name", &name, "state", &state,
                    "required", &is_required, "evidence", &is_evidence, "seen", &seen, "reason",
                    &reason) != 0) {
        return false;
    }
    const struct verdict_result result = {
        .kind = (enum verdict_kind)index_of(verdict_kind_words, kind),
        .state = (enum verdict_state)index_of(verdict_state_words, state),
        .is_required = is_required != 0,
        .is_evidence = is_evidence != 0,
        .seen = (uint64_t)seen,
    };
    if (result.kind == VERDICT_KINDS || result.state == VERDICT_STATES || seen < 0) {
        return false;
    }
    verdict_add(list, result, name, reason);
    return true;
}

bool verdict_list_read(struct verdict_list *list, const json_t *array)
{
    bool is_valid = json_is_array(array);
    for (size_t i = 0; is_valid && i < json_array_size(array); i++) {
        is_valid = read_result(list, json_array_get(array, i));
    }
    return is_valid;
}
