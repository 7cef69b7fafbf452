#include "tools/explain/doom.h"

#include "base/report_text.h"
#include "base/terminal.h"
#include "checks/verdict/caveat.h"
#include "language/timeline/scenario_timeline.h"
#include "search/campaign/checkpoint.h"
#include "search/campaign/command_status.h"
#include "search/campaign/failure.h"
#include "sim/basics.h"
#include "testbed/run/timeline/timeline_branch.h"

#include <string.h>

#define FAULTS_MAX   4U
#define INSTANTS_MAX (2 * FAULTS_MAX + 2)
#define HALVINGS_MAX 16U
#define FUTURES      ARRAY_LENGTH(futures)

/* The ways in which a copy of the run continues. */
static const struct {
    const char *title;
    struct timeline_branch branch;
} futures[] = {
    {"no more faults", {.calls_off_faults = true}},
    {"all healed", {.heals = true, .calls_off_faults = true}},
    {"faults sooner", {.wait_percent = 50}},
    {"faults later", {.wait_percent = 150}},
};

/* How a copy ended. SAME_FUTURE means that the copy would not differ from the run. The copy's exit
 * status is its outcome plus OUTCOME_STATUS. */
enum outcome { SAME_FUTURE, FAILS_ALIKE, FAILS_OTHERWISE, PASSES, UNDECIDED, OUTCOMES };
#define OUTCOME_STATUS 64

struct instant_row {
    sim_time at;    /* The instant of the copy. All earlier events have happened. */
    uint32_t fault; /* The fault that the instant directly precedes or follows, or SIM_NONE. */
    bool is_after;
    enum outcome outcomes[FUTURES];
};

/* The results so far, which each stage's job passes on to the next. */
struct findings {
    struct failure failure;
    sim_time end;
    uint32_t count;
    struct instant_row rows[INSTANTS_MAX];
    /* The first row from which on the failure is unavoidable in every row. */
    uint32_t first_doomed;
    /* The bounds of the bisection: the failure is avoidable at the first instant, and
     * unavoidable at the second. */
    sim_time avoidable_at, doomed_at;
};

struct search {
    const struct run_input *input;
    struct findings found;
    void (*stage)(struct search *search);
    bool has_succeeded;
    struct checkpoint checkpoint;
    struct instant_row *row; /* The row for which copies are being run. */
    /* Run all copies, instead of stopping at the first copy that avoids the failure. */
    bool needs_all;
};

/* ---- copies ---- */

/* Continues the run to its end or to `until`, finishes it, and returns how it failed, if it did. */
static struct failure finish(struct run *run, sim_time until)
{
    char ignored[256];
    (void)run_go(run, until);
    (void)!run_finish(run, ignored, sizeof ignored);
    return failure_of(run_result_of(run));
}

/* Runs one copy with the faults of futures[index], and returns its outcome as an exit status.
 * The copy's time is limited, because without its faults a run may wait forever for their
 * effects. */
static int try_future(void *context, uint32_t index, FILE *out)
{
    const struct search *search = context;
    struct run *run = search->checkpoint.run;
    (void)out;
    if (search->checkpoint.is_over || !timeline_branch(run_timeline(run), &futures[index].branch)) {
        return OUTCOME_STATUS + SAME_FUTURE;
    }
    struct failure failure = finish(run, (2 * search->found.end) + (60 * SIM_S));
    if (failure.signature[0] != '\0') {
        return OUTCOME_STATUS +
               (failure_has_same_symptom(failure.signature, search->found.failure.signature)
                    ? FAILS_ALIKE
                    : FAILS_OTHERWISE);
    }

    /* The faults that the copy has called off are gaps. */
    const struct run_result *result = run_result_of(run);
    const bool passes = result->verdict == RUN_PASS || caveats_decide(&result->results);
    return OUTCOME_STATUS + (passes ? PASSES : UNDECIDED);
}

/* Records a copy's outcome, and returns whether more copies are needed. */
static bool note_future(void *context, uint32_t index, const struct job_end *end)
{
    const struct search *search = context;
    uint32_t outcome = (uint32_t)end->status - OUTCOME_STATUS;
    search->row->outcomes[index] = outcome < OUTCOMES ? (enum outcome)outcome : FAILS_OTHERWISE;
    return search->needs_all || outcome <= FAILS_ALIKE;
}

/* Returns whether no copy of this row avoided the run's failure. */
static bool is_doomed(const struct instant_row *row)
{
    bool all_fail = true;
    for (size_t i = 0; i < FUTURES; i++) {
        all_fail = all_fail && row->outcomes[i] <= FAILS_ALIKE;
    }
    return all_fail;
}

static void try_futures(struct search *search, struct instant_row *row, bool needs_all)
{
    checkpoint_advance(&search->checkpoint, row->at);
    search->row = row;
    search->needs_all = needs_all;
    search->has_succeeded &=
        jobs_run(&(struct jobs_options){
            .count = FUTURES, .work = try_future, .done = note_future, .context = search}) == 0;
}

/* ---- stages: each is a job, and passes the findings on ---- */

/* Runs the search's current stage as a job, and writes the findings to `out` in binary. Returns 0
 * on success, and otherwise 1. */
static int work_stage(void *context, uint32_t index, FILE *out)
{
    struct search *search = context;
    (void)index;
    if (search->checkpoint.run == NULL) {
        search->checkpoint = checkpoint_open(
            search->input->scenario, (struct run_options){.recording = search->input->recording,
                                                          .pcap.until = SIM_NEVER,
                                                          .until = search->input->until,
                                                          .version = ORRERY_VERSION});
    }
    search->has_succeeded = search->checkpoint.run != NULL;
    if (search->has_succeeded) {
        search->stage(search);
    }
    return !search->has_succeeded || fwrite(&search->found, sizeof search->found, 1, out) != 1;
}

static bool end_stage(void *context, uint32_t index, const struct job_end *end)
{
    struct search *search = context;
    (void)index;
    (void)fputs(end->said, stderr);
    search->has_succeeded = end->status == 0 && end->length == sizeof search->found;
    memcpy(&search->found, end->output, search->has_succeeded ? end->length : 0);
    return true;
}

/* Runs a stage in a child process, and takes over its findings. Returns whether the stage
 * succeeded. */
static bool run_stage(struct search *search, void (*stage)(struct search *search))
{
    search->stage = stage;
    search->has_succeeded = false;
    (void)jobs_run(&(struct jobs_options){
        .count = 1, .work = work_stage, .done = end_stage, .context = search});
    return search->has_succeeded;
}

/* Returns the latest fault that began before `limit`, or SIM_NONE if none did. */
static uint32_t fault_before(const struct run_result *result, sim_time limit)
{
    uint32_t latest = SIM_NONE;
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        sim_time at = judge_action_start(result->judge, i);
        if (result->scenario->timeline[i].kind == SCENARIO_FAULT && at > 0 && at < limit &&
            (latest == SIM_NONE || at > judge_action_start(result->judge, latest))) {
            latest = i;
        }
    }
    return latest;
}

/* Runs the original to its end, and creates a row for each instant at which copies will be made. */
static void choose_instants(struct search *search)
{
    struct findings *found = &search->found;
    uint32_t faults[FAULTS_MAX], count = 0;
    found->failure = finish(search->checkpoint.run, SIM_NEVER);
    const struct run_result *result = run_result_of(search->checkpoint.run);
    found->end = result->simulated_ns;
    sim_time last = found->failure.at < found->end ? found->failure.at + 1 : found->end;
    for (sim_time limit = last;
         count < FAULTS_MAX && (faults[count] = fault_before(result, limit)) != SIM_NONE;) {
        limit = judge_action_start(result->judge, faults[count++]);
    }
    found->rows[found->count++] = (struct instant_row){.fault = SIM_NONE};
    while (count-- > 0) {
        sim_time at = judge_action_start(result->judge, faults[count]);
        found->rows[found->count++] = (struct instant_row){.at = at, .fault = faults[count]};
        found->rows[found->count++] =
            (struct instant_row){.at = at + 1, .fault = faults[count], .is_after = true};
    }
    found->rows[found->count++] = (struct instant_row){.at = last, .fault = SIM_NONE};
}

static void try_instants(struct search *search)
{
    struct findings *found = &search->found;
    for (uint32_t i = 0; i < found->count && search->has_succeeded; i++) {
        try_futures(search, &found->rows[i], true);
        if (!is_doomed(&found->rows[i])) {
            found->first_doomed = i + 1;
        }
    }
}

static void try_middle(struct search *search)
{
    struct findings *found = &search->found;
    struct instant_row middle = {.at = found->avoidable_at +
                                       ((found->doomed_at - found->avoidable_at) / 2)};
    try_futures(search, &middle, false);
    *(is_doomed(&middle) ? &found->doomed_at : &found->avoidable_at) = middle.at;
}

/* Bisects the interval in which the failure becomes unavoidable, down to a millisecond or for
 * HALVINGS_MAX steps. */
static void halve(struct search *search)
{
    const struct findings *found = &search->found;
    for (uint32_t i = 0; i < HALVINGS_MAX && found->doomed_at - found->avoidable_at > SIM_MS &&
                         search->has_succeeded;
         i++) {
        checkpoint_advance(&search->checkpoint, found->avoidable_at);
        (void)run_stage(search, try_middle);
    }
}

/* ---- printing ---- */

/* Prints a table with a row for each instant at which the run was copied, and the outcome under
 * each variation of the later faults. */
static void print_rows(FILE *out, const struct findings *found, const struct scenario *scenario)
{
    static const char *const words[OUTCOMES] = {"-", "fails", "fails otherwise", "passes",
                                                "unknown"};
    struct report_table *table = report_table_new("rllll");
    char at[REPORT_FIGURE_BYTES];
    report_cell(table, "copied at");
    for (size_t i = 0; i < FUTURES; i++) {
        report_cell(table, "%s", futures[i].title);
    }
    report_row(table, NULL);
    for (const struct instant_row *row = found->rows; row < found->rows + found->count; row++) {
        struct report_text note = {0};
        report_cell(table, "%s", report_moment(row->at, at));
        for (size_t i = 0; i < FUTURES; i++) {
            report_cell(table, "%s", words[row->outcomes[i]]);
        }
        if (row->fault != SIM_NONE) {
            report_add(&note, "%s %s", row->is_after ? "after" : "before",
                       scenario->timeline[row->fault].name);
        }
        report_row(table, note.length > 0 ? note.bytes : NULL);
    }
    report_table_print(out, table);
    report_table_free(table);
}

/* Adds the text that says from when on the failure was unavoidable, if it ever was. */
static void add_conclusion(struct report_text *text, const struct findings *found,
                           const struct scenario *scenario)
{
    char first[REPORT_FIGURE_BYTES], second[REPORT_FIGURE_BYTES];
    if (found->first_doomed == 0) {
        report_add(text, "The run was doomed from the start: %s.",
                   found->rows[0].outcomes[0] == SAME_FUTURE
                       ? "no later fault takes part"
                       : "it fails without further faults too");
    } else if (found->first_doomed == found->count) {
        report_add(
            text,
            "The run was never doomed: up to its last moment, a copy with other faults escapes.");
    } else if (found->rows[found->first_doomed].is_after) {
        report_add(text, "The run was doomed when the fault '%s' began, at %s.",
                   scenario->timeline[found->rows[found->first_doomed].fault].name,
                   report_moment(found->avoidable_at, first));
    } else {
        report_add(text, "The run was doomed from %s on. A copy from %s earlier still escapes.",
                   report_moment(found->doomed_at, first),
                   report_time(found->doomed_at - found->avoidable_at, second));
    }
}

bool doom_tell(FILE *out, const struct run_input *input)
{
    struct search search = {.input = input};
    struct findings *found = &search.found;
    struct report_text text = {0};
    bool is_known = run_stage(&search, choose_instants);
    if (is_known && found->failure.signature[0] == '\0') {
        (void)fputs("The run does not fail, so it was never doomed.\n", out);
        return true;
    }
    is_known = is_known && run_stage(&search, try_instants);
    if (is_known && found->first_doomed > 0 && found->first_doomed < found->count) {
        found->avoidable_at = found->rows[found->first_doomed - 1].at;
        found->doomed_at = found->rows[found->first_doomed].at;
        is_known = found->doomed_at - found->avoidable_at <= SIM_MS || run_stage(&search, halve);
    }
    if (!is_known) {
        terminal_complain("%s: the run, or a copy of it, did not come to an end", input->path);
        return false;
    }
    print_rows(out, found, input->scenario);
    add_conclusion(&text, found, input->scenario);
    report_wrap(out, 0, 0, text.bytes);
    return true;
}
