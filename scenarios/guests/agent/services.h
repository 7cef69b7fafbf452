/* scenarios/guests/agent/services.h - keeps the services of a guest running. Times are milliseconds.
 *
 *     added ──► setup ──► run ──► `ready` until it succeeds
 *                          ▲ └── ended ── a pause that grows while it keeps ending at once
 *                          └──────────────┘ */
#ifndef ORRERY_GUESTS_AGENT_SERVICES_H
#define ORRERY_GUESTS_AGENT_SERVICES_H

#include "scenarios/guests/agent/children.h"

#define SERVICES_NEVER INT64_MAX

/* `texts` are those of AGENT_ADD, and are copied. */
void service_add(uint32_t number, const char *texts);
void service_hold(uint32_t number, uint32_t holds);
/* A child with CHANNEL_LOG or CHANNEL_PROBE has ended. */
void service_hear(enum channel_call output, uint32_t number, uint32_t status, int64_t now);
/* Does what is due, and returns when there is more. */
int64_t services_go_on(int64_t now);
/* None starts any more. Returns whether any still runs. */
bool services_end(void);

#endif
