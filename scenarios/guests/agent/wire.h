/* scenarios/guests/agent/wire.h - the channel between the software of a guest and its run.
 *
 * A call is VMCALL at any privilege, with the registers of Hyper-V's hypercalls:
 *
 *     control   CHANNEL_MARK << 32 | number << 8 | enum channel_call
 *     input     the virtual address of a buffer
 *     output    its length, at most CHANNEL_BYTES_MAX
 *
 *  W1. A call is over when the instruction is: what it said has been recorded, whatever happens next.
 *  W2. The host takes no page faults. After CHANNEL_ABSENT the caller touches the buffer and calls again.
 *  W3. A call that asks for bytes returns how many there are, and writes them only if they fit.
 *  W4. When orders wait, the host sends a byte to the second serial port. */
#ifndef ORRERY_GUESTS_AGENT_WIRE_H
#define ORRERY_GUESTS_AGENT_WIRE_H

#include <stdint.h>

#define CHANNEL_MARK      UINT32_C(0x4f525259) /* "ORRY" */
#define CHANNEL_BYTES_MAX (UINT32_C(1) << 20)
#define CHANNEL_ABSENT    (-1)
#define CHANNEL_REFUSED   (-2)

#define AGENT_SERVICES_MAX 32U
#define AGENT_JOBS_MAX     128U    /* at a time */
#define AGENT_ORDER_BYTES  131072U /* at most */
#define AGENT_SDK_FOLDER   "/.orrery/sdk"

enum channel_call {
    CHANNEL_SAY,    /* one JSON object */
    CHANNEL_RANDOM, /* returns 63 random bits */
    /* The rest are for the agent, which is the first process of a guest with an image. */
    CHANNEL_SETTINGS, /* asks for the text that packaging/image/init.sh reads */
    CHANNEL_BOOTED,   /* with its wall clock, as an int64_t of nanoseconds; or without */
    CHANNEL_ORDER,    /* asks for the next struct agent_order */
    CHANNEL_SERVICE,  /* `number` has a new state: struct agent_news */
    CHANNEL_LOG,      /* bytes that the service `number` wrote */
    CHANNEL_PROBE,    /* bytes that its `ready` wrote */
    CHANNEL_OUTPUT,   /* bytes that the job `number` wrote to its standard output */
    CHANNEL_ERRORS,   /* ... to its standard error */
    CHANNEL_ENDED,    /* the job `number` has: struct agent_news */
    CHANNEL_CALLS,
    CHANNEL_RESUME = 0xff /* the PC answers it: vm/pc/saved_boot.h */
};

enum agent_state {
    AGENT_SETS_UP,
    AGENT_SETUP_FAILED,
    AGENT_STARTED,
    AGENT_NOT_READY, /* `ready` has failed once more */
    AGENT_READY,
    AGENT_ENDED,
    AGENT_WAS_KILLED, /* by AGENT_KILLED, or as the guest shuts down */
    AGENT_DONE,       /* with AGENT_MAY_FINISH, instead of AGENT_ENDED with status 0 */
    AGENT_STATES
};

struct agent_news {
    uint32_t state;
    uint32_t status; /* as a shell has it: 128 and the number of a signal */
};

enum agent_verb {
    AGENT_ADD,    /* a service; texts: user, setup, run, ready, and its settings */
    AGENT_HOLD,   /* a service, as `holds` says */
    AGENT_RUN,    /* a job; texts: user, command */
    AGENT_CANCEL, /* a job */
    AGENT_FAULTS, /* a struct agent_faults follows instead of texts */
};

/* A setting is a text that begins with one of these letters, and an empty text ends them. Those of
 * an image are stored in it, by packaging/image/archive.sh. */
enum agent_setting {
    AGENT_VARIABLE = 'V',   /* NAME=VALUE */
    AGENT_ENTRYPOINT = 'E', /* one word of it */
    AGENT_ARGUMENT = 'A',   /* one word behind those */
    AGENT_DIRECTORY = 'D',
    AGENT_USER = 'U',         /* of an image */
    AGENT_HEALTH_CHECK = 'H', /* of an image: one word of it */
    AGENT_IS_CONTAINER = 'c',
    AGENT_MAY_FINISH = 'm',   /* it does not start again after status 0 */
    AGENT_HAS_FINISHED = 'f', /* in an earlier boot */
};

enum agent_hold {
    AGENT_KILLED = 1, /* its processes die now */
    AGENT_DOWN = 2,   /* it does not start */
    AGENT_PAUSED = 4,
};

/* What faults make of the guest from now on. All is zero at a boot. */
struct agent_faults {
    int64_t clock_offset_ns;
    int32_t clock_drift_ppb;
    uint32_t is_full;
};

/* Texts follow it, each with a final zero. An empty one is not given. */
struct agent_order {
    uint32_t verb, number, holds;
};

#endif
