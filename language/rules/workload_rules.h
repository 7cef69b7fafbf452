/* language/rules/workload_rules.h - checks and completes how a model guest writes memory. */
#ifndef ORRERY_LANGUAGE_WORKLOAD_RULES_H
#define ORRERY_LANGUAGE_WORKLOAD_RULES_H

#include "language/scenario.h"
#include "language/vms/scenario_phases.h"
#include "language/vms/scenario_vms.h"

/* Checks the phases as written, and fills in `decided`. */
void phase_rules_apply(struct scenario *scenario, const struct scenario_guest *guest,
                       struct scenario_phases *phases, struct diagnostics *diagnostics);
/* Decides the phases of the VM's writers, and its `all_writers`. */
void workload_rules_apply(struct scenario *scenario, struct scenario_vm *vm,
                          struct diagnostics *diagnostics);

/* Returns the smallest working set that can produce the measured dirty rates, in bytes rounded
 * up to pages. */
int64_t workload_least_set(const struct scenario_dirty *dirty);
/* Returns the largest working set for the VM's `dirty`: its `spread`, or else the memory that is
 * not zero, but at least workload_least_set. */
int64_t workload_largest_set(const struct scenario_vm *vm);
/* Returns the writer that produces the VM's `dirty` rate with this working set. Its phases are
 * allocated in `arena`. */
struct scenario_load workload_writer(struct arena *arena, const struct scenario_vm *vm,
                                     int64_t set_bytes, int64_t spread_bytes);

#endif
