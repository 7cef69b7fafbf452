/* viz/story/comparison.c - pairs the steps of two runs, and finds where they go different ways. */
#include "viz/story/comparison.h"

#include "base/report_text.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "viz/story/run_change.h"
#include "viz/story/scores.h"

#include <stdlib.h>
#include <string.h>

/* The partner of a symptom that the other run also shows, but less often. */
#define SURPLUS (SIM_NONE - 1)

struct entry {
    uint64_t shape;
    sim_time at;
    uint32_t step;
};

struct side {
    const struct story *story;
    const struct step *items;
    uint32_t count;
    struct entry *sorted; /* by shape, then by time */
    /* For each step, the matching step of the other run, SIM_NONE or SURPLUS. */
    uint32_t *partners;
    int32_t *scores; /* For each step, its relevance to the first run's failure. */
};

/* ---- pairing --------------------------------------------------------------------------------- */

static int compare_entries(const void *one, const void *other)
{
    const struct entry *a = one, *b = other;
    if (a->shape != b->shape) {
        return a->shape < b->shape ? -1 : 1;
    }
    return (a->step > b->step) - (a->step < b->step);
}

/* Allocates one side of a comparison, with the story's steps sorted for pairing and still unpaired.
 * They are scored against the failure of `first`. */
static struct side side_open(const struct story *story, const struct story *first)
{
    struct side side = {.story = story, .items = story->steps.items, .count = story->steps.count};
    side.sorted = checked_calloc(side.count + 1, sizeof *side.sorted);
    side.partners = checked_calloc(side.count + 1, sizeof *side.partners);
    for (uint32_t i = 0; i < side.count; i++) {
        side.sorted[i] = (struct entry){side.items[i].shape, side.items[i].at, i};
        side.partners[i] = SIM_NONE;
    }
    qsort(side.sorted, side.count, sizeof *side.sorted, compare_entries);
    side.scores = scores_new(&story->steps, first->failure, first->wrong_at);
    return side;
}

static void side_close(struct side *side)
{
    free(side->sorted);
    free(side->partners);
    free(side->scores);
}

/* The steps of one run that have one shape. */
struct group {
    struct side *side;
    const struct entry *entries;
    uint32_t count;
};

static struct group take_group(struct side *side, uint32_t *next, uint64_t shape)
{
    struct group group = {side, &side->sorted[*next], 0};
    for (; *next < side->count && side->sorted[*next].shape == shape; (*next)++) {
        group.count++;
    }
    return group;
}

/* Pairs the steps of two groups in order. The larger group skips a step if its next step is
 * nearer in time. */
static void pair_groups(struct group few, struct group many)
{
    for (uint32_t j = 0; j < many.count && few.count > 0; j++) {
        if (many.side->items[many.entries[j].step].rule->weight == STEP_SYMPTOM) {
            many.side->partners[many.entries[j].step] = SURPLUS;
        }
    }
    for (uint32_t i = 0, j = 0; i < few.count; i++, j++) {
        sim_time at = few.entries[i].at;
        while (many.count - j > few.count - i &&
               llabs(many.entries[j + 1].at - at) < llabs(many.entries[j].at - at)) {
            j++;
        }
        few.side->partners[few.entries[i].step] = many.entries[j].step;
        many.side->partners[many.entries[j].step] = few.entries[i].step;
    }
}

/* Pairs the steps of the two runs that have the same shape (steps.h, P3), and stores the pairs in
 * `partners`. */
static void pair_steps(struct side *a, struct side *b)
{
    for (uint32_t i = 0, j = 0; i < a->count && j < b->count;) {
        uint64_t shape =
            a->sorted[i].shape < b->sorted[j].shape ? a->sorted[i].shape : b->sorted[j].shape;
        struct group of_a = take_group(a, &i, shape), of_b = take_group(b, &j, shape);
        if (of_a.count <= of_b.count) {
            pair_groups(of_a, of_b);
        } else {
            pair_groups(of_b, of_a);
        }
    }
}

/* ---- the difference -------------------------------------------------------------------------- */

struct difference {
    uint32_t side, step; /* `step` is SIM_NONE if there is no difference. */
    /* For C3, the step that comes before `step` in A, and after it in B. */
    const struct step *overtaken;
    sim_time delay_ns; /* For C4, how much longer A takes for the step. */
};

/* Finds the first effect up to `until` that only one run has, and whose weight is at least
 * `least` (C1, C2). */
static struct difference first_unpaired(const struct side sides[COMPARISON_SIDES],
                                        enum step_weight least, sim_time until)
{
    struct difference found = {.step = SIM_NONE};
    for (uint32_t s = 0; s < COMPARISON_SIDES; s++) {
        const struct side *side = &sides[s];
        sim_time end = sides[1 - s].story->steps.history->end;
        for (uint32_t i = 0; i < side->count && side->items[i].at <= until; i++) {
            const struct step *step = &side->items[i];
            bool is_wrong =
                s == 0 && step->at == side->story->wrong_at && side->story->failure != NULL;
            if (side->partners[i] == SIM_NONE && step->role == STEP_EFFECT &&
                step->rule->weight >= least && side->scores[i] >= SCORE_WORTH_TELLING &&
                (step->at <= end || is_wrong)) {
                found = (struct difference){.side = s, .step = i};
                until = step->at - 1;
            }
        }
    }
    return found;
}

static bool share_a_part(const struct step *a, const struct step *b)
{
    bool shared = false;
    for (uint32_t i = 0; i < a->parts.count; i++) {
        for (uint32_t j = 0; j < b->parts.count; j++) {
            shared |= a->parts.origins[i] == b->parts.origins[j];
        }
    }
    return shared;
}

static bool can_race(const struct side *side, uint32_t step)
{
    return side->partners[step] < SURPLUS && side->items[step].rule->weight != STEP_SYMPTOM;
}

/* Finds the first two steps of the story that involve the same part, and that the second run
 * takes in opposite order (C3). */
static struct difference first_race(const struct side *side)
{
    const struct story *story = side->story;
    for (uint32_t j = 0; j < story->line_count && story->lines[j].step != SIM_NONE; j++) {
        for (uint32_t i = j; i-- > 0;) {
            uint32_t early = story->lines[i].step, late = story->lines[j].step;
            if (can_race(side, early) && can_race(side, late) &&
                side->partners[early] > side->partners[late] &&
                share_a_part(&side->items[early], &side->items[late])) {
                return (struct difference){.step = late, .overtaken = &side->items[early]};
            }
        }
    }
    return (struct difference){.step = SIM_NONE};
}

/* Finds the effect in the story at which the first run loses the most time against the second
 * (C4). */
static struct difference most_delayed(const struct side sides[COMPARISON_SIDES])
{
    const struct story *story = sides[0].story;
    struct difference found = {.step = SIM_NONE};
    sim_time lag = 0;
    for (uint32_t i = 0; i < story->line_count && story->lines[i].step != SIM_NONE; i++) {
        uint32_t step = story->lines[i].step, partner = sides[0].partners[step];
        if (partner >= SURPLUS) {
            continue;
        }
        sim_time delay = story->lines[i].at - sides[1].items[partner].at - lag;
        lag += delay;
        if (delay > found.delay_ns && delay >= SIM_MS && sides[0].items[step].role == STEP_EFFECT) {
            found = (struct difference){.step = step, .delay_ns = delay};
        }
    }
    return found;
}

/* Finds the difference that matters. A decision of the software is preferred to a symptom, and a
 * step before the first wrong moment to a step after it. */
static struct difference find_difference(const struct side sides[COMPARISON_SIDES])
{
    const struct story *story = sides[0].story;
    struct difference found = first_unpaired(sides, STEP_ORDINARY, story->wrong_at);
    if (found.step == SIM_NONE) {
        found = first_race(&sides[0]);
    }
    if (found.step == SIM_NONE) {
        found = first_unpaired(sides, STEP_SYMPTOM, story->wrong_at);
    }
    if (found.step == SIM_NONE && story->failure != NULL) {
        found = first_unpaired(sides, STEP_ORDINARY, story->failure->at);
    }
    bool fails_alone = story->failure != NULL && sides[1].story->failure == NULL;
    return found.step == SIM_NONE && fails_alone ? most_delayed(sides) : found;
}

/* Finds the first step that only one run has while both runs last. */
static struct difference first_of_one_run(const struct side sides[COMPARISON_SIDES])
{
    struct difference found = {.step = SIM_NONE};
    sim_time until =
        min_i64(sides[0].story->steps.history->end, sides[1].story->steps.history->end);
    for (uint32_t s = 0; s < COMPARISON_SIDES; s++) {
        const sim_time other_end = sides[1 - s].story->steps.history->end;
        for (uint32_t i = 0; i < sides[s].count && sides[s].items[i].at <= until; i++) {
            if (sides[s].partners[i] >= SURPLUS && sides[s].items[i].at < other_end) {
                found = (struct difference){.side = s, .step = i};
                until = sides[s].items[i].at - 1;
            }
        }
    }
    return found;
}

/* Finds the first of the steps whose times in the two runs are furthest apart. Of two such steps,
 * an effect is preferred to an input. */
static struct difference furthest_apart(const struct side sides[COMPARISON_SIDES])
{
    struct difference found = {.step = SIM_NONE};
    for (uint32_t i = 0; i < sides[0].count; i++) {
        const uint32_t partner = sides[0].partners[i];
        if (partner >= SURPLUS) {
            continue;
        }
        const sim_time delay = sides[0].items[i].at - sides[1].items[partner].at;
        const bool replaces_input =
            delay != 0 && delay == found.delay_ns && sides[0].items[found.step].role != STEP_EFFECT;
        if (llabs(delay) > llabs(found.delay_ns) || replaces_input) {
            found = (struct difference){.step = i, .delay_ns = delay};
        }
    }
    return found;
}

/* Finds the first step that has other figures in the second run, or is repeated there more or less
 * often. A run that was cut off has fewer repetitions, so only whole runs are compared. */
static struct difference first_altered(const struct side sides[COMPARISON_SIDES])
{
    const bool are_whole =
        sides[0].story->steps.history->complete && sides[1].story->steps.history->complete;
    for (uint32_t i = 0; i < sides[0].count && are_whole; i++) {
        const uint32_t partner = sides[0].partners[i];
        if (partner < SURPLUS &&
            (sides[0].items[i].count != sides[1].items[partner].count ||
             strcmp(sides[0].items[i].sentence, sides[1].items[partner].sentence) != 0)) {
            return (struct difference){.step = i};
        }
    }
    return (struct difference){.step = SIM_NONE};
}

/* Writes the summary by C5, and returns the step that it names. */
static struct difference summarise_rest(struct comparison *comparison,
                                        const struct side sides[COMPARISON_SIDES])
{
    const struct history *a = sides[0].story->steps.history, *b = sides[1].story->steps.history;
    char at[REPORT_FIGURE_BYTES], delay[REPORT_FIGURE_BYTES];
    struct report_text text = {0};
    struct difference found = {.step = SIM_NONE};
    const uint64_t hash = recording_hash(a->recording);
    if (hash != 0 && hash == recording_hash(b->recording)) {
        (void)snprintf(comparison->summary, sizeof comparison->summary,
                       "A and B are the same run.");
        return found;
    }

    const bool has_figure = run_change_add_figure(&text, a, b);
    const char *blank = has_figure ? " " : "";
    const struct difference alone = first_of_one_run(sides), apart = furthest_apart(sides),
                            altered = first_altered(sides);
    if (alone.step != SIM_NONE && (!has_figure || apart.step == SIM_NONE)) {
        const struct step *step = &sides[alone.side].items[alone.step];
        report_add(&text, "%sOnly %s has the step at %s: %s.", blank, alone.side == 0 ? "A" : "B",
                   report_moment(step->at, at), step->sentence);
        found = alone;
    } else if (apart.step != SIM_NONE) {
        const struct step *step = &sides[0].items[apart.step];
        report_add(&text, "%sThe step at %s in A comes %s %s in B: %s.", blank,
                   report_moment(step->at, at), report_time(llabs(apart.delay_ns), delay),
                   apart.delay_ns > 0 ? "earlier" : "later", step->sentence);
        found = apart;
    } else if (altered.step != SIM_NONE) {
        const struct step *step = &sides[0].items[altered.step];
        report_add(&text, "%sThe step at %s has other figures in B: %s.", blank,
                   report_moment(step->at, at), step->sentence);
        found = altered;
    } else if (!has_figure) {
        report_add(&text, "While both runs last, their steps have the same times. For other "
                          "differences, use orrery diff.");
    }
    (void)snprintf(comparison->summary, sizeof comparison->summary, "%.*s",
                   (int)sizeof comparison->summary - 1, text.bytes);
    return found;
}

/* Writes the summary for the difference that matters. */
static void summarise(struct comparison *comparison, const struct side sides[COMPARISON_SIDES],
                      struct difference found)
{
    char at[REPORT_FIGURE_BYTES], delay[REPORT_FIGURE_BYTES];
    struct report_text text = {0};
    const struct step *step = &sides[found.side].items[found.step];
    report_moment(step->at, at);
    if (found.overtaken != NULL) {
        report_add(&text,
                   "The runs differ in order. \"%s\" comes after \"%s\" in A, and before it in B.",
                   step->sentence, found.overtaken->sentence);
    } else if (found.delay_ns > 0) {
        report_add(&text, "The runs differ in timing. A needs %s longer for the step at %s: %s.",
                   report_time(found.delay_ns, delay), at, step->sentence);
    } else {
        report_add(&text, "The first difference that matters is at %s, only in %s: %s.", at,
                   found.side == 0 ? "A" : "B", step->sentence);
    }
    (void)run_change_add_figure(&text, sides[0].story->steps.history,
                                sides[1].story->steps.history);
    (void)snprintf(comparison->summary, sizeof comparison->summary, "%.*s",
                   (int)sizeof comparison->summary - 1, text.bytes);
}

/* ---- rows ------------------------------------------------------------------------------------ */

static struct comparison_row *find_row(struct comparison *comparison, uint32_t side, uint32_t step)
{
    for (uint32_t i = 0; i < comparison->row_count; i++) {
        const struct story_line *line = &comparison->rows[i].lines[side];
        if (line->text[0] != '\0' && line->step == step) {
            return &comparison->rows[i];
        }
    }
    return NULL;
}

/* Returns whether `row` belongs after `line`. The order of steps in run `side` decides if the
 * row has a step of that run, and otherwise the time does. */
static bool comes_after(const struct comparison_row *row, uint32_t side,
                        const struct story_line *line)
{
    const struct story_line *own = &row->lines[side], *other = &row->lines[1 - side];
    if (own->text[0] == '\0') {
        return other->at > line->at;
    }
    return own->step != SIM_NONE ? own->step > line->step : own->at >= line->at;
}

/* Returns the row of a step, inserting a row if there is none. */
static struct comparison_row *row_of(struct comparison *comparison, uint32_t side, uint32_t step)
{
    struct comparison_row *row = find_row(comparison, side, step);
    if (row != NULL) {
        return row;
    }
    SIM_ASSERT(comparison->row_count < COMPARISON_ROWS_MAX);
    struct story_line line = story_line_of(comparison->stories[side], step);
    row = &comparison->rows[comparison->row_count++];
    for (; row > comparison->rows && comes_after(row - 1, side, &line); row--) {
        *row = row[-1];
    }
    *row = (struct comparison_row){0};
    row->lines[side] = line;
    return row;
}

/* Adds a row for each line of run A's story, with the matching line of run B beside it if there is
 * one. */
static void add_story(struct comparison *comparison, const struct side sides[COMPARISON_SIDES])
{
    const struct story *story = sides[0].story;
    for (uint32_t i = 0; i < story->line_count; i++) {
        uint32_t step = story->lines[i].step;
        uint32_t partner = step != SIM_NONE ? sides[0].partners[step] : SIM_NONE;
        struct comparison_row *row = &comparison->rows[comparison->row_count++];
        row->lines[0] = story->lines[i];
        if (partner < SURPLUS) {
            /* Drop the line's "same for", because similar steps were not searched for in the
             * other run. */
            row->lines[0] = story_line_of(story, step);
            row->lines[1] = story_line_of(sides[1].story, partner);
        } else if (step == SIM_NONE && sides[1].story->failure != NULL) {
            row->lines[1] = story_wrong_line(sides[1].story);
        }
        row->lines[0].follows = false;
    }
}

/* Adds rows for the most relevant steps that only the second run has. */
static void add_extras(struct comparison *comparison, const struct side *second)
{
    for (uint32_t added = 0; added < COMPARISON_EXTRAS; added++) {
        uint32_t best = SIM_NONE;
        int32_t most = SCORE_WORTH_TELLING - 1;
        for (uint32_t i = 0; i < second->count; i++) {
            if (second->partners[i] == SIM_NONE && second->scores[i] > most &&
                find_row(comparison, 1, i) == NULL) {
                best = i;
                most = second->scores[i];
            }
        }
        if (best != SIM_NONE) {
            (void)row_of(comparison, 1, best);
        }
    }
}

struct comparison *comparison_new(const struct story *a, const struct story *b)
{
    struct comparison *comparison = checked_calloc(1, sizeof *comparison);
    struct side sides[COMPARISON_SIDES] = {side_open(a, a), side_open(b, a)};
    comparison->stories[0] = a;
    comparison->stories[1] = b;
    pair_steps(&sides[0], &sides[1]);
    struct difference found = find_difference(sides);
    if (found.step != SIM_NONE) {
        summarise(comparison, sides, found);
    } else {
        found = summarise_rest(comparison, sides);
    }
    add_story(comparison, sides);
    add_extras(comparison, &sides[1]);
    if (found.step != SIM_NONE) {
        struct comparison_row *row = row_of(comparison, found.side, found.step);
        const uint32_t partner = sides[found.side].partners[found.step];
        row->is_difference = true;
        if (partner < SURPLUS) {
            row->lines[1 - found.side] =
                story_line_of(comparison->stories[1 - found.side], partner);
        }
    }
    if (found.overtaken != NULL) {
        row_of(comparison, 0, (uint32_t)(found.overtaken - sides[0].items))->is_difference = true;
    }
    side_close(&sides[0]);
    side_close(&sides[1]);
    return comparison;
}
