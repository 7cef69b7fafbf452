/* report/caveats/suggestions.h - suggests conditions that would cover the harm to VMs.
 *
 * Each suggested condition holds in this run, so that pasting it guards against getting worse. A
 * time gets a margin: an outage of 21 s gives `db.away < 30s`. The limit also lies above what a boot,
 * another moment or a known difference could make of the time, so that it brings no caveat. A figure
 * that could still grow at the end, such as one of a VM that is down, gets no suggestion. */
#ifndef ORRERY_REPORT_SUGGESTIONS_H
#define ORRERY_REPORT_SUGGESTIONS_H

#include "base/report_text.h"
#include "sim/types.h"

#define SUGGESTIONS_MAX 7U

struct uncovered; /* checks/verdict/caveats/uncovered.h */

struct suggestions {
    uint32_t count;
    struct report_text sentence;
    struct report_text conditions[SUGGESTIONS_MAX]; /* The worst harm comes first. */
};

/* Adds conditions for the harm that the scenario does not accept to a zeroed struct. */
void suggestions_find(const struct uncovered *uncovered, struct suggestions *out);
/* Appends a round limit that is at least `least_ns`, such as "< 30s". */
void suggestions_add_time_limit(struct report_text *text, sim_time least_ns);

#endif
