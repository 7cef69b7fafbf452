/* testbed/spare/single_failures.h - every way in which one part of a world fails by itself.
 *
 * Hosts, controllers, witnesses and drives die or hang; switches, cables and lines die. */
#ifndef ORRERY_TESTBED_SINGLE_FAILURES_H
#define ORRERY_TESTBED_SINGLE_FAILURES_H

#include "testbed/language/scenario.h"

struct single_failure {
    struct scenario_part part;
    const char *noun, *verb; /* "host", "hangs"; constants */
    const char *fault;       /* the keys of a `fault`, in YAML */
    bool hangs;
};

/* In the arena. Those that are alike follow each other. */
struct single_failure *single_failures(const struct scenario *scenario, struct arena *arena,
                                       uint32_t *count);
bool single_failures_are_alike(const struct single_failure *a, const struct single_failure *b);
/* They are alike, and `a` has each task of `b`: both are drives of one pool, or they are cables on one
 * network, of hosts of one cluster and site, and the VMs behind `a` use all that those behind `b` do.
 * No host stands for another, because its VMs decide how long their restart takes. */
bool single_failure_stands_for(const struct scenario *scenario, const struct single_failure *a,
                               const struct single_failure *b);

#endif
