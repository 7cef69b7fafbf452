/* testbed/judge/judge_mirrors.h - what the judge knows of mirrored volumes, and of the drives of pools. */
#ifndef ORRERY_TESTBED_JUDGE_MIRRORS_H
#define ORRERY_TESTBED_JUDGE_MIRRORS_H

#include "cluster/pool/pool_records.h"
#include "testbed/judge/judge.h"

struct judge_mirror {
    int64_t epoch; /* 0 until it has had a coordinator */
    enum pool_health health;
    sim_time since;
    sim_time spent_ns[POOL_HEALTHS]; /* complete when the run has ended */
    uint32_t copies, fewest_copies;  /* that are current and in use: now, and ever */
    uint64_t repaired_bytes;
    /* The repair that runs now, if any is left. */
    uint64_t job_bytes, left_bytes;
    sim_time job_began, job_seen;
};

const struct judge_mirror *judge_mirror(const struct judge *judge, uint32_t volume);
/* As `spent_ns`. */
sim_time judge_mirror_offline(const struct judge_mirror *mirror);
enum pool_drive_state judge_drive_state(const struct judge *judge, uint32_t disk);
uint64_t judge_drive_allocated(const struct judge *judge, uint32_t disk);
/* At any time of the run. */
bool judge_drive_was_retired(const struct judge *judge, uint32_t disk);
/* The value of the property `health`. */
const char *judge_mirror_health(const struct judge *judge, uint32_t volume);

#endif
