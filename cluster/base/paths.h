/* cluster/base/paths.h - the ways to one peer: which are equal, which are alive, and which is taken next.
 *
 * A path is an address of the peer. Its user makes the connections, and tells what becomes of them.
 * Sets of paths have a bit for each. All of this is pure code. Start with {0}.
 *
 *  W1. The living paths of the lowest rank are used, and all of them.
 *  W2. A path is alive unless it is silent, or has failed within PATH_REST_NS. If none is alive, those that
 *      are least bad count, so a peer is never given up here.
 *  W3. What was sent on a path that is given up may still arrive. Before it is sent again on another,
 *      the peer has to have ended the old connection and its requests. That is the user's business. */
#ifndef ORRERY_CLUSTER_BASE_PATHS_H
#define ORRERY_CLUSTER_BASE_PATHS_H

#include "rt/rt.h"

#define PATHS_MAX    16U
#define PATH_NONE    UINT32_MAX
#define PATH_REST_NS INT64_C(10000000000)

struct path {
    uint32_t ip4; /* 0: there is no such path now */
    uint32_t rank;
    bool is_silent; /* by other evidence than its connections, such as heartbeats */
    uint32_t load;  /* connections or requests that have taken it */
    rt_time rests_until;
};

struct paths {
    struct path each[PATHS_MAX];
    uint32_t count;
    uint32_t turn; /* where the search among equally loaded ones begins */
};

/* Its number is the count before. Those beyond PATHS_MAX are left out. */
void paths_add(struct paths *paths, uint32_t ip4, uint32_t rank);
/* W1, W2. Empty only if there is no path. */
uint32_t paths_best(const struct paths *paths, rt_time now);
/* The least loaded of a set, in turns; PATH_NONE if that is empty. paths_give_back follows. */
uint32_t paths_take(struct paths *paths, uint32_t among);
void paths_give_back(struct paths *paths, uint32_t path);
/* A connection on it could not be made, or has fallen silent. */
void paths_fail(struct paths *paths, uint32_t path, rt_time now);

#endif
