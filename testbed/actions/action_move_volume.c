/* testbed/actions/action_move_volume.c - `move-volume`: another node becomes the coordinator. */
#include "base/follow_on_errors.h"
#include "language/loader.h"
#include "testbed/actions/order_effects.h"
#include "testbed/actions/volume_order.h"

struct move {
    const struct yaml_node *source;
    uint32_t volume, to;
};

static const struct schema_key keys[] = {
    VOLUME_KEY(move),
    {.name = "to",
     AT(move, to),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_NODE),
     .derived = "the other node with the fewest volumes",
     .safe = SCHEMA_ANY,
     .meaning = "The new coordinator."},
};
static const struct schema_map map = {
    .name = "timeline.move-volume",
    .bytes = sizeof(struct move),
    KEYS(keys),
    .shorthand = "volume",
    .meaning =
        "Makes another node the coordinator of a shared volume. No VM moves, and no request fails. "
        "The cluster balances its volumes again when a node or a path next comes or goes.",
};

static const struct scenario_cluster *cluster_of(const struct scenario *scenario,
                                                 const struct move *move)
{
    return &scenario->clusters[scenario->volumes[move->volume]->cluster];
}

/* Rejects a target node that is not in the volume's cluster. */
static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    const struct move *move = action_arguments(item);
    if (move->volume != SIM_NONE && move->to != SIM_NONE &&
        scenario_member_of(cluster_of(scenario, move), move->to) == SIM_NONE) {
        diagnostics_unconnected(diagnostics, loader_place(move->source, "to"),
                                "'%s' is not a node of '%s'", scenario->nodes[move->to].name,
                                cluster_of(scenario, move)->name);
    }
}

/* Moves the volume's coordinator role to the node in `to`, or to any other node if none is given.
 * For the expected errors, it ends the item with a reason. */
RT_BLOCKS static enum rt_error work(struct timeline_item *item, struct world_machine *node)
{
    const struct scenario *scenario = node->world->scenario;
    const struct move *move = timeline_arguments(item);
    struct volume_call call = volume_call_on(node, move->volume);
    uint32_t member = scenario_member_of(cluster_of(scenario, move), move->to);
    enum rt_error err = csv_move(call.service, call.number, member, call.deadline);
    if (err == RT_UNREACHABLE) {
        order_end(item, OUTCOME_REFUSED,
                  REASON(NO_TARGET, "%s is down or has no path to the LUN, or is in quarantine"),
                  move->to != SIM_NONE ? scenario->nodes[move->to].name : "every other node");
    } else if (err == RT_WRONG_STATE) {
        order_end(item, OUTCOME_FAILED,
                  REASON(OVERTAKEN, "the volume was given to another node meanwhile"));
    } else if (err == RT_IN_USE) {
        order_end(item, OUTCOME_REFUSED, REASON(IN_USE, "a backup of the volume is running"));
    }
    return volume_order_result(item, err);
}

static void start(struct timeline_item *item)
{
    const struct move *move = timeline_arguments(item);
    order_run(item, volume_order_node(item, move->volume), work);
}

static void subject(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item)
{
    const struct move *move = action_arguments(item);
    report_add(text, "the move of %s to %s", scenario->volumes[move->volume]->name,
               move->to != SIM_NONE ? scenario->nodes[move->to].name : "another coordinator");
}

const struct action action_move_volume = {
    .word = "move-volume",
    .traits = ACTION_KEEPS_VMS_RUNNING,
    .meaning = "Give a shared volume another coordinator.",
    .map = &map,
    .check = check,
    .start = start,
    .subject = subject,
    ORDER_ACTION,
    .effects = &effects_of_move_volume,
};
