/* language/hosts/scenario_tcp.h - the constants of TCP that a machine's `tcp` stands for. For example,
 * `tcp: windows` has a shortest time-out of 300 ms. */
#ifndef ORRERY_LANGUAGE_HOSTS_SCENARIO_TCP_H
#define ORRERY_LANGUAGE_HOSTS_SCENARIO_TCP_H

#include "language/hosts/scenario_machines.h"
#include "nic/tcp/tcp.h"

/* Returns the profile that the settings name, without their own changes to it. */
const struct tcp_profile *scenario_tcp_base(const struct scenario_tcp *tcp);
/* Returns the shortest retransmission time-out. */
sim_time scenario_tcp_rto_min_ns(const struct scenario_tcp *tcp);

#endif
