/* cli/script/scratch.h - a temporary folder. */
#ifndef ORRERY_CLI_SCRATCH_H
#define ORRERY_CLI_SCRATCH_H

#include "words/arena.h"

/* Makes one in TMPDIR and returns its absolute path; NULL after a message. */
SIM_CHECKED const char *scratch_new(struct arena *arena);
/* With all that is in it. It follows no link. */
void scratch_remove(const char *folder);

#endif
