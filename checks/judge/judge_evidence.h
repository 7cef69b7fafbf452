/* checks/judge/judge_evidence.h - collects clues to why servers failed: the files that were not synced
 * at a power cut, and the errors with which operations failed. The report words them, and no verdict
 * depends on them.
 *
 *  E1. The guest's kernel does not always show whether a power cut discarded a change. Such a change
 *      counts as discarded once a program finds its effect missing after the boot, for example a new
 *      file that is not there. */
#ifndef ORRERY_CHECKS_JUDGE_EVIDENCE_H
#define ORRERY_CHECKS_JUDGE_EVIDENCE_H

#include "checks/judge/judge.h"
#include "records/guest_records.h"

/* A file whose data or name was not synced when its guest lost its memory. */
struct judge_unsynced {
    struct judge_unsynced *before;
    uint32_t vm;
    struct guest_cut_fields cut;
    const char *path;
    bool has_data, has_name;
    struct guest_unsynced_fields data, name;
    int64_t size;            /* Its size at the power cut, or -1. */
    sim_time sync_failed_at; /* When its last sync failed, or 0. */
    /* The most direct access to the file after the boot, and the state in which a program found the
     * file. */
    struct guest_looks_fields seen;
    /* The programs that changed the data, changed the name, and accessed the file after the boot; or
     * "". */
    char data_by[GUEST_PROGRAM_BYTES], name_by[GUEST_PROGRAM_BYTES], seen_by[GUEST_PROGRAM_BYTES];
};

/* The failed operations of a workload that ended in one way. */
struct judge_failures {
    struct judge_failures *next;
    struct guest_operation_fails_fields how;
    const char *error; /* The first operation's error. The other errors differ only in numbers. */
    uint32_t count;
};

/* Returns the newest such file, or NULL. Older ones follow through `before`. */
const struct judge_unsynced *judge_unsynced(const struct judge *judge);
/* Returns the ways in which the operations of an item failed, in the order of their first
 * occurrence. */
const struct judge_failures *judge_failures(const struct judge *judge, uint32_t item);

#endif
