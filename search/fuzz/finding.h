/* search/fuzz/finding.h - the findings of a campaign, one for each failure signature, and their
 * folders. */
#ifndef ORRERY_SEARCH_FINDING_H
#define ORRERY_SEARCH_FINDING_H

#include "search/fuzz/fuzz.h"

/* Returns the list link that points to the subject's finding with this signature, or the NULL
 * link at the end of the list. */
struct fuzz_finding **finding_link(struct fuzz_subject *subject, const char *signature);
/* What the failures of one plan have added to the findings. */
struct finding_news {
    bool has_first;   /* One of them was not seen before. */
    bool has_unknown; /* One of them is not in the baseline. */
};
/* Counts each failure of a plan for its finding. The first plan with a given signature is written
 * to plan.yaml in a new folder. */
struct finding_news finding_record(struct fuzz *fuzz, struct fuzz_subject *subject, uint64_t plan,
                                   const struct trial *trial);
void finding_add_plan(struct fuzz *fuzz, struct fuzz_finding *finding, uint64_t seed,
                      uint64_t number);
/* Returns the earlier finding from which only candidates for a cause tell this one apart, or NULL. */
const struct fuzz_finding *finding_twin(const struct fuzz_subject *subject,
                                        const struct fuzz_finding *finding);
/* Writes the recording, the reports and the log of servers that fail without faults. The call blocks. */
void finding_record_refusal(struct fuzz *fuzz, struct fuzz_subject *subject);
/* Notes that the failure `signature` came before the finding's own in `count` more plans. */
void finding_add_precursor(struct fuzz *fuzz, struct fuzz_finding *finding, const char *signature,
                           uint64_t count);
/* Returns the subject's finding with this signature, or NULL. */
const struct fuzz_finding *finding_named(const struct fuzz_subject *subject, const char *signature);
/* Returns the finding that came first in every plan of this one, which may therefore be its
 * consequence, or NULL. A new finding never follows a known one, and a leader follows none. */
const struct fuzz_finding *finding_leader(const struct fuzz_subject *subject,
                                          const struct fuzz_finding *finding);
/* Shrinks the finding, and writes minimal.yaml, passing.yaml, their recordings and the reports.
 * With --no-shrink, it records plan.yaml instead if that has servers. The call blocks. */
void finding_conclude(struct fuzz *fuzz, const struct fuzz_subject *subject,
                      struct fuzz_finding *finding);
/* Runs the scenario of a scaled finding at full size, and sets `full_size`. Blocks. */
void finding_confirm(struct fuzz *fuzz, const struct fuzz_subject *subject,
                     struct fuzz_finding *finding);
/* Writes a plan that was not fully judged, and is no finding, as KIND.yaml. */
void finding_keep_unjudged(struct fuzz *fuzz, struct fuzz_subject *subject, const char *kind,
                           const char *text);

#endif
