/* scenarios/guests/agent/faults.h - the faults that act within a guest: of its clock, and a full disk. */
#ifndef ORRERY_GUESTS_AGENT_FAULTS_H
#define ORRERY_GUESTS_AGENT_FAULTS_H

#include "scenarios/guests/agent/services.h"

/* From the bytes of a struct agent_faults. */
void faults_set(const char *bytes);
/* Does what is due, and returns when there is more, in milliseconds. */
int64_t faults_go_on(int64_t now);

#endif
