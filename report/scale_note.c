#include "report/scale_note.h"

#include "base/min_max.h"
#include "language/scale/scale.h"
#include "language/scale/scale_error_bounds.h"
#include "language/scale/scale_uncertainties.h"
#include "language/scenario_places.h"
#include "language/scenario_replica.h"
#include "report/sections.h"

#include <jansson.h>
#include <string.h>

struct scale_note scale_note_of(const struct scenario *scenario)
{
    const int64_t scale = scale_of(scenario);
    return (struct scale_note){.divisor = scale,
                               .uncertainties = scale > 1 ? scale_uncertainties(scenario) : 0};
}

void scale_note_join(struct scale_note *total, struct scale_note note)
{
    total->divisor = max_i64(total->divisor, note.divisor);
    total->uncertainties |= note.uncertainties;
}

/* Stored results have their uncertainties only as these phrases, so scale_note_read must go on
 * recognizing each phrase that was released. */
static const struct {
    enum scale_uncertainty cause;
    const char *phrase;
} descriptions[] = {
    {UNCERTAINTY_PATH, "which VMs wait for a dead path"},
    {UNCERTAINTY_NFS, "what stalls or times out while NFS files are cleared"},
    {UNCERTAINTY_POOL, "how long each VM waits for a part of a pool"},
    {UNCERTAINTY_GROWTH, "how long growing disks wait for a new coordinator"},
    {UNCERTAINTY_REDIRECTED, "how long redirected I/O waits for a broken connection"},
    {UNCERTAINTY_HOLES, "when quiet VMs on growing disks notice an outage"},
    {UNCERTAINTY_SCAN, "how long replicas take to read fragmented disks on SMB"},
    {UNCERTAINTY_SPACE, "when growing disks fill their place"},
    {UNCERTAINTY_REPAIR, "how much a pool has to repair"},
};

struct scale_note scale_note_read(int64_t divisor, const char *text)
{
    struct scale_note note = {.divisor = divisor};
    for (size_t i = 0; text != NULL && i < sizeof descriptions / sizeof *descriptions; i++) {
        if (strstr(text, descriptions[i].phrase) != NULL) {
            note.uncertainties |= descriptions[i].cause;
        }
    }
    return note;
}

/* Appends a phrase for each enum scale_uncertainty in `causes`. */
static void add_uncertainties(struct report_text *text, uint32_t causes)
{
    const char *separator = "";
    for (size_t i = 0; i < sizeof descriptions / sizeof *descriptions; i++) {
        if ((causes & descriptions[i].cause) != 0) {
            report_add(text, "%s%s", separator, descriptions[i].phrase);
            separator = ", or ";
        }
    }
}

/* Appends the label and the error bound of a time, as a percentage plus a duration. */
static void add_time_bound(struct report_text *text, const char *label,
                           struct scale_error_bound bound)
{
    char time[REPORT_FIGURE_BYTES];
    report_add(text, "%s %d%% + %s", label, (int)bound.percent, report_time(bound.absolute, time));
}

/* Appends the error bounds of those kinds of figure that the scenario can have. */
static void add_error_bounds(struct report_text *text, const struct scenario *scenario)
{
    const struct scale_error_bounds bounds = scale_error_bounds(scenario, scale_of(scenario));
    if (bounds.has_unbounded_transfers) {
        report_add(
            text,
            " With faults of single frames or `zipf` writers, transfers may be off by any amount.");
    }
    add_time_bound(
        text, bounds.has_unbounded_transfers ? " Other margins: durations" : " Margins: durations",
        bounds.by_figure[FIGURE_MIGRATION]);
    add_time_bound(text, ", downtimes and latencies of clients", bounds.by_figure[FIGURE_DOWNTIME]);
    if (bounds.migrates && scale_flush_error_ns(scenario, SIM_NONE) > 0) {
        report_add(text, " or more");
    }
    if (bounds.copies || scenario_has_mirrors(scenario)) {
        add_time_bound(text, ", copies on storage", bounds.by_figure[FIGURE_COPY]);
    }
    if (scenario_site_vm_count(scenario) > scenario->vm_count) {
        add_time_bound(text, ", cycles of replicas", bounds.by_figure[FIGURE_CYCLE]);
    }
    if (scenario->disk_count > 0) {
        report_add(text, ", %sstalls %d s, median disk latencies %d%% or more",
                   bounds.uncertainties != 0 ? "other " : "",
                   (int)(bounds.by_figure[FIGURE_OUTAGE].absolute / SIM_S),
                   (int)bounds.by_figure[FIGURE_MEDIAN].percent);
    }
    report_add(text, ". Tails of latencies, saturated queues and counts of frames need --scale 1.");
}

struct report_text scale_note_text(struct scale_note note, const struct scenario *scenario)
{
    struct report_text text = {0};
    if (note.divisor <= 1) {
        return text;
    }
    report_add(&text,
               "Memory, data and rates were divided by %lld%s, and the figures multiplied back.",
               (long long)note.divisor,
               scenario != NULL && scenario->scale == SCALE_AUTO ? " (auto)" : "");
    if (note.uncertainties != 0) {
        report_add(&text, " That cannot tell ");
        add_uncertainties(&text, note.uncertainties);
        report_add(&text, ".");
    }
    if (scenario != NULL) {
        add_error_bounds(&text, scenario);
    } else {
        report_add(&text, " The report of each run has its margins.");
    }
    return text;
}

void scale_note_print(FILE *out, struct scale_note note, const struct scenario *scenario)
{
    static const char label[] = "scaled  ";
    const struct report_text text = scale_note_text(note, scenario);
    if (text.length > 0) {
        fputs(label, out);
        report_wrap(out, sizeof label - 1, sizeof label - 1, text.bytes);
    }
}

void scale_note_json(json_t *document, struct scale_note note, const struct scenario *scenario)
{
    const struct report_text text = scale_note_text(note, scenario);
    if (text.length > 0) {
        json_object_set_new(
            document, "scaled",
            json_pack("{s:I, s:s}", "by", (json_int_t)note.divisor, "text", text.bytes));
    }
}

/* Adds a sentence beside the verdict that lists what the scale cannot estimate. */
static void summarize_uncertainties(const struct teller *teller)
{
    const uint32_t causes = scale_note_of(teller->scenario).uncertainties;
    if (causes != 0) {
        struct report_text text = {0};
        report_add(&text, "only --scale 1 can tell ");
        add_uncertainties(&text, causes);
        teller_say_as(
            teller, &text,
            (struct sentence_traits){.harm = HARM_INTERRUPTION, .size = SCALE_STALL_BOUND_NS});
    }
}

const struct report_section report_section_scale = {.title = "Scale",
                                                    .tell = summarize_uncertainties};
