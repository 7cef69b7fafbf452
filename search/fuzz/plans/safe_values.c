/* search/fuzz/plans/safe_values.c - expands the `safe` of a row into its values. */
#include "search/fuzz/plans/safe_values.h"

#include "sim/assert.h"
#include "sim/basics.h"

#include <string.h>

/* SCHEMA_NEAR_MIN is the minimum, doubled up to two times. */
#define NEAR_MIN_VALUES 3U

bool safe_values_are(const struct schema_key *key, const char *special)
{
    return key->safe != NULL && strcmp(key->safe, special) == 0;
}

/* Returns the word of a flag or choice with this index, not counting the default, or NULL. */
static const char *word_at(const struct schema_key *key, uint32_t index)
{
    static const struct schema_choice flags[] = {{.word = "true"}, {.word = "false"}, {0}};
    for (const struct schema_choice *each = key->type == SCHEMA_FLAG ? flags : key->choices;
         each->word != NULL; each++) {
        bool is_default = key->default_text != NULL && strcmp(each->word, key->default_text) == 0;
        if (!is_default && index-- == 0) {
            return each->word;
        }
    }
    return NULL;
}

/* Returns the first kind of part that the key can name. */
static enum scenario_part_kind named_kind(const struct schema_key *key)
{
    SIM_ASSERT(key->parts != 0);
    return (enum scenario_part_kind)__builtin_ctz(key->parts);
}

static bool has_words(const struct schema_key *key)
{
    return key->type == SCHEMA_FLAG || key->type == SCHEMA_CHOICE;
}

uint32_t safe_value_count(const struct schema_key *key, const struct scenario *scenario)
{
    uint32_t count = 0;
    if (key->safe == NULL || safe_values_are(key, SCHEMA_WRITTEN)) {
        return 0;
    }
    if (safe_values_are(key, SCHEMA_NEAR_MIN)) {
        return NEAR_MIN_VALUES;
    }
    if (!safe_values_are(key, SCHEMA_ANY)) {
        for (const char *at = key->safe; at != NULL; at = strchr(at + 1, '|')) {
            count++;
        }
        return count;
    }
    if (!has_words(key)) {
        return key->type == SCHEMA_MAP ? 0 : scenario_part_count(scenario, named_kind(key));
    }
    while (word_at(key, count) != NULL) {
        count++;
    }
    return count;
}

const char *safe_value(struct arena *arena, const struct schema_key *key,
                       const struct scenario *scenario, uint32_t index)
{
    SIM_ASSERT(index < safe_value_count(key, scenario));
    if (safe_values_are(key, SCHEMA_NEAR_MIN)) {
        return quantity_print(key->unit, min_i64(key->min << index, key->max),
                              arena_alloc(arena, QUANTITY_TEXT_BYTES));
    }
    if (!safe_values_are(key, SCHEMA_ANY)) {
        const char *at = key->safe;
        for (; index > 0; index--) {
            at += strcspn(at, "|") + 1;
        }
        return arena_copy(arena, at, strcspn(at, "|"));
    }
    if (has_words(key)) {
        return word_at(key, index);
    }
    const char *name = scenario_part_name(scenario, (struct scenario_part){named_kind(key), index});
    return arena_print(arena, key->type == SCHEMA_INDEX_LIST ? "['%s']" : "'%s'", name);
}
