/* checks/oracles/trackers/damage.c - damaged flows, the arrays behind them, and drives that
 * corrupted data. */
#include "checks/oracles/trackers/damage.h"

#include "checks/spare/spare.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "nic/link/link_fault.h"
#include "nic/net.h"
#include "nic/net_records.h"
#include "san/disk/disk.h"
#include "san/disk/disk_records.h"

/* More entries keep more flows checkable, but make each lookup slower. */
#define DAMAGED_FLOWS_MAX 64U

struct state {
    /* The flows whose payload a fault changed without failing a checksum. */
    uint64_t flows[DAMAGED_FLOWS_MAX];
    uint32_t flow_count; /* If this exceeds DAMAGED_FLOWS_MAX, every flow counts as damaged. */
    bool has_damage;     /* Any flow or drive is damaged. */
    /* For each drive: whether it has lost or falsified data (O4). */
    bool *is_drive_corrupt;
    /* For each array: whether a fault changed data in transit to or from it (O5). */
    bool *is_array_damaged;
};

bool damage_in_flow(const struct oracle_run *oracle, uint64_t flow)
{
    const struct state *state = oracle_state_of(oracle, &damage_tracker);
    if (state->flow_count > DAMAGED_FLOWS_MAX) {
        return true;
    }
    for (uint32_t i = 0; i < state->flow_count; i++) {
        if (state->flows[i] == flow) {
            return true;
        }
    }
    return false;
}

bool damage_in_any_flow(const struct oracle_run *oracle)
{
    const struct state *state = oracle_state_of(oracle, &damage_tracker);
    return state->flow_count > 0;
}

bool damage_is_drive_corrupt(const struct oracle_run *oracle, uint32_t drive)
{
    const struct state *state = oracle_state_of(oracle, &damage_tracker);
    return state->is_drive_corrupt[drive];
}

/* Returns whether the drive has lost or falsified data (O4) or, unless `ignores_transit`, may hold
 * data that was corrupted in transit (O5). Traffic between the nodes of a pool has no digests. */
static bool is_damaged(const struct oracle_run *oracle, uint32_t drive, bool ignores_transit)
{
    const struct state *state = oracle_state_of(oracle, &damage_tracker);
    const struct scenario_disk *disk = oracle->scenario->disks[drive];
    if (state->is_drive_corrupt[drive]) {
        return true;
    }
    if (ignores_transit) {
        return false;
    }
    if (disk->machine.kind == SCENARIO_SAN) {
        uint32_t array = disk->machine.index;
        return state->is_array_damaged[array] && !oracle->scenario->sans[array].digests;
    }
    return disk->is_pooled && state->flow_count > 0;
}

bool damage_on_place(const struct oracle_run *oracle, struct scenario_part place)
{
    for (uint32_t i = 0; i < oracle->scenario->disk_count; i++) {
        if (is_damaged(oracle, i, false) && spare_is_stored_on(oracle->scenario, place, i)) {
            return true;
        }
    }
    return false;
}

/* Returns whether the VM, a replica of it or a witness of their clusters uses the drive. A VM
 * that an order copies or replaces depends on every drive. */
static bool depends_on(const struct scenario *scenario, uint32_t vm, uint32_t drive)
{
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (action_has(&scenario->timeline[i], ACTION_COPIES_VM | ACTION_REPLACES_FILES) &&
            item_named_vm(&scenario->timeline[i]) == vm) {
            return true;
        }
    }
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        const struct scenario_vm *site_vm = scenario_site_vm(scenario, i);
        if (scenario_vm_original(scenario, i) != vm) {
            continue;
        }
        if (spare_uses_drive(scenario, site_vm, drive)) {
            return true;
        }
        if (site_vm->cluster != SIM_NONE &&
            spare_is_stored_on(scenario, scenario->clusters[site_vm->cluster].witness, drive)) {
            return true;
        }
    }
    return false;
}

/* Returns whether the VM depends on a damaged drive. For SIM_NONE, returns whether any drive is
 * damaged. */
static bool depends_on_damaged_drive(const struct oracle_run *oracle, uint32_t vm,
                                     bool ignores_transit)
{
    const struct state *state = oracle_state_of(oracle, &damage_tracker);
    for (uint32_t i = 0; state->has_damage && i < oracle->scenario->disk_count; i++) {
        if (is_damaged(oracle, i, ignores_transit) &&
            (vm == SIM_NONE || depends_on(oracle->scenario, vm, i))) {
            return true;
        }
    }
    return false;
}

bool damage_affects_vm(const struct oracle_run *oracle, uint32_t vm)
{
    return depends_on_damaged_drive(oracle, vm, false);
}

enum oracle damage_oracle_for_disk(const struct oracle_run *oracle, uint32_t vm, uint32_t disk)
{
    const struct state *state = oracle_state_of(oracle, &damage_tracker);
    if (vm == SIM_NONE || depends_on_damaged_drive(
                              oracle, vm, !scenario_disk_moves(&oracle->scenario->vms[vm], disk))) {
        return ORACLES;
    }
    const struct scenario_place place =
        scenario_place_of(oracle->scenario, &oracle->scenario->vms[vm].disks[disk]);
    if (scenario_place_is_mirror(place) && damage_in_any_flow(oracle)) {
        return ORACLES;
    }
    uint32_t array = scenario_place_array(place);
    if (array == SIM_NONE || !state->is_array_damaged[array]) {
        return ORACLE_BLOCKS;
    }
    return oracle->scenario->sans[array].digests ? ORACLE_DIGESTS : ORACLES;
}

/* ---- records --------------------------------------------------------------------------------- */

/* Marks as damaged every array whose data may have been in a frame on this link or line. */
static void mark_arrays_damaged(struct oracle_run *oracle, struct scenario_part wire)
{
    struct state *state = oracle->state;
    const struct scenario *scenario = oracle->scenario;
    uint32_t network = SIM_NONE;
    if (wire.kind == SCENARIO_LINK) {
        network = scenario->links[wire.index].network;
    } else if (wire.kind == SCENARIO_LINE) {
        network = scenario->lines[wire.index].between.items[0];
    }
    for (uint32_t i = 0; i < scenario->san_count; i++) {
        const struct scenario_indices *portals = &scenario->sans[i].portals;
        for (uint32_t n = 0; n < portals->count; n++) {
            state->is_array_damaged[i] |=
                scenario_route(scenario, portals->items[n], network).exists;
        }
    }
}

/* Marks the flow and the arrays of a corrupted frame, if its checksums are still valid. */
static void take_frame_changed(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct net_frame_changed_fields *fields = record_fields(record);
    struct state *state = oracle->state;
    uint64_t flow = (uint64_t)fields->flow;
    if (!record_says(record, LINK_REPAIRED_TEXT)) {
        return;
    }
    state->has_damage = true;
    mark_arrays_damaged(oracle, oracle_part(oracle, record->origin));
    if (damage_in_flow(oracle, flow)) {
        return;
    }
    if (state->flow_count < DAMAGED_FLOWS_MAX) {
        state->flows[state->flow_count] = flow;
    }
    if (state->flow_count <= DAMAGED_FLOWS_MAX) {
        state->flow_count++;
    }
}

static void take_disk_lied(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    uint32_t disk = oracle_index(oracle, record->origin, SCENARIO_DISK);
    state->has_damage = true;
    if (disk != SIM_NONE) {
        state->is_drive_corrupt[disk] = true;
    }
}

static const struct reading readings[] = {
    READS(net_record_kinds[NET_FRAME_CHANGED], take_frame_changed),
    READS(disk_record_kinds[DISK_LIED], take_disk_lied),
    {0},
};

static void *open_state(struct oracle_run *oracle)
{
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    state->is_array_damaged =
        arena_alloc(oracle->arena, oracle->scenario->san_count * sizeof *state->is_array_damaged);
    state->is_drive_corrupt =
        arena_alloc(oracle->arena, oracle->scenario->disk_count * sizeof *state->is_drive_corrupt);
    return state;
}

const struct oracle_row damage_tracker = {.readings = readings, .open = open_state};
