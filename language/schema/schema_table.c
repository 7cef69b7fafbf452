/* language/schema/schema_table.c - rows of the schema: ends, expectations, the whole file. */
#include "language/scale/scale.h"
#include "language/scenario_assumptions.h"
#include "language/schema/schema_finding.h"
#include "language/schema_maps.h"
#include "language/time_of_day.h"
#include "language/timeline/scenario_end.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_resources.h"
#include "sim/basics.h"

/* ---- end and expectations ------------------------------------------------------------------------------------------ */

static const struct schema_group end_groups[] = {{.what = "a rule",
                                                  .exclusive = true,
                                                  .stored = true,
                                                  .offset = offsetof(struct scenario_end, kind)}};
static const struct schema_choice after_last_choices[] = {
    {"calm", SCENARIO_AFTER_LAST_CALM,
     "until the cluster has calmed down, or has had its time to; an item that still waits for its "
     "condition is not awaited"},
    {0}};
static const struct schema_key end_keys[] = {
    {.name = "at",
     AT(scenario_end, at_ns),
     .clock = SCHEMA_INSTANT,
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = 1,
     .max = YEAR,
     .group = 1,
     .group_value = SCENARIO_END_AT,
     .meaning = "At this time."},
    {.name = "when",
     AT(scenario_end, when),
     .type = SCHEMA_CONDITION,
     .group = 1,
     .group_value = SCENARIO_END_WHEN,
     .meaning = "When this condition becomes true."},
    {.name = "after-last",
     AT(scenario_end, after_last_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = YEAR,
     .group = 1,
     .group_value = SCENARIO_END_AFTER_LAST,
     .choices = after_last_choices,
     .derived =
         "10s, unless `at` or `when` is given; longer if a pending reaction changes a result",
     .meaning = "This long after all timeline items have started and all finite ones have ended."},
    {.name = "then",
     AT(scenario_end, then_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = YEAR,
     .after = "when",
     .default_text = "0s",
     .meaning = "How long the run continues after `when`."},
    {.name = "at-most",
     AT(scenario_end, at_most_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = 1,
     .max = YEAR,
     .derived = "an hour after the last progress, unless `at` is given",
     .meaning = "The run ends here at the latest."},
    {.name = "after-failure",
     AT(scenario_end, after_failure_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = YEAR,
     .derived = "a failing run goes on to its end",
     .meaning = "The run ends this long after it is certain to fail. Expectations that are still "
                "open are then unknown. `orrery fuzz` ignores this key."},
};

static const struct schema_map end_map = {
    .name = "end",
    .bytes = sizeof(struct scenario_end),
    KEYS(end_keys),
    GROUPS(end_groups),
    .shorthand = "at",
    .meaning = "When the run ends. Short form: the time alone, as in `end: 1min`.\n\n"
               "Without `at`, `when` or `after-last`, Orrery continues a copy of the run "
               "until the cluster has calmed down. If an expectation that limits harm has "
               "another result there, Orrery extends the run, unless the run has a `healthy` "
               "command or real processes. For `after-failure`, a run is certain to fail "
               "once an oracle has failed, or an expectation is lost and no fault can excuse "
               "it.\n\n"
               "Without `at` or `at-most`, a run is stopped only after an hour without "
               "progress, and then has the caveat `cut-short`. Waits that the scenario "
               "describes, such as `at`, `for`, `reboot` and `boot-time`, do not count "
               "towards that hour.",
    .example = "networks:\n"
               "  lan: {rate: 1Gbit/s}\n"
               "nodes:\n"
               "  node1..node2: {memory: 8GiB, nics: [lan]}\n"
               "vms:\n"
               "  web: {node: node1, memory: 1GiB, nics: [lan]}\n"
               "timeline:\n"
               "  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}\n"
               "end: {when: move.end, then: 5s, at-most: 10min}\n",
};

static const struct schema_group step_groups[] = {{.what = "a step",
                                                   .required = true,
                                                   .exclusive = true,
                                                   .stored = true,
                                                   .offset = offsetof(struct scenario_step, kind)}};
static const struct schema_key step_keys[] = {
    {.name = "becomes",
     AT(scenario_step, holds),
     .type = SCHEMA_CONDITION,
     .group = 1,
     .group_value = SCENARIO_STEP_CONDITION,
     .meaning = "This condition becomes true. Short form: the condition alone."},
    {.name = "record",
     AT(scenario_step, record),
     .type = SCHEMA_TEXT,
     .group = 1,
     .group_value = SCENARIO_STEP_RECORD,
     .meaning = "A record of this kind is written, for example `vm.paused`."},
    {.name = "of",
     AT(scenario_step, of),
     .type = SCHEMA_TEXT,
     .after = "record",
     .derived = "any part",
     .meaning = "The part that the record is about, by name or pattern. For a migration's record, "
                "the migration or the node that wrote it."},
    {.name = "text",
     AT(scenario_step, record_text),
     .type = SCHEMA_TEXT,
     .after = "record",
     .derived = "any",
     .meaning = "A pattern for the record's text, such as `stop-copy` or `off*`. Quote it if it "
                "starts with `*`."},
};
static const struct schema_map step_map = {
    .name = "expect.sequence",
    .bytes = sizeof(struct scenario_step),
    KEYS(step_keys),
    GROUPS(step_groups),
    .shorthand = "becomes",
    .meaning = "Steps that must happen in order. A condition counts at the moment it becomes true, "
               "or at the start of the run. Each occurrence of the first step starts a new "
               "attempt. The result is unknown if the first step never happens.",
    .example = "networks:\n"
               "  lan: {rate: 1Gbit/s}\n"
               "nodes:\n"
               "  node1..node2: {memory: 8GiB, nics: [lan]}\n"
               "clients:\n"
               "  alice: {nics: [lan]}\n"
               "vms:\n"
               "  web: {node: node1, memory: 1GiB, nics: [lan]}\n"
               "timeline:\n"
               "  - {at: 0s, ping: {from: alice, to: web, every: 10ms, timeout: 20ms}, as: ping}\n"
               "  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}\n"
               "expect:\n"
               "  - {sequence: [move.step == stop-copy, ping.lost > 0, move.end], within: 2s}\n"
               "  - sequence:\n"
               "      - {record: migration.step, of: move, text: stop-copy}\n"
               "      - {record: vm.paused, of: web}\n"
               "      - {record: vm.runs, of: web}\n"
               "      - move.end\n",
};

static const struct schema_key waiver_keys[] = {
    {.name = "listed-after",
     AT(scenario_waiver, listed_after),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_ACTION),
     .derived = "any fault",
     .meaning = "Only faults count that the timeline lists after this item. A search and `extends` "
                "add their items at the end."},
    {.name = "hitting",
     AT(scenario_waiver, hitting),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_SITE) | PART(SCENARIO_NETWORK) | PART(SCENARIO_LINE) |
              PART(SCENARIO_NODE) | PART(SCENARIO_CLIENT) | PART(SCENARIO_SAN) | PART(SCENARIO_VM) |
              PART(SCENARIO_LINK),
     .derived = "any part",
     .meaning = "Only faults of these parts count. A site includes its machines and networks, a "
                "machine its links, disks and VMs, and a network its switches."},
};
static const struct schema_map waiver_map = {
    .name = "expect.waived-by",
    .bytes = sizeof(struct scenario_waiver),
    KEYS(waiver_keys),
    .source_marks = true,
    .meaning = "The faults that excuse an expectation which has not held. Such a fault has begun "
               "before the expectation was lost, and has affected a frame, a request, a process or "
               "a machine. The report then calls the expectation waived, and has the caveat "
               "`untested-limit`.\n\n"
               "A limit is lost when it is exceeded, and a `never`, `always` or `within` "
               "when it is broken. A state such as `db.holder == host2` can change until the "
               "end, so any earlier fault could excuse it. Give such an expectation a "
               "deadline with `within`. In JSON, a waived expectation has the verdict "
               "`pass`, and names the fault under `waived_by`.",
};

static const struct schema_group expect_groups[] = {
    {.what = "an expectation",
     .required = true,
     .exclusive = true,
     .stored = true,
     .offset = offsetof(struct scenario_expect, kind)}};
static const struct schema_key expect_keys[] = {
    {.name = "that",
     AT(scenario_expect, holds),
     .type = SCHEMA_CONDITION,
     .group = 1,
     .group_value = SCENARIO_EXPECT_THAT,
     .meaning = "Must be true at the end of the run. Short form: the condition alone."},
    {.name = "never",
     AT(scenario_expect, holds),
     .type = SCHEMA_CONDITION,
     .group = 1,
     .group_value = SCENARIO_EXPECT_NEVER,
     .meaning = "Must not be true at any moment."},
    {.name = "always",
     AT(scenario_expect, holds),
     .type = SCHEMA_CONDITION,
     .group = 1,
     .group_value = SCENARIO_EXPECT_ALWAYS,
     .meaning = "Must be true at every moment at which it is known."},
    {.name = "holds",
     AT(scenario_expect, holds),
     .type = SCHEMA_CONDITION,
     .group = 1,
     .group_value = SCENARIO_EXPECT_WITHIN,
     .after = "within",
     .meaning =
         "Must become true no later than `within` after `after`. If it is true at first, and the "
         "fault or order of `after` makes it false in that time, it must become true again."},
    {.name = "within",
     AT(scenario_expect, within_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = YEAR,
     .meaning = "The time limit: counted from `after`, or from the first step of a `sequence`."},
    {.name = "after",
     AT(scenario_expect, after),
     .type = SCHEMA_CONDITION,
     .after = "holds",
     .meaning = "The time limit starts when this condition first becomes true, for example "
                "`move.end`. Later occurrences are not checked."},
    {.name = "sequence",
     LIST_AT(scenario_expect, steps, step_count),
     .type = SCHEMA_MAP_LIST,
     .map = &step_map,
     .group = 1,
     .group_value = SCENARIO_EXPECT_SEQUENCE,
     .meaning = "These steps must happen in this order; other events may come between them."},
    {.name = "reaches",
     AT(scenario_expect, probe),
     .type = SCHEMA_TEXT,
     .group = 1,
     .group_value = SCENARIO_EXPECT_REACHES,
     .meaning = "Node software must reach the probe that has this text."},
    {.name = "waived-by",
     AT(scenario_expect, waiver),
     .type = SCHEMA_MAP,
     .map = &waiver_map,
     .meaning = "The faults that excuse a failure."},
};

static const struct schema_map expect_map = {
    .name = "expect",
    .bytes = sizeof(struct scenario_expect),
    KEYS(expect_keys),
    GROUPS(expect_groups),
    .shorthand = "that",
    .meaning =
        "A list of expectations. If one fails, the verdict is FAIL (exit status 1). If one refers "
        "to something that never happened, it is UNKNOWN (exit status 4). The form that the report "
        "prints is accepted too: `within 10s after move.end: web.state == running`.\n\n"
        "A failed order cannot meet a limit on its duration, unless the failure is part of "
        "your test: you expect it, cancel the order, inject a fault that explains it, or ask "
        "for only a partial success, such as `moved >= 19` for 20 VMs.\n\n"
        "If the condition of a `within` expectation stays true for the whole period, no "
        "recovery was tested. The expectation then passes with the caveat `untested-limit`. "
        "If you want to require that a condition stays true, use `always` instead of "
        "`within`.\n\n"
        "In a plan of `orrery fuzz`, an expectation about an event that does not happen is "
        "listed as never reached, and is no failure. Sometimes the cluster has no chance to "
        "recover before a plan ends, for example because an order that the fuzzer added has "
        "filled a volume. The fuzzer then does not evaluate your expectations about the "
        "final state. But a failure that more time could not mend counts even then, such as "
        "lost or wrong data, the result of a finished migration or command, a count of "
        "restarts, a maximum, or the length of an outage that is over.\n\n"
        "A run is also UNKNOWN if a signal stopped it, or in these cases. An expectation "
        "depends on an open value, or an estimate cannot decide it. A service was never ready, and "
        "no expectation is about the VM's `ready`. A service failed for good or kept restarting in "
        "a run without faults. A workload never started, had no successful operation, "
        "has gaps in its record, or had not ended at `at-most`. The commands of a test "
        "template did not run to their end, or its entrypoints reached no assertion. A "
        "checkup had nothing to check, did not end, or was skipped although all faults had "
        "ended. No VM ever held a resource. An item waited in vain for a system call or a "
        "segment, or a fault for a line of output. None of the timeline's faults started, or "
        "none of its items. A script needed something that is not simulated.",
    .example = "networks:\n"
               "  lan: {rate: 1Gbit/s}\n"
               "nodes:\n"
               "  node1..node2: {memory: 8GiB, nics: [lan]}\n"
               "clients:\n"
               "  alice: {nics: [lan]}\n"
               "vms:\n"
               "  web: {node: node1, memory: 1GiB, nics: [lan]}\n"
               "timeline:\n"
               "  - {at: 0s, ping: {from: alice, to: web, every: 10ms}, as: ping}\n"
               "  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}\n"
               "expect:\n"
               "  - web.node == node2\n"
               "  - move.downtime < 500ms and ping.lost <= 10\n"
               "  - move.bytes-sent / web.memory < 150%\n"
               "  - {within: 10s, after: move.end, holds: web.state == running}\n"
               "  - {never: web.paused-for > 1s}\n"
               "  - {always: node1.state == running}\n"
               "  - each(node*.state == running)\n",
};

/* ---- sweeps -------------------------------------------------------------------------------------------------------- */

static const struct schema_key sweep_keys[] = {
    {.name = "fault",
     AT(scenario_sweep, fault),
     .type = SCHEMA_MAP,
     .map = &schema_fault,
     .required = true,
     .meaning = "The fault, written as in the timeline but without a trigger."},
    {.name = "at",
     AT(scenario_sweep, at),
     .type = SCHEMA_TEXT,
     .required = true,
     .meaning = "The injection points: `each frame`, `each frame of FILTER`, `each NAME.step` of a "
                "migration, `each record of KIND`, or `each line` of guests. A per-frame fault "
                "hits the frame itself; any other starts just after the point."},
    {.name = "link",
     AT(scenario_sweep, link),
     .type = SCHEMA_PART,
     .parts = PART(SCENARIO_LINK) | PART(SCENARIO_LINE),
     .derived = "the link of the fault",
     .meaning = "With `each frame`: the link whose frames, in both directions, are the points."},
    {.name = "output",
     AT(scenario_sweep, output),
     .type = SCHEMA_MAP,
     .map = &schema_output_pattern,
     .meaning = "With `each line`: the lines that are the points."},
    {.name = "point",
     AT(scenario_sweep, point),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = INT64_C(1000000000000),
     .derived = "all points",
     .meaning = "Runs only this point, counted from 1, like `orrery run FILE --point N`."},
};

static const struct schema_map sweep_map = {
    .name = "sweep",
    .bytes = sizeof(struct scenario_sweep),
    KEYS(sweep_keys),
    .source_marks = true,
    .meaning = "A sweep injects one fault at every point of a run. A first run finds the points; "
               "then each point gets its own run, checked by all expectations and oracles. The "
               "report groups the results, with a command that repeats one run of each group.\n\n"
               "The fuzzer ignores a scenario's `sweep`, and the timeline items and "
               "expectations that refer to the sweep.",
    .example = "networks:\n"
               "  lan: {rate: 1Gbit/s}\n"
               "nodes:\n"
               "  node1..node2: {memory: 1GiB, nics: [lan]}\n"
               "vms:\n"
               "  web: {node: node1, memory: 8MiB, nics: [lan]}\n"
               "timeline:\n"
               "  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}\n"
               "sweep:\n"
               "  fault: {link: node2/lan, loss: 100%}\n"
               "  at: each frame of tcp port 6600\n"
               "expect:\n"
               "  - web.state == running\n"
               "  - move.outcome == succeeded\n",
};

/* ---- tables of cells ----------------------------------------------------------------------------------------------- */

static const struct schema_key column_keys[] = {
    {.name = "show",
     AT(scenario_column, show),
     .type = SCHEMA_VALUE,
     .required = true,
     .meaning = "A property or expression, such as `max(move*.downtime)`. Short form: the "
                "expression alone."},
    {.name = "heading",
     AT(scenario_column, heading),
     .type = SCHEMA_TEXT,
     .derived = "the value as written",
     .meaning = "The column heading."},
};

static const struct schema_map column_map = {
    .name = "report",
    .bytes = sizeof(struct scenario_column),
    KEYS(column_keys),
    .shorthand = "show",
    .meaning = "The result columns of the table that `vary` prints. If the scenario also has a "
               "`sweep`, the table shows the number of points that passed instead.",
    .example = "vary: {rate: [100Mbit/s, 1Gbit/s], memory: [1GiB, 4GiB]}\n"
               "networks:\n"
               "  lan: {rate: $rate}\n"
               "nodes:\n"
               "  node1..node2: {memory: 8GiB, nics: [lan]}\n"
               "vms:\n"
               "  web: {node: node1, memory: $memory, nics: [lan]}\n"
               "timeline:\n"
               "  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}\n"
               "report: [move.outcome, {show: move.downtime, heading: pause}, move.bytes-sent / "
               "web.memory]\n"
               "best: min move.downtime\n",
};

static const struct schema_group best_groups[] = {{.what = "a rule",
                                                   .required = true,
                                                   .exclusive = true,
                                                   .stored = true,
                                                   .offset = offsetof(struct scenario_best, kind)}};
static const struct schema_key best_keys[] = {
    {.name = "min",
     AT(scenario_best, of),
     .type = SCHEMA_VALUE,
     .group = 1,
     .group_value = SCENARIO_BEST_MIN,
     .meaning = "The cell in which this value is smallest."},
    {.name = "max",
     AT(scenario_best, of),
     .type = SCHEMA_VALUE,
     .group = 1,
     .group_value = SCENARIO_BEST_MAX,
     .meaning = "The cell in which it is largest."},
};

static const struct schema_map best_map = {
    .name = "best",
    .bytes = sizeof(struct scenario_best),
    KEYS(best_keys),
    GROUPS(best_groups),
    .source_marks = true,
    .in_words = true,
    .meaning = "Marks the best of the passing cells in the table that `vary` prints. Short form: "
               "`best: min move.downtime`.\n\n"
               "So that a broken cell cannot win, `best` ignores a cell in which an order "
               "failed, or in which the measurement was still going on at the end or stopped "
               "too early. A cell that ends with a VM down, without its storage or "
               "at two sites ranks behind all others. For a replica, `best` compares the "
               "lost writes and the replica's age at the worst moment between two updates, "
               "which the table shows as `(at worst 5 min)`.",
};

static const struct schema_key accept_keys[] = {
    {.name = "caveat",
     AT(scenario_word, text),
     .type = SCHEMA_TEXT,
     .required = true,
     .meaning = "The word of a kind, or `WORD/GLOB` for some of its subjects."},
};

static const struct schema_map accept_map = {
    .name = "accept",
    .bytes = sizeof(struct scenario_word),
    KEYS(accept_keys),
    .shorthand = "caveat",
    .meaning = "A caveat that you know of. It no longer stands beside the verdict, and does not "
               "change it, whatever its class. `orrery docs caveats` lists the kinds.\n\n"
               "Orrery gives no caveat for the obvious effect of a fault that you wrote. For "
               "example, if you cut the power of a standalone host for a second, its VMs are "
               "of course down for that second, so the report merely mentions the outage. "
               "You do get a caveat if the harm lasted a second longer than the fault and "
               "the following boots, if the VM lost data, or if a cluster or a replica could "
               "have prevented the harm.\n\n"
               "The entry `added-faults` says that a search has added the items named `fuzz1`, "
               "`fuzz2` and so on. Such a fault may rightly keep a VM down, so every harm but "
               "`wrong-answers`, and every gap, is then a remark. A search writes the entry into "
               "its plans and findings. Without such an item it has no effect.\n\n"
               "A search has the caveats of its run without added faults and of the "
               "scenario's `assumptions`, but none for an added fault that has harmed a VM "
               "or affected nothing. `untried-faults` counts `corruption` and `force` only "
               "if you ask for them, and counts `partition` like a family for a cluster or "
               "replicated servers. A `checkup` that you have lowered yourself gives no "
               "`partial-checkup`. Changes to comments, `strict`, `accept` and the content "
               "of images give no `edited-scenario`. To accept a deliberate crash, write for "
               "example `accept: [\"excused-crash/postgres/*fsync*\"]`.",
};

/* ---- the whole ----------------------------------------------------------------------------------------------------- */

static const struct schema_choice scale_choices[] = {
    {"auto", SCALE_AUTO, "a quick estimate, and then the exact run if the estimate cannot decide"},
    {0}};

static const struct schema_choice time_of_day_choices[] = {
    {"window-start", TIME_OF_DAY_OF_WINDOW, "the time that follows from the key `window-start`"},
    {0}};

static const struct schema_choice ties_choices[] = {
    {"sorted", SCENARIO_TIES_SORTED,
     "events of one instant happen in the order of their parts' names"},
    {"shuffle", SCENARIO_TIES_SHUFFLE,
     "in a random order that depends on the seed; this exposes races"},
    {0}};

static const struct schema_key scenario_keys[] = {
    {.name = "name",
     AT(scenario, name),
     .type = SCHEMA_TEXT,
     .derived = "the name of the file",
     .undrawn = UNDRAWN_NAME,
     .meaning = "A title for reports."},
    {.name = "window-start",
     AT(scenario, window_start),
     .type = SCHEMA_TEXT,
     .derived = "none",
     .undrawn = "It only shifts daily windows and backup jobs, whose own keys are drawn.",
     .meaning = "The time of day at which the maintenance begins, such as `'22:00'`. It sets the "
                "scenario's clock, unless `time-of-day` does."},
    {.name = "window-date",
     AT(scenario, window_date),
     .type = SCHEMA_TEXT,
     .derived = "none",
     .undrawn = "It changes only the report, and which backup jobs run.",
     .meaning = "The day on which the maintenance begins, such as `'2027-03-09'`."},
    {.name = "exported",
     AT(scenario, exported),
     .type = SCHEMA_TEXT,
     .derived = "none",
     .undrawn = UNDRAWN_NAME,
     .meaning = "When the real system was read, such as `'2027-02-02 10:00'`. Reports say so, and "
                "two such times give the rate at which a volume fills."},
    {.name = "organisation",
     AT(scenario, organisation),
     .type = SCHEMA_TEXT,
     .derived = "the `name` in the corrections of an import",
     .undrawn = UNDRAWN_NAME,
     .meaning = "Whose system this is, for the page of a patch night."},
    {.name = "seed",
     AT(scenario, seed),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = INT64_MAX,
     .default_text = "1",
     .undrawn = "Each plan has a seed of its own.",
     .meaning = "The random seed. The same file and seed always give the same run."},
    {.name = "time-of-day",
     AT(scenario, time_of_day_ns),
     .clock = SCHEMA_TIME_OF_DAY,
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = SIM_DAY,
     .choices = time_of_day_choices,
     .derived = "what follows from `window-start`, or else midnight",
     .undrawn = "It only shifts daily windows, whose own keys are drawn.",
     .meaning = "The time of day at which the run starts. The report, scripts, `daily` phases, "
                "backup jobs and the hosts' windows for resynchronisation and failback share this "
                "clock."},
    {.name = "ties",
     AT(scenario, ties),
     .type = SCHEMA_CHOICE,
     .choices = ties_choices,
     .default_text = "sorted",
     .undrawn = "It changes the simulator's order of events, which the seed varies enough.",
     .meaning = "The order of events in the same nanosecond."},
    {.name = "scale",
     AT(scenario, scale),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = SCALE_MAX,
     .choices = scale_choices,
     .derived = "full size",
     .undrawn = "The option `--scale` sets it for a whole campaign.",
     .meaning = "Divides all memory, data and rates by this number, and multiplies the figures "
                "back: a quick estimate. `auto` chooses it. The option `--scale` sets it."},
    {.name = "exact-limit",
     AT(scenario, exact_limit_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = INT64_MAX,
     .derived = "10min",
     .undrawn = UNDRAWN_HARNESS,
     .meaning = "With `scale: auto`, an expectation that the estimate cannot decide gets an exact "
                "run. If that is predicted to take more CPU time than this, the expectation is "
                "unknown instead."},
    {.name = "estimate-scale",
     AT(scenario, estimate_scale),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 2,
     .max = SCALE_MAX,
     .derived = "chosen from the file",
     .undrawn = UNDRAWN_HARNESS,
     .meaning = "With `scale: auto`, the scale of the estimate. Even a short run then begins with "
                "an estimate."},
    {.name = "sites",
     LIST_AT(scenario, sites, site_count),
     .type = SCHEMA_PARTS,
     .map = &schema_site,
     .parts = PART(SCENARIO_SITE),
     .meaning = "Sites, by name."},
    {.name = "networks",
     LIST_AT(scenario, networks, network_count),
     .type = SCHEMA_PARTS,
     .map = &schema_network,
     .parts = PART(SCENARIO_NETWORK),
     .meaning = "Networks, by name."},
    {.name = "lines",
     LIST_AT(scenario, lines, line_count),
     .type = SCHEMA_PARTS,
     .map = &schema_line,
     .parts = PART(SCENARIO_LINE),
     .meaning = "Lines between networks, by name."},
    {.name = "nodes",
     LIST_AT(scenario, nodes, node_count),
     .type = SCHEMA_PARTS,
     .map = &schema_node,
     .parts = PART(SCENARIO_NODE),
     .meaning = "Hosts, by name."},
    {.name = "clients",
     LIST_AT(scenario, clients, client_count),
     .type = SCHEMA_PARTS,
     .map = &schema_client,
     .parts = PART(SCENARIO_CLIENT),
     .meaning = "Machines outside the cluster, by name."},
    {.name = "sans",
     LIST_AT(scenario, sans, array_count),
     .type = SCHEMA_PARTS,
     .map = &schema_san,
     .parts = PART(SCENARIO_SAN),
     .meaning = "Storage arrays, by name."},
    {.name = "file-servers",
     LIST_AT(scenario, file_servers, file_server_count),
     .type = SCHEMA_PARTS,
     .map = &schema_file_server,
     .parts = PART(SCENARIO_SAN),
     .within = true,
     .meaning = "File servers, by name."},
    {.name = "clusters",
     LIST_AT(scenario, clusters, cluster_count),
     .type = SCHEMA_PARTS,
     .map = &schema_cluster,
     .parts = PART(SCENARIO_CLUSTER),
     .meaning = "Failover clusters, by name."},
    {.name = "images",
     LIST_AT(scenario, images, image_count),
     .type = SCHEMA_PARTS,
     .map = &schema_image,
     .parts = PART(SCENARIO_NO_PART),
     .within = true,
     .undrawn = UNDRAWN_GUEST,
     .meaning = "Roots for guests that run your software, by name."},
    {.name = "vms",
     LIST_AT(scenario, vms, vm_count),
     .type = SCHEMA_PARTS,
     .map = &schema_vm,
     .parts = PART(SCENARIO_VM),
     .meaning = "Virtual machines, by name."},
    {.name = "prepare",
     AT(scenario, prepare),
     .type = SCHEMA_MAP,
     .map = &schema_prepare,
     .undrawn = UNDRAWN_GUEST,
     .meaning = "A script or playbook that sets the guests up, once."},
    {.name = "resources",
     LIST_AT(scenario, resources, resource_count),
     .type = SCHEMA_PARTS,
     .map = &schema_resource,
     .parts = PART(SCENARIO_RESOURCE),
     .undrawn = UNDRAWN_GUEST,
     .meaning = "What programs in guests hold and release, by name."},
    {.name = "software",
     LIST_AT(scenario, software, software_count),
     .type = SCHEMA_MAP_LIST,
     .map = &schema_software,
     .undrawn = "The services are the user's own.",
     .meaning = "Node software of your own, and where it runs."},
    {.name = "policy",
     AT(scenario, policy),
     .type = SCHEMA_MAP,
     .map = &schema_policy,
     .safe = SCHEMA_ANY,
     .meaning = "The default migration policy."},
    {.name = "thresholds",
     AT(scenario, thresholds),
     .type = SCHEMA_MAP,
     .map = &schema_thresholds,
     .safe = SCHEMA_ANY,
     .meaning = "Smaller logs, batches and queues of node software."},
    {.name = "timeline",
     LIST_AT(scenario, written, written_count),
     .type = SCHEMA_MAP_LIST,
     .map = &schema_item,
     .meaning = "Actions and faults."},
    {.name = "sweep",
     AT(scenario, sweep),
     .type = SCHEMA_MAP,
     .map = &sweep_map,
     .undrawn = UNDRAWN_HARNESS,
     .meaning = "Injects one fault at many points, one run each."},
    {.name = "end",
     AT(scenario, end),
     .type = SCHEMA_MAP,
     .map = &end_map,
     .undrawn = UNDRAWN_HARNESS,
     .meaning = "When the run ends."},
    {.name = "expect",
     LIST_AT(scenario, expect, expect_count),
     .type = SCHEMA_MAP_LIST,
     .map = &expect_map,
     .undrawn = UNDRAWN_HARNESS,
     .meaning = "Expected results."},
    {.name = "strict",
     AT(scenario, is_strict),
     .type = SCHEMA_FLAG,
     .derived = "false",
     .undrawn = UNDRAWN_HARNESS,
     .meaning = "Makes a PASS UNKNOWN if it has a remark that `accept` does not name. The option "
                "`--strict` sets it."},
    {.name = "accept",
     LIST_AT(scenario, accept, accept_count),
     .type = SCHEMA_MAP_LIST,
     .map = &accept_map,
     .undrawn = UNDRAWN_HARNESS,
     .meaning = "The names of accepted caveats."},
    {.name = "report",
     LIST_AT(scenario, report, report_count),
     .type = SCHEMA_MAP_LIST,
     .map = &column_map,
     .undrawn = UNDRAWN_HARNESS,
     .meaning = "Result columns for `vary`."},
    {.name = "best",
     AT(scenario, best),
     .type = SCHEMA_MAP,
     .map = &best_map,
     .undrawn = UNDRAWN_HARNESS,
     .meaning = "Marks the best cell of `vary`."},
    {.name = "assumptions",
     LIST_AT(scenario, assumptions, assumption_count),
     .type = SCHEMA_PARTS,
     .map = &schema_assumption,
     .parts = PART(SCENARIO_NO_PART),
     .within = true,
     .undrawn = UNDRAWN_HARNESS,
     .meaning = "What an import has guessed or left out, by name."},
    {.name = "finding",
     AT(scenario, finding),
     .type = SCHEMA_MAP,
     .map = &schema_finding,
     .undrawn = UNDRAWN_HARNESS,
     .meaning = "Marks a finding of `orrery fuzz`, and says how it failed."},
    {.name = "hard-guests",
     AT(scenario, draws_hard_guests),
     .type = SCHEMA_FLAG,
     .derived = "false",
     .undrawn = UNDRAWN_HARNESS,
     .meaning = "Lets `orrery fuzz` change model guests so that they never converge, nearly fill a "
                "host, or have holes in their memory."},
    {.name = "extends",
     .type = SCHEMA_STEP,
     .derived = "none",
     .undrawn = UNDRAWN_HARNESS,
     .meaning = "A base scenario, or a list of them."},
    {.name = "parameters",
     .type = SCHEMA_STEP,
     .derived = "none",
     .undrawn = UNDRAWN_HARNESS,
     .meaning =
         "Values (`$name`) that a file which extends this one can set, with their defaults."},
    {.name = "vary",
     .type = SCHEMA_STEP,
     .derived = "one cell",
     .undrawn = UNDRAWN_HARNESS,
     .meaning = "Variables (`$name`) and their values. Each combination is one run."},
    {.name = "ranges",
     .type = SCHEMA_STEP,
     .derived = "one world",
     .undrawn = UNDRAWN_HARNESS,
     .meaning = "Variables whose values `orrery fuzz` draws for each plan."},
};

const struct schema_map schema_scenario = {
    .name = "scenario",
    .bytes = sizeof(struct scenario),
    KEYS(scenario_keys),
    .meaning = "A scenario describes hosts, networks, storage and VMs, a timeline, and the "
               "expected results.",
};
