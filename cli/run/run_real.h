/* cli/run/run_real.h - the options of `orrery run` for real processes. */
#ifndef ORRERY_CLI_RUN_REAL_H
#define ORRERY_CLI_RUN_REAL_H

#include "cli/base/real_arguments.h"

/* Start with {0}. */
struct run_real {
    struct real_arguments arguments;
    bool compares;
    struct run *simulated; /* what it is compared with */
};

/* Its input is a struct run_real. */
extern const struct argp run_real_parser;

/* Makes these the options of a real run, after the simulated one of --compare. False and a message. */
SIM_CHECKED bool run_real_prepare(struct run_real *real, struct run_options *options);
/* Prints the table of --compare, if that was given. False where writing failed. */
bool run_real_compare(const struct run_real *real, const struct run_result *result);
/* That of the run; where it has passed and the simulated one has not, that of the latter. */
int run_real_status(const struct run_real *real, const struct run_result *result);
void run_real_close(struct run_real *real);

#endif
