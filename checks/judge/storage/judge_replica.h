/* checks/judge/storage/judge_replica.h - what the judge knows of replicas and of failovers to them.
 *
 * If two failovers compete, and the site of the later failover has to yield, the later failover
 * counts as lost the writes that the VM made at that site, instead of the old primary's writes. A
 * later failover can also bring writes back, from a newer copy or from the disks of a site that has
 * yielded. If these writes are lost again, they count for the failover that loses them then. */
#ifndef ORRERY_CHECKS_JUDGE_REPLICA_H
#define ORRERY_CHECKS_JUDGE_REPLICA_H

#include "checks/judge/judge.h"
#include "cluster/replica/replica.h"
#include "language/property_table.h"

#define JUDGE_REASON_BYTES 128u

/* The replication status that a sending site last reported. */
struct judge_status {
    bool known;
    sim_time at; /* When it was reported. */
    uint32_t to;
    enum replica_state state;
    enum replica_health health;
    sim_time unhealthy_since; /* When the health ceased to be normal, if it is not. */
    uint64_t pending;
    char why[JUDGE_REASON_BYTES];
};

/* A change of the state that the sender of a leg reported. */
struct judge_state_change {
    const struct judge_state_change *earlier;
    sim_time at;
    enum replica_state state;
};

/* The statistics of one replication leg: from the primary to its replica, or from the replica to
 * a third site. */
struct judge_leg {
    uint64_t cycles, missed, resyncs;
    /* The bytes sent in total, and up to the end of the last cycle or copy. */
    uint64_t sent, sent_before;
    uint64_t cycle_bytes, cycle_bytes_max, logged, pending_max;
    sim_time latency, latency_max, age_max;
    sim_time age_max_at; /* When the replica had that age. */
    bool is_usable;      /* the first copy is done, in this run or before it */
    /* The durations of the first copy and of the longest resync; 0 if none has ended. */
    sim_time first_copy, resync;
    uint64_t first_copy_bytes, resync_bytes;
    const struct judge_state_change *last_change; /* NULL before the first status. */
    sim_time log_lost_at;
    char log_lost[JUDGE_REASON_BYTES];
};

struct judge_site {
    uint32_t node;
    sim_time every_ns; /* The interval at which the site receives changes. */
    bool is_off;  /* Its node has lost power or hangs, and no status has been reported since. */
    bool is_back; /* That node is on again. */
    bool lacks_quorum; /* Its node has no quorum. */
    sim_time error_at; /* When it last recorded an error, such as one of its journal. */
    char error[JUDGE_REASON_BYTES];
    sim_time off_since; /* when its node last lost power, or began to hang */
    /* The last failover to this site; NULL if none, or if it was cancelled. */
    struct judge_failover *failover;
    /* [0] as the primary, and [1] as the sender to the third site. */
    struct judge_status status[2];
    sim_time latest; /* When the site's latest cut was made, or SIM_NEVER if it has none. */
    uint32_t points, consistent_points;
    int64_t running; /* the instance that runs there, or 0 */
    uint32_t ran_on; /* The node on which the site's last instance ran. */
    bool is_halted;  /* That node hangs or is off, so the instance executes nothing. */
    sim_time stopped;
    bool has_run;
};

/* The facts of a failover item of the timeline. They are set once the failover gets as far as
 * booting the VM. */
struct judge_failover {
    enum replica_how how;        /* REPLICA_HOW_NONE if the item did not get that far. */
    uint32_t from, to;           /* Site indices. */
    uint32_t from_node, to_node; /* where the VM ran last, and where it started */
    /* The site that kept the VM: `to`, or that of an earlier failover that won. */
    uint32_t kept_by;
    const struct judge_failover *earlier; /* The VM's previous failover, or NULL. */
    sim_time began, cut, started, downtime;
    /* For how long in all the VM ran at both sites, and until when. That is SIM_NEVER if it still did at the end. */
    sim_time both_ran, both_ran_until;
    /* The spans of lost writes. `lost` is longer if the new site lacks a disk. */
    sim_time lost, lost_since_cut;
    uint64_t lost_bytes, lost_records;
    /* The part of the loss on disks of which the new site has no writes at all: its bytes, the
     * number of such disks, and the first disk. */
    uint64_t lacking_bytes;
    uint32_t lacking_count, lacking_disk;
    /* Additional data that remains at another site, on disks that are not replicated. */
    struct judge_left_behind {
        uint32_t first_disk, disks, site;
        uint64_t bytes;
    } left;
    /* The ledger records that a test copy found and missed when it booted. */
    uint64_t found, missing;
    bool has_test_booted; /* The test copy has run, on `to_node`. */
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
    /* The last failover and test failover that were not cancelled, or NULL. */
    struct judge_failover *failover, *test;
    uint64_t lost_records; /* The ledger records lost in all failovers that were not cancelled. */
    /* For how long the VM had run at more than one site when that was last counted. */
    sim_time split_ns, split_counted_at;
    uint64_t errors;
    sim_time error_at;
    char error[JUDGE_REASON_BYTES];
    struct judge_cut *cuts;
};

/* Returns whether the VM runs at more than one site. */
bool judge_replica_is_split(const struct judge_replica *replica);
/* Returns for how long it has done so in all, up to `now`. */
sim_time judge_replica_split_time(const struct judge_replica *replica, sim_time now);

/* Returns the VM's replication facts, or NULL if the VM is not replicated. */
const struct judge_replica *judge_replica(const struct judge *judge, uint32_t vm);
const struct judge_failover *judge_failover(const struct judge *judge, uint32_t item);
/* Returns whether a VM's record with the fields {instance, host} comes from a former primary
 * while the VM runs at the current primary. */
bool judge_replica_is_outdated(struct judge *judge, const struct record *record);
/* Returns the current status of a leg. Leg 0 starts at the primary, and leg 1 is the extended
 * replication to the third site. */
struct judge_status judge_replica_status(const struct judge_replica *replica, uint32_t leg,
                                         sim_time now);
/* Returns when the leg's next cycle is overdue, or SIM_NEVER. From then on its health is not
 * normal, whatever its sender has reported. */
sim_time judge_replica_overdue_at(const struct judge_replica *replica, uint32_t leg);
/* Returns when the latest cut at the receiving end of a leg was made, or SIM_NEVER if there is
 * none. */
sim_time judge_replica_latest(const struct judge_replica *replica, uint32_t leg);

/* The properties `replica.*`, defined in judge_replica_values.c. */
extern const struct property_row judge_replica_rows[];
struct expression_value judge_replica_value(const struct judge *judge, struct scenario_part part,
                                            const struct property_row *property);
sim_time judge_replica_since(const struct judge *judge, struct scenario_part part,
                             const struct property_row *property);
bool judge_replica_applies(const struct scenario *scenario, struct scenario_part part,
                           const struct property_row *property);

#endif
