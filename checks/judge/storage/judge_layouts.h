/* checks/judge/storage/judge_layouts.h - what the judge knows of storage moves and of SCSI disks. */
#ifndef ORRERY_CHECKS_JUDGE_LAYOUTS_H
#define ORRERY_CHECKS_JUDGE_LAYOUTS_H

#include "checks/judge/judge.h"
#include "language/storage/scenario_layout.h"

struct judge_storage_move {
    bool known, ended;
    uint64_t copied_bytes, recopied_bytes, mirrored_bytes;
    uint32_t rounds; /* The most copy rounds that any disk needed. */
    sim_time copy_ns, held_ns;
};

/* Returns the storage facts of a `move-storage` or `live-migrate` item. */
const struct judge_storage_move *judge_storage_move(const struct judge *judge, uint32_t item);
/* Returns where a VM's disk is stored now. */
const struct scenario_vm_disk *judge_disk_location(const struct judge *judge, uint32_t vm,
                                                   uint32_t disk);
bool judge_disk_is_attached(const struct judge *judge, uint32_t vm, uint32_t disk);
/* Returns the current size of a disk at one of the VM's sites. */
int64_t judge_disk_bytes(const struct judge *judge, uint32_t vm, uint32_t disk, uint32_t site);
/* The properties of `move-storage`. A `live-migrate` has the same properties. */
extern const struct property_set judge_storage_move_properties;

#endif
