/* cluster/volumes/csv_guard.c - keeps administrators from the files of VMs (C7).
 *
 * Maps do not show that a VM uses a file: a node opens it at the guest's first request, which may
 * come long after a boot or a migration. So the coordinator asks the database whether the VM is on.
 * If it is off, the coordinator writes
 *
 *     taken/N/CHECKSUM    the path of the file on volume N
 *
 * before it changes the file. Once that is applied here, so is every start of the VM that came
 * before it. The open of a later start waits for the coordinator's turn, and finds the mark. */
#include "cluster/base/format.h"
#include "cluster/groups/group_entry.h"
#include "cluster/volumes/csv_coordinator.h"

#include <string.h>

#define MARK_PREFIX "taken/%u/"

struct users {
    const struct csv_service *service;
    bool any_data, any_on;
};

/* Notes a VM that uses the file. A VM whose group has no entry yet counts as on, because it is
 * about to be claimed. */
static void add_user(void *context, const char *vm, enum file_use use)
{
    struct users *users = context;
    char key[DB_KEY_BYTES];
    struct group_entry entry = {.state = GROUP_ONLINE};
    const struct db_object *object =
        db_get(users->service->db, format_text(key, sizeof key, GROUP_PREFIX "%s", vm));
    if (object != NULL) {
        (void)group_entry_decode(object->bytes, object->length, users->service->member_count,
                                 &entry);
    }
    bool is_off = entry.state == GROUP_OFFLINE || entry.state == GROUP_TURNED_OFF ||
                  entry.state == GROUP_FAILED;
    users->any_on |= use == FILE_IDLE ? entry.moving : !is_off;
    users->any_data |= use != FILE_SCRATCH;
}

/* Calls `found` for each VM that uses the file at `path`, including as the parent of a disk. */
static void each_user(const struct csv_volume *volume, const char *path,
                      void (*found)(void *context, const char *vm, enum file_use use),
                      void *context)
{
    const struct csv_volume_settings *settings = volume->settings;
    storage_file_users(volume->service->storage, settings->medium, path, found, context);
    for (uint32_t i = 0; i < settings->parent_count; i++) {
        if (strcmp(settings->parents[i].path, path) == 0) {
            found(context, settings->parents[i].vm, FILE_IN_USE);
        }
    }
}

static struct users users_of(const struct csv_volume *volume, const char *path)
{
    struct users users = {.service = volume->service};
    each_user(volume, path, add_user, &users);
    return users;
}

/* Formats the database key of a path's mark. A path may be longer than a key, so two different
 * checksums stand for it. */
static const char *mark_of(const struct csv_volume *volume, const char *path,
                           char key[DB_KEY_BYTES])
{
    size_t length = strlen(path);
    return format_text(key, DB_KEY_BYTES, MARK_PREFIX "%u-%u", volume->number,
                       rt_crc32c(volume->rt, 0, path, length),
                       rt_crc32c(volume->rt, 0, path + length / 2, length - length / 2));
}

/* Writes or deletes the database entry which says that an administrator has taken away a VM's file.
 * Returns RESET if the commit fails. */
RT_BLOCKS static enum rt_error commit_mark(struct csv_volume *volume, const char *path,
                                           enum db_operation operation)
{
    char key[DB_KEY_BYTES];
    const struct db_object *object = db_get(volume->service->db, mark_of(volume, path, key));
    const struct db_change change = {operation, key, object != NULL ? object->version : 0, path,
                                     operation == DB_PUT ? (uint32_t)strlen(path) : 0};
    return db_commit(volume->service->db, &change, 1, rt_now(volume->rt) + CSV_STEP_NS) == RT_OK
               ? RT_OK
               : RT_RESET;
}

enum rt_error csv_guard_admit(struct csv_volume *volume, const char *path, bool takes)
{
    if (RT_PLANTED(map_outlives_file) || RT_PLANTED(maps_not_reported)) {
        return RT_OK; /* The guard would hide these planted bugs. */
    }
    struct users users = users_of(volume, path);
    if (!users.any_on && users.any_data && takes) {
        RT_REACHED("an administrator takes away the file of a VM that is off");
        enum rt_error err = commit_mark(volume, path, DB_PUT);
        if (err != RT_OK) {
            return err;
        }
        users = users_of(volume, path);
    }
    return users.any_on ? RT_IN_USE : RT_OK;
}

bool csv_guard_was_taken(const struct csv_volume *volume, const char *path)
{
    char key[DB_KEY_BYTES];
    return db_get(volume->service->db, mark_of(volume, path, key)) != NULL;
}

enum rt_error csv_guard_forget(struct csv_volume *volume, const char *path)
{
    return csv_guard_was_taken(volume, path) ? commit_mark(volume, path, DB_REMOVE) : RT_OK;
}

struct wanted_user {
    const char *vm;
    bool is_found;
};

static void match_user(void *context, const char *vm, enum file_use use)
{
    struct wanted_user *wanted = context;
    wanted->is_found |= use == FILE_IN_USE && strcmp(vm, wanted->vm) == 0;
}

bool csv_may_lack_file(void *service, const char *vm)
{
    const struct csv_service *all = service;
    struct wanted_user wanted = {.vm = vm};
    char prefix[DB_KEY_BYTES];
    char path[CSV_PATH_BYTES];
    for (uint32_t i = 0; i < all->volume_count; i++) {
        format_text(prefix, sizeof prefix, MARK_PREFIX, all->volumes[i].number);
        for (const struct db_object *mark = db_next(all->db, prefix, "");
             mark != NULL && !wanted.is_found; mark = db_next(all->db, prefix, mark->key)) {
            if (mark->length > 0 && mark->length < sizeof path) {
                memcpy(path, mark->bytes, mark->length);
                path[mark->length] = '\0';
                each_user(&all->volumes[i], path, match_user, &wanted);
            }
        }
    }
    return wanted.is_found;
}
