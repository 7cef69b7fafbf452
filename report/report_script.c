#include "report/report_script.h"

#include "base/json_output.h"
#include "checks/verdict/caveat.h"
#include "report/sections.h"

#include <string.h>

/* The report has room for so many errors. JSON and JUnit have all. */
#define ERRORS_TOLD 10U

static struct report_script_texts read_texts(struct arena *arena, const json_t *list)
{
    struct report_script_texts texts = {.count = (uint32_t)json_array_size(list)};
    texts.items = (const char **)arena_alloc(arena, (texts.count + 1) * sizeof *texts.items);
    for (uint32_t i = 0; i < texts.count; i++) {
        texts.items[i] = json_string_value(json_array_get(list, i));
    }
    return texts;
}

struct report_script report_script_read(struct arena *arena, const char *name, const json_t *object)
{
    const struct report_script_texts needs = read_texts(arena, json_object_get(object, "needs"));
    const char *error = json_string_value(json_object_get(object, "error"));
    return (struct report_script){
        .name = name,
        .status = (int)json_integer_value(json_object_get(object, "status")),
        .error = error != NULL ? error : "",
        .needs = needs.items,
        .need_count = needs.count,
        .errors = read_texts(arena, json_object_get(object, "errors")),
        .notes = read_texts(arena, json_object_get(object, "notes")),
    };
}

void report_script_add(struct run_result *result, const struct report_script *script)
{
    const struct verdict_list of_run = result->results;
    struct verdict_list *all = &result->results;
    struct report_text failure = {0};
    *all = (struct verdict_list){0};
    for (uint32_t i = 0; i < of_run.count; i++) {
        verdict_add(all, of_run.items[i], of_run.items[i].name, of_run.items[i].reason);
    }
    for (uint32_t i = 0; i < script->need_count; i++) {
        verdict_add(all,
                    (struct verdict_result){
                        .kind = VERDICT_SCRIPT, .state = VERDICT_NOT_JUDGED, .is_required = true},
                    script->name, script->needs[i]);
    }
    if (script->status != 0) {
        report_add(&failure, "it ended with exit status %d%s%s", script->status,
                   script->error[0] != '\0' ? ": " : "", script->error);
    }
    verdict_add(all,
                (struct verdict_result){
                    .kind = VERDICT_SCRIPT,
                    .state = script->status != 0 ? VERDICT_FAILED : VERDICT_HELD,
                    .is_required = verdict_of(all) != RUN_UNKNOWN || caveats_decide(all),
                    .seen = 1},
                script->name, failure.bytes);
    result->script = script;
    run_result_conclude(result);
}

bool report_script_has_failed(const struct run_result *result)
{
    return result->verdict == RUN_FAIL && verdict_decider(&result->results)->kind == VERDICT_SCRIPT;
}

void report_script_failure(struct report_text *text, const struct report_script *script)
{
    report_add(text, "%s ended with exit status %d%s%s", script->name, script->status,
               script->error[0] != '\0' ? ": " : "", script->error);
}

void report_script_tell_remarks(const struct report_script *script, uint32_t errors_max,
                                void (*line)(void *context, const char *text), void *context)
{
    for (uint32_t i = 0; i < script->errors.count && i <= errors_max; i++) {
        struct report_text text = {0};
        if (i < errors_max) {
            report_add(&text, "the script went on after an error at %s", script->errors.items[i]);
        } else {
            report_add(&text, "the JSON has the script's other errors (%u)",
                       script->errors.count - i);
        }
        line(context, text.bytes);
    }
    for (uint32_t i = 0; i < script->notes.count; i++) {
        line(context, script->notes.items[i]);
    }
}

uint32_t report_script_sentence_count(const struct report_script *script)
{
    return script != NULL ? script->need_count + 1 + script->errors.count + script->notes.count : 0;
}

void report_script_tell(const struct run_result *result, bool leading,
                        void (*line)(void *context, const char *text), void *context)
{
    const struct report_script *script = result->script;
    if (script == NULL) {
        return;
    }
    bool decides = result->verdict == RUN_UNKNOWN || report_script_has_failed(result);
    for (uint32_t i = 0; leading == decides && i < script->need_count; i++) {
        line(context, script->needs[i]);
    }
    if (leading == decides && script->status != 0) {
        struct report_text text = {0};
        report_script_failure(&text, script);
        line(context, text.bytes);
    }
    if (!leading) {
        report_script_tell_remarks(script, ERRORS_TOLD, line, context);
    }
}

static json_t *texts_json(const char *const *texts, uint32_t count)
{
    json_t *list = json_array();
    for (uint32_t i = 0; i < count; i++) {
        json_array_append_new(list, json_output_text(texts[i]));
    }
    return list;
}

static void add_json(json_t *document, const struct run_result *result)
{
    const struct report_script *script = result->script;
    if (script == NULL) {
        return;
    }
    json_object_set_new(document, "script",
                        json_pack("{sosisosososo}", "name", json_output_text(script->name),
                                  "status", script->status, "error",
                                  json_output_text(script->error), "needs",
                                  texts_json(script->needs, script->need_count), "errors",
                                  texts_json(script->errors.items, script->errors.count), "notes",
                                  texts_json(script->notes.items, script->notes.count)));
}

static const struct report_field script_fields[] = {
    {"name", FIELD_TEXT, "the file, as it was given", NULL, false},
    {"status", FIELD_INTEGER, "its own exit status, or 1 if its last command failed", NULL, false},
    {"error", FIELD_TEXT, "the error that ended it, or that of its last command; else empty", NULL,
     false},
    {"needs", FIELD_TEXTS, "what it needed and the simulation lacks", NULL, false},
    {"errors", FIELD_TEXTS, "the errors that it printed, and after which it went on", NULL, true},
    {"notes", FIELD_TEXTS, "its parameters that had no effect, and other differences from Windows",
     NULL, true},
    {0},
};

static const struct report_field fields[] = {
    {"script", FIELD_OBJECT, "the script that drove the run", script_fields, true},
    {0},
};

const struct report_section report_section_script = {
    .title = "Script",
    .json = add_json,
    .fields = fields,
};
