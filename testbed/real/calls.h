/* testbed/real/calls.h - carries the calls of testbed/world/services/stand_in.h between processes.
 *
 *     tell   the pipe `orders` of the machine, in pieces; what does not fit waits in the supervisor
 *     ask    shared memory, and a byte on the pipe `knocks`
 *     show   news; a byte on `knocks` lets the machine go on, and answers a consultation
 *
 *  A1. No two processes wait for each other: a machine answers questions while it waits for a
 *      witness, and the supervisor drains the message pipe (news.h) while it waits for an
 *      answer. */
#ifndef ORRERY_TESTBED_REAL_CALLS_H
#define ORRERY_TESTBED_REAL_CALLS_H

#include "testbed/real/process.h"

/* ---- the supervisor; initialize struct calls with {plan, reader} ---- */

struct calls {
    const struct plan *plan;
    struct news_reader *reader;
    struct backlog {
        struct told *all;
        size_t first, count;
    } backlogs[PLAN_MACHINES_MAX];
};

/* Runs `look` in the machine's process, waits, and copies the answer back into `data`. Returns
 * false if the process is not running. */
bool calls_ask(struct calls *calls, uint32_t machine, world_node_call *look, void *data,
               size_t bytes);
/* Sends a call with a copy of the data to the machine's process, without waiting. */
void calls_tell(struct calls *calls, uint32_t machine, world_node_call *call, const void *data,
                size_t bytes);
/* Sends the queued calls that did not fit into the pipes before. */
void calls_go_on(struct calls *calls);
/* Returns whether the call in a NEWS_SHOW message reads the disks. */
bool calls_need_disks(const struct news *news);
/* Makes the call in a NEWS_SHOW message, and releases the machine if it waits for the call. */
void calls_witness(const struct calls *calls, const struct news *news);
/* Discards everything queued for a machine whose process has died, so that its next process
 * receives none of it. */
void calls_forget(struct calls *calls, uint32_t machine);

/* ---- a machine ---- */

/* Starts the tasks that receive calls from the supervisor. */
void calls_listen(struct process *process);
/* Sends a witness call to the supervisor, and waits for it unless `how` is WORLD_IN_PASSING.
 * This and calls_consult are callbacks of world_stand_in, whose context is the process. */
void calls_show(void *context, enum world_showing how, world_witness_call *call, const void *data,
                size_t bytes);
/* Asks the supervisor a question, and waits for the answer. */
bool calls_consult(void *context, world_question *question, const void *data, size_t bytes);
/* Stops all other work in this process, and only answers the supervisor's questions from now on. */
_Noreturn void calls_stand_still(const struct process *process);

#endif
