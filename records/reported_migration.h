/* records/reported_migration.h - the records of a migration that a program in a guest reports.
 *
 * What moves is one of the scenario's `resources`, and its hosts are VMs.
 *
 *  M1. The migration begins with `guest.migration`, and goes on with `migration.step`,
 *      `migration.round` and `migration.ended`. Their origin is the source VM, never a node.
 *  M2. Its request number is negative, so it belongs to no item of the timeline. Its steps have
 *      the number 0.
 *  M3. A figure that the program has not told is REPORTED_UNKNOWN.
 *  M4. Its downtime lasts from the source's first release of the resource during the migration
 *      until the next hold by any VM. */
#ifndef ORRERY_RECORDS_REPORTED_MIGRATION_H
#define ORRERY_RECORDS_REPORTED_MIGRATION_H

#include "sim/recording/record.h"

#define REPORTED_UNKNOWN (-1)

/* A host's log has a line for each event of its QEMUs, such as "QEMU of web: MIGRATION completed". */
#define REPORTED_QEMU_PREFIX "QEMU of "

enum reported_step {
    REPORTED_CONNECT,
    REPORTED_PRE_COPY,
    REPORTED_STOP_COPY,
    REPORTED_POST_COPY,
    REPORTED_RECOVER,
    REPORTED_DONE
};

/* The word of each step. The list ends with NULL. */
extern const char *const reported_step_words[];
/* Returns the step that has this word, or else REPORTED_DONE. */
enum reported_step reported_step_of(const char *word);

#endif
