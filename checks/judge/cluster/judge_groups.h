/* checks/judge/cluster/judge_groups.h - when VMs were down, why, and what the cluster did about it. */
#ifndef ORRERY_CHECKS_JUDGE_GROUPS_H
#define ORRERY_CHECKS_JUDGE_GROUPS_H

#include "checks/judge/judge.h"
#include "cluster/groups/groups_records.h"

enum outage_cause {
    /* A migration, an administrator or a volume paused the VM; each reports that itself. */
    OUTAGE_PAUSE,
    OUTAGE_HOST_OFF,
    OUTAGE_HOST_FROZEN,
    OUTAGE_LEASE,
    OUTAGE_GUEST,
    OUTAGE_GUEST_HUNG,
    OUTAGE_SNAPSHOT,
    OUTAGE_STOPPED, /* The cluster stopped the VM, for the outage's `reason`. */
    OUTAGE_WATCHDOG,
    OUTAGE_IMPORT,    /* An import or a restore turned the VM off. */
    OUTAGE_POST_COPY, /* The guest waited for a missing page, or was lost for lack of it. */
};

/* The phases of the downtime of a VM that restarts, in chronological order. */
enum outage_part {
    /* Until the VM's node was declared out, or the VM itself was declared failed. */
    OUTAGE_DETECTION,
    OUTAGE_EXPIRY, /* Until that node's lease had certainly expired. */
    OUTAGE_FENCING,
    OUTAGE_PLACEMENT, /* Until the VM had an owner. */
    OUTAGE_START,     /* Waiting for disks, for VMs that start earlier, and for memory. */
    OUTAGE_BOOT,
    OUTAGE_PARTS
};

/* A period of an outage in which the VM was not meant to start: it was switched off, was being
 * restored, had been given up, or waited for a node that was rebooting in order. */
struct outage_hold {
    struct outage_hold *earlier;
    sim_time from, until; /* `until` is SIM_NEVER while the period lasts. */
};

struct outage {
    struct outage *next;    /* The list is ordered by start time. */
    struct outage *earlier; /* The previous outage of the same VM, or NULL. */
    uint32_t vm, from, to;  /* `from` and `to` are nodes; `to` is SIM_NONE during the outage. */
    enum outage_cause cause;
    enum group_reason reason;
    sim_time began, ended; /* `ended` is SIM_NEVER during the outage. */
    sim_time stopped;      /* Later than `began` if the VM kept running while it was cut off. */
    sim_time part_ended[OUTAGE_PARTS]; /* When each phase ended; 0 if it did not occur. */
    struct outage_hold *hold;          /* The last of them, or NULL. */
    bool restarted, left_off, failed;
    bool is_restart_move; /* OUTAGE_PAUSE: a container was stopped, and booted on its target. */
    bool service_died; /* OUTAGE_LEASE: the node lost its lease because its cluster service died. */
    bool was_evicted;  /* OUTAGE_LEASE: the node lost its lease because it was evicted. */
    bool was_retried;  /* the cluster had given up, and tried again by itself */
    bool was_renewed;  /* A second cause stopped the VM in the instant in which it began to run. */
    const char *waited;  /* The last reason why the VM could not start, or NULL. */
    uint32_t wait_cause; /* The cause code of `waited` (rt/reason.h). */
};
const struct outage *judge_outages(const struct judge *judge);
/* Returns the node to which its cluster has given the VM, or SIM_NONE. */
uint32_t judge_group_owner(const struct judge *judge, uint32_t vm);
/* Returns the VM's last outage, or NULL. */
const struct outage *judge_last_outage(const struct judge *judge, uint32_t vm);
/* Returns the VM's outage that has not ended, or NULL. */
const struct outage *judge_lasting_outage(const struct judge *judge, uint32_t vm);
/* Returns whether such an outage is that of a VM which an administrator or its own guest has
 * switched off. */
bool outage_is_switched_off(const struct judge *judge, const struct outage *outage);
sim_time outage_length(const struct judge *judge, const struct outage *outage);
/* Returns the duration of one phase of a finished outage. The phases add up to the outage's
 * length. */
sim_time outage_part(const struct outage *outage, enum outage_part part);

/* Reports that the VM's last failover to a replica was cancelled, or has yielded. */
void judge_groups_failover_undone(struct judge *judge, uint32_t vm);

/* An instance of a VM that started while another instance of it was running in the same cluster. */
struct second_copy {
    struct second_copy *next;
    uint32_t vm, first_node, node;
    sim_time began, ended; /* `ended` is SIM_NEVER while both run */
    bool booted, first_went_on;
};
const struct second_copy *judge_second_copies(const struct judge *judge);

/* A migration that the cluster began by itself, or proposed. */
struct own_move {
    struct own_move *next, *next_of_vm;
    uint32_t vm, from, to;
    enum group_reason reason;
    int64_t request; /* The migration's request number, or 0 if the move was only proposed. */
    /* `ended` is SIM_NEVER until the source node reports the end. */
    sim_time began, ended, downtime;
    struct downtime_move stop; /* The state of the rule that decides its downtime. */
    bool completed;
    const char *how; /* The text of the outcome, or NULL until the move has ended. */
    /* For a balancing move: the loads of `from` and `to`, in thousandths. */
    int64_t before[2], after[2];
    /* `measured` means that `after` is a measurement and not a prediction. */
    bool by_memory, measured;
};
const struct own_move *judge_own_moves(const struct judge *judge);
/* Returns the first move of one VM, or NULL. `next_of_vm` leads to the later ones. */
const struct own_move *judge_own_moves_of(const struct judge *judge, uint32_t vm);
/* Returns the last such migration to or from the node that has this request number, or NULL. */
struct own_move *judge_own_move(const struct judge *judge, int64_t request, uint32_t node);

/* Returns the first node to which Proxmox VE would have given the VM although the node lacked the
 * memory, or SIM_NONE. */
uint32_t judge_overfilled_node(const struct judge *judge, uint32_t vm);

/* Returns whether the node is a paused cluster member, on which no VMs are placed. */
bool judge_node_is_paused(const struct judge *judge, uint32_t node);

#endif
