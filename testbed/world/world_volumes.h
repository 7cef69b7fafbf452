/* testbed/world/world_volumes.h - the content of shared volumes, put onto their LUNs before a run
 * and taken off them at its end. None of this takes simulated time. */
#ifndef ORRERY_TESTBED_WORLD_VOLUMES_H
#define ORRERY_TESTBED_WORLD_VOLUMES_H

#include "testbed/language/files/volume_files.h"
#include "testbed/world/world.h"

/* Before anything is powered on. */
void world_fill_volumes(struct world *world, const struct volume_files *volumes);
/* What a read of all blocks of a place would give now. It shares the world's pages, and is closed before
 * the world is taken down. */
void world_copy_place(const struct world *world, struct scenario_part part,
                      struct memory_disk *out);
/* The same for any part of a disk of the scenario. */
void world_copy_area(const struct world *world, uint32_t index, int64_t start_bytes, int64_t bytes,
                     struct memory_disk *out);
/* An administrator puts or deletes a file, or renames it from `from` (else NULL). Nothing writes to a file that
 * no VM has, so it must hold zeroes. */
void world_note_file(struct world *world, uint32_t volume, const char *path, const char *from);
/* That order was refused. It is called for each of its paths. */
void world_withdraw_file(struct world *world, uint32_t volume, const char *path);
/* Whether such an order may have changed a file of this path. */
bool world_has_noted_file(const struct world *world, const char *path);
/* The same for the files in a VM's folder whose names match a pattern of the shell. */
bool world_has_noted_file_in(const struct world *world, const struct scenario_vm_disk *folder,
                             const char *pattern);
/* Checks a copy of each volume's file system and those files, and records the result. */
void world_record_volumes(struct world *world);

#endif
