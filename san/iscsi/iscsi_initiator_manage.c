#include "san/iscsi/iscsi_initiator_parts.h"

#include <string.h>

#define KEEPER_SHARE 16 /* it looks at most so many times in the time of a command */

/* ---- questions with one answer -------------------------------------------------------------------------------------------------------------- */

struct initiator_task *initiator_ask(struct rt *rt, struct iscsi_session *session,
                                     struct initiator_connection *connection,
                                     const uint8_t header[ISCSI_HEADER_BYTES], const char *text,
                                     uint32_t text_length, rt_time deadline, enum rt_error *err)
{
    struct initiator_task *task = NULL;
    const struct iscsi_segment data = {.small = (const uint8_t *)text, .length = text_length};
    *err = initiator_take(rt, session, deadline, &task);
    if (*err != RT_OK) {
        return NULL;
    }
    memcpy(task->header, header, ISCSI_HEADER_BYTES);
    iscsi_set_task_tag(task->header, task->tag);
    *err = initiator_make_room(rt, connection, &data, deadline);
    if (*err == RT_OK) {
        task->connection = connection;
        connection->task_count++;
        initiator_move(rt, task, INITIATOR_SENT);
        initiator_put(rt, connection, task->header, &data, task);
    }
    while (*err == RT_OK && task->state != INITIATOR_ENDED) {
        initiator_name_awaited(rt, session, task);
        *err = rt_wait(rt, &task->changed, deadline);
    }
    if (task->state != INITIATOR_ENDED) {
        initiator_end(rt, session, task, *err); /* what still comes is not known any more */
    } else {
        *err = task->error;
    }
    if (*err != RT_OK) {
        initiator_leave(rt, session, task);
        return NULL;
    }
    return task;
}

void initiator_log_out(struct rt *rt, struct iscsi_session *session, rt_time deadline)
{
    uint8_t header[ISCSI_HEADER_BYTES] = {ISCSI_LOGOUT | ISCSI_IMMEDIATE,
                                          ISCSI_FINAL | ISCSI_CLOSE_SESSION};
    struct initiator_connection *connection = initiator_choose(session);
    enum rt_error err = RT_OK;
    if (connection != NULL) {
        struct initiator_task *task =
            initiator_ask(rt, session, connection, header, NULL, 0, deadline, &err);
        if (task != NULL) {
            initiator_leave(rt, session, task);
        }
    }
}

/* ---- task management: 11.5 ------------------------------------------------------------------------------------------------------------------- */

/* The target's answer, or 0xffff where there is none in time. `named`: the task that it is about, or NULL. */
RT_BLOCKS static uint16_t ask_to_manage(struct rt *rt, struct iscsi_session *session,
                                        struct initiator_connection *connection,
                                        enum iscsi_task_function function, uint64_t lun,
                                        const struct initiator_task *named, rt_time deadline,
                                        enum rt_error *err)
{
    RT_REACHED("the initiator sends a task management request");
    uint8_t header[ISCSI_HEADER_BYTES] = {ISCSI_TASK | ISCSI_IMMEDIATE,
                                          (uint8_t)(ISCSI_FINAL | function)};
    iscsi_set_lun(header, lun);
    iscsi_set_referenced_tag(header, named != NULL ? named->tag : ISCSI_NO_TAG);
    if (named != NULL) {
        iscsi_set_ref_cmd_sn(header, iscsi_cmd_sn(named->header));
    }
    struct initiator_task *task =
        initiator_ask(rt, session, connection, header, NULL, 0, deadline, err);
    if (task == NULL) {
        return 0xffff;
    }
    uint8_t answer = task->reply[ISCSI_AT_RESPONSE];
    initiator_leave(rt, session, task);
    return answer;
}

static enum scsi_management_answer answer_of(uint16_t answer)
{
    switch (answer) {
    case ISCSI_TASK_COMPLETE:
        return SCSI_DONE;
    case ISCSI_TASK_UNKNOWN:
        return SCSI_NO_TASK;
    case ISCSI_TASK_NO_LUN:
        return SCSI_NO_UNIT;
    case ISCSI_TASK_SUCCEEDED:
        return SCSI_SUCCEEDED;
    case ISCSI_TASK_NOT_SUPPORTED:
        return SCSI_NOT_SUPPORTED;
    default:
        return SCSI_REJECTED;
    }
}

RT_BLOCKS static enum rt_error manage(struct rt *rt, struct iscsi_session *session,
                                      enum scsi_management function, uint64_t lun,
                                      enum scsi_management_answer *answer, rt_time deadline)
{
    static const enum iscsi_task_function functions[] = {
        [SCSI_ABORT_TASK_SET] = ISCSI_ABORT_TASK_SET,
        [SCSI_CLEAR_ACA] = ISCSI_CLEAR_ACA,
        [SCSI_CLEAR_TASK_SET] = ISCSI_CLEAR_TASK_SET,
        [SCSI_LOGICAL_UNIT_RESET] = ISCSI_LOGICAL_UNIT_RESET,
        [SCSI_TARGET_RESET] = ISCSI_TARGET_WARM_RESET,
        [SCSI_NEXUS_RESET] = ISCSI_NEXUS_RESET,
        [SCSI_QUERY_TASK_SET] = ISCSI_QUERY_TASK_SET,
        [SCSI_QUERY_EVENT] = ISCSI_QUERY_ASYNC_EVENT,
    };
    struct initiator_connection *connection;
    enum rt_error err = RT_OK;
    while ((connection = initiator_choose(session)) == NULL) {
        err = session->state == ISCSI_FAILED ? RT_RESET : initiator_wait(rt, session, deadline);
        if (err != RT_OK) {
            return err;
        }
    }
    uint32_t before = session->cmd_sn;
    uint64_t unit = initiator_lun(lun);
    uint16_t code =
        ask_to_manage(rt, session, connection, functions[function], unit, NULL, deadline, &err);
    if (err != RT_OK) {
        return err;
    }
    *answer = answer_of(code);
    bool ends_all = function == SCSI_TARGET_RESET || function == SCSI_NEXUS_RESET;
    if (*answer == SCSI_DONE &&
        (ends_all || function == SCSI_ABORT_TASK_SET || function == SCSI_CLEAR_TASK_SET ||
         function == SCSI_LOGICAL_UNIT_RESET)) {
        initiator_end_all(rt, session, ends_all ? NULL : &unit, before, RT_RESET);
    }
    return RT_OK;
}

enum rt_error iscsi_manage(struct rt *rt, struct iscsi_session *session,
                           enum scsi_management function, uint64_t lun,
                           enum scsi_management_answer *answer, rt_time deadline)
{
    if (function == SCSI_ABORT_TASK || function == SCSI_QUERY_TASK) {
        return RT_INVALID; /* which task a command is, only the session knows */
    }
    session->users++;
    enum rt_error err = manage(rt, session, function, lun, answer, deadline);
    initiator_done(rt, session);
    return err;
}

/* ---- the keeper ---------------------------------------------------------------------------------------------------------------------------------- */

/* A command whose time is over, or that nobody waits for: it is aborted, then the unit reset, then the session made anew. */
RT_BLOCKS static void put_an_end_to(struct rt *rt, struct iscsi_session *session,
                                    struct initiator_task *task)
{
    struct initiator_connection *connection = task->connection;
    uint32_t tag = task->tag, before = session->cmd_sn;
    uint64_t lun = iscsi_lun(task->header);
    enum rt_error err = RT_OK;
    if (connection == NULL) { /* it waits for being sent again, and the target for its number */
        connection = initiator_choose(session);
    }
    uint16_t answer = ask_to_manage(rt, session, connection, ISCSI_ABORT_TASK, lun, task,
                                    rt_now(rt) + session->options.ping_timeout_ns, &err);
    if (task->tag != tag || task->state == INITIATOR_ENDED || task->state == INITIATOR_FREE ||
        task->orphan || session->closing) {
        return;
    }
    if (answer == ISCSI_TASK_COMPLETE || answer == ISCSI_TASK_UNKNOWN) {
        initiator_end(rt, session, task, RT_TIMED_OUT);
        return;
    }
    connection = initiator_choose(session);
    if (connection != NULL) {
        answer = ask_to_manage(rt, session, connection, ISCSI_LOGICAL_UNIT_RESET, lun, NULL,
                               rt_now(rt) + session->options.ping_timeout_ns, &err);
    }
    if (answer == ISCSI_TASK_COMPLETE) {
        initiator_end_all(rt, session, &lun, before, RT_TIMED_OUT);
    } else if (!session->closing) {
        initiator_forget(rt, session);
    }
}

static bool is_overdue(struct rt *rt, const struct iscsi_session *session,
                       const struct initiator_task *task)
{
    if (iscsi_opcode(task->header) != ISCSI_COMMAND) {
        return false; /* whoever asked waits for it, and not for ever */
    }
    if (task->state == INITIATOR_WAITING) {
        return !task->awaited;
    }
    return task->state == INITIATOR_SENT && !task->orphan &&
           (!task->awaited || rt_now(rt) - task->sent_at > session->options.command_timeout_ns);
}

/* 11.9.1: the target wants a connection to be logged out. Its commands may end before. */
RT_BLOCKS static void log_out_leaving(struct rt *rt, struct iscsi_session *session)
{
    uint8_t header[ISCSI_HEADER_BYTES] = {ISCSI_LOGOUT | ISCSI_IMMEDIATE,
                                          ISCSI_FINAL | ISCSI_CLOSE_CONNECTION};
    for (uint32_t i = 0; i < session->connection_count; i++) {
        struct initiator_connection *connection = session->connections[i];
        enum rt_error err = RT_OK;
        if (!connection->up || !connection->leaves || connection->task_count > 0) {
            continue;
        }
        iscsi_set_cid(header, connection->cid);
        struct initiator_task *task =
            initiator_ask(rt, session, connection, header, NULL, 0,
                          rt_now(rt) + session->options.ping_timeout_ns, &err);
        if (task != NULL) {
            initiator_leave(rt, session, task);
        }
        initiator_break(rt, connection);
    }
}

static rt_time keeper_step(const struct iscsi_session *session)
{
    return (session->options.command_timeout_ns + KEEPER_SHARE - 1) / KEEPER_SHARE;
}

/* A healthy session needs no look before its oldest command, or one that is sent now, can be overdue. All trouble calls the keeper. */
static rt_time plan_look(struct iscsi_session *session, rt_time now)
{
    rt_time oldest = now, timeout_ns = session->options.command_timeout_ns;
    bool is_healthy = session->state == ISCSI_LOGGED_IN;
    for (uint32_t i = 0; i < session->connection_count; i++) {
        is_healthy &= session->connections[i]->up && !session->connections[i]->leaves;
    }
    for (uint32_t i = 0; i < session->tasks_used; i++) {
        const struct initiator_task *task = &session->tasks[i];
        if (task->state == INITIATOR_WAITING || task->state == INITIATOR_SENT) {
            is_healthy &= task->awaited && !task->orphan;
            oldest = task->sent_at < oldest ? task->sent_at : oldest;
        }
    }
    rt_time step_ns = keeper_step(session);
    rt_time steps = (timeout_ns - (now - oldest)) / step_ns;
    session->next_step = now + step_ns;
    return now + (is_healthy && steps > 1 ? steps : 1) * step_ns;
}

void initiator_put_off_keeper(struct rt *rt, struct iscsi_session *session)
{
    rt_time now = rt_now(rt);
    rt_time look = plan_look(session, now - (now - session->next_step) % keeper_step(session));
    if (look > session->next_step) {
        rt_move_deadline(rt, &session->overdue, session->keeper, look);
    }
}

void initiator_keep(struct rt *rt, void *context)
{
    struct iscsi_session *session = context;
    const struct iscsi_session_options *options = &session->options;
    while (session->called ||
           rt_wait(rt, &session->overdue, plan_look(session, rt_now(rt))) != RT_CANCELLED) {
        if (session->closing) {
            return;
        }
        session->called = false;
        if (session->state == ISCSI_RECOVERS &&
            rt_now(rt) - session->broken_at > options->recovery_ns) {
            initiator_fail(rt, session);
        }
        log_out_leaving(rt, session);
        initiator_reassign(rt, session);
        for (uint32_t i = 0; i < session->tasks_used && initiator_choose(session) != NULL; i++) {
            if (is_overdue(rt, session, &session->tasks[i])) {
                put_an_end_to(rt, session, &session->tasks[i]);
            }
        }
    }
}
