/* testbed/export/old_results.h - outcomes and causes for recordings whose `action.ends` has only a sentence.
 *
 * The releases that wrote them no longer change, so here a program may read sentences. One that names no
 * cause, such as the "not empty" of a drain, or that is not listed, gets CAUSE_UNSPECIFIED. */
#ifndef ORRERY_TESTBED_EXPORT_OLD_RESULTS_H
#define ORRERY_TESTBED_EXPORT_OLD_RESULTS_H

#include "sim/recording/recording.h"

/* As recording_kind, but such an `action.ends` has today's fields. */
const struct record_kind *old_results_kind(const struct recording *recording, uint32_t kind);
/* Fills those in. Any other record stays as it is. */
void old_results_complete(const struct recording *recording, struct record *record);

#endif
