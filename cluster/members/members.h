/* cluster/members/members.h - who belongs to the cluster, who is alive, and who may run VMs.
 *
 *     ABSENT ── heard ──► IN ── silent ──► OUT ── lease expired, keys preempted ──► FENCED
 *                         ▲                                                           │
 *                         └───────────── heard again: a new incarnation ──────────────┘
 *
 *  M1. These states are objects of the cluster database. The view, the set of members whose
 *      heartbeats this node receives, is local.
 *  M2. A lease is reported only after the database has applied all that was committed when the
 *      leader granted it.
 *  M3. A FENCED member holds no lease, and nothing that it has sent can change a LUN after another
 *      member has next used that (lun_fence.h F5). Only then may what it owned go to another member
 *      without its consent.
 *  M4. A node that has rebooted goes through OUT and FENCED, too, however short it was away: each
 *      incarnation lies within one boot.
 *
 * The states change as follows. Records and properties call IN "up".
 *
 *     absent, fenced ► up      The node answers the leader, and has caught up with the log. It gets a
 *                              new incarnation, and thereby new reservation keys.
 *     up ► isolated            The node is silent, and the cluster has an `isolation` time. The node
 *                              keeps its VMs.
 *     isolated ► up            The node answers again. After `quarantine.threshold` isolations within
 *                              an hour, its VMs are migrated away, and it gets no others.
 *     up, isolated ► out       The node stays silent or behind the log, has rebooted, or is evicted.
 *     out ► expired            Its last lease has certainly ended. A reboot ends the lease at once. A
 *                              node with an `isolation` time that hears of its eviction ends the
 *                              leases of its VMs, and writes this state itself.
 *     up ► expired             The node shuts down in order, and gives up its lease.
 *     expired ► fenced         Another node has preempted its keys on the LUNs in reach (fencing.c).
 *     fenced ► quarantined     The node has failed `quarantine.threshold` times within an hour. A
 *                              reboot of the whole cluster does not count.
 *     fenced ► evicted         `evict` has named the node. Its messages are refused.
 *     quarantined, evicted ► fenced    `join` names the node, or the quarantine is over.
 *
 * A witness stores the term, its vote, and the position of the last log entry. A file-share witness
 * is changed by a request to its server. A disk witness also has a copy of the database
 * (witness_disk.c). A witness refuses its vote to a node whose log is older than the witness's log,
 * and that rule must not lock out the survivor of a crash. So the witness gets log entries only
 * while the nodes have a majority with the witness, and would have none without it.
 *
 * After a split vote, a candidate waits one round trip for each rival with a lower number.
 *
 * members_private.h draws the files of this folder, and docs/guides/cluster/quorum.md explains the protocol.
 *
 * When a network fails, the cluster's traffic moves to the next one after 1.25 heartbeat
 * intervals, and redirected I/O after two. */
#ifndef ORRERY_CLUSTER_MEMBERS_MEMBERS_H
#define ORRERY_CLUSTER_MEMBERS_MEMBERS_H

#include "cluster/base/member_set.h"
#include "cluster/members/database.h"

#define MEMBERS_NETWORKS_MAX 8u
#define MEMBER_NONE          UINT32_MAX

struct members;
struct members_settings; /* cluster/members/members_settings.h */
struct paths;            /* cluster/base/paths.h */
struct storage_service;

/* Starts the cluster service without blocking. `storage` has the cluster's LUNs, or is NULL.
 * Returns NULL if out of memory. */
struct members *members_start(struct rt *rt, const struct members_settings *settings,
                              struct storage_service *storage);
struct database *members_database(struct members *members);

struct members_status {
    uint32_t self, count; /* members are numbered from 0, in the same way on all nodes */
    uint32_t leader;      /* MEMBER_NONE if none is known */
    uint64_t term;
    bool quorum;         /* a leader with a majority has renewed its lease in time */
    bool leads;          /* this node is the leader, and has applied an entry of its own term */
    bool stopped;        /* the cluster service is dead */
    bool gives_up_lease; /* the node was evicted: a watcher must stop all VMs before it returns */
    rt_time lease_until; /* in the time of rt_uptime (M2); 0 if it has none */
    /* This node's incarnation in this boot, for which the lease holds; 0 while the node is not
     * IN. */
    uint64_t incarnation;
    /* This node's first incarnation since its boot, or 0. The node may have used its storage in
     * that incarnation without ever having a lease. */
    uint64_t first_incarnation;
};
void members_status(const struct members *members, struct members_status *out);

enum member_state { MEMBER_ABSENT, MEMBER_IN, MEMBER_OUT, MEMBER_FENCED };
struct member_info {
    const char *name;
    enum member_state state;
    uint64_t incarnation; /* grows each time it comes IN, also across a forced quorum */
    bool in_view;
    bool quarantined; /* it should run no VMs, even if it is IN */
    bool is_evicted;
    bool has_resigned; /* it was evicted and has said so: it may be in view, but will not return */
    bool has_run_on;   /* it is known to have been running since before this node booted */
    /* The member's load, from its last heartbeat. */
    uint32_t cores, busy_permille;
    uint64_t pages, pages_free;
};
void members_info(const struct members *members, uint32_t member, struct member_info *out);
/* Returns the member's latest incarnation that is fenced, or 0. */
static inline uint64_t members_fenced_up_to(const struct members *members, uint32_t member)
{
    struct member_info info;
    members_info(members, member, &info);
    bool may_write = info.state == MEMBER_IN || info.state == MEMBER_OUT;
    return may_write && info.incarnation > 0 ? info.incarnation - 1 : info.incarnation;
}
/* A condition for db_commit: state and incarnation of the member are still what members_info says now. */
struct db_change members_unchanged(const struct members *members, uint32_t member);
/* Updates `paths` with a path for each cluster network on which the member's heartbeats arrive.
 * A path is silent if a heartbeat was missed there, in either direction, but arrived on another
 * network. */
void members_paths(const struct members *members, uint32_t member, struct paths *paths);
/* Lists the member's addresses on the networks that a migration may use, in the order in which
 * to try them. Returns how many there are. */
uint32_t members_migration_routes(const struct members *members, uint32_t member,
                                  uint32_t ip4[MEMBERS_NETWORKS_MAX]);

enum members_event {
    MEMBERS_LEASE,   /* the lease was renewed, about once for each heartbeat */
    MEMBERS_CHANGED, /* leader, quorum, view, routes, or a member's state has changed */
};
/* A subscription to events, which the caller keeps allocated for as long as the node runs.
 * `happened` must not block. */
struct members_watch {
    void (*happened)(void *context, enum members_event event);
    void *context;
    struct members_watch *next;
};
void members_watch(struct members *members, struct members_watch *watch);

/* Leaves in order, before a shutdown: hands over leadership and vote, and gives up the lease. No VM of the cluster runs here any more. */
RT_CHECKED RT_BLOCKS enum rt_error members_leave(struct members *members, rt_time deadline);

/* Makes the cluster service die or start again. The hypervisor and the other services of the
 * node continue. */
void members_set_running(struct members *members, bool runs);

/* ---- what an administrator orders ---- */

/* Keeps this node from voting and standing for election until it has joined a cluster that
 * others have formed, or quorum is forced on it. Returns false if the node has quorum. Does not
 * block. */
RT_CHECKED bool members_prevent_quorum(struct members *members);
/* Starts the cluster from this node's copy of the database without a majority, and returns when all
 * others are fenced and this node has a lease. WRONG_STATE: it has quorum. DENIED: it is no member,
 * or quorum was forced 127 times, or 31 times in a wide cluster (member_set.h S2).
 * UNREACHABLE: its service is dead. TIMED_OUT, CANCELLED. */
RT_CHECKED RT_BLOCKS enum rt_error members_force_quorum(struct members *members, rt_time deadline);
/* Sets whether this node sends and accepts the cluster's messages on a network, until it next
 * starts. Returns NOT_FOUND if the network is not the cluster's, or the node has no NIC there. */
RT_CHECKED enum rt_error members_use_network(struct members *members, const char *network,
                                             bool used);

/* Tells the service that its votes, heartbeats, isolation or quarantine have changed in place, as
 * they have on all members. Leases from before the change may last for `old_leases_ns` more, and no
 * member is fenced before that. A member without quorum keeps its old time of isolation. */
void members_settings_changed(struct members *members, rt_time old_leases_ns);

#endif
