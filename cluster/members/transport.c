/* cluster/members/transport.c - sends the cluster's datagrams, and checks those that arrive. */
#include "cluster/members/members_private.h"

#include "cluster/base/slices.h"

#include <string.h>

#define INBOX_ITEMS_PER_MEMBER 16u

void transport_send(struct members *m, struct members_datagram *datagram, bool everywhere)
{
    RT_ASSERT(m->rt, datagram->to != m->self);
    RT_ASSERT(m->rt, m->boot > 0);
    if (m->service.stopped) {
        return;
    }
    bool to_witness = datagram->to == RAFT_WITNESS;
    const uint32_t *ip4 =
        to_witness ? m->settings->witness.ip4 : m->settings->nodes[datagram->to].ip4;
    uint32_t networks = UINT32_MAX;
    if (!to_witness) {
        networks = m->peers[datagram->to].shared & m->networks_used;
        networks &= everywhere ? networks : heartbeats_best_route(m, datagram->to);
    }
    datagram->from = m->self;
    datagram->cluster = m->cluster_id;
    datagram->boot = m->boot;
    datagram->stamp = rt_uptime(m->rt);
    const struct rt_slice slice = {.bytes = m->outgoing,
                                   .length = members_wire_encode(m->rt, datagram, m->outgoing)};
    for (uint32_t i = 0; i < MEMBERS_NETWORKS_MAX; i++) {
        if (has_network(networks, i) && ip4[i] != 0) {
            /* A failure to send is treated like any other loss of a datagram. */
            struct rt_address to = {ip4[i], to_witness ? MEMBERS_SHARE_PORT : members_port(m)};
            (void)!rt_send(m->rt, m->socket, to, &slice, 1);
        }
    }
}

void transport_enqueue(struct members *m, const struct members_datagram *datagram)
{
    RT_ASSERT(m->rt, datagram->kind == DATAGRAM_RAFT || datagram->kind == DATAGRAM_PROPOSAL);
    bool is_raft = datagram->kind == DATAGRAM_RAFT;
    uint32_t length = is_raft ? datagram->raft.length : datagram->proposal.length;
    const uint32_t room = INBOX_ITEMS_PER_MEMBER * members_width(m->settings->node_count);
    struct inbox_item *item = m->inbox_count < room ? rt_alloc(m->rt, sizeof *item + length) : NULL;
    if (item == NULL) {
        return;
    }
    item->datagram = *datagram;
    const uint8_t **bytes = is_raft ? &item->datagram.raft.bytes : &item->datagram.proposal.bytes;
    if (length > 0) {
        memcpy(item->bytes, *bytes, length);
    }
    *bytes = item->bytes;
    *(m->inbox == NULL ? &m->inbox : &m->inbox_last->next) = item;
    m->inbox_last = item;
    m->inbox_count++;
    members_wake(m);
}

void transport_refuse(struct rt *rt, uint64_t counts[REFUSALS], enum refusal refusal, uint32_t ip4)
{
    uint64_t count = ++counts[refusal];
    if ((count & (count - 1)) == 0) {
        const struct cluster_refused_fields fields = {.address = ip4, .count = (int64_t)count};
        rt_record(rt, &members_record_kinds[CLUSTER_REFUSED], record_values(&fields),
                  refusal_text(refusal));
    }
}

/* Returns the network on which the sender has the address `ip4`, or MEMBERS_NETWORKS_MAX if
 * there is none. */
static uint32_t network_of(const struct members *m, uint32_t sender, uint32_t ip4)
{
    const uint32_t *own =
        sender == RAFT_WITNESS ? m->settings->witness.ip4 : m->settings->nodes[sender].ip4;
    uint32_t network = 0;
    while (network < MEMBERS_NETWORKS_MAX && (own[network] != ip4 || ip4 == 0)) {
        network++;
    }
    return network;
}

/* Returns whether to refuse a datagram because its sender was evicted. Without quorum this
 * node's roster may be out of date: the sender may have been added again. A node that has forced
 * quorum is always accepted, or two clusters would remain. */
static bool is_evicted(const struct members *m, const struct members_datagram *datagram)
{
    uint32_t sender = datagram->from;
    if (datagram->kind == DATAGRAM_RAFT &&
        raft_generation(datagram->raft.term) > raft_generation(m->db.applied)) {
        return false;
    }
    return m->peers[sender].entry.phase == PHASE_EVICTED &&
           !set_has(raft_voters(&m->raft), sender) && sender != m->raft.leader &&
           leases_have_quorum(m);
}

/* Checks a datagram received from `ip4`, and handles or queues it. Returns why it was refused, or
 * REFUSAL_NONE, even if it was ignored for arriving on an unused network. */
static enum refusal deliver(struct members *m, const struct members_datagram *datagram,
                            uint32_t ip4)
{
    struct db_batch batch;
    uint32_t network = network_of(m, datagram->from, ip4);
    bool from_node = datagram->from != RAFT_WITNESS;

    if (datagram->cluster != m->cluster_id) {
        return REFUSAL_OTHER_CLUSTER;
    }
    if (datagram->to != m->self || network == MEMBERS_NETWORKS_MAX) {
        return REFUSAL_STRANGER;
    }
    if ((!from_node && datagram->kind != DATAGRAM_RAFT) ||
        (datagram->kind == DATAGRAM_PROPOSAL &&
         (!db_check_batch(datagram->proposal, &batch) || batch.member != datagram->from))) {
        return REFUSAL_MALFORMED;
    }
    if (from_node && is_evicted(m, datagram)) {
        return REFUSAL_EVICTED;
    }
    if (from_node && !has_network(m->networks_used, network)) {
        return REFUSAL_NONE;
    }

    if (datagram->kind == DATAGRAM_HEARTBEAT) {
        heartbeats_take(m, datagram, network);
    } else if (datagram->kind == DATAGRAM_CLOSED) {
        heartbeats_take_close(m, datagram);
    } else {
        transport_enqueue(m, datagram);
    }
    return REFUSAL_NONE;
}

void transport_receive(struct rt *rt, void *context)
{
    struct members *m = context;
    struct rt_slices slices = {0};
    struct rt_address from = {0};
    enum rt_error err;
    /* The task listens for as long as the node runs. */
    while ((err = rt_receive(rt, m->socket, RT_FOREVER, &from, &slices)) != RT_CANCELLED) {
        struct members_datagram datagram;
        uint32_t length = slices_take(rt, &slices, m->incoming, sizeof m->incoming);
        if (err != RT_OK || m->service.stopped) {
            continue; /* lost here, through no fault of its sender */
        }
        enum refusal refusal = members_wire_decode(rt, m->incoming, length, &datagram);
        if (refusal == REFUSAL_NONE) {
            refusal = deliver(m, &datagram, from.ip4);
        }
        if (refusal != REFUSAL_NONE && !m->settings->is_monitors) {
            transport_refuse(rt, m->refusals, refusal, from.ip4);
        }
    }
    rt_release_all(rt, &slices);
}
