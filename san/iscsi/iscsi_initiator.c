#include "san/iscsi/iscsi_initiator_parts.h"

#include <string.h>

#define SECOND INT64_C(1000000000)

/* ---- tasks ------------------------------------------------------------------------------------------------------------------------------ */

void initiator_move(struct rt *rt, struct initiator_task *task, enum initiator_state state)
{
    static const uint8_t allowed[] = {
        [INITIATOR_FREE] = 1 << INITIATOR_WAITING,
        [INITIATOR_WAITING] = 1 << INITIATOR_SENT | 1 << INITIATOR_ENDED,
        [INITIATOR_SENT] = 1 << INITIATOR_WAITING | 1 << INITIATOR_ENDED,
        [INITIATOR_ENDED] = 1 << INITIATOR_FREE,
    };
    RT_ASSERT(rt, (allowed[task->state] >> state & 1) != 0);
    task->state = state;
}

enum rt_error initiator_take(struct rt *rt, struct iscsi_session *session, rt_time deadline,
                             struct initiator_task **out)
{
    while (session->free == NULL) {
        enum rt_error err = initiator_wait(rt, session, deadline);
        if (err != RT_OK) {
            return err;
        }
    }
    struct initiator_task *task = session->free;
    session->free = task->next;
    struct rt_slices data_out = task->out, data_in = task->in; /* the containers stay */
    uint32_t index = task->tag % INITIATOR_TASKS, turn = task->tag / INITIATOR_TASKS + 1;
    RT_ASSERT(rt, data_out.count == 0 && data_in.count == 0 && task->uses == 0);
    session->tasks_used += index == session->tasks_used;
    *task = (struct initiator_task){.out = data_out, .in = data_in, .awaited = true};
    /* A tag that is not the one of the last task in this place: what still comes of that is then known to be late. The last turn has the tags
     * that mean something else. */
    task->tag = turn % (ISCSI_NO_TAG / INITIATOR_TASKS) * INITIATOR_TASKS + index;
    initiator_move(rt, task, INITIATOR_WAITING);
    *out = task;
    return RT_OK;
}

/* Back to the pool, if nobody needs it any more (N5). */
static void give_back(struct rt *rt, struct iscsi_session *session, struct initiator_task *task)
{
    if (task->state != INITIATOR_ENDED || task->awaited || task->uses > 0) {
        return;
    }
    RT_ASSERT(rt, !task->loose); /* N4 */
    RT_ASSERT(rt, task->connection == NULL);
    rt_release(rt, &task->out);
    rt_release(rt, &task->in);
    initiator_move(rt, task, INITIATOR_FREE);
    task->next = session->free;
    session->free = task;
    if (session->waiting > 0) {
        initiator_changed(rt, session);
    }
}

void initiator_unuse(struct rt *rt, void *session, void *owner)
{
    struct initiator_task *task = owner;
    RT_ASSERT(rt, task->uses > 0);
    task->uses--;
    give_back(rt, session, task);
}

void initiator_end(struct rt *rt, struct iscsi_session *session, struct initiator_task *task,
                   enum rt_error error)
{
    task->error = error;
    task->r2t_count = 0;
    if (task->connection != NULL) {
        RT_ASSERT(rt, task->connection->task_count > 0);
        task->connection->task_count--;
        task->connection = NULL;
    }
    initiator_move(rt, task, INITIATOR_ENDED);
    if (task->loose) {
        task->loose = false;
        RT_ASSERT(rt, session->loose > 0);
        session->loose--;
        initiator_tell(rt, session);
    }
    rt_signal_all(rt, &task->changed);
    give_back(rt, session, task);
}

void initiator_leave(struct rt *rt, struct iscsi_session *session, struct initiator_task *task)
{
    RT_ASSERT(rt, task->awaited); /* N1 */
    RT_ASSERT(rt, !task->loose);
    task->awaited = false;
    if (task->state == INITIATOR_ENDED) {
        give_back(rt, session, task);
    } else if (task->state == INITIATOR_WAITING && !task->numbered) {
        initiator_end(rt, session, task, RT_CANCELLED);
    } else { /* the target may have it, or waits for its CmdSN */
        task->loose = task->changes;
        session->loose += task->changes;
        initiator_call(rt, session);
    }
}

struct initiator_task *initiator_find(struct iscsi_session *session, uint32_t tag)
{
    struct initiator_task *task = &session->tasks[tag % INITIATOR_TASKS];
    return task->tag == tag && task->state == INITIATOR_SENT ? task : NULL;
}

/* ---- what holds of a session --------------------------------------------------------------------------------------------------------------- */

void initiator_changed(struct rt *rt, struct iscsi_session *session)
{
    rt_signal_all(rt, &session->changed);
}

void initiator_tell(struct rt *rt, struct iscsi_session *session)
{
    initiator_changed(rt, session);
    rt_signal_all(rt, &session->news);
}

void initiator_call(struct rt *rt, struct iscsi_session *session)
{
    session->called = true;
    rt_signal(rt, &session->overdue);
}

void initiator_done(struct rt *rt, struct iscsi_session *session)
{
    RT_ASSERT(rt, session->users > 0);
    session->users--;
    if (session->closing) {
        initiator_changed(rt, session);
    }
}

enum rt_error initiator_wait(struct rt *rt, struct iscsi_session *session, rt_time deadline)
{
    if (session->closing) {
        return RT_CANCELLED;
    }
    session->waiting++;
    rt_awaits(rt, rt_peer(session->options.portals[0].ip4));
    enum rt_error err = rt_wait(rt, &session->changed, deadline);
    session->waiting--;
    return err == RT_OK && session->closing ? RT_CANCELLED : err;
}

enum iscsi_state iscsi_session_state(struct rt *rt, const struct iscsi_session *session)
{
    (void)rt;
    return session->state;
}

uint32_t iscsi_session_logins(const struct iscsi_session *session)
{
    return session->logins;
}

bool iscsi_session_is_loose(const struct iscsi_session *session, uint64_t lun)
{
    for (uint32_t i = 0; session->loose > 0 && i < session->tasks_used; i++) {
        const struct initiator_task *task = &session->tasks[i];
        if (task->loose && iscsi_lun(task->header) == initiator_lun(lun)) {
            return true;
        }
    }
    return lun < INITIATOR_UNITS && (session->lost_units[lun / 64] >> lun % 64 & 1) != 0;
}

enum rt_error iscsi_session_wait(struct rt *rt, struct iscsi_session *session, rt_time deadline)
{
    session->users++;
    enum rt_error err = session->closing ? RT_CANCELLED : rt_wait(rt, &session->news, deadline);
    initiator_done(rt, session);
    return err;
}

void iscsi_session_move_deadline(struct rt *rt, struct iscsi_session *session, struct rt_task *task,
                                 rt_time deadline)
{
    rt_move_deadline(rt, &session->news, task, deadline);
}

void iscsi_session_settle(struct rt *rt, struct iscsi_session *session, uint64_t lun)
{
    RT_ASSERT(rt, lun < INITIATOR_UNITS);
    uint64_t unit = initiator_lun(lun);
    initiator_end_all(rt, session, &unit, session->cmd_sn, RT_RESET);
    session->lost_units[lun / 64] &= ~(UINT64_C(1) << lun % 64);
    initiator_tell(rt, session);
}

void iscsi_session_check(struct rt *rt, const struct iscsi_session *session)
{
    uint32_t loose = 0, free = 0;
    for (const struct initiator_task *task = session->free; task != NULL; task = task->next) {
        RT_ASSERT(rt, task->state == INITIATOR_FREE && task->uses == 0);
        free++;
    }
    for (uint32_t i = 0; i < INITIATOR_TASKS; i++) {
        const struct initiator_task *task = &session->tasks[i];
        RT_ASSERT(rt, !task->loose || (!task->awaited && task->changes));
        RT_ASSERT(rt, task->tag % INITIATOR_TASKS == i);
        RT_ASSERT(rt, i < session->tasks_used || task->state == INITIATOR_FREE);
        loose += task->loose;
        free -= task->state == INITIATOR_FREE;
    }
    RT_ASSERT(rt, free == 0);
    RT_ASSERT(rt, loose == session->loose);
    RT_ASSERT(rt, (session->tsih != 0) || initiator_choose(session) == NULL);
}

/* ---- open and close -------------------------------------------------------------------------------------------------------------------------- */

static void set_defaults(struct iscsi_session_options *options)
{
    rt_time *const times[] = {&options->login_timeout_ns, &options->command_timeout_ns,
                              &options->ping_interval_ns, &options->ping_timeout_ns,
                              &options->recovery_ns};
    static const uint8_t seconds[] = {15, 30, 5, 5, 120};
    for (uint32_t i = 0; i < sizeof seconds; i++) {
        if (*times[i] == 0) {
            *times[i] = seconds[i] * SECOND;
        }
    }
}

static bool is_valid(const struct iscsi_session_options *options)
{
    const struct iscsi_secret *secrets[] = {&options->chap, &options->target};
    for (uint32_t i = 0; i < 2; i++) {
        if (secrets[i]->user != NULL && strlen(secrets[i]->secret) < 12) {
            return false; /* 9.2.1 */
        }
    }
    return options->initiator_name != NULL && options->initiator_name[0] != 0 &&
           strlen(options->initiator_name) < ISCSI_NAME_BYTES &&
           (options->target_name == NULL || strlen(options->target_name) < ISCSI_NAME_BYTES) &&
           options->portal_count > 0 && options->portal_count <= INITIATOR_CONNECTIONS_MAX &&
           options->error_recovery_level <= 2 &&
           (options->target.user == NULL || options->chap.user != NULL);
}

static void free_session(struct rt *rt, struct iscsi_session *session)
{
    for (uint32_t i = 0; i < session->connection_count; i++) {
        struct initiator_connection *connection = session->connections[i];
        if (connection == NULL) {
            continue;
        }
        RT_ASSERT(rt, connection->stream == NULL);
        iscsi_output_empty(rt, &connection->output[0], initiator_unuse, session);
        iscsi_output_empty(rt, &connection->output[1], initiator_unuse, session);
        rt_release_all(rt, &connection->arrived);
        rt_free(rt, connection);
    }
    for (uint32_t i = 0; i < INITIATOR_TASKS; i++) {
        rt_release_all(rt, &session->tasks[i].out);
        rt_release_all(rt, &session->tasks[i].in);
    }
    rt_free(rt, session);
}

static struct iscsi_session *new_session(struct rt *rt, const struct iscsi_session_options *options)
{
    struct iscsi_session *session = rt_alloc(rt, sizeof *session);
    if (session == NULL) {
        return NULL;
    }
    session->options = *options;
    set_defaults(&session->options);
    session->state = ISCSI_RECOVERS;
    session->cmd_sn = 1;
    session->connection_count = options->target_name != NULL ? options->portal_count : 1;
    for (uint32_t i = INITIATOR_TASKS; i-- > 0;) {
        session->tasks[i].tag = i;
        session->tasks[i].next = session->free;
        session->free = &session->tasks[i];
    }
    for (uint32_t i = 0; i < session->connection_count; i++) {
        struct initiator_connection *connection = rt_alloc(rt, sizeof *connection);
        if (connection == NULL) {
            free_session(rt, session);
            return NULL;
        }
        connection->session = session;
        connection->cid = (uint16_t)(i + 1);
        connection->portal = options->portals[i];
        session->connections[i] = connection;
    }
    return session;
}

/* One connection logs in here, so that the caller hears why it cannot; the others do it by themselves. */
RT_BLOCKS static enum rt_error first_login(struct rt *rt, struct iscsi_session *session,
                                           const char **why)
{
    enum rt_error first = RT_OK;
    for (uint32_t i = 0; i < session->connection_count; i++) {
        const char *reason = NULL;
        enum rt_error err = initiator_login(rt, session->connections[i], &reason);
        if (err == RT_OK) {
            return RT_OK;
        }
        if (first == RT_OK) {
            first = err;
            *why = reason;
        }
    }
    return first == RT_NOT_FOUND ? RT_REFUSED : first;
}

/* Ends all tasks of the session's own, and the session. */
RT_BLOCKS static void end(struct rt *rt, struct iscsi_session *session)
{
    session->closing = true;
    struct rt_task *own[1 + 2 * INITIATOR_CONNECTIONS_MAX] = {session->keeper};
    uint32_t count = 1;
    for (uint32_t i = 0; i < session->connection_count; i++) {
        initiator_break(rt, session->connections[i]);
        own[count++] = session->connections[i]->reader;
        own[count++] = session->connections[i]->writer;
    }
    for (uint32_t i = 0; i < count; i++) {
        if (own[i] != NULL) {
            rt_cancel(rt, own[i]);
        }
    }
    initiator_end_all(rt, session, NULL, session->cmd_sn, RT_CANCELLED);
    initiator_tell(rt, session);
    bool is_cancelled = false;
    for (uint32_t i = 0; i < count; i++) {
        is_cancelled |= own[i] != NULL && rt_join(rt, own[i], RT_FOREVER) != RT_OK;
    }
    while (session->users > 0 && !is_cancelled) {
        is_cancelled = rt_wait(rt, &session->changed, RT_FOREVER) != RT_OK;
    }
    if (!is_cancelled) { /* else others still refer to it: it ends with the node */
        free_session(rt, session);
    }
}

enum rt_error iscsi_session_open(struct rt *rt, const struct iscsi_session_options *options,
                                 struct iscsi_session **out, const char **why)
{
    *why = "the options of the session are not valid";
    if (!is_valid(options)) {
        return RT_INVALID;
    }
    *why = "there is no memory for a session";
    struct iscsi_session *session = new_session(rt, options);
    if (session == NULL) {
        return RT_NO_MEMORY;
    }
    enum rt_error err = first_login(rt, session, why);
    for (uint32_t i = 0; i < session->connection_count && err == RT_OK; i++) {
        err = initiator_start(rt, session->connections[i]);
    }
    if (err == RT_OK) {
        err = rt_spawn(rt, "iSCSI keeper", initiator_keep, session, &session->keeper);
    }
    if (err != RT_OK) {
        end(rt, session);
        return err;
    }
    *out = session;
    *why = "";
    return RT_OK;
}

void iscsi_session_close(struct rt *rt, struct iscsi_session *session, rt_time deadline)
{
    initiator_log_out(rt, session, deadline);
    end(rt, session);
}
