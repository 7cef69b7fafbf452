/* cluster/pool/mirrored_totals.c - counts and records how much the repair of a mirror has yet to copy.
 *
 * The totals count bytes as mirrored_repair.c does: a region once, however many copies get it, and
 * a fill or a move without its holes. No decision of the pool depends on them.
 *
 * The record `mirror.repair` says how much a repair still has to copy, and `mirror.backlog` how
 * much waits for other drives. To leave unallocated space out of these figures, this file looks
 * directly at the simulated drives, which takes no simulated time. Nothing but these two records
 * depends on that shortcut. */
#include "cluster/pool/pool_parts.h"

#include "rt/basics.h"

/* Counting the slabs of a large mirror is slow. While no drive changes, only new data of guests
 * makes it necessary. */
#define RECOUNT_NS (10 * RT_S)

static uint64_t data_bytes(const struct mirrored *mirror, uint64_t first, uint64_t end)
{
    const struct pool_settings *settings = mirror->service->settings;
    return first < end ? settings->count_data(settings->context, mirror->number, first, end) *
                             POOL_SECTOR_BYTES
                       : 0;
}

/* Returns whether the drive is dead, so that all its copies will have to be made anew. */
static bool is_lost(const struct drive_link *link)
{
    return link->state == LINK_DOWN &&
           (link->has_refused || drive_set_has(&link->mirror->retired, link->drive));
}

/* ---- regions ---- */

static uint64_t end_of_region(const struct mirrored *mirror, uint64_t region)
{
    return min_u64((region + 1) * mirror->layout->region_sectors, mirror->shape->sectors);
}

bool totals_count_region(const struct mirrored *mirror, uint64_t region)
{
    const uint64_t first = region * mirror->layout->region_sectors;
    return mirror->layout->group_sectors != 0 ||
           data_bytes(mirror, first, end_of_region(mirror, region)) > 0;
}

/* The copies of the slab that ends at sector `end`, as sets with a bit for each. */
struct slab_copies {
    uint64_t end;
    uint32_t targets; /* those that a repair writes to now */
    uint32_t awaited; /* those whose drives are expected back */
};

static struct slab_copies copies_at(const struct mirrored *mirror, uint64_t sector)
{
    const uint32_t current = repair_copies_that_are(mirror, sector, true);
    struct slab_copies copies = {.end = pool_slab_end(mirror->layout, mirror->shape, sector)};
    for (uint32_t i = 0; i < mirror->shape->copies; i++) {
        const struct drive_link *link = &mirror->links[mirrored_copies(mirror, sector)[i].drive];
        /* The only current copy is always the source. */
        copies.targets |= (uint32_t)(link->state == LINK_READY && current != 1U << i) << i;
        /* A move needs no regions, while a drive that replaces a dead one gets them too. */
        const bool will_move =
            is_lost(link) && mirror->service->settings->retire_after_ns != RT_FOREVER;
        copies.awaited |= (uint32_t)(link->state != LINK_READY && !will_move) << i;
    }
    return copies;
}

/* Adds the regions of one chunk of marks that need repair. */
static void add_regions(const struct mirrored *mirror, uint64_t number, struct repair_bytes *sum)
{
    const struct mark_chunk *chunk = mirror->chunks[number];
    struct slab_copies copies = {0};
    for (uint32_t at = 0; at < POOL_MARKS_PER_SECTOR; at++) {
        at |= chunk->bits[at / 8] == 0 ? 7 : 0; /* skips a byte without marks */
        if ((chunk->regions[at] & REGION_COUNTS) == 0) {
            continue;
        }
        const uint64_t region = (number * POOL_MARKS_PER_SECTOR) + at;
        const uint64_t first = region * mirror->layout->region_sectors;
        const uint64_t bytes = (end_of_region(mirror, region) - first) * POOL_SECTOR_BYTES;
        const uint32_t owed = marks_owed(mirror, region);
        if (first >= copies.end) {
            copies = copies_at(mirror, first);
        }
        sum->left += (owed & copies.targets) != 0 ? bytes : 0;
        sum->waiting += (owed & copies.awaited) != 0 ? bytes : 0;
    }
}

/* ---- whole slabs ---- */

static uint64_t slab_bytes(const struct mirrored *mirror, uint64_t slab)
{
    const uint64_t first = slab * mirror->layout->slab_sectors;
    return data_bytes(mirror, first, pool_slab_end(mirror->layout, mirror->shape, first));
}

/* Returns the data of the slabs from `slab` on that have a copy on the drive. */
static uint64_t drive_bytes(const struct drive_link *link, uint64_t slab)
{
    const struct pool_mirror *shape = link->mirror->shape;
    const uint64_t count = pool_slab_count(link->mirror->layout, shape);
    uint64_t bytes = 0;
    for (; slab < count && shape->held[link->drive] > 0; slab++) {
        if (pool_copy_on(shape, &shape->table[slab * shape->copies], link->drive) < shape->copies) {
            bytes += slab_bytes(link->mirror, slab);
        }
    }
    return bytes;
}

/* Adds the moves that have not begun. A copy that moves off a lost drive no longer waits. */
static void add_moves(const struct mirrored *mirror, struct repair_bytes *sum)
{
    const struct pool_volume *volume = mirrored_volume(mirror);
    const uint32_t begun = mirror->batch.step != BATCH_NONE ? mirror->batch.end : volume->moved;
    for (uint32_t at = volume->moved; at < volume->moved + moves_left(mirror); at++) {
        const struct pool_move move = volume->moves.items[at];
        const struct pool_copy from =
            mirrored_copies(mirror, move.slab * mirror->layout->slab_sectors)[move.copy];
        const uint64_t bytes = slab_bytes(mirror, move.slab);
        sum->left += at >= begun ? bytes : 0;
        sum->waiting -= is_lost(&mirror->links[from.drive]) ? min_u64(bytes, sum->waiting) : 0;
    }
}

static struct repair_bytes count_unbegun(const struct mirrored *mirror)
{
    struct repair_bytes sum = {0};
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        const struct drive_link *link = &mirror->links[i];
        if (is_lost(link)) {
            sum.waiting += drive_bytes(link, 0);
        } else if (repair_is_filling(link) && link->state == LINK_READY) {
            sum.left += drive_bytes(link, link->fill_slab);
        } else if (repair_is_filling(link)) {
            sum.waiting += drive_bytes(link, link->fill_slab);
        }
    }
    add_moves(mirror, &sum);
    return sum;
}

void totals_begin_slab(struct mirrored *mirror, struct claim *rest)
{
    struct repair *repair = &mirror->repair;
    repair->unbegun.left -=
        min_u64(repair->unbegun.left, data_bytes(mirror, rest->first, rest->end));
    rest->next = repair->filling;
    repair->filling = rest;
}

void totals_end_slab(struct mirrored *mirror, const struct claim *rest)
{
    struct claim **at = &mirror->repair.filling;
    while (*at != rest) {
        at = &(*at)->next;
    }
    *at = rest->next;
}

/* ---- records ---- */

static struct repair_bytes count_all(struct mirrored *mirror, bool is_running)
{
    struct repair *repair = &mirror->repair;
    if (repair->counted_for != mirror->changes || is_running != repair->is_recorded ||
        rt_now(mirror->rt) - repair->counted_at >= RECOUNT_NS) {
        repair->unbegun = count_unbegun(mirror);
        repair->counted_at = rt_now(mirror->rt);
        repair->counted_for = mirror->changes;
    }
    struct repair_bytes sum = repair->unbegun;
    for (const struct claim *rest = repair->filling; rest != NULL; rest = rest->next) {
        sum.left += data_bytes(mirror, rest->first, rest->end);
    }
    for (uint64_t number = 0; number < mirror->chunk_count; number++) {
        if (mirror->chunks[number] != NULL) {
            add_regions(mirror, number, &sum);
        }
    }
    return sum;
}

static void record_backlog(struct mirrored *mirror, uint64_t waiting)
{
    struct repair *repair = &mirror->repair;
    if (!repair->has_recorded_backlog || waiting != repair->recorded_backlog) {
        const struct mirror_backlog_fields fields = {
            .number = mirror->shape->volume,
            .epoch = (int64_t)mirror->epoch,
            .waiting = (int64_t)waiting,
        };
        rt_record(mirror->rt, &pool_record_kinds[POOL_RECORD_BACKLOG], record_values(&fields),
                  mirror->shape->name);
        repair->has_recorded_backlog = true;
        repair->recorded_backlog = waiting;
    }
}

static void record_repair(struct mirrored *mirror, const struct pool_totals *totals)
{
    const struct mirror_repair_fields fields = {
        .number = mirror->shape->volume,
        .epoch = (int64_t)mirror->epoch,
        .copied = (int64_t)totals->copied,
        .left = (int64_t)totals->left,
    };
    rt_record(mirror->rt, &pool_record_kinds[POOL_RECORD_REPAIR], record_values(&fields),
              mirror->shape->name);
    mirror->repair.has_recorded_backlog = true;
    mirror->repair.recorded_backlog = 0; /* That record ends the backlog, unless another follows. */
}

/* Records the totals. In Ceph the observer does so, for all stripes of the volume together. */
static void record_totals(struct mirrored *mirror, bool is_running)
{
    struct repair *repair = &mirror->repair;
    const struct repair_bytes sum = count_all(mirror, is_running);
    const bool has_progress = is_running || repair->is_recorded;
    /* Only the end of a repair has 0 left, so holes that remain count as one sector. */
    const uint64_t left = sum.left > 0 ? sum.left : POOL_SECTOR_BYTES;
    const struct pool_totals totals = {has_progress ? repair->done_bytes : 0, is_running ? left : 0,
                                       sum.waiting};

    if (pool_is_ceph(mirror->service)) {
        mirrored_show(mirror, (struct pool_sight){.what = POOL_COUNTS,
                                                  .member = mirror->service->self,
                                                  .totals = totals});
    } else {
        if (has_progress) {
            record_repair(mirror, &totals);
        }
        record_backlog(mirror, sum.waiting);
    }

    repair->done_bytes -= totals.copied;
    repair->is_recorded = is_running;
    repair->recorded_at = rt_now(mirror->rt);
}

rt_time totals_tend(struct mirrored *mirror, bool is_running)
{
    struct repair *repair = &mirror->repair;
    const bool may_change = is_running || mirror->recorded != POOL_HEALTHY;
    if (is_running != repair->is_recorded ||
        (may_change && rt_now(mirror->rt) - repair->recorded_at >= RT_S)) {
        record_totals(mirror, is_running);
    }
    /* Readers take a healthy mirror to have no backlog. */
    repair->has_recorded_backlog &= mirror->recorded != POOL_HEALTHY;
    return may_change ? repair->recorded_at + RT_S : RT_FOREVER;
}

void totals_flush(struct mirrored *mirror)
{
    if (mirror->repair.is_recorded && !mirror->is_over) {
        record_totals(mirror, true);
    }
}
