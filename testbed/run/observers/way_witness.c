#include "testbed/run/observers/way_witness.h"

#include "language/hosts/scenario_clusters.h"
#include "language/storage/scenario_replica.h"
#include "language/timeline/scenario_timeline.h"
#include "records/reachability.h"
#include "sim/basics.h"
#include "sim/kernel/holds.h"
#include "testbed/run/observers/run_parts.h"
#include "testbed/run/observers/way_probe.h"
#include "vm/vm_records.h"

#include <stdlib.h>

struct instance {
    int64_t number; /* 0 if the instance does not run. */
    uint32_t node;  /* SIM_NONE if there has been no such instance. */
};

/* A way that is cut. */
struct cut {
    uint32_t client; /* SIM_NONE for the way of W2. */
    uint32_t network;
    sim_time until; /* As way_cut_until returns it. */
};

struct cuts {
    struct cut *items; /* Sorted by client, and then in the order of the VM's NICs. */
    uint32_t count, capacity;
};

struct watched_vm {
    struct instance last, earlier; /* W3 */
    struct cuts cuts;              /* What the records have said so far. */
    bool is_cut_off;               /* The records have said that no way is open. */
};

/* The value of one MAC or IP address of a VM. */
struct address {
    uint64_t value;
    uint32_t vm;
};

struct way_witness {
    struct world *world;
    struct watched_vm *vms;
    uint32_t *vm_by_origin, *node_by_origin; /* Each has an index plus 1, or 0. */
    uint32_t origin_count;
    struct address
        *addresses; /* Sorted by value; NULL before the witness has begun its work (W4). */
    uint32_t address_count;
    bool *client_counts; /* By client (W1). */
    struct cuts found;   /* The result of the present look at one VM. */
    uint32_t event;      /* In a real run, it follows `vm.runs`. Otherwise it is SIM_NONE. */
};

/* ---- finding the cuts of one VM ---- */

static void add_cut(struct cuts *cuts, struct cut cut)
{
    if (cuts->count == cuts->capacity) {
        cuts->capacity = 2 * cuts->capacity + 2;
        cuts->items = checked_realloc(cuts->items, cuts->capacity * sizeof *cuts->items);
    }
    cuts->items[cuts->count++] = cut;
}

static const struct vm_spec *spec_on(const struct world *world, uint32_t vm, uint32_t node)
{
    return &world->vm_specs[scenario_site_vm_on(world->scenario, vm, node)];
}

/* Works like way_cut_until, but also tries an earlier instance that still runs (W3). */
static sim_time cut_until(const struct way_witness *witness, const struct way *way)
{
    const struct instance *earlier = &witness->vms[way->vm].earlier;
    sim_time until = way_cut_until(witness->world, way);
    if (until == 0 || earlier->number == 0) {
        return until;
    }
    const struct vm_spec *spec = spec_on(witness->world, way->vm, earlier->node);
    for (uint32_t i = 0; i < spec->nic_count; i++) {
        const struct way other = {way->vm, earlier->node, &spec->nics[i], way->peer};
        const bool is_local = way->peer.kind == SCENARIO_NODE && way->peer.index == earlier->node;
        if (!is_local && way_exists(witness->world, &other)) {
            until = min_i64(until, way_cut_until(witness->world, &other));
        }
    }
    return until;
}

/* Returns until when no other node can reach a NIC of the VM, or 0 (W2). */
static sim_time cut_from_nodes_until(const struct way_witness *witness, struct way way)
{
    sim_time until = SIM_NEVER;
    bool has_peer = false;
    for (uint32_t i = 0; i < witness->world->scenario->node_count && until != 0; i++) {
        way.peer = (struct scenario_part){SCENARIO_NODE, i};
        if (i != way.node && machine_is_on(witness->world->nodes[i].machine) &&
            way_exists(witness->world, &way)) {
            has_peer = true;
            until = min_i64(until, cut_until(witness, &way));
        }
    }
    way.peer = (struct scenario_part){.kind = SCENARIO_NO_PART};
    if (has_peer) {
        return until;
    }
    if (way_exists(witness->world, &way)) {
        return cut_until(witness, &way);
    }
    return 0;
}

/* Fills `found` with the VM's ways that are cut. Returns the number of all its ways. */
static uint32_t find_cuts(struct way_witness *witness, uint32_t vm)
{
    struct world *world = witness->world;
    struct way way = {.vm = vm, .node = witness->vms[vm].last.node};
    const struct vm_spec *spec = spec_on(world, vm, way.node);
    uint32_t ways = 0;
    witness->found.count = 0;
    for (uint32_t client = 0; client < world->scenario->client_count; client++) {
        way.peer = (struct scenario_part){SCENARIO_CLIENT, client};
        for (uint32_t i = 0; i < spec->nic_count && witness->client_counts[client]; i++) {
            way.nic = &spec->nics[i];
            const bool exists = way_exists(world, &way);
            const sim_time until = exists ? cut_until(witness, &way) : 0;
            ways += exists;
            if (until != 0) {
                add_cut(&witness->found, (struct cut){client, way.nic->network, until});
            }
        }
    }
    for (uint32_t i = 0; i < spec->nic_count && ways == 0; i++) {
        way.nic = &spec->nics[i];
        const sim_time until = cut_from_nodes_until(witness, way);
        if (until != 0) {
            add_cut(&witness->found, (struct cut){SIM_NONE, way.nic->network, until});
        }
    }
    return ways > 0 ? ways : spec->nic_count;
}

/* ---- recording the changes ---- */

/* Returns what has cut a way: a mark on the link of the VM's node, or else the change that is being made. */
static uint64_t cause_of_cut(const struct way_witness *witness, uint32_t vm, struct cut cut)
{
    struct world *world = witness->world;
    const struct world_machine *node = &world->nodes[witness->vms[vm].last.node];
    uint64_t cause = 0;
    for (uint32_t i = 0; i < node->link_count && node->stopped_by == 0; i++) {
        if (node->networks[i] == cut.network) {
            cause = holds_cause(holds_of(world->sim), hold_key_of_address(node->addresses[i].v),
                                sim_now(world->sim));
        }
    }
    return cause != 0 ? cause : sim_cause(world->sim);
}

static void say(struct way_witness *witness, uint32_t vm, struct cut cut, bool is_cut,
                uint32_t open)
{
    const struct world *world = witness->world;
    const sim_time ago = max_i64(sim_now(world->sim) - cut.until, 0);
    RECORD(world->recorder, world->net.record_base + NET_WAY_CUT, world->vm_specs[vm].origin,
           is_cut ? cause_of_cut(witness, vm, cut) : sim_cause(world->sim), "",
           cut.client != SIM_NONE ? world->clients[cut.client].origin : SIM_NONE,
           world->networks[cut.network].origin, is_cut, open, ago);
    witness->vms[vm].is_cut_off = open == 0;
}

/* Records each of the cuts in `some` that `others` lacks, as cut or as restored. */
static void say_difference(struct way_witness *witness, uint32_t vm, const struct cuts *some,
                           const struct cuts *others, uint32_t open)
{
    uint32_t first = 0;
    for (uint32_t i = 0; i < some->count; i++) {
        const struct cut *cut = &some->items[i];
        bool is_common = false;
        while (first < others->count && others->items[first].client < cut->client) {
            first++;
        }
        for (uint32_t k = first; k < others->count && others->items[k].client == cut->client; k++) {
            is_common = is_common || others->items[k].network == cut->network;
        }
        if (!is_common) {
            say(witness, vm, *cut, some == &witness->found, open);
        }
    }
}

/* Records and forgets the cuts that have ended by themselves since the last look. */
static void end_lapsed_cuts(struct way_witness *witness, uint32_t vm)
{
    struct cuts *cuts = &witness->vms[vm].cuts;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < cuts->count; i++) {
        if (cuts->items[i].until <= sim_now(witness->world->sim)) {
            say(witness, vm, cuts->items[i], false, i + 1 - kept);
        } else {
            cuts->items[kept++] = cuts->items[i];
        }
    }
    cuts->count = kept;
}

static void look_at_vm(struct way_witness *witness, uint32_t vm)
{
    struct watched_vm *watched = &witness->vms[vm];
    if (watched->last.node == SIM_NONE) {
        return;
    }
    end_lapsed_cuts(witness, vm);
    const uint32_t ways = find_cuts(witness, vm);
    const uint32_t open = ways - witness->found.count;
    const struct cuts before = watched->cuts;
    say_difference(witness, vm, &witness->found, &before, open);
    say_difference(witness, vm, &before, &witness->found, open);
    if (witness->found.count > 0 && watched->is_cut_off != (open == 0)) {
        say(witness, vm, witness->found.items[0], true, open); /* An open way has come or gone. */
    }
    watched->cuts = witness->found;
    witness->found = before;
}

/* ---- looking at all VMs ---- */

static bool sends_to_vm(const struct scenario *scenario, uint32_t client)
{
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        struct scenario_part from, to;
        if (run_parts_ends_of(&scenario->timeline[i], &from, &to) && from.kind == SCENARIO_CLIENT &&
            from.index == client && to.kind == SCENARIO_VM) {
            return true;
        }
    }
    return false;
}

/* Decides which clients count (W1). */
static void choose_clients(struct way_witness *witness)
{
    const struct scenario *scenario = witness->world->scenario;
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        witness->client_counts[i] = machine_is_on(witness->world->clients[i].machine);
    }
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct scenario_part part = scenario->clusters[i].witness;
        if (part.kind == SCENARIO_CLIENT && !sends_to_vm(scenario, part.index)) {
            witness->client_counts[part.index] = false;
        }
    }
}

static int compare_addresses(const void *first, const void *second)
{
    const uint64_t a = ((const struct address *)first)->value;
    const uint64_t b = ((const struct address *)second)->value;
    return (a > b) - (a < b);
}

static void list_addresses(struct way_witness *witness)
{
    struct world *world = witness->world;
    const uint32_t count = scenario_site_vm_count(world->scenario);
    struct address *all =
        arena_alloc(&world->arena, (2 * (size_t)count * VM_NICS_MAX + 1) * sizeof *all);
    for (uint32_t i = 0; i < count; i++) {
        const struct vm_spec *spec = &world->vm_specs[i];
        const uint32_t vm = scenario_vm_original(world->scenario, i);
        for (uint32_t nic = 0; nic < spec->nic_count; nic++) {
            all[witness->address_count++] = (struct address){spec->nics[nic].mac.v, vm};
            all[witness->address_count++] = (struct address){spec->nics[nic].address.v, vm};
        }
    }
    qsort(all, witness->address_count, sizeof *all, compare_addresses);
    witness->addresses = all;
}

static void look_at_all(void *context)
{
    struct way_witness *witness = context;
    if (witness->addresses == NULL) {
        list_addresses(witness);
    }
    choose_clients(witness);
    for (uint32_t vm = 0; vm < witness->world->scenario->vm_count; vm++) {
        look_at_vm(witness, vm);
    }
}

static void on_way_changed(void *context, uint64_t address)
{
    struct way_witness *witness = context;
    if (address == NET_ALL_STATIONS) {
        look_at_all(witness);
    } else if (witness->addresses != NULL) {
        const struct address *found =
            bsearch(&(struct address){.value = address}, witness->addresses, witness->address_count,
                    sizeof *found, compare_addresses);
        if (found != NULL) {
            look_at_vm(witness, found->vm);
        }
    }
}

void way_witness_hear_fault(struct way_witness *witness, const struct scenario_fault *fault)
{
    bool looks = witness->addresses != NULL;
    for (enum fault_kind kind = 0; kind < FAULT_KINDS && !looks; kind++) {
        looks = fault->value[kind] != QUANTITY_ABSENT && reachability_depends_on(kind);
    }
    if (looks) {
        look_at_all(witness);
    }
}

void way_witness_finish(struct way_witness *witness)
{
    if (witness->addresses != NULL) {
        look_at_all(witness);
    }
    witness->world->net.way_watcher = NULL;
}

/* ---- where the VMs run (W3) ---- */

/* Returns the record's VM, or NULL for a test copy. */
static struct watched_vm *vm_of(const struct way_witness *witness, const struct record *record)
{
    const uint32_t number =
        record->origin < witness->origin_count ? witness->vm_by_origin[record->origin] : 0;
    return number != 0 ? &witness->vms[number - 1] : NULL;
}

static void on_runs(void *context, const struct record *record)
{
    const struct way_witness *witness = context;
    const struct vm_runs_fields *said = record_fields(record);
    struct watched_vm *vm = vm_of(witness, record);
    if (vm == NULL) {
        return;
    }
    if (vm->last.number != 0 && vm->last.number != said->instance) {
        vm->earlier = vm->last;
    }
    vm->last = (struct instance){said->instance, witness->node_by_origin[said->host] - 1};
    if (witness->event != SIM_NONE && witness->addresses != NULL) {
        sim_event_arm(witness->world->sim, witness->event, sim_now(witness->world->sim));
    }
}

/* Handles `vm.paused` and `vm.gone`. */
static void on_stops(void *context, const struct record *record)
{
    const struct vm_paused_fields *said = record_fields(record);
    struct watched_vm *vm = vm_of(context, record);
    if (vm != NULL && said->instance == vm->earlier.number) {
        vm->earlier.number = 0;
    } else if (vm != NULL && said->instance == vm->last.number) {
        vm->last.number = 0;
        if (vm->earlier.number != 0) {
            vm->last = vm->earlier;
        }
        vm->earlier.number = 0;
    }
}

/* ---- creation and destruction ---- */

struct way_witness *way_witness_new(struct world *world)
{
    const struct scenario *scenario = world->scenario;
    struct arena *arena = &world->arena;
    const uint32_t origins = sim_origin_count(world->sim);
    struct way_witness *witness = arena_alloc(arena, sizeof *witness);
    *witness = (struct way_witness){
        .world = world,
        .vms = arena_alloc(arena, scenario->vm_count * sizeof *witness->vms),
        .vm_by_origin = arena_alloc(arena, origins * sizeof(uint32_t)),
        .node_by_origin = arena_alloc(arena, origins * sizeof(uint32_t)),
        .origin_count = origins,
        .client_counts = arena_alloc(arena, scenario->client_count * sizeof(bool)),
        /* The VMs of a real run are in other processes, and reach this one only by records. */
        .event = world->stand_in != NULL
                     ? sim_event_new(world->sim, world->control_origin, look_at_all, witness)
                     : SIM_NONE};

    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        witness->vms[i].last.node = SIM_NONE;
        witness->vm_by_origin[world->vm_specs[i].origin] = i + 1;
    }
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        witness->node_by_origin[world->nodes[i].origin] = i + 1;
    }

    recorder_want(world->recorder, world->net.record_base + NET_WAY_CUT);
    recorder_listen(world->recorder, world->vms.record_base + VM_RUNS, on_runs, witness);
    recorder_listen(world->recorder, world->vms.record_base + VM_PAUSED, on_stops, witness);
    recorder_listen(world->recorder, world->vms.record_base + VM_GONE, on_stops, witness);
    world->net.way_watcher = on_way_changed;
    world->net.way_context = witness;
    return witness;
}

void way_witness_close(struct way_witness *witness)
{
    witness->world->net.way_watcher = NULL;
    if (witness->event != SIM_NONE) {
        sim_event_free(witness->world->sim, witness->event);
        witness->event = SIM_NONE;
    }
    for (uint32_t i = 0; i < witness->world->scenario->vm_count; i++) {
        free(witness->vms[i].cuts.items);
    }
    free(witness->found.items);
}
