/* language/storage/used_data.h - gives the content of a VM's disk that has, for example, `used: 10GiB`:
 * so many bytes at the end of the disk are pattern pages (sim/pages/page.h), which need no memory for
 * their bytes. */
#ifndef ORRERY_LANGUAGE_USED_DATA_H
#define ORRERY_LANGUAGE_USED_DATA_H

#include "language/scenario.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_vms.h"
#include "san/disk/block_witness.h"
#include "vm/guest/guest_disk.h"

/* Returns the pattern pages for disk `number` of a site VM. They are the same for a VM and its
 * standbys. No load writes these patterns, because they also have the bit above GUEST_DISK_BIT
 * set. */
static inline struct block_fill used_data_of(const struct scenario *scenario, uint32_t site_vm,
                                             uint32_t number)
{
    const struct scenario_vm_disk *disk = &scenario_site_vm(scenario, site_vm)->disks[number];
    uint64_t vm = scenario_vm_original(scenario, site_vm),
             count = (uint64_t)disk->used_bytes / PAGE_BYTES;
    return (struct block_fill){
        .first = (uint64_t)disk->size_bytes / PAGE_BYTES - count,
        .count = count,
        .base = page_pattern(disk->page_class == SCENARIO_PAGES_COMPRESSIBLE ? PAGE_COMPRESSIBLE
                                                                             : PAGE_RANDOM,
                             vm << 48 | 3 * GUEST_DISK_BIT | (uint64_t)number << 36),
    };
}

#endif
