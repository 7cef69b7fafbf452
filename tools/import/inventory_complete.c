/* tools/import/inventory_complete.c - the guesses that make a scenario of an inventory. */
#include "tools/import/inventory.h"

#include <string.h>
#include <strings.h>

#include "base/quantity.h"
#include "sim/basics.h"

#define NETWORKS_MAX 6u /* a cluster has at most 8, and two may be added for storage */
#define BUILD_2022   20348
#define GUESSED_BPS  INT64_C(10000000000)

/* ---- VMs ---- */

/* Guesses and clamps the settings of dynamic memory. A demand is always set, because without one
 * a VM would shrink to its minimum and migrate far too fast. */
static void complete_dynamic_memory(struct inventory *inventory, struct inventory_vm *vm)
{
    struct inventory_part *part = &vm->part;
    int64_t held_bytes = vm->assigned_bytes > 0 ? vm->assigned_bytes : vm->memory_bytes;
    if (vm->demand_bytes == 0) {
        inventory_note(inventory, part, TOPIC_DEMAND,
                       "demand, so that it keeps the memory that it %s",
                       vm->assigned_bytes > 0 ? "has" : "starts with");
        vm->demand_bytes = max_i64(held_bytes * 5 / 6, 32 * INVENTORY_MIB); /* 20% buffer */
    }
    if (vm->maximum_bytes == 0) {
        inventory_note(inventory, part, TOPIC_DYNAMIC_MEMORY, "maximum");
        vm->maximum_bytes = max_i64(vm->memory_bytes, max_i64(held_bytes, vm->demand_bytes));
    }
    inventory_limit(inventory, part, TOPIC_DYNAMIC_MEMORY, "maximum", &vm->maximum_bytes,
                    vm->memory_bytes, 16 * INVENTORY_TIB);
    inventory_limit(inventory, part, TOPIC_DYNAMIC_MEMORY, "minimum", &vm->minimum_bytes,
                    32 * INVENTORY_MIB, vm->memory_bytes);
    inventory_limit(inventory, part, TOPIC_DEMAND, "demand", &vm->demand_bytes, 32 * INVENTORY_MIB,
                    vm->maximum_bytes);
    vm->maximum_bytes = inventory_round_up(vm->maximum_bytes, INVENTORY_MIB);
    vm->minimum_bytes = inventory_round_up(vm->minimum_bytes, INVENTORY_MIB);
}

/* Guesses a VM's missing memory and vCPUs, and its missing host if it is not clustered. Clamps its
 * figures to the supported ranges. */
static void complete_vm(struct inventory *inventory, struct inventory_vm *vm)
{
    struct inventory_part *part = &vm->part;
    if (vm->memory_bytes == 0) {
        inventory_note(inventory, part, TOPIC_VM_MEMORY, "memory");
        vm->memory_bytes = 4 * INVENTORY_GIB;
    }
    if (vm->vcpus == 0) {
        inventory_note(inventory, part, TOPIC_VCPUS, "vcpus");
        vm->vcpus = 2;
    }
    inventory_limit(inventory, part, TOPIC_VM_MEMORY, "memory", &vm->memory_bytes,
                    32 * INVENTORY_MIB, 16 * INVENTORY_TIB);
    inventory_limit(inventory, part, TOPIC_VCPUS, "vcpus", &vm->vcpus, 1, 64);
    inventory_limit(inventory, part, TOPIC_LIMITS, "load", &vm->load_percent, 1, 100);
    vm->memory_bytes = inventory_round_up(vm->memory_bytes, INVENTORY_MIB);
    if (vm->is_dynamic) {
        complete_dynamic_memory(inventory, vm);
    }
    if (vm->host == NULL && !vm->clustered) {
        vm->host = inventory_find_or_add(inventory, INVENTORY_HOSTS, "host");
        inventory_note(inventory, part, TOPIC_VM_HOST, "its host");
    }
}

/* ---- clusters ---- */

/* Invents hosts until the cluster has `count` of them. */
static void add_hosts(struct inventory *inventory, struct inventory_cluster *cluster,
                      uint32_t count)
{
    while (cluster->hosts.count < count) {
        struct inventory_host *host =
            inventory_add(inventory, INVENTORY_HOSTS,
                          arena_print(&inventory->arena, "host%u", cluster->hosts.count + 1));
        host->cluster = cluster;
        inventory_append(inventory, &cluster->hosts, host);
        inventory_note(inventory, &host->part, TOPIC_HOSTS,
                       "this host; the inventory names too few");
    }
}

/* Gives each clustered VM a cluster and a host, and each cluster at least two hosts. Get-VM says
 * that a VM is clustered, but not in which cluster, and a table may lack the VM's host too. */
static void gather_unnamed_cluster(struct inventory *inventory)
{
    struct inventory_cluster *by_platform[2] = {NULL, NULL};
    struct inventory_list homeless = {0};

    INVENTORY_EACH(vm, vm, inventory->parts[INVENTORY_VMS]) {
        if (!vm->clustered || (vm->host != NULL && vm->host->cluster != NULL)) {
            continue;
        }
        const bool is_proxmox = vm->host != NULL && vm->host->runs_proxmox;
        struct inventory_cluster *unnamed = by_platform[is_proxmox];
        if (unnamed == NULL && vm->cluster == NULL) {
            unnamed = inventory_add(inventory, INVENTORY_CLUSTERS, is_proxmox ? "pve" : "cluster1");
            by_platform[is_proxmox] = unnamed;
            inventory_note(inventory, &unnamed->part, TOPIC_MEMBERS,
                           "its name, and which hosts it has");
        }
        if (vm->host != NULL) {
            vm->host->cluster = unnamed;
        } else {
            if (vm->cluster == NULL) {
                vm->cluster = unnamed;
            }
            inventory_append(inventory, &homeless, vm);
        }
    }

    INVENTORY_EACH(host, host, inventory->parts[INVENTORY_HOSTS]) {
        if (host->cluster != NULL) {
            inventory_append(inventory, &host->cluster->hosts, host);
            host->cluster->is_proxmox |= host->runs_proxmox;
        }
    }
    INVENTORY_EACH(cluster, cluster, inventory->parts[INVENTORY_CLUSTERS]) {
        add_hosts(inventory, cluster, 2);
    }

    INVENTORY_EACH(vm, vm, homeless) {
        vm->host =
            vm->cluster->hosts.items[vm->cluster->guessed_count++ % vm->cluster->hosts.count];
        inventory_note(inventory, &vm->part, TOPIC_VM_HOST, "its host");
    }
}

/* Splits a cluster that has more than INVENTORY_CLUSTER_HOSTS_MAX hosts into clusters of nearly equal
 * size. */
static void split_cluster(struct inventory *inventory, struct inventory_cluster *cluster)
{
    uint32_t parts =
        (cluster->hosts.count + INVENTORY_CLUSTER_HOSTS_MAX - 1) / INVENTORY_CLUSTER_HOSTS_MAX;
    for (; parts > 1; parts--) {
        struct inventory_cluster *other =
            inventory_add(inventory, INVENTORY_CLUSTERS, cluster->part.name);
        struct inventory_part part = other->part;
        *other = *cluster;
        other->part = part;
        other->part.server = cluster->part.server;
        other->part.settings = cluster->part.settings;
        other->hosts = (struct inventory_list){0};
        uint32_t stay = cluster->hosts.count - cluster->hosts.count / parts;
        for (uint32_t i = stay; i < cluster->hosts.count; i++) {
            ((struct inventory_host *)cluster->hosts.items[i])->cluster = other;
            inventory_append(inventory, &other->hosts, cluster->hosts.items[i]);
        }
        cluster->hosts.count = stay;
        inventory_note(inventory, &other->part, TOPIC_LIMITS,
                       "split off %s, since a cluster has at most %u nodes here",
                       cluster->part.name, INVENTORY_CLUSTER_HOSTS_MAX);
    }
}

/* Guesses a cluster's missing version and witness, and clamps its heartbeat and isolation
 * settings. */
static void complete_cluster(struct inventory *inventory, struct inventory_cluster *cluster)
{
    struct inventory_part *part = &cluster->part;
    if (cluster->is_proxmox && cluster->witness == INVENTORY_WITNESS_UNKNOWN) {
        inventory_note(inventory, part, TOPIC_WITNESS, "no QDevice");
        inventory_note(inventory, part, TOPIC_HA_RULES, "no HA rules");
        cluster->witness = INVENTORY_WITNESS_NONE;
    }
    if (cluster->is_proxmox) {
        inventory_set(inventory, part, "bulk-migrate", "true");
    }
    if (cluster->build == 0 && !cluster->is_proxmox) {
        inventory_note(inventory, part, TOPIC_VERSION,
                       "version, which decides how soon VMs fail over; it follows Hyper-V, "
                       "not Proxmox VE");
        cluster->build = BUILD_2022;
    }
    if (cluster->witness == INVENTORY_WITNESS_UNKNOWN) {
        inventory_note(inventory, part, TOPIC_WITNESS, "witness");
        cluster->witness = inventory_has_setting(part, INVENTORY_MIRROR_KEY)
                               ? INVENTORY_WITNESS_SHARE
                               : INVENTORY_WITNESS_DISK;
    }
    if ((cluster->heartbeat_ms > 0) != (cluster->heartbeat_threshold > 0)) {
        inventory_note(inventory, part, TOPIC_FAILOVER,
                       "its heartbeat; the inventory lacks the interval or the threshold");
    }
    inventory_limit(inventory, part, TOPIC_LIMITS, "interval", &cluster->heartbeat_ms, 100, 60000);
    inventory_limit(inventory, part, TOPIC_LIMITS, "threshold", &cluster->heartbeat_threshold, 3,
                    120);
    inventory_limit(inventory, part, TOPIC_LIMITS, "isolation", &cluster->isolation_s, 1, 86400);
}

/* Removes from a VM's list of owners the hosts that are outside its cluster. */
static void keep_members(struct inventory *inventory, struct inventory_vm *vm,
                         struct inventory_list *hosts)
{
    struct inventory_list all = *hosts;
    *hosts = (struct inventory_list){0};
    INVENTORY_EACH(host, host, all) {
        if (vm->clustered && host->cluster == vm->host->cluster) {
            inventory_append(inventory, hosts, host);
        } else {
            inventory_note(inventory, &vm->part, TOPIC_PLACEMENT,
                           "its owner %s, of another cluster", host->part.name);
        }
    }
}

/* Drops the owners, failback setting and affinity rule that cannot apply to the VM. Notes an
 * anti-affinity rule as left out if the VM is not clustered. */
static void complete_rules(struct inventory *inventory, struct inventory_vm *vm)
{
    if (vm->clustered && vm->host->cluster->is_proxmox && vm->priority != NULL) {
        vm->is_ignored = strcmp(vm->priority, "no-auto-start") == 0;
        vm->priority = NULL;
    }
    if (vm->clustered && vm->is_container) {
        inventory_set(inventory, &vm->part, "migration", "restart");
    }
    keep_members(inventory, vm, &vm->preferred_owners);
    keep_members(inventory, vm, &vm->possible_owners);
    struct inventory_list settings = vm->part.settings;
    vm->part.settings = (struct inventory_list){0};
    /* Drop failback without preferred owners, where Windows has no target either. */
    INVENTORY_EACH(setting, setting, settings) {
        if (vm->preferred_owners.count > 0 || strcmp(setting->key, "failover.failback") != 0) {
            inventory_append(inventory, &vm->part.settings, setting);
        }
    }
    if (vm->affinity != NULL && (!vm->clustered || vm->host->cluster->build < BUILD_2022)) {
        inventory_note(inventory, &vm->part, TOPIC_PLACEMENT,
                       "the affinity rule '%s', which needs a cluster of 2022", vm->affinity);
        vm->affinity = NULL;
    }
    if (vm->anti_affinity != NULL && !vm->clustered) {
        inventory_note(inventory, &vm->part, TOPIC_PLACEMENT,
                       "the anti-affinity rule '%s', which needs a cluster", vm->anti_affinity);
    }
}

/* ---- replicas ---- */

static struct inventory_host *replica_host_of(struct inventory *inventory, const char *name)
{
    struct inventory_host *host = inventory_find(inventory, INVENTORY_HOSTS, name);
    if (host == NULL) {
        host = inventory_find(inventory, INVENTORY_HOSTS,
                              arena_copy(&inventory->arena, name, inventory_short_length(name)));
    }
    if (host == NULL) {
        host = inventory_add(inventory, INVENTORY_HOSTS, name);
    }
    inventory_note(
        inventory, &host->part, TOPIC_NETWORK_LAYOUT,
        "replicas reach it over the LAN; see docs/guides/cluster/networks.md for a line");
    return host;
}

/* Sets the VM's replica host, counts its memory there, and makes the replica's settings valid.
 * Leaves the replica out if the VM has no disks, or if that host is its own or is in a cluster. */
static void complete_replica(struct inventory *inventory, struct inventory_vm *vm)
{
    struct inventory_host *host = replica_host_of(inventory, vm->replica_server);
    if ((vm->lists_disks && vm->disks.count == 0) || host == vm->host || host->cluster != NULL) {
        inventory_note(inventory, &vm->part, TOPIC_REPLICAS, "its replica at %s",
                       vm->replica_server);
        return;
    }
    if (vm->replica_s != 30 && vm->replica_s != 300 && vm->replica_s != 900) {
        inventory_note(inventory, &vm->part, TOPIC_REPLICA_INTERVAL, "how often it is replicated");
        vm->replica_s = 300;
    }
    inventory_limit(inventory, &vm->part, TOPIC_LIMITS, "points", &vm->replica_points, 1, 24);
    vm->replica_host = host;
    host->running_bytes += vm->memory_bytes;
    host->busy_bytes += vm->memory_bytes + INVENTORY_VM_OVERHEAD;
}

/* ---- networks ---- */

/* Replaces each network of a list by the network into which it is merged, without duplicates. */
static void resolve_carriers(struct inventory *inventory, struct inventory_list *networks)
{
    struct inventory_list all = *networks;
    *networks = (struct inventory_list){0};
    INVENTORY_EACH(network, network, all) {
        struct inventory_network *carrier = network;
        while (carrier->carrier != NULL) {
            carrier = carrier->carrier;
        }
        inventory_append_once(inventory, networks, carrier);
    }
}

/* Merges a network's role, VMs and rate into its carrier. */
static void carry(struct inventory *inventory, struct inventory_network *network)
{
    struct inventory_network *carrier = network->carrier;
    inventory_note(inventory, &carrier->part, TOPIC_NETWORK_LAYOUT, "it also stands for %s",
                   network->part.name);
    INVENTORY_EACH(note, note, network->part.notes) {
        inventory_note(inventory, &carrier->part, note->topic, "%s", note->text);
    }
    /* Keep the more permissive role. Of "none", "cluster" and "cluster-and-client", the longer
     * name allows more. */
    if (network->role != NULL &&
        (carrier->role == NULL || strlen(network->role) > strlen(carrier->role))) {
        carrier->role = network->role;
    }
    carrier->has_vms |= network->has_vms;
    carrier->has_storage |= network->has_storage;
    if (carrier->rate_bps <= 0) {
        carrier->rate_bps = network->rate_bps;
    }
}

static bool is_for_storage(const struct inventory_network *network)
{
    const char *name = network->part.name;
    return network->role != NULL && strcmp(network->role, "none") == 0 && !network->has_vms &&
           (strcasestr(name, "iscsi") != NULL || strcasestr(name, "storage") != NULL ||
            strncasecmp(name, "san", 3) == 0);
}

/* Returns the rate that most hosts have for their fastest NIC. Hosts with a different rate get a
 * note. */
static int64_t usual_uplink(struct inventory *inventory)
{
    char rate[QUANTITY_TEXT_BYTES];
    int64_t usual_bps = inventory->uplink_bps, lead = 0;
    /* This is the Boyer-Moore majority vote. */
    INVENTORY_EACH(host, host, inventory->parts[INVENTORY_HOSTS]) {
        if (host->hardware.uplink_bps > 0) {
            if (lead == 0) {
                usual_bps = host->hardware.uplink_bps;
            }
            lead += host->hardware.uplink_bps == usual_bps ? 1 : -1;
        }
    }
    INVENTORY_EACH(host, host, inventory->parts[INVENTORY_HOSTS]) {
        if (host->hardware.uplink_bps > 0 && host->hardware.uplink_bps != usual_bps) {
            inventory_note(inventory, &host->part, TOPIC_SPEED,
                           "its fastest NIC has %s; all hosts have one rate here",
                           quantity_print(QUANTITY_RATE, host->hardware.uplink_bps, rate));
        }
    }
    return usual_bps;
}

/* Returns the network for VMs that name none, and creates it if necessary. */
static struct inventory_network *first_lan(struct inventory *inventory)
{
    INVENTORY_EACH(network, network, inventory->parts[INVENTORY_NETWORKS]) {
        if (network->carrier == NULL && !is_for_storage(network)) {
            return network;
        }
    }
    struct inventory_network *lan = inventory_add(inventory, INVENTORY_NETWORKS, "lan");
    lan->rate_bps = usual_uplink(inventory);
    inventory_note(inventory, &lan->part, TOPIC_NETWORK_LAYOUT,
                   "one network for all VMs and for the cluster");
    return lan;
}

/* The fabrics have the data rates of 16GFC, and of four lanes of SAS-3. */
static const struct {
    const char *name, *kind;
    int64_t rate_bps;
} buses[INVENTORY_BUSES] = {
    [INVENTORY_ISCSI] = {"iscsi", NULL, GUESSED_BPS},
    [INVENTORY_FIBRE_CHANNEL] = {"fabric", "fibre-channel", INT64_C(12800000000)},
    [INVENTORY_SAS] = {"sas", "sas", INT64_C(38400000000)}};

/* Returns the storage bus that the cluster's settings name, or iSCSI by default. */
static enum inventory_bus bus_of(const struct inventory_cluster *cluster)
{
    INVENTORY_EACH(setting, setting, cluster->part.settings) {
        for (enum inventory_bus bus = INVENTORY_FIBRE_CHANNEL; bus < INVENTORY_BUSES; bus++) {
            if (strcmp(setting->key, INVENTORY_BUS_KEY) == 0 &&
                strcmp(setting->value, buses[bus].kind) == 0) {
                return bus;
            }
        }
    }
    return INVENTORY_ISCSI;
}

static void add_storage_networks(struct inventory *inventory, enum inventory_bus bus)
{
    for (const char *side = "ab"; *side != '\0'; side++) {
        struct inventory_network *network =
            inventory_add(inventory, INVENTORY_NETWORKS,
                          arena_print(&inventory->arena, "%s-%c", buses[bus].name, *side));
        network->has_storage = true;
        network->bus = bus;
        network->kind = buses[bus].kind;
        network->rate_bps = buses[bus].rate_bps;
        inventory_note(inventory, &network->part, TOPIC_NETWORK_LAYOUT, "a path to the storage");
    }
}

/* Merges networks into those that carry them, guesses missing rates, and chooses or adds the
 * storage networks. A VM whose networks are not listed gets the first LAN. */
static void complete_networks(struct inventory *inventory)
{
    uint32_t count = 0, storage_count = 0;
    bool is_used[INVENTORY_BUSES] = {false};
    INVENTORY_EACH(cluster, cluster, inventory->parts[INVENTORY_CLUSTERS]) {
        cluster->bus = bus_of(cluster);
        is_used[cluster->bus] = true;
    }
    INVENTORY_EACH(vm, vm, inventory->parts[INVENTORY_VMS]) {
        INVENTORY_EACH(network, network, vm->networks) {
            network->has_vms = true;
        }
    }

    struct inventory_network *lan = first_lan(inventory);
    INVENTORY_EACH(network, network, inventory->parts[INVENTORY_NETWORKS]) {
        if (network->carrier == NULL && network != lan && ++count >= NETWORKS_MAX) {
            network->carrier = lan;
        }
        if (network->carrier != NULL) {
            carry(inventory, network);
        }
    }

    INVENTORY_EACH(network, network, inventory->parts[INVENTORY_NETWORKS]) {
        if (network->rate_bps == 0) {
            inventory_note(inventory, &network->part, TOPIC_NETWORK_RATE, "rate");
            network->rate_bps = GUESSED_BPS;
        }
        inventory_limit(inventory, &network->part, TOPIC_NETWORK_RATE, "rate", &network->rate_bps,
                        1000000, 100 * GUESSED_BPS);
        if (network->carrier == NULL && network->has_storage) {
            storage_count++;
        } else if (network->carrier == NULL && is_for_storage(network) && storage_count < 2 &&
                   (is_used[INVENTORY_ISCSI] || inventory->parts[INVENTORY_CLUSTERS].count == 0)) {
            inventory_note(inventory, &network->part, TOPIC_NETWORK_LAYOUT,
                           "a path to the storage");
            network->has_storage = true;
            storage_count++;
        }
    }

    for (enum inventory_bus bus = INVENTORY_ISCSI; bus < INVENTORY_BUSES; bus++) {
        if (is_used[bus] && (bus != INVENTORY_ISCSI || storage_count == 0)) {
            add_storage_networks(inventory, bus);
        }
    }

    INVENTORY_EACH(vm, vm, inventory->parts[INVENTORY_VMS]) {
        if (!vm->lists_networks) {
            inventory_append(inventory, &vm->networks, lan);
        }
        resolve_carriers(inventory, &vm->networks);
    }
    INVENTORY_EACH(cluster, cluster, inventory->parts[INVENTORY_CLUSTERS]) {
        resolve_carriers(inventory, &cluster->migration_networks);
        resolve_carriers(inventory, &cluster->witness_networks);
        INVENTORY_EACH(cd_server, server, cluster->cd_clients) {
            resolve_carriers(inventory, &server->networks);
        }
    }
}

void inventory_complete(struct inventory *inventory)
{
    struct inventory_list *parts = inventory->parts;
    INVENTORY_EACH(vm, vm, parts[INVENTORY_VMS]) {
        complete_vm(inventory, vm);
    }
    gather_unnamed_cluster(inventory);
    INVENTORY_EACH(cluster, cluster, parts[INVENTORY_CLUSTERS]) {
        split_cluster(inventory, cluster);
        complete_cluster(inventory, cluster);
    }
    INVENTORY_EACH(vm, vm, parts[INVENTORY_VMS]) {
        complete_rules(inventory, vm);
        if (vm->replica_server != NULL && vm->replica_host == NULL) {
            complete_replica(inventory, vm);
        }
    }
    inventory_complete_storage(inventory);
    inventory_complete_hosts(inventory);
    complete_networks(inventory);
}
