/* checks/judge/storage/judge_data_loss.c - evaluates a condition with only its data loss, and without it. */
#include "checks/judge/storage/judge_data_loss.h"

#include "checks/judge/judge_private.h"
#include "checks/judge/values.h"
#include "language/timeline/action.h"
#include "language/timeline/scenario_expect.h"

#include <string.h>

/* The properties that report on the integrity of data. */
static const struct {
    enum scenario_action_kind action; /* SCENARIO_ACTION_UNSET for a property of a VM. */
    const char *name;
} integrity_properties[] = {
    {SCENARIO_ACTION_UNSET, "ledger.missing"},
    {SCENARIO_ACTION_UNSET, "ledger.damaged"},
    {SCENARIO_ACTION_UNSET, "replica.lost"},
    {SCENARIO_ACTION_UNSET, "replica.lost-records"},
    {SCENARIO_FAIL_OVER, "lost"},
    {SCENARIO_FAIL_OVER, "lost-bytes"},
    {SCENARIO_FAIL_OVER, "lost-records"},
    {SCENARIO_WORKLOAD, "lost"},
    {SCENARIO_WORKLOAD, "stale"},
    {SCENARIO_WORKLOAD, "invented"},
    {SCENARIO_WORKLOAD, "duplicated"},
    {SCENARIO_WORKLOAD, "vanished"},
    {SCENARIO_WORKLOAD, "linearizable"},
    {SCENARIO_WORKLOAD, "isolated"},
    {SCENARIO_WORKLOAD, "counted"},
    {SCENARIO_WORKLOAD, "balanced"},
};

/* Returns the value that such a property has while all data is intact: true, or zero. */
static int64_t intact_value(const struct property_row *property)
{
    return property->type == PROPERTY_FLAG ? 1 : 0;
}

static bool is_about_integrity(const struct judge *judge,
                               const struct expression_reference *reference)
{
    struct scenario_part part = reference->part;
    const enum scenario_action_kind action = part.kind == SCENARIO_ACTION
                                                 ? judge->scenario->timeline[part.index].kind
                                                 : SCENARIO_ACTION_UNSET;
    for (size_t i = 0; i < sizeof integrity_properties / sizeof integrity_properties[0]; i++) {
        if (integrity_properties[i].action == action &&
            property_is(reference->property, integrity_properties[i].name)) {
            return true;
        }
    }
    return false;
}

static struct expression_value resolve_only_integrity(void *judge,
                                                      const struct expression_reference *reference)
{
    return is_about_integrity(judge, reference) ? judge_resolve(judge, reference) : value_unknown();
}

static struct expression_value resolve_without_loss(void *judge,
                                                    const struct expression_reference *reference)
{
    struct expression_value value = judge_resolve(judge, reference);
    if (is_about_integrity(judge, reference)) {
        value.number = intact_value(reference->property);
    }
    return value;
}

bool judge_failed_by_data_loss(const struct judge *judge, uint32_t expectation)
{
    const struct scenario_expect *expect = &judge->scenario->expect[expectation];
    enum truth broken = expect->kind == SCENARIO_EXPECT_NEVER ? TRUTH_TRUE : TRUTH_FALSE;
    return expect->holds != NULL && judge_evaluate(judge, expect->holds) == broken &&
           (judge_evaluate_by(judge, expect->holds, resolve_only_integrity) == broken ||
            judge_evaluate_by(judge, expect->holds, resolve_without_loss) != broken);
}
