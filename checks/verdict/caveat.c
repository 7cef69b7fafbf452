/* checks/verdict/caveat.c - adds, weighs and words the caveats of a list of results. */
#include "checks/verdict/caveat.h"

#include "language/accepted_caveats.h"

#include <string.h>

static struct report_text name_of(enum caveat_kind kind, const char *subject)
{
    struct report_text name = {0};
    report_add(&name, "%s%s%s", caveat_rows[kind].word, subject[0] != '\0' ? "/" : "", subject);
    return name;
}

void caveat_add(struct verdict_list *list, enum caveat_kind kind, const char *subject,
                const char *clause)
{
    const struct report_text name = name_of(kind, subject);
    for (uint32_t i = 0; i < list->count; i++) {
        struct verdict_result *each = &list->items[i];
        if (each->kind == VERDICT_CAVEAT && strcmp(each->name, name.bytes) == 0) {
            each->seen++;
            return;
        }
    }

    const struct verdict_result caveat = {
        .kind = VERDICT_CAVEAT, .state = VERDICT_NOT_JUDGED, .seen = 1};
    verdict_add(list, caveat, name.bytes, clause);
}

bool caveat_is_accepted(const struct scenario *scenario, enum caveat_kind kind, const char *subject)
{
    return scenario->accept_count > 0 &&
           accepted_caveats_have(scenario, name_of(kind, subject).bytes);
}

void caveats_weigh(struct verdict_list *list, const struct scenario *scenario, bool is_strict)
{
    for (uint32_t i = 0; i < list->count; i++) {
        struct verdict_result *each = &list->items[i];
        if (each->kind == VERDICT_CAVEAT) {
            if (scenario != NULL && accepted_caveats_have(scenario, each->name)) {
                each->state = VERDICT_KNOWN;
            }
            each->is_required |= is_strict || (scenario != NULL && scenario->is_strict);
        }
    }
}

bool caveat_is_open(const struct verdict_result *result)
{
    return result->kind == VERDICT_CAVEAT && result->state == VERDICT_NOT_JUDGED;
}

const char *caveat_subject(const struct verdict_result *caveat)
{
    const char *slash = strchr(caveat->name, '/');
    return slash != NULL ? slash + 1 : "";
}

bool caveats_concern(const struct verdict_list *list, const char *part)
{
    for (uint32_t i = 0; i < list->count; i++) {
        const struct verdict_result *each = &list->items[i];
        if (each->kind != VERDICT_CAVEAT) {
            continue;
        }
        const enum caveat_kind kind = caveat_kind_of(each->name);
        if (kind == CAVEAT_LEFT_OUT || kind == CAVEAT_CUT_SHORT || kind == CAVEAT_UNSTARTED_FAULT ||
            kind == CAVEAT_EARLY_END || kind == CAVEAT_UNSTARTED_ORDER ||
            kind == CAVEAT_IDLE_FAULT || strcmp(caveat_subject(each), part) == 0) {
            return true;
        }
    }
    return false;
}

bool caveats_decide(const struct verdict_list *list)
{
    const struct verdict_result *decider = verdict_decider(list);
    return decider != NULL && decider->kind == VERDICT_CAVEAT;
}

const struct verdict_result *caveats_next(const struct verdict_list *list,
                                          const struct verdict_result *previous)
{
    /* The last round takes the kinds of later releases, which a stored list may have. */
    enum caveat_kind kind = previous != NULL ? caveat_kind_of(previous->name) : 0;
    uint32_t from = previous != NULL ? (uint32_t)(previous - list->items) + 1 : 0;
    for (; kind <= CAVEAT_KINDS; kind++, from = 0) {
        for (uint32_t i = from; i < list->count; i++) {
            const struct verdict_result *each = &list->items[i];
            if (caveat_is_open(each) && caveat_kind_of(each->name) == kind) {
                return each;
            }
        }
    }
    return NULL;
}

uint32_t caveats_describe(struct report_text *text, const struct verdict_list *list, uint32_t most)
{
    uint32_t count = 0;
    for (const struct verdict_result *each = caveats_next(list, NULL); each != NULL;
         each = caveats_next(list, each)) {
        if (count++ < most) {
            report_add(text, "%s%s", count > 1 ? "; " : "", each->reason);
        }
    }

    if (count > most) {
        report_add(text, " (and %u more %s)", count - most,
                   count - most == 1 ? "caveat" : "caveats");
    }
    return count;
}
