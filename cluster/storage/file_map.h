/* cluster/storage/file_map.h - turns requests to a file into requests to the medium under it. */
#ifndef ORRERY_CLUSTER_STORAGE_FILE_MAP_H
#define ORRERY_CLUSTER_STORAGE_FILE_MAP_H

#include "cluster/ext4/ext4.h"

/* A file's extents, in file order. A gap between extents reads as zeroes, and cannot be written. */
struct file_map {
    struct ext4_extent *extents;
    uint32_t count;
};

struct mapped_file {
    const struct file_map *map; /* The map may gain extents while a request blocks. */
    uint64_t bytes;
    const struct scsi_medium *medium;
    uint64_t sectors_max; /* The limit for one read or write of the medium. */
};

/* Replaces the map with that of the file as it is now. Its extents are the caller's to free. */
RT_CHECKED RT_BLOCKS enum rt_error file_map_read(struct rt *rt, struct ext4 *fs, uint32_t inode,
                                                 struct file_map *map, rt_time deadline);
RT_CHECKED RT_BLOCKS enum rt_error file_map_run(struct rt *rt, const struct mapped_file *file,
                                                struct rt_disk_request *request, rt_time deadline);

#endif
