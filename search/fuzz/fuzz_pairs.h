/* search/fuzz/fuzz_pairs.h - counts the pairs of an event and a fault that a search has covered. */
#ifndef ORRERY_SEARCH_FUZZ_PAIRS_H
#define ORRERY_SEARCH_FUZZ_PAIRS_H

#include "search/fuzz/trials/trial.h"

/* Adds all known pairs to the coverage, and counts the draft's own if their faults have started.
 * `known` may be NULL. */
void fuzz_pairs_record(struct coverage *coverage, const struct server_pairs *known,
                       const struct draft *draft, const struct trial *trial);

#endif
