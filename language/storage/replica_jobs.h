/* language/storage/replica_jobs.h - which replicas are replication jobs of Proxmox VE.
 *
 * The two sites of a job are nodes of one cluster. Its standby has the VM's cluster, and is no
 * second group there. */
#ifndef ORRERY_LANGUAGE_REPLICA_JOBS_H
#define ORRERY_LANGUAGE_REPLICA_JOBS_H

#include <stdbool.h>
#include <stdint.h>

struct scenario;

/* Returns whether a job replicates the VM or standby. VMs must have their nodes. */
bool scenario_has_job(const struct scenario *scenario, uint32_t site_vm);

#endif
