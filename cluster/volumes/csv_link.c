/* cluster/volumes/csv_link.c - a member's connection to the coordinator of a volume, and calls over it.
 *
 * A link that is up proves that no request of the node's earlier links is in progress: the
 * coordinator has waited for those of its own epoch, and C1 has ended the others. */
#include "cluster/volumes/csv_coordinator.h"

#include "cluster/members/round_trip.h"
#include "rt/basics.h"

/* A request may queue on its way to the coordinator, and again on the way from there to a drive.
 * Each way gets as many round trips as a request to a drive of a pool. */
#define CALL_ROUND_TRIPS 64

struct csv_call {
    struct csv_call *next;
    uint32_t tag, lane;
    bool answered;
    struct csv_message *reply;
    struct rt_condition ended;
};

void csv_link_break(struct csv_volume *volume)
{
    struct csv_link *link = &volume->link;
    bool was_up = link->up;
    if (was_up) {
        csv_miss_coordinator(volume);
        rt_lacks(volume->rt, csv_own_thing(volume, RT_ASPECT_LINK));
    }
    link->up = false;
    csv_lanes_close(&link->lanes);
    for (struct csv_call *call = link->calls; call != NULL; call = call->next) {
        rt_signal(volume->rt, &call->ended);
    }
    if (was_up) {
        csv_changed(volume);
    }
}

uint32_t csv_link_address(const struct csv_link *link)
{
    return link->lanes.is_open ? link->lanes.paths.each[link->lanes.first].ip4 : 0;
}

static bool is_current(const struct csv_volume *volume)
{
    const struct csv_link *link = &volume->link;
    return volume->role.key != 0 && link->epoch == volume->role.epoch &&
           link->incarnation == volume->service->incarnation && !link->has_lost_path;
}

void csv_link_review(struct csv_volume *volume)
{
    struct csv_link *link = &volume->link;
    link->has_lost_path |= link->lanes.is_open && !csv_lanes_review(&link->lanes);
    if (!is_current(volume)) {
        csv_link_break(volume);
    }
}

void csv_link_deliver(struct csv_volume *volume, struct csv_message *reply)
{
    for (struct csv_call *call = volume->link.calls; call != NULL; call = call->next) {
        if (call->tag == reply->tag && !call->answered) {
            *call->reply = *reply;
            call->answered = true;
            rt_signal(volume->rt, &call->ended);
            return;
        }
    }
    csv_message_release(volume->rt, reply);
}

/* ---- attaching ------------------------------------------------------------------------------ */

/* Lists in `attach` the IDs of the extent maps that this incarnation holds. Returns false if memory
 * runs out. */
static bool list_maps(const struct csv_volume *volume, struct csv_message *attach)
{
    size_t count = 1;
    for (const struct csv_file *file = volume->files; file != NULL; file = file->next) {
        count++;
    }
    attach->list = rt_alloc(volume->rt, count * sizeof *attach->list);
    if (attach->list == NULL) {
        return false;
    }
    for (const struct csv_file *file = volume->files; file != NULL; file = file->next) {
        if (file->incarnation == attach->incarnation && !RT_PLANTED(maps_not_reported)) {
            RT_REACHED("a node reports a map when it attaches");
            attach->list[attach->list_count++] = csv_map_id(file->handle, file->inode);
        }
    }
    return true;
}

/* Runs the link to the coordinator on this same node until it breaks. Returns whether a session
 * was opened. */
RT_BLOCKS static bool run_local(struct csv_volume *volume, struct csv_message *attach)
{
    struct csv_link *link = &volume->link;
    link->local = csv_session_open(volume, attach);
    if (link->local == NULL) {
        return false;
    }
    link->up = is_current(volume);
    rt_regains(volume->rt, csv_own_thing(volume, RT_ASPECT_LINK));
    csv_changed(volume);
    enum rt_error err = RT_OK;
    while (link->up && !link->local->closed && err == RT_OK) {
        /* The wait lasts as long as the link. */
        err = rt_wait(volume->rt, &volume->changed, RT_FOREVER);
    }
    csv_link_break(volume);
    csv_session_end(link->local);
    link->local = NULL;
    return true;
}

static void name_session(void *context, struct csv_message *greeting)
{
    const struct csv_volume *volume = context;
    greeting->volume = volume->number;
    greeting->epoch = volume->link.epoch;
    greeting->member = volume->service->self;
    greeting->incarnation = volume->link.incarnation;
    greeting->serial = volume->link.serial;
}

static void find_paths(void *context, uint32_t member, struct paths *paths)
{
    const struct csv_volume *volume = context;
    if (volume->kind->find_paths != NULL) {
        volume->kind->find_paths(volume->medium, member, paths);
    } else {
        members_paths(volume->service->members, member, paths);
    }
}

static void take_reply(void *volume, struct csv_message *reply)
{
    reply->tag = reply->op == CSV_REPLY ? reply->tag : 0; /* no call has tag 0 */
    csv_link_deliver(volume, reply);
}

/* Attaches to the coordinator on another node, and delivers its replies until the link breaks.
 * Returns whether attaching succeeded. */
RT_BLOCKS static bool run_remote(struct csv_volume *volume, const struct csv_message *attach)
{
    struct rt *rt = volume->rt;
    struct csv_link *link = &volume->link;
    struct csv_message reply = {0};
    bool attached = csv_lanes_open(&link->lanes, link->member);
    struct csv_channel *channel = csv_first_lane(&link->lanes);
    rt_time deadline = rt_now(rt) + 2 * CSV_STEP_NS;
    attached = attached && csv_send(rt, channel, attach, deadline) == RT_OK &&
               csv_receive(rt, channel, &reply, deadline) == RT_OK && reply.op == CSV_REPLY &&
               channel->stream != NULL;
    csv_message_release(rt, &reply);
    if (attached) {
        link->up = true;
        rt_regains(rt, csv_own_thing(volume, RT_ASPECT_LINK));
        csv_changed(volume);
    }
    /* Receive replies until the link is broken, which closes the channel. */
    while (link->up && csv_receive(rt, channel, &reply, RT_FOREVER) == RT_OK) {
        take_reply(volume, &reply);
    }
    csv_link_break(volume);
    csv_lanes_finish(&link->lanes);
    return attached;
}

/* Attaches to the volume's coordinator, and blocks for as long as the link lasts. Returns when to
 * try again, or RT_FOREVER to wait for a change. */
RT_BLOCKS static rt_time attach_once(struct csv_volume *volume)
{
    const struct csv_service *service = volume->service;
    struct csv_link *link = &volume->link;
    /* A call of the last link may still have a map to put on the list of files. */
    if (volume->role.key == 0 || service->incarnation == 0 || link->calls != NULL) {
        return RT_FOREVER;
    }

    RT_ASSERT(volume->rt, !link->up && link->local == NULL); /* C3: the last link has ended */
    link->serial++;
    link->epoch = volume->role.epoch;
    link->incarnation = service->incarnation;
    link->member = fence_key_member(volume->role.key);
    link->has_lost_path = false;
    if (link->member != service->self && !csv_lanes_reach(&link->lanes, link->member)) {
        return RT_FOREVER;
    }

    struct csv_message attach = {.op = CSV_ATTACH};
    name_session(volume, &attach);
    rt_time again_at = rt_now(volume->rt) + CSV_RETRY_NS;
    bool was_up =
        list_maps(volume, &attach) &&
        (link->member == service->self ? run_local(volume, &attach) : run_remote(volume, &attach));
    csv_message_release(volume->rt, &attach);

    /* A coordinator that lacks memory takes each link, and drops it at the first request. */
    RT_SOMETIMES(was_up && is_current(volume) && rt_now(volume->rt) < again_at,
                 "a link to the coordinator breaks at once");
    while (was_up && is_current(volume) && rt_now(volume->rt) < again_at &&
           rt_wait(volume->rt, &volume->changed, again_at) == RT_OK) {
    }
    return rt_now(volume->rt) + (was_up ? 0 : RT_S);
}

void csv_link_task(struct rt *rt, void *context)
{
    static const struct csv_lanes_kind kind = {.port = CSV_PORT,
                                               .name_session = name_session,
                                               .take_reply = take_reply,
                                               .find_paths = find_paths};
    struct csv_volume *volume = context;
    volume->link.lanes = (struct csv_lanes){.rt = rt, .kind = &kind, .context = volume};
    csv_follow(volume, attach_once);
}

/* ---- calls ---------------------------------------------------------------------------------- */

/* Returns when a request to the coordinator that begins now is overdue. */
static rt_time call_deadline(const struct csv_volume *volume)
{
    const rt_time needed_ns = CALL_ROUND_TRIPS * members_round_trip_ns(volume->service->members);
    return rt_now(volume->rt) + (needed_ns > CSV_IO_NS ? needed_ns : CSV_IO_NS);
}

/* Passes a request to the coordinator, and returns whether that worked. On the coordinator
 * itself another task changes metadata, so that the caller can give up waiting. */
RT_BLOCKS static bool submit(struct csv_volume *volume, const struct csv_message *request,
                             struct csv_call *call)
{
    struct csv_link *link = &volume->link;
    if (link->local == NULL) {
        /* Requests other than I/O use the first lane, which keeps them in order. */
        call->lane = request->op == CSV_IO
                         ? csv_lanes_take(&link->lanes)
                         : paths_take(&link->lanes.paths, 1U << link->lanes.first);
        return csv_send(volume->rt, &link->lanes.each[call->lane].channel, request,
                        call_deadline(volume)) == RT_OK;
    }
    if (request->op == CSV_IO) {
        call->answered = csv_session_serve(link->local, request, call->reply);
        return call->answered;
    }
    struct csv_message copy = *request;
    if (!csv_message_own_list(volume->rt, &copy)) {
        return false;
    }
    csv_session_submit(link->local, NULL, &copy);
    return true;
}

static void forget_call(struct csv_volume *volume, const struct csv_call *call)
{
    struct csv_call **at = &volume->link.calls;
    while (*at != call) {
        at = &(*at)->next;
    }
    *at = call->next;
    if (call->lane != PATH_NONE) {
        paths_give_back(&volume->link.lanes.paths, call->lane);
    }
    if (!volume->link.up && volume->link.calls == NULL) {
        csv_changed(volume);
    }
}

enum rt_error csv_call_once(struct csv_hold *hold, struct csv_message *request,
                            struct csv_message *reply)
{
    struct csv_volume *volume = hold->volume;
    struct csv_link *link = &volume->link;
    *reply = (struct csv_message){0};
    if (!link->up) {
        return RT_RESET;
    }

    link->last_tag = link->last_tag % UINT32_MAX + 1;
    request->tag = link->last_tag;
    struct csv_call call = {
        .next = link->calls, .tag = request->tag, .lane = PATH_NONE, .reply = reply};
    link->calls = &call;

    rt_time overdue = call_deadline(volume);
    enum rt_error err = submit(volume, request, &call) ? RT_OK : RT_RESET;
    while (err == RT_OK && !call.answered && request->op != CSV_CLOSE) {
        struct rt_thing service = csv_service_thing(volume);
        service.stream = call.lane != PATH_NONE ? link->lanes.each[call.lane].channel.stream : NULL;
        rt_awaits(volume->rt, service);
        err = link->up && rt_now(volume->rt) < overdue
                  ? csv_hold_wait(hold, &call.ended, CSV_NO_COORDINATOR)
                  : RT_RESET;
    }
    err = call.answered ? RT_OK : err;

    /* Only a new link ends an unanswered request. A GROW is exempt, because late growth is
     * harmless. */
    if (err == RT_RESET || (err != RT_OK && request->op != CSV_GROW)) {
        RT_REACHED("a call to the coordinator gets no reply");
        hold->lost_reply = true;
        csv_link_break(volume);
    }
    forget_call(volume, &call);
    return err;
}

enum rt_error csv_call(struct csv_hold *hold, struct csv_message *request,
                       struct csv_message *reply)
{
    struct csv_volume *volume = hold->volume;
    for (;;) {
        enum rt_error err = csv_call_once(hold, request, reply);
        if (err == RT_OK) {
            return (enum rt_error)reply->error;
        }
        err = err == RT_RESET ? csv_hold_wait(hold, &volume->changed, CSV_NO_COORDINATOR) : err;
        if (err != RT_OK) {
            return err;
        }
    }
}
