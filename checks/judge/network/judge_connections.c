/* Matches TCP connections to migrations, and counts the retransmission timeouts of each
 * migration.
 *
 * A timeout record names only its flow, and a node also has connections for iSCSI, the cluster
 * and other migrations. A flow is assigned to a migration when it is established between that
 * migration's nodes on the migration port. A timeout during the handshake counts for the node's
 * migrations that have no connection yet. */
#include "checks/judge/judge_causes.h"
#include "checks/judge/judge_private.h"
#include "cluster/migration/migration_wire.h"
#include "language/timeline/scenario_timeline.h"
#include "nic/net_records.h"
#include "sim/basics.h"

#include <stdlib.h>

/* An established end of a connection, at a node. */
struct judge_socket {
    uint64_t flow;
    uint32_t node;
    bool of_migration;
};

/* Returns the flow's socket at `node`, or at either end if `node` is SIM_NONE. Returns NULL if
 * there is none. */
static struct judge_socket *find_socket(const struct judge *judge, uint64_t flow, uint32_t node)
{
    for (uint32_t i = 0; i < judge->socket_count; i++) {
        if (judge->sockets[i].flow == flow &&
            (node == SIM_NONE || judge->sockets[i].node == node)) {
            return &judge->sockets[i];
        }
    }
    return NULL;
}

/* Returns whether the migration is in progress and has the node as its source or destination. */
static bool involves(const struct judge_migration *m, uint32_t node)
{
    return !m->ended && m->step != JUDGE_WAITING && (m->from_node == node || m->to_node == node);
}

void judge_socket_opened(struct judge *judge, uint32_t node, const struct record *record)
{
    const struct net_tcp_opened_fields *said = record_fields(record);
    const struct judge_socket socket = {
        .flow = (uint64_t)said->flow,
        .node = node,
        .of_migration = said->local_port == MIGRATION_PORT || said->peer_port == MIGRATION_PORT,
    };
    const struct judge_socket *client =
        socket.of_migration ? find_socket(judge, socket.flow, SIM_NONE) : NULL;
    for (uint32_t n = 0; client != NULL && n < judge->move_count; n++) {
        struct judge_migration *m = &judge->items[judge->moves[n]].migration;
        if (m->flow == 0 && involves(m, node) && m->from_node == client->node) {
            m->flow = socket.flow;
            break;
        }
    }
    struct judge_socket *sockets =
        checked_realloc(judge->sockets, (judge->socket_count + 1) * sizeof *sockets);
    sockets[judge->socket_count++] = socket;
    judge->sockets = sockets;
}

void judge_socket_closed(struct judge *judge, uint32_t node, const struct record *record)
{
    const struct net_tcp_closed_fields *said = record_fields(record);
    struct judge_socket *socket = find_socket(judge, (uint64_t)said->flow, node);
    if (socket == NULL) {
        return;
    }
    for (uint32_t n = 0; socket->of_migration && n < judge->move_count; n++) {
        struct judge_migration *m = &judge->items[judge->moves[n]].migration;
        if (m->flow == socket->flow && m->from_node == node) {
            m->flow = 0;
        }
    }
    *socket = judge->sockets[--judge->socket_count];
}

void judge_socket_timed_out(struct judge *judge, uint32_t node, const struct record *record)
{
    const struct net_tcp_timeout_fields *said = record_fields(record);
    uint64_t flow = (uint64_t)said->flow;
    const struct judge_socket *socket = find_socket(judge, flow, SIM_NONE);
    if (socket != NULL && !socket->of_migration) {
        return;
    }
    bool is_owned = false;
    for (uint32_t n = 0; n < judge->move_count && !is_owned; n++) {
        is_owned = judge->items[judge->moves[n]].migration.flow == flow;
    }
    for (uint32_t n = 0; n < judge->move_count; n++) {
        uint32_t i = judge->moves[n];
        struct judge_migration *m = &judge->items[i].migration;
        if (involves(m, node) && m->flow == (is_owned ? flow : 0)) {
            sim_time since = record->time - said->rto_ns;
            m->timeouts[m->step]++;
            judge_strike_item(judge, i);
            m->waited[m->step] +=
                record->time - (since > m->waited_until ? since : m->waited_until);
            m->waited_until = record->time;
            judge_changed(judge, (struct scenario_part){SCENARIO_ACTION, i});
        }
    }
}
