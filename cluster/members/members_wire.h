/* cluster/members/members_wire.h - the datagrams between members, and to a file-share witness.
 *
 *     version 1 | kind 1 | from 1 | to 1 | cluster 4 | boot 4 | stamp 8 | body | CRC32C 4
 *
 * All fields are big-endian. Peers and sets of them are written as raft_log.h says. A node that knows
 * only the narrow formats refuses the wide ones as malformed. */
#ifndef ORRERY_CLUSTER_MEMBERS_MEMBERS_WIRE_H
#define ORRERY_CLUSTER_MEMBERS_MEMBERS_WIRE_H

#include "cluster/members/raft/raft.h"

#define MEMBERS_WIRE_VERSION       1u
#define MEMBERS_DATAGRAM_BYTES_MAX (RAFT_ENTRY_BYTES_MAX + 256u)

/* A lease until `stamp + duration_ns` on the receiver's clock in that boot. */
struct lease_grant {
    uint32_t boot; /* 0: there is no grant */
    uint64_t incarnation;
    rt_time stamp, duration_ns;
    uint64_t commit;
};
struct member_load {
    uint32_t cores, busy_permille;
    uint64_t pages, pages_free;
};
struct heartbeat {
    uint8_t hears; /* the networks on which the receiver's last heartbeat reached the sender */
    struct member_load load;
    rt_time cluster_time;
    struct lease_grant grant;
};

enum datagram_kind {
    DATAGRAM_HEARTBEAT,
    DATAGRAM_RAFT,
    DATAGRAM_PROPOSAL,
    /* No body: the sender's service has died. It is only a hint, which older nodes refuse. */
    DATAGRAM_CLOSED,
    DATAGRAM_KINDS
};
struct members_datagram {
    enum datagram_kind kind;
    uint32_t from, to;
    uint32_t cluster;
    uint32_t boot; /* how often the sender has started */
    rt_time stamp; /* the sender's clock */
    union {
        struct heartbeat heartbeat;
        struct raft_message raft;
        struct decoder proposal; /* a batch of cluster/members/database_state.h */
    };
};

enum refusal {
    REFUSAL_NONE,
    REFUSAL_SHORT,
    REFUSAL_GARBLED,
    REFUSAL_VERSION,
    REFUSAL_MALFORMED,
    REFUSAL_OTHER_CLUSTER,
    REFUSAL_STRANGER,
    REFUSAL_EVICTED,
    REFUSALS
};
const char *refusal_text(enum refusal refusal);

/* The number that stands for a cluster's name in its messages and on its witness. */
uint32_t members_cluster_id(struct rt *rt, const char *name);
/* Encodes a datagram with its checksum, and returns the length. */
uint32_t members_wire_encode(struct rt *rt, const struct members_datagram *datagram,
                             uint8_t bytes[MEMBERS_DATAGRAM_BYTES_MAX]);
/* Checks and decodes a datagram. Returns REFUSAL_NONE, or why it is refused. `out` points into
 * `bytes`. */
enum refusal members_wire_decode(struct rt *rt, const uint8_t *bytes, uint32_t length,
                                 struct members_datagram *out);

/* Encodes the state of a witness, in the form that both disk and file-share witnesses store. */
void witness_state_encode(struct encoder *out, const struct raft_witness *witness);
void witness_state_decode(struct decoder *in, struct raft_witness *out);

#endif
