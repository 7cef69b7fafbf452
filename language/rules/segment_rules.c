#include "language/rules/segment_rules.h"

#include "language/loader.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/scenario_timeline.h"

/* Reports `key` of the map `source` unless one of the machines is a PC. Only the segments of PCs
 * are followed. */
static void require_pc(const struct scenario *scenario, struct scenario_part a,
                       struct scenario_part b, const struct yaml_node *source, const char *key,
                       struct diagnostics *diagnostics)
{
    if (a.kind != SCENARIO_NO_PART && b.kind != SCENARIO_NO_PART && !scenario_is_pc(scenario, a) &&
        !scenario_is_pc(scenario, b)) {
        diagnostics_error(diagnostics, loader_place(source, key),
                          "'%s' needs a VM that is a PC at one end, and neither '%s' nor '%s' is "
                          "one; a fault of a link can pick their frames with 'frames'",
                          key, scenario_part_name(scenario, a), scenario_part_name(scenario, b));
    }
}

static void check_trigger(const struct scenario *scenario, const struct scenario_item *item,
                          struct diagnostics *diagnostics)
{
    const struct scenario_segment *segment = &item->segment;
    if (segment->from.kind != SCENARIO_NO_PART && scenario_same_part(segment->from, segment->to)) {
        diagnostics_error(diagnostics, loader_place(segment->source, "to"), "both ends are '%s'",
                          scenario_part_name(scenario, segment->to));
        return;
    }
    require_pc(scenario, segment->from, segment->to, item->source, "segment", diagnostics);
}

/* Returns why the item cannot have a `tcp-drop`, or NULL if it can. */
static const char *drop_objection(const struct scenario_item *item)
{
    if (item->trigger != SCENARIO_SEGMENT) {
        return "needs an item that starts at a 'segment'";
    }
    if (item->delay_ns > 0 || item->every_ns != QUANTITY_ABSENT) {
        return "loses the segment itself, so its item can have neither 'delay' nor 'every'";
    }
    if (!scenario_targets_own_connection(item) ||
        item->action.fault.connection.end != SCENARIO_END_AUTO) {
        return "needs a 'connection' with the machines and the port of the 'segment', and without "
               "'nth' or 'end'";
    }
    return NULL;
}

void segment_rules_check(const struct scenario *scenario, const struct scenario_item *item,
                         struct diagnostics *diagnostics)
{
    const struct scenario_fault *fault = &item->action.fault;
    if (item->trigger == SCENARIO_SEGMENT) {
        check_trigger(scenario, item, diagnostics);
    }
    if (item->kind != SCENARIO_FAULT || fault->target != SCENARIO_FAULT_CONNECTION) {
        return;
    }
    if (fault->value[FAULT_TCP_STALL] != QUANTITY_ABSENT) {
        require_pc(scenario, fault->connection.from, fault->connection.to, fault->source,
                   "tcp-stall", diagnostics);
    }
    const char *objection = drop_objection(item);
    if (fault->value[FAULT_TCP_DROP] != QUANTITY_ABSENT && objection != NULL) {
        diagnostics_error(diagnostics, loader_place(fault->source, "tcp-drop"), "'tcp-drop' %s",
                          objection);
    }
}
