/* tests/lib/tools/image-hooks.c - a madvise and a rename for LD_PRELOAD that run a shell command at a fixed step of a run.
 *
 *     ON_READ   runs before a part of an image is first read. If it fails, so does that read.
 *     ON_BOOT   runs once a saved boot has been stored.
 *
 * Each runs at most once in a process. */
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Runs the command in this variable, and unsets it. Returns false if the command fails. */
static bool run_hook(const char *variable)
{
    char command[1024];
    if (getenv(variable) == NULL) {
        return true;
    }
    snprintf(command, sizeof command, "%s", getenv(variable));
    unsetenv(variable);
    return system(command) == 0; /* NOLINT(cert-env33-c) */
}

int madvise(void *addr, size_t len, int advice)
{
    if (advice == MADV_POPULATE_READ && !run_hook("ON_READ")) {
        errno = EFAULT;
        return -1;
    }
    return (int)syscall(SYS_madvise, addr, len, advice);
}

int rename(const char *old, const char *new)
{
    const int result = renameat(AT_FDCWD, old, AT_FDCWD, new);
    if (result == 0 && strstr(new, "/boots/") != NULL) {
        (void)run_hook("ON_BOOT");
    }
    return result;
}
