/* vm/pc/pc_channel.h - how the software of a PC speaks with whoever runs it: by a hypercall that any
 * of its programs may make. scenarios/guests/agent/wire.h has the guest's view.
 *
 *  C1. A call is answered within its instruction. Nothing of the channel is in a PC's saved state.
 *  C2. A call reaches only memory that the caller itself could read or write at that moment. */
#ifndef ORRERY_VM_PC_CHANNEL_H
#define ORRERY_VM_PC_CHANNEL_H

#include "cpu/x86/x86_tap.h"
#include "san/disk/disk_request.h"
#include "vm/pc/pc.h"

struct pc_call {
    struct pc *pc;
    uint32_t what;
    uint64_t address, length; /* of the caller's buffer, unchecked */
};

/* Shared by the instances of a VM. */
struct pc_channel {
    void (*boots)(void *context);
    /* Within a slice: it may write records and arm events. Returns the answer. */
    int64_t (*call)(void *context, const struct pc_call *call);
    /* While this is set, the next instance that runs clears it, and gets a byte on its second serial port. */
    bool *rings;
    void *context;
    /* Optional. A request goes to one of its disks: true makes it fail there and then. */
    bool (*disk_refuses)(void *context, enum disk_op op);
    /* Optional. The disk itself has failed one. */
    void (*disk_failed)(void *context);
    /* Optional. Within a slice: the guest has made a request, which goes to the disk after the events of this instant. */
    void (*disk_asked)(void *context, enum disk_op op);
    /* Optional. Once there is a tap at this place, all processors have it. */
    const struct x86_tap *const *tap;
};

/* The first `length` bytes of the buffer. False if a page of them is not there. */
SIM_CHECKED bool pc_call_read(const struct pc_call *call, void *to, size_t length);
SIM_CHECKED bool pc_call_write(const struct pc_call *call, const void *from, size_t length);
/* `rings` may have been set. */
void pc_notice_ring(struct pc *pc);

#endif
