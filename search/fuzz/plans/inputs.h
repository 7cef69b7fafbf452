/* search/fuzz/plans/inputs.h - varies the random numbers that the guests get in a plan, and builds the
 * plans that go on from an archived plan.
 *
 * Plans fork from one run, so without this their guests would all draw the same numbers, such as the
 * same election timeouts. Each plan therefore has an item like `{at: 12s, reseed: {seed: 4711}}`. A
 * *child* of an archived plan (archive.h) repeats its parent's items up to a signal, and reseeds there.
 *
 *  I1. Each step of a plan after the choice of the world adds a `reseed`. That is an *input item*:
 *      shrinking can remove it like a fault, but it does not count as a fault. A schedule that a child
 *      adds is an input item too.
 *  I2. The `reseed` usually stands where the step forks. If the step aims at something that another run
 *      has shown, the `reseed` follows the step's faults, so that the run stays the same until then.
 *  I3. The singleton driver of a test template may draw all its numbers at its start, so random plans
 *      reseed before it starts.
 *  I4. Some random plans reseed before a template's `first` command. Their faults wait until it has
 *      ended. */
#ifndef ORRERY_SEARCH_INPUTS_H
#define ORRERY_SEARCH_INPUTS_H

#include "search/fuzz/plans/plan.h"
#include "search/fuzz/plans/signal.h"

/* A targeted fault has struck this long after the time of its injection point. */
#define INPUTS_CALL_NS (2 * SIM_MS)

/* A plan that the archive keeps (archive.h). */
struct archived_plan {
    struct archived_plan *next;
    struct draft root;
    char *items; /* All that the plan has added to the timeline of `root`, as a list in YAML. */
    sim_time first_start;
    uint32_t mark; /* Scratch data for a walk over all entries. */
    uint32_t fault_count;
    struct injection faults[]; /* Their triggers are only in `items`. */
};

/* Where a child leaves its parent. */
struct archive_branch {
    const struct archived_plan *plan; /* NULL if there is to be no child. */
    struct signal signal;
    bool is_urgent; /* The child may replace a targeted fault, and not only a random plan. */
    bool adds_faults;
};

/* Returns the earliest time at which a plan reseeds. */
sim_time inputs_first_fork(const struct servers_window *window);
/* Returns the time from which no child leaves its parent. */
sim_time inputs_last_fork(const struct servers_window *window);
/* Returns the `inputs_from` of a draft that has its number (I3, I4). */
sim_time inputs_choose_start(const struct draft *draft, const struct servers_window *window,
                             const struct worlds *worlds);
/* Adds the `reseed` of a step whose first fault has the index `first_fault`. */
void inputs_add_reseed(struct planner *p, const struct draft *draft, uint32_t first_fault);
/* Injects an input item, and returns whether the loader accepts it. `keys` lacks the name, which will
 * be `prefix` and a number. */
bool inputs_try_item(struct planner *p, const char *prefix, const char *keys);
bool inputs_is_item(const struct yaml_node *item);

/* Returns the schedule and the injected items as a list in YAML, in the sketch's arena. */
const char *inputs_items_of(struct sketch *sketch);
/* Returns when the first item of such a list starts, or SIM_NEVER if a child cannot inherit the list.
 * The text may be anything. */
sim_time inputs_first_inherited(const char *items);
/* Performs the step of a draft with a `branch`. If the scenario or the rules no longer allow the
 * parent's items, it inherits none. */
void inputs_add_child(struct planner *p, const struct draft *draft);

#endif
