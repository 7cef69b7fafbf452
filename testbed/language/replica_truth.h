/* testbed/language/replica_truth.h - what the hardware side records about replicas.
 *
 * As those of node software, each record begins with the fields {vm, site}. */
#ifndef ORRERY_TESTBED_REPLICA_TRUTH_H
#define ORRERY_TESTBED_REPLICA_TRUTH_H

#include "rt/rt.h"

enum replica_truth {
    REPLICA_PART,    /* {node, every, points, test}; text: the site's name; origin: the VM */
    REPLICA_CHECKED, /* {cut, occasion, pages, wrong, disk, page} */
    REPLICA_LOSS,    /* {request, how, bytes, records, from, since} */
    REPLICA_LACKS,   /* {request, disk, bytes} */
    REPLICA_STAYS,   /* {request, disk, disks, bytes, records, from} */
    REPLICA_TRUTHS
};
extern const struct rt_record_kind replica_truth_kinds[REPLICA_TRUTHS];

enum replica_occasion {
    REPLICA_AFTER_MERGE,
    REPLICA_BEFORE_BOOT,
    REPLICA_AFTER_RESTART,
    REPLICA_AFTER_TEST,
};

/* The sites of a VM rank by its failovers: the primary, the former one, and perhaps a third. A site
 * comes first with a failover to it, or when the primary yields to it; and last when it cancels. */
void replica_rank_first(uint32_t site, uint32_t *primary, uint32_t *former);
void replica_rank_last(uint32_t site, uint32_t site_count, uint32_t *primary, uint32_t *former);

#endif
