/* testbed/judge/judge_shares.h - what file servers have done, and what their shares have cost VMs. */
#ifndef ORRERY_TESTBED_JUDGE_SHARES_H
#define ORRERY_TESTBED_JUDGE_SHARES_H

#include "testbed/judge/judge.h"

struct judge_file_server {
    uint32_t controller; /* that serves, or did last; SIM_NONE before the first */
    bool is_serving;
    uint32_t takeovers;
};

struct judge_share_vm {
    uint32_t pauses, lost_handles;
    bool lacked_room; /* at its last pause */
};

/* By index into scenario.sans. */
const struct judge_file_server *judge_file_server(const struct judge *judge, uint32_t san);
const struct judge_share_vm *judge_share_vm(const struct judge *judge, uint32_t vm);

#endif
