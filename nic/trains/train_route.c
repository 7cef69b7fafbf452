/* nic/trains/train_route.c - finds the path of a connection's segments, and checks that a train
 * can use it. */
#include "nic/trains/trains_private.h"

#include "nic/ip/router.h"
#include "nic/link/nic.h"
#include "nic/link/team.h"

/* How long a route must stay valid. Routes are checked every second, and a check may be slightly
 * late. */
#define ROUTE_HOLDS_NS (2 * SIM_S)

/* Builds the template frame: the headers of a full segment of the connection. */
static void make_model(const struct tcp_connection *c, struct mac neighbour, struct frame *model)
{
    *model = (struct frame){
        .destination = neighbour,
        .source = c->sender.source,
        .ether_type = ETHER_IPV4,
        .protocol = IP_TCP,
        .dont_fragment = true,
        .ttl = IP_TTL,
        .payload_bytes = c->mss,
        .ip_source = {(uint32_t)c->addresses},
        .ip_destination = {(uint32_t)(c->addresses >> 32)},
        .bulk = true,
        .tcp = {.source_port = (uint16_t)c->ports,
                .destination_port = (uint16_t)(c->ports >> 16),
                .window_scale = 0xff,
                .timestamps = c->timestamps},
    };
    model->tcp.header_bytes = frame_tcp_header_bytes(&model->tcp);
    frame_seal(c->layer->net->frames, model);
}

/* Traces the template frame from `sink` to an IP interface, and stores its links and switches in
 * `route`. Returns the interface, or NULL if a device on the path would do more than forward the
 * frame. */
static const struct ip_interface *follow(struct train_route *route, struct frame_sink sink,
                                         const struct wire_pace *pace, sim_time until)
{
    struct frame frame = route->model;
    while (sink.receive != ip_receive) {
        struct link *link = link_behind(sink);
        if (link != NULL) {
            if (route->link_count == 0) {
                link = &link->pace == pace ? route->lane.link : NULL;
            }
            if (link == NULL || route->link_count == TRAIN_LINKS_MAX || !link_is_plain(link) ||
                (link->ppp && route->lane.tag != 0)) {
                return NULL;
            }
            route->macs[route->link_count].source = frame.source;
            route->macs[route->link_count].destination = frame.destination;
            route->links[route->link_count++] = link;
            sink = link->sink;
        } else if (!nic_trace(&sink, &frame) && !team_trace(&sink, &frame) &&
                   !router_trace(&sink, &frame)) {
            struct ether_switch *passed = ether_switch_trace(&sink, &frame, until);
            if (passed == NULL || route->switches[route->link_count] != NULL) {
                return NULL;
            }
            route->switches[route->link_count] = passed;
        }
    }
    return sink.context;
}

bool train_route_find(const struct tcp_connection *c, struct train_route *route)
{
    const struct ip_stack *stack = c->layer->stack;
    const struct ip_interface_options *from = &stack->interfaces[c->path.interface].options;
    struct ip4 peer = {(uint32_t)(c->addresses >> 32)};
    struct ip_hop hop = ip_next_hop(&stack->interfaces[c->path.interface], peer);
    uint32_t neighbour = arp_lookup(stack, c->path.interface, hop.neighbour);
    if (!stack->runs || neighbour == SIM_NONE || !stack->arp.entries[neighbour].used ||
        !mac_same(from->mac, c->sender.source)) {
        return false;
    }
    *route = (struct train_route){.neighbour = hop.neighbour};
    make_model(c, stack->arp.entries[neighbour].mac, &route->model);
    if (c->pace == NULL || c->pace->egress == NULL ||
        !egress_find_lane(c->pace->egress, &c->sender, &route->model, &route->lane)) {
        return false;
    }
    const struct ip_interface *to =
        follow(route, from->out, c->pace, sim_now(stack->net->sim) + ROUTE_HOLDS_NS);
    if (to == NULL || to->options.address.v != peer.v || to->stack->tcp == NULL ||
        route->link_count == 0 || route->model.wire_bytes > hop.mtu + ETH_HEADER_BYTES) {
        return false;
    }
    route->receiver = tcp_find(to->stack->tcp, c->addresses << 32 | c->addresses >> 32,
                               c->ports << 16 | c->ports >> 16);
    return route->receiver != NULL;
}

bool train_route_carries(const struct train_route *route, const struct frame *frame)
{
    const struct frame *model = &route->model;
    return frame->protocol == IP_TCP && frame->ip_source.v == model->ip_source.v &&
           frame->ip_destination.v == model->ip_destination.v &&
           frame->tcp.source_port == model->tcp.source_port &&
           frame->tcp.destination_port == model->tcp.destination_port;
}

void train_refresh_switches(const struct train *train)
{
    for (uint32_t i = 0; i <= train->route.link_count; i++) {
        if (train->route.switches[i] != NULL) {
            uint32_t hop = i < train->route.link_count ? i : i - 1;
            hop = i == 1 ? 0 : hop; /* The sender's switch comes before the first router. */
            ether_switch_refresh(train->route.switches[i], train->route.macs[hop].source,
                                 train->passed[i]);
        }
    }
}
