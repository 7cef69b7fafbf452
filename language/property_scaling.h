/* language/property_scaling.h - the three enums by which a property's row describes its error in a
 * scaled run.
 *
 * `scale_figure` chooses the error bound, such as that of downtimes. `scale_sampling` adds the error
 * from simulating only some requests. `scale_kind` chooses the measurements that decide whether the
 * estimate is trusted. Each row of property_table.h names one constant of each. checks/judge/estimates
 * applies them, and may refine the choice, for example if a downtime was a restart. */
#ifndef ORRERY_LANGUAGE_PROPERTY_SCALING_H
#define ORRERY_LANGUAGE_PROPERTY_SCALING_H

/* The groups of errors. language/scale/scale_error_bounds.h gives each an error bound. Words, flags
 * and names have FIGURE_EXACT. */
enum scale_figure {
    FIGURE_EXACT,
    FIGURE_NO_ESTIMATE, /* A figure that the scaled run cannot estimate. */
    FIGURE_MIGRATION,
    FIGURE_DOWNTIME, /* A downtime, or the latency of a client. */
    FIGURE_COPY,
    FIGURE_CYCLE,    /* The duration of a replication cycle. */
    FIGURE_FAILOVER, /* The downtime of an unplanned failover to a replica. */
    FIGURE_RESTART,  /* An outage that ends with a boot, and whose length timers decide. */
    FIGURE_STALL,
    FIGURE_OUTAGE, /* A stall or pause that is longer than the error bound of stalls. */
    FIGURE_MEDIAN,
    FIGURE_PAGES,
    FIGURE_MEMORY_BYTES,
    FIGURE_DISK_BYTES,
    FIGURE_REQUESTS,
    FIGURE_SPACE,
    FIGURE_ROUNDS,
    FIGURE_RATE,
    SCALE_FIGURE_COUNT
};

/* How a value depends on the few requests that a scaled run samples. The resulting error is added
 * to the bound of the group. */
enum scale_sampling {
    SAMPLING_UNSTATED, /* The row has left it out, which a test refuses. */
    SAMPLING_NONE,
    SAMPLING_EVENTS,     /* The samples show only whether the count is 0. */
    SAMPLING_DIRECTION,  /* Chance splits a VM's samples into reads and writes. */
    SAMPLING_BATCHES,    /* Each batch of a VM's ledger stands for N batches. */
    SAMPLING_REQUESTS,   /* A VM's count of requests varies on saturated storage. */
    SAMPLING_LATENCY,    /* A VM's samples have their own latency, unless storage is saturated. */
    SAMPLING_PING_COUNT, /* A shifted pause covers other requests of a ping. */
    SAMPLING_PING_GAP,   /* For the same reason, a gap can differ by one interval. */
};

/* The kinds of figures. language/scale/scale_trust.h has the evidence by which each is trusted. */
enum scale_kind {
    ESTIMATE_OTHER, /* A figure for which no evidence is collected. */
    ESTIMATE_LOST_DATA,
    ESTIMATE_OUTCOME,
    ESTIMATE_MOVES,
    ESTIMATE_VM_STATE,
    ESTIMATE_NO_RESTART,
    ESTIMATE_RESTARTS,
    ESTIMATE_PLACEMENT,
    ESTIMATE_KEPT_APART,
    ESTIMATE_HEALTH,
    ESTIMATE_REPLICA_NORMAL,
    ESTIMATE_MIGRATION_TIME,
    ESTIMATE_MIGRATION_BYTES,
    ESTIMATE_DRAIN_TIME,
    ESTIMATE_COPY_TIME,
    ESTIMATE_CYCLE_TIME,
    ESTIMATE_ORDER_TIME,
    ESTIMATE_INSTANT,
    ESTIMATE_NO_DOWNTIME,
    ESTIMATE_PAUSE,
    ESTIMATE_RESTART_DOWNTIME,
    ESTIMATE_FAILOVER_DOWNTIME,
    ESTIMATE_PING_GAP,
    ESTIMATE_REPLICA_AGE,
    ESTIMATE_REPLICA_BACKLOG,
    ESTIMATE_SHORT_STALL,
    ESTIMATE_LONG_STALL,
    ESTIMATE_REQUESTS,
    ESTIMATE_NO_FAILED_REQUESTS,
    ESTIMATE_MEDIAN_LATENCY,
    SCALE_KIND_COUNT
};

#endif
