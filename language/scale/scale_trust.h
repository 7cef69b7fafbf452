/* language/scale/scale_trust.h - which figures of an estimate may decide an expectation.
 *
 * Trust follows from counts alone. tests/lib/tools/scale_evidence.py runs drawn worlds both exactly
 * and scaled, and counts in scale_evidence.c how many estimates of each kind missed the exact figure
 * by more than their error bound.
 *
 *  V1. A kind is trusted if at least 500 figures were compared, and at most 1 in 500 missed. Runs
 *      with faults and runs without are counted apart.
 *  V2. No figure is trusted in a scenario that has something which none of those worlds had.
 *  V3. Lost data is never trusted. */
#ifndef ORRERY_LANGUAGE_SCALE_TRUST_H
#define ORRERY_LANGUAGE_SCALE_TRUST_H

#include "language/scenario.h"

enum scale_kind {
    ESTIMATE_OTHER, /* A figure for which no evidence is collected. */
    ESTIMATE_LOST_DATA,
    ESTIMATE_OUTCOME,
    ESTIMATE_VM_STATE,
    ESTIMATE_NO_RESTART,
    ESTIMATE_RESTARTS,
    ESTIMATE_PLACEMENT,
    ESTIMATE_HEALTH,
    ESTIMATE_MIGRATION_TIME,
    ESTIMATE_MIGRATION_BYTES,
    ESTIMATE_DRAIN_TIME,
    ESTIMATE_COPY_TIME,
    ESTIMATE_CYCLE_TIME,
    ESTIMATE_NO_DOWNTIME,
    ESTIMATE_PAUSE,
    ESTIMATE_RESTART_DOWNTIME,
    ESTIMATE_FAILOVER_DOWNTIME,
    ESTIMATE_PING_GAP,
    ESTIMATE_REPLICA_AGE,
    ESTIMATE_SHORT_STALL,
    ESTIMATE_LONG_STALL,
    ESTIMATE_REQUESTS,
    ESTIMATE_NO_FAILED_REQUESTS,
    ESTIMATE_MEDIAN_LATENCY,
    SCALE_KIND_COUNT
};

struct scale_tally {
    uint32_t compared;
    uint32_t outside; /* The compared figures that lay outside of their error bound. */
};
struct scale_evidence {
    struct scale_tally without_faults, with_faults;
};
extern const struct scale_evidence scale_evidence[SCALE_KIND_COUNT];
/* The words of the actions and of the kinds of fault that the worlds had. Both end with NULL. */
extern const char *const scale_evidence_actions[], *const scale_evidence_faults[];

/* Returns the name that JSON reports and the evidence use for the kind. */
const char *scale_kind_name(enum scale_kind kind);
/* Returns whether the counts meet V1. */
bool scale_tally_is_trusted(struct scale_tally tally);
/* Returns whether the evidence applies to the scenario, which is at full size (V2). */
bool scale_evidence_covers(const struct scenario *scenario);

#endif
