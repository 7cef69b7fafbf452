/* checks/judge/storage/judge_mirrors.h - what the judge knows of mirrored volumes, and of the drives of pools. */
#ifndef ORRERY_CHECKS_JUDGE_MIRRORS_H
#define ORRERY_CHECKS_JUDGE_MIRRORS_H

#include "checks/judge/judge.h"
#include "cluster/pool/pool_records.h"

/* A period in which a mirror was not healthy. */
struct judge_ailment {
    const struct judge_ailment *earlier;
    sim_time from, until; /* `until` is SIM_NEVER while it lasts. */
};

struct judge_mirror {
    int64_t epoch; /* 0 until the volume has had a coordinator. */
    enum pool_health health;
    sim_time since;
    struct judge_ailment *last_ailment; /* NULL if it has always been healthy. */
    /* The time spent in each state; complete only after the run. */
    sim_time spent_ns[POOL_HEALTHS];
    /* The number of up-to-date copies in use, and its minimum during the run. */
    uint32_t copies, fewest_copies;
    uint64_t repaired_bytes;
    /* The progress of the current repair, if `left_bytes` is not 0. */
    uint64_t job_bytes, left_bytes;
    sim_time job_began, job_seen;
    bool is_job_open;       /* The repair has not ended, although its coordinator may have gone. */
    uint64_t waiting_bytes; /* What has to be copied for the drives that are not in use. */
};

const struct judge_mirror *judge_mirror(const struct judge *judge, uint32_t volume);
/* Returns the total time for which the volume was offline. Like `spent_ns`, it is complete only
 * after the run. */
sim_time judge_mirror_offline(const struct judge_mirror *mirror);
/* Returns when a mirror that was not healthy at `at`, or within the next second, was healthy again.
 * That is SIM_NEVER if it still is not, and 0 if it was healthy then. */
sim_time judge_mirror_healthy_after(const struct judge_mirror *mirror, sim_time at);
enum pool_drive_state judge_drive_state(const struct judge *judge, uint32_t disk);
uint64_t judge_drive_allocated(const struct judge *judge, uint32_t disk);
/* Returns whether the drive was retired at any time during the run. */
bool judge_drive_was_retired(const struct judge *judge, uint32_t disk);
/* Returns the value of the volume's property `health`. */
const char *judge_mirror_health(const struct judge *judge, uint32_t volume);

#endif
