/* Tests the SCSI controller by acting as its driver: commands, hot-plug events, task management
 * and saved state. */
#include "driver.h"

#include "cpu/board/virtio_scsi.h"
#include "cpu/little_endian.h"
#include "san/scsi/scsi_wire.h"

#include <criterion/criterion.h>
#include <string.h>

enum { REQUEST_AT = 0x80000, RESPONSE_AT = 0x80100, EVENT_AT = 0x80200, DATA_AT = 0x81000 };
enum { REQUEST_BYTES = 51, RESPONSE_BYTES = 108, LUN = 5, SECTORS = 2048 };
enum { NO_ANSWER = -1, GOOD = 0, OVERRUN = 1, RESCAN = 1, REMOVED = 2 };

static const struct board_scsi_disk disk = {.number = 6, .sectors = SECTORS};
static const uint8_t write_block[16] = {SCSI_WRITE_10, 0x08, [5] = 9, [8] = 1};

struct rig {
    struct bench bench;
    struct driver_queue control, events, requests;
};

static void rig_open(struct rig *rig)
{
    bench_open(&rig->bench);
    board_set_scsi_controllers(rig->bench.board, 1);
    board_plug(rig->bench.board, LUN, disk);
    uint32_t slot = rig->bench.board->scsi[0]->slot;
    driver_open(&rig->control, &rig->bench, slot, 0, 16);
    driver_open(&rig->events, &rig->bench, slot, 1, 20);
    driver_open(&rig->requests, &rig->bench, slot, 2, 24);
    /* Accept the HOTPLUG feature. */
    bench_out(&rig->bench, (uint16_t)(rig->control.ports + 4), 4, 2);
}

/* Takes the next response. Returns the additional sense code after CHECK CONDITION, otherwise
 * the transport's response code, or NO_ANSWER if no request has completed. */
static int answer(struct rig *rig)
{
    uint8_t response[RESPONSE_BYTES];
    uint32_t head, written;
    if (!driver_take(&rig->requests, &head, &written)) {
        return NO_ANSWER;
    }
    bench_read(&rig->bench, RESPONSE_AT, response, sizeof response);
    return response[10] == SCSI_CHECK_CONDITION ? get_be16(response + 24) : response[11];
}

/* Submits a command with `out` bytes of data-out and `in` bytes of data-in, and returns the
 * result of answer(). */
static int command(struct rig *rig, uint8_t lun, const uint8_t cdb[16], uint32_t out, uint32_t in)
{
    uint8_t request[REQUEST_BYTES] = {1, 0, 0x40, lun};
    const struct driver_entry entries[] = {
        {REQUEST_AT, REQUEST_BYTES, DRIVER_NEXT, 1},
        {DATA_AT, out, DRIVER_NEXT, 2},
        {RESPONSE_AT, RESPONSE_BYTES, DRIVER_NEXT | DRIVER_WRITE, 3},
        {DATA_AT, in, DRIVER_WRITE, 0},
    };
    memcpy(request + 19, cdb, 16);
    bench_write(&rig->bench, REQUEST_AT, request, sizeof request);
    for (uint16_t i = 0; i < 4; i++) {
        driver_describe(&rig->requests, i, entries[i]);
    }
    driver_offer(&rig->requests, 0);
    return answer(rig);
}

static void expect_event(struct rig *rig, uint32_t reason, uint32_t lun)
{
    uint8_t event[16];
    uint32_t head, written;
    driver_describe(&rig->events, 0, (struct driver_entry){EVENT_AT, 16, DRIVER_WRITE, 0});
    driver_offer(&rig->events, 0);
    cr_assert(driver_take(&rig->events, &head, &written));
    bench_read(&rig->bench, EVENT_AT, event, sizeof event);
    cr_expect(get_le32(event) == 1 && event[7] == lun && get_le32(event + 12) == reason);
}

Test(virtio_scsi, commands)
{
    static const struct {
        const char *name;
        uint8_t lun, cdb[16];
        int result;
        uint32_t at;
        const char *data;
    } cases[] = {
        {"inquiry", LUN, {SCSI_INQUIRY, [4] = 36}, GOOD, 8, "ORRERY"},
        {"inquiry of no disk", 0, {SCSI_INQUIRY, [4] = 36}, GOOD, 0, "\x7f"},
        {"serial number", LUN, {SCSI_INQUIRY, 1, 0x80, 0, 99}, GOOD, 4, "orrery-disk-07"},
        {"report LUNs", 0, {SCSI_REPORT_LUNS, [9] = 99}, GOOD, 9, "\x05"},
        {"capacity", LUN, {SCSI_READ_CAPACITY_10}, GOOD, 2, "\x07\xff"},
        {"write cache", LUN, {SCSI_MODE_SENSE_6, 0, 8, 0, 99}, GOOD, 4, "\x08\x12\x04"},
        {"no disk", 200, {SCSI_TEST_UNIT_READY}, SCSI_ASC_LOGICAL_UNIT_NOT_SUPPORTED, 0, ""},
        {"unknown", LUN, {0xff}, SCSI_ASC_INVALID_OPERATION_CODE, 0, ""},
        {"past the end", LUN, {SCSI_READ_10, [4] = 8, [8] = 1}, SCSI_ASC_LBA_OUT_OF_RANGE, 0, ""},
        {"small buffer", LUN, {SCSI_READ_10, [8] = 2}, OVERRUN, 0, ""},
        {"write without data", LUN, {SCSI_WRITE_16, [13] = 1}, OVERRUN, 0, ""},
    };

    struct rig rig;
    rig_open(&rig);

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char data[32];
        int result = command(&rig, cases[i].lun, cases[i].cdb, 0, 512);
        bench_read(&rig.bench, DATA_AT + cases[i].at, data, sizeof data);
        cr_expect(result == cases[i].result &&
                      strncmp(data, cases[i].data, strlen(cases[i].data)) == 0,
                  "%s", cases[i].name);
    }

    cr_expect_eq(rig.bench.request_count, 0);
    bench_close(&rig.bench);
}

Test(virtio_scsi, no_event_is_lost_and_no_write_reaches_the_next_disk)
{
    struct rig rig;
    rig_open(&rig);
    board_plug(rig.bench.board, LUN, (struct board_scsi_disk){0});
    for (uint32_t lun = 0; lun < BOARD_SCSI_LUNS; lun++) {
        board_plug(rig.bench.board, lun, (struct board_scsi_disk){100 + lun, SECTORS});
    }
    cr_expect_eq(command(&rig, LUN, write_block, 512, 0), SCSI_ASC_LOGICAL_UNIT_NOT_SUPPORTED);
    expect_event(&rig, REMOVED, LUN);
    for (uint32_t lun = 0; lun < BOARD_SCSI_LUNS; lun++) {
        expect_event(&rig, RESCAN, lun);
    }
    cr_expect_eq(command(&rig, LUN, write_block, 512, 0), NO_ANSWER);
    bench_close(&rig.bench);
}

Test(virtio_scsi, a_write_an_abort_and_an_event_survive_saving)
{
    struct rig rig;
    struct state_writer writer;
    struct state_reader reader;
    uint32_t head, written;
    rig_open(&rig);
    struct board *board = rig.bench.board;
    cr_expect_eq(command(&rig, LUN, write_block, 1024, 0), NO_ANSWER);
    driver_describe(&rig.control, 0, (struct driver_entry){EVENT_AT, 24, DRIVER_NEXT, 1});
    driver_describe(&rig.control, 1, (struct driver_entry){EVENT_AT + 24, 1, DRIVER_WRITE, 0});
    driver_offer(&rig.control, 0);
    board_plug(board, 9, (struct board_scsi_disk){1, SECTORS});

    state_writer_init(&writer);
    board_save(board, &writer);
    board_set_scsi_controllers(board, 1);
    board_plug(board, LUN, disk);
    state_reader_init(&reader, writer.bytes, writer.length);
    cr_assert(board_load(board, &reader));
    state_writer_close(&writer);
    cr_assert_eq(board_run(board, 0), BOARD_OUTPUT);

    struct board_disk_request *again = rig.bench.requests[1];
    cr_expect(again->op == BOARD_WRITE && again->fua && again->sector == 9 &&
              again->data.bytes == 512);
    cr_expect_not(driver_take(&rig.control, &head, &written), "the abort waits for the write");
    again->failed = true;
    board_disk_done(board, BOARD_DISKS_MAX + disk.number, again);
    cr_expect_eq(answer(&rig), SCSI_ASC_WRITE_ERROR);
    cr_expect(driver_take(&rig.control, &head, &written));
    expect_event(&rig, RESCAN, 9);
    bench_close(&rig.bench);
}

Test(virtio_scsi, no_command_leaves_the_disk)
{
    struct rig rig;
    uint64_t random = 1;
    rig_open(&rig);
    for (uint32_t n = 0; n < 20000; n++) {
        uint8_t cdb[16] = {(uint8_t)n};
        for (uint32_t i = 1; i < sizeof cdb; i++) {
            random = random * UINT64_C(6364136223846793005) + 1;
            cdb[i] = random >> 62 == 0 ? (uint8_t)(random >> 40) : 0;
        }
        uint32_t out = (n & 256) != 0 ? 0x20000 : 0;
        if (command(&rig, LUN, cdb, out, 0x20000 - out) == NO_ANSWER) {
            struct board_disk_request *request = rig.bench.requests[--rig.bench.request_count];
            cr_assert(request->sector < SECTORS && request->sectors <= SECTORS - request->sector);
            request->failed = true;
            board_disk_done(rig.bench.board, BOARD_DISKS_MAX + disk.number, request);
            cr_assert_neq(answer(&rig), NO_ANSWER);
        }
    }
    bench_close(&rig.bench);
}
