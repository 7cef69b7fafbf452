/* testbed/judge/judge_snapshots.h - what is known of a VM's snapshots, merges and copies. */
#ifndef ORRERY_TESTBED_JUDGE_SNAPSHOTS_H
#define ORRERY_TESTBED_JUDGE_SNAPSHOTS_H

#include "cluster/snapshots/manifest.h"
#include "testbed/judge/judge.h"

struct judge_snapshots {
    struct manifest tree; /* its layers, and which is active */
    uint64_t count, depth, bytes, bytes_max;
    bool merging;
    uint64_t merged_bytes, merged_pieces, merged_blocks;
    sim_time merge_ns;
    uint64_t exported_bytes, imported_bytes;
    char problem[RECORD_TEXT_MAX + 1]; /* the last one */
    sim_time problem_at;
};

/* At its primary site. NULL for a VM that the scenario never snapshots, exports or imports. */
const struct judge_snapshots *judge_snapshots(const struct judge *judge, uint32_t vm);
/* The same at the site of a node, primary or not. */
const struct judge_snapshots *judge_snapshots_on(const struct judge *judge, uint32_t vm,
                                                 uint32_t node);

#endif
