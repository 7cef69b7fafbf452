/* viz/history/history_clusters.h - the failover clusters of a recording: members, votes, leases, groups.
 *
 * The rules of viz/history/history.h hold. Each list of states has the whole state after each change. */
#ifndef ORRERY_VIZ_HISTORY_CLUSTERS_H
#define ORRERY_VIZ_HISTORY_CLUSTERS_H

#include "cluster/base/member_set.h"
#include "viz/history/history.h"

#define HISTORY_CLUSTERS_MAX 64u /* The nodes of any further clusters are shown without a frame. */

/* A member's phase, numbered as in the record cluster.member. */
enum history_phase {
    HISTORY_ABSENT,
    HISTORY_UP,
    HISTORY_ISOLATED,
    HISTORY_OUT,
    HISTORY_EXPIRED,
    HISTORY_FENCED,
    HISTORY_QUARANTINED,
    HISTORY_EVICTED,
    HISTORY_PHASES
};

struct history_member_state {
    sim_time at;
    enum history_phase phase;
    int64_t version;    /* The version of `phase`. Records with an older version are ignored. */
    int64_t leads_term; /* The term in which the member believes that it leads, or 0. */
    /* When the lease expires: SIM_NEVER while it is renewed in time, and 0 before the first
     * lease. */
    sim_time lease_until;
    member_set view;
    bool quorum, paused;
    bool left; /* The member left gracefully, rather than being missed. */
};

struct history_member {
    struct history_cluster *cluster;
    uint32_t machine, number;
    struct history_member_state *states;
    uint32_t state_count;
};

struct history_votes {
    sim_time at;
    member_set voters;      /* The nodes that have a vote. */
    uint32_t witness_votes; /* 0 if the witness has no vote. */
    bool forced, witness_online;
};

struct history_cluster {
    const char *name, *witness; /* `witness` is NULL if no witness is known. */
    uint32_t index, node_count;
    sim_time lease_ns;
    sim_time formed; /* When the cluster first had quorum, or SIM_NEVER. */
    /* The members, indexed by number. `cluster` is NULL in a member that the recording does not
     * have. */
    struct history_member members[MEMBERS_MAX];
    member_set present; /* The bit set of the members that the recording has. */
    struct history_votes *votes;
    uint32_t vote_count;
};

/* What the cluster last did about a VM that does not run. */
struct history_group_state {
    sim_time at;
    uint32_t boots_on; /* The machine on which the VM is booting, or SIM_NONE. */
    const char *waits; /* Why the VM cannot start, or NULL. */
    bool stops_in_order;
};

/* A VM's group in one cluster. A replicated VM has a group at each of its sites that is a
 * cluster. */
struct history_group {
    struct history_group *next;
    /* The machine that defined the group, which may not have recorded its cluster yet. */
    uint32_t defined_by;
    /* The possible and the preferred owners, as bit sets of members. */
    member_set possible, preferred;
    struct history_group_state *states;
    uint32_t state_count;
};

/* ---- at an instant (cluster_facts.c) ---- */

/* Returns a member's state at an instant. A node that is off or hangs has no quorum and does not
 * lead. It records nothing either, so its `lease_until` is an upper bound. */
struct history_member_state cluster_member_at(const struct history *history,
                                              const struct history_member *member, sim_time at);
/* Returns the time left on a lease that is no longer being renewed, or 0 for any other lease. */
sim_time cluster_lease_left(const struct history_member_state *state, sim_time at);

struct cluster_status {
    bool quorum;
    const struct history_member *leader; /* NULL if no member leads. */
    struct history_votes votes;
    /* The number of all votes, and of the votes of running voters that the leader reaches. */
    uint32_t votes_all, votes_heard;
    /* The leader's own lease is not being renewed, so `votes_heard` may be too high. */
    bool is_leader_in_doubt;
};
struct cluster_status cluster_status_at(const struct history *history,
                                        const struct history_cluster *cluster, sim_time at);
/* Returns whether two machines are the same, or are nodes of one cluster. SIM_NONE has no peer. */
bool cluster_are_peers(const struct history *history, uint32_t a, uint32_t b);
/* Returns the VM's group in the cluster of `machine`, or NULL. */
struct history_group *cluster_group_on(const struct history *history, uint32_t vm,
                                       uint32_t machine);
/* Returns the VM's group at the site that is its primary at `at`. Returns NULL if there is none
 * or `vm` is SIM_NONE. */
const struct history_group *cluster_group_of(const struct history *history, uint32_t vm,
                                             sim_time at);
/* Returns the cluster of the group that cluster_group_of finds, or NULL. */
const struct history_cluster *cluster_of_vm(const struct history *history, uint32_t vm,
                                            sim_time at);
/* Returns what the cluster last did about the VM `number`. The state is empty if the VM is in no
 * cluster, or has run since. */
struct history_group_state cluster_group_at(const struct history *history, uint32_t number,
                                            sim_time at);
/* Returns an instant at or shortly before the first loss of a member or of quorum, or SIM_NEVER
 * if there was no such loss. */
sim_time cluster_first_trouble(const struct history *history);

void history_clusters_free(struct history *history);

#endif
