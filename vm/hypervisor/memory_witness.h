/* vm/hypervisor/memory_witness.h - tracks which memory belongs to which state of a VM's disks.
 *
 * The disks of a VM at one site are in a numbered *state*. It gets a new number whenever an instance
 * begins or ceases to run on them, and when something else replaces their content. An *image* is the
 * memory of a paused instance whose state was saved, wherever that goes.
 *
 *  M1. Memory may resume only if its disks are in the state in which it was paused.
 *  M2. An image is restored unchanged. While its instance exists, I3 of vm_instance.h checks
 *      that. If the instance is destroyed or resumes before a copy has run, a digest is kept.
 *      What a guest wrote before it was saved must be on the media when it resumes
 *      (VM_LOOK_AT_RESUME).
 *  M3. Nothing is checked for disks in an unknown state, such as those of an imported VM, or for
 *      an image that another run has made.
 *
 * The witness records each resumption (VM_MEMORY_RESUMED). A world without a witness, as in a
 * real run, records none. */
#ifndef ORRERY_VM_MEMORY_WITNESS_H
#define ORRERY_VM_MEMORY_WITNESS_H

#include "vm/hypervisor/vm_instance.h"

#define DISKS_STATE_UNKNOWN 0u

/* Creates the world's witness. Call it before any instance exists. */
void memory_witness_open(struct vm_world *world);
void memory_witness_close(struct vm_world *world);

/* Returns the state number of a VM's disks, or DISKS_STATE_UNKNOWN. */
uint64_t memory_witness_disks(const struct vm_world *world, const struct vm_spec *spec);
/* Records that the disks revert to an earlier state (VM_DISKS_WENT_BACK). `name` is the
 * snapshot's name. */
void memory_witness_go_back(struct vm_world *world, const struct vm_spec *spec, uint64_t state,
                            const char *name);
/* Gives the disks of `to` the state of those of `from`, of which they are a complete copy. */
void memory_witness_copy(struct vm_world *world, const struct vm_spec *from,
                         const struct vm_spec *to);
/* Gives the disks a new state, because something other than the VM writes them. */
void memory_witness_overwrite(struct vm_world *world, const struct vm_spec *spec);

/* ---- the instance calls each of these before its state changes ---- */

void memory_witness_runs(struct vm_instance *instance);
void memory_witness_pauses(struct vm_instance *instance);
void memory_witness_saves(const struct vm_instance *instance);
/* Notes that the instance has loaded the state that instance `from` had at the loaded machine's
 * current time. */
void memory_witness_loads(struct vm_instance *instance, uint32_t from);
/* Notes that the instance is about to be destroyed. */
void memory_witness_goes(const struct vm_instance *instance);

#endif
