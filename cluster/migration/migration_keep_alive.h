/* cluster/migration/migration_keep_alive.h - shows a source that its target is still freeing memory.
 *
 * Balloons may take longer to make room for a VM than the source waits for a silent target. The task
 * that reserves the memory is blocked meanwhile, so the node's balancer sends the signs of life. */
#ifndef ORRERY_CLUSTER_MIGRATION_KEEP_ALIVE_H
#define ORRERY_CLUSTER_MIGRATION_KEEP_ALIVE_H

#include "rt/rt.h"

struct migration_service;

/* A part of an incoming migration. */
struct migration_keep_alive {
    struct rt_stream *stream; /* NULL unless the VM's memory is being reserved. */
    rt_time silent_since;
    bool is_sending;
    struct rt_condition sent;
};

/* Sends ROUND_OK to each source that waits for RESERVED, and is about to give up. */
RT_BLOCKS void migration_keep_alive_send(struct migration_service *service);
/* Returns when nobody else uses the stream any more. */
RT_BLOCKS void migration_keep_alive_stop(struct rt *rt, struct migration_keep_alive *keep_alive);

#endif
