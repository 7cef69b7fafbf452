/* testbed/judge/judge_groups.h - when VMs were down, why, and what the cluster did about it. */
#ifndef ORRERY_TESTBED_JUDGE_GROUPS_H
#define ORRERY_TESTBED_JUDGE_GROUPS_H

#include "cluster/groups/groups_records.h"
#include "testbed/judge/judge.h"

enum outage_cause {
    OUTAGE_PAUSE, /* by a migration, an administrator or a volume, which tell of it themselves */
    OUTAGE_HOST_OFF,
    OUTAGE_HOST_FROZEN,
    OUTAGE_LEASE,
    OUTAGE_GUEST,
    OUTAGE_GUEST_HUNG,
    OUTAGE_SNAPSHOT,
    OUTAGE_STOPPED, /* by the cluster, for `reason` */
    OUTAGE_WATCHDOG,
    OUTAGE_IMPORT, /* or a restore */
};

/* The parts of the downtime of a VM that restarts, in their order. */
enum outage_part {
    OUTAGE_DETECTION, /* until its node was declared out, or it was itself given up */
    OUTAGE_EXPIRY,    /* until that node's lease had certainly expired */
    OUTAGE_FENCING,
    OUTAGE_PLACEMENT, /* until it had an owner */
    OUTAGE_START,     /* disks, the VMs before it, memory */
    OUTAGE_BOOT,
    OUTAGE_PARTS
};

struct outage {
    struct outage *next;   /* in the order in which they began */
    uint32_t vm, from, to; /* `to` is SIM_NONE while it lasts */
    enum outage_cause cause;
    enum group_reason reason;
    sim_time began, ended;             /* `ended` is SIM_NEVER while it lasts */
    sim_time part_ended[OUTAGE_PARTS]; /* 0: there was no such part */
    bool restarted, left_off, failed;
    bool service_died;   /* with OUTAGE_LEASE: that is why its node had no lease */
    bool was_evicted;    /* likewise */
    bool was_retried;    /* the cluster had given up, and tried again by itself */
    const char *waited;  /* the last reason why it could not start, or NULL */
    uint32_t wait_cause; /* of that reason (rt/reason.h) */
};
const struct outage *judge_outages(const struct judge *judge);
sim_time outage_length(const struct judge *judge, const struct outage *outage);
/* Of one that has ended; the parts add up to its length. */
sim_time outage_part(const struct outage *outage, enum outage_part part);

/* An instance that began to run while another one ran in the same cluster. */
struct second_copy {
    struct second_copy *next;
    uint32_t vm, first_node, node;
    sim_time began, ended; /* `ended` is SIM_NEVER while both run */
    bool booted, first_went_on;
};
const struct second_copy *judge_second_copies(const struct judge *judge);

/* A migration that the cluster began by itself, or proposed. */
struct own_move {
    struct own_move *next;
    uint32_t vm, from, to;
    enum group_reason reason;
    int64_t request;                 /* 0: only proposed */
    sim_time began, ended, downtime; /* `ended` is SIM_NEVER until its source says so */
    bool completed;
    const char *how; /* NULL until it has ended */
    /* For balance: thousandths of load on `from` and `to`. */
    int64_t before[2], after[2];
    bool by_memory, measured; /* `after` was measured, and not only expected */
};
const struct own_move *judge_own_moves(const struct judge *judge);

/* Whether the node is a member that is to get no VMs. */
bool judge_node_is_paused(const struct judge *judge, uint32_t node);

#endif
