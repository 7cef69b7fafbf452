/* language/expression/expected_harm.h - answers whether an expectation demands that something is
 * broken or has failed.
 *
 * It does so if it cannot hold while all states are healthy and all orders have succeeded, whatever
 * the other properties are. So `db.state == lost` expects harm, and a guard such as
 * `db.state != running or db.away < 1s` does not. */
#ifndef ORRERY_LANGUAGE_EXPECTED_HARM_H
#define ORRERY_LANGUAGE_EXPECTED_HARM_H

#include "language/expression/expression.h"

/* Returns the word that a property has in a healthy world, or NULL if it has no such word. */
const char *property_healthy_word(const struct property_row *property);
/* Returns whether the condition is false in every healthy world. */
bool expression_needs_harm(const struct expression *condition);
/* Returns whether the expectation demands harm at the end of the run. */
bool expectation_needs_harm(const struct scenario_expect *expect);
/* Returns whether an expectation demands harm at the end, and reads the health of this part. */
bool scenario_expects_harm(const struct scenario *scenario, struct scenario_part part);

#endif
