/* tools/bench/bench_yardstick.h - a fixed piece of work that measures how fast this machine is
 * now.
 *
 * It uses no other code of Orrery and is always compiled with -O2, so that a slower Orrery cannot
 * pass for a slower machine. Any change to it needs a new BENCH_YARDSTICK_REFERENCE_S.
 *
 * Other work on the same core slows the yardstick and Orrery down by the same factor, which is
 * about a third more than for netfloor. */
#ifndef ORRERY_TOOLS_BENCH_YARDSTICK_H
#define ORRERY_TOOLS_BENCH_YARDSTICK_H

/* The yardstick's time on the machine for which the budgets are set;
 * docs/internals/benchmarks.md describes the calibration. */
#define BENCH_YARDSTICK_REFERENCE_S 0.0163

/* Does the work once, and returns its CPU seconds. */
double bench_yardstick_s(void);

#endif
