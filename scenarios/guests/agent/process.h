/* scenarios/guests/agent/process.h - gives a new process its user, environment and folder, and runs its program.
 *
 * Settings are those of wire.h. A service's own come before those of the image.
 *
 * Spec: OCI Image Format, "Conversion to OCI Runtime Configuration". */
#ifndef ORRERY_GUESTS_AGENT_PROCESS_H
#define ORRERY_GUESTS_AGENT_PROCESS_H

#include "scenarios/guests/agent/system.h"
#include "scenarios/guests/agent/wire.h"

struct process {
    const char *user;
    const char *command; /* for sh; empty: a container's program, or its health check */
    const char *settings;
    int checks; /* the ID of the service whose `ready` it is, or 0 */
};

/* Reads the image's settings. `environment` has what no setting replaces. */
void process_init(char **environment);
/* The text of the first setting of that kind, or NULL. */
const char *setting_find(const char *settings, enum agent_setting kind);
bool process_image_has(enum agent_setting kind);
/* As fork(2). A container is the first process of a new namespace, which its check joins. */
int process_fork(const struct process *process);
/* In the child. `variable` is one more for its environment. */
_Noreturn void process_run(const struct process *process, const char *variable);
/* The command `entrypoint`: the image's program, in the caller's environment. */
_Noreturn void process_run_entrypoint(char **arguments);

#endif
