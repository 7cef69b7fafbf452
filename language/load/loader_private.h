/* language/load/loader_private.h - what the parts of the loader share:
 *
 *     loader.c          a map of the tree fills a struct: lists, parts, ranges, defaults
 *     loader_keys.c     which keys a map has: unknown ones, missing ones, alternatives
 *     loader_values.c   single values: quantities, words, paths, conditions, and names to be looked up
 *     loader_ranges.c   ranges and lists as values: which name is whose, and how many items they make
 *     loader_clock.c    times of day as values, and the instants that they stand for
 *     loader_names.c    the names that were read, once all are known; links
 *
 * For those files alone. */
#ifndef ORRERY_TESTBED_LOADER_PRIVATE_H
#define ORRERY_TESTBED_LOADER_PRIVATE_H

#include "language/loader.h"

/* A name that was read, to be looked up when all are known. */
struct loader_reference {
    const struct schema_key *key;
    const char *text;
    struct source_place place;
    uint32_t *index;            /* where the answer goes: this, */
    struct scenario_part *part; /* or this                      */
    struct scenario_indices
        *list; /* the list of which `index` is an element, to find a name that stands in it twice */
    struct scenario_parts *parts; /* a list that what it names is appended to, or this */
    const char **place_text;      /* or a place that stays a text, and gets its whole name */
    bool is_of_hardware;          /* see struct loader */
    struct loader_reference *next;
};

struct loader_condition {
    struct expression *expression;
    bool value; /* and not a condition */
    struct loader_condition *next;
};

/* Whose values are being filled: ranges among them deal their names out in turn (loader_ranges.c). */
struct loader_turn {
    bool in_range;                /* one of those that a range names */
    uint32_t index;               /* which of them, from 0 */
    const struct yaml_node *name; /* of an item: its one name, where it is not in a range; ... */
    uint32_t names;               /* ... as many would be needed */
    bool has_lists;               /* The item has a list where a key takes one name. */
};

/* A map of parts that is being filled. */
struct loader_siblings {
    const char *key;
    const struct named_part *all, *own; /* `own` is being filled; it may be NULL. */
    uint32_t count;
};

struct loader {
    struct scenario *scenario;
    struct diagnostics *diagnostics;
    struct loader_reference *references, **last_reference;
    struct loader_condition *conditions, **last_condition;
    struct loader_instant *instants; /* The values of `at` that are times of day. */
    uint32_t values;
    struct loader_turn turn;
    struct loader_siblings siblings;
    /* It is reading parts that others depend on: networks, machines, storage, clusters or sites. */
    bool is_in_hardware;
};

/* An error of the text, not of one name of a range: said for the first name only. */
#define LOADER_ERROR(loader, place, ...)                                                           \
    do {                                                                                           \
        if ((loader)->turn.index == 0) {                                                           \
            diagnostics_error((loader)->diagnostics, place, __VA_ARGS__);                          \
        }                                                                                          \
    } while (0)

/* ---- loader_clock.c ---- */

/* Reads the value of a key that takes a time of day. Returns false if it is not written as one. */
bool loader_fill_clock(struct loader *loader, const struct schema_key *key,
                       const struct yaml_node *node, int64_t *out);
/* Sets the scenario's clock, and then each instant that is written as a time of day. */
void loader_set_clock(struct loader *loader);

/* ---- loader.c ---- */

/* Returns the end of an error about a key that `node` lacks. It is "" unless this is the first such
 * error of a part that a file adds to those of its base. */
const char *loader_base_hint(struct loader *loader, const struct yaml_node *node);

/* ---- loader_keys.c ------------------------------------------------------------------------------------------------- */

/* Reports keys that the map does not know, and those that stand without the one they need. Returns
 * the node to read: a copy with the keys that were meant, if any is misspelt. */
const struct yaml_node *loader_check_keys(struct loader *loader, const struct schema_map *map,
                                          const struct yaml_node *node);
/* Which keys of a group are there: none or too many is an error; the one goes to the group's member. */
void loader_check_group(struct loader *loader, const struct schema_map *map, uint32_t group_number,
                        const struct yaml_node *node, void *out);
/* Says so where the map needs that key, which it does not have. */
void loader_report_missing(struct loader *loader, const struct schema_map *map,
                           const struct schema_key *key, const struct yaml_node *node);
/* `KEY VALUE` as the map that it stands for; any other node as it is. */
const struct yaml_node *loader_read_words(struct loader *loader, const struct schema_map *map,
                                          const struct yaml_node *node);
/* Something else stands where a map should. */
void loader_report_no_map(struct loader *loader, const struct schema_map *map,
                          const struct yaml_node *node);

/* ---- loader_values.c ----------------------------------------------------------------------------------------------- */

/* Fills one member from a single value. */
void loader_fill_scalar(struct loader *loader, const struct schema_key *key,
                        const struct yaml_node *node, void *member);
void loader_fill_default(struct loader *loader, const struct schema_key *key, void *member);
/* A name to be looked up; the caller says where the answer goes. NULL after an error. */
struct loader_reference *loader_add_reference(struct loader *loader, const struct schema_key *key,
                                              const struct yaml_node *node);

/* ---- loader_ranges.c ----------------------------------------------------------------------------------------------- */

/* A text as it is meant for the one whose turn it is, with one name in place of each range; NULL after an error. */
const char *loader_deal(struct loader *loader, const struct schema_key *key,
                        const struct yaml_node *node);
/* Returns the value of a key with all names in place of each range, if the key takes a list of names
 * and belongs to a single part or item. Otherwise returns `node`. */
const struct yaml_node *loader_expand_ranges(struct loader *loader, const struct schema_key *key,
                                             const struct yaml_node *node);
/* Whose turn it is in an element of a list of `map`, the first of `*count`. Elements that bear a name (`as`) are as many as that has, where
 * it is a range; those without one as many as the longest range or list within. All others are one, and leave the turn as it is. */
struct loader_turn loader_first_turn(const struct loader *loader, const struct schema_map *map,
                                     const struct yaml_node *node, uint32_t *count);
/* Returns the element as it is meant for the one of its `count` items whose turn it is: each list
 * that stands for one name is replaced by that item's name. */
const struct yaml_node *loader_deal_lists(struct loader *loader, const struct schema_map *map,
                                          const struct yaml_node *node, uint32_t count);

/* ---- loader_names.c ------------------------------------------------------------------------------------------------ */

/* All parts and items have their names: what was read is looked up, and links are made and named on the way. */
void loader_look_up_names(struct loader *loader);

/* ---- loader_versions.c ---- */

/* Runs once names are looked up. */
void loader_apply_versions(struct loader *loader);

/* If the word names what pools leave out, a sentence that says so; else NULL. */
const char *loader_left_out(const char *word);

#endif
