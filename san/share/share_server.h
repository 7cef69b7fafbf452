/* san/share/share_server.h - what the servers of SMB and NFS have in common: they accept connections,
 * and carry out each message on a task of its own.
 *
 *  H1. A message that cannot be framed or understood ends its connection, and nothing else.
 *  H2. Once a connection has ended, none of its messages begins. It is freed when those that had
 *      begun are done.
 *  H3. Connections, and the messages under way on each and in all, are bounded. Further ones wait. */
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
    rt_time idle_ns;      /* a connection without messages is ended after about so long; 0: never */
    rt_time file_idle_ns; /* NFS: a file without calls is closed after about so long; 0: never */
    uint32_t files_max;   /* NFS: with more open files, one is closed for each that is opened */
    /* May be NULL. That has happened. */
    void (*has_too_many_files)(void *context);
    /* May be NULL. A write of the client at that address has ended. */
    void (*has_written)(void *context, struct share_file *file, uint32_t ip4);
    /* May be NULL. Whether another controller has taken over the shares and the store. */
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
    uint32_t working; /* messages */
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
    /* The connection has ended, and has no message under way. */
    RT_BLOCKS void (*forget)(struct share_connection *connection);
};

void share_server_init(struct share_server *server, struct rt *rt,
                       const struct share_protocol *protocol,
                       const struct share_server_options *options);
/* Errors of rt_listen, NO_MEMORY. share_server_stop follows in any case. */
RT_CHECKED enum rt_error share_server_listen(struct share_server *server);
/* Starts a task that share_server_stop waits for. Its last call is share_server_leave. */
RT_CHECKED bool share_server_spawn(struct share_server *server, void (*body)(struct rt *, void *),
                                   void *context);
void share_server_leave(struct share_server *server);
/* Ends all connections, and waits for what is under way. The calling task is not cancelled. */
RT_BLOCKS void share_server_stop(struct share_server *server);

/* As the `write` of the file. */
RT_CHECKED RT_BLOCKS enum rt_error share_write(const struct share_connection *connection,
                                               struct share_file *file, struct share_range range,
                                               const struct rt_slices *data, bool through);
RT_BLOCKS void share_answer(struct share_connection *connection,
                            const struct share_message *message);
void share_connection_end(struct share_connection *connection);

/* The store of the controllers, under PREFIX and the two numbers; with NULL the record is removed.
 * UNREACHABLE: another controller may have read the store before the change. Errors of the store. */
RT_CHECKED RT_BLOCKS enum rt_error share_store(struct share_server *server, const char *prefix,
                                               const uint64_t numbers[2],
                                               const struct share_message *record);
/* Calls `found` for each record with that prefix, until one fails. */
RT_CHECKED enum rt_error share_store_read(struct share_server *server, const char *prefix,
                                          enum rt_error (*found)(struct share_server *server,
                                                                 struct share_reader *record));

/* Errors that a client must not be told, for its request may well succeed when it comes again. */
static inline bool share_ends_connection(enum rt_error err)
{
    return err == RT_UNREACHABLE || err == RT_NO_MEMORY || err == RT_CANCELLED ||
           err == RT_TIMED_OUT;
}

#endif
