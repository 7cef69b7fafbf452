/* testbed/real/witnesses.h - the disk witnesses of a real run. A witness must see a VM's
 * requests wherever the VM runs, so the witnesses are in the supervisor, and each node forwards
 * its disk events to them. */
#ifndef ORRERY_TESTBED_REAL_WITNESSES_H
#define ORRERY_TESTBED_REAL_WITNESSES_H

#include "testbed/real/news.h"

struct process;

/* Makes the witnesses in a node's process forward their events to the supervisor. */
void witnesses_relay(struct process *process);

/* The supervisor's record of the open disk requests of each machine. Initialize it with {plan}. */
struct witnesses {
    const struct plan *plan;
    struct open_request *requests[PLAN_MACHINES_MAX];
};
/* Passes the event in a NEWS_DISK message to the disk's witness. */
void witnesses_hear_disk(struct witnesses *witnesses, const struct news *news);
/* Abandons the open requests of a dead process, whose guests will never see them complete. */
void witnesses_lose(struct witnesses *witnesses, uint32_t machine);

#endif
