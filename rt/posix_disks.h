/* rt/posix_disks.h - a request to a file or block device, and how it is carried out.
 *
 *     submit ─► is it its turn? ─► at once, where memory alone answers ─► done within rt_disk_submit
 *                    │ no                     │ else
 *                    ▼                        ▼
 *                 waiting                 on a thread ─► done
 *
 *  F1. Compare-and-write has the disk for itself; all others run together, in any order.
 *  F2. Where a file has its next hole may take long to find out, so one request asks at a time; what it learns answers the others, until
 *      something is unmapped. Nobody else changes the file: it is locked.
 *  F3. What a thread works on lies in struct posix_io, prepared on the loop's thread.
 *  F4. After a failed write-back every flush fails, until the disk is opened again. The kernel
 *      reports the failure once, to whoever synchronises first, and may have dropped the data. */
#ifndef ORRERY_RT_POSIX_DISKS_H
#define ORRERY_RT_POSIX_DISKS_H

#include <pthread.h>

#include "rt/posix_parts.h"

struct posix_io {
    struct posix_work work; /* first */
    struct rt_disk *disk;
    struct rt_disk_request *request;
    struct posix_io *next;
    /* Of reads and writes: where the bytes are, and how far it has come. */
    struct iovec *places;
    uint32_t place_count, place_capacity, at;
    uint64_t offset;
    uint32_t first_slice; /* of a read: those before were in the container already */
    int number;           /* errno of what failed; 0: nothing did */
    bool miscompares;
    uint32_t unmaps; /* of the disk, when it began */
};

struct rt_disk {
    struct posix_node *node;
    char *path;
    int fd;
    uint64_t bytes;
    uint32_t physical_sector_bytes;
    bool is_read_only, is_device;
    bool keeps_space;   /* posix_disk_keep_space */
    bool is_memory;     /* its file system is in memory: nothing waits for a medium */
    bool never_now[2];  /* reading, writing: the file system has no way to do it without waiting */
    bool is_closed;     /* its requests end with CANCELLED; the last one frees it */
    bool has_exclusive; /* F1 */
    int told[2]; /* reading, writing: the error that the operator was told of last, and when */
    rt_time told_at[2];
    uint32_t running; /* requests, on threads too */
    struct posix_io *waiting, *waiting_last;
    struct posix_io *asking, *to_ask; /* for the status of blocks: F2 */
    uint64_t data_begin, data_end;    /* bytes without a hole in them */
    uint32_t unmaps;                  /* begun and ended */
    /* F4. Writes with FUA share the lock and a flush has it alone, so that no flush succeeds while
     * another thread holds the kernel's only report. */
    pthread_rwlock_t sync_lock;
    _Atomic int sync_error;
    struct posix_io *free;
    struct rt_disk *next, **link;
};

/* Carries a prepared request out as far as that is possible without waiting (`waits` false: RWF_NOWAIT). False: the rest has to wait.
 * Touches nothing but `io` and its descriptor. */
bool posix_io_perform(struct posix_io *io, bool waits);

#endif
