/* testbed/actions/replica_order.h - orders to the replica service: `replicate`, and `fail-over`
 * between sites. They are orders as in order.h, given to whichever node acts for a site.
 *
 * A planned failover is refused unless the state is `replicating`, no test runs, and the
 * replica's host answers and has the memory. If it fails before the hand-over, the VM boots at
 * its old site again. An unplanned one needs a complete first copy, and ends a test or a
 * resynchronisation. A test is refused during another test or a resynchronisation. Traffic that
 * began before a failover keeps the VM's old address. */
#ifndef ORRERY_TESTBED_REPLICA_ORDER_H
#define ORRERY_TESTBED_REPLICA_ORDER_H

#include "testbed/actions/order.h"
#include "testbed/world/storage/world_replicas.h"

/* Returns whether the VM has a valid replica, and reports an error if it declares none. Also
 * returns false if the VM had earlier errors. */
bool replica_order_check(const struct scenario *scenario, uint32_t vm,
                         const struct yaml_node *source, struct diagnostics *diagnostics);
/* Returns the site to which the primary replicates or, if there is none, the site from which it
 * took over. */
uint32_t replica_order_partner(const struct world_replica *replica);
/* Sends the order to the node that acts for the VM's `site`. */
void replica_order_give(struct timeline_item *item, uint32_t vm, uint32_t site,
                        struct replica_order order);
/* The record handlers that the action's row must have as its `readings`. */
extern const struct reading replica_order_readings[];

/* ---- fail_over_sites.c: the half of `fail-over` that goes to another site ---- */

enum fail_over_how { HOW_UNSET, HOW_PLANNED, HOW_UNPLANNED, HOW_TEST, HOW_CANCEL, HOW_COMPLETE };
enum { FAIL_OVER_DOWNTIME, FAIL_OVER_LOST, FAIL_OVER_LOST_BYTES, FAIL_OVER_LOST_RECORDS };

struct fail_over {
    const struct yaml_node *source;
    uint32_t vm;
    const char *to;
    enum fail_over_how how; /* HOW_UNSET means a failover within a cluster. */
    int64_t point, for_ns;
    bool consistent, reverse;
    bool
        goes_to_copy; /* Only a recovery plan sets it: the target has the copy of a replication job. */
};

/* Validates the keys of a failover between sites. Returns false if the action stays within a
 * cluster. */
bool fail_over_sites_check(const struct scenario *scenario, struct fail_over *order,
                           struct diagnostics *diagnostics);
void fail_over_sites_start(struct timeline_item *item);
/* Returns the item's property `id`, which is one of the FAIL_OVER_ values. */
struct expression_value fail_over_sites_value(const struct judge *judge, uint32_t item, int id);
void fail_over_sites_subject(struct report_text *text, const struct scenario *scenario,
                             const struct fail_over *order);
void fail_over_sites_tell(const struct teller *teller, uint32_t item);

#endif
