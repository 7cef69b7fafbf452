/* scenarios/guests/agent/resume.h - the point at which a boot is saved, and from which each VM goes on (vm/pc/saved_boot.h). */
#ifndef ORRERY_GUESTS_AGENT_RESUME_H
#define ORRERY_GUESTS_AGENT_RESUME_H

/* Returns in a VM. If that was resumed, Linux has been given its time, and random numbers of its own. */
void resume_await(void);

#endif
