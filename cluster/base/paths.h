/* cluster/base/paths.h - the network paths to one peer: their ranks, their health, and which to
 * use next.
 *
 * A path is an address of the peer. The caller makes the connections and reports their failures.
 * A set of paths is a bit mask. All of this is pure code. Start with {0}.
 *
 *  W1. All live paths of the lowest rank are used.
 *  W2. A path is alive unless it is silent, or has failed within PATH_REST_NS. If none is alive, those that
 *      are least bad count, so a peer is never given up here.
 *  W3. Data sent on an abandoned path may still arrive. Before sending the data again on another
 *      path, the caller must ensure that the peer has ended the old connection and its requests.
 *
 * Pools and redirected I/O open one connection on each of the equally good networks, or two
 * connections above 50 Gbit/s. A network counts as lost when a heartbeat is missed there, and the
 * next heartbeat arrives on another network. If an equally good network remains, the lost network
 * is used again only after ten heartbeats have arrived on it.
 *
 * An SMB share has one connection on each network, and the fastest networks carry the data. A
 * network counts as lost when a ping there takes a second longer than on another network.
 *
 * In a pool, P9 of cluster/pool/pool.h ensures W3. In redirected I/O and SMB, a new session does. */
#ifndef ORRERY_CLUSTER_BASE_PATHS_H
#define ORRERY_CLUSTER_BASE_PATHS_H

#include "rt/rt.h"

#define PATHS_MAX    16U
#define PATH_NONE    UINT32_MAX
#define PATH_REST_NS INT64_C(10000000000)

struct path {
    uint32_t ip4; /* 0: there is no such path now */
    uint32_t rank;
    bool is_silent; /* other evidence, such as heartbeats, says that the path is down */
    uint32_t load;  /* the number of connections or requests that use the path */
    rt_time rests_until;
};

struct paths {
    struct path each[PATHS_MAX];
    uint32_t count;
    uint32_t turn; /* where the search among equally loaded paths begins */
};

/* Appends a path, whose index is the previous `count`. Paths beyond PATHS_MAX are ignored. */
void paths_add(struct paths *paths, uint32_t ip4, uint32_t rank);
/* Returns the set of paths to use now (W1, W2). The set is empty only if there is no path. */
uint32_t paths_best(const struct paths *paths, rt_time now);
/* Picks the least loaded path of the set `among`, breaking ties round-robin, and raises its load
 * until paths_give_back. Returns PATH_NONE if the set is empty. */
uint32_t paths_take(struct paths *paths, uint32_t among);
void paths_give_back(struct paths *paths, uint32_t path);
/* Reports that a connection on the path could not be made or has stopped responding. The path is
 * avoided for PATH_REST_NS. */
void paths_fail(struct paths *paths, uint32_t path, rt_time now);

#endif
