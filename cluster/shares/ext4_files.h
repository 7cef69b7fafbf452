/* cluster/shares/ext4_files.h - an ext4 file system as the files of a share.
 *
 * A file has blocks for all of its size.
 * The medium is mounted when it is first needed, and again after a failed write. Nothing is
 * answered, not even from memory, while the medium `is_elsewhere`. */
#ifndef ORRERY_CLUSTER_SHARES_EXT4_FILES_H
#define ORRERY_CLUSTER_SHARES_EXT4_FILES_H

#include "san/scsi/scsi.h"
#include "san/share/share_files.h"

enum ext4_files_use {
    /* Ranges and sizes are whole sectors, files have no times, and a rename replaces nothing. */
    EXT4_FILES_OF_DISKS,
    /* Reads, writes and sizes may have any bytes, and those of one file take turns. No ID is used
     * twice. Each change gives a file or directory a later time, by which clients check their caches.
     * Times are not stored, so all files seem to have changed when the interface was created. */
    EXT4_FILES_ORDINARY
};

/* Creates the file interface for a medium. Returns NULL if memory runs out. */
struct share_files *ext4_files_new(struct rt *rt, const struct scsi_medium *medium,
                                   enum ext4_files_use use);
/* The path by which an open file was first opened. */
const char *ext4_files_path(const struct share_file *file);
/* Frees the interface without writing anything. All files must be closed. */
void ext4_files_free(struct share_files *files);

#endif
