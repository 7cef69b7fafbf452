/* search/fuzz/plans/edits.h - the small changes that make a scenario simpler.
 *
 * Each edit removes something, shortens a range of names, or makes times rounder or smaller. An
 * edit may produce a scenario that does not load; trying such an edit costs no run. */
#ifndef ORRERY_SEARCH_EDITS_H
#define ORRERY_SEARCH_EDITS_H

#include "search/fuzz/plans/sketch.h"

struct edit {
    /* EDIT_ONCE lets a fault fail one call. EDIT_SKIP replaces an item's fault by its next step. */
    enum {
        EDIT_REMOVE,
        EDIT_SET,
        EDIT_SET_TIED,
        EDIT_RENAME,
        EDIT_SHIFT,
        EDIT_ONCE,
        EDIT_SKIP
    } kind;
    struct yaml_node *node;
    /* The node's new text. EDIT_SET_TIED also writes it to the equal values of other injected
     * items. EDIT_RENAME writes it to every key and value that equals the node's key. */
    const char *text;
    uint32_t further;   /* EDIT_REMOVE also removes so many of the node's next siblings. */
    sim_time shift_ns;  /* EDIT_SHIFT starts this item and the following items this much earlier. */
    bool changes_world; /* The outcomes that the timeline states no longer apply after the edit. */
};

enum edit_group {
    EDITS_END,    /* End the run earlier. */
    EDITS_FAULTS, /* Remove injected items. */
    EDITS_TIMES,  /* Make the times of injected items rounder and smaller. */
    /* Remove VMs, clients, actions, expectations, and equipment that no cluster needs. */
    EDITS_PARTS,
    EDITS_WORLD,    /* Remove anything, even if redundancy is lost. */
    EDITS_COMMANDS, /* Remove commands from the schedule of a test template. */
    EDITS_SHORTER,  /* Shorten the duration of an injected item. */
    EDITS_MILDER,   /* Make the faults of a server's files simpler. */
};

struct edits {
    struct sketch *sketch;
    struct edit *items;
    uint32_t count, capacity;
};

/* Lists the possible edits of one group, the most aggressive first. The list is valid until an
 * edit is applied. The caller frees `items`. */
struct edits edits_list(struct sketch *sketch, enum edit_group group);
/* Removes from the list the edits that would start an injected item before `time`. */
void edits_keep_from(struct edits *edits, sim_time time);
/* Returns the time from which an item may start, or 0 if it has none. */
sim_time edits_item_start(const struct yaml_node *item);
/* Returns when the first injected item starts. Returns 0 if there is no injected item, or if any
 * has no fixed time. */
sim_time edits_first_start(const struct sketch *sketch);
void edit_apply(struct sketch *sketch, const struct edit *edit);

#endif
