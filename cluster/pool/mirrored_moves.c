/* cluster/pool/mirrored_moves.c - makes a mirror's moves of the plan, a batch at a time (P10).
 *
 *     FILLS ──► its slabs are claimed, and the marks given ──► IS_FULL ──► IS_PROPOSED ──► NONE
 *       └──────────────── it is spoiled, and is begun again ◄─────┘        by the keeper
 *
 * Once the epoch is over the node may follow a later plan, so the list of moves is not looked at then. */
#include "cluster/pool/pool_parts.h"

#include "rt/basics.h"

#define BATCH_NS (10 * RT_S) /* after this time a batch takes no further move */
#define ATTEMPTS 5U /* the attempts at a batch; each pause is a second longer than the last */
#define PAUSE_NS (120 * RT_S) /* how long plans omit a mirror after its last attempt */

uint32_t moves_left(const struct mirrored *mirror)
{
    const struct pool_volume *volume = mirrored_volume(mirror);
    return mirror->is_over || mirror->ended_plan == mirror->service->plan.number
               ? 0
               : volume->moves.count - volume->moved;
}

static bool is_usable(const struct mirrored *mirror, uint32_t drive)
{
    return mirrored_is_current(mirror, drive) && mirror->links[drive].state == LINK_READY;
}

/* Returns whether a move is safe now. The new drive may have died unnoticed, so a copy that
 * stays has to be usable too. */
static bool may_make(const struct mirrored *mirror, struct pool_move move)
{
    const struct pool_copy *copies =
        mirrored_copies(mirror, move.slab * mirror->layout->slab_sectors);
    bool has_other = false;
    for (uint32_t i = 0; i < mirror->shape->copies; i++) {
        has_other |= i != move.copy && is_usable(mirror, copies[i].drive);
    }
    return has_other && is_usable(mirror, move.to.drive);
}

static bool is_sound(const struct mirrored *mirror)
{
    return !mirror->is_over && !mirror->batch.is_spoiled;
}

static void leave_batch(struct mirrored *mirror, bool has_succeeded)
{
    mirror->batch.is_spoiled |= !has_succeeded;
    if (--mirror->batch.users == 0) {
        mirrored_changed(mirror);
    }
}

/* ---- filling ---- */

void moves_write(struct mirrored *mirror, const struct rt_disk_request *piece)
{
    const struct pool_volume *volume = mirrored_volume(mirror);
    if (mirror->batch.step == BATCH_NONE || !is_sound(mirror) ||
        RT_PLANTED(pool_move_misses_writes)) {
        return;
    }
    const uint64_t slab = piece->sector / mirror->layout->slab_sectors;
    uint32_t at = volume->moved;
    while (at < mirror->batch.end && volume->moves.items[at].slab != slab) {
        at++;
    }
    if (at < mirror->batch.end) {
        const struct pool_copy to = volume->moves.items[at].to;
        struct rt_disk_request change = *piece;
        RT_REACHED("a slab of a mirror is written while it moves");
        RT_ASSERT(mirror->rt, mirror->batch.step == BATCH_FILLS); /* P10 */
        change.sector = pool_drive_sector(mirror->layout, to, piece->sector);
        mirror->batch.users++;
        leave_batch(mirror, link_run(&mirror->links[to.drive], &change) == RT_OK);
    }
}

/* Adds the plan's next moves to the batch and copies their slabs to the new drives, until the batch
 * is full, its time is up or a move fails. Several of these tasks run at once. */
RT_BLOCKS static void fill(struct rt *rt, void *context)
{
    struct mirrored *mirror = context;
    const struct pool_volume *volume = mirrored_volume(mirror);
    struct batch *batch = &mirror->batch;
    bool goes_on = true;
    while (goes_on && is_sound(mirror) && rt_now(rt) < batch->closes_at &&
           batch->end - volume->moved < min_u64(moves_left(mirror), POOL_BATCH_MOVES)) {
        const struct pool_move move = volume->moves.items[batch->end++];
        const uint64_t first = move.slab * mirror->layout->slab_sectors;
        drive_set_put(&batch->targets, move.to.drive, true);
        goes_on =
            may_make(mirror, move) &&
            repair_before_read(mirror, first,
                               pool_slab_end(mirror->layout, mirror->shape, first)) == RT_OK &&
            repair_fill_slab(mirror, move.slab, move.to);
    }
    mirror->batch.fillers--;
    leave_batch(mirror, goes_on);
    mirrored_task_ends(mirror);
}

/* ---- switching ---- */

/* Claims the batch's slabs, gives their marks to the new drives, and waits for the keeper to
 * commit the batch. */
RT_BLOCKS static void switch_over(struct mirrored *mirror)
{
    const struct pool_volume *volume = mirrored_volume(mirror);
    const uint64_t slab_sectors = mirror->layout->slab_sectors;
    struct batch *batch = &mirror->batch;
    struct claim claims[POOL_BATCH_MOVES];
    uint32_t count = 0;
    for (bool goes_on = true; goes_on && is_sound(mirror) && volume->moved + count < batch->end;
         count++) {
        const struct pool_move move = volume->moves.items[volume->moved + count];
        claims[count] = (struct claim){.first = move.slab * slab_sectors,
                                       .end = (move.slab + 1) * slab_sectors};
        goes_on = mirrored_claim(mirror, &claims[count]) && marks_give_slab(mirror, move);
    }
    batch->step = is_sound(mirror) ? BATCH_IS_FULL : BATCH_NONE;
    mirrored_changed(mirror);
    /* The wait lasts until the keeper knows the outcome, or the epoch ends. */
    while (batch->step != BATCH_NONE && mirrored_wait(mirror, &mirror->changed, RT_FOREVER)) {
    }
    while (count > 0) {
        mirrored_release(mirror, &claims[--count]);
    }
}

/* A proposal cannot be taken back, so it is repeated until it succeeds. */
enum rt_error moves_commit(struct mirrored *mirror)
{
    struct pool_volume *volume = mirrored_volume(mirror);
    struct batch *batch = &mirror->batch;
    struct mirror_entry next = volume->entry;
    RT_ASSERT(mirror->rt, batch->users == 0 && !mirror->has_open_drop);                   /* P10 */
    RT_ASSERT(mirror->rt, next.plan == mirror->service->plan.number && !next.is_settled); /* P11 */

    for (uint32_t at = volume->moved; at < batch->end; at++) {
        batch->is_spoiled |= !may_make(mirror, volume->moves.items[at]);
    }

    if (batch->step == BATCH_IS_PROPOSED || !batch->is_spoiled) {
        batch->step = BATCH_IS_PROPOSED;
        next.moved = batch->end;
        mirrored_show(mirror, (struct pool_sight){.what = POOL_MOVES,
                                                  .version = next.version,
                                                  .plan = next.plan,
                                                  .moved = next.moved,
                                                  .moves = &volume->moves.items[volume->moved],
                                                  .move_count = batch->end - volume->moved});
        const enum rt_error err = pool_commit(volume, &next);
        links_void_proofs(mirror);
        if (err != RT_OK || mirror->is_over) {
            return err;
        }

        RT_REACHED("copies of a mirror move to other drives");
        for (uint32_t at = volume->moved; at < batch->end; at++) {
            marks_forgive(mirror, volume->moves.items[at]);
        }
        pool_apply_moves(volume, batch->end);
        mirror->enough = mirror->shape->drives;
    }

    batch->step = BATCH_NONE;
    mirrored_changed(mirror);
    return RT_OK;
}

/* ---- the mover ---- */

/* Copies a batch of slabs to their new drives in parallel, and waits for the moves to be committed.
 * A batch that fails or is empty has `is_spoiled` set. */
RT_BLOCKS static void run_batch(struct mirrored *mirror)
{
    struct batch *batch = &mirror->batch;
    const uint32_t first = mirrored_volume(mirror)->moved;
    *batch = (struct batch){
        .step = BATCH_FILLS, .end = first, .closes_at = rt_now(mirror->rt) + BATCH_NS};
    while (batch->fillers < mirror->service->settings->repair_depth &&
           mirrored_spawn(mirror, "pool rebuild", fill, mirror, NULL)) {
        batch->fillers++;
        batch->users++;
    }
    /* Both waits end with the requests to the drives, or with the epoch. */
    while (batch->fillers > 0 && mirrored_wait(mirror, &mirror->changed, RT_FOREVER)) {
    }
    batch->is_spoiled |= batch->end == first;
    if (is_sound(mirror)) {
        switch_over(mirror);
    }
    batch->step = BATCH_NONE;
    while (batch->users > 0 && mirrored_wait(mirror, &mirror->changed, RT_FOREVER)) {
    }
}

/* Runs batches until the mirror has no moves left. After ATTEMPTS failed batches in a row, it ends
 * and postpones the rest by PAUSE_NS. */
RT_BLOCKS static void move_all(struct rt *rt, void *context)
{
    struct mirrored *mirror = context;
    while (moves_left(mirror) > 0) {
        run_batch(mirror);
        RT_SOMETIMES(mirror->batch.is_spoiled, "a drive fails while copies move to it");
        mirror->spoiled_batches = mirror->batch.is_spoiled ? mirror->spoiled_batches + 1 : 0;
        if (mirror->spoiled_batches >= ATTEMPTS) {
            mirror->moves_again_at = rt_now(rt) + PAUSE_NS;
            break;
        }
        (void)mirrored_sleep(mirror, rt_now(rt) + (mirror->spoiled_batches * RT_S));
    }
    mirror->spoiled_batches = 0;
    mirror->has_mover = false;
    mirrored_task_ends(mirror);
}

bool moves_tend(struct mirrored *mirror)
{
    if (moves_left(mirror) == 0 || rt_now(mirror->rt) < mirror->moves_again_at ||
        pool_plan_is_outdated(mirror->service)) {
        RT_SOMETIMES(moves_left(mirror) > 0, "a pool gives up a plan");
        mirror->ended_plan = mirror->service->plan.number;
    } else if (mirror->is_online && !mirror->has_mover) {
        mirror->has_mover = mirrored_spawn(mirror, "pool mover", move_all, mirror, NULL);
        return mirror->has_mover;
    }
    return true;
}
