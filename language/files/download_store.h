/* language/files/download_store.h - the parts of the cache (image_store.h) that hold fetched files.
 *
 * Such a part has *entries*. Its file `disk` has their bytes, and `versions` a line "OFFSET LENGTH KEY"
 * for each. packaging/image/downloads.sh writes them:
 *
 *     download     the file, whose key is its URL, with a hidden query (hidden_query.h)
 *     repository   the key and the signed lists by their URLs; `source`, `key` and, if the
 *                  key is pinned, `fingerprint` for later builds
 *     packages     the files of `prepare.packages` for one image, by their URLs; and for each package
 *                  `index:NAME`, which lists for apt those of its files that are Debian's */
#ifndef ORRERY_LANGUAGE_DOWNLOAD_STORE_H
#define ORRERY_LANGUAGE_DOWNLOAD_STORE_H

#include "language/files/image_store.h"
#include "language/vms/scenario_downloads.h"

/* The word by which the build script takes packages from Debian 13. */
#define DOWNLOAD_STORE_TRIXIE "--release=trixie"

struct download_part {
    struct image_part part;
    const char *words;                  /* What it is, for the user. */
    const char *option;                 /* The word by which another build uses it, or NULL. */
    const char *older_option;           /* The same word with the part's `older_name`. */
    const struct scenario_image *image; /* The image that packages are for, or NULL. */
    /* Only download_store_open sets these. */
    const char *digest;
    const struct part_files *files;
};

/* A part comes after those that its build uses. */
struct download_parts {
    struct download_part *all;
    uint32_t count;
};

/* These describe the parts that an image is built from, and those that a preparation can fetch. They
 * return false and a message in `why` if a local file cannot be read. */
SIM_CHECKED bool download_store_of_image(struct arena *arena, const struct scenario *scenario,
                                         const struct scenario_image *image,
                                         struct download_parts *out, char *why, size_t capacity);
SIM_CHECKED bool download_store_of_preparation(struct arena *arena, const struct scenario *scenario,
                                               struct download_parts *out, char *why,
                                               size_t capacity);
/* Works like download_store_of_preparation, and maps the parts. It also fails if one is missing or damaged. */
SIM_CHECKED bool download_store_open(struct arena *arena, const struct scenario *scenario,
                                     struct download_parts *out, char *why, size_t capacity);

struct download_entry {
    struct download_entry *next;
    const char *key;
    struct boot_file content;
    const struct scenario_image *image; /* That of its part. */
};

/* Returns the entries of open parts, in their order. */
struct download_entry *download_store_entries(struct arena *arena,
                                              const struct download_parts *parts);

#endif
