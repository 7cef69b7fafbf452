/* search/fuzz/regression/survey.h - runs the neighbours of a finding from one start, and counts them.
 *
 *  S1. A neighbour has failed if it has the finding's signature, whatever its cause.
 *  S2. It has passed if its verdict is PASS, all added items have started, and a fault among them has
 *      met something. Any other neighbour is evidence of nothing.
 *  S3. Neighbours count in the order of their numbers, so no result depends on the number of jobs. */
#ifndef ORRERY_SEARCH_SURVEY_H
#define ORRERY_SEARCH_SURVEY_H

#include "search/fuzz/regression/neighbours.h"
#include "search/fuzz/trials/trial.h"

/* The usual limits on the neighbours of one finding, in a search and in a test. */
#define SURVEY_RATING_RUNS 32U
#define SURVEY_TEST_RUNS   200U

struct survey {
    uint32_t runs, failed, passed;
    uint32_t other_failures;
    uint32_t failing_distant;         /* The number of a distant neighbour that has failed, or 0. */
    enum distant_kind distant_kind;   /* The kind of the distant neighbours that ran last. */
    char trouble[FAILURE_TEXT_BYTES]; /* Why a neighbour did not count, or "". */
    double cpu_seconds;
};

struct survey_goal {
    const char *symptom;
    uint32_t runs_max;
    /* If it is not 0, the survey ends with the first failure or after so many passes. */
    uint32_t passes;
    /* Otherwise it ends once a fix would need at most this many times the neighbours so far. */
    uint32_t cost_factor;
    bool tries_distant; /* After those passes, the distant neighbours run too. */
};

/* Surveys the finding `text`. The runner has no booted run before or after. The call blocks. */
struct survey survey_run(struct trial_runner *runner, const char *text, struct survey_goal goal);

#endif
