/* testbed/world/storage/world_volumes.h - the content of shared volumes, put onto their LUNs before a run
 * and taken off them at its end. None of this takes simulated time. */
#ifndef ORRERY_TESTBED_WORLD_VOLUMES_H
#define ORRERY_TESTBED_WORLD_VOLUMES_H

#include "language/files/volume_files.h"
#include "testbed/world/world.h"

/* Writes the initial content of the volumes to their disks. Call it before anything is powered
 * on. */
void world_fill_volumes(struct world *world, const struct volume_files *volumes);
/* Copies the current content of a place to `out`. The copy shares the world's pages, so it must
 * be closed before the world is freed. */
void world_copy_place(const struct world *world, struct scenario_part part,
                      struct memory_disk *out);
/* Works like world_copy_place for a byte range of the scenario's disk `index`. */
void world_copy_area(const struct world *world, uint32_t index, int64_t start_bytes, int64_t bytes,
                     struct memory_disk *out);
/* Works like world_copy_place for what a guest would read from a disk that has not moved or grown.
 * Returns false if its file cannot be read; `out` must be closed in either case. */
SIM_CHECKED bool world_copy_vm_disk(const struct world *world, const struct scenario_vm_disk *disk,
                                    struct memory_disk *out);
/* Notes an administrator's order to put or delete the file `path`, or to rename `from` to it;
 * otherwise `from` is NULL. Nothing writes to a file that belongs to no VM, so such a file must
 * hold zeroes. */
void world_note_file(struct world *world, uint32_t volume, const char *path, const char *from);
/* Undoes world_note_file for an order that was refused. Call it for each of the order's paths. */
void world_withdraw_file(struct world *world, uint32_t volume, const char *path);
/* Returns whether a noted order may have changed a file with this path. */
bool world_has_noted_file(const struct world *world, const char *path);
/* Returns whether a noted order may have changed a file in a VM's folder whose name matches the
 * shell pattern. */
bool world_has_noted_file_in(const struct world *world, const struct scenario_vm_disk *folder,
                             const char *pattern);
/* Checks a copy of each volume's file system and the noted files, and records the result. */
void world_record_volumes(struct world *world);

#endif
