/* testbed/judge/judge_replica.h - what the judge knows of replicas and of failovers to them. */
#ifndef ORRERY_TESTBED_JUDGE_REPLICA_H
#define ORRERY_TESTBED_JUDGE_REPLICA_H

#include "cluster/replica/replica.h"
#include "testbed/judge/judge.h"
#include "testbed/language/property_table.h"

#define JUDGE_REASON_BYTES 128u

/* What a site last said of its sending. */
struct judge_status {
    bool known;
    uint32_t to;
    enum replica_state state;
    enum replica_health health;
    uint64_t pending;
    char why[JUDGE_REASON_BYTES];
};

/* Statistics of the way from the primary to its replica, or from there to a third site. */
struct judge_leg {
    uint64_t cycles, missed, resyncs;
    uint64_t sent, sent_before; /* bytes: in all, and until the last cycle or copy ended */
    uint64_t cycle_bytes, cycle_bytes_max, logged, pending_max;
    sim_time latency, latency_max, age_max;
    bool is_usable;              /* the first copy is done, in this run or before it */
    sim_time first_copy, resync; /* how long they took, the second at most; 0 before */
    uint64_t first_copy_bytes, resync_bytes;
    sim_time log_lost_at;
    char log_lost[JUDGE_REASON_BYTES];
};

struct judge_site {
    uint32_t node;
    sim_time every_ns; /* at which it receives */
    bool is_off;
    sim_time off_since;              /* when its node last lost power, or began to hang */
    struct judge_failover *failover; /* that took the VM there last, unless it was cancelled */
    struct judge_status status[2];   /* as the primary, and as the middle site */
    sim_time latest;                 /* when its latest cut was made; SIM_NEVER: it has none */
    uint32_t points, consistent_points;
    int64_t running; /* the instance that runs there, or 0 */
    uint32_t ran_on; /* the node of the last one */
    sim_time since, stopped;
};

/* An item of the timeline that got as far as the boot. */
struct judge_failover {
    enum replica_how how;        /* REPLICA_HOW_NONE: it did not */
    uint32_t from, to;           /* sites */
    uint32_t from_node, to_node; /* where the VM ran last, and where it started */
    uint32_t kept_by; /* `to`, or the site of an earlier failover that it had to yield to */
    const struct judge_failover *earlier; /* the VM's last one when it began, or NULL */
    sim_time began, cut, started, downtime, both_ran;
    sim_time lost, lost_since_cut; /* the first is longer if a disk is lacking */
    uint64_t lost_bytes, lost_records;
    /* Of that, the disks whose writes the new site lacks altogether, and the first of them. */
    uint64_t lacking_bytes;
    uint32_t lacking_count, lacking_disk;
    /* What stays at another site besides, on disks that are not replicated. */
    struct judge_left_behind {
        uint32_t first_disk, disks, site;
        uint64_t bytes;
    } left;
    uint64_t found, missing; /* by the ledgers of a test copy, when it booted */
    bool may_hide_loss; /* the run is scaled, and the guest may have written between its samples */
};

static inline bool judge_failover_lost_writes(const struct judge_failover *failover)
{
    return failover != NULL && (failover->lost_bytes > 0 || failover->may_hide_loss);
}

struct judge_replica {
    uint32_t primary, former;
    struct judge_site sites[REPLICA_SITES_MAX];
    struct judge_leg legs[2];
    struct judge_failover *failover, *test; /* the last that was not cancelled; or NULL */
    uint64_t lost_records;                  /* in all failovers that were not cancelled */
    uint64_t errors;
    sim_time error_at;
    char error[JUDGE_REASON_BYTES];
    struct judge_cut *cuts;
};

/* NULL if the VM is not replicated. */
const struct judge_replica *judge_replica(const struct judge *judge, uint32_t vm);
const struct judge_failover *judge_failover(const struct judge *judge, uint32_t item);
/* Whether a record {instance, host} of a VM is from a former primary, while a later life runs. */
bool judge_replica_is_outdated(struct judge *judge, const struct record *record);
/* The status of a leg now: 0 is the primary's, 1 the extended one. */
struct judge_status judge_replica_status(const struct judge_replica *replica, uint32_t leg,
                                         sim_time now);
/* From then on the health of a leg is not normal, whatever its sender has said; or SIM_NEVER. */
sim_time judge_replica_overdue_at(const struct judge_replica *replica, uint32_t leg);
/* When the cut was made that the far end of a leg has; SIM_NEVER if there is none. */
sim_time judge_replica_latest(const struct judge_replica *replica, uint32_t leg);

/* judge_replica_values.c */
extern const struct property_row judge_replica_rows[];
struct expression_value judge_replica_value(const struct judge *judge, struct scenario_part part,
                                            const struct property_row *property);
sim_time judge_replica_since(const struct judge *judge, struct scenario_part part,
                             const struct property_row *property);
bool judge_replica_applies(const struct scenario *scenario, struct scenario_part part,
                           const struct property_row *property);

#endif
