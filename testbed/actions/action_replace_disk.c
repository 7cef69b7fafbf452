/* testbed/actions/action_replace_disk.c - a drive of a pool is pulled, and a new one takes its place. */
#include "language/loader.h"
#include "language/schema_maps.h"
#include "language/storage/scenario_storage.h"
#include "report/summary/teller.h"
#include "testbed/actions/order.h"
#include "testbed/actions/order_effects.h"
#include "testbed/run/orders/delivery.h"
#include "testbed/world/storage/world_mirrors.h"

struct replacement {
    const struct yaml_node *source;
    uint32_t disk;
    bool is_forced;
};

static const struct schema_key keys[] = {
    {.name = "disk",
     AT(replacement, disk),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_DISK),
     .required = true,
     .meaning = "A drive of a pool, as in `hv1/disk2`."},
    {.name = "force",
     AT(replacement, is_forced),
     .type = SCHEMA_FLAG,
     .default_text = "false",

     .undrawn = "With `true` it may pull the last current copy of a mirror.",
     .meaning = "Whether it is pulled even if a volume has no other current copy in reach. That "
                "may lose the volume."},
};
static const struct schema_map map = {
    .name = "timeline.replace-disk",
    .bytes = sizeof(struct replacement),
    KEYS(keys),
    .shorthand = "disk",
    .meaning = "Puts a blank drive without faults in the place of one of a pool. The pool then "
               "fills it. Short form: the disk alone.",
};

/* Rejects the replacement of a disk that is in no pool. */
static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    const struct replacement *replacement = action_arguments(item);
    if (replacement->disk != SIM_NONE && !scenario->disks[replacement->disk]->is_pooled) {
        diagnostics_error(diagnostics, loader_place(replacement->source, "disk"),
                          "'%s' is in no pool, so nothing would fill its successor",
                          scenario->disks[replacement->disk]->name);
    }
}

/* Replaces the drive if the pool can do without it or the order is forced, and refuses if the
 * pool needs it. Without an answer it polls again, for up to ORDER_SILENCE_NS. */
static void try_to_pull(struct timeline_item *item)
{
    const struct replacement *replacement = timeline_arguments(item);
    struct world *world = item->timeline->world;
    const char *volume = NULL;
    order_wake(item);
    if (item->ended) {
        return;
    }
    enum pool_answer answer = replacement->is_forced
                                  ? POOL_SPARES_DRIVE
                                  : world_ask_to_spare(world, replacement->disk, &volume);
    if (answer == POOL_SPARES_DRIVE) {
        world_replace_drive(world, replacement->disk, !replacement->is_forced);
        order_succeed(item);
    } else if (answer == POOL_NEEDS_DRIVE) {
        order_end(item, OUTCOME_REFUSED,
                  REASON(NO_REDUNDANCY, "%s reaches no other current copy of what is on it"),
                  volume);
    } else if (sim_now(world->sim) - item->fired_at >= ORDER_SILENCE_NS) {
        order_end(item, OUTCOME_REFUSED,
                  REASON(STORAGE_OFFLINE, "no coordinator of %s can tell whether it is needed"),
                  volume);
    } else {
        sim_event_arm(world->sim, item->event, sim_now(world->sim) + DELIVERY_LOOK_NS);
    }
}

static void subject(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item)
{
    const struct replacement *replacement = action_arguments(item);
    report_add(text, "the replacement of %s", scenario->disks[replacement->disk]->label.shown);
}

static void tell(const struct teller *teller, uint32_t item)
{
    const struct replacement *replacement = action_arguments(&teller->scenario->timeline[item]);
    order_tell_repair(teller, item, teller->scenario->disks[replacement->disk]->machine.index);
}

const struct action action_replace_disk = {
    .word = "replace-disk",
    .meaning = "Replace a drive of a pool.",
    .map = &map,
    .is_only_simulated = true,
    .check = check,
    .start = try_to_pull,
    .subject = subject,
    .wake = try_to_pull,
    .common_properties = &order_properties,
    .effects =
        NO_EFFECTS("It changes the simulated drive. The checkup then requires healthy mirrors."),
    .tell = tell,
};
