/* testbed/session/outcome.h - what a session leaves behind. */
#ifndef ORRERY_TESTBED_OUTCOME_H
#define ORRERY_TESTBED_OUTCOME_H

#include "testbed/report/report_script.h"
#include "testbed/session/session.h"

/* Each is a path, or NULL. */
struct outcome_files {
    const char *save, *json, *junit, *record;
    bool with_tgt; /* for the command that repeats it */
};

struct outcome {
    int status; /* as of `orrery run` */
    char hash[17];
    char *report; /* the caller frees it */
};

/* Finishes the session and writes the files; one that cannot be written is named on standard error.
 * `saved` is a scenario that has all of the session in it, or NULL. `script` may be NULL. */
struct outcome outcome_write(struct session *session, const struct outcome_files *files,
                             const char *saved, const struct report_script *script);

#endif
