/* checks/judge/storage/judge_volumes.c - facts and properties of shared volumes. */
#include "checks/judge/storage/judge_volumes.h"

#include "checks/judge/cluster/judge_cluster.h"
#include "checks/judge/facts.h"
#include "checks/judge/storage/judge_layouts.h"
#include "checks/judge/storage/judge_shares.h"
#include "checks/judge/storage/judge_snapshots.h"
#include "checks/judge/values.h"
#include "cluster/snapshots/snapshots_records.h"
#include "language/files/volume_files.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_networks.h"
#include "language/scale/scale.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_vms.h"
#include "records/power_state.h"
#include "records/run_records.h"
#include "records/words/value_words.h"
#include "vm/vm_records.h"

#include <string.h>

extern const struct facts facts_volumes;

/* The pauses of a longer change of coordinator count as ordinary events. */
#define HAND_OVER_NS SIM_S

struct state {
    struct judge *judge;
    const struct scenario *scenario;
    struct arena *arena;
    struct judge_volume *volumes;
    struct judge_held_vm *vms;
    enum csv_event *last_events; /* by node */
    sim_time *frozen_since;      /* When each node was frozen; 0 if it is not. */
    struct volume_event *events, **events_end;
    /* The node, volume and access that the current record is about; set by `focus`. */
    uint32_t node, index;
    struct judge_volume *volume;
    struct judge_access *access;
    /* For each volume, by how much a scaled run overstates its size and free space
     * (language/scale/scale_room.c). */
    struct {
        int64_t size, free;
    } *added;
    int64_t *said_free_bytes; /* For each volume, the figure of its latest record. */
};

/* Returns `bytes` minus `by`, but at least 0. */
static uint64_t less(int64_t bytes, int64_t by)
{
    return bytes > by ? (uint64_t)(bytes - by) : 0;
}

/* Computes by how much a scaled run overstates the size and free space of each volume. */
static void find_added(struct state *state, const struct scenario *scenario, struct arena *arena)
{
    const int64_t scale = scale_of(scenario);
    state->added = arena_alloc(arena, (scenario->volume_count + 1) * sizeof *state->added);
    for (uint32_t i = 0; scale > 1 && i < scenario->volume_count; i++) {
        const struct scale_room room =
            scale_room(scenario, (struct scenario_part){SCENARIO_VOLUME, i});
        state->added[i].size = scale * (room.fixed_bytes + room.spare_bytes);
        state->added[i].free = scale * room.unused_bytes;
    }
}

/* Sets the free space of a volume to what it would be at full size. */
static void update_free(const struct state *state, uint32_t volume)
{
    const struct scenario *scenario = state->scenario;
    const struct scenario_part place = {SCENARIO_VOLUME, volume};
    int64_t bytes = state->said_free_bytes[volume];
    for (uint32_t i = 0; scale_of(scenario) > 1 && i < scenario->vm_count; i++) {
        const struct judge_snapshots *snapshots = judge_snapshots(state->judge, i);
        if (snapshots != NULL && scenario_same_part(scenario->vms[i].folder.on, place)) {
            bytes += (int64_t)judge_snapshots_excess_bytes(snapshots);
        }
    }
    state->volumes[volume].free_bytes = less(bytes, state->added[volume].free);
}

/* Returns the node's cluster, or NULL if it has none. */
static const struct scenario_cluster *cluster_of(const struct scenario *scenario, uint32_t node)
{
    uint32_t index = node != SIM_NONE ? scenario->nodes[node].cluster : SIM_NONE;
    return index != SIM_NONE ? &scenario->clusters[index] : NULL;
}

/* ---- readings ------------------------------------------------------------------------------- */

/* Selects a node and a volume of its cluster as the subject of the current record, and marks the
 * volume as changed. */
static void focus(struct state *state, uint32_t node, uint32_t number)
{
    const struct scenario_cluster *cluster = cluster_of(state->scenario, node);
    state->node = node;
    state->index = cluster->first_volume + number;
    state->volume = &state->volumes[state->index];
    state->volume->cluster = judge_cluster(state->judge, state->scenario->nodes[node].cluster);
    state->access = &state->volume->access[scenario_member_of(cluster, node)];
    judge_changed(state->judge, (struct scenario_part){SCENARIO_VOLUME, state->index});
}

static void *find_volume(void *context, const struct record *record)
{
    struct state *state = context;
    const struct volume_mounted_fields *said = record_fields(record);
    focus(state, judge_touch(state->judge, record, SCENARIO_NODE), (uint32_t)said->number);
    return state;
}

static struct volume_event *add_event(struct state *state, enum csv_record kind,
                                      const struct record *record)
{
    struct volume_event *event = arena_alloc(state->arena, sizeof *event);
    *event = (struct volume_event){
        .at = record->time, .kind = kind, .volume = state->index, .node = state->node};
    memcpy(&event->said, record_fields(record), sizeof event->said);
    *state->events_end = event;
    state->events_end = &event->next;
    return event;
}

/* Notes that the volume has lost its coordinator. If the coordinator is frozen, the vacancy
 * counts from the freeze. */
static void vacate(struct state *state, struct judge_volume *volume, sim_time now)
{
    if (volume->coordinator != SIM_NONE) {
        sim_time frozen = state->frozen_since[volume->coordinator];
        judge_changed(state->judge, (struct scenario_part){SCENARIO_NODE, volume->coordinator});
        volume->former = volume->coordinator;
        volume->coordinator = SIM_NONE;
        volume->vacant_since = frozen != 0 ? frozen : now;
    }
}

static void note_vacancy(struct judge_volume *volume, sim_time now)
{
    if (now - volume->vacant_since > volume->longest_vacancy_ns) {
        volume->longest_vacancy_ns = now - volume->vacant_since;
    }
}

/* Returns how long a clean change of the current volume's coordinator may take. */
static sim_time hand_over_ns(const struct state *state)
{
    return HAND_OVER_NS + scenario_volume_change_ns(state->scenario->volumes[state->index]);
}

/* Marks the nodes' recent pause events as part of a clean change of coordinator. */
static void mark_hand_over(struct judge_volume *volume)
{
    for (uint32_t member = 0; member < MEMBERS_MAX; member++) {
        struct volume_event *last = volume->access[member].last_event;
        if (last != NULL && last->said.access.state == CSV_PAUSED &&
            last->said.access.reason == CSV_NO_COORDINATOR &&
            last->at >= volume->vacant_since - HAND_OVER_NS) {
            last->is_of_hand_over = true;
        }
    }
}

/* Notes a volume's new coordinator, size and free space, and for a takeover how long it had no
 * coordinator. Ignores a mount whose epoch is not newer. */
static void take_mounted(void *context, const struct record *record)
{
    struct state *state = context;
    const struct volume_mounted_fields *said = record_fields(record);
    struct judge_volume *volume = state->volume;
    if (said->epoch <= volume->epoch) {
        return;
    }
    vacate(state, volume, record->time - said->fence - said->mount);
    if (volume->mounts++ > 0) {
        note_vacancy(volume, record->time);
        struct volume_event *event = add_event(state, CSV_RECORD_MOUNTED, record);
        event->vacant_ns = record->time - volume->vacant_since;
        event->former = volume->former;
    }
    if (volume->was_given_up && record->time - volume->vacant_since <= hand_over_ns(state)) {
        mark_hand_over(volume);
    }
    volume->was_given_up = false;
    volume->coordinator = state->node;
    volume->epoch = said->epoch;
    volume->bytes = less(said->size, state->added[state->index].size);
    state->said_free_bytes[state->index] = said->free;
    update_free(state, state->index);
}

static void take_unmounted(void *context, const struct record *record)
{
    struct state *state = context;
    const struct volume_unmounted_fields *said = record_fields(record);
    if (said->epoch == state->volume->epoch) {
        vacate(state, state->volume, record->time);
        state->volume->was_given_up = said->clean != 0;
    }
}

/* Updates a volume's size and free space. */
static void take_changed(void *context, const struct record *record)
{
    const struct state *state = context;
    const struct volume_changed_fields *said = record_fields(record);
    if (said->epoch != state->volume->epoch) {
        return; /* A stale record from a coordinator that hung. */
    }
    state->volume->bytes = less(said->size, state->added[state->index].size);
    state->said_free_bytes[state->index] = said->free;
    update_free(state, state->index);
}

/* The snapshots of a VM are recorded after the space that they take. */
static void take_snapshot_tree(void *context, const struct record *record)
{
    const struct state *state = context;
    (void)record;
    for (uint32_t i = 0; scale_of(state->scenario) > 1 && i < state->scenario->volume_count; i++) {
        update_free(state, i);
        judge_changed(state->judge, (struct scenario_part){SCENARIO_VOLUME, i});
    }
}

/* Adds the time from `since` to `now` to the redirected time if the access is redirected. Always
 * advances `since` to `now`. */
static void account(struct judge_access *access, sim_time now)
{
    if (access->state == CSV_REDIRECTED) {
        access->redirected_ns[access->reason] += now - access->since;
    }
    access->since = now;
}

static void set_access(struct state *state, enum csv_state to, enum csv_reason reason, sim_time now)
{
    account(state->access, now);
    state->access->state = to;
    state->access->reason = reason;
    for (uint32_t vm = 0; vm < state->scenario->vm_count; vm++) {
        if (judge_vm(state->judge, vm)->node == state->node) {
            judge_changed(state->judge, (struct scenario_part){SCENARIO_VM, vm});
        }
    }
}

static uint32_t network_of(const struct scenario *scenario, uint64_t address)
{
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        const struct scenario_subnet *subnet = &scenario->networks[i].subnet;
        if ((address ^ subnet->address) >> (32 - subnet->prefix) == 0) {
            return i;
        }
    }
    return SIM_NONE;
}

/* Notes how a node now reaches a volume, and for redirected I/O through which node and network.
 * Adds an event if the record names one. */
static void note_failure(struct state *state, sim_time now)
{
    struct judge_volume *volume = state->volume;
    if (state->access->reason == CSV_FAILED) {
        volume->retry_due_at = now + state->scenario->volumes[state->index]->retry_ns;
        volume->has_awaited_retry = true;
    } else if (state->access->state == CSV_DIRECT || state->access->state == CSV_REDIRECTED) {
        volume->retry_due_at = 0;
    }
}

static void take_access(void *context, const struct record *record)
{
    struct state *state = context;
    const struct volume_access_fields *said = record_fields(record);
    set_access(state, (enum csv_state)said->state, (enum csv_reason)said->reason, record->time);
    note_failure(state, record->time);
    if (state->access->state == CSV_REDIRECTED) {
        state->access->through =
            cluster_of(state->scenario, state->node)->nodes.items[said->through].index;
        state->access->network = network_of(state->scenario, (uint64_t)said->address);
    }
    if (said->event != CSV_NO_EVENT) {
        state->last_events[state->node] = (enum csv_event)said->event;
        const struct volume_event *last = state->access->last_event;
        struct volume_event *event = add_event(state, CSV_RECORD_ACCESS, record);
        event->is_of_hand_over = said->state == CSV_DIRECT && last != NULL &&
                                 last->is_of_hand_over &&
                                 event->at - last->at <= 2 * hand_over_ns(state);
        state->access->last_event = event;
    }
}

static void take_carried(void *context, const struct record *record)
{
    const struct state *state = context;
    const struct volume_carried_fields *said = record_fields(record);
    state->access->requests += (uint64_t)said->requests;
    state->access->bytes += (uint64_t)said->bytes;
    state->access->busy_ns += said->time;
}

static void take_growth_wait(void *context, const struct record *record)
{
    const struct state *state = context;
    (void)record;
    state->volume->growth_waits++;
}

static void take_drain_waits(void *context, const struct record *record)
{
    const struct state *state = context;
    (void)record;
    state->access->has_delayed_drain = true;
}

static void end_pause(struct judge_held_vm *vm, sim_time now)
{
    if (vm->since != SIM_NEVER) {
        vm->paused_ns += now - vm->since;
    }
    vm->since = SIM_NEVER;
}

/* Returns the facts of the VM that the record's text names, after ending its current pause.
 * Returns NULL if the record is to be ignored. */
static struct judge_held_vm *named_vm(struct state *state, const struct record *record)
{
    struct scenario_part part = scenario_find(state->scenario, record->text);
    if (part.kind != SCENARIO_VM) { /* a test copy of a replica */
        return NULL;
    }
    const struct judge_vm *vm = judge_vm(state->judge, part.index);
    if (vm->state == JUDGE_VM_RUNNING && vm->node != state->node) {
        return NULL; /* an old instance, on a node that has lost the VM */
    }
    judge_changed(state->judge, part);
    end_pause(&state->vms[part.index], record->time);
    return &state->vms[part.index];
}

static void take_vm_paused(void *context, const struct record *record)
{
    struct state *state = context;
    const struct volume_vm_paused_fields *said = record_fields(record);
    struct judge_held_vm *vm = named_vm(state, record);
    if (vm != NULL) {
        vm->pauses++;
        vm->volume = state->index;
        vm->reason = (enum csv_reason)said->reason;
        vm->since = record->time;
    }
}

static void take_pause_ended(void *context, const struct record *record)
{
    (void)named_vm(context, record);
}

static void take_vm_left_paused(void *context, const struct record *record)
{
    struct judge_held_vm *vm = named_vm(context, record);
    if (vm != NULL) {
        vm->was_left_paused = true;
        vm->left_since = record->time;
    }
}

static void take_vm_runs(void *context, const struct record *record)
{
    struct state *state = context;
    struct scenario_part part = judge_part_of(state->judge, record->origin);
    if (part.kind == SCENARIO_VM) {
        /* This also covers a VM that has failed over. */
        end_pause(&state->vms[part.index], record->time);
    }
    if (part.kind == SCENARIO_VM && state->vms[part.index].left_since != 0) {
        state->vms[part.index].left_ns += record->time - state->vms[part.index].left_since;
        state->vms[part.index].left_since = 0;
    }
}

static bool is_other_data(const char *path)
{
    return strncmp(path, VOLUME_OTHER_DATA_PREFIX, strlen(VOLUME_OTHER_DATA_PREFIX)) == 0;
}

static void take_foreign_file(void *context, const struct record *record)
{
    const struct state *state = context;
    if (is_other_data(record->text)) {
        return;
    }
    if (state->volume->foreign_files++ == 0) {
        state->volume->foreign_file = arena_print(state->arena, "%s", record->text);
    }
}

static void take_problem(void *context, const struct record *record)
{
    const struct state *state = context;
    if (state->volume->problems++ == 0) {
        state->volume->problem = arena_print(state->arena, "%s", record->text);
    }
}

static void take_snapshot(void *context, const struct record *record)
{
    (void)add_event(context, CSV_RECORD_SNAPSHOT, record);
}

/* Tracks since when a cluster node has been frozen. If it is switched off, ends its access to
 * volumes, its role as coordinator and the I/O pauses of its VMs. */
static void take_machine(void *context, const struct record *record)
{
    struct state *state = context;
    uint32_t node = judge_touch(state->judge, record, SCENARIO_NODE);
    const struct scenario_cluster *cluster = cluster_of(state->scenario, node);
    if (cluster == NULL) {
        return;
    }
    bool is_off = power_state_of(record) == POWER_STATE_OFF;
    for (uint32_t i = 0; is_off && i < cluster->volume_count; i++) {
        focus(state, node, i);
        set_access(state, CSV_UNAVAILABLE, CSV_NO_REASON, record->time);
        if (state->volume->coordinator == node) {
            vacate(state, state->volume, record->time);
        }
    }
    for (uint32_t vm = 0; is_off && vm < state->scenario->vm_count; vm++) {
        if (judge_vm(state->judge, vm)->node == node) {
            end_pause(&state->vms[vm], record->time);
        }
    }
    state->frozen_since[node] = power_state_of(record) == POWER_STATE_FROZEN ? record->time : 0;
}

/* Marks all volumes of the cluster as changed, because a volume's state depends on the
 * membership. */
static void take_member(void *context, const struct record *record)
{
    struct state *state = context;
    uint32_t node = judge_touch(state->judge, record, SCENARIO_NODE);
    for (uint32_t i = 0; i < cluster_of(state->scenario, node)->volume_count; i++) {
        focus(state, node, i);
    }
}

#define READS_VOLUME(kind, take) READS_INTO(csv_record_kinds[CSV_RECORD_##kind], find_volume, take)

static const struct reading readings[] = {
    READS_VOLUME(MOUNTED, take_mounted),
    READS_VOLUME(UNMOUNTED, take_unmounted),
    READS_VOLUME(CHANGED, take_changed),
    READS_VOLUME(ACCESS, take_access),
    READS_VOLUME(CARRIED, take_carried),
    READS_VOLUME(GROWTH_WAIT, take_growth_wait),
    READS_VOLUME(DRAIN_WAITS, take_drain_waits),
    READS_VOLUME(VM_PAUSED, take_vm_paused),
    READS_VOLUME(VM_RESUMED, take_pause_ended),
    READS_VOLUME(VM_NOT_RESUMED, take_pause_ended),
    READS_VOLUME(VM_LEFT_PAUSED, take_vm_left_paused),
    READS_VOLUME(FOREIGN_FILE, take_foreign_file),
    READS_VOLUME(PROBLEM, take_problem),
    READS_VOLUME(SNAPSHOT, take_snapshot),
    READS(snapshot_record_kinds[SNAPSHOT_TREE], take_snapshot_tree),
    READS(run_record_kinds[RUN_MACHINE], take_machine),
    READS(members_record_kinds[CLUSTER_MEMBER], take_member),
    READS(vm_record_kinds[VM_RUNS], take_vm_runs),
    {0},
};

/* ---- properties ----------------------------------------------------------------------------- */

enum property {
    STATE,
    COORDINATOR,
    TAKEOVERS,
    LONGEST_TAKEOVER,
    SIZE,
    FREE,
    REDIRECTED,
    GROWTH_WAITS,
    FOREIGN_FILES,
    PROBLEMS,
    WAY,
    PAUSES,
    COORDINATES,
    EVENT
};

#define VOLUME PROPERTY_CLASS(SCENARIO_VOLUME)
#define NODE   PROPERTY_CLASS(SCENARIO_NODE)
#define VM     PROPERTY_CLASS(SCENARIO_VM)

static const struct property_row rows[] = {
    {VOLUME, "state", IN_WORDS(volume_state_words + 1), MEASURES(LACK_DISKS, GAUGE_STATE),
     UNTRUSTED(FIGURE_EXACT), HEALTHY_WORD("direct"), .id = STATE,
     .meaning = "With a coordinator: `redirected` if any node's I/O is, else `direct`. Without "
                "one: `paused`, and `offline` once a node reports that or a mount has failed."},
    {VOLUME, "coordinator", .type = PROPERTY_NODE, NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .id = COORDINATOR, .meaning = "The node that has it mounted."},
    {VOLUME, "takeovers", IN_UNIT(QUANTITY_COUNT, FINAL_EVENTS), MEASURES(LACK_DISKS, GAUGE_EVENTS),
     UNTRUSTED(FIGURE_EXACT), .id = TAKEOVERS, .meaning = "How often it was mounted again."},
    {VOLUME, "longest-takeover", IN_UNIT(QUANTITY_TIME, OPEN_VACANT),
     MEASURES(LACK_DISKS, GAUGE_TIME), UNTRUSTED(FIGURE_STALL), .id = LONGEST_TAKEOVER,
     .meaning = "The longest time from a coordinator's crash, hang or unmount to the next mount, "
                "or to the end of the run."},
    {VOLUME, "size", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), NO_LACK, UNTRUSTED(FIGURE_SPACE),
     .id = SIZE, .meaning = "The size of its file system."},
    {VOLUME, "free", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), NO_LACK, UNTRUSTED(FIGURE_SPACE),
     .id = FREE, .meaning = "Its free space."},
    {VOLUME, "redirected", IN_UNIT(QUANTITY_SIZE, FINAL_WORK), NO_LACK,
     UNTRUSTED(FIGURE_DISK_BYTES), .id = REDIRECTED,
     .meaning = "Bytes read and written through the coordinator, counted once a second."},
    {VOLUME, "growth-waits", IN_UNIT(QUANTITY_COUNT, FINAL_WORK), NO_LACK,
     UNTRUSTED(FIGURE_NO_ESTIMATE), .id = GROWTH_WAITS,
     .meaning = "How often a write had to wait for its VHD file to grow."},
    {VOLUME, "foreign-files", IN_UNIT(QUANTITY_COUNT, FINAL_EVENTS), NO_LACK,
     UNTRUSTED(FIGURE_EXACT), .id = FOREIGN_FILES,
     .meaning = "Warnings about files that belong to no VM."},
    {VOLUME, "problems", IN_UNIT(QUANTITY_COUNT, FINAL_EVENTS), MEASURES(LACK_DISKS, GAUGE_EVENTS),
     UNTRUSTED(FIGURE_EXACT), .id = PROBLEMS,
     .meaning = "How often it, or a file on it, could not be used."},
    {VM | NODE, "io.way", IN_WORDS(volume_state_words), MEASURES(LACK_DISKS, GAUGE_STATE),
     UNTRUSTED(FIGURE_EXACT), HEALTHY_WORD("direct"), .id = WAY,
     .meaning = "How it reaches its shared volumes; of several, the worst way."},
    {VM, "io.pauses", IN_UNIT(QUANTITY_COUNT, FINAL_EVENTS), MEASURES(LACK_DISKS, GAUGE_EVENTS),
     UNTRUSTED(FIGURE_EXACT), .id = PAUSES,
     .meaning =
         "How often it was paused because a shared volume or share was full or out of reach."},
    {NODE, "coordinates", IN_UNIT(QUANTITY_COUNT, FINAL_STATE), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .id = COORDINATES, .meaning = "How many shared volumes it coordinates."},
    {NODE, "volume-event", IN_UNIT(QUANTITY_COUNT, FINAL_STATE), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .id = EVENT,
     .meaning = "Its last event about a shared volume: 5120 paused, 5121 redirected, 5122 direct "
                "again, 5136 redirected by an administrator, 5142 offline; 0 before the first."},
    {0},
};

/* Returns whether any node's access to the volume is in `state`. Nodes that are isolated or out
 * of the cluster do not count. */
static bool has_state(const struct judge_volume *volume, enum csv_state state)
{
    for (uint32_t member = 0; member < MEMBERS_MAX; member++) {
        if (volume->access[member].state == state &&
            volume->cluster->members[member].phase <= PHASE_UP) {
            return true;
        }
    }
    return false;
}

sim_time judge_volumes_retry_due(const struct judge *judge)
{
    sim_time latest = 0;
    for (uint32_t i = 0; i < judge_scenario(judge)->volume_count; i++) {
        latest = max_i64(latest, judge_volume(judge, i)->retry_due_at);
    }
    return latest;
}

const char *judge_volume_state(const struct judge_volume *volume)
{
    if (has_state(volume, CSV_MAINTENANCE)) {
        return volume_state_words[CSV_MAINTENANCE];
    }
    if (volume->retry_due_at != 0) {
        return volume_state_words[CSV_OFFLINE];
    }
    if (volume->coordinator == SIM_NONE) {
        return volume_state_words[has_state(volume, CSV_OFFLINE) || volume->problems > 0
                                      ? CSV_OFFLINE
                                      : CSV_PAUSED];
    }
    return volume_state_words[has_state(volume, CSV_REDIRECTED) ? CSV_REDIRECTED : CSV_DIRECT];
}

static struct expression_value volume_value(const struct scenario *scenario,
                                            const struct judge_volume *volume, enum property id)
{
    uint64_t bytes = 0;
    switch (id) {
    case STATE:
        return value_word(judge_volume_state(volume));
    case COORDINATOR:
        return volume->coordinator != SIM_NONE
                   ? value_word(scenario->nodes[volume->coordinator].name)
                   : value_unknown();
    case TAKEOVERS:
        return value_count(volume->mounts > 0 ? volume->mounts - 1 : 0);
    case LONGEST_TAKEOVER:
        return value_number(volume->longest_vacancy_ns);
    case SIZE:
        return volume->mounts > 0 ? value_count(volume->bytes) : value_unknown();
    case FREE:
        return volume->mounts > 0 ? value_count(volume->free_bytes) : value_unknown();
    case REDIRECTED:
        for (uint32_t member = 0; member < MEMBERS_MAX; member++) {
            bytes += volume->access[member].bytes;
        }
        return value_count(bytes);
    case GROWTH_WAITS:
        return value_count(volume->growth_waits);
    case FOREIGN_FILES:
        return value_count(volume->foreign_files);
    default:
        return value_count(volume->problems);
    }
}

/* Returns whether the VM may have a disk file on storage to which the property applies. `io.way`
 * applies only to shared volumes. */
static bool may_have_file(const struct scenario *scenario, const struct scenario_vm *vm,
                          const struct property_row *property)
{
    const struct scenario_vm_disk *disk;
    for (uint32_t at = 0; (disk = scenario_next_location(vm, &at, NULL));) {
        const struct scenario_place place = scenario_place_of(scenario, disk);
        if (place.holds_files && (property->id != WAY || place.cluster != SIM_NONE)) {
            return true;
        }
    }
    return false;
}

static bool has_file_on(const struct state *state, uint32_t index, uint32_t node, uint32_t volume)
{
    const struct scenario_vm *vm = scenario_vm_on(state->scenario, index, node);
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        const struct scenario_vm_disk *disk =
            vm->layout != NULL ? judge_disk_location(state->judge, index, i) : &vm->disks[i];
        if (scenario_same_part(disk->on, (struct scenario_part){SCENARIO_VOLUME, volume})) {
            return true;
        }
    }
    return false;
}

/* Returns whether the part has the property. A node needs a cluster with shared volumes, and a VM a
 * possible disk file on suitable storage at any of its sites. */
static bool applies(const struct scenario *scenario, struct scenario_part part,
                    const struct property_row *property)
{
    if (part.kind == SCENARIO_NODE) {
        const struct scenario_cluster *cluster = cluster_of(scenario, part.index);
        return cluster != NULL && cluster->volume_count > 0;
    }
    bool has =
        part.kind != SCENARIO_VM || may_have_file(scenario, &scenario->vms[part.index], property);
    for (uint32_t site = 1; !has && site < scenario->vms[part.index].replica.site_count; site++) {
        has = may_have_file(
            scenario, scenario_site_vm(scenario, scenario->vms[part.index].replica.site_vms[site]),
            property);
    }
    return has;
}

/* Returns the worst access state among a node's shared volumes, or among those on which a VM has a
 * file. Returns CSV_UNAVAILABLE only if none has another state. */
static enum csv_state worst_way(const struct state *state, struct scenario_part part)
{
    bool is_vm = part.kind == SCENARIO_VM;
    uint32_t node = is_vm ? judge_vm(state->judge, part.index)->node : part.index;
    const struct scenario_cluster *cluster = cluster_of(state->scenario, node);
    enum csv_state worst = CSV_UNAVAILABLE;
    for (uint32_t i = 0; cluster != NULL && i < cluster->volume_count; i++) {
        const struct judge_volume *volume = &state->volumes[cluster->first_volume + i];
        enum csv_state way = volume->access[scenario_member_of(cluster, node)].state;
        if (way > worst &&
            (!is_vm || has_file_on(state, part.index, node, cluster->first_volume + i))) {
            worst = way;
        }
    }
    return worst;
}

static struct expression_value value(const struct judge *judge, struct scenario_part part,
                                     const struct property_row *property)
{
    const struct state *state = judge_facts(judge, &facts_volumes);
    uint32_t count = 0;
    if (!applies(state->scenario, part, property)) {
        return value_unknown();
    }
    switch (property->id) {
    case WAY:
        return value_word(volume_state_words[worst_way(state, part)]);
    case PAUSES:
        return value_count(state->vms[part.index].pauses +
                           judge_share_vm(judge, part.index)->pauses);
    case EVENT:
        return value_count(state->last_events[part.index]);
    case COORDINATES:
        for (uint32_t i = 0; i < state->scenario->volume_count; i++) {
            count += state->volumes[i].coordinator == part.index;
        }
        return value_count(count);
    default:
        return volume_value(state->scenario, &state->volumes[part.index],
                            (enum property)property->id);
    }
}

/* ---- accessors, setup and end of the run ---- */

const struct judge_volume *judge_volume(const struct judge *judge, uint32_t volume)
{
    const struct state *state = judge_facts(judge, &facts_volumes);
    return &state->volumes[volume];
}

const struct volume_event *judge_volume_events(const struct judge *judge)
{
    const struct state *state = judge_facts(judge, &facts_volumes);
    return state->events;
}

const struct judge_held_vm *judge_held_vm(const struct judge *judge, uint32_t vm)
{
    const struct state *state = judge_facts(judge, &facts_volumes);
    return &state->vms[vm];
}

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    *state = (struct state){
        .judge = judge, .scenario = scenario, .arena = arena, .events_end = &state->events};
    state->volumes = arena_alloc(arena, scenario->volume_count * sizeof *state->volumes);
    state->vms = arena_alloc(arena, scenario->vm_count * sizeof *state->vms);
    state->last_events = arena_alloc(arena, scenario->node_count * sizeof *state->last_events);
    state->frozen_since = arena_alloc(arena, scenario->node_count * sizeof *state->frozen_since);
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        state->volumes[i].coordinator = SIM_NONE;
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        state->vms[i].since = SIM_NEVER;
    }
    state->said_free_bytes =
        arena_alloc(arena, (scenario->volume_count + 1) * sizeof *state->said_free_bytes);
    find_added(state, scenario, arena);
    return state;
}

/* Counts the periods that are still open at the end of the run: volumes without a working
 * coordinator, redirected I/O and the I/O pauses of VMs. */
static void finish(void *context, sim_time now)
{
    struct state *state = context;
    for (uint32_t i = 0; i < state->scenario->volume_count; i++) {
        struct judge_volume *volume = &state->volumes[i];
        if (volume->coordinator != SIM_NONE && state->frozen_since[volume->coordinator] != 0) {
            vacate(state, volume, now);
        }
        if (volume->coordinator == SIM_NONE) {
            note_vacancy(volume, now);
        }
        for (uint32_t member = 0; member < MEMBERS_MAX; member++) {
            account(&volume->access[member], now);
        }
        judge_changed(state->judge, (struct scenario_part){SCENARIO_VOLUME, i});
    }
    for (uint32_t i = 0; i < state->scenario->vm_count; i++) {
        if (state->vms[i].since != SIM_NEVER) {
            end_pause(&state->vms[i], now);
            state->vms[i].since = now;
        }
    }
}

const struct facts facts_volumes = {
    .open = open_state,
    .readings = readings,
    .finish = finish,
    .properties = {.rows = rows, .value = value, .applies = applies},
};
