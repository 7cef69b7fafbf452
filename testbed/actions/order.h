/* testbed/actions/order.h - an action that gives an order to node software, and ends with an
 * outcome, a reason and a duration.
 *
 * Put ORDER_ACTION into the row, with `start` and `subject`. The action then has the properties
 * `outcome` and `duration` and a sentence in the report. `start` does one of these:
 *
 *   - order_run: runs a blocking function in a task of the node;
 *   - order_call: calls a function there that does not block. That may hand order_request to a service,
 *     which answers with a record that the row reads, to call order_end;
 *   - anything else, if the action calls order_end sooner or later.
 *
 *  R1. The first end counts. It is recorded in the next wave, so tasks and readings may call
 *      order_end.
 *  R2. An order is refused if its node is off. What the loss of that node means, testbed/run/delivery.h
 *      decides by the order's stage.
 *  R3. item->state, item->delivery and item->event belong to this module. An action may arm the
 *      event while it is not queued, if its `wake` calls order_wake; this module may then move it.
 *  R4. The node may be another process. There an item has only its arguments, `delivery.node` and
 *      `cancelled`, and the functions below answer the administrator. */
#ifndef ORRERY_TESTBED_ORDER_H
#define ORRERY_TESTBED_ORDER_H

#include "cluster/orders/orders.h"
#include "cluster/orders/orders_records.h"
#include "testbed/judge/readings.h"
#include "testbed/run/timeline_item.h"
#include "words/report_text.h"

typedef enum rt_error order_work(struct timeline_item *item, struct world_machine *node);
typedef void order_handler(struct timeline_item *item, struct world_machine *node,
                           const void *data);

#define ORDER_ACTION .common_properties = &order_properties, .wake = order_wake, .tell = order_tell

/* Runs `work` in a task of a node. Unless it calls order_end, its result is the outcome. A node
 * that is SIM_NONE refuses, here and below. */
void order_run(struct timeline_item *item, uint32_t node, order_work *work);
/* The same with data, as for order_call but a pointer shorter. `work` gets its copy from order_data. */
void order_run_with(struct timeline_item *item, uint32_t node, order_work *work, const void *data,
                    size_t bytes);
const void *order_data(const struct timeline_item *item);
/* Has the node call `handler` with a copy of the data, which is at most ORDER_DATA_BYTES long. */
#define ORDER_DATA_BYTES 64U
void order_call(struct timeline_item *item, uint32_t node, order_handler *handler, const void *data,
                size_t bytes);
/* Asks the node that has the order to cancel it, and waits for no answer. */
void order_cancel(const struct timeline_item *item);
/* What the node then does. As migration_service_cancel. */
enum rt_error order_cancel_here(struct world_machine *node, uint32_t number);
/* The number by which records of node software name the order. */
uint32_t order_request(const struct timeline_item *item);
/* From `work`: the order does not end when that returns RT_OK, but goes on at this node. Called
 * again, it follows to another. */
void order_follow(struct timeline_item *item, uint32_t node);
bool order_is_followed(struct timeline_item *item);
/* R2. `remark` is NULL, or a constant that says what the loss of its node then leaves behind. */
void order_set_stage(struct timeline_item *item, enum order_stage stage, const char *remark);
/* The same, from STAGE_PREPARES. False if the order was given up, and must do nothing more. */
bool order_pass_stage(struct timeline_item *item, enum order_stage stage, const char *remark);
/* From `work`, around an operation that changes a VM (cluster/orders/orders.h O7). The row has
 * ORDER_CHANGE_READINGS. The second returns false if the result is not known yet: `work` then
 * returns RT_OK, and the order goes on. */
void order_begin_change(struct timeline_item *item, struct vm_change *change);
bool order_end_change(struct timeline_item *item, struct vm_change *change);
/* Ends it with exactly this sentence. */
void order_answer(struct timeline_item *item, struct result result);
void order_succeed(struct timeline_item *item);
__attribute__((format(printf, 3, 4))) void order_end(struct timeline_item *item,
                                                     enum order_outcome outcome, const char *reason,
                                                     ...);

/* The parts of ORDER_ACTION, for a row that replaces one of them. */
extern const struct property_set order_properties;
/* `outcome` and `cause`, for an action that has no other properties of an order. */
extern const struct property_set order_result_properties;
/* `cause` alone. */
extern const struct property_set order_cause_properties;
void order_take_result(void *context, const struct record *record);
#define ORDER_CHANGE_READINGS READS(orders_record_kinds[ORDERS_SETTLED], order_take_result)
extern const struct reading order_change_readings[]; /* those alone */
void order_wake(struct timeline_item *item);
/* "the restart of web, ordered at 5.000 s, failed after 2 s: node1 lost power" */
void order_tell(const struct teller *teller, uint32_t item);

/* The sentence for an action that does not wait: it ends at once with "asked", or a reason. */
void order_tell_asked(const struct teller *teller, uint32_t item);

#endif
