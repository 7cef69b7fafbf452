/* testbed/real/departures.h - digests of a VM at the time its state was last saved, for the
 * oracles `memory` and `state`. The instance to compare it with is in another process, so the
 * source stores a digest of each page, and one of the remaining state, in shared memory. */
#ifndef ORRERY_TESTBED_REAL_DEPARTURES_H
#define ORRERY_TESTBED_REAL_DEPARTURES_H

#include "testbed/real/process.h"

/* Allocates the shared memory for the digests. Call it before the keeper is forked. */
void departures_share(struct plan *plan);
/* Stores the digests of an instance, which must be paused. */
void departures_note(const struct process *process, struct vm_instance *instance);
/* Fills in the values of a VM_COMPARED record whose source instance is not in this process. */
void departures_compare(const struct process *process, int64_t *values);

#endif
