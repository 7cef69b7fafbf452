/* tests/san/scsi/test_durable.c - what a command reports as durable is not left in the medium's cache. */
#include "tests/lib/scsi/rig.h"

#include <criterion/criterion.h>
#include <string.h>

#define FUA 0x08U

static const struct row {
    const char *name;
    uint8_t cdb[16];
    uint32_t blocks_out;
    bool has_fua, is_zero;
} rows[] = {
    {"WRITE (6)", {SCSI_WRITE_6, [3] = 8, [4] = 1}, 1, false, false},
    {"WRITE (10)", {SCSI_WRITE_10, [8] = 1}, 1, true, false},
    {"WRITE (12)", {SCSI_WRITE_12, [9] = 1}, 1, true, false},
    {"WRITE (16)", {SCSI_WRITE_16, [13] = 1}, 1, true, false},
    {"ORWRITE", {SCSI_ORWRITE_16, [13] = 1}, 1, true, false},
    {"COMPARE AND WRITE", {SCSI_COMPARE_AND_WRITE, [9] = 64, [13] = 1}, 2, true, true},
    {"WRITE SAME", {SCSI_WRITE_SAME_16, [13] = 9}, 1, false, false},
    {"WRITE SAME of zeroes", {SCSI_WRITE_SAME_16, [13] = 9}, 1, false, true},
};

/* Runs a SCSI command and asserts that its status is GOOD. */
static void call(struct rt *rt, const struct call *call)
{
    static struct reply reply;
    rig_call(rt, call, &reply);
    cr_assert(reply.status == SCSI_GOOD, "%02x: code %04x", call->cdb[0], reply.code);
}

static void write_row(struct rt *rt, struct bench *bench, const struct row *row, uint8_t flags)
{
    uint8_t data[1024];
    struct call write = {
        .nexus = bench->nexus[0], .out = data, .out_length = row->blocks_out * 512};
    memset(data, row->is_zero ? 0 : 'n', sizeof data);
    memcpy(write.cdb, row->cdb, sizeof write.cdb);
    write.cdb[1] |= flags;
    call(rt, &write);
}

static void write_in_all_ways(struct rt *rt, void *context)
{
    static const uint8_t no_cache[24] = {[4] = SCSI_MODE_CACHING, 18};
    const struct row *end = rows + (sizeof rows / sizeof rows[0]);
    struct memory memory;
    struct bench bench;
    (void)context;

    memory_open(&memory, 256);
    struct scsi_medium medium = memory_medium(&memory, 512, true);
    bench_open(rt, &bench, &medium, 1);

    for (const struct row *row = rows; row < end; row++) {
        write_row(rt, &bench, row, 0);
        cr_expect(memory.unflushed > 0, "%s does not use the cache", row->name);
        call(rt, &(struct call){.nexus = bench.nexus[0], .cdb = {SCSI_SYNCHRONIZE_CACHE_10}});
        cr_expect(memory.unflushed == 0, "%s and SYNCHRONIZE CACHE", row->name);
        if (row->has_fua) {
            write_row(rt, &bench, row, FUA);
            cr_expect(memory.unflushed == 0, "%s with FUA", row->name);
        }
    }

    call(rt, &(struct call){.nexus = bench.nexus[0],
                            .cdb = {SCSI_MODE_SELECT_6, 0x10, [4] = sizeof no_cache},
                            .out = no_cache,
                            .out_length = sizeof no_cache});
    for (const struct row *row = rows; row < end; row++) {
        write_row(rt, &bench, row, 0);
        cr_expect(memory.unflushed == 0, "%s with the cache off", row->name);
    }

    bench_close(rt, &bench);
    memory_close(&memory);
}

Test(scsi, fua_flushes_and_a_disabled_cache_leave_nothing_volatile)
{
    rig_run(&(struct rig_options){.body = write_in_all_ways});
}

/* Checks that a transfer length of zero succeeds and writes nothing, as SBC-3 requires. */
static void write_nothing(struct rt *rt, void *context)
{
    static const uint8_t operations[] = {SCSI_WRITE_10,
                                         SCSI_WRITE_12,
                                         SCSI_WRITE_16,
                                         SCSI_WRITE_AND_VERIFY_10,
                                         SCSI_WRITE_AND_VERIFY_12,
                                         SCSI_WRITE_AND_VERIFY_16,
                                         SCSI_ORWRITE_16,
                                         SCSI_COMPARE_AND_WRITE,
                                         SCSI_WRITE_ATOMIC_16};
    struct memory memory;
    struct bench bench;
    (void)context;
    memory_open(&memory, 256);
    struct scsi_medium medium = memory_medium(&memory, 512, true);
    bench_open(rt, &bench, &medium, 1);
    for (size_t i = 0; i < sizeof operations; i++) {
        call(rt, &(struct call){.nexus = bench.nexus[0], .cdb = {operations[i]}});
        cr_expect(memory.writes == 0, "%02x", operations[i]);
    }
    bench_close(rt, &bench);
    memory_close(&memory);
}

Test(scsi, writes_of_no_blocks_do_not_reach_the_medium)
{
    rig_run(&(struct rig_options){.body = write_nothing});
}
