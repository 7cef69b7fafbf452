/* search/fuzz/fuzz_caveats.h - collects what weakens the PASS of a search, such as "no plan had a
 * partition" (checks/verdict/caveat.h).
 *
 *  K1. A search has the caveats of the scenario's own run, and caveats about its plans as a whole.
 *      They are all remarks. A harm or a gap of that run counts through its own result, and wrong answers
 *      are a finding in any plan (checks/verdict/caveats/run_caveats.h).
 *  K2. From a single plan it takes only the caveats that say how Orrery helped a guest, what a
 *      workload left unchecked, or that a service crashed. The other caveats of a plan mean nothing, because a random fault may
 *      have no effect, and is meant to do harm.
 *  K3. What one shard has not tried, another may have. Under `strict`, untried faults and orders
 *      therefore count only in the merge. */
#ifndef ORRERY_SEARCH_FUZZ_CAVEATS_H
#define ORRERY_SEARCH_FUZZ_CAVEATS_H

#include "search/fuzz/fuzz.h"

/* Keeps the caveats of the scenario's own run (K1). */
void fuzz_caveats_note_written(struct fuzz_subject *subject, const struct trial *trial);
/* Keeps those caveats of a plan that concern the search (K2), and the scenario of each new crash. Of a
 * sequel, only crashes count. */
void fuzz_caveats_note_plan(struct fuzz *fuzz, struct fuzz_subject *subject, uint64_t number,
                            const struct trial *trial);

/* Appends the subject's caveats, weighed by `accept` and `strict`. */
void fuzz_caveats_add_results(struct verdict_list *list, const struct fuzz *fuzz,
                              const struct fuzz_subject *subject);
/* Calls `print` with a line for each open caveat of a subject's results, the gravest first. Untried
 * faults share a line, and so do orders. */
void fuzz_caveats_print(const struct verdict_list *list, FILE *out,
                        void (*print)(FILE *out, const char *text));
/* Does so only for the caveats that tell of misbehaving servers. These may be further bugs, and
 * matter beside a finding too. */
void fuzz_caveats_print_symptoms(const struct verdict_list *list, FILE *out,
                                 void (*print)(FILE *out, const char *text));

#endif
