/* san/share/share_client.h - a node's connection to one share, by either protocol.
 *
 * Each function of a protocol makes one attempt on the current connection. RT_RESET means that
 * the connection has ended. The caller then reconnects, reopens the file and repeats its
 * request.
 *
 *  K1. A protocol's `greet` and `open` return only when nothing that was sent for that file on an
 *      earlier connection can change it any more. So a repeated write overtakes nothing.
 *  K2. A change whose caller has given up may still be carried out. No further request is sent until
 *      it has been answered, or the connection has been replaced.
 *  K3. A server that has been silent for a while is pinged. If it does not answer, the
 *      connection ends, and the next attempt uses the next address.
 *  K4. An answer that cannot be understood ends the connection. */
#ifndef ORRERY_SAN_SHARE_SHARE_CLIENT_H
#define ORRERY_SAN_SHARE_SHARE_CLIENT_H

#include "san/share/share_wire.h"

#define SHARE_HANDLE_BYTES 64u

/* How long a caller waits. */
struct share_wait {
    rt_time deadline;
    /* An optional callback that is polled about once a second. An error from it ends the wait. */
    RT_BLOCKS enum rt_error (*is_wanted)(struct share_wait *wait);
};

/* A file on a share. The caller owns the struct, and initializes the fields above `connection`. */
struct share_handle {
    const char *path;
    bool writes;  /* Opens for writing. Otherwise others may read the file too. */
    bool creates; /* Creates the file and its parent directories if they are missing. */
    /* SMB: the application instance that owns the file, and its version. They are 0 if unused. */
    uint64_t instance, version[2];
    uint64_t incarnation; /* NFS: the node's incarnation in the calls for this file. */

    uint64_t connection; /* The connection on which the file was last opened, or 0. */
    uint64_t bytes;      /* The file's size when it was opened. */
    bool writes_through; /* The server makes every write durable, even without FUA. */
    bool is_durable;     /* The server keeps the open for a while after the connection ends. */
    uint32_t length;
    uint8_t id[SHARE_HANDLE_BYTES];
};

/* A request in progress, on the stack of its caller. */
struct share_call {
    struct share_call *next;
    uint64_t id;
    uint32_t cost; /* in credits */
    bool changes;  /* The request modifies the share (K2). */
    bool is_answered;
    /* For the protocol's `measure_head`: the answer ends with data. */
    bool reads;
    struct share_message request, answer;
    struct rt_condition done;
};

/* Borrowed, with all that it points to, until the client is freed. */
struct share_client_options {
    const struct rt_address *portals;
    uint32_t portal_count;
    /* If not 0, a client that has connected to one of the first so many portals tries no others. */
    uint32_t kept_portals;
    const char *server, *share; /* The names of the server and of the share. */
    const char *name;           /* This client's unique name. */
    uint16_t mount_port;        /* NFS: the MOUNT port, or 0 for the portal's port. */
};

/* The common state of a client. Each protocol embeds it as its first member. */
struct share_client {
    struct rt *rt;
    const struct share_client_kind *kind;
    const struct share_client_options *options;
    struct share_line line;
    uint32_t portal;
    bool is_connecting, is_greeted, is_receiving, has_pinged;
    bool is_kept;      /* It has connected to one of the `kept_portals`. */
    rt_time served_at; /* When a call was last answered after the handshake. */
    uint32_t callers;
    uint32_t timeouts;   /* The attempts to connect that have timed out in a row. */
    uint64_t connection; /* The number of the current connection, from 1. */
    uint64_t losses;     /* grows when the server may have lost what it has not flushed */
    rt_time heard_at, pinged_at, retry_at;
    rt_time round_trip_ns; /* The shortest since the last connection was made. */
    uint64_t next_id;
    uint32_t credits;
    uint32_t io_bytes_max;
    struct share_call *calls;
    uint32_t orphans; /* The abandoned changes in `calls`, which the client owns (K2). */
    struct rt_condition changed;
};

/* The functions of a protocol. A request may fail with RT_RESET, the errors of its wait, or the
 * errors in share_files.h. */
struct share_client_kind {
    struct share_framing framing; /* its context is the client */
    bool is_big_endian;
    /* Gives the request its number, and takes its cost from the credits. */
    void (*number)(struct share_client *client, struct share_call *call);
    /* Stores the ID of the call that a received message completes. Returns RT_NOT_FOUND if the
     * message completes no call, and RT_INVALID if it is malformed. */
    enum rt_error (*identify)(struct share_client *client, const struct share_message *message,
                              uint64_t *id);
    /* Fills in a request that the server answers at once. */
    void (*make_ping)(struct share_client *client, struct share_call *call);
    RT_BLOCKS enum rt_error (*greet)(struct share_client *client, struct share_wait *wait);

    /* Opens a file. Returns RT_WRONG_STATE if another client has it open, RT_REFUSED if the same
     * instance has it open with an equal or higher version, and RT_DENIED if this client is
     * barred. */
    RT_BLOCKS enum rt_error (*open)(struct share_client *client, struct share_handle *handle,
                                    struct share_wait *wait);
    /* Moves an open to the current connection. Returns RT_CLOSED if the server no longer knows
     * the open. */
    RT_BLOCKS enum rt_error (*resume)(struct share_client *client, struct share_handle *handle,
                                      struct share_wait *wait);
    /* Runs a disk request on the file. Reads and writes are limited to `io_bytes_max`, and so
     * are requests to clear if `clears_by_writing`. Returns RT_CLOSED like `resume`. */
    RT_BLOCKS enum rt_error (*run)(struct share_client *client, struct share_handle *handle,
                                   struct rt_disk_request *request, struct share_wait *wait);
    bool clears_by_writing;
    RT_BLOCKS enum rt_error (*resize)(struct share_client *client, struct share_handle *handle,
                                      uint64_t bytes, struct share_wait *wait);
    RT_BLOCKS enum rt_error (*close)(struct share_client *client, struct share_handle *handle,
                                     bool removes, struct share_wait *wait);
    /* Fences the client `name`: after RT_OK, none of its requests up to that incarnation changes
     * anything. NULL if the protocol's open already fences. */
    RT_BLOCKS enum rt_error (*bar)(struct share_client *client, const char *name,
                                   uint64_t incarnation, struct share_wait *wait);
    /* Breaks another connection's claim on a path: after RT_OK, that connection and its requests
     * have ended. With `keeps` the current connection takes the claim. NULL if the protocol's
     * opens are exclusive. */
    RT_BLOCKS enum rt_error (*claim)(struct share_client *client, const char *path, bool keeps,
                                     struct share_wait *wait);
};

/* Tries to connect to one address, unless the client is connected. Returns RT_RESET if it is
 * still not connected, or an error of the wait. */
RT_CHECKED RT_BLOCKS enum rt_error share_client_connect(struct share_client *client,
                                                        struct share_wait *wait);
/* Pings the server (K3), for a client that has no other requests. */
RT_CHECKED RT_BLOCKS enum rt_error share_client_ping(struct share_client *client,
                                                     struct share_wait *wait);
/* Whether every change that was sent has ended, or never will be carried out. */
bool share_client_is_settled(const struct share_client *client);
/* Disconnects and frees a client. No request may be in progress, and the calling task must not
 * be cancelled. */
RT_BLOCKS void share_client_free(struct share_client *client);

static inline bool share_client_is_connected(const struct share_client *client)
{
    return client->is_greeted && client->line.stream != NULL;
}

/* Waits for a signal, for at most a second. An error means that the caller must give up. */
RT_CHECKED RT_BLOCKS enum rt_error share_wait_on(struct rt *rt, struct rt_condition *condition,
                                                 struct share_wait *wait);

/* ---- for the protocols ---- */

/* Allocates a protocol's client struct of `bytes` bytes. Returns NULL if out of memory. */
struct share_client *share_client_new(struct rt *rt, const struct share_client_kind *kind,
                                      const struct share_client_options *options, size_t bytes);
void share_call_init(struct share_call *call, struct share_client *client);
/* Sends the request on the connection of that number, and waits for the answer. */
RT_CHECKED RT_BLOCKS enum rt_error share_call(struct share_client *client, uint64_t connection,
                                              struct share_call *call, struct share_wait *wait);
/* Frees the call's messages and returns `err`. If the answer was malformed, ends the connection
 * and returns RT_RESET (K4). */
RT_CHECKED enum rt_error share_call_end(struct share_client *client, struct share_call *call,
                                        const struct share_reader *answer, enum rt_error err);
/* Returns the outstanding call with this ID, or NULL. */
struct share_call *share_call_numbered(const struct share_client *client, uint64_t id);
/* Names the portals as missed from `since` on (rt/rt.h, "causes"). */
void share_client_miss(const struct share_client *client, rt_time since);
/* Returns the name of the session before the last attempt to connect. What ended it holds it for good. */
struct rt_thing share_client_former_session(const struct share_client *client);

#endif
