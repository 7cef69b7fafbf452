/* testbed/real/keeper.c - makes the namespaces, and serves the supervisor's requests in them. */
#include "testbed/real/keeper.h"

#include "base/child_process.h"
#include "testbed/real/network.h"
#include "testbed/real/news.h"
#include "testbed/real/process.h"

#include <errno.h>
#include <fcntl.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define REAP_MS      100
#define FIRST_TURN_S 10
/* A tmpfs is mounted over this path, only in the run's own mount namespace. */
#define MEMORY_FOLDER "/tmp"

enum verb { START, SIGNAL, SET_PORT, RUN_TOOL };
struct request {
    enum verb verb;
    uint32_t subject;
    int value;
};

/* The keeper's first answer is READY, or names the setup step that failed. */
enum step { READY, NAMESPACES, FOLDER };
struct answer {
    enum step step;
    int error; /* errno, or 0 */
};

/* ---- the keeper's side ---- */

struct inside {
    const struct keeper *keeper;
    int switches; /* A descriptor of the keeper's own network namespace. */
    /* Each machine's process, which leads a process group; 0 if the machine is off. */
    pid_t processes[PLAN_MACHINES_MAX];
};

/* Sends an answer to the supervisor, and exits if the answer reports a failed setup step or
 * cannot be sent. */
static void give_answer(const struct keeper *keeper, enum step step, int error)
{
    const struct answer answer = {step, error};
    if (send(keeper->socket, &answer, sizeof answer, MSG_NOSIGNAL) < 0 || step != READY) {
        _exit(EXIT_FAILURE);
    }
}

/* Moves this process into the network namespace of the machine, or of the switches for
 * KEEPER_SWITCHES. */
static void enter(const struct inside *inside, uint32_t machine)
{
    const int *namespaces = inside->keeper->plan->board->namespaces;
    int result =
        setns(machine == KEEPER_SWITCHES ? inside->switches : namespaces[machine], CLONE_NEWNET);
    SIM_ASSERT(result == 0);
}

/* Forks the process of a machine, and returns 0 or an errno value. At the start of the run it
 * waits until the process serves, so that arrays are ready before nodes, and nodes before
 * clients. */
static int start(struct inside *inside, uint32_t machine, int options)
{
    const struct plan *plan = inside->keeper->plan;
    (void)sem_init(&plan->board->serving[machine], 1, 0);
    (void)sem_init(&plan->board->answered[machine], 1, 0);
    pid_t process = child_process_start(CHILD_PROCESS_OUTLIVES);
    if (process == 0) {
        (void)setpgid(0, 0);
        (void)close(inside->keeper->socket);
        enter(inside, machine);
        process_run(plan, machine, options);
    }
    if (process < 0) {
        return errno;
    }
    (void)setpgid(process, process);
    inside->processes[machine] = process;
    plan->board->runs[machine] = true;
    if ((options & BOOT_IS_FIRST) != 0) {
        (void)sem_timedwait(&plan->board->serving[machine],
                            &(struct timespec){.tv_sec = time(NULL) + FIRST_TURN_S});
    }
    return 0;
}

/* Sends signal `number` to the machine's process group, and waits for SIGSTOP or SIGKILL to take
 * effect. Always returns 0. */
static int signal_machine(struct inside *inside, uint32_t machine, int number)
{
    pid_t process = inside->processes[machine];
    siginfo_t info;
    if (process == 0) { /* The process has died, and the supervisor is about to read NEWS_DIED. */
        return 0;
    }
    (void)kill(-process, number);
    inside->keeper->plan->board->runs[machine] = number == SIGCONT;
    if (number == SIGSTOP) {
        (void)waitid(P_PID, (id_t)process, &info, WSTOPPED | WEXITED | WNOWAIT);
    } else if (number == SIGKILL) {
        while (waitpid(-process, NULL, 0) > 0) {
        }
        inside->processes[machine] = 0;
    }
    return 0;
}

/* Sets the link's switch port up or down. Returns 0 or an errno value. */
static int set_port(uint32_t link, bool up)
{
    struct ifreq request = {0};
    (void)snprintf(request.ifr_name, sizeof request.ifr_name, NETWORK_PORT, link);
    int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    bool done = ioctl(fd, SIOCGIFFLAGS, &request) == 0;
    request.ifr_flags = (short)(up ? request.ifr_flags | IFF_UP : request.ifr_flags & ~IFF_UP);
    int error = done && ioctl(fd, SIOCSIFFLAGS, &request) == 0 ? 0 : errno;
    (void)close(fd);
    return error;
}

/* Executes a request of the supervisor. Returns 0 or an errno value, which is EIO if a tool
 * failed. */
static int carry_out(struct inside *inside, struct request request)
{
    switch (request.verb) {
    case START:
        return start(inside, request.subject, request.value);
    case SIGNAL:
        return signal_machine(inside, request.subject, request.value);
    case SET_PORT:
        return set_port(request.subject, request.value != 0);
    case RUN_TOOL:
        break;
    }
    enter(inside, request.subject);
    bool done =
        tool_run_script((enum tool)request.value, inside->keeper->script, inside->keeper->output);
    enter(inside, KEEPER_SWITCHES);
    return done ? 0 : EIO;
}

/* Reaps the machines that have exited on their own, and reports them to the supervisor. */
static void reap(struct inside *inside)
{
    int status = 0;
    for (pid_t ended; (ended = waitpid(-1, &status, WNOHANG)) > 0;) {
        for (uint32_t i = 0; i < PLAN_MACHINES_MAX; i++) {
            if (inside->processes[i] == ended) {
                inside->processes[i] = 0;
                inside->keeper->plan->board->runs[i] = false;
                (void)kill(-ended, SIGKILL); /* Also kill its children, such as ping or tgtd. */
                news_send(inside->keeper->plan, i, NEWS_DIED, &status, sizeof status);
            }
        }
    }
}

/* Creates a network namespace for each machine. Tools inherit the descriptors, so that `ip` can
 * move interfaces into the namespaces. */
static bool make_namespaces(struct inside *inside)
{
    static const char own[] = "/proc/self/ns/net";
    const struct plan *plan = inside->keeper->plan;
    inside->switches = open(own, O_RDONLY | O_CLOEXEC);
    for (uint32_t i = 0; i < plan->machine_count; i++) {
        if (unshare(CLONE_NEWNET) != 0 || (plan->board->namespaces[i] = open(own, O_RDONLY)) < 0) {
            return false;
        }
    }
    return setns(inside->switches, CLONE_NEWNET) == 0;
}

_Noreturn static void keep(const struct keeper *keeper)
{
    struct inside inside = {.keeper = keeper};
    struct pollfd asked = {.fd = keeper->socket, .events = POLLIN};
    struct request request;
    if (!make_namespaces(&inside)) {
        give_answer(keeper, NAMESPACES, errno);
    }
    give_answer(keeper, READY, 0);
    for (;;) {
        reap(&inside);
        if (poll(&asked, 1, REAP_MS) <= 0) {
            continue;
        }
        if (recv(keeper->socket, &request, sizeof request, 0) != sizeof request) {
            _exit(EXIT_SUCCESS); /* The supervisor is gone (K1). */
        }
        give_answer(keeper, READY, carry_out(&inside, request));
    }
}

__attribute__((format(printf, 2, 3))) static bool write_file(const char *path, const char *format,
                                                             ...)
{
    va_list arguments;
    va_start(arguments, format);
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    bool written = fd >= 0 && vdprintf(fd, format, arguments) > 0;
    va_end(arguments);
    return written && close(fd) == 0;
}

/* Creates new user, mount, network and PID namespaces. The user is mapped to root in them, and
 * no other user exists. */
static bool unshare_all(void)
{
    unsigned user = geteuid(), group = getegid();
    return unshare(CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWPID) == 0 &&
           write_file("/proc/self/setgroups", "deny") &&
           write_file("/proc/self/uid_map", "0 %u 1", user) &&
           write_file("/proc/self/gid_map", "0 %u 1", group) &&
           mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0;
}

/* Creates the namespaces and forks the keeper. This intermediate process is needed because a new
 * PID namespace begins only with the first child. It starts its own session, so that Ctrl-C
 * reaches only the supervisor. */
_Noreturn static void run_gate(const struct keeper *keeper)
{
    const char *folder = keeper->plan->options->keep;
    (void)setsid();
    for (int number = 1; number < SIGRTMIN; number++) {
        (void)signal(number, SIG_DFL);
    }
    (void)dup2(open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
    (void)dup2(STDERR_FILENO, STDOUT_FILENO);
    (void)setenv("LC_ALL", "C", 1);
    if (!unshare_all() ||
        (folder == NULL && mount("orrery", MEMORY_FOLDER, "tmpfs", 0, "mode=0700") != 0)) {
        give_answer(keeper, NAMESPACES, errno);
    }
    if (chdir(folder != NULL ? folder : MEMORY_FOLDER) != 0) {
        give_answer(keeper, FOLDER, errno);
    }
    pid_t process = child_process_start(SIGKILL);
    if (process == 0) {
        keep(keeper);
    }
    if (process < 0) {
        give_answer(keeper, NAMESPACES, errno);
    }
    (void)close(keeper->socket);
    (void)waitpid(process, NULL, 0);
    _exit(EXIT_SUCCESS);
}

/* ---- the supervisor's side ---- */

static struct answer await_answer(const struct keeper *keeper)
{
    struct answer answer = {NAMESPACES, ESRCH};
    while (recv(keeper->socket, &answer, sizeof answer, 0) < 0 && errno == EINTR) {
    }
    return answer;
}

/* Sends a request to the keeper and waits. Returns 0 or an errno value. */
static int ask(const struct keeper *keeper, struct request request)
{
    return send(keeper->socket, &request, sizeof request, MSG_NOSIGNAL) < 0
               ? errno
               : await_answer(keeper).error;
}

/* Sends a request and asserts that it succeeds. It is for requests that fail only if the keeper
 * was killed or memory has run out. */
static void ask_or_abort(const struct keeper *keeper, struct request request)
{
    errno = ask(keeper, request);
    SIM_ASSERT(errno == 0 && "the keeper of the namespaces does as it is asked");
}

/* Writes to `why` the message for a failed setup: either the --keep folder is unusable, or the
 * system refuses user namespaces. */
static void explain(const struct keeper *keeper, struct answer answer, char *why, size_t capacity)
{
    if (answer.step == FOLDER) {
        (void)snprintf(why, capacity, "--keep %s: %s", keeper->plan->options->keep,
                       strerror(answer.error));
        return;
    }
    (void)snprintf(why, capacity,
                   "--real needs user namespaces, and this system refuses them (%s). As root, "
                   "allow them with 'sysctl user.max_user_namespaces=1000 "
                   "user.max_net_namespaces=1000'; on Debian also 'sysctl "
                   "kernel.unprivileged_userns_clone=1', on Ubuntu 'sysctl "
                   "kernel.apparmor_restrict_unprivileged_userns=0'. A container needs "
                   "'--security-opt seccomp=unconfined --security-opt apparmor=unconfined'",
                   strerror(answer.error));
}

bool keeper_open(struct keeper *keeper, const struct plan *plan, char *why, size_t capacity)
{
    int sockets[2] = {-1, -1};
    char path[64];
    *keeper = (struct keeper){.plan = plan,
                              .script = memfd_create("script", MFD_CLOEXEC),
                              .output = memfd_create("output", MFD_CLOEXEC),
                              .folder = -1};
    bool is_equipped = keeper->script >= 0 && keeper->output >= 0 &&
                       socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sockets) == 0;
    keeper->gate = is_equipped ? child_process_start(SIGKILL) : -1;
    keeper->socket = sockets[keeper->gate == 0];
    struct answer answer = {NAMESPACES, errno};
    (void)close(sockets[keeper->gate != 0]);
    if (keeper->gate == 0) {
        run_gate(keeper);
    }
    if (keeper->gate > 0) {
        answer = await_answer(keeper);
    }
    if (answer.step == READY) {
        (void)snprintf(path, sizeof path, "/proc/%d/cwd", (int)keeper->gate);
        keeper->folder = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        answer = (struct answer){NAMESPACES, errno};
    }
    if (keeper->folder < 0) {
        explain(keeper, answer, why, capacity);
        keeper_close(keeper);
    }
    return keeper->folder >= 0;
}

void keeper_close(struct keeper *keeper)
{
    (void)close(keeper->socket);
    (void)child_process_wait(keeper->gate);
    (void)close(keeper->script);
    (void)close(keeper->output);
    (void)close(keeper->folder);
}

void keeper_start(struct keeper *keeper, uint32_t machine, int options)
{
    ask_or_abort(keeper, (struct request){START, machine, options});
}

void keeper_signal(struct keeper *keeper, uint32_t machine, int number)
{
    ask_or_abort(keeper, (struct request){SIGNAL, machine, number});
}

void keeper_set_port(struct keeper *keeper, uint32_t link, bool up)
{
    ask_or_abort(keeper, (struct request){SET_PORT, link, up});
}

void keeper_write(struct keeper *keeper, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    int length = vdprintf(keeper->script, format, arguments);
    va_end(arguments);
    SIM_ASSERT(length >= 0);
}

static void empty(int fd)
{
    (void)!ftruncate(fd, 0);
    (void)lseek(fd, 0, SEEK_SET);
}

bool keeper_run(struct keeper *keeper, uint32_t machine, enum tool tool, char *why, size_t capacity)
{
    char said[256] = "";
    if (lseek(keeper->script, 0, SEEK_CUR) == 0) {
        return true;
    }
    (void)lseek(keeper->script, 0, SEEK_SET);
    bool done = ask(keeper, (struct request){RUN_TOOL, machine, (int)tool}) == 0;
    if (!done) {
        (void)!pread(keeper->output, said, sizeof said - 1, 0);
        (void)snprintf(why, capacity,
                       "--real: '%s' failed with \"%.*s\"; the kernel needs the modules veth, "
                       "bridge, sch_tbf and nf_tables",
                       tool_name(tool), (int)strcspn(said, "\n"), said);
    }
    empty(keeper->script);
    empty(keeper->output);
    return done;
}
