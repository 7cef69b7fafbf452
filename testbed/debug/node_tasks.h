/* testbed/debug/node_tasks.h - the tasks of node software in this process, as a list or as GDB's threads.
 *
 *  N1. Looking at a task's stack overwrites what it would go on with. The run must not go on afterwards.
 *  N2. Stacks are known only where the host is x86-64. */
#ifndef ORRERY_TESTBED_NODE_TASKS_H
#define ORRERY_TESTBED_NODE_TASKS_H

#include "testbed/debug/gdb_server.h"
#include "testbed/run/run.h"

struct node_tasks_options {
    struct run *run;
    const char *machine;       /* NULL: all, or the one whose task has failed */
    struct gdb_server *server; /* NULL: the list is printed */
};

/* Whether a machine of that name has node software. */
bool node_tasks_has_machine(struct run *run, const char *name);
/* After node_tasks_catch: lists them, or serves GDB until it leaves. False, and why, if there is nothing to look at. */
SIM_CHECKED bool node_tasks_show(const struct node_tasks_options *options, struct report_text *why);
/* From now on a failed assertion, or a crash of a user's service, shows them and ends the process. Borrows the options. */
void node_tasks_catch(const struct node_tasks_options *options);

#endif
