/* testbed/actions/action_pool.c - `add-to-pool` and `storage-maintenance`: orders for the drives of a pool. */
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/loader.h"
#include "language/schema_maps.h"
#include "language/storage/scenario_storage.h"
#include "report/summary/teller.h"
#include "testbed/actions/cluster_order.h"
#include "testbed/actions/order_effects.h"

struct drives_order {
    const struct yaml_node *source;
    struct scenario_parts parts;
    bool enable;
    /* The fields below are derived by check(). */
    uint32_t node; /* The node of the first part listed, which identifies the cluster. */
    struct drive_set drives;
};

static const struct schema_key keys[] = {
    {.name = "disks",
     AT(drives_order, parts),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_DISK) | PART(SCENARIO_NODE),
     .required = true,
     .meaning = "Drives of one pool. A node stands for all that it has there."},
    {.name = "enable",
     AT(drives_order, enable),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .safe = SCHEMA_WRITTEN,
     .meaning = "`false` ends the maintenance, and a repair follows."},
};
static const struct schema_map add_map = {
    .name = "timeline.add-to-pool",
    .bytes = sizeof(struct drives_order),
    .keys = keys,
    .key_count = 1,
    .shorthand = "disks",
    .meaning = "A pool gets drives of its `added-later`, and then moves their share of the copies "
               "to them. Short form: the disks alone.",
};
static const struct schema_map maintenance_map = {
    .name = "timeline.storage-maintenance",
    .bytes = sizeof(struct drives_order),
    KEYS(keys),
    .shorthand = "disks",
    .meaning = "Mirrors go on without these drives, which are not retired. It is refused while a "
               "copy is lacking in another fault domain. Short form: the disks alone.",
};

static bool adds(const struct scenario_item *item)
{
    return item->kind == SCENARIO_ADD_TO_POOL;
}

/* Adds the pool drives that `part`, a disk or a node, stands for to the order. With
 * `only_later`, only drives of `added-later` count. Returns whether there were any. */
static bool take_part(const struct scenario *scenario, struct drives_order *order,
                      struct scenario_part part, bool only_later)
{
    const uint32_t index = scenario->nodes[order->node].cluster;
    const struct pool_layout *layout =
        index != SIM_NONE ? scenario->clusters[index].pool.layout : NULL;
    bool has_any = false;
    for (uint32_t i = 0; layout != NULL && i < layout->drive_count; i++) {
        const struct pool_drive *drive = &layout->drives[i];
        const struct scenario_part own = part.kind == SCENARIO_NODE
                                             ? scenario->clusters[index].nodes.items[drive->member]
                                             : scenario_find(scenario, drive->name);
        if (own.index == part.index && (!only_later || drive->joins == POOL_BY_ORDER)) {
            drive_set_put(&order->drives, i, true);
            has_any = true;
        }
    }
    return has_any;
}

/* Resolves the listed disks and nodes to drives of one pool, and stores these and the first part's
 * node in the order. Reports an error for the first part that has no suitable drive. */
static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    struct drives_order *order = (struct drives_order *)action_arguments(item);
    for (uint32_t i = 0; i < order->parts.count; i++) {
        const struct scenario_part part = order->parts.items[i],
                                   machine = part.kind == SCENARIO_DISK
                                                 ? scenario->disks[part.index]->machine
                                                 : part;
        if (i == 0) {
            order->node = machine.index;
        }
        if (machine.kind != SCENARIO_NODE || !take_part(scenario, order, part, adds(item))) {
            diagnostics_error(diagnostics, loader_place(order->source, "disks"), "'%s' %s %s %s",
                              scenario_part_name(scenario, part),
                              part.kind == SCENARIO_NODE ? "has no drive" : "is not",
                              adds(item) ? "under `added-later` of" : "in",
                              i == 0 ? "a pool with mirrors" : "the same pool");
            return;
        }
    }
}

static void start(struct timeline_item *item)
{
    const struct drives_order *order = timeline_arguments(item);
    const enum pool_verb maintenance =
        order->enable ? POOL_BEGIN_MAINTENANCE : POOL_END_MAINTENANCE;
    const struct pool_change change = {
        adds(timeline_scenario_item(item)) ? POOL_ADD_DRIVES : maintenance, order->drives};
    given_order_start_item(
        item, order->node,
        (struct stored_order){.kind = ORDER_POOL, .host = (uint16_t)order->node, .pool = change});
}

/* Appends the phrase by which the report names the order, such as "adding a to the pool". */
static void subject(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item)
{
    const struct drives_order *order = action_arguments(item);
    const char *maintenance =
        order->enable ? "turning on storage maintenance of" : "turning off storage maintenance of";
    report_add(text, "%s %s", adds(item) ? "adding" : maintenance,
               scenario_part_name(scenario, order->parts.items[0]));
    if (order->parts.count > 1) {
        report_add(text, " and %u more", order->parts.count - 1);
    }
    report_add(text, "%s", adds(item) ? " to the pool" : "");
}

static void state_effects(const struct effects *effects)
{
    const struct scenario *scenario = effects->scenario;
    const struct drives_order *order = action_arguments(effects->item);
    const struct pool_layout *layout =
        scenario->clusters[scenario->nodes[order->node].cluster].pool.layout;
    const bool is_added = adds(effects->item);
    for (uint32_t i = 0; i < layout->drive_count; i++) {
        if (drive_set_has(&order->drives, i)) {
            const struct subject drive = {is_added ? ASPECT_DRIVE_ADDED : ASPECT_DRIVE_MAINTENANCE,
                                          scenario_find(scenario, layout->drives[i].name).index, 0};
            effects_add(effects, (struct stated_effect){drive, BECOMES(is_added || order->enable),
                                                        STAYS, WHILE_IT_RUNS});
        }
    }
}

/* Drives that are added or come back from maintenance let the repair of mirrors begin. */
static void tell(const struct teller *teller, uint32_t item)
{
    const struct scenario_item *own = &teller->scenario->timeline[item];
    const struct drives_order *order = action_arguments(own);
    if (adds(own) || !order->enable) {
        order_tell_repair(teller, item, order->node);
    } else {
        order_tell(teller, item);
    }
}

#define POOL_ACTION                                                                                \
    .common_properties = &order_properties, .go_on = given_order_follow_item, .tell = tell,        \
    .check = check, .start = start, .subject = subject

const struct action action_add_to_pool = {
    .word = "add-to-pool",
    .traits = ACTION_KEEPS_VMS_RUNNING,
    .meaning = "Add drives to a pool.",
    .map = &add_map,
    POOL_ACTION,
    .effects = &(const struct order_effects){.state = state_effects},
};

const struct action action_storage_maintenance = {
    .word = "storage-maintenance",
    .traits = ACTION_KEEPS_VMS_RUNNING,
    .meaning = "Turn the maintenance mode of a pool's drives on or off.",
    .map = &maintenance_map,
    POOL_ACTION,
    .effects = &(const struct order_effects){.state = state_effects},
};
