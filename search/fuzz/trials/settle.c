#include "search/fuzz/trials/settle.h"

#include "base/process_copy.h"
#include "checks/cause/fault_classes.h"
#include "checks/judge/expectations/unrest.h"
#include "checks/judge/facts.h"
#include "checks/judge/storage/judge_replica.h"
#include "cluster/migration/migration_wire.h"
#include "language/rules/fault_rules.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_fencing.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "servers/resources/judge_resources.h"
#include "servers/services/judge_services.h"
#include "servers/workloads/judge_workloads.h"
#include "sim/basics.h"
#include "testbed/world/world.h"

#include <stdlib.h>

/* A run settles only after this long without a discovery or a disruption. A longer time misses
 * fewer late effects, but makes each plan cost more. */
#define QUIET_NS (3 * SIM_S)
/* A workload has recovered after SUCCESSES_MIN successes in a row, and at least
 * SUCCESSES_PER_SERVER for each server, once SETTLE_WORK_NS has passed since an item last started
 * or ended. */
#define SUCCESSES_MIN        4U
#define SUCCESSES_PER_SERVER 2U
/* Servers are steady when nothing has changed for this long. */
#define STEADY_NS (10 * SIM_S)

/* Returns whether any node holds a guest's request or resources of a migration, which the oracle
 * `leaks` would count. */
static bool is_any_node_busy(const struct world *world)
{
    for (uint32_t i = 0; i < world->scenario->node_count; i++) {
        const struct world_machine *node = &world->nodes[i];
        if (node->vm_host.disks.first != NULL || node->vm_host.disks.taken != NULL ||
            rt_streams_open_on(node->side, MIGRATION_PORT) > 1 || world_pages_held(node) > 0 ||
            (node->migration != NULL && migration_service_active(node->migration) > 0)) {
            return true;
        }
    }
    return false;
}

sim_time settle_last_disruption(const struct judge *judge)
{
    const struct scenario *scenario = judge_scenario(judge);
    sim_time last = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const char *how = NULL;
        const sim_time start = judge_action_start(judge, i), end = judge_action_end(judge, i, &how);
        last = max_i64(last, start != SIM_NEVER ? start : 0);
        last = max_i64(last, end != SIM_NEVER ? end : 0);
    }
    return last;
}

/* Returns when the last frame or request arrives that a fault which is over has delayed. */
static sim_time last_delayed_arrival(const struct judge *judge, const struct scenario *scenario)
{
    sim_time last = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const char *how = NULL;
        const sim_time end = judge_action_end(judge, i, &how);
        if (item->kind == SCENARIO_FAULT && end != SIM_NEVER) {
            last = max_i64(last, end + fault_latency(&item->action.fault));
        }
    }
    return last;
}

/* Returns whether no VM is paused, frozen or duplicated, and the replica of each running VM has
 * a cut from `since` or later. */
static bool vms_have_settled(const struct judge *judge, const struct scenario *scenario,
                             sim_time since)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct judge_vm *vm = judge_vm(judge, i);
        const struct judge_replica *replica = judge_replica(judge, i);
        if (vm->state == JUDGE_VM_PAUSED || vm->state == JUDGE_VM_FROZEN || vm->instances > 1) {
            return false;
        }
        if (replica != NULL && vm->state == JUDGE_VM_RUNNING) {
            sim_time cut = judge_replica_latest(replica, 0);
            if (cut == SIM_NEVER || cut < since) {
                return false;
            }
        }
    }
    return true;
}

/* Returns whether no expectation for the end is false at this moment. */
static bool may_pass(const struct judge *judge, const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        const struct scenario_expect *expect = &scenario->expect[i];
        if (expect->kind == SCENARIO_EXPECT_THAT &&
            judge_evaluate(judge, expect->holds) == TRUTH_FALSE) {
            return false;
        }
    }
    return true;
}

bool settle_run(struct run *run, const struct observer *observer, sim_time from, sim_time end)
{
    const struct world *world = run_world(run);
    const struct scenario *scenario = world->scenario;
    struct judge *judge = run_judge(run);
    if (scenario->software_count > 0) {
        return false; /* Nothing shows whether a user's service has settled. */
    }
    sim_time idle_at = 0;
    for (sim_time now = from; now < end && run_go(run, now) == RUN_GOES_ON; now += SETTLE_POLL_NS) {
        if (!is_any_node_busy(world)) {
            idle_at = now;
        }
        if (!run_is_at_rest(run) || observer_last_discovery(observer) > now - QUIET_NS) {
            continue;
        }
        sim_time disrupted_at = settle_last_disruption(judge);
        sim_time quiet_from = max_i64(disrupted_at, last_delayed_arrival(judge, scenario));
        bool is_quiet = quiet_from <= now - QUIET_NS && idle_at > now - QUIET_NS;
        if (is_quiet && vms_have_settled(judge, scenario, disrupted_at) &&
            may_pass(judge, scenario) && !oracles_wait(run_oracles(run), now)) {
            run_move_end(run, now + 1);
            return true;
        }
    }
    return false;
}

/* ---- VMs on their way back ---- */

/* Advances the run for as long as a VM may be on its way back, and then for the time to settle. Stops
 * just before the run's end, and returns true, as soon as the run may pass. */
static bool run_until_returned(struct run *run)
{
    const struct judge *judge = run_judge(run);
    const sim_time settled_ns = unrest_settled_time(judge_scenario(judge));
    sim_time latest = unrest_returns_end(judge) + settled_ns;
    while (run_now(run) < latest) {
        const sim_time next = run_now(run) + SETTLE_POLL_NS;
        run_move_end(run, next + 1);
        if (run_go(run, next) != RUN_GOES_ON) {
            return false;
        }
        if (settle_is_healthy(run)) {
            return true;
        }
        latest = max_i64(latest, unrest_returns_end(judge) + settled_ns);
    }
    return false;
}

static void try_returns(void *run, void *passes)
{
    run_leave_outputs(run);
    *(bool *)passes = run_until_returned(run);
}

void settle_await_returns(struct run *run)
{
    const struct judge *judge = run_judge(run);
    if (may_pass(judge, judge_scenario(judge)) || unrest_returns_end(judge) <= run_now(run)) {
        return;
    }

    bool *passes = process_copy_try(try_returns, run, sizeof *passes);
    if (*passes) {
        (void)run_until_returned(run);
    }
    free(passes);
}

/* ---- worlds with servers ---- */

/* Returns whether the workload's operations since `since` end with enough successes in a row,
 * including at least one change. */
static bool has_recovered(const struct op_history *history, uint32_t servers, sim_time since)
{
    uint32_t successes = 0;
    bool has_changed = false;
    for (uint32_t i = history->count; i-- > 0 && history->operations[i].is.at >= since;) {
        const struct operation *each = &history->operations[i];
        if (each->is.type == OPERATION_OK) {
            successes++;
            has_changed |= each->changes;
        } else if (each->completed != HISTORY_NEVER) {
            break;
        }
    }
    return has_changed && successes >= SUCCESSES_MIN && successes >= SUCCESSES_PER_SERVER * servers;
}

/* Returns whether all timeline items other than workloads have ended, and each running workload
 * has recovered. */
static bool workloads_have_settled(const struct judge *judge, const struct scenario *scenario,
                                   sim_time now)
{
    sim_time since = settle_last_disruption(judge);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const char *how = NULL;
        if (judge_action_end(judge, i, &how) != SIM_NEVER) {
            continue;
        }
        const struct judge_workload *workload = judge_workload(judge, i);
        if (workload == NULL) {
            return false;
        }
        uint32_t servers = scenario_workload_of(&scenario->timeline[i])->servers.count;
        if (!has_recovered(&workload->history, servers, since)) {
            return false;
        }
    }
    return since <= now - SETTLE_WORK_NS;
}

bool settle_guests_are_ready(const struct judge *judge, const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].guest.image != NULL && !judge_is_ready(judge, i)) {
            return false;
        }
    }
    return true;
}

/* Returns whether an item may disturb a request to an array. Workloads, commands, kills of services and
 * faults of a connection between two VMs do not. */
static bool may_disturb_array(const struct scenario_item *item)
{
    const struct scenario_fault *fault = &item->action.fault;
    if (item->kind == SCENARIO_FAULT && fault->target == SCENARIO_FAULT_CONNECTION) {
        return fault->connection.from.kind != SCENARIO_VM ||
               fault->connection.to.kind != SCENARIO_VM;
    }
    return item->kind != SCENARIO_EXEC && item->kind != SCENARIO_RESEED &&
           scenario_workload_of(item) == NULL && fault_class_of(item) != FAULT_CLASS_KILL;
}

/* Returns whether a watchdog, a fence agent or the timeout of a LUN may strike long after a fault,
 * with no sign of it before. */
static bool has_long_timeouts(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario_counts_resets(&scenario->vms[i].guest)) {
            return true;
        }
    }
    for (uint32_t i = 0; i < scenario->item_count && scenario->san_count > 0; i++) {
        if (may_disturb_array(&scenario->timeline[i])) {
            return true;
        }
    }
    return scenario->software_count > 0;
}

/* Returns when an item, a service or the holder of a resource last changed, or SIM_NEVER while a
 * resource has no holder. */
static sim_time last_change(const struct judge *judge, const struct scenario *scenario)
{
    sim_time last = settle_last_disruption(judge);
    for (uint32_t i = 0; i < scenario->resource_count; i++) {
        const struct judge_resource *resource = judge_resource(judge, i);
        last = max_i64(last, resource->holders > 0 ? resource->changed_at : SIM_NEVER);
    }
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        for (uint32_t i = 0; i < scenario->vms[vm].guest.program_count; i++) {
            last = max_i64(last, judge_inside(judge, vm)->services[i].started_at);
        }
    }
    return last;
}

bool settle_has_violation(const struct run *run)
{
    for (uint32_t i = 0; i < ORACLES; i++) {
        struct oracle_verdict oracle;
        oracles_verdict(run_oracles(run), (enum oracle)i, &oracle);
        if (oracle.held == TRUTH_FALSE) {
            return true;
        }
    }
    return false;
}

bool settle_is_healthy(const struct run *run)
{
    const struct judge *judge = run_judge(run);
    return !settle_has_violation(run) && settle_guests_are_ready(judge, judge_scenario(judge)) &&
           may_pass(judge, judge_scenario(judge));
}

bool settle_servers(struct run *run, const struct plan_rules *rules, sim_time from,
                    sim_time healed_at, struct guest_tracer *tracer)
{
    const struct scenario *scenario = run_world(run)->scenario;
    const struct judge *judge = run_judge(run);
    const bool is_fixed = scenario->end.kind == SCENARIO_END_AT;
    sim_time own_end = is_fixed ? rules->servers.run_end : SIM_NEVER;
    sim_time unhealthy_at = 0;
    bool is_shortened = false;

    for (sim_time now = from; run_go(run, now) == RUN_GOES_ON; now += SETTLE_POLL_NS) {
        if (own_end == SIM_NEVER && run_knows_end(run)) {
            own_end = now + rules->own_tail_ns;
        }
        if (!settle_is_healthy(run)) {
            unhealthy_at = now;
            continue;
        }

        if (workloads_have_settled(judge, scenario, now)) {
            is_shortened |= run_cut_short(run);
            guest_tracer_stop(tracer);
        }
        if (now < own_end || !run_is_at_rest(run)) {
            continue;
        }

        const bool is_steady =
            max_i64(unhealthy_at, last_change(judge, scenario)) <= now - STEADY_NS &&
            !has_long_timeouts(scenario) && !oracles_wait(run_oracles(run), now);
        if (is_steady || (is_fixed && now >= healed_at + rules->recovery_ns)) {
            run_move_end(run, now + 1);
            (void)run_go(run, SIM_NEVER);
            return true;
        }
    }
    return is_shortened;
}
