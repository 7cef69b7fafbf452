#include "testbed/run/faults/fault_connections.h"

#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/timeline/scenario_timeline.h"
#include "nic/tcp/tcp_fault.h"
#include "sim/assert.h"
#include "testbed/run/timeline/timeline_item.h"
#include "testbed/world/guest_tcp.h"

#include <stdio.h>
#include <stdlib.h>

/* A rule for SYNs on one network, of a fault that acts now. */
struct rule {
    struct rule *next;
    uint32_t item;
    struct tcp_syn_rule syn;
};

struct fault_connections {
    struct world *world;
    struct rule *rules;
};

static const struct scenario_fault *fault_of(const struct fault_connections *connections,
                                             uint32_t item)
{
    return &connections->world->scenario->timeline[item].action.fault;
}

static bool has(const struct scenario_fault *fault, enum fault_kind kind)
{
    return fault->value[kind] != QUANTITY_ABSENT;
}

/* Calls `act` with the two addresses on each network that both machines are on. */
struct visit {
    struct fault_connections *connections;
    uint32_t item;
    uint64_t cause;
    struct ip4 from, to;
    uint16_t client_port; /* of the only connection that is affected; 0: none is chosen */
};

static struct guest_connections visited_connections(const struct visit *visit)
{
    const struct scenario_connection *c = &fault_of(visit->connections, visit->item)->connection;
    return (struct guest_connections){c->from, c->to, (uint16_t)c->port, visit->client_port};
}

/* Returns whether the fault affects the server's end, or else the client's (N2). */
static bool affects_end(const struct scenario_fault *fault, bool server)
{
    enum scenario_end_of_connection end = fault->connection.end;
    if (end == SCENARIO_END_AUTO) {
        end = has(fault, FAULT_TCP_HALF_OPEN) ? SCENARIO_END_TO : SCENARIO_END_BOTH;
    }
    return end != (server ? SCENARIO_END_FROM : SCENARIO_END_TO);
}

static void each_network(struct visit *visit, void (*act)(struct visit *visit))
{
    struct world *world = visit->connections->world;
    const struct scenario_connection *c = &fault_of(visit->connections, visit->item)->connection;
    const struct scenario_indices *from = scenario_part_nics(world->scenario, c->from);
    const struct scenario_indices *to = scenario_part_nics(world->scenario, c->to);
    for (uint32_t i = 0; i < from->count; i++) {
        for (uint32_t j = 0; j < to->count; j++) {
            if (scenario_route(world->scenario, from->items[i], to->items[j]).exists) {
                visit->from = world_address(world, c->from, from->items[i]);
                visit->to = world_address(world, c->to, to->items[j]);
                act(visit);
            }
        }
    }
}

/* ---- what strikes at once -------------------------------------------------------------------------------------------------- */

static void say_struck(struct visit *visit, struct scenario_part end, uint32_t count)
{
    const struct scenario_fault *fault = fault_of(visit->connections, visit->item);
    const char *reset = has(fault, FAULT_TCP_BLIND_RESET) ? "blind reset" : "reset";
    const char *what = has(fault, FAULT_TCP_HALF_OPEN) ? "forgotten" : reset;
    struct world *world = visit->connections->world;
    const int64_t values[] = {count};
    char text[RECORD_TEXT_MAX];
    if (count > 0) {
        snprintf(text, sizeof text, "%s at %s", what, scenario_part_name(world->scenario, end));
        world_say(world, RUN_CONNECTION, world->action_origins[visit->item], visit->cause, values,
                  text);
    }
}

static void strike_end(struct visit *visit, bool server)
{
    struct world *world = visit->connections->world;
    const struct scenario_fault *fault = fault_of(visit->connections, visit->item);
    struct scenario_part end = server ? fault->connection.to : fault->connection.from;
    struct ip_stack *stack = world_stack(world, end);
    if (!affects_end(fault, server) || stack == NULL || !machine_runs(ip_stack_machine(stack))) {
        return;
    }
    const struct tcp_fault_match match = {
        .peer = server ? visit->from : visit->to,
        .port = (uint16_t)fault->connection.port,
        .server = server,
        .client_port = visit->client_port,
        .nth = fault->connection.nth > 0 && visit->client_port == 0
                   ? (uint32_t)fault->connection.nth
                   : 0,
    };
    if (has(fault, FAULT_TCP_HALF_OPEN)) {
        uint32_t count = tcp_fault_forget(ip_stack_tcp(stack), &match);
        say_struck(visit, end, count);
        return;
    }
    bool blind = has(fault, FAULT_TCP_BLIND_RESET);
    uint32_t count = tcp_fault_inject_reset(ip_stack_tcp(stack), &match,
                                            blind ? TCP_FAULT_BLIND : TCP_FAULT_EXACT);
    say_struck(visit, end, count);
}

static void strike(struct visit *visit)
{
    strike_end(visit, true);
    strike_end(visit, false);
}

static void strike_pc_end(struct visit *visit, bool server)
{
    struct world *world = visit->connections->world;
    const struct scenario_fault *fault = fault_of(visit->connections, visit->item);
    const struct guest_connections visited = visited_connections(visit);
    struct scenario_part end = server ? visited.server : visited.client;
    if (affects_end(fault, server) && scenario_is_pc(world->scenario, end)) {
        say_struck(visit, end,
                   guest_tcp_reset(world, &visited, server, has(fault, FAULT_TCP_BLIND_RESET)));
    }
}

/* ---- what lasts -------------------------------------------------------------------------------------------------------------- */

static void add_rule(struct visit *visit)
{
    const struct scenario_fault *fault = fault_of(visit->connections, visit->item);
    struct rule *rule = calloc(1, sizeof *rule);
    SIM_ASSERT(rule != NULL);
    rule->item = visit->item;
    rule->syn = (struct tcp_syn_rule){
        .from = visit->from,
        .to = visit->to,
        .port = (uint16_t)fault->connection.port,
        .refuse = has(fault, FAULT_TCP_REFUSE),
        .cause = visit->cause,
    };
    rule->next = visit->connections->rules;
    visit->connections->rules = rule;
    tcp_syn_rule_add(&visit->connections->world->net, &rule->syn);
}

static void add_filter(const struct visit *visit, enum segment_filter_effect effect)
{
    const struct scenario_fault *fault = fault_of(visit->connections, visit->item);
    guest_tcp_add_filter(visit->connections->world,
                         (struct segment_filter){.connections = visited_connections(visit),
                                                 .effect = effect,
                                                 .spares_client = !affects_end(fault, false),
                                                 .spares_server = !affects_end(fault, true),
                                                 .item = visit->item,
                                                 .cause = visit->cause});
}

/* Applies the fault to the visited connections. */
static void apply(struct visit *visit)
{
    struct world *world = visit->connections->world;
    const struct scenario_fault *fault = fault_of(visit->connections, visit->item);
    const struct guest_connections visited = visited_connections(visit);
    if (has(fault, FAULT_TCP_DROP)) {
        guest_tcp_drop_held(world, &visited, visit->cause);
    } else if (has(fault, FAULT_TCP_STALL)) {
        add_filter(visit, FILTER_DROPS_ALL);
    } else if (!fault_is(fault, FAULT_REFUSES)) {
        strike_pc_end(visit, true);
        strike_pc_end(visit, false);
        each_network(visit, strike);
    } else if (scenario_is_pc(world->scenario, visited.server)) {
        add_filter(visit, has(fault, FAULT_TCP_REFUSE) ? FILTER_REFUSES_SYNS : FILTER_DROPS_SYNS);
    } else {
        each_network(visit, add_rule);
    }
}

void fault_connections_begin(struct fault_connections *connections, uint32_t item, uint64_t cause)
{
    struct world *world = connections->world;
    const struct scenario_fault *fault = fault_of(connections, item);
    struct visit visit = {.connections = connections, .item = item, .cause = cause};
    SIM_ASSERT(fault->target == SCENARIO_FAULT_CONNECTION);
    const struct guest_connections all = visited_connections(&visit);
    bool has_pc =
        scenario_is_pc(world->scenario, all.client) || scenario_is_pc(world->scenario, all.server);
    uint16_t client_ports[VM_NICS_MAX] = {0};
    uint32_t count = 1;
    if (scenario_targets_own_connection(&world->scenario->timeline[item])) {
        client_ports[0] = world->timeline->items[item].client_port;
    } else if (has_pc && fault->connection.nth > 0 && !fault_is(fault, FAULT_REFUSES)) {
        count = guest_tcp_nth_ports(world, &all, (uint32_t)fault->connection.nth, client_ports);
    }
    for (uint32_t i = 0; i < count; i++) {
        visit.client_port = client_ports[i];
        apply(&visit);
    }
}

void fault_connections_end(struct fault_connections *connections, uint32_t item)
{
    guest_tcp_remove_filters(connections->world, item);
    struct rule **link = &connections->rules;
    while (*link != NULL) {
        struct rule *rule = *link;
        if (rule->item != item) {
            link = &rule->next;
            continue;
        }
        *link = rule->next;
        tcp_syn_rule_remove(&connections->world->net, &rule->syn);
        free(rule);
    }
}

/* ---- life -------------------------------------------------------------------------------------------------------------------- */

struct fault_connections *fault_connections_new(struct world *world)
{
    struct fault_connections *connections = calloc(1, sizeof *connections);
    SIM_ASSERT(connections != NULL);
    connections->world = world;
    return connections;
}

void fault_connections_free(struct fault_connections *connections)
{
    while (connections->rules != NULL) {
        fault_connections_end(connections, connections->rules->item);
    }
    free(connections);
}
