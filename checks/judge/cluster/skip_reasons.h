/* checks/judge/cluster/skip_reasons.h - the named reasons for which an availability requirement is skipped.
 *
 * The enum values are stored in recordings, so add new skip reasons at the end. docs/reference/checkup.md
 * lists the reasons, and tests/checks/checkup has a scenario for each. */
#ifndef ORRERY_CHECKS_SKIP_REASONS_H
#define ORRERY_CHECKS_SKIP_REASONS_H

#include "base/report_text.h"

enum skip_reason {
    SKIP_NO_QUORUM,
    SKIP_NO_HOST,
    SKIP_NO_STORAGE,
    SKIP_NO_PEER,
    SKIP_HELD_BACK,
    SKIP_SHORT_TIMEOUT,
    SKIP_STORAGE_FULL,
    SKIP_DAMAGED,
    SKIP_OVERRIDDEN,
    SKIP_LASTING_FAULT,
    SKIP_OVERLOAD,
    SKIP_AFFECTED,
    SKIP_IDLE_DISK,
    SKIP_OWN_SOFTWARE,
    SKIP_LONG_ROUND_TRIP,
    SKIP_CLOCK_DRIFT,
    SKIP_REASONS,
    SKIP_NONE = SKIP_REASONS
};

struct skip_reason_info {
    const char *name;
    /* The requirement can hardly be met, so a checkup waits only briefly for it. */
    bool is_certain;
};
extern const struct skip_reason_info skip_reason_table[SKIP_REASONS];

/* Appends the names of the skip reasons in the bit set, such as "no-host, storage-full". */
void skip_reasons_add_names(struct report_text *text, uint32_t set);

#endif
