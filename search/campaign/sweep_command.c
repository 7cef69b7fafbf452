#include "search/campaign/sweep_command.h"

#include "base/json_output.h"
#include "base/report_text.h"
#include "base/terminal.h"
#include "checks/verdict/caveat.h"
#include "report/caveats/exact_run.h"
#include "report/caveats/report_caveats.h"
#include "report/caveats/scale_note.h"
#include "search/campaign/cell_columns.h"
#include "search/campaign/command_results.h"
#include "search/campaign/jobs.h"
#include "search/campaign/output_write.h"
#include "search/campaign/run_summary.h"
#include "search/campaign/sweep.h"
#include "search/campaign/sweep_shares.h"
#include "sim/assert.h"
#include "testbed/run/run_auto.h"

#include <jansson.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#define STATUSES 6

static const char idle_text[] = "the fault of the sweep affected nothing at any point";
static const char unexposed_text[] = "the fault of the sweep missed the workload at each point";

/* Outcomes of one sort: what was struck, and what came of it. */
struct group {
    const struct sweep_outcome *first;
    uint64_t count;
};

struct table {
    const char *miss; /* How the fault has missed at all points, or NULL. */
    const struct sweep_command *command;
    uint32_t workers;
    struct sweep_outcome
        *outcomes; /* in the order of points, when all are there; the run without the fault first */
    uint64_t count;
    struct group *groups; /* in the order of their first points */
    uint32_t group_count;
    uint64_t of_status[STATUSES];
    /* One for the run without the fault, one for each group, and one if there is no point. */
    struct command_results results;
    char hash[17];
};

/* ---- running ------------------------------------------------------------------------------------------------------------------ */

/* A command whose scale is settled. Each process of a sweep settles it alike. */
struct settled {
    struct sweep_command command;
    struct run_options run;
    struct run_auto exact;
};

/* Returns whether `scale: auto` has made the sweep exact. */
static bool settle(struct settled *settled, const struct sweep_command *command)
{
    *settled = (struct settled){.command = *command, .run = *command->run};
    settled->command.run = &settled->run;
    settled->run.repeat = command->repeat;
    const bool is_exact = run_auto_settle(&settled->exact, &settled->run);
    settled->command.repeat = settled->run.repeat;
    return is_exact;
}

static void hand_over(void *context, const struct sweep_outcome *outcome)
{
    fwrite(outcome, sizeof *outcome, 1, context);
}

int sweep_command_share(const struct sweep_command *command, uint32_t share, uint32_t shares,
                        FILE *out)
{
    char why[512];
    uint64_t points = 0;
    struct settled settled;
    (void)settle(&settled, command);
    const struct sweep_options options = {
        .run = &settled.run,
        .share = share,
        .shares = shares,
        .outcome = hand_over,
        .context = out,
    };
    const bool good = sweep_run(&options, &points, why, sizeof why);
    if (!good) {
        terminal_complain("%s", why);
    }
    run_auto_close(&settled.exact);
    return good ? SWEEP_SHARE_DONE : COMMAND_WRONG_INPUT;
}

struct workers {
    const struct table *table;
    struct sweep_shares *shares;
};

static int work(void *context, uint32_t index, FILE *out)
{
    const struct table *table = ((const struct workers *)context)->table;
    return sweep_command_share(table->command, index, table->workers, out);
}

static bool take(void *context, uint32_t index, const struct job_end *end)
{
    struct sweep_shares *shares = ((const struct workers *)context)->shares;
    (void)index;
    fputs(end->said, stderr);
    (void)sweep_shares_take(shares, end);
    return !shares->other;
}

/* ---- sorting ------------------------------------------------------------------------------------------------------------------ */

static int by_point(const void *a, const void *b)
{
    uint64_t x = ((const struct sweep_outcome *)a)->point;
    uint64_t y = ((const struct sweep_outcome *)b)->point;
    return x < y ? -1 : x > y;
}

static bool is_same_sort(const struct sweep_outcome *a, const struct sweep_outcome *b)
{
    return a->status == b->status && strcmp(a->what, b->what) == 0 &&
           strcmp(a->failed, b->failed) == 0;
}

static void add_to_group(struct table *table, const struct sweep_outcome *outcome)
{
    for (uint32_t i = 0; i < table->group_count; i++) {
        if (is_same_sort(table->groups[i].first, outcome)) {
            table->groups[i].count++;
            return;
        }
    }
    table->groups = realloc(table->groups, (table->group_count + 1) * sizeof *table->groups);
    SIM_ASSERT(table->groups != NULL);
    table->groups[table->group_count++] = (struct group){outcome, 1};
}

static void add_result(struct table *table, const struct sweep_outcome *outcome, uint64_t count)
{
    struct report_text name = {0}, reason = {0};
    if (outcome->point == 0) {
        report_add(&name, "without the fault");
    } else {
        report_add(&name, "at point %llu (%s)", (unsigned long long)outcome->point, outcome->what);
    }
    report_add(&reason, "%s%s%s", outcome->failed, outcome->actual[0] != 0 ? ": " : "",
               outcome->actual);
    const struct verdict_result result = {
        .kind = VERDICT_RUN, .is_evidence = outcome->point > 0, .seen = count};
    command_results_require(&table->results, result, outcome->status, name.bytes, reason.bytes);
}

/* Adds each caveat with the first point that had it. That run has already weighed it. */
static void add_caveats(struct table *table)
{
    for (const struct sweep_outcome *each = table->outcomes; each < table->outcomes + table->count;
         each++) {
        if (each->caveat[0] == '\0') {
            continue;
        }
        const char *slash = strchr(each->caveat, '/');
        struct report_text clause = {0};
        if (each->point > 0) {
            report_add(&clause, "at point %llu ", (unsigned long long)each->point);
        }
        report_add(&clause, "%s", each->caveat_clause);
        struct verdict_list *list = &table->results.list;
        const uint32_t index = list->count;
        caveat_add(list, caveat_kind_of(each->caveat), slash != NULL ? slash + 1 : "",
                   clause.bytes);
        if (index < list->count) {
            caveat_enforce(&list->items[index], (enum caveat_class)each->caveat_class);
        }
    }
}

/* A fault may well miss at some points. It gives a caveat only if it has missed at all of them. */
static void add_idle_fault(struct table *table)
{
    bool is_idle = table->group_count > 0;
    bool has_missed = is_idle;
    for (uint64_t i = 0; i < table->count; i++) {
        is_idle &= table->outcomes[i].is_idle;
        has_missed &= table->outcomes[i].is_idle || table->outcomes[i].misses_workloads;
    }
    if (has_missed) {
        table->miss = is_idle ? idle_text : unexposed_text;
        caveat_add(&table->results.list, is_idle ? CAVEAT_IDLE_FAULT : CAVEAT_UNEXPOSED, "",
                   table->miss);
        caveats_weigh(&table->results.list, table->command->run->scenario, false);
    }
}

static void add_results(struct table *table)
{
    if (table->count > 0 && table->outcomes[0].point == 0) {
        add_result(table, &table->outcomes[0], 1);
    }
    for (uint32_t i = 0; i < table->group_count; i++) {
        add_result(table, table->groups[i].first, table->groups[i].count);
    }
    if (table->group_count == 0) {
        command_results_require(&table->results, (struct verdict_result){.kind = VERDICT_SEARCH},
                                COMMAND_UNKNOWN, "", "the sweep found no point");
    }
}

/* Takes the outcomes of all shares. */
static void sort_out(struct table *table, const char *outcomes, size_t length)
{
    struct run_hash hash = RUN_HASH_START;
    SIM_ASSERT(length % sizeof *table->outcomes == 0);
    table->count = length / sizeof *table->outcomes;
    table->outcomes = malloc(length + 1);
    SIM_ASSERT(table->outcomes != NULL);
    memcpy(table->outcomes, outcomes, length);
    qsort(table->outcomes, table->count, sizeof *table->outcomes, by_point);
    for (uint64_t i = 0; i < table->count; i++) {
        const struct sweep_outcome *outcome = &table->outcomes[i];
        run_hash_fold(&hash, outcome->point, strtoull(outcome->hash, NULL, 16));
        SIM_ASSERT(outcome->status >= 0 && outcome->status < STATUSES);
        if (outcome->point > 0) {
            table->of_status[outcome->status]++;
            add_to_group(table, outcome);
        }
    }
    run_hash_text(&hash, table->hash);
    add_results(table);
    add_caveats(table);
    add_idle_fault(table);
}

/* ---- the table ---------------------------------------------------------------------------------------------------------------- */

static const char *word_of(int status)
{
    static const char *const words[STATUSES] = {"held",   "failed",  "wrong input",
                                                "defect", "unknown", "oracle"};
    return words[status];
}

static uint64_t points_of(const struct table *table)
{
    return table->count > 0 ? table->count - 1 : 0;
}

/* All points at which the same was struck, whatever came of it: the rows of the table. */
static void print_rows(const struct table *table, FILE *out)
{
    static const int columns[] = {COMMAND_HELD, COMMAND_FAILED, COMMAND_ORACLE, COMMAND_UNKNOWN,
                                  COMMAND_DEFECT};
    int width = (int)strlen("struck");
    for (uint32_t i = 0; i < table->group_count; i++) {
        int length = (int)strlen(table->groups[i].first->what);
        width = length > width ? length : width;
    }
    fprintf(out, "%-*s  %8s", width, "struck", "points");
    for (size_t c = 0; c < sizeof columns / sizeof *columns; c++) {
        if (table->of_status[columns[c]] > 0) {
            fprintf(out, "  %7s", word_of(columns[c]));
        }
    }
    fprintf(out, "  the first\n");
    for (uint32_t i = 0; i < table->group_count; i++) {
        const struct sweep_outcome *first = table->groups[i].first;
        uint64_t counts[STATUSES] = {0}, all = 0;
        bool again = false;
        for (uint32_t j = 0; j < table->group_count; j++) {
            if (strcmp(table->groups[j].first->what, first->what) == 0) {
                again = again || j < i;
                counts[table->groups[j].first->status] += table->groups[j].count;
                all += table->groups[j].count;
            }
        }
        if (again) {
            continue;
        }
        fprintf(out, "%-*s  %8llu", width, first->what, (unsigned long long)all);
        for (size_t c = 0; c < sizeof columns / sizeof *columns; c++) {
            if (table->of_status[columns[c]] > 0) {
                fprintf(out, "  %7llu", (unsigned long long)counts[columns[c]]);
            }
        }
        fprintf(out, "  --point %llu\n", (unsigned long long)first->point);
    }
}

/* One of each sort that did not hold, with the command that repeats it. */
static void print_failures(const struct table *table, FILE *out)
{
    for (uint32_t i = 0; i < table->group_count; i++) {
        const struct group *group = &table->groups[i];
        char figure[REPORT_FIGURE_BYTES];
        if (group->first->status == COMMAND_HELD) {
            continue;
        }
        terminal_print(out, "\n%s  %s, %s: %s\n", word_of(group->first->status), group->first->what,
                       report_plural(group->count, "point", "points", figure),
                       group->first->failed);
        if (group->first->actual[0] != 0) {
            terminal_print(out, "        found: %s\n", group->first->actual);
        }
        terminal_print(out, "        %s --point %llu\n", table->command->repeat,
                       (unsigned long long)group->first->point);
    }
}

static struct report_text headline_of(const struct table *table)
{
    const struct scenario *scenario = table->command->run->scenario;
    const struct scenario_sweep *sweep = &scenario->sweep;
    static const char *const headlines[] = {
        [RUN_PASS] = "PASS", [RUN_FAIL] = "FAIL", [RUN_UNKNOWN] = "UNKNOWN"};
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    report_add(&text, "%s  %s: %s, %s", headlines[verdict_of(&table->results.list)], scenario->name,
               report_plural(points_of(table), "point", "points", figure), sweep->at);
    if (sweep->kind == SCENARIO_SWEEP_FRAMES) {
        report_add(&text, " on %s", scenario_part_name(scenario, sweep->link));
    }
    return text;
}

static void print_head(const struct table *table, FILE *out)
{
    char held[REPORT_FIGURE_BYTES];
    terminal_print(out, "%s", headline_of(table).bytes);
    const struct report_text caveats =
        report_caveats_sentence(&table->results.list, REPORT_CAVEATS_TOLD);
    if (caveats.length > 0) {
        terminal_print(out, "\n      %s", caveats.bytes);
    }
    fprintf(out, "\n      %s held; without the fault: %s\n\n",
            report_count(table->of_status[COMMAND_HELD], held),
            table->count > 0 ? word_of(table->outcomes[0].status) : "not run");
}

static bool print_table(const void *context, FILE *out)
{
    const struct table *table = context;
    print_head(table, out);
    const struct sweep_outcome *control = table->outcomes;
    if (table->count > 0 && control->status != COMMAND_HELD && control->failed[0] != 0) {
        terminal_print(out, "without the fault  %s%s%s\n\n", control->failed,
                       control->actual[0] != 0 ? ": " : "", control->actual);
    }
    if (table->group_count > 0) {
        print_rows(table, out);
        print_failures(table, out);
        fputc('\n', out);
    }
    const struct scenario *scenario = table->command->run->scenario;
    scale_note_print(out, scale_note_of(scenario), scenario);
    if (run_auto_is_estimate(table->command->run) &&
        verdict_of(&table->results.list) == RUN_UNKNOWN) {
        char *command = exact_run_command(table->command->repeat);
        terminal_print(out, "exact   %s\n", command);
        free(command);
    }
    terminal_print(out, "repeat  %s     hash %s\n", table->command->repeat, table->hash);
    return fflush(out) == 0 && ferror(out) == 0;
}

/* ---- JSON --------------------------------------------------------------------------------------------------------------------- */

static json_t *json_group(const struct table *table, const struct group *group)
{
    char *command = NULL;
    size_t length = 0;
    FILE *text = open_memstream(&command, &length);
    SIM_ASSERT(text != NULL);
    fprintf(text, "%s --point %llu", table->command->repeat,
            (unsigned long long)group->first->point);
    fclose(text);
    json_t *json = json_pack(
        "{s:o, s:s, s:o, s:o, s:I, s:I, s:s, s:s}", "struck", json_output_text(group->first->what),
        "outcome", word_of(group->first->status), "failed", json_output_text(group->first->failed),
        "actual", json_output_text(group->first->actual), "points", (json_int_t)group->count,
        "first_point", (json_int_t)group->first->point, "first_hash", group->first->hash, "repeat",
        command);
    SIM_ASSERT(json != NULL);
    free(command);
    return json;
}

static bool print_json(const void *context, FILE *out)
{
    const struct table *table = context;
    static const char *const verdicts[] = {
        [RUN_PASS] = "pass", [RUN_FAIL] = "fail", [RUN_UNKNOWN] = "unknown"};
    const struct run_options *run = table->command->run;
    const struct scenario *scenario = run->scenario;
    json_t *groups = json_array();
    for (uint32_t i = 0; i < table->group_count; i++) {
        json_array_append_new(groups, json_group(table, &table->groups[i]));
    }
    json_t *json =
        json_pack("{s:i, s:s, s:o, s:s, s:I, s:s, s:s, s:{s:s, s:I, s:I, s:s, s:o}, s:{s:s}}",
                  "schema", 1, "orrery", run->version, "scenario", json_output_text(scenario->file),
                  "name", scenario->name, "seed", (json_int_t)scenario->seed, "verdict",
                  verdicts[verdict_of(&table->results.list)], "run_hash", table->hash, "sweep",
                  "at", scenario->sweep.at, "points", (json_int_t)points_of(table), "held",
                  (json_int_t)table->of_status[COMMAND_HELD], "without_fault",
                  table->count > 0 ? word_of(table->outcomes[0].status) : "not run", "groups",
                  groups, "repeat", "command", table->command->repeat);
    SIM_ASSERT(json != NULL);
    json_object_set_new(json, "headline", json_output_text(headline_of(table).bytes));
    json_object_set_new(json, "results", verdict_list_json(&table->results.list));
    report_caveats_json(json, &table->results.list);
    scale_note_json(json, scale_note_of(scenario), scenario);
    scale_note_json_decider(json, scale_note_of(scenario));
    bool good = json_output_dump(json, out, JSON_INDENT(2)) == 0 && fputc('\n', out) != EOF;
    json_decref(json);
    return good;
}

/* ---- the command -------------------------------------------------------------------------------------------------------------- */

static bool say(const struct table *table)
{
    const struct sweep_command *command = table->command;
    bool standard = command->json != NULL && strcmp(command->json, "-") == 0;
    bool good = command->json == NULL || output_write(command->json, print_json, table);
    return (command->quiet || standard || output_write("-", print_table, table)) && good;
}

static void close_table(struct table *table)
{
    verdict_list_close(&table->results.list);
    free(table->outcomes);
    free(table->groups);
}

int sweep_command_run(const struct sweep_command *command)
{
    struct settled settled;
    if (settle(&settled, command) && !command->quiet) {
        struct report_text cost = {0};
        exact_run_add_cost(&cost, settled.exact.cpu_ns);
        terminal_complain("an estimate cannot decide a sweep, so it runs exactly, in %s",
                          cost.bytes);
    }
    struct table table = {.command = &settled.command};
    struct sweep_shares shares;
    table.workers = command->jobs > 0 ? command->jobs : jobs_processors();
    sweep_shares_begin(&shares, table.workers);
    fflush(stdout);
    int number = jobs_run(&(struct jobs_options){
        .count = table.workers,
        .parallel = table.workers,
        .work = work,
        .done = take,
        .context = &(struct workers){&table, &shares},
    });
    int status = COMMAND_HELD;
    if (number != 0) {
        status = 128 + number;
    } else if (shares.other) {
        status = shares.end.status > 128 ? COMMAND_DEFECT : shares.end.status;
    } else {
        sort_out(&table, shares.outcomes, shares.length);
        bool written = say(&table);
        status = command_results_status(&table.results);
        status = written ? status : command_worse(status, COMMAND_WRONG_INPUT);
    }
    sweep_shares_free(&shares);
    run_auto_close(&settled.exact);
    close_table(&table);
    return status;
}

/* ---- in jobs of somebody else ------------------------------------------------------------------------------------------------- */

/* The first run that came to the worst, in a line. */
static void say_worst(const struct table *table, char out[RUN_SUMMARY_TEXT_BYTES])
{
    uint64_t more = 0;
    const struct sweep_outcome *first = NULL;
    for (uint64_t i = 0; i < table->count; i++) {
        const struct sweep_outcome *outcome = &table->outcomes[i];
        if (outcome->status != COMMAND_HELD && outcome->status == table->results.worst) {
            first = first == NULL ? outcome : first;
            more += first != outcome;
        }
    }
    if (first == NULL) {
        snprintf(out, RUN_SUMMARY_TEXT_BYTES, "%s",
                 table->miss != NULL ? table->miss : "the sweep found no point");
        return;
    }
    char place[SWEEP_WHAT_BYTES + 32] = "without the fault", rest[48] = "";
    if (first->point > 0) {
        snprintf(place, sizeof place, "point %llu, %s", (unsigned long long)first->point,
                 first->what);
    }
    if (more > 0) {
        snprintf(rest, sizeof rest, " (and %llu more)", (unsigned long long)more);
    }
    const char *link = first->has_value ? REPORT_BUT_IT_WAS : ": ";
    int length = snprintf(out, RUN_SUMMARY_TEXT_BYTES, "%s: %s%s%s%s", place,
                          first->failed[0] != 0 ? first->failed : word_of(first->status),
                          first->actual[0] != 0 ? link : "", first->actual, rest);
    SIM_ASSERT(length > 0); /* what is longer is cut */
}

static bool keep_artifacts(const struct table *table, const char *folder)
{
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/report.txt", folder);
    bool good = output_write(path, print_table, table);
    snprintf(path, sizeof path, "%s/report.json", folder);
    return output_write(path, print_json, table) && good;
}

static char *text_of(const struct table *table, bool (*print)(const void *context, FILE *out),
                     size_t *length)
{
    char *text = NULL;
    FILE *out = open_memstream(&text, length);
    SIM_ASSERT(out != NULL);
    (void)print(table, out);
    int closed = fclose(out);
    SIM_ASSERT(closed == 0);
    return text;
}

/* At how many points what came of it: a row of a table of cells. */
static bool print_columns(const void *context, FILE *out)
{
    const struct table *table = context;
    uint64_t held = table->of_status[COMMAND_HELD], unknown = table->of_status[COMMAND_UNKNOWN];
    cell_columns_count("points", points_of(table), out);
    cell_columns_count("held", held, out);
    cell_columns_count("failed", points_of(table) - held - unknown, out);
    cell_columns_count("unknown", unknown, out);
    return true;
}

static const char *failed_by(const struct table *table, int status)
{
    if (status != COMMAND_FAILED) {
        return status == COMMAND_ORACLE ? "oracle" : "";
    }
    for (uint64_t i = 0; i < table->count; i++) {
        if (table->outcomes[i].status == COMMAND_FAILED && !table->outcomes[i].is_by_harm) {
            return "expectation";
        }
    }
    return "harm";
}

static void write_summary(const struct table *table, int status, FILE *out)
{
    struct run_summary summary = {
        .status = status,
        .verdict = verdict_of(&table->results.list),
        .results = table->results.list.items,
        .result_count = table->results.list.count,
        .seed = table->command->run->scenario->seed,
        .scale = scale_note_of(table->command->run->scenario),
        .downtime_ns = SIM_NEVER,
        .has_hash = true,
    };
    memcpy(summary.hash, table->hash, sizeof summary.hash);
    for (uint64_t i = 0; i < table->count; i++) {
        summary.draws += table->outcomes[i].draws;
        summary.events += table->outcomes[i].events;
        summary.simulated_ns += table->outcomes[i].simulated_ns;
    }
    snprintf(summary.failed_by, sizeof summary.failed_by, "%s", failed_by(table, status));
    char *report = NULL, *json = NULL;
    char *columns = text_of(table, print_columns, &summary.extra_length);
    if (status != COMMAND_HELD) {
        say_worst(table, summary.message);
        report = text_of(table, print_table, &summary.report_length);
    }
    if (table->command->json != NULL) {
        json = text_of(table, print_json, &summary.json_length);
    }
    summary.report = report;
    summary.json = json;
    summary.extra = columns;
    run_summary_write(&summary, out);
    free(report);
    free(json);
    free(columns);
}

int sweep_command_conclude(const struct sweep_command *command, const char *outcomes, size_t length,
                           const char *artifacts, FILE *out)
{
    struct settled settled;
    (void)settle(&settled, command);
    struct table table = {.command = &settled.command};
    sort_out(&table, outcomes, length);
    int status = command_results_status(&table.results);
    if (artifacts != NULL && !keep_artifacts(&table, artifacts)) {
        status = command_worse(status, COMMAND_WRONG_INPUT);
    }
    write_summary(&table, status, out);
    run_auto_close(&settled.exact);
    close_table(&table);
    return status;
}

bool sweep_command_wanted(const struct scenario *scenario)
{
    return scenario->sweep.source != NULL && scenario->sweep.point == QUANTITY_ABSENT;
}

void sweep_command_describe(const struct scenario *scenario, FILE *out)
{
    const struct scenario_sweep *sweep = &scenario->sweep;
    fprintf(out, "sweep: the fault at %s", sweep->at);
    if (sweep->kind == SCENARIO_SWEEP_FRAMES) {
        fprintf(out, " on %s", scenario_part_name(scenario, sweep->link));
    }
    if (sweep->point != QUANTITY_ABSENT) {
        fprintf(out, ": at point %lld alone\n", (long long)sweep->point);
    } else {
        fprintf(out, ", each in a run of its own; a first run finds the points\n");
    }
}
