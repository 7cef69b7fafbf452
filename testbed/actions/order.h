/* testbed/actions/order.h - an action that gives an order to node software, and ends with an
 * outcome, a reason and a duration.
 *
 * Put ORDER_ACTION into the row, with `start` and `subject`. The action then has the properties
 * `outcome` and `duration` and a sentence in the report. `start` does one of these:
 *
 *   - order_run: runs a blocking function in a task of the node;
 *   - order_call: calls a non-blocking function on the node. The function may pass order_request
 *     to a service, which answers with a record; the row reads that record and calls order_end;
 *   - anything else, if the action calls order_end sooner or later.
 *
 *  R1. Only the first end of an order counts. It is recorded in the next wave, so tasks and
 *      readings may call order_end.
 *  R2. An order is refused if its node is off. If the node is lost later, testbed/run/orders/delivery.h
 *      derives the result from the order's stage.
 *  R3. item->state, item->delivery and item->event belong to this module. An action may arm the
 *      event while it is not queued, if its `wake` calls order_wake; this module may then move it.
 *  R4. The node may run in another process. In that process only the item's arguments,
 *      `delivery.node` and `cancelled` are valid, and the functions below send their answers to
 *      the administrator's process.
 *
 * A new order also needs the following:
 *
 *  - Its row declares `effects`: what must be true after the order has succeeded, and what after it
 *    has failed. The checkup compares the cluster with these declarations. Most of them are in
 *    order_effects.c. An order that changes nothing comparable says why with NO_EFFECTS. `make
 *    check-checkup` fails for an order that has neither effects nor a reason.
 *  - If the checkup does not yet compare the state that the order changes, add that state to
 *    checks/checkup/aspects.c, with a planted bug that proves that the comparison works.
 *  - If a cluster or a host has to remember the order across a crash, as with a drain, register the
 *    order in cluster/orders/orders.c, and send it through cluster_order.h. Also add it to
 *    tests/cluster/orders/test_troubles.c, which disrupts each order at many moments.
 *  - If such a remembered order changes a VM, store it with cluster/base/commit_point.h just before
 *    the change takes effect, and add it to tests/cluster/orders/test_commits.c. */
#ifndef ORRERY_TESTBED_ORDER_H
#define ORRERY_TESTBED_ORDER_H

#include "base/report_text.h"
#include "checks/judge/readings.h"
#include "cluster/orders/orders.h"
#include "cluster/orders/orders_records.h"
#include "testbed/run/timeline/timeline_item.h"

typedef enum rt_error order_work(struct timeline_item *item, struct world_machine *node);
typedef void order_handler(struct timeline_item *item, struct world_machine *node,
                           const void *data);

#define ORDER_ACTION .common_properties = &order_properties, .wake = order_wake, .tell = order_tell

/* Runs `work` in a task of the node. Unless `work` calls order_end, its return value determines
 * the outcome. Here and below, the order is refused if `node` is SIM_NONE. */
void order_run(struct timeline_item *item, uint32_t node, order_work *work);
/* Works like order_run, but also sends data of at most ORDER_DATA_BYTES minus the size of a
 * pointer. */
void order_run_with(struct timeline_item *item, uint32_t node, order_work *work, const void *data,
                    size_t bytes);
/* Works like order_run on a running controller, for an action that `is_only_simulated`. */
void order_run_on_controller(struct timeline_item *item, struct world_machine *controller,
                             order_work *work);
/* Returns, to `work`, its copy of the data that was passed to order_run_with. */
const void *order_data(const struct timeline_item *item);
/* order_call makes the node call `handler` with a copy of the data, which is at most
 * ORDER_DATA_BYTES long. */
#define ORDER_DATA_BYTES 64U
void order_call(struct timeline_item *item, uint32_t node, order_handler *handler, const void *data,
                size_t bytes);
/* Asks the node that has the order to cancel it, and waits for no answer. */
void order_cancel(const struct timeline_item *item);
/* Cancels the order of item `number` on the node itself. Returns the same results as
 * migration_service_cancel. */
enum rt_error order_cancel_here(struct world_machine *node, uint32_t number);
/* Returns the number by which records of node software identify the order. */
uint32_t order_request(const struct timeline_item *item);
/* Keeps the order open after `work` returns RT_OK, and tracks it at `node`. The first call comes
 * from `work`; a later call moves the tracking to another node. */
void order_follow(struct timeline_item *item, uint32_t node);
/* Returns whether the order stays open after `work` has returned. */
bool order_is_followed(struct timeline_item *item);
/* Sets the order's stage, which determines the result if its node is lost (R2). `remark` is
 * NULL, or a constant string that describes what such a loss leaves behind. */
void order_set_stage(struct timeline_item *item, enum order_stage stage, const char *remark);
/* Works like order_set_stage for an order that leaves STAGE_PREPARES. Returns false if the order
 * was already abandoned, in which case it must do nothing more. */
bool order_pass_stage(struct timeline_item *item, enum order_stage stage, const char *remark);
/* Begins an operation that changes a VM (cluster/orders/orders.h O7). Call it from `work`, and
 * include ORDER_CHANGE_READINGS in the action's row. */
void order_begin_change(struct timeline_item *item, struct vm_change *change);
/* Ends the operation that order_begin_change began. Returns false if its result is not known
 * yet: `work` must then return RT_OK, and the order stays open. */
bool order_end_change(struct timeline_item *item, struct vm_change *change);
/* Ends the order with `result`, whose text is used unchanged. */
void order_answer(struct timeline_item *item, struct result result);
void order_succeed(struct timeline_item *item);
__attribute__((format(printf, 3, 4))) void order_end(struct timeline_item *item,
                                                     enum order_outcome outcome, const char *reason,
                                                     ...);

/* The parts of ORDER_ACTION, for a row that replaces one of them. */
extern const struct property_set order_properties;
/* The properties `outcome`, `cause` and `duration`, for an action that patterns such as
 * `*.outcome` should not match. */
extern const struct property_set order_result_properties;
/* The property `cause` alone. */
extern const struct property_set order_cause_properties;
/* Ends the order of the item in `context` if the ORDERS_SETTLED record is about that order. */
void order_take_result(void *context, const struct record *record);
#define ORDER_CHANGE_READINGS READS(orders_record_kinds[ORDERS_SETTLED], order_take_result)
extern const struct reading order_change_readings[]; /* A list of only ORDER_CHANGE_READINGS. */
/* Records the item's end if its order has ended (R1). */
void order_wake(struct timeline_item *item);
/* Reports the order in one sentence, such as "the restart of web, ordered at 5.000 s, failed
 * after 2 s: node1 lost power". */
void order_tell(const struct teller *teller, uint32_t item);

/* The work that goes on after an order has been accepted. */
struct order_work_end {
    sim_time at;       /* SIM_NEVER if the work had not ended when the run did. */
    bool is_cut_short; /* Something else ended it before it was done. */
    const char *goal;  /* Such as "the replica was in step". */
};
/* Like order_tell, but reports the time until the work had ended, if that is later than the end of
 * a successful order. */
void order_tell_work(const struct teller *teller, uint32_t item, struct order_work_end work);
/* Calls order_tell_work for an order after which the mirrors of the node's cluster are repaired. */
void order_tell_repair(const struct teller *teller, uint32_t item, uint32_t node);

/* Reports an action that does not wait for its effect, but ends at once with "asked" or with the
 * reason for a refusal. */
void order_tell_asked(const struct teller *teller, uint32_t item);

#endif
