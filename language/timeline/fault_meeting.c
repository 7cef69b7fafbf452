/* language/timeline/fault_meeting.c - the counter and the noun of each kind of fault. */
#include "language/timeline/fault_meeting.h"

struct fault_meeting fault_meeting_of(enum fault_kind kind)
{
    switch (kind) {
    case FAULT_DOWN:
    case FAULT_FLAP:
        return (struct fault_meeting){COUNTS_CARRIERS, "frame"};
    case FAULT_LOSS:
    case FAULT_BURSTS:
    case FAULT_DUPLICATE:
    case FAULT_CORRUPT:
    case FAULT_CORRUPT_REPAIRED:
    case FAULT_REORDER:
    case FAULT_JITTER:
    case FAULT_BLACK_HOLE:
    case FAULT_HANG:
    case FAULT_RESET:
    case FAULT_TABLE:
    case FAULT_STALE:
    case FAULT_LOSE_ANNOUNCEMENTS:
    case FAULT_REPEAT_ANNOUNCEMENTS:
    case FAULT_PARTITION:
        return (struct fault_meeting){COUNTS_RECORDS, "frame"};
    case FAULT_DELAY: /* Its hits lack the frames that arrive after its end. */
    case FAULT_RATE:
    case FAULT_QUEUE:
    case FAULT_RING:
    case FAULT_STALL:
        return (struct fault_meeting){COUNTS_FRAMES, "frame"};
    case FAULT_CLAIMS:
        return (struct fault_meeting){COUNTS_RECORDS, "address"};
    case FAULT_CRASH:
    case FAULT_FREEZE:
    case FAULT_REBOOT:
    case FAULT_FORGET:
    case FAULT_CLOCK_STEP:
    case FAULT_CLOCK_OFFSET:
    case FAULT_CLOCK_DRIFT:
    case FAULT_CLOCK_STROBE:
    case FAULT_STEAL:
    case FAULT_SLOW:
    case FAULT_TARGET_RESET:
    case FAULT_MEMORY_PRESSURE:
    case FAULT_SERVICE_CRASH:
    case FAULT_STUTTER:
    case FAULT_WATCHDOG_FAILS:
        return (struct fault_meeting){COUNTS_MACHINES, "running machine"};
    case FAULT_TCP_RESET:
    case FAULT_TCP_BLIND_RESET:
    case FAULT_TCP_HALF_OPEN:
    case FAULT_TCP_REFUSE:
    case FAULT_TCP_HANG:
    case FAULT_TCP_DROP:
    case FAULT_TCP_STALL:
        return (struct fault_meeting){COUNTS_RECORDS, "connection"};
    case FAULT_DISK_LATENCY:
    case FAULT_DISK_STALL:
    case FAULT_DISK_THROTTLE:
        return (struct fault_meeting){COUNTS_DISK_REQUESTS, "request"};
    case FAULT_READ_ERRORS:
    case FAULT_ROT:
    case FAULT_STALE_READS:
        return (struct fault_meeting){COUNTS_RECORDS, "read"};
    case FAULT_WRITE_ERRORS:
    case FAULT_TORN_WRITES:
    case FAULT_PHANTOM_WRITES:
    case FAULT_MISDIRECTED_WRITES:
        return (struct fault_meeting){COUNTS_RECORDS, "write"};
    case FAULT_FLUSH_ERRORS:
    case FAULT_LYING_FLUSHES:
        return (struct fault_meeting){COUNTS_RECORDS, "flush"};
    case FAULT_BUSY:
    case FAULT_TASK_SET_FULL:
    case FAULT_LOST_REPLIES:
    case FAULT_DISK_DEAD:
        return (struct fault_meeting){COUNTS_RECORDS, "request"};
    case FAULT_FAIL_OVER:
        return (struct fault_meeting){COUNTS_NOTES, "active controller"};
    case FAULT_FAILED_ALLOCATIONS:
        return (struct fault_meeting){COUNTS_FAILED_ALLOCATIONS, "allocation"};
    case FAULT_MEMORY_ERROR:
        return (struct fault_meeting){COUNTS_NOTES, "running VM"};
    case FAULT_CALL_FAILS:
    case FAULT_CALL_HANGS:
        return (struct fault_meeting){COUNTS_NOTES, "call"};
    case FAULT_STORE_ERRORS:
    case FAULT_STORE_FULL:
    case FAULT_STORE_LATENCY:
        return (struct fault_meeting){COUNTS_NOTES, "write"};
    case FAULT_KILL:
    case FAULT_PAUSE:
    case FAULT_CUT_OFF:
        return (struct fault_meeting){COUNTS_SERVICES, "process"};
    case FAULT_DISK_FULL:
        return (struct fault_meeting){COUNTS_CALLS_WITHOUT_ROOM, "call"};
    case FAULT_WRITE_BACK:
    case FAULT_DAMAGE:
    case FAULT_TRUNCATE:
        return (struct fault_meeting){COUNTS_COMMAND, "file"};
    case FAULT_PREEMPT:
        return (struct fault_meeting){COUNTS_RECORDS, "thread"};
    case FAULT_FENCE_DELAY:
    case FAULT_FENCE_FAILS:
    case FAULT_FENCE_LIES:
        return (struct fault_meeting){COUNTS_NOTES, "request of a fence agent"};
    case FAULT_KINDS:
        break;
    }
    return (struct fault_meeting){COUNTS_RECORDS, "part"};
}
