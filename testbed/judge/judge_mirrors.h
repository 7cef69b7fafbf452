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
    uint8_t *drives;                 /* by disk of the scenario: enum pool_drive_state */
    uint64_t repaired_bytes;
    /* The repair that runs now, if any is left. */
    uint64_t job_bytes, left_bytes;
};

const struct judge_mirror *judge_mirror(const struct judge *judge, uint32_t volume);
/* The value of the property `health`. */
const char *judge_mirror_health(const struct judge *judge, uint32_t volume);

#endif
