/* testbed/world/services/service_replica.c - the replica service, on the nodes of a replicated VM's sites. */
#include "language/rules/replica_rules.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_vms.h"
#include "testbed/world/services/node_services.h"
#include "testbed/world/storage/world_replicas.h"
#include "testbed/world/world_costs.h"

static uint64_t or_zero(int64_t quantity)
{
    return quantity != QUANTITY_ABSENT ? (uint64_t)quantity : 0;
}

/* Lists the VM's disks for the replica service: the replicated disks first, then the others. */
static void describe_disks(struct world *world, const struct scenario_vm *vm,
                           const struct vm_spec *test, struct replica_vm *out)
{
    struct replica_disk *disks = arena_alloc(&world->arena, vm->disk_count * sizeof *disks);
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        uint32_t at;
        if (vm->disks[i].replicate) {
            at = out->disk_count++;
        } else {
            out->excluded_count++;
            at = vm->disk_count - out->excluded_count;
        }
        disks[at] = (struct replica_disk){
            vm->disks[i].name, test->disks[i].source,
            (uint64_t)scenario_disk_largest(&vm->disks[i]) / RT_PAGE_BYTES, i};
    }
    out->disks = disks;
}

/* Fills in `out->sites[site]`, with the addresses at which `node` reaches the site's other nodes.
 * Also sets `follows_vm` if this is the node's own site and has several nodes but no cluster. */
static void describe_site(struct world *world, uint32_t node, uint32_t site, struct replica_vm *out)
{
    const struct scenario *scenario = world->scenario;
    const struct scenario_replica *replica = &scenario->vms[out->number].replica;
    struct rt_address *addresses =
        arena_alloc(&world->arena, scenario->node_count * sizeof *addresses);
    uint32_t count = 0;

    for (uint32_t i = 0; i < scenario->node_count; i++) {
        /* The list begins with the node that initially acts for the site. */
        uint32_t other =
            (scenario_site_vm(scenario, replica->site_vms[site])->node + i) % scenario->node_count;
        uint32_t network = replica_network(scenario, out->number, node, other);
        if (other == node || !replica_is_hosted(scenario, replica->site_vms[site], other)) {
            continue;
        }

        if (site == out->site &&
            scenario_site_vm(scenario, replica->site_vms[site])->cluster == SIM_NONE) {
            out->follows_vm = true;
        }
        if (network != SIM_NONE) {
            struct ip4 address =
                world_address(world, (struct scenario_part){SCENARIO_NODE, other}, network);
            addresses[count++] = (struct rt_address){address.v, REPLICA_PORT};
        }
    }

    out->sites[site] = (struct replica_site){
        .name = scenario_site_name(scenario, out->number, site),
        .addresses = addresses,
        .address_count = count,
        .every_ns = scenario_site(replica, site)->every_ns,
        .points = (uint32_t)scenario_site(replica, site)->points,
    };
}

/* Fills in the settings that the replica service of `node` needs for one VM or standby. */
static void describe(struct world *world, uint32_t site_vm, uint32_t node, struct replica_vm *out)
{
    const struct scenario_vm *vm = scenario_site_vm(world->scenario, site_vm);
    const struct scenario_replica *replica = &vm->replica;
    const struct world_replica *built = &world->replicas[replica->site_vms[0]];
    const struct vm_spec *test = &world->vm_specs[built->first_test + replica->site];
    *out = (struct replica_vm){
        .name = vm->name,
        .test_name = test->name,
        .number = built->vm,
        .site = replica->site,
        .is_job = scenario_has_job(world->scenario, site_vm),
        .starts_here = vm->node == node,
        .site_count = replica->site_count,
        .journal = vm->journal.name,
        .journal_pages = (uint64_t)vm->journal.size_bytes / RT_PAGE_BYTES,
        .compress = replica->compress,
        .rate_bps = or_zero(replica->rate_bps),
        .consistent_hours = (uint32_t)(or_zero(replica->consistent_ns) / (3600 * SIM_S)),
        .first = {.seed = (enum replica_seed)replica->first_copy.by,
                  .at = replica->first_copy.at_ns > 0
                            ? SIM_WALL_CLOCK_START + replica->first_copy.at_ns
                            : 0,
                  .rate_bps = or_zero(replica->first_copy.rate_bps),
                  .is_stopped = scenario_state_is_stopped(replica->state),
                  .has_failed = replica->state == SCENARIO_REPLICA_ERROR,
                  .lacks_log = replica->state == SCENARIO_REPLICA_NEEDS_RESYNC},
        .resync = {.opens = SIM_WALL_CLOCK_START + replica->resync.from_ns -
                            world->scenario->start_time_ns,
                   .length_ns =
                       replica->resync.start == SCENARIO_RESYNC_AUTO ? replica->resync.for_ns : 0},
    };

    if (built->media != NULL) {
        out->first.media = sim_origin_path(world->sim, disk_origin(built->media));
        out->first.media_pages = disk_sectors(built->media) / DISK_PAGE_SECTORS;
    }

    describe_disks(world, vm, test, out);
    for (uint32_t site = 0; site < replica->site_count; site++) {
        describe_site(world, node, site, out);
    }
}

static const void *settings_of(struct world *world, struct scenario_part machine)
{
    const struct scenario *scenario = world->scenario;
    if (machine.kind != SCENARIO_NODE || scenario->standby_count == 0) {
        return NULL;
    }
    struct replica_settings *settings = arena_alloc(&world->arena, sizeof *settings);
    struct replica_vm *vms = arena_alloc(&world->arena, scenario->standby_count * sizeof *vms);
    *settings = (struct replica_settings){
        .vms = vms,
        .max_transfers = (uint32_t)scenario->nodes[machine.index].replica.max_transfers,
        .observer = world_observe_replica,
        .context = &world->nodes[machine.index]};
    for (uint32_t site_vm = 0; site_vm < scenario_site_vm_count(scenario); site_vm++) {
        if (replica_is_hosted(scenario, site_vm, machine.index)) {
            describe(world, site_vm, machine.index, &vms[settings->vm_count++]);
        }
    }
    return settings->vm_count > 0 ? settings : NULL;
}

/* Starts the replica service and returns it. Returns NULL if the storage service is not running. */
static void *start(struct world_machine *machine, const void *settings)
{
    struct storage_service *storage = world_service(machine, &node_service_storage);
    return storage != NULL ? replica_service_start(machine->rt, settings, storage,
                                                   world_service(machine, &node_service_vms))
                           : NULL;
}

/* Describes a replicated VM again. */
static void reconfigure(struct world_machine *node, void *settings, struct scenario_part changed)
{
    const struct replica_settings *own = settings;
    const struct scenario *scenario = node->world->scenario;
    const uint32_t index = (uint32_t)(node - node->world->nodes);
    struct replica_service *service = world_service(node, &node_service_replica);
    for (uint32_t i = 0; changed.kind == SCENARIO_VM && i < own->vm_count; i++) {
        struct replica_vm *vm = (struct replica_vm *)&own->vms[i];
        if (vm->number != changed.index) {
            continue;
        }
        describe(node->world, scenario->vms[vm->number].replica.site_vms[vm->site], index, vm);
        if (service != NULL) {
            replica_settings_changed(service, vm->name);
        }
    }
}

const struct node_service node_service_replica = {
    .name = "replica",
    .settings = settings_of,
    .start = start,
    .holds_pages = true,
    .reconfigure = reconfigure,
};
