#include "search/campaign/kept_captures.h"

#include "base/report_text.h"
#include "base/terminal.h"
#include "checks/judge/judge.h"
#include "language/timeline/scenario_timeline.h"
#include "report/report.h"

#include <string.h>

struct kept_gap {
    struct kept_gap *next;
    const char *file;
    struct capture_gap gap;
};

/* Returns when the last action other than a fault ended, or the run's end if none has ended. */
static sim_time last_action_end(const struct run_result *result)
{
    sim_time last = SIM_NEVER;
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        const char *how = NULL;
        const sim_time end = judge_action_end(result->judge, i, &how);
        const bool counts =
            result->scenario->timeline[i].kind != SCENARIO_FAULT && end != SIM_NEVER;
        if (counts && (last == SIM_NEVER || end > last)) {
            last = end;
        }
    }
    return last != SIM_NEVER ? last : result->simulated_ns;
}

struct capture_moments kept_captures_moments(const struct run_result *result, sim_time failed_at)
{
    const bool has_time = failed_at != SIM_NEVER;
    const sim_time failure = has_time ? failed_at : last_action_end(result);
    const sim_time judged_at = has_time ? failed_at : result->simulated_ns;
    sim_time first_fault = SIM_NEVER;
    sim_time last_fault = 0;
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        const sim_time start = judge_action_start(result->judge, i);
        if (result->scenario->timeline[i].kind != SCENARIO_FAULT || start > judged_at) {
            continue;
        }
        if (start < first_fault) {
            first_fault = start;
        }
        if (start > last_fault) {
            last_fault = start;
        }
    }

    if (first_fault == SIM_NEVER) {
        return (struct capture_moments){.at = {failure}, .count = 1};
    }
    return (struct capture_moments){.at = {first_fault, last_fault, failure}, .count = 3};
}

struct capture_moments kept_captures_with_failure(struct capture_moments moments,
                                                  sim_time failed_at)
{
    if (moments.count > 0 && failed_at != SIM_NEVER) {
        moments.at[moments.count - 1] = failed_at;
    }
    return moments;
}

static void note_gap(void *context, const char *file, struct capture_gap gap)
{
    struct kept_captures *kept = context;
    struct kept_gap *note = arena_alloc(&kept->arena, sizeof *note);
    *note = (struct kept_gap){.file = arena_copy(&kept->arena, file, strlen(file)), .gap = gap};

    if (kept->last_gap != NULL) {
        kept->last_gap->next = note;
    } else {
        kept->first_gap = note;
    }
    kept->last_gap = note;
}

void kept_captures_prepare(struct kept_captures *kept, struct run_options *options,
                           struct capture_moments moments)
{
    const uint32_t links = options->scenario->link_count;
    options->pcap.bytes_max = KEPT_CAPTURES_BYTES / (links > 0 ? links : 1);
    options->pcap.moments = moments;
    options->pcap.on_gap = note_gap;
    options->pcap.context = kept;
}

void kept_captures_print(const struct kept_captures *kept, FILE *out)
{
    if (kept->first_gap == NULL) {
        return;
    }

    (void)fputs("\nThe captures are cut. To get all frames, add --pcap FOLDER to the command that\n"
                "repeats the run.\n",
                out);
    for (const struct kept_gap *note = kept->first_gap; note != NULL; note = note->next) {
        char frames[REPORT_FIGURE_BYTES];
        char from[REPORT_FIGURE_BYTES];
        char until[REPORT_FIGURE_BYTES];
        terminal_print(out, "  pcap/%s lacks %s from %s to %s\n", note->file,
                       report_plural(note->gap.frames, "frame", "frames", frames),
                       report_instant(note->gap.first_at, from),
                       report_instant(note->gap.last_at, until));
    }
}

void kept_captures_close(struct kept_captures *kept)
{
    arena_close(&kept->arena);
    *kept = (struct kept_captures){0};
}
