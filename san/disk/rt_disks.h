/* san/disk/rt_disks.h - disks of a node as its software sees them: fills in the rt_disk_* table of a node.
 *
 *     rt_disk_submit ──► struct disk_request of the side ──► disk_submit ──► event ──► done, signal
 *
 *  E1. A request that rt_disk_close left behind goes on in the disk: it may be carried out, in whole or in part, and nobody is told. One that a
 *      crash left behind does so until then: a disk that is still on (that of an array whose controller fails) ends it.
 *  E2. Pages go to the disk and come back as the same handles; bytes are copied when a request is submitted.
 *  E3. What node software has open is gone with the node. Disks belong to the testbed. */
#ifndef ORRERY_SAN_RT_DISKS_H
#define ORRERY_SAN_RT_DISKS_H

#include "san/disk/disk.h"
#include "sim/runtime/rt_side.h"

/* A disk, or a part of one, under a name that rt_disk_open takes. */
struct rt_disk_place {
    const char *name; /* borrowed */
    struct disk *disk;
    uint64_t first_sector, sectors; /* 0, 0: all of it */
    bool read_only;
    bool denied; /* it is there, and not for this node */
};

/* Gives the node's software disks; there are none yet. */
void rt_disks_attach(struct rt_side *side);
/* The node is off, and the disks have forgotten its requests. */
void rt_disks_detach(struct rt_side *side);
void rt_disks_add(struct rt_side *side, const struct rt_disk_place *place);
/* Those that were added, from 0; NULL past the last, and where the side has no disks. */
const struct rt_disk_place *rt_disks_place(const struct rt_side *side, uint32_t number);
/* Disks that node software has open. */
uint32_t rt_disks_open(const struct rt_side *side);
/* When a disk last completed a write of the node, or 0. Its software may learn of that much later. */
sim_time rt_disks_written_at(const struct rt_side *side);

#endif
