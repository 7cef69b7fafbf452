/* checks/oracles/trackers/damage.h - tracks where faults have corrupted data without failing a
 * checksum, so that oracles do not blame the software for that data.
 *
 * For example, a fault changes a frame on its way to an array that uses no digests. The disks on that
 * array can then no longer be judged. The rules are O3 to O5 of oracles.h. */
#ifndef ORRERY_CHECKS_DAMAGE_H
#define ORRERY_CHECKS_DAMAGE_H

#include "checks/oracles/oracle.h"
#include "language/storage/scenario_places.h"

/* Returns whether a fault may have changed the flow's payload undetectably. */
bool damage_in_flow(const struct oracle_run *oracle, uint64_t flow);
bool damage_in_any_flow(const struct oracle_run *oracle);
/* Returns whether the drive has lost or falsified data that it had acknowledged (O4). */
bool damage_is_drive_corrupt(const struct oracle_run *oracle, uint32_t drive);
/* Returns whether a place may hold other data than was written to it. */
bool damage_on_place(const struct oracle_run *oracle, struct scenario_part place);
/* Returns whether damage may affect a place of the VM, of its replicas or of their clusters'
 * witnesses. For a VM that is exported, imported or restored, and for SIM_NONE, every place
 * counts. */
bool damage_affects_vm(const struct oracle_run *oracle, uint32_t vm);

/* Returns the oracle that reports pages of the VM's disk whose contents were never written
 * there, or ORACLES if the disk cannot be judged. */
enum oracle damage_oracle_for_disk(const struct oracle_run *oracle, uint32_t vm, uint32_t disk);

#endif
