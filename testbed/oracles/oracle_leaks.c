/* testbed/oracles/oracle_leaks.c - nothing is left over, of a run or of a migration. */
#include "cluster/disks/disks_records.h"
#include "cluster/members/members_records.h"
#include "cluster/migration/migration_records.h"
#include "cluster/migration/migration_wire.h"
#include "nic/link/nic.h"
#include "testbed/language/action.h"
#include "testbed/language/run_records.h"
#include "testbed/language/scenario_clusters.h"
#include "testbed/language/scenario_layout.h"
#include "testbed/oracles/instances.h"
#include "testbed/oracles/liveness.h"
#include "testbed/oracles/oracle.h"
#include "vm/guest/guest_disk.h"

#include <inttypes.h>
#include <string.h>

/* A node's service has one stream of its own: the listener. */
#define STREAMS_OF_SERVICE 1
/* A leader renews its claim to a disk witness for ever, and the run may end during that request. */
#define PAGES_FOR_WITNESS 2
/* How long after the last migration of a node its connections may linger, where all went well and where not: twice the patience with
 * which the service waits for a message. */
#define SETTLED_WELL_NS  (1 * SIM_S)
#define SETTLED_BADLY_NS (15 * SIM_S)
/* ... and how long a copy may stay prepared while its source could be asked: as long as that takes many times. */
#define SETTLED_AT_LAST_NS (30 * SIM_S)

/* Of a node, for what it may still hold at the end. */
struct node_past {
    sim_time migrated_at; /* last sign of a migration, or SIM_NEVER */
    bool disturbed;       /* power, freezing, or a migration that did not complete */
    bool lacks_quorum;    /* so it cannot learn what its cluster has decided */
    bool is_frozen;       /* so it keeps whatever it had */
    bool reads; /* a guest waits for a LUN at the end: the node may have a part of what it reads */
    int disk_orders; /* under way; the records do not say at which node */
};

static void *open_state(struct oracle_run *oracle)
{
    struct node_past *nodes =
        arena_alloc(oracle->arena, oracle->scenario->node_count * sizeof *nodes);
    for (uint32_t i = 0; i < oracle->scenario->node_count; i++) {
        nodes[i].migrated_at = SIM_NEVER;
    }
    return nodes;
}

static struct node_past *nodes_of(struct oracle_run *oracle)
{
    return oracle->state;
}

static void node_migrates(struct oracle_run *oracle, uint32_t node, sim_time now)
{
    if (node != SIM_NONE) {
        nodes_of(oracle)[node].migrated_at = now;
    }
}

static void take_migration(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    uint32_t item = oracle_migration(oracle, record->values[0]);
    node_migrates(oracle, oracle_index(oracle, record->origin, SCENARIO_NODE), record->time);
    if (item != SIM_NONE) {
        node_migrates(oracle, instances_target(oracle, item), record->time);
    }
}

static void take_ended(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    uint32_t item = oracle_migration(oracle, record->values[0]);
    uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    take_migration(oracle, record);
    if (item != SIM_NONE && node != SIM_NONE && record->values[1] == 0) {
        nodes_of(oracle)[node].disturbed = true;
        nodes_of(oracle)[instances_target(oracle, item)].disturbed = true;
    }
}

/* Any node may have been talking to what was hit, and may wait for it now. */
static void disturb_all(struct oracle_run *oracle, sim_time now)
{
    for (uint32_t i = 0; i < oracle->scenario->node_count; i++) {
        struct node_past *past = &nodes_of(oracle)[i];
        past->disturbed = true;
        if (past->migrated_at != SIM_NEVER) {
            past->migrated_at = now;
        }
    }
}

static void take_machine(void *context, const struct record *record)
{
    struct scenario_part part = oracle_part(context, record->origin);
    if (part.kind == SCENARIO_NODE && record->time > 0) {
        nodes_of(context)[part.index].is_frozen = strcmp(record->text, "frozen") == 0;
        disturb_all(context, record->time);
    }
}

static void take_fault(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    uint32_t item = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    if (liveness_is_disturbed_by(oracle->scenario, item)) {
        disturb_all(oracle, record->time);
    }
}

static void take_waits(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    uint32_t vm = oracle_index(oracle, record->origin, SCENARIO_VM);
    bool on_lun = false;
    for (uint32_t i = 0; vm != SIM_NONE && i < oracle->scenario->vms[vm].disk_count; i++) {
        on_lun |= oracle->scenario->vms[vm].disks[i].lun != SIM_NONE ||
                  scenario_disk_moves(&oracle->scenario->vms[vm], i);
    }
    for (uint32_t i = 0; on_lun && i < instances_of(oracle, vm)->count; i++) {
        if (instances_of(oracle, vm)->items[i].node != SIM_NONE) {
            nodes_of(oracle)[instances_of(oracle, vm)->items[i].node].reads = true;
        }
    }
}

/* A storage move holds pages until it has ended. */
static void take_storage_move(void *context, const struct record *record)
{
    nodes_of(context)[oracle_index(context, record->origin, SCENARIO_NODE)].reads = true;
}

/* These orders read and write disks by themselves, and the run may end in the middle of that. */
static void count_disk_order(struct oracle_run *oracle, const struct record *record, int change)
{
    static const char *const words[] = {"add-disk", "remove-disk", "resize-disk", "set-controllers",
                                        "move-storage"};
    uint32_t item = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    bool is_one = false;
    for (size_t i = 0; item != SIM_NONE && i < sizeof words / sizeof *words; i++) {
        is_one |= strcmp(action_of(&oracle->scenario->timeline[item])->word, words[i]) == 0;
    }
    for (uint32_t i = 0; is_one && i < oracle->scenario->node_count; i++) {
        nodes_of(oracle)[i].disk_orders += change;
    }
}

static void take_action_start(void *context, const struct record *record)
{
    count_disk_order(context, record, 1);
}

static void take_action_end(void *context, const struct record *record)
{
    count_disk_order(context, record, -1);
}

/* While an unbound NIC loses frames, a node may be unable to ask about its migration. */
static void take_frame_lost(void *context, const struct record *record)
{
    if (strcmp(record->text, NIC_UNBOUND_TEXT) == 0) {
        disturb_all(context, record->time);
    }
}

/* The last frame of a handshake can arrive long after its source has given the migration up. */
static void take_opened(void *context, const struct record *record)
{
    if (record->values[2] == MIGRATION_PORT) {
        node_migrates(context, oracle_index(context, record->origin, SCENARIO_NODE), record->time);
    }
}

static void take_quorum(void *context, const struct record *record)
{
    uint32_t node = oracle_index(context, record->origin, SCENARIO_NODE);
    nodes_of(context)[node].lacks_quorum = record->values[0] == 0;
}

/* Whether it may be a VM that is still being read from its saved state. */
static bool may_be_restored(struct oracle_run *oracle, const struct instance *instance,
                            sim_time now)
{
    return !instance->discarded && !instance->prepared &&
           (now - instance->created_at < SETTLED_AT_LAST_NS ||
            !liveness_all_is_well(oracle_state_of(oracle, &liveness_oracle)));
}

/* A copy that never ran, on a node without a migration. */
static void judge_copies(struct oracle_run *oracle, uint32_t node, sim_time now)
{
    for (uint32_t vm = 0; vm < oracle->scenario->vm_count; vm++) {
        for (uint32_t i = 0; i < instances_of(oracle, vm)->count; i++) {
            const struct instance *instance = &instances_of(oracle, vm)->items[i];
            if (instance->node == node) {
                bool is_used =
                    instance->ran || instance->boots || may_be_restored(oracle, instance, now);
                oracle_check(
                    oracle, now, is_used && !instance->given,
                    "%s keeps the memory of a copy of %s though no migration is open there",
                    oracle_node_name(oracle, node), oracle_vm_name(oracle, vm));
            }
        }
    }
}

/* A copy that waits for its source's word where nothing keeps it from asking. */
static void judge_prepared(struct oracle_run *oracle, uint32_t node, sim_time now)
{
    if (!liveness_all_is_well(oracle_state_of(oracle, &liveness_oracle)) ||
        nodes_of(oracle)[node].lacks_quorum ||
        now - nodes_of(oracle)[node].migrated_at < SETTLED_AT_LAST_NS) {
        return;
    }
    for (uint32_t vm = 0; vm < oracle->scenario->vm_count; vm++) {
        for (uint32_t i = 0; i < instances_of(oracle, vm)->count; i++) {
            const struct instance *instance = &instances_of(oracle, vm)->items[i];
            if (instance->node == node && instance->prepared) {
                oracle_check(oracle, now, instance->ran,
                             "%s keeps a prepared copy of %s and does not ask what became of it",
                             oracle_node_name(oracle, node), oracle_vm_name(oracle, vm));
            }
        }
    }
}

static void take_node_totals(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    const int64_t *v = record->values;
    if (node == SIM_NONE) {
        return;
    }
    const struct node_past *past = &nodes_of(oracle)[node];
    if (v[4] != 0) {
        if (past->migrated_at != SIM_NEVER) {
            judge_prepared(oracle, node, record->time);
        }
        return;
    }
    sim_time patience = past->disturbed ? SETTLED_BADLY_NS : SETTLED_WELL_NS;
    judge_copies(oracle, node, record->time);
    if (past->is_frozen ||
        (past->migrated_at != SIM_NEVER && record->time - past->migrated_at < patience)) {
        return;
    }
    oracle_check(oracle, record->time, v[2] <= STREAMS_OF_SERVICE,
                 "%s: no migration is open, streams are: %" PRId64, oracle_node_name(oracle, node),
                 v[2] - STREAMS_OF_SERVICE);
    uint32_t cluster = oracle->scenario->nodes[node].cluster;
    bool has_witness =
        cluster != SIM_NONE && oracle->scenario->clusters[cluster].witness.kind == SCENARIO_LUN;
    oracle_check(
        oracle, record->time,
        v[3] <= (has_witness ? PAGES_FOR_WITNESS : 0) || past->reads || past->disk_orders > 0,
        "%s: no migration is open, pages are held: %" PRId64, oracle_node_name(oracle, node), v[3]);
}

static void take_leaks(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    static const char *const what[] = {"frames", "literal pages", "fibers", "events"};
    for (uint32_t i = 0; i < sizeof what / sizeof *what; i++) {
        oracle_check(oracle, record->time, record->values[i] == 0,
                     "alive after everything was taken down: %s, %" PRId64, what[i],
                     record->values[i]);
    }
}

static const struct reading readings[] = {
    READS(migration_record_kinds[MIGRATION_ORDERED], take_migration),
    READS(disks_record_kinds[DISKS_PROGRESS], take_storage_move),
    READS(migration_record_kinds[MIGRATION_STEP], take_migration),
    READS(migration_record_kinds[MIGRATION_ROUND], take_migration),
    READS(migration_record_kinds[MIGRATION_HANDOVER], take_migration),
    READS(migration_record_kinds[MIGRATION_ENDED], take_ended),
    READS(net_record_kinds[NET_FRAME_LOST], take_frame_lost),
    READS(net_record_kinds[NET_TCP_OPENED], take_opened),
    READS(members_record_kinds[CLUSTER_QUORUM], take_quorum),
    READS(run_record_kinds[RUN_ACTION_STARTS], take_action_start),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_action_end),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS(run_record_kinds[RUN_FAULT_STARTS], take_fault),
    READS(run_record_kinds[RUN_FAULT_STOPS], take_fault),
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
