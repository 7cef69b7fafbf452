/* testbed/actions/volume_order.h - what the orders about a shared volume have in common. */
#ifndef ORRERY_TESTBED_VOLUME_ORDER_H
#define ORRERY_TESTBED_VOLUME_ORDER_H

#include "cluster/volumes/csv.h"
#include "testbed/actions/cluster_order.h"
#include "testbed/language/scenario_clusters.h"
#include "testbed/language/schema_maps.h"

/* The row of the key `volume`, for arguments with a member of that name. */
#define VOLUME_KEY(arguments)                                                                      \
    {                                                                                              \
        .name = "volume", AT(arguments, volume), .type = SCHEMA_INDEX,                             \
        .parts = PART(SCENARIO_VOLUME), .required = true,                                          \
        .meaning = "The shared volume, as in `office/Volume1`."                                    \
    }

/* The node that gets an order: the last one of the cluster that has quorum, else one that is on;
 * SIM_NONE if all are off. */
uint32_t volume_order_node(const struct timeline_item *item, uint32_t volume);

/* Starts an item of CLUSTER_ORDER_ACTION. It fills in `file.volume`. */
void volume_order_start(struct timeline_item *item, uint32_t volume, struct file_order file);

/* The arguments of a call of csv.h on that node. */
struct volume_call {
    struct csv_service *service;
    uint32_t number;
    rt_time deadline;
};
struct volume_call volume_call_on(const struct world_machine *node, uint32_t volume);
/* Gives the errors that all such calls share their reason. Returns `err`. */
enum rt_error volume_order_result(struct timeline_item *item, enum rt_error err);

#endif
