/* vm/runtime/local_specs.h - VMs of which a host has its own copy of the disks. */
#ifndef ORRERY_VM_RUNTIME_LOCAL_SPECS_H
#define ORRERY_VM_RUNTIME_LOCAL_SPECS_H

struct rt_side;
struct vm_spec;

struct local_spec {
    const struct vm_spec *spec;
    const struct local_spec *next;
};

/* Makes the host build the VM from this spec, whichever site a configuration names. `local` is
 * borrowed for as long as the host exists. */
void rt_vms_add_local_spec(struct rt_side *side, struct local_spec *local);

#endif
