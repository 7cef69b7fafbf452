/* cluster/migration/migration_status.c - reads the progress of outgoing migrations. */
#include "cluster/migration/migration_status.h"

#include "cluster/migration/migration_streams.h"

void migration_status_each(const struct migration_service *service,
                           void (*visit)(void *context, const struct migration_status *status),
                           void *context)
{
    for (const struct migration_source *m = service->outgoing; m != NULL; m = m->next) {
        if (!m->logging || m->share_percent == 0 || m->given) {
            continue;
        }
        struct migration_status status = {
            .request = m->order.request,
            .round = m->progress.round + m->paused,
            .sent_pages = m->sent.pages,
            .carried_pages = m->progress.unsent_pages,
            .threshold_ns = migration_policy_threshold_ns(&m->order.policy, &m->progress)};
        if (m->streams != NULL) {
            migration_streams_connections(m->streams, status.streams);
        } else if (m->transport.has_costs && !m->target_takes_streams) {
            status.streams[0] = m->stream;
        }
        visit(context, &status);
    }
}
