/* report/caveats/report_versions.c - finds the defaults that decided an outcome, and names them. */
#include "report/caveats/report_versions.h"

#include "checks/judge/cluster/judge_cluster.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/cluster/judge_owners.h"
#include "checks/judge/judge_settings.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/storage/judge_volumes.h"
#include "checks/service/run_service.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/versions.h"
#include "language/rules/ha_rules.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "report/cluster/outage_times.h"
#include "report/sections.h"
#include "report/summary/name_list.h"
#include "rt/reason.h"

#include <jansson.h>
#include <stdarg.h>
#include <string.h>

#define DECISIONS_MAX   24u
#define OVERFILLS_NAMED 6u
#define WHAT_BYTES      400u
/* Up to this many replicas on a node transfer at once in every version. */
#define TRANSFERS_IN_WINDOWS 3

struct decision {
    const struct version_row *row;
    const char *value;    /* NULL: the key is left out */
    const char *property; /* the name in Windows, or NULL */
    enum scenario_version version;
    char what[WHAT_BYTES]; /* the sentence up to the key */
};

/* The defaults that decided an outcome: at most one per row of the version table, the most
 * important first. */
struct decisions {
    const struct run_result *result;
    const struct scenario *scenario; /* It has the settings of the event that is being explained. */
    sim_time until;                  /* The end of that event, or SIM_NEVER for the whole run. */
    struct decision items[DECISIONS_MAX];
    uint32_t count;
};

struct finding {
    bool is_default;
    enum scenario_version version, defaults_of;
};

static void note_setting(void *context, const struct version_setting *setting)
{
    struct finding *finding = context;
    finding->is_default = finding->is_default && setting->given == NULL;
    finding->version = setting->version;
    finding->defaults_of = setting->defaults_of;
}

/* Returns the row of a key. A default that is the same in all versions has none in their table. */
static const struct version_row *row_of(const char *key)
{
    static const struct version_row grace = {.part = "clusters",
                                             .key = "pool.ceph.heartbeat-grace"};
    return strcmp(key, grace.key) == 0 ? &grace : version_row_of(key);
}

/* Records that the default of `key` decided an outcome. Does nothing if the key is already
 * recorded, or if the cluster, node or VM with the index `part` sets the key itself, or has had it set
 * by `configure`. */
__attribute__((format(printf, 4, 5))) static void decided(struct decisions *all, const char *key,
                                                          uint32_t part, const char *format, ...)
{
    const struct version_row *row = row_of(key);
    struct finding finding = {.is_default = true};
    for (uint32_t i = 0; i < all->count; i++) {
        if (all->items[i].row == row) {
            return;
        }
    }
    version_visit(all->scenario, row, part, note_setting, &finding);
    if (!finding.is_default || all->count == DECISIONS_MAX ||
        judge_was_configured(all->result->judge, row->part, part, key, all->until)) {
        return;
    }
    struct decision *decision = &all->items[all->count++];
    va_list arguments;
    *decision = (struct decision){
        row, version_default(row, finding.defaults_of),
        finding.version != SCENARIO_VERSION_PROXMOX ? row->property : NULL, finding.version, ""};
    va_start(arguments, format);
    (void)vsnprintf(decision->what, sizeof decision->what, format, arguments);
    va_end(arguments);
}

/* Makes the following decisions use the settings of an event that lasted from `from` until `until`. */
static void begin_event(struct decisions *all, sim_time from, sim_time until)
{
    all->scenario = judge_scenario_at(all->result->judge, from);
    all->until = until;
}

/* Makes the following decisions concern the whole run. */
static void end_event(struct decisions *all)
{
    all->scenario = all->result->scenario;
    all->until = SIM_NEVER;
}

/* ---- outages ---- */

/* Records the defaults that decided how long the detection of a failed node took. The cluster
 * gives a node up when its lease ends: after the missed heartbeats and the isolation time. */
static void explain_detection(struct decisions *all, const struct outage *outage, uint32_t index)
{
    const struct scenario_cluster *cluster = &all->scenario->clusters[index];
    const struct scenario_heartbeat *heartbeat = &cluster->heartbeat;
    const char *name = all->scenario->vms[outage->vm].label.shown;
    const struct outage_times times = outage_times_of(all->result, outage);
    sim_time waited = times.parts[OUTAGE_DETECTION] + times.parts[OUTAGE_EXPIRY];
    sim_time silence = cluster_lease_ns(cluster);
    sim_time length = outage_length(all->result->judge, outage);
    const struct scenario_failover *own = &all->scenario->vms[outage->vm].failover;
    sim_time period = cluster->isolation_ns;
    bool has_own_period = own->isolation_ns != QUANTITY_ABSENT;
    char figure[REPORT_FIGURE_BYTES];

    if (outage->ended == SIM_NEVER && outage->part_ended[OUTAGE_DETECTION] == 0) {
        if (period > 0 && !has_own_period && outage->cause != OUTAGE_LEASE &&
            judge_cluster(all->result->judge, index)->quorum) {
            decided(all, "isolation", index, "%s had not failed over at the end because of", name);
        }
        return;
    }

    /* No setting of the detection shortens the downtime of a VM that has found no node. */
    if (outage->ended == SIM_NEVER && outage->part_ended[OUTAGE_FENCING] != 0 &&
        outage->part_ended[OUTAGE_PLACEMENT] == 0) {
        return;
    }

    if (period > 0 && waited >= cluster->node_isolation_ns && length >= period && !has_own_period) {
        decided(all, "isolation", index, "%s of %s's downtime is", report_time(period, figure),
                name);
    }
    if (waited >= cluster->node_isolation_ns + silence - heartbeat->interval_ns) {
        bool is_across = heartbeat->lease_threshold > heartbeat->threshold;
        decided(all, is_across ? "heartbeat.cross-subnet-threshold" : "heartbeat.threshold", index,
                "%s of %s's downtime is", report_time(silence < length ? silence : length, figure),
                name);
    }
}

/* Records the defaults that decided why the cluster stopped a VM, and what then became of the
 * VM. */
static void explain_stop(struct decisions *all, const struct outage *outage, uint32_t cluster)
{
    const char *name = all->scenario->vms[outage->vm].label.shown;
    if (outage->ended != SIM_NEVER && !outage->restarted) {
        decided(all, "failover.offline-action", outage->vm, "%s kept its memory because of", name);
    }
    if (outage->reason == REASON_GUEST_HUNG) {
        decided(all, "failover.heartbeat-timeout", outage->vm, "%s was reset because of", name);
    } else if (outage->reason == REASON_PREEMPTED) {
        decided(all, "failover.preemption", cluster, "%s was stopped because of", name);
    } else if (outage->reason == REASON_STORAGE_LOST &&
               all->scenario->clusters[cluster].version != SCENARIO_VERSION_NONE &&
               all->scenario->clusters[cluster].volume_count > 0) {
        decided(all, "volumes.pause-limit", cluster, "%s was turned off because of", name);
        if (outage->left_off) {
            decided(all, "volumes.after-limit", cluster, "%s stayed off because of", name);
        }
    } else if (outage->reason == REASON_HOST_SHUT_DOWN &&
               all->scenario->clusters[cluster].on_shutdown == SCENARIO_SHUTDOWN_CONDITIONAL &&
               outage->to == outage->from && outage->waited != NULL) {
        decided(all, "on-shutdown", cluster, "%s waited for its node because of", name);
    }
}

/* Records the default that made a VM wait for its restart, if one did. */
static void explain_wait(struct decisions *all, const struct outage *outage, uint32_t cluster)
{
    const struct scenario_node *node = &all->scenario->nodes[outage->from];
    const struct scenario_placement *rules = &all->scenario->clusters[cluster].placement;
    const char *name = all->scenario->vms[outage->vm].label.shown;
    char figure[REPORT_FIGURE_BYTES];
    if (outage->wait_cause == CAUSE_NO_MEMORY && scenario_node_reserve(node) > 0) {
        decided(all, "reserve.share", outage->from, "%s keeps %s for itself because of",
                node->label.shown, report_size((uint64_t)scenario_node_reserve(node), figure));
    } else if (outage->wait_cause == CAUSE_NODE_DOWN) {
        decided(all, "failover.start-wait", cluster, "%s waited for its node because of", name);
    } else if (outage->wait_cause == CAUSE_NO_SPACE) {
        decided(all, "state-file", outage->vm, "%s needed room to start because of", name);
    } else if (outage->wait_cause == CAUSE_DEPENDENCY && rules->start_delay_ns > 0) {
        decided(all, "failover.start-delay", cluster,
                "%s started no sooner than %s after those that it needs because of", name,
                report_time(rules->start_delay_ns, figure));
    }
}

/* Records the default that decided about the memory of a VM whose node has lost its lease. A pause
 * has saved the memory only if the VM then resumes. */
static void explain_lost_lease(struct decisions *all, const struct outage *outage, uint32_t cluster)
{
    const char *name = all->scenario->vms[outage->vm].label.shown;
    if (all->scenario->clusters[cluster].without_quorum != WITHOUT_QUORUM_PAUSE) {
        decided(all, "without-quorum", cluster, "%s lost its memory because of", name);
    } else if (outage->ended != SIM_NEVER && !outage->restarted) {
        decided(all, "without-quorum", cluster, "%s kept its memory because of", name);
    }
}

/* Records the defaults that decided the course of a clustered VM's outage. */
static void explain_outage(struct decisions *all, const struct outage *outage)
{
    begin_event(all, outage->began, outage->ended);
    const struct scenario_vm *vm = &all->scenario->vms[outage->vm];
    uint32_t cluster =
        outage->from != SIM_NONE ? all->scenario->nodes[outage->from].cluster : SIM_NONE;
    if (cluster == SIM_NONE || cluster != vm->cluster) {
        return;
    }
    if (vm->ha.rank > 0) { /* The outage's own account names the timers of Proxmox VE. */
        return;
    }

    explain_wait(all, outage, cluster);
    if (outage->cause == OUTAGE_STOPPED) {
        explain_stop(all, outage, cluster);
    } else if (outage->cause == OUTAGE_LEASE && outage->part_ended[OUTAGE_DETECTION] == 0) {
        explain_lost_lease(all, outage, cluster);
    } else if (outage->cause != OUTAGE_PAUSE && outage->cause != OUTAGE_GUEST &&
               outage->cause != OUTAGE_SNAPSHOT && outage->cause != OUTAGE_IMPORT) {
        explain_detection(all, outage, cluster);
    }

    if (outage->restarted && outage->to != outage->from &&
        all->scenario->clusters[cluster].placement.place_by == PLACE_BY_FEWEST_VMS &&
        vm->failover.preferred.count == 0) {
        decided(all, "failover.place-by", cluster, "%s went to %s because of", vm->label.shown,
                all->scenario->nodes[outage->to].label.shown);
    }
    if (outage->was_retried) {
        decided(all, "failover.retry-after", outage->vm, "%s was started again because of",
                vm->label.shown);
    }
}

/* Records the defaults behind the outages and stalls of the record of service. The longest outage comes
 * first, because the rest of the report names it. */
static void explain_lacks(struct decisions *all)
{
    struct lack_record record = run_service_downtimes(all->result->judge);
    uint32_t longest = 0;
    for (uint32_t i = 0; i < record.count; i++) {
        if (record.items[i].amount > record.items[longest].amount) {
            longest = i;
        }
    }
    if (record.count > 0) {
        explain_outage(all, record.items[longest].outage);
    }
    for (uint32_t i = 0; i < record.count; i++) {
        explain_outage(all, record.items[i].outage);
    }
    end_event(all);
    lack_record_close(&record);

    record = run_service_record(all->result->judge);
    for (uint32_t i = 0; i < record.count; i++) {
        const struct lack_interval *each = &record.items[i];
        if (each->awaited.kind == AWAITED_SILENT_OSDS) {
            decided(all, "pool.ceph.heartbeat-grace",
                    all->scenario->volumes[each->awaited.volume]->cluster,
                    "%s waited for silent OSDs because of",
                    all->scenario->vms[each->subject.index].label.shown);
        }
    }
    lack_record_close(&record);
}

/* ---- moves ---- */

/* Records the default that made a cluster migrate a VM by itself, if the migration completed. */
static void explain_own_move(struct decisions *all, const struct own_move *move)
{
    const char *name = all->scenario->vms[move->vm].label.shown;
    uint32_t cluster = all->scenario->nodes[move->from].cluster;
    if (!move->completed) {
        return;
    }
    if (move->reason == REASON_NETWORK_LOST) {
        decided(all, "failover.protected-networks", move->vm, "%s moved because of", name);
    } else if (move->reason == REASON_BALANCE) {
        decided(all, "balance.mode", cluster, "%s moved because of", name);
    } else if (move->reason == REASON_VOLUME_SITE) {
        decided(all, "failover.follow-volume", cluster, "%s moved because of", name);
    } else if (move->reason == REASON_QUARANTINE) {
        decided(all, "quarantine.threshold", cluster, "%s moved because of", name);
    } else if (move->reason == REASON_HOST_SHUT_DOWN && all->scenario->vms[move->vm].ha.rank == 0 &&
               all->scenario->clusters[cluster].version != SCENARIO_VERSION_NONE) {
        decided(all, "on-shutdown", cluster, "%s moved because of", name);
    }
}

/* Records the defaults that decided the method, queueing, setup time and compression of the
 * migration that is item `index`. */
static void explain_migration(struct decisions *all, uint32_t index)
{
    const struct scenario *scenario = all->scenario;
    const struct scenario_item *item = &scenario->timeline[index];
    const struct judge_migration *m = judge_migration(all->result->judge, index);
    const struct scenario_vm *vm = &scenario->vms[item->action.migrate.vm];
    const struct scenario_migration_rules *rules = &scenario->nodes[m->from_node].migration;
    const struct scenario_drain *drain =
        item->of_drain ? &scenario->timeline[item->drain].action.drain : NULL;
    char figure[REPORT_FIGURE_BYTES];

    if (item->kind == SCENARIO_QUICK_MIGRATE) {
        if (drain != NULL && drain->method == SCENARIO_BY_PRIORITY &&
            vm->migration == SCENARIO_MIGRATES_LIVE) {
            decided(all, "failover.live-from", vm->cluster, "%s went by quick migration because of",
                    vm->label.shown);
        }
        return;
    }

    if (drain != NULL && drain->parallel == QUANTITY_ABSENT && rules->max_at_once > 0 &&
        yaml_tree_get(rules->source, "max-per-pair") == NULL &&
        !judge_was_configured(all->result->judge, "nodes", m->from_node, "migration.max-per-pair",
                              all->until) &&
        m->started > judge_action_start(all->result->judge, item->drain) + rules->setup_ns) {
        decided(all, "migration.max-at-once", m->from_node,
                "VMs waited their turn to move because of");
    }
    if (rules->setup_ns > 0) {
        decided(all, "migration.setup", m->from_node, "%s of each move is",
                report_time(rules->setup_ns, figure));
    }
    if (item->action.migrate.compress.source == NULL && m->packed[0].before > m->packed[0].after) {
        decided(all, "migration.compress", m->from_node, "memory was compressed because of");
    }
}

/* ---- volumes and replicas ---- */

/* Records the defaults because of which a VM on a shared volume was paused, saved or not
 * resumed. */
static void explain_pause(struct decisions *all, uint32_t vm)
{
    const struct judge_held_vm *held = judge_held_vm(all->result->judge, vm);
    const char *name = all->scenario->vms[vm].label.shown;
    if (held->pauses == 0) {
        return;
    }
    const struct scenario_volume *volume = all->scenario->volumes[held->volume];
    const struct scenario_cluster *cluster = &all->scenario->clusters[volume->cluster];
    if (held->reason == CSV_VOLUME_FULL && volume->pause_below_bytes > 0) {
        decided(all, "volumes.pause-below", volume->cluster, "%s was paused because of", name);
    }
    if (held->reason == CSV_BACKUP) {
        decided(all, "volumes.backup-saves", volume->cluster, "%s was saved because of", name);
    }
    if (held->was_left_paused) {
        decided(all, "volumes.after-full", volume->cluster,
                "%s did not resume by itself because of", name);
    }
    if (held->reason == CSV_NO_QUORUM && cluster->when_isolated == SCENARIO_ISOLATED_PAUSE) {
        decided(all, "when-isolated", volume->cluster, "%s was paused because of", name);
    }
}

/* Records the defaults because of which the VM `index` was saved with its node, or paused for a
 * full disk. */
static void explain_owner(struct decisions *all, uint32_t index)
{
    const struct judge_owned_vm *vm = judge_owned_vm(all->result->judge, index);
    const char *name = all->scenario->vms[index].label.shown;
    if (vm->saves > 0) {
        decided(all, "stop-action", index, "%s was saved because of", name);
    }
    if (vm->full_pauses > 0) {
        decided(all, "when-full", index, "%s was paused because of", name);
    }
}

/* Records the defaults because of which a VM's snapshots hold no memory, or are merged only while
 * it is off. */
static void explain_snapshots(struct decisions *all, uint32_t index)
{
    const struct scenario_vm *vm = &all->scenario->vms[index];
    if (vm->snapshots.type == SCENARIO_PRODUCTION && vm->has_backup_service) {
        decided(all, "snapshots.type", index,
                "snapshots of %s hold no memory by default because of", vm->label.shown);
    }
    if (!vm->snapshots.live_merge) {
        decided(all, "snapshots.live-merge", index,
                "snapshots of %s are merged only while it is off because of", vm->label.shown);
    }
}

/* Records the default by which the maintenance of a volume turns its VMs off, if item `index`
 * started such a maintenance. */
static void explain_maintenance(struct decisions *all, uint32_t index)
{
    const struct scenario_item *item = &all->scenario->timeline[index];
    if (item->kind != SCENARIO_MAINTENANCE ||
        judge_action_start(all->result->judge, index) == SIM_NEVER) {
        return;
    }
    const struct scenario_volume *volume = all->scenario->volumes[item_index(item, "volume")];
    if (volume->maintenance == SCENARIO_MAINTENANCE_STOPS) {
        decided(all, "volumes.maintenance", volume->cluster,
                "the maintenance of %s switches its VMs off because of", volume->name);
    }
}

/* Records the default by which a backup redirected the I/O of the volume `index`, if one did. */
static void explain_backup(struct decisions *all, uint32_t index)
{
    const struct judge_volume *volume = judge_volume(all->result->judge, index);
    for (uint32_t member = 0; member < MEMBERS_MAX; member++) {
        if (volume->access[member].redirected_ns[CSV_BACKUP] > 0) {
            decided(all, "volumes.backup-redirects", all->scenario->volumes[index]->cluster,
                    "the backup redirected I/O because of");
        }
    }
}

/* Records the default of a version that decided how much the repairs of the volume `index` copied. */
static void explain_repair(struct decisions *all, uint32_t index)
{
    const uint32_t number = all->scenario->volumes[index]->cluster;
    const struct scenario_cluster *cluster = &all->scenario->clusters[number];
    char figure[REPORT_FIGURE_BYTES];
    if (cluster->version != SCENARIO_VERSION_NONE && !scenario_pool_is_ceph(&cluster->pool) &&
        judge_mirror(all->result->judge, index)->repaired_bytes > 0) {
        decided(all, "pool.region", number, "the %s that a repair copies for a missed write is",
                report_size((uint64_t)cluster->pool.region_bytes, figure));
    }
}

/* Records the defaults that delayed a VM's resynchronisation, or decided how many replicas its node
 * sent at once. */
static void explain_replica(struct decisions *all, uint32_t index)
{
    const struct scenario *scenario = all->scenario;
    const struct scenario_vm *vm = &scenario->vms[index];
    const struct judge_replica *replica = judge_replica(all->result->judge, index);
    int64_t senders = 0, limit = scenario->nodes[vm->node].replica.max_transfers;
    if (replica->sites[0].status[0].state == REPLICA_STATE_RESYNC_REQUIRED &&
        vm->replica.resync.start == SCENARIO_RESYNC_AUTO &&
        vm->replica.resync.for_ns < 24 * QUANTITY_HOUR_NS) {
        decided(all, "replica.resync.from", index, "the resynchronisation of %s waits for",
                vm->label.shown);
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        senders += scenario->vms[i].replica.site_count > 0 && scenario->vms[i].node == vm->node;
    }
    if (limit > 0 && senders > limit && replica->legs[0].cycles > 0) {
        decided(all, "replica.max-transfers", vm->node, "replicas took turns because of");
    } else if (limit == 0 && senders > TRANSFERS_IN_WINDOWS &&
               all->result->simulated_ns > vm->replica.second.every_ns) {
        decided(all, "replica.max-transfers", vm->node,
                "all replicas were sent side by side because of");
    }
}

/* Initializes `all` with the defaults that decided an outcome of the run. */
static void gather(const struct run_result *result, struct decisions *all)
{
    const struct scenario *scenario = result->scenario;
    all->result = result;
    all->scenario = scenario;
    all->until = SIM_NEVER;
    all->count = 0;

    explain_lacks(all);
    for (uint32_t i = 0; i < scenario->vm_count && scenario->volume_count > 0; i++) {
        explain_pause(all, i);
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        explain_owner(all, i);
        if (scenario->vms[i].folder.name != NULL) {
            explain_snapshots(all, i);
        }
    }

    for (const struct own_move *m = judge_own_moves(result->judge); m != NULL; m = m->next) {
        begin_event(all, m->began, m->ended);
        explain_own_move(all, m);
        end_event(all);
    }
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (scenario_action_moves_one(scenario->timeline[i].kind) &&
            judge_migration(result->judge, i)->completed) {
            const sim_time started = judge_migration(result->judge, i)->started;
            begin_event(all, started, started);
            explain_migration(all, i);
            end_event(all);
        }
        explain_maintenance(all, i);
    }

    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        if (judge_volume(result->judge, i)->has_awaited_retry) {
            decided(all, "volumes.retry-after", scenario->volumes[i]->cluster,
                    "%s stayed offline after its LUN was back because of",
                    scenario->volumes[i]->name);
        }
        explain_backup(all, i);
        explain_repair(all, i);
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].replica.site_count > 0) {
            explain_replica(all, i);
        }
    }
}

/* ---- in words ---- */

/* Returns a mask of the versions of all clusters, and of the nodes that have one. If the mask
 * would be empty and VMs are replicated, it has SCENARIO_VERSION_NONE. */
static uint32_t versions_in(const struct scenario *scenario)
{
    uint32_t set = 0;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct scenario_node *node = &scenario->nodes[i];
        if (node->cluster != SIM_NONE) {
            set |= 1U << scenario->clusters[node->cluster].version;
        }
        if (node->version != SCENARIO_VERSION_NONE) {
            set |= 1U << node->version;
        }
    }
    return set == 0 && scenario->standby_count > 0 ? 1U << SCENARIO_VERSION_NONE : set;
}

/* Writes into an empty `text` which versions' defaults applied, given a bit set of versions. */
static void name_versions(uint32_t set, struct report_text *text)
{
    for (enum scenario_version version = 1; version < SCENARIO_VERSIONS; version++) {
        if ((set >> version & 1) != 0) {
            const char *between = set >> (version + 1) != 0 ? ", " : " and ";
            report_add(text, "%s%s", text->length == 0 ? "the defaults of " : between,
                       version_name(version));
        }
    }
    if ((set & 1U << SCENARIO_VERSION_NONE) != 0) {
        report_add(text, "%s",
                   text->length == 0 ? "none is named, so Orrery's own defaults applied"
                                     : " applied, and Orrery's own where none is named");
    } else {
        report_add(text, " applied");
    }
}

/* Appends the sentence for a decision: the outcome, the key that decided it, and where applicable
 * its value and property name. */
static void phrase(const struct decision *decision, struct report_text *text)
{
    bool is_amount = strcmp(decision->what + strlen(decision->what) - strlen(" is"), " is") == 0;
    bool has_value = !is_amount && decision->value != NULL;
    report_add(text, "%s `%s%s%s`", decision->what, decision->row->key, has_value ? ": " : "",
               has_value ? decision->value : "");
    if (decision->property != NULL) {
        report_add(text, " (%s)", decision->property);
    }
}

struct report_text report_versions_text(const struct run_result *result)
{
    const uint32_t set = versions_in(result->scenario);
    struct report_text text = {0};
    if (set != 0) {
        name_versions(set, &text);
    }
    return text;
}

void report_versions_add_list(struct report_text *text, const struct run_result *result)
{
    const uint32_t set = versions_in(result->scenario);
    const char *before = "the defaults of Windows Server ";
    for (enum scenario_version version = 1; version <= SCENARIO_VERSION_2025; version++) {
        if ((set >> version & 1) != 0) {
            report_add(text, "%s%s", before, version_choices[version].word);
            before = ", ";
        }
    }
    if ((set & 1U << SCENARIO_VERSION_PROXMOX) != 0) {
        report_add(text, "%s%s", text->length > 0 ? " and " : "the defaults of ",
                   version_name(SCENARIO_VERSION_PROXMOX));
    }
    if ((set & 1U << SCENARIO_VERSION_NONE) != 0) {
        report_add(text, text->length > 0 ? " and Orrery" : "Orrery's own defaults");
    }
}

/* Tells of each node that Proxmox VE would have overfilled, and with which VMs. */
static void tell_overfills(const struct run_result *result,
                           void (*line)(void *context, const char *text), void *context)
{
    const struct scenario *scenario = result->scenario;
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        const char *names[OVERFILLS_NAMED];
        uint32_t count = 0;
        for (uint32_t vm = 0; ha_rules_govern(scenario, node) && vm < scenario->vm_count; vm++) {
            if (judge_overfilled_node(result->judge, vm) == node && count++ < OVERFILLS_NAMED) {
                names[count - 1] = scenario->vms[vm].label.shown;
            }
        }
        if (count == 0) {
            continue;
        }
        struct report_text text = {0};
        report_add(&text, "Proxmox VE ignores memory, and would have overfilled %s with ",
                   scenario->nodes[node].label.shown);
        for (uint32_t i = 0; i < count && i < OVERFILLS_NAMED; i++) {
            report_add(&text, "%s%s", name_list_separator(i, count), names[i]);
        }
        if (count > OVERFILLS_NAMED) {
            report_add(&text, " and %u more", count - OVERFILLS_NAMED);
        }
        line(context, text.bytes);
    }
}

void report_versions_tell(const struct run_result *result, uint32_t most,
                          void (*line)(void *context, const char *text), void *context)
{
    struct decisions all;
    if (versions_in(result->scenario) == 0) {
        return;
    }
    tell_overfills(result, line, context);
    gather(result, &all);
    for (uint32_t i = 0; i < all.count && i < most; i++) {
        struct report_text text = {0};
        phrase(&all.items[i], &text);
        line(context, text.bytes);
    }
}

/* ---- JSON ---- */

static const struct report_field decision_fields[] = {
    {"key", FIELD_TEXT, .meaning = "The key that the scenario leaves out."},
    {"value", FIELD_TEXT_OR_NULL, .meaning = "Its default, as a scenario would write it."},
    {"version", FIELD_TEXT, .meaning = "The `version` whose default that is, or `none`."},
    {"property", FIELD_TEXT_OR_NULL, .meaning = "What Windows calls it."},
    {"text", FIELD_TEXT, .meaning = "What it decided, in words."},
    {0},
};

static const struct report_field fields[] = {
    {"versions", FIELD_TEXTS,
     "With a cluster, a replica or a `version`: the versions whose defaults applied; `none` stands "
     "for Orrery's own.",
     NULL, true},
    {"defaults", FIELD_OBJECTS, "Beside `versions`: the defaults that decided an outcome.",
     decision_fields, true},
    {0},
};

/* Adds "versions" and "defaults": the versions in the scenario, and the defaults that decided an
 * outcome. */
static void json(json_t *document, const struct run_result *result)
{
    uint32_t set = versions_in(result->scenario);
    struct decisions all;
    if (set == 0) {
        return;
    }
    json_t *versions = json_array();
    json_t *defaults = json_array();
    for (enum scenario_version version = 0; version < SCENARIO_VERSIONS; version++) {
        if ((set >> version & 1) != 0) {
            json_array_append_new(versions, json_string(version_choices[version].word));
        }
    }
    gather(result, &all);
    for (const struct decision *d = all.items; d < all.items + all.count; d++) {
        struct report_text text = {0};
        phrase(d, &text);
        json_array_append_new(defaults,
                              json_pack("{s:s, s:s?, s:s, s:s?, s:s}", "key", d->row->key, "value",
                                        d->value, "version", version_choices[d->version].word,
                                        "property", d->property, "text", text.bytes));
    }
    json_object_set_new(document, "versions", versions);
    json_object_set_new(document, "defaults", defaults);
}

const struct report_section report_section_versions = {
    .title = "Versions", .json = json, .fields = fields};
