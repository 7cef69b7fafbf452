/* cluster/replica/replica.h - keeps a copy of a VM's disks at another site, and fails over to it.
 *
 *     guest ──► filter ──► disks                           disks ──► undo logs: recovery points
 *                 │                                          ▲ merge
 *                 └──► log ── cut ──► HTTP ══════════════► inbox
 *            primary site                               replica site (may send on to a third)
 *
 * A site is a node, or several that share its storage. It has the VM's disks and a journal volume
 * with all other durable state, so its role can move from node to node.
 *
 *  R1. A write enters the log before the guest hears of it, in one order over all disks, and
 *      overlapping writes wait for each other. So each cut is a state that a crash could leave.
 *  R2. A guest never waits for the line or the replica. If the log fails or overflows it is given
 *      up, and the disks are compared later (resynchronisation).
 *  R3. A cut is acknowledged once all of it is durable in the inbox. Only then is it merged into
 *      the disks, and again after a crash.
 *  R4. Changes name the cut that they follow. A replica with another cut refuses them.
 *  R5. Each failover begins a new life of the VM, later than all that its site has heard of. Every
 *      site tells every other which life each is in, until that has stored it. A site that knows of
 *      a later life than its own stops its VM, and starts it again when it knows of none any more.
 *  R6. A planned failover locks the old primary durably before it asks the replica to take over.
 *      If an unplanned one comes first, it goes on when that is cancelled, and fails when completed.
 *      After five minutes without a take-over its order fails, and says what may still happen.
 *  R7. A test copy writes to a scratch file, never to the replica's disks.
 *  R8. Snapshots lie below the filter and belong to their site. The log is given up durably before
 *      one is applied.
 *  R9. Only the node that owns the VM opens its journal, sends, answers other sites, runs a test
 *      copy, and says how replication is. It says that the VM runs also without the journal.
 * R10. A copy leaves out a disk that was removed and has stayed behind on another node. When that
 *      disk is back, the disks are compared again. A replica that lacks such a disk drops
 *      its pages and says so. Then no planned failover goes there, for it would lose them, until
 *      the disk is removed at the primary too.
 * R11. Each site enlarges its own disks. A replica refuses a page beyond their end, and a comparison
 *      with disks of other sizes. The sender then keeps its log, and waits to be resumed.
 *
 * States, health and the causes of a resynchronisation follow what Microsoft has published about
 * Hyper-V Replica; docs/replica.md lists the sources. The formats are our own. */
#ifndef ORRERY_CLUSTER_REPLICA_H
#define ORRERY_CLUSTER_REPLICA_H

#include "cluster/replica/replica_records.h"

#define REPLICA_PORT       80u
#define REPLICA_SITES_MAX  3u /* 0 begins as the primary, 1 as its replica, 2 as that one's */
#define REPLICA_NO_SITE    REPLICA_SITES_MAX
#define REPLICA_POINTS_MAX 24u

struct storage_service;
struct vms_service;

/* How the first copy reaches site 1. With DONE all sites begin with the same disks, and those are the
 * cut REPLICA_FIRST_CUT of site 0. */
enum replica_seed { REPLICA_BY_NETWORK, REPLICA_BY_MEDIA, REPLICA_BY_BACKUP, REPLICA_SEED_DONE };
#define REPLICA_FIRST_CUT 4u

struct replica_disk {
    const char *volume;
    const char *test_volume; /* what the test copy's configuration calls it */
    uint64_t pages;          /* the most that it may grow to */
    uint32_t part;           /* its number in the VM, from 0 */
};

/* A site, as the receiver of changes. */
struct replica_site {
    const char *name;
    const struct rt_address *addresses; /* of its nodes that this node reaches */
    uint32_t address_count;
    rt_time every_ns;
    uint32_t points;
};

/* A replicated VM, as one node is told of it. */
struct replica_vm {
    const char *name, *test_name; /* of the VM and its test copy, in cluster/vms */
    uint32_t number;              /* names it in records */
    uint32_t site;                /* that this node belongs to */
    /* The site has several nodes and no cluster. The one that had the VM last acts for it. */
    bool follows_vm, starts_here;
    struct replica_site sites[REPLICA_SITES_MAX];
    uint32_t site_count;
    const struct replica_disk *disks; /* those that are replicated */
    uint32_t disk_count;
    uint32_t excluded_count; /* further ones in `disks`, which a test copy finds empty */
    const char *journal;     /* a volume whose name sorts after those of the disks */
    uint64_t journal_pages;
    bool compress;
    uint64_t rate_bps;         /* 0: no limit */
    uint32_t consistent_hours; /* between application-consistent points; 0: none */
    struct {
        enum replica_seed seed;
        rt_time at; /* by the wall clock */
        uint64_t rate_bps;
        const char *media; /* a volume that opens while the carried disk is at this site */
        uint64_t media_pages;
    } first;
    /* A resynchronisation starts by itself within `length_ns` from `opens` on the wall clock, and
     * from the same time on each other day. */
    struct {
        rt_time opens, length_ns;
    } resync;
};

/* Borrowed, with all that it points to, as long as the node runs. */
struct replica_settings {
    const struct replica_vm *vms;
    uint32_t vm_count;
    uint32_t max_transfers; /* logs that the node sends at the same time; 0: no limit */
    /* Optional: is shown each record just after it was written. It does not call the service. */
    void (*observer)(void *context, enum replica_record kind, const int64_t *values,
                     const char *text);
    void *context;
};

enum replica_verb {
    /* At the site that sends. */
    REPLICA_PLANNED,
    REPLICA_PAUSE,
    REPLICA_RESUME,
    REPLICA_RESYNC,
    REPLICA_SEND_NOW,
    /* At the site that receives. */
    REPLICA_UNPLANNED,
    REPLICA_TEST,
    REPLICA_PAUSE_RECEIVING,
    REPLICA_RESUME_RECEIVING,
    REPLICA_REVERT,
    REPLICA_DAMAGE, /* for tests: one byte of a recovery point changes on the disk */
    /* At the site that was failed over to. */
    REPLICA_CANCEL,
    REPLICA_COMPLETE,
    REPLICA_REVERSE,
};

struct replica_order {
    enum replica_verb verb;
    uint32_t request; /* not 0; the record REPLICA_ENDED answers it */
    /* 0: the latest cut. Otherwise a recovery point, 1 being the newest; with `consistent` only
     * the application-consistent ones are counted. */
    uint32_t point;
    bool consistent;
    bool reverse; /* after a planned failover */
    /* Not 0: the VM was failed over to another site, which this one may not have heard. It is the
     * highest number of a life that the administrator knows of. */
    uint32_t back_from_life;
    rt_time test_ns; /* how long a test copy runs */
};

struct replica_service;

/* Returns NULL if memory or the port is lacking. */
struct replica_service *replica_service_start(struct rt *rt,
                                              const struct replica_settings *settings,
                                              struct storage_service *storage,
                                              struct vms_service *vms);
/* Starts an order. NOT_FOUND: this node belongs to no site of that VM. NO_MEMORY. */
RT_CHECKED enum rt_error replica_order(struct replica_service *service, const char *vm,
                                       const struct replica_order *order);

#endif
