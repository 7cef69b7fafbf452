/* testbed/agents/guest_modules.h - notices the kernel modules that a guest asks for in vain.
 *
 * It only reads. In an image without modules, the agent reports the requests of the kernel. */
#ifndef ORRERY_TESTBED_GUEST_MODULES_H
#define ORRERY_TESTBED_GUEST_MODULES_H

struct agent;
struct x86_thread;

/* Looks at a system call, which may be the exit of a modprobe that has failed. */
void guest_modules_see_call(struct agent *agent, const struct x86_thread *on);
/* Takes such a report of the agent. */
void guest_modules_hear_request(struct agent *agent, const char *alias);
/* Looks at a line of output, which may be a complaint about a module. */
void guest_modules_hear_line(struct agent *agent, const char *line);

#endif
