/* search/fuzz/regression/anchors.h - replaces the fixed times in a finding by conditions, so that its
 * faults still strike at the right moment when the software gets faster or slower.
 *
 * For example, `at: 12.304s` becomes `when: load.acknowledged >= 40, delay: 3ms`. The condition with
 * its delay is the item's *anchor*.
 *
 *  A1. The condition names the last event before the item: an operation that began or was acknowledged,
 *      a new holder of a resource, a VM that became ready, or the start or end of an item. The delay is
 *      chosen so that the item starts at the same instant as before.
 *  A2. Anchors are kept only if the run still fails with the same message. If it does not with all
 *      anchors together, the first ANCHORS_TRIED_ALONE anchors are added one by one.
 *  A3. Finding the events costs one run up to the last item, and each try of A2 costs another run. */
#ifndef ORRERY_SEARCH_ANCHORS_H
#define ORRERY_SEARCH_ANCHORS_H

#include "language/yaml/yaml_patch.h"
#include "search/fuzz/trials/trial.h"

#define ANCHORS_TRIED_ALONE    4U
#define ANCHORS_MAX            64U
#define ANCHOR_CONDITION_BYTES 128U

/* The anchors of the added items (plan_items.h), in their order. */
struct anchors {
    struct anchor {
        char condition[ANCHOR_CONDITION_BYTES]; /* Empty if the item stays as it is. */
        sim_time delay_ns;
    } items[ANCHORS_MAX];
};

/* Writes anchors into the sketch, and returns them. `verdict` is the verdict of the sketch's run, and
 * gets the new run hash. The call blocks. */
struct anchors anchors_add(struct trial_runner *runner, struct sketch *sketch,
                           struct trial_verdict *verdict);
/* Writes the same anchors into the text that the sketch was made from. */
void anchors_write(const struct anchors *anchors, struct yaml_patch *patch);

#endif
