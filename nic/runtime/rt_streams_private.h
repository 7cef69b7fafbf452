/* nic/runtime/rt_streams_private.h - what the streams and the datagram sockets of a node share. */
#ifndef ORRERY_NIC_RT_STREAMS_PRIVATE_H
#define ORRERY_NIC_RT_STREAMS_PRIVATE_H

#include "nic/runtime/rt_streams.h"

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
