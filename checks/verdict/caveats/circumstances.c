#include "checks/verdict/caveats/circumstances.h"

#include "checks/judge/cluster/judge_cluster.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/cluster/judge_memory.h"
#include "checks/judge/cluster/judge_owners.h"
#include "checks/judge/cluster/judge_patch.h"
#include "checks/judge/cluster/judge_precopy.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_index.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/judge_pcs.h"
#include "checks/judge/judge_settings.h"
#include "checks/judge/network/judge_carried.h"
#include "checks/judge/storage/judge_backups.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/storage/judge_shares.h"
#include "checks/judge/storage/judge_volumes.h"
#include "cluster/migration/migration_policy.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/rules/ha_rules.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/action.h"
#include "language/timeline/fault_parts.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_tree.h"
#include "sim/basics.h"

#include <string.h>

#define ROUNDS_OF_2008_R2 10U
#define TAKEOVER_NS_LEAST (20 * SIM_S)  /* The shortest published takeover time of a file server. */
#define WATCHDOG_NS       (60 * SIM_S)  /* The timeout of the watchdog of Proxmox VE. */
#define HA_LOCK_NS        (120 * SIM_S) /* The lifetime of a node's lock in Proxmox VE. */
#define MOUNT_NS          (3 * SIM_S)   /* The default `mount-time` of a LUN. */
#define MEASURED_LINK_BPS INT64_C(10000000000) /* The fastest link on which Hyper-V was timed. */

struct survey {
    const struct scenario *scenario;
    const struct judge *judge;
    struct occurrence here; /* The part and the time that are being examined. */
    struct circumstances met;
};

/* Records a circumstance for the present part and time, if `holds` is true. */
static void note(struct survey *s, enum circumstance circumstance, bool holds)
{
    if (holds && s->here.version != SCENARIO_VERSION_NONE) {
        s->here.circumstance = circumstance;
        s->met.items = checked_realloc(s->met.items, (s->met.count + 1) * sizeof *s->met.items);
        s->met.items[s->met.count++] = s->here;
    }
}

/* Turns to a part of a cluster, for the whole run. */
static void look_into(struct survey *s, uint32_t cluster, struct scenario_part part)
{
    s->here = (struct occurrence){
        .version = s->scenario->clusters[cluster].version, .part = part, .until = SIM_NEVER};
}

/* Turns to a node, for the whole run. */
static void look_from(struct survey *s, uint32_t index)
{
    const struct scenario_node *node = &s->scenario->nodes[index];
    const bool inherits = node->version == SCENARIO_VERSION_NONE && node->cluster != SIM_NONE;
    s->here = (struct occurrence){.version = inherits ? s->scenario->clusters[node->cluster].version
                                                      : node->version,
                                  .part = {SCENARIO_NODE, index},
                                  .until = SIM_NEVER};
}

/* Turns to a VM on a node, for a period. */
static void look_at_vm(struct survey *s, uint32_t vm, uint32_t node, sim_time from, sim_time until)
{
    look_from(s, node);
    s->here.part = (struct scenario_part){SCENARIO_VM, vm};
    s->here.from = from;
    s->here.until = until;
}

static bool has_succeeded(const struct survey *s, uint32_t item)
{
    const struct judge_item *seen = judge_item(s->judge, item);
    return seen->ended_at != SIM_NEVER && seen->outcome == OUTCOME_SUCCEEDED;
}

/* ---- migrations ---- */

/* Returns a node's migration settings at the time `at`, including the changes by
 * `set-migration`. */
static struct scenario_migration_rules rules_at(const struct survey *s, uint32_t node, sim_time at)
{
    struct scenario_migration_rules rules = s->scenario->nodes[node].migration;
    sim_time latest = 0;
    const struct judge_items changes = judge_items_of(s->judge, SCENARIO_SET_MIGRATION);
    for (uint32_t n = 0; n < changes.count; n++) {
        uint32_t i = changes.items[n];
        const struct scenario_item *item = &s->scenario->timeline[i];
        const sim_time began = judge_action_start(s->judge, i);
        if (has_succeeded(s, i) && began >= latest && began <= at &&
            item_part(item, "node").index == node) {
            rules.transport = (enum scenario_transport)item_choice(item, "transport");
            rules.compress_workers = item_quantity(item, "compress");
            latest = began;
        }
    }
    return rules;
}

/* Notes the circumstances of the transport of a completed live migration. Returns whether the
 * node's settings compress the migration. */
static bool survey_transport(struct survey *s, const struct scenario_migration_rules *rules,
                             const struct scenario_network *network)
{
    const bool is_smb = rules->transport == SCENARIO_TRANSPORT_SMB;
    const bool may_compress = !is_smb && rules->compress_workers > 0 && rules->compress_bps > 0;
    const bool is_too_fast =
        may_compress && rules->compress_workers * rules->compress_bps < network->rate_bps;
    note(s, MET_LIVE_MIGRATION, true);
    note(s, MET_RDMA, is_smb && network->rdma);
    note(s, MET_FAST_STREAM, !(is_smb && network->rdma) && network->rate_bps > MEASURED_LINK_BPS);
    note(s, MET_NO_COMPRESSION, is_too_fast);
    return may_compress && !is_too_fast;
}

/* Returns whether the rules of a replicated HA resource rank a node without its copy as high as
 * one with it. */
static bool may_miss_copy(const struct survey *s, uint32_t index)
{
    const struct scenario_vm *vm = &s->scenario->vms[index];
    if (vm->ha.rank == 0 || !scenario_has_job(s->scenario, index)) {
        return false;
    }

    const uint32_t target = scenario_site_vm(s->scenario, vm->replica.site_vms[1])->node;
    const struct scenario_parts *nodes = &s->scenario->clusters[vm->cluster].nodes;
    for (uint32_t i = 0; i < nodes->count; i++) {
        const uint32_t node = nodes->items[i].index;
        const int32_t priority = ha_rules_priority(vm, node);
        if (node != vm->node && node != target &&
            (priority >= ha_rules_priority(vm, target) ||
             priority >= ha_rules_priority(vm, vm->node))) {
            return true;
        }
    }
    return false;
}

/* Records the circumstances of a migration: its transport, a broken SMB channel, compression,
 * and a stop after ten rounds. */
static void survey_migration(struct survey *s, uint32_t item)
{
    const struct judge_migration *move = judge_migration(s->judge, item);
    const struct judge_precopy *precopy = judge_precopy(s->judge, item);
    if (move->from_node == SIM_NONE || move->network == SIM_NONE) {
        return;
    }
    struct scenario_migration_rules rules = rules_at(s, move->from_node, move->started);
    const struct scenario_item *order = &s->scenario->timeline[item];
    /* The order's own compression overrides the node's. */
    if (precopy->had_workers || order->action.migrate.compress.source != NULL) {
        rules.compress_workers = 0;
    }
    look_at_vm(s, order->action.migrate.vm, move->from_node, move->started,
               judge_item(s->judge, item)->ended_at);
    for (uint32_t i = 0; i < precopy->stream_count; i++) {
        note(s, MET_BROKEN_CHANNEL,
             rules.transport == SCENARIO_TRANSPORT_SMB && precopy->streams[i].said.broke != 0);
    }
    if (move->completed) {
        (void)survey_transport(s, &rules, move->way);
        note(s, MET_COMPRESSION, move->packed[0].pages > 0);
        note(s, MET_TEN_ROUNDS,
             move->round_count == ROUNDS_OF_2008_R2 + 1 &&
                 strcmp(move->rule, migration_decision_text(MIGRATION_STOP_ROUNDS)) == 0);
        s->here.spares_vms = true;
        note(s, MET_HA_RULE_MOVE, order->of_drain && may_miss_copy(s, order->action.migrate.vm));
    }
}

/* Notes the circumstances of a migration by a patch. The migration is assumed to use the network
 * of its source node that carried the most migration traffic. */
static void survey_patch_move(struct survey *s, const struct own_move *move)
{
    const struct scenario_indices *nics = &s->scenario->nodes[move->from].nics;
    const struct scenario_migration_rules rules = rules_at(s, move->from, move->began);
    struct scenario_part busiest = {SCENARIO_NETWORK, nics->items[0]};
    for (uint32_t i = 1; i < nics->count; i++) {
        const struct scenario_part other = {SCENARIO_NETWORK, nics->items[i]};
        if (judge_carried(s->judge, other, CARRIED_MIGRATION) >
            judge_carried(s->judge, busiest, CARRIED_MIGRATION)) {
            busiest = other;
        }
    }
    note(s, MET_COMPRESSION, survey_transport(s, &rules, &s->scenario->networks[busiest.index]));
}

/* ---- pools ---- */

static void survey_paused_node(struct survey *s, uint32_t node)
{
    look_from(s, node);
    for (uint32_t i = 0; i < s->scenario->disk_count; i++) {
        const struct scenario_disk *disk = s->scenario->disks[i];
        note(s, MET_PAUSED_POOL_NODE, disk->is_pooled && disk->machine.index == node);
    }
}

static void survey_disk_fault(struct survey *s, const struct scenario_fault *fault)
{
    static const enum fault_kind silent[] = {FAULT_ROT, FAULT_PHANTOM_WRITES,
                                             FAULT_MISDIRECTED_WRITES, FAULT_STALE_READS};
    for (uint32_t i = 0; i < fault->disks.count; i++) {
        const struct scenario_disk *disk = s->scenario->disks[fault->disks.items[i].index];
        for (size_t k = 0; disk->is_pooled && k < ARRAY_LENGTH(silent); k++) {
            look_from(s, disk->machine.index);
            note(s, MET_WRONG_DATA_IN_POOL, fault->value[silent[k]] != QUANTITY_ABSENT);
        }
    }
}

static bool was_replaced(const struct survey *s, uint32_t disk)
{
    uint32_t replaced = SIM_NONE;
    for (uint32_t i = 0; i < s->scenario->item_count && replaced != disk; i++) {
        if (s->scenario->timeline[i].kind == SCENARIO_REPLACE_DISK && has_succeeded(s, i)) {
            replaced = item_index(&s->scenario->timeline[i], "disk");
        }
    }
    return replaced == disk;
}

/* Records whether a retired drive returned without being replaced, and whether a node with pooled
 * drives was patched. */
static void survey_drives(struct survey *s)
{
    for (uint32_t i = 0; i < s->scenario->disk_count; i++) {
        if (judge_drive_was_retired(s->judge, i) &&
            judge_drive_state(s->judge, i) <= POOL_DRIVE_STALE) {
            look_from(s, s->scenario->disks[i]->machine.index);
            note(s, MET_RETIRED_DRIVE_RETURNS, !was_replaced(s, i));
        }
    }
    for (const struct patched_node *n = judge_patched_nodes(s->judge); n != NULL; n = n->next) {
        if (n->step == PATCH_DONE) {
            survey_paused_node(s, n->node);
        }
    }
}

/* ---- the timeline ---- */

static void survey_backup(struct survey *s, struct scenario_part place)
{
    if (place.kind == SCENARIO_VOLUME) {
        const struct scenario_volume *of = s->scenario->volumes[place.index];
        look_into(s, of->cluster, place);
        note(s, of->tracks_changes ? MET_INCREMENTAL_BACKUP : MET_BACKUP, true);
        return;
    }
    for (uint32_t i = 0; i < s->scenario->vm_count; i++) {
        const struct scenario_vm *vm = &s->scenario->vms[i];
        look_from(s, vm->node);
        for (uint32_t disk = 0; disk < vm->disk_count; disk++) {
            note(s, MET_SHARE_BACKUP, scenario_same_part(vm->disks[disk].on, place));
        }
    }
}

static void survey_maintenance(struct survey *s, const struct scenario_item *item)
{
    const struct scenario_volume *of = s->scenario->volumes[item_index(item, "volume")];
    look_into(s, of->cluster, (struct scenario_part){SCENARIO_CLUSTER, of->cluster});
    note(s, MET_MAINTENANCE, of->maintenance == SCENARIO_MAINTENANCE_STOPS);
}

/* Records the circumstances that a timeline item met, unless it never started or was refused. */
static void survey_item(struct survey *s, uint32_t index)
{
    const struct scenario_item *item = &s->scenario->timeline[index];
    const struct judge_item *seen = judge_item(s->judge, index);
    if (seen->started_at == SIM_NEVER || seen->outcome == OUTCOME_REFUSED) {
        return;
    }
    if (item->kind == SCENARIO_MIGRATE) {
        survey_migration(s, index);
    } else if (item->kind == SCENARIO_FAULT && seen->hits > 0) {
        survey_disk_fault(s, &item->action.fault);
    } else if (item->kind == SCENARIO_DRAIN && has_succeeded(s, index)) {
        survey_paused_node(s, item->action.drain.node);
    } else if (item->kind == SCENARIO_BACKUP && item_parts(item, "vms").count == 0) {
        survey_backup(s, item_part(item, "volume"));
    } else if (item->kind == SCENARIO_MAINTENANCE) {
        survey_maintenance(s, item);
    }
}

/* ---- clusters ---- */

static uint32_t members_among(const struct survey *s, struct scenario_parts parts, uint32_t cluster)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < parts.count; i++) {
        count += parts.items[i].kind == SCENARIO_NODE &&
                 s->scenario->nodes[parts.items[i].index].cluster == cluster;
    }
    return count;
}

/* Returns whether a partition separated some members of the cluster at this instant, while other
 * members reached both sides. */
static bool had_partial_partition(const struct survey *s, uint32_t cluster, sim_time at)
{
    for (uint32_t i = 0; i < s->scenario->item_count; i++) {
        const struct scenario_fault *fault = &s->scenario->timeline[i].action.fault;
        if (s->scenario->timeline[i].kind != SCENARIO_FAULT ||
            judge_action_start(s->judge, i) > at || judge_item(s->judge, i)->ended_at < at ||
            yaml_tree_get(fault->source, "partition") == NULL) {
            continue;
        }
        uint32_t here = members_among(s, fault->between, cluster);
        uint32_t there = members_among(s, fault->others, cluster);
        if (here > 0 && there > 0 && here + there < s->scenario->clusters[cluster].nodes.count) {
            return true;
        }
    }
    return false;
}

/* Returns whether the cluster has removed a member that was running, and has not stopped since. */
static bool ran_on_when_removed(const struct judge_member *member)
{
    return member->removals > 0 && member->runs && member->stopped_at < member->isolated_at;
}

/* Records whether the cluster quarantined a node, and whether it removed or isolated one during a
 * partial partition. */
static void survey_cluster(struct survey *s, uint32_t index)
{
    look_into(s, index, (struct scenario_part){SCENARIO_CLUSTER, index});
    for (const struct cluster_event *e = judge_cluster(s->judge, index)->events; e != NULL;
         e = e->next) {
        if (e->kind == CLUSTER_MEMBER) {
            note(s, MET_QUARANTINE, e->said.member.state == PHASE_QUARANTINED);
            bool is_missed = e->is_removal || e->said.member.state == PHASE_ISOLATED;
            note(s, MET_PARTITION, is_missed && had_partial_partition(s, index, e->at));
        }
    }
}

static bool has_retired_drive(const struct survey *s, uint32_t cluster)
{
    const struct scenario_parts *drives = &s->scenario->clusters[cluster].pool.disks;
    bool has_one = false;
    for (uint32_t i = 0; i < drives->count; i++) {
        has_one |= judge_drive_was_retired(s->judge, drives->items[i].index);
    }
    return has_one;
}

/* Returns whether the cluster has lost its quorum, or has removed a node that was running. */
static bool had_node_without_quorum(const struct survey *s, uint32_t index)
{
    const struct judge_cluster *cluster = judge_cluster(s->judge, index);
    bool had_one = cluster->quorum_known && (!cluster->quorum || cluster->without_quorum_ns > 0);
    for (const struct judge_member *m = cluster->members; m < cluster->members + MEMBERS_MAX; m++) {
        had_one |= ran_on_when_removed(m);
    }
    return had_one;
}

/* Returns whether a file on the volume may have to grow: a dynamic disk, or that of a snapshot. */
static bool has_growing_file(const struct survey *s, uint32_t volume)
{
    bool has_snapshots = false, has_one = false;
    for (uint32_t i = 0; i < s->scenario->item_count; i++) {
        has_snapshots |= s->scenario->timeline[i].kind == SCENARIO_SNAPSHOT;
    }
    for (uint32_t i = 0; i < s->scenario->vm_count; i++) {
        const struct scenario_vm *vm = &s->scenario->vms[i];
        for (const struct scenario_vm_disk *d = vm->disks; d < vm->disks + vm->disk_count; d++) {
            has_one |= d->on.kind == SCENARIO_VOLUME && d->on.index == volume &&
                       (has_snapshots || scenario_as_grows(d->as));
        }
    }
    return has_one;
}

/* Returns whether requests may have waited for the return of a host or a network: the volume was
 * offline, or lost a copy in a pool with too few hosts to report a failed one. */
static bool was_ceph_blocked(const struct survey *s, const struct scenario_volume *volume,
                             const struct judge_mirror *mirror)
{
    const struct scenario_ceph *ceph = &s->scenario->clusters[volume->cluster].pool.ceph;
    const bool lacks_reporters = ceph->silence_ns > ceph->grace_ns;
    return judge_mirror_offline(mirror) > 0 || (lacks_reporters && mirror->last_ailment != NULL);
}

/* Notes the mount by each new coordinator of a volume. The wait for the loss of the old one to be
 * noticed comes before that, and follows the product's own settings. */
static void survey_mount(struct survey *s, const struct volume_event *mount)
{
    const struct scenario_volume *volume = s->scenario->volumes[mount->volume];
    look_into(s, volume->cluster, (struct scenario_part){SCENARIO_VOLUME, mount->volume});
    s->here.from = mount->at - min_i64(mount->vacant_ns, max_i64(volume->mount_ns, MOUNT_NS));
    s->here.until = mount->at;
    note(s, MET_NEW_COORDINATOR, !scenario_volume_is_on_ceph(volume));
}

/* Records whether a mirror was repaired or came back online, and whether a volume on a LUN had
 * redirected I/O. */
static void survey_volume(struct survey *s, uint32_t index)
{
    const struct scenario_volume *volume = s->scenario->volumes[index];
    look_into(s, volume->cluster, (struct scenario_part){SCENARIO_VOLUME, index});
    const struct judge_mirror *mirror = judge_mirror(s->judge, index);
    if (scenario_volume_is_on_ceph(volume)) {
        note(s, MET_CEPH_PATH, true);
        note(s, MET_CEPH_STALL, mirror->last_ailment != NULL);
        note(s, MET_CEPH_RECOVERY, mirror->repaired_bytes > 0);
        note(s, MET_CEPH_BLOCKED,
             mirror->spent_ns[POOL_BELOW_MIN_SIZE] > 0 && has_retired_drive(s, volume->cluster));
        note(s, MET_CEPH_RETURNS,
             was_ceph_blocked(s, volume, mirror) && mirror->health < POOL_NO_COPY);
        note(s, MET_CEPH_COROSYNC,
             had_node_without_quorum(s, volume->cluster) && has_growing_file(s, index));
        return;
    }

    note(s, MET_HA_VOLUME, true);
    note(s, MET_REPAIR, mirror->repaired_bytes > 0);
    note(s, MET_MIRROR_RETURNS,
         mirror->health < POOL_NO_COPY &&
             mirror->spent_ns[POOL_NO_COPY] + mirror->spent_ns[POOL_NO_QUORUM] > 0);
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        note(s, MET_REDIRECTION,
             volume->lun != SIM_NONE && judge_volume(s->judge, index)->access[i].bytes > 0);
    }
}

/* ---- VMs ---- */

/* Returns how many VMs booted on the new node while the outage's VM waited to start there.
 * Returns 0 if none of those boots ended before the VM started. */
static int64_t boots_ahead(const struct survey *s, const struct outage *outage)
{
    sim_time started = outage->ended - outage_part(outage, OUTAGE_BOOT);
    sim_time placed = started - outage_part(outage, OUTAGE_START);
    int64_t count = 0;
    bool follows_one = false;
    for (const struct outage *o = judge_outages(s->judge); o != NULL; o = o->next) {
        sim_time boot = o->restarted && o->to == outage->to ? outage_part(o, OUTAGE_BOOT) : 0;
        if (boot > 0 && o->ended > placed && o->ended - boot < started) {
            count++;
            follows_one |= o->ended <= started;
        }
    }
    return follows_one ? count : 0;
}

/* Records the circumstances of an outage after which the VM was restarted in the cluster
 * `index`. */
static void survey_restart(struct survey *s, const struct outage *outage, uint32_t index)
{
    const struct scenario *then = judge_scenario_at(s->judge, outage->began);
    const struct scenario_cluster *cluster = &then->clusters[index];
    const struct scenario_failover *own = &then->vms[outage->vm].failover;
    sim_time isolation =
        own->isolation_ns != QUANTITY_ABSENT ? own->isolation_ns : cluster->isolation_ns;
    bool host_lived = outage->cause == OUTAGE_HOST_FROZEN || outage->cause == OUTAGE_LEASE;
    int64_t at_once = cluster->placement.starts_at_once;
    note(s, MET_SILENCE_ACROSS_SUBNETS,
         (host_lived || outage->cause == OUTAGE_HOST_OFF) &&
             cluster->heartbeat.lease_threshold > cluster->heartbeat.threshold);
    note(s, MET_MIXED_ISOLATION, host_lived && isolation > cluster->node_isolation_ns);
    note(s, MET_GROUP_TAKEN_OFFLINE,
         outage->cause == OUTAGE_STOPPED && outage->reason == REASON_ADMINISTRATOR &&
             outage->to != outage->from);
    note(s, MET_START_QUEUE, at_once > 0 && boots_ahead(s, outage) >= at_once);
    note(s, MET_START_ON_LAST_OWNER,
         outage->to == outage->from && own->preferred.count > 0 &&
             own->preferred.items[0] != outage->to &&
             judge_cluster(s->judge, index)->without_quorum_ns > 0);
}

/* Records the circumstances of an outage of an HA resource of Proxmox VE. */
static void survey_ha_outage(struct survey *s, const struct outage *outage)
{
    const bool was_stopped = outage->cause == OUTAGE_STOPPED;
    const bool lost_host = outage->cause == OUTAGE_HOST_OFF || outage->cause == OUTAGE_WATCHDOG ||
                           outage->cause == OUTAGE_HOST_FROZEN || outage->cause == OUTAGE_LEASE;
    const bool was_shut_down = was_stopped && outage->reason == REASON_HOST_SHUT_DOWN;

    /* What the VM has already waited for a new master, beyond a lock, cannot come on top. */
    const sim_time waited_ns = outage->part_ended[OUTAGE_PLACEMENT] - outage->began;
    s->here.credit_ns = min_i64(max_i64(waited_ns - HA_LOCK_NS, 0), WATCHDOG_NS);
    note(s, MET_HA_TIMERS, lost_host || (was_shut_down && outage->to != outage->from));
    s->here.credit_ns = 0;
}

/* Returns whether a patch had begun to reboot the VM's node when the outage began. */
static bool is_by_patch(const struct survey *s, const struct outage *outage)
{
    for (const struct patched_node *n = judge_patched_nodes(s->judge); n != NULL; n = n->next) {
        if (judge_patch_has_stopped(n, outage)) {
            return true;
        }
    }
    return false;
}

static void survey_outage(struct survey *s, const struct outage *outage)
{
    const struct scenario_vm *vm = &s->scenario->vms[outage->vm];
    const struct judge_owned_vm *owned = judge_owned_vm(s->judge, outage->vm);
    bool was_stopped = outage->cause == OUTAGE_STOPPED;
    look_at_vm(s, outage->vm, outage->from, outage->began, outage->ended);
    if (vm->ha.rank > 0) {
        survey_ha_outage(s, outage);
    }
    note(s, MET_FULL_HOST, outage->wait_cause == CAUSE_NO_MEMORY);
    note(s, MET_DEAD_SERVICE, outage->service_died);
    note(s, MET_REPLICATING_HOST_SHUT_DOWN,
         vm->replica.site_count > 0 && (owned->stops + owned->saves > 0 ||
                                        (was_stopped && outage->reason == REASON_HOST_SHUT_DOWN)));
    if (vm->cluster == SIM_NONE) {
        note(s, MET_NO_BULK_MIGRATION,
             vm->migration != SCENARIO_MIGRATES_NEVER && is_by_patch(s, outage));
        note(s, MET_LONE_GUEST_CRASHED,
             outage->cause == OUTAGE_GUEST && outage->ended == SIM_NEVER &&
                 judge_pc(s->judge, outage->vm)->state_count > 0);
        note(s, MET_SAVED_STATE_UNUSED,
             outage->restarted && outage->to == outage->from && owned->saves > owned->restores);
    } else if (outage->restarted && s->scenario->nodes[outage->to].cluster == vm->cluster) {
        survey_restart(s, outage, vm->cluster);
    }
}

/* Returns whether the item is a fault or a power order for an array or a file server, for one of its
 * controllers, or for a link of those. */
static bool strikes_server(const struct survey *s, const struct scenario_item *item, uint32_t san)
{
    struct scenario_parts targets = {0};
    if (item->kind == SCENARIO_FAULT) {
        targets = fault_targets(&item->action.fault);
    } else if (item->kind == SCENARIO_POWER) {
        targets = (struct scenario_parts){
            .items = (struct scenario_part *)&item->action.power.machine, .count = 1};
    }

    bool strikes = false;
    for (uint32_t i = 0; i < targets.count; i++) {
        struct scenario_part part = targets.items[i];
        if (part.kind == SCENARIO_LINK) {
            part = s->scenario->links[part.index].machine;
        }
        strikes |=
            (part.kind == SCENARIO_SAN && part.index == san) ||
            (part.kind == SCENARIO_CONTROLLER && s->scenario->controllers[part.index].san == san);
    }
    return strikes;
}

/* Records the changes of controller at the array or file server of a VM. */
static void survey_server(struct survey *s, uint32_t vm, uint32_t san)
{
    const struct scenario_san *server = &s->scenario->sans[san];
    const bool is_array = san < s->scenario->array_count;
    for (uint32_t i = 0; i < s->scenario->item_count; i++) {
        const struct scenario_item *item = &s->scenario->timeline[i];
        const struct judge_item *facts = judge_item(s->judge, i);
        if (facts->started_at == SIM_NEVER || !strikes_server(s, item, san)) {
            continue;
        }
        const bool hands_over = item->kind == SCENARIO_FAULT &&
                                item->action.fault.value[FAULT_FAIL_OVER] != QUANTITY_ABSENT;
        const sim_time last_at = facts->ended_at != SIM_NEVER ? facts->ended_at : facts->started_at;
        look_at_vm(s, vm, s->scenario->vms[vm].node, facts->started_at,
                   last_at + server->takeover_ns);
        note(s, MET_ARRAY_HAND_OVER, is_array && hands_over);
        note(s, MET_TAKEOVER,
             !is_array && server->takeover_ns < TAKEOVER_NS_LEAST &&
                 judge_file_server(s->judge, san)->takeovers > 0);
    }
}

static void survey_vm(struct survey *s, uint32_t vm)
{
    const struct judge_held_vm *held =
        s->scenario->volume_count > 0 ? judge_held_vm(s->judge, vm) : NULL;
    const struct judge_replica *replica = judge_replica(s->judge, vm);
    const struct judge_memory *memory =
        judge_memory(s->judge, (struct scenario_part){SCENARIO_VM, vm});
    uint32_t surveyed = SIM_NONE;
    for (uint32_t i = 0; i < s->scenario->vms[vm].disk_count; i++) {
        const uint32_t san =
            scenario_place_array(scenario_place_of(s->scenario, &s->scenario->vms[vm].disks[i]));
        if (san != SIM_NONE && san != surveyed && s->scenario->sans[san].controllers > 1) {
            survey_server(s, vm, san);
            surveyed = san;
        }
    }

    look_at_vm(s, vm, s->scenario->vms[vm].node, 0, SIM_NEVER);
    note(s, MET_JOB_COMPARISON, replica != NULL && replica->legs[0].resyncs > 0);
    note(s, MET_FULL_DISK, judge_owned_vm(s->judge, vm)->full_pauses > 0);
    note(s, MET_FULL_VOLUME, held != NULL && held->pauses > 0 && held->reason == CSV_VOLUME_FULL);
    note(s, MET_SMART_PAGING, judge_spell_ns(s->judge, &memory->paged) > 0);
    note(s, MET_FULL_HOST,
         memory->last_refused_by != SIM_NONE || (memory->lacked_most > 0 && !memory->at_maximum));
    for (const struct judge_failover *f = replica != NULL ? replica->failover : NULL; f != NULL;
         f = f->earlier) {
        note(s, MET_PLANNED_FAILOVER, f->how == REPLICA_HOW_PLANNED);
    }
}

sim_time occurrence_longest_lack(const struct occurrence *occurrence, const struct lack_record *own,
                                 enum lack lack)
{
    sim_time longest = 0;
    for (uint32_t i = 0; i < own->count; i++) {
        const struct lack_interval *each = &own->items[i];
        const bool is_alike =
            lack == LACK_DISKS ? each->cause.reason == BY_STALL : each->lack == lack;
        if (is_alike && each->from <= occurrence->until && each->until >= occurrence->from) {
            longest = max_i64(longest, each->amount);
        }
    }
    return longest;
}

struct circumstances circumstances_of(const struct judge *judge)
{
    struct survey s = {.scenario = judge_scenario(judge), .judge = judge};

    for (uint32_t i = 0; i < s.scenario->item_count; i++) {
        survey_item(&s, i);
    }
    for (uint32_t i = 0; i < s.scenario->cluster_count; i++) {
        survey_cluster(&s, i);
    }
    for (uint32_t i = 0; i < s.scenario->volume_count; i++) {
        survey_volume(&s, i);
    }
    for (uint32_t i = 0; i < s.scenario->vm_count; i++) {
        survey_vm(&s, i);
    }
    for (const struct patched_node *n = judge_patched_nodes(judge); n != NULL; n = n->next) {
        look_from(&s, n->node);
        note(&s, MET_PATCH_RETRIES, n->drains > 1);
    }
    for (const struct judge_vm_backup *b = judge_vm_backups(judge); b != NULL; b = b->next) {
        look_at_vm(&s, b->vm, b->node, b->began_at, b->ended_at);
        note(&s, MET_BACKUP_BLOCKS_MOVE, b->blocked_count > 0);
    }

    for (const struct outage *o = judge_outages(s.judge); o != NULL; o = o->next) {
        if (o->from != SIM_NONE) {
            survey_outage(&s, o);
        }
    }

    for (const struct own_move *m = judge_own_moves(s.judge); m != NULL; m = m->next) {
        look_at_vm(&s, m->vm, m->from, m->began, m->ended);
        note(&s, MET_HA_RULE_MOVE, m->reason == REASON_HA_RULE);
        note(&s, MET_BALANCING, m->completed && m->reason == REASON_BALANCE);
        if (m->completed && judge_patch_has_move(s.judge, m)) {
            survey_patch_move(&s, m);
        }
        s.here.spares_vms = true;
        note(&s, MET_HA_RULE_MOVE, may_miss_copy(&s, m->vm));
    }

    for (const struct volume_event *e = judge_volume_events(judge); e != NULL; e = e->next) {
        if (e->kind == CSV_RECORD_MOUNTED) {
            survey_mount(&s, e);
        }
    }

    survey_drives(&s);
    return s.met;
}
