#include "san/scsi/scsi_device.h"

#include <string.h>

/* WRITE ATOMIC (16) of SBC-4. Media promise nothing beyond a sector, so the blocks go to the node's store first, in one value with the sector
 * where they belong (8 bytes): from then on all of them will be there. Then they are written to the medium, and the value is removed. A unit that
 * finds one when it is added writes those blocks once more. While one may be left that should not be, nothing else is written: it would be undone
 * by the next loss of power. */
#define HEAD_BYTES 8u

uint32_t scsi_atomic_alignment(const struct scsi_unit *unit)
{
    uint32_t blocks = unit->medium.info.physical_sector_bytes / unit->block_bytes;
    return blocks > 1 ? blocks : 1;
}

bool scsi_prepare_write_atomic(struct scsi_task *task)
{
    const uint8_t *cdb = task->command->cdb;
    uint32_t alignment = scsi_atomic_alignment(task->unit);
    task->lba = get_be64(cdb + 2);
    task->blocks = get_be16(cdb + 12);
    if (!scsi_check_range(task)) {
        return false;
    }
    if (task->lba % alignment != 0) {
        return scsi_fail_field(task, 2);
    }
    if (task->blocks % alignment != 0 || task->blocks > SCSI_ATOMIC_BLOCKS_MAX) {
        return scsi_fail_field(task, 12);
    }
    task->out_bytes = task->blocks * task->unit->block_bytes;
    return task->out_bytes == task->command->out_length_max ||
           scsi_fail_with(task, SCSI_ILLEGAL_REQUEST,
                          SCSI_ASC_INVALID_FIELD_IN_COMMAND_INFORMATION_UNIT);
}

/* ---- the journal --------------------------------------------------------------------------------------------------------------------- */

static enum rt_error put_journal(struct rt *rt, const struct scsi_task *task)
{
    const struct scsi_unit *unit = task->unit;
    RT_ASSERT(rt, unit->journals);
    RT_ASSERT(rt, task->exclusive);
    char key[SCSI_KEY_BYTES];
    uint32_t length = (uint32_t)task->out_bytes;
    uint8_t *value = rt_alloc(rt, HEAD_BYTES + length);
    if (value == NULL) {
        return RT_NO_MEMORY;
    }
    put_be64(value, task->lba * unit->block_sectors);
    scsi_slices_bytes(rt, &task->command->out, 0, length, value + HEAD_BYTES);
    scsi_store_key(unit, unit->medium_identity, "atomic", key);
    enum rt_error err =
        scsi_is_elsewhere(rt, unit)
            ? RT_UNREACHABLE
            : rt_store_put(rt, key, value, HEAD_BYTES + length, rt_now(rt) + SCSI_STORE_TIMEOUT_NS);
    rt_free(rt, value);
    return err;
}

static enum rt_error remove_journal(struct rt *rt, const struct scsi_unit *unit)
{
    char key[SCSI_KEY_BYTES];
    scsi_store_key(unit, unit->medium_identity, "atomic", key);
    return scsi_is_elsewhere(rt, unit)
               ? RT_UNREACHABLE
               : rt_store_remove(rt, key, rt_now(rt) + SCSI_STORE_TIMEOUT_NS);
}

/* There is one journal. False: aborted while it was another's. */
static bool take_journal(struct rt *rt, struct scsi_task *task)
{
    while (task->unit->journals) {
        if (task->aborted || scsi_wait(rt, task->unit, RT_FOREVER) != RT_OK) {
            return false;
        }
    }
    task->unit->journals = true;
    return true;
}

static void give_journal(struct rt *rt, struct scsi_unit *unit)
{
    RT_ASSERT(rt, unit->journals);
    unit->journals = false;
    scsi_wake(rt, unit);
}

bool scsi_settle(struct rt *rt, struct scsi_task *task)
{
    struct scsi_unit *unit = task->unit;
    if (!unit->unsettled || (task->operation->flags & SCSI_CHANGES_MEDIUM) == 0) {
        return true;
    }
    if (!take_journal(rt, task)) {
        return false;
    }
    unit->unsettled = unit->unsettled && remove_journal(rt, unit) != RT_OK;
    bool settled = !unit->unsettled;
    give_journal(rt, unit);
    return settled || scsi_fail_with(task, SCSI_HARDWARE_ERROR, SCSI_ASC_INTERNAL_TARGET_FAILURE);
}

/* The journal is the task's, and so are the blocks. */
static enum rt_error write_atomically(struct rt *rt, struct scsi_task *task)
{
    enum rt_error err = put_journal(rt, task);
    if (err != RT_OK) {
        return err == RT_NO_SPACE ? RT_WRONG_STATE : err; /* the store is full, not the medium */
    }
    struct rt_disk_request request = scsi_request(task, RT_DISK_WRITE, task->lba, task->blocks);
    request.fua = true;
    request.slices = task->command->out;
    return scsi_run(rt, task, &request);
}

void scsi_do_write_atomic(struct rt *rt, struct scsi_task *task)
{
    if (task->blocks == 0 || !take_journal(rt, task)) {
        return;
    }
    if (scsi_enter_range(rt, task, true)) {
        enum rt_error err = write_atomically(rt, task);
        if (err != RT_OK) {
            scsi_fail_medium(task, err, true, task->lba);
        }
        task->unit->unsettled = remove_journal(rt, task->unit) != RT_OK;
    }
    give_journal(rt, task->unit);
}

/* ---- after a loss of power ----------------------------------------------------------------------------------------------------------- */

/* Whether a sector of the write, other than one of zeroes, is on the medium already. */
static enum rt_error find_begun(struct rt *rt, const struct scsi_unit *unit,
                                const struct rt_disk_request *write, bool *has_begun)
{
    static const uint8_t zeroes[SCSI_SECTOR_BYTES];
    struct rt_disk_request read = {
        .op = RT_DISK_READ, .sector = write->sector, .sectors = write->sectors};
    enum rt_error err = unit->medium.run(rt, unit->medium.context, &read, RT_FOREVER);
    for (uint64_t i = 0; err == RT_OK && i < write->sectors; i++) {
        uint8_t found[SCSI_SECTOR_BYTES];
        const uint8_t *wanted = (const uint8_t *)write->slices.items[0].bytes + i * sizeof found;
        scsi_slices_bytes(rt, &read.slices, i * sizeof found, sizeof found, found);
        *has_begun |=
            memcmp(found, wanted, sizeof found) == 0 && memcmp(found, zeroes, sizeof found) != 0;
    }
    rt_release_all(rt, &read.slices);
    return err;
}

/* A journal that may be another medium's is replayed only where the write has visibly begun.
 * Elsewhere the old blocks are whole, and the write was never acknowledged. */
static enum rt_error replay(struct rt *rt, const struct scsi_unit *unit,
                            struct rt_disk_request *write, bool is_own)
{
    uint64_t sectors = unit->medium.info.sectors;
    if (write->sector > sectors || write->sectors > sectors - write->sector) {
        return is_own ? RT_INVALID : RT_OK;
    }
    enum rt_error err = is_own ? RT_OK : find_begun(rt, unit, write, &is_own);
    return err == RT_OK && is_own ? unit->medium.run(rt, unit->medium.context, write, RT_FOREVER)
                                  : err;
}

static enum rt_error recover(struct rt *rt, const struct scsi_unit *unit, const char *identity)
{
    char key[SCSI_KEY_BYTES];
    uint32_t capacity = HEAD_BYTES + SCSI_ATOMIC_BLOCKS_MAX * unit->block_bytes, length = 0;
    uint8_t *value = rt_alloc(rt, capacity);
    if (value == NULL) {
        return RT_NO_MEMORY;
    }
    scsi_store_key(unit, identity, "atomic", key);
    enum rt_error err = rt_store_get(rt, key, value, capacity, &length);
    if (err == RT_OK && length > HEAD_BYTES) {
        struct rt_slice slice = {.bytes = value + HEAD_BYTES, .length = length - HEAD_BYTES};
        struct rt_disk_request request = {.op = RT_DISK_WRITE,
                                          .fua = true,
                                          .sector = get_be64(value),
                                          .sectors = slice.length / SCSI_SECTOR_BYTES,
                                          .slices = {&slice, 1, 1}};
        err = replay(rt, unit, &request, strcmp(identity, unit->medium_identity) == 0);
    }
    rt_free(rt, value);
    if (err == RT_OK) {
        err = scsi_is_elsewhere(rt, unit)
                  ? RT_UNREACHABLE
                  : rt_store_remove(rt, key, rt_now(rt) + SCSI_STORE_TIMEOUT_NS);
    }
    return err == RT_NOT_FOUND ? RT_OK : err;
}

enum rt_error scsi_atomic_recover(struct rt *rt, const struct scsi_unit *unit)
{
    /* Earlier versions stored every journal under the LUN. */
    enum rt_error err = unit->medium_identity[0] != 0 ? recover(rt, unit, "") : RT_OK;
    return err == RT_OK ? recover(rt, unit, unit->medium_identity) : err;
}
