/* cluster/pool/pool_layout.c - deals slabs out to drives, and writes and reads labels. */
#include "cluster/pool/pool_layout.h"

#include "rt/basics.h"

#include <string.h>

#define TURNS_PER_SLAB 3U                           /* only affects how ties are broken */
#define LABEL_MAGIC    UINT64_C(0x4f525259504f4f4c) /* "ORRYPOOL" */
#define LABEL_VERSION  1U

/* Trailing words of zeroes are left out. */
void drive_set_encode(struct encoder *out, const struct drive_set *set)
{
    uint8_t count = ARRAY_LENGTH(set->words);
    while (count > 0 && set->words[count - 1] == 0) {
        count--;
    }
    encode_u8(out, count);
    for (uint32_t i = 0; i < count; i++) {
        encode_u64(out, set->words[i]);
    }
}

struct drive_set drive_set_decode(struct decoder *in)
{
    struct drive_set set = {{0}};
    const uint32_t count = decode_below(in, ARRAY_LENGTH(set.words) + 1);
    for (uint32_t i = 0; i < count && !in->failed; i++) {
        set.words[i] = decode_u64(in);
    }
    return set;
}

uint32_t drive_set_first(const struct drive_set *set)
{
    uint32_t drive = 0;
    while (drive < POOL_DRIVES_MAX && !drive_set_has(set, drive)) {
        drive++;
    }
    return drive;
}

bool drive_sets_equal(const struct drive_set *a, const struct drive_set *b)
{
    return memcmp(a, b, sizeof *a) == 0;
}

bool drive_set_includes(const struct drive_set *whole, const struct drive_set *part)
{
    const struct drive_set both = drive_set_with(*whole, part);
    return drive_sets_equal(&both, whole);
}

struct drive_set drive_set_with(struct drive_set set, const struct drive_set *more)
{
    for (size_t i = 0; i < ARRAY_LENGTH(set.words); i++) {
        set.words[i] |= more->words[i];
    }
    return set;
}

struct drive_set drive_set_without(struct drive_set set, const struct drive_set *less)
{
    for (size_t i = 0; i < ARRAY_LENGTH(set.words); i++) {
        set.words[i] &= ~less->words[i];
    }
    return set;
}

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

/* Returns a lower bound on the copies that each slab has on `drives`. It relies on a member
 * having at most one copy of a slab. */
static uint32_t sure_copies(const struct pool_layout *layout, const struct pool_mirror *mirror,
                            const struct drive_set *drives)
{
    uint32_t lacking = 0; /* counts members; a member's drives are consecutive */
    for (uint32_t i = 0, last = UINT32_MAX; i < layout->drive_count; i++) {
        if (mirror->held[i] > 0 && !drive_set_has(drives, i) && layout->drives[i].member != last) {
            last = layout->drives[i].member;
            lacking++;
        }
    }
    return lacking < mirror->copies ? mirror->copies - lacking : 0;
}

uint32_t pool_fewest_copies(const struct pool_layout *layout, const struct pool_mirror *mirror,
                            const struct drive_set *drives)
{
    const uint32_t sure = sure_copies(layout, mirror, drives);
    uint32_t fewest = mirror->copies;
    for (uint64_t slab = 0, slabs = pool_slab_count(layout, mirror); slab < slabs && fewest > sure;
         slab++) {
        uint32_t count = 0;
        for (uint32_t copy = 0; copy < mirror->copies; copy++) {
            count += drive_set_has(drives, mirror->table[(slab * mirror->copies) + copy].drive);
        }
        fewest = count < fewest ? count : fewest;
    }
    return fewest;
}

bool pool_covers(const struct pool_layout *layout, const struct pool_mirror *mirror,
                 const struct drive_set *drives)
{
    return sure_copies(layout, mirror, drives) > 0 ||
           pool_fewest_copies(layout, mirror, drives) > 0;
}

struct drive_set pool_first_drives(const struct pool_layout *layout)
{
    struct drive_set set = {{0}};
    for (uint32_t i = 0; i < layout->drive_count; i++) {
        drive_set_put(&set, i, layout->drives[i].joins == POOL_FROM_START);
    }
    return set;
}

/* ---- moves ---- */

/* A drive has at most one copy of a slab, and gets it in its first free slot. */
uint32_t pool_slot_limit(const struct pool_layout *layout, uint32_t drive)
{
    uint64_t slabs = 0;
    for (uint32_t i = 0; i < layout->mirror_count; i++) {
        slabs += pool_slab_count(layout, &layout->mirrors[i]);
    }
    return slabs < layout->drives[drive].slots ? (uint32_t)slabs : layout->drives[drive].slots;
}

uint32_t pool_held_slots(const struct pool_layout *layout, uint32_t drive)
{
    uint32_t slots = 0;
    for (uint32_t i = 0; i < layout->mirror_count; i++) {
        slots += layout->mirrors[i].held[drive];
    }
    return slots;
}

bool pool_may_move(const struct pool_layout *layout, const struct pool_mirror *mirror,
                   struct pool_move move)
{
    const struct pool_copy *copies = &mirror->table[(size_t)move.slab * mirror->copies];
    const struct pool_drive *from = &layout->drives[copies[move.copy].drive],
                            *to = &layout->drives[move.to.drive];
    uint32_t here = 0, there = 0;
    for (uint32_t i = 0; i < mirror->copies; i++) {
        const struct pool_drive *other = &layout->drives[copies[i].drive];
        if (other != from && other->member == to->member) {
            return false;
        }
        here += other != from && other->domain == from->domain;
        there += other != from && other->domain == to->domain;
    }
    return to != from && !drive_set_has(&mirror->barred, move.to.drive) &&
           (there <= here || RT_PLANTED(pool_ignores_domains));
}

void pool_apply_move(struct pool_mirror *mirror, struct pool_move move)
{
    struct pool_copy *copy = &mirror->table[((size_t)move.slab * mirror->copies) + move.copy];
    drive_set_put(&mirror->drives, copy->drive, --mirror->held[copy->drive] > 0);
    drive_set_put(&mirror->drives, move.to.drive, true);
    mirror->held[move.to.drive]++;
    *copy = move.to;
}

/* ---- dealing ---- */

/* What a drive, a node or a fault domain offers to the volume that is being dealt out. */
struct room {
    uint64_t slots, free_slots;
    uint64_t copies; /* those of the volume so far */
};

struct domain {
    struct room room;
    member_set nodes; /* a bit for each node in the domain */
};

struct node {
    uint32_t first_drive, drive_count;
    struct room room;
    uint64_t home_copies; /* the copies that it got for being the home of their stripes */
    struct domain *domain;
};

/* The state of dealing out one volume. It has only the nodes with a drive that the volume may use. */
struct dealer {
    struct pool_layout *layout;
    const struct pool_mirror *first; /* the volume's first stripe */
    struct node nodes[MEMBERS_MAX];
    struct domain domains[MEMBERS_MAX];
    uint32_t node_count;
    uint32_t copies[POOL_DRIVES_MAX]; /* those of the volume so far, on each drive */
};

/* Where the search for the most free slots begins, by the finalizer of SplitMix64. */
static uint32_t first_of(uint64_t turn, uint32_t count)
{
    uint64_t mixed = (turn + 1) * UINT64_C(0x9e3779b97f4a7c15);
    mixed = (mixed ^ mixed >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
    mixed = (mixed ^ mixed >> 27) * UINT64_C(0x94d049bb133111eb);
    return (uint32_t)((mixed >> 32) * count >> 32);
}

static bool may_use(const struct dealer *dealer, uint32_t drive)
{
    return dealer->layout->drives[drive].joins == POOL_FROM_START &&
           !drive_set_has(&dealer->first->barred, drive);
}

static struct room room_on(const struct dealer *dealer, uint32_t number)
{
    const struct pool_drive *drive = &dealer->layout->drives[number];
    return may_use(dealer, number) ? (struct room){drive->slots, drive->slots - drive->used_slots,
                                                   dealer->copies[number]}
                                   : (struct room){0};
}

static void add_room(struct room *sum, struct room more)
{
    sum->slots += more.slots;
    sum->free_slots += more.free_slots;
}

static void add_copy(struct room *room)
{
    room->free_slots--;
    room->copies++;
}

/* Returns whether `a` should get the next copy rather than `b`. Both have a free slot. The shares by
 * weight are rounded by the method of Sainte-Lague, which favours neither large nor small drives. */
static bool is_emptier(const struct pool_layout *layout, struct room a, struct room b)
{
    const uint64_t load_a = ((2 * a.copies) + 1) * b.slots, load_b = ((2 * b.copies) + 1) * a.slots;
    return layout->by_weight && load_a != load_b ? load_a < load_b : a.free_slots > b.free_slots;
}

static bool is_emptier_node(const struct pool_layout *layout, const struct node *a,
                            const struct node *b)
{
    return a->domain != b->domain ? is_emptier(layout, a->domain->room, b->domain->room)
                                  : is_emptier(layout, a->room, b->room);
}

/* Allocates a slot on the emptiest drive of a node that has a free slot. `turn` breaks ties. */
static struct pool_copy take_slot(struct dealer *dealer, struct node *node, uint64_t turn)
{
    uint32_t best = 0;
    struct room most = {0};
    for (uint32_t n = 0, i = first_of(~turn, node->drive_count); n < node->drive_count; n++) {
        const struct room room = room_on(dealer, node->first_drive + i);
        if (room.free_slots > 0 &&
            (most.free_slots == 0 || is_emptier(dealer->layout, room, most))) {
            best = node->first_drive + i;
            most = room;
        }
        i = i + 1 < node->drive_count ? i + 1 : 0;
    }
    add_copy(&node->room);
    add_copy(&node->domain->room);
    dealer->copies[best]++;
    return (struct pool_copy){best, dealer->layout->drives[best].used_slots++};
}

/* Returns the node that is the mirror's home, and counts a copy for it. Returns `node_count` instead if
 * the home is full, or has got more than its size's share of the volume's copies so far in this way. */
static uint32_t claim_home(struct dealer *dealer, const struct pool_mirror *mirror)
{
    struct node *nodes = dealer->nodes;
    const uint32_t count = dealer->node_count;
    uint64_t slots = 0, copies = 0;
    uint32_t home = count;
    for (uint32_t i = 0; i < count; i++) {
        slots += nodes[i].room.slots;
        copies += nodes[i].room.copies;
        home = dealer->layout->drives[nodes[i].first_drive].member == mirror->home ? i : home;
    }
    if (home == count || nodes[home].room.free_slots == 0 ||
        nodes[home].home_copies * slots > copies * nodes[home].room.slots) {
        return count;
    }
    nodes[home].home_copies++;
    return home;
}

/* Places all copies of a slab. Returns false if they do not fit. */
static bool place_slab(struct dealer *dealer, struct pool_mirror *mirror, uint64_t slab)
{
    struct node *nodes = dealer->nodes;
    const uint32_t count = dealer->node_count;
    const uint64_t number = (slab * (mirror->last_stripe + 1)) + mirror->stripe; /* in its volume */
    member_set taken = 0;
    member_set served = 0; /* nodes with a copy; nodes whose domain has had its turn */
    for (uint32_t copy = 0; copy < mirror->copies; copy++) {
        const uint64_t turn =
            (((mirror->volume * POOL_SLABS_MAX) + number) * TURNS_PER_SLAB) + copy;
        uint32_t best = count;
        served = served == member_set_below(count) ? 0 : served;
        for (uint32_t n = 0, i = first_of(turn, count); n < count; n++) {
            if (((taken | served) >> i & 1) == 0 && nodes[i].room.free_slots > 0 &&
                (best == count || is_emptier_node(dealer->layout, &nodes[i], &nodes[best]))) {
                best = i;
            }
            i = i + 1 < count ? i + 1 : 0;
        }
        if (copy == 0 && dealer->layout->fills_homes) {
            const uint32_t home = claim_home(dealer, mirror);
            best = home < count ? home : best;
        }
        if (best == count) {
            return false;
        }
        taken |= member_set_of(best);
        served |= nodes[best].domain->nodes;
        struct pool_copy place = take_slot(dealer, &nodes[best], turn);
        mirror->table[(slab * mirror->copies) + copy] = place;
        drive_set_put(&mirror->drives, place.drive, true);
        mirror->held[place.drive]++;
    }
    return true;
}

/* Groups the drives that the volume may use by their nodes and fault domains. */
static void find_nodes(struct dealer *dealer)
{
    const struct pool_drive *drives = dealer->layout->drives;
    struct node *node = NULL;
    for (uint32_t i = 0; i < dealer->layout->drive_count; i++) {
        if (!may_use(dealer, i)) {
            continue;
        }
        if (node == NULL || drives[i].member != drives[node->first_drive].member) {
            node = &dealer->nodes[dealer->node_count];
            *node = (struct node){.first_drive = i, .domain = &dealer->domains[drives[i].domain]};
            node->domain->nodes |= member_set_of(dealer->node_count);
            dealer->node_count++;
        }
        node->drive_count = i + 1 - node->first_drive;
        add_room(&node->room, room_on(dealer, i));
        add_room(&node->domain->room, room_on(dealer, i));
    }
}

/* Places the slabs of the volume whose first stripe is `first`. Returns false if some do not fit. */
static bool place_volume(struct pool_layout *layout, struct pool_mirror *first,
                         uint64_t *fitted_slabs)
{
    struct dealer dealer = {.layout = layout, .first = first};
    const uint64_t sectors = pool_volume_sectors(first);
    find_nodes(&dealer);
    for (*fitted_slabs = 0; *fitted_slabs * layout->slab_sectors < sectors; ++*fitted_slabs) {
        const struct pool_striped at =
            pool_find_stripe(layout, first, *fitted_slabs * layout->slab_sectors);
        if (!place_slab(&dealer, first + at.stripe, at.sector / layout->slab_sectors)) {
            return false;
        }
    }
    return true;
}

const struct pool_mirror *pool_lay_out(struct pool_layout *layout, uint64_t *fitted_slabs)
{
    /* The labels and marks of all mirrors come first on a drive, and the slots after them. */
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
    }

    for (uint32_t i = 0; i < layout->mirror_count; i += layout->mirrors[i].last_stripe + 1) {
        if (!place_volume(layout, &layout->mirrors[i], fitted_slabs)) {
            return &layout->mirrors[i];
        }
    }
    return NULL;
}

/* ---- labels ---- */

/* The epoch is stored twice, the second time inverted, so that damage is not taken for a later
 * epoch. */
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
