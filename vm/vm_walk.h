/* vm/vm_walk.h - one translation of a VM's processor, reference by reference: what `orrery walk` prints and the window's walk panel shows.
 *
 * A guest with a processor has page tables of its own (mmu/guest_mmu.h); a model guest touches guest-physical pages, and its addresses are those.
 *
 *  K1. Looking changes nothing of the run.
 *  K2. What another kind of host would do is tried on a copy of the guest's memory, laid out on a host that has nothing else. */
#ifndef ORRERY_VM_VM_WALK_H
#define ORRERY_VM_VM_WALK_H

#include "mmu/guest_mmu.h"
#include "sim/recording/recorder.h"

/* The numbers are those of the records. */
enum vm_walk_paging { VM_WALK_EPT, VM_WALK_NPT, VM_WALK_SHADOW };
enum vm_walk_guest {
    VM_WALK_MODEL, /* no processor */
    VM_WALK_OFF,   /* paging is off */
    VM_WALK_TWO_LEVEL,
    VM_WALK_PAE,
    VM_WALK_FOUR_LEVEL,
};

struct vm_walk_request {
    struct vm_memory *memory;
    const struct guest_mmu *mmu; /* NULL: a model guest */
    enum vm_walk_paging host;    /* what its host has */
    enum vm_walk_paging paging;  /* what is asked for */
    uint64_t linear;
    enum guest_access access;
    bool user;
};
struct vm_walk {
    enum vm_walk_paging paging;
    enum vm_walk_guest guest;
    uint64_t cr3;
    uint64_t linear;
    enum guest_access access;
    bool user;
    struct guest_walk walk;
    uint64_t cycles;  /* for the references, at the default cost (cpu/x86/x86.h) */
    sim_time exit_ns; /* for the exit, if there is one */
};

/* The same of a translation that has been looked at already. */
void vm_walk_of(const struct guest_mmu *mmu, enum vm_walk_paging paging, uint64_t linear,
                enum guest_access access, bool user, const struct guest_walk *walk,
                struct vm_walk *out);
/* Why there is no such translation; NULL: there is one, and vm_walk_take may be asked. */
const char *vm_walk_refuses(const struct vm_walk_request *request);
void vm_walk_take(const struct vm_walk_request *request, struct vm_walk *out);
/* As records of detail, VM_WALK_BEGINS to VM_WALK_ENDS; `record_base` is that of vm_record_kinds. The recorder has been asked for them. */
void vm_walk_record(const struct vm_walk *walk, struct recorder *recorder, uint32_t record_base,
                    uint32_t origin);

#endif
