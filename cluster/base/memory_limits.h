/* cluster/base/memory_limits.h - changes, encodes and decodes the limits of a VM's dynamic
 * memory. */
#ifndef ORRERY_CLUSTER_BASE_MEMORY_LIMITS_H
#define ORRERY_CLUSTER_BASE_MEMORY_LIMITS_H

#include "cluster/base/codec.h"
#include "rt/rt.h"

#define MEMORY_LIMITS_BYTES 24U
/* In a change, a field with all bits set stays as it is. */
#define MEMORY_LIMITS_KEPT                                                                         \
    ((struct rt_memory_limits){UINT64_MAX, UINT64_MAX, UINT32_MAX, UINT32_MAX})

/* Applies `change` to `limits`. While the VM is on, the range can only grow. Returns NULL on
 * success, or else the reason for the refusal, with `limits` unchanged. */
const char *memory_limits_change(struct rt_memory_limits *limits,
                                 const struct rt_memory_limits *change, bool is_on);
void memory_limits_encode(const struct rt_memory_limits *limits, struct encoder *out);
struct rt_memory_limits memory_limits_decode(struct decoder *in);

#endif
