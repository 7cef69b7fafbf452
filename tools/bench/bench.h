/* tools/bench/bench.h - what `orrery bench` measures: rows of speed and memory, each with what it should reach.
 *
 *   queue-*    the hold model through the kernel's own calls (tools/bench/bench_queue.h); value: events a second
 *   cpu-*      the x86 processor on a guest of its own (tools/bench/bench_cpu.h); value: millions of instructions a second
 *   linux-boot the same processor on Debian's kernel (tools/bench/bench_linux.h), where that was fetched
 *   amd64-*    real servers on Debian's 64-bit kernel (tools/bench/bench_software.h), where that was made; value: CPU seconds of their work
 *   servers-*  campaigns with fixed plans (tools/bench/bench_plans.h), and one run, where their images were built; value: CPU seconds
 *   stack-*    a prepared template: CPU seconds or memory until it is up (tools/bench/bench_stacks.h), or CPU seconds of a plan
 *   startup    the program itself, started on scenarios/bench/startup.yaml; value: CPU milliseconds
 *   test-*     `orrery test` on scenarios/bench/test-200.yaml, 200 times (tools/bench/bench_suite.h); value: how busy the processors were, or
 *              milliseconds of overhead for each run
 *   san-*      the same as others, with initiator and target put onto its nodes (tools/bench/bench_san.h)
 *   others     scenarios/bench/NAME.yaml, run as `orrery run` runs it, with hash and oracles; value: CPU seconds, or peak memory
 *
 *  B1. Each measurement is a process of its own: its CPU time (user and system) and its peak memory are what the system says of it.
 *  B2. The figures of a row are medians of the wanted number of measurements; its hash must be the same in all of them.
 *  B3. Times are the only thing here that a clock decides, and nothing that is simulated reads them.
 *  B4. Budgets are for a reference machine. The yardstick (bench_yardstick.h) runs before and after
 *      each measurement, and budgets of time and speed are scaled by it. */
#ifndef ORRERY_TESTBED_BENCH_H
#define ORRERY_TESTBED_BENCH_H

#include "sim/types.h"

enum bench_unit {
    BENCH_EVENTS_A_SECOND,
    BENCH_MILLIONS_A_SECOND, /* instructions, or iterations of string instructions */
    BENCH_CPU_SECONDS,
    BENCH_CPU_MILLISECONDS,
    BENCH_MIB,
    BENCH_BUSY_PERCENT,
    BENCH_OVERHEAD_MILLISECONDS,
    BENCH_FACTOR,
};

struct bench_row {
    const char *name;
    const char *meaning;
    enum bench_unit unit; /* of the value */
    double
        reach; /* what the value should come to: at least for events a second and percents, at most for all others */
    const char *distribution; /* of queue-*; NULL for all others */
    uint32_t
        pending; /* of queue-*; of cluster-seeds and stack-*-plan: how many; of servers-*: whether a plan fails; of cpu-* and linux-*: which phases (tools/bench/bench_cpu.h), or how many processors */
};

struct bench_options {
    const char *program; /* this program's file; for startup */
    const char *folder;  /* where the scenarios of the rows are */
    const char *version;
    uint32_t runs; /* 1 or more */
};

struct bench_result {
    double cpu_s;
    double value;
    double yardstick_s;
    double reach_here; /* the budget of the row on this machine (B4) */
    uint64_t peak_rss_bytes;
    uint64_t start_rss_bytes; /* of stack-*-up: the highest of its samples */
    uint64_t run_hash;
    sim_time simulated_ns;
    int status;    /* exit status as of `orrery run`: 0 where all held */
    char why[256]; /* where it is not 0 */
};

const struct bench_row *bench_rows(uint32_t *count);
/* By name, or NULL. */
const struct bench_row *bench_row_find(const char *name);
/* What it needs beside the scenarios' folder is there. */
bool bench_possible(const struct bench_row *row, const char *folder);
const char *bench_unit_name(enum bench_unit unit);
/* How much of a budget a value uses: at most 1 if it is within it. */
double bench_ratio(enum bench_unit unit, double value, double reach);

/* Measures; blocks until all is done. Diagnostics of a scenario go to standard error. */
void bench_measure(const struct bench_row *row, const struct bench_options *options,
                   struct bench_result *result);
/* Turns the result of the row `before` into that of `row`, if the same runs measure both. Otherwise
 * returns false. `before` may be NULL. */
bool bench_reuse(const struct bench_row *row, const struct bench_row *before,
                 struct bench_result *result);

#endif
