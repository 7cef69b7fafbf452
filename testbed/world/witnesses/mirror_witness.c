/* testbed/world/witnesses/mirror_witness.c - checks the actions of a mirror's coordinator against the
 * content of the drives. The rules are those of cluster/pool/pool.h. Copies are compared with
 * each other in whole pages, and with the written data byte by byte. */
#include "cluster/pool/ceph.h"
#include "language/hosts/scenario_clusters.h"
#include "rt/narrow.h"
#include "sim/basics.h"
#include "testbed/world/storage/world_mirrors.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define FEW_PAGES 64U /* Up to this many pages are compared one by one instead of by extent maps. */

/* Records a violation. Only a mirror's first violation is recorded, because its consequences add
 * no information. */
__attribute__((format(printf, 2, 3))) static void say_wrong(struct world_mirror *mirror,
                                                            const char *format, ...)
{
    char text[RECORD_TEXT_MAX + 1];
    const struct mirror_checked_fields fields = {.wrong = 1};
    va_list arguments;
    if (mirror->is_wrong) {
        return;
    }
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    mirror->is_wrong = true;
    world_say(mirror->world, RUN_MIRROR_CHECKED,
              world_origin_of(mirror->world, mirror->shape->name), 0, record_values(&fields), text);
}

static const char *name_of(const struct world_mirror *mirror, uint32_t drive)
{
    return mirror->layout->drives[drive].name;
}

/* ---- checking the drives ---- */

/* Returns whether the drive is expected to hold the data. Current drives are; with `stale_too`,
 * so is every drive that is neither new nor being filled. */
static bool counts(const struct world_mirror *mirror, uint32_t drive, bool stale_too)
{
    return !drive_set_has(&mirror->replaced, drive) &&
           (drive_set_has(&mirror->current, drive) ||
            (stale_too && !drive_set_has(&mirror->blank, drive)));
}

void mirror_witness_pull(struct world_mirror *mirror, uint32_t pulled)
{
    struct drive_set others = {{0}};
    for (uint32_t drive = 0; drive < mirror->layout->drive_count; drive++) {
        drive_set_put(&others, drive,
                      drive != pulled && counts(mirror, drive, false) &&
                          drive_set_has(&mirror->named, drive) &&
                          !drive_set_has(&mirror->doubted, drive) &&
                          !drive_set_has(&mirror->missed, drive));
    }
    if (counts(mirror, pulled, false) && !pool_covers(mirror->layout, mirror->shape, &others)) {
        say_wrong(mirror, "%s may be replaced, although it has the last copy that is sure to stay",
                  name_of(mirror, pulled));
    }
}

static bool is_marked_on(const struct world_mirror *mirror, uint32_t drive, uint64_t region)
{
    const uint64_t byte =
        (pool_first_mark_sector(mirror->shape) * POOL_SECTOR_BYTES) + (region / 8);
    uint8_t bits = 0;
    page_copy_out(mirror->world->pages, disk_page_durable(mirror->drives[drive], byte / PAGE_BYTES),
                  byte % PAGE_BYTES, 1, &bits);
    return (bits >> region % 8 & 1) != 0;
}

/* Returns the index of the first of `count` pages from `sector` on in which two copies differ,
 * or `count` if they are equal. */
static uint64_t first_difference(const struct world_mirror *mirror,
                                 const struct pool_copy copies[2], uint64_t sector, uint64_t count)
{
    struct page_pool *pool = mirror->world->pages;
    struct disk *a = mirror->drives[copies[0].drive], *b = mirror->drives[copies[1].drive];
    const uint64_t on_a = pool_drive_sector(mirror->layout, copies[0], sector) / POOL_PAGE_SECTORS;
    const uint64_t on_b = pool_drive_sector(mirror->layout, copies[1], sector) / POOL_PAGE_SECTORS;
    uint64_t at = 0;
    if (count <= FEW_PAGES) {
        while (at < count &&
               page_equal(pool, disk_page_durable(a, on_a + at), disk_page_durable(b, on_b + at))) {
            at++;
        }
        return at;
    }
    if (disk_next_used_page(a, on_a) >= on_a + count &&
        disk_next_used_page(b, on_b) >= on_b + count) {
        return count;
    }
    struct extent_map maps[2];
    extent_map_init(&maps[0], pool);
    extent_map_init(&maps[1], pool);
    disk_copy_pages(a, on_a, count, &maps[0]);
    disk_copy_pages(b, on_b, count, &maps[1]);
    at = extent_map_difference(&maps[0], &maps[1], count);
    extent_map_close(&maps[0]);
    extent_map_close(&maps[1]);
    return at;
}

/* Returns the first sector in [sector, end), a range within one slab, at which two copies
 * differ, and stores those copies in `pair`. Returns `end` if all copies are equal. */
static uint64_t find_difference(const struct world_mirror *mirror, uint64_t sector, uint64_t end,
                                bool stale_too, struct pool_copy pair[2])
{
    const uint64_t first = (sector + POOL_PAGE_SECTORS - 1) / POOL_PAGE_SECTORS,
                   last = end / POOL_PAGE_SECTORS;
    const struct pool_copy *copies = pool_copies_at(mirror->layout, mirror->shape, sector);
    struct pool_copy two[2] = {{0}};
    uint32_t found = 0;
    for (uint32_t i = 0; i < mirror->shape->copies && first < last; i++) {
        if (!counts(mirror, copies[i].drive, stale_too)) {
            continue;
        }
        two[found > 0] = copies[i];
        uint64_t at = found > 0 ? first + first_difference(mirror, two, first * POOL_PAGE_SECTORS,
                                                           last - first)
                                : last;
        found++;
        if (at < last && at * POOL_PAGE_SECTORS < end) {
            end = at * POOL_PAGE_SECTORS;
            pair[0] = two[0];
            pair[1] = two[1];
        }
    }
    return end;
}

static void say_different(struct world_mirror *mirror, const struct pool_copy pair[2],
                          uint64_t sector, const char *when)
{
    say_wrong(mirror, "%s and %s differ at sector %" PRIu64 " %s", name_of(mirror, pair[0].drive),
              name_of(mirror, pair[1].drive), sector, when);
}

static void expect_equal(struct world_mirror *mirror, const struct pool_sight *sight,
                         bool stale_too, const char *when)
{
    struct pool_copy pair[2] = {{0}};
    const uint64_t end = sight->sector + sight->sectors,
                   at = find_difference(mirror, sight->sector, end, stale_too, pair);
    if (at < end) {
        say_different(mirror, pair, at, when);
    }
}

/* Checks that wherever the copies of a slab differ, each current drive has the region marked
 * (P2). */
static void expect_slab_equal_unless_marked(struct world_mirror *mirror, uint64_t at)
{
    const struct pool_layout *layout = mirror->layout;
    const uint64_t end = pool_slab_end(layout, mirror->shape, at);
    const struct pool_copy *copies = pool_copies_at(layout, mirror->shape, at);
    struct pool_copy pair[2] = {{0}};
    for (at = find_difference(mirror, at, end, true, pair); at < end;) {
        const uint64_t region = at / layout->region_sectors,
                       next = (region + 1) * layout->region_sectors;
        for (uint32_t i = 0; i < mirror->shape->copies; i++) {
            if (counts(mirror, copies[i].drive, false) &&
                !is_marked_on(mirror, copies[i].drive, region)) {
                say_different(mirror, pair, at, "outside of the marked regions");
            }
        }
        at = next < end ? find_difference(mirror, next, end, true, pair) : end;
    }
}

/* Checks P2 for all slabs that have a copy on one of `drives`. Slabs that were never written are
 * equal and are skipped. */
static void expect_equal_unless_marked(struct world_mirror *mirror, const struct drive_set *drives)
{
    const struct pool_copy *copy = mirror->shape->table;
    const uint64_t slabs = pool_slab_count(mirror->layout, mirror->shape);
    for (uint64_t slab = 0; slab < slabs && !mirror->is_wrong; slab++) {
        bool is_touched = false, is_there = false;
        for (uint32_t i = 0; i < mirror->shape->copies; i++, copy++) {
            is_touched |= (mirror->touched[copy->drive][copy->slot / 8] >> copy->slot % 8 & 1) != 0;
        }
        for (uint32_t i = 1; i <= mirror->shape->copies && is_touched; i++) {
            is_there |= drive_set_has(drives, (copy - i)->drive);
        }
        if (is_there) {
            expect_slab_equal_unless_marked(mirror, slab * mirror->layout->slab_sectors);
        }
    }
}

/* Notes which slots of a drive a write has touched. */
static void touch(const struct world_mirror *mirror, const struct pool_sight *sight)
{
    const struct pool_layout *layout = mirror->layout;
    const uint64_t first =
        sight->sector > layout->slot_sector ? sight->sector - layout->slot_sector : 0;
    for (uint64_t slot = first / layout->slab_sectors;
         layout->slot_sector + (slot * layout->slab_sectors) < sight->sector + sight->sectors;
         slot++) {
        SIM_ASSERT(slot < layout->drives[sight->drive].used_slots ||
                   slot < pool_slot_limit(layout, sight->drive));
        mirror->touched[sight->drive][slot / 8] |= (uint8_t)(1U << slot % 8);
    }
}

/* Reports a violation if a write begins in a region that is not marked as dirty on every drive with
 * a current copy of it. */
static void expect_marked(struct world_mirror *mirror, const struct pool_sight *sight)
{
    const struct pool_copy *copies = pool_copies_at(mirror->layout, mirror->shape, sight->sector);
    const uint64_t region_sectors = mirror->layout->region_sectors;
    for (uint64_t region = sight->sector / region_sectors;
         region * region_sectors < sight->sector + sight->sectors; region++) {
        for (uint32_t i = 0; i < mirror->shape->copies; i++) {
            if (counts(mirror, copies[i].drive, false) &&
                !is_marked_on(mirror, copies[i].drive, region)) {
                say_wrong(mirror, "sector %" PRIu64 " is written, and %s has no mark for it",
                          sight->sector, name_of(mirror, copies[i].drive));
            }
        }
    }
}

/* Checks that both ends of the groups of a missed write are marked on the current drives (P15). */
static void expect_groups_marked(struct world_mirror *mirror, const struct pool_sight *sight)
{
    const struct pool_copy *copies = pool_copies_at(mirror->layout, mirror->shape, sight->sector);
    const struct pool_regions regions =
        pool_groups_of(mirror->layout, mirror->shape, sight->sector, sight->sectors);
    for (uint32_t i = 0; i < mirror->shape->copies; i++) {
        const uint32_t drive = copies[i].drive;
        if (counts(mirror, drive, false) && !(is_marked_on(mirror, drive, regions.first) &&
                                              is_marked_on(mirror, drive, regions.end - 1))) {
            say_wrong(mirror,
                      "a copy has missed sector %" PRIu64
                      ", and %s marks only a part of its region",
                      sight->sector, name_of(mirror, drive));
        }
    }
}

/* Returns whether the drive durably holds the slice's bytes at byte offset `at`. */
static bool has_slice(struct page_pool *pool, const struct disk *drive, uint64_t at,
                      const struct rt_slice *slice)
{
    const struct page page = {slice->page.v};
    if (slice->bytes == NULL && slice->offset == 0 && slice->length == PAGE_BYTES &&
        at % PAGE_BYTES == 0) {
        return page_equal(pool, page, disk_page_durable(drive, at / PAGE_BYTES));
    }
    uint8_t stored[PAGE_BYTES], of_page[PAGE_BYTES];
    const uint8_t *written =
        slice->bytes != NULL ? (const uint8_t *)slice->bytes + slice->offset : of_page;
    bool has_all = true;
    if (slice->bytes == NULL) {
        page_copy_out(pool, page, slice->offset, slice->length, of_page);
    }
    for (uint32_t done = 0, length = 0; has_all && done < slice->length; done += length) {
        const uint32_t offset = (uint32_t)((at + done) % PAGE_BYTES);
        length =
            slice->length - done < PAGE_BYTES - offset ? slice->length - done : PAGE_BYTES - offset;
        page_copy_out(pool, disk_page_durable(drive, (at + done) / PAGE_BYTES), offset, length,
                      stored);
        has_all = memcmp(stored, written + done, length) == 0;
    }
    return has_all;
}

/* Returns whether a copy durably holds the data of a write. */
static bool has_write(const struct world_mirror *mirror, struct pool_copy copy,
                      const struct pool_sight *sight)
{
    uint64_t at = pool_drive_sector(mirror->layout, copy, sight->sector) * POOL_SECTOR_BYTES;
    for (uint32_t i = 0; i < sight->data->count; i++) {
        if (!has_slice(mirror->world->pages, mirror->drives[copy.drive], at,
                       &sight->data->items[i])) {
            return false;
        }
        at += sight->data->items[i].length;
    }
    return true;
}

/* Checks that an answered write is on each drive that the coordinator or the database considers
 * current (P1), and on `min_size` drives (ceph.h R3). A drive that was just pulled may have it. */
static void expect_written(struct world_mirror *mirror, const struct pool_sight *sight)
{
    const struct pool_copy *copies = pool_copies_at(mirror->layout, mirror->shape, sight->sector);
    uint32_t written = 0;
    for (uint32_t i = 0; i < mirror->shape->copies; i++) {
        const uint32_t drive = copies[i].drive;
        if (drive_set_has(&mirror->replaced, drive) || has_write(mirror, copies[i], sight)) {
            written++;
        } else if (drive_set_has(&mirror->current, drive) || drive_set_has(&mirror->named, drive)) {
            say_wrong(mirror, "a write to sector %" PRIu64 " is answered, and %s lacks it",
                      sight->sector, name_of(mirror, drive));
        }
    }
    if (written < mirror->shape->min_size) {
        say_wrong(mirror, "a write to sector %" PRIu64 " is answered with fewer than %u copies",
                  sight->sector, mirror->shape->min_size);
    }
}

/* Checks that an answered write began before the coordinator had to miss the monitors (ceph.h R4).
 * Its times are doubled, because its clock may be slow. */
static void expect_monitors(struct world_mirror *mirror, const struct pool_sight *sight)
{
    const sim_time allowed_ns = 2 * (sight->waited_ns + CEPH_SILENCE_NS + CEPH_BEAT_NS);
    if (mirror->pool->are_monitors_off &&
        sim_now(mirror->world->sim) - mirror->pool->monitors_off_since > allowed_ns) {
        say_wrong(mirror, "a write is answered, although Ceph's monitors have no quorum");
    }
}

/* ---- copies that move ---- */

/* Checks that the copies of a sector are on different nodes and are spread over the fault
 * domains (P12). */
static void expect_spread(struct world_mirror *mirror, uint64_t sector)
{
    const struct pool_layout *layout = mirror->layout;
    const struct pool_copy *copies = pool_copies_at(layout, mirror->shape, sector);
    uint32_t in_domain[MEMBERS_MAX] = {0};
    member_set members = 0, domains = 0;
    for (uint32_t i = 0; i < layout->drive_count; i++) {
        domains |= (member_set)(layout->drives[i].joins == POOL_FROM_START)
                   << layout->drives[i].domain;
    }
    for (uint32_t i = 0; i < mirror->shape->copies; i++) {
        const struct pool_drive *drive = &layout->drives[copies[i].drive];
        if ((members >> drive->member & 1) != 0 ||
            in_domain[drive->domain]++ * member_set_size(domains) >= mirror->shape->copies) {
            say_wrong(mirror, "the fault domain of %s has too many copies of sector %" PRIu64,
                      drive->name, sector);
        }
        members |= member_set_of(drive->member);
    }
}

/* Applies the move of a copy to the witness's table, and checks that the new slot was free and
 * holds the same data (P10, P11). */
static void see_move(struct world_mirror *mirror, struct pool_move move)
{
    const uint64_t sector = move.slab * mirror->layout->slab_sectors;
    const struct pool_copy from = pool_copies_at(mirror->layout, mirror->shape, sector)[move.copy];
    uint8_t *const *taken = mirror->pool->taken;
    if ((taken[move.to.drive][move.to.slot / 8] >> move.to.slot % 8 & 1) != 0) {
        say_wrong(mirror, "a copy moves to a slot of %s that another has",
                  name_of(mirror, move.to.drive));
    }
    taken[move.to.drive][move.to.slot / 8] |= (uint8_t)(1U << move.to.slot % 8);
    taken[from.drive][from.slot / 8] &= (uint8_t)~(1U << from.slot % 8);
    if (!mirror->has_own_table) {
        const size_t bytes = to_size(pool_slab_count(mirror->layout, mirror->shape) *
                                     mirror->shape->copies * sizeof from);
        mirror->shape->table =
            memcpy(arena_alloc(&mirror->world->arena, bytes), mirror->shape->table, bytes);
        mirror->has_own_table = true;
    }
    pool_apply_move(mirror->shape, move);
    const struct pool_sight slab = {
        .sector = sector, .sectors = pool_slab_end(mirror->layout, mirror->shape, sector) - sector};
    expect_spread(mirror, sector);
    expect_equal(mirror, &slab, false, "when a copy has moved");
    expect_slab_equal_unless_marked(mirror, sector);
}

static void see_proposed_moves(struct world_mirror *mirror, const struct pool_sight *sight)
{
    const bool is_made =
        mirror->move_count == 0 && sight->plan == mirror->plan && sight->moved == mirror->moved;
    if (sight->version == mirror->entry_version && !is_made) {
        memcpy(mirror->moves, sight->moves, sight->move_count * sizeof *sight->moves);
        mirror->move_count = sight->move_count;
        mirror->plan = sight->plan;
        mirror->moved = sight->moved;
    }
}

/* ---- events from the pool ---- */

/* Stores the health and drive states that the coordinator reports. It is a violation if the mirror
 * is offline for lack of a copy while a current drive is in maintenance. */
static void see_findings(struct world_mirror *mirror, const struct pool_sight *sight)
{
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        mirror->states[i] = sight->states[i];
        /* A current drive in maintenance must be used (P13). */
        if (sight->health == POOL_NO_COPY && sight->states[i] == POOL_DRIVE_IN_MAINTENANCE &&
            drive_set_has(sight->current, i)) {
            say_wrong(mirror, "it is offline, and does not use %s, which is current",
                      name_of(mirror, i));
        }
    }
    mirror->found = sight->health;
    if (scenario_pool_is_ceph(&mirror->pool->cluster->pool)) {
        world_tell_stripe(mirror, sight);
    }
    world_tell_health(mirror->pool);
}

/* Adopts a newer version of the mirror's database entry, and applies the proposed moves that it
 * confirms. A change by an older epoch is a violation. */
static void see_entry(struct world_mirror *mirror, const struct pool_sight *sight)
{
    if (sight->version <= mirror->entry_version) {
        return;
    }
    if (sight->epoch < mirror->entry_epoch) {
        say_wrong(mirror, "epoch %" PRIu64 " changes the entry of epoch %" PRIu64, sight->epoch,
                  mirror->entry_epoch);
    }
    mirror->entry_version = sight->version;
    mirror->entry_epoch = sight->epoch;
    mirror->named = *sight->current;
    mirror->doubted = (struct drive_set){{0}};
    if (mirror->move_count > 0 && sight->plan == mirror->plan && sight->moved == mirror->moved) {
        for (uint32_t i = 0; i < mirror->move_count; i++) {
            see_move(mirror, mirror->moves[i]);
        }
        mirror->move_count = 0;
        world_tell_health(mirror->pool);
    }
}

/* Adopts the coordinator's epoch and its sets of current and blank drives. Checks that every slab
 * keeps a current copy, and that newly current drives match the others outside marked regions. */
static void see_choice(struct world_mirror *mirror, const struct pool_sight *sight)
{
    struct drive_set added = {{0}};
    bool has_more = false;
    for (size_t i = 0; i < ARRAY_LENGTH(added.words); i++) {
        added.words[i] = sight->current->words[i] & ~mirror->current.words[i];
        has_more |= added.words[i] != 0;
    }
    if (sight->epoch > mirror->epoch) {
        mirror->epoch_since = sim_now(mirror->world->sim);
    }
    mirror->epoch = sight->epoch;
    if (sight->what == POOL_BEGINS) {
        mirror->serving = sight->epoch;
        mirror->serving_since = sim_now(mirror->world->sim);
    }
    mirror->current = *sight->current;
    mirror->blank = *sight->blank;
    if (!pool_covers(mirror->layout, mirror->shape, &mirror->current)) {
        say_wrong(mirror, "the last current copy of a slab was dropped");
    } else if (has_more) {
        expect_equal_unless_marked(mirror, &added);
    }
}

/* Checks a coordinator's read, write or clearing of a mark against the drives, or notes that it has
 * labelled, lost or reached a drive. */
static void see_coordinator(struct world_mirror *mirror, const struct pool_sight *sight)
{
    switch (sight->what) {
    case POOL_LABELS:
        drive_set_put(&mirror->replaced, sight->drive, false);
        break;
    case POOL_WRITES:
        expect_marked(mirror, sight);
        break;
    case POOL_WIDENS:
        expect_groups_marked(mirror, sight);
        break;
    case POOL_ANSWERS:
        expect_monitors(mirror, sight);
        if (sight->data != NULL) {
            expect_written(mirror, sight);
        } else {
            expect_equal(mirror, sight, false, "after a write was answered");
        }
        break;
    case POOL_MISSES:
    case POOL_REACHES:
        drive_set_put(&mirror->missed, sight->drive, sight->what == POOL_MISSES);
        break;
    case POOL_SERVES:
        expect_equal(mirror, sight, false, "when it is read");
        break;
    case POOL_CLEARS:
        expect_equal(mirror, sight, true, "when its mark is cleared");
        break;
    case POOL_READS:
        if (!drive_set_has(&mirror->current, sight->drive)) {
            say_wrong(mirror, "%s is read, although it is not current",
                      name_of(mirror, sight->drive));
        }
        break;
    default:
        break;
    }
}

/* Checks an action of a superseded coordinator, which may only finish what it began before the
 * later epoch (P4, P7). */
static void see_old_coordinator(struct world_mirror *mirror, const struct pool_sight *sight)
{
    /* The reported wait is doubled, because the coordinator's clock may be slow. */
    const sim_time began = sim_now(mirror->world->sim) - (2 * sight->waited_ns);
    const char *deed = NULL;
    if (sight->what == POOL_ANSWERS && sight->epoch < mirror->serving &&
        began > mirror->serving_since) {
        deed = "a write is answered";
    } else if ((sight->what == POOL_OPENS || sight->what == POOL_LABELS) &&
               began > mirror->epoch_since) {
        deed = sight->what == POOL_OPENS ? "a file is opened" : "a drive is labelled";
    }
    if (deed != NULL) {
        say_wrong(mirror, "%s in epoch %" PRIu64 " after a later one has begun", deed,
                  sight->epoch);
    }
}

/* Tracks the epochs that a drive admits and the writes that it gets. Reports a write of an older
 * epoch or attachment, and a new drive that is mistaken for the one it replaced. */
static void see_drive(struct world_mirror *mirror, const struct pool_sight *sight)
{
    struct attachment *admitted = &mirror->admitted[sight->drive];
    if (sight->what == POOL_SUBMITS) {
        touch(mirror, sight);
    }
    if (sight->what == POOL_ADMITS && sight->has_label &&
        drive_set_has(&mirror->replaced, sight->drive) &&
        !drive_set_has(&mirror->blank, sight->drive)) {
        say_wrong(mirror, "%s is taken for the drive that it has replaced",
                  name_of(mirror, sight->drive));
    }
    if (sight->what == POOL_SUBMITS && sight->epoch < admitted->epoch) {
        say_wrong(mirror,
                  "%s gets a write of epoch %" PRIu64 " after it has admitted epoch %" PRIu64,
                  name_of(mirror, sight->drive), sight->epoch, admitted->epoch);
        /* This violates P9. */
    } else if (sight->what == POOL_SUBMITS && sight->epoch == admitted->epoch &&
               sight->serial < admitted->serial && sight->sector != mirror->shape->label_sector) {
        say_wrong(mirror, "%s gets a write that was given up, after it was attached again",
                  name_of(mirror, sight->drive));
    }
    if (sight->what == POOL_ADMITS && sight->has_label && sight->epoch >= admitted->epoch) {
        *admitted = (struct attachment){sight->epoch, sight->serial};
    }
}

void mirror_witness_see(void *context, const struct pool_sight *sight)
{
    struct world_pool *pool = context;
    struct world_mirror *mirror = world_pool_mirror(pool, sight->mirror);
    if (sight->what == POOL_BELONGS) {
        if ((pool->with_quorum >> sight->member & 1) != sight->has_quorum) {
            world_flip_quorum(pool, sight->member);
        }
    } else if (sight->what == POOL_COUNTS) {
        world_tell_stripe(mirror, sight);
    } else if (sight->what == POOL_MOVES) {
        see_proposed_moves(mirror, sight);
    } else if (sight->what == POOL_FINDS && sight->epoch >= mirror->entry_epoch) {
        see_findings(mirror, sight);
    } else if (sight->what == POOL_ADMITS || sight->what == POOL_SUBMITS) {
        see_drive(mirror, sight);
    } else if (sight->what == POOL_APPLIES) {
        see_entry(mirror, sight);
    } else if (sight->what == POOL_DROPS && sight->version == mirror->entry_version) {
        drive_set_put(&mirror->doubted, sight->drive, true);
    } else if (sight->epoch < mirror->epoch) {
        see_old_coordinator(mirror, sight);
    } else if (sight->what == POOL_CHOOSES || sight->what == POOL_BEGINS) {
        see_choice(mirror, sight);
    } else {
        see_coordinator(mirror, sight);
    }
}

void mirror_witness_finish(struct world_mirror *first)
{
    const struct mirror_checked_fields fields = {.wrong = 0};
    bool is_wrong = false;
    for (uint32_t i = 0; i <= first->shape->last_stripe; i++) {
        struct world_mirror *stripe = world_stripe(first, i);
        expect_equal_unless_marked(stripe, &stripe->shape->drives);
        is_wrong |= stripe->is_wrong;
    }
    if (!is_wrong) {
        world_say(first->world, RUN_MIRROR_CHECKED,
                  world_origin_of(first->world, first->shape->name), 0, record_values(&fields), "");
    }
}
