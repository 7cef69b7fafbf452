/* vm/pc/pc_frame_tap.h - lets the simulator see, hold back and add frames between the guest of a PC
 * and its NICs. Nothing of a tap is in a PC's saved state. */
#ifndef ORRERY_VM_PC_FRAME_TAP_H
#define ORRERY_VM_PC_FRAME_TAP_H

#include "vm/pc/pc.h"

/* A frame between a guest and one of its NICs. */
struct pc_frame {
    struct frame *frame;
    uint32_t nic;
    bool is_for_guest;
};

/* The instances of a VM share one tap. */
struct pc_frame_tap {
    void (*boots)(void *context);
    /* Takes over each frame, outside the PC's slices. */
    void (*take)(void *context, struct pc *pc, struct pc_frame frame);
    void *context;
};

/* Gives the frame to the guest or to the NIC, without showing it to the tap. The PC's machine must
 * be running. */
void pc_pass_frame(struct pc *pc, struct pc_frame frame);

#endif
