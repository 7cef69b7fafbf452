/* testbed/real/files.h - the disks and stores of the machines, as files in the run's folder.
 *
 *     array/vms.img         a LUN
 *     node1/db.disk1.img    what a VM has on a disk of its node
 *     node1/store/          rt_store_*; an array has one too
 *
 * All files are sparse. The supervisor's world keeps a copy of the disks, which the witnesses
 * inspect. */
#ifndef ORRERY_TESTBED_REAL_FILES_H
#define ORRERY_TESTBED_REAL_FILES_H

#include "testbed/real/plan.h"

/* Writes to `out` the path of the file for the disk that the machine's software opens as `name`. */
void files_disk_path(const struct world_machine *machine, const char *name,
                     char out[PLAN_PATH_BYTES]);
void files_store_path(const struct world_machine *machine, char out[PLAN_PATH_BYTES]);

/* Creates the folder of --keep, which must be new or empty. On failure it returns false, with
 * the reason in `why`. */
SIM_CHECKED bool files_make_folder(const char *path, char *why, size_t capacity);
/* Writes the initial content of the world's disks to their files. On failure it returns false,
 * with the reason in `why`. */
SIM_CHECKED bool files_write(const struct plan *plan, int folder, char *why, size_t capacity);
/* Copies the current content of the machine's files into the world's disks. */
void files_read(const struct world_machine *machine, int folder);

/* A range of sectors in one disk file. */
struct files_range {
    uint32_t place; /* The disk's index, from files_place. */
    uint64_t sector, sectors;
};
/* Returns the index of the machine's disk `name`, which must exist. */
uint32_t files_place(const struct world_machine *machine, const char *name);
/* Works like files_read, but for one range of one file. */
void files_read_range(const struct world_machine *machine, int folder, struct files_range range);

#endif
