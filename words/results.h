/* words/results.h - the words for outcomes and causes (rt/reason.h), and the class of each cause. */
#ifndef ORRERY_WORDS_RESULTS_H
#define ORRERY_WORDS_RESULTS_H

#include "rt/reason.h"

#include <stdbool.h>

/* How an action has ended. */
struct result {
    enum order_outcome outcome;
    uint32_t cause;
    const char *sentence; /* "done", "refused: node1 is off" */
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
    bool is_transient; /* it ends with the fault, or with the rival order */
    const char *meaning;
};

extern const struct cause_row cause_rows[CAUSES];
/* Each list ends with NULL. */
extern const char *const outcome_words[ORDER_OUTCOMES + 1];
extern const char *const cause_words[CAUSES + 1];
extern const char *const cause_class_words[CAUSE_CLASSES + 1];

/* A success has no cause, and any other outcome has one. The sentence is borrowed. */
struct result result_with(enum order_outcome outcome, uint32_t cause, const char *sentence);
/* The same from a reason. */
struct result result_of(enum order_outcome outcome, const char *reason);
/* How the sentence of most results begins: "failed in doubt". */
const char *result_lead(enum order_outcome outcome);
/* The sentence without that lead and its colon. */
const char *result_detail(struct result result);

#endif
