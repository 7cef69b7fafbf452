/* servers/plans/server_walk.c - the walk: the strategy that gives each role each kind of fault alone.
 *
 * Many bugs need only one fault, on the right server and at the right step. Such a plan is also cheap,
 * because it forks from the run without faults just where its fault begins:
 *
 *     run ── stop ─────────── stop ─────────── stop ──► ...
 *             ├ reset          ├ reset          ├ reset
 *             ├ kill host2     ├ kill host2     ├ kill host2
 *             └ ...            └ ...            └ ...
 *
 *  W1. Each server that leads at some time has a *role* of its own. Other servers share a role if they
 *      have the same image and services, and one of them stands for all. Each isolated container is a
 *      role too.
 *  W2. A *track* is one kind of fault (server_fault_kinds.h) on one role, or the reset of a connection.
 *      It has a plan at each stop of the map (walk_map.h), and one for each variant of the kind in ordinary
 *      work, early in the window.
 *  W3. Tracks belong to three classes, which share the estimated cost of the walk in fixed parts.
 *      So reboots neither crowd out the cheap faults nor wait for them. The tracks of a class take turns.
 *  W4. A fault that ends in a reboot gets the settled start (servers.h, V9). Otherwise a file that the first
 *      start has not synced would fail all these plans alike. A power cut also gets one fresh start.
 *  W5. If the leader hands over without a fault, as in a migration, the search opens with resets and kills.
 *  W6. A plan counts as *tried* if its fault has affected something, and no other bug may have hidden it.
 *  W7. Each kind of fault gets a plan before any gets its third. An untried kind takes the place of such a
 *      third plan, or else that plan is postponed (server_rounds.h, R3).
 *
 * server_shape_faults.c turns the drafts into faults. */
#include "search/fuzz/plans/planner.h"
#include "servers/plans/server_fault_kinds.h"
#include "servers/plans/server_shapes.h"
#include "sim/basics.h"

#include <inttypes.h>

/* A recovery and a checkup are taken to cost this part of the window's work, and a restart of services
 * this part of a server's start. */
#define CHECKUP_DIVISOR  8
#define RESTART_DIVISOR 8
/* The opening may cost as much as this many plans that only reset a connection. */
#define OPENING_RESETS 40
/* The walk through a hand-over takes this many shares. It has many stops, and its plans fork late and cost little. */
#define HAND_OVER_SHARES 3U
/* The stop in ordinary work is expected after this part of the window. */
#define ORDINARY_DIVISOR 4
/* The kinds of W7 are the rows of server_fault_kinds, the partition of containers, the reset at a stop, and
 * the reset at each segment. */
#define PARTED_CONTAINERS_KIND 32U
#define RESET_KIND (PARTED_CONTAINERS_KIND + 1)
#define KINDS (RESET_KIND + 1 + HAND_OVER_SEGMENTS)
#define PLANS_BEFORE_ALL_KINDS 2U

/* The classes of W3. */
enum cost_class {
    CLASS_INTERRUPTS, /* Resets and kills mostly end an event, which makes them cheap. */
    CLASS_DISTURBS,   /* The event goes on, and has to be simulated. */
    CLASS_REBOOTS,
    COST_CLASSES
};

static const int64_t class_shares[COST_CLASSES] = {
    [CLASS_INTERRUPTS] = 2, [CLASS_DISTURBS] = 1, [CLASS_REBOOTS] = 1};

/* A plan that has not been handed out yet. */
struct visit {
    struct visit *next;
    const struct visit *listed_before;
    uint32_t turn; /* How many plans of its track precede it. */
    uint32_t kind;
    enum cost_class cost_class;
    sim_time cost_ns;
    uint32_t stop; /* An index into the map's stops, or SIM_NONE for ordinary work. */
    struct draft draft;
};

struct server_walk {
    struct arena *arena;
    const struct server_round *round;
    const struct servers_window *window;
    bool is_listed;
    uint32_t leader; /* The VM that leads first. */
    /* The stops of the map and the stop in ordinary work, in the order in which tracks visit them. */
    const struct walk_stop *stops[WALK_STOPS_MAX + 1];
    struct walk_stop ordinary;
    sim_time settled_ordinary_at; /* That stop after a settled start; 0 until it is drawn. */
    uint32_t stop_count;
    const struct visit *last_listed;
    uint32_t plans_of_kind[KINDS];
    struct queue {
        struct visit *first; /* The list is sorted by turn. */
        sim_time spent_ns;
    } queues[COST_CLASSES];
};

/* Returns whether the leader hands over without a fault. With ranges, the instants of the first world
 * say nothing about the others. */
static bool has_hand_over(const struct server_walk *walk)
{
    return walk->window->leaders.term_count > 1 && !walk->round->has_ranges;
}

/* ---- costs (W3) ---- */

static enum cost_class class_of(const struct server_fault_kind *kind)
{
    if (server_fault_kind_has(kind, KIND_STOPS_GUEST | KIND_HEALS_BY_REBOOT)) {
        return CLASS_REBOOTS;
    }
    return server_fault_kind_has(kind, KIND_STOPS_SERVICES) ? CLASS_INTERRUPTS : CLASS_DISTURBS;
}

static sim_time cost_of_checkup(const struct server_walk *walk)
{
    return 1 + (walk->window->walk.window_work_ns / CHECKUP_DIVISOR);
}

static sim_time cost_of_fault(const struct server_walk *walk, const struct walk_server *server,
                              const struct server_fault_kind *kind, const struct walk_stop *stop)
{
    const struct walk_map *map = &walk->window->walk;
    const bool stops_services = server_fault_kind_has(kind, KIND_STOPS_SERVICES);
    sim_time cost_ns = cost_of_checkup(walk) + (stops_services ? 0 : stop->rest_work_ns);
    if (class_of(kind) == CLASS_REBOOTS) {
        cost_ns += map->start_work_ns;
    } else if (stops_services || catalog_has_steps(&catalog[catalog_named(kind->row)])) {
        cost_ns += map->start_work_ns / RESTART_DIVISOR;
    }

    /* An ending repeats the plan, and then reboots or restarts all servers. */
    if (server->ending_period > 0 && plan_rules_allow(walk->round->rules, FAMILY_MACHINE) &&
        server_fault_kind_has(kind, KIND_STOPS_SERVICES | KIND_IS_SILENCE | KIND_HARMS_DATA)) {
        const sim_time start_ns =
            map->start_work_ns /
            (server_fault_kind_has(kind, KIND_HARMS_DATA) ? 1 : RESTART_DIVISOR);
        cost_ns += (cost_ns + (map->server_count * start_ns)) / server->ending_period;
    }
    return cost_ns;
}

/* Returns a name that no other plan of the walk has. */
static const char *name_visit(const struct server_walk *walk, const struct draft *draft,
                              const char *kind, const char *target)
{
    if (draft->from == walk->ordinary.at) { /* This instant depends on the seed. */
        return arena_print(walk->arena, "%s: %s in ordinary work", kind, target);
    }
    return arena_print(walk->arena, "%s: %s at %" PRId64 "us", kind, target, draft->from / SIM_US);
}

/* Queues a plan behind the plans of its class that have the same turn. */
static void add_visit(struct server_walk *walk, struct visit visit)
{
    struct visit **link = &walk->queues[visit.cost_class].first;
    while (*link != NULL && (*link)->turn <= visit.turn) {
        link = &(*link)->next;
    }
    visit.next = *link;
    visit.listed_before = walk->last_listed;
    *link = arena_alloc(walk->arena, sizeof visit);
    **link = visit;
    walk->last_listed = *link;
}

/* ---- resets ---- */

static void add_reset(struct server_walk *walk, uint32_t kind, uint32_t turn, uint16_t port,
                      struct draft draft)
{
    draft.name = name_visit(walk, &draft, "reset", arena_print(walk->arena, "port %u", port));
    add_visit(walk, (struct visit){.turn = turn,
                                   .kind = kind,
                                   .cost_class = CLASS_INTERRUPTS,
                                   .cost_ns = cost_of_checkup(walk),
                                   .draft = draft});
}

/* Returns whether a reset takes the place of this segment of the hand-over. */
static bool resets_segment(const struct server_walk *walk, const struct injection_point *point)
{
    return has_hand_over(walk) && plan_rules_allow(walk->round->rules, FAMILY_CALLS) &&
           point_is_segment(point) && point->at < walk->window->end;
}

static void add_resets_at_segments(struct server_walk *walk)
{
    for (uint32_t i = 0; i < HAND_OVER_SEGMENTS; i++) {
        const struct injection_point *point = &walk->window->leaders.hand_over[i];
        if (resets_segment(walk, point)) {
            add_reset(walk, RESET_KIND + 1 + i, 0, point->segment.port,
                      (struct draft){.step = DRAFT_TARGETED_FAULT,
                                     .from = point->at,
                                     .targeted = {.point = *point,
                                                  .segment_fault_kind = SEGMENT_FAULT_RESET}});
        }
    }
}

static bool has_reset_at_segment(const struct server_walk *walk, sim_time at, uint16_t port)
{
    for (uint32_t i = 0; i < HAND_OVER_SEGMENTS; i++) {
        const struct injection_point *point = &walk->window->leaders.hand_over[i];
        if (resets_segment(walk, point) && point->at == at && point->segment.port == port) {
            return true;
        }
    }
    return false;
}

/* Adds the track that resets the connection with this index at each stop. */
static void add_reset_track(struct server_walk *walk, uint32_t index)
{
    uint32_t turn = 0;
    for (uint32_t i = 0; i < walk->stop_count; i++) {
        const struct walk_stop *stop = walk->stops[i];
        if (index < stop->connection_count &&
            !has_reset_at_segment(walk, stop->at, stop->connections[index].port)) {
            add_reset(walk, RESET_KIND, turn++, stop->connections[index].port,
                      (struct draft){.step = DRAFT_FAULTS,
                                     .from = stop->at,
                                     .single.connection = stop->connections[index]});
        }
    }
}

/* ---- roles (W1) ---- */

static uint32_t first_leader(const struct server_walk *walk)
{
    const struct server_leaders *leaders = &walk->window->leaders;
    if (walk->round->succession.rival > 0) {
        return leaders->rivals[walk->round->succession.rival - 1];
    }
    return leaders->term_count > 0 ? leaders->terms[0].vm : walk->window->walk.servers[0].vm;
}

static bool ever_leads(const struct server_walk *walk, uint32_t vm)
{
    for (uint32_t i = 1; i < walk->window->leaders.term_count; i++) {
        if (walk->window->leaders.terms[i].vm == vm) {
            return true;
        }
    }
    return vm == walk->leader;
}

static bool stands_for_role(const struct server_walk *walk, const struct walk_server *server)
{
    for (const struct walk_server *other = walk->window->walk.servers; other < server; other++) {
        if (other->first_peer == server->first_peer && other->fault_kinds == server->fault_kinds &&
            !ever_leads(walk, other->vm)) {
            return ever_leads(walk, server->vm);
        }
    }
    return true;
}

/* ---- faults of servers ---- */

/* Returns whether a shape is sure to give the server this fault in ordinary work. */
static bool is_among_shapes(const struct server_walk *walk, uint32_t kind,
                            const struct walk_server *server)
{
    const struct servers_window *window = walk->window;
    const bool is_alone = window->walk.server_count == 1;
    if (kind == SERVER_FAULT_KILL) {
        return server->vm == walk->leader && server->container_count <= 1 &&
               (is_alone || window->leaders.term_count == 1);
    }
    return kind == SERVER_FAULT_POWER_CUT && is_alone && window->may_settle;
}

/* Returns whether the kind is a partition that equals the leader's. Two nodes have only one partition,
 * unless it parts containers (server_containers.h). */
static bool repeats_partition(const struct server_walk *walk, uint32_t kind,
                              const struct walk_server *server)
{
    return server_fault_kind_has(&server_fault_kinds[kind], KIND_NEEDS_PEERS) &&
           server->vm != walk->leader && walk->window->walk.node_count <= 2 &&
           server->container_count == 0;
}

/* Adds a plan of a track. */
static void add_fault_visit(struct server_walk *walk, const struct walk_server *server,
                            const struct walk_stop *stop, uint32_t turn, const char *target,
                            struct single_step fault)
{
    const char *kind = fault.kind->name;
    if (fault.variant != NULL) {
        kind = arena_print(walk->arena, "%s (%s)", kind, fault.variant);
    }
    const bool is_ordinary = stop == &walk->ordinary;
    const bool parts_containers =
        server_fault_kind_has(fault.kind, KIND_NEEDS_PEERS) && server->container_count > 0;
    /* Another role or variant may have another bug. */
    struct draft draft = {.step = DRAFT_FAULTS,
                          .from = stop->at,
                          .is_always_run = turn == 0 || is_ordinary,
                          .single = fault};
    draft.name = name_visit(walk, &draft, kind, target);
    add_visit(
        walk,
        (struct visit){.turn = turn,
                       .kind = parts_containers ? PARTED_CONTAINERS_KIND
                                                : (uint32_t)(fault.kind - server_fault_kinds),
                       .cost_class = class_of(fault.kind),
                       .cost_ns = cost_of_fault(walk, server, fault.kind, stop),
                       .stop = is_ordinary ? SIM_NONE : (uint32_t)(stop - walk->window->walk.stops),
                       .draft = draft});
}

static void add_fault_track(struct server_walk *walk, const struct walk_server *server,
                            uint32_t index, uint32_t container)
{
    static const char *const no_variants[] = {NULL, NULL};
    const struct server_fault_kind *kind = &server_fault_kinds[index];
    const char *const *variants = kind->variants != NULL ? kind->variants : no_variants;
    const char *target =
        container > 0 ? arena_print(walk->arena, "%s, container %u,", server->name, container + 1)
                      : server->name;
    uint32_t turn = 0, variant_count = 1;
    while (variants[variant_count] != NULL) {
        variant_count++;
    }

    struct single_step fault = {.kind = kind,
                                .vm = server->vm,
                                .container = container,
                                .needs_settled_start = walk->window->may_settle &&
                                                       !walk->window->is_prepared &&
                                                       class_of(kind) == CLASS_REBOOTS};
    for (uint32_t i = 0; i < walk->stop_count; i++) {
        const struct walk_stop *stop = walk->stops[i];
        if (stop != &walk->ordinary) {
            fault.variant = variants[i % variant_count];
            add_fault_visit(walk, server, stop, turn++, target, fault);
        } else if (!is_among_shapes(walk, index, server)) {
            for (uint32_t k = 0; k < variant_count; k++) {
                fault.variant = variants[k];
                add_fault_visit(walk, server, stop, turn + k, target, fault);
            }
            turn++;
        }
    }

    if (fault.needs_settled_start && server_fault_kind_has(kind, KIND_STOPS_GUEST) &&
        !is_among_shapes(walk, index, server)) {
        fault.variant = variants[0];
        fault.needs_settled_start = false;
        add_fault_visit(walk, server, &walk->ordinary, 1,
                        arena_print(walk->arena, "%s after a fresh start", target), fault);
    }
}

/* Adds the tracks of one kind of fault, either for the leader or for all other roles. */
static void add_fault_tracks(struct server_walk *walk, uint32_t kind, bool for_leader)
{
    const struct walk_map *map = &walk->window->walk;
    const struct catalog_row *row = &catalog[catalog_named(server_fault_kinds[kind].row)];
    for (uint32_t i = 0; i < map->server_count; i++) {
        const struct walk_server *server = &map->servers[i];
        if ((server->vm == walk->leader) != for_leader || (server->fault_kinds >> kind & 1U) == 0 ||
            !stands_for_role(walk, server) || repeats_partition(walk, kind, server)) {
            continue;
        }

        const uint32_t targets = catalog_uses(row, 'F') ? max_u32(server->container_count, 1) : 1;
        for (uint32_t container = 0; container < targets; container++) {
            add_fault_track(walk, server, kind, container);
        }
    }
}

/* ---- the list of all plans ---- */

/* Lists the stops. Ordinary work comes first, unless a hand-over promises more. */
static void list_stops(struct server_walk *walk)
{
    const struct walk_map *map = &walk->window->walk;
    walk->ordinary = (struct walk_stop){.at = server_shapes_draw_start(walk->round, false),
                                        .rest_work_ns = map->window_work_ns -
                                                        (map->window_work_ns / ORDINARY_DIVISOR)};

    if (!has_hand_over(walk)) {
        walk->stops[walk->stop_count++] = &walk->ordinary;
    }
    for (uint32_t i = 0; i < map->stop_count && !walk->round->has_ranges; i++) {
        walk->stops[walk->stop_count++] = &map->stops[i];
    }
    if (has_hand_over(walk)) {
        walk->stops[walk->stop_count++] = &walk->ordinary;
    }
}

static void list_visits_once(struct server_walk *walk)
{
    const struct plan_rules *rules = walk->round->rules;
    if (walk->is_listed) {
        return;
    }
    walk->is_listed = true;
    walk->leader = first_leader(walk);
    list_stops(walk);

    add_resets_at_segments(walk);
    for (uint32_t i = 0; i < WALK_CONNECTIONS_MAX && plan_rules_allow(rules, FAMILY_MESSAGE); i++) {
        add_reset_track(walk, i);
    }

    /* The shapes stop the leader, so the other roles get those kinds first. */
    for (uint32_t kind = 0; kind < server_fault_kind_count; kind++) {
        const bool is_leader_first =
            !server_fault_kind_has(&server_fault_kinds[kind], KIND_STOPS_SERVICES);
        if (server_fault_kind_is_allowed(rules, kind)) {
            add_fault_tracks(walk, kind, is_leader_first);
            add_fault_tracks(walk, kind, !is_leader_first);
        }
    }
}

/* ---- handing out plans ---- */

/* Moves the plan to the same stop of the settled start, if that is known (W4). */
static void settle(struct server_walk *walk, uint32_t stop, struct draft *draft)
{
    const struct servers_window *settled = walk->round->windows[true];
    if (settled == NULL || (stop != SIM_NONE && stop >= settled->walk.stop_count)) {
        return;
    }
    if (walk->settled_ordinary_at == 0) {
        walk->settled_ordinary_at = server_shapes_draw_start(walk->round, true);
    }
    draft->parent = walk->round->worlds[true];
    draft->from = stop != SIM_NONE ? settled->walk.stops[stop].at : walk->settled_ordinary_at;
}

static bool is_repeat(const struct server_walk *walk, const struct visit *visit)
{
    return walk->plans_of_kind[visit->kind] >= PLANS_BEFORE_ALL_KINDS;
}

/* Moves the plan from its queue to the round, and charges its cost. */
static void take_visit(struct server_walk *walk, struct server_round *round, struct visit **link)
{
    const struct visit *visit = *link;
    struct draft draft = visit->draft;
    draft.is_postponed = !round->has_walked_all_kinds && is_repeat(walk, visit);
    *link = visit->next;
    walk->queues[visit->cost_class].spent_ns += visit->cost_ns;
    walk->plans_of_kind[visit->kind]++;

    draft.parent = round->worlds[false];
    if (draft.step == DRAFT_FAULTS) {
        const bool pauses_leader = draft.single.kind == &server_fault_kinds[SERVER_FAULT_PAUSE] &&
                                   draft.single.vm == walk->leader;
        draft.single.outage_ns =
            pauses_leader ? server_shapes_pause(round) : server_shapes_outage(round);
        if (draft.single.needs_settled_start) {
            settle(walk, visit->stop, &draft);
        }
    }
    round_add(round, draft);
}

/* Returns the class with plans that has used the least of its share, or NULL. */
static struct queue *due_queue(struct server_walk *walk)
{
    struct queue *due = NULL;
    sim_time least_ns = SIM_NEVER;
    for (uint32_t i = 0; i < COST_CLASSES; i++) {
        const sim_time used_ns = walk->queues[i].spent_ns / class_shares[i];
        const bool waits = i == CLASS_REBOOTS && !walk->round->has_measured; /* W4 */
        if (walk->queues[i].first != NULL && !waits && used_ns < least_ns) {
            due = &walk->queues[i];
            least_ns = used_ns;
        }
    }
    return due;
}

/* Returns the link to the first plan of an untried kind in the first `classes` queues, or NULL. */
static struct visit **find_new_kind(struct server_walk *walk, uint32_t classes)
{
    for (uint32_t i = 0; i < classes; i++) {
        for (struct visit **link = &walk->queues[i].first; *link != NULL; link = &(*link)->next) {
            if (walk->plans_of_kind[(*link)->kind] == 0) {
                return link;
            }
        }
    }
    return NULL;
}

/* Returns whether some role has not had some kind of fault yet. */
static bool has_new_track(const struct server_walk *walk)
{
    for (uint32_t i = 0; i < COST_CLASSES; i++) {
        if (walk->queues[i].first != NULL && walk->queues[i].first->turn == 0) {
            return true;
        }
    }
    return false;
}

/* The roles are chosen with the first plan, so the shapes may correct their guess of the leader until then. */
static void add_walk(void *state, struct server_round *round, uint32_t share)
{
    struct server_walk *walk = state;
    if (round->is_opening && !has_hand_over(walk)) {
        return;
    }
    list_visits_once(walk);

    struct queue *interrupts = &walk->queues[CLASS_INTERRUPTS];
    while (round->is_opening && interrupts->first != NULL &&
           interrupts->spent_ns < OPENING_RESETS * cost_of_checkup(walk)) {
        take_visit(walk, round, &interrupts->first);
    }

    const uint32_t count = has_hand_over(walk) ? HAND_OVER_SHARES * share : share;
    for (uint32_t i = 0; i < count && due_queue(walk) != NULL; i++) {
        struct visit **due = &due_queue(walk)->first;
        struct visit **untried =
            find_new_kind(walk, round->has_measured ? COST_CLASSES : CLASS_REBOOTS);
        take_visit(walk, round, untried != NULL && is_repeat(walk, *due) ? untried : due);
    }
    round->has_walked_all_kinds = find_new_kind(walk, COST_CLASSES) == NULL;
    round->has_walked_all_tracks = !has_new_track(walk);
}

static void count_single_fault(const void *state, const struct draft *draft,
                               const struct lesson *lesson, struct coverage *coverage)
{
    const struct server_walk *walk = state;
    for (const struct visit *each = walk->last_listed; each != NULL; each = each->listed_before) {
        (void)coverage_feature(coverage, FEATURE_SINGLE_FAULT, each->draft.name);
    }
    if (draft->strategy != &walk_strategy) {
        return;
    }

    const struct plan *plan = lesson->plan;
    if (!(plan->follows_strategy || plan->has_targeted_fault) || lesson->has_missed) {
        coverage_feature(coverage, FEATURE_REMARK,
                         "a single fault affected nothing, so it does not count as tried")
            ->plans++;
    } else if (plan->follows_strategy && draft->single.needs_settled_start &&
               !plan->starts_settled && !lesson->has_passed) {
        coverage_feature(coverage, FEATURE_REMARK,
                         "a single fault failed after a fresh start, which may hide other bugs, so "
                         "it does not count as tried")
            ->plans++;
    } else {
        coverage_feature(coverage, FEATURE_SINGLE_FAULT, draft->name)->plans++;
    }
}

static void *open_walk(const struct server_round *round)
{
    struct server_walk *walk = arena_alloc(round->arena, sizeof *walk);
    *walk = (struct server_walk){
        .arena = round->arena, .round = round, .window = &round->rules->servers};
    return walk;
}

const struct strategy walk_strategy = {.traits = STRATEGY_OPENS | STRATEGY_IS_SYSTEMATIC,
                                       .open = open_walk,
                                       .next = add_walk,
                                       .count = count_single_fault,
                                       .add_faults = planner_add_single_fault};
