/* testbed/agents/prepared_notes.h - carries observations from a preparation to the runs on its disks.
 *
 * They are lines of the guest's file AGENT_NOTES, each a letter and a name. The guest's next job
 * writes them, which at the latest is its shutdown, and each boot sends the file. */
#ifndef ORRERY_TESTBED_PREPARED_NOTES_H
#define ORRERY_TESTBED_PREPARED_NOTES_H

#include "records/guest_observations.h"

#include <stddef.h>

struct agent;

/* Notes an observation if this is a preparation, and if runs should know of it. */
void prepared_notes_add(struct agent *agent, enum guest_observation what, const char *name);
/* Records the observations in the file's content. */
void prepared_notes_hear(struct agent *agent, const char *bytes, size_t length);

#endif
