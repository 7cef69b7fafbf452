/* cluster/replica/site_log.c - the log of writes: in memory, on its way to the journal, and cut.
 *
 * The log is written asynchronously and is not flushed with the disks. Instead the journal is
 * marked "log open" before the first write, and a node that finds this mark on opening compares
 * the disks. */
#include "cluster/replica/site.h"

#include "rt/basics.h"
#include "rt/thresholds.h"

/* How long a write waits for room in the log buffer before the log is dropped. */
#define BUFFER_WAIT_NS RT_S

int64_t site_log_bytes(const struct site *site)
{
    const struct site_sending *out = &site->state.out;
    return (int64_t)((out->sealed.pages + out->log.pages + site->log.pages) * RT_PAGE_BYTES);
}

static struct batch *take_first(struct site_log *log)
{
    struct batch *batch = log->first;
    log->first = batch->next;
    log->pages -= batch->count;
    if (log->first == NULL) {
        log->last = NULL;
    }
    batch->next = NULL;
    return batch;
}

static struct batch *take_all(struct site_log *log)
{
    struct batch *first = log->first;
    log->first = log->last = NULL;
    log->pages = 0;
    return first;
}

void site_log_drop(struct site *site, const char *why)
{
    struct site_sending *out = &site->state.out;
    if (why != NULL && out->phase != SITE_UNTRACKED) {
        site_say(site, REPLICA_LOG_LOST, why,
                 RECORD_VALUES(replica_log_lost, .extended = site->state.role == SITE_REPLICA,
                               .logged = site_log_bytes(site)));
    }
    while (site->log.first != NULL) {
        batch_free(site->rt, take_first(&site->log));
    }
    RT_ASSERT(site->rt, site->log.pages == 0);
    spool_delete(&site->spool, &out->sealed);
    spool_delete(&site->spool, &out->log);
    out->phase = SITE_UNTRACKED;
    out->cut = (struct site_cut){0};
    site->log.drops++;
    site->sender.epoch++;
    rt_signal_all(site->rt, &site->log.drained);
    rt_signal_all(site->rt, &site->changed);
    if (why != NULL) {
        site_report(site);
    }
}

/* ---- adding ---- */

static bool is_full(const struct site *site)
{
    return site->log.pages > rt_threshold(site->rt, RT_THRESHOLD_REPLICA_BUFFER) / RT_PAGE_BYTES;
}

/* Returns whether the writer has work. The last batch is left to fill up unless the buffer is
 * full, since the buffer may be smaller than a batch. */
static bool has_batch_to_write(const struct site *site)
{
    return site->log.first != site->log.last || is_full(site);
}

bool site_log_prepare(struct site *site)
{
    struct site_log *log = &site->log;
    while (!site->closed && (!log->open || is_full(site))) {
        if (!log->open) {
            site_lock(site->rt, &log->lock);
            site->state.out.log_open = true;
            log->open = log->open || site_commit(site);
            site_unlock(site->rt, &log->lock);
        } else if (!site_wait(site->rt, &log->drained, rt_now(site->rt) + BUFFER_WAIT_NS)) {
            site_log_drop(site, "the disk of the log is too slow");
        }
    }
    return !site->closed;
}

/* Ensures that the log's last batch has room for a page, appending a new batch if needed. Returns
 * false if out of memory. */
static bool make_room(struct site *site)
{
    struct site_log *log = &site->log;
    if (log->last != NULL && log->last->count < BATCH_PAGES) {
        return true;
    }
    struct batch *batch = rt_alloc(site->rt, sizeof *batch);
    if (batch == NULL) {
        return false;
    }
    *(log->last != NULL ? &log->last->next : &log->first) = batch;
    log->last = batch;
    rt_signal(site->rt, &log->filled);
    return true;
}

void site_log_add(struct site *site, uint64_t first, const struct rt_slices *pages)
{
    struct rt *rt = site->rt;
    RT_ASSERT(site->rt, !site->closed);
    RT_ASSERT(site->rt, site->state.out.phase != SITE_UNTRACKED); /* R2 */
    RT_ASSERT(site->rt, site->relation->writes != NULL);          /* R1 */
    struct batch_reader reader = {.slices = pages};
    while (reader.index < pages->count) {
        struct rt_page page;
        if (!make_room(site) || batch_reader_next(rt, &reader, RT_PAGE_BYTES, &page) != RT_OK) {
            site_log_drop(site, "the host has no memory for the log");
            return;
        }
        batch_add(rt, site->log.last, first++, page, 0);
        rt_page_unref(rt, page);
        site->log.pages++;
    }
    if (is_full(site)) {
        RT_SOMETIMES(site->log.first == site->log.last, "the buffer is full before its batch");
        rt_signal(rt, &site->log.filled);
    }
    if (!site->vm->is_job &&
        (uint64_t)site_log_bytes(site) > site_present_pages(site) * RT_PAGE_BYTES / 2) {
        site_log_drop(site, "the log grew beyond half the size of the disks");
    }
}

/* ---- writing ---- */

/* Writes and frees a list of batches, under the log lock. Returns false if the log was dropped. */
RT_BLOCKS static bool write_batches(struct site *site, struct batch *list)
{
    RT_ASSERT(site->rt, site_lock_is_held(&site->log.lock)); /* R1 */
    uint64_t drops = site->log.drops;
    while (list != NULL) {
        struct batch *batch = list;
        list = batch->next;
        for (uint32_t i = 0; i < batch->count; i++) {
            batch->crcs[i] = rt_page_crc32c(site->rt, batch->data[i].page);
        }
        enum rt_error err = drops == site->log.drops
                                ? spool_append(&site->spool, &site->state.out.log, batch)
                                : RT_OK;
        if (err != RT_OK && drops == site->log.drops) {
            site_log_drop(site, err == RT_NO_SPACE ? "no space is left for the log"
                                                   : "a write to the log failed");
        }
        batch_free(site->rt, batch);
        rt_signal_all(site->rt, &site->log.drained);
    }
    return drops == site->log.drops;
}

void site_log_writer(struct site *site)
{
    struct site_log *log = &site->log;
    rt_time until = 0; /* The end of the pause after a batch. */
    while (!site->closed) {
        if (rt_now(site->rt) < until) {
            site_wait(site->rt, &log->filled, until);
            continue;
        }
        if (!has_batch_to_write(site)) {
            site_wait(site->rt, &log->filled, RT_FOREVER); /* until a write, or site_close */
            continue;
        }
        site_lock(site->rt, &log->lock);
        if (has_batch_to_write(site)) {
            rt_copy_begin(site->rt);
            write_batches(site, take_first(log));
            until = rt_copy_pass(site->rt);
            until += rt_now(site->rt);
        }
        site_unlock(site->rt, &log->lock);
    }
}

void site_log_cut(struct site *site, struct site_cut cut)
{
    struct site_sending *out = &site->state.out;
    site_lock(site->rt, &site->log.lock);
    if (out->phase != SITE_UNTRACKED) {
        RT_ASSERT(site->rt, out->cut.id == 0 && out->sealed.pages == 0);
        if (cut.id == 0) {
            cut.id = site_new_id(site);
            site_say(
                site, REPLICA_CUT, "",
                RECORD_VALUES(replica_cut, .cut = (int64_t)cut.id, .consistent = cut.consistent));
        }
        site->sender.cuts++;
        site->sender.due = false;
        if (RT_PLANTED(replica_cut_leaves_tail) || write_batches(site, take_all(&site->log))) {
            RT_ASSERT(site->rt, out->phase != SITE_UNTRACKED); /* R2 */
            out->cut = cut;
            out->sealed = out->log;
            out->log = (struct spool_file){0};
        }
    }
    site_unlock(site->rt, &site->log.lock);
}

void site_log_close(struct site *site)
{
    site_lock(site->rt, &site->log.lock);
    if (site->log.open && site->relation->writes == NULL) {
        site->log.open = false;
        if (!RT_PLANTED(replica_move_drops_tail)) {
            write_batches(site, take_all(&site->log));
        }
        site->state.out.log_open = site_flush(site) != RT_OK;
        site_commit(site);
    }
    site_unlock(site->rt, &site->log.lock);
}
