/* cluster/pool/mirrored_repair.c - copies regions that a drive owes, and all slabs of a blank one (P5).
 *
 * A repair is made of passes. In each, a few workers take one region or slab after the other. Their
 * requests share the sessions with those of guests. A drive that is being repaired gets all new
 * writes, so the work only shrinks. Holes are not copied. */
#include "cluster/pool/pool_parts.h"

#define PASS_GAP_NS POOL_SECOND_NS

static bool is_filling(const struct drive_link *link)
{
    const struct mirrored *mirror = link->mirror;
    return drive_set_has(&mirror->blank, link->drive) &&
           !mirrored_is_current(mirror, link->drive) &&
           link->fill_slab < pool_slab_count(mirror->layout, mirror->shape);
}

bool repair_is_done(const struct drive_link *link)
{
    return link->has_marks && link->owed_regions == 0 && !is_filling(link) && link->fillers == 0;
}

/* A bit for each copy of that sector whose drive is current, or else ready. */
static uint32_t copies_that_are(const struct mirrored *mirror, uint64_t sector, bool current)
{
    uint32_t copies = 0;
    for (uint32_t i = 0; i < mirror->shape->copies; i++) {
        uint32_t drive = mirrored_copies(mirror, sector)[i].drive;
        copies |= (uint32_t)(current ? mirrored_is_current(mirror, drive)
                                     : mirror->links[drive].state == LINK_READY)
                  << i;
    }
    return copies;
}

/* ---- copying ---- */

/* Reads claimed sectors, and turns the request into the change that gives them to another copy. */
RT_BLOCKS static enum rt_error fetch(struct mirrored *mirror, struct rt_disk_request *request,
                                     uint32_t shunned, uint32_t *source)
{
    request->op = RT_DISK_BLOCK_STATUS;
    enum rt_error err = mirrored_get(mirror, request, shunned, source);
    if (err != RT_OK || (!request->allocated && request->allocated_sectors == request->sectors)) {
        request->op = RT_DISK_UNMAP;
        return err;
    }
    request->op = RT_DISK_READ;
    err = mirrored_get(mirror, request, shunned, source);
    request->op = RT_DISK_WRITE;
    return err;
}

/* Returns a bit for each of the copies that has got it. */
RT_BLOCKS static uint32_t give(struct mirrored *mirror, const struct rt_disk_request *request,
                               uint32_t copies)
{
    uint32_t reached = 0;
    for (uint32_t i = 0; i < mirror->shape->copies; i++) {
        const struct pool_copy copy = mirrored_copies(mirror, request->sector)[i];
        struct rt_disk_request change = *request;
        change.sector = pool_drive_sector(mirror->layout, copy, request->sector);
        if ((copies >> i & 1) != 0 && mirror->links[copy.drive].state == LINK_READY &&
            (RT_PLANTED(pool_repair_skips) ||
             link_run(&mirror->links[copy.drive], &change) == RT_OK)) {
            reached |= 1U << i;
        }
    }
    return reached;
}

/* If all current copies owe it, they differ only by writes that were never answered, and any is good. */
RT_BLOCKS static enum rt_error copy_claimed(struct mirrored *mirror,
                                            struct rt_disk_request *request)
{
    const uint64_t region = request->sector / mirror->layout->region_sectors;
    uint32_t owed = marks_owed(mirror, region), source = 0;
    if ((owed & copies_that_are(mirror, request->sector, false)) == 0) {
        return RT_OK;
    }
    const bool has_good = (copies_that_are(mirror, request->sector, true) & ~owed) != 0;
    enum rt_error err = fetch(mirror, request, has_good ? owed : 0, &source);
    if (err != RT_OK) {
        /* The good copy may have been dropped. Then the caller tries again. */
        return has_good && err == RT_MEDIUM &&
                       (copies_that_are(mirror, request->sector, true) & ~owed) == 0
                   ? RT_OK
                   : err;
    }
    if (!has_good) {
        RT_REACHED("a region of a mirror is made equal after a coordinator has gone");
        owed = ((1U << mirror->shape->copies) - 1) & ~(1U << source);
        marks_set_owed(mirror, region, owed);
    }
    marks_set_owed(mirror, region, owed & ~give(mirror, request, owed));
    return RT_OK;
}

/* `bytes` gets how much data it has moved. */
RT_BLOCKS static enum rt_error copy_region(struct mirrored *mirror, uint64_t region,
                                           uint64_t *bytes)
{
    struct rt_disk_request request = {.sector = region * mirror->layout->region_sectors};
    struct claim claim;
    request.sectors =
        pool_min(mirror->layout->region_sectors, mirror->shape->sectors - request.sector);
    enum rt_error err =
        mirrored_claim(mirror, &claim, request.sector, request.sector + request.sectors)
            ? copy_claimed(mirror, &request)
            : RT_RESET;
    mirrored_release(mirror, &claim);
    *bytes = request.slices.count > 0 ? request.sectors * POOL_SECTOR_BYTES : 0;
    rt_release_all(mirror->rt, &request.slices);
    return err;
}

enum rt_error repair_before_read(struct mirrored *mirror, uint64_t first, uint64_t end)
{
    const uint64_t region_sectors = mirror->layout->region_sectors;
    enum rt_error err = RT_OK;
    for (uint64_t region = first / region_sectors, bytes = 0;
         err == RT_OK && region * region_sectors < end;) {
        uint32_t owed = marks_owed(mirror, region);
        owed = owed != 0 ? owed & copies_that_are(mirror, first, true) : 0;
        if (owed == 0) {
            region++;
        } else if ((owed & copies_that_are(mirror, first, false)) != 0) {
            RT_REACHED("a read waits until the copies of a region are equal");
            err = copy_region(mirror, region, &bytes);
        } else if (!mirrored_wait(mirror, &mirror->changed,
                                  RT_FOREVER)) { /* until the drive is dropped */
            err = RT_RESET;
        }
    }
    return err;
}

/* ---- workers ---- */

RT_BLOCKS static void pace(struct mirrored *mirror, uint64_t bytes)
{
    struct repair *repair = &mirror->repair;
    const uint64_t rate = mirror->service->settings->repair_bytes_per_second;
    const rt_time now = rt_now(mirror->rt);
    repair->done_bytes += bytes;
    if (rate > 0 && bytes > 0) {
        repair->next_copy = (repair->next_copy > now ? repair->next_copy : now) +
                            (rt_time)(bytes * POOL_SECOND_NS / rate);
        (void)mirrored_sleep(mirror, repair->next_copy);
    }
}

/* Copies one hole, or at most a region of data, from `*at` on. Where the current copies differ, the
 * blank one owes the region, too, and gets it later. */
RT_BLOCKS static bool fill_some(struct drive_link *link, uint32_t copy, uint64_t *at, uint64_t end)
{
    struct mirrored *mirror = link->mirror;
    struct rt_disk_request request = {
        .op = RT_DISK_BLOCK_STATUS, .sector = *at, .sectors = end - *at};
    struct claim claim;
    uint32_t source = 0;
    if (mirrored_get(mirror, &request, 0, &source) != RT_OK) {
        return false;
    }
    const bool is_hole = !request.allocated;
    request.sectors = is_hole ? request.allocated_sectors
                              : pool_min(request.allocated_sectors, mirror->layout->region_sectors);
    bool goes_on = mirrored_claim(mirror, &claim, *at, *at + request.sectors);
    if (goes_on && is_hole) {
        goes_on = mirrored_get(mirror, &request, 0, &source) ==
                  RT_OK; /* it may have been written meanwhile */
        request.sectors = request.allocated ? 0 : request.allocated_sectors;
        request.op = RT_DISK_UNMAP;
    } else if (goes_on) {
        goes_on = fetch(mirror, &request, 0, &source) == RT_OK;
    }
    goes_on = goes_on && (request.sectors == 0 || give(mirror, &request, 1U << copy) != 0);
    mirrored_release(mirror, &claim);
    *at += request.sectors;
    const uint64_t bytes = request.slices.count > 0 ? request.sectors * POOL_SECTOR_BYTES : 0;
    rt_release_all(mirror->rt, &request.slices);
    pace(mirror, bytes);
    return goes_on;
}

/* Returns false if it has to be tried again. */
RT_BLOCKS static bool fill_next_slab(struct drive_link *link)
{
    struct mirrored *mirror = link->mirror;
    const uint64_t slab = link->fill_slab++;
    uint64_t at = slab * mirror->layout->slab_sectors;
    const uint64_t end = pool_slab_end(mirror->layout, mirror->shape, at);
    const uint32_t copy = pool_copy_on(mirror->shape, mirrored_copies(mirror, at), link->drive);
    bool goes_on = true;
    link->fillers++;
    while (copy < mirror->shape->copies && at < end && goes_on) {
        RT_REACHED("a blank drive of a pool is filled");
        goes_on = fill_some(link, copy, &at, end);
    }
    link->fillers--;
    link->fill_slab = goes_on ? link->fill_slab : pool_min(link->fill_slab, slab);
    return goes_on;
}

/* The next region of this pass that a ready drive owes. False at the end. */
static bool next_region(struct mirrored *mirror, uint64_t *out)
{
    uint64_t *region = &mirror->repair.region;
    while (*region < pool_region_count(mirror->layout, mirror->shape)) {
        if (mirror->chunks[*region / POOL_MARKS_PER_SECTOR] == NULL) {
            *region = ((*region / POOL_MARKS_PER_SECTOR) + 1) * POOL_MARKS_PER_SECTOR;
            continue;
        }
        *out = (*region)++;
        uint32_t owed = marks_owed(mirror, *out);
        if (owed != 0 &&
            (owed & copies_that_are(mirror, *out * mirror->layout->region_sectors, false)) != 0) {
            return true;
        }
    }
    return false;
}

RT_BLOCKS static void work(struct rt *rt, void *context)
{
    struct mirrored *mirror = context;
    for (uint64_t region = 0, bytes = 0; !mirror->is_over && next_region(mirror, &region);) {
        (void)!copy_region(mirror, region, &bytes); /* or the next pass does */
        pace(mirror, bytes);
    }
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        struct drive_link *link = &mirror->links[i];
        bool goes_on = true;
        while (goes_on && link->state == LINK_READY && is_filling(link)) {
            goes_on = fill_next_slab(link);
        }
    }
    mirror->repair.workers--;
    mirror->repair.not_before = rt_now(rt) + PASS_GAP_NS;
    mirrored_task_ends(mirror);
}

/* What ready drives still lack. Of a blank one that is its share of the mirror, holes included. */
static uint64_t bytes_left(const struct mirrored *mirror)
{
    const struct pool_layout *layout = mirror->layout;
    uint64_t sectors = 0;
    for (uint32_t i = 0; i < layout->drive_count; i++) {
        const struct drive_link *link = &mirror->links[i];
        if (link->state != LINK_READY) {
            continue;
        }
        sectors +=
            (link->owed_regions * layout->region_sectors) + (link->fillers * layout->slab_sectors);
        if (is_filling(link)) {
            uint64_t slabs = pool_slab_count(layout, mirror->shape) - link->fill_slab;
            sectors +=
                ((slabs * mirror->shape->copies / layout->drive_count) + 1) * layout->slab_sectors;
        }
    }
    return sectors * POOL_SECTOR_BYTES;
}

rt_time repair_tend(struct mirrored *mirror)
{
    struct repair *repair = &mirror->repair;
    const rt_time now = rt_now(mirror->rt);
    const uint64_t left = bytes_left(mirror);
    if ((left > 0) != repair->is_recorded ||
        (left > 0 && now - repair->recorded_at >= POOL_SECOND_NS)) {
        const int64_t values[] = {mirror->shape->volume, (int64_t)mirror->epoch,
                                  (int64_t)repair->done_bytes, (int64_t)left};
        rt_record(mirror->rt, &pool_record_kinds[POOL_RECORD_REPAIR], values, mirror->shape->name);
        repair->done_bytes = 0;
        repair->is_recorded = left > 0;
        repair->recorded_at = now;
    }
    if (left > 0 && repair->workers == 0 && now >= repair->not_before) {
        repair->region = 0;
        while (repair->workers < mirror->service->settings->repair_depth &&
               mirrored_spawn(mirror, "pool repair", work, mirror, NULL)) {
            repair->workers++;
        }
    }
    return left > 0 ? repair->recorded_at + POOL_SECOND_NS : RT_FOREVER;
}
