/* checks/judge/storage/judge_snapshots.h - what is known of a VM's snapshots, merges and copies. */
#ifndef ORRERY_CHECKS_JUDGE_SNAPSHOTS_H
#define ORRERY_CHECKS_JUDGE_SNAPSHOTS_H

#include "checks/judge/judge.h"
#include "cluster/snapshots/manifest.h"

struct judge_snapshots {
    struct manifest tree; /* The VM's layers, and which of them is active. */
    uint64_t count, depth, bytes, bytes_max;
    bool merging;
    bool is_put_off; /* The next merge waits until the VM is off. */
    uint64_t merged_bytes, merged_pieces, merged_blocks;
    sim_time merge_ns;
    uint64_t exported_bytes, imported_bytes;
    char problem[RECORD_TEXT_MAX + 1]; /* The text of the latest problem. */
    sim_time problem_at;
    uint64_t scale, empty_layer_bytes; /* These are for judge_snapshots_excess_bytes. */
};

/* Returns the VM's snapshot facts at its primary site, or NULL if the scenario never snapshots,
 * exports or imports the VM. */
const struct judge_snapshots *judge_snapshots(const struct judge *judge, uint32_t vm);
/* Like judge_snapshots, but for the site to which `node` belongs, whether or not it is the
 * primary. */
const struct judge_snapshots *judge_snapshots_on(const struct judge *judge, uint32_t vm,
                                                 uint32_t node);
/* Returns by how much the records of a scaled run overstate the VM's snapshot files, whose headers
 * and room for the state of devices are not divided. The sizes above are free of that error. */
uint64_t judge_snapshots_excess_bytes(const struct judge_snapshots *vm);

#endif
