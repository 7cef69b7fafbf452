#include "guests/agent/volatile_state.h"

#include "guests/agent/containers.h"
#include "guests/agent/process.h"

#define TMPFS_MAGIC  0x01021994U
#define MQUEUE_MAGIC 0x19800202U
#define TMPFS_MODE   01777U

enum { AT_REMOVEDIR = 0x200, O_DIRECTORY = 0200000, O_NOFOLLOW = 0400000 };
enum { EISDIR = 21, ENOTEMPTY = 39 };
enum { IPC_RMID = 0, IPC_INFO = 3, MSG_STAT = 11, SHM_STAT = 13, SEM_STAT = 18 };

/* Removes the entries of an open folder. It enters no mount, because Linux answers the removal of a
 * mount point with EBUSY. NOLINTNEXTLINE(misc-no-recursion): the limit of open files bounds it. */
static void remove_entries(long folder)
{
    _Alignas(struct folder_entry) char entries[512] = {0};
    for (long length; (length = SYSTEM(SYS_GETDENTS, folder, entries, sizeof entries)) > 0;) {
        for (long at = 0; at < length;) {
            const struct folder_entry *entry = (const void *)(entries + at);
            const char *name = entry->name;
            at += entry->bytes;
            if (text_is(name, ".") || text_is(name, "..") ||
                SYSTEM(SYS_UNLINKAT, folder, name) != -EISDIR ||
                SYSTEM(SYS_UNLINKAT, folder, name, AT_REMOVEDIR) != -ENOTEMPTY) {
                continue;
            }

            const long inner = SYSTEM(SYS_OPENAT, folder, name, O_DIRECTORY | O_NOFOLLOW);
            remove_entries(inner);
            SYSTEM(SYS_CLOSE, inner);
            SYSTEM(SYS_UNLINKAT, folder, name, AT_REMOVEDIR);
        }
    }
}

/* Makes a file system in memory look newly mounted. A volume that hides it is left alone. */
static void empty_folder(const char *path)
{
    struct {
        uint64_t type, rest[14];
    } volume = {0};
    const long folder = SYSTEM(SYS_OPEN, path, O_DIRECTORY);
    SYSTEM(SYS_STATFS, path, &volume);
    if (volume.type == TMPFS_MAGIC || volume.type == MQUEUE_MAGIC) {
        remove_entries(folder);
        SYSTEM(SYS_FCHOWN, folder, 0, 0);
        SYSTEM(SYS_CHMOD, path, TMPFS_MODE);
    }
    SYSTEM(SYS_CLOSE, folder);
}

/* IPC_INFO returns the highest index in use, and the commands that end in _STAT turn an index into an ID. */
static void remove_ipc_objects(void)
{
    uint64_t unused[32];
    for (long i = SYSTEM(SYS_SHMCTL, 0, IPC_INFO, unused); i >= 0; i--) {
        SYSTEM(SYS_SHMCTL, SYSTEM(SYS_SHMCTL, i, SHM_STAT, unused), IPC_RMID);
    }
    for (long i = SYSTEM(SYS_MSGCTL, 0, IPC_INFO, unused); i >= 0; i--) {
        SYSTEM(SYS_MSGCTL, SYSTEM(SYS_MSGCTL, i, MSG_STAT, unused), IPC_RMID);
    }
    for (long i = SYSTEM(SYS_SEMCTL, 0, 0, IPC_INFO, unused); i >= 0; i--) {
        SYSTEM(SYS_SEMCTL, SYSTEM(SYS_SEMCTL, i, 0, SEM_STAT, unused), 0, IPC_RMID);
    }
}

/* A child does the work, because entering a container changes the working directory. */
void volatile_state_remove(const char *settings)
{
    const char *isolated = setting_find(settings, AGENT_ISOLATED);
    const char *path = setting_find(settings, AGENT_VOLATILE);
    if (path == NULL) {
        return;
    }

    const long child = SYSTEM(SYS_FORK);
    if (child > 0) {
        SYSTEM(SYS_WAIT4, child, NULL);
    }
    if (child != 0) {
        return;
    }

    if (isolated == NULL || container_enter((uint32_t)(*isolated - '0'))) {
        for (; path != NULL; path = setting_find(text_behind(path), AGENT_VOLATILE)) {
            empty_folder(path);
        }
        remove_ipc_objects();
    }
    exit_with(0);
}
