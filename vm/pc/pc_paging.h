/* vm/pc/pc_paging.h - a PC whose memory lacks pages (mmu/missing_pages.h).
 *
 * An instruction, a page walk or a device may meet a missing page anywhere in the board's code. Like
 * a thread under userfaultfd, that code sleeps inside the access: it runs on a fiber, which yields.
 *
 *  Y1. Whatever may touch the guest's memory enters the board as a job. Jobs run one at a time, in
 *      order, and only while the machine runs. Without missing pages a job is a plain call.
 *  Y2. The processors interpret meanwhile. All PCs share the translator's cache, so it may change
 *      under an instruction that sleeps. */
#ifndef ORRERY_VM_PC_PAGING_H
#define ORRERY_VM_PC_PAGING_H

#include "vm/pc/pc.h"

struct pc_job {
    void (*run)(struct pc *pc, const struct pc_job *job);
    uint32_t number;     /* The argument of `run`, such as a NIC or a disk. */
    struct frame *frame; /* It is freed if the job never begins. */
    struct board_disk_request *request;
};

/* Prepares a PC that has not started for missing pages. It returns to plain calls by itself, once
 * its memory has no pager and no job is left. */
void pc_paging_begin(struct pc *pc);
/* Drops all jobs, also one that sleeps. */
void pc_paging_close(struct pc *pc);
/* Runs a job now, or queues it if pages are missing (Y1). */
void pc_enter(struct pc *pc, struct pc_job job);
/* Runs a job now, unless others are ahead of it; it then returns false. Call it from a timer of the
 * PC's machine. */
SIM_CHECKED bool pc_try_enter(struct pc *pc, struct pc_job job);
/* Returns whether the caller is a job on the fiber, which may sleep. */
bool pc_can_sleep(const struct pc *pc);
/* Suspends the calling job until the machine, which is stalled, runs again. */
void pc_sleep(struct pc *pc);
/* Returns whether a job sleeps or is queued. The PC's state cannot be saved then. */
bool pc_has_jobs(const struct pc *pc);

#endif
