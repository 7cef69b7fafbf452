/* search/validate/failure_table.c - the results of single failures as a table, the worst first. */
#include "checks/service/run_service.h"
#include "checks/verdict/caveat.h"
#include "language/hosts/scenario_networks.h"
#include "language/part_labels.h"
#include "language/scale/scale_error_bounds.h"
#include "language/vms/scenario_vms.h"
#include "search/validate/checks.h"
#include "search/validate/failures.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

/* How many names a list shows before it only counts the rest. More names make wider tables. */
#define FULL_TABLE_NAMES_MAX       40U
#define HARMLESS_NAMES_MAX         3U /* In a row of failures that affect no VM. */
#define SHORT_TABLE_NAMES_MAX      2U
#define SHORT_TABLE_HOST_NAMES_MAX 4U /* In a row of host failures. */
#define NOTE_NAMES_MAX             4U
/* The short table only counts the rows beyond these. */
#define SHORT_TABLE_ROWS_MAX 12U

static const char *const effect_words[] = {"", "wait", "cut off", "disk errors", "restart", "down"};
static const char *const headings[] = {"single failure", "part", "VMs that notice", "effect", "for",
                                       "worst",          NULL};

/* A row of the table. It groups similar failures that have the same effect on some VMs, for at
 * least half as long as the row's worst failure. */
struct row {
    const struct failure_case *worst;
    enum effect effect;
    sim_time longest_ns;
    /* The parts that were tried, and the untried parts that they represent. */
    struct names tried, represented;
    struct names vms; /* The VMs affected by the failure that affects the most VMs. */
    bool vms_differ, is_printed;
};

/* Returns a row for one failure, with the VMs on which it had exactly this effect. */
static struct row make_row(const struct failures *failures, const struct failure_case *failure_case,
                           enum effect effect)
{
    struct row row = {.worst = failure_case, .effect = effect};
    for (uint32_t i = 0; failure_case->result != NULL && i < failures->v->scenario->vm_count; i++) {
        const struct vm_effect *vm = &failure_case->result->vms[i];
        if (vm->effect == effect) {
            names_add(failures->v->validation, &row.vms, failures->v->scenario->vms[i].label.shown);
            row.longest_ns = max_i64(vm->longest_ns, row.longest_ns);
        }
    }
    return row;
}

bool failure_leaves_down(const struct failures *failures, const struct failure_case *failure_case)
{
    return make_row(failures, failure_case, EFFECT_DOWN).vms.count > 0;
}

static int worst_first(const void *left, const void *right)
{
    const struct row *a = left, *b = right;
    if (a->effect != b->effect) {
        return a->effect > b->effect ? -1 : 1;
    }
    if (a->longest_ns != b->longest_ns) {
        return a->longest_ns > b->longest_ns ? -1 : 1;
    }
    if (a->vms.count != b->vms.count) {
        return a->vms.count > b->vms.count ? -1 : 1;
    }
    return a->worst < b->worst ? -1 : a->worst > b->worst;
}

/* Returns the network of a row of cables whose failure affects VMs, or SIM_NONE for any other
 * row. Such cables get one row per network, and are listed by the names of their machines. */
static uint32_t cable_network(const struct scenario *scenario, const struct row *row)
{
    const struct scenario_part part = row->worst->failure->part;
    return part.kind == SCENARIO_LINK && row->effect != EFFECT_NONE
               ? scenario->links[part.index].network
               : SIM_NONE;
}

/* Returns the name under which the row lists the failed part. */
static const char *listed_name(const struct scenario *scenario, const struct row *row,
                               const struct failure_case *failure_case)
{
    const struct scenario_part part = failure_case->failure->part;
    return state_part_shown(scenario, cable_network(scenario, row) != SIM_NONE
                                          ? scenario->links[part.index].machine
                                          : part);
}

static bool names_are_equal(struct names a, struct names b)
{
    if (a.count != b.count) {
        return false;
    }
    for (uint32_t i = 0; i < a.count; i++) {
        if (strcmp(a.items[i], b.items[i]) != 0) {
            return false;
        }
    }
    return true;
}

/* Merges the failure of `single`, and the failures that it represents, into `row`. Parts that
 * leave VMs down are recorded as single points of failure. */
static void merge_into_row(const struct failures *failures, struct row *row,
                           const struct row *single)
{
    row->vms_differ |= !names_are_equal(row->vms, single->vms);
    if (single->vms.count > row->vms.count) {
        row->vms = single->vms;
    }
    for (const struct failure_case *candidate = failures->cases;
         candidate < failures->cases + failures->count; candidate++) {
        if (candidate->representative != single->worst) {
            continue;
        }
        names_add(failures->v->validation,
                  candidate == single->worst ? &row->tried : &row->represented,
                  listed_name(failures->v->scenario, row, candidate));
        if (row->effect == EFFECT_DOWN) {
            record_critical_part(failures->v, candidate->failure->part, candidate->failure->noun,
                                 candidate == single->worst ? single->vms : (struct names){0});
        }
    }
}

/* Returns whether the row of one failure, `single`, can be merged into `row`. */
static bool belongs_in_row(const struct scenario *scenario, const struct row *row,
                           const struct row *single)
{
    return row->effect == single->effect && row->longest_ns <= 2 * single->longest_ns &&
           single_failures_are_alike(row->worst->failure, single->worst->failure) &&
           cable_network(scenario, row) == cable_network(scenario, single);
}

/* Groups the results into `rows`, the worst first. Returns the number of rows. */
static uint32_t fill_rows(const struct failures *failures, struct row *rows)
{
    const struct scenario *scenario = failures->v->scenario;
    uint32_t singles = 0, count = 0;
    for (const struct failure_case *candidate = failures->cases;
         candidate < failures->cases + failures->count; candidate++) {
        for (enum effect effect = failures->is_brief ? EFFECT_DOWN : EFFECT_NONE;
             effect <= EFFECT_DOWN; effect++) {
            const struct row row = make_row(failures, candidate, effect);
            if (row.vms.count >= (effect == EFFECT_NONE ? scenario->vm_count : 1)) {
                rows[singles++] = row;
            }
        }
    }
    qsort(rows, singles, sizeof *rows, worst_first);
    for (uint32_t i = 0; i < singles; i++) {
        const struct row single = rows[i];
        struct row *row = rows;
        while (row < rows + count && !belongs_in_row(scenario, row, &single)) {
            row++;
        }
        if (row == rows + count) {
            rows[count++] = single;
        }
        merge_into_row(failures, row, &single);
    }
    return count;
}

/* Returns the text for a row's affected VMs: their names, their number, or "none". */
static const char *vm_words(struct validator *v, const struct row *row, uint32_t names_max)
{
    const uint32_t count = row->vms.count;
    if (row->effect == EFFECT_NONE) {
        return "none";
    }
    if (row->vms_differ || row->represented.count > 0) {
        return WORDS(v, "%s%u each", count == 1 ? "" : "up to ", count);
    }
    return count == v->scenario->vm_count && count > 2
               ? WORDS(v, "all %u", count)
               : names_words(v->validation, row->vms, names_max);
}

static const char *part_words(struct validator *v, const struct row *row, uint32_t names_max)
{
    const char *tried = names_words(v->validation, row->tried, names_max);
    return row->represented.count > 0
               ? WORDS(v, "%s (for %s)", tried,
                       names_words(v->validation, row->represented, names_max))
               : tried;
}

static const char *duration_words(struct validator *v, const struct row *row)
{
    if (row->effect == EFFECT_NONE) {
        return "";
    }
    return row->effect == EFFECT_DOWN ? "until repair" : time_words(v, row->longest_ns);
}

static void print_row(struct validator *v, struct report_table *table, const struct row *row,
                      const char *verb, uint32_t names_max)
{
    const uint32_t network = cable_network(v->scenario, row);
    const bool has_time = row->effect != EFFECT_NONE && row->effect != EFFECT_DOWN;
    report_cell(table, "%s%s%s %s",
                network != SIM_NONE ? v->scenario->networks[network].label.shown : "",
                network != SIM_NONE ? " " : "", row->worst->failure->noun, verb);
    report_cell(table, "%s", part_words(v, row, names_max));
    report_cell(table, "%s", vm_words(v, row, names_max));
    report_cell(table, "%s", effect_words[row->effect]);
    report_cell(table, "%s", duration_words(v, row));
    report_cell(table, "%s",
                has_time && row->tried.count > 1 ? listed_name(v->scenario, row, row->worst) : "");
    report_row(table, NULL);
}

/* Returns the verb for a row of the short table. If a later row shows the same parts failing in
 * another way with a similar effect, marks that row as printed and returns a verb for both. */
static const char *join_verbs(struct validator *v, struct row *row, struct row *end)
{
    const struct single_failure *failure = row->worst->failure;
    for (struct row *other = row + 1; other < end; other++) {
        const bool has_similar_effect = other->effect == row->effect &&
                                        other->vms.count <= row->vms.count &&
                                        2 * other->longest_ns >= row->longest_ns;
        if (has_similar_effect && other->worst->failure->part.kind == failure->part.kind &&
            !single_failures_are_alike(other->worst->failure, failure) &&
            strcmp(part_words(v, row, FULL_TABLE_NAMES_MAX),
                   part_words(v, other, FULL_TABLE_NAMES_MAX)) == 0) {
            other->is_printed = true;
            return "dies or hangs";
        }
    }
    return failure->verb;
}

/* Returns a table of the failures that had an effect, from `rows` sorted with the worst first. Rows
 * beyond SHORT_TABLE_ROWS_MAX are only counted. */
static struct report_table *short_table(struct validator *v, struct row *rows, uint32_t count)
{
    struct report_table *table = listing_table(v, headings);
    uint32_t row_count = 0;
    for (struct row *row = rows; row < rows + count && row->effect != EFFECT_NONE; row++) {
        if (!row->is_printed && row_count++ < SHORT_TABLE_ROWS_MAX) {
            print_row(v, table, row, join_verbs(v, row, rows + count),
                      row->worst->failure->part.kind == SCENARIO_NODE ? SHORT_TABLE_HOST_NAMES_MAX
                                                                      : SHORT_TABLE_NAMES_MAX);
        }
    }
    if (row_count > SHORT_TABLE_ROWS_MAX) {
        report_cell(table, "and %u milder", row_count - SHORT_TABLE_ROWS_MAX);
        report_row(table, NULL);
    }
    return table;
}

/* Returns what the VMs do under an effect from which they recover. */
static const char *effect_verb(enum effect effect)
{
    if (effect == EFFECT_RESTART) {
        return "restart and are down";
    }
    if (effect == EFFECT_GAP) {
        return "lack a network";
    }
    return effect == EFFECT_ERRORS ? "get disk errors" : "wait";
}

static const char *worst_failure_sentence(struct validator *v, const struct row *row)
{
    const struct single_failure *failure = row->worst->failure;
    bool omits_boots = false;
    for (uint32_t vm = 0; vm < v->scenario->vm_count && row->effect == EFFECT_RESTART; vm++) {
        omits_boots |= run_service_lacks_boot_time(&v->scenario->vms[vm]);
    }
    return WORDS(
        v, "The worst failure that VMs recover from is that the %s %s %s: some %s for up to %s%s.",
        failure->noun, state_part_shown(v->scenario, failure->part), failure->verb,
        effect_verb(row->effect), time_words(v, row->longest_ns),
        omits_boots ? ", plus the boot of a VM without a `boot-time`" : "");
}

/* Returns the note that explains how to read the table. */
static const char *table_note(const struct failures *failures, bool has_gap)
{
    struct validator *v = failures->v;
    const struct scenario *scenario = failures->trial.scenario;
    const int64_t scale = v->validation->scale;
    struct report_text note = {0};

    report_add(&note, "A wait is that of the slowest request, and counts from 1 s. ");
    if (scale > 1) {
        report_add(&note,
                   "At the scale %lld times may be off by %s or more, and more VMs may wait than "
                   "are counted.",
                   (long long)scale, time_words(v, SCALE_RETRY_BOUND_NS));
    } else {
        report_add(&note, "The trials are at full size; at another instant a failure may hit other "
                          "VMs, and last some seconds longer.");
    }

    if (has_gap) {
        report_add(&note, " A VM that is cut off is moved after the cluster's next "
                          "`network-check`, so that may take up to one such interval longer.");
    }
    if (scenario->san_count > 0) {
        report_add(&note, " A drive of an array or file server is a whole disk group.");
    }

    for (uint32_t i = 0; v->replicated != NULL && i < scenario->line_count; i++) {
        const struct names vms = replicas_that_need(v, i);
        if (vms.count > 0) {
            report_add(&note, " Without the line %s, the replication of %s stops.",
                       part_shown(scenario, (struct scenario_part){SCENARIO_LINE, i}),
                       names_words(v->validation, vms, NOTE_NAMES_MAX));
        }
    }
    return WORDS(v, "%s", note.bytes);
}

void failure_table_add(const struct failures *failures)
{
    struct validator *v = failures->v;
    struct failure_report *report = &v->validation->failures;
    struct row *rows =
        arena_alloc(&v->validation->arena, sizeof *rows * failures->count * EFFECT_DOWN);
    const uint32_t count = fill_rows(failures, rows);
    if (failures->is_brief) {
        caveat_add(
            &v->validation->caveats, CAVEAT_SKIPPED_CHECK, v->check->name,
            "parts with a spare were not all tried (--only failures shows who notices their loss)");
        return;
    }
    report->table = add_listing(v, "single_failures", headings);
    bool has_gap = false;
    for (const struct row *row = rows; row < rows + count; row++) {
        has_gap |= row->effect == EFFECT_GAP;
        print_row(v, report->table, row, row->worst->failure->verb,
                  row->effect != EFFECT_NONE ? FULL_TABLE_NAMES_MAX : HARMLESS_NAMES_MAX);
        if (report->recoverable_summary == NULL && row->effect != EFFECT_DOWN &&
            row->effect != EFFECT_NONE && !is_interrupted(v)) {
            report->recoverable_summary = worst_failure_sentence(v, row);
        }
    }
    report->short_table = short_table(v, rows, count);
    report->note = table_note(failures, has_gap);
}
