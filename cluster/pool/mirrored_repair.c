/* cluster/pool/mirrored_repair.c - copies the regions that are stale on a drive, and all slabs
 * of a blank drive (P5).
 *
 * A repair is made of passes. In each, a few workers take one region or slab after the other, regions first. Their
 * requests share the sessions with those of guests. A drive that is being repaired gets all new
 * writes, so the work only shrinks. Holes are copied only as a part of a group (P15). */
#include "cluster/pool/pool_parts.h"

#include "cluster/base/codec.h"
#include "rt/basics.h"
#include "san/scsi/scsi_device.h"

#define EMPTY_COPY   (1U << POOL_COPIES_MAX) /* in a set of copies, the copy that is being filled */
#define PASS_GAP_NS  RT_S
#define STUCK_GAP_NS (10 * RT_S) /* after a pass that could not read all */

bool repair_is_filling(const struct drive_link *link)
{
    const struct mirrored *mirror = link->mirror;
    return drive_set_has(&mirror->blank, link->drive) && mirror->shape->held[link->drive] > 0 &&
           !mirrored_is_current(mirror, link->drive) &&
           link->fill_slab < pool_slab_count(mirror->layout, mirror->shape);
}

bool repair_is_done(const struct drive_link *link)
{
    return link->has_marks && link->owed_regions == 0 && !repair_is_filling(link) &&
           link->fills == NULL;
}

uint32_t repair_copies_that_are(const struct mirrored *mirror, uint64_t sector, bool current)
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

RT_BLOCKS static bool give_to(struct mirrored *mirror, const struct rt_disk_request *request,
                              struct pool_copy copy)
{
    struct rt_disk_request change = *request;
    change.sector = pool_drive_sector(mirror->layout, copy, request->sector);
    return mirror->links[copy.drive].state == LINK_READY &&
           (RT_PLANTED(pool_repair_skips) ||
            link_run(&mirror->links[copy.drive], &change) == RT_OK);
}

/* Applies a change to the set `copies`. Returns the set of copies that received it. */
RT_BLOCKS static uint32_t give(struct mirrored *mirror, const struct rt_disk_request *request,
                               uint32_t copies, struct pool_copy empty)
{
    uint32_t reached =
        (copies & EMPTY_COPY) != 0 && give_to(mirror, request, empty) ? EMPTY_COPY : 0;
    for (uint32_t i = 0; i < mirror->shape->copies; i++) {
        if ((copies >> i & 1) != 0 &&
            give_to(mirror, request, mirrored_copies(mirror, request->sector)[i])) {
            reached |= 1U << i;
        }
    }
    return reached;
}

/* Sectors on their way from a good copy to the others. Sets of copies have a bit for each. */
struct transfer {
    uint32_t shunned;       /* the copies that must not be read */
    uint32_t targets;       /* the copies to write; at the end, those that have all sectors */
    uint64_t bytes;         /* the amount of data that has reached a copy */
    struct pool_copy empty; /* the location of EMPTY_COPY */
    bool copies_holes;
};

/* Reads a hole and writes its zeroes to the transfer's targets, so that it takes as long as data
 * (P15). The caller then unmaps it, which is what makes the copies equal. */
RT_BLOCKS static void copy_hole(struct mirrored *mirror, struct transfer *transfer,
                                const struct rt_disk_request *hole, uint32_t source)
{
    struct rt_disk_request request = {
        .op = RT_DISK_READ, .sector = hole->sector, .sectors = hole->sectors};
    const uint32_t others = ~(1U << source);
    if (mirrored_get(mirror, &request, others, &source) == RT_OK) {
        request.op = RT_DISK_WRITE;
        if (give(mirror, &request, transfer->targets & others, transfer->empty) != 0) {
            transfer->bytes += request.sectors * POOL_SECTOR_BYTES;
        }
    }
    rt_release_all(mirror->rt, &request.slices);
}

/* Copies claimed sectors to the transfer's targets. If no copy can read the whole range, tries
 * smaller pieces, since each copy may have a part. Errors: MEDIUM, RESET. */
RT_BLOCKS static enum rt_error transfer(struct mirrored *mirror, struct transfer *transfer,
                                        uint64_t first, uint64_t end)
{
    for (uint64_t step = end - first; first < end;) {
        struct rt_disk_request request = {.sector = first, .sectors = min_u64(step, end - first)};
        uint32_t source = 0;
        const enum rt_error err = fetch(mirror, &request, transfer->shunned, &source);
        if (err == RT_OK && request.op == RT_DISK_UNMAP && transfer->copies_holes) {
            copy_hole(mirror, transfer, &request, source);
        }
        if (err == RT_OK) {
            const uint32_t reached =
                give(mirror, &request, transfer->targets & ~(1U << source), transfer->empty);
            transfer->targets &= reached | 1U << source;
            transfer->bytes += reached != 0 && request.op == RT_DISK_WRITE
                                   ? request.sectors * POOL_SECTOR_BYTES
                                   : 0;
            first += request.sectors;
            step *= 2;
        }
        rt_release_all(mirror->rt, &request.slices);
        if (err != RT_OK && (err != RT_MEDIUM || request.sectors == 1)) {
            return err;
        }
        RT_SOMETIMES(err != RT_OK, "a repair reads around a bad sector");
        step = err != RT_OK ? request.sectors / 2 : min_u64(step, end - first);
    }
    return RT_OK;
}

/* Makes sectors of one region equal. If all current copies need repair, they differ only by
 * writes that were never answered, and any of them is good. `out->targets` gets the copies that
 * were repaired. */
RT_BLOCKS static enum rt_error make_equal(struct mirrored *mirror, uint64_t first, uint64_t end,
                                          struct transfer *out)
{
    const uint64_t region = first / mirror->layout->region_sectors;
    const uint32_t current = repair_copies_that_are(mirror, first, true),
                   ready = repair_copies_that_are(mirror, first, false);
    const bool has_good = (current & ~marks_owed(mirror, region)) != 0;
    if (!has_good) {
        marks_set_owed(mirror, region, (1U << mirror->shape->copies) - 1);
    }
    const uint32_t owed = marks_owed(mirror, region);
    *out = (struct transfer){.shunned = has_good ? owed : 0,
                             .targets = owed & ready,
                             .copies_holes = mirror->layout->group_sectors != 0};
    if (out->targets == 0 || (out->targets == current && (current & (current - 1)) == 0)) {
        return RT_OK; /* there is no other copy to write */
    }
    RT_SOMETIMES(!has_good, "a region of a mirror is made equal after a coordinator has gone");
    const enum rt_error err = transfer(mirror, out, first, end);
    /* If the good copy was dropped meanwhile, the caller tries again. */
    const bool has_lost_good =
        has_good && (repair_copies_that_are(mirror, first, true) & ~owed) == 0;
    out->targets = err == RT_OK ? out->targets : 0;
    return err == RT_MEDIUM && has_lost_good ? RT_OK : err;
}

/* Claims and repairs the part of a region from `first` to `end`. The region counts as repaired
 * only if the part is all of it. */
RT_BLOCKS static enum rt_error copy_part(struct mirrored *mirror, uint64_t first, uint64_t end,
                                         struct transfer *out)
{
    const uint64_t region_sectors = mirror->layout->region_sectors, region = first / region_sectors;
    struct claim claim = {.first = first, .end = end};
    *out = (struct transfer){0};
    enum rt_error err =
        mirrored_claim(mirror, &claim) ? make_equal(mirror, first, end, out) : RT_RESET;
    if (out->targets != 0 && first % region_sectors == 0 &&
        end == min_u64(first + region_sectors, mirror->shape->sectors)) {
        marks_set_owed(mirror, region, marks_owed(mirror, region) & ~out->targets);
    }
    mirrored_release(mirror, &claim);
    return err;
}

RT_BLOCKS static enum rt_error copy_region(struct mirrored *mirror, uint64_t region,
                                           struct transfer *out)
{
    const uint64_t first = region * mirror->layout->region_sectors;
    return copy_part(mirror, first,
                     min_u64(first + mirror->layout->region_sectors, mirror->shape->sectors), out);
}

enum rt_error repair_before_read(struct mirrored *mirror, uint64_t first, uint64_t end)
{
    const uint64_t region_sectors = mirror->layout->region_sectors;
    enum rt_error err = RT_OK;
    while (err == RT_OK && first < end) {
        const uint64_t region = first / region_sectors, next = (region + 1) * region_sectors;
        uint32_t owed = marks_owed(mirror, region);
        owed = owed != 0 ? owed & repair_copies_that_are(mirror, first, true) : 0;
        struct transfer done;
        if (owed == 0) {
            first = next;
        } else if ((owed & repair_copies_that_are(mirror, first, false)) == 0) {
            err = mirrored_miss(mirror, first, owed) ? RT_OK : RT_RESET;
        } else if ((err = copy_region(mirror, region, &done)) == RT_MEDIUM) {
            RT_REACHED("a read makes only its own sectors equal");
            err = copy_part(mirror, first, min_u64(end, next), &done);
            owed = marks_owed(mirror, region) & repair_copies_that_are(mirror, first, true);
            first = (owed & ~done.targets) == 0 ? next : first;
        } else {
            RT_REACHED("a read waits until the copies of a region are equal");
            mirror->repair.done_bytes += done.bytes;
        }
    }
    return err;
}

/* ---- workers ---- */

/* Ends a piece of the copy, counts its bytes, and sleeps as the repair rate requires. */
RT_BLOCKS static void pace(struct mirrored *mirror, uint64_t bytes)
{
    struct repair *repair = &mirror->repair;
    const uint64_t rate = mirror->service->settings->repair_bytes_per_second;
    const uint64_t stripes = mirror->shape->last_stripe + 1; /* They share the rate. */
    const rt_time rest_ns = rt_copy_pass(mirror->rt);
    if (rest_ns > 0) {
        (void)mirrored_sleep(mirror, rt_now(mirror->rt) + rest_ns);
    }
    const rt_time now = rt_now(mirror->rt);
    repair->done_bytes += bytes;
    if (rate > 0 && bytes > 0) {
        repair->next_copy = (repair->next_copy > now ? repair->next_copy : now) +
                            (rt_time)(bytes * stripes * RT_S / rate);
        (void)mirrored_sleep(mirror, repair->next_copy);
    }
}

/* Copies one hole, or at most a region of data, from `*at` on, and advances `*at`. Where the
 * current copies differ, the blank copy needs repair too, and gets the region again later. */
RT_BLOCKS static bool fill_some(struct mirrored *mirror, struct pool_copy to, uint64_t *at,
                                uint64_t end)
{
    struct rt_disk_request request = {
        .op = RT_DISK_BLOCK_STATUS, .sector = *at, .sectors = end - *at};
    struct transfer done = {.targets = EMPTY_COPY, .empty = to};
    uint32_t source = 0;

    /* A scaled pool has as many slabs as at full size, so a run of empty slabs does not count as
     * pieces of a copy. */
    if (!mirror->repair.is_in_hole || *at % mirror->layout->slab_sectors != 0) {
        rt_copy_begin(mirror->rt);
    }
    if (mirrored_get(mirror, &request, 0, &source) != RT_OK) {
        pace(mirror, 0);
        return false;
    }

    const bool is_hole = !request.allocated;
    request.sectors = is_hole ? request.allocated_sectors
                              : min_u64(request.allocated_sectors, mirror->layout->region_sectors);
    struct claim claim = {.first = *at, .end = *at + request.sectors};
    bool goes_on = mirrored_claim(mirror, &claim);
    if (goes_on && is_hole) {
        /* The hole may have been written before it was claimed. */
        goes_on = mirrored_get(mirror, &request, 0, &source) == RT_OK;
        request.sectors = request.allocated ? 0 : request.allocated_sectors;
        request.op = RT_DISK_UNMAP;
        goes_on = goes_on && (request.sectors == 0 || give_to(mirror, &request, to));
    } else if (goes_on) {
        const enum rt_error err = transfer(mirror, &done, *at, *at + request.sectors);
        mirror->repair.has_failed |= err == RT_MEDIUM;
        goes_on = err == RT_OK && done.targets != 0;
    }

    mirrored_release(mirror, &claim);
    *at += request.sectors;
    mirror->repair.is_in_hole = done.bytes == 0;
    pace(mirror, done.bytes);
    return goes_on;
}

bool repair_fill_slab(struct mirrored *mirror, uint64_t slab, struct pool_copy to)
{
    struct claim rest = {.first = slab * mirror->layout->slab_sectors};
    rest.end = pool_slab_end(mirror->layout, mirror->shape, rest.first);
    bool goes_on = true;
    totals_begin_slab(mirror, &rest);
    while (rest.first < rest.end && goes_on) {
        goes_on = fill_some(mirror, to, &rest.first, rest.end);
    }
    totals_end_slab(mirror, &rest);
    return goes_on;
}

/* The sector after a blank drive's label holds the number of filled slabs, and its inverse. The
 * next coordinator continues there; writes to those slabs that the drive has missed since are
 * marked. */
bool repair_store_progress(struct drive_link *link)
{
    uint8_t bytes[POOL_SECTOR_BYTES] = {0};
    struct rt_slice slice = {.bytes = bytes, .length = sizeof bytes};
    struct rt_disk_request write = {.op = RT_DISK_WRITE,
                                    .sector = link->mirror->shape->label_sector + 1,
                                    .sectors = 1,
                                    .slices = {&slice, 1, 1}};
    uint64_t slabs = link->fill_slab;
    for (const struct claim *fill = link->fills; fill != NULL; fill = fill->next) {
        slabs = min_u64(slabs, fill->first);
    }
    struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
    encode_u64(&out, slabs);
    encode_u64(&out, ~slabs);
    return link_run(link, &write) == RT_OK;
}

void repair_load_progress(struct drive_link *link)
{
    struct rt_disk_request read = {
        .op = RT_DISK_READ, .sector = link->mirror->shape->label_sector + 1, .sectors = 1};
    uint8_t bytes[2 * sizeof(uint64_t)] = {0};
    if (link_run(link, &read) == RT_OK) {
        scsi_slices_bytes(link->mirror->rt, &read.slices, 0, sizeof bytes, bytes);
    }
    rt_release_all(link->mirror->rt, &read.slices);
    struct decoder in = {.bytes = bytes, .length = sizeof bytes};
    const uint64_t slabs = decode_u64(&in);
    link->fill_slab = decode_u64(&in) == ~slabs ? slabs : 0;
}

/* Fills the next slab of a blank drive and stores the progress. Returns false if that has to be
 * tried again. */
RT_BLOCKS static bool fill_next_slab(struct drive_link *link)
{
    struct mirrored *mirror = link->mirror;
    struct claim fill = {.next = link->fills, .first = link->fill_slab, .end = link->fill_slab + 1};
    struct claim **place = &link->fills;
    const struct pool_copy *copies =
        mirrored_copies(mirror, fill.first * mirror->layout->slab_sectors);
    const uint32_t copy = pool_copy_on(mirror->shape, copies, link->drive);
    link->fill_slab = fill.end;
    if (copy == mirror->shape->copies) {
        return true;
    }
    link->fills = &fill;
    RT_REACHED("a blank drive of a pool is filled");
    const bool goes_on = repair_fill_slab(mirror, fill.first, copies[copy]);
    while (*place != &fill) {
        place = &(*place)->next;
    }
    *place = fill.next;
    link->fill_slab = goes_on ? link->fill_slab : min_u64(link->fill_slab, fill.first);
    return goes_on && link->state == LINK_READY && repair_store_progress(link);
}

/* Finds this pass's next region that needs repair on a ready drive. Returns false at the end. */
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
        if (owed != 0 && (owed & repair_copies_that_are(
                                     mirror, *out * mirror->layout->region_sectors, false)) != 0) {
            return true;
        }
    }
    return false;
}

RT_BLOCKS static void copy_regions(struct mirrored *mirror)
{
    struct transfer done;
    for (uint64_t region = 0; !mirror->is_over && next_region(mirror, &region);) {
        rt_copy_begin(mirror->rt);
        /* The next pass tries a failed region again. */
        const bool has_failed = copy_region(mirror, region, &done) == RT_MEDIUM;
        mirror->repair.has_failed |= has_failed;
        pace(mirror, done.bytes);
    }
}

static void plan_next_pass(struct repair *repair, rt_time now)
{
    repair->not_before = now + (repair->has_failed ? STUCK_GAP_NS : PASS_GAP_NS);
}

/* Runs one worker of a repair pass: copies the stale regions and fills blank drives, then schedules
 * the next pass. */
RT_BLOCKS static void work(struct rt *rt, void *context)
{
    struct mirrored *mirror = context;
    struct repair *repair = &mirror->repair;
    if (!RT_PLANTED(no_repair)) {
        copy_regions(mirror);
    }
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        struct drive_link *link = &mirror->links[i];
        while (link->state == LINK_READY && repair_is_filling(link) && fill_next_slab(link)) {
            if (rt_now(rt) >= repair->not_before) { /* a drive may have returned since */
                plan_next_pass(repair, rt_now(rt));
                repair->region = 0;
            }
            copy_regions(mirror);
        }
    }
    if (--repair->workers == 0) {
        repair->failed_passes = repair->has_failed ? repair->failed_passes + 1 : 0;
    }
    plan_next_pass(repair, rt_now(rt));
    mirrored_task_ends(mirror);
}

/* Returns whether a drive that is ready lacks a region or a slab. */
static bool has_work(const struct mirrored *mirror)
{
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        const struct drive_link *link = &mirror->links[i];
        if (link->state == LINK_READY &&
            (link->owed_regions > 0 || link->fills != NULL || repair_is_filling(link))) {
            return true;
        }
    }
    return false;
}

rt_time repair_tend(struct mirrored *mirror)
{
    struct repair *repair = &mirror->repair;
    const bool lacks = has_work(mirror);
    const rt_time next_look = totals_tend(mirror, lacks || moves_left(mirror) > 0);
    repair->failed_passes = lacks ? repair->failed_passes : 0;
    if (lacks && repair->workers == 0 && rt_now(mirror->rt) >= repair->not_before) {
        repair->region = 0;
        repair->has_failed = false;
        while (repair->workers < mirror->service->settings->repair_depth &&
               mirrored_spawn(mirror, "pool repair", work, mirror, NULL)) {
            repair->workers++;
        }
    }
    return next_look;
}
