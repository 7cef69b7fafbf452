/* testbed/judge/judge_precopy.h - the conditions under which a migration's pre-copy ran. */
#ifndef ORRERY_TESTBED_JUDGE_PRECOPY_H
#define ORRERY_TESTBED_JUDGE_PRECOPY_H

#include "cluster/migration/migration_records.h"
#include "testbed/judge/judge.h"

/* What one end's link carried in the direction of the pages, and the CPU time of its guests. */
struct judge_load {
    uint64_t time_ns; /* 0: there is no sample */
    uint64_t migration_bytes, storage_bytes, other_bytes;
    uint64_t guests_ns;
};

/* One end of a connection of a stream. */
struct judge_stream {
    struct migration_stream_fields said;
    bool at_target;
};

/* Arrays of two hold the source, then the target. */
struct judge_precopy {
    struct judge_load total[2];
    struct judge_load recent[2];         /* a sample's weight halves with each later one */
    struct judge_load (*after_round)[2]; /* `recent` at the end of each round */
    uint32_t round_count;
    uint32_t raises;              /* of the threshold */
    sim_time threshold_ns;        /* after the last raise */
    struct judge_stream *streams; /* none where the nodes have no costs for pages */
    uint32_t stream_count;
    bool had_workers; /* to compress its pages */
};

const struct judge_precopy *judge_precopy(const struct judge *judge, uint32_t item);

#endif
