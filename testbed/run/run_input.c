#include "testbed/run/run_input.h"

#include "base/diagnostics.h"
#include "base/quantity.h"
#include "base/shell_word.h"
#include "base/terminal.h"
#include "base/text_file.h"
#include "language/load/cells.h"
#include "language/load/template_choice.h"
#include "language/scale/scale.h"
#include "language/scenario_load.h"
#include "records/run_records.h"

#include <stdlib.h>
#include <string.h>

bool run_input_is_recording(const char *path)
{
    char magic[4] = "";
    FILE *file = text_file_is_pipe(path) ? NULL : fopen(path, "rb");
    if (file == NULL) {
        return false;
    }
    size_t read = fread(magic, 1, sizeof magic, file);
    fclose(file);
    return read == sizeof magic && memcmp(magic, "ORRC", sizeof magic) == 0;
}

/* Gives a scenario with `scale: auto` the scale of its recording, which another version of Orrery
 * may have chosen differently. */
static void keep_recorded_scale(struct scenario *scenario, struct recording *recording)
{
    const uint32_t kind = recording_kind_find(recording, run_record_kinds[RUN_PART_RUN].name);
    struct record record;
    recording_seek(recording, 0);
    while (kind != SIM_NONE && recording_next(recording, &record) && record.time == 0) {
        const struct part_run_fields *said = record_fields(&record);
        if (record.kind == kind && said->scale >= 1 && said->scale <= SCALE_MAX) {
            scenario->chosen_scale = said->scale;
            break;
        }
    }
    recording_seek(recording, 0);
}

static bool open_recording(struct run_input *input, const struct scenario_options *options,
                           struct diagnostics *diagnostics, FILE *errors)
{
    char why[512];
    int64_t until = 0;
    input->recording = recording_open(input->path, why, sizeof why);
    if (input->recording == NULL) {
        terminal_print(errors, "orrery: %s\n", why);
        return false;
    }
    const char *text = recording_scenario(input->recording);
    input->until_text = recording_until(input->recording);
    if (input->until_text[0] != 0) {
        if (!quantity_parse(QUANTITY_TIME, input->until_text, &until, why)) {
            terminal_print(errors, "orrery: %s: its time limit '%s' %s\n", input->path,
                           input->until_text, why);
            return false;
        }
        if (until < 0) {
            terminal_print(errors, "orrery: %s: its time limit '%s' lies before the start\n",
                           input->path, input->until_text);
            return false;
        }
        input->until = until;
    }
    struct scenario_options own = options != NULL ? *options : (struct scenario_options){0};
    own.ignore_files = true;
    own.whole_files = false;
    /* Files too large to be kept lie where the recorded run found them. */
    const char *path = recording_scenario_path(input->recording);
    const char *slash = strrchr(path, '/');
    char *directory =
        slash != NULL ? strndup(path, slash == path ? 1 : (size_t)(slash - path)) : NULL;
    own.directory = own.directory != NULL ? own.directory : directory;
    input->scenario = scenario_load_text(path, text, strlen(text), &own, diagnostics);
    free(directory);
    if (input->scenario != NULL && input->scenario->scale == SCALE_AUTO && own.set_count == 0) {
        keep_recorded_scale(input->scenario, input->recording);
    }
    return input->scenario != NULL;
}

bool run_input_open(struct run_input *input, const char *path,
                    const struct scenario_options *options, FILE *errors)
{
    *input = (struct run_input){.path = path, .until = SIM_NEVER, .until_text = ""};
    struct diagnostics *diagnostics = diagnostics_new();
    bool good;
    if (run_input_is_recording(path)) {
        good = open_recording(input, options, diagnostics, errors);
    } else {
        input->scenario = scenario_load_file(path, options, diagnostics);
        good = input->scenario != NULL;
    }
    diagnostics_print(diagnostics, errors);
    diagnostics_free(diagnostics);
    if (!good) {
        run_input_close(input);
    }
    return good;
}

/* SIM_NONE after a message. */
static uint32_t only_cell(struct scenario_cells *cells, const char *path, const char *choice,
                          FILE *errors)
{
    const char *why = choice != NULL ? scenario_cells_refuse(cells, choice) : NULL;
    uint32_t count = 0;
    uint32_t first = 0;
    for (uint32_t cell = scenario_cells_count(cells); why == NULL && cell-- > 0;) {
        if (choice == NULL || scenario_cell_matches(cells, cell, choice)) {
            count++;
            first = cell;
        }
    }
    if (count == 0) {
        terminal_print(errors, "orrery: --cell %s: %s\n", choice,
                       why != NULL ? why : "no cell has all of these values");
    } else if (count > 1) {
        terminal_print(errors, "orrery: %s: these are %u runs; choose one, as in --cell %s\n", path,
                       count,
                       shell_word(scenario_cell_text(cells, first), (char[SHELL_WORD_BYTES]){0}));
    }
    return count == 1 ? first : SIM_NONE;
}

bool run_input_open_cell(struct run_input *input, const char *path, const char *cell,
                         const struct scenario_options *options, FILE *errors)
{
    if (cell == NULL && run_input_is_recording(path)) {
        return run_input_open(input, path, options, errors);
    }
    *input = (struct run_input){.path = path, .until = SIM_NEVER, .until_text = ""};
    struct diagnostics *diagnostics = diagnostics_new();
    struct arena arena = {0};
    const struct template_choice choice = template_choice_split(&arena, path, options, cell);
    struct scenario_cells *cells = scenario_cells_load_file(path, &choice.options, diagnostics);
    uint32_t chosen = cells != NULL ? only_cell(cells, path, choice.cell, errors) : SIM_NONE;
    if (chosen != SIM_NONE) {
        input->scenario = scenario_cell_load(cells, chosen, diagnostics);
    }
    diagnostics_print(diagnostics, errors);
    diagnostics_free(diagnostics);
    scenario_cells_free(cells);
    arena_close(&arena);
    return input->scenario != NULL;
}

void run_input_close(struct run_input *input)
{
    scenario_free(input->scenario);
    if (input->recording != NULL) {
        recording_close(input->recording);
    }
    *input = (struct run_input){0};
}
