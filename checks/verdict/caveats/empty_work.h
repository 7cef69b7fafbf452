/* checks/verdict/caveats/empty_work.h - finds work that was quick only because disks held no data. For
 * example, the backup of a volume with only empty disks says little about the time of a real backup. */
#ifndef ORRERY_CHECKS_EMPTY_WORK_H
#define ORRERY_CHECKS_EMPTY_WORK_H

#include "checks/judge/judge.h"

struct scenario_vm;
struct scenario_vm_disk;

/* Returns whether nothing in the scenario says how much data the disk of a model guest has. */
bool empty_work_lacks_used(const struct scenario *scenario, const struct scenario_vm *vm,
                           const struct scenario_vm_disk *disk);
/* Returns whether all disks of `part` began empty. The part is a VM, a volume, or an order about
 * either. */
bool empty_work_has_no_data(const struct judge *judge, struct scenario_part part);
/* Returns how many reads of the VM found no data. */
uint64_t empty_work_reads(const struct judge *judge, uint32_t vm);
/* Returns whether most requests of a VM were reads that found no data, and did not reach its storage. */
bool empty_work_reads_nothing(const struct judge *judge, struct scenario_part vm);

#endif
