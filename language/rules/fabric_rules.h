/* language/rules/fabric_rules.h - sets the defaults of storage fabrics, which are networks of Fibre
 * Channel or SAS, and refuses any other traffic on them, such as a migration or the NIC of a VM. */
#ifndef ORRERY_LANGUAGE_FABRIC_RULES_H
#define ORRERY_LANGUAGE_FABRIC_RULES_H

#include "language/scenario.h"

struct schema_key;

/* Decides the queues of fabrics and the timers of their arrays. Runs before the other rules for networks. */
void fabric_rules_decide(struct scenario *scenario, struct diagnostics *diagnostics);
/* Reports an error if the key `over` sends traffic over a fabric. It is called for each name
 * that is looked up. */
void fabric_rules_check_name(const struct scenario *scenario, const struct schema_key *key,
                             struct scenario_part part, struct source_place place,
                             struct diagnostics *diagnostics);
/* Checks that only nodes and arrays use fabrics. It runs last, after every user of a network has
 * chosen its network. */
void fabric_rules_check_users(const struct scenario *scenario, struct diagnostics *diagnostics);

#endif
