/* search/fuzz/plans/server_shapes.h - the first plans among servers. They learn how the servers replace
 * their leader, and try a few *shapes* of faults that many published bugs need, such as a power cut of all
 * servers. The walk (server_walk.h) has the other faults of one server.
 *
 *  H1. Each shape that fits the world and the rules has one plan, before any random plan. It begins
 *      early in the window, so that the workload goes on meanwhile.
 *  H2. The shapes come in stages, each of which is a round. The first cuts the leader off, and so learns
 *      its lease: how long the others wait before they go on without it. If they wait to the end, the
 *      next stages try the rivals of a guessed leader, and a longer partition. Later outages outlast
 *      the lease. If none was seen, a pause is as long as the longer partition.
 *  H3. A plan that has passed with a change of the leader is a parent of further plans. These repeat it,
 *      and then strike the successor. One stage has such a plan, and so has each later round.
 *  H4. The last stage runs each offered command alone. These plans and the kill of the leader are the
 *      studies of server_pairs.h.
 *
 * server_shape_faults.c turns a shape into faults. */
#ifndef ORRERY_SEARCH_SERVER_SHAPES_H
#define ORRERY_SEARCH_SERVER_SHAPES_H

#include "search/fuzz/plans/plan.h"

#define SHAPES_STAGE_MAX 8U /* The most plans in a stage. */

/* What the shapes have learned. Set `rules` and `has_ranges`, and zero the rest. */
struct server_shapes {
    const struct plan_rules *rules;
    bool has_ranges;
    uint32_t stage;
    bool has_watched;           /* A plan has shown a whole absence of the leader. */
    sim_time lease_ns;          /* The longest that a plan has shown, or 0. */
    const struct draft *parent; /* The latest plan of H3, or NULL. */
    uint32_t successor;
    uint32_t rival; /* The `rival` of the first draft that has shown a takeover. */
};

/* Writes the drafts of the next stage, whose parent is `world`, and returns their number. That is 0
 * after the last stage. */
uint32_t server_shapes_next(struct server_shapes *shapes, const struct draft *world,
                            struct draft out[SHAPES_STAGE_MAX]);
/* Notes the result of a draft with `watches_takeover`, which is borrowed. */
void server_shapes_learn(struct server_shapes *shapes, const struct draft *draft,
                         struct server_takeover takeover, bool has_passed);
/* Writes the draft of a plan of H3, and returns false if there is no parent for it. */
bool server_shapes_follow(const struct server_shapes *shapes, struct draft *out);
/* Returns the length of an outage that outlasts the lease, or 0 if that is unknown. */
sim_time server_shapes_outage(const struct server_shapes *shapes);
/* Returns the same for a pause of the leader (H2). */
sim_time server_shapes_pause(const struct server_shapes *shapes);
/* Draws an instant early in the window, if possible just after an acknowledged change (H1). */
sim_time server_shapes_draw_start(const struct server_shapes *shapes, const struct draft *world);

#endif
