#include "search/fuzz/plans/server_walk.h"

#include "search/fuzz/plans/server_fault_kinds.h"
#include "sim/basics.h"

#include <inttypes.h>

/* A recovery and a checkup are taken to cost this part of the window's work, and a restart of services
 * this part of a server's start. */
#define ENDING_DIVISOR  8
#define RESTART_DIVISOR 8
/* The opening may cost as much as this many plans that only reset a connection. */
#define OPENING_RESETS 40
/* The size of the walk's turn, for each random plan of the next round. The walk through a hand-over has
 * many stops, and its plans cost about half as much as those of a round, because they fork late. */
#define PLANS_PER_RANDOM           3U
#define HAND_OVER_PLANS_PER_RANDOM 9U
/* The stop in ordinary work is expected after this part of the window. */
#define ORDINARY_DIVISOR 4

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
    sim_time cost_ns;
    bool is_on_leader;
    struct draft draft;
};

struct server_walk {
    struct arena *arena;
    const struct server_shapes *shapes;
    const struct servers_window *window;
    bool is_listed;
    uint32_t leader; /* The VM that leads first. */
    /* The stops of the map and the stop in ordinary work, in the order in which tracks visit them. */
    const struct walk_stop *stops[WALK_STOPS_MAX + 1];
    struct walk_stop ordinary;
    uint32_t stop_count;
    const struct visit *last_listed;
    struct queue {
        struct visit *first; /* The list is sorted by turn. */
        sim_time spent_ns;
    } queues[COST_CLASSES];
};

/* Returns whether the leader hands over without a fault. With ranges, the instants of the first world
 * say nothing about the others. */
static bool has_hand_over(const struct server_walk *walk)
{
    return walk->window->leaders.term_count > 1 && !walk->shapes->has_ranges;
}

/* ---- costs (W3) ---- */

static enum cost_class class_of(const struct server_fault_kind *kind)
{
    if (server_fault_kind_has(kind, KIND_STOPS_GUEST | KIND_HEALS_BY_REBOOT)) {
        return CLASS_REBOOTS;
    }
    return server_fault_kind_has(kind, KIND_STOPS_SERVICES) ? CLASS_INTERRUPTS : CLASS_DISTURBS;
}

static sim_time cost_of_ending(const struct server_walk *walk)
{
    return 1 + (walk->window->walk.window_work_ns / ENDING_DIVISOR);
}

static sim_time cost_of_fault(const struct server_walk *walk, const struct server_fault_kind *kind,
                              const struct walk_stop *stop)
{
    const bool stops_services = server_fault_kind_has(kind, KIND_STOPS_SERVICES);
    sim_time cost_ns = cost_of_ending(walk);
    if (!stops_services) {
        cost_ns += stop->rest_work_ns;
    }

    if (class_of(kind) == CLASS_REBOOTS) {
        cost_ns += walk->window->walk.start_work_ns;
    } else if (stops_services || catalog_has_steps(&catalog[catalog_named(kind->row)])) {
        cost_ns += walk->window->walk.start_work_ns / RESTART_DIVISOR;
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
static void add_visit(struct server_walk *walk, enum cost_class cost_class, struct visit visit)
{
    struct visit **link = &walk->queues[cost_class].first;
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

static void add_reset(struct server_walk *walk, uint32_t turn, uint16_t port, struct draft draft)
{
    draft.walk_name = name_visit(walk, &draft, "reset", arena_print(walk->arena, "port %u", port));
    add_visit(walk, CLASS_INTERRUPTS,
              (struct visit){.turn = turn, .cost_ns = cost_of_ending(walk), .draft = draft});
}

/* Returns whether a reset takes the place of this segment of the hand-over. */
static bool resets_segment(const struct server_walk *walk, const struct injection_point *point)
{
    return has_hand_over(walk) && plan_rules_allow(walk->shapes->rules, FAMILY_CALLS) &&
           point_is_segment(point) && point->at < walk->window->end;
}

static void add_resets_at_segments(struct server_walk *walk)
{
    for (uint32_t i = 0; i < HAND_OVER_SEGMENTS; i++) {
        const struct injection_point *point = &walk->window->leaders.hand_over[i];
        if (resets_segment(walk, point)) {
            add_reset(walk, 0, point->segment.port,
                      (struct draft){.step = DRAFT_TARGETED_FAULT,
                                     .from = point->at,
                                     .point = *point,
                                     .segment_fault_kind = SEGMENT_FAULT_RESET});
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
            add_reset(walk, turn++, stop->connections[index].port,
                      (struct draft){.step = DRAFT_FAULTS,
                                     .from = stop->at,
                                     .shape = SHAPE_RESET,
                                     .connection = stop->connections[index]});
        }
    }
}

/* ---- roles (W1) ---- */

static uint32_t first_leader(const struct server_walk *walk)
{
    const struct server_leaders *leaders = &walk->window->leaders;
    if (walk->shapes->rival > 0) {
        return leaders->rivals[walk->shapes->rival - 1];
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

static void add_fault_track(struct server_walk *walk, const struct walk_server *server,
                            struct single_fault fault)
{
    const struct server_fault_kind *kind = &server_fault_kinds[fault.kind];
    const char *target = fault.container > 0 ? arena_print(walk->arena, "%s, container %u,",
                                                           server->name, fault.container + 1)
                                             : server->name;
    uint32_t turn = 0;
    for (uint32_t i = 0; i < walk->stop_count; i++) {
        const struct walk_stop *stop = walk->stops[i];
        if (stop == &walk->ordinary && is_among_shapes(walk, fault.kind, server)) {
            continue;
        }
        struct draft draft = {
            .step = DRAFT_FAULTS, .from = stop->at, .shape = SHAPE_SINGLE_FAULT, .single = fault};
        draft.walk_name = name_visit(walk, &draft, kind->name, target);
        add_visit(walk, class_of(kind),
                  (struct visit){.turn = turn++,
                                 .cost_ns = cost_of_fault(walk, kind, stop),
                                 .is_on_leader = server->vm == walk->leader,
                                 .draft = draft});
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
            add_fault_track(
                walk, server,
                (struct single_fault){.kind = kind, .vm = server->vm, .container = container});
        }
    }
}

/* ---- the list of all plans ---- */

/* Lists the stops. Ordinary work comes first, unless a hand-over promises more. */
static void list_stops(struct server_walk *walk, const struct draft *world)
{
    const struct walk_map *map = &walk->window->walk;
    walk->ordinary = (struct walk_stop){.at = server_shapes_draw_start(walk->shapes, world),
                                        .rest_work_ns = map->window_work_ns -
                                                        (map->window_work_ns / ORDINARY_DIVISOR)};

    if (!has_hand_over(walk)) {
        walk->stops[walk->stop_count++] = &walk->ordinary;
    }
    for (uint32_t i = 0; i < map->stop_count && !walk->shapes->has_ranges; i++) {
        walk->stops[walk->stop_count++] = &map->stops[i];
    }
    if (has_hand_over(walk)) {
        walk->stops[walk->stop_count++] = &walk->ordinary;
    }
}

static void list_visits_once(struct server_walk *walk, const struct draft *world)
{
    const struct plan_rules *rules = walk->shapes->rules;
    if (walk->is_listed) {
        return;
    }
    walk->is_listed = true;
    walk->leader = first_leader(walk);
    list_stops(walk, world);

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

/* Writes the draft of the queue's first plan, and charges its cost. Returns false if there is none. */
static bool take_visit(const struct server_walk *walk, struct queue *queue,
                       const struct draft *world, struct draft *out)
{
    const struct visit *visit = queue->first;
    if (visit == NULL) {
        return false;
    }
    queue->first = visit->next;
    queue->spent_ns += visit->cost_ns;

    *out = visit->draft;
    out->parent = world;
    out->begins_track = visit->turn == 0 && out->shape == SHAPE_SINGLE_FAULT;
    const bool pauses_leader = visit->is_on_leader && out->single.kind == SERVER_FAULT_PAUSE;
    out->outage_ns =
        pauses_leader ? server_shapes_pause(walk->shapes) : server_shapes_outage(walk->shapes);
    return true;
}

bool server_walk_next(struct server_walk *walk, const struct draft *world, struct draft *out)
{
    list_visits_once(walk, world);

    /* The class that has used the least of its share is due. */
    struct queue *due = walk->queues;
    sim_time least_ns = SIM_NEVER;
    for (uint32_t i = 0; i < COST_CLASSES; i++) {
        const sim_time used_ns = walk->queues[i].spent_ns / class_shares[i];
        if (walk->queues[i].first != NULL && used_ns < least_ns) {
            due = &walk->queues[i];
            least_ns = used_ns;
        }
    }
    return take_visit(walk, due, world, out);
}

bool server_walk_next_opening(struct server_walk *walk, const struct draft *world,
                              struct draft *out)
{
    struct queue *queue = &walk->queues[CLASS_INTERRUPTS];
    if (!has_hand_over(walk) || queue->spent_ns >= OPENING_RESETS * cost_of_ending(walk)) {
        return false;
    }
    list_visits_once(walk, world);
    return take_visit(walk, queue, world, out);
}

uint32_t server_walk_plans_per_random(const struct server_walk *walk)
{
    return has_hand_over(walk) ? HAND_OVER_PLANS_PER_RANDOM : PLANS_PER_RANDOM;
}

void server_walk_list(const struct server_walk *walk, void (*note)(void *context, const char *name),
                      void *context)
{
    for (const struct visit *each = walk->last_listed; each != NULL; each = each->listed_before) {
        note(context, each->draft.walk_name);
    }
}

bool server_walk_has_untried(const struct server_walk *walk)
{
    for (uint32_t i = 0; i < COST_CLASSES; i++) {
        if (walk->queues[i].first != NULL && walk->queues[i].first->turn == 0) {
            return true;
        }
    }
    return !walk->is_listed;
}

struct server_walk *server_walk_new(struct arena *arena, const struct server_shapes *shapes)
{
    struct server_walk *walk = arena_alloc(arena, sizeof *walk);
    *walk =
        (struct server_walk){.arena = arena, .shapes = shapes, .window = &shapes->rules->servers};
    return walk;
}
