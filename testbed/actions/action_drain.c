/* testbed/actions/action_drain.c - `drain` and `return`; testbed/run/orders/drain_plan.h plans their
 * orders. */
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/cluster/judge_owners.h"
#include "checks/judge/cluster/judge_postcopy.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_volumes.h"
#include "checks/judge/values.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/loader.h"
#include "language/rules/layout_rules.h"
#include "language/schema_maps.h"
#include "language/timeline/procedure.h"
#include "language/vms/scenario_vms.h"
#include "report/migration/report_drains.h"
#include "report/summary/name_list.h"
#include "report/summary/teller.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "testbed/actions/migration_order.h"
#include "testbed/actions/order_effects.h"
#include "testbed/run/orders/drain_plan.h"
#include "testbed/world/services/service_groups.h"
#include "testbed/world/storage/world_layouts.h"

#include <stdlib.h>

#define NAMES_TOLD 6U

/* ---- the language ---------------------------------------------------------------------------- */

static const struct schema_choice method_choices[] = {
    {"by-priority", SCENARIO_BY_PRIORITY,
     "live migration, but quick below the `live-from` of a cluster"},
    {"live", SCENARIO_LIVE, "live migration"},
    {"quick", SCENARIO_QUICK, "quick migration; VMs on the same LUN move together"},
    {0}};

static const struct schema_choice storage_choices[] = {
    {"local", 1, "the first disk of the target that has room"}, {0}};

/* The keys that `drain` and `return` share. */
#define MANY_MOVES_KEYS                                                                            \
    {.name = "over",                                                                               \
     AT(scenario_drain, over),                                                                     \
     .type = SCHEMA_INDEX_LIST,                                                                    \
     .parts = PART(SCENARIO_NETWORK),                                                              \
     .derived = "in a cluster its `migration-networks`; else the node's networks, "                \
                "preferring those that the VM does not use",                                       \
     .safe = SCHEMA_ANY,                                                                           \
     .meaning = "Networks to try, in this order."},                                                \
        {.name = "parallel",                                                                       \
         AT(scenario_drain, parallel),                                                             \
         .type = SCHEMA_QUANTITY,                                                                  \
         .unit = QUANTITY_COUNT,                                                                   \
         .min = 1,                                                                                 \
         .max = 1000,                                                                              \
         .derived = "as many as `migration` and the policy allow",                                 \
         .safe = "1|4",                                                                            \
         .meaning = "Maximum number of simultaneous migrations."},                                 \
        {.name = "method",                                                                         \
         AT(scenario_drain, method),                                                               \
         .type = SCHEMA_CHOICE,                                                                    \
         .choices = method_choices,                                                                \
         .default_text = "by-priority",                                                            \
         .safe = SCHEMA_ANY,                                                                       \
         .meaning = "How its VMs move."},                                                          \
        {.name = "policy",                                                                         \
         AT(scenario_drain, policy),                                                               \
         .type = SCHEMA_MAP,                                                                       \
         .map = &schema_policy,                                                                    \
         .safe = "qemu|proxmox",                                                                   \
         .meaning = "The migration policy."},                                                      \
        {.name = "compress",                                                                       \
         AT(scenario_drain, compress),                                                             \
         .type = SCHEMA_MAP,                                                                       \
         .map = &schema_compress,                                                                  \
         .safe = "{}",                                                                             \
         .meaning = "Whether pages are compressed, as `true`, `false` or a number of threads. "    \
                    "Without it, the node's `migration.compress` decides."},                       \
    {                                                                                              \
        .name = "time-limit", AT(scenario_drain, time_limit_ns), .type = SCHEMA_QUANTITY,          \
        .unit = QUANTITY_TIME, .min = SIM_MS, .max = YEAR, .derived = "none", .safe = "5ms|1s",    \
        .meaning = "Aborts each migration that has not paused its VM within this time."            \
    }

static const struct schema_key drain_keys[] = {
    {.name = "node",
     AT(scenario_drain, node),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_NODE),
     .required = true,
     .meaning = "The node to drain."},
    {.name = "to",
     AT(scenario_drain, to),
     .type = SCHEMA_INDEX_LIST,
     .parts = PART(SCENARIO_NODE),
     .derived = "all other nodes",
     .meaning = "Where its VMs may go."},
    {.name = "storage",
     AT(scenario_drain, takes_storage),
     .type = SCHEMA_CHOICE,
     .choices = storage_choices,
     .derived = "VMs with local disks stay",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Where the disks of VMs with local disks go. A `return` brings them back."},
    {.name = "procedure",
     AT(scenario_drain, procedure),
     .type = SCHEMA_CHOICE,
     .choices = schema_procedures,
     .derived = "that of the cluster",
     .undrawn = "The cluster's key of this name has the same effect.",
     .meaning = "Whose procedure it follows."},
    MANY_MOVES_KEYS,
};
static const struct schema_map drain_map = {
    .name = "timeline.drain",
    .bytes = sizeof(struct scenario_drain),
    KEYS(drain_keys),
    .shorthand = "node",
    .meaning = "Migrates all VMs off a node, largest first, each to the compatible node with the "
               "most free memory. A VM that fits nowhere stays, and the report names it. So does "
               "one that is still on its way to the node. Each "
               "migration is named DRAIN-VM, as in `empty-web7.downtime`.\n\n"
               "A cluster pauses the node first. If a migration fails, the cluster tries the "
               "other possible nodes, each with the whole `time-limit`, as it does for "
               "`move-vm`.\n\n"
               "VMs that are off move too, and `return` does not bring them back. A drain "
               "fails while a mirrored volume lacks a copy. Without quorum, a `drain`, a "
               "`return` or an order to switch a VM on or off waits for five minutes and "
               "then fails. An order that the cluster has accepted stays in force even if a "
               "node fails.",
};

/* Rejects `procedure: windows` for a drain that could move no role. */
static void check_drain(struct scenario *scenario, struct scenario_item *item,
                        struct diagnostics *diagnostics)
{
    const struct scenario_drain *drain = &item->action.drain;
    if (drain->node == SIM_NONE || drain->procedure != PROCEDURE_WINDOWS ||
        procedure_is_of_windows(scenario, item)) {
        return;
    }
    diagnostics_error(diagnostics, loader_place(drain->source, "procedure"),
                      "with `procedure: windows` a drain moves only the roles of a cluster, %s",
                      drain->takes_storage ? "and takes no local `storage` along"
                                           : "and this node is in none");
}

static bool is_drain(enum scenario_action_kind kind)
{
    return kind == SCENARIO_DRAIN;
}

static const struct schema_key return_keys[] = {
    {.name = "drain",
     AT(scenario_drain, undoes),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_ACTION),
     .actions = is_drain,
     .required = true,
     .meaning = "The name of its timeline item."},
    MANY_MOVES_KEYS,
};
static const struct schema_map return_map = {
    .name = "timeline.return",
    .bytes = sizeof(struct scenario_drain),
    KEYS(return_keys),
    .shorthand = "drain",
    .meaning =
        "Migrates the VMs of a drain back to its node, largest first. A VM that no longer fits "
        "stays where it is. Each migration is named RETURN-VM, as in `home-web7.downtime`.\n\n"
        "A cluster resumes the node first, and waits up to a minute for a node that has yet "
        "to rejoin.",
};

/* ---- the run --------------------------------------------------------------------------------- */

static struct timeline_item *migration_of(const struct timeline_item *item, uint32_t vm)
{
    return &item->timeline->items[timeline_scenario_item(item)->action.drain.first_move + vm];
}

/* Records between which nodes one of the drain's migrations goes. */
static void say_target(const struct timeline_item *item, const struct move_news *news)
{
    struct world *world = item->timeline->world;
    struct timeline_item *move = migration_of(item, news->vm);
    const struct drain_moves_fields fields = {
        .drain = (int64_t)item->number + 1,
        .node = (int64_t)world->nodes[news->target].origin,
        .from = (int64_t)world->nodes[news->source].origin,
    };
    move->trigger = world_say(world, RUN_DRAIN_MOVES, world->action_origins[move->number], 0,
                              record_values(&fields), world->scenario->vms[news->vm].name);
}

/* Records the start of one of the drain's migrations, and tracks the migration if it has really
 * begun. */
static void say_move(const struct timeline_item *item, const struct move_news *news)
{
    struct timeline_item *move = migration_of(item, news->vm);
    say_target(item, news);
    timeline_say_start(move);
    if (news->kind == ORDERS_MOVES) {
        migration_order_follow(move, news->source);
    }
}

/* Handles a node's report that a VM moves, stays or has failed to move. A migration that its
 * source has begun is not ended here, but as migration_order.h describes. */
static void hear(struct timeline_item *item, const struct move_news *news)
{
    struct world *world = item->timeline->world;
    struct timeline_item *move = migration_of(item, news->vm);
    if (item->ended && news->kind != ORDERS_MOVES && !move->fired) {
        return;
    }
    if (news->kind == ORDERS_STAYS) {
        drain_plan_say_stays(item, item->state, news->vm, news->text);
        return;
    }
    if (!move->fired) {
        say_move(item, news);
    } else if (news->kind == ORDERS_MOVES &&
               news->target != judge_migration(item->timeline->judge, move->number)->to_node) {
        say_target(item, news);
    }
    if (news->kind == ORDERS_MOVE_FAILS &&
        !judge_migration(item->timeline->judge, move->number)->ordered) {
        bool hangs = world->nodes[news->source].frozen;
        timeline_say_end(
            move, hangs
                      ? result_of(OUTCOME_FAILED,
                                  REASON(NODE_DOWN, "the source hung, and its cluster removed it"))
                      : result_of(news->outcome, news->text));
    }
}

struct tally {
    uint32_t open;  /* The number of migrations still in progress. */
    uint32_t cause; /* The cause of the first migration that has failed. */
    /* The result of a failed order whose migrations do not show the failure. */
    const struct result *failure;
    const struct result *kept_volume; /* The result of an order whose host has kept a volume. */
};

/* Returns whether the cluster has failed the order with a cause of job_drain_volumes. */
static bool has_kept_volume(const struct given_order *given)
{
    const uint32_t cause = given->delivery.result.cause;
    return given_order_has_failed(given) && given->delivery.stage == STAGE_IN_CLUSTER &&
           (cause == CAUSE_NO_TARGET || cause == CAUSE_IN_USE || cause == CAUSE_STORAGE_TIMEOUT);
}

/* Returns whether a volume of the host's cluster is still on the host, or has lost its coordinator
 * during the drain and has no new one. */
static bool is_hand_over_open(const struct timeline_item *item, uint32_t host)
{
    const struct scenario *scenario = item->timeline->world->scenario;
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        const struct judge_volume *volume = judge_volume(item->timeline->judge, i);
        const bool is_vacant =
            volume->coordinator == SIM_NONE && volume->vacant_since >= item->fired_at;
        if (scenario->volumes[i]->cluster == scenario->nodes[host].cluster &&
            (volume->coordinator == host || is_vacant)) {
            return true;
        }
    }
    return false;
}

/* Adds the open migrations and the failures of one order to the tally. */
static void count_moves(const struct timeline_item *item, const struct given_order *given,
                        struct tally *tally)
{
    const struct drain_plan *plan = item->state;
    bool leaves_one = false;

    for (uint32_t i = 0; i < given->order.move_count; i++) {
        uint32_t vm = given->order.moves[i].vm;
        const struct timeline_item *move = migration_of(item, vm);
        const struct judge_migration *m = judge_migration(item->timeline->judge, move->number);
        /* A node that has lost power may have announced a migration that it never ordered. */
        if (move->fired && !m->ordered && !m->ended && given_order_has_failed(given)) {
            timeline_say_end(migration_of(item, vm),
                             result_with(OUTCOME_FAILED, given->delivery.result.cause,
                                         result_detail(given->delivery.result)));
        }
        tally->open += move->fired && !m->ended;
        if (move->fired && !m->made_good && tally->cause == CAUSE_NONE) {
            tally->cause = judge_result(item->timeline->judge, move->number).cause;
        }
        leaves_one |= !move->fired && !plan->stays[vm];
    }

    if (has_kept_volume(given)) {
        tally->kept_volume = &given->delivery.result;
    } else if (given_order_has_failed(given) &&
               (leaves_one || given->delivery.stage == STAGE_FOR_CLUSTER)) {
        tally->failure = &given->delivery.result;
    }
    if (given_order_has_failed(given) && given->order.kind == ORDER_DRAIN &&
        is_hand_over_open(item, given->order.host)) {
        tally->kept_volume = &given->delivery.result;
    }
}

/* Records that the VMs which a failed order has not begun to move stay where they are. Does
 * nothing if the order may still take effect. */
static void say_unmoved(struct timeline_item *item, const struct given_order *given)
{
    struct world *world = item->timeline->world;
    bool returns = timeline_scenario_item(item)->kind == SCENARIO_RETURN;
    if (!given_order_has_failed(given) || has_kept_volume(given) ||
        given->delivery.result.outcome == OUTCOME_IN_DOUBT) {
        return;
    }
    const char *why =
        arena_print(&world->arena, "no migration began: %s", result_detail(given->delivery.result));
    for (uint32_t i = 0; i < given->order.move_count; i++) {
        uint32_t vm = given->order.moves[i].vm;
        bool is_on_host = world_home_of_vm(world, vm) == given->order.host;
        if (!migration_of(item, vm)->fired && is_on_host != returns) {
            drain_plan_say_stays(item, item->state, vm, why);
        }
    }
}

/* Starts the orders whose turn it is (D5). Returns true when all orders have ended. */
static bool give_orders(struct timeline_item *item)
{
    struct drain_plan *plan = item->state;
    uint32_t busy = 0;
    bool are_over = true;
    for (struct given_order *given = plan->orders; given < plan->orders + plan->count; given++) {
        busy += given->delivery.item != NULL && !given_order_is_over(given) &&
                given->order.move_count > 0;
    }
    for (struct given_order *given = plan->orders; given < plan->orders + plan->count; given++) {
        if (given->delivery.item == NULL && busy < plan->at_once) {
            given->hears = hear;
            given_order_start(item, given);
            busy += !given_order_is_over(given) && given->order.move_count > 0;
        }
        are_over = are_over && given->delivery.has_ended;
    }
    return are_over;
}

/* Records that the unmoved VMs on a drained node without quorum stay there. A cluster may not
 * know of the VMs on a node that it cannot reach. */
static void say_unknown(struct timeline_item *item, const struct given_order *given)
{
    struct world *world = item->timeline->world;
    uint32_t host = given->order.host;
    if (timeline_scenario_item(item)->kind == SCENARIO_RETURN || !given->order.in_cluster ||
        given_order_has_failed(given) || world_has_quorum(world, host)) {
        return;
    }
    for (uint32_t i = 0; i < given->order.move_count; i++) {
        uint32_t vm = given->order.moves[i].vm;
        if (!migration_of(item, vm)->fired && world_node_of_vm(world, vm) == host) {
            drain_plan_say_stays(item, item->state, vm,
                                 REASON(NO_QUORUM, "its node is out of touch with the cluster"));
        }
    }
}

/* Returns why a VM that the drain has not tried to move keeps the host from being empty, or NULL
 * if it does not. A cluster member also moves the VMs that have arrived since the drain was
 * planned, but may fail to. Outside of a cluster, nothing moves such VMs. */
static const char *why_still_there(struct world *world, uint32_t host, struct vm_view view)
{
    bool is_group = world_is_group(world, host, view.vm);
    if (view.runs && world_node_of_vm(world, view.vm) != host) {
        return REASON(WRONG_STATE, "it runs twice since its failover");
    }
    if (is_group && view.is_on && world_home_of_vm(world, view.vm) == host) {
        return REASON(OVERTAKEN, "it came during the drain, and could not be moved on");
    }
    if (!is_group && (view.runs || (view.is_on && !view.is_leaving))) {
        return REASON(OVERTAKEN, "it came to run there during the drain");
    }
    if (!is_group && (view.is_starting || view.is_restarting) && !view.lives_elsewhere) {
        return REASON(OVERTAKEN, "it is being started");
    }
    /* A VM that is being reverted has no instance to move, but the host works on its disks and
     * may then start it. */
    return view.is_reverting && world_owner_of_vm(world, view.vm) == host
               ? REASON(OVERTAKEN, "its disks are being replaced")
               : NULL;
}

/* Returns whether the host is off and will start the VM again when it boots. A standalone host
 * that is off cannot be asked, and restarts the VMs that were on. */
static bool returns_with_host(const struct timeline *timeline, uint32_t host, uint32_t vm)
{
    const struct world *world = timeline->world;
    const struct judge_owned_vm *owned = judge_owned_vm(timeline->judge, vm);
    return !machine_is_on(world->nodes[host].machine) &&
           world->scenario->vms[vm].starts_with_node && !world_is_group(world, host, vm) &&
           world_home_of_vm(world, vm) == host &&
           (judge_vm(timeline->judge, vm)->state == JUDGE_VM_LOST ||
            owned->saves > owned->restores);
}

/* Asks the drained host which VMs it still has, and records why each of them stays. */
static void ask_host(struct timeline_item *item)
{
    struct world *world = item->timeline->world;
    uint32_t host = timeline_scenario_item(item)->action.drain.node;
    const bool moves_only_roles =
        procedure_is_of_windows(world->scenario, timeline_scenario_item(item));
    for (uint32_t vm = 0; vm < world->scenario->vm_count; vm++) {
        if (moves_only_roles && !world_is_group(world, host, vm)) {
            continue;
        }
        const struct timeline_item *move = migration_of(item, vm);
        const struct vm_view view = world_inspect_vm(world, host, vm);
        const char *why = move->fired ? NULL : why_still_there(world, host, view);
        if (view.runs && !world_is_group(world, host, vm) &&
            judge_migration(item->timeline->judge, move->number)->completed) {
            why = REASON(OVERTAKEN, "it had moved, but came back during the drain");
        } else if (!move->fired && returns_with_host(item->timeline, host, vm)) {
            why = REASON(NODE_DOWN, "its node is off, and will start it again");
        }
        if (why != NULL) {
            drain_plan_say_stays(item, item->state, vm, why);
        }
    }
}

/* Returns whether a VM that has left the host still fetches pages from it. */
static bool serves_post_copy(const struct judge *judge, uint32_t host)
{
    for (const struct judge_postcopy *each = judge_postcopies(judge); each != NULL;
         each = each->next) {
        if (each->from == host && each->ended == SIM_NEVER && each->item != SIM_NONE &&
            !judge_migration(judge, each->item)->ended) {
            return true;
        }
    }
    return false;
}

/* Starts further orders, and ends the item once all its orders and migrations have ended. */
static void go_on(struct timeline_item *item)
{
    const struct drain_plan *plan = item->state;
    struct tally tally = {0};
    if (item->ended || !give_orders(item)) {
        return;
    }

    for (uint32_t i = 0; i < plan->count; i++) {
        say_unknown(item, &plan->orders[i]);
        count_moves(item, &plan->orders[i], &tally);
    }
    if (tally.open > 0) {
        return;
    }

    bool returns = timeline_scenario_item(item)->kind == SCENARIO_RETURN;
    if (!returns && tally.failure == NULL) {
        if (serves_post_copy(item->timeline->judge,
                             timeline_scenario_item(item)->action.drain.node)) {
            return;
        }
        ask_host(item);
    }

    uint32_t cause = tally.cause != CAUSE_NONE ? tally.cause : plan->cause;
    struct result result;
    if (cause == CAUSE_NONE) {
        result = result_of(OUTCOME_SUCCEEDED, returns ? "all are back" : "empty");
    } else {
        result = result_with(OUTCOME_FAILED, cause, returns ? "not all are back" : "not empty");
    }
    for (uint32_t i = 0; i < plan->count; i++) {
        say_unmoved(item, &plan->orders[i]);
    }
    if (tally.failure == NULL && cause == CAUSE_NONE) {
        tally.failure = tally.kept_volume;
    }
    timeline_say_end(item, tally.failure != NULL ? *tally.failure : result);
}

static void start_drain(struct timeline_item *item)
{
    item->state = drain_plan_make(item);
    go_on(item);
}

/* ---- properties ------------------------------------------------------------------------------ */

static const char *const outcomes[] = {"succeeded", "failed", NULL};

static struct expression_value drain_value(const struct judge *judge, struct scenario_part part,
                                           const struct property_row *property)
{
    const struct judge_item *item = judge_item(judge, part.index);
    struct judge_drain drain;
    judge_drain(judge, part.index, &drain);
    if (item->started_at == SIM_NEVER) {
        return value_unknown();
    }
    if (property_is(property, "duration")) {
        return item->ended_at == SIM_NEVER ? value_unknown()
                                           : value_number(item->ended_at - item->started_at);
    }
    if (property_is(property, "outcome")) {
        bool has_failed = drain.failed > 0 || item->outcome != OUTCOME_SUCCEEDED;
        return item->ended_at == SIM_NEVER ? value_unknown() : value_word(outcomes[has_failed]);
    }
    if (property_is(property, "moved")) {
        return value_count(drain.moved);
    }
    if (property_is(property, "failed")) {
        return value_count(drain.failed);
    }
    SIM_ASSERT(property_is(property, "longest-pause"));
    return value_instant(drain.longest_pause);
}

static const struct property_row rows[] = {
    {.name = "duration",
     IN_UNIT(QUANTITY_TIME, OPEN_UNSUCCESSFUL),
     NO_LACK,
     SCALED(FIGURE_MIGRATION, SAMPLING_NONE, ESTIMATE_MIGRATION_TIME),
     .meaning = "From its start until its last VM or shared volume had moved, or failed to."},
    {.name = "moved",
     IN_UNIT(QUANTITY_COUNT, OPEN_UNFINISHED),
     NO_LACK,
     SCALED(FIGURE_EXACT, SAMPLING_NONE, ESTIMATE_MOVES),
     .meaning = "VMs that moved."},
    {.name = "failed",
     IN_UNIT(QUANTITY_COUNT, OPEN_UNFINISHED),
     NO_LACK,
     SCALED(FIGURE_EXACT, SAMPLING_NONE, ESTIMATE_OUTCOME),
     HEALTHY_NUMBER(0),
     .meaning = "VMs that fit on no other node, or whose migration failed or could not begin."},
    {.name = "longest-pause",
     IN_UNIT(QUANTITY_TIME, OPEN_MOVE_PAUSED),
     MEASURES(LACK_RUNNING, GAUGE_MOVE_TIME),
     SCALED(FIGURE_DOWNTIME, SAMPLING_NONE, ESTIMATE_PAUSE),
     .peak = "longest-pause",
     .meaning = "The longest downtime of its VMs."},
    {.name = "outcome",
     IN_WORDS(outcomes),
     NO_LACK,
     SCALED(FIGURE_EXACT, SAMPLING_NONE, ESTIMATE_OUTCOME),
     HEALTHY_WORD("succeeded"),
     .meaning = "It has failed if a VM or a shared volume did not move, or its node was not "
                "paused or resumed."},
    {0},
};
static const struct property_set properties = {.rows = rows, .value = drain_value};

/* Reports the drain, and the VMs that it has left on its node because they are no roles. */
static void tell_drain(const struct teller *teller, uint32_t item)
{
    const struct scenario *scenario = teller->scenario;
    const struct scenario_item *own = &scenario->timeline[item];
    const uint32_t node = own->action.drain.node;
    report_tell_drain(teller, item);
    if (!procedure_is_of_windows(scenario, own) || own->repetition > 1) {
        return;
    }

    const char **names =
        (const char **)checked_calloc((size_t)scenario->vm_count + 1, sizeof *names);
    uint32_t count = 0;
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        if (scenario->vms[vm].node == node && judge_vm(teller->judge, vm)->node == node &&
            !procedure_is_role(scenario, vm, node)) {
            names[count++] = scenario->vms[vm].label.shown;
        }
    }
    if (count > 0) {
        struct report_text text = {0};
        report_add(&text, "the drain left ");
        name_list_add(&text, names, count, NAMES_TOLD);
        report_add(&text, " on %s", teller_node(teller, node));
        report_end_gist(&text);
        report_add(&text, ", because Windows moves only the roles of the cluster");
        teller_say(teller, &text);
    }
    free((void *)names);
}

const struct action action_drain = {
    .word = "drain",
    .common_properties = &order_cause_properties,
    .traits = ACTION_USES_SETTINGS | ACTION_KEEPS_VMS_RUNNING | ACTION_PAUSES_NODE,
    .meaning = "Migrate all VMs off a node.",
    .map = &drain_map,
    .check = check_drain,
    .declare = layout_rules_drain,
    .properties = &properties,
    .start = start_drain,
    .go_on = go_on,
    .headline = tell_drain,
    .effects = &effects_of_pause,
};

const struct action action_return = {
    .word = "return",
    .common_properties = &order_cause_properties,
    .traits = ACTION_USES_SETTINGS | ACTION_KEEPS_VMS_RUNNING | ACTION_AWAITS_REJOIN |
              ACTION_RESUMES_NODE,
    .meaning = "Migrate the VMs of a drain back.",
    .map = &return_map,
    .declare = layout_rules_drain,
    .properties = &properties,
    .start = start_drain,
    .go_on = go_on,
    .headline = report_tell_drain,
    .effects = &effects_of_resume,
};
