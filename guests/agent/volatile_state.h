/* guests/agent/volatile_state.h - removes what a container has kept in memory, before it starts again.
 *
 * Docker gives each start of a container new tmpfs mounts and a new IPC namespace. Here these last
 * until the guest stops, because checks and jobs share them, so their content is removed instead. */
#ifndef ORRERY_GUESTS_AGENT_VOLATILE_STATE_H
#define ORRERY_GUESTS_AGENT_VOLATILE_STATE_H

/* Empties the AGENT_VOLATILE folders among a service's settings, and removes its System V IPC objects.
 * What is mounted inside those folders stays. It does nothing for a service without such folders. */
void volatile_state_remove(const char *settings);

#endif
