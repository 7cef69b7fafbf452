#include "tools/session/methods.h"

#include "base/calendar.h"
#include "base/json_output.h"
#include "language/record_names.h"
#include "language/time_of_day.h"
#include "language/timeline/scenario_timeline.h"
#include "language/yaml/name_range.h"
#include "sim/basics.h"
#include "tools/session/aftermath.h"
#include "tools/session/listing.h"
#include "tools/session/settings.h"

#include <stdlib.h>
#include <string.h>

#define LIMIT_NS (3600 * SIM_S) /* The default for a request's `limit`. */

static json_t *param(const struct method_call *call, const char *name)
{
    return json_object_get(call->params, name);
}

static const char *text_param(const struct method_call *call, const char *name)
{
    return json_string_value(param(call, name));
}

static sim_time time_param(const struct method_call *call, const char *name, sim_time otherwise)
{
    char ignored[QUANTITY_ERROR_BYTES];
    const char *text = text_param(call, name);
    sim_time time = 0;
    return text != NULL && quantity_parse(QUANTITY_TIME, text, &time, ignored) ? time : otherwise;
}

static enum rpc_error invalid(struct method_call *call, const char *why)
{
    report_add(&call->why, "%s", why);
    return RPC_INVALID_PARAMS;
}

static void add_unknown(struct report_text *why, const char *what,
                        const struct nearest_word *nearest)
{
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    char hint[DIAGNOSTICS_QUOTE_BYTES];
    report_add(why, "unknown %s %s%s", what, diagnostics_quote(nearest->wanted, quoted),
               nearest_word_hint(nearest, hint));
}

/* ---- expressions ------------------------------------------------------------------------------ */

/* A client's expression, with a shallow copy of the scenario. Checking an expression allocates
 * in the scenario, so the copy has an arena of its own. */
struct question {
    struct scenario scenario;
    struct expression *expression;
};

static void question_close(struct question *question)
{
    arena_close(&question->scenario.arena);
}

/* Parses and checks an expression. Returns false, with the reason in `call->why`, if it is
 * invalid. */
static bool question_open(struct question *question, struct method_call *call, const char *text,
                          bool is_condition)
{
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario *scenario = &question->scenario;
    *scenario = *session_scenario(call->server->session);
    arena_init(&scenario->arena);
    const struct source_place place = {
        .source = diagnostics_add_source(diagnostics, SOURCE_OPTION, "", "", 0)};
    diagnostics_mute_warnings(diagnostics);
    question->expression = expression_parse(&scenario->arena, diagnostics, text, place, false);
    bool good = question->expression != NULL &&
                (is_condition ? expression_check : expression_check_value)(question->expression,
                                                                           scenario, diagnostics);
    if (!good) {
        char quoted[DIAGNOSTICS_QUOTE_BYTES];
        report_add(&call->why, "%s: %s", diagnostics_quote(text, quoted),
                   diagnostics_first_message(diagnostics));
        question_close(question);
    }
    diagnostics_free(diagnostics);
    return good;
}

/* Evaluates an expression. Returns NULL, with the reason in `call->why`, if it is invalid. */
static json_t *value_of(struct method_call *call, const char *text)
{
    struct question question;
    if (!question_open(&question, call, text, false)) {
        return NULL;
    }
    json_t *value = listing_value(call->server->session, question.expression);
    question_close(&question);
    return value;
}

/* Handles the method `get`, which evaluates one expression or a list of them. */
static enum rpc_error call_get(struct method_call *call)
{
    const json_t *texts = param(call, "expressions");
    if (json_object_size(call->params) != 1) {
        return invalid(call, "give either 'expression' or 'expressions'");
    }
    if (texts == NULL) {
        json_t *value = value_of(call, text_param(call, "expression"));
        return json_object_update_new(call->result, value) == 0 ? RPC_OK : RPC_INVALID_PARAMS;
    }
    if (json_array_size(texts) > METHODS_EXPRESSIONS_MAX) {
        report_add(&call->why, "more than %u expressions", METHODS_EXPRESSIONS_MAX);
        return RPC_INVALID_PARAMS;
    }
    json_t *values = json_array();
    json_object_set_new(call->result, "values", values);
    for (size_t i = 0; i < json_array_size(texts); i++) {
        json_t *value = value_of(call, json_string_value(json_array_get(texts, i)));
        if (json_array_append_new(values, value) != 0) {
            return RPC_INVALID_PARAMS;
        }
    }
    return RPC_OK;
}

/* ---- time ------------------------------------------------------------------------------------- */

static sim_time from_now(const struct method_call *call, sim_time span)
{
    return span > SESSION_LAST_NS ? SIM_NEVER : session_now(call->server->session) + span;
}

static void say_stop(struct method_call *call, enum session_stop stop, const char *reached,
                     const char *met)
{
    const char *const words[] = {[SESSION_REACHED] = reached,
                                 [SESSION_MET] = met,
                                 [SESSION_PAUSED] = "pause",
                                 [SESSION_AT_END] = "end"};
    json_object_set_new(call->result, "stopped", json_string(words[stop]));
}

static void run_to(struct method_call *call, const struct session_goal *goal, const char *reached,
                   const char *met)
{
    say_stop(call, session_run(call->server->session, goal), reached, met);
}

/* Handles the method `run`, which advances the simulation for a duration, to a time, or until a
 * condition holds. */
static enum rpc_error call_run(struct method_call *call)
{
    const char *until = text_param(call, "until");
    if (json_object_size(call->params) != 1U + (until != NULL && param(call, "limit") != NULL) ||
        (until == NULL && param(call, "limit") != NULL)) {
        return invalid(call, "give one of 'for', 'to' and 'until'; 'limit' goes with 'until'");
    }
    if (until == NULL) {
        sim_time to = time_param(call, "to", from_now(call, time_param(call, "for", 0)));
        if (to < session_now(call->server->session)) {
            return invalid(call, "to: that time has passed");
        }
        run_to(call, &(struct session_goal){.at_most = to}, "time", NULL);
        return RPC_OK;
    }
    struct question question;
    if (!question_open(&question, call, until, true)) {
        return RPC_INVALID_PARAMS;
    }
    const struct session_goal goal = {.at_most =
                                          from_now(call, time_param(call, "limit", LIMIT_NS)),
                                      .condition = question.expression};
    run_to(call, &goal, "limit", "condition");
    question_close(&question);
    return RPC_OK;
}

/* Handles the method `step`, which runs for a number of records or up to a time limit, and answers
 * with the records. */
static enum rpc_error call_step(struct method_call *call)
{
    json_int_t count =
        param(call, "records") != NULL ? json_integer_value(param(call, "records")) : 1;
    if (count < 1 || count > METHODS_STEP_MAX) {
        report_add(&call->why, "records: expected 1 to %u", METHODS_STEP_MAX);
        return RPC_INVALID_PARAMS;
    }
    const struct session_goal goal = {
        .at_most = from_now(call, time_param(call, "limit", LIMIT_NS)), .records = (uint64_t)count};
    call->server->stepped = json_array();
    run_to(call, &goal, "limit", "records");
    json_object_set_new(call->result, "records", call->server->stepped);
    call->server->stepped = NULL;
    return RPC_OK;
}

/* Handles the method `settle`, which runs until all orders and their consequences have ended, or up
 * to a time limit. */
static enum rpc_error call_settle(struct method_call *call)
{
    struct report_text open = {0};
    struct session *session = call->server->session;
    enum session_stop stop = SESSION_REACHED;
    if (json_is_true(param(call, "whole"))) {
        stop = session_run(session, &(struct session_goal){.at_most = session_own_end(session)});
    }
    if (stop == SESSION_REACHED) {
        stop = aftermath_run(session, from_now(call, time_param(call, "limit", LIMIT_NS)), &open);
    }
    say_stop(call, stop, "limit", "settled");
    json_object_set_new(call->result, "open", json_output_text(open.bytes));
    return RPC_OK;
}

/* Does nothing, because the request's arrival has already stopped the run (rpc_wants_pause). */
static enum rpc_error call_pause(struct method_call *call)
{
    (void)call;
    return RPC_OK;
}

/* ---- parts and records ------------------------------------------------------------------------ */

static const struct listing_kind *kind_named(const char *name, struct report_text *why)
{
    for (const struct listing_kind *kind = listing_kinds; kind->name != NULL; kind++) {
        if (strcmp(kind->name, name) == 0) {
            return kind;
        }
    }
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    report_add(why, "unknown kind %s; expected one of", diagnostics_quote(name, quoted));
    for (const struct listing_kind *kind = listing_kinds; kind->name != NULL; kind++) {
        report_add(why, " %s", kind->name);
    }
    return NULL;
}

/* Adds to a result when the run has started, as far as the scenario says that. */
static void add_start(json_t *result, const struct scenario *scenario)
{
    json_object_set_new(result, "hosts_start_time_ns", json_integer(scenario->start_time_ns));
    if (time_of_day_is_set(scenario)) {
        json_object_set_new(result, "start_time_ns", json_integer(scenario->start_time_ns));
    }
    if (time_of_day_first_day(scenario) != CALENDAR_NO_DAY) {
        json_object_set_new(result, "start_day", json_integer(time_of_day_first_day(scenario)));
    }
}

/* Handles the method `list`, which describes the parts of one kind whose names match a pattern. No
 * match is an error only if the pattern has no wildcard. */
static enum rpc_error call_list(struct method_call *call)
{
    const struct session *session = call->server->session;
    const struct scenario *scenario = session_scenario(session);
    const struct listing_kind *kind = kind_named(text_param(call, "kind"), &call->why);
    if (kind == NULL) {
        return RPC_INVALID_PARAMS;
    }

    const char *pattern = param(call, "name") != NULL ? text_param(call, "name") : "*";
    struct nearest_word nearest;
    nearest_word_init(&nearest, pattern);
    json_t *parts = json_array();
    json_object_set_new(call->result, "parts", parts);
    add_start(call->result, scenario);

    struct scenario_part named = scenario_find(scenario, pattern);
    bool is_named =
        named.kind == kind->part && strcmp(scenario_part_name(scenario, named), pattern) == 0;
    uint32_t end = is_named ? named.index + 1 : scenario_part_count(scenario, kind->part);
    for (uint32_t i = is_named ? named.index : 0; i < end; i++) {
        const struct scenario_part part = {kind->part, i};
        if (kind->includes != NULL && !kind->includes(session, i)) {
            continue;
        }
        if (text_glob_matches(pattern, scenario_part_name(scenario, part))) {
            json_array_append_new(
                parts, listing_part(session, part, !json_is_false(param(call, "settings"))));
        } else {
            nearest_word_offer(&nearest, scenario_part_name(scenario, part));
        }
    }

    if (json_array_size(parts) == 0 && strpbrk(pattern, "*?") == NULL) {
        add_unknown(&call->why, scenario_part_kind_name(kind->part), &nearest);
        return RPC_INVALID_PARAMS;
    }
    return RPC_OK;
}

/* Adds the kinds of records that match a pattern to `wanted`. Returns false, with the reason in
 * `why`, if no kind matches. */
static bool want_kinds(json_t *wanted, const char *pattern, struct report_text *why)
{
    bool matches = false;
    struct record_name kind;
    for (uint32_t i = 0; record_names_get(i, &kind); i++) {
        if (text_glob_matches(pattern, kind.name)) {
            json_object_set_new(wanted, kind.name, json_true());
            matches = true;
        }
    }
    if (!matches) {
        struct nearest_word nearest;
        nearest_word_init(&nearest, pattern);
        record_names_offer(&nearest);
        add_unknown(why, "kind of record", &nearest);
    }
    return matches;
}

/* Handles the method `subscribe`, which replaces the set of record kinds that the client is
 * sent. */
static enum rpc_error call_subscribe(struct method_call *call)
{
    const json_t *patterns = param(call, "kinds");
    json_t *wanted = json_object();
    for (size_t i = 0; i < json_array_size(patterns); i++) {
        if (!want_kinds(wanted, json_string_value(json_array_get(patterns, i)), &call->why)) {
            json_decref(wanted);
            return RPC_INVALID_PARAMS;
        }
    }
    json_t *kinds = json_array();
    for (void *at = json_object_iter(wanted); at != NULL; at = json_object_iter_next(wanted, at)) {
        json_array_append_new(kinds, json_string(json_object_iter_key(at)));
    }
    json_object_set_new(call->result, "kinds", kinds);
    json_decref(call->client->wanted);
    call->client->wanted = wanted;
    return RPC_OK;
}

/* ---- orders and the end ----------------------------------------------------------------------- */

static const char *const ways[] = {[SESSION_IN_PLACE] = "in-place",
                                   [SESSION_REPLAYED] = "replayed",
                                   [SESSION_REWRITTEN] = "rewritten",
                                   NULL};

/* Handles the method `do`, which adds an item to the session's timeline and answers with its
 * name. */
static enum rpc_error call_do(struct method_call *call)
{
    struct session *session = call->server->session;
    struct session_order order;
    if (!session_do(session, param(call, "item"), json_is_true(param(call, "rewrite")), &order,
                    &call->why)) {
        return RPC_REFUSED;
    }
    const char *name = session_scenario(session)->timeline[order.first_item].given;
    json_object_set_new(call->result, "name", json_string(name));
    json_object_set_new(call->result, "way", json_string(ways[order.way]));
    return RPC_OK;
}

/* Handles the method `set`, which changes settings by an order or by an amendment. */
static enum rpc_error call_set(struct method_call *call)
{
    struct session *session = call->server->session;
    const struct settings_request request = {.part = text_param(call, "part"),
                                             .values = param(call, "values"),
                                             .title = text_param(call, "title"),
                                             .rewrites = json_is_true(param(call, "rewrite"))};
    struct session_order order;
    if (json_object_size(request.values) == 0) {
        return invalid(call, "values: expected settings, as in {\"failover.priority\": \"high\"}");
    }
    if (!settings_change(session, &request, &order, &call->why)) {
        return RPC_REFUSED;
    }

    if (order.first_item != SIM_NONE) {
        const char *name = session_scenario(session)->timeline[order.first_item].given;
        json_object_set_new(call->result, "name", json_string(name));
    } else { /* No time has passed, and yet a saved scenario is out of date. */
        free(call->server->saved);
        call->server->saved = NULL;
    }
    json_object_set_new(call->result, "way", json_string(ways[order.way]));
    return RPC_OK;
}

static enum rpc_error call_save(struct method_call *call)
{
    struct rpc_server *server = call->server;
    const char *path = text_param(call, "path");
    if (!session_save(server->session, path, json_is_true(param(call, "replace")), &call->why)) {
        return RPC_NOT_WRITTEN;
    }
    free(server->saved);
    server->saved = checked_strdup(path);
    server->saved_at = session_now(server->session);
    char hash[17];
    json_object_set_new(call->result, "hash",
                        session_hash(server->session, hash) ? json_string(hash) : json_null());
    return RPC_OK;
}

/* Handles the method `finish`, which ends the session and answers with its status, hash and
 * report. */
static enum rpc_error call_finish(struct method_call *call)
{
    json_int_t status = json_integer_value(param(call, "status"));
    if (json_object_size(call->params) > 0 && param(call, "script") == NULL) {
        return invalid(call, "'status', 'error', 'needs', 'errors' and 'notes' go with 'script'");
    }
    if (status < 0 || status > UINT8_MAX) {
        return invalid(call, "status: expected 0 to 255");
    }
    struct arena arena;
    arena_init(&arena);
    const struct report_script script =
        report_script_read(&arena, text_param(call, "script"), call->params);
    struct outcome outcome = rpc_finish(call->server, script.name != NULL ? &script : NULL);
    arena_close(&arena);
    json_object_update_new(call->result,
                           json_pack("{sissso}", "status", outcome.status, "hash", outcome.hash,
                                     "report", json_output_text(outcome.report)));
    free(outcome.report);
    return RPC_OK;
}

/* ---- the table -------------------------------------------------------------------------------- */

#define FIELDS(...) ((const struct method_field[]){__VA_ARGS__, {0}})
#define WORDS(...)  ((const char *const[]){__VA_ARGS__, NULL})
/* A field is FIELD(name, type, meaning), with further members by their names. */
#define FIELD(field, kind, ...)                                                                    \
    {                                                                                              \
        .name = (field), .type = METHOD_##kind, .meaning = __VA_ARGS__                             \
    }
#define LIMIT FIELD("limit", TIME, "Stops after this long at the latest. The default is 1h.")
#define VALUE_FIELDS                                                                               \
    FIELD("value", ANY, "An integer, a word or a truth value; null while it is unknown."),         \
        FIELD("unit", TEXT, "Of an integer: ns, bytes, bps, per_hour, hz, ppb, or empty."),        \
        FIELD("text", TEXT, "The value for people.")

static const struct method_field none[] = {{0}};

const struct method_field methods_record_fields[] = {
    FIELD("time_ns", INTEGER, "When it was written.", .required = true),
    FIELD("id", INTEGER, "Its number in the run.", .required = true),
    FIELD("cause", INTEGER, "The id of its cause, or 0.", .required = true),
    FIELD("kind", TEXT, "Its kind, as in migration.ended.", .required = true),
    FIELD("origin", ANY, "The part that wrote it, or null.", .required = true),
    FIELD("values", ANY, "The fields of that kind, by name.", .required = true),
    FIELD("text", TEXT, "Its text.", .required = true),
    {0},
};

const struct method methods[] = {
    {"run", "Lets simulated time pass.",
     FIELDS(FIELD("for", TIME, "Runs for this long."), FIELD("to", TIME, "Runs to this time."),
            FIELD("until", TEXT, "Runs until this condition is true."), LIMIT),
     FIELDS(FIELD("stopped", TEXT, "Why it stopped. A session ends after a year.", .required = true,
                  .words = WORDS("time", "condition", "limit", "pause", "end"))),
     call_run},
    {"step", "Runs until more records have been written, and to the end of that instant.",
     FIELDS(FIELD("records", INTEGER, "How many. The default is 1."), LIMIT),
     FIELDS(FIELD("stopped", TEXT, "Why it stopped.", .required = true,
                  .words = WORDS("records", "limit", "pause", "end")),
            FIELD("records", OBJECTS, "The records.", .required = true,
                  .members = methods_record_fields)),
     call_step},
    {"settle", "Runs until all orders and their consequences have ended.",
     FIELDS(FIELD("whole", FLAG, "First runs to the fixed end that the file has."), LIMIT),
     FIELDS(FIELD("stopped", TEXT, "Why it stopped.", .required = true,
                  .words = WORDS("settled", "limit", "pause", "end")),
            FIELD("open", TEXT, "What had not ended by then; or empty.", .required = true)),
     call_settle},
    {"pause", "Stops the run, step or replay that is under way when this request arrives.", none,
     none, call_pause},
    {"get", "Gives the present value of an expression of the scenario language.",
     FIELDS(FIELD("expression", TEXT, "A value or a condition, as in web.node."),
            FIELD("expressions", TEXTS, "Several of them.")),
     FIELDS(VALUE_FIELDS, FIELD("values", OBJECTS, "One for each of the expressions.",
                                .members = FIELDS(VALUE_FIELDS))),
     call_get},
    {"list", "Lists parts with their settings and present properties.",
     FIELDS(FIELD("kind", KIND, "Which parts.", .required = true),
            FIELD("name", TEXT, "Only the one of this name, or those that match * and ?."),
            FIELD("settings", FLAG, "False leaves the settings out.")),
     FIELDS(
         FIELD("parts", OBJECTS, "The parts.", .required = true,
               .members = FIELDS(
                   FIELD("name", TEXT, "Its name in expressions and orders.", .required = true),
                   FIELD("label", TEXT, "Its label, or else its name.", .required = true),
                   FIELD("settings", ANY, "The keys of the scenario, with defaults and decisions."),
                   FIELD("details", ANY,
                         "Addresses, uptime, disks, snapshots, a link's state, an item's failure.",
                         .required = true),
                   FIELD("properties", ANY, "Its properties; null while unknown.",
                         .required = true))),
         FIELD("start_time_ns", INTEGER,
               "The time of day at which the run started, if the scenario gives one."),
         FIELD("hosts_start_time_ns", INTEGER,
               "The same time, which is midnight if the scenario gives none."),
         FIELD("start_day", INTEGER,
               "With `window-date`: the day of the run's start, in days since 1970.")),
     call_list},
    {"do", "Gives an order. It takes effect 1 ns after now, and that nanosecond passes.",
     FIELDS(FIELD("item", ITEM, "An item of the timeline. With `at` or `when` it waits for that.",
                  .required = true),
            FIELD("rewrite", FLAG, "Accepts an order that changes what has happened.")),
     FIELDS(FIELD("name", TEXT, "Its name in expressions.", .required = true),
            FIELD("way", TEXT, "How the run came to have it.", .required = true, .words = ways)),
     call_do},
    {"set", "Changes settings of a node, a cluster or a VM, by the order `configure` if it can.",
     FIELDS(
         FIELD("part", TEXT, "Its name.", .required = true),
         FIELD("values", SETTINGS, "The new values by the paths of their keys; null removes one.",
               .required = true),
         FIELD("title", TEXT, "What the report calls the order."),
         FIELD("rewrite", FLAG, "Lets other settings hold from time 0, if the past stays alike.")),
     FIELDS(FIELD("name", TEXT, "The name of the order, if there is one."),
            FIELD("way", TEXT, "How the run came to have them.", .required = true, .words = ways)),
     call_set},
    {"subscribe", "Sends this client a notification `record` for each record of these kinds.",
     FIELDS(FIELD("kinds", TEXTS, "Kinds, with * and ?. They replace those of an earlier call.",
                  .required = true)),
     FIELDS(FIELD("kinds", TEXTS, "The kinds that match.", .required = true)), call_subscribe},
    {"save", "Writes a scenario that repeats the session up to now.",
     FIELDS(FIELD("path", TEXT, "The file, seen from the session's working directory.",
                  .required = true),
            FIELD("replace", FLAG, "Also replaces a file that Orrery did not save.")),
     FIELDS(
         FIELD("hash", ANY,
               "Its run hash; null with --real, or if the host could start no process to find it.",
               .required = true)),
     call_save},
    {"finish", "Ends the run, judges it, writes the outputs and ends the process.",
     FIELDS(
         FIELD("script", TEXT, "The name of the script that has driven the session."),
         FIELD("status", INTEGER, "Its exit status. Any but 0 makes a run fail that would pass."),
         FIELD("error", TEXT, "The error that has ended it."),
         FIELD("needs", TEXTS, "What it needed in vain. That makes such a run unknown."),
         FIELD("errors", TEXTS,
               "The errors after which it went on, each after its place. They change no verdict."),
         FIELD("notes", TEXTS,
               "Sentences for the report, such as that a parameter had no effect.")),
     FIELDS(FIELD("status", INTEGER, "The exit status, as of orrery run.", .required = true),
            FIELD("hash", TEXT, "The run hash; empty with --real.", .required = true),
            FIELD("report", TEXT, "The report.", .required = true)),
     call_finish},
    {0},
};

const struct method *methods_find(const char *name, struct report_text *why)
{
    struct nearest_word nearest;
    nearest_word_init(&nearest, name);
    for (const struct method *method = methods; method->name != NULL; method++) {
        if (strcmp(method->name, name) == 0) {
            return method;
        }
        nearest_word_offer(&nearest, method->name);
    }
    add_unknown(why, "method", &nearest);
    return NULL;
}

const struct method_field *methods_find_param(const struct method *method, const char *name)
{
    const struct method_field *field = method->params;
    while (field->name != NULL && strcmp(field->name, name) != 0) {
        field++;
    }
    return field->name != NULL ? field : NULL;
}

/* ---- checking parameters ---------------------------------------------------------------------- */

static bool is_texts(const json_t *value)
{
    bool is = json_is_array(value);
    for (size_t i = 0; i < json_array_size(value); i++) {
        is = is && json_is_string(json_array_get(value, i));
    }
    return is;
}

/* Returns a message if the value does not fit the type, and otherwise NULL. */
static const char *flaw_of(enum method_type type, const json_t *value,
                           char error[QUANTITY_ERROR_BYTES])
{
    int64_t time = 0;
    switch (type) {
    case METHOD_TEXTS:
        return is_texts(value) ? NULL : "must be an array of strings";
    case METHOD_INTEGER:
        return json_is_integer(value) ? NULL : "must be an integer";
    case METHOD_FLAG:
        return json_is_boolean(value) ? NULL : "must be true or false";
    case METHOD_ITEM:
        return json_is_object(value) ? NULL : "must be an object, as in {\"drain\": \"node1\"}";
    case METHOD_SETTINGS:
        return json_is_object(value) ? NULL : "must be an object, as in {\"vcpus\": 2}";
    case METHOD_TIME:
        if (!json_is_string(value)) {
            return "must be a string with a unit, as in \"90s\"";
        }
        if (!quantity_parse(QUANTITY_TIME, json_string_value(value), &time, error)) {
            return error;
        }
        return time >= 0 ? NULL : "must not be negative";
    default:
        return json_is_string(value) ? NULL : "must be a string";
    }
}

/* Returns whether the parameters are named, known to the method, complete and of the right types.
 * Appends the first error to `why` if not. */
static bool params_fit(const struct method *method, json_t *params, struct report_text *why)
{
    if (json_array_size(params) > 0) {
        report_add(why, "parameters go by name, in an object");
        return false;
    }
    for (void *at = json_object_iter(params); at != NULL; at = json_object_iter_next(params, at)) {
        if (methods_find_param(method, json_object_iter_key(at)) == NULL) {
            struct nearest_word nearest;
            nearest_word_init(&nearest, json_object_iter_key(at));
            for (const struct method_field *field = method->params; field->name != NULL; field++) {
                nearest_word_offer(&nearest, field->name);
            }
            add_unknown(why, "parameter", &nearest);
            return false;
        }
    }
    for (const struct method_field *field = method->params; field->name != NULL; field++) {
        char error[QUANTITY_ERROR_BYTES];
        const json_t *value = json_object_get(params, field->name);
        const char *missing = field->required ? "is missing" : NULL;
        const char *flaw = value != NULL ? flaw_of(field->type, value, error) : missing;
        if (flaw != NULL) {
            report_add(why, "'%s' %s", field->name, flaw);
            return false;
        }
    }
    return true;
}

enum rpc_error methods_call(const char *name, struct method_call *call)
{
    const struct method *method = methods_find(name, &call->why);
    if (method == NULL) {
        return RPC_METHOD_NOT_FOUND;
    }
    if (!params_fit(method, call->params, &call->why)) {
        return RPC_INVALID_PARAMS;
    }
    if (call->server->is_finished) {
        report_add(&call->why, "the session is finished");
        return RPC_REFUSED;
    }
    return method->call(call);
}
