/* report/summary/opening.h - chooses the sentences of a report's first paragraph.
 *
 * The paragraph gives the verdict with its reason, who was hurt, and the cause:
 *
 *     PASS  although web was down for 5.07 s from 10 s because node2 lost power; it restarted on node1
 *
 *  O1. What decided the verdict comes first, and then the list of harms (records/harm.h).
 *      The results of orders follow. A subject's lesser outages, waits and losses are clauses of the
 *      sentence about its worst.
 *  O2. A caveat that a sentence tells is not told again. A caveat about the model is left to the
 *      line `model`, unless `strict` makes it the reason for the verdict.
 *  O3. It names the faults, except those that a sentence gives as its cause. Many share a sentence.
 *  O4. After a fault, all other sentences are details, which the report prints further down.
 *      So is an order that went well in a run with harm, unless it has caused some of that.
 *  O5. A long paragraph loses its minor sentences, and then keeps only the gists of the others, from
 *      its end. A gist keeps its clauses while there is room. The details get what is cut.
 *      What decided the verdict and the worst harm stay whole. */
#ifndef ORRERY_REPORT_OPENING_H
#define ORRERY_REPORT_OPENING_H

#include "report/summary/account.h"

struct opening_lines {
    const char **texts;
    uint32_t count;
};

struct opening {
    /* If only caveats keep the run from passing: the line of a scenario that accepts them, to be
     * printed after the first sentence. Otherwise NULL. */
    const char *acceptance;
    struct opening_lines paragraph; /* It has at least one sentence. */
    struct opening_lines details;
    struct opening_lines model; /* One line with the caveats about the model, or none. */
};

/* Returns the opening, whose memory belongs to the account. With --verbose, the paragraph has each
 * caveat and each sentence by itself. */
struct opening opening_of(struct account *account);
/* Returns the paragraph's first sentence about what happened, whether or not the report is verbose.
 * Lost data or a VM that stays down takes the place of a lesser harm. */
const char *opening_lead(struct account *account);

#endif
