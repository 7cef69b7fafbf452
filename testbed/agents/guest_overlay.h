/* testbed/agents/guest_overlay.h - notices when a guest with a disk needs a plain file system, and has
 * an overlay. It only reads. */
#ifndef ORRERY_TESTBED_GUEST_OVERLAY_H
#define ORRERY_TESTBED_GUEST_OVERLAY_H

struct agent;
struct x86_thread;

/* Looks at a system call, which may mount layers or add a swap file. */
void guest_overlay_see_call(struct agent *agent, const struct x86_thread *on);
/* Looks at a line of output, which may be a complaint of exportfs. */
void guest_overlay_hear_line(struct agent *agent, const char *line);

#endif
