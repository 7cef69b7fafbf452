/* cluster/storage/storage_kinds.h - the kinds of places that a volume can be stored on.
 *
 * Code asks storage_traits what a kind is like. A kind that holds files is a service of its own,
 * which sets an opener for it (place.h). */
#ifndef ORRERY_CLUSTER_STORAGE_STORAGE_KINDS_H
#define ORRERY_CLUSTER_STORAGE_STORAGE_KINDS_H

#include <stdbool.h>

enum storage_kind {
    STORAGE_UNBACKED,  /* on nothing: a filter or a layout makes its place */
    STORAGE_ON_DISK,   /* a local disk of the node */
    STORAGE_ON_LUN,    /* a range of a LUN's blocks */
    STORAGE_ON_VOLUME, /* a file of a shared volume */
    STORAGE_ON_SHARE,  /* a file on a file server */
    STORAGE_KINDS
};

struct storage_traits {
    bool has_blocks; /* the storage service sends its requests to a disk or a LUN itself */
    /* an opener sends the requests, and holds a guest's instead of failing them */
    bool holds_files;
    bool is_remote; /* other nodes may reach it, and its cache may be lost while this node runs */
};

static inline struct storage_traits storage_traits(enum storage_kind kind)
{
    static const struct storage_traits rows[STORAGE_KINDS] = {
        [STORAGE_ON_DISK] = {.has_blocks = true},
        [STORAGE_ON_LUN] = {.has_blocks = true, .is_remote = true},
        [STORAGE_ON_VOLUME] = {.holds_files = true, .is_remote = true},
        [STORAGE_ON_SHARE] = {.holds_files = true, .is_remote = true},
    };
    return rows[kind];
}

#endif
