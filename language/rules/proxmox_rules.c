#include "language/rules/proxmox_rules.h"

#include "language/loader.h"
#include "language/rules/ha_rules.h"
#include "language/storage/backup_jobs.h"

bool proxmox_rules_move_in_bulk(const struct scenario *scenario, uint32_t vm, uint32_t node)
{
    const uint32_t cluster = scenario->nodes[node].cluster;
    return cluster != SIM_NONE && scenario->clusters[cluster].migrates_in_bulk &&
           scenario->vms[vm].cluster == SIM_NONE;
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

void proxmox_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        check_cluster(scenario, i, diagnostics);
    }

    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (vm->migration == SCENARIO_MIGRATES_BY_RESTART && vm->node != SIM_NONE &&
            (!ha_rules_govern(scenario, vm->node) || vm->guest.machine != SCENARIO_MODEL ||
             vm->dynamic.source != NULL)) {
            diagnostics_error(diagnostics, loader_place(vm->source, "migration"),
                              "`migration: restart` needs a model guest without `dynamic-memory`, "
                              "in a cluster with `version: proxmox`");
        }
    }
}
