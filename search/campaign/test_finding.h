/* search/campaign/test_finding.h - what `orrery test` asks about a saved finding, and what it is told.
 *
 * search/fuzz/regression/retest.h answers. The evidence is the `extra` of the job's summary. */
#ifndef ORRERY_SEARCH_TEST_FINDING_H
#define ORRERY_SEARCH_TEST_FINDING_H

#include "search/campaign/run_summary.h"

#define FINDING_SENTENCE_BYTES 1024U

struct test_finding_options {
    /* Takes the place of run_summary_make for a scenario that is a finding. */
    int (*run)(const struct test_finding_options *options, const struct run_summary_options *plan,
               FILE *out);
    uint32_t neighbours_max; /* 0 for the default. */
    bool rates, records_fix;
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
    uint32_t failing_neighbour; /* Its number, or 0. */
    char sentence[FINDING_SENTENCE_BYTES];
};

#endif
