/* testbed/fuzz/plans/edits.h - the small changes that make a scenario simpler.
 *
 * Each removes something, shortens a range of names, or makes times rounder or smaller. An edit
 * may leave a scenario that does not load; trying it costs no run. */
#ifndef ORRERY_TESTBED_EDITS_H
#define ORRERY_TESTBED_EDITS_H

#include "testbed/fuzz/plans/sketch.h"

struct edit {
    enum { EDIT_REMOVE, EDIT_SET, EDIT_SET_TIED, EDIT_RENAME, EDIT_SHIFT } kind;
    struct yaml_node *node;
    /* The node's new text. EDIT_SET_TIED also gives it to the equal values of other injected items,
     * and EDIT_RENAME to all that repeats the node's key. */
    const char *text;
    sim_time shift_ns; /* the item and those behind it start this much earlier */
};

enum edit_group {
    EDITS_END,     /* an earlier end */
    EDITS_FAULTS,  /* fewer injected items */
    EDITS_TIMES,   /* rounder and smaller times in them */
    EDITS_PARTS,   /* fewer VMs, clients, actions and expectations; fewer nodes without a cluster */
    EDITS_WORLD,   /* less of anything, which may take redundancy away */
    EDITS_SHORTER, /* an injected item lasts a little shorter */
};

struct edits {
    struct sketch *sketch;
    struct edit *items;
    uint32_t count, capacity;
};

/* The boldest come first. They are valid until one is applied. The caller frees `items`. */
struct edits edits_list(struct sketch *sketch, enum edit_group group);
/* Drops those that would let an injected item start before this time. */
void edits_keep_from(struct edits *edits, sim_time time);
/* When the first injected item starts; 0 if there is none, or one has no fixed time. */
sim_time edits_first_start(const struct sketch *sketch);
void edit_apply(struct sketch *sketch, const struct edit *edit);

#endif
