#include "servers/trials/booted.h"

#include "language/rules/fault_rules.h"
#include "language/scenario_load.h"
#include "language/storage/scenario_initiators.h"
#include "language/timeline/scenario_end.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_prepare.h"
#include "language/vms/scenario_vms.h"
#include "search/fuzz/trials/settle.h"
#include "search/fuzz/trials/trial_child.h"
#include "servers/cache/state_cache.h"
#include "servers/flaky/suite_pauses.h"
#include "servers/plans/server_containers.h"
#include "servers/plans/server_members.h"
#include "servers/plans/server_templates.h"
#include "servers/resources/judge_resources.h"
#include "servers/services/judge_services.h"
#include "servers/workloads/judge_workloads.h"

#include <stdlib.h>
#include <sys/param.h>
#include <time.h>

/* The simulated time between two checks of the guests and the signal. */
#define SLICE_NS SIM_MS
/* The same while the run waits for its first operation, which may be answered very soon. */
#define FINE_SLICE_NS (50 * SIM_US)
/* The time allowed before the checkup for the step that undoes a fault. */
#define RESTART_NS (10 * SIM_S)
/* A shorter pause hardly delays the window, and is not worth a run from time 0. */
#define PAUSE_MIN_NS (5 * SIM_S)
/* A guest writes changed pages and commits its journal by itself after this long. */
#define WRITEBACK_NS (30 * SIM_S)

static bool is_acknowledged_change(const struct operation *operation)
{
    return operation->is.type == OPERATION_OK && operation->changes;
}

/* Widens the window to cover the successful operations of a workload, and records the time of
 * every `stride`-th acknowledged change. */
static void add_history(struct servers_window *window, const struct op_history *history,
                        uint32_t stride)
{
    uint32_t changes = 0;
    for (uint32_t i = 0; i < history->count && !history->operations[i].is_checkup; i++) {
        const struct operation *each = &history->operations[i];
        if (each->is.type == OPERATION_OK && each->is.f != OPERATION_LIST) {
            window->begin = MIN(window->begin, each->completed_at);
            window->end = MAX(window->end, each->completed_at);
        }
        if (is_acknowledged_change(each) && changes++ % stride == 0 &&
            window->ack_count < SERVERS_ACKS_MAX) {
            window->ack_times[window->ack_count++] = each->completed_at;
        }
    }
}

/* Describes in `out` the first service that never became ready, resource that was never held, or
 * workload without a successful operation. Leaves `out` unchanged if there is none. */
static void find_obstacle(const struct run_result *result, char *out, size_t capacity)
{
    const struct scenario *scenario = result->scenario;
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        const struct scenario_guest *guest = &scenario->vms[vm].guest;
        const struct judge_inside *inside = judge_inside(result->judge, vm);
        for (uint32_t i = 0; i < guest->program_count && inside->digest[0] != '\0'; i++) {
            if (!inside->services[i].was_ready) {
                snprintf(out, capacity, "the service %s of %s never became ready",
                         guest->programs[i].name, scenario->vms[vm].name);
                return;
            }
        }
    }
    for (uint32_t i = 0; i < scenario->resource_count; i++) {
        if (judge_resource(result->judge, i)->first_vm == SIM_NONE) {
            snprintf(out, capacity, "no guest ever held %s",
                     scenario_part_name(scenario, (struct scenario_part){SCENARIO_RESOURCE, i}));
            return;
        }
    }
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct judge_workload *workload = judge_workload(result->judge, i);
        if (workload != NULL && workload->invoked > 0 &&
            workload->acknowledged + workload->reads == 0) {
            snprintf(out, capacity, "no operation of %s succeeded", scenario->timeline[i].name);
            return;
        }
    }
}

/* Returns the longest checkup time of any workload, or the default if there is none. */
static sim_time longest_checkup(const struct scenario *scenario)
{
    sim_time longest = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_workload *workload = scenario_workload_of(&scenario->timeline[i]);
        if (workload != NULL) {
            /* A test template waits so long for its drivers, for the services, and for its last command. */
            longest = MAX(longest, (workload->template != NULL ? 3 : 1) * workload->checkup_ns);
        }
    }
    return longest > 0 ? longest : SCENARIO_CHECKUP_NS;
}

/* Returns when the first item started, if it had waited for a condition or a line, such as the
 * forming of a cluster. Returns 0 otherwise. */
static sim_time start_of_waiting_timeline(const struct run_result *result)
{
    sim_time first = SIM_NEVER;
    bool has_waited = false;
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        const struct scenario_item *item = &result->scenario->timeline[i];
        sim_time start = judge_action_start(result->judge, i);
        if (start != SIM_NEVER && start - item->delay_ns < first) {
            first = start - item->delay_ns;
            has_waited = item->trigger != SCENARIO_AT;
        }
    }
    return has_waited ? first : 0;
}

/* Returns whether the item is a workload of operations, and no test template. */
static bool has_operations(const struct scenario_item *item)
{
    const struct scenario_workload *workload = scenario_workload_of(item);
    return workload != NULL && workload->template == NULL;
}

/* Returns whether the first operation ends the start of this scenario's servers. Otherwise their
 * readiness or the first item does. */
static bool starts_until_operation(const struct scenario *scenario)
{
    bool has_workload = false;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (scenario_workload_of(item) != NULL && !has_operations(item)) {
            return false;
        }
        has_workload |= has_operations(item);
    }
    return has_workload;
}

sim_time booted_end_of_start(const struct judge *judge, const struct scenario *scenario)
{
    sim_time first = SIM_NEVER;
    if (!starts_until_operation(scenario)) {
        return 0;
    }
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct judge_workload *workload = judge_workload(judge, i);
        if (workload != NULL && workload->history.count > 0) {
            first = MIN(first, workload->history.operations[0].is.at);
        }
    }
    return first != SIM_NEVER ? roundup(first + 1, FINE_SLICE_NS) : SIM_NEVER;
}

/* Moves the first acknowledgements to where booted_boot has stopped, if they came before that. */
static void skip_start(struct servers_window *window, const struct run_result *result)
{
    const sim_time parked_at = booted_end_of_start(result->judge, result->scenario) - 1;
    if (parked_at >= window->end) {
        return;
    }
    window->begin = MAX(window->begin, parked_at);
    for (uint32_t i = 0; i < window->ack_count; i++) {
        window->ack_times[i] = MAX(window->ack_times[i], parked_at);
    }
}

/* Returns whether `prepare` has set the VM up, and neither a `setup` nor an `exec` does more before `begin`. */
static bool is_prepared(const struct run_result *result, uint32_t vm, sim_time begin)
{
    const struct scenario *scenario = result->scenario;
    bool is = scenario_prepares_vm(scenario, vm);
    for (uint32_t i = 0; i < scenario->vms[vm].guest.program_count; i++) {
        is &= scenario->vms[vm].guest.programs[i].setup == NULL;
    }
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_exec *exec = scenario_exec_of(&scenario->timeline[i]);
        is &= exec == NULL || judge_action_start(result->judge, i) >= begin ||
              !fault_has_part(&exec->vms, (struct scenario_part){SCENARIO_VM, vm});
    }
    return is;
}

/* Lets the window of a run with a settled start begin when the servers have synced. */
static void skip_sync(struct servers_window *window, const struct run_result *result)
{
    const struct scenario_part sync = scenario_find(result->scenario, SERVERS_SYNC_ITEM);
    const char *how = NULL;
    window->may_settle =
        sync.kind == SCENARIO_NO_PART && servers_count_with_data(result->scenario) > 0;
    window->is_prepared = true;
    for (uint32_t vm = 0; vm < result->scenario->vm_count; vm++) {
        window->is_prepared &=
            !servers_keeps_data(result->scenario, vm) || is_prepared(result, vm, window->begin);
    }
    if (sync.kind != SCENARIO_ACTION) {
        return;
    }
    const sim_time synced_at = judge_action_end(result->judge, sync.index, &how);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < window->ack_count; i++) {
        if (window->ack_times[i] > synced_at) {
            window->ack_times[kept++] = window->ack_times[i];
        }
    }
    window->ack_count = kept;
    window->begin = MIN(MAX(window->begin, synced_at), window->end);
}

/* Sets the times of an early power cut (servers.h, V11), if the timeline pauses between the end of its
 * set-up and its first workload. An earlier cut could make the set-up fail. A client may expect its first
 * connection to succeed, so the servers get twice the time of their first start to come back. */
static void find_early_pause(struct servers_window *window, const struct run_result *result)
{
    const struct scenario *scenario = result->scenario;
    sim_time ready_at = 0;
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        if (scenario->vms[vm].guest.image != NULL) {
            ready_at = MAX(ready_at, judge_inside(result->judge, vm)->first_ready_at);
        }
    }
    sim_time from = ready_at, until = window->begin;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const sim_time start = judge_action_start(result->judge, i);
        const char *how = NULL;
        if (scenario_workload_of(&scenario->timeline[i]) != NULL) {
            until = MIN(until, start);
        } else if (start < window->begin) {
            from = MAX(from, judge_action_end(result->judge, i, &how));
        }
    }
    if (from > until - PAUSE_MIN_NS) {
        return;
    }
    from = roundup(from + 1, SIM_MS);
    const sim_time spare = until - from - SERVERS_EARLY_OUTAGE_NS - (2 * ready_at);
    if (spare >= 0) {
        window->early_begin = from;
        window->early_end = from + MIN(spare, MAX(WRITEBACK_NS - from, SIM_S));
    }
}

static void find_shielded_vm(struct servers_window *window, const struct scenario *scenario)
{
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        const struct scenario_guest *guest = &scenario->vms[vm].guest;
        for (uint32_t i = 0; i < guest->program_count && scenario_guest_has_spared(guest); i++) {
            if (!guest->programs[i].is_spared) {
                snprintf(window->shielded_vm, sizeof window->shielded_vm, "%s",
                         scenario->vms[vm].name);
                return;
            }
        }
    }
}

/* Names the first item that has started only after all workloads had ended. */
static void find_late_item(struct servers_window *window, const struct run_result *result)
{
    const struct scenario *scenario = result->scenario;
    sim_time checked_at = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const char *how = NULL;
        if (has_operations(&scenario->timeline[i])) {
            checked_at = MAX(checked_at, judge_action_end(result->judge, i, &how));
        }
    }

    for (uint32_t i = 0; i < scenario->item_count && checked_at > 0; i++) {
        const sim_time start = judge_action_start(result->judge, i);
        if (start != SIM_NEVER && start >= checked_at) {
            snprintf(window->late_item, sizeof window->late_item, "%s", scenario->timeline[i].name);
            return;
        }
    }
}

/* Notes which events and members the pairs of this world can have. */
static void list_events(struct servers_window *window, const struct scenario *scenario)
{
    window->fault_kinds = server_fault_kinds_of(scenario);
    window->has_followers = window->is_replicated && servers_count_nodes(scenario) > 1;
    window->has_copies = servers_count_with_data(scenario) > 1;
    for (uint32_t i = 0; i < SERVERS_COMMANDS_MAX; i++) {
        const struct scenario_offer *offer = servers_command(scenario, i, SIM_NONE).offer;
        window->command_count += offer != NULL;
        window->undone_commands |= (uint32_t)(offer != NULL && offer->undo != NULL) << i;
    }
}

/* Without operations, the window begins when the guests are ready, the resources are held, and the
 * first item has stopped waiting. */
struct servers_window booted_window(const struct run_result *result)
{
    const struct scenario *scenario = result->scenario;
    struct servers_window window = {.begin = SIM_NEVER};
    uint32_t acknowledged = 0;

    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct judge_workload *workload = judge_workload(result->judge, i);
        acknowledged += workload != NULL ? workload->acknowledged : 0;
    }
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct judge_workload *workload = judge_workload(result->judge, i);
        if (workload != NULL) {
            add_history(&window, &workload->history, 1 + (acknowledged / SERVERS_ACKS_MAX));
        }
    }

    if (window.begin < window.end) {
        skip_start(&window, result);
    } else {
        window = (struct servers_window){.end = result->simulated_ns};
        for (uint32_t i = 0; i < scenario->vm_count; i++) {
            const struct judge_inside *inside = judge_inside(result->judge, i);
            window.begin = MAX(window.begin, inside->first_ready_at);
            if (inside->healthy.began_at > 0) {
                window.end = inside->healthy.began_at;
            }
        }
        for (uint32_t i = 0; i < scenario->resource_count; i++) {
            window.begin = MAX(window.begin, judge_resource(result->judge, i)->first_held_at);
        }
        window.begin = MAX(window.begin, start_of_waiting_timeline(result));
        /* booted_boot stops at this time. */
        window.begin = roundup(window.begin + 1, SLICE_NS) - 1;
    }

    server_templates_measure(&window, result);
    server_members_measure(&window, result);
    qsort(window.ack_times, window.ack_count, sizeof *window.ack_times, op_history_compare_values);
    /* Drop the last answer: a workload may request its final list right then, and no plan can
     * branch after that. */
    if (window.ack_count > 1 && window.ack_times[window.ack_count - 1] == window.end) {
        window.ack_count--;
    }

    skip_sync(&window, result);
    window.begin = MIN(window.begin + 1, window.end);
    if (window.may_settle && window.tests.schedule_at == 0) {
        find_early_pause(&window, result);
        find_late_item(&window, result);
    }

    find_shielded_vm(&window, scenario);
    window.is_replicated = servers_count_nodes(scenario) > 1;
    window.is_replicated &= window.tests.server_count != 1;
    server_containers_measure(&window, result);
    window.has_initiators = scenario_has_guest_storage(scenario);
    list_events(&window, scenario);
    window.run_end = result->simulated_ns;
    window.checkup_ns = longest_checkup(scenario) + RESTART_NS;
    find_obstacle(result, window.obstacle, sizeof window.obstacle);
    suite_pauses_measure(&window, result->judge);
    return window;
}

/* Returns the scenario of the sketch without its injected items. The caller frees it. */
static struct scenario *load_fault_free(struct sketch *sketch)
{
    struct sketch fault_free;
    sketch_from_text(&fault_free, sketch_text(sketch), sketch->injected);
    sketch_remove_injected(&fault_free);
    struct scenario *scenario = sketch_load(&fault_free, NULL);
    sketch_close(&fault_free);
    return scenario;
}

/* Builds the runner's booted run from the sketch without its injected items, unless the runner
 * already has such a run or a `run_script` callback. */
static void open_fault_free_run(struct trial_runner *runner, struct sketch *sketch)
{
    if (runner->booted.run == NULL && runner->run_script == NULL) {
        runner->booted = checkpoint_open(load_fault_free(sketch),
                                         trial_child_run_options(&(struct trial_batch){0}));
        if (runner->booted.run != NULL) {
            state_cache_use(runner->booted.run, STATE_CACHE_REPEATED);
        }
    }
}

/* Gives the booted run the items that the sketch has without its injected ones, and that the run
 * lacks. Returns false if the run is past their start, or has items that the sketch lacks. */
static bool catch_up(const struct checkpoint *booted, struct sketch *sketch)
{
    struct scenario *longer = load_fault_free(sketch);
    const bool is_same = longer != NULL && longer->item_count == booted->scenario->item_count;
    if (!is_same && longer != NULL && checkpoint_branch(booted, longer) != NULL) {
        return true;
    }
    scenario_free(longer);
    return is_same;
}

void booted_settle(const struct checkpoint *booted, struct sketch *sketch,
                   const struct servers_window *fresh)
{
    struct sketch settled;
    sketch_from_text(&settled, sketch_text(sketch), 0);
    (void)servers_add_sync(&settled, booted->scenario, fresh);
    (void)catch_up(booted, &settled); /* If it fails, the plans start at time 0 (B1). */
    sketch_close(&settled);
}

static bool may_advance(const struct trial_runner *runner)
{
    return runner->booted.run != NULL && !runner->booted.is_over && *runner->signal == 0 &&
           !trial_is_overdue(runner);
}

/* Returns whether the servers are still starting. That is over when an item other than an `exec` or
 * a workload has begun, or else as starts_until_operation says. */
static bool is_still_starting(const struct checkpoint *booted)
{
    const struct scenario *scenario = booted->scenario;
    const struct judge *judge = run_judge(booted->run);
    const bool awaits_operation = starts_until_operation(scenario);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const bool is_set_up = item->kind == SCENARIO_EXEC || has_operations(item);
        if (judge_action_start(judge, i) != SIM_NEVER && !(awaits_operation && is_set_up)) {
            return false;
        }
    }
    return awaits_operation ? booted_end_of_start(judge, scenario) == SIM_NEVER
                            : !settle_guests_are_ready(judge, scenario);
}

/* Advances the booted run until its servers have started. If they never do, it stops just before its
 * time is up, so that the trial that reports this does not have to repeat the run. */
static void run_start(struct trial_runner *runner, sim_time before)
{
    struct checkpoint *booted = &runner->booted;
    const struct scenario_end *end = &booted->scenario->end;
    const sim_time limit = MIN(before, scenario_end_limit_or(end, SCENARIO_PATIENCE_NS));
    const sim_time slice = starts_until_operation(booted->scenario) ? FINE_SLICE_NS : SLICE_NS;
    struct run_progress_meter meter =
        run_progress_begin(runner->on_progress, runner->progress_context);
    for (sim_time to = slice; to < limit && may_advance(runner) && is_still_starting(booted);
         to += slice) {
        checkpoint_advance(booted, to);
        run_progress_report(&meter, booted->run, booted->scenario);
    }
}

double booted_boot(struct trial_runner *runner, struct sketch *sketch, sim_time before)
{
    const clock_t began = clock();
    const double spared_before = state_cache_spared_seconds();
    open_fault_free_run(runner, sketch);
    if (may_advance(runner) && runner->booted.scenario->software_count == 0) {
        run_start(runner, before);
        state_cache_mark(runner->booted.run);
    }
    if (!may_advance(runner) || run_now(runner->booted.run) == 0) {
        booted_close(runner);
    }
    return ((double)(clock() - began) / CLOCKS_PER_SEC) + state_cache_spared_seconds() -
           spared_before;
}

void booted_park(struct trial_runner *runner, struct sketch *sketch, sim_time time)
{
    struct checkpoint *booted = &runner->booted;
    if (booted->run != NULL && (run_now(booted->run) >= time || !catch_up(booted, sketch))) {
        booted_close(runner);
    }
    open_fault_free_run(runner, sketch);
    for (sim_time to = 0; to < time && may_advance(runner);) {
        to = MIN(run_now(booted->run) + SLICE_NS, time);
        checkpoint_advance(booted, to);
    }
    if (may_advance(runner)) {
        state_cache_catch_up(booted->run);
    }
}

void booted_close(struct trial_runner *runner)
{
    struct checkpoint *booted = &runner->booted;
    if (booted->run != NULL) {
        char ignored[256]; /* The run has no outputs that could fail. */
        state_cache_discard(booted->run);
        (void)!run_finish(booted->run, ignored, sizeof ignored);
        run_free(booted->run);
    }
    scenario_free(booted->scenario);
    *booted = (struct checkpoint){0};
}
