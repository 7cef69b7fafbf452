#include "san/iscsi/iscsi_initiator_parts.h"

#include "san/iscsi/iscsi_awaited.h"

#include <string.h>

/* ---- the request ------------------------------------------------------------------------------------------------------------------------- */

static uint8_t attribute_of(enum scsi_attribute attribute)
{
    static const uint8_t codes[] = {[SCSI_SIMPLE] = ISCSI_SIMPLE,
                                    [SCSI_ORDERED] = ISCSI_ORDERED,
                                    [SCSI_HEAD_OF_QUEUE] = ISCSI_HEAD_OF_QUEUE,
                                    [SCSI_ACA] = ISCSI_ACA};
    return codes[attribute];
}

/* SAM-5, "Logical unit numbers": peripheral addressing up to 255, flat space addressing beyond. */
uint64_t initiator_lun(uint64_t lun)
{
    return (lun < 256 ? lun : lun | 0x4000) << 48;
}

static void make_header(struct initiator_task *task, const struct iscsi_command *command)
{
    uint8_t *header = task->header;
    uint32_t beyond = command->cdb_length > 16 ? command->cdb_length - 16 : 0;
    header[0] = ISCSI_COMMAND;
    header[ISCSI_AT_FLAGS] =
        (uint8_t)((task->out_length > 0 ? ISCSI_WRITE : 0) |
                  (task->in_length > 0 ? ISCSI_READ : 0) | attribute_of(command->attribute));
    iscsi_set_lun(header, initiator_lun(command->lun));
    iscsi_set_task_tag(header, task->tag);
    iscsi_set_expected_length(
        header, (uint32_t)(task->out_length > 0 ? task->out_length : task->in_length));
    memcpy(header + ISCSI_AT_CDB, command->cdb, 16);
    if (beyond > 0) { /* 11.2.2.3 */
        uint8_t *more = header + ISCSI_HEADER_BYTES;
        put_be16(more, (uint16_t)(beyond + 1));
        more[2] = ISCSI_AHS_CDB;
        memcpy(more + 4, command->cdb + 16, beyond);
        header[4] = (uint8_t)(iscsi_padded(4 + beyond) / 4);
    }
}

/* The task's own references: its caller may go before the last PDU has left. */
static enum rt_error take_data(struct rt *rt, struct initiator_task *task,
                               const struct iscsi_command *command)
{
    static const uint8_t zeroes[RT_PAGE_BYTES];
    for (uint32_t i = 0; i < command->out_count; i++) {
        struct rt_slice slice = command->out[i];
        for (uint32_t at = 0, length; at < slice.length; at += length) {
            struct rt_slice own = {.page = slice.page, .offset = slice.offset};
            length = slice.length;
            if (slice.bytes != NULL) {
                length = slice.length - at < RT_PAGE_BYTES ? slice.length - at : RT_PAGE_BYTES;
                const struct rt_slice parts[] = {
                    {.bytes = slice.bytes, .offset = slice.offset + at, .length = length},
                    {.bytes = zeroes, .length = RT_PAGE_BYTES - length}};
                if (rt_page_make(rt, parts, length < RT_PAGE_BYTES ? 2 : 1, &own.page) != RT_OK) {
                    return RT_NO_MEMORY;
                }
                own.offset = 0;
            } else {
                own.page = rt_page_ref(rt, slice.page);
            }
            own.length = length;
            if (!iscsi_slices_reserve(rt, &task->out, 1)) {
                rt_page_unref(rt, own.page);
                return RT_NO_MEMORY;
            }
            task->out.items[task->out.count++] = own;
            task->out_length += length;
        }
    }
    return RT_OK;
}

/* ---- sending ------------------------------------------------------------------------------------------------------------------------------- */

struct initiator_connection *initiator_choose(const struct iscsi_session *session)
{
    struct initiator_connection *best = NULL;
    for (uint32_t i = 0; i < session->connection_count; i++) {
        struct initiator_connection *connection = session->connections[i];
        if (connection->up && !connection->leaves &&
            (best == NULL || connection->task_count < best->task_count)) {
            best = connection;
        }
    }
    return best;
}

/* Data-Out for [from, until) of the task's data: a sequence. It leaves together with what was added before it. */
RT_BLOCKS static enum rt_error send_sequence(struct rt *rt, struct initiator_task *task,
                                             uint32_t transfer_tag, uint32_t from, uint32_t until,
                                             rt_time deadline)
{
    struct initiator_connection *connection = task->connection;
    RT_ASSERT(rt, until <= task->out_length);
    for (uint32_t sn = 0, length; from < until; from += length, sn++) {
        uint8_t header[ISCSI_HEADER_BYTES] = {ISCSI_DATA_OUT};
        length = until - from < connection->send_bytes ? until - from : connection->send_bytes;
        const struct iscsi_segment data = {.slices = &task->out, .offset = from, .length = length};
        enum rt_error err = initiator_make_room(rt, connection, &data, deadline);
        if (err != RT_OK || task->state != INITIATOR_SENT || task->connection != connection) {
            RT_REACHED("a task ends or loses its connection while it sends data");
            return err == RT_RESET ? RT_OK : err; /* the task hears of it by itself */
        }
        header[ISCSI_AT_FLAGS] = from + length == until ? ISCSI_FINAL : 0;
        iscsi_set_lun(header, iscsi_lun(task->header));
        iscsi_set_task_tag(header, task->tag);
        iscsi_set_transfer_tag(header, transfer_tag);
        iscsi_set_data_sn(header, sn);
        iscsi_set_buffer_offset(header, from);
        initiator_add(rt, connection, header, &data, task);
    }
    initiator_flush(rt, connection);
    return RT_OK;
}

/* How much may go along with the command, and how much of that in the same PDU: 4.2.5.2. */
static uint32_t unsolicited(const struct iscsi_session *session,
                            const struct initiator_connection *connection,
                            const struct initiator_task *task, uint32_t *immediate)
{
    const struct iscsi_parameters *agreed = &session->agreed;
    uint32_t burst = agreed->of[ISCSI_KEY_FIRST_BURST];
    uint32_t most = task->out_length < burst ? (uint32_t)task->out_length : burst;
    *immediate = 0;
    if (session->options.solicited_only) {
        return 0; /* whatever was agreed */
    }
    *immediate = agreed->of[ISCSI_KEY_IMMEDIATE_DATA] == 0 ? 0
                 : most < connection->send_bytes           ? most
                                                           : connection->send_bytes;
    return agreed->of[ISCSI_KEY_INITIAL_R2T] != 0 ? *immediate : most;
}

/* The link that points to the task, or else the end of the queue. */
static struct initiator_task **place_in_queue(struct iscsi_session *session,
                                              const struct initiator_task *task)
{
    struct initiator_task **link = &session->queue;
    while (*link != NULL && *link != task) {
        link = &(*link)->next;
    }
    return link;
}

static void join_queue(struct iscsi_session *session, struct initiator_task *task)
{
    struct initiator_task **link = place_in_queue(session, task);
    if (*link == NULL) {
        task->next = NULL;
        *link = task;
    }
}

static void leave_queue(struct iscsi_session *session, const struct initiator_task *task)
{
    struct initiator_task **link = place_in_queue(session, task);
    if (*link != NULL) {
        *link = task->next;
    }
}

/* Older commands keep their places in the window, or newer ones could overtake them for ever. */
static bool fits_window(const struct iscsi_session *session, const struct initiator_task *task)
{
    uint32_t sn = session->cmd_sn;
    for (const struct initiator_task *older = session->queue; older != NULL && older != task;
         older = older->next) {
        sn += !older->numbered;
    }
    return !iscsi_sn_before(session->max_cmd_sn, sn);
}

/* Waits for its turn, and sends the command with what may go along. RESET: the session has failed. */
RT_BLOCKS static enum rt_error send_command(struct rt *rt, struct iscsi_session *session,
                                            struct initiator_task *task, rt_time deadline)
{
    for (;;) {
        struct initiator_connection *connection = initiator_choose(session);
        bool in_window = task->numbered || fits_window(session, task);
        uint32_t immediate = 0, burst = 0;
        struct iscsi_segment data = {.slices = &task->out};
        if (connection != NULL) {
            burst = unsolicited(session, connection, task, &immediate);
            data.length = immediate;
        }
        if (connection == NULL || !in_window || !initiator_has_room(connection, &data)) {
            join_queue(session, task);
            enum rt_error err =
                session->state == ISCSI_FAILED ? RT_RESET : initiator_wait(rt, session, deadline);
            if (err != RT_OK || task->state == INITIATOR_ENDED) {
                leave_queue(session, task);
                if (session->queue != NULL && initiator_choose(session) != NULL) {
                    initiator_changed(rt, session); /* another may get its place */
                }
                return err;
            }
            continue;
        }
        leave_queue(session, task);
        if (!task->numbered) {
            iscsi_set_cmd_sn(task->header, session->cmd_sn++);
            task->numbered = true;
        }
        task->header[ISCSI_AT_FLAGS] &= (uint8_t)~ISCSI_FINAL;
        task->header[ISCSI_AT_FLAGS] |= burst > immediate ? 0 : ISCSI_FINAL;
        task->departed = false;
        task->data_sn = 0;
        task->received = 0;
        rt_release(rt, &task->in);
        task->sent_at = rt_now(rt);
        RT_ASSERT(rt, task->connection == NULL); /* N2 */
        task->connection = connection;
        connection->carries_data |= task->in_length + task->out_length >= RT_PAGE_BYTES;
        connection->task_count++;
        initiator_move(rt, task, INITIATOR_SENT);
        initiator_add(rt, connection, task->header, &data, task);
        return send_sequence(rt, task, ISCSI_NO_TAG, immediate, burst, deadline);
    }
}

/* ---- the whole --------------------------------------------------------------------------------------------------------------------------------- */

static void take_reply(struct iscsi_command *command, const struct initiator_task *task)
{
    const uint8_t *reply = task->reply;
    uint8_t flags = reply[ISCSI_AT_FLAGS];
    command->status = reply[ISCSI_AT_STATUS];
    if ((flags & ISCSI_OVERFLOW) != 0) {
        command->residual = -(int64_t)iscsi_residual(reply);
    } else if (task->in_length > 0) { /* what is there counts, not what is said */
        command->residual = (int64_t)(task->in_length - task->received);
    } else {
        command->residual = (flags & ISCSI_UNDERFLOW) != 0 ? iscsi_residual(reply) : 0;
    }
    if (task->sense_length >= 2) { /* 11.4.7: its length comes first */
        uint32_t length = get_be16(task->sense), there = task->sense_length - 2;
        length = length < there ? length : there;
        command->sense_length = length < SCSI_SENSE_BYTES_MAX ? length : SCSI_SENSE_BYTES_MAX;
        memcpy(command->sense, task->sense + 2, command->sense_length);
    }
}

void initiator_name_awaited(struct rt *rt, const struct iscsi_session *session,
                            const struct initiator_task *task)
{
    struct rt_thing lun = iscsi_lun_thing_of(session->options.target_name, task->header);
    lun.stream = task->connection != NULL ? task->connection->stream : NULL;
    rt_awaits(rt, lun);
}

/* Sends the command, and its data when the target asks for it, until it has ended. */
RT_BLOCKS static enum rt_error carry_out(struct rt *rt, struct iscsi_session *session,
                                         struct initiator_task *task, rt_time deadline)
{
    enum rt_error err = RT_OK;
    while (err == RT_OK && task->state != INITIATOR_ENDED) {
        if (task->state == INITIATOR_WAITING) {
            err = send_command(rt, session, task, deadline);
        } else if (task->r2t_count > 0) {
            RT_ASSERT(rt, task->r2t_count <= INITIATOR_R2TS_MAX);
            struct initiator_r2t r2t = task->r2ts[task->r2t_first++ % INITIATOR_R2TS_MAX];
            task->r2t_count--;
            RT_REACHED("the target has asked for the data of a write");
            err = send_sequence(rt, task, r2t.transfer_tag, r2t.offset, r2t.offset + r2t.length,
                                deadline);
        } else {
            initiator_name_awaited(rt, session, task);
            err = rt_wait(rt, &task->changed, deadline);
        }
    }
    return task->state == INITIATOR_ENDED ? task->error : err;
}

RT_BLOCKS static enum rt_error run(struct rt *rt, struct iscsi_session *session,
                                   struct iscsi_command *command, rt_time deadline)
{
    struct initiator_task *task = NULL;
    enum rt_error err = initiator_take(rt, session, deadline, &task);
    if (err != RT_OK) {
        return err;
    }
    task->in_length = command->in_length;
    err = take_data(rt, task, command);
    if (err == RT_OK) {
        make_header(task, command);
        err = carry_out(rt, session, task, deadline);
    }
    if (err == RT_OK && iscsi_opcode(task->reply) == ISCSI_RESPONSE &&
        task->reply[ISCSI_AT_RESPONSE] != ISCSI_COMPLETED) {
        err = RT_RESET; /* 11.4.3: the target failed below SCSI, and has no status to tell */
    }
    if (err == RT_OK) {
        RT_ASSERT(rt, task->state == INITIATOR_ENDED); /* N1 */
        RT_ASSERT(rt, task->received <= task->in_length);
        take_reply(command, task);
        if (!iscsi_slices_move(rt, &command->in, &task->in)) {
            err = RT_NO_MEMORY;
        }
    } else {
        command->loose = task->state == INITIATOR_ENDED ? task->lost : task->changes;
        command->departed = task->departed;
    }
    initiator_leave(rt, session, task);
    return err;
}

enum rt_error iscsi_run(struct rt *rt, struct iscsi_session *session, struct iscsi_command *command,
                        rt_time deadline)
{
    bool is_valid = command->cdb_length >= 6 && command->cdb_length <= SCSI_CDB_BYTES_MAX &&
                    command->in_length <= UINT32_MAX && command->lun < INITIATOR_UNITS &&
                    session->options.target_name != NULL;
    uint64_t out_length = 0;
    for (uint32_t i = 0; i < command->out_count; i++) {
        out_length += command->out[i].length;
    }
    command->status = 0;
    command->sense_length = 0;
    command->residual = 0;
    command->loose = command->departed = false;
    if (!is_valid || out_length > UINT32_MAX || (out_length > 0 && command->in_length > 0)) {
        return RT_INVALID;
    }
    session->users++;
    enum rt_error err = run(rt, session, command, deadline);
    initiator_done(rt, session);
    return err;
}
