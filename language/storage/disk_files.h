/* language/storage/disk_files.h - the VHD or VHDX that holds a disk of a VM. */
#ifndef ORRERY_LANGUAGE_DISK_FILES_H
#define ORRERY_LANGUAGE_DISK_FILES_H

#include "cluster/storage/storage_vhd.h"
#include "language/vms/scenario_vms.h"

/* Returns the format, kind and size of the disk's own file. The kind is 0 if the disk has no
 * file. The disk's snapshots have the same format. */
static inline struct storage_vhd_shape disk_file_shape(const struct scenario_vm_disk *disk)
{
    bool is_vhdx = scenario_as_is_vhdx(disk->as) || scenario_disk_largest(disk) > VHD_BYTES_MAX;
    enum vhd_kind kind = 0;
    if (scenario_as_grows(disk->as)) {
        kind = VHD_DYNAMIC;
    } else if (scenario_as_is_fixed(disk->as)) {
        kind = VHD_FIXED;
    }
    return (struct storage_vhd_shape){.format = is_vhdx ? VHD_FORMAT_VHDX : VHD_FORMAT_VHD,
                                      .kind = kind,
                                      .bytes = (uint64_t)disk->size_bytes};
}

static inline const char *disk_file_suffix(const struct scenario_vm_disk *disk)
{
    return scenario_as_is_vhdx(disk->as) ? "vhdx" : "vhd";
}

/* Returns why a disk of this size cannot be stored in the form `as`, or NULL if it can. */
static inline const char *disk_file_obstacle(enum scenario_disk_as as, int64_t size_bytes)
{
    if (as < SCENARIO_AS_VHD || size_bytes <= VHD_BYTES_MAX) {
        return NULL;
    }
    if (size_bytes > VHDX_BYTES_MAX) {
        return "a VHDX holds 64TiB at most; a larger disk needs a LUN, and `as: part`";
    }
    if (scenario_as_is_vhdx(as)) {
        return NULL;
    }
    if (scenario_as_grows(as)) {
        return "a VHD holds 2040GiB at most; write `as: vhdx`";
    }
    return "a VHD holds 2040GiB at most; write `as: fixed-vhdx`";
}

#endif
