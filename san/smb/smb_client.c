/* san/smb/smb_client.c - builds the client's requests and parses their responses. */
#include "san/smb/smb_client.h"

#include "rt/basics.h"
#include "san/smb/smb_wire.h"

#include <string.h>

#define FILE_ID_BYTES 16u
#define CREDITS_ASKED 64u
#define CREDITS_MAX   65535u
#define IO_BYTES      (256u << 10)
#define NTLM_FLAGS    0x00088a05u /* Unicode, NTLM with extended security, anonymous */
#define CONTROL_INPUT (SMB_HEADER_BYTES + 56)

struct smb_client {
    struct share_client base;
    uint64_t guid;
    uint64_t session, previous_session;
    uint32_t tree;
    bool is_continuous;
    const struct smb_client *owner; /* For an additional channel, the session's owner. Else NULL. */
};

struct exchange {
    struct share_call call;
    struct smb_client *client;
    struct share_message *out;
    struct share_reader in; /* Reads the response, starting after its StructureSize. */
    struct smb_header header;
};

/* ---- messages ---- */

static void put_header(struct smb_client *client, struct share_call *call, uint16_t command,
                       uint32_t flags)
{
    smb_put_header(&call->request, &(struct smb_header){.charge = (uint16_t)call->cost,
                                                        .command = command,
                                                        .credits = CREDITS_ASKED,
                                                        .flags = flags,
                                                        .tree = client->tree,
                                                        .session = client->session});
}

/* Starts a request. `bytes` is the size of its read or write, which determines the credit
 * charge. */
static void begin(struct exchange *x, struct share_client *client, uint16_t command, uint64_t bytes)
{
    share_call_init(&x->call, client);
    x->client = (struct smb_client *)client;
    x->out = &x->call.request;
    x->in = (struct share_reader){0};
    x->header = (struct smb_header){.command = command};
    x->call.cost = bytes > 0 ? (uint32_t)((bytes - 1) / SMB_CREDIT_BYTES) + 1 : 1;
    x->call.changes = command != SMB_READ && command != SMB_FLUSH;
    put_header(x->client, &x->call, command, command == SMB_CREATE ? SMB_IS_REPLAY : 0);
}

/* Assigns the call's message ID and spends its credits. */
static void number(struct share_client *client, struct share_call *call)
{
    call->id = client->next_id;
    client->next_id += call->cost;
    client->credits -= call->cost;
    share_patch(&call->request, SMB_AT_MESSAGE_ID, (struct share_field){8, call->id});
}

/* Stores a response's message ID in `id`, and adds the credits that it grants. Returns RT_NOT_FOUND
 * for an interim or unsolicited response, and RT_INVALID for a malformed or compound one. */
static enum rt_error identify(struct share_client *client, const struct share_message *message,
                              uint64_t *id)
{
    struct share_reader in = share_message_reader(message);
    const struct smb_header header = smb_take_header(&in);
    if (in.failed || (header.flags & SMB_IS_ANSWER) == 0 || header.next != 0) {
        return RT_INVALID;
    }
    client->credits += client->credits < CREDITS_MAX ? header.credits : 0u;
    *id = header.message_id;
    return header.status == SMB_PENDING || *id == SMB_UNASKED ? RT_NOT_FOUND : RT_OK;
}

static void make_ping(struct share_client *client, struct share_call *call)
{
    put_header((struct smb_client *)client, call, SMB_ECHO, 0);
    SHARE_PUT(&call->request, {2, 4}, {2, 0});
}

/* Sends a request and waits for the response. Returns its status as an rt_error. */
RT_BLOCKS static enum rt_error call(struct exchange *x, uint64_t connection,
                                    struct share_wait *wait)
{
    const uint16_t command = x->header.command;
    enum rt_error err = share_call(&x->client->base, connection, &x->call, wait);
    if (err != RT_OK) {
        return err;
    }
    x->in = share_message_reader(&x->call.answer);
    x->header = smb_take_header(&x->in);
    (void)share_take16(&x->in);
    uint32_t status = x->header.status;
    x->in.failed |= x->header.command != command || status == SMB_USER_SESSION_DELETED ||
                    status == SMB_NETWORK_NAME_DELETED;
    bool goes_on = (command == SMB_SESSION_SETUP && status == SMB_MORE_PROCESSING) ||
                   (command == SMB_IOCTL && status == SMB_BUFFER_OVERFLOW);
    return x->in.failed ? RT_RESET : goes_on ? RT_OK : smb_error_of(status);
}

static enum rt_error end(struct exchange *x, enum rt_error err)
{
    return share_call_end(&x->client->base, &x->call, &x->in, err);
}

/* ---- session setup ---- */

RT_BLOCKS static enum rt_error negotiate(struct smb_client *client, struct share_wait *wait)
{
    struct exchange x;
    begin(&x, &client->base, SMB_NEGOTIATE, 0);
    SHARE_PUT(x.out, {2, 36}, {2, 1}, {2, 1}, {2, 0}, {4, SMB_CAP_LARGE_MTU | SMB_CAP_PERSISTENT},
              {8, client->guid}, {8, ~client->guid}, {4, SMB_HEADER_BYTES + 40}, {2, 1}, {2, 0},
              {2, SMB_DIALECT_311}, {2, 0}, {2, SMB_PREAUTH_CONTEXT}, {2, 38}, {4, 0}, {2, 1},
              {2, 32}, {2, 1}, {32, 0});
    enum rt_error err = call(&x, client->base.connection, wait);
    if (err == RT_OK) {
        (void)share_take16(&x.in);
        uint16_t dialect = share_take16(&x.in);
        (void)share_take_bytes(&x.in, 26);
        uint32_t reads = share_take32(&x.in), writes = share_take32(&x.in);
        x.in.failed |=
            dialect != SMB_DIALECT_311 || reads < SMB_CREDIT_BYTES || writes < SMB_CREDIT_BYTES;
        client->base.io_bytes_max =
            reads >= IO_BYTES && writes >= IO_BYTES ? IO_BYTES : SMB_CREDIT_BYTES;
    }
    return end(&x, err);
}

/* Sends a SESSION_SETUP with NTLM message `step`: 1 negotiates, and 3 authenticates anonymously,
 * with six empty fields. */
RT_BLOCKS static enum rt_error log_on(struct smb_client *client, uint32_t step,
                                      struct share_wait *wait)
{
    const uint32_t bytes = step == 1 ? 32 : 64;
    struct exchange x;
    begin(&x, &client->base, SMB_SESSION_SETUP, 0);
    SHARE_PUT(x.out, {2, 25}, {1, client->owner != NULL}, {1, 1}, {8, 0},
              {2, SMB_HEADER_BYTES + 24}, {2, bytes}, {8, client->previous_session});
    share_put_bytes(x.out, "NTLMSSP", 8);
    SHARE_PUT(x.out, {4, step}, {step == 1 ? 4 : 0, NTLM_FLAGS});
    for (uint32_t i = 0; i < (step == 1 ? 2 : 6); i++) {
        SHARE_PUT(x.out, {4, 0}, {4, bytes});
    }
    SHARE_PUT(x.out, {step == 3 ? 4 : 0, NTLM_FLAGS});
    enum rt_error err = call(&x, client->base.connection, wait);
    client->session = x.header.session;
    return end(&x, err);
}

RT_BLOCKS static enum rt_error connect_tree(struct smb_client *client, struct share_wait *wait)
{
    const struct share_client_options *options = client->base.options;
    struct exchange x;
    begin(&x, &client->base, SMB_TREE_CONNECT, 0);
    SHARE_PUT(x.out, {2, 9}, {2, 0}, {2, SMB_HEADER_BYTES + 8}, {2, 0});
    const char *const parts[] = {"//", options->server, "/", options->share};
    uint32_t bytes = 0;
    for (size_t i = 0; i < ARRAY_LENGTH(parts); i++) {
        bytes += smb_put_text(x.out, parts[i]);
    }
    share_patch(x.out, SMB_HEADER_BYTES + 6, (struct share_field){2, bytes});
    enum rt_error err = call(&x, client->base.connection, wait);
    if (err == RT_OK) {
        (void)share_take_bytes(&x.in, 6);
        client->is_continuous = (share_take32(&x.in) & SMB_SHARE_IS_CONTINUOUS) != 0;
        client->tree = x.header.tree;
    }
    return end(&x, err);
}

/* Negotiates the dialect, logs on and connects to the share. An additional channel joins its
 * owner's session and tree instead of creating its own. */
static enum rt_error greet(struct share_client *base, struct share_wait *wait)
{
    struct smb_client *client = (struct smb_client *)base;
    base->next_id = client->session = client->tree = 0;
    base->credits = 1;
    enum rt_error err = negotiate(client, wait);
    if (err == RT_OK && client->owner != NULL) {
        client->session = client->owner->session;
        client->tree = client->owner->tree;
        return log_on(client, 3, wait);
    }
    err = err != RT_OK ? err : log_on(client, 1, wait);
    err = err != RT_OK ? err : log_on(client, 3, wait);
    if (err != RT_OK) {
        return err;
    }
    client->previous_session = client->session;
    return connect_tree(client, wait);
}

/* ---- opening ---- */

enum purpose { TO_OPEN, TO_RESUME, TO_MAKE_DIRECTORY };

/* Appends the create contexts that reconnect a durable handle if `resumes` is set. Otherwise they
 * request a new one, with the handle's application instance if it has one. */
static void put_contexts(struct exchange *x, const struct share_handle *handle, bool resumes)
{
    const uint32_t flags = x->client->is_continuous ? SMB_HANDLE_IS_PERSISTENT : 0;
    uint32_t last = 0;
    if (resumes) {
        smb_put_context(x->out, &last, SMB_RECONNECT_V2, 36);
        share_put_bytes(x->out, handle->id, FILE_ID_BYTES);
        SHARE_PUT(x->out, {8, x->client->guid}, {8, share_hash(handle->path)}, {4, flags});
        return;
    }
    smb_put_context(x->out, &last, SMB_DURABLE_V2, 32);
    SHARE_PUT(x->out, {4, 0}, {4, flags}, {8, 0}, {8, x->client->guid},
              {8, share_hash(handle->path)});
    if (handle->instance != 0) {
        smb_put_context(x->out, &last, SMB_INSTANCE, 20);
        SHARE_PUT(x->out, {4, 20}, {8, handle->instance}, {8, ~handle->instance});
    }
    if (handle->instance != 0 && (handle->version[0] != 0 || handle->version[1] != 0)) {
        smb_put_context(x->out, &last, SMB_INSTANCE_VERSION, 24);
        SHARE_PUT(x->out, {8, 24}, {8, handle->version[0]}, {8, handle->version[1]});
    }
}

static void put_create(struct exchange *x, const struct share_handle *handle, enum purpose purpose)
{
    const uint32_t name_at = SMB_HEADER_BYTES + 56;
    bool is_file = purpose != TO_MAKE_DIRECTORY;
    bool needs_oplock = handle->writes && !x->client->is_continuous; /* for durability */
    uint32_t access = SMB_READ_ATTRIBUTES | (is_file ? SMB_READ_DATA : 0) |
                      (handle->writes ? SMB_WRITE_DATA | SMB_DELETE : 0);
    SHARE_PUT(x->out, {2, 57}, {1, 0}, {1, needs_oplock ? SMB_OPLOCK_BATCH : SMB_OPLOCK_NONE},
              {4, 2}, {16, 0}, {4, access}, {4, 0}, {4, handle->writes ? 0 : SMB_SHARES_READ},
              {4, handle->creates ? SMB_OPEN_IF : SMB_OPEN},
              {4, is_file ? SMB_WANTS_FILE : SMB_WANTS_DIRECTORY}, {2, name_at}, {2, 0}, {8, 0});
    share_patch(x->out, name_at - 10, (struct share_field){2, smb_put_text(x->out, handle->path)});
    if (is_file) {
        share_align(x->out, 8);
        const uint32_t start = x->out->length;
        put_contexts(x, handle, purpose == TO_RESUME);
        share_patch(x->out, name_at - 8, (struct share_field){4, start});
        share_patch(x->out, name_at - 4, (struct share_field){4, x->out->length - start});
    }
}

/* Sends CREATE to open a file, reconnect its handle or make a directory, and fills in `handle` from
 * the response. Returns RT_RESET if there is no connection. */
RT_BLOCKS static enum rt_error create(struct share_client *client, struct share_handle *handle,
                                      enum purpose purpose, struct share_wait *wait)
{
    const uint64_t connection = client->connection;
    struct share_reader contexts[SMB_CONTEXTS];
    struct exchange x;
    if (!share_client_is_connected(client)) {
        return RT_RESET;
    }

    begin(&x, client, SMB_CREATE, 0);
    put_create(&x, handle, purpose);
    enum rt_error err = call(&x, connection, wait);
    if (err != RT_OK) {
        return end(&x, err);
    }

    (void)share_take_bytes(&x.in, 46);
    uint64_t bytes = share_take(&x.in, 8);
    (void)share_take_bytes(&x.in, 8);
    const uint8_t *id = share_take_bytes(&x.in, FILE_ID_BYTES);
    uint32_t contexts_at = share_take32(&x.in), contexts_bytes = share_take32(&x.in);
    bool is_whole = smb_take_contexts(share_part(&x.in, contexts_at, contexts_bytes), contexts);
    x.in.failed |= !is_whole || bytes > SHARE_BYTES_MAX;

    if (!x.in.failed) {
        memcpy(handle->id, id, FILE_ID_BYTES);
        handle->connection = connection;
        handle->bytes = bytes;
        handle->writes_through = x.client->is_continuous;
        handle->is_durable = purpose == TO_RESUME || contexts[SMB_DURABLE_V2].bytes != NULL;
    }
    return end(&x, RT_OK);
}

RT_BLOCKS static enum rt_error set_info(struct share_client *client, struct share_handle *handle,
                                        uint8_t class, struct share_field value,
                                        struct share_wait *wait)
{
    struct exchange x;
    begin(&x, client, SMB_SET_INFO, 0);
    SHARE_PUT(x.out, {2, 33}, {1, SMB_INFO_FILE}, {1, class}, {4, value.bytes},
              {2, SMB_HEADER_BYTES + 32}, {6, 0});
    share_put_bytes(x.out, handle->id, FILE_ID_BYTES);
    share_put_fields(x.out, &value, 1);
    return end(&x, call(&x, handle->connection, wait));
}

/* Sends a CLOSE or a FLUSH, which have the same layout. */
RT_BLOCKS static enum rt_error tell(struct share_client *client, struct share_handle *handle,
                                    uint16_t command, struct share_wait *wait)
{
    struct exchange x;
    begin(&x, client, command, 0);
    SHARE_PUT(x.out, {2, 24}, {6, 0});
    share_put_bytes(x.out, handle->id, FILE_ID_BYTES);
    return end(&x, call(&x, handle->connection, wait));
}

static enum rt_error close_file(struct share_client *client, struct share_handle *handle,
                                bool removes, struct share_wait *wait)
{
    enum rt_error err =
        removes ? set_info(client, handle, SMB_FILE_DISPOSITION, (struct share_field){1, 1}, wait)
                : RT_OK;
    return err != RT_OK ? err : tell(client, handle, SMB_CLOSE, wait);
}

/* Creates the missing parent directories of `path`, but not its last component. */
RT_BLOCKS static enum rt_error make_directories(struct share_client *client, const char *path,
                                                struct share_wait *wait)
{
    char above[SHARE_PATH_BYTES] = "";
    enum rt_error err = RT_OK;
    for (size_t at = 0; path[at] != 0 && at + 1 < sizeof above && err == RT_OK; at++) {
        struct share_handle directory = {.path = above, .creates = true};
        if (path[at] == '/') {
            err = create(client, &directory, TO_MAKE_DIRECTORY, wait);
            err = err != RT_OK ? err : tell(client, &directory, SMB_CLOSE, wait);
        }
        above[at] = path[at];
    }
    return err;
}

static enum rt_error open_file(struct share_client *client, struct share_handle *handle,
                               struct share_wait *wait)
{
    enum rt_error err = create(client, handle, TO_OPEN, wait);
    if (err == RT_NOT_FOUND && handle->creates) {
        err = make_directories(client, handle->path, wait);
        err = err != RT_OK ? err : create(client, handle, TO_OPEN, wait);
    }
    return err;
}

static enum rt_error resume(struct share_client *client, struct share_handle *handle,
                            struct share_wait *wait)
{
    enum rt_error err = handle->is_durable ? create(client, handle, TO_RESUME, wait) : RT_CLOSED;
    return err == RT_NOT_FOUND ? RT_CLOSED : err;
}

static enum rt_error resize(struct share_client *client, struct share_handle *handle,
                            uint64_t bytes, struct share_wait *wait)
{
    enum rt_error err =
        set_info(client, handle, SMB_FILE_END_OF_FILE, (struct share_field){8, bytes}, wait);
    return err != RT_OK || handle->writes_through ? err : tell(client, handle, SMB_FLUSH, wait);
}

/* ---- content ---- */

/* Performs a disk request as one SMB READ or WRITE. A partial transfer counts as a malformed
 * response. */
RT_BLOCKS static enum rt_error transfer(struct share_client *client, struct share_handle *handle,
                                        struct rt_disk_request *request, struct share_wait *wait)
{
    const uint32_t bytes = (uint32_t)request->sectors * 512;
    bool writes = request->op == RT_DISK_WRITE;
    struct exchange x;
    begin(&x, client, writes ? SMB_WRITE : SMB_READ, bytes);
    SHARE_PUT(x.out, {2, 49}, {2, SMB_HEADER_BYTES + (writes ? 48 : 16)}, {4, bytes},
              {8, request->sector * 512});
    share_put_bytes(x.out, handle->id, FILE_ID_BYTES);
    if (writes) {
        SHARE_PUT(x.out, {12, 0}, {4, request->fua ? SMB_WRITE_THROUGH : 0});
        x.out->data = request->slices;
        x.out->data_bytes = bytes;
        x.out->borrows_data = true;
    } else {
        SHARE_PUT(x.out, {4, bytes}, {13, 0});
    }
    enum rt_error err = call(&x, handle->connection, wait);
    if (err == RT_OK) {
        const struct share_range data = {share_take16(&x.in) & 0xffu, bytes};
        bool is_whole = share_take32(&x.in) == bytes;
        if (is_whole && !writes) {
            err = share_message_take(&x.call.answer, data, &request->slices);
        }
        x.in.failed |= !is_whole || err == RT_INVALID;
    }
    return end(&x, err);
}

/* Turns the response to QUERY_ALLOCATED_RANGES into a block status. The response has the first
 * range with data, if there is one. */
static void take_status(struct exchange *x, struct rt_disk_request *request)
{
    const uint64_t start = request->sector * 512, end = start + request->sectors * 512;
    (void)share_take_bytes(&x->in, 30);
    uint32_t output_at = share_take32(&x->in), output_bytes = share_take32(&x->in);
    struct share_reader output = share_part(&x->in, output_at, output_bytes);
    uint64_t offset = share_take(&output, 8), bytes = share_take(&output, 8);
    x->in.failed |= !share_range_is_valid((struct share_range){offset, bytes});
    request->allocated = output_bytes > 0 && offset < start + 512;
    uint64_t until = output_bytes == 0 ? end : request->allocated ? offset + bytes + 511 : offset;
    until = until < end ? until : end;
    request->allocated_sectors = until >= start + 512 ? (until - start) / 512 : 1;
}

/* Sends the IOCTL that queries a range's allocation or zeroes the range. */
RT_BLOCKS static enum rt_error control(struct share_client *client, struct share_handle *handle,
                                       struct rt_disk_request *request, struct share_wait *wait)
{
    bool asks = request->op == RT_DISK_BLOCK_STATUS;
    struct exchange x;
    begin(&x, client, SMB_IOCTL, 0);
    x.call.changes = !asks;
    SHARE_PUT(x.out, {2, 57}, {2, 0}, {4, asks ? SMB_QUERY_ALLOCATED_RANGES : SMB_SET_ZERO_DATA});
    share_put_bytes(x.out, handle->id, FILE_ID_BYTES);
    SHARE_PUT(x.out, {4, CONTROL_INPUT}, {4, 16}, {12, 0}, {4, asks ? 16 : 0}, {8, 1},
              {8, request->sector * 512},
              {8, (request->sectors + (asks ? 0 : request->sector)) * 512});
    enum rt_error err = call(&x, handle->connection, wait);
    if (err == RT_OK && asks) {
        take_status(&x, request);
    }
    err = end(&x, err);
    return err == RT_OK && !asks && request->fua && !handle->writes_through
               ? tell(client, handle, SMB_FLUSH, wait)
               : err;
}

/* Performs a disk request on the file. Compare-and-write returns RT_INVALID, and a flush of a
 * read-only handle does nothing. */
static enum rt_error run(struct share_client *client, struct share_handle *handle,
                         struct rt_disk_request *request, struct share_wait *wait)
{
    switch (request->op) {
    case RT_DISK_READ:
    case RT_DISK_WRITE:
        return transfer(client, handle, request, wait);
    case RT_DISK_FLUSH:
        return handle->writes ? tell(client, handle, SMB_FLUSH, wait) : RT_OK;
    case RT_DISK_COMPARE_AND_WRITE:
        return RT_INVALID;
    default:
        return control(client, handle, request, wait);
    }
}

struct share_client *smb_client_new(struct rt *rt, const struct share_client_options *options)
{
    static const struct share_client_kind kind = {
        .framing = {.measure_head = smb_measure_head},
        .number = number,
        .identify = identify,
        .make_ping = make_ping,
        .greet = greet,
        .open = open_file,
        .resume = resume,
        .run = run,
        .resize = resize,
        .close = close_file,
    };
    struct share_client *client = share_client_new(rt, &kind, options, sizeof(struct smb_client));
    if (client != NULL) {
        ((struct smb_client *)client)->guid =
            rt_draw(rt, "smb client", (uint64_t)rt_wall_clock(rt)) ^ share_hash(options->name);
    }
    return client;
}

struct share_client *smb_channel_new(const struct share_client *client)
{
    struct smb_client *channel = (struct smb_client *)share_client_new(
        client->rt, client->kind, client->options, sizeof *channel);
    if (channel != NULL) {
        channel->owner = (const struct smb_client *)client;
        channel->guid = channel->owner->guid;
    }
    return (struct share_client *)channel;
}
