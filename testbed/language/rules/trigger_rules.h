/* testbed/language/rules/trigger_rules.h - checks the words by which a fault picks single frames. */
#ifndef ORRERY_TESTBED_TRIGGER_RULES_H
#define ORRERY_TESTBED_TRIGGER_RULES_H

#include "testbed/language/scenario.h"

/* Whether the fault picks single frames. */
bool fault_trigger_wanted(const struct scenario_fault *fault);
/* Whether a kind of fault is one of single frames, that a trigger can pick. */
bool fault_trigger_suits(enum fault_kind kind);
/* Says what is wrong with the trigger of a fault: a filter that libpcap refuses, words that exclude each other, a kind of fault that is none
 * of single frames. */
void fault_trigger_check_words(const struct scenario *scenario, const struct scenario_fault *fault,
                               struct diagnostics *diagnostics);

struct scenario_call;
/* Whether its machine makes such calls, and they have its keys. */
void trigger_check_call(const struct scenario *scenario, const struct scenario_call *call,
                        struct diagnostics *diagnostics);
/* What `call-fails` and `call-hangs` need of their item. */
void fault_trigger_check_call(const struct scenario_item *item, struct diagnostics *diagnostics);

#endif
