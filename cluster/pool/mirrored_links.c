/* cluster/pool/mirrored_links.c - a coordinator's session with each drive of the pool.
 *
 *                attach               current: load its marks
 *     DOWN ───────────────► ADMITTED ─────────────────────────────────────► READY
 *       ▲                             not current: label it, erase its marks  │
 *       └─────────────── an error, a time-out, its node has gone ─────────────┘
 *
 * A request without a reply may still land. So a current drive is not attached again while the mirror
 * is online: it is dropped first, or the epoch ends. */
#include "cluster/pool/pool_parts.h"

#include "cluster/base/requests.h"

#define RETRY_NS        (POOL_SECOND_NS / 2)
#define FAILED_RETRY_NS (5 * POOL_SECOND_NS)

static uint32_t member_of(const struct drive_link *link)
{
    return link->mirror->layout->drives[link->drive].member;
}

static void end_call(struct drive_call *call, enum rt_error error)
{
    call->is_over = true;
    call->error = error;
    rt_signal(call->link->mirror->rt, &call->ended);
}

void link_break(struct drive_link *link)
{
    csv_channel_close(link->mirror->rt, &link->channel);
    for (; link->calls != NULL; link->calls = link->calls->next) {
        end_call(link->calls, RT_RESET);
    }
    if (link->state != LINK_DOWN) {
        link->state = LINK_DOWN;
        link->has_marks = false;
        mirrored_changed(link->mirror);
    }
}

/* Whether the drive's node is heard at the address that the link uses. */
static bool has_route(const struct drive_link *link)
{
    uint32_t routes[MEMBERS_NETWORKS_MAX];
    uint32_t count = members_routes(link->mirror->service->members, member_of(link), routes);
    while (count > 0 && routes[count - 1] != link->ip4) {
        count--;
    }
    return count > 0;
}

void link_review(struct drive_link *link)
{
    const struct pool_service *service = link->mirror->service;
    struct member_info about;
    members_info(service->members, member_of(link), &about);
    if (member_of(link) != service->self &&
        (about.state != MEMBER_IN || about.incarnation != link->incarnation || !has_route(link))) {
        link_break(link);
    }
}

/* ---- calls ---- */

void link_post(struct drive_link *link, struct drive_call *call, struct rt_disk_request *request)
{
    struct rt *rt = link->mirror->rt;
    link->last_tag = (link->last_tag % UINT32_MAX) + 1;
    *call = (struct drive_call){.link = link,
                                .request = request,
                                .tag = link->last_tag,
                                .deadline = rt_now(rt) + POOL_DRIVE_NS};
    if (link->state == LINK_DOWN) {
        end_call(call, RT_RESET);
        return;
    }
    struct csv_message message = {.op = CSV_IO,
                                  .tag = call->tag,
                                  .io = request->op,
                                  .sector = request->sector,
                                  .sectors = request->sectors};
    if (request->op == RT_DISK_WRITE) {
        message.data = request->slices;
        message.data_bytes = request->sectors * POOL_SECTOR_BYTES;
    }
    call->next = link->calls;
    link->calls = call;
    link->users++;
    if (csv_send(rt, &link->channel, &message, call->deadline) != RT_OK) {
        link_break(link);
    }
    if (--link->users == 0 && link->state == LINK_DOWN) {
        mirrored_changed(link->mirror);
    }
}

enum rt_error link_await(struct drive_call *call)
{
    while (!call->is_over) {
        if (rt_wait(call->link->mirror->rt, &call->ended, call->deadline) != RT_OK &&
            !call->is_over) {
            RT_REACHED("a drive of a pool does not answer");
            call->link->has_failed = true;
            link_break(call->link);
        }
    }
    return call->error;
}

enum rt_error link_run(struct drive_link *link, struct rt_disk_request *request)
{
    struct drive_call call;
    link_post(link, &call, request);
    return link_await(&call);
}

void link_probe(struct drive_link *link)
{
    struct rt_disk_request read = {
        .op = RT_DISK_READ, .sector = link->mirror->shape->label_sector, .sectors = 1};
    if (link_run(link, &read) == RT_MEDIUM) {
        link->has_failed = true;
        link_break(link);
    }
    rt_release_all(link->mirror->rt, &read.slices);
}

/* Takes the data of a reply. False: it answers no call, or says that a write has failed. */
static bool deliver(struct drive_link *link, struct csv_message *reply)
{
    struct drive_call **at = &link->calls;
    while (*at != NULL && (*at)->tag != reply->tag) {
        at = &(*at)->next;
    }
    struct drive_call *call = *at;
    if (call == NULL || reply->op != CSV_REPLY) {
        return false;
    }
    struct rt_disk_request *request = call->request;
    bool has_data = request->op == RT_DISK_READ && reply->error == RT_OK;
    if ((reply->error != RT_OK && (reply->error != RT_MEDIUM || request_changes_blocks(request))) ||
        reply->data_bytes != (has_data ? request->sectors * POOL_SECTOR_BYTES : 0)) {
        link->has_failed = reply->error == RT_MEDIUM;
        return false;
    }
    if (has_data) {
        const struct rt_slices empty = request->slices;
        request->slices = reply->data;
        reply->data = empty;
    }
    request->allocated = (reply->flags & CSV_FLAG_ALLOCATED) != 0 || reply->sectors == 0;
    request->allocated_sectors =
        reply->sectors > 0 ? pool_min(reply->sectors, request->sectors) : request->sectors;
    *at = call->next;
    end_call(call, (enum rt_error)reply->error);
    return true;
}

/* ---- from ADMITTED to READY ---- */

/* A blank drive has no fence but this session, so it gets its label before anything else. It has
 * no epoch to refuse an old coordinator with, whose label would pass it off as merely stale (P7). */
RT_BLOCKS static bool give_label(struct drive_link *link)
{
    struct mirrored *mirror = link->mirror;
    uint8_t bytes[POOL_SECTOR_BYTES];
    struct rt_slice slice = {.bytes = bytes, .length = sizeof bytes};
    struct rt_disk_request write = {.op = RT_DISK_WRITE,
                                    .sector = mirror->shape->label_sector,
                                    .sectors = 1,
                                    .slices = {&slice, 1, 1}};
    RT_ASSERT(mirror->rt, drive_set_has(&mirror->blank, link->drive)); /* P5 */
    if (!mirrored_confirm(mirror) || link->state != LINK_ADMITTED) {
        return false;
    }
    pool_label_encode((struct pool_label){mirror->number, link->drive, mirror->epoch}, bytes);
    mirrored_show(mirror, (struct pool_sight){.what = POOL_LABELS, .drive = link->drive});
    link->fill_slab = 0;
    link->has_label = link_run(link, &write) == RT_OK;
    return link->has_label;
}

static bool may_be_prepared(const struct drive_link *link)
{
    const struct mirrored *mirror = link->mirror;
    if (mirrored_is_current(mirror, link->drive)) {
        return link->has_label;
    }
    return mirror->is_online && (link->has_label || drive_set_has(&mirror->blank, link->drive));
}

RT_BLOCKS static void prepare(struct rt *rt, void *context)
{
    struct drive_link *link = context;
    struct mirrored *mirror = link->mirror;
    (void)rt;
    while (link->state == LINK_ADMITTED && !may_be_prepared(link)) {
        /* Until the mirror is online, and the database knows of a blank drive. */
        (void)mirrored_wait(mirror, &mirror->changed, RT_FOREVER);
    }
    bool is_current = mirrored_is_current(mirror, link->drive);
    bool is_prepared = link->state == LINK_ADMITTED &&
                       (is_current ? marks_load(link)
                                   : (link->has_label || give_label(link)) && marks_erase(link));
    if (is_prepared && link->state == LINK_ADMITTED) {
        link->state = LINK_READY;
        if (!is_current) {
            marks_give(link);
        }
        link->has_marks = link->state == LINK_READY;
    } else {
        link_break(link);
    }
    link->users--;
    mirrored_task_ends(mirror);
}

/* ---- from DOWN to ADMITTED ---- */

/* A node reaches its own drives at one of its own addresses. 0: there is no way. */
static uint32_t find_address(const struct drive_link *link)
{
    const struct pool_service *service = link->mirror->service;
    uint32_t routes[MEMBERS_NETWORKS_MAX];
    struct rt_nic_info nic;
    if (member_of(link) == service->self) {
        return rt_nic_info(service->rt, 0, &nic) == RT_OK ? nic.ip4 : 0;
    }
    return pool_hears(service, member_of(link)) &&
                   members_routes(service->members, member_of(link), routes) > 0
               ? routes[0]
               : 0;
}

RT_BLOCKS static bool attach(struct drive_link *link)
{
    struct mirrored *mirror = link->mirror;
    struct rt *rt = mirror->rt;
    struct member_info about;
    struct rt_stream *stream = NULL;
    uint64_t drive = link->drive;
    members_info(mirror->service->members, member_of(link), &about);
    link->incarnation = about.incarnation;
    link->ip4 = find_address(link);
    if (rt_connect(rt, (struct rt_address){link->ip4, POOL_PORT}, rt_now(rt) + POOL_STEP_NS,
                   &stream) != RT_OK) {
        return false;
    }
    rt_delay_keep_alive(rt, stream, POOL_IDLE_NS);
    link->channel.stream = stream;
    link_review(link);
    const struct csv_message request = {.op = CSV_ATTACH,
                                        .volume = mirror->number,
                                        .epoch = mirror->epoch,
                                        .serial = ++link->serial,
                                        .list = &drive,
                                        .list_count = 1};
    struct csv_message reply = {0};
    rt_time deadline = rt_now(rt) + POOL_DRIVE_NS;
    bool is_admitted = csv_send(rt, &link->channel, &request, deadline) == RT_OK &&
                       csv_receive(rt, &link->channel, &reply, deadline) == RT_OK &&
                       reply.op == CSV_REPLY && link->channel.stream != NULL;
    link->has_label = (reply.flags & CSV_FLAG_ALLOCATED) != 0;
    link->has_failed = !is_admitted && link->channel.stream != NULL;
    csv_message_release(rt, &reply);
    return is_admitted && !mirror->is_over;
}

RT_BLOCKS static void run_session(struct drive_link *link)
{
    struct mirrored *mirror = link->mirror;
    struct csv_message reply;
    bool goes_on = attach(link) && mirrored_spawn(mirror, "pool drive", prepare, link, NULL);
    if (goes_on) {
        link->users++;
        link->state = LINK_ADMITTED;
        mirrored_changed(mirror);
    }
    /* It listens until the link is broken, which closes the channel. */
    while (goes_on && csv_receive(mirror->rt, &link->channel, &reply, RT_FOREVER) == RT_OK) {
        goes_on = deliver(link, &reply);
        csv_message_release(mirror->rt, &reply);
    }
    link_break(link);
}

void link_task(struct rt *rt, void *context)
{
    struct drive_link *link = context;
    struct mirrored *mirror = link->mirror;
    while (!mirror->is_over) {
        if (!mirror->is_entered || link->users > 0 || find_address(link) == 0 ||
            (mirror->is_online && mirrored_is_current(mirror, link->drive))) {
            /* Until its node is heard, and the drive has been dropped. */
            (void)mirrored_wait(mirror, &mirror->changed, RT_FOREVER);
            continue;
        }
        run_session(link);
        mirrored_changed(mirror);
        (void)mirrored_sleep(mirror, rt_now(rt) + (link->has_failed ? FAILED_RETRY_NS : RETRY_NS));
    }
    link->task = NULL;
    mirrored_task_ends(mirror);
}
