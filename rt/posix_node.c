#include "rt/posix_parts.h"
#include "rt/reason.h"
#include "sim/machine/fiber.h"

#include <errno.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>

#define STACK_BYTES  (128u << 10)
#define MEMORY_BYTES (UINT64_C(1) << 30)
#define LINE_BYTES   512u

#define LOOK_OUT_NS 50000 /* a few times what a request takes over loopback */

/* ---- time ------------------------------------------------------------------------------------------------------------------------- */

static rt_time host_now(clockid_t clock)
{
    struct timespec time;
    SIM_ASSERT(clock_gettime(clock, &time) == 0);
    return (rt_time)time.tv_sec * 1000 * POSIX_NS_PER_MS + time.tv_nsec;
}

static rt_time loop_now(const struct posix_loop *loop)
{
    return loop->quiet_ms > 0 ? loop->now : host_now(CLOCK_MONOTONIC) - loop->started;
}

rt_time posix_now(struct rt *rt)
{
    return loop_now(posix_node_of(rt)->loop);
}

static rt_time node_uptime(struct rt *rt)
{
    const struct posix_loop *loop = posix_node_of(rt)->loop;
    return loop->quiet_ms > 0 ? loop->now : host_now(CLOCK_BOOTTIME) - loop->started_boottime;
}

static rt_time node_wall_clock(struct rt *rt)
{
    (void)rt;
    return host_now(CLOCK_REALTIME);
}

/* ---- the loop ------------------------------------------------------------------------------------------------------------------------ */

/* libuv may run its timers before it polls, and would then poll without a limit. */
static void on_alarm(uv_timer_t *alarm)
{
    struct posix_loop *loop = alarm->data;
    loop->alarm_at = RT_FOREVER;
    uv_stop(&loop->uv);
}

struct posix_loop *posix_loop_new(const struct posix_loop_options *options)
{
    struct posix_loop *loop = calloc(1, sizeof *loop);
    if (loop == NULL) {
        return NULL;
    }
    loop->stacks = fiber_pool_new(STACK_BYTES);
    if (loop->stacks == NULL || uv_loop_init(&loop->uv) != 0) {
        goto release;
    }
    SIM_ASSERT(uv_timer_init(&loop->uv, &loop->alarm) == 0);
    loop->alarm.data = loop;
    loop->alarm_at = RT_FOREVER;
    loop->quiet_ms = options->quiet_ms;
    loop->started_boottime = host_now(CLOCK_BOOTTIME); /* first: rt_uptime is never behind */
    loop->started = host_now(CLOCK_MONOTONIC);
    return loop;
release:
    if (loop->stacks != NULL) {
        fiber_pool_close(loop->stacks);
    }
    free(loop);
    return NULL;
}

void posix_loop_free(struct posix_loop *loop)
{
    SIM_ASSERT(loop->node_count == 0);
    SIM_ASSERT(loop->task_count == 0);
    uv_close((uv_handle_t *)&loop->alarm, NULL);
    SIM_ASSERT(uv_run(&loop->uv, UV_RUN_DEFAULT) == 0);
    SIM_ASSERT(uv_loop_close(&loop->uv) == 0);
    fiber_pool_close(loop->stacks);
    free(loop->heap);
    free(loop);
}

/* Sees to it that libuv wakes up at `deadline`. One that rings too early costs a turn of the loop; so later ones are left alone. */
static void set_alarm(struct posix_loop *loop, rt_time deadline)
{
    if (deadline >= loop->alarm_at) {
        return;
    }
    rt_time now = host_now(CLOCK_MONOTONIC) - loop->started;
    rt_time ns = deadline > now ? deadline - now : 0;
    loop->alarm_at = deadline;
    uv_update_time(&loop->uv);
    SIM_ASSERT(uv_timer_start(&loop->alarm, on_alarm,
                              (uint64_t)((ns + POSIX_NS_PER_MS - 1) / POSIX_NS_PER_MS), 0) == 0);
}

/* An answer often brings the next request at once: to be woken for it takes longer than to look out for a moment. True: something happened. */
static bool look_out(struct posix_loop *loop)
{
    rt_time end = host_now(CLOCK_MONOTONIC) + LOOK_OUT_NS, alarm_at = loop->alarm_at;
    do {
        uv_run(&loop->uv, UV_RUN_NOWAIT);
    } while (loop->ready == NULL && loop->alarm_at == alarm_at && host_now(CLOCK_MONOTONIC) < end);
    return loop->ready != NULL || loop->alarm_at != alarm_at;
}

/* Waits until something happens, or a deadline comes. */
static void wait_for_news(struct posix_loop *loop)
{
    rt_time deadline = posix_tasks_next_deadline(loop);
    if (loop->ready != NULL) {
        uv_run(&loop->uv, UV_RUN_NOWAIT);
    } else if (loop->quiet_ms == 0) {
        set_alarm(loop, deadline);
        if (!look_out(loop)) {
            uv_run(&loop->uv, UV_RUN_ONCE);
        }
    } else {
        loop->disturbed = false;
        set_alarm(loop,
                  host_now(CLOCK_MONOTONIC) - loop->started + loop->quiet_ms * POSIX_NS_PER_MS);
        uv_run(&loop->uv, UV_RUN_ONCE);
        bool is_quiet = loop->alarm_at == RT_FOREVER && !loop->disturbed && loop->works == 0;
        if (is_quiet && deadline != RT_FOREVER && deadline > loop->now) {
            loop->now = deadline;
        }
        uv_timer_stop(&loop->alarm);
        loop->alarm_at = RT_FOREVER;
    }
    posix_tasks_wake_overdue(loop, loop_now(loop));
}

void posix_loop_run(struct posix_loop *loop)
{
    while (loop->task_count > 0) {
        loop->looked_at = loop_now(loop);
        posix_tasks_run(loop);
        if (loop->task_count > 0) {
            wait_for_news(loop);
        }
    }
    uv_run(&loop->uv, UV_RUN_NOWAIT); /* lets go of what was closed last */
}

/* ---- memory ---------------------------------------------------------------------------------------------------------------------------- */

struct posix_memory {
    struct posix_memory *next, **link;
    size_t bytes;
    size_t unused; /* what follows is aligned for anything */
};

void *posix_alloc(struct rt *rt, size_t bytes)
{
    struct posix_node *node = posix_node_of(rt);
    if (bytes > node->bytes_max || node->bytes > node->bytes_max - bytes) {
        return NULL;
    }
    struct posix_memory *memory = calloc(1, sizeof *memory + bytes);
    if (memory == NULL) {
        return NULL;
    }
    memory->bytes = bytes;
    memory->next = node->memory;
    memory->link = &node->memory;
    if (node->memory != NULL) {
        node->memory->link = &memory->next;
    }
    node->memory = memory;
    node->bytes += bytes;
    return memory + 1;
}

void posix_free(struct rt *rt, void *allocated)
{
    struct posix_node *node = posix_node_of(rt);
    if (allocated == NULL) {
        return;
    }
    struct posix_memory *memory = (struct posix_memory *)allocated - 1;
    SIM_ASSERT(node->bytes >= memory->bytes);
    node->bytes -= memory->bytes;
    *memory->link = memory->next;
    if (memory->next != NULL) {
        memory->next->link = memory->link;
    }
    free(memory);
}

/* ---- what it says ------------------------------------------------------------------------------------------------------------------------ */

void posix_log(struct posix_node *node, const char *format, ...)
{
    char line[LINE_BYTES];
    va_list values;
    if (node->options.log == NULL) {
        return;
    }
    va_start(values, format);
    vsnprintf(line, sizeof line, format, values);
    va_end(values);
    node->options.log(node->options.log_context, line);
}

/* "iscsi.login session=1 digest=0 (iqn...)" */
static void node_record(struct rt *rt, const struct rt_record_kind *kind, const int64_t *values,
                        const char *text)
{
    text = text != NULL ? reason_sentence(text) : NULL;
    char line[LINE_BYTES];
    size_t at = (size_t)snprintf(line, sizeof line, "%s", kind->name);
    for (uint32_t i = 0; i < 8 && kind->fields[i].name != NULL && at < sizeof line; i++) {
        at += (size_t)snprintf(line + at, sizeof line - at, " %s=%lld", kind->fields[i].name,
                               (long long)values[i]);
    }
    bool has_text = text != NULL && text[0] != 0;
    posix_log(posix_node_of(rt), "%s%s%s%s", line, has_text ? " (" : "", has_text ? text : "",
              has_text ? ")" : "");
}

static void node_assert_failed(struct rt *rt, const char *condition, const char *file, int line)
{
    (void)rt;
    sim_assert_failed(condition, file, line);
}

static const char *node_id(struct rt *rt)
{
    return posix_node_of(rt)->name;
}

static void node_charge(struct rt *rt, rt_time cpu_ns)
{
    (void)rt, (void)cpu_ns; /* it has been spent */
}

/* ---- chance ---------------------------------------------------------------------------------------------------------------------------- */

static uint64_t rotate(uint64_t value, uint32_t bits)
{
    return value << bits | value >> (64 - bits);
}

static void sip_round(uint64_t v[4])
{
    v[0] += v[1];
    v[2] += v[3];
    v[1] = rotate(v[1], 13) ^ v[0];
    v[3] = rotate(v[3], 16) ^ v[2];
    v[0] = rotate(v[0], 32);
    v[2] += v[1];
    v[0] += v[3];
    v[1] = rotate(v[1], 17) ^ v[2];
    v[3] = rotate(v[3], 21) ^ v[0];
    v[2] = rotate(v[2], 32);
}

static void sip_word(uint64_t v[4], uint64_t word)
{
    v[3] ^= word;
    sip_round(v);
    sip_round(v);
    v[0] ^= word;
}

/* SipHash-2-4 (Aumasson, Bernstein 2012) of site and ordinal, by a key that the kernel drew when the node began: who has seen some draws cannot
 * tell the next, which the challenges of CHAP rely on. */
static uint64_t node_draw(struct rt *rt, const char *site, uint64_t ordinal)
{
    const struct posix_node *node = posix_node_of(rt);
    uint64_t v[4] = {node->draw_key[0] ^ UINT64_C(0x736f6d6570736575),
                     node->draw_key[1] ^ UINT64_C(0x646f72616e646f6d),
                     node->draw_key[0] ^ UINT64_C(0x6c7967656e657261),
                     node->draw_key[1] ^ UINT64_C(0x7465646279746573)};
    size_t length = strlen(site);
    for (size_t at = 0; at < length; at += 8) {
        uint64_t word = 0;
        memcpy(&word, site + at, length - at < 8 ? length - at : 8);
        sip_word(v, word);
    }
    sip_word(v, ordinal);
    sip_word(v, (uint64_t)(length + 8) << 56);
    v[2] ^= 0xff;
    for (int i = 0; i < 4; i++) {
        sip_round(v);
    }
    return v[0] ^ v[1] ^ v[2] ^ v[3];
}

/* ---- signals --------------------------------------------------------------------------------------------------------------------------- */

static void on_signal(uv_signal_t *handle, int number)
{
    struct posix_loop *loop = handle->data;
    loop->disturbed = true;
    loop->stop->number = number;
    /* The next one finds the system's own way to end a process. */
    uv_signal_stop(&loop->signals[0]);
    uv_signal_stop(&loop->signals[1]);
    posix_signal(&loop->stop_node->rt, &loop->stop->asked, true);
}

void posix_node_stop_on_signals(struct rt *rt, struct posix_stop *stop)
{
    static const int numbers[] = {SIGINT, SIGTERM};
    struct posix_node *node = posix_node_of(rt);
    struct posix_loop *loop = node->loop;
    SIM_ASSERT(loop->stop == NULL);
    loop->stop = stop;
    loop->stop_node = node;
    for (int i = 0; i < 2; i++) {
        SIM_ASSERT(uv_signal_init(&loop->uv, &loop->signals[i]) == 0);
        loop->signals[i].data = loop;
        SIM_ASSERT(uv_signal_start(&loop->signals[i], on_signal, numbers[i]) == 0);
    }
}

static void on_signal_closed(uv_handle_t *handle)
{
    struct posix_loop *loop = handle->data;
    loop->stop_node->closing--;
}

static void forget_signals(struct posix_node *node)
{
    struct posix_loop *loop = node->loop;
    if (loop->stop_node == node) {
        node->closing += 2;
        uv_close((uv_handle_t *)&loop->signals[0], on_signal_closed);
        uv_close((uv_handle_t *)&loop->signals[1], on_signal_closed);
    }
}

/* ---- errors ------------------------------------------------------------------------------------------------------------------------------- */

enum rt_error posix_error_of(int number)
{
    switch (number) {
    case ETIMEDOUT:
        return RT_TIMED_OUT;
    case ECONNREFUSED:
        return RT_REFUSED;
    case ECONNRESET:
    case EPIPE:
    case ENOTCONN:
        return RT_RESET;
    case ENETUNREACH:
    case EHOSTUNREACH:
    case ENETDOWN:
    case EADDRNOTAVAIL:
        return RT_UNREACHABLE;
    case ENOMEM:
    case ENOBUFS:
    case EMFILE:
    case ENFILE:
        return RT_NO_MEMORY;
    case ENOSPC:
    case EDQUOT:
    case EFBIG:
        return RT_NO_SPACE;
    case EADDRINUSE:
        return RT_IN_USE;
    case ENOENT:
    case ENOTDIR:
    case ENXIO:
    case ENODEV:
        return RT_NOT_FOUND;
    case EACCES:
    case EPERM:
    case EROFS:
    case EBADF:
        return RT_DENIED;
    case EINVAL:
    case EMSGSIZE:
        return RT_INVALID;
    default:
        return RT_MEDIUM;
    }
}

/* ---- nodes --------------------------------------------------------------------------------------------------------------------------------- */

const struct rt_node_table posix_node_table = {
    .now = posix_now,
    .wall_clock = node_wall_clock,
    .sleep_until = posix_sleep_until,
    .spawn = posix_task_spawn,
    .join = posix_join,
    .cancel = posix_cancel,
    .detach = posix_detach,
    .wait = posix_wait,
    .signal = posix_signal,
    .move_deadline = posix_move_deadline,
    .alloc = posix_alloc,
    .free = posix_free,
    .charge = node_charge,
    .busy = posix_busy,
    .draw = node_draw,
    .id = node_id,
    .record = node_record,
    .assert_failed = node_assert_failed,
    .uptime = node_uptime,
    .load = posix_load,
};

struct rt *posix_node_new(struct posix_loop *loop, const struct posix_node_options *options)
{
    struct posix_node *node = calloc(1, sizeof *node);
    if (node == NULL) {
        return NULL;
    }
    node->rt = (struct rt){.node = &posix_node_table,
                           .streams = &posix_streams_table,
                           .disks = &posix_disks_table,
                           .store = &posix_store_table,
                           .pages = &posix_pages_table,
                           .vms = &posix_vms_table};
    node->loop = loop;
    node->options = *options;
    node->bytes_max = options->memory_bytes > 0 ? options->memory_bytes : MEMORY_BYTES;
    SIM_ASSERT(getrandom(node->draw_key, sizeof node->draw_key, 0) == sizeof node->draw_key);
    node->name = strdup(options->name);
    node->options.store = options->store != NULL ? strdup(options->store) : NULL;
    node->pages = posix_pages_new(node);
    loop->node_count++;
    if (node->name == NULL || node->pages == NULL ||
        (options->store != NULL && node->options.store == NULL)) {
        posix_node_free(&node->rt);
        return NULL;
    }
    return &node->rt;
}

void posix_node_free(struct rt *rt)
{
    struct posix_node *node = posix_node_of(rt);
    struct posix_loop *loop = node->loop;
    posix_disks_kill(node); /* requests lie on the stacks of tasks */
    posix_store_kill(node);
    posix_streams_kill(node);
    forget_signals(node);
    while (node->closing > 0) {
        uv_run(&loop->uv, UV_RUN_ONCE);
    }
    posix_tasks_kill(node);
    if (loop->stop_node == node) {
        loop->stop_node = NULL;
        loop->stop = NULL;
    }
    if (node->pages != NULL) {
        posix_pages_free(node->pages);
    }
    while (node->memory != NULL) {
        posix_free(rt, node->memory + 1);
    }
    loop->node_count--;
    free(node->name);
    free((char *)(uintptr_t)node->options.store);
    free(node);
}

uint64_t posix_node_pages(const struct rt *rt)
{
    return posix_pages_held(((const struct posix_node *)(const void *)rt)->pages);
}

uint32_t posix_node_streams(const struct rt *rt)
{
    return ((const struct posix_node *)(const void *)rt)->streams_open;
}
