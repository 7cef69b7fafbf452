/* testbed/judge/judge_servers.h - whether servers can be expected to work by now, and whether they are ready. */
#ifndef ORRERY_TESTBED_JUDGE_SERVERS_H
#define ORRERY_TESTBED_JUDGE_SERVERS_H

#include "testbed/judge/judge.h"
#include "words/report_text.h"

/* Of the faults and orders of the timeline: when the first began, and the last began or ended. */
struct judge_disturbances {
    sim_time first, last; /* SIM_NEVER and 0 if there was none */
};
struct judge_disturbances judge_servers_disturbances(const struct judge *judge);

/* Each of these adds the reason to `why` if it returns true. */
/* A fault still acts, or a VM with services stays off. */
bool judge_servers_are_hindered(const struct judge *judge, struct report_text *why);
/* A guest that had booted, or a service that was ready, is not so now. */
bool judge_servers_are_unready(const struct judge *judge, struct report_text *why);
/* If they do not work, it is not their fault: a VM does not run, or its disk has not healed. */
bool judge_servers_are_excused(const struct judge *judge, struct report_text *why);
/* For a run without a workload, at its end: a service has had the time of a checkup, and is not ready. */
bool judge_servers_stayed_down(const struct judge *judge, sim_time now, struct report_text *why);

#endif
