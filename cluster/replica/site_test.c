/* cluster/replica/site_test.c - a test failover: a second VM that sees one recovery point.
 *
 * A page is taken from the test's scratch file, or else from the first undo log since its point that
 * has it, or else from the disks. The disks are read first and the logs asked afterwards: a merge
 * saves a page before it overwrites it, so the two need no lock between them. */
#include "cluster/replica/site.h"

#include "cluster/storage/layout.h"

#include "san/scsi/scsi_device.h"

#include <string.h>

const char *site_test_start(struct site *site, uint32_t request, uint64_t cut)
{
    const struct site_receiving *in = &site->state.in;
    enum rt_error err = RT_OK;
    RT_ASSERT(site->rt, site_lock_is_held(&site->disks_lock));
    RT_ASSERT(site->rt, site->test.request == 0);
    for (uint32_t i = site_point_find(site, cut); i < in->point_count && err == RT_OK; i++) {
        err = spool_index_update(&site->spool, in->points[i].undo, &site->undo[i]);
    }
    if (err != RT_OK || site->closed) {
        return site_error_text(site->closed ? RT_CANCELLED : err);
    }
    site->test.request = request;
    site->test.cut = cut;
    site_step(site, "start test");
    site_say(site, REPLICA_LIFE, "",
             RECORD_VALUES(replica_life, .request = request, .cut = (int64_t)cut,
                           .how = REPLICA_HOW_TEST, .life = site->state.life.number));
    return NULL;
}

void site_test_boot(struct site *site)
{
    const char *why = NULL;
    if (vms_boot(site->relation->test_record, &why) != RT_OK) {
        site_test_end(site, why);
    } else if (site->test.request == 0) {
        RT_REACHED("a test failover ends during its boot");
        vms_turn_off(site->relation->test_record); /* The test was ended before the boot began. */
    } else if (vms_instance(site->relation->test_record) != NULL) {
        layout_show_sizes(site->relation->grows, vms_instance(site->relation->test_record));
    }
}

void site_test_end(struct site *site, const char *why)
{
    struct site_test *test = &site->test;
    if (test->request == 0) {
        return;
    }
    vms_turn_off(site->relation->test_record);
    relation_answer(site->relation, test->request, why, REPLICA_FAILED);
    spool_delete(&site->spool, &test->scratch);
    spool_index_clear(site->rt, &test->index);
    test->request = 0;
    test->cut = 0;
}

/* ---- reading ---- */

/* Finds the file and position of the test copy's version of a page. Returns SPOOL_NOWHERE if the
 * version on the disks applies. */
static uint64_t find_version(const struct site *site, uint64_t number, struct spool_file *file)
{
    uint64_t position = spool_index_get(&site->test.index, number);
    *file = site->test.scratch;
    for (uint32_t i = site_point_find(site, site->test.cut);
         i < site->state.in.point_count && position == SPOOL_NOWHERE; i++) {
        position = spool_index_get(&site->undo[i], number);
        *file = site->state.in.points[i].undo;
    }
    return position;
}

/* Reads pages as the test copy sees them. Pages beyond the replicated disks belong to excluded
 * disks, which begin empty. */
RT_BLOCKS static enum rt_error read_view(struct site *site, uint64_t first, uint32_t count,
                                         struct batch *out)
{
    RT_ASSERT(site->rt, count > 0 && count <= BATCH_PAGES);
    batch_clear(site->rt, out);
    enum rt_error err = first < site->relation->pages ? site_read(site, first, count, out) : RT_OK;
    for (uint32_t i = 0; i < count && err == RT_OK; i++) {
        struct spool_file file;
        uint64_t position = find_version(site, first + i, &file);
        if (i == out->count) {
            batch_add(site->rt, out, first + i, (struct rt_page){0}, 0);
        }
        if (position != SPOOL_NOWHERE) {
            rt_page_unref(site->rt, out->data[i].page);
            out->data[i].page = (struct rt_page){0};
            err = spool_read_page(&site->spool, file, position, &out->data[i].page);
        }
    }
    return err;
}

/* The part of the page at byte `at` that lies before byte `end`. */
static struct rt_slice part_at(uint64_t at, uint64_t end)
{
    uint32_t offset = (uint32_t)(at % RT_PAGE_BYTES), left = RT_PAGE_BYTES - offset;
    return (struct rt_slice){.offset = offset,
                             .length = end - at < left ? (uint32_t)(end - at) : left};
}

/* Fills the request's slices with what the test VM sees from byte offset `at`. `view` is scratch
 * space. */
RT_BLOCKS static enum rt_error read_bytes(struct site *site, uint64_t at,
                                          struct rt_disk_request *request, struct batch *view)
{
    uint64_t end = at + request->sectors * 512;
    enum rt_error err = RT_OK;
    while (at < end && err == RT_OK) {
        uint64_t first = at / RT_PAGE_BYTES, count = (end - 1) / RT_PAGE_BYTES + 1 - first;
        err = read_view(site, first, count < BATCH_PAGES ? (uint32_t)count : BATCH_PAGES, view);
        for (uint32_t i = 0; i < view->count && err == RT_OK; i++) {
            struct rt_slice part = part_at(at, end);
            part.page = view->data[i].page;
            err = scsi_slices_add(site->rt, &request->slices, part);
            if (err == RT_OK) {
                (void)rt_page_ref(site->rt, part.page);
            }
            at += part.length;
        }
    }
    if (err != RT_OK) {
        rt_release(site->rt, &request->slices);
    }
    return err;
}

/* ---- writing ---- */

/* Stores a page that the test copy has written in the scratch file (replica.h R7). */
RT_BLOCKS static enum rt_error keep_page(struct site *site, uint64_t number, struct rt_page page)
{
    struct site_test *test = &site->test;
    RT_ASSERT(site->rt, site_lock_is_held(&test->lock));
    uint64_t position = spool_index_get(&test->index, number);
    position = position != SPOOL_NOWHERE ? position : test->scratch.pages;
    enum rt_error err = test->request != 0
                            ? spool_write_page(&site->spool, &test->scratch, position, page)
                            : RT_CANCELLED;
    return err == RT_OK ? spool_index_set(site->rt, &test->index, number, position) : err;
}

/* The page `old` with one part replaced by the request's bytes from `offset` on, or by zeroes. */
static enum rt_error patch(struct rt *rt, struct rt_page old, struct rt_slice part,
                           const struct rt_disk_request *request, uint64_t offset,
                           struct rt_page *out)
{
    uint8_t bytes[RT_PAGE_BYTES];
    rt_page_bytes(rt, old, 0, sizeof bytes, bytes);
    memset(bytes + part.offset, 0, part.length);
    if (request->op == RT_DISK_WRITE) {
        scsi_slices_bytes(rt, &request->slices, offset, part.length, bytes + part.offset);
    }
    return rt_page_make(rt, &(struct rt_slice){.bytes = bytes, .length = sizeof bytes}, 1, out);
}

/* Stores a write of the test VM, at byte offset `begin`, in the scratch file. Partial pages are
 * merged with their present content. */
RT_BLOCKS static enum rt_error write_bytes(struct site *site, uint64_t begin,
                                           const struct rt_disk_request *request,
                                           struct batch *view)
{
    uint64_t end = begin + request->sectors * 512;
    struct batch_reader reader = {.slices = &request->slices};
    enum rt_error err = RT_OK;
    for (uint64_t at = begin; at < end && err == RT_OK;) {
        struct rt_slice part = part_at(at, end);
        struct rt_page page = {0};
        if (part.length < RT_PAGE_BYTES || begin % RT_PAGE_BYTES != 0) {
            err = read_view(site, at / RT_PAGE_BYTES, 1, view);
            if (err == RT_OK) {
                err = patch(site->rt, view->data[0].page, part, request, at - begin, &page);
            }
        } else if (request->op == RT_DISK_WRITE) {
            err = batch_reader_next(site->rt, &reader, RT_PAGE_BYTES, &page);
        }
        if (RT_PLANTED(replica_test_writes_through) && err == RT_OK) {
            batch_clear(site->rt, view);
            batch_add(site->rt, view, at / RT_PAGE_BYTES, page, 0);
            err = site_write(site, view);
        }
        err = err == RT_OK ? keep_page(site, at / RT_PAGE_BYTES, page) : err;
        rt_page_unref(site->rt, page);
        at += part.length;
    }
    return err;
}

enum rt_error site_test_run(struct site *site, uint64_t first_page, struct rt_disk_request *request)
{
    uint64_t at = first_page * RT_PAGE_BYTES + request->sector * 512;
    if (request->op == RT_DISK_FLUSH || request->op == RT_DISK_BLOCK_STATUS) {
        request->allocated = true;
        request->allocated_sectors = request->sectors;
        return RT_OK; /* a test does not outlive its node, so nothing has to be durable */
    }
    if (request->op == RT_DISK_COMPARE_AND_WRITE) {
        return RT_INVALID;
    }
    uint32_t test = site->test.request;
    enum rt_error err = RT_CANCELLED;
    site_lock(site->rt, &site->test.lock);
    if (test != 0 && test == site->test.request) {
        err = request->op == RT_DISK_READ ? read_bytes(site, at, request, &site->test.view)
                                          : write_bytes(site, at, request, &site->test.view);
    }
    batch_clear(site->rt, &site->test.view);
    site_unlock(site->rt, &site->test.lock);
    return err;
}
