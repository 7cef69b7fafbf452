/* tests/cluster/members/cluster_run.h - runs the cluster `c` of the nodes n1, n2, ... without VMs.
 *
 * The nodes are on the networks `lan` and `beat`. The client `share` can be a witness. If the keys
 * mention `array`, there is one on the network `san`, with the LUNs `witness` and `data`. */
#ifndef ORRERY_TESTS_MEMBERS_CLUSTER_RUN_H
#define ORRERY_TESTS_MEMBERS_CLUSTER_RUN_H

#include "tests/lib/scenario_run.h"

/* These macros build the YAML of timeline items and expectations. */
#define AT(time, action)      "  - {at: " time ", " action "}\n"
#define FAULT(time, fault)    AT(time, "fault: {" fault "}")
#define CRASH(time, machines) FAULT(time, "machine: [" machines "], crash: true")
#define START(time, machine)  AT(time, "power: {machine: " machine ", do: power-on}")
#define CUT(time, one, other, more)                                                                \
    FAULT(time, "between: [" one "], and: [" other "], partition: true" more)
#define FINALLY(condition) "  - " condition "\n"
#define ALWAYS(condition)  "  - {always: " condition "}\n"
#define SOMETIME(condition)                                                                        \
    "  - {within: 1000h, after: n1.state == running, holds: " condition "}\n"

struct cluster_case {
    const char *name;
    uint32_t nodes;
    const char *keys; /* Additional YAML keys of the cluster. */
    const char *timeline, *end, *expect;
    const char *sentence; /* Text that a sentence of the report must contain, or NULL. */
};

/* Runs the case, and fails the test unless every expectation and oracle holds. */
void cluster_run(const struct cluster_case *c);
/* Creates the run for a case without starting it, so that the test can access the world before
 * it calls cluster_run_finish. */
void cluster_run_make(struct scenario_run *run, const struct cluster_case *c);
/* Runs the case to its end, checks it as cluster_run does, and closes the run. */
void cluster_run_finish(struct scenario_run *run, const struct cluster_case *c);

#endif
