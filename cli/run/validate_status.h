/* cli/run/validate_status.h - what `orrery validate` says on standard error while it works.
 *
 * A terminal gets a line that overwrites itself. A file gets a line for each check, and more during
 * a long one, but only for a scenario that is large enough to keep its reader waiting. Building one
 * trial of such a scenario takes many seconds, so a thread of its own keeps the time. */
#ifndef ORRERY_CLI_VALIDATE_STATUS_H
#define ORRERY_CLI_VALIDATE_STATUS_H

#include <pthread.h>

#include "testbed/validate/validation.h"

struct validate_status {
    bool terminal, has_thread;
    pthread_t thread;
    pthread_cond_t ends;
    pthread_mutex_t lock; /* for all that follows */
    bool has_ended;
    char doing[256]; /* empty: nothing has been shown */
    double began_seconds, shown_seconds;
};

void validate_status_init(struct validate_status *status);
/* A `validation_look`, whose context is the status. */
void validate_status_look(void *context, const struct validation_progress *progress);
/* Erases the line of a terminal. */
void validate_status_close(struct validate_status *status);

#endif
