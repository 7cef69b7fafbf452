/* language/rules/fault_targets.h - translates faults of sites, lines and single switches into the
 * simpler faults that a run handles.
 *
 * For example, the crash of a site becomes a crash of the site's machines and a cut of its lines. The
 * partition of a site becomes a partition between its machines and all others. */
#ifndef ORRERY_LANGUAGE_FAULT_TARGETS_H
#define ORRERY_LANGUAGE_FAULT_TARGETS_H

#include "language/scenario.h"

/* Derives fault->target and its related fields from fault->written. */
void fault_targets_decide(struct scenario *scenario, struct scenario_fault *fault,
                          struct diagnostics *diagnostics);

#endif
