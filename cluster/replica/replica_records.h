/* cluster/replica/replica_records.h - what replication says of itself.
 *
 * Each record begins with the fields {vm, site}; the comments list those that follow. */
#ifndef ORRERY_CLUSTER_REPLICA_RECORDS_H
#define ORRERY_CLUSTER_REPLICA_RECORDS_H

#include "rt/rt.h"

enum replica_record {
    REPLICA_OPENED,   /* {cut, replica, intact, points, consistent_points} */
    REPLICA_STATUS,   /* {to, extended, state, health, pending, missed}; text: why not normal */
    REPLICA_STEP,     /* text: step */
    REPLICA_CUT,      /* {cut, consistent} */
    REPLICA_SENT,     /* {extended, bytes, position, size} */
    REPLICA_CYCLE,    /* {to, extended, cut, kind, logged, took} */
    REPLICA_RECEIVED, /* {cut} */
    REPLICA_MERGED,   /* {cut} */
    REPLICA_POINT,    /* {cut, kept, consistent, points, consistent_points} */
    REPLICA_LOG_LOST, /* {extended, logged}; text: why */
    REPLICA_ERROR,    /* text: what */
    REPLICA_EXPORTED, /* {bytes} */
    REPLICA_LIFE,     /* {request, cut, how, life} */
    REPLICA_LOCKED,   /* {request, life, at} */
    REPLICA_ENDED,    /* {request, outcome}; text: why not */
    REPLICA_DAMAGED,  /* {cut} */
    REPLICA_RECORDS
};
#define REPLICA_NO_SPACE_TEXT "no space is left" /* in that of REPLICA_ERROR */
extern const struct rt_record_kind replica_record_kinds[REPLICA_RECORDS];

/* Why an order that needs such a point is refused. */
#define REPLICA_POINT_DAMAGED "the recovery point is damaged, or a newer one that it builds on"

/* The numbers of these are in recordings, and never change. */
enum replica_state {
    REPLICA_STATE_WAITING,
    REPLICA_STATE_COPYING,
    REPLICA_STATE_REPLICATING,
    REPLICA_STATE_PAUSED,
    REPLICA_STATE_ERROR,
    REPLICA_STATE_RESYNC_REQUIRED,
    REPLICA_STATE_RESYNCING,
    REPLICA_STATE_RESYNC_PAUSED,
    REPLICA_STATE_PREPARED,
    REPLICA_STATE_FAILOVER_PENDING,
    REPLICA_STATE_FAILED_OVER,
    REPLICA_STATES
};
enum replica_health { REPLICA_NORMAL, REPLICA_WARNING, REPLICA_CRITICAL };
enum replica_cycle_kind { REPLICA_CYCLE_CHANGES, REPLICA_CYCLE_FIRST, REPLICA_CYCLE_RESYNC };
enum replica_outcome { REPLICA_FAILED, REPLICA_SUCCEEDED, REPLICA_REFUSED };
enum replica_how {
    REPLICA_HOW_NONE,
    REPLICA_HOW_PLANNED,
    REPLICA_HOW_UNPLANNED,
    REPLICA_HOW_TEST,
    REPLICA_HOW_CANCELLED,
};

#endif
