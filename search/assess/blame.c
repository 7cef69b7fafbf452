#include "search/assess/blame.h"

#include "checks/judge/cluster/judge_cluster.h"
#include "checks/judge/cluster/judge_patch.h"
#include "checks/judge/cluster/judge_refusals.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/spare/spare.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/rules/start_rules.h"
#include "language/rules/timeline_rules.h"
#include "language/scenario_assumptions.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "search/assess/events.h"
#include "sim/basics.h"

#include <string.h>

#define OBSTACLE_SET(obstacle) (1U << (obstacle))
#define LONG_OFFLINE_NS (60 * SIM_S)

bool blame_has_local_disk(const struct scenario *scenario, uint32_t vm)
{
    const struct scenario_vm *own = &scenario->vms[vm];
    if (scenario_has_job(scenario, vm)) {
        return false;
    }
    for (uint32_t i = 0; i < own->disk_count; i++) {
        if (own->disks[i].on.kind == SCENARIO_DISK) {
            return true;
        }
    }
    return false;
}

struct blame blame_unexplained(const struct event_run *run)
{
    return (struct blame){WHY_UNEXPLAINED, run->event->family.part};
}

/* Returns a cause whose part is the cluster of the VM's host, or that host if it has none. */
static struct blame at_home(const struct event_run *run, uint32_t vm, enum assess_cause cause)
{
    const uint32_t node = run->scenario->vms[vm].node;
    const uint32_t cluster = run->scenario->nodes[node].cluster;
    return (struct blame){cause, cluster != SIM_NONE
                                     ? (struct scenario_part){SCENARIO_CLUSTER, cluster}
                                     : (struct scenario_part){SCENARIO_NODE, node}};
}

/* ---- what ties a VM to its host ---- */

/* Returns the tie that is hardest to undo, or WHY_NONE. */
static enum assess_cause tie_of(const struct scenario *scenario, uint32_t vm)
{
    const struct scenario_vm *own = &scenario->vms[vm];
    if (own->devices_on.count > 0 ||
        (own->migration == SCENARIO_MIGRATES_NEVER && !scenario_vm_is_locked(own))) {
        return WHY_DEVICE;
    }
    if (blame_has_local_disk(scenario, vm)) {
        return WHY_LOCAL_DISK;
    }
    return start_rules_has_local_cd(own) ? WHY_LOCAL_IMAGE : WHY_NONE;
}

static struct blame blame_outsider(const struct event_run *run, uint32_t vm)
{
    const struct scenario *scenario = run->scenario;
    const uint32_t node = scenario->vms[vm].node;
    if (scenario->nodes[node].cluster != SIM_NONE) {
        const enum assess_cause tie = tie_of(scenario, vm);
        return at_home(run, vm,
                       tie != WHY_NONE && tie != WHY_LOCAL_IMAGE ? tie : WHY_NOT_CLUSTERED);
    }
    const uint32_t site = events_site_of_node(scenario, node);
    if (scenario->site_count > 1 && site != SIM_NONE && scenario->vms[vm].replica.site_count == 0) {
        return (struct blame){WHY_NO_REPLICA, {SCENARIO_SITE, site}};
    }
    return at_home(run, vm, WHY_LONE_HOST);
}

/* Returns the cause that a set of obstacles stands for. What concerns the VM itself comes first,
 * because that is mended most cheaply. */
static enum assess_cause cause_of_obstacles(const struct scenario *scenario, uint32_t vm,
                                            uint32_t obstacles)
{
    static const struct {
        uint32_t obstacles;
        enum assess_cause cause;
    } rows[] = {
        {OBSTACLE_SET(OBSTACLE_NETWORK), WHY_MISSING_NETWORK},
        {OBSTACLE_SET(OBSTACLE_PROCESSOR), WHY_PROCESSOR},
        {OBSTACLE_SET(OBSTACLE_NOT_POSSIBLE) | OBSTACLE_SET(OBSTACLE_STRICT_RULE), WHY_OWNERS},
        {OBSTACLE_SET(OBSTACLE_ANTI_AFFINITY) | OBSTACLE_SET(OBSTACLE_RIVAL), WHY_ANTI_AFFINITY},
        {OBSTACLE_SET(OBSTACLE_MEMORY), WHY_MEMORY},
    };
    const uint32_t ties = OBSTACLE_SET(OBSTACLE_NO_MIGRATION) | OBSTACLE_SET(OBSTACLE_DEVICES) |
                          OBSTACLE_SET(OBSTACLE_STORAGE);
    if ((obstacles & ties) != 0) {
        const enum assess_cause tie = tie_of(scenario, vm);
        const enum assess_cause other =
            scenario_has_job(scenario, vm) ? WHY_NO_COPY : WHY_UNEXPLAINED;
        return tie != WHY_NONE ? tie : other;
    }
    for (size_t i = 0; i < ARRAY_LENGTH(rows); i++) {
        if ((obstacles & rows[i].obstacles) != 0) {
            return rows[i].cause;
        }
    }
    return obstacles != 0 ? WHY_NO_HOST : WHY_UNEXPLAINED;
}

struct blame blame_stay(const struct event_run *run, uint32_t vm, uint32_t obstacles)
{
    /* A lock already has its finding, as part of today's state. */
    if (scenario_vm_is_locked(&run->scenario->vms[vm]) && tie_of(run->scenario, vm) == WHY_NONE) {
        return (struct blame){WHY_STATE, {SCENARIO_VM, vm}};
    }
    return at_home(run, vm, cause_of_obstacles(run->scenario, vm, obstacles));
}

/* ---- the event's own part ---- */

/* Returns the volume of the VM that has been offline in this run, or SIM_NONE. */
static uint32_t offline_volume_of(const struct event_run *run, uint32_t vm)
{
    const struct scenario_vm *own = &run->scenario->vms[vm];
    for (uint32_t i = 0; i < own->disk_count; i++) {
        const struct scenario_part place = own->disks[i].on;
        if (place.kind != SCENARIO_VOLUME) {
            continue;
        }
        /* A start that has failed meanwhile keeps the VM down after Ceph has recovered. */
        const struct judge_mirror *mirror = judge_mirror(run->judge, place.index);
        if (mirror->health >= POOL_NO_COPY ||
            mirror->spent_ns[POOL_BELOW_MIN_SIZE] >= LONG_OFFLINE_NS) {
            return place.index;
        }
    }
    return SIM_NONE;
}

/* Returns the VM's array if that has a single controller, whose only port is on this network of teams. */
static struct scenario_part lone_controller_of(const struct event_run *run, uint32_t vm)
{
    const struct scenario *scenario = run->scenario;
    const uint32_t index = run->event->family.part.index;
    const struct scenario_network *network = &scenario->networks[index];
    const struct scenario_vm *own = &scenario->vms[vm];
    const bool has_spares = scenario_team_size(&network->team) > 1 && network->switches > 1;
    for (uint32_t i = 0; i < own->disk_count && has_spares; i++) {
        const struct scenario_part server = scenario_place_of(scenario, &own->disks[i]).server;
        if (server.kind == SCENARIO_SAN && scenario->sans[server.index].controllers < 2 &&
            nics_include(&scenario->sans[server.index].portals, index)) {
            return server;
        }
    }
    return (struct scenario_part){};
}

/* Returns the cause of a VM's harm in an event whose part had no spare, or WHY_NONE for other events. */
static struct blame blame_part(const struct event_run *run, uint32_t vm)
{
    static const enum assess_cause causes[EVENT_KINDS] = {[EVENT_SWITCH] = WHY_ONE_PATH,
                                                          [EVENT_CABLE] = WHY_ONE_PATH,
                                                          [EVENT_CONTROLLER] = WHY_ONE_CONTROLLER,
                                                          [EVENT_DRIVE] = WHY_ONE_PART,
                                                          [EVENT_WITNESS] = WHY_ONE_PART,
                                                          [EVENT_LINE] = WHY_ONE_PART,
                                                          [EVENT_ARRAY] = WHY_ONE_PART,
                                                          [EVENT_CUT_OFF] = WHY_SHORT_PATIENCE};
    const struct family family = run->event->family;
    if (family.kind == EVENT_DRIVE && offline_volume_of(run, vm) != SIM_NONE) {
        return (struct blame){WHY_STORAGE_LOST, {SCENARIO_VOLUME, offline_volume_of(run, vm)}};
    }
    if (causes[family.kind] == WHY_ONE_PATH &&
        lone_controller_of(run, vm).kind != SCENARIO_NO_PART) {
        return (struct blame){WHY_ONE_CONTROLLER, lone_controller_of(run, vm)};
    }
    return (struct blame){causes[family.kind], family.part};
}

/* Returns whether the lost site had all that the VM could run on: the hosts of its cluster, or the
 * storage of one of its disks. */
static bool is_lost_with_site(const struct scenario *scenario, uint32_t vm, uint32_t site)
{
    const struct scenario_vm *own = &scenario->vms[vm];
    for (uint32_t i = 0; i < own->disk_count; i++) {
        const struct scenario_part server = scenario_place_of(scenario, &own->disks[i]).server;
        if (server.kind == SCENARIO_SAN && scenario_site_holding(scenario, server) == site) {
            return true;
        }
    }

    const uint32_t cluster = scenario->nodes[own->node].cluster;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const bool is_near =
            i == own->node || (cluster != SIM_NONE && scenario->nodes[i].cluster == cluster);
        if (is_near && events_site_of_node(scenario, i) != site) {
            return false;
        }
    }
    return true;
}

/* Returns why a VM of the lost site does not run elsewhere. */
static struct blame blame_site(const struct event_run *run, uint32_t vm)
{
    const struct scenario *scenario = run->scenario;
    const struct scenario_vm *replica = events_remote_replica(scenario, vm);
    if (replica == NULL) {
        return (struct blame){WHY_NO_REPLICA, run->event->family.part};
    }

    const struct outage *outage = judge_lasting_outage(run->judge, vm);
    bool lacks_memory = outage != NULL && outage->wait_cause == CAUSE_NO_MEMORY;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        lacks_memory |= item_target_vm(&scenario->timeline[i]) == vm &&
                        judge_item(run->judge, i)->cause == CAUSE_NO_MEMORY;
    }
    const struct scenario_part site = {SCENARIO_SITE, events_site_of_node(scenario, replica->node)};
    return lacks_memory ? (struct blame){WHY_REPLICA_MEMORY, site} : blame_unexplained(run);
}

/* ---- what the cluster has recorded ---- */

static bool has_lost_quorum(const struct event_run *run, uint32_t cluster)
{
    const struct judge_cluster *own =
        cluster != SIM_NONE ? judge_cluster(run->judge, cluster) : NULL;
    return own != NULL && own->quorum_known && !own->quorum;
}

static enum assess_cause cause_of_outage(const struct event_run *run, uint32_t vm,
                                         const struct outage *outage)
{
    const struct scenario *scenario = run->scenario;
    const struct judge_refusal refusal = judge_refusal(run->judge, vm, REFUSED_START);
    if (outage->cause == OUTAGE_STOPPED && outage->reason == REASON_PREEMPTED) {
        return WHY_MEMORY;
    }
    if (refusal.obstacles != 0 && refusal.at >= outage->began) {
        return cause_of_obstacles(scenario, vm, refusal.obstacles);
    }
    if (outage->wait_cause == CAUSE_NO_MEMORY) {
        return WHY_MEMORY;
    }
    if (outage
            ->failed) { /* The HA manager of Proxmox VE learns of an obstacle by a failed start. */
        const bool lacks_processor =
            outage->wait_cause == CAUSE_INCOMPATIBLE && tie_of(scenario, vm) == WHY_NONE;
        return cause_of_obstacles(
            scenario, vm, OBSTACLE_SET(lacks_processor ? OBSTACLE_PROCESSOR : OBSTACLE_STORAGE));
    }
    return scenario->vms[vm].failover.priority == PRIORITY_NO_AUTO_START ? WHY_NO_AUTO_START
                                                                         : WHY_UNEXPLAINED;
}

struct blame blame_lasting(const struct event_run *run, uint32_t vm)
{
    const struct scenario *scenario = run->scenario;
    const struct scenario_vm *own = &scenario->vms[vm];
    const struct family family = run->event->family;
    if (blame_part(run, vm).cause != WHY_NONE) {
        return blame_part(run, vm);
    }
    if (family.kind == EVENT_SITE && is_lost_with_site(scenario, vm, family.part.index)) {
        return blame_site(run, vm);
    }
    if (family.kind == EVENT_HOST && blame_site(run, vm).cause == WHY_REPLICA_MEMORY &&
        scenario->nodes[own->node].cluster == SIM_NONE) {
        return blame_site(run, vm);
    }
    if (own->cluster != SIM_NONE && scenario->clusters[own->cluster].nodes.count == 1) {
        return at_home(run, vm, WHY_NO_HOST);
    }
    if (has_lost_quorum(run, spare_cluster_needed(scenario, own, own->node))) {
        return at_home(run, vm, WHY_QUORUM);
    }

    const uint32_t volume = offline_volume_of(run, vm);
    const struct outage *outage = judge_lasting_outage(run->judge, vm);
    if (volume != SIM_NONE) {
        return (struct blame){WHY_STORAGE_LOST, {SCENARIO_VOLUME, volume}};
    }
    if (outage == NULL || outage->cause == OUTAGE_PAUSE) {
        return blame_unexplained(run);
    }
    return own->cluster == SIM_NONE ? blame_outsider(run, vm)
                                    : at_home(run, vm, cause_of_outage(run, vm, outage));
}

static struct blame blame_maintenance(const struct event_run *run, uint32_t vm,
                                      const struct outage *outage)
{
    const struct scenario_vm *own = &run->scenario->vms[vm];
    const struct judge_refusal refusal = judge_refusal(run->judge, vm, REFUSED_MOVE);
    if (outage->cause == OUTAGE_PAUSE && own->cluster != SIM_NONE) {
        return at_home(run, vm, WHY_MOVES_OFFLINE);
    }
    if (own->cluster == SIM_NONE && tie_of(run->scenario, vm) != WHY_NONE) {
        return blame_outsider(run, vm);
    }
    if (outage->is_restart_move) {
        return at_home(run, vm, WHY_MOVES_OFFLINE);
    }
    if (refusal.obstacles != 0) {
        return blame_stay(run, vm, refusal.obstacles);
    }
    return own->cluster == SIM_NONE ? blame_outsider(run, vm) : blame_unexplained(run);
}

struct blame blame_passing(const struct event_run *run, uint32_t vm, const struct outage *outage)
{
    const struct scenario *scenario = run->scenario;
    const struct family family = run->event->family;
    if (blame_part(run, vm).cause != WHY_NONE) {
        return blame_part(run, vm);
    }
    if (outage == NULL) {
        return blame_unexplained(run);
    }
    if (family.kind == EVENT_PATCH || family.kind == EVENT_BUSY_PATCH ||
        family.kind == EVENT_NARROW_DRAIN) {
        return blame_maintenance(run, vm, outage);
    }
    if (outage->cause == OUTAGE_STOPPED && outage->reason == REASON_PREEMPTED) {
        return at_home(run, vm, WHY_MEMORY);
    }
    if (outage->cause != OUTAGE_HOST_OFF) {
        const bool is_by_quorum = outage->cause == OUTAGE_LEASE || outage->cause == OUTAGE_WATCHDOG;
        return is_by_quorum ? at_home(run, vm, WHY_QUORUM) : blame_unexplained(run);
    }
    /* The recovery plan tells how long a failover to a replica takes. */
    const bool is_planned =
        scenario->nodes[scenario->vms[vm].node].cluster == SIM_NONE ||
        (family.kind == EVENT_SITE && is_lost_with_site(scenario, vm, family.part.index));
    return is_planned ? (struct blame){.cause = WHY_NONE} : at_home(run, vm, WHY_FAILOVER_WAIT);
}

struct blame blame_memory(const struct event_run *run, uint32_t vm)
{
    const struct scenario *scenario = run->scenario;
    const uint32_t node = judge_vm(run->judge, vm)->node;
    const uint32_t site = events_site_of_node(scenario, node);
    const bool is_at_replica =
        scenario->nodes[node].cluster != scenario->nodes[scenario->vms[vm].node].cluster;
    return is_at_replica && site != SIM_NONE
               ? (struct blame){WHY_REPLICA_MEMORY, {SCENARIO_SITE, site}}
               : at_home(run, vm, WHY_MEMORY);
}

struct blame blame_patch(const struct event_run *run, uint32_t item, uint32_t node)
{
    const struct scenario_cluster *cluster =
        &run->scenario->clusters[run->scenario->nodes[node].cluster];
    const bool lacks_vote = judge_item(run->judge, item)->cause == CAUSE_NO_REDUNDANCY &&
                            cluster->witness.kind == SCENARIO_NO_PART && cluster->nodes.count == 2;
    return lacks_vote ? (struct blame){WHY_QUORUM, run->event->family.part}
                      : blame_unexplained(run);
}

/* ---- causes that depend on other harms ---- */

static const struct assess_harm *awaited_harm(const struct event_run *run, uint32_t vm,
                                              const struct assess_harm *harms, uint32_t count)
{
    const struct outage *outage = judge_lasting_outage(run->judge, vm);
    const struct scenario_parts needed = run->scenario->vms[vm].failover.start_after;
    for (uint32_t i = 0; i < count && outage != NULL && outage->wait_cause == CAUSE_DEPENDENCY;
         i++) {
        for (uint32_t k = 0; k < needed.count; k++) {
            if (harms[i].vm == needed.items[k].index && harms[i].effect == EFFECT_STAYS_DOWN &&
                harms[i].blame.cause != WHY_UNEXPLAINED) {
                return &harms[i];
            }
        }
    }
    return NULL;
}

static bool was_refused_for_memory(const struct event_run *run, const struct assess_harm *harm)
{
    const enum refused_step step = harm->effect == EFFECT_BLOCKS ? REFUSED_MOVE : REFUSED_START;
    return harm->vm != SIM_NONE && harm->effect >= EFFECT_BLOCKS &&
           (judge_refusal(run->judge, harm->vm, step).obstacles & OBSTACLE_SET(OBSTACLE_MEMORY)) !=
               0;
}

/* The HA manager of Proxmox VE tries a move that the target then refuses, so the patch names no VM that
 * has stayed. Gives the harm to an HA resource that is still on the node, and is tied to it. */
static void name_tied_vm(const struct event_run *run, struct assess_harm *harm)
{
    const struct scenario *scenario = run->scenario;
    for (const struct patched_node *n = judge_patched_nodes(run->judge); n != NULL; n = n->next) {
        for (uint32_t vm = 0;
             vm < scenario->vm_count && n->step == PATCH_FAILED && n->stays == NULL; vm++) {
            if (scenario->vms[vm].cluster != SIM_NONE && scenario->vms[vm].running &&
                judge_vm(run->judge, vm)->node == n->node && tie_of(scenario, vm) != WHY_NONE) {
                harm->vm = vm;
                harm->blame = at_home(run, vm, tie_of(scenario, vm));
                return;
            }
        }
    }
}

static bool has_stopped(uint32_t vm, const struct assess_harm *harms, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        if (harms[i].vm == vm && harms[i].effect >= EFFECT_STOPS) {
            return true;
        }
    }
    return false;
}

void blame_revise(const struct event_run *run, struct assess_harm *harms, uint32_t count)
{
    for (struct assess_harm *harm = harms; count > 0 && harm < harms + count; harm++) {
        if (harm->vm == SIM_NONE && harm->blame.cause == WHY_UNEXPLAINED) {
            name_tied_vm(run, harm);
        } else if (harm->effect == EFFECT_UNPROTECTED && has_stopped(harm->vm, harms, count)) {
            harm->blame.cause = WHY_NONE; /* No window helps while the VM has no disk. */
        }
    }

    bool is_full = false;
    for (uint32_t i = 0; i < count; i++) {
        is_full |= harms[i].blame.cause == WHY_MEMORY;
    }
    for (uint32_t i = 0; i < count && is_full; i++) {
        if (was_refused_for_memory(run, &harms[i])) {
            harms[i].blame = at_home(run, harms[i].vm, WHY_MEMORY);
        }
    }

    for (bool has_changed = true; has_changed;) {
        has_changed = false;
        for (uint32_t i = 0; i < count; i++) {
            const struct assess_harm *awaited =
                harms[i].vm != SIM_NONE && harms[i].blame.cause == WHY_UNEXPLAINED
                    ? awaited_harm(run, harms[i].vm, harms, count)
                    : NULL;
            if (awaited != NULL) {
                harms[i].blame = awaited->blame;
                has_changed = true;
            }
        }
    }
}
