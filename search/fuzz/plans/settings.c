/* search/fuzz/plans/settings.c - adds as many of a world's drawn settings as the loader accepts. */
#include "search/fuzz/plans/settings.h"

#include "language/scenario_load.h"
#include "search/fuzz/plans/added_parts.h"
#include "search/fuzz/plans/drawn_keys.h"
#include "search/fuzz/plans/hard_guests.h"
#include "sim/assert.h"
#include "sim/chance.h"

/* Returns whether the sketch loads, and its files fit on their volumes or need no more than
 * `volume_bytes`, which they needed before. */
static bool is_usable(const struct sketch *sketch, int64_t volume_bytes)
{
    struct scenario *scenario = sketch_load_tree(sketch);
    bool is_accepted = scenario != NULL && (added_parts_volume_bytes(scenario) <= volume_bytes ||
                                            added_parts_files_fit(scenario));
    scenario_free(scenario);
    return is_accepted;
}

/* Returns those of the keys that the latest drawn_keys_write has found a place for. */
static struct drawn_keys keep_applicable(struct drawn_keys keys)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < keys.count; i++) {
        if (keys.items[i].visits > 0) {
            keys.items[kept++] = keys.items[i];
        }
    }
    return (struct drawn_keys){keys.items, kept};
}

/* Writes the keys, without those that make the sketch unusable. Loads are expensive, so it tries
 * all keys at once, and divides them in halves only if that fails. */
static void write_usable(struct sketch *sketch, struct drawn_keys keys, int64_t volume_bytes)
{
    struct yaml_node *saved = sketch_save(sketch);
    if (!drawn_keys_write(sketch, keys) || is_usable(sketch, volume_bytes)) {
        return;
    }
    sketch->root = saved;
    keys = keep_applicable(keys);
    if (keys.count > 1) {
        uint32_t half = keys.count / 2;
        write_usable(sketch, (struct drawn_keys){keys.items, half}, volume_bytes);
        write_usable(sketch, (struct drawn_keys){keys.items + half, keys.count - half},
                     volume_bytes);
    }
}

bool settings_enabled(uint32_t seed)
{
    return seed % SETTINGS_SEED_CYCLE != 0;
}

void settings_draw(struct sketch *sketch, uint32_t seed)
{
    if (!settings_enabled(seed)) {
        return;
    }
    bool overcommits = chance_hit(chance_key(seed, "fuzz.overcommit", ""), 0, 1, 4);
    yaml_tree_remove(sketch->root, "expect");
    sketch_open_outcomes(sketch);
    added_parts_draw(sketch, seed, overcommits);
    hard_guests_draw(sketch, seed);
    struct scenario *world = sketch_load_tree(sketch);
    SIM_ASSERT(world != NULL);
    write_usable(sketch, drawn_keys_choose(sketch, world, seed), added_parts_volume_bytes(world));
    scenario_free(world);
    if (overcommits) {
        added_parts_shrink_volumes(sketch);
    }
}
