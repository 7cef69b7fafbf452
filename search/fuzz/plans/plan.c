/* search/fuzz/plans/plan.c - builds a plan from the steps of its draft. */
#include "search/fuzz/plans/plan.h"

#include "language/scenario_load.h"
#include "language/storage/scenario_replica.h"
#include "language/timeline/added_items.h"
#include "language/timeline/scenario_end.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_resources.h"
#include "language/vms/scenario_vms.h"
#include "search/fuzz/plans/inputs.h"
#include "search/fuzz/plans/planner.h"
#include "search/fuzz/plans/settings.h"
#include "search/fuzz/plans/shortened_timeline.h"
#include "servers/plans/server_templates.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <inttypes.h>
#include <stdlib.h>

/* How often the ranges are drawn to find a valid world. Each attempt costs a load. */
#define WORLD_ATTEMPTS 64U
/* The default recovery times (docs/guides/testing/fuzzing.md). A replica's is counted in its intervals. */
#define RECOVERY_NS                SIM_MINUTE
#define RECOVERY_WITH_ARRAY_NS     (3 * SIM_MINUTE)
#define RECOVERY_REPLICA_INTERVALS 3

/* Draws values for the scenario's ranges and loads that world into the sketch. A mutated plan
 * usually keeps its parent's values. If no valid world is drawn, the sketch keeps the first
 * world. */
static void choose_world(struct planner *p)
{
    for (uint32_t i = 0; i < WORLD_ATTEMPTS && p->worlds->range_count > 0; i++) {
        struct world_picks picks =
            worlds_draw(p->worlds, chance_key(draw(p, UINT32_MAX), "fuzz.world", ""));
        if (p->parent != NULL && (p->parent->targeted_fault > 0 || !one_in(p, 8))) {
            picks = p->parent->plan.picks;
        }
        if (worlds_sketch(p->worlds, &picks, p->sketch)) {
            p->plan.picks = picks;
            return;
        }
    }
}

bool plan_has_stress_settings(const struct plan *plan, const struct plan_rules *rules)
{
    return plan_kind(rules)->has_stress_settings && plan_rules_allow(rules, FAMILY_SETTINGS) &&
           settings_enabled(plan->seed);
}

/* Chooses the seed, the stress settings and the shortened timeline of a drawn world. */
void planner_begin_cluster_plan(struct planner *p, const struct draft *root)
{
    if (root->step != DRAFT_WORLD) {
        return;
    }
    const uint32_t seed = root->seed != 0 ? root->seed : 1 + draw(p, PLAN_SEED_MAX);
    p->plan.seed = p->parent != NULL ? p->parent->plan.seed : seed;
    sketch_set(p->sketch, "seed", arena_print(&p->sketch->arena, "%u", p->plan.seed));
    if (plan_rules_allow(p->rules, FAMILY_SETTINGS)) {
        const struct shortened_timeline timeline = shortened_timeline_of(p->rules, p->plan.seed);
        settings_draw(p->sketch, p->plan.seed);
        shortened_timeline_apply(p->sketch, timeline, p->plan.seed);
        p->plan.window_ns = timeline.end;
    }
}

static void load_valid_sketch(struct planner *p)
{
    bool is_loaded = planner_try_load(p);
    SIM_ASSERT(is_loaded);
}

/* Gives the plan a settled start. Returns false if the loader rejects that, as in a world whose ranges
 * leave no server a disk. */
static bool add_sync(struct planner *p)
{
    const struct yaml_node *item = servers_add_sync(p->sketch, p->scenario, &p->rules->servers);
    const bool is_loaded = planner_try_load(p);
    if (!is_loaded) {
        sketch_remove(p->sketch, item);
    }
    return is_loaded;
}

void planner_begin_server_plan(struct planner *p, const struct draft *root)
{
    load_valid_sketch(p);
    p->original_end = p->scenario->end;
    if (scenario_end_follows_progress(&p->original_end)) {
        /* Each plan gets a written limit, which leaves room for the run without faults. */
        const sim_time run_end = p->rules->servers.run_end;
        p->original_end.at_most_ns =
            SCENARIO_PATIENCE_NS + (run_end > SCENARIO_PATIENCE_NS ? run_end : 0);
    }
    p->plan.starts_settled = root->starts_settled && add_sync(p);
}

/* Returns the key for the random draws of the draft's step. */
static struct chance step_chance(uint64_t seed, const struct draft *draft)
{
    char entity[32];
    snprintf(entity, sizeof entity, "%" PRIu64, draft_key(draft));
    if (draft->parent == NULL) {
        return chance_key(seed, "fuzz.stem", entity);
    }
    return chance_key(seed, draft->step == DRAFT_ADDED_ACTIONS ? "fuzz.encore" : "fuzz.plan",
                      entity);
}

/* Adds to the plan what one step of a draft stands for. */
static void perform_step(struct planner *p, const struct draft *draft)
{
    if (draft->step == DRAFT_WORLD) {
        choose_world(p);
    } else if (draft->step == DRAFT_ADDED_ACTIONS) {
        planner_add_actions(p);
    } else if (draft->step == DRAFT_TARGETED_FAULT) {
        plan_kind(p->rules)->add_targeted_fault(p, draft);
    } else if (draft->step == DRAFT_FAULTS) {
        p->plan.follows_strategy = draft->strategy != NULL && draft->strategy->add_faults != NULL &&
                                   draft->strategy->add_faults(p, draft);
        if (!p->plan.follows_strategy) {
            planner_add_random_faults(p, draft, NULL);
        }
    }
}

static void add_drawn_step(struct planner *p, const struct draft *draft)
{
    const struct world_kind *kind = plan_kind(p->rules);
    const uint32_t first_fault = p->plan.count;
    server_templates_add_schedule(p, draft);
    perform_step(p, draft);
    if (draft->parent == NULL) {
        kind->begin_plan(p, draft);
    } else if (kind->add_inputs != NULL) {
        kind->add_inputs(p, draft, first_fault);
    }
}

void planner_add(struct planner *planner, const struct draft *draft)
{
    bool is_root = draft->parent == NULL;
    planner->chance = step_chance(planner->rules->seed, draft);
    planner->draws = 0;
    planner->is_dense = draft->step == DRAFT_FAULTS && draft->strategy == NULL && draft->is_dense;
    planner->from = draft->from;
    planner->plan.changed_at = draft->from;
    if (is_root) {
        planner->plan.window_ns = planner->rules->window_ns;
    }
    if (draft->branch != NULL) {
        inputs_add_child(planner, draft);
    } else {
        add_drawn_step(planner, draft);
    }
    planner->plan.healed_at = planner_healed_at(planner);
    planner_set_end(planner);
    if (is_root) {
        load_valid_sketch(planner);
    }
}

/* Adds the steps of the draft's ancestors, the oldest first, and then the draft's own step. */
static void add_with_ancestors(struct planner *p, const struct draft *draft)
{
    if (draft->parent != NULL) {
        add_with_ancestors(p, draft->parent);
    }
    planner_add(p, draft);
}

struct planner *planner_new(struct sketch *sketch, const struct worlds *worlds,
                            const struct plan_rules *rules, const struct draft *draft)
{
    SIM_ASSERT(rules->faults_max <= PLAN_FAULTS_MAX);
    SIM_ASSERT(rules->families != 0);
    struct planner *p = checked_malloc(sizeof *p);
    *p = (struct planner){.sketch = sketch, .worlds = worlds, .rules = rules};
    add_with_ancestors(p, draft);
    return p;
}

/* P17 */
static void excuse_stress_settings(struct planner *p)
{
    if (plan_has_stress_settings(&p->plan, p->rules) &&
        !added_items_make_plan_tree(p->sketch->root)) {
        sketch_accept_harms_and_gaps(p->sketch, CAVEAT_WRONG_ANSWERS);
        load_valid_sketch(p);
    }
}

struct plan planner_finish(struct planner *planner, struct scenario **scenario)
{
    excuse_stress_settings(planner);
    const struct plan plan = planner->plan;
    *scenario = planner->scenario;
    free(planner);
    return plan;
}

struct plan plan_write(struct sketch *sketch, const struct worlds *worlds,
                       const struct plan_rules *rules, uint64_t number,
                       const struct plan_parent *parent)
{
    const struct draft world = {.step = number > 0 ? DRAFT_WORLD : DRAFT_AS_WRITTEN,
                                .number = number};
    const struct draft faults = {
        .parent = &world, .step = DRAFT_FAULTS, .number = number, .from = rules->servers.begin};
    struct planner p = {.sketch = sketch, .worlds = worlds, .rules = rules, .parent = parent};
    add_with_ancestors(&p, number > 0 ? &faults : &world);
    excuse_stress_settings(&p);
    scenario_free(p.scenario);
    return p.plan;
}

sim_time plan_default_recovery(const struct scenario *scenario)
{
    sim_time survival = 0; /* It leaves time for a reboot, after which that of `survives` begins. */
    for (uint32_t i = 0; i < scenario->resource_count; i++) {
        const sim_time limit = scenario->resources[i].survives_ns;
        if (limit > 0) {
            survival = max_i64(survival, limit + RECOVERY_NS);
        }
    }
    if (scenario_boots_images(scenario) && !servers_need_recovery(scenario)) {
        return survival;
    }
    sim_time recovery = scenario->san_count > 0 ? RECOVERY_WITH_ARRAY_NS : RECOVERY_NS;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_replica *replica = &scenario->vms[i].replica;
        for (uint32_t site = 1; site < replica->site_count; site++) {
            recovery = max_i64(recovery,
                               RECOVERY_REPLICA_INTERVALS * scenario_site(replica, site)->every_ns);
        }
    }
    return max_i64(recovery, survival);
}
