#include "servers/plans/server_templates.h"

#include "language/scenario_load.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_flow.h"
#include "search/fuzz/plans/inputs.h"
#include "search/fuzz/plans/planner.h"
#include "servers/templates/judge_templates.h"
#include "testbed/run/run.h"

#include <string.h>
#include <sys/param.h>

/* Of the window's fork times, so many lie before the first step (M3), so many are spread evenly, and
 * the rest follow the end of a command. */
#define EARLY_FORKS 16U
#define EVEN_FORKS  16U

#define SCHEDULE_KEYS "at: %s, burst: {workload: '%s', commands: [%s]}"

/* ---- the window ---- */

static bool has_driver(const struct test_commands *commands, uint32_t vm)
{
    for (uint32_t i = 0; i < commands->count; i++) {
        if (commands->items[i].vm == vm && test_is_driver(test_kind_of(commands->items[i].name))) {
            return true;
        }
    }
    return false;
}

/* Lists the servers by M4 as YAML, unless there are none or their names do not fit. */
static void find_servers(struct template_window *tests, const struct scenario *scenario,
                         uint32_t client)
{
    size_t used = 0;
    for (uint32_t vm = 0; vm < scenario->vm_count && used < sizeof tests->servers; vm++) {
        const bool only_drives = scenario->vms[vm].guest.root_count == 0 &&
                                 (vm == client || has_driver(&tests->commands, vm));
        if (servers_is_server(scenario, vm) && !only_drives) {
            used += (size_t)snprintf(tests->servers + used, sizeof tests->servers - used, "'%s', ",
                                     scenario->vms[vm].name);
            tests->server_count++;
        }
    }
    if (used >= sizeof tests->servers) {
        tests->server_count = 0;
    }
}

static void add_forks(struct servers_window *window, const struct judge_template *facts)
{
    const uint32_t slots = SERVERS_ACKS_MAX - EARLY_FORKS - EVEN_FORKS;
    window->ack_count = 0;
    for (uint32_t i = 0; i < EARLY_FORKS; i++) {
        window->ack_times[window->ack_count++] = window->begin;
    }
    for (uint32_t i = 1; i <= EVEN_FORKS; i++) {
        window->ack_times[window->ack_count++] =
            window->begin + ((window->end - window->begin) / (EVEN_FORKS + 1) * i);
    }
    /* No plan can fork after the last end. */
    uint32_t ends = facts->end_count;
    while (ends > 0 && facts->ends[ends - 1] > window->end - SIM_MS) {
        ends--;
    }
    for (uint32_t i = 0; i < slots && ends > 0; i++) {
        window->ack_times[window->ack_count++] = facts->ends[i * ends / slots];
    }
}

/* Ends the window of entrypoints just before their work ends, and spreads its forks evenly (M5). */
static void add_even_forks(struct servers_window *window, sim_time work_ns)
{
    window->end = window->begin + MAX(work_ns - SIM_MS, 1);
    window->ack_count = SERVERS_ACKS_MAX;
    for (uint32_t i = 0; i < SERVERS_ACKS_MAX; i++) {
        window->ack_times[i] =
            window->begin + 1 + ((window->end - window->begin) / SERVERS_ACKS_MAX * i);
    }
}

void server_templates_measure(struct servers_window *window, const struct run_result *result)
{
    const struct scenario *scenario = result->scenario;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct judge_template *facts = judge_template(result->judge, i);
        struct template_window *tests = &window->tests;
        if (facts != NULL) {
            tests->names = facts->names;
        }
        if (judge_lacks_setup(result->judge, i)) {
            snprintf(window->obstacle, sizeof window->obstacle,
                     "no program reported `setup_complete` within `setup-timeout`");
        }

        if (facts == NULL ||
            (facts->runs_entrypoints ? facts->schedule_at : facts->end_count) == 0) {
            continue;
        }

        const struct scenario_workload *as = scenario_workload_of(&scenario->timeline[i]);
        tests->item = i;
        tests->first_at = facts->first_at;
        tests->schedule_at = window->begin = facts->work_at;
        tests->commands = facts->commands;
        if (facts->runs_entrypoints) {
            add_even_forks(window, as->for_ns);
        } else {
            window->end = facts->ends[facts->end_count - 1];
            add_forks(window, facts);
        }
        if (as->servers.count == 0) {
            find_servers(tests, scenario, facts->client);
        }
        return;
    }
}

void server_templates_name_servers(struct sketch *sketch, const struct servers_window *window)
{
    if (window->tests.server_count == 0) {
        return;
    }
    for (struct yaml_node *item = sketch_first(sketch->root, "timeline"); item != NULL;
         item = item->next) {
        struct yaml_node *workload = yaml_tree_get(item, "workload");
        if (yaml_tree_get(workload, "template") != NULL &&
            yaml_tree_get(workload, "servers") == NULL) {
            sketch_put(sketch, workload, "servers",
                       arena_print(&sketch->arena, "[%s]", window->tests.servers));
        }
    }
}

/* ---- schedules ---- */

/* Returns whether the scenario gives the workload's commands itself, which plans then keep. */
static bool has_own_schedule(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (item->kind == SCENARIO_BURST &&
            strncmp(item->name, SKETCH_SCHEDULE, strlen(SKETCH_SCHEDULE)) != 0 &&
            yaml_tree_get(yaml_tree_get(item->source, "burst"), "commands") != NULL) {
            return true;
        }
    }
    return false;
}

/* Appends a step to the text of a YAML list. It names the VM only if several have the command. */
static const char *with_step(struct sketch *sketch, const struct scenario *scenario,
                             const struct test_commands *commands, const char *list,
                             struct test_step step)
{
    const struct test_command *own = &commands->items[step.command];
    const char *vm = "";
    for (const struct test_command *each = commands->items;
         each < commands->items + commands->count; each++) {
        if (each != own && strcmp(each->name, own->name) == 0) {
            vm = arena_print(&sketch->arena, ", vm: '%s'", scenario->vms[own->vm].name);
        }
    }
    return arena_print(&sketch->arena, "%s{after: %s, run: '%s'%s}, ", list,
                       sketch_time(sketch, step.after_ns), own->name, vm);
}

/* Returns the steps that are due in [from, until) as the text of a YAML list, without its brackets.
 * The last command is among them if `until` is SIM_NEVER. */
static const char *steps_between(struct sketch *sketch, const struct scenario *scenario,
                                 const struct template_window *tests,
                                 const struct test_schedule *schedule, sim_time from,
                                 sim_time until)
{
    const char *list = "";
    for (const struct test_step *step = schedule->steps; step < schedule->steps + schedule->count;
         step++) {
        sim_time due = tests->schedule_at + step->after_ns;
        if (due >= from && due < until) {
            list = with_step(sketch, scenario, &tests->commands, list, *step);
        }
    }
    return until == SIM_NEVER && schedule->last.command != SIM_NONE
               ? with_step(sketch, scenario, &tests->commands, list, schedule->last)
               : list;
}

static void set_schedule(struct sketch *sketch, const char *workload, sim_time at,
                         const char *steps)
{
    sketch_set_schedule(sketch,
                        arena_print(&sketch->arena, "{" SCHEDULE_KEYS ", as: " SKETCH_SCHEDULE "}",
                                    sketch_time(sketch, at), workload, steps));
}

void server_templates_add_schedule(struct planner *p, const struct draft *draft)
{
    const struct servers_window *window = &p->rules->servers;
    const struct template_window *tests = &window->tests;
    if (tests->commands.count == 0 || draft->parent == NULL || draft->parent->parent != NULL ||
        has_own_schedule(p->scenario)) {
        return;
    }

    const struct scenario_item *item = &p->scenario->timeline[tests->item];
    /* If the `first` command is reseeded, the schedule may begin at any time after that. */
    const sim_time from =
        draft_forks_at(draft) < tests->schedule_at ? draft_forks_at(draft) : draft->from;
    const bool is_early = from <= tests->schedule_at + TEST_FIRST_STEP_NS;

    struct test_schedule plain, drawn;
    test_schedule_plain(p->scenario, tests->item, &tests->commands, &plain);
    test_schedule_draw(scenario_workload_of(item), &tests->commands,
                       chance_key(draw(p, UINT32_MAX), "fuzz.schedule", ""), !is_early, &drawn);
    if (draft->step == DRAFT_TARGETED_FAULT && drawn.last.command == plain.last.command) {
        return;
    }

    if (draft->step == DRAFT_TARGETED_FAULT || draft_has(draft, STRATEGY_IS_SYSTEMATIC) ||
        one_in(p, 2)) {
        drawn.last.after_ns =
            MAX(drawn.last.after_ns, roundup(window->end - tests->schedule_at, SIM_MS));
    } else {
        drawn.last.after_ns = roundup(draft->from - tests->schedule_at, SIM_MS) +
                              draw_time(p, MAX(window->end - draft->from, 0));
    }
    plain.last = drawn.last;

    const char *steps =
        steps_between(p->sketch, p->scenario, tests,
                      draft->step == DRAFT_TARGETED_FAULT ? &plain : &drawn, from, SIM_NEVER);
    if (draft->branch != NULL) {
        (void)inputs_try_item(p, SKETCH_SCHEDULE,
                              arena_print(&p->sketch->arena, SCHEDULE_KEYS,
                                          sketch_time(p->sketch, from), item->name, steps));
        return;
    }

    set_schedule(p->sketch, item->name, from, steps);
    (void)planner_try_load(p);
    if (is_early && draft->step == DRAFT_FAULTS && p->parent == NULL) {
        p->from += draw_time(p, MAX(window->end - p->from, 0) / 2);
    }
}

void server_templates_spell_out(struct sketch *sketch, const struct servers_window *window)
{
    const struct template_window *tests = &window->tests;
    struct scenario *scenario = sketch_load_tree(sketch);
    if (scenario == NULL || has_own_schedule(scenario)) {
        scenario_free(scenario);
        return;
    }
    const struct scenario_part own = scenario_find(scenario, SKETCH_SCHEDULE);
    const sim_time begin = roundup(window->begin, SIM_US);
    const sim_time until =
        own.kind == SCENARIO_ACTION ? scenario->timeline[own.index].at_ns : SIM_NEVER;
    const struct yaml_node *commands = sketch_scheduled_commands(sketch);
    struct test_schedule plain;
    test_schedule_plain(scenario, tests->item, &tests->commands, &plain);
    const char *steps = steps_between(sketch, scenario, tests, &plain, begin, until);
    for (const struct yaml_node *step = commands != NULL ? commands->first_child : NULL;
         step != NULL; step = step->next) {
        steps = arena_print(&sketch->arena, "%s%s, ", steps, yaml_flow_text(&sketch->arena, step));
    }
    set_schedule(sketch, scenario->timeline[tests->item].name, MIN(begin, until), steps);
    scenario_free(scenario);
}
