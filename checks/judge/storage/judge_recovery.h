/* checks/judge/storage/judge_recovery.h - what became of the groups and VMs of a recovery plan.
 *
 * All instants are SIM_NEVER until they have come. language/timeline/recovery_plan.h has the groups as
 * the scenario gives them, with their titles. */
#ifndef ORRERY_CHECKS_JUDGE_RECOVERY_H
#define ORRERY_CHECKS_JUDGE_RECOVERY_H

#include "checks/judge/judge.h"

/* The numbers are recorded, in `recovery.vm`. */
enum recovery_outcome {
    RECOVERY_NOT_BEGUN, /* Its group has not had its turn. */
    RECOVERY_STARTING,
    RECOVERY_BACK,
    RECOVERY_FAILED,
    RECOVERY_TIMED_OUT,
    RECOVERY_NOT_NEEDED, /* The VM was unharmed, or was switched off, and so was left alone. */
    RECOVERY_OUTCOMES
};
/* The outcomes in the JSON report, such as "timed-out". */
extern const char *const recovery_outcome_words[RECOVERY_OUTCOMES];

struct recovered_vm {
    uint32_t vm, group;
    enum recovery_outcome outcome;
    uint32_t step;         /* The timeline index of its `fail-over`, which need not have begun. */
    uint32_t node;         /* Where it is back, or SIM_NONE. */
    sim_time down_since;   /* When it stopped or lost its disks; in a test, when the plan began. */
    sim_time began, ended; /* If the VM is back, it has run since `ended`. */
    const char *why;       /* Why it is not back, if it has failed or timed out; otherwise "". */
};

struct recovered_group {
    sim_time began, ended; /* It has ended when each of its VMs is back, or has failed. */
    uint32_t slowest;      /* The VM that ended last, or SIM_NONE. */
    uint32_t counts[RECOVERY_OUTCOMES];
};

struct recovery {
    struct recovered_group *groups; /* One for each group of the plan. */
    struct recovered_vm *vms;       /* In the order of the groups. */
    uint32_t group_count, vm_count;
    uint32_t counts[RECOVERY_OUTCOMES];
    /* The first `down_since`, and the last `ended`, of the VMs that are back. */
    sim_time down_since, back_at;
};

/* Returns the facts of a timeline item, or NULL unless it is a `recover` that has begun. */
const struct recovery *judge_recovery(const struct judge *judge, uint32_t item);
/* Returns whether no VM that needed the plan is missing. */
bool judge_recovery_is_whole(const struct recovery *recovery);

struct judge_failover; /* checks/judge/storage/judge_replica.h */
/* Returns the failover that has brought the VM back, with its lost writes, or NULL. */
const struct judge_failover *judge_recovered_by(const struct judge *judge,
                                                const struct recovered_vm *vm);
/* Returns the span of time whose writes the VM has lost, or SIM_NEVER unless it is back. */
sim_time judge_recovered_loss(const struct judge *judge, const struct recovered_vm *vm);
/* Returns the VM with the longest such span, or NULL if none is back. */
const struct recovered_vm *judge_recovery_worst_loss(const struct judge *judge,
                                                     const struct recovery *recovery);

#endif
