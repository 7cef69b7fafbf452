/* vm/guest/disk_load.h - the requests of one load, for vm/guest/guest_disk.c, whose rules hold. */
#ifndef ORRERY_VM_DISK_LOAD_H
#define ORRERY_VM_DISK_LOAD_H

#include "vm/guest/disk_probe.h"
#include "vm/guest/disk_samples.h"

struct slot {
    struct load *load;
    struct disk_request request;
    bool busy;
    uint64_t number, place;
    sim_time began;
};

struct load {
    struct guest_disks *disks;
    const struct guest_disk_load *spec;
    uint32_t index;
    struct guest_load places; /* those of the spec, on the disk as large as it is now */
    bool lacks_room;          /* D7 */
    struct guest_touch touch;
    struct chance chance, fua_chance;
    struct slot *slots;
    uint32_t busy;
    uint32_t writes; /* since the last flush */
    sim_time start_ns, lead_ns, rest_until;
    sim_time slack_ns; /* D8: the touch has the highest rate, and a request takes so much longer */
    struct machine_timer timer;
    struct disk_samples *samples; /* D9; both are NULL at full size */
    struct disk_probe *probe;
    sim_time full_lead_ns; /* of a quiet load: `lead_ns` at full size */
    struct disk_probe
        *second; /* of another with a depth over 1: it probes while another request waits */
};

struct guest_disks {
    const struct guest_disk_spec *spec;
    struct guest_disk_place place;
    struct disk_port *ports;
    uint32_t port_count;
    struct load *loads;
    struct guest_ledger **ledgers;
    struct weights *weights;
    uint8_t boot;
    bool loaded, started;
    sim_time stopped_at; /* on its clock; SIM_NEVER while it runs */
};

/* Submits what the slot says: anew, or again after the guest moved. */
void disk_load_submit(struct slot *slot);
/* Of the next request of a paced load. */
sim_time disk_load_due_at(const struct load *load);
/* Begins what can begin now, and comes back when more can. */
void disk_load_go_on(struct load *load);
/* D9 */
void disk_load_begin_sampling(struct load *load);

#endif
