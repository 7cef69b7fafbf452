/* language/rules/job_rules.c - checks the target, the settings and the disks of a replication job. */
#include "language/rules/job_rules.h"

#include "cluster/replica/replica.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/loader.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_places.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_tree.h"
#include "sim/basics.h"

#define DAY_NS   (1440 * SIM_MINUTE)
#define WEEK_NS  (7 * DAY_NS)
#define USUAL_NS (15 * SIM_MINUTE)

/* Reports the settings that only Hyper-V Replica has, and an interval that pvesr does not allow. */
static void check_settings(const struct scenario_replica *replica, struct diagnostics *diagnostics)
{
    const struct scenario_replica_site *site = &replica->second;
    const struct scenario_resync *resync = &replica->resync;
    const struct {
        const char *key;
        bool is_used;
    } rows[] = {
        {"points", site->points > 0},
        {"nics", site->nic_count > 0},
        {"test-network", site->test_network != SIM_NONE},
        {"consistent-every", replica->consistent_ns != QUANTITY_ABSENT},
        {"extend", replica->third.to != NULL},
        {"resync",
         resync->start != SCENARIO_RESYNC_AUTO || resync->from_ns > 0 || resync->for_ns < DAY_NS},
    };
    for (size_t i = 0; i < ARRAY_LENGTH(rows); i++) {
        if (rows[i].is_used) {
            diagnostics_error(diagnostics, loader_place(site->source, rows[i].key),
                              "%s: not possible in a Proxmox VE cluster; leave it out",
                              rows[i].key);
        }
    }

    if (replica->first_copy.by == REPLICA_BY_MEDIA || replica->first_copy.by == REPLICA_BY_BACKUP ||
        (replica->first_copy.at_ns > 0 && replica->state != SCENARIO_REPLICA_NO_COPY)) {
        diagnostics_error(diagnostics, loader_place(site->source, "first-copy"),
                          "first-copy: a replication job sends it at once, unless it is `done`");
    }
    if (site->every_ns != QUANTITY_ABSENT &&
        (site->every_ns < SIM_MINUTE || site->every_ns > WEEK_NS)) {
        diagnostics_error(diagnostics, loader_place(site->source, "every"),
                          "every: a replication job takes 1min to 168h");
    }
}

/* Reports a disk of the VM or its standby that a job cannot replicate. */
static void check_disks(const struct scenario *scenario, const struct scenario_vm *vm,
                        struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        const struct scenario_vm_disk *disk = &vm->disks[i];
        if (scenario_place_of(scenario, disk).is_remote || !disk->replicate) {
            diagnostics_error(diagnostics, loader_place(disk->source, "place"),
                              "'%s' has a replication job, so all its disks have to be local and "
                              "replicated",
                              vm->name);
            return;
        }
    }
}

void job_rules_apply(struct scenario *scenario, uint32_t index, struct diagnostics *diagnostics)
{
    struct scenario_vm *vm = &scenario->vms[index];
    struct scenario_vm *standby = scenario_site_vm(scenario, vm->replica.site_vms[1]);
    const struct yaml_node *source = vm->replica.second.source;
    const uint32_t cluster = scenario->nodes[vm->node].cluster;

    if (standby->cluster != SIM_NONE || standby->node == vm->node ||
        scenario->nodes[standby->node].cluster != cluster) {
        diagnostics_error(diagnostics, loader_place(source, "to"),
                          "to: '%s' starts on '%s', so its replication job needs another node of "
                          "'%s'",
                          vm->name, scenario->nodes[vm->node].name,
                          scenario->clusters[cluster].name);
        return;
    }
    check_settings(&vm->replica, diagnostics);
    check_disks(scenario, vm, diagnostics);
    check_disks(scenario, standby, diagnostics);

    if (yaml_tree_get(source, "every") == NULL) {
        vm->replica.second.every_ns = standby->replica.second.every_ns = USUAL_NS;
    }
    if (yaml_tree_get(source, "compress") == NULL) {
        vm->replica.compress = standby->replica.compress = false;
    }
    standby->cluster = vm->cluster;
    standby->ha = vm->ha;
}

void job_rules_check_orders(const struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (scenario_has_job(scenario, i) && (vm->layout != NULL || vm->folder.name != NULL)) {
            diagnostics_error(diagnostics, loader_place(vm->source, "replica"),
                              "'%s' has a replication job, so Orrery cannot take snapshots of it, "
                              "or add, remove, resize or move its disks",
                              vm->name);
        }
    }
}
