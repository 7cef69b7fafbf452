/* testbed/real/keeper.h - the keeper, process 1 of the run's namespaces. It starts and signals
 * the machines, and runs tools in their namespaces. The supervisor stays outside and sends it
 * requests.
 *
 *  K1. The keeper dies with the supervisor, however the supervisor ends. Linux then kills all
 *      other processes of the keeper's namespace, and the networks and mounts disappear with the
 *      last of them.
 *  K2. Each machine has a network namespace; the keeper's own holds the switches. No interface
 *      leads out of them.
 *  K3. The keeper's working directory is the run's folder: real_options.keep, or a folder in
 *      memory. */
#ifndef ORRERY_TESTBED_REAL_KEEPER_H
#define ORRERY_TESTBED_REAL_KEEPER_H

#include "testbed/real/plan.h"
#include "testbed/real/tools.h"

/* Passed instead of a machine number to mean the keeper's own namespace. */
#define KEEPER_SWITCHES PLAN_MACHINES_MAX

struct keeper {
    const struct plan *plan;
    pid_t gate;         /* The keeper's parent process, which created the namespaces. */
    int socket;         /* The socket for requests and answers. */
    int script, output; /* In-memory files for a tool's input and output. */
    int folder;         /* A descriptor of the run's folder (K3). */
};

/* Creates the namespaces and starts the keeper. On failure it returns false, with the reason in
 * `why`, and leaves nothing to close. */
SIM_CHECKED bool keeper_open(struct keeper *keeper, const struct plan *plan, char *why,
                             size_t capacity);
/* Ends the keeper, and waits until all its processes are gone. */
void keeper_close(struct keeper *keeper);

/* Starts the process of a machine. `options` is a bit set of enum boot_option. */
void keeper_start(struct keeper *keeper, uint32_t machine, int options);
/* Sends SIGSTOP, SIGCONT or SIGKILL to a machine, and waits until the signal has taken effect. */
void keeper_signal(struct keeper *keeper, uint32_t machine, int number);
/* Switches the port of a link on or off; its NIC sees that as its carrier. */
void keeper_set_port(struct keeper *keeper, uint32_t link, bool up);

/* Appends formatted text to the script for the next keeper_run. */
__attribute__((format(printf, 2, 3))) void keeper_write(struct keeper *keeper, const char *format,
                                                        ...);
/* Runs the script, if it is not empty, with `tool` in the namespace of a machine. On failure it
 * returns false, with the tool's own message in `why`. */
SIM_CHECKED bool keeper_run(struct keeper *keeper, uint32_t machine, enum tool tool, char *why,
                            size_t capacity);

#endif
