/* search/campaign/jobs.h - many pieces of work, each in a process of its own, several at a time.
 *
 * A job is a function called in a child made by fork: it inherits what the parent has loaded, writes its result to a stream, and its
 * exit status is the job's. What it breaks is its own: a crash, a defect or a sanitizer's report ends one job. The parent takes results
 * as they come and hands them on in the order of the jobs, so that what is printed does not depend on which was first.
 *
 *  J1. At most `parallel` children live at once; a new one begins as soon as one ends.
 *  J2. `done` is called once for each job that was begun, in the parent; in the order of their numbers unless `any_order` is set.
 *  J3. After SIGINT or SIGTERM no job begins, children are told, and jobs_run returns when they have ended. Those that were under way
 *      have no `done`, except with `done_after_signal`. A job may call jobs_run itself. A scheduler signals all
 *      processes in any order, so a child that the signal ends first counts as told too.
 *  J4. A child whose parent is gone is ended by the kernel: none outlives the command. */
#ifndef ORRERY_CLI_JOBS_H
#define ORRERY_CLI_JOBS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

struct job_end {
    int status;         /* exit status; 128 + number where a signal ended it */
    bool timed_out;     /* it was ended at a limit on wall time or CPU time, or interrupted */
    bool interrupted;   /* it was ended because the parent got a signal, or at the deadline */
    bool after_signal;  /* no further job will begin */
    const char *output; /* what it wrote to `out`, zero-terminated; borrowed for the call */
    size_t length;
    const char *said;    /* what it wrote to standard error, its first MiB; borrowed */
    double cpu_seconds;  /* of the child, user and system */
    double wall_seconds; /* from its beginning to its end */
};

struct jobs_options {
    uint32_t count;
    uint32_t parallel; /* 0: as many as processors are there */
    double wall_limit; /* seconds for each job; 0: none */
    double cpu_limit;  /* the same in CPU seconds of the job's own process */
    double deadline;   /* of wall_clock_seconds, when all are ended as in J3; 0: none */
    bool any_order;    /* `done` is called as soon as a job has ended */
    /* In the parent: the seconds after which to ask again, or 0 to end all as at the deadline. May be NULL. */
    double (*time_left)(void *context);
    /* In the parent, at least once a second while jobs run. May be NULL. */
    void (*tick)(void *context);
    /* In the child: does job `index`, writes its result to `out`, returns its exit status. */
    int (*work)(void *context, uint32_t index, FILE *out);
    /* In the parent: all that the job whose `done` is next has written so far. False: all are ended as at
     * the deadline. May be NULL; not with `any_order`. */
    bool (*hear)(void *context, const char *output, size_t length);
    /* In the parent. False: begin no more jobs. */
    bool (*done)(void *context, uint32_t index, const struct job_end *end);
    void *context;
    /* How many jobs there are by now, for work that grows: `done` may have raised it. NULL: `count`. */
    const uint32_t *count_now;
    /* Told how many jobs have begun; the meaning of those behind may still be changed by `done`. May be NULL. */
    uint32_t *begun;
    /* After a signal, `done` is still called for every job that was begun. */
    bool done_after_signal;
};

/* Does all jobs; the number of a signal that stopped it, or 0. Blocks. The program's other processes and descriptors stay as they are,
 * and so do its handlers of signals. Exits with COMMAND_DEFECT where the system has no process or pipe left even for one job. */
int jobs_run(const struct jobs_options *options);
/* How many processors this process may use. */
uint32_t jobs_processors(void);

#endif
