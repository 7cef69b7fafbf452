/* checks/verdict/caveat.c - adds, weighs and words the caveats of a list of results. */
#include "checks/verdict/caveat.h"

#include "language/scenario.h"

#include <fnmatch.h>
#include <string.h>

void caveat_add(struct verdict_list *list, enum caveat_kind kind, const char *subject,
                const char *clause)
{
    struct report_text name = {0};
    report_add(&name, "%s%s%s", caveat_rows[kind].word, subject[0] != '\0' ? "/" : "", subject);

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

static bool is_accepted(const struct scenario *scenario, const char *name)
{
    for (uint32_t i = 0; scenario != NULL && i < scenario->accept_count; i++) {
        if (fnmatch(scenario->accept[i], name, FNM_LEADING_DIR) == 0) {
            return true;
        }
    }
    return false;
}

void caveats_weigh(struct verdict_list *list, const struct scenario *scenario, bool is_strict)
{
    for (uint32_t i = 0; i < list->count; i++) {
        struct verdict_result *each = &list->items[i];
        if (each->kind == VERDICT_CAVEAT) {
            each->state = is_accepted(scenario, each->name) ? VERDICT_KNOWN : each->state;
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

uint32_t caveats_describe(struct report_text *text, const struct verdict_list *list, uint32_t most)
{
    /* The last round takes the kinds of later releases, which a stored list may have. */
    uint32_t count = 0;
    for (enum caveat_kind kind = 0; kind <= CAVEAT_KINDS; kind++) {
        for (uint32_t i = 0; i < list->count; i++) {
            const struct verdict_result *each = &list->items[i];
            if (caveat_is_open(each) && caveat_kind_of(each->name) == kind && count++ < most) {
                report_add(text, "%s%s", count > 1 ? "; " : "", each->reason);
            }
        }
    }

    if (count > most) {
        report_add(text, " (and %u more %s)", count - most,
                   count - most == 1 ? "caveat" : "caveats");
    }
    return count;
}
