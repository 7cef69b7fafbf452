/* testbed/oracles/trackers/order_terms.h - what an item of the timeline asks for, read from its keys.
 *
 * This goes by the action's schema and not by its code, so a new action needs nothing here. */
#ifndef ORRERY_TESTBED_ORDER_TERMS_H
#define ORRERY_TESTBED_ORDER_TERMS_H

#include "testbed/language/scenario_timeline.h"

/* An administrator's order: no traffic, fault or typing. */
bool order_terms_is_order(const struct scenario_item *item);
/* Whether its action is one of these words, which spaces separate. */
bool order_terms_is(const struct scenario_item *item, const char *words);
/* Whether an order that ends with this text says that it has done what was asked. */
bool order_terms_is_success(const char *how);
/* Whether it says that it has changed nothing. */
bool order_terms_is_refusal(const char *how);
/* The VM that it is about, or SIM_NONE. */
uint32_t order_terms_vm(const struct scenario_item *item);
/* Calls `visit` for each part that it names, but for those that it may choose among. */
void order_terms_parts(const struct scenario_item *item,
                       void (*visit)(void *context, struct scenario_part part), void *context);
/* The word or text of a key; "" if it has none. A flag is "true" or "". */
const char *order_terms_text(const struct scenario_item *item, const char *key);
/* The sum of the times in it. */
sim_time order_terms_time(const struct scenario_item *item);
/* The lowest rate in it, or INT64_MAX. */
int64_t order_terms_rate(const struct scenario_item *item);

#endif
