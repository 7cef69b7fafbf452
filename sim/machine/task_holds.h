/* sim/machine/task_holds.h - what a task awaits and serves (sim/kernel/holds.h).
 *
 * A task serves one key until it names another. What it awaits, and the culprit of its last
 * time-out, count for its next wait only. */
#ifndef ORRERY_SIM_TASK_HOLDS_H
#define ORRERY_SIM_TASK_HOLDS_H

#include "sim/kernel/holds.h"

/* Returns the next wait of the running task, or NULL outside of tasks. */
struct hold_wait *task_next_wait(void);
/* What the running task or event does next follows from `cause` alone, even if that is 0, and not
 * from what it has known before (sim/machine/task.h, T7). */
void task_follow(struct sim *sim, uint64_t cause);

/* For task.c: ends a wait if it is under way, and forgets what it was for. */
static inline void task_forget_awaited(struct hold_wait *wait, const struct sim *sim)
{
    if (wait->link != NULL) {
        hold_wait_end(holds_of(sim), wait);
    }
    wait->awaited.count = 0;
    wait->missed.cause = 0;
}

#endif
