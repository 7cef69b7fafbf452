/* testbed/real/tools.h - starts the programs of the system that a real run uses. */
#ifndef ORRERY_TESTBED_REAL_TOOLS_H
#define ORRERY_TESTBED_REAL_TOOLS_H

#include "sim/types.h"

#include <sys/types.h>

/* The external programs. ip, tc and nft read their commands from standard input. */
enum tool { TOOL_IP, TOOL_TC, TOOL_NFT, TOOL_PING, TOOL_TGTD, TOOL_TGTADM };

/* Returns whether the tool is installed. If not, `why` names the package that has it. */
SIM_CHECKED bool tool_is_there(enum tool tool, char *why, size_t capacity);
/* Starts the tool, and returns its process id or -1. `arguments` ends with NULL. `input` may be
 * -1; `output` receives both standard output and standard error. */
pid_t tool_start(enum tool tool, const char *const *arguments, int input, int output);
/* Starts the tool like tool_start and waits for it. Returns whether it succeeded. */
bool tool_run(enum tool tool, const char *const *arguments, int input, int output);
/* Runs ip, tc or nft on the commands in `input`. Returns whether it succeeded. */
bool tool_run_script(enum tool tool, int input, int output);
const char *tool_name(enum tool tool);

#endif
