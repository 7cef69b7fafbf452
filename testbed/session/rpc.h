/* testbed/session/rpc.h - a session behind JSON-RPC 2.0: bytes in, lines out.
 *
 * It knows nothing of files and sockets. methods.h has the methods.
 *
 *  P1. A request, or a batch of them, is one line. Each gets one line as its answer, in order,
 *      unless it is a notification.
 *  P2. A line that is malformed, longer than RPC_LINE_BYTES_MAX or nested deeper than RPC_DEPTH_MAX
 *      gets an error and changes nothing. The next line is read as usual.
 *  P3. A client never has more than RPC_LINE_BYTES_MAX and one read waiting.
 *
 * Spec: JSON-RPC 2.0 Specification, sections 4 (Request object), 5 (Response object) and 6 (Batch). */
#ifndef ORRERY_TESTBED_RPC_H
#define ORRERY_TESTBED_RPC_H

#include "testbed/session/outcome.h"

#define RPC_LINE_BYTES_MAX (1U << 20)
#define RPC_DEPTH_MAX      32U
#define RPC_BATCH_MAX      1000U

enum rpc_error {
    RPC_OK = 0,
    RPC_REFUSED = 1,
    RPC_NOT_WRITTEN = 2,
    RPC_PARSE_ERROR = -32700,
    RPC_INVALID_REQUEST = -32600,
    RPC_METHOD_NOT_FOUND = -32601,
    RPC_INVALID_PARAMS = -32602,
};

struct rpc_client {
    /* Gets one line, with its line feed. */
    void (*send)(void *context, const char *line, size_t length);
    void *context;
    /* The rest is zero at first. */
    struct rpc_client *next;
    char *input;
    size_t input_start, input_end, input_capacity;
    bool skips;     /* the rest of a line that is too long */
    json_t *wanted; /* its keys are the kinds of records that it has subscribed to */
};

struct rpc_server {
    struct session *session;
    struct outcome_files files;
    bool (*may_go_on)(void *context); /* optional, as in session_options */
    void *context;
    /* The rest is zero at first. */
    struct rpc_client *clients;
    json_t *stepped; /* the records of the `step` that is running, or NULL */
    char *saved;     /* the file of the last `save`, and when that was */
    sim_time saved_at;
    bool is_finished;
    int status; /* then */
};

/* Starts the session; the hooks in `options` are replaced. False, and why. */
SIM_CHECKED bool rpc_open(struct rpc_server *server, struct session_options options,
                          struct report_text *why);
/* Finishes the session and writes its files; `script` may be NULL. The caller frees the report. */
struct outcome rpc_finish(struct rpc_server *server, const struct report_script *script);
/* After all clients have left. */
void rpc_close(struct rpc_server *server);

void rpc_join(struct rpc_server *server, struct rpc_client *client);
void rpc_leave(struct rpc_server *server, struct rpc_client *client);

/* Whether P3 allows it more input. */
bool rpc_has_room(const struct rpc_client *client);
void rpc_receive(struct rpc_client *client, const char *bytes, size_t length);
bool rpc_has_request(const struct rpc_client *client);
/* Whether a whole line waits behind that one. */
bool rpc_has_second_request(const struct rpc_client *client);
/* Whether the request that waits first is `pause`. */
bool rpc_wants_pause(const struct rpc_client *client);
/* Answers that request. More may be received meanwhile. */
void rpc_serve(struct rpc_server *server, struct rpc_client *client);

#endif
