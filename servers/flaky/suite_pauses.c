#include "servers/flaky/suite_pauses.h"

#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/judge_observations.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "search/campaign/failure.h"
#include "search/fuzz/plans/planner.h"
#include "search/fuzz/plans/strategy.h"
#include "servers/flaky/circumstances.h"
#include "sim/basics.h"

#include <string.h>
#include <sys/param.h>

/* The fault outlasts the undisturbed command by this time, or by so many of its longest pauses (U4). */
#define LASTING_NS     (3 * SIM_S)
#define LASTING_PAUSES 1000

void suite_pauses_measure(struct servers_window *window, const struct judge *judge)
{
    const struct scenario *scenario = judge_scenario(judge);
    struct suite_window suite = {.begin = SIM_NEVER};
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct judge_item *item = judge_item(judge, i);
        if (!scenario_is_judged(&scenario->timeline[i])) {
            continue;
        }
        if (item->started_at <= suite.begin) {
            suite.begin = item->started_at;
            suite.vm = scenario_exec_of(&scenario->timeline[i])->vms.items[0].index;
        }
        suite.end = max_i64(suite.end, min_i64(item->ended_at, window->run_end));
    }
    const struct judge_observation *seen = judge_observations(judge);
    for (; seen != NULL && suite.turn_count < ARRAY_LENGTH(suite.turns); seen = seen->next) {
        if (seen->what == GUEST_SUITE_TURN && seen->last_at < suite.end) {
            suite.turns[suite.turn_count++] = seen->last_at;
        }
    }
    if (suite.end > 0) {
        suite.set_up_at =
            max_i64(min_i64(suite.begin, suite.end) - CIRCUMSTANCES_LEAD_NS, window->begin);
        suite.begin = max_i64(min_i64(suite.begin, suite.end) - SUITE_LEAD_NS, window->begin);
        suite.end = max_i64(suite.end, suite.begin);
        window->suite = suite;
    }
}

bool suite_pauses_is_test(const struct failure *failure)
{
    return strstr(failure->message, SCENARIO_PASSES_CLAIM "' ") != NULL;
}

static void add_plans(void *state, struct server_round *round, uint32_t share)
{
    (void)state;
    const struct suite_window *suite = &round->rules->servers.suite;
    if (suite->end == 0 || !plan_rules_allow(round->rules, FAMILY_MACHINE)) {
        return;
    }
    for (uint32_t i = 0; i < share; i++) {
        const uint64_t eighth = round_draw(round, 8);
        sim_time from = suite->turns[round_draw(round, suite->turn_count)] - SUITE_LEAD_NS;
        if (eighth == 0) {
            from = suite->begin;
        } else if (eighth == 1) {
            from = max_i64(from, suite->begin);
            from += (sim_time)round_draw(round, (uint64_t)max_i64(suite->end - from, 0));
        } else if (eighth < 5) {
            from += (sim_time)round_draw(round, (uint64_t)SUITE_LEAD_NS << round_draw(round, 5));
        }
        from = max_i64(min_i64(from, suite->end - SUITE_LEAD_NS), suite->begin);
        round_add(round, (struct draft){.parent = round->worlds[false],
                                        .step = DRAFT_FAULTS,
                                        .from = roundup(from, SIM_US),
                                        .is_always_run = true});
    }
}

/* Returns the command's VM or, in half of the calls, any VM with an image. */
static uint32_t draw_vm(struct planner *p)
{
    const uint32_t vm = draw(p, p->scenario->vm_count);
    return one_in(p, 2) && p->scenario->vms[vm].guest.image != NULL ? vm
                                                                    : p->rules->servers.suite.vm;
}

/* Adds the fault. If the loader refuses that, as under Xen, the plan stays without faults. */
static bool add_pauses(struct planner *p, const struct draft *draft)
{
    static const sim_time longest_ms[] = {1, 3, 10, 30, 100, 300, 1000};
    const sim_time longest = longest_ms[draw(p, ARRAY_LENGTH(longest_ms))] * SIM_MS;
    const sim_time left = max_i64(p->rules->servers.suite.end - draft->from, 0);
    const sim_time lasting = one_in(p, 8) ? LASTING_PAUSES * longest : LASTING_NS;
    const struct injection next = {.row = catalog_named("preempt"),
                                   .target = draw_vm(p),
                                   .start.at =
                                       draft->from + (draw(p, SIM_MS / SIM_US / 2) * SIM_US),
                                   .duration = roundup(left + lasting, SIM_MS)};
    (void)planner_try_text(
        p, next,
        arena_print(&p->sketch->arena,
                    "{at: %s, fault: {machine: '%s', preempt: %s, for: %s}, as: " SUITE_PAUSES_ITEM
                    "}",
                    sketch_time(p->sketch, next.start.at), p->scenario->vms[next.target].name,
                    sketch_time(p->sketch, longest), sketch_time(p->sketch, next.duration)));
    return true;
}

const struct strategy suite_strategy = {.traits = STRATEGY_IS_SYSTEMATIC | STRATEGY_FINDS_FLAKES,
                                        .next = add_plans,
                                        .add_faults = add_pauses};
