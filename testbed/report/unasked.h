/* testbed/report/unasked.h - harm to VMs that no expectation asks about, and the conditions that would.
 *
 *  U1. Each condition is false in this run. Margins may leave it open in a scaled one.
 *  U2. An expectation asks about a VM's harm if it reads a property that measures it, with any limit. */
#ifndef ORRERY_TESTBED_UNASKED_H
#define ORRERY_TESTBED_UNASKED_H

#include "testbed/report/report.h"
#include "words/report_text.h"

#define UNASKED_KINDS 7U

struct unasked {
    uint32_t count; /* of conditions; 0 unless the run has passed */
    struct report_text sentence;
    struct report_text conditions[UNASKED_KINDS]; /* the worst harm first */
};

void unasked_find(const struct run_result *result, struct unasked *out);

#endif
