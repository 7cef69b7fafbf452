/* search/fuzz/trials/curing_restart.h - finds a server that worked again only after a restart.
 *
 * A plan restarts a server some time after its disk was full, so the checkup cannot tell whether it
 * would have recovered by itself. The operations between the two can. */
#ifndef ORRERY_SEARCH_CURING_RESTART_H
#define ORRERY_SEARCH_CURING_RESTART_H

#include "checks/judge/judge.h"

/* Returns the name of a workload whose changes all failed in such a period, while no other fault
 * acted, and succeeded again after it. Returns "" if there is none. */
const char *curing_restart_find(const struct scenario *scenario, const struct judge *judge);

#endif
