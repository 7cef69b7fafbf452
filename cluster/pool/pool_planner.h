/* cluster/pool/pool_planner.h - which copies a plan moves, and where. The same layout and plan give the same moves.
 *
 * The copies on the sources go to the emptiest targets that their mirror may use, as far as there is room. A mirror that
 * has all its copies on targets gives the newcomers their share. A plan moves at most one copy of a slab.
 * With `by_weight` the mirrors share the room; otherwise they get it in their order. */
#ifndef ORRERY_CLUSTER_POOL_POOL_PLANNER_H
#define ORRERY_CLUSTER_POOL_POOL_PLANNER_H

#include "cluster/pool/pool_layout.h"

struct pool_plan {
    uint32_t number; /* plans are numbered from 1 */
    struct drive_set sources, targets;
    struct drive_set newcomers; /* drives that were added, or have been sources */
    struct drive_set left_out;  /* the mirrors, by number, that could make no move */
};

/* The moves of one mirror, in the order of the slabs. */
struct pool_moves {
    struct pool_move *items; /* allocated with rt_alloc */
    uint32_t count;
};

struct pool_planner;

/* Creates a planner that borrows `layout` and `plan`, or returns NULL if out of memory. The
 * caller frees it with rt_free. */
struct pool_planner *pool_planner_new(struct rt *rt, const struct pool_layout *layout,
                                      const struct pool_plan *plan);
/* Computes the moves of the next mirror; call it once for each mirror. Returns false if out of
 * memory. */
RT_CHECKED bool pool_planner_next(struct pool_planner *planner, struct pool_moves *out);

#endif
