/* cluster/disks/mirror.c - the rounds of a storage move: which blocks to copy, and when to start
 * mirroring. */
#include "cluster/disks/mirror_parts.h"

#include "cluster/disks/disks_records.h"
#include "cluster/storage/storage_service.h"
#include "rt/basics.h"
#include "rt/reason.h"
#include "rt/thresholds.h"

#include <string.h>

#define BLOCK_PAGES_MIN     16u
#define BLOCKS_MAX          (UINT64_C(1) << 24) /* beyond 1 TiB, blocks grow instead of bitmaps */
#define ROUNDS_MAX          5u                  /* the most rounds before mirroring begins */
#define FOLDER_FIRST_PIECES 4u                  /* a folder's file system has about 1 MiB */
#define FOLDER_EMPTY_PIECES 64u                 /* 16 MiB */
#define FIRST_QUESTIONS     2u /* one status query for a disk's data, one for the hole after it */
#define SHORT_BLOCKS        2u
#define POLL_NS             (RT_S / 10) /* how often a wait checks for cancellation */

static size_t bitmap_bytes(const struct mirrored_part *part)
{
    return (size_t)(part->block_count + 63) / 64 * sizeof(uint64_t);
}

static uint64_t changed_bytes(const struct mirrored_part *part)
{
    return min_u64(part->changed_count * part->block_pages, part->pages) * RT_PAGE_BYTES;
}

/* Fails the mirror if the move was cancelled or the VM's disks are closing. Returns whether the
 * move continues. */
static bool goes_on(struct mirror *mirror)
{
    if (*mirror->options.cancelled) {
        mirror_fail(mirror, RT_CANCELLED, "cancelled");
    } else if (layout_is_closing(mirror->move->vm)) {
        mirror_fail(mirror, RT_CANCELLED, REASON(VM_LOST, "the VM was stopped, or failed over"));
    }
    return mirror->error == RT_OK;
}

/* Records the move's progress and schedules the next record: often at first, and once a second
 * in a long move. */
static void record_progress(struct mirror *mirror)
{
    rt_time now = rt_now(mirror->rt);
    uint64_t left = mirror->round_left_bytes;
    for (uint32_t i = 0; i < mirror->part_count; i++) {
        left += changed_bytes(&mirror->parts[i]);
    }
    const struct storage_progress_fields fields = {
        .request = (int64_t)mirror->options.request,
        .copied = (int64_t)mirror->copied_bytes,
        .left = (int64_t)left,
    };
    rt_record(mirror->rt, &disks_record_kinds[DISKS_PROGRESS], record_values(&fields),
              mirror->move->vm->settings->vm);
    mirror->progress_at =
        now + (rt_time)min_u64((uint64_t)(now - mirror->began_at + POLL_NS) / 16, RT_S);
}

/* ---- one round ---- */

/* Waits until at most `copies` copies are in progress and the time `until` has come. Returns
 * false if the move has failed. */
RT_BLOCKS static bool await_copies(struct mirror *mirror, uint32_t copies, rt_time until)
{
    struct rt *rt = mirror->rt;
    while (goes_on(mirror) && (mirror->copies > copies || rt_now(rt) < until)) {
        rt_time poll = rt_now(rt) + POLL_NS;
        if (rt_wait(rt, &mirror->changed, rt_now(rt) < until && until < poll ? until : poll) ==
            RT_CANCELLED) {
            mirror_fail(mirror, RT_CANCELLED, "cancelled");
        }
    }
    return mirror->error == RT_OK;
}

/* Starts copies of the pages in [first, end), within the move's limits on rate and depth. */
RT_BLOCKS static void copy_pages(struct mirrored_part *part, uint64_t first, uint64_t end)
{
    struct mirror *mirror = part->mirror;
    uint64_t rate_bps = mirror->held_at == 0 ? mirror->options.rate_bps : 0;
    uint32_t depth =
        mirror->options.depth > 0
            ? mirror->options.depth
            : rt_copy_depth(mirror->rt,
                            (uint32_t)rt_threshold(mirror->rt, RT_THRESHOLD_MOVE_COPIES));
    while (first < end && await_copies(mirror, depth - 1, rate_bps > 0 ? mirror->pace_at : 0)) {
        uint64_t pages = min_u64(end - first, MOVE_EXTENT_PAGES), bytes = pages * RT_PAGE_BYTES;
        if (rate_bps > 0) {
            mirror->pace_at = rt_now(mirror->rt) + (rt_time)(bytes * 8 * RT_S / rate_bps);
        }
        if (rt_now(mirror->rt) >= mirror->progress_at) {
            record_progress(mirror);
        }
        mirror_start_copy(part, first, pages);
        RT_ASSERT(mirror->rt, bytes <= mirror->round_left_bytes);
        mirror->round_left_bytes -= bytes;
        first += pages;
    }
}

/* The first block from `block` on whose bit in this round is `value`, or the number of blocks. */
static uint64_t find_block(const struct mirrored_part *part, uint64_t block, bool value)
{
    for (; block < part->block_count; block += 64 - block % 64) {
        uint64_t word = (value ? part->round[block / 64] : ~part->round[block / 64]) >> block % 64;
        if (word != 0) {
            return min_u64(block + (uint64_t)__builtin_ctzll(word), part->block_count);
        }
    }
    return part->block_count;
}

/* Runs one round: copies the blocks that are marked as changed, and waits for the copies. */
RT_BLOCKS static void copy_round(struct mirrored_part *part)
{
    struct mirror *mirror = part->mirror;
    struct rt_disk_request flush = {.op = RT_DISK_FLUSH};
    rt_time began = rt_now(mirror->rt);
    uint64_t before = mirror->copied_bytes;
    if (part->changed_count == 0 || !goes_on(mirror)) {
        return;
    }

    RT_ASSERT(mirror->rt, mirror->copies == 0);                        /* M1 */
    RT_ASSERT(mirror->rt, part->mirrors || part->rounds < ROUNDS_MAX); /* M2 */
    RT_ASSERT(mirror->rt, part->changed_count <= part->block_count);

    part->rounds++;
    part->is_short_round =
        mirror->held_at != 0 || (part->rounds > 1 && part->changed_count <= SHORT_BLOCKS);
    mirror->round_left_bytes = changed_bytes(part);

    memcpy(part->round, part->changed, bitmap_bytes(part)); /* M1 */
    memset(part->changed, 0, bitmap_bytes(part));
    part->changed_count = 0;

    (void)mirror_ask_source(part, &flush); /* M4 */
    for (uint64_t end = 0; end < part->block_count && mirror->error == RT_OK;) {
        uint64_t first = find_block(part, end, true);
        end = find_block(part, first, false);
        copy_pages(part, first * part->block_pages, min_u64(end * part->block_pages, part->pages));
    }
    mirror->round_left_bytes = 0;

    if (await_copies(mirror, 0, 0)) {
        const struct storage_round_fields fields = {
            .request = (int64_t)mirror->options.request,
            .disk = part->number,
            .round = part->rounds,
            .bytes = (int64_t)(mirror->copied_bytes - before),
            .took = rt_now(mirror->rt) - began,
            .mirrored = part->mirrors,
        };
        rt_record(mirror->rt, &disks_record_kinds[DISKS_ROUND], record_values(&fields), "");
    }
}

/* ---- all rounds ---- */

/* Sends a block status query to the source, and returns whether it succeeded. Each scattered
 * write leaves a fragment, so all but the first queries count as work that grows with the data. */
RT_BLOCKS static bool ask_for_status(struct mirrored_part *part, struct rt_disk_request *request,
                                     uint64_t asked)
{
    struct rt *rt = part->mirror->rt;
    if (asked >= FIRST_QUESTIONS + part->empty_pieces_left) {
        rt_copy_begin(rt);
    }
    const bool answered = mirror_ask_source(part, request);
    const rt_time rest_ns = rt_copy_pass(rt);
    if (rest_ns > 0) {
        (void)await_copies(part->mirror, 0, rt_now(rt) + rest_ns);
    }
    return answered;
}

/* Marks all allocated blocks of the source as changed, for the first round. */
RT_BLOCKS static void mark_allocated(struct mirrored_part *part)
{
    uint64_t block = part->block_pages * MOVE_PAGE_SECTORS, end = part->pages * MOVE_PAGE_SECTORS;
    struct rt_disk_request request = {.op = RT_DISK_FLUSH};
    bool answered = goes_on(part->mirror) && mirror_ask_source(part, &request);
    for (uint64_t sector = 0, asked = 0; answered && sector < end && goes_on(part->mirror);
         asked++) {
        request = (struct rt_disk_request){
            .op = RT_DISK_BLOCK_STATUS, .sector = sector, .sectors = end - sector};
        answered = ask_for_status(part, &request, asked);
        uint64_t sectors = min_u64(request.allocated_sectors, end - sector);
        RT_ASSERT(part->mirror->rt, !answered || sectors > 0);
        if (request.allocated) {
            mirror_mark(part, sector, sectors);
            sector = (sector + sectors + block - 1) / block * block;
        } else {
            sector += sectors;
        }
    }
}

/* Runs rounds until few blocks remain, a round fails to halve them, or ROUNDS_MAX is reached
 * (M2). */
RT_BLOCKS static void copy_while_shrinking(struct mirrored_part *part)
{
    uint64_t blocks = 0;
    uint64_t few = rt_threshold(part->mirror->rt, RT_THRESHOLD_MOVE_REST);
    do {
        blocks = part->changed_count;
        copy_round(part);
    } while (part->rounds < ROUNDS_MAX && part->changed_count > few &&
             part->changed_count <= blocks / 2);
    RT_SOMETIMES(part->changed_count > few, "a guest writes faster than its disk is copied");
}

enum rt_error mirror_converge(struct mirror *mirror)
{
    for (uint32_t i = 0; i < mirror->part_count; i++) {
        mark_allocated(&mirror->parts[i]);
    }
    for (uint32_t i = 0; i < mirror->part_count; i++) {
        copy_while_shrinking(&mirror->parts[i]);
    }
    for (uint32_t i = 0; i < mirror->part_count; i++) {
        mirror->parts[i].mirrors = true;
        copy_round(&mirror->parts[i]);
        /* for the writes that were in progress when mirroring began */
        copy_round(&mirror->parts[i]);
    }
    if (mirror->error == RT_OK) {
        record_progress(mirror);
    }
    return mirror->error;
}

enum rt_error mirror_complete(struct mirror *mirror)
{
    struct vm_layout *vm = mirror->move->vm;
    char why[DISKS_WHY_BYTES];
    if (goes_on(mirror)) {
        mirror->held_at = rt_now(mirror->rt);
        mirror_fail(mirror, layout_hold(vm, disks_deadline(vm)),
                    REASON(STALLED, "the VM's disk requests did not finish in time"));
    }
    for (uint32_t i = 0; i < mirror->part_count && mirror->error == RT_OK; i++) {
        struct mirrored_part *part = &mirror->parts[i];
        RT_ASSERT(mirror->rt, part->mirrors); /* M2 */
        copy_round(part);
        if (mirror->error == RT_OK) {
            enum rt_error err = location_settle(vm, part->source, disks_deadline(vm));
            mirror_fail(mirror, disks_blame(vm, part->source, err, why), why);
        }
    }
    /* With a request still in progress, the copies would not stay equal. */
    RT_ASSERT(mirror->rt, mirror->error != RT_OK || vm->requests == 0);
    return mirror->error;
}

/* ---- creating and freeing ---- */

uint64_t mirror_part_bytes(const struct move *move, uint32_t part)
{
    const struct storage_volume *volume =
        move->vm->settings->locations[move->from->locations[part]].volume;
    const uint64_t bytes = layout_size(move->from, part);
    if (bytes > 0) {
        return bytes;
    }
    return volume->vhd != 0 ? volume->vhd_bytes : volume->sectors * 512;
}

/* Adds part `number` of the VM's layout to the storage move, and starts to track its changed
 * blocks. Fails the mirror if memory runs out. */
static void add_part(struct mirror *mirror, uint32_t number)
{
    struct vm_layout *vm = mirror->move->vm;
    struct mirrored_part *part = &mirror->parts[mirror->part_count++];
    uint32_t source = mirror->move->from->locations[number];
    uint64_t bytes = mirror_part_bytes(mirror->move, number);

    *part = (struct mirrored_part){
        .tap = mirror_tap,
        .mirror = mirror,
        .number = number,
        .source = source,
        .pages = bytes / RT_PAGE_BYTES,
        .block_pages = BLOCK_PAGES_MIN,
    };
    if (rt_is_scaled(mirror->rt) && number >= mirror->move->vm->settings->disk_count) {
        part->first_pieces_left = FOLDER_FIRST_PIECES;
        part->empty_pieces_left = FOLDER_EMPTY_PIECES;
    }

    /* A larger part gets larger blocks, which bounds the size of the bitmaps. */
    while (part->pages > part->block_pages * BLOCKS_MAX) {
        part->block_pages *= 2;
    }
    part->block_count = (part->pages + part->block_pages - 1) / part->block_pages;

    part->changed = rt_alloc(mirror->rt, bitmap_bytes(part));
    part->round = rt_alloc(mirror->rt, bitmap_bytes(part));
    if (part->changed == NULL || part->round == NULL) {
        mirror_fail(mirror, RT_NO_MEMORY,
                    REASON(NO_MEMORY, "the node has no memory to track changed blocks"));
    } else {
        layout_set_tap(vm, number, &part->tap);
    }
}

struct mirror *mirror_new(const struct move *move, const struct move_options *options,
                          mirror_write *write)
{
    struct rt *rt = move->vm->rt;
    struct mirror *mirror =
        rt_alloc(rt, sizeof *mirror + move->to->part_count * sizeof(struct mirrored_part));
    if (mirror == NULL) {
        return NULL;
    }
    *mirror = (struct mirror){
        .rt = rt, .move = move, .options = *options, .write = write, .began_at = rt_now(rt)};
    for (uint32_t part = 0; part < move->to->part_count; part++) {
        if (move_copies(move, part)) {
            add_part(mirror, part);
        }
    }
    return mirror;
}

const char *mirror_why(const struct mirror *mirror)
{
    return mirror->why;
}

void mirror_stop(struct mirror *mirror)
{
    struct vm_layout *vm = mirror->move->vm;
    const struct storage_totals_fields fields = {
        .request = (int64_t)mirror->options.request,
        .copied = (int64_t)mirror->copied_bytes,
        .again = (int64_t)mirror->again_bytes,
        .mirrored = (int64_t)mirror->mirrored_bytes,
        .held = mirror->held_at != 0 ? rt_now(mirror->rt) - mirror->held_at : 0,
    };
    rt_record(mirror->rt, &disks_record_kinds[DISKS_TOTALS], record_values(&fields),
              vm->settings->vm);
    mirror_fail(mirror, RT_CANCELLED, "cancelled");
    for (uint32_t i = 0; i < mirror->part_count; i++) {
        layout_set_tap(vm, mirror->parts[i].number, NULL);
    }
    layout_resume(vm);
}

void mirror_free(struct mirror *mirror)
{
    struct rt *rt = mirror->rt;
    RT_ASSERT(rt, mirror->error != RT_OK);
    while (mirror->users > 0) {
        /* The wait ends when every task that uses the mirror has seen its error. */
        if (rt_wait(rt, &mirror->changed, RT_FOREVER) != RT_OK) {
            return; /* tasks still refer to the mirror, so it is freed with the node */
        }
    }
    for (uint32_t i = 0; i < mirror->part_count; i++) {
        RT_ASSERT(rt, mirror->parts[i].transfers == NULL);
        rt_free(rt, mirror->parts[i].changed);
        rt_free(rt, mirror->parts[i].round);
    }
    rt_free(rt, mirror);
}
