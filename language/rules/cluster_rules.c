/* language/rules/cluster_rules.c - checks that the members, networks, witness, VMs and
 * LUNs of clusters fit together. */
#include "base/follow_on_errors.h"
#include "language/hosts/scenario_clusters.h"

#include <string.h>

#include "cluster/members/members.h"
#include "cluster/volumes/csv.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/loader.h"
#include "language/part_names.h"
#include "language/rules/cluster_networks.h"
#include "language/rules/ha_rules.h"
#include "language/rules/storage_rules.h"
#include "language/rules/timeline_rules.h"
#include "language/schema_maps.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"

/* ---- members ---- */

uint32_t scenario_member_of(const struct scenario_cluster *cluster, uint32_t node)
{
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        if (cluster->nodes.items[i].index == node) {
            return i;
        }
    }
    return SIM_NONE;
}

bool scenario_is_elsewhere(const struct scenario *scenario, const struct scenario_cluster *cluster,
                           uint32_t node)
{
    return cluster->preferred_site != SIM_NONE &&
           scenario_site_holding(scenario, (struct scenario_part){SCENARIO_NODE, node}) !=
               cluster->preferred_site;
}

bool scenario_volumes_have_sites(const struct scenario *scenario,
                                 const struct scenario_cluster *cluster)
{
    const struct scenario_part *nodes = cluster->nodes.items;
    bool differ = false;
    for (uint32_t i = 1; i < cluster->nodes.count; i++) {
        differ |=
            scenario_site_holding(scenario, nodes[i]) != scenario_site_holding(scenario, *nodes);
    }
    return differ && cluster->volume_count > 0 && cluster->placement.follow_volume_ns > 0;
}

/* Sets the `cluster` of each node of the cluster `index`. Reports too many nodes, and nodes that
 * belong to a cluster already. */
static void claim_nodes(struct scenario *scenario, uint32_t index, struct diagnostics *diagnostics)
{
    const struct scenario_cluster *cluster = &scenario->clusters[index];
    if (cluster->nodes.count > MEMBERS_MAX) {
        diagnostics_error(diagnostics, loader_place(cluster->source, "nodes"),
                          "'%s' has %u nodes; a cluster has at most %u", cluster->name,
                          cluster->nodes.count, MEMBERS_MAX);
    }
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        struct scenario_node *node = &scenario->nodes[cluster->nodes.items[i].index];
        if (node->cluster != SIM_NONE) {
            diagnostics_error(diagnostics, loader_place(cluster->source, "nodes"),
                              "'%s' is a node of '%s' already; a node belongs to one cluster",
                              node->name, scenario->clusters[node->cluster].name);
        }
        node->cluster = index;
    }
}

/* ---- the witness ---- */

static bool reaches_witness(const struct scenario *scenario, const struct scenario_cluster *cluster,
                            struct scenario_part node)
{
    if (scenario_is_place(cluster->witness)) {
        return scenario_reaches(scenario, node.index, cluster->witness);
    }
    return scenario_meeting(scenario, scenario_part_nics(scenario, node),
                            scenario_part_nics(scenario, cluster->witness)) != SIM_NONE;
}

/* Resolves the name of the cluster's witness, if it has one, and reports each node that cannot
 * reach it. */
static void decide_witness(const struct scenario *scenario, struct scenario_cluster *cluster,
                           struct diagnostics *diagnostics)
{
    static const struct schema_key key = {.name = "witness",
                                          .type = SCHEMA_PART,
                                          .parts = PART(SCENARIO_LUN) | PART(SCENARIO_CLIENT) |
                                                   PART(SCENARIO_SHARE)};
    struct source_place place = loader_place(cluster->source, "witness");
    if (cluster->witness_name == NULL || strcmp(cluster->witness_name, "none") == 0 ||
        !part_names_resolve(scenario, &key, cluster->witness_name, place, diagnostics,
                            &cluster->witness)) {
        return;
    }
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        if (!reaches_witness(scenario, cluster, cluster->nodes.items[i])) {
            diagnostics_unconnected(
                diagnostics, place,
                "'%s' does not reach the witness '%s'; every node of the cluster has to",
                scenario_part_name(scenario, cluster->nodes.items[i]), cluster->witness_name);
        }
    }
    /* Windows takes the vote of a failed witness away. A QDevice keeps its votes (state_items.h). */
    if (cluster->witness_state == SCENARIO_FAILED && cluster->version != SCENARIO_VERSION_PROXMOX) {
        cluster->witness = (struct scenario_part){SCENARIO_NO_PART, SIM_NONE};
    }
}

/* ---- where VMs start ---- */

/* The resources taken by the VMs that have been assigned a node so far. */
struct dealing {
    /* The free memory of each node, including its reserve. The reserve can exclude a node, but
     * does not affect the order of nodes. */
    int64_t *free_bytes;
    uint32_t *lun_owners; /* For each LUN, the node of its VMs, or SIM_NONE. */
};

/* Returns the LUN under a disk if that LUN belongs to one node at a time, and otherwise
 * SIM_NONE. */
static uint32_t owned_lun(const struct scenario *scenario, const struct scenario_vm_disk *disk)
{
    struct scenario_part part = scenario_find(scenario, disk->place != NULL ? disk->place : "");
    const struct scenario_place place = scenario_place(scenario, part);
    return place.has_one_owner ? place.lun : SIM_NONE;
}

/* Subtracts the VM's startup memory from its node's free memory, and records that node as the owner
 * of the VM's single-owner LUNs. */
static void count_vm(const struct scenario *scenario, const struct scenario_vm *vm,
                     struct dealing *dealing)
{
    if (vm->startup_bytes != QUANTITY_ABSENT) {
        dealing->free_bytes[vm->node] -= vm->startup_bytes;
    }
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        uint32_t lun = owned_lun(scenario, &vm->disks[i]);
        if (lun != SIM_NONE) {
            dealing->lun_owners[lun] = vm->node;
        }
    }
}

static bool has_networks_of(const struct scenario *scenario, struct scenario_part node,
                            const struct scenario_vm *vm)
{
    for (uint32_t i = 0; i < vm->nics.count; i++) {
        if (!nics_include(scenario_part_nics(scenario, node), vm->nics.items[i])) {
            return false;
        }
    }
    return true;
}

/* Chooses the node on which a VM starts: the owner of the VM's LUN, or else the best rated
 * member, with ties going to the most free memory. If no member suits, returns the first, so
 * that the rules for VMs report what is missing. */
static uint32_t choose_node(const struct scenario *scenario, const struct scenario_vm *vm,
                            const struct dealing *dealing)
{
    const struct scenario_parts *nodes = &scenario->clusters[vm->cluster].nodes;
    uint32_t best = SIM_NONE;
    int64_t least = INT64_MAX;

    for (uint32_t i = 0; i < vm->disk_count; i++) {
        uint32_t lun = owned_lun(scenario, &vm->disks[i]);
        if (lun != SIM_NONE && dealing->lun_owners[lun] != SIM_NONE) {
            return dealing->lun_owners[lun];
        }
    }

    for (uint32_t i = 0; i < nodes->count; i++) {
        uint32_t node = nodes->items[i].index;
        int64_t room = dealing->free_bytes[node] - scenario_node_reserve(&scenario->nodes[node]);
        int64_t dislike =
            room > vm->startup_bytes ? group_rules_dislike(scenario, vm, node) : INT32_MAX;
        if (dislike < INT32_MAX) {
            dislike = 2 * dislike +
                      scenario_is_elsewhere(scenario, &scenario->clusters[vm->cluster], node);
        }
        if (has_networks_of(scenario, nodes->items[i], vm) &&
            !scenario_lists_node(&scenario->clusters[vm->cluster].joins_later, node) &&
            (dislike < least ||
             (dislike == least && dealing->free_bytes[node] > dealing->free_bytes[best]))) {
            least = dislike;
            best = node;
        }
    }
    return best != SIM_NONE ? best : nodes->items[0].index;
}

/* Assigns a node to each clustered VM that names none, and checks the nodes that are named. */
static void deal_vms(struct scenario *scenario, struct diagnostics *diagnostics)
{
    struct dealing dealing;
    dealing.free_bytes = arena_alloc(&scenario->arena, scenario->node_count * sizeof(int64_t));
    dealing.lun_owners = arena_alloc(&scenario->arena, scenario->lun_count * sizeof(uint32_t));
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        dealing.free_bytes[i] = scenario_node_capacity(&scenario->nodes[i]);
    }
    for (uint32_t i = 0; i < scenario->lun_count; i++) {
        dealing.lun_owners[i] = SIM_NONE;
    }

    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (vm->node != SIM_NONE) {
            count_vm(scenario, vm, &dealing);
            if (!vm->running && vm->startup_bytes > 0) {
                dealing.free_bytes[vm->node] += vm->startup_bytes;
            }
        }
    }

    /* VMs that are off are placed last, so that they take no memory from running VMs. */
    uint32_t count = scenario_site_vm_count(scenario);
    for (uint32_t turn = 0; turn < 2 * count; turn++) {
        struct scenario_vm *vm = scenario_site_vm(scenario, turn % count);
        if (vm->running != (turn < count) || vm->cluster == SIM_NONE ||
            scenario->clusters[vm->cluster].nodes.count == 0) {
            continue;
        }
        if (vm->node == SIM_NONE) {
            vm->node = choose_node(scenario, vm, &dealing);
            count_vm(scenario, vm, &dealing);
        } else if (scenario->nodes[vm->node].cluster != vm->cluster) {
            diagnostics_unconnected(diagnostics, loader_place(vm->source, "node"),
                                    "'%s' starts on '%s', which is not a node of its cluster '%s'",
                                    vm->name, scenario->nodes[vm->node].name,
                                    scenario->clusters[vm->cluster].name);
        }
    }
}

void cluster_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        scenario->nodes[i].cluster = SIM_NONE;
    }
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        claim_nodes(scenario, i, diagnostics);
        cluster_networks_decide(scenario, &scenario->clusters[i], diagnostics);
    }
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        if (scenario->volumes[i]->lun != SIM_NONE) {
            scenario->luns[scenario->volumes[i]->lun]->shared = true;
        }
    }
    ha_rules_relate(scenario, diagnostics);
    deal_vms(scenario, diagnostics);
    ha_rules_release_ignored(scenario);
}

/* ---- LUNs ---- */

/* What a LUN is used for. Only disks of VMs may share a LUN, and their VMs must all be in the
 * same cluster or all in none. */
struct lun_use {
    const char *words; /* The use in words, or NULL if the LUN is unused so far. */
    uint32_t cluster;
    bool holds_disks;
};

/* Stores the first use of a LUN in `first`. A later use is an error, unless the first is for VM
 * disks and both have the same cluster. */
static void claim_lun(const struct scenario_lun *lun, struct lun_use *first, struct lun_use use,
                      struct source_place place, struct diagnostics *diagnostics)
{
    if (lun->vms.count > 0) {
        diagnostics_error(diagnostics, place, "'%s' is presented to 'vms', so it cannot hold %s",
                          lun->name, use.words);
    } else if (first->words == NULL) {
        *first = use;
    } else if (!first->holds_disks || first->cluster != use.cluster) {
        diagnostics_error(diagnostics, place, "'%s' holds %s, so it cannot hold %s too; %s",
                          lun->name, first->words, use.words,
                          first->holds_disks ? "the VMs on one LUN belong to the same cluster"
                                             : "that takes the whole LUN");
    }
}

static void check_volumes(const struct scenario *scenario, const struct scenario_cluster *cluster,
                          struct diagnostics *diagnostics)
{
    if (cluster->volume_count > CSV_VOLUMES_MAX) {
        diagnostics_error(diagnostics, loader_place(cluster->source, "volumes"),
                          "'%s' has %u volumes; a cluster has at most %u", cluster->name,
                          cluster->volume_count, CSV_VOLUMES_MAX);
    }
    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        const struct scenario_volume *volume = &cluster->volumes[i];
        if (volume->coordinator != SIM_NONE &&
            scenario_member_of(cluster, volume->coordinator) == SIM_NONE) {
            diagnostics_unconnected(diagnostics, loader_place(volume->source, "coordinator"),
                                    "'%s' is not a node of '%s'",
                                    scenario->nodes[volume->coordinator].name, cluster->name);
        }
    }
}

/* Records in `uses` the LUNs of a cluster's volumes and disk witness, and reports conflicts with
 * earlier uses. */
static void claim_for_cluster(struct scenario *scenario, uint32_t index, struct lun_use *uses,
                              struct diagnostics *diagnostics)
{
    const struct scenario_cluster *cluster = &scenario->clusters[index];
    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        const struct scenario_volume *volume = &cluster->volumes[i];
        const char *words = arena_print(&scenario->arena, "the volume '%s'", volume->name);
        if (volume->lun != SIM_NONE) {
            claim_lun(scenario->luns[volume->lun], &uses[volume->lun],
                      (struct lun_use){words, index, false}, loader_place(volume->source, "lun"),
                      diagnostics);
        }
    }
    if (cluster->witness.kind == SCENARIO_LUN) {
        uint32_t lun = cluster->witness.index;
        const char *words = arena_print(&scenario->arena, "the witness of '%s'", cluster->name);
        claim_lun(scenario->luns[lun], &uses[lun], (struct lun_use){words, SIM_NONE, false},
                  loader_place(cluster->source, "witness"), diagnostics);
    }
}

void cluster_rules_check_storage(struct scenario *scenario, struct diagnostics *diagnostics)
{
    struct lun_use *uses = arena_alloc(&scenario->arena, scenario->lun_count * sizeof *uses);
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        decide_witness(scenario, &scenario->clusters[i], diagnostics);
        quorum_rules_apply(scenario, &scenario->clusters[i], diagnostics);
        check_volumes(scenario, &scenario->clusters[i], diagnostics);
        claim_for_cluster(scenario, i, uses, diagnostics);
    }
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        const struct scenario_vm *vm = scenario_site_vm(scenario, i);
        const struct scenario_vm_disk *disk;
        for (uint32_t at = 0; (disk = scenario_next_location(vm, &at, NULL));) {
            const struct scenario_place place = scenario_place_of(scenario, disk);
            if (disk->name != NULL && place.is_remote && !place.holds_files) {
                const char *words = arena_print(&scenario->arena, "a disk of '%s'", vm->name);
                claim_lun(scenario->luns[place.lun], &uses[place.lun],
                          (struct lun_use){words, vm->cluster, true},
                          loader_place(disk->source, "place"), diagnostics);
            }
        }
    }
    for (uint32_t i = 0; i < scenario->lun_count; i++) {
        scenario->luns[i]->cluster = uses[i].words != NULL ? uses[i].cluster : SIM_NONE;
    }
}
