/* cluster/orders/host_order.h - an administrator's order about a host, and its stored form.
 *
 * Hosts and VMs are given by their numbers in orders_settings. */
#ifndef ORRERY_CLUSTER_ORDERS_HOST_ORDER_H
#define ORRERY_CLUSTER_ORDERS_HOST_ORDER_H

#include "cluster/base/codec.h"
#include "cluster/groups/groups_settings.h"

#define HOST_NONE            UINT16_MAX
#define HOST_MOVE_BYTES      8U
#define HOST_ORDER_MOVES_MAX 3000U /* in a cluster: they have to fit into one transaction */

/* The numbers of both are stored. */
enum host_order_kind {
    HOST_DRAIN,  /* pauses the host, and moves VMs away */
    HOST_RETURN, /* resumes it, and moves VMs to it */
    HOST_PAUSE,
    HOST_RESUME,
    HOST_SHUT_DOWN, /* prepares it for the loss of its power */
    HOST_ORDER_KINDS
};

/*     waiting ──► under way ──► over, cancelled, lost
 *        └──► skipped, lost, stays */
enum move_state {
    MOVE_WAITING,
    MOVE_UNDER_WAY,
    MOVE_OVER, /* the records of the migration say how */
    MOVE_CANCELLED,
    MOVE_SKIPPED, /* the VM was no longer there, or was off */
    MOVE_LOST,    /* its source was removed from the cluster */
    MOVE_STAYS,   /* it fits nowhere */
    MOVE_STATES
};

struct host_move {
    uint16_t vm;
    uint16_t source, target; /* a cluster fills them in when it takes the order */
    uint8_t state;           /* enum move_state */
    bool is_quick;
};

struct host_order {
    uint64_t id; /* a later order has a higher one */
    enum host_order_kind kind;
    uint16_t host;
    bool in_cluster; /* it is kept in the database; else in the store of the node that gets it */

    /* ---- of a shutdown ---- */
    bool leaves_cluster;
    enum groups_shutdown how;

    /* ---- of a drain or a return ---- */
    uint32_t first_request; /* the migration of a VM is this request, plus the VM's number */
    uint32_t parallel;      /* 0: as many as the hosts allow */
    uint32_t excluded;      /* a bit for each member that is no target */
    bool moves_the_rest;    /* a drained member then migrates what it still has, as it sees fit */
    uint32_t move_count;
    struct host_move *moves; /* in the order in which they should begin */

    /* ---- filled in by the member that commits it ---- */
    uint32_t finisher;                  /* the member that ends it */
    uint64_t incarnations[MEMBERS_MAX]; /* of the members then; 0: it was not IN */
};

void host_order_encode(const struct host_order *order, struct encoder *out);
/* Reads all but the moves, of which it sets the count. False if it is no order. */
bool host_order_decode(struct decoder *in, struct host_order *out);
/* Then reads those into `order->moves`. False unless they name only such hosts and VMs. */
bool host_order_decode_moves(struct decoder *in, uint32_t hosts, uint32_t vms,
                             struct host_order *order);

#endif
