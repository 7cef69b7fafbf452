/* language/expression/expected_harm.c - evaluates conditions for a healthy world. */
#include "language/expression/expected_harm.h"

#include "language/expression/expectation_reads.h"
#include "language/property_table.h"

#include <string.h>

/* The values that properties have if nothing is broken and nothing has failed. */
static const struct healthy {
    const char *property, *word;
    int64_t number;
} healthy_values[] = {
    {"state", "running", 0},
    {"state", "direct", 0},
    {"state", "online", 0},
    {"group", "online", 0},
    {"membership", "up", 0},
    {"cluster-service", "running", 0},
    {"witness.state", "online", 0},
    {"health", "healthy", 0},
    {"pool-state", "current", 0},
    {"io.way", "direct", 0},
    {"replica.state", "replicating", 0},
    {"replica.health", "normal", 0},
    {"outcome", "succeeded", 0},
    {"migration.outcome", "succeeded", 0},
    {"cause", "none", 0},
    {"quorum", NULL, 1},
    {"held", NULL, 1},
    {"ready", NULL, 1},
    {"paused-for", NULL, 0},
    {"failed", NULL, 0},
    {"skipped", NULL, 0},
    {"status", NULL, 0},
};

static bool has_word(const struct property_row *property, const char *word)
{
    for (const char *const *each = property->words; each != NULL && *each != NULL; each++) {
        if (strcmp(*each, word) == 0) {
            return true;
        }
    }
    return false;
}

static struct expression_value healthy_value(const struct property_row *property)
{
    for (size_t i = 0; i < sizeof healthy_values / sizeof *healthy_values; i++) {
        const struct healthy *row = &healthy_values[i];
        if (strcmp(row->property, property->name) == 0 &&
            (row->word == NULL || has_word(property, row->word))) {
            return (struct expression_value){
                .known = true, .number = row->number, .word = row->word};
        }
    }
    return (struct expression_value){.known = false};
}

const char *property_healthy_word(const struct property_row *property)
{
    return healthy_value(property).word;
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
