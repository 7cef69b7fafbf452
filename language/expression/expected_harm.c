/* language/expression/expected_harm.c - evaluates conditions for a healthy world. */
#include "language/expression/expected_harm.h"

#include "language/expression/expectation_reads.h"
#include "language/property_table.h"

static struct expression_value healthy_value(const struct property_row *property)
{
    return (struct expression_value){.known = property->healthy.is_known,
                                     .number = property->healthy.number,
                                     .word = property->healthy.word};
}

const char *property_healthy_word(const struct property_row *property)
{
    return property->healthy.word;
}

static struct expression_value resolve_healthy(void *context,
                                               const struct expression_reference *reference)
{
    (void)context;
    return healthy_value(reference->property);
}

bool expression_needs_harm(const struct expression *condition)
{
    return expression_evaluate(condition, resolve_healthy, NULL) == TRUTH_FALSE;
}

bool expectation_needs_harm(const struct scenario_expect *expect)
{
    if (expect->kind == SCENARIO_EXPECT_NEVER) {
        return expression_evaluate(expect->holds, resolve_healthy, NULL) == TRUTH_TRUE;
    }
    return (expect->kind == SCENARIO_EXPECT_THAT || expect->kind == SCENARIO_EXPECT_ALWAYS) &&
           expression_needs_harm(expect->holds);
}

struct search {
    struct scenario_part part;
    bool is_found;
};

static void note_read(void *context, struct scenario_part part, const struct property_row *property)
{
    struct search *search = context;
    search->is_found |= part.kind == search->part.kind && part.index == search->part.index &&
                        healthy_value(property).known;
}

bool scenario_expects_harm(const struct scenario *scenario, struct scenario_part part)
{
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        struct search search = {.part = part};
        expression_each_read(scenario->expect[i].holds, note_read, &search);
        if (search.is_found && expectation_needs_harm(&scenario->expect[i])) {
            return true;
        }
    }
    return false;
}
