/* rt/rt.h - all that node software may see of the world.
 *
 * Node software (migration, cluster, iSCSI, ...) is ordinary sequential C. It runs on tasks, blocks on I/O, and reaches everything else
 * through the calls below. A side (the simulator; POSIX with KVM) fills in the tables of rt_types.h; the object files are the same in both.
 *
 * Learnt in ten minutes:
 *
 *   - Every call takes `struct rt *` first: the node it runs on. There is no other state: node software has no writable statics.
 *   - RT_BLOCKS marks what may block. Nothing that was checked before such a call still holds after it. Every wait has a
 *     deadline in rt_now's time (RT_FOREVER where only cancelling ends it) and returns RT_CANCELLED once its task is cancelled.
 *   - A task runs alone until it blocks: between two blocking calls nothing else of this node runs.
 *   - A *page* is 4,096 bytes that are never looked at unless somebody asks: an opaque, reference-counted, immutable value. In the simulator a
 *     handle, on POSIX an aligned buffer. A *slice* is a part of a page, or bytes of the caller's.
 *   - Memory comes from rt_alloc and stands in the node's ledger; whatever a task forgot is gone with the node. All objects
 *     (tasks, streams, disks, VMs) belong to the node in the same way.
 *   - Each call charges its processor time by itself; rt_charge is for bulk work in between.
 *   - Failure is an enum rt_error that nobody ignores. A failed call changed nothing, unless it says so.
 *
 *  R1. rt_write took its own references to page slices, and copied byte slices, when it returns.
 *  R2. 4,096 bytes that were written as one whole page are read back as that page (one slice, offset 0), whatever segments,
 *      retransmissions and offsets carried them. Neighbouring slices of one page are one slice.
 *  R3. Slices that a read returns are the caller's to release (rt_release).
 *  R4. What rt_store_put reported as done survives any crash; what it did not report may or may not.
 *  R5. A dirty harvest reports every page written since the harvest before it (or since logging started) at least once.
 *  R6. What a guest asked of its disks and has not heard of belongs to its saved state: where it is loaded the guest asks again. So whoever
 *      moves a VM waits, after the last state it saved, until the disks are released, and only then lets another instance run.
 *
 * docs/internals/rt.md holds the review of each call against iSCSI, POSIX and KVM. */
#ifndef ORRERY_RT_RT_H
#define ORRERY_RT_RT_H

#include "rt/rt_types.h"

/* Bugs that tests plant in node software to prove that an oracle finds them (make PLANTS=1; ORRERY_PLANT names the one). In every other
 * build RT_PLANTED is the constant false, and the planted branch is not compiled. */
#ifdef ORRERY_PLANTS
bool rt_planted(const char *name);
#define RT_PLANTED(name) rt_planted(#name)
#else
#define RT_PLANTED(name) false
#endif

/* Probes mark rare paths that a fuzzing campaign should reach (docs/guides/testing/coverage.md):
 *
 *     RT_REACHED("a login is refused");
 *     RT_SOMETIMES(count == QUEUE_MAX, "the queue is full");
 *
 * A probe writes no record and takes no simulated time. Its text is a string literal, and its
 * condition is evaluated once. The linker collects all probes in one section, which is how those
 * that never ran are known. */
struct rt_probe {
    const char *text, *file;
};
void rt_probe_reached(const struct rt_probe *probe);
#define RT_REACHED(text) RT_SOMETIMES(true, text)
#define RT_SOMETIMES(condition, text)                                                              \
    __extension__({                                                                                \
        static const struct rt_probe rt_probe_here                                                 \
            __attribute__((used, section("rt_probes"), aligned(sizeof(void *)))) = {"" text,       \
                                                                                    __FILE__};     \
        rt_probe_if((condition), &rt_probe_here);                                                  \
    })
static inline void rt_probe_if(bool condition, const struct rt_probe *probe)
{
    if (condition) {
        rt_probe_reached(probe);
    }
}

#define RT_ASSERT(rt, condition)                                                                   \
    (__builtin_expect(!!(condition), 1)                                                            \
         ? (void)0                                                                                 \
         : (rt)->node->assert_failed((rt), #condition, __FILE__, __LINE__))

/* ---- time, tasks ------------------------------------------------------------------------------------------------------ */

/* Monotonic time since the node started. */
static inline rt_time rt_now(struct rt *rt)
{
    return rt->node->now(rt);
}
/* Time since the node started, including the time in which it slept: the clock of leases. Never
 * behind rt_now, and never for deadlines. */
static inline rt_time rt_uptime(struct rt *rt)
{
    return rt->node->uptime(rt);
}
/* Nanoseconds since 1970-01-01; may step. Never for deadlines. */
static inline rt_time rt_wall_clock(struct rt *rt)
{
    return rt->node->wall_clock(rt);
}
/* RT_OK at `deadline`; CANCELLED. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_sleep_until(struct rt *rt, rt_time deadline)
{
    return rt->node->sleep_until(rt, deadline);
}
/* Starts body(rt, context) on a task of its own, soon. `name` is a constant. The task is the caller's to join or detach.
 * NO_MEMORY. */
RT_CHECKED static inline enum rt_error rt_spawn(struct rt *rt, const char *name,
                                                void (*body)(struct rt *rt, void *context),
                                                void *context, struct rt_task **out)
{
    return rt->node->spawn(rt, name, body, context, out);
}
/* Waits until the task has ended, and forgets it. TIMED_OUT (it is still the caller's), CANCELLED. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_join(struct rt *rt, struct rt_task *task,
                                                         rt_time deadline)
{
    return rt->node->join(rt, task, deadline);
}
/* The wait that the task is in, and all its later ones, return CANCELLED. */
static inline void rt_cancel(struct rt *rt, struct rt_task *task)
{
    rt->node->cancel(rt, task);
}
/* The task is forgotten when it ends. */
static inline void rt_detach(struct rt *rt, struct rt_task *task)
{
    rt->node->detach(rt, task);
}
/* Waits to be signalled. Spurious wakes do not happen, but what was waited for may be gone again. TIMED_OUT, CANCELLED. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_wait(struct rt *rt,
                                                         struct rt_condition *condition,
                                                         rt_time deadline)
{
    return rt->node->wait(rt, condition, deadline);
}
/* Wakes who has waited longest; nobody waiting: nothing is remembered. */
static inline void rt_signal(struct rt *rt, struct rt_condition *condition)
{
    rt->node->signal(rt, condition, false);
}
static inline void rt_signal_all(struct rt *rt, struct rt_condition *condition)
{
    rt->node->signal(rt, condition, true);
}
/* If `task` waits for the condition and has not timed out, that wait gets another deadline, earlier or later. NULL stands for all
 * that wait for it. Nobody is woken, so a watchdog can sleep for as long as all is well. */
static inline void rt_move_deadline(struct rt *rt, struct rt_condition *condition,
                                    struct rt_task *task, rt_time deadline)
{
    rt->node->move_deadline(rt, condition, task, deadline);
}

/* ---- the node ------------------------------------------------------------------------------------------------------------ */

/* Zeroed memory in the node's ledger, NULL when its limit is reached. */
static inline void *rt_alloc(struct rt *rt, size_t bytes)
{
    return rt->node->alloc(rt, bytes);
}
static inline void rt_free(struct rt *rt, void *memory)
{
    rt->node->free(rt, memory);
}
/* Processor time for bulk work that no call accounts for. It is paid before the task next acts on the world. Below 0 it cancels unpaid time. */
static inline void rt_charge(struct rt *rt, rt_time cpu_ns)
{
    rt->node->charge(rt, cpu_ns);
}
/* Processor time that the calling task has used since it began, this call included where it costs any. */
static inline rt_time rt_busy(struct rt *rt)
{
    return rt->node->busy(rt);
}
/* 64 even bits: a function of seed, site (a constant), node and ordinal. */
static inline uint64_t rt_draw(struct rt *rt, const char *site, uint64_t ordinal)
{
    return rt->node->draw(rt, site, ordinal);
}
/* The node's processors and memory, for placing VMs. Costs nothing. */
static inline void rt_load(struct rt *rt, struct rt_load *out)
{
    rt->node->load(rt, out);
}
/* The node's NICs that have an IPv4 address, numbered from 0. NOT_FOUND past the last. */
RT_CHECKED static inline enum rt_error rt_nic_info(struct rt *rt, uint32_t number,
                                                   struct rt_nic_info *out)
{
    return rt->streams->nic_info(rt, number, out);
}
/* The node's name. */
static inline const char *rt_id(struct rt *rt)
{
    return rt->node->id(rt);
}
/* Says that something happened. As many values as the kind has fields; text "" where it has none. Its cause is nobody's business here: a side
 * that keeps causes knows what the task did, read and was woken by last. */
static inline void rt_record(struct rt *rt, const struct rt_record_kind *kind,
                             const int64_t *values, const char *text)
{
    rt->node->record(rt, kind, values, text);
}

/* ---- causes ----
 * A time-out says only that nothing came. These calls name what was awaited, so that a side which keeps
 * causes can find the fault that held it (docs/internals/causes.md). They return nothing, cost nothing
 * and change nothing that node software can see. Streams and disks name themselves. */

static inline struct rt_thing rt_named(const char *node, const char *name, uint32_t aspect)
{
    return (struct rt_thing){.node = node, .name = name, .aspect = aspect};
}
static inline struct rt_thing rt_lease_of(const char *node)
{
    return rt_named(NULL, node, RT_ASPECT_LEASE);
}
static inline struct rt_thing rt_disks_of(const char *vm)
{
    return rt_named(NULL, vm, RT_ASPECT_DISKS);
}
static inline struct rt_thing rt_peer(uint32_t ip4)
{
    return (struct rt_thing){.peer_ip4 = ip4};
}
static inline struct rt_thing rt_reply_on(struct rt_stream *stream)
{
    return (struct rt_thing){.stream = stream};
}
static inline struct rt_thing rt_nothing(void)
{
    return (struct rt_thing){.name = NULL};
}
/* From now on, what holds this task up holds `thing` up. */
static inline void rt_serves(struct rt *rt, struct rt_thing thing)
{
    if (rt->causes != NULL) {
        rt->causes->serves(rt, &thing);
    }
}
/* The task's next wait is for `thing`. */
static inline void rt_awaits(struct rt *rt, struct rt_thing thing)
{
    if (rt->causes != NULL) {
        rt->causes->awaits(rt, &thing);
    }
}
/* The task has missed `thing` for so long. Its next records, and its next wait, follow from what held
 * that. Of several things that it misses between two waits, the one that was lost last counts. */
static inline void rt_misses(struct rt *rt, struct rt_thing thing, rt_time for_ns)
{
    if (rt->causes != NULL) {
        rt->causes->misses(rt, &thing, for_ns);
    }
}
/* The same for what an order with this word has taken away. It yields to any fault. */
static inline void rt_misses_by_order(struct rt *rt, const char *word)
{
    rt_misses(rt, rt_named(NULL, word, RT_ASPECT_ORDER), 0);
}
/* `thing` is out of service because of what the task has missed, until rt_regains. */
static inline void rt_lacks(struct rt *rt, struct rt_thing thing)
{
    if (rt->causes != NULL) {
        rt->causes->lacks(rt, &thing);
    }
}
/* `thing` has no task, and waits behind `ahead`, until rt_regains. */
static inline void rt_queues(struct rt *rt, struct rt_thing thing, struct rt_thing ahead)
{
    if (rt->causes != NULL) {
        rt->causes->queues(rt, &thing, &ahead);
    }
}
static inline void rt_regains(struct rt *rt, struct rt_thing thing)
{
    if (rt->causes != NULL) {
        rt->causes->regains(rt, &thing);
    }
}

/* ---- streams --------------------------------------------------------------------------------------------------------------- */

/* Accepts connections on a port of one address (ip4 0: all). IN_USE, UNREACHABLE. */
RT_CHECKED static inline enum rt_error rt_listen(struct rt *rt, struct rt_address local,
                                                 uint32_t backlog, struct rt_listener **out)
{
    return rt->streams->listen(rt, local, backlog, out);
}
/* The next connection and who it is from. TIMED_OUT, CANCELLED (also when the listener is closed). */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_accept(struct rt *rt,
                                                           struct rt_listener *listener,
                                                           rt_time deadline, struct rt_stream **out,
                                                           struct rt_address *peer)
{
    return rt->streams->accept(rt, listener, deadline, out, peer);
}
static inline void rt_close_listener(struct rt *rt, struct rt_listener *listener)
{
    rt->streams->close_listener(rt, listener);
}
/* Connects, without delay for small writes, with keep-alive. REFUSED, UNREACHABLE, TIMED_OUT, CANCELLED. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_connect(struct rt *rt, struct rt_address peer,
                                                            rt_time deadline,
                                                            struct rt_stream **out)
{
    return rt->streams->connect(rt, peer, deadline, out);
}
/* Waits for exactly `length` bytes and appends them to `out`. On failure nothing was consumed. CLOSED (the peer finished before
 * that many), RESET, TIMED_OUT, CANCELLED, NO_MEMORY; INVALID where length exceeds what a receive buffer can hold. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_read_exact(struct rt *rt,
                                                               struct rt_stream *stream,
                                                               uint64_t length,
                                                               struct rt_slices *out,
                                                               rt_time deadline)
{
    return rt->streams->read_exact(rt, stream, length, out, deadline);
}
/* For a loop that reads pages in equal pieces and adds each piece to a CRC. */
struct rt_page_reads {
    uint32_t piece_pages;
    uint32_t pieces;       /* that the loop is yet to read; at least 1 */
    struct rt_page *pages; /* has room for them */
    uint32_t page_count;   /* set by the call */
    uint32_t crc;          /* continued as by rt_pages_crc32c */
};
/* rt_read_exact of one piece. Before that, the system may do rounds of the caller's loop by itself,
 * at their usual cost. The caller owns their pages, also after a failure. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_read_pages(struct rt *rt,
                                                               struct rt_stream *stream,
                                                               struct rt_page_reads *reads,
                                                               struct rt_slices *out,
                                                               rt_time deadline)
{
    reads->page_count = 0;
    return rt->streams->read_pages != NULL
               ? rt->streams->read_pages(rt, stream, reads, out, deadline)
               : rt_read_exact(rt, stream, (uint64_t)reads->piece_pages * RT_PAGE_BYTES, out,
                               deadline);
}
/* Waits for at least one byte and appends what is there, at most `length_max`. Errors as above. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_read_some(struct rt *rt,
                                                              struct rt_stream *stream,
                                                              uint64_t length_max,
                                                              struct rt_slices *out,
                                                              rt_time deadline)
{
    return rt->streams->read_some(rt, stream, length_max, out, deadline);
}
/* Bytes that a read would return without waiting; 0 once the stream has ended. Costs nothing. */
static inline uint64_t rt_readable(struct rt *rt, struct rt_stream *stream)
{
    return rt->streams->readable(rt, stream);
}
/* rt_read_exact into the caller's bytes: for headers. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_read_bytes(struct rt *rt,
                                                               struct rt_stream *stream,
                                                               void *bytes, size_t length,
                                                               rt_time deadline)
{
    return rt->streams->read_bytes(rt, stream, bytes, length, deadline);
}
/* So many bytes a write takes without waiting for the peer, unless another task writes first. It may be fewer than there is room
 * for, and is 0 where the system cannot tell. Costs nothing. */
static inline uint64_t rt_writable(struct rt *rt, struct rt_stream *stream)
{
    return rt->streams->writable != NULL ? rt->streams->writable(rt, stream) : 0;
}
/* Writes all slices, waiting for room in the send buffer (R1). After a failure the stream is of no more use: some may be
 * under way. RESET, TIMED_OUT, CANCELLED. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_write(struct rt *rt, struct rt_stream *stream,
                                                          const struct rt_slice *slices,
                                                          uint32_t count, rt_time deadline)
{
    return rt->streams->write(rt, stream, slices, count, deadline);
}
/* From now on a read or write that waits on the stream ends with TIMED_OUT, whatever its deadline, when nothing has moved on it for
 * `patience`, and at most an eighth longer: no byte has arrived, and of those written none was acknowledged by the peer's system. So a slow
 * link is slow however much waits in buffers, and a dead one is dead. A peer that hangs while its system goes on is found, too: when its
 * buffer is full, or has taken everything. 0, as at first: deadlines alone count. Less patience ends a wait that is under way when it next looks. */
static inline void rt_set_patience(struct rt *rt, struct rt_stream *stream, rt_time patience)
{
    rt->streams->set_patience(rt, stream, patience);
}
/* TCP probes an idle stream after 10 s, and soon ends it if the peer does not answer. This postpones
 * the probes until it has been idle for `idle`, if that is longer, so that it outlives an outage. */
static inline void rt_delay_keep_alive(struct rt *rt, struct rt_stream *stream, rt_time idle)
{
    rt->streams->delay_keep_alive(rt, stream, idle);
}
/* No more will be written; reading goes on. RESET. */
RT_CHECKED static inline enum rt_error rt_finish(struct rt *rt, struct rt_stream *stream)
{
    return rt->streams->finish(rt, stream);
}
/* Done with it; what was written is still delivered if the peer lives. Tasks that wait on it get CANCELLED. */
static inline void rt_close(struct rt *rt, struct rt_stream *stream)
{
    rt->streams->close(rt, stream);
}
/* Gives back the pages of slices that a read returned; the container stays for reuse. */
static inline void rt_release(struct rt *rt, struct rt_slices *slices)
{
    for (uint32_t i = 0; i < slices->count; i++) {
        rt->pages->unref(rt, slices->items[i].page);
    }
    slices->count = 0;
}
/* The same, and the container too. */
static inline void rt_release_all(struct rt *rt, struct rt_slices *slices)
{
    rt_release(rt, slices);
    rt_free(rt, slices->items);
    slices->items = NULL;
    slices->capacity = 0;
}

/* ---- datagrams --------------------------------------------------------------------------------------------------------------- */

RT_CHECKED static inline enum rt_error rt_bind(struct rt *rt, uint16_t port, struct rt_socket **out)
{
    return rt->streams->bind(rt, port, out);
}
/* Sends at most 65,507 bytes; whether they arrive nobody says. INVALID (too long), UNREACHABLE. */
RT_CHECKED static inline enum rt_error rt_send(struct rt *rt, struct rt_socket *socket,
                                               struct rt_address to, const struct rt_slice *slices,
                                               uint32_t count)
{
    return rt->streams->send(rt, socket, to, slices, count);
}
/* The next datagram. TIMED_OUT, CANCELLED. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_receive(struct rt *rt, struct rt_socket *socket,
                                                            rt_time deadline,
                                                            struct rt_address *from,
                                                            struct rt_slices *out)
{
    return rt->streams->receive(rt, socket, deadline, from, out);
}
static inline void rt_close_socket(struct rt *rt, struct rt_socket *socket)
{
    rt->streams->close_socket(rt, socket);
}

/* ---- disks --------------------------------------------------------------------------------------------------------------------- */

/* Opens a disk of this node by name. NOT_FOUND, DENIED. */
RT_CHECKED static inline enum rt_error rt_disk_open(struct rt *rt, const char *name,
                                                    struct rt_disk **out)
{
    return rt->disks->open(rt, name, out);
}
static inline void rt_disk_info(struct rt *rt, struct rt_disk *disk, struct rt_disk_info *out)
{
    rt->disks->info(rt, disk, out);
}
/* Starts a request; request->done turns true and request->completed is signalled when it has ended, with request->error. */
static inline void rt_disk_submit(struct rt *rt, struct rt_disk *disk,
                                  struct rt_disk_request *request)
{
    rt->disks->submit(rt, disk, request);
}
/* For a disk that is wired to several nodes: what the others have under way on it and is not carried out by now never is. They get UNREACHABLE.
 * The same holds for their writes to a store that they share with this node. */
static inline void rt_disk_seize(struct rt *rt, struct rt_disk *disk)
{
    if (rt->disks->seize != NULL) {
        rt->disks->seize(rt, disk);
    }
}
/* Requests still in flight end with CANCELLED. */
static inline void rt_disk_close(struct rt *rt, struct rt_disk *disk)
{
    rt->disks->close(rt, disk);
}

/* How many pieces a copy has under way at a time: as the node is set up, or else `usual`. */
static inline uint32_t rt_copy_depth(const struct rt *rt, uint32_t usual)
{
    return rt->copy_depth > 0 ? rt->copy_depth : usual;
}

/* ---- kinds of requests ----
 * A scaled run makes an N-th of all storage requests. Those of guests are samples, and stand for N.
 * So do the pieces of a copy, whose number grows with the data; their issuer marks them. All others
 * count once. The kind follows a request by itself. At full size these calls do nothing. */

static inline bool rt_is_scaled(const struct rt *rt)
{
    return rt->copies != NULL;
}
/* A piece of a copy begins, after the rest that the task's last one needs. */
RT_BLOCKS static inline void rt_copy_begin(struct rt *rt)
{
    if (rt->copies != NULL) {
        rt->copies->begin(rt);
    }
}
/* The piece is done, if one has begun. Returns its rest: how long those that it stands for go on. */
RT_BLOCKS static inline rt_time rt_copy_pass(struct rt *rt)
{
    return rt->copies != NULL ? rt->copies->pass(rt) : 0;
}
/* Waits for that, or until the task is cancelled. The caller holds nothing that a guest may need. */
RT_BLOCKS static inline void rt_copy_rest(struct rt *rt)
{
    if (rt->copies != NULL) {
        rt->copies->rest(rt);
    }
}
RT_BLOCKS static inline void rt_copy_end(struct rt *rt)
{
    (void)rt_copy_pass(rt);
    rt_copy_rest(rt);
}
/* Around a request whose bytes grow with the data, so that they count N times. Outside of a piece it
 * still takes its time once, as the last flush of a log must. */
static inline void rt_data_begin(struct rt *rt)
{
    if (rt->copies != NULL) {
        rt->copies->data(rt, true);
    }
}
static inline void rt_data_end(struct rt *rt)
{
    if (rt->copies != NULL) {
        rt->copies->data(rt, false);
    }
}
/* From now on the stream has the real speed of its links, as those of storage protocols do. */
static inline void rt_carry_requests(struct rt *rt, struct rt_stream *stream)
{
    if (rt->copies != NULL) {
        rt->streams->carry_requests(rt, stream);
    }
}
/* Around work that blocks and that only one request does at a time, such as that under a lock. The
 * few requests of a scaled run would rarely meet there, and so be too fast. */
static inline void rt_serial_enter(struct rt *rt, struct rt_serial *serial)
{
    if (rt->copies != NULL) {
        rt->copies->serial(rt, serial, true);
    }
}
static inline void rt_serial_leave(struct rt *rt, struct rt_serial *serial)
{
    if (rt->copies != NULL) {
        rt->copies->serial(rt, serial, false);
    }
}
/* When the last of the requests that the task's present one stands for gets this far. */
static inline rt_time rt_stretched_now(struct rt *rt)
{
    return rt->copies != NULL ? rt->copies->stretched_now(rt) : rt_now(rt);
}
/* True in a scaled run in which nothing has happened to storage for a while. A routine check of
 * something that was well may then be left out. */
static inline bool rt_is_calm(struct rt *rt)
{
    return rt->copies != NULL && rt->copies->is_calm(rt);
}
/* In a scaled run, when the last fault or order began; else 0. Until then, the requests that the
 * scale leaves out were answered. Also 0 on a node whose guests make none. */
static inline rt_time rt_struck_at(struct rt *rt)
{
    return rt->copies != NULL ? rt->copies->struck_at(rt) : 0;
}

/* ---- the node's small durable state ---------------------------------------------------------------------------------------------- */

#define RT_STORE_BYTES_MAX (2u << 20)

/* Stores at most RT_STORE_BYTES_MAX bytes under a key (at most 63 characters), atomically; durable when it returns RT_OK (R4). NO_SPACE, MEDIUM,
 * TIMED_OUT and CANCELLED (both: it may have happened). */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_store_put(struct rt *rt, const char *key,
                                                              const void *bytes, uint32_t length,
                                                              rt_time deadline)
{
    return rt->store->put(rt, key, bytes, length, deadline);
}
/* NOT_FOUND: the key is absent. MEDIUM: it may be there, but cannot be read. INVALID: `capacity` is too small. */
RT_CHECKED static inline enum rt_error rt_store_get(struct rt *rt, const char *key, void *bytes,
                                                    uint32_t capacity, uint32_t *length)
{
    return rt->store->get(rt, key, bytes, capacity, length);
}
/* Removes a key, durably; absent is fine. Errors as put. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_store_remove(struct rt *rt, const char *key,
                                                                 rt_time deadline)
{
    return rt->store->remove(rt, key, deadline);
}
/* The first key with `prefix` that sorts after `after` ("" for the first of all). NOT_FOUND past the last. MEDIUM. */
RT_CHECKED static inline enum rt_error rt_store_next(struct rt *rt, const char *prefix,
                                                     const char *after, char *key,
                                                     uint32_t capacity)
{
    return rt->store->next(rt, prefix, after, key, capacity);
}

/* ---- pages ------------------------------------------------------------------------------------------------------------------------ */

static inline struct rt_page rt_page_ref(struct rt *rt, struct rt_page page)
{
    return rt->pages->ref(rt, page);
}
static inline void rt_page_unref(struct rt *rt, struct rt_page page)
{
    rt->pages->unref(rt, page);
}
/* All 4,096 bytes are zero. */
static inline bool rt_page_is_zero(struct rt *rt, struct rt_page page)
{
    return rt->pages->is_zero(rt, page);
}
/* Copies a part of the page out. */
static inline void rt_page_bytes(struct rt *rt, struct rt_page page, uint32_t offset,
                                 uint32_t length, void *out)
{
    rt->pages->bytes(rt, page, offset, length, out);
}
static inline uint32_t rt_page_crc32c(struct rt *rt, struct rt_page page)
{
    return rt->pages->page_crc32c(rt, page);
}
static inline bool rt_page_equal(struct rt *rt, struct rt_page a, struct rt_page b)
{
    return rt->pages->equal(rt, a, b);
}
/* One page from slices of 4,096 bytes in all: the very page where they are one whole page, else a new one. The caller
 * owns the reference. INVALID (another length), NO_MEMORY. */
RT_CHECKED static inline enum rt_error rt_page_make(struct rt *rt, const struct rt_slice *slices,
                                                    uint32_t count, struct rt_page *out)
{
    return rt->pages->make(rt, slices, count, out);
}
/* The page in fewer bytes: `out` is a slice of a page whose reference the caller owns, to be written to a stream and expanded at its
 * other end, and holds nothing else that could be relied on. NO_SPACE where it would not become smaller, NO_MEMORY. */
RT_CHECKED static inline enum rt_error rt_page_compress(struct rt *rt, struct rt_page page,
                                                        struct rt_slice *out)
{
    return rt->pages->compress(rt, page, out);
}
/* The page from all the bytes that rt_page_compress made of it, in whatever pieces they were read. The caller owns the reference.
 * INVALID where they are not that, NO_MEMORY. */
RT_CHECKED static inline enum rt_error rt_page_expand(struct rt *rt, const struct rt_slice *slices,
                                                      uint32_t count, struct rt_page *out)
{
    return rt->pages->expand(rt, slices, count, out);
}
/* CRC32C of what `crc` covers followed by bytes; of A followed by B from both. Pure. */
static inline uint32_t rt_crc32c(struct rt *rt, uint32_t crc, const void *bytes, size_t length)
{
    return rt->pages->crc32c(rt, crc, bytes, length);
}
static inline uint32_t rt_crc32c_concat(struct rt *rt, uint32_t crc_a, uint32_t crc_b,
                                        uint64_t length_b)
{
    return rt->pages->crc32c_concat(rt, crc_a, crc_b, length_b);
}
/* CRC32C of what `crc` covers followed by whole pages. */
static inline uint32_t rt_pages_crc32c(struct rt *rt, uint32_t crc, const struct rt_page *pages,
                                       uint32_t count)
{
    if (rt->pages->crc32c_many != NULL) {
        return rt->pages->crc32c_many(rt, crc, pages, count);
    }
    for (uint32_t i = 0; i < count; i++) {
        crc = rt_crc32c_concat(rt, crc, rt_page_crc32c(rt, pages[i]), RT_PAGE_BYTES);
    }
    return crc;
}
static inline void rt_pages_unref(struct rt *rt, const struct rt_page *pages, uint32_t count)
{
    if (rt->pages->unref_many != NULL) {
        rt->pages->unref_many(rt, pages, count);
        return;
    }
    for (uint32_t i = 0; i < count; i++) {
        rt_page_unref(rt, pages[i]);
    }
}

/* ---- virtual machines ---------------------------------------------------------------------------------------------------------------
 * Those that block do so for the hypervisor's work, not for anybody's answer: they have no deadline, and cancelling does not end them. */

/* Builds an EMPTY VM from configuration bytes and reserves its memory. NO_MEMORY, IN_USE (a VM of that name is here), INVALID; then
 * `why` is a sentence (borrowed, constant). */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_vm_create(struct rt *rt, const void *config,
                                                              uint32_t length, struct rt_vm **out,
                                                              const char **why)
{
    return rt->vms->create(rt, config, length, out, why);
}
/* Stops it if it runs, frees memory and devices. */
static inline void rt_vm_destroy(struct rt *rt, struct rt_vm *vm)
{
    rt->vms->destroy(rt, vm);
}
/* The VM of that name on this node. NOT_FOUND. */
RT_CHECKED static inline enum rt_error rt_vm_find(struct rt *rt, const char *name,
                                                  struct rt_vm **out)
{
    return rt->vms->find(rt, name, out);
}
/* The VM of this node whose name sorts next after `after` ("" for the first). NOT_FOUND past the
 * last. */
RT_CHECKED static inline enum rt_error rt_vm_next(struct rt *rt, const char *after,
                                                  struct rt_vm **out)
{
    return rt->vms->next(rt, after, out);
}
/* Waits for the event at `*cursor` and advances the cursor. Each reader has a cursor of its own,
 * which starts at 0, and so sees every event since the node started, as far as it is among the
 * last RT_VM_EVENTS_KEPT. TIMED_OUT, CANCELLED. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_vm_event_next(struct rt *rt, uint64_t *cursor,
                                                                  rt_time deadline,
                                                                  struct rt_vm_event *out)
{
    return rt->vms->event_next(rt, cursor, deadline, out);
}
static inline void rt_vm_info(struct rt *rt, struct rt_vm *vm, struct rt_vm_info *out)
{
    rt->vms->info(rt, vm, out);
}
/* Its configuration as rt_vm_create takes it; rt_free it. NO_MEMORY. */
RT_CHECKED static inline enum rt_error rt_vm_config(struct rt *rt, struct rt_vm *vm, void **bytes,
                                                    uint32_t *length)
{
    return rt->vms->config(rt, vm, bytes, length);
}
/* The VM may run until rt_uptime shows `until`; RT_FOREVER at first. Then the hypervisor pauses it,
 * whatever the node's software does or fails to do: no instruction retires, no frame leaves, and
 * rt_vm_disk_next hands out nothing of it. A time in the past stops it at once.
 *
 * Renewing never wakes it: whoever renews resumes a VM that is `stopped_by_lease`. Other services
 * pause and resume it as ever. Their rt_vm_pause succeeds and clears that flag; without a lease
 * their rt_vm_resume says WRONG_STATE and sets it. */
static inline void rt_vm_lease(struct rt *rt, struct rt_vm *vm, rt_time until)
{
    rt->vms->lease(rt, vm, until);
}
/* EMPTY to RUNNING, as by the power button. WRONG_STATE, also where its lease has expired. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_vm_boot(struct rt *rt, struct rt_vm *vm)
{
    return rt->vms->boot(rt, vm);
}
/* Asks the guest of a RUNNING VM to flush its disks and switch itself off. After RT_OK the VM is
 * destroyed. TIMED_OUT, MEDIUM (a flush failed), CANCELLED: it runs on. WRONG_STATE. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_vm_shut_down(struct rt *rt, struct rt_vm *vm,
                                                                 rt_time deadline)
{
    return rt->vms->shut_down(rt, vm, deadline);
}
/* Asks the guest to finish its writes, flush its disks and hold new writes; or to go on, which it
 * does when all who hold it have said so, or on another node. After a failure the caller holds
 * nothing. NOT_FOUND: the guest has no agent for it. WRONG_STATE, TIMED_OUT, MEDIUM, CANCELLED. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_vm_quiesce(struct rt *rt, struct rt_vm *vm,
                                                               bool held, rt_time deadline)
{
    return rt->vms->quiesce(rt, vm, held, deadline);
}
/* RUNNING to PAUSED: no instruction retires after it returns. WRONG_STATE. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_vm_pause(struct rt *rt, struct rt_vm *vm)
{
    return rt->vms->pause(rt, vm);
}
/* PAUSED, or EMPTY with loaded state, to RUNNING. WRONG_STATE. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_vm_resume(struct rt *rt, struct rt_vm *vm)
{
    return rt->vms->resume(rt, vm);
}
/* Processor and device state of a PAUSED VM, all but RAM, as versioned bytes; rt_free them. WRONG_STATE, NO_MEMORY. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_vm_state_save(struct rt *rt, struct rt_vm *vm,
                                                                  void **bytes, uint32_t *length)
{
    return rt->vms->state_save(rt, vm, bytes, length);
}
/* Into an EMPTY VM. INVALID where the bytes are not such a state: then the VM is EMPTY without state. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_vm_state_load(struct rt *rt, struct rt_vm *vm,
                                                                  const void *bytes,
                                                                  uint32_t length)
{
    return rt->vms->state_load(rt, vm, bytes, length);
}
/* Starts to log written pages; all bits are clear. WRONG_STATE if it is on. */
RT_CHECKED static inline enum rt_error rt_vm_log_start(struct rt *rt, struct rt_vm *vm)
{
    return rt->vms->log_start(rt, vm);
}
static inline void rt_vm_log_stop(struct rt *rt, struct rt_vm *vm)
{
    rt->vms->log_stop(rt, vm);
}
/* ORs a bit for each page written since the last harvest (R5) into `bitmap` (pages/64 words, rounded up), clears the log, and returns
 * through `pages` how many bits the log had. WRONG_STATE where logging is off. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_vm_harvest(struct rt *rt, struct rt_vm *vm,
                                                               uint64_t *bitmap, uint64_t *pages)
{
    return rt->vms->harvest(rt, vm, bitmap, pages);
}
/* ORs the same bits into `bitmap` and leaves the log as it is: what has been written again so far. WRONG_STATE where logging is off. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_vm_peek(struct rt *rt, struct rt_vm *vm,
                                                            uint64_t *bitmap)
{
    return rt->vms->peek(rt, vm, bitmap);
}
/* Leaves the VM's virtual processors so many percent of the time in which they could run, 1 to 100; 100 is where it starts and what it
 * has wherever it is built anew. */
static inline void rt_vm_throttle(struct rt *rt, struct rt_vm *vm, uint32_t percent)
{
    rt->vms->throttle(rt, vm, percent);
}
/* An immutable snapshot of a page as it is now; the caller owns the reference. */
static inline struct rt_page rt_vm_page_get(struct rt *rt, struct rt_vm *vm, uint64_t index)
{
    return rt->vms->page_get(rt, vm, index);
}
/* Stores a page into an EMPTY VM's memory; takes its own reference. INVALID (beyond memory), WRONG_STATE. */
RT_CHECKED static inline enum rt_error rt_vm_page_put(struct rt *rt, struct rt_vm *vm,
                                                      uint64_t index, struct rt_page page)
{
    return rt->vms->page_put(rt, vm, index, page);
}
/* The same two for one word of a bitmap: pages 64 * word + i for each bit i of `bits`, in rising
 * order. rt_vm_pages_get leaves pages of zeroes out, and returns the bits of the others. */
static inline uint64_t rt_vm_pages_get(struct rt *rt, struct rt_vm *vm, uint64_t word,
                                       uint64_t bits, struct rt_page *out)
{
    return rt->vms->pages_get(rt, vm, word, bits, out);
}
RT_CHECKED static inline enum rt_error rt_vm_pages_put(struct rt *rt, struct rt_vm *vm,
                                                       uint64_t word, uint64_t bits,
                                                       const struct rt_page *pages)
{
    return rt->vms->pages_put(rt, vm, word, bits, pages);
}
/* Gives up, or takes over, the VM's disks: from the first call on rt_vm_disk_next hands out nothing of this VM, and RT_OK says that all it had
 * handed out is done (R6). TIMED_OUT, DENIED, MEDIUM, CANCELLED. A VM without disks: RT_OK. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_vm_disks_release(struct rt *rt,
                                                                     struct rt_vm *vm,
                                                                     rt_time deadline)
{
    return rt->vms->disks_release(rt, vm, deadline);
}
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_vm_disks_acquire(struct rt *rt,
                                                                     struct rt_vm *vm,
                                                                     rt_time deadline)
{
    return rt->vms->disks_acquire(rt, vm, deadline);
}
/* NOT_FOUND: there is no such VM, or it has no disk of that number. */
RT_CHECKED static inline enum rt_error rt_vm_disk_info(struct rt *rt, struct rt_vm *vm,
                                                       uint32_t disk, struct rt_vm_disk_info *out)
{
    return rt->vms->disk_info(rt, vm, disk, out);
}
/* Attaches and detaches disks until the VM is as `scsi` says, and tells its guest. Requests that the
 * guest has already made to a detached disk are still handed out. NOT_FOUND, INVALID. WRONG_STATE:
 * its state was loaded and it has not run yet, or the controllers differ and it is not EMPTY. */
RT_CHECKED static inline enum rt_error rt_vm_scsi_set(struct rt *rt, struct rt_vm *vm,
                                                      const struct rt_vm_scsi *scsi)
{
    return rt->vms->scsi_set(rt, vm, scsi);
}
/* Gives a disk so many sectors unless it has more, and tells its guest. NOT_FOUND. INVALID: its
 * configuration does not allow that size. WRONG_STATE: its state was loaded and it has not run yet. */
RT_CHECKED static inline enum rt_error rt_vm_disk_grow(struct rt *rt, struct rt_vm *vm,
                                                       uint32_t disk, uint64_t sectors)
{
    return rt->vms->disk_grow(rt, vm, disk, sectors);
}
/* Waits until all requests to a detached disk are done, or the VM is gone. TIMED_OUT, CANCELLED. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_vm_disk_drain(struct rt *rt, struct rt_vm *vm,
                                                                  uint32_t disk, rt_time deadline)
{
    return rt->vms->disk_drain(rt, vm, disk, deadline);
}
/* The next request of any guest of this node to one of its disks; guests have their turns. Many may be at hand at once, on as many tasks or on
 * one. TIMED_OUT, CANCELLED. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_vm_disk_next(struct rt *rt, rt_time deadline,
                                                                 struct rt_vm_disk_request **out)
{
    return rt->vms->disk_next(rt, deadline, out);
}
/* It has ended so: the guest hears of it when it next runs. Takes over what a read left in io.slices. A VM that is gone: nobody hears. */
static inline void rt_vm_disk_done(struct rt *rt, struct rt_vm_disk_request *request,
                                   enum rt_error err)
{
    rt->vms->disk_done(rt, request, err);
}
/* Announces the VM's addresses on its networks by gratuitous ARPs, which leave one after the other by themselves. */
RT_BLOCKS static inline void rt_vm_announce(struct rt *rt, struct rt_vm *vm,
                                            const struct rt_announcement *announcement)
{
    rt->vms->announce(rt, vm, announcement);
}

/* ---- dynamic memory -------------------------------------------------------------------------------
 * rt_vm_info.pages of such a VM counts its addresses. The pages in its balloon read as zero. */

/* All 0 on a side without VMs. */
static inline void rt_memory_host(struct rt *rt, struct rt_host_memory *out)
{
    *out = (struct rt_host_memory){0};
    if (rt->memory != NULL) {
        rt->memory->host(rt, out);
    }
}
/* NOT_FOUND: there is no such VM, or its memory is static. */
RT_CHECKED static inline enum rt_error rt_vm_memory(struct rt *rt, struct rt_vm *vm,
                                                    struct rt_vm_memory *out)
{
    return rt->memory != NULL ? rt->memory->info(rt, vm, out) : RT_NOT_FOUND;
}
/* The same for all VMs with dynamic memory. Returns their number, which may exceed `capacity`. */
static inline uint32_t rt_memory_list(struct rt *rt, struct rt_vm_memory *out, uint32_t capacity)
{
    return rt->memory != NULL ? rt->memory->list(rt, out, capacity) : 0;
}
/* Gives an instance with dynamic memory other limits. They are then part of its rt_vm_config. */
static inline void rt_vm_memory_limit(struct rt *rt, struct rt_vm *vm,
                                      const struct rt_memory_limits *limits)
{
    if (rt->memory != NULL) {
        rt->memory->limit(rt, vm, limits);
    }
}
/* Sets a VM's target. More memory is assigned at once, less only as the guest gives it up. The
 * caller keeps to its minimum and maximum. NO_MEMORY, WRONG_STATE (held), INVALID, NOT_FOUND. */
RT_CHECKED static inline enum rt_error rt_vm_memory_set(struct rt *rt, struct rt_vm *vm,
                                                        uint64_t pages)
{
    return rt->memory != NULL ? rt->memory->set(rt, vm, pages) : RT_NOT_FOUND;
}
/* Keeps the VM's balloon as it is until each hold has been released. */
static inline void rt_vm_memory_hold(struct rt *rt, struct rt_vm *vm, bool held)
{
    if (rt->memory != NULL) {
        rt->memory->hold(rt, vm, held);
    }
}
/* For a VM that is destroyed next and then created again with `pages`, or with 0 to boot: reclaims
 * what it needs beyond what it has, and keeps all of it from other VMs for a moment. NO_MEMORY. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_vm_memory_reserve(struct rt *rt,
                                                                      struct rt_vm *vm,
                                                                      uint64_t pages)
{
    return rt->memory != NULL ? rt->memory->reserve(rt, vm, pages) : RT_OK;
}
/* The first page from `page` on that is not in the balloon; rt_vm_info.pages if there is none. */
static inline uint64_t rt_vm_page_next(struct rt *rt, struct rt_vm *vm, uint64_t page)
{
    return rt->memory != NULL ? rt->memory->next_present(rt, vm, page) : page;
}
/* The first page from `page` on that is in the balloon; at least rt_vm_info.pages if there is none. */
static inline uint64_t rt_vm_page_next_absent(struct rt *rt, struct rt_vm *vm, uint64_t page)
{
    return rt->memory != NULL ? rt->memory->next_absent(rt, vm, page) : UINT64_MAX;
}
/* The balancer says how much it can make free. From the first offer on, an rt_vm_create that lacks
 * memory requests a new offer, and waits up to 15 s for the memory if that covers it. */
static inline void rt_memory_offer(struct rt *rt, uint64_t pages)
{
    if (rt->memory != NULL) {
        rt->memory->offer(rt, pages);
    }
}
/* Waits until a new offer is requested. TIMED_OUT, CANCELLED, NOT_FOUND (a side without VMs). */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_memory_await_request(struct rt *rt,
                                                                         rt_time deadline)
{
    return rt->memory != NULL ? rt->memory->await_request(rt, deadline) : RT_NOT_FOUND;
}

#include "rt/rt_callers.h"

#endif
