/* testbed/session/draft.h - a scenario and the orders that were given on top of it.
 *
 * An order is an item of the timeline, as JSON. The draft appends its orders to the scenario's tree
 * and has the loader check the whole, so what it saves is what has run.
 *
 *  D1. Every order has a name, and `at` or `when`.
 *  D2. A saved file needs no other scenario file, and its paths are right where it lies.
 *  D3. It is written whole or not at all, and replaces only an empty file or one that was saved
 *      so before, unless that is asked for. */
#ifndef ORRERY_TESTBED_DRAFT_H
#define ORRERY_TESTBED_DRAFT_H

#include "testbed/language/scenario.h"
#include "words/report_text.h"

#include <jansson.h>

/* For `end`: the one that the scenario has. */
#define DRAFT_OWN_END SIM_NEVER

struct draft;

/* Nothing of `scenario` is kept. `ignore_files` as in scenario_load.h. NULL, and why, for a sweep. */
SIM_CHECKED struct draft *draft_new(const struct scenario *scenario, bool ignore_files,
                                    struct report_text *why);
void draft_free(struct draft *draft);

/* The scenario with all orders and that end; the caller frees it. NULL and the loader's first error. */
SIM_CHECKED struct scenario *draft_scenario(const struct draft *draft, sim_time end,
                                            struct report_text *why);
/* Appends an order that is given at `now`, unchecked. It is due 1 ns later unless it says otherwise,
 * and its name is one that `present` does not have. False, and why, if it is due earlier. */
SIM_CHECKED bool draft_add(struct draft *draft, const json_t *item, sim_time now,
                           const struct scenario *present, struct report_text *why);
void draft_drop_last(struct draft *draft);
/* The last order shapes the world, so every later excerpt has it. */
void draft_keep_last(struct draft *draft);
/* As draft_scenario, but with only the last order, those that it names and those that are kept
 * (scenario_growth.h). Its items begin at `*first_new`. NULL if only the whole will do. */
SIM_CHECKED struct scenario *draft_excerpt(struct draft *draft, sim_time end, uint32_t *first_new);
/* A new array of all orders; and a return to such an array, which is not kept. */
json_t *draft_orders(const struct draft *draft);
void draft_set_orders(struct draft *draft, json_t *orders);

/* Whether D3 allows a file there. */
SIM_CHECKED bool draft_may_save(const char *path, struct report_text *why);
SIM_CHECKED bool draft_save(const struct draft *draft, sim_time end, const char *path,
                            bool replaces, struct report_text *why);

#endif
