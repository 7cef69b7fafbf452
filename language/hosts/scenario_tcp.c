#include "language/hosts/scenario_tcp.h"

#include "base/quantity.h"

const struct tcp_profile *scenario_tcp_base(const struct scenario_tcp *tcp)
{
    static const struct tcp_profile *const profiles[] = {
        [SCENARIO_TCP_LINUX] = &tcp_profile_linux,
        [SCENARIO_TCP_WINDOWS] = &tcp_profile_windows,
        [SCENARIO_TCP_RFC6298] = &tcp_profile_rfc6298,
    };
    return profiles[tcp->profile];
}

sim_time scenario_tcp_rto_min_ns(const struct scenario_tcp *tcp)
{
    return tcp->rto_min_ns != QUANTITY_ABSENT ? tcp->rto_min_ns
                                              : scenario_tcp_base(tcp)->rto_min_ns;
}
