#include "sim/machine/task.h"

#include <stdlib.h>
#include <string.h>

#include "sim/assert.h"
#include "sim/kernel/tally.h"
#include "sim/machine/fiber.h"
#include "sim/machine/fiber_frame.h"
#include "sim/machine/task_holds.h"
#include "sim/machine/task_view.h"

/* A cancelled task whose waits all return at once must come to its end; one that does not is a livelock inside an event. */
#define TASK_CANCELLED_WAITS_MAX 100000

/*   from       to         by
 *   free       ready      task_spawn
 *   ready      running    its event (task_on_ready)
 *   running    waiting    task_wait, task_sleep_until
 *   running    paying     task_pay
 *   running    ended      its body returned
 *   waiting    ready      task_wake_*, deadline (task_on_deadline), task_cancel
 *   waiting    running    deadline of a sleep, which nothing can signal
 *   waiting    paying     the wait ends before a core has served what it owed
 *   paying     running    a core served it (task_on_paid)
 *   running    absent     task_leave
 *   absent     paying, waiting or ready: task_return_*
 *   any        free       crash; join and detach of an ended one   */
enum task_state {
    TASK_FREE,
    TASK_READY,
    TASK_RUNNING,
    TASK_WAITING,
    TASK_PAYING,
    TASK_ABSENT,
    TASK_ENDED,
    TASK_STATES
};

static const bool task_moves[TASK_STATES][TASK_STATES] = {
    [TASK_FREE] = {[TASK_READY] = true},
    [TASK_READY] = {[TASK_RUNNING] = true, [TASK_FREE] = true},
    [TASK_RUNNING] = {[TASK_WAITING] = true,
                      [TASK_PAYING] = true,
                      [TASK_ABSENT] = true,
                      [TASK_ENDED] = true,
                      [TASK_FREE] = true},
    [TASK_WAITING] = {[TASK_READY] = true,
                      [TASK_RUNNING] = true,
                      [TASK_PAYING] = true,
                      [TASK_FREE] = true},
    [TASK_PAYING] = {[TASK_RUNNING] = true, [TASK_FREE] = true},
    [TASK_ABSENT] = {[TASK_PAYING] = true, [TASK_WAITING] = true, [TASK_READY] = true},
    [TASK_ENDED] = {[TASK_FREE] = true},
};

/* How far the wait of a task has come. */
enum task_progress {
    TASK_NOT_WAITING,
    TASK_PENDING,     /* nothing ended it yet                              */
    TASK_OVERDUE,     /* its deadline did; a signal may still overrule (T4) */
    TASK_WOKEN,       /* a signal did                                      */
    TASK_INTERRUPTED, /* task_cancel did                                   */
};

struct task_hook {
    void (*hook)(void *context);
    void *context;
    struct task_hook *next;
};

struct task {
    struct task_host *host;
    char name[TASK_NAME_BYTES];
    const char *service;
    struct task_notes notes;
    struct task_work work;
    struct hold_wait wait;
    void (*body)(void *context);
    void *context;
    struct fiber *fiber; /* NULL when it has ended */
    enum task_state state;
    enum task_progress progress;
    bool cancelled;
    bool detached;
    bool doomed; /* its incarnation is gone, and it has not been switched away from yet (T6) */
    uint32_t cancelled_waits;
    sim_time charged; /* since it began, without the debt */
    uint64_t cause;   /* of what it does next (T7) ... */
    uint64_t signal;  /* ... and that of who woke it */
    uint64_t resumed; /* the cause with which it last began to run */
    struct core_user core;
    const struct core_hold *hold; /* while it is absent */
    struct machine_timer timer;   /* deadline of the wait                */
    uint32_t event;               /* runs it when it is ready            */
    struct task_hook *hooks;      /* newest first                        */
    struct task_queue joiners;
    struct task_queue *queue; /* where it waits; NULL if nowhere */
    struct task *queue_previous, *queue_next;
    struct task *ready_next;
    struct task *previous,
        *next; /* all tasks of the host, in the order of their spawning; free ones by next */
};

struct task_host {
    struct machine *machine;
    struct sim *sim;
    struct fiber_pool *stacks;
    struct core_set *cores;
    struct task *first, *last;
    struct task *first_ready, *last_ready; /* in the order in which they became so */
    struct task *free;                     /* to be used again, with their events   */
    struct task_hook *free_hooks;
    uint32_t live;
    bool killing; /* nothing becomes ready any more */
};

struct task_turn task_turn;

static inline void task_move(struct task *task, enum task_state to)
{
    SIM_ASSERT(task_moves[task->state][to]);
    task->state = to;
}

/* The running task, for calls that only a task may make. */
static struct task *task_self(void)
{
    SIM_ASSERT(task_turn.task != NULL);
    SIM_ASSERT(task_turn.task->state == TASK_RUNNING);
    return task_turn.task;
}

/* ---- queues -------------------------------------------------------------------------------------------------------- */

static inline void task_enqueue(struct task *task, struct task_queue *queue)
{
    SIM_ASSERT(task->queue == NULL);
    task->queue = queue;
    task->queue_previous = queue->last;
    task->queue_next = NULL;
    if (queue->last != NULL) {
        queue->last->queue_next = task;
    } else {
        queue->first = task;
    }
    queue->last = task;
}

static inline void task_dequeue(struct task *task)
{
    struct task_queue *queue = task->queue;
    if (queue == NULL) {
        return;
    }
    if (task->queue_previous != NULL) {
        task->queue_previous->queue_next = task->queue_next;
    } else {
        SIM_ASSERT(queue->first == task);
        queue->first = task->queue_next;
    }
    if (task->queue_next != NULL) {
        task->queue_next->queue_previous = task->queue_previous;
    } else {
        SIM_ASSERT(queue->last == task);
        queue->last = task->queue_previous;
    }
    task->queue = NULL;
}

/* ---- running ------------------------------------------------------------------------------------------------------- */

static void task_arm_ready(struct task *task)
{
    struct sim *sim = task->host->sim;
    sim_event_arm(sim, task->event, sim_now(sim));
}

static inline void task_list_ready(struct task *task)
{
    struct task_host *host = task->host;
    task_move(task, TASK_READY);
    task->ready_next = NULL;
    if (host->last_ready != NULL) {
        host->last_ready->ready_next = task;
    } else {
        host->first_ready = task;
    }
    host->last_ready = task;
}

static inline void task_make_ready(struct task *task)
{
    struct task_host *host = task->host;
    if (host->killing) {
        return;
    }
    fiber_expect(task->fiber);
    core_holds_tell_ready(host->cores);
    task_list_ready(task);
    if (machine_runs(host->machine)) {
        task_arm_ready(task);
    }
}

static void task_forget_hooks(struct task *task)
{
    while (task->hooks != NULL) {
        struct task_hook *hook = task->hooks;
        task->hooks = hook->next;
        hook->next = task->host->free_hooks;
        task->host->free_hooks = hook;
    }
}

/* Returns what is left of its stack and its structure; the last that happens to a task. */
static void task_recycle(struct task *task)
{
    struct task_host *host = task->host;
    SIM_ASSERT(task != task_turn.task);
    SIM_ASSERT(task->queue == NULL);
    SIM_ASSERT(task_queue_empty(&task->joiners));
    SIM_ASSERT(task->core.state == CORE_USER_IDLE);
    SIM_ASSERT(!machine_timer_armed(&task->timer));
    if (task->fiber != NULL) {
        fiber_free(task->fiber);
        task->fiber = NULL;
    }
    task_forget_hooks(task);
    task_move(task, TASK_FREE);
    task->next = host->free;
    host->free = task;
}

static void task_unlink(struct task *task)
{
    struct task_host *host = task->host;
    if (task->previous != NULL) {
        task->previous->next = task->next;
    } else {
        SIM_ASSERT(host->first == task);
        host->first = task->next;
    }
    if (task->next != NULL) {
        task->next->previous = task->previous;
    } else {
        SIM_ASSERT(host->last == task);
        host->last = task->previous;
    }
}

static void task_end(struct task *task)
{
    SIM_ASSERT(task->host->live > 0);
    task->host->live--;
    task_move(task, TASK_ENDED);
    task_forget_hooks(task);
    if (task->detached) {
        SIM_ASSERT(task_queue_empty(&task->joiners));
        task_unlink(task);
        task_recycle(task);
        return;
    }
    task_wake_all(&task->joiners);
}

static void task_recall_cause(struct task *task)
{
    task->resumed = task->cause > task->signal ? task->cause : task->signal;
    (void)sim_because(task->host->sim, task->resumed);
}

static void task_keep_cause(struct task *task, uint64_t cause)
{
    task->cause = cause != task->resumed ? cause : task->cause;
}

/* Switches to the task until it blocks or ends. The task tidies up by itself, so that the switch back leads straight to the kernel
 * (sim/machine/fiber.h, F5). */
static void task_run(struct task *task)
{
    SIM_ASSERT(task_turn.task == NULL);
    SIM_ASSERT(machine_runs(task->host->machine));
    task_move(task, TASK_RUNNING);
    task_turn.task = task;
    sim_event_is_of("task runs", task->name);
    task_recall_cause(task);
    fiber_resume(task->fiber);
}

static void task_on_ready(void *context)
{
    struct task *task = context;
    struct task_host *host = task->host;
    SIM_ASSERT(host->first_ready == task);
    host->first_ready = task->ready_next;
    if (host->first_ready == NULL) {
        host->last_ready = NULL;
    }
    task_run(task);
}

static void task_on_deadline(void *context)
{
    struct task *task = context;
    SIM_ASSERT(task->state == TASK_WAITING);
    SIM_ASSERT(task->progress == TASK_PENDING);
    task->progress = TASK_OVERDUE;
    sim_event_is_of("task times out", task->name);
    if (core_user_attend(&task->core)) {
        task_move(task, TASK_PAYING);
    } else if (task->queue == NULL) {
        task_run(task);
    } else {
        task_make_ready(task);
    }
}

static void task_on_paid(void *context)
{
    struct task *task = context;
    if (task->state != TASK_WAITING) {
        SIM_ASSERT(task->state == TASK_PAYING);
        task_run(task);
    }
}

static SIM_INLINE void task_end_turn(struct task *task)
{
    task_keep_cause(task, sim_cause(task->host->sim));
    task_turn.task = NULL;
}

/* Leaves the stack of the running task for ever: its body has returned, or its incarnation is gone. */
static _Noreturn void task_exit(struct task *task)
{
    task_end_turn(task);
    task_turn.debt = 0;
    task->fiber = NULL;
    if (task->doomed) {
        task_recycle(task);
    } else {
        task_end(task);
    }
    fiber_exit();
}

/* The lowest function on a task's stack. */
static void task_main(void *context)
{
    struct task *task = context;
    SIM_ASSERT(task == task_turn.task);
    task->body(task->context);
    task_pay();
    task_exit(task);
}

/* Leaves the stack of the running task until it is run again. */
static SIM_INLINE void task_block(struct task *task, enum task_state state)
{
    SIM_ASSERT(task_turn.debt == 0);
    task_move(task, state);
    task_end_turn(task);
    fiber_yield();
}

/* ---- charges ------------------------------------------------------------------------------------------------------- */

sim_time task_charged(void)
{
    return task_self()->charged + task_turn.debt;
}

static sim_time task_take_debt(struct task *task)
{
    sim_time debt = task_turn.debt;
    task->charged += debt;
    task_turn.debt = 0;
    return debt;
}

void task_pay(void)
{
    struct task *task = task_self();
    if (SIM_UNLIKELY(task->doomed)) {
        task_exit(task);
    }
    sim_time debt = task_take_debt(task);
    if (debt == 0) {
        return;
    }
    uint64_t cause = sim_cause(task->host->sim);
    if (core_user_serve(&task->core, debt)) {
        task_keep_cause(task, cause);
        task_recall_cause(task);
        return;
    }
    task_block(task, TASK_PAYING);
}

/* ---- waiting ------------------------------------------------------------------------------------------------------- */

static inline enum task_wake task_finish_wait(struct task *task)
{
    task_forget_awaited(&task->wait, task->host->sim);
    enum task_progress progress = task->progress;
    task->progress = TASK_NOT_WAITING;
    task_dequeue(task);
    SIM_ASSERT(!machine_timer_armed(&task->timer));
    switch (progress) {
    case TASK_WOKEN:
        return TASK_SIGNALLED;
    case TASK_OVERDUE:
        return TASK_TIMED_OUT;
    default:
        SIM_ASSERT(progress == TASK_INTERRUPTED);
        return TASK_CANCELLED;
    }
}

/* Waits in `queue`, or for nothing but the deadline where it is NULL. */
static enum task_wake task_wait_in(struct task_queue *queue, sim_time deadline)
{
    struct task *task = task_self();
    if (task->cancelled || task->doomed) {
        task_pay();
        SIM_ASSERT(task->cancelled_waits < TASK_CANCELLED_WAITS_MAX);
        task->cancelled_waits++;
        return TASK_CANCELLED;
    }
    task->progress = TASK_PENDING;
    if (queue != NULL) {
        task_enqueue(task, queue);
    }
    if (task_turn.debt > 0) {
        core_user_demand_unattended(&task->core, task_take_debt(task));
    }
    if (task->wait.serves != 0) {
        hold_wait_begin(holds_of(task->host->sim), &task->wait);
    }
    machine_timer_arm(&task->timer, deadline);
    task_block(task, TASK_WAITING);
    return task_finish_wait(task);
}

enum task_wake task_wait(struct task_queue *queue, sim_time deadline)
{
    SIM_ASSERT(queue != NULL);
    return task_wait_in(queue, deadline);
}

void task_look_again(void)
{
    struct task *task = task_self();
    struct sim *sim = task->host->sim;
    if (task->signal > task->cause && sim_cause(sim) == task->signal) {
        (void)sim_because(sim, task->cause);
    }
    task->signal = 0;
}

struct hold_wait *task_next_wait(void)
{
    return task_turn.task != NULL ? &task_turn.task->wait : NULL;
}

void task_follow(struct sim *sim, uint64_t cause)
{
    if (task_turn.task != NULL) {
        task_turn.task->cause = task_turn.task->resumed = cause;
        task_turn.task->signal = 0;
    }
    (void)sim_because(sim, cause);
}

enum task_wake task_sleep_until(sim_time deadline)
{
    return task_wait_in(NULL, deadline);
}

struct task_work *task_work(struct task *task)
{
    return &task->work;
}

struct ticket task_ticket(const struct weights *weights)
{
    struct ticket ticket = task_turn.ticket;
    if (task_turn.task != NULL) {
        const struct task_work *work = &task_turn.task->work;
        ticket = ticket_is_open(weights, work->own) ? work->own : work->handed;
    }
    return ticket_is_open(weights, ticket) ? ticket : (struct ticket){0};
}

static inline void task_hand_ticket(struct task *task)
{
    const struct weights *weights = weights_of(task->host->sim);
    if (SIM_UNLIKELY(weights != NULL)) {
        task->work.handed = task_ticket(weights);
    }
}

/* Ends the wait of a task, which may already be paying or ready because of its deadline. */
static inline void task_end_wait(struct task *task, enum task_progress progress)
{
    SIM_ASSERT(task->progress == TASK_PENDING || task->progress == TASK_OVERDUE);
    uint64_t cause = sim_cause(task->host->sim);
    task->progress = progress;
    task->signal = cause > task->signal ? cause : task->signal;
    task->wait.waker = task_turn.task != NULL ? task_turn.task->wait.serves : 0;
    task_hand_ticket(task);
    task_dequeue(task);
    if (task->state == TASK_WAITING) {
        machine_timer_cancel(&task->timer);
        if (core_user_attend(&task->core)) {
            task_move(task, TASK_PAYING);
        } else {
            task_make_ready(task);
        }
    }
}

void task_wake_one(struct task_queue *queue)
{
    if (queue->first != NULL) {
        SIM_ASSERT(queue->first->queue == queue);
        task_end_wait(queue->first, TASK_WOKEN);
    }
}

void task_wake_last(struct task_queue *queue)
{
    struct task *task = queue->last;
    while (task != queue->first && core_user_left(&task->core) > 0) {
        task = task->queue_previous; /* one that still pays would begin late */
    }
    if (task != NULL) {
        task_end_wait(task, TASK_WOKEN);
    }
}

void task_move_deadline(struct task_queue *queue, const struct task *only, sim_time deadline)
{
    for (struct task *task = queue->first; task != NULL; task = task->queue_next) {
        if ((only == NULL || task == only) && task->progress == TASK_PENDING) {
            machine_timer_arm(&task->timer, deadline);
        }
    }
}

void task_cancel(struct task *task)
{
    SIM_ASSERT(task->state != TASK_FREE || task->doomed);
    if (task->state == TASK_ENDED) {
        return;
    }
    if (task->state == TASK_ABSENT) {
        task->hold->recall(task->hold->context);
    }
    task->cancelled = true;
    if (task->progress == TASK_PENDING || task->progress == TASK_OVERDUE) {
        task_end_wait(task, TASK_INTERRUPTED);
    }
}

bool task_cancelled(const struct task *task)
{
    return task->cancelled;
}

/* ---- absence ---- */

bool task_hold_core(struct core_hold *hold, struct sim_position *paid)
{
    struct task *task = task_self();
    const struct sim *sim = task->host->sim;
    if (task->cancelled || task->doomed || task_turn.debt == 0 ||
        !core_hold_begin(task->host->cores, hold)) {
        return false;
    }
    *paid = (struct sim_position){sim_now(sim) + task_take_debt(task),
                                  sim_origin_rank(sim, machine_origin(task->host->machine)),
                                  sim_now(sim), UINT64_MAX};
    task->hold = hold;
    return true;
}

enum task_wake task_leave(void)
{
    struct task *task = task_self();
    task_block(task, TASK_ABSENT);
    return task->progress == TASK_NOT_WAITING ? TASK_SIGNALLED : task_finish_wait(task);
}

void task_release_core(struct task *task, struct core_hold *hold, sim_time paid_ns,
                       sim_time charged_ns)
{
    SIM_ASSERT(task->state == TASK_ABSENT);
    core_hold_end(task->host->cores, hold, paid_ns);
    task->charged += charged_ns;
}

bool task_regain_core(struct task *task, struct core_hold *hold)
{
    SIM_ASSERT(task->state == TASK_ABSENT);
    return core_hold_begin(task->host->cores, hold);
}

void task_return_paying(struct task *task, const struct sim_position *paid)
{
    task_move(task, TASK_PAYING);
    core_user_resume(&task->core, paid);
}

void task_return_waiting(struct task *task, struct task_queue *queue, sim_time deadline)
{
    task_move(task, TASK_WAITING);
    task->progress = TASK_PENDING;
    task_enqueue(task, queue);
    machine_timer_arm(&task->timer, deadline);
}

void task_return_woken(struct task *task, const struct sim_position *runs)
{
    task_list_ready(task);
    sim_event_arm_backdated(task->host->sim, task->event, runs);
}

/* ---- a task's life ------------------------------------------------------------------------------------------------- */

/* A free structure, or a new one. */
static struct task *task_obtain(struct task_host *host)
{
    struct task *task = host->free;
    if (task != NULL) {
        SIM_ASSERT(task->state == TASK_FREE);
        host->free = task->next;
        return task;
    }
    task = calloc(1, sizeof *task);
    SIM_ASSERT(task != NULL);
    task->host = host;
    task->event = sim_event_new(host->sim, machine_origin(host->machine), task_on_ready, task);
    machine_timer_init(&task->timer, host->machine, task_on_deadline, task);
    core_user_init(&task->core, host->cores, task_on_paid, task);
    return task;
}

struct task *task_spawn(struct task_host *host, const char *name, void (*body)(void *context),
                        void *context)
{
    SIM_ASSERT(body != NULL);
    bool doomed = task_turn.task != NULL && task_turn.task->doomed && task_turn.task->host == host;
    if (doomed || host->killing || !machine_is_on(host->machine)) {
        return NULL;
    }
    struct task *task = task_obtain(host);
    task->fiber = fiber_new(host->stacks, task_main, task);
    if (task->fiber == NULL) {
        sim_out_of_memory("the stacks of the nodes' tasks");
    }
    size_t length = strnlen(name, TASK_NAME_BYTES - 1);
    memcpy(task->name, name, length);
    task->name[length] = '\0';
    task->service =
        task_turn.task != NULL && task_turn.task->host == host ? task_turn.task->service : NULL;
    task->notes = (struct task_notes){0};
    task->work = (struct task_work){0};
    task->wait.serves = 0;
    task_forget_awaited(&task->wait, task->host->sim);
    task_hand_ticket(task);
    task->body = body;
    task->context = context;
    task->progress = TASK_NOT_WAITING;
    task->cancelled = false;
    task->detached = false;
    task->doomed = false;
    task->cancelled_waits = 0;
    task->charged = 0;
    task->cause = sim_cause(host->sim);
    task->signal = 0;
    task->joiners = (struct task_queue){NULL, NULL};
    task->previous = host->last;
    task->next = NULL;
    if (host->last != NULL) {
        host->last->next = task;
    } else {
        host->first = task;
    }
    host->last = task;
    host->live++;
    task_make_ready(task);
    return task;
}

bool task_ended(const struct task *task)
{
    return task->state == TASK_ENDED;
}

enum task_wake task_join(struct task *task, sim_time deadline)
{
    const struct task *self = task_self();
    if (!self->doomed && task->state != TASK_ENDED) {
        SIM_ASSERT(task != self);
        SIM_ASSERT(task->host == self->host);
        SIM_ASSERT(!task->detached);
        SIM_ASSERT(task_queue_empty(&task->joiners));
        enum task_wake wake = task_wait(&task->joiners, deadline);
        if (wake != TASK_SIGNALLED) {
            return wake;
        }
    }
    task_pay();
    SIM_ASSERT(task->state == TASK_ENDED);
    task_unlink(task);
    task_recycle(task);
    return TASK_SIGNALLED;
}

void task_detach(struct task *task)
{
    SIM_ASSERT(!task->detached);
    SIM_ASSERT(task_queue_empty(&task->joiners));
    task->detached = true;
    if (task->state == TASK_ENDED) {
        task_unlink(task);
        task_recycle(task);
    }
}

struct task_host *task_host_of(const struct task *task)
{
    return task->host;
}

const char *task_service(const struct task *task)
{
    return task->service;
}

void task_set_service(struct task *task, const char *service)
{
    task->service = service;
}

struct task_notes *task_notes(struct task *task)
{
    return &task->notes;
}

const char *task_name(const struct task *task)
{
    return task->name;
}

void task_on_kill(struct task *task, void (*hook)(void *context), void *context)
{
    struct task_host *host = task->host;
    SIM_ASSERT(hook != NULL);
    if (task->doomed) {
        /* Its crash is over: what it comes to hold now goes at once. */
        hook(context);
        return;
    }
    SIM_ASSERT(task->state != TASK_FREE);
    SIM_ASSERT(task->state != TASK_ENDED);
    struct task_hook *entry = host->free_hooks;
    if (entry != NULL) {
        host->free_hooks = entry->next;
    } else {
        entry = malloc(sizeof *entry);
        SIM_ASSERT(entry != NULL);
    }
    *entry = (struct task_hook){.hook = hook, .context = context, .next = task->hooks};
    task->hooks = entry;
}

void task_off_kill(struct task *task, void (*hook)(void *context), void *context)
{
    if (task->doomed) {
        return;
    }
    struct task_hook **link = &task->hooks;
    while (*link != NULL && ((*link)->hook != hook || (*link)->context != context)) {
        link = &(*link)->next;
    }
    struct task_hook *entry = *link;
    SIM_ASSERT(entry != NULL);
    *link = entry->next;
    entry->next = task->host->free_hooks;
    task->host->free_hooks = entry;
}

/* ---- hosts --------------------------------------------------------------------------------------------------------- */

/* Takes a task out of everything that might touch it; its stack still stands. Whoever joins it is
 * of the same host, and leaves that queue in its own turn. */
static void task_disconnect(struct task *task)
{
    task_forget_awaited(&task->wait, task->host->sim);
    task_dequeue(task);
    task->progress = TASK_NOT_WAITING;
    machine_timer_cancel(&task->timer);
    sim_event_cancel(task->host->sim, task->event);
    (void)core_user_cancel(&task->core);
}

/* Hooks first, for they may need other tasks' stacks; then every queue, for a queue may stand on another task's stack; stacks
 * last. The running task keeps its own until task_exit (T6). */
static void task_host_kill(struct task_host *host)
{
    host->killing = true;
    for (struct task *task = host->first; task != NULL; task = task->next) {
        while (task->hooks != NULL) {
            struct task_hook *entry = task->hooks;
            struct task_hook copy = *entry;
            task->hooks = entry->next;
            entry->next = host->free_hooks;
            host->free_hooks = entry;
            copy.hook(copy.context);
        }
    }
    for (struct task *task = host->first; task != NULL; task = task->next) {
        task_disconnect(task);
    }
    while (host->first != NULL) {
        struct task *task = host->first;
        task_unlink(task);
        if (task == task_turn.task) {
            task->doomed = true;
            task_turn.debt = 0;
        } else {
            task_recycle(task);
        }
    }
    host->first_ready = NULL;
    host->last_ready = NULL;
    host->live = 0;
    host->killing = false;
}

static void task_host_on_news(void *context, enum machine_news news)
{
    struct task_host *host = context;
    core_set_on_news(host->cores, news);
    switch (news) {
    case MACHINE_POWERED_ON:
        SIM_ASSERT(host->first == NULL);
        break;
    case MACHINE_STARTED:
        for (struct task *task = host->first_ready; task != NULL; task = task->ready_next) {
            task_arm_ready(task);
        }
        break;
    case MACHINE_STOPPED:
        for (struct task *task = host->first_ready; task != NULL; task = task->ready_next) {
            sim_event_cancel(host->sim, task->event);
        }
        break;
    case MACHINE_CRASHED:
        task_host_kill(host);
        break;
    }
}

struct task_host *task_host_new(struct machine *machine, uint32_t cores, struct fiber_pool *stacks)
{
    struct task_host *host = calloc(1, sizeof *host);
    SIM_ASSERT(host != NULL);
    host->machine = machine;
    host->sim = machine_sim(machine);
    host->stacks = stacks;
    host->cores = core_set_new(machine, cores);
    machine_watch(machine, task_host_on_news, host);
    return host;
}

void task_host_free(struct task_host *host)
{
    SIM_ASSERT(task_turn.task == NULL || task_turn.task->host != host);
    machine_unwatch(host->machine, task_host_on_news, host);
    task_host_kill(host);
    while (host->free != NULL) {
        struct task *task = host->free;
        host->free = task->next;
        machine_timer_close(&task->timer);
        core_user_close(&task->core);
        sim_event_free(host->sim, task->event);
        free(task);
    }
    while (host->free_hooks != NULL) {
        struct task_hook *hook = host->free_hooks;
        host->free_hooks = hook->next;
        free(hook);
    }
    core_set_free(host->cores);
    free(host);
}

uint32_t task_host_live(const struct task_host *host)
{
    return host->live;
}

struct machine *task_host_machine(const struct task_host *host)
{
    return host->machine;
}

struct core_set *task_host_cores(const struct task_host *host)
{
    return host->cores;
}

sim_time task_host_busy_ns(const struct task_host *host)
{
    return core_set_busy_ns(host->cores);
}

const struct task *task_host_next(const struct task_host *host, const struct task *task)
{
    task = task != NULL ? task->next : host->first;
    while (task != NULL && task->state == TASK_ENDED) {
        task = task->next;
    }
    return task;
}

struct task_view task_view(const struct task *task)
{
    static const enum task_activity activities[TASK_STATES] = {[TASK_READY] = TASK_IS_READY,
                                                               [TASK_RUNNING] = TASK_IS_RUNNING,
                                                               [TASK_WAITING] = TASK_IS_WAITING,
                                                               [TASK_PAYING] = TASK_IS_COMPUTING,
                                                               [TASK_ABSENT] = TASK_IS_RECEIVING};
    struct task_view view = {task->name, activities[task->state], SIM_NEVER,
                             fiber_frame(task->fiber)};
    if (core_user_left(&task->core) > 0) {
        view.activity = TASK_IS_COMPUTING;
    } else if (task->state == TASK_WAITING && task->queue == NULL) {
        view.activity = TASK_IS_SLEEPING;
    }
    if (machine_timer_armed(&task->timer)) {
        sim_time now = machine_now(task->host->machine);
        view.left_ns = task->timer.deadline > now ? task->timer.deadline - now : 0;
    }
    return view;
}

/* What must hold of one task in its state. */
static void task_check(const struct task *task)
{
    const struct task_host *host = task->host;
    bool waits = task->progress == TASK_PENDING || task->progress == TASK_OVERDUE;
    SIM_ASSERT(task->state != TASK_FREE);
    SIM_ASSERT(!task->doomed);
    SIM_ASSERT((task->state == TASK_RUNNING) == (task == task_turn.task));
    SIM_ASSERT((task->state == TASK_ENDED) == (task->fiber == NULL));
    SIM_ASSERT(task->state == TASK_WAITING ||
               (task->state == TASK_PAYING) == (task->core.state != CORE_USER_IDLE));
    SIM_ASSERT(task->state != TASK_WAITING || task->progress == TASK_PENDING);
    SIM_ASSERT(task->queue == NULL || waits);
    SIM_ASSERT(!machine_timer_armed(&task->timer) || task->state == TASK_WAITING);
    SIM_ASSERT(sim_event_queued(host->sim, task->event) ==
               (task->state == TASK_READY && machine_runs(host->machine)));
}

void task_host_check(const struct task_host *host)
{
    uint32_t live = 0;
    uint32_t ready = 0;
    const struct task *previous = NULL;
    for (const struct task *task = host->first; task != NULL; task = task->next) {
        SIM_ASSERT(task->host == host);
        SIM_ASSERT(task->previous == previous);
        task_check(task);
        live += task->state != TASK_ENDED;
        ready += task->state == TASK_READY;
        previous = task;
    }
    SIM_ASSERT(host->last == previous);
    SIM_ASSERT(live == host->live);
    for (const struct task *task = host->first_ready; task != NULL; task = task->ready_next) {
        SIM_ASSERT(task->state == TASK_READY);
        SIM_ASSERT(ready > 0);
        ready--;
    }
    SIM_ASSERT(ready == 0);
    core_set_check(host->cores);
}
