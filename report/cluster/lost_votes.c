#include "report/cluster/lost_votes.h"

#include "checks/judge/judge_causes.h"
#include "cluster/members/raft/raft.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/rules/ha_rules.h"
#include "language/timeline/item.h"
#include "report/cluster/outage_times.h"
#include "report/summary/harm_causes.h"
#include "sim/basics.h"

/* A sentence names no more items. */
#define TAKERS_MAX 3U

/* The items that have taken votes, in the order in which they did so. */
struct takers {
    uint32_t count, votes;
    struct strike each[MEMBERS_MAX + 1];
};

/* Notes the item that kept a voter's machine off or frozen at an instant, if one did. */
static void note_voter(struct takers *takers, const struct judge *judge,
                       struct scenario_part machine, sim_time at)
{
    const struct strikes stops = judge_strikes(judge, STRIKE_POWER, machine, 0, at);
    const struct strike *last = stops.count > 0 ? &stops.items[stops.count - 1] : NULL;
    if (last == NULL || last->item == SIM_NONE || last->held_ns <= at - last->from) {
        return;
    }

    takers->votes++;
    for (uint32_t i = 0; i < takers->count; i++) {
        if (takers->each[i].item == last->item) {
            return;
        }
    }
    uint32_t place = takers->count++;
    for (; place > 0 && takers->each[place - 1].at > last->at; place--) {
        takers->each[place] = takers->each[place - 1];
    }
    takers->each[place] = *last;
}

/* Returns no takers unless several have together taken the majority. */
static struct takers takers_of(const struct run_result *result, uint32_t index,
                               const struct cluster_event *loss)
{
    const struct scenario_cluster *cluster = &result->scenario->clusters[index];
    struct takers takers = {0};
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        if (set_has(loss->voters, i)) {
            note_voter(&takers, result->judge, cluster->nodes.items[i], loss->at);
        }
    }
    if (cluster->witness.kind == SCENARIO_CLIENT && set_has(loss->voters, RAFT_WITNESS)) {
        note_voter(&takers, result->judge, cluster->witness, loss->at);
    }

    const bool suffice =
        2 * takers.votes >= set_size(loss->voters) && ha_rules_extra_votes(cluster) == 0;
    return suffice && takers.count > 1 && takers.count <= TAKERS_MAX ? takers : (struct takers){0};
}

void lost_votes_add_causes(struct report_text *text, const struct run_result *result,
                           uint32_t cluster, const struct cluster_event *loss)
{
    const struct takers takers = takers_of(result, cluster, loss);
    for (uint32_t i = 0; i < takers.count; i++) {
        report_add(text, i == 0 ? ", because " : ", and because ");
        harm_cause_add_item(text, result, takers.each[i].item);
    }
}

void lost_votes_add_delay(struct report_text *text, const struct run_result *result,
                          const struct lack_interval *down)
{
    const uint32_t cluster = result->scenario->nodes[down->outage->from].cluster;
    if (cluster == SIM_NONE || !down->has_ended || !down->has_restarted) {
        return;
    }

    bool is_shared = false;
    for (const struct cluster_event *e = judge_cluster(result->judge, cluster)->events;
         e != NULL && e->at < down->until; e = e->next) {
        is_shared |= e->kind == CLUSTER_QUORUM && e->said.quorum.has == 0 && e->at >= down->from &&
                     takers_of(result, cluster, e).count > 0;
    }
    const sim_time without_ns = is_shared ? outage_times_of(result, down->outage).no_quorum : 0;
    char figure[REPORT_FIGURE_BYTES];
    if (without_ns >= LACK_NOTABLE_NS) {
        report_add(text, " (%s had no quorum for %s of that time)",
                   result->scenario->clusters[cluster].label.shown,
                   report_time(without_ns, figure));
    }
}
