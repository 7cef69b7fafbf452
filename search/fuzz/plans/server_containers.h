/* search/fuzz/plans/server_containers.h - partitions between servers that are containers of one VM.
 *
 * A *station* is an isolated container that faults may strike, or a VM with an image and without
 * isolated containers. The first 26 are numbered in the order of the scenario. A *member* is a
 * station in a server VM that is no client.
 *
 *  C1. A container is a client if it was seen to listen on no port, or if it has the drivers of a test
 *      template and shares its image with no other container of its VM.
 *  C2. A partition of a node becomes one of a member on it if no other node has members, if the node
 *      has a client or a spared service, or if two of its members have the same image.
 *  C3. The `details` of the row `container-partition` hold the parted station in their lowest five
 *      bits, and above those a bit for each station that it still reaches. */
#ifndef ORRERY_SEARCH_SERVER_CONTAINERS_H
#define ORRERY_SEARCH_SERVER_CONTAINERS_H

#include "search/fuzz/plans/injection.h"
#include "search/fuzz/plans/servers.h"

struct run_result;

/* Notes the clients in the window, which must have its templates. If several containers are
 * members, the servers count as replicated. */
void server_containers_measure(struct servers_window *window, const struct run_result *result);
/* Returns the injection, or the one that replaces it by C2. */
struct injection server_containers_aim(const struct scenario *scenario,
                                       const struct servers_window *window,
                                       struct injection injection);
/* Returns the keys `machine`, `service` and `peers` for C3, or NULL if `details` parts no container. */
const char *server_containers_keys(struct arena *arena, const struct scenario *scenario,
                                   uint32_t details);

#endif
