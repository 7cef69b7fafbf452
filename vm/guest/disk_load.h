/* vm/guest/disk_load.h - issues the requests of one load for vm/guest/guest_disk.c, whose rules
 * apply. */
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
    struct guest_load places; /* The spec's places, fitted to the disk's current size. */
    bool lacks_room;          /* The disk is too small for the load, which issues nothing (D7). */
    struct guest_touch touch;
    struct chance chance, fua_chance;
    struct slot *slots;
    uint32_t busy;
    uint32_t writes; /* The number of writes since the last flush. */
    sim_time start_ns, lead_ns, rest_until;
    sim_time slack_ns; /* Added to each step of `touch`, which has the highest rate (D8). */
    struct machine_timer timer;
    struct disk_samples *samples; /* This and `probe` are NULL at full size (D9). */
    struct disk_probe *probe;
    sim_time full_lead_ns; /* For a quiet load, the `lead_ns` that it has at full size. */
    /* Other loads with a depth over 1 use it while a request waits. */
    struct disk_probe *second;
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
    sim_time stopped_at; /* On the guest's clock. SIM_NEVER while the guest runs. */
};

/* Submits the slot's request, for the first time or again after the guest has moved. */
void disk_load_submit(struct slot *slot);
/* Returns when the next request of a paced load is due. */
sim_time disk_load_due_at(const struct load *load);
/* Starts all requests that can start now, and arms the timer for the next. */
void disk_load_go_on(struct load *load);
/* Creates the load's samples and test requests, for a scaled run (D9). */
void disk_load_begin_sampling(struct load *load);

#endif
