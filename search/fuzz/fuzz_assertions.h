/* search/fuzz/fuzz_assertions.h - implements `--require-assertions`, which fails a search that has left
 * an assertion of the guests' programs untested, such as a `sometimes` that was true in no plan.
 *
 *  Q1. Some plan has to meet each `sometimes`, and reach each `reachable` and `always`, that the
 *      guests' programs declare. Optional assertions, and those about a command's status, are exempt.
 *  Q2. All cells and templates of a file count together, and so do the campaigns that were resumed.
 *      The last subject of the file has the results.
 *  Q3. Only a whole campaign can fail this way. A shard leaves the judgement to the merge. */
#ifndef ORRERY_SEARCH_FUZZ_ASSERTIONS_H
#define ORRERY_SEARCH_FUZZ_ASSERTIONS_H

#include "search/campaign/command_results.h"
#include "search/fuzz/fuzz.h"

/* Returns the message of the guests' assertion that a feature stands for, or NULL. */
const char *fuzz_assertions_message(const struct feature *feature);
/* Appends a result for each assertion that no plan has met, or a single result if all were met. Does
 * nothing without the option. */
void fuzz_assertions_add_results(struct command_results *results, const struct fuzz *fuzz,
                                 const struct fuzz_subject *subject);
/* Keeps the assertions that `earlier` has met, for the campaign that resumes it (Q2). */
void fuzz_assertions_resume(struct fuzz *fuzz, const struct fuzz *earlier);

#endif
