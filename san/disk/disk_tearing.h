/* san/disk/disk_tearing.h - decides which writes a power loss tears between their sectors. */
#ifndef ORRERY_SAN_DISK_TEARING_H
#define ORRERY_SAN_DISK_TEARING_H

struct disk;

/* A page that enters a volatile cache between these two calls, and is still there at a power loss,
 * keeps a random set of its sectors. A later pair of calls replaces the earlier one. */
void disk_begin_tearing(struct disk *disk);
void disk_end_tearing(struct disk *disk);

/* Makes a power loss keep both sectors of an ext4 superblock, or neither. Linux does not mount a torn
 * one, and a guest with an image has no e2fsck to repair it at its boot. */
void disk_spare_superblocks(struct disk *disk);

#endif
