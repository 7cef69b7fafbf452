/* testbed/run/given_orders.h - gives orders to cluster/orders, and reads their records.
 *
 * The records end an order, unless delivery.h gives it up.
 *
 *  H1. If a member drops it, the next one with quorum gets it, and it fails when none is left.
 *  H2. The drain of a member fails when that loses power, and is given up if it has no memory for it.
 *  H3. So is, a minute later, an order with no migration under way that a member with quorum does not
 *      have: that member lacks the memory, or a forced quorum has taken the order back. */
#ifndef ORRERY_TESTBED_RUN_GIVEN_ORDERS_H
#define ORRERY_TESTBED_RUN_GIVEN_ORDERS_H

#include "cluster/orders/orders_records.h"
#include "testbed/run/delivery.h"
#include "testbed/run/timeline_item.h"
#include "testbed/world/service_orders.h"

/* A record about one VM of an order; or of a patch, with the node in `source`. */
struct move_news {
    enum orders_record kind;
    uint32_t vm, source, target;
    uint32_t node;              /* that wrote it */
    enum order_outcome outcome; /* of an order that ends, or a move that fails */
    const char *text;           /* a reason, if the record has a cause */
};

/* The caller's storage, until the end of the run. Start with the first four fields. */
struct given_order {
    struct stored_order order; /* without an id */
    struct order_terms terms;
    uint32_t node; /* that gets it; of a cluster, the member that is asked first */
    /* Optional. It is called in an event, also after the item has ended. */
    void (*hears)(struct timeline_item *item, const struct move_news *news);

    struct delivery delivery; /* zeroes until it is given */
    /* The rest is private. */
    struct given_order *next;
    uint32_t drops;      /* by the member that had it, without a proposal */
    uint32_t dropped_by; /* a bit for each member that has dropped it, and said nothing since */
};

struct given_orders *given_orders_new(struct timeline *timeline);
void given_orders_close(struct given_orders *orders);

/* The item's `go_on` is called when it has ended. An item that has ended itself may give one too, and has to
 * look for its end. */
void given_order_start(struct timeline_item *item, struct given_order *given);

static inline bool given_order_is_over(const struct given_order *given)
{
    return given->delivery.has_ended;
}

static inline bool given_order_has_failed(const struct given_order *given)
{
    return given->delivery.result.outcome != OUTCOME_SUCCEEDED;
}

/* For an item that is one order of a cluster, and ends with it. It is refused if `node` is SIM_NONE or
 * no member runs. The second is the item's `go_on`. */
void given_order_start_item(struct timeline_item *item, uint32_t node, struct stored_order order);
void given_order_follow_item(struct timeline_item *item);

#endif
