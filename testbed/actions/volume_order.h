/* testbed/actions/volume_order.h - what the orders about a shared volume have in common. */
#ifndef ORRERY_TESTBED_VOLUME_ORDER_H
#define ORRERY_TESTBED_VOLUME_ORDER_H

#include "cluster/volumes/csv.h"
#include "language/hosts/scenario_clusters.h"
#include "language/schema_maps.h"
#include "testbed/actions/cluster_order.h"

/* The row of the key `volume`, for arguments with a member of that name. */
#define VOLUME_KEY(arguments)                                                                      \
    {                                                                                              \
        .name = "volume", AT(arguments, volume), .type = SCHEMA_INDEX,                             \
        .parts = PART(SCENARIO_VOLUME), .required = true,                                          \
        .meaning = "The shared volume, as in `office/Volume1`."                                    \
    }

/* Returns the node that should receive an order for the volume: the cluster's last node that has
 * quorum, or else a node that is on. Returns SIM_NONE if all are off. */
uint32_t volume_order_node(const struct timeline_item *item, uint32_t volume);

/* Starts a CLUSTER_ORDER_ACTION item with the file order `file`, after filling in `file.volume`. */
void volume_order_start(struct timeline_item *item, uint32_t volume, struct file_order file);

/* The common arguments for calling a function of csv.h on a node. */
struct volume_call {
    struct csv_service *service;
    uint32_t number;
    rt_time deadline;
};
struct volume_call volume_call_on(const struct world_machine *node, uint32_t volume);
/* Ends the item in doubt if `err` is RT_TIMED_OUT, which any volume call can return. Returns
 * `err`. */
enum rt_error volume_order_result(struct timeline_item *item, enum rt_error err);

#endif
