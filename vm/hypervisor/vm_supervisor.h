/* vm/hypervisor/vm_supervisor.h - what a host's hypervisor does by itself: it enforces leases, and keeps a log
 * of what happened to VMs for the node's software.
 *
 *  S1. No instance runs beyond its lease. The host's watchdog pauses the instance, even while
 *      the host is frozen.
 *  S2. Renewing a lease costs no event: the watchdog fires at the earliest expiry that it was
 *      armed for, and checks all leases again. */
#ifndef ORRERY_VM_VM_SUPERVISOR_H
#define ORRERY_VM_VM_SUPERVISOR_H

#include "rt/rt.h"
#include "sim/types.h"

struct vm_host;
struct vm_instance;

/* The lease of one instance. */
struct vm_lease {
    sim_time until; /* When the lease expires, in the host's uptime. */
    bool stopped;   /* The instance is paused only because the lease expired. */
};

/* The supervisor of one host. Initialize with {0}. */
struct vm_supervisor {
    sim_time watchdog_at;       /* 0: disarmed */
    struct rt_vm_event *events; /* a ring that grows to RT_VM_EVENTS_KEPT */
    uint64_t event_count;
    void (*noted)(void *context); /* Called on a new event, or when a guest has answered. */
    void *context;
};

void vm_supervisor_lease(struct vm_instance *instance, sim_time until);
/* Returns whether the instance's lease is still valid. */
bool vm_supervisor_allows(struct vm_instance *instance);
/* Appends an event of the instance to its host's log. */
void vm_supervisor_note(struct vm_instance *instance, enum rt_vm_news what);
/* Wakes the tasks that wait for a guest or an event. */
void vm_supervisor_wake(const struct vm_host *host);
/* Reads the next event like rt_vm_event_next, but returns false instead of waiting. */
bool vm_supervisor_event(const struct vm_host *host, uint64_t *cursor, struct rt_vm_event *out);
/* Disarms the watchdog and clears the log, when the host loses power or is destroyed. */
void vm_supervisor_reset(struct vm_host *host);

#endif
