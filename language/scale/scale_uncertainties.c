#include "language/scale/scale_uncertainties.h"

#include "base/min_max.h"
#include "cluster/storage/growing_file.h"
#include "language/action.h"
#include "language/item.h"
#include "language/scale/scale.h"
#include "language/scale/scale_error_bounds.h"
#include "language/scenario_clusters.h"
#include "language/scenario_layout.h"
#include "language/scenario_networks.h"
#include "language/scenario_places.h"
#include "language/scenario_shares.h"
#include "language/scenario_sites.h"
#include "language/scenario_vms.h"
#include "san/vhd/vhd.h"

#define UNPACED_REQUESTS_PER_HOUR (SCALE_UNPACED_IOPS * 3600)
/* How long a pool waits for a drive before it continues without the drive. */
#define POOL_TIMEOUT_NS (15 * SIM_S)
/* How long a node waits before it gives up a redirected request. */
#define REDIRECTED_TIMEOUT_NS (60 * SIM_S)
/* If writes come at random, the next one comes within this many mean intervals in 19 of 20 runs:
 * e^-3 is about 0.05. */
#define P95_MEAN_INTERVALS 3
/* The number of new VHD blocks whose table entries may wait for a flush. */
#define UNFLUSHED_BLOCKS_MAX 32
/* Consecutive pool writes per guest write, including marks and tables. */
#define POOL_WRITES_PER_GUEST_WRITE 4

/* Records that `cause` may change a stall by `stall_ns`. Does nothing if `stall_ns` is 0. */
static void add_cause(struct scale_vm_uncertainty *uncertainty, enum scale_uncertainty cause,
                      sim_time stall_ns)
{
    if (stall_ns > 0) {
        uncertainty->causes |= (uint32_t)cause;
    }
    uncertainty->stall_ns = max_i64(uncertainty->stall_ns, stall_ns);
}

/* Returns the next fault of the timeline from index `*cursor` on and advances `*cursor`, or
 * returns NULL at the end. The checkup's faults are skipped. */
static const struct scenario_fault *next_fault(const struct scenario *scenario, uint32_t *cursor)
{
    while (*cursor < scenario->item_count) {
        const struct scenario_item *item = &scenario->timeline[*cursor];
        *cursor = scenario_next_listed(scenario, *cursor);
        if (item->kind == SCENARIO_FAULT && !item->of_checkup) {
            return &item->action.fault;
        }
    }
    return NULL;
}

/* Returns the fault's duration, or SIM_NEVER if it has none. */
static sim_time fault_duration_ns(const struct scenario_fault *fault)
{
    return fault->for_ns > 0 ? fault->for_ns : SIM_NEVER;
}

/* Returns whether the fault stops a machine from responding. */
static bool makes_unresponsive(const struct scenario_fault *fault)
{
    static const enum fault_kind kinds[] = {FAULT_CRASH, FAULT_FREEZE, FAULT_REBOOT,
                                            FAULT_PARTITION, FAULT_SERVICE_CRASH};
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        if (fault->value[kinds[i]] > 0) {
            return true;
        }
    }
    return false;
}

static int64_t writes_per_hour(const struct scenario_io *io)
{
    const int64_t requests_per_hour = io->requests_per_hour != QUANTITY_ABSENT
                                          ? io->requests_per_hour
                                          : UNPACED_REQUESTS_PER_HOUR;
    return requests_per_hour * (io->writes_ppb / 1000) / 1000000;
}

static int64_t guest_writes_per_hour(const struct scenario_guest *guest)
{
    int64_t writes = 0;
    for (uint32_t i = 0; i < guest->io_count; i++) {
        writes += writes_per_hour(&guest->io[i]);
    }
    return writes;
}

/* Returns the time within which the guest's next write comes in 19 of 20 runs. */
static sim_time next_write_p95_ns(const struct scenario_guest *guest)
{
    return P95_MEAN_INTERVALS * QUANTITY_HOUR_NS / (guest_writes_per_hour(guest) + 1);
}

/* Returns whether the guest has an I/O load that writes non-sequentially. */
static bool has_random_writes(const struct scenario_guest *guest)
{
    for (uint32_t i = 0; i < guest->io_count; i++) {
        if (guest->io[i].writes_ppb > 0 && guest->io[i].order != SCENARIO_SEQUENTIAL) {
            return true;
        }
    }
    return false;
}

static bool has_growing_disk(const struct scenario_vm *vm)
{
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        if (scenario_as_grows(vm->disks[i].as)) {
            return true;
        }
    }
    return false;
}

/* ---- dead paths ---- */

/* Returns whether a portal of the array can be reached from `network`. */
static bool network_reaches_array(const struct scenario *scenario, uint32_t network,
                                  const struct scenario_san *san)
{
    return network != SIM_NONE &&
           scenario_nic_towards(scenario, &san->portals, network) != SIM_NONE;
}

/* Returns whether any of the links or lines belongs to a network that reaches the array. */
static bool any_link_reaches_array(const struct scenario *scenario,
                                   const struct scenario_parts *links,
                                   const struct scenario_san *san)
{
    for (uint32_t i = 0; i < links->count; i++) {
        const struct scenario_part link = links->items[i];
        const uint32_t network = link.kind == SCENARIO_LINK
                                     ? scenario->links[link.index].network
                                     : scenario->lines[link.index].between.items[0];
        if (network_reaches_array(scenario, network, san)) {
            return true;
        }
    }
    return false;
}

static bool is_array_or_controller(struct scenario_part machine)
{
    return machine.kind == SCENARIO_SAN || machine.kind == SCENARIO_CONTROLLER;
}

static bool may_cut_a_path(const struct scenario *scenario, const struct scenario_fault *fault,
                           const struct scenario_san *san)
{
    switch (fault->target) {
    case SCENARIO_FAULT_LINK:
        return any_link_reaches_array(scenario, &fault->links, san);
    case SCENARIO_FAULT_SWITCH:
        return network_reaches_array(scenario, fault->network, san);
    case SCENARIO_FAULT_PAIR:
        return network_reaches_array(scenario, fault->over, san);
    case SCENARIO_FAULT_CONNECTION:
        return is_array_or_controller(fault->connection.to);
    default:
        return false;
    }
}

/* Returns whether the array has several paths and a fault of the timeline may cut one of them. */
static bool may_lose_a_path(const struct scenario *scenario, const struct scenario_san *san)
{
    if (san->portals.count <= 1) {
        return false;
    }
    const struct scenario_fault *fault = NULL;
    for (uint32_t cursor = 0; (fault = next_fault(scenario, &cursor)) != NULL;) {
        if (may_cut_a_path(scenario, fault, san)) {
            return true;
        }
    }
    return false;
}

/* ---- broken connections ---- */

static bool breaks_connections(const struct scenario_fault *fault)
{
    return fault->target == SCENARIO_FAULT_CONNECTION || fault->value[FAULT_DOWN] > 0 ||
           fault->value[FAULT_FLAP] > 0 ||
           (makes_unresponsive(fault) && fault->machine.kind != SCENARIO_VM);
}

bool scale_may_break_connections(const struct scenario *scenario)
{
    const struct scenario_fault *fault = NULL;
    for (uint32_t cursor = 0; (fault = next_fault(scenario, &cursor)) != NULL;) {
        if (breaks_connections(fault)) {
            return true;
        }
    }
    return false;
}

/* Returns whether the fault acts on an array, a controller, or a switch on the way to an array's
 * only portal. */
static bool may_isolate_an_array(const struct scenario *scenario,
                                 const struct scenario_fault *fault)
{
    for (uint32_t i = 0; i < scenario->san_count; i++) {
        const struct scenario_san *san = &scenario->sans[i];
        const bool cuts_only_portal = fault->target == SCENARIO_FAULT_SWITCH &&
                                      san->portals.count == 1 &&
                                      network_reaches_array(scenario, fault->network, san);
        if (is_array_or_controller(fault->machine) || cuts_only_portal) {
            return true;
        }
    }
    return false;
}

bool scale_may_lose_an_array(const struct scenario *scenario)
{
    const struct scenario_fault *fault = NULL;
    for (uint32_t cursor = 0; (fault = next_fault(scenario, &cursor)) != NULL;) {
        if (breaks_connections(fault) && may_isolate_an_array(scenario, fault)) {
            return true;
        }
    }
    return false;
}

sim_time scale_longest_freeze_ns(const struct scenario *scenario)
{
    const struct scenario_fault *fault = NULL;
    sim_time longest_ns = 0;
    for (uint32_t cursor = 0; (fault = next_fault(scenario, &cursor)) != NULL;) {
        if (fault->value[FAULT_FREEZE] > 0) {
            longest_ns = max_i64(longest_ns, fault_duration_ns(fault));
        }
    }
    return longest_ns;
}

/* Returns whether an order, or a fault other than `excluded`, may cause the volume's I/O to be
 * redirected. */
static bool may_redirect(const struct scenario *scenario, uint32_t volume,
                         const struct scenario_san *san, const struct scenario_fault *excluded)
{
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        const struct scenario_item *item = &scenario->timeline[i];
        const bool is_other_fault = item->kind == SCENARIO_FAULT && &item->action.fault != excluded;
        if (is_other_fault && may_cut_a_path(scenario, &item->action.fault, san)) {
            return true;
        }
        const bool redirects = item->kind == SCENARIO_REDIRECT || item->kind == SCENARIO_BACKUP;
        if (redirects && item_index(item, "volume") == volume) {
            return true;
        }
    }
    return false;
}

/* Returns the longest stall that a fault may cause for the volume's redirected I/O, or 0 if that
 * stall is within the error bound. TCP doubles its timeout, so a connection may stay silent for
 * twice the fault's duration. */
static sim_time redirected_stall_ns(const struct scenario *scenario, uint32_t volume,
                                    const struct scenario_san *san)
{
    const struct scenario_fault *fault = NULL;
    sim_time longest_ns = 0;
    for (uint32_t cursor = 0; (fault = next_fault(scenario, &cursor)) != NULL;) {
        if (breaks_connections(fault) && fault->for_ns > 0 &&
            !is_array_or_controller(fault->machine) && may_redirect(scenario, volume, san, fault)) {
            longest_ns = max_i64(longest_ns, 2 * min_i64(fault->for_ns, REDIRECTED_TIMEOUT_NS / 2));
        }
    }
    return longest_ns > SCALE_STALL_BOUND_NS ? longest_ns : 0;
}

/* ---- NFS ---- */

/* Returns the NFS share that stores the disk, or NULL if the disk is stored elsewhere. */
static const struct scenario_file_share *nfs_share_of(const struct scenario *scenario,
                                                      const struct scenario_vm_disk *disk)
{
    for (uint32_t i = 0; i < scenario->share_count; i++) {
        if (scenario->shares[i]->protocol == SCENARIO_NFS &&
            scenario_same_part(disk->on,
                               scenario_file_system_at(scenario, scenario->volume_count + i))) {
            return scenario->shares[i];
        }
    }
    return NULL;
}

static bool uses_nfs(const struct scenario *scenario, const struct scenario_vm *vm)
{
    const struct scenario_vm_disk *disk = NULL;
    for (uint32_t cursor = 0; (disk = scenario_next_location(vm, &cursor, NULL)) != NULL;) {
        if (nfs_share_of(scenario, disk) != NULL) {
            return true;
        }
    }
    return nfs_share_of(scenario, &vm->folder) != NULL;
}

bool scale_order_is_uncertain(const struct scenario *scenario, const struct scenario_item *item)
{
    const uint32_t clearing_traits =
        ACTION_CHANGES_SNAPSHOTS | ACTION_REVERTS_DISKS | ACTION_COPIES_VM;
    const uint32_t vm = item_optional_index(item, "vm");
    if (vm == SIM_NONE || !uses_nfs(scenario, &scenario->vms[vm])) {
        return false;
    }
    /* NFS does not report holes, so a move reads each block of a growing file in full. */
    return (action_of(item)->traits & clearing_traits) != 0 ||
           (item->kind == SCENARIO_MOVE_STORAGE && has_growing_disk(&scenario->vms[vm]));
}

/* Returns whether a timeline item may make a host clear a range of the VM's disk file. If the
 * file `grows`, any item that may concern the VM counts, because a host that opens a growing
 * file clears its spare room (cluster/storage/growing_file.h). */
static bool may_clear_range(const struct scenario *scenario, uint32_t vm, bool grows)
{
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const uint32_t item_vm = item_optional_index(item, "vm");
        const bool may_concern_vm = item_vm == vm || item_vm == SIM_NONE;
        if (!item->of_checkup && may_concern_vm &&
            (grows || scale_order_is_uncertain(scenario, item))) {
            return true;
        }
    }
    return false;
}

/* ---- pools ---- */

static uint32_t count_common_parts(const struct scenario_parts *a, const struct scenario_parts *b)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < a->count; i++) {
        for (uint32_t k = 0; k < b->count; k++) {
            if (scenario_same_part(a->items[i], b->items[k])) {
                count++;
            }
        }
    }
    return count;
}

/* Returns whether the fault stops some, but not all, of the cluster's nodes from responding. The
 * other nodes then wait for them. */
static bool makes_some_nodes_unresponsive(const struct scenario_fault *fault,
                                          const struct scenario_cluster *cluster)
{
    const uint32_t count = count_common_parts(&cluster->nodes, &fault->machines) +
                           count_common_parts(&cluster->nodes, &fault->between);
    return makes_unresponsive(fault) && count > 0 && count < cluster->nodes.count;
}

static bool is_storage_network(const struct scenario *scenario, uint32_t network)
{
    for (uint32_t i = 0; i < scenario->san_count; i++) {
        if (network_reaches_array(scenario, network, &scenario->sans[i])) {
            return true;
        }
    }
    return false;
}

/* Returns whether the fault takes down at least as many links as a node has heartbeat networks. */
static bool may_cut_off_a_node(const struct scenario *scenario, const struct scenario_fault *fault,
                               const struct scenario_cluster *cluster)
{
    const struct scenario_indices *nics = &scenario->nodes[cluster->nodes.items[0].index].nics;
    uint32_t heartbeat_networks = 0;
    for (uint32_t i = 0; i < nics->count; i++) {
        if (!is_storage_network(scenario, nics->items[i])) {
            heartbeat_networks++;
        }
    }
    return fault->value[FAULT_DOWN] > 0 && fault->lines.count == 0 &&
           fault->links.count >= heartbeat_networks;
}

static bool may_remove_a_node(const struct scenario *scenario, const struct scenario_fault *fault,
                              const struct scenario_cluster *cluster)
{
    return makes_some_nodes_unresponsive(fault, cluster) ||
           may_cut_off_a_node(scenario, fault, cluster);
}

/* Returns whether, in 19 of 20 runs, a write of the VM reaches a given one of `part_count` drives
 * or nodes within the error bound of stalls. */
static bool writes_to_part_soon(const struct scenario_vm *vm, int64_t part_count, int64_t copies)
{
    return next_write_p95_ns(&vm->guest) * part_count / copies <= SCALE_STALL_BOUND_NS;
}

/* Adds UNCERTAINTY_POOL for each fault that slows or hangs a part of the volume's pool. */
static void add_pool_causes(struct scale_vm_uncertainty *uncertainty,
                            const struct scenario *scenario, const struct scenario_vm *vm,
                            const struct scenario_volume *volume)
{
    const struct scenario_cluster *cluster = &scenario->clusters[volume->cluster];
    const struct scenario_fault *fault = NULL;
    int64_t hung_count = 0;
    for (uint32_t cursor = 0; (fault = next_fault(scenario, &cursor)) != NULL;) {
        const sim_time wait_ns = min_i64(fault_duration_ns(fault), POOL_TIMEOUT_NS);
        int64_t part_count = 0; /* If a drive or node hangs, how many of its kind the pool has. */
        if (count_common_parts(&cluster->pool.disks, &fault->disks) > 0) {
            const sim_time slowed_ns =
                POOL_WRITES_PER_GUEST_WRITE * max_i64(fault->value[FAULT_DISK_LATENCY], 0);
            if (slowed_ns > SCALE_STALL_BOUND_NS) {
                add_cause(uncertainty, UNCERTAINTY_POOL, slowed_ns);
            }
            part_count = fault->value[FAULT_DISK_STALL] > 0 ? cluster->pool.disks.count : 0;
        } else if (may_remove_a_node(scenario, fault, cluster)) {
            part_count = cluster->nodes.count;
        }
        if (part_count > volume->copies && wait_ns > SCALE_STALL_BOUND_NS) {
            hung_count += max_i64(fault->machines.count, 1);
            uncertainty->causes |= UNCERTAINTY_POOL;
            uncertainty->missed_ns = max_i64(uncertainty->missed_ns, wait_ns);
            if (!writes_to_part_soon(vm, part_count, volume->copies)) {
                add_cause(uncertainty, UNCERTAINTY_POOL, wait_ns);
            }
        }
    }
    /* If as many parts hang as there are copies, some slabs may have no copy left. */
    if (hung_count >= volume->copies) {
        add_cause(uncertainty, UNCERTAINTY_POOL, SIM_NEVER);
    }
}

/* ---- growing disks ---- */

/* Estimates how much a disk of the VM grows in `seconds`. Each random write may allocate a
 * new block. */
static int64_t growth_bytes(const struct scenario_vm *vm, uint32_t disk_index, int64_t seconds)
{
    const struct scenario_vm_disk *disk = &vm->disks[disk_index];
    const int64_t block_bytes = scenario_as_is_vhdx(disk->as) ? VHDX_BLOCK_BYTES : VHD_BLOCK_BYTES;
    int64_t bytes = 0;
    for (uint32_t i = 0; i < vm->guest.io_count; i++) {
        const struct scenario_io *io = &vm->guest.io[i];
        if (io->disk != disk_index + 1) { /* Loads count disks from 1. */
            continue;
        }
        const int64_t bytes_per_write =
            io->order == SCENARIO_SEQUENTIAL ? io->size_bytes : block_bytes;
        const int64_t span_bytes = io->span_bytes > 0 ? io->span_bytes : disk->size_bytes;
        const int64_t writes_per_minute = writes_per_hour(io) / 60;
        const int64_t writes = writes_per_minute * seconds / 60;
        bytes += bytes_per_write * min_i64(writes, span_bytes / bytes_per_write);
    }
    return bytes;
}

/* Estimates the space that a disk of the VM occupies after `seconds`. */
static int64_t final_bytes(const struct scenario_vm *vm, uint32_t disk_index, int64_t seconds)
{
    const struct scenario_vm_disk *disk = &vm->disks[disk_index];
    const int64_t bytes = max_i64(disk->used_bytes, 0) + growth_bytes(vm, disk_index, seconds);
    return scenario_as_grows(disk->as) ? min_i64(bytes, disk->size_bytes) : disk->size_bytes;
}

static bool may_lose_a_node(const struct scenario *scenario, const struct scenario_cluster *cluster)
{
    const struct scenario_fault *fault = NULL;
    for (uint32_t cursor = 0; (fault = next_fault(scenario, &cursor)) != NULL;) {
        if (may_remove_a_node(scenario, fault, cluster)) {
            return true;
        }
    }
    return false;
}

/* Returns how long another node takes to become the coordinator of the disk's volume, if a fault
 * may remove a node and the disk's file may have to grow in that time. Returns 0 otherwise. */
static sim_time growth_stall_ns(const struct scenario *scenario, const struct scenario_vm *vm,
                                uint32_t disk_index)
{
    const struct scenario_vm_disk *disk = &vm->disks[disk_index];
    if (disk->on.kind != SCENARIO_VOLUME ||
        (!scenario_as_grows(disk->as) && vm->folder.name == NULL)) {
        return 0;
    }
    const struct scenario_cluster *cluster =
        &scenario->clusters[scenario->volumes[disk->on.index]->cluster];
    if (!may_lose_a_node(scenario, cluster)) {
        return 0;
    }
    const sim_time lease_ns = cluster_lease_ns(cluster);
    /* The file is assumed to have half a step of spare room left. */
    const int64_t spare_bytes = (int64_t)GROWING_STEP_BYTES_MIN / 2;
    return growth_bytes(vm, disk_index, lease_ns / SIM_S) >= spare_bytes ? lease_ns : 0;
}

/* Returns whether an I/O load of the VM may reach the empty part of a growing disk. */
static bool may_read_holes(const struct scenario_vm *vm)
{
    for (uint32_t i = 0; i < vm->guest.io_count; i++) {
        const struct scenario_io *io = &vm->guest.io[i];
        if (io->disk > vm->disk_count) {
            continue;
        }
        const struct scenario_vm_disk *disk = &vm->disks[io->disk - 1];
        const int64_t empty_bytes = disk->size_bytes - max_i64(disk->used_bytes, 0);
        if (scenario_as_grows(disk->as) && io->start_bytes < empty_bytes) {
            return true;
        }
    }
    return false;
}

/* Returns whether a fault stalls a disk, or breaks connections without acting on a node. */
static bool may_stall_storage(const struct scenario *scenario)
{
    const struct scenario_fault *fault = NULL;
    for (uint32_t cursor = 0; (fault = next_fault(scenario, &cursor)) != NULL;) {
        if (fault->value[FAULT_DISK_STALL] > 0 ||
            (breaks_connections(fault) && fault->machine.kind != SCENARIO_NODE)) {
            return true;
        }
    }
    return false;
}

/* Returns how long an outage may go unnoticed by the VM at full size, or 0 if that time is
 * within the error bound. Reads of the empty part of a growing disk need no storage, and a
 * divided disk has few empty blocks. So at full size only the next write may notice the outage;
 * it comes within the returned time in 19 of 20 runs. */
static sim_time unnoticed_ns(const struct scenario *scenario, const struct scenario_vm *vm)
{
    if (!may_read_holes(vm) || !may_stall_storage(scenario)) {
        return 0;
    }
    const sim_time next_write_ns = next_write_p95_ns(&vm->guest);
    return next_write_ns > SCALE_STALL_BOUND_NS ? next_write_ns : 0;
}

/* Returns whether the VM's writes may leave block tables or a replica's log to be flushed. */
static bool has_tables_or_log(const struct scenario_vm *vm)
{
    return has_growing_disk(vm) || vm->folder.name != NULL || vm->replica.site_count > 0;
}

sim_time scale_flush_error_ns(const struct scenario *scenario, uint32_t vm)
{
    const uint32_t first = vm != SIM_NONE ? vm : 0;
    const uint32_t end = vm != SIM_NONE ? vm + 1 : scenario->vm_count;
    for (uint32_t i = first; i < end && i < scenario->vm_count; i++) {
        if (has_tables_or_log(&scenario->vms[i]) && scale_samples_writes(scenario, i)) {
            return UNFLUSHED_BLOCKS_MAX * scale_piece_ns(scenario);
        }
    }
    return 0;
}

bool scale_may_fill(const struct scenario *scenario, struct scenario_part place)
{
    const int64_t seconds = scale_work(scenario).seconds;
    const int64_t size_bytes = scenario_place(scenario, place).size_bytes;
    int64_t bytes = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (scenario_same_part(vm->saved.on, place)) {
            bytes += scenario_state_file_bytes(scenario, vm);
        }
        for (uint32_t k = 0; k < vm->disk_count; k++) {
            if (scenario_same_part(vm->disks[k].on, place)) {
                bytes += final_bytes(vm, k, seconds);
            }
        }
    }
    return size_bytes > 0 && bytes > size_bytes;
}

bool scale_vm_may_run_out_of_space(const struct scenario *scenario, uint32_t vm_index)
{
    const struct scenario_vm *vm = &scenario->vms[vm_index];
    if (guest_writes_per_hour(&vm->guest) <= 0) {
        return false;
    }
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        if (scenario_as_grows(vm->disks[i].as) && scale_may_fill(scenario, vm->disks[i].on)) {
            return true;
        }
    }
    return false;
}

static bool may_fill_any_place(const struct scenario *scenario)
{
    for (uint32_t kinds = scenario_place_kinds(); kinds != 0; kinds &= kinds - 1) {
        struct scenario_part part = {(enum scenario_part_kind)__builtin_ctz(kinds), 0};
        for (; part.index < scenario_part_count(scenario, part.kind); part.index++) {
            if (scale_room(scenario, part).can_fill && scale_may_fill(scenario, part)) {
                return true;
            }
        }
    }
    return false;
}

/* ---- all causes together ---- */

sim_time scale_merge_error_ns(const struct scenario *scenario, uint32_t vm, sim_time duration_ns)
{
    const struct scenario_guest *guest = &scenario->vms[vm].guest;
    /* At this rate, a guest write arrives during most pieces of the merge. */
    if (guest_writes_per_hour(guest) > QUANTITY_HOUR_NS / 2 / scale_piece_ns(scenario)) {
        return SIM_NEVER;
    }
    /* A merge step gathers scattered blocks until a guest request arrives. */
    return has_random_writes(guest) ? duration_ns / 2 : 0;
}

/* Returns whether a node spreads the disk's requests over several paths. NFS and the
 * failover-only policy use a single path. */
static bool spreads_requests(const struct scenario *scenario, const struct scenario_vm_disk *disk,
                             uint32_t array)
{
    return scenario_is_file_server(scenario, array)
               ? nfs_share_of(scenario, disk) == NULL
               : scenario->sans[array].paths != SCENARIO_PATHS_FAILOVER_ONLY;
}

/* Returns whether replication may scan a fragmented disk of the VM, either for a delayed first
 * copy or to resynchronise after a host crash. */
static bool may_scan_fragments(const struct scenario *scenario, const struct scenario_vm *vm)
{
    if (vm->replica.site_count == 0 || !has_random_writes(&vm->guest)) {
        return false;
    }
    if (vm->replica.first_copy.at_ns > 0) {
        return true;
    }
    const struct scenario_fault *fault = NULL;
    for (uint32_t cursor = 0; (fault = next_fault(scenario, &cursor)) != NULL;) {
        if (makes_unresponsive(fault) && fault->machine.kind == SCENARIO_NODE) {
            return true;
        }
    }
    return false;
}

struct scale_vm_uncertainty scale_vm_uncertainty(const struct scenario *scenario, uint32_t vm_index)
{
    const struct scenario_vm *vm = &scenario->vms[vm_index];
    const struct scenario_vm_disk *disk = NULL;
    struct scale_vm_uncertainty uncertainty = {0};
    if (vm->guest.io_count + vm->guest.ledger_count == 0) {
        return uncertainty;
    }
    for (uint32_t cursor = 0; (disk = scenario_next_location(vm, &cursor, NULL)) != NULL;) {
        const uint32_t array = scenario_place_array(scenario_place_of(scenario, disk));
        const struct scenario_file_share *share = nfs_share_of(scenario, disk);
        if (share != NULL && may_clear_range(scenario, vm_index, scenario_as_grows(disk->as))) {
            add_cause(&uncertainty, UNCERTAINTY_NFS, SIM_NEVER);
            uncertainty.may_time_out |= share->mount == SCENARIO_MOUNT_SOFT;
        }
        if (share == NULL && disk->on.kind == SCENARIO_SHARE && may_scan_fragments(scenario, vm)) {
            uncertainty.causes |= UNCERTAINTY_SCAN;
        }
        if (scenario_place_is_mirror(scenario_place_of(scenario, disk))) {
            add_pool_causes(&uncertainty, scenario, vm, scenario->volumes[disk->on.index]);
        } else if (disk->on.kind == SCENARIO_VOLUME && array != SIM_NONE) {
            add_cause(&uncertainty, UNCERTAINTY_REDIRECTED,
                      redirected_stall_ns(scenario, disk->on.index, &scenario->sans[array]));
        }
        if (array != SIM_NONE && spreads_requests(scenario, disk, array) &&
            may_lose_a_path(scenario, &scenario->sans[array])) {
            const sim_time wait_ns = scenario_is_file_server(scenario, array)
                                         ? SIM_NEVER
                                         : scenario_path_wait(&scenario->sans[array]);
            add_cause(&uncertainty, UNCERTAINTY_PATH, wait_ns);
            uncertainty.may_time_out |=
                wait_ns != SIM_NEVER && wait_ns >= scenario->nodes[vm->node].disk_timeout_ns;
        }
    }
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        add_cause(&uncertainty, UNCERTAINTY_GROWTH, growth_stall_ns(scenario, vm, i));
    }
    uncertainty.unnoticed_ns = unnoticed_ns(scenario, vm);
    if (uncertainty.unnoticed_ns > 0) {
        uncertainty.causes |= UNCERTAINTY_HOLES;
    }
    return uncertainty;
}

uint32_t scale_uncertainties(const struct scenario *scenario)
{
    uint32_t causes = may_fill_any_place(scenario) ? UNCERTAINTY_SPACE : 0U;
    causes |= scale_of(scenario) > scale_largest_for_repairs(scenario) ? UNCERTAINTY_REPAIR : 0U;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        causes |= scale_vm_uncertainty(scenario, i).causes;
    }
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (!item->of_checkup && scale_order_is_uncertain(scenario, item)) {
            causes |= UNCERTAINTY_NFS;
        }
    }
    return causes;
}
