/* checks/oracles/hosts/oracle_leaks.c - neither a run nor a migration leaks resources.
 *
 * A node is judged only if it runs and has had time to settle (settling.h). */
#include "checks/oracles/oracle.h"
#include "checks/oracles/trackers/instances.h"
#include "checks/oracles/trackers/settling.h"
#include "checks/spare/spare_waits.h"
#include "cluster/members/members_records.h"
#include "cluster/migration/migration_records.h"
#include "cluster/migration/migration_wire.h"
#include "language/hosts/scenario_clusters.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "nic/net.h"
#include "nic/net_records.h"
#include "records/run_records.h"
#include "sim/basics.h"
#include "vm/guest/guest_disk.h"
#include "vm/guest/io_records.h"

#include <inttypes.h>

/* A node's service has one stream of its own: the listener. */
#define LISTENER_STREAMS 1
/* The pages that a node may hold for a disk witness. A leader keeps renewing its claim, and the
 * run may end during such a request. */
#define WITNESS_PAGES 2
/* How long connections may linger after a node's last migration, without and with failures. The
 * latter is twice the service's timeout for a message. */
#define LINGER_NS               (1 * SIM_S)
#define LINGER_AFTER_FAILURE_NS (15 * SIM_S)
/* How long a copy may stay prepared while its source is reachable. This is many times what
 * asking the source takes. */
#define UNUSED_COPY_LIMIT_NS (30 * SIM_S)

/* The facts about a node that decide which resources it may still hold at the end. */
struct node_history {
    sim_time migrated_at; /* The time of the last migration activity, or SETTLING_LONG_AGO. */
    bool has_failed;      /* A migration from or to the node did not complete. */
    bool lacks_quorum;    /* Without quorum the node cannot learn what its cluster has decided. */
    /* A guest waits for a LUN at the end, so the node may hold pages of an unfinished read. */
    bool may_be_reading;
};

/* The facts about a VM that tell whether a copy that has not run yet is being read from storage. */
struct vm_history {
    sim_time live_migrated_at; /* The last activity of a live migration, or SETTLING_LONG_AGO. */
    /* The quick migration that has given the VM to a target which does not own it yet, or
     * SIM_NONE. */
    uint32_t given_by;
};

struct histories {
    struct node_history *nodes;
    struct vm_history *vms;
};

static void *open_state(struct oracle_run *oracle)
{
    const struct scenario *scenario = oracle->scenario;
    struct histories *all = arena_alloc(oracle->arena, sizeof *all);
    all->nodes = arena_alloc(oracle->arena, scenario->node_count * sizeof *all->nodes);
    all->vms = arena_alloc(oracle->arena, scenario->vm_count * sizeof *all->vms);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        all->nodes[i].migrated_at = SETTLING_LONG_AGO;
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        all->vms[i] = (struct vm_history){SETTLING_LONG_AGO, SIM_NONE};
    }
    return all;
}

static struct node_history *nodes_of(struct oracle_run *oracle)
{
    return ((struct histories *)oracle->state)->nodes;
}

static struct vm_history *vms_of(struct oracle_run *oracle)
{
    return ((struct histories *)oracle->state)->vms;
}

static void note_migration_activity(struct oracle_run *oracle, uint32_t node, sim_time now)
{
    if (node != SIM_NONE) {
        nodes_of(oracle)[node].migrated_at = now;
    }
}

/* Notes migration activity on the node that wrote the record and on the migration's target. */
static void take_migration(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct migration_ordered_fields *fields = record_fields(record);
    uint32_t item = oracle_migration(oracle, fields->request);
    note_migration_activity(oracle, oracle_index(oracle, record->origin, SCENARIO_NODE),
                            record->time);
    if (item == SIM_NONE) {
        return;
    }
    note_migration_activity(oracle, instances_target(oracle, item), record->time);
    const struct scenario_item *migration = &oracle->scenario->timeline[item];
    if (migration->kind != SCENARIO_QUICK_MIGRATE) {
        vms_of(oracle)[migration->action.migrate.vm].live_migrated_at = record->time;
    }
}

/* Notes whether the target of a quick migration has to read the VM's saved memory. */
static void take_handover(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct migration_handover_fields *fields = record_fields(record);
    uint32_t item = oracle_migration(oracle, fields->request);
    take_migration(oracle, record);
    if (item == SIM_NONE || oracle->scenario->timeline[item].kind != SCENARIO_QUICK_MIGRATE) {
        return;
    }
    struct vm_history *vm = &vms_of(oracle)[oracle->scenario->timeline[item].action.migrate.vm];
    if (record_says(record, HANDOVER_GIVEN)) {
        vm->given_by = item;
    } else if (vm->given_by == item &&
               (record_says(record, HANDOVER_OWNED) || record_says(record, HANDOVER_DISCARDED) ||
                record_says(record, HANDOVER_TAKEN_BACK))) {
        vm->given_by = SIM_NONE;
    }
}

/* Notes the end of a migration as activity on both nodes, and sets `has_failed` on both if it did
 * not complete. */
static void take_ended(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct migration_ended_fields *fields = record_fields(record);
    uint32_t item = oracle_migration(oracle, fields->request);
    uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    take_migration(oracle, record);
    if (item != SIM_NONE && node != SIM_NONE && fields->completed == 0) {
        nodes_of(oracle)[node].has_failed = true;
        nodes_of(oracle)[instances_target(oracle, item)].has_failed = true;
    }
}

/* Returns whether one of the VM's disks starts on remote storage or can move. */
static bool may_have_remote_disk(const struct scenario *scenario, const struct scenario_vm *vm)
{
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        if (scenario_place_of(scenario, &vm->disks[i]).is_remote || scenario_disk_moves(vm, i)) {
            return true;
        }
    }
    return false;
}

/* Notes that the nodes of a VM that waits for I/O may hold pages of an unfinished read, if the VM
 * may have a remote disk. */
static void take_waits(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    uint32_t vm = oracle_index(oracle, record->origin, SCENARIO_VM);
    if (vm == SIM_NONE || !may_have_remote_disk(oracle->scenario, &oracle->scenario->vms[vm])) {
        return;
    }
    for (uint32_t i = 0; i < instances_of(oracle, vm)->count; i++) {
        if (instances_of(oracle, vm)->items[i].node != SIM_NONE) {
            nodes_of(oracle)[instances_of(oracle, vm)->items[i].node].may_be_reading = true;
        }
    }
}

/* Counts a new connection on the migration port as migration activity. The last frame of a
 * handshake can arrive long after the source has abandoned the migration. */
static void take_opened(void *context, const struct record *record)
{
    const struct net_tcp_opened_fields *fields = record_fields(record);
    if (fields->local_port == MIGRATION_PORT) {
        note_migration_activity(context, oracle_index(context, record->origin, SCENARIO_NODE),
                                record->time);
    }
}

static void take_quorum(void *context, const struct record *record)
{
    const struct cluster_quorum_fields *fields = record_fields(record);
    uint32_t node = oracle_index(context, record->origin, SCENARIO_NODE);
    nodes_of(context)[node].lacks_quorum = fields->has == 0;
}

/* Returns the later of the node's last migration activity and the run's last disturbance, which
 * may have affected its peer. Returns SETTLING_LONG_AGO if the node had no migration. */
static sim_time quiet_since(struct oracle_run *oracle, uint32_t node)
{
    sim_time migrated_at = nodes_of(oracle)[node].migrated_at;
    return migrated_at != SETTLING_LONG_AGO
               ? max_i64(migrated_at, settling_of(oracle)->disturbed_at)
               : SETTLING_LONG_AGO;
}

/* Returns whether a node that began at `since` may still be reading saved memory for this copy. The
 * other copies that wait on the node count too, because they are read at the same time, and VMs
 * that share a LUN resume only together. */
static bool may_be_reading_memory(struct oracle_run *oracle, const struct instance *instance,
                                  sim_time since, sim_time now)
{
    int64_t kib = 0;
    for (uint32_t vm = 0; vm < oracle->scenario->vm_count; vm++) {
        for (uint32_t i = 0; i < instances_of(oracle, vm)->count; i++) {
            const struct instance *each = &instances_of(oracle, vm)->items[i];
            if (each->node == instance->node && !each->ran) {
                kib += oracle->scenario->vms[vm].memory_bytes / 1024;
            }
        }
    }
    const sim_time due =
        since + UNUSED_COPY_LIMIT_NS + spare_time_to_write(oracle->scenario, kib, QUANTITY_ABSENT);
    return now < due || settling_load_explains_delay(oracle, instance->vm, since, due, now);
}

/* Returns whether the instance may be a VM that is still being restored from its saved state. The
 * copy that a live migration has made reads none. */
static bool may_be_restored(struct oracle_run *oracle, const struct instance *instance,
                            sim_time now)
{
    if (instance->discarded || instance->prepared) {
        return false;
    }
    const struct settling *settling = settling_of(oracle);
    if (now - instance->created_at < UNUSED_COPY_LIMIT_NS || !settling_has_healed(settling)) {
        return true;
    }
    return instance->created_at > vms_of(oracle)[instance->vm].live_migrated_at &&
           may_be_reading_memory(oracle, instance,
                                 max_i64(instance->created_at, settling->faulted_at), now);
}

/* Checks that a node without an open migration keeps no copy of a VM that was never used or has
 * been handed over. */
static void judge_copies(struct oracle_run *oracle, uint32_t node, sim_time now)
{
    for (uint32_t vm = 0; vm < oracle->scenario->vm_count; vm++) {
        for (uint32_t i = 0; i < instances_of(oracle, vm)->count; i++) {
            const struct instance *instance = &instances_of(oracle, vm)->items[i];
            if (instance->node == node) {
                bool is_used = instance->ran || instance->is_powered_on ||
                               may_be_restored(oracle, instance, now);
                oracle_check(
                    oracle, now, is_used && !instance->is_handed_over,
                    "%s keeps the memory of a copy of %s though no migration is open there",
                    oracle_node_name(oracle, node), oracle_vm_name(oracle, vm));
            }
        }
    }
}

/* Checks that no prepared copy still waits for its source's decision when nothing prevents the
 * node from asking. A copy that a quick migration has given away stays prepared while it is read. */
static void judge_prepared(struct oracle_run *oracle, uint32_t node, sim_time now)
{
    if (!settling_has_healed(settling_of(oracle)) || nodes_of(oracle)[node].lacks_quorum ||
        now - quiet_since(oracle, node) < UNUSED_COPY_LIMIT_NS) {
        return;
    }
    for (uint32_t vm = 0; vm < oracle->scenario->vm_count; vm++) {
        for (uint32_t i = 0; i < instances_of(oracle, vm)->count; i++) {
            const struct instance *instance = &instances_of(oracle, vm)->items[i];
            if (instance->node == node && instance->prepared) {
                const bool is_used =
                    instance->ran ||
                    (vms_of(oracle)[vm].given_by != SIM_NONE &&
                     may_be_reading_memory(oracle, instance, quiet_since(oracle, node), now));
                oracle_check(oracle, now, is_used,
                             "%s keeps a prepared copy of %s and does not ask what became of it",
                             oracle_node_name(oracle, node), oracle_vm_name(oracle, vm));
            }
        }
    }
}

/* Checks the copies of VMs, the streams and the pages that a node holds at the end of the run. */
static void take_node_totals(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct node_totals_fields *fields = record_fields(record);
    uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    if (node == SIM_NONE) {
        return;
    }

    const struct node_history *history = &nodes_of(oracle)[node];
    if (fields->migrations != 0) {
        if (history->migrated_at != SETTLING_LONG_AGO) {
            judge_prepared(oracle, node, record->time);
        }
        return;
    }

    const struct settling *settling = settling_of(oracle);
    bool is_undisturbed = !history->has_failed && settling->disturbed_at == SETTLING_LONG_AGO;
    judge_copies(oracle, node, record->time);
    if (settling_is_stopped(oracle, (struct scenario_part){SCENARIO_NODE, node}) ||
        record->time - quiet_since(oracle, node) <
            (is_undisturbed ? LINGER_NS : LINGER_AFTER_FAILURE_NS)) {
        return;
    }

    oracle_check(oracle, record->time, fields->streams <= LISTENER_STREAMS,
                 "%s: no migration is open, streams are: %" PRId64, oracle_node_name(oracle, node),
                 fields->streams - LISTENER_STREAMS);

    uint32_t cluster = oracle->scenario->nodes[node].cluster;
    bool may_be_logging_in = oracle->scenario->san_count > 0 && record->time < LINGER_NS;
    bool has_disk_witness =
        cluster != SIM_NONE && oracle->scenario->clusters[cluster].witness.kind == SCENARIO_LUN;
    bool may_have_io = history->may_be_reading || settling->orders > 0 || may_be_logging_in;
    int64_t allowed_pages = has_disk_witness ? WITNESS_PAGES : 0;
    oracle_check(oracle, record->time, fields->pages_held <= allowed_pages || may_have_io,
                 "%s: no migration is open, pages are held: %" PRId64,
                 oracle_node_name(oracle, node), fields->pages_held);
}

/* Checks that no frames, literal pages, fibers or events are left after the world was taken
 * down. */
static void take_leaks(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    static const char *const resource_names[] = {"frames", "literal pages", "fibers", "events"};
    for (uint32_t i = 0; i < ARRAY_LENGTH(resource_names); i++) {
        oracle_check(oracle, record->time, record->values[i] == 0,
                     "alive after everything was taken down: %s, %" PRId64, resource_names[i],
                     record->values[i]);
    }
}

static const struct reading readings[] = {
    READS(migration_record_kinds[MIGRATION_ORDERED], take_migration),
    READS(migration_record_kinds[MIGRATION_STEP], take_migration),
    READS(migration_record_kinds[MIGRATION_ROUND], take_migration),
    READS(migration_record_kinds[MIGRATION_HANDOVER], take_handover),
    READS(migration_record_kinds[MIGRATION_ENDED], take_ended),
    READS(net_record_kinds[NET_TCP_OPENED], take_opened),
    READS(members_record_kinds[CLUSTER_QUORUM], take_quorum),
    READS(io_record_kinds[IO_WAITS], take_waits),
    READS(run_record_kinds[RUN_NODE_TOTALS], take_node_totals),
    READS(run_record_kinds[RUN_LEAKS], take_leaks),
    {0},
};

const struct oracle_row leaks_oracle = {
    .name = "leaks",
    .meaning = "no resource is leaked, at the end of a migration or of the run",
    .readings = readings,
    .open = open_state,
};
