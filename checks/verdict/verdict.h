/* checks/verdict/verdict.h - the results of a run or a command, and the verdict that follows.
 *
 * Each thing that a scenario or a command asks for gives one result. The exit status and every
 * output are made from that list.
 *
 *  V1. The verdict is FAIL if a required result has failed.
 *  V2. Otherwise it is UNKNOWN if a required result was not judged.
 *  V3. Otherwise it is PASS if a result that is evidence has held or is known, and else UNKNOWN.
 *      An empty list is therefore never a PASS.
 *  V4. A result that is not required changes no PASS into anything else. Such are a failed order
 *      without an expectation, and an oracle that had nothing to judge.
 *  V5. A result is plain data without pointers, so a job can hand it to its parent as bytes. */
#ifndef ORRERY_CHECKS_VERDICT_H
#define ORRERY_CHECKS_VERDICT_H

#include "base/report_text.h"

#define VERDICT_NAME_BYTES   160U
#define VERDICT_REASON_BYTES 400U

struct json_t;

enum run_verdict { RUN_PASS, RUN_FAIL, RUN_UNKNOWN };

/* What a result is about. If several required results have failed, the first kind in this order
 * gives the exit status. */
enum verdict_kind {
    VERDICT_ORACLE,
    VERDICT_EXPECTATION,
    VERDICT_SCRIPT,
    VERDICT_SERVICE,
    VERDICT_WORKLOAD,
    VERDICT_TEMPLATE,
    VERDICT_COMMAND,
    VERDICT_CHECKUP,
    VERDICT_RESOURCE,
    VERDICT_ORDER,
    VERDICT_FAULT,
    VERDICT_TRAFFIC,
    VERDICT_EVENT, /* Any other item of the timeline. */
    VERDICT_RUN,   /* A run reaches its end. For `orrery test`, a whole run. */
    VERDICT_FINDING,
    VERDICT_PLAN,
    VERDICT_SEARCH,
    VERDICT_SHARD,
    VERDICT_CAVEAT, /* checks/verdict/caveat.h */
    VERDICT_KINDS
};

enum verdict_state {
    VERDICT_HELD,
    VERDICT_FAILED,
    VERDICT_KNOWN, /* It failed, and a baseline has the failure. */
    VERDICT_NOT_JUDGED,
    VERDICT_STATES
};

struct verdict_result {
    enum verdict_kind kind;
    enum verdict_state state;
    bool is_required; /* The verdict is PASS only if this result has held or is known (V1, V2). */
    bool is_evidence; /* A PASS may rest on this result (V3). */
    uint64_t seen;    /* How many checks, answers, operations or plans the state rests on. */
    char name[VERDICT_NAME_BYTES];
    /* Why the result has not held, as a clause about it. It may be empty if the result has held. */
    char reason[VERDICT_REASON_BYTES];
};

/* A zeroed struct is an empty list. */
struct verdict_list {
    struct verdict_result *items;
    uint32_t count, capacity;
};

/* Appends a copy of `result` with this name and reason. Texts that are too long are cut between two
 * characters. */
void verdict_add(struct verdict_list *list, struct verdict_result result, const char *name,
                 const char *reason);
/* Frees the results, and leaves an empty list. */
void verdict_list_close(struct verdict_list *list);

enum run_verdict verdict_of(const struct verdict_list *list);
/* Returns whether the result keeps the verdict from being PASS (V1, V2). */
bool verdict_is_obstacle(const struct verdict_result *result);
/* Returns the result that decides a FAIL or an UNKNOWN, or NULL if there is no obstacle. */
const struct verdict_result *verdict_decider(const struct verdict_list *list);
/* Returns 0 for PASS, 4 for UNKNOWN, 5 if an oracle has failed, and 1 for any other FAIL. */
int verdict_exit_status(const struct verdict_list *list);

/* The words of kinds and states in all outputs, such as "oracle" and "not-judged". Each list ends
 * with NULL. */
extern const char *const verdict_kind_words[VERDICT_KINDS + 1];
extern const char *const verdict_state_words[VERDICT_STATES + 1];

/* Appends a sentence such as "the service store of db1 was not judged: it never started". */
void verdict_describe(struct report_text *text, const struct verdict_result *result);

/* Returns the list as a new JSON array, which documents store under the key `results`. */
struct json_t *verdict_list_json(const struct verdict_list *list);
/* Appends the results of such an array. Returns false if it has another form. */
SIM_CHECKED bool verdict_list_read(struct verdict_list *list, const struct json_t *array);

#endif
