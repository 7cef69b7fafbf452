/* testbed/oracles/trackers/calm.h - the tracker of how long the whole world has been left alone.
 *
 * What is owed, such as the end of an order or a freed stream, is judged at the end of a run, and only
 * if the world has had time to settle by then.
 *
 *  C1. The world is *disturbed* whenever a fault starts or stops, a machine other than a VM loses power
 *      or gets it, any machine freezes or thaws, or an unbound NIC or a full queue loses a frame. So it is
 *      when a connection or a lease times out at a machine whose round trips take a second.
 *  C2. It has *healed* when no fault acts and every such machine runs. Nor may a mirror be offline while a
 *      node of its cluster is in quarantine, for that node's drives are out of reach.
 *  C3. Hardware that was busy to its limit for long, or had a long queue, explains the delays and time-outs of the VMs that use it,
 *      from 30 s before each busy time until 30 s after it. That is known only when the run is over. */
#ifndef ORRERY_TESTBED_CALM_H
#define ORRERY_TESTBED_CALM_H

#include "testbed/oracles/oracle.h"

#define CALM_LONG_AGO   (-(SIM_NEVER / 4)) /* the time of what has never happened */
#define CALM_LOSSES_MAX 64U

struct spare_loss;

struct calm {
    sim_time disturbed_at;    /* lies ahead while something that a fault has delayed is under way */
    sim_time struck_at;       /* the same without the frames that full queues lose */
    sim_time ordered_at;      /* an order started or ended */
    sim_time kept_offline_at; /* C2: when a mirror last was; SIM_NEVER while one is */
    uint32_t faults, stopped; /* that act, but for those of power; machines that do not run */
    uint32_t orders;          /* under way */
    bool is_over;             /* what follows is the world being taken down */
};

/* A list of them has the latest first. */
struct calm_span {
    struct calm_span *earlier;
    sim_time from, until;
};

/* Joins it with those that it meets within 2 s. Returns the place from which to add an earlier one. */
struct calm_span **calm_add_span(struct arena *arena, struct calm_span **at, sim_time from,
                                 sim_time until);

const struct calm *calm_of(const struct oracle_run *oracle);
bool calm_has_healed(const struct calm *calm);
/* The same, but for faults that hold no host up: of guests, of clocks and speeds, and memory pressure. */
bool calm_lets_hosts_work(const struct oracle_run *oracle);
bool calm_is_stopped(const struct oracle_run *oracle, struct scenario_part machine);
/* The parts that the faults of the moment take down. False if they do anything else, or are over CALM_LOSSES_MAX. */
bool calm_list_losses(const struct oracle_run *oracle, struct spare_loss *out, uint32_t *count);
/* C3. A disk that is busy delays a copy, but only one with a long queue holds requests up. */
enum calm_delay { CALM_OF_COPIES, CALM_OF_REQUESTS };
/* For how much of this time load explains such a delay of the VM; with SIM_NONE, of anything. */
sim_time calm_time_under_load(const struct oracle_run *oracle, uint32_t vm, enum calm_delay delay,
                              sim_time from, sim_time until);
/* For what has been owed `since` and is overdue `now`: its time under load does not count. */
bool calm_excuses_delay(struct oracle_run *oracle, uint32_t vm, sim_time since, sim_time due,
                        sim_time now);
/* Whether the item is a fault that acts until it is stopped. Machines tell of their own power. */
bool calm_is_lasting_fault(const struct scenario_item *item);
/* How long after its end a fault still acts, through what it has delayed, lost or falsified. */
sim_time calm_aftermath(const struct scenario_item *fault);
/* C1: whether the record is of such a machine. */
bool calm_is_distant(const struct oracle_run *oracle, const struct record *record);
/* C1, of a net.frame_lost. */
bool calm_is_disturbing_loss(const struct record *frame_lost);
/* How long node software may take to settle: 45 s, or 150 s with an array. */
sim_time calm_patience(const struct scenario *scenario);
/* Ample time for an order by itself. */
sim_time calm_time_for_order(const struct scenario *scenario, const struct scenario_item *item);

/* Whether something is due at a time that has not passed. SIM_NEVER: it is not owed. */
static inline bool calm_is_pending(sim_time due, sim_time now)
{
    return due != SIM_NEVER && due >= now;
}

static inline sim_time calm_later(sim_time a, sim_time b)
{
    return a > b ? a : b;
}

#endif
