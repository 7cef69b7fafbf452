/* checks/verdict/caveats/untested_limits.h - finds limits on something that had no chance to happen.
 *
 *  L1. A quantity is untested if the run lacked its occasion, such as a cycle of a replica, a merge
 *      or a ledger record. Most such quantities have no value, and need no rule here.
 *  L2. A limit on a pattern is untested only if it is so for each part.
 *  L3. A file may say that the occasion does not come, as with `db.replica.cycles == 0` or
 *      `db.snapshots.merged == 0B`. Its limits are then as intended. */
#ifndef ORRERY_CHECKS_UNTESTED_LIMITS_H
#define ORRERY_CHECKS_UNTESTED_LIMITS_H

#include "checks/verdict/caveats/uncovered.h"

/* Returns a clause that says why the cover's limit has tested nothing, or NULL. Of a pattern, only
 * the first cover gets one. */
const char *untested_limit_reason(const struct uncovered *uncovered, const struct cover *cover);
/* Returns whether the figure reads a quantity that is low only because its measurement ended too
 * soon. */
bool untested_figure_is_premature(const struct run_evidence *run, const struct expression *figure);

#endif
