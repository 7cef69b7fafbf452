/* search/assess/remedies_clusters.c - the remedies that change hosts, networks, storage and the
 * settings of clusters. */
#include "base/quantity.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/part_labels.h"
#include "language/rules/timeline_rules.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_flow.h"
#include "search/assess/commands.h"
#include "search/assess/events.h"
#include "search/assess/remedies.h"
#include "search/assess/words.h"
#include "sim/basics.h"

#include <inttypes.h>

#define MEMORY_STEP_BYTES   (INT64_C(16) << 30)
#define MEMORY_CANDIDATES   3
#define SHORT_ISOLATION_S   60
#define DEFAULT_ISOLATION_S 240
#define NEW_WITNESS         "new-witness"

static const struct scenario_cluster *cluster_of(const struct assessment *a,
                                                 const struct assess_finding *finding)
{
    const struct scenario_part part = finding->blame.part;
    return part.kind == SCENARIO_CLUSTER ? &a->base->scenario->clusters[part.index] : NULL;
}

/* Returns the list that a map has under `key`, with more items at its end. */
static const char *list_with(const struct assessment *a, const struct yaml_node *map,
                             const char *key, const char *more)
{
    const struct yaml_node *list = yaml_tree_get(map, key);
    const char *items = "";
    if (list != NULL && list->kind != YAML_NODE_SEQUENCE) {
        items = SAY(a, "%s, ", yaml_flow_text(a->arena, list));
    }
    for (const struct yaml_node *item = list != NULL && *items == '\0' ? list->first_child : NULL;
         item != NULL; item = item->next) {
        items = SAY(a, "%s%s, ", items, yaml_flow_text(a->arena, item));
    }
    return SAY(a, "[%s%s]", items, more);
}

/* ---- hosts ---- */

void propose_network(struct assessment *a, struct assess_finding *finding)
{
    const struct scenario *scenario = a->base->scenario;
    const struct scenario_cluster *cluster = cluster_of(a, finding);
    struct remedy *remedy =
        remedy_add(a, finding,
                   SAY(a, "Give each host the %s of %s, under the same name.",
                       product_of(a, finding) == PRODUCT_PROXMOX ? "bridges" : "virtual switches",
                       words_vms(a, finding->vms)));
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        const struct scenario_node *node = &scenario->nodes[cluster->nodes.items[i].index];
        const char *more = "";
        for (uint32_t network = 0; network < scenario->network_count; network++) {
            bool is_used = false;
            for (uint32_t k = 0; k < finding->vms.count; k++) {
                is_used |= nics_include(&scenario->vms[finding->vms.items[k]].nics, network);
            }
            if (is_used && !nics_include(&node->nics, network)) {
                more = SAY(a, "%s%s'%s'", more, *more != '\0' ? ", " : "",
                           scenario->networks[network].name);
            }
        }
        if (*more != '\0') {
            REMEDY_SET(a, remedy, "nodes.%s.nics=%s", node->name,
                       list_with(a, node->source, "nics", more));
        }
    }
}

static bool is_within(const struct scenario *scenario, uint32_t node, struct scenario_part part)
{
    if (part.kind == SCENARIO_SITE) {
        return events_site_of_node(scenario, node) == part.index;
    }
    return part.index == (part.kind == SCENARIO_CLUSTER ? scenario->nodes[node].cluster : node);
}

/* Returns the memory of the VMs that the finding harms in its worst event. */
static int64_t harmed_bytes(const struct assessment *a, const struct assess_finding *finding)
{
    int64_t most_bytes = 0;
    EACH_EVENT(event, a->base) {
        int64_t bytes = 0;
        EACH_HARM(harm, event) {
            if (harm->finding == finding && harm->vm != SIM_NONE) {
                bytes += a->base->scenario->vms[harm->vm].startup_bytes;
            }
        }
        most_bytes = max_i64(most_bytes, bytes);
    }
    return most_bytes;
}

void propose_memory(struct assessment *a, struct assess_finding *finding)
{
    const struct scenario *scenario = a->base->scenario;
    const struct scenario_part part = finding->blame.part;
    int64_t hosts = part.kind == SCENARIO_CLUSTER ? -1 : 0;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        hosts += is_within(scenario, i, part);
    }

    const int64_t share_bytes = harmed_bytes(a, finding) / max_i64(hosts, 1);
    int64_t more_bytes = ((share_bytes / MEMORY_STEP_BYTES) + 1) * MEMORY_STEP_BYTES;
    for (int i = 0; i < MEMORY_CANDIDATES; i++, more_bytes *= 2) {
        struct remedy *remedy =
            remedy_add(a, finding,
                       SAY(a, "Add %" PRId64 " GiB of memory to each host of %s.", more_bytes >> 30,
                           part_shown(scenario, part)));
        for (uint32_t k = 0; k < scenario->node_count; k++) {
            char size[QUANTITY_TEXT_BYTES];
            if (is_within(scenario, k, part)) {
                REMEDY_SET(a, remedy, "nodes.%s.memory=%s", scenario->nodes[k].name,
                           quantity_print(QUANTITY_SIZE,
                                          scenario->nodes[k].memory_bytes + more_bytes, size));
            }
        }
    }
}

/* ---- networks and storage ---- */

static void set_second_controller(struct assessment *a, struct remedy *remedy, uint32_t san)
{
    const struct scenario *scenario = a->base->scenario;
    REMEDY_SET(a, remedy, "%s.%s.controllers=2",
               san < scenario->array_count ? "sans" : "file-servers", scenario->sans[san].name);
}

/* Returns a network that could carry the cluster's heartbeats too, if only `lone` does, or else NULL.
 * A network that leads to an array is kept free of them. */
static const struct scenario_cluster_network *spare_heartbeat_network(
    const struct scenario *scenario, const struct scenario_cluster *cluster, uint32_t lone)
{
    const struct scenario_cluster_network *spare = NULL;
    bool has_lone = false;
    for (uint32_t i = 0; i < cluster->network_count; i++) {
        const struct scenario_cluster_network *each = &cluster->networks[i];
        bool is_fit = each->role == SCENARIO_ROLE_NONE;
        if (!is_fit && each->network != lone) {
            return NULL;
        }
        has_lone |= !is_fit;
        for (uint32_t k = 0; k < scenario->san_count; k++) {
            is_fit &= !nics_include(&scenario->sans[k].portals, each->network);
        }
        for (uint32_t k = 0; k < cluster->nodes.count; k++) {
            is_fit &=
                nics_include(&scenario->nodes[cluster->nodes.items[k].index].nics, each->network);
        }
        if (is_fit) {
            spare = each;
        }
    }
    return has_lone ? spare : NULL;
}

/* A network without VMs that only the heartbeats need can get its spare without new hardware. */
static void propose_second_heartbeat(struct assessment *a, struct assess_finding *finding)
{
    const struct scenario *scenario = a->base->scenario;
    const uint32_t lone = finding->blame.part.index;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (nics_include(&scenario->vms[i].nics, lone)) {
            return;
        }
    }

    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct scenario_cluster *cluster = &scenario->clusters[i];
        const struct scenario_cluster_network *spare =
            spare_heartbeat_network(scenario, cluster, lone);
        if (spare == NULL) {
            continue;
        }
        const struct scenario_network *network = &scenario->networks[spare->network];
        const bool has_corosync =
            product_of_node(scenario, cluster->nodes.items[0].index) == PRODUCT_PROXMOX;
        struct remedy *remedy = remedy_add(
            a, finding,
            has_corosync ? SAY(a, "Add %s to corosync.conf as a second link (ring1_addr).",
                               network->label.shown)
                         : SAY(a, "Let the heartbeats of %s also use %s.", cluster->label.shown,
                               network->label.shown));
        REMEDY_SET(a, remedy, "clusters.%s.networks.%s.role=cluster", cluster->name, network->name);
    }
}

void propose_second_path(struct assessment *a, struct assess_finding *finding)
{
    propose_second_heartbeat(a, finding);
    const struct scenario_network *network =
        &a->base->scenario->networks[finding->blame.part.index];
    const bool has_team = network->team.source != NULL && network->team.nics > 1;
    if (has_team && network->switches > 1) {
        return;
    }

    struct remedy *remedy = remedy_add(
        a, finding,
        has_team ? SAY(a, "Put the NICs of each team on %s on two switches.", network->label.shown)
                 : SAY(a, "Give each host a second NIC for %s, on a second switch.",
                       network->label.shown));
    REMEDY_SET(a, remedy, "networks.%s.switches=2", network->name);
    if (!has_team) {
        REMEDY_SET(a, remedy, "networks.%s.team=2", network->name);
    }

    /* A lone controller has one cable, and would keep the first switch indispensable. */
    const struct scenario *scenario = a->base->scenario;
    for (uint32_t i = 0; i < scenario->san_count; i++) {
        const struct scenario_san *san = &scenario->sans[i];
        if (san->controllers < 2 && san->portals.count == 1 &&
            san->portals.items[0] == finding->blame.part.index) {
            remedy->sentence = SAY(a, "%s Give %s a second controller on that switch.",
                                   remedy->sentence, san->label.shown);
            set_second_controller(a, remedy, i);
        }
    }
}

void propose_second_controller(struct assessment *a, struct assess_finding *finding)
{
    const struct scenario *scenario = a->base->scenario;
    const uint32_t index = finding->blame.part.index;
    const struct scenario_san *san = &scenario->sans[index];
    if (san->controllers < 2) {
        struct remedy *remedy =
            remedy_add(a, finding, SAY(a, "Give %s a second controller.", san->label.shown));
        set_second_controller(a, remedy, index);
    }
}

void propose_third_copy(struct assessment *a, struct assess_finding *finding)
{
    const struct scenario *scenario = a->base->scenario;
    const struct scenario_volume *volume = scenario->volumes[finding->blame.part.index];
    if (volume->copies != 2) {
        return;
    }
    struct remedy *remedy = remedy_add(
        a, finding, SAY(a, "Keep three copies of %s.", part_shown(scenario, finding->blame.part)));
    REMEDY_SET(a, remedy, "clusters.%s.volumes.%s.mirror=3",
               scenario->clusters[volume->cluster].name, volume->given);
    if (product_of(a, finding) == PRODUCT_PROXMOX) {
        const bool has_name = volume->label.known_as != NULL || volume->label.text != NULL;
        REMEDY_COMMAND(a, remedy, "pveceph pool set %s --size 3",
                       command_word(a, has_name ? label_real_name(&volume->label) : volume->given));
    }
}

void propose_migration_network(struct assessment *a, struct assess_finding *finding)
{
    const char *better = finding->checked->instead;
    const struct scenario_part network = scenario_find(a->base->scenario, better);
    struct remedy *remedy = remedy_add(
        a, finding, SAY(a, "Let live migrations use %s.", part_shown(a->base->scenario, network)));
    REMEDY_SET(a, remedy, "clusters.%s.migration-networks=['%s']", cluster_of(a, finding)->name,
               better);
    if (product_of(a, finding) == PRODUCT_HYPER_V) {
        /* With a wrong name the command has to stop, or it would exclude all networks. */
        const char *cluster = command_name(a, finding->blame.part);
        REMEDY_COMMAND(a, remedy,
                       "Get-ClusterResourceType -Cluster %s -Name 'Virtual Machine' | "
                       "Set-ClusterParameter -Name MigrationExcludeNetworks -Value "
                       "((Get-ClusterNetwork -Cluster %s | Where-Object Id -ne (Get-ClusterNetwork "
                       "-Cluster %s -Name 'FAST-NETWORK' -ErrorAction Stop).Id).Id -join ';')",
                       cluster, cluster, cluster);
    } else if (product_of(a, finding) == PRODUCT_PROXMOX) {
        REMEDY_COMMAND(a, remedy,
                       "pvesh set /cluster/options --migration type=secure,network=CIDR");
    }
}

/* Adds the overrides that give a node one more drive like this one, and returns the new drive's name. */
static const char *add_twin(struct assessment *a, struct remedy *remedy,
                            const struct scenario_disk *drive)
{
    const struct scenario_node *node = &a->base->scenario->nodes[drive->machine.index];
    REMEDY_SET(a, remedy, "nodes.%s.disks=%s", node->name,
               list_with(a, node->source, "disks", yaml_flow_text(a->arena, drive->source)));
    return SAY(a, "'%s/disk%u'", node->name, node->disk_count + 1);
}

void propose_drives(struct assessment *a, struct assess_finding *finding)
{
    const struct scenario *scenario = a->base->scenario;
    const struct scenario_cluster *cluster = cluster_of(a, finding);
    const text_list names = finding->checked->parts;
    struct remedy *remedy =
        remedy_add(a, finding, "Add one more such drive to each of these hosts.");
    index_list hosts = {};
    struct scenario_part model = {};
    const char *added = "";
    for (uint32_t i = 0; i < names.count; i++) {
        const struct scenario_part drive = scenario_find(scenario, names.items[i]);
        if (!index_list_has(hosts, scenario->disks[drive.index]->machine.index)) {
            LIST_ADD(a->arena, hosts, scenario->disks[drive.index]->machine.index);
            added = SAY(a, "%s%s%s", added, *added != '\0' ? ", " : "",
                        add_twin(a, remedy, scenario->disks[drive.index]));
            model = drive;
        }
    }

    REMEDY_SET(a, remedy, "clusters.%s.pool.disks=%s", cluster->name,
               list_with(a, cluster->pool.source, "disks", added));
    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        const struct scenario_volume *volume = &cluster->volumes[i];
        for (uint32_t k = 0; k < volume->disks.count; k++) {
            if (scenario_same_part(volume->disks.items[k], model)) {
                REMEDY_SET(a, remedy, "clusters.%s.volumes.%s.disks=%s", cluster->name,
                           volume->given, list_with(a, volume->source, "disks", added));
            }
        }
    }
    if (product_of(a, finding) == PRODUCT_PROXMOX) {
        REMEDY_COMMAND(a, remedy, "pveceph osd create /dev/NEW-DRIVE");
    }
}

/* ---- the settings of clusters ---- */

void propose_soft_anti_affinity(struct assessment *a, struct assess_finding *finding)
{
    if (product_of(a, finding) == PRODUCT_PROXMOX) {
        (void)remedy_add(a, finding, "Add a node, or take a guest out of the negative HA rule.");
        return;
    }
    struct remedy *remedy =
        remedy_add(a, finding, "Let such VMs share a host if there is no other.");
    REMEDY_SET(a, remedy, "clusters.%s.failover.strict-anti-affinity=false",
               cluster_of(a, finding)->name);
    if (product_of(a, finding) == PRODUCT_HYPER_V) {
        REMEDY_COMMAND(a, remedy, "(Get-Cluster -Name %s).ClusterEnforcedAntiAffinity = 0",
                       command_name(a, finding->blame.part));
    }
}

void propose_witness(struct assessment *a, struct assess_finding *finding)
{
    const struct scenario *scenario = a->base->scenario;
    const struct scenario_cluster *cluster = cluster_of(a, finding);
    if (cluster == NULL) {
        return;
    }
    if (cluster->witness.kind != SCENARIO_NO_PART || cluster->witness_state == SCENARIO_FAILED) {
        (void)remedy_add(a, finding, "Put the witness where it does not fail with the hosts.");
        return;
    }

    const enum product product = product_of(a, finding);
    const char *nics = "";
    for (uint32_t i = 0; i < cluster->network_count; i++) {
        if (cluster->networks[i].role != SCENARIO_ROLE_NONE) {
            nics = SAY(a, "%s%s'%s'", nics, *nics != '\0' ? ", " : "",
                       scenario->networks[cluster->networks[i].network].name);
        }
    }
    struct remedy *remedy =
        remedy_add(a, finding,
                   product == PRODUCT_PROXMOX ? "Add a QDevice on a server outside the cluster."
                                              : "Add a witness on a server outside the cluster.");
    REMEDY_SET(a, remedy, "clients." NEW_WITNESS "={nics: [%s]}", nics);
    REMEDY_SET(a, remedy, "clusters.%s.witness=" NEW_WITNESS, cluster->name);
    if (product == PRODUCT_HYPER_V) {
        REMEDY_COMMAND(a, remedy,
                       "Set-ClusterQuorum -Cluster %s -FileShareWitness '\\\\SERVER\\SHARE'",
                       command_name(a, finding->blame.part));
    } else if (product == PRODUCT_PROXMOX) {
        REMEDY_COMMAND(a, remedy, "pvecm qdevice setup ADDRESS");
    }
}

/* Proposes an isolation period, where the product has one. */
static void propose_isolation(struct assessment *a, struct assess_finding *finding, int seconds)
{
    const struct scenario_cluster *cluster = cluster_of(a, finding);
    if (product_of(a, finding) != PRODUCT_HYPER_V || cluster->version < SCENARIO_VERSION_2016) {
        return;
    }
    struct remedy *remedy = remedy_add(a, finding,
                                       SAY(a, "Set ResiliencyDefaultPeriod to %d, not %" PRId64 ".",
                                           seconds, cluster->isolation_ns / SIM_S));
    REMEDY_SET(a, remedy, "clusters.%s.isolation=%ds", cluster->name, seconds);
    REMEDY_COMMAND(a, remedy, "(Get-Cluster -Name %s).ResiliencyDefaultPeriod = %d",
                   command_name(a, finding->blame.part), seconds);
}

void propose_less_patience(struct assessment *a, struct assess_finding *finding)
{
    const struct scenario_cluster *cluster = cluster_of(a, finding);
    if (cluster != NULL && cluster->isolation_ns > SHORT_ISOLATION_S * SIM_S) {
        propose_isolation(a, finding, SHORT_ISOLATION_S);
    }
}

void propose_more_patience(struct assessment *a, struct assess_finding *finding)
{
    if (cluster_of(a, finding)->isolation_ns < SHORT_ISOLATION_S * SIM_S) {
        propose_isolation(a, finding, SHORT_ISOLATION_S);
        propose_isolation(a, finding, DEFAULT_ISOLATION_S);
    }
}

/* A night at another hour meets no job, which is the same as a night without jobs. */
void propose_other_night(struct assessment *a, struct assess_finding *finding)
{
    struct remedy *remedy = remedy_add(a, finding, "Patch at an hour at which no backup runs.");
    REMEDY_SET(a, remedy, "clusters.%s.backup-jobs=[]", cluster_of(a, finding)->name);
}
