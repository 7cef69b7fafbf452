#include "report/outage_times.h"

#include "checks/judge/judge_cluster.h"
#include "language/scenario_machines.h"

/* Returns for how long between `from` and `until` the cluster had no quorum. */
static sim_time time_without_quorum(const struct judge_cluster *cluster, sim_time from,
                                    sim_time until)
{
    sim_time sum = 0;
    sim_time since = from;
    bool has = true;
    for (const struct cluster_event *e = cluster->events; e != NULL && e->at < until; e = e->next) {
        if (e->kind == CLUSTER_QUORUM) {
            sim_time at = e->at > from ? e->at : from;
            sum += has ? 0 : at - since;
            since = at;
            has = e->said.quorum.has != 0;
        }
    }
    return sum + (has ? 0 : until - since);
}

struct outage_times outage_times_of(const struct run_result *result, const struct outage *outage)
{
    const uint32_t cluster = result->scenario->nodes[outage->from].cluster;
    struct outage_times times = {0};
    sim_time from = outage->began;
    for (enum outage_part part = 0; part < OUTAGE_PARTS; part++) {
        const sim_time length = outage_part(outage, part);
        const sim_time without =
            cluster != SIM_NONE && part != OUTAGE_BOOT
                ? time_without_quorum(judge_cluster(result->judge, cluster), from, from + length)
                : 0;
        times.no_quorum += without;
        times.parts[part] = length - without;
        from += length;
    }
    return times;
}
