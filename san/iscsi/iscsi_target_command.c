#include "san/iscsi/iscsi_target_parts.h"

#include "san/iscsi/iscsi_awaited.h"

#include <string.h>

#define LATE_DATA_NS INT64_C(10000000000) /* then a sequence is asked for again (level 1 and 2) */

/* Sense for what goes wrong below SCSI: 11.4.7.2. */
#define UNEXPECTED_DATA 0x0c0cu
#define WRONG_AMOUNT    0x0c0du

/* ---- its turn has come -------------------------------------------------------------------------------------------------------------------- */

static enum scsi_attribute attribute_of(uint8_t flags)
{
    switch (flags & ISCSI_ATTRIBUTE_MASK) {
    case ISCSI_ORDERED:
        return SCSI_ORDERED;
    case ISCSI_HEAD_OF_QUEUE:
        return SCSI_HEAD_OF_QUEUE;
    case ISCSI_ACA:
        return SCSI_ACA;
    default:
        return SCSI_SIMPLE;
    }
}

/* What comes with the command and right after it, without being asked for: 4.2.5.2. */
static void expect_unsolicited(struct target_session *session, struct target_request *request)
{
    const struct iscsi_parameters *agreed = &session->agreed;
    uint8_t flags = request->header[ISCSI_AT_FLAGS];
    uint32_t immediate = iscsi_data_length(request->header);
    uint64_t first_burst = agreed->of[ISCSI_KEY_FIRST_BURST];
    uint64_t expected = request->command.out_length_max;
    bool more = (flags & ISCSI_WRITE) != 0 && (flags & ISCSI_FINAL) == 0;
    first_burst = first_burst < expected ? first_burst : expected;
    request->received = immediate;
    request->sequence_end = first_burst;
    request->sequence_open = more;
    if ((immediate > 0 && agreed->of[ISCSI_KEY_IMMEDIATE_DATA] == 0) ||
        (more && agreed->of[ISCSI_KEY_INITIAL_R2T] != 0)) {
        request->failure = UNEXPECTED_DATA;
    } else if (immediate > first_burst) {
        request->failure = WRONG_AMOUNT;
    }
}

void target_command_begin(struct rt *rt, struct target_session *session,
                          struct target_request *request)
{
    const uint8_t *header = request->header;
    struct scsi_command *command = &request->command;
    uint64_t expected = iscsi_expected_length(header);
    uint8_t flags = header[ISCSI_AT_FLAGS];
    RT_ASSERT(rt, !request->begun); /* I4 */
    command->nexus = session->nexus;
    memcpy(command->lun, header + 8, sizeof command->lun);
    command->tag = iscsi_task_tag(header);
    command->attribute = attribute_of(flags);
    memcpy(command->cdb, header + ISCSI_AT_CDB, 16);
    if (command->cdb_length == 0) { /* else the rest came in an additional header segment */
        command->cdb_length = 16;
    }
    command->out_length_max = (flags & ISCSI_WRITE) != 0 ? expected : 0;
    if ((flags & ISCSI_READ) != 0 && (flags & ISCSI_WRITE) == 0) {
        command->in_length_max = expected;
    } /* of a bidirectional one, the additional header segment has said it */
    request->goes_on = scsi_begin(rt, command, &request->needed);
    scsi_show(session->target->options.device, SCSI_TAKEN, command);
    request->begun = true;
    request->wanted =
        request->needed < command->out_length_max ? request->needed : command->out_length_max;
    expect_unsolicited(session, request);
    request->data_at = rt_now(rt);
}

/* ---- data-out --------------------------------------------------------------------------------------------------------------------------------- */

/* 13.19: data comes in order here, which allows several R2Ts only without error recovery. */
static uint32_t r2ts_max(const struct target_session *session)
{
    const struct iscsi_parameters *agreed = &session->agreed;
    return agreed->of[ISCSI_KEY_RECOVERY_LEVEL] == 0 ? agreed->of[ISCSI_KEY_OUTSTANDING_R2T] : 1;
}

/* A tag names the request's place, and differs from sequence to sequence: what still comes of an
 * earlier one is then known to be late. */
static uint32_t tag_of_turn(const struct target_session *session,
                            const struct target_request *request, uint32_t turn)
{
    return turn % (ISCSI_NO_TAG / session->request_count) * session->request_count + request->index;
}

static uint32_t later_tag(const struct target_session *session,
                          const struct target_request *request, uint32_t later)
{
    return tag_of_turn(session, request, request->transfer_tag / session->request_count + later);
}

static uint64_t burst_end(const struct target_session *session,
                          const struct target_request *request, uint64_t offset)
{
    uint64_t end = offset + session->agreed.of[ISCSI_KEY_MAX_BURST];
    return end < request->wanted ? end : request->wanted;
}

RT_BLOCKS static void send_r2t(struct rt *rt, struct target_session *session,
                               struct target_request *request, uint64_t offset)
{
    struct target_pdu pdu = {.header = {ISCSI_R2T, ISCSI_FINAL}};
    RT_ASSERT(rt, offset < request->wanted); /* I2 */
    RT_ASSERT(rt, request->later_sequences < r2ts_max(session));
    request->asked_end = burst_end(session, request, offset);
    session->transfer_count++;
    iscsi_set_lun(pdu.header, iscsi_lun(request->header));
    iscsi_set_task_tag(pdu.header, iscsi_task_tag(request->header));
    iscsi_set_transfer_tag(pdu.header, later_tag(session, request, request->later_sequences));
    iscsi_set_data_sn(pdu.header, request->r2t_sn++);
    iscsi_set_buffer_offset(pdu.header, (uint32_t)offset);
    iscsi_set_desired_length(pdu.header, (uint32_t)(request->asked_end - offset));
    /* If this fails, its connection is lost, and it waits for another. */
    (void)target_put(rt, request->connection, &pdu);
}

/* Asks for the next sequence, when none is open. */
RT_BLOCKS static void ask_for_data(struct rt *rt, struct target_session *session,
                                   struct target_request *request)
{
    RT_ASSERT(rt, !request->sequence_open);
    request->transfer_tag = tag_of_turn(session, request, session->transfer_count);
    request->sequence_open = true;
    request->sequence_end = burst_end(session, request, request->received);
    request->sequence_data_sn = 0;
    request->later_sequences = 0;
    request->data_at = rt_now(rt);
    send_r2t(rt, session, request, request->received);
}

static bool may_ask_ahead(const struct target_session *session,
                          const struct target_request *request)
{
    return request->later_sequences + 1 < r2ts_max(session) && request->connection != NULL &&
           request->transfer_tag != ISCSI_NO_TAG && !request->damaged &&
           request->asked_end < request->wanted;
}

void target_end_sequence(const struct target_session *session, struct target_request *request)
{
    request->sequence_open = request->later_sequences > 0;
    if (request->sequence_open) {
        request->later_sequences--;
        request->transfer_tag = later_tag(session, request, 1);
        request->sequence_end = burst_end(session, request, request->sequence_end);
        request->sequence_data_sn = 0;
    }
}

/* Waits until all data of the command is here, or will not come. False: the command was aborted, or the session ends. */
RT_BLOCKS static bool collect(struct rt *rt, struct target_session *session,
                              struct target_request *request)
{
    bool recovers = session->agreed.of[ISCSI_KEY_RECOVERY_LEVEL] > 0;
    while (!session->ending && !request->command.aborted) {
        if (!request->sequence_open && request->connection != NULL) {
            if (request->damaged && recovers) {
                request->damaged = false;
                request->failure = 0;
            }
            if (request->failure != 0 || request->received >= request->wanted) {
                return true;
            }
            ask_for_data(rt, session, request);
            continue;
        }
        if (may_ask_ahead(session, request)) {
            request->later_sequences++;
            send_r2t(rt, session, request, request->asked_end);
            continue;
        }
        if (request->connection != NULL && target_has_output(rt, request->connection)) {
            target_flush(rt, request->connection);
            continue;
        }
        if (rt_wait(rt, &request->arrived, rt_now(rt) + TARGET_DATA_NS) == RT_CANCELLED) {
            return false;
        }
        if (recovers && request->sequence_open && rt_now(rt) - request->data_at > LATE_DATA_NS) {
            request->sequence_open = false;
        }
        target_call(
            rt,
            session); /* somebody has to read, also where there was no memory for another worker before */
    }
    return false;
}

/* ---- the answer ------------------------------------------------------------------------------------------------------------------------------- */

static void fail_below_scsi(struct target_request *request)
{
    struct scsi_command *command = &request->command;
    const uint8_t sense[18] = {[0] = 0x70,
                               [2] = SCSI_ABORTED_COMMAND,
                               [7] = 10,
                               [12] = (uint8_t)(request->failure >> 8),
                               [13] = (uint8_t)request->failure};
    command->status = SCSI_CHECK_CONDITION;
    memcpy(command->sense, sense, sizeof sense);
    command->sense_length = sizeof sense;
    command->in_length = 0;
}

/* 11.4.5: what the command has more or less than the initiator expected. */
static uint8_t residual_of(const struct target_request *request, uint32_t *residual)
{
    const struct scsi_command *command = &request->command;
    bool writes = (request->header[ISCSI_AT_FLAGS] & ISCSI_WRITE) != 0;
    uint64_t expected = iscsi_expected_length(request->header);
    uint64_t has = writes ? request->needed : command->in_length;
    uint64_t difference = has > expected ? has - expected : expected - has;
    *residual = difference < UINT32_MAX ? (uint32_t)difference : UINT32_MAX;
    return has > expected ? ISCSI_OVERFLOW : has < expected ? ISCSI_UNDERFLOW : 0;
}

static void make_reply(struct target_request *request)
{
    const struct scsi_command *command = &request->command;
    uint32_t residual;
    uint8_t flags = residual_of(request, &residual);
    uint8_t *reply = request->reply;
    memset(reply, 0, ISCSI_HEADER_BYTES);
    reply[0] = ISCSI_RESPONSE;
    reply[ISCSI_AT_FLAGS] = ISCSI_FINAL | flags;
    reply[ISCSI_AT_RESPONSE] = ISCSI_COMPLETED;
    reply[ISCSI_AT_STATUS] = command->status;
    iscsi_set_task_tag(reply, iscsi_task_tag(request->header));
    iscsi_set_residual(reply, residual);
    request->in_bytes =
        command->in_length < command->in_length_max ? command->in_length : command->in_length_max;
    request->small_length = 0;
    if (command->sense_length > 0) {
        put_be16(request->small, (uint16_t)command->sense_length);
        memcpy(request->small + 2, command->sense, command->sense_length);
        request->small_length = 2 + command->sense_length;
    }
}

/* Data-In from number `data_sn` on; the last one carries the status where it is GOOD (11.7.3). False: the connection is closed. */
RT_BLOCKS static bool send_data(struct rt *rt, struct target_connection *connection,
                                struct target_request *request, uint32_t data_sn, bool with_status)
{
    uint64_t burst = connection->session->agreed.of[ISCSI_KEY_MAX_BURST], total = request->in_bytes;
    uint32_t sn = 0, length = 0;
    for (uint64_t offset = 0; offset < total; offset += length, sn++) {
        uint64_t left = total - offset, burst_left = burst - offset % burst;
        left = left < burst_left ? left : burst_left;
        length = left < connection->send_bytes ? (uint32_t)left : connection->send_bytes;
        bool is_last = offset + length == total;
        if (sn < data_sn && !(is_last && with_status)) {
            continue;
        }
        struct target_pdu pdu = {
            .header = {ISCSI_DATA_IN},
            .request = request,
            .data = {.slices = &request->command.in, .offset = offset, .length = length}};
        pdu.header[ISCSI_AT_FLAGS] = is_last || length == burst_left ? ISCSI_FINAL : 0;
        if (is_last && with_status) {
            pdu.header[ISCSI_AT_FLAGS] |= ISCSI_STATUS | (request->reply[ISCSI_AT_FLAGS] &
                                                          (ISCSI_OVERFLOW | ISCSI_UNDERFLOW));
            iscsi_set_residual(pdu.header, iscsi_residual(request->reply));
            iscsi_set_stat_sn(pdu.header, iscsi_stat_sn(request->reply));
            pdu.numbered = true;
            pdu.again = request->numbered;
        }
        iscsi_set_task_tag(pdu.header, iscsi_task_tag(request->header));
        iscsi_set_transfer_tag(pdu.header, ISCSI_NO_TAG);
        iscsi_set_data_sn(pdu.header, sn);
        iscsi_set_buffer_offset(pdu.header, (uint32_t)offset);
        if (!target_put(rt, connection, &pdu)) {
            return false;
        }
        if (pdu.numbered) {
            iscsi_set_stat_sn(request->reply, iscsi_stat_sn(pdu.header));
        }
    }
    iscsi_set_data_sn(request->reply, sn); /* ExpDataSN */
    return true;
}

bool target_command_send(struct rt *rt, struct target_connection *connection,
                         struct target_request *request, uint32_t data_sn)
{
    bool with_status = request->in_bytes > 0 && request->command.status == SCSI_GOOD &&
                       request->small_length == 0 && iscsi_snack_tag(request->reply) == 0;
    if ((request->header[ISCSI_AT_FLAGS] & ISCSI_WRITE) != 0) {
        iscsi_set_data_sn(request->reply, request->r2t_sn);
    }
    if (request->in_bytes > 0 && !send_data(rt, connection, request, data_sn, with_status)) {
        return false;
    }
    return with_status || target_send_reply(rt, connection, request);
}

/* False: nobody is to hear how it went. */
RT_BLOCKS static bool execute(struct rt *rt, struct target_session *session,
                              struct target_request *request)
{
    const struct iscsi_target_options *options = &session->target->options;
    struct scsi_command *command = &request->command;
    RT_ASSERT(rt, request->state == TARGET_RUNNING);
    RT_ASSERT(rt, request->begun);
    RT_ASSERT(rt, request->received >= request->wanted);
    enum iscsi_trouble trouble =
        options->trouble == NULL
            ? ISCSI_NO_TROUBLE
            : options->trouble(options->trouble_context, scsi_lun_number(command->lun));
    if (trouble == ISCSI_BUSY || trouble == ISCSI_TASK_SET_FULL) {
        command->status = trouble == ISCSI_BUSY ? SCSI_BUSY : SCSI_TASK_SET_FULL;
        return true;
    }
    iscsi_slices_cut(rt, &command->out, request->wanted);
    scsi_execute(rt, command);
    return trouble != ISCSI_LOST_REPLY;
}

void target_command_run(struct rt *rt, struct target_session *session,
                        struct target_request *request)
{
    struct scsi_command *command = &request->command;
    uint64_t reads =
        command->in_length_max < SCSI_TRANSFER_MAX ? command->in_length_max : SCSI_TRANSFER_MAX;
    uint64_t writes = request->wanted > request->received ? request->wanted - request->received : 0;
    bool here =
        target_reserve(rt, session, request, reads + writes) && collect(rt, session, request);
    if (here && request->failure != 0) {
        fail_below_scsi(request);
    } else if (here && request->goes_on) {
        rt_serves(rt, iscsi_lun_thing_of(session->target->options.name, request->header));
        here = execute(rt, session, request);
        rt_serves(rt, rt_nothing());
        if (RT_PLANTED(never_answered) && iscsi_cmd_sn(request->header) % 64 == 63) {
            return;
        }
    }
    if (!here || command->aborted || session->ending) {
        target_drop(rt, session, request);
        return;
    }
    RT_ASSERT(rt, request->begun);
    make_reply(request);
    rt_release(rt, &command->out);
    if (request->in_bytes == 0) { /* nothing is borrowed from it any more */
        scsi_end(rt, command);
        request->begun = false;
    }
    target_answer(rt, session, request);
}
