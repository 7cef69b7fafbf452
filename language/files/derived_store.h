/* language/files/derived_store.h - keeps what runs derive from images, in two folders of sealed_store.h.
 *
 *     CACHE/boots/KEY    saved boots (vm/pc/saved_boot.h)
 *     CACHE/states/KEY   segments (vm/pc/memo.h)
 *
 *  O1. A file is used only by the executable that wrote it. Any other makes it again.
 *  O2. A key stands for the bytes of the image, because their names are checked (part_files.h).
 *      Nothing is written once an open part has changed.
 *  O3. A file names all parts that its process had open, and is removed if one is found damaged.
 *  O4. If the cache cannot be written, a boot is kept in memory until the process ends. */
#ifndef ORRERY_LANGUAGE_DERIVED_STORE_H
#define ORRERY_LANGUAGE_DERIVED_STORE_H

#include "cpu/boot/boot.h"

boot_store derived_store_boot;
/* Works like derived_store_boot, but bypasses the cache on disk, because a packed image comes from
 * somebody else, who can choose its digest. */
boot_store derived_store_packed_boot;

/* These and sealed_store_release are the functions of struct memo_store. */
bool derived_store_get_state(struct content_hash key, struct boot_file *out);
void derived_store_put_state(struct content_hash key, const struct boot_file *pieces, size_t count);

/* Removes the boots and states that may have been derived from the part in `folder`. */
void derived_store_forget(const char *folder);
void derived_store_clear(void);

#endif
