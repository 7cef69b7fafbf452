/* cluster/volumes/csv_server.c - the coordinator's sessions with members, and their requests. */
#include "cluster/volumes/csv_coordinator.h"

#include "rt/thresholds.h"

#define BACKLOG 256u

/* ---- sessions ------------------------------------------------------------------------------- */

static struct csv_client *client_of(const struct csv_session *session)
{
    return &session->coordinator->clients[session->member];
}

/* Closes a session's connections and detaches it from its member, without waiting for its requests
 * or freeing it. Does nothing if it is NULL or closed. */
static void close_session(struct csv_session *session)
{
    if (session == NULL || session->closed) {
        return;
    }
    struct csv_volume *volume = session->coordinator->volume;
    RT_ASSERT(volume->rt, client_of(session)->session == session); /* C3: one for each member */
    session->closed = true;
    client_of(session)->session = NULL;
    client_of(session)->ending += session->running;
    for (uint32_t i = 0; i < PATHS_MAX; i++) {
        csv_channel_close(volume->rt, &session->lanes[i]);
    }
    csv_changed(volume);
}

static void note_fenced(struct csv_client *client, uint64_t incarnation)
{
    if (incarnation > client->fenced_up_to && !RT_PLANTED(fenced_node_is_carried)) {
        RT_REACHED("the coordinator learns that a node is fenced");
        client->fenced_up_to = incarnation;
    }
}

void csv_sessions_review(struct csv_coordinator *coordinator)
{
    const struct csv_service *service = coordinator->volume->service;
    for (uint32_t member = 0; member < service->member_count; member++) {
        struct csv_client *client = &coordinator->clients[member];
        note_fenced(client, members_fenced_up_to(service->members, member));
        if (coordinator->stopping || client->incarnation <= client->fenced_up_to) {
            close_session(client->session);
        }
    }
}

/* Waits until this node has mounted the volume for `epoch`, since a member may learn of the
 * epoch earlier. Returns NULL if that does not happen. */
RT_BLOCKS static struct csv_coordinator *await_mount(struct csv_volume *volume, uint64_t epoch)
{
    rt_time deadline = rt_now(volume->rt) + CSV_STEP_NS;
    while (volume->mounted == NULL || volume->mounted->epoch != epoch) {
        if (volume->role.epoch > epoch ||
            rt_wait(volume->rt, &volume->changed, deadline) != RT_OK) {
            return NULL;
        }
    }
    return volume->mounted->stopping ? NULL : volume->mounted;
}

static bool is_newest(const struct csv_client *client, const struct csv_message *attach)
{
    return attach->incarnation > client->fenced_up_to &&
           (attach->incarnation > client->incarnation ||
            (attach->incarnation == client->incarnation && attach->serial > client->serial));
}

struct csv_session *csv_session_open(struct csv_volume *volume, struct csv_message *attach)
{
    struct csv_coordinator *coordinator = await_mount(volume, attach->epoch);
    if (coordinator == NULL || !is_newest(&coordinator->clients[attach->member], attach)) {
        return NULL;
    }

    struct csv_session *session = rt_alloc(volume->rt, sizeof *session);
    if (session == NULL) {
        return NULL;
    }

    *session = (struct csv_session){.coordinator = coordinator, .member = (uint32_t)attach->member};
    struct csv_client *client = client_of(session);
    coordinator->users++;
    close_session(client->session);
    client->session = session;
    client->incarnation = attach->incarnation;
    client->serial = attach->serial;
    client->reported = false;

    enum rt_error err = RT_OK;
    while (client->ending > 0 && !session->closed && err == RT_OK) {
        /* Wait until the requests of the member's earlier sessions have ended. */
        err = csv_coordinator_wait(coordinator, RT_FOREVER);
    }
    if (err != RT_OK || session->closed) {
        csv_session_end(session);
        return NULL;
    }

    RT_ASSERT(volume->rt, client->session == session && !client->reported); /* C2 */
    rt_free(volume->rt, client->maps);
    client->maps = attach->list;
    client->map_count = attach->list_count;
    client->reported = true;
    attach->list = NULL;
    csv_changed(volume);
    return session;
}

/* Waits until one of the session's requests or lanes has ended. */
RT_BLOCKS static void await_an_end(struct csv_session *session)
{
    struct rt *rt = session->coordinator->volume->rt;
    enum rt_error err = rt_wait(rt, &session->ended, RT_FOREVER);
    RT_ASSERT(rt, err == RT_OK);
}

void csv_session_end(struct csv_session *session)
{
    struct csv_volume *volume = session->coordinator->volume;
    close_session(session);
    while (session->running > 0 || session->joined > 0) {
        await_an_end(session);
    }
    RT_ASSERT(volume->rt, session->closed && session->coordinator->users > 0);
    session->coordinator->users--;
    rt_free(volume->rt, session);
    csv_changed(volume);
}

/* ---- requests ------------------------------------------------------------------------------- */

/* Runs a redirected request on the LUN, without caching (C4). */
RT_BLOCKS static enum rt_error carry(struct csv_coordinator *coordinator,
                                     const struct csv_message *request, struct csv_message *reply)
{
    struct rt_disk_request io = {.op = (enum rt_disk_op)request->io,
                                 .fua = (request->flags & CSV_FLAG_FUA) != 0,
                                 .sector = request->sector,
                                 .sectors = request->sectors,
                                 .slices = request->data};
    enum rt_error err = RT_PLANTED(redirected_flush_dropped) && io.op == RT_DISK_FLUSH
                            ? RT_OK
                            : csv_coordinator_run(coordinator, &io);
    RT_ASSERT(coordinator->volume->rt,
              coordinator->users > 0); /* C4: its session lasts until the array answers */
    if (io.op == RT_DISK_READ) {
        reply->data = io.slices;
        reply->data_bytes = err == RT_OK ? io.sectors * 512 : 0;
    }
    reply->flags = io.allocated ? CSV_FLAG_ALLOCATED : 0;
    reply->sectors = io.allocated_sectors;
    reply->bytes =
        coordinator->volume->settings->writes_through ? 0 : lun_logins(coordinator->volume->lun);
    return err == RT_NO_MEMORY ? RT_RESET : err; /* the node repeats it in a new session */
}

/* Removes a reservation key of the session's own member from the LUN. Returns INVALID if the key is
 * another member's, or the volume is not on a LUN. */
RT_BLOCKS static enum rt_error preempt(const struct csv_session *session, uint64_t key)
{
    struct csv_volume *volume = session->coordinator->volume;
    if (fence_key_member(key) != session->member || !csv_is_on_lun(volume)) {
        return RT_INVALID;
    }
    return lun_preempt(volume->rt, volume->lun, key, rt_now(volume->rt) + CSV_STEP_NS);
}

/* Ends the redirected I/O of all members that an OPEN request lists as fenced (C5). */
RT_BLOCKS static enum rt_error end_fenced(const struct csv_session *session,
                                          const struct csv_message *open)
{
    struct csv_coordinator *coordinator = session->coordinator;
    enum rt_error err = RT_OK;
    for (uint32_t member = 0; member < open->list_count; member++) {
        note_fenced(&coordinator->clients[member], open->list[member]);
    }
    csv_sessions_review(coordinator);
    for (uint32_t member = 0; member < MEMBERS_MAX; member++) {
        while (coordinator->clients[member].ending > 0 && err == RT_OK) {
            /* Wait until the requests of the member's closed sessions have ended. */
            err = session->closed ? RT_RESET : csv_coordinator_wait(coordinator, RT_FOREVER);
        }
    }
    const struct csv_volume *volume = coordinator->volume;
    if (err == RT_OK && !coordinator->stopping && volume->kind->confirm != NULL) {
        err = volume->kind->confirm(volume->medium);
    }
    return coordinator->stopping ? RT_RESET : err;
}

RT_BLOCKS static enum rt_error dispatch(struct csv_session *session,
                                        const struct csv_message *request,
                                        struct csv_message *reply)
{
    switch (request->op) {
    case CSV_IO:
        return carry(session->coordinator, request, reply);
    case CSV_FENCE:
        return preempt(session, request->key);
    case CSV_SAVE:
        return csv_backup_admit_write(session, request);
    case CSV_CHANGES:
        return csv_backup_take_changes(session, request, reply);
    case CSV_FROZEN:
        csv_backup_frozen(session, request);
        return RT_OK;
    case CSV_OPEN:
        return end_fenced(session, request) == RT_OK ? csv_metadata_serve(session, request, reply)
                                                     : RT_RESET;
    default:
        return csv_metadata_serve(session, request, reply);
    }
}

static void end_request(struct csv_session *session)
{
    struct csv_volume *volume = session->coordinator->volume;
    RT_ASSERT(volume->rt, session->running > 0);
    RT_ASSERT(volume->rt,
              !session->closed || client_of(session)->ending >= session->running); /* C5 */
    session->running--;
    rt_signal_all(volume->rt, &session->ended);
    if (session->closed && --client_of(session)->ending == 0) {
        csv_changed(volume);
    }
}

bool csv_session_serve(struct csv_session *session, const struct csv_message *request,
                       struct csv_message *reply)
{
    *reply = (struct csv_message){.op = CSV_REPLY, .tag = request->tag};
    if (session->closed) {
        return false;
    }
    const struct csv_client *client = client_of(session);
    RT_ASSERT(session->coordinator->volume->rt,
              client->incarnation > client->fenced_up_to); /* C5 */
    session->running++;
    reply->error = dispatch(session, request, reply);
    if (reply->error == RT_RESET) {
        csv_message_release(session->coordinator->volume->rt, reply);
        close_session(session);
    }
    end_request(session);
    return reply->error != RT_RESET;
}

struct job {
    struct csv_session *session;
    struct csv_channel *lane;
    struct csv_message request;
};

/* Runs the task that serves one request, sends any reply, and frees the job. CSV_CLOSE gets no
 * reply. */
RT_BLOCKS static void run_job(struct rt *rt, void *context)
{
    struct job *job = context;
    struct csv_session *session = job->session;
    struct csv_volume *volume = session->coordinator->volume;
    struct csv_message reply;
    rt_serves(rt, csv_service_thing(volume));
    if (csv_session_serve(session, &job->request, &reply) && job->request.op != CSV_CLOSE) {
        if (session->member == volume->service->self) {
            csv_link_deliver(volume, &reply);
        } else {
            rt_serves(rt, rt_nothing());
            /* A failure closes the stream, whose reader then ends the session. */
            (void)!csv_send(rt, job->lane, &reply, rt_now(rt) + CSV_IO_NS);
            csv_message_release(rt, &reply);
        }
    }
    csv_message_release(rt, &job->request);
    rt_free(rt, job);
    end_request(session);
}

void csv_session_submit(struct csv_session *session, struct csv_channel *lane,
                        struct csv_message *request)
{
    struct rt *rt = session->coordinator->volume->rt;
    struct job *job = session->closed ? NULL : rt_alloc(rt, sizeof *job);
    if (job != NULL && spawn_detached(rt, "volume request", run_job, job)) {
        *job = (struct job){session, lane, *request};
        session->running++;
        return;
    }
    rt_free(rt, job);
    csv_message_release(rt, request);
    close_session(session);
}

/* ---- connections ---------------------------------------------------------------------------- */

struct connection {
    struct csv_service *service;
    struct csv_channel channel;
};

/* Answers the greeting, and listens until the member or this coordinator closes the session. */
RT_BLOCKS static void serve_lane(struct csv_session *session, struct csv_channel *lane,
                                 struct csv_channel *connection)
{
    struct rt *rt = session->coordinator->volume->rt;
    struct csv_message message = {.op = CSV_REPLY};
    lane->stream = connection->stream;
    connection->stream = NULL;
    enum rt_error err = csv_send(rt, lane, &message, rt_now(rt) + CSV_STEP_NS);
    while (err == RT_OK && csv_receive(rt, lane, &message, RT_FOREVER) == RT_OK) {
        csv_session_submit(session, lane, &message);
        while (session->running >= (uint32_t)rt_threshold(rt, RT_THRESHOLD_VOLUME_REQUESTS)) {
            await_an_end(session); /* further requests wait in the stream */
        }
    }
    close_session(session);
}

/* Serves a connection as a further lane of the session that a JOIN names. The lane ends with
 * that session (C3). */
RT_BLOCKS static void join_session(const struct csv_volume *volume, const struct csv_message *join,
                                   struct csv_channel *connection)
{
    if (volume->mounted == NULL || volume->mounted->epoch != join->epoch) {
        return;
    }
    const struct csv_client *client = &volume->mounted->clients[join->member];
    struct csv_session *session = client->session;
    if (session != NULL && client->reported && client->incarnation == join->incarnation &&
        client->serial == join->serial && session->joined + 1 < PATHS_MAX) {
        serve_lane(session, &session->lanes[++session->joined], connection);
        session->joined--;
        rt_signal_all(volume->rt, &session->ended);
    }
}

RT_BLOCKS static void serve_connection(struct rt *rt, void *context)
{
    struct connection connection = *(struct connection *)context;
    struct csv_service *service = connection.service;
    struct csv_session *session = NULL;
    struct csv_message greeting;
    rt_free(rt, context);
    const bool is_valid =
        csv_receive(rt, &connection.channel, &greeting, rt_now(rt) + CSV_STEP_NS) == RT_OK &&
        greeting.volume < service->volume_count && greeting.member < service->member_count &&
        greeting.member != service->self;
    if (is_valid && greeting.op == CSV_ATTACH) {
        session = csv_session_open(&service->volumes[greeting.volume], &greeting);
    } else if (is_valid && greeting.op == CSV_JOIN) {
        join_session(&service->volumes[greeting.volume], &greeting, &connection.channel);
    }
    csv_message_release(rt, &greeting);
    if (session != NULL) {
        serve_lane(session, &session->lanes[0], &connection.channel);
        csv_session_end(session);
    }
    csv_channel_close(rt, &connection.channel);
}

void csv_listen_task(struct rt *rt, void *service)
{
    struct rt_listener *listener = NULL;
    enum rt_error err;
    do {
        err = rt_listen(rt, (struct rt_address){0, CSV_PORT}, BACKLOG, &listener);
    } while (err == RT_NO_MEMORY && wait_for_memory(rt));
    RT_ASSERT(rt, err == RT_OK);
    for (;;) {
        struct rt_stream *stream = NULL;
        struct rt_address peer;
        /* The loop lasts for as long as the node runs. */
        if (rt_accept(rt, listener, RT_FOREVER, &stream, &peer) != RT_OK) {
            return;
        }
        struct connection *connection = rt_alloc(rt, sizeof *connection);
        if (connection != NULL &&
            spawn_detached(rt, "volume session", serve_connection, connection)) {
            *connection = (struct connection){service, {.stream = stream}};
        } else {
            rt_free(rt, connection);
            rt_close(rt, stream);
        }
    }
}
