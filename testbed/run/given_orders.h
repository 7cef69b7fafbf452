/* testbed/run/given_orders.h - gives orders to cluster/orders, and reads their records.
 *
 * The records end an order. Only where no node is left to write one does it end here:
 *
 *  H1. One that no member takes fails as delivery.h says. If a member drops it, the next
 *      one with quorum gets it, and it fails when none is left.
 *  H2. One in a node's store fails when that node loses power, and so does the drain of a member.
 *  H3. One whose node hangs, or whose cluster has no quorum, fails as lost_nodes.h says. So does
 *      the drain of a member that has no memory for it.
 *  H4. So does, a minute later, one with no migration under way that a member with quorum does not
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

    struct timeline_item *item; /* NULL until it is given */
    bool is_taken, has_ended;
    struct result result; /* a success until it has ended */
    /* The rest is private. */
    struct given_order *next;
    struct delivery delivery;
    uint64_t host_incarnation; /* 0: it was off */
    sim_time unheard_since;
    bool may_be_proposed; /* by a member that no longer has it */
    uint32_t dropped_by;  /* a bit for each member that has dropped it, and said nothing since */
};

struct given_orders *given_orders_new(struct timeline *timeline);
void given_orders_close(struct given_orders *orders);

/* From now on the item's `go_on` and `wake` have to call given_order_is_over, which uses its event. */
void given_order_start(struct timeline_item *item, struct given_order *given);
bool given_order_is_over(struct given_order *given);

static inline bool given_order_has_failed(const struct given_order *given)
{
    return given->result.outcome != OUTCOME_SUCCEEDED;
}

/* For an item that is one order of a cluster, and ends with it. It is refused if `node` is SIM_NONE or
 * no member runs. The second is the item's `go_on` and `wake`. */
void given_order_start_item(struct timeline_item *item, uint32_t node, struct stored_order order);
void given_order_follow_item(struct timeline_item *item);

#endif
