/* language/yaml/value_range.c - expands a range of quantities into a list. */
#include "language/yaml/value_range.h"

#include "base/quantity.h"
#include "sim/basics.h"

#include <string.h>

struct range {
    enum quantity_kind kind;
    int64_t low, high;
};

/* Parses both ends of a range as the first kind of quantity that fits both. Returns false if none
 * fits, or unless 0 <= low <= high. */
static bool parse(const char *low, const char *high, struct range *out)
{
    static const enum quantity_kind kinds[] = {
        QUANTITY_COUNT, QUANTITY_TIME,   QUANTITY_SIZE,  QUANTITY_RATE,  QUANTITY_FREQUENCY,
        QUANTITY_CLOCK, QUANTITY_FACTOR, QUANTITY_SHARE, QUANTITY_DRIFT,
    };
    char why[QUANTITY_ERROR_BYTES];
    for (size_t i = 0; i < ARRAY_LENGTH(kinds); i++) {
        out->kind = strchr(high, '%') != NULL ? QUANTITY_SHARE : kinds[i];
        if (quantity_parse(out->kind, low, &out->low, why) &&
            quantity_parse(out->kind, high, &out->high, why)) {
            return 0 <= out->low && out->low <= out->high;
        }
    }
    return false;
}

static int64_t next_value(const struct range *range, int64_t value)
{
    int64_t step = range->low > 0 ? value : ((range->high - 1) / 8) + 1;
    if (range->kind == QUANTITY_COUNT && range->high - range->low < VALUE_RANGE_EACH) {
        step = 1;
    }
    return step < range->high - value ? value + step : range->high;
}

static void append(struct arena *arena, struct yaml_node *list, enum quantity_kind kind,
                   int64_t value)
{
    struct yaml_node *node = arena_alloc(arena, sizeof *node);
    const char *text = quantity_print(kind, value, arena_alloc(arena, QUANTITY_TEXT_BYTES));
    *node = (struct yaml_node){.kind = YAML_NODE_SCALAR,
                               .text = text,
                               .length = (uint32_t)strlen(text),
                               .place = list->place};
    yaml_tree_append(list, node);
}

void value_range_expand(struct arena *arena, struct diagnostics *diagnostics,
                        struct yaml_node *node)
{
    bool plain = node->kind == YAML_NODE_SCALAR && node->style == YAML_STYLE_PLAIN;
    const char *dots = plain && !node->refused ? strstr(node->text, "..") : NULL;
    if (dots == NULL) {
        return;
    }
    struct range range;
    if (!parse(arena_copy(arena, node->text, (size_t)(dots - node->text)), dots + 2, &range)) {
        char quoted[DIAGNOSTICS_QUOTE_BYTES];
        diagnostics_error(diagnostics, node->place,
                          "%s is not a range; expected two quantities of one kind that rise from "
                          "zero or more, as in 2..16 or 1MiB..1GiB",
                          diagnostics_quote(node->text, quoted));
        node->refused = true;
        return;
    }
    node->kind = YAML_NODE_SEQUENCE;
    for (int64_t value = range.low; value < range.high; value = next_value(&range, value)) {
        append(arena, node, range.kind, value);
    }
    append(arena, node, range.kind, range.high);
}
