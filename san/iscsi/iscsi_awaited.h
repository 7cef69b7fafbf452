/* san/iscsi/iscsi_awaited.h - the name by which initiators await a LUN, and targets serve it (rt/rt.h,
 * "causes"). */
#ifndef ORRERY_SAN_ISCSI_AWAITED_H
#define ORRERY_SAN_ISCSI_AWAITED_H

#include "rt/rt.h"
#include "san/iscsi/iscsi_pdu.h"

static inline struct rt_thing iscsi_lun_thing(const char *target, uint64_t number)
{
    return rt_named(NULL, target, RT_ASPECT_LUN + (uint32_t)number);
}

/* Returns the LUN of a PDU. Its number is in the low 14 bits of the first two bytes. */
static inline struct rt_thing iscsi_lun_thing_of(const char *target, const uint8_t *header)
{
    return iscsi_lun_thing(target, iscsi_lun(header) >> 48 & 0x3fff);
}

#endif
