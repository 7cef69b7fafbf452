/* san/nfs/nfs_server.c - takes calls, and answers those of MOUNT and the portmapper. */
#include "san/nfs/nfs_parts.h"

#include "rt/basics.h"

#include <string.h>

#define CALL_BYTES       32u /* The size of a call's header, up to the body of the credential. */
#define WRITE_BYTES      20u /* The bytes of a WRITE between the handle and the data. */
#define PROTOCOL_TCP     6u
#define MOUNT_PATH_BYTES 1024u

/* ---- MOUNT ---- */

static bool may_mount(const struct share *share, uint32_t ip4)
{
    for (uint32_t i = 0; i < share->allowed.count; i++) {
        if (share->allowed.addresses[i] == ip4) {
            return true;
        }
    }
    return share->allowed.count == 0;
}

/* Parses the path of a MOUNT call, and resolves it to a directory of a share. Returns an NFS
 * status. */
RT_BLOCKS static uint32_t find_directory(struct nfs_request *request, struct nfs_object *out)
{
    const struct share_server_options *options = request->server->base.options;
    struct share_reader given = nfs_take_opaque(&request->in, MOUNT_PATH_BYTES);
    char path[SHARE_PATH_BYTES] = "";
    for (uint32_t at = 0, end; at < given.length; at = end + 1) {
        for (end = at; end < given.length && given.bytes[end] != '/'; end++) {
        }
        if (end > at && !share_path_add(path, (const char *)given.bytes + at, end - at)) {
            return NFS_ACCES;
        }
    }
    for (uint32_t i = 0; i < options->share_count; i++) {
        if (share_path_is_within(path, options->shares[i].name)) {
            const char *below = path + strlen(options->shares[i].name);
            below += *below == '/';
            out->share = &options->shares[i];
            memcpy(out->path, below, strlen(below) + 1);
            uint32_t status =
                may_mount(out->share, request->connection->base.ip4) ? nfs_look_up(out) : NFS_ACCES;
            return status == NFS_OK && !out->status.is_directory ? NFS_NOTDIR : status;
        }
    }
    return NFS_NOENT;
}

RT_BLOCKS static uint32_t serve_mount(struct nfs_request *request)
{
    const struct share_server_options *options = request->server->base.options;
    struct share_message *out = request->out;
    if (request->procedure == NFS_MOUNT) {
        struct nfs_object directory;
        uint32_t status = find_directory(request, &directory);
        SHARE_PUT(out, {4, status});
        if (status == NFS_OK) {
            nfs_put_handle(request, &directory);
            SHARE_PUT(out, {4, 1}, {4, RPC_AUTH_SYS});
        }
        return status;
    }
    for (uint32_t i = 0; request->procedure == NFS_EXPORT && i < options->share_count; i++) {
        size_t length = strlen(options->shares[i].name);
        SHARE_PUT(out, {4, true}, {4, length + 1}, {1, '/'});
        share_put_bytes(out, options->shares[i].name, length);
        share_align(out, 4);
        SHARE_PUT(out, {4, false});
    }
    if (request->procedure == NFS_EXPORT || request->procedure == NFS_DUMP) {
        SHARE_PUT(out, {4, false});
    }
    return NFS_OK;
}

/* ---- the small programs ---- */

static uint32_t serve_portmapper(struct nfs_request *request)
{
    uint32_t program = share_take32(&request->in), version = share_take32(&request->in);
    bool is_here = (program == RPC_NFS || program == RPC_MOUNT) && version == 3 &&
                   share_take32(&request->in) == PROTOCOL_TCP;
    SHARE_PUT(request->out, {4, is_here ? request->server->base.options->portals[0].port : 0});
    return NFS_OK;
}

RT_BLOCKS static uint32_t serve_bar(struct nfs_request *request)
{
    uint32_t status = !request->server->keeps_bars    ? NFS_NOTSUPP
                      : request->procedure == NFS_BAR ? nfs_bar(request)
                                                      : nfs_claim(request);
    SHARE_PUT(request->out, {4, status});
    return status;
}

/* ---- calls ---- */

static const struct program {
    uint32_t number, version, first, last; /* It has the procedures `first` to `last`, and NULL. */
    uint32_t (*serve)(struct nfs_request *request);
} programs[] = {
    {RPC_NFS, 3, NFS_GETATTR, NFS_COMMIT, nfs_carry_out_once},
    {RPC_MOUNT, 3, NFS_MOUNT, NFS_EXPORT, serve_mount},
    {RPC_PORTMAPPER, 2, NFS_GETPORT, NFS_GETPORT, serve_portmapper},
    {RPC_BAR, 1, NFS_BAR, NFS_CLAIM, serve_bar},
};

/* Dispatches a call to its program and builds the reply. Returns false if the connection must
 * end. */
RT_BLOCKS static bool answer(struct nfs_request *request, const struct rpc_call *call)
{
    const struct program *program = programs, *end = programs + ARRAY_LENGTH(programs);
    struct share_message *out = request->out;
    while (program < end && program->number != call->program) {
        program++;
    }
    SHARE_PUT(out, {4, RPC_ACCEPTED}, {8, RPC_AUTH_NONE});
    if (program == end) {
        SHARE_PUT(out, {4, RPC_NO_PROGRAM});
    } else if (call->version != program->version) {
        SHARE_PUT(out, {4, RPC_PROGRAM_MISMATCH}, {4, program->version}, {4, program->version});
    } else if (call->procedure < program->first || call->procedure > program->last) {
        SHARE_PUT(out, {4, call->procedure == NFS_NULL ? RPC_SUCCESS : RPC_NO_PROCEDURE});
    } else {
        SHARE_PUT(out, {4, RPC_SUCCESS});
        return program->serve(request) != NFS_DISCONNECT && !request->in.failed;
    }
    return true;
}

/* Handles one RPC call and sends its reply. A malformed call ends the connection. */
static void serve(struct share_connection *connection, struct share_message *message)
{
    struct share_message out;
    struct nfs_request request = {.rt = message->rt,
                                  .server = (struct nfs_server *)connection->server,
                                  .connection = (struct nfs_connection *)connection,
                                  .message = message,
                                  .out = &out,
                                  .in = share_message_reader(message)};
    const struct rpc_call call = rpc_take_call(&request.in);
    request.procedure = call.procedure;
    share_message_init(&out, message->rt, true);
    SHARE_PUT(&out, {4, call.xid}, {4, RPC_REPLY});
    bool is_understood = !request.in.failed;
    if (!is_understood || call.rpc_version != RPC_VERSION) {
        SHARE_PUT(&out, {4, RPC_DENIED}, {4, RPC_MISMATCH}, {4, RPC_VERSION}, {4, RPC_VERSION});
    } else if (!nfs_admit_call(&request, &call)) {
        SHARE_PUT(&out, {4, RPC_DENIED}, {4, RPC_AUTH_ERROR}, {4, RPC_AUTH_REJECTED});
    } else {
        is_understood = answer(&request, &call);
    }
    if (!is_understood) {
        share_connection_end(connection); /* H1 */
    }
    nfs_end_call(&request);
    share_answer(connection, &out);
    share_message_close(&out);
}

/* Returns how many bytes of a WRITE precede its data, as far as `head` shows, or UINT32_MAX for
 * other calls. The credential, the verifier and the handle each have a variable length. */
static uint32_t measure_head(void *context, struct share_reader head)
{
    (void)context;
    if (head.length < CALL_BYTES) {
        return CALL_BYTES;
    }
    head.at = 12;
    if (share_take32(&head) != RPC_NFS || share_take32(&head) != 3 ||
        share_take32(&head) != NFS_WRITE) {
        return UINT32_MAX;
    }
    static const uint32_t until_next_length[] = {8, 4, WRITE_BYTES};
    uint32_t end = CALL_BYTES;
    for (uint32_t i = 0; i < 3 && end <= head.length; i++) {
        head.at = end - 4;
        uint32_t length = share_take32(&head);
        if (length > NFS_AUTH_BYTES_MAX) {
            return UINT32_MAX;
        }
        end += ((length + 3) & ~3u) + until_next_length[i];
    }
    return end;
}

/* Releases a connection's open files, claims and directory listing. */
static void forget(struct share_connection *base)
{
    struct nfs_connection *connection = (struct nfs_connection *)base;
    nfs_close_files(connection);
    nfs_drop_claims(connection);
    share_listing_close(base->server->rt, &connection->listing);
}

enum rt_error nfs_server_start(struct rt *rt, const struct share_server_options *options,
                               bool keeps_bars, struct nfs_server **out)
{
    static const struct share_protocol protocol = {
        .framing = {.has_fragments = true, .measure_head = measure_head},
        .is_big_endian = true,
        .connection_bytes = sizeof(struct nfs_connection),
        .serve = serve,
        .forget = forget,
    };
    struct nfs_server *server = rt_alloc(rt, sizeof *server);
    if (server == NULL) {
        return RT_NO_MEMORY;
    }
    share_server_init(&server->base, rt, &protocol, options);
    server->keeps_bars = keeps_bars;
    enum rt_error err = keeps_bars ? nfs_load_bars(server) : RT_OK;
    if (err == RT_OK && options->file_idle_ns > 0 &&
        !share_server_spawn(&server->base, nfs_close_idle, server)) {
        err = RT_NO_MEMORY;
    }
    err = err != RT_OK ? err : share_server_listen(&server->base);
    if (err != RT_OK) {
        nfs_server_stop(server);
        return err;
    }
    *out = server;
    return RT_OK;
}

void nfs_server_stop(struct nfs_server *server)
{
    share_server_stop(&server->base);
    nfs_free_bars(server);
    nfs_free_replies(server);
    nfs_forget_names(server);
    rt_free(server->base.rt, server);
}
