#include "san/disk/disk_tearing.h"

#include "san/disk/disk_private.h"

void disk_begin_tearing(struct disk *disk)
{
    disk->content.torn_from = disk->content.tail;
    disk->content.torn_until = UINT64_MAX;
}

void disk_end_tearing(struct disk *disk)
{
    if (disk->content.torn_until == UINT64_MAX) {
        disk->content.torn_until = disk->content.tail;
    }
}

void disk_spare_superblocks(struct disk *disk)
{
    disk->content.spares_superblocks = true;
}
