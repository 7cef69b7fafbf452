/* language/gauge.h - how a property measures a lack of service (records/lack.h).
 *
 * Each row of a property names a lack and a gauge (property_table.h). Code that needs all metrics of
 * an outage or of a loss asks property_measures with a set of such pairs, and lists no names.
 *
 *  G1. The lack is that of the part which has the property. For an order it is that of the VMs on
 *      which the order acts, and for traffic that of its target.
 *  G2. A time that is only a part of an outage, such as `save-time`, measures no lack. */
#ifndef ORRERY_LANGUAGE_GAUGE_H
#define ORRERY_LANGUAGE_GAUGE_H

#include "records/lack.h"

#include <stdint.h>

enum gauge {
    GAUGE_UNSTATED,  /* The row has left it out, which a test refuses. */
    GAUGE_NONE,      /* The property measures no lack. */
    GAUGE_STATE,     /* It describes the present, and forgets a lack that has ended. */
    GAUGE_TIME,      /* It is the longest or the total time of the lacks so far. */
    GAUGE_MOVE_TIME, /* It is the same, but only for lacks that belong to a migration or a move. */
    GAUGE_BOOTS,     /* It counts lacks after which the VM had to boot. */
    GAUGE_EVENTS,    /* It counts events of one sort that come with a lack, but not with each. */
    GAUGE_LOSS,      /* It says how many requests failed, or how much work or data was lost. */
    GAUGE_LATENCY,   /* It sums up the times of answers, and can miss a lack that hit only a few. */
    GAUGE_COUNT
};

/* The set that has one pair of a lack and a gauge. Sets are joined with `|`. */
#define MEASURE(lack, gauge) (UINT64_C(1) << (((int)(lack) * (int)GAUGE_COUNT) + (int)(gauge)))
_Static_assert(((int)LACK_DATA + 1) * (int)GAUGE_COUNT <= 64, "a set must hold all pairs");

/* An outage is a lack of running, of reachability or of services. */
#define MEASURE_OUTAGE(gauge)                                                                      \
    (MEASURE(LACK_RUNNING, gauge) | MEASURE(LACK_REACHABILITY, gauge) |                            \
     MEASURE(LACK_SERVICES, gauge))

#endif
