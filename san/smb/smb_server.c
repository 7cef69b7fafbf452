/* san/smb/smb_server.c - splits a message into its commands, and dispatches them in order. */
#include "san/smb/smb_parts.h"

#define SMB1_MAGIC  0x424d53ffu
#define CREDITS_MAX 8192u

enum needs { NOTHING, SESSION, TREE, SHARE };

static uint32_t echo(struct smb_request *request)
{
    SHARE_PUT(request->out, {2, 4}, {2, 0});
    return SMB_OK;
}

static const struct command {
    uint32_t (*carry_out)(struct smb_request *request); /* NULL: it is not supported */
    uint16_t structure_size;
    enum needs needs;
    uint8_t file_id_at; /* The offset of the FileId in the body, or 0 if there is none. */
} commands[SMB_COMMANDS] = {
    [SMB_NEGOTIATE] = {smb_negotiate, 36, NOTHING, 0},
    [SMB_SESSION_SETUP] = {smb_set_up_session, 25, NOTHING, 0},
    [SMB_LOGOFF] = {smb_log_off, 4, SESSION, 0},
    [SMB_TREE_CONNECT] = {smb_connect_tree, 9, SESSION, 0},
    [SMB_TREE_DISCONNECT] = {smb_disconnect_tree, 4, TREE, 0},
    [SMB_CREATE] = {smb_create, 57, SHARE, 0},
    [SMB_CLOSE] = {smb_close, 24, SHARE, 8},
    [SMB_FLUSH] = {smb_flush, 24, SHARE, 8},
    [SMB_READ] = {smb_read, 49, SHARE, 16},
    [SMB_WRITE] = {smb_write, 49, SHARE, 16},
    [SMB_IOCTL] = {smb_control, 57, SHARE, 8},
    [SMB_ECHO] = {echo, 4, NOTHING, 0},
    [SMB_QUERY_DIRECTORY] = {smb_query_directory, 33, SHARE, 8},
    [SMB_QUERY_INFO] = {smb_query_info, 41, SHARE, 24},
    [SMB_SET_INFO] = {smb_set_info, 33, SHARE, 16},
    [SMB_OPLOCK_BREAK] = {smb_acknowledge_break, 24, SHARE, 8},
};

/* Returns a command's table entry. Oplock and lease break acknowledgements share a number, and
 * differ in StructureSize. */
static const struct command *command_of(uint16_t number, struct share_reader body)
{
    static const struct command lease_break = {smb_acknowledge_lease_break, 36, SHARE, 0};
    return number == SMB_OPLOCK_BREAK && share_take16(&body) == lease_break.structure_size
               ? &lease_break
               : &commands[number];
}

/* Finds the open that the FileId at `at` names, and marks it busy. */
static uint32_t take_open(struct smb_request *request, uint32_t at)
{
    struct share_reader field = share_part(&request->in, SMB_HEADER_BYTES + at, 16);
    uint64_t persistent = share_take(&field, 8), id = share_take(&field, 8);
    if (field.failed) {
        return SMB_INVALID_PARAMETER;
    }
    if (id == UINT64_MAX && (request->header.flags & SMB_IS_RELATED) != 0) {
        persistent = id = request->last_open;
    }
    struct smb_open *open = persistent == id ? smb_find_open(request->share, id) : NULL;
    if (open == NULL || open->connection == NULL || open->session != request->header.session ||
        open->tree != request->header.tree) {
        return request->header.command == SMB_IOCTL && id == UINT64_MAX ? SMB_NOT_SUPPORTED
                                                                        : SMB_FILE_CLOSED;
    }
    open->busy++;
    request->open = open;
    request->last_open = id;
    return SMB_OK;
}

void smb_release_open(struct smb_request *request)
{
    if (request->open != NULL && --request->open->busy == 0) {
        rt_signal_all(request->rt, &request->share->changed);
    }
    request->open = NULL;
}

/* Validates one command's session, tree, size and file ID, and calls its handler. Returns an SMB
 * status, or SMB_DISCONNECT if the connection must end. */
RT_BLOCKS static uint32_t carry_out(struct smb_request *request)
{
    uint16_t number = request->header.command;
    if (number >= SMB_COMMANDS ||
        (request->connection->dialect == 0) != (number == SMB_NEGOTIATE)) {
        return SMB_DISCONNECT;
    }

    const struct command *command = command_of(number, request->in);
    if (command->carry_out == NULL) {
        return SMB_NOT_SUPPORTED;
    }

    const struct smb_tree *tree = smb_tree_of(request);
    if (command->needs >= SESSION && tree == NULL) {
        const struct smb_session *session = smb_session_of(request);
        if (session == NULL || !session->is_valid) {
            return SMB_USER_SESSION_DELETED;
        }
        if (command->needs >= TREE) {
            return SMB_NETWORK_NAME_DELETED;
        }
    }

    request->share = tree != NULL ? tree->share : NULL;
    if (command->needs == SHARE && request->share == NULL) {
        return number == SMB_CREATE ? SMB_NAME_NOT_FOUND
                                    : SMB_NOT_SUPPORTED; /* IPC$ has no pipes */
    }
    if (share_take16(&request->in) != command->structure_size ||
        request->in.length < SMB_HEADER_BYTES + (command->structure_size & ~1u)) {
        return SMB_INVALID_PARAMETER;
    }

    uint32_t status = command->file_id_at > 0 ? take_open(request, command->file_id_at) : SMB_OK;
    status = status != SMB_OK ? status : command->carry_out(request);
    smb_release_open(request);
    return status;
}

/* Deducts the request's credit charge, and returns how many credits are granted: as many as it asks
 * for, up to a balance of CREDITS_MAX. */
static uint16_t grant_credits(struct smb_connection *connection, const struct smb_header *header)
{
    uint32_t charge = header->charge > 0 ? header->charge : 1;
    uint32_t asked = header->credits > 0 ? header->credits : 1;
    connection->credits -= charge < connection->credits ? charge : connection->credits;
    uint32_t room = CREDITS_MAX - connection->credits;
    uint32_t granted = asked < room ? asked : room;
    connection->credits += granted;
    return (uint16_t)granted;
}

/* Runs one command and appends its response. `inherited` is the status of an earlier CREATE,
 * whose failure a related command repeats. */
RT_BLOCKS static uint32_t answer(struct smb_request *request, uint32_t inherited)
{
    struct share_message *out = request->out;
    struct smb_header header = request->header;
    header.flags = (header.flags & SMB_IS_RELATED) | SMB_IS_ANSWER;
    header.credits = grant_credits(request->connection, &header);
    header.status = header.next = 0;
    request->out_at = out->length;
    smb_put_header(out, &header);
    uint32_t status = inherited != SMB_OK ? inherited : carry_out(request);
    if (status != SMB_OK && status != SMB_MORE_PROCESSING && status != SMB_BUFFER_OVERFLOW) {
        out->length = out->failed ? out->length : request->out_at + SMB_HEADER_BYTES;
        rt_release(request->rt, &out->data);
        out->data_bytes = 0;
        SHARE_PUT(out, {2, 9}, {7, 0}); /* 2.2.2, ERROR Response */
    }
    if (status != SMB_OK || header.command <= SMB_TREE_CONNECT) {
        share_patch(out, request->out_at + SMB_AT_STATUS, (struct share_field){4, status});
        share_patch(out, request->out_at + SMB_AT_TREE,
                    (struct share_field){4, request->header.tree});
        share_patch(out, request->out_at + SMB_AT_SESSION,
                    (struct share_field){8, request->header.session});
    }
    return status;
}

/* Runs all commands of a compound message. Returns false if the connection must end. */
RT_BLOCKS static bool answer_all(struct smb_request *request)
{
    struct share_reader all = share_message_reader(request->message);
    struct share_message *out = request->out;
    for (uint32_t inherited = SMB_OK;;) {
        const struct smb_header before = request->header;
        request->in = share_part(&all, request->in_at, all.length - request->in_at);
        request->header = smb_take_header(&request->in);
        uint32_t next = request->header.next;
        if (request->in.failed || (request->header.flags & SMB_IS_ANSWER) != 0 ||
            next > request->in.length || next % 8 != 0 || (next > 0 && next < SMB_HEADER_BYTES) ||
            out->length > SHARE_MESSAGE_BYTES || request->connection->base.line.stream == NULL) {
            return false;
        }
        if (request->header.command == SMB_CANCEL) {
            return next == 0; /* CANCEL has no response, and its target completes anyway. */
        }

        request->in.length = next > 0 ? next : request->in.length;
        if ((request->header.flags & SMB_IS_RELATED) == 0) {
            inherited = SMB_OK;
            request->last_open = 0;
        } else {
            request->header.session = before.session;
            request->header.tree = before.tree;
        }

        uint32_t status = answer(request, inherited);
        if (status == SMB_DISCONNECT || next == 0) {
            return status != SMB_DISCONNECT;
        }

        inherited = request->header.command == SMB_CREATE ? status : inherited;
        share_flatten(out);
        share_align(out, 8);
        share_patch(out, request->out_at + SMB_AT_NEXT,
                    (struct share_field){4, out->length - request->out_at});
        request->in_at += next;
    }
}

/* Handles all commands of a message and sends their responses, or ends the connection on a protocol
 * error. An initial SMB1 message gets the offer to upgrade. */
static void serve(struct share_connection *connection, struct share_message *message)
{
    struct share_message out;
    struct smb_request request = {.rt = message->rt,
                                  .server = (struct smb_server *)connection->server,
                                  .connection = (struct smb_connection *)connection,
                                  .message = message,
                                  .out = &out,
                                  .in = share_message_reader(message)};
    share_message_init(&out, message->rt, false);
    if (request.connection->dialect == 0 && share_take32(&request.in) == SMB1_MAGIC) {
        smb_offer_upgrade(&request);
    } else if (!answer_all(&request)) {
        share_connection_end(connection); /* H1 */
    }
    if (out.length > 0) {
        share_answer(connection, &out);
    }
    share_message_close(&out);
}

/* Removes all sessions from the connection, and ends those that it owns. */
static void forget(struct share_connection *connection)
{
    struct smb_session *sessions = ((struct smb_connection *)connection)->sessions;
    for (uint32_t i = 0; i < SMB_SESSIONS_MAX; i++) {
        uint64_t id = sessions[i].id;
        sessions[i].id = 0;
        if (id != 0 && !sessions[i].is_bound) {
            smb_end_session((struct smb_server *)connection->server, id);
        }
    }
}

enum rt_error smb_server_start(struct rt *rt, const struct share_server_options *options,
                               struct smb_server **out)
{
    static const struct share_protocol protocol = {
        .framing = {.measure_head = smb_measure_head},
        .connection_bytes = sizeof(struct smb_connection),
        .serve = serve,
        .forget = forget,
    };

    struct smb_server *server =
        rt_alloc(rt, sizeof *server + options->share_count * sizeof *server->shares);
    if (server == NULL) {
        return RT_NO_MEMORY;
    }

    share_server_init(&server->base, rt, &protocol, options);
    server->last_id = server->base.boot >> 1;
    bool is_continuous = false;
    for (uint32_t i = 0; i < options->share_count; i++) {
        server->shares[i] = (struct smb_share){.server = server, .share = &options->shares[i]};
        is_continuous |= options->shares[i].is_continuous;
    }

    enum rt_error err = is_continuous ? smb_load_opens(server) : RT_OK;
    if (err == RT_OK && !share_server_spawn(&server->base, smb_expire_opens, server)) {
        err = RT_NO_MEMORY;
    }
    err = err != RT_OK ? err : share_server_listen(&server->base);
    if (err != RT_OK) {
        smb_server_stop(server);
        return err;
    }

    *out = server;
    return RT_OK;
}

void smb_server_stop(struct smb_server *server)
{
    share_server_stop(&server->base);
    for (uint32_t i = 0; i < server->base.options->share_count; i++) {
        smb_free_opens(&server->shares[i]);
    }
    rt_free(server->base.rt, server);
}
