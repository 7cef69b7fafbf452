/* testbed/actions/action_patch.c - `patch`: sends the order to a cluster, which carries it out
 * (cluster/orders/orders_patch.c). This file also switches each rebooting node off and on. */
#include "base/follow_on_errors.h"
#include "checks/judge/cluster/judge_patch.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/values.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/loader.h"
#include "language/rules/policy_rules.h"
#include "language/rules/proxmox_rules.h"
#include "language/schema_maps.h"
#include "language/timeline/procedure.h"
#include "language/vms/scenario_vms.h"
#include "report/migration/move_downtime.h"
#include "report/summary/name_list.h"
#include "report/summary/teller.h"
#include "sim/basics.h"
#include "testbed/actions/order.h"
#include "testbed/actions/order_effects.h"
#include "testbed/run/orders/drain_plan.h"
#include "testbed/world/inventory.h"
#include "testbed/world/services/service_groups.h"

#include <stdlib.h>

#define NAMES_TOLD  6U
#define RETRIES_MAX 64 /* The limit of MaxRetriesPerNode. */

/* ---- the language ---- */

struct patch {
    const struct yaml_node *source;
    uint32_t cluster;
    struct scenario_indices nodes;
    int64_t reboot_ns, rejoin_ns, reboot_timeout_ns, wait_ns, stop_after_ns, failed_max, retries;
    int procedure; /* enum procedure */
    bool waits_for_repair;
    bool keeps_quorum;
    bool refill;
    enum { UNMOVABLE_BLOCKS, UNMOVABLE_SHUTS_DOWN } unmovable;
};

static const struct schema_choice unmovable_choices[] = {
    {"block", UNMOVABLE_BLOCKS, "the VM runs on, and its node has failed"},
    {"shut-down", UNMOVABLE_SHUTS_DOWN,
     "the VM is shut down with its node and starts there again, as do VMs outside the cluster"},
    {0}};

#define TIME_KEY(word, member, least)                                                              \
    .name = (word), AT(patch, member), .type = SCHEMA_QUANTITY, .unit = QUANTITY_TIME,             \
    .min = (least), .max = YEAR

static const struct schema_key keys[] = {
    {.name = "cluster",
     AT(patch, cluster),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_CLUSTER),
     .required = true,
     .meaning = "The cluster."},
    {.name = "procedure",
     AT(patch, procedure),
     .type = SCHEMA_CHOICE,
     .choices = schema_procedures,
     .derived = "that of the cluster",
     .undrawn = "The cluster's key of this name has the same effect.",
     .meaning = "Whose procedure it follows."},
    {.name = "nodes",
     AT(patch, nodes),
     .type = SCHEMA_INDEX_LIST,
     .parts = PART(SCENARIO_NODE),
     .min = 1,
     .max = INT64_MAX,
     .derived = "all its nodes by name; with `procedure: windows`, fewest roles first",
     .safe = SCHEMA_ANY,
     .meaning = "The nodes to patch, in this order."},
    {TIME_KEY("reboot", reboot_ns, SIM_MS), .derived = "that of the cluster", .safe = "1s|10s",
     .meaning = "How long each node is away to install its updates and boot."},
    {TIME_KEY("rejoin", rejoin_ns, SIM_S), .default_text = "15min", .safe = SCHEMA_WRITTEN,
     .meaning =
         "How much longer a node may take to shut down and to rejoin. After that it has failed."},
    {TIME_KEY("reboot-timeout", reboot_timeout_ns, SIM_S), .derived = "`reboot` plus `rejoin`",
     .undrawn = "`rejoin` sets the same limit.",
     .meaning = "How long a node may take in all to shut down, reboot and rejoin, as with "
                "RebootTimeoutMinutes. It replaces `rejoin`, and may be less than `reboot`."},
    {TIME_KEY("wait", wait_ns, 0), .default_text = "15min", .safe = SCHEMA_WRITTEN,
     .meaning = "How long to wait while a node is down, or the cluster cannot do without it. After "
                "that the node has failed."},
    {.name = "wait-for-repair",
     AT(patch, waits_for_repair),
     .type = SCHEMA_FLAG,
     .default_text = "true",

     .undrawn = "With `false` it may take down the last current copy of a mirror.",
     .meaning = "Whether a node waits until all mirrors are healthy. A repair that is under way "
                "does not count towards `wait`. With "
                "`false` it goes down at once, as with a naive script."},
    {.name = "keep-quorum",
     AT(patch, keeps_quorum),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .undrawn = "With `false` it may stop the whole cluster.",
     .meaning = "Whether a node waits while the cluster would lose its quorum without it. Use "
                "`false` for two nodes of Proxmox VE without a QDevice and without HA, whose "
                "guests run on without quorum."},
    {.name = "max-failed",
     AT(patch, failed_max),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = MEMBERS_MAX,
     .derived = "0; with `procedure: windows`, a third of the cluster's nodes",
     .safe = "0|16",
     .meaning =
         "The patch goes on with the next node as long as no more than this many have failed."},
    {.name = "retries",
     AT(patch, retries),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = RETRIES_MAX,
     .derived = "0; with `procedure: windows`, 3",
     .undrawn = "The cluster's `procedure` decides it.",
     .meaning = "How often a drain that has failed is repeated before its node has failed."},
    {TIME_KEY("stop-after", stop_after_ns, SIM_S), .derived = "none", .safe = "5s",
     .meaning = "The length of the maintenance window. After it the patch finishes its node, and "
                "begins no other."},
    {.name = "refill",
     AT(patch, refill),
     .type = SCHEMA_FLAG,
     .default_text = "true",
     .safe = SCHEMA_ANY,
     .meaning = "Bring a node's VMs back after its reboot."},
    {.name = "unmovable",
     AT(patch, unmovable),
     .type = SCHEMA_CHOICE,
     .choices = unmovable_choices,
     .default_text = "block",
     .safe = SCHEMA_ANY,
     .meaning = "What becomes of a running VM for which no other node is suitable."},
};

static const struct schema_map map = {
    .name = "timeline.patch",
    .bytes = sizeof(struct patch),
    KEYS(keys),
    .shorthand = "cluster",
    .meaning =
        "Drains, reboots and refills each node of a cluster in turn. With a `version` of "
        "Windows Server it follows Cluster-Aware Updating (`procedure: windows`). The cluster "
        "carries it out, "
        "and moves VMs by its own policy.\n\n"
        "With `procedure: windows`, a node stays paused between the attempts to drain it, "
        "and a VM that is no role of the cluster follows its `stop-action` and "
        "`starts-with-node`. A volume moves at once, even if that fails its backup. A VM "
        "that is being backed up fails its node, unless the copy ends before the last "
        "attempt.\n\n"
        "The `outcome` is `failed` if the patch stopped at `stop-after` or if any node "
        "failed, even a tolerated one. `cause` says why the first node failed.\n\n"
        "While a node is being patched, the cluster keeps it *paused*, which means that no "
        "VM may move to it. If a step fails, the patch ends that pause, and moves the VMs "
        "back if the node is running. A node that you had paused yourself stays paused, and "
        "gets no VMs back.\n\n"
        "In the summary for a change request, the window lasts until the last order has "
        "ended, the VMs run again, and the mirrors are repaired. A VM counts as down if it "
        "restarts, is without service for a second or more, or loses most of its computing "
        "time. A pause that a scaled run cannot decide is counted but not listed. Of a node "
        "that the patch never reached, only the VMs with `migration: none` are listed as "
        "blocking. `--since` matches nodes and VMs by name, takes files of earlier releases, "
        "never changes the verdict, and compares the periods of risk only if both runs had "
        "`--html`.",
};

/* Decides the time of a reboot. Rejects an empty `nodes` list and nodes outside the cluster. */
static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    struct patch *patch = (struct patch *)&item->action;
    if (patch->cluster == SIM_NONE) {
        return;
    }
    if (patch->reboot_ns == QUANTITY_ABSENT) {
        patch->reboot_ns = scenario->clusters[patch->cluster].reboot_ns;
    }

    const char *cluster = scenario->clusters[patch->cluster].name;
    if (patch->nodes.count == 0 && yaml_tree_get(patch->source, "nodes") != NULL) {
        diagnostics_error(diagnostics, loader_place(patch->source, "nodes"),
                          "'nodes' is empty; leave it out to patch all nodes of '%s'", cluster);
    }
    for (uint32_t i = 0; i < patch->nodes.count; i++) {
        uint32_t node = patch->nodes.items[i];
        if (node != SIM_NONE && scenario->nodes[node].cluster != patch->cluster) {
            diagnostics_unconnected(diagnostics, loader_place(patch->source, "nodes"),
                                    "'%s' is not a node of '%s'", scenario->nodes[node].name,
                                    cluster);
        }
    }
}

/* ---- the run ---- */

struct patch_run {
    struct given_order given;
    /* When each node is switched on again, by its position in the order; 0 if it is not off for
     * its reboot. */
    sim_time on_at[MEMBERS_MAX];
};

/* Fills the order's moves with all VMs of the cluster, sorted as a drain moves them. */
static void list_vms(struct world *world, struct stored_order *order)
{
    const struct scenario *scenario = world->scenario;
    order->moves = arena_alloc(&world->arena, (scenario->vm_count + 1) * sizeof *order->moves);
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        if (!world_is_group(world, order->host, vm) &&
            (order->follows_windows || !proxmox_rules_move_in_bulk(scenario, vm, order->host))) {
            continue;
        }
        uint32_t at = order->move_count++;
        while (at > 0 && drain_plan_goes_before(&scenario->vms[vm],
                                                &scenario->vms[order->moves[at - 1].vm])) {
            order->moves[at] = order->moves[at - 1];
            at--;
        }
        order->moves[at] = (struct order_move){.vm = (uint16_t)vm, .state = MOVE_SKIPPED};
    }
}

/* Returns the node's position among the patch's hosts, or their count if it is not one of them. */
static uint32_t place_of(const struct patch_state *patch, uint32_t node)
{
    uint32_t at = 0;
    while (at < patch->count && patch->hosts[at] != node) {
        at++;
    }
    return at;
}

/* Returns how many roles the node owns, whether their VMs are on or off. */
static uint32_t count_roles(const struct world *world, uint32_t node)
{
    uint32_t count = 0;
    for (uint32_t vm = 0; vm < world->scenario->vm_count; vm++) {
        count += world_is_group(world, node, vm) && world_home_of_vm(world, vm) == node;
    }
    return count;
}

/* Sorts the hosts as Cluster-Aware Updating does without NodeOrder: fewest roles first. */
static void sort_by_roles(const struct world *world, struct patch_state *plan)
{
    uint32_t roles[MEMBERS_MAX];
    for (uint32_t i = 0; i < plan->count; i++) {
        const uint16_t host = plan->hosts[i];
        const uint32_t count = count_roles(world, host);
        uint32_t at = i;
        for (; at > 0 && roles[at - 1] > count; at--) {
            roles[at] = roles[at - 1];
            plan->hosts[at] = plan->hosts[at - 1];
        }
        roles[at] = count;
        plan->hosts[at] = host;
    }
}

/* Returns the initial state of the cluster's patch order, in which each node is listed only
 * once. */
static struct patch_state plan_of(const struct world *world, const struct scenario_item *item)
{
    const struct patch *patch = action_arguments(item);
    struct patch_state plan = {
        .failed_max = (uint8_t)procedure_failed_max(world->scenario, item),
        .retries_max = (uint8_t)procedure_retries(world->scenario, item),
        .is_heedless = !patch->waits_for_repair,
        .risks_quorum = !patch->keeps_quorum,
        .stops_unmovable = patch->unmovable == UNMOVABLE_SHUTS_DOWN,
        .refills = patch->refill,
        .wait_ns = patch->wait_ns,
        .reboot_ns = patch->reboot_timeout_ns != QUANTITY_ABSENT
                         ? patch->reboot_timeout_ns
                         : patch->reboot_ns + patch->rejoin_ns,
        .stop_at = patch->stop_after_ns != QUANTITY_ABSENT ? patch->stop_after_ns : RT_FOREVER};
    for (uint32_t i = 0; i < patch->nodes.count; i++) {
        uint32_t node = patch->nodes.items[i];
        if (place_of(&plan, node) == plan.count) {
            plan.hosts[plan.count++] = (uint16_t)node;
        }
    }
    if (patch->nodes.count > 0) {
        return plan;
    }

    const struct scenario_parts *all = &world->scenario->clusters[patch->cluster].nodes;
    for (uint32_t i = 0; i < all->count; i++) {
        plan.hosts[plan.count++] = (uint16_t)all->items[i].index;
    }
    if (procedure_is_of_windows(world->scenario, item)) {
        sort_by_roles(world, &plan);
    }
    return plan;
}

/* Ends the item when the order has ended, and switches on the nodes whose reboot time is over.
 * It keeps running after the item has ended, because the cluster may continue an order that
 * ended in doubt. */
static void go_on(struct timeline_item *item)
{
    struct patch_run *run = item->state;
    struct sim *sim = item->timeline->world->sim;
    if (run == NULL) {
        return;
    }
    if (!item->ended && given_order_is_over(&run->given)) {
        timeline_say_end(item, run->given.delivery.result);
    }
    sim_time next = SIM_NEVER;
    for (uint32_t at = 0; at < MEMBERS_MAX; at++) {
        if (run->on_at[at] != 0 && run->on_at[at] <= sim_now(sim)) {
            run->on_at[at] = 0;
            fault_driver_switch_on(item->timeline->faults, run->given.order.patch.hosts[at],
                                   item->cause);
        }
        if (run->on_at[at] != 0 && run->on_at[at] < next) {
            next = run->on_at[at];
        }
    }
    if (next != SIM_NEVER) {
        sim_event_arm(sim, item->event, next);
    }
}

/* Switches a node off when the cluster reboots it, and schedules its power-on. */
static void hear(struct timeline_item *item, const struct move_news *news)
{
    struct world *world = item->timeline->world;
    struct patch_run *run = item->state;
    const struct patch *patch = timeline_arguments(item);
    if (news->kind == ORDERS_REBOOTS) {
        world_switch_node_off(world, news->node, "was rebooted by a patch", item->cause);
        run->on_at[place_of(&run->given.order.patch, news->node)] =
            sim_now(world->sim) + patch->reboot_ns;
        go_on(item);
    }
}

/* Sends the patch order to the cluster. Refuses it if it would move too many VMs, or if no node can
 * take it. */
static void start(struct timeline_item *item)
{
    struct world *world = item->timeline->world;
    const struct scenario_item *own = timeline_scenario_item(item);
    const struct patch_state plan = plan_of(world, own);
    struct stored_order order = {.kind = ORDER_PATCH,
                                 .host = plan.hosts[0],
                                 .in_cluster = true,
                                 .limit_ns = plan.wait_ns,
                                 .patch = plan,
                                 .follows_windows = procedure_is_of_windows(world->scenario, own),
                                 .leaves_cluster = true,
                                 .how = SHUTDOWN_MIGRATE,
                                 .first_request = order_request(item)};
    order.parallel = policy_rules_parallel(policy_rules_of_node(world->scenario, order.host),
                                           &world->scenario->nodes[order.host], false);
    list_vms(world, &order);
    if (order.move_count > ORDER_MOVES_MAX) {
        timeline_end_as(item, OUTCOME_REFUSED,
                        REASON(LIMIT, "one order of a cluster moves at most 3,000 VMs"));
    } else if (world_groups_contact(world, order.host) == SIM_NONE) {
        timeline_end_as(item, OUTCOME_REFUSED, REASON(NODE_DOWN, "no node can take the order"));
    } else {
        struct patch_run *run = item->state = arena_alloc(&world->arena, sizeof *run);
        run->given = (struct given_order){.order = order, .node = order.host, .hears = hear};
        given_order_start(item, &run->given);
        go_on(item);
    }
}

/* ---- properties and report ---- */

static struct expression_value value(const struct judge *judge, struct scenario_part part,
                                     const struct property_row *property)
{
    struct judge_patch patch;
    if (judge_item(judge, part.index)->started_at == SIM_NEVER) {
        return value_unknown();
    }
    judge_patch(judge, part.index, &patch);
    if (property_is(property, "patched")) {
        return value_count(patch.patched);
    }
    if (property_is(property, "failed")) {
        return value_count(patch.failed);
    }
    if (property_is(property, "skipped")) {
        return value_count(patch.skipped);
    }
    return property_is(property, "moved") ? value_count(patch.moved)
                                          : value_instant(patch.longest_pause);
}

static const struct property_row rows[] = {
    {.name = "patched",
     IN_UNIT(QUANTITY_COUNT, OPEN_UNFINISHED),
     NO_LACK,
     SCALED(FIGURE_EXACT, SAMPLING_NONE, ESTIMATE_OUTCOME),
     .meaning = "Nodes that have rebooted and were refilled."},
    {.name = "failed",
     IN_UNIT(QUANTITY_COUNT, OPEN_UNFINISHED),
     NO_LACK,
     SCALED(FIGURE_EXACT, SAMPLING_NONE, ESTIMATE_OUTCOME),
     HEALTHY_NUMBER(0),
     .meaning = "Nodes that could not be drained, or did not come back."},
    {.name = "skipped",
     IN_UNIT(QUANTITY_COUNT, OPEN_UNFINISHED),
     NO_LACK,
     UNTRUSTED(FIGURE_EXACT),
     HEALTHY_NUMBER(0),
     .meaning = "Nodes that it did not begin with."},
    {.name = "moved",
     IN_UNIT(QUANTITY_COUNT, OPEN_UNFINISHED),
     NO_LACK,
     SCALED(FIGURE_EXACT, SAMPLING_NONE, ESTIMATE_MOVES),
     .meaning = "Migrations that it completed."},
    {.name = "longest-pause",
     IN_UNIT(QUANTITY_TIME, OPEN_MOVE_PAUSED),
     MEASURES(LACK_RUNNING, GAUGE_MOVE_TIME),
     SCALED(FIGURE_DOWNTIME, SAMPLING_NONE, ESTIMATE_PAUSE),
     .peak = "longest-pause",
     .meaning = "The longest downtime in its migrations, also in those that failed."},
    {0},
};
static const struct property_set properties = {.rows = rows, .value = value};

static void subject(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item)
{
    const struct patch *patch = action_arguments(item);
    report_add(text, "the patch of %s", scenario->clusters[patch->cluster].name);
}

/* Reports a node that failed, was skipped or had to wait. Other nodes get no sentence. */
static void tell_node(const struct teller *teller, const struct patched_node *node)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    const char *name = teller_node(teller, node->node);
    /* Each VM had a target, so the obstacle may have been a passing one, such as a backup. */
    const bool may_need_delay = node->step == PATCH_FAILED && node->drains > 1 &&
                                node->stays == NULL && node->spent[PATCH_REBOOTS] == 0;

    if (node->step == PATCH_FAILED) {
        report_add(&text, "the patch gave up on %s at %s", name,
                   report_when(teller->result, node->since, figure));
        if (node->drains > 1) {
            report_add(&text, ", after %u attempts to drain it%s", node->drains,
                       may_need_delay ? " with no delay between them (an assumption)" : "");
        }
    } else if (node->step == PATCH_SKIPPED) {
        report_add(&text, "the patch left %s out", name);
    } else if (node->step == PATCH_WAITS) {
        report_add(&text, "the patch was still waiting for %s", name);
    } else if (node->waited > 0) {
        report_add(&text, "the patch waited %s for %s", report_time(node->waited, figure), name);
    } else {
        return;
    }

    report_end_gist(&text);
    report_add(&text, ": %s", node->why);
    if (may_need_delay) {
        report_add(&text, "; a later attempt might succeed");
    }
    const struct patch *given = action_arguments(&teller->scenario->timeline[node->item]);
    if (node->step == PATCH_FAILED && node->stays != NULL && node->spent[PATCH_REBOOTS] == 0 &&
        given->unmovable == UNMOVABLE_BLOCKS) {
        report_add(&text, "; `unmovable: shut-down` lets the patch stop such a VM with its node");
    }

    struct report_text like = {0};
    report_add(&like, "patch %u, step %d: %s", node->item, (int)node->step, node->why);
    teller_say_as(teller, &text,
                  (struct sentence_traits){
                      teller->traits.harm, node->step == PATCH_DONE ? node->waited : 0,
                      node->step == PATCH_DONE || node->step == PATCH_SKIPPED ? like.bytes : NULL,
                      name});
}

/* Reports the VMs that the patch did not bring back to the node. */
static void tell_left_away(const struct teller *teller, const struct patched_node *node)
{
    const struct scenario *scenario = teller->scenario;
    const char **names =
        (const char **)checked_calloc((size_t)scenario->vm_count + 1, sizeof *names);
    uint32_t count = 0;
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        if (judge_patch_left_away(teller->judge, node, vm)) {
            names[count++] = scenario->vms[vm].label.shown;
        }
    }
    if (count > 0) {
        struct report_text text = {0};
        report_add(&text, "the patch did not bring ");
        name_list_add(&text, names, count, NAMES_TOLD);
        report_add(&text, " back to %s", teller_node(teller, node->node));
        report_end_gist(&text);
        teller_say(teller, &text);
        for (uint32_t i = 0; i < count; i++) {
            teller_explain_by_gist(teller, names[i], "@(node|owner)");
        }
    }
    free((void *)names);
}

/* Reports the order's outcome, the numbers of patched nodes and migrations, the longest downtime,
 * and details of single nodes. */
static void tell(const struct teller *teller, uint32_t item)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    const struct scenario_item *own = &teller->scenario->timeline[item];
    const struct patch *given = action_arguments(own);
    struct judge_patch patch;
    judge_patch(teller->judge, item, &patch);

    order_tell(teller, item);
    if (patch.patched + patch.moved > 0) {
        report_add(&text, "in %s, %s patched",
                   teller->scenario->clusters[given->cluster].label.shown,
                   report_plural(patch.patched, "node was", "nodes were", figure));
        report_add(&text, " with %s",
                   report_plural(patch.moved, "migration", "migrations", figure));
        report_end_gist(&text);
        if (patch.longest_vm != SIM_NONE) {
            report_add(&text, "%s %s had the longest downtime, %s",
                       patch.has_completed_longest ? ", in which"
                                                   : "; in one that did not complete,",
                       teller->scenario->vms[patch.longest_vm].label.shown,
                       move_downtime_text(teller, patch.longest_vm, patch.longest_pause).bytes);
        }

        teller_say_as(teller, &text,
                      (struct sentence_traits){teller->traits.harm, 0, own->name, own->name});
        teller_explain_by_gist(teller, own->name, "@(patched|moved)");
        if (patch.longest_vm != SIM_NONE) {
            teller_state_downtime(teller, patch.longest_vm, "had the longest downtime,",
                                  patch.longest_pause);
        }
    }

    for (const struct patched_node *node = judge_patched_nodes(teller->judge); node != NULL;
         node = node->next) {
        if (node->item == item) {
            tell_node(teller, node);
        }
        if (node->item == item && node->step >= PATCH_DONE && given->refill) {
            tell_left_away(teller, node);
        }
    }
}

const struct action action_patch = {
    .word = "patch",
    .traits = ACTION_USES_SETTINGS | ACTION_SHUTS_DOWN | ACTION_SWITCHES_POWER,
    .meaning = "Drain, reboot and refill each node of a cluster in turn.",
    .map = &map,
    .check = check,
    .properties = &properties,
    .common_properties = &order_properties,
    .start = start,
    .wake = go_on,
    .go_on = go_on,
    .headline = tell,
    .subject = subject,
    .effects = &effects_of_patch,
};
