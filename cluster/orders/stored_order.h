/* cluster/orders/stored_order.h - an order as a host or a cluster keeps it, and its bytes.
 *
 * Hosts and VMs are given by their numbers in orders_settings. */
#ifndef ORRERY_CLUSTER_ORDERS_STORED_ORDER_H
#define ORRERY_CLUSTER_ORDERS_STORED_ORDER_H

#include "cluster/base/codec.h"
#include "cluster/base/commit_point.h"
#include "cluster/groups/groups_settings.h"
#include "cluster/pool/pool.h"
#include "cluster/volumes/csv.h"

#define HOST_NONE        UINT16_MAX
#define ORDER_MOVE_BYTES 8U
/* the limit in a cluster, where all moves must fit one transaction */
#define ORDER_MOVES_MAX 3000U

/* The values of this enum and of move_state are stored. */
enum stored_order_kind {
    ORDER_DRAIN,  /* pauses the host, and moves VMs away */
    ORDER_RETURN, /* resumes the host, and moves VMs to it */
    ORDER_PAUSE,
    ORDER_RESUME,
    ORDER_SHUT_DOWN, /* prepares the host for the loss of its power */
    ORDER_PATCH,     /* drains, reboots and refills each host in turn */
    ORDER_VM_CHANGE, /* a change of a VM's disks or snapshots, from its commit point on */
    ORDER_FAIL_OVER, /* a VM shuts down, and boots on another member */
    ORDER_MOVE_VM,   /* a VM migrates to the best member */
    ORDER_EVICT,
    ORDER_JOIN,
    ORDER_FILE,     /* changes a file or the size of a shared volume */
    ORDER_SETTINGS, /* changes the settings of a VM */
    ORDER_MODE,     /* sets a mode of a shared volume */
    ORDER_POOL,     /* adds drives to the cluster's pool, or sets their maintenance */
    ORDER_KINDS
};

/*     waiting ──► under way ──► over, cancelled, lost
 *        └──► skipped, lost, stays */
enum move_state {
    MOVE_WAITING,
    MOVE_UNDER_WAY,
    MOVE_OVER, /* the migration's records have the result */
    MOVE_CANCELLED,
    MOVE_SKIPPED, /* the VM was no longer there, or was off */
    MOVE_LOST,    /* its source was removed from the cluster, or stood still */
    MOVE_STAYS,   /* the VM fits nowhere */
    MOVE_STATES
};

struct order_move {
    uint16_t vm;
    uint16_t source, target; /* a cluster fills them in when it takes the order */
    uint8_t state;           /* enum move_state */
    bool is_quick;
};

/* The phases of patching one host; orders_patch.c has the diagram. The values are stored. */
enum patch_phase {
    PATCH_BEFORE_DRAIN,
    PATCH_DRAINING,
    PATCH_BEFORE_REBOOT,
    PATCH_REBOOTING,
    PATCH_REFILLING,
    PATCH_PHASES
};

struct patch_state {
    uint16_t hosts[MEMBERS_MAX]; /* the hosts, in the order in which they are patched */
    uint8_t count;
    uint8_t failed_max;  /* the patch stops when more hosts than this have failed */
    uint8_t retries_max; /* how often a failed drain of a host is repeated */
    bool refills;
    bool stops_unmovable; /* VMs that fit nowhere else are shut down with their host (O16) */
    bool is_heedless;     /* the patch does not ask whether a service needs the host */
    bool risks_quorum;    /* a host reboots even if the cluster has no quorum without it */
    rt_time wait_ns;      /* the longest wait until the cluster can let a host go */
    rt_time reboot_ns;    /* the longest wait until a host has rejoined */
    /* The time after which the patch begins no further host, or RT_FOREVER. It is given as a
     * span, and stored in the time of rt_wall_clock. */
    rt_time stop_at;
    /* The remaining fields are the patch's progress. */
    uint8_t at; /* the place of the order's `host` in `hosts`; `count` after the last */
    enum patch_phase phase;
    uint8_t retries;            /* how often the drain of the current host has been repeated */
    bool was_paused;            /* the current host was paused before its turn, and stays paused */
    member_set patched, failed; /* a bit for each index in `hosts` */
    uint8_t cause;              /* why the first of the failed hosts failed (rt/reason.h) */
};

struct stored_change {
    enum commit_subject subject;
    enum commit_rest rest;
    uint32_t digest; /* the subject's digest if the order has taken effect */
};

struct hand_over {
    uint16_t to;    /* the target of a failover; HOST_NONE: the best member */
    uint64_t epoch; /* the VM's epoch when the order was taken */
};

/* What a file order does. The values are stored. */
enum file_verb { FILE_PUT, FILE_DELETE, FILE_RENAME, FILE_EXTEND_VOLUME, FILE_VERBS };

/* The stages of a file order; orders_files.c has the diagram. The values are stored. */
enum file_stage { FILE_TAKEN, FILE_BEGUN, FILE_REPEATED, FILE_ANSWERED, FILE_STAGES };

struct file_order {
    enum file_verb verb;
    uint8_t volume; /* its number in the cluster */
    enum file_stage stage;
    enum rt_error answer; /* the result, valid in FILE_ANSWERED; RESET: in doubt */
    uint64_t bytes;
    char path[CSV_PATH_BYTES], to[CSV_PATH_BYTES];
};

struct mode_order {
    uint8_t volume; /* its number in the cluster */
    uint8_t mode;   /* enum csv_mode */
    bool enables;
    bool is_set;     /* the timed mode has been turned on */
    rt_time for_ns;  /* the time until the cluster turns the mode off again; 0: never */
    rt_time ends_at; /* when a timed mode ends, in the time of rt_wall_clock */
};

struct stored_order {
    uint64_t id; /* a later order has a higher id */
    enum stored_order_kind kind;
    uint16_t host;
    uint16_t vm;          /* the VM, if the order is about a single VM */
    bool in_cluster;      /* kept in the cluster database, not in the receiving node's store */
    rt_time limit_ns;     /* how long the order may go without progress (orders.h O9) */
    bool follows_windows; /* for a drain or a patch (O17) */

    struct patch_state patch;    /* for a patch, whose own number is in `first_request` */
    struct stored_change change; /* for a change, whose own number is in `first_request` */
    struct hand_over hand_over;  /* for a failover or a move */
    struct file_order file;
    struct vm_settings_change settings;
    struct mode_order mode;
    struct pool_change pool;

    /* ---- for a shutdown ---- */
    bool leaves_cluster;
    enum groups_shutdown how;

    /* ---- for a drain or a return ---- */
    uint32_t first_request; /* a migration's request number is this plus the VM's number */
    uint32_t parallel;      /* the most moves at once; 0: as many as the hosts allow */
    member_set excluded;    /* a bit for each member that is no target */
    bool moves_the_rest;    /* a drained member then migrates what it still has, as it sees fit */
    uint32_t move_count;
    struct order_move *moves; /* in the order in which they should begin */

    /* ---- filled in by the member that commits the order ---- */
    uint32_t finisher;                  /* the member that ends the order */
    uint64_t incarnations[MEMBERS_MAX]; /* each member's incarnation at the commit; 0: not IN */
};

void stored_order_encode(const struct stored_order *order, struct encoder *out);
/* Decodes an order up to its moves, and sets `move_count`. Returns false if the bytes are no
 * order. */
bool stored_order_decode(struct decoder *in, struct stored_order *out);
/* After stored_order_decode, decodes the moves into `order->moves`. Returns false unless all
 * host and VM numbers are below `hosts` and `vms`. */
bool stored_order_decode_moves(struct decoder *in, uint32_t hosts, uint32_t vms,
                               struct stored_order *order);

#endif
