/* testbed/real/roll.h - tracks the VM instances of a run with real processes. A node's process cannot
 * write records once it is killed or stopped. So the supervisor records for that node that its
 * instances are gone or paused.
 *
 *  L1. An instance counts as paused once its lease has expired, whether its process was stopped
 *      or merely not scheduled. That process runs no guest before it has checked its leases
 *      (clock.h).
 *  L2. If the process then reports that the instance is running, a new VM_RUNS record is
 *      written, and the oracles judge it. */
#ifndef ORRERY_TESTBED_REAL_ROLL_H
#define ORRERY_TESTBED_REAL_ROLL_H

#include "testbed/real/news.h"

/* The list of instances. Initialize it with {world}. */
struct roll {
    struct world *world;
    struct entry *first;
};

/* Updates the list from a node's record. Returns false if the record is a pause that has already
 * been recorded (L1). */
bool roll_take(struct roll *roll, struct news_record *record);
/* Schedules the expiry of an instance's lease (L1), and records if a lapsed instance runs again
 * (L2). */
void roll_take_lease(struct roll *roll, const struct news_lease *lease);
/* Returns the origin of the node that has the VM's current instance, chosen as by
 * vm_world_current, or SIM_NONE. `vm` is the VM's origin. */
uint32_t roll_host_of(const struct roll *roll, uint32_t vm, bool *has_run);
/* Records that all instances of a node that has lost power are gone. */
void roll_lose(struct roll *roll, const struct world_machine *node);
void roll_close(struct roll *roll);

#endif
