/* cluster/storage/file_disk.h - a VM's disk as a file, or as a chain of them, on a place that holds files. */
#ifndef ORRERY_CLUSTER_STORAGE_FILE_DISK_H
#define ORRERY_CLUSTER_STORAGE_FILE_DISK_H

#include "cluster/storage/folder.h"
#include "cluster/storage/place.h"

struct file_disk_part {
    struct folder_file *file;
    uint64_t salt; /* for the identity of a VHD that is made in it */
};

/* Where the files are. */
struct file_disk_home {
    /* For writing, a missing file is created. */
    RT_BLOCKS enum rt_error (*open)(void *context, const struct storage_volume *disk,
                                    const char *path, bool writes, rt_time deadline,
                                    struct file_disk_part *out);
    /* Hears why a disk cannot be used. */
    void (*tell)(void *context, const char *problem);
    void *context;
    const char *word; /* "volume" */
};

/* Makes the VHD if its file is blank, and enlarges it if the settings say so. INVALID, after `tell`. */
RT_CHECKED RT_BLOCKS enum rt_error file_disk_open(struct rt *rt, const struct file_disk_home *home,
                                                  const struct storage_volume *settings,
                                                  rt_time deadline, struct place **out);
/* The file that the place writes to. */
struct folder_file *file_disk_file(struct place *place);

#endif
