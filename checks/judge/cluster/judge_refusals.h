/* checks/judge/cluster/judge_refusals.h - why a cluster last refused to start or to move each VM. */
#ifndef ORRERY_CHECKS_JUDGE_REFUSALS_H
#define ORRERY_CHECKS_JUDGE_REFUSALS_H

#include "checks/judge/judge.h"

enum refused_step { REFUSED_START, REFUSED_MOVE, REFUSED_STEPS };

struct judge_refusal {
    sim_time at;
    /* A bit for each `enum obstacle` (cluster/groups/groups_settings.h) that some node had. Each node
     * counts with its first obstacle. It is 0 if the cluster has never refused. */
    uint32_t obstacles;
};

struct judge_refusal judge_refusal(const struct judge *judge, uint32_t vm, enum refused_step step);
/* Returns whether the VM is down only because its guest has not finished booting. */
bool judge_is_booting(const struct judge *judge, uint32_t vm);

#endif
