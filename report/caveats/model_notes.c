/* report/caveats/model_notes.c - prints the notes on version, model and scale, in full or in short. */
#include "report/caveats/model_notes.h"

#include "language/scale/scale.h"
#include "report/caveats/report_differences.h"
#include "report/caveats/report_validated.h"
#include "report/caveats/report_versions.h"
#include "report/caveats/scale_note.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

#define INDENT 8U

static void print_labelled(FILE *out, const char *label, const char *text)
{
    (void)fprintf(out, "%-*s", INDENT, label);
    report_wrap(out, INDENT, INDENT, text);
}

/* ---- versions ---- */

struct differences {
    FILE *out; /* NULL if they are only counted. */
    uint32_t count;
    bool was_proxmox; /* of the last one */
};

static void take_difference(void *context, bool is_proxmox, const char *text)
{
    struct differences *all = context;
    if (all->out != NULL) {
        const char *product = is_proxmox ? "proxmox" : "windows";
        const bool is_first = all->count == 0 || is_proxmox != all->was_proxmox;
        (void)fprintf(all->out, "%-*s", INDENT, is_first ? product : "");
        report_wrap(all->out, INDENT, INDENT + 2, text);
    }
    all->count++;
    all->was_proxmox = is_proxmox;
}

static void print_version(FILE *out, const struct run_result *result)
{
    const struct report_text text = report_versions_text(result);
    if (text.length > 0) {
        print_labelled(out, "version", text.bytes);
    }
    differences_tell(result, take_difference, &(struct differences){.out = out});
}

static void print_short_version(FILE *out, const struct run_result *result)
{
    struct differences differences = {0};
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    differences_tell(result, take_difference, &differences);
    report_versions_add_list(&text, result);
    if (differences.count > 0) {
        report_add(
            &text, "; %s",
            report_plural(differences.count, "known difference", "known differences", figure));
    }
    (void)fprintf(out, "%-*s%s\n", INDENT, "version", text.bytes);
}

/* ---- the model and the scale ---- */

static void print_model(FILE *out, const struct run_result *result)
{
    struct report_validated validated;
    struct report_text text = {0};
    if (result->real != NULL) {
        print_labelled(out, "real", result->real);
        return;
    }
    report_validate(result, &validated);
    report_validated_text(&validated, &text);
    print_labelled(out, "model", text.bytes);
}

static void print_short_model(FILE *out, const struct run_result *result)
{
    struct report_validated validated;
    if (result->real != NULL) {
        print_labelled(out, "real",
                       "real processes ran, so times vary and not all oracles could judge");
        return;
    }
    report_validate(result, &validated);
    print_labelled(out, "model",
                   validated.verdict == REPORT_INSIDE
                       ? "migrations like this were compared with real ones, in part"
                       : "times are estimates; no measurement of real hosts covers this run");
}

static void print_scale(FILE *out, const struct run_result *result)
{
    scale_note_print(out, scale_note_of(result->scenario), result->scenario);
}

/* ---- all of them ---- */

typedef void note_printer(FILE *out, const struct run_result *result);

static const struct {
    note_printer *in_full, *in_one_line;
} notes[] = {
    {print_version, print_short_version},
    {print_model, print_short_model},
    {print_scale, print_scale},
};
#define NOTES ARRAY_LENGTH(notes)
_Static_assert(NOTES <= MODEL_NOTE_LINES, "each note has a line");

static uint32_t lines_of(note_printer *print, const struct run_result *result)
{
    char *bytes = NULL;
    size_t length = 0;
    uint32_t lines = 0;
    FILE *out = open_memstream(&bytes, &length);
    SIM_ASSERT(out != NULL);
    print(out, result);
    const int closed = fclose(out);
    SIM_ASSERT(closed == 0);
    for (size_t i = 0; i < length; i++) {
        lines += bytes[i] == '\n';
    }
    free(bytes);
    return lines;
}

bool model_notes_print(FILE *out, const struct run_result *result, const char *caveats)
{
    uint32_t lines[NOTES];
    uint32_t spare = MODEL_NOTE_LINES;
    bool is_shortened = false;
    for (size_t i = 0; i < NOTES; i++) {
        lines[i] = lines_of(notes[i].in_full, result);
        spare -= lines[i] > 0;
    }
    for (size_t i = 0; i < NOTES; i++) {
        if (result->verbose || lines[i] <= 1 + spare) {
            notes[i].in_full(out, result);
            if (!result->verbose && lines[i] > 1) {
                spare -= lines[i] - 1;
            }
        } else {
            notes[i].in_one_line(out, result);
            is_shortened = true;
        }
        if (notes[i].in_full == print_model && caveats != NULL) {
            print_labelled(out, "", caveats);
        }
    }
    return is_shortened;
}
