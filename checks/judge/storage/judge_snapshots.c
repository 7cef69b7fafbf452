/* checks/judge/storage/judge_snapshots.c - the facts and properties of snapshots. */
#include "checks/judge/storage/judge_snapshots.h"

#include "checks/judge/facts.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/values.h"
#include "cluster/snapshots/snapshots_records.h"
#include "cluster/vms/saved_vm.h"
#include "language/scale/scale.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <stdio.h>

/* The headers, log, metadata and smallest block table of a differencing file. */
#define EMPTY_VHDX_BYTES (UINT64_C(4) << 20)
#define EMPTY_VHD_BYTES  (UINT64_C(2) << 10)

extern const struct facts facts_snapshots;

struct state {
    struct judge *judge;
    const struct scenario *scenario;
    struct judge_snapshots *vms[]; /* By VM, including the standby VMs at replica sites. */
};

const struct judge_snapshots *judge_snapshots(const struct judge *judge, uint32_t vm)
{
    const struct state *state = judge_facts(judge, &facts_snapshots);
    const struct judge_replica *replica = judge_replica(judge, vm);
    return state
        ->vms[replica != NULL ? state->scenario->vms[vm].replica.site_vms[replica->primary] : vm];
}

const struct judge_snapshots *judge_snapshots_on(const struct judge *judge, uint32_t vm,
                                                 uint32_t node)
{
    const struct state *state = judge_facts(judge, &facts_snapshots);
    return state->vms[scenario_site_vm_on(state->scenario, vm, node)];
}

static void *find_vm(void *context, const struct record *record)
{
    struct state *state = context;
    const struct snapshot_layer_fields *said = record_fields(record);
    judge_changed(state->judge, (struct scenario_part){SCENARIO_VM, (uint32_t)said->vm});
    return state->vms[scenario_site_vm_on(state->scenario, (uint32_t)said->vm,
                                          judge_part_of(state->judge, record->origin).index)];
}

/* ---- what a scaled run does not divide ---- */

/* Returns a size that a record has multiplied by the scale, with its fixed part counted only once. */
static uint64_t unscaled(const struct judge_snapshots *vm, uint64_t bytes, uint64_t fixed_bytes)
{
    return bytes >= vm->scale * fixed_bytes ? bytes - ((vm->scale - 1) * fixed_bytes) : bytes;
}

/* Returns the size of the VM's differencing files while they are empty. */
static uint64_t empty_layer_bytes(const struct scenario_vm *vm)
{
    uint64_t bytes = 0;
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        bytes += scenario_as_is_vhdx(vm->disks[i].as) ? EMPTY_VHDX_BYTES : EMPTY_VHD_BYTES;
    }
    return bytes;
}

/* Returns by how much records overstate the VM's files of saved memory. Each has the same room for
 * the state of devices at any scale. */
static uint64_t memory_excess_bytes(const struct judge_snapshots *vm)
{
    uint64_t count = 0;
    for (uint32_t i = 0; i < vm->tree.count; i++) {
        count += vm->tree.layers[i].memory_bytes > 0;
    }
    return count * (vm->scale - 1) * saved_vm_area_bytes(0);
}

uint64_t judge_snapshots_excess_bytes(const struct judge_snapshots *vm)
{
    uint64_t count = 0;
    for (uint32_t i = 0; i < vm->tree.count; i++) {
        count += vm->tree.layers[i].disk_bytes > 0; /* A layer gets its files when it is used. */
    }
    return memory_excess_bytes(vm) + (count * (vm->scale - 1) * vm->empty_layer_bytes);
}

static uint64_t without(uint64_t bytes, uint64_t excess_bytes)
{
    return bytes - min_u64(bytes, excess_bytes);
}

/* ---- records ---- */

/* Stores one layer of a VM's snapshot tree, and drops the layers with a higher index. */
static void take_layer(void *context, const struct record *record)
{
    const struct snapshot_layer_fields *said = record_fields(record);
    struct judge_snapshots *vm = context;
    struct manifest *tree = &vm->tree;
    struct layer *layer = &tree->layers[said->index];
    *layer = (struct layer){
        .number = (uint32_t)said->number,
        .parent = (uint32_t)said->parent,
        .disk_bytes = unscaled(vm, (uint64_t)said->disks, vm->empty_layer_bytes),
        .memory_bytes = unscaled(vm, (uint64_t)said->memory, saved_vm_area_bytes(0))};
    snprintf(layer->name, sizeof layer->name, "%s", record->text);
    tree->count = (uint32_t)said->index + 1;
    if (said->active != 0) {
        tree->active = layer->number;
    }
}

static void take_tree(void *context, const struct record *record)
{
    struct judge_snapshots *vm = context;
    const struct snapshot_tree_fields *said = record_fields(record);
    vm->count = (uint64_t)said->snapshots;
    vm->depth = (uint64_t)said->depth;
    vm->merging = said->tidy == 0;
    /* Attribute any growth since the layers were last listed to the active layer. */
    struct layer *active = manifest_layer(&vm->tree, vm->tree.active);
    if (active != NULL) {
        active->disk_bytes = 0;
    }
    vm->bytes = without((uint64_t)said->bytes, judge_snapshots_excess_bytes(vm));
    uint64_t others = 0;
    for (const struct layer *layer = vm->tree.layers; layer < vm->tree.layers + vm->tree.count;
         layer++) {
        if (layer != active) {
            others += layer->disk_bytes + layer->memory_bytes;
        }
    }
    if (active != NULL && vm->bytes >= others) {
        active->disk_bytes = unscaled(vm, vm->bytes - others, vm->empty_layer_bytes);
        vm->bytes = others + active->disk_bytes;
    }
    vm->bytes_max = max_u64(vm->bytes_max, vm->bytes);
}

static void take_step(void *context, const struct record *record)
{
    struct judge_snapshots *vm = context;
    if (record_says(record, SNAPSHOT_STEP_PUT_OFF)) {
        vm->is_put_off = true;
    }
}

static void take_merged(void *context, const struct record *record)
{
    struct judge_snapshots *vm = context;
    const struct snapshot_merged_fields *said = record_fields(record);
    vm->is_put_off = false;
    vm->merged_blocks += (uint64_t)said->blocks;
    vm->merged_bytes += (uint64_t)said->bytes;
    vm->merged_pieces += (uint64_t)said->pieces;
    vm->merge_ns += said->took;
}

static void take_copied(void *context, const struct record *record)
{
    struct judge_snapshots *vm = context;
    const struct snapshot_copied_fields *said = record_fields(record);
    *(said->import != 0 ? &vm->imported_bytes : &vm->exported_bytes) +=
        without((uint64_t)said->bytes, memory_excess_bytes(vm));
}

static void take_problem(void *context, const struct record *record)
{
    struct judge_snapshots *vm = context;
    snprintf(vm->problem, sizeof vm->problem, "%s", record->text);
    vm->problem_at = record->time;
}

static const struct reading readings[] = {
    READS_INTO(snapshot_record_kinds[SNAPSHOT_LAYER], find_vm, take_layer),
    READS_INTO(snapshot_record_kinds[SNAPSHOT_TREE], find_vm, take_tree),
    READS_INTO(snapshot_record_kinds[SNAPSHOT_STEP], find_vm, take_step),
    READS_INTO(snapshot_record_kinds[SNAPSHOT_MERGED], find_vm, take_merged),
    READS_INTO(snapshot_record_kinds[SNAPSHOT_COPIED], find_vm, take_copied),
    READS_INTO(snapshot_record_kinds[SNAPSHOT_PROBLEM], find_vm, take_problem),
    {0},
};

#define VM PROPERTY_CLASS(SCENARIO_VM)

enum { COUNT, DEPTH, SPACE, SPACE_MAX, MERGING, MERGED, MERGE_TIME, EXPORTED, IMPORTED };

static const struct property_row rows[] = {
    {VM, "snapshots.count", IN_UNIT(QUANTITY_COUNT, FINAL_STATE), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .id = COUNT, .meaning = "Its snapshots."},
    {VM, "snapshots.depth", IN_UNIT(QUANTITY_COUNT, FINAL_STATE), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .id = DEPTH, .meaning = "Differencing VHDs between the guest and each of its disks."},
    {VM, "snapshots.space", IN_UNIT(QUANTITY_SIZE, FINAL_WORK), NO_LACK, UNTRUSTED(FIGURE_SPACE),
     .id = SPACE, .meaning = "The size of its differencing VHDs and saved memory."},
    {VM, "snapshots.space-max", IN_UNIT(QUANTITY_SIZE, FINAL_WORK), NO_LACK,
     UNTRUSTED(FIGURE_SPACE), .id = SPACE_MAX, .meaning = "The peak of that size."},
    {VM, "snapshots.merging", .type = PROPERTY_FLAG, NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .id = MERGING, .meaning = "Whether it has files of a deleted or unfinished snapshot."},
    {VM, "snapshots.merged", IN_UNIT(QUANTITY_SIZE, OPEN_MERGING), NO_LACK,
     UNTRUSTED(FIGURE_DISK_BYTES), .id = MERGED, .meaning = "Bytes that merges have copied."},
    {VM, "snapshots.merge-time", IN_UNIT(QUANTITY_TIME, OPEN_MERGING), NO_LACK,
     UNTRUSTED(FIGURE_COPY), .id = MERGE_TIME, .meaning = "The time that this took."},
    {VM, "exported", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), NO_LACK, UNTRUSTED(FIGURE_DISK_BYTES),
     .id = EXPORTED, .meaning = "Bytes that its completed exports copied."},
    {VM, "imported", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), NO_LACK, UNTRUSTED(FIGURE_DISK_BYTES),
     .id = IMPORTED, .meaning = "Bytes that its completed imports copied."},
    {0},
};

static struct expression_value value_of(const struct judge *judge, struct scenario_part part,
                                        const struct property_row *property)
{
    const struct judge_snapshots *vm = judge_snapshots(judge, part.index);
    if (vm == NULL) {
        return value_unknown();
    }
    const uint64_t values[] = {
        [COUNT] = vm->count,
        [DEPTH] = vm->depth,
        [SPACE] = vm->bytes,
        [SPACE_MAX] = vm->bytes_max,
        [MERGING] = vm->merging,
        [MERGED] = vm->merged_bytes,
        [MERGE_TIME] = (uint64_t)vm->merge_ns,
        [EXPORTED] = vm->exported_bytes,
        [IMPORTED] = vm->imported_bytes,
    };
    return value_count(values[property->id]);
}

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state + scenario_site_vm_count(scenario) *
                                                                 sizeof(struct judge_snapshots *));
    state->judge = judge;
    state->scenario = scenario;
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        if (scenario_site_vm(scenario, i)->folder.name != NULL) {
            state->vms[i] = arena_alloc(arena, sizeof **state->vms);
            state->vms[i]->scale = (uint64_t)scale_of(scenario);
            state->vms[i]->empty_layer_bytes = empty_layer_bytes(scenario_site_vm(scenario, i));
        }
    }
    return state;
}

const struct facts facts_snapshots = {
    .open = open_state,
    .readings = readings,
    .properties = {.rows = rows, .value = value_of},
};
