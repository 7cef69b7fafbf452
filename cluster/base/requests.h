/* cluster/base/requests.h - what a request does to a disk. */
#ifndef ORRERY_CLUSTER_BASE_REQUESTS_H
#define ORRERY_CLUSTER_BASE_REQUESTS_H

#include "rt/rt.h"

/* Returns whether the request writes or clears blocks. Without `fua`, a cache may lose either
 * kind of change. */
static inline bool request_changes_blocks(const struct rt_disk_request *request)
{
    return request->op == RT_DISK_WRITE || request->op == RT_DISK_UNMAP ||
           request->op == RT_DISK_WRITE_ZEROES;
}

#endif
