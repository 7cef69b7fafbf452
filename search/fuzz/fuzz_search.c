/* search/fuzz/fuzz_search.c - runs the plans of each scenario, round by round.
 *
 * It is one long file because the steps of a round all share the private `struct search`. */
#include "search/fuzz/fuzz.h"

#include "base/terminal.h"
#include "cpu/x86/translator/translator.h"
#include "search/campaign/command_status.h"
#include "search/campaign/jobs.h"
#include "search/campaign/wall_clock.h"
#include "search/fuzz/finding.h"
#include "search/fuzz/fuzz_caveats.h"
#include "search/fuzz/fuzz_counts.h"
#include "search/fuzz/fuzz_evidence.h"
#include "search/fuzz/fuzz_profile.h"
#include "search/fuzz/fuzz_remarks.h"
#include "search/fuzz/fuzz_templates.h"
#include "search/fuzz/plans/inputs.h"
#include "search/fuzz/plans/schedule.h"
#include "servers/plans/server_members.h"
#include "servers/plans/server_repeats.h"
#include "servers/plans/server_templates.h"
#include "servers/trials/booted.h"
#include "servers/trials/guest_tracer.h"
#include "servers/trials/parked.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* The bounds on the size of a generation of mutated plans. Generations start small for early
 * feedback, and then grow to keep many processors busy. */
#define GENERATION_MIN 32U
#define GENERATION_MAX 1024U
/* A generation has one more plan for every so many plans before it. */
#define GENERATION_GROWTH_DIVISOR 8
/* The same for the archive, where each step towards a goal takes a generation. */
#define ARCHIVE_GENERATION_MIN 8U
#define ARCHIVE_GENERATION_MAX 256U
#define ARCHIVE_GROWTH_DIVISOR 32
/* After a finding among servers, batches are this short, or this part of the plans so far. Each batch
 * learns from the earlier ones which plans to leave out. */
#define LEARNING_BATCH_MIN     8U
#define LEARNING_BATCH_DIVISOR 4
/* A plan is taken to hang if it needs this many times the CPU time of the runs without faults. */
#define HANG_FACTOR             50
#define HANG_FACTOR_WITH_RANGES 500
#define HANG_MIN_SECONDS        10.0
/* When the time of --for is over, runs in progress may take this much longer. */
#define GRACE_SECONDS 3.0
/* With --cpu-time, plans of servers may exceed it by this share, or by one ordinary plan. */
#define GRACE_SHARE 0.05

/* A job is sized to take at most 1/JOB_TIME_DIVISOR of the remaining time, which limits the work lost
 * when --for ends the job. */
#define JOB_TIME_DIVISOR 8

/* A kill loses the verdicts since the last save, and those that wait for an earlier plan's verdict.
 * The time between saves and the intended length of a job keep that below a minute (Z5). */
#define SAVE_SECONDS      5.0
#define SAVED_JOB_SECONDS 20.0
/* Large results are saved less often, with pauses of this many times the length of a save. The
 * longest pause also follows a save that has failed. */
#define SAVE_PAUSE_FACTOR 50
#define SAVE_MAX_SECONDS  30.0

/* The plans of a subject's first turn (Z8). Each further turn doubles its plans, up to the most of
 * one turn. Short turns repeat more of the runs that plans have in common. */
#define TURN_PLANS_MIN 8U
#define TURN_PLANS_MAX 1024U

/* The least CPU time that a rate is computed from, which avoids a division by zero. */
#define CPU_MIN_SECONDS 1e-3

/* The ways to choose a parent, which the plans of a generation take in turn. */
enum parent_choice { PARENT_NONE, PARENT_OF_MARK, PARENT_OF_RARE_FEATURE, PARENT_CHOICES };

/* The state of the search in one subject. */
struct search {
    struct fuzz *fuzz;
    struct fuzz_subject *subject;
    struct schedule *schedule;
    struct trial as_written; /* The run of the scenario as it is written. */
    bool has_moved_end;      /* That run was too short for its checkup, and is made again. */
    uint64_t next;  /* The index, in the subject's series, of the next plan to put into a batch. */
    uint64_t count; /* The number of plans to run, plus those that have been left out. */
    uint64_t turn_end;    /* The value of `next` at which the turn is over. */
    double spent_seconds; /* The campaign's time in the earlier turns. */
    /* The drafts of the current round that no batch has consumed yet. */
    const struct draft *const *round;
    uint32_t round_left;
    struct server_repeats repeats;
    /* The current generation of mutated plans, as series indices from `generation_begin` up to but
     * excluding `generation_end`. */
    uint64_t generation_begin, generation_end;
    /* One per plan of the generation; an entry without faults means no parent. */
    struct plan_parent *parents;
    /* The same with an archive. */
    struct child {
        struct archive_branch branch;
        struct draft draft;
    } *children;
    /* The drafts of the current batch, and the parent of each mutated plan. The batch also
     * includes the tracing runs of other shards and of resumed campaigns. */
    const struct draft **drafts;
    const struct plan_parent **draft_parents;
    /* The number of the plan that --plan prints, or 0. Earlier plans run only if that plan
     * depends on their results. */
    uint64_t plan_to_print;
    double deadline;
    double grace_seconds; /* The share GRACE_SHARE of the subject's time. */
    /* The runner's totals before the first plan of the turn. */
    uint64_t runs_before;
    double cpu_before;
    bool is_over;
};

/* Returns the seconds on the clock that limits the campaign: CPU time or wall time. */
static double campaign_seconds(const struct fuzz *fuzz)
{
    return fuzz->options.counts_cpu ? trial_cpu_seconds(&fuzz->runner) : wall_clock_seconds();
}

/* Saves the results so far (Z5). The search goes on after a failure, for a later save may
 * succeed. */
static void save(struct fuzz *fuzz)
{
    if (fuzz->save == NULL) {
        return;
    }
    double began = wall_clock_seconds();
    bool is_saved = fuzz->save(fuzz->save_context, fuzz);
    double now = wall_clock_seconds();
    double pause = MAX(SAVE_SECONDS, SAVE_PAUSE_FACTOR * (now - began));
    fuzz->next_save = now + (is_saved ? MIN(pause, SAVE_MAX_SECONDS) : SAVE_MAX_SECONDS);
}

static void on_progress(void *context, const struct run_progress *progress)
{
    struct fuzz *fuzz = context;
    if (wall_clock_seconds() >= fuzz->next_save) {
        save(fuzz);
    }
    fuzz_status_line_show(&fuzz->line, progress);
}

/* Returns the number of the plan at `index` in the current generation. */
static uint64_t plan_number(const struct search *search, uint32_t index)
{
    return fuzz_series_plan(search->subject->tried, search->generation_begin + index);
}

/* Returns whether this shard is responsible for the plan. With --plan and no mutation, it is
 * responsible for no plan. */
static bool is_in_shard(const struct search *search, uint64_t number)
{
    const struct fuzz_series *series = search->subject->tried;
    if (search->plan_to_print != 0 && !search->fuzz->options.mutates) {
        return false;
    }
    return number > series->after &&
           (number - series->after - 1) % series->shard_count == series->shard;
}

/* Chooses the parents for the next generation of mutated plans (Z4), and returns the
 * generation's size. A third of the plans get no parent and start from scratch. */
static uint32_t begin_generation(struct search *search)
{
    struct fuzz_subject *subject = search->subject;
    uint32_t size = (uint32_t)MIN(
        GENERATION_MIN + (search->generation_begin / GENERATION_GROWTH_DIVISOR), GENERATION_MAX);
    struct chance chance = chance_key(subject->rules.seed, "fuzz.parent", "");
    free(search->parents);
    search->parents = checked_calloc(size, sizeof *search->parents);
    for (uint32_t i = 0; i < size; i++) {
        if (i % PARENT_CHOICES == PARENT_NONE) {
            continue;
        }
        bool targets_mark = i % PARENT_CHOICES == PARENT_OF_MARK;
        struct chance plan_chance = {chance_at(chance, plan_number(search, i))};
        const struct plan_parent *parent =
            targets_mark ? coverage_choose_mark(&subject->coverage, plan_chance)
                         : coverage_choose_parent(&subject->coverage, plan_chance);
        if (parent != NULL) {
            search->parents[i] = *parent;
        }
    }
    return size;
}

/* Does the same with the archive. */
static uint32_t begin_archive_generation(struct search *search)
{
    struct fuzz_subject *subject = search->subject;
    const uint32_t size =
        (uint32_t)MIN(ARCHIVE_GENERATION_MIN + (search->generation_begin / ARCHIVE_GROWTH_DIVISOR),
                      ARCHIVE_GENERATION_MAX);
    archive_prune(&subject->archive);
    free(search->children);
    search->children = checked_calloc(size, sizeof *search->children);
    for (uint32_t i = 0; i < size; i++) {
        search->children[i].branch =
            archive_choose(&subject->archive, subject->rules.seed, plan_number(search, i));
    }
    return size;
}

/* Turns the sketch into plan 0, the control run, which has no faults but includes the recovery
 * time. */
static void write_control(void *context, uint32_t index, struct plan *plan)
{
    (void)index;
    struct fuzz_subject *subject = ((struct search *)context)->subject;
    *plan = plan_write(&subject->sketch, &subject->worlds, &subject->rules, 0, NULL);
}

static bool fails_without_faults(const struct fuzz_subject *subject, const char *signature)
{
    const struct fuzz_symptom *each = subject->control_failures;
    while (each != NULL && !failure_has_same_symptom(each->signature, signature)) {
        each = each->next;
    }
    return each != NULL;
}

/* Returns the signatures of the trial's failures that the run without faults does not have (Z7). */
static struct report_text failures_by_faults(const struct fuzz_subject *subject,
                                             const struct trial *trial)
{
    struct report_text signatures = {0};
    struct trial_verdict verdict;
    for (uint32_t cursor = 0; trial_next_failure(trial, &cursor, &verdict);) {
        const struct failure *failure = &verdict.failure;
        const char *signature =
            failure->general_signature[0] != '\0' ? failure->general_signature : failure->signature;
        if (!fails_without_faults(subject, failure->signature)) {
            report_add(&signatures, "%s\n", signature);
        }
    }
    return signatures;
}

/* Notes the failures of a run without faults, and whether it was judged. */
static void note_control(struct fuzz *fuzz, struct fuzz_subject *subject, const struct trial *trial)
{
    struct trial_verdict verdict;
    for (uint32_t cursor = 0; trial_next_failure(trial, &cursor, &verdict);) {
        struct fuzz_symptom *symptom = arena_alloc(&fuzz->arena, sizeof *symptom);
        *symptom = (struct fuzz_symptom){
            subject->control_failures, arena_print(&fuzz->arena, "%s", verdict.failure.signature)};
        subject->control_failures = symptom;
    }
    if (subject->control_doubt == NULL || subject->control_doubt[0] == '\0') {
        subject->control_doubt = arena_print(&fuzz->arena, "%s", trial->verdict.doubt);
    }
}

/* Records the findings of a run without faults. The search is over if one of them is new, or if the
 * run has not shown when faults could strike. */
static void record_control(struct search *search, const struct trial *trial)
{
    if (trial_failed(&trial->verdict)) {
        const struct finding_news news = finding_record(search->fuzz, search->subject, 0, trial);
        search->is_over |= news.has_unknown || trial->failure_count == 0;
        save(search->fuzz);
    }
}

static bool on_control_done(void *context, uint32_t index, const struct trial *trial)
{
    (void)index;
    struct search *search = context;
    note_control(search->fuzz, search->subject, trial);
    record_control(search, trial);
    return true;
}

/* Keeps the failures of the run of the scenario as it is written. */
static bool on_written_done(void *context, uint32_t index, const struct trial *trial)
{
    (void)index;
    struct search *search = context;
    if (!search->has_moved_end && trial->verdict.status == COMMAND_UNKNOWN &&
        servers_allow_for_checkup(&search->subject->sketch, &trial->verdict.window)) {
        search->has_moved_end = true;
        return true;
    }
    note_control(search->fuzz, search->subject, trial);
    fuzz_caveats_note_written(search->subject, trial);
    if (trial->failure_count > 0) {
        const size_t bytes = trial->failure_count * sizeof(struct failure);
        search->as_written.failures =
            memcpy(arena_alloc(&search->fuzz->arena, bytes), trial->failures, bytes);
        search->as_written.failure_count = trial->failure_count;
    }
    return true;
}

/* Records the findings of a plan or of its sequel, and returns whether one is not in the baseline. */
static bool record_findings(struct search *search, uint64_t number, const struct trial *trial)
{
    const struct finding_news news = finding_record(search->fuzz, search->subject, number, trial);
    if (news.has_first) {
        save(search->fuzz);
    }
    search->is_over |= news.has_unknown && search->fuzz->options.fail_fast;
    return news.has_unknown;
}

/* Adds a finished plan to the subject's counters, and records its findings. */
static void count_plan(struct search *search, uint32_t index, const struct trial *trial)
{
    struct fuzz_subject *subject = search->subject;
    fuzz_counts_add_plan(subject, search->drafts[index], trial);
    subject->mutated +=
        search->draft_parents[index] != NULL || search->drafts[index]->branch != NULL;
    fuzz_remarks_note_plan(subject, search->drafts[index], trial);
    fuzz_profile_note_plan(subject, trial);
    fuzz_evidence_record(search->fuzz, subject, trial);
    uint64_t number = search->drafts[index]->number;
    fuzz_caveats_note_plan(search->fuzz, subject, number, trial);
    if (!record_findings(search, number, trial) && trial->verdict.doubt[0] != '\0') {
        fuzz_name_unjudged(
            search->fuzz, subject,
            (struct fuzz_unjudged){subject->rules.seed, number, trial->verdict.doubt});
    }
}

/* Sets the CPU time at which the plans of servers are interrupted. An ordinary plan costs as much as
 * the run without faults, or as the plans so far if they are cheaper. */
static void set_cpu_deadline(const struct search *search)
{
    const struct fuzz_subject *subject = search->subject;
    struct trial_runner *runner = &search->fuzz->runner;
    if (search->deadline == 0 || !search->fuzz->options.counts_cpu ||
        plan_kind(&subject->rules)->has_cheap_runs) {
        return;
    }
    double ordinary = subject->fault_free_seconds;
    if (subject->plans > 0) {
        ordinary =
            MIN(ordinary, (runner->cpu_seconds - search->cpu_before) / (double)subject->plans);
    }
    runner->cpu_deadline = search->deadline + MAX(search->grace_seconds, ordinary);
}

/* Passes the result of a plan to the schedule, and counts the plan if it belongs to this shard. */
static void note_plan(struct search *search, uint32_t index, const struct trial *trial)
{
    struct fuzz_subject *subject = search->subject;
    const struct draft *draft = search->drafts[index];
    const struct report_text failures = failures_by_faults(search->subject, trial);
    const struct lesson lesson = {.plan = &trial->plan,
                                  .has_passed = failures.length == 0,
                                  .has_missed = trial->verdict.has_missed,
                                  .started_items = trial->verdict.started_items,
                                  .window = &trial->verdict.window,
                                  .takeover = trial->verdict.takeover,
                                  .study = trial->verdict.study,
                                  .points = trial->points,
                                  .point_count = trial->point_count};
    if (draft_informs_schedule(draft)) {
        schedule_learn(search->schedule, draft, &lesson);
    }

    if (is_in_shard(search, draft->number)) {
        fuzz_counts_add_coverage(subject, draft, trial,
                                 search->fuzz->options.mutates && lesson.has_passed);
        schedule_count(search->schedule, draft, &lesson, &subject->coverage);
        if (subject->rules.keeps_archive) {
            fuzz_remarks_add(subject, "a child did not repeat what its parent had reached",
                             !archive_note(&subject->archive, draft, trial, lesson.has_passed));
        }
        if (!plan_kind(&subject->rules)->has_cheap_runs) {
            server_repeats_note(&search->repeats, draft, &trial->plan, failures.bytes);
        }
        if (search->plan_to_print == 0) {
            count_plan(search, index, trial);
        }
    }
}

/* Handles the result of one plan or of its sequel, and returns whether the search continues. */
static bool on_plan_done(void *context, uint32_t index, const struct trial *trial)
{
    struct search *search = context;
    struct fuzz_subject *subject = search->subject;
    const uint64_t number = search->drafts[index]->number;
    if (!trial->is_sequel) {
        note_plan(search, index, trial);
    } else if (is_in_shard(search, number) && search->plan_to_print == 0) {
        subject->failed += trial->verdict.ending.is_of_servers && trial_failed(&trial->verdict);
        fuzz_remarks_note_sequel(subject, trial);
        fuzz_caveats_note_plan(search->fuzz, subject, number, trial);
        (void)record_findings(search, number, trial);
    }

    /* The plan is counted, so a resumed search would not make up for its sequel. */
    if (search->deadline > 0 && subject->plans > 0 && !trial_has_sequel(&trial->verdict) &&
        campaign_seconds(search->fuzz) >= search->deadline) {
        search->is_over = true;
    }
    set_cpu_deadline(search);
    return !search->is_over;
}

/* Runs the scenario as it is written, and derives from that run the time window for faults.
 * Returns the run's verdict. */
static struct trial_verdict measure_window(struct search *search)
{
    struct fuzz *fuzz = search->fuzz;
    struct fuzz_subject *subject = search->subject;
    struct trial_batch batch = {.sketch = &subject->sketch,
                                .count = 1,
                                .done = on_written_done,
                                .context = search,
                                .finds_leader = plan_kind(&subject->rules)->tests_guests};
    const double cpu_before = fuzz->runner.cpu_seconds;
    struct trial_verdict verdict = trial_run(&fuzz->runner, &batch);
    if (search->has_moved_end) {
        verdict = trial_run(&fuzz->runner, &batch);
    }
    subject->fault_free_seconds = fuzz->runner.cpu_seconds - cpu_before + verdict.spared_seconds;
    fuzz->runner.recovery_ns = subject->rules.recovery_ns;
    if (subject->rules.only_pauses) {
        verdict.window.begin = MAX(verdict.window.begin, verdict.window.suite.set_up_at);
    }
    subject->rules.servers = verdict.window;
    server_templates_name_servers(&subject->sketch, &verdict.window);
    server_members_name(&subject->sketch, fuzz->runner.booted.scenario, &verdict.window);
    subject->rules.window_ns =
        plan_kind(&subject->rules)->shares_start ? verdict.window.end : verdict.simulated_ns;
    if (verdict.status == COMMAND_UNKNOWN && verdict.window.obstacle[0] != '\0') {
        /* Report a finding, since no plan could be judged either. */
        struct failure *failure = &verdict.failure;
        snprintf(failure->message, sizeof failure->message, "%s", verdict.window.obstacle);
        memcpy(failure->signature, failure->message, sizeof failure->signature);
    }
    return verdict;
}

/* Returns the CPU limit for each run: the user's limit, or else a multiple of `fault_free_seconds`,
 * the cost of the runs without faults. */
static double cpu_limit(const struct fuzz *fuzz, const struct fuzz_subject *subject,
                        double fault_free_seconds)
{
    double factor = subject->worlds.range_count > 0 ? HANG_FACTOR_WITH_RANGES : HANG_FACTOR;
    return fuzz->options.cpu_limit > 0 ? fuzz->options.cpu_limit
                                       : MAX(HANG_MIN_SECONDS, factor * fault_free_seconds);
}

/* Returns whether all trials of the subject are forks of one booted run. */
static bool shares_booted_run(const struct fuzz_subject *subject)
{
    return plan_kind(&subject->rules)->shares_start && subject->worlds.range_count == 0;
}

/* Returns when the first of the plans that the caller has given forks, or SIM_NEVER. Such a plan may
 * begin before the window. */
static sim_time first_given_fork(const struct fuzz_options *options)
{
    sim_time first = SIM_NEVER;
    for (uint64_t i = 0; options->given_drafts != NULL && i < options->runs; i++) {
        first = MIN(first, options->given_drafts[i]->from);
    }
    return first;
}

/* Runs the scenario without faults, both as written and extended by the recovery time, and returns
 * whether it can be searched (Z7). Also sets the subject's CPU limit. */
static bool run_without_faults(struct fuzz *fuzz, struct fuzz_subject *subject)
{
    struct search search = {.fuzz = fuzz, .subject = subject};
    double cpu_before = trial_full_seconds(&fuzz->runner);
    fuzz->line.subject = subject;
    fuzz->line.stage = FUZZ_AS_WRITTEN;
    fuzz->runner.cpu_limit = fuzz->options.cpu_limit;

    /* Boot in this process only if there is one subject and no CPU limit: a crash here would end
     * the other subjects too, and a limit can only be enforced on a child. */
    bool boots_first =
        shares_booted_run(subject) && fuzz->subjects->next == NULL && fuzz->options.cpu_limit <= 0;
    double boot_seconds =
        boots_first ? booted_boot(&fuzz->runner, &subject->sketch, first_given_fork(&fuzz->options))
                    : 0;
    if (plan_kind(&subject->rules)->tests_guests) {
        x86_translator_learn_from_forks();
    }

    const struct trial_verdict verdict = measure_window(&search);
    struct trial as_written = search.as_written;
    as_written.verdict = verdict;
    /* Keep the text that ran. Servers run with other disk settings and another checkup, so the
     * user's file may not reproduce the failure. */
    if (plan_kind(&subject->rules)->tests_guests &&
        (as_written.verdict.status != COMMAND_UNKNOWN || subject->runs_other_tests) &&
        trial_failed(&as_written.verdict)) {
        as_written.text = sketch_text(&subject->sketch);
    }

    record_control(&search, &as_written);
    fuzz_templates_add(fuzz, subject);
    if (!search.is_over && subject->rules.recovery_ns > 0) {
        fuzz->line.stage = FUZZ_WITHOUT_FAULTS;
        trial_run(&fuzz->runner, &(struct trial_batch){.sketch = &subject->sketch,
                                                       .count = 1,
                                                       .edit = write_control,
                                                       .done = on_control_done,
                                                       .context = &search});
    }

    subject->cpu_limit =
        cpu_limit(fuzz, subject, boot_seconds + trial_full_seconds(&fuzz->runner) - cpu_before);
    return !search.is_over;
}

/* Returns the runs per CPU second of the subject's plans, or before the first, of all runs. */
static double plans_per_second(const struct search *search)
{
    const struct trial_runner *runner = &search->fuzz->runner;
    uint64_t runs = runner->runs - search->runs_before;
    return runs > 0 ? (double)runs / MAX(runner->cpu_seconds - search->cpu_before, CPU_MIN_SECONDS)
                    : (double)runner->runs / MAX(runner->cpu_seconds, CPU_MIN_SECONDS);
}

/* Returns how many of `count` plans one job may hold. Large jobs share more of a common prefix,
 * while small jobs keep all processors busy to the end. */
static uint32_t job_plans_max(const struct search *search, uint32_t count)
{
    const struct trial_runner *runner = &search->fuzz->runner;
    uint32_t parallel = runner->parallel > 0 ? runner->parallel : jobs_processors();
    double plans = (double)count / parallel;
    if (search->deadline > 0 && plan_kind(&search->subject->rules)->has_cheap_runs) {
        double left = search->deadline - campaign_seconds(search->fuzz);
        plans = MIN(plans, left / JOB_TIME_DIVISOR * (double)runner->runs /
                               MAX(runner->cpu_seconds, CPU_MIN_SECONDS));
    }
    if (search->fuzz->save != NULL) {
        plans = MIN(plans, SAVED_JOB_SECONDS * plans_per_second(search));
    }
    return (uint32_t)MAX(plans, 1);
}

static bool may_continue(const struct search *search)
{
    return !search->is_over && *search->fuzz->runner.signal == 0 &&
           !trial_is_overdue(&search->fuzz->runner);
}

/* Decides what runs in place of `*draft`, and starts a new generation when necessary. It returns a parent
 * to mutate, or else NULL, and may then have set `*draft` to a child of the archive. Only an urgent
 * child replaces a partition or a targeted fault, and nothing replaces a plan that others depend on. */
static const struct plan_parent *breed(struct search *search, const struct draft **draft)
{
    const struct draft *own = *draft;
    const bool keeps_archive = search->subject->rules.keeps_archive;
    if (!search->fuzz->options.mutates || !is_in_shard(search, own->number)) {
        return NULL;
    }
    if (search->next == search->generation_end) {
        search->generation_begin = search->next;
        search->generation_end +=
            keeps_archive ? begin_archive_generation(search) : begin_generation(search);
    }
    if (draft_informs_schedule(own) || draft_has(own, STRATEGY_IS_SYSTEMATIC)) {
        return NULL;
    }
    const uint64_t index = search->next - search->generation_begin;
    const bool is_random = own->step == DRAFT_FAULTS && own->strategy != &partition_strategy;
    if (!keeps_archive) {
        return is_random && search->parents[index].plan.count > 0 ? &search->parents[index] : NULL;
    }
    struct child *child = &search->children[index];
    if (child->branch.plan != NULL && (is_random || child->branch.is_urgent)) {
        child->draft = archive_child(&child->branch, own->number);
        *draft = &child->draft;
    }
    return NULL;
}

/* Turns a sketch of the subject into the draft's plan, or into a mutation of `parent` unless that is
 * NULL. */
static struct plan write_plan(const struct fuzz_subject *subject, struct sketch *sketch,
                              const struct draft *draft, const struct plan_parent *parent)
{
    if (parent != NULL) {
        return plan_write(sketch, &subject->worlds, &subject->rules, draft->number, parent);
    }
    struct scenario *scenario = NULL;
    const struct plan plan =
        planner_finish(planner_new(sketch, &subject->worlds, &subject->rules, draft), &scenario);
    scenario_free(scenario);
    return plan;
}

/* Writes the plan that --plan asks for into the subject's sketch, and ends the search. */
static void write_requested_plan(struct search *search, const struct draft *draft)
{
    const struct plan_parent *parent = breed(search, &draft);
    (void)write_plan(search->subject, &search->subject->sketch, draft, parent);
    search->is_over = true;
}

/* Returns whether the plan is left out because it would probably repeat a finding. */
static bool is_left_out(const struct search *search, const struct draft *draft,
                        const struct plan_parent *parent)
{
    if (!search->repeats.has_repeats || draft_informs_schedule(draft) || draft->is_always_run ||
        draft->text != NULL) {
        return false;
    }
    struct sketch copy = {.root = search->subject->sketch.root};
    copy.root = sketch_save(&copy);
    const struct plan plan = write_plan(search->subject, &copy, draft, parent);
    sketch_close(&copy);
    return server_repeats_leave_out(&search->repeats, search->subject->rules.seed, draft, &plan);
}

/* Runs drafts up to the end of the round or of the generation. Returns the number of drafts
 * consumed, including the skipped drafts of other shards. */
static uint32_t run_batch(struct search *search, const struct draft *const *drafts, uint32_t count)
{
    uint32_t consumed = 0;
    uint32_t size = 0;
    const uint64_t size_max = search->repeats.signatures != NULL
                                  ? MAX(LEARNING_BATCH_MIN, search->next / LEARNING_BATCH_DIVISOR)
                                  : UINT64_MAX;
    const sim_time first_fork = MIN(inputs_first_fork(&search->subject->rules.servers),
                                    first_given_fork(&search->fuzz->options));

    for (; consumed < count && search->next < MIN(search->count, search->turn_end); consumed++) {
        const struct draft *draft = drafts[consumed];
        bool in_shard = is_in_shard(search, draft->number);
        bool starts_generation =
            in_shard && search->fuzz->options.mutates && search->next == search->generation_end;
        if (draft->number == search->plan_to_print || (starts_generation && size > 0) ||
            size == size_max) {
            break;
        }

        const struct plan_parent *parent = breed(search, &draft);
        search->next += in_shard;
        if (in_shard && is_left_out(search, draft, parent)) {
            search->count += search->count < UINT64_MAX;
        } else if (in_shard ||
                   (draft_informs_schedule(draft) && search->fuzz->runner.run_script == NULL)) {
            search->draft_parents[size] = parent;
            search->drafts[size++] = draft;
        }
    }

    struct fuzz_subject *subject = search->subject;
    if (size > 0 && shares_booted_run(subject)) {
        save(search->fuzz);
        booted_park(&search->fuzz->runner, &subject->sketch, first_fork);
    }
    if (search->fuzz->runner.booted.run != NULL && search->fuzz->options.given_drafts == NULL) {
        guest_tracer_prepare(search->fuzz->runner.booted.run);
    }

    const struct trial_plans plans = {
        .worlds = &subject->worlds,
        .rules = &subject->rules,
        .drafts = search->drafts,
        .parents = search->draft_parents,
        .job_plans_max = job_plans_max(search, size),
        .never_stops_early = search->deadline == 0 && !search->fuzz->options.fail_fast,
    };
    if (size > 0 && search->fuzz->options.given_drafts == NULL) {
        parked_open(&search->fuzz->runner, &plans, subject->fault_free_seconds);
    }
    trial_run(&search->fuzz->runner, &(struct trial_batch){.sketch = &subject->sketch,
                                                           .count = size,
                                                           .plans = &plans,
                                                           .done = on_plan_done,
                                                           .context = search});

    if (consumed < count && drafts[consumed]->number == search->plan_to_print &&
        may_continue(search)) {
        write_requested_plan(search, drafts[consumed]);
    }
    return consumed;
}

static void open_search(struct search *search)
{
    struct fuzz_subject *subject = search->subject;
    bool needs_earlier_plans = search->plan_to_print == 0 || search->fuzz->options.mutates;
    search->schedule =
        schedule_new(&subject->rules, &subject->worlds,
                     needs_earlier_plans ? subject->tried->after + 1 : search->plan_to_print);
    search->drafts =
        (const struct draft **)checked_calloc(SCHEDULE_EPOCH, sizeof(const struct draft *));
    search->draft_parents = (const struct plan_parent **)checked_calloc(
        SCHEDULE_EPOCH, sizeof(const struct plan_parent *));
    search->round = search->fuzz->options.given_drafts;
    search->round_left = search->round != NULL ? (uint32_t)search->count : 0;
}

/* Runs the subject's plans in batches, up to the index `turn_end` or until the search has to stop. */
static void run_plans(struct search *search, uint64_t turn_end)
{
    search->turn_end = turn_end;
    set_cpu_deadline(search);
    while (search->next < MIN(search->count, turn_end) && may_continue(search)) {
        if (search->round_left == 0) {
            search->round = schedule_round(search->schedule, &search->round_left);
        }
        uint32_t consumed = run_batch(search, search->round, search->round_left);
        search->round += consumed;
        search->round_left -= consumed;
    }
}

static void close_search(struct search *search)
{
    parked_close(&search->fuzz->runner);
    free(search->children);
    schedule_free(search->schedule);
    server_repeats_close(&search->repeats);
    free((void *)search->drafts);
    free((void *)search->draft_parents);
    free(search->parents);
}

/* Returns the number of plans per scenario that this shard runs. */
static uint64_t shard_plan_count(const struct fuzz_options *options)
{
    uint64_t quotient = options->runs / options->shard_count;
    uint64_t remainder = options->runs % options->shard_count;
    return options->shard < remainder ? quotient + 1 : quotient;
}

/* Shrinks the subject's findings, and confirms them if requested. Returns the seconds spent,
 * which do not count against --for. */
static double conclude_findings(struct fuzz *fuzz, struct fuzz_subject *subject)
{
    double began = campaign_seconds(fuzz);
    fuzz->runner.deadline = fuzz->runner.cpu_deadline = 0;
    for (struct fuzz_finding *each = subject->findings; each != NULL; each = each->next) {
        save(fuzz); /* Shrinking may boot guests in this process. */
        fuzz->line.stage = fuzz->options.no_shrink ? FUZZ_RECORDING : FUZZ_SHRINKING;
        finding_conclude(fuzz, subject, each);
        if (fuzz->options.confirm && subject->scale.divisor > 1) {
            fuzz->line.stage = FUZZ_CONFIRMING;
            finding_confirm(fuzz, subject, each);
        }
    }
    booted_close(&fuzz->runner);
    return campaign_seconds(fuzz) - began;
}

/* Erases the status line, and passes the finished subject to `done` unless that is NULL. */
static void report_subject(struct fuzz *fuzz, const struct fuzz_subject *subject,
                           fuzz_subject_done *done)
{
    fuzz_status_line_erase(&fuzz->line);
    if (done != NULL) {
        done(fuzz, subject);
    }
}

/* Runs one turn of a subject that may spend `share_seconds` in all its turns, and returns whether
 * it needs another. */
static bool take_turn(struct search *search, double share_seconds, double end, bool is_alone)
{
    struct fuzz *fuzz = search->fuzz;
    struct fuzz_subject *subject = search->subject;
    const bool has_time_limit = fuzz->options.seconds > 0;
    const double now = campaign_seconds(fuzz);
    search->deadline = has_time_limit ? now + MAX(share_seconds - search->spent_seconds, 0) : 0;
    search->is_over |= has_time_limit && subject->plans > 0 && search->deadline <= now;
    search->grace_seconds = GRACE_SHARE * share_seconds;
    search->runs_before = fuzz->runner.runs;
    search->cpu_before = fuzz->runner.cpu_seconds;
    fuzz->runner.cpu_limit = subject->cpu_limit;
    fuzz->runner.recovery_ns = subject->rules.recovery_ns;
    fuzz->runner.deadline = has_time_limit && !fuzz->options.counts_cpu
                                ? MIN(search->deadline, end) + GRACE_SECONDS
                                : 0;
    fuzz->line.subject = subject;
    fuzz->line.stage = FUZZ_PLANS;
    if (!subject->is_under_way) {
        subject->is_under_way = true;
        open_search(search);
    }
    const uint64_t plans = MIN(MAX(search->next, TURN_PLANS_MIN), TURN_PLANS_MAX);
    const bool is_last = is_alone || plan_kind(&subject->rules)->shares_start;
    run_plans(search, is_last ? UINT64_MAX : search->next + plans);
    search->spent_seconds += campaign_seconds(fuzz) - now;
    return search->next < search->count && may_continue(search);
}

/* Returns whether the turn of `a` comes before that of `b`: it has had less of what is limited. */
static bool is_behind(const struct search *a, const struct search *b)
{
    return a->fuzz->options.seconds > 0 ? a->spent_seconds < b->spent_seconds : a->next < b->next;
}

/* Searches the `count` subjects that can be searched, until `end` if time is limited (Z8). */
static void search_in_turns(struct fuzz *fuzz, uint32_t count, double end, fuzz_subject_done *done)
{
    struct search *searches = arena_alloc(&fuzz->arena, count * sizeof *searches);
    uint32_t left = 0;
    for (struct fuzz_subject *subject = fuzz->subjects; subject != NULL; subject = subject->next) {
        if (subject->is_searched) {
            searches[left++] = (struct search){
                .fuzz = fuzz, .subject = subject, .count = shard_plan_count(&fuzz->options)};
        }
    }

    while (left > 0) {
        const double began = wall_clock_seconds();
        double seconds = MAX(end - campaign_seconds(fuzz), 0);
        struct search *search = NULL;
        for (struct search *each = searches; each < searches + count; each++) {
            if (!each->is_over) {
                seconds += each->spent_seconds;
                if (search == NULL || is_behind(each, search)) {
                    search = each;
                }
            }
        }
        SIM_ASSERT(search != NULL);

        struct fuzz_subject *subject = search->subject;
        search->is_over = !take_turn(search, seconds / left, end, left == 1);
        if (search->is_over) {
            left--;
            close_search(search);
            subject->is_under_way = false;
            subject->out_of_time = subject->plans == 0 && trial_is_overdue(&fuzz->runner);
            fuzz_counts_conclude(fuzz, subject);
            end += conclude_findings(fuzz, subject);
        }

        subject->wall_seconds += wall_clock_seconds() - began;
        if (search->is_over) {
            report_subject(fuzz, subject, done);
        }
    }
}

void fuzz_run(struct fuzz *fuzz, fuzz_subject_done *done)
{
    bool has_time_limit = fuzz->options.seconds > 0;
    bool interrupts_runs = has_time_limit && !fuzz->options.counts_cpu;
    double end = campaign_seconds(fuzz) + fuzz->options.seconds;
    uint32_t subjects_left = 0;
    fuzz->runner.arena = &fuzz->arena;
    fuzz->runner.on_progress = on_progress;
    fuzz->runner.progress_context = fuzz;
    fuzz->unfinished = true;
    save(fuzz);
    fuzz->runner.deadline = interrupts_runs ? end + GRACE_SECONDS : 0;
    for (struct fuzz_subject *subject = fuzz->subjects; subject != NULL; subject = subject->next) {
        const double began = campaign_seconds(fuzz);
        subject->is_searched = run_without_faults(fuzz, subject);
        subject->start_seconds = campaign_seconds(fuzz) - began;
        if (subject->is_searched) {
            subjects_left++;
        } else {
            booted_close(&fuzz->runner);
            finding_record_refusal(fuzz, subject);
            report_subject(fuzz, subject, done);
        }
    }
    search_in_turns(fuzz, subjects_left, end, done);
    fuzz->unfinished = false;
}

const char *fuzz_plan_text(struct fuzz *fuzz, uint64_t number)
{
    struct fuzz_subject *subject = fuzz->subjects;
    fuzz->runner.cpu_limit = fuzz->options.cpu_limit;
    struct search search = {
        .fuzz = fuzz, .subject = subject, .count = UINT64_MAX, .plan_to_print = number};
    double boot_seconds = 0;
    if (shares_booted_run(subject) && fuzz->options.cpu_limit <= 0) {
        /* As a comment, the line does no harm where both outputs go to one file. */
        fputs("# The servers first run without faults, and then the plans that this one depends "
              "on.\n",
              stderr);
        boot_seconds = booted_boot(&fuzz->runner, &subject->sketch, SIM_NEVER);
        x86_translator_learn_from_forks();
    }

    struct trial_verdict fault_free = measure_window(&search);
    if (fault_free.simulated_ns == 0) {
        terminal_complain("%s does not run to its end: %s", subject->name,
                          fault_free.failure.message);
        booted_close(&fuzz->runner);
        return NULL;
    }
    if (fuzz->options.mutates && !is_in_shard(&search, number)) {
        fprintf(stderr, "orrery: plan %" PRIu64 " belongs to another --shard or --resume\n",
                number);
        booted_close(&fuzz->runner);
        return NULL;
    }
    fuzz->runner.cpu_limit =
        cpu_limit(fuzz, subject, boot_seconds + trial_full_seconds(&fuzz->runner));
    open_search(&search);
    run_plans(&search, UINT64_MAX);
    close_search(&search);
    booted_close(&fuzz->runner);
    return *fuzz->runner.signal == 0 ? sketch_text(&subject->sketch) : NULL;
}
