/* cluster/ext4/ext4_hints.h - fills a root directory without reading all of it for each name. */
#ifndef ORRERY_CLUSTER_EXT4_EXT4_HINTS_H
#define ORRERY_CLUSTER_EXT4_EXT4_HINTS_H

#include "cluster/ext4/ext4.h"

/* Makes a file system that was just formatted remember where the searches of its root directory
 * can begin, for about `name_count` names. It writes the same bytes as without, but reads fewer
 * blocks. Without memory, or once an entry of the root has been changed, it has no hints. */
void ext4_keep_hints(struct ext4 *fs, uint32_t name_count);

#endif
