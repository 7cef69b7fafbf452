/* search/fuzz/trials/uncached.h - confirms a shrunk finding without the state cache.
 *
 * The cache must change no result (M1 of vm/pc/memo.h). If it has, the finding says nothing about the
 * user's software, and becomes a defect of Orrery. */
#ifndef ORRERY_SEARCH_UNCACHED_H
#define ORRERY_SEARCH_UNCACHED_H

#include "search/fuzz/trials/trial.h"

/* Runs the sketch once from time 0 without the state cache, if its runs can use that. `verdict` is
 * its verdict from shrinking, and `recorded` that of the run that was recorded. If the new run differs
 * from either, turns `verdict` into the defect and returns true. If it cannot tell, it says so with the
 * name `file`. The runner must have no booted run. The call blocks. */
bool uncached_finds_defect(struct trial_runner *runner, struct sketch *sketch, const char *file,
                           const struct trial_verdict *recorded, struct trial_verdict *verdict);

#endif
