/* testbed/fuzz/fuzz.h - a fuzzing campaign over scenarios.
 *
 *     each scenario without faults ──► its plans ──► a finding for each signature ──► shrinking
 *
 *  Z1. All scenarios are loaded and run without faults before the first plan.
 *  Z2. A failing plan is on disk as soon as it is known.
 *  Z3. Plans are numbered from 1 and dealt out to shards in turn, so no two shards count the same.
 *      A campaign that resumes another goes on behind the highest number that was tried. A shard
 *      that resumes its own file in place goes on with its own next plan.
 *  Z4. Plans are bred in generations. All parents of one are chosen before it starts, so no plan
 *      depends on the number of jobs. Each shard breeds by itself.
 *  Z5. With `save`, the results so far are saved at the start, at each new finding, every few
 *      seconds, and before guests boot in the campaign's own process. */
#ifndef ORRERY_TESTBED_FUZZ_H
#define ORRERY_TESTBED_FUZZ_H

#include "testbed/campaign/scenario_files.h"
#include "testbed/campaign/test_baseline.h"
#include "testbed/fuzz/fuzz_status_line.h"
#include "testbed/fuzz/trials/trial.h"
#include "testbed/language/scenario_load.h"
#include "testbed/report/scale_note.h"

/* One way in which a scenario fails. */
struct fuzz_finding {
    struct fuzz_finding *next;
    struct trial_verdict verdict; /* of `file` */
    uint64_t plan;                /* the first that failed so; 0: the scenario without faults */
    uint64_t seed;                /* of that plan's campaign */
    struct world_picks picks;
    uint64_t count;        /* of such plans */
    const char *folder;    /* NULL: nothing was written */
    const char *file;      /* the simplest scenario that shows it */
    const char *text;      /* of that file, or NULL */
    const char *repeat;    /* the command that runs it */
    uint32_t faults;       /* injected into it */
    uint32_t injected;     /* those, and the items of its ending */
    const char *items;     /* those faults, each a line; NULL unless it is minimal */
    const char *explain;   /* the command that explains it, or NULL */
    const char *full_size; /* what came of `file` with --confirm, in words; or NULL */
    bool minimal;
    bool known; /* the baseline lists it */
};

/* The plans that one shard ran: after + shard + 1, and each shard_count-th from there. */
struct fuzz_series {
    struct fuzz_series *next;
    uint64_t seed, after, count;
    uint32_t shard, shard_count;
    const char *options; /* all others that plans depend on */
    const char *source;  /* the file that it was read from, or NULL */
    bool merged;         /* that file was itself a merge */
    bool unfinished;     /* That file was saved while its search was running. */
};

/* A scenario, or one cell of a scenario that varies. */
struct fuzz_subject {
    const char *real_file; /* the same under any path (scenario_name.h) */
    struct fuzz_subject *next;
    const char *file, *cell, *name;
    uint32_t cell_number; /* from 1; 0 if the file does not vary */
    struct worlds worlds;
    struct sketch sketch; /* of the first world */
    struct plan_rules rules;
    struct fuzz_finding *findings;
    struct fuzz_series *tried;
    struct coverage coverage;
    uint64_t plans, bred, failed, unknown, faults;
    uint64_t with_needs;  /* plans whose script needed what is not simulated */
    uint64_t ended_early; /* of those plans */
    /* Plans that went without the expectations which the scenario has. */
    uint64_t without_expectations;
    uint64_t checked,
        fully_checked; /* plans that passed with a checkup, and with one that needed no excuse */
    const char *unjudged_folder; /* NULL: no such plan was kept */
    uint64_t injected[CATALOG_ROWS_MAX];
    uint64_t judged[ORACLES]; /* in so many plans */
    double cpu_limit;         /* for each run, in seconds */
    double wall_seconds;
    struct scale_note scale;
    bool cost_told;   /* by fuzz_status_line.c */
    bool out_of_time; /* no plan had ended when the campaign's time was over */
};

struct fuzz_options {
    struct plan_rules rules; /* without a window; a recovery time of 0 is the scenario's default */
    struct scenario_options load;
    uint64_t runs;               /* plans for each scenario, over all shards */
    double seconds;              /* for all runs but those that shrink and confirm; 0: no limit */
    bool counts_cpu;             /* those are seconds of CPU time */
    double cpu_limit;            /* 0: derived from each scenario's run without faults */
    uint32_t shard, shard_count; /* from 0 */
    bool oracles_only, fail_fast, no_shrink, breed, confirm;
    const char *cell;                 /* as --cell has it, or NULL */
    struct test_baseline *baseline;   /* or NULL */
    const char *artifacts;            /* a folder that exists */
    const struct draft *const *given; /* `runs` plans instead of those of the schedule, or NULL */
};

/* The caller sets the first two members, may set `save` and its context, and zeroes the rest. */
struct fuzz {
    struct fuzz_options options;
    struct trial_runner runner;
    /* Saves the results so far (Z5), and returns false after a message. May be NULL. */
    bool (*save)(void *context, const struct fuzz *fuzz);
    void *save_context;
    double next_save; /* The time of wall_clock_seconds at which a save is due. */
    struct fuzz_status_line line;
    struct arena arena;
    struct fuzz_subject *subjects;
    struct coverage coverage; /* of all subjects, with the features that none has reached */
    bool merged;              /* it was read from files */
    bool incomplete;          /* A shard is missing from those files, or did not finish. */
    bool unfinished;          /* The search is still running. */
    bool write_failed;
};

/* False, with the reasons on standard error, if any file is wrong. Close it in any case. */
bool fuzz_load(struct fuzz *fuzz, const struct scenario_files *files);
/* Finds or adds it. 
 * `source` is the file of results that `file` was read from, or NULL. */
struct fuzz_subject *fuzz_subject(struct fuzz *fuzz, const char *file, const char *cell,
                                  const char *source);
/* Z3. Also takes over the plans that the earlier campaign kept for breeding.
 * `in_place` says that the results will be added to the earlier campaign's file. */
void fuzz_resume(struct fuzz *fuzz, struct fuzz *earlier, bool in_place);
/* Blocks. Calls `done`, unless it is NULL, when a subject has all its results. */
void fuzz_run(struct fuzz *fuzz, void (*done)(const struct fuzz_subject *subject));
/* Instead of fuzz_run: one plan of the first subject, or NULL after a message. Blocks. */
const char *fuzz_plan_text(struct fuzz *fuzz, uint64_t number);
/* The number of a plan, by its index in the series. */
uint64_t fuzz_series_plan(const struct fuzz_series *series, uint64_t index);
/* Returns the `after` of a series that continues this one in the same shard. */
uint64_t fuzz_series_end(const struct fuzz_series *series);
/* Exit statuses. A subject is COMMAND_UNKNOWN if its plans had no faults, none had a verdict,
 * or it is out of time. */
int fuzz_subject_status(const struct fuzz_subject *subject);
int fuzz_status(const struct fuzz *fuzz);
void fuzz_close(struct fuzz *fuzz);

#endif
