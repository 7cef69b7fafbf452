/* records/results.c - a row for each cause. */
#include "records/results.h"

#include <string.h>

const char *const outcome_words[] = {"succeeded", "failed",    "refused",
                                     "in-doubt",  "cancelled", NULL};
const char *const cause_class_words[] = {"none",   "fault",     "rival-order", "no-room",
                                         "damage", "own-limit", "bad-request", NULL};

/* clang-format off */
#define CAUSE_LIST(ROW)                                                                            \
    ROW(NONE, "none", NONE, false,                                                                 \
        "It succeeded.")                                                                           \
    ROW(UNSPECIFIED, "unspecified", NONE, false,                                                   \
        "Whoever ended it named no cause.")                                                        \
    ROW(TIMEOUT, "timeout", FAULT, true,                                                           \
        "A node did not answer in time.")                                                          \
    ROW(STORAGE_TIMEOUT, "storage-timeout", FAULT, true,                                           \
        "The storage did not answer in time.")                                                     \
    ROW(CONNECTION_LOST, "connection-lost", FAULT, true,                                           \
        "A connection was refused, reset or closed.")                                              \
    ROW(IO_ERROR, "io-error", FAULT, true,                                                         \
        "A disk, or a node's store, reported an error.")                                           \
    ROW(BAD_DATA, "bad-data", FAULT, true,                                                         \
        "A message or an answer was garbled or out of order.")                                     \
    ROW(NODE_LOST, "node-lost", FAULT, true,                                                       \
        "A node lost power, or was removed from its cluster, during the order.")                   \
    ROW(NOT_FENCED, "not-fenced", FAULT, true,                                                     \
        "A silent node could not be fenced.")                                                      \
    ROW(INTERRUPTED, "interrupted", FAULT, true,                                                   \
        "This order or an earlier one was interrupted, and is not settled.")                       \
    ROW(NODE_DOWN, "node-down", FAULT, false,                                                      \
        "A node that it needs is off, hangs, or lacks a service.")                                 \
    ROW(NO_QUORUM, "no-quorum", FAULT, false,                                                      \
        "The cluster did not confirm it.")                                                         \
    ROW(UNREACHABLE, "unreachable", FAULT, false,                                                  \
        "Another node or site is out of reach.")                                                   \
    ROW(STORAGE_OFFLINE, "storage-offline", FAULT, false,                                          \
        "A volume, a LUN or a journal cannot be used now.")                                        \
    ROW(STALLED, "stalled", FAULT, false,                                                          \
        "A step made no progress, or a peer gave it up.")                                          \
    ROW(VM_LOST, "vm-lost", FAULT, false,                                                          \
        "The VM stopped, or left its node, during the order.")                                     \
    ROW(GUEST, "guest", FAULT, false,                                                              \
        "The guest did not do its part.")                                                          \
    ROW(BUSY, "busy", RIVAL, true,                                                                 \
        "Another operation is under way.")                                                         \
    ROW(SWITCHED_OFF, "switched-off", RIVAL, true,                                                 \
        "The VM was switched off during the order.")                                               \
    ROW(OVERTAKEN, "overtaken", RIVAL, false,                                                      \
        "Another order, or the cluster, decided otherwise.")                                       \
    ROW(CANCELLED, "cancelled", RIVAL, false,                                                      \
        "An administrator cancelled it, or gave it up.")                                           \
    ROW(IN_USE, "in-use", RIVAL, false,                                                            \
        "Another VM or node holds a file, a LUN or a name.")                                       \
    ROW(NO_MEMORY, "no-memory", ROOM, false,                                                       \
        "A node lacks memory.")                                                                    \
    ROW(NO_SPACE, "no-space", ROOM, false,                                                         \
        "A disk or a volume is full.")                                                             \
    ROW(NO_TARGET, "no-target", ROOM, false,                                                       \
        "No node is suitable.")                                                                    \
    ROW(DAMAGED, "damaged", DAMAGE, false,                                                         \
        "Stored data are damaged.")                                                                \
    ROW(INCOMPLETE, "incomplete", DAMAGE, false,                                                   \
        "A copy lacks files or data.")                                                             \
    ROW(TIME_LIMIT, "time-limit", LIMIT, false,                                                    \
        "Its own time limit passed.")                                                              \
    ROW(NO_CONVERGENCE, "no-convergence", LIMIT, false,                                            \
        "Its migration policy gave up.")                                                           \
    ROW(LIMIT, "limit", LIMIT, false,                                                              \
        "A configured or built-in maximum was reached.")                                           \
    ROW(WRONG_STATE, "wrong-state", REQUEST, false,                                                \
        "Its subject is in a state that does not allow it.")                                       \
    ROW(NOT_FOUND, "not-found", REQUEST, false,                                                    \
        "What it names does not exist.")                                                           \
    ROW(INCOMPATIBLE, "incompatible", REQUEST, false,                                              \
        "The configuration or the hardware does not allow it.")                                    \
    ROW(DEPENDENCY, "dependency", REQUEST, false,                                                  \
        "Another VM has to run, or to move along.")                                                \
    ROW(NO_REDUNDANCY, "no-redundancy", REQUEST, false,                                            \
        "The cluster would lose its quorum, or a volume its last copy.")
/* clang-format on */

#define AS_WORD(cause, word, ...) [CAUSE_##cause] = (word),
const char *const cause_words[CAUSES + 1] = {CAUSE_LIST(AS_WORD)};

#define AS_ROW(cause, word, class, ...) [CAUSE_##cause] = {CLASS_##class, __VA_ARGS__},
const struct cause_row cause_rows[CAUSES] = {CAUSE_LIST(AS_ROW)};

struct result result_with(enum order_outcome outcome, uint32_t cause, const char *sentence)
{
    if (outcome == OUTCOME_SUCCEEDED) {
        cause = CAUSE_NONE;
    } else if (cause == CAUSE_NONE || cause >= CAUSES) {
        cause = CAUSE_UNSPECIFIED;
    }
    return (struct result){outcome, cause, sentence};
}

struct result result_of(enum order_outcome outcome, const char *reason)
{
    return result_with(outcome, reason_cause(reason), reason_sentence(reason));
}

const char *result_lead(enum order_outcome outcome)
{
    return outcome == OUTCOME_IN_DOUBT ? "failed in doubt" : outcome_words[outcome];
}

const char *result_detail(struct result result)
{
    const char *lead = result_lead(result.outcome);
    if (strncmp(result.sentence, lead, strlen(lead)) != 0) {
        return result.sentence;
    }
    const char *rest = result.sentence + strlen(lead);
    return *rest == ':' || *rest == '\0' ? rest + strspn(rest, ": ") : result.sentence;
}

const char *result_remark(struct result result)
{
    const char *colon = strchr(result.sentence, ':');
    return colon != NULL ? colon + strspn(colon, ": ") : "";
}
