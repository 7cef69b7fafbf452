/* guests/agent/agent.c - the first process of a guest with an image. It takes orders
 * from the channel, runs services and jobs, and reports on them.
 *
 *     agent boot             takes over from packaging/image/init.sh as the first process
 *     agent                  does the same when the boot is complete
 *     agent execute WORD...  executes a program; after `preload` it leaves a spare (spares.h)
 *     entrypoint [WORD...]   runs the program of the image
 *     orrery-unit WORD...    is the hook of a unit; a guest with units has systemd as process 1 (units.h)
 *     no-modules -q -- NAME  is the modprobe of a kernel without modules, and reports the request
 *     orrery-report JSON...  says each argument on the channel, or else each line of its input */
#include "guests/agent/boot.h"
#include "guests/agent/faults.h"
#include "guests/agent/resume.h"
#include "guests/agent/sdk_files.h"
#include "guests/agent/services.h"
#include "guests/agent/steps.h"

#define SHUTDOWN_MS 10000

/* The event sources that the agent polls, besides the pipes of its children. */
enum source { SIGNALS, DOORBELL, SDK_LINES, SDK_FILES, POWER_BUTTON, JOURNAL, SOURCES };

static char buffer[CHANNEL_BYTES_MAX];

static int64_t clock_ns(int clock)
{
    int64_t time[2] = {0};
    SYSTEM(SYS_CLOCK_GETTIME, clock, time);
    return (time[0] * 1000000000) + time[1];
}

static int64_t now_ms(void)
{
    return clock_ns(CLOCK_MONOTONIC) / 1000000;
}

/* Reads once from `fd`, and sends each completed line on the channel. Returns false at the end
 * of the file. */
static bool say_lines(int fd)
{
    static char line[CHANNEL_BYTES_MAX];
    static size_t length;
    long count = SYSTEM(SYS_READ, fd, buffer, sizeof buffer);
    for (long i = 0; i < count; i++) {
        if (buffer[i] != '\n' && length < sizeof line) {
            line[length++] = buffer[i];
        } else if (buffer[i] == '\n' && length > 0) {
            channel_send(CHANNEL_SAY, 0, line, length);
            length = 0;
        }
    }
    if (count == 0 && length > 0) {
        channel_send(CHANNEL_SAY, 0, line, length);
    }
    return count > 0;
}

/* Reports a job's exit status on the channel. */
static void say_ended(uint32_t job, uint32_t status)
{
    const struct agent_news news = {AGENT_ENDED, status};
    channel_send(CHANNEL_ENDED, job, &news, sizeof news);
}

static void start_job(const struct agent_order *order, const char *texts)
{
    struct process process = {.user = texts,
                              .command = text_behind(texts),
                              .settings = "",
                              .is_job = true,
                              .is_fed = order->verb == AGENT_OPEN};
    if (order->holds != 0) {
        service_lend(order->holds - 1, &process);
    } else {
        process.is_repeated = setting_find(text_behind(process.command), AGENT_IS_REPEATED) != NULL;
    }
    if (child_start(CHANNEL_OUTPUT, order->number, &process) == NULL) {
        say_ended(order->number, PROCESS_CANNOT_RUN);
    }
}

/* Kills a job, or feeds it. A job whose input has no room for the whole text is killed too, so that
 * it never joins a part of one text to the next. */
static void cancel_or_feed(const struct agent_order *order, const char *text)
{
    for (const struct child *child = children; child < children + CHILDREN_MAX; child++) {
        if (child->pid == 0 || child->output != CHANNEL_OUTPUT || child->number != order->number) {
            continue;
        }
        if (order->verb == AGENT_CANCEL ||
            SYSTEM(SYS_WRITE, child->input, text, text_length(text)) != (long)text_length(text)) {
            child_kill(child);
        }
    }
}

/* Fetches and carries out all pending orders from the channel. */
static void take_orders(void)
{
    static struct {
        struct agent_order head;
        char texts[AGENT_ORDER_BYTES];
    } order;
    while (channel_ask(CHANNEL_ORDER, &order, sizeof order) > 0) {
        uint32_t number = order.head.number;
        if (order.head.verb == AGENT_ADD) {
            service_add(number, order.texts);
        } else if (order.head.verb == AGENT_HOLD) {
            service_hold(number, order.head.holds, now_ms());
        } else if (order.head.verb == AGENT_CANCEL || order.head.verb == AGENT_FEED) {
            cancel_or_feed(&order.head, order.texts);
        } else if (order.head.verb == AGENT_CONFIGURE) {
            step_run_command(text_behind(order.texts));
        } else if (order.head.verb == AGENT_RESEED) {
            resume_reseed(text_behind(order.texts));
        } else if (order.head.verb == AGENT_FAULTS) {
            faults_set(order.texts);
            (void)faults_go_on(now_ms());
        } else {
            start_job(&order.head, order.texts);
        }
    }
}

/* Reaps all processes that have exited, including orphans, and reports the status of jobs and
 * services. */
static void reap(void)
{
    int code = 0;
    for (long pid; (pid = SYSTEM(SYS_WAIT4, -1, &code, WNOHANG)) > 0;) {
        uint32_t status = exit_status_of(code);
        for (struct child *child = children; child < children + CHILDREN_MAX; child++) {
            if (child->pid != pid) {
                continue;
            }
            child_close(child);
            if (child->output == CHANNEL_OUTPUT) {
                say_ended(child->number, status);
            } else {
                service_hear(child->output, child->number, status, now_ms());
            }
        }
    }
}

/* Waits for an event or until the time `until`, and forwards the output of children. */
static void await(struct pollfd *waits, int64_t until)
{
    static uint32_t owners[2 * CHILDREN_MAX];
    uint32_t count = 0;
    for (uint32_t i = 0; i < 2 * CHILDREN_MAX; i++) {
        if (children[i / 2].pid != 0 && children[i / 2].pipes[i % 2] >= 0) {
            waits[SOURCES + count] = (struct pollfd){children[i / 2].pipes[i % 2], POLLIN, 0};
            owners[count++] = i;
        }
    }
    int64_t left = until - now_ms();
    SYSTEM(SYS_POLL, waits, SOURCES + count, until == SERVICES_NEVER ? -1 : left > 0 ? left : 0);
    for (uint32_t i = 0; i < count; i++) {
        if (waits[SOURCES + i].revents != 0) {
            (void)child_drain(&children[owners[i] / 2], owners[i] % 2);
        }
    }
}

/* Consumes the pending input of a polled source, and returns whether there was any. */
static bool has_news(const struct pollfd *wait)
{
    return wait->revents != 0 && SYSTEM(SYS_READ, wait->fd, buffer, CHANNEL_PAGE_BYTES) > 0;
}

static struct pollfd open_source(const char *path)
{
    long fd = SYSTEM(SYS_OPEN, path, O_RDWR | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
    return (struct pollfd){(int)fd, POLLIN, 0};
}

/* Runs the agent's event loop until the guest is shut down, and then powers off. */
static void serve(void)
{
    static struct pollfd waits[SOURCES + (2 * CHILDREN_MAX)];
    const uint64_t signals = UINT64_C(1) << (SIGCHLD - 1);
    int64_t off_at = SERVICES_NEVER;

    SYSTEM(SYS_SIGPROCMASK, SIG_SETMASK, &signals, NULL, sizeof signals);
    waits[SIGNALS] = (struct pollfd){
        (int)SYSTEM(SYS_SIGNALFD4, -1, &signals, sizeof signals, O_CLOEXEC), POLLIN, 0};
    waits[DOORBELL] = open_source("/dev/ttyS1");
    waits[SDK_LINES] = open_source(AGENT_SDK_FOLDER "/sdk.jsonl");
    waits[POWER_BUTTON] = open_source("/dev/input/event0");
    waits[SDK_FILES] = (struct pollfd){sdk_files_open(), POLLIN, 0};
    waits[JOURNAL] = (struct pollfd){units_socket(), POLLIN, 0};

    const int64_t wall_clock = clock_ns(CLOCK_REALTIME);
    channel_send(CHANNEL_BOOTED, 0, &wall_clock, sizeof wall_clock);
    take_orders();
    if (units_socket() >= 0) {
        (void)services_go_on(now_ms()); /* It allows the units that need not wait. */
        units_start_rest();
    }

    while (off_at == SERVICES_NEVER || (services_end() && now_ms() < off_at)) {
        int64_t now = now_ms(), refill_at = faults_go_on(now), due = services_go_on(now);
        due = due < refill_at ? due : refill_at;
        await(waits, due < off_at ? due : off_at);

        if (waits[SDK_LINES].revents != 0) {
            (void)say_lines(waits[SDK_LINES].fd);
        }
        if (waits[SDK_FILES].revents != 0) {
            sdk_files_hear(waits[SDK_FILES].fd, buffer, sizeof buffer);
        }
        for (struct unit_news news; waits[JOURNAL].revents != 0 && units_hear(&news);) {
            service_hear_unit(news, now_ms());
        }
        if (has_news(&waits[SIGNALS])) {
            reap();
        }
        if (has_news(&waits[DOORBELL])) {
            take_orders();
        }

        const bool is_pressed = has_news(&waits[POWER_BUTTON]);
        if (is_pressed && units_socket() >= 0) {
            (void)services_end();
            units_power_off();
        } else if (is_pressed && off_at == SERVICES_NEVER) {
            off_at = now_ms() + SHUTDOWN_MS;
            SYSTEM(SYS_KILL, -1, SIGTERM);
        }
    }
    power_off();
}

/* Implements `orrery-report`: sends each argument on the channel or, without arguments, each
 * line of the input. */
static void report(char **arguments)
{
    while (arguments[0] == NULL && say_lines(0)) {
    }
    for (; *arguments != NULL; arguments++) {
        channel_send(CHANNEL_SAY, 0, *arguments, text_length(*arguments));
    }
}

/* The C entry point. `stack` points to the number of arguments, which the arguments and the
 * environment follow. */
_Noreturn void agent_main(long *stack)
{
    char **arguments = (char **)(stack + 1);
    if (text_is(arguments[0], "entrypoint") || text_is(arguments[0], "/.orrery/bin/entrypoint")) {
        process_init(arguments + stack[0] + 1);
        process_run_entrypoint(arguments + 1);
    } else if (text_is(arguments[0], UNITS_HOOK) && stack[0] == 4) {
        unit_run_hook(arguments + 1, arguments + stack[0] + 1);
    } else if (text_is(arguments[0], BOOT_NO_MODULES) && stack[0] == 4) {
        channel_send(CHANNEL_NO_MODULE, 0, arguments[3], text_length(arguments[3]));
        exit_with(1);
    } else if (!text_is(arguments[0], PROCESS_AGENT)) {
        report(arguments + 1);
    } else if (stack[0] > 2) {
        process_run_words(arguments + 1, arguments + stack[0] + 1);
    } else {
        char **variables = arguments + stack[0] + 1;
        process_init(arguments[1] != NULL ? boot_complete(variables) : variables);
        serve();
    }
    exit_with(0);
}

__asm__(".text\n.globl _start\n_start: mov %rsp, %rdi\n call agent_main");
