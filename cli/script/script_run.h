/* cli/script/script_run.h - one run of a PowerShell script against a scenario.
 *
 *     script_run ──┬── orrery session ◄──┐ one socket: first the script's requests,
 *                  └── pwsh ─────────────┘ then ours, for the aftermath and the report
 *
 * The modules in powershell/ learn the rest from the variables ORRERY_SCRIPT_*. They leave what the
 * script needed, and the error that ended it, in a file of notes. */
#ifndef ORRERY_CLI_SCRIPT_RUN_H
#define ORRERY_CLI_SCRIPT_RUN_H

#include "cli/session/session.h"

#include <limits.h>

#define SCRIPT_LIMIT_NS  (SIM_S * 8 * 3600)
#define SCRIPT_REBOOT_NS (180 * SIM_S)

struct script_options {
    const char *name; /* as it was given */
    const char *computer, *drive, *start;
    sim_time limit_ns, reboot_ns;
    bool runs_to_end;                      /* at least to the fixed end of the scenario */
    char **arguments;                      /* the script's own; the list ends with NULL */
    char path[PATH_MAX], runner[PATH_MAX]; /* set by script_find */
};

/* A child whose input is a struct script_options, in group 2. It sets the defaults. */
extern const struct argp script_parser;

/* Finds the script and Orrery's modules. False after a message. */
SIM_CHECKED bool script_find(struct script_options *script);
/* Prints the script's output and the report, and returns the exit status. SIGINT, SIGTERM and SIGHUP
 * end the script; the report still follows. */
int script_run(const struct script_options *script, const struct session_arguments *session);

#endif
