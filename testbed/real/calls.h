/* testbed/real/calls.h - carries the calls of testbed/world/stand_in.h between processes.
 *
 *     tell   the pipe `orders` of the machine, in pieces; what does not fit waits in the supervisor
 *     ask    shared memory, and a byte on the pipe `knocks`
 *     show   news; a byte on `knocks` lets the machine go on, and answers a consultation
 *
 *  A1. Nobody waits for a process that waits for him: a machine answers questions while it waits for
 *      a witness, and the supervisor empties the pipe of news while it waits for an answer. */
#ifndef ORRERY_TESTBED_REAL_CALLS_H
#define ORRERY_TESTBED_REAL_CALLS_H

#include "testbed/real/process.h"

/* ---- the supervisor; start with {plan, reader} ---- */

struct calls {
    const struct plan *plan;
    struct news_reader *reader;
    struct backlog {
        struct told *all;
        size_t first, count;
    } backlogs[PLAN_MACHINES_MAX];
};

bool calls_ask(struct calls *calls, uint32_t machine, world_node_call *look, void *data,
               size_t bytes);
void calls_tell(struct calls *calls, uint32_t machine, world_node_call *call, const void *data,
                size_t bytes);
/* Sends what had to wait. */
void calls_go_on(struct calls *calls);
/* Whether the call in a NEWS_SHOW reads the media. */
bool calls_need_disks(const struct news *news);
/* Makes that call. */
void calls_witness(const struct calls *calls, const struct news *news);
/* The process is dead: the next one gets nothing that was meant for it. */
void calls_forget(struct calls *calls, uint32_t machine);

/* ---- a machine ---- */

/* Starts the tasks that take calls. */
void calls_listen(struct process *process);
/* Of world_stand_in; the context is the process. */
void calls_show(void *context, enum world_showing how, world_witness_call *call, const void *data,
                size_t bytes);
bool calls_consult(void *context, world_question *question, const void *data, size_t bytes);
/* Does nothing any more but answer questions. */
_Noreturn void calls_stand_still(const struct process *process);

#endif
