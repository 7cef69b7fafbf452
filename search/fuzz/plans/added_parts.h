/* search/fuzz/plans/added_parts.h - the stress settings that no single key can express, because they
 * are computed from the world: a bystander VM, more disks and loads, and volumes that are nearly
 * full. Every function needs a valid sketch, and leaves it valid. */
#ifndef ORRERY_SEARCH_ADDED_PARTS_H
#define ORRERY_SEARCH_ADDED_PARTS_H

#include "search/fuzz/plans/sketch.h"

/* The name of an added VM that no injected item may refer to. */
#define ADDED_BYSTANDER "bystander"

/* Adds the parts of this seed. With `overcommits`, the disks become dynamic, and their guests write
 * all over them. */
void added_parts_draw(struct sketch *sketch, uint32_t seed, bool overcommits);
/* Makes the volumes only a few blocks larger than their files are at the start. */
void added_parts_shrink_volumes(struct sketch *sketch);
/* Adds `settings` to each map at `path` that has the key `required_key`, which may be NULL. In the
 * path, `*` matches every child. Returns false if no map was changed, or if the loader rejects the
 * result, which is then undone. */
bool added_parts_try(struct sketch *sketch, const char *path, const char *required_key,
                     const char *settings);

/* Returns an upper bound on the space that the files of all volumes need at the start, with a few
 * blocks to spare. */
int64_t added_parts_volume_bytes(const struct scenario *scenario);
/* Returns whether every volume has that much space. The loader does not know the sizes of the
 * files, but a run rejects a volume that is too small. */
bool added_parts_files_fit(const struct scenario *scenario);

#endif
