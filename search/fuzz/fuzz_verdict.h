/* search/fuzz/fuzz_verdict.h - the results of a campaign, from which its exit status and all its
 * outputs follow.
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

/* The caller closes the list of each of these two. */
struct command_results fuzz_verdict_of_subject(const struct fuzz *fuzz,
                                               const struct fuzz_subject *subject);
/* Returns the results of all subjects, each named with its subject, and those of the campaign as a
 * whole. */
struct command_results fuzz_verdict_of(const struct fuzz *fuzz);

/* Returns the exit status of the whole campaign. */
int fuzz_status(const struct fuzz *fuzz);
/* Returns whether the results are those of a shard without plans, and have no obstacle. */
bool fuzz_verdict_is_skipped(const struct verdict_list *results);

#endif
