/* search/fuzz/plans/plan.h - a plan: a scenario with randomly chosen faults added to its timeline.
 *
 *  P1. A plan depends only on the scenario, the rules, its draft and, if it is mutated, its
 *      parent.
 *  P2. Each plan draws from its own random subset of the catalog (swarm testing). A few kinds of
 *      fault then coincide often, which would be rare if all kinds were always possible.
 *  P3. Faults that may overlap stay within the budget (budget.h).
 *  P4. Every fault ends, except as P11 allows, and the run then continues for at most the
 *      recovery time.
 *  P5. Every plan loads: an item that the loader refuses is drawn again.
 *  P6. A mutated plan keeps its parent's seed, so both runs are identical up to the first
 *      change. A new fault can therefore be aimed at the exact moment at which the parent did
 *      something rare.
 *  P7. Some mutated plans change nothing before that moment, and then interrupt the machine on
 *      which the rare event happened. This hits a window of microseconds at the first attempt.
 *  P8. Some plans have a pair of faults: the first stalls requests, and the second interrupts a
 *      machine during the stall.
 *  P9. The step of a draft only appends to the timeline of its parent draft, and moves the end.
 * P10. Many targeted faults have a follow-up that tests the state they leave behind: the machine
 *      reboots, the array loses its cache, or an order is given, often the same order again. A
 *      failed write always has a follow-up.
 * P11. Some nodes of a cluster stay down, or without a link, for minutes, and some links lose
 *      one direction or are slow for as long. In a plan without expectations, one such fault
 *      may last through the checkup.
 * P12. Some plans inject the same fault, or the same two simultaneous faults, twice, with time
 *      to recover in between.
 * P13. When a targeted fault breaks a stream, the next connections between the stream's two ends
 *      often fail as well.
 * P14. An order in which a call has failed or hung is often repeated once the system has
 *      settled. The repetition runs into any resource that the first attempt did not release.
 * P15. In some plans a fault hits during the recovery from another fault, in a sequence that
 *      random times seldom produce.
 * P16. In some plans orders overlap: on one part, on a VM and its node, or on unrelated parts.
 * P17. Stress settings may rightly keep a VM down, as a fault may. So a plan that has them but no
 *      added item, and hence no mark (added_items.h), accepts the same harms and gaps by name. */
#ifndef ORRERY_SEARCH_PLAN_H
#define ORRERY_SEARCH_PLAN_H

#include "language/yaml/name_range.h"
#include "search/fuzz/plans/draft.h"
#include "search/fuzz/plans/injection.h"
#include "search/fuzz/plans/world_kind.h"
#include "search/fuzz/plans/worlds.h"
#include "servers/plans/servers.h"

#define PLAN_FAULTS_MAX 64U
#define PLAN_PAIRS_MAX  4U
#define PLAN_SEED_MAX   999999U

struct plan_rules {
    uint64_t seed;
    uint32_t families; /* A bit for each enum catalog_family that is allowed. */
    uint32_t faults_max;
    int64_t down_max;   /* The `nodes_max` argument of budget_allows. */
    sim_time window_ns; /* Faults start before this time. */
    sim_time recovery_ns;
    bool has_expectations;
    bool ends_early;      /* A run may end as soon as it has settled (settle.h). */
    bool keeps_archive;   /* Runs collect their signals (archive.h). */
    bool only_pauses;     /* The search is that of `orrery flaky` (suite_pauses.h, U3). */
    sim_time own_tail_ns; /* The `then` or `after-last` of the end, as the scenario has it. */
    enum world_kind_id kind;
    struct servers_window servers;
};

struct plan {
    uint32_t seed;
    struct world_picks picks;
    sim_time window_ns; /* The end of the fault window in the plan's shortened timeline. */
    sim_time changed_at, healed_at; /* When the last step begins, and when all faults are over. */
    /* The last step is a targeted fault at the draft's injection point. */
    bool has_targeted_fault;
    bool starts_settled;           /* The timeline has the sync of servers.h, V9. */
    bool parts_leader;             /* A partition is aimed at the server that leads. */
    bool strikes_successor;        /* The last fault is aimed at the server that has taken over. */
    struct server_absence absence; /* That of the leader, in a plan with a shape. */
    uint32_t ending_items; /* The number of items of the ending, which follow the injections. */
    uint32_t count;
    struct injection injections[PLAN_FAULTS_MAX]; /* In the order in which they were drawn. */
    uint32_t input_items; /* The number of injected items that are inputs (inputs.h). */
    /* For each of the draft's pairs, the index of its fault; 0 if the rules have refused it. */
    uint32_t pair_faults[PLAN_PAIRS_MAX];
    bool follows_strategy; /* The world has allowed the faults of the draft's strategy. */
};

/* A plan to mutate, and the moment at which its run did something rare (P6). */
struct plan_parent {
    struct plan plan;
    sim_time moment;
    char machine[NAME_BYTES_MAX + 1]; /* The machine that reached the feature at `moment`, or "". */
    /* The ordinal of the targeted fault at this coverage mark (P7); 0 for none. */
    uint64_t targeted_fault;
};

static inline const struct world_kind *plan_kind(const struct plan_rules *rules)
{
    return &world_kinds[rules->kind];
}

static inline bool plan_rules_allow(const struct plan_rules *rules, enum catalog_family family)
{
    return (rules->families >> family & 1U) != 0;
}

/* Returns a recovery time that is long enough for the oracles to judge this scenario. */
sim_time plan_default_recovery(const struct scenario *scenario);
/* Returns whether the plan has stress settings, and so runs without the scenario's expectations. */
bool plan_has_stress_settings(const struct plan *plan, const struct plan_rules *rules);

struct planner;
/* Creates a planner and turns `sketch`, which holds the first world, into the draft's plan. All
 * arguments are borrowed. */
struct planner *planner_new(struct sketch *sketch, const struct worlds *worlds,
                            const struct plan_rules *rules, const struct draft *draft);
/* Adds the step of `draft`, whose parent must be the draft that was added last. */
void planner_add(struct planner *planner, const struct draft *draft);
/* Frees the planner and returns the plan. `*scenario` receives the loaded sketch, which the
 * caller then owns. */
struct plan planner_finish(struct planner *planner, struct scenario **scenario);

/* Turns the sketch into plan `number` in a single call, with random faults in a world of its
 * own. Plan 0 has no faults and keeps the scenario's seed. `parent` is the plan to mutate, or
 * NULL. */
struct plan plan_write(struct sketch *sketch, const struct worlds *worlds,
                       const struct plan_rules *rules, uint64_t number,
                       const struct plan_parent *parent);

#endif
