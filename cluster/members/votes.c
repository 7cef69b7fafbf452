/* cluster/members/votes.c - the rules of static and dynamic quorum. */
#include "cluster/members/votes.h"

#include "rt/basics.h"

raft_set votes_founders(const struct members_settings *settings)
{
    raft_set set = settings->witness.kind != WITNESS_NONE ? set_of(RAFT_WITNESS) : 0;
    for (uint32_t i = 0; i < settings->node_count; i++) {
        set |= settings->nodes[i].joins_later ? 0 : set_of(i);
    }
    return set;
}

raft_set votes_configured(const struct members_settings *settings, raft_set members)
{
    for (uint32_t i = 0; i < settings->node_count; i++) {
        if (settings->nodes[i].no_vote || settings->quorum == QUORUM_DISK_ONLY) {
            members &= ~set_of(i);
        }
    }
    return members;
}

raft_set votes_initial(const struct members_settings *settings)
{
    struct members_settings first = *settings;
    for (uint32_t i = 0; i < first.node_count; i++) {
        first.nodes[i].no_vote ^= first.nodes[i].has_new_weight;
        first.nodes[i].loses_ties ^= first.nodes[i].has_new_rank;
    }
    raft_set founders = votes_founders(&first);
    return votes_wanted(
        &first,
        &(struct electorate){founders, founders, votes_configured(&first, founders), RAFT_NOBODY});
}

/* Returns the node that loses its vote to break a tie: preferably a node that the administrator
 * named, else a node without a vote, else the last node that does not lead. */
static uint32_t tie_loser(const struct members_settings *settings, const struct electorate *now,
                          raft_set nodes)
{
    uint32_t loser = 0;
    uint32_t highest = 0;
    for (uint32_t i = 0; i < settings->node_count; i++) {
        uint32_t score = (settings->nodes[i].loses_ties ? 4u : 0u) +
                         (set_has(now->voters, i) ? 0u : 2u) + (i == now->leader ? 0u : 1u);
        if (set_has(nodes, i) && score >= highest) {
            loser = i;
            highest = score;
        }
    }
    RT_REQUIRE(set_has(nodes, loser));
    return loser;
}

bool votes_are_dynamic(const struct members_settings *settings)
{
    return settings->quorum == QUORUM_DYNAMIC || settings->quorum == QUORUM_DYNAMIC_NODES;
}

raft_set votes_wanted(const struct members_settings *settings, const struct electorate *now)
{
    raft_set configured = votes_configured(settings, now->members);
    raft_set witness = now->alive & set_of(RAFT_WITNESS);
    raft_set nodes = configured & now->alive & ~witness;
    if (!votes_are_dynamic(settings)) {
        return configured;
    }
    if (nodes == 0) {
        return now->voters;
    }
    if (settings->quorum == QUORUM_DYNAMIC_NODES) {
        raft_set voters = nodes | (configured & set_of(RAFT_WITNESS));
        if (set_size(voters) > 2) {
            return voters;
        }
    }
    if (set_size(nodes) % 2 == 0) {
        return witness != 0 ? nodes | witness : nodes & ~set_of(tie_loser(settings, now, nodes));
    }
    /* Two nodes and a witness keep their three votes while one node is down, so that either node
     * can start the cluster with the witness. */
    bool pair = set_size(nodes) == 1 && set_size(now->voters & configured) == 3 &&
                set_size(now->voters) == 3 && set_is_majority(nodes | witness, now->voters);
    return pair ? now->voters : nodes;
}

uint32_t votes_next_change(raft_set voters, raft_set wanted, raft_set answering, raft_set steady)
{
    raft_set additions = wanted & ~voters;
    raft_set removals = voters & ~wanted;
    const raft_set in_order[] = {additions & answering & steady,
                                 additions & answering,
                                 removals & ~answering,
                                 removals & ~steady,
                                 removals,
                                 additions};
    for (size_t i = 0; i < ARRAY_LENGTH(in_order); i++) {
        for (raft_set left = in_order[i]; left != 0; left &= left - 1) {
            uint32_t peer = set_first(left);
            if (set_is_majority(answering, voters ^ set_of(peer))) {
                RT_REQUIRE(voters != set_of(peer));
                return peer;
            }
        }
    }
    return RAFT_NOBODY;
}
