/* testbed/actions/action_fail_over.c - `fail-over`: a VM shuts down, and boots on another node of
 * its cluster. fail_over_sites.c has the failover to a replica. */
#include "base/follow_on_errors.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/values.h"
#include "language/hosts/scenario_clusters.h"
#include "language/loader.h"
#include "language/part_names.h"
#include "language/schema_maps.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_vms.h"
#include "report/summary/teller.h"
#include "testbed/actions/cluster_order.h"
#include "testbed/actions/order_effects.h"
#include "testbed/actions/replica_order.h"

static const struct schema_choice hows[] = {
    {"planned", HOW_PLANNED,
     "shuts the VM down, sends the last changes and starts it there: nothing is lost"},
    {"unplanned", HOW_UNPLANNED,
     "starts the replica from what it has; refused while the VM is seen to run elsewhere. Until it "
     "is completed, another one chooses another point"},
    {"test", HOW_TEST, "runs a test copy beside the VM, and throws it away"},
    {"cancel", HOW_CANCEL, "turns the VM off and undoes an unplanned failover"},
    {"complete", HOW_COMPLETE, "makes an unplanned failover final, and drops the recovery points"},
    {0}};

static const struct schema_key keys[] = {
    {.name = "vm",
     AT(fail_over, vm),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_VM),
     .required = true,
     .meaning = "The VM."},
    {.name = "to",
     AT(fail_over, to),
     .type = SCHEMA_TEXT,
     .parts = PART(SCENARIO_NODE),
     .derived = "the node that its cluster finds best; with `how`, `replica`",
     .safe = SCHEMA_WRITTEN,
     .meaning =
         "A node of its cluster. With `how`: `replica`, or the name of one of the VM's sites."},
    {.name = "how",
     AT(fail_over, how),
     .type = SCHEMA_CHOICE,
     .choices = hows,
     .derived = "it stays in its cluster",
     .safe = SCHEMA_WRITTEN,
     .meaning = "The kind of failover to a replica."},
    {.name = "point",
     AT(fail_over, point),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = REPLICA_POINTS_MAX,
     .derived = "the latest state",
     .safe = SCHEMA_WRITTEN,
     .meaning = "The recovery point, counted from the newest."},
    {.name = "consistent",
     AT(fail_over, consistent),
     .type = SCHEMA_FLAG,
     .default_text = "false",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Counts only application-consistent points; without `point` it takes the newest."},
    {.name = "for",
     AT(fail_over, for_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_MS,
     .max = YEAR,
     .derived = "10min",
     .safe = SCHEMA_WRITTEN,
     .meaning = "How long a test copy runs."},
    {.name = "reverse",
     AT(fail_over, reverse),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .safe = SCHEMA_ANY,
     .safe_beside = "how",
     .meaning = "Whether a planned failover replicates back to the former primary."},
};

static const struct schema_map map = {
    .name = "timeline.fail-over",
    .bytes = sizeof(struct fail_over),
    KEYS(keys),
    .shorthand = "vm",
    .meaning = "A VM shuts down and boots on another node of its cluster. VMs on the same LUN go "
               "with it, unless the LUN is shared. With `how` it goes to its replica instead.\n\n"
               "One `fail-over` can name several VMs, but a host outside a cluster ignores "
               "their `start-after`, as in Hyper-V. To start VMs one after the other there, "
               "use several `fail-over` orders.",
};

/* Validates a `fail-over`. A VM without a replica must be in a cluster, and `to`, if given, must be
 * a node of that cluster. */
static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    static const struct schema_key node_key = {
        .name = "to", .type = SCHEMA_PART, .parts = PART(SCENARIO_NODE)};
    struct fail_over *order = (void *)&item->action;
    struct source_place place = loader_place(order->source, "to");
    struct scenario_part to;
    if (order->vm == SIM_NONE || fail_over_sites_check(scenario, order, diagnostics)) {
        return;
    }
    const struct scenario_vm *vm = &scenario->vms[order->vm];
    if (vm->replica.site_count > 0) { /* Only the run shows which cluster the VM is in by then. */
        (void)(order->to == NULL ||
               part_names_resolve(scenario, &node_key, order->to, place, diagnostics, &to));
        return;
    }
    if (vm->cluster == SIM_NONE) {
        diagnostics_error(diagnostics, loader_place(order->source, "vm"),
                          "'%s' is in no cluster; give it a `cluster`, or use `live-migrate`",
                          vm->name);
    } else if (order->to != NULL &&
               part_names_resolve(scenario, &node_key, order->to, place, diagnostics, &to) &&
               scenario->nodes[to.index].cluster != vm->cluster) {
        diagnostics_unconnected(diagnostics, place,
                                "'%s' is not a node of '%s', the cluster of '%s'", order->to,
                                scenario->clusters[vm->cluster].name, vm->name);
    }
}

/* ---- the run ---- */

/* Starts a failover between sites if `how` is given, and otherwise one within the VM's cluster. */
static void start(struct timeline_item *item)
{
    const struct scenario *scenario = item->timeline->world->scenario;
    const struct fail_over *order = timeline_arguments(item);
    if (order->how != HOW_UNSET) {
        fail_over_sites_start(item);
    } else if (order->goes_to_copy) {
        const struct judge_replica *replica = judge_replica(item->timeline->judge, order->vm);
        const uint32_t copy = scenario->vms[order->vm].replica.site_vms[replica->primary == 0];
        cluster_order_hand_over(item, ORDER_FAIL_OVER, order->vm,
                                scenario_site_vm(scenario, copy)->node);
    } else {
        cluster_order_hand_over(item, ORDER_FAIL_OVER, order->vm,
                                order->to != NULL ? scenario_find(scenario, order->to).index
                                                  : SIM_NONE);
    }
}

static void go_on(struct timeline_item *item)
{
    const struct fail_over *order = timeline_arguments(item);
    if (order->how == HOW_UNSET) {
        given_order_follow_item(item);
    }
}

/* ---- properties and report ---- */

/* Returns a property of a failover. Within a cluster, the downtime is that of the VM's outage that
 * ended with a restart during the order, and is unknown if there is none. */
static struct expression_value value_of(const struct judge *judge, struct scenario_part part,
                                        const struct property_row *property)
{
    const struct fail_over *order = action_arguments(&judge_scenario(judge)->timeline[part.index]);
    const struct judge_item *item = judge_item(judge, part.index);
    if (order->how != HOW_UNSET || property->id != FAIL_OVER_DOWNTIME) {
        return fail_over_sites_value(judge, part.index, property->id);
    }
    for (const struct outage *outage = judge_outages(judge);
         outage != NULL && item->ended_at != SIM_NEVER; outage = outage->next) {
        if (outage->vm == order->vm && outage->restarted && outage->ended >= item->started_at &&
            outage->ended <= item->ended_at) {
            return value_between(outage->began, outage->ended);
        }
    }
    return value_unknown();
}

static const struct property_row rows[] = {
    {.name = "downtime",
     IN_UNIT(QUANTITY_TIME, FINAL_STATE),
     MEASURES(LACK_RUNNING, GAUGE_TIME),
     SCALED(FIGURE_DOWNTIME, SAMPLING_NONE, ESTIMATE_PAUSE),
     .meaning = "From the moment that the VM stopped until it ran again."},
    {.name = "lost",
     IN_UNIT(QUANTITY_TIME, FINAL_STATE),
     MEASURES(LACK_DATA, GAUGE_LOSS),
     SCALED(FIGURE_COPY, SAMPLING_NONE, ESTIMATE_REPLICA_AGE),
     .id = FAIL_OVER_LOST,
     .meaning =
         "To a replica: the span of time whose writes were lost. Of a test: would have been."},
    {.name = "lost-bytes",
     IN_UNIT(QUANTITY_SIZE, FINAL_STATE),
     MEASURES(LACK_DATA, GAUGE_LOSS),
     SCALED(FIGURE_NO_ESTIMATE, SAMPLING_NONE, ESTIMATE_LOST_DATA),
     .id = FAIL_OVER_LOST_BYTES,
     .meaning = "The size of those writes."},
    {.name = "lost-records",
     IN_UNIT(QUANTITY_COUNT, FINAL_STATE),
     MEASURES(LACK_DATA, GAUGE_LOSS),
     SCALED(FIGURE_NO_ESTIMATE, SAMPLING_NONE, ESTIMATE_LOST_DATA),
     .id = FAIL_OVER_LOST_RECORDS,
     .meaning = "The durable ledger records among them."},
    {0},
};
static const struct property_set properties = {.rows = rows, .value = value_of};

/* Appends the phrase by which the report names the order, such as "the failover of web to b". */
static void subject(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item)
{
    const struct fail_over *order = action_arguments(item);
    if (order->how != HOW_UNSET) {
        fail_over_sites_subject(text, scenario, order);
        return;
    }
    report_add(text, "the failover of %s", scenario->vms[order->vm].name);
    if (order->to != NULL) {
        report_add(text, " to %s", order->to);
    }
}

static bool is_between_sites(const struct teller *teller, uint32_t item)
{
    const struct fail_over *order = action_arguments(&teller->scenario->timeline[item]);
    return order->how != HOW_UNSET;
}

static void headline(const struct teller *teller, uint32_t item)
{
    if (is_between_sites(teller, item)) {
        fail_over_sites_tell(teller, item);
    }
}

static void tell(const struct teller *teller, uint32_t item)
{
    if (!is_between_sites(teller, item)) {
        order_tell(teller, item);
    }
}

static uint32_t relocated_vm(const struct scenario_item *item)
{
    const struct fail_over *order = action_arguments(item);
    return order->vm;
}

const struct action action_fail_over = {
    .word = "fail-over",
    .traits = ACTION_USES_SETTINGS | ACTION_OF_REPLICA,
    .meaning = "Stop a VM and start it elsewhere.",
    .map = &map,
    .check = check,
    .relocated_vm = relocated_vm,
    .properties = &properties,
    .start = start,
    .subject = subject,
    .common_properties = &order_properties,
    .readings = replica_order_readings,
    .wake = order_wake,
    .go_on = go_on,
    .headline = headline,
    .tell = tell,
    .effects = &effects_of_fail_over,
};
