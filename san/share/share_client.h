/* san/share/share_client.h - a node's connection to one share, by either protocol.
 *
 * Each function of a protocol makes one attempt on the present connection. RESET says that the
 * connection has ended; the caller then connects and opens again, and repeats its request.
 *
 *  K1. A protocol's `greet` and `open` return only when nothing that was sent for that file on an
 *      earlier connection can change it any more. So a repeated write overtakes nothing.
 *  K2. A change whose caller has given up may still be carried out. No further request is sent until
 *      it has been answered, or the connection has been replaced.
 *  K3. A server that has been silent for a while is asked for a sign of life. Without one the
 *      connection ends, and the next is tried at the next address.
 *  K4. An answer that cannot be understood ends the connection. */
#ifndef ORRERY_SAN_SHARE_SHARE_CLIENT_H
#define ORRERY_SAN_SHARE_SHARE_CLIENT_H

#include "san/share/share_wire.h"

#define SHARE_HANDLE_BYTES 64u

/* How long a caller waits. */
struct share_wait {
    rt_time deadline;
    /* May be NULL. It is asked about once a second, and an error ends the wait. */
    RT_BLOCKS enum rt_error (*is_wanted)(struct share_wait *wait);
};

/* The caller's storage. Start with the fields above `connection`. */
struct share_handle {
    const char *path;
    bool writes;  /* else others may read it, too */
    bool creates; /* it, and the directories above it */
    /* SMB: the application whose file it is, or 0; and its version, or all 0. */
    uint64_t instance, version[2];
    uint64_t incarnation; /* NFS: of the node, as far as this file goes */

    uint64_t connection; /* on which it was opened last; 0: none */
    uint64_t bytes;      /* of the file at that time */
    bool writes_through; /* whether asked to or not */
    bool is_durable;     /* the server keeps it for a while when the connection ends */
    uint32_t length;
    uint8_t id[SHARE_HANDLE_BYTES];
};

/* A request under way, on the stack of its caller. */
struct share_call {
    struct share_call *next;
    uint64_t id;
    uint32_t cost; /* in credits */
    bool changes;  /* K2 */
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
    const char *server, *share; /* their names */
    const char *name;           /* of this client, and of no other */
    uint16_t mount_port;        /* NFS: 0 if it is the port of the portal */
};

/* Protocols embed it as their first member. */
struct share_client {
    struct rt *rt;
    const struct share_client_kind *kind;
    const struct share_client_options *options;
    struct share_line line;
    uint32_t portal;
    bool is_connecting, is_greeted, is_receiving, has_pinged;
    uint32_t callers;
    uint64_t connection; /* counts them */
    uint64_t losses;     /* grows when the server may have lost what it has not flushed */
    rt_time heard_at, pinged_at, retry_at;
    uint64_t next_id;
    uint32_t credits;
    uint32_t io_bytes_max;
    struct share_call *calls;
    uint32_t orphans; /* K2: they are among the calls, and belong to the client */
    struct rt_condition changed;
};

/* Besides RESET and the errors of its wait, a request may end with those of share_files.h. */
struct share_client_kind {
    struct share_framing framing; /* its context is the client */
    bool is_big_endian;
    /* Gives the request its number, and takes its cost from the credits. */
    void (*number)(struct share_client *client, struct share_call *call);
    /* Of a message that has come: OK with the number of its call; NOT_FOUND if it ends none; INVALID. */
    enum rt_error (*identify)(struct share_client *client, const struct share_message *message,
                              uint64_t *id);
    /* Fills in a request that the server answers at once. */
    void (*make_ping)(struct share_client *client, struct share_call *call);
    RT_BLOCKS enum rt_error (*greet)(struct share_client *client, struct share_wait *wait);

    /* WRONG_STATE: another has it open. REFUSED: the same instance has, with no lower a version.
     * DENIED: this client is barred. */
    RT_BLOCKS enum rt_error (*open)(struct share_client *client, struct share_handle *handle,
                                    struct share_wait *wait);
    /* Carries an open over to this connection. CLOSED: the server no longer knows it. */
    RT_BLOCKS enum rt_error (*resume)(struct share_client *client, struct share_handle *handle,
                                      struct share_wait *wait);
    /* A request to a disk, as one to the file. Reads and writes have at most `io_bytes_max`, and so
     * have requests to clear if `clears_by_writing`. CLOSED as above. */
    RT_BLOCKS enum rt_error (*run)(struct share_client *client, struct share_handle *handle,
                                   struct rt_disk_request *request, struct share_wait *wait);
    bool clears_by_writing;
    RT_BLOCKS enum rt_error (*resize)(struct share_client *client, struct share_handle *handle,
                                      uint64_t bytes, struct share_wait *wait);
    RT_BLOCKS enum rt_error (*close)(struct share_client *client, struct share_handle *handle,
                                     bool removes, struct share_wait *wait);
    /* NULL where the open itself fences. After RT_OK no request of that client, up to that
     * incarnation, changes anything. */
    RT_BLOCKS enum rt_error (*bar)(struct share_client *client, const char *name,
                                   uint64_t incarnation, struct share_wait *wait);
    /* NULL where an open keeps others out. After RT_OK the other connection that had claimed the path
     * has ended, and so have its requests. With `keeps` the present one has the claim instead. */
    RT_BLOCKS enum rt_error (*claim)(struct share_client *client, const char *path, bool keeps,
                                     struct share_wait *wait);
};

/* Tries one address, unless it is connected. RESET: that has failed. Errors of the wait. */
RT_CHECKED RT_BLOCKS enum rt_error share_client_connect(struct share_client *client,
                                                        struct share_wait *wait);
/* K3, for a client without requests. */
RT_CHECKED RT_BLOCKS enum rt_error share_client_ping(struct share_client *client,
                                                     struct share_wait *wait);
/* Whether every change that was sent has ended, or never will be carried out. */
bool share_client_is_settled(const struct share_client *client);
/* No request is under way, and the calling task is not cancelled. */
RT_BLOCKS void share_client_free(struct share_client *client);

static inline bool share_client_is_connected(const struct share_client *client)
{
    return client->is_greeted && client->line.stream != NULL;
}

/* Waits for a signal, at most a second. Errors: the caller is to give up. */
RT_CHECKED RT_BLOCKS enum rt_error share_wait_on(struct rt *rt, struct rt_condition *condition,
                                                 struct share_wait *wait);

/* ---- for the protocols ---- */

/* NULL if there is no memory. */
struct share_client *share_client_new(struct rt *rt, const struct share_client_kind *kind,
                                      const struct share_client_options *options, size_t bytes);
void share_call_init(struct share_call *call, struct share_client *client);
/* Sends the request on the connection of that number, and waits for the answer. */
RT_CHECKED RT_BLOCKS enum rt_error share_call(struct share_client *client, uint64_t connection,
                                              struct share_call *call, struct share_wait *wait);
/* Frees the call's messages, and returns `err`; or ends the connection if the answer was not
 * understood (K4). */
RT_CHECKED enum rt_error share_call_end(struct share_client *client, struct share_call *call,
                                        const struct share_reader *answer, enum rt_error err);
struct share_call *share_call_numbered(const struct share_client *client, uint64_t id);

#endif
