/* checks/verdict/caveats/missing_inputs.c - tries each expectation with usual values for the keys that
 * the scenario leaves out. */
#include "checks/verdict/caveats/missing_inputs.h"

#include "checks/verdict/caveat.h"
#include "checks/verdict/caveats/limit_questions.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/scenario_expect.h"
#include "sim/basics.h"

#include <stdio.h>
#include <stdlib.h>

const char *const input_key_words[INPUT_KEYS] = {
    [INPUT_BOOT_TIME] = "boot-time", [INPUT_VERSION] = "version",
    [INPUT_USED] = "used",           [INPUT_WORKING_SET] = "working-set",
    [INPUT_SPREAD] = "spread",       [INPUT_WINDOW_START] = "window-start",
};

static limit_growth *const sorts[] = {limit_with_product,     limit_with_boots,
                                      limit_with_node_boots,  limit_with_data,
                                      limit_with_backup_jobs, limit_with_working_sets};
#define ALL_SORTS ((1U << ARRAY_LENGTH(sorts)) - 1)

void missing_inputs_take(struct missing_inputs *list, struct missing_input input,
                         const char *clause)
{
    if (list == NULL) {
        return;
    }
    for (uint32_t i = 0; i < list->count; i++) {
        const struct missing_input *each = &list->items[i];
        if (each->key == input.key && scenario_same_part(each->part, input.part) &&
            each->disk == input.disk) {
            return;
        }
    }

    (void)snprintf(input.clause, sizeof input.clause, "%s", clause);
    struct missing_input *larger = checked_realloc(list->items, (list->count + 1) * sizeof *larger);
    larger[list->count++] = input;
    list->items = larger;
}

struct report_text missing_input_subject(const struct scenario *scenario,
                                         const struct missing_input *input)
{
    struct report_text subject = {0};
    if (input->part.kind != SCENARIO_NO_PART) {
        report_add(&subject, "%s/", scenario_part_name(scenario, input->part));
    }
    report_add(&subject, "%s", input_key_words[input->key]);
    return subject;
}

/* Returns by how much the sorts of a bit set could raise the limit's figure. */
static int64_t growth_of(const struct limit *limit, uint32_t set, struct missing_inputs *blamed)
{
    int64_t growth = 0;
    for (uint32_t i = 0; i < ARRAY_LENGTH(sorts); i++) {
        if ((set >> i & 1U) != 0) {
            growth += min_i64(sorts[i](limit, blamed), MISSING_INPUT_ENDLESS);
        }
    }
    return growth;
}

int64_t missing_inputs_growth(const struct limit *limit)
{
    return growth_of(limit, ALL_SORTS, NULL);
}

/* Returns the wait of a `within` for its VM, which is the outage that ended when it was met. */
static sim_time recovery_of(const struct limit *limit)
{
    struct judge_expectation judged;
    judge_expectation(limit->judge, limit->cover.expectation, &judged);
    const struct lack_record own = limit_lacks(limit);
    sim_time longest = 0;
    for (uint32_t i = 0; i < own.count; i++) {
        if (own.items[i].lack == LACK_RUNNING &&
            llabs(own.items[i].until - judged.decided_at) <= LACK_NOTABLE_NS) {
            longest = max_i64(longest, own.items[i].amount);
        }
    }
    return longest;
}

/* The limits of one expectation that has held. */
struct trial {
    const struct scenario_expect *expect;
    struct covers covers;
    struct limit *limits;
    int64_t *values;
};

/* Returns whether a limit that is no quantity breaks by this growth. */
static bool breaks_state(const struct trial *trial, const struct limit *limit, int64_t growth)
{
    if (limit_awaits_recovery(limit)) {
        return growth > 0 && limit->value + growth > trial->expect->within_ns;
    }
    return !limit_has_figure(limit) && growth >= MISSING_INPUT_ENDLESS;
}

/* Returns whether the expectation would break if the figures from `first` up to `end` grew. */
static bool would_break(const struct trial *trial, uint32_t set, uint32_t first, uint32_t end)
{
    bool has_grown = false;
    for (uint32_t i = 0; i < trial->covers.count; i++) {
        const struct limit *limit = &trial->limits[i];
        const bool is_tried = i >= first && i < end && !limit->cover.expects;
        const int64_t growth = is_tried ? growth_of(limit, set, NULL) : 0;
        if (breaks_state(trial, limit, growth)) {
            return true;
        }
        trial->values[i] = growth > 0 && limit_has_figure(limit) ? limit->value + growth : 0;
        has_grown |= trial->values[i] > 0;
    }
    return has_grown &&
           covers_break_at(trial->limits->judge, trial->expect, &trial->covers, trial->values);
}

/* Takes the inputs of these sorts on which one limit depends. */
static void blame(struct missing_inputs *found, const struct limit *limit, uint32_t set)
{
    struct missing_inputs own = {0};
    (void)growth_of(limit, set, &own);
    for (uint32_t i = 0; i < own.count; i++) {
        struct report_text clause = {0};
        report_add(&clause, "the limit on `%s.%s` rests on a missing input: %s",
                   scenario_part_name(limit->scenario, limit->cover.part),
                   limit->cover.property->name, own.items[i].clause);
        missing_inputs_take(found, own.items[i], clause.bytes);
    }
    free(own.items);
}

static void try_expectation(struct missing_inputs *found, const struct trial *trial)
{
    const uint32_t count = trial->covers.count;
    if (!would_break(trial, ALL_SORTS, 0, count)) {
        return;
    }

    uint32_t set = 0; /* I2 */
    for (uint32_t i = 0; i < ARRAY_LENGTH(sorts); i++) {
        set |= would_break(trial, 1U << i, 0, count) ? 1U << i : 0;
    }
    if (would_break(trial, ALL_SORTS & ~set, 0, count)) {
        set = ALL_SORTS;
    }

    /* Of a pattern, only the parts count whose own figure breaks it, unless it limits their sum. */
    bool has_culprit = false;
    for (uint32_t i = 0; i < count; i++) {
        if (would_break(trial, ALL_SORTS, i, i + 1)) {
            blame(found, &trial->limits[i], set);
            has_culprit = true;
        }
    }
    for (uint32_t i = 0; i < count && !has_culprit; i++) {
        if (!trial->limits[i].cover.expects) {
            blame(found, &trial->limits[i], set);
        }
    }
}

struct missing_inputs missing_inputs_find(const struct uncovered *uncovered)
{
    const struct run_evidence *run = uncovered->run;
    const size_t room = (size_t)uncovered->covers.count + 1;
    struct trial trial = {.limits = checked_calloc(room, sizeof *trial.limits),
                          .values = checked_calloc(room, sizeof *trial.values)};
    struct missing_inputs found = {0};

    for (uint32_t index = 0; index < run->scenario->expect_count; index++) {
        struct judge_expectation judged;
        judge_expectation(run->judge, index, &judged);
        if (judged.held != TRUTH_TRUE || judged.waived_by != NULL) {
            continue;
        }

        trial.expect = &run->scenario->expect[index];
        trial.covers = covers_of_expectation(&uncovered->covers, index);
        for (uint32_t i = 0; i < trial.covers.count; i++) {
            struct limit *limit = &trial.limits[i];
            *limit = limit_of(uncovered, trial.covers.items[i]);
            if (limit_awaits_recovery(limit)) {
                limit->value = recovery_of(limit);
            }
        }
        try_expectation(&found, &trial);
    }

    free(trial.limits);
    free(trial.values);
    return found;
}

void missing_inputs_add(struct verdict_list *list, const struct uncovered *uncovered)
{
    const struct missing_inputs found = missing_inputs_find(uncovered);
    for (uint32_t i = 0; i < found.count; i++) {
        caveat_add(list, CAVEAT_MISSING_INPUT,
                   missing_input_subject(uncovered->run->scenario, &found.items[i]).bytes,
                   found.items[i].clause);
    }
    free(found.items);
}
