/* testbed/language/scale_margins.h - how far the figures of a scaled run may be off.
 *
 * A margin is a share of the figure, for what the model of the scale leaves out, and some grains:
 * a page, a request and a piece of a copy each stand for N, and are there whole or not at all.
 * tests/scripts/scale-table.sh holds the margins against exact runs. */
#ifndef ORRERY_TESTBED_SCALE_MARGINS_H
#define ORRERY_TESTBED_SCALE_MARGINS_H

#include "testbed/language/scenario.h"

enum scale_figure {
    FIGURE_EXACT,
    FIGURE_UNTOLD, /* the run says nothing about it */
    FIGURE_MIGRATION,
    FIGURE_DOWNTIME, /* and the latencies of clients */
    FIGURE_COPY,
    FIGURE_CYCLE, /* of a replica */
    FIGURE_STALL,
    FIGURE_OUTAGE, /* a stall or pause that is longer than the margin of stalls */
    FIGURE_MEDIAN,
    FIGURE_PAGES,
    FIGURE_MEMORY_BYTES,
    FIGURE_DISK_BYTES,
    FIGURE_REQUESTS,
    FIGURE_SPACE,
    FIGURE_ROUNDS,
    FIGURE_RATE,
    SCALE_FIGURES
};

struct scale_margin {
    int64_t percent, grains; /* the second in the figure's unit */
};
static inline int64_t scale_margin_of(struct scale_margin margin, int64_t value)
{
    return (value / 100 * margin.percent) + (value % 100 * margin.percent / 100) + margin.grains;
}

/* An outage that has broken connections ends at a retry, and may miss one more or less. */
#define SCALE_RETRY_NS    (5 * SIM_S)
#define SCALE_COPY_NS_MIN (2 * SIM_S) /* a shorter time is taken to include no copy */

struct scale_margins {
    struct scale_margin of[SCALE_FIGURES];
    bool copies;          /* its timeline copies disks, or saves VMs */
    bool migrates;        /* its timeline does */
    bool has_large_slabs; /* so the data of a pool lies on other drives than at full size */
    uint32_t doubts;      /* scale_doubts.h */
    bool has_rare_errors; /* a fault fails some requests, which the samples may all miss */
    bool is_untold; /* frames are lost or pages are hot, so that transfers cannot be estimated */
};
/* Of a scenario at full size, for a run at that scale. */
struct scale_margins scale_margins(const struct scenario *scenario, int64_t scale);
bool scale_margins_cover(const struct scale_margins *wide, const struct scale_margins *other);

#endif
