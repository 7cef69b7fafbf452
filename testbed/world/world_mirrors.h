/* testbed/world/world_mirrors.h - the content of mirrors on the simulated drives, and their witness.
 * None of this takes simulated time. */
#ifndef ORRERY_TESTBED_WORLD_MIRRORS_H
#define ORRERY_TESTBED_WORLD_MIRRORS_H

#include "cluster/pool/pool.h"
#include "testbed/images/memory_disk.h"
#include "testbed/world/world.h"

struct world_pool {
    struct world *world;
    const struct scenario_cluster *cluster;
    struct pool_layout layout; /* with the moves that any member's database has had */
    uint8_t **taken;           /* by drive: a bit for each slot with a copy */
    uint32_t with_quorum;      /* a bit for each member */
    bool has_formed;
    struct said_drive {
        bool is_said;
        enum pool_drive_state state;
        uint32_t slots;
    } * said;
};

/* By volume; one on a LUN has no layout. */
struct world_mirror {
    struct world *world;
    const struct pool_layout *layout;
    struct world_pool *pool;
    struct pool_mirror *shape;
    struct disk **drives;
    /* What its latest coordinator has shown, and since when that is the latest. */
    uint64_t epoch;
    sim_time epoch_since;
    struct drive_set current, blank;
    /* The latest epoch that has begun to serve, and when. */
    uint64_t serving;
    sim_time serving_since;
    /* The latest entry that any member's database has had. */
    uint64_t entry_version, entry_epoch;
    struct drive_set named;
    struct drive_set doubted;  /* a proposal that may still be committed drops them from it */
    struct drive_set replaced; /* and not yet labelled */
    struct drive_set missed;   /* out of the coordinator's reach */
    struct attachment {
        uint64_t epoch, serial;
    } * admitted; /* by drive: the latest */
    /* The last proposal to move copies, until it is committed. */
    struct pool_move moves[POOL_BATCH_MOVES];
    uint32_t move_count, plan, moved;
    bool has_own_table;
    /* What its latest coordinator has found, and what was last recorded. */
    enum pool_health found, said_health;
    enum pool_drive_state *states;
    uint32_t said_copies;
    /* By drive, for all mirrors of the pool: a bit for each slot that may have changed since the start. */
    uint8_t **touched;
    bool is_wrong;
};

/* When the disks are there. */
void world_add_mirrors(struct world *world);
/* NULL unless the cluster has mirrors. */
struct world_pool *world_pool_of(const struct world *world, uint32_t cluster);
struct world_mirror *world_pool_mirror(const struct world_pool *pool, uint32_t number);
/* NULL unless the place is a mirror. */
struct world_mirror *world_mirror_of(const struct world *world, struct scenario_part place);

/* Where a page of a mirror lies on one drive, and how many follow it there. */
struct world_spot {
    struct disk *disk;
    uint64_t page, pages;
};

/* The spots of all copies. The first is one that a read would go to. */
void world_mirror_spots(const struct world_mirror *mirror, uint64_t page,
                        struct world_spot out[POOL_COPIES_MAX]);
/* Before anything is powered on: gives all copies their content, and the drives their labels. */
void world_fill_mirror(const struct world_mirror *mirror, const struct memory_disk *content);
/* As world_copy_place. */
void world_copy_mirror(const struct world_mirror *mirror, struct memory_disk *out);

/* Asks the coordinator of each mirror whether the disk may be pulled. Unless all say so, `volume` is the
 * name of one that has not. */
enum pool_answer world_ask_to_spare(const struct world *world, uint32_t disk, const char **volume);
/* `is_granted`: they have just said so, which the witness checks. */
void world_replace_drive(struct world *world, uint32_t disk, bool is_granted);

/* ---- mirror_health.c ---- */

/* Records what has changed. */
void world_tell_health(struct world_pool *pool);
/* Any machine has lost its power, hangs or goes on. */
void world_tell_pool_of(struct world *world, struct scenario_part machine);

/* ---- mirror_witness.c ---- */

void mirror_witness_pull(struct world_mirror *mirror, uint32_t pulled);

/* For pool_settings. The context is a world_pool. */
void mirror_witness_see(void *context, const struct pool_sight *sight);
/* At the end of a run. */
void mirror_witness_finish(struct world_mirror *mirror);

#endif
