/* checks/judge/judge_evidence.h - the facts that help to find out why servers failed: the files
 * that power cuts put at risk, and how operations failed. No verdict depends on them.
 *
 *  E1. A change that the guest's kernel did not show as discarded counts as such once a program
 *      finds its effect missing after the boot. */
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
    int64_t size; /* Its size at the power cut, or -1. */
    /* The closest look after the boot, and what any look found of the state after the power cut. */
    struct guest_looks_fields seen;
    /* The programs that made these changes and that look, or "". */
    char data_by[GUEST_PROGRAM_BYTES], name_by[GUEST_PROGRAM_BYTES], seen_by[GUEST_PROGRAM_BYTES];
};

/* The failed operations of a workload that ended in one way. */
struct judge_failures {
    struct judge_failures *next;
    struct guest_operation_fails_fields how;
    const char *error; /* That of the first of them; the others differ only in numbers. */
    uint32_t count;
};

/* Returns the newest such file, or NULL. Older ones follow through `before`. */
const struct judge_unsynced *judge_unsynced(const struct judge *judge);
/* Returns the ways in which the operations of an item failed, in the order of their first
 * occurrence. */
const struct judge_failures *judge_failures(const struct judge *judge, uint32_t item);

#endif
