/* tools/import/inventory_complete.c - the guesses that make a scenario of an inventory. */
#include "tools/import/inventory.h"

#include <string.h>
#include <strings.h>

#include "sim/basics.h"
#include "tools/import/export_coverage.h"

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
        host->part.site = cluster->part.site;
        inventory_append(inventory, &cluster->hosts, host);
        inventory_note(inventory, &host->part, TOPIC_HOSTS,
                       "this host; the inventory names too few");
    }
}

/* Gives each clustered VM a cluster and a host, and each cluster at least two hosts. Get-VM says
 * that a VM is clustered, but not in which cluster, and a table may lack the VM's host too. */
static void gather_unnamed_cluster(struct inventory *inventory)
{
    struct inventory_list homeless = {0};

    INVENTORY_EACH(vm, vm, inventory->parts[INVENTORY_VMS]) {
        if (!vm->clustered || (vm->host != NULL && vm->host->cluster != NULL)) {
            continue;
        }
        const bool is_proxmox = vm->host != NULL && vm->host->runs_proxmox;
        struct inventory_site *site = vm->host != NULL ? vm->host->part.site : vm->part.site;
        struct inventory_cluster *unnamed = site->unnamed[is_proxmox];
        if (unnamed == NULL && vm->cluster == NULL) {
            unnamed = inventory_add(inventory, INVENTORY_CLUSTERS, is_proxmox ? "pve" : "cluster1");
            unnamed->part.site = site;
            site->unnamed[is_proxmox] = unnamed;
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

/* Returns whether a table of RVTools lists a host or a VM of the cluster. */
static bool runs_vsphere(const struct inventory *inventory, const struct inventory_cluster *cluster)
{
    bool is_listed = false;
    INVENTORY_EACH(host, host, cluster->hosts) {
        is_listed |= host->is_listed;
    }
    INVENTORY_EACH(vm, vm, inventory->parts[INVENTORY_VMS]) {
        is_listed |= vm->is_of_vsphere && vm->host->cluster == cluster;
    }
    return is_listed;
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
    if (cluster->build == 0 && !cluster->is_proxmox && runs_vsphere(inventory, cluster)) {
        inventory_set(inventory, part, "stands-for", "vSphere");
        inventory_note(inventory, part, TOPIC_VERSION,
                       "version; it follows Hyper-V as a stand-in, so the times are not vSphere's");
        cluster->build = INVENTORY_BUILD_2022;
    } else if (cluster->build == 0 && !cluster->is_proxmox) {
        inventory_note(inventory, part, TOPIC_VERSION,
                       "version, which decides how soon VMs fail over; it follows Hyper-V, "
                       "not Proxmox VE");
        cluster->build = INVENTORY_BUILD_2022;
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

/* Returns the VM that is the role of this name in the cluster of `vm`, or NULL. */
static struct inventory_vm *vm_of_role(const struct inventory *inventory,
                                       const struct inventory_vm *vm, const char *role)
{
    INVENTORY_EACH(vm, other, inventory->parts[INVENTORY_VMS]) {
        if (other != vm && other->clustered && other->host->cluster == vm->host->cluster &&
            strcasecmp(other->role != NULL ? other->role : other->part.name, role) == 0) {
            return other;
        }
    }
    return NULL;
}

static void complete_start_order(struct inventory *inventory, struct inventory_vm *vm)
{
    for (uint32_t i = 0; i < vm->start_roles.count; i++) {
        const char *role = vm->start_roles.items[i];
        struct inventory_vm *first =
            vm->clustered && vm->host->cluster->build >= INVENTORY_BUILD_2016
                ? vm_of_role(inventory, vm, role)
                : NULL;
        if (first != NULL) {
            inventory_append_once(inventory, &vm->start_after, first);
        } else {
            inventory_note_key(inventory, &vm->part, TOPIC_START, "failover.start-after",
                               "that it starts after the role %s", role);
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
    if (vm->affinity != NULL &&
        (!vm->clustered || vm->host->cluster->build < INVENTORY_BUILD_2022)) {
        inventory_note(inventory, &vm->part, TOPIC_PLACEMENT,
                       "the affinity rule '%s', which needs a cluster of 2022", vm->affinity);
        vm->affinity = NULL;
    }
    if (vm->anti_affinity != NULL && !vm->clustered) {
        inventory_note(inventory, &vm->part, TOPIC_PLACEMENT,
                       "the anti-affinity rule '%s', which needs a cluster", vm->anti_affinity);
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
        if (cluster->hosts.count > MEMBERS_MAX) {
            inventory_fail(inventory, "the cluster '%s' has %u hosts; a cluster has at most %u",
                           cluster->part.name, cluster->hosts.count, MEMBERS_MAX);
            return;
        }
        complete_cluster(inventory, cluster);
    }
    INVENTORY_EACH(vm, vm, parts[INVENTORY_VMS]) {
        complete_rules(inventory, vm);
        complete_start_order(inventory, vm);
    }
    inventory_stop_vms(inventory);
    inventory_gather_sites(inventory);
    inventory_complete_replicas(inventory);
    inventory_complete_storage(inventory);
    inventory_complete_hosts(inventory);
    inventory_complete_networks(inventory);
    inventory_connect_sites(inventory);
    inventory_complete_state(inventory);
    export_coverage_note(inventory);
}
