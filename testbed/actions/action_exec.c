/* testbed/actions/action_exec.c - `exec`: runs a command in a guest with an image. */
#include "checks/judge/judge_services.h"
#include "checks/judge/values.h"
#include "language/rules/image_rules.h"
#include "language/schema_maps.h"
#include "report/report_services.h"
#include "testbed/actions/order_effects.h"
#include "testbed/agents/numbers.h"
#include "testbed/run/timeline_item.h"

#include <inttypes.h>
#include <stdlib.h>

static const struct schema_key exec_keys[] = {
    {.name = "vm",
     AT(scenario_exec, vm),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_VM),
     .required = true,
     .meaning = "The VM, whose guest has an `image`."},
    {.name = "run",
     AT(scenario_exec, run),
     .type = SCHEMA_TEXT,
     .required = true,
     .meaning = "The command, for `sh`, with the VM's `{name}` and `{address}` filled in."},
    {.name = "user",
     AT(scenario_exec, user),
     .type = SCHEMA_TEXT,
     .derived = "root",
     .meaning = "Who runs it."},
    {.name = "timeout",
     AT(scenario_exec, timeout_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_MS,
     .max = YEAR,
     .derived = "none",
     .meaning = "It is killed so long after the item's start."},
};

static const struct schema_map exec_map = {
    .name = "timeline.exec",
    .undrawn = UNDRAWN_GUEST,
    .bytes = sizeof(struct scenario_exec),
    KEYS(exec_keys),
    .meaning = "Runs a command in a guest, as soon as that has booted. It ends with the command, "
               "or when the VM goes off under it.",
};

static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    const struct scenario_exec *exec = action_arguments(item);
    image_rules_check_vm(scenario, exec->source, exec->vm, diagnostics);
    image_rules_check_command(exec->source, "run", diagnostics);
    image_rules_check_command(exec->source, "user", diagnostics);
}

/* ---- the run: the item's state is its agent job ---- */

static void on_ended(struct agent_job *job)
{
    struct timeline_item *item = job->context;
    struct world *world = item->timeline->world;
    if (job->state == JOB_EXITED) {
        numbers_say_exit(world->agents, job);
    }
    sim_event_arm(world->sim, item->event, sim_now(world->sim));
}

/* Hands the command to the guest's agent, and schedules its timeout if it has one. */
static void start(struct timeline_item *item)
{
    const struct scenario_exec *exec = timeline_arguments(item);
    struct world *world = item->timeline->world;
    struct agent_job *job = item->state = arena_alloc(&world->arena, sizeof *job);
    *job = (struct agent_job){.vm = exec->vm,
                              .origin = world->action_origins[item->number],
                              .user = exec->user,
                              .command = agents_command(world->agents, exec->vm, exec->run, NULL),
                              .logs_output = true,
                              .ended = on_ended,
                              .context = item};
    agents_run(world->agents, job);
    if (exec->timeout_ns != QUANTITY_ABSENT) {
        sim_event_arm(world->sim, item->event, sim_now(world->sim) + exec->timeout_ns);
    }
}

/* Cancels the timeout and the agent's job, and ends the item. The item fails if `how` carries a
 * cause, as given with REASON. */
static void end(struct timeline_item *item, const char *how)
{
    struct world *world = item->timeline->world;
    sim_event_cancel(world->sim, item->event);
    agents_cancel(world->agents, item->state);
    agents_forget(world->agents, item->state);
    timeline_say_end(
        item, result_of(reason_cause(how) == CAUSE_NONE ? OUTCOME_SUCCEEDED : OUTCOME_FAILED, how));
}

/* Ends the item when its job has ended or timed out. It succeeds if the command has exited, with
 * whatever status. */
static void wake(struct timeline_item *item)
{
    const struct agent_job *job = item->state;
    end(item, job->state == JOB_EXITED ? "done"
              : job->state == JOB_LOST ? REASON(VM_LOST, "failed: the VM went off")
              : job->state == JOB_RUNS
                  ? REASON(TIME_LIMIT, "failed: it was killed at its timeout")
                  : REASON(GUEST, "failed: the guest had not taken it by its timeout"));
}

/* Fails the item if its VM is lost or turned off while the command runs. */
static void go_on(struct timeline_item *item)
{
    const struct agent_job *job = item->state;
    const struct judge_vm *vm = judge_vm(item->timeline->judge, job->vm);
    if (job->state == JOB_RUNS && (vm->state == JUDGE_VM_LOST || vm->asked_off)) {
        end(item, REASON(VM_LOST, "failed: the VM went off"));
    }
}

static void close_job(struct timeline_item *item)
{
    agents_forget(item->timeline->world->agents, item->state);
}

/* ---- properties and report ---- */

static const struct property_row rows[] = {
    {.name = "status",
     IN_UNIT(QUANTITY_COUNT),
     .meaning = "Its exit status; 128 and the number of a signal that ended it."},
    {.name = "value",
     IN_UNIT(QUANTITY_COUNT),
     .meaning = "The whole number that it printed, if it printed one and nothing else."},
    {.name = "duration",
     IN_UNIT(QUANTITY_TIME),
     .yields = true,
     .meaning = "The time from its start to its end. A pattern that also matches other orders "
                "leaves it out."},
    {0},
};

static struct expression_value value_of(const struct judge *judge, struct scenario_part part,
                                        const struct property_row *property)
{
    const char *how = NULL;
    if (property_is(property, "duration")) {
        return value_between(judge_action_start(judge, part.index),
                             judge_action_end(judge, part.index, &how));
    }
    const struct judge_command *command = judge_command(judge, part.index);
    bool is_status = property_is(property, "status");
    if (command == NULL || !command->has_exited || (!is_status && !command->exit.has_value)) {
        return value_unknown();
    }
    return value_number(is_status ? command->exit.status : command->exit.value);
}

static const struct property_set properties = {.rows = rows, .value = value_of};

/* Reports when the command began and how it ended, with the last lines of its output. */
static void tell(const struct teller *teller, uint32_t index)
{
    const struct scenario_item *item = &teller->scenario->timeline[index];
    const struct judge_command *command = judge_command(teller->judge, index);
    struct report_text text = {0};
    char at[REPORT_FIGURE_BYTES];
    const char *how = "";
    bool has_ended = judge_action_end(teller->judge, index, &how) != SIM_NEVER;
    report_add(&text, "%s began in %s at %s and ", item->name,
               teller_part(teller, (struct scenario_part){SCENARIO_VM, scenario_exec_of(item)->vm}),
               report_moment(judge_action_start(teller->judge, index), at));
    if (command != NULL && command->has_exited) {
        report_add(&text, "ended with status %" PRId64, command->exit.status);
    } else {
        report_add(&text, "%s", has_ended ? how : "had not ended when the run did");
    }
    if (command != NULL) {
        report_add_last_lines(&text, &command->output);
    }
    teller_say_as(teller, &text,
                  (struct sentence_traits){.harm = has_ended ? HARM_NONE : HARM_STUCK});
}

const struct action action_exec = {
    .word = "exec",
    .meaning = "Run a command in a guest with an image.",
    .map = &exec_map,
    .is_only_simulated = true,
    .check = check,
    .properties = &properties,
    .start = start,
    .wake = wake,
    .go_on = go_on,
    .close = close_job,
    .tell = tell,
    .effects = NO_EFFECTS("It acts inside a guest."),
};
