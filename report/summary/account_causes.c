/* report/summary/account_causes.c - finds the sentence of a report that explains a failed expectation.
 *
 * If `db.away < 30s` fails, for example, the cause is the sentence about db's outage. Among the
 * sentences that explain a property of the expectation, the one with the worst harm is chosen. If there
 * is none, the report names no cause. */
#include "report/summary/account.h"

#include "language/expression/expectation_reads.h"
#include "language/part_labels.h"
#include "language/property_table.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/scenario_timeline.h"

struct search {
    const struct account *account;
    struct scenario_part only; /* The one part that counts, unless its kind is SCENARIO_NO_PART. */
    struct sentence *best;
    struct gist gist;
};

static const char *name_of(const struct scenario *scenario, struct scenario_part part)
{
    return part.kind == SCENARIO_ACTION ? scenario->timeline[part.index].name
                                        : part_shown(scenario, part);
}

/* Keeps the worst sentence that can explain this property. A fault explains nothing about
 * itself: an expectation reads it only to say when it applies. */
static void take_read(void *context, struct scenario_part part, const struct property_row *property)
{
    struct search *search = context;
    const struct scenario *scenario = search->account->result->scenario;
    const struct sentences *all = &search->account->sentences;
    if ((search->only.kind != SCENARIO_NO_PART && !scenario_same_part(search->only, part)) ||
        (part.kind == SCENARIO_ACTION && scenario->timeline[part.index].kind == SCENARIO_FAULT)) {
        return;
    }
    const struct sentence *end = search->best != NULL ? search->best : all->items + all->count;
    for (struct sentence *each = all->items; each < end; each++) {
        struct gist gist;
        if (each->traits.harm >= HARM_NONE && account_heading_of(each) != HEADING_ALARM &&
            sentence_explains(each, name_of(scenario, part), property->name, &gist)) {
            search->best = each;
            search->gist = gist;
            return;
        }
    }
}

void account_mark_cause(struct account *account, uint32_t index,
                        const struct judge_expectation *expectation)
{
    struct search search = {.account = account, .only = expectation->named};
    expectation_each_read(&account->result->scenario->expect[index], take_read, &search);
    if (search.best != NULL && !search.best->is_cause) {
        search.best->is_cause = true;
        search.best->expectation = index;
        search.best->cause_gist = search.gist;
    }
}
