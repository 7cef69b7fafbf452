#include "san/iscsi/iscsi_target_parts.h"

#include <string.h>

/* ---- bytes off the stream ------------------------------------------------------------------------------------------------------------------ */

/* False: the connection is lost. */
RT_BLOCKS static bool read_header(struct rt *rt, struct target_connection *connection)
{
    bool intact;
    enum rt_error err = iscsi_read_header(rt, connection->stream, connection->header_digest,
                                          connection->header, &intact);
    if (err == RT_OK && intact) {
        return true;
    }
    /* 7.7: where the next PDU begins is not known any more, for the length may be what is wrong. */
    target_lost(rt, connection,
                err == RT_OK       ? "a header digest is wrong"
                : err == RT_CLOSED ? NULL
                                   : "the connection broke");
    return false;
}

/* The data segment into `out`. `intact`: its digest is right. False: the connection is lost. */
RT_BLOCKS static bool read_data(struct rt *rt, struct target_connection *connection,
                                uint32_t length, struct rt_slices *out, bool *intact)
{
    uint32_t digest_bytes = connection->data_digest ? ISCSI_DIGEST_BYTES : 0;
    if (length > 0 && rt_readable(rt, connection->stream) < iscsi_padded(length) + digest_bytes) {
        target_call(rt, connection->session); /* answers do not wait for this */
    }
    if (iscsi_read_data(rt, connection->stream, connection->data_digest, length, out, intact) ==
        RT_OK) {
        return true;
    }
    target_lost(rt, connection, "the connection broke in the middle of a PDU");
    return false;
}

/* ---- Data-Out -------------------------------------------------------------------------------------------------------------------------------- */

/* The request that collects the data of this PDU: solicited data names it by its transfer tag, unsolicited by its task tag. */
static struct target_request *collector(struct target_session *session, const uint8_t *header)
{
    uint32_t transfer_tag = iscsi_transfer_tag(header);
    if (transfer_tag != ISCSI_NO_TAG) {
        uint32_t index = transfer_tag % session->request_count;
        struct target_request *request = &session->requests[index];
        return request->transfer_tag == transfer_tag && request->sequence_open &&
                       iscsi_task_tag(request->header) == iscsi_task_tag(header)
                   ? request
                   : NULL;
    }
    struct target_request *request = target_find(session, iscsi_task_tag(header));
    return request != NULL && request->sequence_open && request->transfer_tag == ISCSI_NO_TAG
               ? request
               : NULL;
}

/* 7.8 and 7.9: what is missing in a sequence is asked for again at its end, with level 0 the command fails then. */
static void take_data(struct rt *rt, struct target_connection *connection, const uint8_t *header,
                      bool intact)
{
    struct target_session *session = connection->session;
    struct target_request *request = collector(session, header);
    uint32_t length = iscsi_data_length(header);
    if (request == NULL || request->connection != connection) {
        RT_REACHED("data arrives for a command that has ended");
        return; /* of a command that has ended: 4.2.3.3 lets it come */
    }
    bool in_order = iscsi_data_sn(header) == request->sequence_data_sn &&
                    iscsi_buffer_offset(header) == request->received &&
                    request->received + length <= request->sequence_end;
    if (!intact || !in_order) {
        request->damaged = true;
        request->failure =
            !intact ? 0x4705 : 0x4b00; /* protocol service CRC error; data phase error */
    }
    if (!request->damaged) {
        if (!iscsi_slices_move(rt, &request->command.out, &connection->arrived)) {
            request->damaged = true;
            request->failure = 0x5500; /* system resource failure */
        } else {
            request->received += length;
            request->sequence_data_sn++;
        }
    }
    request->data_at = rt_now(rt);
    if ((header[ISCSI_AT_FLAGS] & ISCSI_FINAL) != 0) {
        target_end_sequence(session, request);
        rt_signal(rt, &request->arrived);
    }
}

/* ---- requests ---------------------------------------------------------------------------------------------------------------------------------- */

/* What is wrong with a request in this phase, or 0. */
static enum iscsi_reject_reason objection(const struct target_session *session,
                                          const uint8_t *header)
{
    switch (iscsi_opcode(header)) {
    case ISCSI_NOP_OUT:
    case ISCSI_TEXT:
    case ISCSI_LOGOUT:
        return 0;
    case ISCSI_COMMAND:
    case ISCSI_TASK:
    case ISCSI_DATA_OUT:
        return session->discovery ? ISCSI_REJECT_PROTOCOL : 0; /* 4.3 */
    case ISCSI_SNACK:
        return session->agreed.of[ISCSI_KEY_RECOVERY_LEVEL] == 0 ? ISCSI_REJECT_PROTOCOL : 0;
    case ISCSI_LOGIN:
        return ISCSI_REJECT_PROTOCOL; /* 6.3: not in the full feature phase */
    default:
        return ISCSI_REJECT_NOT_SUPPORTED;
    }
}

/* What does not fit into the basic header: 11.2.2. False: it is no sequence of segments. */
static bool take_additional(struct target_request *request, const uint8_t *header)
{
    struct scsi_command *command = &request->command;
    const uint8_t *at = header + ISCSI_HEADER_BYTES;
    uint32_t left = iscsi_ahs_bytes(header);
    while (left >= 4) {
        uint32_t length = get_be16(at), whole = iscsi_padded(3 + length);
        if (whole > left) {
            return false;
        }
        if (at[2] == ISCSI_AHS_CDB && length > 1) {
            uint32_t more = length - 1, room = SCSI_CDB_BYTES_MAX - 16;
            more = more < room ? more : room;
            memcpy(command->cdb + 16, at + 4, more);
            command->cdb_length = 16 + more;
        } else if (at[2] == ISCSI_AHS_READ_LENGTH && length == 5) {
            command->in_length_max = get_be32(at + 4);
        }
        at += whole;
        left -= whole;
    }
    return left == 0;
}

/* A request with its data segment: into the order of the session. */
RT_BLOCKS static void take_request(struct rt *rt, struct target_connection *connection,
                                   const uint8_t *header)
{
    struct target_session *session = connection->session;
    bool intact = true;
    struct target_request *request = target_request_new(rt, connection, header);
    struct rt_slices *out = request != NULL ? &request->command.out : &connection->arrived;
    if (request != NULL && iscsi_opcode(header) == ISCSI_COMMAND &&
        !take_additional(request, header)) {
        request->refusal = ISCSI_REJECT_FIELD;
    }
    if (!read_data(rt, connection, iscsi_data_length(header), out, &intact)) {
        if (request != NULL) {
            target_request_free(rt, session, request);
        }
        return;
    }
    if (request == NULL) {
        target_refuse(rt, connection, header, ISCSI_REJECT_IMMEDIATE);
    } else if (!intact) {
        target_request_free(rt, session, request);
        target_refuse(rt, connection, header, ISCSI_REJECT_DATA_DIGEST);
    } else {
        target_order(rt, session, request);
    }
}

RT_BLOCKS static void take_pdu(struct rt *rt, struct target_connection *connection)
{
    struct target_session *session = connection->session;
    const uint8_t *header = connection->header;
    uint8_t opcode = iscsi_opcode(header);
    bool intact = true;
    bool ordered = !iscsi_is_immediate(header) && opcode != ISCSI_DATA_OUT && opcode != ISCSI_SNACK;
    enum iscsi_reject_reason reason = objection(session, header);
    target_heard(rt, connection);
    if (reason == 0) {
        target_acknowledge(rt, connection, iscsi_exp_stat_sn(header));
        if (opcode != ISCSI_DATA_OUT &&
            (!ordered || target_expects(session, iscsi_cmd_sn(header)))) {
            take_request(rt, connection, header);
            return;
        }
    }
    /* Data-Out; what is rejected; and what is outside the window, which 4.2.2.1 wants silently ignored. */
    if (!read_data(rt, connection, iscsi_data_length(header), &connection->arrived, &intact)) {
        return;
    }
    if (reason != 0) {
        target_refuse(rt, connection, header, reason);
    } else if (opcode == ISCSI_DATA_OUT) {
        if (!intact) {
            target_refuse(rt, connection, header, ISCSI_REJECT_DATA_DIGEST);
        }
        take_data(rt, connection, header, intact);
    }
}

void target_read(struct rt *rt, struct target_connection *connection)
{
    RT_ASSERT(rt, !connection->reading && !connection->closed);
    connection->reading = true;
    connection->uses++;
    if (read_header(rt, connection)) {
        if (iscsi_data_length(connection->header) > ISCSI_RECEIVE_BYTES) {
            target_lost(rt, connection, "sends more in one PDU than it may");
        } else {
            take_pdu(rt, connection);
        }
    }
    rt_release(rt, &connection->arrived);
    connection->uses--;
    connection->reading = false;
}
