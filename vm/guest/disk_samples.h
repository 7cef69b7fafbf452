/* vm/guest/disk_samples.h - the requests of a load that have ended and rest, in a scaled run.
 *
 * A sample stands for N requests, one after the other (sim/kernel/weights.h).
 *
 *  M1. It keeps its place in the load's depth until the last of them would have ended.
 *  M2. It is recorded when they no longer queue, so a saturated disk shows its true throughput.
 *  M3. Rests are not saved. A guest that stops records all that it has, and gets its places back. */
#ifndef ORRERY_VM_DISK_SAMPLES_H
#define ORRERY_VM_DISK_SAMPLES_H

#include "vm/guest/guest_disk.h"
#include "vm/guest/io_records.h"

struct disk_sample {
    struct io_done_fields done;
    sim_time record_at; /* SIM_NEVER once it is recorded */
    sim_time rest_until;
};

struct disk_samples {
    const struct guest_disk_place *place;
    sim_time answered_at; /* the last sample or probe */
    uint32_t count;
    struct disk_sample items[];
};

/* To be released with free. */
struct disk_samples *disk_samples_new(const struct guest_disk_place *place, uint32_t depth);
void disk_samples_add(struct disk_samples *samples, struct io_done_fields done,
                      struct ticket_bill bill);
/* A sample or probe took so long besides queueing: records it if that may be a stall. */
void disk_samples_note_wait(struct disk_samples *samples, sim_time waited_ns);
/* Records and forgets what is due by that time of the guest. Returns when more is, or SIM_NEVER. */
sim_time disk_samples_settle(struct disk_samples *samples, sim_time now);

#endif
