/* cluster/pool/pool_server.c - serves the drives of this node to the coordinators of mirrors.
 *
 * One task of a session reads requests and submits them, and another sends the replies. A session
 * that is closed lasts until the drive has ended its requests, and its successor waits for that (P4). */
#include "cluster/pool/pool_parts.h"

#include "cluster/base/requests.h"
#include "san/scsi/scsi_device.h"

#define BACKLOG  256U
#define WATCH_NS (10 * POOL_SECOND_NS)

/* What one mirror has on one drive. */
struct tenant {
    uint64_t epoch, serial;  /* of the latest ATTACH that was not refused */
    struct session *session; /* of that; NULL once it is closed */
    uint32_t running;        /* requests of all its sessions */
    struct rt_condition changed;
};

struct served_drive {
    const struct pool_layout *layout;
    struct rt_disk *disk; /* NULL until it is needed */
    bool is_watched;
    struct tenant *tenants;
};

struct job {
    struct job *next;
    uint32_t tag;
    struct rt_disk_request request;
};

struct session {
    struct pool_service *service;
    struct csv_channel channel;
    struct pool_label label; /* as it is to be */
    struct tenant *tenant;
    struct job *jobs;
    bool is_closed;
    struct rt_condition completed;
};

static void close_session(struct session *session)
{
    if (session == NULL || session->is_closed) {
        return;
    }
    struct rt *rt = session->service->rt;
    session->is_closed = true;
    csv_channel_close(rt, &session->channel);
    rt_signal_all(rt, &session->completed);
    if (session->tenant != NULL && session->tenant->session == session) {
        session->tenant->session = NULL;
        rt_signal_all(rt, &session->tenant->changed);
    }
}

static void submit(struct session *session, struct rt_disk_request *request)
{
    struct pool_service *service = session->service;
    RT_ASSERT(service->rt, !session->is_closed); /* P4 */
    request->completed = &session->completed;
    request->fua = request_changes_blocks(request);
    if (request->fua) {
        pool_show(service, (struct pool_sight){.what = POOL_SUBMITS,
                                               .mirror = session->label.mirror,
                                               .drive = session->label.drive,
                                               .epoch = session->label.epoch});
    }
    session->tenant->running++;
    rt_disk_submit(service->rt, service->drives[session->label.drive].disk, request);
}

static void note_done(struct session *session)
{
    RT_ASSERT(session->service->rt, session->tenant->running > 0);
    if (--session->tenant->running == 0 && session->is_closed) {
        rt_signal_all(session->service->rt, &session->tenant->changed);
    }
}

RT_BLOCKS static void await_completion(struct session *session)
{
    /* Until the drive answers, or is pulled. Nobody cancels this task. */
    enum rt_error err = rt_wait(session->service->rt, &session->completed, RT_FOREVER);
    RT_ASSERT(session->service->rt, err == RT_OK);
}

/* ---- watching a drive ---- */

static void close_sessions(const struct served_drive *drive)
{
    for (uint32_t i = 0; i < drive->layout->mirror_count; i++) {
        close_session(drive->tenants[i].session);
    }
}

RT_BLOCKS static bool reads_label(struct rt *rt, const struct served_drive *drive, uint32_t mirror)
{
    struct rt_condition completed = {0};
    struct rt_disk_request read = {.op = RT_DISK_READ,
                                   .sector = drive->layout->mirrors[mirror].label_sector,
                                   .sectors = 1,
                                   .completed = &completed};
    rt_disk_submit(rt, drive->disk, &read);
    for (rt_time deadline = rt_now(rt) + POOL_DRIVE_NS; !read.done;) {
        if (rt_wait(rt, &completed, deadline) != RT_OK && !read.done) {
            RT_REACHED("a node finds that a drive of its pool is silent");
            close_sessions(drive);
            deadline = RT_FOREVER; /* until it answers, or is pulled */
        }
    }
    rt_release_all(rt, &read.slices);
    return read.error != RT_MEDIUM;
}

/* So idle mirrors learn of a drive that has failed, and need not ask. One label that can be read is enough. */
RT_BLOCKS static void watch_drive(struct rt *rt, void *context)
{
    const struct served_drive *drive = context;
    while (rt_sleep_until(rt, rt_now(rt) + WATCH_NS) == RT_OK) {
        bool works = false;
        for (uint32_t i = 0; i < drive->layout->mirror_count && !works; i++) {
            works = drive->tenants[i].session != NULL && reads_label(rt, drive, i);
            close_session(works ? NULL : drive->tenants[i].session);
        }
    }
}

/* ---- admitting an epoch ---- */

RT_BLOCKS static bool run_on_label(struct session *session, struct rt_disk_request *request)
{
    if (session->is_closed) {
        return false;
    }
    request->sector = session->service->layout->mirrors[session->label.mirror].label_sector;
    request->sectors = 1;
    submit(session, request);
    while (!request->done) {
        await_completion(session);
    }
    note_done(session);
    return request->error == RT_OK && !session->is_closed;
}

/* The label is written even if it stays the same, so that a drive that cannot write is not admitted. */
RT_BLOCKS static bool renew_label(struct session *session, bool *has_label)
{
    struct rt *rt = session->service->rt;
    uint8_t bytes[POOL_SECTOR_BYTES];
    struct rt_disk_request read = {.op = RT_DISK_READ};
    struct pool_label found = session->label;
    bool is_read = run_on_label(session, &read);
    if (is_read) {
        scsi_slices_bytes(rt, &read.slices, 0, sizeof bytes, bytes);
    }
    rt_release_all(rt, &read.slices);
    *has_label = is_read && (pool_label_decode(bytes, &found) || RT_PLANTED(pool_trusts_blank));
    if (!*has_label || found.epoch > session->label.epoch) {
        RT_SOMETIMES(*has_label, "the label of a drive refuses an old coordinator");
        return is_read && !*has_label;
    }
    struct rt_slice slice = {.bytes = bytes, .length = sizeof bytes};
    struct rt_disk_request write = {.op = RT_DISK_WRITE, .slices = {&slice, 1, 1}};
    pool_label_encode(session->label, bytes);
    return run_on_label(session, &write);
}

/* NULL: it is no ATTACH for a drive of this node, or it is out of date. */
static struct tenant *tenant_for(struct pool_service *service, const struct csv_message *attach)
{
    const struct pool_layout *layout = service->layout;
    if (attach->op != CSV_ATTACH || attach->volume >= layout->mirror_count ||
        attach->list_count != 1 || attach->list[0] >= layout->drive_count ||
        layout->drives[attach->list[0]].member != service->self) {
        return NULL;
    }
    struct served_drive *drive = &service->drives[attach->list[0]];
    drive->is_watched =
        drive->is_watched || spawn_detached(service->rt, "pool watch", watch_drive, drive);
    if (!drive->is_watched ||
        (drive->disk == NULL &&
         rt_disk_open(service->rt, layout->drives[attach->list[0]].name, &drive->disk) != RT_OK)) {
        return NULL;
    }
    struct tenant *tenant = &drive->tenants[attach->volume];
    bool is_later = attach->epoch > tenant->epoch ||
                    (attach->epoch == tenant->epoch && attach->serial > tenant->serial);
    return is_later ? tenant : NULL;
}

RT_BLOCKS static bool admit(struct session *session, const struct csv_message *attach,
                            bool *has_label)
{
    struct tenant *tenant = tenant_for(session->service, attach);
    if (tenant == NULL) {
        return false;
    }
    close_session(RT_PLANTED(pool_not_fenced) ? NULL : tenant->session);
    tenant->epoch = attach->epoch;
    tenant->serial = attach->serial;
    tenant->session = session;
    session->tenant = tenant;
    session->label =
        (struct pool_label){(uint32_t)attach->volume, (uint32_t)attach->list[0], attach->epoch};
    enum rt_error err = RT_OK;
    while (tenant->running > 0 && !session->is_closed && err == RT_OK) {
        RT_REACHED("a drive keeps a coordinator waiting for the requests of an earlier session");
        err = rt_wait(session->service->rt, &tenant->changed,
                      rt_now(session->service->rt) + POOL_DRIVE_NS);
    }
    return err == RT_OK && renew_label(session, has_label);
}

/* ---- requests ---- */

static struct job *take_done(struct session *session)
{
    struct job **at = &session->jobs;
    while (*at != NULL && !(*at)->request.done) {
        at = &(*at)->next;
    }
    struct job *job = *at;
    if (job != NULL) {
        *at = job->next;
    }
    return job;
}

RT_BLOCKS static void reply_to(struct session *session, const struct job *job)
{
    struct rt *rt = session->service->rt;
    const struct rt_disk_request *request = &job->request;
    struct csv_message reply = {.op = CSV_REPLY,
                                .tag = job->tag,
                                .error = request->error,
                                .flags = request->allocated ? CSV_FLAG_ALLOCATED : 0,
                                .sectors = request->allocated_sectors};
    if (request->op == RT_DISK_READ && request->error == RT_OK) {
        reply.data = request->slices;
        reply.data_bytes = request->sectors * POOL_SECTOR_BYTES;
    }
    if (!session->is_closed &&
        csv_send(rt, &session->channel, &reply, rt_now(rt) + POOL_DRIVE_NS) != RT_OK) {
        close_session(session);
    }
}

RT_BLOCKS static void send_replies(struct rt *rt, void *context)
{
    struct session *session = context;
    while (!session->is_closed || session->jobs != NULL) {
        struct job *job = take_done(session);
        if (job == NULL) {
            await_completion(session);
            continue;
        }
        note_done(session);
        reply_to(session, job);
        rt_release_all(rt, &job->request.slices);
        rt_free(rt, job);
    }
}

/* Returns when the coordinator or this node has closed the session. */
RT_BLOCKS static void take_requests(struct session *session)
{
    struct rt *rt = session->service->rt;
    struct csv_message message;
    while (csv_receive(rt, &session->channel, &message, RT_FOREVER) == RT_OK) {
        struct job *job =
            message.op == CSV_IO && !session->is_closed ? rt_alloc(rt, sizeof *job) : NULL;
        if (job == NULL) {
            csv_message_release(rt, &message);
            return;
        }
        *job = (struct job){session->jobs,
                            message.tag,
                            {.op = (enum rt_disk_op)message.io,
                             .sector = message.sector,
                             .sectors = message.sectors,
                             .slices = message.data}};
        session->jobs = job;
        submit(session, &job->request);
    }
}

RT_BLOCKS static void serve(struct rt *rt, void *context)
{
    struct session *session = context;
    struct csv_message attach;
    struct rt_task *replier = NULL;
    bool has_label = false;
    bool is_admitted =
        csv_receive(rt, &session->channel, &attach, rt_now(rt) + POOL_STEP_NS) == RT_OK &&
        admit(session, &attach, &has_label);
    csv_message_release(rt, &attach);
    if (is_admitted && rt_spawn(rt, "pool replies", send_replies, session, &replier) == RT_OK) {
        const struct csv_message reply = {.op = CSV_REPLY,
                                          .flags = has_label ? CSV_FLAG_ALLOCATED : 0};
        pool_show(session->service, (struct pool_sight){.what = POOL_ADMITS,
                                                        .has_label = has_label,
                                                        .mirror = session->label.mirror,
                                                        .drive = session->label.drive,
                                                        .epoch = session->label.epoch});
        if (csv_send(rt, &session->channel, &reply, rt_now(rt) + POOL_STEP_NS) == RT_OK) {
            take_requests(session);
        }
    }
    close_session(session);
    /* Until the drive has ended the session's requests. */
    enum rt_error err = replier != NULL ? rt_join(rt, replier, RT_FOREVER) : RT_OK;
    RT_ASSERT(rt, err == RT_OK && session->jobs == NULL);
    rt_free(rt, session);
}

RT_BLOCKS static void listen_task(struct rt *rt, void *service)
{
    struct rt_listener *listener = NULL;
    struct rt_stream *stream = NULL;
    struct rt_address peer;
    enum rt_error err;
    do {
        err = rt_listen(rt, (struct rt_address){0, POOL_PORT}, BACKLOG, &listener);
    } while (err == RT_NO_MEMORY && wait_for_memory(rt));
    RT_ASSERT(rt, err == RT_OK);
    /* It listens for as long as the node runs. */
    while (rt_accept(rt, listener, RT_FOREVER, &stream, &peer) == RT_OK) {
        struct session *session = rt_alloc(rt, sizeof *session);
        if (session != NULL && spawn_detached(rt, "pool session", serve, session)) {
            rt_delay_keep_alive(rt, stream, POOL_IDLE_NS);
            *session = (struct session){.service = service, .channel = {.stream = stream}};
        } else {
            rt_free(rt, session);
            rt_close(rt, stream);
        }
    }
}

/* ---- drives ---- */

void pool_drive_replaced(struct pool_service *service, uint32_t drive)
{
    struct served_drive *served = &service->drives[drive];
    RT_ASSERT(service->rt, service->layout->drives[drive].member == service->self);
    close_sessions(served);
    if (served->disk != NULL) {
        rt_disk_close(service->rt, served->disk);
        served->disk = NULL;
    }
}

bool pool_start_server(struct pool_service *service)
{
    const struct pool_layout *layout = service->layout;
    service->drives = rt_alloc(service->rt, layout->drive_count * sizeof *service->drives);
    bool has_memory = service->drives != NULL;
    for (uint32_t i = 0; i < layout->drive_count && has_memory; i++) {
        if (layout->drives[i].member == service->self) {
            service->drives[i].layout = layout;
            service->drives[i].tenants =
                rt_alloc(service->rt, layout->mirror_count * sizeof(struct tenant));
            has_memory = service->drives[i].tenants != NULL;
        }
    }
    return has_memory && spawn_detached(service->rt, "pool listener", listen_task, service);
}
