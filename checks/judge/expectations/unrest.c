/* checks/judge/expectations/unrest.c - finds what is unsettled in a world. */
#include "checks/judge/expectations/unrest.h"

#include "base/quantity.h"
#include "checks/judge/cluster/judge_cluster.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/judge_private.h"
#include "checks/judge/storage/judge_disks.h"
#include "checks/judge/storage/judge_mirrors.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/storage/judge_volumes.h"
#include "language/expression/expectation_reads.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_groups.h"
#include "language/hosts/scenario_machines.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_end.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"
#include "vm/vm_records.h"

#include <string.h>

#define SETTLED_NS (30 * SIM_S)
/* The timeout is this much beyond the longest time in an expectation. */
#define TIMEOUT_NS (600 * SIM_S)
/* Hosts have given up on a silent array or file server after this time. */
#define STORAGE_TIMEOUT_NS (150 * SIM_S)

/* The conditions that count as unsettled: a part's `property` has `value` and, unless `state` is
 * NULL, the part is in that state. */
static const struct unrest {
    enum unrest_scope scope;
    enum scenario_part_kind kind;
    const char *property, *value, *state;
} unrests[] = {
    {UNREST_PENDING, SCENARIO_VM, "group", "pending", NULL},
    {UNREST_ALL, SCENARIO_VM, "replica.state", "copying", NULL},
    {UNREST_ALL, SCENARIO_VM, "replica.state", "resyncing", NULL},
    {UNREST_ALL, SCENARIO_VM, "snapshots.merging", "true", NULL},
    {UNREST_PENDING, SCENARIO_NODE, "membership", "isolated", NULL},
    {UNREST_PENDING, SCENARIO_NODE, "membership", "up", "powered-down"},
    {UNREST_PENDING, SCENARIO_NODE, "membership", "up", "frozen"},
    {UNREST_PENDING, SCENARIO_NODE, "membership", "down", "running"},
    {UNREST_PENDING, SCENARIO_VOLUME, "state", "paused", NULL},
};

static bool has_value(const struct judge *judge, struct scenario_part part,
                      const struct property_row *row, const char *wanted)
{
    struct expression_value value = judge_value(judge, part, row);
    return value.known &&
           (row->type == PROPERTY_FLAG ? value.number != 0 : strcmp(value.word, wanted) == 0);
}

static bool is_off(const struct judge *judge, uint32_t node)
{
    const struct property_row *state = property_find(PROPERTY_CLASS(SCENARIO_NODE), "state");
    return has_value(judge, (struct scenario_part){SCENARIO_NODE, node}, state, "powered-down");
}

/* Returns whether all nodes of the cluster are off, and none only until it has booted after a reset. */
static bool is_dark(const struct judge *judge, uint32_t cluster)
{
    const struct scenario_parts *nodes = &judge_scenario(judge)->clusters[cluster].nodes;
    for (uint32_t i = 0; i < nodes->count; i++) {
        if (!is_off(judge, nodes->items[i].index)) {
            return false;
        }
    }
    for (const struct outage *one = judge_outages(judge); one != NULL; one = one->next) {
        if (one->ended == SIM_NEVER && one->cause == OUTAGE_WATCHDOG) {
            return false;
        }
    }
    return true;
}

/* Returns whether nothing can happen to a VM, a node or a volume until an item switches a host on. A VM
 * with a replica may be starting at another site. */
static bool waits_for_power(const struct judge *judge, struct scenario_part part)
{
    const struct scenario *scenario = judge_scenario(judge);
    if (part.kind != SCENARIO_VM) {
        const uint32_t cluster = part.kind == SCENARIO_NODE
                                     ? scenario->nodes[part.index].cluster
                                     : scenario->volumes[part.index]->cluster;
        return cluster != SIM_NONE && is_dark(judge, cluster);
    }

    const struct outage *outage = judge_lasting_outage(judge, part.index);
    const uint32_t cluster = scenario->vms[part.index].cluster;
    if (outage == NULL || judge_replica(judge, part.index) != NULL) {
        return false;
    }
    if (cluster != SIM_NONE) {
        return is_dark(judge, cluster);
    }
    return outage->cause == OUTAGE_HOST_OFF && outage->from != SIM_NONE &&
           is_off(judge, outage->from);
}

/* Returns whether some part has the property value, and the state if any, that `unrest` names.
 * Describes the first such part in `open`. */
static bool find_restless_part(const struct judge *judge, const struct unrest *unrest,
                               enum unrest_scope scope, struct report_text *open)
{
    const struct scenario *scenario = judge_scenario(judge);
    uint64_t class_bit = PROPERTY_CLASS(unrest->kind);
    const struct property_row *row = property_find(class_bit, unrest->property);
    const struct property_row *state = property_find(class_bit, "state");
    for (uint32_t index = 0; index < scenario_part_count(scenario, unrest->kind); index++) {
        const struct scenario_part part = {unrest->kind, index};
        if (has_value(judge, part, row, unrest->value) &&
            (unrest->state == NULL || has_value(judge, part, state, unrest->state)) &&
            (scope != UNREST_PENDING || !waits_for_power(judge, part))) {
            report_add(open, "%s.%s was still %s", scenario_part_name(scenario, part),
                       unrest->property, unrest->value);
            return true;
        }
    }
    return false;
}

/* Returns whether a VM is still down or is being moved by its cluster, and describes the first in
 * `open`. */
static bool find_absent_vm(const struct judge *judge, enum unrest_scope scope,
                           struct report_text *open)
{
    const struct scenario_vm *vms = judge_scenario(judge)->vms;
    for (const struct outage *one = judge_outages(judge); one != NULL; one = one->next) {
        if (one->ended == SIM_NEVER &&
            (scope == UNREST_ALL || !outage_is_switched_off(judge, one)) &&
            (scope != UNREST_PENDING ||
             !waits_for_power(judge, (struct scenario_part){SCENARIO_VM, one->vm}))) {
            report_add(open, "%s was still down", vms[one->vm].name);
            return true;
        }
    }
    for (const struct own_move *move = judge_own_moves(judge); move != NULL; move = move->next) {
        if (move->request != 0 && move->how == NULL) {
            report_add(open, "%s was still moving", vms[move->vm].name);
            return true;
        }
    }
    return false;
}

bool unrest_find(const struct judge *judge, enum unrest_scope scope, struct report_text *open)
{
    bool is_found = find_absent_vm(judge, scope, open);
    for (size_t i = 0; i < ARRAY_LENGTH(unrests) && !is_found; i++) {
        is_found = unrests[i].scope <= scope && find_restless_part(judge, &unrests[i], scope, open);
    }
    if (!is_found && unrest_restores_end(judge) > judge_now(judge)) {
        report_add(open, "the saved memory of a VM is being restored");
        return true;
    }
    return is_found;
}

/* The work that goes on after the order or the fault that has caused it, and what that work changes. */
static const struct lingering_work {
    enum scenario_part_kind kind;
    const char *property,
        *value;          /* The work is in progress while the part's property has this value. */
    const char *changed; /* A glob for properties of that part. */
    bool changes_others; /* The glob is for the properties of any part. */
} lingering_works[] = {
    {SCENARIO_VM, "replica.state", "copying", "replica.*", false},
    {SCENARIO_VM, "replica.state", "resyncing", "replica.*", false},
    {SCENARIO_VM, "snapshots.merging", "true", "snapshots.*", false},
    {SCENARIO_VM, "snapshots.merging", "true", "io.*", true},
    {SCENARIO_VM, "snapshots.merging", "true", "free", true},
    {SCENARIO_VOLUME, "health", "repairing", "health", false},
    {SCENARIO_VOLUME, "health", "repairing", "copies", false},
    {SCENARIO_VOLUME, "health", "repairing", "repair*", false},
};

bool unrest_has_read_work(const struct judge *judge)
{
    const struct scenario *scenario = judge_scenario(judge);
    for (size_t i = 0; i < ARRAY_LENGTH(lingering_works); i++) {
        const struct lingering_work *work = &lingering_works[i];
        const struct property_row *row = property_find(PROPERTY_CLASS(work->kind), work->property);
        for (uint32_t index = 0; index < scenario_part_count(scenario, work->kind); index++) {
            const struct scenario_part part = {work->kind, index};
            if (has_value(judge, part, row, work->value) &&
                any_expectation_reads(scenario, work->changes_others ? ANY_PART : part,
                                      work->changed)) {
                return true;
            }
        }
    }
    return false;
}

sim_time unrest_settled_time(const struct scenario *scenario)
{
    sim_time longest = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        longest = max_i64(longest, scenario->vms[i].failover.failback_ns);
    }
    return SETTLED_NS + longest;
}

static sim_time longest_time_in(const struct expression_node *node)
{
    if (node == NULL) {
        return 0;
    }
    if (node->op == EXPRESSION_CONSTANT) {
        return node->unit == QUANTITY_TIME ? node->value : 0;
    }
    return max_i64(longest_time_in(node->left), longest_time_in(node->right));
}

sim_time unrest_timeout(const struct scenario *scenario)
{
    sim_time longest = 0;
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        const struct scenario_expect *expect = &scenario->expect[i];
        longest = max_i64(longest, expect->within_ns);
        longest =
            max_i64(longest, expect->holds != NULL ? longest_time_in(expect->holds->root) : 0);
    }
    return TIMEOUT_NS + min_i64(longest, SIM_NEVER / 4);
}

/* Returns the longest time that hosts and clusters may take to notice a fault. */
static sim_time hosts_detection_time(const struct scenario *scenario)
{
    sim_time longest = scenario->san_count > 0 ? STORAGE_TIMEOUT_NS : 0;
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct scenario_cluster *cluster = &scenario->clusters[i];
        longest = max_i64(longest, cluster_detection_ns(cluster) +
                                       max_i64(cluster->placement.network_check_ns, 0));
        if (scenario_pool_is_ceph(&cluster->pool)) {
            longest = max_i64(longest, cluster->pool.ceph.silence_ns);
        }
    }
    return longest;
}

/* Returns the longest time that hosts, clusters and replicas may take to notice a fault. */
static sim_time detection_time(const struct judge *judge)
{
    const struct scenario *scenario = judge_scenario(judge);
    sim_time longest = hosts_detection_time(scenario);
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        const struct judge_replica *replica = judge_replica(judge, vm);
        longest = max_i64(longest, replica != NULL ? 2 * replica->sites[1].every_ns : 0);
    }
    return longest;
}

/* Returns when the last freeze of a machine ended, or 0. A frozen machine notices no fault. */
static sim_time last_thaw(const struct judge *judge)
{
    const struct scenario *scenario = judge_scenario(judge);
    sim_time latest = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const sim_time ended_at = judge_item(judge, i)->ended_at;
        if (item->kind == SCENARIO_FAULT && ended_at != SIM_NEVER &&
            item->action.fault.value[FAULT_FREEZE] != QUANTITY_ABSENT) {
            latest = max_i64(latest, ended_at);
        }
    }
    return latest;
}

static sim_time noticed_by(const struct judge *judge, sim_time detection_ns)
{
    const struct scenario *scenario = judge_scenario(judge);
    const sim_time thawed_at = last_thaw(judge);
    sim_time latest = 0;
    for (uint32_t i = 0; detection_ns > 0 && i < scenario->item_count; i++) {
        /* An item such as `crash` ends at once, and leaves its machine off. */
        const struct judge_item *item = judge_item(judge, i);
        if (item_role_of(&scenario->timeline[i]) == ITEM_BREAKS && item->started_at != SIM_NEVER &&
            (item->ended_at == SIM_NEVER || item->ended_at == item->started_at)) {
            latest =
                max_i64(latest, max_i64(item->started_at, thawed_at) + detection_ns + SETTLED_NS);
        }
    }
    return latest;
}

sim_time unrest_noticed_by(const struct judge *judge)
{
    return noticed_by(judge, detection_time(judge));
}

sim_time unrest_noticed_by_hosts(const struct judge *judge)
{
    return noticed_by(judge, hosts_detection_time(judge_scenario(judge)));
}

/* Returns the longest time for which the cluster keeps a VM paused that has lost its storage. */
static sim_time longest_pause_limit(const struct scenario_cluster *cluster)
{
    sim_time longest = max_i64(cluster->share_pause_limit_ns, 0);
    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        longest = max_i64(longest, cluster->volumes[i].pause_limit_ns);
    }
    return longest;
}

static sim_time timer_end_of(const struct judge *judge, uint32_t index)
{
    const struct scenario *scenario = judge_scenario(judge);
    const struct scenario_vm *vm = &scenario->vms[index];
    if (vm->cluster == SIM_NONE) {
        return 0;
    }

    const struct scenario_cluster *cluster = &scenario->clusters[vm->cluster];
    const struct outage *outage = judge_lasting_outage(judge, index);
    if (outage != NULL) {
        const bool waits = outage->cause == OUTAGE_PAUSE && judge_disks_stalled(judge, index) != 0;
        return waits ? outage->began + longest_pause_limit(cluster) : 0;
    }

    const struct judge_cluster *seen = judge_cluster(judge, vm->cluster);
    if (!seen->quorum_known || seen->quorum || judge_vm(judge, index)->state != JUDGE_VM_RUNNING) {
        return 0;
    }
    return seen->quorum_since + cluster_detection_ns(cluster) +
           max_i64(cluster->isolation_ns, vm->failover.isolation_ns);
}

sim_time unrest_timers_end(const struct judge *judge)
{
    sim_time latest = 0;
    for (uint32_t vm = 0; vm < judge_scenario(judge)->vm_count; vm++) {
        latest = max_i64(latest, timer_end_of(judge, vm));
    }
    return latest;
}

sim_time unrest_marked_out_by(const struct judge *judge, uint32_t volume)
{
    const struct scenario *scenario = judge_scenario(judge);
    const struct judge_mirror *mirror = judge_mirror(judge, volume);
    if (mirror->health != POOL_BELOW_MIN_SIZE || mirror->copies == 0) {
        return 0;
    }
    const struct scenario_cluster *cluster =
        &scenario->clusters[scenario->volumes[volume]->cluster];
    const struct scenario_pool *pool = &cluster->pool;
    if (pool->retire_after_ns == QUANTITY_ABSENT || pool->ceph.noout == SCENARIO_NOOUT_ALWAYS) {
        return 0;
    }

    member_set serving = 0;
    bool has_lost_drive = false;
    for (uint32_t i = 0; i < pool->disks.count; i++) {
        const uint32_t disk = pool->disks.items[i].index;
        const enum pool_drive_state state = judge_drive_state(judge, disk);
        has_lost_drive |= state == POOL_DRIVE_MISSING || state == POOL_DRIVE_FAILED;
        if (state == POOL_DRIVE_CURRENT) {
            serving |=
                member_set_of(scenario_member_of(cluster, scenario->disks[disk]->machine.index));
        }
    }
    return has_lost_drive && member_set_size(serving) >= scenario->volumes[volume]->min_size
               ? mirror->since + pool->ceph.longest_silence_ns + pool->retire_after_ns
               : 0;
}

/* ---- VMs on their way back ---- */

/* How far the restoring of a VM's memory has come since the VM last ran. */
struct memory_copy {
    int64_t pages;
    sim_time advanced_at;
};

struct copies {
    struct judge *judge;
    struct memory_copy *of_vm;
    bool has_failed_volume;
    sim_time volume_back_at; /* The last change of access while a volume had failed, or 0. */
};

/* A copy that begins again advances only beyond its furthest page, so retries cannot go on for ever. */
static void take_memory_copied(void *context, const struct record *record)
{
    const struct copies *copies = context;
    const struct vm_memory_copied_fields *said = record_fields(record);
    const struct scenario_part vm = judge_part_of(copies->judge, record->origin);
    if (vm.kind != SCENARIO_VM) {
        return;
    }

    struct memory_copy *copy = &copies->of_vm[vm.index];
    if (!said->outward && said->pages > copy->pages) {
        copy->pages = said->pages;
        copy->advanced_at = record->time;
    }
}

static void take_runs(void *context, const struct record *record)
{
    const struct copies *copies = context;
    const struct scenario_part vm = judge_part_of(copies->judge, record->origin);
    if (vm.kind == SCENARIO_VM) {
        copies->of_vm[vm.index] = (struct memory_copy){0};
    }
}

/* The VMs of a failed volume can start only after its return, so their time counts from there. */
static void take_volume_access(void *context, const struct record *record)
{
    struct copies *copies = context;
    const bool has_failed_volume = judge_volumes_retry_due(copies->judge) != 0;
    if (has_failed_volume || copies->has_failed_volume) {
        copies->volume_back_at = record->time;
    }
    copies->has_failed_volume = has_failed_volume;
}

static const struct reading readings[] = {
    READS(vm_record_kinds[VM_RUNS], take_runs),
    READS(csv_record_kinds[CSV_RECORD_ACCESS], take_volume_access),
    {0},
};

static void *open_copies(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct copies *copies = arena_alloc(arena, sizeof *copies);
    *copies = (struct copies){
        .judge = judge,
        .of_vm = arena_alloc(arena, scenario->vm_count * sizeof(struct memory_copy))};

    /* Readings get no records of detail. */
    const uint32_t kind =
        recorder_kind_find(judge->recorder, vm_record_kinds[VM_MEMORY_COPIED].name);
    if (kind != SIM_NONE) {
        recorder_listen(judge->recorder, kind, take_memory_copied, copies);
    }
    return copies;
}

const struct facts facts_unrest = {.open = open_copies,
                                   .readings = readings,
                                   .properties = {.rows = (const struct property_row[]){{0}}}};

sim_time unrest_restores_end(const struct judge *judge)
{
    const struct copies *copies = judge_facts(judge, &facts_unrest);
    sim_time latest = 0;
    for (const struct outage *one = judge_outages(judge); one != NULL; one = one->next) {
        if (one->ended == SIM_NEVER && copies->of_vm[one->vm].advanced_at > one->began) {
            latest = max_i64(latest, copies->of_vm[one->vm].advanced_at + TIMEOUT_NS);
        }
    }
    return latest;
}

/* Returns when an item last started or ended, or 0. */
static sim_time last_change(const struct judge *judge)
{
    sim_time latest = 0;
    for (uint32_t i = 0; i < judge_scenario(judge)->item_count; i++) {
        const struct judge_item *item = judge_item(judge, i);
        const sim_time at = item->ended_at != SIM_NEVER ? item->ended_at : item->started_at;
        latest = max_i64(latest, at != SIM_NEVER ? at : 0);
    }
    return latest;
}

/* Returns how long a VM may wait for its cluster to give its node up, or for that node to boot. */
static sim_time wait_for_node(const struct scenario *scenario, const struct outage *outage)
{
    const struct scenario_vm *vm = &scenario->vms[outage->vm];
    sim_time wait_ns = outage->from != SIM_NONE ? scenario->nodes[outage->from].boot_ns : 0;
    if (vm->cluster != SIM_NONE) {
        wait_ns += cluster_detection_ns(&scenario->clusters[vm->cluster]) +
                   max_i64(group_rules_isolation(scenario, vm), 0);
    }
    return wait_ns;
}

/* Returns how long the VM's cluster may pause between this VM's start and the next. */
static sim_time gap_after_start(const struct scenario *scenario, const struct scenario_vm *vm)
{
    if (vm->cluster == SIM_NONE) {
        return 0;
    }
    const struct scenario_placement *placement = &scenario->clusters[vm->cluster].placement;
    return max_i64(placement->start_wait_ns, 0) + max_i64(placement->start_delay_ns, 0);
}

/* Returns the time that all VMs take to start one after the other. */
static sim_time time_of_all_starts(const struct scenario *scenario)
{
    sim_time sum_ns = 0;
    for (uint32_t i = 0; i < scenario->vm_count && sum_ns < SIM_NEVER / 4; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        sum_ns += max_i64(vm->failover.boot_ns, 0) + gap_after_start(scenario, vm);
    }
    return sum_ns;
}

sim_time unrest_returns_end(const struct judge *judge)
{
    const struct scenario *scenario = judge_scenario(judge);
    /* A failed volume is tried at a time that follows from the last change of its paths. */
    const struct copies *copies = judge_facts(judge, &facts_unrest);
    const sim_time retried_at = max_i64(judge_volumes_retry_due(judge), copies->volume_back_at);
    const sim_time changed_at = max_i64(last_change(judge), retried_at);
    sim_time latest = 0;
    sim_time longest_wait_ns = 0;
    bool is_any_down = false;
    for (const struct outage *one = judge_outages(judge); one != NULL; one = one->next) {
        const struct scenario_vm *vm = &scenario->vms[one->vm];
        if (one->ended != SIM_NEVER) {
            latest = max_i64(latest, one->ended + gap_after_start(scenario, vm));
        } else if (!outage_is_switched_off(judge, one) || one->part_ended[OUTAGE_START] != 0) {
            const sim_time wait_ns = wait_for_node(scenario, one);
            const sim_time boots_at =
                max_i64(max_i64(one->began, changed_at) + wait_ns, one->part_ended[OUTAGE_START]);
            latest = max_i64(latest, boots_at + max_i64(vm->failover.boot_ns, 0));
            longest_wait_ns = max_i64(longest_wait_ns, wait_ns);
            is_any_down = true;
        }
    }

    /* A VM that fails again after each boot must not keep the run going. */
    const sim_time limit =
        changed_at + SCENARIO_PATIENCE_NS + longest_wait_ns + time_of_all_starts(scenario);
    return max_i64(is_any_down ? min_i64(latest, limit) : 0, unrest_restores_end(judge));
}

bool unrest_wait_is_over(struct unrest_wait *wait, const struct judge *judge, sim_time now,
                         enum unrest_scope scope, struct report_text *open)
{
    const struct scenario *scenario = judge_scenario(judge);
    const sim_time settled_ns = unrest_settled_time(scenario);
    if (unrest_find(judge, scope, open)) {
        wait->restless_at = max_i64(wait->restless_at, now);
    }

    const bool has_timed_out = now - wait->busy_at >= settled_ns + unrest_timeout(scenario);
    return now - wait->restless_at >= settled_ns ||
           (has_timed_out && now >= unrest_returns_end(judge) + settled_ns);
}
