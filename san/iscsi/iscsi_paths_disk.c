#include "san/iscsi/iscsi_paths_parts.h"

#include <string.h>

#define FUA 0x08u /* in the second byte of a CDB */

/* A request, and which part of it the next command carries out. */
struct part {
    struct rt_disk_request *request;
    uint64_t lba, blocks;
    rt_time deadline;
};

/* A CDB of 16 bytes with LBA and length in their usual places. */
static struct iscsi_command command_of(uint8_t code, uint8_t flags, uint64_t lba, uint32_t blocks)
{
    struct iscsi_command command = {.cdb = {code, flags}, .cdb_length = 16};
    put_be64(command.cdb + 2, lba);
    put_be32(command.cdb + 10, blocks);
    return command;
}

RT_BLOCKS static enum rt_error read_part(struct rt *rt, struct iscsi_disk *disk,
                                         const struct part *part)
{
    struct rt_slices *slices = &part->request->slices;
    struct iscsi_command command =
        command_of(SCSI_READ_16, part->request->fua ? FUA : 0, part->lba, (uint32_t)part->blocks);
    command.in_length = part->blocks * disk->block_bytes;
    command.in = *slices;
    enum rt_error err = paths_run(rt, disk, &command, false, part->deadline);
    *slices = command.in;
    return err == RT_OK && command.residual != 0 ? RT_MEDIUM : err;
}

RT_BLOCKS static enum rt_error write_part(struct rt *rt, struct iscsi_disk *disk,
                                          const struct part *part)
{
    const struct rt_disk_request *request = part->request;
    struct iscsi_command command =
        command_of(SCSI_WRITE_16, request->fua ? FUA : 0, part->lba, (uint32_t)part->blocks);
    uint64_t per_block = disk->block_bytes / 512;
    RT_ASSERT(rt, part->lba * per_block >= request->sector);
    command.out = request->slices.items;
    command.out_count = request->slices.count;
    struct rt_slice *cut = NULL;
    if (part->blocks * per_block != request->sectors) {
        cut = rt_alloc(rt, request->slices.count * sizeof *cut);
        if (cut == NULL) {
            return RT_NO_MEMORY;
        }
        command.out = cut;
        command.out_count =
            iscsi_slices_part(&request->slices, (part->lba * per_block - request->sector) * 512,
                              part->blocks * disk->block_bytes, cut);
    }
    enum rt_error err = paths_run(rt, disk, &command, false, part->deadline);
    rt_free(rt, cut);
    return err;
}

/* SBC-3, 5.2. Its number of blocks is one byte. */
RT_BLOCKS static enum rt_error compare_and_write(struct rt *rt, struct iscsi_disk *disk,
                                                 const struct part *part)
{
    struct iscsi_command command =
        command_of(SCSI_COMPARE_AND_WRITE, part->request->fua ? FUA : 0, part->lba, 0);
    if (part->blocks > 255) {
        return RT_INVALID;
    }
    command.cdb[13] = (uint8_t)part->blocks;
    command.out = part->request->slices.items;
    command.out_count = part->request->slices.count;
    return paths_run(rt, disk, &command, true, part->deadline);
}

/* WRITE SAME with a block of zeroes: M1 wants commands that carry data. */
RT_BLOCKS static enum rt_error write_zeroes(struct rt *rt, struct iscsi_disk *disk,
                                            const struct part *part)
{
    static const uint8_t zeroes[RT_PAGE_BYTES];
    const struct rt_slice block = {.bytes = zeroes, .length = disk->block_bytes};
    struct iscsi_command command =
        command_of(SCSI_WRITE_SAME_16, 0, part->lba, (uint32_t)part->blocks);
    command.out = &block;
    command.out_count = 1;
    return paths_run(rt, disk, &command, false, part->deadline);
}

/* SBC-3, 5.28: one extent in its parameter list. */
RT_BLOCKS static enum rt_error unmap(struct rt *rt, struct iscsi_disk *disk,
                                     const struct part *part)
{
    uint8_t list[24] = {0, 22, 0, 16};
    const struct rt_slice slice = {.bytes = list, .length = sizeof list};
    struct iscsi_command command = {.cdb = {SCSI_UNMAP, [8] = sizeof list}, .cdb_length = 10};
    put_be64(list + 8, part->lba);
    put_be32(list + 16, (uint32_t)part->blocks);
    command.out = &slice;
    command.out_count = 1;
    return paths_run(rt, disk, &command, false, part->deadline);
}

RT_BLOCKS static enum rt_error flush(struct rt *rt, struct iscsi_disk *disk,
                                     const struct part *part)
{
    struct iscsi_command command = command_of(SCSI_SYNCHRONIZE_CACHE_16, 0, 0, 0);
    return paths_run(rt, disk, &command, false, part->deadline);
}

/* SBC-3, 5.4. A unit that cannot tell has everything allocated. */
RT_BLOCKS static enum rt_error block_status(struct rt *rt, struct iscsi_disk *disk,
                                            const struct part *part)
{
    struct rt_disk_request *request = part->request;
    struct iscsi_command command =
        command_of(SCSI_SERVICE_ACTION_IN_16, SCSI_IN_GET_LBA_STATUS, part->lba, 24);
    uint8_t answer[24] = {0};
    command.in_length = sizeof answer;
    enum rt_error err = paths_run(rt, disk, &command, false, part->deadline);
    uint32_t length = err == RT_OK ? iscsi_slices_copy(rt, &command.in, answer, sizeof answer) : 0;
    rt_release_all(rt, &command.in);
    if (err != RT_OK && err != RT_INVALID) {
        return err;
    }
    uint64_t per_block = disk->block_bytes / 512;
    uint64_t extent =
        length == sizeof answer ? get_be32(answer + 16) * per_block : request->sectors;
    request->allocated = length != sizeof answer || (answer[20] & 0x0f) == 0;
    request->allocated_sectors = extent < request->sectors ? extent : request->sectors;
    return request->allocated_sectors == 0 && request->sectors > 0 ? RT_MEDIUM : RT_OK;
}

/* How a kind of request is carried out, and how many blocks one command takes (0: all). */
struct how {
    enum rt_error (*run)(struct rt *rt, struct iscsi_disk *disk, const struct part *part);
    uint64_t blocks_max;
};

static struct how how_of(const struct iscsi_disk *disk, enum rt_disk_op op)
{
    switch (op) {
    case RT_DISK_READ:
        return (struct how){read_part, disk->transfer_blocks};
    case RT_DISK_WRITE:
        return (struct how){write_part, disk->transfer_blocks};
    case RT_DISK_FLUSH:
        return (struct how){flush, 0};
    case RT_DISK_UNMAP:
        return (struct how){unmap, disk->unmap_blocks};
    case RT_DISK_WRITE_ZEROES:
        return (struct how){write_zeroes, disk->same_blocks};
    case RT_DISK_BLOCK_STATUS:
        return (struct how){block_status, 0};
    case RT_DISK_COMPARE_AND_WRITE:
        return (struct how){compare_and_write, 0};
    }
    return (struct how){0};
}

RT_BLOCKS static enum rt_error run(struct rt *rt, struct iscsi_disk *disk,
                                   struct rt_disk_request *request, rt_time deadline)
{
    uint64_t per_block = disk->block_bytes / 512, sectors = disk->info.sectors;
    bool has_range = request->op != RT_DISK_FLUSH;
    if (has_range && (request->sector % per_block != 0 || request->sectors % per_block != 0 ||
                      request->sector > sectors || request->sectors > sectors - request->sector)) {
        return RT_INVALID;
    }
    struct how how = how_of(disk, request->op);
    struct part part = {.request = request, .deadline = deadline};
    uint64_t left = has_range ? request->sectors / per_block : 1;
    enum rt_error err = RT_OK;
    for (part.lba = request->sector / per_block; left > 0 && err == RT_OK; left -= part.blocks) {
        part.blocks = how.blocks_max != 0 && left > how.blocks_max ? how.blocks_max : left;
        err = how.run(rt, disk, &part);
        part.lba += part.blocks;
    }
    return err;
}

/* M5. A target that has lost its power has lost its sessions. */
RT_BLOCKS static enum rt_error clear_durably(struct rt *rt, struct iscsi_disk *disk,
                                             struct rt_disk_request *request, rt_time deadline)
{
    struct rt_disk_request all = {.op = RT_DISK_FLUSH};
    for (;;) {
        uint32_t logins = iscsi_disk_logins(disk);
        enum rt_error err = run(rt, disk, request, deadline);
        err = err != RT_OK ? err : run(rt, disk, &all, deadline);
        if (err != RT_OK || logins == iscsi_disk_logins(disk)) {
            return err;
        }
        RT_REACHED("blocks are cleared again after a new login");
    }
}

enum rt_error iscsi_disk_run(struct rt *rt, struct iscsi_disk *disk,
                             struct rt_disk_request *request, rt_time deadline)
{
    bool needs_flush = request->fua && !disk->options.keeps_cache &&
                       (request->op == RT_DISK_UNMAP || request->op == RT_DISK_WRITE_ZEROES) &&
                       !RT_PLANTED(clearing_not_flushed);
    disk->users++;
    request->error = disk->closing ? RT_CANCELLED
                     : needs_flush ? clear_durably(rt, disk, request, deadline)
                                   : run(rt, disk, request, deadline);
    if (request->op == RT_DISK_READ && request->error != RT_OK) {
        rt_release(rt, &request->slices);
    }
    request->done = true;
    disk->users--;
    if (disk->closing) {
        paths_changed(rt, disk);
    }
    return request->error;
}
