/* tools/prepare/checkpoints.h - keeps states of a preparation's guests, so that the next attempt is cheap.
 *
 * Every attempt runs from the start. The state cache (vm/pc/memo.h) spares a guest its instructions up to
 * the last kept state before the first thing that it is told differently, and changes no result. Guests
 * learn what a user can mend as late as possible (answers.h), so that is usually in the failed step.
 *
 *  C1. A copy of the process waits at the start of the latest step. If the attempt fails, it stores its state.
 *  C2. After a failed step or a refused download, the copy stays where it is while other hosts go on.
 *  C3. For mends of earlier steps, states are also stored at growing distances, up to a limit of bytes. */
#ifndef ORRERY_TOOLS_PREPARE_CHECKPOINTS_H
#define ORRERY_TOOLS_PREPARE_CHECKPOINTS_H

#include "testbed/run/run.h"

#include <sys/types.h>

struct checkpoints {
    struct run *run;
    pid_t copy; /* 0 if there is none. */
    uint64_t steps, stored_step, held_until_step, bytes_at_start;
    bool is_due, is_announced;
};

/* Call it before the run begins. */
void checkpoints_init(struct checkpoints *checkpoints, struct run *run);

/* These three are for listeners. A step may be announced before it begins, and the first two halt the run. */
void checkpoints_announce_step(struct checkpoints *checkpoints);
void checkpoints_begin_step(struct checkpoints *checkpoints);
/* Applies C2 for a few steps, in which a playbook may try something else. */
void checkpoints_hold(struct checkpoints *checkpoints);

/* Call it whenever run_go has returned. */
void checkpoints_tend(struct checkpoints *checkpoints, bool has_failed_step);
/* Ends the copy, and lets the run store nothing more. */
void checkpoints_close(struct checkpoints *checkpoints, bool has_failed);

#endif
