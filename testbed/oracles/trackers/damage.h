/* testbed/oracles/trackers/damage.h - the tracker of damage that faults did behind all checksums, which
 * decides which oracle can still judge a stream or a disk (O3 to O5). */
#ifndef ORRERY_TESTBED_DAMAGE_H
#define ORRERY_TESTBED_DAMAGE_H

#include "testbed/language/scenario_places.h"
#include "testbed/oracles/oracle.h"

bool damage_in_flow(const struct oracle_run *oracle, uint64_t flow);
bool damage_in_any_flow(const struct oracle_run *oracle);
bool damage_has_lied(const struct oracle_run *oracle, uint32_t drive);
/* Whether a place may hold something else than was written to it. */
bool damage_on_place(const struct oracle_run *oracle, struct scenario_part place);
/* The same for the places of the VM, of its replicas and of their clusters' witnesses. For a VM that is
 * exported, imported or restored, and for SIM_NONE, any place counts. */
bool damage_reaches(const struct oracle_run *oracle, uint32_t vm);

/* The oracle that judges pages of a VM's disk that were never written there; ORACLES if nothing of
 * that disk can be judged. */
enum oracle damage_judge_of(const struct oracle_run *oracle, uint32_t vm, uint32_t disk);

#endif
