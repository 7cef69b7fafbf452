/* cluster/base/commit_point.h - the point at which an operation on a VM stores its order, so
 * that the order survives the loss of the node.
 *
 *     begins ──► prepares ──► reach ──► the one write that commits it ──► the rest
 *
 * Before `reach` a lost node leaves nothing of the change. After it the order is stored with a digest
 * of what the write will leave, so whoever has the VM next can tell whether that write happened. */
#ifndef ORRERY_CLUSTER_BASE_COMMIT_POINT_H
#define ORRERY_CLUSTER_BASE_COMMIT_POINT_H

#include "rt/rt.h"

/* What the committing write changes. The values of this enum and of commit_rest are stored. */
enum commit_subject { COMMIT_LAYOUT, COMMIT_SNAPSHOTS, COMMIT_SUBJECTS };
/* What is left to do after the write. */
enum commit_rest { REST_NONE, REST_MERGE, REST_MEMORY, REST_BOOT, COMMIT_RESTS };

struct commit_point {
    /* Called once the operation has exclusive use of `subject`, whose current digest is
     * `digest`. */
    void (*begins)(struct commit_point *point, enum commit_subject subject, uint32_t digest);
    /* Called just before the committing write. Returns NULL, or a constant sentence that says
     * why the write must not be made. */
    RT_BLOCKS const char *(*reach)(struct commit_point *point, uint32_t digest,
                                   enum commit_rest rest);
    bool is_unknown; /* set by the operation if the write failed but may have taken effect */
};

#endif
