/* checks/oracles/violations.h - lets an oracle report more than one violation in a run.
 *
 * An oracle's verdict keeps only the first violation. If guests break two different assertions, the
 * first would hide the second. So an oracle with independent claims also keeps the first violation of
 * each claim here. */
#ifndef ORRERY_CHECKS_VIOLATIONS_H
#define ORRERY_CHECKS_VIOLATIONS_H

#include "checks/oracles/oracles.h"

struct oracle_run;

struct oracle_violation {
    const struct oracle_violation *next;
    sim_time at;
    const char *claim; /* The claim as its author worded it, or "" if it is the oracle's own. */
    const char *what;  /* As in struct oracle_verdict. */
    /* It may follow from the oracle's earlier violations, so it counts only if a baseline has them. */
    bool is_sequel;
};

/* Reports a violation as oracle_check does, and keeps the violation if it is the first of `claim`. */
void oracle_violate(struct oracle_run *oracle, sim_time now, const char *claim, const char *what);
/* Does the same for a violation that is a sequel, unless it is the oracle's first. */
void oracle_violate_as_sequel(struct oracle_run *oracle, sim_time now, const char *what);
/* Returns the oracle's kept violations, the earliest first, or NULL if it has kept none. */
const struct oracle_violation *oracles_violations(const struct oracles *oracles,
                                                  enum oracle oracle);

#endif
