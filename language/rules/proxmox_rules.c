#include "language/rules/proxmox_rules.h"

#include "language/loader.h"
#include "language/rules/ha_rules.h"
#include "language/storage/backup_jobs.h"
#include "language/storage/scenario_shares.h"
#include "language/yaml/yaml_tree.h"

#include <string.h>

bool proxmox_rules_move_in_bulk(const struct scenario *scenario, uint32_t vm, uint32_t node)
{
    const uint32_t cluster = scenario->nodes[node].cluster;
    return cluster != SIM_NONE && scenario->clusters[cluster].migrates_in_bulk &&
           scenario->vms[vm].cluster == SIM_NONE;
}

bool proxmox_rules_fail_requests(const struct scenario *scenario, uint32_t node,
                                 struct scenario_part place)
{
    if (scenario->nodes[node].version != SCENARIO_VERSION_PROXMOX) {
        return false;
    }
    if (place.kind == SCENARIO_SHARE) {
        return scenario->shares[place.index]->protocol == SCENARIO_SMB;
    }
    return place.kind == SCENARIO_VOLUME &&
           !scenario_volume_is_on_ceph(scenario->volumes[place.index]);
}

static void check_cluster(struct scenario *scenario, uint32_t index,
                          struct diagnostics *diagnostics)
{
    const struct scenario_cluster *cluster = &scenario->clusters[index];
    if (cluster->version != SCENARIO_VERSION_PROXMOX &&
        (cluster->migrates_in_bulk || cluster->backup_job_count > 0)) {
        const char *key = cluster->migrates_in_bulk ? "bulk-migrate" : "backup-jobs";
        diagnostics_error(diagnostics, loader_place(cluster->source, key),
                          "`%s` needs `version: proxmox`", key);
    }

    for (uint32_t i = 0; i < cluster->backup_job_count; i++) {
        struct scenario_backup_job *job = &cluster->backup_jobs[i];
        if (job->schedule_text == NULL) {
            continue;
        }
        if (!calendar_parse_schedule(job->schedule_text, &job->schedule)) {
            diagnostics_error(diagnostics, loader_place(job->source, "schedule"),
                              "'schedule' needs a form such as '22:00' or 'mon..fri 2,21:30'");
        } else if (job->schedule.is_utc) {
            diagnostics_error(diagnostics, loader_place(job->source, "schedule"),
                              "a scenario has no time zones; give 'schedule' in the time of the "
                              "window, without 'UTC'");
        }
        if (job->node != SIM_NONE && scenario->nodes[job->node].cluster != index) {
            diagnostics_error(diagnostics, loader_place(job->source, "node"),
                              "'%s' is not a node of '%s'", scenario->nodes[job->node].name,
                              cluster->name);
        }
    }
}

/* What keeps an HA resource from migrating is a device of its node. Unless the scenario lists the
 * nodes that have it, no other node is known to. A mere lock is no device. */
static void decide_devices(struct scenario *scenario, struct scenario_vm *vm)
{
    const struct yaml_node *given = yaml_tree_get(vm->source, "migration");
    if (vm->ha.rank == 0 || vm->migration != SCENARIO_MIGRATES_NEVER || vm->node == SIM_NONE ||
        yaml_tree_get(vm->source, "devices-on") != NULL ||
        (scenario_vm_is_locked(vm) && (given == NULL || strcmp(given->text, "none") != 0))) {
        return;
    }
    struct scenario_part *own = arena_alloc(&scenario->arena, sizeof *own);
    *own = (struct scenario_part){SCENARIO_NODE, vm->node};
    vm->devices_on = (struct scenario_parts){.items = own, .count = 1};
}

void proxmox_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        check_cluster(scenario, i, diagnostics);
    }

    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        struct scenario_vm *vm = &scenario->vms[i];
        decide_devices(scenario, vm);
        if (vm->migration == SCENARIO_MIGRATES_BY_RESTART && vm->node != SIM_NONE &&
            (!ha_rules_govern(scenario, vm->node) || vm->guest.machine != SCENARIO_MODEL ||
             vm->dynamic.source != NULL)) {
            diagnostics_error(diagnostics, loader_place(vm->source, "migration"),
                              "`migration: restart` needs a model guest without `dynamic-memory`, "
                              "in a cluster with `version: proxmox`");
        }
    }
}
