/* san/disk/disk_medium.h - how long the mechanics and the flash of a disk take.
 *
 *     flash        controller ──► a channel reads ──► transfer                  all reads share the transfer's rate, so do all writes
 *                  controller ──► transfer ──► a channel programs
 *     spinning     controller ──► seek ──► rotation ──► transfer                one thing at a time
 *     data sheet   its turn ──► delay ──► transfer                              so many turns a second; one rate for reads and writes
 *
 *  Seek time over a share d of the surface is track + a sqrt(d) + b d, with a and b from the average over random pairs and from the full
 *  stroke. What is read where the last read ended has been read ahead: it was under the head as early as it could. */
#ifndef ORRERY_SAN_DISK_MEDIUM_H
#define ORRERY_SAN_DISK_MEDIUM_H

#include "san/disk/disk.h"

#define DISK_CHANNELS_MAX 48u

struct disk_medium {
    const struct disk_model *model;
    uint64_t bytes;         /* how large the disk is */
    uint64_t throttle_rate; /* 0: none */
    sim_time controller_free, read_free, write_free, cache_free;
    sim_time channel_free[DISK_CHANNELS_MAX];
    /* Spinning. */
    int64_t seek_root_ns, seek_line_ns; /* a and b */
    uint32_t scale_bits;                /* distances are shifted by so many, to fit */
    sim_time turn_ns;
    uint64_t track_bytes;
    uint64_t head;    /* byte behind the last one that passed under it */
    sim_time head_at; /* when that was */
    bool head_reads;  /* and whether it goes on reading */
};

/* One thing that it does. */
struct disk_move {
    uint64_t byte, bytes;
    bool writes;
    sim_time begin; /* not before */
};

void disk_medium_init(struct disk_medium *medium, const struct disk_model *model, uint64_t bytes);
/* Idle at `now`, as after a power loss. */
void disk_medium_reset(struct disk_medium *medium, sim_time now);
/* When the controller has looked at a command that came now. */
sim_time disk_medium_command(struct disk_medium *medium, sim_time now, sim_time extra_ns);
/* When so many bytes have come into the cache, or out of it. */
sim_time disk_medium_cache(struct disk_medium *medium, sim_time begin, uint64_t bytes);
/* When it is done. Of a spinning disk, call it when the arm is free. */
sim_time disk_medium_move(struct disk_medium *medium, const struct disk_move *move);
/* A rate of the model, or that of a throttle if it is lower. */
uint64_t disk_medium_rate(const struct disk_medium *medium, uint64_t rate);
sim_time disk_medium_seek_ns(const struct disk_medium *medium, uint64_t distance);
/* Time for bytes at a rate, rounded up. */
sim_time disk_transfer_ns(uint64_t bytes, uint64_t rate);

#endif
