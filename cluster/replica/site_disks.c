/* cluster/replica/site_disks.c - reads, writes and scans a site's disks as one row of pages.
 *
 * Each disk has a stretch of the row for the most that it may grow to, so no page ever moves. */
#include "cluster/replica/site.h"

#include "cluster/storage/layout.h"
#include "rt/basics.h"
#include "rt/wire_bytes.h"

#include <string.h>

/* A hole of fewer pages than this is read rather than skipped. */
#define SCAN_PAGES_MIN 16u
/* Holes and data are asked for in ranges of at most 1 TiB. */
#define STATUS_PAGES_MAX (UINT64_C(1) << 28)

void flight_end(struct relation *relation, struct flight **list, const struct flight *flight)
{
    while (*list != flight) {
        list = &(*list)->next;
    }
    *list = flight->next;
    rt_signal_all(relation->service->rt, &relation->landed);
}

enum rt_error site_run(struct site *site, const char *volume, struct rt_disk_request *request)
{
    struct relation *relation = site->relation;
    if (site->closed) {
        return RT_CANCELLED;
    }
    struct flight flight = {.request = request, .next = relation->own};
    relation->own = &flight;
    enum rt_error err =
        storage_run(relation->service->storage, volume, request, rt_now(site->rt) + SITE_DISK_NS);
    flight_end(relation, &relation->own, &flight);
    return site->closed ? RT_CANCELLED : err;
}

/* ---- sizes ---- */

static uint64_t pages_now(const struct site *site, const struct replica_disk *disk)
{
    const struct vm_layout *grows = site->relation->grows;
    uint64_t bytes = grows != NULL ? layout_size(grows->current, disk->part) : 0;
    return bytes > 0 ? bytes / RT_PAGE_BYTES : disk->pages;
}

/* Returns the disk that holds `*page`, and makes `*page` relative to that disk. */
static const struct replica_disk *find_disk(const struct site *site, uint64_t *page)
{
    const struct replica_disk *disk = site->vm->disks;
    RT_ASSERT(site->rt, *page < site->relation->pages);
    for (; *page >= disk->pages; disk++) {
        *page -= disk->pages;
    }
    return disk;
}

const struct replica_disk *site_too_small_for(const struct site *site, uint64_t page)
{
    const struct replica_disk *disk = site->relation->grows != NULL ? find_disk(site, &page) : NULL;
    return disk != NULL && page >= pages_now(site, disk) ? disk : NULL;
}

uint64_t site_present_pages(const struct site *site)
{
    uint64_t pages = site->relation->pages;
    for (uint32_t i = 0; site->relation->grows != NULL && i < site->vm->disk_count; i++) {
        pages -= site->vm->disks[i].pages - pages_now(site, &site->vm->disks[i]);
    }
    return pages;
}

uint64_t site_sizes(const struct site *site)
{
    uint32_t checksum = 0;
    for (uint32_t i = 0; i < site->vm->disk_count; i++) {
        uint8_t size[8];
        put_be64(size, pages_now(site, &site->vm->disks[i]));
        checksum = rt_crc32c(site->rt, checksum, size, sizeof size);
    }
    return site->relation->grows != NULL ? UINT64_C(1) << 32 | checksum : 0;
}

/* ---- reading and writing ---- */

/* Sets a request's range to `count` pages, shortened so that it crosses neither into another
 * disk nor over the disk's current end. Returns the disk's volume. */
static const char *aim(const struct site *site, uint64_t page, uint64_t count,
                       struct rt_disk_request *request)
{
    const struct replica_disk *disk = find_disk(site, &page);
    uint64_t end = page < pages_now(site, disk) ? pages_now(site, disk) : disk->pages;
    count = count < end - page ? count : end - page;
    request->sector = page * BATCH_PAGE_SECTORS;
    request->sectors = count * BATCH_PAGE_SECTORS;
    return disk->volume;
}

enum rt_error site_read(struct site *site, uint64_t first, uint32_t count, struct batch *out)
{
    enum rt_error err = RT_OK;
    for (uint64_t page = first; page < first + count && err == RT_OK;) {
        struct rt_disk_request read = {.op = RT_DISK_READ};
        err = site_run(site, aim(site, page, first + count - page, &read), &read);
        if (err == RT_OK) {
            err = batch_add_slices(site->rt, out, page, &read.slices);
        }
        rt_release_all(site->rt, &read.slices);
        page += read.sectors / BATCH_PAGE_SECTORS;
    }
    return err;
}

enum rt_error site_write(struct site *site, struct batch *batch)
{
    RT_ASSERT(site->rt,
              site_lock_is_held(&site->disks_lock) || RT_PLANTED(replica_test_writes_through));
    RT_ASSERT(site->rt,
              batch != &site->test.view || RT_PLANTED(replica_test_writes_through)); /* R7 */
    enum rt_error err = RT_OK;
    for (uint32_t i = 0; i < batch->count && err == RT_OK;) {
        struct rt_disk_request write = {.op = RT_DISK_WRITE};
        if (batch->numbers[i] >= site->relation->pages ||
            site_too_small_for(site, batch->numbers[i]) != NULL) {
            return RT_INVALID;
        }
        const char *volume = aim(site, batch->numbers[i],
                                 batch_run_length(&batch->numbers[i], batch->count - i), &write);
        uint32_t count = (uint32_t)(write.sectors / BATCH_PAGE_SECTORS);
        write.slices = (struct rt_slices){&batch->data[i], count, count};
        err = site_run(site, volume, &write);
        i += count;
    }
    return err;
}

enum rt_error site_flush(struct site *site)
{
    enum rt_error err = RT_OK;
    for (uint32_t i = 0; i < site->vm->disk_count && err == RT_OK; i++) {
        struct rt_disk_request flush = {.op = RT_DISK_FLUSH};
        err = site_run(site, site->vm->disks[i].volume, &flush);
        err = err == RT_NOT_FOUND ? RT_OK : err; /* A detached disk was flushed on removal. */
    }
    return err;
}

/* ---- scanning ---- */

static const struct vm_layout *layout_of(const struct site *site)
{
    return layout_find(site->relation->service->storage, site->vm->name);
}

bool site_lacks_page(const struct site *site, uint64_t page)
{
    struct rt_disk_request unused;
    return (site->state.out.left_out != 0 || site->state.role == SITE_REPLICA) &&
           layout_lacks(layout_of(site), aim(site, page, 1, &unused));
}

uint32_t site_lacking_disks(const struct site *site)
{
    const struct vm_layout *layout = layout_of(site);
    uint32_t checksum = 0;
    for (uint32_t i = 0; i < site->vm->disk_count; i++) {
        const char *volume = site->vm->disks[i].volume;
        if (layout_lacks(layout, volume)) {
            checksum = rt_crc32c(site->rt, checksum, volume, strlen(volume)) | 1;
        }
    }
    return checksum;
}

/* Returns a disk's bit in a mask of dropped disks. Bit 0 stands for any disk. */
static uint64_t bit_of(uint32_t disk)
{
    return disk < 63 ? UINT64_C(2) << disk : 1;
}

uint64_t site_dropped_disks(const struct site *site)
{
    uint64_t dropped = 0;
    for (uint32_t i = 0; i < site->vm->disk_count; i++) {
        dropped |= layout_lacks(layout_of(site), site->vm->disks[i].volume) ? bit_of(i) : 0;
    }
    return dropped != 0 ? dropped : 1;
}

bool site_uses_any(const struct site *site, uint64_t dropped)
{
    const struct vm_layout *layout = dropped != 0 ? layout_of(site) : NULL;
    bool uses = (dropped & 1) != 0;
    for (uint32_t i = 0; i < site->vm->disk_count; i++) {
        uses |=
            (dropped & bit_of(i)) != 0 &&
            (layout == NULL || layout->current->slots[site->vm->disks[i].part] != RT_SCSI_DETACHED);
    }
    return uses;
}

/* Returns how many of `count` pages from `page` on are on the same disk. */
static uint64_t on_one_disk(const struct site *site, uint64_t page, uint64_t count)
{
    struct rt_disk_request request;
    (void)aim(site, page, count, &request);
    return request.sectors / BATCH_PAGE_SECTORS;
}

/* Skips the hole that the scan stands at, or finds out how far its data reach. */
RT_BLOCKS static enum rt_error look_ahead(struct site *site, struct site_scan *scan)
{
    struct rt_disk_request status = {.op = RT_DISK_BLOCK_STATUS};
    uint64_t left = scan->end - scan->at;
    enum rt_error err = site_run(
        site, aim(site, scan->at, left < STATUS_PAGES_MAX ? left : STATUS_PAGES_MAX, &status),
        &status);
    if (err != RT_OK) {
        return err;
    }
    uint64_t sectors =
        status.allocated_sectors < status.sectors ? status.allocated_sectors : status.sectors;
    uint64_t pages = sectors / BATCH_PAGE_SECTORS;
    if (pages < SCAN_PAGES_MIN) {
        scan->allocated_to = scan->at + (left < SCAN_PAGES_MIN ? left : SCAN_PAGES_MIN);
    } else if (status.allocated) {
        scan->allocated_to = scan->at + pages;
    } else {
        scan->at += pages;
    }
    return RT_OK;
}

enum rt_error site_scan(struct site *site, struct site_scan *scan, struct batch *out)
{
    rt_time until = rt_now(site->rt) + RT_S;
    uint64_t first = scan->at;
    enum rt_error err = RT_OK;
    batch_clear(site->rt, out);

    while (err == RT_OK && scan->at < scan->end && out->count <= BATCH_PAGES / 2 &&
           (scan->at == first || rt_now(site->rt) < until)) {
        if (site_lacks_page(site, scan->at) || site_too_small_for(site, scan->at) != NULL) {
            RT_SOMETIMES(site_lacks_page(site, scan->at),
                         "a copy leaves out a disk that has stayed behind");
            scan->at += on_one_disk(site, scan->at, scan->end - scan->at);
            continue;
        }
        if (scan->at >= scan->allocated_to) {
            err = look_ahead(site, scan);
            continue;
        }

        uint32_t before = out->count;
        uint64_t left = on_one_disk(site, scan->at, scan->allocated_to - scan->at);
        uint32_t count = left < BATCH_PAGES - before ? (uint32_t)left : BATCH_PAGES - before;
        RT_ASSERT(site->rt, count > 0 && scan->at + count <= scan->end);
        RT_ASSERT(site->rt, !site_lacks_page(site, scan->at + count - 1)); /* R10 */

        rt_copy_begin(site->rt);
        err = site_read(site, scan->at, count, out);
        (void)rt_copy_pass(site->rt); /* The copy's pause overlaps with sending these pages. */
        batch_drop_zeroes(site->rt, out, before);
        scan->at += count;
    }
    return err;
}
