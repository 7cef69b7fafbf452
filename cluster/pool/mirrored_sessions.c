/* cluster/pool/mirrored_sessions.c - a coordinator's session with each node that has drives.
 *
 * One task connects and tends the links to the node's drives, and another reads the replies. */
#include "cluster/pool/pool_parts.h"

static void close_session(struct node_session *session)
{
    session->is_up = false;
    csv_lanes_close(&session->lanes);
    if (session->local != NULL) {
        pool_close_local(session->local);
        session->local = NULL;
    }
}

void session_break(struct node_session *session)
{
    if (session->is_up) {
        mirrored_changed(session->mirror);
    }
    close_session(session);
    session->is_rerouted = false;
    for (uint32_t i = 0; i < session->link_count; i++) {
        link_break(&session->links[i]);
    }
}

void session_doubt(struct node_session *session)
{
    const rt_time soon = rt_now(session->mirror->rt) + POOL_RETRY_NS;
    for (uint32_t i = 0; i < session->link_count; i++) {
        const struct drive_link *link = &session->links[i];
        /* Drives that were asked together all get their verdict first. */
        if (link->state != LINK_DOWN || (link->attach_tag != 0 && link->due <= soon)) {
            return;
        }
    }
    session_break(session);
}

/* Breaks the session, unless the failure only follows from a reroute. */
static void fail(struct node_session *session)
{
    if (!session->is_rerouted) {
        session_break(session);
    }
}

void session_review(struct node_session *session)
{
    struct member_info about;
    if (!session->lanes.is_open && !session->is_rerouted) {
        return;
    }
    members_info(session->mirror->service->members, session->member, &about);
    const bool has_left = about.state != MEMBER_IN || about.incarnation != session->incarnation;
    if ((has_left && !pool_is_ceph(session->mirror->service)) ||
        !csv_lanes_reach(&session->lanes, session->member)) {
        session_break(session);
    } else if (!csv_lanes_review(&session->lanes)) {
        RT_REACHED("a session of a pool changes its networks");
        close_session(session);
        session->is_rerouted = true;
        for (uint32_t i = 0; i < session->link_count; i++) {
            link_reroute(&session->links[i]);
        }
    }
}

/* ---- messages ---- */

void session_send(struct node_session *session, const struct csv_message *message, uint32_t *lane,
                  rt_time deadline)
{
    struct csv_lanes *lanes = &session->lanes;
    RT_ASSERT(lanes->rt, session->is_up);
    if (session->local != NULL) {
        if (!pool_send_local(session->local, message)) {
            session_break(session);
        }
        return;
    }
    struct csv_channel *channel = csv_first_lane(lanes);
    if (lane != NULL) {
        *lane = csv_lanes_take(lanes);
        channel = &lanes->each[*lane].channel;
    }
    session->senders++;
    if (csv_send(lanes->rt, channel, message, deadline) != RT_OK) {
        fail(session);
    }
    if (--session->senders == 0 && !session->is_up) {
        mirrored_changed(session->mirror);
    }
}

void session_take_reply(void *context, struct csv_message *reply)
{
    struct node_session *session = context;
    const uint32_t index = pool_tag_drive(reply->tag) - session->links[0].drive;
    if (session->is_up && reply->op == CSV_REPLY && index < session->link_count) {
        link_take_reply(&session->links[index], reply);
    } else {
        fail(session);
    }
    csv_message_release(session->mirror->rt, reply);
}

static void name_session(void *context, struct csv_message *join)
{
    const struct node_session *session = context;
    join->tag = pool_tag(session->links[0].drive, 0);
    join->volume = session->mirror->number;
    join->epoch = session->mirror->epoch;
}

static void find_paths(void *context, uint32_t member, struct paths *paths)
{
    pool_paths(((const struct node_session *)context)->mirror->service, member, paths);
}

RT_BLOCKS static void read_replies(struct rt *rt, void *context)
{
    struct node_session *session = context;
    struct csv_message reply;
    /* The loop ends when the lanes are closed. */
    while (csv_receive(rt, csv_first_lane(&session->lanes), &reply, RT_FOREVER) == RT_OK) {
        session_take_reply(session, &reply);
    }
    fail(session);
    session->is_read = false;
    mirrored_task_ends(session->mirror);
}

/* ---- opening and running a session ---- */

static bool can_open(const struct node_session *session)
{
    const struct pool_service *service = session->mirror->service;
    return session->mirror->is_entered && !session->is_read && session->senders == 0 &&
           (session->member == service->self ||
            (pool_hears(service, session->member) &&
             csv_lanes_reach(&session->lanes, session->member)));
}

RT_BLOCKS static bool open_session(struct node_session *session)
{
    struct pool_service *service = session->mirror->service;
    struct member_info about;
    if (session->member == service->self) {
        session->local = pool_open_local(service, session);
        return session->local != NULL;
    }
    members_info(service->members, session->member, &about);
    session->incarnation = about.incarnation;
    session->is_rerouted = false;
    session->is_read = csv_lanes_open(&session->lanes, session->member) &&
                       mirrored_spawn(session->mirror, "pool reader", read_replies, session, NULL);
    return session->is_read;
}

/* Advances each of the session's links towards READY, after each change or deadline, until the
 * session goes down. */
RT_BLOCKS static void tend_links(struct node_session *session)
{
    struct mirrored *mirror = session->mirror;
    while (session->is_up) {
        const uint64_t seen = mirror->changes;
        rt_time next_look = RT_FOREVER;
        for (uint32_t i = 0; i < session->link_count && session->is_up; i++) {
            const rt_time due = link_tend(&session->links[i]);
            next_look = due < next_look ? due : next_look;
        }
        if (seen == mirror->changes && session->is_up) {
            (void)mirrored_wait(mirror, &mirror->changed, next_look);
        }
    }
}

void session_task(struct rt *rt, void *context)
{
    static const struct csv_lanes_kind kind = {POOL_PORT, POOL_IDLE_NS, name_session,
                                               session_take_reply, find_paths};
    struct node_session *session = context;
    struct mirrored *mirror = session->mirror;
    session->lanes = (struct csv_lanes){.rt = rt, .kind = &kind, .context = session};
    while (!mirror->is_over) {
        if (!can_open(session)) {
            /* The wait lasts until the session's node is reachable. */
            (void)mirrored_wait(mirror, &mirror->changed, RT_FOREVER);
            continue;
        }
        session->is_up = open_session(session);
        tend_links(session);
        fail(session);
        csv_lanes_finish(&session->lanes);
        (void)mirrored_sleep(mirror, session->is_rerouted ? 0 : rt_now(rt) + POOL_RETRY_NS);
    }
    mirrored_task_ends(mirror);
}
