#include "scenarios/guests/agent/children.h"

#include "scenarios/guests/agent/sdk_files.h"

#define VARIABLES_MAX 1024U
#define PASSWD_BYTES  65536U
#define NAME_BYTES    256U
#define PIPE_BYTES    65536U /* what a pipe holds */
#define CANNOT_RUN    126

struct child children[CHILDREN_MAX];
static char home[sizeof "HOME=" + NAME_BYTES], user_name[sizeof "USER=" + NAME_BYTES];
static char sdk_file[80] = "ANTITHESIS_SDK_LOCAL_OUTPUT=" SDK_FILES_FOLDER "/";
static char *variables[VARIABLES_MAX] = {home, user_name};

void children_init(char **environment)
{
    uint32_t count = 2;
    while (*environment != NULL && count + 2 < VARIABLES_MAX) {
        variables[count++] = *environment++;
    }
    variables[count] = sdk_file; /* the shell takes the last of two */
}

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

/* ---- in the child ---- */

static _Noreturn void give_up(const char *why, const char *what)
{
    SYSTEM(SYS_WRITE, 2, why, text_length(why));
    SYSTEM(SYS_WRITE, 2, what, text_length(what));
    for (;;) {
        SYSTEM(SYS_EXIT_GROUP, CANNOT_RUN);
    }
}

/* -1 unless it is a number. */
static long number_of(const char *text)
{
    long number = *text != '\0' && text_length(text) < 10 ? 0 : -1;
    for (; *text != '\0' && number >= 0; text++) {
        number = *text >= '0' && *text <= '9' ? (number * 10) + (*text - '0') : -1;
    }
    return number;
}

/* Ends the text at `separator`, and returns what follows. */
static char *cut(char *text, char separator)
{
    while (*text != '\0' && *text != separator) {
        text++;
    }
    if (*text != '\0') {
        *text++ = '\0';
    }
    return text;
}

/* A name or a number, as /etc/passwd has them. A number need not be there. */
static void become(const char *user)
{
    static char passwd[PASSWD_BYTES];
    enum { NAME, PASSWORD, UID, GID, COMMENT, HOME, FIELDS };
    long uid = number_of(user), gid = uid;
    long fd = SYSTEM(SYS_OPEN, "/etc/passwd", O_RDONLY | O_CLOEXEC);
    SYSTEM(SYS_READ, fd, passwd, sizeof passwd - 1);
    text_copy(home, "HOME=/tmp");
    text_copy(user_name, "USER=");
    for (char *line = passwd; *line != '\0';) {
        char *rest = cut(line, '\n'), *fields[FIELDS];
        bool fits = text_length(line) < NAME_BYTES;
        for (uint32_t i = 0; i < FIELDS; i++) {
            fields[i] = line;
            line = cut(line, ':');
        }
        if (fits && (text_is(fields[NAME], user) || text_is(fields[UID], user))) {
            uid = number_of(fields[UID]);
            gid = number_of(fields[GID]);
            text_copy(text_copy(home, "HOME="), fields[HOME]);
            text_copy(text_copy(user_name, "USER="), fields[NAME]);
            break;
        }
        line = rest;
    }
    if (uid < 0 || SYSTEM(SYS_SETGID, gid) != 0 || SYSTEM(SYS_SETUID, uid) != 0) {
        give_up("the image has no user ", user);
    }
}

static _Noreturn void execute(const char *user, const char *command)
{
    const char *arguments[] = {"sh", "-c", command, NULL};
    const uint64_t none = 0;
    SYSTEM(SYS_SIGPROCMASK, SIG_SETMASK, &none, NULL, sizeof none);
    SYSTEM(SYS_SETSID);
    become(user[0] != '\0' ? user : "0");
    SYSTEM(SYS_EXECVE, "/bin/sh", arguments, variables);
    give_up("cannot run ", "/bin/sh");
}

/* ---- in the agent ---- */

struct child *child_start(enum channel_call output, uint32_t number, const char *user,
                          const char *command)
{
    struct child *child = children;
    while (child->pid != 0) {
        if (++child == children + CHILDREN_MAX) {
            return NULL;
        }
    }
    int out[2] = {-1, -1}, errors[2] = {-1, -1};
    bool has_pipes = SYSTEM(SYS_PIPE2, out, O_CLOEXEC) == 0 &&
                     (output != CHANNEL_OUTPUT || SYSTEM(SYS_PIPE2, errors, O_CLOEXEC) == 0);
    int pid = has_pipes ? (int)SYSTEM(SYS_FORK) : -1;
    if (pid == 0) {
        SYSTEM(SYS_DUP2, out[1], 1);
        SYSTEM(SYS_DUP2, errors[1] >= 0 ? errors[1] : out[1], 2);
        if (output == CHANNEL_LOG) {
            control_group_set(number, "cgroup.procs", "0");
        }
        text_number(sdk_file + text_length(sdk_file), (uint32_t)(child - children));
        execute(user, command);
    }
    *child = (struct child){pid, {out[0], errors[0]}, output, number};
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
    /* A pipe can be enlarged sixteen times. A process that was left behind may write for ever. */
    for (uint32_t pipe = 0; pipe < 2; pipe++) {
        for (uint32_t i = 0; i < 16 && child_drain(child, pipe); i++) {
        }
        SYSTEM(SYS_CLOSE, child->pipes[pipe]);
    }
    child->pid = 0;
}

void child_kill(const struct child *child)
{
    SYSTEM(SYS_KILL, child->pid, SIGKILL); /* it may not have its session yet */
    SYSTEM(SYS_KILL, -child->pid, SIGKILL);
}
