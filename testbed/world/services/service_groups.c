/* testbed/world/services/service_groups.c - the service that keeps VMs running, on the nodes of clusters. */
#include "testbed/world/services/service_groups.h"

#include "cluster/members/members_settings.h"
#include "cluster/volumes/csv.h"
#include "language/hosts/cpu_table.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/rules/cpu_rules.h"
#include "language/rules/ha_rules.h"
#include "language/rules/policy_rules.h"
#include "language/rules/storage_rules.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "sim/kernel/holds.h"
#include "testbed/world/services/node_services.h"
#include "testbed/world/services/service_members.h"
#include "testbed/world/services/stand_in.h"

#include <stdlib.h>
#include <string.h>

/* A cluster that has run before the scenario begins forms again within this time. */
#define FIRST_QUORUM_NS  SIM_S
#define PPB_PER_PERMILLE (QUANTITY_WHOLE_PPB / 1000)

/* ---- the settings of one group ---- */

/* Initializes the cluster's settings for the VM or standby `index`, such as its memory, priority
 * and failover limits. */
static void describe_vm(struct world *world, uint32_t index, struct group_settings *out)
{
    const struct scenario_vm *vm = scenario_site_vm(world->scenario, index);
    const struct scenario_failover *failover = &vm->failover;
    bool can_be_saved = scenario_place_of(world->scenario, &vm->saved).is_remote &&
                        vm->migration != SCENARIO_MIGRATES_NEVER &&
                        vm->migration != SCENARIO_MIGRATES_BY_RESTART;
    *out = (struct group_settings){
        .name = vm->name,
        .number = index,
        .starts_offline = vm->replica.site > 0 || vm->awaits_import || !vm->running,
        .pages = (uint64_t)vm->startup_bytes / RT_PAGE_BYTES,
        .dynamic_memory = vm->dynamic.source != NULL,
        .state_file_bytes = (uint64_t)scenario_state_file_bytes(world->scenario, vm),
        .announcement = {(uint32_t)vm->announce.count, vm->announce.spacing_ns,
                         vm->announce.step_ns, vm->announce.spacing_max_ns},
        .priority = (enum group_priority)failover->priority,
        .restarts_max = (uint32_t)failover->restarts,
        .failovers_max = (uint32_t)failover->failovers,
        .restart_period_ns = failover->restart_period_ns,
        .failover_period_ns = failover->failover_period_ns,
        .failback_ns =
            failover->failback_ns != QUANTITY_ABSENT ? failover->failback_ns : RT_FOREVER,
        .failback_from_ns = failover->failback_from_ns - world->scenario->start_time_ns,
        .failback_for_ns = failover->failback_for_ns,
        .is_saved_offline = failover->offline_action == SCENARIO_OFFLINE_SAVE && can_be_saved,
        .is_turned_off_offline = failover->offline_action == SCENARIO_OFFLINE_TURN_OFF,
        .retry_ns = failover->retry_ns,
        .heartbeat_timeout_ns = failover->heartbeat_timeout_ns,
        .can_be_saved = can_be_saved,
        .migrates_only_quick = vm->migration == SCENARIO_MIGRATES_QUICK,
        .never_migrates = vm->migration == SCENARIO_MIGRATES_NEVER,
        .any_processor =
            (scenario_has_fixed_cpu(&vm->guest) && !cpu_rules_keeps_maker(world->scenario, vm)) ||
            vm->migration == SCENARIO_MIGRATES_BY_RESTART,
        .any_generation = vm->guest.compatible || cpu_rules_keeps_maker(world->scenario, vm),
    };

    if (!vm->starts_without_disk && vm->disk_count > 0) {
        const char **disks =
            (const char **)arena_alloc(&world->arena, vm->disk_count * sizeof *disks);
        for (uint32_t i = 0; i < vm->disk_count; i++) {
            disks[i] = vm->disks[i].name;
        }
        out->needed_disks = disks;
        out->needed_disk_count = vm->disk_count;
    }
}

/* Fills in where the VM may run and what it needs there: its first and preferred owners, the
 * obstacle on each member, its isolation time, protected networks and LUN settings. */
static void describe_place(struct world *world, const struct scenario_cluster *cluster,
                           struct group_settings *group)
{
    const struct scenario *scenario = world->scenario;
    const struct scenario_vm *vm = scenario_site_vm(scenario, group->number);
    const char **networks =
        (const char **)arena_alloc(&world->arena, vm->nics.count * sizeof *networks);

    group->first_owner = scenario_member_of(cluster, vm->node);
    /* A replica gets no isolation time beyond that of its node. */
    if (group->number < scenario->vm_count) {
        group->longer_isolation_ns =
            group_rules_isolation(scenario, vm) - cluster->node_isolation_ns;
    }

    for (uint32_t member = 0; member < cluster->nodes.count; member++) {
        group->obstacles[member] =
            group_rules_obstacle(scenario, group->number, cluster->nodes.items[member].index);
    }
    for (uint32_t i = 0; i < vm->failover.preferred.count; i++) {
        group->preferred.members[group->preferred.count++] =
            (uint8_t)scenario_member_of(cluster, vm->failover.preferred.items[i]);
    }

    for (uint32_t i = 0; vm->failover.protected_networks && i < vm->nics.count; i++) {
        networks[group->protected_count++] = scenario->networks[vm->nics.items[i]].name;
    }
    group->protected_networks = networks;

    for (uint32_t i = 0; i < vm->disk_count; i++) {
        const struct scenario_place place = scenario_place_of(scenario, &vm->disks[i]);
        if (place.has_one_owner) {
            group->mount_ns += place.mount_ns;
            group->unmount_ns += place.unmount_ns;
        }
    }

    const struct scenario_vm_disk *disk;
    for (uint32_t at = 0; (disk = scenario_next_location(vm, &at, NULL));) {
        const struct scenario_place place = scenario_place_of(scenario, disk);
        if (place.is_remote && !place.holds_files) {
            group->lun_volume = vm->disks[0].name;
        }
    }
}

/* ---- relations between groups ---- */

/* Returns the number of an affinity or anti-affinity class, derived from where its name first
 * appears, or 0 if `name` is NULL. */
static uint32_t class_of(const struct scenario *scenario, const char *name)
{
    for (uint32_t i = 0; name != NULL && i < scenario->vm_count; i++) {
        const struct scenario_failover *other = &scenario->vms[i].failover;
        if (other->anti_affinity != NULL && strcmp(other->anti_affinity, name) == 0) {
            return 2 * i + 1;
        }
        if (other->affinity != NULL && strcmp(other->affinity, name) == 0) {
            return 2 * i + 2;
        }
    }
    return 0;
}

static int by_name(const void *a, const void *b)
{
    return strcmp(((const struct group_settings *)a)->name,
                  ((const struct group_settings *)b)->name);
}

/* Sorts the groups by name, and fills in their LUN groups, affinity classes and start
 * dependencies. */
static void relate(struct world *world, struct group_settings *groups, uint32_t count)
{
    const struct scenario *scenario = world->scenario;
    uint32_t *bundles = storage_companies(scenario);
    qsort(groups, count, sizeof *groups, by_name);
    for (uint32_t i = 0; i < count; i++) {
        const struct scenario_failover *failover =
            &scenario_site_vm(scenario, groups[i].number)->failover;
        uint32_t *needs = arena_alloc(&world->arena, failover->start_after.count * sizeof *needs);
        uint32_t next = (i + 1) % count;
        while (bundles[groups[next].number] != bundles[groups[i].number]) {
            next = (next + 1) % count;
        }
        groups[i].next_in_bundle = next;
        groups[i].anti_affinity = class_of(scenario, failover->anti_affinity);
        groups[i].affinity = class_of(scenario, failover->affinity);
        groups[i].needs = needs;
        for (uint32_t n = 0; n < failover->start_after.count; n++) {
            const struct group_settings key = {
                .name = scenario_part_name(scenario, failover->start_after.items[n])};
            struct group_settings *needed = bsearch(&key, groups, count, sizeof *groups, by_name);
            if (needed != NULL) {
                needed->is_needed = true;
                needs[groups[i].need_count++] = (uint32_t)(needed - groups);
            }
        }
    }
    free(bundles);
}

/* Fills in the rules of an HA resource, given all groups of its cluster. */
static void describe_resource(struct world *world, struct group_settings *groups, uint32_t count,
                              struct group_settings *group)
{
    const struct scenario *scenario = world->scenario;
    const struct scenario_vm *vm = &scenario->vms[group->number];
    const struct scenario_parts *nodes = &scenario->clusters[vm->cluster].nodes;
    uint32_t *rivals = vm->ha.has_rival ? arena_alloc(&world->arena, count * sizeof *rivals) : NULL;
    group->ha = (struct ha_resource){.rank = vm->ha.rank,
                                     .together = vm->ha.has_partner ? vm->ha.together : 0,
                                     .rivals = rivals,
                                     .fails_back = vm->ha.fails_back,
                                     .is_replicated = scenario_has_job(scenario, group->number),
                                     .restarts_max = (uint32_t)vm->ha.restarts_max,
                                     .relocations_max = (uint32_t)vm->ha.relocations_max,
                                     .is_disabled = vm->ha.state == SCENARIO_HA_DISABLED};
    for (uint32_t member = 0; member < nodes->count; member++) {
        group->ha.priorities[member] = ha_rules_priority(vm, nodes->items[member].index);
        if (group->obstacles[member] == OBSTACLE_NOT_POSSIBLE) {
            group->obstacles[member] = OBSTACLE_STRICT_RULE;
        }
    }
    for (uint32_t i = 0; rivals != NULL && i < count; i++) {
        if (ha_rules_keep_apart(scenario, vm, &scenario->vms[groups[i].number])) {
            rivals[group->ha.rival_count++] = i;
        }
    }
}

/* Switches on the HA manager of a Proxmox VE cluster, whose groups are sorted by name. */
static struct ha_settings describe_manager(struct world *world,
                                           const struct scenario_cluster *cluster,
                                           struct group_settings *groups, uint32_t count)
{
    uint32_t *order = arena_alloc(&world->arena, (count + 1) * sizeof *order);
    for (uint32_t i = 0; i < count; i++) {
        describe_resource(world, groups, count, &groups[i]);
        order[groups[i].ha.rank - 1] = i;
    }
    return (struct ha_settings){.is_on = true,
                                .fence_delay_ns = cluster_lease_ns(cluster) + cluster->isolation_ns,
                                .lock_ns = cluster->ha.lock_ns,
                                .round_ns = cluster->ha.round_ns,
                                .order = order};
}

/* ---- the settings of a cluster ---- */

/* Fills in the settings of all VMs and standbys of the cluster, including the relations between
 * them. */
static void describe_groups(struct world *world, uint32_t cluster, struct groups_settings *out)
{
    const struct scenario *scenario = world->scenario;
    struct group_settings *groups =
        arena_alloc(&world->arena, (scenario->vm_count + 1) * sizeof *groups);
    for (uint32_t vm = 0; vm < scenario_site_vm_count(scenario); vm++) {
        const bool is_copy = vm >= scenario->vm_count && scenario_has_job(scenario, vm);
        if (scenario_site_vm(scenario, vm)->cluster == cluster && !is_copy) {
            describe_vm(world, vm, &groups[out->count]);
            describe_place(world, &scenario->clusters[cluster], &groups[out->count++]);
        }
    }
    relate(world, groups, out->count);
    if (scenario->clusters[cluster].version == SCENARIO_VERSION_PROXMOX) {
        out->ha = describe_manager(world, &scenario->clusters[cluster], groups, out->count);
    }
    /* Records identify a standby by the number of its original VM. */
    for (uint32_t i = 0; i < out->count; i++) {
        groups[i].number = scenario_vm_original(scenario, groups[i].number);
    }
    out->groups = groups;
}

static void describe_domain(struct world *world, const struct scenario_parts *controllers,
                            struct groups_settings *out)
{
    uint32_t *addresses = arena_alloc(&world->arena, sizeof *addresses * controllers->count *
                                                         world->scenario->network_count);
    for (uint32_t i = 0; i < controllers->count; i++) {
        const struct scenario_indices *nics =
            scenario_part_nics(world->scenario, controllers->items[i]);
        for (uint32_t n = 0; n < nics->count; n++) {
            addresses[out->domain_controller_count++] =
                world_address(world, controllers->items[i], nics->items[n]).v;
        }
    }
    out->domain_controllers = addresses;
}

/* Returns new settings of the groups service for the cluster to which the node belongs. */
static const struct groups_settings *describe_cluster(struct world *world, uint32_t node)
{
    const struct scenario *scenario = world->scenario;
    const struct scenario_cluster *cluster = &scenario->clusters[scenario->nodes[node].cluster];
    const struct scenario_balance *balance = &cluster->balance;
    const struct members_settings *members =
        world_service_settings(&world->nodes[node], &node_service_members);
    struct groups_settings *out = arena_alloc(&world->arena, sizeof *out);
    *out = (struct groups_settings){
        .lease_ns = members->heartbeat_interval_ns * members->heartbeat_threshold,
        .scale = (uint32_t)scenario->divisor,
        .reboot_wait_ns = cluster->placement.reboot_wait_ns,
        .start_wait_ns = cluster->placement.start_wait_ns,
        .lease_cut_ns = members->isolation_ns - members->cold_isolation_ns,
        .starts_needed = cluster->placement.starts_needed,
        .start_delay_ns = cluster->placement.start_delay_ns,
        .strict_anti_affinity = cluster->placement.strict_anti_affinity,
        .preemption = cluster->placement.preemption,
        .place_by = cluster->placement.place_by,
        .starts_at_once = (uint32_t)cluster->placement.starts_at_once,
        .network_check_ns = cluster->placement.network_check_ns,
        .follow_volume_ns = scenario_volumes_have_sites(scenario, cluster)
                                ? cluster->placement.follow_volume_ns
                                : 0,
        .policy = policy_rules_policy(&cluster->policy),
        .without_quorum = cluster->without_quorum,
        .live_from = cluster->placement.live_from,
        .balance = {.mode = balance->mode,
                    .rest_ns = balance->rest_ns,
                    .every_ns = balance->every_ns,
                    .window_ns = balance->window_ns,
                    .cool_down_ns = balance->cool_down_ns,
                    .above_permille = (uint32_t)(balance->above_ppb / PPB_PER_PERMILLE),
                    .gain_permille = (uint32_t)(balance->gain_ppb / PPB_PER_PERMILLE)},
    };

    for (uint32_t from = 0; from < cluster->nodes.count; from++) {
        const struct scenario_migration_rules *rules =
            &scenario->nodes[cluster->nodes.items[from].index].migration;
        out->moves_at_once[from] =
            (uint32_t)(rules->max_at_once > 0 ? rules->max_at_once : rules->max_outgoing);
        out->begins_paused[from] =
            scenario->nodes[cluster->nodes.items[from].index].state == SCENARIO_NODE_PAUSED;
        out->sites[from] = scenario_site_holding(scenario, cluster->nodes.items[from]);
        out->elsewhere |=
            (member_set)scenario_is_elsewhere(scenario, cluster, cluster->nodes.items[from].index)
            << from;
        for (uint32_t to = 0; to < cluster->nodes.count; to++) {
            enum scenario_cpu a = scenario->nodes[cluster->nodes.items[from].index].cpu;
            enum scenario_cpu b = scenario->nodes[cluster->nodes.items[to].index].cpu;
            out->compatible[from] |= (member_set)(cpu_table_refuses_vm(a, b, false) == NULL) << to;
            out->same_maker[from] |= (member_set)(cpu_table_refuses_vm(a, b, true) == NULL) << to;
        }
    }

    describe_groups(world, scenario->nodes[node].cluster, out);
    describe_domain(world, &cluster->placement.domain_controllers, out);
    return out;
}

/* Returns the settings for a cluster node, or NULL. All nodes of a cluster share the settings
 * made for the first. */
static const void *settings_of(struct world *world, struct scenario_part machine)
{
    const struct scenario_node *nodes = world->scenario->nodes;
    if (machine.kind != SCENARIO_NODE || nodes[machine.index].cluster == SIM_NONE) {
        return NULL;
    }
    for (uint32_t i = 0; i < machine.index; i++) {
        if (nodes[i].cluster == nodes[machine.index].cluster) {
            return world_service_settings(&world->nodes[i], &node_service_groups);
        }
    }
    return describe_cluster(world, machine.index);
}

/* ---- the watchdog of a node ---- */

static void end_boot(void *context)
{
    struct world_machine *machine = context;
    const struct scenario_part node = {SCENARIO_NODE, (uint32_t)(machine - machine->world->nodes)};
    world_set_power(machine->world, node, true, 0);
}

static void reset_node(void *context)
{
    struct world_machine *machine = context;
    struct world *world = machine->world;
    const struct scenario_part node = {SCENARIO_NODE, (uint32_t)(machine - world->nodes)};
    const uint64_t lease = hold_key_of_thing(NULL, machine->node->name, RT_ASPECT_LEASE);
    const uint64_t unfed = machine_runs(machine->machine)
                               ? holds_cause(holds_of(world->sim), lease, sim_now(world->sim))
                               : machine_stop_cause(machine->machine);
    uint64_t cause = world_say(world, RUN_WATCHDOG, machine->origin, unfed, NULL, "");
    world_switch_node_off(world, node.index, "was reset by its watchdog", cause);
    if (machine->node->boot_ns == 0) {
        world_set_power(world, node, true, cause);
        return;
    }

    machine->is_booting = true;
    machine->boot = sim_event_new(world->sim, world->control_origin, end_boot, machine);
    sim_event_arm(world->sim, machine->boot, sim_now(world->sim) + machine->node->boot_ns);
}

struct watchdog_setting {
    struct world_machine *machine;
    rt_time in_ns;
};

/* Schedules the node's reset as the `struct watchdog_setting` in `data` says, or cancels it for
 * RT_FOREVER. */
static void arm_watchdog(struct world *world, const void *data)
{
    const struct watchdog_setting *setting = data;
    struct world_machine *machine = setting->machine;
    if (!machine->has_watchdog) {
        machine->has_watchdog = true;
        machine->watchdog = sim_event_new(world->sim, world->control_origin, reset_node, machine);
    }
    if (setting->in_ns == RT_FOREVER) {
        sim_event_cancel(world->sim, machine->watchdog);
    } else {
        sim_event_arm(world->sim, machine->watchdog, sim_now(world->sim) + setting->in_ns);
    }
}

/* Arms the node's watchdog, or disarms it for RT_FOREVER. The watchdog is hardware, so it also
 * resets a frozen node. */
static void set_watchdog(void *context, rt_time in_ns)
{
    const struct watchdog_setting setting = {context, in_ns};
    world_show(setting.machine->world, WORLD_IN_PASSING, arm_watchdog, &setting, sizeof setting);
}

/* Cancels and frees the node's watchdog event at power-off. */
static void forget(struct world_machine *machine)
{
    if (machine->has_watchdog) {
        machine->has_watchdog = false;
        sim_event_cancel(machine->world->sim, machine->watchdog);
        sim_event_free(machine->world->sim, machine->watchdog);
    }
}

/* ---- the service ---- */

static uint32_t coordinator_of(void *machine, const char *vm)
{
    struct csv_service *volumes = world_service(machine, &node_service_volumes);
    return volumes != NULL ? csv_coordinator_of(volumes, vm) : MEMBER_NONE;
}

/* Starts the groups service and returns it. Returns NULL if the cluster service or the migration
 * service is not running. */
static void *start(struct world_machine *machine, const void *settings)
{
    const struct groups_services services = {
        .members = world_service(machine, &node_service_members),
        .vms = world_service(machine, &node_service_vms),
        .migration = machine->migration,
        .storage = world_service(machine, &node_service_storage),
        .watchdog = {set_watchdog, machine},
        .volumes = {coordinator_of, machine},
    };
    bool ready = services.members != NULL && services.migration != NULL;
    return ready ? groups_start(machine->rt, settings, &services) : NULL;
}

/* Describes the cluster again. Its nodes share the settings, so the first does that for all. */
static void reconfigure(struct world_machine *node, void *settings, struct scenario_part changed)
{
    struct groups_settings *own = settings;
    struct world *world = node->world;
    const struct scenario_cluster *cluster = &world->scenario->clusters[node->node->cluster];
    const uint32_t index = (uint32_t)(node - world->nodes);
    (void)changed;
    if (scenario_member_of(cluster, index) != 0) {
        return;
    }

    /* Running services point into the array of groups, so it keeps its place. */
    struct group_settings *all = (struct group_settings *)own->groups;
    *own = *describe_cluster(world, index);
    own->groups = memcpy(all, own->groups, own->count * sizeof *all);

    sim_time longest_lease_ns = 0;
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        struct groups *groups =
            world_service(&world->nodes[cluster->nodes.items[i].index], &node_service_groups);
        if (groups != NULL) {
            longest_lease_ns = max_i64(longest_lease_ns, groups_settings_changed(groups));
        }
    }
    world_limit_old_leases(world, node->node->cluster, longest_lease_ns);
}

const struct node_service node_service_groups = {
    .name = "groups",
    .settings = settings_of,
    .start = start,
    .forget = forget,
    .reconfigure = reconfigure,
};

/* ---- for administrators ---- */

struct groups *world_groups(const struct world *world, uint32_t node)
{
    return world_service(&world->nodes[node], &node_service_groups);
}

bool world_groups_answers(const struct world *world, uint32_t node)
{
    return world_runs_service(world, node, &node_service_groups) &&
           machine_runs(world->nodes[node].machine);
}

bool world_has_quorum(const struct world *world, uint32_t node)
{
    return world_groups_answers(world, node) && world_lease_of(world, node).quorum;
}

bool world_is_read_only(const struct world *world, uint32_t node)
{
    return ha_rules_govern(world->scenario, node) && world_groups_answers(world, node) &&
           world->has_begun && sim_now(world->sim) >= FIRST_QUORUM_NS &&
           !world_has_quorum(world, node);
}

uint32_t world_groups_contact(const struct world *world, uint32_t node)
{
    if (world->scenario->nodes[node].cluster == SIM_NONE) {
        return SIM_NONE;
    }
    const struct scenario_parts *members =
        &world->scenario->clusters[world->scenario->nodes[node].cluster].nodes;
    uint32_t contact = world_groups_answers(world, node) ? node : SIM_NONE;
    for (uint32_t i = 0;
         i < members->count && (contact == SIM_NONE || !world_has_quorum(world, contact)); i++) {
        uint32_t other = members->items[i].index;
        if (contact == SIM_NONE ? world_groups_answers(world, other)
                                : world_has_quorum(world, other)) {
            contact = other;
        }
    }
    return contact;
}

uint32_t world_group_index(const struct world *world, uint32_t node, uint32_t vm)
{
    const struct groups_settings *settings =
        world_service_settings(&world->nodes[node], &node_service_groups);
    const struct group_settings key = {.name = scenario_site_vm(world->scenario, vm)->name};
    const struct group_settings *group =
        settings != NULL ? bsearch(&key, settings->groups, settings->count, sizeof key, by_name)
                         : NULL;
    return group != NULL ? (uint32_t)(group - settings->groups) : SIM_NONE;
}

bool world_is_group(const struct world *world, uint32_t node, uint32_t vm)
{
    return world_group_index(world, node, vm) != SIM_NONE;
}

struct group_view {
    uint32_t vm;
    bool is_known, is_owned_here;
    struct group_info info;
};

static void look_at_group(struct world_machine *node, void *data)
{
    const struct groups *groups = world_service(node, &node_service_groups);
    struct group_view *view = data;
    const char *name = node->world->scenario->vms[view->vm].name;
    view->is_known = groups_info(groups, name, &view->info);
    view->is_owned_here = groups_owns(groups, name);
}

uint32_t world_group_owner(const struct world *world, uint32_t asked, uint32_t vm,
                           struct group_info *info)
{
    struct group_view view = {.vm = vm};
    if (asked == SIM_NONE || !world_ask(world, asked, look_at_group, &view, sizeof view) ||
        !view.is_known) {
        return SIM_NONE;
    }
    const struct scenario_cluster *cluster =
        &world->scenario->clusters[world->scenario->nodes[asked].cluster];
    *info = view.info;
    return info->owner != MEMBER_NONE ? cluster->nodes.items[info->owner].index : SIM_NONE;
}

bool world_owns_group(const struct world *world, uint32_t node, uint32_t vm)
{
    struct group_view view = {.vm = vm};
    return world_has_quorum(world, node) &&
           world_ask(world, node, look_at_group, &view, sizeof view) && view.is_owned_here;
}

void world_groups_adopt(struct world *world)
{
    for (uint32_t node = 0; node < world->scenario->node_count; node++) {
        if (world_groups(world, node) != NULL) {
            const uint32_t cluster = world->scenario->nodes[node].cluster;
            groups_adopt(world_groups(world, node),
                         world->scenario->clusters[cluster].node_isolation_ns);
        }
    }
}
