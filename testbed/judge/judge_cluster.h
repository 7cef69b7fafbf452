/* testbed/judge/judge_cluster.h - what the judge knows of a cluster's members, votes and quorum. */
#ifndef ORRERY_TESTBED_JUDGE_CLUSTER_H
#define ORRERY_TESTBED_JUDGE_CLUSTER_H

#include "cluster/members/members.h"
#include "cluster/members/members_records.h"
#include "testbed/judge/judge.h"

/* A record that is news for the cluster as a whole. CLUSTER_QUORUM stands for the quorum of the
 * cluster; CLUSTER_LINK for the first loss on a network, and for the last recovery, with the name of
 * the network that took over as `detail`. */
struct cluster_event {
    struct cluster_event *next;
    sim_time at;
    enum members_record kind;
    uint32_t member; /* who recorded it */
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
    uint32_t voters;        /* CLUSTER_QUORUM */
    bool is_removal;        /* CLUSTER_MEMBER: it was up or isolated before */
    bool others_had_quorum; /* CLUSTER_FORCED */
    bool changes_joining;   /* CLUSTER_SERVICE: `only_joins` has changed */
};

/* A committed entry that wrote something. */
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
    int64_t leads_term; /* 0 unless it takes itself for the leader */
    uint32_t view;
    enum member_phase phase;
    int64_t version;
    bool unfenced; /* on some LUN, although it was given up */
    int64_t unfenced_index;
    uint32_t removals;
    sim_time removed_at, isolated_at; /* the last time; 0: never */
    bool service_dead, only_joins;
    /* By network: the members that it misses there while it hears them elsewhere. */
    uint32_t missed[MEMBERS_NETWORKS_MAX];
    const char *networks[MEMBERS_NETWORKS_MAX]; /* NULL where it has no NIC */
};

struct judge_cluster {
    uint32_t index;
    struct judge_member members[MEMBERS_MAX];
    uint32_t networks_broken;
    uint32_t voters;
    int64_t voters_term;
    bool forced, witness_known, witness_online;
    bool quorum_known, quorum;
    sim_time quorum_since, without_quorum_ns;
    uint32_t elections;
    struct cluster_event *events, *last_event;
    struct cluster_change *changes; /* the highest index first */
    struct cluster_facts *all;
};

const struct judge_cluster *judge_cluster(const struct judge *judge, uint32_t cluster);
/* The running member that leads the latest term; MEMBER_NONE if there is none. */
uint32_t judge_cluster_leader(const struct judge_cluster *cluster);
/* The value of the property `membership`. */
const char *judge_membership(enum member_phase phase);

#endif
