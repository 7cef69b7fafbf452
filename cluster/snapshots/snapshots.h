/* cluster/snapshots/snapshots.h - takes, applies and deletes snapshots; exports and imports VMs.
 *
 *     guest, replica ──► gate ──► active layer ──► snapshots ... ──► the VM's disks (cluster/storage)
 *
 *  S1. The content of a snapshot never changes.
 *  S2. The active layer changes only while the gate is closed and no request is under way, for all
 *      disks at once.
 *  S3. All that matters is in the VM's folder. Whichever node has the VM next finds its snapshots,
 *      removes what an interrupted order has left, and goes on with a merge.
 *  S4. Each order is an operation on the VM (cluster/vms/vms.h V3). A merge is none: it rests while
 *      an operation uses the disks. */
#ifndef ORRERY_CLUSTER_SNAPSHOTS_SNAPSHOTS_H
#define ORRERY_CLUSTER_SNAPSHOTS_SNAPSHOTS_H

#include "cluster/base/commit_point.h"
#include "cluster/snapshots/tree.h"

struct snapshots;
struct storage_service;
struct vms_service;

struct snapshot_disk {
    const char *volume;
    uint64_t sectors;
    const char *file; /* as in struct tree_disk */
    enum vhd_format format;
};

struct snapshot_vm {
    const char *name;
    uint32_t number;    /* in records */
    uint32_t tag;       /* for `observe` */
    const char *folder; /* a volume */
    const struct snapshot_disk *disks;
    uint32_t disk_count;
    uint64_t identity, hardware;
    bool merges_only_off, exports_only_off;
};

/* Instants at which a tester may want to look at the disks. `value` is a state, or a layer. */
enum snapshot_sight {
    SNAPSHOT_SEES_FROZEN,    /* the disks are in the state that gets this number */
    SNAPSHOT_SEES_COMMITTED, /* the manifest was read or written */
    SNAPSHOT_SEES_DELETING,  /* this layer is about to lose its name */
    SNAPSHOT_SEES_MERGED,    /* this layer is empty, and is about to be given up */
    SNAPSHOT_SEES_RESUMING,  /* an instance was filled from a snapshot */
};

/* Borrowed, with all that it points to, for as long as the node runs. */
struct snapshots_settings {
    const struct snapshot_vm *const *vms; /* in the order of their names, as by strcmp */
    uint32_t vm_count;
    /* Optional; must not block. */
    void (*observe)(void *context, uint32_t tag, enum snapshot_sight sight, uint32_t value,
                    const struct manifest *manifest);
    void *context;
    uint32_t scale; /* for format_size */
};

/* Does not block.  NULL if the node has no memory for it. */
struct snapshots *snapshots_start(struct rt *rt, const struct snapshots_settings *settings,
                                  struct storage_service *storage, struct vms_service *vms);

enum snapshot_verb {
    SNAPSHOT_TAKE,
    SNAPSHOT_APPLY,
    SNAPSHOT_DELETE,
    SNAPSHOT_EXPORT,
    SNAPSHOT_IMPORT
};

struct snapshot_order {
    enum snapshot_verb verb;
    const char *vm;
    struct commit_point *point;
    const char *name;  /* to apply or delete, NULL means the latest */
    bool with_memory;  /* TAKE */
    bool subtree, all; /* DELETE */
    /* EXPORT and IMPORT: the other folder, and how fast it is reached. */
    struct folder *folder;
    uint64_t bits_per_second;
    bool turns_off, starts; /* IMPORT: a VM that is on is turned off; it boots afterwards */
    /* Optional. EXPORT: the instant whose state is exported. IMPORT: the disks have their content. */
    void (*reached)(void *context);
    /* Optional. IMPORT: nothing has changed yet. False: whoever gave the order has given it up. */
    bool (*may_replace)(void *context);
    void *context;
    char note[TREE_WHY_BYTES]; /* the result: why it failed, or a remark, or "" */
};
/* On the node that has the VM. DELETE returns before the merge. REFUSED: nothing has changed. After
 * another error the order may yet take effect if its point says so. The calling task must not be cancelled. */
RT_CHECKED RT_BLOCKS enum rt_error snapshots_order(struct snapshots *service,
                                                   struct snapshot_order *order);
/* Of the VM's snapshots, as its commit points have it. False if this node cannot read them now, or
 * `service` is NULL. */
RT_BLOCKS bool snapshots_digest(struct snapshots *service, const char *vm, uint32_t *out);

#endif
