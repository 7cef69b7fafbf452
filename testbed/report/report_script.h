/* testbed/report/report_script.h - the script that drove a run, as a part of its verdict.
 *
 *  V1. A run that fails stays failed, and one that is unknown stays unknown.
 *  V2. Otherwise a script that needed something in vain makes the verdict unknown, for a real
 *      cluster may have taken it another way, also past its failure.
 *  V3. Otherwise a script that failed makes the run fail, with the script's exit status. */
#ifndef ORRERY_TESTBED_REPORT_SCRIPT_H
#define ORRERY_TESTBED_REPORT_SCRIPT_H

#include "testbed/report/report.h"
#include "words/report_text.h"

struct report_script {
    const char *name;
    int status;
    const char *error;        /* that ended it; may be "" */
    const char *const *needs; /* sentences, each with its place */
    uint32_t need_count;
};

/* Adds the script, which is borrowed, to a result that has been decided. */
void report_script_add(struct run_result *result, const struct report_script *script);
/* True if the run failed by V3. */
bool report_script_has_failed(const struct run_result *result);
/* "patch.ps1 ended with exit status 1: ..." */
void report_script_failure(struct report_text *text, const struct report_script *script);
/* Its sentences lead the report where they decide the verdict, and else they end it. */
void report_script_tell(const struct run_result *result, bool leading,
                        void (*line)(void *context, const char *text), void *context);

#endif
