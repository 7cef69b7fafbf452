/* testbed/judge/judge_owners.h - what hosts have done with their VMs unasked (cluster/vms). */
#ifndef ORRERY_TESTBED_JUDGE_OWNERS_H
#define ORRERY_TESTBED_JUDGE_OWNERS_H

#include "testbed/judge/judge.h"

struct judge_owned_vm {
    uint32_t stops, saves, restores; /* with its host */
    sim_time save_ns, restore_ns;    /* the last of each */
    uint32_t full_pauses;
    sim_time full_at, room_at; /* of the last; `room_at` is SIM_NEVER until its write succeeds */
    uint32_t left_off_for; /* the cause for which a boot of its host last did not start it, or 0 */
    sim_time left_off_at;
};

const struct judge_owned_vm *judge_owned_vm(const struct judge *judge, uint32_t vm);

#endif
