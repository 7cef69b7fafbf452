/* testbed/language/files/boot_store.h - keeps saved boots (vm/pc/saved_boot.h) beside the images, as CACHE/boots/KEY.
 *
 *  O1. A file is used only if it is whole, and this very program wrote it. Any other is made again and replaced.
 *  O2. Where nothing can be written, a boot is kept for the life of the process.
 *  O3. The folder keeps the BOOT_STORE_FILES that were used last. */
#ifndef ORRERY_TESTBED_BOOT_STORE_H
#define ORRERY_TESTBED_BOOT_STORE_H

#include "cpu/boot/boot.h"

#define BOOT_STORE_FILES 32u

boot_store boot_store_get;
/* A packed image may claim any digest, so its boots stay out of the cache. */
boot_store boot_store_get_packed;

#endif
