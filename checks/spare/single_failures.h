/* checks/spare/single_failures.h - every way in which one part of a world fails by itself.
 *
 * Hosts, controllers, witnesses and drives die or hang; switches, cables and lines die. */
#ifndef ORRERY_CHECKS_SINGLE_FAILURES_H
#define ORRERY_CHECKS_SINGLE_FAILURES_H

#include "language/scenario.h"

struct single_failure {
    struct scenario_part part;
    const char *noun, *verb; /* Static words for reports, such as "host" and "hangs". */
    const char *fault;       /* the keys of a `fault`, in YAML */
    bool hangs;
};

/* Returns all single failures of the scenario, allocated in the arena. Failures of the same kind
 * are adjacent. */
struct single_failure *single_failures(const struct scenario *scenario, struct arena *arena,
                                       uint32_t *count);
/* Returns whether both failures are of the same kind, that is, have the same noun and verb. */
bool single_failures_are_alike(const struct single_failure *a, const struct single_failure *b);
/* Returns whether testing failure `a` also covers failure `b`. They must be of the same kind,
 * and affect either like drives of one pool, or cables on one network of equivalent hosts in one
 * cluster and site. For cables, the VMs behind `a` must use everything that the VMs behind `b`
 * use. No host covers another host, because a host's VMs decide how long their restart takes. */
bool single_failure_covers(const struct scenario *scenario, const struct single_failure *a,
                           const struct single_failure *b);

#endif
