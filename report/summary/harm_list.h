/* report/summary/harm_list.h - builds the list of records/harm.h, and ranks the sentences by it.
 *
 *  L1. The harmful intervals of one kind that one sentence tells are one entry.
 *  L2. So is each order that has failed, with all its repetitions.
 *  L3. So is each sentence about a harm that the record of service cannot have, such as a value that
 *      a real server has lost. The wait of a client is none, because it follows from another harm.
 *  L4. A sentence has the rank of its worst entry. One without an entry is ranked by its traits. */
#ifndef ORRERY_REPORT_HARM_LIST_H
#define ORRERY_REPORT_HARM_LIST_H

#include "checks/verdict/caveats/uncovered.h"
#include "report/summary/teller.h"

/* Returns what a sentence about this lack tells. */
enum harm harm_of_lack(const struct lack_interval *lack);
/* Returns the size of a lack, as if it were a harm. */
struct harm_size harm_size_of_lack(const struct lack_interval *lack);
/* Returns whether the lack needs a cover, and has none. */
bool harm_is_uncovered(const struct uncovered *uncovered, const struct lack_interval *lack);

/* Fills the list of the teller's sentences, which must all be there and unsorted. For each interval of
 * the record, `told_by` has the index of the sentence that tells it as a harm, or SIM_NONE. */
void harm_list_build(const struct teller *teller, const struct uncovered *uncovered,
                     const uint32_t *told_by);

#endif
