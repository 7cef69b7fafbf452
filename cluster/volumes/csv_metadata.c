/* cluster/volumes/csv_metadata.c - the coordinator's work on files, and its account of who has maps.
 *
 * A member repeats a request whose reply was lost, so each one may find its own work half done.
 *
 * Calls of ext4 end with their requests to the LUN (csv_coordinator.c), and so does the wait for
 * the turn. */
#include "cluster/base/format.h"
#include "cluster/volumes/csv_coordinator.h"
#include "rt/basics.h"
#include "rt/thresholds.h"

#include <string.h>

#define EXTENTS_AT_ONCE 64u
#define SPARE_SHARE     16u   /* Growth ahead of need takes at most 1/N of the free space. */
#define DIRECTORIES_MAX 4096u /* The most directories that are searched for foreign files. */
/* The longest path of a searched directory, which is Linux's limit. */
#define SEARCHED_PATH_BYTES 4096u

static void record_change(const struct csv_coordinator *coordinator, const char *path,
                          uint32_t freed)
{
    struct ext4_info info;
    ext4_info(coordinator->fs, &info);
    csv_record(coordinator->volume, CSV_RECORD_CHANGED, path,
               RECORD_VALUES(volume_changed, .epoch = (int64_t)coordinator->epoch,
                             .size = (int64_t)info.bytes, .free = (int64_t)info.free_bytes,
                             .freed = freed));
}

/* Makes room for `more` numbers behind the `count` that a list has. */
static bool extend_list(struct rt *rt, uint64_t **list, size_t count, size_t more)
{
    uint64_t *longer =
        count + more <= CSV_LIST_MAX ? rt_alloc(rt, (count + more) * sizeof *longer) : NULL;
    if (longer == NULL) {
        return false;
    }
    if (count > 0) {
        memcpy(longer, *list, count * sizeof *longer);
    }
    rt_free(rt, *list);
    *list = longer;
    return true;
}

/* ---- who has maps (C2) ---------------------------------------------------------------------- */

/* Returns the index of the request's map in client->maps, or `map_count` if it is not there. */
static uint32_t find_map(const struct csv_client *client, const struct csv_message *request)
{
    uint32_t i = 0;
    while (i < client->map_count &&
           client->maps[i] != csv_map_id(request->handle, request->inode)) {
        i++;
    }
    return i;
}

static bool have_all_reported(const struct csv_coordinator *coordinator)
{
    const struct csv_service *service = coordinator->volume->service;
    for (uint32_t member = 0; member < service->member_count; member++) {
        const struct csv_client *client = &coordinator->clients[member];
        struct member_info info;
        members_info(service->members, member, &info);
        bool is_known = client->reported && client->incarnation >= info.incarnation;
        if (client->ending > 0 || (info.incarnation > client->fenced_up_to && !is_known)) {
            return false;
        }
    }
    return true;
}

/* Checks that no member has a map of the file. Returns IN_USE if one has, and WRONG_STATE if not
 * all have reported their maps. */
static enum rt_error check_unused(const struct csv_coordinator *coordinator, uint32_t inode)
{
    for (uint32_t member = 0; member < MEMBERS_MAX && !RT_PLANTED(map_outlives_file); member++) {
        const struct csv_client *client = &coordinator->clients[member];
        for (uint32_t i = 0; i < client->map_count && client->incarnation > client->fenced_up_to;
             i++) {
            if ((uint32_t)client->maps[i] == inode) {
                return RT_IN_USE;
            }
        }
    }
    return have_all_reported(coordinator) ? RT_OK : RT_WRONG_STATE;
}

/* Appends an extent to the reply's list, which must have room. */
static void add_extent(struct csv_message *reply, const struct ext4_extent *extent)
{
    uint64_t *words = reply->list + reply->list_count;
    words[CSV_FILE_SECTOR] = extent->file_sector;
    words[CSV_LUN_SECTOR] = extent->medium_sector;
    words[CSV_SECTORS] = extent->sectors;
    reply->list_count += CSV_EXTENT_WORDS;
}

RT_BLOCKS static enum rt_error reply_with_map(struct csv_coordinator *coordinator,
                                              const struct ext4_file *file,
                                              struct csv_message *reply)
{
    struct ext4_extent extents[EXTENTS_AT_ONCE];
    uint32_t at_once = (uint32_t)min_u64(
        EXTENTS_AT_ONCE, rt_threshold(coordinator->volume->rt, RT_THRESHOLD_MAP_EXTENTS));
    reply->inode = file->inode;
    reply->bytes = file->bytes;
    for (uint64_t sector = 0;;) {
        uint32_t count = 0;
        enum rt_error err =
            ext4_map(coordinator->fs, file->inode, sector, extents, at_once, &count, RT_FOREVER);
        if (err != RT_OK || count == 0) {
            return err;
        }
        if (!extend_list(coordinator->volume->rt, &reply->list, reply->list_count,
                         CSV_EXTENT_WORDS * (size_t)count)) {
            return RT_NO_MEMORY;
        }
        for (uint32_t i = 0; i < count; i++) {
            add_extent(reply, &extents[i]);
        }
        sector = extents[count - 1].file_sector + extents[count - 1].sectors;
    }
}

/* ---- foreign files -------------------------------------------------------------------------- */

/* Returns whether `path` ends with `lower_case`, ignoring the case of `path`. */
static bool ends_with(const char *path, const char *lower_case)
{
    size_t length = strlen(path), count = strlen(lower_case);
    for (size_t i = 1; i <= count; i++) {
        if (i > length || (path[length - i] | 0x20) != lower_case[count - i]) {
            return false;
        }
    }
    return true;
}

/* Returns whether a file's extension is not that of a VM file: a disk, snapshot, saved state,
 * configuration, replication log or CD image. */
static bool is_foreign(const char *name)
{
    static const char endings[][8] = {".vhd", ".avhd", ".vhdx", ".avhdx", ".vmcx", ".vmrs",
                                      ".bin", ".vsv",  ".xml",  ".hrl",   ".iso"};
    for (size_t i = 0; i < ARRAY_LENGTH(endings); i++) {
        if (ends_with(name, endings[i])) {
            return false;
        }
    }
    return true;
}

static void warn_of_foreign(const struct csv_volume *volume, const char *path, uint64_t bytes)
{
    csv_record(volume, CSV_RECORD_FOREIGN_FILE, path,
               RECORD_VALUES(volume_foreign_file, .size = (int64_t)bytes));
}

struct directory {
    struct directory *next;
    char path[]; /* "" is the root */
};

struct search {
    const struct csv_volume *volume;
    struct directory *current;
    uint32_t directories;
};

/* Handles a directory entry of the search: warns of a file whose extension is not that of a VM
 * file, and queues a subdirectory if the limits allow. */
static void on_entry(void *context, const char *name, const struct ext4_file *file)
{
    struct search *search = context;
    struct directory *current = search->current;
    const char *slash = current->path[0] != 0 ? "/" : "";
    size_t bytes = strlen(current->path) + strlen(slash) + strlen(name) + 1;
    if (file->type != EXT4_DIRECTORY) {
        char shown[CSV_PATH_BYTES];
        format_text(shown, sizeof shown, "%s%s%s", current->path, slash, name);
        if (is_foreign(name)) {
            warn_of_foreign(search->volume, shown, file->bytes);
        }
    } else if (bytes <= SEARCHED_PATH_BYTES && search->directories++ < DIRECTORIES_MAX) {
        struct directory *later = rt_alloc(search->volume->rt, sizeof *later + bytes);
        if (later != NULL) {
            format_text(later->path, bytes, "%s%s%s", current->path, slash, name);
            later->next = current->next;
            current->next = later;
        }
    }
}

void csv_find_foreign_files(struct csv_coordinator *coordinator)
{
    struct rt *rt = coordinator->volume->rt;
    struct search search = {coordinator->volume, rt_alloc(rt, sizeof *search.current + 1), 0};
    while (search.current != NULL) {
        struct directory *listed = search.current;
        if (ext4_list(coordinator->fs, listed->path, on_entry, &search, RT_FOREVER) == RT_INVALID) {
            csv_problem(coordinator->volume, "%s", ext4_why(coordinator->fs));
        }
        search.current = listed->next;
        rt_free(rt, listed);
    }
}

/* ---- files ---------------------------------------------------------------------------------- */

/* Creates the missing parent directories of `path`, but not its last component. */
RT_BLOCKS static enum rt_error make_directories(struct ext4 *fs, const char *path)
{
    char prefix[CSV_PATH_BYTES] = "";
    enum rt_error err = RT_OK;
    for (size_t i = 0; path[i] != 0 && err == RT_OK; i++) {
        if (path[i] == '/' && i > 0) {
            struct ext4_file directory;
            err = ext4_create(fs, prefix, EXT4_DIRECTORY, &directory, RT_FOREVER);
            err = err == RT_IN_USE ? RT_OK : err;
        }
        prefix[i] = path[i];
    }
    return err;
}

/* Looks a file up, and with `creates` creates it if it is missing. Returns DENIED if it is not a
 * regular file. */
RT_BLOCKS static enum rt_error find_file(struct csv_coordinator *coordinator, const char *path,
                                         bool creates, struct ext4_file *out)
{
    RT_ASSERT(coordinator->volume->rt,
              coordinator->changing); /* C7: an open waits for a change, and finds its mark */
    enum rt_error err = ext4_lookup(coordinator->fs, path, out, RT_FOREVER);
    if (err == RT_NOT_FOUND && creates) {
        err = make_directories(coordinator->fs, path);
        err = err != RT_OK ? err : ext4_create(coordinator->fs, path, EXT4_FILE, out, RT_FOREVER);
        if (err == RT_OK) {
            record_change(coordinator, path, 0);
        }
    }
    return err == RT_OK && out->type != EXT4_FILE ? RT_DENIED : err;
}

/* Puts a file's extent map in the reply, and notes that the client holds it. Opening for writing
 * allocates all its blocks, and creates a missing file unless an administrator took it away. */
RT_BLOCKS static enum rt_error open_file(struct csv_coordinator *coordinator,
                                         struct csv_client *client,
                                         const struct csv_message *request,
                                         struct csv_message *reply)
{
    bool writes = (request->flags & CSV_FLAG_WRITE) != 0;
    struct ext4_file file;
    bool was_taken = csv_guard_was_taken(coordinator->volume, request->path);
    enum rt_error err = find_file(coordinator, request->path, writes && !was_taken, &file);
    reply->flags = was_taken ? CSV_FLAG_TAKEN : 0;
    if (err == RT_OK && writes) {
        err = ext4_allocate(coordinator->fs, file.inode, file.bytes, RT_FOREVER);
    }
    err = err != RT_OK ? err : reply_with_map(coordinator, &file, reply);
    if (err != RT_OK) {
        return err;
    }
    if (!extend_list(coordinator->volume->rt, &client->maps, client->map_count, 1)) {
        return RT_NO_MEMORY;
    }
    client->maps[client->map_count++] = csv_map_id(request->handle, file.inode);
    return RT_OK;
}

/* Grows a file to at least the request's `bytes`, and towards `wanted_bytes` if space is plentiful,
 * and puts its extent map in the reply. Returns NOT_FOUND if the path no longer names the same
 * inode. */
RT_BLOCKS static enum rt_error grow_file(struct csv_coordinator *coordinator,
                                         const struct csv_message *request,
                                         struct csv_message *reply)
{
    struct ext4_info info;
    struct ext4_file file;
    enum rt_error err = find_file(coordinator, request->path, false, &file);
    if (err != RT_OK || file.inode != request->inode) {
        return err != RT_OK ? err : RT_NOT_FOUND;
    }
    ext4_info(coordinator->fs, &info);
    uint64_t ample = file.bytes + info.free_bytes / SPARE_SHARE / (1u << 20) * (1u << 20);
    uint64_t bytes = min_u64(request->wanted_bytes, ample) / RT_PAGE_BYTES * RT_PAGE_BYTES;
    bytes = bytes > request->bytes ? bytes : request->bytes;
    if (bytes > file.bytes) {
        err = ext4_allocate(coordinator->fs, file.inode, bytes, RT_FOREVER);
        if (err != RT_OK) {
            return err;
        }
        file.bytes = bytes;
        record_change(coordinator, request->path, 0);
    }
    return reply_with_map(coordinator, &file, reply);
}

/* Creates or resizes a file for an administrator, without writing data. Returns IN_USE if the file
 * is in use; a new file is deleted again if allocation fails. */
RT_BLOCKS static enum rt_error put_file(struct csv_coordinator *coordinator,
                                        const struct csv_message *request)
{
    struct ext4_file file;
    enum rt_error err = csv_guard_admit(coordinator->volume, request->path, false);
    err = err != RT_OK ? err : find_file(coordinator, request->path, false, &file);
    bool is_new = err == RT_NOT_FOUND;
    err = is_new ? find_file(coordinator, request->path, true, &file) : err;
    if (err == RT_OK && file.bytes > 0) {
        err = check_unused(coordinator, file.inode);
        err = err != RT_OK ? err : csv_guard_admit(coordinator->volume, request->path, true);
    }
    if (err != RT_OK) {
        return err;
    }

    RT_ASSERT(coordinator->volume->rt,
              coordinator->changing); /* C7: no open since the guard admitted it */
    bool shrinks = request->bytes < file.bytes;
    err = (shrinks ? ext4_truncate : ext4_allocate)(coordinator->fs, file.inode, request->bytes,
                                                    RT_FOREVER);
    if (err == RT_OK && request->bytes != file.bytes) {
        record_change(coordinator, request->path, shrinks ? file.inode : 0);
    }

    if (err != RT_OK && is_new &&
        ext4_delete(coordinator->fs, request->path, RT_FOREVER) == RT_OK) {
        record_change(coordinator, request->path, file.inode);
    }
    if (err == RT_OK && is_foreign(request->path)) {
        warn_of_foreign(coordinator->volume, request->path, request->bytes);
    }
    return err;
}

/* Deletes or renames a file that is not in use. A rename to the same name is only a lookup, and
 * returns IN_USE if the file exists. */
RT_BLOCKS static enum rt_error delete_or_rename(struct csv_coordinator *coordinator,
                                                const struct csv_message *request)
{
    struct ext4_file file;
    bool deletes = request->op != CSV_RENAME, by_owner = request->op == CSV_ERASE;
    enum rt_error err = by_owner ? csv_guard_forget(coordinator->volume, request->path) : RT_OK;
    err = err != RT_OK ? err : find_file(coordinator, request->path, false, &file);
    if (err != RT_OK || csv_is_lookup(request)) {
        return err != RT_OK ? err : RT_IN_USE;
    }
    err = check_unused(coordinator, file.inode);
    if (err == RT_OK && !by_owner) {
        err = csv_guard_admit(coordinator->volume, request->path, true);
    }
    err = err != RT_OK ? err : make_directories(coordinator->fs, request->to);
    if (err == RT_OK) {
        RT_ASSERT(coordinator->volume->rt,
                  coordinator->changing); /* C7: no open since the guard admitted it */
        err = deletes ? ext4_delete(coordinator->fs, request->path, RT_FOREVER)
                      : ext4_rename(coordinator->fs, request->path, request->to, RT_FOREVER);
    }
    if (err == RT_OK) {
        record_change(coordinator, request->path, deletes ? file.inode : 0);
    }
    return err;
}

/* Grows the file system to `bytes`, unless it is that large already. Returns NO_SPACE if the medium
 * is too small. */
RT_BLOCKS static enum rt_error extend(struct csv_coordinator *coordinator, uint64_t bytes)
{
    struct ext4_info info;
    ext4_info(coordinator->fs, &info);
    if (bytes <= info.bytes) {
        return RT_OK;
    }
    enum rt_error err = bytes / 512 <= coordinator->medium.info.sectors
                            ? ext4_grow(coordinator->fs, bytes / 512, RT_FOREVER)
                            : RT_NO_SPACE;
    if (err == RT_OK) {
        record_change(coordinator, "", 0);
    }
    return err;
}

/* Executes a member's metadata request. Returns REFUSED for any other operation, and DENIED for
 * growing a file whose map the member does not hold. */
RT_BLOCKS static enum rt_error carry_out(const struct csv_session *session,
                                         const struct csv_message *request,
                                         struct csv_message *reply)
{
    struct csv_coordinator *coordinator = session->coordinator;
    struct csv_client *client = &coordinator->clients[session->member];
    RT_ASSERT(coordinator->volume->rt, client->reported); /* C2: its list of maps is whole */
    uint32_t map = find_map(client, request);
    switch (request->op) {
    case CSV_OPEN:
        return open_file(coordinator, client, request, reply);
    case CSV_GROW:
        return map < client->map_count ? grow_file(coordinator, request, reply) : RT_DENIED;
    case CSV_CLOSE:
        if (map < client->map_count) {
            client->maps[map] = client->maps[--client->map_count];
        }
        return RT_OK;
    case CSV_PUT:
        return put_file(coordinator, request);
    case CSV_DELETE:
    case CSV_ERASE:
    case CSV_RENAME:
        return delete_or_rename(coordinator, request);
    case CSV_EXTEND:
        return extend(coordinator, request->bytes);
    default:
        return RT_REFUSED;
    }
}

/* Executes a metadata request once no other is running. Returns RESET if the session has closed
 * before that, or if the coordinator has failed, which also stops it. */
RT_BLOCKS static enum rt_error carry_out_in_turn(const struct csv_session *session,
                                                 const struct csv_message *request,
                                                 struct csv_message *reply)
{
    struct csv_coordinator *coordinator = session->coordinator;
    struct csv_volume *volume = coordinator->volume;
    while (coordinator->changing) {
        /* The wait ends with the current change, even if its medium fails. */
        if (rt_wait(volume->rt, &coordinator->turn, RT_FOREVER) != RT_OK) {
            return RT_RESET;
        }
    }
    coordinator->changing = true;
    enum rt_error err =
        session->closed || coordinator->failed ? RT_RESET : carry_out(session, request, reply);
    RT_ASSERT(volume->rt, coordinator->changing); /* no other change has ended meanwhile */
    coordinator->changing = false;
    rt_signal(volume->rt, &coordinator->turn);
    if (coordinator->failed) {
        coordinator->stopping = true;
        csv_changed(volume);
        return RT_RESET;
    }
    if (err == RT_INVALID) {
        csv_problem(volume, "%s: %s", request->path, ext4_why(coordinator->fs));
    }
    return err;
}

enum rt_error csv_metadata_serve(struct csv_session *session, const struct csv_message *request,
                                 struct csv_message *reply)
{
    enum rt_error err = carry_out_in_turn(session, request, reply);
    while (err == RT_WRONG_STATE && !have_all_reported(session->coordinator)) {
        /* Wait until each member has reported its maps or is fenced, or the session is closed. */
        err = session->closed ? RT_RESET : csv_coordinator_wait(session->coordinator, RT_FOREVER);
        err = err != RT_OK ? err : carry_out_in_turn(session, request, reply);
    }
    return err;
}
