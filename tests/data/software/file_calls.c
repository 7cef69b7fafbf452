/* Makes one system call on a file, and succeeds if that has the expected result and leaves the
 * expected size. A result is a number of bytes or a negative errno; a missing file has the size -1.
 *
 * usage: file_calls CALL FILE ARGUMENT RESULT SIZE */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

static long make_call(const char *call, const char *path, const char *argument)
{
    static char bytes[1 << 16];
    const size_t count = strtoul(argument, NULL, 10);
    const struct iovec parts[] = {{bytes, count}, {bytes, 8}, {bytes, 8}};
    memset(bytes, 'n', sizeof bytes);

    if (strcmp(call, "append") == 0) {
        return write(open(path, O_WRONLY | O_APPEND), bytes, count);
    }
    if (strcmp(call, "vector") == 0) {
        return writev(open(path, O_WRONLY | O_APPEND), parts, 3);
    }
    if (strcmp(call, "overwrite") == 0) {
        return pwrite(open(path, O_WRONLY), bytes, count, 0);
    }
    if (strcmp(call, "allocate") == 0) {
        return fallocate(open(path, O_WRONLY), FALLOC_FL_KEEP_SIZE, 0, (off_t)count);
    }
    if (strcmp(call, "truncate") == 0) {
        return ftruncate(open(path, O_WRONLY), (off_t)count);
    }
    if (strcmp(call, "sync") == 0) {
        return fdatasync(open(path, O_RDONLY));
    }
    if (strcmp(call, "create") == 0) {
        return open(path, O_WRONLY | O_CREAT, 0600) < 0 ? -1 : 0;
    }
    return strcmp(call, "mkdir") == 0 ? mkdir(path, 0700) : rename(path, argument);
}

int main(int count, char **words)
{
    struct stat file;
    if (count != 6) {
        return 2;
    }

    long result = make_call(words[1], words[2], words[3]);
    result = result < 0 ? -errno : result;
    const long size = stat(words[2], &file) == 0 ? file.st_size : -1;
    fprintf(stderr, "%s %s %s: %ld %ld\n", words[1], words[2], words[3], result, size);
    return result != strtol(words[4], NULL, 10) || size != strtol(words[5], NULL, 10);
}
