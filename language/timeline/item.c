#include "language/timeline/item.h"

#include "base/report_text.h"
#include "language/timeline/action.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <string.h>

/* ---- what an item is about ---- */

void item_add_subject(struct report_text *text, const struct scenario *scenario,
                      const struct scenario_item *item)
{
    if (item->title != NULL) {
        report_add(text, "%s", item->title);
    } else {
        action_of(item)->subject(text, scenario, item);
    }
}

bool item_is_order(const struct scenario_item *item)
{
    return !action_of(item)->is_traffic && item->kind != SCENARIO_FAULT &&
           item->kind != SCENARIO_CONSOLE && item->kind != SCENARIO_STOP &&
           item->kind != SCENARIO_CHECKUP;
}

enum item_role item_role_of(const struct scenario_item *item)
{
    static const enum item_role of_powers[] = {
        [SCENARIO_POWER_ON] = ITEM_HEALS, [SCENARIO_POWER_OFF] = ITEM_ORDERS,
        [SCENARIO_CRASH] = ITEM_BREAKS,   [SCENARIO_REBOOT] = ITEM_BREAKS,
        [SCENARIO_FREEZE] = ITEM_BREAKS,  [SCENARIO_THAW] = ITEM_HEALS,
        [SCENARIO_PAUSE] = ITEM_BREAKS,   [SCENARIO_RESUME] = ITEM_HEALS,
    };
    if (item->kind == SCENARIO_POWER) {
        return of_powers[item->action.power.verb];
    }
    return item->kind == SCENARIO_FAULT ? ITEM_BREAKS : ITEM_ORDERS;
}

bool item_is_injected(const struct scenario_item *item)
{
    return item_role_of(item) == ITEM_BREAKS && !item->of_state;
}

void item_each_part(const struct scenario_item *item, scenario_part_visitor *visit, void *context)
{
    const struct schema_map *map = action_of(item)->map;
    for (uint32_t i = 0; i < schema_key_count(map); i++) {
        const struct schema_key *key = schema_key_at(map, i);
        const void *member = schema_member(key, action_arguments(item));
        if (key->type == SCHEMA_INDEX && *(const uint32_t *)member != SIM_NONE) {
            enum scenario_part_kind kind = (enum scenario_part_kind)__builtin_ctz(key->parts);
            visit(context, (struct scenario_part){kind, *(const uint32_t *)member});
        } else if (key->type == SCHEMA_PART) {
            visit(context, *(const struct scenario_part *)member);
        } else if (key->type == SCHEMA_PART_LIST) {
            const struct scenario_parts *parts = member;
            for (uint32_t k = 0; k < parts->count; k++) {
                visit(context, parts->items[k]);
            }
        }
    }
}

static void keep_vm(void *vm, struct scenario_part part)
{
    if (part.kind == SCENARIO_VM) {
        *(uint32_t *)vm = part.index;
    }
}

uint32_t item_named_vm(const struct scenario_item *item)
{
    uint32_t vm = SIM_NONE;
    if (item->kind != SCENARIO_BACKUP) {
        item_each_part(item, keep_vm, &vm);
    }
    return vm;
}

bool item_may_create(const struct scenario_item *item)
{
    if (item->kind == SCENARIO_BACKUP) {
        return item_parts(item, "vms").count > 0;
    }
    return action_of(item)->create != NULL;
}

uint32_t item_target_vm(const struct scenario_item *item)
{
    struct scenario_part machine = {SCENARIO_VM, item_optional_index(item, "vm")};
    if (item->kind == SCENARIO_POWER) {
        machine = item->action.power.machine;
    } else if (item->kind == SCENARIO_FAULT) {
        machine = item->action.fault.machine;
    }
    return machine.kind == SCENARIO_VM ? machine.index : SIM_NONE;
}

sim_time item_durations_ns(const struct scenario_item *item)
{
    const struct schema_map *map = action_of(item)->map;
    sim_time sum = 0;
    for (uint32_t i = 0; i < schema_key_count(map); i++) {
        const struct schema_key *key = schema_key_at(map, i);
        if (key->type == SCHEMA_QUANTITY && key->unit == QUANTITY_TIME) {
            int64_t value = *(const int64_t *)schema_member(key, action_arguments(item));
            if (value > 0) {
                sum += value;
            }
        }
    }
    return sum;
}

/* Returns the lowest positive rate among the arguments, or INT64_MAX if there is none. */
static int64_t lowest_rate(const struct schema_map *map, const void *arguments)
{
    int64_t lowest = INT64_MAX;
    for (uint32_t i = 0; i < schema_key_count(map); i++) {
        const struct schema_key *key = schema_key_at(map, i);
        bool is_rate = key->type == SCHEMA_QUANTITY && key->unit == QUANTITY_RATE;
        int64_t rate = is_rate ? *(const int64_t *)schema_member(key, arguments) : 0;
        if (rate > 0 && rate < lowest) {
            lowest = rate;
        }
    }
    return lowest;
}

int64_t item_lowest_rate_bps(const struct scenario_item *item)
{
    const struct schema_map *map = action_of(item)->map;
    int64_t lowest = lowest_rate(map, action_arguments(item));
    for (uint32_t i = 0; i < schema_key_count(map); i++) {
        const struct schema_key *key = schema_key_at(map, i);
        int64_t rate = key->type == SCHEMA_MAP
                           ? lowest_rate(key->map, schema_member(key, action_arguments(item)))
                           : INT64_MAX;
        lowest = min_i64(lowest, rate);
    }
    return lowest;
}

/* ---- the values of keys ---- */

/* Returns the address of the key's value, or NULL if the action has no key of that name and type. */
static const void *optional_value(const struct scenario_item *item, const char *name,
                                  enum schema_type type)
{
    const struct schema_key *key = schema_key_find(action_of(item)->map, name);
    return key != NULL && key->type == type ? schema_member(key, action_arguments(item)) : NULL;
}

static const void *required_value(const struct scenario_item *item, const char *name,
                                  enum schema_type type)
{
    const void *value = optional_value(item, name, type);
    SIM_ASSERT(value != NULL);
    return value;
}

const char *item_text(const struct scenario_item *item, const char *key)
{
    const char *text = *(const char *const *)required_value(item, key, SCHEMA_TEXT);
    return text != NULL ? text : "";
}

bool item_chooses(const struct scenario_item *item, const char *key, const char *word)
{
    const int chosen = item_choice(item, key);
    const struct schema_choice *choice = schema_key_find(action_of(item)->map, key)->choices;
    while (strcmp(choice->word, word) != 0) {
        choice++;
        SIM_ASSERT(choice->word != NULL);
    }
    return choice->value == chosen;
}

bool item_flag(const struct scenario_item *item, const char *key)
{
    return *(const bool *)required_value(item, key, SCHEMA_FLAG);
}

int item_choice(const struct scenario_item *item, const char *key)
{
    return *(const int *)required_value(item, key, SCHEMA_CHOICE);
}

int64_t item_quantity(const struct scenario_item *item, const char *key)
{
    return *(const int64_t *)required_value(item, key, SCHEMA_QUANTITY);
}

uint32_t item_index(const struct scenario_item *item, const char *key)
{
    return *(const uint32_t *)required_value(item, key, SCHEMA_INDEX);
}

struct scenario_indices item_indices(const struct scenario_item *item, const char *key)
{
    return *(const struct scenario_indices *)required_value(item, key, SCHEMA_INDEX_LIST);
}

struct scenario_parts item_parts(const struct scenario_item *item, const char *key)
{
    return *(const struct scenario_parts *)required_value(item, key, SCHEMA_PART_LIST);
}

struct scenario_part item_part(const struct scenario_item *item, const char *key)
{
    return *(const struct scenario_part *)required_value(item, key, SCHEMA_PART);
}

/* ---- keys that only some actions have ---- */

bool item_has_key(const struct scenario_item *item, const char *key)
{
    return schema_key_find(action_of(item)->map, key) != NULL;
}

const char *item_optional_text(const struct scenario_item *item, const char *key)
{
    return optional_value(item, key, SCHEMA_TEXT) != NULL ? item_text(item, key) : "";
}

int64_t item_optional_quantity(const struct scenario_item *item, const char *key)
{
    const int64_t *quantity = optional_value(item, key, SCHEMA_QUANTITY);
    return quantity != NULL ? *quantity : QUANTITY_ABSENT;
}

uint32_t item_optional_index(const struct scenario_item *item, const char *key)
{
    const uint32_t *index = optional_value(item, key, SCHEMA_INDEX);
    return index != NULL ? *index : SIM_NONE;
}
