/* search/fuzz/regression/anchors.h - ties the items of a finding to the progress of its software.
 *
 *  A1. A time becomes a delay after the last event before it: an operation that began or was
 *      acknowledged, a new holder of a resource, a VM that became ready, or the start or end of an item.
 *      The item so keeps its instant.
 *  A2. Anchors stay only if the run then fails with the same message. If that is not so for all
 *      together, the first ANCHORS_TRIED_ALONE are tried one by one.
 *  A3. It costs a run up to the last item, and one run for each try. */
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

/* Anchors the sketch, whose run has `verdict`, and updates the run hash there. The call blocks. */
struct anchors anchors_add(struct trial_runner *runner, struct sketch *sketch,
                           struct trial_verdict *verdict);
/* Writes the same anchors into the text that the sketch was made from. */
void anchors_write(const struct anchors *anchors, struct yaml_patch *patch);

#endif
