/* cli/script/script_fuzz.h - `orrery fuzz --script`: a script drives each plan.
 *
 *     plan ──► script_run ──► the plan with the script's orders ──► run_summary_make
 *
 * The second run needs no PowerShell, and gives the fuzzer its coverage and its artifacts. */
#ifndef ORRERY_CLI_SCRIPT_FUZZ_H
#define ORRERY_CLI_SCRIPT_FUZZ_H

#include "cli/script/script_run.h"
#include "search/fuzz/trials/trial.h"

/* The options and state of --script. Initialize the struct with {0}. */
struct script_fuzz {
    struct script_options script;
    bool may_fail;
    const struct trial_runner *runner;
    const char *scratch;
    struct arena arena;
};

/* An argp child parser whose input is a struct script_fuzz. */
extern const struct argp script_fuzz_parser;

/* With --script, sets aside the arguments after `--` for the script. Returns how many arguments
 * are left for argp. */
int script_fuzz_take_arguments(struct script_fuzz *fuzz, int argc, char **argv);
/* Makes the script, if one was given, drive the runner's trials. Prints a message and returns
 * false on failure. */
SIM_CHECKED bool script_fuzz_open(struct script_fuzz *fuzz, struct trial_runner *runner);
/* Prints each unsupported feature that the script used and each note, once, and frees the state. */
void script_fuzz_close(struct script_fuzz *fuzz);

#endif
