#include "report/cluster/outage_times.h"

#include "checks/judge/cluster/judge_cluster.h"
#include "language/hosts/scenario_machines.h"
#include "sim/basics.h"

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
            if (!has) {
                sum += at - since;
            }
            since = at;
            has = e->said.quorum.has != 0;
        }
    }
    return sum + (has ? 0 : until - since);
}

/* Returns for how long between `from` and `until` the VM was kept off while `cluster`, which may be
 * NULL, had quorum. */
static sim_time time_kept_off(const struct judge_cluster *cluster, const struct outage *outage,
                              sim_time from, sim_time until)
{
    sim_time sum = 0;
    for (const struct outage_hold *hold = outage->hold; hold != NULL; hold = hold->earlier) {
        const sim_time begin = max_i64(hold->from, from);
        const sim_time end = min_i64(hold->until, until);
        if (begin < end) {
            sum += end - begin - (cluster != NULL ? time_without_quorum(cluster, begin, end) : 0);
        }
    }
    return sum;
}

struct outage_times outage_times_of(const struct run_result *result, const struct outage *outage)
{
    const uint32_t index = result->scenario->nodes[outage->from].cluster;
    struct outage_times times = {0};
    sim_time from = outage->began;
    for (enum outage_part part = 0; part < OUTAGE_PARTS; part++) {
        const struct judge_cluster *cluster =
            index != SIM_NONE && part != OUTAGE_BOOT ? judge_cluster(result->judge, index) : NULL;
        const sim_time until = from + outage_part(outage, part);
        const sim_time without = cluster != NULL ? time_without_quorum(cluster, from, until) : 0;
        const sim_time kept_off = time_kept_off(cluster, outage, from, until);
        times.no_quorum += without;
        times.kept_off += kept_off;
        times.parts[part] = until - from - without - kept_off;
        from = until;
    }
    return times;
}
