/* san/nfs/nfs_procedures.c - the procedures of RFC 1813, section 3.3.
 *
 * A file has one time, and no owner or mode of its own: those that a client sets are accepted and
 * forgotten. Attributes that an answer may leave out are left out where they would cost a look-up. */
#include "san/nfs/nfs_parts.h"

#include "rt/basics.h"
#include "san/scsi/scsi_device.h"

#include <string.h>

#define ACCESS_TO_CHANGE 0x1cu
#define NO_SIZE          UINT64_MAX

/* ---- attributes ---- */

static void put_attributes(struct share_message *out, const struct share_status *status,
                           uint64_t system)
{
    uint64_t time = status->modified_at > 0 ? (uint64_t)status->modified_at : 0;
    time = time / RT_S << 32 | time % RT_S;
    SHARE_PUT(out, {4, status->is_directory ? NFS_DIRECTORY : NFS_REGULAR},
              {4, status->is_directory ? 0777 : 0666}, {4, 1}, {8, 0}, {8, status->bytes},
              {8, status->bytes}, {8, 0}, {8, system}, {8, status->id}, {8, time}, {8, time},
              {8, time});
}

/* Appends the object's attributes as a post_op_attr. */
static void describe(struct share_message *out, const struct nfs_object *object)
{
    SHARE_PUT(out, {4, true});
    put_attributes(out, &object->status, share_hash(object->share->name));
}

/* Reads a sattr3 and returns its size, or NO_SIZE. The other attributes are ignored. */
static uint64_t take_size(struct share_reader *in)
{
    for (uint32_t i = 0; i < 3; i++) {
        (void)share_take_bytes(in, share_take32(in) != 0 ? 4 : 0);
    }
    bool has_size = share_take32(in) != 0;
    uint64_t bytes = has_size ? share_take(in, 8) : NO_SIZE;
    for (uint32_t i = 0; i < 2; i++) {
        (void)share_take_bytes(in, share_take32(in) == 2 ? 8 : 0);
    }
    return has_size && bytes == NO_SIZE ? NO_SIZE - 1 : bytes;
}

/* Resizes the file and returns an NFS status. Does nothing if `bytes` is NO_SIZE. */
RT_BLOCKS static uint32_t set_size(struct nfs_request *request, struct nfs_object *object,
                                   uint64_t bytes)
{
    struct share_file *file = NULL;
    if (bytes > SHARE_BYTES_MAX) {
        return bytes == NO_SIZE ? NFS_OK : NFS_FBIG;
    }
    uint32_t status = nfs_open(request, object, true, &file);
    if (status == NFS_OK) {
        status = nfs_status_of(file->files->kind->resize(file, bytes));
        object->status = file->status;
        nfs_release_file(request, file);
    }
    return status;
}

static uint32_t get_attributes(struct nfs_request *request, struct nfs_object *object)
{
    put_attributes(request->out, &object->status, share_hash(object->share->name));
    return NFS_OK;
}

/* Serves SETATTR and returns its NFS status. All attributes but the size are ignored. */
static uint32_t set_attributes(struct nfs_request *request, struct nfs_object *object)
{
    uint64_t bytes = take_size(&request->in), time = (uint64_t)object->status.modified_at;
    bool is_guarded = share_take32(&request->in) != 0;
    if (is_guarded && share_take(&request->in, 8) != (time / RT_S << 32 | time % RT_S)) {
        return NFS_NOT_SYNC;
    }
    uint32_t status = request->in.failed ? NFS_INVAL : set_size(request, object, bytes);
    SHARE_PUT(request->out, {4, false});
    describe(request->out, object);
    return status;
}

static uint32_t tell_access(struct nfs_request *request, struct nfs_object *object)
{
    uint32_t asked = share_take32(&request->in) & 0x3f;
    describe(request->out, object);
    SHARE_PUT(request->out, {4, asked & ~(object->share->is_read_only ? ACCESS_TO_CHANGE : 0)});
    return NFS_OK;
}

/* Serves FSSTAT. */
static uint32_t tell_room(struct nfs_request *request, struct nfs_object *object)
{
    struct share_files *files = object->share->files;
    uint64_t bytes = 0, free_bytes = 0;
    enum rt_error err = files->kind->measure(files, &bytes, &free_bytes);
    describe(request->out, object);
    SHARE_PUT(request->out, {8, bytes}, {8, free_bytes}, {8, free_bytes}, {28, 0});
    return nfs_status_of(err);
}

/* Serves PATHCONF and FSINFO. */
static uint32_t tell_limits(struct nfs_request *request, struct nfs_object *object)
{
    describe(request->out, object);
    if (request->procedure == NFS_PATHCONF) {
        SHARE_PUT(request->out, {4, 1}, {4, SHARE_NAME_BYTES - 1}, {4, true}, {4, true}, {4, false},
                  {4, true});
    } else {
        SHARE_PUT(request->out, {4, SHARE_IO_BYTES}, {4, SHARE_IO_BYTES}, {4, RT_PAGE_BYTES},
                  {4, SHARE_IO_BYTES}, {4, SHARE_IO_BYTES}, {4, RT_PAGE_BYTES}, {4, 32768},
                  {8, SHARE_BYTES_MAX}, {8, 1}, {4, 0x08 /* FSF3_HOMOGENEOUS */});
    }
    return NFS_OK;
}

/* ---- content ---- */

static uint32_t read_file(struct nfs_request *request, struct share_file *file)
{
    struct share_message *out = request->out;
    struct share_range range;
    range.offset = share_take(&request->in, 8);
    range.bytes = share_take32(&request->in);
    range.bytes = range.bytes < SHARE_IO_BYTES ? range.bytes : SHARE_IO_BYTES;
    enum rt_error err = range.bytes > 0 && share_range_is_valid(range)
                            ? file->files->kind->read(file, range, &out->data)
                            : RT_OK;
    out->data_bytes = (uint32_t)scsi_slices_length(&out->data);
    bool is_end = out->data_bytes < range.bytes || range.offset + range.bytes >= file->status.bytes;
    SHARE_PUT(out, {4, false}, {4, out->data_bytes}, {4, is_end}, {4, out->data_bytes});
    return nfs_status_of(err);
}

static uint32_t write_file(struct nfs_request *request, struct share_file *file)
{
    struct share_reader *in = &request->in;
    struct rt_slices data = {0};
    struct share_range range;
    range.offset = share_take(in, 8);
    range.bytes = share_take32(in);
    bool through = share_take32(in) != NFS_UNSTABLE;
    if (share_take32(in) < range.bytes || range.bytes > SHARE_IO_BYTES || in->failed) {
        return NFS_INVAL;
    }
    if (!share_range_is_valid(range)) {
        return NFS_FBIG;
    }
    enum rt_error err =
        share_message_take(request->message, (struct share_range){in->at, range.bytes}, &data);
    if (err == RT_OK && range.bytes > 0) {
        err = share_write(&request->connection->base, file, range, &data, through);
    }
    rt_release_all(request->rt, &data);
    SHARE_PUT(request->out, {8, 0}, {4, range.bytes}, {4, through ? NFS_FILE_SYNC : NFS_UNSTABLE},
              {8, request->server->base.boot});
    return nfs_status_of(err);
}

static uint32_t commit(struct nfs_request *request, struct share_file *file)
{
    SHARE_PUT(request->out, {8, 0}, {8, request->server->base.boot});
    return RT_PLANTED(nfs_commit_not_done) ? NFS_OK : nfs_status_of(file->files->kind->flush(file));
}

/* ---- names ---- */

/* Reads a name from the call and appends it to the path of `object`, which must be a directory. */
static uint32_t take_entry(struct nfs_request *request, struct nfs_object *object)
{
    struct share_reader name = nfs_take_opaque(&request->in, SHARE_MESSAGE_BYTES);
    bool is_dots = name.length - 1 < 2 && memcmp(name.bytes, "..", name.length) == 0;
    if (!object->status.is_directory) {
        return NFS_NOTDIR;
    }
    if (is_dots && request->procedure == NFS_LOOKUP) {
        if (name.length == 2) {
            share_path_up(object->path);
        }
        return NFS_OK;
    }
    return share_path_add(object->path, (const char *)name.bytes, name.length) ? NFS_OK
           : name.length >= SHARE_NAME_BYTES                                   ? NFS_NAMETOOLONG
                                                                               : NFS_ACCES;
}

/* Serves LOOKUP and returns its NFS status. `object` is the directory at first, and becomes the
 * entry that was found. */
static uint32_t look_up(struct nfs_request *request, struct nfs_object *object)
{
    uint32_t status = take_entry(request, object);
    status = status != NFS_OK ? status : nfs_look_up(object);
    if (status == NFS_OK) {
        nfs_put_handle(request, object);
        describe(request->out, object);
        SHARE_PUT(request->out, {4, false});
    }
    return status;
}

/* Serves CREATE and MKDIR. EXCLUSIVE is treated as GUARDED, because its verifier cannot be
 * stored. */
static uint32_t create(struct nfs_request *request, struct nfs_object *object)
{
    struct share_files *files = object->share->files;
    bool is_directory = request->procedure == NFS_MKDIR;
    uint32_t status = take_entry(request, object);
    uint32_t how = is_directory ? NFS_GUARDED : share_take32(&request->in);
    uint64_t bytes = how != NFS_EXCLUSIVE ? take_size(&request->in) : NO_SIZE;
    if (status != NFS_OK || request->in.failed) {
        return status != NFS_OK ? status : NFS_INVAL;
    }
    status = nfs_status_of(files->kind->make(files, object->path, is_directory));
    if (status == NFS_OK || (status == NFS_EXIST && how == NFS_UNCHECKED)) {
        status = nfs_look_up(object);
    }
    if (status == NFS_OK && !is_directory) {
        status = object->status.is_directory ? NFS_EXIST : set_size(request, object, bytes);
    }
    if (status == NFS_OK) {
        SHARE_PUT(request->out, {4, true});
        nfs_put_handle(request, object);
        describe(request->out, object);
        SHARE_PUT(request->out, {8, 0});
    }
    return status;
}

/* Serves REMOVE or RMDIR in the directory `object`, and returns the NFS status. The file is first
 * closed on all connections. */
static uint32_t remove_entry(struct nfs_request *request, struct nfs_object *object)
{
    struct share_files *files = object->share->files;
    uint32_t status = take_entry(request, object);
    status = status != NFS_OK ? status : nfs_look_up(object);
    if (status != NFS_OK || object->status.is_directory != (request->procedure == NFS_RMDIR)) {
        return status != NFS_OK ? status : object->status.is_directory ? NFS_ISDIR : NFS_NOTDIR;
    }
    nfs_close_everywhere(request->server, object);
    enum rt_error err = files->kind->remove(files, object->path);
    SHARE_PUT(request->out, {8, 0});
    return err == RT_IN_USE ? NFS_NOTEMPTY : nfs_status_of(err);
}

static uint32_t rename_entry(struct nfs_request *request, struct nfs_object *from)
{
    struct share_files *files = from->share->files;
    struct nfs_object to;
    uint32_t status = take_entry(request, from);
    status = status != NFS_OK ? status : nfs_take_object(request, &to);
    status = status != NFS_OK ? status : take_entry(request, &to);
    if (status != NFS_OK || to.share != from->share) {
        return status != NFS_OK ? status : NFS_XDEV;
    }
    if (nfs_look_up(&to) == NFS_OK) {
        nfs_close_everywhere(request->server, &to);
    }
    status = nfs_status_of(files->kind->rename(files, from->path, to.path, true));
    if (status == NFS_OK && nfs_look_up(&to) == NFS_OK) {
        nfs_remember_renamed(request->server, from->path, &to);
    }
    SHARE_PUT(request->out, {16, 0});
    return status;
}

/* Appends a directory entry to the reply to READDIR or READDIRPLUS. */
static void put_entry(struct nfs_request *request, const struct nfs_object *directory,
                      const struct share_entry *entry, uint64_t cookie)
{
    struct nfs_object object = *directory;
    size_t length = strlen(entry->name);
    SHARE_PUT(request->out, {4, true}, {8, entry->status.id});
    nfs_put_opaque(request->out, entry->name, length);
    SHARE_PUT(request->out, {8, cookie});
    if (request->procedure == NFS_READDIRPLUS) {
        bool has_handle = share_path_add(object.path, entry->name, length);
        object.status = entry->status;
        describe(request->out, &object);
        SHARE_PUT(request->out, {4, has_handle});
        if (has_handle) {
            nfs_put_handle(request, &object);
        }
    }
}

/* Returns an entry's READDIR cookie. It depends only on the name, so a listing can continue
 * after any change of its directory. */
static uint64_t cookie_of(const struct share_entry *entry)
{
    size_t length = strlen(entry->name);
    return length <= 2 && memcmp(entry->name, "..", length) == 0
               ? length
               : (share_hash(entry->name) >> 2) + 3;
}

/* Sorts a listing by cookie, with a binary radix sort. */
static void sort_entries(struct share_listing *listing)
{
    for (uint32_t bit = 0; bit < 63; bit++) {
        struct share_entry *lists[2] = {NULL, NULL}, **ends[2] = {&lists[0], &lists[1]};
        for (struct share_entry *entry = listing->first; entry != NULL; entry = entry->next) {
            const uint64_t side = cookie_of(entry) >> bit & 1;
            *ends[side] = entry;
            ends[side] = &entry->next;
        }
        *ends[1] = NULL;
        *ends[0] = lists[1];
        listing->first = lists[0];
    }
}

/* Serves READDIR and READDIRPLUS. A call that continues the connection's last listing does not
 * read the directory again. */
static uint32_t list(struct nfs_request *request, struct nfs_object *directory)
{
    struct nfs_connection *connection = request->connection;
    struct share_listing *listing = &connection->listing;
    struct share_message *out = request->out;
    uint64_t cookie = share_take(&request->in, 8);
    (void)share_take_bytes(&request->in, request->procedure == NFS_READDIRPLUS ? 12 : 8);
    const uint32_t room = share_take32(&request->in), start = out->length;
    if (!directory->status.is_directory) {
        return NFS_NOTDIR;
    }

    if (cookie == 0 || connection->listed_id != directory->status.id ||
        connection->listed_cookie != cookie) {
        enum rt_error err =
            share_listing_read(request->rt, directory->share->files, directory->path, listing);
        if (err != RT_OK) {
            return nfs_status_of(err);
        }
        sort_entries(listing);
        while (listing->first != NULL && cookie_of(listing->first) <= cookie) {
            share_listing_drop_first(request->rt, listing);
        }
    }

    describe(out, directory);
    SHARE_PUT(out, {8, 0});
    const uint32_t first = out->length;
    for (uint32_t end = first; listing->first != NULL; end = out->length) {
        put_entry(request, directory, listing->first, cookie_of(listing->first));
        if (out->length - start + 8 > room || out->length > SHARE_IO_BYTES) {
            out->length = end;
            break;
        }
        cookie = cookie_of(listing->first);
        share_listing_drop_first(request->rt, listing);
    }

    connection->listed_id = directory->status.id;
    connection->listed_cookie = cookie;
    bool is_stuck = out->length == first && listing->first != NULL;
    SHARE_PUT(out, {4, false}, {4, listing->first == NULL});
    return is_stuck ? NFS_TOOSMALL : NFS_OK;
}

/* ---- dispatch ---- */

static const struct procedure {
    /* The handler gets the call's first file handle as an object or as an open file. A procedure
     * with neither handler is not supported. */
    uint32_t (*on_object)(struct nfs_request *request, struct nfs_object *object);
    uint32_t (*on_file)(struct nfs_request *request, struct share_file *file);
    bool changes;
    uint32_t failure_words; /* The number of omitted attributes (zero words) in a failure reply. */
} procedures[NFS_PROCEDURES] = {
    [NFS_GETATTR] = {get_attributes, NULL, false, 0},
    [NFS_SETATTR] = {set_attributes, NULL, true, 2},
    [NFS_LOOKUP] = {look_up, NULL, false, 1},
    [NFS_ACCESS] = {tell_access, NULL, false, 1},
    [NFS_READLINK] = {NULL, NULL, false, 1},
    [NFS_READ] = {NULL, read_file, false, 1},
    [NFS_WRITE] = {NULL, write_file, true, 2},
    [NFS_CREATE] = {create, NULL, true, 2},
    [NFS_MKDIR] = {create, NULL, true, 2},
    [NFS_SYMLINK] = {NULL, NULL, true, 2},
    [NFS_MKNOD] = {NULL, NULL, true, 2},
    [NFS_REMOVE] = {remove_entry, NULL, true, 2},
    [NFS_RMDIR] = {remove_entry, NULL, true, 2},
    [NFS_RENAME] = {rename_entry, NULL, true, 4},
    [NFS_LINK] = {NULL, NULL, true, 3},
    [NFS_READDIR] = {list, NULL, false, 1},
    [NFS_READDIRPLUS] = {list, NULL, false, 1},
    [NFS_FSSTAT] = {tell_room, NULL, false, 1},
    [NFS_FSINFO] = {tell_limits, NULL, false, 1},
    [NFS_PATHCONF] = {tell_limits, NULL, false, 1},
    [NFS_COMMIT] = {NULL, commit, false, 2},
};

bool nfs_changes(uint32_t procedure)
{
    return procedures[procedure].changes;
}

/* Resolves the request's file handle, calls the procedure's handler and returns the NFS status,
 * which is NFS_NOTSUPP if there is no handler. */
RT_BLOCKS static uint32_t run(struct nfs_request *request, const struct procedure *procedure)
{
    uint32_t status = NFS_NOTSUPP;
    if (procedure->on_file != NULL) {
        struct share_file *file = NULL;
        status = nfs_take_file(request, procedure->changes, &file);
        if (status == NFS_OK) {
            status = procedure->on_file(request, file);
            nfs_release_file(request, file);
        }
    } else if (procedure->on_object != NULL) {
        struct nfs_object object;
        status = nfs_take_object(request, &object);
        if (status == NFS_OK) {
            status = procedure->changes && object.share->is_read_only
                         ? NFS_ROFS
                         : procedure->on_object(request, &object);
        }
    }
    return status;
}

uint32_t nfs_carry_out(struct nfs_request *request)
{
    const struct procedure *procedure = &procedures[request->procedure];
    struct share_message *out = request->out;
    const uint32_t start = out->length;
    SHARE_PUT(out, {4, NFS_OK});
    uint32_t status = run(request, procedure);
    if (status != NFS_OK) {
        out->length = start;
        out->data_bytes = 0;
        rt_release(request->rt, &out->data);
        SHARE_PUT(out, {4, status}, {4 * procedure->failure_words, 0});
    }
    return status;
}
