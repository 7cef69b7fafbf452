/* checks/judge/network/judge_sharing.c - the share of each class of traffic on a link, and failovers. */
#include "checks/judge/network/judge_sharing.h"

#include "checks/judge/facts.h"
#include "checks/judge/judge_private.h"
#include "checks/judge/values.h"
#include "language/hosts/scenario_networks.h"
#include "nic/net.h"
#include "nic/net_records.h"

#include <string.h>

extern const struct facts facts_sharing;

struct state {
    struct judge *judge;
    struct judge_sharing *links;
};

static void *open_sharing(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    *state = (struct state){judge, arena_alloc(arena, scenario->link_count * sizeof *state->links)};
    for (uint32_t i = 0; i < scenario->link_count; i++) {
        state->links[i].rate_bps = scenario->networks[scenario->links[i].network].rate_bps;
    }
    return state;
}

const struct judge_sharing *judge_sharing(const struct judge *judge, uint32_t link)
{
    const struct state *state = judge_facts(judge, &facts_sharing);
    return &state->links[link];
}

/* Returns the facts of the record's link. Returns NULL for the direction from the switch to the
 * machine, whose origin path ends with '<'. */
static void *find_link(void *context, const struct record *record)
{
    struct state *state = context;
    const char *path = sim_origin_path(recorder_sim(state->judge->recorder), record->origin);
    uint32_t link = judge_touch(state->judge, record, SCENARIO_LINK);
    return link != SIM_NONE && strchr(path, '<') == NULL ? &state->links[link] : NULL;
}

/* Adds a period's traffic to the totals of its class, but only if the class was capped or competed
 * with others for the link. */
static void take_shared(void *context, const struct record *record)
{
    struct judge_sharing *link = context;
    const struct net_egress_shared_fields *said = record_fields(record);
    uint64_t bytes = (uint64_t)said->bytes, all_bytes = (uint64_t)said->all_bytes;
    sim_time period_ns = said->period_ns, waited_ns = said->waited_ns;
    sim_time capped_ns = said->capped_ns;
    /* A transfer and a few pings or heartbeats do not count as competing with each other. */
    bool others_sent = all_bytes - bytes > all_bytes / 100;
    bool busy = value_rate(all_bytes, period_ns).number > link->rate_bps / 2;
    bool wanted = (busy && bytes > all_bytes / 100) || waited_ns > period_ns / 2;
    if (capped_ns == 0 && !(others_sent && wanted)) {
        return;
    }
    for (uint32_t i = 0; i < QOS_CLASSES; i++) {
        struct judge_share *share = &link->classes[i];
        if (record_says(record, qos_class_names[i])) {
            share->bytes += bytes;
            share->all_bytes += all_bytes;
            share->time_ns += period_ns;
            share->capped_ns += capped_ns;
            if (capped_ns > 0) {
                share->maximum_bps = (uint64_t)said->maximum_bps;
            }
        }
    }
}

static void take_member(void *context, const struct record *record)
{
    struct judge_sharing *link = context;
    const struct net_team_member_fields *said = record_fields(record);
    if (said->usable == 0 && said->usable_members > 0 && link->failovers++ == 0) {
        link->first_failover = record->time;
    }
}

static const struct reading readings[] = {
    READS_INTO(net_record_kinds[NET_EGRESS_SHARED], find_link, take_shared),
    READS_INTO(net_record_kinds[NET_TEAM_MEMBER], find_link, take_member),
    {0},
};

static struct expression_value value_of(const struct judge *judge, struct scenario_part part,
                                        const struct property_row *property)
{
    __extension__ typedef unsigned __int128 wide;
    const struct scenario *scenario = judge_scenario(judge);
    const struct judge_sharing *sharing = judge_sharing(judge, part.index);
    if (property_is(property, "failovers")) {
        return scenario->networks[scenario->links[part.index].network].team.source != NULL
                   ? value_count(sharing->failovers)
                   : value_unknown();
    }
    const struct judge_share *share = &sharing->classes[property->id];
    if (share->all_bytes == 0) {
        return value_unknown();
    }
    return property->unit == QUANTITY_RATE
               ? value_rate(share->bytes, share->time_ns)
               : value_count((uint64_t)((wide)share->bytes * 1000000000 / share->all_bytes));
}

#define LINK PROPERTY_CLASS(SCENARIO_LINK)
/* clang-format off */
#define CLASS_ROWS(name, traffic, group) \
    {LINK, "share." name, IN_UNIT(QUANTITY_SHARE, FINAL_WORK), .id = (traffic), \
     NO_LACK, UNTRUSTED(group), \
     .meaning = "The part of the bytes sent that the class `" name "` had, while it competed " \
                "with another class or was at a maximum."}, \
    {LINK, "bandwidth." name, IN_UNIT(QUANTITY_RATE, FINAL_WORK), .id = (traffic), \
     NO_LACK, UNTRUSTED(group), \
     .meaning = "The rate of `" name "` on the wire in that time."}
/* clang-format on */

static const struct property_row rows[] = {
    CLASS_ROWS("management", QOS_MANAGEMENT, FIGURE_RATE),
    CLASS_ROWS("migration", QOS_MIGRATION, FIGURE_RATE),
    CLASS_ROWS("storage", QOS_STORAGE, FIGURE_NO_ESTIMATE),
    CLASS_ROWS("cluster", QOS_CLUSTER, FIGURE_NO_ESTIMATE),
    CLASS_ROWS("replica", QOS_REPLICA, FIGURE_RATE),
    CLASS_ROWS("vms", QOS_VMS, FIGURE_RATE),
    {LINK, "failovers", IN_UNIT(QUANTITY_COUNT, FINAL_EVENTS), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .meaning = "How often its team found it down and went on with the other NICs."},
    {0},
};

const struct facts facts_sharing = {
    .open = open_sharing, .readings = readings, .properties = {.rows = rows, .value = value_of}};
