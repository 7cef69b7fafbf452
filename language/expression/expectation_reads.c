#include "language/expression/expectation_reads.h"

#include "language/property_table.h"
#include "language/storage/scenario_places.h"

#include <fnmatch.h>
#include <string.h>

void expression_each_read(const struct expression *expression, property_visitor *visit,
                          void *context)
{
    for (uint32_t i = 0; expression != NULL && i < expression->reference_count; i++) {
        const struct expression_reference *reference = &expression->references[i];
        if (reference->rows == NULL) {
            visit(context, reference->part, reference->property);
            continue;
        }
        const struct expression_quantifier *matches =
            &expression->quantifiers[reference->quantifier];
        for (uint32_t k = 0; k < matches->part_count; k++) {
            visit(context, matches->parts[k], reference->rows[k]);
        }
    }
}

struct query {
    struct scenario_part part;
    const char *property;
    bool is_found;
};

static void match_query(void *context, struct scenario_part part,
                        const struct property_row *property)
{
    struct query *query = context;
    if ((query->part.kind == SCENARIO_NO_PART || scenario_same_part(query->part, part)) &&
        fnmatch(query->property, property->name, 0) == 0) {
        query->is_found = true;
    }
}

bool expression_reads(const struct expression *expression, struct scenario_part part,
                      const char *property)
{
    struct query query = {.part = part, .property = property};
    expression_each_read(expression, match_query, &query);
    return query.is_found;
}

void expectation_each_read(const struct scenario_expect *expect, property_visitor *visit,
                           void *context)
{
    expression_each_read(expect->holds, visit, context);
    for (uint32_t i = 0; i < expect->step_count; i++) {
        expression_each_read(expect->steps[i].holds, visit, context);
    }
}

bool expectation_reads(const struct scenario_expect *expect, struct scenario_part part,
                       const char *property)
{
    for (uint32_t i = 0; i < expect->step_count; i++) {
        if (expression_reads(expect->steps[i].holds, part, property)) {
            return true;
        }
    }
    return expression_reads(expect->holds, part, property) ||
           expression_reads(expect->after, part, property);
}

bool any_expectation_reads(const struct scenario *scenario, struct scenario_part part,
                           const char *property)
{
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        if (expectation_reads(&scenario->expect[i], part, property)) {
            return true;
        }
    }
    return false;
}

bool any_expectation_mentions(const struct scenario *scenario, const char *text)
{
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        if (strstr(scenario->expect[i].text, text) != NULL) {
            return true;
        }
    }
    return false;
}

struct outage_search {
    struct scenario_part vm;
    bool is_found;
};

static void note_outage(void *context, struct scenario_part part,
                        const struct property_row *property)
{
    struct outage_search *search = context;
    const bool is_of_other_vm = part.kind == SCENARIO_VM && part.index != search->vm.index;
    const bool is_of_order = part.kind == SCENARIO_ACTION && property->lack == LACK_RUNNING;
    search->is_found |=
        property_measures(property, MEASURE_OUTAGE(GAUGE_TIME)) && !is_of_other_vm && !is_of_order;
}

bool any_expectation_reads_outages(const struct scenario *scenario, struct scenario_part vm)
{
    struct outage_search search = {.vm = vm};
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        expectation_each_read(&scenario->expect[i], note_outage, &search);
    }
    return search.is_found;
}
