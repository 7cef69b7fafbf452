/* tests/lib/tools/faulty-flush.c - an fsync and fdatasync for LD_PRELOAD that fail or hang on request.
 *
 * A flush of FILE fails once if FILE.fail exists, and hangs as long as FILE.hang exists. */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

int fdatasync(int fildes)
{
    char path[PATH_MAX] = "", name[PATH_MAX + 8];
    snprintf(name, sizeof name, "/proc/self/fd/%d", fildes);
    if (readlink(name, path, sizeof path - 1) < 0) {
        return -1;
    }
    snprintf(name, sizeof name, "%s.hang", path);
    while (access(name, F_OK) == 0) {
        usleep(20000);
    }
    snprintf(name, sizeof name, "%s.fail", path);
    if (unlink(name) == 0) {
        errno = EIO;
        return -1;
    }
    return (int)syscall(SYS_fdatasync, fildes);
}

int fsync(int fd)
{
    return fdatasync(fd);
}
