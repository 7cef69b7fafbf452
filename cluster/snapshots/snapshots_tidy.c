/* cluster/snapshots/snapshots_tidy.c - removes and merges deleted layers (manifest.h M3).
 *
 * The manifest alone says what is left to do, and each step leaves a valid tree on the medium. So
 * the work can stop after any step, or within one, and go on later on any node. */
#include "cluster/snapshots/snapshots_parts.h"

#include "cluster/base/format.h"
#include "cluster/base/tasks.h"
#include "rt/basics.h"

#define REST_NS  (RT_S / 4)
#define RETRY_NS (5 * RT_S)

typedef enum rt_error chore(struct keeper *keeper, struct layer *layer);

/* Deletes the file with a layer's saved memory, and saves the manifest. */
RT_BLOCKS static enum rt_error remove_memory(struct keeper *keeper, struct layer *layer)
{
    keeper_step(keeper, "remove memory");
    rt_copy_begin(keeper->rt); /* each block of the file is discarded */
    enum rt_error err = tree_remove_memory(keeper->tree, layer->state);
    (void)rt_copy_pass(keeper->rt);
    if (err != RT_OK) {
        return err;
    }
    layer->memory_bytes = 0;
    return tree_save(keeper->tree);
}

RT_BLOCKS static enum rt_error remove_layer(struct keeper *keeper, struct layer *layer)
{
    keeper_step(keeper, "remove disks");
    tree_close(keeper->tree, layer->number);
    enum rt_error err = tree_remove_disks(keeper->tree, layer->number);
    if (err != RT_OK) {
        return err;
    }
    manifest_remove(&keeper->tree->manifest, layer->number);
    return tree_save(keeper->tree);
}

/* Points a layer's stale VHD headers at its current parent. Opening the layer rewrites them. */
RT_BLOCKS static enum rt_error reconnect(struct keeper *keeper, struct layer *layer)
{
    struct open_layer *open = NULL;
    keeper_step(keeper, "reconnect");
    enum rt_error err = tree_open(keeper->tree, layer->number, tree_deadline(keeper->tree), &open);
    if (err != RT_OK) {
        return err;
    }
    layer->stale_header = false;
    return tree_save(keeper->tree);
}

/* ---- merges ---- */

/* Merges the next block into the parent. Returns NOT_FOUND if no disk from `merging_disk` on has
 * a block left. */
RT_BLOCKS static enum rt_error merge_block(struct keeper *keeper, struct open_layer *open,
                                           bool is_piece)
{
    rt_time began = rt_now(keeper->rt);
    for (; keeper->merging_disk < keeper->vm->disk_count; keeper->merging_disk++) {
        struct vhd_moved moved;
        if (is_piece) {
            rt_copy_begin(keeper->rt);
        }
        enum rt_error err = vhd_merge_block(keeper->rt, open->disks[keeper->merging_disk].vhd,
                                            &moved, tree_deadline(keeper->tree));
        rt_time rest_ns = rt_copy_pass(keeper->rt);
        if (err == RT_OK) {
            const struct snapshot_merged_fields fields = {
                .vm = keeper->vm->number,
                .bytes = (int64_t)moved.bytes,
                .pieces = (int64_t)moved.pieces,
                .took = rt_now(keeper->rt) - began + rest_ns,
                .blocks = (int64_t)moved.blocks,
            };
            rt_record(keeper->rt, &snapshot_record_kinds[SNAPSHOT_MERGED], record_values(&fields),
                      "");
        } else if (err == RT_UNREACHABLE) {
            keeper_problem(keeper, err);
        }
        if (err != RT_NOT_FOUND) {
            return err;
        }
    }
    return RT_NOT_FOUND;
}

/* Merges a layer's remaining blocks, and puts its parent in its place. The gate must be closed. */
RT_BLOCKS static enum rt_error give_up_layer(struct keeper *keeper, struct open_layer *open)
{
    struct tree *tree = keeper->tree;
    uint32_t number = open->number;
    enum rt_error err = RT_OK;
    keeper->merging_disk = 0;
    while (err == RT_OK) { /* a guest that unmaps sectors may have added blocks */
        err = merge_block(keeper, open, false);
    }
    err = err != RT_NOT_FOUND ? err : keeper_flush(keeper);
    if (err != RT_OK) {
        return err;
    }
    keeper_show(keeper, SNAPSHOT_SEES_MERGED, number);
    keeper_step(keeper, "switch");
    RT_ASSERT(keeper->rt, keeper_is_drained(keeper)); /* S2 */
    tree_close(tree, number);
    manifest_absorb(&tree->manifest, number);
    keeper->merging = 0;
    return tree_save(tree);
}

/* Merges the next block of a layer into its parent. When none is left, blocks guest requests while
 * the parent replaces the layer. */
RT_BLOCKS static enum rt_error merge(struct keeper *keeper, struct layer *layer)
{
    struct open_layer *open = NULL;
    bool begins = keeper->merging != layer->number; /* The first step includes one-time work. */
    if (begins) {
        keeper_step(keeper, "merge");
        keeper->merging = layer->number;
        keeper->merging_disk = 0;
    }
    enum rt_error err = tree_open(keeper->tree, layer->number, tree_deadline(keeper->tree), &open);
    if (err != RT_OK) {
        return err;
    }
    err = merge_block(keeper, open, !begins);
    if (err == RT_NOT_FOUND) {
        err = keeper_close_gate(keeper);
        err = err != RT_OK ? err : give_up_layer(keeper, open);
        keeper_open_gate(keeper);
    }
    return err;
}

/* ---- what comes next ---- */

/* Returns the next tidying step and its layer, or NULL. Steps that free space come first. Merges
 * begin at the root, so that no data are copied twice. */
static chore *next_chore(struct keeper *keeper, struct layer **out)
{
    struct manifest *manifest = &keeper->tree->manifest;
    struct layer *merges = NULL;
    for (uint32_t i = 0; i < manifest->count && !manifest->incomplete; i++) {
        struct layer *layer = &manifest->layers[i];
        *out = layer;
        if (manifest_is_deleted(manifest, layer) && layer->memory_bytes > 0) {
            return remove_memory;
        }
        if (manifest_is_garbage(manifest, layer)) {
            return remove_layer;
        }
        if (layer->stale_header) {
            return reconnect;
        }
        if ((merges == NULL || layer->number == keeper->merging) &&
            manifest_merges(manifest, layer)) {
            merges = layer;
        }
    }
    *out = merges;
    return merges != NULL ? merge : NULL;
}

bool keeper_is_tidy(struct keeper *keeper)
{
    struct layer *layer = NULL;
    return next_chore(keeper, &layer) == NULL;
}

/* Performs one cleanup step, if there is one. Removing leftover files of a layer that was never
 * committed comes first. */
RT_BLOCKS static enum rt_error take_step(struct keeper *keeper)
{
    struct layer *layer = NULL;
    enum rt_error err = keeper_load(keeper, rt_now(keeper->rt) + TREE_STEP_NS);
    if (err != RT_OK) {
        return err;
    }
    chore *next = next_chore(keeper, &layer);
    if (!keeper->swept) {
        RT_SOMETIMES(next == merge, "a node finds a merge that was interrupted");
        err = tree_remove_disks(keeper->tree, keeper->tree->manifest.next);
        keeper->swept = err == RT_OK;
        return err;
    }
    if (keeper->tree->manifest.incomplete) { /* somebody may be waiting for a merge */
        format_text(keeper->tree->why, sizeof keeper->tree->why, SNAPSHOT_PROBLEM_INCOMPLETE);
        keeper_problem(keeper, RT_INVALID);
    }
    keeper->look_again = next != NULL;
    return next != NULL ? next(keeper, layer) : RT_OK;
}

/* Returns whether the next merge has to wait until the VM is off, and records that once. */
static bool waits_until_off(struct keeper *keeper)
{
    struct layer *layer = NULL;
    bool waits = keeper->vm->merges_only_off && !vms_is_off(keeper->record) &&
                 keeper->tree != NULL && keeper->tree->loaded && keeper->swept &&
                 next_chore(keeper, &layer) == merge;
    if (waits && !keeper->told_put_off) {
        keeper_step(keeper, SNAPSHOT_STEP_PUT_OFF);
    }
    keeper->told_put_off = waits;
    return waits;
}

static bool has_to_rest(struct keeper *keeper)
{
    return keeper->turn.held || keeper->turn.waiting > 0 || !keeper_has_disks(keeper) ||
           vms_disks_are_busy(keeper->record) || waits_until_off(keeper);
}

/* Runs the background task that removes and merges deleted layers, taking the lock for each step
 * and retrying after errors. */
RT_BLOCKS static void tidy(struct rt *rt, void *context)
{
    struct keeper *keeper = context;
    /* The tree stays open while a lease has only lapsed, and is closed when the VM leaves. */
    while (keeper->look_again && (keeper->tree != NULL || keeper_has_disks(keeper))) {
        /* The wait ends when the current order releases the lock. */
        if (RT_PLANTED(no_merges) || has_to_rest(keeper) ||
            mutex_take(rt, &keeper->turn, RT_FOREVER) != RT_OK) {
            (void)!rt_wait(rt, &keeper->turn.released, rt_now(rt) + REST_NS);
            continue;
        }
        enum rt_error err = take_step(keeper);
        if (err != RT_OK && err != RT_UNREACHABLE && keeper->closers == 0 &&
            keeper_has_disks(keeper)) {
            keeper_problem(keeper, err);
        }
        mutex_release(rt, &keeper->turn);
        rt_copy_rest(rt);
        if (err != RT_OK) {
            (void)!rt_sleep_until(rt, rt_now(rt) + RETRY_NS);
        }
    }
    keeper->tidying = false;
}

void keeper_wake(struct keeper *keeper)
{
    keeper->look_again = true;
    keeper->told_put_off = false;
    if (!keeper->tidying) {
        keeper->tidying = spawn_detached(keeper->rt, "snapshots-tidy", tidy, keeper);
    }
    keeper->lacks_task = !keeper->tidying;
    if (keeper->lacks_task) {
        rt_signal(keeper->rt, &keeper->service->no_task);
    }
}

void snapshots_wake_again(struct rt *rt, void *context)
{
    struct snapshots *service = context;
    rt_time next;
    do {
        next = RT_FOREVER;
        for (uint32_t i = 0; i < service->settings->vm_count; i++) {
            if (service->keepers[i].lacks_task) {
                keeper_wake(&service->keepers[i]);
                next = rt_now(rt) + RT_S;
            }
        }
    } while (rt_wait(rt, &service->no_task, next) != RT_CANCELLED);
}
