/* testbed/agents/agent_messages.c - the JSON objects that programs say on the channel.
 *
 *     {"antithesis_assert": {"assert_type": "always", "message": "...", "hit": true, "condition": true, ...}}
 *     {"process": 0, "type": "invoke", "f": "write", "value": 5}
 *
 * The first is what the SDKs of Antithesis write. Any other object is an event. */
#include "testbed/agents/agents_private.h"

#include "sim/assert.h"
#include "words/utf8.h"

#include <ctype.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define LISTED_PER_MESSAGE 4U /* so many values of a list count as one (A2) */

static const char *text_of(const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));
    return text != NULL ? text : "";
}

/* The index of a word, or `count`. */
static uint32_t word_among(const char *word, const char *const *words, uint32_t count)
{
    uint32_t index = 0;
    while (index < count && strcmp(words[index], word) != 0) {
        index++;
    }
    return index;
}

/* ---- assertions ---- */

/* SDKs report each way of an assertion once in a process, and scripts every time. */
static bool is_news(struct agent *agent, const struct guest_assertion_fields *said,
                    const char *message)
{
    char key[RECORD_TEXT_MAX + 2];
    snprintf(key, sizeof key, "%c%s", (int)('0' + said->kind), message);
    json_int_t way = !said->hit ? 1 : said->condition ? 2 : 4;
    json_int_t ways = json_integer_value(json_object_get(agent->assertions, key));
    if (ways == 0 && json_object_size(agent->assertions) == AGENTS_ASSERTIONS_MAX) {
        agent_close(agent, "more than 10,000 different assertions");
        return false;
    }
    json_object_set_new_nocheck(agent->assertions, key, json_integer(ways | way));
    return (ways & way) == 0;
}

static void say_details(struct agent *agent, const json_t *assertion)
{
    char where[2 * RECORD_TEXT_MAX], text[RECORD_TEXT_MAX + 1];
    const json_t *location = json_object_get(assertion, "location");
    const json_t *details = json_object_get(assertion, "details");
    char *dumped = json_is_null(details) ? NULL : json_dumps(details, JSON_ENCODE_ANY);
    int used = 0;
    if (text_of(location, "file")[0] != '\0') {
        used = snprintf(where, sizeof where, "%.120s:%.9g ", text_of(location, "file"),
                        json_number_value(json_object_get(location, "begin_line")));
    }
    snprintf(where + used, sizeof where - (size_t)used, "%s", dumped != NULL ? dumped : "");
    free(dumped);
    if (where[0] != '\0') {
        agents_say(agent->all, GUEST_EVENT, agent->origin, NULL,
                   agent_clean(where, strlen(where), text));
    }
}

/* It may have been a false one, so it fails the run. */
static void refuse_assertion(struct agent *agent, const char *what)
{
    static const char message[] = "an assertion that cannot be read";
    const struct guest_assertion_fields fields = {GUEST_UNREACHABLE, true, false};
    if (is_news(agent, &fields, message)) {
        agents_say(agent->all, GUEST_ASSERTION, agent->origin,
                   (const int64_t[]){fields.kind, fields.hit, fields.condition}, message);
        agents_say(agent->all, GUEST_EVENT, agent->origin, NULL, what);
    }
}

static void hear_assertion(struct agent *agent, const json_t *assertion)
{
    static const char *const types[] = {[GUEST_ALWAYS] = "always",
                                        [GUEST_SOMETIMES] = "sometimes",
                                        [GUEST_REACHABLE] = "reachability"};
    char message[RECORD_TEXT_MAX + 1];
    const char *said = text_of(assertion, "message");
    const json_t *condition = json_object_get(assertion, "condition");
    uint32_t kind = word_among(text_of(assertion, "assert_type"), types, GUEST_UNREACHABLE);
    bool is_hit = !json_is_false(json_object_get(assertion, "hit"));
    said = said[0] != '\0' ? said : text_of(assertion, "id");
    if (kind == GUEST_UNREACHABLE || said[0] == '\0' ||
        (kind != GUEST_REACHABLE && is_hit && !json_is_boolean(condition))) {
        refuse_assertion(agent, "it lacks its assert_type, message or condition");
        return;
    }
    if (kind == GUEST_REACHABLE && json_is_false(json_object_get(assertion, "must_hit"))) {
        kind = GUEST_UNREACHABLE;
    }
    const struct guest_assertion_fields fields = {kind, is_hit, json_is_true(condition)};
    if (is_news(agent, &fields, agent_clean(said, strlen(said), message))) {
        agents_say(agent->all, GUEST_ASSERTION, agent->origin,
                   (const int64_t[]){fields.kind, fields.hit, fields.condition}, message);
        if (guest_assertion_fails(&fields)) {
            say_details(agent, assertion);
        }
    }
}

/* ---- operations ---- */

void agents_say_operation(struct agents *agents, uint32_t origin,
                          const struct operation_event *event, int64_t *listed, size_t count)
{
    if (count > 0) {
        qsort(listed, count, sizeof *listed, op_history_compare_values);
    }
    for (size_t first = 0, last = 0; first < count; first = ++last) {
        while (last + 1 < count && listed[last] != INT64_MAX &&
               listed[last + 1] == listed[last] + 1) {
            last++;
        }
        agents_say(agents, GUEST_LISTED, origin, (const int64_t[]){listed[first], listed[last]},
                   "");
    }
    const int64_t values[] = {event->process, event->type,      event->f,
                              event->key,     event->has_value, event->value};
    agents_say(agents, GUEST_OPERATION, origin, values, event->server);
}

/* The history that it was meant for has a hole. */
static void refuse_operation(struct agent *agent, const char *what)
{
    agent_refuse(agent, what);
    if (agent->collector != SIM_NONE) {
        agents_say(agent->all, GUEST_REFUSED, agent->collector, (const int64_t[]){false}, what);
    }
}

/* What is wrong with it, or NULL. */
static const char *operation_trouble(const json_t *message, const struct operation_event *event)
{
    const json_t *value = json_object_get(message, "value"), *key = json_object_get(message, "key");
    bool of_register = event->f == OPERATION_WRITE || event->f == OPERATION_READ;
    bool changes = event->f == OPERATION_WRITE || event->f == OPERATION_ADD;
    bool is_result = !changes && event->type == OPERATION_OK;
    if (event->type == OPERATION_TYPES || event->f == OPERATION_FS ||
        !json_is_integer(json_object_get(message, "process"))) {
        return "an operation with a wrong process, type or f";
    }
    if (key != NULL && (!of_register || !json_is_integer(key))) {
        return "an operation with a key that is not the number of a register";
    }
    bool fits = event->has_value || (!is_result && !(changes && event->type == OPERATION_INVOKE)) ||
                (is_result && json_is_null(value));
    if (is_result && event->f == OPERATION_LIST) {
        fits = json_is_array(value);
        for (size_t i = 0; i < json_array_size(value); i++) {
            fits = fits && json_is_integer(json_array_get(value, i));
        }
    }
    return fits ? NULL : "an operation whose value is missing, or is no whole number";
}

static void hear_operation(struct agent *agent, const json_t *message)
{
    char server[RECORD_TEXT_MAX + 1];
    const json_t *value = json_object_get(message, "value");
    const struct operation_event event = {
        .process = json_integer_value(json_object_get(message, "process")),
        .type = word_among(text_of(message, "type"), operation_type_words, OPERATION_TYPES),
        .f = word_among(text_of(message, "f"), operation_f_words, OPERATION_FS),
        .key = json_integer_value(json_object_get(message, "key")),
        .has_value = json_is_integer(value),
        .value = json_integer_value(value),
        .server = agent_clean(text_of(message, "server"), strnlen(text_of(message, "server"), 63),
                              server),
    };
    const char *trouble = agent->collector == SIM_NONE
                              ? "an operation while no workload with `run` was under way"
                              : operation_trouble(message, &event);
    if (trouble != NULL) {
        refuse_operation(agent, trouble);
        return;
    }
    size_t count =
        event.f == OPERATION_LIST && event.type == OPERATION_OK ? json_array_size(value) : 0;
    int64_t *listed = calloc(count + 1, sizeof *listed);
    SIM_ASSERT(listed != NULL);
    for (size_t i = 0; i < count; i++) {
        listed[i] = json_integer_value(json_array_get(value, i));
    }
    agent->messages += count / LISTED_PER_MESSAGE;
    agents_say_operation(agent->all, agent->collector, &event, listed, count);
    free(listed);
}

/* ---- messages ---- */

void agent_drop_message(struct agent *agent, const char *bytes, size_t length, const char *what)
{
    static const char key[] = "antithesis_assert";
    if (memmem(bytes, length, key, strlen(key)) != NULL) {
        refuse_assertion(agent, what);
    }
    refuse_operation(agent, what);
}

/* The length of what libraries write at `at` though JSON does not have it, or 0. */
static size_t foreign_length(const char *at, size_t left, bool in_text)
{
    size_t taken = 0;
    if (!in_text) {
        return left >= 3 && memcmp(at, "NaN", 3) == 0        ? 3
               : left >= 8 && memcmp(at, "Infinity", 8) == 0 ? 8
                                                             : 0;
    }
    if (left >= 6 && at[0] == '\\' && at[1] == 'u' && tolower((unsigned char)at[2]) == 'd') {
        return 6; /* a surrogate may be alone */
    }
    return utf8_decode(at, left, &taken) == UTF8_INVALID ? taken : 0;
}

/* The details of an assertion may have any number and any bytes. No operation passes this way, for
 * all numbers become reals. */
static json_t *read_leniently(const char *bytes, size_t length)
{
    char *copy = malloc(length + 1);
    SIM_ASSERT(copy != NULL);
    size_t used = 0;
    bool in_text = false;
    for (size_t at = 0, taken = 0; at < length; at += taken) {
        taken = foreign_length(bytes + at, length - at, in_text);
        if (taken > 0) {
            copy[used++] = in_text ? '?' : '0';
            continue;
        }
        in_text ^= bytes[at] == '"';
        (void)utf8_decode(bytes + at, length - at, &taken);
        taken += bytes[at] == '\\' && at + 1 < length;
        memcpy(copy + used, bytes + at, taken);
        used += taken;
    }
    json_t *message = json_loadb(copy, used, JSON_DECODE_INT_AS_REAL | JSON_ALLOW_NUL, NULL);
    free(copy);
    return message;
}

void agent_hear_message(struct agent *agent, const char *bytes, size_t length)
{
    char text[RECORD_TEXT_MAX + 1];
    json_t *message = json_loadb(bytes, length, 0, NULL);
    if (message == NULL && length > 0 && bytes[0] == '{') {
        message = read_leniently(bytes, length);
    }
    if (!json_is_object(message)) {
        agent_drop_message(agent, bytes, length, "a message that is no JSON object");
    } else if (json_object_get(message, "antithesis_assert") != NULL) {
        hear_assertion(agent, json_object_get(message, "antithesis_assert"));
    } else if (json_object_get(message, "process") != NULL ||
               json_object_get(message, "f") != NULL) {
        hear_operation(agent, message);
    } else if (json_object_get(message, "antithesis_guidance") == NULL) {
        agents_say(agent->all, GUEST_EVENT, agent->origin, NULL, agent_clean(bytes, length, text));
    }
    json_decref(message);
}
