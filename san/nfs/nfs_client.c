/* san/nfs/nfs_client.c - builds the client's RPC calls and parses their replies. */
#include "san/nfs/nfs_client.h"

#include "san/iscsi/iscsi_pdu.h"
#include "san/nfs/nfs_wire.h"

#include <string.h>

#define IO_BYTES    (256u << 10)
#define CALLS_MAX   65535u /* RPC has no credits */
#define REPLY_BYTES 32u    /* A READ reply up to its attributes, with an empty verifier. */
#define WCC_BYTES   24u

struct nfs_client {
    struct share_client base;
    struct share_handle root;
    uint64_t verifier;
    bool only_mounts;
};

struct exchange {
    struct share_call call;
    struct nfs_client *client;
    struct share_message *out;
    struct share_reader in; /* Reads the reply, starting after its status. */
};

/* ---- messages ---- */

static void put_call(const struct share_client *client, struct share_message *out, uint32_t program,
                     uint32_t procedure, uint64_t incarnation)
{
    size_t length = strnlen(client->options->name, NFS_MACHINE_BYTES - 1);
    SHARE_PUT(out, {8, RPC_CALL}, {4, RPC_VERSION}, {4, program}, {4, program == RPC_BAR ? 1 : 3},
              {4, procedure}, {4, RPC_AUTH_SYS}, {4, 32 + ((length + 3) & ~3u)}, {4, 0});
    nfs_put_opaque(out, client->options->name, length);
    SHARE_PUT(out, {8, 0}, {4, 3}, {4, NFS_NODE_MARK}, {8, incarnation}, {8, RPC_AUTH_NONE});
}

static void begin_program(struct exchange *x, struct share_client *client, uint32_t program,
                          uint32_t procedure, uint64_t incarnation)
{
    share_call_init(&x->call, client);
    x->client = (struct nfs_client *)client;
    x->out = &x->call.request;
    x->in = (struct share_reader){0};
    put_call(client, x->out, program, procedure, incarnation);
}

/* Starts building an NFS call, with the file handle as its first argument. */
static void begin(struct exchange *x, struct share_client *client, uint32_t procedure,
                  const struct share_handle *handle)
{
    begin_program(x, client, RPC_NFS, procedure, handle->incarnation);
    x->call.reads = procedure == NFS_READ;
    x->call.changes = procedure == NFS_SETATTR || (procedure >= NFS_WRITE && procedure <= NFS_LINK);
    nfs_put_opaque(x->out, handle->id, handle->length);
}

/* Assigns the call's RPC transaction ID. */
static void number(struct share_client *client, struct share_call *call)
{
    call->id = (uint32_t)++client->next_id;
    share_patch(&call->request, 0, (struct share_field){4, call->id});
}

/* Stores the XID of a received RPC message in `id`. Returns RT_INVALID if the message is not a
 * reply. */
static enum rt_error identify(struct share_client *client, const struct share_message *message,
                              uint64_t *id)
{
    struct share_reader in = share_message_reader(message);
    (void)client;
    *id = share_take32(&in);
    return share_take32(&in) == RPC_REPLY ? RT_OK : RT_INVALID;
}

/* Returns how many bytes of a READ reply precede its data, or UINT32_MAX for other replies. */
static uint32_t measure_head(void *context, struct share_reader head)
{
    if (head.length < REPLY_BYTES) {
        return REPLY_BYTES;
    }
    const struct share_call *call = share_call_numbered(context, share_take32(&head));
    head.at = 16;
    if (call == NULL || !call->reads || share_take32(&head) != 0) {
        return UINT32_MAX;
    }
    head.at = REPLY_BYTES - 4;
    return REPLY_BYTES + (share_take32(&head) != 0 ? NFS_ATTRIBUTE_BYTES : 0) + 12;
}

static void make_ping(struct share_client *client, struct share_call *call)
{
    put_call(client, &call->request, RPC_NFS, NFS_NULL, NFS_ANY_INCARNATION);
}

/* Sends a call and waits for the reply. Returns the reply's status as an rt_error. */
RT_BLOCKS static enum rt_error call(struct exchange *x, uint64_t connection,
                                    struct share_wait *wait)
{
    enum rt_error err = share_call(&x->client->base, connection, &x->call, wait);
    if (err != RT_OK) {
        return err;
    }
    x->in = share_message_reader(&x->call.answer);
    x->in.at = 8;
    if (share_take32(&x->in) == RPC_DENIED) {
        return RT_DENIED;
    }
    (void)share_take32(&x->in);
    (void)nfs_take_opaque(&x->in, NFS_AUTH_BYTES_MAX);
    if (share_take32(&x->in) != RPC_SUCCESS) {
        return RT_INVALID;
    }
    uint32_t status = share_take32(&x->in);
    return x->in.failed ? RT_RESET : nfs_error_of(status);
}

static enum rt_error end(struct exchange *x, enum rt_error err)
{
    return share_call_end(&x->client->base, &x->call, &x->in, err);
}

static void skip_optional(struct share_reader *in, uint32_t bytes)
{
    (void)share_take_bytes(in, share_take32(in) != 0 ? bytes : 0);
}

static void take_handle(struct share_reader *in, struct share_handle *out)
{
    struct share_reader handle = nfs_take_opaque(in, NFS_HANDLE_BYTES_MAX);
    out->length = handle.length;
    share_take_into(&handle, out->id, handle.length);
}

/* ---- mounting ---- */

RT_BLOCKS static enum rt_error mount(struct nfs_client *client, struct share_wait *wait)
{
    const char *share = client->base.options->share;
    struct exchange x;
    begin_program(&x, &client->base, RPC_MOUNT, NFS_MOUNT, NFS_ANY_INCARNATION);
    SHARE_PUT(x.out, {4, strlen(share) + 1}, {1, '/'});
    share_put_bytes(x.out, share, strlen(share));
    share_align(x.out, 4);
    enum rt_error err = call(&x, client->base.connection, wait);
    if (err == RT_OK) {
        take_handle(&x.in, &client->root);
    }
    return end(&x, err);
}

/* Gets the root handle over a temporary connection to the server's separate MOUNT port. */
RT_BLOCKS static enum rt_error mount_elsewhere(struct nfs_client *client, struct share_wait *wait)
{
    struct share_client_options options = *client->base.options;
    const struct rt_address portal = {options.portals[client->base.portal].ip4, options.mount_port};
    options.portals = &portal;
    options.portal_count = 1;
    struct nfs_client *helper = (struct nfs_client *)nfs_client_new(client->base.rt, &options);
    if (helper == NULL) {
        return RT_NO_MEMORY;
    }
    helper->only_mounts = true;
    enum rt_error err = share_client_connect(&helper->base, wait);
    client->root = helper->root;
    share_client_free(&helper->base);
    return err;
}

/* Sets up a new connection: mounts the share, and asks for the server's transfer sizes. */
static enum rt_error greet(struct share_client *base, struct share_wait *wait)
{
    struct nfs_client *client = (struct nfs_client *)base;
    struct exchange x;
    base->credits = CALLS_MAX;
    enum rt_error err = base->options->mount_port != 0 && !client->only_mounts
                            ? mount_elsewhere(client, wait)
                            : mount(client, wait);
    if (err != RT_OK || client->only_mounts) {
        return err;
    }
    client->root.incarnation = NFS_ANY_INCARNATION;
    begin(&x, base, NFS_FSINFO, &client->root);
    err = call(&x, base->connection, wait);
    if (err == RT_OK) {
        skip_optional(&x.in, NFS_ATTRIBUTE_BYTES);
        uint32_t reads = share_take32(&x.in);
        (void)share_take_bytes(&x.in, 8);
        uint32_t writes = share_take32(&x.in), most = reads < writes ? reads : writes;
        x.in.failed |= most < RT_PAGE_BYTES;
        base->io_bytes_max = most < IO_BYTES ? most / RT_PAGE_BYTES * RT_PAGE_BYTES : IO_BYTES;
    }
    return end(&x, err);
}

/* ---- names ---- */

struct name {
    const char *text;
    size_t length;
};

RT_BLOCKS static enum rt_error call_on_name(struct share_client *client, uint32_t procedure,
                                            struct share_handle *at, struct name name,
                                            struct share_wait *wait)
{
    struct exchange x;
    begin(&x, client, procedure, at);
    nfs_put_opaque(x.out, name.text, name.length);
    /* The only attribute set is the mode. */
    if (procedure == NFS_CREATE || procedure == NFS_MKDIR) {
        SHARE_PUT(x.out, {procedure == NFS_CREATE ? 4 : 0, NFS_GUARDED}, {4, true},
                  {4, procedure == NFS_CREATE ? 0644 : 0755}, {20, 0});
    }
    enum rt_error err = call(&x, at->connection, wait);
    if (err == RT_OK && procedure == NFS_LOOKUP) {
        take_handle(&x.in, at);
    }
    return end(&x, err);
}

/* Looks up the handle's path from the root, creating missing names if the handle asks for that.
 * With `removes`, it removes the file and leaves `at` at its directory. */
RT_BLOCKS static enum rt_error walk(struct share_client *client, const struct share_handle *handle,
                                    bool removes, struct share_handle *at, struct share_wait *wait)
{
    enum rt_error err = share_client_is_connected(client) ? RT_OK : RT_RESET;
    *at = ((struct nfs_client *)client)->root;
    at->connection = client->connection;
    at->incarnation = handle->incarnation;
    for (const char *rest = handle->path; rest != NULL && err == RT_OK;) {
        const char *slash = strchr(rest, '/');
        const struct name name = {rest, slash != NULL ? (size_t)(slash - rest) : strlen(rest)};
        err = call_on_name(client, removes && !slash ? NFS_REMOVE : NFS_LOOKUP, at, name, wait);
        if (err == RT_NOT_FOUND && handle->creates && !removes) {
            err = call_on_name(client, slash != NULL ? NFS_MKDIR : NFS_CREATE, at, name, wait);
            err = err != RT_OK && err != RT_IN_USE
                      ? err
                      : call_on_name(client, NFS_LOOKUP, at, name, wait);
        }
        rest = slash != NULL ? slash + 1 : NULL;
    }
    return err;
}

/* Resolves the handle's path, and stores the NFS file handle and the file's size in it. Returns
 * RT_INVALID if it is not a regular file. */
static enum rt_error open_file(struct share_client *client, struct share_handle *handle,
                               struct share_wait *wait)
{
    struct share_handle found;
    struct exchange x;
    enum rt_error err = walk(client, handle, false, &found, wait);
    if (err != RT_OK) {
        return err;
    }
    begin(&x, client, NFS_GETATTR, &found);
    err = call(&x, found.connection, wait);
    if (err == RT_OK) {
        err = share_take32(&x.in) == NFS_REGULAR ? RT_OK : RT_INVALID;
        (void)share_take_bytes(&x.in, 16);
        found.bytes = share_take(&x.in, 8);
        x.in.failed |= found.bytes > SHARE_BYTES_MAX;
    }
    err = end(&x, err);
    if (err == RT_OK) {
        memcpy(handle->id, found.id, sizeof handle->id);
        handle->length = found.length;
        handle->connection = found.connection;
        handle->bytes = found.bytes;
        handle->is_durable = true;
    }
    return err;
}

/* Moves a handle to the current connection. No call is needed, because an NFS handle lasts as
 * long as its file. */
static enum rt_error resume(struct share_client *client, struct share_handle *handle,
                            struct share_wait *wait)
{
    (void)wait;
    if (!share_client_is_connected(client)) {
        return RT_RESET;
    }
    handle->connection = client->connection;
    return RT_OK;
}

static enum rt_error close_file(struct share_client *client, struct share_handle *handle,
                                bool removes, struct share_wait *wait)
{
    struct share_handle directory;
    return removes ? walk(client, handle, true, &directory, wait) : RT_OK;
}

static enum rt_error resize(struct share_client *client, struct share_handle *handle,
                            uint64_t bytes, struct share_wait *wait)
{
    struct exchange x;
    begin(&x, client, NFS_SETATTR, handle);
    SHARE_PUT(x.out, {12, 0}, {4, true}, {8, bytes}, {12, 0});
    return end(&x, call(&x, handle->connection, wait));
}

/* Asks the server to fence the client `name`, up to the given incarnation. Returns RT_RESET if
 * there is no connection. */
static enum rt_error bar(struct share_client *client, const char *name, uint64_t incarnation,
                         struct share_wait *wait)
{
    struct exchange x;
    if (!share_client_is_connected(client)) {
        return RT_RESET;
    }
    begin_program(&x, client, RPC_BAR, NFS_BAR, NFS_ANY_INCARNATION);
    nfs_put_opaque(x.out, name, strnlen(name, NFS_MACHINE_BYTES - 1));
    SHARE_PUT(x.out, {8, incarnation});
    return end(&x, call(&x, client->connection, wait));
}

/* Asks the server to end any other connection that has claimed `path`. With `keeps`, this
 * connection takes over the claim. */
static enum rt_error claim(struct share_client *client, const char *path, bool keeps,
                           struct share_wait *wait)
{
    struct exchange x;
    if (!share_client_is_connected(client)) {
        return RT_RESET;
    }
    begin_program(&x, client, RPC_BAR, NFS_CLAIM, NFS_ANY_INCARNATION);
    SHARE_PUT(x.out, {8, 3 * share_hash(client->options->share) + share_hash(path)}, {4, keeps});
    return end(&x, call(&x, client->connection, wait));
}

/* ---- content ---- */

/* Reads a write verifier. A changed verifier counts as a loss of unstable writes. */
static void take_verifier(struct exchange *x)
{
    uint64_t verifier = share_take(&x->in, 8);
    x->client->base.losses += x->client->verifier != 0 && verifier != x->client->verifier;
    x->client->verifier = verifier;
}

/* Sends one READ, and advances `left` past the bytes that the server returned. */
RT_BLOCKS static enum rt_error read_some(struct share_client *client, struct share_handle *handle,
                                         struct rt_disk_request *request, struct share_range *left,
                                         struct share_wait *wait)
{
    struct exchange x;
    begin(&x, client, NFS_READ, handle);
    SHARE_PUT(x.out, {8, left->offset}, {4, left->bytes});
    enum rt_error err = call(&x, handle->connection, wait);
    if (err == RT_OK) {
        skip_optional(&x.in, NFS_ATTRIBUTE_BYTES);
        (void)share_take_bytes(&x.in, 8);
        const uint32_t bytes = share_take32(&x.in);
        err = bytes == 0 || bytes > left->bytes
                  ? RT_INVALID /* the file is shorter */
                  : share_message_take(&x.call.answer, (struct share_range){x.in.at, bytes},
                                       &request->slices);
        *left = (struct share_range){left->offset + bytes, left->bytes - bytes};
    }
    return end(&x, err);
}

/* Sends one WRITE, and advances `left` past the bytes that the server accepted. */
RT_BLOCKS static enum rt_error write_some(struct share_client *client, struct share_handle *handle,
                                          const struct rt_disk_request *request,
                                          struct share_range *left, struct share_wait *wait)
{
    const uint64_t done = left->offset - request->sector * 512;
    struct rt_slices rest = {0};
    struct exchange x;

    begin(&x, client, NFS_WRITE, handle);
    SHARE_PUT(x.out, {8, left->offset}, {4, left->bytes},
              {4, request->fua ? NFS_FILE_SYNC : NFS_UNSTABLE}, {4, left->bytes});

    enum rt_error err = RT_OK;
    x.out->data_bytes = (uint32_t)left->bytes;
    x.out->borrows_data = request->op == RT_DISK_WRITE;
    if (request->op != RT_DISK_WRITE) {
        err = share_slices_add(client->rt, &x.out->data, NULL, x.out->data_bytes);
    } else if (done == 0) {
        x.out->data = request->slices;
    } else if (iscsi_slices_reserve(client->rt, &rest, request->slices.count)) {
        rest.count = iscsi_slices_part(&request->slices, done, left->bytes, rest.items);
        x.out->data = rest;
    } else {
        err = RT_NO_MEMORY;
    }

    err = err != RT_OK ? err : call(&x, handle->connection, wait);
    if (err == RT_OK) {
        skip_optional(&x.in, WCC_BYTES);
        skip_optional(&x.in, NFS_ATTRIBUTE_BYTES);
        const uint32_t bytes = share_take32(&x.in);
        bool is_stable = share_take32(&x.in) != NFS_UNSTABLE;
        x.in.failed |= (request->fua && !is_stable) || bytes > left->bytes;
        err = bytes > 0 ? RT_OK : RT_NO_SPACE;
        *left = (struct share_range){left->offset + bytes, left->bytes - bytes};
        take_verifier(&x);
    }

    err = end(&x, err);
    rt_free(client->rt, rest.items);
    return err;
}

/* Reads or writes a whole request. It loops, because a server may transfer less than requested. */
RT_BLOCKS static enum rt_error transfer(struct share_client *client, struct share_handle *handle,
                                        struct rt_disk_request *request, struct share_wait *wait)
{
    struct share_range left = {request->sector * 512, request->sectors * 512};
    const uint32_t had = request->slices.count;
    enum rt_error err = RT_OK;
    while (err == RT_OK && left.bytes > 0) {
        err = request->op == RT_DISK_READ ? read_some(client, handle, request, &left, wait)
                                          : write_some(client, handle, request, &left, wait);
    }
    while (err != RT_OK && request->slices.count > had) {
        rt_page_unref(client->rt, request->slices.items[--request->slices.count].page);
    }
    return err;
}

RT_BLOCKS static enum rt_error commit(struct share_client *client, struct share_handle *handle,
                                      struct share_wait *wait)
{
    struct exchange x;
    begin(&x, client, NFS_COMMIT, handle);
    SHARE_PUT(x.out, {12, 0});
    enum rt_error err = call(&x, handle->connection, wait);
    if (err == RT_OK) {
        skip_optional(&x.in, WCC_BYTES);
        skip_optional(&x.in, NFS_ATTRIBUTE_BYTES);
        take_verifier(&x);
    }
    return end(&x, err);
}

/* Performs a disk request on the file. Block status reports all sectors as allocated, and
 * compare-and-write returns RT_INVALID. */
static enum rt_error run(struct share_client *client, struct share_handle *handle,
                         struct rt_disk_request *request, struct share_wait *wait)
{
    switch (request->op) {
    case RT_DISK_FLUSH:
        return commit(client, handle, wait);
    case RT_DISK_BLOCK_STATUS:
        request->allocated = true;
        request->allocated_sectors = request->sectors;
        return RT_OK;
    case RT_DISK_COMPARE_AND_WRITE:
        return RT_INVALID;
    default:
        return transfer(client, handle, request, wait);
    }
}

struct share_client *nfs_client_new(struct rt *rt, const struct share_client_options *options)
{
    static const struct share_client_kind kind = {
        .framing = {.has_fragments = true, .measure_head = measure_head},
        .is_big_endian = true,
        .number = number,
        .identify = identify,
        .make_ping = make_ping,
        .greet = greet,
        .open = open_file,
        .resume = resume,
        .run = run,
        .clears_by_writing = true,
        .resize = resize,
        .close = close_file,
        .bar = bar,
        .claim = claim,
    };
    struct share_client *client = share_client_new(rt, &kind, options, sizeof(struct nfs_client));
    if (client != NULL) { /* a server may remember the calls of the node's last boot */
        client->next_id = rt_draw(rt, "nfs client", (uint64_t)rt_wall_clock(rt));
    }
    return client;
}
