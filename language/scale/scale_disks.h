/* language/scale/scale_disks.h - estimates disk times from the scenario alone, for the error bounds of
 * a scaled run.
 *
 * A scaled run simulates only a sample of the disk requests. In the exact run, the other requests
 * could, for example, prolong the pause of a migration. The error bound of that pause has to allow for
 * them. */
#ifndef ORRERY_LANGUAGE_SCALE_DISKS_H
#define ORRERY_LANGUAGE_SCALE_DISKS_H

#include "language/scenario.h"

/* Returns how long the disk requests that a scaled run leaves out may delay the VM's hand-over to
 * another host. */
sim_time scale_disk_work_ns(const struct scenario *scenario, uint32_t vm);

/* The times of a small request to the slowest storage of a VM. */
struct scale_request {
    uint32_t disk; /* SIM_NONE if the VM has no storage. */
    sim_time whole_ns;
    sim_time service_ns; /* The part during which other requests wait. */
};
struct scale_request scale_request(const struct scenario *scenario, uint32_t vm);

struct scale_disk_work {
    int64_t requests, bytes;
};
/* Returns how long that work keeps a disk busy, by the limit on requests or on bytes. */
sim_time scale_disk_busy_ns(const struct scenario *scenario, uint32_t disk,
                            struct scale_disk_work work);

#endif
