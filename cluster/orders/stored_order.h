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
#define ORDER_MOVES_MAX  3000U /* in a cluster: they have to fit into one transaction */

/* The numbers of both are stored. */
enum stored_order_kind {
    ORDER_DRAIN,  /* pauses the host, and moves VMs away */
    ORDER_RETURN, /* resumes it, and moves VMs to it */
    ORDER_PAUSE,
    ORDER_RESUME,
    ORDER_SHUT_DOWN, /* prepares it for the loss of its power */
    ORDER_PATCH,     /* drains, reboots and refills each host in turn */
    ORDER_VM_CHANGE, /* of the disks or snapshots of a VM, from its commit point on */
    ORDER_FAIL_OVER, /* a VM shuts down, and boots on another member */
    ORDER_MOVE_VM,   /* it migrates to the best member */
    ORDER_EVICT,
    ORDER_JOIN,
    ORDER_FILE,     /* of a shared volume */
    ORDER_SETTINGS, /* of a VM */
    ORDER_MODE,     /* of a shared volume */
    ORDER_POOL,     /* for drives of the cluster's pool */
    ORDER_KINDS
};

/*     waiting ──► under way ──► over, cancelled, lost
 *        └──► skipped, lost, stays */
enum move_state {
    MOVE_WAITING,
    MOVE_UNDER_WAY,
    MOVE_OVER, /* the records of the migration say how */
    MOVE_CANCELLED,
    MOVE_SKIPPED, /* the VM was no longer there, or was off */
    MOVE_LOST,    /* its source was removed from the cluster, or stood still */
    MOVE_STAYS,   /* it fits nowhere */
    MOVE_STATES
};

struct order_move {
    uint16_t vm;
    uint16_t source, target; /* a cluster fills them in when it takes the order */
    uint8_t state;           /* enum move_state */
    bool is_quick;
};

/* orders_patch.c draws them. The numbers are stored. */
enum patch_phase {
    PATCH_BEFORE_DRAIN,
    PATCH_DRAINING,
    PATCH_BEFORE_REBOOT,
    PATCH_REBOOTING,
    PATCH_REFILLING,
    PATCH_PHASES
};

struct patch_state {
    uint16_t hosts[MEMBERS_MAX]; /* in their turn */
    uint8_t count;
    uint8_t failed_max; /* it stops when more hosts have failed */
    bool refills;
    bool is_heedless;  /* it does not ask whether a service keeps the host */
    rt_time wait_ns;   /* until the cluster can let a host go */
    rt_time reboot_ns; /* until a host has rejoined */
    /* It begins with no host after this; or RT_FOREVER. It is given as a span, and stored in the time of rt_wall_clock. */
    rt_time stop_at;
    /* How far it is. */
    uint8_t at; /* the place of the order's `host` in `hosts`; `count` after the last */
    enum patch_phase phase;
    bool was_paused;          /* that host before its turn, and so it stays */
    uint16_t patched, failed; /* a bit for each place */
};

struct stored_change {
    enum commit_subject subject;
    enum commit_rest rest;
    uint32_t digest; /* of the subject if the order has taken effect */
};

struct hand_over {
    uint16_t to;    /* of a failover; HOST_NONE: the best member */
    uint64_t epoch; /* of the VM when the order was taken */
};

/* The numbers are stored. */
enum file_verb { FILE_PUT, FILE_DELETE, FILE_RENAME, FILE_EXTEND_VOLUME, FILE_VERBS };

/* orders_files.c draws them. The numbers are stored. */
enum file_stage { FILE_TAKEN, FILE_BEGUN, FILE_REPEATED, FILE_ANSWERED, FILE_STAGES };

struct file_order {
    enum file_verb verb;
    uint8_t volume; /* its number in the cluster */
    enum file_stage stage;
    enum rt_error answer; /* once it is answered; RESET: it is in doubt */
    uint64_t bytes;
    char path[CSV_PATH_BYTES], to[CSV_PATH_BYTES];
};

struct mode_order {
    uint8_t volume; /* its number in the cluster */
    uint8_t mode;   /* enum csv_mode */
    bool enables;
    bool is_set;     /* that has been done */
    rt_time for_ns;  /* until the cluster turns it off again; 0: it stays */
    rt_time ends_at; /* the same in the time of rt_wall_clock */
};

struct stored_order {
    uint64_t id; /* a later order has a higher one */
    enum stored_order_kind kind;
    uint16_t host;
    uint16_t vm;      /* of an order about one */
    bool in_cluster;  /* it is kept in the database; else in the store of the node that gets it */
    rt_time limit_ns; /* its deadline: so long it may stand still (orders.h O9) */

    struct patch_state patch;    /* of a patch, whose `first_request` is its own number */
    struct stored_change change; /* of a change, likewise */
    struct hand_over hand_over;  /* of a failover or a move */
    struct file_order file;
    struct vm_settings_change settings;
    struct mode_order mode;
    struct pool_change pool;

    /* ---- of a shutdown ---- */
    bool leaves_cluster;
    enum groups_shutdown how;

    /* ---- of a drain or a return ---- */
    uint32_t first_request; /* the migration of a VM is this request, plus the VM's number */
    uint32_t parallel;      /* 0: as many as the hosts allow */
    uint32_t excluded;      /* a bit for each member that is no target */
    bool moves_the_rest;    /* a drained member then migrates what it still has, as it sees fit */
    uint32_t move_count;
    struct order_move *moves; /* in the order in which they should begin */

    /* ---- filled in by the member that commits it ---- */
    uint32_t finisher;                  /* the member that ends it */
    uint64_t incarnations[MEMBERS_MAX]; /* of the members then; 0: it was not IN */
};

void stored_order_encode(const struct stored_order *order, struct encoder *out);
/* Reads all but the moves, of which it sets the count. False if it is no order. */
bool stored_order_decode(struct decoder *in, struct stored_order *out);
/* Then reads those into `order->moves`. False unless the order names only such hosts and VMs. */
bool stored_order_decode_moves(struct decoder *in, uint32_t hosts, uint32_t vms,
                               struct stored_order *order);

#endif
