/* checks/judge/cluster/judge_cluster.c - turns the records of members into facts and properties. */
#include "checks/judge/cluster/judge_cluster.h"

#include "checks/judge/facts.h"
#include "checks/judge/values.h"
#include "cluster/members/raft/raft_log.h"
#include "language/hosts/scenario_clusters.h"
#include "language/rules/ha_rules.h"
#include "records/power_state.h"
#include "records/run_records.h"

#include <string.h>

extern const struct facts facts_cluster;

struct cluster_facts {
    struct judge *judge;
    const struct scenario *scenario;
    struct arena *arena;
    struct judge_cluster *clusters;
};

const struct judge_cluster *judge_cluster(const struct judge *judge, uint32_t cluster)
{
    const struct cluster_facts *all = judge_facts(judge, &facts_cluster);
    return &all->clusters[cluster];
}

uint32_t judge_cluster_leader(const struct judge_cluster *cluster)
{
    uint32_t leader = MEMBER_NONE;
    int64_t term = 0;
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        if (cluster->members[i].runs && cluster->members[i].leads_term > term) {
            leader = i;
            term = cluster->members[i].leads_term;
        }
    }
    return leader;
}

const char *judge_membership(enum member_phase phase)
{
    return phase >= PHASE_OUT && phase <= PHASE_FENCED ? "down" : member_phase_name(phase);
}

static struct judge_member *member_of(const struct cluster_facts *all, struct scenario_part part)
{
    uint32_t cluster =
        part.kind == SCENARIO_NODE ? all->scenario->nodes[part.index].cluster : SIM_NONE;
    return cluster == SIM_NONE
               ? NULL
               : &all->clusters[cluster]
                      .members[scenario_member_of(&all->scenario->clusters[cluster], part.index)];
}

/* ---- records ---- */

static void *find_member(void *context, const struct record *record)
{
    struct cluster_facts *all = context;
    return member_of(all, judge_part_of(all->judge, record->origin));
}

/* Returns the member that wrote the record, or NULL. Marks its cluster and all the cluster's
 * nodes as changed, since one member's record can affect them all. */
static void *touch_member(void *context, const struct record *record)
{
    struct cluster_facts *all = context;
    struct judge_member *member = find_member(all, record);
    if (member != NULL) {
        const struct scenario_parts *nodes = &all->scenario->clusters[member->cluster->index].nodes;
        judge_changed(all->judge, (struct scenario_part){SCENARIO_CLUSTER, member->cluster->index});
        for (uint32_t i = 0; i < nodes->count; i++) {
            judge_changed(all->judge, nodes->items[i]);
        }
    }
    return member;
}

static struct cluster_event *add_event(const struct judge_member *member, enum members_record kind,
                                       sim_time at)
{
    struct judge_cluster *cluster = member->cluster;
    struct cluster_event *event = arena_alloc(cluster->all->arena, sizeof *event);
    *event = (struct cluster_event){.at = at, .kind = kind, .member = member->number};
    *(cluster->last_event == NULL ? &cluster->events : &cluster->last_event->next) = event;
    cluster->last_event = event;
    return event;
}

static const char *text_of(const struct judge_member *member, const struct record *record)
{
    return arena_copy(member->cluster->all->arena, record->text, strlen(record->text));
}

/* Appends a copy of the record to the cluster's events, and returns the event. */
static struct cluster_event *keep(const struct judge_member *member, enum members_record kind,
                                  const struct record *record)
{
    struct cluster_event *event = add_event(member, kind, record->time);
    memcpy(&event->said, record_fields(record), sizeof event->said);
    event->text = text_of(member, record);
    return event;
}

/* Recomputes whether any running member has quorum, and adds an event if that has changed. */
static void look_at_quorum(const struct judge_member *member, sim_time now)
{
    struct judge_cluster *cluster = member->cluster;
    bool quorum = false;
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        quorum |= cluster->members[i].runs && cluster->members[i].quorum;
    }
    if (quorum == cluster->quorum) {
        return;
    }
    if (quorum && cluster->quorum_known) {
        cluster->without_quorum_ns += now - cluster->quorum_since;
    }
    cluster->quorum = quorum;
    cluster->quorum_known = true;
    cluster->quorum_since = now;
    struct cluster_event *event = add_event(member, CLUSTER_QUORUM, now);
    event->said.quorum.has = quorum;
    event->voters = cluster->voters;
    judge_time_passes(cluster->all->judge,
                      (struct scenario_part){SCENARIO_CLUSTER, cluster->index});
}

/* Handles a change of a member's power state. After a long hang the member counts as having
 * neither quorum nor leadership, even before it has noticed. */
static void take_machine(void *context, const struct record *record)
{
    struct judge_member *member = context;
    bool off = power_state_of(record) == POWER_STATE_OFF;
    bool long_hang =
        !member->runs &&
        record->time - member->stopped_at >=
            2 * cluster_lease_ns(&member->cluster->all->scenario->clusters[member->cluster->index]);
    if (off || long_hang) {
        member->quorum = false;
        member->leads_term = 0;
    }
    if (off) {
        if (member->only_joins) {
            add_event(member, CLUSTER_SERVICE, record->time)->changes_joining = true;
        }
        member->service_dead = member->only_joins = false;
        member->view = 0;
        memset(member->missed, 0, sizeof member->missed);
    }
    member->runs = !off && power_state_of(record) != POWER_STATE_FROZEN;
    member->stopped_at = record->time;
    look_at_quorum(member, record->time);
}

static void take_quorum(void *context, const struct record *record)
{
    struct judge_member *member = context;
    const struct cluster_quorum_fields *said = record_fields(record);
    member->quorum = said->has != 0;
    member->awaits_first_lease = false;
    look_at_quorum(member, record->time);
}

static void take_service(void *context, const struct record *record)
{
    struct judge_member *member = context;
    const struct cluster_service_fields *said = record_fields(record);
    bool only_joins = said->only_joins != 0;
    keep(member, CLUSTER_SERVICE, record)->changes_joining = only_joins != member->only_joins;
    member->service_dead = said->runs == 0;
    member->only_joins = only_joins;
}

static void take_network(void *context, const struct record *record)
{
    struct judge_member *member = context;
    const struct cluster_network_fields *said = record_fields(record);
    member->networks[said->network] = text_of(member, record);
}

/* Tracks whose heartbeats a member misses on a network, and adds an event when the network breaks
 * or recovers. Ignores a loss that leaves no route to the other member. */
static void take_link(void *context, const struct record *record)
{
    struct judge_member *member = context;
    const struct cluster_link_fields *said = record_fields(record);
    struct judge_cluster *cluster = member->cluster;
    member_set other = member_set_of((uint32_t)said->member);
    uint32_t network = (uint32_t)said->network;
    bool up = said->up != 0;
    int64_t route = said->route;
    /* Once heartbeats are missed, startup is over: a cluster that has not formed counts as
     * lacking quorum. */
    cluster->quorum_known = true;
    if (!up && route < 0) {
        return;
    }
    member->missed[network] =
        up ? member->missed[network] & ~other : member->missed[network] | other;
    member_set missed = 0;
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        missed |= cluster->members[i].missed[network];
    }
    if ((missed != 0) != ((cluster->networks_broken >> network & 1U) != 0)) {
        cluster->networks_broken ^= 1U << network;
        keep(member, CLUSTER_LINK, record)->detail = up ? NULL : member->networks[route];
    }
}

static void take_view(void *context, const struct record *record)
{
    struct judge_member *member = context;
    const struct cluster_view_fields *said = record_fields(record);
    member->view = (member_set)said->members;
}

static void take_elected(void *context, const struct record *record)
{
    struct judge_member *member = context;
    member->cluster->elections++;
    keep(member, CLUSTER_ELECTED, record);
}

static void take_leader(void *context, const struct record *record)
{
    struct judge_member *member = context;
    const struct cluster_leader_fields *said = record_fields(record);
    member->leads_term = said->member == member->number ? said->term : 0;
}

raft_set judge_recorded_voters(int64_t voters, uint32_t nodes, int64_t count)
{
    return recorded_voting_nodes(voters, nodes) |
           (recorded_voting_witness(voters, nodes, count) ? set_of(RAFT_WITNESS) : 0);
}

static void take_votes(void *context, const struct record *record)
{
    struct judge_member *member = context;
    const struct cluster_votes_fields *said = record_fields(record);
    struct judge_cluster *cluster = member->cluster;
    struct cluster_event *last = cluster->last_event;
    if (said->term < cluster->voters_term) {
        return;
    }

    const uint32_t nodes = cluster->all->scenario->clusters[cluster->index].nodes.count;
    const raft_set voters = judge_recorded_voters(said->voters, nodes, said->count);
    /* Votes change one at a time, so merge a quick series of changes into one event. */
    if (last != NULL && last->kind == CLUSTER_VOTES && record->time - last->at < 100 * SIM_MS) {
        last->said.votes.voters = said->voters;
        last->said.votes.count = said->count;
    } else if (voters != cluster->voters) {
        keep(member, CLUSTER_VOTES, record);
    }
    cluster->voters = voters;
    cluster->forced = said->forced != 0;
    cluster->voters_term = said->term;
}

/* Notes whether the witness is online, and adds an event if that has changed. A first report adds
 * one only if the witness is offline. */
static void take_witness(void *context, const struct record *record)
{
    struct judge_member *member = context;
    const struct cluster_witness_fields *said = record_fields(record);
    struct judge_cluster *cluster = member->cluster;
    bool online = said->online != 0;
    if (online != (cluster->witness_online || !cluster->witness_known)) {
        keep(member, CLUSTER_WITNESS, record);
    }
    cluster->witness_known = true;
    cluster->witness_online = online;
}

/* Updates a member's phase from the leader's record, unless that is outdated. On a change, adds an
 * event and notes any removal or isolation. */
static void take_member(void *context, const struct record *record)
{
    struct judge_member *leader = context;
    const struct cluster_member_fields *said = record_fields(record);
    struct judge_member *member = &leader->cluster->members[said->member];
    enum member_phase phase = (enum member_phase)said->state;
    if (said->version <= member->version) {
        return;
    }
    bool quarantined = phase == PHASE_UP && said->reason == OUT_UNRELIABLE;
    if (phase != member->phase || quarantined != member->up_in_quarantine) {
        bool removed =
            (member->phase == PHASE_UP || member->phase == PHASE_ISOLATED) && phase >= PHASE_OUT;
        struct cluster_event *event = keep(leader, CLUSTER_MEMBER, record);
        event->said.member.state = quarantined ? PHASE_QUARANTINED : phase;
        event->is_removal = removed;
        member->removals += removed;
        if (removed) {
            member->removed_at = record->time;
        }
        if (phase == PHASE_ISOLATED) {
            member->isolated_at = record->time;
        }
    }
    member->awaits_first_lease = phase == PHASE_UP && !leader->cluster->quorum_known;
    member->version = said->version;
    member->phase = phase;
    member->up_in_quarantine = quarantined;
}

/* Notes whether there are LUNs from which a member is not fenced, and adds an event. Ignores
 * repeated and outdated records. */
static void take_unfenced(void *context, const struct record *record)
{
    struct judge_member *leader = context;
    const struct cluster_unfenced_fields *said = record_fields(record);
    struct judge_member *member = &leader->cluster->members[said->member];
    if (said->index > member->unfenced_index) {
        member->unfenced_index = said->index;
        member->unfenced = said->luns > 0;
        keep(leader, CLUSTER_UNFENCED, record);
    }
}

/* Stores the text of an applied change of the cluster database, once for each log index. */
static void take_applied(void *context, const struct record *record)
{
    struct judge_member *member = context;
    const struct cluster_applied_fields *said = record_fields(record);
    uint64_t index = (uint64_t)said->index;
    struct cluster_change **link = &member->cluster->changes;
    if (record->text[0] == 0) {
        return;
    }
    while (*link != NULL && (*link)->index > index) {
        link = &(*link)->earlier;
    }
    if (*link == NULL || (*link)->index != index) {
        struct cluster_change *change = arena_alloc(member->cluster->all->arena, sizeof *change);
        *change = (struct cluster_change){*link, index, text_of(member, record)};
        *link = change;
    }
}

static void take_forced(void *context, const struct record *record)
{
    struct judge_member *member = context;
    keep(member, CLUSTER_FORCED, record)->others_had_quorum = member->cluster->quorum;
}

#define KEEPS(name, kind)                                                                          \
    static void name(void *member, const struct record *record)                                    \
    {                                                                                              \
        keep(member, kind, record);                                                                \
    }
KEEPS(take_adopted, CLUSTER_ADOPTED)
KEEPS(take_clock, CLUSTER_CLOCK)
KEEPS(take_refused, CLUSTER_REFUSED)
KEEPS(take_stalled, CLUSTER_STALLED)

static const struct reading readings[] = {
    READS_INTO(run_record_kinds[RUN_MACHINE], touch_member, take_machine),
    READS_INTO(members_record_kinds[CLUSTER_QUORUM], touch_member, take_quorum),
    READS_INTO(members_record_kinds[CLUSTER_SERVICE], touch_member, take_service),
    READS_INTO(members_record_kinds[CLUSTER_LINK], touch_member, take_link),
    READS_INTO(members_record_kinds[CLUSTER_VIEW], touch_member, take_view),
    READS_INTO(members_record_kinds[CLUSTER_ELECTED], touch_member, take_elected),
    READS_INTO(members_record_kinds[CLUSTER_LEADER], touch_member, take_leader),
    READS_INTO(members_record_kinds[CLUSTER_VOTES], touch_member, take_votes),
    READS_INTO(members_record_kinds[CLUSTER_WITNESS], touch_member, take_witness),
    READS_INTO(members_record_kinds[CLUSTER_MEMBER], touch_member, take_member),
    READS_INTO(members_record_kinds[CLUSTER_NETWORK], find_member, take_network),
    READS_INTO(members_record_kinds[CLUSTER_APPLIED], find_member, take_applied),
    READS_INTO(members_record_kinds[CLUSTER_ADOPTED], find_member, take_adopted),
    READS_INTO(members_record_kinds[CLUSTER_UNFENCED], touch_member, take_unfenced),
    READS_INTO(members_record_kinds[CLUSTER_FORCED], find_member, take_forced),
    READS_INTO(members_record_kinds[CLUSTER_CLOCK], find_member, take_clock),
    READS_INTO(members_record_kinds[CLUSTER_REFUSED], find_member, take_refused),
    READS_INTO(members_record_kinds[CLUSTER_STALLED], find_member, take_stalled),
    {0},
};

/* ---- properties ---- */

#define CLUSTER PROPERTY_CLASS(SCENARIO_CLUSTER)
#define NODE    PROPERTY_CLASS(SCENARIO_NODE)

enum {
    QUORUM,
    WITHOUT_QUORUM,
    LEADER,
    ELECTIONS,
    VIEW,
    VOTES,
    FORCED,
    WITNESS_STATE,
    WITNESS_VOTES,
    BROKEN_NETWORKS,
    MEMBERSHIP,
    FENCED,
    REMOVALS,
    REMOVED_AT,
    ISOLATED_AT,
    SERVICE
};

static const char *const witness_states[] = {"offline", "online", NULL};
static const char *const services[] = {"running", "joining", "stopped", NULL};
static const char *const memberships[] = {"absent",      "up",      "isolated", "down",
                                          "quarantined", "evicted", NULL};

static const struct property_row rows[] = {
    {CLUSTER, "quorum", .type = PROPERTY_FLAG, NO_LACK, UNTRUSTED(FIGURE_EXACT), HEALTHY_NUMBER(1),
     .id = QUORUM,
     .meaning = "Whether any running node has quorum. Unknown while the cluster first forms."},
    {CLUSTER, "without-quorum", IN_UNIT(QUANTITY_TIME, OPEN_GROWING), NO_LACK,
     UNTRUSTED(FIGURE_MIGRATION), .id = WITHOUT_QUORUM, .grows = true,
     .meaning = "The total time for which it had no quorum."},
    {CLUSTER, "leader", .type = PROPERTY_NODE, NO_LACK, UNTRUSTED(FIGURE_EXACT), .id = LEADER,
     .meaning = "The node that leads it. Unknown while none does."},
    {CLUSTER, "elections", IN_UNIT(QUANTITY_COUNT, FINAL_EVENTS), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .id = ELECTIONS, .meaning = "How often a leader was elected, the first time included."},
    {CLUSTER, "view", IN_UNIT(QUANTITY_COUNT, FINAL_STATE), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .id = VIEW,
     .meaning = "The number of nodes that its leader hears, itself included; without a leader, the "
                "most that any node hears."},
    {CLUSTER, "votes", IN_UNIT(QUANTITY_COUNT, FINAL_STATE), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .id = VOTES,
     .meaning = "The number of votes, including that of the witness. Quorum takes more than half."},
    {CLUSTER, "forced", .type = PROPERTY_FLAG, NO_LACK, UNTRUSTED(FIGURE_EXACT), .id = FORCED,
     .meaning = "Whether it runs on a forced quorum that no majority has joined yet."},
    {CLUSTER, "witness.state", IN_WORDS(witness_states), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     HEALTHY_WORD("online"), .id = WITNESS_STATE,
     .meaning = "Whether the leader reaches the witness."},
    {CLUSTER, "witness.votes", IN_UNIT(QUANTITY_COUNT, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_EXACT), .id = WITNESS_VOTES,
     .meaning = "The votes of the witness. Only a QDevice can have more than 1."},
    {CLUSTER, "broken-networks", IN_UNIT(QUANTITY_COUNT, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_EXACT), .id = BROKEN_NETWORKS,
     .meaning = "The number of networks on which a node misses the heartbeats of a node that it "
                "hears elsewhere."},
    {NODE, "membership", IN_WORDS(memberships), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     HEALTHY_WORD("up"), .id = MEMBERSHIP,
     .meaning =
         "Its state in the cluster database, which changes only while the cluster has quorum."},
    {NODE, "fenced", .type = PROPERTY_FLAG, NO_LACK, UNTRUSTED(FIGURE_EXACT), .id = FENCED,
     .meaning = "Whether its lease has expired and its access to the cluster's LUNs is revoked."},
    {NODE, "removals", IN_UNIT(QUANTITY_COUNT, FINAL_EVENTS), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .id = REMOVALS, .meaning = "How often it left its cluster or was removed from it."},
    {NODE, "removed-at", IN_UNIT(QUANTITY_TIME, FINAL_STATE), NO_LACK, UNTRUSTED(FIGURE_MIGRATION),
     .id = REMOVED_AT,
     .meaning = "When it last left its cluster or was removed from it, after any `isolation`. "
                "Unknown until then."},
    {NODE, "isolated-at", IN_UNIT(QUANTITY_TIME, FINAL_STATE), NO_LACK, UNTRUSTED(FIGURE_MIGRATION),
     .id = ISOLATED_AT,
     .meaning = "When it last became `isolated`, which is when Windows logs a removal (event "
                "1135). Unknown until then."},
    {NODE, "cluster-service", IN_WORDS(services), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     HEALTHY_WORD("running"), .id = SERVICE,
     .meaning = "The state of its cluster service: `joining` while `prevent-quorum` holds."},
    {NODE, "quorum", .type = PROPERTY_FLAG, NO_LACK, UNTRUSTED(FIGURE_EXACT), HEALTHY_NUMBER(1),
     .id = QUORUM,
     .meaning = "Whether it runs, and a leader with a majority has renewed its lease in time."},
    {NODE, "view", IN_UNIT(QUANTITY_COUNT, FINAL_STATE), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .id = VIEW, .meaning = "The number of nodes of its cluster that it hears, itself included."},
    {NODE, "votes", IN_UNIT(QUANTITY_COUNT, FINAL_STATE), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .id = VOTES, .meaning = "1 if it has a vote in its cluster, else 0."},
    {0},
};

static struct expression_value count_if(bool known, uint64_t count)
{
    return known ? value_count(count) : value_unknown();
}

static struct expression_value member_value(const struct judge_member *member, int id)
{
    switch (id) {
    case MEMBERSHIP:
        return value_word(
            judge_membership(member->up_in_quarantine ? PHASE_QUARANTINED : member->phase));
    case FENCED:
        return value_count(member->phase >= PHASE_FENCED && !member->unfenced);
    case REMOVALS:
        return value_count(member->removals);
    case REMOVED_AT:
        return member->removals > 0 ? value_number(member->removed_at) : value_unknown();
    case ISOLATED_AT:
        return member->isolated_at > 0 ? value_number(member->isolated_at) : value_unknown();
    case SERVICE:
        return value_word(services[!member->runs || member->service_dead ? 2 : member->only_joins]);
    case QUORUM:
        return count_if(!member->awaits_first_lease, member->runs && member->quorum);
    case VIEW:
        return value_count(set_size(member->view));
    default:
        return count_if(member->cluster->voters != 0,
                        set_has(member->cluster->voters, member->number) ? 1 : 0);
    }
}

/* Returns the number of members in the leader's view, or in the largest view if `leader` is
 * MEMBER_NONE. Only the views of running members count. */
static uint32_t view_size(const struct judge_cluster *cluster, uint32_t leader)
{
    uint32_t largest = 0;
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        uint32_t size = set_size(cluster->members[i].view);
        if (cluster->members[i].runs && (leader == MEMBER_NONE || i == leader) && size > largest) {
            largest = size;
        }
    }
    return largest;
}

static struct expression_value cluster_value(const struct judge_cluster *cluster, int id)
{
    const struct scenario *scenario = cluster->all->scenario;
    uint32_t leader = judge_cluster_leader(cluster);
    switch (id) {
    case QUORUM:
        return value_count(cluster->quorum);
    case WITHOUT_QUORUM:
        return value_number(
            cluster->without_quorum_ns +
            (cluster->quorum ? 0 : judge_now(cluster->all->judge) - cluster->quorum_since));
    case LEADER:
        return leader == MEMBER_NONE
                   ? value_unknown()
                   : value_word(scenario_part_name(
                         scenario, scenario->clusters[cluster->index].nodes.items[leader]));
    case ELECTIONS:
        return value_count(cluster->elections);
    case VIEW:
        return value_count(view_size(cluster, leader));
    case VOTES:
        return count_if(cluster->voters != 0,
                        set_size(cluster->voters) +
                            ha_rules_extra_votes(&scenario->clusters[cluster->index]));
    case FORCED:
        return value_count(cluster->forced);
    case WITNESS_STATE:
        return cluster->witness_known ? value_word(witness_states[cluster->witness_online])
                                      : value_unknown();
    case WITNESS_VOTES:
        return count_if(cluster->voters != 0,
                        set_has(cluster->voters, RAFT_WITNESS) +
                            ha_rules_extra_votes(&scenario->clusters[cluster->index]));
    default:
        return value_number(__builtin_popcount(cluster->networks_broken));
    }
}

/* Returns a property of a cluster or member. All properties are unknown while the cluster first
 * forms, so that `always: office.quorum` can hold. */
static struct expression_value value_of(const struct judge *judge, struct scenario_part part,
                                        const struct property_row *property)
{
    const struct cluster_facts *all = judge_facts(judge, &facts_cluster);
    if (part.kind == SCENARIO_CLUSTER) {
        const struct judge_cluster *cluster = &all->clusters[part.index];
        return cluster->quorum_known ? cluster_value(cluster, property->id) : value_unknown();
    }
    const struct judge_member *member = member_of(all, part);
    return member != NULL && member->cluster->quorum_known ? member_value(member, property->id)
                                                           : value_unknown();
}

static sim_time grows_since(const struct judge *judge, struct scenario_part part,
                            const struct property_row *property)
{
    const struct judge_cluster *cluster = judge_cluster(judge, part.index);
    (void)property;
    return cluster->quorum || !cluster->quorum_known
               ? SIM_NEVER
               : cluster->quorum_since - cluster->without_quorum_ns;
}

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct cluster_facts *all = arena_alloc(arena, sizeof *all);
    *all =
        (struct cluster_facts){judge, scenario, arena,
                               arena_alloc(arena, scenario->cluster_count * sizeof *all->clusters)};
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        all->clusters[i] = (struct judge_cluster){.index = i, .all = all};
        for (uint32_t j = 0; j < MEMBERS_MAX; j++) {
            all->clusters[i].members[j] =
                (struct judge_member){.cluster = &all->clusters[i], .number = j};
        }
    }
    return all;
}

/* Marks each cluster's quorum as known at the end of the run, so that a cluster that never formed
 * counts as lacking it. */
static void finish(void *state, sim_time now)
{
    struct cluster_facts *all = state;
    (void)now;
    for (uint32_t i = 0; i < all->scenario->cluster_count; i++) {
        all->clusters[i].quorum_known = true;
    }
}

const struct facts facts_cluster = {
    .open = open_state,
    .readings = readings,
    .finish = finish,
    .properties = {.rows = rows, .value = value_of, .since = grows_since},
};
