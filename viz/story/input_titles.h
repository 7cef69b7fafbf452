/* viz/story/input_titles.h - names two runs by the inputs in which they differ. */
#ifndef ORRERY_VIZ_STORY_INPUT_TITLES_H
#define ORRERY_VIZ_STORY_INPUT_TITLES_H

#include "base/report_text.h"
#include "sim/recording/recording.h"

struct input_title {
    struct report_text brief; /* "migration.rate: 10Gbit/s, seed: 2" */
    struct report_text whole; /* The same with whole paths, one on each line. */
};

/* Fills in the zeroed titles of two runs. */
void input_titles_find(const struct recording *a, const struct recording *b,
                       struct input_title titles[2]);

#endif
