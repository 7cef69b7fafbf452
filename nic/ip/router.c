/* nic/ip/router.c - forwards packets between switches and lines, and routes around failed lines. */
#include "nic/ip/router.h"

#include "nic/ip/ip_stack_private.h"
#include "nic/net_records.h"
#include "nic/trains.h"
#include "sim/basics.h"

#include <stdlib.h>

struct router {
    struct routers *all;
    uint32_t subnet, origin;
    struct mac mac;
    struct machine *clock; /* The machine that runs the stack's timers. It is always on. */
    struct ip_stack *stack;
    struct switch_faults faults;
};

struct line {
    struct routers *all;
    struct link *from[2];
    uint32_t origin, detect_event;
    sim_time detect_ns;
    uint64_t cause;
};

struct routers {
    struct net *net;
    struct routers_options options;
    struct router routers[ROUTES_SUBNETS_MAX];
    struct line lines[ROUTES_LINES_MAX];
    uint32_t router_count, line_count;
    struct routes present; /* The routes in use, given the line states detected so far (O3). */
};

/* ---- forwarding ---- */

/* Returns the link on which the frame leaves the router, or NULL if there is no route. Sets
 * `next` to the router at the other end. */
static struct link *next_link(const struct router *router, const struct frame *frame,
                              const struct router **next)
{
    const struct routers *all = router->all;
    uint32_t source = routes_subnet_of(&all->present, frame->ip_source);
    uint32_t destination = routes_subnet_of(&all->present, frame->ip_destination);
    if (destination == SIM_NONE) {
        return NULL;
    }
    uint32_t line = routes_find(&all->present, source, router->subnet, destination).line;
    if (line == SIM_NONE) {
        line = routes_find(all->options.routes, source, router->subnet, destination).line;
    }
    if (line == SIM_NONE) {
        return NULL;
    }
    const struct routes_line *route = &all->present.lines[line];
    *next = &all->routers[routes_other_end(route, router->subnet)];
    return all->lines[line].from[route->ends[0] == router->subnet ? 0 : 1];
}

/* Delivers a packet to the router itself, to its subnet or to the next line, or drops it (O2). */
static void forward(void *context, struct frame *frame)
{
    struct router *router = context;
    struct net *net = router->all->net;
    struct ip_interface *interface = &router->stack->interfaces[0];
    const struct router *next = NULL;
    if (frame->ip_destination.v == interface->options.address.v) {
        ip_receive(interface, frame);
        return;
    }
    bool is_here = ip_is_on_link(interface, frame->ip_destination);
    struct link *link = is_here ? NULL : next_link(router, frame, &next);
    if (frame->ttl <= 1 || (!is_here && link == NULL)) {
        net_lose_frame(net, router->origin, 0, "route", frame);
        return;
    }
    if (frame_packet_bytes(frame) > (is_here ? interface->options.mtu : ROUTES_LINE_MTU)) {
        net_lose_frame(net, router->origin, 0, "mtu", frame);
        return;
    }
    frame->ttl--;
    if (is_here) {
        arp_output(router->stack, interface, frame);
        return;
    }
    frame->source = router->mac;
    frame->destination = next->mac;
    frame_seal(net->frames, frame);
    link_send(link, frame);
}

static void forward_delayed(void *context, uint32_t machine, struct frame *frame)
{
    (void)machine;
    forward(context, frame);
}

/* Applies the faults between the frame's source and destination machines. Returns false if a
 * fault has taken ownership of the frame. */
static bool passes_faults(struct router *router, struct frame *frame)
{
    const struct routers_options *options = &router->all->options;
    uint32_t from = options->machine_of(options->context, frame->ip_source);
    uint32_t to = options->machine_of(options->context, frame->ip_destination);
    return from == SIM_NONE || to == SIM_NONE || from == to ||
           switch_faults_send(&router->faults, from, to, frame);
}

static void receive_from_switch(void *context, struct frame *frame)
{
    struct router *router = context;
    bool is_own = mac_same(frame->destination, router->mac);
    frame_set_tag(frame, 0);
    if (frame->ether_type == ETHER_ARP && (is_own || mac_is_group(frame->destination))) {
        ip_receive(&router->stack->interfaces[0], frame);
    } else if (!is_own) {
        net_free_frame(router->all->net, frame);
    } else if (frame->ether_type != ETHER_IPV4) {
        net_lose_frame(router->all->net, router->origin, 0, "route", frame);
    } else if (!switch_faults_act(&router->faults) || passes_faults(router, frame)) {
        forward(router, frame);
    }
}

bool router_trace(struct frame_sink *sink, struct frame *frame)
{
    bool from_switch = sink->receive == receive_from_switch;
    if (!from_switch && sink->receive != forward) {
        return false;
    }

    const struct router *router = sink->context, *next = NULL;
    const struct ip_interface *interface = &router->stack->interfaces[0];
    if (from_switch &&
        (switch_faults_act(&router->faults) || !mac_same(frame->destination, router->mac))) {
        return false;
    }

    frame->source = router->mac;
    if (ip_is_on_link(interface, frame->ip_destination)) {
        uint32_t neighbour = arp_lookup(router->stack, 0, frame->ip_destination);
        if (from_switch || neighbour == SIM_NONE || !router->stack->arp.entries[neighbour].used ||
            frame_packet_bytes(frame) > interface->options.mtu) {
            return false;
        }
        frame->destination = router->stack->arp.entries[neighbour].mac;
        *sink = interface->options.out;
        return true;
    }

    struct link *link = next_link(router, frame, &next);
    if (link == NULL || frame_packet_bytes(frame) > ROUTES_LINE_MTU) {
        return false;
    }
    frame->destination = next->mac;
    *sink = link_entrance(link);
    return true;
}

bool routers_block(const struct routers *routers, const struct frame *frame, uint32_t from,
                   uint32_t to)
{
    const uint32_t destination = routes_subnet_of(&routers->present, frame->ip_destination);
    const struct router *router =
        &routers->routers[routes_subnet_of(&routers->present, frame->ip_source)];
    if (switch_faults_block(&router->faults, from, to)) {
        return true;
    }
    for (uint32_t hops = 0; router->subnet != destination; hops++) {
        const struct link *link = next_link(router, frame, &router);
        if (link == NULL || hops == routers->router_count || link_blocks(link, frame)) {
            return true;
        }
    }
    return false;
}

const struct ip_stack *routers_stack(const struct routers *routers, uint32_t subnet)
{
    SIM_ASSERT(subnet < routers->router_count);
    return routers->routers[subnet].stack;
}

/* ---- creation and destruction ---- */

struct routers *routers_new(struct net *net, const struct routers_options *options)
{
    struct routers *routers = checked_calloc(1, sizeof *routers);
    SIM_ASSERT(net->routes == NULL);
    routers->net = net;
    routers->options = *options;
    routers->present = *options->routes;
    net->routes = options->routes;
    return routers;
}

void routers_free(struct routers *routers)
{
    for (uint32_t i = 0; i < routers->router_count; i++) {
        switch_faults_close(&routers->routers[i].faults);
        ip_stack_free(routers->routers[i].stack);
        machine_free(routers->routers[i].clock);
    }
    for (uint32_t i = 0; i < routers->line_count; i++) {
        sim_event_free(routers->net->sim, routers->lines[i].detect_event);
    }
    routers->net->routes = NULL;
    free(routers);
}

void routers_add(struct routers *routers, uint32_t origin, struct mac mac,
                 struct ether_switch *ether_switch)
{
    SIM_ASSERT(routers->router_count < routers->present.subnet_count);
    uint32_t number = routers->router_count++;
    const struct routes_subnet *subnet = &routers->present.subnets[number];
    struct router *router = &routers->routers[number];
    *router = (struct router){.all = routers, .subnet = number, .origin = origin, .mac = mac};
    router->clock = machine_new(routers->net->sim, NULL, origin);
    router->stack = ip_stack_new(routers->net, router->clock, origin);
    machine_power_on(router->clock);
    switch_faults_init(&router->faults, routers->net, origin, routers->options.machine_count,
                       forward_delayed, router);
    uint32_t port =
        ether_switch_add_port(ether_switch, (struct frame_sink){receive_from_switch, router});
    SIM_ASSERT(port != SIM_NONE);
    (void)ip_stack_add_interface(router->stack,
                                 &(struct ip_interface_options){
                                     .mac = mac,
                                     .address = subnet->gateway,
                                     .prefix_bits = (uint8_t)__builtin_popcount(subnet->mask),
                                     .mtu = subnet->mtu,
                                     .out = ether_switch_port(ether_switch, port),
                                 });
}

struct frame_sink routers_line_side(struct routers *routers, uint32_t subnet)
{
    SIM_ASSERT(subnet < routers->router_count);
    return (struct frame_sink){forward, &routers->routers[subnet]};
}

/* ---- lines that go down ---- */

/* Returns the flag that says whether the routers consider the line usable. */
static bool *usable_of(const struct line *line)
{
    return &line->all->present.lines[line - line->all->lines].usable;
}

/* Handles the detection of a line's state change: recomputes the routes and writes a record
 * (O3). */
static void detect(void *context)
{
    struct line *line = context;
    struct net *net = line->all->net;
    trains_stop(net);
    *usable_of(line) = !*usable_of(line);
    routes_compute(&line->all->present);
    RECORD(net->recorder, net->record_base + NET_LINE_NOTICED, line->origin, line->cause, "",
           *usable_of(line));
    net_way_changed(net, NET_ALL_STATIONS);
}

void routers_add_line(struct routers *routers, uint32_t origin, struct link *const from[2],
                      sim_time detect_ns)
{
    SIM_ASSERT(routers->line_count < routers->present.line_count);
    struct line *line = &routers->lines[routers->line_count++];
    *line = (struct line){
        .all = routers, .from = {from[0], from[1]}, .origin = origin, .detect_ns = detect_ns};
    line->detect_event = sim_event_new(routers->net->sim, origin, detect, line);
}

void routers_line_changed(struct routers *routers, uint32_t number, uint64_t cause)
{
    struct sim *sim = routers->net->sim;
    struct line *line = &routers->lines[number];
    bool is_up = !link_is_down(line->from[0]) && !link_is_down(line->from[1]);
    if (is_up == *usable_of(line)) {
        sim_event_cancel(sim, line->detect_event);
    } else if (!sim_event_queued(sim, line->detect_event)) {
        line->cause = cause;
        sim_event_arm(sim, line->detect_event, sim_now(sim) + line->detect_ns);
    }
}

/* ---- faults between machines ---- */

void routers_begin_pair(struct routers *routers, const struct switch_pair *pair)
{
    trains_stop(routers->net);
    for (uint32_t i = 0; i < routers->router_count; i++) {
        switch_faults_begin_pair(&routers->routers[i].faults, pair);
    }
}

uint64_t routers_end_pair(struct routers *routers, uint64_t cause)
{
    uint64_t delayed = 0;
    for (uint32_t i = 0; i < routers->router_count; i++) {
        delayed += switch_faults_end_pair(&routers->routers[i].faults, cause);
    }
    return delayed;
}
