/* search/fuzz/plans/worlds.c - draws the values of ranges, and loads the scenario with them. */
#include "search/fuzz/plans/worlds.h"

#include "base/terminal.h"
#include "language/scale/scale.h"
#include "language/scenario_load.h"
#include "language/vms/scenario_images.h"
#include "servers/plans/servers.h"

/* How often the other ranges are drawn before a value counts as invalid in every world. More
 * attempts find rarer combinations, but each costs a load. */
#define CHECK_ATTEMPTS 200U

struct worlds worlds_of(struct scenario_cells *cells, uint32_t cell, bool oracles_only)
{
    struct worlds worlds = {.cells = cells, .cell = cell, .oracles_only = oracles_only};
    worlds.ranges = scenario_cells_ranges(cells, &worlds.range_count);
    return worlds;
}

/* Half of the draws favor early values, because small worlds run faster. */
struct world_picks worlds_draw(const struct worlds *worlds, struct chance chance)
{
    struct world_picks picks = {0};
    uint64_t draws = 0;
    for (uint32_t i = 0; i < worlds->range_count; i++) {
        uint64_t pick = chance_below(chance, draws++, worlds->ranges[i].value_count);
        if (chance_hit(chance, draws++, 1, 2)) {
            pick = chance_below(chance, draws++, pick + 1);
        }
        picks.value_index[i] = (uint32_t)pick;
    }
    return picks;
}

/* Returns the scenario that `picks` selects, or NULL if it is invalid. Diagnostics go to `errors`
 * unless that is NULL. */
static struct scenario *load_world(const struct worlds *worlds, const struct world_picks *picks,
                                   FILE *errors)
{
    for (uint32_t i = 0; i < worlds->range_count; i++) {
        if (picks->value_index[i] >= worlds->ranges[i].value_count) {
            return NULL; /* The picks were stored before the file's ranges changed. */
        }
    }
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario *scenario =
        scenario_cell_load_picked(worlds->cells, worlds->cell, picks->value_index, diagnostics);
    if (errors != NULL) {
        diagnostics_print(diagnostics, errors);
    }
    diagnostics_free(diagnostics);
    return sketch_keep_if_scalable(scenario, errors);
}

/* Returns whether a valid world with this value of the range can be found, and prints the errors
 * if not. */
static bool check_value(const struct worlds *worlds, uint32_t range, uint32_t value)
{
    struct world_picks simplest = {0};
    simplest.value_index[range] = value;
    struct scenario *scenario = load_world(worlds, &simplest, NULL);
    for (uint32_t i = 0; i < CHECK_ATTEMPTS && scenario == NULL; i++) {
        struct world_picks picks = worlds_draw(worlds, chance_key(i, "fuzz.ranges", ""));
        picks.value_index[range] = value;
        scenario = load_world(worlds, &picks, NULL);
    }
    bool is_valid = scenario != NULL;
    if (!is_valid) {
        terminal_complain("ranges: found no valid scenario with %s=%s", worlds->ranges[range].name,
                          worlds->ranges[range].values[value].label);
        scenario = load_world(worlds, &simplest, stderr);
    }
    scenario_free(scenario);
    return is_valid;
}

bool worlds_check(const struct worlds *worlds)
{
    struct scenario *first = load_world(worlds, &(struct world_picks){0}, NULL);
    if (first == NULL) {
        scenario_free(load_world(worlds, &(struct world_picks){0}, stderr));
        return false;
    }
    scenario_free(first);

    for (uint32_t range = 0; range < worlds->range_count; range++) {
        for (uint32_t value = 1; value < worlds->ranges[range].value_count; value++) {
            if (!check_value(worlds, range, value)) {
                return false;
            }
        }
    }
    return true;
}

bool worlds_sketch(const struct worlds *worlds, const struct world_picks *picks,
                   struct sketch *sketch)
{
    struct scenario *scenario = load_world(worlds, picks, NULL);
    if (scenario == NULL) {
        return false;
    }
    sketch_close(sketch);
    sketch_from_scenario(sketch, scenario);
    /* Fix the scale, so that a plan's faults cannot change it. */
    if (scenario->scale == SCALE_AUTO) {
        sketch_set(sketch, "scale", arena_print(&sketch->arena, "%d", (int)scale_of(scenario)));
    }
    if (scenario_boots_images(scenario)) {
        servers_prepare(sketch, scenario);
    }
    if (worlds->oracles_only) {
        yaml_tree_remove(sketch->root, "expect");
        /* Without its expectations, a scenario no longer says which harms and failed steps it means. */
        sketch_accept_harms_and_gaps(sketch, CAVEAT_KINDS);
    }
    scenario_free(scenario);
    return true;
}
