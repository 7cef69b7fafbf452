/* servers/flaky/shrink_pauses.h - finds out which pauses of threads a failure needs, and for how long.
 *
 *     random pauses ──► the list of all ──► those that are needed ──► each as short as it can be ──► places
 *
 *  K1. A list is kept only if its run has the failure, so the result always repeats.
 *  K2. The last pause that is needed is found by bisection. Of those before it, ever smaller parts are
 *      then left out, within a limit on the runs. Pauses that only add up to a delay are joined.
 *  K3. The length of a pause is found by bisection too, to two digits. A pause that is shorter by one
 *      in the second digit has been seen not to fail. A much shorter one may fail all the same.
 *  K4. A plan of circumstances.h has no pauses. The failure needs a circumstance only if it disappears when
 *      the same item sets the usual one, so that a mere change of the timing is not blamed on it. */
#ifndef ORRERY_TOOLS_SHRINK_PAUSES_H
#define ORRERY_TOOLS_SHRINK_PAUSES_H

#include "search/fuzz/fuzz.h"

/* Implements `shrink_pauses` of struct fuzz_options. */
bool shrink_pauses(struct trial_runner *runner, struct sketch *sketch,
                   const struct fuzz_finding *finding, struct shrink_result *result);

#endif
