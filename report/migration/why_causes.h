/* report/migration/why_causes.h - the table of what can hold a migration back. */
#ifndef ORRERY_REPORT_WHY_CAUSES_H
#define ORRERY_REPORT_WHY_CAUSES_H

#include "checks/judge/judge_item.h"
#include "cluster/migration/migration_policy.h"
#include "report/migration/contention.h"
#include "report/migration/why_streams.h"

#include <string.h>

/* The start of the result text of a migration that the target refused. The reason follows. */
#define REFUSED "refused by the target"

/* The facts about a migration on which its explanation is based. */
struct why_facts {
    const struct run_result *result;
    uint32_t item;
    const struct judge_migration *m;
    const struct scenario_migrate *migrate;
    uint32_t rounds; /* The number of rounds before the pause. */
    const struct judge_round *last;
    uint64_t sharing_percent; /* 100 for each migration that shared the link, including this one. */
    uint64_t busy_percent;
    uint32_t busy_node;
    struct contention contention;
    uint32_t timeouts;
    sim_time end;
    uint64_t goodput_bps, capacity_bps; /* as in struct report_why */
    struct why_streams streams;
};

static inline bool is_rule(const struct judge_migration *m, enum migration_decision decision)
{
    return strcmp(m->rule, migration_decision_text(decision)) == 0;
}

/* Returns whether the migration failed because the rule of its policy gave pre-copy up. */
static inline bool why_gave_up(const struct why_facts *facts)
{
    return judge_result(facts->result->judge, facts->item).cause == CAUSE_NO_CONVERGENCE;
}

/* Returns whether more speed could have changed the result. It could not if the migration failed
 * for another reason than that pre-copy gave up. */
static inline bool why_speed_matters(const struct why_facts *facts)
{
    const struct judge_migration *m = facts->m;
    return !m->ended || m->completed || why_gave_up(facts);
}

/* Appends the first words of a sentence, which are no name. They lose their capital letter at the
 * start of the text, which follows "Why: ". */
void why_begin(struct report_text *text, const char *words);

/* Returns the limit of the first cause in the table that applies. */
enum report_limit why_limit(const struct why_facts *facts);
/* Appends a sentence for each cause that applies, up to the first cause that explains the rate
 * of the pages. */
void why_add_causes(const struct why_facts *facts, struct report_text *text);

#endif
