/* cluster/members/raft/raft.h - Raft as a pure state machine: it has no clock and does no I/O.
 *
 *     FOLLOWER ── leader silent ──► PRE_CANDIDATE ── majority ──► CANDIDATE ── majority ──► LEADER
 *        ▲                                                                                    │
 *        └────────────────── a higher term, or no majority for `quorum_ns` ───────────────────┘
 *
 * The caller gives it the time (raft_tick), messages (raft_step) and proposals. Then it stores
 * term, vote and log, calls raft_stored, sends what raft_next_message returns, and applies the
 * entries up to `commit`, in this order. It may read all fields. Messages may be lost, repeated,
 * delayed and reordered.
 *
 *  A1. A term has at most one leader, and a committed entry is in the log of every later leader.
 *  A2. Voters change one at a time, and only after the leader has committed an entry of its own
 *      term and the previous change. A node without a vote may lead; it does not count itself.
 *  A3. No later leader was elected before `confirmed_at`. Leases rest on this.
 *  A4. The witness learns of entries only while the nodes that answer are no majority without it,
 *      and only of those that it commits thereby. So it does not normally know more than the node
 *      that survives a failure.
 *  A5. A forced quorum begins a new generation: the upper half of all terms and indexes. A1 and A3
 *      hold within a generation. A node that has heard of a later generation does not stand for
 *      election until it has that generation's log.
 *  A6. A leader may be heard and yet be too slow to be of use. Followers that *doubt* it ask each other
 *      for pre-votes while they go on following. One stands if most of the voting nodes agree promptly,
 *      so a network that is slow for all keeps its leader. A witness that answers promptly counts as
 *      agreeing if the leader itself reports that it is slow. So one of two nodes can replace the other,
 *      but not while that reaches the witness in good time.
 *  A7. A witness may have several votes. The voters then never change, because A2 would not be safe. A
 *      minority of the nodes can lead with it, so requests tell it how many nodes their sender reaches.
 *
 * The algorithm is Ongaro and Ousterhout's, with pre-vote, check-quorum and leadership transfer. */
#ifndef ORRERY_CLUSTER_MEMBERS_RAFT_RAFT_H
#define ORRERY_CLUSTER_MEMBERS_RAFT_RAFT_H

#include "cluster/members/raft/raft_log.h"
#include "rt/rt.h"

/* An instant before all others, from which differences do not overflow. */
#define RAFT_LONG_AGO (INT64_MIN / 4)

static inline uint64_t raft_generation(uint64_t term_or_index)
{
    return term_or_index >> 32;
}

enum raft_message_type {
    RAFT_NO_MESSAGE,
    RAFT_PROBE, /* asks the witness whether it is there */
    RAFT_PROBE_REPLY,
    RAFT_PRE_VOTE,
    RAFT_PRE_VOTE_REPLY,
    RAFT_VOTE,
    RAFT_VOTE_REPLY,
    RAFT_APPEND,
    RAFT_SNAPSHOT,
    RAFT_APPEND_REPLY, /* answers RAFT_APPEND and RAFT_SNAPSHOT */
    RAFT_TAKE_OVER,
    RAFT_MESSAGE_TYPES
};
struct raft_message {
    enum raft_message_type type;
    uint32_t from, to;
    union {
        bool accepted; /* in a reply */
        bool is_slow;  /* from a leader: no majority answers it promptly (A6) */
    };
    bool urgent; /* part of an election or a retry: worth sending on all networks */
    uint64_t term;
    /* Votes: the candidate's last entry. APPEND: the entry before those in `bytes`; to the witness,
     * its new last or zeroes. SNAPSHOT: its base. APPEND_REPLY: how far the logs agree, or may. */
    struct raft_position position;
    uint64_t commit;
    /* The leader's count of messages and its clock. The reply returns both. */
    uint64_t serial;
    rt_time sent_at;
    /* How long the answer of a majority is overdue. Followers count that as silence, so a leader
     * that can send but not receive is replaced as soon as a dead one. */
    rt_time overdue_ns;
    raft_set voters; /* of a snapshot */
    uint32_t reach;  /* to a witness with several votes: the voters on the sender's side (A7) */
    uint32_t offset, total; /* describe a snapshot; a reply has the offset wanted next */
    uint32_t length;
    const uint8_t *bytes;
};

struct raft_options {
    uint32_t self;
    raft_set voters;        /* the voters of a new cluster */
    uint32_t message_bytes; /* the most data in one message, unless a single entry is longer */
    rt_time heartbeat_ns, election_ns, quorum_ns;
    uint64_t seed;
    struct raft_memory memory;
    uint32_t extra_votes; /* the votes of the witness beyond its first (A7) */
    uint32_t node_count;  /* the nodes that can belong to the cluster */
};

enum raft_role { RAFT_FOLLOWER, RAFT_PRE_CANDIDATE, RAFT_CANDIDATE, RAFT_LEADER };

/* What a leader knows of a follower. */
struct raft_progress {
    uint64_t next, match, commit_sent;
    uint64_t awaited; /* replies with a lower serial are out of date */
    uint32_t snapshot_offset;
    bool busy; /* nothing but heartbeats is sent until it replies */
    bool urgent;
    rt_time acked; /* when the newest message that it has answered was sent */
};

struct raft {
    struct raft_options options;
    /* The next three fields are kept on stable storage. The caller restores them after
     * raft_init, and then calls raft_stored. */
    uint64_t term;
    uint32_t vote;
    struct raft_log log;
    /* Set by the caller: who belongs to the cluster. They get the log, and may stand for election,
     * even without a vote. */
    raft_set members;
    bool abstains;

    enum raft_role role;
    uint32_t leader;
    uint64_t commit;
    rt_time now, wake_at; /* the next step of its role is due at `wake_at` */
    rt_time role_since, leader_heard_at, heard_at[RAFT_PEERS];
    rt_time doubts_at, polls_at, polled_at; /* when doubt begins; the next and last poll (A6) */
    bool leader_is_slow;                    /* as the leader's last message said */
    raft_set due; /* who is to be sent the request that goes with the role */
    raft_set replies_due;
    struct raft_message replies[RAFT_NODES_MAX];
    raft_set granted, refused;
    struct raft_buffer incoming; /* the part of a snapshot that has arrived */
    uint64_t incoming_index;

    /* The remaining fields are used by a leader. */
    struct raft_progress progress[RAFT_PEERS];
    uint64_t serial, first_index;
    rt_time round_at;      /* when the last round of heartbeats began */
    rt_time confirmed_at;  /* when the newest message that a majority has answered was sent */
    rt_time majority_at;   /* when that answer came */
    rt_time waiting_since; /* when the wait for the next commit began */
    uint32_t successor;
    rt_time transfer_until;
    bool take_over_due;
};

/* Returns the peer after `peer` in a walk over all that can belong to the cluster, which begins with 0
 * and ends before RAFT_PEERS. */
static inline uint32_t raft_next_peer(const struct raft *raft, uint32_t peer)
{
    return peer + 1 == raft->options.node_count ? RAFT_WITNESS : peer + 1;
}

void raft_init(struct raft *raft, const struct raft_options *options, rt_time now);
void raft_close(struct raft *raft);
void raft_tick(struct raft *raft, rt_time now);
void raft_step(struct raft *raft, const struct raft_message *message);
/* Sets whether the node abstains. While it abstains, a node only follows: it does not lead,
 * stand or vote. */
void raft_abstain(struct raft *raft, bool abstains);
/* Makes this node doubt the leader of the present term from `at` on (A6). RT_FOREVER ends the
 * doubt. */
void raft_doubt(struct raft *raft, rt_time at);
/* When raft_tick has something to do next. */
rt_time raft_next_tick(const struct raft *raft);
/* Reports that term, vote, snapshot and all entries are on stable storage. */
void raft_stored(struct raft *raft);
/* Takes the next message to send, or returns false if there is none. The message's bytes are
 * valid until the log changes. */
bool raft_next_message(struct raft *raft, struct raft_message *out);

raft_set raft_voters(const struct raft *raft);
/* Returns the number of votes that a set of voters has. */
uint32_t raft_count_votes(const struct raft *raft, raft_set set);
/* Returns whether `set` has more than half of the votes of `voters`. */
bool raft_is_majority(const struct raft *raft, raft_set set, raft_set voters);
/* Whether this node leads and has committed an entry of its own term. */
bool raft_leads(const struct raft *raft);
/* Returns the set of this node and the peers that have replied within an election time-out. */
raft_set raft_responsive(const struct raft *raft);
/* On the leader, returns what `confirmed_at` would be if `peer` had answered a message that was sent
 * at `at`. */
rt_time raft_confirmed_with(const struct raft *raft, uint32_t peer, rt_time at);

/* Appends an entry to the leader's log. Like the next two functions, returns false if that
 * cannot be done now, for instance on a follower. */
bool raft_propose(struct raft *raft, const void *bytes, uint32_t length);
/* Gives `peer` a vote, or takes it away (A2). */
bool raft_toggle_voter(struct raft *raft, uint32_t peer);
/* Starts to hand leadership to `successor`. Proposals are refused until it has taken over, or
 * for one heartbeat interval. */
bool raft_transfer(struct raft *raft, uint32_t successor);

/* Replaces the entries up to `index`, which are applied and stored, with the snapshot `state`.
 * Takes ownership of `state`. */
void raft_compact(struct raft *raft, uint64_t index, struct raft_buffer *state);
/* Takes the log of a disk witness together with its term, if it is newer. May empty `copy`. */
bool raft_adopt(struct raft *raft, struct raft_log *copy, uint64_t term);
/* The index at which the next generation of this node would begin. No two nodes get the same. */
uint64_t raft_forced_index(const struct raft *raft);
/* Returns the node that has begun a generation other than the first. */
uint32_t raft_forced_by(const struct raft *raft, uint64_t generation);
/* Begins a new generation at raft_forced_index from `state`, with this node as the only voter
 * (A5). Takes ownership of `state`. */
void raft_force(struct raft *raft, struct raft_buffer *state);

/* All that a witness keeps. Start with {.vote = RAFT_NOBODY}. */
struct raft_witness {
    uint64_t term;
    uint32_t vote;
    struct raft_position last;
};
struct raft_witness_result {
    struct raft_message reply;
    bool changed;  /* the state must be stored before the reply is sent */
    bool defended; /* a leader or an elected candidate has shown that it is alive */
};
/* Applies a request to a witness's state, and returns the reply. `quiet` says that no other node
 * has defended the witness for an election time-out. */
struct raft_witness_result raft_witness_step(struct raft_witness *witness,
                                             const struct raft_message *request, bool quiet);

#endif
