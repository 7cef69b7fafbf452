/* checks/judge/cluster/judge_cluster.h - what the judge knows of a cluster's members, votes and quorum. */
#ifndef ORRERY_CHECKS_JUDGE_CLUSTER_H
#define ORRERY_CHECKS_JUDGE_CLUSTER_H

#include "checks/judge/judge.h"
#include "cluster/members/members.h"
#include "cluster/members/members_records.h"
#include "cluster/members/raft/raft_log.h"

/* A record that matters to the cluster as a whole. A CLUSTER_QUORUM event describes the quorum
 * of the whole cluster. A CLUSTER_LINK event marks the first loss of heartbeats on a network,
 * with the name of the network that took over as `detail`, or the last recovery. */
struct cluster_event {
    struct cluster_event *next;
    sim_time at;
    enum members_record kind;
    uint32_t member; /* The member that wrote the record. */
    union {
        struct cluster_quorum_fields quorum;
        struct cluster_link_fields link;
        struct cluster_elected_fields elected;
        struct cluster_votes_fields votes;
        struct cluster_witness_fields witness;
        struct cluster_member_fields member;
        struct cluster_unfenced_fields unfenced;
        struct cluster_forced_fields forced;
        struct cluster_clock_fields clock;
        struct cluster_refused_fields refused;
        struct cluster_service_fields service;
    } said;
    const char *text, *detail;
    raft_set voters;        /* CLUSTER_QUORUM: the set of voters at that time. */
    bool is_removal;        /* CLUSTER_MEMBER: the member was up or isolated, and is now out. */
    bool others_had_quorum; /* CLUSTER_FORCED: the cluster already had quorum. */
    bool changes_joining;   /* CLUSTER_SERVICE: `only_joins` has changed */
};

/* A committed log entry that wrote an object. */
struct cluster_change {
    struct cluster_change *earlier;
    uint64_t index;
    const char *object;
};

struct judge_member {
    struct judge_cluster *cluster;
    uint32_t number;
    bool runs, quorum, awaits_first_lease, up_in_quarantine;
    sim_time stopped_at;
    int64_t leads_term; /* The term in which the member believes that it leads, or 0. */
    member_set view;
    enum member_phase phase;
    int64_t version;
    bool unfenced; /* The member was given up, but is still not fenced on some LUN. */
    int64_t unfenced_index;
    uint32_t removals;
    /* When the member was last removed or isolated; 0 if never. */
    sim_time removed_at, isolated_at;
    bool service_dead, only_joins;
    /* For each network, the set of members whose heartbeats this member misses there but
     * receives on another network. */
    member_set missed[MEMBERS_NETWORKS_MAX];
    /* The network names; NULL where the member has no NIC. */
    const char *networks[MEMBERS_NETWORKS_MAX];
};

struct judge_cluster {
    uint32_t index;
    struct judge_member members[MEMBERS_MAX];
    uint32_t networks_broken;
    raft_set voters;
    int64_t voters_term;
    bool forced, witness_known, witness_online;
    bool quorum_known, quorum;
    sim_time quorum_since, without_quorum_ns;
    uint32_t elections;
    struct cluster_event *events, *last_event;
    struct cluster_change *changes; /* Sorted by descending log index. */
    struct cluster_facts *all;
};

/* Returns the voters that a record of a cluster with `nodes` nodes names. `count` is the number of
 * their votes, or 0 if the record does not have it. */
raft_set judge_recorded_voters(int64_t voters, uint32_t nodes, int64_t count);

const struct judge_cluster *judge_cluster(const struct judge *judge, uint32_t cluster);
/* Returns the running member that leads the latest term, or MEMBER_NONE if there is none. */
uint32_t judge_cluster_leader(const struct judge_cluster *cluster);
/* Returns the value of the property `membership` for a phase. */
const char *judge_membership(enum member_phase phase);

#endif
