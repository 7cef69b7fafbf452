#include "san/scsi/scsi_device.h"

#include <string.h>

#define STEP_BYTES          (4u << 20) /* of WRITE SAME, in one request */
#define UNMAP_HEADER_BYTES  8u
#define DESCRIPTOR_BYTES    16u
#define STATUS_HEADER_BYTES 8u
#define STATUS_DESCRIPTORS  256u
#define EXTENTS_MAX         4096u /* that one command asks the medium for */

enum { MAPPED = 0, DEALLOCATED = 1 };

/* ---- WRITE SAME: SBC-3, 5.43 and 5.44 ------------------------------------------------------------------------------------------------ */

static bool unmaps(const struct scsi_task *task)
{
    return (task->command->cdb[1] & 0x08) != 0;
}

/* NDOB: no data-out buffer, the blocks become zero. */
static bool has_no_data(const struct scsi_task *task)
{
    return (task->command->cdb[1] & 0x01) != 0;
}

bool scsi_prepare_write_same(struct scsi_task *task)
{
    const uint8_t *cdb = task->command->cdb;
    bool is_long = task->operation->length == 16;
    task->lba = is_long ? get_be64(cdb + 2) : get_be32(cdb + 2);
    task->blocks = is_long ? get_be32(cdb + 10) : get_be16(cdb + 7);
    if (unmaps(task) && !task->unit->medium.thin) {
        return scsi_fail_field(task, 1);
    }
    bool to_end = task->blocks == 0; /* WSNZ is 0 */
    task->blocks += to_end;
    if (!scsi_check_range(task)) {
        return false;
    }
    if (to_end) {
        task->blocks = task->unit->blocks - task->lba;
    }
    if (task->blocks > SCSI_SAME_BLOCKS_MAX) {
        return scsi_fail_field(task, is_long ? 10 : 7);
    }
    task->out_bytes = has_no_data(task) ? 0 : task->unit->block_bytes;
    return task->out_bytes == task->command->out_length_max ||
           scsi_fail_with(task, SCSI_ILLEGAL_REQUEST,
                          SCSI_ASC_INVALID_FIELD_IN_COMMAND_INFORMATION_UNIT);
}

/* One page full of the block, and whether that is zero. */
static enum rt_error page_of_block(struct rt *rt, const struct scsi_task *task,
                                   struct rt_page *page, bool *is_zero)
{
    uint8_t *bytes = task->nexus->device->answer;
    uint32_t block = task->unit->block_bytes;
    memset(bytes, 0, RT_PAGE_BYTES);
    for (uint32_t at = 0; !has_no_data(task) && at < RT_PAGE_BYTES; at += block) {
        scsi_slices_bytes(rt, &task->command->out, 0, block, bytes + at);
    }
    enum rt_error err =
        rt_page_make(rt, &(struct rt_slice){.bytes = bytes, .length = RT_PAGE_BYTES}, 1, page);
    *is_zero = err == RT_OK && rt_page_is_zero(rt, *page);
    return err;
}

/* Writes the page again and again, whole where the medium has whole pages. `slices` has room for a step. */
static enum rt_error write_same(struct rt *rt, struct scsi_task *task, struct rt_page page,
                                struct rt_slice *slices, uint64_t lba, uint64_t blocks)
{
    struct rt_disk_request request = scsi_request(task, RT_DISK_WRITE, lba, blocks);
    uint64_t left = blocks * task->unit->block_bytes;
    uint32_t offset = (uint32_t)(lba * task->unit->block_bytes % RT_PAGE_BYTES);
    request.slices.items = slices;
    request.fua = !task->unit->mode.write_cache;
    while (left > 0) {
        uint32_t piece = RT_PAGE_BYTES - offset < left ? RT_PAGE_BYTES - offset : (uint32_t)left;
        slices[request.slices.count++] =
            (struct rt_slice){.page = page, .offset = offset, .length = piece};
        left -= piece;
        offset = 0;
    }
    request.slices.capacity = request.slices.count;
    return scsi_run(rt, task, &request);
}

void scsi_do_write_same(struct rt *rt, struct scsi_task *task)
{
    struct rt_page page;
    bool is_zero = false;
    if (!scsi_enter_range(rt, task, false)) {
        return;
    }
    enum rt_error err = page_of_block(rt, task, &page, &is_zero);
    if (err != RT_OK) {
        scsi_fail_medium(task, err, true, task->lba);
        return;
    }
    /* Blocks may be unmapped only where they read as what was to be written: SBC-3, 4.7.3.4.3. */
    enum rt_disk_op op = unmaps(task) ? RT_DISK_UNMAP : RT_DISK_WRITE_ZEROES;
    struct rt_slice *slices =
        is_zero ? NULL : rt_alloc(rt, (STEP_BYTES / RT_PAGE_BYTES + 1) * sizeof *slices);
    uint64_t step = STEP_BYTES / task->unit->block_bytes, done = 0;
    err = is_zero || slices != NULL ? RT_OK : RT_NO_MEMORY;
    while (err == RT_OK && done < task->blocks) {
        uint64_t count = task->blocks - done;
        if (is_zero) {
            struct rt_disk_request request = scsi_request(task, op, task->lba + done, count);
            request.fua = !task->unit->mode.write_cache;
            err = scsi_run(rt, task, &request);
        } else {
            count = count < step ? count : step;
            err = write_same(rt, task, page, slices, task->lba + done, count);
        }
        done += err == RT_OK ? count : 0;
    }
    if (err != RT_OK) {
        scsi_fail_medium(task, err, true, task->lba + done);
    }
    rt_free(rt, slices);
    rt_page_unref(rt, page);
}

/* ---- UNMAP: SBC-3, 5.28 -------------------------------------------------------------------------------------------------------------- */

bool scsi_prepare_unmap(struct scsi_task *task)
{
    task->out_bytes = get_be16(task->command->cdb + 7);
    return task->out_bytes == 0 || task->out_bytes >= UNMAP_HEADER_BYTES ||
           scsi_fail_with(task, SCSI_ILLEGAL_REQUEST, SCSI_ASC_PARAMETER_LIST_LENGTH_ERROR);
}

/* Reads descriptor `index` into the task's range. */
static void take_descriptor(struct rt *rt, struct scsi_task *task, uint32_t index)
{
    uint8_t bytes[DESCRIPTOR_BYTES];
    scsi_slices_bytes(rt, &task->command->out, UNMAP_HEADER_BYTES + index * DESCRIPTOR_BYTES,
                      sizeof bytes, bytes);
    task->lba = get_be64(bytes);
    task->blocks = get_be32(bytes + 8);
}

/* How many whole descriptors there are, after all of them were checked: nothing is unmapped where one is wrong. */
static bool check_descriptors(struct rt *rt, struct scsi_task *task, uint32_t *count)
{
    uint8_t header[UNMAP_HEADER_BYTES];
    uint64_t length = scsi_slices_length(&task->command->out);
    *count = 0;
    if (length < UNMAP_HEADER_BYTES) {
        return length == 0 ||
               scsi_fail_with(task, SCSI_ILLEGAL_REQUEST, SCSI_ASC_PARAMETER_LIST_LENGTH_ERROR);
    }
    scsi_slices_bytes(rt, &task->command->out, 0, sizeof header, header);
    uint32_t bytes = get_be16(header + 2);
    if (bytes > length - UNMAP_HEADER_BYTES) {
        bytes = (uint32_t)(length - UNMAP_HEADER_BYTES);
    }
    *count = bytes / DESCRIPTOR_BYTES;
    if (*count > SCSI_UNMAP_DESCRIPTORS_MAX) {
        return scsi_fail_parameter(task, 2);
    }
    for (uint32_t i = 0; i < *count; i++) {
        take_descriptor(rt, task, i);
        if (!scsi_check_range(task)) {
            return false;
        }
    }
    return true;
}

void scsi_do_unmap(struct rt *rt, struct scsi_task *task)
{
    uint32_t count = 0;
    if (!check_descriptors(rt, task, &count)) {
        return;
    }
    for (uint32_t i = 0; i < count; i++) {
        take_descriptor(rt, task, i);
        if (task->blocks == 0) {
            continue;
        }
        if (!scsi_enter_range(rt, task, false)) {
            return;
        }
        struct rt_disk_request request = scsi_request(task, RT_DISK_UNMAP, task->lba, task->blocks);
        request.fua = !task->unit->mode.write_cache;
        enum rt_error err = scsi_run(rt, task, &request);
        task->in_range = false;
        scsi_wake(rt, task->unit);
        if (err != RT_OK) {
            scsi_fail_medium(task, err, true, task->lba);
            return;
        }
    }
    task->unit->space_low = false;
}

/* ---- GET LBA STATUS: SBC-3, 5.4 ------------------------------------------------------------------------------------------------------ */

bool scsi_prepare_get_lba_status(struct scsi_task *task)
{
    task->lba = get_be64(task->command->cdb + 2);
    task->blocks = 1;
    return scsi_check_range(task);
}

/* The extent at `lba` that has one answer, in whole blocks: one that is in use in part is in use. */
static enum rt_error find_extent(struct rt *rt, struct scsi_task *task, uint64_t lba,
                                 uint64_t *blocks, bool *mapped)
{
    uint64_t left = task->unit->blocks - lba;
    *blocks = left;
    *mapped = true;
    if (!task->unit->medium.thin) {
        return RT_OK;
    }
    struct rt_disk_request request = scsi_request(task, RT_DISK_BLOCK_STATUS, lba, left);
    enum rt_error err = scsi_run(rt, task, &request);
    uint64_t whole = request.allocated_sectors / task->unit->block_sectors;
    *mapped = request.allocated || whole == 0;
    *blocks = whole == 0 ? 1 : whole < left ? whole : left;
    return err;
}

void scsi_do_get_lba_status(struct rt *rt, struct scsi_task *task)
{
    struct {
        uint64_t lba, blocks;
        bool mapped;
    } *extents = rt_alloc(rt, STATUS_DESCRIPTORS * sizeof *extents);
    uint32_t allocation = get_be32(task->command->cdb + 10), count = 0;
    uint64_t lba = task->lba;
    enum rt_error err = extents != NULL ? RT_OK : RT_NO_MEMORY;
    for (uint32_t i = 0; err == RT_OK && i < EXTENTS_MAX && lba < task->unit->blocks &&
                         count < STATUS_DESCRIPTORS &&
                         (i == 0 || STATUS_HEADER_BYTES + count * DESCRIPTOR_BYTES < allocation);
         i++) {
        uint64_t blocks;
        bool mapped;
        err = find_extent(rt, task, lba, &blocks, &mapped);
        if (err != RT_OK) {
            break;
        }
        if (count > 0 && extents[count - 1].mapped == mapped &&
            extents[count - 1].blocks + blocks <= UINT32_MAX) {
            extents[count - 1].blocks += blocks;
        } else {
            blocks = blocks < UINT32_MAX ? blocks : UINT32_MAX;
            extents[count].lba = lba;
            extents[count].blocks = blocks;
            extents[count++].mapped = mapped;
        }
        lba += blocks;
    }
    if (err != RT_OK) {
        scsi_fail_medium(task, err, false, lba);
    } else {
        uint32_t length = STATUS_HEADER_BYTES + count * DESCRIPTOR_BYTES;
        uint8_t *out = scsi_answer_begin(task, length);
        put_be32(out, length - 4);
        for (uint32_t i = 0; i < count; i++) {
            uint8_t *at = out + STATUS_HEADER_BYTES + i * DESCRIPTOR_BYTES;
            put_be64(at, extents[i].lba);
            put_be32(at + 8, (uint32_t)extents[i].blocks);
            at[12] = extents[i].mapped ? MAPPED : DEALLOCATED;
        }
        scsi_answer_end(rt, task, length, allocation);
    }
    rt_free(rt, extents);
}
