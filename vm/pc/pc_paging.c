#include "vm/pc/pc_paging.h"

#include "cpu/board/board_processors.h"
#include "cpu/x86/translator/translator.h"
#include "mmu/missing_pages.h"
#include "sim/basics.h"
#include "sim/machine/fiber.h"
#include "vm/pc/pc_private.h"

#include <stdlib.h>

#define STACK_BYTES ((size_t)4 << 20)

struct pc_paging {
    struct fiber_pool *stacks;
    struct fiber *fiber;
    struct machine_timer timer; /* It is armed while there are jobs. */
    struct pc_job *jobs;        /* Those from `begun` to `count` are queued. */
    uint32_t begun, count, capacity;
    bool translates; /* The processors would translate but for Y2. */
};

/* The body of the fiber. */
static void run_jobs(void *context)
{
    struct pc *pc = context;
    struct pc_paging *paging = pc->paging;
    for (;;) {
        while (paging->begun < paging->count) {
            const struct pc_job job = paging->jobs[paging->begun++];
            job.run(pc, &job);
        }
        paging->begun = paging->count = 0;
        fiber_yield();
    }
}

/* Runs the jobs until one sleeps or none is left. Ends the paging if that is no longer needed. */
static void go_on(void *context)
{
    struct pc *pc = context;
    if (pc->stopped && pc->paging->begun > 0) {
        return; /* Its watchdog has reset the PC during the stall. */
    }
    fiber_resume_nested(pc->paging->fiber);
    if (pc_has_jobs(pc) || vm_memory_has_pager(pc->with.memory)) {
        return;
    }

    for (uint32_t i = 0; pc->paging->translates && board_processor_at(pc_board(pc), i) != NULL;
         i++) {
        x86_translator_resume(board_processor_at(pc_board(pc), i));
    }
    pc_paging_close(pc);
}

void pc_paging_begin(struct pc *pc)
{
    SIM_ASSERT(!pc->started && pc->paging == NULL);
    struct pc_paging *paging = checked_calloc(1, sizeof *paging);
    paging->stacks = fiber_pool_new(STACK_BYTES);
    paging->fiber = paging->stacks != NULL ? fiber_new(paging->stacks, run_jobs, pc) : NULL;
    if (paging->fiber == NULL) {
        sim_out_of_memory("the stack of a PC in post-copy");
    }

    machine_timer_init(&paging->timer, pc->with.machine, go_on, pc);
    for (uint32_t i = 0; board_processor_at(pc_board(pc), i) != NULL; i++) {
        paging->translates = x86_translator_suspend(board_processor_at(pc_board(pc), i));
    }
    pc->paging = paging;
}

void pc_paging_close(struct pc *pc)
{
    struct pc_paging *paging = pc->paging;
    if (paging == NULL) {
        return;
    }
    for (uint32_t i = paging->begun; i < paging->count; i++) {
        if (paging->jobs[i].frame != NULL) {
            net_free_frame(pc->with.net, paging->jobs[i].frame);
        }
    }

    machine_timer_close(&paging->timer);
    fiber_free(paging->fiber);
    fiber_pool_close(paging->stacks);
    free(paging->jobs);
    free(paging);
    pc->paging = NULL;
}

static void enqueue(struct pc_paging *paging, struct pc_job job)
{
    if (paging->count == paging->capacity) {
        paging->capacity = (2 * paging->capacity) + 8;
        struct pc_job *grown = checked_realloc(paging->jobs, paging->capacity * sizeof *grown);
        paging->jobs = grown;
    }
    paging->jobs[paging->count++] = job;
}

void pc_enter(struct pc *pc, struct pc_job job)
{
    if (pc->paging == NULL) {
        job.run(pc, &job);
        return;
    }
    if (!pc_has_jobs(pc)) {
        machine_timer_arm(&pc->paging->timer, machine_now(pc->with.machine));
    }
    enqueue(pc->paging, job);
}

bool pc_try_enter(struct pc *pc, struct pc_job job)
{
    SIM_ASSERT(pc->paging != NULL);
    if (pc_has_jobs(pc)) {
        return false;
    }
    enqueue(pc->paging, job);
    go_on(pc);
    return true;
}

bool pc_can_sleep(const struct pc *pc)
{
    return pc->paging != NULL && fiber_running() == pc->paging->fiber;
}

void pc_sleep(struct pc *pc)
{
    SIM_ASSERT(pc_can_sleep(pc));
    SIM_ASSERT(!machine_runs(pc->with.machine));
    machine_timer_arm(&pc->paging->timer, machine_now(pc->with.machine));
    fiber_yield();
}

bool pc_has_jobs(const struct pc *pc)
{
    return pc->paging != NULL && pc->paging->count > 0;
}
