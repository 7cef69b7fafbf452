/* checks/verdict/caveats/limit_data.c - finds limits that hold only because a disk has no `used`, and so
 * nothing to copy (Q3 of limit_questions.h).
 *
 * The worst case has such disks full, and copies them at the slowest rate of the world. Ceph's recovery
 * has no known rate, so there it breaks any limit. */
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/spare/spare_waits.h"
#include "checks/verdict/caveats/empty_work.h"
#include "checks/verdict/caveats/limit_questions.h"
#include "checks/verdict/caveats/missing_inputs.h"
#include "language/hosts/scenario_clusters.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

/* ---- the disks without `used` ---- */

/* Sums up the disks without `used` that some work has copied. */
struct tally {
    const struct limit *limit;
    struct missing_inputs *blamed;
    int64_t bytes;
};

static void count_disk(struct tally *tally, uint32_t index, uint32_t disk)
{
    const struct scenario *scenario = tally->limit->scenario;
    const struct scenario_vm *vm = &scenario->vms[index];
    if (!empty_work_lacks_used(scenario, vm, &vm->disks[disk])) {
        return;
    }

    struct report_text clause = {0};
    report_add(&clause, "disk %u of %s has no `used`, so there was nothing to copy", disk + 1,
               vm->label.shown);
    missing_inputs_take(
        tally->blamed,
        (struct missing_input){.key = INPUT_USED, .part = {SCENARIO_VM, index}, .disk = disk},
        clause.bytes);
    tally->bytes += vm->disks[disk].size_bytes;
}

static void count_vm(struct tally *tally, uint32_t vm)
{
    for (uint32_t i = 0; i < tally->limit->scenario->vms[vm].disk_count; i++) {
        count_disk(tally, vm, i);
    }
}

static void count_replica(struct tally *tally, uint32_t index)
{
    const struct scenario_vm *vm = &tally->limit->scenario->vms[index];
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        if (vm->disks[i].replicate) {
            count_disk(tally, index, i);
        }
    }
}

static void count_place(struct tally *tally, struct scenario_part place)
{
    const struct scenario *scenario = tally->limit->scenario;
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        for (uint32_t i = 0; i < scenario->vms[vm].disk_count; i++) {
            if (scenario_same_part(scenario->vms[vm].disks[i].on, place)) {
                count_disk(tally, vm, i);
            }
        }
    }
}

static bool takes_disks(const struct scenario_item *item)
{
    return scenario_action_moves_one(item->kind) && item->action.migrate.storage != NULL;
}

/* Counts the disks that an order has copied. */
static void count_order(struct tally *tally, uint32_t index)
{
    const struct scenario *scenario = tally->limit->scenario;
    const struct scenario_item *item = &scenario->timeline[index];
    if (scenario_action_moves_many(item->kind)) {
        for (uint32_t i = 0; i < scenario->item_count; i++) {
            const struct scenario_item *move = &scenario->timeline[i];
            if (move->of_drain && move->drain == index &&
                judge_action_start(tally->limit->judge, i) != SIM_NEVER) {
                count_vm(tally, move->action.migrate.vm);
            }
        }
    } else if (item->kind != SCENARIO_BACKUP) {
        count_vm(tally, item_target_vm(item));
    } else if (item_parts(item, "vms").count > 0) {
        for (uint32_t i = 0; i < item_parts(item, "vms").count; i++) {
            count_vm(tally, item_parts(item, "vms").items[i].index);
        }
    } else {
        count_place(tally, item_part(item, "volume"));
    }
}

/* ---- copies whose time or size is limited ---- */

static bool copies_disks(const struct scenario_item *item)
{
    if (scenario_action_moves_many(item->kind)) {
        return item->action.drain.takes_storage != 0;
    }
    const bool copies_vm = item->kind == SCENARIO_MOVE_STORAGE || item->kind == SCENARIO_EXPORT ||
                           item->kind == SCENARIO_RESTORE || takes_disks(item);
    return item->kind == SCENARIO_BACKUP || (copies_vm && item_target_vm(item) != SIM_NONE);
}

bool limit_depends_on_data(const struct limit *limit)
{
    if (limit->item != NULL) {
        return copies_disks(limit->item) &&
               cover_is_about(&limit->cover, "@(duration|total-time|end)");
    }
    return cover_is_about(&limit->cover, "replica.@(first-copy|resync).@(duration|sent)") ||
           cover_is_about(&limit->cover, "@(repair.time|repaired)");
}

static sim_time time_to_copy(const struct limit *limit, int64_t bytes)
{
    int64_t rate_bps = limit->item != NULL ? item_lowest_rate_bps(limit->item) : 0;
    if (limit->vm != SIM_NONE && judge_replica(limit->judge, limit->vm) != NULL &&
        (limit->item == NULL || !copies_disks(limit->item))) {
        const struct scenario_replica *replica = &limit->scenario->vms[limit->vm].replica;
        rate_bps =
            replica->first_copy.rate_bps > 0 ? replica->first_copy.rate_bps : replica->rate_bps;
    }
    return bytes > 0 ? spare_time_to_write(limit->scenario, bytes / 1024, rate_bps) : 0;
}

static int64_t growth_of_copy(const struct limit *limit, struct missing_inputs *blamed)
{
    struct tally tally = {.limit = limit, .blamed = blamed};
    if (limit->item != NULL) {
        count_order(&tally, limit->cover.part.index);
    } else if (limit->value == 0) {
        return 0; /* Nothing was copied or repaired, which limit_occasions.c tells. */
    } else if (limit->cover.part.kind == SCENARIO_VM) {
        count_replica(&tally, limit->vm);
    } else {
        count_place(&tally, limit->cover.part);
    }
    return limit->cover.property->unit == QUANTITY_SIZE ? tally.bytes
                                                        : time_to_copy(limit, tally.bytes);
}

/* ---- replicas whose first copy was over too soon ---- */

/* Returns whether the limit has looked at a replica at a time when the first copy of full disks would
 * still have been under way. */
static bool needs_first_copy(const struct limit *limit)
{
    const struct judge_replica *replica =
        limit->vm != SIM_NONE ? judge_replica(limit->judge, limit->vm) : NULL;
    const bool is_failover = limit->item != NULL && limit->item->kind == SCENARIO_FAIL_OVER;
    if (replica == NULL || replica->legs[0].first_copy == 0 ||
        (!is_failover && !cover_is_about(&limit->cover, "replica.@(state|age*|lost*)"))) {
        return false;
    }

    struct judge_expectation judged;
    judge_expectation(limit->judge, limit->cover.expectation, &judged);
    sim_time looked_at = min_i64(judged.decided_at, judge_now(limit->judge));
    if (limit->scenario->expect[limit->cover.expectation].kind == SCENARIO_EXPECT_WITHIN) {
        looked_at = max_i64(looked_at, limit->scenario->expect[limit->cover.expectation].within_ns);
    }
    if (replica->failover != NULL) {
        looked_at = min_i64(looked_at, replica->failover->began);
    }

    struct tally tally = {.limit = limit};
    count_replica(&tally, limit->vm);
    return tally.bytes > 0 &&
           replica->legs[0].first_copy + time_to_copy(limit, tally.bytes) > looked_at;
}

/* ---- Ceph ---- */

/* Returns whether Ceph has marked OSDs of the volume out, and so has had to recover. */
static bool has_recovered(const struct limit *limit, uint32_t index)
{
    const struct scenario_volume *volume = limit->scenario->volumes[index];
    const struct scenario_parts *drives = &limit->scenario->clusters[volume->cluster].pool.disks;
    for (uint32_t i = 0; i < drives->count && scenario_volume_is_on_ceph(volume); i++) {
        if (judge_drive_was_retired(limit->judge, drives->items[i].index)) {
            return true;
        }
    }
    return false;
}

/* Returns whether the limit depends on the time of the volume's recovery. A VM does so only if a further
 * failure would have met the real pool without its copy. */
static bool awaits_ceph(const struct limit *limit, uint32_t volume)
{
    const struct scenario_part part = {SCENARIO_VOLUME, volume};
    if (limit->item != NULL) {
        return limit->item->kind == SCENARIO_PATCH &&
               cover_is_about(&limit->cover, "@(outcome|duration)");
    }
    if (limit->cover.part.kind != SCENARIO_VM) {
        return scenario_same_part(limit->cover.part, part) &&
               cover_is_about(&limit->cover, "@(health|*copies*|repair*)");
    }

    const struct judge_ailment *last = judge_mirror(limit->judge, volume)->last_ailment;
    const struct scenario_vm *vm = &limit->scenario->vms[limit->vm];
    bool is_on_volume = false;
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        is_on_volume |= scenario_same_part(vm->disks[i].on, part);
    }
    return is_on_volume && last != NULL && last->earlier != NULL &&
           property_measures(limit->cover.property, MEASURE(LACK_DISKS, GAUGE_TIME));
}

int64_t limit_with_data(const struct limit *limit, struct missing_inputs *blamed)
{
    struct tally unbounded = {.limit = limit, .blamed = blamed};
    for (uint32_t i = 0; i < limit->scenario->volume_count; i++) {
        if (awaits_ceph(limit, i) && has_recovered(limit, i)) {
            count_place(&unbounded, (struct scenario_part){SCENARIO_VOLUME, i});
        }
    }
    if (needs_first_copy(limit)) {
        count_replica(&unbounded, limit->vm);
    }

    if (unbounded.bytes > 0) {
        return MISSING_INPUT_ENDLESS;
    }
    return limit_has_figure(limit) && limit_depends_on_data(limit) ? growth_of_copy(limit, blamed)
                                                                   : 0;
}
