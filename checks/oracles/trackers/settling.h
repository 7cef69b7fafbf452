/* checks/oracles/trackers/settling.h - tracks how long the whole world has been settled.
 *
 * Requirements, such as that an order ends or a stream is freed, are checked at the end of a
 * run, and only if the world has had time to settle by then.
 *
 *  C1. The world is *disturbed* whenever a fault starts or stops, a machine other than a VM
 *      loses or regains power, any machine freezes or thaws, or an unbound NIC or a full queue
 *      loses a frame. It is also disturbed when a connection or a lease times out at a machine
 *      whose round trips are *long*: 2 s, or 1 s if its settings give up early.
 *  C2. The world has *healed* when no fault is active, no machine is frozen, and every machine
 *      other than a VM has power. In addition, no mirror may be offline while a node of its
 *      cluster is in quarantine, because that node's drives are unreachable, and no failed volume may be
 *      waiting for its `retry-after`.
 *  C3. Hardware that was saturated for a long time, or had a long queue, explains the delays and
 *      timeouts of the VMs that use it, from 30 s before each busy period until 30 s after it.
 *      The busy periods are known only when the run is over.
 *
 * The oracles excuse the pauses and timeouts of a node whose round trips are long (C1), under
 * the reason `long-round-trip`. On a line, the round trip includes the wait behind one heartbeat
 * for each pair of nodes that the line separates. These settings give up early:
 *
 *  - a lease that is shorter than 4 s plus one heartbeat interval;
 *  - a `path-timeout` below 4 s for the paths to an array;
 *  - a shared volume with a `pause-limit`, after which the volume's VMs are turned off;
 *  - a cluster that turns its VMs off when it has no quorum, instead of pausing them;
 *  - a VM's disk that lies directly on a LUN or on a soft NFS mount, where requests fail if they
 *    queue for long. */
#ifndef ORRERY_CHECKS_SETTLING_H
#define ORRERY_CHECKS_SETTLING_H

#include "checks/oracles/oracle.h"

/* The timestamp of an event that has never happened. Differences with it do not overflow. */
#define SETTLING_LONG_AGO   (-(SIM_NEVER / 4))
#define SETTLING_LOSSES_MAX 64U /* The capacity of the list of settling_list_losses. */

struct spare_loss;

struct settling {
    /* The last disturbance (C1). It is in the future while work that a fault has delayed is in
     * progress. */
    sim_time disturbed_at;
    sim_time faulted_at; /* Like `disturbed_at`, but ignoring frames that full queues lose. */
    sim_time ordered_at; /* When an order last started or ended. */
    /* When a cluster last kept a volume offline (C2); SIM_NEVER while that lasts. */
    sim_time kept_offline_at;
    /* The numbers of active faults (except power faults) and of stopped machines. */
    uint32_t faults, stopped;
    uint32_t orders; /* The number of orders in progress. */
    bool is_over;    /* The run has ended; later records come from the teardown of the world. */
};

/* A time interval in a list that is sorted with the latest interval first. */
struct settling_span {
    struct settling_span *earlier;
    sim_time from, until;
};

/* Adds an interval to the list at `at`, merging it with intervals that are within 2 s of it.
 * Returns the list position from which an earlier interval can be added. */
struct settling_span **settling_add_span(struct arena *arena, struct settling_span **at,
                                         sim_time from, sim_time until);

/* Returns the tracker's state for this run. */
const struct settling *settling_of(const struct oracle_run *oracle);
/* Returns whether the world has healed (C2). */
bool settling_has_healed(const struct settling *settling);
/* Like settling_has_healed, but ignores faults that block no host: faults of guests, clocks and
 * speeds, and memory pressure. */
bool settling_can_hosts_work(const struct oracle_run *oracle);
/* Returns whether the machine is frozen or, unless it is a VM, has no power. */
bool settling_is_stopped(const struct oracle_run *oracle, struct scenario_part machine);
/* Lists in `out` the parts that the active faults take down. Returns false if a fault has any
 * other effect, or if there are more than SETTLING_LOSSES_MAX parts. */
bool settling_list_losses(const struct oracle_run *oracle, struct spare_loss *out, uint32_t *count);
/* The kinds of delay that load can explain (C3). A busy disk delays a copy, but only a disk with
 * a long queue delays requests. */
enum load_delay { LOAD_DELAYS_COPIES, LOAD_DELAYS_REQUESTS };
/* Returns for how much of the interval load explains this kind of delay for the VM. If `vm` is
 * SIM_NONE, the load of all hardware counts. */
sim_time settling_time_under_load(const struct oracle_run *oracle, uint32_t vm,
                                  enum load_delay delay, sim_time from, sim_time until);
/* Returns whether load explains why something that has been required from `since` on has missed
 * its deadline `due`. Time under load does not count towards the deadline. */
bool settling_load_explains_delay(struct oracle_run *oracle, uint32_t vm, sim_time since,
                                  sim_time due, sim_time now);
/* Returns whether the item is a fault that stays active until it is stopped. Power faults do not
 * count, because machines record their own power changes. */
bool settling_is_lasting_fault(const struct scenario_item *item);
/* Returns how long after its end a fault still has effects, through what it has delayed, lost or
 * falsified. */
sim_time settling_time_after_fault(const struct scenario_item *fault);
/* Returns whether the record comes from a machine whose round trips are long (C1). */
bool settling_has_long_round_trips(const struct oracle_run *oracle, const struct record *record);
/* Returns whether a net.frame_lost record disturbs the world (C1). */
bool settling_is_disturbing_loss(const struct record *frame_lost);
/* Returns the timeout for node software to settle: 45 s, or 150 s with an array. */
sim_time settling_timeout(const struct scenario *scenario);
/* Returns a generous time limit for the order when nothing else is running. */
sim_time settling_order_time_limit(const struct scenario *scenario,
                                   const struct scenario_item *item);

/* Returns whether the deadline `due` has not passed yet. Returns false for SIM_NEVER, which
 * means that nothing is required. */
static inline bool settling_is_pending(sim_time due, sim_time now)
{
    return due != SIM_NEVER && due >= now;
}

#endif
