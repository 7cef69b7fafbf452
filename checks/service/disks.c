/* checks/service/disks.c - finds the intervals in which a VM lacked its disks, for the record of
 * service (service_private.h).
 *
 * There are two sources. The state of the hardware shows, for example, that all paths to an array were
 * down, even if the VM was idle. The VM's requests show stalls and errors. */
#include "base/quantity.h"
#include "checks/judge/judge_causes.h"
#include "checks/judge/judge_index.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_disks.h"
#include "checks/judge/storage/judge_layouts.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/storage/judge_volumes.h"
#include "checks/judge/values.h"
#include "checks/service/service_private.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <stdlib.h>

/* ---- storage that is out of service, whether or not a request meets it ---- */

/* What adds losses to a list, and since when it has been in force. */
struct loser {
    struct storage_losses *losses;
    uint32_t item;
    sim_time since;
};

static void add_loss(void *context, struct scenario_part part)
{
    const struct loser *loser = context;
    struct storage_losses *losses = loser->losses;
    if (losses->count == losses->capacity) {
        losses->capacity = (2 * losses->capacity) + 4;
        losses->items = checked_realloc(losses->items, losses->capacity * sizeof *losses->items);
        losses->causes = checked_realloc(losses->causes, losses->capacity * sizeof *losses->causes);
    }

    uint32_t at = losses->count++;
    for (; at > 0 && losses->items[at - 1].at > loser->since; at--) {
        losses->items[at] = losses->items[at - 1];
        losses->causes[at] = losses->causes[at - 1];
    }
    losses->items[at] = (struct spare_loss){.part = part, .at = loser->since};
    losses->causes[at] = loser->item;
}

/* Returns whether the fault takes a disk, a link or a switch out of service. Machines count by their
 * state. One line of several does not count, because spare.h relies on no other route. */
static bool takes_part_down(const struct scenario *scenario, const struct scenario_fault *fault)
{
    if (fault->written == SCENARIO_FAULT_LINE && scenario->line_count > 1) {
        return false;
    }
    if (fault->target == SCENARIO_FAULT_SWITCH) {
        return fault->value[FAULT_CRASH] != QUANTITY_ABSENT;
    }
    return fault->value[FAULT_DOWN] != QUANTITY_ABSENT ||
           fault->value[FAULT_DISK_DEAD] != QUANTITY_ABSENT ||
           fault->value[FAULT_DISK_STALL] != QUANTITY_ABSENT;
}

static void add_stopped_machines(const struct judge *judge, struct storage_losses *losses,
                                 enum scenario_part_kind kind)
{
    for (uint32_t i = 0; i < scenario_part_count(judge_scenario(judge), kind); i++) {
        const struct scenario_part machine = {kind, i};
        if (value_named(judge, machine, "state").known &&
            !value_is_word(judge, machine, "state", "running")) {
            const struct strikes blows = judge_strikes(judge, STRIKE_POWER, machine, 0, SIM_NEVER);
            const struct strike last =
                blows.count > 0 ? blows.items[blows.count - 1] : (struct strike){.item = SIM_NONE};
            add_loss(&(struct loser){losses, last.item, last.at}, machine);
        }
    }
}

void disks_find_losses(const struct judge *judge, struct storage_losses *losses)
{
    const struct scenario *scenario = judge_scenario(judge);
    const struct judge_items faults = judge_items_of(judge, SCENARIO_FAULT);
    losses->count = 0;
    for (uint32_t i = 0; i < faults.count; i++) {
        const struct scenario_fault *fault = &scenario->timeline[faults.items[i]].action.fault;
        const struct judge_item *facts = judge_item(judge, faults.items[i]);
        if (facts->started_at != SIM_NEVER && facts->ended_at == SIM_NEVER &&
            takes_part_down(scenario, fault)) {
            spare_each_lost_part(fault, add_loss,
                                 &(struct loser){losses, faults.items[i], facts->started_at});
        }
    }

    add_stopped_machines(judge, losses, SCENARIO_SAN);
    add_stopped_machines(judge, losses, SCENARIO_CONTROLLER);
}

/* Returns whether the node can reach the place's server. For a shared volume a path from any node of
 * the cluster is enough, because I/O can be redirected. */
static bool has_path(const struct spare *spare, struct scenario_place place, uint32_t node)
{
    bool is_reached =
        spare_connects(spare, (struct scenario_part){SCENARIO_NODE, node}, place.server);
    if (place.holds_files && place.cluster != SIM_NONE) {
        const struct scenario_parts nodes = spare->scenario->clusters[place.cluster].nodes;
        for (uint32_t i = 0; i < nodes.count && !is_reached; i++) {
            is_reached = spare_connects(spare, nodes.items[i], place.server);
        }
    }
    return is_reached;
}

/* Returns whether the node has lost its link to Ceph, which goes on without it. */
static bool is_cut_off_from_ceph(const struct spare *spare, struct scenario_part place,
                                 uint32_t node)
{
    const struct scenario *scenario = spare->scenario;
    const uint32_t index = scenario->nodes[node].cluster;
    if (place.kind != SCENARIO_VOLUME || scenario->volumes[place.index]->cluster != index) {
        return false;
    }
    const struct scenario_cluster *cluster = &scenario->clusters[index];
    const member_set served =
        spare_pool_members(spare, cluster, member_set_below(cluster->nodes.count));
    return scenario_volume_is_on_ceph(scenario->volumes[place.index]) && served != 0 &&
           (served >> scenario_member_of(cluster, node) & 1) == 0;
}

/* Returns why the node cannot use the storage that holds this disk, or BY_NOTHING if it can. */
static enum lack_reason reason_of_place(const struct judge *judge, const struct spare *spare,
                                        const struct scenario_vm_disk *disk, uint32_t node)
{
    if (disk->on.kind == SCENARIO_VOLUME &&
        disks_state_of_volume(judge, disk->on.index).reason != BY_NOTHING) {
        return BY_OFFLINE_VOLUME;
    }
    if (spare->count == 0) {
        return BY_NOTHING;
    }

    const struct scenario_place place = scenario_place_of(spare->scenario, disk);
    if (place.disk != SIM_NONE &&
        !spare_is_up(spare, (struct scenario_part){SCENARIO_DISK, place.disk})) {
        return BY_BROKEN_STORAGE;
    }
    if (place.server.kind != SCENARIO_SAN) {
        return is_cut_off_from_ceph(spare, disk->on, node) ? BY_NO_STORAGE_PATH : BY_NOTHING;
    }
    if (!spare_is_up(spare, place.server)) {
        return BY_BROKEN_STORAGE;
    }

    const struct spare intact = {.scenario = spare->scenario};
    return !has_path(spare, place, node) && has_path(&intact, place, node) ? BY_NO_STORAGE_PATH
                                                                           : BY_NOTHING;
}

static const struct judge_failover *failover_of(const struct judge *judge, uint32_t vm)
{
    const struct judge_replica *replica = judge_replica(judge, vm);
    return replica != NULL ? replica->failover : NULL;
}

/* Returns the cause of the loss that took the node's last way to the disk: the first with which the
 * earlier ones suffice. */
static uint32_t taker_of(const struct judge *judge, const struct storage_losses *losses,
                         const struct scenario_vm_disk *disk, uint32_t node)
{
    struct spare spare = {.scenario = judge_scenario(judge), .losses = losses->items, .count = 1};
    while (spare.count < losses->count &&
           reason_of_place(judge, &spare, disk, node) == BY_NOTHING) {
        spare.count++;
    }
    return losses->causes[spare.count - 1];
}

/* Returns what has taken a volume offline: the root of the last record of its health. */
static uint32_t taker_of_volume(const struct judge *judge, uint32_t volume)
{
    const sim_time since = judge_mirror(judge, volume)->since;
    return judge_last_strike(judge, STRIKE_AILS, (struct scenario_part){SCENARIO_VOLUME, volume},
                             since, since);
}

static bool is_on(const struct judge_vm *vm)
{
    return vm->state == JUDGE_VM_RUNNING || vm->state == JUDGE_VM_PAUSED ||
           vm->state == JUDGE_VM_FROZEN;
}

/* After a failover to its replica, a VM no longer uses the places that the judge knows of. */
static struct lack_state state_of_places(const struct judge *judge,
                                         const struct storage_losses *losses, uint32_t vm)
{
    const struct scenario *scenario = judge_scenario(judge);
    const uint32_t node = judge_vm(judge, vm)->node;
    if (node == SIM_NONE || failover_of(judge, vm) != NULL) {
        return (struct lack_state){.reason = BY_NOTHING};
    }

    const struct spare spare = {
        .scenario = scenario, .losses = losses->items, .count = losses->count};
    for (uint32_t i = 0; i < scenario->vms[vm].disk_count; i++) {
        const struct scenario_vm_disk *disk = judge_disk_location(judge, vm, i);
        const enum lack_reason reason = reason_of_place(judge, &spare, disk, node);
        if (reason != BY_NOTHING && judge_disk_is_attached(judge, vm, i)) {
            return (struct lack_state){.reason = reason,
                                       .part = scenario_part_name(scenario, disk->on),
                                       .item = reason == BY_OFFLINE_VOLUME
                                                   ? taker_of_volume(judge, disk->on.index)
                                                   : taker_of(judge, losses, disk, node)};
        }
    }
    return (struct lack_state){.reason = BY_NOTHING};
}

struct lack_state disks_state_of_vm(const struct judge *judge, const struct storage_losses *losses,
                                    uint32_t vm)
{
    return is_on(judge_vm(judge, vm)) ? state_of_places(judge, losses, vm)
                                      : (struct lack_state){.reason = BY_NOTHING};
}

struct lack_state disks_state_of_idle_vm(const struct judge *judge,
                                         const struct storage_losses *losses, uint32_t vm)
{
    return !is_on(judge_vm(judge, vm)) ? state_of_places(judge, losses, vm)
                                       : (struct lack_state){.reason = BY_NOTHING};
}

struct lack_state disks_state_of_volume(const struct judge *judge, uint32_t volume)
{
    if (judge_mirror(judge, volume)->health < POOL_NO_COPY) {
        return (struct lack_state){.reason = BY_NOTHING};
    }
    return (struct lack_state){.reason = BY_OFFLINE_VOLUME, .item = taker_of_volume(judge, volume)};
}

/* ---- what requests have met ---- */

struct vacancy disks_find_vacancy(const struct judge *judge, uint32_t volume, sim_time from,
                                  sim_time until)
{
    const sim_time half_ns = max_i64((until - from) / 2, 1);
    for (const struct volume_event *e = judge_volume_events(judge); e != NULL; e = e->next) {
        if (e->kind == CSV_RECORD_MOUNTED && e->volume == volume &&
            min_i64(e->at, until) - max_i64(e->at - e->vacant_ns, from) >= half_ns) {
            return (struct vacancy){e->former, e->at};
        }
    }

    const struct judge_volume *own = judge_volume(judge, volume);
    const bool is_vacant = own->mounts > 0 && own->coordinator == SIM_NONE;
    const bool fills_half = is_vacant && until - max_i64(own->vacant_since, from) >= half_ns;
    return (struct vacancy){fills_half ? own->former : SIM_NONE, SIM_NEVER};
}

uint32_t run_service_missed_coordinator(const struct judge *judge, uint32_t volume, sim_time from,
                                        sim_time until)
{
    return disks_find_vacancy(judge, volume, from, until).last_coordinator;
}

static void add_requests(struct lack_record *record, const struct judge *judge, uint32_t vm)
{
    const struct judge_disks *disks = judge_disks(judge, vm);
    for (const struct judge_stall *each = disks->last_stall; each != NULL; each = each->earlier) {
        struct lack_interval stall =
            lack_interval_of(judge, lack_subject_vm(vm), BY_STALL, each->from, each->until);
        stall.has_ended = each->until < judge_now(judge) || judge_disks_stalled(judge, vm) == 0;
        stall.amount = each->longest_ns;
        lack_record_add(record, stall);
    }

    if (disks->failed > 0) {
        struct lack_interval failures = lack_interval_of(
            judge, lack_subject_vm(vm), BY_FAILED_REQUESTS, judge_now(judge), judge_now(judge));
        failures.amount = (int64_t)disks->failed;
        lack_record_add(record, failures);
    }
}

/* Adds an interval if a failover to the replica has left behind a disk that is not
 * replicated. Lost writes would not show this, because they leave out the data from before the run. */
static void add_left_disk(struct lack_record *record, const struct judge *judge, uint32_t vm)
{
    const struct scenario *scenario = judge_scenario(judge);
    const struct scenario_vm *own = &scenario->vms[vm];
    const struct judge_failover *failover = failover_of(judge, vm);
    if (failover == NULL || failover->kept_by == 0 || failover->lacking_bytes > 0 ||
        judge_vm(judge, vm)->state != JUDGE_VM_RUNNING) {
        return;
    }

    for (uint32_t i = 0; i < own->disk_count; i++) {
        if (!own->disks[i].replicate && own->disks[i].attached) {
            struct lack_interval left = lack_interval_of(
                judge, lack_subject_vm(vm), BY_DISK_LEFT_BEHIND, failover->began, SIM_NEVER);
            left.part = scenario_part_name(scenario, own->disks[i].on);
            lack_record_add(record, left);
            return;
        }
    }
}

void disks_add(struct lack_record *record, const struct judge *judge)
{
    for (uint32_t vm = 0; vm < judge_scenario(judge)->vm_count; vm++) {
        add_requests(record, judge, vm);
        add_left_disk(record, judge, vm);
    }
}
