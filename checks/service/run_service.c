/* checks/service/run_service.c - follows the states that no other fact keeps, and joins all lacks in
 * one record. */
#include "checks/service/run_service.h"

#include "checks/checks_plug.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_causes.h"
#include "checks/judge/judge_private.h"
#include "checks/service/service_private.h"
#include "cluster/disks/disks_records.h"
#include "cluster/storage/storage_records.h"
#include "language/timeline/scenario_timeline.h"
#include "records/guest_records.h"
#include "records/run_records.h"
#include "vm/guest/cpu_waits.h"
#include "vm/hypervisor/memory_records.h"
#include "vm/pc_records.h"
#include "vm/vm_records.h"

#include <stdlib.h>

extern const struct facts facts_service;

/* The states that are followed, each for all subjects of one kind. */
enum watch {
    WATCH_STORAGE,
    WATCH_IDLE_STORAGE, /* Its intervals are no lacks. */
    WATCH_LINKS,
    WATCH_MEMORY,
    WATCH_SERVICES,
    WATCH_VOLUME,
    WATCH_HOLDER,
    WATCHES
};

static const enum lack_subject_kind subjects_of[WATCHES] = {
    [WATCH_STORAGE] = SUBJECT_VM,      [WATCH_MEMORY] = SUBJECT_VM,
    [WATCH_SERVICES] = SUBJECT_VM,     [WATCH_VOLUME] = SUBJECT_VOLUME,
    [WATCH_HOLDER] = SUBJECT_RESOURCE, [WATCH_LINKS] = SUBJECT_VM,
    [WATCH_IDLE_STORAGE] = SUBJECT_VM,
};

struct state {
    struct judge *judge;
    struct lack_record intervals;   /* In the order of their starts. */
    struct lack_record idle_losses; /* Those of WATCH_IDLE_STORAGE. */
    /* For each watch and subject: 1 + the index of the interval that lasts, or 0. */
    uint32_t *lasting[WATCHES];
    uint32_t lasting_count[WATCHES];
    struct storage_losses losses;
    uint32_t *lossy_by; /* For each link. */
    bool has_lossy_link;
    struct cpu_shortages shortages;
    bool **was_off; /* For each fault of machines that has begun, and each of those machines. */
    struct arena *arena;
};

struct scenario_part run_service_part(struct lack_subject subject)
{
    static const enum scenario_part_kind kinds[] = {[SUBJECT_VM] = SCENARIO_VM,
                                                    [SUBJECT_RESOURCE] = SCENARIO_RESOURCE,
                                                    [SUBJECT_VOLUME] = SCENARIO_VOLUME,
                                                    [SUBJECT_DRIVE] = SCENARIO_DISK};
    return (struct scenario_part){kinds[subject.kind], subject.index};
}

struct lack_interval lack_interval_of(const struct judge *judge, struct lack_subject subject,
                                      enum lack_reason reason, sim_time from, sim_time until)
{
    const sim_time end = until != SIM_NEVER ? until : judge_now(judge);
    return (struct lack_interval){.subject = subject,
                                  .from = from,
                                  .until = end,
                                  .has_ended = until != SIM_NEVER,
                                  .cause = {.reason = reason, .item = SIM_NONE},
                                  .prolonged = {.reason = BY_NOTHING, .item = SIM_NONE},
                                  .amount = end - from,
                                  .node = SIM_NONE};
}

/* ---- during the run ---- */

static uint32_t subject_count(const struct judge *judge, enum watch watch)
{
    const struct scenario_part any = run_service_part((struct lack_subject){subjects_of[watch], 0});
    return scenario_part_count(judge_scenario(judge), any.kind);
}

static struct lack_state present_state(const struct state *state, enum watch watch, uint32_t index)
{
    switch (watch) {
    case WATCH_STORAGE:
        return disks_state_of_vm(state->judge, &state->losses, index);
    case WATCH_IDLE_STORAGE:
        return disks_state_of_idle_vm(state->judge, &state->losses, index);
    case WATCH_LINKS:
        return state->has_lossy_link ? reachability_state(state->judge, state->lossy_by, index)
                                     : (struct lack_state){.reason = BY_NOTHING};
    case WATCH_MEMORY:
        return work_state(state->judge, index);
    case WATCH_SERVICES:
        return judge_scenario(state->judge)->has_servers
                   ? checks_plug()->services_state(state->judge, index)
                   : (struct lack_state){.reason = BY_NOTHING};
    case WATCH_VOLUME:
        return disks_state_of_volume(state->judge, index);
    case WATCH_HOLDER:
    case WATCHES:
        break;
    }
    return running_state_of_resource(state->judge, index);
}

/* Begins or ends the interval of one subject. An interval keeps its first reason and cause. Another
 * cause that takes over is its second. */
static void look(struct state *state, enum watch watch, uint32_t index)
{
    const struct lack_state present = present_state(state, watch, index);
    const sim_time now = judge_now(state->judge);
    uint32_t *lasting = &state->lasting[watch][index];
    struct lack_record *intervals =
        watch == WATCH_IDLE_STORAGE ? &state->idle_losses : &state->intervals;
    if (*lasting == 0 && present.reason != BY_NOTHING) {
        const struct lack_subject subject = {subjects_of[watch], index};
        struct lack_interval begun =
            lack_interval_of(state->judge, subject, present.reason, now, SIM_NEVER);
        begun.part = present.part;
        begun.network = present.network;
        begun.cause.item = watch == WATCH_SERVICES || watch == WATCH_HOLDER
                               ? judge_present_root(state->judge)
                               : present.item;
        begun.node = subject.kind == SUBJECT_VM ? judge_vm(state->judge, index)->node : SIM_NONE;
        lack_record_add(intervals, begun);
        *lasting = intervals->count;
        state->lasting_count[watch]++;
    } else if (*lasting != 0 && present.reason == BY_NOTHING) {
        intervals->items[*lasting - 1].until = now;
        intervals->items[*lasting - 1].has_ended = true;
        *lasting = 0;
        state->lasting_count[watch]--;
    } else if (*lasting != 0 && watch == WATCH_STORAGE && present.item != SIM_NONE &&
               present.item != intervals->items[*lasting - 1].cause.item) {
        intervals->items[*lasting - 1].prolonged =
            (struct lack_cause){.reason = present.reason, .item = present.item};
    }
}

static void look_at_all(struct state *state, enum watch watch)
{
    const uint32_t count = subject_count(state->judge, watch);
    for (uint32_t i = 0; i < count; i++) {
        look(state, watch, i);
    }
}

/* Takes a record that may change which VMs have their storage. Nothing can have changed while all
 * storage is in service. */
static void take_storage(void *context, const struct record *record)
{
    struct state *state = context;
    (void)record;
    if (state->losses.count > 0 || state->lasting_count[WATCH_VOLUME] > 0 ||
        state->lasting_count[WATCH_STORAGE] > 0 || state->lasting_count[WATCH_IDLE_STORAGE] > 0) {
        look_at_all(state, WATCH_STORAGE);
        look_at_all(state, WATCH_IDLE_STORAGE);
    }
}

static void take_item(void *context, const struct record *record)
{
    struct state *state = context;
    const struct scenario_part item = judge_part_of(state->judge, record->origin);
    if (item.kind == SCENARIO_ACTION &&
        judge_scenario(state->judge)->timeline[item.index].kind == SCENARIO_FAULT) {
        disks_find_losses(state->judge, &state->losses);
        take_storage(state, record);
        state->has_lossy_link = reachability_find_lossy_links(state->judge, state->lossy_by);
        look_at_all(state, WATCH_LINKS);
    }
}

/* Notes which machines of a fault are off before it acts. */
static void take_item_start(void *context, const struct record *record)
{
    struct state *state = context;
    const struct scenario_part part = judge_part_of(state->judge, record->origin);
    const struct scenario_item *item =
        part.kind == SCENARIO_ACTION ? &judge_scenario(state->judge)->timeline[part.index] : NULL;
    if (item != NULL && item->kind == SCENARIO_FAULT &&
        item->action.fault.target == SCENARIO_FAULT_MACHINE) {
        const struct scenario_parts *machines = &item->action.fault.machines;
        bool *was_off = arena_alloc(state->arena, machines->count * sizeof(bool));
        for (uint32_t i = 0; i < machines->count; i++) {
            const struct scenario_part each = machines->items[i];
            was_off[i] = each.kind == SCENARIO_VM
                             ? judge_vm(state->judge, each.index)->instances == 0
                             : *judge_power_of(state->judge, each) == JUDGE_POWERED_DOWN;
        }
        state->was_off[part.index] = was_off;
    }
    take_item(state, record);
}

bool service_target_was_off(const struct judge *judge, uint32_t item, uint32_t target)
{
    const struct state *state = judge_facts(judge, &facts_service);
    return state->was_off[item] != NULL && state->was_off[item][target];
}

static void take_machine(void *context, const struct record *record)
{
    struct state *state = context;
    const enum scenario_part_kind kind = judge_part_of(state->judge, record->origin).kind;
    if (kind == SCENARIO_SAN || kind == SCENARIO_CONTROLLER) {
        disks_find_losses(state->judge, &state->losses);
    }
    if (state->has_lossy_link) {
        look_at_all(state, WATCH_LINKS);
    }
    take_storage(state, record);
}

static void take_mirror(void *context, const struct record *record)
{
    struct state *state = context;
    look(state, WATCH_VOLUME, judge_part_of(state->judge, record->origin).index);
    take_storage(state, record);
}

static void take_vm(void *context, const struct record *record)
{
    struct state *state = context;
    const struct scenario_part vm = judge_part_of(state->judge, record->origin);
    if (vm.kind == SCENARIO_VM) {
        look(state, WATCH_STORAGE, vm.index);
        look(state, WATCH_IDLE_STORAGE, vm.index);
        look(state, WATCH_LINKS, vm.index);
        look(state, WATCH_MEMORY, vm.index);
        look(state, WATCH_SERVICES, vm.index);
    }
    look_at_all(state, WATCH_HOLDER);
}

static void take_cpu_wait(void *context, const struct record *record)
{
    struct state *state = context;
    work_take_wait(&state->shortages, state->judge, record);
}

static void take_cpu_stolen(void *context, const struct record *record)
{
    struct state *state = context;
    work_take_stolen(&state->shortages, state->judge, record);
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_ACTION_STARTS], take_item_start),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_item),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS(run_record_kinds[RUN_MIRROR_STATE], take_mirror),
    READS(storage_record_kinds[STORAGE_DISK_PLACED], take_storage),
    READS(disks_record_kinds[DISKS_CHANGED], take_storage),
    READS(vm_record_kinds[VM_RUNS], take_vm),
    READS(vm_record_kinds[VM_GONE], take_vm),
    READS(memory_record_kinds[MEMORY_VM], take_vm),
    READS(pc_record_kinds[PC_STOPPED], take_vm),
    READS(guest_record_kinds[GUEST_BOOTS], take_vm),
    READS(guest_record_kinds[GUEST_SERVICE], take_vm),
    READS(guest_record_kinds[GUEST_RESOURCE], take_vm),
    {0},
};

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    state->judge = judge;
    state->arena = arena;
    state->was_off = (bool **)arena_alloc(arena, scenario_item_capacity(scenario) * sizeof(bool *));
    for (enum watch watch = 0; watch < WATCHES; watch++) {
        state->lasting[watch] = arena_alloc(arena, subject_count(judge, watch) * sizeof(uint32_t));
    }
    state->lossy_by = arena_alloc(arena, (scenario->link_count + 1) * sizeof(uint32_t));
    state->shortages.latest = arena_alloc(arena, scenario->vm_count * sizeof(struct cpu_shortage));

    /* Readings get no records of detail. */
    const uint32_t kind =
        recorder_kind_find(judge->recorder, cpu_wait_record_kinds[CPU_WAITED].name);
    if (kind != SIM_NONE) {
        recorder_listen(judge->recorder, kind, take_cpu_wait, state);
        recorder_listen(judge->recorder,
                        recorder_kind_find(judge->recorder, cpu_wait_record_kinds[CPU_STOLEN].name),
                        take_cpu_stolen, state);
    }
    return state;
}

static void close_state(void *context)
{
    struct state *state = context;
    lack_record_close(&state->intervals);
    lack_record_close(&state->shortages.earlier);
    lack_record_close(&state->shortages.stolen);
    free(state->losses.items);
    free(state->losses.causes);
    lack_record_close(&state->idle_losses);
}

static const struct property_row rows[] = {{0}};

const struct facts facts_service = {
    .open = open_state, .readings = readings, .close = close_state, .properties = {.rows = rows}};

/* ---- the whole record ---- */

/* Adds the intervals that were followed. The plug `add_lacks` tells which services are down at present. */
static void add_followed(struct lack_record *record, const struct judge *judge,
                         const struct lack_record *followed)
{
    for (uint32_t i = 0; i < followed->count; i++) {
        struct lack_interval each = followed->items[i];
        if (!each.has_ended) {
            each.until = judge_now(judge);
        }
        each.amount = each.until - each.from;
        if (each.has_ended ? each.amount > 0 : each.lack != LACK_SERVICES) {
            lack_record_add(record, each);
        }
    }
}

struct lack_record run_service_record(const struct judge *judge)
{
    const struct state *state = judge_facts(judge, &facts_service);
    struct lack_record record = {0};
    add_followed(&record, judge, &state->intervals);
    running_add(&record, judge);
    disks_add(&record, judge);
    reachability_add(&record, judge);
    if (judge_scenario(judge)->has_servers) {
        checks_plug()->add_lacks(&record, judge);
    }
    data_add(&record, judge);
    lack_record_sort(&record);

    work_add(&record, judge, &state->shortages);
    struct lack_record idle_losses = {0};
    add_followed(&idle_losses, judge, &state->idle_losses);
    causes_find(&record, judge, &idle_losses);
    lack_record_close(&idle_losses);
    if (judge_scenario(judge)->has_servers) {
        checks_plug()->find_causes(&record, judge);
    }
    return record;
}
