/* report/report_script.h - adds the result of the script that drove a run to the run's verdict and
 * report, as in "patch.ps1 ended with exit status 1".
 *
 *  V1. A run that fails stays failed, and one that is unknown stays unknown.
 *  V2. Otherwise a script that used an unsupported feature makes the verdict unknown, even if
 *      the script failed, because it might have taken another path on a real cluster.
 *  V3. Otherwise a script that failed makes the run fail, with the script's exit status.
 *  V4. Errors that did not end the script, and notes, change no verdict. Every output has them. */
#ifndef ORRERY_REPORT_SCRIPT_H
#define ORRERY_REPORT_SCRIPT_H

#include "base/arena.h"
#include "base/report_text.h"
#include "report/report.h"

struct json_t;

struct report_script_texts {
    const char **items;
    uint32_t count;
};

struct report_script {
    const char *name;
    int status; /* It is 1 for a script that ran to its end, and whose last command failed. */
    const char
        *error; /* The error that ended the script, or that of its last command; may be "". */
    /* A sentence for each unsupported feature, with its place in the script. */
    const char *const *needs;
    uint32_t need_count;
    /* Each of these texts begins with its place in the script. */
    struct report_script_texts errors; /* The errors that it printed, and after which it went on. */
    /* The parameters that had no effect, and the other differences from Windows that it met. */
    struct report_script_texts notes;
};

/* Reads a script from an object with the members `status`, `error`, `needs`, `errors` and `notes`, which
 * may be missing. The result borrows from `object`, and its lists lie in the arena. */
struct report_script report_script_read(struct arena *arena, const char *name,
                                        const struct json_t *object);

/* Attaches the borrowed script to a result that has a verdict, and updates the verdict (V1 to
 * V3). `result` is a copy of the run's; it gets a list of results of its own, which the caller
 * closes. */
void report_script_add(struct run_result *result, const struct report_script *script);
/* Returns whether the run failed because of its script (V3). */
bool report_script_has_failed(const struct run_result *result);
/* Appends a sentence such as "patch.ps1 ended with exit status 1: ...". */
void report_script_failure(struct report_text *text, const struct report_script *script);
/* Calls `line` with each sentence about the script. If the sentences decide the verdict, they
 * are given when `leading` is true, at the start of the report; otherwise when it is false, at
 * the end. Errors and notes always come at the end. */
void report_script_tell(const struct run_result *result, bool leading,
                        void (*line)(void *context, const char *text), void *context);
/* Returns how many sentences report_script_tell gives at most. `script` may be NULL. */
uint32_t report_script_sentence_count(const struct report_script *script);
/* Calls `line` with a sentence for each error and note (V4), for `errors_max` errors at most. */
void report_script_tell_remarks(const struct report_script *script, uint32_t errors_max,
                                void (*line)(void *context, const char *text), void *context);

#endif
