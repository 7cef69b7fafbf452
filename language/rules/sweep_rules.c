/* language/rules/sweep_rules.c - parses the injection points of a sweep. */
#include "language/rules/sweep_rules.h"

#include "language/loader.h"
#include "language/record_names.h"
#include "language/rules/frame_filter.h"
#include "language/rules/trigger_rules.h"

#include <stdio.h>
#include <string.h>

/* Returns the rest of `text` after `prefix`, or NULL if `text` does not begin with it. */
static const char *after(const char *text, const char *prefix)
{
    size_t length = strlen(prefix);
    return strncmp(text, prefix, length) == 0 ? text + length : NULL;
}

static bool is_kind(const char *name, struct nearest_word *nearest)
{
    struct record_name found;
    record_names_offer(nearest);
    return record_names_find(name, &found);
}

/* Makes the records of `kind` the sweep's injection points, and reports an unknown kind. */
static void check_record(struct scenario_sweep *sweep, const char *kind,
                         struct diagnostics *diagnostics)
{
    struct nearest_word nearest;
    char quoted[DIAGNOSTICS_QUOTE_BYTES], hint[DIAGNOSTICS_QUOTE_BYTES];
    nearest_word_init(&nearest, kind);
    sweep->kind = SCENARIO_SWEEP_RECORDS;
    sweep->record = kind;
    if (!is_kind(kind, &nearest)) {
        diagnostics_error(diagnostics, loader_place(sweep->source, "at"),
                          "there is no kind of record %s%s", diagnostics_quote(kind, quoted),
                          nearest_word_hint(&nearest, hint));
    }
}

/* Makes the frames of a link the sweep's injection points, and checks `filter`, which may be NULL.
 * The link defaults to that of the sweep's fault. */
static void check_frames(const struct scenario *scenario, struct scenario_sweep *sweep,
                         const char *filter, struct diagnostics *diagnostics)
{
    struct source_place place = loader_place(sweep->source, "at");
    sweep->kind = SCENARIO_SWEEP_FRAMES;
    sweep->filter = filter;
    if (sweep->link.kind == SCENARIO_NO_PART && yaml_tree_get(sweep->source, "link") == NULL) {
        sweep->link = sweep->fault.link;
        if (sweep->fault.target != SCENARIO_FAULT_LINK || sweep->fault.links.count > 1) {
            diagnostics_error(diagnostics, place,
                              "'each frame' of which link? Give the sweep a 'link'");
        }
    }
    if (filter != NULL) {
        frame_filter_check(scenario, filter, sweep->link, place, diagnostics);
    }
}

/* Handles `each NAME.step`: finds the migration whose name is the first `length` bytes of
 * `name`. */
static void check_steps(const struct scenario *scenario, struct scenario_sweep *sweep,
                        const char *name, size_t length, struct diagnostics *diagnostics)
{
    struct nearest_word nearest;
    char quoted[DIAGNOSTICS_QUOTE_BYTES], hint[DIAGNOSTICS_QUOTE_BYTES], wanted[128];
    snprintf(wanted, sizeof wanted, "%.*s", (int)length, name);
    nearest_word_init(&nearest, wanted);
    sweep->kind = SCENARIO_SWEEP_STEPS;
    sweep->action = SIM_NONE;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (scenario_action_moves_one(scenario->timeline[i].kind)) {
            nearest_word_offer(&nearest, scenario->timeline[i].name);
            if (strcmp(scenario->timeline[i].name, wanted) == 0) {
                sweep->action = i;
            }
        }
    }
    if (sweep->action == SIM_NONE) {
        diagnostics_error(diagnostics, loader_place(sweep->source, "at"),
                          "no live migration is named %s%s", diagnostics_quote(wanted, quoted),
                          nearest_word_hint(&nearest, hint));
    }
}

/* Refuses trigger keys in the fault of a sweep, because the sweep decides when the fault is
 * injected. */
static void check_fault(struct scenario_sweep *sweep, struct diagnostics *diagnostics)
{
    const struct scenario_fault *fault = &sweep->fault;
    const char *word = NULL;
    if (fault->nth != QUANTITY_ABSENT) {
        word = "nth";
    } else if (fault->every_kth != QUANTITY_ABSENT) {
        word = "every-kth";
    } else if (fault->probability_ppb != QUANTITY_ABSENT) {
        word = "probability";
    } else if (fault->frames != NULL) {
        word = "frames";
    }
    if (word != NULL) {
        diagnostics_error(diagnostics, loader_place(fault->source, word),
                          "the sweep says when its fault strikes; '%s' is for the timeline", word);
    }
}

void sweep_point_check(struct scenario *scenario, struct diagnostics *diagnostics)
{
    struct scenario_sweep *sweep = &scenario->sweep;
    if (sweep->source == NULL || sweep->at == NULL || sweep->fault.source == NULL) {
        return; /* There is no sweep, or a missing key has been reported. */
    }

    /* This copy has the values that the fault's rules derived. */
    sweep->fault = scenario->timeline[sweep->item].action.fault;
    check_fault(sweep, diagnostics);

    const char *each = after(sweep->at, "each ");
    const char *rest = each != NULL ? each : "";
    const char *dot = strrchr(rest, '.');
    if (strcmp(rest, "frame") == 0) {
        check_frames(scenario, sweep, NULL, diagnostics);
    } else if (after(rest, "frame of ") != NULL) {
        check_frames(scenario, sweep, after(rest, "frame of "), diagnostics);
    } else if (strcmp(rest, "line") == 0) {
        sweep->kind = SCENARIO_SWEEP_LINES;
        output_pattern_check(scenario, &sweep->output, diagnostics);
    } else if (after(rest, "record of ") != NULL) {
        check_record(sweep, after(rest, "record of "), diagnostics);
    } else if (dot != NULL && strcmp(dot, ".step") == 0 && strchr(rest, ' ') == NULL) {
        check_steps(scenario, sweep, rest, (size_t)(dot - rest), diagnostics);
    } else {
        diagnostics_error(
            diagnostics, loader_place(sweep->source, "at"),
            "expected 'each frame of FILTER', 'each frame', 'each line', 'each NAME.step' or "
            "'each record of KIND'");
    }

    if ((sweep->kind == SCENARIO_SWEEP_LINES) != (sweep->output.source != NULL)) {
        diagnostics_error(diagnostics, loader_place(sweep->source, "at"),
                          "'each line' and 'output' need each other");
    }
    if (sweep->kind != SCENARIO_SWEEP_FRAMES && sweep->link.kind != SCENARIO_NO_PART) {
        diagnostics_error(diagnostics, loader_place(sweep->source, "link"),
                          "'link' goes with 'each frame'");
    }
}

static bool is_of_frames(const struct scenario_fault *fault)
{
    bool all = fault->target == SCENARIO_FAULT_LINK;
    for (uint32_t kind = 0; kind < FAULT_KINDS; kind++) {
        if (fault->value[kind] != QUANTITY_ABSENT && !fault_trigger_suits((enum fault_kind)kind)) {
            all = false;
        }
    }
    return all;
}

bool sweep_point_picks_frames(const struct scenario *scenario, uint32_t item)
{
    const struct scenario_sweep *sweep = &scenario->sweep;
    return sweep->source != NULL && sweep->item == item && sweep->kind == SCENARIO_SWEEP_FRAMES &&
           is_of_frames(&sweep->fault) && sweep->fault.links.count == 1 &&
           sweep->link.kind == sweep->fault.link.kind &&
           sweep->link.index == sweep->fault.link.index;
}
