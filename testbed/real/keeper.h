/* testbed/real/keeper.h - process 1 of the run's namespaces: it starts and signals the machines,
 * and runs tools among them. The supervisor itself stays outside, and asks it.
 *
 *  K1. The keeper dies with the supervisor, however that ends. The kernel then kills all other
 *      processes of its namespace, and the networks and mounts go with the last of them.
 *  K2. Each machine has a network namespace; the keeper's own holds the switches. No interface
 *      leads out of them.
 *  K3. Its working directory is the run's folder: real_options.keep, or one in memory. */
#ifndef ORRERY_TESTBED_REAL_KEEPER_H
#define ORRERY_TESTBED_REAL_KEEPER_H

#include "testbed/real/plan.h"
#include "testbed/real/tools.h"

#define KEEPER_SWITCHES PLAN_MACHINES_MAX /* in place of a machine: the keeper's namespace */

struct keeper {
    const struct plan *plan;
    pid_t gate;         /* its parent, which made the namespaces */
    int socket;         /* for requests and answers */
    int script, output; /* files in memory, for tools */
    int folder;         /* K3 */
};

/* False and a message; then there is nothing to close. */
SIM_CHECKED bool keeper_open(struct keeper *keeper, const struct plan *plan, char *why,
                             size_t capacity);
/* Returns when all processes are gone. */
void keeper_close(struct keeper *keeper);

/* `options` are of enum boot_option. */
void keeper_start(struct keeper *keeper, uint32_t machine, int options);
/* SIGSTOP, SIGCONT or SIGKILL; returns when it has had its effect. */
void keeper_signal(struct keeper *keeper, uint32_t machine, int number);
/* Switches the port of a link on or off; its NIC sees that as its carrier. */
void keeper_set_port(struct keeper *keeper, uint32_t link, bool up);

/* Adds to the commands for the next keeper_run. */
__attribute__((format(printf, 2, 3))) void keeper_write(struct keeper *keeper, const char *format,
                                                        ...);
/* Runs them, if there are any, in the namespace of a machine. False and the tool's own words. */
SIM_CHECKED bool keeper_run(struct keeper *keeper, uint32_t machine, enum tool tool, char *why,
                            size_t capacity);

#endif
