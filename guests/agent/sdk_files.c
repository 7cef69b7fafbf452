#include "guests/agent/sdk_files.h"

#include "guests/agent/channel.h"
#include "guests/agent/system.h"

#define EVENTS_MAX    64U
#define OWN_FILES_MAX 64U /* Beyond so many, the oldest is forgotten, and may be forwarded again. */
#define TAIL_BYTES    256
#define PATH_BYTES    384U

/* fanotify(7) */
enum { FAN_CLOEXEC = 1, FAN_NONBLOCK = 2, FAN_CLASS_CONTENT = 4, FAN_UNLIMITED_QUEUE = 0x10 };
enum { FAN_MODIFY = 2, FAN_OPEN_PERM = 0x10000, FAN_EVENT_ON_CHILD = 0x8000000 };
enum { FAN_MARK_IGNORED_MASK = 0x20, FAN_MARK_IGNORED_SURV_MODIFY = 0x40 };
enum { S_IFMT = 0170000, S_IFREG = 0100000 };
enum { FAN_MARK_ADD = 1, FAN_ALLOW = 1, SEEK_DATA = 3, PUNCH_HOLE = 3 };
struct event {
    uint64_t head, mask;
    int fd, pid;
};

/* How much of a program's own file has been forwarded. The digest of the bytes before `offset` shows
 * whether the file has been written anew since. */
struct own_file {
    uint64_t inode, tail;
    long offset;
};

int sdk_files_open(void)
{
    long events = SYSTEM(SYS_FANOTIFY_INIT,
                         FAN_CLOEXEC | FAN_NONBLOCK | FAN_CLASS_CONTENT | FAN_UNLIMITED_QUEUE,
                         O_RDWR | O_CLOEXEC);
    SYSTEM(SYS_MKDIR, SDK_FILES_FOLDER);
    SYSTEM(SYS_CHMOD, SDK_FILES_FOLDER, 0777);
    SYSTEM(SYS_FANOTIFY_MARK, events, FAN_MARK_ADD, FAN_MODIFY | FAN_OPEN_PERM | FAN_EVENT_ON_CHILD,
           0, SDK_FILES_FOLDER);
    SYSTEM(SYS_FANOTIFY_MARK, events, FAN_MARK_ADD, FAN_MODIFY | FAN_OPEN_PERM | FAN_EVENT_ON_CHILD,
           0, AGENT_SDK_FOLDER);
    SYSTEM(SYS_FANOTIFY_MARK, events,
           FAN_MARK_ADD | FAN_MARK_IGNORED_MASK | FAN_MARK_IGNORED_SURV_MODIFY,
           FAN_MODIFY | FAN_OPEN_PERM, 0, AGENT_SDK_FOLDER "/sdk.jsonl");
    return (int)events;
}

static void read_path(int fd, char path[PATH_BYTES])
{
    char link[32];
    text_number(text_copy(link, "/proc/self/fd/"), (uint32_t)fd);
    long length = SYSTEM(SYS_READLINK, link, path, PATH_BYTES - 1);
    path[length > 0 ? length : 0] = '\0';
}

/* Returns whether a path lies in SDK_FILES_FOLDER, wherever that is mounted. */
static bool is_local_output(const char *path)
{
    while (*path != '\0' && !text_begins(path, SDK_FILES_FOLDER "/")) {
        path++;
    }
    return *path != '\0';
}

/* Sends a file's new lines on the channel, and punches a hole over them, which frees their
 * memory and marks where to continue. A line that is longer than the buffer is sent in pieces,
 * which the run refuses. */
static void say_new_lines(int fd, char *buffer, size_t capacity)
{
    for (long count = (long)capacity; count == (long)capacity;) {
        long offset = SYSTEM(SYS_LSEEK, fd, 0, SEEK_DATA), first = 0;
        count = offset >= 0 ? SYSTEM(SYS_READ, fd, buffer, capacity) : 0;
        for (long i = 0; i < count; i++) {
            bool is_too_long = i + 1 == (long)capacity && first < CHANNEL_PAGE_BYTES;
            if (i == first && (buffer[i] == '\0' || buffer[i] == '\n')) {
                first++;
            } else if (buffer[i] == '\n' || is_too_long) {
                channel_send(CHANNEL_SAY, 0, buffer + first, (size_t)(i - first));
                first = i + 1;
            }
        }
        if (first == 0 || SYSTEM(SYS_FALLOCATE, fd, PUNCH_HOLE, offset, first) != 0) {
            return;
        }
    }
}

static uint64_t tail_before(int fd, long offset)
{
    unsigned char bytes[TAIL_BYTES] = "";
    const long wanted = offset < TAIL_BYTES ? offset : TAIL_BYTES;
    const long count = SYSTEM(SYS_PREAD, fd, bytes, wanted, offset - wanted);
    uint64_t digest = 0;
    for (long i = 0; i < count; i++) {
        digest = digest_mix(digest, bytes[i] + 1U);
    }
    return digest;
}

static struct own_file *own_file_of(uint64_t inode)
{
    static struct own_file files[OWN_FILES_MAX];
    static uint32_t added;
    for (struct own_file *file = files; file < files + OWN_FILES_MAX; file++) {
        if (file->inode == inode) {
            return file;
        }
    }
    struct own_file *file = &files[added++ % OWN_FILES_MAX];
    *file = (struct own_file){.inode = inode};
    return file;
}

/* Sends the new lines of a program's own file. A line that fills the buffer is sent in pieces. */
static void say_own_lines(int fd, char *buffer, size_t capacity)
{
    struct stat status = {0};
    SYSTEM(SYS_FSTAT, fd, &status);
    if ((status.mode & S_IFMT) != S_IFREG) {
        return;
    }
    struct own_file *file = own_file_of(status.inode);
    file->offset = tail_before(fd, file->offset) == file->tail ? file->offset : 0;
    for (long count = (long)capacity; count == (long)capacity;) {
        long first = 0;
        count = SYSTEM(SYS_PREAD, fd, buffer, capacity, file->offset);
        for (long i = 0; i < count; i++) {
            if (buffer[i] != '\n' && (i + 1 < (long)capacity || first > 0)) {
                continue;
            }
            if (buffer[first] == '{') {
                channel_send(CHANNEL_SAY, CHANNEL_FROM_FILE, buffer + first, (size_t)(i - first));
            }
            first = i + 1;
        }
        file->offset += first;
    }
    file->tail = tail_before(fd, file->offset);
}

void sdk_files_hear(int events, char *buffer, size_t capacity)
{
    static struct event all[EVENTS_MAX];
    long count = SYSTEM(SYS_READ, events, all, sizeof all) / (long)sizeof *all;
    for (long i = 0; i < count; i++) {
        const bool is_opened = (all[i].mask & FAN_OPEN_PERM) != 0;
        char path[PATH_BYTES];
        read_path(all[i].fd, path);
        if (!is_local_output(path)) {
            /* The opening may truncate the file, so it waits until the lines have been sent. */
            say_own_lines(all[i].fd, buffer, capacity);
        } else if (is_opened) {
            SYSTEM(SYS_UNLINK, path);
        } else {
            say_new_lines(all[i].fd, buffer, capacity);
        }
        if (is_opened) {
            const int response[] = {all[i].fd, FAN_ALLOW};
            SYSTEM(SYS_WRITE, events, response, sizeof response);
        }
        SYSTEM(SYS_CLOSE, all[i].fd);
    }
}
