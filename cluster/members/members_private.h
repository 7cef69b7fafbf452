/* cluster/members/members_private.h - the state of the cluster service, and what its files share.
 *
 *     task "cluster-receive"        task "cluster" (members.c)           other tasks
 *
 *     transport.c ──── inbox ────►  raft/ ──► log_store.c  ◄── inbox ──  witness_disk.c
 *        │                            ▲  └──► database_state.c ──► roster.c
 *        ▼                            │                                     │
 *     heartbeats.c ── view ──────►  supervisor.c, votes.c                   ▼
 *        │                            │                                  fencing.c, orders.c
 *        ▼                            │                                     │
 *     leases.c                      proposals.c  ◄────── db_commit ─────────┘
 *
 * Only the task "cluster" changes Raft, because it blocks while it stores. All instants here are
 * in the time of rt_uptime. */
#ifndef ORRERY_CLUSTER_MEMBERS_MEMBERS_PRIVATE_H
#define ORRERY_CLUSTER_MEMBERS_MEMBERS_PRIVATE_H

#include "cluster/members/database_state.h"
#include "cluster/members/log_store.h"
#include "cluster/members/members_records.h"
#include "cluster/members/members_settings.h"
#include "cluster/members/members_wire.h"

#include <string.h>

/* The object "member/NAME" of the database. */
struct roster_entry {
    uint64_t version;
    enum member_phase phase;
    enum out_reason reason;
    bool belongs;
    bool released; /* it has left, and the cluster no longer needs it as leader or voter */
    uint32_t boot; /* the boot in which the member came in */
    uint64_t incarnation;
    /* When the member last failed, in cluster time, the latest first. */
    rt_time failed_at[MEMBERS_QUARANTINE_THRESHOLD_MAX];
};
#define ROSTER_ENTRY_BYTES (16 + 8 * MEMBERS_QUARANTINE_THRESHOLD_MAX)

/* A reading of a member's clock, which it took between two instants of the leader's. */
struct clock_sample {
    uint32_t boot;
    rt_time stamp, after, before;
};

/* What the leader keeps about a member during one term. */
struct supervision {
    rt_time contact_at; /* when it last answered, and had kept up with the log */
    uint64_t owed;      /* the log index that the member must reach for its next contact to count */
    uint32_t contact_boot;
    struct clock_sample latest, reference;
    rt_time heard_delayed_at; /* when a heartbeat last arrived much slower than its last reply */
    struct lease_grant grant;
    /* the latest instant from which any leader has counted the member's lease */
    rt_time granted_from;
    uint64_t proposed; /* its last batch in this leader's log */
    bool clock_reported;
    bool fell_with_all; /* it was silent while no member was still running */
};

/* The lag of a member's clock behind this node's, over its last three heartbeat intervals. */
struct clock_lag {
    rt_time stamp, heard_at;
    rt_time ppm[3];
};

struct peer {
    char key[DB_KEY_BYTES];
    struct roster_entry entry;
    uint64_t recorded_version;
    uint64_t recorded_unfenced; /* the version of its object under UNFENCED_PREFIX */
    uint32_t boot;
    uint32_t inherited_boot; /* the peer's boot according to the log that this node booted with */
    /* Sets of networks. On `shared` both nodes have a NIC, on `up` the peer's heartbeats arrive,
     * on `lost` their loss is recorded, and on `hears` the peer receives this node's heartbeats. */
    uint32_t shared, up, lost, hears;
    uint32_t late;   /* the networks that members_paths reports as silent */
    uint32_t proven; /* networks that have worked both ways since the peer was last silent on all */
    rt_time doubted_until[MEMBERS_NETWORKS_MAX];
    rt_time silence_ns; /* the silence after which the peer counts as lost */
    rt_time heard_at[MEMBERS_NETWORKS_MAX];
    struct member_load load;
    struct clock_lag lag;
    struct supervision supervision;
};

struct lease {
    struct lease_grant offered; /* a grant that waits for the database to catch up (M2) */
    uint64_t incarnation;
    rt_time quorum_until;
    rt_time isolation_ns;  /* the setting when this node last had quorum */
    rt_time round_trip_ns; /* to the leader, or from that to a majority, as the last grant showed */
    bool quorum, overdue;  /* the states that were last recorded */
    bool given_up;
};

struct proposals {
    struct proposal *first;
    uint64_t number; /* the number of the last batch */
    uint32_t length;
    uint64_t sent_in_term;
    rt_time retry_at;
    uint8_t bytes[RAFT_ENTRY_BYTES_MAX];
};

struct inbox_item {
    struct inbox_item *next;
    struct members_datagram datagram;
    uint8_t bytes[];
};

struct members {
    struct rt *rt;
    const struct members_settings *settings;
    struct storage_service *storage;
    uint32_t self, cluster_id, boot;
    /* The heartbeat interval; a lease without isolation; the silence that ends the view. */
    rt_time interval_ns, lease_ns, silence_ns;
    rt_time old_leases_end; /* The uptime at which leases of earlier settings have ended. */

    struct raft raft;
    struct log_store store;
    uint64_t inherited; /* the last index of the log that this node booted with */
    struct database db;
    struct db_watch db_watch;
    char first_written[DB_KEY_BYTES]; /* the first key written by the entry being applied */
    struct peer peers[MEMBERS_MAX];
    struct lease lease;
    struct witness_disk *disk;
    bool force_wanted;
    struct {
        bool stopped, only_joins;
    } service;
    member_set unfenced; /* the members that have an object under UNFENCED_PREFIX */
    bool catches_up;     /* a task is working on unfenced LUNs and on revocations */
    uint64_t admitted;   /* the incarnation whose keys this node uses on LUNs */
    uint64_t first_incarnation;
    member_set presumed_up; /* the set of members_presume_up */

    struct rt_condition work;
    rt_time wake_at;
    struct members_watch *watches;
    struct rt_condition changed;
    bool has_changed;
    struct {
        uint64_t term;
        uint32_t leader;
        bool leads;
    } announced;

    rt_time time_offset_ns; /* from rt_uptime to cluster time */
    uint32_t networks_used;
    member_set view;
    member_set newcomers; /* members that get a heartbeat out of turn */
    rt_time heartbeat_at, view_check_at, measured_at, busy_ns;

    /* The state of a leader during one term. */
    struct leadership {
        uint64_t term;
        uint64_t awaited; /* the index of the last decision; the next waits until it is applied */
        rt_time attentive_since, looked_at;
        raft_set recorded_voters;
        bool recorded_forced, witness_recorded, witness_online;
    } leadership;

    struct rt_socket *socket;
    struct inbox_item *inbox, *inbox_last;
    uint32_t inbox_count;
    uint64_t refusals[REFUSALS];
    struct proposals proposals;
    uint8_t incoming[MEMBERS_DATAGRAM_BYTES_MAX], outgoing[MEMBERS_DATAGRAM_BYTES_MAX];
};

static inline void members_record(const struct members *m, uint32_t kind, const int64_t *values,
                                  const char *text)
{
    if (!m->settings->is_monitors) {
        rt_record(m->rt, &members_record_kinds[kind], values, text);
    }
}

static inline uint16_t members_port(const struct members *m)
{
    return m->settings->is_monitors ? MONITORS_PORT : MEMBERS_PORT;
}

/* Returns the set of one network. */
static inline uint32_t network_bit(uint32_t network)
{
    return 1U << network;
}

static inline bool has_network(uint32_t networks, uint32_t network)
{
    return (networks & network_bit(network)) != 0;
}

static inline bool phase_is_in(enum member_phase phase)
{
    return phase == PHASE_UP || phase == PHASE_ISOLATED;
}

static inline bool is_quarantined(const struct roster_entry *entry)
{
    return entry->phase == PHASE_QUARANTINED || entry->reason == OUT_UNRELIABLE;
}

static inline void end_quarantine(struct roster_entry *entry)
{
    entry->phase = entry->phase == PHASE_QUARANTINED ? PHASE_FENCED : entry->phase;
    entry->reason = entry->reason == OUT_UNRELIABLE ? OUT_NO_REASON : entry->reason;
    memset(entry->failed_at, 0, sizeof entry->failed_at);
}

/* Returns the cluster time, which measures quarantines. Unlike a wall clock it never steps, and
 * unlike rt_uptime it outlasts a leader: each node advances it to the latest value in a
 * heartbeat or in the database. */
static inline rt_time cluster_time(const struct members *m)
{
    return m->raft.now + m->time_offset_ns;
}

/* members.c */
void members_wake(struct members *m);
/* For the task "cluster": its next turn comes at `at` or earlier. */
void members_wake_by(struct members *m, rt_time at);
/* Whether `at` has come. If not, the task "cluster" gets a turn then. */
bool members_is_due(struct members *m, rt_time at);
void members_notify(struct members *m, enum members_event event);

/* service.c */
void service_only_joins(struct members *m, bool only);
void service_turn(struct members *m);

/* orders.c */
/* Returns whether this node has learnt of its eviction and gives up its lease, so that the
 * leader need not wait out the isolation period. */
bool orders_cut_lease_short(const struct members *m);
/* Reports to the cluster that this evicted node has given up its lease. Call it after notifying
 * the watchers. */
void orders_acknowledge_eviction(struct members *m);

/* transport.c */
RT_BLOCKS void transport_receive(struct rt *rt, void *context);
/* Fills in the header, except for kind and receiver, and sends the datagram: on all networks if
 * `everywhere`, else on the best. */
void transport_send(struct members *m, struct members_datagram *datagram, bool everywhere);
/* Copies a datagram to the inbox, or drops it if the inbox is full. */
void transport_enqueue(struct members *m, const struct members_datagram *datagram);
/* Counts a refused datagram, and records it if the count for its reason is a power of two. */
void transport_refuse(struct rt *rt, uint64_t counts[REFUSALS], enum refusal refusal, uint32_t ip4);

/* heartbeats.c */
void heartbeats_start(struct members *m);
void heartbeats_turn(struct members *m);
void heartbeats_send(struct members *m, uint32_t member, bool everywhere);
void heartbeats_take(struct members *m, const struct members_datagram *datagram, uint32_t network);
void heartbeats_take_close(struct members *m, const struct members_datagram *datagram);
/* The best network that works in both directions, as a set; all networks if there is none. */
uint32_t heartbeats_best_route(const struct members *m, uint32_t member);
rt_time heartbeats_last_heard(const struct members *m, uint32_t member);

/* roster.c */
#define ROSTER_PREFIX "member/"
/* Reads the entries of all members from the database. */
void roster_load(struct members *m);
void roster_record(struct members *m);
/* Returns a change that writes `entry`, on the condition that the stored entry still has its
 * version. */
struct db_change roster_put(const struct members *m, uint32_t member,
                            const struct roster_entry *entry, uint8_t bytes[ROSTER_ENTRY_BYTES]);
RT_CHECKED RT_BLOCKS enum rt_error roster_commit(struct members *m, uint32_t member,
                                                 const struct roster_entry *entry,
                                                 rt_time deadline);
/* The nodes that belong to the cluster, and the witness. */
raft_set roster_members(const struct members *m);

/* leases.c */
void leases_take_sample(struct members *m, const struct members_datagram *reply);
/* Notes if a heartbeat shows that a long delay has set in. */
void leases_note_delay(struct members *m, const struct members_datagram *heartbeat, rt_time now);
void leases_measure_lag(struct members *m, const struct members_datagram *heartbeat, rt_time now);
void leases_grant(struct members *m, uint32_t member);
/* Returns the instant from which the leader is sure that the member's lease has ended, if it
 * grants no more. */
rt_time leases_safe_after(const struct members *m, uint32_t member);
/* Makes leases_safe_after allow for leases that last for `ns` from now. */
void leases_outlast(struct members *m, rt_time ns);
/* Returns how long the leader lets the member keep its VMs while it is silent. */
rt_time leases_isolation(const struct members *m, uint32_t member);
void leases_take_offer(struct members *m, const struct lease_grant *grant);
/* Ends the lease at once and permanently. Call it before sending any message that announces
 * this. */
void leases_give_up(struct members *m);
void leases_turn(struct members *m);
bool leases_have_quorum(const struct members *m);

/* supervisor.c */
void supervisor_begin_term(struct members *m);
bool supervisor_leads(const struct members *m);
void supervisor_turn(struct members *m);

/* proposals.c */
void proposals_turn(struct members *m);
/* On the leader: puts a member's batch into the log. False: try again. */
bool proposals_take(struct members *m, struct decoder batch);

/* fencing.c */
#define UNFENCED_PREFIX "unfenced/"
void fencing_init(struct members *m);
/* Reads which members have an object under UNFENCED_PREFIX, and passes the set to the storage
 * service. */
void fencing_load(struct members *m);
/* On the leader, records each change in the LUNs on which a member is not yet fenced. */
void fencing_record(struct members *m);
void fencing_admit(struct members *m, uint64_t incarnation);
RT_BLOCKS void fencing_run(struct rt *rt, void *context);

/* revocations.c */
#define REVOKE_PREFIX "revoke/"
/* Asks the members to preempt `key` on a LUN, and waits until one has. This is the `revoke` of a
 * fence_authority. */
RT_BLOCKS enum rt_error revocations_ask(void *context, uint32_t lun, uint64_t key,
                                        rt_time deadline);
/* Makes one attempt at each revocation request in the database. */
RT_BLOCKS void revocations_serve(struct members *m);

/* witness_disk.c */
RT_BLOCKS bool witness_disk_start(struct members *m);
void witness_disk_send(struct witness_disk *disk, const struct raft_message *request);
void witness_disk_turn(struct witness_disk *disk);

/* Names the votes for lack of which this node's lease is not renewed, and marks the lease (missing.c). */
void missing_explain_lease(const struct members *m);

#endif
