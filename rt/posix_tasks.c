#include "rt/posix_parts.h"
#include "sim/machine/fiber.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#define SWITCHES_MAX 256u /* between two looks at sockets */

/* ---- queues ------------------------------------------------------------------------------------------------------------------- */

static struct rt_task *first_waiter(const struct rt_condition *condition)
{
    return condition->waiters[0];
}

static void enqueue(struct rt_condition *condition, struct rt_task *task)
{
    struct rt_task *last = condition->waiters[1];
    task->condition = condition;
    task->before = last;
    task->behind = NULL;
    if (last != NULL) {
        last->behind = task;
    } else {
        condition->waiters[0] = task;
    }
    condition->waiters[1] = task;
}

static void dequeue(struct rt_task *task)
{
    struct rt_condition *condition = task->condition;
    if (condition == NULL) {
        return;
    }
    if (task->before != NULL) {
        task->before->behind = task->behind;
    } else {
        condition->waiters[0] = task->behind;
    }
    if (task->behind != NULL) {
        task->behind->before = task->before;
    } else {
        condition->waiters[1] = task->before;
    }
    task->condition = NULL;
}

static void make_ready(struct rt_task *task)
{
    struct posix_loop *loop = task->node->loop;
    task->state = POSIX_TASK_READY;
    task->next_ready = NULL;
    if (loop->ready_last != NULL) {
        loop->ready_last->next_ready = task;
    } else {
        loop->ready = task;
    }
    loop->ready_last = task;
}

/* ---- deadlines: a heap, its least at 1 ------------------------------------------------------------------------------------------- */

static bool is_sooner(const struct rt_task *a, const struct rt_task *b)
{
    return a->deadline != b->deadline ? a->deadline < b->deadline : a->turn < b->turn;
}

static void put_at(struct posix_loop *loop, uint32_t place, struct rt_task *task)
{
    loop->heap[place] = task;
    task->place = place;
}

static void sift(struct posix_loop *loop, uint32_t place, struct rt_task *task)
{
    while (place > 1 && is_sooner(task, loop->heap[place / 2])) {
        put_at(loop, place, loop->heap[place / 2]);
        place /= 2;
    }
    for (uint32_t child = 2 * place; child <= loop->heap_count; child = 2 * place) {
        if (child < loop->heap_count && is_sooner(loop->heap[child + 1], loop->heap[child])) {
            child++;
        }
        if (!is_sooner(loop->heap[child], task)) {
            break;
        }
        put_at(loop, place, loop->heap[child]);
        place = child;
    }
    put_at(loop, place, task);
}

/* There is a place for every task: posix_task_spawn saw to that. */
static void set_deadline(struct rt_task *task, rt_time deadline)
{
    struct posix_loop *loop = task->node->loop;
    SIM_ASSERT(task->place == 0);
    SIM_ASSERT(loop->heap_count < loop->heap_capacity);
    task->deadline = deadline;
    task->turn = loop->turns++;
    sift(loop, ++loop->heap_count, task);
}

static void forget_deadline(struct rt_task *task)
{
    struct posix_loop *loop = task->node->loop;
    uint32_t place = task->place;
    if (place == 0) {
        return;
    }
    SIM_ASSERT(loop->heap[place] == task);
    task->place = 0;
    struct rt_task *last = loop->heap[loop->heap_count--];
    if (last != task) {
        sift(loop, place, last);
    }
}

static bool make_room(struct posix_loop *loop)
{
    if (loop->task_count + 1 < loop->heap_capacity) {
        return true;
    }
    uint32_t capacity = loop->heap_capacity == 0 ? 64 : 2 * loop->heap_capacity;
    struct rt_task **heap = realloc(loop->heap, (capacity + 1) * sizeof *heap);
    if (heap == NULL) {
        return false;
    }
    loop->heap = heap;
    loop->heap_capacity = capacity;
    return true;
}

rt_time posix_tasks_next_deadline(const struct posix_loop *loop)
{
    return loop->heap_count > 0 ? loop->heap[1]->deadline : RT_FOREVER;
}

void posix_tasks_wake_overdue(struct posix_loop *loop, rt_time now)
{
    while (loop->heap_count > 0 && loop->heap[1]->deadline <= now) {
        struct rt_task *task = loop->heap[1];
        forget_deadline(task);
        task->wake = RT_TIMED_OUT;
        make_ready(task);
    }
}

/* ---- waiting --------------------------------------------------------------------------------------------------------------------- */

/* Until signalled on `condition` (NULL: by nobody), overdue or cancelled. */
static enum rt_error wait_until(struct posix_loop *loop, struct rt_condition *condition,
                                rt_time deadline)
{
    struct rt_task *task = loop->running;
    SIM_ASSERT(task != NULL); /* what blocks is called on tasks only */
    if (task->cancelled) {
        return RT_CANCELLED;
    }
    if (condition != NULL) {
        enqueue(condition, task);
    }
    if (deadline != RT_FOREVER) {
        set_deadline(task, deadline);
    }
    task->state = POSIX_TASK_WAITING;
    fiber_yield();
    dequeue(task);
    return task->wake;
}

enum rt_error posix_wait(struct rt *rt, struct rt_condition *condition, rt_time deadline)
{
    return wait_until(posix_node_of(rt)->loop, condition, deadline);
}

void posix_signal(struct rt *rt, struct rt_condition *condition, bool all)
{
    (void)rt;
    for (struct rt_task *task = first_waiter(condition); task != NULL;
         task = first_waiter(condition)) {
        dequeue(task);
        task->wake = RT_OK;
        if (task->state == POSIX_TASK_WAITING) { /* else its time-out has just made it ready */
            forget_deadline(task);
            make_ready(task);
        }
        if (!all) {
            return;
        }
    }
}

void posix_move_deadline(struct rt *rt, struct rt_condition *condition, struct rt_task *only,
                         rt_time deadline)
{
    (void)rt;
    for (struct rt_task *task = first_waiter(condition); task != NULL; task = task->behind) {
        if ((only == NULL || task == only) && task->state == POSIX_TASK_WAITING) {
            forget_deadline(task);
            if (deadline != RT_FOREVER) {
                set_deadline(task, deadline);
            }
        }
    }
}

enum rt_error posix_sleep_until(struct rt *rt, rt_time deadline)
{
    enum rt_error err = wait_until(posix_node_of(rt)->loop, NULL, deadline);
    return err == RT_TIMED_OUT ? RT_OK : err;
}

/* ---- life ------------------------------------------------------------------------------------------------------------------------- */

static void task_main(void *context)
{
    struct rt_task *task = context;
    task->body(&task->node->rt, task->context);
}

enum rt_error posix_task_spawn(struct rt *rt, const char *name, void (*body)(struct rt *, void *),
                               void *context, struct rt_task **out)
{
    struct posix_node *node = posix_node_of(rt);
    struct posix_loop *loop = node->loop;
    struct rt_task *task = posix_alloc(rt, sizeof *task);
    if (task == NULL) {
        return RT_NO_MEMORY;
    }
    task->fiber = make_room(loop) ? fiber_new(loop->stacks, task_main, task) : NULL;
    if (task->fiber == NULL) {
        posix_free(rt, task);
        return RT_NO_MEMORY;
    }
    task->node = node;
    task->name = name;
    task->body = body;
    task->context = context;
    task->busy_since = -1;
    task->next = node->tasks;
    task->link = &node->tasks;
    if (node->tasks != NULL) {
        node->tasks->link = &task->next;
    }
    node->tasks = task;
    loop->task_count++;
    make_ready(task);
    *out = task;
    return RT_OK;
}

/* Of a task that has ended. */
static void forget(struct rt_task *task)
{
    SIM_ASSERT(task->state == POSIX_TASK_ENDED);
    SIM_ASSERT(first_waiter(&task->ended) == NULL);
    *task->link = task->next;
    if (task->next != NULL) {
        task->next->link = task->link;
    }
    posix_free(&task->node->rt, task);
}

static void end(struct rt_task *task)
{
    fiber_free(task->fiber);
    task->fiber = NULL;
    task->state = POSIX_TASK_ENDED;
    task->node->loop->task_count--;
    if (task->detached) {
        forget(task);
    } else {
        posix_signal(&task->node->rt, &task->ended, true);
    }
}

enum rt_error posix_join(struct rt *rt, struct rt_task *task, rt_time deadline)
{
    while (task->state != POSIX_TASK_ENDED) {
        enum rt_error err = posix_wait(rt, &task->ended, deadline);
        if (err != RT_OK) {
            return err;
        }
    }
    forget(task);
    return RT_OK;
}

void posix_cancel(struct rt *rt, struct rt_task *task)
{
    (void)rt;
    task->cancelled = true;
    if (task->state == POSIX_TASK_WAITING) {
        forget_deadline(task);
        task->wake = RT_CANCELLED;
        make_ready(task);
    }
}

void posix_detach(struct rt *rt, struct rt_task *task)
{
    (void)rt;
    task->detached = true;
    if (task->state == POSIX_TASK_ENDED) {
        forget(task);
    }
}

void posix_tasks_kill(struct posix_node *node)
{
    struct posix_loop *loop = node->loop;
    SIM_ASSERT(loop->running == NULL);
    struct rt_task **link = &loop->ready;
    loop->ready_last = NULL;
    while (*link != NULL) { /* those of other nodes stay */
        if ((*link)->node == node) {
            *link = (*link)->next_ready;
        } else {
            loop->ready_last = *link;
            link = &(*link)->next_ready;
        }
    }
    while (node->tasks != NULL) {
        struct rt_task *task = node->tasks;
        node->tasks = task->next;
        forget_deadline(task);
        if (task->fiber != NULL) {
            fiber_free(task->fiber);
            loop->task_count--;
        }
        posix_free(&node->rt, task);
    }
}

/* ---- running ---------------------------------------------------------------------------------------------------------------------- */

static rt_time cpu_now(void)
{
    struct timespec time;
    SIM_ASSERT(clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time) == 0);
    return (rt_time)time.tv_sec * 1000 * POSIX_NS_PER_MS + time.tv_nsec;
}

/* The clock of processor time is a system call, so only tasks that ask are measured, from then on. */
rt_time posix_busy(struct rt *rt)
{
    struct rt_task *task = posix_node_of(rt)->loop->running;
    if (task == NULL) {
        return 0;
    }
    rt_time now = cpu_now();
    if (task->busy_since < 0) {
        task->busy_since = now;
    }
    return task->busy_ns + now - task->busy_since;
}

static void run(struct rt_task *task)
{
    struct posix_loop *loop = task->node->loop;
    bool measured = task->busy_since >= 0;
    task->state = POSIX_TASK_RUNNING;
    loop->running = task;
    if (measured) {
        task->busy_since = cpu_now();
    }
    fiber_resume(task->fiber);
    loop->running = NULL;
    if (task->busy_since >= 0) {
        task->busy_ns += cpu_now() - task->busy_since;
    }
    if (fiber_done(task->fiber)) {
        end(task);
    }
}

void posix_tasks_run(struct posix_loop *loop)
{
    for (uint32_t i = 0; i < SWITCHES_MAX && loop->ready != NULL; i++) {
        struct rt_task *task = loop->ready;
        loop->ready = task->next_ready;
        if (loop->ready == NULL) {
            loop->ready_last = NULL;
        }
        run(task);
    }
}
