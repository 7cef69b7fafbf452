/* cluster/storage/storage_vms.h - the state of each VM in a node's storage, and its events.
 *
 *     UNKNOWN, ABSENT ──► EXPECTED ──► ARRIVING ──► HERE ──► LEAVING ──► COMMITTED ──► HANDED_OVER ──► ABSENT
 *                                                    ▲                                      │
 *                                                    └───────────── RETURNING ◄─────────────┘
 *
 *  W1. A VM has one record here, with one state. Its right to a LUN follows from that alone.
 *  W2. One table gives the next state for each event (storage_vms.c).
 *  W3. Whether a VM is on is not kept twice: cluster/vms is asked.
 *  W4. A request never takes a LUN from another node's VMs. It only makes a reservation to which
 *      its VM is already entitled, by the cluster or by the record of the LUN's owner. */
#ifndef ORRERY_CLUSTER_STORAGE_STORAGE_VMS_H
#define ORRERY_CLUSTER_STORAGE_STORAGE_VMS_H

#include "rt/rt.h"

struct storage_service;

enum storage_vm_state {
    STORAGE_VM_UNKNOWN, /* there has been no event for the VM since the node booted */
    STORAGE_VM_ABSENT,
    STORAGE_VM_EXPECTED,    /* a migration to this node has begun */
    STORAGE_VM_ARRIVING,    /* ... and has passed its commit point */
    STORAGE_VM_HERE,        /* the VM belongs to this node, whether on or off */
    STORAGE_VM_LEAVING,     /* a migration from this node has begun */
    STORAGE_VM_COMMITTED,   /* ... and has reached its commit point */
    STORAGE_VM_HANDED_OVER, /* ... and its LUNs are the target's to take */
    STORAGE_VM_RETURNING,   /* the target has discarded the VM */
    STORAGE_VM_STATES
};

enum storage_news {
    STORAGE_EXPECTS,        /* raised by storage_expect */
    STORAGE_RECEIVES,       /* raised by storage_arrive */
    STORAGE_ENDS_ARRIVAL,   /* a migration to this node has ended, with any outcome */
    STORAGE_HAS,            /* the VM is this node's, or has begun to run here */
    STORAGE_SENDS,          /* a migration from this node begins */
    STORAGE_COMMITS,        /* that migration has reached its commit point */
    STORAGE_LETS_GO,        /* raised by storage_leave */
    STORAGE_RECALLS,        /* the node has rebooted in the midst of a hand-over */
    STORAGE_PARTS,          /* raised by storage_part */
    STORAGE_ENDS_DEPARTURE, /* a migration from this node has ended, with any outcome */
    STORAGE_NEWS
};

/* Applies an event to the VM's state (W2). Does nothing if `service` is NULL or does not know
 * the VM. */
void storage_tell(struct storage_service *service, const char *vm, enum storage_news news);

enum storage_use {
    STORAGE_IDLE,
    STORAGE_BUSY, /* the VM is off, but is being switched on or its disks are being changed */
    STORAGE_ON,   /* the VM has an instance, or is getting one */
    STORAGE_RUNS,
};
/* Sets the callback that reports how a VM is being used (W3). The callback must not block, but
 * may call storage_tell. */
void storage_set_use_teller(struct storage_service *service,
                            enum storage_use (*use_of)(void *context, const char *vm),
                            void *context);

/* Whether storage_obtain_luns would return NULL without blocking. `service` may be NULL in both. */
bool storage_has_luns(struct storage_service *service, const char *vm);
/* Outside of a cluster, before a VM starts or its disks are changed: gets its LUNs from their owners
 * (lun_record.h R2). They stay this node's while the VM is not idle. Returns NULL, or a constant
 * sentence why they are not to be had. */
RT_CHECKED RT_BLOCKS const char *storage_obtain_luns(struct storage_service *service,
                                                     const char *vm);
/* Like storage_obtain_luns, but takes the LUNs from an owner that does not answer. */
RT_CHECKED RT_BLOCKS const char *storage_force_luns(struct storage_service *service,
                                                    const char *vm);
/* Gives up a VM that another node has taken with storage_force_luns, and returns the result of
 * storage_part. `service` may be NULL. */
RT_CHECKED RT_BLOCKS enum rt_error storage_disown(struct storage_service *service, const char *vm);

#endif
