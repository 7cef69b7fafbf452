/* checks/verdict/caveats/software_vms.h - says on which VMs the software that a scenario tests can depend.
 *
 * A scenario does not show which programs work together: a workload may name only a proxy, and its
 * values may lie in a database on another VM. So a guest counts if frames connect it with the client,
 * directly or through other guests. */
#ifndef ORRERY_CHECKS_SOFTWARE_VMS_H
#define ORRERY_CHECKS_SOFTWARE_VMS_H

#include "checks/judge/judge.h"

/* Returns whether the part is a workload, an `exec`, a resource, or a VM with an image. */
bool software_is_part(const struct scenario *scenario, struct scenario_part part);
/* Returns whether such a part can depend on the VM. */
bool software_uses_vm(const struct judge *judge, struct scenario_part part, uint32_t vm);
/* Returns whether the VM can be a server of the workload, and is not just its client. */
bool software_is_server(const struct judge *judge, uint32_t workload, uint32_t vm);

#endif
