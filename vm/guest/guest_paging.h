/* vm/guest/guest_paging.h - a model guest whose memory lacks pages (mmu/missing_pages.h). */
#ifndef ORRERY_VM_GUEST_PAGING_H
#define ORRERY_VM_GUEST_PAGING_H

#include "mmu/missing_pages.h"
#include "vm/guest/guest.h"

/* Sets the function that hears of a touch of a missing page, or NULL. It has to stall the guest's
 * machine, and returns at once. The guest repeats the touch when its machine runs again. */
void guest_on_missing_page(struct guest *guest, vm_memory_pager *stall, void *context);
/* Counts a stall as stolen time, so that all touches come as much later (guest.h U6). */
void guest_note_stall(struct guest *guest, sim_time stalled_ns);

#endif
