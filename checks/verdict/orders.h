/* checks/verdict/orders.h - which orders of a run have begun, and which have failed. */
#ifndef ORRERY_CHECKS_ORDERS_H
#define ORRERY_CHECKS_ORDERS_H

#include "base/report_text.h"
#include "checks/judge/judge.h"

struct scenario_item;

/* Returns whether the item gives an order to node software, and ends with its result. */
bool order_is_timed(const struct scenario_item *item);
/* Returns whether the item is a drain, a return, a patch or a shutdown. */
bool order_is_maintenance(const struct scenario_item *item);
/* Returns whether the item is an order of the scenario's own that has begun. Steps of drains and
 * checkups are not, and neither is a `power` that injects a fault. */
bool order_has_begun(const struct judge *judge, uint32_t item);
/* Returns whether such an order has failed, was refused, or had not ended when the run did. An
 * order that the scenario has cancelled has not failed. */
bool order_has_failed(const struct judge *judge, uint32_t item);
/* Appends the name of an order, such as "the drain of node1". */
void order_add_name(struct report_text *text, const struct scenario *scenario, uint32_t item);
/* Appends the clause for an order that has failed, such as "the drain of node1 was refused". */
void order_add_failure(struct report_text *text, const struct judge *judge, uint32_t item);
/* Returns whether the run has a maintenance window: a patch has begun, or two drains in a cluster and
 * a return, or any maintenance in a scenario with `window-start`. */
bool orders_have_window(const struct judge *judge);

#endif
