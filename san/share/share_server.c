/* san/share/share_server.c - listeners, connections and the store of a file server. */
#include "san/share/share_server.h"

#include "rt/basics.h"

#include <string.h>

#define CONNECTIONS_MAX 1024u
#define WORKING_MAX     256u
/* From this many tasks on, a connection gets only WORKING_MIN (H3). */
#define CROWDED_TASKS 2048u
#define WORKING_MIN   4u
#define BACKLOG       64u
/* The send timeout, for a client that does not read. */
#define ANSWER_NS    (60 * RT_S)
#define KEY_BYTES    64u
#define RECORD_BYTES (SHARE_PATH_BYTES + 256u)

struct job {
    struct share_connection *connection;
    struct share_message message;
};

bool share_server_spawn(struct share_server *server, void (*body)(struct rt *, void *),
                        void *context)
{
    struct rt_task *task = NULL;
    if (rt_spawn(server->rt, "file server", body, context, &task) != RT_OK) {
        return false;
    }
    rt_detach(server->rt, task);
    server->tasks++;
    return true;
}

void share_server_leave(struct share_server *server)
{
    RT_ASSERT(server->rt, server->tasks > 0);
    if (--server->tasks == 0) {
        rt_signal_all(server->rt, &server->changed);
    }
}

/* ---- connections ---- */

void share_connection_end(struct share_connection *connection)
{
    share_line_end(connection->server->rt, &connection->line);
}

void share_answer(struct share_connection *connection, const struct share_message *message)
{
    /* A failed send ends the connection, and the client repeats its request. */
    (void)!share_send(&connection->line, &connection->server->protocol->framing, message,
                      ANSWER_NS);
}

enum rt_error share_write(const struct share_connection *connection, struct share_file *file,
                          struct share_range range, const struct rt_slices *data, bool through)
{
    const struct share_server_options *options = connection->server->options;
    enum rt_error err = file->files->kind->write(file, range, data, through);
    if (err == RT_OK && options->has_written != NULL) {
        options->has_written(options->context, file, connection->ip4);
    }
    return err;
}

static void free_job(struct rt *rt, struct job *job)
{
    share_message_close(&job->message);
    rt_free(rt, job);
}

/* Runs the task that serves one received message, unless its connection has ended, and then frees
 * the job. */
static void work(struct rt *rt, void *context)
{
    struct job *job = context;
    struct share_connection *connection = job->connection;
    if (connection->line.stream != NULL) { /* H2 */
        rt_serves(rt, rt_reply_on(connection->line.stream));
        connection->server->protocol->serve(connection, &job->message);
    }
    free_job(rt, job);
    RT_ASSERT(rt, connection->working > 0);
    connection->working--;
    rt_signal(rt, &connection->changed);
    share_server_leave(connection->server);
}

/* Receives one message and starts a task to serve it. Returns false if either step fails. */
RT_BLOCKS static bool take_message(struct share_connection *connection)
{
    struct share_server *server = connection->server;
    const struct share_protocol *protocol = server->protocol;
    struct job *job = rt_alloc(server->rt, sizeof *job);
    if (job == NULL) {
        return false;
    }
    job->connection = connection;
    share_message_init(&job->message, server->rt, protocol->is_big_endian);
    if (share_receive(&connection->line.stream, &protocol->framing, NULL, &job->message) != RT_OK ||
        !share_server_spawn(server, work, job)) {
        free_job(server->rt, job);
        return false;
    }
    connection->heard_at = rt_now(server->rt);
    connection->working++;
    return true;
}

/* Waits until fewer than `count` messages are in progress. Returns false if the wait is
 * cancelled. */
RT_BLOCKS static bool await_fewer(struct share_connection *connection, uint32_t count)
{
    while (connection->working >= count) {
        if (rt_wait(connection->server->rt, &connection->changed, RT_FOREVER) != RT_OK) {
            return false;
        }
    }
    return true;
}

/* The task of one connection: receives its messages until it ends, and then frees it. */
static void converse(struct rt *rt, void *context)
{
    struct share_connection *connection = context;
    struct share_server *server = connection->server;
    while (await_fewer(connection, server->tasks < CROWDED_TASKS ? WORKING_MAX : WORKING_MIN) &&
           take_message(connection)) {
    }
    share_connection_end(connection);
    if (!await_fewer(connection, 1)) {
        return; /* The connection is freed together with the node. */
    }
    server->protocol->forget(connection);
    if (!await_fewer(connection, 1)) {
        return;
    }
    struct share_connection **link = &server->connections;
    while (*link != connection) {
        link = &(*link)->next;
    }
    *link = connection->next;
    server->connection_count--;
    rt_free(rt, connection->line.pieces.items);
    rt_free(rt, connection);
    share_server_leave(server);
}

/* Creates a connection and its task for an accepted stream. Closes the stream instead if the server
 * is stopping, or is out of connections or resources. */
static void admit(struct share_server *server, struct rt_stream *stream, uint32_t ip4)
{
    struct share_connection *connection =
        !server->stops && server->connection_count < CONNECTIONS_MAX
            ? rt_alloc(server->rt, server->protocol->connection_bytes)
            : NULL;
    if (connection == NULL || !share_server_spawn(server, converse, connection)) {
        rt_free(server->rt, connection);
        rt_close(server->rt, stream);
        return;
    }
    *connection = (struct share_connection){.server = server,
                                            .next = server->connections,
                                            .line = {.stream = stream},
                                            .ip4 = ip4,
                                            .heard_at = rt_now(server->rt)};
    server->connections = connection;
    server->connection_count++;
}

/* Ends the idle connections, and returns the time of the next check. */
static rt_time end_idle(struct share_server *server)
{
    const rt_time now = rt_now(server->rt), idle_ns = server->options->idle_ns;
    for (struct share_connection *each = server->connections; idle_ns > 0 && each != NULL;
         each = each->next) {
        if (each->working == 0 && now - each->heard_at >= idle_ns) {
            share_connection_end(each);
        }
    }
    return idle_ns > 0 ? now + idle_ns / 4 : RT_FOREVER;
}

/* Runs the task that accepts a portal's connections until the server stops. It also ends idle
 * connections. */
static void accept_all(struct rt *rt, void *context)
{
    struct share_portal *portal = context;
    while (!portal->server->stops) {
        struct rt_stream *stream = NULL;
        struct rt_address peer;
        enum rt_error err =
            rt_accept(rt, portal->listener, end_idle(portal->server), &stream, &peer);
        if (err == RT_OK) {
            admit(portal->server, stream, peer.ip4);
        } else if (err == RT_CANCELLED || rt_sleep_until(rt, rt_now(rt) + RT_S / 10) != RT_OK) {
            break;
        }
    }
    share_server_leave(portal->server);
}

/* ---- starting and stopping ---- */

void share_server_init(struct share_server *server, struct rt *rt,
                       const struct share_protocol *protocol,
                       const struct share_server_options *options)
{
    RT_ASSERT(rt, options->portal_count <= SHARE_PORTALS_MAX);
    *server = (struct share_server){.rt = rt, .protocol = protocol, .options = options};
    server->boot = rt_draw(rt, "file server", (uint64_t)rt_wall_clock(rt));
}

enum rt_error share_server_listen(struct share_server *server)
{
    for (uint32_t i = 0; i < server->options->portal_count; i++) {
        struct share_portal *portal = &server->portals[i];
        portal->server = server;
        enum rt_error err =
            rt_listen(server->rt, server->options->portals[i], BACKLOG, &portal->listener);
        if (err != RT_OK || !share_server_spawn(server, accept_all, portal)) {
            return err != RT_OK ? err : RT_NO_MEMORY;
        }
    }
    return RT_OK;
}

void share_server_stop(struct share_server *server)
{
    server->stops = true;
    for (uint32_t i = 0; i < SHARE_PORTALS_MAX && server->portals[i].listener != NULL; i++) {
        rt_close_listener(server->rt, server->portals[i].listener);
    }
    for (struct share_connection *each = server->connections; each != NULL; each = each->next) {
        share_connection_end(each);
    }
    rt_signal_all(server->rt, &server->changed);
    while (server->tasks > 0) {
        enum rt_error err = rt_wait(server->rt, &server->changed, RT_FOREVER);
        RT_ASSERT(server->rt, err == RT_OK);
    }
}

/* ---- the store ---- */

static bool is_elsewhere(const struct share_server *server)
{
    const struct share_server_options *options = server->options;
    return options->is_elsewhere != NULL && options->is_elsewhere(options->context);
}

enum rt_error share_store(struct share_server *server, const char *prefix,
                          const uint64_t numbers[2], const struct share_message *record)
{
    char key[KEY_BYTES] = "";
    size_t at = strlen(prefix);
    RT_ASSERT(server->rt, at + 32 < sizeof key);
    memcpy(key, prefix, at + 1);
    for (uint32_t i = 0; i < 32; i++) {
        key[at + i] = "0123456789abcdef"[numbers[i / 16] >> (60 - i % 16 * 4) & 15];
    }
    if (is_elsewhere(server)) {
        return RT_UNREACHABLE;
    }
    enum rt_error err =
        record == NULL   ? rt_store_remove(server->rt, key, RT_FOREVER)
        : record->failed ? RT_NO_MEMORY
                         : rt_store_put(server->rt, key, record->head, record->length, RT_FOREVER);
    return is_elsewhere(server) ? RT_UNREACHABLE : err;
}

enum rt_error share_store_read(struct share_server *server, const char *prefix,
                               enum rt_error (*found)(struct share_server *server,
                                                      struct share_reader *record))
{
    char key[KEY_BYTES], after[KEY_BYTES] = "";
    uint8_t bytes[RECORD_BYTES];
    for (;;) {
        struct share_reader record = {.bytes = bytes};
        enum rt_error err = rt_store_next(server->rt, prefix, after, key, sizeof key);
        if (err == RT_NOT_FOUND) {
            return RT_OK;
        }
        err =
            err != RT_OK ? err : rt_store_get(server->rt, key, bytes, sizeof bytes, &record.length);
        err = err != RT_OK ? err : found(server, &record);
        if (err != RT_OK) {
            return err;
        }
        memcpy(after, key, sizeof after);
    }
}
