/* cluster/migration/migration_streams.c - the tasks of the streams, and the queue that feeds them.
 *
 * Each connection has a timeout, so the target's silence ends every wait on it. */
#include "cluster/migration/migration_streams.h"

#include "cluster/base/format.h"
#include "cluster/base/paths.h"
#include "cluster/migration/migration_sender.h"
#include "rt/basics.h"

#define QUEUED_PER_STREAM 2U
/* A stream asks for a confirmation after ASK_BATCHES batches, and waits for one when it holds
 * HELD_BATCHES_MAX. */
#define ASK_BATCHES      32U
#define HELD_BATCHES_MAX 1024U
/* An idle stream asks so often within the time-out, so that the target keeps its connection. */
#define ASKS_PER_TIMEOUT 4
/* The failures in a row that a stream is allowed, beyond one for each path (T4). */
#define FAILURES_MAX 2U
#define LOOK_NS      INT64_C(100000000) /* how often to check that the migration is still wanted */
/* While another path is idle, a stream's timeout is LAG_NS plus the time for every stream to
 * send TURN_BYTES on its link. */
#define LAG_NS     RT_S
#define TURN_BYTES UINT64_C(65536)

struct job {
    struct job *next;
    void *state; /* the VM's state, sent in place of the batch; or NULL */
    uint32_t state_length;
    bool is_repeated;
    bool is_followed_by_ask;
    struct migration_batch batch;
};

struct jobs {
    struct job *first, *last;
    uint32_t count;
};

struct stream {
    struct migration_streams *all;
    struct rt_task *task;
    uint32_t path, failures;
    rt_time busy_ns;
    struct migration_meter meter;
    /* The remaining fields describe the stream's present connection. */
    struct rt_stream *connection;
    bool has_joined;
    rt_time known_rest; /* the path's `rests_until` at the last answer */
    uint64_t pass, entries_confirmed;
    struct jobs held;
    uint32_t unasked; /* the held jobs sent since the last request for confirmation */
};

struct migration_streams {
    struct rt *rt;
    struct migration_source *m;
    struct rt_stream *first; /* keeps the target waiting until a stream has joined */
    struct paths paths;      /* numbered as the target's addresses */
    struct migration_nic nics[MIGRATION_ADDRESSES_MAX];
    uint32_t usable_paths, failed_paths;
    uint32_t heard_path; /* the path on which the last answer came */
    struct jobs queue, spare;
    uint32_t unconfirmed;
    uint64_t pass;
    enum { STREAMS_SEND, STREAMS_CONFIRM, STREAMS_CHOOSE, STREAMS_STOP } phase;
    enum rt_error last_error; /* the last error of any connection */
    bool has_failed;
    struct migration_message refusal; /* DISCARDED, if the target has said why */
    struct rt_condition work, done;
    uint32_t count, running, joined;
    struct stream each[MIGRATION_STREAMS_MAX];
};

static void push(struct jobs *jobs, struct job *job)
{
    job->next = NULL;
    *(jobs->count++ > 0 ? &jobs->last->next : &jobs->first) = job;
    jobs->last = job;
}

static struct job *pop(struct jobs *jobs)
{
    struct job *job = jobs->first;
    jobs->first = job->next;
    jobs->count--;
    return job;
}

/* Releases the job's data and keeps the job for reuse. Signals `done` if it was the last
 * unconfirmed one. */
static void finish_job(struct migration_streams *all, struct job *job)
{
    migration_release_batch(all->rt, &job->batch);
    if (job->state != NULL) {
        rt_free(all->rt, job->state);
        job->state = NULL;
    }
    job->is_repeated = false;
    push(&all->spare, job);
    if (--all->unconfirmed == 0) {
        rt_signal(all->rt, &all->done);
    }
}

/* ---- a stream ---- */

static void read_meter(struct stream *stream)
{
    stream->meter.until = migration_sender_usage(stream->all->m);
    stream->meter.until.used_ns[MIGRATION_LIMIT_THREAD] = stream->busy_ns;
}

static void record_stream(struct stream *stream)
{
    read_meter(stream);
    migration_meter_record(stream->all->rt, &stream->meter, stream->all->m->order.request,
                           PACKED_AT_SOURCE);
}

RT_BLOCKS static enum rt_error say(struct stream *stream, enum migration_message_type type,
                                   uint64_t argument)
{
    return migration_say(stream->all->rt, stream->connection, type, stream->all->m->id, argument,
                         RT_FOREVER);
}

/* Receives an answer, which must have this type and argument. Returns DENIED if the target has
 * given the migration up. */
RT_BLOCKS static enum rt_error hear(struct stream *stream, enum migration_message_type type,
                                    uint64_t argument)
{
    struct migration_streams *all = stream->all;
    struct migration_message answer;
    enum rt_error err = migration_receive(all->rt, stream->connection, &answer, RT_FOREVER);
    if (err != RT_OK) {
        return err;
    }
    if (answer.type == MIGRATION_DISCARDED) {
        all->refusal = answer.argument != 0 || all->last_error == RT_OK ? answer : all->refusal;
        return RT_DENIED;
    }
    all->heard_path = stream->path;
    stream->known_rest = all->paths.each[stream->path].rests_until;
    return answer.type == type && answer.id == all->m->id && answer.argument == argument
               ? RT_OK
               : RT_INVALID;
}

/* Asks the target to confirm all that was sent on the stream, without waiting for the answer. */
RT_BLOCKS static enum rt_error ask(struct stream *stream)
{
    if (stream->unasked > 0) {
        stream->held.last->is_followed_by_ask = true;
        stream->unasked = 0;
    }
    return say(stream, MIGRATION_ROUND_END, stream->pass);
}

/* Receives the answer to the stream's oldest request for confirmation, and finishes the jobs
 * that it covers. */
RT_BLOCKS static enum rt_error take_confirmation(struct stream *stream)
{
    uint32_t count = 0;
    for (const struct job *job = stream->held.first; job != NULL;
         job = job->is_followed_by_ask ? NULL : job->next) {
        stream->entries_confirmed += job->batch.count;
        count++;
    }
    enum rt_error err = hear(stream, MIGRATION_ROUND_OK, stream->entries_confirmed);
    for (; err == RT_OK && count > 0; count--) {
        finish_job(stream->all, pop(&stream->held));
        stream->failures = 0;
        stream->all->failed_paths = 0;
    }
    return err;
}

/* Returns when the target has answered, and the stream holds nothing. */
RT_BLOCKS static enum rt_error settle(struct stream *stream)
{
    enum rt_error err = stream->unasked > 0 || stream->held.count == 0 ? ask(stream) : RT_OK;
    do {
        err = err != RT_OK ? err : take_confirmation(stream);
    } while (err == RT_OK && stream->held.count > 0);
    return err;
}

RT_BLOCKS static enum rt_error write_job(struct stream *stream, const struct job *job)
{
    struct migration_source *m = stream->all->m;
    struct rt *rt = stream->all->rt;
    if (job->state != NULL) {
        const struct migration_message state = {
            .type = MIGRATION_STATE, .id = m->id, .length = job->state_length};
        return migration_send(rt, stream->connection, &state, job->state, RT_FOREVER);
    }
    const uint64_t bytes = migration_batch_bytes(&job->batch);
    if (job->is_repeated) {
        (void)migration_sender_book(m->service, bytes);
    }
    migration_sender_charge(m, &job->batch, stream->all->nics[stream->path].has_rdma);
    enum rt_error err =
        migration_write_batch(rt, stream->connection, m->id, &job->batch, RT_FOREVER);
    stream->meter.bytes += bytes;
    stream->busy_ns = rt_busy(rt);
    return err;
}

/* Sends the first queued job, which the stream holds until it is confirmed. Every ASK_BATCHES jobs
 * it asks for a confirmation and reads those that have arrived, waiting if it holds too many
 * jobs. */
RT_BLOCKS static enum rt_error send_next(struct stream *stream)
{
    struct migration_streams *all = stream->all;
    struct job *job = pop(&all->queue);
    enum rt_error err = RT_OK;
    job->is_followed_by_ask = false;
    push(&stream->held, job);
    stream->unasked++;
    if (all->queue.count == all->count) {
        rt_signal(all->rt, &all->done);
    }
    if (stream->pass != all->pass) {                 /* T3 */
        RT_ASSERT(all->rt, stream->held.count == 1); /* T2 */
        stream->pass = all->pass;
        err = say(stream, MIGRATION_PASS, stream->pass);
    }
    err = err != RT_OK ? err : write_job(stream, job);
    if (err != RT_OK || stream->unasked < ASK_BATCHES) {
        return err;
    }
    err = ask(stream);
    while (err == RT_OK && stream->held.count > 0 &&
           (stream->held.count >= HELD_BATCHES_MAX ||
            rt_readable(all->rt, stream->connection) >= MIGRATION_HEADER_BYTES)) {
        err = take_confirmation(stream);
    }
    return err;
}

/* Waits for the target's confirmation on this stream. If no other stream was first, makes its
 * connection the migration's own and stops all streams. */
RT_BLOCKS static enum rt_error offer_connection(struct stream *stream)
{
    struct migration_streams *all = stream->all;
    enum rt_error err = settle(stream);
    if (err == RT_OK && all->phase == STREAMS_CHOOSE) {
        all->phase = STREAMS_STOP;
        all->m->stream = stream->connection;
        stream->connection = NULL;
        rt_signal(all->rt, &all->done);
    }
    return err;
}

/* Returns whether another stream has failed on this stream's path since the last answer. The
 * stream then asks for a confirmation before it takes more jobs. */
static bool is_in_doubt(const struct stream *stream)
{
    return stream->all->paths.each[stream->path].rests_until != stream->known_rest;
}

/* Sends queued jobs and collects confirmations until the streams stop or this one fails. While
 * idle, it periodically checks that the target answers. */
RT_BLOCKS static enum rt_error carry(struct stream *stream)
{
    struct migration_streams *all = stream->all;
    const rt_time idle_ns = all->m->order.policy.silence_timeout_ns / ASKS_PER_TIMEOUT;
    enum rt_error err = RT_OK;
    while (err == RT_OK && all->phase != STREAMS_STOP) {
        if (all->queue.count > 0 && !is_in_doubt(stream)) {
            err = send_next(stream);
        } else if (all->phase == STREAMS_CHOOSE) {
            err = offer_connection(stream);
        } else if (is_in_doubt(stream) ||
                   (all->phase == STREAMS_CONFIRM && stream->held.count > 0)) {
            rt_signal(all->rt, &all->work); /* in case it was woken for a batch */
            err = settle(stream);
        } else {
            err = rt_wait(all->rt, &all->work, rt_now(all->rt) + idle_ns);
            err = err == RT_TIMED_OUT ? settle(stream) : err;
        }
    }
    return err;
}

/* Connects the stream over its path, and waits for the target to accept it. The first stream to
 * succeed closes the migration's initial connection. */
RT_BLOCKS static enum rt_error join(struct stream *stream)
{
    struct migration_streams *all = stream->all;
    const struct migration_source *m = all->m;
    struct rt *rt = all->rt;
    const struct rt_address address = m->order.target.addresses[stream->path];
    const uint64_t workers = (m->order.compress_workers + all->count - 1) / all->count;
    stream->meter.ip4 = address.ip4;
    record_stream(stream);
    enum rt_error err =
        rt_connect(rt, address, rt_now(rt) + migration_connect_ns(m), &stream->connection);
    if (err != RT_OK) {
        return err;
    }
    rt_set_patience(rt, stream->connection, m->order.policy.silence_timeout_ns);
    rt_delay_keep_alive(rt, stream->connection, m->order.policy.silence_timeout_ns);
    err = say(stream, MIGRATION_JOIN,
              (uint64_t)stream->meter.number << MIGRATION_NUMBER_SHIFT |
                  workers << MIGRATION_WORKERS_SHIFT |
                  (all->nics[stream->path].has_rdma ? MIGRATION_BY_RDMA : 0));
    err = err != RT_OK ? err : hear(stream, MIGRATION_RESERVED, 0);
    stream->has_joined = err == RT_OK;
    all->joined += stream->has_joined;
    if (stream->has_joined && all->first != NULL) {
        rt_close(rt, all->first);
        all->first = NULL;
    }
    return err;
}

/* Closes the stream's connection, and queues its unconfirmed jobs to be sent again (T1). */
static void leave(struct stream *stream)
{
    struct migration_streams *all = stream->all;
    while (stream->held.count > 0) {
        struct job *job = pop(&stream->held);
        if (RT_PLANTED(broken_stream_forgotten)) {
            all->m->entries_sent -= job->batch.count;
            finish_job(all, job);
            continue;
        }
        job->is_repeated = true;
        push(&all->queue, job);
        rt_signal(all->rt, &all->work);
    }
    if (stream->connection != NULL) {
        rt_close(all->rt, stream->connection);
        stream->connection = NULL;
    }
    all->joined -= stream->has_joined;
    stream->has_joined = false;
    stream->pass = stream->entries_confirmed = stream->unasked = 0;
    paths_give_back(&all->paths, stream->path);
}

/* Counts a stream's failure, and fails the migration if T4 says so. Returns whether the stream
 * tries again. A reset does not count against the path. */
static bool note_failure(struct stream *stream, enum rt_error err)
{
    struct migration_streams *all = stream->all;
    if (err == RT_TIMED_OUT || err == RT_UNREACHABLE || err == RT_REFUSED) {
        paths_fail(&all->paths, stream->path, rt_now(all->rt));
        all->failed_paths |= 1U << stream->path;
    }
    const bool gives_up = ++stream->failures > all->paths.count + FAILURES_MAX;
    all->running -= gives_up;
    all->last_error = err != RT_DENIED ? err : all->last_error;
    if (err == RT_DENIED || all->running == 0 ||
        (all->joined == 0 && all->failed_paths == all->usable_paths)) {
        all->has_failed = true;
        all->phase = STREAMS_STOP;
        rt_signal(all->rt, &all->done);
    }
    return !gives_up && !all->has_failed;
}

/* Connects a stream and sends jobs on it. After a failure it reconnects over the best path, until
 * it gives up or the streams stop. */
RT_BLOCKS static void run_stream(struct rt *rt, void *context)
{
    struct stream *stream = context;
    struct migration_streams *all = stream->all;
    for (;;) {
        enum rt_error err = join(stream);
        err = err != RT_OK ? err : carry(stream);
        if (all->phase != STREAMS_STOP && stream->has_joined) {
            RT_SOMETIMES(stream->held.count > 0, "a stream breaks with pages under way");
            stream->meter.broke = true;
            record_stream(stream);
        }
        leave(stream);
        if (all->phase == STREAMS_STOP || !note_failure(stream, err)) {
            return;
        }
        stream->path = paths_take(&all->paths, paths_best(&all->paths, rt_now(rt)));
    }
}

/* ---- paths ---- */

/* Adds a path for each address of the target, ranked by the local NIC. Without SMB, only the
 * address of the first connection is usable. */
static void find_paths(struct migration_streams *all)
{
    const struct migration_source *m = all->m;
    const struct migration_peer *target = &m->order.target;
    for (uint32_t i = 0; i < target->address_count; i++) {
        all->nics[i] = migration_nic_towards(&m->transport, target->addresses[i].ip4);
    }
    for (uint32_t i = 0; i < target->address_count; i++) {
        const bool is_usable = m->transport.is_smb || i == m->address;
        uint32_t rank = 0;
        for (uint32_t other = 0; other < target->address_count; other++) {
            rank += migration_nic_is_better(&all->nics[other], &all->nics[i]);
        }
        paths_add(&all->paths, is_usable ? target->addresses[i].ip4 : 0, rank);
        all->usable_paths |= (uint32_t)is_usable << i;
        if (i < m->address) { /* the first connection has tried it */
            paths_fail(&all->paths, i, rt_now(all->rt));
        }
    }
}

/* Spreads the streams evenly over the NICs of the best paths. The streams of a path are
 * consecutive, and so are their ports, by which a team distributes them. */
static void place_streams(struct migration_streams *all)
{
    const uint32_t best = paths_best(&all->paths, rt_now(all->rt));
    uint32_t members = 0;
    uint32_t usual = 0;
    for (uint32_t rest = best; rest != 0; rest &= rest - 1) {
        const struct migration_nic *nic = &all->nics[__builtin_ctz(rest)];
        members += nic->members;
        usual += migration_nic_streams(nic);
    }
    uint32_t wanted = all->m->transport.streams > 0 ? all->m->transport.streams : usual;
    wanted = wanted < MIGRATION_STREAMS_MAX ? wanted : MIGRATION_STREAMS_MAX;
    for (uint32_t rest = best, passed = 0; rest != 0; rest &= rest - 1) {
        passed += all->nics[__builtin_ctz(rest)].members;
        for (; all->count * members < wanted * passed; all->count++) {
            all->each[all->count] =
                (struct stream){.all = all,
                                .path = paths_take(&all->paths, 1U << __builtin_ctz(rest)),
                                .meter.number = all->count + 1};
        }
    }
}

/* ---- the migration's task ---- */

enum rt_error migration_streams_start(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    struct migration_streams *all = rt_alloc(rt, sizeof *all);
    if (all == NULL) {
        return migration_source_lacks_memory(m);
    }
    all->rt = rt;
    all->m = m;
    all->pass = 1;
    all->first = m->stream;
    m->stream = NULL;
    m->streams = all;
    find_paths(all);
    place_streams(all);
    for (struct stream *stream = all->each; stream < all->each + all->count; stream++) {
        all->running +=
            rt_spawn(rt, "migration-stream", run_stream, stream, &stream->task) == RT_OK;
    }
    return all->running > 0 ? RT_OK : migration_source_lacks_memory(m);
}

void migration_streams_connections(const struct migration_streams *all,
                                   const struct rt_stream *out[MIGRATION_STREAMS_MAX])
{
    for (uint32_t i = 0; i < all->count; i++) {
        out[i] = all->each[i].has_joined ? all->each[i].connection : NULL;
    }
}

uint32_t migration_streams_count(const struct migration_streams *all)
{
    return all->count;
}

/* Returns RT_OK if the migration may go on. Otherwise sets the reason, and returns UNREACHABLE if
 * the streams have failed, or the error of migration_source_wanted. */
static enum rt_error check(const struct migration_streams *all)
{
    if (!all->has_failed) {
        return migration_source_wanted(all->m);
    }
    if (all->refusal.type == MIGRATION_DISCARDED) {
        migration_source_discarded(all->m, all->refusal.argument);
    } else {
        migration_source_why(all->m, REASON(UNREACHABLE, "all streams broke: "),
                             all->last_error == RT_TIMED_OUT
                                 ? all->m->silence
                                 : format_error_reason(all->last_error));
    }
    return RT_UNREACHABLE;
}

RT_BLOCKS static enum rt_error await_streams(struct migration_streams *all)
{
    const rt_time look_at = rt_now(all->rt) + LOOK_NS;
    (void)!rt_wait(all->rt, &all->done,
                   look_at < all->m->give_up_at ? look_at : all->m->give_up_at);
    return check(all);
}

/* Queues an empty job, which the caller must fill in before it blocks. Returns NULL if out of
 * memory. */
static struct job *queue_job(struct migration_streams *all)
{
    struct job *job = all->spare.count > 0 ? pop(&all->spare) : rt_alloc(all->rt, sizeof *job);
    if (job != NULL) {
        push(&all->queue, job);
        all->unconfirmed++;
        rt_signal(all->rt, &all->work);
    }
    return job;
}

enum rt_error migration_streams_put(struct migration_streams *all, struct migration_batch *batch)
{
    struct job *job = queue_job(all);
    if (job == NULL) {
        return migration_source_lacks_memory(all->m);
    }
    migration_move_batch(&job->batch, batch);
    enum rt_error err = check(all);
    while (err == RT_OK && all->queue.count >= QUEUED_PER_STREAM * all->count) {
        err = await_streams(all);
    }
    return err;
}

/* Sets each connection's timeout. It is shorter if an idle path could carry the connection's
 * pages, so that the round need not wait for the whole timeout. */
static void set_patience(struct migration_streams *all)
{
    const rt_time silence_ns = all->m->order.policy.silence_timeout_ns;
    uint32_t idle_paths = 0;
    for (const struct stream *stream = all->each; stream < all->each + all->count; stream++) {
        idle_paths |= stream->has_joined && stream->held.count == 0 ? 1U << stream->path : 0;
    }
    for (const struct stream *stream = all->each; stream < all->each + all->count; stream++) {
        const uint64_t bps = all->nics[stream->path].bps;
        const rt_time lag_ns = LAG_NS + migration_policy_pace_ns(bps, all->count * TURN_BYTES);
        const bool lags = stream->held.count > 0 && (idle_paths & ~(1U << stream->path)) != 0 &&
                          bps > 0 && lag_ns < silence_ns;
        if (stream->has_joined) {
            rt_set_patience(all->rt, stream->connection, lags ? lag_ns : silence_ns);
        }
    }
}

enum rt_error migration_streams_confirm(struct migration_streams *all)
{
    enum rt_error err = check(all);
    if (err == RT_OK && all->unconfirmed > 0) {
        all->phase = STREAMS_CONFIRM;
        rt_signal_all(all->rt, &all->work);
    }
    while (err == RT_OK && all->unconfirmed > 0) {
        err = await_streams(all);
        set_patience(all);
    }
    if (err == RT_OK) {
        all->phase = STREAMS_SEND;
        all->pass++; /* T2 */
    }
    return err;
}

enum rt_error migration_streams_put_state(struct migration_streams *all, void *state,
                                          uint32_t length)
{
    enum rt_error err = migration_streams_confirm(all);
    struct job *job = err == RT_OK ? queue_job(all) : NULL;
    if (job == NULL) {
        rt_free(all->rt, state);
        return err != RT_OK ? err : migration_source_lacks_memory(all->m);
    }
    job->state = state;
    job->state_length = length;
    return RT_OK;
}

void migration_streams_record(struct migration_streams *all)
{
    for (uint32_t i = 0; i < all->count; i++) {
        record_stream(&all->each[i]);
    }
}

enum rt_error migration_streams_choose(struct migration_streams *all)
{
    RT_ASSERT(all->rt, all->unconfirmed == 0);
    enum rt_error err = check(all);
    if (err == RT_OK) {
        all->phase = STREAMS_CHOOSE;
        rt_signal_all(all->rt, &all->work);
    }
    while (err == RT_OK && all->m->stream == NULL) {
        err = await_streams(all);
    }
    return err;
}

void migration_streams_stop(struct migration_source *m)
{
    struct migration_streams *all = m->streams;
    if (all == NULL) {
        return;
    }

    struct rt *rt = all->rt;
    all->phase = STREAMS_STOP;
    for (uint32_t i = 0; i < all->count; i++) {
        if (all->each[i].task != NULL) {
            rt_cancel(rt, all->each[i].task);
            /* The task is cancelled, so this wait ends. */
            enum rt_error err = rt_join(rt, all->each[i].task, RT_FOREVER);
            RT_ASSERT(rt, err == RT_OK); /* nobody cancels a migration's task */
        }
    }

    while (all->queue.count > 0) {
        finish_job(all, pop(&all->queue));
    }
    RT_ASSERT(rt, all->unconfirmed == 0); /* T1 */
    while (all->spare.count > 0) {
        rt_free(rt, pop(&all->spare));
    }

    m->stream = all->first != NULL ? all->first : m->stream;
    if (m->stream == NULL && !all->has_failed) {
        (void)!rt_connect(rt, m->order.target.addresses[all->heard_path],
                          rt_now(rt) + MIGRATION_ASK_NS, &m->stream);
    }

    m->streams = NULL;
    rt_free(rt, all);
}
