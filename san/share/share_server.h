/* san/share/share_server.h - what the servers of SMB and NFS have in common: they accept connections,
 * and carry out each message on a task of its own.
 *
 *  H1. A message that cannot be framed or understood ends its connection, and nothing else.
 *  H2. Once a connection has ended, none of its messages begins. It is freed when those that had
 *      begun are done.
 *  H3. The number of connections is bounded, and so are the messages in progress, per connection
 *      and in total. Further messages wait. */
#ifndef ORRERY_SAN_SHARE_SHARE_SERVER_H
#define ORRERY_SAN_SHARE_SHARE_SERVER_H

#include "san/share/share_wire.h"

#define SHARE_PORTALS_MAX 16u

/* Borrowed, with all that it points to, for as long as the server runs. */
struct share_server_options {
    const struct rt_address *portals;
    uint32_t portal_count;
    const struct share *shares;
    uint32_t share_count;
    rt_time idle_ns;      /* The approximate idle timeout of a connection, or 0 for none. */
    rt_time file_idle_ns; /* NFS: the approximate idle timeout of an open file, or 0 for none. */
    uint32_t files_max;   /* NFS: with more open files, one is closed for each that is opened */
    /* Called when a file is closed because of `files_max`. May be NULL. */
    void (*has_too_many_files)(void *context);
    /* Called after each successful write, with the client's address. May be NULL. */
    void (*has_written)(void *context, struct share_file *file, uint32_t ip4);
    /* Returns whether another controller has taken over the shares and the store. May be NULL. */
    bool (*is_elsewhere)(void *context);
    void *context;
};

/* Protocols embed these two as their first members. */
struct share_connection {
    struct share_server *server;
    struct share_connection *next;
    struct share_line line;
    uint32_t ip4;
    rt_time heard_at;
    uint32_t working; /* The number of messages in progress. */
    struct rt_condition changed;
};
struct share_server {
    struct rt *rt;
    const struct share_protocol *protocol;
    const struct share_server_options *options;
    struct share_portal {
        struct share_server *server;
        struct rt_listener *listener;
    } portals[SHARE_PORTALS_MAX];
    struct share_connection *connections;
    uint32_t connection_count, tasks;
    uint64_t boot; /* differs each time that a server starts */
    bool stops;
    struct rt_condition changed;
};

struct share_protocol {
    struct share_framing framing;
    bool is_big_endian;
    size_t connection_bytes;
    RT_BLOCKS void (*serve)(struct share_connection *connection, struct share_message *message);
    /* Frees the protocol's state of a connection that has ended and has no message in progress. */
    RT_BLOCKS void (*forget)(struct share_connection *connection);
};

void share_server_init(struct share_server *server, struct rt *rt,
                       const struct share_protocol *protocol,
                       const struct share_server_options *options);
/* Starts accepting connections on all portals. Returns the errors of rt_listen, or RT_NO_MEMORY.
 * share_server_stop is required even after a failure. */
RT_CHECKED enum rt_error share_server_listen(struct share_server *server);
/* Starts a task that share_server_stop waits for. Its last call is share_server_leave. */
RT_CHECKED bool share_server_spawn(struct share_server *server, void (*body)(struct rt *, void *),
                                   void *context);
void share_server_leave(struct share_server *server);
/* Ends all connections, and waits for the work in progress. The calling task must not be
 * cancelled. */
RT_BLOCKS void share_server_stop(struct share_server *server);

/* Writes to a file through its kind's `write`, and reports a success to `has_written`. */
RT_CHECKED RT_BLOCKS enum rt_error share_write(const struct share_connection *connection,
                                               struct share_file *file, struct share_range range,
                                               const struct rt_slices *data, bool through);
RT_BLOCKS void share_answer(struct share_connection *connection,
                            const struct share_message *message);
void share_connection_end(struct share_connection *connection);

/* Writes a record to the controllers' store, keyed by `prefix` and the two numbers. A NULL
 * `record` removes the key. Returns the errors of the store, or RT_UNREACHABLE if another
 * controller may have read the store before the change. */
RT_CHECKED RT_BLOCKS enum rt_error share_store(struct share_server *server, const char *prefix,
                                               const uint64_t numbers[2],
                                               const struct share_message *record);
/* Calls `found` for each record with that prefix, until one fails. */
RT_CHECKED enum rt_error share_store_read(struct share_server *server, const char *prefix,
                                          enum rt_error (*found)(struct share_server *server,
                                                                 struct share_reader *record));

/* Returns whether an error ends the connection instead of being reported, because the request
 * may well succeed when the client repeats it. */
static inline bool share_ends_connection(enum rt_error err)
{
    return err == RT_UNREACHABLE || err == RT_NO_MEMORY || err == RT_CANCELLED ||
           err == RT_TIMED_OUT;
}

#endif
