/* checks/oracles/promises/postconditions_snapshots.c - the part of the oracle `orders` that tracks
 * each VM's snapshot tree from the results of its orders.
 *
 *  P1. No order is refused for the lack of a snapshot that was taken and not deleted.
 *  P2. No order succeeds on a snapshot that was deleted.
 *  P3. A VM's tree becomes unknown when two snapshot orders overlap, when such an order fails or
 *      repeats, or when the VM's files are replaced.
 *  P4. At the end, a VM's storage has as many snapshots as its orders have left. */
#include "checks/oracles/trackers/damage.h"
#include "cluster/snapshots/snapshots_records.h"
#include "language/hosts/scenario_clusters.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "records/action_end.h"
#include "records/run_records.h"
#include "vm/vm_records.h"

#include <inttypes.h>
#include <string.h>

/* A bound that no snapshot count reaches. Later orders can add to it without overflow. */
#define UNBOUNDED (INT64_MAX / 2)

struct tracked_snapshot {
    struct tracked_snapshot *next, *parent;
    const char *name;
    bool is_deleted;
};

struct snapshot_tree {
    struct tracked_snapshot *snapshots;
    struct tracked_snapshot *current; /* The snapshot that was last taken or applied. */
    bool is_busy, is_unknown;
    int64_t count_min, count_max; /* The bounds on the number of snapshots (P4). */
    /* The orders that may yet add or delete snapshots, because they run or are in doubt. */
    uint32_t open_orders;
    /* The deletion of all snapshots that has overlapped no other order so far, or NULL. */
    const struct scenario_item *sole_deletion;
};

struct state {
    struct snapshot_tree *trees;
    uint32_t forced_quorums; /* Those that were not refused. Each may undo a stored order. */
};

static struct snapshot_tree *tree_of(const struct oracle_run *oracle, uint32_t vm)
{
    return &((const struct state *)oracle->state)->trees[vm];
}

/* ---- the number of snapshots (P4) ---- */

/* Returns whether the order may give its VM the snapshots of another time or site. */
static bool replaces_tree(const struct scenario_item *item)
{
    return action_has(item, ACTION_REPLACES_FILES) ||
           (item->kind == SCENARIO_FAIL_OVER &&
            (item_chooses(item, "how", "planned") || item_chooses(item, "how", "unplanned") ||
             item_chooses(item, "how", "cancel")));
}

/* Widens the bounds by what the order may do. Its success or refusal narrows them again. */
static void count_at_start(struct snapshot_tree *tree, const struct scenario_item *item)
{
    const bool deletes = item->kind == SCENARIO_DELETE_SNAPSHOT;
    const bool deletes_all = deletes && item_flag(item, "all");
    tree->sole_deletion = deletes_all && tree->open_orders == 0 ? item : NULL;
    tree->open_orders++;
    if (item->kind == SCENARIO_SNAPSHOT) {
        tree->count_max++;
    } else if (deletes) {
        tree->count_min =
            deletes_all || item_flag(item, "subtree") ? -UNBOUNDED : tree->count_min - 1;
    } else if (replaces_tree(item)) {
        tree->count_min = -UNBOUNDED;
        tree->count_max = UNBOUNDED;
    }
}

static void count_at_end(struct snapshot_tree *tree, const struct scenario_item *item,
                         const struct record *end)
{
    const bool takes = item->kind == SCENARIO_SNAPSHOT;
    const bool deletes = item->kind == SCENARIO_DELETE_SNAPSHOT;
    /* The sites of a VM may undo a failover at any time. */
    if (action_end_result(end).outcome != OUTCOME_IN_DOUBT && item->kind != SCENARIO_FAIL_OVER) {
        tree->open_orders--;
    }
    if (action_end_is_refusal(end)) {
        tree->count_max -= takes;
        tree->count_min += deletes;
    } else if (action_end_is_success(end) && tree->sole_deletion == item) {
        tree->count_min = tree->count_max = 0;
    } else if (action_end_is_success(end)) {
        tree->count_min += takes;
        tree->count_max -= deletes && !item_flag(item, "all");
    }
}

/* Checks P4, unless the VM comes from a folder or a fault has damaged it. */
static void take_snapshots(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct vm_snapshots_found_fields *fields = record_fields(record);
    const uint32_t vm = oracle_index(oracle, record->origin, SCENARIO_VM);
    const struct snapshot_tree *tree = tree_of(oracle, vm);
    const bool has_too_few = fields->count < tree->count_min;
    if (oracle->scenario->vms[vm].from.source == NULL && !damage_affects_vm(oracle, vm)) {
        oracle_check(oracle, record->time, !has_too_few && fields->count <= tree->count_max,
                     "%s has %" PRId64 " snapshots, but its orders have left at %s %" PRId64,
                     oracle_vm_name(oracle, vm), fields->count, has_too_few ? "least" : "most",
                     has_too_few ? tree->count_min : tree->count_max);
    }
}

/* ---- the tree (P1 to P3) ---- */

/* Returns the existing snapshot with this name, or the nearest existing ancestor of the VM's
 * state if `name` is empty. Returns NULL if there is none. */
static struct tracked_snapshot *find_snapshot(const struct snapshot_tree *tree, const char *name)
{
    bool is_named = name[0] != '\0';
    struct tracked_snapshot *each = is_named ? tree->snapshots : tree->current;
    while (each != NULL && (each->is_deleted || (is_named && strcmp(each->name, name) != 0))) {
        each = is_named ? each->next : each->parent;
    }
    return each;
}

/* Marks `root` and its descendants as deleted, or all snapshots if `root` is NULL. */
static void delete_subtree(const struct snapshot_tree *tree, const struct tracked_snapshot *root)
{
    for (struct tracked_snapshot *each = tree->snapshots; each != NULL; each = each->next) {
        const struct tracked_snapshot *ancestor = each;
        while (ancestor != NULL && ancestor != root) {
            ancestor = ancestor->parent;
        }
        if (ancestor == root) {
            each->is_deleted = true;
        }
    }
}

/* Applies a successful order to the tree. Returns false if the order refers to a snapshot that
 * does not exist. */
static bool apply_order(struct snapshot_tree *tree, const struct scenario_item *order,
                        struct arena *arena)
{
    const char *name = item_text(order, "name");
    struct tracked_snapshot *target = find_snapshot(tree, name);
    if (order->kind == SCENARIO_SNAPSHOT) {
        struct tracked_snapshot *snapshot = arena_alloc(arena, sizeof *snapshot);
        if (name[0] == '\0') {
            name = order->given;
        }
        *snapshot = (struct tracked_snapshot){tree->snapshots, tree->current,
                                              arena_copy(arena, name, strlen(name)), false};
        tree->snapshots = tree->current = snapshot;
    } else if (order->kind == SCENARIO_DELETE_SNAPSHOT && item_flag(order, "all")) {
        delete_subtree(tree, NULL);
    } else if (target == NULL) {
        return false;
    } else if (order->kind == SCENARIO_APPLY_SNAPSHOT) {
        tree->current = target;
    } else if (item_flag(order, "subtree")) {
        delete_subtree(tree, target);
    } else {
        target->is_deleted = true;
    }
    return true;
}

/* Widens the bounds of P4, and marks the trees that this order makes unknown (P3). */
static void take_start(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct scenario_item *item = oracle_item(oracle, record);
    if (item == NULL) {
        return;
    }
    ((struct state *)oracle->state)->forced_quorums += item->kind == SCENARIO_FORCE_QUORUM;
    if (action_has(item, ACTION_CHANGES_SNAPSHOTS) || replaces_tree(item)) {
        struct snapshot_tree *tree = tree_of(oracle, item_named_vm(item));
        count_at_start(tree, item);
        tree->is_unknown |= tree->is_busy || item->repetitions > 1 || replaces_tree(item);
        tree->is_busy = true;
    }
    for (uint32_t i = 0; i < oracle->scenario->vm_count && action_has(item, ACTION_CHANGES_FILES);
         i++) {
        tree_of(oracle, i)->is_unknown = true;
    }
}

/* Checks a snapshot order's result against the tree (P1, P2), and updates the tree. */
static void take_end(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    const struct scenario_item *item = oracle_item(oracle, record);
    if (item != NULL && item->kind == SCENARIO_FORCE_QUORUM) {
        state->forced_quorums -= action_end_is_refusal(record);
    }
    if (item == NULL || !(action_has(item, ACTION_CHANGES_SNAPSHOTS) || replaces_tree(item))) {
        return;
    }

    struct snapshot_tree *tree = tree_of(oracle, item_named_vm(item));
    bool has_succeeded = action_end_is_success(record);
    count_at_end(tree, item, record);
    tree->is_busy = false;
    tree->is_unknown |= state->forced_quorums > 0 ||
                        damage_affects_vm(oracle, item_named_vm(item)) ||
                        (!has_succeeded && !action_end_is_refusal(record));
    if (tree->is_unknown) {
        return;
    }

    const struct tracked_snapshot *target = find_snapshot(tree, item_text(item, "name"));
    if (has_succeeded && !apply_order(tree, item, oracle->arena)) {
        oracle_check(oracle, record->time, false,
                     "'%s' reported success with a snapshot that is gone", item->name);
    } else if (target != NULL && action_end_result(record).cause == CAUSE_NOT_FOUND) {
        oracle_check(oracle, record->time, false,
                     "'%s' misses the snapshot '%s', which no order has deleted", item->name,
                     target->name);
    }
}

static void *open_state(struct oracle_run *oracle)
{
    const struct scenario *scenario = oracle->scenario;
    struct snapshot_tree *trees = arena_alloc(oracle->arena, scenario->vm_count * sizeof *trees);
    bool has_image = false;
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        has_image |= scenario->volumes[i]->image != NULL;
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        trees[i].is_unknown = has_image || scenario->vms[i].from.source != NULL;
    }
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    state->trees = trees;
    return state;
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_ACTION_STARTS], take_start),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_end),
    READS(vm_record_kinds[VM_SNAPSHOTS_FOUND], take_snapshots),
    {0},
};

const struct oracle_row postconditions_snapshots_tracker = {
    .part_of = &orders_oracle, .readings = readings, .open = open_state};
