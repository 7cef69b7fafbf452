/* testbed/fuzz/plans/planner.h - what plan.c, overlaps.c and the files of strikes share; everybody else sees plan.h. */
#ifndef ORRERY_TESTBED_PLANNER_H
#define ORRERY_TESTBED_PLANNER_H

#include "sim/chance.h"
#include "testbed/fuzz/plans/plan.h"
#include "testbed/language/scenario_expect.h"

#define REJOIN_NS          (10 * SIM_S) /* a part counts as down for this long after its fault */
#define AIMED_NS_MAX       (15 * SIM_S) /* of strikes and pairs: beyond the usual lease */
#define ATTEMPTS_PER_FAULT 8U
#define CALM_NS            (35 * SIM_S) /* after so long the oracles excuse no order */

struct planner {
    struct sketch *sketch;
    const struct worlds *worlds;
    const struct plan_rules *rules;
    const struct plan_parent *parent;
    struct scenario *scenario;       /* the sketch as it is now */
    struct scenario_end written_end; /* only its kind and its times */
    sim_time from;                   /* no new fault starts before this */
    struct chance chance;
    uint64_t draws;
    uint32_t weights[CATALOG_ROWS_MAX], weight_sum;
    bool burst;    /* each fault follows from an earlier one */
    bool is_dense; /* as its draft; a long outage would use up its budget */
    struct plan plan;
    const char *texts[PLAN_FAULTS_MAX];
};

static inline uint32_t draw(struct planner *p, uint32_t bound)
{
    return (uint32_t)chance_below(p->chance, p->draws++, bound);
}

/* Whole milliseconds, up to `limit`. */
static inline sim_time draw_time(struct planner *p, sim_time limit)
{
    return (sim_time)chance_below(p->chance, p->draws++, (uint64_t)(limit / SIM_MS) + 1) * SIM_MS;
}

/* ---- plan.c ---- */
bool planner_applies(const struct planner *p, const struct catalog_row *row);
sim_time planner_draw_start(struct planner *p);
sim_time planner_draw_duration(struct planner *p);
uint32_t planner_draw_row(struct planner *p);
void planner_draw_swarm(struct planner *p);
uint32_t planner_draw_target(struct planner *p, uint32_t row, const char *machine);
void planner_try_injection(struct planner *p, struct injection next);
struct injection planner_outlast(struct planner *p, struct injection next, bool is_keen);
void planner_add_faults(struct planner *p, uint32_t count);
bool planner_add_one_of(struct planner *p, uint32_t (*row_of)(uint64_t), uint64_t turn,
                        struct injection_start start, const char *machine);

/* ---- overlaps.c ---- */
/* In up to a third of the plans. False if it has added nothing. */
bool planner_add_overlap(struct planner *p);

/* ---- strikes.c ---- */
void planner_add_point_strike(struct planner *p, const struct draft *draft);
void planner_add_encore(struct planner *p);
void planner_follow_strike(struct planner *p, const struct draft *draft);

/* ---- guest_strikes.c ---- */
void planner_add_guest_strike(struct planner *p, const struct draft *draft);
void planner_add_preemption(struct planner *p);

#endif
