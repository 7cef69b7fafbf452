/* checks/spare/spare.c - counts the paths, votes, copies and memory that are left. */
#include "checks/spare/spare.h"

#include "cluster/pool/ceph.h"
#include "cluster/pool/pool_layout.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/rules/cpu_rules.h"
#include "language/rules/ha_rules.h"
#include "language/rules/start_rules.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_shares.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/fault_parts.h"
#include "language/timeline/fault_table.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <string.h>

#define LOSSES_MAX   64U /* The most losses whose sequence is replayed for a dynamic quorum. */
#define REGION_BYTES (INT64_C(2) << 20) /* The unit in which a host allocates memory. */
/* The shortest lease, in heartbeats, that outlasts a second election after a split vote in the
 * first. */
#define ELECTIONS_HEARTBEATS 5
/* The leases allowed for removing a failed node and recounting the votes. A higher value makes a
 * false alarm less likely, but treats more losses as simultaneous. */
#define REMOVAL_LEASES 4
/* Page tables are assumed to take at most one byte for this many bytes of guest memory. */
#define PAGE_TABLE_RATIO 256
/* The host memory that placement does not count on. A higher value guarantees a host to fewer
 * VMs that barely fit. */
#define HOST_MARGIN_BYTES (REGION_BYTES / 2)

static struct scenario_part make_part(enum scenario_part_kind kind, uint32_t index)
{
    return (struct scenario_part){kind, index};
}

bool spare_is_loss(const struct scenario_fault *fault)
{
    for (uint32_t kind = 0; kind < FAULT_KINDS; kind++) {
        bool takes_down = fault_kind_is(kind, FAULT_OF_POWER) || kind == FAULT_DOWN ||
                          kind == FAULT_DISK_DEAD || kind == FAULT_DISK_STALL;
        if (fault->value[kind] != QUANTITY_ABSENT && !takes_down) {
            return false;
        }
    }
    return fault->direction == SCENARIO_BOTH;
}

void spare_each_lost_part(const struct scenario_fault *fault, scenario_part_visitor *visit,
                          void *context)
{
    /* A switch is one loss: spare_is_up knows that its links are down with it. */
    if (fault->target != SCENARIO_FAULT_SWITCH) {
        fault_each_part(fault, FAULT_ROLE_CUT, visit, context);
    }
    fault_each_part(fault, FAULT_ROLE_TARGET, visit, context);
}

bool spare_is_up(const struct spare *spare, struct scenario_part part)
{
    const struct scenario *scenario = spare->scenario;
    for (uint32_t i = 0; i < spare->count; i++) {
        if (scenario_same_part(spare->losses[i].part, part)) {
            return false;
        }
    }
    if (part.kind == SCENARIO_LINK) {
        const struct scenario_link *link = &scenario->links[part.index];
        return spare_is_up(spare, link->machine) &&
               spare_is_up(spare, make_part(SCENARIO_NETWORK, link->network)) &&
               spare_is_up(spare, make_part(SCENARIO_ONE_SWITCH, link->at_switch));
    }
    if (part.kind == SCENARIO_CONTROLLER) {
        return spare_is_up(spare, make_part(SCENARIO_SAN, scenario->controllers[part.index].san));
    }
    return part.kind != SCENARIO_DISK || spare_is_up(spare, scenario->disks[part.index]->machine);
}

/* ---- paths ---- */

/* Returns whether the machine has a working link to the network. Any member of a NIC team
 * suffices. */
static bool has_working_link(const struct spare *spare, struct scenario_part machine,
                             uint32_t network)
{
    const struct scenario *scenario = spare->scenario;
    uint32_t first = scenario_link_find(scenario, machine, network);
    for (uint32_t i = first;
         i < scenario->link_count && (i == first || scenario->links[i].member > 0); i++) {
        if (spare_is_up(spare, make_part(SCENARIO_LINK, i))) {
            return true;
        }
    }
    return false;
}

/* Returns whether the line and the networks at both of its ends are up. */
static bool is_line_usable(const struct spare *spare, uint32_t line)
{
    const uint32_t *ends = spare->scenario->lines[line].between.items;
    return spare_is_up(spare, make_part(SCENARIO_LINE, line)) &&
           spare_is_up(spare, make_part(SCENARIO_NETWORK, ends[0])) &&
           spare_is_up(spare, make_part(SCENARIO_NETWORK, ends[1]));
}

/* Returns whether the usual route between two networks exists, and all its lines and their
 * networks are up. */
static bool has_route(const struct spare *spare, uint32_t from, uint32_t to)
{
    const struct scenario_route route = scenario_route(spare->scenario, from, to);
    if (!route.exists) {
        return false;
    }
    for (uint32_t i = 0; i < spare->scenario->line_count; i++) {
        if ((route.lines >> i & 1U) != 0 && !is_line_usable(spare, i)) {
            return false;
        }
    }
    return true;
}

bool spare_connects_over(const struct spare *spare, struct scenario_part a, struct scenario_part b,
                         uint32_t network)
{
    const struct scenario *scenario = spare->scenario;
    uint32_t local_network =
        scenario_nic_towards(scenario, scenario_part_nics(scenario, a), network);
    return local_network != SIM_NONE && has_working_link(spare, a, local_network) &&
           has_working_link(spare, b, network) && has_route(spare, local_network, network);
}

bool spare_connects(const struct spare *spare, struct scenario_part a, struct scenario_part b)
{
    const struct scenario *scenario = spare->scenario;
    if (b.kind != SCENARIO_SAN) {
        uint32_t network = scenario_meeting(scenario, scenario_part_nics(scenario, a),
                                            scenario_part_nics(scenario, b));
        return network != SIM_NONE && spare_connects_over(spare, a, b, network);
    }
    const struct scenario_san *san = &scenario->sans[b.index];
    for (uint32_t i = 0; i < san->portals.count; i++) {
        bool has_path = scenario_path_to_portal(scenario, a.index, b.index, i) != SIM_NONE;
        for (uint32_t k = 0; has_path && k < san->controllers; k++) {
            if (spare_connects_over(spare, a,
                                    make_part(SCENARIO_CONTROLLER, san->first_controller + k),
                                    san->portals.items[i])) {
                return true;
            }
        }
    }
    return false;
}

uint64_t spare_lines_to(const struct scenario *scenario, uint32_t node,
                        struct scenario_part machine)
{
    if (scenario->line_count == 0 || machine.kind == SCENARIO_NO_PART ||
        machine.kind == SCENARIO_CLUSTER) {
        return 0;
    }
    const struct scenario_indices *sources = &scenario->nodes[node].nics;
    const struct scenario_indices *destinations = machine.kind == SCENARIO_SAN
                                                      ? &scenario->sans[machine.index].portals
                                                      : scenario_part_nics(scenario, machine);
    uint64_t lines = 0;
    for (uint32_t i = 0; i < sources->count; i++) {
        const uint32_t router = scenario->networks[sources->items[i]].router;
        for (uint32_t k = 0; k < destinations->count && router != SIM_NONE; k++) {
            const uint32_t other = scenario->networks[destinations->items[k]].router;
            if (other != SIM_NONE && other != router) {
                lines |= scenario_route(scenario, sources->items[i], destinations->items[k]).lines;
            }
        }
    }
    return lines;
}

bool spare_uses_lines(const struct scenario *scenario, const struct scenario_vm *vm, uint32_t node)
{
    uint64_t lines = 0;
    for (uint32_t i = 0; vm->cluster != SIM_NONE && i < scenario->clusters[vm->cluster].nodes.count;
         i++) {
        lines |= spare_lines_to(scenario, node, scenario->clusters[vm->cluster].nodes.items[i]);
    }
    const struct scenario_vm_disk *disk;
    for (uint32_t cursor = 0; (disk = scenario_next_location(vm, &cursor, NULL)) != NULL;) {
        const struct scenario_place place = scenario_place_of(scenario, disk);
        if (place.is_remote) {
            lines |= spare_lines_to(scenario, node, place.server);
        }
    }
    return lines != 0;
}

bool spare_carries_heartbeats(const struct scenario_cluster *cluster, uint32_t network)
{
    for (uint32_t i = 0; i < cluster->network_count; i++) {
        if (cluster->networks[i].network == network) {
            return cluster->networks[i].role != SCENARIO_ROLE_NONE;
        }
    }
    return false;
}

static bool carries_pool(const struct scenario_cluster *cluster, uint32_t network)
{
    return scenario_pool_is_ceph(&cluster->pool) ? network == cluster->pool.ceph.network
                                                 : spare_carries_heartbeats(cluster, network);
}

bool spare_carries_requests(const struct scenario *scenario, const struct scenario_vm *vm,
                            uint32_t network)
{
    const struct scenario_vm_disk *disk;
    for (uint32_t cursor = 0; (disk = scenario_next_location(vm, &cursor, NULL)) != NULL;) {
        const struct scenario_place place = scenario_place_of(scenario, disk);
        uint32_t array = scenario_place_array(place);
        if (array != SIM_NONE &&
            scenario_nic_towards(scenario, &scenario->sans[array].portals, network) != SIM_NONE) {
            return true;
        }
        if (scenario_place_is_mirror(place) &&
            carries_pool(&scenario->clusters[place.server.index], network)) {
            return true;
        }
    }
    return false;
}

bool spare_is_stored_on(const struct scenario *scenario, struct scenario_part place, uint32_t drive)
{
    const struct scenario_place resolved = scenario_place(scenario, place);
    const struct scenario_disk *disk = scenario->disks[drive];
    if (!scenario_place_is_mirror(resolved)) {
        return resolved.disk == drive;
    }
    return disk->is_pooled && scenario->nodes[disk->machine.index].cluster == resolved.server.index;
}

/* Iterates over the storage places of a VM at one site, and returns false at the end. `*cursor`
 * starts at 0. Unused places are returned as SCENARIO_NO_PART. */
static bool next_place(const struct scenario_vm *vm, uint32_t *cursor, struct scenario_part *out)
{
    const struct scenario_vm_disk *others[] = {&vm->folder, &vm->journal, &vm->saved};
    uint32_t count = vm->layout != NULL ? vm->layout->location_count : vm->disk_count;
    uint32_t index = (*cursor)++;
    if (index >= count + ARRAY_LENGTH(others)) {
        return false;
    }
    const struct scenario_vm_disk *disk;
    if (index >= count) {
        disk = others[index - count];
    } else if (vm->layout != NULL) {
        disk = vm->layout->locations[index].disk;
    } else {
        disk = &vm->disks[index];
    }
    *out = disk != NULL ? disk->on : make_part(SCENARIO_NO_PART, SIM_NONE);
    return true;
}

bool spare_uses_drive(const struct scenario *scenario, const struct scenario_vm *vm, uint32_t drive)
{
    struct scenario_part place;
    for (uint32_t cursor = 0; next_place(vm, &cursor, &place);) {
        if (spare_is_stored_on(scenario, place, drive)) {
            return true;
        }
    }
    return false;
}

bool spare_uses_place(const struct scenario *scenario, uint32_t vm, struct scenario_part place)
{
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        if (scenario_vm_original(scenario, i) != vm) {
            continue;
        }
        struct scenario_part used;
        for (uint32_t cursor = 0; next_place(scenario_site_vm(scenario, i), &cursor, &used);) {
            if (scenario_same_part(used, place)) {
                return true;
            }
        }
    }
    return false;
}

bool spare_share_a_lun(const struct scenario *scenario, uint32_t a, uint32_t b)
{
    const struct scenario_vm_disk *disk_a, *disk_b;
    for (uint32_t i = 0; (disk_a = scenario_next_location(&scenario->vms[a], &i, NULL)) != NULL;) {
        if (!scenario_place_of(scenario, disk_a).has_one_owner) {
            continue;
        }
        for (uint32_t k = 0;
             (disk_b = scenario_next_location(&scenario->vms[b], &k, NULL)) != NULL;) {
            if (scenario_same_part(disk_b->on, disk_a->on)) {
                return true;
            }
        }
    }
    return false;
}

/* Returns whether the node reaches the file server over the one network that an NFS mount uses
 * (cluster/shares/shares.h S9). A controller that still has a link to another network may stay the
 * active one, so the node has to reach that too. */
static bool keeps_nfs_mount(const struct spare *spare, struct scenario_part node, uint32_t server)
{
    const struct scenario_san *san = &spare->scenario->sans[server];
    uint32_t used = 0;
    bool is_reached = false;
    while (used < san->portals.count &&
           scenario_path_to_portal(spare->scenario, node.index, server, used) == SIM_NONE) {
        used++;
    }
    for (uint32_t k = 0; used < san->portals.count && k < san->controllers; k++) {
        const struct scenario_part controller =
            make_part(SCENARIO_CONTROLLER, san->first_controller + k);
        if (spare_connects_over(spare, node, controller, san->portals.items[used])) {
            is_reached = true;
            continue;
        }
        for (uint32_t i = 0; i < san->portals.count; i++) {
            if (i != used && has_working_link(spare, controller, san->portals.items[i])) {
                return false;
            }
        }
    }
    return is_reached;
}

/* Returns whether the node can reach `part`, which is a LUN, a share, a disk, or a client that
 * is a witness. */
static bool reaches(const struct spare *spare, struct scenario_part node, struct scenario_part part)
{
    if (!scenario_is_place(part)) {
        return part.kind != SCENARIO_NO_PART && spare_connects(spare, node, part);
    }
    const struct scenario_place place = scenario_place(spare->scenario, part);
    if (!scenario_reaches(spare->scenario, node.index, part) ||
        !spare_is_up(spare, make_part(SCENARIO_DISK, place.disk))) {
        return false;
    }
    if (part.kind == SCENARIO_SHARE &&
        spare->scenario->shares[part.index]->protocol == SCENARIO_NFS) {
        return keeps_nfs_mount(spare, node, place.server.index);
    }
    return !place.is_remote || spare_connects(spare, node, place.server);
}

/* ---- votes ---- */

/* Returns the set of all nodes of the cluster. Bit i of a set stands for its i-th node. */
static member_set all_nodes(const struct scenario_cluster *cluster)
{
    return member_set_below(cluster->nodes.count);
}

static member_set node_set(const struct scenario_cluster *cluster,
                           const struct scenario_parts *nodes)
{
    member_set set = 0;
    for (uint32_t i = 0; i < nodes->count; i++) {
        set |= member_set_of(scenario_member_of(cluster, nodes->items[i].index));
    }
    return set;
}

/* Returns the set of nodes that `member` can exchange heartbeats with. The set includes the
 * member itself, unless it is down or has no network left. */
static member_set heartbeat_peers(const struct spare *spare, const struct scenario_cluster *cluster,
                                  uint32_t member)
{
    const struct scenario_part *nodes = cluster->nodes.items;
    if (cluster->nodes.count == 1 && spare_is_up(spare, nodes[0])) {
        return all_nodes(cluster); /* A single node needs no network. */
    }
    member_set peers = 0;
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        for (uint32_t k = 0; k < cluster->network_count; k++) {
            const struct scenario_cluster_network *network = &cluster->networks[k];
            if (network->role != SCENARIO_ROLE_NONE &&
                spare_connects_over(spare, nodes[member], nodes[i], network->network)) {
                peers |= member_set_of(i);
                break;
            }
        }
    }
    return peers;
}

member_set spare_members(const struct spare *spare, const struct scenario_cluster *cluster)
{
    member_set peers[MEMBERS_MAX] = {0};
    member_set largest = 0;
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        peers[i] = heartbeat_peers(spare, cluster, i);
        if (member_set_size(peers[i]) > member_set_size(largest)) {
            largest = peers[i];
        }
    }
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        if ((largest >> i & 1U) != 0 && peers[i] != largest) {
            return 0; /* The cluster may choose among several memberships. */
        }
    }
    return largest;
}

/* Returns the set of the cluster's nodes that can reach its witness. */
static member_set nodes_reaching_witness(const struct spare *spare,
                                         const struct scenario_cluster *cluster)
{
    member_set set = 0;
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        if (reaches(spare, cluster->nodes.items[i], cluster->witness)) {
            set |= member_set_of(i);
        }
    }
    return set;
}

struct votes {
    member_set nodes; /* A bit set of the nodes that have a vote. */
    bool has_witness;
};

/* Returns whether a disk witness keeps its vote even if the cluster had not fully recovered
 * before the losses (P3). */
static bool relies_on_witness(const struct spare *spare, const struct scenario_cluster *cluster)
{
    return spare->only_nodes_failed && cluster->witness.kind == SCENARIO_LUN &&
           (cluster->quorum == SCENARIO_QUORUM_STATIC ||
            (cluster->nodes.count == 2 && cluster->no_vote.count == 0));
}

/* Returns whether `members` keep quorum with exactly half of the votes, because the nodes that
 * are set to lose ties are all on the other side. */
static bool wins_tie(const struct scenario_cluster *cluster, member_set members, struct votes votes)
{
    if (cluster->quorum != SCENARIO_QUORUM_DYNAMIC || votes.has_witness) {
        return false;
    }
    member_set losers = node_set(cluster, &cluster->loses_ties);
    return (losers & votes.nodes) != 0 && (losers & members) == 0;
}

/* Returns whether the remaining members are sure to hold a majority of `votes`. */
static bool has_majority(const struct spare *spare, const struct scenario_cluster *cluster,
                         struct votes votes)
{
    member_set members = spare_members(spare, cluster);
    /* A node that is cut off but still reaches the witness may win the witness's vote. */
    bool holds_witness =
        votes.has_witness && members != 0 && nodes_reaching_witness(spare, cluster) == members;
    if (cluster->quorum == SCENARIO_QUORUM_DISK_ONLY) {
        return holds_witness;
    }
    uint32_t held = member_set_size(members & votes.nodes), total = member_set_size(votes.nodes);
    const uint32_t witness_votes = 1 + ha_rules_extra_votes(cluster);
    if (votes.has_witness) {
        total += witness_votes;
    }
    if (holds_witness && (spare->had_recovered || relies_on_witness(spare, cluster))) {
        held += witness_votes;
    }
    return 2 * held > total || (2 * held == total && wins_tie(cluster, members, votes));
}

bool spare_outlasts_election(const struct scenario_cluster *cluster)
{
    return cluster->without_quorum == WITHOUT_QUORUM_PAUSE ||
           cluster->heartbeat.threshold >= ELECTIONS_HEARTBEATS;
}

/* A node reaches a shared volume only as a member of the volume's cluster. */
static bool uses_a_volume(const struct scenario *scenario, const struct scenario_vm *vm)
{
    const struct scenario_vm_disk *disk = NULL;
    for (uint32_t at = 0; (disk = scenario_next_location(vm, &at, NULL)) != NULL;) {
        if (scenario_place_of(scenario, disk).cluster != SIM_NONE) {
            return true;
        }
    }
    return false;
}

uint32_t spare_cluster_needed(const struct scenario *scenario, const struct scenario_vm *vm,
                              uint32_t node)
{
    const uint32_t around = node != SIM_NONE ? scenario->nodes[node].cluster : SIM_NONE;
    const bool needs_quorum =
        ha_rules_govern(scenario, node) || uses_a_volume(scenario, vm) ||
        (around != SIM_NONE && scenario->clusters[around].without_quorum == WITHOUT_QUORUM_RESET);
    return vm->cluster == SIM_NONE && needs_quorum ? around : vm->cluster;
}

sim_time spare_removal_time(const struct scenario_cluster *cluster)
{
    return (REMOVAL_LEASES * cluster_lease_ns(cluster)) + cluster->isolation_ns;
}

/* Removes from `votes` the voters lost up to `until`, as a dynamic quorum does. Returns false if
 * quorum may have been lost by then. */
static bool recount_votes(const struct spare *spare, const struct scenario_cluster *cluster,
                          sim_time until, struct votes *votes)
{
    struct spare_loss losses[LOSSES_MAX];
    struct spare earlier = {spare->scenario, losses, .had_recovered = true};
    for (uint32_t i = 0; i < spare->count; i++) {
        if (spare->losses[i].at <= until) {
            losses[earlier.count++] = spare->losses[i];
        }
    }
    bool has_quorum = has_majority(&earlier, cluster, *votes);
    votes->nodes &= spare_members(&earlier, cluster);
    if (cluster->quorum == SCENARIO_QUORUM_DYNAMIC &&
        nodes_reaching_witness(&earlier, cluster) == 0) {
        votes->has_witness = false;
    }
    return has_quorum;
}

/* Returns the time of the first loss after `after`, or SIM_NEVER. */
static sim_time next_loss_time(const struct spare *spare, sim_time after)
{
    sim_time next = SIM_NEVER;
    for (uint32_t i = 0; i < spare->count; i++) {
        if (spare->losses[i].at > after) {
            next = min_i64(next, spare->losses[i].at);
        }
    }
    return next;
}

bool spare_keeps_quorum(const struct spare *spare, const struct scenario_cluster *cluster,
                        member_set quarantined)
{
    const bool has_fixed_votes =
        cluster->quorum == SCENARIO_QUORUM_STATIC || cluster->quorum == SCENARIO_QUORUM_DISK_ONLY;
    struct votes votes = {all_nodes(cluster) & ~node_set(cluster, &cluster->no_vote),
                          cluster->witness.kind != SCENARIO_NO_PART};
    if (spare_members(spare, cluster) == all_nodes(cluster) &&
        (!votes.has_witness || nodes_reaching_witness(spare, cluster) == all_nodes(cluster))) {
        return true;
    }
    if (!has_fixed_votes && !cluster->quarantine.keeps_vote) {
        votes.nodes &= ~quarantined;
    }
    if (has_fixed_votes || relies_on_witness(spare, cluster)) {
        return has_majority(spare, cluster, votes);
    }
    if (!spare->had_recovered || spare->count == 0 || spare->count > LOSSES_MAX) {
        return false;
    }
    for (sim_time at = next_loss_time(spare, -1); at != SIM_NEVER; at = next_loss_time(spare, at)) {
        bool has_time_to_recount = next_loss_time(spare, at) - at >= spare_removal_time(cluster);
        if (has_time_to_recount && !recount_votes(spare, cluster, at, &votes)) {
            return false;
        }
    }
    return true;
}

/* ---- storage ---- */

member_set spare_pool_members(const struct spare *spare, const struct scenario_cluster *cluster,
                              member_set members)
{
    const struct scenario_ceph *ceph = &cluster->pool.ceph;
    member_set connected = 0;
    if (!scenario_pool_is_ceph(&cluster->pool)) {
        return members;
    }
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        connected |= (member_set)has_working_link(spare, cluster->nodes.items[i], ceph->network)
                     << i;
    }
    /* A watchdog may reset a node that is no member, and its monitor with it. */
    return ceph_is_quorum(ceph->monitor_set, members & connected) ? members & connected : 0;
}

/* Adds the number of unavailable pool drives to `*drives`, and returns the set of nodes that own
 * such a drive. */
static member_set count_lost_drives(const struct spare *spare,
                                    const struct scenario_cluster *cluster, member_set members,
                                    uint32_t *drives)
{
    member_set degraded_nodes = 0;
    members = spare_pool_members(spare, cluster, members);
    for (uint32_t i = 0; i < cluster->pool.disks.count; i++) {
        const struct scenario_part drive = cluster->pool.disks.items[i];
        uint32_t node = spare->scenario->disks[drive.index]->machine.index;
        member_set member = member_set_of(scenario_member_of(cluster, node));
        if ((members & member) == 0 || !spare_is_up(spare, drive)) {
            degraded_nodes |= member;
            ++*drives;
        }
    }
    return degraded_nodes;
}

/* Returns whether a mirror keeps a copy of all data and at least half of its drives, when the
 * nodes in `degraded_nodes` have lost drives. Drives that join the pool later are not relied on. */
static bool is_mirror_available(const struct pool_layout *layout, uint32_t copies,
                                member_set degraded_nodes, uint32_t lost_drives)
{
    uint32_t drives = 0;
    member_set degraded_domains = 0;
    for (uint32_t i = 0; i < layout->drive_count; i++) {
        if (layout->drives[i].joins == POOL_FROM_START) {
            drives++;
        }
        if ((degraded_nodes >> layout->drives[i].member & 1U) != 0) {
            degraded_domains |= member_set_of(layout->drives[i].domain);
        }
    }
    bool keeps_a_copy =
        member_set_size(degraded_nodes) < copies || member_set_size(degraded_domains) == 1;
    return keeps_a_copy && 2 * lost_drives <= drives;
}

uint32_t spare_nodes_without_drive(const struct spare *spare,
                                   const struct scenario_cluster *cluster, member_set members)
{
    uint32_t drives = 0;
    return member_set_size(count_lost_drives(spare, cluster, members, &drives));
}

bool spare_can_access(const struct spare *spare, uint32_t node, struct scenario_part place,
                      member_set members)
{
    if (place.kind != SCENARIO_VOLUME) {
        return reaches(spare, make_part(SCENARIO_NODE, node), place);
    }
    const struct scenario_volume *volume = spare->scenario->volumes[place.index];
    const struct scenario_cluster *cluster = &spare->scenario->clusters[volume->cluster];
    if (volume->lun == SIM_NONE) {
        uint32_t drives = 0;
        member_set degraded_nodes = count_lost_drives(spare, cluster, members, &drives);
        if (scenario_volume_is_on_ceph(volume)) {
            const uint32_t member = scenario_member_of(cluster, node);
            const member_set own = member != SIM_NONE ? member_set_of(member) : 0;
            return (spare_pool_members(spare, cluster, members) & own) != 0 &&
                   (drives == 0 ||
                    (spare->had_recovered &&
                     member_set_size(degraded_nodes) + volume->min_size <= volume->copies));
        }
        return drives == 0 || (spare->had_recovered &&
                               is_mirror_available(cluster->pool.layout, (uint32_t)volume->copies,
                                                   degraded_nodes, drives));
    }
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        if ((members >> i & 1U) != 0 &&
            reaches(spare, cluster->nodes.items[i], make_part(SCENARIO_LUN, volume->lun))) {
            return true;
        }
    }
    return false;
}

/* ---- placement ---- */

int64_t spare_footprint(int64_t bytes)
{
    int64_t page_table_bytes = bytes / PAGE_TABLE_RATIO;
    return ((bytes + REGION_BYTES - 1) / REGION_BYTES * REGION_BYTES) + page_table_bytes;
}

bool spare_is_guest_monitored(const struct scenario_vm *vm)
{
    return vm->cluster != SIM_NONE && vm->failover.heartbeat_timeout_ns > 0;
}

bool spare_has_networks(const struct spare *spare, const struct scenario_vm *vm, uint32_t node)
{
    for (uint32_t i = 0; i < vm->nics.count; i++) {
        if (!has_working_link(spare, make_part(SCENARIO_NODE, node), vm->nics.items[i])) {
            return false;
        }
    }
    return true;
}

/* Returns whether the node is among the VM's possible owners. An empty list allows every node. */
static bool is_possible_owner(const struct scenario_vm *vm, uint32_t node)
{
    for (uint32_t i = 0; i < vm->failover.possible.count; i++) {
        if (vm->failover.possible.items[i] == node) {
            return true;
        }
    }
    return vm->failover.possible.count == 0;
}

bool spare_admits(const struct spare *spare, const struct spare_allocation *allocations,
                  const struct scenario_vm *vm, uint32_t node, int64_t bytes)
{
    const struct scenario *scenario = spare->scenario;
    const struct scenario_node *host = &scenario->nodes[node];
    if (!is_possible_owner(vm, node) || !ha_rules_allow(vm, node) ||
        !start_rules_has_devices(vm, node)) {
        return false;
    }
    int64_t free_bytes =
        (scenario_node_room(host) / REGION_BYTES * REGION_BYTES) - HOST_MARGIN_BYTES;
    for (uint32_t i = 0; i < scenario->vm_count && allocations != NULL; i++) {
        if (allocations[i].node != node) {
            continue;
        }
        if (ha_rules_are_rivals(scenario, vm, &scenario->vms[i])) {
            return false;
        }
        free_bytes -= allocations[i].bytes;
    }
    return spare_has_networks(spare, vm, node) && bytes <= free_bytes &&
           cpu_rules_lacks(&vm->guest, host) == NULL;
}
