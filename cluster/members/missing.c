/* cluster/members/missing.c - names the members and the votes that a node has missed. */
#include "cluster/members/missing.h"

#include "cluster/members/members_private.h"

/* Returns whether a heartbeat or an answer that came at `heard_at` should have had a successor. */
static bool is_late(const struct members *m, rt_time heard_at)
{
    return rt_uptime(m->rt) - heard_at > m->interval_ns + (m->interval_ns / 4);
}

/* Returns the set of the networks in use that the member is on. */
static uint32_t networks_of(const struct members *m, uint32_t member)
{
    return m->peers[member].shared & m->networks_used;
}

/* Returns those of them on which heartbeats are late in either direction. */
static uint32_t failing_networks(const struct members *m, uint32_t member)
{
    const struct peer *peer = &m->peers[member];
    uint32_t failing = ~(uint32_t)peer->hears;
    for (uint32_t i = 0; i < m->settings->network_count; i++) {
        failing |= (uint32_t)is_late(m, peer->heard_at[i]) << i;
    }
    return failing & networks_of(m, member);
}

static void miss_addresses(const struct members *m, uint32_t member, uint32_t networks)
{
    for (uint32_t i = 0; i < m->settings->network_count; i++) {
        if ((networks >> i & 1) != 0) {
            rt_misses(m->rt, rt_peer(m->settings->nodes[member].ip4[i]),
                      rt_uptime(m->rt) - m->peers[member].heard_at[i] + m->interval_ns);
        }
    }
}

void members_miss(const struct members *members, uint32_t member)
{
    if (member != members->self) {
        miss_addresses(members, member, failing_networks(members, member));
    }
    rt_misses(members->rt, rt_lease_of(members->settings->nodes[member].name), 0);
}

bool members_is_silent(const struct members *members, uint32_t member)
{
    return member != members->self &&
           failing_networks(members, member) == networks_of(members, member);
}

void members_miss_by_orders(struct rt *rt)
{
    rt_misses_by_order(rt, "patch");
    rt_misses_by_order(rt, "shut-down");
    rt_misses_by_order(rt, "drain");
    rt_misses_by_order(rt, "evict");
}

/* Returns whether a member has been silent on all networks since before the quorum ended. */
static bool is_lost_vote(const struct members *m, uint32_t member)
{
    const struct peer *peer = &m->peers[member];
    for (uint32_t i = 0; !m->lease.quorum && i < m->settings->network_count; i++) {
        if ((networks_of(m, member) >> i & 1) != 0 && peer->heard_at[i] > m->lease.quorum_until) {
            return false;
        }
    }
    return peer->entry.belongs && members_is_silent(m, member);
}

struct rt_thing missing_disk_witness(struct rt *rt)
{
    return rt_named(rt_id(rt), "cluster", RT_ASPECT_PATH);
}

void missing_explain_lease(const struct members *m)
{
    if (m->settings->is_monitors || m->service.stopped) {
        return;
    }

    /* A member whose service has died is silent although its addresses work. */
    bool has_lost_any = false;
    for (uint32_t i = 0; i < m->settings->node_count; i++) {
        if (i != m->self && is_lost_vote(m, i)) {
            has_lost_any = true;
            miss_addresses(m, i, networks_of(m, i));
            rt_misses(m->rt, rt_named(m->settings->nodes[i].name, "cluster", RT_ASPECT_SERVICE), 0);
        }
    }
    /* If all are heard, their answers may come too late. */
    for (uint32_t i = 0; m->lease.quorum && !has_lost_any && i < m->settings->node_count; i++) {
        if (i != m->self) {
            miss_addresses(m, i, networks_of(m, i));
        }
    }

    const rt_time heard_at = m->raft.heard_at[RAFT_WITNESS];
    for (uint32_t i = 0; i < MEMBERS_NETWORKS_MAX && is_late(m, heard_at); i++) {
        rt_misses(m->rt, rt_peer(m->settings->witness.ip4[i]), m->lease_ns);
    }
    if (m->disk != NULL && is_late(m, heard_at)) {
        rt_misses(m->rt, missing_disk_witness(m->rt), m->lease_ns);
    }
    rt_misses_by_order(m->rt, "evict");
    rt_misses_by_order(m->rt, "force-quorum");
    rt_lacks(m->rt, rt_lease_of(rt_id(m->rt)));
}
