/* report/summary/harms.h - words the intervals of the record of service: who lacked what, for how
 * long, how often, and why.
 *
 *  H1. Intervals that began together, for one cause, and ended alike are one *incident*. An incident
 *      has one sentence, with the figures of its worst interval.
 *  H2. A section that knows more about a lack *claims* it for a sentence of its own, as a migration
 *      does for its pause. An incident of claimed intervals needs no further sentence.
 *  H3. The sentence of a harm is marked as news, and as a caveat if no expectation covers the harm.
 *  H4. The sentence of a stall is an echo if the VM was down nearly all the while. Only --verbose and
 *      JSON have echoes.
 *  H5. Each harmful interval has one sentence, which is the text of its entry in the list of harms.
 *      That is the sentence of its incident, or else the claim whose figure is nearest to its own. */
#ifndef ORRERY_REPORT_HARMS_H
#define ORRERY_REPORT_HARMS_H

#include "report/summary/teller.h"

struct harms *harms_open(const struct run_result *result);
void harms_close(struct harms *harms);

/* Returns the intervals of a VM, which are borrowed from the record. */
struct lack_record harms_of_vm(const struct harms *harms, uint32_t vm);

/* Returns the sum of the amounts that a subject lacked for this reason. */
int64_t harms_sum(const struct harms *harms, struct lack_subject subject, enum lack_reason reason);

/* Notes that the last sentence tells what the subject lacked for this reason. */
void harms_claim(const struct teller *teller, struct lack_subject subject, enum lack_reason reason);
/* Notes that the last sentence tells a downtime of this length. SIM_NEVER stands for a downtime that
 * has not ended. An outage that a cluster had to deal with cannot be claimed. */
void harms_claim_downtime(const struct teller *teller, uint32_t vm, sim_time length_ns);

/* Adds the sentences of the incidents. All sections and items must have added theirs. */
void harms_tell(const struct teller *teller);
/* Builds the list of harms (harm_list.h), after the last sentence that can tell one. */
void harms_rank(const struct teller *teller);

/* Returns the list of a run's harms. The caller closes its arena. */
struct harm_list harms_of_run(const struct run_result *result);

#endif
