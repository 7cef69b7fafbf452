/* language/rules/guest_fault_rules.h - rules for a guest's `call-fails` and `write-back`. */
#ifndef ORRERY_LANGUAGE_GUEST_FAULT_RULES_H
#define ORRERY_LANGUAGE_GUEST_FAULT_RULES_H

#include "base/diagnostics.h"

struct scenario;
struct scenario_item;

/* Checks a fault of any kind, after fault_rules_apply. */
void guest_fault_rules_check(const struct scenario *scenario, const struct scenario_item *item,
                             struct diagnostics *diagnostics);

#endif
