/* san/smb/smb_create.c - CREATE, in the order of [MS-SMB2] 3.3.5.9:
 *
 *     reconnect ─► or ─► close the open of an older instance ─► break oplocks ─► check share modes
 *                        ─► make, open and empty the file ─► store the handle ─► answer */
#include "san/smb/smb_parts.h"

#include <string.h>

#define OPENS_MAX          16384u /* The limit for one share. */
#define TIMEOUT_MS         180000u
#define TIMEOUT_MS_MAX     300000u
#define MAXIMUM_ALLOWED    0x02000000u
#define ACCESS_TO_CHANGE   0x000d0156u
#define ACCESS_THAT_SHARES (SMB_READS | SMB_WRITES | SMB_DELETE)

enum action { SUPERSEDED, OPENED, CREATED, OVERWRITTEN };

struct create {
    struct smb_request *request;
    struct smb_share *share;
    struct share_files *files;
    struct smb_grant grant; /* What the client requests. */
    uint32_t disposition, options;
    uint8_t oplock;
    struct smb_lease lease;
    bool wants_persistence;
    struct share_reader contexts[SMB_CONTEXTS];
    struct share_status status;
    enum action action;
};

static bool has(const struct create *create, enum smb_context context)
{
    return create->contexts[context].bytes != NULL;
}

static bool reconnects(const struct create *create)
{
    return has(create, SMB_RECONNECT) || has(create, SMB_RECONNECT_V2);
}

static bool is_same(const uint8_t a[SMB_GUID_BYTES], const uint8_t b[SMB_GUID_BYTES])
{
    return memcmp(a, b, SMB_GUID_BYTES) == 0;
}

/* ---- the request ---- */

/* Generic rights become the specific ones that they stand for. */
static uint32_t map_access(uint32_t asked, const struct share *share)
{
    uint32_t most = share->is_read_only ? SMB_ACCESS_TO_READ : SMB_ACCESS_TO_ALL;
    return (asked & SMB_ACCESS_TO_ALL) | ((asked & MAXIMUM_ALLOWED) != 0 ? most : 0) |
           ((asked & 0x10000000u) != 0 ? SMB_ACCESS_TO_ALL : 0u) |
           ((asked & 0x20000000u) != 0 ? 0x1200a0u : 0) |
           ((asked & 0x40000000u) != 0 ? 0x120116u : 0) |
           ((asked & 0x80000000u) != 0 ? 0x120089u : 0);
}

/* Parses the create contexts for durability, application instance and lease. Returns false if one
 * is malformed, or if the durability contexts conflict. */
static bool take_contexts(struct create *create)
{
    struct smb_grant *grant = &create->grant;
    struct share_reader *all = create->contexts;

    if (has(create, SMB_DURABLE_V2)) {
        grant->timeout_ms = share_take32(&all[SMB_DURABLE_V2]);
        create->wants_persistence = share_take32(&all[SMB_DURABLE_V2]) & SMB_HANDLE_IS_PERSISTENT;
        (void)share_take_bytes(&all[SMB_DURABLE_V2], 8);
        share_take_into(&all[SMB_DURABLE_V2], grant->create_guid, SMB_GUID_BYTES);
    }
    if (has(create, SMB_INSTANCE)) {
        (void)share_take_bytes(&all[SMB_INSTANCE], 4);
        share_take_into(&all[SMB_INSTANCE], grant->instance, SMB_GUID_BYTES);
    }
    if (has(create, SMB_INSTANCE_VERSION)) {
        (void)share_take_bytes(&all[SMB_INSTANCE_VERSION], 8);
        grant->version[0] = share_take(&all[SMB_INSTANCE_VERSION], 8);
        grant->version[1] = share_take(&all[SMB_INSTANCE_VERSION], 8);
    }

    grant->timeout_ms = grant->timeout_ms == 0               ? TIMEOUT_MS
                        : grant->timeout_ms < TIMEOUT_MS_MAX ? grant->timeout_ms
                                                             : TIMEOUT_MS_MAX;

    if (has(create, SMB_LEASE) && (create->oplock == SMB_OPLOCK_LEASE || reconnects(create)) &&
        !smb_take_lease(all[SMB_LEASE], &create->lease)) {
        return false;
    }
    bool is_first = has(create, SMB_DURABLE) || has(create, SMB_RECONNECT);
    return !all[SMB_DURABLE_V2].failed && !all[SMB_INSTANCE].failed &&
           !all[SMB_INSTANCE_VERSION].failed &&
           is_first + has(create, SMB_DURABLE_V2) + has(create, SMB_RECONNECT_V2) <= 1;
}

/* Parses and validates the CREATE request into `create`, and returns an SMB status. */
static uint32_t take_request(struct create *create)
{
    struct share_reader *in = &create->request->in;
    struct smb_grant *grant = &create->grant;

    (void)share_take(in, 1);
    create->oplock = (uint8_t)share_take(in, 1);
    (void)share_take_bytes(in, 20);
    grant->access = map_access(share_take32(in), create->share->share);
    (void)share_take32(in); /* attributes are not kept */
    grant->share_mode = share_take32(in);
    create->disposition = share_take32(in);
    create->options = share_take32(in);
    uint16_t name_at = share_take16(in), name_bytes = share_take16(in);
    uint32_t contexts_at = share_take32(in), contexts_bytes = share_take32(in);
    struct share_reader name = share_part(in, name_at, name_bytes);
    memcpy(grant->client, create->request->connection->client, SMB_GUID_BYTES);

    if (!smb_take_contexts(share_part(in, contexts_at, contexts_bytes), create->contexts) ||
        !take_contexts(create)) {
        return SMB_INVALID_PARAMETER;
    }
    if (reconnects(create)) { /* all other fields are ignored, but for the name of a leased file */
        return create->lease.version == 0 || smb_take_path(name, grant->path) ? SMB_OK
                                                                              : SMB_NAME_INVALID;
    }

    bool is_directory = (create->options & SMB_WANTS_DIRECTORY) != 0;
    if (create->disposition > SMB_OVERWRITE_IF || grant->share_mode > 7 ||
        (is_directory && ((create->options & SMB_WANTS_FILE) != 0 ||
                          create->disposition < SMB_OPEN || create->disposition > SMB_OPEN_IF))) {
        return SMB_INVALID_PARAMETER;
    }
    return smb_take_path(name, grant->path) ? SMB_OK : SMB_NAME_INVALID;
}

/* ---- other opens ---- */

/* Returns whether the disposition truncates an existing file. */
static bool empties(const struct create *create)
{
    return create->disposition == SMB_SUPERSEDE || create->disposition >= SMB_OVERWRITE;
}

/* Closes the opens that this CREATE replaces (B1): 3.3.5.9.13, Handling the
 * SMB2_CREATE_APP_INSTANCE_ID and SMB2_CREATE_APP_INSTANCE_VERSION Create Contexts. A replay
 * (3.3.5.9.10) gets a new open in place of that of its first attempt, and does not create or
 * truncate the file a second time. */
RT_BLOCKS static uint32_t close_predecessors(struct create *create)
{
    const struct smb_grant *own = &create->grant;
    bool is_replay = (create->request->header.flags & SMB_IS_REPLAY) != 0;

    for (struct smb_open *open = create->share->opens, *next; open != NULL; open = next) {
        const struct smb_grant *other = &open->grant;
        next = open->next;
        if (is_same(own->client, other->client)) {
            if (!has(create, SMB_DURABLE_V2) || !is_same(own->create_guid, other->create_guid)) {
                continue;
            }
            if (!is_replay) {
                return SMB_DUPLICATE_OBJECTID;
            }
            open->deletes_on_close = false;
            create->disposition = create->disposition == SMB_OPEN ? SMB_OPEN : SMB_OPEN_IF;
        } else if (!has(create, SMB_INSTANCE) || !is_same(own->instance, other->instance) ||
                   strcmp(own->path, other->path) != 0) {
            continue;
        } else if ((other->version[0] != 0 || other->version[1] != 0) &&
                   (other->version[0] != own->version[0] ? other->version[0] > own->version[0]
                                                         : other->version[1] >= own->version[1])) {
            return SMB_FILE_FORCED_CLOSED;
        } else if (RT_PLANTED(smb_old_open_stays)) {
            open->grant.share_mode = create->grant.share_mode = 7;
            open->oplock = SMB_OPLOCK_NONE;
            continue;
        } else {
            RT_REACHED("an open closes that of an older instance");
        }

        enum rt_error err = smb_close_open(create->share, open);
        if (err != RT_OK) {
            return smb_status_of(err);
        }
    }
    return SMB_OK;
}

static bool is_shared(uint32_t access, uint32_t share_mode)
{
    return ((access & SMB_READS) == 0 || (share_mode & SMB_SHARES_READ) != 0) &&
           ((access & SMB_WRITES) == 0 || (share_mode & SMB_SHARES_WRITE) != 0) &&
           ((access & SMB_DELETE) == 0 || (share_mode & SMB_SHARES_DELETE) != 0);
}

/* Returns SMB_OK unless an existing open of the file has a pending delete, or conflicts with this
 * one in access and share mode. */
static uint32_t check_sharing(const struct create *create)
{
    uint32_t access = create->grant.access | (empties(create) ? SMB_WRITE_DATA : 0);
    for (const struct smb_open *open = create->share->opens; open != NULL; open = open->next) {
        const struct smb_grant *other = &open->grant;
        if (other->file_id != create->status.id) {
            continue;
        }
        if (open->is_delete_pending) {
            return SMB_DELETE_PENDING;
        }
        if ((access & ACCESS_THAT_SHARES) != 0 && (other->access & ACCESS_THAT_SHARES) != 0 &&
            !(is_shared(access, other->share_mode) &&
              is_shared(other->access, create->grant.share_mode))) {
            return SMB_SHARING_VIOLATION;
        }
    }
    return SMB_OK;
}

/* Takes one step in breaking a conflicting oplock. Returns false if the file has none. */
RT_BLOCKS static bool break_oplock(struct create *create)
{
    struct smb_open *open = create->share->opens;
    while (open != NULL && (open->grant.file_id != create->status.id || open->oplock == 0 ||
                            smb_has_lease(open, create->grant.client, &create->lease))) {
        open = open->next;
    }
    if (open == NULL || ((create->grant.access & ACCESS_THAT_SHARES) == 0 && !empties(create))) {
        return false;
    }
    smb_break_oplock(create->share, open);
    return true;
}

/* ---- the file ---- */

/* Creates the missing file or directory if its parent exists, and the disposition and the share
 * allow it. Returns an SMB status. */
RT_BLOCKS static uint32_t make_file(struct create *create)
{
    struct share_files *files = create->files;
    char above[SHARE_PATH_BYTES];
    memcpy(above, create->grant.path, sizeof above);
    share_path_up(above);
    enum rt_error err = files->kind->look_up(files, above, &create->status);
    if (err != RT_OK || !create->status.is_directory) {
        return err == RT_OK || err == RT_NOT_FOUND ? SMB_PATH_NOT_FOUND : smb_status_of(err);
    }
    if (create->disposition == SMB_OPEN || create->disposition == SMB_OVERWRITE) {
        return SMB_NAME_NOT_FOUND;
    }
    if (create->share->share->is_read_only) {
        return SMB_ACCESS_DENIED;
    }
    create->action = CREATED;
    err = files->kind->make(files, create->grant.path, create->options & SMB_WANTS_DIRECTORY);
    return smb_status_of(
        err != RT_OK ? err : files->kind->look_up(files, create->grant.path, &create->status));
}

/* Checks an existing file against the request's disposition and options, and returns an SMB status.
 * On success it sets the create action for the response. */
static uint32_t check_file(struct create *create)
{
    if (create->disposition == SMB_CREATE_NEW) {
        return SMB_NAME_COLLISION;
    }
    if (create->status.is_directory && ((create->options & SMB_WANTS_FILE) || empties(create))) {
        return SMB_FILE_IS_A_DIRECTORY;
    }
    if (!create->status.is_directory && (create->options & SMB_WANTS_DIRECTORY) != 0) {
        return SMB_NOT_A_DIRECTORY;
    }
    create->action = !empties(create)                       ? OPENED
                     : create->disposition == SMB_SUPERSEDE ? SUPERSEDED
                                                            : OVERWRITTEN;
    return SMB_OK;
}

/* Returns whether the request's connection and tree still exist. */
static bool is_awaited(const struct create *create)
{
    const struct smb_request *request = create->request;
    return request->connection->base.line.stream != NULL && smb_tree_of(request) != NULL;
}

/* Finds or creates the file, and resolves conflicts with other opens. After SMB_OK the file
 * exists and may be opened. */
RT_BLOCKS static uint32_t clear_the_way(struct create *create)
{
    for (;;) {
        smb_close_expired(create->share);
        uint32_t status =
            is_awaited(create) ? close_predecessors(create) : SMB_USER_SESSION_DELETED;
        if (status != SMB_OK) {
            return status;
        }
        const struct smb_open *holder =
            smb_find_lease(create->share, create->grant.client, &create->lease);
        if (holder != NULL && strcmp(holder->grant.path, create->grant.path) != 0) {
            return SMB_INVALID_PARAMETER; /* a lease is for one file */
        }
        enum rt_error err =
            create->files->kind->look_up(create->files, create->grant.path, &create->status);
        if (err == RT_NOT_FOUND) {
            return make_file(create);
        }
        status = err != RT_OK ? smb_status_of(err) : check_file(create);
        if (status != SMB_OK || !break_oplock(create)) {
            return status != SMB_OK ? status : check_sharing(create);
        }
    }
}

/* Opens the underlying file if its data will be accessed, and truncates it if `is_emptied` is set.
 * Returns RT_NOT_FOUND if the file's ID is not that of the grant. */
RT_BLOCKS static enum rt_error open_file(struct create *create, struct smb_open *open,
                                         bool is_emptied)
{
    const struct smb_grant *grant = &open->grant;
    bool writes = (grant->access & SMB_WRITES) != 0 || is_emptied;
    enum rt_error err = RT_OK;
    if (open->file == NULL && !open->is_directory && (writes || (grant->access & SMB_READS) != 0)) {
        err = create->files->kind->open(create->files, grant->path, writes, &open->file);
    }
    if (err != RT_OK || open->file == NULL) {
        return err;
    }
    err = open->file->status.id != grant->file_id ? RT_NOT_FOUND
          : is_emptied                            ? create->files->kind->resize(open->file, 0)
                                                  : RT_OK;
    create->status = open->file->status;
    return err;
}

/* Creates a new open, for a CREATE that is not a reconnect. */
RT_BLOCKS static uint32_t open_anew(struct create *create, struct smb_open **out)
{
    const struct share *share = create->share->share;
    bool deletes = (create->options & SMB_WANTS_DELETE_ON_CLOSE) != 0;
    if ((share->is_read_only && ((create->grant.access & ACCESS_TO_CHANGE) || empties(create))) ||
        (deletes && ((create->grant.access & SMB_DELETE) == 0 || create->grant.path[0] == 0))) {
        return SMB_ACCESS_DENIED;
    }

    uint32_t status =
        create->share->open_count < OPENS_MAX ? clear_the_way(create) : SMB_INSUFFICIENT_RESOURCES;
    struct smb_open *open = status == SMB_OK ? rt_alloc(create->request->rt, sizeof *open) : NULL;
    if (open == NULL) {
        return status != SMB_OK ? status : SMB_DISCONNECT;
    }

    open->grant = create->grant;
    open->grant.id = ++create->request->server->last_id;
    open->grant.file_id = create->status.id;
    open->is_directory = create->status.is_directory;
    open->writes_through = share->is_continuous || (create->options & SMB_WANTS_WRITE_THROUGH);
    open->expires_at = RT_FOREVER;
    smb_add_open(create->share, open);

    enum rt_error err = open_file(create, open, create->action != CREATED && empties(create));
    if (err == RT_OK && create->wants_persistence && share->is_continuous && !open->is_directory) {
        open->is_persistent = true;
        err = smb_store_open(create->share, open);
    }
    if (err != RT_OK) {
        (void)!smb_close_open(create->share, open);
        return smb_status_of(err);
    }

    smb_grant_oplock(create->share, open, create->oplock, &create->lease);
    open->deletes_on_close = deletes;
    open->is_durable =
        open->is_persistent ||
        (smb_caches_handle(open) && (has(create, SMB_DURABLE) || has(create, SMB_DURABLE_V2)));
    *out = open;
    return SMB_OK;
}

/* 3.3.5.9.7 and 3.3.5.9.12, Handling the SMB2_CREATE_DURABLE_HANDLE_RECONNECT (_V2) Create Context */
RT_BLOCKS static uint32_t reconnect(struct create *create, struct smb_open **out)
{
    bool is_second = has(create, SMB_RECONNECT_V2);
    struct share_reader *in = &create->contexts[is_second ? SMB_RECONNECT_V2 : SMB_RECONNECT];
    uint64_t id = share_take(in, 8);
    (void)share_take(in, 8);
    const uint8_t *guid = is_second ? share_take_bytes(in, SMB_GUID_BYTES) : NULL;
    if (in->failed) {
        return SMB_INVALID_PARAMETER;
    }

    struct smb_open *open = smb_find_open(create->share, id);
    if (open == NULL || open->connection != NULL ||
        open->expires_at <= rt_now(create->request->rt) ||
        (is_second ? !is_same(guid, open->grant.create_guid) : open->is_persistent)) {
        return SMB_NAME_NOT_FOUND;
    }

    /* Leases are not stored, so after a restart a persistent handle comes back without its
     * lease. */
    if (open->lease.version != 0 ? !smb_has_lease(open, create->grant.client, &create->lease)
                                 : create->lease.version != 0 && !open->is_persistent) {
        return SMB_NAME_NOT_FOUND;
    }
    if (open->lease.version != 0 && strcmp(open->grant.path, create->grant.path) != 0) {
        return SMB_INVALID_PARAMETER;
    }
    if (create->share->share->is_read_only && (open->grant.access & ACCESS_TO_CHANGE) != 0) {
        return SMB_ACCESS_DENIED; /* The access was granted before a restart. */
    }

    RT_REACHED("a handle is reconnected");
    smb_await_idle(create->share, open); /* B2 */
    create->action = OPENED;
    enum rt_error err =
        create->files->kind->look_up(create->files, open->grant.path, &create->status);
    *out = open;
    return smb_status_of(err != RT_OK ? err : open_file(create, open, false));
}

/* ---- the answer ---- */

static void put_answer(const struct create *create, const struct smb_open *open)
{
    struct share_message *out = create->request->out;
    uint32_t last = 0;
    SHARE_PUT(out, {2, 89}, {1, open->lease.version != 0 ? SMB_OPLOCK_LEASE : open->oplock}, {1, 0},
              {4, create->action});
    smb_put_summary(out, &create->status);
    SHARE_PUT(out, {4, 0}, {8, open->grant.id}, {8, open->grant.id}, {8, 0});

    const uint32_t first = out->length;
    if (open->is_durable && has(create, SMB_DURABLE_V2)) {
        smb_put_context(out, &last, SMB_DURABLE_V2, 8);
        SHARE_PUT(out, {4, open->grant.timeout_ms},
                  {4, open->is_persistent ? SMB_HANDLE_IS_PERSISTENT : 0});
    } else if (open->is_durable && has(create, SMB_DURABLE) && !has(create, SMB_RECONNECT)) {
        smb_put_context(out, &last, SMB_DURABLE, 8);
        SHARE_PUT(out, {8, 0});
    }
    if (open->lease.version != 0) {
        smb_put_lease(out, &last, open);
    }
    if (has(create, SMB_MAXIMAL_ACCESS)) {
        smb_put_context(out, &last, SMB_MAXIMAL_ACCESS, 8);
        SHARE_PUT(out, {4, SMB_OK}, {4, map_access(MAXIMUM_ALLOWED, create->share->share)});
    }
    if (has(create, SMB_FILE_ID)) {
        smb_put_context(out, &last, SMB_FILE_ID, 32);
        SHARE_PUT(out, {8, open->grant.file_id}, {24, 0});
    }

    /* The offset and the length of the contexts are known only now. */
    if (last != 0) {
        share_patch(out, first - 8, (struct share_field){4, first - create->request->out_at});
        share_patch(out, first - 4, (struct share_field){4, out->length - first});
    }
}

uint32_t smb_create(struct smb_request *request)
{
    struct create create = {
        .request = request, .share = request->share, .files = request->share->share->files};
    struct smb_open *open = NULL;
    uint32_t status = take_request(&create);
    if (status != SMB_OK) {
        return status;
    }
    smb_take_turn(create.share, request->connection);
    status = reconnects(&create) ? reconnect(&create, &open) : open_anew(&create, &open);
    if (status == SMB_OK && open != NULL && !is_awaited(&create)) {
        smb_disconnect_open(create.share, open, true);
        status = SMB_USER_SESSION_DELETED;
    } else if (status == SMB_OK && open != NULL) {
        open->connection = request->connection;
        open->session = request->header.session;
        open->tree = request->header.tree;
        request->last_open = open->grant.id;
        put_answer(&create, open);
    }
    smb_end_turn(create.share);
    return status;
}
