/* servers/trials/ending.h - adds checkups and further failures to the end of each plan, to find
 * damage that the plan has left but that does not show yet.
 *
 * For example, all VMs run after the plan's faults, but one node has silently lost a path to its
 * storage. Only the next failure reveals that. These added items are the plan's *ending*:
 *
 *     checkup ── a part fails ── checkup ──┬── it comes back ── checkup ── it fails again ── checkup
 *                                          └── much later another fails ── checkup
 *
 *  N1. The checkups run in a fork of the plan's process, so they do not affect the plan's
 *      expectations.
 *  N2. If the fork does not pass, the plan runs again with the ending written into its timeline,
 *      and without expectations. Only that run can become a finding, so a finding's text always
 *      reproduces the failure.
 *  N3. After the first checkup, every second plan loses a part that all its VMs can do without.
 *      These plans cycle through the kinds of single failures, and through the parts of each
 *      kind. A cable may lose only one direction. Before a part fails again, the checkup
 *      migrates a VM, if possible to the node on which it began.
 *  N4. Some of the other plans continue with a failure that only a cluster timer resolves: a
 *      guest hangs permanently; all nodes lose power and one of them stays off; a node comes
 *      back just after another has failed; or a node whose clock has become slow is cut off.
 *  N5. Others cut the power of every host for a second. The checkup after that shows what the hosts
 *      had only in memory.
 *  N6. Among replicated servers, a healthy copy repairs the harmed one before a checkup reads that. So a
 *      plan that has passed with a single fault runs again with an ending, and without a fork. In the
 *      fault's last instant all servers stop. The server that the fault hit returns at once, and one
 *      healthy peer only after the time that the scenario allows for a checkup. A server that is alone
 *      may act on a time-out. But if another peer returns with it, the wait ends once the two do work.
 *  N7. That ending needs an expectation about data, a change that was acknowledged during the fault, and
 *      rules that let all servers be down. Only oracles and expectations about data judge it, because no
 *      system promises to answer while all its servers are down.
 *  N8. It also needs a harmed copy. Hosts of guests have none if they share a LUN and have no second disk.
 *      The harm is doubtful if other servers share a LUN, if only the services of a host were killed, or if
 *      the server has no peer while a spared VM may keep the data. One such plan in four gets the ending. */
#ifndef ORRERY_SEARCH_ENDING_H
#define ORRERY_SEARCH_ENDING_H

#include "checks/cause/fault_classes.h"
#include "search/fuzz/plans/plan.h"

#define ENDING_FAULTS_MAX  2U
#define ENDING_FAULT_BYTES 1024U

struct judge;
struct run;

/* The faults and the result of a plan's ending. The struct has no pointers, so it can be sent
 * through a pipe. */
struct ending {
    enum {
        ENDING_NONE,          /* No ending was tried. */
        ENDING_OVER,          /* The last checkup has ended, and no oracle has failed. */
        ENDING_UNFINISHED,    /* The ending is not known to have come to its end. */
        ENDING_TO_BE_WRITTEN, /* The fork did not pass, so the plan must run again (N2). */
    } state;
    uint32_t skip_reasons; /* A bit set of the skip reasons that the checkups used. */
    sim_time at, until;    /* When the first checkup starts, and when the run ends. */
    sim_time gap_ns;       /* The delay before the second fault. */
    /* The YAML keys of each fault; "" if unused. */
    char faults[ENDING_FAULTS_MAX][ENDING_FAULT_BYTES];
    bool is_repaired; /* The part that failed first comes back. */
    bool fails_again; /* It then fails in the same way. */
    /* An ending of N4 or N5: its faults have no checkup between them, and may harm any VM. */
    bool is_timed;
    /* An ending of N6. `at` is then when the servers stop, and `gap_ns` how long the peer is away. */
    bool is_of_servers;
    /* The peer returns early when this item, a workload, has so many changes acknowledged; 0 for never. */
    uint32_t workload, acknowledged;
};

/* Chooses the ending for plan number `plan`, runs it in a fork (N1), and returns its result.
 * `run` must be parked just before its end. `scenario` is the run's scenario, with
 * ending_items_max() free timeline slots. The call blocks. */
struct ending ending_try(struct run *run, struct scenario *scenario, struct sketch *sketch,
                         uint64_t plan, double cpu_limit);
/* Returns of how many plans with such a fault of a server with data one gets an ending of N6, or 0. */
uint32_t ending_period(const struct scenario *scenario, uint32_t victim, enum fault_class sort);
/* Returns the ending of N6 for a plan that has passed, or a zeroed struct. `fault` is the timeline index
 * of the plan's only fault. */
struct ending ending_for_servers(const struct judge *judge, const struct plan_rules *rules,
                                 uint32_t fault, uint64_t plan);
/* Writes the ending into the sketch as injected items, and moves the end. An ending of N2 also removes
 * the expectations. */
void ending_write(const struct ending *ending, struct sketch *sketch);
/* Returns the largest number of timeline items that an ending adds. */
uint32_t ending_items_max(const struct scenario *scenario);

#endif
