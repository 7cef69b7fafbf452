/* checks/checkup/ordered.c - folds the effects of orders over their outcomes. */
#include "checks/checkup/ordered.h"

#include "checks/checkup/situation.h"
#include "checks/judge/judge_item.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "sim/basics.h"
#include "sim/crc32c.h"
#include "sim/pages/page.h"

#include <stdlib.h>
#include <string.h>

#define FIRST_CAPACITY 64U

/* ---- values ---- */

int64_t effects_list_value(const struct scenario_indices *nodes)
{
    uint64_t digest = 0;
    for (uint32_t i = 0; i < nodes->count; i++) {
        digest = (digest * UINT64_C(1000003)) + nodes->items[i] + 1;
    }
    return (int64_t)(digest >> 1 ^ (digest & 1) << 62);
}

uint32_t effects_name_index(const char *name)
{
    return crc32c(0, name, strlen(name)) >> 1;
}

int64_t effects_limit_value(const struct scenario_dynamic_memory *limits, enum memory_limit which)
{
    const int64_t given[] = {limits->minimum_bytes, limits->maximum_bytes, limits->buffer_ppb,
                             limits->priority};
    const int64_t units[] = {PAGE_BYTES, PAGE_BYTES, QUANTITY_WHOLE_PPB / 1000, 1};
    if (given[which] == QUANTITY_ABSENT) {
        return QUANTITY_ABSENT;
    }
    return (given[which] + (which == LIMIT_MINIMUM ? PAGE_BYTES - 1 : 0)) / units[which];
}

/* ---- collecting the changes ---- */

void ordered_add(struct ordered *ordered, struct change change)
{
    if (change.to.kind == VALUE_STAYS) {
        return;
    }
    if (ordered->count == ordered->capacity) {
        ordered->capacity = ordered->capacity > 0 ? 2 * ordered->capacity : FIRST_CAPACITY;
        ordered->changes = checked_realloc(ordered->changes, ordered->capacity * sizeof change);
    }
    ordered->changes[ordered->count++] = change;
}

static struct transition uncertain(struct transition transition)
{
    return transition.kind == VALUE_BECOMES ? MAY_BECOME(transition.value) : transition;
}

void effects_add(const struct effects *order, struct stated_effect effect)
{
    const struct judge_item *observed = judge_item(order->judge, order->number);
    const bool is_open = observed->ended_at == SIM_NEVER || observed->outcome == OUTCOME_IN_DOUBT;
    struct change change = {
        .subject = effect.subject,
        .from = observed->started_at,
        .until = is_open || effect.timing == AT_ANY_TIME ? SIM_NEVER : observed->ended_at,
        .timing = effect.timing,
        .item = order->number,
    };
    if (is_open) { /* E2 */
        change.to = uncertain(effect.success);
        ordered_add(order->ordered, change);
        change.to = uncertain(effect.failure);
    } else {
        change.to = observed->outcome == OUTCOME_SUCCEEDED ? effect.success : effect.failure;
    }
    ordered_add(order->ordered, change);
}

static int compare_numbers(int64_t a, int64_t b)
{
    return (a > b) - (a < b);
}

static int compare_subjects(struct subject a, struct subject b)
{
    if (a.aspect != b.aspect) {
        return compare_numbers(a.aspect, b.aspect);
    }
    return a.part != b.part ? compare_numbers(a.part, b.part) : compare_numbers(a.index, b.index);
}

static int compare_changes(const void *a, const void *b)
{
    return compare_subjects(((const struct change *)a)->subject,
                            ((const struct change *)b)->subject);
}

void ordered_open(struct ordered *ordered, const struct situation *situation)
{
    *ordered = (struct ordered){0};
    for (uint32_t i = 0; i < situation->scenario->item_count; i++) {
        const struct scenario_item *item = &situation->scenario->timeline[i];
        const struct judge_item *observed = judge_item(situation->judge, i);
        bool is_refused = observed->ended_at != SIM_NEVER && observed->outcome == OUTCOME_REFUSED;
        if (observed->started_at != SIM_NEVER && !is_refused && item_is_order(item) &&
            action_of(item)->effects->state != NULL) {
            action_of(item)->effects->state(
                &(struct effects){situation->scenario, situation->judge, item, i, ordered});
        }
    }
    unordered_add_changes(ordered, situation);
    if (ordered->count > 0) {
        /* No answer depends on the order of one subject's changes. */
        qsort(ordered->changes, ordered->count, sizeof *ordered->changes, compare_changes);
    }
}

void ordered_close(struct ordered *ordered)
{
    free(ordered->changes);
}

/* ---- questions ---- */

/* Returns the position of the first change whose subject does not come before this one. */
static uint32_t find_first(const struct ordered *ordered, struct subject subject)
{
    uint32_t low = 0, high = ordered->count;
    while (low < high) {
        uint32_t middle = low + ((high - low) / 2);
        if (compare_subjects(ordered->changes[middle].subject, subject) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Returns the subject's change after `last`, or its first if that is NULL. Those for EACH_INDEX
 * come last. Returns NULL at the end. */
static const struct change *next_change(const struct ordered *ordered, struct subject subject,
                                        const struct change *last)
{
    const struct subject each = {subject.aspect, subject.part, EACH_INDEX};
    const struct subject wanted = last != NULL ? last->subject : subject;
    uint32_t at =
        last != NULL ? (uint32_t)(last - ordered->changes) + 1 : find_first(ordered, subject);
    if (at < ordered->count && compare_subjects(ordered->changes[at].subject, wanted) == 0) {
        return &ordered->changes[at];
    }
    at = wanted.index != EACH_INDEX ? find_first(ordered, each) : ordered->count;
    bool is_found =
        at < ordered->count && compare_subjects(ordered->changes[at].subject, each) == 0;
    return is_found ? &ordered->changes[at] : NULL;
}

const struct change *ordered_last_certain(const struct ordered *ordered, struct subject subject)
{
    const struct change *last = NULL;
    for (const struct change *c = NULL; (c = next_change(ordered, subject, c)) != NULL;) {
        if (c->to.kind == VALUE_BECOMES && (last == NULL || c->from > last->from ||
                                            (c->from == last->from && c->item > last->item))) {
            last = c;
        }
    }
    return last;
}

static bool is_overlapped(const struct ordered *ordered, const struct change *change)
{
    for (const struct change *c = NULL; (c = next_change(ordered, change->subject, c)) != NULL;) {
        if (c->item != change->item && c->from <= change->until && c->until >= change->from) {
            return true;
        }
    }
    return false;
}

bool ordered_allows(const struct ordered *ordered, struct subject subject, int64_t value)
{
    sim_time certain_from = INT64_MIN, in_turn_from = INT64_MIN;
    for (const struct change *c = NULL; (c = next_change(ordered, subject, c)) != NULL;) {
        if (c->to.kind == VALUE_BECOMES) {
            certain_from = max_i64(certain_from, c->from);
            if (c->timing == IN_TURN) {
                in_turn_from = max_i64(in_turn_from, c->from);
            }
        }
    }
    for (const struct change *c = NULL; (c = next_change(ordered, subject, c)) != NULL;) {
        bool is_superseded = (c->from < certain_from && c->until <= certain_from) ||
                             (c->timing == IN_TURN && c->from < in_turn_from); /* F1 */
        if (!is_superseded && (c->to.kind == VALUE_IS_OPEN || c->to.value == value) &&
            (c->timing != IF_OVERLAPPED || is_overlapped(ordered, c))) {
            return true;
        }
    }
    return certain_from == INT64_MIN; /* F3 */
}

const struct subject *ordered_next_subject(const struct ordered *ordered, uint32_t *cursor)
{
    while (*cursor < ordered->count) {
        const struct change *change = &ordered->changes[(*cursor)++];
        bool is_first = change == ordered->changes || compare_changes(change - 1, change) != 0;
        if (is_first && change->subject.index != EACH_INDEX) {
            return &change->subject;
        }
    }
    return NULL;
}
