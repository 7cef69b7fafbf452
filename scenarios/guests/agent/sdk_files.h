/* scenarios/guests/agent/sdk_files.h - hears programs that write to $ANTITHESIS_SDK_LOCAL_OUTPUT.
 *
 * The SDKs of Antithesis do that when they cannot load libvoidstar.so. They truncate the file, which
 * fails on a pipe, and write from its start. So each command gets a path of its own, and a file loses
 * its name as it is opened: the next process makes a new one. */
#ifndef ORRERY_GUESTS_AGENT_SDK_FILES_H
#define ORRERY_GUESTS_AGENT_SDK_FILES_H

#include "scenarios/guests/agent/wire.h"

#include <stddef.h>

#define SDK_FILES_FOLDER AGENT_SDK_FOLDER "/local"

/* Returns what to wait for. */
int sdk_files_open(void);
/* Says the lines that have been written since. The buffer is for its use. */
void sdk_files_hear(int events, char *buffer, size_t capacity);

#endif
