/* cluster/migration/migration_status.h - the progress of a node's outgoing migrations, for monitoring. */
#ifndef ORRERY_CLUSTER_MIGRATION_MIGRATION_STATUS_H
#define ORRERY_CLUSTER_MIGRATION_MIGRATION_STATUS_H

#include "cluster/migration/migration_service.h"

struct migration_status {
    uint64_t request;
    uint32_t round;         /* The present round, from 1. The final round counts too. */
    uint64_t sent_pages;    /* The pages sent in this round. */
    uint64_t carried_pages; /* The pages that the round before left unsent. */
    rt_time threshold_ns;   /* 0 if the policy has no threshold. */
    /* The connection of each stream, or NULL. They are borrowed for the call. */
    const struct rt_stream *streams[MIGRATION_STREAMS_MAX];
};

/* Calls `visit` for each migration that is sending pages. It changes nothing. */
void migration_status_each(const struct migration_service *service,
                           void (*visit)(void *context, const struct migration_status *status),
                           void *context);

#endif
