/* cli/run/run_real.h - the options of `orrery run` for real processes. */
#ifndef ORRERY_CLI_RUN_REAL_H
#define ORRERY_CLI_RUN_REAL_H

#include "cli/base/real_arguments.h"

/* The options and state of a real run. Initialize the struct with {0}. */
struct run_real {
    struct real_arguments arguments;
    bool compares;
    struct run *simulated; /* The simulated run for --compare, or NULL. */
};

/* An argp child parser whose input is a struct run_real. */
extern const struct argp run_real_parser;

/* Sets up `options` for a real run. With --compare, first simulates the scenario. Prints a
 * message and returns false on failure. */
SIM_CHECKED bool run_real_prepare(struct run_real *real, struct run_options *options);
/* Prints the table of --compare, if that option was given. Returns false if writing fails. */
bool run_real_compare(const struct run_real *real, const struct run_result *result);
/* Returns the real run's exit status, or the simulated run's if only the real run passed. */
int run_real_status(const struct run_real *real, const struct run_result *result);
void run_real_close(struct run_real *real);

#endif
