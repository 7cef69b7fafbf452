#include "checks/judge/judge.h"

#include "checks/judge/expectations/waivers.h"
#include "checks/judge/judge_private.h"
#include "language/part_names.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/fallible_calls.h"
#include "language/yaml/name_range.h"
#include "records/guest_records.h"
#include "records/power_state.h"
#include "records/run_records.h"
#include "sim/assert.h"
#include "vm/guest/io_records.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

const char *judge_step_word(enum judge_step step)
{
    static const char *const words[JUDGE_STEPS] = {
        "waiting", "connect", "configure", "reserve", "storage",   "pre-copy", "stop-copy",
        "save",    "disks",   "resume",    "restore", "post-copy", "done",
    };
    return words[step];
}

/* ---- which part a record speaks of ------------------------------------------------------------------------------------------ */

/* Paths of origins are names of parts, for link directions with a sign behind. Resolved once for each origin. */
struct scenario_part judge_part_named(const struct scenario *scenario, const char *path)
{
    char name[2 * NAME_BYTES_MAX + 32];
    size_t length = strlen(path);
    if (length > 0 && (path[length - 1] == '>' || path[length - 1] == '<')) {
        length--;
    }
    if (length >= sizeof name) {
        return (struct scenario_part){SCENARIO_NO_PART, SIM_NONE};
    }
    memcpy(name, path, length);
    name[length] = '\0';
    const struct scenario_name *entry = part_names_find(scenario, name);
    return entry != NULL ? entry->part : (struct scenario_part){SCENARIO_NO_PART, SIM_NONE};
}

struct scenario_part judge_part_of(struct judge *judge, uint32_t origin)
{
    if (origin >= judge->origin_count) {
        return (struct scenario_part){SCENARIO_NO_PART, SIM_NONE};
    }
    if (!judge->origins[origin].known) {
        const char *path = sim_origin_path(recorder_sim(judge->recorder), origin);
        judge->origins[origin].part = judge_part_named(judge->scenario, path);
        judge->origins[origin].known = true;
    }
    return judge->origins[origin].part;
}

uint32_t judge_touch(struct judge *judge, const struct record *record, enum scenario_part_kind kind)
{
    struct scenario_part part = judge_part_of(judge, record->origin);
    if (part.kind != kind) {
        return SIM_NONE;
    }
    judge_changed(judge, part);
    return part.index;
}

void *judge_find_item(void *context, const struct record *record)
{
    struct judge *judge = context;
    uint32_t index = judge_touch(judge, record, SCENARIO_ACTION);
    return index != SIM_NONE ? &judge->items[index] : NULL;
}

/* ---- actions and machines ------------------------------------------------------------------------------------------------------------- */

static void take_action_start(void *context, const struct record *record)
{
    struct judge_item *item = context;
    item->started_at = record->time;
    item->migration.started = record->time;
}

static uint32_t count_off(const struct judge *judge, const struct scenario_parts *machines)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < machines->count; i++) {
        const struct scenario_part part = machines->items[i];
        count += part.kind == SCENARIO_VM ? judge->vms[part.index].instances == 0
                                          : *judge_power_of(judge, part) == JUDGE_POWERED_DOWN;
    }
    return count;
}

static void take_fault_start(void *context, const struct record *record)
{
    struct judge *judge = context;
    uint32_t index = judge_touch(judge, record, SCENARIO_ACTION);
    if (index == SIM_NONE) {
        return;
    }
    struct judge_item *item = &judge->items[index];
    const struct fault_starts_fields *said = record_fields(record);
    if (said->kind == FAULT_FREEZE) {
        item->found_off = count_off(judge, &judge->scenario->timeline[index].action.fault.machines);
        item->is_freezing =
            item->found_off < judge->scenario->timeline[index].action.fault.machines.count;
    }
    if (item->fault_first == UINT64_MAX) {
        item->fault_first = record->id;
    }
    item->fault_last = record->id;
    if (said->kind >= 0 && said->kind < FAULT_KINDS &&
        (fault_table[said->kind].ways & FAULT_STRIKES) != 0 &&
        fault_call_error(&judge->scenario->timeline[index].action.fault) == CALL_ERROR_UNSET &&
        (said->kind != FAULT_FREEZE || item->is_freezing)) {
        item->hits++;
    }
}

static void take_fault_stop(void *context, const struct record *record)
{
    (void)record;
    ((struct judge_item *)context)->is_freezing = false;
}

static void take_fault_hits(void *context, const struct record *record)
{
    struct judge_item *item = context;
    const struct fault_hits_fields *said = record_fields(record);
    item->hits += (uint64_t)said->frames;
    item->met += (uint64_t)said->frames;
}

static void take_fault_met(void *context, const struct record *record)
{
    struct judge *judge = context;
    const struct fault_met_fields *said = record_fields(record);
    judge->items[judge_part_of(judge, record->origin).index].met += (uint64_t)said->count;
}

static void take_connections_hit(void *context, const struct record *record)
{
    struct judge_item *item = context;
    const struct connection_struck_fields *said = record_fields(record);
    item->hits += (uint64_t)said->count;
    item->met += (uint64_t)said->count;
}

static void take_action_end(void *context, const struct record *record)
{
    struct judge *judge = context;
    uint32_t index = judge_touch(judge, record, SCENARIO_ACTION);
    if (index == SIM_NONE || judge->items[index].ended_at != SIM_NEVER) {
        return;
    }
    struct judge_item *item = &judge->items[index];
    const struct action_ends_fields *said = record_fields(record);
    item->ended_at = record->time;
    item->outcome = (enum order_outcome)said->outcome;
    item->cause = (uint32_t)said->cause;
    if (item->how[0] == 0) { /* traffic has said more of it */
        snprintf(item->how, sizeof item->how, "%s", record->text);
    }
    if (scenario_action_moves_one(judge->scenario->timeline[index].kind)) {
        item->migration.given_up = true;
        judge_end_migration(judge, index, record->time,
                            result_with(item->migration.arrived ? OUTCOME_SUCCEEDED : item->outcome,
                                        item->cause, record->text));
        judge_migration_changed(judge, index);
    }
}

enum judge_power *judge_power_of(const struct judge *judge, struct scenario_part part)
{
    switch (part.kind) {
    case SCENARIO_NODE:
        return &judge->nodes[part.index];
    case SCENARIO_CLIENT:
        return &judge->clients[part.index];
    case SCENARIO_SAN:
        return &judge->sans[part.index];
    case SCENARIO_CONTROLLER:
        return &judge->controllers[part.index];
    default:
        return NULL;
    }
}

/* Whether a frozen machine is `changed`, or loses its power with that. */
static bool is_released(const struct judge *judge, struct scenario_part frozen,
                        struct scenario_part changed, enum power_state state)
{
    if (frozen.kind != SCENARIO_VM) {
        return scenario_same_part(frozen, changed) &&
               *judge_power_of(judge, frozen) == JUDGE_FROZEN;
    }
    const struct judge_vm *vm = &judge->vms[frozen.index];
    return vm->state == JUDGE_VM_FROZEN &&
           (scenario_same_part(frozen, changed) ||
            (state == POWER_STATE_OFF && changed.kind == SCENARIO_NODE &&
             changed.index == vm->node));
}

/* A loss of power or a thaw ends a freeze before its fault does. */
static void end_freezes(struct judge *judge, struct scenario_part changed,
                        const struct record *record)
{
    for (uint32_t i = 0; i < judge->scenario->item_count; i++) {
        struct judge_item *item = &judge->items[i];
        const struct scenario_parts *machines = &judge->scenario->timeline[i].action.fault.machines;
        for (uint32_t k = 0; item->is_freezing && k < machines->count; k++) {
            if (is_released(judge, machines->items[k], changed, power_state_of(record))) {
                item->released_at = item->released++ == 0 ? record->time : item->released_at;
                item->is_freezing = item->found_off + item->released < machines->count;
            }
        }
    }
}

static void take_machine(void *context, const struct record *record)
{
    struct judge *judge = context;
    struct scenario_part part = judge_part_of(judge, record->origin);
    enum power_state state = power_state_of(record);
    if (state == POWER_STATE_OFF || state == POWER_STATE_THAWED) {
        end_freezes(judge, part, record);
    }
    if (part.kind == SCENARIO_VM) {
        judge_take_vm_machine(judge, part, record);
        return;
    }
    enum judge_power *power = judge_power_of(judge, part);
    if (power == NULL) {
        return;
    }
    *power = state == POWER_STATE_OFF      ? JUDGE_POWERED_DOWN
             : state == POWER_STATE_FROZEN ? JUDGE_FROZEN
                                           : JUDGE_RUNNING;
    if (*power == JUDGE_POWERED_DOWN && part.kind == SCENARIO_NODE) {
        judge_end_with_node(judge, part.index, record->time);
    }
    judge_changed(judge, part);
}

static void take_vm_totals(void *context, const struct record *record)
{
    struct judge *judge = context;
    const struct vm_totals_fields *said = record_fields(record);
    struct scenario_part part = judge_part_of(judge, record->origin);
    if (part.kind == SCENARIO_VM) {
        judge->vms[part.index].pages_written = (uint64_t)said->stores;
        judge->vms[part.index].totals_known = true;
    }
}

static void take_vm_work(void *context, const struct record *record)
{
    struct judge *judge = context;
    struct scenario_part part = judge_part_of(judge, record->origin);
    if (part.kind == SCENARIO_VM) {
        judge_work_take(&judge->work[part.index], record);
    }
}

static void take_node_totals(void *context, const struct record *record)
{
    struct judge *judge = context;
    const struct node_totals_fields *said = record_fields(record);
    struct scenario_part part = judge_part_of(judge, record->origin);
    if (part.kind == SCENARIO_NODE) {
        judge->busy[part.index] = said->busy;
    }
}

static void take_node_guests(void *context, const struct record *record)
{
    struct judge *judge = context;
    const struct node_guests_fields *said = record_fields(record);
    struct scenario_part part = judge_part_of(judge, record->origin);
    if (part.kind == SCENARIO_NODE) {
        judge->guests[part.index] = said->served;
    }
}

static const struct reading readings[] = {
    READS_INTO(run_record_kinds[RUN_ACTION_STARTS], judge_find_item, take_action_start),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_action_end),
    READS(run_record_kinds[RUN_FAULT_STARTS], take_fault_start),
    READS_INTO(run_record_kinds[RUN_FAULT_STOPS], judge_find_item, take_fault_stop),
    READS_INTO(run_record_kinds[RUN_FAULT_HITS], judge_find_item, take_fault_hits),
    READS_INTO(run_record_kinds[RUN_CONNECTION], judge_find_item, take_connections_hit),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS(run_record_kinds[RUN_VM_TOTALS], take_vm_totals),
    READS(run_record_kinds[RUN_VM_WORK], take_vm_work),
    READS(run_record_kinds[RUN_NODE_TOTALS], take_node_totals),
    READS(run_record_kinds[RUN_NODE_GUESTS], take_node_guests),
    {0},
};

/* ---- the listener ------------------------------------------------------------------------------------------------------------------------ */

uint64_t judge_cause(const struct judge *judge)
{
    return judge->cause;
}

const struct scenario *judge_scenario(const struct judge *judge)
{
    return judge->scenario;
}

sim_time judge_now(const struct judge *judge)
{
    return judge->now;
}

void judge_advance(struct judge *judge, sim_time now)
{
    SIM_ASSERT(now >= judge->now);
    judge->now = now;
}

void judge_look_at(struct judge *judge, sim_time now)
{
    judge->now = now;
}

void judge_rest(struct judge *judge)
{
    judge_free_watches(judge);
    judge_free_expectations(judge);
    judge->finished = true;
}

/* Reads a record of detail that every run writes, whoever watches it. */
static void take_detail(void *context, const struct record *record)
{
    readings_take(context, record);
}

/* Subscribes to the records about guests that are not hashed, and so are not heard otherwise. */
static void listen_to_details(struct judge *judge, struct recorder *recorder)
{
    static const enum guest_record details[] = {GUEST_BUSIEST,        GUEST_CUT,
                                                GUEST_UNSYNCED,       GUEST_LOOKS,
                                                GUEST_PROGRAM,        GUEST_OPERATION_FAILS,
                                                GUEST_OBSERVED,       GUEST_PAGES_COMPARED,
                                                GUEST_STATE_COMPARED, GUEST_NESTED_CONSOLE,
                                                GUEST_CRASH_SITE,     GUEST_SYNC_FAILED};
    for (size_t i = 0; i < sizeof details / sizeof *details; i++) {
        uint32_t kind = recorder_kind_find(recorder, guest_record_kinds[details[i]].name);
        if (kind != SIM_NONE) {
            recorder_listen(recorder, kind, take_detail, judge->readings);
        }
    }

    const uint32_t quiesced = recorder_kind_find(recorder, io_record_kinds[IO_QUIESCED].name);
    if (quiesced != SIM_NONE) {
        recorder_listen(recorder, quiesced, take_detail, judge->readings);
    }
}

void judge_take(struct judge *judge, const struct record *record)
{
    if (judge->finished) { /* the world is being taken down: that is not what the run did */
        return;
    }
    if (record->id == 0) { /* of detail: written because somebody watches, which decides nothing */
        return;
    }
    judge->now = record->time;
    judge->cause = record->id;
    if (record->kind < judge->kind_count && judge->in_sequence[record->kind]) {
        judge_take_in_sequence(judge, record);
    }
    readings_take(judge->readings, record);
    judge_evaluate_changed(judge);
}

static void listen(void *context, const struct record *record)
{
    struct judge *judge = context;
    struct record copy;
    judge_take(judge, recorder_magnified(judge->recorder, record, &copy));
}

/* ---- life ----------------------------------------------------------------------------------------------------------------------------------- */

static void *take(size_t count, size_t bytes)
{
    void *memory = calloc(count > 0 ? count : 1, bytes);
    SIM_ASSERT(memory != NULL);
    return memory;
}

static void subscribe(struct judge *judge)
{
    judge->kind_count = recorder_kind_count(judge->recorder);
    judge->in_sequence = arena_alloc(&judge->arena, judge->kind_count * sizeof(bool));
    judge->readings = readings_new(&judge->arena, judge->recorder);
    readings_add(judge->readings, readings, judge, NULL);
    readings_add(judge->readings, judge_migration_readings, judge, NULL);
    readings_add(judge->readings, judge_traffic_readings, judge, NULL);
    readings_add(judge->readings, judge_guest_readings, judge, NULL);
    readings_add(judge->readings, judge_pc_readings, judge, NULL);
    readings_add(judge->readings, waiver_readings, judge, NULL);
    judge_open_facts(judge);
    /* Readings get no records of detail. */
    const uint32_t met = recorder_kind_find(judge->recorder, run_record_kinds[RUN_FAULT_MET].name);
    if (met != SIM_NONE) {
        recorder_listen(judge->recorder, met, take_fault_met, judge);
    }
}

void judge_add_items(struct judge *judge, uint32_t first)
{
    const struct scenario *scenario = judge->scenario;
    for (uint32_t i = first; i < scenario->item_count; i++) {
        judge_index_item(judge, i);
        judge->items[i].started_at = SIM_NEVER;
        judge->items[i].ended_at = SIM_NEVER;
        judge_video_init(&judge->items[i].video);
        judge->items[i].ping.last_reply = SIM_NEVER;
        judge->items[i].fault_first = UINT64_MAX;
        judge->items[i].migration.resumed_node = SIM_NONE;
        judge->items[i].migration.from_node = SIM_NONE;
        judge->items[i].migration.to_node = scenario_action_moves_one(scenario->timeline[i].kind)
                                                ? scenario->timeline[i].action.migrate.to
                                                : SIM_NONE;
        judge->items[i].migration.network = SIM_NONE;
        for (uint32_t s = 0; s < JUDGE_STEPS; s++) {
            judge->items[i].migration.step_at[s] = SIM_NEVER;
        }
    }
}

struct judge *judge_new(const struct scenario *scenario, struct recorder *recorder, struct sim *sim,
                        uint32_t origin)
{
    struct judge *judge = take(1, sizeof *judge);
    arena_init(&judge->arena);
    judge->scenario = scenario;
    judge->recorder = recorder;
    judge->sim = sim;
    judge->origin = origin;
    judge->origin_count = sim_origin_count(recorder_sim(recorder)) + scenario->item_room;
    judge->origins = take(judge->origin_count, sizeof *judge->origins);
    judge->items = take(scenario_item_capacity(scenario), sizeof *judge->items);
    judge->moves =
        arena_alloc(&judge->arena, scenario_item_capacity(scenario) * sizeof *judge->moves);
    judge->vms = take(scenario->vm_count, sizeof *judge->vms);
    judge->work = take(scenario->vm_count, sizeof *judge->work);
    judge->pcs = take(scenario->vm_count, sizeof *judge->pcs);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        judge_pc_init(&judge->pcs[i]);
    }
    judge->nodes = take(scenario->node_count, sizeof *judge->nodes);
    judge->busy = take(scenario->node_count, sizeof *judge->busy);
    judge->guests = take(scenario->node_count, sizeof *judge->guests);
    judge->clients = take(scenario->client_count, sizeof *judge->clients);
    judge->sans = take(scenario->san_count, sizeof *judge->sans);
    judge->controllers = take(scenario->controller_count, sizeof *judge->controllers);
    judge->links = take(scenario_wire_count(scenario), sizeof *judge->links);
    judge->networks = take(scenario->network_count, sizeof *judge->networks);
    judge->expectations = take(scenario->expect_count, sizeof *judge->expectations);
    judge_open_index(judge);
    judge_add_items(judge, 0);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        judge->vms[i].node = SIM_NONE;
        judge->vms[i].still_since = SIM_NEVER;
        judge->vms[i].arrived_at = SIM_NEVER;
    }
    judge_number_parts(judge);
    subscribe(judge);
    recorder_listen(recorder, SIM_NONE, listen, judge);
    listen_to_details(judge, recorder);
    return judge;
}

void judge_free(struct judge *judge)
{
    judge_free_settings(judge);
    judge_free_watches(judge);
    judge_free_expectations(judge);
    for (uint32_t i = 0; i < judge->scenario->item_count; i++) {
        free(judge->items[i].migration.rounds);
        histogram_close(&judge->items[i].latency.times);
        for (uint32_t s = 0; s < judge->items[i].stay_count; s++) {
            free(judge->items[i].stays[s].why);
        }
        free(judge->items[i].stays);
    }
    judge_close_facts(judge);
    arena_close(&judge->arena);
    free(judge->origins);
    free(judge->items);
    free(judge->vms);
    free(judge->work);
    free(judge->pcs);
    free(judge->nodes);
    free(judge->busy);
    free(judge->guests);
    free(judge->clients);
    free(judge->sans);
    free(judge->controllers);
    free(judge->links);
    free(judge->networks);
    free(judge->expectations);
    free(judge->readers);
    free(judge->sockets);
    free(judge);
}

void judge_cut_short(struct judge *judge)
{
    judge->cut_short = true;
}

void judge_end_after_failure(struct judge *judge)
{
    judge->cut_short = true;
    judge->ends_after_failure = true;
}

void judge_finish(struct judge *judge, sim_time now)
{
    judge->now = now;
    for (uint32_t i = 0; i < judge->scenario->item_count; i++) {
        struct judge_item *item = &judge->items[i];
        judge_video_finish(&item->video, item->ended_at != SIM_NEVER ? item->ended_at : now);
        /* A request waits for its answer as long as it takes: the one that is open counts, though it is not lost yet. */
        bool is_request = judge->scenario->timeline[i].kind == SCENARIO_REQUEST;
        sim_time until = item->ended_at != SIM_NEVER ? item->ended_at : now;
        if (is_request && item->ping.pending) {
            judge_take_unfinished(&item->latency, until - item->ping.asked_at);
        }
        if (item->ping.open && (is_request || item->ping.lost > 0)) {
            sim_time reply = item->ping.last_reply;
            judge_take_gap(item, until); /* the gap that nothing has closed */
            item->ping.last_reply = reply;
        }
    }
    judge_finish_index(judge);
    judge_finish_facts(judge);
    judge->over = true;
    judge_finish_expectations(judge);
}

/* ---- looking ----------------------------------------------------------------------------------------------------------------------------------- */

const struct judge_migration *judge_migration(const struct judge *judge, uint32_t item)
{
    return &judge->items[item].migration;
}

const struct judge_ping *judge_ping(const struct judge *judge, uint32_t item)
{
    return &judge->items[item].ping;
}

const struct judge_latency *judge_latency(const struct judge *judge, uint32_t item)
{
    return &judge->items[item].latency;
}

const struct judge_video *judge_video(const struct judge *judge, uint32_t item)
{
    return &judge->items[item].video;
}

const struct judge_pc *judge_pc(const struct judge *judge, uint32_t vm)
{
    return &judge->pcs[vm];
}

const struct judge_work *judge_work(const struct judge *judge, uint32_t vm)
{
    return &judge->work[vm];
}

const struct judge_vm *judge_vm(const struct judge *judge, uint32_t vm)
{
    return &judge->vms[vm];
}

sim_time judge_node_busy(const struct judge *judge, uint32_t node)
{
    SIM_ASSERT(node < judge->scenario->node_count);
    return judge->busy[node];
}

uint32_t judge_claimed_address(const struct judge *judge, uint32_t item)
{
    SIM_ASSERT(item < judge->scenario->item_count);
    return judge->items[item].claimed_address;
}

sim_time judge_node_guests(const struct judge *judge, uint32_t node)
{
    SIM_ASSERT(node < judge->scenario->node_count);
    return judge->guests[node];
}

sim_time judge_action_start(const struct judge *judge, uint32_t item)
{
    return judge->items[item].started_at;
}

sim_time judge_action_end(const struct judge *judge, uint32_t item, const char **how)
{
    *how = judge->items[item].how;
    return judge->items[item].ended_at;
}

const struct judge_item *judge_item(const struct judge *judge, uint32_t item)
{
    return &judge->items[item];
}

void judge_note_control(struct judge *judge, uint32_t item, struct control_result result)
{
    judge->items[item].control = result;
}

struct result judge_result(const struct judge *judge, uint32_t item)
{
    const struct judge_item *own = &judge->items[item];
    return (struct result){own->outcome, own->cause, own->how};
}
