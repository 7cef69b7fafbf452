/* testbed/language/files/image_store.h - where built images are kept, and how a guest boots one.
 *
 * An image has up to three parts, which are built and cached each by itself: the kernel, the root,
 * and the user's further files.
 *
 *     CACHE/parts/DIGEST/   `vmlinux` and `initrd`, or `disk` with ext4; `versions`, and for people `source` and `user`
 *     CACHE/names/NAME      a link to one of those
 *     CACHE/boots/KEY       boot_store.h
 *
 *  I1. A part is named by the digest of its bytes, and never changes. Its folder has the time of its last use.
 *  I2. A name stands for a list of packages, or for files with their present sizes and times. So a
 *      run finds its image without reading the sources, and never finds a stale one. If no name has
 *      those times, the run reads the sources and finds the part by their content.
 *  I3. Only packaging/image/build.sh writes parts. A run may add a name, and downloads nothing.
 *
 * A `packed` image is a file with a line for each of its parts, whose folders lie beside it. */
#ifndef ORRERY_TESTBED_IMAGE_STORE_H
#define ORRERY_TESTBED_IMAGE_STORE_H

#include "cpu/boot/boot.h"
#include "testbed/language/scenario_images.h"

enum { IMAGE_KERNEL, IMAGE_ROOT, IMAGE_FILES, IMAGE_PARTS };

struct image_part {
    const char *name; /* NULL: the image has no such part */
    const char *link; /* its path in the cache, which is there if it has been built */
    const char *
        *arguments; /* of the script, from the cache on; ends with NULL. NULL: it is packed */
    const char *older_link; /* of an earlier format that serves too, or NULL */
    bool is_fetched;        /* from Debian's mirror */
};

/* CACHE; NULL if the environment names no place. */
const char *image_store_folder(struct arena *arena);
/* Maps a whole file for reading. */
SIM_CHECKED bool image_store_map(const char *path, struct boot_file *out);

/* All texts are the arena's. False and a message if a source cannot be read, or there is no cache. */
SIM_CHECKED bool image_store_parts(struct arena *arena, const struct scenario *scenario,
                                   const struct scenario_image *image,
                                   struct image_part parts[IMAGE_PARTS], char *why,
                                   size_t capacity);
/* The folders of the parts that a run boots; NULL for one that the image lacks. False and a message, as below. */
SIM_CHECKED bool image_store_locate(struct arena *arena, const struct scenario *scenario,
                                    const struct scenario_image *image,
                                    const char *folders[IMAGE_PARTS], char *why, size_t capacity);
/* Whether these parts make the image that has this digest. */
bool image_store_matches(const struct scenario_image *image, const char *const folders[IMAGE_PARTS],
                         const char *digest);
/* Fills in all but the command line. The bytes stay mapped until the process ends. False and a
 * message, which names the command that builds it, if it is not in the cache. */
SIM_CHECKED bool image_store_boot(const struct scenario *scenario,
                                  const struct scenario_image *image, struct boot_options *out,
                                  char *why, size_t capacity);

#endif
