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
 *  V9. Memory that is older than the disks would corrupt them. So only a VM that is VMS_SAVED goes on
 *      from saved memory (vms_memory.h), and it leaves that state when it is run in another way, is
 *      turned off, or its disks change.
 *
 * A VM outside a cluster has an entry in the store of its host (vm_entry.h). All else is in memory
 * only: a crash of the node ends its operations, too. */
#ifndef ORRERY_CLUSTER_VMS_VMS_H
#define ORRERY_CLUSTER_VMS_VMS_H

#include "rt/rt.h"

struct storage_service;
struct vms_order;
struct vms_service;
struct vms_vm;

/* What a host that shuts down does with a VM whose authority it is. */
enum vms_stop_action { VMS_STOP_TURN_OFF, VMS_STOP_SHUT_DOWN, VMS_STOP_SAVE };

struct vms_vm_settings {
    const char *name;
    const void *config; /* for rt_vm_create */
    uint32_t config_length;
    uint64_t pages; /* that it starts with */
    struct rt_announcement announcement;
    bool awaits_authority; /* this node is none for it: it does nothing before vms_set_authority */
    bool
        pauses_when_full; /* instead of failing a write that finds no room outside a shared volume */
    bool lacks_backup_service;
    enum vms_stop_action stop_action;
    bool starts_with_host, has_replica;
    uint64_t saved_sectors; /* of an area for its saved state */
    /* Until an entry says otherwise. */
    uint32_t first_host;
    bool begins_on;
    struct rt_memory_limits limits; /* zeroes if its memory is static */
};

/* Borrowed, with all that it points to, for as long as the node runs. */
struct vms_settings {
    const struct vms_vm_settings *const *vms; /* in the order of their names, as by strcmp */
    uint32_t count;
    uint32_t host; /* this one */
    /* For each, a disk of this node that is set aside for its saved state, or NULL. The list may be NULL. */
    const char *const *saved_disks;
    /* The free ends of its disks, for the states of other VMs. */
    const char *const *spare_disks;
    uint32_t spare_count;
};

/* A node cannot do without this service, so it starts in memory that was set aside for it: so many
 * bytes, aligned for any type. It does not block. `storage` may be NULL. */
size_t vms_bytes(const struct vms_settings *settings);
struct vms_service *vms_start(struct rt *rt, const struct vms_settings *settings,
                              struct storage_service *storage, void *memory);
/* E2. The last step of a boot, when all services are there. */
void vms_start_with_host(struct vms_service *service);
/* NULL if the settings have no such VM, or `service` is NULL. */
struct vms_vm *vms_find(struct vms_service *service, const char *name);

/* ---- the entry (vm_entry.h); for a VM of a cluster these do nothing ---- */

/* E1: reads the entries, unless that is done. False if the store fails. `service` may be NULL. */
bool vms_recall(struct vms_service *service);
/* Waits until that has succeeded. */
RT_BLOCKS void vms_await_entry(struct vms_vm *vm);
/* Makes the changes so far durable, or returns an error of rt_store_put. `vm` may be NULL. */
RT_CHECKED RT_BLOCKS enum rt_error vms_store_entry(struct vms_vm *vm);

/* Where its entry says that it lives. */
enum vms_home { VMS_HOME_UNKNOWN, VMS_HOME_HERE, VMS_HOME_ELSEWHERE, VMS_HOME_FORGOTTEN /* E7 */ };
enum vms_home vms_home(const struct vms_vm *vm);

enum vms_hand_over {
    VMS_EXPECTED, /* its instance is being filled here */
    VMS_OWNED,
    VMS_GIVEN,
    VMS_TAKEN_BACK,
};
/* E4 */
void vms_note_hand_over(struct vms_vm *vm, enum vms_hand_over step, uint64_t id);
/* E6: takes the VM's LUNs by force, and makes it a VM of this host that is off. `limits` is a change to
 * those of its settings. After an error `why` is a reason. TIMED_OUT: it is done, but may not be durable. */
RT_CHECKED RT_BLOCKS enum rt_error vms_adopt(struct vms_vm *vm,
                                             const struct rt_memory_limits *limits,
                                             const char **why);
/* E6: another host is to do that. The first call ends all work on the VM. The second follows it, waits for
 * that, and returns false if the store fails. */
void vms_begin_to_disown(struct vms_vm *vm);
RT_CHECKED RT_BLOCKS bool vms_disown(struct vms_vm *vm);
bool vms_is_being_disowned(const struct vms_vm *vm);
/* Waits for its migrations, and changes its limits as memory_limits_change does. REFUSED: nothing was
 * changed. After any other error they hold, but may not be durable. `why` is then a reason. */
RT_CHECKED RT_BLOCKS enum rt_error vms_change_limits(struct vms_vm *vm,
                                                     const struct rt_memory_limits *change,
                                                     const char **why);

/* ---- the instance (V1, V2) ---- */

enum vms_state {
    VMS_OFF,
    VMS_SAVED, /* it is off, and has memory to go on from */
    VMS_STARTING,
    VMS_ARRIVING, /* it is being filled from a migration, a saved state or a snapshot */
    VMS_RUNNING,
    VMS_PAUSED,
    VMS_STOPPING, /* its guest was asked to shut down */
    VMS_STATES
};

enum vms_state vms_state(struct vms_vm *vm);
/* It has no instance here, and none is being made. */
bool vms_is_off(struct vms_vm *vm);
/* Its instance if that has begun to run: it is running, paused or stopping. Else NULL. */
struct rt_vm *vms_instance(struct vms_vm *vm);

/* V7. After a failure `why` is a reason (rt/reason.h). The errors of rt_vm_create; DENIED: the
 * authority has said no; REFUSED: the veto has, or the owner of a LUN; CANCELLED: it was turned off meanwhile, or lost its lease. */
RT_CHECKED RT_BLOCKS enum rt_error vms_boot(struct vms_vm *vm, const char **why);
/* Makes an empty instance for the caller to fill. As rt_vm_create, and CANCELLED. */
RT_CHECKED RT_BLOCKS enum rt_error vms_receive(struct vms_vm *vm, const void *config,
                                               uint32_t length, struct rt_vm **out,
                                               const char **why);
/* Runs the instance that was filled. NOT_FOUND; WRONG_STATE, as without a lease. */
RT_CHECKED RT_BLOCKS enum rt_error vms_run(struct vms_vm *vm, struct rt_vm *instance);
/* As rt_vm_shut_down. */
RT_CHECKED RT_BLOCKS enum rt_error vms_shut_down(struct vms_vm *vm, struct rt_vm *instance,
                                                 rt_time deadline);
void vms_destroy(struct vms_vm *vm, struct rt_vm *instance);
/* Destroys whatever instance it has, and ends a boot or an arrival that has none yet. */
void vms_turn_off(struct vms_vm *vm);

/* ---- pauses (V4) ---- */

enum vms_pause {
    VMS_FOR_MIGRATION = 1 << 0,
    VMS_FOR_SNAPSHOT = 1 << 1, /* or while it is saved */
    VMS_FOR_VOLUME = 1 << 2,
    VMS_FOR_ADMINISTRATOR = 1 << 3,
    /* The hypervisor's own (rt_vm_lease). It gives way to any other reason, and comes back when the
     * last one goes while the lease is still over. */
    VMS_FOR_LEASE = 1 << 4,
    VMS_FOR_STORAGE = 1 << 5, /* a volume is lost or nearly full, whether or not a request waits */
};

/* The set of reasons; it is emptied when the instance goes. */
uint32_t vms_pauses(struct vms_vm *vm);
/* After RT_OK no instruction retires until this reason is taken back. NOT_FOUND; WRONG_STATE: the
 * instance has never run, or has this reason already. */
RT_CHECKED RT_BLOCKS enum rt_error vms_pause(struct vms_vm *vm, struct rt_vm *instance,
                                             enum vms_pause reason);
/* Takes a reason back. True if the VM had it, and runs now. */
RT_BLOCKS bool vms_resume(struct vms_vm *vm, struct rt_vm *instance, enum vms_pause reason);
/* Turns a reason into VMS_FOR_ADMINISTRATOR, so that only an order resumes the VM. */
void vms_leave_paused(struct vms_vm *vm, struct rt_vm *instance, enum vms_pause reason);

/* ---- health (V8) ---- */

/* For how long its guest has sent no heartbeats, counted from the first call that found it so. */
rt_time vms_silence_ns(struct vms_vm *vm);
/* Says whether storage that the VM needs is out of this node's reach. */
void vms_set_storage_lost(struct vms_vm *vm, bool lost);
bool vms_storage_is_lost(const struct vms_vm *vm);
/* Has the VM turned off for that; `for_good`: until an administrator starts it. It may be repeated
 * until the instance is gone. */
void vms_give_up(struct vms_vm *vm, bool for_good);

/* ---- operations (V3) ---- */

enum vms_kind {
    VMS_POWER_ON,
    VMS_POWER_OFF,
    VMS_RESTART,
    VMS_PAUSE, /* or resume, by an administrator */
    VMS_MIGRATION,
    VMS_ARRIVAL,      /* the other end of a migration */
    VMS_DISK_ARRIVAL, /* ... and of the disks that move with it */
    VMS_SNAPSHOT,     /* take, delete, export */
    VMS_REVERT,       /* apply a snapshot, import: disks and instance are replaced */
    VMS_DISK_CHANGE,  /* add, remove, move, set the controllers */
    VMS_FAILOVER,     /* a planned one to the replica, from the shutdown to the lock */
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
/* A word for the manual. */
const char *vms_kind_name(enum vms_kind kind);

/* The caller's storage, from vms_begin to vms_end. Start with the first five fields. */
struct vms_operation {
    enum vms_kind kind;
    const char *doing;   /* a constant that others are refused with: "a snapshot is being taken" */
    rt_time patience_ns; /* how long it waits for others; 0: for ever */
    void (*interrupt)(void *context); /* may be NULL; `ended` has been set */
    void *context;
    const char *ended;  /* not NULL: it has to give up, for this reason */
    bool met_power_off; /* an administrator has switched the VM off meanwhile */
    /* The rest is private. */
    struct vms_vm *vm;
    struct vms_operation *next;
    bool begun, moves_storage;
    const char *refusals[VMS_KINDS]; /* vms_refuse */
};

/* Waits for its turn and, if it changes the VM's disks, some seconds for the authority. Returns
 * NULL, and then vms_end follows; or a constant reason, why it is refused. */
RT_CHECKED RT_BLOCKS const char *vms_begin(struct vms_vm *vm, struct vms_operation *operation);
/* Begins, whatever the table says, what was under way before the node rebooted. It goes before all
 * that wait. */
void vms_continue(struct vms_vm *vm, struct vms_operation *operation);
/* While the node has not continued all that was under way, operations on VMs without a cluster
 * follow this rule: VMS_WAITS or VMS_REFUSED, and then VMS_PROCEEDS. `service` may be NULL. */
void vms_hold_back(struct vms_service *service, enum vms_rule rule);
/* From now on it refuses operations of that kind, whatever the table says, also those that wait.
 * `why` is a constant reason; NULL takes that back. */
void vms_refuse(struct vms_operation *operation, enum vms_kind kind, const char *why);
/* If fewer than `limit` operations on this node move storage, it is one of them until it ends.
 * Otherwise it waits for news, at most a second, and returns TIMED_OUT. */
RT_CHECKED RT_BLOCKS enum rt_error vms_await_storage_move(struct vms_operation *operation,
                                                          uint32_t limit);
/* The point at which an operation changes the disks or their layout, and can no longer be refused (V9).
 * vms_prepare_revert includes it. */
void vms_change_disks(struct vms_operation *operation);
/* Does nothing if it is not under way. */
void vms_end(struct vms_operation *operation);
/* Whether an operation of this kind is under way, or waits. */
bool vms_has(const struct vms_vm *vm, enum vms_kind kind);
/* Whether one is under way that changes the disks, or takes them elsewhere. */
bool vms_disks_are_busy(const struct vms_vm *vm);

/* ---- saving (V9) ---- */

/* Whether vms_stop_host would have anything to do. */
bool vms_has_stop_actions(struct vms_service *service);
/* The host is about to lose power. Applies the stop action of each VM, and admits no further
 * operation on those VMs. A VM that cannot be saved is shut down. */
RT_BLOCKS void vms_stop_host(struct vms_service *service);

/* Whether a backup may ask its guest to quiesce. */
bool vms_has_backup_service(const struct vms_vm *vm);
/* Begins `operation` and pauses the VM, for a backup that cannot quiesce it. Returns its instance,
 * and then vms_end_backup follows; NULL if it does not run, is busy, or has no place to be saved. */
RT_CHECKED RT_BLOCKS struct rt_vm *vms_begin_backup(struct vms_vm *vm,
                                                    struct vms_operation *operation);
/* Saves the VM and reads that back, which takes the time that it is away. It resumes from the
 * memory that it has kept, so a failure costs nothing. False if the instance is gone. */
RT_BLOCKS bool vms_end_backup(struct vms_operation *operation, struct rt_vm *instance);

/* ---- the authority (V5) ---- */

enum vms_power { VMS_START, VMS_SHUT_DOWN, VMS_TURN_OFF };

/* Reasons that these return are constants; NULL means success. */
struct vms_authority {
    /* It takes note of requests, and starts and stops the VM later, wherever there is room. Then
     * `set_power` does not block. */
    bool places;
    /* Whether this node may use the VM's disks now. */
    bool (*owns)(void *context);
    /* Whether it would start the VM by itself, if that did not run. May be NULL. */
    bool (*keeps_running)(void *context);
    /* Of one that `places`: whether the last word on its power is an administrator's OFF. */
    bool (*is_ordered_off)(void *context);
    /* Of one that `places`: as vms_was_started_for. */
    bool (*was_started_for)(void *context, uint32_t request);
    /* Of one that `places`: replaces the limits of its memory, if it has stored others. */
    void (*read_limits)(void *context, struct rt_memory_limits *limits);
    /* The request is void once this node has lost the VM, and `await_power` then fails. */
    RT_BLOCKS const char *(*set_power)(void *context, enum vms_power power, rt_time deadline);
    /* Of one that `places`: an administrator's ON or OFF, on any node. It ends the order. */
    void (*take_order)(void *context, struct vms_order *order);
    RT_BLOCKS const char *(*await_power)(void *context, enum vms_power power, rt_time deadline);
    RT_BLOCKS enum rt_error (*await_commit)(void *context, rt_time deadline); /* may be NULL */
    /* Whether an instance that vms_boot has created may boot. */
    bool (*admit)(void *context, struct rt_vm *instance);
    /* From `lend` to `take_back` it leaves the VM alone. False: it is busy with the VM. */
    bool (*lend)(void *context);
    void (*take_back)(void *context);
    /* Meanwhile: makes this instance the one that may run. */
    RT_BLOCKS bool (*replace)(void *context, struct rt_vm *instance);
};

/* Before the node first blocks. The table is borrowed. */
void vms_set_authority(struct vms_vm *vm, const struct vms_authority *authority, void *context);
/* Has all who wait look again. An authority calls it when `owns` or `lend` may have become true. */
void vms_notify(struct vms_service *service);

/* The limits of its memory, as its authority has them. The second gives them to its instance. */
struct rt_memory_limits vms_limits(const struct vms_vm *vm);
void vms_apply_limits(struct vms_vm *vm);
/* Whether its authority is a cluster, and not the node. */
bool vms_is_clustered(const struct vms_vm *vm);
/* To be asked again after each blocking call. */
bool vms_owns(const struct vms_vm *vm);
/* Whether the VM is here, or is only down until its authority can start it again. */
bool vms_should_run(struct vms_vm *vm);
/* Whether an administrator has switched it off, and nobody has started it since. */
bool vms_is_ordered_off(const struct vms_vm *vm);
/* The next start is that of a failover with this request; 0: of none. The authority stores the request with
 * the VM's power, so that a journal which is out of date cannot undo a later power-off. */
void vms_start_for(struct vms_vm *vm, uint32_t request);
uint32_t vms_starts_for(const struct vms_vm *vm);
/* Whether that start has been done, and must not be repeated. */
bool vms_was_started_for(const struct vms_vm *vm, uint32_t request);
/* Whether a start can be expected to find its memory. */
bool vms_has_room(const struct vms_vm *vm);
/* For services; an administrator gives orders, below. The first has the authority start or stop the
 * VM, unless this node loses it first; the second waits until it has. Both return why they failed,
 * or NULL. */
RT_CHECKED RT_BLOCKS const char *vms_set_power(struct vms_vm *vm, enum vms_power power,
                                               rt_time deadline);
RT_CHECKED RT_BLOCKS const char *vms_await_power(struct vms_vm *vm, enum vms_power power,
                                                 rt_time deadline);
/* Waits only until the last request is durable. DENIED: this node has lost the VM first. WRONG_STATE: that
 * of another member has overtaken it, unless both are starts. TIMED_OUT: it may still become so. */
RT_CHECKED RT_BLOCKS enum rt_error vms_await_commit(struct vms_vm *vm, rt_time deadline);
/* Within VMS_REVERT: runs an instance that was filled, as a new run of the VM. */
RT_CHECKED RT_BLOCKS bool vms_replace(struct vms_vm *vm, struct rt_vm *instance);

/* ---- the veto (V6): a replica's right to forbid a start ---- */

/* The reasons say why it must not happen; NULL allows it. */
struct vms_veto {
    /* Whether `may_start` would answer without blocking. */
    bool (*knows)(void *context);
    RT_BLOCKS const char *(*may_start)(void *context);
    /* The content of the disks is about to change, unseen by the filters of cluster/storage. */
    RT_BLOCKS const char *(*prepare_revert)(void *context, const char *cause);
    /* Before a start that nobody has ordered: finds out what has happened while the host was off. */
    RT_BLOCKS void (*catch_up)(void *context);
};

/* As vms_set_authority. */
void vms_set_veto(struct vms_vm *vm, const struct vms_veto *veto, void *context);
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
};

struct vms_event {
    enum vms_news what;
    const char *vm;
    struct rt_vm *instance; /* which may be gone, or NULL */
    rt_time at;             /* rt_uptime */
};

/* The caller's storage, for as long as the node runs. `heard` must not block. */
struct vms_watch {
    void (*heard)(void *context, const struct vms_event *event);
    void *context;
    struct vms_watch *next;
};

/* False if the node has no memory for it. */
RT_CHECKED bool vms_watch(struct vms_service *service, struct vms_watch *watch);
/* Tells the watchers VMS_ACQUIRED. */
void vms_acquire(struct vms_vm *vm);
/* A migration has given the VM to another node for good: no order that waits here may start it. */
void vms_part(struct vms_vm *vm);

/* ---- an administrator's orders ---- */

enum vms_verb {
    VMS_ORDER_ON,
    VMS_ORDER_OFF,
    VMS_ORDER_RESTART, /* the guest flushes its disks first */
    VMS_ORDER_PAUSE,
    VMS_ORDER_RESUME,
};

/* The caller's storage until `ends` is called. None of the functions blocks. */
struct vms_order {
    enum vms_verb verb;
    rt_time flush_ns; /* of a restart: how long the guest may take */
    /* For an authority that `places`. A later order has a higher id, and a copy that another node gets
     * has the same; 0: it has none. It may take so long to make the order durable; 0: for ever. */
    uint64_t id;
    rt_time patience_ns;
    /* Optional, of a restart whose guest has flushed. False: whoever gave it has given it up. */
    bool (*may_stop)(struct vms_order *order);
    /* The order is about to destroy this instance. */
    void (*stops)(struct vms_order *order, struct rt_vm *instance);
    /* Optional: a lone host has carried it out, and has yet to store that (E3). */
    void (*acts)(struct vms_order *order);
    /* REFUSED: nothing was changed. TIMED_OUT: it is in doubt. `why` is a constant
     * sentence, or NULL after RT_OK. */
    void (*ends)(struct vms_order *order, enum rt_error err, const char *why);
    /* The rest belongs to this service and to the authority. */
    struct vms_vm *vm;
    struct vms_operation operation;
    rt_time given_at; /* rt_uptime */
    struct vms_order *next;
};

/* Waits for nothing but the hypervisor's own work, and may end the order before it returns. Orders
 * take effect in the order in which they are given. With an authority that `places`, ON and OFF
 * end when they are durable. */
void vms_order(struct vms_vm *vm, struct vms_order *order);

#endif
