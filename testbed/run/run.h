/* testbed/run/run.h - one run of a scenario from its inputs to its result: what `orrery run`, `bench`, `diff` and tests share.
 *
 *     run_new ──► run_go (as often as wanted, each to a later instant) ──► run_finish ──► run_result_of ──► run_free
 *
 *  R1. Everything that can be wrong with inputs and outputs is said by run_new, before anything runs.
 *  R2. Outputs change nothing: the run hash is the same with and without each of them.
 *  R3. run_finish closes all outputs, however the run ended. */
#ifndef ORRERY_TESTBED_RUN_H
#define ORRERY_TESTBED_RUN_H

#include "language/scenario.h"
#include "nic/capture/pcap.h"
#include "report/report.h"
#include "sim/recording/recording.h"
#include "testbed/run/faults/sweep_point.h"

struct call_census;
struct run;
struct world;
struct recording_memory; /* sim/recording/recording_output.h */

struct timeline;

/* Who moves a run on in place of the simulator's kernel: testbed/real fills this in. */
struct run_driver {
    /* The world is built, and nothing listens to it yet. Returns the context of the other calls;
     * NULL and a message where this run is not possible. */
    void *(*open)(const struct run_driver *driver, struct world *world, char *why, size_t capacity);
    void (*attach)(void *context, struct timeline *timeline, struct oracles *oracles);
    /* As sim_run. */
    enum sim_stop (*run)(void *context, sim_time until);
    /* The time that the run would have reached, had nobody kept it waiting. */
    sim_time (*present)(void *context);
    /* The scenario is about to get the further items of `longer`. False and a message. */
    bool (*admit)(void *context, struct scenario *longer, char *why, size_t capacity);
    /* Instead of world_record_totals. Returns run_result.real, which lasts as long as the world. */
    const char *(*finish)(void *context);
};

struct run_options {
    const struct run_driver *driver; /* borrowed; NULL: the run is simulated */
    const struct scenario *scenario; /* borrowed for the life of the run */
    const struct recording
        *recording;     /* files come from there where it has them; NULL: from the disk */
    const char *record; /* recording to write, or NULL */
    struct recording_memory *
        record_memory; /* or where to write it in memory: whole after run_finish, its bytes are the caller's */
    const char *record_pages; /* a VM of the scenario, "all", or NULL */
    bool record_frames;
    bool record_walks; /* translations of PCs: one TLB miss in so many (mmu/guest_mmu.h) */
    uint64_t record_first, record_last; /* only these ids; 0, 0: all */
    uint64_t trail_first; /* the first id whose hash is kept in `trail`: recorder_trail */
    uint64_t *trail;      /* NULL: none; borrowed */
    uint32_t trail_capacity;
    bool consoles;            /* write the files that guests name as their `console` */
    const char *results;      /* The folder for the result files of commands, or NULL. */
    struct pcap_options pcap; /* directory NULL: no captures */
    sim_time until;           /* SIM_NEVER: as the scenario says */
    const char *until_text;   /* as it was given, or "" */
    struct sweep_watch
        sweep; /* asked at each point of the scenario's sweep; `reached` NULL: nobody is */
    const char *version;
    const char *repeat; /* the command that repeats the run; borrowed */
    bool
        frame_by_frame; /* no trains (nic/trains.h) and no coasting guests: the same results, more slowly */
    bool verbose; /* run_result.verbose */
    bool formula; /* run_result.formula */
};

/* Builds everything. NULL and a message where an input cannot be read or an output cannot be written. */
SIM_CHECKED struct run *run_new(const struct run_options *options, char *why, size_t why_capacity);

/* Why a run ended that was stopped by run_interrupt: run_result.ended, and the text of the record "run.ends". */
#define RUN_INTERRUPTED_TEXT "interrupted"

enum run_state { RUN_GOES_ON, RUN_OVER, RUN_INTERRUPTED };

/* Runs to the end of the scenario, or to `until` at most. */
enum run_state run_go(struct run *run, sim_time until);
/* The same for at most about `events` events: for progress lines. */
sim_time run_now(const struct run *run);
uint64_t run_events(const struct run *run);
/* After run_finish: how many of those events were arrivals in trains. */
uint64_t run_train_arrivals(const struct run *run);
/* Ids given so far, to records and frames. */
uint64_t run_records(const struct run *run);
sim_time run_end_at_most(const struct run *run);
/* It is over because the scenario's own end was reached: no time limit, and not for lack of events. */
bool run_reached_end(const struct run *run);
/* Between two calls of run_go: certain_failure_find (checks/verdict/certain_failure.h). */
bool run_is_certain_to_fail(struct run *run, struct report_text *what);
/* No item is due, and none is under way that ends by itself. */
bool run_is_at_rest(const struct run *run);
/* Workloads begin no more operations. True if one would have: the run then differs from its scenario's. */
bool run_cut_short(struct run *run);
/* Asks run_go to return soon; the one call that a signal handler may make. */
void run_interrupt(struct run *run);

/* For a listener or a watch: run_go returns at the end of the present instant, and the run goes on afterwards. */
void run_halt(struct run *run);

/* Between two calls of run_go: the run, whose scenario is `scenario`, gets the items of `load` from `first_new` on, and goes on as if
 * it had always had them. That scenario then owns `load`. False, with nothing changed, where this load cannot give them
 * (language/load/scenario_growth.h), or with a message where its driver refuses them. A driver takes only whole loads. */
SIM_CHECKED bool run_grow(struct run *run, struct scenario *scenario, struct scenario *load,
                          uint32_t first_new, char *why, size_t why_capacity);
/* As run_grow after the first run_go, but no run_grow may follow, and to the end of `longer`, which differs only in its times. Its items may wait for conditions and calls. */
SIM_CHECKED bool run_branch(struct run *run, struct scenario *scenario, struct scenario *longer);
/* Before the first run_go: the end `after-last` waits for the items that run_branch will add. */
void run_await_items(struct run *run);
/* Returns false once run_branch would refuse any item, because the run has begun to end. */
bool run_can_branch(const struct run *run);
/* Counts the calls of node software from now on; run_branch needs them from time 0. Borrowed. */
struct call_census *run_calls(struct run *run);
/* Of a run with a driver: run_driver.present. */
sim_time run_present(const struct run *run);
/* Returns whether the end is at a fixed time, or what it waits for has happened. */
bool run_knows_end(const struct run *run);
/* Moves the known end of its scenario to an instant after now. */
void run_move_end(struct run *run, sim_time at);

/* For a copy of the process: the run writes no recording and no cache, and has no `until`. */
void run_leave_outputs(struct run *run);
/* Records totals and judges the expectations. run_finish begins with this; only a copy of the process that exits next calls it alone. */
void run_judge_end(struct run *run);
/* Records totals, takes the world down, judges, and closes outputs. False and a message if an output could not be written. */
SIM_CHECKED bool run_finish(struct run *run, char *why, size_t why_capacity);
/* After run_finish; borrowed until run_free. */
const struct run_result *run_result_of(const struct run *run);
/* What is being run; borrowed, and gone with run_finish. For tests that break it in ways no scenario can say. */
struct world *run_world(struct run *run);
struct judge *run_judge(const struct run *run);
const struct run_options *run_options_of(const struct run *run);
struct oracles *run_oracles(const struct run *run);
/* Checkpoint hashes of the run; borrowed. */
const uint64_t *run_checkpoints(struct run *run, uint32_t *count);
/* How much of run_options.trail is there. */
uint32_t run_trail_count(struct run *run);
void run_free(struct run *run);

/* The files that it has read. */
const struct replay_files *run_files(const struct run *run);
/* Returns false and a message if an image has changed on the disk while it was in use. A verdict
 * then means nothing. */
SIM_CHECKED bool run_images_are_intact(const struct scenario *scenario, char *why,
                                       size_t why_capacity);
/* Lets a simulated run that has not begun use the state cache, as befits a scenario with this path. */
void run_use_cache_for(struct run *run, const char *path);

#endif
