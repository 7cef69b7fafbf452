/* vm/guest/guest_disk.h - what a guest does with its disks: loads that read and write, and ledgers (vm/guest/guest_ledger.h).
 *
 *     place: guest_touch (uniform, sequential, zipf) ──► a free one of `depth` slots ──► disk ──► record (io.done) ──► the slot is free
 *
 *  D1. Request n of a load, counted from 1, is for the n-th place of its order; whether it reads or writes depends on n and its key alone.
 *  D2. A paced load begins request n at n / rate of the guest's time, less its lead, or, if all slots are taken then, as soon as one is free. Any other
 *      begins the next as soon as a slot is free. The requests of a burst are all due with its first.
 *  D3. Each page that is written, whole or in part, has a content that the run has never seen: number of the VM, GUEST_DISK_BIT, load, boot, n.
 *  D4. Saved state has the requests that the guest has not heard of. Loaded, it makes the same ones again, with the same data.
 *  D5. Loads and ledgers wait while their disk is detached, and do not catch up afterwards.
 *  D6. Nor does a load make up for the time in which the guest or its host was frozen.
 *  D7. A load or ledger that reaches beyond the end of its disk waits likewise, until the disk has grown.
 *  D8. With phases, a request follows the one before it at the rate of the moment. When the rate
 *      rises, the next request waits no longer than the new rate has it.
 *  D9. In a scaled run each request is a sample (vm/guest/disk_samples.h). */
#ifndef ORRERY_VM_GUEST_DISK_H
#define ORRERY_VM_GUEST_DISK_H

#include "san/disk/disk_request.h"
#include "sim/pages/state.h"
#include "sim/recording/recorder.h"
#include "vm/guest/guest_touch.h"

#define GUEST_DISK_BIT       (UINT64_C(1) << 46) /* of page numbers; stores of the guest stay below */
#define GUEST_DISK_DEPTH_MAX 256u
#define GUEST_DISK_LOADS_MAX 16u /* and as many ledgers */

struct guest_disk_load {
    uint32_t disk;
    struct guest_load places; /* in steps, not in pages: where, in which order, how often */
    bool
        to_the_end; /* of the disk, as it is at each time; then places.page_count counts for nothing */
    uint32_t request_sectors;
    uint32_t step_sectors; /* from one place to the next; requests overlap if they are longer */
    uint32_t depth;
    bool paced;     /* else places.touches_per_hour counts for nothing */
    uint32_t burst; /* requests; 0 or 1: each comes alone */
    uint64_t write_ppb;
    uint64_t fua_ppb;     /* of the writes */
    uint32_t flush_every; /* writes; 0: never */
    uint64_t
        full_per_hour; /* in a scaled run: its requests at full size; 0 unless they come evenly */
};

struct guest_ledger_spec {
    uint32_t disk;
    uint64_t first_page,
        page_count;    /* a record lies in a page; the next after the last is in the first */
    uint32_t batch;    /* records written between two flushes, at most 64 */
    sim_time every_ns; /* from one batch's end to the next */
};

struct guest_disk_spec {
    uint32_t vm;    /* its number: makes contents unique */
    bool staggered; /* vm/guest/stagger.h */
    const struct guest_disk_load *loads;
    uint32_t load_count;
    const struct guest_ledger_spec *ledgers;
    uint32_t ledger_count;
    struct disk_alarm *alarm; /* vm/guest/disk_probe.h; NULL at full size */
};

/* What somebody outside of the guest knows of one of its ledgers. */
struct guest_receipt {
    uint64_t durable; /* a flush was reported: the first so many records are there */
    uint64_t begun;   /* of records behind those, up to this one, writes have begun */
    /* The disk has gone back to a snapshot, so a record after `begun` is damage; and a ledger that
     * runs on has yet to read all its records again. */
    bool went_back, reads_again;
    bool inherited;  /* places that it has not written may hold anything */
    uint32_t author; /* not 0: 1 + the number of the VM whose records a clone continues */
};

/* Whether both guests keep a ledger of that number in the same place. */
bool guest_ledgers_agree(const struct guest_disk_spec *a, const struct guest_disk_spec *b,
                         uint32_t index);

/* What it needs of the world; borrowed. */
struct guest_disk_place {
    uint32_t boot; /* differs from boot to boot of the VM */
    struct machine *machine;
    struct page_pool *pages;
    struct recorder *recorder;
    uint32_t record_base;           /* of io_record_kinds */
    const struct disk_port *ports;  /* by number of the VM's disk; copied */
    struct guest_receipt *receipts; /* by ledger */
};

struct guest_disks;

struct guest_disks *guest_disks_new(const struct guest_disk_spec *spec,
                                    const struct guest_disk_place *place);
/* Nothing is under way: the disks have forgotten it. */
void guest_disks_free(struct guest_disks *disks);
/* As guest_start: at boot, or loaded. */
void guest_disks_start(struct guest_disks *disks);
/* The disks have only now begun to take requests (virtual_disk.h G8), so the loads begin here. */
void guest_disks_begin_now(struct guest_disks *disks);
/* A disk was attached: its loads go on, and its ledgers are verified as after a boot. */
void guest_disks_added(struct guest_disks *disks, uint32_t disk);
/* A disk has become larger (D7). It may be called before the start. */
void guest_disks_grew(struct guest_disks *disks, uint32_t disk, uint64_t sectors);
/* Says what the loads still wait for (IO_WAITS), for the end of a run: nobody hears of a request that never ends. */
void guest_disks_record(const struct guest_disks *disks);
/* The age of the oldest request or probe of a load; 0 if none is under way. */
sim_time guest_disks_longest_wait(const struct guest_disks *disks);
void guest_disks_save(const struct guest_disks *disks, struct state_writer *writer);
SIM_CHECKED bool guest_disks_load(struct guest_disks *disks, struct state_reader *reader);

#endif
