/* testbed/world/services/service_shares.c - the software of file servers, and of the nodes that mount their shares. */
#include "cluster/shares/shares.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_sites.h"
#include "language/rules/proxmox_rules.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_shares.h"
#include "san/nfs/nfs_wire.h"
#include "san/smb/smb_wire.h"
#include "testbed/world/services/node_services.h"

static enum share_protocol_kind protocol_of(const struct scenario_file_share *share)
{
    return share->protocol == SCENARIO_NFS ? SHARE_BY_NFS : SHARE_BY_SMB;
}

/* ---- controllers ---- */

static void add_clients(struct world *world, struct file_server_settings *out)
{
    struct file_server_client *clients =
        arena_alloc(&world->arena, world->scenario->link_count * sizeof *clients);
    for (uint32_t node = 0; node < world->scenario->node_count; node++) {
        for (uint32_t i = 0; i < world->nodes[node].link_count; i++) {
            clients[out->client_count++] =
                (struct file_server_client){world->nodes[node].addresses[i].v, node};
        }
    }
    out->clients = clients;
}

static struct share_clients guests_of(struct world *world, const struct scenario_file_share *share)
{
    uint32_t *addresses =
        arena_alloc(&world->arena, sizeof *addresses * VM_NICS_MAX * share->vms.count);
    uint32_t count = 0;
    for (uint32_t i = 0; i < share->vms.count; i++) {
        const struct vm_spec *spec = &world->vm_specs[share->vms.items[i].index];
        for (uint32_t k = 0; k < spec->nic_count; k++) {
            addresses[count++] = spec->nics[k].address.v;
        }
    }
    return (struct share_clients){addresses, count};
}

static const void *server_settings(struct world *world, struct scenario_part machine)
{
    const struct scenario *scenario = world->scenario;
    if (machine.kind != SCENARIO_CONTROLLER ||
        !scenario_is_file_server(scenario, scenario->controllers[machine.index].san)) {
        return NULL;
    }
    const struct scenario_san *server = &scenario->sans[scenario->controllers[machine.index].san];
    struct file_server_settings *settings = arena_alloc(&world->arena, sizeof *settings);
    struct file_server_share *shares =
        arena_alloc(&world->arena, server->share_count * sizeof *shares);
    for (uint32_t i = 0; i < server->share_count; i++) {
        const struct scenario_file_share *share = &server->shares[i];
        shares[i] = (struct file_server_share){share->given,          share->name,
                                               protocol_of(share),    share->is_continuous,
                                               share->tracks_changes, guests_of(world, share)};
    }
    *settings = (struct file_server_settings){.shares = shares,
                                              .share_count = server->share_count,
                                              .takeover_ns = server->takeover_ns,
                                              .has_partner = server->controllers > 1,
                                              .number = machine.index - server->first_controller};
    add_clients(world, settings);
    return settings;
}

static void *start_server(struct world_machine *machine, const void *settings)
{
    return file_server_start(machine->rt, settings);
}

const struct node_service node_service_file_server = {
    .name = "file-server",
    .settings = server_settings,
    .start = start_server,
    .holds_pages = true,
};

/* ---- nodes ---- */

/* Lists the addresses at which the node reaches a share. The controllers alternate in the list,
 * so the standby is tried second. */
static void add_portals(struct world *world, uint32_t node, const struct scenario_file_share *share,
                        struct share_settings *out)
{
    const struct scenario_san *server = &world->scenario->sans[share->server];
    const uint16_t port = share->protocol == SCENARIO_NFS ? NFS_PORT : SMB_PORT;
    struct rt_address *portals = arena_alloc(
        &world->arena, (size_t)server->controllers * server->portals.count * sizeof *portals);
    const uint32_t cluster = world->scenario->nodes[node].cluster;
    uint32_t *ranks = arena_alloc(&world->arena, server->portals.count * sizeof *ranks);
    out->controllers = (uint32_t)server->controllers;
    if (share->protocol != SCENARIO_NFS &&
        (cluster == SIM_NONE || world->scenario->clusters[cluster].is_multichannel)) {
        out->ranks = ranks;
    }
    for (uint32_t i = 0; i < server->portals.count; i++) {
        const uint32_t network = scenario_path_to_portal(world->scenario, node, share->server, i);
        const bool is_used = network != SIM_NONE;
        if (is_used) {
            const int64_t rate_bps =
                scenario_route(world->scenario, network, server->portals.items[i]).rate_bps;
            *ranks++ = INT32_MAX - (uint32_t)(rate_bps / 10000);
        }
        for (uint32_t k = 0; is_used && k < server->controllers; k++) {
            portals[out->portal_count++] = (struct rt_address){
                world->controllers[server->first_controller + k].addresses[i].v, port};
        }
    }
    out->portals = portals;
}

/* Returns the mount settings for the shares that a node reaches, or NULL if it reaches none or the
 * machine is not a node. */
static const void *node_settings(struct world *world, struct scenario_part machine)
{
    const struct scenario *scenario = world->scenario;
    if (machine.kind != SCENARIO_NODE || scenario->share_count == 0) {
        return NULL;
    }

    const uint32_t cluster = scenario->nodes[machine.index].cluster;
    const int64_t limit_ns =
        cluster != SIM_NONE ? scenario->clusters[cluster].share_pause_limit_ns : QUANTITY_ABSENT;
    struct shares_settings *settings = arena_alloc(&world->arena, sizeof *settings);
    struct share_settings *mounts =
        arena_alloc(&world->arena, scenario->share_count * sizeof *mounts);

    for (uint32_t i = 0; i < scenario->share_count; i++) {
        const struct scenario_file_share *share = scenario->shares[i];
        if (!scenario_reaches(scenario, machine.index, (struct scenario_part){SCENARIO_SHARE, i})) {
            continue;
        }
        mounts[settings->count] = (struct share_settings){
            .medium = share->name,
            .server = scenario->sans[share->server].name,
            .share = share->given,
            .protocol = protocol_of(share),
            .is_soft = share->mount == SCENARIO_MOUNT_SOFT ||
                       proxmox_rules_fail_requests(scenario, machine.index,
                                                   (struct scenario_part){SCENARIO_SHARE, i}),
            .timeout_ns = share->timeout_ns,
            .pause_limit_ns = limit_ns != QUANTITY_ABSENT ? limit_ns : RT_FOREVER};
        add_portals(world, machine.index, share, &mounts[settings->count++]);
    }

    settings->shares = mounts;
    settings->is_clustered = cluster != SIM_NONE;
    return settings->count > 0 ? settings : NULL;
}

/* Starts the service that mounts a node's shares, and returns it. Returns NULL if the storage
 * service or, on a cluster member, the cluster service is not running. */
static void *start_mounts(struct world_machine *machine, const void *context)
{
    const struct shares_settings *settings = context;
    struct members *members = world_service(machine, &node_service_members);
    struct storage_service *storage = world_service(machine, &node_service_storage);
    return storage != NULL && (members != NULL || !settings->is_clustered)
               ? shares_start(machine->rt, settings, members, storage,
                              world_service(machine, &node_service_vms))
               : NULL;
}

const struct node_service node_service_shares = {
    .name = "shares",
    .settings = node_settings,
    .start = start_mounts,
    .holds_pages = true,
};
