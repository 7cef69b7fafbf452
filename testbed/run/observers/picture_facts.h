/* testbed/run/observers/picture_facts.h - writes the records of records/picture_records.h,
 * such as the intervals from which the window draws its lanes of lacks. */
#ifndef ORRERY_TESTBED_RUN_OBSERVERS_PICTURE_FACTS_H
#define ORRERY_TESTBED_RUN_OBSERVERS_PICTURE_FACTS_H

#include "checks/judge/judge.h"
#include "records/harm.h"
#include "testbed/world/world.h"

/* Adds the kinds to the run's recorder, and declares the parts of Ceph. Call it before the run. */
void picture_facts_begin(struct world *world);
/* Writes the list of harms, and then the record of service in the order of the intervals' starts.
 * Call it after the run. */
void picture_facts_record_harms(struct world *world, const struct judge *judge,
                                const struct harm_list *harms);
/* Records where the caveat begins in the headline that was just recorded, or 0 if it has none, and
 * whether the words before it tell the same harm. */
void picture_facts_record_caveat(struct world *world, size_t caveat_at, bool is_told);

#endif
