#include "nic/runtime/rt_streams.h"

#include "nic/link/link.h"
#include "nic/runtime/rt_streams_private.h"
#include "nic/trains.h"
#include "nic/trains/train_reader.h"
#include "sim/pages/page_run.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define KEEP_ALIVE_NS (10 * SIM_S)
#define LOOKS         8    /* at a stream's progress in the time of its patience */
#define BURST_SLICES  128u /* handed to TCP, or taken from it, in one call */

struct rt_listener {
    struct rt_side *side;
    struct rt_listener *all_next;
    struct rt_address local;
    struct rt_stream *first, *last; /* connected, not yet accepted */
    struct task_queue waiting;
    uint32_t waiters;
    bool closing;
};

static uint64_t least(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

static struct page_pool *pages_of(const struct rt_side *side)
{
    return side->pages;
}

static const struct rt_costs *costs_of(const struct rt_stream *stream)
{
    const struct rt_side *side = stream->side;
    return SIM_LIKELY(side->weights == NULL) || stream->connection == NULL ||
                   tcp_is_undivided(stream->connection)
               ? side->costs
               : &side->divided_costs;
}

/* ---- objects ------------------------------------------------------------------------------------------------------------ */

static struct rt_stream *stream_new(struct rt_side *side)
{
    struct rt_stream *stream = machine_alloc(side->machine, sizeof *stream);
    if (stream != NULL) {
        stream->side = side;
        struct streams *streams = streams_of(side);
        rope_init(&stream->left);
        streams->open++;
        stream->all_next = streams->all;
        stream->all_link = &streams->all;
        if (streams->all != NULL) {
            streams->all->all_link = &stream->all_next;
        }
        streams->all = stream;
    }
    return stream;
}

/* Frees a closed stream that nobody waits on any more. */
static void stream_maybe_free(struct rt_stream *stream)
{
    if (!stream->closing || stream->waiters > 0) {
        return;
    }
    struct rt_side *side = stream->side;
    rope_close(&stream->left, pages_of(side));
    streams_of(side)->open--;
    *stream->all_link = stream->all_next;
    if (stream->all_next != NULL) {
        stream->all_next->all_link = stream->all_link;
    }
    machine_free_memory(side->machine, stream);
}

static enum rt_error error_of_end(enum tcp_end why)
{
    switch (why) {
    case TCP_END_CLOSED:
        return RT_CLOSED;
    case TCP_END_REFUSED:
        return RT_REFUSED;
    case TCP_END_TIMED_OUT:
        return RT_TIMED_OUT;
    case TCP_END_NO_ROUTE:
        return RT_UNREACHABLE;
    case TCP_END_RESET:
    case TCP_END_ABORTED:
        break;
    }
    return RT_RESET;
}

/* The peer's FIN is here, in order: no more will come than what is already readable. (tcp_peer_finished waits until all was taken.) */
static bool has_fin(const struct tcp_connection *connection)
{
    enum tcp_state state = tcp_state(connection);
    return state == TCP_CLOSE_WAIT || state == TCP_CLOSING || state == TCP_LAST_ACK ||
           state == TCP_TIME_WAIT;
}

/* Before another task uses the stream. */
static void recall_reader(const struct rt_stream *stream)
{
    if (SIM_UNLIKELY(stream->stand_in != NULL)) {
        train_reader_recall(stream->stand_in);
    }
}

static uint64_t readable(const struct rt_stream *stream)
{
    return stream->left.bytes + (stream->connection != NULL ? tcp_readable(stream->connection) : 0);
}

/* A call fails: what its task does about it follows from what befell the connection, if anything did. */
static enum rt_error fail(const struct rt_stream *stream, enum rt_error error)
{
    struct sim *sim = machine_sim(stream->side->machine);
    if (stream->ended) {
        sim_because_also(sim, stream->left_cause);
    } else if (stream->connection != NULL && error == RT_TIMED_OUT) {
        sim_because_also(sim, tcp_last_timeout(stream->connection));
    }
    if (error != RT_CANCELLED && error != RT_CLOSED) {
        rt_causes_miss_stream(stream);
    }
    return error;
}

/* ---- what TCP tells --------------------------------------------------------------------------------------------------------- */

static void on_connected(void *context, struct tcp_connection *connection)
{
    struct rt_stream *stream = context;
    tcp_expect(connection, TCP_EXPECT_NOTHING);
    stream->connected = true;
    task_wake_all(&stream->writers);
}

static void on_readable(void *context, struct tcp_connection *connection)
{
    struct rt_stream *stream = context;
    if (has_fin(connection)) {
        stream->finished = true;
    }
    if (readable(stream) >= stream->wanted || tcp_state(connection) != TCP_ESTABLISHED) {
        task_wake_all(&stream->readers);
        tcp_expect(connection, TCP_EXPECT_NOTHING);
    }
}

static void on_writable(void *context, struct tcp_connection *connection)
{
    struct rt_stream *stream = context;
    (void)connection;
    task_wake_all(&stream->writers);
}

static void end_stream(struct rt_stream *stream, enum tcp_end why)
{
    stream->left_cause = sim_cause(machine_sim(stream->side->machine));
    stream->connection = NULL;
    stream->ended = true;
    stream->why = why;
    task_wake_all(&stream->readers);
    task_wake_all(&stream->writers);
}

static void on_ended(void *context, struct tcp_connection *connection, enum tcp_end why)
{
    struct rt_stream *stream = context;
    while (tcp_readable(connection) > 0) {
        rope_push(&stream->left, pages_of(stream->side), tcp_take(connection, UINT32_MAX));
    }
    end_stream(stream, why);
}

static const struct tcp_user stream_user = {
    .connected = on_connected,
    .readable = on_readable,
    .writable = on_writable,
    .ended = on_ended,
};

static const struct tcp_options stream_options = {
    .no_delay = true,
    .keep_alive_ns = KEEP_ALIVE_NS,
    .congestion = -1,
};

/* ---- connecting ---------------------------------------------------------------------------------------------------------------- */

static struct tcp_accept_result on_accept(void *context, struct tcp_connection *connection)
{
    struct rt_listener *listener = context;
    struct rt_stream *stream = listener->closing ? NULL : stream_new(listener->side);
    if (stream == NULL) {
        return (struct tcp_accept_result){NULL, NULL};
    }
    stream->connection = connection;
    rt_causes_know_stream(stream);
    tcp_expect(connection, TCP_EXPECT_NOTHING);
    stream->connected = true;
    stream->port = listener->local.port;
    if (listener->last != NULL) {
        listener->last->next = stream;
    } else {
        listener->first = stream;
    }
    listener->last = stream;
    task_wake_one(&listener->waiting);
    return (struct tcp_accept_result){&stream_user, stream};
}

static enum rt_error streams_listen(struct rt *rt, struct rt_address local, uint32_t backlog,
                                    struct rt_listener **out)
{
    struct rt_side *side = rt_side_of(rt);
    rt_side_charge(side->costs->call);
    struct rt_listener *listener = machine_alloc(side->machine, sizeof *listener);
    if (listener == NULL) {
        return RT_NO_MEMORY;
    }
    listener->side = side;
    listener->local = local;
    struct tcp_options options = stream_options;
    options.local = (struct ip4){local.ip4};
    enum ip_error err = tcp_listen(ip_stack_tcp(streams_of(side)->stack), local.port, backlog,
                                   &options, on_accept, listener);
    if (err != IP_OK) {
        machine_free_memory(side->machine, listener);
        return err == IP_PORT_IN_USE ? RT_IN_USE : RT_NO_MEMORY;
    }
    streams_of(side)->open++;
    listener->all_next = streams_of(side)->listeners;
    streams_of(side)->listeners = listener;
    *out = listener;
    return RT_OK;
}

static void listener_maybe_free(struct rt_listener *listener)
{
    if (listener->closing && listener->waiters == 0) {
        struct rt_listener **link = &streams_of(listener->side)->listeners;
        while (*link != listener) {
            link = &(*link)->all_next;
        }
        *link = listener->all_next;
        streams_of(listener->side)->open--;
        machine_free_memory(listener->side->machine, listener);
    }
}

static enum rt_error streams_accept(struct rt *rt, struct rt_listener *listener, rt_time deadline,
                                    struct rt_stream **out, struct rt_address *peer)
{
    struct rt_side *side = rt_side_of(rt);
    enum task_wake wake = TASK_SIGNALLED;
    rt_side_charge(side->costs->call);
    listener->waiters++;
    rt_side_pay(side);
    while (listener->first == NULL && !listener->closing && wake == TASK_SIGNALLED) {
        wake = task_wait(&listener->waiting, deadline);
    }
    listener->waiters--;
    if (listener->closing) {
        listener_maybe_free(listener);
        return RT_CANCELLED;
    }
    if (listener->first == NULL) {
        return rt_side_wake(wake);
    }
    struct rt_stream *stream = listener->first;
    listener->first = stream->next;
    if (listener->first == NULL) {
        listener->last = NULL;
    }
    stream->next = NULL;
    *peer = (struct rt_address){0};
    if (stream->connection != NULL) {
        struct ip4 here, there;
        uint16_t port;
        tcp_addresses(stream->connection, &here, &port, &there, &peer->port);
        peer->ip4 = there.v;
    }
    *out = stream;
    return RT_OK;
}

static void streams_close(struct rt *rt, struct rt_stream *stream)
{
    (void)rt;
    SIM_ASSERT(!stream->closing);
    recall_reader(stream);
    if (stream->connection != NULL) {
        tcp_release(stream->connection);
        stream->connection = NULL;
    }
    stream->closing = true;
    task_wake_all(&stream->readers);
    task_wake_all(&stream->writers);
    stream_maybe_free(stream);
}

static void streams_close_listener(struct rt *rt, struct rt_listener *listener)
{
    tcp_unlisten(ip_stack_tcp(streams_of(listener->side)->stack), (struct ip4){listener->local.ip4},
                 listener->local.port);
    for (struct rt_stream *stream = listener->first; stream != NULL;) {
        struct rt_stream *next = stream->next;
        streams_close(rt, stream);
        stream = next;
    }
    listener->closing = true;
    task_wake_all(&listener->waiting);
    listener_maybe_free(listener);
}

static enum rt_error streams_connect(struct rt *rt, struct rt_address peer, rt_time deadline,
                                     struct rt_stream **out)
{
    struct rt_side *side = rt_side_of(rt);
    rt_side_charge(side->costs->call);
    rt_side_pay(rt_side_of(rt));
    struct rt_stream *stream = stream_new(side);
    if (stream == NULL) {
        return RT_NO_MEMORY;
    }
    stream->port = peer.port;
    enum ip_error err =
        tcp_connect(ip_stack_tcp(streams_of(side)->stack), (struct ip4){peer.ip4}, peer.port,
                    &stream_options, &stream_user, stream, &stream->connection);
    if (err != IP_OK) {
        stream->connection = NULL;
        streams_close(rt, stream);
        return err == IP_NO_MEMORY ? RT_NO_MEMORY : RT_UNREACHABLE;
    }
    rt_causes_know_stream(stream);
    enum task_wake wake = TASK_SIGNALLED;
    while (!stream->connected && !stream->ended && wake == TASK_SIGNALLED) {
        wake = rt_causes_wait_on(stream, &stream->writers, deadline);
    }
    if (stream->connected && !stream->ended && wake == TASK_SIGNALLED) {
        *out = stream;
        return RT_OK;
    }
    enum rt_error error =
        fail(stream, stream->ended ? error_of_end(stream->why) : rt_side_wake(wake));
    if (stream->connection != NULL) {
        tcp_abort(stream->connection);
        stream->connection = NULL;
    }
    streams_close(rt, stream);
    return error;
}

/* ---- reading and writing ----------------------------------------------------------------------------------------------------------- */

/* A task is inside a call on a stream from before it pays for the call until it comes out: the object stays while others close it. */
static inline void enter(struct rt_stream *stream)
{
    recall_reader(stream);
    stream->waiters++;
    rt_side_pay(stream->side);
}

/* The same for a read. One that has to wait pays while it does. */
static inline void enter_to_read(struct rt_stream *stream, uint64_t length)
{
    recall_reader(stream);
    stream->waiters++;
    if (stream->connection != NULL && readable(stream) < length &&
        tcp_state(stream->connection) == TCP_ESTABLISHED) {
        rt_side_will_wait(stream->side);
    } else {
        rt_side_pay(stream->side);
    }
}

static void leave(struct rt_stream *stream)
{
    SIM_ASSERT(stream->waiters > 0);
    stream->waiters--;
    stream_maybe_free(stream);
}

/* What one call has seen of the stream's progress. Start with {0}. */
struct progress {
    uint64_t moved; /* bytes, both ways */
    sim_time at;    /* when there were more than before */
    bool begun;
};

static sim_time between_looks(const struct rt_stream *stream)
{
    return (stream->patience + LOOKS - 1) / LOOKS;
}

/* Waits to be woken, for as long as the stream's patience goes: now and then it looks whether anything has moved. */
static SIM_INLINE enum task_wake wait_patiently(struct rt_stream *stream, struct task_queue *queue,
                                                rt_time deadline, struct progress *progress)
{
    for (;;) {
        struct tcp_statistics tcp;
        if (stream->patience == 0 || stream->connection == NULL) {
            return rt_causes_wait_on(stream, queue, deadline);
        }
        sim_time now = machine_now(stream->side->machine);
        tcp_statistics(stream->connection, &tcp);
        uint64_t moved = tcp.acknowledged_bytes + tcp.received_bytes;
        if (!progress->begun || moved != progress->moved) {
            *progress = (struct progress){moved, now, true};
        }
        sim_time limit = progress->at + stream->patience;
        if (now >= limit) {
            return TASK_TIMED_OUT;
        }
        sim_time look = now + between_looks(stream);
        look = look < limit ? look : limit;
        enum task_wake wake = rt_causes_wait_on(stream, queue, look < deadline ? look : deadline);
        if (wake != TASK_TIMED_OUT || stream->closing || stream->ended || look >= deadline) {
            return wake;
        }
    }
}

/* Readers are woken when `length` bytes are there. TCP hears of it first, for it may be behind. */
static void want(struct rt_stream *stream, uint64_t length)
{
    if (stream->connection != NULL && (length > 0 || !task_queue_empty(&stream->readers))) {
        tcp_expect(stream->connection, length);
    }
    stream->wanted = length;
}

/* wait_readable, for a task whose last wait ended with `wake`. */
static SIM_INLINE enum rt_error keep_waiting(struct rt_stream *stream, uint64_t length,
                                             rt_time deadline, struct progress progress,
                                             enum task_wake wake)
{
    while (!stream->closing && readable(stream) < length && !stream->ended && !stream->finished &&
           wake == TASK_SIGNALLED) {
        if (stream->connection != NULL && has_fin(stream->connection)) {
            stream->finished = true;
            break;
        }
        /* The least that any reader waits for; each that wakes says again what it wants. */
        want(stream, stream->wanted == 0 || length < stream->wanted ? length : stream->wanted);
        wake = wait_patiently(stream, &stream->readers, deadline, &progress);
        want(stream, 0);
    }
    if (stream->closing) {
        return RT_CANCELLED;
    }
    if (readable(stream) >= length) {
        if (SIM_UNLIKELY(stream->side->weights != NULL) && stream->connection != NULL) {
            task_work(task_running())->handed = tcp_received_ticket(stream->connection);
        }
        return RT_OK;
    }
    if (wake != TASK_SIGNALLED) {
        return fail(stream, rt_side_wake(wake));
    }
    return stream->ended ? fail(stream, error_of_end(stream->why)) : RT_CLOSED;
}

/* Waits until `length` bytes can be read. On failure nothing was consumed. */
static SIM_INLINE enum rt_error wait_readable(struct rt_stream *stream, uint64_t length,
                                              rt_time deadline)
{
    return keep_waiting(stream, length, deadline, (struct progress){0}, TASK_SIGNALLED);
}

/* Takes the next slice of at most `length` bytes; there is one. */
static struct slice take(struct rt_stream *stream, uint64_t length)
{
    if (stream->left.bytes > 0) {
        sim_because_also(machine_sim(stream->side->machine), stream->left_cause);
        return rope_take(&stream->left, pages_of(stream->side), length);
    }
    return tcp_take(stream->connection, length);
}

/* Moves exactly `length` readable bytes to the caller. */
static enum rt_error take_all(struct rt_stream *stream, uint64_t length, struct rt_slices *out)
{
    struct rt_side *side = stream->side;
    enum rt_error err = RT_OK;
    rt_side_charge((sim_time)(length >> 10) * costs_of(stream)->stream_per_kib);
    while (length > 0 && err == RT_OK) {
        /* No more than `out` has room for, so that only a single slice can fail. */
        struct slice slices[BURST_SLICES];
        uint32_t room = out->capacity - out->count, count = 1;
        if (room > 0 && stream->left.bytes == 0) {
            count = tcp_take_many(stream->connection, length, slices,
                                  room < BURST_SLICES ? room : BURST_SLICES);
        } else {
            slices[0] = take(stream, length);
        }
        for (uint32_t i = 0; i < count; i++) {
            length -= slices[i].length;
            while (slices[i].length > 0) {
                err = rt_pages_append(side, out, slice_cut_page(&slices[i]));
            }
        }
    }
    return err;
}

/* The longest read. */
static uint64_t receive_capacity(const struct rt_stream *stream)
{
    return stream->connection != NULL ? tcp_readable_max(stream->connection) : UINT64_MAX;
}

static uint64_t streams_readable(struct rt *rt, struct rt_stream *stream)
{
    (void)rt;
    recall_reader(stream);
    return stream->closing ? 0 : readable(stream);
}

static enum rt_error streams_read_exact(struct rt *rt, struct rt_stream *stream, uint64_t length,
                                        struct rt_slices *out, rt_time deadline)
{
    (void)rt;
    rt_side_charge(costs_of(stream)->call);
    if (length == 0 || length > receive_capacity(stream)) {
        return RT_INVALID;
    }
    enter(stream);
    enum rt_error err = wait_readable(stream, length, deadline);
    if (err == RT_OK) {
        err = take_all(stream, length, out);
    }
    leave(stream);
    return err;
}

/* A call of rt_read_pages whose task has a stand-in. */
struct page_read {
    struct train_reader reader;
    struct rt_stream *stream;
    struct rt_page_reads *reads;
    struct progress progress;
    uint64_t cause; /* of the pages */
};

static void on_recalled(void *context)
{
    struct page_read *call = context;
    const struct train_reader *reader = &call->reader;
    struct rt_stream *stream = call->stream;
    struct rt_page_reads *reads = call->reads;
    struct rt_side *side = stream->side;
    uint32_t count = reader->pieces * reader->piece_pages;
    stream->stand_in = NULL;
    if (count > 0) {
        struct slice runs[BURST_SLICES];
        struct page *pages = (struct page *)(void *)reads->pages;
        uint64_t cause = sim_because(machine_sim(side->machine), 0);
        uint32_t run_count =
            tcp_take_many(stream->connection, (uint64_t)count * PAGE_BYTES, runs, count);
        call->cause = sim_because(machine_sim(side->machine), cause);
        for (uint32_t i = 0; i < run_count; i++) {
            struct page first = rt_pages_of(rt_pages_give(side, slice_first_page(runs[i]).page));
            uint32_t length = runs[i].length / PAGE_BYTES;
            pages[reads->page_count] = first;
            if (length > 1) {
                page_run_spell_out(first, length, &pages[reads->page_count]);
            }
            reads->page_count += length;
        }
        SIM_ASSERT(reads->page_count == count);
        reads->crc = page_crc32c_many(side->pages, reads->crc, pages, count);
    }
    if (reader->state == TRAIN_READER_WAITING) {
        struct tcp_statistics tcp;
        tcp_statistics(stream->connection, &tcp);
        call->progress = (struct progress){tcp.acknowledged_bytes + reader->wait_received,
                                           reader->wait_began, stream->patience != 0};
        want(stream, (uint64_t)reader->piece_pages * PAGE_BYTES);
        task_return_waiting(reader->task, &stream->readers,
                            stream->patience != 0 ? reader->wait_began + between_looks(stream)
                                                  : SIM_NEVER);
    }
}

static enum rt_error streams_read_pages(struct rt *rt, struct rt_stream *stream,
                                        struct rt_page_reads *reads, struct rt_slices *out,
                                        rt_time deadline)
{
    const struct rt_costs *costs = costs_of(stream);
    uint64_t length = (uint64_t)reads->piece_pages * PAGE_BYTES;
    if (reads->pieces < 2 || length == 0 || length > receive_capacity(stream) ||
        deadline != RT_FOREVER || stream->connection == NULL || stream->waiters > 0 ||
        stream->side->probe != NULL || costs->call == 0) {
        return streams_read_exact(rt, stream, length, out, deadline);
    }
    uint32_t pieces_max = BURST_SLICES / reads->piece_pages;
    struct page_read call = {
        .reader = {.piece_pages = reads->piece_pages,
                   .pieces_max = reads->pieces <= pieces_max ? reads->pieces - 1 : pieces_max,
                   .piece_ns = (sim_time)(length >> 10) * costs->stream_per_kib +
                               reads->piece_pages * costs->page_crc + costs->call,
                   .wait_ns_min = stream->patience != 0 ? between_looks(stream) : SIM_NEVER,
                   .recalled = on_recalled,
                   .context = &call},
        .stream = stream,
        .reads = reads,
    };
    enum task_wake wake = TASK_SIGNALLED;
    rt_side_charge(costs->call);
    if (train_reader_begin(&call.reader, stream->connection)) {
        stream->waiters++;
        stream->stand_in = &call.reader;
        /* Without a deadline, a time-out is only a look at the stream's progress. */
        wake = task_leave() == TASK_CANCELLED ? TASK_CANCELLED : TASK_SIGNALLED;
        sim_because_also(machine_sim(stream->side->machine), call.cause);
        if (call.reader.state != TRAIN_READER_PAYING) {
            want(stream, 0);
        }
    } else {
        enter(stream);
    }
    enum rt_error err = keep_waiting(stream, length, deadline, call.progress, wake);
    if (err == RT_OK) {
        err = take_all(stream, length, out);
    }
    leave(stream);
    return err;
}

static enum rt_error streams_read_some(struct rt *rt, struct rt_stream *stream, uint64_t length_max,
                                       struct rt_slices *out, rt_time deadline)
{
    (void)rt;
    rt_side_charge(costs_of(stream)->call);
    if (length_max == 0) {
        return RT_INVALID;
    }
    enter(stream);
    enum rt_error err = wait_readable(stream, 1, deadline);
    if (err == RT_OK) {
        uint64_t there = readable(stream);
        err = take_all(stream, there < length_max ? there : length_max, out);
    }
    leave(stream);
    return err;
}

static enum rt_error streams_read_bytes(struct rt *rt, struct rt_stream *stream, void *bytes,
                                        size_t length, rt_time deadline)
{
    struct rt_side *side = rt_side_of(rt);
    uint8_t *at = bytes;
    rt_side_charge(side->costs->call);
    if (length == 0 || length > receive_capacity(stream)) {
        return RT_INVALID;
    }
    enter_to_read(stream, length);
    enum rt_error err = wait_readable(stream, length, deadline);
    if (err != RT_OK) {
        leave(stream);
        return err;
    }
    rt_side_charge((sim_time)(length * (uint64_t)costs_of(stream)->stream_per_kib >> 10));
    while (length > 0) {
        struct slice slice = take(stream, length);
        page_copy_out(side->pages, slice.page, slice.offset, slice.length, at);
        page_unref(side->pages, slice.page);
        at += slice.length;
        length -= slice.length;
    }
    leave(stream);
    return RT_OK;
}

/* Waits until something can be sent. */
static enum rt_error wait_writable(struct rt_stream *stream, rt_time deadline)
{
    struct progress progress = {0};
    enum task_wake wake = TASK_SIGNALLED;
    while (!stream->closing && !stream->ended && tcp_send_space(stream->connection) == 0 &&
           wake == TASK_SIGNALLED) {
        wake = wait_patiently(stream, &stream->writers, deadline, &progress);
    }
    if (stream->closing) {
        return RT_CANCELLED;
    }
    if (stream->ended) {
        return fail(stream, stream->why == TCP_END_TIMED_OUT ? RT_TIMED_OUT : RT_RESET);
    }
    return wake == TASK_SIGNALLED ? RT_OK : fail(stream, rt_side_wake(wake));
}

/* The next piece of a slice for TCP, at most `space` bytes, with a reference. */
static struct slice cut_piece(struct page_pool *pool, const struct rt_slice *slice, uint32_t done,
                              uint64_t space)
{
    uint32_t length = slice->length - done;
    if (length > space) {
        length = (uint32_t)space;
    }
    if (SIM_UNLIKELY(slice->bytes != NULL)) {
        length = length < PAGE_BYTES ? length : PAGE_BYTES;
        const uint8_t *bytes = (const uint8_t *)slice->bytes + slice->offset + done;
        return (struct slice){page_literal(pool, bytes, length), 0, length};
    }
    return (struct slice){page_ref(pool, rt_pages_of(slice->page)), slice->offset + done, length};
}

/* The same for the slices from the first on that are whole pattern pages, `most` at most. Those whose
 * handles follow each other become one run (sim/pages/rope.h, R4). Returns how many slices that were. */
static uint32_t cut_runs(const struct rt_slice *slices, uint64_t most, struct slice **out)
{
    struct slice *next = *out;
    uint64_t i = 0, follower = 0;
    for (; i < most && slices[i].length == PAGE_BYTES && slices[i].bytes == NULL &&
           page_is_pattern(rt_pages_of(slices[i].page));
         follower = slices[i++].page.v + 1) {
        if (slices[i].page.v == follower) {
            next[-1].length += PAGE_BYTES;
        } else {
            *next++ = (struct slice){rt_pages_of(slices[i].page), 0, PAGE_BYTES};
        }
    }
    *out = next;
    return (uint32_t)i;
}

/* Where a writer is: `done` bytes of slice `at` have been handed over. */
struct written {
    uint32_t at, done;
};

/* Hands over as much as there is space for, as one burst. */
static void send_burst(struct rt_stream *stream, const struct rt_slice *slices, uint32_t count,
                       struct written *written)
{
    struct page_pool *pool = pages_of(stream->side);
    struct slice pieces[BURST_SLICES], *next = pieces, *const full = pieces + BURST_SLICES;
    uint64_t space = tcp_send_space(stream->connection);
    if (SIM_UNLIKELY(stream->side->weights != NULL)) {
        tcp_send_ticket(stream->connection, task_ticket(stream->side->weights));
    }
    tcp_cork(stream->connection);
    while (written->at < count && space > 0) {
        const struct rt_slice *slice = &slices[written->at];
        if (written->done < slice->length) {
            *next = cut_piece(pool, slice, written->done, space);
            written->done += next->length;
            space -= next++->length;
        }
        if (written->done == slice->length) {
            uint64_t most =
                least(least(count - written->at - 1, (uint64_t)(full - next)), space / PAGE_BYTES);
            uint32_t pages = cut_runs(slice + 1, most, &next);
            space -= (uint64_t)pages * PAGE_BYTES;
            *written = (struct written){written->at + 1 + pages, 0};
        }
        if (next == full) {
            tcp_send_many(stream->connection, pieces, BURST_SLICES);
            next = pieces;
        }
    }
    tcp_send_many(stream->connection, pieces, (uint32_t)(next - pieces));
    if (!stream->ended) {
        tcp_uncork(stream->connection);
    }
}

static uint64_t streams_writable(struct rt *rt, struct rt_stream *stream)
{
    (void)rt;
    recall_reader(stream);
    return stream->connection != NULL ? tcp_send_space(stream->connection) : 0;
}

static enum rt_error streams_write(struct rt *rt, struct rt_stream *stream,
                                   const struct rt_slice *slices, uint32_t count, rt_time deadline)
{
    struct rt_side *side = rt_side_of(rt);
    struct written written = {0, 0};
    enum rt_error err = RT_OK;
    sim_time cost_ns = side->costs->call;
    for (uint32_t i = 0; i < count; i++) {
        cost_ns += (sim_time)(slices[i].length * (uint64_t)costs_of(stream)->stream_per_kib >> 10);
    }
    rt_side_charge(cost_ns);
    enter(stream);
    while (written.at < count && err == RT_OK) {
        err = wait_writable(stream, deadline);
        if (err == RT_OK) {
            send_burst(stream, slices, count, &written);
        }
    }
    leave(stream);
    return err;
}

static void streams_set_patience(struct rt *rt, struct rt_stream *stream, rt_time patience)
{
    (void)rt;
    SIM_ASSERT(patience >= 0);
    SIM_ASSERT(patience < SIM_NEVER / 4);
    recall_reader(stream);
    stream->patience = patience;
}

static void streams_delay_keep_alive(struct rt *rt, struct rt_stream *stream, rt_time idle)
{
    (void)rt;
    SIM_ASSERT(idle < SIM_NEVER / 4);
    if (stream->connection != NULL && idle > KEEP_ALIVE_NS) {
        tcp_set_keep_alive(stream->connection, idle);
    }
}

static enum rt_error streams_finish(struct rt *rt, struct rt_stream *stream)
{
    (void)rt;
    if (stream->connection == NULL) {
        return RT_RESET;
    }
    tcp_shutdown(stream->connection);
    return RT_OK;
}

static void streams_carry_requests(struct rt *rt, struct rt_stream *stream)
{
    (void)rt;
    if (stream->connection != NULL) {
        trains_stop_for(stream->connection);
        tcp_undivide(stream->connection);
    }
}

/* ---- the table ------------------------------------------------------------------------------------------------------------------------------ */

static enum rt_error streams_nic_info(struct rt *rt, uint32_t number, struct rt_nic_info *out)
{
    const struct streams *streams = streams_of(rt_side_of(rt));
    if (number >= ip_stack_interfaces(streams->stack)) {
        return RT_NOT_FOUND;
    }
    const struct ip_interface_options *interface = ip_stack_interface(streams->stack, number);
    const struct link *link = streams->nics[number].link;
    *out = (struct rt_nic_info){.ip4 = interface->address.v,
                                .prefix_bits = interface->prefix_bits,
                                .up = true,
                                .mtu = interface->mtu};
    if (link != NULL) {
        snprintf(out->name, sizeof out->name, "%s", streams->nics[number].name);
        out->up = !link_is_down(link);
        out->bits_per_second = link_rate(link);
    }
    return RT_OK;
}

static const struct rt_stream_table stream_table = {
    .listen = streams_listen,
    .accept = streams_accept,
    .close_listener = streams_close_listener,
    .connect = streams_connect,
    .read_exact = streams_read_exact,
    .read_some = streams_read_some,
    .read_bytes = streams_read_bytes,
    .write = streams_write,
    .set_patience = streams_set_patience,
    .delay_keep_alive = streams_delay_keep_alive,
    .read_pages = streams_read_pages,
    .finish = streams_finish,
    .close = streams_close,
    .bind = rt_sockets_bind,
    .send = rt_sockets_send,
    .receive = rt_sockets_receive,
    .close_socket = rt_sockets_close,
    .readable = streams_readable,
    .writable = streams_writable,
    .carry_requests = streams_carry_requests,
    .nic_info = streams_nic_info,
};

/* ---- life -------------------------------------------------------------------------------------------------------------------------------------- */

/* The ledger takes the objects, the stack its connections. Pages and UDP ports are given back here. */
static void forget_all(struct rt_side *side)
{
    struct streams *streams = streams_of(side);
    for (struct rt_stream *stream = streams->all; stream != NULL; stream = stream->all_next) {
        rope_close(&stream->left, side->pages);
    }
    streams->all = NULL;
    rt_sockets_forget(streams);
    streams->listeners = NULL;
    streams->open = 0;
}

static void on_machine(void *context, enum machine_news news)
{
    if (news == MACHINE_CRASHED) {
        forget_all(context);
    }
}

void rt_streams_attach(struct rt_side *side, struct ip_stack *stack)
{
    struct streams *streams = calloc(1, sizeof *streams);
    SIM_ASSERT(streams != NULL);
    SIM_ASSERT(ip_stack_tcp(stack) != NULL);
    streams->stack = stack;
    side->streams = streams;
    side->rt.streams = &stream_table;
    side->rt.causes = &rt_causes_table;
    machine_watch(side->machine, on_machine, side);
}

void rt_streams_describe_nic(struct rt_side *side, uint32_t number, const char *name,
                             const struct link *link)
{
    SIM_ASSERT(number < IP_INTERFACES_MAX);
    streams_of(side)->nics[number].name = name;
    streams_of(side)->nics[number].link = link;
}

void rt_streams_detach(struct rt_side *side)
{
    machine_unwatch(side->machine, on_machine, side);
    forget_all(side);
    side->rt.causes = NULL;
    free(side->streams);
    side->streams = NULL;
}

void rt_streams_describe(const struct rt_stream *stream, uint16_t *port, uint32_t *peer_ip4)
{
    struct ip4 here = {0};
    struct ip4 there = {0};
    uint16_t ports[2];
    if (stream->connection != NULL) {
        tcp_addresses(stream->connection, &here, &ports[0], &there, &ports[1]);
    }
    *port = stream->port;
    *peer_ip4 = there.v;
}

const struct tcp_connection *rt_streams_connection(const struct rt_stream *stream)
{
    return stream->connection;
}

void rt_streams_reset(struct rt_stream *stream)
{
    recall_reader(stream);
    if (stream->connection != NULL) {
        tcp_abort(stream->connection);
    }
    rope_drop(&stream->left, pages_of(stream->side), stream->left.bytes);
    end_stream(stream, TCP_END_ABORTED);
}

uint32_t rt_streams_open(const struct rt_side *side)
{
    const struct streams *streams = side->streams;
    return streams->open;
}

uint32_t rt_streams_open_on(const struct rt_side *side, uint16_t port)
{
    const struct streams *streams = side->streams;
    uint32_t count = 0;
    for (const struct rt_stream *stream = streams->all; stream != NULL; stream = stream->all_next) {
        count += stream->port == port;
    }
    for (const struct rt_listener *at = streams->listeners; at != NULL; at = at->all_next) {
        count += at->local.port == port;
    }
    return count;
}
