/* checks/judge/cluster/judge_memory.c - the facts and properties of dynamic memory. */
#include "checks/judge/cluster/judge_memory.h"

#include "checks/judge/cluster/memory_ledger.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_guests.h"
#include "checks/judge/values.h"
#include "language/vms/scenario_memory.h"
#include "records/power_state.h"
#include "records/run_records.h"
#include "records/words/value_words.h"
#include "sim/basics.h"
#include "vm/hypervisor/vm_instance.h"

#include <string.h>

extern const struct facts facts_memory;

struct state {
    struct judge *judge;
    struct judge_memory *vms, *nodes;
    struct memory_ledger ledger;
    bool tracks, is_over;
};

const struct judge_memory *judge_memory(const struct judge *judge, struct scenario_part part)
{
    const struct state *state = judge_facts(judge, &facts_memory);
    return part.kind == SCENARIO_VM ? &state->vms[part.index] : &state->nodes[part.index];
}

bool judge_memory_refused(const struct judge *judge, uint32_t vm)
{
    return judge_memory(judge, (struct scenario_part){SCENARIO_VM, vm})->refused_by != SIM_NONE;
}

sim_time judge_spell_ns(const struct judge *judge, const struct judge_spell *spell)
{
    return spell->before_ns + (spell->holds ? judge_now(judge) - spell->since : 0);
}

bool judge_memory_slowed(const struct judge *judge, uint32_t vm)
{
    const struct judge_memory *memory =
        judge_memory(judge, (struct scenario_part){SCENARIO_VM, vm});
    sim_time paging =
        judge_spell_ns(judge, &memory->lacking) + judge_spell_ns(judge, &memory->paged);
    sim_time lost = judge_work(judge, vm)->stolen;
    /* Allow an extra second, because the guest's last disk wait ends after the shortage. */
    return paging > 0 && lost > 0 && lost <= paging + SIM_S;
}

/* ---- records ---- */

static void set_gauge(struct judge_gauge *gauge, int64_t bytes)
{
    if (!gauge->known || gauge->least >= bytes) {
        gauge->least = bytes;
    }
    if (!gauge->known || gauge->most <= bytes) {
        gauge->most = bytes;
    }
    gauge->now = bytes;
    gauge->known = true;
}

static void set_spell(struct judge_spell *spell, bool holds, sim_time now)
{
    if (spell->holds) {
        spell->before_ns += now - spell->since;
    }
    spell->since = now;
    spell->holds = holds;
}

/* Updates a VM's facts from the ledger entry of its current instance. */
static void follow_instance(struct state *state, uint32_t index, sim_time now)
{
    struct judge_memory *vm = &state->vms[index];
    const struct memory_vm_fields *said = memory_ledger_entry(&state->ledger, vm->instance);
    int64_t lacks = (said->demand - said->assigned) * PAGE_BYTES;
    vm->assigned.now = vm->demand.now = 0;
    if (said->assigned > 0) {
        set_gauge(&vm->assigned, said->assigned * PAGE_BYTES);
    }
    if (said->demand > 0) {
        set_gauge(&vm->demand, said->demand * PAGE_BYTES);
    }
    if (lacks > 0) {
        vm->lacked_most = max_i64(vm->lacked_most, lacks);
        vm->at_maximum = vm->at_maximum || said->assigned == said->maximum;
    }
    vm->driver = (enum rt_balloon)said->driver;
    set_spell(&vm->lacking, lacks > 0, now);
    set_spell(&vm->paged, said->paged > 0, now);
    judge_time_passes(state->judge, (struct scenario_part){SCENARIO_VM, index});
}

/* Returns the guest's demand in pages, or its assigned memory if the demand is unknown. */
static int64_t demand_of(const struct memory_vm_fields *said)
{
    return said->demand > 0 ? said->demand : said->assigned;
}

/* Applies a change in an instance's assigned memory and demand to its node's totals, and to the
 * VM's facts if it is the current instance. */
static void take_vm(void *context, const struct record *record)
{
    struct state *state = context;
    const struct memory_vm_fields *said = record_fields(record);
    const struct memory_vm_fields before = memory_ledger_take(&state->ledger, record);
    struct scenario_part host = judge_part_of(state->judge, (uint32_t)said->host);
    struct judge_memory *node = &state->nodes[host.index];
    int64_t grown = said->assigned - before.assigned;
    set_gauge(&node->assigned, node->assigned.now + grown * PAGE_BYTES);
    set_gauge(&node->demand,
              node->demand.now + (demand_of(said) - demand_of(&before)) * PAGE_BYTES);
    judge_changed(state->judge, host);
    uint32_t vm = judge_touch(state->judge, record, SCENARIO_VM);
    if (vm != SIM_NONE && state->vms[vm].instance == said->instance) {
        follow_instance(state, vm, record->time);
    }
}

static void take_host(void *context, const struct record *record)
{
    struct state *state = context;
    const struct memory_host_fields *said = record_fields(record);
    struct judge_memory *node = &state->nodes[judge_touch(state->judge, record, SCENARIO_NODE)];
    set_gauge(&node->free, said->free * PAGE_BYTES);
    node->assigned.known = node->demand.known = true;
}

static void take_machine(void *context, const struct record *record)
{
    struct state *state = context;
    uint32_t node = judge_touch(state->judge, record, SCENARIO_NODE);
    if (node != SIM_NONE) {
        state->nodes[node].is_off = power_state_of(record) == POWER_STATE_OFF;
    }
}

/* Makes the VM's memory facts follow the instance that now runs, and clears `refused_by`. */
static void take_runs(void *context, const struct record *record)
{
    struct state *state = context;
    const struct vm_runs_fields *said = record_fields(record);
    uint32_t vm = judge_touch(state->judge, record, SCENARIO_VM);
    if (vm != SIM_NONE) {
        state->vms[vm].instance = said->instance;
        state->vms[vm].refused_by = SIM_NONE;
        follow_instance(state, vm, record->time);
    }
}

/* Notes which node has refused a VM for lack of memory. */
static void take_refused(void *context, const struct record *record)
{
    struct state *state = context;
    const struct vm_refused_fields *said = record_fields(record);
    uint32_t vm = judge_touch(state->judge, record, SCENARIO_VM);
    if (vm == SIM_NONE || state->is_over || !record_says(record, vm_error_text(VM_NO_MEMORY))) {
        return;
    }
    struct judge_memory *memory = &state->vms[vm];
    memory->last_refused_by = judge_part_of(state->judge, (uint32_t)said->host).index;
    if (state->tracks && memory->assigned.now == 0) {
        memory->refused_by = memory->last_refused_by;
    }
}

static void *if_listening(void *context, const struct record *record)
{
    struct state *state = context;
    (void)record;
    return state->tracks && !state->is_over ? state : NULL;
}

static const struct reading readings[] = {
    READS_INTO(memory_record_kinds[MEMORY_VM], if_listening, take_vm),
    READS_INTO(memory_record_kinds[MEMORY_HOST], if_listening, take_host),
    READS_INTO(run_record_kinds[RUN_MACHINE], if_listening, take_machine),
    READS_INTO(vm_record_kinds[VM_RUNS], if_listening, take_runs),
    READS(vm_record_kinds[VM_REFUSED], take_refused),
    {0},
};

/* ---- properties ---- */

enum {
    ASSIGNED,
    ASSIGNED_MIN,
    ASSIGNED_MAX,
    DEMAND,
    DEMAND_MAX,
    FREE,
    FREE_MIN,
    PRESSURE,
    SHORT_FOR,
    PAGED_FOR,
    BALLOON
};

#define VM   PROPERTY_CLASS(SCENARIO_VM)
#define NODE PROPERTY_CLASS(SCENARIO_NODE)

static const struct property_row rows[] = {
    {VM | NODE, "memory.assigned", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_DISK_BYTES), .id = ASSIGNED,
     .meaning = "RAM that the VM has now; of a node, that all its VMs have."},
    {VM, "memory.assigned.min", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_DISK_BYTES), .id = ASSIGNED_MIN,
     .meaning = "The least that it had while it was on."},
    {VM | NODE, "memory.assigned.max", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_DISK_BYTES), .id = ASSIGNED_MAX,
     .meaning = "The most memory that was assigned."},
    {VM | NODE, "memory.demand", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_DISK_BYTES), .id = DEMAND,
     .meaning = "Memory that the guest needs now; of a node, that all its guests need."},
    {VM | NODE, "memory.demand.max", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_DISK_BYTES), .id = DEMAND_MAX, .meaning = "The highest demand."},
    {VM | NODE, "memory.pressure", IN_UNIT(QUANTITY_SHARE, FINAL_STATE),
     MEASURES(LACK_WORK, GAUGE_STATE), UNTRUSTED(FIGURE_RATE), .id = PRESSURE,
     .meaning = "Demand divided by assigned memory. Above 100% guests are paging."},
    {NODE, "memory.free", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_DISK_BYTES), .id = FREE,
     .meaning = "RAM that it could assign now. Like all of `memory.*`, it has a value only if some "
                "VM has `dynamic-memory` or a `demand`."},
    {NODE, "memory.free.min", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_DISK_BYTES), .id = FREE_MIN, .meaning = "The least that was free."},
    {VM, "memory.short-for", IN_UNIT(QUANTITY_TIME, OPEN_GROWING), MEASURES(LACK_WORK, GAUGE_TIME),
     UNTRUSTED(FIGURE_MIGRATION), .id = SHORT_FOR, .grows = true,
     .meaning = "Total time in which it had less than its demand."},
    {VM, "memory.smart-paging", IN_UNIT(QUANTITY_TIME, OPEN_GROWING),
     MEASURES(LACK_WORK, GAUGE_TIME), UNTRUSTED(FIGURE_MIGRATION), .id = PAGED_FOR, .grows = true,
     .meaning = "Total time in which its host kept a part of its startup memory on disk."},
    {VM, "memory.balloon", IN_WORDS(balloon_words), NO_LACK, UNTRUSTED(FIGURE_EXACT), .id = BALLOON,
     .meaning = "The state of its balloon driver."},
    {0},
};

static struct expression_value number_if(bool known, int64_t value)
{
    return known ? value_number(value) : value_unknown();
}

static struct expression_value value_of(const struct judge *judge, struct scenario_part part,
                                        const struct property_row *property)
{
    const struct judge_memory *memory = judge_memory(judge, part);
    const struct judge_gauge *assigned = &memory->assigned, *demand = &memory->demand;
    const struct state *state = judge_facts(judge, &facts_memory);

    switch (property->id) {
    case ASSIGNED:
        return number_if(state->tracks, assigned->now);
    case ASSIGNED_MIN:
        return number_if(assigned->known, assigned->least);
    case ASSIGNED_MAX:
        return number_if(state->tracks, assigned->most);
    case DEMAND:
        return number_if(demand->known, demand->now);
    case DEMAND_MAX:
        return number_if(demand->known, demand->most);
    case FREE:
        return number_if(memory->free.known, memory->is_off ? 0 : memory->free.now);
    case FREE_MIN:
        return number_if(memory->free.known, memory->free.least);
    case PRESSURE:
        return demand->now == 0 || assigned->now == 0
                   ? value_unknown()
                   : value_number(demand->now / PAGE_BYTES * 10000 / (assigned->now / PAGE_BYTES) *
                                  (QUANTITY_WHOLE_PPB / 10000));
    case SHORT_FOR:
        return number_if(state->tracks, judge_spell_ns(judge, &memory->lacking));
    case PAGED_FOR:
        return number_if(state->tracks, judge_spell_ns(judge, &memory->paged));
    default:
        return assigned->known ? value_word(balloon_words[memory->driver]) : value_unknown();
    }
}

static sim_time since_of(const struct judge *judge, struct scenario_part part,
                         const struct property_row *property)
{
    const struct judge_memory *memory = judge_memory(judge, part);
    const struct judge_spell *spell = property->id == SHORT_FOR ? &memory->lacking : &memory->paged;
    return spell->holds ? spell->since - spell->before_ns : SIM_NEVER;
}

/* ---- setup and end of the run ---- */

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    state->judge = judge;
    state->vms = arena_alloc(arena, scenario->vm_count * sizeof *state->vms);
    state->nodes = arena_alloc(arena, scenario->node_count * sizeof *state->nodes);
    state->ledger.arena = arena;
    state->tracks = scenario_tracks_memory(scenario);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        state->vms[i].refused_by = state->vms[i].last_refused_by = SIM_NONE;
    }
    return state;
}

static void finish(void *context, sim_time now)
{
    struct state *state = context;
    (void)now;
    state->is_over = true;
}

const struct facts facts_memory = {
    .open = open_state,
    .readings = readings,
    .finish = finish,
    .properties = {.rows = rows, .value = value_of, .since = since_of},
};
