/* cluster/migration/migration_run.h - a migration for a task that waits for it. */
#ifndef ORRERY_CLUSTER_MIGRATION_RUN_H
#define ORRERY_CLUSTER_MIGRATION_RUN_H

#include "cluster/migration/migration_service.h"
#include "rt/reason.h"

/* What the errors of migration_service_order mean to an administrator. */
#define MIGRATION_NOT_ORDERED                                                                      \
    REASON(INCOMPATIBLE,                                                                           \
           "refused: the two nodes share none of the networks, or the source has no memory")

/* As migration_service_order, but it returns when the migration has ended. The caller must not be
 * cancelled. */
RT_CHECKED RT_BLOCKS enum rt_error migration_service_run(struct migration_service *service,
                                                         const struct migration_order *order,
                                                         bool *was_cancelled);

#endif
