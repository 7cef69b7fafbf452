/* language/expression/expectation_reads.h - answers which properties an expression or an
 * expectation reads.
 *
 * The answers come from the resolved references, so a pattern such as web*.downtime reads that
 * property of each part that it matches. */
#ifndef ORRERY_LANGUAGE_EXPECTATION_READS_H
#define ORRERY_LANGUAGE_EXPECTATION_READS_H

#include "language/expression/expression.h"
#include "language/timeline/scenario_expect.h"

/* Stands for every part in the questions below. */
#define ANY_PART ((struct scenario_part){SCENARIO_NO_PART, SIM_NONE})

typedef void property_visitor(void *context, struct scenario_part part,
                              const struct property_row *property);
/* Calls `visit` for each property of each part that the expression reads. NULL reads nothing. */
void expression_each_read(const struct expression *expression, property_visitor *visit,
                          void *context);
/* Does the same for the condition of an expectation and for its steps, but not for `after`. */
void expectation_each_read(const struct scenario_expect *expect, property_visitor *visit,
                           void *context);

/* Returns whether the expression reads a property of `part` whose name matches the glob `property`. */
bool expression_reads(const struct expression *expression, struct scenario_part part,
                      const char *property);
/* Returns the same for all conditions of an expectation, including `after` and its steps. */
bool expectation_reads(const struct scenario_expect *expect, struct scenario_part part,
                       const char *property);
bool any_expectation_reads(const struct scenario *scenario, struct scenario_part part,
                           const char *property);
/* Returns whether an expectation reads how long the VM was down, or how long any traffic or resource
 * went without service. */
bool any_expectation_reads_outages(const struct scenario *scenario, struct scenario_part vm);

/* Returns whether `text` occurs anywhere in an expectation, also in the name of a part, a record
 * or a coverage mark. That is only good enough to choose the topics of a report. */
bool any_expectation_mentions(const struct scenario *scenario, const char *text);

#endif
