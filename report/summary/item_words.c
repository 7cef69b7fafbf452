/* report/summary/item_words.c - describes an item by its keys. */
#include "report/summary/item_words.h"

#include "checks/judge/judge.h"
#include "language/timeline/action.h"
#include "language/yaml/yaml_tree.h"
#include "sim/basics.h"

#include <string.h>

/* A `power` that is an order has no such words. */
static const char *const power_words[] = {
    [SCENARIO_POWER_ON] = "is switched on", [SCENARIO_POWER_OFF] = NULL,
    [SCENARIO_CRASH] = "loses power",       [SCENARIO_REBOOT] = "loses power and restarts",
    [SCENARIO_FREEZE] = "freezes",          [SCENARIO_THAW] = "thaws",
    [SCENARIO_PAUSE] = "is paused",         [SCENARIO_RESUME] = "is resumed",
};

/* Returns whether a key of an action says who, where or how, and is not merely a setting. */
static bool is_worth_saying(const struct scenario *scenario, const struct yaml_node *value)
{
    static const char *const keys[] = {"to",   "from", "how",   "do",
                                       "name", "path", "state", "volume"};
    if (value->kind != YAML_NODE_SCALAR) {
        return false;
    }
    for (size_t i = 0; i < ARRAY_LENGTH(keys); i++) {
        if (strcmp(value->key, keys[i]) == 0) {
            return true;
        }
    }
    enum scenario_part_kind kind = judge_part_named(scenario, value->text).kind;
    return kind != SCENARIO_NO_PART && kind != SCENARIO_NETWORK;
}

void item_words_add(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item)
{
    if (item->kind == SCENARIO_POWER && item_role_of(item) != ITEM_ORDERS) {
        const struct scenario_power *power = &item->action.power;
        report_add(text, "%s %s", scenario_part_name(scenario, power->machine),
                   power_words[power->verb]);
        return;
    }
    const char *word = action_of(item)->word;
    const struct yaml_node *keys = yaml_tree_get(item->source, word);
    report_add(text, "%s", word);
    if (keys == NULL || keys->kind == YAML_NODE_SEQUENCE) {
        return;
    }
    if (keys->kind == YAML_NODE_SCALAR) {
        report_add(text, " %s", keys->text);
    }
    for (const struct yaml_node *value = keys->first_child; value != NULL; value = value->next) {
        if (!is_worth_saying(scenario, value)) {
            continue;
        }
        if (strcmp(value->key, "to") == 0 || strcmp(value->key, "from") == 0) {
            report_add(text, " %s %s", value->key, value->text);
        } else {
            report_add(text, "%s %s", value == keys->first_child ? "" : ",", value->text);
        }
    }
}
