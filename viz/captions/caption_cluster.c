/* viz/captions/caption_cluster.c - the clause of a caption that says what a cluster is doing. */
#include "viz/captions/caption_private.h"
#include "viz/history/history_clusters.h"

/* Appends a clause if the member is isolated, losing its lease or being fenced. Returns whether
 * a clause was added. */
static bool add_member(struct report_text *text, const struct history *history,
                       const struct history_member *member, sim_time at)
{
    char figure[REPORT_FIGURE_BYTES];
    struct history_member_state state = cluster_member_at(history, member, at);
    const char *name = caption_machine(history, member->machine);
    sim_time left = cluster_lease_left(&state, at);
    if (state.left) {
        return false;
    }
    if (state.phase == HISTORY_ISOLATED) {
        report_add(text, "; %s is isolated", name);
        if (left > 0) {
            report_add(text, ", and its lease expires within %s", report_time(left, figure));
        }
    } else if (left > 0) {
        report_add(text, "; the lease of %s expires within %s", name, report_time(left, figure));
    } else if (state.phase == HISTORY_OUT) {
        report_add(text, "; %s has removed %s and waits out its lease", member->cluster->name,
                   name);
    } else if (state.phase == HISTORY_EXPIRED) {
        report_add(text, "; %s is fencing %s", member->cluster->name, name);
    } else {
        return false;
    }
    return true;
}

/* Appends a clause about the cluster's most urgent problem, if there is any. */
static void add_cluster(struct report_text *text, const struct history *history,
                        const struct history_cluster *cluster, sim_time at)
{
    struct cluster_status status = cluster_status_at(history, cluster, at);
    uint32_t missing = 0, machine = SIM_NONE;
    if (!status.quorum || status.leader == NULL) {
        report_add(text, "; %s %s", cluster->name,
                   at < cluster->formed ? "has not formed yet"
                   : status.quorum      ? "has no leader, so no lease is renewed"
                                        : "has no quorum");
        return;
    }

    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        const struct history_member *member = &cluster->members[i];
        if (add_member(text, history, member, at)) {
            return;
        }
        if (cluster_member_at(history, member, at).phase >= HISTORY_FENCED) {
            missing++;
            machine = member->machine;
        }
    }

    if (status.votes.forced) {
        report_add(text, "; %s runs on a forced quorum", cluster->name);
    } else if (missing == 1) {
        report_add(text, "; %s runs without %s", cluster->name, caption_machine(history, machine));
    } else if (missing > 1) {
        report_add(text, "; %s runs without %u of its nodes", cluster->name, missing);
    } else if (cluster->witness != NULL && !status.votes.witness_online) {
        report_add(text, "; the witness of %s is offline", cluster->name);
    }
}

void caption_add_clusters(struct report_text *text, const struct history *history, uint32_t vm,
                          sim_time at)
{
    if (cluster_of_vm(history, vm, at) == NULL) {
        for (uint32_t i = 0; i < history->cluster_count; i++) {
            add_cluster(text, history, &history->clusters[i], at);
        }
        return;
    }
    struct history_group_state state = cluster_group_at(history, vm, at);
    if (state.boots_on != SIM_NONE) {
        report_add(text, "; %s is booting on %s", caption_vm(history, vm),
                   caption_machine(history, state.boots_on));
    } else if (state.waits != NULL) {
        report_add(text, "; %s cannot start because %s", caption_vm(history, vm), state.waits);
    } else {
        add_cluster(text, history, cluster_of_vm(history, vm, at), at);
    }
}
