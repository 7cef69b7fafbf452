/* checks/service/causes.c - finds the fault or the order behind each lack, and the lacks that are just
 * their fault.
 *
 *  C1. The cause is a fault that began in the same instant as the lack, or else the order under way
 *      for the VM. Before the first fault, it can also be any maintenance that is under way. A fault
 *      that has hit nothing is no cause.
 *  C2. A stall, and a pause or a stop for lack of storage, has the cause of the loss of storage in which
 *      it begins. Otherwise a stall has that of a fault of its disk, or of its volume's coordinator.
 *      Neither counts against a later fault of the storage with which the stall began, unless the fault
 *      of the disk explains the whole wait.
 *      A shortage of CPU time has that of a fault of the processors in which it lies.
 *  C3. A lack is just its fault if the fault names the VM, its node, or its only disk or path, and the
 *      lack has ended with the fault and the boots, to within a second. One that ended sooner was
 *      shortened by something, and a stall that has met a later loss of storage has two causes.
 *  C4. It is not if the VM has lost data, or has a replica. Nor is it if the VM has a cluster, unless
 *      the fault is of the VM itself, or of a part that all nodes share.
 *  C5. Failed requests are just their fault if faults that have ended injected at least as many errors
 *      into the VM's disks, and the VM never lost its storage. C4 applies here too.
 *  C6. A later fault is the second cause if it stopped a VM that was cut off, paused or frozen, took the
 *      storage of a VM that was waiting for it or starting, or kept up a lack beyond the end of the
 *      first fault. The same holds for a fault that kept a VM out of reach beyond the end of an order.
 *  C7. Other lacks of storage or of copies begin some time after their fault. Their cause is the only
 *      recent fault that acts on the storage or the way to it. Without a recent one, it is the only
 *      such fault that is in force, but for a stall only if that fault slows requests down. If several
 *      faults qualify, or a recent order or the loss of a coordinator may be behind it, no fault is the cause.
 *  C8. A stall has waited for a coordinator if its volume had none for half of that time. It has not if
 *      its requests were answered before there was a new one, or if it began with another fault of the
 *      storage and went on well after that. A fault of the coordinator stops it or cuts it off. */
#include "base/quantity.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/judge_index.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_layouts.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/storage/judge_storage_pauses.h"
#include "checks/service/changes.h"
#include "checks/service/service_private.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/rules/fault_rules.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/action.h"
#include "language/timeline/fault_parts.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "records/fault_words.h"
#include "rt/reason.h"
#include "sim/basics.h"

#include <stdlib.h>

/* A fault is recent for so long (C7): Ceph takes 6 s to call a host silent, and a guest may make its next
 * request 5 s later. */
#define RECENT_NS (11 * SIM_S)
#define RESUME_NS                                                                                  \
    (250 * SIM_MS) /* Held requests end so soon after a new coordinator's mount (C8). */

/* ---- whose part a fault names (C3, C4) ---- */

/* How a fault concerns the part that a VM depends on. */
enum reach {
    NAMES_NOTHING,
    NAMES_OWN_PART,   /* On another node, the VM would not have depended on it. */
    NAMES_SHARED_PART /* It would have depended on it on any node. */
};

static enum reach reach_of_machine(const struct change *fault, const struct lack_interval *lack)
{
    if (change_names(fault, run_service_part(lack->subject))) {
        return NAMES_SHARED_PART;
    }
    const bool is_named = change_names(fault, (struct scenario_part){SCENARIO_NODE, lack->node});
    return is_named ? NAMES_OWN_PART : NAMES_NOTHING;
}

/* The state of the storage already shows that no other path was left. */
static enum reach reach_of_storage(const struct scenario *scenario, const struct change *fault)
{
    const struct scenario_parts targets = change_targets(fault->item);
    enum reach reach = targets.count > 0 ? NAMES_SHARED_PART : NAMES_NOTHING;
    for (uint32_t i = 0; i < targets.count; i++) {
        struct scenario_part owner = targets.items[i];
        if (owner.kind == SCENARIO_LINK) {
            owner = scenario->links[owner.index].machine;
        } else if (owner.kind == SCENARIO_DISK) {
            owner = scenario->disks[owner.index]->machine;
        }
        if (owner.kind != SCENARIO_SAN && owner.kind != SCENARIO_CONTROLLER &&
            owner.kind != SCENARIO_NETWORK) {
            reach = NAMES_OWN_PART;
        }
    }
    return reach;
}

/* Returns whether the fault names each link that the node has to the network. */
static bool names_all_links(const struct scenario *scenario, const struct change *fault,
                            struct scenario_part node, uint32_t network)
{
    const uint32_t first = scenario_link_find(scenario, node, network);
    for (uint32_t i = first;
         i < scenario->link_count && (i == first || scenario->links[i].member > 0); i++) {
        if (!change_names(fault, (struct scenario_part){SCENARIO_LINK, i})) {
            return false;
        }
    }
    return first != SIM_NONE;
}

static enum reach reach_of_way(const struct scenario *scenario, const struct change *fault,
                               const struct lack_interval *gap)
{
    const struct scenario_part node = {SCENARIO_NODE, gap->node};
    const struct scenario_part network = scenario_find(scenario, gap->network);
    const bool has_other_network =
        gap->is_partial && scenario->vms[gap->subject.index].networks.count > 1;
    if (fault->item->kind != SCENARIO_FAULT || gap->node == SIM_NONE || has_other_network) {
        return NAMES_NOTHING;
    }
    if (change_names(fault, network)) {
        return NAMES_SHARED_PART;
    }

    const struct scenario_fault *own = &fault->item->action.fault;
    const bool is_parted =
        own->target == SCENARIO_FAULT_PAIR &&
        (fault_has_part(&own->between, node) || fault_has_part(&own->others, node));
    const bool has_lost_only_line =
        scenario->line_count == 1 && change_names(fault, (struct scenario_part){SCENARIO_LINE, 0});
    return is_parted || has_lost_only_line || names_all_links(scenario, fault, node, network.index)
               ? NAMES_OWN_PART
               : NAMES_NOTHING;
}

static enum reach reach_of(const struct scenario *scenario, const struct change *fault,
                           const struct lack_interval *lack)
{
    if (lack->subject.kind != SUBJECT_VM) {
        return NAMES_NOTHING;
    }
    if (lack->lack == LACK_RUNNING) {
        return reach_of_machine(fault, lack);
    }
    if (lack->cause.reason == BY_BROKEN_STORAGE || lack->cause.reason == BY_NO_STORAGE_PATH) {
        return reach_of_storage(scenario, fault);
    }
    const bool is_of_way = lack->cause.reason == BY_CUT_WAY || lack->cause.reason == BY_LOSSY_LINK;
    return is_of_way ? reach_of_way(scenario, fault, lack) : NAMES_NOTHING;
}

static bool has_lost_data(const struct lack_record *own)
{
    for (uint32_t i = 0; i < own->count; i++) {
        const enum lack_reason reason = own->items[i].cause.reason;
        if (reason == BY_MISSING_RECORDS || reason == BY_DAMAGED_RECORDS) {
            return true;
        }
    }
    return false;
}

/* Returns whether nothing in the world could have spared the VM a fault of this reach (C4). */
static bool is_unavoidable(const struct changes *all, const struct lack_record *own,
                           enum reach reach)
{
    const uint32_t index = own->items[0].subject.index;
    const uint32_t cluster = all->scenario->vms[index].cluster;
    const bool has_other_node =
        cluster != SIM_NONE && all->scenario->clusters[cluster].nodes.count > 1;
    return judge_replica(all->judge, index) == NULL && !has_lost_data(own) &&
           !(has_other_node && reach == NAMES_OWN_PART);
}

static bool is_just_the_fault(const struct changes *all, const struct lack_record *own,
                              const struct change *fault, const struct lack_interval *lack)
{
    const enum reach reach = reach_of(all->scenario, fault, lack);
    if (reach == NAMES_NOTHING || !lack->has_ended || !is_unavoidable(all, own, reach)) {
        return false;
    }

    const struct scenario_vm *vm = &all->scenario->vms[lack->subject.index];
    sim_time boots_ns = lack->has_restarted ? vm->failover.boot_ns : 0;
    if (lack->cause.reason == BY_HOST_OFF) {
        boots_ns += all->scenario->nodes[lack->node].boot_ns;
    }
    const sim_time end = change_end(all, fault);
    return lack->until + LACK_NOTABLE_NS > end && lack->until - boots_ns - LACK_NOTABLE_NS < end;
}

/* ---- faults of storage and of copies (C7) ---- */

/* Returns the VM with the settings of the site at which the lack began. */
static const struct scenario_vm *vm_of(const struct changes *all, const struct lack_interval *lack)
{
    return lack->node != SIM_NONE ? scenario_vm_on(all->scenario, lack->subject.index, lack->node)
                                  : &all->scenario->vms[lack->subject.index];
}

static struct scenario_part place_of_disk(const struct changes *all,
                                          const struct lack_interval *lack, uint32_t disk)
{
    const struct scenario_vm *vm = vm_of(all, lack);
    return vm == &all->scenario->vms[lack->subject.index]
               ? judge_disk_location(all->judge, lack->subject.index, disk)->on
               : vm->disks[disk].on;
}

/* Returns whether the fault acts on a machine or on one of its links. */
static bool acts_on_machine(const struct changes *all, const struct change *fault,
                            struct scenario_part machine)
{
    return change_names(fault, machine) ||
           (fault->item->kind == SCENARIO_FAULT &&
            fault_concerns_machine(all->scenario, &fault->item->action.fault, machine));
}

/* Returns whether the fault acts on the drives of a place, or on the machines that serve it. */
static bool acts_on_place(const struct changes *all, const struct change *fault,
                          struct scenario_part part)
{
    const struct scenario *scenario = all->scenario;
    const struct scenario_place place = scenario_place(scenario, part);
    const struct scenario_parts targets = change_targets(fault->item);
    bool acts = change_names(fault, (struct scenario_part){SCENARIO_LUN, place.lun});
    for (uint32_t i = 0; i < targets.count; i++) {
        acts |= targets.items[i].kind == SCENARIO_DISK &&
                spare_is_stored_on(scenario, part, targets.items[i].index);
    }

    if (place.server.kind == SCENARIO_SAN) {
        const struct scenario_san *san = &scenario->sans[place.server.index];
        acts |= change_names(fault, place.server);
        for (uint32_t i = 0; i < san->controllers; i++) {
            acts |= acts_on_machine(
                all, fault, (struct scenario_part){SCENARIO_CONTROLLER, san->first_controller + i});
        }
    } else if (scenario_place_is_mirror(place)) {
        const struct scenario_parts nodes = scenario->clusters[place.server.index].nodes;
        for (uint32_t i = 0; i < nodes.count; i++) {
            acts |= acts_on_machine(all, fault, nodes.items[i]);
        }
    }
    return acts;
}

/* Returns whether the fault acts on a VM's storage, or on its node's way there. For a shared volume, the
 * node also needs its cluster. */
static bool acts_on_disks(const struct changes *all, const struct change *fault,
                          const struct lack_interval *lack)
{
    const struct scenario *scenario = all->scenario;
    const struct scenario_vm *vm = vm_of(all, lack);
    const struct scenario_part node = {SCENARIO_NODE, lack->node};
    bool acts = false;
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        const struct scenario_part place = place_of_disk(all, lack, i);
        acts |= acts_on_place(all, fault, place) ||
                (place.kind == SCENARIO_VOLUME && acts_on_machine(all, fault, node));
    }
    const bool is_of_links = fault->item->kind == SCENARIO_FAULT &&
                             fault->item->action.fault.target != SCENARIO_FAULT_PAIR;
    for (uint32_t i = 0; is_of_links && i < scenario->link_count; i++) {
        acts |= scenario_same_part(scenario->links[i].machine, node) &&
                fault_concerns_link(scenario, &fault->item->action.fault, i) &&
                spare_carries_requests(scenario, vm, scenario->links[i].network);
    }
    return acts;
}

/* Returns whether the fault acts on a node with a copy of the VM, or on that node's drives. */
static bool acts_on_replication(const struct changes *all, const struct change *fault, uint32_t vm)
{
    const struct scenario_parts targets = change_targets(fault->item);
    bool acts = false;
    for (uint32_t site = 0; site < all->scenario->vms[vm].replica.site_count; site++) {
        const struct scenario_part node = {SCENARIO_NODE,
                                           judge_replica(all->judge, vm)->sites[site].node};
        acts |= acts_on_machine(all, fault, node);
        for (uint32_t i = 0; i < targets.count; i++) {
            acts |= targets.items[i].kind == SCENARIO_DISK &&
                    scenario_same_part(all->scenario->disks[targets.items[i].index]->machine, node);
        }
    }
    return acts;
}

/* Returns whether the lack is one of storage or of copies, and can come from the fault. */
static bool bears_on(const struct changes *all, const struct change *fault,
                     const struct lack_interval *lack)
{
    if (lack->subject.kind != SUBJECT_VM) {
        return lack->subject.kind == SUBJECT_VOLUME &&
               acts_on_place(all, fault, run_service_part(lack->subject));
    }
    if (lack->cause.reason == BY_CRITICAL_REPLICA || lack->cause.reason == BY_WARNED_REPLICA) {
        return acts_on_replication(all, fault, lack->subject.index);
    }
    return acts_on_disks(all, fault, lack);
}

static bool is_in_force(const struct changes *all, const struct change *fault, sim_time at)
{
    const sim_time end = change_end(all, fault);
    if (fault->item->kind != SCENARIO_FAULT) {
        return end == fault->from || end >= at;
    }
    const struct scenario_fault *own = &fault->item->action.fault;
    if (change_strikes_once(fault->item) || fault_is_instant(own)) {
        return max_i64(end, fault->from + RECENT_NS) >= at;
    }
    return end == fault->from || end >= at - fault_latency(own);
}

static bool slows_requests(const struct scenario_item *item)
{
    const struct scenario_fault *fault = &item->action.fault;
    return item->kind == SCENARIO_FAULT &&
           (fault_is(fault, FAULT_SLOWS) || fault_latency(fault) > 0 ||
            fault->value[FAULT_FLAP] != QUANTITY_ABSENT);
}

/* Returns whether an order can hold the requests to a volume back. */
static bool holds_requests(const struct scenario_item *order)
{
    return order->kind == SCENARIO_BACKUP || order->kind == SCENARIO_MAINTENANCE;
}

/* Returns whether a stall began during a recent order that can hold requests back. */
static bool follows_holding_order(const struct changes *all, const struct lack_interval *stall)
{
    bool follows = false;
    for (uint32_t i = 0; i < all->count; i++) {
        const struct change *each = &all->items[i];
        follows |= holds_requests(each->item) && each->from <= stall->from &&
                   min_i64(each->until, each->from + RECENT_NS) >= stall->from;
    }
    return follows;
}

/* Returns whether the fault stops a node in the cluster of a VM on a shared volume. That node may have
 * been the coordinator. */
static bool may_stop_coordinator(const struct changes *all, const struct change *fault,
                                 const struct lack_interval *stall)
{
    bool may_stop = false;
    for (uint32_t i = 0; change_stops_machines(fault->item) && i < vm_of(all, stall)->disk_count;
         i++) {
        const struct scenario_part place = place_of_disk(all, stall, i);
        if (place.kind != SCENARIO_VOLUME) {
            continue;
        }
        const struct scenario_parts nodes =
            all->scenario->clusters[all->scenario->volumes[place.index]->cluster].nodes;
        for (uint32_t k = 0; k < nodes.count; k++) {
            may_stop |= change_names(fault, nodes.items[k]);
        }
    }
    return may_stop;
}

/* Returns whether a stall has ended because its VM had stopped, and not by an answer. */
static bool ends_with_vm(const struct lack_record *own, const struct lack_interval *stall)
{
    for (uint32_t i = 0; i < own->count; i++) {
        const struct lack_interval *down = &own->items[i];
        if (down->lack == LACK_RUNNING && down->from <= stall->until &&
            down->until >= stall->until) {
            return true;
        }
    }
    return false;
}

/* Returns whether a stall began with a fault of the VM's storage that spared the node `spared`. */
static bool begins_with_other_fault(const struct changes *all, const struct lack_interval *stall,
                                    uint32_t spared)
{
    for (uint32_t i = 0; i < all->count; i++) {
        const struct change *each = &all->items[i];
        if (each->is_fault && llabs(each->from - stall->from) < LACK_NOTABLE_NS &&
            bears_on(all, each, stall) &&
            !acts_on_machine(all, each, (struct scenario_part){SCENARIO_NODE, spared})) {
            return true;
        }
    }
    return false;
}

/* Returns whether a stall lay in a vacancy of its volume, but has waited for something else (C8). */
static bool only_coincides(const struct changes *all, const struct lack_record *own,
                           const struct lack_interval *stall, struct vacancy vacancy)
{
    if (vacancy.last_coordinator == SIM_NONE) {
        return false;
    }
    if (stall->until < vacancy.until) {
        return stall->has_ended && !ends_with_vm(own, stall);
    }
    return stall->until >= vacancy.until + RESUME_NS &&
           begins_with_other_fault(all, stall, vacancy.last_coordinator);
}

/* Returns whether the course of a stall shows that it has waited for no coordinator. */
static bool needs_no_coordinator(const struct changes *all, const struct lack_record *own,
                                 const struct lack_interval *stall)
{
    bool needs_none = true;
    for (uint32_t i = 0; i < vm_of(all, stall)->disk_count; i++) {
        const struct scenario_part place = place_of_disk(all, stall, i);
        if (place.kind == SCENARIO_VOLUME) {
            needs_none &= only_coincides(
                all, own, stall,
                disks_find_vacancy(all->judge, place.index, stall->from, stall->until));
        }
    }
    return needs_none;
}

/* Gives a lack of storage or of copies its cause, if only one fault qualifies. */
static void find_only_fault(const struct changes *all, const struct lack_record *own,
                            struct lack_interval *lack)
{
    struct {
        uint32_t count, item;
    } recent = {0}, older = {0};
    const bool is_stall = lack->cause.reason == BY_STALL;
    const sim_time latest = is_stall ? lack->from + LACK_NOTABLE_NS - 1 : lack->from;
    bool meets_maintenance = false;
    bool has_rival = is_stall && follows_holding_order(all, lack);

    for (uint32_t i = 0; i < all->count; i++) {
        const struct change *each = &all->items[i];
        if (each->from > latest) {
            continue;
        }
        if (!each->is_fault) {
            meets_maintenance |=
                each->until >= lack->from &&
                (each->item->kind == SCENARIO_PATCH || action_has(each->item, ACTION_SHUTS_DOWN));
        } else if (!is_in_force(all, each, lack->from)) {
            continue;
        } else if (!bears_on(all, each, lack)) {
            has_rival |= is_stall && each->from + RECENT_NS >= lack->from &&
                         may_stop_coordinator(all, each, lack) &&
                         !needs_no_coordinator(all, own, lack);
        } else if (each->from + RECENT_NS >= lack->from) {
            recent.count++;
            recent.item = each->index;
        } else if (!is_stall || slows_requests(each->item)) {
            older.count++;
            older.item = each->index;
        }
    }

    if (has_rival) {
        return;
    }
    if (recent.count == 1) {
        lack->cause.item = recent.item;
    } else if (recent.count == 0 && older.count == 1 && !meets_maintenance) {
        lack->cause.item = older.item;
    }
}

/* ---- the cause of each interval (C1, C2) ---- */

/* Returns a fault that began with the lack, one that names its part if there is any, or NULL. */
static const struct change *find_fault(const struct changes *all, const struct lack_interval *lack)
{
    const struct change *found = NULL;
    for (uint32_t i = 0; i < all->count; i++) {
        const struct change *each = &all->items[i];
        if (each->is_fault && each->from == lack->from &&
            (lack->lack != LACK_DISKS || bears_on(all, each, lack)) &&
            (found == NULL || reach_of(all->scenario, each, lack) != NAMES_NOTHING)) {
            found = each;
        }
    }
    return found;
}

/* Returns the order that was under way for the lack's VM, or else the maintenance, or NULL. */
static const struct change *find_order(const struct changes *all, const struct lack_interval *lack)
{
    const struct change *maintenance = NULL;
    for (uint32_t i = 0; i < all->count; i++) {
        const struct change *each = &all->items[i];
        if (each->is_fault || each->from > lack->from || each->until < lack->from) {
            continue;
        }
        if (lack->subject.kind == SUBJECT_VM && each->vm == lack->subject.index) {
            return each;
        }
        if (each->item->kind == SCENARIO_MAINTENANCE &&
            (lack->cause.reason == BY_MAINTENANCE || lack->cause.reason == BY_OTHER_ORDER)) {
            return each;
        }
        if (each->item->kind == SCENARIO_PATCH || scenario_action_moves_many(each->item->kind) ||
            action_has(each->item, ACTION_SHUTS_DOWN) ||
            (holds_requests(each->item) && lack->cause.reason == BY_STALL)) {
            maintenance = each;
        }
    }
    return lack->from < all->first_fault_at ? maintenance : NULL;
}

/* Returns the node on which the VM ran at `at`: the one that it left next, or else its last. */
static uint32_t node_at(const struct judge *judge, const struct lack_record *own, sim_time at)
{
    for (uint32_t i = 0; i < own->count; i++) {
        if (own->items[i].lack == LACK_RUNNING && own->items[i].until > at) {
            return own->items[i].node;
        }
    }
    return judge_vm(judge, own->items[0].subject.index)->node;
}

static bool names_disk_of(const struct changes *all, const struct change *fault, uint32_t vm)
{
    for (uint32_t i = 0; i < all->scenario->vms[vm].disk_count; i++) {
        const uint32_t disk =
            scenario_place_of(all->scenario, judge_disk_location(all->judge, vm, i)).disk;
        if (disk != SIM_NONE && change_names(fault, (struct scenario_part){SCENARIO_DISK, disk})) {
            return true;
        }
    }
    return false;
}

/* Returns whether another fault of the VM's storage came after `fault`, and shortly before the stall. */
static bool has_later_rival(const struct changes *all, const struct change *fault,
                            const struct lack_interval *stall)
{
    for (uint32_t i = 0; i < all->count; i++) {
        const struct change *each = &all->items[i];
        if (each->is_fault && each->from > fault->from && each->from + RECENT_NS >= stall->from &&
            each->from < stall->from + LACK_NOTABLE_NS && bears_on(all, each, stall)) {
            return true;
        }
    }
    return false;
}

static bool stops_disks(const struct scenario_fault *fault)
{
    return fault->value[FAULT_DISK_DEAD] != QUANTITY_ABSENT ||
           fault->value[FAULT_DISK_STALL] != QUANTITY_ABSENT;
}

/* Blames a stall on a fault that made the VM's disk slow or unreliable for all of that time. */
static void find_disk_fault(const struct changes *all, const struct lack_record *own,
                            struct lack_interval *stall)
{
    for (uint32_t i = 0; i < all->count; i++) {
        const struct change *each = &all->items[i];
        if (each->item->kind != SCENARIO_FAULT || each->until == SIM_NEVER ||
            !names_disk_of(all, each, stall->subject.index)) {
            continue;
        }
        const sim_time latency_ns = max_i64(each->item->action.fault.value[FAULT_DISK_LATENCY], 0);
        const bool explains_wait =
            stops_disks(&each->item->action.fault) || stall->amount < latency_ns + LACK_NOTABLE_NS;
        if (stall->from > each->from - LACK_NOTABLE_NS &&
            stall->until < each->until + latency_ns + LACK_NOTABLE_NS &&
            (explains_wait || !has_later_rival(all, each, stall))) {
            stall->cause.item = each->index;
            stall->cause.is_just_the_fault =
                stall->has_ended && is_unavoidable(all, own, reach_of_storage(all->scenario, each));
        }
    }
}

/* Returns whether the failed requests of a VM are only the errors that faults have injected (C5). */
static bool are_injected_errors(const struct changes *all, const struct lack_record *own,
                                const struct lack_interval *failures)
{
    for (uint32_t i = 0; i < own->count; i++) {
        if (lack_is_lost_storage(&own->items[i])) {
            return false;
        }
    }

    uint64_t injected = 0;
    for (uint32_t j = 0; j < all->count; j++) {
        const struct change *each = &all->items[j];
        if (each->item->kind != SCENARIO_FAULT ||
            !names_disk_of(all, each, failures->subject.index)) {
            continue;
        }
        if (each->until == SIM_NEVER ||
            !is_unavoidable(all, own, reach_of_storage(all->scenario, each))) {
            return false;
        }
        const int64_t *value = each->item->action.fault.value;
        if (value[FAULT_READ_ERRORS] != QUANTITY_ABSENT ||
            value[FAULT_WRITE_ERRORS] != QUANTITY_ABSENT ||
            value[FAULT_FLUSH_ERRORS] != QUANTITY_ABSENT) {
            injected += judge_item(all->judge, each->index)->hits;
        }
    }
    return (uint64_t)failures->amount <= injected;
}

/* Blames a shortage of CPU time on a fault that took most of the VM's time throughout. */
static void find_processor_fault(const struct changes *all, const struct lack_record *own,
                                 struct lack_interval *shortage)
{
    for (uint32_t i = 0; i < all->count; i++) {
        const struct change *each = &all->items[i];
        if (each->item->kind != SCENARIO_FAULT) {
            continue;
        }
        const int64_t *values = each->item->action.fault.value;
        const bool takes_most =
            max_i64(values[FAULT_STEAL], values[FAULT_SLOW]) >= QUANTITY_WHOLE_PPB / 2;
        const enum reach reach = reach_of_machine(each, shortage);
        if (takes_most && reach != NAMES_NOTHING && shortage->from + LACK_NOTABLE_NS > each->from &&
            shortage->until - LACK_NOTABLE_NS < each->until) {
            shortage->cause.item = each->index;
            shortage->cause.is_just_the_fault =
                each->until != SIM_NEVER && is_unavoidable(all, own, reach);
        }
    }
}

/* Returns whether a stall fits the time in which OSDs of a volume were silent, and not yet marked down. */
static bool waits_for_silent_osds(const struct changes *all, uint32_t volume,
                                  const struct lack_interval *stall)
{
    const struct scenario_volume *own = all->scenario->volumes[volume];
    const struct judge_mirror *mirror = judge_mirror(all->judge, volume);
    const sim_time silence_ns = all->scenario->clusters[own->cluster].pool.ceph.silence_ns;
    const struct judge_ailment *ailment = mirror->last_ailment;
    while (ailment != NULL && ailment->from >= stall->until) {
        ailment = ailment->earlier;
    }
    return scenario_volume_is_on_ceph(own) && stall->part == NULL && ailment != NULL &&
           ailment->from >= stall->from - RECENT_NS && ailment->until > stall->from &&
           stall->amount >= silence_ns / 2 && stall->amount <= silence_ns + RECENT_NS;
}

static struct lack_awaited awaited_by(const struct changes *all, const struct lack_record *own,
                                      const struct lack_interval *stall)
{
    for (uint32_t i = 0; i < vm_of(all, stall)->disk_count; i++) {
        const struct scenario_part place = place_of_disk(all, stall, i);
        if (place.kind != SCENARIO_VOLUME) {
            continue;
        }
        if (waits_for_silent_osds(all, place.index, stall)) {
            return (struct lack_awaited){AWAITED_SILENT_OSDS, place.index, SIM_NONE};
        }
        const struct vacancy vacancy =
            disks_find_vacancy(all->judge, place.index, stall->from, stall->until);
        if (vacancy.last_coordinator != SIM_NONE && !only_coincides(all, own, stall, vacancy) &&
            !scenario_volume_is_on_ceph(all->scenario->volumes[place.index])) {
            return (struct lack_awaited){AWAITED_COORDINATOR, place.index,
                                         vacancy.last_coordinator};
        }
    }
    return (struct lack_awaited){.kind = AWAITED_UNKNOWN};
}

/* Returns whether the faults in force at `at`, without `ignored`, cut the last coordinator off. */
static bool is_cut_off(const struct changes *all, struct lack_awaited awaited, sim_time at,
                       const struct change *ignored)
{
    const struct scenario *scenario = all->scenario;
    struct storage_losses losses = {0};
    for (uint32_t i = 0; i < all->count; i++) {
        const struct change *each = &all->items[i];
        if (each != ignored && each->item->kind == SCENARIO_FAULT && each->from <= at &&
            is_in_force(all, each, at)) {
            disks_add_losses(scenario, &each->item->action.fault, &losses);
        }
    }

    const bool is_cut = disks_cut_off_coordinator(scenario, &losses, awaited);
    free(losses.items);
    return is_cut;
}

/* Returns whether the fault has stopped the last coordinator, or has taken its last way to the array or
 * to the cluster (C8). */
static bool takes_coordinator(const struct changes *all, const struct change *fault,
                              struct lack_awaited awaited)
{
    if (change_stops_machines(fault->item)) {
        return change_names(fault, (struct scenario_part){SCENARIO_NODE, awaited.last_coordinator});
    }
    return is_cut_off(all, awaited, fault->from, NULL) &&
           !is_cut_off(all, awaited, fault->from, fault);
}

/* Blames a stall on the last fault of the coordinator for whose successor it has waited. */
static void find_coordinator_fault(const struct changes *all, const struct lack_record *own,
                                   struct lack_interval *stall)
{
    const struct lack_awaited awaited = awaited_by(all, own, stall);
    const sim_time slack_ns = follows_holding_order(all, stall) ? 1 : LACK_NOTABLE_NS;
    sim_time latest = -1;
    for (uint32_t i = 0; awaited.kind == AWAITED_COORDINATOR && i < all->count; i++) {
        const struct change *each = &all->items[i];
        if (each->is_fault && is_in_force(all, each, stall->from) && each->from > latest &&
            each->from < stall->from + slack_ns && takes_coordinator(all, each, awaited)) {
            latest = each->from;
            stall->cause.item = has_later_rival(all, each, stall) ? SIM_NONE : each->index;
        }
    }
}

/* Gives a stall, a pause or a stop the cause of the loss of storage in which it begins. A request can
 * be under way when the storage is lost, so a stall may begin a little earlier. */
static void inherit_cause(const struct lack_record *own, struct lack_interval *lack)
{
    const bool is_stall = lack->cause.reason == BY_STALL;
    for (uint32_t i = 0; i < own->count; i++) {
        const struct lack_interval *loss = &own->items[i];
        const bool is_met = is_stall ? lack_overlap(loss, lack) > 0
                                     : loss->from <= lack->from && loss->until >= lack->from;
        if (!lack_is_lost_storage(loss) || !is_met) {
            continue;
        }
        if (loss->from >= lack->from + LACK_NOTABLE_NS) {
            lack->prolonged = (struct lack_cause){loss->cause.reason, loss->cause.item, false};
            lack->cause.is_just_the_fault = false;
            return;
        }

        const sim_time beyond_ns = lack->until - lack->from - lack_overlap(loss, lack);
        if (loss->cause.item != SIM_NONE) {
            lack->cause.item = loss->cause.item;
        }
        lack->prolonged = loss->prolonged;
        if (is_stall) {
            lack->part = loss->part;
        }
        lack->cause.is_just_the_fault = is_stall && loss->cause.is_just_the_fault &&
                                        lack->has_ended && beyond_ns < LACK_NOTABLE_NS;
        return;
    }
}

static bool is_down_for_storage(const struct lack_interval *lack)
{
    const struct outage *outage = lack->outage;
    return outage != NULL &&
           ((outage->cause == OUTAGE_STOPPED && outage->reason == REASON_STORAGE_LOST) ||
            (outage->cause == OUTAGE_PAUSE && lack->cause.item == SIM_NONE &&
             lack->amount >= LACK_NOTABLE_NS));
}

/* Gives the writes that a failover has lost the cause of the outage which the failover ended. */
static void inherit_from_outage(const struct lack_record *own, struct lack_interval *loss)
{
    for (uint32_t i = 0; i < own->count; i++) {
        const struct lack_interval *down = &own->items[i];
        if (down->lack == LACK_RUNNING && down->from <= loss->from && loss->from <= down->until) {
            loss->cause.item = down->cause.item;
        }
    }
}

/* ---- the second cause (C6) ---- */

/* The judge knows an outage by what has stopped the VM. If that was a later fault, this function makes
 * it the second cause. */
static void find_later_stop(const struct changes *all, struct lack_interval *down)
{
    const struct change *later = NULL;
    for (uint32_t i = 0; i < all->count; i++) {
        const struct change *each = &all->items[i];
        if (!each->is_fault || !change_stops_machines(each->item) || each->from < down->from ||
            each->from > down->until ||
            !change_names(each, (struct scenario_part){SCENARIO_NODE, down->node})) {
            continue;
        }
        if (later == NULL || each->from < later->from) {
            later = each;
        }
    }

    if (later != NULL && later->from > down->from) {
        down->prolonged = (struct lack_cause){down->cause.reason, later->index, false};
        down->cause.reason =
            down->outage->stopped > down->from ? BY_CUT_OFF_HOST : BY_PROLONGED_PAUSE;
    } else if (later == NULL && down->outage->stopped > down->from) {
        /* An order has stopped the node. */
        down->prolonged = (struct lack_cause){down->cause.reason, SIM_NONE, false};
        down->cause.reason = BY_CUT_OFF_HOST;
    }
}

static bool cuts_power(const struct scenario_item *fault)
{
    return fault->kind != SCENARIO_FAULT ||
           fault->action.fault.value[FAULT_CRASH] != QUANTITY_ABSENT ||
           fault->action.fault.value[FAULT_REBOOT] != QUANTITY_ABSENT;
}

/* Finds the power cut of a frozen node that still had the VM, and booted it afterwards. */
static void find_cut_after_freeze(const struct changes *all, struct lack_interval *down)
{
    for (uint32_t i = 0; i < all->count; i++) {
        const struct change *each = &all->items[i];
        if (each->is_fault && cuts_power(each->item) && each->from > down->from &&
            each->from < down->until && down->has_restarted && down->outage->to == down->node &&
            change_names(each, (struct scenario_part){SCENARIO_NODE, down->node})) {
            down->prolonged = (struct lack_cause){BY_HOST_OFF, each->index, false};
            return;
        }
    }
}

/* Returns whether a fault stops the array or the file server of a VM, or the drive under its disk. */
static bool stops_storage_of(const struct changes *all, const struct change *fault, uint32_t vm)
{
    if (!change_stops_machines(fault->item)) {
        return stops_disks(&fault->item->action.fault) && names_disk_of(all, fault, vm);
    }

    for (uint32_t i = 0; i < all->scenario->vms[vm].disk_count; i++) {
        const struct scenario_part server =
            scenario_place_of(all->scenario, judge_disk_location(all->judge, vm, i)).server;
        if (server.kind == SCENARIO_SAN && change_names(fault, server)) {
            return true;
        }
    }
    return false;
}

/* Returns since when a node has tried to start the VM, or SIM_NEVER if that is not known. Without a
 * cluster, the phase of the start also includes the wait for the node or for an administrator. */
static sim_time start_of_restart(const struct outage *outage)
{
    const sim_time placed_at = outage->part_ended[OUTAGE_PLACEMENT];
    const sim_time from = placed_at != 0 ? placed_at : outage->part_ended[OUTAGE_START];
    if (from == 0) {
        return SIM_NEVER;
    }
    return outage->hold != NULL ? max_i64(from, outage->hold->until) : from;
}

/* Finds a fault that kept the storage from a VM whose start has failed for lack of it, or whose start
 * and boot took longer than its boot time. */
static void find_delay_of_start(const struct changes *all, struct lack_interval *down)
{
    const uint32_t vm = down->subject.index;
    const bool has_failed =
        down->outage->failed && down->outage->wait_cause == CAUSE_STORAGE_OFFLINE;
    if (!(down->has_ended ? down->has_restarted : has_failed)) {
        return;
    }
    const sim_time from = down->has_ended ? start_of_restart(down->outage) : down->from;
    if (down->has_ended &&
        down->until - all->scenario->vms[vm].failover.boot_ns - LACK_NOTABLE_NS < from) {
        return;
    }

    for (uint32_t i = 0; i < all->count; i++) {
        const struct change *each = &all->items[i];
        if (each->is_fault && each->index != down->cause.item && stops_storage_of(all, each, vm) &&
            min_i64(change_end(all, each), down->until) - max_i64(each->from, from) >=
                LACK_NOTABLE_NS) {
            down->prolonged = (struct lack_cause){BY_BROKEN_STORAGE, each->index, false};
            return;
        }
    }
}

/* Finds a fault that began during the first cause, and kept up the lack after that had ended. */
static void find_successor(const struct changes *all, const struct change *first,
                           struct lack_interval *lack)
{
    const sim_time end = change_end(all, first);
    for (uint32_t i = 0; i < all->count; i++) {
        const struct change *each = &all->items[i];
        const sim_time own_end = each->is_fault ? change_end(all, each) : 0;
        const bool ends_with_lack = lack->has_ended ? own_end > lack->until - LACK_NOTABLE_NS &&
                                                          own_end < lack->until + LACK_NOTABLE_NS
                                                    : own_end == SIM_NEVER;
        if (each->from > lack->from && each->from <= end && end < lack->until && own_end > end &&
            ends_with_lack && reach_of(all->scenario, each, lack) != NAMES_NOTHING) {
            lack->prolonged = (struct lack_cause){lack->cause.reason, each->index, false};
            return;
        }
    }
}

/* ---- all causes ---- */

static bool was_paused_for_lost_storage(const struct changes *all, const struct lack_interval *lack)
{
    const struct storage_pause *first =
        judge_storage_pauses(all->judge, lack->subject.index, lack->from, lack->until).first;
    return first != NULL && (first->cause == PAUSED_BY_LOST_SHARE ||
                             (first->cause == PAUSED_BY_VOLUME && first->reason == CSV_NO_QUORUM));
}

/* Returns whether the lack is one of storage or of copies that can begin well after its fault (C7). */
static bool follows_its_fault(const struct lack_interval *lack)
{
    switch (lack->cause.reason) {
    case BY_OFFLINE_VOLUME:
    case BY_MISSING_COPY:
    case BY_CRITICAL_REPLICA:
    case BY_WARNED_REPLICA:
        return true;
    default:
        return false;
    }
}

static void find_cause(const struct changes *all, const struct lack_record *own,
                       struct lack_interval *lack)
{
    if (lack->subject.kind == SUBJECT_VM && lack->node == SIM_NONE) {
        lack->node = node_at(all->judge, own, lack->from);
    }

    /* A total and a shortage of CPU time have no exact start, by which a cause could be found. */
    const bool is_total = lack->cause.reason == BY_BUSY_HOST || lack->from == judge_now(all->judge);
    if (lack->cause.item != SIM_NONE || is_total) {
        return;
    }

    if (lack->cause.reason == BY_HOST_OFF || lack->cause.reason == BY_HOST_FROZEN) {
        find_later_stop(all, lack);
    }
    if (lack->cause.reason == BY_HOST_FROZEN) {
        find_cut_after_freeze(all, lack);
    }
    const struct change *fault = lack->cause.reason != BY_STALL ? find_fault(all, lack) : NULL;
    if (fault != NULL) {
        lack->cause.item = fault->index;
        lack->cause.is_just_the_fault = is_just_the_fault(all, own, fault, lack);
        if (lack->prolonged.reason == BY_NOTHING && fault->until < lack->until) {
            find_successor(all, fault, lack);
        }
    } else {
        const struct change *order = find_order(all, lack);
        lack->cause.item = order != NULL ? order->index : SIM_NONE;
        if (order != NULL && order->until > order->from && lack->lack == LACK_REACHABILITY) {
            find_successor(all, order, lack);
        }
    }
    if (lack->cause.item == SIM_NONE && follows_its_fault(lack)) {
        find_only_fault(all, own, lack);
    }

    if (lack->outage != NULL && lack->prolonged.reason == BY_NOTHING &&
        !is_down_for_storage(lack)) {
        find_delay_of_start(all, lack);
    }
}

/* Completes the causes that depend on those of the subject's other lacks. */
static void refine_cause(const struct changes *all, const struct lack_record *own,
                         struct lack_interval *lack)
{
    if (lack->cause.reason == BY_STALL) {
        find_only_fault(all, own, lack);
        find_coordinator_fault(all, own, lack);
        find_disk_fault(all, own, lack);
        inherit_cause(own, lack);
        lack->awaited = awaited_by(all, own, lack);
    } else if (is_down_for_storage(lack)) {
        if (lack->cause.item == SIM_NONE && was_paused_for_lost_storage(all, lack)) {
            find_only_fault(all, own, lack);
        }
        inherit_cause(own, lack);
    } else if (lack->cause.reason == BY_FAILED_REQUESTS) {
        lack->cause.is_just_the_fault = are_injected_errors(all, own, lack);
    } else if (lack->cause.reason == BY_BUSY_HOST) {
        find_processor_fault(all, own, lack);
    } else if (lack->cause.reason == BY_LOST_WRITES && lack->cause.item == SIM_NONE) {
        inherit_from_outage(own, lack);
    }
}

void causes_find(struct lack_record *record, const struct judge *judge)
{
    const struct changes all = changes_open(judge);
    for (uint32_t first = 0; first < record->count;) {
        const struct lack_record own = lack_record_of(record, record->items[first].subject);
        for (uint32_t i = 0; i < own.count; i++) {
            find_cause(&all, &own, &own.items[i]);
        }
        for (uint32_t i = 0; i < own.count; i++) {
            refine_cause(&all, &own, &own.items[i]);
        }
        first += own.count;
    }
    free(all.items);
}
