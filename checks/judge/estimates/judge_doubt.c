/* checks/judge/estimates/judge_doubt.c - evaluates a condition several times, each time with a resolver
 * that hides some values or gives them margins. If the condition then becomes unknown, those values are
 * the reason for doubt. */
#include "checks/judge/estimates/judge_doubt.h"

#include "checks/judge/estimates/judge_error_bounds.h"
#include "checks/judge/estimates/judge_trust.h"
#include "checks/judge/judge_private.h"
#include "checks/judge/values.h"
#include "language/vms/scenario_vms.h"

#include <string.h>

/* ---- figures at the end of the run ---- */

static struct expression_value resolve_trusted(void *judge,
                                               const struct expression_reference *reference)
{
    struct judge_figure figure = judge_figure(judge, reference->part, reference->property);
    figure.value.known = figure.is_trusted;
    return figure.value;
}

static struct expression_value without_margins(struct expression_value value)
{
    value.below = value.above = 0;
    return value;
}

static struct expression_value resolve_trusted_without_margins(
    void *judge, const struct expression_reference *reference)
{
    return without_margins(resolve_trusted(judge, reference));
}

static struct expression_value resolve_unsaturated(void *judge,
                                                   const struct expression_reference *reference)
{
    struct expression_value value = judge_resolve(judge, reference);
    value.known = value.known && !judge_is_saturated(judge, reference->part, reference->property);
    return value;
}

static struct expression_value resolve_without_losses(void *judge,
                                                      const struct expression_reference *reference)
{
    struct expression_value value = judge_resolve(judge, reference);
    value.known = value.known && reference->property->trust != ESTIMATE_LOST_DATA;
    return value;
}

/* Returns whether the condition is known, but unknown without the values that `resolver` hides. */
static bool needs_hidden(const struct judge *judge, const struct expression *condition,
                         expression_resolver *resolver)
{
    return condition != NULL && judge_evaluate(judge, condition) != TRUTH_UNKNOWN &&
           judge_evaluate_by(judge, condition, resolver) == TRUTH_UNKNOWN;
}

/* Returns the doubt about a condition that is judged at the end of the run. */
static enum judge_doubt doubt_about_end(const struct judge *judge,
                                        const struct expression *condition)
{
    if (needs_hidden(judge, condition, resolve_without_losses)) {
        return DOUBT_LOST_DATA;
    }
    if (needs_hidden(judge, condition, resolve_trusted_without_margins)) {
        return DOUBT_NOT_TRUSTED;
    }
    return needs_hidden(judge, condition, resolve_trusted) ? DOUBT_TOO_CLOSE : DOUBT_NONE;
}

/* ---- the course of the run ---- */

/* Returns the trusted highest value that the property had, or an unknown value. */
static struct expression_value resolve_peak(void *judge,
                                            const struct expression_reference *reference)
{
    const char *name = reference->property->peak;
    if (name == NULL) {
        return value_unknown();
    }
    struct expression_reference peak = *reference;
    peak.property = property_find(property_class(judge_scenario(judge), peak.part), name);
    return peak.property != NULL ? resolve_trusted(judge, &peak) : value_unknown();
}

static struct expression_value resolve_peak_without_margins(
    void *judge, const struct expression_reference *reference)
{
    return without_margins(resolve_peak(judge, reference));
}

/* Returns a value whose margins include all that the property may have been during the run. */
static struct expression_value resolve_course(void *judge,
                                              const struct expression_reference *reference)
{
    struct expression_value value = resolve_peak(judge, reference);
    value.below = value.number;
    return value;
}

/* Returns whether a single value of a single part can break a `never` or `always`. Otherwise peaks
 * prove no breach, because they need not have come at the same time. */
static bool one_value_breaks(const struct scenario_expect *expect)
{
    const struct expression *condition = expect->holds;
    const enum expression_operator by_one =
        expect->kind == SCENARIO_EXPECT_NEVER ? EXPRESSION_ANY : EXPRESSION_EACH;
    return condition->reference_count == 1 &&
           condition->quantifier_count == (condition->root->op == by_one ? 1 : 0);
}

/* Returns the anti-affinity class of the VM whose `node` this operand is, or NULL. */
static const char *anti_affinity_of(const struct scenario *scenario,
                                    const struct expression *condition,
                                    const struct expression_node *operand)
{
    if (operand->op != EXPRESSION_REFERENCE) {
        return NULL;
    }
    const struct expression_reference *reference = &condition->references[operand->reference];
    return reference->part.kind == SCENARIO_VM && property_is(reference->property, "node")
               ? scenario->vms[reference->part.index].failover.anti_affinity
               : NULL;
}

/* Returns whether a `never` or `always` says that two VMs of an anti-affinity class stay apart. */
static bool keeps_apart(const struct scenario *scenario, const struct scenario_expect *expect)
{
    const struct expression_node *root = expect->holds->root;
    if (root->op !=
        (expect->kind == SCENARIO_EXPECT_NEVER ? EXPRESSION_EQUAL : EXPRESSION_UNEQUAL)) {
        return false;
    }
    const char *left = anti_affinity_of(scenario, expect->holds, root->left);
    const char *right = anti_affinity_of(scenario, expect->holds, root->right);
    return left != NULL && right != NULL && left[0] != '\0' && strcmp(left, right) == 0;
}

/* Returns the doubt about a `never` or `always`. Apart from anti-affinity, only the trusted peaks of
 * its properties can settle such an expectation. */
static enum judge_doubt doubt_about_invariant(const struct judge *judge,
                                              const struct scenario_expect *expect, enum truth held)
{
    if (held == TRUTH_TRUE && keeps_apart(judge->scenario, expect)) {
        return judge_trusts(judge, ESTIMATE_KEPT_APART) ? DOUBT_NONE : DOUBT_NOT_TRUSTED;
    }
    const enum truth seen = expect->kind == SCENARIO_EXPECT_ALWAYS ? held : truth_not(held);
    if (judge_evaluate_by(judge, expect->holds, resolve_peak_without_margins) != seen ||
        (held == TRUTH_FALSE && !one_value_breaks(expect))) {
        return DOUBT_NOT_TRUSTED;
    }
    expression_resolver *resolver = held == TRUTH_TRUE ? resolve_course : resolve_peak;
    return judge_evaluate_by(judge, expect->holds, resolver) == seen ? DOUBT_NONE : DOUBT_TOO_CLOSE;
}

static bool reads_lost_data(const struct expression *condition)
{
    for (uint32_t i = 0; condition != NULL && i < condition->reference_count; i++) {
        if (condition->references[i].property->trust == ESTIMATE_LOST_DATA) {
            return true;
        }
    }
    return false;
}

static enum judge_doubt doubt_about_course(const struct judge *judge,
                                           const struct scenario_expect *expect, enum truth held)
{
    bool is_about_lost_data = reads_lost_data(expect->holds) || reads_lost_data(expect->after);
    for (uint32_t i = 0; i < expect->step_count; i++) {
        is_about_lost_data |= reads_lost_data(expect->steps[i].holds);
    }
    if (is_about_lost_data) {
        return DOUBT_LOST_DATA;
    }
    return expect->kind == SCENARIO_EXPECT_NEVER || expect->kind == SCENARIO_EXPECT_ALWAYS
               ? doubt_about_invariant(judge, expect, held)
               : DOUBT_NOT_TRUSTED;
}

/* ---- expectations ---- */

enum judge_doubt judge_doubt(const struct judge *judge, const struct scenario_expect *expect,
                             enum truth held)
{
    if (needs_hidden(judge, expect->holds, resolve_unsaturated)) {
        return DOUBT_SATURATED;
    }
    return expect->kind == SCENARIO_EXPECT_THAT ? doubt_about_end(judge, expect->holds)
                                                : doubt_about_course(judge, expect, held);
}

bool judge_would_settle_at(const struct judge *judge, int64_t scale)
{
    struct judge finer = *judge; /* This shallow copy is only read. */
    finer.margins = scale_error_bounds(judge->scenario, scale);
    for (uint32_t i = 0; i < judge->scenario->expect_count; i++) {
        const struct judge_expect_state *state = &judge->expectations[i];
        if (state->held == TRUTH_UNKNOWN &&
            (!state->is_close ||
             judge_doubt(&finer, &judge->scenario->expect[i], state->estimated) != DOUBT_NONE)) {
            return false;
        }
    }
    return true;
}
