/* testbed/run/faults/fault_driver.h - breaks parts of a world, and mends them.
 *
 * Faults of one kind on one part stack: the one that began last acts; when it stops, the one before it acts again. (Of what goes between two
 * groups of machines all act.) To add a kind: a row in language/timeline/fault_table.c, and a case in fault_links.c (setting_of, apply_direction,
 * apply_nic), fault_switches.c, or strike_machine in fault_driver.c.
 *
 *  D1. Every start and stop is a record; what a fault does to a frame names the start's record as its cause.
 *  D2. Ordinals of draws count opportunities whether or not a fault is active (DESIGN idea 7).
 *  D3. The end of a fault undoes only that fault. A machine that was off or frozen before, or has been
 *      ordered to be since, stays so. */
#ifndef ORRERY_TESTBED_FAULT_DRIVER_H
#define ORRERY_TESTBED_FAULT_DRIVER_H

#include "language/timeline/scenario_timeline.h"
#include "testbed/world/world.h"

struct fault_driver;
struct vm_order;

struct fault_driver *fault_driver_new(struct world *world);
void fault_driver_free(struct fault_driver *driver);
/* Begins the fault of item `item` of the timeline (of kind SCENARIO_FAULT). */
void fault_driver_start(struct fault_driver *driver, uint32_t item);
/* Ends it: undoes what lasts. Returns the record that says so; a second call does nothing, and returns 0. */
uint64_t fault_driver_stop(struct fault_driver *driver, uint32_t item);
/* The record that began it; 0 unless it acts now. */
uint64_t fault_driver_cause(const struct fault_driver *driver, uint32_t item);
/* The run is over: records what faults that still act have touched. Nothing may be started or stopped after it. */
void fault_driver_finish(struct fault_driver *driver);
/* Switches the node on; or, while faults keep it without power, has the last of them do so. */
void fault_driver_switch_on(struct fault_driver *driver, uint32_t node, uint64_t cause);
/* An order has switched the machine, so the end of no present fault does (D3). */
void fault_driver_forget_power_loss(struct fault_driver *driver, struct scenario_part machine);
/* Does what a `power` action says. Of `order` the caller fills in the cause and the item. Returns the order that a node was
 * given for it (testbed/run/orders/vm_orders.h), or NULL if it is done. */
struct vm_order *fault_driver_power(struct fault_driver *driver, const struct scenario_power *power,
                                    struct vm_order order);

#endif
