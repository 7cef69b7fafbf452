/* testbed/run/delivery.h - takes each order to a node, hears its result, and knows when to give up.
 *
 *     administrator ── delivery_send: a ticket and plain data ──► node
 *                   ◄── delivery_set_stage, delivery_end: by that ticket ──┘
 *
 * The way is the same where the node is another process (testbed/world/stand_in.h). A node may also answer
 * with a record, and whoever reads that passes it on.
 *
 *  D1. The first end counts, and only the answers of the node that got the order last.
 *  D2. Only this module decides what the loss of a node means for an order. It goes by the stage.
 *  D3. A node is silent while it hangs, or lacks a quorum that the order needs. The order then fails after
 *      ORDER_PATIENCE_NS, or after ORDER_SILENCE_NS if the node was removed from its cluster.
 *  D4. A cluster knows an order by its id and takes it once. So another member gets it if the first loses
 *      power, hangs and was removed, was evicted, or has had no quorum for ORDER_SILENCE_NS while the
 *      other has. A node that has just booted thus has the time to rejoin.
 *  D5. Such an order fails if its member has no quorum for all of its patience. By then every member has
 *      dropped its copy. It is in doubt if one had quorum, for a proposal can be committed at any time.
 *  D6. A node that hangs takes no order. It gets them when it thaws, as they were given. One that has ended
 *      by then is never sent, so it has failed without doubt. */
#ifndef ORRERY_TESTBED_RUN_DELIVERY_H
#define ORRERY_TESTBED_RUN_DELIVERY_H

#include "testbed/world/world.h"
#include "words/results.h"

#define ORDER_PATIENCE_NS (300 * SIM_S)
#define ORDER_SILENCE_NS  (60 * SIM_S) /* a node that is back within it answers for itself */
#define DELIVERY_LOOK_NS  (100 * SIM_MS)

struct delivery;
struct timeline_item;

/* What may become of an order when its node is lost. */
enum order_stage {
    STAGE_OPEN,     /* it may take effect */
    STAGE_VOLATILE, /* a loss of power leaves nothing of it */
    STAGE_PREPARES, /* it has no effect before its commit point, and stops there once it has ended */
    STAGE_HALF_DONE,   /* it has had the effect that `remark` tells, and lacks only its last step */
    STAGE_COMMITS,     /* it is stored, and its node is at work on it */
    STAGE_UNSETTLED,   /* its node cannot tell its result; whoever has its VM next does */
    STAGE_DURABLE,     /* a journal has it, and goes on with it after a boot */
    STAGE_FOR_CLUSTER, /* any member can take it (D4) */
    STAGE_IN_CLUSTER,  /* the database has it */
};

/* D3 */
enum order_need {
    NEEDS_NODE,       /* a cluster means nothing to it */
    NEEDS_MEMBERSHIP, /* but no quorum */
    NEEDS_QUORUM,
    NEEDS_TO_LEAVE, /* the same, and its node gives up by itself unless it is handing a VM over */
};

/* What a node gets with an order. */
struct order_ticket {
    struct delivery *delivery; /* opaque to the node */
    uint32_t attempt;
    uint64_t id;         /* the time in ns, or more: a later order has a higher one */
    rt_time patience_ns; /* for so long a member may try to commit it */
};

/* On the node. It does not block. */
typedef void order_taker(struct world_machine *node, struct order_ticket ticket, void *data);

/* What only the giver of an order knows. Each may be NULL. */
struct delivery_hooks {
    /* It has ended. This may be in a task, in a reading, or before delivery_send returns. */
    void (*ends)(struct delivery *delivery);
    /* STAGE_DURABLE: the node that has to go on with it, or SIM_NONE. */
    uint32_t (*awaited)(const struct delivery *delivery);
    /* STAGE_DURABLE: that node has been silent for too long, for this reason. Until it ends the order, it is
     * called again. */
    void (*give_up)(struct delivery *delivery, const char *reason, bool is_fenced);
    /* STAGE_IN_CLUSTER: NULL, or why a cluster with quorum makes no progress. It may raise the limit. */
    const char *(*obstacle)(const struct delivery *delivery, sim_time *limit_ns);
};

/* The giver's storage, until the end of the run. */
struct delivery {
    struct world *world;
    struct timeline_item *item; /* it is followed until that ends; NULL: not at all */
    struct order_ticket ticket;
    uint32_t node; /* that has the order, or SIM_NONE */
    bool has_ended;
    bool may_be_proposed; /* D5 */
    struct result result; /* a success until it has ended */

    /* The giver may set these after delivery_init. */
    struct delivery_hooks hooks;
    void *context;
    enum order_stage stage;
    const char *remark; /* NULL, or a constant: what the loss of its node leaves behind */
    enum order_need need;
    uint32_t near;            /* for a cluster: the member that is preferred */
    bool needs_near;          /* in the database too, it fails when that member loses power */
    bool outlasts_item;       /* it is followed until its own end */
    sim_time patience_ns;     /* D5 */
    sim_time quiet_until;     /* nothing of it is due before */
    uint32_t pending_records; /* about it; what they say comes before the loss of its node */

    bool waits; /* D6; only to be read */

    /* The rest is private. */
    struct delivery *next, *next_waiting;
    struct parcel *parcel;
    uint64_t incarnation, near_incarnation; /* 0: it was off */
    sim_time deadline, silent_since;
};

struct deliveries *deliveries_new(struct world *world);
/* Ends what is due. It has to be called when a machine has changed its state. */
void deliveries_look(struct deliveries *all);
/* D6: to be called when a node has thawed, before its software goes on. */
void deliveries_send_waiting(struct deliveries *all);
void deliveries_close(struct deliveries *all);

/* ---- the administrator ---- */

void delivery_init(struct delivery *delivery, struct world *world, struct timeline_item *item);
/* What an order about a VM needs of this node. */
enum order_need delivery_need_of_vm(const struct world *world, uint32_t node, uint32_t vm);
/* Gives the order its id, and has the node call `take` with a copy of the data. For a cluster `node` may be
 * SIM_NONE: a member gets it as soon as one runs. */
void delivery_send(struct delivery *delivery, uint32_t node, order_taker *take, const void *data,
                   size_t bytes);
/* Sends it to another member. */
void delivery_resend(struct delivery *delivery, uint32_t node);
/* Nodes have passed the order on to this one. */
void delivery_follow(struct delivery *delivery, uint32_t node);
/* Whether the node hangs, and its cluster has removed it. */
bool delivery_is_written_off(const struct world *world, uint32_t node);

/* ---- answers, from the node or from a reader of its records ---- */

void delivery_set_stage(struct world *world, struct order_ticket ticket, enum order_stage stage,
                        const char *remark);
/* The same at a commit point. False if the order was given up in STAGE_PREPARES, and must have no effect. */
bool delivery_pass_stage(struct world *world, struct order_ticket ticket, enum order_stage stage,
                         const char *remark);
/* The sentence is copied. */
void delivery_end(struct world *world, struct order_ticket ticket, struct result result);

#endif
