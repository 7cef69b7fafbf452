/* testbed/agents/agents_private.h - shared by the files of this folder.
 *
 *     agents.c           calls, orders and jobs       agent_messages.c   JSON: assertions and operations
 *     agent_settings.c   what a guest is told         agent_output.c     bytes become lines */
#ifndef ORRERY_TESTBED_AGENTS_PRIVATE_H
#define ORRERY_TESTBED_AGENTS_PRIVATE_H

#include "testbed/agents/agents.h"
#include "testbed/language/scenario_images.h"
#include "testbed/language/scenario_vms.h"

#include <stdio.h>

struct agent_service {
    uint32_t holds;
    bool is_told; /* of its holds */
    struct agent_line log, probe;
    char probed[RECORD_TEXT_MAX + 1]; /* the last line of its present probe */
    uint64_t probed_before;           /* a digest of the last one that was recorded */
};

/* Of one VM, or of a test copy. */
struct agent {
    struct agents *all;
    struct agent *next;
    const struct scenario_vm *vm;
    uint32_t origin, collector;
    bool rings, is_paused;
    uint32_t added; /* services that this boot knows */
    struct agent_service *services;
    struct agent_job *jobs; /* that wait or run, the oldest first */
    uint32_t next_job;
    uint32_t cancelled[AGENT_JOBS_MAX], cancelled_count;
    uint64_t randoms;
    /* A2 */
    uint64_t lines, messages, bytes, refusals;
    bool is_closed;
    struct json_t *assertions; /* by what they say: the ways in which each has been recorded */
};

struct agents {
    const struct scenario *scenario;
    struct recorder *recorder;
    struct vm_world *vms;
    struct arena arena;
    uint32_t record_base;
    struct agent *first;
    struct agent **of_vm;
    char *buffer; /* of CHANNEL_BYTES_MAX and a zero, for one call */
};

/* A1. `what` follows "wrote". */
void agent_refuse(struct agent *agent, const char *what);
/* A2 */
void agent_close(struct agent *agent, const char *what);

void agent_hear_message(struct agent *agent, const char *bytes, size_t length);
/* A1, for a message that begins with these bytes. It may have been an assertion, or an operation. */
void agent_drop_message(struct agent *agent, const char *bytes, size_t length, const char *what);

/* Copies a text as it can be shown: valid UTF-8, without control functions. */
const char *agent_clean(const char *bytes, size_t length, char out[RECORD_TEXT_MAX + 1]);
/* Adds bytes to a line, and takes them from `*bytes`. True if that has completed one, which is then in `out`. */
bool agent_next_line(struct agent_line *line, const char **bytes, const char *end,
                     char out[RECORD_TEXT_MAX + 1]);
/* Records the lines that these bytes complete; `service` is -1 for a job. NULL ends the last line. */
void agent_log(struct agent *agent, uint32_t origin, int64_t service, struct agent_line *line,
               const char *bytes, size_t length);

/* The text for packaging/image/init.sh. */
void agent_print_settings(const struct agent *agent, const struct vm_spec *spec, FILE *out);
/* The texts of AGENT_ADD. */
void agent_print_service(const struct agent *agent, const struct vm_spec *spec, uint32_t service,
                         FILE *out);

#endif
