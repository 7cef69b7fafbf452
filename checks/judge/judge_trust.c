#include "checks/judge/judge_trust.h"

#include "checks/judge/judge_error_bounds.h"
#include "checks/judge/judge_private.h"
#include "language/item.h"

#include <fnmatch.h>

#define VM     PROPERTY_CLASS(SCENARIO_VM)
#define ACTION PROPERTY_CLASS(SCENARIO_ACTION)
#define VOLUME PROPERTY_CLASS(SCENARIO_VOLUME)

/* The properties that have a kind. The first matching row applies, and kind_of then tells some
 * kinds apart by the estimate. */
static const struct {
    uint64_t parts;
    const char *pattern;
    enum scale_kind kind;
} kinds[] = {
    {VM | ACTION, "*lost-records", ESTIMATE_LOST_DATA},
    {VM, "replica.lost", ESTIMATE_LOST_DATA},
    {VM, "ledger.missing", ESTIMATE_LOST_DATA},
    {VM, "ledger.damaged", ESTIMATE_LOST_DATA},
    {ACTION, "lost-bytes", ESTIMATE_LOST_DATA},
    {ACTION, "lost", ESTIMATE_LOST_DATA},
    {ACTION, "outcome", ESTIMATE_OUTCOME},
    {ACTION, "cause", ESTIMATE_OUTCOME},
    {ACTION, "moved", ESTIMATE_OUTCOME},
    {ACTION, "failed", ESTIMATE_OUTCOME},
    {ACTION, "patched", ESTIMATE_OUTCOME},
    {ACTION, "total-time", ESTIMATE_MIGRATION_TIME},
    {ACTION, "duration", ESTIMATE_MIGRATION_TIME},
    {ACTION, "bytes-sent", ESTIMATE_MIGRATION_BYTES},
    {VM | ACTION, "downtime", ESTIMATE_PAUSE},
    {VM | ACTION, "longest-pause", ESTIMATE_PAUSE},
    {VM, "away", ESTIMATE_PAUSE},
    {VM, "state", ESTIMATE_VM_STATE},
    {VM, "restarts", ESTIMATE_RESTARTS},
    {VM, "failovers", ESTIMATE_RESTARTS},
    {VM, "node", ESTIMATE_PLACEMENT},
    {VM, "replica.health", ESTIMATE_HEALTH},
    {VM, "replica.state", ESTIMATE_HEALTH},
    {VOLUME, "health", ESTIMATE_HEALTH},
    {VM, "replica.age.max", ESTIMATE_REPLICA_AGE},
    {VM, "replica.resync.duration", ESTIMATE_CYCLE_TIME},
    {VM, "io.longest-stall", ESTIMATE_SHORT_STALL},
    {VM, "io.done", ESTIMATE_REQUESTS},
    {VM, "io.failed", ESTIMATE_NO_FAILED_REQUESTS},
    {VM, "io.latency.p50", ESTIMATE_MEDIAN_LATENCY},
};

static enum scale_kind listed_kind(const struct scenario *scenario, struct scenario_part part,
                                   const struct property_row *property)
{
    /* Traffic has properties with the names of those of orders. */
    if (part.kind == SCENARIO_ACTION && !item_is_order(&scenario->timeline[part.index])) {
        const bool is_ping = scenario->timeline[part.index].kind == SCENARIO_PING;
        return is_ping && fnmatch("longest-gap", property->name, 0) == 0 ? ESTIMATE_PING_GAP
                                                                         : ESTIMATE_OTHER;
    }
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        if ((kinds[i].parts & PROPERTY_CLASS(part.kind)) != 0 &&
            fnmatch(kinds[i].pattern, property->name, 0) == 0) {
            return kinds[i].kind;
        }
    }
    return ESTIMATE_OTHER;
}

static bool is_lost_data(const struct judge *judge, struct scenario_part part,
                         const struct property_row *property)
{
    return listed_kind(judge->scenario, part, property) == ESTIMATE_LOST_DATA;
}

/* Returns the kind of an order's duration, by the error bound that applies to it. */
static enum scale_kind kind_of_duration(const struct scenario_item *item, enum scale_figure figure)
{
    if (figure != FIGURE_MIGRATION) {
        return figure == FIGURE_COPY ? ESTIMATE_COPY_TIME : ESTIMATE_CYCLE_TIME;
    }
    if (scenario_action_moves_many(item->kind) || item->kind == SCENARIO_PATCH) {
        return ESTIMATE_DRAIN_TIME;
    }
    return item->kind == SCENARIO_MIGRATE ? ESTIMATE_MIGRATION_TIME : ESTIMATE_OTHER;
}

/* Returns the kind of a time for which a VM did not run, by the error bound that applies to it. */
static enum scale_kind kind_of_downtime(enum scale_figure figure)
{
    switch (figure) {
    case FIGURE_DOWNTIME:
        return ESTIMATE_PAUSE;
    case FIGURE_COPY:
        return ESTIMATE_COPY_TIME;
    case FIGURE_CYCLE:
        return ESTIMATE_CYCLE_TIME;
    case FIGURE_RESTART:
        return ESTIMATE_RESTART_DOWNTIME;
    case FIGURE_FAILOVER:
        return ESTIMATE_FAILOVER_DOWNTIME;
    default:
        return ESTIMATE_OTHER;
    }
}

static enum scale_kind kind_of(const struct judge *judge, struct scenario_part part,
                               const struct property_row *property,
                               const struct judge_bounded *estimate)
{
    const enum scale_kind kind = listed_kind(judge->scenario, part, property);
    const bool is_zero = estimate->value.number == 0;
    if (kind != ESTIMATE_LOST_DATA && estimate->value.margin == EXPRESSION_NO_ESTIMATE) {
        return ESTIMATE_OTHER;
    }
    switch (kind) {
    case ESTIMATE_MIGRATION_TIME:
        return is_zero ? ESTIMATE_OTHER
                       : kind_of_duration(&judge->scenario->timeline[part.index], estimate->figure);
    case ESTIMATE_PAUSE:
        return is_zero ? ESTIMATE_NO_DOWNTIME : kind_of_downtime(estimate->figure);
    case ESTIMATE_RESTARTS:
        return is_zero ? ESTIMATE_NO_RESTART : kind;
    case ESTIMATE_SHORT_STALL:
        return estimate->figure == FIGURE_STALL ? kind : ESTIMATE_LONG_STALL;
    case ESTIMATE_NO_FAILED_REQUESTS:
        return is_zero ? kind : ESTIMATE_OTHER;
    default:
        return kind;
    }
}

bool judge_has_had_faults(const struct judge *judge)
{
    const struct scenario *scenario = judge->scenario;
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        if (scenario->timeline[i].kind == SCENARIO_FAULT &&
            judge_action_start(judge, i) != SIM_NEVER) {
            return true;
        }
    }
    return false;
}

struct judge_figure judge_figure(const struct judge *judge, struct scenario_part part,
                                 const struct property_row *property)
{
    const struct judge_bounded estimate = judge_bounded(judge, part, property);
    struct judge_figure figure = {.value = estimate.value};
    if (estimate.value.known) {
        figure.kind = kind_of(judge, part, property, &estimate);
    }
    if (figure.kind != ESTIMATE_OTHER && figure.kind != ESTIMATE_LOST_DATA &&
        judge->margins.has_evidence) {
        const struct scale_evidence *evidence = &scale_evidence[figure.kind];
        figure.is_trusted = scale_tally_is_trusted(
            judge_has_had_faults(judge) ? evidence->with_faults : evidence->without_faults);
    }
    return figure;
}

/* ---- expectations ---- */

static struct expression_value resolve_trusted(void *judge,
                                               const struct expression_reference *reference)
{
    struct judge_figure figure = judge_figure(judge, reference->part, reference->property);
    figure.value.known = figure.is_trusted;
    return figure.value;
}

static struct expression_value resolve_trusted_alone(void *judge,
                                                     const struct expression_reference *reference)
{
    struct expression_value value = resolve_trusted(judge, reference);
    value.margin = 0;
    return value;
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
    value.known = value.known && !is_lost_data(judge, reference->part, reference->property);
    return value;
}

/* Returns whether the condition is known, but unknown without the values that `resolver` hides. */
static bool needs_hidden(const struct judge *judge, const struct expression *condition,
                         expression_resolver *resolver)
{
    return condition != NULL && judge_evaluate(judge, condition) != TRUTH_UNKNOWN &&
           judge_evaluate_by(judge, condition, resolver) == TRUTH_UNKNOWN;
}

static bool reads_lost_data(const struct judge *judge, const struct expression *condition)
{
    for (uint32_t i = 0; condition != NULL && i < condition->reference_count; i++) {
        if (is_lost_data(judge, condition->references[i].part, condition->references[i].property)) {
            return true;
        }
    }
    return false;
}

/* The evidence has only figures at the end of a run, so it says nothing about an expectation that
 * watches the whole run. */
static enum judge_doubt doubt_about_course(const struct judge *judge,
                                           const struct scenario_expect *expect)
{
    bool is_of_losses =
        reads_lost_data(judge, expect->holds) || reads_lost_data(judge, expect->after);
    for (uint32_t i = 0; i < expect->step_count; i++) {
        is_of_losses |= reads_lost_data(judge, expect->steps[i].holds);
    }
    return is_of_losses ? DOUBT_LOST_DATA : DOUBT_NOT_TRUSTED;
}

enum judge_doubt judge_doubt(const struct judge *judge, const struct scenario_expect *expect)
{
    if (needs_hidden(judge, expect->holds, resolve_unsaturated)) {
        return DOUBT_SATURATED;
    }
    if (expect->kind != SCENARIO_EXPECT_THAT) {
        return doubt_about_course(judge, expect);
    }
    if (needs_hidden(judge, expect->holds, resolve_without_losses)) {
        return DOUBT_LOST_DATA;
    }
    if (needs_hidden(judge, expect->holds, resolve_trusted_alone)) {
        return DOUBT_NOT_TRUSTED;
    }
    return needs_hidden(judge, expect->holds, resolve_trusted) ? DOUBT_TOO_CLOSE : DOUBT_NONE;
}
