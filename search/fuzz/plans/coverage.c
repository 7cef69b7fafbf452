/* search/fuzz/plans/coverage.c - a sorted table of features. */
#include "search/fuzz/plans/coverage.h"

#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

#define INITIAL_CAPACITY 256U
/* Weights are fixed-point numbers, so that a division by a count of plans keeps their ratios. */
#define WEIGHT_FRACTION_BITS 32U

/* Compares the feature with a kind and a name in the table's order (C1), as strcmp does. */
static int compare_feature(const struct feature *feature, enum feature_kind kind, const char *name)
{
    if (feature->kind != kind) {
        return (int)feature->kind - (int)kind;
    }
    return strverscmp(feature->name, name);
}

struct feature *coverage_feature(struct coverage *coverage, enum feature_kind kind,
                                 const char *name)
{
    uint32_t low = 0;
    for (uint32_t high = coverage->count; low < high;) {
        uint32_t middle = (low + high) / 2;
        struct feature *feature = &coverage->features[middle];
        int order = compare_feature(feature, kind, name);
        if (order == 0) {
            return feature;
        }
        if (order < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    if (coverage->count == coverage->capacity) {
        coverage->capacity = 2 * coverage->capacity + INITIAL_CAPACITY;
        struct feature *features =
            checked_realloc(coverage->features, coverage->capacity * sizeof *features);
        coverage->features = features;
    }
    struct feature *feature = &coverage->features[low];
    memmove(feature + 1, feature, (coverage->count++ - low) * sizeof *feature);
    *feature = (struct feature){.kind = kind, .name = checked_strdup(name)};
    return feature;
}

void coverage_offer_parent(struct feature *feature, const struct plan_parent *parent)
{
    if (feature->parent == NULL) {
        feature->parent = checked_malloc(sizeof *parent);
    } else if (feature->parent->plan.count < parent->plan.count) {
        return;
    }
    *feature->parent = *parent;
}

void coverage_add_sighting(struct coverage *coverage, const struct sighting *sighting,
                           uint64_t number, const struct plan *plan)
{
    struct feature *feature = coverage_feature(coverage, sighting->kind, sighting->name);
    if (sighting->at == SIM_NEVER) {
        return;
    }
    bool is_repeat = feature->last_plan == number;
    if (!is_repeat) {
        feature->plans++;
    }
    feature->last_plan = number;
    /* Two coverage marks can share a name. The mark that the run reached first wins, in
     * whichever order they are reported. */
    if (plan != NULL &&
        (!is_repeat || feature->parent == NULL || sighting->at < feature->parent->moment)) {
        struct plan_parent parent = {.plan = *plan, .moment = sighting->at};
        memcpy(parent.machine, sighting->machine, sizeof parent.machine);
        coverage_offer_parent(feature, &parent);
    }
}

/* Returns the feature's weight in the choice of a parent (C3), or 0 if it has no parent. */
static uint64_t feature_weight(const struct feature *feature)
{
    /* Coverage marks weigh most, because somebody who knows the code placed them. Transitions
     * weigh least, because there are many. */
    static const uint64_t weights[FEATURE_KINDS] = {
        [FEATURE_MARK] = 16,      [FEATURE_RECORD] = 8, [FEATURE_STATE] = 2,
        [FEATURE_TRANSITION] = 1, [FEATURE_DEPTH] = 2,
    };
    if (feature->parent == NULL) {
        return 0;
    }
    return (weights[feature->kind] << WEIGHT_FRACTION_BITS) /
           (1 + feature->plans + feature->mutations);
}

const struct plan_parent *coverage_choose_parent(struct coverage *coverage, struct chance chance)
{
    uint64_t sum = 0;
    for (uint32_t i = 0; i < coverage->count; i++) {
        sum += feature_weight(&coverage->features[i]);
    }
    if (sum == 0) {
        return NULL;
    }
    struct feature *feature = coverage->features;
    for (uint64_t left = chance_below(chance, 0, sum); left >= feature_weight(feature); feature++) {
        left -= feature_weight(feature);
    }
    feature->mutations++;
    feature->parent->targeted_fault = 0;
    return feature->parent;
}

const struct plan_parent *coverage_choose_mark(struct coverage *coverage, struct chance chance)
{
    struct feature *chosen = NULL;
    uint64_t first = chance_below(chance, 0, coverage->count + 1);
    for (uint32_t i = 0; i < coverage->count; i++) {
        struct feature *feature = &coverage->features[(first + i) % coverage->count];
        if (feature->kind == FEATURE_MARK && feature->parent != NULL &&
            (chosen == NULL || feature->times_targeted < chosen->times_targeted)) {
            chosen = feature;
        }
    }
    if (chosen == NULL) {
        return NULL;
    }
    chosen->parent->targeted_fault = ++chosen->times_targeted;
    return chosen->parent;
}

struct coverage_tally coverage_tally(const struct coverage *coverage, enum feature_kind kind)
{
    struct coverage_tally tally = {0};
    for (uint32_t i = 0; i < coverage->count; i++) {
        if (coverage->features[i].kind != kind) {
            continue;
        }
        tally.known++;
        if (coverage->features[i].plans > 0) {
            tally.reached++;
        }
    }
    return tally;
}

void coverage_close(struct coverage *coverage)
{
    for (uint32_t i = 0; i < coverage->count; i++) {
        free(coverage->features[i].name);
        free(coverage->features[i].parent);
    }
    free(coverage->features);
}
