/* language/timeline/fault_meeting.h - says for each kind of fault how a run finds out whether the fault
 * had any effect.
 *
 * A fault *meets* the things that it acts on. For example, a link that is down meets the frames that
 * are sent on it. If no frame was sent, the fault has tested nothing, and the verdict gets a caveat.
 * testbed/run/faults/fault_meetings.c counts the meetings that no other record shows. */
#ifndef ORRERY_LANGUAGE_FAULT_MEETING_H
#define ORRERY_LANGUAGE_FAULT_MEETING_H

#include "records/fault_kinds.h"

/* How a run learns what a fault has met. */
enum fault_counter {
    COUNTS_RECORDS, /* Records name the fault as their cause, or state its hits. */
    COUNTS_NOTES,   /* The code that applies the fault notes each meeting. */
    COUNTS_COMMAND, /* The fault is a command in the guest, which succeeds if it has met a file. */
    /* These count what is there when the fault begins, and for a lasting fault also when it ends. */
    COUNTS_CARRIERS, /* Teams and routers that watch the links. Lost frames are records. */
    COUNTS_MACHINES, /* Targets that have power. */
    COUNTS_SERVICES, /* Services that have processes. */
    /* These count what the targets have handled while the fault lasted. A delay counts
     * frames too, because its hits lack the frames that arrive after its end. */
    COUNTS_FRAMES,
    COUNTS_DISK_REQUESTS,
    COUNTS_FAILED_ALLOCATIONS,
    COUNTS_CALLS_WITHOUT_ROOM,
};

struct fault_meeting {
    enum fault_counter counter;
    const char *noun; /* It completes "the fault affected no". */
};

/* Returns the column `meeting` of the kind's row. */
struct fault_meeting fault_meeting_of(enum fault_kind kind);

#endif
