#include "san/iscsi/iscsi_initiator_parts.h"

#include <string.h>

/* ---- StatSN: 4.2.2.2 ---------------------------------------------------------------------------------------------------------------------- */

/* A status of that number has come. On a stream none is missing, so one that comes again was asked for. False: the target has lost count. */
static bool count_status(struct initiator_connection *connection, const uint8_t *header)
{
    uint32_t sn = iscsi_stat_sn(header);
    if (sn == connection->exp_stat_sn) {
        connection->exp_stat_sn++;
        return true;
    }
    return iscsi_sn_before(sn, connection->exp_stat_sn) && connection->held > 0;
}

/* 11.16: asks for something again; until it is there, its status is not acknowledged. False: there is no way to recover from this. */
static bool ask_again(struct rt *rt, struct initiator_connection *connection,
                      struct initiator_task *task, enum iscsi_snack what, uint32_t stat_sn)
{
    RT_REACHED("the initiator needs a PDU again");
    const struct iscsi_segment none = {0};
    uint8_t header[ISCSI_HEADER_BYTES] = {ISCSI_SNACK, (uint8_t)(ISCSI_FINAL | what)};
    bool of_data = what == ISCSI_SNACK_DATA;
    if (connection->session->agreed.of[ISCSI_KEY_RECOVERY_LEVEL] == 0 || task->held ||
        !initiator_has_room(connection, &none)) {
        return false;
    }
    if (connection->held++ == 0) {
        connection->held_stat_sn = stat_sn;
    }
    task->held = true;
    iscsi_set_lun(header, of_data ? iscsi_lun(task->header) : 0);
    iscsi_set_task_tag(header, of_data ? task->tag : ISCSI_NO_TAG);
    iscsi_set_transfer_tag(header, ISCSI_NO_TAG);
    iscsi_set_run_first(header, of_data ? task->data_sn : stat_sn);
    iscsi_set_run_length(header, of_data ? 0 : 1);
    initiator_put(rt, connection, header, &none, NULL);
    return true;
}

/* The task has its answer. */
static void finish(struct rt *rt, struct initiator_connection *connection,
                   struct initiator_task *task, const uint8_t *header)
{
    memcpy(task->reply, header, ISCSI_HEADER_BYTES);
    if (task->held) {
        RT_ASSERT(rt, connection->held > 0);
        connection->held--;
    }
    initiator_end(rt, connection->session, task, RT_OK);
}

/* ---- SCSI ----------------------------------------------------------------------------------------------------------------------------------- */

/* The data segment of the present PDU into `out`. False: the connection broke. */
RT_BLOCKS static bool read_data(struct rt *rt, struct initiator_connection *connection,
                                struct rt_slices *out, bool *intact)
{
    return iscsi_read_data(rt, connection->stream, connection->data_digest,
                           iscsi_data_length(connection->header), out, intact) == RT_OK;
}

/* The status that comes with the last data, or alone. */
static bool take_status(struct rt *rt, struct initiator_connection *connection,
                        struct initiator_task *task)
{
    const uint8_t *header = connection->header;
    if (!count_status(connection, header)) {
        return false;
    }
    if (task == NULL) {
        RT_REACHED("a status arrives for a command that has ended");
        return true; /* of a command that has ended: it was aborted while its answer was on the way */
    }
    if (task->damaged) {
        task->damaged = false;
        return ask_again(rt, connection, task, ISCSI_SNACK_DATA, iscsi_stat_sn(header));
    }
    finish(rt, connection, task, header);
    return true;
}

/* 11.7. Data comes in order (DataPDUInOrder, DataSequenceInOrder). */
RT_BLOCKS static bool take_data_in(struct rt *rt, struct initiator_connection *connection)
{
    const uint8_t *header = connection->header;
    struct initiator_task *task = initiator_find(connection->session, iscsi_task_tag(header));
    uint32_t length = iscsi_data_length(header), first = 0;
    bool intact = true;
    if (task != NULL) {
        first = task->in.count;
        if (!task->damaged && (iscsi_data_sn(header) != task->data_sn ||
                               iscsi_buffer_offset(header) != task->received ||
                               length > task->in_length - task->received)) {
            return false; /* more than was asked for, or not what follows */
        }
    }
    struct rt_slices *out = task != NULL && !task->damaged ? &task->in : &connection->arrived;
    if (task != NULL) {
        task->uses++; /* while this waits, the task may end, but not go (N5) */
    }
    bool there = read_data(rt, connection, out, &intact);
    if (task != NULL) {
        RT_ASSERT(rt, task->state != INITIATOR_FREE); /* N5 */
        bool has_ended = task->state != INITIATOR_SENT;
        initiator_unuse(rt, connection->session, task);
        task = has_ended ? NULL : task;
    }
    if (!there) {
        return false;
    }
    if (task != NULL && out == &task->in) {
        if (intact) {
            task->received += length;
            task->data_sn++;
        } else {
            while (task->in.count > first) {
                rt_page_unref(rt, task->in.items[--task->in.count].page);
            }
            task->damaged = true;
        }
    }
    return (header[ISCSI_AT_FLAGS] & ISCSI_STATUS) == 0 || take_status(rt, connection, task);
}

/* 11.4 */
RT_BLOCKS static bool take_response(struct rt *rt, struct initiator_connection *connection)
{
    const uint8_t *header = connection->header;
    bool intact = true;
    if (!read_data(rt, connection, &connection->arrived, &intact)) {
        return false;
    }
    struct initiator_task *task = initiator_find(connection->session, iscsi_task_tag(header));
    if (task != NULL && !intact) {
        return count_status(connection, header) &&
               ask_again(rt, connection, task, ISCSI_SNACK_STATUS, iscsi_stat_sn(header));
    }
    if (task != NULL) {
        task->sense_length =
            iscsi_slices_copy(rt, &connection->arrived, task->sense, sizeof task->sense);
    }
    return take_status(rt, connection, task);
}

/* 11.8: the caller's task sends what is asked for. Where nobody waits for the command any more, nobody does. */
static bool take_r2t(struct rt *rt, struct initiator_connection *connection)
{
    const uint8_t *header = connection->header;
    struct initiator_task *task = initiator_find(connection->session, iscsi_task_tag(header));
    uint32_t offset = iscsi_buffer_offset(header), length = iscsi_desired_length(header);
    if (task == NULL) {
        return true;
    }
    if (task->r2t_count >= connection->session->agreed.of[ISCSI_KEY_OUTSTANDING_R2T] ||
        length == 0 || offset > task->out_length || length > task->out_length - offset ||
        iscsi_transfer_tag(header) == ISCSI_NO_TAG) {
        return false;
    }
    task->r2ts[(task->r2t_first + task->r2t_count++) % INITIATOR_R2TS_MAX] =
        (struct initiator_r2t){iscsi_transfer_tag(header), offset, length};
    task->data_sn = iscsi_data_sn(header) + 1;
    rt_signal_all(rt, &task->changed);
    return true;
}

/* ---- the rest ---------------------------------------------------------------------------------------------------------------------------------- */

/* Answers to task management, text and logout. */
RT_BLOCKS static bool take_answer(struct rt *rt, struct initiator_connection *connection)
{
    const uint8_t *header = connection->header;
    bool intact = true;
    if (!read_data(rt, connection, &connection->arrived, &intact) || !intact ||
        !count_status(connection, header)) {
        return false;
    }
    struct initiator_task *task = initiator_find(connection->session, iscsi_task_tag(header));
    if (task == NULL) {
        return true;
    }
    if (iscsi_opcode(task->header) == ISCSI_COMMAND) {
        return false;
    }
    if (!iscsi_slices_move(rt, &task->in, &connection->arrived)) {
        return false;
    }
    finish(rt, connection, task, header);
    return true;
}

/* 11.19: an answer to our ping, or a question of the target's. */
RT_BLOCKS static bool take_ping(struct rt *rt, struct initiator_connection *connection)
{
    const uint8_t *header = connection->header;
    const struct iscsi_segment none = {0};
    bool intact = true;
    if (!read_data(rt, connection, &connection->arrived, &intact)) {
        return false;
    }
    if (iscsi_task_tag(header) != ISCSI_NO_TAG) {
        return count_status(connection, header);
    }
    if (iscsi_transfer_tag(header) != ISCSI_NO_TAG && initiator_has_room(connection, &none)) {
        uint8_t answer[ISCSI_HEADER_BYTES] = {ISCSI_NOP_OUT | ISCSI_IMMEDIATE, ISCSI_FINAL};
        iscsi_set_lun(answer, iscsi_lun(header));
        iscsi_set_task_tag(answer, ISCSI_NO_TAG);
        iscsi_set_transfer_tag(answer, iscsi_transfer_tag(header));
        initiator_put(rt, connection, answer, &none, NULL);
    }
    return true;
}

/* 11.9 */
RT_BLOCKS static bool take_async(struct rt *rt, struct initiator_connection *connection)
{
    struct iscsi_session *session = connection->session;
    const uint8_t *header = connection->header;
    bool intact = true;
    if (!read_data(rt, connection, &connection->arrived, &intact) ||
        !count_status(connection, header)) {
        return false;
    }
    switch (header[ISCSI_AT_ASYNC_EVENT]) {
    case ISCSI_ASYNC_LOGOUT:
    case ISCSI_ASYNC_NEGOTIATE: /* by logging in anew */
        connection->leaves = true;
        initiator_call(rt, session);
        return true;
    case ISCSI_ASYNC_DROP_CONNECTION:
        for (uint32_t i = 0; i < session->connection_count; i++) {
            if (session->connections[i]->cid == iscsi_async_1(header)) {
                initiator_break(rt, session->connections[i]);
            }
        }
        return connection->up;
    case ISCSI_ASYNC_DROP_SESSION:
        initiator_break_all(rt, session);
        return false;
    default: /* sense data: the next command hears of the same as a unit attention */
        return true;
    }
}

/* 11.17: its data is the header of what was rejected. */
RT_BLOCKS static bool take_reject(struct rt *rt, struct initiator_connection *connection)
{
    struct iscsi_session *session = connection->session;
    uint8_t reason = connection->header[ISCSI_AT_RESPONSE], rejected[ISCSI_HEADER_BYTES];
    bool intact = true;
    if (!read_data(rt, connection, &connection->arrived, &intact) || !intact ||
        !count_status(connection, connection->header) ||
        iscsi_slices_copy(rt, &connection->arrived, rejected, sizeof rejected) != sizeof rejected) {
        return false;
    }
    struct initiator_task *task = initiator_find(session, iscsi_task_tag(rejected));
    if (iscsi_opcode(rejected) == ISCSI_DATA_OUT && reason == ISCSI_REJECT_DATA_DIGEST) {
        RT_REACHED("the target rejects data for its digest");
        return session->agreed.of[ISCSI_KEY_RECOVERY_LEVEL] > 0; /* it asks for it again */
    }
    if (task == NULL || iscsi_opcode(task->header) != iscsi_opcode(rejected)) {
        return iscsi_opcode(rejected) != ISCSI_SNACK;
    }
    if (iscsi_opcode(rejected) != ISCSI_COMMAND) {
        initiator_end(rt, session, task, RT_REFUSED);
        return true;
    }
    if (reason != ISCSI_REJECT_DATA_DIGEST || session->agreed.of[ISCSI_KEY_RECOVERY_LEVEL] == 0) {
        return false;
    }
    initiator_send_again(rt, task); /* 7.8: with the same CmdSN */
    return true;
}

static void open_window(struct rt *rt, struct iscsi_session *session, const uint8_t *header)
{
    uint32_t exp = iscsi_exp_cmd_sn(header), max = iscsi_max_cmd_sn(header);
    if (iscsi_sn_before(max, exp - 1)) {
        return; /* 4.2.2.1: both are to be ignored */
    }
    if (iscsi_sn_before(session->exp_cmd_sn, exp)) {
        session->exp_cmd_sn = exp;
    }
    if (iscsi_sn_before(session->max_cmd_sn, max)) {
        session->max_cmd_sn = max;
        if (session->waiting > 0) {
            initiator_changed(rt, session);
        }
    }
}

bool initiator_read(struct rt *rt, struct initiator_connection *connection)
{
    const uint8_t *header = connection->header;
    bool intact;
    rt_release(rt, &connection->arrived);
    if (iscsi_read_header(rt, connection->stream, connection->header_digest, connection->header,
                          &intact) != RT_OK ||
        !intact || iscsi_data_length(header) > ISCSI_RECEIVE_BYTES) {
        return false; /* 7.7: where the next PDU begins is not known any more */
    }
    initiator_heard(rt, connection);
    open_window(rt, connection->session, header);
    switch (iscsi_opcode(header)) {
    case ISCSI_DATA_IN:
        return take_data_in(rt, connection);
    case ISCSI_RESPONSE:
        return take_response(rt, connection);
    case ISCSI_R2T:
        return iscsi_data_length(header) == 0 && take_r2t(rt, connection);
    case ISCSI_TASK_RESPONSE:
    case ISCSI_TEXT_RESPONSE:
    case ISCSI_LOGOUT_RESPONSE:
        return take_answer(rt, connection);
    case ISCSI_NOP_IN:
        return take_ping(rt, connection);
    case ISCSI_ASYNC:
        return take_async(rt, connection);
    case ISCSI_REJECT:
        return take_reject(rt, connection);
    default:
        return false;
    }
}
