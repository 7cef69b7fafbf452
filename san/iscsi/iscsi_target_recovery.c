#include "san/iscsi/iscsi_target_parts.h"

#include <string.h>

static uint32_t level_of(const struct target_session *session)
{
    return session->agreed.of[ISCSI_KEY_RECOVERY_LEVEL];
}

/* ---- acknowledgements ------------------------------------------------------------------------------------------------------------------- */

void target_acknowledge(struct rt *rt, struct target_connection *connection, uint32_t exp_stat_sn)
{
    struct target_session *session = connection->session;
    if (!iscsi_sn_before(connection->acknowledged, exp_stat_sn) ||
        iscsi_sn_before(connection->stat_sn, exp_stat_sn)) {
        return; /* nothing new, or of statuses that never were */
    }
    connection->acknowledged = exp_stat_sn;
    while (connection->answered != NULL &&
           iscsi_sn_before(iscsi_stat_sn(connection->answered->reply), exp_stat_sn)) {
        struct target_request *request = connection->answered;
        connection->answered = request->next;
        target_settle(rt, session, request);
    }
}

/* ---- SNACK: 11.16 ------------------------------------------------------------------------------------------------------------------------ */

static bool is_answered_on(const struct target_request *request,
                           const struct target_connection *connection)
{
    return request->state == TARGET_ANSWERED && request->connection == connection &&
           !request->dropped;
}

/* Sends an answer again that has its number. While that goes on, it may be acknowledged: it stays until the end. */
RT_BLOCKS static void repeat(struct rt *rt, struct target_connection *connection,
                             struct target_request *request, uint32_t data_sn)
{
    request->writing++;
    if (iscsi_opcode(request->reply) == ISCSI_RESPONSE) {
        (void)target_command_send(rt, connection, request, data_sn);
    } else {
        (void)target_send_reply(rt, connection, request);
    }
    request->writing--;
    target_settle(rt, connection->session, request);
}

/* Statuses from `first` on; a length of 0 asks for all that are not acknowledged. False: one of them is not there any more. */
RT_BLOCKS static bool repeat_statuses(struct rt *rt, struct target_connection *connection,
                                      uint32_t first, uint32_t length)
{
    struct target_session *session = connection->session;
    if (length == 0) {
        first = first != 0 ? first : connection->acknowledged;
        length = connection->stat_sn - first;
    }
    if (iscsi_sn_before(first, connection->acknowledged) ||
        iscsi_sn_before(connection->stat_sn, first + length)) {
        return false;
    }
    for (uint32_t sn = first; sn != first + length && !connection->closed; sn++) {
        struct target_request *found = NULL;
        for (uint32_t i = 0; i < session->request_count && found == NULL; i++) {
            struct target_request *request = &session->requests[i];
            if (is_answered_on(request, connection) && iscsi_stat_sn(request->reply) == sn) {
                found = request;
            }
        }
        if (found == NULL) {
            return false;
        }
        repeat(rt, connection, found, UINT32_MAX); /* without its data */
    }
    return true;
}

/* Data-In or R2T of one task. */
RT_BLOCKS static bool repeat_data(struct rt *rt, struct target_session *session,
                                  struct target_connection *connection, const uint8_t *header)
{
    uint32_t tag = iscsi_task_tag(header);
    for (uint32_t i = 0; i < session->request_count; i++) {
        struct target_request *request = &session->requests[i];
        if (iscsi_task_tag(request->header) != tag || request->connection != connection) {
            continue;
        }
        if (is_answered_on(request, connection) && request->in_bytes > 0) {
            repeat(rt, connection, request, iscsi_run_first(header));
            return true;
        }
        if (request->state == TARGET_RUNNING && request->sequence_open && request->r2t_sn > 0) {
            request->sequence_open = false; /* its worker asks again for what has not come */
            request->r2t_sn--;
            rt_signal(rt, &request->arrived);
            return true;
        }
    }
    return false;
}

/* 11.16.1: the initiator takes shorter PDUs than before, and wants all data anew, cut to its new length. */
RT_BLOCKS static bool repeat_cut_anew(struct rt *rt, struct target_session *session,
                                      struct target_connection *connection, const uint8_t *header)
{
    for (uint32_t i = 0; i < session->request_count; i++) {
        struct target_request *request = &session->requests[i];
        if (iscsi_task_tag(request->header) == iscsi_task_tag(header) &&
            is_answered_on(request, connection) && request->in_bytes > 0) {
            iscsi_set_snack_tag(request->reply, iscsi_snack_tag(header));
            repeat(rt, connection, request, 0);
            return true;
        }
    }
    return false;
}

void target_snack(struct rt *rt, struct target_session *session, struct target_request *request)
{
    struct target_connection *connection = request->connection;
    const uint8_t *header = request->header;
    bool done = connection == NULL;
    enum iscsi_reject_reason reason = ISCSI_REJECT_SNACK;
    switch (done ? ISCSI_SNACK_DATA_ACK : header[ISCSI_AT_FLAGS] & 0x0f) {
    case ISCSI_SNACK_DATA:
        done = repeat_data(rt, session, connection, header);
        break;
    case ISCSI_SNACK_STATUS:
        done = repeat_statuses(rt, connection, iscsi_run_first(header), iscsi_run_length(header));
        break;
    case ISCSI_SNACK_DATA_ACK:
        reason = ISCSI_REJECT_DATA_ACK; /* we never ask for one */
        break;
    case ISCSI_SNACK_R_DATA:
        done = repeat_cut_anew(rt, session, connection, header);
        break;
    default:
        reason = ISCSI_REJECT_PROTOCOL;
        break;
    }
    if (done) {
        target_drop(rt, session, request);
        return;
    }
    request->refusal = (uint8_t)reason;
    target_manage_run(rt, session, request);
}

/* ---- connections that end ------------------------------------------------------------------------------------------------------------------ */

static bool has_connection(const struct target_session *session)
{
    const struct target_connection *connection = session->connections;
    while (connection != NULL && connection->closed) {
        connection = connection->next;
    }
    return connection != NULL;
}

/* 4.2.2.1, allegiance: the tasks of a lost connection belong to none, until the initiator says where to go on. */
static void orphan(struct rt *rt, struct target_session *session,
                   struct target_connection *connection)
{
    connection->answered = NULL;
    for (uint32_t i = 0; i < session->request_count; i++) {
        struct target_request *request = &session->requests[i];
        if (request->connection != connection || request->state == TARGET_FREE) {
            continue; /* a free one is being read, and its reader gives it back */
        }
        request->lost_at = rt_now(rt);
        request->numbered = false;
        request->sequence_open = false; /* what has not come is asked for on the next connection */
        if (request->state != TARGET_ANSWERED) {
            request->connection = NULL;
            rt_signal_all(rt, &request->arrived);
        } else if (!request->dropped && iscsi_opcode(request->reply) == ISCSI_RESPONSE) {
            request->connection = NULL;
            scsi_show(session->target->options.device, SCSI_UNHEARD, &request->command);
            target_move(rt, request, TARGET_PARKED);
        } else {
            request->dropped = true;
            target_settle(rt, session, request);
        }
    }
}

/* The commands of a connection that was logged out end with it: 11.14.1. */
RT_BLOCKS static void abort_tasks(struct rt *rt, struct target_session *session,
                                  const struct target_connection *connection)
{
    for (uint32_t i = 0; i < session->request_count && !session->ending; i++) {
        struct target_request *request = &session->requests[i];
        bool runs = request->state == TARGET_READY || request->state == TARGET_RUNNING;
        if (request->connection == connection && runs && request->begun) {
            (void)scsi_manage(rt, session->nexus, SCSI_ABORT_TASK, request->command.lun,
                              request->command.tag);
            rt_signal_all(rt, &request->arrived);
        }
    }
}

void target_close(struct rt *rt, struct target_connection *connection, bool aborts)
{
    struct target_session *session = connection->session;
    if (aborts) {
        abort_tasks(rt, session, connection);
    }
    if (connection->closed) {
        return;
    }
    connection->closed = true;
    rt_close(rt, connection->stream);
    rt_signal_all(rt, &connection->written);
    if (!connection->writing) {
        target_forget_output(rt, connection);
    }
    orphan(rt, session, connection);
    if (has_connection(session)) {
        return;
    }
    session->lost_at = rt_now(rt);
    if (aborts || level_of(session) < 2) {
        target_end(rt, session);
    }
}

void target_lost(struct rt *rt, struct target_connection *connection, const char *why)
{
    struct target_session *session = connection->session;
    if (connection->closed) {
        return;
    }
    if (why != NULL) {
        target_say(session->target, session->initiator, connection->peer, why);
    }
    if (level_of(session) < 2) { /* 7.1.1: only level 2 survives a connection */
        target_end(rt, session);
    } else {
        target_close(rt, connection, false);
    }
}

void target_depart(struct rt *rt, struct target_connection *connection)
{
    if (connection->leaves == TARGET_LEAVES_SESSION) {
        target_end(rt, connection->session);
    } else {
        target_close(rt, connection, connection->leaves == TARGET_LEAVES);
    }
}

/* ---- going on elsewhere: 7.2.2 --------------------------------------------------------------------------------------------------------------- */

enum iscsi_task_answer target_reassign(struct rt *rt, struct target_session *session,
                                       const struct target_request *by)
{
    struct target_request *request = target_find(session, iscsi_referenced_tag(by->header));
    if (level_of(session) < 2) {
        return ISCSI_TASK_NO_REASSIGN;
    }
    if (request == NULL || by->connection == NULL) {
        return ISCSI_TASK_UNKNOWN;
    }
    if (request->connection != NULL) {
        return ISCSI_TASK_STILL_ALLEGIANT;
    }
    request->connection = by->connection;
    request->r2t_sn = iscsi_data_sn(by->header); /* ExpDataSN: what it expects next */
    request->first_data_sn = iscsi_data_sn(by->header);
    rt_signal_all(rt, &request->arrived);
    return ISCSI_TASK_COMPLETE;
}

void target_resume(struct rt *rt, struct target_session *session, uint32_t task_tag)
{
    struct target_request *request = target_find(session, task_tag);
    if (request != NULL && request->state == TARGET_PARKED && request->connection != NULL) {
        target_move(rt, request, TARGET_RUNNING);
        target_answer(rt, session, request);
    }
}

/* ---- the keeper --------------------------------------------------------------------------------------------------------------------------------- */

/* 11.19: a NOP-In that wants an answer. */
RT_BLOCKS static void ask(struct rt *rt, struct target_connection *connection)
{
    struct target_pdu pdu = {.header = {ISCSI_NOP_IN, ISCSI_FINAL}};
    iscsi_set_task_tag(pdu.header, ISCSI_NO_TAG);
    iscsi_set_transfer_tag(pdu.header, 1);
    connection->asked = true;
    connection->heard_at = rt_now(rt);
    if (target_put(rt, connection, &pdu)) {
        target_flush(rt, connection);
    }
}

/* Tasks whose connection is gone for too long are nobody's any more. */
RT_BLOCKS static void give_up_orphans(struct rt *rt, struct target_session *session,
                                      rt_time retained_ns)
{
    for (uint32_t i = 0; i < session->requests_used && !session->ending; i++) {
        struct target_request *request = &session->requests[i];
        if (request->connection != NULL || rt_now(rt) - request->lost_at <= retained_ns) {
            continue;
        }
        if (request->state == TARGET_PARKED) {
            target_drop(rt, session, request);
        } else if (request->state == TARGET_RUNNING && request->begun) {
            (void)scsi_manage(rt, session->nexus, SCSI_ABORT_TASK, request->command.lun,
                              request->command.tag);
            rt_signal_all(rt, &request->arrived);
        }
    }
}

/* One connection at a time: while it is asked, others may come and go. */
RT_BLOCKS static void look_for_silence(struct rt *rt, struct target_session *session)
{
    for (struct target_connection *c = session->connections; c != NULL; c = c->next) {
        if (c->closed || rt_now(rt) - c->heard_at < TARGET_SILENCE_NS) {
            continue;
        }
        if (c->asked) {
            target_lost(rt, c, "does not answer any more");
        } else {
            ask(rt, c);
        }
        return;
    }
}

/* Below level 2 no task waits to be reassigned, so only silence has to be found in time. */
static rt_time plan_look(struct target_session *session, rt_time now)
{
    rt_time heard_at = now;
    for (const struct target_connection *c = session->connections; c != NULL; c = c->next) {
        heard_at = c->heard_at < heard_at ? c->heard_at : heard_at;
    }
    rt_time steps = (heard_at + TARGET_SILENCE_NS - now) / TARGET_KEEPER_NS;
    bool may_rest = level_of(session) < 2 && has_connection(session) && steps > 1;
    session->next_step = now + TARGET_KEEPER_NS;
    return now + (may_rest ? steps : 1) * TARGET_KEEPER_NS;
}

void target_heard(struct rt *rt, struct target_connection *connection)
{
    struct target_session *session = connection->session;
    rt_time now = rt_now(rt);
    connection->heard_at = now;
    connection->asked = false;
    if (now < session->next_step) {
        return;
    }
    rt_time look = plan_look(session, now - (now - session->next_step) % TARGET_KEEPER_NS);
    if (look > session->next_step) {
        rt_move_deadline(rt, &session->ended, NULL, look);
    }
}

void target_keep(struct rt *rt, void *context)
{
    struct target_session *session = context;
    struct iscsi_target *target = session->target;
    const struct iscsi_parameters *agreed = &session->agreed;
    rt_time retained_ns = INT64_C(1000000000) * (agreed->of[ISCSI_KEY_TIME_TO_WAIT] +
                                                 agreed->of[ISCSI_KEY_TIME_TO_RETAIN]);
    while (!session->ending &&
           rt_wait(rt, &session->ended, plan_look(session, rt_now(rt))) == RT_TIMED_OUT) {
        if (has_connection(session)) {
            give_up_orphans(rt, session, retained_ns);
            look_for_silence(rt, session);
        } else if (rt_now(rt) - session->lost_at > retained_ns) {
            target_end(rt, session);
        }
    }
    target_leave(rt, session);
    target_task_ends(rt, target);
}
