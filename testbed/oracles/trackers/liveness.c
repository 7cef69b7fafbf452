#include "testbed/oracles/trackers/liveness.h"

#include "testbed/language/rules/fault_rules.h"

#include "sim/assert.h"
#include "testbed/language/scenario_layout.h"
#include "testbed/language/scenario_networks.h"
#include "testbed/language/scenario_places.h"
#include "testbed/language/scenario_sites.h"
#include "testbed/language/scenario_storage.h"
#include "testbed/language/scenario_timeline.h"
#include "words/quantity.h"

#define ARRAY_AGAIN_NS (60 * SIM_S) /* V4 */

#include <stdio.h>
#include <stdlib.h>

enum phase {
    SETTLED, /* not on its way */
    PAUSED,  /* stop-copy: the source answers for it */
    GIVEN,   /* both do */
    OWNED,   /* the target does */
};

struct vm_way {
    bool switched_off; /* and has not run since; a hand-over may still go on */
    enum phase phase;
    uint32_t item;          /* its migration */
    uint32_t source;        /* node */
    sim_time calm_since;    /* the last disturbance */
    sim_time allowed;       /* from there */
    bool cut_off;           /* from its array, at some time */
    sim_time vanished_at;   /* its last instance went; SIM_NEVER */
    uint32_t vanished_from; /* node */
};

struct migration_way {
    bool stop_copy;
    bool is_owned; /* the source may say only afterwards that it has given the VM */
    uint32_t to;   /* node */
    sim_time predicted_pause;
    sim_time save_began; /* SIM_NEVER: it saves nothing */
};

struct liveness {
    const struct scenario *scenario;
    struct vm_way *vms;
    struct migration_way *migrations; /* by item */
    bool *faults;                     /* by item: acts on a link now */
    bool *down[LIVENESS_DIRECTIONS];  /* by link: this direction carries nothing */
    struct {
        uint64_t first, last;
    } * records; /* by item: those that began its fault */
    enum liveness_power *nodes;
    sim_time *echoes_until; /* by item: requests of before a fault's end may still hang */
    bool *arrays_ill;       /* by array: it is off or frozen */
    uint32_t on_their_way;  /* so that nothing is searched when none is */
    uint64_t judged;
    bool finished, violated;
    sim_time violated_at;
    char what[160];
};

static void *take(size_t count, size_t bytes)
{
    void *memory = calloc(count > 0 ? count : 1, bytes);
    SIM_ASSERT(memory != NULL);
    return memory;
}

struct liveness *liveness_new(const struct scenario *scenario)
{
    struct liveness *liveness = take(1, sizeof *liveness);
    liveness->scenario = scenario;
    liveness->vms = take(scenario->vm_count, sizeof *liveness->vms);
    liveness->migrations = take(scenario_item_capacity(scenario), sizeof *liveness->migrations);
    liveness->faults = take(scenario_item_capacity(scenario), sizeof *liveness->faults);
    for (uint32_t d = 0; d < LIVENESS_DIRECTIONS; d++) {
        liveness->down[d] = take(scenario->link_count, sizeof *liveness->down[d]);
    }
    liveness->records = take(scenario_item_capacity(scenario), sizeof *liveness->records);
    liveness->nodes = take(scenario->node_count, sizeof *liveness->nodes);
    liveness->echoes_until = take(scenario_item_capacity(scenario), sizeof(sim_time));
    liveness->arrays_ill = take(scenario->san_count, sizeof *liveness->arrays_ill);
    return liveness;
}

void liveness_add_item(struct liveness *liveness, uint32_t item)
{
    const struct scenario_item *added = &liveness->scenario->timeline[item];
    liveness->migrations[item].save_began = SIM_NEVER;
    liveness->migrations[item].to =
        scenario_action_moves_one(added->kind) ? added->action.migrate.to : SIM_NONE;
}

void liveness_free(struct liveness *liveness)
{
    free(liveness->vms);
    free(liveness->migrations);
    free(liveness->faults);
    for (uint32_t d = 0; d < LIVENESS_DIRECTIONS; d++) {
        free(liveness->down[d]);
    }
    free(liveness->records);
    free(liveness->nodes);
    free(liveness->echoes_until);
    free(liveness->arrays_ill);
    free(liveness);
}

/* ---- who and where --------------------------------------------------------------------------------------------------------- */

static const struct scenario_migrate *migrate_of(const struct liveness *liveness, uint32_t item)
{
    SIM_ASSERT(item < liveness->scenario->item_count);
    SIM_ASSERT(scenario_action_moves_one(liveness->scenario->timeline[item].kind));
    return &liveness->scenario->timeline[item].action.migrate;
}

static uint32_t target_of(const struct liveness *liveness, const struct vm_way *way)
{
    return liveness->migrations[way->item].to;
}

static bool concerns_node(const struct liveness *liveness, const struct vm_way *way, uint32_t node)
{
    return way->source == node || target_of(liveness, way) == node;
}

/* Whether a link belongs to one of the two nodes, on a network that the migration may use. */
static bool concerns_link(const struct liveness *liveness, const struct vm_way *way, uint32_t link)
{
    const struct scenario_link *l = &liveness->scenario->links[link];
    const struct scenario_indices *over = &migrate_of(liveness, way->item)->over;
    if (l->machine.kind != SCENARIO_NODE || !concerns_node(liveness, way, l->machine.index)) {
        return false;
    }
    for (uint32_t i = 0; i < over->count; i++) {
        if (scenario_route(liveness->scenario, over->items[i], l->network).exists) {
            return true;
        }
    }
    return false;
}

/* ---- its array (V4) ------------------------------------------------------------------------------------------------------ */

static bool lies_on(const struct liveness *liveness, const struct vm_way *way, uint32_t san)
{
    const struct scenario_vm *vm =
        scenario_vm_on(liveness->scenario, (uint32_t)(way - liveness->vms), way->source);
    const struct scenario_vm_disk *disk;
    for (uint32_t at = 0; (disk = scenario_next_location(vm, &at, NULL));) {
        if (scenario_place_of(liveness->scenario, disk).is_remote &&
            scenario_place_array(scenario_place_of(liveness->scenario, disk)) == san) {
            return true;
        }
    }
    return false;
}

/* Whether a link is between one of the two nodes and an array that the VM lies on. */
static bool leads_to_array(const struct liveness *liveness, const struct vm_way *way, uint32_t link)
{
    const struct scenario *scenario = liveness->scenario;
    const struct scenario_link *l = &scenario->links[link];
    for (uint32_t san = 0; san < scenario->san_count; san++) {
        const struct scenario_indices *portals = &scenario->sans[san].portals;
        bool at_end = l->machine.kind == SCENARIO_NODE
                          ? concerns_node(liveness, way, l->machine.index)
                          : l->machine.kind == SCENARIO_CONTROLLER &&
                                scenario->controllers[l->machine.index].san == san;
        for (uint32_t i = 0; i < portals->count && at_end; i++) {
            if (scenario_route(scenario, portals->items[i], l->network).exists &&
                lies_on(liveness, way, san)) {
                return true;
            }
        }
    }
    return false;
}

/* The array that a part is, or belongs to; SIM_NONE for other parts. */
static uint32_t array_of(const struct scenario *scenario, struct scenario_part part)
{
    switch (part.kind) {
    case SCENARIO_SAN:
        return part.index;
    case SCENARIO_CONTROLLER:
        return scenario->controllers[part.index].san;
    case SCENARIO_LUN:
        return scenario->luns[part.index]->san;
    case SCENARIO_DISK:
        return array_of(scenario, scenario->disks[part.index]->machine);
    default:
        return SIM_NONE;
    }
}

/* Whether a fault's target is a part of this array, or a connection to it. */
static bool targets_array(const struct scenario *scenario, const struct scenario_fault *fault,
                          uint32_t san)
{
    const struct scenario_parts *lists[] = {&fault->machines, &fault->disks, &fault->luns};
    for (size_t list = 0; list < sizeof lists / sizeof lists[0]; list++) {
        for (uint32_t i = 0; i < lists[list]->count; i++) {
            if (array_of(scenario, lists[list]->items[i]) == san) {
                return true;
            }
        }
    }
    return fault_is(fault, FAULT_REFUSES) && array_of(scenario, fault->connection.to) == san;
}

/* Whether a fault stands between the nodes and what the VM has on an array. */
static bool hits_array(const struct liveness *liveness, const struct vm_way *way,
                       const struct scenario_fault *fault)
{
    const struct scenario *scenario = liveness->scenario;
    for (uint32_t san = 0; san < scenario->san_count; san++) {
        if (targets_array(scenario, fault, san) && lies_on(liveness, way, san)) {
            return true;
        }
    }
    for (uint32_t i = 0; i < scenario->link_count && scenario->san_count > 0; i++) {
        if (fault_concerns_link(scenario, fault, i) && leads_to_array(liveness, way, i)) {
            return true;
        }
    }
    return false;
}

static bool array_is_well(const struct liveness *liveness, const struct vm_way *way)
{
    const struct scenario *scenario = liveness->scenario;
    for (uint32_t san = 0; san < scenario->san_count; san++) {
        if (liveness->arrays_ill[san] && lies_on(liveness, way, san)) {
            return false;
        }
    }
    for (uint32_t i = 0; i < scenario->item_count && scenario->san_count > 0; i++) {
        if (liveness->faults[i] && hits_array(liveness, way, &scenario->timeline[i].action.fault)) {
            return false;
        }
    }
    return true;
}

/* How long its LUNs take to change their owner. */
static sim_time mounting_of(const struct liveness *liveness, uint32_t vm)
{
    const struct scenario_vm *of = scenario_vm_on(liveness->scenario, vm, liveness->vms[vm].source);
    sim_time sum = 0;
    for (uint32_t i = 0; i < of->disk_count; i++) {
        const struct scenario_place place = scenario_place_of(liveness->scenario, &of->disks[i]);
        sum += place.has_one_owner ? place.mount_ns + place.unmount_ns : 0;
    }
    return sum;
}

static bool has_kind_beside_down(const struct scenario_fault *fault)
{
    for (uint32_t kind = 0; kind < FAULT_KINDS; kind++) {
        if (kind != FAULT_DOWN && fault->value[kind] != QUANTITY_ABSENT) {
            return true;
        }
    }
    return false;
}

/* V5 */
static bool hits_own_disk(const struct liveness *liveness, const struct vm_way *way,
                          const struct scenario_fault *fault)
{
    const struct scenario_vm *vm =
        scenario_vm_on(liveness->scenario, (uint32_t)(way - liveness->vms), way->source);
    for (uint32_t i = 0; i < fault->disks.count; i++) {
        uint32_t hit = fault->disks.items[i].index;
        struct scenario_part machine = liveness->scenario->disks[hit]->machine;
        bool is_at_source = machine.kind == SCENARIO_NODE && machine.index == way->source;
        const struct scenario_vm_disk *disk;
        for (uint32_t at = 0; is_at_source && (disk = scenario_next_location(vm, &at, NULL));) {
            if (scenario_place_of(liveness->scenario, disk).disk == hit) {
                return true;
            }
        }
    }
    return false;
}

/* Whether a fault stands in the way of one of the two nodes, on a network that the migration may use or on the VM's disk. */
static bool meets(const struct liveness *liveness, const struct vm_way *way,
                  const struct scenario_fault *fault)
{
    for (uint32_t i = 0; i < fault->machines.count; i++) {
        if ((fault->value[FAULT_FAILED_ALLOCATIONS] != QUANTITY_ABSENT ||
             fault_is(fault, FAULT_OF_CALL | FAULT_OF_STORE)) &&
            fault->machines.items[i].kind == SCENARIO_NODE &&
            concerns_node(liveness, way, fault->machines.items[i].index)) {
            return true;
        }
    }
    const struct scenario_connection *ends = &fault->connection;
    if (fault_is(fault, FAULT_REFUSES) && ends->from.kind == SCENARIO_NODE &&
        concerns_node(liveness, way, ends->from.index) && ends->to.kind == SCENARIO_NODE &&
        concerns_node(liveness, way, ends->to.index)) {
        return true;
    }
    for (uint32_t i = 0; i < liveness->scenario->link_count; i++) {
        if (fault_concerns_link(liveness->scenario, fault, i) && concerns_link(liveness, way, i)) {
            return true;
        }
    }
    return hits_own_disk(liveness, way, fault);
}

/* ---- is there a way ---------------------------------------------------------------------------------------------------------- */

/* A fault other than `down` acts on a link of theirs (V2). */
static bool hampered(const struct liveness *liveness, const struct vm_way *way)
{
    for (uint32_t i = 0; i < liveness->scenario->item_count; i++) {
        if (liveness->faults[i]) {
            const struct scenario_fault *fault = &liveness->scenario->timeline[i].action.fault;
            if (has_kind_beside_down(fault) && meets(liveness, way, fault)) {
                return true;
            }
        }
    }
    return false;
}

/* A fault makes calls of its target's software fail or wait. */
static bool target_is_held_up(const struct liveness *liveness, const struct vm_way *way)
{
    const struct scenario_part target = {SCENARIO_NODE, target_of(liveness, way)};
    for (uint32_t i = 0; i < liveness->scenario->item_count; i++) {
        const struct scenario_fault *fault = &liveness->scenario->timeline[i].action.fault;
        if (liveness->faults[i] && fault_is(fault, FAULT_OF_CALL | FAULT_OF_STORE) &&
            fault_has_part(&fault->machines, target)) {
            return true;
        }
    }
    return false;
}

/* The link of a node on a network does not carry both ways. */
static bool is_down(const struct liveness *liveness, uint32_t link)
{
    bool down = false;
    for (uint32_t d = 0; d < LIVENESS_DIRECTIONS; d++) {
        down = down || liveness->down[d][link];
    }
    return down;
}

static bool path_is_up(const struct liveness *liveness, const struct vm_way *way)
{
    const struct scenario_migrate *migrate = migrate_of(liveness, way->item);
    for (uint32_t i = 0; i < migrate->over.count; i++) {
        uint32_t network = migrate->over.items[i];
        struct scenario_part source = {SCENARIO_NODE, way->source};
        struct scenario_part target = {SCENARIO_NODE, target_of(liveness, way)};
        uint32_t here = scenario_link_find(liveness->scenario, source, network);
        uint32_t there = scenario_link_find(liveness->scenario, target, network);
        if (here != SIM_NONE && there != SIM_NONE && !is_down(liveness, here) &&
            !is_down(liveness, there)) {
            return true;
        }
    }
    return false;
}

/* Nothing excuses that it does not run. */
static bool is_calm(const struct liveness *liveness, const struct vm_way *way)
{
    bool source_on = liveness->nodes[way->source] == LIVENESS_ON;
    bool target_on = liveness->nodes[target_of(liveness, way)] == LIVENESS_ON;
    if (!array_is_well(liveness, way)) {
        return false;
    }
    switch (way->phase) {
    case PAUSED:
        return source_on && !hampered(liveness, way);
    case GIVEN:
        return source_on && target_on && !hampered(liveness, way) && path_is_up(liveness, way);
    case OWNED:
        return target_on && !target_is_held_up(liveness, way);
    case SETTLED:
        break;
    }
    return false;
}

/* ---- judging ------------------------------------------------------------------------------------------------------------------- */

static const char *phase_text(enum phase phase)
{
    return phase == PAUSED  ? "was paused for its last pages"
           : phase == GIVEN ? "was given"
                            : "was taken over by its target";
}

static const char *calm_text(enum phase phase)
{
    return phase == PAUSED  ? "nothing stood in its way"
           : phase == GIVEN ? "both nodes and a path between them were up"
                            : "that or after the target was up again";
}

static void settle(struct liveness *liveness, struct vm_way *way)
{
    SIM_ASSERT(way->phase != SETTLED);
    SIM_ASSERT(liveness->on_their_way > 0);
    way->phase = SETTLED;
    liveness->on_their_way--;
}

static void violate(struct liveness *liveness, struct vm_way *way, sim_time at, const char *text)
{
    const char *vm = liveness->scenario->vms[way - liveness->vms].name;
    liveness->judged++;
    if (!liveness->violated) {
        liveness->violated = true;
        liveness->violated_at = at;
        snprintf(liveness->what, sizeof liveness->what, "%s %s", vm, text);
    }
    settle(liveness, way);
}

/* What the time until now says, before something changes. */
static void look(struct liveness *liveness, struct vm_way *way, sim_time now)
{
    char text[120], allowed[QUANTITY_TEXT_BYTES];
    if (way->phase == SETTLED) {
        return;
    }
    if (way->vanished_at != SIM_NEVER && now > way->vanished_at) {
        snprintf(text, sizeof text, "%s, and its last instance was destroyed on %s",
                 phase_text(way->phase), liveness->scenario->nodes[way->vanished_from].name);
        violate(liveness, way, way->vanished_at, text);
        return;
    }
    if (now - way->calm_since > way->allowed && is_calm(liveness, way)) {
        snprintf(text, sizeof text, "%s, and ran nowhere %s after %s", phase_text(way->phase),
                 quantity_print_rounded(QUANTITY_TIME, way->allowed, allowed),
                 calm_text(way->phase));
        violate(liveness, way, way->calm_since + way->allowed, text);
    }
}

static void disturb(struct liveness *liveness, struct vm_way *way, sim_time now)
{
    look(liveness, way, now);
    way->calm_since = now;
}

/* The same, by something on the way to its array. */
static void cut_off(struct liveness *liveness, struct vm_way *way, sim_time now)
{
    disturb(liveness, way, now);
    if (way->phase != SETTLED && !way->cut_off) {
        way->cut_off = true;
        way->allowed += ARRAY_AGAIN_NS;
    }
}

/* What a policy's time-outs add to the two defaults that the limit allows for. */
static sim_time longer_timeouts(const struct liveness *liveness, uint32_t item)
{
    const struct scenario_policy *policy =
        &liveness->scenario->timeline[item].action.migrate.policy;
    sim_time longest = policy->silence_timeout_ns > policy->disk_wait_ns
                           ? policy->silence_timeout_ns
                           : policy->disk_wait_ns;
    return 2 * longest > LIVENESS_LIMIT_NS ? 2 * longest - LIVENESS_LIMIT_NS : 0;
}

static void set_out(struct liveness *liveness, uint32_t vm, uint32_t item, uint32_t source,
                    enum phase phase, sim_time now)
{
    struct vm_way *way = &liveness->vms[vm];
    look(liveness, way, now);
    if (way->phase != SETTLED) {
        settle(liveness, way);
    }
    sim_time pause = 0; /* what is known of it before */
    if (phase == PAUSED) {
        pause = 2 * liveness->migrations[item].predicted_pause +
                liveness->scenario->nodes[source].migration.switch_over_ns +
                longer_timeouts(liveness, item);
    } else {
        sim_time saved_since = liveness->migrations[item].save_began;
        pause =
            mounting_of(liveness, vm) + (saved_since != SIM_NEVER ? 2 * (now - saved_since) : 0);
    }
    *way = (struct vm_way){
        .phase = phase,
        .item = item,
        .source = source,
        .calm_since = now,
        .allowed = LIVENESS_LIMIT_NS + pause,
        .vanished_at = SIM_NEVER,
    };
    liveness->on_their_way++;
    for (uint32_t i = 0; i < liveness->scenario->item_count; i++) {
        if (now < liveness->echoes_until[i] &&
            hits_array(liveness, way, &liveness->scenario->timeline[i].action.fault)) {
            cut_off(liveness, way, now);
        }
    }
}

/* ---- migrations ------------------------------------------------------------------------------------------------------------------ */

void liveness_target(struct liveness *liveness, uint32_t item, uint32_t node)
{
    liveness->migrations[item].to = node;
}

void liveness_stop_copy_begins(struct liveness *liveness, uint32_t item)
{
    liveness->migrations[item].stop_copy = true;
}

void liveness_round(struct liveness *liveness, uint32_t item, sim_time predicted_pause_ns)
{
    liveness->migrations[item].predicted_pause = predicted_pause_ns;
}

void liveness_save_begins(struct liveness *liveness, uint32_t item, sim_time now)
{
    liveness->migrations[item].save_began = now;
}

void liveness_given(struct liveness *liveness, uint32_t item, uint32_t source, sim_time now)
{
    uint32_t vm = migrate_of(liveness, item)->vm;
    if (!liveness->finished && !liveness->vms[vm].switched_off &&
        !liveness->migrations[item].is_owned) {
        set_out(liveness, vm, item, source, GIVEN, now);
    }
}

void liveness_owned(struct liveness *liveness, uint32_t item, sim_time now)
{
    struct vm_way *way = &liveness->vms[migrate_of(liveness, item)->vm];
    liveness_ends(liveness, item); /* a pause while the source cleans up is somebody else's */
    liveness->migrations[item].is_owned = true;
    if (!liveness->finished && way->phase == GIVEN && way->item == item) {
        disturb(liveness, way, now);
        if (way->phase == GIVEN) {
            way->phase = OWNED;
        }
    }
}

void liveness_lost(struct liveness *liveness, uint32_t item)
{
    struct vm_way *way = &liveness->vms[migrate_of(liveness, item)->vm];
    liveness_ends(liveness, item);
    if (!liveness->finished && way->phase == GIVEN && way->item == item) {
        settle(liveness, way);
    }
}

void liveness_ends(struct liveness *liveness, uint32_t item)
{
    liveness->migrations[item].stop_copy = false;
}

/* ---- instances ------------------------------------------------------------------------------------------------------------------- */

void liveness_vm_paused(struct liveness *liveness, uint32_t vm, uint32_t node, sim_time now)
{
    for (uint32_t i = 0; i < liveness->scenario->item_count && !liveness->finished; i++) {
        if (liveness->migrations[i].stop_copy && migrate_of(liveness, i)->vm == vm) {
            set_out(liveness, vm, i, node, PAUSED, now);
        }
    }
}

void liveness_vm_runs(struct liveness *liveness, uint32_t vm, sim_time now)
{
    struct vm_way *way = &liveness->vms[vm];
    if (liveness->finished) {
        return;
    }
    way->switched_off = false;
    for (uint32_t i = 0; i < liveness->scenario->item_count; i++) {
        if (liveness->migrations[i].stop_copy && migrate_of(liveness, i)->vm == vm) {
            liveness_ends(liveness, i); /* a source that loses power does not say so */
        }
    }
    look(liveness, way, now);
    if (way->phase != SETTLED) {
        liveness->judged++;
        settle(liveness, way);
    }
}

/* V3 */
static bool is_left_on_lun(const struct liveness *liveness, const struct vm_way *way)
{
    return way->phase == GIVEN && way->cut_off &&
           liveness->migrations[way->item].save_began != SIM_NEVER;
}

void liveness_not_restored(struct liveness *liveness, uint32_t item)
{
    struct vm_way *way = &liveness->vms[migrate_of(liveness, item)->vm];
    if (!liveness->finished && way->item == item && is_left_on_lun(liveness, way) &&
        !array_is_well(liveness, way)) {
        settle(liveness, way);
    }
}

void liveness_vm_gone(struct liveness *liveness, uint32_t vm, uint32_t node, uint32_t left,
                      sim_time now)
{
    struct vm_way *way = &liveness->vms[vm];
    if (liveness->finished || way->phase == SETTLED) {
        return;
    }
    look(liveness, way, now);
    /* Before GIVEN the target's copy is nothing: the source's is the VM. After OWNED it is the other way round. */
    bool vanished = way->phase == PAUSED  ? node == way->source
                    : way->phase == OWNED ? node == target_of(liveness, way)
                                          : left == 0;
    if (way->phase != SETTLED && vanished && liveness->nodes[node] == LIVENESS_OFF) {
        settle(liveness, way); /* lost with its host: nobody's fault */
    } else if (way->phase != SETTLED && vanished && !is_left_on_lun(liveness, way)) {
        way->vanished_at = now;
        way->vanished_from = node;
    }
}

void liveness_vm_off(struct liveness *liveness, uint32_t vm)
{
    liveness->vms[vm].switched_off = true;
    if (!liveness->finished && liveness->vms[vm].phase != SETTLED) {
        settle(liveness, &liveness->vms[vm]);
    }
}

/* ---- what disturbs ------------------------------------------------------------------------------------------------------------------ */

void liveness_machine(struct liveness *liveness, uint32_t node, enum liveness_power power,
                      sim_time now)
{
    for (uint32_t i = 0; i < liveness->scenario->vm_count && liveness->on_their_way > 0; i++) {
        struct vm_way *way = &liveness->vms[i];
        if (liveness->finished || way->phase == SETTLED || !concerns_node(liveness, way, node)) {
            continue;
        }
        disturb(liveness, way, now);
    }
    liveness->nodes[node] = power;
}

void liveness_array(struct liveness *liveness, uint32_t san, bool works, sim_time now)
{
    for (uint32_t i = 0; i < liveness->scenario->vm_count && liveness->on_their_way > 0; i++) {
        struct vm_way *way = &liveness->vms[i];
        if (!liveness->finished && way->phase != SETTLED && lies_on(liveness, way, san)) {
            cut_off(liveness, way, now);
        }
    }
    liveness->arrays_ill[san] = !works;
}

bool liveness_is_disturbed_by(const struct scenario *scenario, uint32_t item)
{
    if (item == SIM_NONE || scenario->timeline[item].kind != SCENARIO_FAULT) {
        return false;
    }
    const struct scenario_fault *fault = &scenario->timeline[item].action.fault;
    for (uint32_t san = 0; san < scenario->san_count; san++) {
        if (targets_array(scenario, fault, san)) {
            return true;
        }
    }
    return fault->target != SCENARIO_FAULT_MACHINE || fault->cut.count > 0 ||
           fault_is(fault, FAULT_HINDERS);
}

void liveness_fault_recorded(struct liveness *liveness, uint32_t item, uint64_t id)
{
    if (liveness->records[item].first == 0) {
        liveness->records[item].first = id;
    }
    liveness->records[item].last = id;
}

bool liveness_is_fault(const struct liveness *liveness, uint64_t cause)
{
    const struct scenario *scenario = liveness->scenario;
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        if (liveness->records[i].first != 0 && liveness->records[i].first <= cause &&
            cause <= liveness->records[i].last) {
            return true;
        }
    }
    return false;
}

void liveness_fault(struct liveness *liveness, uint32_t item, bool starts, sim_time now)
{
    const struct scenario_fault *fault = &liveness->scenario->timeline[item].action.fault;
    bool claims = fault->value[FAULT_CLAIMS] != QUANTITY_ABSENT;
    SIM_ASSERT(liveness_is_disturbed_by(liveness->scenario, item));
    for (uint32_t i = 0; i < liveness->scenario->vm_count && liveness->on_their_way > 0; i++) {
        struct vm_way *way = &liveness->vms[i];
        if (liveness->finished || way->phase == SETTLED) {
            continue;
        }
        if (hits_array(liveness, way, fault)) {
            cut_off(liveness, way, now);
        } else if (meets(liveness, way, fault)) {
            disturb(liveness, way, now);
        } else {
            continue;
        }
        way->allowed += starts ? 0 : fault_latency(fault);
    }
    liveness->echoes_until[item] = now + ARRAY_AGAIN_NS;
    /* One that waits for its n-th frame does not act until then, and is seen by what it takes. Neighbours go on believing a claim
     * after it has ended, for as long as their entries last. */
    liveness->faults[item] =
        (starts || claims) && fault->nth == QUANTITY_ABSENT && !fault_is_instant(fault);
}

void liveness_link(struct liveness *liveness, uint32_t link, uint32_t direction, bool up,
                   sim_time now)
{
    SIM_ASSERT(direction < LIVENESS_DIRECTIONS);
    if (liveness->down[direction][link] == !up) {
        return;
    }
    liveness_frame_taken(liveness, link, now);
    liveness->down[direction][link] = !up;
}

void liveness_frame_taken(struct liveness *liveness, uint32_t link, sim_time now)
{
    for (uint32_t i = 0; i < liveness->scenario->vm_count && liveness->on_their_way > 0; i++) {
        struct vm_way *way = &liveness->vms[i];
        if (liveness->finished || way->phase == SETTLED) {
            continue;
        }
        if (leads_to_array(liveness, way, link)) {
            cut_off(liveness, way, now);
        } else if (concerns_link(liveness, way, link)) {
            disturb(liveness, way, now);
        }
    }
}

/* ---- results --------------------------------------------------------------------------------------------------------------------------- */

void liveness_finish(struct liveness *liveness, sim_time now)
{
    for (uint32_t i = 0; i < liveness->scenario->vm_count && !liveness->finished; i++) {
        look(liveness, &liveness->vms[i], now);
    }
    liveness->finished = true;
}

bool liveness_all_is_well(const struct liveness *liveness)
{
    const struct scenario *scenario = liveness->scenario;
    bool well = true;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        well = well && liveness->nodes[i] == LIVENESS_ON;
    }
    for (uint32_t i = 0; i < scenario->link_count; i++) {
        well = well && !is_down(liveness, i);
    }
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        well = well && !liveness->faults[i];
    }
    return well;
}

bool liveness_is_pending(const struct liveness *liveness)
{
    return liveness->on_their_way > 0;
}

uint64_t liveness_judged(const struct liveness *liveness)
{
    return liveness->judged;
}

const char *liveness_violation(const struct liveness *liveness, sim_time *at)
{
    *at = liveness->violated_at;
    return liveness->violated ? liveness->what : NULL;
}
