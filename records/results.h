/* records/results.h - the words for outcomes and causes (rt/reason.h), and the class of each cause. */
#ifndef ORRERY_RECORDS_RESULTS_H
#define ORRERY_RECORDS_RESULTS_H

#include "rt/reason.h"

#include <stdbool.h>

/* How an action has ended. */
struct result {
    enum order_outcome outcome;
    uint32_t cause;
    const char *sentence; /* The result in words, such as "done" or "refused: node1 is off". */
};

enum cause_class {
    CLASS_NONE,
    CLASS_FAULT,
    CLASS_RIVAL,
    CLASS_ROOM,
    CLASS_DAMAGE,
    CLASS_LIMIT,
    CLASS_REQUEST,
    CAUSE_CLASSES
};

struct cause_row {
    enum cause_class class;
    bool is_transient; /* The cause ends when the fault or the competing order ends. */
    const char *meaning;
};

extern const struct cause_row cause_rows[CAUSES];
/* Each list ends with NULL. */
extern const char *const outcome_words[ORDER_OUTCOMES + 1];
extern const char *const cause_words[CAUSES + 1];
extern const char *const cause_class_words[CAUSE_CLASSES + 1];

/* Returns a result whose cause fits its outcome: a success has CAUSE_NONE, and any other outcome
 * has at least CAUSE_UNSPECIFIED. The sentence is borrowed. */
struct result result_with(enum order_outcome outcome, uint32_t cause, const char *sentence);
/* Works like result_with, taking the cause and the sentence from a reason (rt/reason.h). */
struct result result_of(enum order_outcome outcome, const char *reason);
/* Returns the words with which the sentences of most results with this outcome begin, such as
 * "failed in doubt". */
const char *result_lead(enum order_outcome outcome);
/* Returns the result's sentence without the leading result_lead and its colon. */
const char *result_detail(struct result result);
/* Returns the remark of a success, as in "done: it was off already", or "" if it has none. */
const char *result_remark(struct result result);

#endif
