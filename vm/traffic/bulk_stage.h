/* vm/traffic/bulk_stage.h - a disk or a compressor at one end of a bulk transfer. It works at a constant
 * rate, and at most BULK_STAGE_BUFFER_BYTES ahead of the connection. */
#ifndef ORRERY_VM_BULK_STAGE_H
#define ORRERY_VM_BULK_STAGE_H

#include "sim/kernel/kernel.h"

#define BULK_STAGE_BUFFER_BYTES (UINT64_C(1) << 20)

struct bulk_stage {
    struct sim *sim;
    uint64_t rate_bps; /* 0: there is no such stage */
    uint32_t event;
    sim_time done_at; /* When the stage finished the bytes taken so far. */
};

void bulk_stage_init(struct bulk_stage *stage, struct sim *sim, uint32_t origin, uint64_t rate_bps,
                     sim_callback *ready, void *context);
void bulk_stage_close(struct bulk_stage *stage);
/* Takes `wanted` bytes, or as many whole pages as are ready, and returns the byte count. After a
 * short take, `ready` is called when there is more. */
uint64_t bulk_stage_take(struct bulk_stage *stage, uint64_t wanted);
/* Schedules `ready` to be called after `delay_ns`. */
void bulk_stage_put_off(struct bulk_stage *stage, sim_time delay_ns);

#endif
