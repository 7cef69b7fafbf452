/* testbed/oracles/trackers/order_terms.h - what an item of the timeline asks for, read from its keys.
 *
 * This goes by the action's schema and not by its code, so a new action needs nothing here. */
#ifndef ORRERY_TESTBED_ORDER_TERMS_H
#define ORRERY_TESTBED_ORDER_TERMS_H

#include "sim/recording/record.h"
#include "testbed/language/scenario_timeline.h"
#include "words/results.h"

/* An administrator's order: no traffic, fault or typing. */
bool order_terms_is_order(const struct scenario_item *item);
/* What a record action.ends says. */
struct result order_terms_result(const struct record *end);
/* Whether that is that the order has done what was asked. */
bool order_terms_is_success(const struct record *end);
/* Whether it is that the order has changed nothing. */
bool order_terms_is_refusal(const struct record *end);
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
