/* checks/verdict/caveats/caveat_cases.h - joins caveats of one kind about several parts, so that ten
 * VMs with the same trouble give one caveat that ends in "with 9 similar cases".
 *
 * The joined caveat has the words of the first case, and no subject. A harm, a gap and a case that the
 * scenario accepts are not joined, but get caveats of their own. */
#ifndef ORRERY_CHECKS_CAVEAT_CASES_H
#define ORRERY_CHECKS_CAVEAT_CASES_H

#include "checks/verdict/caveat.h"
#include "checks/verdict/caveats/uncovered.h"

/* The cases of one kind. Initialize only `list`, `scenario` and `kind`. */
struct caveat_cases {
    struct verdict_list *list;
    const struct scenario *scenario;
    enum caveat_kind kind;
    uint32_t count;
    const char *subject;
    struct report_text clause;
};

/* Takes one case. `subject` is borrowed until the cases are added. */
void caveat_cases_take(struct caveat_cases *cases, const char *subject, const char *clause);
/* Adds the caveat of the cases that are not accepted, if there are any. */
void caveat_cases_add(struct caveat_cases *cases);

/* Adds a caveat. If the list has one of that name, the clause is appended to its own. */
void caveat_add_joined(struct verdict_list *list, enum caveat_kind kind, const char *subject,
                       const char *clause);

/* A question that is asked about each VM. */
struct vm_question {
    enum caveat_kind kind;
    /* Appends the clause of the caveat if the VM has such a case. */
    void (*describe)(struct report_text *clause, const struct uncovered *uncovered, uint32_t vm);
};

/* Adds the caveats of a list of questions, whose last row has no `describe`. */
void caveat_cases_ask(struct verdict_list *list, const struct uncovered *uncovered,
                      const struct vm_question *questions);

#endif
