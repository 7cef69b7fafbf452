/* nic/runtime/rt_streams_private.h - what the streams and the datagram sockets of a node share. */
#ifndef ORRERY_NIC_RT_STREAMS_PRIVATE_H
#define ORRERY_NIC_RT_STREAMS_PRIVATE_H

#include "nic/runtime/rt_streams.h"

struct rt_stream {
    struct rt_side *side;
    struct tcp_connection *connection; /* NULL before it exists and after it ended */
    struct rope left;                  /* what had arrived when it ended (B3), ... */
    uint64_t left_cause;               /* ... and why */
    struct task_queue readers, writers;
    struct train_reader *stand_in; /* for the only task that is inside a call, or NULL */
    uint64_t wanted;               /* bytes that the reader waits for */
    uint32_t waiters;              /* tasks inside a call that blocks on this */
    sim_time patience;             /* 0: none (rt_set_patience) */
    bool connected, finished, ended, closing;
    enum tcp_end why;
    uint16_t port;          /* that it was connected to, or accepted on */
    struct rt_stream *next; /* in the listener's queue */
    struct ip4 here, there; /* These and the key outlive the connection. */
    uint64_t key;           /* See sim/kernel/holds.h. */
    struct rt_stream *all_next, **all_link;
};

/* The streams, listeners and sockets of an rt_side. This struct survives restarts of the
 * machine. Streams and sockets hold pages outside the ledger, so the cleanup after a crash finds
 * them here. */
struct streams {
    struct ip_stack *stack;
    uint32_t open;
    struct rt_stream *all;
    struct rt_listener *listeners;
    struct rt_socket *sockets;
    struct {
        const char *name;
        const struct link *link;
    } nics[IP_INTERFACES_MAX];
};

static inline struct streams *streams_of(struct rt_side *side)
{
    SIM_ASSERT(side->streams != NULL);
    return side->streams;
}

/* These are of rt_causes.c. The first takes the addresses of a stream's new connection. The second
 * works like task_wait, and names the stream as what is awaited. The third names it as missed. */
void rt_causes_know_stream(struct rt_stream *stream);
enum task_wake rt_causes_wait_on(const struct rt_stream *stream, struct task_queue *queue,
                                 rt_time deadline);
void rt_causes_miss_stream(const struct rt_stream *stream);
extern const struct rt_cause_table rt_causes_table;

/* These four functions implement the socket entries of struct rt_stream_table. */
enum rt_error rt_sockets_bind(struct rt *rt, uint16_t port, struct rt_socket **out);
enum rt_error rt_sockets_send(struct rt *rt, struct rt_socket *socket, struct rt_address to,
                              const struct rt_slice *slices, uint32_t count);
enum rt_error rt_sockets_receive(struct rt *rt, struct rt_socket *socket, rt_time deadline,
                                 struct rt_address *from, struct rt_slices *out);
void rt_sockets_close(struct rt *rt, struct rt_socket *socket);
/* Releases the ports and pages of all sockets after a crash. */
void rt_sockets_forget(struct streams *streams);

#endif
