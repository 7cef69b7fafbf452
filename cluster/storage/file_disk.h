/* cluster/storage/file_disk.h - a VM's disk as a file, or as a chain of them, on a place that holds files. */
#ifndef ORRERY_CLUSTER_STORAGE_FILE_DISK_H
#define ORRERY_CLUSTER_STORAGE_FILE_DISK_H

#include "cluster/storage/folder.h"
#include "cluster/storage/place.h"

struct file_disk_part {
    struct folder_file *file;
    uint64_t salt; /* Seeds the identifier of a VHD that is created in the file. */
};

/* The interface to the volume or share that holds a disk's files. */
struct file_disk_home {
    /* Opens a file. If `writes` is set, a missing file is created. */
    RT_BLOCKS enum rt_error (*open)(void *context, const struct storage_volume *disk,
                                    const char *path, bool writes, rt_time deadline,
                                    struct file_disk_part *out);
    /* Receives the reason why a disk cannot be used. */
    void (*tell)(void *context, const char *problem);
    void *context;
    const char *word; /* What messages call the place, such as "volume". */
};

/* Opens a disk. Creates the VHD if its file is blank, and enlarges it if the settings say so. If
 * the disk is unusable, calls `tell` and returns INVALID. */
RT_CHECKED RT_BLOCKS enum rt_error file_disk_open(struct rt *rt, const struct file_disk_home *home,
                                                  const struct storage_volume *settings,
                                                  rt_time deadline, struct place **out);
/* The file that the place writes to. */
struct folder_file *file_disk_file(struct place *place);

#endif
