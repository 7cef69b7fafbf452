/* report/account_causes.c - finds the sentence that explains a failed expectation.
 *
 * It is the worst sentence that is about a part which the expectation reads, and about the same
 * matter as the property that it reads. If there is none, the report names no cause. */
#include "report/account.h"

#include "language/expression/expectation_reads.h"
#include "language/part_labels.h"
#include "language/property_table.h"
#include "language/scenario_timeline.h"

#include <fnmatch.h>
#include <string.h>

#define OF_DOWNTIME                                                                                \
    "@(away*|state|group|restarts|failovers|*downtime|longest-pause|paused-for|node|owner|io."     \
    "pauses)"

/* The sentences that can explain a property of a part other than an action. */
static const struct matter {
    const char *properties; /* An extended glob. */
    enum account_heading heading;
    const char *words; /* What the sentence has to contain. */
} matters[] = {
    {OF_DOWNTIME, HEADING_DOWNTIME, ""},
    {OF_DOWNTIME, HEADING_LOST_DATA, "was down"},
    {OF_DOWNTIME, HEADING_ORDERS, "down"},
    {"@(node|owner|moves|state)", HEADING_ORDERS, "move"},
    {"@(node|owner|moves)", HEADING_OTHER, "moved"},
    {"state", HEADING_ORDERS, "runs nowhere"},
    {"@(ledger.*|replica.lost*)", HEADING_LOST_DATA, ""},
    {"replica.!(lost*)", HEADING_LOST_PROTECTION, "replica"},
    {"@(health|copies*|degraded*|offline*)", HEADING_LOST_PROTECTION, ""},
    {"@(health|offline*)", HEADING_DOWNTIME, "offline"},
    {"io.@(longest-stall|latency.*)", HEADING_WAITS, " for "},
    {"io.failed", HEADING_WAITS, "failed"},
    {"memory.*", HEADING_OTHER, "of memory"},
    {"*quorum*", HEADING_OTHER, "no quorum"},
};

struct search {
    struct account *account;
    const char *actual;
    bool only_named; /* Only the parts that `actual` names count. */
    bool has_named;
    struct sentence *best;
};

static bool is_of_matter(const struct sentence *sentence, const char *property)
{
    for (const struct matter *m = matters; m < matters + (sizeof matters / sizeof *matters); m++) {
        if (m->heading == account_heading_of(sentence) &&
            strstr(sentence->text, m->words) != NULL &&
            fnmatch(m->properties, property, FNM_EXTMATCH) == 0) {
            return true;
        }
    }
    return false;
}

/* Keeps the worst sentence that can explain this property. A fault explains nothing about
 * itself: an expectation reads it only to say when it applies. */
static void take_read(void *context, struct scenario_part part, const struct property_row *property)
{
    struct search *search = context;
    const struct scenario *scenario = search->account->result->scenario;
    const struct sentences *all = &search->account->sentences;
    const bool is_action = part.kind == SCENARIO_ACTION;
    const char *name = is_action ? scenario->timeline[part.index].name : part_shown(scenario, part);
    const bool is_named = text_has_name(search->actual, scenario_part_name(scenario, part));
    search->has_named |= is_named;
    if ((search->only_named && !is_named) ||
        (is_action && scenario->timeline[part.index].kind == SCENARIO_FAULT)) {
        return;
    }
    const struct sentence *end = search->best != NULL ? search->best : all->items + all->count;
    for (struct sentence *each = all->items; each < end; each++) {
        if (each->traits.harm >= HARM_NONE && account_heading_of(each) != HEADING_ALARM &&
            sentence_is_about(each, name) && (is_action || is_of_matter(each, property->name))) {
            search->best = each;
            return;
        }
    }
}

static void search_reads(struct search *search, const struct scenario_expect *expect)
{
    expression_each_read(expect->holds, take_read, search);
    for (uint32_t i = 0; i < expect->step_count; i++) {
        expression_each_read(expect->steps[i].holds, take_read, search);
    }
}

void account_mark_cause(struct account *account, uint32_t index,
                        const struct judge_expectation *expectation)
{
    const struct scenario_expect *expect = &account->result->scenario->expect[index];
    struct search search = {.account = account, .actual = expectation->actual, .only_named = true};
    search_reads(&search, expect);
    if (!search.has_named) {
        search.only_named = false;
        search_reads(&search, expect);
    }
    if (search.best != NULL && !search.best->is_cause) {
        search.best->is_cause = true;
        search.best->expectation = index;
    }
}
