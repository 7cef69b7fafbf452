/* report/summary/remedy.h - says what to change in a scenario whose verdict is UNKNOWN.
 *
 * One gap often leaves several results unjudged: a VM stays off, so its workload reads nothing, so
 * an expectation has no value. The remedy is about the first link of that chain, as in "db did not
 * start again after node1 lost power; give it `starts-with-node: true`". */
#ifndef ORRERY_REPORT_REMEDY_H
#define ORRERY_REPORT_REMEDY_H

#include "base/report_text.h"
#include "report/report.h"

struct remedy {
    /* The problem and the change. It is empty if the scenario is not what has to change, as after
     * an interruption. */
    struct report_text text;
    const struct verdict_result *told; /* The result that the text describes in full, or NULL. */
};

struct remedy remedy_of(const struct run_result *result);

#endif
