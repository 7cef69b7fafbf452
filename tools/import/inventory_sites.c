/* tools/import/inventory_sites.c - puts each part at its site (I4 of inventory.h), and guesses what
 * joins the sites: their lines, and the networks of a VM after a failover to its replica. */
#include "tools/import/inventory.h"

#include <strings.h>

/* Puts the hosts of a cluster at one site. An export's site wins over that of the tables. */
static void unite_cluster(struct inventory_cluster *cluster)
{
    INVENTORY_EACH(host, host, cluster->hosts) {
        if (cluster->part.site->file == NULL) {
            cluster->part.site = host->part.site;
        }
    }
    INVENTORY_EACH(host, host, cluster->hosts) {
        host->part.site = cluster->part.site;
    }
}

void inventory_gather_sites(struct inventory *inventory)
{
    INVENTORY_EACH(cluster, cluster, inventory->parts[INVENTORY_CLUSTERS]) {
        unite_cluster(cluster);
    }
    INVENTORY_EACH(host, host, inventory->parts[INVENTORY_HOSTS]) {
        struct inventory_site *site = host->part.site;
        if (site->hosts.count == 0) {
            site->part.name = host->cluster != NULL ? host->cluster->part.name : host->part.name;
            inventory_append(inventory, &inventory->sites, site);
        }
        inventory_append(inventory, &site->hosts, host);
    }
    INVENTORY_EACH(vm, vm, inventory->parts[INVENTORY_VMS]) {
        vm->part.site = vm->host->part.site;
    }

    INVENTORY_EACH(part, network, inventory->parts[INVENTORY_NETWORKS]) {
        network->is_dropped = network->site->hosts.count == 0;
    }
    inventory_sweep(inventory);
}

/* Returns whether a further NIC of a VM's replica may be on a network. */
static bool is_free(const struct inventory_vm *vm, const struct inventory_network *network)
{
    return network->part.site == vm->replica_host->part.site && network->carrier == NULL &&
           !network->has_storage && !inventory_lists(vm->replica_networks, network) &&
           !inventory_lists(vm->replica_host->lacked_networks, network);
}

/* Returns the network of a replica's NIC if the files tell it. That is the switch on which the
 * replica has the NIC, or else the switch of the same name. */
static struct inventory_network *known_network(const struct inventory *inventory,
                                               const struct inventory_vm *vm, uint32_t nic)
{
    if (vm->replica != NULL && vm->replica->networks.count == vm->networks.count &&
        is_free(vm, vm->replica->networks.items[nic])) {
        return vm->replica->networks.items[nic];
    }
    const struct inventory_part *own = vm->networks.items[nic];
    INVENTORY_EACH(network, network, inventory->parts[INVENTORY_NETWORKS]) {
        if (is_free(vm, network) && strcasecmp(network->part.name, own->name) == 0) {
            return network;
        }
    }
    return NULL;
}

/* Returns a network for a replica's NIC, and adds one to the site if the VM has too many NICs. */
static struct inventory_network *guessed_network(struct inventory *inventory,
                                                 const struct inventory_vm *vm,
                                                 const struct inventory_network *own)
{
    struct inventory_site *site = vm->replica_host->part.site;
    INVENTORY_EACH(network, network, inventory->parts[INVENTORY_NETWORKS]) {
        if (is_free(vm, network) && (network->has_vms || network->role == NULL)) {
            return network;
        }
    }
    if (is_free(vm, site->lan)) {
        return site->lan;
    }
    struct inventory_network *added = inventory_add(inventory, INVENTORY_NETWORKS, own->part.name);
    added->part.site = site;
    added->rate_bps = site->lan->rate_bps;
    inventory_note(inventory, &added->part, TOPIC_NETWORK_LAYOUT,
                   "a network for the NICs of replicas");
    return added;
}

static void connect_replica(struct inventory *inventory, struct inventory_vm *vm)
{
    INVENTORY_EACH(network, own, vm->networks) {
        struct inventory_network *there = known_network(inventory, vm, own_at);
        if (there == NULL) {
            there = guessed_network(inventory, vm, own);
            inventory_note_key(inventory, &vm->part, TOPIC_REPLICA_DETAILS, "replica.nics",
                               "the networks of its replica");
        }
        inventory_append(inventory, &vm->replica_networks, there);
    }
}

/* Returns whether a line ends at the site `a`, and at `b` unless that is NULL. */
static bool has_line(const struct inventory *inventory, const struct inventory_site *a,
                     const struct inventory_site *b)
{
    INVENTORY_EACH(line, line, inventory->lines) {
        if ((line->ends[0] == a && (b == NULL || line->ends[1] == b)) ||
            (line->ends[1] == a && (b == NULL || line->ends[0] == b))) {
            return true;
        }
    }
    return false;
}

/* Adds a line that begins at the earlier site, so that its name does not depend on the VMs. */
static void add_line(struct inventory *inventory, struct inventory_site *a,
                     struct inventory_site *b)
{
    struct inventory_line *line = arena_alloc(&inventory->arena, sizeof *line);
    uint32_t count = 0;
    INVENTORY_EACH(site, site, inventory->sites) {
        if (site == a || site == b) {
            line->ends[count++] = site;
        }
    }
    inventory_append(inventory, &inventory->lines, line);
}

void inventory_connect_sites(struct inventory *inventory)
{
    INVENTORY_EACH(vm, vm, inventory->parts[INVENTORY_VMS]) {
        if (vm->replica_host == NULL || vm->replica_host->part.site == vm->part.site) {
            continue;
        }
        connect_replica(inventory, vm);
        if (!has_line(inventory, vm->part.site, vm->replica_host->part.site)) {
            add_line(inventory, vm->part.site, vm->replica_host->part.site);
        }
    }

    /* A site without replicas is joined to the first site. */
    INVENTORY_EACH(site, site, inventory->sites) {
        if (site_at > 0 && !has_line(inventory, site, NULL)) {
            add_line(inventory, inventory->sites.items[0], site);
        }
    }
}
