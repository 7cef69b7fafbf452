/* vm/runtime/rt_vms.h - the simulator's virtual machines as node software sees them: fills in the rt_vm_* table of a node. */
#ifndef ORRERY_VM_RT_VMS_H
#define ORRERY_VM_RT_VMS_H

#include "sim/runtime/rt_side.h"
#include "vm/hypervisor/vm_instance.h"

/* Processor time of the hypervisor's own work; docs/concepts/models.md cites sources. */
struct vm_costs {
    sim_time create, per_gib_reserve; /* building an empty VM                         */
    uint64_t gib_pages;               /* the pages that count as a GiB for that       */
    sim_time pause, resume;           /* stopping and starting virtual processors     */
    sim_time state_save, state_load;  /* processor and device state                   */
    sim_time disk_handover;           /* an interface for now: a VM has no disks yet   */
};
extern const struct vm_costs vm_costs_default;

/* Gives the node this host's VMs. Both are borrowed. */
void rt_vms_attach(struct rt_side *side, struct vm_host *host, const struct vm_costs *costs);
void rt_vms_detach(struct rt_side *side);
struct vm_host *rt_vms_host(struct rt *rt);
/* Returns the condition on which the node's tasks wait for its guests to fault on missing pages. */
struct rt_condition *rt_vms_faulted(struct rt *rt);
enum rt_error rt_vms_error(enum vm_error error);
/* The instance behind a handle, or NULL, for a call that changes it. That of a user's service is recorded. */
struct vm_instance *rt_vms_to_change(struct rt *rt, const struct rt_vm *vm);

/* The configuration that rt_vm_create takes, of a VM that need not have an instance. */
void rt_vms_write_config(const struct vm_spec *spec, struct state_writer *writer);

#endif
