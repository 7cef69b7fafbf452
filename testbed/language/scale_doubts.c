#include "testbed/language/scale_doubts.h"

#include "cluster/storage/growing_file.h"
#include "san/vhd/vhd.h"
#include "testbed/language/action.h"
#include "testbed/language/scale.h"
#include "testbed/language/scenario_clusters.h"
#include "testbed/language/scenario_layout.h"
#include "testbed/language/scenario_networks.h"
#include "testbed/language/scenario_places.h"
#include "testbed/language/scenario_shares.h"
#include "testbed/language/scenario_sites.h"
#include "testbed/language/scenario_vms.h"

#include <string.h>

#define UNPACED_PER_HOUR (INT64_C(10000) * 3600)
#define POOL_WAIT_NS     (15 * SIM_S) /* after that a pool does without a drive */
#define UNTOLD_NS        (2 * SIM_S)  /* no shorter stall is promised */
#define POOL_WRITES      4            /* in a row, with marks and tables, for one of a guest */

static int64_t least(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static int64_t writes_per_hour(const struct scenario_io *io)
{
    const int64_t rate =
        io->requests_per_hour != QUANTITY_ABSENT ? io->requests_per_hour : UNPACED_PER_HOUR;
    return rate * (io->writes_ppb / 1000) / 1000000;
}

static int64_t all_writes_per_hour(const struct scenario_guest *guest)
{
    int64_t writes = 0;
    for (uint32_t i = 0; i < guest->io_count; i++) {
        writes += writes_per_hour(&guest->io[i]);
    }
    return writes;
}

/* ---- dead paths ---- */

static bool leads_to(const struct scenario *scenario, uint32_t network,
                     const struct scenario_san *san)
{
    return network != SIM_NONE &&
           scenario_nic_towards(scenario, &san->portals, network) != SIM_NONE;
}

static bool any_leads_to(const struct scenario *scenario, const struct scenario_parts *links,
                         const struct scenario_san *san)
{
    bool leads = false;
    for (uint32_t i = 0; i < links->count; i++) {
        const struct scenario_part link = links->items[i];
        leads |= leads_to(scenario,
                          link.kind == SCENARIO_LINK ? scenario->links[link.index].network
                                                     : scenario->lines[link.index].between.items[0],
                          san);
    }
    return leads;
}

static bool is_of_storage(struct scenario_part machine)
{
    return machine.kind == SCENARIO_SAN || machine.kind == SCENARIO_CONTROLLER;
}

static bool may_cut_a_path(const struct scenario *scenario, const struct scenario_fault *fault,
                           const struct scenario_san *san)
{
    switch (fault->target) {
    case SCENARIO_FAULT_LINK:
        return any_leads_to(scenario, &fault->links, san);
    case SCENARIO_FAULT_SWITCH:
        return leads_to(scenario, fault->network, san);
    case SCENARIO_FAULT_PAIR:
        return leads_to(scenario, fault->over, san);
    case SCENARIO_FAULT_CONNECTION:
        return is_of_storage(fault->connection.to);
    default:
        return false;
    }
}

static bool may_lose_a_path(const struct scenario *scenario, const struct scenario_san *san)
{
    bool may = false;
    for (uint32_t i = 0; i < scenario->item_count && san->portals.count > 1; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        may |= item->kind == SCENARIO_FAULT && may_cut_a_path(scenario, &item->action.fault, san);
    }
    return may;
}

/* ---- NFS ---- */

/* NULL unless the disk lies on one. */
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
    bool uses = nfs_share_of(scenario, &vm->folder) != NULL;
    for (uint32_t at = 0; (disk = scenario_next_location(vm, &at, NULL)) != NULL;) {
        uses |= nfs_share_of(scenario, disk) != NULL;
    }
    return uses;
}

bool scale_doubts_order(const struct scenario *scenario, const struct scenario_item *item)
{
    const uint32_t clears = ACTION_CHANGES_SNAPSHOTS | ACTION_REVERTS_DISKS | ACTION_COPIES_VM;
    const uint32_t vm = scale_item_vm(scenario, item);
    return vm != SIM_NONE && (action_of(item)->traits & clears) != 0 &&
           uses_nfs(scenario, &scenario->vms[vm]);
}

/* A host that opens a growing file clears its spare room (cluster/storage/growing_file.h). */
static bool may_clear(const struct scenario *scenario, uint32_t vm, bool grows)
{
    bool may = false;
    for (uint32_t i = 0; i < scenario->item_count && !may; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const uint32_t own = scale_item_vm(scenario, item);
        may = !item->of_checkup && (own == vm || own == SIM_NONE) &&
              (grows || scale_doubts_order(scenario, item));
    }
    return may;
}

/* ---- pools ---- */

static uint32_t count_common(const struct scenario_parts *all, const struct scenario_parts *some)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < all->count; i++) {
        for (uint32_t k = 0; k < some->count; k++) {
            count += scenario_same_part(all->items[i], some->items[k]);
        }
    }
    return count;
}

/* And leaves others, which then wait for it. */
static bool silences_a_node(const struct scenario_fault *fault,
                            const struct scenario_cluster *cluster)
{
    static const enum fault_kind kinds[] = {FAULT_CRASH, FAULT_FREEZE, FAULT_REBOOT,
                                            FAULT_PARTITION, FAULT_SERVICE_CRASH};
    bool silences = false;
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        silences |= fault->value[kinds[i]] > 0;
    }
    const uint32_t count = count_common(&cluster->nodes, &fault->machines) +
                           count_common(&cluster->nodes, &fault->between);
    return silences && count > 0 && count < cluster->nodes.count;
}

/* Whether it takes as many links down as the nodes have networks for heartbeats. */
static bool may_cut_off_a_node(const struct scenario *scenario, const struct scenario_fault *fault,
                               const struct scenario_cluster *cluster)
{
    const struct scenario_indices *nics = &scenario->nodes[cluster->nodes.items[0].index].nics;
    uint32_t networks = 0;
    for (uint32_t i = 0; i < nics->count; i++) {
        bool is_for_storage = false;
        for (uint32_t k = 0; k < scenario->san_count; k++) {
            is_for_storage |= leads_to(scenario, nics->items[i], &scenario->sans[k]);
        }
        networks += !is_for_storage;
    }
    return fault->value[FAULT_DOWN] > 0 && fault->lines.count == 0 &&
           fault->links.count >= networks;
}

/* Until a write has met one of so many parts, in 19 of 20 runs. */
static sim_time search_ns(const struct scenario_vm *vm, int64_t parts, int64_t copies)
{
    const int64_t writes = all_writes_per_hour(&vm->guest) + 1;
    return parts > copies ? least(3 * QUANTITY_HOUR_NS / writes * parts / copies, POOL_WAIT_NS) : 0;
}

static sim_time pool_doubt_ns(const struct scenario *scenario, const struct scenario_vm *vm,
                              const struct scenario_volume *volume)
{
    const struct scenario_cluster *cluster = &scenario->clusters[volume->cluster];
    sim_time longest = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_fault *fault = &scenario->timeline[i].action.fault;
        sim_time ns = 0;
        if (scenario->timeline[i].kind != SCENARIO_FAULT || scenario->timeline[i].of_checkup) {
            continue;
        }
        if (count_common(&cluster->pool.disks, &fault->disks) > 0) {
            ns = fault->value[FAULT_DISK_STALL] > 0
                     ? search_ns(vm, cluster->pool.disks.count, volume->copies)
                 : fault->value[FAULT_DISK_LATENCY] > 0
                     ? POOL_WRITES * fault->value[FAULT_DISK_LATENCY]
                     : 0;
        } else if (silences_a_node(fault, cluster) ||
                   may_cut_off_a_node(scenario, fault, cluster)) {
            ns = search_ns(vm, cluster->nodes.count, volume->copies);
        }
        longest = ns > longest ? ns : longest;
    }
    return longest > UNTOLD_NS ? longest : 0;
}

/* ---- growing disks ---- */

/* A write at random may take a new block. */
static int64_t growth_bytes(const struct scenario_vm *vm, uint32_t number, int64_t seconds)
{
    const struct scenario_vm_disk *disk = &vm->disks[number];
    const int64_t block_bytes = scenario_as_is_vhdx(disk->as) ? VHDX_BLOCK_BYTES : VHD_BLOCK_BYTES;
    int64_t bytes = 0;
    for (const struct scenario_io *io = vm->guest.io;
         io != NULL && io < vm->guest.io + vm->guest.io_count; io++) {
        const int64_t each = io->order == SCENARIO_SEQUENTIAL ? io->size_bytes : block_bytes;
        const int64_t span = io->span_bytes > 0 ? io->span_bytes : disk->size_bytes;
        bytes += io->disk == number + 1
                     ? each * least(writes_per_hour(io) / 60 * seconds / 60, span / each)
                     : 0;
    }
    return bytes;
}

static int64_t final_bytes(const struct scenario_vm *vm, uint32_t number, int64_t seconds)
{
    const struct scenario_vm_disk *disk = &vm->disks[number];
    const int64_t bytes =
        (disk->used_bytes > 0 ? disk->used_bytes : 0) + growth_bytes(vm, number, seconds);
    return scenario_as_grows(disk->as) ? least(bytes, disk->size_bytes) : disk->size_bytes;
}

/* Until another node coordinates the volume of that disk, if it may need one meanwhile. */
static sim_time growth_doubt_ns(const struct scenario *scenario, const struct scenario_vm *vm,
                                uint32_t number)
{
    const struct scenario_vm_disk *disk = &vm->disks[number];
    if (disk->on.kind != SCENARIO_VOLUME ||
        (!scenario_as_grows(disk->as) && vm->folder.name == NULL)) {
        return 0;
    }
    const struct scenario_cluster *cluster =
        &scenario->clusters[scenario->volumes[disk->on.index]->cluster];
    const sim_time ns = cluster->heartbeat.interval_ns * cluster->heartbeat.lease_threshold;
    bool is_lost = false;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        is_lost |= item->kind == SCENARIO_FAULT && !item->of_checkup &&
                   (silences_a_node(&item->action.fault, cluster) ||
                    may_cut_off_a_node(scenario, &item->action.fault, cluster));
    }
    return is_lost && growth_bytes(vm, number, ns / SIM_S) >= (int64_t)GROWING_STEP_BYTES_MIN / 2
               ? ns
               : 0;
}

bool scale_may_fill(const struct scenario *scenario, struct scenario_part place)
{
    const int64_t seconds = scale_work(scenario).seconds;
    const int64_t size_bytes = scenario_place(scenario, place).size_bytes;
    int64_t bytes = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        for (uint32_t k = 0; k < vm->disk_count; k++) {
            bytes += scenario_same_part(vm->disks[k].on, place) ? final_bytes(vm, k, seconds) : 0;
        }
    }
    return size_bytes > 0 && bytes > size_bytes;
}

bool scale_doubts_space(const struct scenario *scenario, uint32_t vm)
{
    const struct scenario_vm *own = &scenario->vms[vm];
    bool may = false;
    for (uint32_t i = 0; i < own->disk_count && all_writes_per_hour(&own->guest) > 0; i++) {
        may |= scenario_as_grows(own->disks[i].as) && scale_may_fill(scenario, own->disks[i].on);
    }
    return may;
}

static bool may_fill_any(const struct scenario *scenario)
{
    bool may = false;
    for (uint32_t kinds = scenario_place_kinds(); kinds != 0; kinds &= kinds - 1) {
        struct scenario_part part = {(enum scenario_part_kind)__builtin_ctz(kinds), 0};
        for (; part.index < scenario_part_count(scenario, part.kind); part.index++) {
            may |= scale_room(scenario, part).can_fill && scale_may_fill(scenario, part);
        }
    }
    return may;
}

/* ---- the whole ---- */

bool scale_doubts_merge(const struct scenario *scenario, const struct scenario_item *item)
{
    const uint32_t vm = scale_item_vm(scenario, item);
    /* A write then comes during most of its pieces. */
    return vm != SIM_NONE && strcmp(action_of(item)->word, "delete-snapshot") == 0 &&
           all_writes_per_hour(&scenario->vms[vm].guest) >
               QUANTITY_HOUR_NS / 2 / scale_piece_ns(scenario);
}

/* NFS, and a policy that keeps to one path, send all requests of a node the same way. */
static bool spreads_requests(const struct scenario *scenario, const struct scenario_vm_disk *disk,
                             uint32_t array)
{
    return scenario_is_file_server(scenario, array)
               ? nfs_share_of(scenario, disk) == NULL
               : scenario->sans[array].paths != SCENARIO_PATHS_FAILOVER_ONLY;
}

static void add_doubt(struct scale_doubts *doubts, enum scale_doubt cause, sim_time stall_ns)
{
    doubts->causes |= stall_ns > 0 ? (uint32_t)cause : 0U;
    doubts->stall_ns = stall_ns > doubts->stall_ns ? stall_ns : doubts->stall_ns;
}

struct scale_doubts scale_doubts_of_vm(const struct scenario *scenario, uint32_t vm)
{
    const struct scenario_vm *own = &scenario->vms[vm];
    const struct scenario_vm_disk *disk = NULL;
    struct scale_doubts doubts = {0};
    if (own->guest.io_count + own->guest.ledger_count == 0) {
        return doubts;
    }
    for (uint32_t at = 0; (disk = scenario_next_location(own, &at, NULL)) != NULL;) {
        const uint32_t array = scenario_place_array(scenario_place_of(scenario, disk));
        const struct scenario_file_share *share = nfs_share_of(scenario, disk);
        if (share != NULL && may_clear(scenario, vm, scenario_as_grows(disk->as))) {
            add_doubt(&doubts, DOUBT_NFS, SIM_NEVER);
            doubts.may_fail |= share->mount == SCENARIO_MOUNT_SOFT;
        }
        if (scenario_place_is_mirror(scenario_place_of(scenario, disk))) {
            add_doubt(&doubts, DOUBT_POOL,
                      pool_doubt_ns(scenario, own, scenario->volumes[disk->on.index]));
        }
        if (array != SIM_NONE && spreads_requests(scenario, disk, array) &&
            may_lose_a_path(scenario, &scenario->sans[array])) {
            const sim_time ns = scenario_is_file_server(scenario, array)
                                    ? SIM_NEVER
                                    : scenario_path_wait(&scenario->sans[array]);
            add_doubt(&doubts, DOUBT_PATH, ns);
            doubts.may_fail |= ns != SIM_NEVER && ns >= scenario->nodes[own->node].disk_timeout_ns;
        }
    }
    for (uint32_t i = 0; i < own->disk_count; i++) {
        add_doubt(&doubts, DOUBT_GROWTH, growth_doubt_ns(scenario, own, i));
    }
    return doubts;
}

uint32_t scale_doubts(const struct scenario *scenario)
{
    uint32_t causes = may_fill_any(scenario) ? DOUBT_SPACE : 0U;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        causes |= scale_doubts_of_vm(scenario, i).causes;
    }
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        causes |= !item->of_checkup && scale_doubts_order(scenario, item) ? DOUBT_NFS : 0U;
    }
    return causes;
}
