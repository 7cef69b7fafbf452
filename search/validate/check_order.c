/* search/validate/check_order.c - finds set-up steps whose prerequisites are missing.
 *
 * The order is: connect the initiators, present the disks, create the cluster, add the VMs. */
#include "language/storage/scenario_places.h"
#include "search/validate/checks.h"

#include "language/rules/storage_rules.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "search/validate/lun_probe.h"

#include <string.h>

/* Returns the text of `key` in `map`, or the text of `map` itself if it is written in short form
 * as a scalar. Returns NULL if there is none. */
static const char *key_text(const struct yaml_node *map, const char *key)
{
    const struct yaml_node *node =
        map != NULL && map->kind == YAML_NODE_SCALAR ? map : yaml_tree_get(map, key);
    return node != NULL ? node->text : NULL;
}

static bool is_missing(const struct validator *v, const char *name)
{
    return name != NULL && scenario_find(v->written, name).kind == SCENARIO_NO_PART;
}

/* Reports that `part` cannot be set up because `needed` does not exist. */
static void report_missing(struct validator *v, const char *part, const char *needed,
                           const char *remedy)
{
    char quoted[DIAGNOSTICS_QUOTE_BYTES];
    add_finding(v, CHECK_FAIL, part,
                WORDS(v, "cannot be set up before %s exists", diagnostics_quote(needed, quoted)),
                remedy);
}

/* Checks that the witness or LUN `name`, which `user` needs, exists, and that all nodes of the
 * cluster have access to the LUN. */
static void check_cluster_disk(struct validator *v, const struct scenario_cluster *cluster,
                               const char *user, const char *name)
{
    if (is_missing(v, name)) {
        report_missing(v, user, name,
                       strchr(name, '/') != NULL
                           ? "Disks come before the cluster: add the LUN to the `luns` of an array."
                           : "Add the file server to `clients` first, or name a LUN as ARRAY/LUN.");
        return;
    }
    struct scenario_part lun = scenario_find(v->scenario, name != NULL ? name : "");
    for (uint32_t i = 0; lun.kind == SCENARIO_LUN && i < cluster->nodes.count; i++) {
        uint32_t node = cluster->nodes.items[i].index;
        if (!storage_sees(v->scenario->luns[lun.index], node)) {
            add_finding(
                v, CHECK_FAIL, v->scenario->nodes[node].name,
                WORDS(v, "joined %s before having access to its disk %s", cluster->name, name),
                WORDS(v, "The order is initiator, disk, cluster, VMs. %s",
                      lun_access_remedy(v, lun.index, node)));
        }
    }
}

/* Reports a VM whose cluster or storage is not declared. Warns if the VM is on a node of a cluster
 * without belonging to the cluster. */
static void check_vm(struct validator *v, const struct scenario_vm *vm)
{
    const char *cluster = key_text(vm->source, "cluster");
    if (vm->cluster == SIM_NONE && is_missing(v, cluster)) {
        report_missing(v, vm->name, cluster,
                       "The cluster comes before its VMs: add it to `clusters`.");
    }
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        const char *place = vm->disks[i].place;
        if (is_missing(v, place) && !scenario_is_local(place)) {
            report_missing(
                v, vm->name, place,
                "Storage comes before the VMs: add the LUN to the `luns` of an array, and "
                "a shared volume to the `volumes` of the cluster.");
        }
    }
    for (uint32_t i = 0; cluster == NULL && i < v->written->cluster_count; i++) {
        const struct scenario_cluster *host_cluster = &v->written->clusters[i];
        if (scenario_lists_node(&host_cluster->nodes, vm->node) &&
            strcmp(host_cluster->name, PROPOSED_CLUSTER) != 0) {
            add_finding(
                v, CHECK_WARNING, vm->name,
                WORDS(v,
                      "will not fail over, having been created on a node of %s and not "
                      "in the cluster",
                      host_cluster->name),
                ADVICE(v, WORDS(v, "Give each such VM `cluster: %s`.", host_cluster->name),
                       .steps = "Let the cluster manage each such VM.",
                       .hyper_v = "Make each such VM a role with Add-ClusterVirtualMachineRole, "
                                  "once its disks are on shared storage.",
                       .proxmox = "Make each such guest an HA resource with ha-manager add, once "
                                  "other nodes have its disks."));
        }
    }
}

void check_order(struct validator *v)
{
    for (uint32_t i = 0; i < v->written->cluster_count; i++) {
        const struct scenario_cluster *cluster = &v->written->clusters[i];
        if (cluster->witness_name != NULL && strcmp(cluster->witness_name, "none") != 0) {
            check_cluster_disk(v, cluster, cluster->name, cluster->witness_name);
        }
        for (uint32_t j = 0; j < cluster->volume_count; j++) {
            const struct scenario_volume *volume = &cluster->volumes[j];
            check_cluster_disk(v, cluster, volume->name,
                               volume->lun != SIM_NONE ? v->written->luns[volume->lun]->name
                                                       : key_text(volume->source, "lun"));
        }
    }
    for (uint32_t i = 0; i < v->written->vm_count; i++) {
        check_vm(v, &v->written->vms[i]);
    }
}
