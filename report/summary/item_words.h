/* report/summary/item_words.h - an item of the timeline in a few words, for lists of events. */
#ifndef ORRERY_REPORT_ITEM_WORDS_H
#define ORRERY_REPORT_ITEM_WORDS_H

#include "base/report_text.h"
#include "language/scenario.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_timeline.h"

/* Appends a short description of an item. A `power` that injects or ends a fault reads like "db
 * loses power". Other items use the words of the scenario, such as "live-migrate web to node2". */
void item_words_add(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item);

#endif
