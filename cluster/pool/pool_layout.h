/* cluster/pool/pool_layout.h - where the slabs, marks and labels of mirrors lie on the drives of a pool.
 *
 *     a drive   │ label │ marks │ label │ marks │ ... │ slot 0 │ slot 1 │ ...
 *                 of mirror 0     of mirror 1           each holds a copy of one slab
 *
 * A volume is one mirror. In Ceph it is several consecutive mirrors, its *stripes*, which get its slabs in turn.
 *
 * The marks of a mirror are a bit for each of its regions, the first in the lowest bit of the first
 * byte. On one drive only those of its own slabs count. All of this is pure code, and is the same on all members. */
#ifndef ORRERY_CLUSTER_POOL_POOL_LAYOUT_H
#define ORRERY_CLUSTER_POOL_POOL_LAYOUT_H

#include "cluster/base/codec.h"
#include "cluster/base/member_set.h"
#include "rt/rt.h"

#define POOL_SECTOR_BYTES     512U
#define POOL_PAGE_SECTORS     8U
#define POOL_MARKS_PER_SECTOR 4096U
#define POOL_COPIES_MAX       4U
#define POOL_DRIVES_MAX       512U
#define POOL_MIRRORS_MAX      256U
#define POOL_SLABS_MAX        (UINT64_C(1) << 21) /* the limit for all mirrors of a pool together */
#define POOL_REGIONS_MAX      (UINT64_C(1) << 28) /* the limit for one mirror */

/* A region is copied by one request. A larger unit of repair is a group of regions, each of which
 * has POOL_GROUPED_REGION_BYTES. */
#define POOL_REGION_BYTES_MAX     (INT64_C(4) << 20)
#define POOL_GROUPED_REGION_BYTES (INT64_C(1) << 20)

#define DRIVE_SET_BYTES ((POOL_DRIVES_MAX / 8) + 1) /* the largest encoding of a drive_set */

struct drive_set {
    uint64_t words[POOL_DRIVES_MAX / 64];
};

static inline bool drive_set_has(const struct drive_set *set, uint32_t drive)
{
    return (set->words[drive / 64] >> drive % 64 & 1) != 0;
}

static inline void drive_set_put(struct drive_set *set, uint32_t drive, bool is_in)
{
    uint64_t bit = UINT64_C(1) << drive % 64;
    set->words[drive / 64] = is_in ? set->words[drive / 64] | bit : set->words[drive / 64] & ~bit;
}

void drive_set_encode(struct encoder *out, const struct drive_set *set);
struct drive_set drive_set_decode(struct decoder *in);
/* Returns the lowest drive in the set, or POOL_DRIVES_MAX if the set is empty. */
uint32_t drive_set_first(const struct drive_set *set);
bool drive_sets_equal(const struct drive_set *a, const struct drive_set *b);
bool drive_set_includes(const struct drive_set *whole, const struct drive_set *part);
struct drive_set drive_set_with(struct drive_set set, const struct drive_set *more);
struct drive_set drive_set_without(struct drive_set set, const struct drive_set *less);
/* Drives 0 to `count` - 1. */
struct drive_set drive_set_all(uint32_t count);

struct pool_drive {
    const char *name; /* "hv1/disk2" */
    uint32_t member;
    uint64_t sectors;
    uint32_t slots, used_slots; /* set by pool_lay_out */
    uint32_t domain; /* the fault domain, as the number of a member that stands for it (P12) */
    enum { POOL_FROM_START, POOL_WITH_NODE, POOL_BY_ORDER } joins;
};

struct pool_copy {
    uint32_t drive, slot;
};

/* One copy of a slab goes to another drive. */
struct pool_move {
    uint32_t slab, copy;
    struct pool_copy to;
};

struct pool_mirror {
    const char *name; /* "prod/Volume1" */
    uint32_t volume;  /* its number in the cluster */
    uint32_t copies;
    uint32_t min_size; /* ceph.h R3; 0 in other pools */
    uint64_t sectors;
    uint32_t stripe, last_stripe; /* both 0 if the mirror is a whole volume */
    uint32_t home;                /* in Ceph, the member that is its primary at first (ceph.h R6) */
    struct drive_set barred;      /* the drives that it may not use (ceph.h R10) */
    /* pool_lay_out sets the remaining fields. */
    struct pool_copy *table;        /* indexed by slab, then by copy; the caller allocates it */
    uint64_t label_sector;          /* its marks begin a page later */
    struct drive_set drives;        /* the drives that have a copy of some slab */
    uint32_t held[POOL_DRIVES_MAX]; /* the number of copies on each drive */
};

struct pool_layout {
    struct pool_drive *drives; /* the drives of a member are consecutive */
    struct pool_mirror *mirrors;
    uint32_t drive_count, mirror_count;
    uint64_t region_sectors, slab_sectors; /* a region is whole pages, and a slab whole regions */
    uint64_t slot_sector;                  /* where slot 0 begins; set by pool_lay_out */
    /* The size of a group of regions that is repaired as a whole (pool.h P15), or 0 if each region
     * is repaired alone. A slab is whole groups. */
    uint64_t group_sectors;
    bool fills_homes; /* each slab gets a copy on its mirror's `home`, unless that is small */
    bool by_weight;   /* drives are filled in proportion to their sizes (ceph.h R10) */
};

/* Gives each slab the fault domains, nodes and drives with the most free slots, or with `by_weight` those
 * that are furthest below their share of its volume. Ties are broken at random, so that a repair reads from
 * all. Returns the first stripe of the first volume that does not fit, and how many of that volume's slabs
 * did; or NULL. */
const struct pool_mirror *pool_lay_out(struct pool_layout *layout, uint64_t *fitted_slabs);
/* Returns the drives that the pool has from the start. */
struct drive_set pool_first_drives(const struct pool_layout *layout);
/* Returns how many of the drive's first slots can ever be used. */
uint32_t pool_slot_limit(const struct pool_layout *layout, uint32_t drive);
/* Returns how many slots all mirrors together use on the drive now. */
uint32_t pool_held_slots(const struct pool_layout *layout, uint32_t drive);
/* Returns whether a move keeps the slab's copies on drives that the mirror may use, on different nodes,
 * and spread over the fault domains (P12). */
bool pool_may_move(const struct pool_layout *layout, const struct pool_mirror *mirror,
                   struct pool_move move);
/* Applies a move to the mirror's table, which must be the caller's own copy. */
void pool_apply_move(struct pool_mirror *mirror, struct pool_move move);

static inline uint64_t pool_slab_count(const struct pool_layout *layout,
                                       const struct pool_mirror *mirror)
{
    return (mirror->sectors + layout->slab_sectors - 1) / layout->slab_sectors;
}

static inline uint64_t pool_region_count(const struct pool_layout *layout,
                                         const struct pool_mirror *mirror)
{
    return (mirror->sectors + layout->region_sectors - 1) / layout->region_sectors;
}

/* A sector of a volume, as its stripe has it. */
struct pool_striped {
    uint32_t stripe;
    uint64_t sector;
};

/* Finds a sector of the volume that `mirror` belongs to. */
static inline struct pool_striped pool_find_stripe(const struct pool_layout *layout,
                                                   const struct pool_mirror *mirror,
                                                   uint64_t sector)
{
    const uint64_t slab = sector / layout->slab_sectors, stripes = mirror->last_stripe + 1;
    return (struct pool_striped){(uint32_t)(slab % stripes),
                                 (slab / stripes * layout->slab_sectors) +
                                     (sector % layout->slab_sectors)};
}

/* Returns the size of the volume whose first stripe is `first`. */
static inline uint64_t pool_volume_sectors(const struct pool_mirror *first)
{
    uint64_t sectors = 0;
    for (uint32_t i = 0; i <= first->last_stripe; i++) {
        sectors += first[i].sectors;
    }
    return sectors;
}

/* The regions from `first` up to, but not including, `end`. */
struct pool_regions {
    uint64_t first, end;
};

/* Returns the regions of all groups that some sectors touch. The layout must have groups. */
static inline struct pool_regions pool_groups_of(const struct pool_layout *layout,
                                                 const struct pool_mirror *mirror, uint64_t sector,
                                                 uint64_t sectors)
{
    const uint64_t per_group = layout->group_sectors / layout->region_sectors;
    const uint64_t end = (((sector + sectors - 1) / layout->group_sectors) + 1) * per_group;
    const uint64_t count = pool_region_count(layout, mirror);
    return (struct pool_regions){sector / layout->group_sectors * per_group,
                                 end < count ? end : count};
}

/* Returns how many sectors the mirror's marks take, rounded up to whole pages. */
uint64_t pool_mark_sectors(const struct pool_layout *layout, const struct pool_mirror *mirror);

static inline uint64_t pool_first_mark_sector(const struct pool_mirror *mirror)
{
    return mirror->label_sector + POOL_PAGE_SECTORS;
}

/* The copies of the slab that a sector of the mirror is in. */
static inline const struct pool_copy *pool_copies_at(const struct pool_layout *layout,
                                                     const struct pool_mirror *mirror,
                                                     uint64_t sector)
{
    return &mirror->table[sector / layout->slab_sectors * mirror->copies];
}

/* Returns the sector of the drive at which `copy` stores the mirror's `sector`. */
static inline uint64_t pool_drive_sector(const struct pool_layout *layout, struct pool_copy copy,
                                         uint64_t sector)
{
    return layout->slot_sector + (copy.slot * layout->slab_sectors) +
           (sector % layout->slab_sectors);
}

/* Returns the end of the slab that holds `sector`, or the end of the mirror if that comes first. */
uint64_t pool_slab_end(const struct pool_layout *layout, const struct pool_mirror *mirror,
                       uint64_t sector);
/* Returns which of a slab's `copies` is on the drive, or `mirror->copies` if none is. */
uint32_t pool_copy_on(const struct pool_mirror *mirror, const struct pool_copy *copies,
                      uint32_t drive);
/* The fewest copies that a slab has on the drives. */
uint32_t pool_fewest_copies(const struct pool_layout *layout, const struct pool_mirror *mirror,
                            const struct drive_set *drives);
/* Whether each slab has a copy on one of the drives. */
bool pool_covers(const struct pool_layout *layout, const struct pool_mirror *mirror,
                 const struct drive_set *drives);

/* A label says that the drive belongs to the mirror, and the latest epoch that it has admitted. */
struct pool_label {
    uint32_t mirror, drive;
    uint64_t epoch;
};

void pool_label_encode(struct pool_label label, uint8_t out[POOL_SECTOR_BYTES]);
/* Reads the epoch into `label`. Returns false if the sector is not the label of the mirror and
 * drive that `label` names. */
bool pool_label_decode(const uint8_t bytes[POOL_SECTOR_BYTES], struct pool_label *label);

#endif
