/* nic/link/team.c - chooses the member of a team for each flow, and fails over. */
#include "nic/link/team.h"

#include "nic/link/nic.h"
#include "nic/net_records.h"
#include "nic/trains.h"
#include "sim/basics.h"

#include <stdlib.h>

struct team_member {
    struct team *team;
    struct link *from, *to;
    bool usable;
    uint32_t detect_event;
    uint64_t cause;
};

struct team {
    struct net *net;
    struct team_options options;
    struct team_member members[NIC_LINKS_MAX];
    uint32_t count, usable_count;
    bool spreads_migrations;
};

/* Returns the number from which member_for selects the flow's member. */
static uint64_t number_of(const struct team *team, enum team_balance balance,
                          const struct qos_flow *flow)
{
    if (team->spreads_migrations && flow->traffic == QOS_MIGRATION && balance != TEAM_FAILOVER) {
        return flow->ports;
    }
    switch (balance) {
    case TEAM_BY_PORT:
        /* The MACs of VMs are consecutive, so the VMs are assigned round-robin. */
        return flow->traffic == QOS_VMS ? flow->vm.v : flow->traffic;
    case TEAM_BY_ADDRESSES:
        return flow->addresses;
    case TEAM_BY_CONNECTION:
        return flow->hash;
    case TEAM_FAILOVER:
        break;
    }
    return 0;
}

/* Maps a flow's number to a member. The flows of an unusable member are spread over the usable
 * members (G3). */
static const struct team_member *member_for(const struct team *team, uint64_t number)
{
    /* The usual team of two needs no division. */
    const struct team_member *member =
        &team->members[team->count <= 2 ? number & (team->count - 1) : number % team->count];
    if (member->usable || team->usable_count == 0) {
        return member;
    }
    uint64_t skip = number / team->count % team->usable_count;
    for (member = team->members; !member->usable || skip > 0; member++) {
        skip -= member->usable;
    }
    SIM_ASSERT(member < team->members + team->count);
    return member;
}

static struct egress *choose_at_host(void *context, const struct qos_flow *flow)
{
    const struct team *team = context;
    return link_pace(member_for(team, number_of(team, team->options.balance, flow))->from)->egress;
}

static struct frame_sink way_to_host(const struct team *team, const struct frame *frame)
{
    struct qos_flow flow = qos_flow_at_host(frame, frame->destination, team->options.host);
    return egress_entrance(
        member_for(team, number_of(team, team->options.switch_balance, &flow))->to);
}

static void send_to_host(void *context, struct frame *frame)
{
    struct frame_sink sink = way_to_host(context, frame);
    sink.receive(sink.context, frame);
}

bool team_trace(struct frame_sink *sink, const struct frame *frame)
{
    if (sink->receive != send_to_host) {
        return false;
    }
    *sink = way_to_host(sink->context, frame);
    return true;
}

const struct link *team_link_for(const struct team *team, const struct frame *frame,
                                 bool is_incoming)
{
    const struct team_options *options = &team->options;
    const struct qos_flow flow =
        qos_flow_at_host(frame, is_incoming ? frame->destination : frame->source, options->host);
    const struct team_member *member = member_for(
        team, number_of(team, is_incoming ? options->switch_balance : options->balance, &flow));
    return is_incoming ? member->to : member->from;
}

void team_spread_migrations(struct team *team, bool spreads)
{
    if (spreads != team->spreads_migrations) {
        trains_stop(team->net);
        team->spreads_migrations = spreads;
    }
}

struct frame_sink team_switch_side(struct team *team)
{
    return (struct frame_sink){send_to_host, team};
}

/* Handles the detection of a member's state change, and records it (G2). */
static void detect(void *context)
{
    struct team_member *member = context;
    struct team *team = member->team;
    trains_stop(team->net);
    member->usable = !member->usable;
    team->usable_count = member->usable ? team->usable_count + 1 : team->usable_count - 1;
    RECORD(team->net->recorder, team->net->record_base + NET_TEAM_MEMBER, link_origin(member->from),
           member->cause, "", member->usable, team->usable_count);
    net_way_changed(team->net, NET_ALL_STATIONS);
}

static bool is_up(const struct team_member *member)
{
    return !link_is_down(member->from) && !link_is_down(member->to);
}

struct link *team_carrier(const struct team *team)
{
    for (uint32_t i = 0; i < team->count; i++) {
        if (is_up(&team->members[i])) {
            return team->members[i].from;
        }
    }
    return team->members[0].from;
}

void team_link_changed(struct team *team, uint64_t cause)
{
    struct sim *sim = team->net->sim;
    for (uint32_t i = 0; i < team->count; i++) {
        struct team_member *member = &team->members[i];
        if (is_up(member) == member->usable) {
            sim_event_cancel(sim, member->detect_event);
        } else if (!sim_event_queued(sim, member->detect_event)) {
            member->cause = cause;
            sim_event_arm(sim, member->detect_event, sim_now(sim) + team->options.detect_ns);
        }
    }
    team->options.carrier(team->options.context, team_carrier(team));
}

struct team *team_new(struct net *net, const struct team_options *options)
{
    struct team *team = checked_malloc(sizeof *team);
    *team = (struct team){.net = net, .options = *options};
    return team;
}

void team_add(struct team *team, struct link *from, struct link *to)
{
    SIM_ASSERT(team->count < NIC_LINKS_MAX);
    struct team_member *member = &team->members[team->count++];
    *member = (struct team_member){.team = team, .from = from, .to = to, .usable = true};
    member->detect_event = sim_event_new(team->net->sim, link_origin(from), detect, member);
    team->usable_count++;
    egress_join_team(link_pace(from)->egress, choose_at_host, team);
}

void team_free(struct team *team)
{
    for (uint32_t i = 0; i < team->count; i++) {
        sim_event_free(team->net->sim, team->members[i].detect_event);
    }
    free(team);
}
