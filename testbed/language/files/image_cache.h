/* testbed/language/files/image_cache.h - the cache of image_store.h as a whole: what it holds, and how that is removed.
 *
 *  K1. Only what has a name of Orrery's making is removed, and no link is followed.
 *  K2. A part leaves its place in one step. A process that has mapped it goes on. */
#ifndef ORRERY_TESTBED_IMAGE_CACHE_H
#define ORRERY_TESTBED_IMAGE_CACHE_H

#include "testbed/language/files/image_store.h"

#include <time.h>

struct image_cache_part {
    const struct image_cache_part *next;
    const char *folder;
    const char *source; /* for people */
    uint64_t bytes;
    time_t used_at;
    bool is_kernel;
};

/* In the order of their names. All is the arena's. */
const struct image_cache_part *image_cache_list(struct arena *arena);
uint64_t image_cache_boot_bytes(struct arena *arena);
/* The first line of a file of a part, or "". */
const char *image_cache_note(struct arena *arena, const char *folder, const char *name);
/* The parts that have the image's `digest`, whatever has become of their sources. */
bool image_cache_find(struct arena *arena, const struct scenario_image *image,
                      const char *folders[IMAGE_PARTS]);

/* False and errno. */
SIM_CHECKED bool image_cache_remove(struct arena *arena, const struct image_cache_part *part);
/* Removes saved boots, names without a part, and what builds have left more than a day ago. */
void image_cache_tidy(struct arena *arena);

#endif
