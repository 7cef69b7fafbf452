/* language/vms/working_set.h - how writes, distinct dirty pages and the working set relate.
 *
 * n writes at random into a set of W pages hit W (1 - e^(-n/W)) distinct ones. A hypervisor
 * measures distinct pages, and a model guest needs writes. The arguments of one call share any one
 * unit, such as bytes, and are below 2^60. The arithmetic is in integers. */
#ifndef ORRERY_LANGUAGE_WORKING_SET_H
#define ORRERY_LANGUAGE_WORKING_SET_H

#include "sim/types.h"

/* This many writes per page dirty 99% of a set, which counts as the whole set. */
#define WORKING_SET_PASSES_MAX 5u

/* Returns a * b / c, capped at 2^60. The product cannot overflow. */
uint64_t working_set_scale(uint64_t a, uint64_t b, uint64_t c);
/* Returns how much of a set is dirty after `writes` random writes. */
uint64_t working_set_distinct(uint64_t set, uint64_t writes);
/* Returns the writes that are needed to dirty `distinct` of the set. It is the inverse of
 * working_set_distinct. */
uint64_t working_set_writes(uint64_t set, uint64_t distinct);

struct working_set_sample {
    sim_time interval_ns;
    uint64_t distinct;
};
/* Returns the size of the working set that explains both samples, capped at `most`. */
uint64_t working_set_fit(struct working_set_sample shorter, struct working_set_sample longer,
                         uint64_t most);

#endif
