/* vm/hypervisor/admission.h - finds the memory for a VM that starts or arrives on a host.
 *
 *  A1. A VM that does not fit into the free memory asks the host's balancer. If the balancer's
 *      offer covers it and all that wait already, it waits until the memory has been reclaimed.
 *  A2. The memory of a VM that has died is kept for 5 s. If the VM starts again on
 *      that host and its startup memory is not free, it starts with less: smart paging.
 *      Applying a snapshot that holds only disks counts as such a restart. */
#ifndef ORRERY_VM_ADMISSION_H
#define ORRERY_VM_ADMISSION_H

#include "rt/rt.h"
#include "sim/types.h"

struct vm_host;
struct vm_instance;
struct vm_spec;

/* The admission state of one host. Initialize with {0}. */
struct admission {
    bool has_balancer, has_question;
    uint64_t offered_pages, awaited_pages;
    sim_time restarts_until; /* after that no memory is kept here for a restart */
    struct rt_condition asked, answered;
};

/* Resets the state after the host has lost power. */
void admission_reset(struct admission *admission);
/* Returns the pages that are assigned to an instance. */
uint64_t admission_assigned_pages(struct vm_instance *instance);
/* Returns the pages that the VM would be assigned if it booted on the host now. */
uint64_t admission_boot_pages(const struct vm_host *host, const struct vm_spec *spec);
/* Returns the host's free pages, or the balancer's last offer if that is more. */
uint64_t admission_room_pages(const struct vm_host *host);
/* Returns the pages that the balancer should keep free for waiting and restarting VMs (A1, A2). */
uint64_t admission_wanted_pages(const struct vm_host *host);
/* Returns whether a guest is still booting on the host, and so may give memory back later. */
bool admission_has_booting_guest(const struct vm_host *host);
/* Whether admission_await would ask the balancer. */
bool admission_must_ask(const struct vm_host *host, const struct vm_spec *spec, uint64_t pages);
/* Waits, in a task of the host, until the balancer has reclaimed the VM's memory (A1). Returns
 * true if the VM can be created now. */
RT_BLOCKS bool admission_await(struct rt *rt, struct vm_host *host, const struct vm_spec *spec,
                               uint64_t pages);
/* Keeps the memory of an instance that has died, for its restart (A2). */
void admission_note_death(struct vm_instance *instance);
/* Keeps `pages` for the successor of an instance that is about to be replaced (A2). */
void admission_keep(struct vm_instance *instance, uint64_t pages);

#endif
