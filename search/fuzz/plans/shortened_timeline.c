/* search/fuzz/plans/shortened_timeline.c - chooses where a world's timeline ends, and
 * removes the later items. */
#include "search/fuzz/plans/shortened_timeline.h"

#include "language/scenario_load.h"
#include "language/timeline/action.h"
#include "language/vms/scenario_vms.h"
#include "search/fuzz/plans/added_parts.h"
#include "search/fuzz/plans/plan.h"
#include "search/fuzz/plans/settings.h"
#include "sim/basics.h"

#include <inttypes.h>
#include <sys/param.h>

/* Faults start in a quarter of the scenario's fault window, but in no less than the minimum. A
 * shorter interval makes plans cheaper, but more worlds are needed to cover the scenario. */
#define LENGTH_DIVISOR 4
#define LENGTH_NS_MIN  (3 * SIM_S)
/* The end is chosen from 2^END_POSITION_BITS positions, and then rounded up. */
#define END_POSITION_BITS 10
#define END_ROUNDING_NS   (100 * SIM_MS)
/* 2^32 divided by the golden ratio. Its multiples spread the ends of consecutive seeds evenly. */
#define GOLDEN_RATIO_32 UINT32_C(0x9e3779b9)
/* In one of this many cycles of seeds, a world with stress settings keeps its whole timeline. */
#define WHOLE_TIMELINE_PERIOD 4U
/* Faults start within this time after the first added action. */
#define ADDED_ACTIONS_WINDOW_NS (4 * SIM_S)
/* The least `faults_max` at which added actions leave room for faults. */
#define ADDED_ACTIONS_FAULTS_MIN 6U
/* An I/O burst starts this long before its order. */
#define BURST_LEAD_NS (100 * SIM_MS)
/* The most bytes per second of one load during an I/O burst. */
#define BURST_BYTES_PER_S (INT64_C(1) << 20)
/* The most requests per second of one load; all loads share twice this. */
#define BURST_REQUESTS_PER_S INT64_C(120)

/* The positions of a seed in its cycle. Position 0 has no stress settings. */
enum { SEED_WRITTEN_ACTIONS = 1, SEED_ADDED_ACTIONS = 2 };

static bool keeps_whole_timeline(const struct plan_rules *rules, uint32_t seed)
{
    if (!plan_rules_allow(rules, FAMILY_SETTINGS) || !settings_enabled(seed)) {
        return true;
    }
    if (rules->window_ns < LENGTH_NS_MIN) {
        return true;
    }
    uint32_t cycle = seed / SETTINGS_SEED_CYCLE;
    return seed % SETTINGS_SEED_CYCLE == SEED_WRITTEN_ACTIONS && cycle % WHOLE_TIMELINE_PERIOD == 0;
}

static bool gets_added_actions(const struct plan_rules *rules, uint32_t seed)
{
    return seed % SETTINGS_SEED_CYCLE == SEED_ADDED_ACTIONS &&
           plan_rules_allow(rules, FAMILY_ADMIN) && rules->faults_max >= ADDED_ACTIONS_FAULTS_MIN;
}

struct shortened_timeline shortened_timeline_of(const struct plan_rules *rules, uint32_t seed)
{
    sim_time window = rules->window_ns;
    if (keeps_whole_timeline(rules, seed)) {
        return (struct shortened_timeline){.end = window, .cut = SIM_NEVER};
    }
    sim_time length = max_i64(window / LENGTH_DIVISOR, LENGTH_NS_MIN);
    uint32_t cycle = seed / SETTINGS_SEED_CYCLE;
    uint32_t position = (cycle * GOLDEN_RATIO_32) >> (32 - END_POSITION_BITS);
    sim_time end = (window + length) / (1 << END_POSITION_BITS) * position;
    end = roundup(max_i64(end, length / 2), END_ROUNDING_NS);
    if (gets_added_actions(rules, seed)) {
        /* The added actions begin in the first three quarters of the window. */
        sim_time cut = roundup(min_i64(end, window) * 3 / 4, END_ROUNDING_NS);
        return (struct shortened_timeline){
            .begin = cut,
            .end = cut + ADDED_ACTIONS_WINDOW_NS,
            .cut = cut,
            .has_added_actions = true,
        };
    }
    end = min_i64(end, window);
    return (struct shortened_timeline){
        .begin = max_i64(end - length, 0),
        .end = end,
        .cut = end < window ? end : SIM_NEVER,
    };
}

/* ---- shortening the timeline ---- */

/* Removes the item if it starts at or after `cut`, and otherwise drops its repetitions from
 * `cut` on. */
static void cut_item(struct sketch *sketch, struct yaml_node *item, sim_time cut)
{
    sim_time at = sketch_quantity(yaml_tree_get(item, "at"), QUANTITY_TIME, QUANTITY_ABSENT);
    sim_time every = sketch_quantity(yaml_tree_get(item, "every"), QUANTITY_TIME, QUANTITY_ABSENT);
    if (at >= cut) {
        sketch_remove(sketch, item);
    } else if (at >= 0 && every > 0) {
        int64_t times =
            min_i64(sketch_quantity(yaml_tree_get(item, "times"), QUANTITY_COUNT, QUANTITY_ABSENT),
                    howmany(cut - at, every));
        const char *text = arena_print(&sketch->arena, "%" PRId64, times);
        yaml_tree_put(item, "times", item->key_place, sketch_parse(sketch, text));
    }
}

/* Removes the items from `cut` on, and also all items with `when` unless `keeps_conditions` is
 * set. Returns the loaded scenario. If the remaining items need a removed item, restores the
 * sketch and returns NULL. */
static struct scenario *cut_timeline(struct sketch *sketch, sim_time cut, bool keeps_conditions)
{
    struct yaml_node *saved = sketch_save(sketch);
    struct yaml_node *item = sketch_first(sketch->root, "timeline");
    for (struct yaml_node *next = NULL; item != NULL; item = next) {
        next = item->next;
        if (keeps_conditions || yaml_tree_get(item, "when") == NULL) {
            cut_item(sketch, item, cut);
        } else {
            sketch_remove(sketch, item);
        }
    }
    struct scenario *scenario = sketch_load_tree(sketch);
    if (scenario == NULL) {
        sketch->root = saved;
    }
    return scenario;
}

/* ---- the I/O burst ---- */

/* Returns the start time of a random order in the shortened timeline, or the timeline's `begin`
 * if it has no order. */
static sim_time draw_order_start(const struct scenario *scenario,
                                 struct shortened_timeline timeline, struct chance chance)
{
    sim_time at = timeline.begin;
    for (uint32_t i = 0, seen = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (item->trigger == SCENARIO_AT && item->at_ns >= timeline.begin && !item->of_drain &&
            !action_of(item)->is_traffic && chance_below(chance, i, ++seen) == 0) {
            at = item->at_ns;
        }
    }
    return at;
}

/* Raises the guests' request rate for 1.5 s, starting just before `at`. A guest that is cheap to
 * simulate makes so few requests that most orders would finish between two of them. */
static void add_io_burst(struct sketch *sketch, const struct scenario *scenario, sim_time at)
{
    int64_t load_count = 0, request_bytes_max = 1;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_guest *guest = &scenario->vms[i].guest;
        for (uint32_t k = 0; k < guest->io_count; k++, load_count++) {
            request_bytes_max = max_i64(request_bytes_max, guest->io[k].size_bytes);
        }
    }
    int64_t share = 2 * BURST_REQUESTS_PER_S / max_i64(load_count, 2);
    int64_t rate = max_i64(min_i64(share, BURST_BYTES_PER_S / request_bytes_max), 1);
    const char *phases =
        arena_print(&sketch->arena, "phases: [{at: %s, for: 1500ms, rate: %" PRId64 "/s}]",
                    sketch_time(sketch, max_i64(at - BURST_LEAD_NS, 0)), rate);
    (void)added_parts_try(sketch, "vms/*/guest/io/*", "rate", phases);
}

void shortened_timeline_apply(struct sketch *sketch, struct shortened_timeline timeline,
                              uint32_t seed)
{
    if (timeline.begin == 0 && timeline.cut == SIM_NEVER) {
        return;
    }
    struct scenario *scenario = cut_timeline(sketch, timeline.cut, true);
    if (scenario == NULL) {
        scenario = cut_timeline(sketch, timeline.cut, false);
    }
    if (scenario != NULL && chance_hit(chance_key(seed, "fuzz.rush", ""), 0, 1, 2)) {
        add_io_burst(sketch, scenario,
                     draw_order_start(scenario, timeline, chance_key(seed, "fuzz.order", "")));
    }
    scenario_free(scenario);
}
