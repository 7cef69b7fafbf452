#include "cli/run/run_cells.h"

#include "base/csv_field.h"
#include "base/file_name.h"
#include "base/json_output.h"
#include "base/report_text.h"
#include "base/terminal.h"
#include "base/whole_file.h"
#include "checks/verdict/caveat.h"
#include "cli/base/command.h"
#include "cli/base/output_check.h"
#include "cli/run/cells_page.h"
#include "language/scenario_load.h"
#include "language/vms/scenario_vms.h"
#include "report/caveats/report_caveats.h"
#include "report/caveats/scale_note.h"
#include "report/report_docs.h"
#include "search/campaign/cell_columns.h"
#include "search/campaign/jobs.h"
#include "search/campaign/output_write.h"
#include "search/campaign/repeat_command.h"
#include "search/campaign/run_summary.h"
#include "search/campaign/sweep_command.h"
#include "search/campaign/sweep_shares.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "testbed/world/services/service_crash.h"

#include <errno.h>
#include <jansson.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct cell {
    bool done;
    int status;
    bool has_hash;
    char hash[17];
    int64_t seed;
    struct cell_value *values; /* NULL where it did not come to its end */
    uint32_t value_count;
    struct sweep_shares shares; /* of a cell that sweeps */
    char *message;              /* NULL where all held */
    struct verdict_list caveats;
    json_t *report; /* NULL where it is not wanted or not there */
};

struct table {
    const struct run_cells_options *options;
    struct cell *cells;                          /* one for each chosen */
    struct cell_value columns[CELL_COLUMNS_MAX]; /* of all cells, each once */
    uint32_t value_count;
    uint32_t
        shares; /* jobs for each cell: more than one where there are more processors than cells that sweep */
    uint32_t done;
    uint32_t best; /* SIM_NONE where none passed, or has the value */
    struct scale_note scale;
    bool progress, shown;
};

static const char *text_of(const struct table *table, uint32_t row)
{
    return scenario_cell_text(table->options->cells, table->options->chosen[row]);
}

static char *repeat_of(const struct table *table, uint32_t row)
{
    const struct run_cells_options *options = table->options;
    const struct cell *cell = &table->cells[row];
    return repeat_command_new(&(struct repeat_options){
        .file = options->file,
        .cell = text_of(table, row),
        .seed = cell->seed,
        .no_seed = !cell->has_hash,
        .set = options->set,
        .set_count = options->set_count,
        .until = options->until,
    });
}

/* What a cell has in a column; NULL where it has nothing there. */
static const struct cell_value *value_in(const struct table *table, const struct cell *cell,
                                         uint32_t column)
{
    for (uint32_t i = 0; i < cell->value_count; i++) {
        if (strcmp(cell->values[i].metric, table->columns[column].metric) == 0) {
            return &cell->values[i];
        }
    }
    return NULL;
}

static void add_column(struct table *table, const struct cell_value *value)
{
    uint32_t at = 0;
    while (at < table->value_count && strcmp(value->metric, table->columns[at].metric) != 0) {
        at++;
    }
    if (at < table->value_count || at == CELL_COLUMNS_MAX) {
        return;
    }

    for (; at > 0 && value->source == CELL_HARM && table->columns[at - 1].source == CELL_HARM &&
           harm_compare(value->harm, table->columns[at - 1].harm) < 0;
         at--) {
        table->columns[at] = table->columns[at - 1];
    }
    table->columns[at] = *value;
    table->value_count++;
}

/* Gives the table a column for each value of any cell, from the sources up to `last`. */
static void find_columns(struct table *table, enum cell_source last)
{
    for (enum cell_source source = CELL_OWN; source <= last; source++) {
        for (uint32_t row = 0; row < table->options->count; row++) {
            const struct cell *cell = &table->cells[row];
            for (uint32_t i = 0; i < cell->value_count; i++) {
                if (cell->values[i].source == source) {
                    add_column(table, &cell->values[i]);
                }
            }
        }
    }
}

/* Returns the cell's total of a harm at or behind the value `*at`, and steps over it. Returns NULL
 * after the last. */
static const struct cell_value *next_harm(const struct cell *cell, uint32_t *at)
{
    while (*at < cell->value_count) {
        const struct cell_value *value = &cell->values[(*at)++];
        if (value->harm.kind != HARM_KIND_NONE) {
            return value;
        }
    }
    return NULL;
}

/* Compares two cells by the first total of harm in which they read differently, as harm_compare does. */
static int compare_harms(const struct cell *a, const struct cell *b)
{
    uint32_t i = 0, k = 0;
    const struct cell_value *x = next_harm(a, &i), *y = next_harm(b, &k);
    while (x != NULL && y != NULL && strcmp(x->metric, y->metric) == 0 &&
           strcmp(x->text, y->text) == 0) {
        x = next_harm(a, &i);
        y = next_harm(b, &k);
    }
    const struct harm_size none = {0};
    return harm_compare(x != NULL ? x->harm : none, y != NULL ? y->harm : none);
}

/* ---- outputs of single runs (C4) ---------------------------------------------------------------------------------------------------- */

/* The cell's text as it may stand in the name of a file. */
static void clean_name(const char *text, char out[FILE_NAME_BYTES])
{
    file_name_from(text, strlen(text), "._=+,", out);
}

/* "run.orr" becomes "run-rate=1Gbit-s.orr". False where the name would be too long. */
static bool cell_path(const struct table *table, uint32_t row, const char *path, char out[PATH_MAX])
{
    const char *slash = strrchr(path, '/');
    const char *dot = strrchr(slash != NULL ? slash : path, '.');
    size_t stem = dot != NULL ? (size_t)(dot - path) : strlen(path);
    char cell[FILE_NAME_BYTES];
    clean_name(text_of(table, row), cell);
    int length =
        snprintf(out, PATH_MAX, "%.*s-%s%s", (int)stem, path, cell, dot != NULL ? dot : "");
    return length >= 0 && length < PATH_MAX;
}

static bool captures_path(const struct table *table, uint32_t row, char out[PATH_MAX])
{
    char cell[FILE_NAME_BYTES];
    clean_name(text_of(table, row), cell);
    int length = snprintf(out, PATH_MAX, "%s/%s", table->options->run.pcap.directory, cell);
    return length >= 0 && length < PATH_MAX;
}

/* Puts the cell into the names of the guests' console files. Returns false after a message if one
 * cannot be written. */
static bool name_consoles(const struct table *table, uint32_t row, struct scenario *scenario)
{
    char path[PATH_MAX];
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const char **console = &scenario->vms[i].guest.console;
        if (*console == NULL) {
            continue;
        }
        if (!cell_path(table, row, *console, path)) {
            return whole_file_complain(*console, ENAMETOOLONG);
        }
        *console = arena_print(&scenario->arena, "%s", path);
    }
    return output_check_consoles(scenario, table->options->file, NULL, 0);
}

static bool outputs_are_good(const struct table *table)
{
    const struct run_cells_options *options = table->options;
    const char *const outputs[] = {options->run.record, options->html, options->player};
    char path[PATH_MAX];
    bool good =
        options->run.pcap.directory == NULL || output_check_folder(options->run.pcap.directory);
    for (uint32_t row = 0; row < options->count; row++) {
        for (size_t i = 0; i < sizeof outputs / sizeof outputs[0] && good; i++) {
            good = outputs[i] == NULL ||
                   (cell_path(table, row, outputs[i], path) && output_check_writable(path) &&
                    !output_check_same(path, options->file));
        }
    }
    return good;
}

/* ---- one cell ------------------------------------------------------------------------------------------------------------------------ */

static void add_columns(const struct run_result *result, void *context, FILE *out)
{
    (void)context;
    cell_columns_write(result, out);
}

/* A cell that sweeps: in a child its share of the points, in the parent all that came of them. */
static int sweep(const struct table *table, struct run_options *run, uint32_t share, FILE *out,
                 const struct sweep_shares *shares)
{
    const struct sweep_command command = {
        .run = run, .repeat = run->repeat, .json = table->options->json};
    return shares == NULL
               ? sweep_command_share(&command, share, table->shares, out)
               : sweep_command_conclude(&command, shares->outcomes, shares->length, NULL, out);
}

/* `shares` NULL: in the child, for one of the cell's jobs. */
static int make(const struct table *table, uint32_t row, uint32_t share,
                const struct sweep_shares *shares, FILE *out)
{
    const struct run_cells_options *options = table->options;
    char record[PATH_MAX], page[PATH_MAX], player[PATH_MAX], captures[PATH_MAX];
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario *scenario =
        scenario_cell_load(options->cells, options->chosen[row], diagnostics);
    diagnostics_print(diagnostics, stderr);
    diagnostics_free(diagnostics);
    if (scenario == NULL) {
        return COMMAND_WRONG_INPUT;
    }
    struct run_summary_options wanted = {
        .run = options->run, .json = options->json != NULL, .add = add_columns};
    wanted.run.scenario = scenario;
    wanted.run.repeat = repeat_command_new(&(struct repeat_options){
        .file = options->file,
        .cell = text_of(table, row),
        .seed = scenario->seed,
        .set = options->set,
        .set_count = options->set_count,
        .until = options->until,
    });
    if (sweep_command_wanted(scenario)) {
        int status = sweep(table, &wanted.run, share, out, shares);
        free((void *)(uintptr_t)wanted.run.repeat);
        scenario_free(scenario);
        return status;
    }
    if (share > 0) {
        return COMMAND_HELD; /* the first job does it all */
    }
    if (options->run.record != NULL && cell_path(table, row, options->run.record, record)) {
        wanted.run.record = record;
    }
    if (options->html != NULL && cell_path(table, row, options->html, page)) {
        wanted.html = page;
    }
    if (options->player != NULL && cell_path(table, row, options->player, player)) {
        wanted.player = player;
    }
    if (options->run.pcap.directory != NULL && captures_path(table, row, captures)) {
        wanted.run.pcap.directory = captures;
    }
    wanted.run.consoles = true;
    return name_consoles(table, row, scenario) ? run_summary_make(&wanted, out)
                                               : COMMAND_WRONG_INPUT;
}

static int work(void *context, uint32_t index, FILE *out)
{
    const struct table *table = context;
    return make(table, index / table->shares, index % table->shares, NULL, out);
}

static void take(struct cell *cell, struct table *table, const struct job_end *end)
{
    struct run_summary summary;
    struct service_crash crash;
    bool whole = run_summary_take(end->output, end->length, &summary);
    cell->done = true;
    cell->status = end->status;
    if (whole) {
        cell->has_hash = true;
        cell->seed = summary.seed;
        scale_note_join(&table->scale, summary.scale);
        memcpy(cell->hash, summary.hash, sizeof cell->hash);
        cell->values = checked_calloc(summary.extra_length + 1, 1);
        cell->value_count = cell_columns_read(summary.extra, summary.extra_length, cell->values);
        cell->caveats = run_summary_caveats(&summary);
        cell->message = summary.message[0] != 0 ? strdup(summary.message) : NULL;
        cell->report =
            summary.json_length > 0 ? json_loadb(summary.json, summary.json_length, 0, NULL) : NULL;
    } else if (service_crash_read(end->said, &crash)) {
        cell->status = COMMAND_FAILED;
        cell->message = strdup(crash.message);
    } else if (end->status != COMMAND_WRONG_INPUT) {
        cell->status = COMMAND_DEFECT;
    }
    if (!whole && end->said[0] == 0) {
        cell->message = strdup("it ended without a result");
    }
}

/* All shares of the cell have ended. */
static void conclude_sweep(struct table *table, uint32_t row)
{
    struct cell *cell = &table->cells[row];
    char *output = NULL;
    struct job_end end = {.said = ""};
    if (cell->shares.other) {
        take(cell, table, &cell->shares.end);
        return;
    }
    FILE *out = open_memstream(&output, &end.length);
    SIM_ASSERT(out != NULL);
    end.status = make(table, row, 0, &cell->shares, out);
    int closed = fclose(out);
    SIM_ASSERT(closed == 0);
    end.output = output;
    take(cell, table, &end);
    free(output);
}

static bool done(void *context, uint32_t index, const struct job_end *end)
{
    struct table *table = context;
    uint32_t row = index / table->shares;
    if (table->shown) {
        fputs("\r\033[K", stderr);
        table->shown = false;
    }
    fputs(end->said, stderr);
    if (sweep_shares_take(&table->cells[row].shares, end)) {
        conclude_sweep(table, row);
        table->done++;
    }
    if (table->progress && table->done < table->options->count) {
        const struct cell *cell = &table->cells[row];
        if (cell->done && (cell->status == COMMAND_FAILED || cell->status == COMMAND_ORACLE)) {
            terminal_print(stderr, "orrery: the cell %s has failed\n", text_of(table, row));
        }
        fprintf(stderr, "\r%u of %u cells (%u%%)", table->done, table->options->count,
                (unsigned)report_percent(table->done, table->options->count));
        table->shown = true;
    }
    fflush(stderr);
    return true;
}

/* ---- the table ----------------------------------------------------------------------------------------------------------------------- */

static const char *verdict_word_of(const struct cell *cell)
{
    if (!cell->done) {
        return "not run";
    }
    switch (cell->status) {
    case COMMAND_HELD:
        return "pass";
    case COMMAND_FAILED:
    case COMMAND_ORACLE:
        return "fail";
    case COMMAND_UNKNOWN:
        return "unknown";
    case COMMAND_WRONG_INPUT:
        return "error";
    default:
        return "defect";
    }
}

static bool passes_with_caveat(const struct cell *cell)
{
    return cell->status == COMMAND_HELD && caveats_next(&cell->caveats, NULL) != NULL;
}

/* The column by which cells are compared; SIM_NONE where there is none. */
static uint32_t best_column(const struct table *table)
{
    for (uint32_t i = 0; i < table->value_count; i++) {
        if (table->columns[i].best != 0) {
            return i;
        }
    }
    return SIM_NONE;
}

static bool is_better(const struct cell_value *value, const struct cell_value *other,
                      bool wants_largest)
{
    if (value->has_lasting_harm != other->has_lasting_harm) {
        return other->has_lasting_harm;
    }
    const int64_t number = value->number + value->luck;
    const int64_t other_number = other->number + other->luck;
    return wants_largest ? number > other_number : number < other_number;
}

/* Returns whether another cell that passes has less harm. */
static bool has_more_harm(const struct table *table, const struct cell *cell)
{
    for (const struct cell *other = table->cells; other < table->cells + table->options->count;
         other++) {
        if (other->done && other->status == COMMAND_HELD && compare_harms(cell, other) < 0) {
            return true;
        }
    }
    return false;
}

/* C2 */
static void find_best(struct table *table)
{
    uint32_t column = best_column(table);
    const struct cell_value *best = NULL;
    table->best = SIM_NONE;
    for (uint32_t row = 0; row < table->options->count && column != SIM_NONE; row++) {
        const struct cell *cell = &table->cells[row];
        const struct cell_value *value = value_in(table, cell, column);
        if (!cell->done || cell->status != COMMAND_HELD || value == NULL || !value->known ||
            value->is_unranked || (value->is_by_default && has_more_harm(table, cell))) {
            continue;
        }
        bool largest = table->columns[column].best > 0;
        if (best == NULL || is_better(value, best, largest)) {
            table->best = row;
            best = value;
        }
    }
}

/* The names whose values a table shows. */
static uint32_t shown_names(const struct run_cells_options *options,
                            uint32_t shown[REPORT_TABLE_COLUMNS])
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario_cells_name_count(options->cells); i++) {
        if (!scenario_cells_name_is_aside(options->cells, i) &&
            count < REPORT_TABLE_COLUMNS - 2 - CELL_COLUMNS_MAX) {
            shown[count++] = i;
        }
    }
    return count;
}

/* Figures stand at the right of their column, words at the left. */
static char alignment_of(const struct run_cells_options *options, uint32_t name)
{
    for (uint32_t row = 0; row < options->count; row++) {
        char first = *scenario_cell_value(options->cells, options->chosen[row], name);
        if (first < '0' || first > '9') {
            return 'l';
        }
    }
    return 'r';
}

static struct report_table *table_text_new(const struct table *table)
{
    const struct run_cells_options *options = table->options;
    uint32_t shown[REPORT_TABLE_COLUMNS], values = table->value_count;
    uint32_t names = shown_names(options, shown);
    char alignment[REPORT_TABLE_COLUMNS + 1] = "l";
    for (uint32_t i = 0; i < names; i++) {
        alignment[1 + i] = alignment_of(options, shown[i]);
    }
    memset(alignment + 1 + names, 'r', values);
    alignment[1 + names + values] = 'l';
    struct report_table *text = report_table_new(alignment);
    report_cell(text, " ");
    for (uint32_t i = 0; i < names; i++) {
        report_cell(text, "%s", scenario_cells_name(options->cells, shown[i]));
    }
    for (uint32_t i = 0; i < values; i++) {
        report_cell(text, "%s", table->columns[i].heading);
    }
    report_cell(text, "verdict");
    report_row(text, NULL);
    for (uint32_t row = 0; row < options->count; row++) {
        const struct cell *cell = &table->cells[row];
        report_cell(text, "%s", row == table->best ? "best" : "");
        for (uint32_t i = 0; i < names; i++) {
            report_cell(text, "%s",
                        scenario_cell_value(options->cells, options->chosen[row], shown[i]));
        }
        for (uint32_t i = 0; i < values; i++) {
            const struct cell_value *value = value_in(table, cell, i);
            report_cell(text, "%s", value != NULL ? value->text : "-");
        }
        report_cell(text, "%s", verdict_word_of(cell));
        report_row(text, passes_with_caveat(cell) ? "(caveat)" : NULL);
    }
    return text;
}

static void print_table(const struct table *table, FILE *out)
{
    struct report_table *text = table_text_new(table);
    report_table_print(out, text);
    report_table_free(text);
}

/* The commands of cells that did not pass; where all did, that of one to go by. */
static void print_repeats(const struct table *table, FILE *out)
{
    uint32_t example = table->best != SIM_NONE ? table->best : 0;
    bool all_passed = true;
    for (uint32_t row = 0; row < table->options->count; row++) {
        all_passed =
            all_passed && table->cells[row].done && table->cells[row].status == COMMAND_HELD;
    }
    for (uint32_t row = 0; row < table->options->count; row++) {
        const struct cell *cell = &table->cells[row];
        if (all_passed ? row == example : !cell->done || cell->status != COMMAND_HELD) {
            char *repeat = repeat_of(table, row);
            terminal_print(out, "repeat  %s", repeat);
            if (cell->has_hash) {
                fprintf(out, "     hash %s", cell->hash);
            }
            fputc('\n', out);
            free(repeat);
        }
    }
}

/* Returns whether both cells pass, and have the same harms and open caveats of the same names. */
static bool have_same_caveats(const struct cell *a, const struct cell *b)
{
    const struct verdict_result *x = caveats_next(&a->caveats, NULL);
    const struct verdict_result *y = caveats_next(&b->caveats, NULL);
    while (x != NULL && y != NULL && strcmp(x->name, y->name) == 0) {
        x = caveats_next(&a->caveats, x);
        y = caveats_next(&b->caveats, y);
    }
    return x == NULL && y == NULL && a->status == COMMAND_HELD && b->status == COMMAND_HELD &&
           compare_harms(a, b) == 0;
}

/* Prints the caveats of a cell that passes, unless an earlier cell has the same. */
static void print_caveats(const struct table *table, uint32_t row, FILE *out)
{
    uint32_t others = 0;
    for (uint32_t other = 0; other < table->options->count; other++) {
        if (other != row && have_same_caveats(&table->cells[row], &table->cells[other])) {
            if (other < row) {
                return;
            }
            others++;
        }
    }

    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    (void)caveats_describe(&text, &table->cells[row].caveats, REPORT_CAVEATS_TOLD);
    if (others > 0) {
        report_add(&text, "; similar in %s",
                   report_plural(others, "more cell", "more cells", figure));
    }
    terminal_print(out, "caveat  %s: %s\n", text_of(table, row), text.bytes);
}

/* Returns whether several cells pass with the same figures, among which is a time. */
static bool are_all_alike(const struct table *table)
{
    const struct cell *first = table->cells;
    bool has_time = false;
    for (const struct cell *cell = first + 1; cell < first + table->options->count; cell++) {
        if (cell->status != COMMAND_HELD || first->status != COMMAND_HELD) {
            return false;
        }
        for (uint32_t i = 0; i < table->value_count; i++) {
            const struct cell_value *value = value_in(table, cell, i);
            const struct cell_value *other = value_in(table, first, i);
            if (value == NULL || other == NULL || value->number != other->number ||
                strcmp(value->text, other->text) != 0) {
                return false;
            }
            has_time |= value->known && value->number > 0 && strstr(value->metric, "_ns") != NULL;
        }
    }
    return has_time;
}

static bool print_all(const void *context, FILE *out)
{
    const struct table *table = context;
    bool any = false;
    print_table(table, out);
    if (are_all_alike(table)) {
        fputs("\nnote    all cells have exactly the same figures, so the values of `vary` had no "
              "effect on them\n",
              out);
        any = true;
    }
    for (uint32_t row = 0; row < table->options->count; row++) {
        const struct cell *cell = &table->cells[row];
        if (cell->message != NULL) {
            fputs(any ? "" : "\n", out);
            terminal_print(out, "%-7s %s: %s\n", verdict_word_of(cell), text_of(table, row),
                           cell->message);
            any = true;
        } else if (passes_with_caveat(cell)) {
            fputs(any ? "" : "\n", out);
            print_caveats(table, row, out);
            any = true;
        }
    }
    fputc('\n', out);
    scale_note_print(out, table->scale, NULL);
    print_repeats(table, out);
    return true;
}

/* ---- CSV ------------------------------------------------------------------------------------------------------------------------------- */

static void put_field(FILE *out, const char *text, bool first)
{
    if (!first) {
        fputc(',', out);
    }
    csv_field_put(out, text);
}

static bool print_csv(const void *context, FILE *out)
{
    const struct table *table = context;
    const struct run_cells_options *options = table->options;
    uint32_t names = scenario_cells_name_count(options->cells);
    for (uint32_t i = 0; i < names; i++) {
        put_field(out, scenario_cells_name(options->cells, i), i == 0);
    }
    for (uint32_t i = 0; i < table->value_count; i++) {
        put_field(out, table->columns[i].metric, names == 0 && i == 0);
    }
    fputs(",verdict,best,run_hash,repeat\r\n", out);
    for (uint32_t row = 0; row < options->count; row++) {
        const struct cell *cell = &table->cells[row];
        char *repeat = repeat_of(table, row);
        for (uint32_t i = 0; i < names; i++) {
            put_field(out, scenario_cell_value(options->cells, options->chosen[row], i), i == 0);
        }
        for (uint32_t i = 0; i < table->value_count; i++) {
            char number[32] = "";
            const struct cell_value *value = value_in(table, cell, i);
            if (value != NULL && value->known) {
                snprintf(number, sizeof number, "%lld", (long long)value->number);
            }
            bool word = value != NULL && value->is_word;
            put_field(out, word ? value->text : number, names == 0 && i == 0);
        }
        put_field(out, verdict_word_of(cell), false);
        put_field(out, row == table->best ? "best" : "", false);
        put_field(out, cell->has_hash ? cell->hash : "", false);
        put_field(out, repeat, false);
        fputs("\r\n", out);
        free(repeat);
    }
    return true;
}

/* ---- JSON ------------------------------------------------------------------------------------------------------------------------------ */

static void put(json_t *object, const char *key, json_t *value)
{
    int error = json_object_set_new(object, key, value);
    SIM_ASSERT(error == 0);
}

static json_t *cell_json(const struct table *table, uint32_t row)
{
    const struct run_cells_options *options = table->options;
    const struct cell *cell = &table->cells[row];
    json_t *object = json_object(), *values = json_object(), *shown = json_object();
    char *repeat = repeat_of(table, row);
    for (uint32_t i = 0; i < scenario_cells_name_count(options->cells); i++) {
        put(values, scenario_cells_name(options->cells, i),
            json_output_text(scenario_cell_value(options->cells, options->chosen[row], i)));
    }
    json_t *figures = json_array();
    for (uint32_t i = 0; i < table->value_count; i++) {
        const struct cell_value *value = value_in(table, cell, i);
        json_array_append_new(figures,
                              json_pack("{s:o, s:b}", "text",
                                        json_output_text(value != NULL ? value->text : "-"), "open",
                                        value != NULL && value->is_open));
        if (value != NULL && value->known) {
            put(shown, value->metric,
                value->is_word ? json_output_text(value->text) : json_integer(value->number));
        }
    }
    put(object, "cell", json_output_text(text_of(table, row)));
    put(object, "values", values);
    put(object, "verdict", json_output_text(verdict_word_of(cell)));
    put(object, "status", json_integer(cell->status));
    put(object, "message", json_output_text(cell->message != NULL ? cell->message : ""));
    put(object, "repeat", json_pack("{s:s}", "command", repeat));
    report_caveats_json(object, &cell->caveats);
    put(object, "shown", shown);
    put(object, "figures", figures);
    if (cell->report != NULL) {
        put(object, "report", json_incref(cell->report));
    }
    free(repeat);
    return object;
}

static bool print_json(const void *context, FILE *out)
{
    const struct table *table = context;
    json_t *document = json_object(), *cells = json_array(), *columns = json_array();
    json_t *headings = json_array();
    for (uint32_t i = 0; i < table->value_count; i++) {
        json_array_append_new(columns, json_output_text(table->columns[i].metric));
        json_array_append_new(headings, json_output_text(table->columns[i].heading));
    }
    for (uint32_t row = 0; row < table->options->count; row++) {
        json_array_append_new(cells, cell_json(table, row));
    }
    put(document, "schema", json_integer(REPORT_SCHEMA));
    put(document, "orrery", json_output_text(ORRERY_VERSION));
    put(document, "scenario", json_output_text(table->options->file));
    put(document, "columns", columns);
    put(document, "headings", headings);
    put(document, "best",
        table->best != SIM_NONE ? json_output_text(text_of(table, table->best)) : json_null());
    scale_note_json(document, table->scale, NULL);
    put(document, "cells", cells);
    json_output_dump(document, out, JSON_INDENT(2));
    fputc('\n', out);
    json_decref(document);
    return true;
}

/* ---- HTML ---- */

static struct cells_page_row page_row(const struct table *table, uint32_t row, struct arena *arena)
{
    const struct cell *cell = &table->cells[row];
    struct cells_page_row shown = {
        .cell = text_of(table, row), .verdict = verdict_word_of(cell), .remark = cell->message};
    char path[PATH_MAX];
    if (cell->has_hash && cell_path(table, row, table->options->html, path)) {
        const char *slash = strrchr(path, '/');
        shown.page = arena_print(arena, "%s", slash != NULL ? slash + 1 : path);
    }
    if (passes_with_caveat(cell)) {
        struct report_text caveats = {0};
        (void)caveats_describe(&caveats, &cell->caveats, REPORT_CAVEATS_TOLD);
        shown.remark = arena_print(arena, "Caveat: %s", caveats.bytes);
    }
    for (uint32_t i = 0; i < table->value_count; i++) {
        shown.values[i] = value_in(table, cell, i);
    }
    return shown;
}

/* Adds the expected figures to the table, and writes the page that compares the cells. */
static bool write_page(struct table *table)
{
    const struct run_cells_options *options = table->options;
    find_columns(table, CELL_EXPECTED);
    struct arena arena = {0};
    struct cells_page_row *rows = arena_alloc(&arena, options->count * sizeof *rows);
    for (uint32_t row = 0; row < options->count; row++) {
        rows[row] = page_row(table, row, &arena);
    }
    const struct report_text notice = scale_note_text(table->scale, NULL);
    struct report_table *text = table_text_new(table);
    const bool is_written = output_write(options->html, cells_page_print,
                                         &(struct cells_page){.title = options->file,
                                                              .notice = notice.bytes,
                                                              .table = text,
                                                              .columns = table->columns,
                                                              .column_count = table->value_count,
                                                              .rows = rows,
                                                              .row_count = options->count,
                                                              .best = table->best});
    report_table_free(text);
    arena_close(&arena);
    return is_written;
}

/* ---- the whole ------------------------------------------------------------------------------------------------------------------------- */

static int conclude(struct table *table, int signal_number)
{
    const struct run_cells_options *options = table->options;
    int status = COMMAND_HELD;
    bool taken = (options->json != NULL && strcmp(options->json, "-") == 0) ||
                 (options->csv != NULL && strcmp(options->csv, "-") == 0);
    if (table->shown) {
        fputs("\r\033[K", stderr);
    }
    for (uint32_t row = 0; row < options->count; row++) {
        if (table->cells[row].done) {
            status = command_worse(status, table->cells[row].status);
        }
    }
    find_columns(table, options->shows_expected ? CELL_EXPECTED : CELL_HARM);
    find_best(table);
    bool good = options->json == NULL || output_write(options->json, print_json, table);
    good = (options->csv == NULL || output_write(options->csv, print_csv, table)) && good;
    good = (options->quiet || taken || output_write("-", print_all, table)) && good;
    good = (options->html == NULL || write_page(table)) && good;
    if (!good) {
        status = command_worse(status, COMMAND_WRONG_INPUT);
    }
    return signal_number != 0 ? 128 + signal_number : status;
}

int run_cells(const struct run_cells_options *options)
{
    struct table table = {.options = options, .progress = isatty(STDERR_FILENO) != 0};
    SIM_ASSERT(options->count > 0);
    if (!outputs_are_good(&table)) {
        return COMMAND_WRONG_INPUT;
    }
    table.cells = calloc(options->count, sizeof *table.cells);
    SIM_ASSERT(table.cells != NULL);
    uint32_t parallel = options->parallel > 0 ? options->parallel : jobs_processors();
    table.shares = options->sweeps ? (parallel + options->count - 1) / options->count : 1;
    for (uint32_t row = 0; row < options->count; row++) {
        sweep_shares_begin(&table.cells[row].shares, table.shares);
    }
    int signal_number = jobs_run(&(struct jobs_options){
        .count = options->count * table.shares,
        .parallel = options->parallel,
        .work = work,
        .done = done,
        .context = &table,
    });
    int status = conclude(&table, signal_number);
    for (uint32_t row = 0; row < options->count; row++) {
        sweep_shares_free(&table.cells[row].shares);
        free(table.cells[row].values);
        free(table.cells[row].message);
        verdict_list_close(&table.cells[row].caveats);
        json_decref(table.cells[row].report);
    }
    free(table.cells);
    return status;
}
