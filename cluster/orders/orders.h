/* cluster/orders/orders.h - carries out an administrator's orders about hosts, about the owners, disks and
 * snapshots of VMs, and about the files of shared volumes. The service runs on every node, with or without a cluster.
 *
 *     given ──► taken: it is durable ──► its moves, each by its source ──► the last step ──► ended
 *
 *  O1. An order for a cluster may be given to any member, and to several. It is taken by one
 *      transaction, which stores it with its plan, and makes it the last order for its subject. So it is
 *      taken once, and never after a later one. That transaction also pauses or resumes a host.
 *      A refusal makes it the last order too, so that no other member takes it afterwards.
 *  O2. A member that has not committed an order within the order's timeout drops it.
 *  O3. A move is committed as in progress before its migration begins, so all members together
 *      keep the limits. Moves begin in the order of the plan, but a move that has to wait lets
 *      later moves go. Quick migrations of VMs that share a LUN begin together.
 *  O4. No order waits for a member that has been removed. The leader fails the moves from there, and
 *      ends the order in its place.
 *  O5. In a cluster the end is recorded before the entry is removed: at least once.
 *  O6. Any other order about a host is in the store of its node, which fails it after a loss of power. Hosts
 *      outside a cluster know nothing of each other, so such an order names the targets. If a migration
 *      of a drain fails and its VM runs on here, the other allowed hosts are tried in turn.
 *  O7. A change of a VM is stored before the write that commits it
 *      (cluster/base/commit_point.h), in the database or else in the node's store. If its node
 *      is lost after that, the VM's next owner reports whether the change has taken effect.
 *  O8. A cluster carries out one patch at a time. It takes a host out only while it can do without it.
 *  O9. Nodes share no clock, so a deadline is stored as a span. Each member with quorum counts it from
 *      the last change of the entry. After it, moves that have not begun fail.
 * O10. A failover or a move is begun by the VM's owner, and by no later owner. If that owner is
 *      lost, the next owner reports how the VM came there.
 * O11. An eviction or a join takes effect with the transaction that takes it.
 * O12. The orders for the files of a volume are carried out one after the other. If the member that has one
 *      is fenced, the leader repeats it.
 * O13. A change of a VM's settings takes effect with the transaction that takes it, or with the entry that
 *      its lone host stores.
 * O14. The order for a timed mode of a volume stays stored until the cluster has turned the mode off. That is
 *      left to another order that lasts longer, and not done if a later one without a time has come.
 * O15. A drain succeeds only when its host coordinates no shared volume. A shutdown and an eviction
 *      hand the volumes over first, but go on if that fails.
 * O16. A patch that may stop unmovable VMs stops only those for which no other member is suitable, and
 *      only with their host. No VM is marked as off for that, so no crash can leave a clustered one off.
 * O17. A drain or a patch that follows Windows waits for no backup of a volume. Such a patch starts no
 *      VM outside the cluster, which only its own start action does.
 *
 * Each order is stored as follows. An *entry* is in the cluster database.
 *
 *     order                    in a cluster               on a lone host       it ends when
 *     power-on, power-off      the VM's entry             the VM's entry in    that is durable
 *     prefer, set-memory       the VM's settings            the node's store   that is durable
 *     redirect, maintenance    an entry with the time                          the mode is set; with
 *                                                                              `for`, off again
 *     drain, return            an entry with the plan     the store of each    the last move has
 *                              and each move's state      source               ended, and O15
 *     pause-node, resume-node  the same, without moves                         the other members
 *                                                                              have applied it
 *     shut-down                the node's store; the      the node's store     the node can lose
 *                              database says "stopping"                        its power
 *     patch                    an entry with the nodes,                        the last node is
 *                              the phase, and the plan                         refilled
 *     fail-over, move-vm       an entry with the VM's                          the VM runs at its
 *                              owner and epoch                                 next owner
 *     evict, join              an entry                                        the node is fenced,
 *                                                                              or up
 *     files, extend-volume     an entry (orders_files.c)                       it has the answer
 *     disks, snapshots         an entry (O7)              the node's store     the result is known
 *
 * A later order has a higher id, except among the changes of disks and snapshots. A migration has a
 * journal of its own. A restart, an export and a backup leave nothing behind when their node loses
 * power, so they are not stored. `move-volume` is one transaction on the volume's entry.
 * `force-quorum` and `force-luns` can only be tasks of the node that they name. A failover to a
 * replica is kept in the journals of its sites; if a node is lost while it writes the failover
 * there, whoever opens the journal next goes on with the order, or shows that it has failed.
 *
 * A stored move names its VM, its two hosts and its method. Its policy and networks are settings,
 * which the source looks up by the number of the request. When a drain or a return fails without
 * doubt, the VMs that it had not begun to move count as `failed`.
 *
 * In a patch, the leader decides whether the cluster can let the next host go, and plans its drain.
 * The host shuts down, notes the order's id in its store, and asks for its reboot; the testbed only
 * switches the power. When the host has rejoined and finds that id, it plans its refill. A host
 * that has merely crashed does not find the id, and shuts down again.
 *
 * If the owner of O10 is lost before it has given the VM away, the next owner fails the order, and
 * says where the VM is. If the VM had left, the next owner reports success. If the owner has to
 * keep the VM, because its last writes do not reach the replica, the owner fails the order.
 *
 * Before a member takes an eviction, it spends up to 30 s on handing over the volumes of the
 * evicted node. If a join arrives before the evicted node is fenced, the eviction ends as a
 * success.
 *
 * Before an order for a file begins, the member checks that the coordinator answers and, for a
 * deletion or a rename, that the file exists. If the name is gone when the leader repeats the
 * request, the first attempt must have removed it. If a repeated `put-file` is refused, the order
 * is in doubt.
 *
 * The write of O7 is that of the VM's manifest or layout. The next owner compares the digest before
 * any other order can change the same thing. The same comparison follows a failed write of a
 * manifest, because the write may have reached the disk anyway. An order that took effect but lacks
 * its last step, such as the resume from a snapshot's memory, fails and says what it has done.
 *
 * test_troubles.c and test_commits.c in tests/cluster/orders run each kind of order against each
 * disruption of testbed/run/orders/delivery.h, at moments all through the order.
 *
 * A new kind of order is a row in orders.c. */
#ifndef ORRERY_CLUSTER_ORDERS_ORDERS_H
#define ORRERY_CLUSTER_ORDERS_ORDERS_H

#include "cluster/orders/stored_order.h"

struct groups;
struct job;
struct migration_order;
struct migration_service;
struct orders;
struct snapshots;
struct storage_service;
struct vms_service;

struct orders_host {
    uint32_t max_per_pair, max_at_once, max_outgoing; /* as in migration_settings */
};

struct orders_vm {
    const char *name;
    uint32_t company; /* the LUN group: equal for VMs that share a single-owner LUN */
};

/* The hosts and VMs that orders refer to. The struct and all that it points to are borrowed for
 * as long as the node runs. */
struct orders_settings {
    const struct orders_host *hosts;
    const struct orders_vm *vms;
    uint32_t host_count, vm_count;
    uint16_t self;
    uint16_t members[MEMBERS_MAX]; /* the host of each member of this node's cluster */
};

struct orders_services {
    struct vms_service *vms;
    struct migration_service *migration; /* may be NULL */
    struct storage_service *storage;     /* may be NULL */
    struct snapshots *snapshots;         /* may be NULL */
    struct members *members;             /* these two are NULL outside a cluster */
    struct groups *groups;
    struct csv_service *volumes; /* may be NULL */
    struct pool_service *pool;   /* may be NULL */
    /* Fills in the policy and the networks that the administrator has chosen for a request. Returns
     * NULL, or why there can be no such migration. */
    const char *(*describe)(void *context, uint64_t request, uint16_t target,
                            struct migration_order *out);
    /* Like `describe`, for a guest without HA in a patch. It leaves the request to the caller. */
    const char *(*describe_bulk)(void *context, uint16_t vm, uint16_t target,
                                 struct migration_order *out);
    /* Returns whether the administrator lets a request of a drain go to this host instead (O6). */
    bool (*allows)(void *context, uint64_t request, uint16_t target);
    void *context;
};

/* Returns how much memory orders_start needs. */
size_t orders_bytes(void);
/* Starts the service without blocking. Like cluster/vms, it uses `memory` that was set aside for
 * it. */
struct orders *orders_start(struct rt *rt, const struct orders_settings *settings,
                            const struct orders_services *services, void *memory);

/* The parameters of an order that are not stored with it. */
struct order_terms {
    rt_time patience_ns;                 /* the timeout for committing the order (O2) */
    int64_t promised_pages[MEMBERS_MAX]; /* memory promised to VMs that are not the cluster's */
};
/* Gives an order to this node, without blocking. `order` and `terms` are copied. Progress and
 * result are reported in records (orders_records.h). */
void orders_give(struct orders *orders, const struct stored_order *order,
                 const struct order_terms *terms);
/* Whether this node is at work on the order, or follows it. */
bool orders_has(const struct orders *orders, uint64_t id);

/* A change of a VM that survives the loss of its node (O7). The caller allocates it and sets the
 * fields from `request` to `context`. */
struct vm_change {
    struct commit_point point; /* the commit point to pass to the operation */
    uint32_t request;          /* the unique number that identifies the change in records */
    uint16_t vm;
    bool (*is_wanted)(void *context); /* false: whoever gave the order has given it up */
    void *context;
    /* The rest is private. */
    struct orders *orders;
    struct job *job;
    enum commit_subject subject;
};
/* Call these two before and after the operation. Unless `point.is_unknown`, the operation's
 * result is that of the order. */
void orders_begin_change(struct orders *orders, struct vm_change *change);
void orders_end_change(struct vm_change *change);

#endif
