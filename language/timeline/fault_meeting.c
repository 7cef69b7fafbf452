/* language/timeline/fault_meeting.c - reads the column `meeting` of records/fault_kinds.h. */
#include "language/timeline/fault_meeting.h"

#define MEETING(counter, noun)                                                                     \
    {                                                                                              \
        counter, noun                                                                              \
    }
#define MEETING_OF_ROW(kind, targets, ways, cuts, effect, hindrance, meeting, ...)                 \
    [kind] = MEETING meeting,

struct fault_meeting fault_meeting_of(enum fault_kind kind)
{
    static const struct fault_meeting meetings[FAULT_KINDS] = {FAULT_KINDS_LIST(MEETING_OF_ROW)};
    return kind < FAULT_KINDS ? meetings[kind] : (struct fault_meeting){COUNTS_RECORDS, "part"};
}
