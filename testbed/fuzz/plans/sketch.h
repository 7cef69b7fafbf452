/* testbed/fuzz/plans/sketch.h - a scenario as a YAML tree that can be edited and printed again.
 *
 * Plans and shrinking edit the tree instead of the loaded structs. So they keep the author's
 * ranges and shorthands, and the loader alone decides what is valid. What runs for a finding is
 * always the printed text, which is why `orrery run` repeats it exactly. */
#ifndef ORRERY_TESTBED_SKETCH_H
#define ORRERY_TESTBED_SKETCH_H

#include "testbed/language/scenario.h"

#include <stdio.h>

/* An action without `for`, such as `evict`, is followed by an undo item, such as `join`. That has
 * the name of the item before it with this suffix, and they are only removed together. */
#define SKETCH_UNDO "-undo"

struct sketch {
    struct arena arena;
    struct yaml_node *root;
    /* So many items at the end of the timeline are the fuzzer's, not counting their undo items. */
    uint32_t injected;
};

/* The scenario as one file that can be stored anywhere: without `extends`, `vary` and `sweep`, and
 * with absolute paths. */
void sketch_from_scenario(struct sketch *sketch, const struct scenario *scenario);
/* `text` is what sketch_text returned. */
void sketch_from_text(struct sketch *sketch, const char *text, uint32_t injected);
void sketch_close(struct sketch *sketch);

/* Valid YAML, as a tree in the sketch's arena. */
struct yaml_node *sketch_parse(struct sketch *sketch, const char *text);
/* Sets a top-level key. */
void sketch_set(struct sketch *sketch, const char *key, const char *yaml);
/* Appends an item to the timeline, or an item and its undo item with a comma between them. */
struct yaml_node *sketch_inject(struct sketch *sketch, const char *yaml);
/* The first injected item, which the others follow; NULL if there is none. */
struct yaml_node *sketch_injected(const struct sketch *sketch);
bool sketch_is_undo(const struct yaml_node *item);
/* Copies the seed, the end and the injected items of another sketch. */
void sketch_copy_plan(struct sketch *sketch, const struct sketch *from);
/* Removes a node from wherever it is in the tree. */
void sketch_remove(struct sketch *sketch, const struct yaml_node *node);
void sketch_remove_injected(struct sketch *sketch);

/* In the sketch's arena. */
const char *sketch_text(struct sketch *sketch);
const char *sketch_time(struct sketch *sketch, sim_time time);
/* NULL if the loader refuses it; the reasons go to `errors` unless that is NULL. */
struct scenario *sketch_load(struct sketch *sketch, FILE *errors);
/* The same scenario in half the time, straight from the tree, whose places mean nothing. */
struct scenario *sketch_load_tree(const struct sketch *sketch);
/* A copy of the tree. To undo all edits since, make it the root. */
struct yaml_node *sketch_save(struct sketch *sketch);

#endif
