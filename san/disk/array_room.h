/* san/disk/array_room.h - grows arrays in small steps, for data that grows with every write of a
 * run. */
#ifndef ORRERY_SAN_DISK_ARRAY_ROOM_H
#define ORRERY_SAN_DISK_ARRAY_ROOM_H

#include "sim/assert.h"
#include "sim/basics.h"
#include "sim/types.h"

#include <stdlib.h>

/* Grows an array to hold `count` items and returns its possibly new address. At most a ninth of
 * a large array is unused. */
static inline void *array_with_room(void *items, uint32_t count, uint32_t *capacity,
                                    size_t item_bytes)
{
    if (SIM_LIKELY(count <= *capacity)) {
        return items;
    }
    SIM_ASSERT(count < UINT32_MAX / 2);
    *capacity = count + (count < 4096 ? count + 64 : count / 8);
    void *larger = checked_realloc(items, *capacity * item_bytes);
    return larger;
}

#endif
