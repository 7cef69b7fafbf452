/* cpu/x86/x86_channel.h - the hypercall that any program of a guest may make (vm/pc/pc_channel.h). */
#ifndef ORRERY_CPU_X86_CHANNEL_H
#define ORRERY_CPU_X86_CHANNEL_H

#include "cpu/x86/x86.h"

/* Marks a channel call. It fills the upper half of `control`, where a Hyper-V call has reserved
 * bits. */
#define X86_CHANNEL_MARK UINT32_C(0x4f525259)

static inline bool x86_is_channel_call(const struct x86_hypercall *call)
{
    return call->control >> 32 == X86_CHANNEL_MARK;
}

#endif
