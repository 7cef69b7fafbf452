#include "base/child_process.h"

#include "base/terminal.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#define SIGNAL_STATUS_BASE 128

pid_t child_process_start(int orphan_signal)
{
    const pid_t parent = getpid();
    (void)fflush(NULL);
    const pid_t child = fork();
    if (child == 0 && orphan_signal != CHILD_PROCESS_OUTLIVES) {
        (void)prctl(PR_SET_PDEATHSIG, orphan_signal);
        const pid_t present = getppid(); /* It is 0 in a new PID namespace. */
        if (present != parent && present != 0) {
            _exit(EXIT_FAILURE);
        }
    }
    return child;
}

pid_t child_process_start_or_complain(int orphan_signal)
{
    const pid_t child = child_process_start(orphan_signal);
    if (child < 0) {
        terminal_complain("cannot start a process: %s", strerror(errno));
    }
    return child;
}

/* Returns a number above all open descriptors. */
static long descriptor_limit(void)
{
    DIR *folder = opendir("/proc/self/fd");
    if (folder == NULL) {
        return sysconf(_SC_OPEN_MAX);
    }

    long limit = 0;
    for (const struct dirent *entry = readdir(folder); entry != NULL; entry = readdir(folder)) {
        const long number = strtol(entry->d_name, NULL, 10);
        if (number >= limit) {
            limit = number + 1;
        }
    }
    closedir(folder);
    return limit;
}

bool child_process_mute(void)
{
    const long limit = descriptor_limit();
    const int null = open("/dev/null", O_RDWR | O_CLOEXEC);
    for (int file = 0; null >= 0 && file < limit; file++) {
        const int flags = fcntl(file, F_GETFL);
        if (flags >= 0 && (flags & O_ACCMODE) != O_RDONLY && dup2(null, file) < 0) {
            return false;
        }
    }
    return null >= 0;
}

int child_process_wait(pid_t child)
{
    int status = 0;
    if (child <= 0) { /* waitpid would take this for any child. */
        return -1;
    }
    while (waitpid(child, &status, 0) < 0) {
        if (errno != EINTR) {
            return -1;
        }
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : SIGNAL_STATUS_BASE + WTERMSIG(status);
}
