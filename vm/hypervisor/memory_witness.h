/* vm/hypervisor/memory_witness.h - knows which memory belongs to which state of a VM's disks.
 *
 * The disks of a VM at one site are in a numbered *state*. It gets a new number whenever an instance
 * begins or ceases to run on them, and when something else replaces their content. An *image* is the
 * memory of a paused instance whose state was saved, wherever that goes.
 *
 *  M1. Memory goes on only if its disks are in the state in which it was paused.
 *  M2. An image comes back as it was. While its instance exists, I3 of vm_instance.h says so. When
 *      that goes or runs on before a copy has run, a digest is kept.
 *      What a guest wrote before it was saved is on the media when it goes on (VM_LOOK_AT_RESUME).
 *  M3. Nothing is judged over disks in an unknown state, such as those of an imported VM, nor of an
 *      image that another run has made.
 *
 * It records each case (VM_MEMORY_RESUMED). A world without it, as in a real run, records none. */
#ifndef ORRERY_VM_MEMORY_WITNESS_H
#define ORRERY_VM_MEMORY_WITNESS_H

#include "vm/hypervisor/vm_instance.h"

#define DISKS_STATE_UNKNOWN 0u

/* Before there is an instance. */
void memory_witness_open(struct vm_world *world);
void memory_witness_close(struct vm_world *world);

uint64_t memory_witness_disks(const struct vm_world *world, const struct vm_spec *spec);
/* The disks go back to a state that they had (VM_DISKS_WENT_BACK); `name` is that of its snapshot. */
void memory_witness_go_back(struct vm_world *world, const struct vm_spec *spec, uint64_t state,
                            const char *name);
/* Somebody else writes them. */
void memory_witness_overwrite(struct vm_world *world, const struct vm_spec *spec);

/* ---- for the instance: each before its state changes ---- */

void memory_witness_runs(struct vm_instance *instance);
void memory_witness_pauses(struct vm_instance *instance);
void memory_witness_saves(const struct vm_instance *instance);
/* It has the state of instance `from` at its machine's present time. */
void memory_witness_loads(struct vm_instance *instance, uint32_t from);
void memory_witness_goes(const struct vm_instance *instance);

#endif
