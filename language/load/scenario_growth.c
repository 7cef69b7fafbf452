#include "language/load/scenario_growth.h"

#include "language/expression/expression.h"
#include "language/hosts/scenario_clusters.h"
#include "language/rules/snapshot_rules.h"
#include "language/scenario_load.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/timeline/timeline_expand.h"
#include "sim/assert.h"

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
    const struct scenario_name *names = scenario->names;
    /* A repetition may have two names. */
    size_t name_room = scenario->name_count + (2 * (size_t)items);
    scenario->names = arena_alloc(&scenario->arena, name_room * sizeof *names);
    memcpy(scenario->names, names, scenario->name_count * sizeof *names);
}

/* ---- what would have changed the past (G2) ---------------------------------------------------- */

static bool is_same_layout(const struct scenario_layout *a, const struct scenario_layout *b)
{
    if (a == NULL || b == NULL) {
        return a == b;
    }
    return a->location_count == b->location_count && a->plugs == b->plugs;
}

/* Returns whether two VMs agree in everything that the rules derive from the timeline. */
static bool is_same_vm(const struct scenario_vm *a, const struct scenario_vm *b)
{
    return a->memory_bytes == b->memory_bytes && a->guest.service_count == b->guest.service_count &&
           a->disk_count == b->disk_count && (a->folder.name == NULL) == (b->folder.name == NULL) &&
           is_same_layout(a->layout, b->layout);
}

/* Returns whether the world of `scenario` has the change tracking and the repositories that the
 * backups of `load` need. */
static bool suits_backups(const struct scenario *scenario, const struct scenario *load)
{
    bool suits = true;
    for (uint32_t i = 0; i < scenario_file_system_count(scenario) && suits; i++) {
        const struct scenario_part place = scenario_file_system_at(scenario, i);
        suits = scenario_file_system(scenario, place).tracks_changes ||
                !scenario_file_system(load, place).tracks_changes;
    }
    for (uint32_t i = 0; i < scenario->disk_count && suits; i++) {
        suits = scenario->disks[i]->is_repository || !load->disks[i]->is_repository;
    }
    for (uint32_t i = 0; i < scenario->vm_count && suits; i++) {
        const enum vm_backup_need need = snapshot_rules_backup_need(load, i);
        suits = need < VM_TRACKS_CHANGES || need <= snapshot_rules_backup_need(scenario, i);
    }
    return suits;
}

/* Returns whether each quantifier matches equally many parts in both expressions. */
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
        return true; /* This kind is judged at the end, and is not watched. */
    }
    bool same = reads_same_parts(a->holds, b->holds) && reads_same_parts(a->after, b->after);
    for (uint32_t i = 0; i < a->step_count && same; i++) {
        same = a->steps[i].part_count == b->steps[i].part_count &&
               reads_same_parts(a->steps[i].holds, b->steps[i].holds);
    }
    return same;
}

/* Returns whether the item's trigger and action allow adding it to a running scenario. A bulk
 * transfer is refused, because its port may displace the ports of earlier transfers. */
static bool can_be_added(const struct scenario_item *item, enum scenario_growth growth)
{
    bool waits = item->trigger != SCENARIO_AT && item->trigger != SCENARIO_TRIGGER_UNSET;
    /* A snapshot, for example, creates only a folder. is_same_vm checks that the VM already had
     * the folder. */
    bool wants_only_folder = growth == GROWTH_LAST && action_of(item)->declare == NULL;
    return (!waits || growth == GROWTH_LAST) && item->kind != SCENARIO_BULK &&
           (!item_may_create(item) || growth == GROWTH_REAL || wants_only_folder);
}

/* Returns the index that an item of `load` has, or will have, in the running scenario. */
static uint32_t number_of(const struct scenario *scenario, const struct scenario *load,
                          uint32_t first, uint32_t item)
{
    return item >= first ? scenario->item_count + (item - first)
                         : scenario_find(scenario, load->timeline[item].name).index;
}

static bool is_new_name(const struct scenario_name *name, uint32_t first)
{
    return name->part.kind == SCENARIO_ACTION && name->part.index >= first;
}

/* Returns whether an excerpt suffices for adding its new items. It checks what the loader cannot
 * see in an excerpt: names that are taken, the limits of a timeline, and where earlier items
 * have left disks. */
static bool excerpt_suffices(const struct scenario *scenario, const struct scenario *excerpt,
                             uint32_t first)
{
    bool suffices = scenario->item_count + (excerpt->item_count - first) <= TIMELINE_MOVES_MAX;
    bool has_layouts = false;
    for (uint32_t i = 0; i < excerpt->name_count && suffices; i++) {
        suffices = !is_new_name(&excerpt->names[i], first) ||
                   scenario_find(scenario, excerpt->names[i].name).kind == SCENARIO_NO_PART;
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        has_layouts = has_layouts || scenario->vms[i].layout != NULL;
    }
    for (uint32_t i = first; i < excerpt->item_count && suffices; i++) {
        suffices = !has_layouts || action_of(&excerpt->timeline[i])->declare == NULL;
    }
    return suffices;
}

bool scenario_can_grow(const struct scenario *scenario, const struct scenario *load, uint32_t first,
                       enum scenario_growth growth)
{
    SIM_ASSERT(first <= scenario->item_count && first <= load->item_count);
    bool can_grow = load->item_count - first <= scenario->item_room &&
                    (first == scenario->item_count || excerpt_suffices(scenario, load, first));
    for (uint32_t i = 0; i < load->item_count && can_grow; i++) {
        const struct scenario_item *item = &load->timeline[i];
        if (i >= first) {
            can_grow = can_be_added(item, growth);
        } else if (item->when != NULL) {
            can_grow = reads_same_parts(
                scenario->timeline[number_of(scenario, load, first, i)].when, item->when);
        }
    }
    for (uint32_t i = 0; i < scenario->vm_count && can_grow; i++) {
        can_grow = is_same_vm(&scenario->vms[i], &load->vms[i]);
    }
    for (uint32_t i = 0; i < scenario->expect_count && can_grow; i++) {
        can_grow = watches_same_parts(&scenario->expect[i], &load->expect[i]);
    }
    return can_grow && suits_backups(scenario, load);
}

/* ---- growing ---------------------------------------------------------------------------------- */

static void take_items(struct scenario *scenario, const struct scenario *from, uint32_t first,
                       uint32_t end)
{
    memcpy(&scenario->timeline[first], &from->timeline[first],
           (end - first) * sizeof *scenario->timeline);
}

/* Frees the older lenders that have no item in progress, because each lender holds a whole
 * world. Their items are replaced by those of the newest lender, which is the first in the list. */
static void free_idle_lenders(struct scenario *scenario,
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

/* Takes `written`, the names and the expectations that are judged at the end from a whole load
 * (G4). It also takes `accept`, which says whether the new items make the scenario a plan. */
static void take_whole(struct scenario *scenario, const struct scenario *whole)
{
    scenario->written = whole->written;
    scenario->written_count = whole->written_count;
    scenario->accept = whole->accept;
    scenario->accept_count = whole->accept_count;
    scenario->name_count = whole->name_count;
    memcpy(scenario->names, whole->names, whole->name_count * sizeof *whole->names);
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        if (scenario->expect[i].kind == SCENARIO_EXPECT_THAT) {
            scenario->expect[i].holds = whole->expect[i].holds;
        }
    }
}

/* Returns an item of an excerpt, with its references to other items converted to the indices of
 * the running scenario. */
static struct scenario_item renumbered(const struct scenario *scenario,
                                       const struct scenario *excerpt, uint32_t first,
                                       struct scenario_item item)
{
    if (item.of_drain) {
        item.drain = number_of(scenario, excerpt, first, item.drain);
    }
    if (scenario_action_moves_many(item.kind)) {
        item.action.drain.first_move += scenario->item_count - first;
    }
    const struct schema_map *map = action_of(&item)->map;
    for (uint32_t i = 0; i < schema_key_count(map); i++) {
        const struct schema_key *key = schema_key_at(map, i);
        if ((key->parts & UINT32_C(1) << SCENARIO_ACTION) != 0) {
            SIM_ASSERT(key->type == SCHEMA_INDEX);
            uint32_t *named = (uint32_t *)(void *)((char *)&item.action + key->offset);
            *named = *named != SIM_NONE ? number_of(scenario, excerpt, first, *named) : SIM_NONE;
        }
    }
    return item;
}

static void insert_name(struct scenario *scenario, struct scenario_name name)
{
    uint32_t low = 0;
    for (uint32_t high = scenario->name_count; low < high;) {
        uint32_t middle = low + ((high - low) / 2);
        if (strcmp(scenario->names[middle].name, name.name) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    memmove(&scenario->names[low + 1], &scenario->names[low],
            (scenario->name_count++ - low) * sizeof name);
    scenario->names[low] = name;
}

/* Copies the timeline items of `excerpt` from `first` on, and their names, to the end of
 * `scenario`, renumbering them. It does not update `item_count`. */
static void take_excerpt(struct scenario *scenario, const struct scenario *excerpt, uint32_t first)
{
    for (uint32_t i = first; i < excerpt->item_count; i++) {
        scenario->timeline[number_of(scenario, excerpt, first, i)] =
            renumbered(scenario, excerpt, first, excerpt->timeline[i]);
    }
    for (uint32_t i = 0; i < excerpt->name_count; i++) {
        struct scenario_name name = excerpt->names[i];
        if (is_new_name(&name, first)) {
            name.part.index = number_of(scenario, excerpt, first, name.part.index);
            insert_name(scenario, name);
        }
    }
}

void scenario_grow(struct scenario *scenario, struct scenario *load, uint32_t first,
                   bool (*is_under_way)(const void *context, uint32_t item), const void *context)
{
    uint32_t added = load->item_count - first;
    SIM_ASSERT(added <= scenario->item_room);
    if (scenario->lenders == NULL) {
        scenario->first_lent = scenario->item_count;
    }
    load->first_lent = scenario->item_count;
    load->lenders = scenario->lenders;
    scenario->lenders = load;
    if (first == scenario->item_count) {
        free_idle_lenders(scenario, is_under_way, context);
        take_whole(scenario, load);
    } else {
        take_excerpt(scenario, load, first);
    }
    scenario->item_room -= added;
    scenario->item_count += added;
    /* In a lender, this marks the end of the lent items. */
    load->item_count = scenario->item_count;
}
