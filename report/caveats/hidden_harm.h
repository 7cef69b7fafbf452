/* report/caveats/hidden_harm.h - finds what is wrong with a VM although its properties do not show it.
 *
 * An expectation on those properties holds, and says less than it seems to. */
#ifndef ORRERY_REPORT_HIDDEN_HARM_H
#define ORRERY_REPORT_HIDDEN_HARM_H

#include "language/caveat_kinds.h"
#include "report/caveats/uncovered.h"

struct hidden_harm {
    enum caveat_kind kind;
    /* Appends the clause of the caveat if the VM has this harm. */
    void (*describe)(struct report_text *clause, const struct uncovered *run, uint32_t vm);
};

/* The last row has no `describe`. */
extern const struct hidden_harm hidden_harms[];

#endif
