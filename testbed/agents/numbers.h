/* testbed/agents/numbers.h - the whole numbers that a command printed, one on a line. */
#ifndef ORRERY_TESTBED_AGENTS_NUMBERS_H
#define ORRERY_TESTBED_AGENTS_NUMBERS_H

#include "testbed/agents/agents.h"

struct numbers {
    int64_t *values; /* the caller frees them */
    size_t count;
    bool are_all;                    /* it printed nothing else but blanks */
    char other[RECORD_TEXT_MAX + 1]; /* if not: the first such line, as it can be shown */
};

struct numbers numbers_printed(const struct agent_job *job);
/* Records how a job has exited, with its number if it printed just one. */
void numbers_say_exit(struct agents *agents, const struct agent_job *job);

#endif
