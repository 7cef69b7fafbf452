/* cluster/members/raft/raft_log.h - Raft's log in memory: a snapshot and the entries after it.
 *
 * Entries lie one after the other in the form in which they are sent and stored. Each one names
 * the voters, so the voters in force are always those of the last entry. */
#ifndef ORRERY_CLUSTER_MEMBERS_RAFT_RAFT_LOG_H
#define ORRERY_CLUSTER_MEMBERS_RAFT_RAFT_LOG_H

#include "cluster/base/codec.h"
#include "cluster/base/member_set.h"
#include "rt/require.h"

#include <stddef.h>

/* Nodes are numbered from 0, and the witness comes after them. */
#define RAFT_NODES_MAX MEMBERS_MAX
#define RAFT_WITNESS   RAFT_NODES_MAX
#define RAFT_PEERS     (RAFT_NODES_MAX + 1)
#define RAFT_NOBODY    UINT32_MAX

#define RAFT_SET_BYTES_MAX          12u
#define RAFT_ENTRY_HEADER_BYTES_MAX (12u + RAFT_SET_BYTES_MAX)
#define RAFT_ENTRY_BYTES_MAX        60000u
#define RAFT_BUFFER_BYTES_MAX       (1u << 28)

/* A set of peers: a member_set, and one more bit for the witness. */
typedef unsigned _BitInt(2 * MEMBERS_MAX) raft_set;

static inline raft_set set_of(uint32_t peer)
{
    return (raft_set)1 << peer;
}
static inline bool set_has(raft_set set, uint32_t peer)
{
    return (set >> peer & 1) != 0;
}
/* Returns the set without the witness. */
static inline member_set set_nodes(raft_set set)
{
    return (member_set)set;
}
static inline uint32_t set_size(raft_set set)
{
    return member_set_size(set_nodes(set)) + set_has(set, RAFT_WITNESS);
}
/* Returns the peer with the lowest number. The set must not be empty. */
static inline uint32_t set_first(raft_set set)
{
    return set_nodes(set) != 0 ? member_set_first(set_nodes(set)) : RAFT_WITNESS;
}
static inline bool set_is_majority(raft_set set, raft_set voters)
{
    return 2 * set_size(set & voters) > set_size(voters);
}

/* Writes a set of peers (member_set.h S2). The narrow format has 32 bits: 16 for nodes, and the next
 * for the witness. The wide one sets the highest of them instead of those for nodes, and a
 * member_set follows. */
void raft_set_encode(struct encoder *out, raft_set set);
raft_set raft_set_decode(struct decoder *in);
/* Writes the number of a peer as a byte. The witness is MEMBERS_NARROW there, and so the nodes from
 * that number on are one higher. */
void raft_peer_encode(struct encoder *out, uint32_t peer);
uint32_t raft_peer_decode(struct decoder *in);

/* `alloc` may return NULL; `release` accepts NULL. */
struct raft_memory {
    void *(*alloc)(void *context, size_t bytes);
    void (*release)(void *context, void *memory);
    void *context;
};
struct raft_buffer {
    uint8_t *bytes;
    uint32_t length, capacity;
};
/* Appends bytes to a buffer. Returns false, with the buffer unchanged, if out of memory. */
bool raft_buffer_add(const struct raft_memory *memory, struct raft_buffer *buffer,
                     const void *bytes, uint32_t length);
void raft_buffer_close(const struct raft_memory *memory, struct raft_buffer *buffer);

struct raft_position {
    uint64_t term, index;
};
/* Whether a log that ends at `a` is more up to date than one that ends at `b`. */
static inline bool raft_is_newer(struct raft_position a, struct raft_position b)
{
    return a.term != b.term ? a.term > b.term : a.index > b.index;
}

struct raft_entry {
    uint64_t term;
    raft_set voters;
    uint32_t length; /* 0 in a leader's first entry, and in a change of the voters */
    const uint8_t *bytes;
};
/* Decodes the next entry. Returns false at the end of the input, and after a failure. */
bool raft_entry_decode(struct decoder *in, struct raft_entry *out);

/* Start with {.memory, .base_voters}. */
struct raft_log {
    struct raft_memory memory;
    struct raft_position base; /* the last entry that the snapshot includes */
    raft_set base_voters;
    struct raft_buffer snapshot, entries;
    struct raft_buffer ends; /* a uint32_t for each entry: where it ends in `entries` */
    uint64_t stored;         /* stable storage agrees with the entries up to this index */
};
void raft_log_close(struct raft_log *log);
struct raft_position raft_log_last(const struct raft_log *log);
/* Returns the entry at `index`, which may range from the base, which has no bytes, to the last
 * entry. The bytes are valid until the log changes. */
struct raft_entry raft_log_get(const struct raft_log *log, uint64_t index);
bool raft_log_has(const struct raft_log *log, struct raft_position position);
/* The encoded entries from `first` on that fit into `bytes_max`, but at least one. */
struct decoder raft_log_span(const struct raft_log *log, uint64_t first, uint32_t bytes_max);
/* Appends a copy of the entry. Returns false if out of memory. */
bool raft_log_append(struct raft_log *log, const struct raft_entry *entry);
void raft_log_truncate(struct raft_log *log, uint64_t last_kept);
/* Takes over `snapshot`. The entries after `base` stay if the log has `base`; all others go. */
void raft_log_rebase(struct raft_log *log, struct raft_position base, raft_set voters,
                     struct raft_buffer *snapshot);

/* Encodes the whole log, in the form that a disk witness keeps. */
void raft_log_encode(const struct raft_log *log, struct encoder *out);
/* Decodes the output of raft_log_encode into `log`, which must be empty. */
bool raft_log_decode(struct raft_log *log, struct decoder *in);

#endif
