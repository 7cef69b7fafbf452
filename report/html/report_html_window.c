/* report/html/report_html_window.c - the tables of a maintenance window, for a change request. */
#include "checks/judge/cluster/judge_patch.h"
#include "checks/service/run_service.h"
#include "checks/verdict/assumption_caveats.h"
#include "checks/verdict/caveat.h"
#include "language/hosts/scenario_clusters.h"
#include "language/scenario_assumptions.h"
#include "language/storage/backup_jobs.h"
#include "language/time_of_day.h"
#include "language/timeline/item.h"
#include "language/timeline/procedure.h"
#include "language/vms/scenario_vms.h"
#include "report/caveats/report_versions.h"
#include "report/caveats/scale_note.h"
#include "report/cluster/maintenance_window.h"
#include "report/cluster/window_doubts.h"
#include "report/html/report_html_private.h"
#include "report/summary/name_list.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

#define SINGLE_ROWS_MAX 8U   /* A longer table joins periods. */
#define NAMES_MAX       16U  /* the most names in a row */
#define NAMES_BYTES_MAX 200U /* With separators, they fit a cell. */

/* Periods that share a row. */
struct row {
    struct window_period all;
    const char *names[NAMES_MAX];
    uint32_t count;
    size_t name_bytes;
    sim_time longest, sum;
    sim_time first_end; /* Until then, all its periods last. */
};

/* How periods with the same text may share a row: those of several subjects that all overlap, or
 * those of one subject. */
enum joining { JOIN_NONE, JOIN_SUBJECTS, JOIN_TIMES };

static bool fits(const struct row *row, const struct window_period *period, enum joining joining)
{
    return joining != JOIN_NONE && row->count < NAMES_MAX &&
           row->name_bytes + strlen(period->shown) <= NAMES_BYTES_MAX &&
           strcmp(row->all.text, period->text) == 0 &&
           (joining == JOIN_SUBJECTS ? period->from < row->first_end
                                     : row->all.name == period->name) &&
           (period->until == SIM_NEVER) == (row->all.until == SIM_NEVER);
}

static void add_row(struct report_table *table, const struct maintenance_window *window,
                    struct row *row, enum joining joining)
{
    const bool is_open = row->all.until == SIM_NEVER;
    struct report_text names = {0};
    char figure[REPORT_FIGURE_BYTES];
    name_list_add(&names, row->names, row->count, NAMES_MAX);
    report_cell(table, "%s", window_clock(window, row->all.from, figure));
    const char *end;
    if (is_open) {
        end = "not over";
    } else if (row->all.lasts_longer) {
        end = "-";
    } else {
        end = window_clock(window, row->all.until, figure);
    }
    report_cell(table, "%s", end);
    if (row->all.lasts_longer) {
        report_cell(table, "unknown");
    } else if (is_open || row->sum == 0) {
        report_cell(table, "-");
    } else if (joining == JOIN_SUBJECTS && row->count > 1) {
        report_cell(table, "up to %s", report_time(row->longest, figure));
    } else if (row->count > 1) {
        report_cell(table, "%s in %u periods", report_time(row->sum, figure), row->count);
    } else {
        report_cell(table, "%s", report_time(row->sum, figure));
    }
    report_cell(table, "%s", names.bytes);
    report_cell(table, "%s", row->all.text);
    report_row(table, NULL);
}

struct columns {
    const char *subject, *text;
    enum joining joining;
};

static void print_periods(FILE *out, const struct maintenance_window *window,
                          const struct window_period *first, struct columns columns)
{
    const char *const headings[] = {"from", "until", "for", columns.subject, columns.text};
    uint32_t count = 0;
    uint32_t row_count = 0;
    for (const struct window_period *period = first; period != NULL; period = period->next) {
        count++;
    }
    if (count == 0) {
        return;
    }

    const enum joining joining = count > SINGLE_ROWS_MAX ? columns.joining : JOIN_NONE;
    struct row *rows = checked_calloc(count, sizeof *rows);
    for (const struct window_period *period = first; period != NULL; period = period->next) {
        struct row *row = rows;
        while (row < rows + row_count && !fits(row, period, joining)) {
            row++;
        }
        if (row->count == 0) {
            row->all = *period;
            row->first_end = period->until;
            row_count++;
        }
        row->names[row->count++] = period->shown;
        row->name_bytes += strlen(period->shown);
        row->first_end = min_i64(row->first_end, period->until);
        row->all.until = max_i64(row->all.until, period->until);
        row->longest = max_i64(row->longest, window_length_of(window, period));
        row->sum += window_length_of(window, period);
    }

    struct report_table *table = report_table_new("rrrll");
    for (size_t i = 0; i < ARRAY_LENGTH(headings); i++) {
        report_cell(table, "%s", headings[i]);
    }
    report_row(table, NULL);
    for (uint32_t i = 0; i < row_count; i++) {
        add_row(table, window, &rows[i], joining);
    }

    html_table(out, table);
    report_table_free(table);
    free(rows);
}

static void print_field(FILE *out, const char *name, const char *text)
{
    fprintf(out, "<li><b>%s:</b> ", name);
    html_text(out, text);
    fputs("</li>\n", out);
}

/* Prints the cluster of a patch, and what the scenario assumes about the work. */
static void print_patch(FILE *out, const struct scenario *scenario,
                        const struct scenario_item *item)
{
    const struct scenario_cluster *cluster = &scenario->clusters[item_index(item, "cluster")];
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    print_field(out, "Cluster", cluster->label.shown);

    report_add(&text, "A host is away for %s to update and reboot.",
               report_time(item_quantity(item, "reboot"), figure));
    if (procedure_is_of_windows(scenario, item)) {
        report_add(&text,
                   " Cluster-Aware Updating moves the cluster's roles, and waits for no backup.");
        report_add(&text, " It stops if more than %s.",
                   report_plural(procedure_failed_max(scenario, item), "host fails", "hosts fail",
                                 figure));
    } else if (cluster->migrates_in_bulk) {
        report_add(&text, " An administrator migrates the guests without HA away and back.");
    }
    print_field(out, "Procedure", text.bytes);
}

static void print_backup_jobs(FILE *out, const struct scenario *scenario,
                              const struct scenario_cluster *cluster)
{
    char figure[REPORT_FIGURE_BYTES];

    for (uint32_t i = 0; i < cluster->backup_job_count; i++) {
        const struct scenario_backup_job *job = &cluster->backup_jobs[i];
        struct report_text line = {0};
        report_add(
            &line, "It starts at %s, and locks each guest for %s. %s", job->schedule_text,
            report_time(job->vm_ns, figure),
            time_of_day_is_set(scenario)
                ? "A guest that moves while it waits for its turn gets no backup."
                : "The rehearsal leaves it out, because the scenario has no `window-start`.");
        fputs(i == 0 ? "<ul>" : "", out);
        print_field(out, "Backup job", line.bytes);
        fputs(i + 1 == cluster->backup_job_count ? "</ul>\n" : "", out);
    }
}

/* Prints whose change this is, when it is made, and how. */
static void print_particulars(FILE *out, const struct run_result *result)
{
    const struct scenario *scenario = result->scenario;
    struct report_text date = {0};
    if (scenario->window_date != NULL) {
        report_add(&date, "%s, %s", calendar_weekday(calendar_parse_date(scenario->window_date)),
                   scenario->window_date);
    }

    fputs("<ul>", out);
    print_field(out, "Organisation",
                scenario->organisation != NULL ? scenario->organisation
                                               : "not given (`organisation`)");
    print_field(out, "Date", date.length > 0 ? date.bytes : "not given (`window-date`)");
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (scenario->timeline[i].kind == SCENARIO_PATCH && scenario->timeline[i].repetition <= 1) {
            print_patch(out, scenario, &scenario->timeline[i]);
        }
    }
    fputs("</ul>\n", out);
}

/* Says where the figures come from, because the sheet may be passed on without the rest. */
static void print_origin(const struct html_page *page)
{
    const struct run_result *result = page->result;
    struct report_text text = {0};
    report_add(&text, "Orrery %s rehearsed this with `%s`. The times are estimates from %s.",
               result->version, result->repeat,
               scale_note_of(result->scenario).divisor > 1 ? "a scaled-down model" : "a model");
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        if (item_role_of(&result->scenario->timeline[i]) == ITEM_BREAKS &&
            judge_action_start(result->judge, i) != SIM_NEVER) {
            report_add(&text, " The rehearsal includes faults, which the details list.");
            break;
        }
    }
    if (!time_of_day_is_set(result->scenario)) {
        report_add(&text, " They count from 00:00, because the scenario has no `window-start`.");
    }
    fputs("<p class=\"caption\">", page->out);
    html_text(page->out, text.bytes);
    fputs("</p>\n", page->out);
}

static void print_paragraph(FILE *out, const struct report_text *text)
{
    if (text->length > 0) {
        fputs("<p>", out);
        html_text(out, text->bytes);
        fputs("</p>\n", out);
    }
}

/* Returns the sentence that takes the place of a denial if a caveat concerns that, and otherwise an
 * empty text. `found` is the list of what the run has found. */
static struct report_text doubt_of(const struct maintenance_window *window, enum denial denial,
                                   const struct window_period *found)
{
    const uint32_t count = window_doubt_count(window->result, denial);
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    if (count > 0) {
        report_add(&text, "%s, depending on %s below.",
                   found != NULL ? "There may be more"
                                 : "The rehearsal found none, but there may be some",
                   report_plural(count, "assumption", "assumptions", figure));
    }
    return text;
}

static void print_down(FILE *out, const struct maintenance_window *window)
{
    struct report_text text = doubt_of(window, DENIES_DOWNTIME, window->down);
    char figure[REPORT_FIGURE_BYTES];
    fputs("<section><h2>Who is down</h2>\n", out);
    print_periods(out, window, window->down, (struct columns){"VM", "why", JOIN_SUBJECTS});

    if (window->undecided_count > 0) {
        report_add(&text, "%sThe estimate cannot tell whether %s under a second; `--scale 1` can.",
                   text.length > 0 ? " " : "",
                   report_plural(window->undecided_count, "pause is", "pauses are", figure));
    } else if (text.length == 0) {
        report_add(&text, "%s", window->down == NULL ? "Nobody is down." : "No other VM is down.");
    }
    if (window->pause_count > 0) {
        report_add(&text, " %s under a second;",
                   report_plural(window->pause_count, "pause is", "pauses are", figure));
        report_add(&text, " %s has the longest, %s.",
                   window->result->scenario->vms[window->longest_pause_vm].label.shown,
                   report_time(window->longest_pause, figure));
    }
    print_paragraph(out, &text);
    fputs("</section>\n", out);
}

static void print_remarks(FILE *out, const struct maintenance_window *window,
                          const struct window_period *first)
{
    char at[REPORT_FIGURE_BYTES];
    for (const struct window_period *remark = first; remark != NULL; remark = remark->next) {
        fprintf(out, "%s<li><b>%s, ", remark == first ? "<ul>" : "",
                window_clock(window, remark->from, at));
        html_text(out, remark->shown);
        fputs(":</b> ", out);
        html_text(out, remark->text);
        fputs(remark->next == NULL ? "</li></ul>\n" : "</li>\n", out);
    }
}

/* Says what a patch does, or could do, with the VMs that cannot move. */
static void print_unmovable(FILE *out, const struct maintenance_window *window)
{
    const struct run_result *result = window->result;
    struct lack_record downtimes = run_service_downtimes(result->judge);
    bool stops = false, blocks = false;
    for (const struct patched_node *n = judge_patched_nodes(result->judge); n != NULL;
         n = n->next) {
        const bool may_stop =
            item_chooses(&result->scenario->timeline[n->item], "unmovable", "shut-down");
        for (uint32_t i = 0; i < downtimes.count; i++) {
            stops |= may_stop && judge_patch_has_stopped(n, downtimes.items[i].outage);
        }
        blocks |= !may_stop && n->step == PATCH_FAILED && n->stays != NULL &&
                  n->spent[PATCH_REBOOTS] == 0;
    }
    lack_record_close(&downtimes);

    if (blocks) {
        fputs("<p>With <code>unmovable: shut-down</code>, the patch stops a VM that cannot move "
              "together with its host.</p>\n",
              out);
    } else if (stops) {
        fputs("<p>A VM that cannot move is shut down with its host, and is listed above.</p>\n",
              out);
    }
}

static void print_blockers(FILE *out, const struct maintenance_window *window)
{
    const struct report_text doubt = doubt_of(window, DENIES_BLOCKERS, window->blockers);
    fputs("<section><h2>What blocks it</h2>\n", out);
    if (window->blockers == NULL && doubt.length == 0) {
        fprintf(out, "<p>Nothing blocks it%s.</p>\n",
                window->why_open != NULL ? " as far as the run goes" : "");
    }
    print_remarks(out, window, window->blockers);
    print_paragraph(out, &doubt);
    print_unmovable(out, window);
    fputs(window->delays != NULL ? "<p>These waits are a part of the window:</p>\n" : "", out);
    print_remarks(out, window, window->delays);
    fputs("</section>\n", out);
}

static void print_risks(FILE *out, const struct maintenance_window *window)
{
    const struct report_text doubt = doubt_of(window, DENIES_RISK, window->risks);
    fputs("<section><h2>When the cluster is at risk</h2>\n", out);
    if (window->risks == NULL && doubt.length == 0) {
        fputs("<p>Its votes, its total memory, its placement rules and any mirrors always allow "
              "for the crash of one more host.</p>\n",
              out);
    }
    print_periods(out, window, window->risks, (struct columns){"cluster", "risk", JOIN_TIMES});
    print_paragraph(out, &doubt);
    fputs("</section>\n", out);
}

static void print_placements(FILE *out, const struct maintenance_window *window)
{
    if (window->placements != NULL) {
        fputs("<section><h2>Why no other host may take a VM</h2>\n", out);
        print_remarks(out, window, window->placements);
        fputs("<p>The time at risk counts these placement rules. The picture of the hosts does "
              "not.</p></section>\n",
              out);
    }
}

/* Lists what an assumption leaves out, if its caveat names only one of several things. The list is
 * folded, and so not printed, unless it bears on where VMs run or whether they can move. */
static void print_omissions(FILE *out, const struct scenario_assumption *assumption)
{
    if (assumption == NULL || assumption->left_out == NULL || assumption->case_count < 2) {
        return;
    }

    fprintf(out, "<details%s><summary>What is left out</summary><ul>",
            assumption->effect <= AFFECTS_MOVES ? " open=\"\"" : "");
    for (uint32_t i = 0; i < assumption->case_count && i < SINGLE_ROWS_MAX; i++) {
        const struct assumption_case *one = &assumption->cases[i];
        fputs("<li>", out);
        if (one->parts.count > NAMES_MAX) {
            fprintf(out, "%u parts: ", one->parts.count);
        } else if (one->names != NULL) {
            html_text(out, one->names);
            fputs(": ", out);
        }
        html_text(out, one->note != NULL ? one->note : assumption->left_out);
        fputs("</li>\n", out);
    }
    fputs(assumption->case_count > SINGLE_ROWS_MAX ? "<li>The scenario has the others.</li>" : "",
          out);
    fputs("</ul></details>", out);
}

static void print_item(void *out, const char *text)
{
    fputs("<li>", out);
    html_text(out, text);
    fputs("</li>\n", out);
}

/* Lists the caveats, but for the harm that the tables show. Whoever approves the change
 * has seen neither the import nor the scenario, so the accepted ones are among them. */
static void print_caveats(FILE *out, const struct run_result *result)
{
    const struct verdict_list *results = &result->results;
    uint32_t count = 0;
    for (enum caveat_kind kind = 0; kind < CAVEAT_KINDS; kind++) {
        const bool is_premise = kind >= CAVEAT_LEFT_OUT || kind == CAVEAT_OPTIMISTIC_LIMIT ||
                                kind == CAVEAT_MISSING_INPUT;
        for (uint32_t i = 0; is_premise && i < results->count; i++) {
            const struct verdict_result *each = &results->items[i];
            if (each->kind == VERDICT_CAVEAT && caveat_kind_of(each->name) == kind) {
                fputs(count == 0 ? "<section><h2>What it takes for granted</h2>\n<ul><li>" : "<li>",
                      out);
                count++;
                html_text(out, each->reason);
                fputs(caveat_is_open(each) ? "" : " (accepted)", out);
                print_omissions(out, assumption_of_caveat(result->scenario, each));
                fputs("</li>\n", out);
            }
        }
    }
    if (count > 0) {
        report_versions_tell(result, 0, print_item, out); /* only the overfilled nodes */
    }
    fputs(count > 0 ? "</ul></section>\n" : "", out);
}

/* Returns whether the table of who is down has the harm that a kind of caveat is about. */
static bool is_in_table(enum caveat_kind kind)
{
    return kind == CAVEAT_OUTAGE || kind == CAVEAT_DISK_STALL || kind == CAVEAT_OFFLINE_STORAGE;
}

void html_window_summary(FILE *out, const struct maintenance_window *window)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    if (window_time_at_risk(window) > 0) {
        report_add(&text, "For %s of the window, one more crash could keep VMs down. ",
                   report_time(window_time_at_risk(window), figure));
    } else if (window->risks != NULL) {
        report_add(&text, "After the window, one more crash could keep VMs down. ");
    }

    const struct verdict_list *results = &window->result->results;
    uint32_t assumptions = 0;
    for (const struct verdict_result *each = caveats_next(results, NULL); each != NULL;
         each = caveats_next(results, each)) {
        const enum caveat_kind kind = caveat_kind_of(each->name);
        if (kind >= CAVEAT_LEFT_OUT) {
            assumptions++;
        } else if (!is_in_table(kind) || window->down == NULL) {
            report_add(&text, "Caveat: %s. ", each->reason);
        }
    }
    if (assumptions > 0) {
        report_add(
            &text,
            "The rehearsal rests on %s that nobody has confirmed, listed below the schedule.",
            report_plural(assumptions, "assumption", "assumptions", figure));
    }
    print_paragraph(out, &text);
}

void html_window(const struct html_page *page, const struct maintenance_window *window)
{
    print_particulars(page->out, page->result);
    print_origin(page);
    print_down(page->out, window);
    print_blockers(page->out, window);
    if (page->result->scenario->cluster_count > 0) {
        print_risks(page->out, window);
    }
    print_placements(page->out, window);
}

void html_window_steps(const struct html_page *page, const struct maintenance_window *window)
{
    fputs("<section><h2>Schedule</h2>\n", page->out);
    print_periods(page->out, window, window->steps, (struct columns){"step", "result", JOIN_NONE});
    fputs("</section>\n", page->out);
}

void html_window_premises(const struct html_page *page)
{
    print_caveats(page->out, page->result);
    for (uint32_t i = 0; i < page->result->scenario->cluster_count; i++) {
        print_backup_jobs(page->out, page->result->scenario, &page->result->scenario->clusters[i]);
    }
}
