/* cli/script/script_run.h - one run of a PowerShell script against a scenario.
 *
 *     script_run ──┬── orrery session ◄──┐ one socket: first the script's requests,
 *                  └── pwsh ─────────────┘ then ours, for the aftermath and the report
 *
 * The modules in tools/powershell/ get their settings from the variables ORRERY_SCRIPT_*. They write
 * the unsupported features that the script used, its errors, and the differences from Windows that
 * it met to a file of notes. */
#ifndef ORRERY_CLI_SCRIPT_RUN_H
#define ORRERY_CLI_SCRIPT_RUN_H

#include "cli/session/session.h"

#include <limits.h>

#define SCRIPT_LIMIT_NS  (SIM_S * 8 * 3600)
#define SCRIPT_REBOOT_NS (180 * SIM_S)

struct script_options {
    const char *name; /* The script's name as the user gave it. */
    const char *computer, *drive, *start;
    sim_time limit_ns, reboot_ns;
    bool runs_to_end; /* The run continues at least to the scenario's fixed end. */
    char **arguments; /* The script's own arguments, ending with NULL. */
    /* The absolute paths of the script and of its launcher, set by script_find. */
    char path[PATH_MAX], runner[PATH_MAX];
};

/* An argp child parser whose input is a struct script_options, in which it sets the defaults.
 * Its options are in group 2. */
extern const struct argp script_parser;

/* Finds the script and Orrery's modules. Prints a message and returns false on failure. */
SIM_CHECKED bool script_find(struct script_options *script);
/* Runs the script, prints its output and the report, and returns the exit status. SIGINT,
 * SIGTERM and SIGHUP end the script; the report still follows. */
int script_run(const struct script_options *script, const struct session_arguments *session);

#endif
