/* san/disk/disk.h - a disk as hardware: flash or spinning, with its queue, its cache, and what can break in it.
 *
 *     disk_submit ─► queue ─► controller ─┬─► write-back cache ─► done          completion is an event, never a blocked task
 *                                         │          │ writes back by itself
 *                                         └──────────┴─► medium ─► done         extents: a terabyte of data costs a few bytes
 *                                              ▲ channels of flash, or one arm with an elevator
 *
 *  K1. What a completed flush, or a completed write with FUA, reported as durable survives any power loss, unless a fault makes the disk lie.
 *  K2. Of what was written, and neither flushed nor written back by the cache itself, a power loss keeps none, a prefix, a subset drawn by key,
 *      or all, as the model says; never anything else, and no block in part beyond its atomic unit (512 or 4,096 bytes).
 *  K3. Data are read, and take effect, in the event in which the request is done: what overlaps in time may come in either order, what does
 *      not comes in its own.
 *  K4. Costs: controller, seek and rotation or channel, transfer, each from the model's published figures (docs/concepts/models.md).
 *  K5. Faults are decided when the disk does the work, by keyed draws whose ordinal counts what the disk did of that sort, faults or none.
 *  K6. A disk that loses power forgets its requests: `gone` is called for them, `done` never. One whose machine hangs works on.
 *  K7. Nothing is allocated for a request once the disk has been as busy as it gets; bytes that are no pages take literals of the pool.
 *
 * Unmapping and writing zeroes go through the cache like a write: K1 holds for them, and a power loss may bring back what they had cleared. */
#ifndef ORRERY_SAN_DISK_H
#define ORRERY_SAN_DISK_H

#include "san/disk/disk_request.h"
#include "sim/machine/machine.h"
#include "sim/recording/recorder.h"

struct disk;
struct extent_map;

/* What a power loss leaves of the cache. */
enum disk_loss {
    DISK_KEEPS_NONE,
    DISK_KEEPS_PREFIX, /* of the order in which writes were done, but for those past the cache: FUA, and larger than half of it */
    DISK_KEEPS_SUBSET, /* each atomic unit by a draw of its own */
    DISK_KEEPS_ALL,    /* a battery or capacitors stand behind it */
};

/* What a model is made of; flash has channels, a spinning disk an arm. Rates are bytes a second. */
struct disk_model {
    const char *name;
    const char *product; /* whose published figures these are */
    uint64_t interface_rate;
    uint64_t read_rate, write_rate; /* sustained, of the medium */
    sim_time command_ns;            /* of the controller, which does one at a time */
    uint32_t queue_depth;
    uint64_t cache_bytes; /* for writes; 0: none */
    enum disk_loss loss;
    bool lazy_cache; /* it is written back only if it is half full, or a request waits for that */
    /* Flash. */
    uint32_t channels, program_channels; /* the second: that writing can use, the rest cleans up */
    sim_time read_ns, program_ns;
    sim_time cache_ns; /* until what has come into the cache is reported as written */
    /* Spinning. */
    uint32_t rpm; /* 0: flash */
    sim_time seek_track_ns, seek_average_ns, seek_full_ns;
    /* From a data sheet: what each command takes beside all others, and a read `read_ns` more. 0: flash or spinning. */
    sim_time delay_ns;
};
extern const struct disk_model disk_models[];
extern const uint32_t disk_model_count;
/* "flash", "sas-15k", ...; NULL for none. */
const struct disk_model *disk_model_find(const char *name);

/* What a vendor says of a disk or a pool. The latency is that of one request of 4 KiB. */
struct disk_sheet {
    uint64_t iops;
    sim_time latency_ns;
    uint64_t rate; /* bytes a second */
    /* Of the latency of a read and of a write: what passes outside of the disk. The first is no larger. */
    sim_time read_way_ns, write_way_ns;
};
/* Gives the model these figures. Those that are 0 follow from what it was. */
void disk_model_apply_sheet(struct disk_model *model, struct disk_sheet sheet);

/* A ceiling that several disks share: of their controller, of what connects them. Start with {rate}. */
struct disk_lane {
    uint64_t rate; /* bytes a second */
    sim_time free_at;
};

struct disk_options {
    const struct disk_model *model; /* copied */
    uint64_t sectors;
    uint64_t space_sectors;            /* thin: that can be in use at once; 0: all */
    uint32_t atomic_bytes;             /* 512 or 4096: what a power loss does not tear; 0: 4096 */
    struct disk_lane *backplane;       /* NULL: none. Borrowed */
    uint32_t record_base;              /* of disk_record_kinds */
    void (*lost_power)(void *context); /* told when it did; may be NULL */
    void *context;
};

/* `machine` is the power domain that it is in; `origin` bears its name in records and draws. */
struct disk *disk_new(struct recorder *recorder, struct page_pool *pages, struct machine *machine,
                      uint32_t origin, const struct disk_options *options);
/* Requests under way are gone. */
void disk_free(struct disk *disk);
uint64_t disk_sectors(const struct disk *disk);
uint32_t disk_origin(const struct disk *disk);
bool disk_is_on(const struct disk *disk);
/* The medium has had these bytes from the beginning, as if nobody had written them: no request, no time. Whole sectors, for which there is space. */
void disk_fill(struct disk *disk, uint64_t sector, const struct rope *data);
/* The same for what a map has in its first `count` pages, from page `first` on. */
void disk_fill_pages(struct disk *disk, uint64_t first, const struct extent_map *pages,
                     uint64_t count);
/* A thin disk can have so many more sectors in use. */
void disk_add_space(struct disk *disk, uint64_t sectors);
/* Meanwhile its requests stand for work that was done before the run: they take a microsecond each. */
void disk_set_instant(struct disk *disk, bool is_instant);
/* What the next loss of power keeps depends on this number. */
void disk_redraw_loss(struct disk *disk, uint32_t number);
/* The disk is on. */
void disk_submit(struct disk *disk, struct disk_request *request);
/* Shows every request that is under way. `visit` may withdraw it, and submits none. */
void disk_visit_requests(const struct disk *disk,
                         void (*visit)(void *context, struct disk_request *request), void *context);
void disk_check(const struct disk *disk);

struct disk_statistics {
    uint64_t reads, writes, flushes;
    uint64_t read_bytes, written_bytes;
    uint64_t failed;  /* requests that ended with an error of the disk */
    sim_time busy_ns; /* with something to do */
    uint64_t deepest; /* the most requests that it had at once */
    uint64_t waiting; /* requests beyond the queue's depth, now */
    uint64_t unflushed_pages;
    uint64_t used_pages;
};
struct disk_statistics disk_statistics(const struct disk *disk);
/* For so long it has had requests without a break. */
sim_time disk_busy_for(const struct disk *disk);

/* ---- what breaks ------------------------------------------------------------------------------------------------------------------ */

enum disk_fault {
    DISK_SLOW,     /* `value` ns more for each request                        */
    DISK_STALL,    /* nothing is done; what was due comes when it ends         */
    DISK_THROTTLE, /* at most `value` bytes a second                           */
    DISK_READ_ERROR, /* reads that touch the range fail; where `share_ppb` is less than all, trying again may help */
    DISK_WRITE_ERROR,
    DISK_FLUSH_ERROR, /* flushes fail                                             */
    DISK_ROT,         /* a bit of what is read is another one, for good           */
    DISK_TORN_WRITE, /* the rest of these is reported as done, and is not: only its first atomic units are written */
    DISK_PHANTOM_WRITE,     /* nothing of it is written                                */
    DISK_MISDIRECTED_WRITE, /* it is written somewhere else in the range           */
    DISK_STALE_READ,        /* gives what was there before the last write          */
    DISK_LYING_FLUSH,       /* flushes and FUA are reported, and nothing is durable by it */
    DISK_FAULTS
};
struct disk_fault_setting {
    enum disk_fault fault;
    uint64_t sector, sectors; /* the range; 0, 0: all */
    uint64_t share_ppb;       /* of requests; 0: of all */
    int64_t value;
    uint64_t cause; /* the record that began it; names it when it ends */
};
void disk_begin_fault(struct disk *disk, const struct disk_fault_setting *setting);
void disk_end_fault(struct disk *disk, enum disk_fault fault, uint64_t cause);
/* Another disk takes its place: it is blank and has no faults, and what is under way never reaches it. */
void disk_replace(struct disk *disk);

/* ---- ground truth, for oracles and tests ---------------------------------------------------------------------------------------------- */

/* What a read would give now. Borrowed until the next event. */
struct page disk_page_seen(const struct disk *disk, uint64_t page);
/* The same after a loss of power that keeps as little as this disk may. */
struct page disk_page_durable(const struct disk *disk, uint64_t page);
/* What reads of these pages would give now, into a map of the same pool, from its page 0 on. */
void disk_copy_pages(const struct disk *disk, uint64_t first, uint64_t count,
                     struct extent_map *out);
/* The first allocated page from `page` on; without one, a number beyond the last page. */
uint64_t disk_next_used_page(const struct disk *disk, uint64_t page);
/* Returns how many of these pages are allocated. */
uint64_t disk_count_used_pages(const struct disk *disk, uint64_t first, uint64_t count);

#endif
