/* san/nfs/nfs_handles.c - file handles: the hash of a share's name, and the id of a file.
 *
 * The server remembers where it has seen each file. If the file is not there, after a restart or another
 * program's rename, the share is searched for it. So a handle lasts as long as its file. */
#include "san/nfs/nfs_parts.h"

#include "rt/basics.h"

#include <string.h>

#define HANDLE_BYTES 16u
#define NAMES_MAX    262144u
#define DEPTH_MAX    (SHARE_PATH_BYTES / 2 + 1) /* The most components that a path can have. */
#define MISSING_NS   (5 * RT_S)
/* The files that a connection may keep open, however many the others have. */
#define FILES_OWN  256u
#define IDLE_LOOKS 4u

struct nfs_name {
    struct nfs_name *next;
    const struct share *share;
    uint64_t id;
    /* After a failed search, the file is not searched for again until then. */
    rt_time missing_until;
    char path[];
};

struct nfs_file {
    struct nfs_file *next;
    const struct share *share;
    struct share_file *file;
    uint32_t users;
    bool writes, is_doomed;
    uint32_t idle_looks; /* The number of idle checks since the last use. */
};

/* ---- names ---- */

static struct nfs_name **find_name(struct nfs_server *server, const struct share *share,
                                   uint64_t id)
{
    struct nfs_name **link = &server->names[id % NFS_BUCKETS];
    while (*link != NULL && ((*link)->id != id || (*link)->share != share)) {
        link = &(*link)->next;
    }
    return link;
}

static void drop_name(struct nfs_server *server, struct nfs_name **link)
{
    struct nfs_name *name = *link;
    *link = name->next;
    server->name_count--;
    rt_free(server->base.rt, name);
}

void nfs_forget_names(struct nfs_server *server)
{
    for (uint32_t i = 0; i < NFS_BUCKETS; i++) {
        while (server->names[i] != NULL) {
            drop_name(server, &server->names[i]);
        }
    }
}

/* Caches the object's path under its share and file ID, unless memory runs out. A full cache is
 * emptied first. */
static void remember(struct nfs_server *server, const struct nfs_object *object)
{
    if (server->name_count >= NAMES_MAX) {
        nfs_forget_names(server);
    }
    struct nfs_name **link = find_name(server, object->share, object->status.id);
    size_t bytes = strlen(object->path) + 1;
    if (*link != NULL) {
        drop_name(server, link);
    }
    struct nfs_name *name = rt_alloc(server->base.rt, sizeof *name + bytes);
    if (name != NULL) {
        *name = (struct nfs_name){*link, object->share, object->status.id, 0};
        memcpy(name->path, object->path, bytes);
        *link = name;
        server->name_count++;
    }
}

void nfs_remember_renamed(struct nfs_server *server, const char *from, const struct nfs_object *to)
{
    const size_t from_bytes = strlen(from), to_bytes = strlen(to->path);
    remember(server, to);
    for (uint32_t i = 0; to->status.is_directory && i < NFS_BUCKETS; i++) {
        for (struct nfs_name **link = &server->names[i]; *link != NULL; link = &(*link)->next) {
            struct nfs_name *old = *link;
            if (old->share != to->share || !share_path_is_within(old->path, from)) {
                continue;
            }
            const size_t rest_bytes = strlen(old->path + from_bytes) + 1;
            struct nfs_name *name =
                to_bytes + rest_bytes <= SHARE_PATH_BYTES
                    ? rt_alloc(server->base.rt, sizeof *name + to_bytes + rest_bytes)
                    : NULL;
            if (name != NULL) { /* Otherwise a later search finds the file. */
                *name = (struct nfs_name){old->next, old->share, old->id, 0};
                memcpy(name->path, to->path, to_bytes);
                memcpy(name->path + to_bytes, old->path + from_bytes, rest_bytes);
                *link = name;
                rt_free(server->base.rt, old);
            }
        }
    }
}

void nfs_put_handle(struct nfs_request *request, const struct nfs_object *object)
{
    remember(request->server, object);
    SHARE_PUT(request->out, {4, HANDLE_BYTES}, {8, share_hash(object->share->name)},
              {8, object->status.id});
}

uint32_t nfs_look_up(struct nfs_object *object)
{
    struct share_files *files = object->share->files;
    return nfs_status_of(files->kind->look_up(files, object->path, &object->status));
}

/* Searches the tree below the object's path for the file with `id`. On success, the object has
 * the file's path and status. */
RT_BLOCKS static enum rt_error search(struct rt *rt, struct nfs_object *object, uint64_t id)
{
    struct share_listing levels[DEPTH_MAX] = {0};
    uint32_t depth = 0;
    enum rt_error err = share_listing_read(rt, object->share->files, object->path, levels);

    for (uint64_t seen = 0; err == RT_OK && object->status.id != id; seen++) {
        const struct share_entry *entry = levels[depth].first;
        if (entry == NULL && depth == 0) {
            err = RT_NOT_FOUND;
        } else if (entry == NULL) {
            share_path_up(object->path);
            depth--;
        } else {
            bool is_below = share_path_add(object->path, entry->name, strlen(entry->name));
            if (is_below || seen == 0) { /* the first is the root itself */
                object->status = entry->status;
            }
            share_listing_drop_first(rt, &levels[depth]);
            if (is_below && object->status.id != id && object->status.is_directory &&
                depth + 1 < DEPTH_MAX) {
                err = share_listing_read(rt, object->share->files, object->path, &levels[++depth]);
                err = err == RT_DENIED || err == RT_NOT_FOUND ? RT_OK : err;
            } else if (is_below && object->status.id != id) {
                share_path_up(object->path);
            }
        }
    }

    for (uint32_t i = 0; i <= depth; i++) {
        share_listing_close(rt, &levels[i]);
    }
    return err;
}

/* Parses a file handle from the request into its share and file ID. Returns NFS_BADHANDLE for a
 * wrong length, and NFS_STALE for an unknown share or an ID of 0. */
static uint32_t take_handle(struct nfs_request *request, const struct share **share, uint64_t *id)
{
    const struct share_server_options *options = request->server->base.options;
    struct share_reader handle = nfs_take_opaque(&request->in, NFS_HANDLE_BYTES_MAX);
    uint64_t name = share_take(&handle, 8);
    *id = share_take(&handle, 8);
    for (uint32_t i = 0; handle.length == HANDLE_BYTES && *id != 0 && i < options->share_count;
         i++) {
        *share = &options->shares[i];
        if (share_hash((*share)->name) == name) {
            return NFS_OK;
        }
    }
    return handle.length == HANDLE_BYTES ? NFS_STALE : NFS_BADHANDLE;
}

/* Finds the file with `id` at its remembered path, or else by a search. Returns an NFS status. */
RT_BLOCKS static uint32_t resolve(struct nfs_server *server, struct nfs_object *object, uint64_t id)
{
    struct nfs_name *name = *find_name(server, object->share, id);
    if (name != NULL && rt_now(server->base.rt) < name->missing_until) {
        return NFS_STALE;
    }
    if (name != NULL) {
        memcpy(object->path, name->path, strlen(name->path) + 1);
        uint32_t status = nfs_look_up(object);
        if (status == NFS_OK ? object->status.id == id : status != NFS_NOENT) {
            return status;
        }
    }
    object->path[0] = 0;
    object->status.id = 0;
    enum rt_error err = search(server->base.rt, object, id);
    if (err == RT_OK || (err == RT_NOT_FOUND && *find_name(server, object->share, id) == NULL)) {
        object->status.id = id;
        remember(server, object);
    }
    if (err == RT_NOT_FOUND && (name = *find_name(server, object->share, id)) != NULL) {
        name->missing_until = rt_now(server->base.rt) + MISSING_NS;
    }
    return err == RT_NOT_FOUND ? NFS_STALE : nfs_status_of(err);
}

uint32_t nfs_take_object(struct nfs_request *request, struct nfs_object *out)
{
    uint64_t id = 0;
    uint32_t status = take_handle(request, &out->share, &id);
    return status != NFS_OK ? status : resolve(request->server, out, id);
}

/* ---- open files ---- */

/* Closes one unused file that is marked for closing. Returns false if there is none. */
RT_BLOCKS static bool close_one(struct nfs_connection *connection)
{
    for (struct nfs_file **link = &connection->files; *link != NULL; link = &(*link)->next) {
        struct nfs_file *kept = *link;
        if (kept->is_doomed && kept->users == 0) {
            struct share_file *file = kept->file;
            *link = kept->next;
            ((struct nfs_server *)connection->base.server)->file_count--;
            connection->file_count--;
            rt_free(connection->base.server->rt, kept);
            file->files->kind->close(file);
            return true;
        }
    }
    return false;
}

void nfs_close_files(struct nfs_connection *connection)
{
    for (struct nfs_file *kept = connection->files; kept != NULL; kept = kept->next) {
        kept->is_doomed = true;
    }
    while (close_one(connection)) {
    }
}

void nfs_close_everywhere(struct nfs_server *server, const struct nfs_object *object)
{
    for (struct share_connection *each = server->base.connections; each != NULL;) {
        struct nfs_connection *connection = (struct nfs_connection *)each;
        for (struct nfs_file *kept = connection->files; kept != NULL; kept = kept->next) {
            kept->is_doomed |=
                kept->share == object->share && kept->file->status.id == object->status.id;
        }
        each = close_one(connection) ? server->base.connections : each->next;
    }
}

void nfs_close_idle(struct rt *rt, void *context)
{
    struct share_server *server = context;
    const rt_time step_ns = server->options->file_idle_ns / IDLE_LOOKS;
    while (!server->stops && rt_wait(rt, &server->changed, rt_now(rt) + step_ns) == RT_TIMED_OUT) {
        for (struct share_connection *each = server->connections; each != NULL; each = each->next) {
            for (struct nfs_file *kept = ((struct nfs_connection *)each)->files; kept != NULL;
                 kept = kept->next) {
                kept->is_doomed |= kept->users == 0 && ++kept->idle_looks > IDLE_LOOKS;
            }
        }
        for (struct share_connection *each = server->connections; each != NULL;) {
            each = close_one((struct nfs_connection *)each) ? server->connections : each->next;
        }
    }
    share_server_leave(server);
}

/* Returns a suitable file that the connection already has open and counts a user, or returns
 * NULL. */
static struct share_file *use_kept(struct nfs_connection *connection, const struct share *share,
                                   uint64_t id, bool writes)
{
    for (struct nfs_file **link = &connection->files; *link != NULL; link = &(*link)->next) {
        struct nfs_file *kept = *link;
        if (kept->file->status.id == id && kept->share == share && !kept->is_doomed &&
            (kept->writes || !writes)) {
            *link = kept->next;
            kept->next = connection->files;
            connection->files = kept;
            kept->users++;
            kept->idle_looks = 0;
            return kept->file;
        }
    }
    return NULL;
}

/* Closes the least recently used file of the connection that has the most. Closing drops the
 * file's lock, so read-only opens go first. */
RT_BLOCKS static void close_surplus(struct share_server *server)
{
    struct nfs_connection *fullest = NULL;
    struct nfs_file *oldest = NULL;
    for (struct share_connection *each = server->connections; each != NULL; each = each->next) {
        struct nfs_connection *connection = (struct nfs_connection *)each;
        if (connection->file_count > (fullest != NULL ? fullest->file_count : FILES_OWN)) {
            fullest = connection;
        }
    }
    for (struct nfs_file *kept = fullest != NULL ? fullest->files : NULL; kept != NULL;
         kept = kept->next) {
        if (kept->users == 0 && (oldest == NULL || oldest->writes || !kept->writes)) {
            oldest = kept;
        }
    }
    if (oldest != NULL) {
        oldest->is_doomed = true;
        if (server->options->has_too_many_files != NULL) {
            server->options->has_too_many_files(server->options->context);
        }
        (void)close_one(fullest);
    }
}

uint32_t nfs_open(struct nfs_request *request, const struct nfs_object *object, bool writes,
                  struct share_file **out)
{
    struct nfs_connection *connection = request->connection;
    struct share_files *files = object->share->files;
    if (object->status.is_directory || (writes && object->share->is_read_only)) {
        return object->status.is_directory ? NFS_ISDIR : NFS_ROFS;
    }

    *out = use_kept(connection, object->share, object->status.id, writes);
    if (*out != NULL) {
        return NFS_OK;
    }

    struct nfs_file *kept = rt_alloc(request->rt, sizeof *kept);
    enum rt_error err =
        kept != NULL ? files->kind->open(files, object->path, writes, out) : RT_NO_MEMORY;
    if (err == RT_OK && (*out)->status.id != object->status.id) {
        files->kind->close(*out);
        err = RT_NOT_FOUND;
    }
    if (err != RT_OK) {
        rt_free(request->rt, kept);
        return err == RT_NOT_FOUND ? NFS_STALE : nfs_status_of(err);
    }

    *kept = (struct nfs_file){connection->files, object->share, *out, 1, writes, false, 0};
    connection->files = kept;
    connection->file_count++;
    if (++request->server->file_count > request->server->base.options->files_max) {
        close_surplus(&request->server->base);
    }
    return NFS_OK;
}

uint32_t nfs_take_file(struct nfs_request *request, bool writes, struct share_file **out)
{
    const struct share *share = NULL;
    uint64_t id = 0;
    uint32_t status = take_handle(request, &share, &id);
    if (status != NFS_OK || (*out = use_kept(request->connection, share, id, writes)) != NULL) {
        return status;
    }
    struct nfs_object object = {.share = share};
    status = resolve(request->server, &object, id);
    return status != NFS_OK ? status : nfs_open(request, &object, writes, out);
}

void nfs_release_file(struct nfs_request *request, const struct share_file *file)
{
    struct nfs_file *kept = request->connection->files;
    while (kept->file != file || kept->users == 0) { /* any open of that file keeps it alive */
        kept = kept->next;
    }
    RT_ASSERT(request->rt, kept->users > 0);
    if (--kept->users == 0 && kept->is_doomed) {
        (void)close_one(request->connection);
    }
}
