/* cluster/pool/pool_server.c - serves the drives of this node to the coordinators of mirrors.
 *
 * Each lane is a session of its own here. One task of it reads requests and submits them, and another sends the replies. Neither waits
 * for a drive, so one that is stuck holds up no other. An ATTACH is a job of several steps (P4):
 *
 *     WAITS for all earlier requests ──► READS_LABEL ──► WRITES_LABEL ──► ANSWERS */
#include "cluster/pool/pool_parts.h"

#include "cluster/base/requests.h"
#include "rt/basics.h"
#include "san/iscsi/iscsi_pdu.h"
#include "san/scsi/scsi_device.h"

#include <string.h>

#define BACKLOG  256U
#define WATCH_NS (10 * RT_S)

/* The state of one mirror's attachment to one drive. */
struct tenant {
    uint64_t epoch, serial;  /* these identify the latest ATTACH that was not refused */
    struct session *session; /* the session of that ATTACH; NULL once it is dismissed */
    struct job *attach;      /* that ATTACH, until it is answered */
    uint32_t running;        /* the requests in progress, over all sessions */
};

struct served_drive {
    struct pool_service *service;
    uint32_t number;
    struct rt_disk *disk; /* NULL until it is needed */
    bool is_watched;
    struct tenant *tenants; /* indexed by mirror; NULL if the drive is in another node */
};

struct job {
    struct job *next;
    enum { JOB_RUNS, JOB_WAITS, JOB_READS_LABEL, JOB_WRITES_LABEL, JOB_ANSWERS } step;
    uint32_t tag;
    uint64_t serial;
    struct rt_disk_request request;
    struct rt_slice label; /* its bytes follow the job of an ATTACH */
};

struct session {
    struct pool_service *service;
    struct csv_channel channel;
    struct node_session *owner; /* replaces the channel if the coordinator is this node */
    uint32_t mirror;
    uint64_t epoch; /* 0 before the first ATTACH or JOIN */
    struct job *jobs;
    bool is_closed;
    struct rt_condition completed;
};

static struct served_drive *drive_of(const struct session *session, uint32_t tag)
{
    return &session->service->drives[pool_tag_drive(tag)];
}

static struct tenant *tenant_of(const struct session *session, uint32_t tag)
{
    return &drive_of(session, tag)->tenants[session->mirror];
}

/* ---- jobs ---- */

/* Adds a job to the session, with `extra_bytes` of room after it. Returns NULL if out of memory. */
static struct job *add_job(struct session *session, uint32_t tag, size_t extra_bytes)
{
    struct job *job = rt_alloc(session->service->rt, sizeof *job + extra_bytes);
    if (job != NULL) {
        job->next = session->jobs;
        job->tag = tag;
        session->jobs = job;
    }
    return job;
}

/* Completes the job with `error`, and wakes the task that sends the reply. */
static void answer(struct session *session, struct job *job, enum rt_error error)
{
    job->step = JOB_ANSWERS;
    job->request.done = true;
    job->request.error = error;
    rt_signal_all(session->service->rt, &session->completed);
}

/* Reports an event to the pool's observer, with the job's mirror, drive, epoch and serial filled
 * in. */
static void show(const struct session *session, const struct job *job, struct pool_sight sight)
{
    sight.mirror = session->mirror;
    sight.drive = pool_tag_drive(job->tag);
    sight.epoch = session->epoch;
    sight.serial = job->serial;
    pool_show(session->service, sight);
}

/* Submits the job's request to its drive without waiting. Any request that changes blocks gets
 * FUA. */
static void submit(struct session *session, struct job *job)
{
    struct rt_disk_request *request = &job->request;
    RT_ASSERT(session->service->rt, !session->is_closed); /* P4 */
    request->completed = &session->completed;
    request->fua = request_changes_blocks(request);
    if (request->fua) {
        show(session, job,
             (struct pool_sight){
                 .what = POOL_SUBMITS, .sector = request->sector, .sectors = request->sectors});
    }
    tenant_of(session, job->tag)->running++;
    rt_disk_submit(session->service->rt, drive_of(session, job->tag)->disk, request);
}

/* ---- sending a coordinator away ---- */

/* Ends the attachment, so that the drive takes no more requests of the tenant's session. */
static void dismiss(struct tenant *tenant)
{
    if (tenant->session != NULL && tenant->attach != NULL && tenant->attach->step == JOB_WAITS) {
        answer(tenant->session, tenant->attach, RT_RESET);
    }
    tenant->attach = NULL;
    tenant->session = NULL;
}

/* Closes a session and ends its attachments. The session stays allocated until the drives have
 * ended its requests. */
static void close_session(struct session *session)
{
    struct pool_service *service = session->service;
    session->is_closed = true;
    csv_channel_close(service->rt, &session->channel);
    rt_signal_all(service->rt, &session->completed);
    for (uint32_t i = 0; i < service->layout->drive_count; i++) {
        struct tenant *tenants = service->drives[i].tenants;
        if (tenants != NULL && tenants[session->mirror].session == session) {
            dismiss(&tenants[session->mirror]);
        }
    }
    struct node_session *owner = session->owner;
    session->owner = NULL;
    if (owner != NULL) {
        owner->local = NULL;
        session_break(owner);
    }
}

static void dismiss_and_tell(const struct served_drive *drive, uint32_t mirror, enum rt_error why)
{
    struct tenant *tenant = &drive->tenants[mirror];
    struct session *session = tenant->session;
    const bool was_told = session != NULL && tenant->attach == NULL; /* its ATTACH was answered */
    struct job *news = was_told ? add_job(session, pool_tag(drive->number, 0), 0) : NULL;
    dismiss(tenant);
    if (news != NULL) {
        answer(session, news, why);
    } else if (was_told) {
        close_session(session);
    }
}

static void dismiss_all(const struct served_drive *drive, enum rt_error why)
{
    for (uint32_t i = 0; i < drive->service->layout->mirror_count; i++) {
        dismiss_and_tell(drive, i, why);
    }
}

/* ---- watching a drive ---- */

/* Reads the mirror's label sector, and returns false only for a medium error. If the drive does not
 * answer in time, detaches all mirrors from it and keeps waiting. */
RT_BLOCKS static bool reads_label(struct rt *rt, const struct served_drive *drive, uint32_t mirror)
{
    struct rt_condition completed = {0};
    struct rt_disk_request read = {.op = RT_DISK_READ,
                                   .sector = drive->service->layout->mirrors[mirror].label_sector,
                                   .sectors = 1,
                                   .completed = &completed};
    rt_disk_submit(rt, drive->disk, &read);
    for (rt_time deadline = rt_now(rt) + POOL_DRIVE_NS; !read.done;) {
        if (rt_wait(rt, &completed, deadline) != RT_OK && !read.done) {
            RT_REACHED("a node finds that a drive of its pool is silent");
            dismiss_all(drive, RT_MEDIUM);
            deadline = RT_FOREVER; /* until it answers, or is pulled */
        }
    }
    rt_release_all(rt, &read.slices);
    return read.error != RT_MEDIUM;
}

/* Reads a label of the drive periodically, so that idle mirrors learn of a failed drive without
 * asking. One readable label is enough. */
RT_BLOCKS static void watch_drive(struct rt *rt, void *context)
{
    const struct served_drive *drive = context;
    while (rt_sleep_until(rt, rt_now(rt) + WATCH_NS) == RT_OK) {
        for (uint32_t i = 0; i < drive->service->layout->mirror_count; i++) {
            if (drive->tenants[i].session == NULL) {
                continue;
            }
            if (reads_label(rt, drive, i)) {
                break;
            }
            dismiss_and_tell(drive, i, RT_MEDIUM);
        }
    }
}

static bool open_drive(struct served_drive *drive)
{
    struct rt *rt = drive->service->rt;
    drive->is_watched = drive->is_watched || spawn_detached(rt, "pool watch", watch_drive, drive);
    return drive->is_watched &&
           (drive->disk != NULL ||
            rt_disk_open(rt, drive->service->layout->drives[drive->number].name, &drive->disk) ==
                RT_OK);
}

/* ---- admitting an epoch ---- */

static void run_on_label(struct session *session, struct job *job, struct rt_disk_request request)
{
    job->step = request.op == RT_DISK_READ ? JOB_READS_LABEL : JOB_WRITES_LABEL;
    job->request = request;
    job->request.sector = session->service->layout->mirrors[session->mirror].label_sector;
    job->request.sectors = 1;
    submit(session, job);
}

static void go_on_if_quiet(const struct tenant *tenant)
{
    if (tenant->running == 0 && tenant->attach != NULL && tenant->attach->step == JOB_WAITS) {
        run_on_label(tenant->session, tenant->attach, (struct rt_disk_request){.op = RT_DISK_READ});
    }
}

/* Attaches the session to the drive and closes the mirror's previous session; the label is read
 * once earlier requests have ended. Answers RESET if epoch and serial are not newer, or the drive
 * cannot be opened. */
static void begin_attach(struct session *session, struct job *job, uint64_t serial)
{
    struct tenant *tenant = tenant_of(session, job->tag);
    const bool is_later = session->epoch > tenant->epoch ||
                          (session->epoch == tenant->epoch && serial > tenant->serial);
    if (!is_later || !open_drive(drive_of(session, job->tag))) {
        answer(session, job, RT_RESET);
        return;
    }
    if (tenant->session != NULL && tenant->session != session && !RT_PLANTED(pool_not_fenced)) {
        close_session(tenant->session);
    }
    dismiss(tenant);
    *tenant = (struct tenant){session->epoch, serial, session, job, tenant->running};
    job->step = JOB_WAITS;
    RT_SOMETIMES(tenant->running > 0,
                 "a drive keeps a coordinator waiting for the requests of an earlier session");
    go_on_if_quiet(tenant);
}

/* Answers an ATTACH, and detaches the session from the drive if it failed. The reply's flag
 * `allocated` carries `has_label`. */
static void end_attach(struct session *session, struct job *job, enum rt_error error,
                       bool has_label)
{
    struct tenant *tenant = tenant_of(session, job->tag);
    if (tenant->attach == job) {
        tenant->attach = NULL;
        tenant->session = error == RT_OK ? session : NULL;
    }
    if (error == RT_OK) {
        show(session, job, (struct pool_sight){.what = POOL_ADMITS, .has_label = has_label});
    }
    job->request = (struct rt_disk_request){.op = RT_DISK_FLUSH, .allocated = has_label};
    answer(session, job, error);
}

/* Continues an ATTACH after its label was read or written. The label is written even if it stays
 * the same, so that a drive that cannot write is not admitted. */
static void continue_attach(struct session *session, struct job *job)
{
    struct rt *rt = session->service->rt;
    const struct pool_label label = {session->mirror, pool_tag_drive(job->tag), session->epoch};
    const enum rt_error error =
        tenant_of(session, job->tag)->attach == job ? job->request.error : RT_RESET;
    struct pool_label found = label;
    uint8_t *bytes = (uint8_t *)(job + 1);
    if (job->step == JOB_WRITES_LABEL) {
        end_attach(session, job, error, true);
        return;
    }
    if (error == RT_OK) {
        scsi_slices_bytes(rt, &job->request.slices, 0, POOL_SECTOR_BYTES, bytes);
    }
    rt_release_all(rt, &job->request.slices);
    if (error != RT_OK || !(pool_label_decode(bytes, &found) || RT_PLANTED(pool_trusts_blank))) {
        end_attach(session, job, error, false);
    } else if (found.epoch > label.epoch) {
        RT_REACHED("the label of a drive refuses an old coordinator");
        end_attach(session, job, RT_RESET, true);
    } else {
        pool_label_encode(label, bytes);
        job->label = (struct rt_slice){.bytes = bytes, .length = POOL_SECTOR_BYTES};
        run_on_label(session, job,
                     (struct rt_disk_request){.op = RT_DISK_WRITE, .slices = {&job->label, 1, 1}});
    }
}

/* ---- replies ---- */

/* Returns the oldest job whose request is done, or NULL. */
static struct job *find_done(const struct session *session)
{
    struct job *done = NULL;
    for (struct job *job = session->jobs; job != NULL; job = job->next) {
        done = job->request.done ? job : done;
    }
    return done;
}

/* Handles the completion of a job's disk request: makes its reply due, or continues its ATTACH. A
 * waiting ATTACH proceeds if this was the last request. */
static void leave_drive(struct session *session, struct job *job)
{
    struct tenant *tenant = tenant_of(session, job->tag);
    RT_ASSERT(session->service->rt, tenant->running > 0);
    tenant->running--;
    if (job->step == JOB_RUNS) {
        job->step = JOB_ANSWERS;
    } else {
        continue_attach(session, job);
    }
    go_on_if_quiet(tenant);
}

RT_BLOCKS static void reply_and_free(struct session *session, struct job *job)
{
    struct rt *rt = session->service->rt;
    const struct rt_disk_request *request = &job->request;
    struct job **at = &session->jobs;
    struct csv_message reply = {.op = CSV_REPLY,
                                .tag = job->tag,
                                .error = request->error,
                                .flags = request->allocated ? CSV_FLAG_ALLOCATED : 0,
                                .sectors = request->allocated_sectors};
    if (request->op == RT_DISK_READ && request->error == RT_OK && request->sectors > 0) {
        reply.data = request->slices;
        reply.data_bytes = request->sectors * POOL_SECTOR_BYTES;
    }
    if (session->owner != NULL) {
        job->request.slices = reply.data_bytes > 0 ? (struct rt_slices){0} : request->slices;
        session_take_reply(session->owner, &reply);
    } else if (!session->is_closed &&
               csv_send(rt, &session->channel, &reply, rt_now(rt) + POOL_DRIVE_NS) != RT_OK) {
        close_session(session);
    }
    while (*at != job) {
        at = &(*at)->next;
    }
    *at = job->next;
    rt_release_all(rt, &job->request.slices);
    rt_free(rt, job);
}

RT_BLOCKS static void send_replies(struct rt *rt, void *context)
{
    struct session *session = context;
    while (!session->is_closed || session->jobs != NULL) {
        struct job *job = find_done(session);
        if (job == NULL) {
            /* The wait lasts until a drive answers or is pulled. Nobody cancels this task. */
            enum rt_error err = rt_wait(rt, &session->completed, RT_FOREVER);
            RT_ASSERT(rt, err == RT_OK);
        } else if (job->step == JOB_ANSWERS) {
            reply_and_free(session, job);
        } else {
            leave_drive(session, job);
        }
    }
}

/* ---- requests ---- */

/* Returns whether a message is valid for this session. The first message sets the session's
 * mirror and epoch. */
static bool belongs(struct session *session, const struct csv_message *message)
{
    const struct pool_layout *layout = session->service->layout;
    if (session->epoch == 0 && (message->op == CSV_ATTACH || message->op == CSV_JOIN) &&
        message->volume < layout->mirror_count) {
        session->mirror = (uint32_t)message->volume;
        session->epoch = message->epoch;
    }
    return session->epoch != 0 && pool_tag_drive(message->tag) < layout->drive_count &&
           drive_of(session, message->tag)->tenants != NULL &&
           (message->op == CSV_DRIVE_IO ||
            ((message->op == CSV_ATTACH || message->op == CSV_JOIN) &&
             message->volume == session->mirror && message->epoch == session->epoch));
}

/* Returns whether a request belongs to the drive's present epoch and attachment (P4, P9). */
static bool is_admitted(const struct session *session, const struct job *job)
{
    const struct tenant *tenant = tenant_of(session, job->tag);
    return tenant->session != NULL &&
           (RT_PLANTED(pool_not_fenced) ||
            (tenant->attach == NULL && tenant->epoch == session->epoch &&
             (tenant->serial == job->serial || RT_PLANTED(pool_takes_late_request))));
}

/* Creates the job for a message, with room for `extra_bytes` after it. Returns NULL if the
 * session has to end. */
static struct job *job_for(struct session *session, const struct csv_message *message,
                           size_t extra_bytes)
{
    return !session->is_closed && belongs(session, message)
               ? add_job(session, message->tag,
                         message->op == CSV_ATTACH ? POOL_SECTOR_BYTES : extra_bytes)
               : NULL;
}

/* Starts the work that a message asks for. The job must already hold the message's data. */
static void begin_job(struct session *session, struct job *job, const struct csv_message *message)
{
    job->serial = message->serial;
    if (message->op == CSV_ATTACH) {
        begin_attach(session, job, message->serial);
    } else if (message->op == CSV_JOIN) {
        answer(session, job, RT_OK);
    } else if (is_admitted(session, job)) {
        job->request.op = (enum rt_disk_op)message->io;
        job->request.sector = message->sector;
        job->request.sectors = message->sectors;
        submit(session, job);
    } else {
        RT_REACHED("a drive refuses a request of an earlier attachment");
        answer(session, job, RT_RESET);
    }
}

/* Receives and starts the requests of a remote coordinator until the session closes. Frees the
 * session once they have all ended. The connection of a client of Ceph goes to ceph_server.c. */
RT_BLOCKS static void serve(struct rt *rt, void *context)
{
    struct session *session = context;
    struct csv_message message;
    struct rt_task *replier = NULL;
    bool goes_on = rt_spawn(rt, "pool replies", send_replies, session, &replier) == RT_OK;
    /* The loop ends when the coordinator or this node closes the session. */
    while (goes_on && csv_receive(rt, &session->channel, &message, RT_FOREVER) == RT_OK) {
        if (session->epoch == 0 && message.op == CSV_CEPH_ATTACH) {
            ceph_serve_client(session->service, &session->channel, &message);
        }
        struct job *job = job_for(session, &message, 0);
        goes_on = job != NULL;
        if (goes_on) {
            job->request.slices = message.data;
            message.data = (struct rt_slices){0};
            begin_job(session, job, &message);
        }
        csv_message_release(rt, &message);
    }
    close_session(session);
    /* The wait lasts until the drives have ended the session's requests. */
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
    /* The task listens for as long as the node runs. */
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

/* ---- a coordinator on this node ---- */

RT_BLOCKS static void serve_local(struct rt *rt, void *session)
{
    send_replies(rt, session);
    rt_free(rt, session);
}

struct session *pool_open_local(struct pool_service *service, struct node_session *owner)
{
    struct session *session = rt_alloc(service->rt, sizeof *session);
    if (session == NULL || !spawn_detached(service->rt, "pool replies", serve_local, session)) {
        rt_free(service->rt, session);
        return NULL;
    }
    *session = (struct session){.service = service, .owner = owner};
    return session;
}

/* The drive may keep a write for longer than its caller waits, so the job gets data of its own. */
bool pool_send_local(struct session *session, const struct csv_message *message)
{
    struct rt *rt = session->service->rt;
    const struct rt_slices *data = &message->data;
    struct rt_slices own = {0};
    size_t plain_bytes = 0;
    for (uint32_t i = 0; i < data->count; i++) {
        plain_bytes += data->items[i].bytes != NULL ? data->items[i].length : 0;
    }

    struct job *job = data->count == 0 || iscsi_slices_reserve(rt, &own, data->count)
                          ? job_for(session, message, plain_bytes)
                          : NULL;
    if (job == NULL) {
        rt_release_all(rt, &own);
        return false;
    }

    for (uint8_t *room = (uint8_t *)(job + 1); own.count < data->count; own.count++) {
        struct rt_slice slice = data->items[own.count];
        if (slice.bytes != NULL) {
            memcpy(room, (const uint8_t *)slice.bytes + slice.offset, slice.length);
            slice = (struct rt_slice){.bytes = room, .length = slice.length};
            room += slice.length;
        } else {
            slice.page = rt_page_ref(rt, slice.page);
        }
        own.items[own.count] = slice;
    }

    job->request.slices = own;
    begin_job(session, job, message);
    return true;
}

void pool_close_local(struct session *session)
{
    session->owner = NULL;
    close_session(session);
}

/* ---- drives ---- */

void pool_drive_replaced(struct pool_service *service, uint32_t drive)
{
    struct served_drive *served = &service->drives[drive];
    RT_ASSERT(service->rt, served->tenants != NULL);
    dismiss_all(served, RT_RESET);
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
            service->drives[i] = (struct served_drive){
                .service = service,
                .number = i,
                .tenants = rt_alloc(service->rt, layout->mirror_count * sizeof(struct tenant))};
            has_memory = service->drives[i].tenants != NULL;
        }
    }
    return has_memory && spawn_detached(service->rt, "pool listener", listen_task, service);
}
