#include "san/iscsi/iscsi_target_parts.h"

#include "rt/thresholds.h"

#include <string.h>

#define BACKLOG       64u
#define PORTALS_MAX   64u
#define LINE_BYTES    512u
#define BYTES_MAX     (UINT64_C(64) << 20)
#define SESSIONS_MAX  1024u /* 64 hosts with 16 paths each */
#define ACCEPT_NAP_NS INT64_C(100000000) /* after a connection that could not be taken */

/* ---- what an operator reads -------------------------------------------------------------------------------------------------------------- */

static void append(char line[LINE_BYTES], uint32_t *length, const char *text)
{
    while (*text != 0 && *length < LINE_BYTES - 1) {
        char c = *text++;
        line[(*length)++] = c >= ' ' && c < 127 ? c : '?'; /* names come from the network */
    }
    line[*length] = 0;
}

static void append_number(char line[LINE_BYTES], uint32_t *length, uint32_t number)
{
    char digits[11] = "";
    uint32_t at = sizeof digits - 1;
    do {
        digits[--at] = (char)('0' + number % 10);
        number /= 10;
    } while (number > 0);
    append(line, length, digits + at);
}

void target_say(const struct iscsi_target *target, const char *who, struct rt_address from,
                const char *what)
{
    char line[LINE_BYTES];
    uint32_t length = 0;
    if (target->options.log == NULL) {
        return;
    }
    append(line, &length, "iSCSI: ");
    append(line, &length, who[0] != 0 ? who : "an initiator");
    append(line, &length, " at ");
    for (uint32_t shift = 32; shift > 0; shift -= 8) {
        append_number(line, &length, from.ip4 >> (shift - 8) & 255);
        append(line, &length, shift > 8 ? "." : ": ");
    }
    append(line, &length, what);
    target->options.log(target->options.log_context, line);
}

/* ---- tasks ---------------------------------------------------------------------------------------------------------------------------------- */

enum rt_error target_spawn(struct rt *rt, struct iscsi_target *target, const char *name,
                           void (*body)(struct rt *rt, void *context), void *context)
{
    struct rt_task *task = NULL;
    enum rt_error err = rt_spawn(rt, name, body, context, &task);
    if (err == RT_OK) {
        rt_detach(rt, task);
        target->task_count++;
    }
    return err;
}

void target_task_ends(struct rt *rt, struct iscsi_target *target)
{
    RT_ASSERT(rt, target->task_count > 0);
    target->task_count--;
    if (target->abandoned && target->task_count == 0) {
        rt_free(rt, target);
    } else {
        rt_signal_all(rt, &target->changed);
    }
}

/* ---- portals --------------------------------------------------------------------------------------------------------------------------------- */

void target_arrived(struct rt *rt, struct target_connection *connection)
{
    struct iscsi_target *target = connection->target;
    struct target_connection **link = &target->arrivals;
    while (*link != connection) {
        RT_ASSERT(rt, *link != NULL);
        link = &(*link)->next;
    }
    *link = connection->next;
    target->login_count--;
}

static void serve(struct rt *rt, void *context)
{
    struct target_connection *connection = context;
    struct iscsi_target *target = connection->target;
    connection->next = target->arrivals;
    target->arrivals = connection;
    struct target_session *session = target_login(rt, connection);
    if (session != NULL) {
        target_work(rt, session);
    } else {
        target_arrived(rt, connection);
        if (!connection->closed) {
            rt_close(rt, connection->stream);
        }
        rt_free(rt, connection);
    }
    target_task_ends(rt, target);
}

/* A task for the new connection; closed at once where there are too many that have not logged in. */
static bool take(struct rt *rt, struct iscsi_target *target, struct rt_stream *stream,
                 struct rt_address peer, uint16_t group)
{
    struct target_connection *connection =
        target->login_count < TARGET_LOGINS_MAX ? rt_alloc(rt, sizeof *connection) : NULL;
    if (connection != NULL) {
        connection->target = target;
        connection->stream = stream;
        connection->peer = peer;
        connection->group = group;
        if (target_spawn(rt, target, "iSCSI connection", serve, connection) == RT_OK) {
            target->login_count++;
            return true;
        }
        rt_free(rt, connection);
    }
    rt_close(rt, stream);
    target_say(target, "", peer, "cannot log in, for there is no room for another connection");
    return false;
}

struct door {
    struct iscsi_target *target;
    uint32_t portal;
};

static void watch_portal(struct rt *rt, void *context)
{
    struct door door = *(struct door *)context;
    struct iscsi_target *target = door.target;
    uint16_t group = target->options.portals[door.portal].group;
    struct rt_stream *stream = NULL;
    struct rt_address peer;
    rt_free(rt, context);
    while (!target->stopping &&
           rt_accept(rt, target->listeners[door.portal], RT_FOREVER, &stream, &peer) == RT_OK) {
        if (!take(rt, target, stream, peer, group) &&
            rt_sleep_until(rt, rt_now(rt) + ACCEPT_NAP_NS) != RT_OK) {
            break;
        }
    }
    target_task_ends(rt, target);
}

/* ---- start and stop ---------------------------------------------------------------------------------------------------------------------------- */

static void set_defaults(struct rt *rt, struct iscsi_target_options *options)
{
    options->session_bytes_max =
        options->session_bytes_max == 0 ? BYTES_MAX : options->session_bytes_max;
    options->session_commands_max = options->session_commands_max == 0
                                        ? (uint32_t)rt_threshold(rt, RT_THRESHOLD_ARRAY_COMMANDS)
                                        : options->session_commands_max;
    options->sessions_max = options->sessions_max == 0 ? SESSIONS_MAX : options->sessions_max;
}

static bool are_valid(const struct iscsi_target_options *options)
{
    bool short_secret = options->own.user != NULL && strlen(options->own.secret) < 12;
    for (uint32_t i = 0; i < options->initiator_count; i++) {
        short_secret |= strlen(options->initiators[i].secret) < 12; /* 9.2.1 */
    }
    bool no_group = false;
    for (uint32_t i = 0; i < options->portal_count; i++) {
        no_group |= options->portals[i].group == 0;
    }
    return !short_secret && !no_group && options->name != NULL &&
           strlen(options->name) < ISCSI_NAME_BYTES && options->portal_count > 0 &&
           options->portal_count <= PORTALS_MAX && options->error_recovery_level <= 2;
}

static void close_listeners(struct rt *rt, struct iscsi_target *target)
{
    for (uint32_t i = 0; i < target->options.portal_count; i++) {
        if (target->listeners[i] != NULL) {
            rt_close_listener(rt, target->listeners[i]);
            target->listeners[i] = NULL;
        }
    }
}

static enum rt_error open_portals(struct rt *rt, struct iscsi_target *target)
{
    enum rt_error err = RT_OK;
    for (uint32_t i = 0; i < target->options.portal_count && err == RT_OK; i++) {
        err = rt_listen(rt, target->options.portals[i].address, BACKLOG, &target->listeners[i]);
    }
    for (uint32_t i = 0; i < target->options.portal_count && err == RT_OK; i++) {
        struct door *door = rt_alloc(rt, sizeof *door);
        err = RT_NO_MEMORY;
        if (door != NULL) {
            *door = (struct door){target, i};
            err = target_spawn(rt, target, "iSCSI portal", watch_portal, door);
        }
        if (err != RT_OK) {
            rt_free(rt, door);
        }
    }
    return err;
}

enum rt_error iscsi_target_start(struct rt *rt, const struct iscsi_target_options *options,
                                 struct iscsi_target **out)
{
    if (!are_valid(options)) {
        return RT_INVALID;
    }
    struct iscsi_target *target =
        rt_alloc(rt, sizeof *target + options->portal_count * sizeof target->listeners[0]);
    if (target == NULL) {
        return RT_NO_MEMORY;
    }
    target->options = *options;
    set_defaults(rt, &target->options);
    enum rt_error err = open_portals(rt, target);
    if (err == RT_OK) {
        *out = target;
        return RT_OK;
    }
    target->stopping = true;
    close_listeners(rt, target);
    if (target->task_count == 0) {
        rt_free(rt, target);
    } else {
        target->abandoned = true; /* the last of the tasks that did start frees it */
    }
    return err;
}

/* 11.9.1: everybody is asked to log out within so many seconds. */
RT_BLOCKS static void ask_to_leave(struct rt *rt, struct iscsi_target *target, rt_time deadline)
{
    rt_time left_s = (deadline - rt_now(rt)) / INT64_C(1000000000);
    for (struct target_session *s = target->sessions; s != NULL; s = s->next) {
        for (struct target_connection *c = s->connections; c != NULL; c = c->next) {
            uint8_t header[ISCSI_HEADER_BYTES] = {ISCSI_ASYNC | ISCSI_IMMEDIATE, ISCSI_FINAL};
            struct target_request *request =
                c->closed || s->ending ? NULL : target_request_new(rt, c, header);
            if (request != NULL) {
                iscsi_set_async_3(request->header, left_s < 0       ? 0
                                                   : left_s > 65535 ? 65535
                                                                    : (uint16_t)left_s);
                target_order(rt, s, request);
                target_call(rt, s);
            }
        }
    }
}

void iscsi_target_stop(struct rt *rt, struct iscsi_target *target, rt_time deadline)
{
    enum rt_error err = RT_OK;
    target->stopping = true;
    close_listeners(rt, target);
    ask_to_leave(rt, target, deadline);
    for (struct target_connection *c = target->arrivals; c != NULL; c = c->next) {
        if (!c->closed) {
            c->closed = true;
            rt_close(rt, c->stream);
        }
    }
    while (target->sessions != NULL && err == RT_OK) {
        err = rt_wait(rt, &target->changed, deadline);
    }
    for (struct target_session *s = target->sessions; s != NULL;) {
        if (s->ending) {
            s = s->next;
            continue;
        }
        target_hold(s);
        target_end(rt, s);
        target_leave(rt, s);
        s = target->sessions; /* while that went on, the table changed */
    }
    while (target->task_count > 0) {
        if (rt_wait(rt, &target->changed, RT_FOREVER) != RT_OK) {
            return; /* the caller is cancelled, and others still refer to the target: it ends with the node */
        }
    }
    rt_free(rt, target);
}

void iscsi_target_check(struct rt *rt, const struct iscsi_target *target)
{
    uint32_t sessions = 0;
    for (const struct target_session *s = target->sessions; s != NULL; s = s->next) {
        uint32_t unsettled = 0, immediate = 0, free = 0;
        sessions++;
        for (uint32_t i = 0; i < s->request_count; i++) {
            const struct target_request *request = &s->requests[i];
            bool had_turn = request->state != TARGET_FREE && request->state != TARGET_HELD;
            unsettled += had_turn && !request->immediate;
            immediate += request->connection != NULL && request->immediate;
        }
        for (const struct target_request *r = s->free; r != NULL; r = r->next) {
            RT_ASSERT(rt, r->state == TARGET_FREE && r->writing == 0 && !r->begun);
            free++;
        }
        RT_ASSERT(rt, unsettled == s->unsettled && immediate <= s->immediate);
        RT_ASSERT(rt, s->active <= s->limit && s->active <= s->unsettled);
        RT_ASSERT(rt, free <= s->request_count);
        RT_ASSERT(rt, s->max_cmd_sn - s->exp_cmd_sn + 1 <= s->limit); /* I2 */
    }
    RT_ASSERT(rt, sessions == target->session_count);
}
