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
 *  R1. A write enters the log before it completes for the guest, in one order over all disks,
 *      and overlapping writes wait for each other. So each cut is a state that a crash could
 *      leave.
 *  R2. A guest never waits for the line or the replica. If the log fails or overflows it is given
 *      up, and the disks are compared later (resynchronisation).
 *  R3. A cut is acknowledged once all of it is durable in the inbox. Only then is it merged into
 *      the disks, and again after a crash.
 *  R4. Changes name the cut that they follow. A replica with another cut refuses them.
 *  R5. Each failover begins a new generation of the VM (a replica_life), later than all that its
 *      site knows of. Every site sends each site's generation to every peer, until the peer has
 *      stored it. A site that knows of a later generation than its own stops its VM, and
 *      restarts the VM when it no longer knows of one.
 *  R6. A planned failover locks the old primary durably before it asks the replica to take over.
 *      If an unplanned failover comes first, the planned one continues when that is cancelled,
 *      and fails when that is completed. After five minutes without a take-over, the order fails
 *      and reports what may still happen.
 *  R7. A test copy writes to a scratch file, never to the replica's disks.
 *  R8. Snapshots lie below the filter and belong to their site. The log is given up durably before
 *      one is applied.
 *  R9. Only the node that owns the VM opens its journal, sends, answers other sites, runs a test
 *      copy, and reports the replication status. That node reports a running VM even without the
 *      journal.
 * R10. A copy leaves out a disk that was removed and has stayed behind on another node. When that
 *      disk is back, the disks are compared again. A replica that lacks such a disk drops
 *      its pages and says so. Then no planned failover goes there, for it would lose them, until
 *      the disk is removed at the primary too.
 * R11. Each site enlarges its own disks. A replica refuses a page beyond their end, and a comparison
 *      with disks of other sizes. The sender then keeps its log, and waits to be resumed.
 * R12. A *job* replicates between two nodes of one cluster, as pvesr of Proxmox VE does. The node
 *      that has the VM is the primary, so R5, R6 and R9 give way to the rules of site_job.c.
 *
 * The health is `critical` if changes cannot be sent, if the replica's site has paused
 * replication, or during a resynchronisation. It is `warning` if the replica is two intervals
 * old, if the last cycle ended over an hour ago, if over 20% of the cycles of the current 12
 * hours were missed, during the first copy, while the primary has paused replication, and
 * between a failover and its reversal.
 *
 * After a reversal, the pages that differ are collected in the journal. If they do not fit, they
 * are written straight to the disks, and the VM cannot fail over to that site until all are
 * there. A replica whose journal is full drops its oldest recovery point. A failed job of
 * Proxmox VE tries again after 5, 10 and 15 min, and then every 30 min. When its guest migrates
 * to the copy, only the changes are sent, and the job then runs in the other direction.
 *
 * States, health and the causes of a resynchronisation follow what Microsoft has published about
 * Hyper-V Replica; docs/internals/storage.md lists the sources. The formats are our own.
 *
 * A broken transfer is retried after 5 s, and then at intervals of up to a minute. VMs that
 * replicate to the same site share the bandwidth equally.
 *
 * A replica keeps its copy of a disk that is removed from the VM, so the VM has that disk again
 * after a failover. If R10 then refuses the planned failover back, the administrator has to
 * remove the disk again, and wait for the next transfer of changes.
 *
 * After a VM has booted or migrated, the guest's first write waits for a note in the journal. If
 * the journal's disk fails before that note is stored, the guest's writes fail.
 *
 * If a thinly provisioned disk runs full while a replica applies the received changes, the VM
 * cannot fail over to that replica until there is space for them.
 *
 * Replication carries only the guest's writes. So the replica stays as it is if the VM gets a
 * snapshot, or a disk is added, removed, enlarged or moved. A disk that was not attached when
 * the run began is not replicated. After `apply-snapshot` or `import`, the replica has to be
 * resynchronised. If all disks move, the journal moves with them, and needs room on the new
 * storage.
 *
 * These limits and rare failures are known:
 *  - With `first-copy: done`, a replica begins the run with a complete copy of the VM's disks.
 *    That setting is not allowed for disks that are loaded from an exported folder, or from the
 *    `image` of a shared volume.
 *  - Orrery's oracles do not inspect the data of a replica that lies in a dynamic VHD or on a
 *    shared volume. Wrong data in such a replica is noticed only when a guest boots from the
 *    replica and reads that data.
 *  - If one of the older states that a replica keeps (a recovery point) is damaged on disk, the
 *    replication's health still shows `normal`. The damage is noticed only when a failover to
 *    that state, or to an even older state, is refused (scenarios/replica/damaged-point.yaml). */
#ifndef ORRERY_CLUSTER_REPLICA_H
#define ORRERY_CLUSTER_REPLICA_H

#include "cluster/replica/replica_records.h"

#define REPLICA_PORT 80u
/* Site 0 begins as the primary, 1 as its replica, 2 as the replica of 1. */
#define REPLICA_SITES_MAX  3u
#define REPLICA_NO_SITE    REPLICA_SITES_MAX
#define REPLICA_POINTS_MAX 24u

/* A job that has failed waits once, twice and three times this long, and from then on the most. */
#define REPLICA_JOB_RETRY_NS     INT64_C(300000000000)
#define REPLICA_JOB_RETRY_NS_MAX (6 * REPLICA_JOB_RETRY_NS)
/* The texts of REPLICA_STEP with which a node of a job says that the VM's disks are now its own. */
#define REPLICA_STEP_OWN    "own disks"
#define REPLICA_STEP_ARRIVE "arrive"

struct storage_service;
struct vms_service;

/* How the first copy reaches site 1. With DONE all sites begin with the same disks, and those are the
 * cut REPLICA_FIRST_CUT of site 0. */
enum replica_seed { REPLICA_BY_NETWORK, REPLICA_BY_MEDIA, REPLICA_BY_BACKUP, REPLICA_SEED_DONE };
#define REPLICA_FIRST_CUT 4u

struct replica_disk {
    const char *volume;
    const char *test_volume; /* The disk's name in the test copy's configuration. */
    uint64_t pages;          /* The maximum size that the disk may grow to. */
    uint32_t part;           /* The disk's index in the VM, from 0. */
};

/* A site, as the receiver of changes. */
struct replica_site {
    const char *name;
    const struct rt_address *addresses; /* The site's nodes that this node can reach. */
    uint32_t address_count;
    rt_time every_ns;
    uint32_t points;
};

/* The configuration of a replicated VM on one node. */
struct replica_vm {
    const char *name, *test_name; /* The names of the VM and its test copy in cluster/vms. */
    uint32_t number;              /* Identifies the VM in records. */
    uint32_t site;                /* The site that this node belongs to. */
    /* With `follows_vm`, the site has several nodes and no cluster. The node that had the VM
     * last acts for the site. */
    bool follows_vm, starts_here;
    bool is_job; /* R12 */
    struct replica_site sites[REPLICA_SITES_MAX];
    uint32_t site_count;
    const struct replica_disk *disks; /* The replicated disks. */
    uint32_t disk_count;
    /* Further entries of `disks`, which are not replicated. A test copy finds them empty. */
    uint32_t excluded_count;
    const char *journal; /* a volume whose name sorts after those of the disks */
    uint64_t journal_pages;
    bool compress;
    uint64_t rate_bps;         /* 0: no limit */
    uint32_t consistent_hours; /* The interval of application-consistent points, or 0 for none. */
    struct {
        enum replica_seed seed;
        rt_time at; /* The wall-clock time of the first copy. */
        uint64_t rate_bps;
        const char *media; /* a volume that opens while the carried disk is at this site */
        uint64_t media_pages;
        /* With REPLICA_SEED_DONE, replication may have stopped after that cut. It then waits to be
         * resumed, and may have failed or lost its log. */
        bool is_stopped, has_failed, lacks_log;
    } first;
    /* A resynchronisation starts by itself within `length_ns` from `opens` on the wall clock, and
     * from the same time on each other day. */
    struct {
        rt_time opens, length_ns;
    } resync;
};

/* The service borrows the settings, and all that they point to, for as long as the node runs. */
struct replica_settings {
    const struct replica_vm *vms;
    uint32_t vm_count;
    uint32_t max_transfers; /* The most logs that the node sends at once, or 0 for no limit. */
    /* An optional callback that receives each record just after it is written. It must not call
     * the service. */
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
    /* At the site that runs a test copy. */
    REPLICA_END_TEST,
};

struct replica_order {
    enum replica_verb verb;
    uint32_t request; /* A nonzero ID, which the REPLICA_ENDED record repeats. */
    /* 0: the latest cut. Otherwise a recovery point, 1 being the newest; with `consistent` only
     * the application-consistent ones are counted. */
    uint32_t point;
    bool consistent;
    bool reverse; /* Whether to reverse replication after a planned failover. */
    bool holds;   /* A reversal copies nothing until it is resumed. */
    /* Nonzero if the VM was failed over to another site, which this site may not know yet. The
     * value is the highest generation number that the administrator knows of. */
    uint32_t back_from_life;
    rt_time test_ns; /* how long a test copy runs */
};

struct replica_service;

/* Starts the service. Returns NULL if memory runs out or the port is unavailable. */
struct replica_service *replica_service_start(struct rt *rt,
                                              const struct replica_settings *settings,
                                              struct storage_service *storage,
                                              struct vms_service *vms);
/* Tells the service that the intervals, points or resynchronisation window of a VM have changed in
 * place. */
void replica_settings_changed(struct replica_service *service, const char *vm);
/* Starts an order. Returns NOT_FOUND if this node belongs to no site of the VM, or NO_MEMORY. */
RT_CHECKED enum rt_error replica_order(struct replica_service *service, const char *vm,
                                       const struct replica_order *order);

#endif
