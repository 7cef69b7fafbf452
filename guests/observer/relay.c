/* guests/observer/relay.c - passes on what the monitors of QEMU say (observer.h). */
#include "guests/agent/channel.h"
#include "guests/agent/system.h"
#include "guests/observer/observer.h"

#define LINE_BYTES 8192U /* A longer line is dropped; those that the observer needs are short. */
#define PROBE_ID   "\"id\": \"probe\""

enum {
    CALL_ACCEPT = 43,
    CALL_BIND = 49,
    CALL_LISTEN = 50,
    CALL_GETSOCKOPT = 55,
    CALL_SET_SCHEDULER = 144,
    CALL_TIMERFD_CREATE = 283,
    CALL_TIMERFD_SETTIME = 286
};
enum { UNIX_FAMILY = 1, STREAM = 1, SOCKET_LEVEL = 1, PEER_CREDENTIALS = 17, FIFO_POLICY = 1 };
enum { MONOTONIC_CLOCK = 1, PROBE_SECONDS = 5 };
#define CALL(number, ...) SYSTEM((enum system_call)(number), __VA_ARGS__)

static struct monitor {
    uint32_t pid, length;
    enum { HAS_SPOKEN, IS_PROBED, IS_SILENT } state;
    char line[LINE_BYTES];
} monitors[OBSERVER_QEMUS_MAX];
enum { LISTENER = OBSERVER_QEMUS_MAX, TIMER, WAITS }; /* The monitors come before these. */
static struct pollfd waits[WAITS];
static char message[LINE_BYTES + 128];

static bool contains(const char *text, const char *part)
{
    while (*text != '\0' && !text_begins(text, part)) {
        text++;
    }
    return *text != '\0';
}

static void write_text(long fd, const char *text)
{
    SYSTEM(SYS_WRITE, fd, text, text_length(text));
}

/* Writes the number of the service in whose control group the process is, or "null". */
static char *put_service(char *to, uint32_t pid)
{
    static const char prefix[] = "0::/service";
    char path[32];
    char group[32] = "";
    text_copy(text_number(text_copy(path, "/proc/"), pid), "/cgroup");
    const long fd = SYSTEM(SYS_OPEN, path, O_RDONLY);
    SYSTEM(SYS_READ, fd, group, sizeof group - 1);
    SYSTEM(SYS_CLOSE, fd);
    const char *digit = text_begins(group, prefix) ? group + sizeof prefix - 1 : "";
    char *end = to;
    /* The agent's groups are named like service-01, and those of units like service1.slice. */
    digit += text_begins(digit, "-0") ? 2 : *digit == '-';
    for (; *digit >= '0' && *digit <= '9'; digit++) {
        *end++ = *digit;
    }
    return end > to ? end : text_copy(to, "null");
}

static void pass_on(uint32_t number, const char *line)
{
    char *end = text_number(text_copy(message, "{\"orrery_qemu\": "), number);
    end = put_service(text_copy(end, ", \"service\": "), monitors[number].pid);
    end = text_copy(text_copy(text_copy(end, ", \"says\": "), line), "}");
    channel_send(CHANNEL_SAY, 0, message, (size_t)(end - message));
    if (contains(line, "\"event\": \"MIGRATION") && !contains(line, "\"id\": ")) {
        text_copy(text_copy(text_copy(message, "{\"execute\": \"query-migrate\", \"id\": "), line),
                  "}");
        write_text(waits[number].fd, message);
    }
}

static void read_monitor(uint32_t number)
{
    static char bytes[LINE_BYTES];
    struct monitor *monitor = &monitors[number];
    const long count = SYSTEM(SYS_READ, waits[number].fd, bytes, sizeof bytes);
    if (count <= 0 && count != -EAGAIN) {
        pass_on(number, "null");
        SYSTEM(SYS_CLOSE, waits[number].fd);
        waits[number].fd = -1;
    }
    if (count <= 0) {
        return;
    }

    if (monitor->state == IS_SILENT) {
        pass_on(number, "true");
    }
    monitor->state = HAS_SPOKEN;

    for (long i = 0; i < count; i++) {
        if (monitor->length < LINE_BYTES) {
            monitor->line[monitor->length++] = bytes[i];
        }
        if (bytes[i] == '\n' && monitor->length < LINE_BYTES) {
            monitor->line[monitor->length] = '\0';
            if (!contains(monitor->line, PROBE_ID)) {
                pass_on(number, monitor->line);
            }
        }
        monitor->length = bytes[i] == '\n' ? 0 : monitor->length;
    }
}

/* Asks each QEMU for a sign of life, and reports those that have not given the last one (Q4). */
static void probe_monitors(void)
{
    uint64_t expirations = 0;
    SYSTEM(SYS_READ, waits[TIMER].fd, &expirations, sizeof expirations);
    for (uint32_t i = 0; i < OBSERVER_QEMUS_MAX; i++) {
        if (waits[i].fd >= 0 && monitors[i].state == HAS_SPOKEN) {
            monitors[i].state = IS_PROBED;
            write_text(waits[i].fd, "{\"execute\": \"query-name\", " PROBE_ID "}");
        } else if (waits[i].fd >= 0 && monitors[i].state == IS_PROBED) {
            monitors[i].state = IS_SILENT;
            pass_on(i, "false");
        }
    }
}

/* Accepts the connection of a QEMU. One that exceeds the limit is reported with no number. */
static void accept_monitor(long listener)
{
    static const char surplus[] = "{\"orrery_qemu\": null}";
    const long fd = CALL(CALL_ACCEPT, listener);
    uint32_t number = 0;
    uint32_t length = sizeof monitors->pid; /* The credentials begin with the process. */
    while (number < OBSERVER_QEMUS_MAX && waits[number].fd >= 0) {
        number++;
    }
    if (number == OBSERVER_QEMUS_MAX) {
        channel_send(CHANNEL_SAY, 0, surplus, sizeof surplus - 1);
        SYSTEM(SYS_CLOSE, fd);
        return;
    }
    waits[number].fd = (int)fd;
    monitors[number].length = 0;
    monitors[number].state = HAS_SPOKEN;
    SYSTEM(SYS_FCNTL, fd, F_SETFL, O_NONBLOCK);
    CALL(CALL_GETSOCKOPT, fd, SOCKET_LEVEL, PEER_CREDENTIALS, &monitors[number].pid, &length);
    write_text(fd, "{\"execute\": \"qmp_capabilities\"}"
                   "{\"execute\": \"query-name\", \"id\": \"name\"}"
                   "{\"execute\": \"query-memory-size-summary\", \"id\": \"memory\"}"
                   "{\"execute\": \"query-status\", \"id\": \"status\"}");
}

/* Goes on in the background, where signals and a lack of memory do not end it. It has a real-time
 * priority, so that an event is recorded before the management daemon can act on it. */
static void detach(void)
{
    const uint64_t all_signals = UINT64_MAX;
    const int priority = 99;
    const long child = SYSTEM(SYS_FORK);
    if (child != 0) {
        exit_with(child < 0);
    }
    SYSTEM(SYS_SETSID);
    SYSTEM(SYS_SIGPROCMASK, SIG_SETMASK, &all_signals, NULL, sizeof all_signals);
    write_text(SYSTEM(SYS_OPEN, "/proc/self/oom_score_adj", O_WRONLY), "-1000");
    CALL(CALL_SET_SCHEDULER, 0, FIFO_POLICY, &priority);
}

/* The entry point. `stack` points to the number of arguments, which the arguments follow. */
_Noreturn void relay_main(char **stack);
_Noreturn void relay_main(char **stack)
{
    static const struct {
        uint16_t family;
        char path[sizeof OBSERVER_SOCKET];
    } address = {UNIX_FAMILY, OBSERVER_SOCKET};
    /* This is an itimerspec: the interval and the first expiry, in seconds and nanoseconds. */
    static const int64_t period[] = {PROBE_SECONDS, 0, PROBE_SECONDS, 0};
    const long listener = SYSTEM(SYS_SOCKET, UNIX_FAMILY, STREAM);
    const long timer = CALL(CALL_TIMERFD_CREATE, MONOTONIC_CLOCK, 0);
    if (CALL(CALL_BIND, listener, &address, sizeof address) < 0 ||
        CALL(CALL_LISTEN, listener, OBSERVER_QEMUS_MAX) < 0 ||
        SYSTEM(SYS_CHMOD, OBSERVER_SOCKET, 0666) < 0 ||
        CALL(CALL_TIMERFD_SETTIME, timer, 0, period, NULL) < 0) {
        exit_with(1);
    }

    stack[1][0] = '@'; /* A shutdown of systemd does not wait for a process with such a name. */
    detach();
    for (uint32_t i = 0; i < WAITS; i++) {
        waits[i] = (struct pollfd){-1, POLLIN, 0};
    }
    waits[LISTENER].fd = (int)listener;
    waits[TIMER].fd = (int)timer;

    for (;;) {
        SYSTEM(SYS_POLL, waits, WAITS, -1);
        for (uint32_t i = 0; i < OBSERVER_QEMUS_MAX; i++) {
            if (waits[i].revents != 0) {
                read_monitor(i);
            }
        }
        if (waits[TIMER].revents != 0) {
            probe_monitors();
        }
        if (waits[LISTENER].revents != 0) {
            accept_monitor(listener);
        }
    }
}

__asm__(".text\n.globl _start\n_start: mov %rsp, %rdi\n call relay_main");
