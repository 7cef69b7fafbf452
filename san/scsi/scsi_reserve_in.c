#include "san/scsi/scsi_device.h"

#include <string.h>

#define ISCSI_PROTOCOL 5u
#define PORT_FORMAT    0x40u /* the name goes on with ",i,0x" and the ISID */
#define HEADER_BYTES   4u
#define TEXT_BYTES_MIN 20u
#define FULL_BYTES     24u /* of a full status descriptor, without its TransportID */

#define RESERVATION_BYTES 24u /* keys may take more, but they leave no byte to be cleared */

/* ---- TransportIDs of iSCSI: SPC-4, 7.6.4.6 ------------------------------------------------------------------------------------------- */

static bool has_isid(const char *port)
{
    for (; *port != 0; port++) {
        if (strncmp(port, ",i,0x", 5) == 0) {
            return true;
        }
    }
    return false;
}

uint32_t scsi_transport_id_encode(const char *port, uint8_t *out)
{
    uint32_t length = (uint32_t)strlen(port), padded = (length + 4) & ~3u;
    if (padded < TEXT_BYTES_MIN) {
        padded = TEXT_BYTES_MIN;
    }
    memset(out, 0, HEADER_BYTES + padded);
    out[0] = (uint8_t)((has_isid(port) ? PORT_FORMAT : 0) | ISCSI_PROTOCOL);
    put_be16(out + 2, (uint16_t)padded);
    memcpy(out + HEADER_BYTES, port, length);
    return HEADER_BYTES + padded;
}

uint32_t scsi_transport_id_decode(const uint8_t *bytes, uint32_t length, char port[SCSI_NAME_BYTES])
{
    if (length < HEADER_BYTES + TEXT_BYTES_MIN) {
        return 0;
    }
    uint32_t text = get_be16(bytes + 2);
    const char *name = (const char *)bytes + HEADER_BYTES;
    if ((bytes[0] & ~PORT_FORMAT) != ISCSI_PROTOCOL || text < TEXT_BYTES_MIN || text % 4 != 0 ||
        text > length - HEADER_BYTES) {
        return 0;
    }
    size_t used = strnlen(name, text);
    if (used == 0 || used == text || used >= SCSI_NAME_BYTES) {
        return 0;
    }
    memset(port, 0, SCSI_NAME_BYTES);
    memcpy(port, name, used);
    return has_isid(port) == ((bytes[0] & PORT_FORMAT) != 0) ? HEADER_BYTES + text : 0;
}

/* ---- PERSISTENT RESERVE IN: SPC-4, 6.15 ---------------------------------------------------------------------------------------------- */

static uint32_t put_keys(const struct scsi_reservations *reservations, uint8_t *out)
{
    uint32_t length = 8;
    for (uint32_t i = 0; reservations != NULL && i < reservations->count; i++) {
        put_be64(out + length, reservations->items[i].key);
        length += 8;
    }
    return length;
}

static uint32_t put_reservation(const struct scsi_reservations *reservations, uint8_t *out)
{
    if (reservations == NULL || reservations->type == 0) {
        return 8;
    }
    if (!scsi_is_for_all(reservations->type)) {
        put_be64(out + 8, reservations->items[reservations->holder].key);
    }
    out[21] = reservations->type; /* the scope is the unit: 0 */
    return 24;
}

static uint32_t put_full_status(const struct scsi_reservations *reservations, uint8_t *out)
{
    uint32_t length = 8;
    for (uint32_t i = 0; reservations != NULL && i < reservations->count; i++) {
        const struct scsi_registration *item = &reservations->items[i];
        bool holds = reservations->type != 0 &&
                     (scsi_is_for_all(reservations->type) || reservations->holder == i);
        uint8_t *at = out + length;
        put_be64(at, item->key);
        at[12] = (uint8_t)((item->all_ports ? 0x02 : 0) | (holds ? 0x01 : 0));
        at[13] = holds ? reservations->type : 0;
        put_be16(at + 18, item->all_ports ? 0 : item->target_port);
        uint32_t id = scsi_transport_id_encode(item->port, at + FULL_BYTES);
        put_be32(at + 20, id);
        length += FULL_BYTES + id;
    }
    return length;
}

static uint32_t put_capabilities(const struct scsi_reservations *reservations, uint8_t *out)
{
    put_be16(out, 8);
    out[2] = 0x1d; /* CRH, SIP_C, ATP_C, PTPL_C */
    out[3] = (uint8_t)(0x80 | (reservations != NULL && reservations->survives)); /* TMV, PTPL_A */
    put_be16(out + 4, 0xea01);                                                   /* all six types */
    return 8;
}

void scsi_do_read_reservations(struct rt *rt, struct scsi_task *task)
{
    struct scsi_unit *unit = task->unit;
    /* Whoever sees that a key is gone relies on its writes having ended (S6). */
    while (unit->reserving) {
        if (task->aborted || scsi_wait(rt, unit, RT_FOREVER) != RT_OK) {
            return;
        }
    }
    if (scsi_fails_as_standby(rt, task)) {
        return;
    }
    const struct scsi_reservations *reservations = unit->reservations;
    uint32_t length;
    bool is_full_status = task->operation->action == SCSI_PR_READ_FULL_STATUS;
    uint8_t *out = scsi_answer_begin(task, is_full_status ? SCSI_ANSWER_BYTES : RESERVATION_BYTES);
    switch (task->operation->action) {
    case SCSI_PR_READ_KEYS:
        length = put_keys(reservations, out);
        break;
    case SCSI_PR_READ_RESERVATION:
        length = put_reservation(reservations, out);
        break;
    case SCSI_PR_READ_FULL_STATUS:
        length = put_full_status(reservations, out);
        break;
    default:
        length = put_capabilities(reservations, out);
        break;
    }
    if (task->operation->action != SCSI_PR_REPORT_CAPABILITIES) {
        put_be32(out, unit->generation);
        put_be32(out + 4, length - 8);
    }
    scsi_answer_end(rt, task, length, get_be16(task->command->cdb + 7));
}
