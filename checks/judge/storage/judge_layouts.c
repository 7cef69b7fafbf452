/* checks/judge/storage/judge_layouts.c - facts and properties of storage moves and of SCSI disks. */
#include "checks/judge/storage/judge_layouts.h"

#include "checks/judge/facts.h"
#include "checks/judge/values.h"
#include "cluster/disks/disks_records.h"
#include "cluster/storage/storage_records.h"
#include "language/timeline/scenario_timeline.h"
#include "vm/guest/guest_disk.h"
#include "vm/guest/io_records.h"

extern const struct facts facts_layouts;

struct disk_facts {
    const struct scenario_vm_disk *location;
    bool attached;
    int64_t seen_bytes; /* The size that the guest last saw. */
    /* The size at each site, as last reported by a node or guest. */
    int64_t bytes[SCENARIO_SITES_MAX];
};

struct state {
    struct judge *judge;
    const struct scenario *scenario;
    bool has_layouts;
    struct disk_facts **disks;        /* by VM and disk */
    struct judge_storage_move *moves; /* by item */
};

const struct judge_storage_move *judge_storage_move(const struct judge *judge, uint32_t item)
{
    const struct state *state = judge_facts(judge, &facts_layouts);
    return &state->moves[item];
}

const struct scenario_vm_disk *judge_disk_location(const struct judge *judge, uint32_t vm,
                                                   uint32_t disk)
{
    const struct state *state = judge_facts(judge, &facts_layouts);
    return state->disks[vm][disk].location;
}

bool judge_disk_is_attached(const struct judge *judge, uint32_t vm, uint32_t disk)
{
    const struct state *state = judge_facts(judge, &facts_layouts);
    return state->disks[vm][disk].attached;
}

int64_t judge_disk_bytes(const struct judge *judge, uint32_t vm, uint32_t disk, uint32_t site)
{
    const struct state *state = judge_facts(judge, &facts_layouts);
    return state->disks[vm][disk].bytes[site];
}

/* ---- records ---- */

static void *find_move(void *context, const struct record *record)
{
    struct state *state = context;
    const struct storage_progress_fields *said = record_fields(record);
    uint32_t item = (uint32_t)said->request - 1;
    judge_changed(state->judge, (struct scenario_part){SCENARIO_ACTION, item});
    state->moves[item].known = true;
    return &state->moves[item];
}

static void take_progress(void *context, const struct record *record)
{
    struct judge_storage_move *move = context;
    const struct storage_progress_fields *said = record_fields(record);
    move->copied_bytes = (uint64_t)said->copied;
}

static void take_round(void *context, const struct record *record)
{
    struct judge_storage_move *move = context;
    const struct storage_round_fields *said = record_fields(record);
    if (said->round > move->rounds) {
        move->rounds = (uint32_t)said->round;
    }
    move->copy_ns += said->took;
}

/* Marks a storage move as ended, and stores its final figures. */
static void take_totals(void *context, const struct record *record)
{
    struct judge_storage_move *move = context;
    const struct storage_totals_fields *said = record_fields(record);
    move->ended = true;
    move->copied_bytes = (uint64_t)said->copied;
    move->recopied_bytes = (uint64_t)said->again;
    move->mirrored_bytes = (uint64_t)said->mirrored;
    move->held_ns = said->held;
}

static void take_moved(void *context, const struct record *record)
{
    struct state *state = context;
    const struct storage_placed_fields *said = record_fields(record);
    const struct scenario_layout *layout = state->scenario->vms[said->vm].layout;
    struct disk_facts *disk = &state->disks[said->vm][said->disk];
    judge_changed(state->judge, disk->location->on);
    disk->location = layout->locations[said->location].disk;
    judge_changed(state->judge, disk->location->on);
}

static void take_changed(void *context, const struct record *record)
{
    struct state *state = context;
    const struct scsi_changed_fields *said = record_fields(record);
    state->disks[said->vm][said->disk].attached = said->attached != 0;
    judge_changed(state->judge, (struct scenario_part){SCENARIO_VM, (uint32_t)said->vm});
}

static void take_scsi_disk(void *context, const struct record *record)
{
    struct state *state = context;
    const struct scsi_disk_fields *said = record_fields(record);
    uint32_t vm = judge_touch(state->judge, record, SCENARIO_VM);
    if (vm != SIM_NONE) {
        state->disks[vm][said->disk].attached = said->attached != 0;
    }
}

static void take_resized(void *context, const struct record *record)
{
    struct state *state = context;
    const struct storage_resized_fields *said = record_fields(record);
    uint32_t vm = (uint32_t)said->vm;
    uint32_t node = judge_touch(state->judge, record, SCENARIO_NODE);
    state->disks[vm][said->disk].bytes[scenario_site_of(state->scenario, vm, node)] = said->bytes;
}

static void take_size(void *context, const struct record *record)
{
    struct state *state = context;
    const struct storage_size_fields *said = record_fields(record);
    uint32_t vm = judge_touch(state->judge, record, SCENARIO_VM);
    if (vm != SIM_NONE) {
        struct disk_facts *disk = &state->disks[vm][said->disk];
        disk->seen_bytes = disk->bytes[said->site] = said->bytes;
    }
}

static const struct reading readings[] = {
    READS(disks_record_kinds[DISKS_RESIZED], take_resized),
    READS(io_record_kinds[IO_DISK_SIZE], take_size),
    READS_INTO(disks_record_kinds[DISKS_PROGRESS], find_move, take_progress),
    READS_INTO(disks_record_kinds[DISKS_ROUND], find_move, take_round),
    READS_INTO(disks_record_kinds[DISKS_TOTALS], find_move, take_totals),
    READS(storage_record_kinds[STORAGE_DISK_PLACED], take_moved),
    READS(disks_record_kinds[DISKS_CHANGED], take_changed),
    READS(io_record_kinds[IO_SCSI_DISK], take_scsi_disk),
    {0},
};

/* ---- properties ---- */

enum { COPIED, RECOPIED, MIRRORED, ROUNDS, HOLD_TIME, SCSI_DISKS, DISK_SIZE, VM_DISKS };

/* clang-format off */
#define MOVE_ROWS(classes) \
    {classes, "storage.copied", IN_UNIT(QUANTITY_SIZE, OPEN_UNFINISHED), \
     NO_LACK, UNTRUSTED(FIGURE_DISK_BYTES), .id = COPIED, \
     .meaning = "Disk data copied so far, in all rounds."}, \
    {classes, "storage.recopied", IN_UNIT(QUANTITY_SIZE, OPEN_UNFINISHED), \
     NO_LACK, UNTRUSTED(FIGURE_DISK_BYTES), .id = RECOPIED, \
     .meaning = "The part of that which was copied because the guest had changed it."}, \
    {classes, "storage.mirrored", IN_UNIT(QUANTITY_SIZE, OPEN_UNFINISHED), \
     NO_LACK, UNTRUSTED(FIGURE_DISK_BYTES), .id = MIRRORED, \
     .meaning = "The guest's writes that went to both places."}, \
    {classes, "storage.rounds", IN_UNIT(QUANTITY_COUNT, OPEN_UNFINISHED), \
     NO_LACK, UNTRUSTED(FIGURE_ROUNDS), .id = ROUNDS, \
     .meaning = "Rounds finished for the disk that needed the most."}, \
    {classes, "storage.hold-time", IN_UNIT(QUANTITY_TIME, OPEN_UNSUCCESSFUL), \
     MEASURES(LACK_DISKS, GAUGE_MOVE_TIME), UNTRUSTED(FIGURE_STALL), .id = HOLD_TIME, \
     .meaning = "How long the VM's disk requests were held for the switch."}
/* clang-format on */

static const struct property_row move_rows[] = {MOVE_ROWS(0), {0}};
static const struct property_row rows[] = {
    MOVE_ROWS(PROPERTY_OF(SCENARIO_MIGRATE)),
    {PROPERTY_CLASS(SCENARIO_VM), "scsi-disks", IN_UNIT(QUANTITY_COUNT, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_EXACT), .id = SCSI_DISKS,
     .meaning = "SCSI disks that are attached, if it has any SCSI disk."},
    {PROPERTY_CLASS(SCENARIO_VM), "disk-size", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_EXACT), .id = DISK_SIZE,
     .meaning = "The size of its attached disks together, as its guest last saw them."},
    {PROPERTY_CLASS(SCENARIO_DISK) | PROPERTY_CLASS(SCENARIO_LUN) |
         PROPERTY_CLASS(SCENARIO_VOLUME) | PROPERTY_CLASS(SCENARIO_SHARE),
     "vm-disks", IN_UNIT(QUANTITY_COUNT, FINAL_STATE), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .id = VM_DISKS,
     .meaning =
         "Disks of VMs that are stored there, in a scenario that adds, removes or moves disks."},
    {0},
};

static struct expression_value move_value(const struct judge_storage_move *move, int id)
{
    const uint64_t values[] = {[COPIED] = move->copied_bytes,
                               [RECOPIED] = move->recopied_bytes,
                               [MIRRORED] = move->mirrored_bytes,
                               [ROUNDS] = move->rounds,
                               [HOLD_TIME] = (uint64_t)move->held_ns};
    bool known = id == COPIED || id == ROUNDS ? move->known : move->ended;
    return known ? value_count(values[id]) : value_unknown();
}

/* Returns how many of the VM's SCSI disks are attached, or an unknown value if the scenario gives
 * it none. */
static struct expression_value scsi_disks(const struct state *state, uint32_t vm)
{
    uint32_t count = 0, attached = 0;
    for (uint32_t i = 0; i < state->scenario->vms[vm].disk_count; i++) {
        if (state->scenario->vms[vm].disks[i].bus == SCENARIO_SCSI) {
            count++;
            attached += state->disks[vm][i].attached;
        }
    }
    return count > 0 ? value_count(attached) : value_unknown();
}

static struct expression_value disk_size(const struct state *state, uint32_t vm)
{
    uint64_t bytes = 0;
    for (uint32_t i = 0; i < state->scenario->vms[vm].disk_count; i++) {
        if (state->disks[vm][i].attached) {
            bytes += (uint64_t)state->disks[vm][i].seen_bytes;
        }
    }
    return state->scenario->vms[vm].disk_count > 0 ? value_count(bytes) : value_unknown();
}

static uint32_t disks_on(const struct state *state, struct scenario_part place)
{
    uint32_t count = 0;
    for (uint32_t vm = 0; vm < state->scenario->vm_count; vm++) {
        for (uint32_t i = 0; i < state->scenario->vms[vm].disk_count; i++) {
            struct scenario_part on = state->disks[vm][i].location->on;
            count += on.kind == place.kind && on.index == place.index;
        }
    }
    return count;
}

static struct expression_value value(const struct judge *judge, struct scenario_part part,
                                     const struct property_row *property)
{
    const struct state *state = judge_facts(judge, &facts_layouts);
    switch (property->id) {
    case SCSI_DISKS:
        return scsi_disks(state, part.index);
    case DISK_SIZE:
        return disk_size(state, part.index);
    case VM_DISKS:
        return state->has_layouts ? value_count(disks_on(state, part)) : value_unknown();
    default:
        return move_value(&state->moves[part.index], property->id);
    }
}

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    state->judge = judge;
    state->scenario = scenario;
    state->disks =
        (struct disk_facts **)arena_alloc(arena, scenario->vm_count * sizeof(struct disk_facts *));
    state->moves = arena_alloc(arena, scenario_item_capacity(scenario) * sizeof *state->moves);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        state->has_layouts |= vm->layout != NULL;
        state->disks[i] = arena_alloc(arena, vm->disk_count * sizeof **state->disks);
        for (uint32_t disk = 0; disk < vm->disk_count; disk++) {
            int64_t bytes = vm->disks[disk].size_bytes;
            state->disks[i][disk] = (struct disk_facts){
                &vm->disks[disk], vm->disks[disk].attached, bytes, {bytes, bytes, bytes}};
        }
    }
    return state;
}

const struct property_set judge_storage_move_properties = {.rows = move_rows, .value = value};

const struct facts facts_layouts = {
    .open = open_state,
    .readings = readings,
    .properties = {.rows = rows, .value = value},
};
