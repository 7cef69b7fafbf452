/* checks/judge/judge_causes.c - carries roots forward as records arrive, and keeps the strikes. */
#include "checks/judge/judge_causes.h"

#include "checks/judge/cluster/judge_patch.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_private.h"
#include "checks/judge/judge_settings.h"
#include "checks/judge/storage/judge_replica.h"
#include "cluster/migration/migration_records.h"
#include "cluster/pool/pool_records.h"
#include "cluster/replica/replica_records.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "nic/net_records.h"
#include "records/power_state.h"
#include "records/run_records.h"
#include "sim/basics.h"
#include "vm/guest/disk_holds.h"
#include "vm/guest/io_records.h"
#include "vm/pc_records.h"
#include "vm/vm_records.h"

#include <stdlib.h>

extern const struct facts facts_causes;

/* A source whose root is known (K1). */
struct source {
    uint64_t id;
    sim_time at;
    uint32_t item;
};

/* The records from `first_id` up to the next run, which all have the same source. */
struct run {
    uint64_t first_id;
    uint32_t source; /* SIM_NONE if they have no root. */
};

/* The strikes of one kind of one part. */
struct strike_list {
    struct strike_list *next;
    enum strike_kind kind;
    struct scenario_part part;
    struct strike *items;
    uint32_t count;
};

#define LIST_BUCKETS 256U

enum role { NO_ROLE, BEGINS_ITEM, CHANGES_POWER };

struct state {
    struct judge *judge;
    struct arena *arena;
    uint8_t *roles; /* For each kind of record. */
    uint32_t kind_count;
    struct source *sources;
    struct run *runs;
    uint32_t source_count, run_count;
    uint32_t root, certain_root; /* Of the last record. */
    struct strike_list *lists[LIST_BUCKETS];
};

static struct state *state_of(const struct judge *judge)
{
    return (struct state *)judge_facts(judge, &facts_causes);
}

/* Makes room for one more item in an array whose capacity is the next power of two. */
static void *with_room(void *items, uint32_t count, size_t item_bytes)
{
    return (count & (count - 1)) == 0 ? checked_realloc(items, 2 * ((size_t)count + 1) * item_bytes)
                                      : items;
}

/* ---- roots ---- */

static uint32_t source_of(const struct state *state, uint64_t id)
{
    uint32_t after = 0;
    for (uint32_t end = id != 0 ? state->run_count : 0; after < end;) {
        const uint32_t middle = after + ((end - after) / 2);
        if (state->runs[middle].first_id <= id) {
            after = middle + 1;
        } else {
            end = middle;
        }
    }
    return after > 0 ? state->runs[after - 1].source : SIM_NONE;
}

static uint32_t root_of(const struct state *state, uint64_t id)
{
    const uint32_t source = source_of(state, id);
    return source != SIM_NONE ? state->sources[source].item : SIM_NONE;
}

static void take_any(void *context, const struct record *record)
{
    struct state *state = context;
    if (record->id == 0) {
        return;
    }

    const enum role role = record->kind < state->kind_count ? state->roles[record->kind] : NO_ROLE;
    uint32_t source = source_of(state, record->cause);
    state->root = source != SIM_NONE ? state->sources[source].item : SIM_NONE;
    if (role == BEGINS_ITEM) {
        const struct scenario_part part = judge_part_of(state->judge, record->origin);
        if (part.kind == SCENARIO_ACTION) {
            state->root = part.index;
        }
    }
    if (role != NO_ROLE && state->root != SIM_NONE) {
        state->sources = with_room(state->sources, state->source_count, sizeof *state->sources);
        source = state->source_count++;
        state->sources[source] = (struct source){record->id, record->time, state->root};
    }

    const bool is_certain = source != SIM_NONE && (state->sources[source].id == record->cause ||
                                                   state->sources[source].at == record->time);
    state->certain_root = is_certain ? state->root : SIM_NONE;
    if (source != (state->run_count > 0 ? state->runs[state->run_count - 1].source : SIM_NONE)) {
        state->runs = with_room(state->runs, state->run_count, sizeof *state->runs);
        state->runs[state->run_count++] = (struct run){record->id, source};
    }
}

uint32_t judge_present_root(const struct judge *judge)
{
    return state_of(judge)->certain_root;
}

/* ---- strikes ---- */

static struct strike_list **place_of(struct state *state, enum strike_kind kind,
                                     struct scenario_part part)
{
    struct strike_list **link = &state->lists[((part.index * STRIKE_KINDS) + kind) % LIST_BUCKETS];
    while (*link != NULL && ((*link)->kind != kind || !scenario_same_part((*link)->part, part))) {
        link = &(*link)->next;
    }
    return link;
}

static void add(struct state *state, enum strike_kind kind, struct scenario_part part,
                struct strike strike)
{
    if (state->judge->finished || (strike.item == SIM_NONE && kind != STRIKE_POWER)) {
        return;
    }

    struct strike_list **link = place_of(state, kind, part);
    if (*link == NULL) {
        *link = arena_alloc(state->arena, sizeof **link);
        **link = (struct strike_list){.kind = kind, .part = part};
    }
    struct strike_list *list = *link;
    list->items = with_room(list->items, list->count, sizeof *list->items);
    list->items[list->count++] = strike;
}

/* Returns how many of the strikes came before `at`. */
static uint32_t count_before(const struct strike_list *list, sim_time at)
{
    uint32_t count = 0;
    for (uint32_t end = list->count; count < end;) {
        const uint32_t middle = count + ((end - count) / 2);
        if (list->items[middle].at < at) {
            count = middle + 1;
        } else {
            end = middle;
        }
    }
    return count;
}

struct strikes judge_strikes(const struct judge *judge, enum strike_kind kind,
                             struct scenario_part part, sim_time from, sim_time until)
{
    const struct strike_list *list = *place_of(state_of(judge), kind, part);
    if (list == NULL || until < from) {
        return (struct strikes){0};
    }
    const uint32_t first = count_before(list, from);
    const uint32_t end = until == SIM_NEVER ? list->count : count_before(list, until + 1);
    return (struct strikes){list->items + first, end - first};
}

uint32_t judge_first_strike(const struct judge *judge, enum strike_kind kind,
                            struct scenario_part part, sim_time from, sim_time until)
{
    const struct strikes all = judge_strikes(judge, kind, part, from, until);
    return all.count > 0 ? all.items[0].item : SIM_NONE;
}

uint32_t judge_last_strike(const struct judge *judge, enum strike_kind kind,
                           struct scenario_part part, sim_time from, sim_time until)
{
    const struct strikes all = judge_strikes(judge, kind, part, from, until);
    return all.count > 0 ? all.items[all.count - 1].item : SIM_NONE;
}

/* Adds a strike by the certain root of a record. */
static void add_certain(struct state *state, enum strike_kind kind, struct scenario_part part,
                        const struct record *record)
{
    add(state, kind, part, (struct strike){.at = record->time, .item = state->certain_root});
}

/* Notes that the last strike of a part is over, if it still lasted. */
static void end_last(struct state *state, enum strike_kind kind, struct scenario_part part,
                     sim_time now)
{
    const struct strike_list *list = *place_of(state, kind, part);
    struct strike *last = list != NULL ? &list->items[list->count - 1] : NULL;
    if (last != NULL && last->held_ns == SIM_NEVER) {
        last->held_ns = now - last->from;
    }
}

static void take_stop(void *context, const struct record *record)
{
    struct state *state = context;
    add_certain(state, STRIKE_STOPS, judge_part_of(state->judge, record->origin), record);
}

/* A PC can run on for a while after the fault that stops it, and nothing else writes its records. */
static void take_pc_stop(void *context, const struct record *record)
{
    struct state *state = context;
    const struct scenario_part vm = judge_part_of(state->judge, record->origin);
    const bool is_its_own =
        state->root != SIM_NONE &&
        item_target_vm(&state->judge->scenario->timeline[state->root]) == vm.index;
    add(state, STRIKE_STOPS, vm,
        (struct strike){.at = record->time,
                        .item = is_its_own ? state->root : state->certain_root});
}

static void take_giving_up(void *context, const struct record *record)
{
    const struct group_stops_fields *said = record_fields(record);
    add_certain(context, STRIKE_GIVES_UP, (struct scenario_part){SCENARIO_VM, (uint32_t)said->vm},
                record);
}

static void take_machine(void *context, const struct record *record)
{
    struct state *state = context;
    const struct scenario_part part = judge_part_of(state->judge, record->origin);
    const enum power_state power = power_state_of(record);
    end_last(state, STRIKE_POWER, part, record->time);
    if (!power_state_runs(power)) {
        add(state, part.kind == SCENARIO_VM ? STRIKE_STOPS : STRIKE_POWER, part,
            (struct strike){.at = record->time,
                            .item = state->certain_root,
                            .is_freeze = power == POWER_STATE_FROZEN,
                            .from = record->time,
                            .held_ns = SIM_NEVER});
    } else if (power == POWER_STATE_THAWED) {
        add(state, STRIKE_RELEASES, part,
            (struct strike){.at = record->time, .item = state->certain_root, .network = SIM_NONE});
    }
}

static void take_mirror(void *context, const struct record *record)
{
    struct state *state = context;
    const struct mirror_state_fields *said = record_fields(record);
    add(state, STRIKE_AILS, judge_part_of(state->judge, record->origin),
        (struct strike){.at = record->time,
                        .item = state->certain_root,
                        .lacks_monitors = said->health == POOL_NO_MONITORS});
}

static void take_replica(void *context, const struct record *record)
{
    const struct replica_status_fields *said = record_fields(record);
    if (said->health != REPLICA_NORMAL) {
        add_certain(context, STRIKE_AILS, (struct scenario_part){SCENARIO_VM, (uint32_t)said->vm},
                    record);
    }
}

static void take_hold(void *context, const struct record *record)
{
    struct state *state = context;
    const struct disk_held_fields *said = record_fields(record);
    add(state, STRIKE_HOLDS, judge_part_of(state->judge, record->origin),
        (struct strike){.at = record->time,
                        .item = root_of(state, record->cause),
                        .from = record->time - said->began_ago,
                        .held_ns = said->held});
}

static void take_way(void *context, const struct record *record)
{
    struct state *state = context;
    const struct net_way_cut_fields *said = record_fields(record);
    add(state, said->cut != 0 ? STRIKE_CUTS : STRIKE_RELEASES,
        judge_part_of(state->judge, record->origin),
        (struct strike){.at = record->time,
                        .item = root_of(state, record->cause),
                        .network = judge_part_of(state->judge, (uint32_t)said->network).index});
}

void judge_strike_item(struct judge *judge, uint32_t item)
{
    struct state *state = state_of(judge);
    if (state->root != SIM_NONE && item_acts_as_fault(&judge->scenario->timeline[state->root])) {
        add(state, STRIKE_TRAFFIC, (struct scenario_part){SCENARIO_ACTION, item},
            (struct strike){.at = judge->now, .item = state->root});
    }
}

/* Takes a record of an item's traffic. An answer has the cause of the time-out that delayed it. */
static void take_traffic(void *context, const struct record *record)
{
    struct state *state = context;
    const struct scenario_part part = judge_part_of(state->judge, record->origin);
    if (part.kind == SCENARIO_ACTION) {
        judge_strike_item(state->judge, part.index);
    }
}

/* A request that is still unanswered has left no record but the time-outs of its client. */
static void take_timeout(void *context, const struct record *record)
{
    struct state *state = context;
    const struct scenario_part part = judge_part_of(state->judge, record->origin);
    if (part.kind == SCENARIO_CLIENT || part.kind == SCENARIO_VM) {
        add(state, STRIKE_TRAFFIC, part, (struct strike){.at = record->time, .item = state->root});
    }
}

static void take_item_end(void *context, const struct record *record)
{
    const struct action_ends_fields *said = record_fields(record);
    if (said->outcome != OUTCOME_SUCCEEDED) {
        take_traffic(context, record);
    }
}

/* ---- orders (K3, K4) ---- */

bool item_acts_as_fault(const struct scenario_item *item)
{
    return item_role_of(item) == ITEM_BREAKS ||
           (item->kind == SCENARIO_POWER && item->action.power.verb == SCENARIO_POWER_OFF &&
            item->action.power.machine.kind != SCENARIO_VM);
}

static inline bool is_under_way(const struct judge *judge, uint32_t item, sim_time at)
{
    const struct judge_item *facts = &judge->items[item];
    return facts->started_at <= at && facts->ended_at >= at &&
           item_is_order(&judge->scenario->timeline[item]) &&
           (facts->ended_at == SIM_NEVER || facts->outcome != OUTCOME_REFUSED);
}

/* Returns whichever of two items began later. `latest` may be SIM_NONE. */
static uint32_t later_of(const struct judge *judge, uint32_t latest, uint32_t item)
{
    return latest == SIM_NONE ||
                   judge_action_start(judge, item) >= judge_action_start(judge, latest)
               ? item
               : latest;
}

uint32_t judge_order_for(const struct judge *judge, uint32_t vm, sim_time at)
{
    uint32_t latest = SIM_NONE;
    for (uint32_t i = 0; i < judge->scenario->item_count; i++) {
        if (is_under_way(judge, i, at) && item_target_vm(&judge->scenario->timeline[i]) == vm) {
            latest = later_of(judge, latest, i);
        }
    }
    return latest;
}

/* A guest holds its writes back for its own order, or else for the latest backup that is under way. */
static void take_quiescing(void *context, const struct record *record)
{
    struct state *state = context;
    const struct judge *judge = state->judge;
    const struct io_quiesced_fields *said = record_fields(record);
    const struct scenario_part vm = judge_part_of(state->judge, record->origin);
    if (said->held == 0) {
        end_last(state, STRIKE_QUIESCES, vm, record->time);
        return;
    }

    uint32_t order = SIM_NONE;
    for (uint32_t i = 0; i < judge->scenario->item_count; i++) {
        const struct scenario_item *item = &judge->scenario->timeline[i];
        if (is_under_way(judge, i, record->time) &&
            (item->kind == SCENARIO_BACKUP || item_target_vm(item) == vm.index)) {
            order = later_of(judge, order, i);
        }
    }
    add(state, STRIKE_QUIESCES, vm,
        (struct strike){
            .at = record->time, .item = order, .from = record->time, .held_ns = SIM_NEVER});
}

struct naming {
    struct scenario_part part;
    bool is_named;
};

static void note_part(void *context, struct scenario_part part)
{
    struct naming *naming = context;
    naming->is_named |= scenario_same_part(part, naming->part);
}

/* Returns the order that empties or shuts down a node at an instant, or SIM_NONE. */
static uint32_t order_for_node(const struct judge *judge, uint32_t node, sim_time at)
{
    uint32_t latest = SIM_NONE;
    for (uint32_t i = 0; i < judge->scenario->item_count; i++) {
        const struct scenario_item *item = &judge->scenario->timeline[i];
        struct naming naming = {{SCENARIO_NODE, node}, false};
        if (is_under_way(judge, i, at) && item_target_vm(item) == SIM_NONE) {
            item_each_part(item, note_part, &naming);
        }
        if (naming.is_named) {
            latest = later_of(judge, latest, i);
        }
    }
    for (const struct patched_node *n = judge_patched_nodes(judge); n != NULL; n = n->next) {
        if (latest == SIM_NONE && n->node == node && is_under_way(judge, n->item, at)) {
            latest = n->item;
        }
    }
    return latest;
}

/* Returns the order for which the cluster was moving the VM at an instant, or SIM_NONE. */
static uint32_t order_behind_move(const struct judge *judge, uint32_t vm, sim_time at)
{
    for (const struct own_move *move = judge_own_moves_of(judge, vm); move != NULL;
         move = move->next_of_vm) {
        if (move->began <= at && move->ended >= at) {
            const uint32_t patch = judge_patch_of_move(judge, move);
            const bool empties =
                move->reason == REASON_DRAIN || move->reason == REASON_HOST_SHUT_DOWN;
            return patch == SIM_NONE && empties ? order_for_node(judge, move->from, at) : patch;
        }
    }
    return SIM_NONE;
}

/* Returns the last order that an administrator's stop of the VM can carry out after the order's own
 * end: a `power` for the VM, or the maintenance of a volume. */
static uint32_t lasting_order_for(const struct judge *judge, uint32_t vm, sim_time at)
{
    uint32_t latest = SIM_NONE;
    for (uint32_t i = 0; i < judge->scenario->item_count; i++) {
        const struct scenario_item *item = &judge->scenario->timeline[i];
        if (judge_action_start(judge, i) <= at &&
            (item->kind == SCENARIO_MAINTENANCE ||
             (item->kind == SCENARIO_POWER && item_target_vm(item) == vm))) {
            latest = later_of(judge, latest, i);
        }
    }
    return latest;
}

static bool is_power_off(const struct scenario_item *item)
{
    return item->kind == SCENARIO_POWER && item->action.power.verb == SCENARIO_POWER_OFF;
}

/* Returns the order that has stopped the VM, if the outage's own records say that one has. */
static uint32_t order_behind(const struct judge *judge, const struct outage *outage)
{
    const sim_time at = outage->stopped;
    if (outage->cause != OUTAGE_STOPPED) {
        const uint32_t own = judge_order_for(judge, outage->vm, at);
        return own != SIM_NONE ? own : order_behind_move(judge, outage->vm, at);
    }
    if (outage->reason == REASON_HOST_SHUT_DOWN || outage->reason == REASON_DRAIN) {
        return order_for_node(judge, outage->from, at);
    }
    if (outage->reason != REASON_ADMINISTRATOR) {
        return SIM_NONE;
    }
    /* A power-off that is under way stops the VM, whatever has been ordered since. */
    const uint32_t lasting = lasting_order_for(judge, outage->vm, at);
    if (lasting != SIM_NONE && is_power_off(&judge->scenario->timeline[lasting]) &&
        is_under_way(judge, lasting, at)) {
        return lasting;
    }
    const uint32_t own = judge_order_for(judge, outage->vm, at);
    return own != SIM_NONE ? own : lasting;
}

uint32_t judge_outage_root(const struct judge *judge, const struct outage *outage)
{
    const struct scenario_part vm = {SCENARIO_VM, outage->vm};
    const sim_time at = outage->stopped;
    uint32_t root = judge_first_strike(judge, STRIKE_STOPS, vm, at, at);
    if (root == SIM_NONE) {
        root = judge_first_strike(judge, STRIKE_POWER,
                                  (struct scenario_part){SCENARIO_NODE, outage->from}, at, at);
    }

    const bool was_given_up =
        outage->cause == OUTAGE_LEASE ||
        (outage->cause == OUTAGE_STOPPED &&
         (outage->reason == REASON_STORAGE_LOST || outage->reason == REASON_OWNER_LOST));
    if (root == SIM_NONE && was_given_up) {
        root = judge_last_strike(judge, STRIKE_GIVES_UP, vm,
                                 outage->earlier != NULL ? outage->earlier->ended : 0, at);
    }
    return root != SIM_NONE ? root : order_behind(judge, outage);
}

/* Returns whether an order has switched the VM off during the outage. */
static bool is_switched_off_during(const struct judge *judge, const struct outage *outage)
{
    for (uint32_t i = 0; i < judge->scenario->item_count; i++) {
        const struct scenario_item *item = &judge->scenario->timeline[i];
        const struct judge_item *facts = judge_item(judge, i);
        if (is_power_off(item) && item_target_vm(item) == outage->vm &&
            facts->started_at >= outage->stopped && facts->ended_at < outage->ended &&
            facts->outcome == OUTCOME_SUCCEEDED) {
            return true;
        }
    }
    return false;
}

uint32_t judge_outage_mishap(const struct judge *judge, const struct outage *outage)
{
    const uint32_t order = judge_outage_root(judge, outage);
    const struct scenario_item *item = order != SIM_NONE ? &judge->scenario->timeline[order] : NULL;
    if (item == NULL || !item_is_order(item) || item_target_vm(item) != outage->vm ||
        (item->kind == SCENARIO_POWER && item->action.power.verb != SCENARIO_REBOOT)) {
        return SIM_NONE; /* Such an order is meant to leave the VM off. */
    }
    if (item->kind == SCENARIO_MIGRATE && is_switched_off_during(judge, outage)) {
        return SIM_NONE; /* The migration only paused the VM, and has failed because it is off. */
    }

    const struct judge_item *facts = judge_item(judge, order);
    const struct strikes blows =
        judge_strikes(judge, STRIKE_POWER, (struct scenario_part){SCENARIO_NODE, outage->from},
                      outage->stopped, min_i64(facts->ended_at, outage->ended));
    /* A planned failover leaves that node, and so may not need it any more. */
    const bool has_failed = facts->ended_at != SIM_NEVER && facts->outcome != OUTCOME_SUCCEEDED;
    if (blows.count > 0 && (has_failed || item->kind != SCENARIO_FAIL_OVER)) {
        return blows.items[0].item != SIM_NONE ? blows.items[0].item : order;
    }
    return has_failed ? order : SIM_NONE;
}

uint32_t judge_lag_root(const struct judge *judge, uint32_t vm,
                        const struct judge_failover *failover)
{
    /* With a third site, the strikes of the two legs cannot be told apart. */
    const sim_time until = failover->cut + failover->lost_since_cut;
    const struct scenario_replica *settings = &judge_scenario_at(judge, until)->vms[vm].replica;
    if (failover->lost_since_cut <= settings->second.every_ns || settings->site_count > 2 ||
        failover->kept_by != failover->to) {
        return SIM_NONE;
    }

    const struct strikes ails = judge_strikes(
        judge, STRIKE_AILS, (struct scenario_part){SCENARIO_VM, vm}, failover->cut, until - 1);
    uint32_t root = ails.count > 0 ? ails.items[0].item : SIM_NONE;
    const sim_time ailed_at = ails.count > 0 ? ails.items[0].at : until;
    for (const struct judge_state_change *change = judge_replica(judge, vm)->legs[0].last_change;
         change != NULL && change->at >= failover->cut; change = change->earlier) {
        const uint32_t order = change->state == REPLICA_STATE_PAUSED && change->at < ailed_at
                                   ? judge_order_for(judge, vm, change->at)
                                   : SIM_NONE;
        if (order != SIM_NONE && judge->scenario->timeline[order].kind == SCENARIO_REPLICATE) {
            root = order;
        }
    }
    return root;
}

bool judge_has_half_replaced_disks(const struct judge *judge, uint32_t vm)
{
    uint32_t latest = SIM_NONE;
    for (uint32_t i = 0; i < judge->scenario->item_count; i++) {
        const struct scenario_item *item = &judge->scenario->timeline[i];
        const sim_time began = judge_action_start(judge, i);
        if (began != SIM_NEVER && is_under_way(judge, i, began) && item_target_vm(item) == vm &&
            action_has(item, ACTION_REPLACES_FILES)) {
            latest = later_of(judge, latest, i);
        }
    }
    const struct judge_item *facts = latest != SIM_NONE ? judge_item(judge, latest) : NULL;
    return facts != NULL && judge_vm(judge, vm)->state != JUDGE_VM_RUNNING &&
           (facts->ended_at == SIM_NEVER || facts->outcome != OUTCOME_SUCCEEDED);
}

/* ---- registration with the judge ---- */

static const struct reading readings[] = {
    READS(vm_record_kinds[VM_PAUSED], take_stop),
    READS(vm_record_kinds[VM_GONE], take_stop),
    READS(pc_record_kinds[PC_STOPPED], take_pc_stop),
    READS(groups_record_kinds[GROUPS_STOPS], take_giving_up),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS(run_record_kinds[RUN_MIRROR_STATE], take_mirror),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_item_end),
    READS(replica_record_kinds[REPLICA_STATUS], take_replica),
    READS(net_record_kinds[NET_TCP_TIMEOUT], take_timeout),
    READS(io_record_kinds[IO_QUIESCED], take_quiescing),
    READS(vm_record_kinds[TRAFFIC_PING_LOST], take_traffic),
    READS(vm_record_kinds[TRAFFIC_REQUEST_LOST], take_traffic),
    READS(vm_record_kinds[TRAFFIC_REQUEST_DONE], take_traffic),
    READS(vm_record_kinds[TRAFFIC_VIDEO_RESUMED], take_traffic),
    {0},
};

static void give_role(struct state *state, const char *name, enum role role)
{
    const uint32_t kind = recorder_kind_find(state->judge->recorder, name);
    if (kind != SIM_NONE) {
        state->roles[kind] = (uint8_t)role;
    }
}

/* Readings get no records of detail. */
static void listen_to_detail(struct state *state, const char *name, recorder_listener *take)
{
    const uint32_t kind = recorder_kind_find(state->judge->recorder, name);
    if (kind != SIM_NONE) {
        recorder_listen(state->judge->recorder, kind, take, state);
    }
}

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    (void)scenario;
    struct state *state = arena_alloc(arena, sizeof *state);
    *state = (struct state){.judge = judge,
                            .arena = arena,
                            .kind_count = recorder_kind_count(judge->recorder),
                            .root = SIM_NONE,
                            .certain_root = SIM_NONE};
    state->roles = arena_alloc(arena, state->kind_count + 1);
    give_role(state, run_record_kinds[RUN_ACTION_STARTS].name, BEGINS_ITEM);
    give_role(state, run_record_kinds[RUN_FAULT_STARTS].name, BEGINS_ITEM);
    give_role(state, run_record_kinds[RUN_MACHINE].name, CHANGES_POWER);
    give_role(state, run_record_kinds[RUN_WATCHDOG].name, CHANGES_POWER);

    /* The judge subscribes later, so each record has its root before a reading gets it. */
    recorder_listen(judge->recorder, SIM_NONE, take_any, state);
    listen_to_detail(state, disk_hold_record_kinds[DISK_HELD].name, take_hold);
    listen_to_detail(state, net_record_kinds[NET_WAY_CUT].name, take_way);
    return state;
}

static void close_state(void *context)
{
    struct state *state = context;
    for (uint32_t i = 0; i < LIST_BUCKETS; i++) {
        for (const struct strike_list *list = state->lists[i]; list != NULL; list = list->next) {
            free(list->items);
        }
    }
    free(state->sources);
    free(state->runs);
}

static const struct property_row rows[] = {{0}};

const struct facts facts_causes = {
    .open = open_state, .readings = readings, .close = close_state, .properties = {.rows = rows}};
