/* checks/judge/cluster/judge_owners.h - counts for each VM the actions that its host took automatically
 * (cluster/vms), such as saving the VM at a shutdown, or pausing it for a full disk. */
#ifndef ORRERY_CHECKS_JUDGE_OWNERS_H
#define ORRERY_CHECKS_JUDGE_OWNERS_H

#include "checks/judge/judge.h"

struct judge_owned_vm {
    /* How often the VM was stopped, saved or restored along with its host. */
    uint32_t stops, saves, restores;
    sim_time save_ns, restore_ns; /* The durations of the last save and the last restore. */
    uint32_t full_pauses;
    /* The start and end of the last pause for a full disk; `room_at` is SIM_NEVER until the
     * write succeeds. */
    sim_time full_at, room_at;
    uint32_t left_off_for; /* The latest cause for which the host left the VM off at boot, or 0. */
    sim_time left_off_at;
    /* How often a drain gave the VM to another node while it was off; the node that had it at
     * first, the one that got it last, and the time of the first change. */
    uint32_t idle_moves, idle_from, idle_to;
    sim_time idle_moved_at;
    int64_t epoch; /* The VM's epoch after the last of those changes. */
};

const struct judge_owned_vm *judge_owned_vm(const struct judge *judge, uint32_t vm);

#endif
