/* search/fuzz/plans/server_repeats.h - leaves out plans that would probably repeat a finding.
 *
 * Each fault of a plan has a kind: the plan's start, fresh or settled, and what the fault does, such
 * as cutting the power. A targeted fault also has a narrower kind, with its kind of point. So
 * has a fault of several servers at once.
 *
 *  K1. A plan that passes counts for all its kinds. One that fails only with signatures that were seen
 *      before counts twice against the kinds that are most suspect so far. One with a new signature
 *      counts once if it has a single fault at no particular call, and otherwise for neither.
 *  K2. A kind keeps a share of its plans that falls with the square of its share of passes. A narrow
 *      kind begins with the share of its wider kind. A plan gets the lowest share of its kinds, but
 *      at least 1/16, because the same faults may also show another cause.
 *  K3. A plan that is left out keeps its number, so no other plan changes. Whether it is left out
 *      depends only on the seed and on the results that have been noted. */
#ifndef ORRERY_SEARCH_SERVER_REPEATS_H
#define ORRERY_SEARCH_SERVER_REPEATS_H

#include "search/fuzz/plans/plan.h"

/* The results so far. A zeroed struct has none. */
struct server_repeats {
    struct arena arena;
    struct repeat_tally *tallies;
    struct repeat_signature *signatures;
    bool has_repeats; /* Until this is set, no plan is left out. */
};

/* Notes the result of a plan (K1). `signatures` has a line for each of its failures. */
void server_repeats_note(struct server_repeats *repeats, const struct draft *draft,
                         const struct plan *plan, const char *signatures);
/* Returns whether to leave the plan out (K2). */
bool server_repeats_leave_out(const struct server_repeats *repeats, uint64_t seed,
                              const struct draft *draft, const struct plan *plan);
void server_repeats_close(struct server_repeats *repeats);

#endif
