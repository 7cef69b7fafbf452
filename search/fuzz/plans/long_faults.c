/* search/fuzz/plans/long_faults.c - faults that last for minutes, or through the checkup (P11). */
#include "search/fuzz/plans/planner.h"

#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/vms/scenario_vms.h"
#include "search/fuzz/plans/budget.h"
#include "sim/basics.h"

/* The duration of a long fault. The oracles wait longer in a world with an array. */
#define LONG_FAULT_NS            (130 * SIM_S)
#define LONG_FAULT_WITH_ARRAY_NS (250 * SIM_S)
#define PATTERN_ODDS             6 /* One random plan in so many has a pattern of this file. */

/* Returns whether the fault may be permanent (P11). This needs a plan without expectations,
 * because expectations assume that every fault ends. */
static bool may_be_permanent(const struct planner *p, const struct injection *next)
{
    if (!plan_has_stress_settings(&p->plan, p->rules) || catalog_has_steps(&catalog[next->row])) {
        return false;
    }
    /* A quarter of the outages end anyway. */
    if (chance_hit(chance_key(next->seed, "fuzz.permanent", ""), 0, 1, 4)) {
        return false;
    }
    for (uint32_t i = 0; i < p->plan.count; i++) {
        if (p->plan.injections[i].duration == INJECTION_PERMANENT) {
            return false;
        }
    }
    struct scenario_part parts[INJECTION_DOWN_MAX];
    struct scenario_parts down = {parts, 0};
    injection_add_down(next, p->scenario, &down);
    return budget_allows(p->scenario, &down, BUDGET_QUORUM);
}

static sim_time long_duration(const struct scenario *scenario)
{
    return scenario->san_count > 0 ? LONG_FAULT_WITH_ARRAY_NS : LONG_FAULT_NS;
}

/* Returns the fault with a long duration, or as a permanent one. */
static struct injection prolong(const struct planner *p, struct injection next)
{
    next.duration = may_be_permanent(p, &next) ? INJECTION_PERMANENT : long_duration(p->scenario);
    return next;
}

/* Returns whether the fault stops a node of a cluster, or a link of such a node. */
static bool stops_cluster_node(const struct scenario *scenario, const struct injection *injection)
{
    struct scenario_part target = injection_target(injection, scenario);
    if (target.kind == SCENARIO_LINK) {
        target = scenario->links[target.index].machine;
    }
    return catalog_has(&catalog[injection->row], CATALOG_STOPS_NODE) &&
           target.kind == SCENARIO_NODE && scenario->nodes[target.index].cluster != SIM_NONE;
}

struct injection planner_maybe_prolong(struct planner *p, struct injection next, bool prefers_long)
{
    if (!stops_cluster_node(p->scenario, &next) || p->is_dense ||
        !plan_kind(p->rules)->has_cheap_runs) {
        return next;
    }
    /* Long outages are rarer in a world with an array, where they cost more to simulate. */
    const uint32_t usual_odds = p->scenario->san_count > 0 ? 8 : 3;
    return one_in(p, prefers_long ? 2 : usual_odds) ? prolong(p, next) : next;
}

/* Adds a long loss in one direction, or a long delay of hundreds of milliseconds. */
static void add_degradation(struct planner *p)
{
    static const char *const rows[] = {"link-one-way", "network-one-way", "link-far",
                                       "network-far"};
    struct injection next = {.row = catalog_named(rows[draw(p, ARRAY_LENGTH(rows))])};
    if (planner_allows_row(p, &catalog[next.row])) {
        next.start.at = planner_draw_start(p);
        next.target = planner_draw_target(p, next.row, "");
        next.seed = draw_seed(p);
        planner_try_injection(p, prolong(p, next));
    }
}

/* Adds the same long outage twice at the node on which a VM starts. In between the VM is ordered
 * back, so that the second outage meets whatever the first has left there. */
static void add_outage_twice(struct planner *p)
{
    static const char *const rows[] = {"link-down", "link-down", "link-one-way", "node-freeze"};
    const uint32_t vm = draw(p, p->scenario->vm_count);
    const struct scenario_part host = {SCENARIO_NODE, p->scenario->vms[vm].node};
    struct injection outage = {.row = catalog_named(rows[draw(p, ARRAY_LENGTH(rows))]),
                               .duration = long_duration(p->scenario)};
    if (!planner_allows_row(p, &catalog[outage.row])) {
        return;
    }
    outage.start.at = planner_draw_start(p);
    outage.target = planner_draw_target(p, outage.row, planner_part_name(p, host));
    outage.seed = draw_seed(p);
    if (!planner_try_injection(p, outage)) {
        return;
    }
    const struct injection back = {.row = catalog_named("migrate-home"),
                                   .target = vm,
                                   .start.at = outage.start.at + outage.duration + SETTLE_NS};
    planner_try_injection(p, back);
    outage.start.at = back.start.at + REJOIN_NS;
    planner_try_injection(p, prolong(p, outage));
}

bool planner_maybe_add_long_faults(struct planner *p)
{
    const uint32_t before = p->plan.count;
    if (!chance_hit(chance_key(chance_at(p->chance, 0), "fuzz.long", ""), 0, 1, PATTERN_ODDS)) {
        return false;
    }
    if (p->scenario->vm_count > 0 && one_in(p, 4)) {
        add_outage_twice(p);
    } else {
        add_degradation(p);
    }
    return p->plan.count > before;
}
