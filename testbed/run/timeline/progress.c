/* testbed/run/timeline/progress.c - finds when a run last made progress, and which waits lie ahead. */
#include "testbed/run/timeline/progress.h"

#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/expectations/unrest.h"
#include "checks/judge/facts.h"
#include "checks/judge/readings.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/oracles/trackers/settling.h"
#include "cluster/disks/disks_records.h"
#include "cluster/orders/orders_records.h"
#include "cluster/pool/pool_records.h"
#include "cluster/replica/replica_records.h"
#include "language/expression/expectation_reads.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/scale/scale.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_end.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"
#include "testbed/run/timeline/timeline_item.h"
#include "testbed/world/storage/world_backups.h"
#include "vm/traffic/traffic.h"
#include "vm/vm_records.h"

#include <stdckdint.h>

/* A migration that has sent its VM so many times no longer counts as converging (P2). */
#define MIGRATION_ROUNDS_MAX 32
#define ONE_DAY_NS           (24 * 3600 * SIM_S)
#define COPY_IS_DONE         INT64_MAX

/* How far a copy has come at most (P2). */
struct mark {
    struct mark *next;
    uint32_t kind, origin; /* Of the records that tell it. */
    int64_t copy;          /* Tells the copies of one origin apart. */
    uint64_t change_count; /* The mark is valid only until an item starts or ends. */
    int64_t reached;
};

struct progress {
    struct timeline *timeline;
    sim_time limit;
    sim_time made_at;       /* When progress was last made. */
    sim_time changed_at;    /* When an item last started or ended. */
    sim_time awaited_until; /* The argument of progress_await. */
    uint64_t change_count;
    struct mark *marks;
    uint32_t sent_kind; /* The kind of the records REPLICA_SENT. */
    uint64_t new_steps; /* The steps since the last look. Each may have begun a migration. */
    /* What migrations had sent at the last look, and up to which sum they count as progress. */
    uint64_t migrated_bytes, migrated_bytes_max;
};

/* ---- progress that records tell ---- */

static void take_step(void *context, const struct record *record)
{
    struct progress *progress = context;
    progress->made_at = record->time;
    progress->new_steps++;
}

static void take_change(void *context, const struct record *record)
{
    struct progress *progress = context;
    take_step(progress, record);
    progress->changed_at = record->time;
    progress->change_count++;
}

/* Returns the mark of a copy. It has reached INT64_MIN if it is new, or an item has started or ended. */
static struct mark *mark_of(struct progress *progress, uint32_t kind, uint32_t origin, int64_t copy)
{
    struct mark *mark = progress->marks;
    while (mark != NULL && (mark->kind != kind || mark->origin != origin || mark->copy != copy)) {
        mark = mark->next;
    }
    if (mark == NULL) {
        mark = arena_alloc(&progress->timeline->world->arena, sizeof *mark);
        *mark = (struct mark){progress->marks, kind, origin, copy, .reached = INT64_MIN};
        progress->marks = mark;
    }

    if (mark->change_count != progress->change_count) {
        mark->change_count = progress->change_count;
        mark->reached = INT64_MIN;
    }
    return mark;
}

static void advance(struct progress *progress, const struct record *record, int64_t copy,
                    int64_t position)
{
    struct mark *mark = mark_of(progress, record->kind, record->origin, copy);
    if (position > mark->reached) {
        mark->reached = position;
        progress->made_at = record->time;
    }
}

static void take_storage_move(void *context, const struct record *record)
{
    const struct storage_progress_fields *said = record_fields(record);
    advance(context, record, said->request, said->copied);
}

static void take_bulk(void *context, const struct record *record)
{
    const struct bulk_progress_fields *said = record_fields(record);
    advance(context, record, 0, said->bytes);
}

static void take_repair(void *context, const struct record *record)
{
    const struct mirror_repair_fields *said = record_fields(record);
    advance(context, record, said->number, -said->left);
}

/* A copy sends the disks, and then the changes since its start. A routine cycle sends only changes. */
static void take_sent(void *context, const struct record *record)
{
    struct progress *progress = context;
    const struct replica_sent_fields *said = record_fields(record);
    progress->sent_kind = record->kind;
    if (said->position < said->size) {
        advance(progress, record, said->vm, said->position);
        return;
    }

    const int64_t reached = mark_of(progress, record->kind, record->origin, said->vm)->reached;
    if (reached != INT64_MIN && reached != COPY_IS_DONE) {
        progress->made_at = record->time;
    }
}

static void take_cycle(void *context, const struct record *record)
{
    struct progress *progress = context;
    const struct replica_cycle_fields *said = record_fields(record);
    struct mark *mark = mark_of(progress, progress->sent_kind, record->origin, said->vm);
    if (mark->reached != INT64_MIN) {
        mark->reached = COPY_IS_DONE;
    }
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_ACTION_STARTS], take_change),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_change),
    READS(orders_record_kinds[ORDERS_PATCH_STEP], take_step),
    READS(orders_record_kinds[ORDERS_MOVES], take_step),
    READS(disks_record_kinds[DISKS_PROGRESS], take_storage_move),
    READS(vm_record_kinds[TRAFFIC_BULK_PROGRESS], take_bulk),
    READS(pool_record_kinds[POOL_RECORD_REPAIR], take_repair),
    READS(replica_record_kinds[REPLICA_SENT], take_sent),
    READS(replica_record_kinds[REPLICA_CYCLE], take_cycle),
    {0},
};

struct progress *progress_new(struct timeline *timeline)
{
    struct progress *progress = arena_alloc(&timeline->world->arena, sizeof *progress);
    *progress = (struct progress){.timeline = timeline, .limit = SCENARIO_PATIENCE_NS};
    readings_add(timeline->readings, readings, progress, NULL);
    return progress;
}

/* ---- migrations ---- */

static uint64_t count_migrated_bytes(const struct world *world)
{
    uint64_t bytes = 0;
    for (uint32_t i = 0; i < world->scenario->link_count; i++) {
        if (world->scenario->links[i].machine.kind == SCENARIO_NODE) {
            bytes += link_statistics(world->links[i].from).bytes_of[FRAME_OF_MIGRATION];
        }
    }
    return bytes;
}

/* Returns whether a migration of the timeline or of a cluster is under way. */
static bool is_migrating(const struct timeline *timeline)
{
    for (const struct timeline_item *item = timeline->fired; item != NULL;
         item = item->next_fired) {
        if (!item->ended && scenario_action_moves_one(timeline_scenario_item(item)->kind)) {
            return true;
        }
    }
    for (const struct own_move *move = judge_own_moves(timeline->judge); move != NULL;
         move = move->next) {
        if (move->request != 0 && move->how == NULL) {
            return true;
        }
    }
    return false;
}

/* Returns the memory of the largest VM. */
static uint64_t largest_vm_bytes(const struct scenario *scenario)
{
    int64_t largest = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        largest = max_i64(largest, scenario->vms[i].memory_bytes);
    }
    return (uint64_t)largest;
}

/* Returns whether migrations have sent something since the last look, and may still converge (P2). */
static bool have_migrations_advanced(struct progress *progress)
{
    const struct world *world = progress->timeline->world;
    const uint64_t before = progress->migrated_bytes;
    progress->migrated_bytes = count_migrated_bytes(world);
    if (progress->new_steps > 0) {
        uint64_t allowed_bytes = 0;
        if (ckd_mul(&allowed_bytes, progress->new_steps * MIGRATION_ROUNDS_MAX,
                    largest_vm_bytes(world->scenario)) ||
            ckd_add(&progress->migrated_bytes_max, before, allowed_bytes)) {
            progress->migrated_bytes_max = UINT64_MAX;
        }
        progress->new_steps = 0;
    }
    return progress->migrated_bytes > before &&
           progress->migrated_bytes <= progress->migrated_bytes_max;
}

/* ---- waits ---- */

/* Returns whether the order copies data without telling how far it is (P4). */
static bool copies_silently(const struct scenario *scenario, const struct scenario_item *item)
{
    const bool tells = item->kind == SCENARIO_MIGRATE || scenario_action_moves_many(item->kind) ||
                       item->kind == SCENARIO_PATCH || item->kind == SCENARIO_BACKUP ||
                       item->kind == SCENARIO_MOVE_STORAGE;
    return !tells && (scale_item_copies(scenario, item) ||
                      action_has(item, ACTION_SHUTS_DOWN | ACTION_CHANGES_FILES));
}

/* Returns whether the item has changed the snapshots of a VM that is still merging. */
static bool has_left_merge(const struct judge *judge, const struct scenario_item *item)
{
    const struct scenario_part vm = {SCENARIO_VM, item_named_vm(item)};
    if (!action_has(item, ACTION_CHANGES_SNAPSHOTS) || vm.index == SIM_NONE) {
        return false;
    }
    const struct expression_value merging =
        judge_value(judge, vm, property_find(PROPERTY_CLASS(SCENARIO_VM), "snapshots.merging"));
    return merging.known && merging.number != 0;
}

/* Returns how long an item in progress may take by its own keys. */
static sim_time written_duration(const struct scenario_item *item)
{
    sim_time duration_ns = item_durations_ns(item);
    if (item->kind == SCENARIO_PING && item->action.ping.every_ns > 0) {
        const struct scenario_ping *ping = &item->action.ping;
        duration_ns += min_i64(ping->count, SIM_NEVER / 4 / ping->every_ns) * ping->every_ns;
    } else if (item->kind == SCENARIO_MIGRATE) {
        duration_ns += max_i64(item->action.migrate.policy.post_copy_after_ns, 0);
    }
    return duration_ns;
}

/* Returns how long a bulk transfer may take from one record of its progress to the next. */
static sim_time time_between_records(const struct scenario *scenario,
                                     const struct scenario_item *bulk)
{
    int64_t lowest_bps = item_lowest_rate_bps(bulk);
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        lowest_bps = min_i64(lowest_bps, scenario->networks[i].rate_bps);
    }
    for (uint32_t i = 0; i < scenario->line_count; i++) {
        lowest_bps = min_i64(lowest_bps, scenario->lines[i].rate_bps);
    }
    return (int64_t)BULK_PROGRESS_BYTES * 8 / max_i64(lowest_bps, 1) * SIM_S;
}

/* Returns until when the run has to wait for an item, or 0 (P3, P4). */
static sim_time wait_of_item(const struct progress *progress, const struct timeline_item *item)
{
    const struct world *world = progress->timeline->world;
    const struct scenario_item *own = timeline_scenario_item(item);
    if (!item->fired) {
        return timeline_is_pending(item) ? sim_event_time(world->sim, item->event) : 0;
    }

    const bool is_pending = timeline_is_pending(item);
    if (is_pending ? copies_silently(world->scenario, own)
                   : has_left_merge(progress->timeline->judge, own)) {
        return progress->changed_at + settling_order_time_limit(world->scenario, own);
    }
    if (is_pending && own->kind == SCENARIO_BULK) {
        return progress->made_at + time_between_records(world->scenario, own);
    }

    /* An order such as a patch has its durations anew in each step. */
    const sim_time from = item_is_order(own) ? progress->made_at : item->fired_at;
    return is_pending ? from + written_duration(own) : 0;
}

/* Returns whether the end, or an item that has not started, waits for the VM's replication. */
static bool is_replica_awaited(const struct timeline *timeline, uint32_t vm)
{
    const struct scenario *scenario = timeline->world->scenario;
    const struct scenario_part part = {SCENARIO_VM, vm};
    bool is_awaited = expression_reads(scenario->end.when, part, "replica.*");
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        is_awaited |= !timeline->items[i].fired &&
                      expression_reads(scenario->timeline[i].when, part, "replica.*");
    }
    return is_awaited;
}

/* Returns until when the VM's replica may wait for its first copy, or for the daily window of its
 * resynchronisation, or 0 (P3). */
static sim_time wait_of_replica(const struct progress *progress, uint32_t vm)
{
    const struct timeline *timeline = progress->timeline;
    const struct scenario_replica *own = &timeline->world->scenario->vms[vm].replica;
    const struct judge_replica *replica = judge_replica(timeline->judge, vm);
    if (replica == NULL || !is_replica_awaited(timeline, vm)) {
        return 0;
    }

    const enum replica_state state =
        judge_replica_status(replica, 0, sim_now(timeline->world->sim)).state;
    if (state == REPLICA_STATE_RESYNC_REQUIRED && own->resync.start == SCENARIO_RESYNC_AUTO &&
        own->resync.from_ns != QUANTITY_ABSENT) {
        return progress->changed_at + ONE_DAY_NS;
    }
    return max_i64(own->first_copy.at_ns, 0) + max_i64(own->first_copy.takes_ns, 0);
}

/* ---- the limit ---- */

void progress_await(struct progress *progress, sim_time at)
{
    progress->awaited_until = at;
}

sim_time progress_limit(const struct progress *progress)
{
    return progress->limit;
}

sim_time progress_work_end(const struct progress *progress)
{
    const struct timeline *timeline = progress->timeline;
    sim_time from = progress->made_at;
    for (const struct timeline_item *item = timeline->fired; item != NULL;
         item = item->next_fired) {
        from = max_i64(from, wait_of_item(progress, item));
    }
    return from + SCENARIO_PATIENCE_NS;
}

bool progress_move_limit(struct progress *progress)
{
    const struct timeline *timeline = progress->timeline;
    const struct world *world = timeline->world;
    const sim_time now = sim_now(world->sim);
    progress->made_at = max_i64(progress->made_at, world_backups_added_at(world));
    if (have_migrations_advanced(progress) && is_migrating(timeline)) {
        progress->made_at = now;
    }

    sim_time from = max_i64(progress->made_at, progress->awaited_until);
    from = max_i64(from, unrest_returns_end(timeline->judge));
    for (uint32_t i = 0; i < world->scenario->item_count; i++) {
        from = max_i64(from, wait_of_item(progress, &timeline->items[i]));
    }
    for (uint32_t vm = 0; vm < world->scenario->vm_count; vm++) {
        from = max_i64(from, wait_of_replica(progress, vm));
    }

    /* A wait may end early, so the next look is at most an hour away. */
    progress->limit = max_i64(now, min_i64(from, now) + SCENARIO_PATIENCE_NS);
    return progress->limit > now;
}
