/* rt/paging.h - demand paging: a VM runs while some of its pages are missing.
 *
 * The calls correspond to Linux's userfaultfd. Pages are named by a word of a bitmap and its bits.
 * Only rt_vm_paging_obstacle may be called on a side that has no demand paging.
 *
 *  P1. An access to a missing page, by a processor or a device, stalls the whole guest until the
 *      page is supplied. The guest's clock goes on.
 *  P2. A page that is present is never overwritten, since the guest may have changed it.
 *  P3. While pages are missing, the VM's state cannot be saved and its balloon keeps its size. */
#ifndef ORRERY_RT_PAGING_H
#define ORRERY_RT_PAGING_H

#include "rt/rt.h"

struct rt_paging_table {
    const char *(*obstacle)(struct rt *, struct rt_vm *);
    void (*state_pages)(struct rt *, struct rt_vm *, uint64_t *);
    enum rt_error (*drop)(struct rt *, struct rt_vm *, uint64_t, uint64_t);
    enum rt_error (*supply)(struct rt *, struct rt_vm *, uint64_t, uint64_t,
                            const struct rt_page *);
    enum rt_error (*fault_next)(struct rt *, struct rt_vm *, rt_time, uint64_t *);
    void (*abandon)(struct rt *, struct rt_vm *);
};

/* Returns a constant sentence that says why the VM cannot run with missing pages, or NULL. */
static inline const char *rt_vm_paging_obstacle(struct rt *rt, struct rt_vm *vm)
{
    return rt->paging != NULL ? rt->paging->obstacle(rt, vm)
                              : "a host that is a real process has no demand paging";
}
/* Sets the bits of the pages that rt_vm_state_load reads when it loads the state of this paused VM. */
static inline void rt_vm_state_pages(struct rt *rt, struct rt_vm *vm, uint64_t *bitmap)
{
    rt->paging->state_pages(rt, vm, bitmap);
}
/* Makes pages missing in a VM that has loaded its state and has not run. NOT_FOUND, WRONG_STATE,
 * NO_MEMORY (for page tables), INVALID (beyond its memory, or read with its state). After a failure
 * some of them may be missing. */
RT_CHECKED static inline enum rt_error rt_vm_pages_drop(struct rt *rt, struct rt_vm *vm,
                                                        uint64_t word, uint64_t bits)
{
    return rt->paging->drop(rt, vm, word, bits);
}
/* Gives missing pages their content, and takes references of its own. `pages` has an entry for each
 * bit that is set. NOT_FOUND, IN_USE (P2). */
RT_CHECKED static inline enum rt_error rt_vm_pages_supply(struct rt *rt, struct rt_vm *vm,
                                                          uint64_t word, uint64_t bits,
                                                          const struct rt_page *pages)
{
    return rt->paging->supply(rt, vm, word, bits, pages);
}
/* Waits until the guest is stalled, and returns the page that it needs. NOT_FOUND (the VM is gone or
 * lacks no page), TIMED_OUT, CANCELLED. */
RT_CHECKED RT_BLOCKS static inline enum rt_error rt_vm_fault_next(struct rt *rt, struct rt_vm *vm,
                                                                  rt_time deadline, uint64_t *index)
{
    return rt->paging->fault_next(rt, vm, deadline, index);
}
/* Declares that the missing pages will never come. The VM then crashes (RT_VM_DIED). */
static inline void rt_vm_pages_abandon(struct rt *rt, struct rt_vm *vm)
{
    rt->paging->abandon(rt, vm);
}

#endif
