#include "search/fuzz/regression/neighbours.h"

#include "language/expression/expression.h"
#include "language/hosts/scenario_machines.h"
#include "language/scenario_load.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_flow.h"
#include "search/fuzz/plans/injection.h"
#include "search/fuzz/regression/plan_items.h"
#include "servers/flaky/circumstances.h"
#include "servers/flaky/suite_pauses.h"
#include "servers/plans/servers.h"
#include "sim/basics.h"
#include "sim/chance.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#define SEED_MAX          999999999
#define STEP_MAX          INT64_C(2) /* The usual bound on the step of N2. */
#define JITTER_US         50         /* It gives even the shortest delay another value. */
#define NTH_SPREAD        2
#define PREEMPTION_FACTOR 3
/* The added fault of a harder neighbour takes a recovery to last this long. */
#define RECOVERY_MS 1000

struct neighbour {
    struct sketch *sketch;
    struct chance chance;
    uint64_t draws;
};

/* Returns a number from `low` to `high`, both included. */
static int64_t draw(struct neighbour *neighbour, int64_t low, int64_t high)
{
    return low + (int64_t)chance_below_uncounted(neighbour->chance, neighbour->draws++,
                                                 (uint64_t)(high - low) + 1);
}

static void set_text(struct yaml_node *node, const char *text)
{
    node->text = text;
    node->length = (uint32_t)strlen(text);
}

static void put_number(struct neighbour *neighbour, struct yaml_node *map, const char *key,
                       int64_t number)
{
    sketch_put(neighbour->sketch, map, key,
               arena_print(&neighbour->sketch->arena, "%" PRId64, number));
}

/* ---- instants (N2, N3) ---- */

/* Returns whether an item is the same in all neighbours (N6). */
static bool is_fixed_item(const struct yaml_node *item)
{
    const char *name = plan_item_name(item);
    return strcmp(name, SERVERS_SYNC_ITEM) == 0 || strcmp(name, SKETCH_SCHEDULE) == 0 ||
           strncmp(name, CIRCUMSTANCES_PREFIX, strlen(CIRCUMSTANCES_PREFIX)) == 0;
}

/* Returns N for a condition `WORKLOAD.acknowledged >= N` or `WORKLOAD.operations >= N`, and otherwise
 * 0. `condition` may be NULL. */
static int64_t awaited_count(struct neighbour *neighbour, const struct yaml_node *condition)
{
    if (condition == NULL) {
        return 0;
    }
    struct diagnostics *ignored = diagnostics_new();
    (void)diagnostics_add_source(ignored, SOURCE_FILE, "", "", 0);
    const struct expression *parsed = expression_parse(
        &neighbour->sketch->arena, ignored, condition->text, (struct source_place){0}, false);
    diagnostics_free(ignored);

    const struct expression_node *root = parsed != NULL ? parsed->root : NULL;
    if (root == NULL || root->op != EXPRESSION_GREATER_OR_EQUAL ||
        root->left->op != EXPRESSION_REFERENCE || root->right->op != EXPRESSION_CONSTANT) {
        return 0;
    }
    const char *name = parsed->references[0].property_text;
    return strcmp(name, "acknowledged") == 0 || strcmp(name, "operations") == 0
               ? MIN(root->right->value, INT32_MAX)
               : 0;
}

/* Draws the step by which all counts move (N2). It is usually small, but sometimes goes far back, for
 * software that has become slower. No count moves below 2. If the finding has a fixed item, no count
 * moves back at all, so that no fault overtakes that item. */
static int64_t draw_step(struct neighbour *neighbour)
{
    int64_t lowest = INT32_MAX;
    int64_t floor = 2;
    for (struct yaml_node *item = NULL;
         (item = plan_items_next(neighbour->sketch->root, item)) != NULL;) {
        const int64_t count = awaited_count(neighbour, plan_item_trigger(item).condition);
        if (is_fixed_item(item)) {
            floor = INT32_MAX;
        } else if (count > 0) {
            lowest = MIN(lowest, count);
        }
    }

    const int64_t room = MAX(lowest - floor, 0);
    switch (draw(neighbour, 0, 3)) {
    case 0:
        return 0;
    case 1:
        return draw(neighbour, -room, 0);
    default:
        return draw(neighbour, -MIN(room, STEP_MAX), STEP_MAX);
    }
}

/* Adds `step` to the count that a trigger waits for, and draws a new time or delay for it (N2). */
static void move_start(struct neighbour *neighbour, struct plan_trigger trigger, int64_t step)
{
    const int64_t count = awaited_count(neighbour, trigger.condition);
    const char *condition = trigger.condition != NULL ? trigger.condition->text : NULL;
    if (condition != NULL && count > 0) {
        set_text(trigger.condition,
                 arena_print(&neighbour->sketch->arena, "%.*s= %" PRId64,
                             (int)strcspn(condition, "="), condition, count + step));
    }

    if (trigger.time != NULL) {
        const int64_t us = trigger.time_ns / SIM_US;
        const int64_t spread = count > 0 ? us : us / 4;
        set_text(trigger.time,
                 sketch_time(neighbour->sketch,
                             draw(neighbour, us - spread, us + spread + JITTER_US) * SIM_US));
    }
}

static void choose_other_call(struct neighbour *neighbour, struct yaml_node *item,
                              struct yaml_node *pattern)
{
    const int64_t nth = MAX(sketch_quantity(yaml_tree_get(item, "nth"), QUANTITY_COUNT, 0), 1);
    if (draw(neighbour, 0, 1) == 0) {
        put_number(neighbour, item, "nth", draw(neighbour, 1, nth + NTH_SPREAD));
    }
    if (draw(neighbour, 0, 3) == 0) {
        yaml_tree_remove(pattern, "object");
    }
}

/* ---- random numbers (N4) ---- */

static void prolong_preemption(struct neighbour *neighbour, const struct yaml_node *fault)
{
    struct yaml_node *duration = yaml_tree_get(fault, "for");
    const int64_t ms = sketch_quantity(duration, QUANTITY_TIME, 0) / SIM_MS;
    if (yaml_tree_get(fault, "preempt") != NULL && ms > 0) {
        set_text(duration, sketch_time(neighbour->sketch,
                                       draw(neighbour, ms, PREEMPTION_FACTOR * ms) * SIM_MS));
    }
}

/* Applies N9. */
static void draw_other_pauses(struct neighbour *neighbour, struct yaml_node *item)
{
    const struct plan_trigger trigger = plan_item_trigger(item);
    const int64_t us = trigger.time_ns / SIM_US;
    yaml_tree_remove(yaml_tree_get(item, "fault"), "pauses");
    if (trigger.time != NULL) {
        set_text(trigger.time,
                 sketch_time(neighbour->sketch, draw(neighbour, us - (us / 4), us) * SIM_US));
    }
}

/* Gives each `reseed` another seed. If the finding has none, adds one with the condition of the first
 * fault that has a condition. Returns false if no fault has one either. */
static bool reseed(struct neighbour *neighbour)
{
    struct sketch *sketch = neighbour->sketch;
    const struct yaml_node *anchor = NULL;
    bool has_reseed = false;
    for (struct yaml_node *item = NULL; (item = plan_items_next(sketch->root, item)) != NULL;) {
        struct yaml_node *action = yaml_tree_get(item, "reseed");
        if (yaml_tree_get(action, "seed") != NULL) {
            put_number(neighbour, action, "seed", draw(neighbour, 1, SEED_MAX));
        }
        has_reseed |= action != NULL;
        if (anchor == NULL && yaml_tree_get(item, "fault") != NULL) {
            anchor = plan_item_trigger(item).condition;
        }
    }

    if (!has_reseed && anchor != NULL) {
        struct yaml_node *item = sketch_inject(sketch, "{when: x, reseed: {}, as: fuzz-seed}");
        set_text(yaml_tree_get(item, "when"), anchor->text);
        put_number(neighbour, yaml_tree_get(item, "reseed"), "seed", draw(neighbour, 1, SEED_MAX));
    }
    return has_reseed || anchor != NULL;
}

/* ---- roles (N5) ---- */

/* Returns the VM that is `turns` places further in the circle of its peers. */
static uint32_t peer_of(const struct scenario *scenario, uint32_t vm, uint32_t turns)
{
    uint32_t peer = vm;
    while (turns > 0 && servers_is_server(scenario, vm)) {
        peer = (peer + 1) % scenario->vm_count;
        turns -= servers_are_peers(scenario, vm, peer);
    }
    return peer;
}

/* Returns the name that replaces that of a server or of its node, or NULL. */
static const char *peer_name(const struct scenario *scenario, const char *name, uint32_t turns)
{
    const struct scenario_part part = scenario_find(scenario, name);
    if (part.kind == SCENARIO_VM) {
        return scenario->vms[peer_of(scenario, part.index, turns)].name;
    }
    for (uint32_t vm = 0; part.kind == SCENARIO_NODE && vm < scenario->vm_count; vm++) {
        const uint32_t node = scenario->vms[peer_of(scenario, vm, turns)].node;
        if (scenario->vms[vm].node == part.index && node != part.index && node != SIM_NONE) {
            return scenario->nodes[node].name;
        }
    }
    return NULL;
}

/* Replaces each server and host that a YAML tree names by its peer, also in names such as `node1/lan`. */
static void rotate(struct sketch *sketch, const struct scenario *scenario, struct yaml_node *node,
                   uint32_t turns)
{
    if (node->kind == YAML_NODE_SCALAR &&
        (node->key == NULL || strcmp(node->key, "service") != 0)) {
        const size_t length = strcspn(node->text, "/");
        const char *peer =
            peer_name(scenario, arena_copy(&sketch->arena, node->text, length), turns);
        if (peer != NULL) {
            set_text(node, arena_print(&sketch->arena, "%s%s", peer, node->text + length));
        }
    }
    for (struct yaml_node *child = node->first_child; child != NULL; child = child->next) {
        rotate(sketch, scenario, child, turns);
    }
}

/* Applies N5, unless the result is no valid scenario. */
static void exchange_roles(struct sketch *sketch, uint32_t turns)
{
    struct scenario *scenario = sketch_load(sketch, NULL);
    struct yaml_node *before = sketch_save(sketch);
    for (struct yaml_node *item = NULL;
         scenario != NULL && (item = plan_items_next(sketch->root, item)) != NULL;) {
        if (!is_fixed_item(item)) {
            rotate(sketch, scenario, item, turns);
        }
    }
    scenario_free(scenario);

    scenario = sketch_load(sketch, NULL);
    if (scenario == NULL) {
        sketch->root = before;
    }
    scenario_free(scenario);
}

bool neighbour_make(struct sketch *sketch, uint32_t number)
{
    struct neighbour neighbour = {.sketch = sketch,
                                  .chance = chance_key(number, "finding.neighbour", "")};
    const int64_t step = draw_step(&neighbour);
    for (struct yaml_node *item = NULL; (item = plan_items_next(sketch->root, item)) != NULL;) {
        const struct plan_trigger trigger = plan_item_trigger(item);
        if (is_fixed_item(item) || sketch_is_undo(item)) {
            continue;
        }
        if (strcmp(plan_item_name(item), SUITE_PAUSES_ITEM) == 0) {
            draw_other_pauses(&neighbour, item);
            continue;
        }
        move_start(&neighbour, trigger, step);
        prolong_preemption(&neighbour, yaml_tree_get(item, "fault"));
        if (trigger.map != item) {
            choose_other_call(&neighbour, item, trigger.map);
        }
    }

    const bool is_reseeded = reseed(&neighbour);
    if (!is_reseeded) {
        put_number(&neighbour, sketch->root, "seed", draw(&neighbour, 1, SEED_MAX));
    }
    exchange_roles(sketch, number - 1);
    return is_reseeded;
}

/* ---- distant neighbours (N7, N8) ---- */

static bool make_later(struct sketch *sketch, uint32_t number)
{
    struct neighbour neighbour = {.sketch = sketch};
    int64_t step = STEP_MAX + 1;
    for (uint32_t i = 0; i < number; i++) {
        step += step / 2;
    }

    bool has_count = false;
    for (struct yaml_node *item = NULL; (item = plan_items_next(sketch->root, item)) != NULL;) {
        struct plan_trigger trigger = plan_item_trigger(item);
        if (!is_fixed_item(item) && !sketch_is_undo(item)) {
            has_count |= awaited_count(&neighbour, trigger.condition) > 0;
            trigger.time = NULL;
            move_start(&neighbour, trigger, step);
        }
    }
    return has_count;
}

/* Returns whether the item takes a server away for a limited time. */
static bool is_outage(const struct yaml_node *item)
{
    static const char *const keys[] = {"kill", "pause", "crash", "reboot", "partition", "cut-off"};
    const struct yaml_node *fault = yaml_tree_get(item, "fault");
    for (size_t i = 0; i < ARRAY_LENGTH(keys); i++) {
        if (yaml_tree_get(fault, keys[i]) != NULL) {
            return yaml_tree_get(fault, "for") != NULL;
        }
    }
    return false;
}

static bool is_fault_of_its_own(const struct yaml_node *item)
{
    return yaml_tree_get(item, "fault") != NULL && !sketch_is_undo(item);
}

/* Returns one of the added items that pass the test, or NULL. */
static const struct yaml_node *draw_item(struct neighbour *neighbour,
                                         bool (*test)(const struct yaml_node *))
{
    const struct yaml_node *chosen = NULL;
    int64_t seen = 0;
    for (struct yaml_node *item = NULL;
         (item = plan_items_next(neighbour->sketch->root, item)) != NULL;) {
        if (test(item)) {
            seen++;
            if (draw(neighbour, 1, seen) == 1) {
                chosen = item;
            }
        }
    }
    return chosen;
}

/* Adds an item with the fault `outage`. It begins during the fault `first`, and lasts beyond the recovery from it.
 * On the same server, it begins during that recovery. Returns the new item. */
static struct yaml_node *add_outage(struct neighbour *neighbour, const struct yaml_node *outage,
                                    const struct yaml_node *first, bool is_same_server)
{
    struct sketch *sketch = neighbour->sketch;
    const struct yaml_node *length = yaml_tree_get(yaml_tree_get(first, "fault"), "for");
    const int64_t length_ms = sketch_quantity(length, QUANTITY_TIME, 0) / SIM_MS;
    int64_t delay_ms = draw(neighbour, 0, length_ms);
    if (is_same_server) {
        delay_ms = length_ms + draw(neighbour, 1, RECOVERY_MS);
    }

    struct yaml_node *item =
        sketch_inject(sketch, arena_print(&sketch->arena, "{when: x, delay: %s, fault: %s}",
                                          sketch_time(sketch, delay_ms * SIM_MS),
                                          yaml_flow_text(&sketch->arena, outage)));
    set_text(yaml_tree_get(item, "when"),
             arena_print(&sketch->arena, "%s.start", plan_item_name(first)));
    set_text(yaml_tree_get(yaml_tree_get(item, "fault"), "for"),
             sketch_time(sketch, (max_i64(length_ms - delay_ms, 0) + RECOVERY_MS) * SIM_MS));
    return item;
}

static bool make_harder(struct sketch *sketch, uint32_t number)
{
    struct neighbour neighbour = {.sketch = sketch,
                                  .chance = chance_key(number, "finding.harder", "")};
    const struct yaml_node *outage = draw_item(&neighbour, is_outage);
    const struct yaml_node *first = draw_item(&neighbour, is_fault_of_its_own);
    struct scenario *scenario = sketch_load(sketch, NULL);
    if (outage == NULL || first == NULL || scenario == NULL) {
        scenario_free(scenario);
        return false;
    }

    /* The peers take turns, and among them is the server itself. */
    const char *original = yaml_flow_text(&sketch->arena, yaml_tree_get(outage, "fault"));
    struct yaml_node *fault = sketch_parse(sketch, original);
    rotate(sketch, scenario, fault, number);
    const bool is_same_server = strcmp(original, yaml_flow_text(&sketch->arena, fault)) == 0;

    struct yaml_node *item = add_outage(&neighbour, fault, first, is_same_server);
    sketch_put(sketch, item, "as", injection_unused_name(scenario, sketch));
    scenario_free(scenario);
    return true;
}

bool neighbour_make_distant(struct sketch *sketch, enum distant_kind kind, uint32_t number)
{
    if (kind == DISTANT_LATER) {
        return make_later(sketch, number);
    }
    return make_harder(sketch, number);
}
