/* report/cluster/placement_risks.h - finds when placement rules would keep a VM down after a crash of its host.
 *
 *  R1. The rules are possible owners, strict anti-affinity, the HA rules of Proxmox VE, and the
 *      networks, storage and processor that the VM needs.
 *  R2. A VM is at risk if they bar it from a host in service, and no other such host has room for it.
 *  R3. The VMs of a host that the rules restrict share that room: those with the fewest hosts take it
 *      first. Its other VMs, and the preemption of VMs, are not considered. */
#ifndef ORRERY_REPORT_PLACEMENT_RISKS_H
#define ORRERY_REPORT_PLACEMENT_RISKS_H

#include "language/scenario.h"
#include "viz/history/history_clusters.h"

struct placement_risk {
    uint32_t vm; /* Its index in the scenario. */
    sim_time from, until;
    const char
        *why; /* What bars each other host at `from`. It lasts only for the call of `take`. */
};

/* Calls `take` for each period of a second or more in which a VM of the cluster was at risk. */
void placement_risks_each(const struct scenario *scenario, const struct history *history,
                          const struct history_cluster *cluster,
                          void (*take)(void *context, const struct placement_risk *risk),
                          void *context);

#endif
