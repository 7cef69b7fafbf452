/* cluster/vms/vms.h - the one owner of each VM on a node.
 *
 *     groups   migration   snapshots   replica   disks   volumes   an administrator
 *        └─────────┴───────────┴─────┬────┴────────┴────────┴────────────┘
 *                               cluster/vms ──► the hypervisor, cluster/storage
 *
 * The service runs on every node, with or without storage or a cluster. It has a record for each VM
 * that may ever be there, with a state:
 *
 *              ┌──► starting ──┐                 ┌──► paused ◄──┐
 *        off ──┤               ├──► running ◄────┤              │
 *       ▲ ▲    ├──► arriving ──┘                 └──► stopping ─┘
 *       │ ▼    │
 *       │ saved┘
 *       └────────────── from every state
 *
 *     from \ to   off   saved   starting   arriving   running   paused   stopping
 *     off                x         x          x
 *     saved        x               x          x
 *     starting     x                                     x
 *     arriving     x     x                               x
 *     running      x                                               x        x
 *     paused       x                                     x
 *     stopping     x                                     x         x
 *
 *  V1. Only this service creates, boots, pauses, resumes, shuts down and destroys instances, and a
 *      VM has at most one here. A call that names an instance which is gone does nothing.
 *  V2. One function changes the state, and asserts the move. What happens without an order, such as
 *      a crash of the guest, takes the same way before any call looks at the VM.
 *  V3. Whoever changes a VM over some time does so within an operation. One constant table says for
 *      each earlier operation whether a new one proceeds, waits, is refused or ends it.
 *  V4. A pause has reasons. The VM runs when it has none, so nobody ends another's pause.
 *  V5. An authority says whether this node may run and change the VM: the node itself, or its
 *      cluster. Unless it has lent the VM to an operation, it may stop and start it at any time.
 *  V6. A replica can veto a start, and a change of the disks behind its back. It is asked when a
 *      start is ordered, and again at each boot.
 *  V7. Every boot is vms_boot: get the LUNs, create, ask veto and authority, apply the layout, boot, announce.
 *  V8. A VM that has lost its storage for too long is given up: its authority turns it off, and
 *      does not start it on this node before the storage is back.
 *  V9. Memory that is older than the disks would corrupt them. So only a VM that is VMS_SAVED
 *      resumes from saved memory (vms_memory.h), and it leaves that state when it is run in
 *      another way, is turned off, or its disks change.
 *
 * The rare cases of power are these:
 *
 *  - Switching on a VM that is on does nothing, and does not wait. A crash of the guest is no
 *    order, and never waits.
 *  - A paused guest does not flush its disks. A `restart` that waits for the flush goes on when the
 *    VM is resumed, or fails at its `timeout`.
 *  - A start that has waited for a migration fails if the VM has left. If the source has passed the
 *    commit point and cannot reach the target, the VM may be running there. A start then waits for
 *    the target's answer, and is refused once the answer has been missing for a minute.
 *  - Outside a cluster, `power-off` is refused from the commit point of a quick migration until the
 *    VM has been restored. Before that point, the order ends as soon as a reboot of the node would
 *    no longer restore the VM. The order fails while the VM's node is off, because the node may
 *    bring the VM back.
 *  - A site that holds a replica refuses a start. Only a failover starts the VM there.
 *  - A refused operation leaves a saved VM saved. If a disk change is under way, the start of a
 *    saved VM waits for at most a second, and then boots the VM.
 *
 * The pause of a migration lasts from the last round until the hand-over is decided. A snapshot
 * pauses the VM while it captures the memory. A pause for a shared volume ends with the request that
 * was held, and a pause for a lost lease ends when the node has quorum again.
 *
 * A VM outside a cluster has an entry in the store of its host (vm_entry.h). All else is in memory
 * only: a crash of the node ends its operations, too.
 *
 * An arrival waits at most 2 s for another operation, or 15 s for disks that move with the VM.
 *
 * In a cluster, a node may take a snapshot of a VM, revert the VM or change its disks only while
 * the node owns the VM and has quorum. If the node lacks ownership or quorum, such a request
 * waits up to 10 s, and is then refused.
 *
 * A start of a VM takes about 40 ms plus the VM's `failover.boot-time` if a cluster makes it, if
 * it is part of a `restart`, or if it has waited for another operation.
 *
 * A change of the disks of a saved VM discards its memory (V9). If a cluster or a quick
 * migration has saved the VM, the change is refused instead. */
#ifndef ORRERY_CLUSTER_VMS_VMS_H
#define ORRERY_CLUSTER_VMS_VMS_H

#include "rt/rt.h"

struct storage_service;
struct vms_needs;
struct vms_order;
struct vms_service;
struct vms_vm;

/* What a host that shuts down does with a VM whose authority it is. */
enum vms_stop_action { VMS_STOP_TURN_OFF, VMS_STOP_SHUT_DOWN, VMS_STOP_SAVE };

struct vms_vm_settings {
    const char *name;
    const void *config; /* The configuration for rt_vm_create. */
    uint32_t config_length;
    uint64_t pages; /* The memory that the VM starts with. */
    struct rt_announcement announcement;
    /* The node is not the VM's authority, and does nothing before vms_set_authority. */
    bool awaits_authority;
    /* A write that finds no space outside a shared volume pauses the VM instead of failing. */
    bool pauses_when_full;
    bool lacks_backup_service;
    bool lacks_live_migration, lacks_quick_migration;
    /* A container: a migration takes neither memory nor state along, and vms_run boots it. */
    bool moves_by_restart;
    rt_time boot_ns; /* How long a boot is expected to take. */
    /* If not NULL, a boot waits until this disk can be read, both before and after `boot_ns`.
     * rt_vm_boot then takes no time of its own. */
    const char *boot_disk;
    const struct vms_needs *needs; /* What a start opens (vms_needs.h); NULL for nothing. */
    enum vms_stop_action stop_action;
    bool starts_with_host, has_replica;
    bool always_starts;     /* It starts with its host even if it was off. */
    bool boots_slowly;      /* A boot takes time, so a start with the host needs a task. */
    uint64_t saved_sectors; /* The size of the area for the VM's saved state. */
    /* The initial values, which hold until a stored entry overrides them. */
    uint32_t first_host;
    bool begins_on;
    struct rt_memory_limits limits; /* zeroes if its memory is static */
};

/* The service borrows the settings, and all that they point to, for as long as the node runs. */
struct vms_settings {
    const struct vms_vm_settings *const *vms; /* in the order of their names, as by strcmp */
    uint32_t count;
    uint32_t host; /* The number of this host. */
    /* For each VM, a disk of this node that is set aside for its saved state, or NULL. The list
     * itself may be NULL. */
    const char *const *saved_disks;
    /* The free ends of the node's disks, which hold the saved states of the other VMs. */
    const char *const *spare_disks;
    uint32_t spare_count;
};

/* Returns the size of the memory that vms_start needs. A node cannot do without this service, so
 * that memory is set aside in advance. */
size_t vms_bytes(const struct vms_settings *settings);
/* Starts the service without blocking. `memory` has vms_bytes bytes, aligned for any type.
 * `storage` may be NULL. */
struct vms_service *vms_start(struct rt *rt, const struct vms_settings *settings,
                              struct storage_service *storage, void *memory);
/* Starts the VMs that start with their host (E2). It is the last step of a boot, when all
 * services run. */
void vms_start_with_host(struct vms_service *service);
/* Postpones those starts, or lets them happen. */
void vms_hold_starts(struct vms_service *service, bool holds);
/* Before a planned reboot, stores which unclustered VMs run, of those that do not start with their
 * host. After the reboot, vms_start_noted starts them. */
RT_BLOCKS void vms_note_running(struct vms_service *service);
void vms_start_noted(struct vms_service *service);
/* Returns whether an unclustered VM is starting, or is about to start by itself. */
bool vms_has_pending_start(struct vms_service *service);
/* Returns the named VM, or NULL if the settings have no such VM or `service` is NULL. */
struct vms_vm *vms_find(struct vms_service *service, const char *name);
/* These convert between a VM and its index in the service, which never changes. */
uint32_t vms_index(const struct vms_vm *vm);
struct vms_vm *vms_at(struct vms_service *service, uint32_t index);

/* ---- the entry (vm_entry.h); for a VM of a cluster these do nothing ---- */

/* Reads the entries unless they have been read (E1). Returns false if the store fails. `service`
 * may be NULL. */
bool vms_recall(struct vms_service *service);
/* Waits until the VM's entry has been read. */
RT_BLOCKS void vms_await_entry(struct vms_vm *vm);
/* Makes the changes so far durable, or returns an error of rt_store_put. `vm` may be NULL. */
RT_CHECKED RT_BLOCKS enum rt_error vms_store_entry(struct vms_vm *vm);

/* Where a VM lives, according to its entry. */
enum vms_home { VMS_HOME_UNKNOWN, VMS_HOME_HERE, VMS_HOME_ELSEWHERE, VMS_HOME_FORGOTTEN /* E7 */ };
enum vms_home vms_home(const struct vms_vm *vm);

enum vms_hand_over {
    VMS_EXPECTED, /* its instance is being filled here */
    VMS_OWNED,
    VMS_GIVEN,
    VMS_TAKEN_BACK,
};
/* Updates the VM's entry for a step of the hand-over `id` (E4). */
void vms_note_hand_over(struct vms_vm *vm, enum vms_hand_over step, uint64_t id);
/* Takes the VM's LUNs by force, and makes it a VM of this host that is off (E6). `limits` is a
 * change to the memory limits in its settings. After an error `*why` is the reason. TIMED_OUT
 * means that the adoption is done but may not be durable. */
RT_CHECKED RT_BLOCKS enum rt_error vms_adopt(struct vms_vm *vm,
                                             const struct rt_memory_limits *limits,
                                             const char **why);
/* Turns the VM off and interrupts all work on it, because another host is to adopt it (E6). */
void vms_begin_to_disown(struct vms_vm *vm);
/* Waits for that work to end after vms_begin_to_disown, and gives the VM up durably. Returns
 * false if the wait times out or the store fails. */
RT_CHECKED RT_BLOCKS bool vms_disown(struct vms_vm *vm);
bool vms_is_being_disowned(const struct vms_vm *vm);
/* Waits for the VM's migrations, and changes its limits as memory_limits_change does. REFUSED
 * means that nothing was changed. After any other error the limits apply but may not be durable.
 * On error `*why` is the reason. */
RT_CHECKED RT_BLOCKS enum rt_error vms_change_limits(struct vms_vm *vm,
                                                     const struct rt_memory_limits *change,
                                                     const char **why);

/* ---- the instance (V1, V2) ---- */

enum vms_state {
    VMS_OFF,
    VMS_SAVED, /* the VM is off, and has saved memory to resume from */
    VMS_STARTING,
    VMS_ARRIVING, /* it is being filled from a migration, a saved state or a snapshot */
    VMS_RUNNING,
    VMS_PAUSED,
    VMS_STOPPING, /* its guest was asked to shut down */
    VMS_STATES
};

enum vms_state vms_state(struct vms_vm *vm);
/* Returns whether the VM has no instance here, and none is being created. */
bool vms_is_off(struct vms_vm *vm);
/* Returns the VM's instance if it is running, paused or stopping, or else NULL. */
struct rt_vm *vms_instance(struct vms_vm *vm);

/* Boots the VM (V7). After a failure `*why` is the reason (rt/reason.h). Returns DENIED if the
 * authority objects, REFUSED if the veto or the owner of a LUN does, CANCELLED if the VM was
 * turned off or lost its lease meanwhile, or an error of rt_vm_create. */
RT_CHECKED RT_BLOCKS enum rt_error vms_boot(struct vms_vm *vm, const char **why);
/* Creates an empty instance for the caller to fill. Fails like rt_vm_create, or with CANCELLED. */
RT_CHECKED RT_BLOCKS enum rt_error vms_receive(struct vms_vm *vm, const void *config,
                                               uint32_t length, struct rt_vm **out,
                                               const char **why);
/* Runs an instance that has been filled. Returns NOT_FOUND if it is gone, and WRONG_STATE if it
 * cannot run, for example without a lease. */
RT_CHECKED RT_BLOCKS enum rt_error vms_run(struct vms_vm *vm, struct rt_vm *instance);
/* Makes vms_run leave this arriving instance paused for an administrator. The VM announces its
 * addresses when it is resumed. */
void vms_arrive_paused(struct vms_vm *vm, const struct rt_vm *instance);
/* Shuts the guest down, like rt_vm_shut_down. */
RT_CHECKED RT_BLOCKS enum rt_error vms_shut_down(struct vms_vm *vm, struct rt_vm *instance,
                                                 rt_time deadline);
void vms_destroy(struct vms_vm *vm, struct rt_vm *instance);
/* Destroys the VM's instance, or aborts a boot or an arrival that has no instance yet. */
void vms_turn_off(struct vms_vm *vm);

/* ---- pauses (V4) ---- */

enum vms_pause {
    VMS_FOR_MIGRATION = 1 << 0,
    VMS_FOR_SNAPSHOT = 1 << 1, /* also used while the VM is being saved */
    VMS_FOR_VOLUME = 1 << 2,
    VMS_FOR_ADMINISTRATOR = 1 << 3,
    /* The hypervisor's pause for an expired lease (rt_vm_lease). Any other reason replaces it,
     * and it returns when the last one is lifted while the lease is still expired. */
    VMS_FOR_LEASE = 1 << 4,
    VMS_FOR_STORAGE = 1 << 5, /* a volume is lost or nearly full, whether or not a request waits */
};

/* Returns the VM's pause reasons as a bit set, which is cleared when the instance ends. */
uint32_t vms_pauses(struct vms_vm *vm);
/* Pauses the VM. After RT_OK no instruction retires until this reason is lifted. Returns
 * NOT_FOUND if the instance is gone, and WRONG_STATE if it has never run or has this reason
 * already. */
RT_CHECKED RT_BLOCKS enum rt_error vms_pause(struct vms_vm *vm, struct rt_vm *instance,
                                             enum vms_pause reason);
/* Lifts a pause reason. Returns true if the VM had the reason and now runs. */
RT_BLOCKS bool vms_resume(struct vms_vm *vm, struct rt_vm *instance, enum vms_pause reason);
/* Turns a reason into VMS_FOR_ADMINISTRATOR, so that only an order resumes the VM. */
void vms_leave_paused(struct vms_vm *vm, struct rt_vm *instance, enum vms_pause reason);

/* ---- health (V8) ---- */

/* Returns how long the guest has sent no heartbeats, counted from the first call that noticed. */
rt_time vms_silence_ns(struct vms_vm *vm);
/* Sets whether storage that the VM needs is out of this node's reach. */
void vms_set_storage_lost(struct vms_vm *vm, bool lost);
bool vms_storage_is_lost(const struct vms_vm *vm);
/* Has a VM that lost its storage turned off. With `for_good` it stays off until an administrator
 * starts it. The call may be repeated until the instance is gone. */
void vms_give_up(struct vms_vm *vm, bool for_good);

/* ---- operations (V3) ---- */

enum vms_kind {
    VMS_POWER_ON,
    VMS_POWER_OFF,
    VMS_RESTART,
    VMS_PAUSE, /* an administrator's pause or resume */
    VMS_MIGRATION,
    VMS_ARRIVAL,      /* the other end of a migration */
    VMS_DISK_ARRIVAL, /* the target's end for the disks that move with a migration */
    VMS_SNAPSHOT,     /* take, delete, export, back up */
    VMS_REVERT,       /* apply a snapshot, import: disks and instance are replaced */
    VMS_DISK_CHANGE,  /* add, remove, move, set the controllers */
    VMS_FAILOVER,     /* a planned failover to the replica, from the shutdown to the lock */
    VMS_UNDO_FAILOVER,
    VMS_RESIZE, /* a disk grows */
    VMS_KINDS
};

/* What a second operation does about a first. */
enum vms_rule {
    VMS_PROCEEDS,
    VMS_ENDS, /* it proceeds, and the first gives up */
    VMS_WAITS,
    VMS_REFUSED,
};

enum vms_rule vms_rule(enum vms_kind first, enum vms_kind second);
/* Returns the name of an operation kind in the manual. */
const char *vms_kind_name(enum vms_kind kind);

/* An operation on a VM. The caller sets the first six fields, and keeps the structure alive
 * from vms_begin to vms_end. */
struct vms_operation {
    enum vms_kind kind;
    /* The constant reason given to refused operations, such as "a snapshot is being taken". */
    const char *doing;
    rt_time patience_ns; /* The timeout for waiting on other operations, or 0 for none. */
    void (*interrupt)(void *context); /* Called after `ended` is set. May be NULL. */
    void *context;
    /* Called when the table refuses a later operation because of this one. May be NULL. */
    void (*refuses)(void *context, enum vms_kind refused);
    const char *ended;  /* If not NULL, the reason why the operation must abort. */
    bool met_power_off; /* an administrator has switched the VM off meanwhile */
    /* The rest is private. */
    struct vms_vm *vm;
    struct vms_operation *next;
    bool begun, moves_storage;
    const char *refusals[VMS_KINDS]; /* The reasons set by vms_refuse. */
};

/* Begins an operation. Waits for conflicting operations and, if it changes the VM's disks, some
 * seconds for the authority. Returns a constant reason if it is refused. Otherwise returns NULL,
 * and the caller must call vms_end. */
RT_CHECKED RT_BLOCKS const char *vms_begin(struct vms_vm *vm, struct vms_operation *operation);
/* Resumes an operation that was in progress before the node rebooted. It begins whatever the
 * table says, ahead of all waiting operations. */
void vms_continue(struct vms_vm *vm, struct vms_operation *operation);
/* Sets the rule for new operations on unclustered VMs: VMS_WAITS or VMS_REFUSED until the node
 * has resumed all interrupted operations, and then VMS_PROCEEDS. `service` may be NULL. */
void vms_hold_back(struct vms_service *service, enum vms_rule rule);
/* Makes `operation` refuse later operations of `kind`, including waiting ones, whatever the
 * table says. `why` is a constant reason, or NULL to lift the refusal. */
void vms_refuse(struct vms_operation *operation, enum vms_kind kind, const char *why);
/* Takes one of the node's `limit` slots for storage moves until the operation ends. If none is
 * free, waits at most a second for a change and returns TIMED_OUT. */
RT_CHECKED RT_BLOCKS enum rt_error vms_await_storage_move(struct vms_operation *operation,
                                                          uint32_t limit);
/* Discards the VM's saved memory (V9). An operation calls this when it changes the disks or
 * their layout and can no longer be refused. vms_prepare_revert includes it. */
void vms_change_disks(struct vms_operation *operation);
/* Ends an operation. Does nothing if it is not in progress. */
void vms_end(struct vms_operation *operation);
/* Returns the constant reason why the VM's settings forbid a live or quick migration, or NULL. */
const char *vms_migration_obstacle(const struct vms_vm *vm, bool is_quick);
const struct vms_vm_settings *vms_settings_of(const struct vms_vm *vm);
/* Returns whether an operation of this kind is in progress or waiting. */
bool vms_has(const struct vms_vm *vm, enum vms_kind kind);
/* Returns whether an operation in progress changes the disks or moves them. */
bool vms_disks_are_busy(const struct vms_vm *vm);

/* ---- saving (V9) ---- */

/* Whether vms_stop_host would have anything to do. */
bool vms_has_stop_actions(struct vms_service *service);
/* Applies each VM's stop action before the host loses power, and admits no further operation on
 * those VMs. A VM that cannot be saved is shut down. */
RT_BLOCKS void vms_stop_host(struct vms_service *service);

/* Whether a backup may ask its guest to quiesce. */
bool vms_has_backup_service(const struct vms_vm *vm);
/* Begins `operation` and pauses the VM, for a backup that cannot quiesce it. Returns the
 * instance, after which the caller must call vms_end_backup. Returns NULL if the VM does not
 * run, is busy, or has no area to be saved in. */
RT_CHECKED RT_BLOCKS struct rt_vm *vms_begin_backup(struct vms_vm *vm,
                                                    struct vms_operation *operation);
/* Saves the VM and reads the state back, which accounts for its downtime. The VM resumes from
 * the memory that it has kept, so a failure costs nothing. Returns false if the instance is
 * gone. */
RT_BLOCKS bool vms_end_backup(struct vms_operation *operation, struct rt_vm *instance);

/* ---- the authority (V5) ---- */

enum vms_power { VMS_START, VMS_SHUT_DOWN, VMS_TURN_OFF };

/* The interface of whoever decides whether a VM may run here. Functions that return a string
 * return a constant reason for a failure, or NULL. */
struct vms_authority {
    /* The authority queues power requests, and later starts or stops the VM on any node with
     * room. `set_power` then does not block. */
    bool places;
    /* Whether this node may use the VM's disks now. */
    bool (*owns)(void *context);
    /* Returns whether the authority would restart the VM by itself. May be NULL. */
    bool (*keeps_running)(void *context);
    /* Returns whether the last power request is an administrator's OFF. Only with `places`. */
    bool (*is_ordered_off)(void *context);
    /* Implements vms_was_started_for. Only with `places`. */
    bool (*was_started_for)(void *context, uint32_t request);
    /* Overwrites `limits` if the authority has stored other memory limits. Only with `places`. */
    void (*read_limits)(void *context, struct rt_memory_limits *limits);
    /* Requests a start or stop. The request is void once this node has lost the VM, and
     * `await_power` then fails. */
    RT_BLOCKS const char *(*set_power)(void *context, enum vms_power power, rt_time deadline);
    /* Takes over an administrator's ON or OFF order on any node, and ends it. Only with
     * `places`. */
    void (*take_order)(void *context, struct vms_order *order);
    RT_BLOCKS const char *(*await_power)(void *context, enum vms_power power, rt_time deadline);
    RT_BLOCKS enum rt_error (*await_commit)(void *context, rt_time deadline); /* may be NULL */
    /* Whether an instance that vms_boot has created may boot. */
    bool (*admit)(void *context, struct rt_vm *instance);
    /* From `lend` to `take_back` the authority leaves the VM alone. `lend` returns false if the
     * authority is busy with the VM. */
    bool (*lend)(void *context);
    void (*take_back)(void *context);
    /* Makes `instance` the one that may run, while the VM is lent. */
    RT_BLOCKS bool (*replace)(void *context, struct rt_vm *instance);
};

/* Sets the VM's authority, before the node first blocks. The table is borrowed. */
void vms_set_authority(struct vms_vm *vm, const struct vms_authority *authority, void *context);
/* Wakes all waiting tasks. An authority calls it when `owns` or `lend` may have become true. */
void vms_notify(struct vms_service *service);

/* Returns the VM's memory limits, as its authority has them. */
struct rt_memory_limits vms_limits(const struct vms_vm *vm);
/* Applies vms_limits to the VM's instance. */
void vms_apply_limits(struct vms_vm *vm);
/* Whether its authority is a cluster, and not the node. */
bool vms_is_clustered(const struct vms_vm *vm);
/* Returns whether this node may use the VM's disks now. The answer may change during any
 * blocking call. */
bool vms_owns(const struct vms_vm *vm);
/* Whether the VM is here, or is only down until its authority can start it again. */
bool vms_should_run(struct vms_vm *vm);
/* Returns whether an administrator has switched the VM off, and nobody has started it since. */
bool vms_is_ordered_off(const struct vms_vm *vm);
/* Attributes the next start to the failover with this request, or to none if it is 0. The
 * authority stores the request with the VM's power state, so that a stale journal cannot undo a
 * later power-off. */
void vms_start_for(struct vms_vm *vm, uint32_t request);
uint32_t vms_starts_for(const struct vms_vm *vm);
/* Returns whether the start for `request` has been done, and so must not be repeated. */
bool vms_was_started_for(const struct vms_vm *vm, uint32_t request);
/* Whether a start can be expected to find its memory. */
bool vms_has_room(const struct vms_vm *vm);
/* Asks the authority to start or stop the VM, unless this node loses the VM first. Returns why
 * that failed, or NULL. Services use this, and administrators use vms_order. */
RT_CHECKED RT_BLOCKS const char *vms_set_power(struct vms_vm *vm, enum vms_power power,
                                               rt_time deadline);
/* Waits until the authority has started or stopped the VM. Returns why that failed, or NULL. */
RT_CHECKED RT_BLOCKS const char *vms_await_power(struct vms_vm *vm, enum vms_power power,
                                                 rt_time deadline);
/* Waits only until the last power request is durable. Returns DENIED if this node has lost the
 * VM first, and WRONG_STATE if another member's request has overtaken it (unless both are
 * starts). After TIMED_OUT it may still become durable. */
RT_CHECKED RT_BLOCKS enum rt_error vms_await_commit(struct vms_vm *vm, rt_time deadline);
/* Within VMS_REVERT: runs an instance that was filled, as a new run of the VM. */
RT_CHECKED RT_BLOCKS bool vms_replace(struct vms_vm *vm, struct rt_vm *instance);

/* ---- the veto (V6): a replica's right to forbid a start ---- */

/* A replica's callbacks. Those that return a string return the reason for a veto, or NULL to
 * allow the action. */
struct vms_veto {
    /* Whether `may_start` would answer without blocking. */
    bool (*knows)(void *context);
    RT_BLOCKS const char *(*may_start)(void *context);
    /* Called before the content of the disks changes in a way that the filters of
     * cluster/storage do not see. */
    RT_BLOCKS const char *(*prepare_revert)(void *context, const char *cause);
    /* Before a start that nobody has ordered: finds out what has happened while the host was off. */
    RT_BLOCKS void (*catch_up)(void *context);
};

/* Sets the VM's veto, before the node first blocks. The table is borrowed. */
void vms_set_veto(struct vms_vm *vm, const struct vms_veto *veto, void *context);
/* Asks the veto before the disks are replaced, and discards saved memory if it agrees. Returns
 * the reason for a veto, or NULL. */
RT_CHECKED RT_BLOCKS const char *vms_prepare_revert(struct vms_vm *vm, const char *cause);

/* ---- watchers ---- */

enum vms_news {
    VMS_ACQUIRED, /* this node has got the VM's disks, or got them back; it may be off */
    VMS_SWITCHED_ON,
    VMS_SWITCHED_OFF, /* by its guest or an administrator */
    VMS_DIED,         /* it crashed, or its guest hangs */
    VMS_LEASE_OVER,
    VMS_GIVEN_UP,          /* V8: an authority that `places` has to turn it off */
    VMS_GIVEN_UP_FOR_GOOD, /* ... and leave it off */
    VMS_STORAGE_BACK,
    VMS_OWNED_ELSEWHERE, /* its cluster has given it to another node, until VMS_ACQUIRED */
};

struct vms_event {
    enum vms_news what;
    const char *vm;
    struct rt_vm *instance; /* The instance, which may be gone already, or NULL. */
    rt_time at;             /* The time of the event, by rt_uptime. */
};

/* A subscription to VM events, which the caller keeps alive for as long as the node runs.
 * `heard` must not block. */
struct vms_watch {
    void (*heard)(void *context, const struct vms_event *event);
    void *context;
    struct vms_watch *next;
};

/* Adds a watcher. Returns false if memory runs out. */
RT_CHECKED bool vms_watch(struct vms_service *service, struct vms_watch *watch);
/* Marks the VM as this node's in storage, and sends VMS_ACQUIRED to the watchers. */
void vms_acquire(struct vms_vm *vm);
/* Sends VMS_OWNED_ELSEWHERE to the watchers. Only an authority that `places` calls it. */
void vms_tell_owned_elsewhere(struct vms_vm *vm);
/* Aborts the waiting start orders after a migration has given the VM to another node
 * permanently. */
void vms_part(struct vms_vm *vm);

/* ---- an administrator's orders ---- */

enum vms_verb {
    VMS_ORDER_ON,
    VMS_ORDER_OFF,
    VMS_ORDER_RESTART, /* the guest flushes its disks first */
    VMS_ORDER_PAUSE,
    VMS_ORDER_RESUME,
};

/* An administrator's order, which the caller keeps alive until `ends` is called. None of the
 * callbacks may block. */
struct vms_order {
    enum vms_verb verb;
    /* How long the guest may take to flush its disks before a restart or a power-off. A power-off
     * with 0 does not tell the guest. */
    rt_time flush_ns;
    /* These two are for an authority that `places`. `id` is higher for later orders, equal in
     * the copies that other nodes get, and 0 if absent. `patience_ns` is the timeout for making
     * the order durable, or 0 for none. */
    uint64_t id;
    rt_time patience_ns;
    /* Called during a restart, after the guest has flushed. Returns false if the order has been
     * abandoned. May be NULL. */
    bool (*may_stop)(struct vms_order *order);
    /* Called just before the order destroys `instance`. */
    void (*stops)(struct vms_order *order, struct rt_vm *instance);
    /* Called when a lone host has carried out the order but not yet stored the result (E3). May
     * be NULL. */
    void (*acts)(struct vms_order *order);
    /* Receives the result. REFUSED means that nothing was changed, and TIMED_OUT that the
     * outcome is in doubt. `why` is a constant sentence, or NULL after RT_OK. */
    void (*ends)(struct vms_order *order, enum rt_error err, const char *why);
    /* The rest belongs to this service and to the authority. */
    struct vms_vm *vm;
    struct vms_operation operation;
    rt_time given_at; /* When the order was given, by rt_uptime. */
    struct vms_order *next;
};

/* Submits an order. The call waits only for the hypervisor's own work, and may end the order
 * before it returns. Orders take effect in the sequence in which they are given. With an
 * authority that `places`, ON and OFF end when they are durable. */
void vms_order(struct vms_vm *vm, struct vms_order *order);

#endif
