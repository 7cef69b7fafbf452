/* testbed/run/delivery.h - takes an order to a cluster, as its administrator's tool does.
 *
 * Any member can commit an order. The cluster knows it by its id and takes it once, so it may be given
 * to several. This is only about getting it there: what follows is the cluster's business.
 *
 *  D1. An order is given to another member if the one that has it loses power, hangs and was removed,
 *      was evicted, or has had no quorum for ORDER_SILENCE_NS while the other has. So a node that has
 *      just booted has the time to rejoin.
 *  D2. It fails if the member that has it has no quorum for all of its patience. By then every
 *      member has dropped its copy.
 *  D3. But a member that had quorum may have proposed it, and a proposal can be committed at any
 *      later time. Such a failure is told as being in doubt. */
#ifndef ORRERY_TESTBED_RUN_DELIVERY_H
#define ORRERY_TESTBED_RUN_DELIVERY_H

#include "testbed/world/world.h"
#include "words/results.h"

#define ORDER_PATIENCE_NS (300 * SIM_S)
#define ORDER_SILENCE_NS  (60 * SIM_S)   /* a node that is back within it answers for itself */
#define DELIVERY_LOOK_NS  (100 * SIM_MS) /* between two calls of delivery_next */

struct delivery {
    uint64_t id;
    uint32_t node; /* that has the order, or SIM_NONE */
    uint64_t incarnation;
    sim_time patience_ns, deadline;
    sim_time passed_over_since;
    bool is_in_doubt;
};

/* The id is the time in ns, or one more than `*last_id`. So later orders have higher ones. */
struct delivery delivery_begin(const struct world *world, uint64_t *last_id, sim_time patience_ns);
/* The order is given to this node. Returns for how long that may try to commit it. */
sim_time delivery_note(struct delivery *delivery, const struct world *world, uint32_t node);
/* Whether the node that it was last given to has kept its power since. */
bool delivery_is_held(const struct delivery *delivery, const struct world *world);
/* D1: the member of the cluster of `near` that has to get it now, or SIM_NONE. */
uint32_t delivery_next(struct delivery *delivery, const struct world *world, uint32_t near);
/* D2, D3: the order's result. False while it has time. */
bool delivery_has_failed(const struct delivery *delivery, struct world *world, uint32_t near,
                         struct result *out);

#endif
