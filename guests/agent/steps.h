/* guests/agent/steps.h - runs the steps of packaging/image/init.sh that the agent leaves to it. */
#ifndef ORRERY_GUESTS_AGENT_STEPS_H
#define ORRERY_GUESTS_AGENT_STEPS_H

#include <stdbool.h>

/* Replaces the process with a step. `argument` may be NULL. */
void step_become(const char *step, const char *argument, char *const *variables);
/* Runs a step, and returns whether it has succeeded. `argument` may be NULL. */
bool step_run(const char *step, const char *argument);
/* Runs a command in the shell of the steps, and waits for it. */
void step_run_command(const char *command);

#endif
