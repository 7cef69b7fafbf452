/* scenarios/guests/agent/children.h - the commands that the agent runs, and their output. */
#ifndef ORRERY_GUESTS_AGENT_CHILDREN_H
#define ORRERY_GUESTS_AGENT_CHILDREN_H

#include "scenarios/guests/agent/channel.h"
#include "scenarios/guests/agent/process.h"

#define CHILDREN_MAX (AGENT_JOBS_MAX + (2 * AGENT_SERVICES_MAX))

struct child {
    int pid;                  /* 0: the slot is free */
    int pipes[2];             /* of its standard output and error, or -1 */
    enum channel_call output; /* CHANNEL_LOG, CHANNEL_PROBE, or CHANNEL_OUTPUT of a job */
    uint32_t number;          /* of its service or job */
};
extern struct child children[CHILDREN_MAX];

/* Runs it in a session of its own; a service in its control group. NULL if it cannot. */
struct child *child_start(enum channel_call output, uint32_t number, const struct process *process);
/* Passes on what one of its pipes holds now. False if that was nothing. */
bool child_drain(struct child *child, uint32_t pipe);
/* It has ended: passes on the rest, and frees the slot. */
void child_close(struct child *child);
void child_kill(const struct child *child);
/* Writes to a file of a service's control group, which holds all its processes. */
void control_group_set(uint32_t service, const char *file, const char *value);

#endif
