/* cluster/pool/mirrored_sessions.c - a coordinator's session with each node that has drives.
 *
 * One task connects and tends the links to the node's drives, and another reads the replies. */
#include "cluster/pool/pool_parts.h"

/* Whether the node is heard at the address that the session uses. */
static bool has_route(const struct node_session *session)
{
    uint32_t routes[MEMBERS_NETWORKS_MAX];
    uint32_t count = members_routes(session->mirror->service->members, session->member, routes);
    while (count > 0 && routes[count - 1] != session->ip4) {
        count--;
    }
    return count > 0;
}

void session_break(struct node_session *session)
{
    csv_channel_close(session->mirror->rt, &session->channel);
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

void session_review(struct node_session *session)
{
    const struct pool_service *service = session->mirror->service;
    struct member_info about;
    if (session->channel.stream == NULL || session->member == service->self) {
        return;
    }
    members_info(service->members, session->member, &about);
    if (about.state != MEMBER_IN || about.incarnation != session->incarnation ||
        !has_route(session)) {
        session_break(session);
    }
}

/* A node reaches its own drives at one of its own addresses. 0: there is no way. */
static uint32_t find_address(const struct node_session *session)
{
    const struct pool_service *service = session->mirror->service;
    uint32_t routes[MEMBERS_NETWORKS_MAX];
    struct rt_nic_info nic;
    if (session->member == service->self) {
        return rt_nic_info(service->rt, 0, &nic) == RT_OK ? nic.ip4 : 0;
    }
    return pool_hears(service, session->member) &&
                   members_routes(service->members, session->member, routes) > 0
               ? routes[0]
               : 0;
}

RT_BLOCKS static bool open_session(struct node_session *session)
{
    struct rt *rt = session->mirror->rt;
    struct member_info about;
    members_info(session->mirror->service->members, session->member, &about);
    session->incarnation = about.incarnation;
    session->ip4 = find_address(session);
    struct rt_stream *stream = NULL;
    if (rt_connect(rt, (struct rt_address){session->ip4, POOL_PORT}, rt_now(rt) + POOL_STEP_NS,
                   &stream) != RT_OK) {
        return false;
    }
    rt_delay_keep_alive(rt, stream, POOL_IDLE_NS);
    session->channel.stream = stream;
    session_review(session);
    return !session->mirror->is_over;
}

RT_BLOCKS static void read_replies(struct rt *rt, void *context)
{
    struct node_session *session = context;
    struct csv_message reply;
    bool goes_on = true;
    /* Until the session is broken, which closes the channel. */
    while (goes_on && csv_receive(rt, &session->channel, &reply, RT_FOREVER) == RT_OK) {
        const uint32_t index = pool_tag_drive(reply.tag) - session->links[0].drive;
        goes_on = reply.op == CSV_REPLY && index < session->link_count;
        if (goes_on) {
            link_take_reply(&session->links[index], &reply);
        }
        csv_message_release(rt, &reply);
    }
    session_break(session);
    session->is_read = false;
    mirrored_task_ends(session->mirror);
}

RT_BLOCKS static void tend_links(struct node_session *session)
{
    struct mirrored *mirror = session->mirror;
    while (session->channel.stream != NULL) {
        const uint64_t seen = mirror->changes;
        rt_time next_look = RT_FOREVER;
        for (uint32_t i = 0; i < session->link_count && session->channel.stream != NULL; i++) {
            const rt_time due = link_tend(&session->links[i]);
            next_look = due < next_look ? due : next_look;
        }
        if (seen == mirror->changes && session->channel.stream != NULL) {
            (void)mirrored_wait(mirror, &mirror->changed, next_look);
        }
    }
}

/* Whether a task may still use the channel. */
static bool is_used(const struct node_session *session)
{
    bool has_user = session->is_read;
    for (uint32_t i = 0; i < session->link_count; i++) {
        has_user |= session->links[i].users > 0;
    }
    return has_user;
}

void session_task(struct rt *rt, void *context)
{
    struct node_session *session = context;
    struct mirrored *mirror = session->mirror;
    while (!mirror->is_over) {
        if (!mirror->is_entered || is_used(session) || find_address(session) == 0) {
            /* Until its node is heard. */
            (void)mirrored_wait(mirror, &mirror->changed, RT_FOREVER);
            continue;
        }
        session->is_read = open_session(session) &&
                           mirrored_spawn(mirror, "pool reader", read_replies, session, NULL);
        if (session->is_read) {
            tend_links(session);
        }
        session_break(session);
        (void)mirrored_sleep(mirror, rt_now(rt) + POOL_RETRY_NS);
    }
    session->task = NULL;
    mirrored_task_ends(mirror);
}
