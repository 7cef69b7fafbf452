/* testbed/judge/excuses.h - the named reasons for which a demand on availability is left out.
 *
 * The numbers stand in recordings, so new rows go to the end. docs/checkup.md lists them, and
 * tests/testbed/checkup has a scenario that needs each. */
#ifndef ORRERY_TESTBED_EXCUSES_H
#define ORRERY_TESTBED_EXCUSES_H

#include "words/report_text.h"

enum excuse {
    EXCUSE_NO_QUORUM,
    EXCUSE_NO_HOST,
    EXCUSE_NO_STORAGE,
    EXCUSE_NO_PEER,
    EXCUSE_HELD_BACK,
    EXCUSE_SHORT_TIMEOUT,
    EXCUSE_STORAGE_FULL,
    EXCUSE_DAMAGED,
    EXCUSE_OVERRIDDEN,
    EXCUSE_LASTING_FAULT,
    EXCUSE_OVERLOAD,
    EXCUSE_TOUCHED,
    EXCUSE_IDLE_DISK,
    EXCUSE_OWN_SOFTWARE,
    EXCUSE_LONG_ROUND_TRIP,
    EXCUSE_CLOCK_DRIFT,
    EXCUSES,
    EXCUSE_NONE = EXCUSES
};

struct excuse_row {
    const char *name;
    bool is_certain; /* the demand can hardly hold, so a checkup waits only briefly for it */
};
extern const struct excuse_row excuse_table[EXCUSES];

/* "no-host, storage-full", of a set with a bit for each. */
void excuses_add_names(struct report_text *text, uint32_t set);

#endif
