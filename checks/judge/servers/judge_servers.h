/* checks/judge/servers/judge_servers.h - decides whether real servers should have recovered by now, and
 * whether they have. For example, a service that is not ready is no failure while a fault is still
 * active. */
#ifndef ORRERY_CHECKS_JUDGE_SERVERS_H
#define ORRERY_CHECKS_JUDGE_SERVERS_H

#include "base/report_text.h"
#include "checks/judge/judge.h"

/* The time span of the timeline's faults and orders: when the first began, and when the last
 * began or ended. */
struct judge_disturbances {
    sim_time first, last; /* SIM_NEVER and 0 if there was none */
};
struct judge_disturbances judge_servers_disturbances(const struct judge *judge);
/* Returns the longest time for which faults have acted without a break. Faults that have not ended do
 * not count. */
sim_time judge_servers_longest_outage(const struct judge *judge);
/* Returns how long a checkup waits after an outage; at least `usual_ns`. TCP doubles the pause between
 * retransmissions, up to two minutes, so after an outage of 60 s its next attempt may take another 60
 * s. After that attempt the servers still get half of `usual_ns`. */
sim_time judge_servers_checkup_time(sim_time usual_ns, sim_time outage_ns);

/* Returns when an item stopped acting, or SIM_NEVER. A fault that strikes once, such as a kill without
 * `for`, has no end in the timeline, and stops acting at its start. */
sim_time judge_servers_acted_until(const struct judge *judge, uint32_t item);

/* Returns why systemd leaves the unit of a service down, or NULL if it has not said that it does. */
const char *judge_servers_why_left_down(const struct judge *judge, uint32_t vm, uint32_t service);

/* Each of the following functions appends the reason to `why` if it returns true. */
/* Returns whether a fault is still active, an `exec` that repairs has not succeeded, or a VM with
 * services has stopped and nothing will start it again. */
bool judge_servers_are_hindered(const struct judge *judge, struct report_text *why);
/* Returns whether a guest that had booted is now down, or a service that had been ready is no
 * longer ready. */
bool judge_servers_are_unready(const struct judge *judge, struct report_text *why);
/* Returns whether the servers cannot be required to work, because a VM does not run or has not
 * recovered from a disk fault. */
bool judge_servers_have_skip_reason(const struct judge *judge, struct report_text *why);
/* Returns whether a service is still not ready although it has had SCENARIO_CHECKUP_NS to
 * recover. It is meant for the end of a run, and returns false if the run has a workload.
 * A unit that systemd leaves down counts at once, and in any run. */
bool judge_servers_stayed_down(const struct judge *judge, sim_time now, struct report_text *why);

#endif
