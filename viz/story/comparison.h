/* viz/story/comparison.h - a run beside its neighbour, and the first difference that matters.
 *
 * `orrery diff` finds the first bit that differs, which after any change of a fault is a time or a
 * counter. Here steps are paired by their shape (steps.h, P3), wherever they lie in time.
 *
 *  C1. The difference that matters is the first step that only one run has, that is an effect and
 *      not an input, and that has to do with the failure.
 *  C2. A symptom that both runs show is not a difference, even if one shows it more often.
 *      Neither is anything that one run does after the other has ended.
 *  C3. If both runs take the same steps, the difference is a pair of related steps that they
 *      take in opposite order.
 *  C4. If there is no such pair, and only one run fails, the difference is the step that is
 *      delayed most.
 *  C5. Otherwise the summary names what else differs: any step that only one run has, the step whose
 *      times are furthest apart, or a step with other figures. It never says that two runs do not
 *      differ, unless they are the same run.
 *  C6. The summary also has the first harm in which the runs differ (run_change.h). */
#ifndef ORRERY_VIZ_STORY_COMPARISON_H
#define ORRERY_VIZ_STORY_COMPARISON_H

#include "viz/story/story.h"

#define COMPARISON_SIDES    2u
#define COMPARISON_EXTRAS   5u /* The most rows for steps that only the second run has. */
#define COMPARISON_ROWS_MAX (STORY_LINES_MAX + COMPARISON_EXTRAS + 1)

struct comparison_row {
    struct story_line lines[COMPARISON_SIDES]; /* the text is empty where a run lacks the step */
    bool is_difference;
};

struct comparison {
    const struct story *stories[COMPARISON_SIDES];
    struct comparison_row rows[COMPARISON_ROWS_MAX];
    uint32_t row_count;
    /* A sentence on the difference, which calls the runs A and B. */
    char summary[2 * STORY_TEXT_BYTES];
};

/* Compares two stories, in rows that follow the story `a`. Both stories are borrowed. The caller
 * frees the result with free(). */
struct comparison *comparison_new(const struct story *a, const struct story *b);

#endif
