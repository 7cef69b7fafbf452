/* tools/session/outcome.h - the report and the files that a session writes when it ends. */
#ifndef ORRERY_TOOLS_OUTCOME_H
#define ORRERY_TOOLS_OUTCOME_H

#include "report/report_script.h"
#include "tools/session/session.h"

/* The output files. A path is NULL if that file is not wanted. */
struct outcome_files {
    const char *save, *json, *junit, *record;
    bool with_tgt; /* The command that repeats the session needs --tgt. */
};

struct outcome {
    int status; /* The exit status, with the same meaning as for `orrery run`. */
    char hash[17];
    char *report; /* The report's text, which the caller frees. */
};

/* Finishes the session and writes the files. A file that cannot be written is reported on
 * standard error. `saved` is the path of a scenario that already holds the whole session, or
 * NULL. `script` may be NULL. If an image has changed, only the scenario is saved, and the report is
 * empty. */
struct outcome outcome_write(struct session *session, const struct outcome_files *files,
                             const char *saved, const struct report_script *script);

#endif
