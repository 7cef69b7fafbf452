/* cluster/disks/destination.h - the locations that a storage move fills, and those that it leaves.
 *
 * A location that is not current holds nothing of value. It is erased before it is filled, so a
 * move that a crash interrupts needs no recovery. */
#ifndef ORRERY_CLUSTER_DISKS_DESTINATION_H
#define ORRERY_CLUSTER_DISKS_DESTINATION_H

#include "cluster/disks/disk_orders.h"

#define MOVE_EXTENT_PAGES 64u
#define MOVE_PAGE_SECTORS (RT_PAGE_BYTES / 512u)

/* A VM's layout before and after a move. */
struct move {
    struct vm_layout *vm;
    const struct layout *from, *to;
    bool between_nodes;
    const struct lun_permit_giver *source; /* at the target of a migration; else NULL */
};

/* Neighbouring pages of a part. */
struct move_extent {
    uint32_t part, count;
    uint64_t first_page;
    struct rt_page pages[MOVE_EXTENT_PAGES];
};

/* Returns whether the move copies a part: its location changes, and it is not the scratch part. */
static inline bool move_copies(const struct move *move, uint32_t part)
{
    return move->from->locations[part] != move->to->locations[part] &&
           part != move->vm->settings->scratch_part;
}
bool move_copies_any(const struct move *move);

/* Claims the new locations and makes empty disks there, as long as `incarnation` lasts. move_clean_up
 * follows, whatever the result; at the target of a migration layout_return_permits comes before it. */
RT_CHECKED RT_BLOCKS enum rt_error destination_prepare(const struct move *move,
                                                       uint64_t incarnation,
                                                       char why[DISKS_WHY_BYTES]);
/* Writes an extent to its part's new location. The pages are durable after RT_OK, because a
 * cache that loses power later would not report their loss. */
RT_CHECKED RT_BLOCKS enum rt_error destination_write(const struct move *move,
                                                     const struct move_extent *extent,
                                                     char why[DISKS_WHY_BYTES]);
/* Calls location_settle for the new location of every copied part. */
RT_CHECKED RT_BLOCKS enum rt_error destination_settle(const struct move *move,
                                                      char why[DISKS_WHY_BYTES]);

/* Releases the locations of `side`, one of the move's two layouts, where the layouts differ.
 * Locations that are not current are erased first, as long as `incarnation` lasts. After a move
 * between nodes, only locations on this node's own disks are erased: the other node may have the
 * VM, and may have moved it to a shared location meanwhile. */
RT_BLOCKS void move_clean_up(const struct move *move, const struct layout *side,
                             uint64_t incarnation);
/* Records, for each copied part, that its old and new locations have the same content. */
void move_record_equal(const struct move *move);

#endif
