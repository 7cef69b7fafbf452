/* vm/guest/virtual_disk.h - the disks of VM instances, between guests and the software of their host.
 *
 *     guest ── submit ──► waiting ── take ──► carried out by node software (rt_vm_disk_next, rt_vm_disk_done)
 *       ▲                                                     │
 *       └──── interrupt: when the guest next runs ◄── done ───┘
 *
 *  G1. While a guest stands still, or its disks are held, nothing of it is taken; what was taken before is carried out, and the guest hears of
 *      it when it runs again.
 *  G2. So the guest's saved state has all that it has not heard of, and another instance asks for the same things again, with the same data, before
 *      the guest does anything newer. Whoever moves it holds its disks first, which waits for what was taken (rt_vm_disks_release).
 *  G3. What node software still has of an instance that is gone is carried out, and nobody is told.
 *  G4. Guests are served in turn: one request each.
 *  G5. A VM that was switched off and on again waits until what node software still had of it has been carried out.
 *  G6. A witness (san/disk/block_witness.h) hears what each guest asks for and is told, and says so where that does not fit (IO_WRONG). It is the VM's, not
 *      the instance's.
 *  G7. A disk that is detached fails new requests at once. Those that it already has are carried out.
 *  G8. The flushes that open the disks of a new instance are the hypervisor's: neither the guest nor the witness hears of them.
 *      They alone have FUA, which asks node software to get ready for writes, too. */
#ifndef ORRERY_VM_VIRTUAL_DISK_H
#define ORRERY_VM_VIRTUAL_DISK_H

#include "rt/rt.h"
#include "san/disk/block_witness.h"
#include "sim/machine/machine.h"
#include "sim/recording/recorder.h"

#define VM_DISKS_MAX     512u /* those that are not attached included */
#define VM_IDE_DISKS_MAX 16u

/* A disk of a VM as the scenario has it; immutable. */
struct vm_disk_spec {
    uint64_t sectors;      /* at first */
    uint64_t sectors_max;  /* that it may grow to; 0: it never grows */
    const char *source;    /* what node software opens; borrowed */
    const uint32_t *hosts; /* that reach it, by origin; NULL: all do. Borrowed */
    uint32_t host_count;
    /* Its host keeps the tables of a dynamic VHD in memory until the next flush. So to a VM that
     * boots again the disk is one that has lost power. */
    bool has_host_cache;
    bool is_scsi;
    uint16_t slot; /* of a SCSI disk, at first (struct rt_vm_scsi) */
};

struct virtual_disks;

/* A request on its way; the host's. */
struct virtual_request {
    struct rt_vm_disk_request
        shown; /* first: what node software has; its slices are the side's (vm/runtime/rt_vms.c) */
    struct disk_request *asked;
    struct virtual_disks *disks;      /* NULL: the instance is gone */
    const struct vm_disk_spec *specs; /* whose it is, also when the instance is gone */
    uint32_t instance;                /* its number */
    uint64_t incarnation; /* of the host: in whose ledger the container of its slices lies */
    struct virtual_request *next;
    struct virtual_request **link; /* what points to it, while it is taken */
};

/* All that guests of a host wait for. */
struct virtual_disk_queue {
    struct virtual_disks *first, *last; /* with something that waits, in turn */
    struct virtual_request *taken, *free;
    uint32_t orphans; /* taken ones whose instance is gone */
    /* Something can be taken, or disks have nothing taken any more. Neither takes nor submits. */
    void (*changed)(void *context);
    void *context;
};
/* Start with {0}. The node's software is gone, and with it what it had taken. */
void virtual_disk_queue_reset(struct virtual_disk_queue *queue);
void virtual_disk_queue_close(struct virtual_disk_queue *queue);
/* The next request that may be taken, or NULL. */
struct virtual_request *virtual_disk_queue_take(struct virtual_disk_queue *queue);
/* It has ended; the data of a read are in asked->data. `asked` is NULL where nobody waits for it. */
void virtual_disk_queue_done(struct virtual_disk_queue *queue, struct virtual_request *request,
                             enum disk_error error);

struct virtual_disks_options {
    struct virtual_disk_queue *queue;
    struct machine *machine; /* the instance's */
    uint32_t instance;       /* its number */
    const struct vm_disk_spec *specs;
    uint32_t count;
    uint32_t controllers;             /* SCSI, at first */
    struct block_witness **witnesses; /* of each disk */
    /* Optional: a witness wants a look at the medium, perhaps just after a flush or FUA. */
    void (*look)(void *context, uint32_t disk, bool is_flushed);
    void *context;
    struct recorder *recorder;
    uint32_t record_base; /* of io_record_kinds */
};
/* The disks of an instance; NULL where there are none. Borrows all. */
struct virtual_disks *virtual_disks_new(const struct virtual_disks_options *options);
/* Records the stalls that have not ended, for the end of a run. `disks` may be NULL. */
void virtual_disks_record_stalls(struct virtual_disks *disks);
/* Another instance of the VM runs: the stalls of a paused one end. `disks` may be NULL. */
void virtual_disks_note_replaced(struct virtual_disks *disks);
void virtual_disks_free(struct virtual_disks *disks);
uint32_t virtual_disks_count(const struct virtual_disks *disks);
/* What the guest's driver talks to. */
struct disk_port virtual_disks_port(struct virtual_disks *disks, uint32_t disk);
/* G8. Has node software open each disk, and then calls `opened`, unless the instance goes first. The
 * guest's requests begin with virtual_disks_admit, for which `disks` may be NULL. That returns
 * whether they were waiting. */
void virtual_disks_open(struct virtual_disks *disks, void (*opened)(void *context), void *context);
bool virtual_disks_admit(struct virtual_disks *disks);
/* G1; also tells the queue. */
void virtual_disks_hold(struct virtual_disks *disks, bool held);
/* The agent in a model guest: it holds new writes back, waits for those under way, and flushes each
 * disk. Holds are counted. The queue is told when the flushes have ended. */
enum quiesce_state { QUIESCE_NONE, QUIESCE_DRAINS, QUIESCE_FLUSHES, QUIESCE_DONE, QUIESCE_FAILED };
void virtual_disks_quiesce(struct virtual_disks *disks, bool held);
enum quiesce_state virtual_disks_quiesced(const struct virtual_disks *disks);
/* Requests that node software has of it. */
uint32_t virtual_disks_taken(const struct virtual_disks *disks);
const struct vm_disk_spec *virtual_disks_spec(const struct virtual_disks *disks, uint32_t disk);

/* ---- for vm/hypervisor/vm_scsi.h and vm_sizes.h ---- */
uint64_t virtual_disks_sectors(const struct virtual_disks *disks, uint32_t disk);
void virtual_disks_set_sectors(struct virtual_disks *disks, uint32_t disk, uint64_t sectors);
uint32_t virtual_disks_controllers(const struct virtual_disks *disks);
void virtual_disks_set_controllers(struct virtual_disks *disks, uint32_t count);
uint16_t virtual_disks_slot(const struct virtual_disks *disks, uint32_t disk);
void virtual_disks_set_slot(struct virtual_disks *disks, uint32_t disk, uint16_t slot);
/* Requests to a disk that wait or are taken. The queue is told when a detached one has none left. */
uint32_t virtual_disks_pending(const struct virtual_disks *disks, uint32_t disk);

#endif
