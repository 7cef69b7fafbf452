/* testbed/judge/judge_services.h - what is known of the software in guests: boots, services,
 * assertions, and the commands of actions. Texts are never NULL. */
#ifndef ORRERY_TESTBED_JUDGE_SERVICES_H
#define ORRERY_TESTBED_JUDGE_SERVICES_H

#include "scenarios/guests/agent/wire.h"
#include "testbed/judge/judge.h"
#include "testbed/language/guest_records.h"

#define JUDGE_LAST_LINES 3U

/* Line n is at n modulo their number. Empty lines are left out. */
struct judge_lines {
    char lines[JUDGE_LAST_LINES][RECORD_TEXT_MAX + 1];
    uint64_t count;
};

struct judge_service {
    enum agent_state state; /* AGENT_STATES: it has not started in this boot */
    bool was_ready;         /* ever */
    bool has_finished;      /* its state is AGENT_READY then */
    int64_t status;         /* of its last end, or of its setup */
    uint32_t ends;          /* by itself */
    sim_time ended_at, ready_until;
    sim_time longest_return_ns; /* from when it or its VM stopped until it was ready again */
    struct judge_lines output;
    struct judge_lines last_words; /* its output when it last ended by itself */
    char probe[RECORD_TEXT_MAX + 1];
    int64_t probe_status; /* 0: `ready` has not failed since the last start */
};

struct judge_inside {
    char digest[24];   /* of the image; empty before its first boot */
    sim_time boots_at; /* the last time */
    bool is_booted;
    sim_time
        first_ready_at; /* when it first had booted, or a service last became ready for the first time */
    struct judge_service *services;
    bool has_disk_trouble;
    bool has_clock;
    sim_time first_clock; /* its offset after the first boot */
    uint32_t refusals;
    char refused[RECORD_TEXT_MAX + 1]; /* the first */
};

/* What a guest or one of its services did. */
struct judge_happening {
    const struct judge_happening *before;
    sim_time at;
    uint32_t vm, service; /* SIM_NONE: the guest itself */
    bool is_output;
    const char *text;
};

struct judge_command {
    bool has_exited;
    struct guest_exit_fields exit;
    struct judge_lines output;
};

/* An assertion, over all guests. */
struct judge_assertion {
    struct judge_assertion *next, *in_bucket;
    enum guest_assertion kind;
    const char *message;
    const char *details; /* of its first failure */
    const char *met_in;  /* the VM in which it was first met */
    sim_time met_at;
    bool is_hit, is_met, has_failed;
};

const struct judge_inside *judge_inside(const struct judge *judge, uint32_t vm);
/* NULL if the item has run no command that said anything. */
const struct judge_command *judge_command(const struct judge *judge, uint32_t item);
/* In the order in which they became known. */
const struct judge_assertion *judge_assertions(const struct judge *judge);
/* The latest, or NULL. */
const struct judge_happening *judge_happenings(const struct judge *judge);
/* It has booted, is not off, and all its services are ready. */
bool judge_is_ready(const struct judge *judge, uint32_t vm);

#endif
