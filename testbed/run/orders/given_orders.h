/* testbed/run/orders/given_orders.h - gives orders to cluster/orders, and reads their records.
 *
 * The records end an order, unless delivery.h gives it up.
 *
 *  H1. If a member drops an order, the next member with quorum gets it. The order fails when no
 *      such member is left.
 *  H2. The drain of a member fails when that member loses power, and is given up if the member
 *      has no memory for the order.
 *  H3. An order is also given up, a minute later than under H2, if it has no migration in
 *      progress and a member with quorum does not have it. That member then lacks the memory, or
 *      a forced quorum has rolled the order back. */
#ifndef ORRERY_TESTBED_RUN_GIVEN_ORDERS_H
#define ORRERY_TESTBED_RUN_GIVEN_ORDERS_H

#include "cluster/orders/orders_records.h"
#include "testbed/run/orders/delivery.h"
#include "testbed/run/timeline/timeline_item.h"
#include "testbed/world/services/service_orders.h"

/* The content of a record about one VM of an order, or about one node of a patch, which is then
 * in `source`. */
struct move_news {
    enum orders_record kind;
    uint32_t vm, source, target;
    uint32_t node;              /* The node that wrote the record. */
    enum order_outcome outcome; /* The outcome of an order that ends, or of a move that fails. */
    const char *text;           /* The record's text; a REASON string if the record has a cause. */
};

/* An order given to cluster/orders. The caller sets the first four fields, and keeps the struct
 * until the end of the run. */
struct given_order {
    struct stored_order order; /* The caller leaves the order's id unset. */
    struct order_terms terms;
    /* The node that receives the order; for a cluster, the member that is asked first. */
    uint32_t node;
    /* An optional callback for the order's progress records. It is called from an event, even
     * after the item has ended. */
    void (*hears)(struct timeline_item *item, const struct move_news *news);

    struct delivery delivery; /* All zero until the order is sent. */
    /* The rest is private. */
    struct given_order *next;
    /* How often the member that held the order has dropped it without proposing it. */
    uint32_t drops;
    /* One bit for each member that has dropped the order and reported nothing since. */
    member_set dropped_by;
};

struct given_orders *given_orders_new(struct timeline *timeline);
void given_orders_close(struct given_orders *orders);

/* Sends the order. The item's `go_on` is called when the order has ended. An item that has
 * already ended may also send an order, but then has to poll for its end. */
void given_order_start(struct timeline_item *item, struct given_order *given);

static inline bool given_order_is_over(const struct given_order *given)
{
    return given->delivery.has_ended;
}

static inline bool given_order_has_failed(const struct given_order *given)
{
    return given->delivery.result.outcome != OUTCOME_SUCCEEDED;
}

/* Starts an item that consists of one order to a cluster. The item is refused if `node` is
 * SIM_NONE or no member runs. */
void given_order_start_item(struct timeline_item *item, uint32_t node, struct stored_order order);
/* Ends an item of given_order_start_item once its order has ended. Use it as the item's `go_on`. */
void given_order_follow_item(struct timeline_item *item);

#endif
