#include "vm/guest/disk_samples.h"

#include "sim/basics.h"
#include "vm/guest/disk_stall.h"

#include <stdlib.h>

struct disk_samples *disk_samples_new(const struct guest_disk_place *place, uint32_t depth)
{
    struct disk_samples *samples =
        checked_calloc(1, sizeof *samples + (depth * sizeof *samples->items));
    samples->place = place;
    return samples;
}

void disk_samples_note_wait(struct disk_samples *samples, sim_time waited_ns)
{
    const struct guest_disk_place *place = samples->place;
    const sim_time unanswered_ns = machine_now(place->machine) - samples->answered_at;
    samples->answered_at += unanswered_ns;
    waited_ns = waited_ns < unanswered_ns ? waited_ns : unanswered_ns;
    if (waited_ns >= DISK_STALL_NOTABLE_NS) {
        RECORD(place->recorder, place->record_base + IO_HELD, machine_origin(place->machine), 0, "",
               waited_ns);
    }
}

void disk_samples_add(struct disk_samples *samples, struct io_done_fields done,
                      struct ticket_bill bill)
{
    const struct guest_disk_place *place = samples->place;
    const sim_time now = machine_now(place->machine);
    const sim_time queued_ns =
        bill.locked_ns +
        (bill.queued_ns * (weights_scale(weights_of(machine_sim(place->machine))) - 1));
    samples->items[samples->count++] = (struct disk_sample){
        done, now + (queued_ns < bill.rest_ns ? queued_ns : bill.rest_ns), now + bill.rest_ns};
    disk_samples_note_wait(samples, done.latency - bill.queued_ns);
    if (bill.saturated) {
        RECORD(place->recorder, place->record_base + IO_SATURATED, machine_origin(place->machine),
               0, "", done.load);
    }
}

sim_time disk_samples_settle(struct disk_samples *samples, sim_time now)
{
    const struct guest_disk_place *place = samples->place;
    sim_time next = SIM_NEVER;
    for (uint32_t i = samples->count; i-- > 0;) {
        struct disk_sample *sample = &samples->items[i];
        if (sample->record_at <= now && sample->record_at != SIM_NEVER) {
            sample->record_at = SIM_NEVER;
            RECORD(place->recorder, place->record_base + IO_DONE, machine_origin(place->machine), 0,
                   "", sample->done.load, sample->done.bytes, sample->done.latency,
                   sample->done.writes);
        }
        if (sample->rest_until <= now) {
            *sample = samples->items[--samples->count];
        } else {
            next = sample->rest_until < next ? sample->rest_until : next;
            next = sample->record_at < next ? sample->record_at : next;
        }
    }
    return next;
}
