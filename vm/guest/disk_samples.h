/* vm/guest/disk_samples.h - the completed requests of a load during their rest, in a scaled run.
 *
 * A sample stands for N requests, one after the other (sim/kernel/weights.h).
 *
 *  M1. A sample occupies a slot of the load's depth until the last of its N requests would have
 *      ended.
 *  M2. A sample is recorded when its N requests would have left the queues, so a saturated disk
 *      shows its true throughput.
 *  M3. Rests are not saved. A guest that stops records all of its samples, and frees their
 *      slots. */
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
    sim_time answered_at; /* When the last sample or test request completed. */
    uint32_t count;
    struct disk_sample items[];
};

/* Creates an empty set for up to `depth` samples. The caller frees it with free(). */
struct disk_samples *disk_samples_new(const struct guest_disk_place *place, uint32_t depth);
void disk_samples_add(struct disk_samples *samples, struct io_done_fields done,
                      struct ticket_bill bill);
/* Notes the latency, without queueing, of a sample or test request, and records it if it may be
 * a stall. */
void disk_samples_note_wait(struct disk_samples *samples, sim_time waited_ns);
/* Records and removes the samples that are due at the guest's time `now`. Returns when the next
 * is due, or SIM_NEVER. */
sim_time disk_samples_settle(struct disk_samples *samples, sim_time now);

#endif
