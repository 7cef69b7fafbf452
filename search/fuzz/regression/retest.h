/* search/fuzz/regression/retest.h - tests a saved finding on the software as it is now.
 *
 *  R1. If the plan fails, that one run is the result.
 *  R2. Otherwise neighbours run until one fails, or until enough have passed (decision.h). One that
 *      fails runs again from time 0, and is the result.
 *  R3. If the plan has no verdict, the finding has no rate, or the neighbours are used up, the result
 *      is UNKNOWN.
 *  R4. After a recorded fix, RETEST_FEW passes are enough, and none for the recorded run. That does not
 *      hold if the user gives a number of neighbours or records the fix again.
 *  R5. A finding that does not state its failure is an ordinary run, unless it is to be rated. */
#ifndef ORRERY_SEARCH_RETEST_H
#define ORRERY_SEARCH_RETEST_H

#include "search/campaign/test_finding.h"

#define RETEST_FEW 4U

/* Works like run_summary_make, in a job that ends afterwards. The call blocks. */
int retest_finding(const struct test_finding_options *options,
                   const struct run_summary_options *plan, FILE *out);

#endif
