/* search/fuzz/plans/drawn_keys.h - sets random optional keys in a searched scenario and in the items
 * that a plan adds, so that a search also tries settings that the user has left at their defaults.
 *
 * The values are the `safe` values in the rows of the schema. For example, a row with `.safe = "1s|5s"`
 * gets 1 s in some worlds, 5 s in others, and its default in most.
 *
 *  D1. Each world draws its own random subset of the rows (swarm testing), and one value for each.
 *  D2. A key is written only where the scenario has left it out, except as the row's `safe_beside`
 *      allows.
 *  D3. Required keys and keys of a `group` are never added, because they decide what a map means.
 *  D4. A key that was written into a world has the line 0 as its place. */
#ifndef ORRERY_SEARCH_DRAWN_KEYS_H
#define ORRERY_SEARCH_DRAWN_KEYS_H

#include "language/schema.h"
#include "search/fuzz/plans/sketch.h"

struct drawn_key {
    const struct schema_map *map;
    const struct schema_key *key;
    const char *value; /* As safe_value returns it. */
    /* The key is written into every second map only, so that nodes or VMs differ. */
    bool alternates;
    uint32_t visits; /* The maps that could take the key, in the latest drawn_keys_write. */
};

struct drawn_keys {
    struct drawn_key *items;
    uint32_t count;
};

/* Returns the keys of the world with this seed, in the sketch's arena. `world` is the loaded
 * sketch. */
struct drawn_keys drawn_keys_choose(struct sketch *sketch, const struct scenario *world,
                                    uint32_t seed);
/* Writes the keys wherever they apply, and returns whether any did. The loader may reject the
 * result. */
bool drawn_keys_write(struct sketch *sketch, struct drawn_keys keys);
/* Returns the timeline items of `text` with random keys added to their actions, or NULL if none was
 * drawn. The loader may reject the result. */
const char *drawn_keys_of_items(struct sketch *sketch, const struct scenario *world,
                                const char *text, uint32_t seed);
/* Turns the short form of a map into the long one. */
void drawn_keys_expand_short_form(struct sketch *sketch, const struct schema_map *map,
                                  struct yaml_node *node);

#endif
