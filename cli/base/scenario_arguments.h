/* cli/base/scenario_arguments.h - the options that change a scenario: --seed, --set, --scale. */
#ifndef ORRERY_CLI_SCENARIO_ARGUMENTS_H
#define ORRERY_CLI_SCENARIO_ARGUMENTS_H

#include "cli/base/command_line.h"

/* The parsed options. Initialize the struct with {0}. After parsing, `set` also contains the
 * assignments for the seed and the scale. */
struct scenario_arguments {
    const char **set; /* The assignments, each "PATH=VALUE", in order. */
    uint32_t set_count;
    char seed[32]; /* "seed=N", or "" without --seed. */
    struct command_line_scale scale;
};

/* An argp child parser whose input is a struct scenario_arguments. Its options are in group 1. */
extern const struct argp scenario_arguments_parser;
/* The same, with the help of sessions and scripts. */
extern const struct argp scenario_arguments_session_parser;

/* Appends a "PATH=VALUE" assignment to `set`. The string is borrowed. */
void scenario_arguments_add(struct scenario_arguments *arguments, const char *assignment);
void scenario_arguments_close(struct scenario_arguments *arguments);

#endif
