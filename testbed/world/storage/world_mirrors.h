/* testbed/world/storage/world_mirrors.h - the content of mirrors on the simulated drives, and their witness.
 * None of this takes simulated time. */
#ifndef ORRERY_TESTBED_WORLD_MIRRORS_H
#define ORRERY_TESTBED_WORLD_MIRRORS_H

#include "cluster/pool/pool.h"
#include "language/images/memory_disk.h"
#include "testbed/world/world.h"

struct world_pool {
    struct world *world;
    const struct scenario_cluster *cluster;
    /* The layout, including every move that any member's database has applied. */
    struct pool_layout layout;
    uint8_t **taken;        /* For each drive, a bitmap of the slots that hold a copy. */
    member_set with_quorum; /* A bit set of the members that have quorum. */
    uint64_t quorum_lost_by[MEMBERS_MAX]; /* For each member without quorum, the cause, or 0. */
    bool has_formed;
    /* Whether too many of Ceph's monitors have no power for a quorum, and since when. */
    bool are_monitors_off;
    sim_time monitors_off_since;
    struct said_drive {
        bool is_said;
        enum pool_drive_state state;
        uint32_t slots;
    } *said;
};

/* The witness's state of one mirror. The world has that of each volume's first stripe. A volume on a
 * LUN also has an entry, whose `layout` is NULL. */
struct world_mirror {
    struct world *world;
    const struct pool_layout *layout;
    struct world_pool *pool;
    struct pool_mirror *shape;
    struct world_mirror *later_stripes;
    struct disk **drives;
    /* The epoch of the latest coordinator, when that epoch began, and the drives that the
     * coordinator considers current or blank. */
    uint64_t epoch;
    sim_time epoch_since;
    struct drive_set current, blank;
    /* The latest epoch that has begun to serve, and when. */
    uint64_t serving;
    sim_time serving_since;
    /* The latest database entry that any member has applied, and the drives that it names as
     * current. */
    uint64_t entry_version, entry_epoch;
    struct drive_set named;
    /* The drives that a proposal, which may still be committed, drops from the entry. */
    struct drive_set doubted;
    struct drive_set replaced; /* The drives that were replaced and are not yet labelled. */
    struct drive_set missed;   /* The drives that the coordinator cannot reach. */
    struct attachment {
        uint64_t epoch, serial;
    } *admitted; /* The latest attachment of each drive. */
    /* The last proposal to move copies, until it is committed. */
    struct pool_move moves[POOL_BATCH_MOVES];
    uint32_t move_count, plan, moved;
    bool has_own_table;
    /* The health and the drive states that the latest coordinator has found, and (`said_`) the
     * values last recorded. */
    enum pool_health found, said_health;
    enum pool_drive_state *states;
    uint32_t said_copies;
    /* In Ceph, the epoch of the latest primary that has reported, and the totals of its repair. The
     * first stripe also has the sums that were last recorded. */
    uint64_t reporting_epoch;
    struct pool_totals totals, said_totals;
    /* For each drive, a bitmap of the slots that may have changed since the start. All mirrors
     * of the pool share it. */
    uint8_t **touched;
    bool is_wrong;
};

/* Creates the state of all pools and mirrors. Call it after the disks have been built. */
void world_add_mirrors(struct world *world);
/* Returns the cluster's pool, or NULL if the cluster has no mirrors. */
struct world_pool *world_pool_of(const struct world *world, uint32_t cluster);
struct world_mirror *world_pool_mirror(const struct world_pool *pool, uint32_t number);
/* Returns a stripe of the volume whose first stripe is `first`. */
static inline struct world_mirror *world_stripe(const struct world_mirror *first, uint32_t stripe)
{
    return stripe == 0 ? (struct world_mirror *)first : &first->later_stripes[stripe - 1];
}
/* Returns the first stripe of a place, or NULL if the place is not a mirror. The functions for
 * content take that, and count the pages of the whole volume. */
struct world_mirror *world_mirror_of(const struct world *world, struct scenario_part place);

/* Where a mirror's page is stored on one drive, and how many pages are contiguous from there. */
struct world_spot {
    struct disk *disk;
    uint64_t page, pages;
};

/* Finds the locations of all copies of a page. The first is a copy that a read could use. */
void world_mirror_spots(const struct world_mirror *mirror, uint64_t page,
                        struct world_spot out[POOL_COPIES_MAX]);
/* Returns how many sectors of a range are allocated on a current copy. It is the `count_data`
 * callback of pool_settings, with a world_pool as its context. */
uint64_t world_count_mirror_data(void *context, uint32_t mirror, uint64_t first, uint64_t end);
/* Writes the initial content to all copies, and labels the drives. Call it before anything is
 * powered on. */
void world_fill_mirror(const struct world_mirror *mirror, const struct memory_disk *content);
/* Copies the mirror's current content to `out`, as world_copy_place does for other places. */
void world_copy_mirror(const struct world_mirror *mirror, struct memory_disk *out);

/* Asks the coordinator of each mirror whether the disk may be removed. Unless all agree,
 * `*volume` is set to the name of a mirror whose coordinator has not. */
enum pool_answer world_ask_to_spare(const struct world *world, uint32_t disk, const char **volume);
/* Replaces a pool's disk with a blank one. `is_granted` means that the coordinators have just
 * agreed, and makes the witness check their answer. */
void world_replace_drive(struct world *world, uint32_t disk, bool is_granted);

/* ---- mirror_health.c ---- */

/* Records the changes in the health of the pool's mirrors and in the states of its drives. */
void world_tell_health(struct world_pool *pool);
/* Notes that a member has gained or lost quorum, and tells the health. */
void world_flip_quorum(struct world_pool *pool, uint32_t member);
/* Takes over what the primary of a stripe finds or counts, and records it for the whole volume. */
void world_tell_stripe(struct world_mirror *stripe, const struct pool_sight *sight);
/* Updates the health of the machine's pool, if it has one. Call it when any machine loses power,
 * freezes or continues. */
void world_tell_pool_of(struct world *world, struct scenario_part machine);

/* ---- mirror_witness.c ---- */

/* Checks that a drive whose replacement was granted does not hold the last safe copy of any
 * data. */
void mirror_witness_pull(struct world_mirror *mirror, uint32_t pulled);

/* Checks one event of the pool service. It is the `see` callback of pool_settings, with a
 * world_pool as its context. */
void mirror_witness_see(void *context, const struct pool_sight *sight);
/* Compares all copies of a volume at the end of a run, and records the result. */
void mirror_witness_finish(struct world_mirror *first);

#endif
