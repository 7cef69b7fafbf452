/* san/share/share_client.c - connects to a file server, and pairs requests with their answers. */
#include "san/share/share_client.h"

#include "rt/basics.h"

#define CONNECT_NS (2 * RT_S)
#define RETRY_NS   (RT_S / 4) /* The pause between two attempts to connect. */
#define QUIET_NS   (2 * RT_S) /* The silence after which a ping is sent (K3). */
#define PING_NS    (3 * RT_S) /* The timeout of the ping. */
/* Of so many rounds through the portals, one waits long enough for a distant server. */
#define ROUNDS_PER_LONG_WAIT 8U
#define GREETING_ROUND_TRIPS 8 /* More than the handshake of either protocol takes. */
/* A ping may queue behind data, and TCP's window takes so many round trips to grow and to carry that. */
#define PING_ROUND_TRIPS 16

struct share_client *share_client_new(struct rt *rt, const struct share_client_kind *kind,
                                      const struct share_client_options *options, size_t bytes)
{
    RT_ASSERT(rt, options->portal_count > 0);
    struct share_client *client = rt_alloc(rt, bytes);
    if (client != NULL) {
        *client = (struct share_client){.rt = rt, .kind = kind, .options = options};
    }
    return client;
}

/* Returns how many of the portals the client tries in turn. */
static uint32_t portals_in_use(const struct share_client *client)
{
    const uint32_t count =
        client->is_kept ? client->options->kept_portals : client->options->portal_count;
    return count > 0 ? count : 1; /* There always is one. */
}

static enum rt_error wait_until(struct rt *rt, struct rt_condition *condition,
                                struct share_wait *wait, rt_time until)
{
    enum rt_error err = rt_wait(rt, condition, until < wait->deadline ? until : wait->deadline);
    if (err != RT_TIMED_OUT || rt_now(rt) >= wait->deadline) {
        return err;
    }
    return wait->is_wanted != NULL ? wait->is_wanted(wait) : RT_OK;
}

enum rt_error share_wait_on(struct rt *rt, struct rt_condition *condition, struct share_wait *wait)
{
    return wait_until(rt, condition, wait, rt_now(rt) + RT_S);
}

/* ---- calls ---- */

void share_call_init(struct share_call *call, struct share_client *client)
{
    call->next = NULL;
    call->id = 0;
    call->cost = 1;
    call->changes = call->is_answered = call->reads = false;
    call->done = (struct rt_condition){0};
    share_message_init(&call->request, client->rt, client->kind->is_big_endian);
    share_message_init(&call->answer, client->rt, client->kind->is_big_endian);
}

enum rt_error share_call_end(struct share_client *client, struct share_call *call,
                             const struct share_reader *answer, enum rt_error err)
{
    if (call->is_answered && answer->failed) {
        RT_REACHED("the answer of a file server is not understood");
        share_line_end(client->rt, &client->line);
        err = RT_RESET;
    }
    share_message_close(&call->request);
    share_message_close(&call->answer);
    return err;
}

struct share_call *share_call_numbered(const struct share_client *client, uint64_t id)
{
    struct share_call *call = client->calls;
    while (call != NULL && call->id != id) {
        call = call->next;
    }
    return call;
}

static void unlink_call(struct share_client *client, const struct share_call *call)
{
    struct share_call **link = &client->calls;
    while (*link != NULL && *link != call) {
        link = &(*link)->next;
    }
    if (*link != NULL) {
        *link = call->next;
    }
}

/* Returns whether a call is the placeholder of an abandoned change, which has no messages. */
static bool is_orphan(const struct share_call *call)
{
    return call->request.rt == NULL;
}

/* Removes a call from the pending list and wakes its caller. The placeholder of an abandoned call
 * is freed instead. */
static void end_call(struct share_client *client, struct share_call *call)
{
    unlink_call(client, call);
    if (is_orphan(call)) {
        client->orphans--;
        rt_free(client->rt, call);
        rt_signal_all(client->rt, &client->changed);
    } else {
        rt_signal(client->rt, &call->done);
    }
}

/* Abandons a call. A change leaves an orphan, which blocks further requests until it is answered
 * (K2). */
static void give_up(struct share_client *client, const struct share_call *call)
{
    unlink_call(client, call);
    if (!call->changes || client->line.stream == NULL) {
        return;
    }
    RT_REACHED("a change on a share is given up before its answer");
    struct share_call *orphan = rt_alloc(client->rt, sizeof *orphan);
    if (orphan == NULL) {
        share_line_end(client->rt, &client->line);
        return;
    }
    orphan->id = call->id;
    orphan->next = client->calls;
    client->calls = orphan;
    client->orphans++;
}

static rt_time ping_timeout_ns(const struct share_client *client)
{
    const rt_time needed_ns = PING_ROUND_TRIPS * client->round_trip_ns;
    return needed_ns > PING_NS ? needed_ns : PING_NS;
}

RT_BLOCKS static void send_request(struct share_client *client, const struct share_call *call)
{
    /* A failed send ends the connection, so its result is not needed. */
    (void)!share_send(&client->line, &client->kind->framing, &call->request,
                      QUIET_NS + ping_timeout_ns(client));
}

/* Pings a silent server, and ends the connection if the ping times out (K3). The caller has
 * waited from `since` on. */
RT_BLOCKS static void watch_server(struct share_client *client, rt_time since)
{
    rt_time now = rt_now(client->rt);
    if (client->line.stream == NULL || now - since < QUIET_NS ||
        now - client->heard_at < QUIET_NS) {
        return;
    }
    if (client->has_pinged && now - client->pinged_at >= ping_timeout_ns(client)) {
        RT_REACHED("a file server gives no sign of life");
        client->portal = (client->portal + 1) % portals_in_use(client);
        share_line_end(client->rt, &client->line);
    } else if (!client->has_pinged) {
        client->has_pinged = true;
        client->pinged_at = now;
        if (client->is_greeted && client->credits > 0) {
            struct share_call ping;
            share_call_init(&ping, client);
            client->kind->make_ping(client, &ping);
            client->kind->number(client, &ping);
            send_request(client, &ping);
            share_message_close(&ping.request);
        }
    }
}

/* Returns whether a call may be sent now. The last credit is reserved for a ping while other
 * calls are outstanding. */
static bool may_send(const struct share_client *client, const struct share_call *call)
{
    return client->orphans == 0 &&
           (client->credits > call->cost || (client->credits == call->cost && !client->calls));
}

/* Waits until the request may be sent, sends it, and waits for its answer. Returns RT_RESET if the
 * connection is lost, or the error of the wait, which abandons the call. */
RT_BLOCKS static enum rt_error exchange(struct share_client *client, struct share_call *call,
                                        struct share_wait *wait)
{
    const rt_time since = rt_now(client->rt);
    enum rt_error err = RT_OK;
    while (client->line.stream != NULL && err == RT_OK && !may_send(client, call)) {
        rt_awaits(client->rt, rt_reply_on(client->line.stream));
        err = share_wait_on(client->rt, &client->changed, wait);
        watch_server(client, since);
    }
    if (err != RT_OK || client->line.stream == NULL) {
        return err != RT_OK ? err : RT_RESET;
    }
    client->kind->number(client, call);
    call->next = client->calls;
    client->calls = call;
    send_request(client, call);
    while (!call->is_answered && client->line.stream != NULL && err == RT_OK) {
        rt_awaits(client->rt, rt_reply_on(client->line.stream));
        err = share_wait_on(client->rt, &call->done, wait);
        if (!call->is_answered) {
            watch_server(client, since);
        }
    }
    if (call->is_answered) {
        const rt_time took_ns = rt_now(client->rt) - since;
        client->served_at = client->is_greeted ? rt_now(client->rt) : client->served_at;
        client->round_trip_ns = took_ns < client->round_trip_ns ? took_ns : client->round_trip_ns;
        return RT_OK;
    }
    give_up(client, call);
    return err != RT_OK ? err : RT_RESET;
}

enum rt_error share_call(struct share_client *client, uint64_t connection, struct share_call *call,
                         struct share_wait *wait)
{
    if (connection != client->connection || call->request.failed) {
        return call->request.failed ? RT_NO_MEMORY : RT_RESET;
    }
    client->callers++;
    enum rt_error err = exchange(client, call, wait);
    if (--client->callers == 0 && client->line.stream == NULL) {
        rt_signal_all(client->rt, &client->changed);
    }
    return err;
}

/* ---- answers ---- */

/* Moves a message, and leaves `from` empty. */
static void hand_over(struct share_message *to, struct share_message *from)
{
    *to = *from;
    to->head = from->head == from->small ? to->small : from->head;
    share_message_init(from, from->rt, from->is_big_endian);
}

/* Delivers a received message to its call. Returns false if the message is malformed. */
static bool take_answer(struct share_client *client, struct share_message *message)
{
    uint64_t id = 0;
    enum rt_error err = client->kind->identify(client, message, &id);
    struct share_call *call = err == RT_OK ? share_call_numbered(client, id) : NULL;
    client->heard_at = rt_now(client->rt);
    client->has_pinged = false;
    if (call != NULL && !is_orphan(call)) {
        hand_over(&call->answer, message);
        call->is_answered = true;
    }
    if (call != NULL) {
        end_call(client, call);
    }
    rt_signal_all(client->rt, &client->changed); /* there may be new credits */
    return err != RT_INVALID;
}

/* Runs the task that delivers answers to their calls. When receiving fails, it closes the
 * connection and ends all pending calls. */
static void receive_all(struct rt *rt, void *context)
{
    struct share_client *client = context;
    struct share_message message;
    share_message_init(&message, rt, client->kind->is_big_endian);
    while (share_receive(&client->line.stream, &client->kind->framing, client, &message) == RT_OK &&
           client->line.stream != NULL && take_answer(client, &message)) {
        share_message_close(&message);
    }
    share_message_close(&message);
    share_line_end(rt, &client->line);
    while (client->calls != NULL) {
        end_call(client, client->calls);
    }
    client->is_receiving = false;
    rt_signal_all(rt, &client->changed);
}

/* ---- connections ---- */

/* Returns the timeout of the next attempt to connect. Most are short, so that a server which comes
 * back is found soon. Some allow for the longest round trip that a handshake survives (K3). */
static rt_time connect_timeout_ns(const struct share_client *client)
{
    const uint32_t portals = portals_in_use(client);
    uint32_t round = 1 + (client->timeouts / portals);
    return round % ROUNDS_PER_LONG_WAIT == 0 ? QUIET_NS + PING_NS : CONNECT_NS;
}

/* Performs the protocol's handshake. It may outlast the caller's deadline if its round trips need
 * that, because a handshake that times out begins anew. */
RT_BLOCKS static enum rt_error greet(struct share_client *client, struct share_wait *wait,
                                     rt_time round_trip_ns)
{
    const rt_time deadline = wait->deadline;
    const rt_time began = rt_now(client->rt);
    const rt_time needed = began + GREETING_ROUND_TRIPS * round_trip_ns;
    wait->deadline = needed > deadline ? needed : deadline;
    enum rt_error err = client->kind->greet(client, wait);
    wait->deadline = deadline;
    /* The time to connect may include lost frames, and that of the handshake the server's work. */
    const rt_time took_ns = rt_now(client->rt) - began;
    if (err == RT_OK) {
        client->round_trip_ns = took_ns < round_trip_ns ? took_ns : round_trip_ns;
    }
    return err;
}

/* Connects to the current portal, starts the receiving task and performs the protocol's handshake.
 * Closes the connection on failure. */
RT_BLOCKS static enum rt_error dial(struct share_client *client, struct share_wait *wait)
{
    struct rt *rt = client->rt;
    struct rt_task *task = NULL;
    struct rt_stream *stream = NULL;
    const rt_time began = rt_now(rt), limit = began + connect_timeout_ns(client);

    client->is_greeted = false;
    enum rt_error err = rt_connect(rt, client->options->portals[client->portal],
                                   limit < wait->deadline ? limit : wait->deadline, &stream);
    client->timeouts = err == RT_TIMED_OUT ? client->timeouts + 1 : 0;
    if (err != RT_OK) {
        return err;
    }

    client->line.stream = stream;
    client->connection++;
    client->losses++;
    client->heard_at = rt_now(rt);
    client->has_pinged = false;

    err = rt_spawn(rt, "share client", receive_all, client, &task);
    if (err == RT_OK) {
        rt_detach(rt, task);
        client->is_receiving = true;
        err = greet(client, wait, rt_now(rt) - began);
    }

    client->is_greeted = err == RT_OK;
    client->is_kept |= err == RT_OK && client->portal < client->options->kept_portals;
    if (err != RT_OK) {
        share_line_end(rt, &client->line);
    }
    return err;
}

void share_client_miss(const struct share_client *client, rt_time since)
{
    for (uint32_t i = 0; i < portals_in_use(client); i++) {
        rt_misses(client->rt, rt_peer(client->options->portals[i].ip4),
                  rt_now(client->rt) - since + RT_S);
    }
}

struct rt_thing share_client_former_session(const struct share_client *client)
{
    return rt_named(client->options->name, client->options->share, RT_ASPECT_SESSION);
}

enum rt_error share_client_connect(struct share_client *client, struct share_wait *wait)
{
    struct rt *rt = client->rt;
    if (share_client_is_connected(client)) {
        return RT_OK;
    }
    enum rt_error err = RT_OK;
    share_client_miss(client, client->served_at);
    rt_regains(rt, share_client_former_session(client));
    rt_lacks(rt, share_client_former_session(client));
    if (client->is_connecting || client->is_receiving || client->callers > 0) {
        err = share_wait_on(rt, &client->changed, wait);
    } else if (rt_now(rt) < client->retry_at) {
        err = wait_until(rt, &client->changed, wait, client->retry_at);
    } else {
        client->is_connecting = true;
        err = dial(client, wait);
        client->is_connecting = false;
        client->retry_at = rt_now(rt) + RETRY_NS;
        client->portal = (client->portal + (err != RT_OK)) % portals_in_use(client);
        rt_signal_all(rt, &client->changed);
        err = err == RT_CANCELLED ? err : RT_OK;
    }
    if (err != RT_OK || share_client_is_connected(client)) {
        return err;
    }
    err = wait->is_wanted != NULL ? wait->is_wanted(wait) : RT_OK;
    return err != RT_OK ? err : rt_now(rt) >= wait->deadline ? RT_TIMED_OUT : RT_RESET;
}

enum rt_error share_client_ping(struct share_client *client, struct share_wait *wait)
{
    struct share_call call;
    if (!share_client_is_connected(client)) {
        return RT_RESET;
    }
    share_call_init(&call, client);
    client->kind->make_ping(client, &call);
    enum rt_error err = share_call(client, client->connection, &call, wait);
    return share_call_end(client, &call, &(struct share_reader){0}, err);
}

bool share_client_is_settled(const struct share_client *client)
{
    return share_client_is_connected(client) && client->orphans == 0;
}

void share_client_free(struct share_client *client)
{
    struct rt *rt = client->rt;
    RT_ASSERT(rt, client->callers == 0 && !client->is_connecting);
    share_line_end(rt, &client->line);
    while (client->is_receiving) {
        enum rt_error err = rt_wait(rt, &client->changed, RT_FOREVER);
        RT_ASSERT(rt, err == RT_OK);
    }
    rt_free(rt, client->line.pieces.items);
    rt_free(rt, client);
}
