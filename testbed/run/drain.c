#include "testbed/run/drain.h"

#include "sim/assert.h"
#include "testbed/language/rules/storage_rules.h"
#include "testbed/language/scenario_clusters.h"
#include "testbed/language/scenario_replica.h"
#include "testbed/language/scenario_vms.h"
#include "testbed/run/errand.h"
#include "testbed/world/node_services.h"
#include "testbed/world/service_members.h"
#include "testbed/world/service_vms.h"
#include "testbed/world/stand_in.h"
#include "testbed/world/world_replicas.h"
#include "words/report_text.h"

#include <stdlib.h>
#include <string.h>

#define REGION_BYTES (UINT64_C(2) << 20)
#define LOOK_NS      (100 * SIM_MS)
#define REJOIN_NS    (120 * SIM_S)
#define SPREAD_NS    (100 * SIM_MS) /* until the other nodes have applied an entry */

struct move {
    uint32_t vm, source, target; /* nodes; target SIM_NONE: it stays */
    bool started;
};

struct drain {
    struct world *world;
    const struct judge *judge;
    uint32_t item;
    const struct scenario_drain *order;
    void (*start)(struct timeline *timeline, uint32_t item, uint32_t node);
    struct timeline *timeline;
    const struct scenario_cluster *cluster;  /* of the node, or NULL */
    struct errand pause, second_pause, rest; /* D7 */
    sim_time asked_at;                       /* when a return last repeated `pause` */
    struct move *moves;
    uint32_t count;
    uint32_t *companies; /* by VM (D6) */
    bool stays;          /* at least one */
};

/* ---- the plan -------------------------------------------------------------------------------------------------------- */

static const struct scenario *scenario_of(const struct drain *drain)
{
    return drain->world->scenario;
}

struct assignment {
    uint32_t vm;
    uint64_t bytes;
};

static void look_at_assignment(struct world_machine *node, void *data)
{
    struct assignment *assignment = data;
    struct vm_instance *instance =
        vm_world_current(&node->world->vms, &node->world->vm_specs[assignment->vm]);
    if (instance != NULL) {
        assignment->bytes = admission_assigned_pages(instance) * PAGE_BYTES;
    }
}

/* What the VM has now. */
static uint64_t size_of(const struct drain *drain, uint32_t vm)
{
    struct assignment assignment = {vm, (uint64_t)scenario_of(drain)->vms[vm].startup_bytes};
    uint32_t node = world_node_of_vm(drain->world, vm);
    if (node != SIM_NONE) {
        (void)world_ask(drain->world, node, look_at_assignment, &assignment, sizeof assignment);
    }
    return assignment.bytes;
}

static void look_at_room(struct world_machine *node, void *bytes)
{
    *(uint64_t *)bytes = admission_room_pages(&node->vm_host) * PAGE_BYTES;
}

/* In whole regions, as a host gives memory, and one for its tables. */
static uint64_t need_of(const struct drain *drain, uint32_t vm)
{
    uint64_t bytes = size_of(drain, vm);
    return (bytes + REGION_BYTES - 1) / REGION_BYTES * REGION_BYTES + REGION_BYTES;
}

/* Whether the drain that a return undoes moved the VM, in any of its repetitions. */
static bool was_moved(const struct drain *drain, uint32_t vm)
{
    const struct scenario_item *undone = &scenario_of(drain)->timeline[drain->order->undoes];
    bool moved = false;
    for (uint32_t i = 0; i < undone->repetitions; i++) {
        uint32_t item = undone[i].action.drain.first_move + vm;
        moved = moved || judge_migration(drain->judge, item)->completed ||
                judge_migration(drain->judge, item)->made_good;
    }
    return moved;
}

static bool is_to_move(const struct drain *drain, uint32_t vm)
{
    uint32_t node = world_node_of_vm(drain->world, vm);
    if (drain->order->undoes == SIM_NONE) {
        return node == drain->order->node;
    }
    return node != SIM_NONE && node != drain->order->node && was_moved(drain, vm);
}

static bool goes_before(const struct scenario_vm *a, const struct scenario_vm *b)
{
    return a->failover.priority != b->failover.priority
               ? a->failover.priority > b->failover.priority
               : a->startup_bytes > b->startup_bytes;
}

/* The VMs that are to move, largest first (D1). */
static void gather(struct drain *drain)
{
    const struct scenario *scenario = scenario_of(drain);
    drain->moves = calloc(scenario->vm_count + 1, sizeof *drain->moves);
    SIM_ASSERT(drain->moves != NULL);
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        if (!is_to_move(drain, vm)) {
            continue;
        }
        uint32_t at = drain->count++;
        while (at > 0 && goes_before(&scenario->vms[vm], &scenario->vms[drain->moves[at - 1].vm])) {
            drain->moves[at] = drain->moves[at - 1];
            at--;
        }
        drain->moves[at] = (struct move){
            .vm = vm, .source = world_node_of_vm(drain->world, vm), .target = SIM_NONE};
    }
}

static bool has_networks(const struct scenario *scenario, uint32_t node, uint32_t vm)
{
    const struct scenario_indices *has = &scenario->nodes[node].nics;
    const struct scenario_indices *needs = &scenario_vm_on(scenario, vm, node)->nics;
    for (uint32_t i = 0; i < needs->count; i++) {
        uint32_t j = 0;
        while (j < has->count && has->items[j] != needs->items[i]) {
            j++;
        }
        if (j == has->count) {
            return false;
        }
    }
    return true;
}

/* Why the VM cannot go there, added to the text; false where it can. */
static bool refuses(const struct drain *drain, uint32_t node, uint32_t vm,
                    const uint64_t *free_bytes, struct report_text *why)
{
    const struct scenario *scenario = scenario_of(drain);
    const struct scenario_node *target = &scenario->nodes[node];
    char figure[REPORT_FIGURE_BYTES];
    const char *processor = world_refuses_vm(drain->world, vm, node);
    const struct scenario_vm_disk *disk = storage_out_of_reach(scenario, vm, node);
    bool takes_disks =
        scenario->timeline[drain->order->first_move + vm].action.migrate.storage != NULL;
    if (!world_runs_service(drain->world, node, &node_service_migration)) {
        report_add(why, "%s is off", target->name);
    } else if (scenario_vm_on(scenario, vm, node) != world_vm_at_primary(drain->world, vm)) {
        report_add(why, "%s keeps its replica", target->name);
    } else if (!has_networks(scenario, node, vm)) {
        report_add(why, "%s lacks one of its networks", target->name);
    } else if (takes_disks && target->disk_count == 0) {
        report_add(why, "%s has no disk", target->name);
    } else if (disk != NULL) {
        report_add(why, "%s does not reach %s", target->name, storage_place_of(scenario, disk));
    } else if (processor != NULL) {
        report_add(why, "%s has %s (%s)", target->name, processor, scenario_cpu_word(target->cpu));
    } else if (free_bytes[node] < need_of(drain, vm)) {
        report_add(why, "%s has %s free", target->name,
                   report_size(free_bytes[node] * (uint64_t)scenario->divisor, figure));
    } else {
        return false;
    }
    return true;
}

static void say_stays(struct drain *drain, uint32_t vm, const struct report_text *why)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    struct world *world = drain->world;
    const struct scenario_vm *v = &scenario_of(drain)->vms[vm];
    const int64_t values[] = {(int64_t)drain->item + 1, (int64_t)size_of(drain, vm)};
    report_add(&text, "%s needs %s; %s", v->name,
               report_size(size_of(drain, vm) * (uint64_t)scenario_of(drain)->divisor, figure),
               why->bytes);
    drain->stays = true;
    world_say(world, RUN_DRAIN_STAYS, world->action_origins[drain->item], 0, values, text.bytes);
}

static bool are_neighbours(const struct drain *drain, uint32_t vm, uint32_t other)
{
    return drain->companies[vm] == drain->companies[other];
}

/* The first one in the plan that has to go where this one goes (D6), or NULL. */
static const struct move *leader_of(const struct drain *drain, const struct move *move)
{
    for (const struct move *m = drain->moves; m < move; m++) {
        if (are_neighbours(drain, m->vm, move->vm)) {
            return m;
        }
    }
    return NULL;
}

static void choose(struct drain *drain, struct move *move, uint64_t *free_bytes)
{
    const struct move *leader = leader_of(drain, move);
    struct report_text why = {0};
    const struct scenario_indices *to = &drain->order->to;
    for (uint32_t node = 0; node < scenario_of(drain)->node_count; node++) {
        bool allowed = false;
        for (uint32_t i = 0; i < to->count; i++) {
            allowed = allowed || to->items[i] == node;
        }
        if (!allowed || (leader != NULL && leader->target != node)) {
            continue;
        }
        struct report_text no = {0};
        if (refuses(drain, node, move->vm, free_bytes, &no)) {
            report_add(&why, "%s%s", why.length > 0 ? ", " : "", no.bytes);
        } else if (move->target == SIM_NONE || free_bytes[node] > free_bytes[move->target]) {
            move->target = node;
        }
    }
    if (leader != NULL && leader->target == SIM_NONE) {
        report_add(&why, "%s, on the same LUN, stays", scenario_of(drain)->vms[leader->vm].name);
    }
    if (move->target == SIM_NONE) {
        say_stays(drain, move->vm, &why);
        return;
    }
    free_bytes[move->target] -= need_of(drain, move->vm);
}

/* A bit for each member that the order does not allow as a target. */
static uint32_t excluded_members(const struct drain *drain)
{
    uint32_t excluded = UINT32_MAX;
    for (uint32_t i = 0; i < drain->order->to.count; i++) {
        uint32_t member = scenario_member_of(drain->cluster, drain->order->to.items[i]);
        excluded &= member != SIM_NONE ? ~(1u << member) : UINT32_MAX;
    }
    return excluded;
}

static void choose_in_cluster(struct drain *drain, struct move *move, struct placement *placement,
                              uint32_t group, uint64_t *free_bytes)
{
    const struct move *leader = leader_of(drain, move);
    const struct placement_request request = {
        .group = group,
        .from = MEMBER_NONE,
        .favourite = leader != NULL ? placement->groups[group].member : MEMBER_NONE,
        .excluded = excluded_members(drain),
        .migrates = true,
    };
    uint32_t member = placement_choose(placement, &request);
    if (member == MEMBER_NONE) {
        struct report_text why = {0};
        placement_explain(placement, &request, why.bytes);
        say_stays(drain, move->vm, &why);
        return;
    }
    uint64_t need = need_of(drain, move->vm);
    placement_assign(placement, group, member);
    move->target = drain->cluster->nodes.items[member].index;
    free_bytes[move->target] -= need < free_bytes[move->target] ? need : free_bytes[move->target];
}

static void plan(struct drain *drain)
{
    uint32_t contact =
        drain->cluster != NULL ? world_groups_contact(drain->world, drain->order->node) : SIM_NONE;
    struct placement *placement =
        contact != SIM_NONE ? world_placement(drain->world, contact) : NULL;
    uint32_t nodes = scenario_of(drain)->node_count;
    uint64_t *free_bytes = calloc(nodes, sizeof *free_bytes);
    SIM_ASSERT(free_bytes != NULL);
    for (uint32_t i = 0; i < nodes; i++) {
        (void)world_ask(drain->world, i, look_at_room, &free_bytes[i], sizeof free_bytes[i]);
    }
    for (uint32_t i = 0; i < drain->count; i++) {
        struct move *move = &drain->moves[i];
        if (placement != NULL && world_is_group(drain->world, contact, move->vm)) {
            choose_in_cluster(drain, move, placement,
                              world_group_index(drain->world, contact, move->vm), free_bytes);
        } else {
            choose(drain, move, free_bytes);
        }
    }
    free(placement);
    free(free_bytes);
}

/* ---- doing it ------------------------------------------------------------------------------------------------------------ */

static uint32_t item_of(const struct drain *drain, const struct move *move)
{
    return drain->order->first_move + move->vm;
}

static bool is_over(const struct drain *drain, const struct move *move)
{
    const char *how = NULL;
    return move->started && judge_action_end(drain->judge, item_of(drain, move), &how) != SIM_NEVER;
}

static bool is_quick(const struct drain *drain, const struct move *move)
{
    return scenario_of(drain)->timeline[item_of(drain, move)].kind == SCENARIO_QUICK_MIGRATE;
}

/* Whether the drain has as many live migrations from and to the node as that allows. */
static bool is_full(const struct drain *drain, uint32_t node)
{
    int64_t limit = scenario_of(drain)->nodes[node].migration.max_at_once, count = 0;
    for (uint32_t i = 0; i < drain->count && limit > 0; i++) {
        const struct move *move = &drain->moves[i];
        count += move->started && (move->source == node || move->target == node) &&
                 !is_quick(drain, move) && !is_over(drain, move);
    }
    return limit > 0 && count >= limit;
}

/* How many move now; with a move, the live ones between its two nodes alone. */
static uint32_t moving(const struct drain *drain, const struct move *beside)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < drain->count; i++) {
        const struct move *move = &drain->moves[i];
        count += move->started && !is_over(drain, move) &&
                 (beside == NULL || (move->source == beside->source &&
                                     move->target == beside->target && !is_quick(drain, move)));
    }
    return count;
}

/* What the two nodes allow between them. */
static uint32_t pair_limit(const struct drain *drain, const struct move *move)
{
    int64_t here = scenario_of(drain)->nodes[move->source].migration.max_per_pair;
    int64_t there = scenario_of(drain)->nodes[move->target].migration.max_per_pair;
    return (uint32_t)(here < there ? here : there);
}

/* Whether it goes along with one that is on its way (D6). */
static bool goes_along(const struct drain *drain, const struct move *move)
{
    for (uint32_t i = 0; i < drain->count; i++) {
        const struct move *m = &drain->moves[i];
        if (m != move && m->started && !is_over(drain, m) &&
            are_neighbours(drain, m->vm, move->vm)) {
            return true;
        }
    }
    return false;
}

static bool may_start(const struct drain *drain, const struct move *move)
{
    bool room = drain->order->parallel == QUANTITY_ABSENT ||
                moving(drain, NULL) < (uint32_t)drain->order->parallel;
    return is_quick(drain, move)
               ? room || goes_along(drain, move)
               : room && moving(drain, move) < pair_limit(drain, move) &&
                     !is_full(drain, move->source) && !is_full(drain, move->target);
}

RT_BLOCKS static bool pause_member(struct rt *rt, struct groups *groups, uint32_t member)
{
    return groups_pause(groups, member, true, rt_now(rt) + REJOIN_NS);
}

RT_BLOCKS static bool resume_member(struct rt *rt, struct groups *groups, uint32_t member)
{
    return groups_pause(groups, member, false, rt_now(rt) + REJOIN_NS) &&
           rt_sleep_until(rt, rt_now(rt) + SPREAD_NS) == RT_OK;
}

RT_BLOCKS static bool evacuate(struct rt *rt, struct groups *groups, uint32_t excluded)
{
    (void)rt;
    return groups_evacuate(groups, excluded);
}

/* ---- nodes that hang (D8) ---- */

static bool is_given_up(const struct drain *drain, uint32_t node)
{
    struct member_info member;
    return scenario_of(drain)->nodes[node].cluster != SIM_NONE &&
           drain->world->nodes[node].frozen && world_member_info(drain->world, node, &member) &&
           member.state >= MEMBER_OUT;
}

static bool waits_for(const struct drain *drain, const struct errand *errand)
{
    return !errand_is_over(errand) && !is_given_up(drain, errand->node);
}

struct arrival {
    uint32_t vm;
    bool is_under_way;
};

static void look_for_arrival(struct world_machine *node, void *data)
{
    struct arrival *arrival = data;
    const struct vms_vm *record =
        world_vm_record(node->world, (uint32_t)(node - node->world->nodes), arrival->vm);
    arrival->is_under_way = record != NULL && vms_has(record, VMS_ARRIVAL);
}

static bool may_still_arrive(const struct drain *drain, const struct move *move)
{
    struct arrival arrival = {.vm = move->vm};
    return !is_given_up(drain, move->target) &&
           world_ask(drain->world, move->target, look_for_arrival, &arrival, sizeof arrival) &&
           arrival.is_under_way;
}

/* After the commit point the target may still be restoring the VM. */
static void end_if_given_up(struct drain *drain, const struct move *move)
{
    const struct judge_migration *m = judge_migration(drain->judge, item_of(drain, move));
    if (move->started && !m->ended && is_given_up(drain, move->source) &&
        world_is_group(drain->world, move->source, move->vm) &&
        (m->handover_given == m->handover_taken_back || m->running_known ||
         !may_still_arrive(drain, move))) {
        timeline_say_end(&drain->timeline->items[item_of(drain, move)],
                         m->arrived ? "completed" : "the source hung, and its cluster removed it");
    }
}

/* Nothing else wakes the drain when the cluster removes such a node. */
static void look_again_if_one_hangs(struct drain *drain)
{
    struct sim *sim = drain->world->sim;
    for (uint32_t i = 0; drain->cluster != NULL && i < drain->cluster->nodes.count; i++) {
        if (drain->world->nodes[drain->cluster->nodes.items[i].index].frozen) {
            sim_event_arm(sim, drain->timeline->items[drain->item].event, sim_now(sim) + LOOK_NS);
        }
    }
}

/* ---- going on ---- */

/* Whether a return to the node was ordered since. */
static bool is_undone(const struct drain *drain)
{
    const struct scenario *scenario = scenario_of(drain);
    const struct timeline_item *items = drain->timeline->items;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (scenario_action_moves_many(item->kind) && item->action.drain.undoes != SIM_NONE &&
            item->action.drain.node == drain->order->node && items[i].fired &&
            items[i].fired_at >= items[drain->item].fired_at) {
            return true;
        }
    }
    return false;
}

/* D7: what the node could not do itself, another member does for it. */
static bool waits_for_pause(struct drain *drain)
{
    if (waits_for(drain, &drain->pause)) {
        return true;
    }
    if (drain->pause.call == pause_member && !drain->pause.succeeded &&
        drain->second_pause.call == NULL && !is_undone(drain)) {
        drain->second_pause =
            (struct errand){.timeline = drain->timeline,
                            .node = world_groups_contact(drain->world, drain->order->node),
                            .call = pause_member,
                            .argument = drain->pause.argument};
        errand_start(&drain->second_pause);
    }
    return waits_for(drain, &drain->second_pause);
}

/* D7, unless the administrator has cancelled a migration or limited their time. */
static void move_the_rest(struct drain *drain)
{
    bool wanted = drain->cluster != NULL && drain->order->undoes == SIM_NONE &&
                  drain->rest.call == NULL && drain->order->time_limit_ns == QUANTITY_ABSENT;
    for (uint32_t i = 0; i < drain->count && wanted; i++) {
        wanted = strcmp(judge_migration(drain->judge, item_of(drain, &drain->moves[i]))->how,
                        "cancelled") != 0;
    }
    if (wanted) {
        drain->rest = (struct errand){.timeline = drain->timeline,
                                      .node = drain->order->node,
                                      .call = evacuate,
                                      .argument = excluded_members(drain)};
        errand_start(&drain->rest);
    }
}

/* D7: a return that no member could take, or whose member lost power, asks again. */
static bool waits_for_resume(struct drain *drain)
{
    struct world *world = drain->world;
    const struct timeline_item *item = &drain->timeline->items[drain->item];
    sim_time now = sim_now(world->sim);
    if (drain->pause.call != resume_member || drain->pause.succeeded || drain->moves != NULL ||
        now >= item->fired_at + REJOIN_NS) {
        return false;
    }
    if (now >= drain->asked_at + LOOK_NS && errand_is_over(&drain->pause)) {
        drain->asked_at = now;
        drain->pause.node = world_groups_contact(world, drain->order->node);
        errand_start(&drain->pause);
    }
    sim_event_arm(world->sim, item->event, now + LOOK_NS);
    return true;
}

bool drain_go_on(struct drain *drain, const char **how)
{
    look_again_if_one_hangs(drain);
    if (waits_for_pause(drain) || waits_for_resume(drain)) {
        return false;
    }
    if (drain->moves == NULL) {
        gather(drain);
        plan(drain);
    }
    bool over = true, failed = drain->stays;
    for (uint32_t i = 0; i < drain->count; i++) {
        struct move *move = &drain->moves[i];
        if (move->target == SIM_NONE ||
            (!move->started && world_node_of_vm(drain->world, move->vm) != move->source)) {
            continue; /* it stays; or somebody else took it away, or it is lost or switched off */
        }
        if (!move->started && may_start(drain, move)) {
            move->started = true;
            drain->start(drain->timeline, item_of(drain, move), move->target);
        }
        end_if_given_up(drain, move);
        over = over && is_over(drain, move);
        const struct judge_migration *m = judge_migration(drain->judge, item_of(drain, move));
        failed = failed || !(m->completed || m->made_good);
    }
    if (over && !is_given_up(drain, drain->order->node)) {
        move_the_rest(drain);
    }
    if (drain->order->undoes == SIM_NONE) {
        *how = failed ? "not empty" : "empty";
    } else {
        *how = failed ? "not all are back" : "all are back";
    }
    return over && !waits_for(drain, &drain->rest);
}

/* ---- life ------------------------------------------------------------------------------------------------------------------ */

struct drain *drain_new(struct timeline *timeline, uint32_t item,
                        void (*start)(struct timeline *timeline, uint32_t item, uint32_t node))
{
    struct world *world = timeline->world;
    struct drain *drain = calloc(1, sizeof *drain);
    SIM_ASSERT(drain != NULL);
    SIM_ASSERT(scenario_action_moves_many(world->scenario->timeline[item].kind));
    drain->world = world;
    drain->judge = timeline->judge;
    drain->item = item;
    drain->order = &world->scenario->timeline[item].action.drain;
    drain->start = start;
    drain->timeline = timeline;
    drain->companies = storage_companies(world->scenario);
    uint32_t node = drain->order->node, cluster = world->scenario->nodes[node].cluster;
    if (cluster != SIM_NONE) {
        drain->cluster = &world->scenario->clusters[cluster];
        drain->pause = (struct errand){
            .timeline = timeline,
            .node =
                machine_runs(world->nodes[node].machine) ? node : world_groups_contact(world, node),
            .call = drain->order->undoes == SIM_NONE ? pause_member : resume_member,
            .argument = scenario_member_of(drain->cluster, node)};
        errand_start(&drain->pause);
    }
    return drain;
}

void drain_free(struct drain *drain)
{
    if (drain != NULL) {
        free(drain->moves);
        free(drain->companies);
        free(drain);
    }
}
