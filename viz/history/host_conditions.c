/* viz/history/host_conditions.c - finds drained hosts, dead drives, unhealthy mirrors and sites without power. */
#include "viz/history/host_conditions.h"

#include "records/fault_kinds.h"
#include "records/fault_target_text.h"
#include "viz/history/history_clusters.h"
#include "viz/history/history_sites.h"

#include <string.h>

const char *const host_drain_words[HOST_DRAINS] = {"", "paused", "being drained", "drained"};

bool host_has_vm(const struct history *history, uint32_t machine, sim_time at)
{
    for (uint32_t i = 0; i < history->vm_count; i++) {
        const uint32_t stay = history_stay_at(&history->vms[i], at);
        if (stay != SIM_NONE && history->vms[i].stays[stay].machine == machine) {
            return true;
        }
    }
    return false;
}

static bool is_of_drain(const struct history *history, const struct history_move *move)
{
    const uint32_t drain =
        move->action != SIM_NONE ? history->actions[move->action].drain : SIM_NONE;
    return drain != SIM_NONE && strcmp(history->actions[drain].what, "drain") == 0;
}

enum host_drain host_drain_at(const struct history *history, uint32_t machine, sim_time at)
{
    const struct history_machine *node = &history->machines[machine];
    const bool is_paused =
        node->member != NULL && cluster_member_at(history, node->member, at).paused;
    if (node->is_client || history_power_at(node, at) != HISTORY_ON ||
        (node->member != NULL && !is_paused)) {
        return HOST_IN_SERVICE;
    }
    bool was_drained = false;
    for (uint32_t i = 0; i < history->move_count && history->moves[i].ordered <= at; i++) {
        const struct history_move *move = &history->moves[i];
        if (move->source == machine || move->target == machine) {
            was_drained = move->source == machine && (is_paused || is_of_drain(history, move));
            if (was_drained && at < move->until) {
                return HOST_DRAINING;
            }
        }
    }
    if ((is_paused || was_drained) && !host_has_vm(history, machine, at)) {
        return HOST_DRAINED;
    }
    return is_paused ? HOST_PAUSED : HOST_IN_SERVICE;
}

bool host_fault_kills_drive(const struct history_fault *fault, sim_time at)
{
    return fault->kind == FAULT_DISK_DEAD && fault->from <= at && at < fault->until;
}

uint32_t host_dead_drives(const struct history *history, uint32_t machine, sim_time at,
                          const char **name)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < history->disk_count; i++) {
        const struct history_disk *disk = &history->disks[i];
        for (uint32_t j = 0;
             disk->owner == history->machines[machine].origin && j < history->fault_count; j++) {
            if (host_fault_kills_drive(&history->faults[j], at) &&
                fault_target_text_names(history->faults[j].where, disk->name, strlen(disk->name))) {
                const char *slash = strrchr(disk->name, '/');
                *name = slash != NULL ? slash + 1 : disk->name;
                count++;
                break;
            }
        }
    }
    return count;
}

static bool has_outdated_drive(const struct history *history, uint32_t machine, sim_time at)
{
    for (uint32_t i = 0; i < history->drive_count; i++) {
        if (history->drives[i].machine == machine) {
            const enum pool_drive_state state = history_drive_at(&history->drives[i], at)->state;
            if (state != POOL_DRIVE_CURRENT && state != POOL_DRIVE_NOT_ADDED) {
                return true;
            }
        }
    }
    return false;
}

const struct history_mirror *host_worst_mirror(const struct history *history, uint32_t machine,
                                               sim_time at, uint32_t *count)
{
    const struct history_member *member =
        machine != SIM_NONE ? history->machines[machine].member : NULL;
    const struct history_mirror *worst = NULL;
    *count = 0;
    if (machine != SIM_NONE && !has_outdated_drive(history, machine, at)) {
        return NULL;
    }
    for (uint32_t i = 0; i < history->mirror_count; i++) {
        const struct history_mirror *mirror = &history->mirrors[i];
        const enum pool_health health = history_health_at(mirror, at)->health;
        if (health != POOL_HEALTHY &&
            (member == NULL || history_mirror_is_of(mirror, member->cluster))) {
            worst = worst == NULL || health > history_health_at(worst, at)->health ? mirror : worst;
            ++*count;
        }
    }
    return worst;
}

bool host_site_lacks_power(const struct history *history, uint32_t site, sim_time at)
{
    bool is_lost = false;
    for (uint32_t i = 0; i < history->machine_count; i++) {
        const struct history_machine *machine = &history->machines[i];
        if (machine->power_count == 0 || history_site_of(history, machine->origin) != site) {
            continue;
        }
        if (history_power_at(machine, at) != HISTORY_OFF) {
            return false;
        }
        is_lost |= machine->power[0].at <= at && !history_is_shut_down(machine, at);
    }
    return is_lost;
}
