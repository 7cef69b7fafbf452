/* tools/pack/pack_archive.h - writes and unpacks the ZIP archive of a pack (docs/reference/formats.md).
 *
 *  Z1. A pack and an unpacked folder appear atomically, once they are complete.
 *  Z2. Unpacking makes only files and folders, and only in a folder that it has made itself.
 *  Z3. An archive has exactly the files of its list, with those sizes and checksums, or is refused.
 *  Z4. The holes of a file that is mostly zeros are not read, stored or written.
 *
 * A function that fails prints the reason to standard error. */
#ifndef ORRERY_TOOLS_PACK_ARCHIVE_H
#define ORRERY_TOOLS_PACK_ARCHIVE_H

#include "base/arena.h"

#define PACK_LIST "pack.json"

struct pack_member {
    struct pack_member *next;
    const char *name;
    const char *path, *text; /* Either the file to copy or the content; the other is NULL. */
};

struct pack_label {
    const char *orrery;   /* The version of Orrery that wrote the pack. */
    const char *scenario; /* The name of the member that repeats the finding. */
    const char *hash;     /* The hash of the recorded run, or "". */
};

/* Decides whether the files of a pack, unpacked into the temporary folder `draft`, are acceptable. */
struct pack_check {
    bool (*accepts)(struct arena *arena, const char *draft, const void *context);
    const void *context;
};

/* Writes an archive and unpacks it again. The archive is moved to `path` only if it passes the check. */
SIM_CHECKED bool pack_archive_write(struct arena *arena, const char *path, bool replaces,
                                    const struct pack_label *label,
                                    const struct pack_member *members, struct pack_check check);
/* Unpacks an archive that passes the check into `folder`, which must not exist. The arena owns the label. */
SIM_CHECKED bool pack_archive_unpack(struct arena *arena, const char *path, const char *folder,
                                     struct pack_check check, struct pack_label *label);

#endif
