/* testbed/agents/guest_modules.h - notices the kernel modules that a guest asks for in vain.
 *
 * It only reads. The kernel of an image without `modules` has no modprobe to start, so its own
 * requests are not seen. */
#ifndef ORRERY_TESTBED_GUEST_MODULES_H
#define ORRERY_TESTBED_GUEST_MODULES_H

struct agent;
struct x86_thread;

/* Looks at a system call, which may be the exit of a modprobe that has failed. */
void guest_modules_see_call(struct agent *agent, const struct x86_thread *on);
/* Looks at a line of output, which may be a complaint about a module. */
void guest_modules_hear_line(struct agent *agent, const char *line);

#endif
