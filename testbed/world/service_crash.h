/* testbed/world/service_crash.h - a crash in a user's own service is a finding about that service.
 *
 * A fatal signal or a failed assertion on one of its tasks ends the process with status 1 and
 *
 *     orrery: the service 'counter' crashed on node1 at 2.500 s: Segmentation fault
 *
 * The run cannot go on, because the service may have damaged any memory of the process. */
#ifndef ORRERY_TESTBED_SERVICE_CRASH_H
#define ORRERY_TESTBED_SERVICE_CRASH_H

#include <stdbool.h>

#define SERVICE_CRASH_STATUS     1
#define SERVICE_CRASH_TEXT_BYTES 512U

/* The running task belongs to this service from now on, and so do all that it spawns. */
void service_crash_watch(const char *service);

/* For a debugger: from now on every fatal signal and failed assertion, on a task or not, first calls `divert`
 * on the stack where it happened, or on that of signals. */
void service_crash_divert(void (*divert)(const char *cause));

struct service_crash {
    char message[SERVICE_CRASH_TEXT_BYTES];
    char signature[SERVICE_CRASH_TEXT_BYTES]; /* the message without machine and time */
};
/* Whether a process that wrote `said` to standard error ended in this way. */
bool service_crash_read(const char *said, struct service_crash *out);

#endif
