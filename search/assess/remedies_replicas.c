/* search/assess/remedies_replicas.c - the remedies that add replicas or change their settings. */
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/part_labels.h"
#include "language/rules/timeline_rules.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_vms.h"
#include "search/assess/commands.h"
#include "search/assess/events.h"
#include "search/assess/remedies.h"
#include "search/assess/words.h"
#include "sim/basics.h"

#include <stdlib.h>

/* Sums of memory only suggest how many replicas fit. Each further candidate has this share of the VMs
 * of the one before. */
#define CANDIDATES         4
#define NEXT_SHARE_PERCENT 85U
#define SHORTEST_CYCLE_S   30
#define SHORTEST_JOB_S     60

void propose_resync(struct assessment *a, struct assess_finding *finding)
{
    const struct scenario *scenario = a->base->scenario;
    struct remedy *remedy = remedy_add(a, finding, "Let replicas resynchronise at any hour.");
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].replica.site_count == 0 || scenario_has_job(scenario, i)) {
            continue;
        }
        REMEDY_SET(a, remedy, "vms.%s.replica.resync={start: auto, from: 0s, for: 24h}",
                   scenario->vms[i].name);
        if (product_of(a, finding) == PRODUCT_HYPER_V) {
            REMEDY_COMMAND(a, remedy,
                           "Set-VMReplication %s -AutoResynchronizeEnabled $true "
                           "-AutoResynchronizeIntervalStart '00:00:00' "
                           "-AutoResynchronizeIntervalEnd '23:59:59'",
                           command_vm(a, i));
        }
    }
}

void propose_interval(struct assessment *a, struct assess_finding *finding)
{
    const struct scenario *scenario = a->base->scenario;
    const enum product product = product_of(a, finding);
    const int every_s = product == PRODUCT_PROXMOX ? SHORTEST_JOB_S : SHORTEST_CYCLE_S;
    struct remedy remedy = {.sentence = SAY(a, "Replicate every %s, if the line carries that.",
                                            words_time(a, every_s * SIM_S))};
    for (uint32_t i = 0; i < finding->vms.count; i++) {
        const uint32_t vm = finding->vms.items[i];
        if (scenario->vms[vm].replica.second.every_ns <= every_s * SIM_S) {
            continue;
        }
        REMEDY_SET(a, &remedy, "vms.%s.replica.every=%ds", scenario->vms[vm].name, every_s);
        if (product == PRODUCT_HYPER_V) {
            REMEDY_COMMAND(a, &remedy, "Set-VMReplication %s -ReplicationFrequencySec %d",
                           command_vm(a, vm), every_s);
        } else if (product == PRODUCT_PROXMOX) {
            REMEDY_COMMAND(a, &remedy, "pvesr update %s-JOB --schedule '*/1'",
                           command_guest(a, vm).id);
        }
    }
    if (remedy.sets.count > 0) {
        LIST_ADD(a->arena, finding->remedies, remedy);
    }
}

/* ---- more replicas ---- */

/* Where new replicas would go: the cluster or lone host at another site that has most memory. */
struct refuge {
    struct scenario_part part;
    uint32_t node;      /* One of its hosts. */
    int64_t free_bytes; /* Beside its own VMs and the replicas that it has. */
};

static struct scenario_part home_of(const struct scenario *scenario, uint32_t node)
{
    const uint32_t cluster = scenario->nodes[node].cluster;
    return cluster != SIM_NONE ? (struct scenario_part){SCENARIO_CLUSTER, cluster}
                               : (struct scenario_part){SCENARIO_NODE, node};
}

static struct refuge refuge_at(const struct scenario *scenario, uint32_t node)
{
    struct refuge refuge = {.part = home_of(scenario, node), .node = node};
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (scenario_same_part(home_of(scenario, i), refuge.part)) {
            refuge.free_bytes +=
                scenario->nodes[i].memory_bytes - scenario_node_reserve(&scenario->nodes[i]);
        }
    }
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        const struct scenario_vm *vm = scenario_site_vm(scenario, i);
        if (scenario->vms[scenario_vm_original(scenario, i)].running &&
            scenario_same_part(home_of(scenario, vm->node), refuge.part)) {
            refuge.free_bytes -= vm->startup_bytes;
        }
    }
    return refuge;
}

static struct refuge best_refuge(const struct scenario *scenario, uint32_t lost_site)
{
    struct refuge best = {.free_bytes = INT64_MIN};
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (events_site_of_node(scenario, i) != lost_site) {
            const struct refuge refuge = refuge_at(scenario, i);
            if (refuge.free_bytes > best.free_bytes) {
                best = refuge;
            }
        }
    }
    return best;
}

/* Returns the network that the VMs at the refuge use most, or else its first. */
static uint32_t guest_network_of(const struct scenario *scenario, struct refuge refuge)
{
    const struct scenario_indices nics = scenario->nodes[refuge.node].nics;
    uint32_t best = nics.items[0];
    uint32_t most = 0;
    for (uint32_t i = 0; i < nics.count; i++) {
        uint32_t users = 0;
        for (uint32_t k = 0; k < scenario_site_vm_count(scenario); k++) {
            users += nics_include(&scenario_site_vm(scenario, k)->nics, nics.items[i]);
        }
        if (users > most) {
            best = nics.items[i];
            most = users;
        }
    }
    return best;
}

static const char *place_key_of(const struct assessment *a, struct refuge refuge)
{
    const struct scenario *scenario = a->base->scenario;
    const char *key = "";
    int64_t most_bytes = INT64_MIN;
    for (uint32_t i = 0; i < scenario->volume_count && refuge.part.kind == SCENARIO_CLUSTER; i++) {
        const int64_t bytes = scenario_place_left(
            scenario_place(scenario, (struct scenario_part){SCENARIO_VOLUME, i}));
        if (scenario->volumes[i]->cluster == refuge.part.index && bytes > most_bytes) {
            most_bytes = bytes;
            key = SAY(a, ", place: '%s'", scenario->volumes[i]->name);
        }
    }
    return key;
}

static void replicate(struct assessment *a, struct remedy *remedy, uint32_t vm,
                      struct refuge refuge)
{
    const struct scenario *scenario = a->base->scenario;
    const struct scenario_vm *own = &scenario->vms[vm];
    const char *network = scenario->networks[guest_network_of(scenario, refuge)].name;
    const char *nics = "";
    for (uint32_t i = 0; i < own->nics.count; i++) {
        if (!nics_include(&scenario->nodes[refuge.node].nics, own->nics.items[i])) {
            nics = SAY(a, "%s%s'%s': '%s'", nics, *nics != '\0' ? ", " : "",
                       scenario->networks[own->nics.items[i]].name, network);
        }
    }
    REMEDY_SET(a, remedy,
               "vms.%s.replica={to: '%s', every: 5min%s, as: vhdx, nics: {%s}, first-copy: done}",
               own->name, scenario_part_name(scenario, refuge.part), place_key_of(a, refuge), nics);

    if (product_of_node(scenario, own->node) == PRODUCT_HYPER_V) {
        REMEDY_COMMAND(a, remedy,
                       "Enable-VMReplication %s -ReplicaServerName %s -ReplicaServerPort 80 "
                       "-AuthenticationType Kerberos -ReplicationFrequencySec 300",
                       command_vm(a, vm),
                       refuge.part.kind == SCENARIO_NODE ? command_name(a, refuge.part)
                                                         : "'REPLICA-BROKER'");
        REMEDY_COMMAND(a, remedy, "Start-VMInitialReplication %s", command_vm(a, vm));
    }
}

static int by_worth(const void *left, const void *right)
{
    const struct scenario_vm *one = *(const struct scenario_vm *const *)left;
    const struct scenario_vm *other = *(const struct scenario_vm *const *)right;
    if (one->failover.priority != other->failover.priority) {
        return other->failover.priority - one->failover.priority;
    }
    if (one->startup_bytes != other->startup_bytes) {
        return one->startup_bytes < other->startup_bytes ? -1 : 1;
    }
    return one < other ? -1 : 1;
}

/* Returns the finding's VMs that fit by the sums, those of high priority and then the small ones first. */
static index_list fitting_vms(const struct assessment *a, const struct assess_finding *finding,
                              int64_t free_bytes)
{
    const struct scenario *scenario = a->base->scenario;
    LIST_OF(const struct scenario_vm *) vms = {};
    for (uint32_t i = 0; i < finding->vms.count; i++) {
        const struct scenario_vm *vm = &scenario->vms[finding->vms.items[i]];
        if (vm->replica.site_count == 0 && vm->disk_count > 0 && vm->devices_on.count == 0) {
            LIST_ADD(a->arena, vms, vm);
        }
    }
    if (vms.count > 0) {
        qsort((void *)vms.items, vms.count, sizeof(void *), by_worth);
    }

    index_list fitting = {};
    for (uint32_t i = 0; i < vms.count; i++) {
        if (vms.items[i]->startup_bytes <= free_bytes) {
            free_bytes -= vms.items[i]->startup_bytes;
            LIST_ADD(a->arena, fitting, (uint32_t)(vms.items[i] - scenario->vms));
        }
    }
    return fitting;
}

void propose_replicas(struct assessment *a, struct assess_finding *finding)
{
    const struct scenario *scenario = a->base->scenario;
    const struct refuge refuge = best_refuge(scenario, finding->blame.part.index);
    if (refuge.part.kind == SCENARIO_NO_PART || product_of(a, finding) == PRODUCT_PROXMOX) {
        return;
    }

    const char *there = part_shown(scenario, refuge.part);
    index_list vms = fitting_vms(a, finding, refuge.free_bytes);
    if (vms.count == 0) {
        (void)remedy_add(a, finding,
                         SAY(a, "Add memory to %s, which has none for more replicas.", there));
    }
    for (int i = 0; i < CANDIDATES && vms.count > 0; i++) {
        struct remedy *remedy = remedy_add(
            a, finding,
            vms.count == finding->vms.count
                ? SAY(a, "Replicate %s to %s.", remedy_pronoun(finding, "it", "them"), there)
                : SAY(a, "Replicate %s to %s, by priority and as its memory allows.",
                      words_vms(a, vms), there));
        for (uint32_t k = 0; k < vms.count; k++) {
            replicate(a, remedy, vms.items[k], refuge);
        }
        vms.count = vms.count * NEXT_SHARE_PERCENT / 100;
    }
}
