/* testbed/actions/action_volume_modes.c - `redirect` and `maintenance`: modes of a shared volume. */
#include "language/loader.h"
#include "testbed/actions/cluster_order.h"
#include "testbed/actions/order_effects.h"
#include "testbed/actions/volume_order.h"
#include "testbed/run/orders/delivery.h"
#include "testbed/world/services/service_groups.h"

struct mode {
    const struct yaml_node *source;
    uint32_t volume;
    bool enable;
    int64_t for_ns;
};

static const struct schema_key keys[] = {
    VOLUME_KEY(mode),
    {.name = "enable",
     AT(mode, enable),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .safe = SCHEMA_WRITTEN,
     .meaning = "`false` turns the mode off."},
    {.name = "for",
     AT(mode, for_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_MS,
     .max = YEAR,
     .derived = "the mode stays on",
     .safe = SCHEMA_WRITTEN,
     .meaning = "After this time the mode is turned off, and the action ends."},
};
static const struct schema_map redirect_map = {
    .name = "timeline.redirect",
    .bytes = sizeof(struct mode),
    KEYS(keys),
    .shorthand = "volume",
    .meaning =
        "Redirected access: all other nodes send their I/O through the volume's coordinator.",
};
static const struct schema_map maintenance_map = {
    .name = "timeline.maintenance",
    .bytes = sizeof(struct mode),
    KEYS(keys),
    .shorthand = "volume",
    .meaning = "Maintenance mode: the coordinator keeps the volume mounted, but no VM reaches it. "
               "The volume's key `maintenance` says what becomes of its VMs.",
};

/* Rejects `for` together with `enable: false`. */
static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    const struct mode *mode = action_arguments(item);
    (void)scenario;
    if (!mode->enable && mode->for_ns != QUANTITY_ABSENT) {
        diagnostics_error(
            diagnostics, loader_place(mode->source, "for"),
            "'for' says how long the mode stays on; leave it out with 'enable: false'");
    }
}

static enum csv_mode mode_of(const struct scenario_item *item)
{
    return item->kind == SCENARIO_REDIRECT ? CSV_MODE_REDIRECTED : CSV_MODE_MAINTENANCE;
}

static void start(struct timeline_item *item)
{
    const struct mode *mode = timeline_arguments(item);
    const struct scenario *scenario = item->timeline->world->scenario;
    const struct scenario_cluster *cluster =
        &scenario->clusters[scenario->volumes[mode->volume]->cluster];
    uint32_t node = volume_order_node(item, mode->volume);
    const struct mode_order order = {.volume = (uint8_t)(mode->volume - cluster->first_volume),
                                     .mode = (uint8_t)mode_of(timeline_scenario_item(item)),
                                     .enables = mode->enable,
                                     .for_ns = mode->for_ns != QUANTITY_ABSENT ? mode->for_ns : 0};
    given_order_start_item(
        item, node,
        (struct stored_order){.kind = ORDER_MODE, .host = (uint16_t)node, .mode = order});
}

/* Adds the action's description for the report to `text`, such as "turning on maintenance of" and
 * the volume's name. */
static void subject(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item)
{
    const struct mode *mode = action_arguments(item);
    if (mode->for_ns == QUANTITY_ABSENT) {
        report_add(text, "turning %s ", mode->enable ? "on" : "off");
    }
    report_add(text, "%s %s",
               mode_of(item) == CSV_MODE_REDIRECTED ? "redirected access to" : "maintenance of",
               scenario->volumes[mode->volume]->name);
}

#define MODE_ACTION CLUSTER_ORDER_ACTION, .check = check, .start = start, .subject = subject

const struct action action_redirect = {
    .word = "redirect",
    .traits = ACTION_KEEPS_VMS_RUNNING,
    .meaning = "Turn redirected access to a shared volume on or off.",
    .map = &redirect_map,
    MODE_ACTION,
    .effects = &effects_of_volume_mode,
};

const struct action action_maintenance = {
    .word = "maintenance",
    .traits = ACTION_HARM_LASTS,
    .meaning = "Turn the maintenance mode of a shared volume on or off.",
    .map = &maintenance_map,
    MODE_ACTION,
    .effects = &effects_of_volume_mode,
};
