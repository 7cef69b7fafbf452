/* checks/oracles/hosts/idle_memory.c - the part of the oracle `assigned` that checks the use of
 * idle memory: a host's free memory, and what its guests have beyond their demand and can give
 * back.
 *
 *  I1. Guests that have less than their demand soon get more, if the idle memory is enough for
 *      all of them.
 *  I2. No VM is refused for lack of memory while the idle memory is enough for that VM too, and
 *      no other VM competes for it. */
#include "checks/judge/cluster/memory_ledger.h"
#include "checks/oracles/trackers/impact.h"
#include "checks/oracles/trackers/instances.h"
#include "checks/oracles/trackers/settling.h"
#include "cluster/migration/migration_records.h"
#include "language/hosts/scenario_machines.h"
#include "language/vms/scenario_vms.h"
#include "records/run_records.h"
#include "sim/basics.h"
#include "sim/pages/page.h"
#include "vm/hypervisor/balloon.h"

#define OVERHEAD_PAGES 2048 /* An allowance for page tables and for rounding to large pages. */
/* A host's memory divided by this does not count as idle. That is more than the reserve of
 * cluster/memory/balancer.c. */
#define RESERVE_DIVISOR 64
/* How long a shortage may last beyond the time to reclaim memory (I1): several rounds of the
 * balancer. */
#define SHORTAGE_LIMIT_NS (4 * SIM_S)
/* The grace period after a change, since a host keeps the memory of a VM that may restart. */
#define GRACE_NS (6 * SIM_S)
/* A refusal is judged only if the guests can give their memory back in less than this (I2). */
#define RECLAIM_LIMIT_NS (5 * SIM_S)
/* Caps the time to reclaim memory, so that it cannot overflow in nanoseconds. */
#define RECLAIM_MAX_S 1000000

struct host {
    /* Pages that are free, that guests can give back, and that guests lack. */
    int64_t free_pages, reclaimable_pages, shortage_pages;
    /* Since when idle memory could cover the guests' shortage (I1), or SIM_NEVER. */
    sim_time withholding_since;
    sim_time changed_at; /* When a VM last arrived, left, or had its memory held. */
};

struct state {
    int64_t *held; /* by VM: the instance whose memory a migration holds, or 0 */
    struct memory_ledger ledger;
    struct host *hosts;
    int64_t slowest_bps; /* The lowest rate of any balloon driver. */
    /* The migrations in progress that no timeline item has ordered. */
    uint32_t automatic_migrations;
};

static struct host *host_of(const struct oracle_run *oracle, uint32_t node)
{
    return &((const struct state *)oracle->state)->hosts[node];
}

/* Returns the host's idle pages after subtracting its guests' shortage and a reserve. The result
 * may be negative. */
static int64_t idle_pages(const struct oracle_run *oracle, uint32_t node)
{
    const struct host *host = host_of(oracle, node);
    int64_t reserve_pages = OVERHEAD_PAGES + (oracle->scenario->nodes[node].memory_bytes /
                                              PAGE_BYTES / RESERVE_DIVISOR);
    return host->free_pages + host->reclaimable_pages - host->shortage_pages - reserve_pages;
}

/* Returns how long the slowest balloon driver would take to free the host's reclaimable pages. */
static sim_time time_to_reclaim(const struct oracle_run *oracle, uint32_t node)
{
    const struct state *state = oracle->state;
    int64_t pages_per_s = max_i64(state->slowest_bps / 8 / PAGE_BYTES, 1);
    return min_i64(host_of(oracle, node)->reclaimable_pages / pages_per_s, RECLAIM_MAX_S) * SIM_S;
}

/* Returns whether the VM has an instance on the node that the balancer may be unable to resize. */
static bool hinders_balancer(const struct oracle_run *oracle, uint32_t vm, uint32_t node)
{
    const struct state *state = oracle->state;
    const struct vm_instances *instances = instances_of(oracle, vm);
    for (uint32_t i = 0; i < instances->count; i++) {
        const struct instance *instance = &instances->items[i];
        if (instance->node != node) {
            continue;
        }
        if (!instance->running || instance->number == state->held[vm] ||
            impact_is_under_user_service(oracle, vm)) {
            return true;
        }
    }
    return false;
}

/* Returns the time since which nothing has hindered the node's memory balancer, plus GRACE_NS.
 * Returns SIM_NEVER if something hinders it now. */
static sim_time unhindered_since(const struct oracle_run *oracle, uint32_t node)
{
    const struct settling *settling = settling_of(oracle);
    if (!settling_has_healed(settling) || settling->is_over) {
        return SIM_NEVER;
    }
    for (uint32_t vm = 0; vm < oracle->scenario->vm_count; vm++) {
        if (hinders_balancer(oracle, vm, node)) {
            return SIM_NEVER;
        }
    }
    return max_i64(settling->disturbed_at, host_of(oracle, node)->changed_at) + GRACE_NS;
}

/* Checks that the host has not left guests short for too long (I1). Call it before changing the
 * host's figures. */
static void judge_shortage(struct oracle_run *oracle, uint32_t node, sim_time now)
{
    sim_time since = host_of(oracle, node)->withholding_since;
    sim_time limit = SHORTAGE_LIMIT_NS + time_to_reclaim(oracle, node);
    if (since < now - limit && unhindered_since(oracle, node) < now - limit) {
        oracle_check(
            oracle, now, false,
            "%s leaves a guest short of memory, although it has enough that nobody demands",
            oracle_node_name(oracle, node));
    }
}

/* Updates `withholding_since` after a change of the host's figures. */
static void note_shortage(const struct oracle_run *oracle, uint32_t node, sim_time now)
{
    struct host *host = host_of(oracle, node);
    bool is_withholding = host->shortage_pages > 0 && idle_pages(oracle, node) >= 0;
    host->withholding_since = is_withholding ? min_i64(host->withholding_since, now) : SIM_NEVER;
}

/* Adds a VM's shortage and reclaimable pages to its host's totals, or subtracts them if `sign`
 * is -1. */
static void count_vm(struct host *host, const struct scenario_vm *vm,
                     const struct memory_vm_fields *figures, int64_t sign)
{
    int64_t needed_pages = max_i64(min_i64(figures->demand, figures->maximum), figures->minimum);
    bool can_give_back =
        vm->guest.machine != SCENARIO_PC && vm->guest.balloon.driver == BALLOON_WORKS;
    if (figures->assigned > 0 && figures->driver == RT_BALLOON_WORKS) {
        host->shortage_pages += sign * max_i64(needed_pages - figures->assigned, 0);
        if (can_give_back) {
            host->reclaimable_pages += sign * max_i64(figures->assigned - needed_pages, 0);
        }
    }
}

/* Checks that the host has not left guests short of memory for too long, and then applies an
 * instance's new figures to the host's totals. */
static void take_vm(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    const struct memory_vm_fields *fields = record_fields(record);
    const struct memory_vm_fields before = memory_ledger_take(&state->ledger, record);
    uint32_t node = oracle_index(oracle, (uint32_t)fields->host, SCENARIO_NODE);
    uint32_t vm = oracle_index(oracle, record->origin, SCENARIO_VM);
    /* The VM has left, so it is no longer known whether its memory was held. */
    if (fields->assigned == 0) {
        host_of(oracle, node)->changed_at = record->time;
    }
    if (vm != SIM_NONE) {
        struct host *host = host_of(oracle, node);
        int64_t previous_shortage_pages = host->shortage_pages;
        judge_shortage(oracle, node, record->time);
        count_vm(host, &oracle->scenario->vms[vm], &before, -1);
        count_vm(host, &oracle->scenario->vms[vm], fields, 1);
        if (host->shortage_pages < previous_shortage_pages) {
            host->withholding_since = SIM_NEVER;
        }
        note_shortage(oracle, node, record->time);
    }
    if (before.assigned == 0 || fields->paged > 0) {
        host_of(oracle, node)->changed_at = record->time;
    }
}

static void take_host(void *context, const struct record *record)
{
    const struct memory_host_fields *fields = record_fields(record);
    uint32_t node = oracle_index(context, record->origin, SCENARIO_NODE);
    host_of(context, node)->free_pages = fields->free;
    note_shortage(context, node, record->time);
}

static void take_runs(void *context, const struct record *record)
{
    const struct instance *instance = instance_of(context, record);
    if (instance != NULL && instance->node != SIM_NONE) {
        host_of(context, instance->node)->changed_at = record->time;
    }
}

/* Notes whether a migration holds an instance's memory, which counts as a change on its host. */
static void take_held(void *context, const struct record *record)
{
    const struct state *state = ((const struct oracle_run *)context)->state;
    const struct memory_held_fields *fields = record_fields(record);
    const struct instance *instance = instance_of(context, record);
    take_runs(context, record);
    if (instance != NULL) {
        state->held[instance->vm] = fields->held != 0 ? instance->number : 0;
    }
}

static void take_ordered(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct migration_ordered_fields *fields = record_fields(record);
    struct state *state = oracle->state;
    if (oracle_migration(oracle, fields->request) == SIM_NONE) {
        state->automatic_migrations++;
    }
}

static void take_ended(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct migration_ended_fields *fields = record_fields(record);
    struct state *state = oracle->state;
    if (state->automatic_migrations > 0 && oracle_migration(oracle, fields->request) == SIM_NONE) {
        state->automatic_migrations--;
    }
}

/* Returns whether the node is required to find room for a VM of `pages` pages (I2). */
static bool must_admit(const struct oracle_run *oracle, uint32_t node, int64_t pages, sim_time now)
{
    const struct state *state = oracle->state;
    if (idle_pages(oracle, node) < pages || time_to_reclaim(oracle, node) >= RECLAIM_LIMIT_NS) {
        return false;
    }
    bool has_competitor = settling_of(oracle)->orders + state->automatic_migrations > 1;
    return !has_competitor && unhindered_since(oracle, node) < now;
}

/* Fails the oracle if a node refuses a VM for lack of memory although it is required to find
 * room. */
static void take_refused(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct vm_refused_fields *fields = record_fields(record);
    uint32_t node = oracle_index(oracle, (uint32_t)fields->host, SCENARIO_NODE);
    if (node != SIM_NONE && record_says(record, vm_error_text(VM_NO_MEMORY)) &&
        must_admit(oracle, node, fields->pages, record->time)) {
        oracle_check(oracle, record->time, false,
                     "%s refused %s for lack of memory, although it has enough that nobody demands",
                     oracle_node_name(oracle, node),
                     sim_origin_path(recorder_sim(oracle->recorder), record->origin));
    }
}

static void take_totals(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    for (uint32_t i = 0; i < oracle->scenario->node_count && !settling_of(oracle)->is_over; i++) {
        judge_shortage(context, i, record->time);
    }
}

static void *open_state(struct oracle_run *oracle)
{
    const struct scenario *scenario = oracle->scenario;
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    state->ledger.arena = oracle->arena;
    state->hosts = arena_alloc(oracle->arena, scenario->node_count * sizeof *state->hosts);
    state->held = arena_alloc(oracle->arena, scenario->vm_count * sizeof *state->held);
    state->slowest_bps = INT64_MAX;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        state->hosts[i].withholding_since = SIM_NEVER;
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        int64_t bps = scenario->vms[i].guest.balloon.rate_bps;
        if (bps > 0) {
            state->slowest_bps = min_i64(state->slowest_bps, bps);
        }
    }
    return state;
}

static const struct reading readings[] = {
    READS(memory_record_kinds[MEMORY_VM], take_vm),
    READS(memory_record_kinds[MEMORY_HOST], take_host),
    READS(memory_record_kinds[MEMORY_HELD], take_held),
    READS(vm_record_kinds[VM_RUNS], take_runs),
    READS(migration_record_kinds[MIGRATION_ORDERED], take_ordered),
    READS_INTO(migration_record_kinds[MIGRATION_ENDED], oracle_skip_reported, take_ended),
    READS(vm_record_kinds[VM_REFUSED], take_refused),
    READS(run_record_kinds[RUN_NODE_TOTALS], take_totals),
    {0},
};

const struct oracle_row idle_memory_tracker = {
    .part_of = &assigned_oracle, .readings = readings, .open = open_state};
