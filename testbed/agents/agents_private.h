/* testbed/agents/agents_private.h - shared by the files of this folder.
 *
 *     agents.c           calls, orders and jobs       agent_messages.c     JSON, and assertions
 *     agent_settings.c   what a guest is told         agent_operations.c   operations of clients
 *     agent_faults.c     its clock and its disks      agent_output.c       bytes become lines
 *     guest_calls.c      its calls and threads        linux_*.c            what its kernel knows of them */
#ifndef ORRERY_TESTBED_AGENTS_PRIVATE_H
#define ORRERY_TESTBED_AGENTS_PRIVATE_H

#include "san/disk/disk_request.h"
#include "testbed/agents/agents.h"
#include "testbed/language/scenario_images.h"
#include "testbed/language/scenario_vms.h"

#include <stdio.h>

struct agent_service {
    uint32_t holds;
    bool is_told; /* of its holds */
    bool waits;   /* for other services, before its first start */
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
    uint32_t reached[SCENARIO_HAS_FINISHED + 1]; /* a bit for each service, in any boot */
    struct agent_job *jobs;                      /* that wait or run, the oldest first */
    uint32_t next_job;
    uint32_t cancelled[AGENT_JOBS_MAX], cancelled_count;
    uint64_t randoms;
    struct agent_faults faults;
    bool has_new_faults; /* that it has not been told */
    struct agents_disk_faults disk_faults;
    uint64_t disk_requests;
    bool has_disk_error, is_damaged; /* since its boot; ever */
    uint32_t met_full_disk;          /* a bit for each service, since its start */
    uint32_t disk_trouble;           /* as last recorded */
    bool is_booting;
    bool has_orders;           /* since it was rung, it has not asked for one in vain */
    struct agent_tap *inside;  /* or NULL */
    const struct x86_tap *tap; /* NULL until somebody needs it */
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

void agent_ring(struct agents *agents, uint32_t vm);
/* A1. `what` follows "wrote". */
void agent_refuse(struct agent *agent, const char *what);
/* A2 */
void agent_close(struct agent *agent, const char *what);

/* As struct pc_channel has them. */
bool agent_disk_refuses(struct agent *agent, enum disk_op op);
void agent_disk_asked(struct agent *agent, enum disk_op op);
void agent_disk_failed(struct agent *agent, uint64_t cause);
/* A service starts; SIM_NONE: the guest boots. */
void agent_heal_disk(struct agent *agent, uint32_t service);

/* A member that is a text, or "". */
const char *agent_text_of(const struct json_t *object, const char *key);
/* The index of a word, or `count`. */
uint32_t agent_word_among(const char *word, const char *const *words, uint32_t count);
void agent_hear_operation(struct agent *agent, const struct json_t *message);
/* A1. The history that it was meant for has a hole. */
void agent_refuse_operation(struct agent *agent, const char *what);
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

/* As one word of sh. */
void agent_print_quoted(FILE *out, const char *text);
/* The text for packaging/image/init.sh. */
void agent_print_settings(const struct agent *agent, const struct vm_spec *spec, FILE *out);
/* The texts of AGENT_ADD. */
void agent_print_service(const struct agent *agent, const struct vm_spec *spec, uint32_t service,
                         FILE *out);

#endif
