#include "testbed/language/scenario_growth.h"

#include "sim/assert.h"
#include "testbed/language/action.h"
#include "testbed/language/expression.h"
#include "testbed/language/scenario_layout.h"
#include "testbed/language/scenario_load.h"

#include <string.h>

void scenario_make_room(struct scenario *scenario, uint32_t items)
{
    if (items == 0) {
        return;
    }
    const struct scenario_item *before = scenario->timeline;
    scenario->item_room = items;
    scenario->timeline =
        arena_alloc(&scenario->arena, scenario_item_capacity(scenario) * sizeof *before);
    memcpy(scenario->timeline, before, scenario->item_count * sizeof *before);
}

/* ---- what would have changed the past (G2) ---------------------------------------------------- */

static bool is_same_layout(const struct scenario_layout *a, const struct scenario_layout *b)
{
    if (a == NULL || b == NULL) {
        return a == b;
    }
    return a->location_count == b->location_count && a->plugs == b->plugs;
}

/* In all that the rules derive from the timeline. */
static bool is_same_vm(const struct scenario_vm *a, const struct scenario_vm *b)
{
    return a->memory_bytes == b->memory_bytes && a->guest.service_count == b->guest.service_count &&
           a->disk_count == b->disk_count && (a->folder.name == NULL) == (b->folder.name == NULL) &&
           is_same_layout(a->layout, b->layout);
}

static bool reads_same_parts(const struct expression *a, const struct expression *b)
{
    for (uint32_t i = 0; a != NULL && i < a->quantifier_count; i++) {
        if (a->quantifiers[i].part_count != b->quantifiers[i].part_count) {
            return false;
        }
    }
    return true;
}

static bool watches_same_parts(const struct scenario_expect *a, const struct scenario_expect *b)
{
    if (a->kind == SCENARIO_EXPECT_THAT) {
        return true; /* it is judged at the end, and not watched */
    }
    bool same = reads_same_parts(a->holds, b->holds) && reads_same_parts(a->after, b->after);
    for (uint32_t i = 0; i < a->step_count && same; i++) {
        same = a->steps[i].part_count == b->steps[i].part_count &&
               reads_same_parts(a->steps[i].holds, b->steps[i].holds);
    }
    return same;
}

/* The port of a bulk transfer may displace those that earlier ones were given. */
static bool can_be_added(const struct scenario_item *item, enum scenario_growth growth)
{
    bool waits = item->trigger == SCENARIO_WHEN || item->trigger == SCENARIO_CALL;
    return (!waits || growth == GROWTH_LAST) && item->kind != SCENARIO_BULK &&
           (action_of(item)->create == NULL || growth == GROWTH_REAL);
}

bool scenario_can_grow(const struct scenario *scenario, const struct scenario *longer,
                       enum scenario_growth growth)
{
    SIM_ASSERT(longer->item_count > scenario->item_count);
    bool can = longer->item_count <= scenario_item_capacity(scenario);
    for (uint32_t i = 0; i < longer->item_count && can; i++) {
        can = i < scenario->item_count
                  ? reads_same_parts(scenario->timeline[i].when, longer->timeline[i].when)
                  : can_be_added(&longer->timeline[i], growth);
    }
    for (uint32_t i = 0; i < scenario->vm_count && can; i++) {
        can = is_same_vm(&scenario->vms[i], &longer->vms[i]);
    }
    for (uint32_t i = 0; i < scenario->expect_count && can; i++) {
        can = watches_same_parts(&scenario->expect[i], &longer->expect[i]);
    }
    return can;
}

/* ---- growing ---------------------------------------------------------------------------------- */

static void take_items(struct scenario *scenario, const struct scenario *from, uint32_t first,
                       uint32_t end)
{
    memcpy(&scenario->timeline[first], &from->timeline[first],
           (end - first) * sizeof *scenario->timeline);
}

/* Each lender holds a whole world, so only those are kept that have lent an item which is under way.
 * All other added items are those of the newest lender, which is the first in the list. */
static void return_items(struct scenario *scenario,
                         bool (*is_under_way)(const void *context, uint32_t item),
                         const void *context)
{
    struct scenario *newest = scenario->lenders;
    uint32_t end = newest->item_count;
    for (struct scenario **link = &newest->lenders; *link != NULL;) {
        struct scenario *lender = *link;
        bool is_needed = false;
        for (uint32_t i = lender->first_lent; i < lender->item_count && !is_needed; i++) {
            is_needed = is_under_way(context, i);
        }
        if (is_needed) {
            take_items(scenario, newest, lender->item_count, end);
            end = lender->first_lent;
            link = &lender->lenders;
        } else {
            *link = lender->lenders;
            lender->lenders = NULL;
            scenario_free(lender);
        }
    }
    take_items(scenario, newest, scenario->first_lent, end);
}

void scenario_grow(struct scenario *scenario, struct scenario *longer,
                   bool (*is_under_way)(const void *context, uint32_t item), const void *context)
{
    SIM_ASSERT(longer->item_count <= scenario_item_capacity(scenario));
    if (scenario->lenders == NULL) {
        scenario->first_lent = scenario->item_count;
    }
    longer->first_lent = scenario->item_count;
    longer->lenders = scenario->lenders;
    scenario->lenders = longer;
    return_items(scenario, is_under_way, context);
    scenario->item_room -= longer->item_count - scenario->item_count;
    scenario->item_count = longer->item_count;
    scenario->written = longer->written;
    scenario->written_count = longer->written_count;
    scenario->names = longer->names;
    scenario->name_count = longer->name_count;
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        if (scenario->expect[i].kind == SCENARIO_EXPECT_THAT) {
            scenario->expect[i].holds = longer->expect[i].holds;
        }
    }
}
