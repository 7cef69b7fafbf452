/* report/caveats/report_caveats.c - words the caveats beside a verdict. */
#include "report/caveats/report_caveats.h"

#include "base/json_output.h"
#include "checks/verdict/caveat.h"

#include <string.h>

/* A longer list of names is replaced by the words of their kinds. */
#define NAMES_OFFERED 6U

bool report_caveats_lead(const struct verdict_list *list)
{
    return verdict_of(list) == RUN_PASS || caveats_decide(list);
}

struct report_text report_caveats_sentence(const struct verdict_list *list, uint32_t most)
{
    struct report_text clauses = {0};
    const uint32_t count = caveats_describe(&clauses, list, most);
    if (count == 0) {
        return clauses;
    }

    struct report_text text = {0};
    if (verdict_of(list) == RUN_PASS) {
        report_add(&text, "although ");
    } else if (caveats_decide(list) && !caveats_object(list)) {
        report_add(&text, "no check failed, but `strict` allows no caveat: ");
    } else {
        report_add(&text, "%s: ", count == 1 ? "caveat" : "caveats");
    }
    report_add(&text, "%s", clauses.bytes);
    return text;
}

void report_caveats_add_entry(struct report_text *text, const char *name)
{
    if (strpbrk(name, " ,:#?[]{}'\"$") == NULL) {
        report_add(text, "%s", name);
        return;
    }
    report_add(text, "'");
    for (const char *at = name; *at != '\0'; at++) {
        const bool is_doubled = *at == '\'' || *at == '$';
        report_add(text, "%c%.*s", *at, is_doubled, at);
    }
    report_add(text, "'");
}

struct report_text report_caveats_acceptance(const struct verdict_list *list)
{
    const bool by_kind = caveats_describe(&(struct report_text){0}, list, 0) > NAMES_OFFERED;
    const struct verdict_result *previous = NULL;
    struct report_text text = {0};

    report_add(&text, "accept: [");
    for (const struct verdict_result *each = caveats_next(list, NULL); each != NULL;
         previous = each, each = caveats_next(list, each)) {
        const char *comma = previous != NULL ? ", " : "";
        if (!by_kind) {
            report_add(&text, "%s", comma);
            report_caveats_add_entry(&text, each->name);
        } else if (previous == NULL ||
                   caveat_kind_of(previous->name) != caveat_kind_of(each->name)) {
            report_add(&text, "%s%.*s", comma, (int)strcspn(each->name, "/"), each->name);
        }
    }
    report_add(&text, "]");
    return text;
}

/* ---- JSON ---- */

static json_t *caveat_json(const struct verdict_result *caveat)
{
    return json_pack("{s:o, s:s%, s:s, s:o, s:o, s:b}", "name", json_output_text(caveat->name),
                     "kind", caveat->name, strcspn(caveat->name, "/"), "class",
                     caveat_class_words[caveat_class_of(caveat)], "subject",
                     json_output_text(caveat_subject(caveat)), "text",
                     json_output_text(caveat->reason), "accepted", !caveat_is_open(caveat));
}

void report_caveats_json(json_t *object, const struct verdict_list *list)
{
    json_t *array = json_array();
    for (const struct verdict_result *each = caveats_next(list, NULL); each != NULL;
         each = caveats_next(list, each)) {
        json_array_append_new(array, caveat_json(each));
    }
    for (uint32_t i = 0; i < list->count; i++) {
        if (list->items[i].kind == VERDICT_CAVEAT && !caveat_is_open(&list->items[i])) {
            json_array_append_new(array, caveat_json(&list->items[i]));
        }
    }
    json_object_set_new(object, "caveats", array);
}

const struct report_field report_caveat_fields[] = {
    {"name", FIELD_TEXT, "as `accept` takes it", NULL, false},
    {"kind", FIELD_TEXT, "its word in [the table](caveats.md)", NULL, false},
    {"class", FIELD_TEXT,
     "how it counts here unless it is accepted: `harm` gives FAIL, `gap` UNKNOWN, and `remark` "
     "changes no verdict without `strict`",
     NULL, true},
    {"subject", FIELD_TEXT, "what it concerns; empty for the whole or for several parts", NULL,
     false},
    {"text", FIELD_TEXT, "the same for people; its wording may change", NULL, false},
    {"accepted", FIELD_FLAG, "whether the scenario accepts it", NULL, false},
    {0},
};
