/* cluster/base/stream_step.h - reading a long message in steps that fit the receive buffer. */
#ifndef ORRERY_CLUSTER_BASE_STREAM_STEP_H
#define ORRERY_CLUSTER_BASE_STREAM_STEP_H

#include "rt/rt.h"

/* Checks the result of a read of at most `step_bytes`. If the read was too long, reduces the
 * step to a page, which every buffer holds, clears the error and returns true: the caller then
 * repeats the read. */
static inline bool stream_step_shrinks(uint32_t *step_bytes, enum rt_error *err)
{
    if (*err != RT_INVALID || *step_bytes <= RT_PAGE_BYTES) {
        return false;
    }
    *step_bytes = RT_PAGE_BYTES;
    *err = RT_OK;
    return true;
}

#endif
