/* testbed/oracles/trackers/damage.c - damaged flows, the arrays behind them, and disks that lied. */
#include "testbed/oracles/trackers/damage.h"

#include "nic/link/link_fault.h"
#include "nic/net.h"
#include "nic/net_records.h"
#include "san/disk/disk.h"
#include "san/disk/disk_records.h"
#include "testbed/language/scenario_clusters.h"
#include "testbed/language/scenario_layout.h"
#include "testbed/language/scenario_networks.h"
#include "testbed/language/scenario_places.h"
#include "testbed/language/scenario_sites.h"
#include "testbed/language/scenario_storage.h"

#include <string.h>

#define DAMAGED_FLOWS 64u

struct state {
    uint64_t damaged[DAMAGED_FLOWS]; /* flows whose payload a fault changed behind the checksums */
    uint32_t damaged_count;          /* beyond the array: nobody knows which */
    bool disk_lied;                  /* O4 */
    bool *lied;                      /* by disk */
    bool *changed; /* by array: a fault changed data on their way there or back (O5) */
};

bool damage_in_flow(const struct oracle_run *oracle, uint64_t flow)
{
    const struct state *state = oracle_state_of(oracle, &damage_tracker);
    bool damaged = state->damaged_count > DAMAGED_FLOWS;
    for (uint32_t i = 0; i < state->damaged_count && i < DAMAGED_FLOWS; i++) {
        damaged = damaged || state->damaged[i] == flow;
    }
    return damaged;
}

bool damage_in_any_flow(const struct oracle_run *oracle)
{
    const struct state *state = oracle_state_of(oracle, &damage_tracker);
    return state->damaged_count > 0;
}

bool damage_on_array(const struct oracle_run *oracle, uint32_t array)
{
    const struct state *state = oracle_state_of(oracle, &damage_tracker);
    return state->disk_lied || (state->changed[array] && !oracle->scenario->sans[array].digests);
}

/* What nodes send to each other's drives has no digests. */
bool damage_on_place(const struct oracle_run *oracle, struct scenario_place place)
{
    const struct state *state = oracle_state_of(oracle, &damage_tracker);
    if (scenario_place_array(place) != SIM_NONE) {
        return damage_on_array(oracle, scenario_place_array(place));
    }
    return state->disk_lied || (scenario_place_is_mirror(place) && damage_in_any_flow(oracle));
}

bool damage_on_any_disk(const struct oracle_run *oracle)
{
    const struct state *state = oracle_state_of(oracle, &damage_tracker);
    bool damaged =
        state->disk_lied || (damage_in_any_flow(oracle) && scenario_has_mirrors(oracle->scenario));
    for (uint32_t i = 0; i < oracle->scenario->san_count; i++) {
        damaged = damaged || damage_on_array(oracle, i);
    }
    return damaged;
}

static bool may_be_wrong(const struct state *state, struct scenario_place place)
{
    uint32_t array = scenario_place_array(place);
    return scenario_place_is_mirror(place) || (place.disk != SIM_NONE && state->lied[place.disk]) ||
           (array != SIM_NONE && state->changed[array]);
}

bool damage_reaches(const struct oracle_run *oracle, uint32_t vm)
{
    if (!damage_on_any_disk(oracle)) {
        return false;
    }
    const struct state *state = oracle_state_of(oracle, &damage_tracker);
    const struct scenario *scenario = oracle->scenario;
    const struct scenario_vm *own = &scenario->vms[vm];
    bool does =
        own->replica.site_count > 0 || scenario_disk_is_placed(&own->folder) ||
        (own->cluster != SIM_NONE &&
         may_be_wrong(state, scenario_place(scenario, scenario->clusters[own->cluster].witness)));
    const struct scenario_vm_disk *disk;
    for (uint32_t at = 0; (disk = scenario_next_location(own, &at, NULL)) != NULL;) {
        does |= may_be_wrong(state, scenario_place_of(scenario, disk));
    }
    return does;
}

enum oracle damage_judge_of(const struct oracle_run *oracle, uint32_t vm, uint32_t disk)
{
    const struct state *state = oracle_state_of(oracle, &damage_tracker);
    if (state->disk_lied || vm == SIM_NONE ||
        (scenario_disk_moves(&oracle->scenario->vms[vm], disk) && damage_on_any_disk(oracle))) {
        return ORACLES;
    }
    const struct scenario_place place =
        scenario_place_of(oracle->scenario, &oracle->scenario->vms[vm].disks[disk]);
    if (scenario_place_is_mirror(place) && damage_on_place(oracle, place)) {
        return ORACLES;
    }
    uint32_t array = scenario_place_array(place);
    if (array == SIM_NONE || !state->changed[array]) {
        return ORACLE_BLOCKS;
    }
    return oracle->scenario->sans[array].digests ? ORACLE_DIGESTS : ORACLES;
}

/* ---- records --------------------------------------------------------------------------------- */

/* Arrays whose data may have been in a frame on that link. */
static void change_arrays(struct oracle_run *oracle, struct scenario_part wire)
{
    struct state *state = oracle->state;
    const struct scenario *scenario = oracle->scenario;
    uint32_t network = wire.kind == SCENARIO_LINK   ? scenario->links[wire.index].network
                       : wire.kind == SCENARIO_LINE ? scenario->lines[wire.index].between.items[0]
                                                    : SIM_NONE;
    for (uint32_t i = 0; i < scenario->san_count; i++) {
        const struct scenario_indices *portals = &scenario->sans[i].portals;
        for (uint32_t n = 0; n < portals->count; n++) {
            state->changed[i] |= scenario_route(scenario, portals->items[n], network).exists;
        }
    }
}

static void take_frame_changed(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct net_frame_changed_fields *said = record_fields(record);
    struct state *state = oracle->state;
    uint64_t flow = (uint64_t)said->flow;
    if (!record_says(record, LINK_REPAIRED_TEXT)) {
        return;
    }
    change_arrays(oracle, oracle_part(oracle, record->origin));
    if (damage_in_flow(oracle, flow)) {
        return;
    }
    if (state->damaged_count < DAMAGED_FLOWS) {
        state->damaged[state->damaged_count] = flow;
    }
    state->damaged_count += state->damaged_count <= DAMAGED_FLOWS ? 1 : 0;
}

static void take_lie(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    struct state *state = oracle->state;
    uint32_t disk = oracle_index(oracle, record->origin, SCENARIO_DISK);
    state->disk_lied = true;
    if (disk != SIM_NONE) {
        state->lied[disk] = true;
    }
}

static const struct reading readings[] = {
    READS(net_record_kinds[NET_FRAME_CHANGED], take_frame_changed),
    READS(disk_record_kinds[DISK_LIED], take_lie),
    {0},
};

static void *open_state(struct oracle_run *oracle)
{
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    state->changed =
        arena_alloc(oracle->arena, oracle->scenario->san_count * sizeof *state->changed);
    state->lied = arena_alloc(oracle->arena, oracle->scenario->disk_count * sizeof *state->lied);
    return state;
}

const struct oracle_row damage_tracker = {.readings = readings, .open = open_state};
