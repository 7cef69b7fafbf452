/* cluster/members/service.c - a cluster service that is dead, or that may only join.
 *
 * A dead service neither sends nor receives, and has no quorum from that instant. It keeps its
 * boot number: the VMs of its host may outlive it, so the leader has to wait for the lease as
 * for any silent node. In both states the node abstains from elections.
 *
 * Where nodes keep connections, the host closes those of a service that dies. With `reports_crash`
 * one last datagram stands for that. */
#include "cluster/members/members_private.h"

#include "rt/basics.h"

static void record_state(struct members *m)
{
    members_record(m, CLUSTER_SERVICE,
                   RECORD_VALUES(cluster_service, .runs = !m->service.stopped,
                                 .only_joins = m->service.only_joins),
                   "");
    m->has_changed = true;
    members_wake(m);
}

static void close_connections(struct members *m)
{
    for (uint32_t i = 0; i < m->settings->node_count; i++) {
        if (i != m->self && m->peers[i].entry.belongs) {
            transport_send(m, &(struct members_datagram){.kind = DATAGRAM_CLOSED, .to = i}, true);
        }
    }
}

void members_set_running(struct members *members, bool runs)
{
    struct lease *lease = &members->lease;
    if (members->service.stopped != runs) {
        return;
    }
    if (!runs && members->settings->reports_crash && members->boot > 0) {
        close_connections(members);
    }
    members->service.stopped = !runs;
    const struct rt_thing service = rt_named(rt_id(members->rt), "cluster", RT_ASPECT_SERVICE);
    if (runs) {
        rt_regains(members->rt, service);
    } else {
        rt_lacks(members->rt, service);
        rt_lacks(members->rt, rt_lease_of(rt_id(members->rt)));
    }
    lease->offered.boot = 0;
    lease->quorum_until = min_i64(lease->quorum_until, rt_uptime(members->rt));
    record_state(members);
}

void service_only_joins(struct members *m, bool only)
{
    if (m->service.only_joins != only) {
        m->service.only_joins = only;
        record_state(m);
    }
}

bool members_prevent_quorum(struct members *members)
{
    if (leases_have_quorum(members)) {
        return false;
    }
    service_only_joins(members, true);
    return true;
}

void service_turn(struct members *m)
{
    RT_ASSERT(m->rt, !m->service.stopped || !leases_have_quorum(m));
    RT_SOMETIMES(m->service.stopped && m->raft.role == RAFT_LEADER,
                 "the cluster service of a leader dies");
    raft_abstain(&m->raft, m->service.stopped || m->service.only_joins);
}
