/* testbed/debug/doom.h - from when on a run could only fail.
 *
 * Copies of the run are made at several instants, and each gets another future of faults. An instant is doomed if all of
 * them fail as the run did. The instants are the start, both sides of the latest faults, and the failure. The time between
 * the last that is not doomed and the next is then halved repeatedly. */
#ifndef ORRERY_TESTBED_DOOM_H
#define ORRERY_TESTBED_DOOM_H

#include "testbed/run/run_input.h"

/* Prints a table of the copies, and the conclusion. False, and a message, if a run could not be made. */
SIM_CHECKED bool doom_tell(FILE *out, const struct run_input *input);

#endif
