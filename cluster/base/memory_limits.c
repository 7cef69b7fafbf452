/* cluster/base/memory_limits.c - changes, encodes and decodes the limits of dynamic memory. */
#include "cluster/base/memory_limits.h"

#include "rt/reason.h"

const char *memory_limits_change(struct rt_memory_limits *limits,
                                 const struct rt_memory_limits *change, bool is_on)
{
    const struct rt_memory_limits next = {
        .minimum = change->minimum != UINT64_MAX ? change->minimum : limits->minimum,
        .maximum = change->maximum != UINT64_MAX ? change->maximum : limits->maximum,
        .buffer_permille = change->buffer_permille != UINT32_MAX ? change->buffer_permille
                                                                 : limits->buffer_permille,
        .priority = change->priority != UINT32_MAX ? change->priority : limits->priority,
    };
    if (is_on && next.minimum > limits->minimum) {
        return REASON(WRONG_STATE, "the minimum can be raised only while the VM is off");
    }
    if (is_on && next.maximum < limits->maximum) {
        return REASON(WRONG_STATE, "the maximum can be lowered only while the VM is off");
    }
    *limits = next;
    return NULL;
}

void memory_limits_encode(const struct rt_memory_limits *limits, struct encoder *out)
{
    encode_u64(out, limits->minimum);
    encode_u64(out, limits->maximum);
    encode_u32(out, limits->buffer_permille);
    encode_u32(out, limits->priority);
}

struct rt_memory_limits memory_limits_decode(struct decoder *in)
{
    struct rt_memory_limits limits = {.minimum = decode_u64(in)};
    limits.maximum = decode_u64(in);
    limits.buffer_permille = decode_u32(in);
    limits.priority = decode_u32(in);
    return limits;
}
