/* language/rules/address_rules.h - the fixed addresses of guests, and the addresses of isolated
 * containers. */
#ifndef ORRERY_LANGUAGE_ADDRESS_RULES_H
#define ORRERY_LANGUAGE_ADDRESS_RULES_H

#include "language/scenario.h"

/* Checks and reserves those addresses. A container without one gets the highest that is free. It runs
 * once the subnets and their routers are decided. */
void address_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics);

#endif
