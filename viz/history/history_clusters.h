/* viz/history/history_clusters.h - the failover clusters of a recording: members, votes, leases, groups.
 *
 * The rules of viz/history/history.h hold. Each list of states has the whole state after each change. */
#ifndef ORRERY_VIZ_HISTORY_CLUSTERS_H
#define ORRERY_VIZ_HISTORY_CLUSTERS_H

#include "viz/history/history.h"

#define HISTORY_CLUSTERS_MAX 64u /* the nodes of further ones are shown without a frame */
#define HISTORY_MEMBERS_MAX  16u
#define HISTORY_WITNESS      (1u << HISTORY_MEMBERS_MAX) /* in a set of voters */

/* The numbers of the record cluster.member. */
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
    int64_t version;      /* of the phase */
    int64_t leads_term;   /* 0 unless it takes itself for the leader */
    sim_time lease_until; /* SIM_NEVER while it is renewed in time, 0 before the first */
    uint32_t view;
    bool quorum, paused;
    bool left; /* in order, so that nobody had to miss it */
};

struct history_member {
    struct history_cluster *cluster;
    uint32_t machine, number;
    struct history_member_state *states;
    uint32_t state_count;
};

struct history_votes {
    sim_time at;
    uint32_t voters;
    bool forced, witness_online;
};

struct history_cluster {
    const char *name, *witness; /* NULL: no witness is known */
    uint32_t index;
    sim_time lease_ns;
    sim_time formed; /* SIM_NEVER: it has not had quorum yet */
    /* By number. `cluster` is NULL in those that the recording does not have. */
    struct history_member members[HISTORY_MEMBERS_MAX];
    uint32_t present; /* the set of the others */
    struct history_votes *votes;
    uint32_t vote_count;
};

/* What the cluster last did about a VM that does not run. */
struct history_group_state {
    sim_time at;
    uint32_t boots_on; /* a machine, or SIM_NONE */
    const char *waits; /* why it cannot start, or NULL */
    bool stops_in_order;
};

/* A replicated VM has one at each of its sites that is a cluster. */
struct history_group {
    struct history_group *next;
    uint32_t defined_by;          /* a machine, which may not have named its cluster yet */
    uint32_t possible, preferred; /* sets of members */
    struct history_group_state *states;
    uint32_t state_count;
};

/* ---- at an instant (cluster_facts.c) ---- */

/* A node that is off or hangs has no quorum and does not lead. It records nothing either, so its
 * `lease_until` is an upper bound. */
struct history_member_state cluster_member_at(const struct history *history,
                                              const struct history_member *member, sim_time at);
/* What is left of a lease that is no longer renewed; 0 for any other. */
sim_time cluster_lease_left(const struct history_member_state *state, sim_time at);

struct cluster_status {
    bool quorum;
    const struct history_member *leader; /* or NULL */
    struct history_votes votes;
    uint32_t votes_all, votes_heard; /* by the leader, of those that still run */
};
struct cluster_status cluster_status_at(const struct history *history,
                                        const struct history_cluster *cluster, sim_time at);
/* Whether two machines are the same, or nodes of one cluster. SIM_NONE has no peer. */
bool cluster_are_peers(const struct history *history, uint32_t a, uint32_t b);
/* The VM's group in the cluster of that machine, or NULL. */
struct history_group *cluster_group_on(const struct history *history, uint32_t vm,
                                       uint32_t machine);
/* Its group and its cluster at the site that is its primary then. NULL for none, and for SIM_NONE. */
const struct history_group *cluster_group_of(const struct history *history, uint32_t vm,
                                             sim_time at);
const struct history_cluster *cluster_of_vm(const struct history *history, uint32_t vm,
                                            sim_time at);
/* Nothing for a VM that is in no cluster, or has run since. */
struct history_group_state cluster_group_at(const struct history *history, uint32_t number,
                                            sim_time at);
/* An instant that shows the first loss of a member or of quorum coming; SIM_NEVER if none came. */
sim_time cluster_first_trouble(const struct history *history);

void history_clusters_free(struct history *history);

#endif
