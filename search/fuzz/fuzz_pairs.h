/* search/fuzz/fuzz_pairs.h - counts how many plans have tried each pair of an event and a fault, such
 * as a power cut during the recovery from a kill (server_pairs.h). */
#ifndef ORRERY_SEARCH_FUZZ_PAIRS_H
#define ORRERY_SEARCH_FUZZ_PAIRS_H

#include "search/fuzz/trials/trial.h"

/* Counts each pair of the draft whose fault has started in the trial. Also enters all `known` pairs
 * into the coverage, so that untried pairs appear with no plans. `known` may be NULL. */
void fuzz_pairs_record(struct coverage *coverage, const struct server_pairs *known,
                       const struct draft *draft, const struct trial *trial);

#endif
