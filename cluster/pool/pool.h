/* cluster/pool/pool.h - mirrored volumes on the drives of a cluster's own nodes.
 *
 *     guest ──► its node ──► the coordinator of the volume ──► 2 to 4 nodes ──► their drives
 *
 * A mirror is the medium of a shared volume (cluster/volumes/csv_medium.h), so only one node uses it
 * at a time, for one epoch. Each node serves its drives to the coordinators. All writes have FUA.
 *
 *  P1. The database says which drives are current. A write is answered when all current copies have it.
 *  P2. Before a region is written, its mark is durable on all current copies. A mark is cleared only
 *      when all copies are equal there.
 *  P3. A drive is dropped when a request has to go without it, in the entry that names the coordinator's
 *      epoch. The last current copy of a slab is never dropped: the volume goes offline. So another copy
 *      of each slab has to answer a read first.
 *  P4. A drive admits an epoch when nothing of an earlier session is under way, and never admits an
 *      earlier one again. A region that the last epoch left marked is made equal before it is read.
 *  P5. A drive that is not current is not read. It becomes current when its marked regions have been
 *      copied; a blank one, when all its slabs have.
 *  P6. A mirror is used only while its coordinator reaches half of the pool's drives.
 *  P7. A file is opened, and a blank drive labelled, only after the database has confirmed the epoch.
 *  P8. A read and a write that overlap take turns, so no read brings what only some copies have.
 *  P9. A request is sent again only after its drive was attached again, which ends the first attempt.
 * P10. A copy moves as a plan says. The new one gets all writes while it is filled. It counts from a change of
 *      the entry on, during which its slab has no requests, and its drive is current and has the marks.
 * P11. A plan follows when all mirrors are done with the last. It takes free slots on drives that all had attached.
 * P12. The copies of a slab are on different nodes, and spread evenly over the fault domains.
 * P13. A drive in maintenance gets no requests, unless it has the last current copy in reach.
 * P14. When the whole cluster stops, the marks are cleared after all VMs have stopped.
 *
 * docs/internals/pools.md has the argument, and pool_parts.h lists the files of this folder. */
#ifndef ORRERY_CLUSTER_POOL_POOL_H
#define ORRERY_CLUSTER_POOL_POOL_H

#include "cluster/pool/pool_layout.h"
#include "cluster/pool/pool_records.h"

#define POOL_PORT             5446U
#define POOL_REPAIR_DEPTH_MAX 16U
#define POOL_BATCH_MOVES      64U /* in one transaction */

struct csv_service;
struct db_change;
struct members;
struct pool_service;

/* What a witness is shown, at the instant at which it happens. */
struct pool_sight {
    enum {
        POOL_APPLIES, /* a member's database has this `version` of the mirror's entry */
        POOL_CHOOSES, /* the coordinator has other `current` or `blank` drives */
        POOL_BEGINS,  /* it begins to serve */
        POOL_MISSES,  /* it does not reach `drive`, which its next request may drop */
        POOL_REACHES, /* it does */
        POOL_DROPS,   /* it proposes to drop `drive` from this `version` of the entry */
        POOL_LABELS,  /* it makes a blank `drive` one of the mirror's */
        POOL_WRITES,  /* it begins to write the range */
        POOL_ANSWERS, /* it has written it, with `data` unless that is NULL */
        POOL_SERVES,  /* it is about to read the range for a request */
        POOL_READS,   /* it reads the range from `drive` */
        POOL_CLEARS,  /* it takes the mark of the range back */
        POOL_OPENS,   /* it lets a file be opened */
        POOL_ADMITS, /* the node of `drive` has admitted the epoch, and says whether it `has_label` */
        POOL_SUBMITS, /* it gives that drive a write of the epoch, to a range of its own sectors */
        POOL_MOVES,   /* the coordinator proposes `moves` for this `version` of the entry */
        POOL_FINDS,   /* it has recorded this `health`, and these `states` of the drives */

        POOL_BELONGS, /* a `member` says whether it `has_quorum` */
    } what;
    uint32_t mirror, drive;
    uint64_t epoch, version;
    rt_time waited_ns; /* since it set out to label, write or open */
    uint32_t member;
    bool has_label, has_quorum;
    uint64_t sector, sectors; /* within one slab */
    const struct rt_slices *data;
    const struct drive_set *current, *blank;
    uint64_t serial;      /* of the attachment that a drive admits, or that a write names */
    uint32_t plan, moved; /* of the entry, or of the one that is proposed */
    const struct pool_move *moves;
    uint32_t move_count;
    enum pool_health health;
    const enum pool_drive_state *states;
};

/* The same on all members. Borrowed, with all that it points to, for as long as the node runs. */
struct pool_settings {
    const struct pool_layout *layout;
    uint32_t repair_depth;
    uint64_t repair_bytes_per_second; /* of each mirror; 0: no limit */
    rt_time retire_after_ns;          /* RT_FOREVER: never */
    /* Optional. It must not block. */
    void (*see)(void *context, const struct pool_sight *sight);
    void *context;
};

/* Does not block. NULL if the node has no memory for it. */
struct pool_service *pool_start(struct rt *rt, const struct pool_settings *settings,
                                struct members *members, struct csv_service *volumes);

/* Why no member should be taken out of service now, as a constant sentence; or NULL.
 * `is_mending`: nothing is missing, and the repairs only need time. */
const char *pool_needs_all_members(const struct pool_service *service, bool *is_mending);
enum pool_answer { POOL_CANNOT_TELL, POOL_NEEDS_DRIVE, POOL_SPARES_DRIVE };
/* Whether each slab of a mirror has another current copy in reach, on a drive that is not `suspect`. Only
 * its coordinator can tell, and only for this instant. */
enum pool_answer pool_can_spare(const struct pool_service *service, uint32_t number, uint32_t drive,
                                const struct drive_set *suspect);

/* ---- what an administrator orders ---- */

/* The numbers are stored. */
enum pool_verb { POOL_ADD_DRIVES, POOL_BEGIN_MAINTENANCE, POOL_END_MAINTENANCE, POOL_VERBS };
struct pool_change {
    enum pool_verb verb;
    struct drive_set drives;
};
/* Why it is refused, as a constant sentence; or NULL. */
const char *pool_check_change(const struct pool_service *service, const struct pool_change *change);
/* In one transaction `with` two other changes. Errors of db_commit. */
RT_CHECKED RT_BLOCKS enum rt_error pool_commit_change(struct pool_service *service,
                                                      const struct pool_change *change,
                                                      const struct db_change *with,
                                                      rt_time deadline);
/* P14, on each member once its VMs have stopped. It gives up when the cluster has no quorum, or when a
 * member does not take part, as one that has rebooted since the order. */
RT_BLOCKS void pool_stop(struct pool_service *service,
                         bool (*takes_part)(void *context, uint32_t member), void *context);

/* News of the hardware: a drive of this node has been pulled, and another is in its place. */
void pool_drive_replaced(struct pool_service *service, uint32_t drive);

#endif
