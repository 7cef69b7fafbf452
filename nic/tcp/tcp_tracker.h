/* nic/tcp/tcp_tracker.h - follows the connections of a guest that has a TCP of its own, by the
 * segments that pass its NICs, and forges the resets that this TCP accepts.
 *
 *  T1. A connection is known from its SYN until a RST, or until both FINs are acknowledged. One
 *      that the guest gives up in silence stays known.
 *  T2. If the guest sends data on an unknown connection, as after the return to a snapshot, the
 *      connection becomes known, and the lower port counts as the server's.
 *  T3. A guest accepts only a RST at the next sequence number that it expects (RFC 5961, 3.2).
 *      That is the end of the data that it was given in order, or else what it last acknowledged,
 *      so it gets a RST for each. If both miss, its next ACK tells the number, and gets another.
 *  T4. A full table drops the connection that has been silent for longest. */
#ifndef ORRERY_NIC_TCP_TRACKER_H
#define ORRERY_NIC_TCP_TRACKER_H

#include "nic/frame.h"
#include "nic/tcp/tcp_phase.h"

#define TCP_TRACKED_MAX 4096U
#define TCP_RESETS_MAX  2U

/* The two ends of a connection. */
enum tcp_side { TCP_GUEST, TCP_PEER, TCP_SIDES };

/* One end of a connection, and what has passed of the segments that it sent. */
struct tcp_tracked_end {
    struct mac mac;
    struct ip4 address;
    uint16_t port;
    bool has_sent, has_sent_ack, has_sent_data, has_sent_fin;
    uint32_t initial;      /* The first sequence number. */
    uint32_t in_order;     /* The sequence number behind all that has passed without a gap. */
    uint32_t highest;      /* The sequence number behind all that has passed. */
    uint32_t acknowledged; /* The highest acknowledgment by the other end. */
};

struct tcp_tracked {
    struct tcp_tracked_end ends[TCP_SIDES];
    enum tcp_side client, server, last_data_sender;
    uint32_t nic;
    /* The lowest number, from 1, that no parallel connection had when this one began. */
    uint32_t number;
    bool is_reset; /* The guest was sent a forged RST. */
    sim_time opened_at, active_at;
};

/* A tracker is empty if it is all zeroes. */
struct tcp_tracker {
    struct tcp_tracked *connections; /* The oldest comes first. */
    uint32_t count, capacity;
};

/* A segment that passes a NIC of the guest. */
struct tcp_passage {
    const struct frame *frame;
    enum tcp_side sender;
    uint32_t nic;
    sim_time at;
};

/* Returns whether the frame is a TCP segment with a right checksum. Only such frames may be passed
 * to the functions below. */
bool tcp_tracker_is_segment(const struct frame *frame);
/* Writes the segment's phase, and its connection as it is before the segment. Returns false if the
 * segment neither has a known connection nor begins one. */
bool tcp_tracker_classify(const struct tcp_tracker *tracker, const struct tcp_passage *passage,
                          struct tcp_tracked *connection, enum tcp_phase *phase);
/* Notes that the segment has passed. Returns true if it shows that the guest still has a
 * connection that was reset; the caller then answers it with tcp_tracker_forge_answer (T3). */
bool tcp_tracker_follow(struct tcp_tracker *tracker, const struct tcp_passage *passage);
/* Forgets all connections, and frees the tracker's memory. */
void tcp_tracker_clear(struct tcp_tracker *tracker);

/* Returns the connection's place by age, from 1, among the established connections between the
 * same addresses and to the same port. Returns 0 if it is not established. */
uint32_t tcp_tracker_place(const struct tcp_tracker *tracker, const struct tcp_tracked *connection);
/* Writes the RSTs that end the connection in the guest, and returns their number, which is 0 if it
 * was reset before. A blind RST has a wrong sequence number, and leaves the connection open. */
uint32_t tcp_tracker_forge_resets(struct tcp_tracked *connection, bool is_blind,
                                  struct frame_pool *pool, struct frame *out[TCP_RESETS_MAX]);
/* Returns the RST with which a closed port answers the segment (RFC 9293, 3.10.7.1). */
struct frame *tcp_tracker_forge_answer(struct frame_pool *pool, const struct frame *frame);

#endif
