/* testbed/fuzz/trials/booted.h - a world whose guests have booted, parked in the campaign's own process.
 *
 * Every trial is a fork of that process, and so has the run without paying for the boots. A crash here ends
 * the campaign. So beyond the boots, only what has passed in a child before may be run here.
 *
 *  B1. While a runner has such a run, all its variants are that sketch with other injected items
 *      and another end. One that cannot branch from it starts at time 0. */
#ifndef ORRERY_TESTBED_BOOTED_H
#define ORRERY_TESTBED_BOOTED_H

#include "testbed/fuzz/trials/trial.h"

/* In a child: what a run without faults shows. */
struct servers_window booted_window(const struct run_result *result);

/* Blocks. Parks the sketch where its guests have become ready or its first item has begun, unless it has a user's
 * own node software. Returns the CPU seconds that this took. */
double booted_boot(struct trial_runner *runner, struct sketch *sketch);
/* Blocks. Parks the sketch without its injected items just before `time`. A run that the runner
 * has already is of the same sketch, and goes on if it has not passed that time. */
void booted_park(struct trial_runner *runner, struct sketch *sketch, sim_time time);
void booted_close(struct trial_runner *runner);

#endif
