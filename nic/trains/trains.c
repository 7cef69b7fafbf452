/* nic/trains/trains.c - when trains start and stop. */
#include "nic/trains/trains_private.h"

#include "sim/basics.h"

#include <stdlib.h>

#define SEGMENTS_AT_START 256u
/* A connection requests a train again after this many bytes, doubled for each consecutive
 * failure. A group that stops after fewer than WORTHWHILE_ARRIVALS arrivals counts as a failure. */
#define RETRY_BYTES         (UINT64_C(64) << 10)
#define FAILURES_MAX        9u
#define WORTHWHILE_ARRIVALS 2048u
/* The backlog that a connection needs to join trains at its port. It is minimal because a
 * transfer with a small send buffer often holds less than TRAIN_BACKLOG_BYTES. */
#define NEIGHBOUR_BACKLOG_BYTES 1u

/* Allocates zeroed memory, and asserts success. */
static void *take(size_t bytes)
{
    void *memory = checked_calloc(1, bytes);
    return memory;
}

static void retry_later(struct tcp_connection *c, bool failed)
{
    c->train_failures =
        (uint8_t)(failed ? c->train_failures + (c->train_failures < FAILURES_MAX) : 0);
    c->train_try_at = c->snd_una + (RETRY_BYTES << c->train_failures);
}

void train_grow(struct train *train)
{
    uint32_t mask = train->segments == NULL ? SEGMENTS_AT_START - 1 : 2 * train->mask + 1;
    struct train_segment *segments = take(((size_t)mask + 2) * sizeof *segments);
    segments[mask + 1].arrival = SIM_NEVER;
    for (uint32_t i = train->first; i != train->end; i++) {
        segments[i & mask] = *train_at(train, i);
    }
    free(train->segments);
    train->segments = segments;
    train->mask = mask;
    train_set_end(train, train->end);
}

/* ---- starting ---- */

/* Creates a port in a new group of its own. */
static struct train_port *port_new(struct trains *trains, struct link *out, struct link *in,
                                   bool switched)
{
    struct sim *sim = trains->net->sim;
    struct train_port *port = take(sizeof *port);
    struct train_group *group = take(sizeof *group);
    sim_time now = sim_now(sim);

    *group = (struct train_group){
        .next = trains->groups, .first = port, .second_end = now - now % SIM_S + SIM_S};
    *port = (struct train_port){
        .trains = trains,
        .step = trains->clock->step,
        .reached = now,
        .out = out,
        .in = in,
        .switched = switched,
        .out_rank = sim_origin_rank(sim, out->origin),
        .in_rank = sim_origin_rank(sim, in->origin),
        .egress = out->pace.egress,
        .turn = {.time = SIM_NEVER},
        .timers_from = SIM_NEVER,
        .ns_per_mib = (uint64_t)min_i64(sending_ns(out, UINT64_C(1) << 20, 0), SIM_S),
        .event = sim_event_new(sim, in->origin, train_port_on_event, port),
        .group = group,
    };

    trains->groups = group;
    trains->clock->lagging = true;
    link_begin_trains(out, port);
    if (switched) {
        link_begin_trains(in, port);
    }
    return port;
}

static void group_free(struct trains *trains, struct train_group *group)
{
    struct train_group **place = &trains->groups;
    while (*place != group) {
        place = &(*place)->next;
    }
    *place = group->next;
    trains->arrivals += group->arrivals;
    trains->clock->lagging = trains->groups != NULL;
    free(group);
}

static void group_merge(struct trains *trains, struct train_group *into, struct train_group *from)
{
    SIM_ASSERT(into->second_end == from->second_end);
    into->route_lost = into->route_lost || from->route_lost;
    while (from->first != NULL) {
        struct train_port *port = from->first;
        from->first = port->group_next;
        port->group = into;
        port->group_next = into->first;
        into->first = port;
    }
    group_free(trains, from);
}

/* Registers the train at the port of each line on its route, and merges those ports into its
 * group. */
static void pass_lines(struct trains *trains, struct train *train)
{
    train->feeder = train->port;
    for (uint32_t hop = 0; hop < train->line_count; hop++) {
        struct link *link = train->route.links[hop + 1];
        struct train_port *line =
            link->pace.port != NULL ? link->pace.port : port_new(trains, link, link, false);
        train->passages[hop] =
            (struct train_passage){.train = train, .hop = hop, .next = line->passages};
        line->passages = &train->passages[hop];
        train->feeder = line;
        if (line->group != train->port->group) {
            group_merge(trains, train->port->group, line->group);
        }
        train_port_mark(line, TRAIN_PLAN_ALL);
    }
}

/* Adds the train to its TCP layer's list, unless the list has a train of the same port. */
static void list_in_layer(struct train *train)
{
    struct train **place = &train->sender->layer->trains;
    while (*place != NULL && (*place)->port != train->port) {
        place = &(*place)->layer_next;
    }
    *place = *place != NULL ? *place : train;
}

/* Adds the train to the `feeders` of its receiver's port, unless a train with the same feeder is
 * listed. */
static void list_feeder(struct train *train)
{
    struct train **place = &train->back->port->feeders;
    while (*place != NULL && (*place)->feeder != train->feeder) {
        place = &(*place)->feeder_next;
    }
    *place = *place != NULL ? *place : train;
}

static struct train *train_new(struct trains *trains, const struct train_route *route,
                               const struct train_route *back)
{
    struct tcp_connection *c = back->receiver;
    struct link *in = back->links[back->link_count - 1];
    struct train_port *port = route->links[0]->pace.port;
    if (port == NULL) {
        port = port_new(trains, route->links[0], in, back->link_count > 1);
    }
    SIM_ASSERT(port->in == in);

    struct train *train = take(sizeof *train);
    *train = (struct train){
        .clock_offset = machine_now(c->layer->machine) - trains->clock->now,
        .drifts = machine_drift(c->layer->machine) != 0,
        .header_bytes = frame_header_bytes(&route->model),
        .sender = c,
        .port = port,
        .port_next = port->first,
        .carried = c->snd_nxt,
        .search_slice = c->send.head,
        .line_count = route->link_count > 2 ? route->link_count - 2 : 0,
        .route = *route,
    };

    pass_lines(trains, train);
    train_grow(train);
    port->first = train;
    list_in_layer(train);
    c->train = train;
    c->train_port = port;
    c->train_try_at = UINT64_MAX;

    sim_event_defer(trains->net->sim, c->timer.event, &train->timer);
    train_timer_armed(train);
    train_port_mark(port, TRAIN_PLAN_ALL);
    return train;
}

/* Returns whether this end of a connection can use a train, and if so fills in its route. */
static bool is_steady(const struct tcp_connection *c, struct train_route *route)
{
    return c->train == NULL && !c->undivided && c->slow == 0 && c->snd_nxt == c->snd_max &&
           tcp_is_bulk(c) && c->user != NULL &&
           (c->wake_sequence != 0 || c->user->readable == NULL) && c->timer.event != SIM_NONE &&
           c->layer->deferred_first == NULL && train_route_find(c, route) &&
           !egress_holds_frames(route->links[0]->pace.egress) && train_can_take_frames(c, route);
}

/* Returns whether a host's outgoing and incoming links can form one port. A team may send on one
 * member and receive on another, but a link can belong to only one port. */
static bool fits_port(const struct train_route *out, const struct train_route *in)
{
    return out->link_count == 1 ||
           out->links[0]->pace.port == in->links[in->link_count - 1]->pace.port;
}

/* Starts trains in both directions of the connection. Returns false if either end does not
 * qualify. */
static bool start(struct trains *trains, struct tcp_connection *c, uint64_t backlog_bytes_min)
{
    struct train_route there, back;
    if (!is_steady(c, &there) || c->send.bytes + there.receiver->send.bytes < backlog_bytes_min ||
        !is_steady(there.receiver, &back) || back.receiver != c ||
        back.link_count != there.link_count || !fits_port(&there, &back) ||
        !fits_port(&back, &there)) {
        return false;
    }
    struct train *a = train_new(trains, &there, &back);
    struct train *b = train_new(trains, &back, &there);
    a->back = b;
    b->back = a;
    list_feeder(a);
    list_feeder(b);
    train_take_frames(a);
    train_take_frames(b);
    if (a->port->group != b->port->group) {
        group_merge(trains, a->port->group, b->port->group);
    }
    return true;
}

/* Starts trains for the other transfers at one of the group's ports. Returns false if none could
 * be started. */
static bool start_neighbours(struct trains *trains, const struct train_group *group)
{
    bool started = false;
    for (const struct train_port *port = group->first; port != NULL && !started;
         port = port->group_next) {
        if (port->passages != NULL) {
            continue;
        }
        const struct tcp_layer *layer = port->first->sender->layer;
        for (uint32_t i = 0; i < layer->chunk_count * TCP_CHUNK; i++) {
            struct tcp_connection *c = tcp_at(layer, i);
            started |= c->used && c->pace == port->first->sender->pace &&
                       start(trains, c, NEIGHBOUR_BACKLOG_BYTES);
        }
    }
    return started;
}

/* Tries to start trains for the connection and for all transfers that share its ports. They
 * start together because a train saves nothing among the frames of other transfers. */
static void try_to_start(struct trains *trains, struct tcp_connection *c)
{
    sim_catch_up(trains->net->sim);
    if (!start(trains, c, 0)) {
        retry_later(c, true);
        return;
    }
    while (start_neighbours(trains, c->train->port->group)) {
    }
}

void trains_apply(struct tcp_connection *c)
{
    struct net *net = c->layer->net;
    if (!tcp_is_bulk(c) || c->undivided || c->slow != 0) {
        c->train_try_at = c->snd_una + RETRY_BYTES;
        return;
    }
    net->train_wanted = true;
    if (net->trains == NULL) {
        c->train_try_at = UINT64_MAX;
    } else {
        net->trains->applicant = c;
        sim_call_after_event(net->sim);
    }
}

/* ---- stopping ---- */

/* Converts a train back to individual frames and frees it. Its connection may try to start another
 * train later. */
static void train_free(struct train *train)
{
    struct tcp_connection *c = train->sender;
    train_give_frames_back(train);
    train_refresh_switches(train);
    sim_event_requeue(c->layer->net->sim, c->timer.event);
    struct train **place = &c->layer->trains;
    while (*place != NULL && *place != train) {
        place = &(*place)->layer_next;
    }
    *place = train->layer_next;
    c->train = NULL;
    retry_later(c, train->port->group->arrivals < WORTHWHILE_ARRIVALS);
    free(train->segments);
    free(train);
}

static void port_free(struct train_port *port)
{
    struct sim *sim = port->trains->net->sim;
    link_end_trains(port->out);
    if (port->switched) {
        link_end_trains(port->in);
    }
    if (port->turn_deferred) {
        sim_event_requeue(sim, egress_event(port->egress));
    }
    if (port->stale != TRAIN_PLAN_HOLDS) {
        struct train_port **place = &port->trains->stale;
        while (*place != port) {
            place = &(*place)->stale_next;
        }
        *place = port->stale_next;
    }
    sim_event_free(sim, port->event);
    free(port);
}

void train_group_stop(struct train_group *group)
{
    struct trains *trains = group->first->trains;
    SIM_ASSERT(!trains->late); /* R3 */
    train_group_touch(group);
    for (struct train_port *port = group->first; port != NULL; port = port->group_next) {
        for (const struct train *train = port->first; train != NULL; train = train->port_next) {
            if (train->reader != NULL) {
                train_reader_recall(train->reader);
            }
        }
    }
    for (struct train_port *port = group->first; port != NULL; port = port->group_next) {
        while (port->first != NULL) {
            struct train *train = port->first;
            port->first = train->port_next;
            train_free(train);
        }
    }
    while (group->first != NULL) {
        struct train_port *port = group->first;
        group->first = port->group_next;
        port_free(port);
    }
    group_free(trains, group);
}

void trains_stop(struct net *net)
{
    struct train_group *group = net->trains != NULL ? net->trains->groups : NULL;
    while (group != NULL) {
        struct train_group *next = group->next;
        train_group_stop(group);
        group = next;
    }
}

void trains_stop_on_wire(const struct wire_pace *pace)
{
    if (pace->port != NULL) {
        train_group_stop(pace->port->group);
    }
}

void trains_stop_for(const struct tcp_connection *c)
{
    struct trains *trains = c->layer->net->trains;
    if (c->train != NULL) {
        train_group_stop(c->train->port->group);
    } else if (trains != NULL && trains->applicant == c) {
        trains->applicant = NULL;
    }
}

static bool group_sends_to(const struct train_group *group, const struct ip_stack *stack,
                           struct ip4 neighbour)
{
    for (const struct train_port *port = group->first; port != NULL; port = port->group_next) {
        for (const struct train *train = port->first; train != NULL; train = train->port_next) {
            bool as_host =
                train->sender->layer->stack == stack && train->route.neighbour.v == neighbour.v;
            bool as_router = stack->tcp == NULL && train->line_count > 0 &&
                             train->route.model.ip_destination.v == neighbour.v;
            if (as_host || as_router) {
                return true;
            }
        }
    }
    return false;
}

void trains_stop_to(const struct ip_stack *stack, struct ip4 neighbour)
{
    const struct trains *trains = stack->net->trains;
    for (struct train_group *group = trains != NULL ? trains->groups : NULL, *next; group != NULL;
         group = next) {
        next = group->next;
        if (group_sends_to(group, stack, neighbour)) {
            train_group_stop(group);
        }
    }
}

/* ---- callbacks from the kernel ---- */

/* Returns whether a sender in the group runs on the machine or on one of its guests. */
static bool group_needs(const struct train_group *group, const struct machine *machine)
{
    for (const struct train_port *port = group->first; port != NULL; port = port->group_next) {
        for (const struct train *train = port->first; train != NULL; train = train->port_next) {
            for (const struct machine *m = train->sender->layer->machine; m != NULL;
                 m = machine_parent(m)) {
                if (m == machine) {
                    return true;
                }
            }
        }
    }
    return false;
}

static void on_machine_changes(void *context, const struct machine *machine)
{
    const struct trains *trains = context;
    for (struct train_group *group = trains->groups, *next; group != NULL; group = next) {
        next = group->next;
        if (group_needs(group, machine)) {
            train_group_stop(group);
        }
    }
}

static void on_catch_up(void *context)
{
    const struct trains *trains = context;
    for (struct train_group *group = trains->groups; group != NULL; group = group->next) {
        train_group_touch(group);
    }
}

/* Tries to start a train if a connection has asked for one, and plans all stale ports again. Stops
 * the group of any port that cannot be planned. */
static void on_after_event(void *context)
{
    struct trains *trains = context;
    if (SIM_UNLIKELY(trains->applicant != NULL)) {
        try_to_start(trains, trains->applicant);
        trains->applicant = NULL;
    }
    while (trains->stale != NULL) {
        struct train_port *port = trains->stale;
        enum train_plan stale = port->stale;
        trains->stale = port->stale_next;
        port->stale = TRAIN_PLAN_HOLDS;
        if (!train_port_plan(port, stale)) {
            train_group_stop(port->group);
        }
    }
}

void trains_open(struct net *net)
{
    SIM_ASSERT(net->trains == NULL);
    net->trains = take(sizeof *net->trains);
    *net->trains = (struct trains){.net = net, .clock = sim_clock(net->sim)};
    sim_set_follower(net->sim, &(struct sim_follower){on_catch_up, on_after_event,
                                                      on_machine_changes, net->trains});
}

uint64_t trains_close(struct net *net)
{
    if (net->trains == NULL) {
        return 0;
    }
    trains_stop(net);
    uint64_t arrivals = net->trains->arrivals;
    sim_set_follower(net->sim, &(struct sim_follower){0});
    free(net->trains);
    net->trains = NULL;
    return arrivals;
}
