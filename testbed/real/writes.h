/* testbed/real/writes.h - keeps the supervisor's copy of each disk up to date in a run with real
 * processes. The machines write to files, but the witnesses, which check the data, read the copy.
 *
 * A node is blocked while a witness reads its disks, often with a VM paused. To keep that short,
 * each process notes in shared memory which ranges it has written, and the supervisor copies
 * those ranges while it is idle.
 *
 *  J1. A write is noted before the software sees it complete. The copy of a stopped process's
 *      disks therefore lacks only writes that nothing relies on.
 *  J2. If notes of a machine may be missing, all its files are read in full. */
#ifndef ORRERY_TESTBED_REAL_WRITES_H
#define ORRERY_TESTBED_REAL_WRITES_H

#include "testbed/real/process.h"

/* Allocates the shared memory for the notes; call it before the keeper is forked. If no witness
 * reads disks during the run, nothing is noted. */
void writes_share(struct plan *plan);

/* Redirects the disks of a machine's process to the files of files.h, and notes the writes to
 * them. */
void writes_attach(struct process *process);

/* Copies a few of the noted ranges into the supervisor's disks. Returns false if there were
 * none. */
bool writes_follow(const struct plan *plan, int folder);
/* Copies all noted ranges into the supervisor's disks. */
void writes_catch_up(const struct plan *plan, int folder);
/* Marks the notes of a killed process as incomplete (J2). */
void writes_lose(const struct plan *plan, uint32_t machine);

#endif
