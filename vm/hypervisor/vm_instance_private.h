/* vm/hypervisor/vm_instance_private.h - what the files behind vm/hypervisor/vm_instance.h share.
 *
 *     vm_world.c     the VMs of a run, its hosts, and their lists of instances
 *     vm_assembly.c  an instance is built and taken down
 *     vm_instance.c  it runs, is saved and is looked at */
#ifndef ORRERY_VM_VM_INSTANCE_PRIVATE_H
#define ORRERY_VM_VM_INSTANCE_PRIVATE_H

#include "vm/hypervisor/vm_instance.h"

struct vm_instance {
    struct vm_instance *next;
    uint32_t processor; /* 0: that of its host */ /* of the world, newest first */
    struct vm_instance *neighbour;                /* of the host */
    struct vm_lease lease;
    struct vm_host *host;
    const struct vm_spec *spec;
    uint32_t number;
    uint32_t from; /* instance whose state was loaded; 0: booted here */
    enum vm_instance_state state;
    bool started; /* its guest has begun */
    struct vm_memory *memory;
    struct balloon *balloon;
    struct machine *machine;
    struct ip_stack *stack;
    struct tcp_layer *tcp;
    struct guest *guest;         /* a model, or */
    struct pc *pc;               /* a machine */
    struct virtual_disks *disks; /* NULL: it has none */
    struct {
        struct nic *nic;
        struct ether_switch *ether_switch;
        uint32_t port;
    } nics[VM_NICS_MAX];
    uint64_t stores_at_pause;
    uint64_t disks_state;       /* memory_witness.h: that its memory belongs to */
    struct memory_image *image; /* that it has made in this pause, or was loaded from; or NULL */
    int64_t share[GUEST_CPU_TAKERS];
    struct page_states pages;
};

/* The same for a VM at all of its sites. */
size_t vm_world_number_of(const struct vm_world *world, const struct vm_spec *spec);
/* NULL: no instance has that number now. */
struct vm_instance *vm_world_instance(const struct vm_world *world, uint32_t number);
/* Into the lists of its world and its host, and out of them. */
void vm_world_enlist(struct vm_instance *instance);
void vm_world_delist(struct vm_instance *instance);

/* Writes a record of the instance's VM, and returns its number. */
uint64_t vm_instance_say(const struct vm_instance *instance, enum vm_record kind,
                         const int64_t *values);
/* The same of a step in an instance's life: what its caller does next follows from it. Returns what
 * it followed from itself. */
uint64_t vm_instance_say_step(const struct vm_instance *instance, enum vm_record kind,
                              const int64_t *values);

#endif
