/* testbed/fuzz/plans/plan.h - a plan: a scenario with randomly chosen faults added to its timeline.
 *
 *  P1. A plan depends only on the scenario, the rules, its draft, and its parent if it is bred.
 *  P2. Each plan draws from its own random subset of the catalog (swarm testing). A few kinds of
 *      fault then meet each other often, which they would not if all were always possible.
 *  P3. Faults that may overlap stay within the budget (budget.h).
 *  P4. Every fault ends, but for P11, and the run goes on for the recovery time at most.
 *  P5. Every plan loads: an item that the loader refuses is drawn again.
 *  P6. A bred plan keeps its parent's seed, so both runs are alike up to the first change. A new
 *      fault can therefore be aimed at the very moment at which the parent did something rare.
 *  P7. Some bred plans change nothing before that moment, and then interrupt the
 *      machine on which it happened. That hits a window of microseconds at the first attempt.
 *  P8. Some plans are a pair: one fault holds requests up, and another interrupts meanwhile.
 *  P9. The step of a draft only appends to the timeline of its stem, and moves the end.
 * P10. Many strikes have a sequel, which meets what the strike has left behind: its machine reboots,
 *      the array loses its cache, or an order is given, often the same one again. A write that fails
 *      always has one.
 * P11. Some nodes of a cluster stay down, or without a link, for minutes. In a plan without
 *      expectations one may stay so through the checkup.
 * P12. Some plans have the same fault, or the same two at once, twice, with time to recover between them.
 * P13. When a strike breaks a stream, the next connections between its two ends often fail as well.
 * P14. An order in which a call has failed or hung is often given again once all is calm, and so meets
 *      whatever its first attempt has not given back.
 * P15. In some plans a fault meets the recovery from another, in an order that random times seldom give. */
#ifndef ORRERY_TESTBED_PLAN_H
#define ORRERY_TESTBED_PLAN_H

#include "testbed/fuzz/plans/draft.h"
#include "testbed/fuzz/plans/injection.h"
#include "testbed/fuzz/plans/servers.h"
#include "testbed/fuzz/plans/worlds.h"
#include "testbed/language/yaml/name_range.h"

#define PLAN_FAULTS_MAX 64U
#define PLAN_SEED_MAX   999999U

struct plan_rules {
    uint64_t seed;
    uint32_t families;
    uint32_t faults_max;
    int64_t down_max;   /* as budget_allows takes it */
    sim_time window_ns; /* faults start before this time */
    sim_time recovery_ns;
    bool has_expectations;
    bool ends_early;  /* when all has settled (settle.h) */
    bool has_servers; /* its guests boot images (servers.h) */
    struct servers_window servers;
};

struct plan {
    uint32_t seed;
    struct world_picks picks;
    sim_time window_ns;             /* the end of its episode */
    sim_time changed_at, healed_at; /* when its last step begins, and when all faults are over */
    bool has_strike;                /* that step is a fault at its draft's point */
    uint32_t ending_items;          /* that are written behind its injections */
    uint32_t count;
    struct injection injections[PLAN_FAULTS_MAX]; /* in the order in which they were drawn */
};

struct plan_parent {
    struct plan plan;
    sim_time moment;
    char machine[NAME_BYTES_MAX + 1]; /* on which that moment was; may be "" */
    uint64_t strike;                  /* P7: which one at this probe, from 1; 0: none */
};

/* A recovery time that is long enough for the oracles to judge this scenario. */
sim_time plan_default_recovery(const struct scenario *scenario);
/* Such a plan has lost the scenario's expectations. */
bool plan_has_hard_settings(const struct plan *plan, const struct plan_rules *rules);

struct planner;
/* Turns a sketch of the first world into the plan of a draft. Borrows all. */
struct planner *planner_new(struct sketch *sketch, const struct worlds *worlds,
                            const struct plan_rules *rules, const struct draft *draft);
/* Goes on to a draft whose stem that is. */
void planner_add(struct planner *planner, const struct draft *draft);
/* Frees it. The caller gets the sketch's scenario. */
struct plan planner_finish(struct planner *planner, struct scenario **scenario);

/* The same in one step, for random faults in a world of their own. Plan 0 has no faults and keeps
 * the seed. `parent` is NULL unless the plan is bred. */
struct plan plan_write(struct sketch *sketch, const struct worlds *worlds,
                       const struct plan_rules *rules, uint64_t number,
                       const struct plan_parent *parent);

#endif
