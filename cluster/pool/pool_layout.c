/* cluster/pool/pool_layout.c - deals slabs out to drives, and writes and reads labels. */
#include "cluster/pool/pool_layout.h"

#include "cluster/base/codec.h"

#include <string.h>

#define NODES_MAX     16U
#define LABEL_MAGIC   UINT64_C(0x4f525259504f4f4c) /* "ORRYPOOL" */
#define LABEL_VERSION 1U

struct drive_set drive_set_all(uint32_t count)
{
    struct drive_set set = {{0}};
    for (uint32_t drive = 0; drive < count; drive++) {
        drive_set_put(&set, drive, true);
    }
    return set;
}

uint64_t pool_mark_sectors(const struct pool_layout *layout, const struct pool_mirror *mirror)
{
    const uint64_t per_page = (uint64_t)POOL_MARKS_PER_SECTOR * POOL_PAGE_SECTORS;
    return (pool_region_count(layout, mirror) + per_page - 1) / per_page * POOL_PAGE_SECTORS;
}

uint64_t pool_slab_end(const struct pool_layout *layout, const struct pool_mirror *mirror,
                       uint64_t sector)
{
    uint64_t end = ((sector / layout->slab_sectors) + 1) * layout->slab_sectors;
    return end < mirror->sectors ? end : mirror->sectors;
}

uint32_t pool_copy_on(const struct pool_mirror *mirror, const struct pool_copy *copies,
                      uint32_t drive)
{
    uint32_t copy = 0;
    while (copy < mirror->copies && copies[copy].drive != drive) {
        copy++;
    }
    return copy;
}

bool pool_covers(const struct pool_layout *layout, const struct pool_mirror *mirror,
                 const struct drive_set *drives)
{
    uint32_t lacking = 0; /* members, whose drives follow one another */
    for (uint32_t i = 0, last = UINT32_MAX; i < layout->drive_count; i++) {
        if (!drive_set_has(drives, i) && layout->drives[i].member != last) {
            last = layout->drives[i].member;
            lacking++;
        }
    }
    if (lacking < mirror->copies) {
        return true;
    }
    for (uint64_t slab = 0, slabs = pool_slab_count(layout, mirror); slab < slabs; slab++) {
        bool is_there = false;
        for (uint32_t copy = 0; copy < mirror->copies; copy++) {
            is_there |= drive_set_has(drives, mirror->table[(slab * mirror->copies) + copy].drive);
        }
        if (!is_there) {
            return false;
        }
    }
    return true;
}

/* ---- dealing ---- */

struct node {
    uint32_t first_drive, drive_count;
    uint64_t free_slots;
};

/* Where the search for the most free slots begins, by the finalizer of SplitMix64. */
static uint32_t first_of(uint64_t turn, uint32_t count)
{
    uint64_t mixed = (turn + 1) * UINT64_C(0x9e3779b97f4a7c15);
    mixed = (mixed ^ mixed >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
    mixed = (mixed ^ mixed >> 27) * UINT64_C(0x94d049bb133111eb);
    return (uint32_t)((mixed >> 32) * count >> 32);
}

static struct pool_copy take_slot(struct pool_layout *layout, struct node *node, uint64_t turn)
{
    struct pool_drive *drives = &layout->drives[node->first_drive], *best = drives;
    uint32_t most = 0;
    for (uint32_t n = 0, i = first_of(~turn, node->drive_count); n < node->drive_count; n++) {
        const uint32_t free_slots = drives[i].slots - drives[i].used_slots;
        best = free_slots > most ? &drives[i] : best;
        most = free_slots > most ? free_slots : most;
        i = i + 1 < node->drive_count ? i + 1 : 0;
    }
    node->free_slots--;
    return (struct pool_copy){(uint32_t)(best - layout->drives), best->used_slots++};
}

/* `nodes` are the `count` that have drives. */
static bool place_slab(struct pool_layout *layout, struct node *nodes, uint32_t count,
                       struct pool_mirror *mirror, uint64_t slab)
{
    uint32_t taken = 0;
    for (uint32_t copy = 0; copy < mirror->copies; copy++) {
        const uint64_t turn = (((mirror->volume * POOL_SLABS_MAX) + slab) * POOL_COPIES_MAX) + copy;
        uint32_t best = 0;
        uint64_t most = 0;
        for (uint32_t n = 0, i = first_of(turn, count); n < count; n++) {
            const uint64_t free_slots = (taken >> i & 1) == 0 ? nodes[i].free_slots : 0;
            best = free_slots > most ? i : best;
            most = free_slots > most ? free_slots : most;
            i = i + 1 < count ? i + 1 : 0;
        }
        if (most == 0) {
            return false;
        }
        taken |= 1U << best;
        struct pool_copy place = take_slot(layout, &nodes[best], turn);
        mirror->table[(slab * mirror->copies) + copy] = place;
        drive_set_put(&mirror->drives, place.drive, true);
    }
    return true;
}

const struct pool_mirror *pool_lay_out(struct pool_layout *layout, uint64_t *fitted_slabs)
{
    struct node nodes[NODES_MAX] = {{0}};
    uint32_t count = 0;
    for (uint32_t i = 0; i < layout->mirror_count; i++) {
        layout->mirrors[i].label_sector = layout->slot_sector;
        layout->slot_sector += POOL_PAGE_SECTORS + pool_mark_sectors(layout, &layout->mirrors[i]);
    }
    for (uint32_t i = 0; i < layout->drive_count; i++) {
        struct pool_drive *drive = &layout->drives[i];
        uint64_t room =
            drive->sectors > layout->slot_sector ? drive->sectors - layout->slot_sector : 0;
        uint64_t slots = room / layout->slab_sectors;
        drive->slots = slots < UINT32_MAX ? (uint32_t)slots : UINT32_MAX;
        if (i == 0 || drive->member != drive[-1].member) {
            nodes[count++].first_drive = i;
        }
        nodes[count - 1].drive_count++;
        nodes[count - 1].free_slots += drive->slots;
    }
    for (uint32_t i = 0; i < layout->mirror_count; i++) {
        struct pool_mirror *mirror = &layout->mirrors[i];
        for (*fitted_slabs = 0; *fitted_slabs < pool_slab_count(layout, mirror); ++*fitted_slabs) {
            if (!place_slab(layout, nodes, count, mirror, *fitted_slabs)) {
                return mirror;
            }
        }
    }
    return NULL;
}

/* ---- labels ---- */

/* The epoch stands twice, the second time inverted, so that damage is not taken for a later one. */
void pool_label_encode(struct pool_label label, uint8_t out[POOL_SECTOR_BYTES])
{
    struct encoder encoder = {.bytes = memset(out, 0, POOL_SECTOR_BYTES),
                              .capacity = POOL_SECTOR_BYTES};
    encode_u64(&encoder, LABEL_MAGIC);
    encode_u32(&encoder, LABEL_VERSION);
    encode_u32(&encoder, label.mirror);
    encode_u32(&encoder, label.drive);
    encode_u64(&encoder, label.epoch);
    encode_u64(&encoder, ~label.epoch);
}

bool pool_label_decode(const uint8_t bytes[POOL_SECTOR_BYTES], struct pool_label *label)
{
    struct decoder in = {.bytes = bytes, .length = POOL_SECTOR_BYTES};
    bool is_ours = decode_u64(&in) == LABEL_MAGIC && decode_u32(&in) == LABEL_VERSION &&
                   decode_u32(&in) == label->mirror && decode_u32(&in) == label->drive;
    label->epoch = decode_u64(&in);
    return is_ours && decode_u64(&in) == ~label->epoch;
}
