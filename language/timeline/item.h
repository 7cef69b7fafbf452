/* language/timeline/item.h - answers questions about an item of the timeline.
 *
 * The answers come from the schema of the item's action, so a new action needs no change here. */
#ifndef ORRERY_LANGUAGE_ITEM_H
#define ORRERY_LANGUAGE_ITEM_H

#include "language/timeline/scenario_timeline.h"

/* ---- what an item is about ---- */

/* Returns whether the item is an administrator's order, rather than traffic, a fault, console
 * input, a stop or the checkup. */
bool item_is_order(const struct scenario_item *item);
/* Whether an item is an order, injects a fault, or ends a fault. A `power` item can have any of
 * these roles, and the fuzzer uses it for faults. */
enum item_role { ITEM_ORDERS, ITEM_BREAKS, ITEM_HEALS };
enum item_role item_role_of(const struct scenario_item *item);
/* Returns whether the item breaks something during the run, and does not describe the state at its start. */
bool item_is_injected(const struct scenario_item *item);
/* Calls `visit` for each part that the item names, except for lists of candidates that the order
 * chooses from. */
void item_each_part(const struct scenario_item *item, scenario_part_visitor *visit, void *context);
/* Returns the last VM that any key of the item names, or SIM_NONE. The ends of traffic count too. A
 * backup names none, because all of its VMs count alike. */
uint32_t item_named_vm(const struct scenario_item *item);
/* Returns the VM that the item acts on, or SIM_NONE. Traffic acts on none, and a fault with
 * several machines counts for the first one. */
uint32_t item_target_vm(const struct scenario_item *item);
/* Returns whether the item may add a part to the world, such as a disk or a folder for snapshots. */
bool item_may_create(const struct scenario_item *item);
/* Returns the sum of the durations among the item's keys. */
sim_time item_durations_ns(const struct scenario_item *item);
/* Returns the lowest rate among the item's keys, or INT64_MAX if there is none. */
int64_t item_lowest_rate_bps(const struct scenario_item *item);

struct report_text;
/* Appends what the report calls an order: its `title`, or else the `subject` of its action. */
void item_add_subject(struct report_text *text, const struct scenario *scenario,
                      const struct scenario_item *item);

/* ---- the values of keys ----
 *
 * Each reader asserts that the item's action has a key of that name and type, so that a misspelt
 * name cannot pass for a key that the scenario left out. */

bool item_flag(const struct scenario_item *item, const char *key);
/* Returns the text, or "" if the scenario left it out. */
const char *item_text(const struct scenario_item *item, const char *key);
/* Returns the value of the chosen word, which is a constant of the key's enum. */
int item_choice(const struct scenario_item *item, const char *key);
/* Returns whether `word` was chosen. Asserts that the key offers this word. */
bool item_chooses(const struct scenario_item *item, const char *key, const char *word);
/* Returns the quantity, or QUANTITY_ABSENT if it was left out and has no default. */
int64_t item_quantity(const struct scenario_item *item, const char *key);
/* Returns the index of the named part, or SIM_NONE if the scenario left it out. */
uint32_t item_index(const struct scenario_item *item, const char *key);
struct scenario_indices item_indices(const struct scenario_item *item, const char *key);
struct scenario_part item_part(const struct scenario_item *item, const char *key);
struct scenario_parts item_parts(const struct scenario_item *item, const char *key);

/* ---- keys that only some actions have ---- */

/* Returns whether the item's action has this key, whether or not the scenario gives it. */
bool item_has_key(const struct scenario_item *item, const char *key);
/* These work like the readers above. If the action has no key of that name and type, they return
 * "", QUANTITY_ABSENT and SIM_NONE. */
const char *item_optional_text(const struct scenario_item *item, const char *key);
int64_t item_optional_quantity(const struct scenario_item *item, const char *key);
uint32_t item_optional_index(const struct scenario_item *item, const char *key);

#endif
