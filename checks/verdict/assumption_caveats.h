/* checks/verdict/assumption_caveats.h - warns of those guesses and omissions in a scenario's
 * `assumptions` that may have changed a run's result. For example, the guessed boot time of a VM
 * matters only in a run that stops or restarts this VM. */
#ifndef ORRERY_CHECKS_ASSUMPTION_CAVEATS_H
#define ORRERY_CHECKS_ASSUMPTION_CAVEATS_H

#include "checks/verdict/verdict.h"

struct judge;
struct scenario;
struct scenario_assumption;

/* Appends a caveat for each assumption that bears on the run that `judge` has seen. A command that
 * tries orders and faults of its own, such as a validation or a search, passes NULL for `judge`, and
 * gets those that bear on any such run. */
void assumption_caveats_add(struct verdict_list *list, const struct scenario *scenario,
                            const struct judge *judge);
/* Returns the assumption that has given a caveat, or NULL if that has another source. */
const struct scenario_assumption *assumption_of_caveat(const struct scenario *scenario,
                                                       const struct verdict_result *caveat);

#endif
