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

void caveat_enforce(struct verdict_result *caveat, enum caveat_class class)
{
    caveat->is_required |= class != CAVEAT_REMARK;
    if (class == CAVEAT_HARM && caveat->state != VERDICT_KNOWN) {
        caveat->state = VERDICT_FAILED;
    }
}

enum caveat_class caveat_class_of(const struct verdict_result *caveat)
{
    const enum caveat_kind kind = caveat_kind_of(caveat->name);
    if (caveat->state == VERDICT_FAILED) {
        return CAVEAT_HARM;
    }
    if (kind == CAVEAT_KINDS || !caveat->is_required) {
        return CAVEAT_REMARK;
    }

    /* A harm that is open and has not failed is required only because of `strict`. */
    const enum caveat_class class = caveat_rows[kind].class;
    return class == CAVEAT_HARM && caveat->state != VERDICT_KNOWN ? CAVEAT_REMARK : class;
}

const char *caveat_failure_word(enum verdict_kind kind)
{
    return kind == VERDICT_CAVEAT ? caveat_class_words[CAVEAT_HARM] : verdict_kind_words[kind];
}

bool caveat_is_open(const struct verdict_result *result)
{
    return result->kind == VERDICT_CAVEAT && result->state != VERDICT_KNOWN;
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

bool caveats_object(const struct verdict_list *list)
{
    return caveats_decide(list) && caveat_class_of(verdict_decider(list)) != CAVEAT_REMARK;
}

/* Returns a number that is lower for a graver caveat. The kinds of later releases, which a stored
 * list may have, come last. */
static uint32_t rank_of(const struct verdict_result *caveat)
{
    return (caveat_class_of(caveat) * (CAVEAT_KINDS + 1U)) + caveat_kind_of(caveat->name);
}

const struct verdict_result *caveats_next(const struct verdict_list *list,
                                          const struct verdict_result *previous)
{
    const uint32_t least = previous != NULL ? rank_of(previous) : 0;
    const struct verdict_result *next = NULL;
    uint32_t next_rank = UINT32_MAX;
    for (uint32_t i = 0; i < list->count && next_rank != least; i++) {
        const struct verdict_result *each = &list->items[i];
        if (!caveat_is_open(each)) {
            continue;
        }

        const uint32_t rank = rank_of(each);
        const bool follows = previous == NULL || rank > least || (rank == least && each > previous);
        if (follows && rank < next_rank) {
            next = each;
            next_rank = rank;
        }
    }
    return next;
}

/* Returns whether `other` is told together with `first` (C6). */
static bool is_similar(const struct verdict_result *first, const struct verdict_result *other)
{
    const enum caveat_kind kind = caveat_kind_of(first->name);
    return other != NULL && rank_of(other) == rank_of(first) && kind != CAVEAT_KINDS &&
           caveat_rows[kind].class != CAVEAT_REMARK;
}

uint32_t caveats_describe(struct report_text *text, const struct verdict_list *list, uint32_t most)
{
    uint32_t count = 0;
    for (const struct verdict_result *each = caveats_next(list, NULL); each != NULL;) {
        const struct verdict_result *first = each;
        uint32_t similar = 0;
        for (each = caveats_next(list, each); is_similar(first, each);
             each = caveats_next(list, each)) {
            similar++;
        }

        if (count++ < most) {
            char figure[REPORT_FIGURE_BYTES];
            report_add(text, "%s%s", count > 1 ? "; " : "", first->reason);
            if (similar > 0) {
                report_add(text, ", with %s",
                           report_plural(similar, "similar case", "similar cases", figure));
            }
        }
    }

    if (count > most) {
        report_add(text, " (and %u more %s)", count - most,
                   count - most == 1 ? "caveat" : "caveats");
    }
    return count;
}
