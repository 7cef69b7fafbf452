/* search/fuzz/fuzz_walk.h - counts which single faults of the walk (server_walk.h) a search has tried. */
#ifndef ORRERY_SEARCH_FUZZ_WALK_H
#define ORRERY_SEARCH_FUZZ_WALK_H

#include "search/fuzz/plans/server_walk.h"
#include "search/fuzz/trials/trial.h"

/* Counts the draft's single fault, if the trial had it. Also enters all plans of `walk` into the
 * coverage, so that untried faults appear with no plans. `walk` may be NULL. */
void fuzz_walk_record(struct coverage *coverage, const struct server_walk *walk,
                      const struct draft *draft, const struct trial *trial);

#endif
