/* cluster/pool/ceph_server.c - a primary's sessions with the clients of its stripe (ceph.h R7, R8).
 *
 * Nothing blocks between the admission of a write and its claim, and claims that overlap take turns
 * (pool.h P8). So a write of a closed session or a blocked user never lands after a later request. */
#include "cluster/pool/pool_parts.h"

#include "rt/basics.h"
#include "rt/thresholds.h"

#define PATIENCE_NS (10 * RT_S) /* The longest wait for an epoch or a blocklist. */

struct ceph_session {
    struct pool_volume *stripe;
    struct csv_channel *channel; /* NULL for this node's own client */
    uint32_t member;
    uint64_t epoch; /* 0 until the greeting is answered */
    bool is_closed;
    uint32_t jobs;
    struct rt_condition job_ended;
};

struct ceph_job {
    struct ceph_session *session;
    struct csv_message request;
};

uint64_t ceph_open_epoch(const struct pool_volume *stripe)
{
    const struct mirrored *mirror = stripe->mirror;
    return mirror != NULL && mirror->is_serving && !mirror->is_over && !stripe->ceph->is_closing
               ? mirror->epoch
               : 0;
}

/* ---- requests ---- */

static bool is_open(const struct ceph_session *session)
{
    return !session->is_closed && session->epoch == ceph_open_epoch(session->stripe);
}

/* Waits until the request may run. Returns DENIED if its user is blocked, and RESET if the session
 * has to end. */
RT_BLOCKS static enum rt_error admit(const struct ceph_session *session,
                                     const struct csv_message *request)
{
    const struct pool_volume *stripe = session->stripe;
    const struct ceph_blocklist *blocked =
        &(stripe - pool_shape_of(stripe)->stripe)->ceph->blocklist;
    const rt_time deadline = rt_now(stripe->service->rt) + PATIENCE_NS;
    while (is_open(session) && blocked->version < request->serial &&
           ceph_wait(stripe->service, deadline)) {
    }
    if (blocked->version < request->serial || !ceph_await_hosts(stripe->mirror) ||
        !is_open(session)) {
        return RT_RESET;
    }

    const bool is_blocked = (request->epoch != 0 && request->epoch < blocked->epoch) ||
                            (request->incarnation != 0 &&
                             request->incarnation <= blocked->incarnations[session->member]);
    RT_SOMETIMES(is_blocked, "a primary refuses a blocked client");
    return is_blocked ? RT_DENIED : RT_OK;
}

/* Admits and runs a request. Fails like ceph_send. */
RT_BLOCKS static enum rt_error run(const struct ceph_session *session,
                                   const struct csv_message *request, struct rt_disk_request *io)
{
    struct pool_volume *stripe = session->stripe;
    if (!is_open(session)) {
        return RT_RESET;
    }

    stripe->ceph->running++;
    enum rt_error err = admit(session, request);
    if (err == RT_OK) {
        err = mirrored_run(stripe->mirror, io);
        if (err == RT_RESET) {
            mirrored_fail(
                stripe->mirror); /* A cancelled write may have reached only some copies. */
        }
    }
    RT_ASSERT(stripe->service->rt, stripe->ceph->running > 0 && stripe->mirror != NULL);
    if (--stripe->ceph->running == 0 && stripe->ceph->is_closing) {
        ceph_changed(stripe->service);
    }
    return err;
}

enum rt_error ceph_serve_here(struct pool_volume *stripe, uint64_t epoch,
                              const struct csv_message *request, struct rt_disk_request *io)
{
    const struct ceph_session session = {
        .stripe = stripe, .member = stripe->service->self, .epoch = epoch};
    return run(&session, request, io);
}

/* ---- sessions ---- */

/* Closes a session, unless it is NULL or closed. Its running requests go on. */
static void close_session(struct ceph_session *session)
{
    if (session != NULL && !session->is_closed) {
        session->is_closed = true;
        session->stripe->ceph->sessions[session->member] = NULL;
        csv_channel_close(session->stripe->service->rt, session->channel);
    }
}

void ceph_review_sessions(struct pool_volume *stripe)
{
    for (uint32_t member = 0; member < MEMBERS_MAX; member++) {
        struct ceph_session *session = stripe->ceph->sessions[member];
        if (session != NULL && session->epoch != 0 &&
            (!is_open(session) || ceph_is_silent(stripe->service, member))) {
            close_session(session);
        }
    }
}

/* Runs one request of a session, sends the reply, and frees the job. */
RT_BLOCKS static void run_job(struct rt *rt, void *context)
{
    struct ceph_job *job = context;
    struct ceph_session *session = job->session;
    struct rt_disk_request io = {.op = (enum rt_disk_op)job->request.io,
                                 .sector = job->request.sector,
                                 .sectors = job->request.sectors,
                                 .slices = job->request.data};
    rt_serves(rt, rt_reply_on(session->channel->stream));
    const enum rt_error err = run(session, &job->request, &io);
    job->request.data = io.slices;

    const bool has_data = io.op == RT_DISK_READ && err == RT_OK;
    const struct csv_message reply = {.op = CSV_REPLY,
                                      .tag = job->request.tag,
                                      .error = err,
                                      .flags = io.allocated ? CSV_FLAG_ALLOCATED : 0,
                                      .sectors = io.allocated_sectors,
                                      .data = has_data ? io.slices : (struct rt_slices){0},
                                      .data_bytes = has_data ? io.sectors * POOL_SECTOR_BYTES : 0};
    if (err == RT_RESET || session->is_closed ||
        csv_send(rt, session->channel, &reply, rt_now(rt) + POOL_DRIVE_NS) != RT_OK) {
        close_session(session);
    }

    csv_message_release(rt, &job->request);
    rt_free(rt, job);
    session->jobs--;
    if (--session->stripe->ceph->jobs[session->member] == 0 && session->is_closed) {
        ceph_changed(session->stripe->service);
    }
    rt_signal(rt, &session->job_ended);
}

/* Receives a request and starts its job. Returns false if the session has to end. */
RT_BLOCKS static bool take_request(struct rt *rt, struct ceph_session *session)
{
    struct csv_message request;
    /* The wait ends when either side closes the session. */
    if (csv_receive(rt, session->channel, &request, RT_FOREVER) != RT_OK) {
        return false;
    }
    struct ceph_job *job = request.op == CSV_CEPH_IO ? rt_alloc(rt, sizeof *job) : NULL;
    if (job == NULL || !spawn_detached(rt, "ceph request", run_job, job)) {
        rt_free(rt, job);
        csv_message_release(rt, &request);
        return false;
    }
    *job = (struct ceph_job){session, request};
    session->jobs++;
    session->stripe->ceph->jobs[session->member]++;
    return true;
}

/* Waits until the session has fewer than `limit` jobs. */
RT_BLOCKS static void await_jobs(struct rt *rt, struct ceph_session *session, uint64_t limit)
{
    while (session->jobs >= limit) {
        /* A job ends with its request, or with the epoch. Nobody cancels this task. */
        const enum rt_error err = rt_wait(rt, &session->job_ended, RT_FOREVER);
        RT_ASSERT(rt, err == RT_OK);
    }
}

/* Returns the epoch in which a new session may begin now, or 0. It waits for the requests of the
 * member's earlier sessions, or a client that keeps reconnecting would queue them without a limit. */
static uint64_t epoch_for(const struct ceph_session *session)
{
    return session->stripe->ceph->jobs[session->member] == 0 ? ceph_open_epoch(session->stripe) : 0;
}

void ceph_serve_client(struct pool_service *service, struct csv_channel *channel,
                       const struct csv_message *greeting)
{
    struct rt *rt = service->rt;
    if (!pool_is_ceph(service) || greeting->volume >= service->layout->mirror_count) {
        return;
    }
    struct pool_volume *stripe = &service->volumes[greeting->volume];
    struct ceph_session session = {
        .stripe = stripe, .channel = channel, .member = (uint32_t)greeting->member};
    close_session(stripe->ceph->sessions[session.member]);
    stripe->ceph->sessions[session.member] = &session;

    const rt_time deadline = rt_now(rt) + PATIENCE_NS;
    while (epoch_for(&session) == 0 && !session.is_closed && ceph_wait(service, deadline)) {
    }
    session.epoch = epoch_for(&session);
    const struct csv_message reply = {.op = CSV_REPLY, .bytes = session.epoch};
    bool goes_on = session.epoch != 0 && !session.is_closed &&
                   csv_send(rt, channel, &reply, rt_now(rt) + POOL_STEP_NS) == RT_OK;

    while (goes_on) {
        goes_on = take_request(rt, &session);
        await_jobs(rt, &session, rt_threshold(rt, RT_THRESHOLD_VOLUME_REQUESTS));
    }
    close_session(&session);
    /* NOLINTNEXTLINE(clang-analyzer-core.StackAddressEscape): a closed session is not listed. */
    await_jobs(rt, &session, 1);
}
