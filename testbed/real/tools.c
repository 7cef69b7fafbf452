/* testbed/real/tools.c - finds programs, also in the folders that only root has in its PATH. */
#include "testbed/real/tools.h"

#include "sim/assert.h"

#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define ARGUMENTS_MAX 24u

static const struct {
    const char *name, *package, *script_option;
} tools[] = {
    [TOOL_IP] = {"ip", "iproute2", "-batch"}, [TOOL_TC] = {"tc", "iproute2", "-batch"},
    [TOOL_NFT] = {"nft", "nftables", "-f"},   [TOOL_PING] = {"ping", "iputils-ping", NULL},
    [TOOL_TGTD] = {"tgtd", "tgt", NULL},      [TOOL_TGTADM] = {"tgtadm", "tgt", NULL},
};

const char *tool_name(enum tool tool)
{
    return tools[tool].name;
}

/* Searches a colon-separated list of folders for the tool. Relative folders are ignored, because
 * the processes of a run have a different working directory. */
static bool find_in(const char *folders, enum tool tool, char path[PATH_MAX])
{
    while (folders != NULL && *folders != 0) {
        size_t length = strcspn(folders, ":");
        (void)snprintf(path, PATH_MAX, "%.*s/%s", (int)length, folders, tools[tool].name);
        if (*folders == '/' && access(path, X_OK) == 0) {
            return true;
        }
        folders += length + (folders[length] == ':');
    }
    return false;
}

static bool find(enum tool tool, char path[PATH_MAX])
{
    return find_in(getenv("PATH"), tool, path) ||
           find_in("/usr/sbin:/sbin:/usr/bin:/bin", tool, path);
}

bool tool_is_there(enum tool tool, char *why, size_t capacity)
{
    char path[PATH_MAX];
    if (find(tool, path)) {
        return true;
    }
    (void)snprintf(why, capacity, "--real needs the program '%s'; in Debian: apt install %s",
                   tools[tool].name, tools[tool].package);
    return false;
}

pid_t tool_start(enum tool tool, const char *const *arguments, int input, int output)
{
    char path[PATH_MAX];
    char *words[ARGUMENTS_MAX] = {path};
    posix_spawn_file_actions_t actions;
    pid_t process = -1;
    for (uint32_t i = 0; arguments[i] != NULL; i++) {
        SIM_ASSERT(i + 2 < ARGUMENTS_MAX);
        words[i + 1] = (char *)arguments[i];
    }
    if (!find(tool, path) || posix_spawn_file_actions_init(&actions) != 0) {
        return -1;
    }
    bool started = (input < 0 || posix_spawn_file_actions_adddup2(&actions, input, 0) == 0) &&
                   posix_spawn_file_actions_adddup2(&actions, output, 1) == 0 &&
                   posix_spawn_file_actions_adddup2(&actions, output, 2) == 0 &&
                   posix_spawn(&process, path, &actions, NULL, words, environ) == 0;
    (void)posix_spawn_file_actions_destroy(&actions);
    return started ? process : -1;
}

bool tool_run(enum tool tool, const char *const *arguments, int input, int output)
{
    int status = -1;
    pid_t process = tool_start(tool, arguments, input, output);
    while (process > 0 && waitpid(process, &status, 0) < 0 && errno == EINTR) {
    }
    return status == 0;
}

bool tool_run_script(enum tool tool, int input, int output)
{
    return tool_run(tool, (const char *const[]){tools[tool].script_option, "-", NULL}, input,
                    output);
}
