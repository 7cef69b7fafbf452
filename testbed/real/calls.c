/* testbed/real/calls.c - both ends of ask, tell and show. */
#include "testbed/real/calls.h"

#include "rt/posix_node.h"
#include "sim/basics.h"
#include "testbed/real/clock.h"
#include "testbed/real/growth.h"

#include <errno.h>
#include <poll.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define ANSWER_NS (60 * SIM_S)

enum knock { ASKED, RELEASED, DENIED };

/* One piece of a call, small enough to be written to a pipe atomically. */
struct told {
    world_node_call *call; /* NULL if more pieces follow. */
    uint8_t data[248];
};

struct shown {
    world_witness_call *call;
    world_question *question; /* Set instead of `call` for a consultation. */
    enum world_showing how;
    uint64_t data[];
};

/* ---- the supervisor ---- */

/* Sends a one-byte notification to the machine's process. */
static void knock(const struct plan *plan, uint32_t machine, enum knock why)
{
    const uint8_t byte = (uint8_t)why;
    ssize_t length = write(plan->machines[machine].knocks[1], &byte, 1);
    SIM_ASSERT(length == 1);
}

/* Waits up to a millisecond for the semaphore. Returns whether it was posted. */
static bool is_answered(sem_t *answered)
{
    struct timespec until;
    (void)clock_gettime(CLOCK_REALTIME, &until);
    until.tv_nsec += SIM_MS;
    until.tv_sec += until.tv_nsec / SIM_S;
    until.tv_nsec %= SIM_S;
    return sem_timedwait(answered, &until) == 0;
}

bool calls_ask(struct calls *calls, uint32_t machine, world_node_call *look, void *data,
               size_t bytes)
{
    const struct plan *plan = calls->plan;
    struct plan_board *board = plan->board;
    SIM_ASSERT(bytes <= sizeof board->question);
    if (!board->runs[machine]) {
        return false;
    }
    board->look = look;
    memcpy(board->question, data, bytes);
    knock(plan, machine, ASKED);
    for (sim_time waited = 0; !is_answered(&board->answered[machine]); waited += SIM_MS) {
        SIM_ASSERT(waited < ANSWER_NS && "no process of a machine hangs by itself");
        if (!board->runs[machine]) {
            return false;
        }
        news_gather(calls->reader); /* The machine may be blocked on a full pipe (A1). */
    }
    memcpy(data, board->question, bytes);
    return true;
}

/* Writes as many queued pieces of calls as the machine's pipe takes, and frees the queue once it is
 * empty. */
static void send_backlog(struct calls *calls, uint32_t machine)
{
    struct backlog *backlog = &calls->backlogs[machine];
    while (backlog->first < backlog->count &&
           write(calls->plan->machines[machine].orders[1], &backlog->all[backlog->first],
                 sizeof(struct told)) > 0) {
        backlog->first++;
    }
    if (backlog->first == backlog->count) {
        free(backlog->all);
        *backlog = (struct backlog){0};
    }
}

void calls_tell(struct calls *calls, uint32_t machine, world_node_call *call, const void *data,
                size_t bytes)
{
    struct backlog *backlog = &calls->backlogs[machine];
    size_t piece_bytes = sizeof backlog->all->data;
    size_t count = (bytes / piece_bytes) + 1;
    struct told *all = checked_realloc(backlog->all, (backlog->count + count) * sizeof *all);
    backlog->all = all;
    for (size_t at = 0; at <= bytes; at += piece_bytes) {
        bool is_last = bytes - at < piece_bytes;
        all[backlog->count] = (struct told){.call = is_last ? call : NULL};
        memcpy(all[backlog->count++].data, (const uint8_t *)data + at,
               is_last ? bytes - at : piece_bytes);
    }
    send_backlog(calls, machine);
}

void calls_go_on(struct calls *calls)
{
    for (uint32_t i = 0; i < calls->plan->machine_count; i++) {
        send_backlog(calls, i);
    }
}

bool calls_need_disks(const struct news *news)
{
    return ((const struct shown *)news->bytes)->how == WORLD_WITH_DISKS;
}

void calls_witness(const struct calls *calls, const struct news *news)
{
    const struct shown *shown = news->bytes;
    if (shown->question != NULL) {
        knock(calls->plan, news->machine,
              shown->question(calls->plan->world, shown->data) ? RELEASED : DENIED);
        return;
    }
    shown->call(calls->plan->world, shown->data);
    if (shown->how != WORLD_IN_PASSING) {
        knock(calls->plan, news->machine, RELEASED);
    }
}

void calls_forget(struct calls *calls, uint32_t machine)
{
    const struct plan_machine *own = &calls->plan->machines[machine];
    struct told unread;
    free(calls->backlogs[machine].all);
    calls->backlogs[machine] = (struct backlog){0};
    while (read(own->orders[0], &unread, sizeof unread) > 0 ||
           read(own->knocks[0], &unread, sizeof unread) > 0) {
    }
}

/* ---- a machine ---- */

/* Answers the pending questions. Returns RELEASED or DENIED if such a notification followed
 * them, and otherwise ASKED. */
static enum knock take_knocks(const struct process *process)
{
    struct plan_board *board = process->plan->board;
    uint8_t why = ASKED;
    while (read(process->plan->machines[process->number].knocks[0], &why, 1) == 1 && why == ASKED) {
        board->look(process->machine, board->question);
        (void)sem_post(&board->answered[process->number]);
    }
    return (enum knock)why;
}

/* Waits for the supervisor's reply, and answers its questions meanwhile. Returns false if the
 * reply is DENIED. */
static bool await_release(const struct process *process)
{
    struct pollfd knocks = {process->plan->machines[process->number].knocks[0], POLLIN, 0};
    enum knock why = take_knocks(process);
    for (; why == ASKED; why = take_knocks(process)) {
        (void)poll(&knocks, 1, -1);
    }
    return why == RELEASED;
}

/* Sends a NEWS_SHOW message and, unless it is WORLD_IN_PASSING, waits for the reply. Returns
 * false if the reply is DENIED. */
static bool show(const struct process *process, const struct shown *head, const void *data,
                 size_t bytes)
{
    struct shown *shown = checked_calloc(1, sizeof *shown + bytes);
    *shown = *head;
    memcpy(shown->data, data, bytes);
    process_tell(process, NEWS_SHOW, shown, sizeof *shown + bytes);
    free(shown);
    if (head->how == WORLD_IN_PASSING) {
        return true;
    }
    /* At time 0 the supervisor waits for this process to start serving, and would otherwise
     * never read the message. */
    (void)sem_post(&process->plan->board->serving[process->number]);
    return await_release(process);
}

void calls_show(void *context, enum world_showing how, world_witness_call *call, const void *data,
                size_t bytes)
{
    (void)show(context, &(struct shown){.call = call, .how = how}, data, bytes);
}

bool calls_consult(void *context, world_question *question, const void *data, size_t bytes)
{
    return show(context, &(struct shown){.question = question, .how = WORLD_AT_REST}, data, bytes);
}

_Noreturn void calls_stand_still(const struct process *process)
{
    for (;;) {
        (void)await_release(process);
    }
}

static void answer_questions(struct rt *rt, void *context)
{
    const struct process *process = context;
    struct posix_watch *watch =
        posix_watch_new(rt, process->plan->machines[process->number].knocks[0]);
    SIM_ASSERT(watch != NULL);
    while (posix_watch_wait(watch, RT_FOREVER) == RT_OK) {
        (void)take_knocks(process);
    }
}

/* The pieces of a call that have arrived so far. */
struct inbox {
    world_node_call *call;
    uint8_t *data;
    size_t bytes;
};

static void make_call(void *context)
{
    const struct inbox *inbox = context;
    growth_follow(process_self());
    inbox->call(process_self()->machine, inbox->data);
}

/* Appends one piece of a call's data to the inbox, and makes the call if this was the last
 * piece. */
static void take_piece(struct process *process, struct inbox *inbox, const struct told *told)
{
    uint8_t *data = checked_realloc(inbox->data, inbox->bytes + sizeof told->data);
    memcpy(data + inbox->bytes, told->data, sizeof told->data);
    *inbox = (struct inbox){told->call, data, inbox->bytes + sizeof told->data};
    if (told->call != NULL) {
        clock_call(process, make_call, inbox);
        inbox->bytes = 0;
    }
}

/* Runs the task that makes the calls which arrive on this machine's order pipe. It first signals
 * that the process is ready. */
static void take_orders(struct rt *rt, void *context)
{
    struct process *process = context;
    int fd = process->plan->machines[process->number].orders[0];
    struct posix_watch *watch = posix_watch_new(rt, fd);
    struct told told;
    struct inbox inbox = {0};
    SIM_ASSERT(watch != NULL);
    /* Let the services run before reporting that this process serves. They were spawned earlier,
     * and open their listeners in their first turn. */
    enum rt_error err = rt_sleep_until(rt, rt_now(rt) + SIM_MS);
    (void)sem_post(&process->plan->board->serving[process->number]);
    while (err == RT_OK) {
        while (read(fd, &told, sizeof told) == sizeof told) {
            take_piece(process, &inbox, &told);
        }
        err = posix_watch_wait(watch, RT_FOREVER);
    }
    free(inbox.data);
}

void calls_listen(struct process *process)
{
    process_spawn(process, "orders", take_orders, process);
    process_spawn(process, "questions", answer_questions, process);
}
