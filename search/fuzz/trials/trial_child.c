/* search/fuzz/trials/trial_child.c - writes, runs and judges one variant.
 *
 * Its output is a struct plan, the scenario's text with its final zero, and a run summary whose
 * `extra` is a struct trial_verdict, the profile with its final zero, the signals, the sightings, the
 * points, and the number of those. */
#include "search/fuzz/trials/trial_child.h"

#include "base/utf8.h"
#include "checks/cause/fault_classes.h"
#include "checks/judge/cluster/judge_health.h"
#include "checks/judge/cluster/judge_owners.h"
#include "checks/judge/fault_effects.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/storage/judge_volumes.h"
#include "language/load/scenario_growth.h"
#include "language/property_table.h"
#include "language/scenario_load.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_flow.h"
#include "records/run_records.h"
#include "search/campaign/command_status.h"
#include "search/fuzz/plans/inputs.h"
#include "search/fuzz/trials/settle.h"
#include "search/fuzz/trials/signal_watch.h"
#include "search/fuzz/trials/tracer.h"
#include "servers/agents/profile_log.h"
#include "servers/cache/state_cache.h"
#include "servers/services/judge_services.h"
#include "servers/trials/booted.h"
#include "servers/trials/event_watch.h"
#include "servers/trials/leader_watch.h"
#include "servers/trials/walk_survey.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "testbed/world/services/service_crash.h"
#include "testbed/world/world.h"

#include <string.h>

/* One plan in this many runs to its end even if it seems to have settled, in case that judgment
 * is wrong. */
#define FULL_RUN_EVERY 23U
/* A tracing run records calls for this long after its faults, to cover the recovery. */
#define TRACED_RECOVERY_NS (30 * SIM_S)
#define REPLICA_LEGS       2U /* From the primary to its replica, and on to an extended replica. */

#define HANG_MESSAGE "the run hangs, or needs a higher --cpu-limit"

/* The state of the variant that this child runs. */
struct variant {
    struct trial_child *child;
    const struct draft *draft; /* NULL unless the variant is a plan. */
    struct plan plan;
    const struct agents *agents; /* Those of a run that this file drives, or NULL. */
    struct tracer *tracer;
    struct guest_tracer *guest_tracer;
    struct leader_watch *leader_watch;
    struct scenario *scenario; /* The scenario that the run uses. */
    struct ending ending;
    struct stages stages;
    bool forked, ended_early;
    double spared_before; /* state_cache_spared_seconds when the variant began. */
};

/* ---- in the child ---- */

static uint32_t timeline_index(const struct run_result *result, const struct yaml_node *injected)
{
    return scenario_find(result->scenario, yaml_tree_get(injected, "as")->text).index;
}

/* Returns whether `undo` starts or resumes a machine that is running at the end of the run. */
static bool is_running_again(const struct run_result *result, const struct yaml_node *undo)
{
    const struct yaml_node *power = yaml_tree_get(undo, "power");
    if (power == NULL || strcmp(yaml_tree_get(power, "do")->text, "power-off") == 0) {
        return false;
    }
    struct scenario_part machine =
        scenario_find(result->scenario, yaml_tree_get(power, "machine")->text);
    const struct property_row *row = property_find(PROPERTY_CLASS(machine.kind), "state");
    if (row == NULL) {
        return false;
    }
    struct expression_value state = judge_value(result->judge, machine, row);
    return state.known && strcmp(state.word, "running") == 0;
}

/* Returns whether the item started at or after `since` and has succeeded. */
static bool has_succeeded_since(const struct judge_item *item, sim_time since)
{
    return item->ended_at != SIM_NEVER && item->started_at >= since &&
           item->outcome == OUTCOME_SUCCEEDED;
}

/* Returns whether an injected order that equals `undo` has succeeded at or after `since`. */
static bool has_equal_order_succeeded(const struct run_result *result, const struct sketch *sketch,
                                      const struct yaml_node *undo, sim_time since)
{
    const char *word = action_of(&result->scenario->timeline[timeline_index(result, undo)])->word;
    const struct yaml_node *wanted = yaml_tree_get(undo, word);
    struct arena arena = {0};
    bool found = false;
    for (const struct yaml_node *node = sketch_injected(sketch);
         node != NULL && wanted != NULL && !found; node = node->next) {
        const struct yaml_node *order = yaml_tree_get(node, word);
        const struct judge_item *item = judge_item(result->judge, timeline_index(result, node));
        found = order != NULL && has_succeeded_since(item, since) &&
                strcmp(yaml_flow_text(&arena, order), yaml_flow_text(&arena, wanted)) == 0;
    }
    arena_close(&arena);
    return found;
}

static bool had_no_effect(const struct judge_item *action)
{
    return action->started_at == SIM_NEVER || action->outcome == OUTCOME_REFUSED ||
           (action->outcome == OUTCOME_FAILED && action->cause == CAUSE_WRONG_STATE);
}

/* Returns whether nothing is left of the action before the item `node`, which is to undo it. Where
 * faults overlap, that item can fail because another has done its work. */
static bool is_undone(const struct run_result *result, const struct sketch *sketch,
                      const struct yaml_node *node)
{
    uint32_t index = timeline_index(result, node);
    const struct judge_item *action = judge_item(result->judge, index - 1);
    const struct judge_item *undo = judge_item(result->judge, index);
    if (had_no_effect(action)) {
        return true;
    }
    return undo->started_at != SIM_NEVER &&
           (undo->outcome == OUTCOME_SUCCEEDED || is_running_again(result, node) ||
            has_equal_order_succeeded(result, sketch, node, action->ended_at));
}

/* Returns whether `node` is a resize-disk item whose VM's replication ended in the error state.
 * Replication that has seen disks of different sizes waits for an administrator, even after the
 * sizes are equal again. */
static bool has_stopped_replication(const struct run_result *result, const struct yaml_node *node)
{
    const struct yaml_node *resize = yaml_tree_get(node, "resize-disk");
    if (resize == NULL) {
        return false;
    }
    uint32_t vm = scenario_find(result->scenario, yaml_tree_get(resize, "vm")->text).index;
    const struct judge_replica *replica = judge_replica(result->judge, vm);
    for (uint32_t leg = 0; replica != NULL && leg < REPLICA_LEGS; leg++) {
        if (judge_replica_status(replica, leg, result->simulated_ns).state == REPLICA_STATE_ERROR) {
            return true;
        }
    }
    return false;
}

/* Returns whether the item started but left less than half of the recovery time after its end. A
 * fault that waits for a migration, or the reboot of a hung node, can end much later than its
 * plan allowed for. */
static bool ends_late(const struct run_result *result, uint32_t index, sim_time recovery_ns)
{
    const struct judge_item *item = judge_item(result->judge, index);
    return item->started_at != SIM_NEVER &&
           item->ended_at > result->simulated_ns - (recovery_ns / 2);
}

/* Returns whether any shut-down or patch order ended late. The scenario's own orders count too,
 * because faults delay them just the same. */
static bool reboots_late(const struct run_result *result, sim_time recovery_ns)
{
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        const enum scenario_action_kind kind = result->scenario->timeline[i].kind;
        if ((kind == SCENARIO_SHUT_DOWN || kind == SCENARIO_PATCH) &&
            ends_late(result, i, recovery_ns)) {
            return true;
        }
    }
    return false;
}

/* Returns whether the VM was paused, or is held, for lack of storage space. */
static bool ran_out_of_space(const struct run_result *result, uint32_t vm)
{
    if (judge_owned_vm(result->judge, vm)->full_pauses > 0) {
        return true;
    }
    const struct judge_held_vm *held =
        result->scenario->volume_count > 0 ? judge_held_vm(result->judge, vm) : NULL;
    return held != NULL && (held->reason == CSV_VOLUME_FULL || held->reason == CSV_LUN_FULL);
}

/* Returns whether the item takes storage space and a VM has run out of space. The space that an
 * injected order has taken is not freed by itself. */
static bool has_filled_storage(const struct run_result *result, uint32_t index)
{
    if (!action_has(&result->scenario->timeline[index], ACTION_TAKES_SPACE)) {
        return false;
    }
    for (uint32_t vm = 0; vm < result->scenario->vm_count; vm++) {
        if (ran_out_of_space(result, vm)) {
            return true;
        }
    }
    return false;
}

/* Sets the verdict's `healed`, `undisturbed_ns`, `started_items` and `has_missed` from what the injected items did. */
static void judge_injected(const struct run_result *result, const struct sketch *sketch,
                           sim_time recovery_ns, struct trial_verdict *verdict)
{
    sim_time last = 0;
    uint64_t bit = 1;
    verdict->healed = sketch->injected == 0 || !reboots_late(result, recovery_ns);
    for (const struct yaml_node *node = sketch_injected(sketch); node != NULL; node = node->next) {
        uint32_t index = timeline_index(result, node);
        const struct judge_item *item = judge_item(result->judge, index);
        sim_time at = item->ended_at != SIM_NEVER ? item->ended_at : item->started_at;
        if (at != SIM_NEVER) {
            last = max_i64(last, at);
        }
        if (!sketch_is_undo(node)) {
            if (at != SIM_NEVER) {
                verdict->started_items |= bit;
            }
            /* A run that fails during a fault may end before it tells what that has affected. */
            const bool has_told = result->verdict != RUN_FAIL || item->ended_at != SIM_NEVER;
            verdict->has_missed |= bit == 1 && has_told && !fault_has_met(result->judge, index);
            bit <<= 1;
        }
        if (yaml_tree_get(node, "fault") != NULL && ends_late(result, index, recovery_ns)) {
            verdict->healed = false;
        }
        if ((sketch_is_undo(node) && !is_undone(result, sketch, node)) ||
            has_stopped_replication(result, node) || has_filled_storage(result, index)) {
            verdict->healed = false;
        }
    }
    verdict->undisturbed_ns = result->simulated_ns - last;
}

/* Returns the first server with this one's role: itself if it leads, and else its first peer that does not. */
static uint32_t role_of(const struct scenario *scenario, uint32_t vm, uint32_t leader)
{
    for (uint32_t peer = 0; peer < vm && vm != leader; peer++) {
        if (peer != leader && servers_are_peers(scenario, peer, vm)) {
            return peer;
        }
    }
    return vm;
}

/* Appends a line for the fault's class and each role that it strikes, unless `kinds` has that line. */
static void add_fault_kinds(struct report_text *kinds, const struct scenario *scenario,
                            const struct scenario_item *fault, uint32_t leader)
{
    const enum fault_class sort = fault_class_of(fault);
    const bool has_roles = sort != FAULT_CLASS_NETWORK && sort <= FAULT_CLASS_SLOW_DISK;
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        struct report_text line = {0};
        report_add(&line, "%s%s%s\n", fault_class_words[sort], has_roles ? " of " : "",
                   has_roles ? scenario->vms[role_of(scenario, vm, leader)].name : "");
        if ((!has_roles || fault_strikes_vm(scenario, fault, vm)) &&
            strstr(kinds->bytes, line.bytes) == NULL &&
            kinds->length + line.length < FAILURE_TEXT_BYTES) {
            report_add(kinds, "%s", line.bytes);
        }
    }
}

/* Sets the verdict's `fault_kinds`, and its ending if the plan has passed with one fault (ending.h, N6). */
static void judge_server_faults(const struct run_result *result, const struct variant *variant,
                                struct trial_verdict *verdict)
{
    const struct plan_rules *rules = variant->child->batch->plans->rules;
    const struct scenario_item *timeline = result->scenario->timeline;
    struct report_text kinds = {0};
    uint32_t count = 0, first = SIM_NONE;
    for (const struct yaml_node *node = sketch_injected(variant->child->batch->sketch);
         node != NULL; node = node->next) {
        const uint32_t index = timeline_index(result, node);
        const sim_time at = judge_item(result->judge, index)->started_at;
        if (at != SIM_NEVER && !sketch_is_undo(node) && !inputs_is_item(node)) {
            add_fault_kinds(&kinds, result->scenario, &timeline[index],
                            server_leader_at(&rules->servers.leaders, at));
            first = min_u32(first, index);
            count++;
        }
    }

    if (verdict->ending.is_of_servers && count > 0) {
        const bool is_stale = fault_class_is_absence(fault_class_of(&timeline[first]));
        kinds = (struct report_text){0};
        report_add(&kinds, "a %s server returns first\n", is_stale ? "stale" : "damaged");
    } else if (count == 1 && result->verdict == RUN_PASS && variant->draft->text == NULL &&
               variant->stages.state == STAGES_HELD && variant->child->runner->run_script == NULL) {
        verdict->ending =
            ending_for_servers(result->judge, rules, first, draft_key(variant->draft));
    }
    memcpy(verdict->fault_kinds, kinds.bytes, kinds.length + 1);
}

/* Shares the run's progress with the parent, if this is the oldest unfinished trial. */
static void post_progress(void *context, const struct run_progress *progress)
{
    const struct trial_child *child = ((const struct variant *)context)->child;
    if (child->shared->oldest == child->index) {
        child->shared->progress = *progress;
    }
}

/* Writes a sighting for each of the scenario's own orders that has started. An order counts as
 * reached only if it succeeded. */
static void write_orders(const struct run_result *result, const struct sketch *sketch, FILE *out)
{
    const struct scenario *scenario = result->scenario;
    const struct yaml_node *injected = sketch_injected(sketch);
    uint32_t end = injected != NULL ? timeline_index(result, injected) : scenario->item_count;
    for (uint32_t i = 0; i < end; i = scenario_next_listed(scenario, i)) {
        const struct scenario_item *item = &scenario->timeline[i];
        const struct judge_item *judged_item = judge_item(result->judge, i);
        if (item_is_order(item) && judged_item->started_at != SIM_NEVER) {
            bool has_succeeded = judged_item->outcome == OUTCOME_SUCCEEDED;
            struct sighting sighting = {.kind = FEATURE_ORDER,
                                        .at = has_succeeded ? judged_item->ended_at : SIM_NEVER};
            snprintf(sighting.name, sizeof sighting.name, "%s", item->given);
            fwrite(&sighting, sizeof sighting, 1, out);
        }
    }
}

/* Writes the injection points that the variant's tracer has found, if any, and then their
 * number. Frees the tracer. */
static void write_injection_points(const struct variant *variant, FILE *out)
{
    size_t count = 0;
    if (variant->tracer != NULL) {
        count = tracer_finish(variant->tracer, out);
    } else if (variant->guest_tracer != NULL) {
        count = guest_tracer_finish(variant->guest_tracer, out);
    }
    fwrite(&count, sizeof count, 1, out);
}

/* Writes the profile of a plan, without the start that it shares with other plans. */
static void write_profile(const struct variant *variant, FILE *out)
{
    if (variant->draft != NULL) {
        const struct trial_plans *plans = variant->child->batch->plans;
        const bool has_own_start =
            draft_has(variant->draft, STRATEGY_STARTS_EARLY) || plans->worlds->range_count > 0;
        profile_log_print(variant->agents, has_own_start ? 0 : plans->rules->servers.begin, out);
    }
    fputc(0, out);
}

static void list_failing_suites(const struct run_result *result, struct trial_verdict *verdict)
{
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        const struct judge_command *command = judge_command(result->judge, i);
        if (command != NULL && command->has_suite && command->has_exited &&
            command->suite.failed > 0 && verdict->failing_suite_count < TRIAL_FAILING_SUITES_MAX) {
            verdict->failing_suites[verdict->failing_suite_count++] = (struct failing_suite){
                i, (uint32_t)command->suite.failed, (uint32_t)command->exit.status};
        }
    }
}

/* Writes the `extra` part of the run summary, in the layout described at the top of this file. */
static void write_verdict(const struct run_result *result, void *context, FILE *out)
{
    const struct variant *variant = context;
    const struct trial_child *child = variant->child;
    struct trial_verdict verdict = {.failure.at = SIM_NEVER,
                                    .simulated_ns = result->simulated_ns,
                                    .ended_early = variant->ended_early,
                                    .forked = variant->forked,
                                    .missed_call = run_result_missed_call(result) != SIM_NONE,
                                    .run_hash = result->run_hash,
                                    .spared_seconds =
                                        state_cache_spared_seconds() - variant->spared_before,
                                    .ending = variant->ending,
                                    .stages = variant->stages};

    if (child->ending.state != ENDING_NONE) {
        verdict.ending = child->ending;
        verdict.ending.skip_reasons = judge_health(result->judge)->skip_reasons;
        verdict.ending.state = ENDING_UNFINISHED;
    }

    judge_injected(result, child->batch->sketch,
                   variant->ended_early ? 0 : child->runner->recovery_ns, &verdict);
    if (child->batch->sketch->injected == 0 && scenario_boots_images(result->scenario)) {
        verdict.window = booted_window(result);
        verdict.window.leaders =
            leader_watch_leaders(variant->leader_watch, result, verdict.window.begin);
        walk_survey(&verdict.window, result, variant->leader_watch, variant->agents);
        list_failing_suites(result, &verdict);
    } else if (variant->draft != NULL) {
        verdict.takeover = leader_watch_takeover(variant->leader_watch, result,
                                                 &child->batch->plans->rules->servers.leaders,
                                                 variant->plan.absence);
        verdict.restart = curing_restart_find(result->scenario, result->judge);
        if (verdict.restart.subject[0] == '\0') {
            verdict.restart = stages_curing_restart(&variant->stages, result->judge);
        }
        if (scenario_boots_images(result->scenario)) {
            judge_server_faults(result, variant, &verdict);
            verdict.has_unnamed_tests = judge_has_unnamed_tests(result->judge);
        }
        verdict.has_excused_checkup =
            stages_excused_check(result->judge).kind == STAGE_CHECK_CHECKUP;
        if (variant->draft->studies_event && variant->plan.follows_strategy) {
            const uint32_t item = timeline_index(result, sketch_injected(child->batch->sketch));
            verdict.study = event_watch_study(result, item, &variant->plan.injections[0]);
        }
    }

    for (uint32_t i = 0; i < ORACLES; i++) {
        struct oracle_verdict oracle;
        oracles_verdict(result->oracles, (enum oracle)i, &oracle);
        verdict.judged[i] = oracle.held != TRUTH_UNKNOWN;
        verdict.skip_reasons |= oracle.excuses;
    }

    const struct signal_table *signals =
        child->signal_watch != NULL ? signal_watch_signals(child->signal_watch) : NULL;
    verdict.signal_count = signals != NULL ? signals->count : 0;
    fwrite(&verdict, sizeof verdict, 1, out);
    write_profile(variant, out);
    if (verdict.signal_count > 0) {
        fwrite(signals->entries, signals->entry_bytes, signals->count, out);
    }
    if (child->observer != NULL) {
        write_orders(result, child->batch->sketch, out);
        observer_finish(child->observer, result, out);
    }
    write_injection_points(variant, out);
}

static void attach_observer(const struct scenario *scenario, struct recorder *recorder,
                            void *context)
{
    ((struct variant *)context)->child->observer = observer_new(scenario, recorder);
}

/* Runs the plan to just before its end or, with `may_end_early`, until it has settled. Then tries
 * the ending in a fork and finishes the run. */
static void run_with_ending(struct run *run, struct variant *variant, bool may_end_early)
{
    const struct trial_child *child = variant->child;
    sim_time end = variant->scenario->end.at_ns;
    sim_time poll_from = max_i64(variant->plan.window_ns, variant->draft->from);
    variant->ended_early = may_end_early && settle_run(run, child->observer, poll_from, end);
    if (variant->ended_early || run_go(run, end - 1) == RUN_GOES_ON) {
        if (child->batch->plans->rules->ends_early) { /* `--recovery` asks for a fixed time. */
            settle_await_returns(run);
        }
        variant->ending = ending_try(run, variant->scenario, child->batch->sketch,
                                     variant->draft->number, child->runner->cpu_limit);
        (void)run_go(run, SIM_NEVER);
    }
}

/* Runs a plan among servers to its end, and checks its stages on the way. A plan that the caller has
 * given as text is judged as it is written. */
static void run_servers(struct run *run, struct variant *variant, bool may_end_early)
{
    const struct trial_child *child = variant->child;
    sim_time poll_at = variant->draft->from;
    if (child->rerun.kind == RERUN_NONE && child->ending.state == ENDING_NONE &&
        variant->draft->text == NULL) {
        poll_at = stages_check(&variant->stages, run, child->batch->sketch, poll_at,
                               child->runner->cpu_limit);
    }
    if (poll_at == SIM_NEVER) {
        return;
    }

    if (may_end_early) {
        variant->ended_early = settle_servers(run, child->batch->plans->rules, poll_at,
                                              variant->plan.healed_at, variant->guest_tracer);
    } else {
        (void)run_go(run, SIM_NEVER);
    }
}

/* Returns whether the draft traces or measures a run without faults. In a world with servers, such a
 * run covers the whole fault window. */
static bool traces_whole_window(const struct draft *draft)
{
    return draft_informs_schedule(draft) && draft->parent == NULL;
}

/* Starts tracing the calls of the servers or, if the world has none, of the node software. */
static void start_tracer(struct run *run, struct variant *variant, const struct plan_rules *rules)
{
    sim_time from = variant->plan.changed_at;
    sim_time until = variant->plan.healed_at + TRACED_RECOVERY_NS;
    if (plan_kind(rules)->tests_guests) {
        if (traces_whole_window(variant->draft)) {
            until = rules->servers.end;
        }
        variant->guest_tracer = guest_tracer_new(run, from, until);
        return;
    }
    /* A plan with random faults may or may not run in a fork, which is already past time 0.
 * Skipping time 0 gives the same trace in both cases. */
    sim_time earliest = variant->draft->step == DRAFT_FAULTS ? 1 : 0;
    variant->tracer = tracer_new(run, max_i64(from, earliest), until);
}

/* Drives a plan's run to its end, after starting a tracer if the draft is a tracing run. */
static void drive_run(struct run *run, void *context)
{
    struct variant *variant = context;
    const struct plan_rules *rules = variant->child->batch->plans->rules;
    const struct draft *draft = variant->draft;
    variant->agents = run_world(run)->agents;
    if (rules->keeps_archive && !variant->forked) {
        variant->child->signal_watch = signal_watch_new(run, &rules->servers);
    }
    if (draft->traces_calls) {
        start_tracer(run, variant, rules);
    }
    if (draft->watches_takeover) {
        variant->leader_watch = leader_watch_new(run);
    }
    bool may_end_early = rules->ends_early && variant->child->rerun.kind == RERUN_NONE &&
                         draft_key(draft) % FULL_RUN_EVERY != 0;
    if (plan_kind(rules)->tests_guests) {
        run_servers(run, variant, may_end_early && !traces_whole_window(draft));
    } else if (variant->child->ending.state != ENDING_NONE) {
        (void)run_go(run, SIM_NEVER);
    } else {
        run_with_ending(run, variant, may_end_early);
    }
}

/* Drives a run without faults to its end, and watches which server leads. */
static void drive_watching_leader(struct run *run, void *context)
{
    struct variant *variant = context;
    variant->agents = run_world(run)->agents;
    variant->leader_watch = leader_watch_new(run);
    (void)run_progress_go(run, variant->scenario, post_progress, variant);
}

struct run_options trial_child_run_options(const struct trial_batch *batch)
{
    return (struct run_options){.record = batch->record,
                                .repeat = batch->repeat != NULL ? batch->repeat : "",
                                .until = SIM_NEVER,
                                .until_text = "",
                                .version = ORRERY_VERSION,
                                .pcap = {.until = SIM_NEVER}};
}

/* Returns what a run from time 0 adds to the state cache. The next search repeats the runs without
 * faults. Those have the start of all plans, unless the plans draw their worlds. */
static enum state_cache_role cache_role_of(const struct trial_batch *batch)
{
    if (batch->plans != NULL) {
        return batch->plans->worlds->range_count > 0 ? STATE_CACHE_ORDINARY : STATE_CACHE_READER;
    }
    return batch->sketch->injected == 0 ? STATE_CACHE_REPEATED : STATE_CACHE_READER;
}

void trial_child_open_prefix(struct trial_child *child, bool counts_calls)
{
    const struct trial_batch *batch = child->batch;
    const struct trial_plans *plans = batch->plans;
    child->checkpoint = child->runner->booted;
    if (child->checkpoint.run == NULL) {
        child->planner = planner_new(batch->sketch, plans->worlds, plans->rules,
                                     plans->drafts[child->index]->parent);
        struct scenario *prefix = sketch_load_tree(batch->sketch);
        if (prefix != NULL) {
            scenario_make_room(prefix, ending_items_max(prefix));
        }
        child->checkpoint = checkpoint_open(prefix, trial_child_run_options(batch));
        if (child->checkpoint.run != NULL) {
            state_cache_use(child->checkpoint.run, cache_role_of(batch));
        }
    } else if (plans->parents[child->index] == NULL &&
               draft_starts_settled(plans->drafts[child->index])) {
        booted_settle(&child->checkpoint, batch->sketch, &plans->rules->servers);
    }
    struct run *run = child->checkpoint.run;
    if (run != NULL) {
        trial_child_observe(child, plans->rules);
    }
    if (run != NULL && counts_calls) {
        (void)run_calls(run);
    }
}

void trial_child_observe(struct trial_child *child, const struct plan_rules *rules)
{
    struct run *run = child->checkpoint.run;
    child->observer = observer_new(child->checkpoint.scenario, run_world(run)->recorder);
    child->signal_watch = rules->keeps_archive ? signal_watch_new(run, &rules->servers) : NULL;
}

/* Copies a plan that was supplied as text (a draft's `text`) into the sketch. */
static struct plan copy_given_plan(struct sketch *sketch, const char *text)
{
    struct sketch given;
    sketch_from_text(&given, text, 0);
    for (const struct yaml_node *item = yaml_tree_get(given.root, "timeline")->first_child;
         item != NULL; item = item->next) {
        given.injected += !sketch_is_undo(item);
    }
    sketch_copy_plan(sketch, &given);
    sketch_close(&given);
    SIM_ASSERT(sketch->injected <= PLAN_FAULTS_MAX);
    return (struct plan){.count = sketch->injected};
}

/* Turns the sketch into the child's variant. Returns the variant's scenario if the planner has
 * already loaded it, and otherwise NULL. */
static struct scenario *write_variant(struct variant *variant)
{
    struct trial_child *child = variant->child;
    const struct trial_batch *batch = child->batch;
    const struct trial_plans *plans = batch->plans;
    struct scenario *loaded = NULL;
    if (plans == NULL) {
        if (batch->edit != NULL) {
            batch->edit(batch->context, child->index, &variant->plan);
        }
        return NULL;
    }
    variant->draft = plans->drafts[child->index];
    if (child->written != NULL) {
        variant->plan = *child->written;
    } else if (variant->draft->text != NULL) {
        variant->plan = copy_given_plan(batch->sketch, variant->draft->text);
    } else if (plans->parents[child->index] != NULL) {
        variant->plan = plan_write(batch->sketch, plans->worlds, plans->rules,
                                   variant->draft->number, plans->parents[child->index]);
    } else if (child->planner != NULL) {
        planner_add(child->planner, variant->draft);
        variant->plan = planner_finish(child->planner, &loaded);
    } else {
        variant->plan = planner_finish(
            planner_new(batch->sketch, plans->worlds, plans->rules, variant->draft), &loaded);
    }
    return loaded;
}

/* Returns the cached result for this scenario text (T4), or NULL if the variant has to run. */
static const struct trial_cache_entry *find_cached(const struct trial_child *child,
                                                   const char *text)
{
    const struct trial_cache_entry *cached =
        trial_is_cacheable(child->batch) ? child->runner->cache : NULL;
    while (cached != NULL && strcmp(cached->text, text) != 0) {
        cached = cached->next;
    }
    return cached;
}

int trial_child_run(struct trial_child *child, FILE *out)
{
    const struct trial_batch *batch = child->batch;
    const struct trial_runner *runner = child->runner;
    struct variant variant = {.child = child,
                              .stages = child->rerun.stages,
                              .spared_before = state_cache_spared_seconds()};
    struct scenario *scenario = write_variant(&variant);

    bool has_ending = child->ending.state != ENDING_NONE;
    if (has_ending) {
        const uint32_t injected = batch->sketch->injected;
        ending_write(&child->ending, batch->sketch);
        variant.plan.ending_items = batch->sketch->injected - injected;
        variant.plan.healed_at =
            max_i64(variant.plan.healed_at, child->ending.at + child->ending.gap_ns);
        scenario_free(scenario);
        scenario = NULL;
    }
    if (child->rerun.kind == RERUN_UP_TO_STAGE && child->written == NULL) {
        stages_remove_later(&child->rerun.stages, batch->sketch, &variant.plan);
        scenario_free(scenario);
        scenario = NULL;
    }

    const char *text = sketch_text(batch->sketch);
    fwrite(&variant.plan, sizeof variant.plan, 1, out);
    const struct trial_cache_entry *cached = find_cached(child, text);
    if (cached != NULL) {
        fwrite(cached->text, 1, cached->length, out);
        return cached->status;
    }
    fwrite(text, 1, strlen(text) + 1, out);
    fflush(out);

    if (scenario == NULL) {
        scenario = sketch_load(batch->sketch, stderr);
    }
    if (scenario == NULL) {
        return COMMAND_WRONG_INPUT;
    }

    struct run_summary_options options = {
        .run = trial_child_run_options(batch),
        .begun = has_ending && !child->ending.is_of_servers
                     ? NULL
                     : checkpoint_branch(&child->checkpoint, scenario),
        .artifacts = batch->artifacts,
        .finding = batch->finding,
        .moments = batch->moments,
        .cache_role = cache_role_of(batch),
        .add = write_verdict,
        .watch = variant.draft != NULL ? attach_observer : NULL,
        .go = variant.draft != NULL && runner->run_script == NULL ? drive_run : NULL,
        .look = runner->on_progress != NULL ? post_progress : NULL,
        .context = &variant,
    };
    options.run.scenario = scenario;
    variant.forked = options.begun != NULL;
    variant.scenario = variant.forked ? child->checkpoint.scenario : scenario;
    if (options.go != NULL && !variant.forked) {
        scenario_make_room(scenario, ending_items_max(scenario));
    }
    if (batch->finds_leader && runner->run_script == NULL) {
        options.go = drive_watching_leader;
    }

    if (runner->run_script != NULL) {
        return runner->run_script(runner->script_context, &options, batch->sketch, out);
    }
    /* What a plan adds may not fit onto a volume, which shows only when its world is built. */
    int status = run_summary_make(&options, out);
    bool is_drawn = variant.draft != NULL && variant.draft->step != DRAFT_AS_WRITTEN;
    return status == COMMAND_WRONG_INPUT && is_drawn ? COMMAND_UNKNOWN : status;
}

/* ---- in the parent ---- */

/* Returns the verdict for a job that ended without a run summary, for example by a crash or a
 * timeout. */
static struct trial_verdict abort_verdict(const struct job_end *end)
{
    static const char prefix[] = "orrery: ";
    bool has_prefix = strncmp(end->said, prefix, strlen(prefix)) == 0;
    const char *message = has_prefix ? end->said + strlen(prefix) : end->said;
    struct service_crash crash;
    struct trial_verdict verdict = {
        .status = end->status == COMMAND_WRONG_INPUT ? COMMAND_WRONG_INPUT : COMMAND_DEFECT,
        .timed_out = end->timed_out,
        .failure.at = SIM_NEVER};

    if (end->timed_out) {
        verdict.status = COMMAND_UNKNOWN;
        snprintf(verdict.failure.message, sizeof verdict.failure.message, "%s", HANG_MESSAGE);
        snprintf(verdict.doubt, sizeof verdict.doubt, "%s", HANG_MESSAGE);
    } else if (end->status == COMMAND_UNKNOWN) {
        verdict.status = COMMAND_UNKNOWN;
        verdict.was_refused = true;
        snprintf(verdict.doubt, sizeof verdict.doubt, "Orrery refused to run it: %.*s",
                 (int)strcspn(message, "\n"), message);
    } else if (service_crash_read(end->said, &crash)) {
        verdict.status = COMMAND_FAILED;
        verdict.crashed = true;
        snprintf(verdict.failure.message, sizeof verdict.failure.message, "%s", crash.message);
        snprintf(verdict.failure.signature, sizeof verdict.failure.signature, "%s",
                 crash.signature);
        failure_add_circumstance(&verdict.failure, crash.place);
        return verdict;
    } else if (has_prefix || end->status == COMMAND_WRONG_INPUT) {
        snprintf(verdict.failure.message, sizeof verdict.failure.message, "%.*s",
                 (int)strcspn(message, "\n"), message);
    } else {
        snprintf(verdict.failure.message, sizeof verdict.failure.message,
                 "the simulator crashed with exit status %d", end->status);
    }

    memcpy(verdict.failure.signature, verdict.failure.message, sizeof verdict.failure.signature);
    return verdict;
}

/* Replaces control characters and invalid UTF-8 with spaces, because the message goes into a
 * YAML comment. */
static void make_one_line(char *text)
{
    size_t length = strlen(text);
    for (size_t at = 0, taken = 0; at < length; at += taken) {
        uint32_t c = utf8_decode(text + at, length - at, &taken);
        if (c == UTF8_INVALID || utf8_is_control(c)) {
            memset(text + at, ' ', taken);
        }
    }
}

/* Returns whether the failure counts. A failure from which the world could still recover counts only
 * if every fault is over. See also ending.h, N7. */
static bool counts(const struct trial_verdict *verdict, const struct failure *failure)
{
    if (verdict->ending.is_of_servers && failure->kind == VERDICT_EXPECTATION) {
        return failure->is_data_loss;
    }
    return verdict->healed || !failure->needs_recovery;
}

bool trial_next_failure(const struct trial *trial, uint32_t *cursor, struct trial_verdict *out)
{
    const struct run_summary summary = {.failures = trial->failures,
                                        .failure_count = trial->failure_count};
    if (trial->failure_count == 0) { /* A crash or a hang has no summary. */
        *out = trial->verdict;
        return (*cursor)++ == 0 && trial_failed(out);
    }
    while (*cursor < trial->failure_count) {
        const struct failure failure = run_summary_failure(&summary, (*cursor)++);
        if (counts(&trial->verdict, &failure)) {
            *out = trial->verdict;
            out->failure = failure;
            out->status = failure.status;
            make_one_line(out->failure.message);
            return true;
        }
    }
    return false;
}

bool trial_find_failure(const struct trial *trial, const char *signature, struct trial_verdict *out)
{
    for (uint32_t cursor = 0; trial_next_failure(trial, &cursor, out);) {
        if (failure_matches(&out->failure, signature)) {
            return true;
        }
    }
    return false;
}

/* Returns why something in the run was not judged. The text is empty if everything was. */
static struct report_text doubt_of(const struct trial_verdict *verdict,
                                   const struct run_summary *summary)
{
    struct report_text doubt = {0};
    for (uint32_t i = 0; i < summary->result_count && doubt.length == 0; i++) {
        const struct verdict_result result = run_summary_result(summary, i);
        /* If a gap has decided the verdict, the summary's message also has the line that settles it. */
        const bool is_in_message =
            result.kind == VERDICT_CAVEAT && summary->status == COMMAND_UNKNOWN;
        if (result.is_required && result.state == VERDICT_NOT_JUDGED && !is_in_message) {
            verdict_describe(&doubt, &result);
        }
    }
    for (uint32_t i = 0; i < summary->failure_count && doubt.length == 0; i++) {
        const struct failure failure = run_summary_failure(summary, i);
        if (!counts(verdict, &failure) && !verdict->ending.is_of_servers) {
            report_add(&doubt, "a fault had not healed by the end of the run");
        }
    }
    if (doubt.length == 0 && summary->status == COMMAND_UNKNOWN) {
        report_add(&doubt, "%s", summary->message);
    }
    return doubt;
}

/* Sets the trial's failures, and the status, the first failure and the doubt of its verdict. */
static void set_outcome(struct trial *trial, const struct run_summary *summary)
{
    struct trial_verdict *verdict = &trial->verdict;
    struct trial_verdict first;
    uint32_t cursor = 0;
    trial->results = summary->results;
    trial->result_count = summary->result_count;
    trial->failures = summary->failures;
    trial->failure_count = summary->failure_count;
    verdict->moments = summary->moments;
    verdict->status = summary->failure_count > 0 ? COMMAND_UNKNOWN : summary->status;
    snprintf(verdict->doubt, sizeof verdict->doubt, "%.*s", (int)sizeof verdict->doubt - 1,
             doubt_of(verdict, summary).bytes);
    make_one_line(verdict->doubt);
    if (trial_next_failure(trial, &cursor, &first)) {
        *verdict = first;
    }
}

struct trial trial_child_read(const struct job_end *end)
{
    struct trial trial = {.verdict = abort_verdict(end)};
    size_t at = sizeof trial.plan;
    if (end->length <= at || memchr(end->output + at, 0, end->length - at) == NULL) {
        return trial;
    }
    memcpy(&trial.plan, end->output, at);
    trial.text = end->output + at;
    at += strlen(trial.text) + 1;
    struct run_summary summary;
    if (run_summary_take(end->output + at, end->length - at, &summary)) {
        SIM_ASSERT(summary.extra_length >= sizeof trial.verdict);
        memcpy(&trial.verdict, summary.extra, sizeof trial.verdict);
        set_outcome(&trial, &summary);
        trial.verdict.has_needs = summary.has_needs;
        trial.verdict.has_lost_output = summary.has_lost_output;
        trial.profile = summary.extra + sizeof trial.verdict;
        trial.signals = trial.profile + strlen(trial.profile) + 1;
        trial.sightings = trial.signals + (trial.verdict.signal_count * sizeof(struct signal));
        const char *last = summary.extra + summary.extra_length - sizeof trial.point_count;
        memcpy(&trial.point_count, last, sizeof trial.point_count);
        trial.points = last - (trial.point_count * sizeof(struct injection_point));
        trial.sighting_count = (size_t)(trial.points - trial.sightings) / sizeof(struct sighting);
    }
    make_one_line(trial.verdict.failure.message);
    make_one_line(trial.verdict.doubt);
    return trial;
}
