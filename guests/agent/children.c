#include "guests/agent/children.h"

#include "guests/agent/sdk_files.h"

#define PIPE_BYTES 65536U /* The default capacity of a pipe. */

struct child children[CHILDREN_MAX];
static char sdk_file[80] = "ANTITHESIS_SDK_LOCAL_OUTPUT=" SDK_FILES_FOLDER "/";

void control_group_set(uint32_t service, const char *file, const char *value)
{
    char path[64];
    char *end = text_copy(path, "/sys/fs/cgroup/service-");
    *end++ = (char)('0' + (service / 10));
    *end++ = (char)('0' + (service % 10));
    *end = '\0';
    SYSTEM(SYS_MKDIR, path, 0755);
    text_copy(text_copy(end, "/"), file);
    long fd = SYSTEM(SYS_OPEN, path, O_WRONLY);
    SYSTEM(SYS_WRITE, fd, value, text_length(value));
    SYSTEM(SYS_CLOSE, fd);
}

struct child *child_start(enum channel_call output, uint32_t number, const struct process *process)
{
    struct child *child = children;
    while (child->pid != 0) {
        if (++child == children + CHILDREN_MAX) {
            return NULL;
        }
    }
    int in[2] = {-1, -1}, out[2] = {-1, -1}, errors[2] = {-1, -1};
    bool has_pipes = SYSTEM(SYS_PIPE2, out, O_CLOEXEC) == 0 &&
                     (output != CHANNEL_OUTPUT ||
                      SYSTEM(SYS_PIPE2, process->is_fed ? in : errors, O_CLOEXEC) == 0);
    int pid = has_pipes ? process_fork(process) : -1;
    if (pid == 0) {
        if (process->is_fed) {
            SYSTEM(SYS_DUP2, in[0], 0);
        }
        SYSTEM(SYS_DUP2, out[1], 1);
        SYSTEM(SYS_DUP2, errors[1] >= 0 ? errors[1] : out[1], 2);
        if (output == CHANNEL_LOG) {
            control_group_set(number, "cgroup.procs", "0");
        }
        text_number(sdk_file + text_length(sdk_file), (uint32_t)(child - children));
        process_run(process, sdk_file);
    }
    *child = (struct child){pid, {out[0], errors[0]}, in[1], output, number};
    SYSTEM(SYS_CLOSE, in[0]);
    SYSTEM(SYS_FCNTL, child->input, F_SETFL, O_NONBLOCK);
    for (uint32_t i = 0; i < 2; i++) {
        SYSTEM(SYS_CLOSE, i == 0 ? out[1] : errors[1]);
        SYSTEM(SYS_FCNTL, child->pipes[i], F_SETFL, O_NONBLOCK);
    }
    if (pid < 0) {
        child_close(child);
        return NULL;
    }
    return child;
}

bool child_drain(struct child *child, uint32_t pipe)
{
    static char bytes[PIPE_BYTES];
    long length = SYSTEM(SYS_READ, child->pipes[pipe], bytes, sizeof bytes);
    if (length > 0) {
        channel_send(pipe == 0 ? child->output : CHANNEL_ERRORS, child->number, bytes,
                     (size_t)length);
    } else if (length != -EAGAIN) {
        SYSTEM(SYS_CLOSE, child->pipes[pipe]);
        child->pipes[pipe] = -1;
    }
    return length > 0;
}

void child_close(struct child *child)
{
    /* Read at most 16 times: a pipe can be enlarged sixteenfold, and a leftover process may
     * write forever. */
    for (uint32_t pipe = 0; pipe < 2; pipe++) {
        for (uint32_t i = 0; i < 16 && child_drain(child, pipe); i++) {
        }
        SYSTEM(SYS_CLOSE, child->pipes[pipe]);
    }
    SYSTEM(SYS_CLOSE, child->input);
    child->pid = 0;
}

void child_kill(const struct child *child)
{
    SYSTEM(SYS_KILL, child->pid, SIGKILL); /* The child may not have created its session yet. */
    SYSTEM(SYS_KILL, -child->pid, SIGKILL);
}
