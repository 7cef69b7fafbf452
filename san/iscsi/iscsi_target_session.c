#include "san/iscsi/iscsi_target_parts.h"

#include <string.h>

/* ---- requests --------------------------------------------------------------------------------------------------------------------------- */

void target_move(struct rt *rt, struct target_request *request, enum target_state state)
{
    static const uint8_t allowed[] = {
        [TARGET_FREE] = 1 << TARGET_HELD | 1 << TARGET_READY,
        [TARGET_HELD] = 1 << TARGET_FREE | 1 << TARGET_READY,
        [TARGET_READY] = 1 << TARGET_FREE | 1 << TARGET_RUNNING,
        [TARGET_RUNNING] = 1 << TARGET_FREE | 1 << TARGET_PARKED | 1 << TARGET_ANSWERED,
        [TARGET_PARKED] = 1 << TARGET_FREE | 1 << TARGET_RUNNING | 1 << TARGET_ANSWERED,
        [TARGET_ANSWERED] = 1 << TARGET_FREE | 1 << TARGET_PARKED,
    };
    RT_ASSERT(rt, (allowed[request->state] >> state & 1) != 0);
    request->state = state;
}

/* NULL: it is immediate, and there are so many of these already. */
static struct target_request *take(struct rt *rt, struct target_connection *connection,
                                   const uint8_t *header, bool immediate, uint32_t immediate_max)
{
    struct target_session *session = connection->session;
    if (immediate && session->immediate >= immediate_max) {
        return NULL;
    }
    struct target_request *request = session->free;
    RT_ASSERT(rt, request != NULL); /* I7 */
    session->free = request->next;
    session->requests_used += request->index == session->requests_used;
    struct rt_slices out = request->command.out; /* the container stays with the request */
    RT_ASSERT(rt, out.count == 0);
    *request = (struct target_request){
        .index = request->index,
        .immediate = immediate,
        .connection = connection,
        .command.out = out,
        .transfer_tag = ISCSI_NO_TAG,
    };
    memcpy(request->header, header, ISCSI_HEADER_BYTES);
    session->immediate += immediate;
    return request;
}

struct target_request *target_request_new(struct rt *rt, struct target_connection *connection,
                                          const uint8_t *header)
{
    bool immediate = iscsi_is_immediate(header) || iscsi_opcode(header) == ISCSI_SNACK;
    return take(rt, connection, header, immediate, TARGET_IMMEDIATE_MAX);
}

void target_request_free(struct rt *rt, struct target_session *session,
                         struct target_request *request)
{
    RT_ASSERT(rt, request->writing == 0);
    RT_ASSERT(rt, request != session->free); /* I6 */
    if (request->command.sight != 0) {
        scsi_show(session->target->options.device, SCSI_FORGOTTEN, &request->command);
        request->command.sight = 0;
    }
    if (request->begun) {
        scsi_end(rt, &request->command);
        request->begun = false;
    }
    rt_release(rt, &request->command.out);
    if (request->reserved_bytes > 0) {
        RT_ASSERT(rt, session->bytes >= request->reserved_bytes); /* I2 */
        session->bytes -= request->reserved_bytes;
        request->reserved_bytes = 0;
        rt_signal_all(rt, &session->room);
    }
    if (request->immediate) {
        RT_ASSERT(rt, session->immediate > 0);
        session->immediate--;
    } else if (request->state != TARGET_FREE && request->state != TARGET_HELD) {
        RT_ASSERT(rt, session->unsettled > 0);
        session->unsettled--;
    }
    if (request->state != TARGET_FREE) { /* a request that never had its turn still is */
        target_move(rt, request, TARGET_FREE);
    }
    request->connection = NULL;
    request->next = session->free;
    session->free = request;
}

void target_settle(struct rt *rt, struct target_session *session, struct target_request *request)
{
    if (request->state != TARGET_ANSWERED || request->writing > 0) {
        return;
    }
    if (request->dropped || session->agreed.of[ISCSI_KEY_RECOVERY_LEVEL] == 0 ||
        iscsi_sn_before(iscsi_stat_sn(request->reply), request->connection->acknowledged)) {
        target_request_free(rt, session, request);
    }
}

/* ---- the order of CmdSN ------------------------------------------------------------------------------------------------------------------ */

uint32_t target_max_cmd_sn(struct target_session *session)
{
    uint32_t by_limit = session->limit - session->active;
    uint32_t by_pool = 2 * session->limit - session->unsettled;
    uint32_t max = session->exp_cmd_sn + (by_limit < by_pool ? by_limit : by_pool) - 1;
    if (iscsi_sn_before(session->max_cmd_sn, max)) {
        session->max_cmd_sn = max; /* it never goes back: 4.2.2.1 */
    }
    return session->max_cmd_sn;
}

bool target_expects(const struct target_session *session, uint32_t cmd_sn)
{
    return !iscsi_sn_before(cmd_sn, session->exp_cmd_sn) &&
           !iscsi_sn_before(session->max_cmd_sn, cmd_sn) &&
           session->held[cmd_sn & (session->held_count - 1)] == NULL;
}

static void make_ready(struct rt *rt, struct target_session *session,
                       struct target_request *request)
{
    if (iscsi_opcode(request->header) == ISCSI_COMMAND && request->refusal == 0) {
        uint32_t tag = iscsi_task_tag(request->header);
        if (session->tags[tag % TARGET_TAGS] > 0 && target_find(session, tag) != NULL) {
            request->refusal = ISCSI_REJECT_IN_PROGRESS;
        } else {
            session->tags[tag % TARGET_TAGS]++;
            request->tagged = true;
            target_command_begin(rt, session, request); /* I3 */
        }
    }
    target_move(rt, request, TARGET_READY);
    request->next = NULL;
    if (session->ready == NULL) {
        session->ready = request;
    } else {
        session->ready_last->next = request;
    }
    session->ready_last = request;
    session->ready_count++;
}

void target_order(struct rt *rt, struct target_session *session, struct target_request *request)
{
    if (request->immediate) {
        make_ready(rt, session, request);
        return;
    }
    uint32_t cmd_sn = iscsi_cmd_sn(request->header);
    if (!target_expects(session, cmd_sn)) { /* the same came on another connection meanwhile */
        target_request_free(rt, session, request);
        return;
    }
    uint32_t mask = session->held_count - 1;
    if (cmd_sn != session->exp_cmd_sn) {
        target_move(rt, request, TARGET_HELD);
        RT_ASSERT(rt, cmd_sn - session->exp_cmd_sn < session->held_count);
        session->held[cmd_sn & mask] = request;
        return;
    }
    while (request != NULL) {
        RT_ASSERT(rt, iscsi_cmd_sn(request->header) == session->exp_cmd_sn); /* I3 */
        RT_ASSERT(rt, session->active < session->limit);                     /* I2 */
        session->exp_cmd_sn++;
        session->active++;
        session->unsettled++;
        make_ready(rt, session, request);
        request = session->held[session->exp_cmd_sn & mask];
        session->held[session->exp_cmd_sn & mask] = NULL;
    }
}

void target_refuse(struct rt *rt, struct target_connection *connection, const uint8_t *header,
                   enum iscsi_reject_reason reason)
{
    struct target_request *request =
        take(rt, connection, header, true, TARGET_IMMEDIATE_MAX + TARGET_REFUSALS_MAX);
    if (request == NULL) {
        target_lost(rt, connection, "sends nonsense faster than it reads the answers");
        return;
    }
    request->refusal = (uint8_t)reason;
    target_order(rt, connection->session, request);
}

bool target_reserve(struct rt *rt, struct target_session *session, struct target_request *request,
                    uint64_t bytes)
{
    while (session->bytes > 0 &&
           session->bytes + bytes > session->target->options.session_bytes_max &&
           !session->ending && !request->command.aborted) {
        if (rt_wait(rt, &session->room, rt_now(rt) + TARGET_DATA_NS) == RT_CANCELLED) {
            return false;
        }
    }
    session->bytes += bytes;
    request->reserved_bytes += bytes;
    return !session->ending;
}

/* ---- workers ------------------------------------------------------------------------------------------------------------------------------ */

/* On the stack of its worker. The latest is called first, so that a few workers do all the work and stay in the cache. */
struct target_idler {
    struct rt_condition woken;
    bool called;
    struct target_idler *next;
};

static void call_idler(struct rt *rt, struct target_session *session)
{
    struct target_idler *idler = session->idlers;
    session->idlers = idler->next;
    session->called++;
    idler->called = true;
    rt_signal(rt, &idler->woken);
}

RT_BLOCKS static enum rt_error await_call(struct rt *rt, struct target_session *session)
{
    struct target_idler idler = {.next = session->idlers}, **link = &session->idlers;
    *link = &idler;
    enum rt_error err = rt_wait(rt, &idler.woken, RT_FOREVER);
    if (idler.called) {
        session->called--;
        return err;
    }
    while (*link != &idler) {
        link = &(*link)->next;
    }
    *link = idler.next;
    return err;
}

static void start_work(struct rt *rt, void *context)
{
    struct target_session *session = context;
    struct iscsi_target *target = session->target;
    RT_ASSERT(rt, session->workers > 0);
    session->called--;
    target_work(rt, session);
    target_task_ends(rt, target);
}

/* Connections that nobody reads, and those that nobody writes. */
static uint32_t neglected(struct rt *rt, const struct target_session *session)
{
    uint32_t count = 0;
    for (const struct target_connection *c = session->connections; c != NULL; c = c->next) {
        count += !c->closed && !c->reading;
        count += c->reading && target_has_output(rt, c);
    }
    return count;
}

void target_call(struct rt *rt, struct target_session *session)
{
    uint32_t jobs = session->ready_count + neglected(rt, session);
    while (session->called < jobs && !session->ending) {
        if (session->idlers != NULL) {
            call_idler(rt, session);
            continue;
        }
        if (session->workers > session->limit + TARGET_IMMEDIATE_MAX + TARGET_CONNECTIONS_MAX ||
            target_spawn(rt, session->target, "iSCSI worker", start_work, session) != RT_OK) {
            return; /* who is at work comes back */
        }
        session->workers++;
        session->called++;
    }
}

static struct target_request *next_ready(struct rt *rt, struct target_session *session)
{
    struct target_request *request = session->ready;
    if (request != NULL) {
        session->ready = request->next;
        RT_ASSERT(rt, session->ready_count > 0);
        session->ready_count--;
        target_move(rt, request, TARGET_RUNNING);
    }
    return request;
}

/* Does the next thing there is to do. False: there is none. */
RT_BLOCKS static bool work_once(struct rt *rt, struct target_session *session)
{
    struct target_connection *unread_one = NULL;
    for (struct target_connection *c = session->connections; c != NULL; c = c->next) {
        if (!c->closed) {
            target_open_window(rt, c);
        }
        if (target_has_output(rt, c)) {
            target_flush(rt, c);
            return true;
        }
        if (!c->closed && !c->reading) {
            unread_one = c;
        }
    }
    struct target_request *request = next_ready(rt, session);
    if (request != NULL) {
        target_call(rt, session);
        if (iscsi_opcode(request->header) == ISCSI_COMMAND && request->refusal == 0) {
            target_command_run(rt, session, request);
        } else {
            target_manage_run(rt, session, request);
        }
        return true;
    }
    if (unread_one != NULL) {
        target_read(rt, unread_one);
    }
    return unread_one != NULL;
}

void target_work(struct rt *rt, struct target_session *session)
{
    while (!session->ending) {
        if (!work_once(rt, session) && await_call(rt, session) != RT_OK) {
            break;
        }
    }
    target_leave(rt, session);
}

/* ---- a session's life ------------------------------------------------------------------------------------------------------------------------ */

/* As many commands as are allowed, but so few that their unsolicited data fits into half of the session's bytes (I2). */
static uint32_t limit_of(const struct iscsi_target *target, const struct iscsi_parameters *agreed)
{
    uint64_t fit =
        target->options.session_bytes_max / 2 / (uint64_t)agreed->of[ISCSI_KEY_FIRST_BURST];
    uint32_t limit = target->options.session_commands_max;
    return fit < 1 ? 1 : fit < limit ? (uint32_t)fit : limit;
}

struct target_session *target_session_new(struct rt *rt, struct iscsi_target *target,
                                          const struct iscsi_parameters *agreed, bool discovery,
                                          uint32_t cmd_sn)
{
    struct target_session *session = rt_alloc(rt, sizeof *session);
    if (session == NULL) {
        return NULL;
    }
    session->target = target;
    session->agreed = *agreed;
    session->discovery = discovery;
    session->limit = discovery ? 1 : limit_of(target, agreed);
    session->exp_cmd_sn = cmd_sn;
    session->max_cmd_sn = cmd_sn - 1;
    session->held_count = 1;
    while (session->held_count < session->limit) {
        session->held_count *= 2;
    }
    session->request_count =
        2 * session->limit + TARGET_IMMEDIATE_MAX + TARGET_REFUSALS_MAX + TARGET_CONNECTIONS_MAX;
    session->requests = rt_alloc(rt, session->request_count * sizeof *session->requests);
    session->held = rt_alloc(rt, session->held_count * sizeof(struct target_request *));
    if (session->requests == NULL || session->held == NULL) {
        rt_free(rt, session->requests);
        rt_free(rt, session->held);
        rt_free(rt, session);
        return NULL;
    }
    for (uint32_t i = session->request_count; i-- > 0;) {
        session->requests[i].index = i;
        session->requests[i].next = session->free;
        session->free = &session->requests[i];
    }
    (void)target_max_cmd_sn(session);
    session->workers = 1;
    session->next = target->sessions;
    target->sessions = session;
    target->session_count++;
    return session;
}

void target_hold(struct target_session *session)
{
    session->workers++;
}

static void free_connection(struct rt *rt, struct target_connection *connection)
{
    RT_ASSERT(rt, connection->uses == 0);
    if (!connection->closed) {
        rt_close(rt, connection->stream);
    }
    rt_release_all(rt, &connection->arrived);
    rt_free(rt, connection);
}

void target_leave(struct rt *rt, struct target_session *session)
{
    struct iscsi_target *target = session->target;
    RT_ASSERT(rt, session->workers > 0);
    if (--session->workers > 0) {
        return;
    }
    RT_ASSERT(rt, session->ending);
    for (uint32_t i = 0; i < session->request_count; i++) {
        struct target_request *request = &session->requests[i];
        if (request->connection != NULL || request->state != TARGET_FREE) {
            target_request_free(rt, session, request);
        }
        rt_free(rt, request->command.out.items);
    }
    while (session->connections != NULL) {
        struct target_connection *connection = session->connections;
        session->connections = connection->next;
        free_connection(rt, connection);
    }
    struct target_session **link = &target->sessions;
    while (*link != session) {
        link = &(*link)->next;
    }
    *link = session->next;
    RT_ASSERT(rt, target->session_count > 0);
    target->session_count--;
    rt_free(rt, session->requests);
    rt_free(rt, session->held);
    rt_free(rt, session);
    rt_signal_all(rt, &target->changed);
}

void target_end(struct rt *rt, struct target_session *session)
{
    if (session->ending) {
        return;
    }
    session->ending = true;
    for (struct target_connection *c = session->connections; c != NULL; c = c->next) {
        if (!c->closed) {
            c->closed = true;
            rt_close(rt, c->stream);
        }
        if (!c->writing) {
            target_forget_output(rt, c);
        }
        rt_signal_all(rt, &c->written);
    }
    for (uint32_t i = 0; i < session->request_count; i++) {
        rt_signal_all(rt, &session->requests[i].arrived);
    }
    rt_signal_all(rt, &session->room);
    while (session->idlers != NULL) {
        call_idler(rt, session);
    }
    rt_signal_all(rt, &session->ended);
    if (session->nexus != NULL) {
        struct scsi_nexus *nexus = session->nexus;
        session->nexus = NULL;
        scsi_nexus_drop(rt, nexus);
    }
}
