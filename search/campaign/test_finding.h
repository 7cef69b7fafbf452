/* search/campaign/test_finding.h - the options and the result of testing whether a saved finding is
 * fixed.
 *
 * `orrery test` runs the finding and small variations of it, its *neighbours*. The evidence is, for
 * example, that 6 of 10 neighbours failed before and none fails now. search/fuzz/regression/retest.h
 * does the work, and returns the evidence as the `extra` of the job's summary. */
#ifndef ORRERY_SEARCH_TEST_FINDING_H
#define ORRERY_SEARCH_TEST_FINDING_H

#include "search/campaign/run_summary.h"

#define FINDING_SENTENCE_BYTES 1024U

struct test_finding_options {
    /* Takes the place of run_summary_make for a scenario that is a finding. */
    int (*run)(const struct test_finding_options *options, const struct run_summary_options *plan,
               FILE *out);
    uint32_t neighbours_max; /* 0 for the default. */
    bool rates, records_fix; /* Write a new rate, or a proven fix, into the finding's file. */
    uint32_t parallel;
    double cpu_limit;
};

enum finding_state { FINDING_FAILS, FINDING_FIXED, FINDING_STILL_FIXED, FINDING_UNDECIDED };

struct finding_evidence {
    enum finding_state state;
    bool has_changed; /* The plan's run is not the one that the file states. */
    uint32_t failed_before, judged_before;
    uint32_t needed; /* The passes that show a fix, or 0 if the rate allows no decision. */
    uint32_t runs, passed;
    uint32_t failing_neighbour; /* The number of a neighbour that fails, or 0. */
    char sentence[FINDING_SENTENCE_BYTES];
};

#endif
