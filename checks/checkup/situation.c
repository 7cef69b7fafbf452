/* checks/checkup/situation.c - builds a situation from the parts that are down and the orders
 * given so far. */
#include "checks/checkup/situation.h"

#include "checks/judge/cluster/judge_cluster.h"
#include "checks/judge/cluster/judge_memory.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/oracles/trackers/settling.h"
#include "checks/spare/lasting_faults.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/rules/fault_rules.h"
#include "language/rules/volume_rules.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/action.h"
#include "language/timeline/fault_parts.h"
#include "language/timeline/item.h"
#include "sim/basics.h"

#include <string.h>

#define UNBOUND_NS (60 * SIM_S) /* How long a NIC counts as unbound after it has dropped a frame. */
/* The time between assumed losses. It is long, so that a dynamic quorum adjusts after each. */
#define ASSUMED_LOSS_GAP_NS (86400 * SIM_S)
/* A fault or order has shown its effects after NOTICE_MIN_NS or, while a part is down, after this
 * many leases if that is longer. Shorter times risk passing a checkup before the harm appears. */
#define NOTICE_LEASES 2
#define NOTICE_MIN_NS SIM_S

/* ---- what is down ---- */

/* Records that the part has been down since `at`, unless it already counts as down. */
static void add_loss(struct situation *s, struct scenario_part part, sim_time at)
{
    if (spare_is_up(&s->spare, part)) {
        s->losses[s->spare.count++] = (struct spare_loss){part, at};
    }
}

static void add_losses(struct situation *s, const struct scenario_parts *parts, sim_time at)
{
    for (uint32_t i = 0; i < parts->count; i++) {
        add_loss(s, parts->items[i], at);
    }
}

/* Returns the machine of a link, the server of a storage place, or else the part itself. A
 * controller is replaced by its array. */
static struct scenario_part owning_part(const struct scenario *scenario, struct scenario_part part)
{
    if (part.kind == SCENARIO_LINK) {
        part = scenario->links[part.index].machine;
    } else if (scenario_is_place(part)) {
        part = scenario_place(scenario, part).server;
    }
    if (part.kind == SCENARIO_CONTROLLER) {
        return (struct scenario_part){SCENARIO_SAN, scenario->controllers[part.index].san};
    }
    return part;
}

/* Returns whether the part is a node of the cluster, or serves its witness or a volume. */
static bool cluster_uses(const struct scenario *scenario, const struct scenario_cluster *cluster,
                         struct scenario_part part)
{
    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        const struct scenario_place place = scenario_volume_place(scenario, &cluster->volumes[i]);
        if (scenario_same_part(place.server, part)) {
            return true;
        }
    }
    return scenario_same_part(scenario_witness_server(scenario, cluster->witness), part) ||
           fault_has_part(&cluster->nodes, part);
}

/* Returns whether the part is the VM, its node, or the server of one of its disks or CDs. */
static bool vm_uses(const struct situation *s, uint32_t vm, struct scenario_part part)
{
    const struct scenario_parts *cds = &s->vms[vm].at_site->cds;
    for (uint32_t i = 0; i < cds->count; i++) {
        if (scenario_same_part(owning_part(s->scenario, cds->items[i]), part)) {
            return true;
        }
    }

    const struct scenario_vm_disk *disk;
    for (uint32_t cursor = 0; (disk = situation_next_disk(s, vm, &cursor)) != NULL;) {
        if (scenario_same_part(scenario_place_of(s->scenario, disk).server, part)) {
            return true;
        }
    }
    return scenario_same_part(part, node_part(s->vms[vm].node)) ||
           (part.kind == SCENARIO_VM && part.index == vm);
}

/* Gives the skip reason to the clusters and VMs that use the part. */
static void skip_users(struct situation *s, struct scenario_part part, enum skip_reason reason)
{
    const struct scenario *scenario = s->scenario;
    if (part.kind == SCENARIO_NETWORK) {
        for (uint32_t i = 0; i < scenario->link_count; i++) {
            if (scenario_route(scenario, scenario->links[i].network, part.index).exists) {
                skip_users(s, scenario->links[i].machine, reason);
            }
        }
    } else if (part.kind == SCENARIO_LINE) {
        uint32_t network = scenario->lines[part.index].between.items[0];
        skip_users(s, (struct scenario_part){SCENARIO_NETWORK, network}, reason);
    }
    const struct scenario_part owner = owning_part(scenario, part);
    if (owner.kind == SCENARIO_NODE || owner.kind == SCENARIO_SAN) {
        s->skip_reason = reason;
    }
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        if (cluster_uses(scenario, &scenario->clusters[i], owner)) {
            s->clusters[i].skip_reason = reason;
        }
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (vm_uses(s, i, owner)) {
            s->vms[i].skip_reason = reason;
        }
    }
}

struct skip_context {
    struct situation *situation;
    enum skip_reason reason;
};

/* Calls skip_users for one part of a fault. A switch counts as its whole network. */
static void skip_users_callback(void *context, struct scenario_part part)
{
    const struct skip_context *skip = context;
    if (part.kind == SCENARIO_ONE_SWITCH) {
        part = (struct scenario_part){SCENARIO_NETWORK,
                                      skip->situation->scenario->switches[part.index].network};
    }
    skip_users(skip->situation, part, skip->reason);
}

/* Gives the skip reason to the clusters and VMs that use any target of the fault. */
static void skip_users_of_targets(struct situation *s, const struct scenario_fault *fault,
                                  enum skip_reason reason)
{
    fault_each_part(fault, FAULT_ROLE_TARGET | FAULT_ROLE_PATH_END | FAULT_ROLE_CLAIMED,
                    skip_users_callback, &(struct skip_context){s, reason});
}

/* Adds the effects of a fault that has started: the parts that it keeps down, and the skip
 * reasons that it causes. */
static void read_fault(struct situation *s, const struct scenario_item *item,
                       const struct judge_item *observed)
{
    const struct scenario_fault *fault = &item->action.fault;
    bool is_active = observed->ended_at == SIM_NEVER;

    for (uint32_t i = 0; i < fault->machines.count && is_active; i++) {
        const struct scenario_part machine = fault->machines.items[i];
        if (machine.kind == SCENARIO_VM && fault->value[FAULT_FREEZE] != QUANTITY_ABSENT &&
            !spare_is_guest_monitored(s->vms[machine.index].at_site)) {
            s->vms[machine.index].skip_reason = SKIP_LASTING_FAULT;
        }
    }

    if (fault->value[FAULT_CORRUPT_REPAIRED] != QUANTITY_ABSENT && observed->hits > 0) {
        skip_users_of_targets(s, fault, SKIP_DAMAGED);
    }
    if (fault->value[FAULT_CLAIMS] != QUANTITY_ABSENT && !is_active) {
        sim_time effects_end_at = observed->ended_at + settling_time_after_fault(item);
        s->disturbed_at = max_i64(s->disturbed_at, min_i64(effects_end_at, s->now));
    }

    if (!is_active || !settling_is_lasting_fault(item)) {
        return; /* read_machines finds the machines without power. */
    }
    if (spare_is_loss(fault)) {
        add_losses(s, &fault->links, observed->started_at);
        add_losses(s, &fault->disks, observed->started_at);
        if (fault->target == SCENARIO_FAULT_SWITCH) {
            add_loss(s, fault->at_switch, observed->started_at);
        }
        add_losses(s, &fault->cut, observed->started_at);
    } else if (fault->for_ns != QUANTITY_ABSENT) {
        s->disturbed_at = s->now;
    } else if (lasting_silences_links(s->scenario, fault)) {
        add_losses(s, &fault->links, observed->started_at);
    } else {
        s->degradations[s->degradation_count++] = (uint32_t)(item - s->scenario->timeline);
    }
}

/* Counts a partition as the loss of a link (lasting_faults.h L2), and returns whether it could. It
 * cannot if that would cost a member, because the partition itself may cost none, or another. */
static bool add_partition(struct situation *s, const struct scenario_fault *fault, sim_time at)
{
    const struct scenario *scenario = s->scenario;
    const uint32_t link = lasting_partitioned_link(scenario, fault);
    if (link == SIM_NONE) {
        return false;
    }
    const struct spare before = s->spare;
    add_loss(s, (struct scenario_part){SCENARIO_LINK, link}, at);
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        if (spare_members(&before, &scenario->clusters[i]) !=
            spare_members(&s->spare, &scenario->clusters[i])) {
            s->spare = before;
            return false;
        }
    }
    return true;
}

/* Decides what is still required under each endless fault that takes no part down. All losses have
 * to be known, because requests may take a slow network in place of a lost one. */
static void read_degradations(struct situation *s)
{
    for (uint32_t i = 0; i < s->degradation_count; i++) {
        const struct scenario_fault *fault =
            &s->scenario->timeline[s->degradations[i]].action.fault;
        const sim_time added_ns = lasting_added_round_trip(s->scenario, fault);
        const bool is_alone =
            s->degradation_count == 1 && (s->spare.count == 0 || s->scenario->volume_count == 0);
        if (added_ns > 0 && is_alone && added_ns <= lasting_bearable_round_trip(s->scenario)) {
            s->skip_reason = SKIP_LASTING_FAULT; /* This covers only orders, replicas and paths. */
        } else if (!add_partition(s, fault, judge_action_start(s->judge, s->degradations[i]))) {
            skip_users_of_targets(s, fault, SKIP_LASTING_FAULT);
        }
    }
}

/* Records as down the machines that are off, the drives in maintenance, and the nodes that are
 * quarantined or outside their cluster. */
static void read_machines(struct situation *s)
{
    const struct scenario *scenario = s->scenario;
    for (enum scenario_part_kind kind = 0; kind < SCENARIO_PART_KINDS; kind++) {
        const sim_time *since = s->health->down_since[kind];
        for (uint32_t i = 0; since != NULL && i < scenario_part_count(scenario, kind); i++) {
            if (since[i] != SIM_NEVER) {
                add_loss(s, (struct scenario_part){kind, i}, since[i]);
            }
        }
    }
    for (uint32_t i = 0; i < scenario->disk_count; i++) {
        if (judge_drive_state(s->judge, i) == POOL_DRIVE_IN_MAINTENANCE) {
            add_loss(s, (struct scenario_part){SCENARIO_DISK, i}, s->now);
        }
    }
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct scenario_cluster *cluster = &scenario->clusters[i];
        for (uint32_t k = 0; k < cluster->nodes.count; k++) {
            enum member_phase phase = judge_cluster(s->judge, i)->members[k].phase;
            bool has_yet_to_join =
                phase == PHASE_ABSENT &&
                scenario_lists_node(&cluster->joins_later, cluster->nodes.items[k].index);
            if (phase >= PHASE_QUARANTINED || has_yet_to_join) {
                add_loss(s, cluster->nodes.items[k], 0);
            }
        }
    }
}

/* Returns whether the world had fully recovered before the current losses began. Only a checkup
 * proves recovery from earlier faults. */
static bool had_recovered(const struct situation *s)
{
    const struct judge_health *health = s->health;
    if (s->spare.count == 0) {
        return true;
    }
    sim_time recovered_at = health->whole_at > health->returned_at ? health->whole_at : SIM_NEVER;
    if (health->returned_at == 0) {
        recovered_at = min_i64(recovered_at, SPARE_STARTUP_NS);
    }
    for (uint32_t i = 0; i < s->spare.count; i++) {
        if (s->losses[i].at < recovered_at) {
            return false;
        }
    }
    for (uint32_t i = 0; i < s->scenario->item_count; i++) {
        sim_time started_at = judge_action_start(s->judge, i);
        if (s->scenario->timeline[i].kind == SCENARIO_REPLACE_DISK && started_at != SIM_NEVER &&
            started_at >= health->whole_at) {
            return false; /* A new drive has no copies yet. */
        }
    }
    return true;
}

/* Returns whether the item, which must be a fault, does nothing but take nodes down. */
static bool is_node_loss(const struct scenario_item *item)
{
    const struct scenario_fault *fault = &item->action.fault;
    for (uint32_t i = 0; i < fault->machines.count; i++) {
        if (fault->machines.items[i].kind != SCENARIO_NODE) {
            return false;
        }
    }
    return spare_is_loss(fault) && !settling_is_lasting_fault(item);
}

/* Returns whether all faults were losses of nodes, and all orders concerned VMs, since the last
 * checkup at which every machine ran (or since the start). */
static bool have_only_nodes_failed(const struct situation *s)
{
    sim_time recovered_at = max_i64(s->health->all_up_at, SPARE_STARTUP_NS);
    for (uint32_t i = 0; i < s->scenario->item_count; i = scenario_next_listed(s->scenario, i)) {
        const struct scenario_item *item = &s->scenario->timeline[i];
        const struct judge_item *observed = judge_item(s->judge, i);
        if (observed->started_at == SIM_NEVER || observed->ended_at < s->health->all_up_at) {
            continue;
        }
        if (item_is_order(item) && item_named_vm(item) == SIM_NONE) {
            return false;
        }
        if (item->kind == SCENARIO_FAULT &&
            (observed->started_at < recovered_at || !is_node_loss(item))) {
            return false;
        }
    }
    return true;
}

/* ---- which VMs should run ---- */

/* Updates from one power order whether the administrator wants the VM to run. */
static void read_power(struct situation_vm *vm, enum scenario_power_verb verb,
                       const struct judge_item *observed)
{
    if (verb != SCENARIO_CRASH && observed->started_at >= vm->last_order_at) {
        bool is_resuming = verb == SCENARIO_RESUME || verb == SCENARIO_THAW;
        if (!is_resuming || observed->outcome == OUTCOME_SUCCEEDED) {
            vm->should_run = is_resuming || verb == SCENARIO_POWER_ON || verb == SCENARIO_REBOOT;
            vm->last_order_at = observed->started_at;
        }
    }
}

/* A callback for the parts of an order that overrides safeguards. It gives SKIP_OVERRIDDEN to
 * the named VM, or to the cluster of the named node. */
static void mark_overridden(void *context, struct scenario_part part)
{
    struct situation *s = context;
    uint32_t cluster =
        part.kind == SCENARIO_NODE ? s->scenario->nodes[part.index].cluster : SIM_NONE;
    if (part.kind == SCENARIO_VM) {
        s->vms[part.index].skip_reason = SKIP_OVERRIDDEN;
    } else if (cluster != SIM_NONE) {
        s->clusters[cluster].skip_reason = SKIP_OVERRIDDEN;
    }
}

/* A callback for the parts of an evict or join order. It marks the node's cluster as changed. */
static void mark_membership_changed(void *context, struct scenario_part node)
{
    struct situation *s = context;
    if (node.kind == SCENARIO_NODE && s->scenario->nodes[node.index].cluster != SIM_NONE) {
        s->clusters[s->scenario->nodes[node.index].cluster].membership_changed = true;
    }
}

/* Returns whether `file` is `path`, or lies in a folder of that name. */
static bool lies_at(const char *file, const char *path)
{
    const size_t length = strlen(path);
    return file != NULL && strncmp(file, path, length) == 0 &&
           (file[length] == '\0' || file[length] == '/');
}

/* Returns whether the disk may depend on the file at `path` of its volume. A parent from a volume's
 * image may have any other file of that volume as its own parent. */
static bool disk_may_need(const struct scenario_vm_disk *disk, const struct scenario_volume *volume,
                          const char *path)
{
    return lies_at(disk->path, path) || lies_at(disk->parent, path) ||
           (disk->parent != NULL && volume->image != NULL);
}

/* Marks as damaged each VM that depends on the file that an order has deleted, renamed or resized.
 * A VM may do without a file in its snapshot folder, and may bear a new size. In those cases it
 * counts as damaged only while it fails to start for lack of a file. */
static void mark_file_users_damaged(struct situation *s, const struct scenario_item *order)
{
    const struct scenario_part volume = {SCENARIO_VOLUME, item_index(order, "volume")};
    const struct scenario_volume *config = s->scenario->volumes[volume.index];
    char path[CSV_PATH_BYTES];
    (void)volume_path_normalise(config, item_text(order, "path"), path);
    for (uint32_t vm = 0; vm < s->scenario->vm_count; vm++) {
        const char *folder = s->vms[vm].at_site->folder.path;
        const bool is_in_folder = folder != NULL && lies_at(path, folder);
        const struct scenario_vm_disk *disk;
        for (uint32_t cursor = 0; (disk = situation_next_disk(s, vm, &cursor)) != NULL;) {
            const bool is_needed = disk_may_need(disk, config, path);
            if (scenario_same_part(disk->on, volume) &&
                (s->health->vms[vm].lacked_file ? is_needed || is_in_folder
                                                : is_needed && order->kind != SCENARIO_PUT_FILE)) {
                s->vms[vm].skip_reason = SKIP_DAMAGED;
            }
        }
    }
}

/* Returns whether the order may have left its VM or cluster without the usual guarantees. A VM that
 * has been taken from a dead host keeps them. */
static bool overrides_safeguards(const struct scenario_item *item,
                                 const struct judge_item *observed)
{
    if (item->kind == SCENARIO_FORCE_LUNS) {
        return item_index(item, "to") == SIM_NONE || observed->ended_at == SIM_NEVER ||
               observed->outcome != OUTCOME_SUCCEEDED;
    }
    return item->kind == SCENARIO_FORCE_QUORUM || item->kind == SCENARIO_PREVENT_QUORUM ||
           item->kind == SCENARIO_FORCE_RESUME ||
           (item->kind == SCENARIO_FAIL_OVER && item_chooses(item, "how", "unplanned"));
}

/* Adds the effects of an order on the VMs and clusters that it names. */
static void read_order(struct situation *s, const struct scenario_item *item,
                       const struct judge_item *observed)
{
    uint32_t index = item_named_vm(item);
    if (overrides_safeguards(item, observed)) {
        item_each_part(item, mark_overridden, s);
    } else if (action_has(item, ACTION_EVICTS) || item->kind == SCENARIO_JOIN) {
        item_each_part(item, mark_membership_changed, s);
    } else if (item->kind == SCENARIO_DELETE_FILE || item->kind == SCENARIO_RENAME_FILE ||
               item->kind == SCENARIO_PUT_FILE) {
        mark_file_users_damaged(s, item);
    }
    if (index == SIM_NONE || scenario_action_moves_one(item->kind)) {
        return;
    }
    struct situation_vm *vm = &s->vms[index];
    vm->was_ordered = true;
    if (item->kind == SCENARIO_REPLICATE &&
        (item_chooses(item, "do", "pause") || item_flag(item, "hold"))) {
        vm->was_paused_as_replica = true;
    }
    if (item->kind == SCENARIO_POWER) {
        read_power(vm, item->action.power.verb, observed);
    } else if (action_has(item, ACTION_REPLACES_FILES) && observed->outcome != OUTCOME_SUCCEEDED) {
        vm->skip_reason = SKIP_DAMAGED; /* The VM's disks may be half replaced. */
    }
}

/* Adds the effects of all faults and orders that have started, and updates `disturbed_at`. */
static void read_timeline(struct situation *s)
{
    for (uint32_t i = 0; i < s->scenario->item_count; i = scenario_next_listed(s->scenario, i)) {
        const struct scenario_item *item = &s->scenario->timeline[i];
        const struct judge_item *observed = judge_item(s->judge, i);
        if (observed->started_at == SIM_NEVER ||
            (item->kind != SCENARIO_FAULT && !item_is_order(item))) {
            continue;
        }
        s->disturbed_at =
            max_i64(s->disturbed_at,
                    observed->ended_at != SIM_NEVER ? observed->ended_at : observed->started_at);
        if (item->kind == SCENARIO_FAULT) {
            read_fault(s, item, observed);
        } else if (observed->outcome != OUTCOME_REFUSED) {
            read_order(s, item, observed);
        }
    }
}

/* Returns the host memory that the VM needs. */
static int64_t vm_footprint_bytes(const struct situation *s, uint32_t vm)
{
    const struct scenario_vm *config = &s->scenario->vms[vm];
    int64_t assigned =
        config->dynamic.source != NULL
            ? judge_memory(s->judge, (struct scenario_part){SCENARIO_VM, vm})->assigned.now
            : 0;
    return spare_footprint(max_i64(config->startup_bytes, assigned / s->scenario->divisor));
}

bool situation_is_corrupted(const struct situation *s, struct scenario_part part)
{
    const struct scenario_place place = scenario_place(s->scenario, part);
    if (scenario_place_is_mirror(place)) {
        const struct scenario_parts *drives = &s->scenario->clusters[place.server.index].pool.disks;
        for (uint32_t i = 0; i < drives->count; i++) {
            if (s->health->has_lied[drives->items[i].index]) {
                return true;
            }
        }
    }
    return place.disk != SIM_NONE && s->health->has_lied[place.disk];
}

/* Returns the skip reason that follows from the health of the VM and its disks, or SKIP_NONE. */
static enum skip_reason health_skip_reason(const struct situation *s, uint32_t vm)
{
    const struct scenario_vm_disk *disk;
    for (uint32_t cursor = 0; (disk = situation_next_disk(s, vm, &cursor)) != NULL;) {
        if (situation_is_corrupted(s, disk->on)) {
            return SKIP_DAMAGED;
        }
    }
    if (s->health->vms[vm].lacked_room) {
        return SKIP_STORAGE_FULL;
    }
    return s->health->vms[vm].is_handled ? SKIP_OWN_SOFTWARE : SKIP_NONE;
}

/* Returns whether a `power` item has frozen the VM's guest. That lasts as a fault without `for`
 * does. */
static bool is_frozen_by_order(const struct situation *s, uint32_t vm)
{
    for (uint32_t i = 0; i < s->scenario->item_count; i++) {
        const struct scenario_item *item = &s->scenario->timeline[i];
        if (item->kind == SCENARIO_POWER && item->action.power.verb == SCENARIO_FREEZE &&
            item_named_vm(item) == vm && judge_action_start(s->judge, i) != SIM_NEVER) {
            return true;
        }
    }
    return false;
}

/* Fills in the VM's site, node, state, skip reason and memory use from the judge's facts. */
static void read_vm(struct situation *s, uint32_t index)
{
    const struct scenario_vm *config = &s->scenario->vms[index];
    const struct judge_vm *observed = judge_vm(s->judge, index);
    const struct judge_replica *replica = judge_replica(s->judge, index);
    struct situation_vm *vm = &s->vms[index];
    vm->at_site = replica != NULL
                      ? scenario_site_vm(s->scenario, config->replica.site_vms[replica->primary])
                      : config;
    bool has_run = observed->node != SIM_NONE &&
                   scenario_vm_on(s->scenario, index, observed->node) == vm->at_site;
    vm->node = has_run ? observed->node : vm->at_site->node;
    vm->runs = observed->state == JUDGE_VM_RUNNING;
    vm->should_run = observed->node != SIM_NONE || (config->running && !config->awaits_import);
    vm->skip_reason = health_skip_reason(s, index);
    if (vm->skip_reason == SKIP_NONE && observed->hangs && is_frozen_by_order(s, index) &&
        !spare_is_guest_monitored(vm->at_site)) {
        vm->skip_reason = SKIP_LASTING_FAULT;
    }
    bool has_memory =
        vm->runs || observed->state == JUDGE_VM_PAUSED || observed->state == JUDGE_VM_FROZEN;
    /* A cluster keeps the memory of a VM that waits for room on its storage. */
    bool awaits_room = vm->at_site->cluster != SIM_NONE && s->health->vms[index].lacked_room &&
                       !s->health->vms[index].is_left_off;
    s->allocations[index] = (struct spare_allocation){
        .node = has_memory || awaits_room ? vm->node : SIM_NONE,
        .bytes = vm_footprint_bytes(s, index),
    };
}

/* Computes the LUN groups: VMs are in one group if they share a LUN that only one node can own
 * at a time. */
static void find_lun_groups(struct situation *s)
{
    const struct scenario *scenario = s->scenario;
    /* For each LUN, 1 + the last VM seen on it, or 0. */
    uint32_t *last_users = arena_alloc(&s->arena, scenario->lun_count * sizeof *last_users);
    s->lun_groups = arena_alloc(&s->arena, scenario->vm_count * sizeof *s->lun_groups);
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        const struct scenario_vm_disk *disk;
        s->lun_groups[vm] = vm;
        for (uint32_t cursor = 0; (disk = situation_next_disk(s, vm, &cursor)) != NULL;) {
            const struct scenario_place place = scenario_place_of(scenario, disk);
            if (!place.has_one_owner || place.lun == SIM_NONE) {
                continue;
            }
            uint32_t joined =
                last_users[place.lun] > 0 ? s->lun_groups[last_users[place.lun] - 1] : vm;
            for (uint32_t i = 0; i < vm; i++) {
                if (s->lun_groups[i] == joined) {
                    s->lun_groups[i] = vm;
                }
            }
            last_users[place.lun] = vm + 1;
        }
    }
}

/* Returns whether the cluster needs a domain controller to start, and none is up. */
static bool lacks_domain_controller(const struct situation *s,
                                    const struct scenario_cluster *cluster)
{
    const struct scenario_parts *controllers = &cluster->placement.domain_controllers;
    for (uint32_t i = 0; i < controllers->count; i++) {
        const struct scenario_part part = controllers->items[i];
        bool is_up =
            part.kind == SCENARIO_VM ? s->vms[part.index].runs : spare_is_up(&s->spare, part);
        if (is_up) {
            return false;
        }
    }
    return controllers->count > 0;
}

/* Returns whether the cluster has remaining members, and exactly these nodes report quorum. */
static bool has_observed_quorum(const struct situation *s, uint32_t cluster)
{
    member_set members = s->clusters[cluster].members;
    for (uint32_t i = 0; i < s->scenario->clusters[cluster].nodes.count; i++) {
        bool is_member = (members >> i & 1U) != 0;
        if (judge_cluster(s->judge, cluster)->members[i].quorum != is_member) {
            return false;
        }
    }
    return members != 0;
}

/* Returns the bit set of the cluster's nodes that stay members during their quarantine. */
static member_set members_in_quarantine(const struct situation *s, uint32_t cluster)
{
    member_set set = 0;
    for (uint32_t i = 0; i < s->scenario->clusters[cluster].nodes.count; i++) {
        if (judge_cluster(s->judge, cluster)->members[i].up_in_quarantine) {
            set |= member_set_of(i);
        }
    }
    return set;
}

/* Returns whether a volume or the witness of the cluster has silently lost or changed data. */
static bool has_corrupted_storage(const struct situation *s, const struct scenario_cluster *cluster)
{
    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        const struct scenario_part volume = {SCENARIO_VOLUME, cluster->first_volume + i};
        if (situation_is_corrupted(s, volume)) {
            return true;
        }
    }
    return situation_is_corrupted(s, cluster->witness);
}

/* Determines the cluster's remaining members and whether it has quorum. `is_hypothetical` means
 * that some losses are only assumed, so the observed quorum does not count. */
static void read_cluster(struct situation *s, uint32_t index, bool is_hypothetical)
{
    const struct scenario_cluster *cluster = &s->scenario->clusters[index];
    struct situation_cluster *status = &s->clusters[index];
    bool can_start = !lacks_domain_controller(s, cluster);
    status->members = spare_members(&s->spare, cluster);
    /* A joining node has a vote only after the other nodes have committed the join. */
    bool are_votes_committed =
        !status->membership_changed || s->spare.count == 0 ||
        (s->spare.had_recovered && (is_hypothetical || s->health->whole_at > 0));
    status->keeps_quorum = can_start && are_votes_committed &&
                           spare_keeps_quorum(&s->spare, cluster, members_in_quarantine(s, index));
    status->works =
        status->keeps_quorum || (can_start && !is_hypothetical && has_observed_quorum(s, index));
    if (has_corrupted_storage(s, cluster)) {
        status->skip_reason = SKIP_DAMAGED;
    }
}

void situation_open(struct situation *s, const struct scenario *scenario, const struct judge *judge,
                    sim_time now, const struct checkup_losses *assumed)
{
    *s = (struct situation){scenario, judge, judge_health(judge), .now = now,
                            .skip_reason = SKIP_NONE};
    arena_init(&s->arena);
    s->losses = arena_alloc(&s->arena, scenario->name_count * sizeof *s->losses);
    s->degradations = arena_alloc(&s->arena, scenario->item_count * sizeof *s->degradations);
    s->allocations = arena_alloc(&s->arena, scenario->vm_count * sizeof *s->allocations);
    s->vms = arena_alloc(&s->arena, scenario->vm_count * sizeof *s->vms);
    s->clusters = arena_alloc(&s->arena, scenario->cluster_count * sizeof *s->clusters);
    s->spare = (struct spare){.scenario = scenario, .losses = s->losses};
    s->disturbed_at = s->health->returned_at;

    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        s->clusters[i].skip_reason = SKIP_NONE;
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        read_vm(s, i);
    }
    find_lun_groups(s);
    for (uint32_t i = 0; i < scenario->link_count; i++) {
        if (s->health->unbound_at[i] > 0 && now - s->health->unbound_at[i] < UNBOUND_NS) {
            skip_users(s, scenario->links[i].machine, SKIP_LASTING_FAULT);
        }
    }
    read_machines(s);
    read_timeline(s);
    read_degradations(s);
    s->spare.had_recovered =
        had_recovered(s) && (assumed == NULL || !assumed->overlaps_another_loss);
    s->spare.only_nodes_failed =
        assumed != NULL ? assumed->overlaps_another_loss : have_only_nodes_failed(s);
    for (uint32_t i = 0; assumed != NULL && i < assumed->count; i++) {
        add_loss(s, assumed->items[i], now + ((i + 1) * ASSUMED_LOSS_GAP_NS));
    }
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        read_cluster(s, i, assumed != NULL);
    }
    for (struct situation_vm *vm = s->vms; vm < s->vms + scenario->vm_count; vm++) {
        if (vm->at_site->cluster != SIM_NONE) {
            vm->skip_reason =
                first_reason(vm->skip_reason, s->clusters[vm->at_site->cluster].skip_reason);
        }
    }
}

void situation_close(struct situation *s)
{
    arena_close(&s->arena);
}

sim_time situation_noticed_at(const struct situation *s)
{
    sim_time wait_ns = NOTICE_MIN_NS;
    for (uint32_t i = 0; i < s->scenario->cluster_count && s->spare.count > 0; i++) {
        wait_ns = max_i64(wait_ns, NOTICE_LEASES * cluster_lease_ns(&s->scenario->clusters[i]));
    }
    return s->disturbed_at + wait_ns;
}
