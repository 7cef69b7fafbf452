#include "rt/posix_parts.h"
#include "sim/durable_name.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

/* A file for each key, named after it: what a file name had better not hold is written as %XX, and a name that begins with a dot is not a key. */
#define KEY_BYTES_MAX 64u /* with the final zero */
#define NAME_BYTES    (3 * KEY_BYTES_MAX + 8)

/* A change, made on a thread; one after the other, so that a later value never gives way to an earlier one. */
struct change {
    struct posix_work work; /* first */
    struct posix_node *node;
    struct change *next;
    struct rt_condition ended;
    bool is_done, is_abandoned; /* nobody waits for it any more */
    enum rt_error err;
    bool removes;
    char name[NAME_BYTES];
    uint32_t length;
    uint8_t bytes[];
};

struct posix_store {
    struct change *first, *last; /* the first is under way */
};

/* ---- names ---------------------------------------------------------------------------------------------------------------------- */

static bool is_plain(char c, bool is_first)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '_' || (c == '.' && !is_first);
}

static void name_of(const char *key, char name[NAME_BYTES])
{
    for (const char *at = key; *at != 0; at++) {
        if (is_plain(*at, at == key)) {
            *name++ = *at;
        } else {
            name += sprintf(name, "%%%02X", (unsigned)(unsigned char)*at);
        }
    }
    *name = 0;
}

/* False: the file is not a key of ours. */
static bool key_of(const char *name, char key[KEY_BYTES_MAX])
{
    uint32_t length = 0;
    for (; *name != 0 && length < KEY_BYTES_MAX - 1; length++) {
        unsigned value = (unsigned char)*name;
        if (*name == '%') {
            if (sscanf(name, "%%%2X", &value) != 1) {
                return false;
            }
            name += 3;
        } else if (is_plain(*name, length == 0)) {
            name++;
        } else {
            return false;
        }
        key[length] = (char)value;
    }
    key[length] = 0;
    return *name == 0 && length > 0;
}

/* ---- on a thread ------------------------------------------------------------------------------------------------------------------ */

/* The folder, made where it is not there. Processes that share it take turns, for they write under
 * the same temporary name. */
static int open_folder(const char *path)
{
    int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0 && errno == ENOENT) {
        errno = durable_name_make_folder(path, 0700);
        fd = errno == 0 ? open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;
    }
    while (fd >= 0 && flock(fd, LOCK_EX) != 0 && errno == EINTR) {
    }
    return fd;
}

/* R4: the value is durable under another name before it takes the place of the old one, and then the folder is. */
static bool write_file(int folder, const struct change *change)
{
    static const char fresh[] = ".new";
    int fd = openat(folder, fresh, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (fd < 0) {
        return false;
    }
    ssize_t written = write(fd, change->bytes, change->length);
    if (written >= 0 && written < (ssize_t)change->length) {
        errno = ENOSPC;
    }
    bool is_written = written == (ssize_t)change->length && fsync(fd) == 0;
    int number = errno;
    close(fd);
    errno = number;
    return is_written && renameat(folder, fresh, folder, change->name) == 0;
}

static void make_change(struct posix_work *work)
{
    struct change *change = (struct change *)(void *)work;
    int folder = open_folder(change->node->options.store);
    errno = folder < 0 ? errno : 0;
    bool is_done = folder >= 0;
    if (is_done) {
        is_done = change->removes ? unlinkat(folder, change->name, 0) == 0 || errno == ENOENT
                                  : write_file(folder, change);
        is_done = is_done && fsync(folder) == 0;
    }
    change->err = is_done ? RT_OK : posix_error_of(errno);
    if (folder >= 0) {
        close(folder);
    }
}

/* ---- on the loop ------------------------------------------------------------------------------------------------------------------ */

static void change_made(struct posix_work *work)
{
    struct change *change = (struct change *)(void *)work;
    struct posix_node *node = change->node;
    struct posix_store *store = node->store;
    SIM_ASSERT(store->first == change);
    store->first = change->next;
    if (store->first != NULL) {
        posix_work_start(node->loop, &store->first->work);
    }
    if (change->err != RT_OK) {
        posix_log(node, "%s: cannot be written: %s", node->options.store,
                  change->err == RT_NO_SPACE ? "no space left"
                  : change->err == RT_DENIED ? "permission denied"
                                             : "input/output error");
    }
    change->is_done = true;
    if (change->is_abandoned) {
        posix_free(&node->rt, change);
    } else {
        posix_signal(&node->rt, &change->ended, true);
    }
}

/* NO_SPACE and MEDIUM are all that a store's user hears of a failure. */
static enum rt_error store_error(enum rt_error err)
{
    return err == RT_OK || err == RT_NO_SPACE ? err : RT_MEDIUM;
}

static enum rt_error change_key(struct rt *rt, const char *key, const void *bytes, uint32_t length,
                                bool removes, rt_time deadline)
{
    struct posix_node *node = posix_node_of(rt);
    if (strlen(key) >= KEY_BYTES_MAX || key[0] == 0 || length > RT_STORE_BYTES_MAX) {
        return RT_INVALID;
    }
    if (deadline <= posix_now(rt)) {
        return RT_TIMED_OUT;
    }
    if (node->options.store == NULL) {
        return RT_NO_SPACE;
    }
    if (node->store == NULL) {
        node->store = posix_alloc(rt, sizeof *node->store);
    }
    struct change *change = node->store != NULL ? posix_alloc(rt, sizeof *change + length) : NULL;
    if (change == NULL) {
        return RT_NO_SPACE;
    }
    change->node = node;
    change->removes = removes;
    change->work.work = make_change;
    change->work.done = change_made;
    change->length = length;
    name_of(key, change->name);
    if (length > 0) {
        memcpy(change->bytes, bytes, length);
    }
    if (node->store->first == NULL) {
        node->store->first = change;
        posix_work_start(node->loop, &change->work);
    } else {
        node->store->last->next = change;
    }
    node->store->last = change;
    while (!change->is_done) {
        enum rt_error err = posix_wait(rt, &change->ended, deadline);
        if (err != RT_OK && !change->is_done) {
            change->is_abandoned = true;
            return err;
        }
    }
    enum rt_error err = store_error(change->err);
    posix_free(rt, change);
    return err;
}

static enum rt_error store_put(struct rt *rt, const char *key, const void *bytes, uint32_t length,
                               rt_time deadline)
{
    return change_key(rt, key, bytes, length, false, deadline);
}

static enum rt_error store_remove(struct rt *rt, const char *key, rt_time deadline)
{
    return change_key(rt, key, NULL, 0, true, deadline);
}

/* Only a file that is not there means that a key is absent. */
static enum rt_error read_error(struct rt *rt, const char *path, int number)
{
    if (number == ENOENT) {
        return RT_NOT_FOUND;
    }
    posix_log(posix_node_of(rt), "%s: cannot be read: %s", path, strerror(number));
    return RT_MEDIUM;
}

/* Returns errno, or 0. EFBIG: it has more than `capacity` bytes. */
static int read_file(const char *path, void *bytes, uint32_t capacity, uint32_t *length)
{
    struct stat status;
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return errno;
    }
    int number = fstat(fd, &status) != 0     ? errno
                 : !S_ISREG(status.st_mode)  ? EISDIR
                 : status.st_size > capacity ? EFBIG
                                             : 0;
    if (number == 0) {
        ssize_t count = read(fd, bytes, capacity);
        number = count < 0 ? errno : count != status.st_size ? EIO : 0;
        *length = count > 0 ? (uint32_t)count : 0;
    }
    close(fd);
    return number;
}

static enum rt_error store_get(struct rt *rt, const char *key, void *bytes, uint32_t capacity,
                               uint32_t *length)
{
    const char *folder = posix_node_of(rt)->options.store;
    char path[PATH_MAX], name[NAME_BYTES];
    if (folder == NULL || strlen(key) >= KEY_BYTES_MAX || key[0] == 0) {
        return RT_NOT_FOUND;
    }
    name_of(key, name);
    int written = snprintf(path, sizeof path, "%s/%s", folder, name);
    int number =
        written < (int)sizeof path ? read_file(path, bytes, capacity, length) : ENAMETOOLONG;
    return number == 0 ? RT_OK : number == EFBIG ? RT_INVALID : read_error(rt, path, number);
}

static enum rt_error store_next(struct rt *rt, const char *prefix, const char *after, char *key,
                                uint32_t capacity)
{
    const char *path = posix_node_of(rt)->options.store;
    DIR *folder = path != NULL ? opendir(path) : NULL;
    char best[KEY_BYTES_MAX] = "", found[KEY_BYTES_MAX];
    if (folder == NULL) {
        return path != NULL ? read_error(rt, path, errno) : RT_NOT_FOUND;
    }
    const struct dirent *entry;
    while (errno = 0, (entry = readdir(folder)) != NULL) {
        if (key_of(entry->d_name, found) && strncmp(found, prefix, strlen(prefix)) == 0 &&
            strcmp(found, after) > 0 && (best[0] == 0 || strcmp(found, best) < 0)) {
            memcpy(best, found, sizeof best);
        }
    }
    int number = errno;
    closedir(folder);
    if (number != 0) {
        return read_error(rt, path, number);
    }
    if (best[0] == 0) {
        return RT_NOT_FOUND;
    }
    if (strlen(best) >= capacity) {
        return RT_INVALID;
    }
    memcpy(key, best, strlen(best) + 1);
    return RT_OK;
}

/* What was begun is finished: whoever asked may have been told nothing, but a store is never left half-way. */
void posix_store_kill(struct posix_node *node)
{
    if (node->store == NULL) {
        return;
    }
    for (struct change *change = node->store->first; change != NULL; change = change->next) {
        change->is_abandoned = true;
    }
    while (node->store->first != NULL) {
        uv_run(&node->loop->uv, UV_RUN_ONCE);
    }
}

const struct rt_store_table posix_store_table = {
    .put = store_put,
    .get = store_get,
    .remove = store_remove,
    .next = store_next,
};
