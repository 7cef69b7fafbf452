/* cluster/pool/mirrored_io.c - reads from one current copy, and writes to all. */
#include "cluster/pool/pool_parts.h"

#include "cluster/base/requests.h"
#include "rt/basics.h"
#include "san/iscsi/iscsi_pdu.h"

#define REMOTE_COST 3U

/* ---- claims ---- */

/* Returns whether an earlier claim conflicts with `claim`. If `claim` is not in the list, all
 * claims count as earlier. */
static bool is_held_up(const struct mirrored *mirror, const struct claim *claim)
{
    for (const struct claim *other = mirror->claims; other != NULL && other != claim;
         other = other->next) {
        if (other->first < claim->end && claim->first < other->end &&
            !(other->reads && claim->reads)) {
            return true;
        }
    }
    return false;
}

bool mirrored_is_changing(const struct mirrored *mirror, uint64_t first, uint64_t end)
{
    return is_held_up(mirror, &(struct claim){.first = first, .end = end, .reads = true});
}

bool mirrored_claim(struct mirrored *mirror, struct claim *claim)
{
    struct claim **last = &mirror->claims;
    while (*last != NULL) {
        last = &(*last)->next;
    }
    claim->next = NULL;
    *last = claim;
    bool goes_on = !mirror->is_over;
    while (goes_on && is_held_up(mirror, claim)) {
        RT_REACHED("changes of the same sectors of a mirror take turns");
        /* The wait lasts until the earlier change has its answers, or the epoch ends. */
        goes_on = mirrored_wait(mirror, &mirror->released, RT_FOREVER);
    }
    return goes_on;
}

void mirrored_release(struct mirrored *mirror, const struct claim *claim)
{
    struct claim **at = &mirror->claims;
    while (*at != claim) {
        at = &(*at)->next;
    }
    *at = claim->next;
    if (is_held_up(mirror, claim)) {
        rt_signal_all(mirror->rt, &mirror->released);
    }
}

/* ---- all copies, or one ---- */

/* Sends the request to the targets that are ready and not yet in `reached`, and waits for the
 * replies. Returns false if there is no such target. */
RT_BLOCKS static bool put_to_ready(struct mirrored *mirror, const struct rt_disk_request *request,
                                   const struct target *targets, uint32_t count, uint32_t *reached)
{
    struct rt_disk_request requests[POOL_COPIES_MAX];
    struct drive_call calls[POOL_COPIES_MAX];
    uint32_t posted = 0;
    for (uint32_t i = 0; i < count; i++) {
        struct drive_link *link = &mirror->links[targets[i].drive];
        if ((*reached >> i & 1) == 0 && link->state == LINK_READY) {
            requests[i] = *request;
            requests[i].sector = targets[i].sector;
            link_post(link, &calls[i], &requests[i]);
            posted |= 1U << i;
        }
    }
    for (uint32_t i = 0; i < count; i++) {
        if ((posted >> i & 1) != 0 && link_await(&calls[i]) == RT_OK) {
            *reached |= 1U << i;
        }
    }
    return posted != 0;
}

bool mirrored_put(struct mirrored *mirror, const struct rt_disk_request *request,
                  const struct target *targets, uint32_t count, uint32_t *reached)
{
    RT_ASSERT(mirror->rt, count <= POOL_COPIES_MAX && mirror->is_online);
    for (*reached = 0; !mirror->is_over;) {
        if (put_to_ready(mirror, request, targets, count, reached)) {
            continue;
        }
        bool lacks_current = false;
        for (uint32_t i = 0; i < count; i++) {
            if ((*reached >> i & 1) == 0 && mirrored_is_current(mirror, targets[i].drive)) {
                link_miss(&mirror->links[targets[i].drive]);
                link_name_missed(&mirror->links[targets[i].drive]);
                lacks_current = true;
            }
        }
        if (!lacks_current || RT_PLANTED(pool_answers_early)) {
            return true;
        }
        RT_REACHED("a write to a mirror waits until a drive is dropped");
        (void)mirrored_wait(mirror, &mirror->changed, RT_FOREVER); /* also ends with the epoch */
    }
    return false;
}

bool mirrored_miss(struct mirrored *mirror, uint64_t sector, uint32_t copies)
{
    for (uint32_t i = 0; i < mirror->shape->copies; i++) {
        if ((copies >> i & 1) != 0) {
            link_miss(&mirror->links[mirrored_copies(mirror, sector)[i].drive]);
            link_name_missed(&mirror->links[mirrored_copies(mirror, sector)[i].drive]);
        }
    }
    return mirrored_wait(mirror, &mirror->changed, RT_FOREVER); /* also ends with the epoch */
}

/* Returns the cost of reading from a drive: its queued requests, plus a few if it is on another
 * node. */
static uint32_t cost_of_read(const struct drive_link *link)
{
    return link_load(link) + (link->session->local != NULL ? 0 : REMOTE_COST);
}

/* Returns the cheapest current, ready copy that is not in `shunned`; ties rotate by region.
 * Returns the number of copies if none is ready. `missing` gets a bit for each copy that would
 * do if it were ready. */
static uint32_t choose_copy(const struct mirrored *mirror, uint64_t sector, uint32_t shunned,
                            uint32_t *missing)
{
    const struct pool_copy *copies = mirrored_copies(mirror, sector);
    const uint32_t count = mirror->shape->copies;
    uint32_t chosen = count;
    for (uint32_t turn = 0; turn < count; turn++) {
        uint32_t copy = (uint32_t)(((sector / mirror->layout->region_sectors) + turn) % count);
        uint32_t drive = copies[copy].drive;
        if ((shunned >> copy & 1) != 0 ||
            !(mirrored_is_current(mirror, drive) || RT_PLANTED(pool_reads_stale))) {
            continue;
        }
        if (mirror->links[drive].state != LINK_READY) {
            *missing |= 1U << copy;
        } else if (chosen == count || cost_of_read(&mirror->links[drive]) <
                                          cost_of_read(&mirror->links[copies[chosen].drive])) {
            chosen = copy;
        }
    }
    return chosen;
}

enum rt_error mirrored_get(struct mirrored *mirror, struct rt_disk_request *request,
                           uint32_t shunned, uint32_t *source)
{
    const uint64_t sector = request->sector;
    while (!mirror->is_over) {
        uint32_t missing = 0;
        *source = choose_copy(mirror, sector, shunned, &missing);
        if (*source == mirror->shape->copies) {
            if (missing == 0) {
                return RT_MEDIUM;
            }
            (void)mirrored_miss(mirror, sector, missing);
            continue;
        }

        const struct pool_copy copy = mirrored_copies(mirror, sector)[*source];
        struct drive_link *link = &mirror->links[copy.drive];
        mirrored_show(mirror, (struct pool_sight){.what = POOL_READS,
                                                  .drive = copy.drive,
                                                  .sector = sector,
                                                  .sectors = request->sectors});
        request->sector = pool_drive_sector(mirror->layout, copy, sector);
        enum rt_error err = link_run(link, request);
        request->sector = sector;

        if (request->op == RT_DISK_BLOCK_STATUS &&
            mirrored_copies(mirror, sector)[*source].drive != copy.drive) {
            continue; /* a status request holds no claim, and the copy has moved */
        }
        if (err == RT_OK) {
            return RT_OK;
        }
        if (err == RT_MEDIUM) {
            RT_REACHED("a copy of a mirror cannot be read");
            link_probe(link);
            shunned |= (uint32_t)(link->state == LINK_READY)
                       << *source; /* the sector is bad, and not the drive */
        }
    }
    return RT_RESET;
}

/* ---- requests ---- */

/* Marks the regions of a claimed range, writes it to its copies, and notes those that missed it for
 * repair. Returns false if the epoch is over. */
RT_BLOCKS static bool write_claimed(struct mirrored *mirror, const struct rt_disk_request *piece)
{
    const struct pool_copy *copies = mirrored_copies(mirror, piece->sector);
    const uint64_t end = piece->sector + piece->sectors,
                   region_sectors = mirror->layout->region_sectors;
    const uint32_t count = mirror->shape->copies;
    struct target targets[POOL_COPIES_MAX] = {{0}};
    uint32_t reached = 0;

    for (uint32_t i = 0; i < count; i++) {
        targets[i] = (struct target){copies[i].drive,
                                     pool_drive_sector(mirror->layout, copies[i], piece->sector)};
    }

    if (!marks_set(mirror, piece->sector, end)) {
        return false;
    }
    mirrored_show(mirror, (struct pool_sight){.what = POOL_WRITES,
                                              .sector = piece->sector,
                                              .sectors = piece->sectors});

    const rt_time began = rt_now(mirror->rt);
    if (!mirrored_put(mirror, piece, targets, count, &reached)) {
        return false;
    }

    const uint32_t missed = ((1U << count) - 1) & ~reached;
    for (uint64_t region = piece->sector / region_sectors;
         missed != 0 && region * region_sectors < end; region++) {
        marks_set_owed(mirror, region, marks_owed(mirror, region) | missed);
    }

    if (!ceph_is_enough(mirror, member_set_size(reached))) {
        mirrored_fail(mirror);
        return false;
    }

    mirrored_show(mirror,
                  (struct pool_sight){.what = POOL_ANSWERS,
                                      .waited_ns = rt_now(mirror->rt) - began,
                                      .data = piece->op == RT_DISK_WRITE ? &piece->slices : NULL,
                                      .sector = piece->sector,
                                      .sectors = piece->sectors});
    if (missed != 0 && mirror->layout->group_sectors != 0) {
        marks_widen(mirror, piece, missed);
    }
    return true;
}

/* Reads within one slab, after any earlier write that overlaps has ended (P8). */
RT_BLOCKS static enum rt_error read_piece(struct mirrored *mirror, struct rt_disk_request *piece)
{
    const uint64_t end = RT_PLANTED(pool_reads_unanswered) ? 0 : piece->sector + piece->sectors;
    struct claim claim = {.first = piece->sector, .end = end, .reads = true};
    enum rt_error err = RT_RESET;
    uint32_t source = 0;
    if (mirrored_claim(mirror, &claim)) {
        mirrored_show(mirror, (struct pool_sight){.what = POOL_SERVES,
                                                  .sector = piece->sector,
                                                  .sectors = piece->sectors});
        err = mirrored_get(mirror, piece, 0, &source);
    }
    mirrored_release(mirror, &claim);
    return err;
}

/* Runs a request that stays within one slab. */
RT_BLOCKS static enum rt_error run_piece(void *context, struct rt_disk_request *piece)
{
    struct mirrored *mirror = context;
    const uint64_t end = piece->sector + piece->sectors;
    if (request_changes_blocks(piece)) {
        struct claim claim = {.first = piece->sector, .end = end};
        bool is_written = mirrored_claim(mirror, &claim) && write_claimed(mirror, piece);
        if (is_written) {
            moves_write(mirror, piece);
        }
        mirrored_release(mirror, &claim);
        return is_written ? RT_OK : RT_RESET;
    }
    uint32_t source = 0;
    enum rt_error err =
        RT_PLANTED(pool_reads_unequal) ? RT_OK : repair_before_read(mirror, piece->sector, end);
    if (err == RT_OK && piece->op == RT_DISK_READ) {
        return read_piece(mirror, piece);
    }
    return err != RT_OK ? err : mirrored_get(mirror, piece, 0, &source);
}

/* Runs the part of a request from `*done` sectors into it up to the end of that slab, and
 * advances `*done`. */
RT_BLOCKS static enum rt_error run_part(const struct pool_service *service,
                                        struct rt_disk_request *request, uint64_t *done,
                                        enum rt_error (*run)(void *, struct rt_disk_request *),
                                        void *context)
{
    struct rt *rt = service->rt;
    const uint64_t slab_sectors = service->layout->slab_sectors;
    struct rt_disk_request piece = {.op = request->op, .sector = request->sector + *done};
    piece.sectors = min_u64(request->sectors - *done, slab_sectors - (piece.sector % slab_sectors));
    if (request->op == RT_DISK_WRITE) {
        if (!iscsi_slices_reserve(rt, &piece.slices, request->slices.count)) {
            return RT_NO_MEMORY;
        }
        piece.slices.count =
            iscsi_slices_part(&request->slices, *done * POOL_SECTOR_BYTES,
                              piece.sectors * POOL_SECTOR_BYTES, piece.slices.items);
    }
    enum rt_error err = run(context, &piece);
    if (request->op == RT_DISK_WRITE) {
        piece.slices.count = 0; /* the slices are borrowed */
    } else if (err == RT_OK && !iscsi_slices_move(rt, &request->slices, &piece.slices)) {
        err = RT_NO_MEMORY;
    }
    rt_release_all(rt, &piece.slices);
    request->allocated = piece.allocated;
    request->allocated_sectors = piece.allocated_sectors;
    *done = request->op == RT_DISK_BLOCK_STATUS ? request->sectors : *done + piece.sectors;
    return err;
}

enum rt_error pool_run_by_slabs(const struct pool_service *service, struct rt_disk_request *request,
                                enum rt_error (*run)(void *context, struct rt_disk_request *piece),
                                void *context)
{
    const uint64_t slab_sectors = service->layout->slab_sectors;
    if (request->sectors > 0 &&
        (request->sector % slab_sectors) + request->sectors <= slab_sectors) {
        return run(context, request);
    }
    enum rt_error err = RT_OK;
    for (uint64_t done = 0; done < request->sectors && err == RT_OK;) {
        err = run_part(service, request, &done, run, context);
    }
    if (err != RT_OK && request->op == RT_DISK_READ) {
        rt_release(service->rt, &request->slices);
    }
    return err;
}

enum rt_error mirrored_run(struct mirrored *mirror, struct rt_disk_request *request)
{
    const uint64_t sectors = mirror->shape->sectors;
    RT_ASSERT(mirror->rt, mirror->is_online);
    if (request->op == RT_DISK_FLUSH) {
        return RT_OK; /* all that was answered is durable */
    }
    if (request->op == RT_DISK_COMPARE_AND_WRITE || request->sector > sectors ||
        request->sectors > sectors - request->sector) {
        return RT_INVALID;
    }
    return pool_run_by_slabs(mirror->service, request, run_piece, mirror);
}
