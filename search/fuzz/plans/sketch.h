/* search/fuzz/plans/sketch.h - a scenario as a YAML tree that can be edited and printed again.
 *
 * Plans and shrinking edit the tree instead of the loaded structs. So they keep the author's
 * ranges and shorthands, and the loader alone decides what is valid. What runs for a finding is
 * always the printed text, which is why `orrery run` repeats it exactly. */
#ifndef ORRERY_SEARCH_SKETCH_H
#define ORRERY_SEARCH_SKETCH_H

#include "language/caveat_kinds.h"
#include "language/scenario.h"

#include <stdio.h>

/* The name suffix of undo items. An action without `for`, such as `evict`, is followed by an
 * undo item, such as `join`. The undo item has the name of the preceding item plus this suffix,
 * and the two are only removed together. */
#define SKETCH_UNDO "-undo"

/* The name of the item that gives a test template the schedule of a plan. It stands just before the
 * injected items, and is not counted among them. */
#define SKETCH_SCHEDULE "fuzz-commands"

struct sketch {
    struct arena arena;
    struct yaml_node *root;
    /* The number of items at the end of the timeline that the fuzzer has added, not counting
     * undo items. */
    uint32_t injected;
};

/* Initializes the sketch with the scenario as one self-contained file: without `extends`, `vary`
 * and `sweep`, and with absolute paths. */
void sketch_from_scenario(struct sketch *sketch, const struct scenario *scenario);
/* Initializes the sketch from a text that sketch_text returned, whose last `injected` timeline
 * items were added by the fuzzer. */
void sketch_from_text(struct sketch *sketch, const char *text, uint32_t injected);
void sketch_close(struct sketch *sketch);

/* Parses `text`, which must be valid YAML, into a tree in the sketch's arena. */
struct yaml_node *sketch_parse(struct sketch *sketch, const char *text);
/* Returns the first child of the map's value for `key`, or NULL if there is none. */
struct yaml_node *sketch_first(const struct yaml_node *map, const char *key);
/* Returns the quantity in `node`, or `otherwise` if that is NULL or holds none. */
int64_t sketch_quantity(const struct yaml_node *node, enum quantity_kind kind, int64_t otherwise);
/* These set a key of `map`, or a top-level key. */
void sketch_put(struct sketch *sketch, struct yaml_node *map, const char *key, const char *yaml);
void sketch_set(struct sketch *sketch, const char *key, const char *yaml);
/* Adds every kind of harm and gap to `accept`, but not `spared`, which may be CAVEAT_KINDS. */
void sketch_accept_harms_and_gaps(struct sketch *sketch, enum caveat_kind spared);
/* Appends an item to the timeline and returns it. In `yaml`, undo items may follow the item,
 * separated by commas. */
struct yaml_node *sketch_inject(struct sketch *sketch, const char *yaml);
/* Returns the first injected item, or NULL if there is none. The other injected items follow it
 * through `next`. */
struct yaml_node *sketch_injected(const struct sketch *sketch);
bool sketch_is_undo(const struct yaml_node *item);
/* Copies the seed, the end and the injected items of another sketch. */
void sketch_copy_plan(struct sketch *sketch, const struct sketch *from);
/* Removes a node from wherever it is in the tree. */
void sketch_remove(struct sketch *sketch, const struct yaml_node *node);
/* Removes the last `count` injected items. */
void sketch_remove_last(struct sketch *sketch, uint32_t count);
/* Removes the injected items and the schedule. */
void sketch_remove_injected(struct sketch *sketch);
/* Turns each `outcome` into `any`, for a world that is no longer the one that they describe. */
void sketch_open_outcomes(struct sketch *sketch);
/* Adds or replaces the item SKETCH_SCHEDULE. */
void sketch_set_schedule(struct sketch *sketch, const char *yaml);
/* Return that item, and the list of its commands; or NULL. */
struct yaml_node *sketch_schedule(const struct sketch *sketch);
struct yaml_node *sketch_scheduled_commands(const struct sketch *sketch);

/* Returns the sketch as YAML text, in the sketch's arena. */
const char *sketch_text(struct sketch *sketch);
/* Formats a time for use in YAML, in the sketch's arena. */
const char *sketch_time(struct sketch *sketch, sim_time time);
/* Prints the sketch and loads the text as a scenario, which the caller frees. Returns NULL if
 * the loader rejects it; the reasons go to `errors` unless that is NULL. */
struct scenario *sketch_load(struct sketch *sketch, FILE *errors);
/* Works like sketch_load, but loads directly from the tree, in half the time. The source
 * positions in the result are meaningless. It also rejects a scenario that is invalid at its scale.
 * Every edit of a plan is tried with this function, so no plan has what its run would refuse. */
struct scenario *sketch_load_tree(const struct sketch *sketch);
/* Returns the scenario, which may be NULL, if it is valid at its scale. Otherwise frees it and returns
 * NULL; the reason goes to `errors` unless that is NULL. */
struct scenario *sketch_keep_if_scalable(struct scenario *scenario, FILE *errors);
/* Returns a copy of the tree. To undo all later edits, assign the copy to `root`. */
struct yaml_node *sketch_save(struct sketch *sketch);

#endif
