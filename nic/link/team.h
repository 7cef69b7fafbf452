/* nic/link/team.h - several links between one host and its switch that act as one.
 *
 * The host has one NIC and the switch one port for the whole team. Each end chooses a member for
 * each frame, and each member has its own scheduler (nic/link/egress.h).
 *
 *  G1. All frames of a connection take the same member, as long as that is usable.
 *  G2. A member is unusable while a direction of its link is down. Both ends notice a change
 *      `detect_ns` later; until then frames go to the dead link and are lost.
 *  G3. Only the flows of an unusable member move, and they move back when it is usable again. */
#ifndef ORRERY_NIC_TEAM_H
#define ORRERY_NIC_TEAM_H

#include "nic/link/egress.h"

/* What is spread over the members. */
enum team_balance { TEAM_FAILOVER, TEAM_BY_PORT, TEAM_BY_ADDRESSES, TEAM_BY_CONNECTION };

struct team_options {
    struct mac host;
    enum team_balance balance, switch_balance;
    sim_time detect_ns;
    /* Called when a link has changed, with team_carrier. */
    void (*carrier)(void *context, struct link *link);
    void *context;
};

struct team;

struct team *team_new(struct net *net, const struct team_options *options);
void team_free(struct team *team);
/* The links are borrowed and have their schedulers; that of `to` is optional. */
void team_add(struct team *team, struct link *from, struct link *to);
/* Whether both ends deal the connections of migrations out in turn, as if each member had a virtual NIC
 * of its own for SMB. A team that only fails over does not. */
void team_spread_migrations(struct team *team, bool spreads);
/* Where the switch sends the frames for the host. */
struct frame_sink team_switch_side(struct team *team);
/* If `sink` is that, moves it on to where the frame would go. */
bool team_trace(struct frame_sink *sink, const struct frame *frame);
/* A link that is up, if any is. */
struct link *team_carrier(const struct team *team);
/* A link of a member has gone down or come up. */
void team_link_changed(struct team *team, uint64_t cause);

#endif
