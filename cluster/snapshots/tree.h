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
#define TREE_STEP_NS    INT64_C(60000000000) /* The timeout of a step that no guest waits for. */

struct tree_disk {
    /* The medium of layer 0. If its `run` is NULL, it gives only the size, and layer 0 is a
     * dynamic VHD in the folder. */
    struct scsi_medium base;
    const char *file; /* the VHD behind `base`, as a path from the folder; or NULL */
    /* The format of the files in the folder. If base.run is NULL, opening layer 0 detects it. */
    enum vhd_format format;
    /* If nonzero, the files may date from before the disk grew, and be as small as this. `base`
     * then takes their size. */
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

/* A VM's manifest and open layers. The structure is too large for a task's stack. */
struct tree {
    struct rt *rt;
    struct folder *folder;
    struct tree_disk *disks;
    uint32_t disk_count;
    uint64_t identity, hardware; /* The initial values for a folder without a manifest. */
    /* An optional callback, called once the manifest is on the medium and before any request
     * relies on it. */
    void (*committed)(void *context);
    void *context;

    bool loaded, unsaved;
    struct manifest manifest;
    struct folder_document document;
    struct open_layer *open;
    struct mutex turn;
    char why[TREE_WHY_BYTES]; /* The explanation of the last INVALID error. */
};

/* Initialises a zeroed tree, which borrows the folder and the disks. */
void tree_init(struct tree *tree, struct rt *rt, struct folder *folder, struct tree_disk *disks,
               uint32_t disk_count);
/* Formats the file name of a disk's layer, such as "disk1.vhd", "disk1-7.avhd" or
 * "disk2-7.avhdx". Returns `out`. */
char *tree_disk_name(const struct tree *tree, uint32_t disk, uint32_t layer,
                     char out[TREE_NAME_BYTES]);
/* Formats the name of a memory file, such as "memory-7.bin". Returns `out`. */
char *tree_memory_name(uint32_t state, char out[TREE_NAME_BYTES]);
static inline rt_time tree_deadline(const struct tree *tree)
{
    return rt_now(tree->rt) + TREE_STEP_NS;
}
/* Returns a sentence for an error of one of the functions below. */
const char *tree_explain(const struct tree *tree, enum rt_error err);

/* Reads the manifest unless it is loaded, or repeats a write of it that has failed (T3). */
RT_CHECKED RT_BLOCKS enum rt_error tree_load(struct tree *tree, rt_time deadline);
RT_CHECKED RT_BLOCKS enum rt_error tree_save(struct tree *tree);
/* Returns layer `number` if it is open, or else NULL. */
struct open_layer *tree_find(const struct tree *tree, uint32_t number);
/* Opens a layer and its ancestors, which all stay open. Returns INVALID if the chain is broken. */
RT_CHECKED RT_BLOCKS enum rt_error tree_open(struct tree *tree, uint32_t number, rt_time deadline,
                                             struct open_layer **out);
/* Creates the empty VHDs of a layer, replacing any that a crash has left. */
RT_CHECKED RT_BLOCKS enum rt_error tree_create(struct tree *tree, const struct layer *layer);
/* Removes the VHDs of a layer, which must be closed. */
RT_CHECKED RT_BLOCKS enum rt_error tree_remove_disks(struct tree *tree, uint32_t number);
RT_CHECKED RT_BLOCKS enum rt_error tree_remove_memory(struct tree *tree, uint32_t state);
RT_CHECKED RT_BLOCKS enum rt_error tree_flush(struct tree *tree, struct open_layer *layer);
/* Notes the sizes of the open layers in the manifest. */
void tree_measure(struct tree *tree);
/* Settles all open layers, as place_kind.settle does. Files do not grow again until
 * tree_unsettle. */
RT_CHECKED RT_BLOCKS enum rt_error tree_settle(struct tree *tree, rt_time deadline);
void tree_unsettle(struct tree *tree);
/* Closes a layer and its descendants without writing, so 0 closes all. None of them may be in
 * use. */
RT_BLOCKS void tree_close(struct tree *tree, uint32_t number);

/* ---- tree_copy.c ---- */

/* Opens the active layer and all snapshots, and checks that their memory files exist. */
RT_CHECKED RT_BLOCKS enum rt_error tree_open_all(struct tree *tree);

struct tree_copy {
    struct tree *from, *to; /* both loaded; `to` may have further disks, which end up empty */
    /* The layer of `from` that becomes the copy's active one. Nobody may write to it. */
    uint32_t present;
    /* An optional callback after each piece, which may block. An error ends the copy. */
    enum rt_error (*progress)(void *context, uint64_t bytes);
    /* An optional callback that removes a base of `to` that does not open, so that it is created
     * again. It may block. */
    enum rt_error (*discard_base)(void *context, uint32_t disk);
    void *context;
    /* Results. */
    uint64_t bytes;
    /* The memory files left out because the copy has another identity or other hardware. */
    uint32_t memories_dropped;
};
/* Replaces the content of `to` with layer `present` and all snapshots of `from`. The new
 * manifest stays `incomplete`, for the caller to clear and save. If `from` does not open, `to`
 * is not touched. */
RT_CHECKED RT_BLOCKS enum rt_error tree_copy(struct tree_copy *copy);

#endif
