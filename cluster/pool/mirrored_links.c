/* cluster/pool/mirrored_links.c - a coordinator's link to each drive of the pool.
 *
 *                attach               current: load its marks
 *     DOWN ───────────────► ADMITTED ─────────────────────────────────────► READY
 *       ▲                             not current: label it, erase its marks  │
 *       └─────────────── an error, a time-out, its node has gone ─────────────┘
 *
 * A request without a reply may still land, but not after the next ATTACH is answered (P4). So a current
 * drive that no request has missed is simply ready again. */
#include "cluster/pool/pool_parts.h"

#include "cluster/base/requests.h"
#include "cluster/members/round_trip.h"
#include "rt/basics.h"

#define FAILED_RETRY_NS (5 * RT_S)
#define PREPARERS_MAX   4U /* the most drives that one session prepares at once */

static void leave_lane(struct drive_call *call)
{
    if (call->lane != PATH_NONE) {
        paths_give_back(&call->link->session->lanes.paths, call->lane);
    }
    call->lane = PATH_NONE;
}

static void note_stretched_end(struct drive_link *link)
{
    rt_time *first = link->stretched_ends;
    for (uint32_t i = 1; i < LINK_STRETCHED_CALLS; i++) {
        first = link->stretched_ends[i] < *first ? &link->stretched_ends[i] : first;
    }
    const rt_time end = rt_stretched_now(link->mirror->rt);
    *first = end > *first ? end : *first;
}

uint32_t link_load(const struct drive_link *link)
{
    uint32_t count = link->call_count;
    if (rt_is_scaled(link->mirror->rt)) {
        const rt_time now = rt_stretched_now(link->mirror->rt);
        for (uint32_t i = 0; i < LINK_STRETCHED_CALLS; i++) {
            count += link->stretched_ends[i] > now;
        }
    }
    return count;
}

static void end_call(struct drive_call *call, enum rt_error error)
{
    leave_lane(call);
    call->link->call_count--;
    if (rt_is_scaled(call->link->mirror->rt)) {
        note_stretched_end(call->link);
    }
    call->is_over = true;
    call->error = error;
    rt_signal(call->link->mirror->rt, &call->ended);
}

void link_break(struct drive_link *link)
{
    for (; link->calls != NULL; link->calls = link->calls->next) {
        end_call(link->calls, RT_RESET);
    }
    if (link->state != LINK_DOWN || link->attach_tag != 0) {
        link->state = LINK_DOWN;
        if (link->recorded <= POOL_DRIVE_STALE) {
            /* The drive may be back before the next census, which then has to report its return. */
            link->recorded = POOL_DRIVE_STATES;
        }
        link->attach_tag = 0;
        link->has_marks = false;
        link->is_rerouted = false;
        link->mirror->batch.is_spoiled |=
            drive_set_has(&link->mirror->batch.targets, link->drive) &&
            !RT_PLANTED(pool_move_outlives_drive);
        link->due = rt_now(link->mirror->rt) + (link->has_failed ? FAILED_RETRY_NS : POOL_RETRY_NS);
        mirrored_changed(link->mirror);
    }
}

/* A drive without a label cannot be recognised as the same afterwards, so its link is broken. */
void link_reroute(struct drive_link *link)
{
    if (link->state == LINK_DOWN || !link->has_label) {
        link_break(link);
    } else {
        link->is_rerouted = true;
        link->attach_tag = 0;
        link->due = 0;
    }
}

void link_show(struct drive_link *link)
{
    bool may_be_dropped = link->state == LINK_DOWN || link->is_missed || link->rests;
    if (may_be_dropped) {
        link_name_missed(link);
    }
    mirrored_show(link->mirror,
                  (struct pool_sight){.what = may_be_dropped ? POOL_MISSES : POOL_REACHES,
                                      .drive = link->drive});
}

void link_miss(struct drive_link *link)
{
    if (link->state != LINK_READY && !link->is_missed &&
        !ceph_is_silent(link->mirror->service, link->session->member)) {
        link->is_missed = true;
        link_show(link);
        links_void_proofs(link->mirror);
        mirrored_changed(link->mirror);
    }
}

/* ---- calls ---- */

/* A request may queue behind the data of a repair, and TCP's window takes so many round trips to grow
 * and to carry both. */
#define CALL_ROUND_TRIPS 32

/* Returns the deadline of a request to the drive that begins now. */
static rt_time call_deadline(const struct drive_link *link)
{
    const rt_time needed_ns =
        CALL_ROUND_TRIPS * members_round_trip_ns(link->mirror->service->members);
    return rt_now(link->mirror->rt) + (needed_ns > POOL_DRIVE_NS ? needed_ns : POOL_DRIVE_NS);
}

static uint32_t next_tag(struct drive_link *link)
{
    link->last_count = (link->last_count % POOL_TAG_COUNT_MAX) + 1;
    return pool_tag(link->drive, link->last_count);
}

static bool is_unsent(const struct drive_call *call)
{
    return !call->is_over && call->serial != call->link->serial && !call->link->is_rerouted;
}

RT_BLOCKS static void send_call(struct drive_call *call)
{
    const struct rt_disk_request *request = call->request;
    RT_SOMETIMES(call->serial != 0, "a request to a drive is sent again on another network");
    leave_lane(call);
    call->serial = call->link->serial;
    struct csv_message message = {.op = CSV_DRIVE_IO,
                                  .tag = call->tag,
                                  .serial = call->serial,
                                  .io = request->op,
                                  .sector = request->sector,
                                  .sectors = request->sectors};
    if (request->op == RT_DISK_WRITE) {
        message.data = request->slices;
        message.data_bytes = request->sectors * POOL_SECTOR_BYTES;
    }
    session_send(call->link->session, &message, &call->lane, call->deadline);
}

void link_post(struct drive_link *link, struct drive_call *call, struct rt_disk_request *request)
{
    *call = (struct drive_call){.next = link->calls,
                                .link = link,
                                .request = request,
                                .tag = next_tag(link),
                                .lane = PATH_NONE,
                                .deadline = call_deadline(link)};
    link->call_count++;
    if (link->state == LINK_DOWN) {
        end_call(call, RT_RESET);
        return;
    }
    link->calls = call;
    if (is_unsent(call)) {
        send_call(call);
    }
}

enum rt_error link_await(struct drive_call *call)
{
    while (!call->is_over) {
        struct rt_thing drive = link_drive_thing(call->link);
        drive.stream = call->lane != PATH_NONE
                           ? call->link->session->lanes.each[call->lane].channel.stream
                           : NULL;
        rt_awaits(call->link->mirror->rt, drive);
        if (is_unsent(call)) {
            /* The deadline starts again once, because the caller may have been waiting for
             * another drive meanwhile. */
            call->deadline = call->was_repeated ? call->deadline : call_deadline(call->link);
            call->was_repeated = true;
            send_call(call);
        } else if (rt_wait(call->link->mirror->rt, &call->ended, call->deadline) != RT_OK &&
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
    /* NOLINTNEXTLINE(clang-analyzer-core.StackAddressEscape): an ended call has left its link */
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

/* Tests whether the drive can read its label, and breaks the link if not. Sets PROOF_GIVEN if the
 * link is still ready and the result is still wanted. */
RT_BLOCKS static void prove(struct rt *rt, void *context)
{
    struct drive_link *link = context;
    (void)rt;
    link_probe(link);
    link->proof =
        link->proof == PROOF_ASKED && link->state == LINK_READY ? PROOF_GIVEN : PROOF_NONE;
    mirrored_task_ends(link->mirror);
}

bool link_ask_proof(struct drive_link *link)
{
    if (link->proof == PROOF_NONE &&
        mirrored_spawn(link->mirror, "pool proof", prove, link, NULL)) {
        link->proof = PROOF_ASKED;
    }
    return link->proof != PROOF_NONE;
}

void links_void_proofs(struct mirrored *mirror)
{
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        struct drive_link *link = &mirror->links[i];
        link->proof = link->proof == PROOF_NONE || link->proof == PROOF_GIVEN
                          ? PROOF_NONE
                          : PROOF_ASKED_TOO_EARLY;
    }
}

/* Completes the call that a reply answers, taking the reply's data. Returns false if the drive
 * has failed a write or dismissed the link. */
static bool deliver(struct drive_link *link, struct csv_message *reply)
{
    struct drive_call **at = &link->calls;
    while (*at != NULL && (*at)->tag != reply->tag) {
        at = &(*at)->next;
    }
    struct drive_call *call = *at;
    if (call == NULL) {
        return true; /* the call was given up */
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
        reply->sectors > 0 ? min_u64(reply->sectors, request->sectors) : request->sectors;
    *at = call->next;
    end_call(call, (enum rt_error)reply->error);
    return true;
}

/* Handles the reply to a rerouted link's ATTACH: wakes the calls to be sent again (P9), or
 * breaks the link. */
static void end_reroute(struct drive_link *link, const struct csv_message *reply)
{
    link->has_failed = reply->error != RT_OK;
    if (link->has_failed || (reply->flags & CSV_FLAG_ALLOCATED) == 0) {
        link_break(link);
        return;
    }
    link->attach_tag = 0;
    link->is_rerouted = false;
    for (struct drive_call *call = link->calls; call != NULL; call = call->next) {
        rt_signal(link->mirror->rt, &call->ended);
    }
}

void link_take_reply(struct drive_link *link, struct csv_message *reply)
{
    if (link->attach_tag != 0 && reply->tag == link->attach_tag && link->is_rerouted) {
        end_reroute(link, reply);
    } else if (link->attach_tag != 0 && reply->tag == link->attach_tag) {
        link->has_label = (reply->flags & CSV_FLAG_ALLOCATED) != 0;
        link->has_failed = reply->error != RT_OK;
        link->has_refused = link->has_failed;
        if (link->has_failed) {
            link_break(link);
        } else {
            link->attach_tag = 0;
            link->state = LINK_ADMITTED;
            mirrored_changed(link->mirror);
        }
    } else if (link->state != LINK_DOWN && reply->tag == pool_tag(link->drive, 0)) {
        link->has_failed = reply->error == RT_MEDIUM;
        link_break(link);
    } else if (!deliver(link, reply)) {
        link_break(link);
    }
}

/* ---- from ADMITTED to READY ---- */

/* Confirms the epoch and labels a blank drive; returns whether that succeeded. A blank drive has
 * no fence but this link, so it gets its label before anything else. It has no epoch with which
 * to refuse an old coordinator, whose label would pass it off as merely stale (P7). */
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
    const rt_time began = rt_now(mirror->rt);
    if (!mirrored_confirm(mirror) || link->state != LINK_ADMITTED) {
        return false;
    }
    pool_label_encode((struct pool_label){mirror->number, link->drive, mirror->epoch}, bytes);
    link->fill_slab = 0;
    if (!repair_store_progress(link)) {
        return false;
    }
    mirrored_show(mirror, (struct pool_sight){.what = POOL_LABELS,
                                              .drive = link->drive,
                                              .waited_ns = rt_now(mirror->rt) - began});
    link->has_label = link_run(link, &write) == RT_OK;
    return link->has_label;
}

static bool may_be_prepared(const struct drive_link *link)
{
    const struct mirrored *mirror = link->mirror;
    if (link->rests) {
        return false;
    }
    if (mirrored_is_current(mirror, link->drive)) {
        return link->has_label;
    }
    return mirror->is_online && (link->has_label || drive_set_has(&mirror->blank, link->drive));
}

/* Takes an admitted link to LINK_READY, or breaks it on failure. A current drive's marks are loaded
 * unless the mirror is online; any other drive gets a label if it lacks one, and the mirror's
 * marks. */
RT_BLOCKS static void make_ready(struct drive_link *link)
{
    const bool is_current = mirrored_is_current(link->mirror, link->drive);
    if (link->has_label && !is_current && drive_set_has(&link->mirror->blank, link->drive)) {
        repair_load_progress(link);
    }
    const bool is_prepared = is_current
                                 ? link->mirror->is_online || marks_load(link)
                                 : (link->has_label || give_label(link)) && marks_erase(link);
    if (!is_prepared || link->state != LINK_ADMITTED) {
        link_break(link);
        return;
    }
    RT_SOMETIMES(is_current && link->mirror->is_online,
                 "a drive of a pool returns and has missed nothing");
    link->state = LINK_READY;
    link->is_missed = false;
    link_show(link);
    if (!is_current) {
        marks_give(link);
    }
    link->has_marks = link->state == LINK_READY;
}

/* Runs make_ready as a task, if the link is still admitted and may be prepared. */
RT_BLOCKS static void prepare(struct rt *rt, void *context)
{
    struct drive_link *link = context;
    (void)rt;
    if (link->state == LINK_ADMITTED && may_be_prepared(link)) {
        make_ready(link);
    }
    link->users--;
    link->session->preparers--;
    mirrored_task_ends(link->mirror);
}

static void start_preparing(struct drive_link *link)
{
    if (mirrored_spawn(link->mirror, "pool drive", prepare, link, NULL)) {
        link->users++;
        link->session->preparers++;
    } else {
        link_break(link);
    }
}

/* ---- from DOWN to ADMITTED ---- */

/* Sends an ATTACH request for the drive with a new serial, without waiting for the reply. */
RT_BLOCKS static void attach(struct drive_link *link)
{
    const struct mirrored *mirror = link->mirror;
    link->attach_tag = next_tag(link);
    link->due = rt_now(mirror->rt) + POOL_DRIVE_NS;
    const struct csv_message request = {.op = CSV_ATTACH,
                                        .tag = link->attach_tag,
                                        .volume = mirror->number,
                                        .epoch = mirror->epoch,
                                        .serial = ++link->serial};
    session_send(link->session, &request, NULL, link->due);
}

rt_time link_tend(struct drive_link *link)
{
    const struct mirrored *mirror = link->mirror;
    /* A primary without the cluster's quorum may not know that a current drive was added. */
    const bool is_in_pool =
        pool_has_drive(mirror->service, link->drive) || mirrored_is_current(mirror, link->drive);
    if (link->state == LINK_ADMITTED && link->users == 0 && may_be_prepared(link) &&
        link->session->preparers < PREPARERS_MAX) {
        start_preparing(link);
    }
    if (!link->is_rerouted && (link->state != LINK_DOWN || link->users > 0 || !is_in_pool)) {
        return RT_FOREVER;
    }
    if (rt_now(mirror->rt) >= link->due && link->attach_tag != 0) {
        link->has_failed = true;
        link_break(link);
        session_doubt(link->session);
    } else if (rt_now(mirror->rt) >= link->due) {
        attach(link);
    }
    return link->due;
}
