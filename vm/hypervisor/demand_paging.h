/* vm/hypervisor/demand_paging.h - an instance that runs while pages are missing (rt/paging.h).
 *
 * The hardware is its own witness. When a page is dropped, it notes what the instance's origin has
 * there, and compares that with what is supplied later. It also measures the guest's waits
 * (VM_MISSING_PAGES, VM_STALLED). */
#ifndef ORRERY_VM_DEMAND_PAGING_H
#define ORRERY_VM_DEMAND_PAGING_H

#include "vm/hypervisor/vm_instance.h"

#define DEMAND_PAGING_NO_PAGE UINT64_MAX

/* Makes pages of a LOADED instance missing, which a word of a bitmap names. VM_BAD_STATE means that
 * there is no such page, or that it was read with the state. */
SIM_CHECKED enum vm_error demand_paging_drop(struct vm_instance *instance, uint64_t word,
                                             uint64_t bits);
/* Fills missing pages, and lets a guest go on that waits for one. Takes references of its own.
 * Returns false, and changes nothing, unless all of them are missing. */
SIM_CHECKED bool demand_paging_supply(struct vm_instance *instance, uint64_t word, uint64_t bits,
                                      const struct page *pages);
/* Returns the page for which the guest waits, or DEMAND_PAGING_NO_PAGE. */
uint64_t demand_paging_awaited(const struct vm_instance *instance);
/* Sets the function that is called whenever the guest begins to wait. Pages must be missing. */
void demand_paging_listen(struct vm_instance *instance, sim_callback *faulted, void *context);
/* Returns whether pages are missing, or a PC has yet to finish an access that waited for one. */
bool demand_paging_is_active(const struct vm_instance *instance);
/* Sets the bits of the pages that are read when the instance's state is loaded. */
void demand_paging_mark_state(struct vm_instance *instance, uint64_t *bitmap);

/* The instance calls these when it has begun to run, and before it is destroyed. They do nothing
 * unless pages are missing. */
void demand_paging_starts(struct vm_instance *instance);
void demand_paging_close(struct vm_instance *instance);

#endif
