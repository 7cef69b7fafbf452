/* rt/synthetic.h - tells the generated data of model guests from real data. */
#ifndef ORRERY_RT_SYNTHETIC_H
#define ORRERY_RT_SYNTHETIC_H

#include "rt/rt.h"

/* Returns whether each sector of the page has only zeroes, or the pattern that a model guest writes
 * there. The answer depends only on the bytes, in every runtime, and takes no simulated time. */
bool rt_page_is_synthetic(struct rt *rt, struct rt_page page);

#endif
