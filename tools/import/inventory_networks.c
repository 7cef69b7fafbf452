/* tools/import/inventory_networks.c - completes the networks of each site: their rates and teams,
 * and which of them lead to the storage. */
#include "tools/import/inventory.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>

#include "base/quantity.h"

#define NETWORKS_MAX  6U /* A cluster has at most 8, and two may be added for storage. */
#define GUESSED_BPS   INT64_C(10000000000)
#define TEAM_NICS_MAX 8

/* Returns the parts of a kind that are at the current site. */
static struct inventory_list parts_here(struct inventory *inventory, enum inventory_kind kind)
{
    struct inventory_list here = {0};
    INVENTORY_EACH(part, part, inventory->parts[kind]) {
        if (part->site == inventory->site) {
            inventory_append(inventory, &here, part);
        }
    }
    return here;
}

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
    if (!network->is_on_switch) {
        inventory_note(inventory, &carrier->part, TOPIC_NETWORK_LAYOUT, "it also stands for %s",
                       network->part.name);
    }
    INVENTORY_EACH(note, note, network->part.notes) {
        inventory_note_key(inventory, &carrier->part, note->topic, note->key, "%s", note->text);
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
        if (network->part.site == inventory->site && network->carrier == NULL &&
            !is_for_storage(network)) {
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
    }
    inventory->site->guesses_paths = true;
}

void inventory_guess_two_switches(struct inventory *inventory, struct inventory_network *network)
{
    inventory_set(inventory, &network->part, "switches", "2");
    inventory_note_key(inventory, &network->part, TOPIC_TEAMS, "switches",
                       "its team is on two switches");
}

/* Gives a network with several NICs in each host its team, on two switches. */
static void complete_team(struct inventory *inventory, struct inventory_network *network)
{
    struct inventory_part *part = &network->part;
    if (network->nic_count == 0 && inventory_has_setting(part, INVENTORY_TEAM_KEY)) {
        inventory_note(inventory, part, TOPIC_TEAMS, "its team has two NICs");
        network->nic_count = 2;
    }
    inventory_limit(inventory, part, TOPIC_TEAMS, "team", &network->nic_count, 1, TEAM_NICS_MAX);
    if (network->nic_count > 1) {
        inventory_set(inventory, part, "team",
                      arena_print(&inventory->arena, "%" PRId64, network->nic_count));
        inventory_guess_two_switches(inventory, network);
    }
}

/* Chooses the networks that lead to the storage of the site's clusters, or adds such networks. */
static void choose_storage_networks(struct inventory *inventory, struct inventory_list networks,
                                    struct inventory_list clusters)
{
    uint32_t count = 0;
    bool is_used[INVENTORY_BUSES] = {false};
    INVENTORY_EACH(cluster, cluster, clusters) {
        cluster->bus = bus_of(cluster);
        is_used[cluster->bus] = true;
    }

    INVENTORY_EACH(network, network, networks) {
        if (network->carrier == NULL && network->has_storage) {
            count++;
        } else if (network->carrier == NULL && is_for_storage(network) && count < 2 &&
                   (is_used[INVENTORY_ISCSI] || clusters.count == 0)) {
            inventory->site->guesses_paths = true;
            network->has_storage = true;
            count++;
        }
    }

    for (enum inventory_bus bus = INVENTORY_ISCSI; bus < INVENTORY_BUSES; bus++) {
        if (is_used[bus] && (bus != INVENTORY_ISCSI || count == 0)) {
            add_storage_networks(inventory, bus);
        }
    }
}

static bool has_switch(const struct inventory_host *host, const struct inventory_network *network)
{
    for (uint32_t i = 0; i < host->switches.count; i++) {
        if (strcasecmp(host->switches.items[i], network->part.name) == 0) {
            return true;
        }
    }
    return false;
}

/* Returns whether a VM that is on the host, or a replica that it keeps, has a NIC on the network. */
static bool needs_network(const struct inventory *inventory, const struct inventory_host *host,
                          const struct inventory_network *network)
{
    bool is_needed = false;
    INVENTORY_EACH(vm, vm, host->vms) {
        is_needed |= inventory_lists(vm->networks, network);
    }
    INVENTORY_EACH(replica, replica, inventory->replicas) {
        is_needed |= replica->host == host && inventory_lists(replica->networks, network);
    }
    return is_needed;
}

/* Finds the virtual switches of other hosts that the host lacks. It keeps its NIC on one that carries
 * more than VMs, and the missing switch is then only a note. */
static void find_missing_switches(struct inventory *inventory, struct inventory_host *host,
                                  struct inventory_list networks)
{
    INVENTORY_EACH(network, network, networks) {
        bool is_switch = false;
        INVENTORY_EACH(host, other, host->cluster->hosts) {
            is_switch |= has_switch(other, network);
        }
        if (!is_switch || has_switch(host, network)) {
            continue;
        }
        bool carries_more = network->carrier != NULL || network->role != NULL ||
                            network->has_storage || network == inventory->site->lan;
        INVENTORY_EACH(network, other, networks) {
            carries_more |= other->carrier == network;
        }
        if (!carries_more && !needs_network(inventory, host, network)) {
            inventory_append(inventory, &host->lacked_networks, network);
            inventory_append_once(inventory, &inventory->site->partial_networks, network);
        } else if (network->has_vms) {
            inventory_note_key(
                inventory, &host->part, TOPIC_DEVICES, "nics",
                "that it lacks the virtual switch %s; VMs on that switch can move to it here",
                network->part.name);
        }
    }
}

/* Puts a VM on the networks that carry its own. A VM whose networks are not listed gets `lan`. */
static void connect_vm(struct inventory *inventory, struct inventory_vm *vm,
                       struct inventory_network *lan)
{
    if (!vm->lists_networks) {
        inventory_append(inventory, &vm->networks, lan);
    }
    INVENTORY_EACH(network, network, vm->networks) {
        if (network->part.site != inventory->site) { /* A table has put its host into a cluster. */
            inventory_note_key(inventory, &vm->part, TOPIC_NETWORK_LAYOUT, "nics", "its networks");
            vm->networks.items[network_at] = lan;
        }
    }
    resolve_carriers(inventory, &vm->networks);
}

/* Returns the network at which the site's lines end: the first on which clients reach a cluster. */
static struct inventory_network *client_network(struct inventory_list networks,
                                                struct inventory_network *otherwise)
{
    INVENTORY_EACH(network, network, networks) {
        if (network->carrier == NULL && network->role != NULL &&
            strcmp(network->role, "cluster-and-client") == 0) {
            return network;
        }
    }
    return otherwise;
}

/* Merges the networks of the current site into those that carry them, and guesses what they lack. */
static void complete_site(struct inventory *inventory)
{
    const struct inventory_list vms = parts_here(inventory, INVENTORY_VMS);
    const struct inventory_list clusters = parts_here(inventory, INVENTORY_CLUSTERS);
    INVENTORY_EACH(vm, vm, vms) {
        INVENTORY_EACH(network, network, vm->networks) {
            network->has_vms = true;
        }
    }

    struct inventory_network *lan = first_lan(inventory);
    const struct inventory_list networks = parts_here(inventory, INVENTORY_NETWORKS);
    uint32_t count = 0;
    INVENTORY_EACH(network, network, networks) {
        if (network->carrier == NULL && network != lan && ++count >= NETWORKS_MAX) {
            network->carrier = lan;
        }
        if (network->carrier != NULL) {
            carry(inventory, network);
        }
    }

    INVENTORY_EACH(network, network, networks) {
        if (network->rate_bps == 0) {
            inventory_note(inventory, &network->part, TOPIC_NETWORK_RATE, "rate");
            network->rate_bps = GUESSED_BPS;
        }
        inventory_limit(inventory, &network->part, TOPIC_NETWORK_RATE, "rate", &network->rate_bps,
                        1000000, 100 * GUESSED_BPS);
        complete_team(inventory, network);
    }
    choose_storage_networks(inventory, networks, clusters);
    inventory->site->lan = client_network(networks, lan);

    INVENTORY_EACH(vm, vm, vms) {
        connect_vm(inventory, vm, lan);
    }
    INVENTORY_EACH(cluster, cluster, clusters) {
        INVENTORY_EACH(host, host, cluster->hosts) {
            if (host->lists_nics && !host->runs_proxmox) {
                find_missing_switches(inventory, host, networks);
            }
        }
        resolve_carriers(inventory, &cluster->migration_networks);
        resolve_carriers(inventory, &cluster->witness_networks);
        INVENTORY_EACH(cd_server, server, cluster->cd_clients) {
            resolve_carriers(inventory, &server->networks);
        }
    }
}

void inventory_complete_networks(struct inventory *inventory)
{
    struct inventory_site *common = inventory->site;
    INVENTORY_EACH(site, site, inventory->sites) {
        inventory->site = site;
        complete_site(inventory);
    }
    inventory->site = common;
}
