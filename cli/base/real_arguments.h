/* cli/base/real_arguments.h - the options for real processes: --real, --keep, --tgt. */
#ifndef ORRERY_CLI_REAL_ARGUMENTS_H
#define ORRERY_CLI_REAL_ARGUMENTS_H

#include "testbed/real/real.h"

#include <argp.h>

/* The parsed options. Initialize the struct with {0}. */
struct real_arguments {
    struct real_options options;
    const struct run_driver *driver; /* The driver for run_options, or NULL without --real. */
};

/* An argp child parser whose input is a struct real_arguments. Its options are in group 5. */
extern const struct argp real_arguments_parser;

#endif
