/* cluster/snapshots/tree.h - a VM's manifest and the files of its layers, in any folder.
 *
 *  T1. Files are complete before the manifest names them, and are removed before it forgets them.
 *  T2. One write of the manifest commits a change for all disks.
 *  T3. A manifest whose write has failed may or may not be on the medium. It counts all the same,
 *      and tree_load fails until it has been written.
 *
 * Any number of tasks may load the tree and open layers; one at a time changes it. */
#ifndef ORRERY_CLUSTER_SNAPSHOTS_TREE_H
#define ORRERY_CLUSTER_SNAPSHOTS_TREE_H

#include "cluster/base/mutex.h"
#include "cluster/snapshots/manifest.h"
#include "cluster/storage/growing_file.h"

#define TREE_NAME_BYTES 32u
#define TREE_WHY_BYTES  200u
#define TREE_STEP_NS    INT64_C(60000000000) /* for a step that no guest waits for */

struct tree_disk {
    /* Layer 0. Without `run` it gives only the size, and the layer is a dynamic VHD in the folder. */
    struct scsi_medium base;
    const char *file; /* the VHD behind `base`, as a path from the folder; or NULL */
    /* Of the files in the folder. Without `run`, opening layer 0 finds out what they have. */
    enum vhd_format format;
    /* Not 0: the files may be from before the disk grew, and as small as this. `base` then takes
     * their size. */
    uint64_t sectors_min;
};

struct open_layer {
    struct open_layer *next; /* children come before their parents */
    uint32_t number;
    struct layer_file {
        struct growing_file growing;
        struct vhd *vhd;
    } disks[];
};

/* Too large for the stack of a task. */
struct tree {
    struct rt *rt;
    struct folder *folder;
    struct tree_disk *disks;
    uint32_t disk_count;
    uint64_t identity, hardware; /* for a folder without a manifest */
    /* Optional: the manifest is on the medium, and no request has relied on it yet. */
    void (*committed)(void *context);
    void *context;

    bool loaded, unsaved;
    struct manifest manifest;
    struct folder_document document;
    struct open_layer *open;
    struct mutex turn;
    char why[TREE_WHY_BYTES]; /* after INVALID */
};

/* Of a tree that is all zero. Borrows the folder and the disks. */
void tree_init(struct tree *tree, struct rt *rt, struct folder *folder, struct tree_disk *disks,
               uint32_t disk_count);
/* "disk1.vhd", "disk1-7.avhd", "disk2-7.avhdx"; "memory-7.bin". Both return `out`. */
char *tree_disk_name(const struct tree *tree, uint32_t disk, uint32_t layer,
                     char out[TREE_NAME_BYTES]);
char *tree_memory_name(uint32_t state, char out[TREE_NAME_BYTES]);
static inline rt_time tree_deadline(const struct tree *tree)
{
    return rt_now(tree->rt) + TREE_STEP_NS;
}
/* An error of a call below, in words. */
const char *tree_explain(const struct tree *tree, enum rt_error err);

RT_CHECKED RT_BLOCKS enum rt_error tree_load(struct tree *tree, rt_time deadline);
RT_CHECKED RT_BLOCKS enum rt_error tree_save(struct tree *tree);
/* NULL if it is not open. */
struct open_layer *tree_find(const struct tree *tree, uint32_t number);
/* With its ancestors; they stay open. INVALID: the chain is broken. */
RT_CHECKED RT_BLOCKS enum rt_error tree_open(struct tree *tree, uint32_t number, rt_time deadline,
                                             struct open_layer **out);
/* The empty VHDs of a layer, in place of any that a crash has left. */
RT_CHECKED RT_BLOCKS enum rt_error tree_create(struct tree *tree, const struct layer *layer);
/* The files of a layer that is closed. */
RT_CHECKED RT_BLOCKS enum rt_error tree_remove_disks(struct tree *tree, uint32_t number);
RT_CHECKED RT_BLOCKS enum rt_error tree_remove_memory(struct tree *tree, uint32_t state);
RT_CHECKED RT_BLOCKS enum rt_error tree_flush(struct tree *tree, struct open_layer *layer);
/* Notes the sizes of the open layers in the manifest. */
void tree_measure(struct tree *tree);
/* As a place's. Files grow again after tree_unsettle. */
RT_CHECKED RT_BLOCKS enum rt_error tree_settle(struct tree *tree, rt_time deadline);
void tree_unsettle(struct tree *tree);
/* Closes a layer and its descendants, all for 0, without writing. Nobody uses them. */
RT_BLOCKS void tree_close(struct tree *tree, uint32_t number);

/* ---- tree_copy.c ---- */

/* Opens the active layer and all snapshots, and looks for their memory. */
RT_CHECKED RT_BLOCKS enum rt_error tree_open_all(struct tree *tree);

struct tree_copy {
    struct tree *from, *to; /* both loaded; `to` may have further disks, which end up empty */
    uint32_t present;       /* a layer of `from` that nobody writes: the copy's active one */
    /* Optional, and may block: after each piece; an error ends the copy. */
    enum rt_error (*progress)(void *context, uint64_t bytes);
    /* Optional, and may block: removes a base of `to` that does not open, so that it is made anew. */
    enum rt_error (*discard_base)(void *context, uint32_t disk);
    void *context;
    /* Results. */
    uint64_t bytes;
    uint32_t memories_dropped; /* because the copy has another identity or other hardware */
};
/* Replaces all that `to` has with that layer and all snapshots. Its manifest stays `incomplete`,
 * for the caller to clear and save. If `from` does not open, `to` is not touched. */
RT_CHECKED RT_BLOCKS enum rt_error tree_copy(struct tree_copy *copy);

#endif
