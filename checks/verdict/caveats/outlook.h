/* checks/verdict/caveats/outlook.h - says whether a lack that lasts at the end of a run is a harm,
 * which waiting does not mend.
 *
 * For example, a VM is down because its node has crashed. That is harm if its cluster has no room for
 * it. The run has merely ended early if the VM is booting, and nothing is amiss if the VM has neither a
 * cluster nor a replica.
 *
 *  O1. A VM should return unless the scenario or its guest has stopped it, and nothing has to start it
 *      again. A cluster and a replica have to, and so does a host that is back and has
 *      `starts-with-node`.
 *  O2. If a copy of the run has looked past the end (testbed/run/timeline/default_end.h), it knows
 *      whether a lack ends.
 *  O3. Otherwise a lack may end while its fault or order is under way, and during the waits that the
 *      scenario describes. */
#ifndef ORRERY_CHECKS_VERDICT_CAVEATS_OUTLOOK_H
#define ORRERY_CHECKS_VERDICT_CAVEATS_OUTLOOK_H

#include "checks/judge/judge.h"
#include "records/service.h"

/* Returns whether the lack lasts, and keeps a VM, a volume or a resource out of service. */
bool outlook_is_lasting(const struct lack_interval *lack);
/* Returns whether the subject of such a lack should return to service (O1). */
bool outlook_should_return(const struct judge *judge, const struct lack_interval *lack);
/* Returns whether such a lack might end if the run went on (O2, O3). */
bool outlook_may_end(const struct judge *judge, const struct lack_interval *lack);

/* Returns the number of flags in a forecast: one for each VM and each volume. */
uint32_t outlook_flag_count(const struct scenario *scenario);
/* In a copy of the run, sets the flags of the subjects that stay out of service. */
void outlook_forecast(const struct judge *judge, bool *stays);
/* In the run itself, keeps what the copy has found (O2). */
void outlook_note(struct judge *judge, const bool *stays);

#endif
