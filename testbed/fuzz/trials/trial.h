/* testbed/fuzz/trials/trial.h - runs variants of a sketch, each in a process of its own.
 *
 * The child edits its own copy of the sketch, which it has from fork. It sends the text to the
 * parent before it runs it, so that a plan that crashes the simulator is not lost.
 *
 *  T1. Drafts that follow each other and have one stem are one job, which has their checkpoint
 *      (testbed/campaign/checkpoint.h). No result depends on how they are divided into jobs.
 *  T2. A plan that has ended early (settle.h) and does not pass runs again for its whole recovery
 *      time. Thus a failure is always one of its text.
 *  T3. With a booted run, plans of any stems can share a job. It runs them in the order of their forks, so that
 *      the run between those is made once. Verdicts then wait for their turn, so this is for batches that will not be cut short.
 *      In others, a job ends where the next fork is earlier than the last.
 *  T4. Among servers, a variant whose text has run before gets that result, unless it is a plan or is to be recorded. */
#ifndef ORRERY_TESTBED_TRIAL_H
#define ORRERY_TESTBED_TRIAL_H

#include "testbed/campaign/checkpoint.h"
#include "testbed/campaign/run_summary.h"
#include "testbed/campaign/wall_clock.h"
#include "testbed/fuzz/plans/coverage.h"
#include "testbed/fuzz/trials/ending.h"

#include <signal.h>

struct trial_verdict {
    int status; /* enum command_status */
    bool timed_out;
    bool crashed;           /* a user's service did */
    struct failure failure; /* its message is one line */
    sim_time simulated_ns;
    sim_time calm_ns; /* from the last start or end of an injected item to the end of the run */
    /* Of a recorded run: since when its first failed expectation was false; 0 if not known. */
    sim_time onset;
    bool healed; /* nothing that was injected is left for an administrator to mend */
    bool judged[ORACLES];
    bool ended_early, forked;
    bool has_needs;   /* its script needed what is not simulated */
    bool missed_call; /* an item waited for one in vain */
    uint64_t run_hash;
    struct ending ending;
    uint32_t excuses;             /* a set of those that oracles have needed */
    struct servers_window window; /* of a run without faults whose guests boot images */
};

/* Its pointers are borrowed, and lead to structs that are not aligned. */
struct trial {
    struct trial_verdict verdict;
    struct plan plan;
    const char *text; /* of the scenario, or NULL if the child ended before it had one */
    const char *sightings, *points;
    size_t sighting_count, point_count;
};

/* T4: how a job ended. */
struct trial_memory {
    const struct trial_memory *next;
    int status;
    const char *text;
    size_t length; /* of the output from there on */
};

/* What all trials of a command share. */
struct trial_runner {
    sim_time recovery_ns; /* that plans leave after their faults */
    uint32_t parallel;
    double cpu_limit;
    double deadline; /* of wall_clock_seconds: trials are ended then, without a verdict; 0: none */
    /* In the parent, after each trial and at least once a second, with the progress of the oldest. May be NULL. */
    run_progress_look *look;
    void *look_context;
    /* In the child, instead of run_summary_make; each plan then starts at time 0 and runs to its end. May be NULL. */
    int (*play)(void *play_context, const struct run_summary_options *options,
                struct sketch *sketch, FILE *out);
    void *play_context;
    const char *const *script_words; /* of a script that plays: as in struct repeat_options */
    /* The signal that stopped the command, or 0. No trial starts once it is set. */
    volatile sig_atomic_t *signal;
    struct checkpoint booted; /* booted.h; zero if there is none */
    const struct trial_memory *memories;
    struct arena *arena; /* for those; NULL: none are kept */
    uint64_t runs;
    double cpu_seconds;
};

/* Variants that are plans. */
struct trial_plans {
    const struct worlds *worlds;
    const struct plan_rules *rules;
    const struct draft *const *drafts;
    const struct plan_parent *const *parents; /* where one is not NULL, that plan is bred instead */
    uint32_t job_plans_max;
    bool are_all_wanted; /* T3 */
};

struct trial_batch {
    struct sketch *sketch;
    uint32_t count;
    /* In the child: turns the sketch into variant `index`. May be NULL. */
    void (*edit)(void *context, uint32_t index, struct plan *plan);
    const struct trial_plans *plans; /* instead of `edit`; these have sightings. May be NULL */
    /* In the parent, in the order of the variants. After false it is not called again, so results
     * do not depend on the number of jobs. May be NULL. */
    bool (*done)(void *context, uint32_t index, const struct trial *trial);
    void *context;
    const char *record;    /* a file for the recording alone, or NULL */
    const char *artifacts; /* a folder for the recording and the reports, or NULL */
    const char *repeat;    /* the command that those reports name */
};

/* Blocks. Returns the last verdict that was handed on; COMMAND_UNKNOWN if there was none. */
struct trial_verdict trial_run(struct trial_runner *runner, const struct trial_batch *batch);

static inline bool trial_is_overdue(const struct trial_runner *runner)
{
    return runner->deadline > 0 && wall_clock_seconds() >= runner->deadline;
}

static inline bool trial_failed(const struct trial_verdict *verdict)
{
    return verdict->failure.signature[0] != '\0';
}

#endif
