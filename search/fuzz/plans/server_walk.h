/* search/fuzz/plans/server_walk.h - the walk: the plans that give each role each kind of fault alone.
 *
 * Many bugs need only one fault, on the right server and at the right step. Such a plan is also cheap,
 * because it forks from the run without faults just where its fault begins:
 *
 *     run ── stop ─────────── stop ─────────── stop ──► ...
 *             ├ reset          ├ reset          ├ reset
 *             ├ kill host2     ├ kill host2     ├ kill host2
 *             └ ...            └ ...            └ ...
 *
 *  W1. Each server that leads at some time has a *role* of its own. Other servers share a role if they
 *      have the same image and services, and one of them stands for all. Each isolated container is a
 *      role too.
 *  W2. A *track* is one kind of fault (server_fault_kinds.h) on one role, or the reset of a connection.
 *      It has a plan at each stop of the map (walk_map.h), and one in ordinary work, early in the window.
 *  W3. Tracks belong to three classes, which share the estimated cost of the walk in fixed parts.
 *      So reboots neither crowd out the cheap faults nor wait for them. The tracks of a class take turns.
 *  W4. The order of the plans depends only on the seed, the map and the lessons of server_shapes.h.
 *
 * server_shape_faults.c turns the drafts into faults. */
#ifndef ORRERY_SEARCH_SERVER_WALK_H
#define ORRERY_SEARCH_SERVER_WALK_H

#include "search/fuzz/plans/server_shapes.h"

struct server_walk;

/* Allocates a walk in `arena`. `shapes` is borrowed. The roles are chosen with the first plan, so the
 * shapes may correct their guess of the leader until then. */
struct server_walk *server_walk_new(struct arena *arena, const struct server_shapes *shapes);
/* Writes the draft of the next plan, whose parent is `world`. Returns false if the walk is over. */
bool server_walk_next(struct server_walk *walk, const struct draft *world, struct draft *out);
/* Does the same for the resets and kills with which a search begins if the leader hands over without a
 * fault, as in a migration. Returns false once these have had their time. */
bool server_walk_next_opening(struct server_walk *walk, const struct draft *world,
                              struct draft *out);
/* Returns how many plans the walk gets before a round, for each random plan of that round. */
uint32_t server_walk_plans_per_random(const struct server_walk *walk);
/* Calls `note` with the name of each plan of the walk, such as "power cut: db2 at 5200000us". The walk
 * knows no plans before it has handed out the first. */
void server_walk_list(const struct server_walk *walk, void (*note)(void *context, const char *name),
                      void *context);
/* Returns whether some role has not had some kind of fault yet. */
bool server_walk_has_untried(const struct server_walk *walk);

#endif
