/* search/fuzz/finding.c - writes the scenarios of a finding, with comments that explain them. */
#include "search/fuzz/finding.h"

#include "base/file_name.h"
#include "base/finding_files.h"
#include "base/host_folder.h"
#include "base/terminal.h"
#include "language/yaml/yaml_flow.h"
#include "search/campaign/artifact_folder.h"
#include "search/campaign/command_status.h"
#include "search/campaign/kept_captures.h"
#include "search/campaign/output_write.h"
#include "search/campaign/repeat_command.h"
#include "search/fuzz/plans/inputs.h"
#include "search/fuzz/regression/anchors.h"
#include "servers/flaky/suite_pauses.h"
#include "servers/trials/booted.h"
#include "servers/trials/shrink_losses.h"
#include "servers/trials/uncached.h"
#include "sim/basics.h"
#include "sim/durable_name.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* So many assertions that differ only in names and numbers are findings of their own. Any others
 * share one, because a program may put a value into each message. */
#define ALIKE_ASSERTIONS_MAX 8U
/* A finding is rated until the test of its fix would cost at most this many times as much. */
#define RATING_COST_FACTOR 5U

/* Returns whether this campaign already uses the folder for a finding or for unjudged plans. */
static bool is_folder_in_use(const struct fuzz *fuzz, const char *folder)
{
    for (const struct fuzz_subject *subject = fuzz->subjects; subject != NULL;
         subject = subject->next) {
        if (subject->unjudged_folder != NULL && strcmp(subject->unjudged_folder, folder) == 0) {
            return true;
        }
        for (const struct fuzz_finding *each = subject->findings; each != NULL; each = each->next) {
            if (each->folder != NULL && strcmp(each->folder, folder) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* Returns the next of the folders such as "findings/cluster-seed1-plan17", "...-plan17-2" and so on
 * that this campaign does not use yet. `*number` counts them, and begins at 0. */
static const char *next_folder(struct fuzz *fuzz, const struct fuzz_subject *subject,
                               const char *suffix, uint32_t *number)
{
    struct arena *arena = &fuzz->arena;
    const char *base = basename(subject->file);
    char sanitized[FILE_NAME_BYTES];
    const char *prefix = file_name_from(base, strcspn(base, "."), "", sanitized);
    if (subject->cell_number > 0) {
        prefix = arena_print(arena, "%s-cell%u", prefix, subject->cell_number);
    }
    const char *name = arena_print(arena, "%s/%s-seed%" PRIu64 "-%s", fuzz->options.artifacts,
                                   prefix, subject->rules.seed, suffix);

    const char *folder = NULL;
    while (folder == NULL || is_folder_in_use(fuzz, folder)) {
        ++*number;
        folder = *number == 1 ? name : arena_print(arena, "%s-%u", name, *number);
    }
    return folder;
}

/* Returns the last part of the name of the finding's folder. */
static const char *suffix_of(struct fuzz *fuzz, const struct fuzz_finding *finding)
{
    return finding->text != NULL ? arena_print(&fuzz->arena, "plan%" PRIu64, finding->plan)
                                 : "refused";
}

/* Writes the file `name` into the folder, and returns false if that has another file of the name. */
static bool keep_text(struct fuzz *fuzz, const char *folder, const char *name, const char *text)
{
    (void)durable_name_make_folder(folder, 0777); /* Writing the file reports an error. */
    const enum artifact_result result =
        artifact_keep_text(arena_print(&fuzz->arena, "%s/%s", folder, name), text);
    fuzz->write_failed |= result == ARTIFACT_FAILED;
    return result != ARTIFACT_DIFFERS;
}

/* Writes plan.yaml into the folder, and returns false if the folder belongs to another finding. */
static bool claim_folder(struct fuzz *fuzz, const char *folder, const char *plan)
{
    const bool has_plan = access(arena_print(&fuzz->arena, "%s/plan.yaml", folder), F_OK) == 0;
    return (has_plan || *host_folder_paths(&fuzz->arena, folder, "*") == NULL) &&
           keep_text(fuzz, folder, "plan.yaml", plan);
}

/* Returns the path of the file `name` in the finding's folder. */
static const char *path_in(struct fuzz *fuzz, const struct fuzz_finding *finding, const char *name)
{
    return arena_print(&fuzz->arena, "%s/%s", finding->folder, name);
}

/* Returns the command line for `options`, without a seed. The campaign's arena owns it. */
static const char *command_text(struct fuzz *fuzz, struct repeat_options options)
{
    options.no_seed = true;
    char *command = repeat_command_new(&options);
    const char *text = arena_copy(&fuzz->arena, command, strlen(command));
    free(command);
    return text;
}

/* Sets the finding's scenario file and the command that reproduces it. */
static void set_file(struct fuzz *fuzz, struct fuzz_finding *finding, struct repeat_options options)
{
    options.script_words = fuzz->runner.script_words;
    finding->file = options.file;
    finding->repeat = command_text(fuzz, options);
}

/* Sets the scenario that shows the finding, under a comment that ends with `notes`. */
static void set_scenario(struct fuzz *fuzz, struct fuzz_finding *finding, const char *notes,
                         const char *text)
{
    char time[QUANTITY_TEXT_BYTES];
    const char *onset_note = "";
    if (finding->verdict.failure.at != SIM_NEVER) {
        onset_note =
            arena_print(&fuzz->arena, "# It first shows at %s.\n",
                        quantity_print_rounded(QUANTITY_TIME, finding->verdict.failure.at, time));
    }
    finding->text = arena_print(&fuzz->arena, FINDING_FAILURE_LEAD "%s.\n%s%s%s",
                                finding->verdict.failure.message, onset_note, notes, text);
}

/* Returns whether `orrery test` can search near the finding: it is a failure of servers, and its file
 * alone repeats it. */
static bool has_neighbours(const struct fuzz *fuzz, const struct fuzz_finding *finding)
{
    const struct trial_verdict *verdict = &finding->verdict;
    return finding->has_causes && fuzz->runner.run_script == NULL && !verdict->crashed &&
           (verdict->status == COMMAND_FAILED || verdict->status == COMMAND_ORACLE);
}

/* Returns the finding's scenario as its file has it. */
static const char *saved_text(struct fuzz *fuzz, const struct fuzz_subject *subject,
                              const struct fuzz_finding *finding)
{
    const struct failure_parts parts = failure_split(finding->verdict.failure.signature);
    const struct statement statement = {
        .symptom = parts.symptom,
        .run = arena_print(&fuzz->arena, "%016" PRIx64, finding->verdict.run_hash),
        .judged = finding->rate.failed + finding->rate.passed,
        .failed = finding->rate.failed,
    };
    return statement_saved_text(&fuzz->arena, finding->text, &subject->origin,
                                fuzz->options.artifacts,
                                has_neighbours(fuzz, finding) ? statement : (struct statement){0});
}

/* Makes the scenario `name` in the finding's folder its file. */
static void choose_file(struct fuzz *fuzz, struct fuzz_finding *finding, const char *name)
{
    set_file(fuzz, finding, (struct repeat_options){.file = path_in(fuzz, finding, name)});
}

/* Returns whether two lists of kinds have a line in common. A missing or empty list fits any. */
static bool share_kind(const char *a, const char *b)
{
    if (a == NULL || b == NULL || a[0] == '\0' || b[0] == '\0') {
        return true;
    }
    for (const char *line = a; *line != '\0'; line += strspn(line, "\n")) {
        const size_t length = strcspn(line, "\n");
        if (memmem(b, strlen(b), line, length + 1) != NULL) {
            return true;
        }
        line += length;
    }
    return false;
}

static bool fits(const struct fuzz_finding *finding, const char *signature, const char *fault_kinds)
{
    return strcmp(finding->verdict.failure.signature, signature) == 0 &&
           share_kind(finding->fault_kinds, fault_kinds);
}

bool finding_covers(const struct fuzz_finding *finding, const struct failure *failure,
                    const char *fault_kinds, bool had_one_fault)
{
    const bool is_simpler =
        finding->fault_kinds != NULL && had_one_fault && !finding->had_one_fault;
    return fits(finding, failure->signature, fault_kinds) && !is_simpler &&
           finding->verdict.failure.is_own_effect == failure->is_own_effect;
}

const struct fuzz_finding *finding_named(const struct fuzz_subject *subject, const char *signature,
                                         const char *fault_kinds)
{
    const struct fuzz_finding *finding = subject->findings;
    while (finding != NULL && !fits(finding, signature, fault_kinds)) {
        finding = finding->next;
    }
    return finding;
}

void finding_add_plan(struct fuzz *fuzz, struct fuzz_finding *finding, uint64_t seed,
                      uint64_t number)
{
    struct fuzz_failed_plan **link = &finding->plans;
    while (*link != NULL &&
           ((*link)->seed != seed ? (*link)->seed > seed : (*link)->number > number)) {
        link = &(*link)->before;
    }
    struct fuzz_failed_plan *plan = arena_alloc(&fuzz->arena, sizeof *plan);
    *plan = (struct fuzz_failed_plan){*link, seed, number};
    *link = plan;
}

void finding_look_up(struct fuzz *fuzz, const struct fuzz_subject *subject,
                     struct fuzz_finding *finding)
{
    const struct failure *failure = &finding->verdict.failure;
    finding->known = test_baseline_knows(fuzz->options.baseline, subject->name, failure);
    finding->doubt = NULL;
    if (!finding->known) {
        const struct report_text doubt = test_baseline_doubt(fuzz->options.baseline, subject->name,
                                                             failure, TEST_BASELINE_THIS_SEARCH);
        finding->doubt = doubt.length > 0 ? arena_print(&fuzz->arena, "%s", doubt.bytes) : NULL;
    }
}

int finding_status(const struct fuzz_finding *finding)
{
    return finding->doubt != NULL ? COMMAND_UNKNOWN : finding->verdict.status;
}

void finding_add_distinction(struct report_text *text, const struct fuzz_finding *finding)
{
    const struct failure *failure = &finding->verdict.failure;
    const char *before = ": ";
    if (failure_told(failure).cause[0] != '\0') {
        report_add(text, ": %s", failure_told(failure).cause);
    } else if (failure->is_own_effect) {
        report_add(text, ": only the fault's own effect");
    }
    if (failure_told(failure).circumstance[0] != '\0') {
        report_add(text, ", %s", failure_told(failure).circumstance);
    }
    for (const char *line = finding->fault_kinds; line != NULL && *line != '\0'; before = ", ") {
        const size_t length = strcspn(line, "\n");
        report_add(text, "%s%.*s", before, (int)length, line);
        line += length + strspn(line + length, "\n");
    }
}

struct report_text finding_name(const struct fuzz_subject *subject,
                                const struct fuzz_finding *finding)
{
    const struct failure_parts parts = failure_told(&finding->verdict.failure);
    struct report_text name = {0};
    report_add(&name, "%s", parts.symptom);
    if (parts.cause[0] != '\0' || parts.circumstance[0] != '\0' ||
        finding_named(subject, finding->verdict.failure.signature, NULL) != finding) {
        finding_add_distinction(&name, finding);
    }
    return name;
}

void finding_add_precursor(struct fuzz *fuzz, struct fuzz_finding *finding, const char *signature,
                           uint64_t count)
{
    struct fuzz_precursor **link = &finding->precursors;
    while (*link != NULL && strcmp((*link)->signature, signature) != 0) {
        link = &(*link)->next;
    }
    if (*link == NULL) {
        *link = arena_alloc(&fuzz->arena, sizeof **link);
        (*link)->signature = arena_copy(&fuzz->arena, signature, strlen(signature));
    }
    (*link)->count += count;
}

/* Returns the finding of the precursor if it came first in every plan of `finding` and could lead
 * it, and otherwise NULL. */
static const struct fuzz_finding *constant_precursor(const struct fuzz_subject *subject,
                                                     const struct fuzz_finding *finding,
                                                     const struct fuzz_precursor *precursor)
{
    const struct fuzz_finding *earlier =
        precursor->count >= finding->count
            ? finding_named(subject, precursor->signature, finding->fault_kinds)
            : NULL;
    return earlier != NULL && (finding->known || !earlier->known) ? earlier : NULL;
}

static bool follows_any(const struct fuzz_subject *subject, const struct fuzz_finding *finding)
{
    for (const struct fuzz_precursor *each = finding->precursors; each != NULL; each = each->next) {
        if (constant_precursor(subject, finding, each) != NULL) {
            return true;
        }
    }
    return false;
}

const struct fuzz_finding *finding_leader(const struct fuzz_subject *subject,
                                          const struct fuzz_finding *finding)
{
    for (const struct fuzz_precursor *each = finding->precursors; each != NULL; each = each->next) {
        const struct fuzz_finding *earlier = constant_precursor(subject, finding, each);
        if (earlier != NULL && !follows_any(subject, earlier)) {
            return earlier;
        }
    }
    return NULL;
}

/* Gives a new assertion its general signature if the subject has too many like it. */
static void limit_alike(struct fuzz *fuzz, const struct fuzz_subject *subject,
                        struct failure *failure)
{
    uint32_t alike = 0;
    for (const struct fuzz_finding *each = subject->findings; each != NULL; each = each->next) {
        alike += failure_matches(&each->verdict.failure, failure->general_signature);
    }
    if (alike >= ALIKE_ASSERTIONS_MAX && finding_named(subject, failure->signature, NULL) == NULL &&
        !test_baseline_knows(fuzz->options.baseline, subject->name, failure)) {
        failure_sign(failure, failure->general_signature, "");
        failure->general_signature[0] = '\0';
    }
}

/* Returns the sketch's injected items as YAML, one per line. */
static const char *item_lines(struct arena *arena, const struct sketch *sketch)
{
    const struct yaml_node *schedule = sketch_schedule(sketch);
    const char *lines =
        schedule != NULL ? arena_print(arena, "%s\n", yaml_flow_text(arena, schedule)) : "";
    for (const struct yaml_node *item = sketch_injected(sketch); item != NULL; item = item->next) {
        lines = arena_print(arena, "%s%s\n", lines, yaml_flow_text(arena, item));
    }
    return lines;
}

static uint32_t count_faults(const struct trial *trial)
{
    return trial->plan.count + (trial->verdict.ending.is_of_servers ? trial->plan.ending_items : 0);
}

/* Returns the list link that points to the subject's finding for the failure in `verdict`, or the NULL link at
 * the end of the list. */
static struct fuzz_finding **link_to(struct fuzz_subject *subject, const struct trial *trial,
                                     const struct trial_verdict *verdict)
{
    struct fuzz_finding **link = &subject->findings;
    while (*link != NULL && !finding_covers(*link, &verdict->failure, verdict->fault_kinds,
                                            count_faults(trial) == 1)) {
        link = &(*link)->next;
    }
    return link;
}

/* Appends a finding for one failure of the trial, which `verdict` has, and writes its plan.yaml. */
static struct fuzz_finding *add_finding(struct fuzz *fuzz, struct fuzz_subject *subject,
                                        uint64_t plan, const struct trial *trial,
                                        const struct trial_verdict *verdict)
{
    struct fuzz_finding *finding = arena_alloc(&fuzz->arena, sizeof *finding);
    *link_to(subject, trial, verdict) = finding;
    *finding = (struct fuzz_finding){
        .verdict = *verdict,
        .plan = plan,
        .seed = subject->rules.seed,
        .picks = trial->plan.picks,
        .last_plan = plan,
        .count = 1,
        .faults = count_faults(trial),
        .injected = trial->plan.count + trial->plan.input_items + trial->plan.ending_items,
        .has_causes = plan_kind(&subject->rules)->tests_guests,
    };
    finding_look_up(fuzz, subject, finding);
    if (failure_is_silent(&verdict->failure) && verdict->fault_kinds[0] != '\0') {
        finding->fault_kinds = arena_print(&fuzz->arena, "%s", verdict->fault_kinds);
        finding->had_one_fault = finding->faults == 1;
    }
    test_baseline_recall_cause(fuzz->options.baseline, subject->name, &finding->verdict.failure);

    if (trial->text == NULL) {
        set_file(fuzz, finding,
                 (struct repeat_options){.file = subject->file,
                                         .cell = subject->cell,
                                         .set = fuzz->options.load.set,
                                         .set_count = fuzz->options.load.set_count});
        return finding;
    }

    struct sketch sketch;
    sketch_from_text(&sketch, trial->text, finding->injected);
    finding->items = item_lines(&fuzz->arena, &sketch);
    sketch_close(&sketch);

    set_scenario(fuzz, finding, "", trial->text);
    (void)durable_name_make_folder(fuzz->options.artifacts,
                                   0777); /* The text depends on its place. */
    const char *text = saved_text(fuzz, subject, finding);
    uint32_t number = 0;
    do {
        finding->folder = next_folder(fuzz, subject, suffix_of(fuzz, finding), &number);
    } while (!claim_folder(fuzz, finding->folder, text));
    choose_file(fuzz, finding, "plan.yaml");
    return finding;
}

/* Notes the failures before `cursor` in the trial as precursors of the finding. What also fails
 * without faults says nothing about a plan. */
static void add_precursors(struct fuzz *fuzz, const struct fuzz_subject *subject,
                           struct fuzz_finding *finding, const struct trial *trial, uint32_t cursor)
{
    struct trial_verdict verdict;
    for (uint32_t at = 0; trial_next_failure(trial, &at, &verdict) && at < cursor;) {
        const struct fuzz_finding *earlier =
            finding_named(subject, verdict.failure.signature, verdict.fault_kinds);
        if (earlier != NULL && !verdict.failure.repeats_crash &&
            (earlier->plan > 0 || finding->last_plan == 0)) {
            finding_add_precursor(fuzz, finding, verdict.failure.signature, 1);
        }
    }
}

/* Returns whether the finding is a test that fails even without pauses (suite_pauses.h, U3). */
static bool always_fails(const struct fuzz_subject *subject, const struct fuzz_finding *finding)
{
    return subject->rules.only_pauses && finding->plan == 0 &&
           suite_pauses_is_test(&finding->verdict.failure);
}

struct finding_news finding_record(struct fuzz *fuzz, struct fuzz_subject *subject, uint64_t plan,
                                   const struct trial *trial)
{
    struct finding_news news = {0};
    struct trial_verdict verdict;
    bool has_new = false;
    for (uint32_t cursor = 0; trial_next_failure(trial, &cursor, &verdict);) {
        if (verdict.failure.repeats_crash || !failure_counts(&verdict.failure, has_new)) {
            continue;
        }
        if (!subject->rules.only_pauses) {
            limit_alike(fuzz, subject, &verdict.failure);
        }
        struct fuzz_finding *finding = *link_to(subject, trial, &verdict);
        const bool is_counted = finding != NULL && finding->last_plan == plan;
        if (finding == NULL) {
            finding = add_finding(fuzz, subject, plan, trial, &verdict);
            news.has_first = true;
            fuzz_status_line_announce(&fuzz->line, finding);
        } else if (!is_counted && finding->last_plan == 0) {
            finding->precursors = NULL; /* The first plan replaces the run without faults. */
        } else if (!is_counted) {
            finding->count++;
        }
        finding->last_plan = plan;
        if (!is_counted && plan > 0 && finding->has_causes) {
            finding_add_plan(fuzz, finding, subject->rules.seed, plan);
        }
        if (!is_counted) {
            add_precursors(fuzz, subject, finding, trial, cursor);
        }
        has_new |= !finding->known;
        news.has_unknown |= !finding->known && !always_fails(subject, finding);
    }
    return news;
}

const char *finding_keep_unjudged(struct fuzz *fuzz, struct fuzz_subject *subject, const char *kind,
                                  const char *text)
{
    /* The first example chooses a folder in which it has its plain name. */
    const char *name = arena_print(&fuzz->arena, "%s.yaml", kind);
    for (uint32_t number = 0; subject->unjudged_folder == NULL;) {
        const char *folder = next_folder(fuzz, subject, "unjudged", &number);
        if (keep_text(fuzz, folder, name, text)) {
            subject->unjudged_folder = folder;
            return arena_print(&fuzz->arena, "%s/%s", folder, name);
        }
    }
    for (uint32_t number = 2; !keep_text(fuzz, subject->unjudged_folder, name, text); number++) {
        name = arena_print(&fuzz->arena, "%s-%u.yaml", kind, number);
    }
    return arena_print(&fuzz->arena, "%s/%s", subject->unjudged_folder, name);
}

/* The files of a finding on their way into its folder (artifact_folder.h). */
struct conclusion {
    struct artifact_draft draft;
    bool is_open;
    const char *file;            /* The name of the scenario that shows the finding, or NULL. */
    const char *passing;         /* The scenario of passing.orr, or NULL. */
    struct trial_batch recorded; /* The run of run.orr. Without one, its sketch is NULL. */
    bool lacks_scenario, lacks_output; /* One could not be written. */
};

static void open_conclusion(struct fuzz *fuzz, struct conclusion *conclusion, const char *file)
{
    *conclusion = (struct conclusion){.file = file};
    conclusion->is_open = artifact_draft_open(&conclusion->draft, fuzz->options.artifacts);
    conclusion->lacks_scenario = !conclusion->is_open;
}

static const char *path_in_draft(struct fuzz *fuzz, const struct conclusion *conclusion,
                                 const char *name)
{
    return arena_print(&fuzz->arena, "%s/%s", conclusion->draft.path, name);
}

static void write_scenario(struct fuzz *fuzz, struct conclusion *conclusion, const char *name,
                           const char *text)
{
    conclusion->lacks_scenario = conclusion->lacks_scenario ||
                                 !output_write_text(path_in_draft(fuzz, conclusion, name), text);
}

/* Runs a batch that writes into the draft, and notes whether its files are whole. */
static struct trial_verdict run_into_draft(struct fuzz *fuzz, struct conclusion *conclusion,
                                           const struct trial_batch *batch)
{
    const struct trial_verdict verdict = trial_run(&fuzz->runner, batch);
    const bool has_failed = verdict.has_lost_output || verdict.status == COMMAND_WRONG_INPUT;
    fuzz->write_failed |= verdict.has_lost_output;
    conclusion->lacks_output |= has_failed || *fuzz->runner.signal != 0;
    return verdict;
}

/* Runs the plan that passes, if there is one, to record passing.orr. */
static void record_passing(struct fuzz *fuzz, struct conclusion *conclusion)
{
    if (conclusion->passing == NULL || !conclusion->is_open) {
        return;
    }
    struct sketch sketch;
    sketch_from_text(&sketch, conclusion->passing, 0);
    const struct trial_batch batch = {
        .sketch = &sketch, .count = 1, .record = path_in_draft(fuzz, conclusion, "passing.orr")};
    (void)run_into_draft(fuzz, conclusion, &batch);
    sketch_close(&sketch);
}

/* Updates the finding with the result of shrinking. Writes passing.yaml and its recording if a
 * similar plan passes. */
static void take_minimal(struct fuzz *fuzz, const struct fuzz_subject *subject,
                         struct conclusion *conclusion, struct fuzz_finding *finding,
                         struct sketch *sketch, const struct shrink_result *result)
{
    const char *notes = result->removal_notes;
    if (!result->complete) {
        notes = "# Shrinking was stopped early, so a simpler scenario may fail too.\n";
    } else if (sketch->injected == 0) {
        notes = "# It needs none of the injected faults.\n";
    } else if (result->passing != NULL) {
        notes = arena_print(&sketch->arena, "%s# In the nearest plan that passes, %s.\n", notes,
                            result->difference);
        conclusion->passing =
            arena_print(&fuzz->arena, FINDING_PASSING_LEAD ", except that %s.\n%s",
                        result->difference, result->passing);
        write_scenario(fuzz, conclusion, "passing.yaml",
                       statement_saved_text(&fuzz->arena, conclusion->passing, &subject->origin,
                                            fuzz->options.artifacts, (struct statement){0}));
        record_passing(fuzz, conclusion);
    }

    const struct failure found = finding->verdict.failure;
    finding->verdict = result->verdict;
    memcpy(finding->verdict.failure.signature, found.signature, sizeof found.signature);
    memcpy(finding->verdict.failure.general_signature, found.general_signature,
           sizeof found.general_signature);

    finding->faults = finding->injected = sketch->injected;
    for (const struct yaml_node *item = sketch_injected(sketch); item != NULL; item = item->next) {
        if (yaml_tree_get(item, "checkup") != NULL || yaml_tree_get(item, "stop") != NULL ||
            shrink_losses_added(item) || inputs_is_item(item)) {
            finding->faults--;
        }
    }

    finding->minimal = result->complete;
    finding->items = item_lines(&fuzz->arena, sketch);
    set_scenario(fuzz, finding, notes, sketch_text(sketch));
}

/* A run that looks for the failure of a finding. */
struct rerun {
    const struct fuzz_finding *finding;
    bool has_failure;
    struct trial_verdict verdict; /* The verdict for that failure, if the run has it. */
};

static bool look_for_failure(void *context, uint32_t index, const struct trial *trial)
{
    (void)index;
    struct rerun *rerun = context;
    rerun->has_failure =
        trial_find_failure(trial, rerun->finding->verdict.failure.signature, &rerun->verdict);
    return true;
}

/* Runs the sketch from time 0, which writes its recording, reports and log into the
 * draft. `verdict` is that of the same scenario, and gets the time at which the failure began.
 * Returns the new run's verdict. */
static struct trial_verdict record_run(struct fuzz *fuzz, const struct fuzz_subject *subject,
                                       struct conclusion *conclusion, struct fuzz_finding *finding,
                                       struct sketch *sketch, struct trial_verdict *verdict)
{
    struct rerun found = {.finding = finding};
    conclusion->recorded = (struct trial_batch){
        .sketch = sketch,
        .count = 1,
        .artifacts = conclusion->is_open ? conclusion->draft.path : NULL,
        .finding = arena_print(&fuzz->arena, "%s", verdict->failure.signature),
        .moments = kept_captures_with_failure(verdict->moments, verdict->failure.at),
        .repeat = finding->repeat};
    struct trial_batch batch = conclusion->recorded;
    batch.done = look_for_failure;
    batch.context = &found;
    booted_close(&fuzz->runner);
    const struct trial_verdict rerun = run_into_draft(fuzz, conclusion, &batch);
    if (found.has_failure && found.verdict.failure.onset > 0 && verdict->failure.at == SIM_NEVER) {
        verdict->failure.at = found.verdict.failure.onset;
    }
    if (plan_kind(&subject->rules)->tests_guests && rerun.simulated_ns > 0 &&
        rerun.run_hash != verdict->run_hash) {
        terminal_complain("%s: its run differs from the one that failed; was an image rebuilt?",
                          finding->file);
    }
    return rerun;
}

/* Gives the finding the next folder that has no other scenarios. The reports name their folder, so
 * the draft is recorded again. */
static void change_folder(struct fuzz *fuzz, const struct fuzz_subject *subject,
                          struct conclusion *conclusion, struct fuzz_finding *finding,
                          uint32_t *number)
{
    do {
        finding->folder = next_folder(fuzz, subject, suffix_of(fuzz, finding), number);
    } while (!artifact_draft_has_scenarios_of(&conclusion->draft, finding->folder));
    if (conclusion->file == NULL) {
        return;
    }

    choose_file(fuzz, finding, conclusion->file);
    if (conclusion->recorded.sketch != NULL && !conclusion->lacks_output) {
        artifact_draft_drop_outputs(&conclusion->draft);
        conclusion->recorded.repeat = finding->repeat;
        booted_close(&fuzz->runner);
        (void)run_into_draft(fuzz, conclusion, &conclusion->recorded);
        record_passing(fuzz, conclusion);
    }
}

/* Moves the draft into the finding's folder, or into another one if that holds something else by now.
 * Closes the conclusion, and returns whether the folder has the outputs of the recorded run. */
static bool close_conclusion(struct fuzz *fuzz, const struct fuzz_subject *subject,
                             struct conclusion *conclusion, struct fuzz_finding *finding)
{
    const char *first_folder = finding->folder;
    enum artifact_result result = conclusion->lacks_scenario ? ARTIFACT_FAILED : ARTIFACT_DIFFERS;
    for (uint32_t number = 0; result == ARTIFACT_DIFFERS;) {
        if (conclusion->lacks_output) {
            artifact_draft_drop_outputs(&conclusion->draft);
        }
        if (conclusion->lacks_output && conclusion->file == NULL) {
            break; /* The draft is empty. */
        }
        result = artifact_draft_move(&conclusion->draft, finding->folder);
        if (result == ARTIFACT_DIFFERS) {
            change_folder(fuzz, subject, conclusion, finding, &number);
        }
    }
    artifact_draft_close(&conclusion->draft);
    fuzz->write_failed |= result == ARTIFACT_FAILED;

    if (result != ARTIFACT_KEPT) { /* All that is sure to be there is the plan. */
        finding->folder = conclusion->file != NULL ? first_folder : NULL;
        if (conclusion->file != NULL) {
            choose_file(fuzz, finding, "plan.yaml");
        }
        return false;
    }
    if (conclusion->recorded.sketch == NULL || conclusion->lacks_output) {
        return false;
    }
    finding->explain =
        command_text(fuzz, (struct repeat_options){.command = "explain", .file = finding->folder});
    return true;
}

/* Counts the failing neighbours of the finding's scenario. */
static void rate_finding(struct fuzz *fuzz, struct fuzz_finding *finding)
{
    const struct failure_parts parts = failure_split(finding->verdict.failure.signature);
    finding->rate = survey_run(&fuzz->runner, finding->text,
                               (struct survey_goal){parts.symptom, fuzz->options.neighbours_max,
                                                    .cost_factor = RATING_COST_FACTOR});
}

/* Shrinks the sketch, and makes the result the finding's scenario. */
static void shrink_finding(struct fuzz *fuzz, const struct fuzz_subject *subject,
                           struct fuzz_finding *finding, struct sketch *sketch)
{
    const char *plan = saved_text(fuzz, subject, finding);
    struct shrink_result result;
    if (fuzz->options.shrink_pauses == NULL ||
        !fuzz->options.shrink_pauses(&fuzz->runner, sketch, finding, &result)) {
        result = shrink(&fuzz->runner, sketch, &subject->worlds, finding->picks, &finding->verdict,
                        &subject->rules);
        shrink_losses(&fuzz->runner, sketch, &result);
    }
    booted_close(&fuzz->runner); /* Anchors and recordings need runs from time 0. */
    if (has_neighbours(fuzz, finding)) {
        (void)anchors_add(&fuzz->runner, sketch, &result.verdict);
    }

    struct conclusion conclusion;
    open_conclusion(fuzz, &conclusion, "minimal.yaml");
    write_scenario(fuzz, &conclusion, "plan.yaml", plan);
    choose_file(fuzz, finding, conclusion.file);
    if (!result.verdict.timed_out) {
        const struct trial_verdict recorded =
            record_run(fuzz, subject, &conclusion, finding, sketch, &result.verdict);
        if (uncached_finds_defect(&fuzz->runner, sketch, finding->file, &recorded,
                                  &result.verdict)) {
            finding->verdict = result.verdict;
            finding->precursors = NULL;
            finding->doubt = NULL;
        }
    }
    take_minimal(fuzz, subject, &conclusion, finding, sketch, &result);
    if (has_neighbours(fuzz, finding)) {
        rate_finding(fuzz, finding);
    }
    write_scenario(fuzz, &conclusion, conclusion.file, saved_text(fuzz, subject, finding));
    (void)close_conclusion(fuzz, subject, &conclusion, finding);

    /* An entry may have only the tested cause. A search that the finding has stopped must not pass. */
    if (finding->verdict.failure.is_cause_cleared && !fuzz->options.fail_fast) {
        finding_look_up(fuzz, subject, finding);
    }
}

/* Records the finding as it was found, and returns whether its folder has the outputs of that run. */
static bool record_plan(struct fuzz *fuzz, const struct fuzz_subject *subject,
                        struct fuzz_finding *finding, struct sketch *sketch)
{
    struct conclusion conclusion;
    open_conclusion(fuzz, &conclusion, finding->text != NULL ? "plan.yaml" : NULL);
    if (conclusion.file != NULL) {
        write_scenario(fuzz, &conclusion, conclusion.file, saved_text(fuzz, subject, finding));
    }
    (void)record_run(fuzz, subject, &conclusion, finding, sketch, &finding->verdict);
    return close_conclusion(fuzz, subject, &conclusion, finding);
}

void finding_conclude(struct fuzz *fuzz, const struct fuzz_subject *subject,
                      struct fuzz_finding *finding)
{
    if (finding->text == NULL || finding->verdict.status == COMMAND_WRONG_INPUT || finding->known ||
        always_fails(subject, finding) || *fuzz->runner.signal != 0) {
        return;
    }
    struct sketch sketch;
    sketch_from_text(&sketch, finding->text, finding->injected);
    if (!fuzz->options.no_shrink) {
        shrink_finding(fuzz, subject, finding, &sketch);
    } else if ((fuzz->options.has_players || !plan_kind(&subject->rules)->has_cheap_runs) &&
               !finding->verdict.timed_out &&
               access(path_in(fuzz, finding, "minimal.yaml"), F_OK) != 0) {
        /* Where an earlier campaign has shrunk the same plan, its recording and reports stay. */
        (void)record_plan(fuzz, subject, finding, &sketch);
    }
    sketch_close(&sketch);
}

void finding_record_refusal(struct fuzz *fuzz, struct fuzz_subject *subject)
{
    struct fuzz_finding *finding = subject->findings;
    while (finding != NULL && finding->known) {
        finding = finding->next;
    }
    if (finding == NULL || !finding->has_causes || finding->verdict.simulated_ns == 0 ||
        *fuzz->runner.signal != 0 || trial_is_overdue(&fuzz->runner)) {
        return;
    }

    struct sketch sketch;
    sketch_from_text(&sketch, finding->text != NULL ? finding->text : sketch_text(&subject->sketch),
                     finding->injected);
    if (finding->folder == NULL) {
        finding->folder = next_folder(fuzz, subject, suffix_of(fuzz, finding), &(uint32_t){0});
    }
    if (record_plan(fuzz, subject, finding, &sketch)) {
        finding->log = path_in(fuzz, finding, "guests.log");
    }
    sketch_close(&sketch);
}

void finding_confirm(struct fuzz *fuzz, const struct fuzz_subject *subject,
                     struct fuzz_finding *finding)
{
    if (finding->text == NULL || finding->known || *fuzz->runner.signal != 0) {
        return;
    }
    struct sketch sketch;
    sketch_from_text(&sketch, finding->text, finding->injected);
    sketch_set(&sketch, "scale", "1");
    booted_close(&fuzz->runner);
    fuzz->runner.cpu_limit = subject->cpu_limit * (double)subject->scale.divisor;
    struct rerun found = {.finding = finding};
    const struct trial_batch batch = {
        .sketch = &sketch, .count = 1, .done = look_for_failure, .context = &found};
    const struct trial_verdict verdict = trial_run(&fuzz->runner, &batch);
    fuzz->runner.cpu_limit = subject->cpu_limit;
    sketch_close(&sketch);
    if (found.has_failure) {
        finding->full_size = "confirmed";
    } else if (trial_failed(&verdict)) {
        finding->full_size =
            arena_print(&fuzz->arena, "not confirmed; instead %s", verdict.failure.message);
    } else if (verdict.status == COMMAND_HELD) {
        finding->full_size = "not confirmed; it passes";
    } else {
        finding->full_size = "not confirmed; it has no verdict";
    }
}
