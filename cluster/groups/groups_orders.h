/* cluster/groups/groups_orders.h - starts the service, and takes an administrator's orders. */
#ifndef ORRERY_CLUSTER_GROUPS_GROUPS_ORDERS_H
#define ORRERY_CLUSTER_GROUPS_GROUPS_ORDERS_H

#include "cluster/base/codec.h"
#include "cluster/groups/groups.h"
#include "cluster/groups/placement.h"

/* The requests of migrations that the cluster starts by itself are numbered from here. */
#define GROUPS_FIRST_REQUEST UINT64_C(1000000000)

struct migration_service;
struct vms_service;

/* A timer in hardware that resets the node, also if its software hangs. */
struct groups_watchdog {
    void (*set)(void *context, rt_time in_ns); /* RT_FOREVER stops it. NULL: there is none */
    void *context;
};

/* Finds the coordinator of the first shared volume among a VM's disks, or MEMBER_NONE. */
struct groups_volumes {
    uint32_t (*coordinator)(void *context, const char *vm); /* may be NULL */
    void *context;
};

struct groups_services {
    struct members *members;
    struct vms_service *vms;
    struct migration_service *migration;
    struct storage_service *storage; /* may be NULL */
    struct groups_watchdog watchdog;
    struct groups_volumes volumes;
};
/* Starts the service without blocking. Returns NULL if the node has no memory for it. */
struct groups *groups_start(struct rt *rt, const struct groups_settings *settings,
                            const struct groups_services *services);
/* Tells the service that its settings have changed in place. The groups are still the same. A node
 * with quorum gives its VMs the new leases at once. Returns how long the VMs may now run without a
 * renewal. */
rt_time groups_settings_changed(struct groups *groups);
/* When a cluster is first switched on, all nodes at once: takes charge of the VMs that already run
 * here. The database has to confirm them within one lease and the cluster's time of isolation, for
 * which any leader waits (members_presume_up). */
void groups_adopt(struct groups *groups, rt_time isolation_ns);

/* Returns this node's view of the cluster for planning placements, or NULL if out of memory. The
 * caller frees it with rt_free. */
struct placement *groups_placement(const struct groups *groups);

/* Records it if Proxmox VE would answer the request with a member that lacks the memory. */
void groups_note_overfill(struct groups *groups, const struct placement *placement,
                          const struct placement_request *request);

/* Returns the index of a VM's group. The VM must be a group of this cluster. */
uint32_t groups_index(const struct groups *groups, const char *vm);
/* Returns the owner of the group with this index, or MEMBER_NONE. */
uint32_t groups_owner_at(const struct groups *groups, uint32_t index);
/* Returns the length of a round of the HA manager, or 0 if the cluster has none. */
rt_time groups_round_ns(const struct groups *groups);
/* Whether this node is a member with quorum. */
bool groups_have_lease(const struct groups *groups);

/* Pauses a member, so that it gets no VMs, or resumes it, in one transaction with two other
 * changes. The setting survives reboots. On failure, returns false after a short delay; the
 * change may still take effect. */
RT_BLOCKS bool groups_pause(struct groups *groups, uint32_t member, bool paused,
                            const struct db_change with[2]);
bool groups_is_paused(const struct groups *groups, uint32_t member);
/* Returns the preferred owners of a VM of the cluster, as this node's database has them. */
const struct preferred_owners *groups_preferred_owners(const struct groups *groups, const char *vm);
void groups_record_pause(const struct groups *groups, uint32_t member, bool paused);

/* On the owner: shuts the VM down, with the others on its LUN, and gives it to a member, or for
 * MEMBER_NONE to the best one. After false `why` says why not. */
RT_BLOCKS bool groups_move(struct groups *groups, const char *vm, uint32_t member,
                           char why[PLACEMENT_WHY_BYTES]);
/* On the owner, migrates the VM to the best member, and to the next if that fails. Returns false
 * with the reason in `why` if none is left.
 * Waits until the VM is there. If a VM that is off takes minutes to leave, the call returns and
 * the VM leaves later. */
RT_BLOCKS bool groups_migrate(struct groups *groups, const char *vm, char why[PLACEMENT_WHY_BYTES]);
/* After groups_move or groups_migrate has returned true, this node may still have to keep the VM.
 * Returns whether that has happened, with the reason in `why`. */
bool groups_has_kept(const struct groups *groups, const char *vm, char why[PLACEMENT_WHY_BYTES]);
/* Migrates the VM to `member`, as a part of a drain or of its undoing. Returns when the
 * migration has ended, or at once if this node does not own the VM. */
RT_BLOCKS void groups_migrate_to(struct groups *groups, const char *vm, uint32_t member,
                                 bool drains);
struct migration_order;
/* What an administrator's order adds to the cluster's own rules for an evacuation. */
struct evacuation_terms {
    /* Returns the set of members that are not to be tried again for the VM. */
    member_set (*tried)(void *context, const char *vm);
    /* May change a migration to `member` before it begins. */
    void (*amend)(void *context, uint32_t member, struct migration_order *order);
    void *context;
};
/* Migrates this node's VMs to members that are not excluded, the highest priority first, and tries
 * the next member if one fails. Returns whether none is left. `terms` may be NULL. */
RT_BLOCKS bool groups_evacuate(struct groups *groups, member_set excluded,
                               const struct evacuation_terms *terms);
/* After groups_evacuate has returned false, returns the cause (rt/reason.h) for which a VM stayed. */
uint32_t groups_cause_of_stay(const struct groups *groups);

/* Sets the members whose shutdown keeps the VMs that cannot migrate. These VMs wait for such a
 * member as long as it is paused. The set is not stored, so each node has to be told. */
void groups_keep_vms_on(struct groups *groups, member_set members);
/* Returns whether a VM that belongs to this node should run, and has yet to boot. */
bool groups_has_pending_start(const struct groups *groups);

/* Hears in each round of the HA manager why a VM, given by its number, holds up a shutdown. */
struct shutdown_listener {
    void (*stays)(void *context, uint32_t vm, const char *why);
    void *context;
};
/* Moves or stops the node's VMs before it loses its power. With a `listener`, SHUTDOWN_MIGRATE under
 * the HA manager stops no VM, and waits without a limit until each has left or was stopped.
 * False if that could not be done in order, as without quorum. */
RT_BLOCKS bool groups_shut_down(struct groups *groups, enum groups_shutdown how,
                                const struct shutdown_listener *listener);
/* Leaves the cluster after groups_shut_down. Returns whether that was done in order. */
RT_BLOCKS bool groups_leave(struct groups *groups);
/* Returns whether the member has announced its shutdown in its present incarnation. */
bool groups_is_stopping(const struct groups *groups, uint32_t member);

/* Returns why `change` cannot be applied to the VM's settings now, or NULL if it can. */
const char *groups_check_change(const struct groups *groups, const char *vm,
                                const struct vm_settings_change *change);
/* Changes a VM's settings, in one transaction with two other changes. Returns the results of
 * db_commit. */
RT_CHECKED RT_BLOCKS enum rt_error groups_commit_change(struct groups *groups, const char *vm,
                                                        const struct vm_settings_change *change,
                                                        const struct db_change with[2],
                                                        rt_time deadline);
void groups_encode_change(const struct vm_settings_change *change, struct encoder *out);
struct vm_settings_change groups_decode_change(struct decoder *in, uint32_t members);

#endif
