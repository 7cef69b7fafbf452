/* search/fuzz/trials/point_samples.h - keeps a few random injection points (draft.h) of each kind, by
 * reservoir sampling. A run may have thousands of writes to a log and one rename. Sampling each kind
 * separately keeps the rename. */
#ifndef ORRERY_SEARCH_POINT_SAMPLES_H
#define ORRERY_SEARCH_POINT_SAMPLES_H

#include "search/fuzz/plans/draft.h"

#include <stdio.h>

struct arena;

/* The samples are empty if they are all zeroes. */
struct point_samples {
    struct point_reservoir *reservoirs;
    uint32_t kind_count;
};

/* Counts a point of the kind `key`, and returns the slot to store it in, or NULL if the point is
 * not kept. */
struct injection_point *point_samples_slot(struct point_samples *samples, struct arena *arena,
                                           uint64_t key);
/* Writes each kept point to `out`, and returns their number. */
size_t point_samples_write(const struct point_samples *samples, FILE *out);

#endif
