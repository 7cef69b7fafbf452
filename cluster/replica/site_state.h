/* cluster/replica/site_state.h - what a site keeps durably about one VM.
 *
 *                 ┌────────────── planned: takes over ───────────────┐
 *                 │                                                  ▼
 *              REPLICA ── unplanned ──► FAILED_OVER ── complete ──► PRIMARY ◄─────┐
 *               ▲ ▲ ▲                       │                        │ │          │ that failover
 *               │ │ └─────── cancel ────────┘                        │ │ meets a  │ was cancelled
 *               │ └────────────── planned: hands over ───────────────┘ ▼ later life
 *               └──────── the later life replicates back ───────── SUPERSEDED ────┘
 *
 * A SUPERSEDED site becomes a REPLICA of its own disks, whether the later generation ("life")
 * replicates back or an unplanned failover goes there. So the VM can start there until the next
 * cut has arrived whole.
 *
 * The identifiers of cuts and transfers are unique across sites. 0 means none. */
#ifndef ORRERY_CLUSTER_REPLICA_SITE_STATE_H
#define ORRERY_CLUSTER_REPLICA_SITE_STATE_H

#include "cluster/replica/replica.h"
#include "cluster/replica/store/spool.h"
#include "cluster/replica/wire/replica_claim.h"

/* Tests and failovers add hidden points to those that are offered. */
#define SITE_POINTS_MAX (2 * REPLICA_POINTS_MAX)

enum site_role { SITE_REPLICA, SITE_PRIMARY, SITE_FAILED_OVER, SITE_SUPERSEDED, SITE_ROLES };

enum site_phase {
    SITE_UNTRACKED, /* writes are not logged; the disks have to be copied or compared */
    SITE_COPYING,   /* the copy or comparison is in progress, and writes are logged */
    SITE_TRACKING,  /* the replica has `base`, and the logs hold all writes since */
    SITE_PHASES
};

/* What has yet to be done to the disks. Each can be repeated from its beginning after a crash. */
enum site_work {
    SITE_IDLE,
    SITE_RECEIVED, /* the inbox is complete; the disks are untouched */
    SITE_MERGING,
    SITE_ROLLING_BACK, /* The disks are being rolled back to the point `start.cut`. */
    SITE_CANCELLING,
    SITE_WORKS
};

struct site_cut {
    uint64_t id;
    bool keep; /* The cut is kept as a recovery point. */
    bool consistent;
};

/* A recovery point. `undo` holds the content, as of `cut`, of the pages that were overwritten
 * before the next point. */
struct site_point {
    struct site_cut cut;
    struct spool_file undo;
};

struct site_sending {
    uint32_t to;    /* The receiving site, or REPLICA_NO_SITE. */
    uint32_t phase; /* enum site_phase */
    bool paused;
    bool has_copied;     /* The first copy is complete, so the next is a resynchronisation. */
    bool resync_ordered; /* The resynchronisation does not wait for its daily window. */
    bool exported;
    bool log_open;     /* the disks may have writes that the log on disk lacks */
    bool is_partial;   /* the replica has dropped pages of a disk in use (replica.h R10) */
    uint32_t left_out; /* site_lacking_disks, when the last copy began */
    uint64_t base, transfer;
    struct site_cut cut;           /* The cut that is being sent. */
    struct spool_file sealed, log; /* the writes before that cut, and those after it */
    /* These are on the site's clock. */
    rt_time began, delivered, next_cycle, next_point, next_consistent, period_end;
    uint32_t cycles, missed; /* Counts for the current monitoring period. */
};

struct site_receiving {
    uint32_t from;
    uint32_t work; /* enum site_work */
    bool paused;
    bool imported;
    bool has_dropped; /* Pages of a disk that this site lacks were dropped (replica.h R10). */
    struct site_cut latest;
    uint64_t merged; /* the cut that the disks hold */
    bool is_own; /* `merged` is what the VM left here when the site yielded, not a sender's cut. */
    /* The newest transfer, and its durable position while it is `open`. `is_copy` says that it
     * began with a copy of the disks. */
    uint64_t transfer, position;
    bool open, is_copy;
    struct spool_file inbox;
    uint32_t point_count;
    struct site_point points[SITE_POINTS_MAX]; /* oldest first */
};

struct site_state {
    uint32_t role; /* enum site_role */
    /* In a state before version 3, life.site is REPLICA_NO_SITE. */
    struct replica_life life, life_before; /* A cancelled failover returns to `life_before`. */
    /* Packed claims: the site's own, and the latest received for the others. */
    uint64_t claims[REPLICA_SITES_MAX];
    uint64_t last_id;
    rt_time clock; /* runs while a node acts for the site, and never steps */
    /* A pending boot, and the order that it answers. */
    struct site_start {
        bool due;
        uint32_t how; /* enum replica_how */
        uint32_t request;
        uint64_t cut;
        /* A hand-over's deadline on the site's clock, or 0 once the order is answered. */
        rt_time answer_by;
    } start;
    bool can_cancel;            /* the last point undoes the failover */
    bool handing_over, reverse; /* `out.to` has yet to confirm a planned failover */
    struct site_sending out;
    struct site_receiving in;
};

void site_state_encode(const struct site_state *state, uint8_t bytes[SPOOL_STATE_BYTES]);
/* Decodes a state. Returns false if a field is out of range, or a later version wrote the state. */
RT_CHECKED bool site_state_decode(const uint8_t bytes[SPOOL_STATE_BYTES], struct site_state *out);

#endif
