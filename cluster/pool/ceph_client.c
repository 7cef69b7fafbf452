/* cluster/pool/ceph_client.c - a node's sessions with the primaries of a volume, and its requests to them.
 *
 * A request without an answer ends its session. The next session proves that it cannot land after a
 * later request: the same primary has closed the old session (ceph.h R7), and another has fenced the
 * old primary (pool.h P4). */
#include "cluster/pool/pool_parts.h"

#include "cluster/volumes/csv_medium.h"
#include "rt/basics.h"

#define ATTACH_NS (15 * RT_S) /* The timeout of a greeting, which waits for the epoch. */
#define CALL_NS   (60 * RT_S) /* The timeout of a request. */
#define RETRY_NS  (RT_S / 10)

/* A request to a primary on another node. It is stored on its caller's stack. */
struct ceph_call {
    struct ceph_call *next;
    uint32_t tag;
    struct rt_disk_request *request;
    bool is_over;
    enum rt_error error;
    struct rt_condition ended;
};

/* ---- sessions ---- */

static void tell_volume(const struct pool_volume *stripe)
{
    csv_medium_changed(stripe->service->csv, pool_shape_of(stripe)->volume);
    rt_signal_all(stripe->service->rt, &stripe->service->ceph.changed);
}

static void end_call(struct rt *rt, struct ceph_call *call, enum rt_error error)
{
    if (!call->is_over) {
        call->is_over = true;
        call->error = error;
        rt_signal(rt, &call->ended);
    }
}

/* Ends the session or the attempt to begin one, and ends its calls with RESET. */
static void break_link(struct pool_volume *stripe)
{
    struct ceph_link *link = &stripe->ceph->link;
    if (link->epoch != 0) {
        struct rt *rt = stripe->service->rt;
        ceph_miss_hosts(stripe->service);
        rt_misses(rt,
                  rt_reply_on(link->lanes.is_open ? csv_first_lane(&link->lanes)->stream : NULL),
                  RT_S);
        rt_lacks(rt, ceph_session_thing(stripe));
    }
    if (link->lanes.is_open) {
        csv_lanes_close(&link->lanes);
    }
    for (struct ceph_call *call = link->calls; call != NULL; call = call->next) {
        end_call(stripe->service->rt, call, RT_RESET);
    }
    if (link->epoch != 0) {
        link->epoch = 0;
        tell_volume(stripe);
    }
}

/* Returns whether the link's member is the primary, and can be used. */
static bool is_wanted(const struct pool_volume *stripe)
{
    const uint32_t member = stripe->ceph->link.member;
    return member == stripe->ceph->role.owner && pool_hears(stripe->service, member) &&
           stripe->service->ceph.has_monitors;
}

static bool is_latest(const struct pool_volume *stripe, uint64_t epoch)
{
    return stripe->ceph->link.member == stripe->service->self ? epoch == ceph_open_epoch(stripe)
                                                              : epoch >= stripe->ceph->role.epoch;
}

void ceph_review_link(struct pool_volume *stripe)
{
    const uint64_t epoch = stripe->ceph->link.epoch;
    if (!is_wanted(stripe) || (epoch != 0 && !is_latest(stripe, epoch))) {
        break_link(stripe);
    }
}

/* Lets requests be sent in `epoch`, unless that is 0 or out of date. Returns whether it does. */
static bool begin_session(struct pool_volume *stripe, uint64_t epoch)
{
    if (epoch == 0 || !is_wanted(stripe) || !is_latest(stripe, epoch)) {
        return false;
    }
    stripe->ceph->link.epoch = epoch;
    (stripe - pool_shape_of(stripe)->stripe)->ceph->attachments++;
    if (ceph_client_key(stripe - pool_shape_of(stripe)->stripe) != 0) {
        rt_regains(stripe->service->rt, ceph_session_thing(stripe));
    }
    tell_volume(stripe);
    return true;
}

/* Ends the call that a reply answers, taking the reply's data. Returns false if the reply is wrong. */
static bool deliver(struct pool_volume *stripe, struct csv_message *reply)
{
    struct ceph_call *call = stripe->ceph->link.calls;
    while (call != NULL && call->tag != reply->tag) {
        call = call->next;
    }
    if (call == NULL || call->is_over || reply->op != CSV_REPLY) {
        return false;
    }

    struct rt_disk_request *request = call->request;
    const bool has_data = request->op == RT_DISK_READ && reply->error == RT_OK;
    if (reply->data_bytes != (has_data ? request->sectors * POOL_SECTOR_BYTES : 0)) {
        return false;
    }
    if (has_data) {
        const struct rt_slices empty = request->slices;
        request->slices = reply->data;
        reply->data = empty;
    }
    request->allocated = (reply->flags & CSV_FLAG_ALLOCATED) != 0;
    request->allocated_sectors = min_u64(reply->sectors, request->sectors);
    end_call(stripe->service->rt, call, (enum rt_error)reply->error);
    return true;
}

/* Attaches to the primary on another node, and delivers its replies until the session ends. */
RT_BLOCKS static void run_remote(struct rt *rt, struct pool_volume *stripe)
{
    struct ceph_link *link = &stripe->ceph->link;
    const struct csv_message greeting = {
        .op = CSV_CEPH_ATTACH, .volume = stripe->number, .member = stripe->service->self};
    struct csv_message reply = {0};
    bool goes_on = csv_lanes_open(&link->lanes, link->member);
    struct csv_channel *channel = csv_first_lane(&link->lanes);
    const rt_time deadline = rt_now(rt) + ATTACH_NS;
    goes_on = goes_on && csv_send(rt, channel, &greeting, deadline) == RT_OK &&
              csv_receive(rt, channel, &reply, deadline) == RT_OK && reply.op == CSV_REPLY &&
              link->lanes.is_open && begin_session(stripe, reply.bytes);
    csv_message_release(rt, &reply);

    /* The loop ends when either side closes the session. */
    while (goes_on && csv_receive(rt, channel, &reply, RT_FOREVER) == RT_OK) {
        goes_on = deliver(stripe, &reply);
        csv_message_release(rt, &reply);
    }
    break_link(stripe);
    csv_lanes_finish(&link->lanes);
}

static void find_paths(void *stripe, uint32_t member, struct paths *paths)
{
    ceph_paths(((const struct pool_volume *)stripe)->service, member, paths);
}

void ceph_link_task(struct rt *rt, void *context)
{
    /* Ceph has one network, so there is never a second lane. */
    static const struct csv_lanes_kind kind = {
        .port = POOL_PORT, .idle_ns = POOL_IDLE_NS, .find_paths = find_paths};
    struct pool_volume *stripe = context;
    struct pool_service *service = stripe->service;
    struct ceph_link *link = &stripe->ceph->link;
    link->lanes = (struct csv_lanes){.rt = rt, .kind = &kind, .context = stripe};

    /* Two attempts with one primary are RETRY_NS apart, even if the first had begun a session. */
    rt_time not_before = 0;
    for (enum rt_error err = RT_OK; err != RT_CANCELLED;) {
        const bool is_idle = link->epoch == 0 && link->calls == NULL;
        if (is_idle && link->member != stripe->ceph->role.owner) {
            link->member = stripe->ceph->role.owner;
            not_before = 0;
        }

        const bool connects = is_idle && link->member != service->self && is_wanted(stripe);
        if (connects && rt_now(rt) >= not_before) {
            not_before = rt_now(rt) + RETRY_NS;
            run_remote(rt, stripe);
            continue;
        }
        if (is_idle && link->member == service->self) {
            (void)begin_session(stripe, ceph_open_epoch(stripe));
        }
        err = rt_wait(rt, &service->ceph.changed, connects ? not_before : RT_FOREVER);
    }
}

uint64_t ceph_client_key(void *volume)
{
    const struct pool_volume *first = volume;
    for (uint32_t i = 0; i <= pool_shape_of(first)->last_stripe; i++) {
        if (first[i].ceph->link.epoch == 0) {
            return 0;
        }
    }
    return first->ceph->attachments;
}

/* ---- requests ---- */

/* Sends a request to the primary on another node, and waits for the reply. */
RT_BLOCKS static enum rt_error call_primary(struct pool_volume *stripe, struct csv_message *message,
                                            struct rt_disk_request *request)
{
    struct rt *rt = stripe->service->rt;
    struct ceph_link *link = &stripe->ceph->link;
    struct ceph_call call = {.next = link->calls, .tag = ++link->last_tag, .request = request};
    const rt_time deadline = rt_now(rt) + CALL_NS;
    link->calls = &call;
    message->tag = call.tag;

    enum rt_error err = csv_send(rt, csv_first_lane(&link->lanes), message, deadline);
    while (err == RT_OK && !call.is_over) {
        rt_awaits(rt, rt_reply_on(csv_first_lane(&link->lanes)->stream));
        err = rt_wait(rt, &call.ended, deadline);
    }
    if (!call.is_over) {
        RT_REACHED("a client of Ceph gives up a request");
        break_link(stripe);
    }

    struct ceph_call **at = &link->calls;
    while (*at != NULL && *at != &call) {
        at = &(*at)->next;
    }
    *at = call.next;
    if (link->epoch == 0 && link->calls == NULL) {
        tell_volume(stripe); /* The next session may begin. */
    }
    return call.error;
}

struct sender {
    struct pool_volume *volume;
    uint64_t key;
    struct ceph_user user;
};

/* Runs a request that stays within one slab, on the primary of that slab. */
RT_BLOCKS static enum rt_error send_piece(void *context, struct rt_disk_request *piece)
{
    const struct sender *sender = context;
    const struct pool_service *service = sender->volume->service;
    const uint64_t sector = piece->sector;
    const struct pool_striped at =
        pool_find_stripe(service->layout, pool_shape_of(sender->volume), sector);
    struct pool_volume *stripe = sender->volume + at.stripe;
    if (sender->key != ceph_client_key(sender->volume)) {
        return RT_RESET;
    }

    struct csv_message message = {.op = CSV_CEPH_IO,
                                  .io = piece->op,
                                  .incarnation = sender->user.incarnation,
                                  .epoch = sender->user.epoch,
                                  .serial = sender->volume->ceph->blocklist.version,
                                  .sector = at.sector,
                                  .sectors = piece->sectors};
    if (piece->op == RT_DISK_WRITE) {
        message.data = piece->slices;
        message.data_bytes = piece->sectors * POOL_SECTOR_BYTES;
    }

    piece->sector = at.sector;
    const enum rt_error err =
        stripe->ceph->link.member == service->self
            ? ceph_serve_here(stripe, stripe->ceph->link.epoch, &message, piece)
            : call_primary(stripe, &message, piece);
    piece->sector = sector;
    if (err == RT_RESET && sender->key == ceph_client_key(sender->volume)) {
        break_link(stripe);
    }
    return err;
}

enum rt_error ceph_send(struct pool_volume *volume, uint64_t key, struct ceph_user user,
                        struct rt_disk_request *request)
{
    const uint64_t sectors = pool_volume_sectors(pool_shape_of(volume));
    struct sender sender = {volume, key, user};
    RT_ASSERT(volume->service->rt, key != 0 && pool_shape_of(volume)->stripe == 0);
    if (request->op == RT_DISK_FLUSH) {
        return RT_OK; /* All that was answered is durable. */
    }
    if (request->op == RT_DISK_COMPARE_AND_WRITE || request->sector > sectors ||
        request->sectors > sectors - request->sector) {
        return RT_INVALID;
    }

    enum rt_error err;
    do {
        err = pool_run_by_slabs(volume->service, request, send_piece, &sender);
    } while (err == RT_NO_MEMORY && wait_for_memory(volume->service->rt));
    return err;
}
