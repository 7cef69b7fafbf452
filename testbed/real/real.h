/* testbed/real/real.h - a scenario as real processes: `orrery run --real` (docs/guides/runs/sessions.md).
 *
 *     supervisor ── keeper ──┬── node        node software over POSIX; guests on a kernel that follows the clock
 *      timeline,    process 1├── controller  the iSCSI target on sparse files
 *      judge,       of its   └── client      a file-share witness; ping
 *      oracles      namespaces     │
 *          ▲───────── news ────────┘
 *
 * docs/internals/real.md says which file does what, and why. */
#ifndef ORRERY_TESTBED_REAL_H
#define ORRERY_TESTBED_REAL_H

#include "testbed/run/run.h"

struct real_options {
    /* Must be the first member, because run_options.driver points to it. */
    struct run_driver driver;
    /* A new folder for the disk files, or NULL to hold them in memory until the run ends. */
    const char *keep;
    bool tgt; /* arrays are served by tgtd instead of our target */
};

extern const struct run_driver real_driver;

/* Returns whether real processes can run the scenario. If not, `why` names the first unsupported
 * feature. */
SIM_CHECKED bool real_accepts(const struct scenario *scenario, char *why, size_t capacity);

/* Prints the outcomes and times of two runs of one scenario side by side; with `verbose`, all metrics. */
void real_compare(FILE *out, const struct run_result *simulated, const struct run_result *real,
                  bool verbose);

#endif
