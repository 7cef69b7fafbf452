/* testbed/pack/pack_archive.h - the file of a pack: a ZIP archive of plain files, and their list (docs/formats/pack.md).
 *
 *  Z1. A pack and an unpacked folder are each there whole, or not at all.
 *  Z2. Unpacking makes only files and folders, and only in a folder that it has made itself.
 *  Z3. An archive has exactly the files of its list, with those sizes and checksums, or is refused.
 *
 * A call that fails has said why on standard error. */
#ifndef ORRERY_TESTBED_PACK_ARCHIVE_H
#define ORRERY_TESTBED_PACK_ARCHIVE_H

#include "words/arena.h"

#define PACK_LIST "pack.json"

struct pack_member {
    struct pack_member *next;
    const char *name;
    const char *path, *text; /* one of them */
};

struct pack_label {
    const char *orrery;   /* the version that packed it */
    const char *scenario; /* the member that repeats the finding */
    const char *hash;     /* of its recorded run, or "" */
};

SIM_CHECKED bool pack_archive_write(const char *path, bool replaces, const struct pack_label *label,
                                    const struct pack_member *members);
/* `folder` must not exist. `accepts` sees the files before they get there. The label is the arena's. */
SIM_CHECKED bool pack_archive_unpack(struct arena *arena, const char *path, const char *folder,
                                     bool (*accepts)(struct arena *arena, const char *draft),
                                     struct pack_label *label);

#endif
