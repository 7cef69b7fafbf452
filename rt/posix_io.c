#include "rt/posix_disks.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/falloc.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#define PLACES_MAX    1024u      /* in one system call: IOV_MAX */
#define NOW_BYTES_MAX (1u << 20) /* what is copied while everybody else waits */
#define ZERO_PLACES   256u
#define COMPARE_BYTES (64u << 10)
#define SECTOR_BYTES  512u

/* ---- reading and writing --------------------------------------------------------------------------------------------------------- */

static void advance(struct posix_io *io, uint64_t length)
{
    io->offset += length;
    while (length > 0) {
        struct iovec *place = &io->places[io->at];
        if (length < place->iov_len) {
            place->iov_base = (uint8_t *)place->iov_base + length;
            place->iov_len -= length;
            return;
        }
        length -= place->iov_len;
        io->at++;
    }
}

/* Moves bytes until all are there. False: the rest would have to wait for the medium. */
static bool transfer(struct posix_io *io, bool waits)
{
    struct rt_disk *disk = io->disk;
    bool writes = io->request->op == RT_DISK_WRITE;
    int flags = writes && io->request->fua ? RWF_DSYNC : 0;
    flags |= waits || disk->is_memory ? 0 : RWF_NOWAIT;
    while (io->at < io->place_count && io->number == 0) {
        uint32_t left = io->place_count - io->at;
        int count = (int)(left < PLACES_MAX ? left : PLACES_MAX);
        ssize_t length =
            writes ? pwritev2(disk->fd, io->places + io->at, count, (off_t)io->offset, flags)
                   : preadv2(disk->fd, io->places + io->at, count, (off_t)io->offset, flags);
        if (length > 0) {
            advance(io, (uint64_t)length);
        } else if (length == 0) {
            io->number = EIO; /* the file has become shorter */
        } else if ((flags & RWF_NOWAIT) != 0 && (errno == EAGAIN || errno == EOPNOTSUPP)) {
            disk->never_now[writes] = errno == EOPNOTSUPP;
            return false;
        } else if (errno != EINTR) {
            io->number = errno;
        }
    }
    return true;
}

/* ---- the others --------------------------------------------------------------------------------------------------------------------- */

static const _Alignas(64) uint8_t zeroes[RT_PAGE_BYTES];

/* Blocks that were written with zeroes are allocated, so a hole will not do. */
static void write_zeroes(struct posix_io *io, uint64_t left)
{
    struct iovec places[ZERO_PLACES];
    while (left > 0 && io->number == 0) {
        int count = 0;
        for (uint64_t planned = 0; planned < left && count < (int)ZERO_PLACES; count++) {
            uint64_t length = left - planned < RT_PAGE_BYTES ? left - planned : RT_PAGE_BYTES;
            places[count] = (struct iovec){(void *)(uintptr_t)zeroes, length};
            planned += length;
        }
        ssize_t length = pwritev2(io->disk->fd, places, count, (off_t)io->offset,
                                  io->request->fua ? RWF_DSYNC : 0);
        if (length > 0) {
            left -= (uint64_t)length;
            io->offset += (uint64_t)length;
        } else if (errno != EINTR) {
            io->number = errno;
        }
    }
}

/* The next bytes read as zeroes afterwards, also where the file system does not know this mode. */
static void clear(struct posix_io *io, int mode, off_t length)
{
    while (fallocate(io->disk->fd, mode | FALLOC_FL_KEEP_SIZE, (off_t)io->offset, length) != 0) {
        if (errno == EOPNOTSUPP || errno == EINVAL) {
            write_zeroes(io, (uint64_t)length);
            return;
        }
        if (errno != EINTR) {
            io->number = errno;
            return;
        }
    }
    io->offset += (uint64_t)length;
}

/* Holes are passed over, so the file takes neither less space nor more. */
static void clear_data(struct posix_io *io, off_t end)
{
    while ((off_t)io->offset < end && io->number == 0) {
        off_t data = lseek(io->disk->fd, (off_t)io->offset, SEEK_DATA);
        if (data < 0 ? errno == ENXIO : data >= end) {
            return;
        }
        off_t hole = data >= 0 ? lseek(io->disk->fd, data, SEEK_HOLE) : end;
        io->offset = data >= 0 ? (uint64_t)data : io->offset;
        clear(io, FALLOC_FL_ZERO_RANGE,
              (hole > data && hole < end ? hole : end) - (off_t)io->offset);
    }
}

static void unmap(struct posix_io *io)
{
    off_t length = (off_t)(io->request->sectors * SECTOR_BYTES);
    if (io->disk->keeps_space) {
        clear_data(io, (off_t)io->offset + length);
    } else {
        clear(io, FALLOC_FL_PUNCH_HOLE, length);
    }
    if (io->number == 0 && io->request->fua && fdatasync(io->disk->fd) != 0) {
        io->number = errno;
    }
}

static void tell_status(struct posix_io *io)
{
    struct rt_disk_request *request = io->request;
    off_t begin = (off_t)io->offset, end = begin + (off_t)(request->sectors * SECTOR_BYTES);
    off_t data = lseek(io->disk->fd, begin, SEEK_DATA), next = end;
    request->allocated = true;
    if (data < 0 && errno == ENXIO) {
        request->allocated = false;
    } else if (data > begin) {
        request->allocated = false;
        next = data;
    } else if (data == begin) {
        off_t hole = lseek(io->disk->fd, begin, SEEK_HOLE);
        next = hole > begin ? hole : end;
    } /* else it knows nothing of holes */
    uint64_t length = (uint64_t)((next < end ? next : end) - begin);
    request->allocated_sectors = (length + SECTOR_BYTES - 1) / SECTOR_BYTES;
}

/* The first half of the places is what is expected, the second what is written then. They were cut between the halves. */
static void compare_and_write(struct posix_io *io)
{
    uint64_t half = io->request->sectors * SECTOR_BYTES, done = 0;
    uint8_t found[COMPARE_BYTES];
    uint32_t at = 0;
    for (; done < half && io->number == 0; at++) {
        const struct iovec *place = &io->places[at];
        SIM_ASSERT(place->iov_len <= sizeof found);
        ssize_t length = pread(io->disk->fd, found, place->iov_len, (off_t)(io->offset + done));
        if (length != (ssize_t)place->iov_len) {
            io->number = length < 0 ? errno : EIO;
        } else if (memcmp(found, place->iov_base, place->iov_len) != 0) {
            io->miscompares = true;
            return;
        }
        done += place->iov_len;
    }
    for (; at < io->place_count && io->number == 0; at++) {
        const struct iovec *place = &io->places[at];
        ssize_t length =
            pwritev2(io->disk->fd, place, 1, (off_t)io->offset, io->request->fua ? RWF_DSYNC : 0);
        if (length != (ssize_t)place->iov_len) {
            io->number = length < 0 ? errno : ENOSPC;
        }
        io->offset += place->iov_len;
    }
}

bool posix_io_perform(struct posix_io *io, bool waits)
{
    const struct rt_disk *disk = io->disk;
    const struct rt_disk_request *request = io->request;
    bool is_small = request->sectors <= NOW_BYTES_MAX / SECTOR_BYTES;
    bool is_write = request->op == RT_DISK_WRITE;
    if (request->op == RT_DISK_READ || is_write) {
        bool can = waits ||
                   (is_small && (disk->is_memory || (!disk->never_now[is_write] && !request->fua)));
        return can && transfer(io, waits);
    }
    bool needs_thread = request->op == RT_DISK_BLOCK_STATUS || request->op == RT_DISK_FLUSH;
    if (!waits && (needs_thread || !disk->is_memory || !is_small)) {
        return false;
    }
    switch (request->op) {
    case RT_DISK_FLUSH:
        io->number = fdatasync(disk->fd) == 0 ? 0 : errno;
        break;
    case RT_DISK_UNMAP:
        unmap(io);
        break;
    case RT_DISK_WRITE_ZEROES:
        write_zeroes(io, request->sectors * SECTOR_BYTES);
        break;
    case RT_DISK_BLOCK_STATUS:
        tell_status(io);
        break;
    case RT_DISK_COMPARE_AND_WRITE:
        compare_and_write(io);
        break;
    case RT_DISK_READ:
    case RT_DISK_WRITE:
        break;
    }
    return true;
}
