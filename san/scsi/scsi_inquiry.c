#include "san/scsi/scsi_device.h"

#include <string.h>

#define STANDARD_BYTES 96u
#define VENDOR         "ORRERY  "
#define REVISION       "1.0 "
/* A company identifier with the "locally administered" bit: nobody is assigned it, so nobody else's names can be met. */
#define COMPANY 0x024f52u

/* ---- names --------------------------------------------------------------------------------------------------------------------------- */

/* Text in a field of fixed length, filled up with blanks. */
static void put_text(uint8_t *out, const char *text, uint32_t length)
{
    size_t used = strnlen(text, length);
    memset(out, ' ', length);
    memcpy(out, text, used);
}

/* Appends the header of a designator; returns where its `length` bytes go. SPC-4, 7.8, "Device Identification VPD page". */
static uint8_t *add_designator(uint8_t *page, uint32_t *at, uint8_t code_set,
                               enum scsi_association association, enum scsi_designator type,
                               uint8_t length)
{
    uint8_t *out = page + *at;
    bool is_port = association != SCSI_OF_LOGICAL_UNIT;
    out[0] = (uint8_t)((is_port ? 5 << 4 : 0) | code_set); /* protocol: iSCSI */
    out[1] = (uint8_t)((is_port ? 0x80 : 0) | association << 4 | type);
    out[3] = length;
    *at += 4u + length;
    return out + 4;
}

/* A SCSI name string: UTF-8, with a final zero, in whole words. */
static void add_name(uint8_t *page, uint32_t *at, enum scsi_association association,
                     const char *name, const char *end)
{
    size_t length = strlen(name), end_length = strlen(end);
    size_t bytes = (length + end_length + 4) & ~(size_t)3;
    if (bytes > 252) {
        return;
    }
    uint8_t *out =
        add_designator(page, at, 3, association, SCSI_DESIGNATOR_SCSI_NAME, (uint8_t)bytes);
    memcpy(out, name, length);
    memcpy(out + length, end, end_length);
}

static uint32_t put_identification(const struct scsi_task *task, uint8_t *page)
{
    const struct scsi_unit *unit = task->unit;
    const struct scsi_port *port = scsi_port_of(task->nexus);
    uint64_t digest = scsi_digest(SCSI_DIGEST_START, unit->serial);
    uint32_t at = 4;

    /* NAA, IEEE registered extended: 6h, company, 36 bits, 64 bits. */
    uint8_t *out = add_designator(page, &at, 1, SCSI_OF_LOGICAL_UNIT, SCSI_DESIGNATOR_NAA, 16);
    put_be64(out, UINT64_C(6) << 60 | (uint64_t)COMPANY << 36);
    put_be64(out + 8, digest);
    out = add_designator(page, &at, 1, SCSI_OF_LOGICAL_UNIT, SCSI_DESIGNATOR_EUI_64, 8);
    put_be64(out, (uint64_t)COMPANY << 40 | (digest ^ digest >> 40) % (UINT64_C(1) << 40));
    uint8_t serial_length = (uint8_t)strlen(unit->serial);
    out = add_designator(page, &at, 2, SCSI_OF_LOGICAL_UNIT, SCSI_DESIGNATOR_T10_VENDOR_ID,
                         (uint8_t)(8 + serial_length));
    put_text(out, VENDOR, 8);
    memcpy(out + 8, unit->serial, serial_length);

    out =
        add_designator(page, &at, 1, SCSI_OF_TARGET_PORT, SCSI_DESIGNATOR_RELATIVE_TARGET_PORT, 4);
    put_be16(out + 2, port->port);
    out = add_designator(page, &at, 1, SCSI_OF_TARGET_PORT, SCSI_DESIGNATOR_TARGET_PORT_GROUP, 4);
    put_be16(out + 2, port->group);
    char end[] = ",t,0x0000";
    for (uint32_t i = 0; i < 4; i++) {
        end[5 + i] = "0123456789abcdef"[port->port >> (12 - 4 * i) & 15];
    }
    add_name(page, &at, SCSI_OF_TARGET_PORT, unit->device->name, end);
    add_name(page, &at, SCSI_OF_TARGET_DEVICE, unit->device->name, "");
    return at;
}

/* ---- INQUIRY: SPC-4, 6.6 ------------------------------------------------------------------------------------------------------------- */

static uint32_t put_standard(const struct scsi_task *task, uint8_t *out)
{
    static const uint16_t versions[] = {
        0x00a0, /* SAM-5 */
        0x0460, /* SPC-4 */
        0x04c0, /* SBC-3 */
        0x0960, /* iSCSI */
    };
    out[0] = task->unit != NULL ? 0x00 : 0x7f; /* a disk; nothing that could be at this LUN */
    out[2] = 0x06;                             /* SPC-4 */
    out[3] = 0x12;                             /* HISUP; response data format 2 */
    out[4] = STANDARD_BYTES - 5;
    out[5] = 0x10; /* TPGS: the target alone changes access states */
    out[6] = 0x10; /* MULTIP */
    out[7] = 0x02; /* CMDQUE */
    put_text(out + 8, VENDOR, 8);
    put_text(out + 16,
             task->unit != NULL && task->unit->product[0] != 0 ? task->unit->product : "DISK", 16);
    put_text(out + 32, REVISION, 4);
    for (uint32_t i = 0; i < sizeof versions / sizeof versions[0]; i++) {
        put_be16(out + 58 + 2 * i, versions[i]);
    }
    return STANDARD_BYTES;
}

static uint32_t physical_exponent(const struct scsi_unit *unit)
{
    uint32_t exponent = 0;
    while (unit->block_bytes << (exponent + 1) <= unit->medium.info.physical_sector_bytes) {
        exponent++;
    }
    return exponent;
}

/* SBC-3, "Block Limits VPD page". */
static uint32_t put_limits(const struct scsi_unit *unit, uint8_t *page)
{
    uint32_t granularity = 1u << physical_exponent(unit);
    page[5] = SCSI_COMPARE_BLOCKS_MAX;
    put_be16(page + 6, (uint16_t)granularity);
    put_be32(page + 8, SCSI_TRANSFER_MAX / unit->block_bytes);
    put_be32(page + 12, (1u << 20) / unit->block_bytes); /* optimal */
    if (unit->medium.thin) {
        put_be32(page + 20, UINT32_MAX); /* blocks of one UNMAP: as many as there are */
        put_be32(page + 24, SCSI_UNMAP_DESCRIPTORS_MAX);
        put_be32(page + 28, granularity);
        put_be32(page + 32, 0x80000000u); /* aligned to block 0 */
    }
    put_be64(page + 36, SCSI_SAME_BLOCKS_MAX);
    put_be32(page + 44, SCSI_ATOMIC_BLOCKS_MAX);
    put_be32(page + 48, scsi_atomic_alignment(unit));
    put_be32(page + 52, scsi_atomic_alignment(unit));
    return 64;
}

/* The page's bytes after its header; 0: there is no such page. */
static uint32_t put_page(const struct scsi_task *task, uint8_t code, uint8_t *page)
{
    static const uint8_t pages[] = {
        SCSI_VPD_SUPPORTED_PAGES,
        SCSI_VPD_UNIT_SERIAL_NUMBER,
        SCSI_VPD_DEVICE_IDENTIFICATION,
        SCSI_VPD_EXTENDED_INQUIRY_DATA,
        SCSI_VPD_BLOCK_LIMITS,
        SCSI_VPD_BLOCK_DEVICE_CHARACTERISTICS,
        SCSI_VPD_LOGICAL_BLOCK_PROVISIONING,
    };
    const struct scsi_unit *unit = task->unit;
    uint32_t serial_length;
    switch (code) {
    case SCSI_VPD_SUPPORTED_PAGES:
        memcpy(page + 4, pages, sizeof pages);
        return 4 + sizeof pages;
    case SCSI_VPD_UNIT_SERIAL_NUMBER:
        serial_length = (uint32_t)strlen(unit->serial);
        memcpy(page + 4, unit->serial, serial_length);
        return 4 + serial_length;
    case SCSI_VPD_DEVICE_IDENTIFICATION:
        return put_identification(task, page);
    case SCSI_VPD_EXTENDED_INQUIRY_DATA:
        page[5] = 0x17; /* GROUP_SUP, HEADSUP, ORDSUP, SIMPSUP */
        page[6] = 0x01; /* V_SUP: there is a volatile cache */
        return 64;
    case SCSI_VPD_BLOCK_LIMITS:
        return put_limits(unit, page);
    case SCSI_VPD_BLOCK_DEVICE_CHARACTERISTICS:
        put_be16(page + 4, 1); /* non-rotating: what turns lies behind the medium */
        page[8] = 0x02;        /* FUAB: SYNCHRONIZE CACHE reaches as far as FUA */
        return 64;
    case SCSI_VPD_LOGICAL_BLOCK_PROVISIONING:
        if (unit->medium.thin) {
            page[5] = 0xe4; /* LBPU, LBPWS, LBPWS10, LBPRZ */
            page[6] = 0x02; /* thin */
        }
        return 8;
    default:
        return 0;
    }
}

bool scsi_prepare_inquiry(struct scsi_task *task)
{
    const uint8_t *cdb = task->command->cdb;
    if ((cdb[1] & 1) == 0) {
        return cdb[2] == 0 || scsi_fail_field(task, 2);
    }
    if (task->unit == NULL) {
        return scsi_fail_with(task, SCSI_ILLEGAL_REQUEST, SCSI_ASC_LOGICAL_UNIT_NOT_SUPPORTED);
    }
    return put_page(task, cdb[2], scsi_answer_begin(task, RT_PAGE_BYTES)) > 0 ||
           scsi_fail_field(task, 2);
}

void scsi_do_inquiry(struct rt *rt, struct scsi_task *task)
{
    const uint8_t *cdb = task->command->cdb;
    uint8_t *out = scsi_answer_begin(task, RT_PAGE_BYTES);
    uint32_t length;
    if ((cdb[1] & 1) != 0) {
        length = put_page(task, cdb[2], out);
        out[1] = cdb[2];
        put_be16(out + 2, (uint16_t)(length - 4));
    } else {
        length = put_standard(task, out);
    }
    scsi_answer_end(rt, task, length, get_be16(cdb + 3));
}

/* ---- others that say what there is --------------------------------------------------------------------------------------------------- */

void scsi_do_nothing(struct rt *rt, struct scsi_task *task)
{
    (void)rt, (void)task;
}

/* REPORT LUNS: SPC-4, 6.33. */
bool scsi_prepare_report_luns(struct scsi_task *task)
{
    const uint8_t *cdb = task->command->cdb;
    if (cdb[2] > 2) {
        return scsi_fail_field(task, 2);
    }
    return get_be32(cdb + 6) >= 16 || scsi_fail_field(task, 6);
}

void scsi_do_report_luns(struct rt *rt, struct scsi_task *task)
{
    const struct scsi_device *device = task->nexus->device;
    uint8_t *out = scsi_answer_begin(task, 8 + SCSI_UNITS_MAX * 8);
    uint32_t length = 8;
    uint64_t below = 0;                  /* LUNs up to here are in the list: it is in their order */
    while (task->command->cdb[2] != 1) { /* 1: well-known ones alone, of which there are none */
        const struct scsi_unit *next = NULL;
        for (uint32_t i = 0; i < SCSI_UNITS_MAX; i++) {
            const struct scsi_unit *unit = device->units[i];
            if (unit != NULL && task->nexus->paths[i].visible && !unit->closing &&
                unit->lun >= below && (next == NULL || unit->lun < next->lun)) {
                next = unit;
            }
        }
        if (next == NULL) {
            break;
        }
        put_be16(out + length, (uint16_t)(next->lun | (next->lun > 0xff ? 0x4000 : 0)));
        length += 8;
        below = next->lun + 1;
    }
    put_be32(out, length - 8);
    for (uint32_t i = 0; i < SCSI_UNITS_MAX; i++) {
        task->nexus->paths[i].attentions &= ~(1u << SCSI_ATTENTION_LUNS_CHANGED);
    }
    scsi_answer_end(rt, task, length, get_be32(task->command->cdb + 6));
}

/* SPC-4, 6.39: a unit attention that waits, as data; else that there is nothing to say. */
void scsi_do_request_sense(struct rt *rt, struct scsi_task *task)
{
    struct scsi_sense sense = {0};
    uint8_t bytes[SCSI_SENSE_BYTES_MAX];
    if (task->unit == NULL) {
        sense.key = SCSI_ILLEGAL_REQUEST;
        sense.code = SCSI_ASC_LOGICAL_UNIT_NOT_SUPPORTED;
    } else {
        (void)scsi_take_attention(task->nexus, task->unit, &sense);
    }
    uint32_t length = scsi_sense_bytes(&sense, (task->command->cdb[1] & 1) != 0, bytes);
    memcpy(scsi_answer_begin(task, length), bytes, length);
    scsi_answer_end(rt, task, length, task->command->cdb[4]);
}

/* PMI and the address are of older editions: without the one the other is 0. */
bool scsi_prepare_read_capacity(struct scsi_task *task)
{
    const uint8_t *cdb = task->command->cdb;
    bool is_long = task->operation->length == 16;
    uint64_t lba = is_long ? get_be64(cdb + 2) : get_be32(cdb + 2);
    bool partial = (cdb[is_long ? 14 : 8] & 1) != 0;
    return lba == 0 || partial || scsi_fail_field(task, 2);
}

void scsi_do_read_capacity_10(struct rt *rt, struct scsi_task *task)
{
    uint64_t last = task->unit->blocks - 1;
    uint8_t *out = scsi_answer_begin(task, 8);
    put_be32(out, last < UINT32_MAX ? (uint32_t)last : UINT32_MAX);
    put_be32(out + 4, task->unit->block_bytes);
    scsi_answer_end(rt, task, 8, 8);
}

void scsi_do_read_capacity_16(struct rt *rt, struct scsi_task *task)
{
    uint8_t *out = scsi_answer_begin(task, 32);
    put_be64(out, task->unit->blocks - 1);
    put_be32(out + 8, task->unit->block_bytes);
    out[13] = (uint8_t)physical_exponent(task->unit);
    out[14] = task->unit->medium.thin ? 0xc0 : 0; /* LBPME, LBPRZ */
    scsi_answer_end(rt, task, 32, get_be32(task->command->cdb + 10));
}

/* REPORT TARGET PORT GROUPS: SPC-4, 6.37. */
void scsi_do_report_target_port_groups(struct rt *rt, struct scsi_task *task)
{
    /* A controller that has hung through a takeover would send initiators away from the active one. */
    const struct scsi_port *own = scsi_port_of(task->nexus);
    if (own != NULL && own->state <= SCSI_ACTIVE_NON_OPTIMIZED && scsi_fails_as_standby(rt, task)) {
        return;
    }
    const struct scsi_device *device = task->nexus->device;
    const uint8_t *cdb = task->command->cdb;
    bool extended = (cdb[1] & 0x20) != 0;
    uint32_t length = extended ? 8 : 4;
    uint8_t *out = scsi_answer_begin(task, 8 + SCSI_PORTS_MAX * 12);
    out[4] = extended ? 0x10 : 0;
    for (uint32_t i = 0; i < device->port_count; i++) {
        const struct scsi_port *first = &device->ports[i];
        bool seen = false;
        for (uint32_t j = 0; j < i; j++) {
            seen |= device->ports[j].group == first->group;
        }
        if (seen) {
            continue;
        }
        uint8_t *group = out + length;
        group[0] = first->state;
        group[1] = 0x0f; /* the states that there are */
        put_be16(group + 2, first->group);
        group[5] = 0x02; /* changed by the target alone */
        length += 8;
        for (uint32_t j = i; j < device->port_count; j++) {
            if (device->ports[j].group == first->group) {
                put_be16(out + length + 2, device->ports[j].port);
                length += 4;
                group[7]++;
            }
        }
    }
    put_be32(out, length - 4);
    scsi_answer_end(rt, task, length, get_be32(cdb + 6));
}

/* SBC-3, 5.17 and 5.18: lists that are empty, in the format that was asked for. */
void scsi_do_read_defect_data(struct rt *rt, struct scsi_task *task)
{
    const uint8_t *cdb = task->command->cdb;
    bool is_long = task->operation->length == 12;
    uint32_t length = is_long ? 8 : 4;
    uint8_t *out = scsi_answer_begin(task, length);
    out[1] = cdb[is_long ? 1 : 2] & 0x1f;
    scsi_answer_end(rt, task, length, is_long ? get_be32(cdb + 6) : get_be16(cdb + 7));
}

/* SBC-3, 5.25. The unit stays active whatever one initiator asks for, since others use it; what was written is made durable first. */
bool scsi_prepare_start_stop(struct scsi_task *task)
{
    return (task->command->cdb[4] & 0x02) == 0 || scsi_fail_field(task, 4); /* LOEJ: fixed medium */
}

void scsi_do_start_stop(struct rt *rt, struct scsi_task *task)
{
    bool flushes = (task->command->cdb[4] & 0x05) == 0; /* neither NO_FLUSH nor START */
    if (flushes) {
        scsi_do_synchronize_cache(rt, task);
    }
}
