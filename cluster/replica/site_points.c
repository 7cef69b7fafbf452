/* cluster/replica/site_points.c - merges cuts into a replica's disks, and keeps recovery points.
 *
 *     point 0 ◄─ undo 0 ── point 1 ◄─ undo 1 ── point 2 ◄─ undo 2 ── the disks ◄─ merge ── inbox
 *
 * The disks always hold the latest cut, so a failover to it has nothing to merge. Before a page is
 * first overwritten its content goes, durably, to the undo log of the last point. Rolling back
 * applies undo logs as a merge applies the inbox, and is undone in the same way: that is "cancel". */
#include "cluster/replica/site.h"
#include "rt/reason.h"

#include <string.h>

/* A guest's write preserves its aligned neighbours too, which saves most commits. */
#define PRESERVE_PAGES 16u

/* ---- the list ---- */

uint32_t site_point_find(const struct site *site, uint64_t cut)
{
    for (uint32_t i = 0; i < site->state.in.point_count; i++) {
        if (site->state.in.points[i].cut.id == cut) {
            return i;
        }
    }
    return SITE_POINTS_MAX;
}

uint32_t site_points_offered(const struct site *site, bool only_consistent)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < site->state.in.point_count; i++) {
        const struct site_cut *cut = &site->state.in.points[i].cut;
        count += cut->keep && (cut->consistent || !only_consistent);
    }
    return count;
}

static void set_offered(struct site *site, struct site_cut *cut, bool offered)
{
    if (cut->keep != offered) {
        cut->keep = offered;
        site_say(site, REPLICA_POINT, "",
                 RECORD_VALUES(replica_point, .cut = (int64_t)cut->id, .kept = offered,
                               .consistent = cut->consistent,
                               .points = site_points_offered(site, false),
                               .consistent_points = site_points_offered(site, true)));
    }
}

static void empty_undo(struct site *site, uint32_t index)
{
    spool_delete(&site->spool, &site->state.in.points[index].undo);
    spool_index_clear(site->rt, &site->undo[index]);
}

/* Drops the first or the last recovery point. A point in between is needed by the points before
 * it. */
static void drop_point(struct site *site, uint32_t index)
{
    struct site_receiving *in = &site->state.in;
    RT_ASSERT(site->rt, index == 0 || index + 1 == in->point_count);
    if (in->points[index].cut.id == site->test.cut) {
        site_test_end(site, REASON(WRONG_STATE, "its recovery point had to be dropped"));
    }
    set_offered(site, &in->points[index].cut, false);
    empty_undo(site, index);
    size_t behind = --in->point_count - index;
    memmove(&in->points[index], &in->points[index] + 1, behind * sizeof *in->points);
    memmove(&site->undo[index], &site->undo[index] + 1, behind * sizeof *site->undo);
    site->undo[in->point_count] = (struct spool_index){0};
}

void site_points_truncate(struct site *site, uint32_t first)
{
    RT_ASSERT(site->rt, site_lock_is_held(&site->disks_lock));
    while (site->state.in.point_count > first) {
        drop_point(site, site->state.in.point_count - 1);
    }
}

void site_point_mark(struct site *site)
{
    RT_ASSERT(site->rt, site_lock_is_held(&site->disks_lock));
    struct site_receiving *in = &site->state.in;
    if (in->point_count > 0 && in->points[in->point_count - 1].cut.id == in->latest.id) {
        return;
    }
    if (in->point_count == SITE_POINTS_MAX) {
        drop_point(site, 0);
    }
    in->points[in->point_count++] =
        (struct site_point){.cut = {.id = in->latest.id, .consistent = in->latest.consistent}};
}

/* Drops the oldest points while they are neither offered nor under test. */
static void trim_points(struct site *site)
{
    struct site_receiving *in = &site->state.in;
    for (uint32_t i = 0; i + 1 < in->point_count && site->test.request == 0; i++) {
        spool_index_clear(site->rt, &site->undo[i]);
    }
    while (in->point_count > 0 && !in->points[0].cut.keep &&
           in->points[0].cut.id != site->test.cut) {
        drop_point(site, 0);
    }
}

bool site_points_make_room(struct site *site)
{
    RT_ASSERT(site->rt, site_lock_is_held(&site->disks_lock));
    if (site->state.in.point_count == 0 || site->state.role != SITE_REPLICA) {
        return false;
    }
    site_say(site, REPLICA_ERROR, "the oldest recovery point was dropped for lack of space",
             RECORD_VALUES(replica_error, .cause = 0));
    drop_point(site, 0);
    return site_commit(site);
}

/* ---- undo logs ---- */

/* Appends the current content of these pages to the last undo log, skipping pages that it has.
 * The caller commits. */
RT_BLOCKS static enum rt_error save_pages(struct site *site, const uint64_t *numbers,
                                          uint32_t count)
{
    RT_ASSERT(site->rt, site->state.in.point_count > 0);
    RT_ASSERT(site->rt, count <= BATCH_PAGES);
    uint32_t last = site->state.in.point_count - 1, missing = 0;
    struct spool_file *undo = &site->state.in.points[last].undo;
    uint64_t wanted[BATCH_PAGES];
    enum rt_error err = spool_index_update(&site->spool, *undo, &site->undo[last]);
    for (uint32_t i = 0; i < count; i++) {
        if (spool_index_get(&site->undo[last], numbers[i]) == SPOOL_NOWHERE) {
            wanted[missing++] = numbers[i];
        }
    }
    if (err != RT_OK || missing == 0) {
        return err;
    }
    struct batch *old = rt_alloc(site->rt, sizeof *old);
    if (old == NULL) {
        return RT_NO_MEMORY;
    }
    while (old->count < missing && err == RT_OK) {
        const uint64_t *run = &wanted[old->count];
        err = site_read(site, *run, batch_run_length(run, missing - old->count), old);
    }
    err = err == RT_OK ? spool_append(&site->spool, undo, old) : err;
    err = err == RT_OK ? spool_index_add(site->rt, &site->undo[last], wanted, missing) : err;
    batch_free(site->rt, old);
    return err;
}

/* Makes the failover irreversible after an undo log error, because running the VM matters more
 * than being able to cancel. */
static void give_up_cancel(struct site *site, enum rt_error err)
{
    RT_REACHED("a failover can no longer be cancelled");
    site_complain(site, REASON(WRONG_STATE, "the failover can no longer be cancelled"), err);
    site->state.can_cancel = false;
}

void site_preserve(struct site *site, uint64_t first, uint64_t end)
{
    RT_ASSERT(site->rt, site_lock_is_held(&site->disks_lock));
    if (!site->state.can_cancel) {
        return;
    }
    const struct spool_file *undo = &site->state.in.points[site->state.in.point_count - 1].undo;
    uint64_t before = undo->pages, numbers[BATCH_PAGES];
    enum rt_error err = RT_OK;
    end = (end + PRESERVE_PAGES - 1) / PRESERVE_PAGES * PRESERVE_PAGES;
    end = end < site->relation->pages ? end : site->relation->pages;
    for (uint64_t page = first - first % PRESERVE_PAGES; page < end && err == RT_OK;) {
        uint32_t count = 0;
        for (; page < end && count < BATCH_PAGES; page++) {
            if (site_too_small_for(site, page) == NULL) { /* a neighbour may not exist yet */
                numbers[count++] = page;
            }
        }
        err = save_pages(site, numbers, count);
    }
    if (err != RT_OK) {
        give_up_cancel(site, err);
    }
    if (err != RT_OK || undo->pages != before) {
        site_commit(site);
    }
}

/* ---- whole files ---- */

/* Saves all pages that applying the file will overwrite. */
RT_BLOCKS static enum rt_error save_for(struct site *site, struct spool_file file)
{
    struct spool_segment segment = {0};
    enum rt_error err = RT_OK;
    for (uint64_t at = 0; at < file.pages && err == RT_OK; at += 1 + segment.count) {
        err = spool_read_header(&site->spool, file, at, &segment);
        rt_copy_begin(site->rt);
        err = err == RT_OK ? save_pages(site, segment.numbers, segment.count) : err;
        rt_copy_end(site->rt);
    }
    return err;
}

/* Reads and checks a whole file. With `applies`, also writes its pages to the disks and flushes
 * them. */
RT_BLOCKS static enum rt_error go_through(struct site *site, struct spool_file file, bool applies)
{
    struct batch *batch = rt_alloc(site->rt, sizeof *batch);
    enum rt_error err = batch != NULL ? RT_OK : RT_NO_MEMORY;
    for (uint64_t at = 0; at < file.pages && err == RT_OK;) {
        /* The last segment exists at any scale, so it does not count as copying. */
        if (file.pages - at > BATCH_PAGES) {
            rt_copy_begin(site->rt);
        }
        err = spool_read_next(&site->spool, file, &at, batch);
        rt_copy_end(site->rt);
        rt_copy_begin(site->rt);
        if (err == RT_OK && applies) {
            err = site_write(site, batch);
        }
        rt_copy_end(site->rt);
    }
    batch_free(site->rt, batch);
    return err == RT_OK && applies && file.pages > 0 ? site_flush(site) : err;
}

enum rt_error site_points_verify(struct site *site, uint32_t first)
{
    RT_ASSERT(site->rt, site_lock_is_held(&site->disks_lock));
    enum rt_error err = RT_OK;
    for (uint32_t i = first; i < site->state.in.point_count && err == RT_OK; i++) {
        err = go_through(site, site->state.in.points[i].undo, false);
    }
    return err;
}

enum rt_error site_point_damage(struct site *site, uint32_t index)
{
    RT_ASSERT(site->rt, site_lock_is_held(&site->disks_lock));
    struct spool_file *undo = &site->state.in.points[index].undo;
    struct rt_page page = {0};
    uint8_t bytes[RT_PAGE_BYTES];
    enum rt_error err =
        undo->pages > 1 ? spool_read_page(&site->spool, *undo, 1, &page) : RT_NOT_FOUND;
    if (err != RT_OK) {
        return err;
    }
    rt_page_bytes(site->rt, page, 0, RT_PAGE_BYTES, bytes);
    rt_page_unref(site->rt, page);
    bytes[0]++;
    err = rt_page_make(site->rt, &(struct rt_slice){.bytes = bytes, .length = RT_PAGE_BYTES}, 1,
                       &page);
    if (err == RT_OK) {
        site_say(
            site, REPLICA_DAMAGED, "",
            RECORD_VALUES(replica_damaged, .cut = (int64_t)site->state.in.points[index].cut.id));
        err = spool_write_page(&site->spool, undo, 1, page);
        rt_page_unref(site->rt, page);
    }
    return err;
}

/* ---- work ---- */

/* Ends the pending work, and commits that the replica's disks hold `cut` (0 for none). */
RT_BLOCKS static enum rt_error arrive_at(struct site *site, uint64_t cut)
{
    struct site_receiving *in = &site->state.in;
    if (cut != in->latest.id) {
        in->latest = (struct site_cut){.id = cut};
        site_say(site, REPLICA_RECEIVED, "", RECORD_VALUES(replica_received, .cut = (int64_t)cut));
    }
    in->is_own &= cut == in->merged;
    in->merged = cut;
    in->work = SITE_IDLE;
    spool_delete(&site->spool, &in->inbox);
    trim_points(site);
    if (site_commit(site) && cut != 0) {
        site_say(site, REPLICA_MERGED, "", RECORD_VALUES(replica_merged, .cut = (int64_t)cut));
    }
    return site->closed ? RT_CANCELLED : RT_OK;
}

/* Verifies the inbox and saves the pages that it will overwrite. These are all the steps of a
 * merge that can fail without changing the disks. */
RT_BLOCKS static enum rt_error prepare_merge(struct site *site)
{
    struct site_receiving *in = &site->state.in;
    enum rt_error err = go_through(site, in->inbox, false);
    if (err != RT_OK) {
        return err;
    }
    for (uint32_t i = 0; i < in->point_count && in->is_copy; i++) {
        set_offered(site, &in->points[i].cut, false);
    }
    trim_points(site);
    do {
        bool saves = in->point_count > 0 && !RT_PLANTED(replica_keeps_no_undo);
        err = saves ? save_for(site, in->inbox) : RT_OK;
    } while (err == RT_NO_SPACE && site_points_make_room(site));
    if (err == RT_INVALID) {
        site_complain(site, REASON(WRONG_STATE, "the recovery points were dropped"), err);
        site_points_truncate(site, 0);
    } else if (err != RT_OK) {
        return err;
    }
    in->work = SITE_MERGING;
    return site_commit(site) ? RT_OK : RT_CANCELLED;
}

/* Writes the received cut to the replica's disks. If the cut is to be kept, offers it as a recovery
 * point and withdraws the oldest ones beyond the limit. */
RT_BLOCKS static enum rt_error merge(struct site *site)
{
    struct site_receiving *in = &site->state.in;
    enum rt_error err = in->work == SITE_RECEIVED ? prepare_merge(site) : RT_OK;
    if (err != RT_OK) {
        return err;
    }
    site_step(site, "merge");
    do {
        err = go_through(site, in->inbox, true);
    } while (err == RT_NO_SPACE && site_points_make_room(site));
    if (err != RT_OK) {
        return err;
    }
    site_step(site, "merged");
    uint32_t most = site->vm->sites[site->vm->site].points;
    if (in->latest.keep && most > 0) {
        for (uint32_t i = 0; site_points_offered(site, false) >= most; i++) {
            set_offered(site, &in->points[i].cut, false);
        }
        site_point_mark(site);
        set_offered(site, &in->points[in->point_count - 1].cut, true);
    }
    return arrive_at(site, in->latest.id);
}

/* Applies undo logs, newest first, until the disks hold start.cut. The last point is the state
 * before the roll-back, so its log is not applied. */
RT_BLOCKS static enum rt_error roll_back(struct site *site)
{
    struct site_state *state = &site->state;
    uint32_t target = site_point_find(site, state->start.cut);
    if (target == SITE_POINTS_MAX) {
        return RT_INVALID;
    }
    for (uint32_t i = state->in.point_count - 1; i-- > target;) {
        site_step(site, REPLICA_STEP_ROLL_BACK);
        enum rt_error err = state->can_cancel ? save_for(site, state->in.points[i].undo) : RT_OK;
        if (err != RT_OK) {
            give_up_cancel(site, err);
        }
        site_commit(site);
        err = go_through(site, state->in.points[i].undo, true);
        if (err != RT_OK) {
            return err;
        }
    }
    if (state->role != SITE_REPLICA) {
        state->in.work = SITE_IDLE;
        return site_commit(site) ? RT_OK : RT_CANCELLED;
    }
    site_points_truncate(site, target + 1);
    empty_undo(site, target);
    return arrive_at(site, state->start.cut);
}

/* Undoes a failover by applying the last undo log, and makes the site a replica again. */
RT_BLOCKS static enum rt_error cancel(struct site *site)
{
    struct site_state *state = &site->state;
    uint32_t last = state->in.point_count - 1;
    site_step(site, "undo");
    enum rt_error err = go_through(site, state->in.points[last].undo, true);
    if (err != RT_OK) {
        return err;
    }
    empty_undo(site, last);
    state->role = SITE_REPLICA;
    state->can_cancel = false;
    state->life = state->life_before;
    site_say(site, REPLICA_LIFE, "",
             RECORD_VALUES(replica_life, .request = state->start.request,
                           .cut = (int64_t)state->in.latest.id, .how = REPLICA_HOW_CANCELLED,
                           .life = state->life.number));
    return arrive_at(site, state->in.latest.id);
}

/* Abandons damaged data, and falls back to the previous cut or to none. The sender then finds
 * the replica out of sequence. */
RT_BLOCKS static enum rt_error give_up_damaged(struct site *site)
{
    RT_REACHED("a replica gives up a damaged cut");
    struct site_state *state = &site->state;
    if (state->in.work == SITE_RECEIVED) {
        return arrive_at(site, state->in.merged);
    }
    site_fail_start(site, REASON(DAMAGED, "the recovery point is damaged"));
    if (state->role == SITE_FAILED_OVER) {
        state->life = state->life_before;
    }
    site_become_replica(site, state->in.from, 0);
    return arrive_at(site, 0);
}

enum rt_error site_work(struct site *site)
{
    RT_ASSERT(site->rt, site_lock_is_held(&site->disks_lock));
    uint32_t work = site->state.in.work;
    if (work == SITE_IDLE) {
        return RT_OK;
    }
    enum rt_error err = work == SITE_CANCELLING     ? cancel(site)
                        : work == SITE_ROLLING_BACK ? roll_back(site)
                                                    : merge(site);
    if (err != RT_OK && err != site->work_error) {
        site_complain(
            site,
            err == RT_NOT_FOUND
                ? REASON(INCOMPLETE, "a disk of the replica is missing")
                : REASON(STORAGE_OFFLINE, "changes cannot be applied to the replica's disks"),
            err);
    }
    site->work_error = err == RT_INVALID ? give_up_damaged(site) : err;
    RT_ASSERT(site->rt, site->work_error != RT_OK || site->state.in.work == SITE_IDLE);
    if (site->work_error == RT_OK) {
        rt_signal_all(site->rt, &site->changed);
    }
    return site->work_error;
}
