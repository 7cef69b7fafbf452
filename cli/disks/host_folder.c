/* cli/disks/host_folder.c - operations on names run on the loop's thread; operations that may
 * wait long for a disk run on a libuv thread. */
#include "cli/disks/host_folder.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/openat2.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/terminal.h"
#include "rt/posix_threads.h"
#include "san/iscsi/iscsi_pdu.h"
#include "san/share/share_wire.h"
#include "sim/basics.h"
#include "sim/file_lock.h"

#define LINK_BYTES 32u
#define DEPTH_MAX  64u

/* An open file. All opens of a file share one descriptor, because their locks would otherwise
 * conflict. A file that has lost data stays in the list after its last close, without a
 * descriptor (O4). */
struct host_file {
    struct share_file base;
    struct host_file *next;
    int fd;
    uint32_t users;
    bool writes, is_dirty, has_lost_data, has_lost_lock;
    bool is_syncing; /* Serializes flushes, because the kernel reports a failure only once. */
    struct rt_condition synced;
};

struct host_folder {
    struct share_files base;
    struct rt *rt;
    int root;
    uint64_t device;     /* The device of the root directory. */
    bool has_lost_names; /* A flush of a directory has failed (O4). */
    struct host_file *files;
};

/* Translates an errno value into an error of the runtime. */
static enum rt_error error_of(int number)
{
    switch (number) {
    case 0:
        return RT_OK;
    case ENOENT:
    case ENOTDIR:
    case ELOOP:
    case EXDEV:
        return RT_NOT_FOUND;
    case EEXIST:
    case ENOTEMPTY:
        return RT_IN_USE;
    case EACCES:
    case EPERM:
    case EROFS:
        return RT_DENIED;
    case ENOSPC:
    case EDQUOT:
    case EFBIG:
        return RT_NO_SPACE;
    case EINVAL:
    case EISDIR:
    case ENAMETOOLONG:
        return RT_INVALID;
    case EMFILE: /* This error ends the connection, which frees its descriptors. */
    case ENFILE:
    case ENOMEM:
        return RT_NO_MEMORY;
    case ESTALE:
        return RT_CLOSED;
    case FILE_LOCK_BUSY:
        return RT_WRONG_STATE;
    default:
        return RT_MEDIUM;
    }
}

/* Returns errno if the result of a system call is negative, and otherwise 0. */
static int failure_of(long result)
{
    return result < 0 ? errno : 0;
}

/* ---- names ---- */

/* Opens a path beneath `root` without following symbolic links (O1). The empty path is `root`
 * itself. */
static int open_beneath(int root, const char *path, int flags)
{
    struct open_how how = {.flags = (unsigned)(flags | O_CLOEXEC),
                           .resolve = RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS};
    return (int)syscall(SYS_openat2, root, path[0] != 0 ? path : ".", &how, sizeof how);
}

/* Opens the parent directory of a path that is about to change, and points `*name` to the last
 * component. Returns -1 with errno on failure, which is EIO once a directory's flush has failed. */
static int open_above(const struct host_folder *folder, const char *path, const char **name)
{
    char above[SHARE_PATH_BYTES];
    snprintf(above, sizeof above, "%s", path);
    share_path_up(above);
    *name = path + strlen(above) + (above[0] != 0);
    errno = EIO;
    return folder->has_lost_names ? -1 : open_beneath(folder->root, above, O_RDONLY | O_DIRECTORY);
}

/* Gets the status of `name` in `directory`, and returns 0 or an errno value. Anything but a
 * regular file or a directory gives ENOENT (O2).
 *
 * The id includes the birth time, because inode numbers are reused. The id does not depend on
 * the root's device, whose number may change with a reboot. */
static int describe(const struct share_files *files, int directory, const char *name,
                    struct share_status *out)
{
    struct statx found;
    if (statx(directory, name, AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH, STATX_BASIC_STATS | STATX_BTIME,
              &found) != 0) {
        return errno;
    }
    const uint64_t device = makedev(found.stx_dev_major, found.stx_dev_minor);
    uint64_t origin = (device ^ ((const struct host_folder *)files)->device) << 32;
    if ((found.stx_mask & STATX_BTIME) != 0) {
        origin += (uint64_t)found.stx_btime.tv_sec * 1000000000u + found.stx_btime.tv_nsec;
    }
    uint64_t id = (origin * UINT64_C(0x9e3779b97f4a7c15) + found.stx_ino) & INT64_MAX;
    int64_t seconds = found.stx_mtime.tv_sec;
    if (seconds < 0) {
        seconds = 0;
    } else if (seconds > UINT32_MAX) {
        seconds = UINT32_MAX;
    }
    *out = (struct share_status){.id = id + (id == 0),
                                 .bytes = found.stx_size,
                                 .modified_at = seconds * RT_S + found.stx_mtime.tv_nsec,
                                 .is_directory = S_ISDIR(found.stx_mode)};
    return S_ISDIR(found.stx_mode) || S_ISREG(found.stx_mode) ? 0 : ENOENT;
}

static enum rt_error look_up(struct share_files *files, const char *path, struct share_status *out)
{
    int fd = open_beneath(((struct host_folder *)files)->root, path, O_PATH);
    int number = fd < 0 ? errno : describe(files, fd, "", out);
    if (fd >= 0) {
        (void)close(fd);
    }
    return error_of(number);
}

/* Opens a directory beneath `above` for listing. Returns NULL and sets errno on failure. */
static DIR *open_directory(int above, const char *path)
{
    int fd = open_beneath(above, path, O_RDONLY | O_DIRECTORY);
    DIR *directory = fd >= 0 ? fdopendir(fd) : NULL;
    if (fd >= 0 && directory == NULL) {
        (void)close(fd);
        errno = ENOMEM;
    }
    return directory;
}

static bool is_dots(const char *name)
{
    return strcmp(name, ".") == 0 || strcmp(name, "..") == 0;
}

static enum rt_error list(struct share_files *files, const char *path,
                          void (*found)(void *, const char *, const struct share_status *),
                          void *context)
{
    DIR *directory = open_directory(((struct host_folder *)files)->root, path);
    int number = directory == NULL ? errno : 0;
    for (const struct dirent *entry; directory != NULL;) {
        struct share_status status;
        errno = 0;
        if ((entry = readdir(directory)) == NULL) {
            number = errno;
            break;
        }
        int failure = is_dots(entry->d_name)
                          ? ENOENT
                          : describe(files, dirfd(directory), entry->d_name, &status);
        if (failure == 0) {
            found(context, entry->d_name, &status);
        } else if (failure != ENOENT) {
            number = failure;
            break;
        }
    }
    (void)(directory != NULL ? closedir(directory) : 0);
    return error_of(number);
}

/* Stores the size and the available space of the file system that holds the folder. */
static enum rt_error measure(struct share_files *files, uint64_t *bytes, uint64_t *free_bytes)
{
    struct statvfs found = {0};
    int number = failure_of(fstatvfs(((struct host_folder *)files)->root, &found));
    *bytes = (uint64_t)found.f_blocks * found.f_frsize;
    *free_bytes = (uint64_t)found.f_bavail * found.f_frsize;
    return error_of(number);
}

/* ---- work on a thread ---- */

struct job {
    int fd, number;
    struct share_range range;
    uint8_t *bytes;
};

static void do_sync(void *context)
{
    struct job *job = context;
    job->number = failure_of(fsync(job->fd));
}

/* Reads the job's range until it is complete, the file ends or an error occurs. Sets `range.bytes`
 * to the bytes read, and `number` to the errno value or 0. */
static void do_read(void *context)
{
    struct job *job = context;
    uint64_t done = 0;
    for (ssize_t got = 1; done < job->range.bytes && got > 0; done += got > 0 ? (size_t)got : 0) {
        got = pread(job->fd, job->bytes + done, job->range.bytes - done,
                    (off_t)(job->range.offset + done));
        job->number = failure_of(got);
    }
    job->range.bytes = done;
}

/* Writes the job's range, with zeroes if `bytes` is NULL. */
static void do_write(void *context)
{
    static const uint8_t zeroes[65536];
    struct job *job = context;
    job->number = 0;
    for (uint64_t done = 0; done < job->range.bytes && job->number == 0;) {
        uint64_t left = job->range.bytes - done;
        ssize_t put = pwrite(job->fd, job->bytes != NULL ? job->bytes + done : zeroes,
                             job->bytes != NULL || left < sizeof zeroes ? left : sizeof zeroes,
                             (off_t)(job->range.offset + done));
        job->number = put == 0 ? ENOSPC : failure_of(put);
        if (put > 0) {
            done += (size_t)put;
        }
    }
}

/* Punches a hole over the job's range, or writes zeroes if the file system does not support
 * holes. */
static void do_clear(void *context)
{
    struct job *job = context;
    job->number = failure_of(fallocate(job->fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                                       (off_t)job->range.offset, (off_t)job->range.bytes));
    if (job->number == EOPNOTSUPP) {
        do_write(job);
    }
}

static void do_resize(void *context)
{
    struct job *job = context;
    job->number = failure_of(ftruncate(job->fd, (off_t)job->range.bytes));
}

/* ---- changes of names ---- */

/* Makes a change of names durable, and closes its directory. `number` is the change's errno
 * value, or 0. Returns the flush's error if there is one, and otherwise `number`. */
RT_BLOCKS static int end_change(struct host_folder *folder, int directory, int number)
{
    struct job job = {.fd = directory, .number = number};
    if (number == 0 || number == EEXIST) { /* EEXIST may come from a repeated request. */
        posix_on_thread(folder->rt, do_sync, &job);
        if (job.number != 0 && !folder->has_lost_names) {
            folder->has_lost_names = true;
            terminal_complain(
                "the flush of a directory failed, so no name can be changed any more");
        }
    }
    if (directory >= 0) {
        (void)close(directory);
    }
    return job.number != 0 ? job.number : number;
}

/* Creates an empty file or directory, and flushes its parent directory. */
static enum rt_error make(struct share_files *files, const char *path, bool is_directory)
{
    struct host_folder *folder = (struct host_folder *)files;
    const char *name;
    int above = open_above(folder, path, &name);
    int number;
    if (above < 0) {
        number = errno;
    } else if (is_directory) {
        number = failure_of(mkdirat(above, name, 0777));
    } else {
        number = failure_of(mknodat(above, name, S_IFREG | 0666, 0));
    }
    return error_of(end_change(folder, above, number));
}

static struct host_file *find_file(const struct host_folder *folder, uint64_t id)
{
    struct host_file *file = folder->files;
    while (file != NULL && file->base.status.id != id) {
        file = file->next;
    }
    return file;
}

/* Returns the /proc path of a descriptor, so that a function that takes a path reaches exactly
 * the same file. */
static const char *link_of(int fd, char out[LINK_BYTES])
{
    snprintf(out, LINK_BYTES, "/proc/self/fd/%d", fd);
    return out;
}

/* Opens the file of `fd` again with a read or write lock. Returns the new descriptor, or -1 with
 * errno. */
static int lock(int fd, bool writes)
{
    char link[LINK_BYTES];
    return file_lock_open(link_of(fd, link), writes ? O_RDWR : O_RDONLY);
}

/* Upgrades a read lock to a write lock, and returns 0 or an errno value. If the upgrade is
 * refused, the read lock is taken again; if that fails too, the file becomes unusable. */
static int lock_to_write(struct host_file *file)
{
    char link[LINK_BYTES];
    if (faccessat(AT_FDCWD, link_of(file->fd, link), W_OK, AT_EACCESS) != 0) {
        return errno;
    }
    (void)flock(file->fd, LOCK_UN);
    (void)fcntl(file->fd, F_OFD_SETLK, &(struct flock){.l_type = F_UNLCK});
    int fd = lock(file->fd, true), number = failure_of(fd);
    if (fd < 0) {
        fd = lock(file->fd, false);
    }
    if (fd >= 0) {
        (void)dup3(fd, file->fd, O_CLOEXEC);
        (void)close(fd);
    }
    file->writes = number == 0;
    file->has_lost_lock |= fd < 0;
    return number;
}

/* Checks that a file may be renamed or, with `loses_name`, removed or replaced (O3). Returns 0
 * or an errno value. `*held` receives a descriptor that locks other programs out until it is
 * closed, or -1. */
static int claim(const struct host_folder *folder, int above, const char *name, bool loses_name,
                 int *held)
{
    struct share_status status = {0};
    char link[LINK_BYTES];
    int fd = open_beneath(above, name, O_PATH);
    int number = fd < 0 ? errno : describe(&folder->base, fd, "", &status);
    struct host_file *own = number == 0 ? find_file(folder, status.id) : NULL;
    *held = -1;
    if (own != NULL && own->users > 0) {
        if (loses_name) {
            number = FILE_LOCK_BUSY;
        } else if (own->writes) {
            number = 0;
        } else {
            number = lock_to_write(own);
        }
    } else if (number == 0 && !status.is_directory) {
        *held = lock(fd, true); /* Unlike file_lock_to_replace, this call never waits. */
        if (*held < 0 && errno == EACCES) {
            *held = file_lock_to_replace(link_of(fd, link));
        }
        number = failure_of(*held);
    }
    if (fd >= 0) {
        (void)close(fd);
    }
    return number;
}

static void release(int held)
{
    if (held >= 0) {
        (void)close(held);
    }
}

/* Checks, one file at a time, that no other program has locked a file below a directory (O3).
 * Entries that clients cannot open are skipped. Returns 0 or an errno value. */
static int claim_below(const struct host_folder *folder, int above, const char *name)
{
    DIR *levels[DEPTH_MAX] = {open_directory(above, name)};
    int number = levels[0] == NULL && error_of(errno) == RT_NO_MEMORY ? errno : 0;
    for (uint32_t depth = levels[0] != NULL; depth > 0;) {
        DIR *directory = levels[depth - 1];
        const struct dirent *entry = number == 0 ? readdir(directory) : NULL;
        if (entry == NULL) {
            (void)closedir(levels[--depth]);
        } else if (depth == DEPTH_MAX) {
            number = ENAMETOOLONG;
        } else if (is_dots(entry->d_name)) {
            continue;
        } else if ((levels[depth] = open_directory(dirfd(directory), entry->d_name)) != NULL) {
            depth++;
        } else {
            int held = -1;
            number = errno != ENOTDIR
                         ? errno
                         : claim(folder, dirfd(directory), entry->d_name, false, &held);
            if (number != FILE_LOCK_BUSY && error_of(number) != RT_NO_MEMORY) {
                number = 0;
            }
            release(held);
        }
    }
    return number;
}

static enum rt_error remove_path(struct share_files *files, const char *path)
{
    struct host_folder *folder = (struct host_folder *)files;
    const char *name;
    int above = open_above(folder, path, &name), held = -1;
    int number = above < 0 ? errno : claim(folder, above, name, true, &held);
    if (number == 0) {
        number = failure_of(unlinkat(above, name, 0));
    }
    if (number == EISDIR) {
        number = failure_of(unlinkat(above, name, AT_REMOVEDIR));
    }
    release(held);
    return error_of(end_change(folder, above, number));
}

static enum rt_error rename_path(struct share_files *files, const char *from, const char *to,
                                 bool replaces)
{
    struct host_folder *folder = (struct host_folder *)files;
    const char *old_name, *new_name;
    int held[2] = {-1, -1};
    int source = open_above(folder, from, &old_name), number = failure_of(source);
    int target = open_above(folder, to, &new_name);
    if (number == 0) {
        number = failure_of(target);
    }
    if (number == 0) {
        number = claim(folder, source, old_name, false, &held[0]);
    }
    if (number == 0) {
        number = claim_below(folder, source, old_name);
    }
    if (number == 0 && replaces && strcmp(from, to) != 0) {
        number = claim(folder, target, new_name, true, &held[1]);
        replaces = number == 0; /* An entry that clients cannot see is not replaced. */
        if (number == ENOENT || number == ELOOP) {
            number = 0;
        }
    }
    if (number == 0) {
        number = failure_of(
            renameat2(source, old_name, target, new_name, replaces ? 0 : RENAME_NOREPLACE));
        if (number == EXDEV || number == ENOTDIR) {
            number = EINVAL;
        }
    }
    release(held[0]);
    release(held[1]);
    return error_of(end_change(folder, source, end_change(folder, target, number)));
}

/* ---- files ---- */

/* Opens and locks an existing file. All users of one file share a `share_file`, whose lock is
 * upgraded when the first of them opens it for writing. */
static enum rt_error open_file(struct share_files *files, const char *path, bool writes,
                               struct share_file **out)
{
    struct host_folder *folder = (struct host_folder *)files;
    struct share_status status = {0};
    int found = open_beneath(folder->root, path, O_PATH);
    int number = found < 0 ? errno : describe(files, found, "", &status);
    if (number == 0 && status.is_directory) {
        number = EISDIR;
    }

    struct host_file *file = number == 0 ? find_file(folder, status.id) : NULL;
    if (file != NULL && file->users > 0) {
        number = writes && !file->writes ? lock_to_write(file) : 0;
    } else if (file != NULL) {
        file->fd = lock(found, writes);
        file->writes = writes;
        file->has_lost_lock = false;
        number = failure_of(file->fd);
    } else if (number == 0) {
        int fd = lock(found, writes);
        file = fd >= 0 ? rt_alloc(folder->rt, sizeof *file) : NULL;
        if (fd < 0) {
            number = errno;
        } else if (file == NULL) {
            number = ENOMEM;
        } else {
            number = 0;
        }
        if (file != NULL) {
            *file = (struct host_file){.next = folder->files, .fd = fd, .writes = writes};
            folder->files = file;
        } else {
            release(fd);
        }
    }

    release(found);
    if (number == 0 && file != NULL) {
        file->base = (struct share_file){.files = files, .status = status};
        file->users++;
        *out = &file->base;
    }
    return error_of(number);
}

static struct rt *rt_of(const struct share_file *file)
{
    return ((struct host_folder *)file->files)->rt;
}

/* Runs `work` for the file on a worker thread, and refreshes the file's status. Fails if the
 * file has been unlinked or, except for a sync, has lost its lock. */
RT_BLOCKS static enum rt_error run_job(struct share_file *base, void (*work)(void *),
                                       struct job *job)
{
    struct host_file *file = (struct host_file *)base;
    struct stat after = {.st_nlink = 1};
    job->fd = file->fd;
    job->number = FILE_LOCK_BUSY;
    if (!file->has_lost_lock || work == do_sync) {
        posix_on_thread(rt_of(base), work, job);
    }
    file->is_dirty |= work != do_sync && work != do_read;
    (void)describe(base->files, job->fd, "", &base->status);
    (void)fstat(job->fd, &after);
    return error_of(after.st_nlink == 0 ? ESTALE : job->number);
}

/* Makes the file's writes durable, after waiting for any flush in progress. After a failure that
 * may have lost data, all later flushes fail too. */
static enum rt_error flush(struct share_file *base)
{
    struct host_file *file = (struct host_file *)base;
    while (file->is_syncing) {
        (void)!rt_wait(rt_of(base), &file->synced, RT_FOREVER);
    }
    file->is_syncing = true;
    file->is_dirty = false;
    enum rt_error err = run_job(base, do_sync, &(struct job){0});
    file->is_syncing = false;
    if (err != RT_OK && err != RT_CLOSED && !file->has_lost_data) {
        file->has_lost_data = true; /* All later flushes fail too (O4). */
        char link[LINK_BYTES], path[PATH_MAX] = "";
        (void)!readlink(link_of(file->fd, link), path, sizeof path - 1);
        terminal_complain("%s: a flush failed, so writes may be lost; all later ones fail too",
                          path);
    }
    rt_signal(rt_of(base), &file->synced);
    return err == RT_OK && file->has_lost_data ? RT_MEDIUM : err;
}

/* Drops one user of the file. The last close flushes first, because a failure of the last writes
 * would not be reported to a later open. */
static void close_file(struct share_file *base)
{
    struct host_folder *folder = (struct host_folder *)base->files;
    struct host_file *file = (struct host_file *)base, **link = &folder->files;
    while (file->users == 1 && file->is_dirty) {
        (void)flush(base);
    }
    if (--file->users > 0) {
        return;
    }
    (void)close(file->fd);
    if (file->has_lost_data) {
        return;
    }
    while (*link != file) {
        link = &(*link)->next;
    }
    *link = file->next;
    rt_free(folder->rt, file);
}

static enum rt_error read_file(struct share_file *file, struct share_range range,
                               struct rt_slices *out)
{
    struct job job = {.range = range, .bytes = malloc(range.bytes)};
    enum rt_error err = job.bytes != NULL ? run_job(file, do_read, &job) : RT_NO_MEMORY;
    if (err == RT_OK) {
        err = share_slices_add(rt_of(file), out, job.bytes, job.range.bytes);
    }
    free(job.bytes);
    return err;
}

static enum rt_error write_file(struct share_file *file, struct share_range range,
                                const struct rt_slices *data, bool through)
{
    struct job job = {.range = range, .bytes = malloc(range.bytes)};
    if (job.bytes == NULL) {
        return RT_NO_MEMORY;
    }
    (void)iscsi_slices_copy(rt_of(file), data, job.bytes, (uint32_t)range.bytes);
    enum rt_error err = run_job(file, do_write, &job);
    free(job.bytes);
    return err == RT_OK && through ? flush(file) : err;
}

static enum rt_error clear(struct share_file *file, struct share_range range, bool through)
{
    struct job job = {.range = share_range_before(range, file->status.bytes)};
    enum rt_error err = job.range.bytes > 0 ? run_job(file, do_clear, &job) : RT_OK;
    return err == RT_OK && through ? flush(file) : err;
}

/* Narrows `*range` to its first extent of data, or to zero bytes if the range holds no data. */
static enum rt_error find_data(struct share_file *file, struct share_range *range)
{
    int fd = ((struct host_file *)file)->fd;
    uint64_t end = range->offset + range->bytes;
    off_t start = lseek(fd, (off_t)range->offset, SEEK_DATA);
    off_t hole = start >= 0 ? lseek(fd, start, SEEK_HOLE) : start;
    if (hole < 0) {
        range->bytes = 0;
        return errno == ENXIO ? RT_OK : error_of(errno);
    }
    *range =
        share_range_before((struct share_range){(uint64_t)start, (uint64_t)(hole - start)}, end);
    return RT_OK;
}

static enum rt_error resize(struct share_file *file, uint64_t bytes)
{
    enum rt_error err = run_job(file, do_resize, &(struct job){.range.bytes = bytes});
    return err != RT_OK ? err : flush(file);
}

struct share_files *host_folder_open(struct rt *rt, const char *path)
{
    static const struct share_files_kind kind = {
        .look_up = look_up,
        .list = list,
        .make = make,
        .remove = remove_path,
        .rename = rename_path,
        .measure = measure,
        .open = open_file,
        .read = read_file,
        .write = write_file,
        .clear = clear,
        .find_data = find_data,
        .flush = flush,
        .resize = resize,
        .close = close_file,
    };

    int given = open(path, O_PATH | O_DIRECTORY | O_CLOEXEC);
    int root = given >= 0 ? open_beneath(given, "", O_RDONLY | O_DIRECTORY) : -1;
    struct stat status = {0};
    int number = root < 0 ? errno : failure_of(fstat(root, &status));

    struct host_folder *folder = number == 0 ? rt_alloc(rt, sizeof *folder) : NULL;
    release(given);
    if (folder == NULL) {
        release(root);
        errno = number != 0 ? number : ENOMEM;
        return NULL;
    }

    *folder =
        (struct host_folder){.base = {&kind}, .rt = rt, .root = root, .device = status.st_dev};
    return &folder->base;
}

void host_folder_close(struct share_files *files)
{
    struct host_folder *folder = (struct host_folder *)files;
    while (folder->files != NULL) {
        struct host_file *file = folder->files;
        RT_ASSERT(folder->rt, file->users == 0);
        folder->files = file->next;
        rt_free(folder->rt, file);
    }
    (void)close(folder->root);
    rt_free(folder->rt, folder);
}
