#include "sim/durable_name.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

int durable_name_sync(const char *path)
{
    char folder[PATH_MAX];
    size_t length = strlen(path);
    while (length > 1 && path[length - 1] == '/') {
        length--;
    }
    while (length > 0 && path[length - 1] != '/') {
        length--;
    }
    if (snprintf(folder, sizeof folder, "%.*s.", (int)length, path) >= (int)sizeof folder) {
        return ENAMETOOLONG;
    }
    int fd = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0) {
        return errno == EACCES ? 0 : errno;
    }
    int error = fsync(fd) != 0 && errno != EINVAL ? errno : 0;
    (void)close(fd);
    return error;
}

int durable_name_make_folder(const char *path, mode_t mode)
{
    char part[PATH_MAX];
    size_t length = strlen(path);
    int error = length == 0 ? ENOENT : length >= sizeof part ? ENAMETOOLONG : 0;
    for (size_t end = 1; end <= length && error == 0; end++) {
        if (path[end] != '/' && path[end] != 0) {
            continue;
        }
        memcpy(part, path, end);
        part[end] = 0;
        if (access(part, F_OK) != 0) {
            error = mkdir(part, mode) == 0 || errno == EEXIST ? durable_name_sync(part) : errno;
        }
    }
    return error;
}
