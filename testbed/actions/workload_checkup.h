/* testbed/actions/workload_checkup.h - what servers have to show when a workload and the faults are over.
 *
 *     all services are ready ──► a round: read each server, then write ──► pause ──► the next round
 *
 * It decides from the history which command is due, and workload_run.c runs that.
 *
 *  U1. It holds when the services are ready, a server has answered a read, all lists agree, as many
 *      servers answer as before the first fault, and a write has succeeded if one is demanded.
 *  U2. If lists still differ at its timeout, the one that lacks most decides what is lost.
 *  U3. While servers are hindered (judge_servers.h), or if no read works even without faults, it judges
 *      nothing. Then `list` is tried until one server answers, and another read once on each.
 *  U4. It ends before the run does. If that leaves it less than half its time, it cannot fail.
 *  U5. The first list is repeated at once. If it is empty then, `list` drains a queue, and the first decides. */
#ifndef ORRERY_TESTBED_WORKLOAD_CHECKUP_H
#define ORRERY_TESTBED_WORKLOAD_CHECKUP_H

#include "testbed/language/scenario_images.h"
#include "testbed/run/timeline_item.h"

struct workload_checkup;

struct workload_order {
    enum { WORKLOAD_WAITS, WORKLOAD_READS, WORKLOAD_WRITES, WORKLOAD_ENDS } what;
    const char *server;
    sim_time until; /* of the wait, or the command's deadline */
};

/* In the world's arena. */
struct workload_checkup *workload_checkup_new(struct timeline_item *item);
/* The time of the user's client is over. Whether it runs on, because only it can show that the servers work. */
bool workload_checkup_needs_client(struct workload_checkup *c);
/* No command is under way. */
struct workload_order workload_checkup_next(struct workload_checkup *c);

#endif
