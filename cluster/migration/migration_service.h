/* cluster/migration/migration_service.h - the node's live-migration service: takes orders, listens on TCP 6600, settles what a crash left open.
 *
 * One for each node, started when the node has booted. It owns every migration of the node, outgoing (cluster/migration/live_migration.h) and
 * incoming (cluster/migration/migration_target.h), and the durable journal of hand-overs (cluster/migration/migration_journal.h).
 *
 * A VM of a cluster is handed over as cluster/migration/migration_arbiter.h says.
 *
 * Hand-over of any other VM (safety always: at most one instance runs):
 *
 *      source                                            target
 *      running ── pre-copy, stop-copy ─────────────────► filling
 *      paused  ── PREPARE ─────────────────────────────► verified, PREPARED durable, does not run
 *              ◄──────────────────────────────── READY ──
 *      GIVEN durable: the commit point; it never resumes this VM unless the target says DISCARDED
 *              ── GO ──────────────────────────────────► OWNED durable, disks taken over, resumes
 *              ◄───────────────────────────────── DONE ──
 *      frees   ── FORGET ──────────────────────────────► forgets the journal entry
 *
 *  H1. Before GIVEN the source is authoritative: any failure ends in the source running on, the target discarding.
 *  H2. After GIVEN the source asks the target until it hears DONE (frees) or DISCARDED (takes the VM back).
 *  H3. A target with PREPARED and no GO keeps the memory and asks the source every second; it never resumes by time-out.
 *  H4. A target that lost PREPARED's memory in a reboot removes the entry, and answers GO with DISCARDED ever after: ids are never
 *      used twice.
 *  H5. A source without an entry for an id answers a query about PREPARED with DISCARD: it never gave, or has heard DONE.
 *  H6. Of a VM that lies on a LUN the LUN says GIVEN, too: a target that cannot reach the source reads it there (cluster/migration/quick_migration.h Q1).
 *  H7. After a boot nothing is done with a VM before the journal has been read, or it might start from disks that have moved on. */
#ifndef ORRERY_CLUSTER_MIGRATION_SERVICE_H
#define ORRERY_CLUSTER_MIGRATION_SERVICE_H

#include "cluster/migration/migration_policy.h"
#include "cluster/migration/migration_transport.h"
#include "cluster/migration/migration_wire.h"

struct migration_service;
struct vms_vm;
struct storage_service;
struct vms_service;

struct migration_settings {
    uint32_t
        max_per_pair; /* migrations between this node and one other, both directions; at least 1 */
    uint32_t max_at_once;  /* the same with all other nodes together; 0: no limit */
    uint32_t max_outgoing; /* migrations that leave this node; 0: no limit */
    struct migration_transport transport;
    /* The time-out of a silent connection or disk where no policy gives one (0: 5 s). A slow link is
     * not silent (rt_set_patience). */
    rt_time stall_limit_ns;
    rt_time retry_ns; /* between attempts to settle a hand-over (0: 500 ms) */
    /* What the product around this service takes for itself, waited for at the source: before the connection, while the VM is
     * paused, and after it runs at the target. */
    rt_time setup_ns, switch_over_ns, clean_up_ns;
    struct vms_service *vms;
    struct storage_service *storage; /* of this node; NULL: no VM has a disk on a LUN */
    rt_time
        spacing_ns; /* from the beginning of one outgoing migration to that of the next, at least */
};

/* An order to move a running VM of this node. Copied. */
struct migration_order {
    uint64_t request; /* under this number records speak of it; not 0 */
    char vm[MIGRATION_NAME_MAX];
    struct migration_peer self;   /* where the target finds this node again */
    struct migration_peer target; /* addresses in the order in which to try them */
    struct migration_policy policy;
    uint32_t compress_workers; /* 0: pages go as they are; at most MIGRATION_WORKERS_MAX */
    bool compresses_as_node;   /* the node's settings decide that */
    rt_time time_limit_ns;     /* until the VM is paused; 0: none */
    uint32_t
        priority; /* of those that wait for the same pair the highest goes first, of equals the earliest */
    bool
        quick; /* by way of the VM's LUN (cluster/migration/quick_migration.h); policy and compression are for nothing then */
    bool skips_zeroes;    /* ... without its pages of zeroes */
    bool queue_when_busy; /* wait for the pair's turn, here and at the target; else refuse */
    /* migration_service_run returns once the target has been silent for a minute after the commit
     * point. The hand-over stays open (H2). */
    bool leaves_doubt;
    /* How often a VM that a backup job has locked is tried again. With 0 the order is refused. */
    rt_time lock_retry_ns;
    /* For layout_relocate, if the disks move too; else NULL. Borrowed until the order has ended. */
    const uint16_t *locations;
    struct rt_announcement announcement; /* of the VM, at the target */
    /* Receives the cause of the result (rt/reason.h). May be NULL; borrowed until the order has ended. */
    uint32_t *cause;
};

/* Starts the service: settles journal entries on tasks of its own, listens. NULL where the node has no memory for it. */
struct migration_service *migration_service_start(struct rt *rt,
                                                  const struct migration_settings *settings);
/* Sets these two limits of migration_settings. Migrations that have begun go on. */
void migration_service_set_limits(struct migration_service *service, uint32_t max_per_pair,
                                  uint32_t max_at_once);
/* For the migrations that are ordered from now on; the bandwidth holds at once. */
void migration_service_set_transport(struct migration_service *service,
                                     const struct migration_transport *transport);
/* Begins a live migration; its end is a record MIGRATION_ENDED. Does not block. NO_MEMORY, INVALID. */
RT_CHECKED enum rt_error migration_service_order(struct migration_service *service,
                                                 const struct migration_order *order);
/* Ends a migration if it has not passed GIVEN. NOT_FOUND, WRONG_STATE (too late). */
RT_CHECKED enum rt_error migration_service_cancel(struct migration_service *service,
                                                  uint64_t request);
/* Makes a live migration end its pre-copy as soon as it can, and go on by post-copy. Returns NULL, or
 * the REASON of a refusal, for which it may use `why`. */
#define MIGRATION_WHY_BYTES 128U
const char *migration_service_start_post_copy(struct migration_service *service, uint64_t request,
                                              char why[MIGRATION_WHY_BYTES]);
/* An administrator says that the source will not come back: the target runs its PREPARED VM. NOT_FOUND. */
RT_CHECKED enum rt_error migration_service_force_resume(struct migration_service *service,
                                                        const char *vm);
/* The target of a hand-over of this VM that has passed its commit point and is still open; or NULL. */
const char *migration_service_given_to(const struct migration_service *service,
                                       const struct vms_vm *vm);
/* An administrator says that this target is dead. It may have run the VM, so the source frees its copy. */
void migration_service_write_off(struct migration_service *service, const struct vms_vm *vm);
/* Migrations that are not settled: outgoing, incoming. */
uint32_t migration_service_active(const struct migration_service *service);

/* Waits until no order for the VM is left. */
RT_BLOCKS void migration_service_await(struct migration_service *service, const char *vm);

#endif
