/* checks/verdict/caveats/exposure.h - finds faults and orders that missed what the expectations are about.
 *
 *  E1. The subjects are the VMs, migrations, traffic and software that expectations limit. They use nodes,
 *      networks and storage. An expectation on any other part ends the search.
 *  E2. An item misses if it acts only on parts that no subject uses then or later. If all subjects are orders, it
 *      also misses if it ran at another time. Whatever is not known to miss is taken to hit.
 *  E3. Nothing has missed if a VM came to harm, or if the file demands that a VM is never away:
 *      that is the test of a bystander. An outage of another VM that is just its fault is no harm.
 *  E4. The limits on figures of VMs and traffic are also looked at alone, and so are those of orders.
 *      Otherwise an expectation such as `prod.quorum` would hide that they met nothing. */
#ifndef ORRERY_CHECKS_EXPOSURE_H
#define ORRERY_CHECKS_EXPOSURE_H

#include "checks/verdict/caveats/uncovered.h"

/* Returns whether the timeline has a fault or an order. */
bool exposure_has_changes(const struct scenario *scenario);
/* Appends a clause if a fault has missed, or all orders of a run without faults, or if a limit on
 * downtime met neither. Returns the name of the first such item, or "". */
const char *exposure_describe_miss(struct report_text *clause, const struct uncovered *uncovered);

#endif
