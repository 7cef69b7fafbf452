/* search/fuzz/fuzz_verdict.h - lists the results of `orrery fuzz`, from which its exit status and all
 * its outputs follow. For example, a search without findings is still UNKNOWN if no plan with faults
 * could be judged. A *subject* is one scenario that the campaign searches.
 *
 * A subject has these results, in this order:
 *
 *     search                No signal has stopped it.
 *     run without faults    It was judged, and has at most known failures.
 *     plan series           Plans with faults were judged. Only this is evidence for a PASS.
 *     finding               One for each finding, in the order of the subject's list.
 *     plan N                One for each plan that was not judged and is named, and one for the rest.
 *     shard                 In a merge, one for each shard that is there, and for each gap.
 *     expectation           With `--require-assertions`, those of fuzz_assertions.h.
 *     caveat                Those of fuzz_caveats.h.
 *
 * A shard that has more siblings than there are plans may get none. It then has a result of the kind
 * `shard` in place of the series, and counts as skipped. */
#ifndef ORRERY_SEARCH_FUZZ_VERDICT_H
#define ORRERY_SEARCH_FUZZ_VERDICT_H

#include "search/campaign/command_results.h"
#include "search/fuzz/fuzz.h"

/* The name of the one result for all plans that were not judged and are not named. */
#define FUZZ_VERDICT_REMAINDER "remainder"

/* Returns the results of one subject. The caller closes the list. */
struct command_results fuzz_verdict_of_subject(const struct fuzz *fuzz,
                                               const struct fuzz_subject *subject);
/* Returns the results of all subjects, each named with its subject, and the results of the whole
 * campaign. The caller closes the list. */
struct command_results fuzz_verdict_of(const struct fuzz *fuzz);

/* Returns the exit status of the whole campaign. */
int fuzz_status(const struct fuzz *fuzz);
/* Returns whether the results pass although no plan was judged, as in a shard that got no plans. */
bool fuzz_verdict_is_skipped(const struct verdict_list *results);

#endif
