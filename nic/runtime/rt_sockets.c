/* nic/runtime/rt_sockets.c - the datagram sockets of node software (nic/runtime/rt_streams.h). */
#include "nic/runtime/rt_streams_private.h"

#define DATAGRAMS_MAX 64u /* The most datagrams that a socket queues; further ones are dropped. */

struct datagram {
    struct datagram *next;
    struct rt_address from;
    struct rope payload;
};
struct rt_socket {
    struct rt_side *side;
    uint16_t port;
    struct datagram *first, *last;
    uint32_t count;
    struct task_queue waiting;
    uint32_t waiters;
    bool closing;
    struct rt_socket *all_next, **all_link;
};

/* Queues a received datagram on the socket and wakes one waiting task. Drops it silently if the
 * queue is full or memory runs out. */
static void on_datagram(void *context, const struct udp_datagram *udp)
{
    struct rt_socket *socket = context;
    struct page_pool *pool = socket->side->pages;
    if (socket->count == DATAGRAMS_MAX) {
        return;
    }
    struct datagram *datagram = machine_alloc(socket->side->machine, sizeof *datagram);
    if (datagram == NULL) {
        return;
    }
    datagram->from = (struct rt_address){udp->source.v, udp->source_port};
    rope_init(&datagram->payload);
    for (uint32_t i = 0; i < udp->payload->count; i++) {
        struct slice slice =
            udp->payload->slices[(udp->payload->head + i) & (udp->payload->capacity - 1)];
        (void)page_ref(pool, slice.page);
        rope_push(&datagram->payload, pool, slice);
    }
    if (socket->last != NULL) {
        socket->last->next = datagram;
    } else {
        socket->first = datagram;
    }
    socket->last = datagram;
    socket->count++;
    task_wake_one(&socket->waiting);
}

enum rt_error rt_sockets_bind(struct rt *rt, uint16_t port, struct rt_socket **out)
{
    struct rt_side *side = rt_side_of(rt);
    rt_side_charge(side->costs->call);
    struct rt_socket *socket = machine_alloc(side->machine, sizeof *socket);
    if (socket == NULL) {
        return RT_NO_MEMORY;
    }
    socket->side = side;
    socket->port = port;
    if (udp_bind(streams_of(side)->stack, port, on_datagram, socket) != IP_OK) {
        machine_free_memory(side->machine, socket);
        return RT_IN_USE;
    }
    struct streams *streams = streams_of(side);
    streams->open++;
    socket->all_next = streams->sockets;
    socket->all_link = &streams->sockets;
    if (streams->sockets != NULL) {
        streams->sockets->all_link = &socket->all_next;
    }
    streams->sockets = socket;
    *out = socket;
    return RT_OK;
}

enum rt_error rt_sockets_send(struct rt *rt, struct rt_socket *socket, struct rt_address to,
                              const struct rt_slice *slices, uint32_t count)
{
    struct rt_side *side = rt_side_of(rt);
    struct rope rope;
    uint64_t length = 0;
    for (uint32_t i = 0; i < count; i++) {
        length += slices[i].length;
    }
    if (length > UDP_PAYLOAD_MAX) {
        return RT_INVALID;
    }

    rt_side_charge(side->costs->call +
                   (sim_time)(length * (uint64_t)side->costs->stream_per_kib >> 10));

    rope_init(&rope);
    for (uint32_t i = 0; i < count; i++) {
        const struct rt_slice *slice = &slices[i];
        if (slice->bytes != NULL) {
            rope_push_bytes(&rope, side->pages, (const uint8_t *)slice->bytes + slice->offset,
                            slice->length);
        } else if (slice->length > 0) {
            struct page page = page_ref(side->pages, rt_pages_of(slice->page));
            rope_push(&rope, side->pages, (struct slice){page, slice->offset, slice->length});
        }
    }

    /* Nothing was taken from the rope, so its ring of slices can be passed as a plain array. */
    enum ip_error err = udp_send(streams_of(side)->stack, socket->port, (struct ip4){to.ip4},
                                 to.port, rope.slices, rope.count);
    rope_close(&rope, side->pages);
    return err == IP_OK ? RT_OK : err == IP_TOO_LARGE ? RT_INVALID : RT_UNREACHABLE;
}

/* Frees the socket if it is closed and no task waits on it. */
static void socket_maybe_free(struct rt_socket *socket)
{
    if (socket->closing && socket->waiters == 0) {
        streams_of(socket->side)->open--;
        *socket->all_link = socket->all_next;
        if (socket->all_next != NULL) {
            socket->all_next->all_link = socket->all_link;
        }
        machine_free_memory(socket->side->machine, socket);
    }
}

enum rt_error rt_sockets_receive(struct rt *rt, struct rt_socket *socket, rt_time deadline,
                                 struct rt_address *from, struct rt_slices *out)
{
    struct rt_side *side = rt_side_of(rt);
    enum task_wake wake = TASK_SIGNALLED;
    rt_side_charge(side->costs->call);

    socket->waiters++;
    if (socket->first == NULL) {
        rt_side_will_wait(side);
    } else {
        rt_side_pay(side);
    }
    while (socket->first == NULL && !socket->closing && wake == TASK_SIGNALLED) {
        wake = task_wait(&socket->waiting, deadline);
    }
    socket->waiters--;

    if (socket->closing) {
        socket_maybe_free(socket);
        return RT_CANCELLED;
    }

    struct datagram *datagram = socket->first;
    if (datagram == NULL) {
        return rt_side_wake(wake);
    }
    socket->first = datagram->next;
    if (socket->first == NULL) {
        socket->last = NULL;
    }
    socket->count--;

    *from = datagram->from;
    enum rt_error err = RT_OK;
    while (datagram->payload.bytes > 0 && err == RT_OK) {
        err = rt_pages_append(side, out, rope_take(&datagram->payload, side->pages, UINT32_MAX));
    }
    rope_close(&datagram->payload, side->pages);
    machine_free_memory(side->machine, datagram);
    return err;
}

static void drop_datagrams(struct rt_socket *socket)
{
    struct rt_side *side = socket->side;
    for (struct datagram *datagram = socket->first; datagram != NULL;) {
        struct datagram *next = datagram->next;
        rope_close(&datagram->payload, side->pages);
        machine_free_memory(side->machine, datagram);
        datagram = next;
    }
    socket->first = NULL;
    socket->last = NULL;
    socket->count = 0;
}

void rt_sockets_close(struct rt *rt, struct rt_socket *socket)
{
    (void)rt;
    struct rt_side *side = socket->side;
    udp_unbind(streams_of(side)->stack, socket->port);
    drop_datagrams(socket);
    socket->closing = true;
    task_wake_all(&socket->waiting);
    socket_maybe_free(socket);
}

void rt_sockets_forget(struct streams *streams)
{
    for (struct rt_socket *socket = streams->sockets; socket != NULL; socket = socket->all_next) {
        if (!socket->closing) {
            udp_unbind(streams->stack, socket->port);
        }
        drop_datagrams(socket);
    }
    streams->sockets = NULL;
}
