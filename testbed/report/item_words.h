/* testbed/report/item_words.h - an item of the timeline in a few words, for lists of events. */
#ifndef ORRERY_TESTBED_ITEM_WORDS_H
#define ORRERY_TESTBED_ITEM_WORDS_H

#include "testbed/language/scenario.h"
#include "testbed/language/scenario_timeline.h"
#include "words/report_text.h"

/* `power` does what faults and their ends do, and the fuzzer uses it so. */
enum item_role { ITEM_ORDERS, ITEM_BREAKS, ITEM_HEALS };
enum item_role item_role_of(const struct scenario_item *item);

/* "db loses power" for a `power` that breaks or heals; else the words of the scenario, such as
 * "live-migrate web to node2". */
void item_words_add(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item);

#endif
